/* SPDX-License-Identifier: Apache-2.0 */
#include "store/reserve.h"

#include "os/posix/atomic_file.h"

#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *path_of(const char *state_dir, char to[PATH_MAX])
{
	(void)snprintf(to, PATH_MAX, "%s/reserve", state_dir); /* a state_dir is far shorter */
	return to;
}

int qd_reserve_fill(const char *state_dir, size_t len_bytes)
{
	char path[PATH_MAX];
	return qd_reserve_file(path_of(state_dir, path), len_bytes);
}

bool qd_reserve_is_there(const char *state_dir)
{
	char path[PATH_MAX];
	struct stat st;
	return lstat(path_of(state_dir, path), &st) == 0 && st.st_size > 0;
}

bool qd_reserve_take(const char *state_dir, const char *path)
{
	char reserve[PATH_MAX];
	return rename(path_of(state_dir, reserve), path) == 0;
}

bool qd_reserve_release(const char *state_dir)
{
	char path[PATH_MAX];
	return unlink(path_of(state_dir, path)) == 0;
}
