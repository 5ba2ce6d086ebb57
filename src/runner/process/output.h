/* SPDX-License-Identifier: Apache-2.0 */
/* Captures the output of resources. Each line goes to the log, prefixed with its resource, and to a file per resource;
 * the output of checks is left out of the file. */
#ifndef QD_RUNNER_PROCESS_OUTPUT_H
#define QD_RUNNER_PROCESS_OUTPUT_H

#include "group/lifecycle.h"

#include <stdbool.h>
#include <stddef.h>

struct qd_output;

struct qd_outputs {
	int epoll_fd; /* readable: qd_outputs_read() has something to do; -1: there are none */
	struct qd_output *first;
	char folder[256]; /* where it is kept, os/spool.h; "": nowhere */
	bool unkept;	  /* that folder cannot be made, which was said */
};

/* False (errno): they print to where this process does. */
bool qd_outputs_open(struct qd_outputs *o);
/* Keep it in that folder from now on; "": nowhere. */
void qd_outputs_set_folder(struct qd_outputs *o, const char *folder);
/* What was printed and not read is lost. */
void qd_outputs_close(struct qd_outputs *o);

struct qd_output_source {
	const char *group;
	const char *resource;
	bool brief;	 /* the log has the first lines and the last one */
	bool is_command; /* its last line is kept until qd_outputs_release() */
	enum qd_output_filter filter;
};

/* Where a process is to print to, until the last one that has it ends; the caller closes it. -1: there is none. *made is what
 * qd_output_last_line() takes; NULL: nothing. */
int qd_output_make(struct qd_outputs *o, const struct qd_output_source *source, struct qd_output **made);
/* The reading end of one that an earlier runner made. It is taken, also when this fails: false. */
bool qd_output_adopt(struct qd_outputs *o, const struct qd_output_source *source, int reader);
/* The last line that was printed until now, kept or not, "" for none. NULL is legal. */
void qd_output_peek(const struct qd_outputs *o, struct qd_output *out, char *to, size_t cap_bytes);
/* The same for the last time: to be called once for each that was made. */
void qd_output_last_line(const struct qd_outputs *o, struct qd_output *out, char *to, size_t cap_bytes);

/* The last line of that command, running or ended; "" for none, or if its filter leaves that line out. */
void qd_outputs_command_line(const struct qd_outputs *o, const char *group, const char *resource, char *to,
			     size_t cap_bytes);
/* That command has stopped, and its last line is of no more use. */
void qd_outputs_release(const struct qd_outputs *o, const char *group, const char *resource);

/* Some process can still print to one of them. */
bool qd_outputs_have_writer(const struct qd_outputs *o);

/* Some of what there is: it never takes long. */
void qd_outputs_read(struct qd_outputs *o);

#endif
