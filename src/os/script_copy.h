/* SPDX-License-Identifier: Apache-2.0 */
/* The local file of a script that is stored in the cluster configuration: STATE_DIR/scripts/SHA256/NAME. The
 * file is compared with the configuration before each call, and rewritten if it is missing or differs. These
 * calls wait for the disk: use them only in a process that may block. */
#ifndef QD_OS_SCRIPT_COPY_H
#define QD_OS_SCRIPT_COPY_H

#include <stdbool.h>
#include <stddef.h>

enum {
	QD_SCRIPT_COPY_PATH_MAX =
		512, /* a state_dir of 255, a checksum, a name of 63 and what is between them */
	QD_SCRIPT_COPY_WHY_MAX = 1024,
};

/* Behind the name of a copy that differed. It stays until a person removes it. */
#define QD_SCRIPT_COPY_ASIDE ".changed~"

/* Borrowed. */
struct qd_script_copy {
	const char *state_dir;
	const char *id; /* SHA256/NAME */
	const char *text;
};

enum qd_script_copy_is {
	QD_SCRIPT_COPY_MISSING = 0,
	QD_SCRIPT_COPY_OK,
	QD_SCRIPT_COPY_CHANGED, /* its text, its mode or its owner */
	QD_SCRIPT_COPY_UNREAD,	/* errno */
	QD_SCRIPT_COPY_COUNT,
};

void qd_script_copy_path(const struct qd_script_copy *c, char to[QD_SCRIPT_COPY_PATH_MAX]);

/* Changes nothing. */
enum qd_script_copy_is qd_script_copy_check(const struct qd_script_copy *c);

/* Make it right; any number of processes may at once. False: why. True: `why` is "", or says that a changed one was put aside. */
bool qd_script_copy_make(const struct qd_script_copy *c, char why[QD_SCRIPT_COPY_WHY_MAX]);

#endif
