/* SPDX-License-Identifier: Apache-2.0 */
/* `quorum-disk probe`: reads one block of each data disk, round after round, and prints which have answered. It waits for no
 * read, and judges nothing: src/group/disk_access.h does, in quorum-runner. */
#ifndef QD_AGENTS_DISK_PROBE_H
#define QD_AGENTS_DISK_PROBE_H

/* MILLISECONDS DISKS..., each DISKS as the parameter `device`. A line for each round, a character for each DISKS: '+', all of
 * them have answered since the last line; else '-'. It returns only on an error, with an exit status. */
int qd_probe_main(int argc, char **argv);

#endif
