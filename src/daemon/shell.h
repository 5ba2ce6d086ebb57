/* SPDX-License-Identifier: Apache-2.0 */
/* The daemon around the core: one event loop, one event queue, and one clock reading per iteration. It executes the
 * core's actions and makes no decisions. qd_shell_open() allocates everything. */
#ifndef QD_DAEMON_SHELL_H
#define QD_DAEMON_SHELL_H

#include "conf/conf.h"
#include "os/systemd/reexec.h"

struct qd_shell;

struct qd_shell_options {
	const char *conf_file;	    /* read again on SIGHUP; borrowed */
	const struct qd_conf *conf; /* copied */
	const char *runner_program; /* "": none */
	const char *api_program;    /* handed to the runner; "": none */
	bool join_only;		    /* this start may only join an existing membership */
	struct qd_reexec reexec;
};

/* Resolve names, take an incarnation, start the runner, open control socket, loop and paths. 0 or a negative
 * qd_error, with the reason in the log. The caller ends it with qd_shell_close(). */
int qd_shell_open(const struct qd_shell_options *options, struct qd_shell **out);

/* Runs until the core says OFF after SIGTERM or SIGINT. 0, or a negative qd_error when the daemon cannot continue. */
int qd_shell_run(struct qd_shell *s);

void qd_shell_close(struct qd_shell *s);

#endif
