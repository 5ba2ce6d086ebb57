/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a file that is to be added to the configuration's `scripts`. */
#ifndef QD_QUORUMCTL_CMD_SCRIPT_FILE_H
#define QD_QUORUMCTL_CMD_SCRIPT_FILE_H

/* *name is the end of `file`; the caller frees *text, which has its bytes as they are. 0, or the exit status after a message. */
int qd_script_file_read(const char *command, const char *file, const char **name, char **text);

#endif
