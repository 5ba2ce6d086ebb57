/* SPDX-License-Identifier: Apache-2.0 */
#include "ocf/action.h"

#include "base/switch.h"

#include "os/line_level.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

const char *qd_ocf_variable(const char *name)
{
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and nobody sets variables */
	const char *value = getenv(name);
	return value != NULL ? value : "";
}

bool qd_ocf_switch(const char *name, bool *out)
{
	char variable[64];
	(void)snprintf(variable, sizeof variable, "OCF_RESKEY_%s", name);
	const char *value = qd_ocf_variable(variable);
	if (value[0] == '\0' || qd_switch_read(value, out))
		return true;
	(void)qd_ocf_fail(QD_OCF_CONFIGURED, "%s: expected " QD_SWITCH_EXPECTED ", found \"%s\"", name,
			  value);
	return false;
}

enum qd_ocf_status qd_ocf_fail(enum qd_ocf_status status, const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	(void)fflush(stdout);		    /* the reason has to be the last line */
	(void)fputs(QD_OCF_REASON, stderr); /* without it, the status still tells */
	(void)vfprintf(stderr, format, arguments);
	(void)fputc('\n', stderr);
	va_end(arguments);
	return status;
}
