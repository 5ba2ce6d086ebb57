/* SPDX-License-Identifier: Apache-2.0 */
#include "ocf/action.h"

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
