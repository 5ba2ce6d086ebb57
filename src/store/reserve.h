/* SPDX-License-Identifier: Apache-2.0 */
/* The file state_dir/reserve: blocks and an inode that are set aside while there is space, so that what the cluster has
 * already decided can be stored on a full file system. Its contents have no meaning. Blocks on file I/O. */
#ifndef QD_STORE_RESERVE_H
#define QD_STORE_RESERVE_H

#include <stdbool.h>
#include <stddef.h>

/* Make the reserve at least so long, with all its blocks. 0 or an errno. */
int qd_reserve_fill(const char *state_dir, size_t len_bytes);
bool qd_reserve_is_there(const char *state_dir);

/* It becomes the file `path`, to be written in place: nobody else gets the room in between. False: there is none. */
bool qd_reserve_take(const char *state_dir, const char *path);

/* Give its room to the file system, for one that writes nothing in place. False: there is none. */
bool qd_reserve_release(const char *state_dir);

#endif
