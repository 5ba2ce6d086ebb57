/* SPDX-License-Identifier: Apache-2.0 */
/* The user, group, working directory, environment and limits with which a command runs. `settings` lists them
 * as the group table does: "user=postgres", "environment.TZ=UTC", "limits.nofile=65536". Each entry ends with
 * a NUL, and an empty entry ends the list. */
#ifndef QD_OS_LAUNCH_H
#define QD_OS_LAUNCH_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/resource.h>

#define QD_LAUNCH_ENVIRONMENT "environment."
#define QD_LAUNCH_INSTANCE "ocf_instance=" /* the only setting of an OCF agent */
#define QD_LAUNCH_LIMITS "limits."
#define QD_LAUNCH_LIMIT_NAMES                                                                                \
	"as, core, cpu, data, fsize, locks, memlock, msgqueue, nice, nofile, nproc, rtprio, sigpending or "  \
	"stack"

enum {
	QD_LAUNCH_WHY_MAX = 400,
	QD_LAUNCH_LOGIN_VARIABLES = 4,
};

/* NULL: it is not set. */
const char *qd_launch_value(const char *settings, const char *key);
/* It names a user that is not root. */
bool qd_launch_is_unprivileged(const char *settings);

/* The RLIMIT_... of a name, which ends at '=' or its NUL; -1: there is none. */
int qd_launch_limit(const char *name);
/* A number or "unlimited". */
bool qd_launch_limit_value(const char *text, rlim_t *value);

/* This machine knows its user and group. */
bool qd_launch_knows_user(const char *settings, char why[QD_LAUNCH_WHY_MAX]);
/* Makes this process so, but for the environment; to be called between fork() and execve(). With a user, `login` gets HOME, USER,
 * LOGNAME and SHELL as "NAME=value", to be freed; else it is not changed. */
bool qd_launch_enter(const char *settings, char *login[QD_LAUNCH_LOGIN_VARIABLES],
		     char why[QD_LAUNCH_WHY_MAX]);

#endif
