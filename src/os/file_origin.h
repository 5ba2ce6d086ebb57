/* SPDX-License-Identifier: Apache-2.0 */
/* Identifies a file and its file system by properties that a copy or a restored backup does not share. It
 * only queries the descriptor that it is given. */
#ifndef QD_OS_FILE_ORIGIN_H
#define QD_OS_FILE_ORIGIN_H

#include <stdint.h>

/* Number of the file system that the file is on, where it comes from the file system's own UUID; elsewhere 0: it would be
 * that of the device, which may be another one after the next start of the machine. */
uint64_t qd_file_system_number(int fd);

/* Inode and birth of a file or directory, in ns since 1970; 0: its file system keeps no birth times. 0, or a negative
 * errno. */
int qd_file_born(int fd, uint64_t *inode, uint64_t *birth_ns);

#endif
