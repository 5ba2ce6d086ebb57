/* SPDX-License-Identifier: Apache-2.0 */
/* What the kernel says of the machine's memory. */
#include "os/posix/read_file.h"
#include "supervisor/machine.h"

#include <stdlib.h>
#include <string.h>

/* The number after the first `name`; `absent`: there is none. */
static uint64_t number_after(const char *text, const char *name, uint64_t absent)
{
	const char *at = text != NULL ? strstr(text, name) : NULL;
	return at != NULL ? strtoull(at + strlen(name), NULL, 10) : absent;
}

struct qd_span qd_machine_memory_stall(struct qd_machine *machine)
{
	char text[256];
	(void)machine;
	if (qd_file_read("/proc/pressure/memory", 0, text, sizeof text) < 0)
		return QD_SPAN_ZERO;
	const uint64_t stall_us = number_after(strstr(text, "some"), "total=", 0);
	return (struct qd_span){(int64_t)(stall_us % (INT64_MAX / 1000)) * 1000};
}

struct qd_memory qd_machine_memory(struct qd_machine *machine)
{
	char text[2048];
	(void)machine;
	if (qd_file_read("/proc/meminfo", 0, text, sizeof text) < 0)
		return (struct qd_memory){0};
	const uint64_t total_kib = number_after(text, "MemTotal:", 0);
	return (struct qd_memory){.total_kib = total_kib,
				  .available_kib = number_after(text, "MemAvailable:", total_kib) +
						   number_after(text, "SwapFree:", 0)};
}
