/* SPDX-License-Identifier: Apache-2.0 */
/* Parameter values that are read from files. The child that is about to execute an agent reads them, so that a hung
 * file system delays nothing else, and stores them in memory that it shares with the runner until the exec. The runner
 * masks them in the output of resources, and a later child falls back on them if the file is gone. The next runner
 * inherits that memory. No value is ever written to a file. */
#ifndef QD_RUNNER_PROCESS_SECRETS_H
#define QD_RUNNER_PROCESS_SECRETS_H

#include "os/secret_file.h"

#include <stdbool.h>
#include <stddef.h>

enum { QD_SECRETS_WHY_MAX = 768 };

/* Before the fork of a child whose variables name files, as often as one likes. False: there is no memory. */
bool qd_secrets_open(void);

/* That memory, for the next runner; borrowed. -1: there is none. */
int qd_secrets_fd(void);
/* Take the values of an earlier runner. Memory of another layout is left alone. */
void qd_secrets_inherit(int fd);

/* In that child: the variables with the values of their files. `fresh`: no earlier value stands in for a file that cannot be
 * read. NULL, and why, which names parameter and file. What is returned is not freed: execve() or _exit() follows. */
const char *const *qd_secrets_resolve(const char *const *variables, bool fresh, char why[QD_SECRETS_WHY_MAX]);

/* What an earlier runner has started may print the values of these settings ("name=value", each with its NUL; "" ends them). Only
 * files on the root file system are read: any other may hang. */
void qd_secrets_recall(const char *settings);

/* Puts "***" for each line of a value in `line`, which does not grow. With `cut` it is a piece of a longer one, and either end of
 * it may be a part of a value. */
void qd_secrets_mask(char *line, bool cut);

#endif
