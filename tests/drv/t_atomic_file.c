/* SPDX-License-Identifier: Apache-2.0 */
/* The atomic write, in a directory of its own: what is on disk after success and after each failure. */
#include "unit/unit.h"

#include "os/posix/atomic_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sys/syscall.h>

static char synced[8]; /* a letter for each fsync: 'f' a file before its rename, 'd' the directory after it */
static size_t failing_sync; /* counted from 1; 0: none */

int fsync(int fd)
{
	struct stat st = {0};
	const size_t count = strlen(synced);
	const bool renamed = access("a.new", F_OK) != 0;
	const bool is_directory = fstat(fd, &st) == 0 && S_ISDIR(st.st_mode);
	if (count + 1 < sizeof synced)
		synced[count] = is_directory != renamed ? '?' : is_directory ? 'd' : 'f';
	errno = EIO;
	return count + 1 == failing_sync ? -1 : (int)syscall(SYS_fsync, fd);
}

static enum qd_atomic_step put(const char *text, struct qd_atomic_file f)
{
	f.data = text;
	f.len_bytes = strlen(text);
	memset(synced, 0, sizeof synced);
	return qd_atomic_replace("a", &f);
}

static char contents[32]; /* of the file that was read last */

static const char *text_of(const char *name)
{
	const int fd = open(name, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return "(none)";
	memset(contents, 0, sizeof contents);
	UNIT_OK(read(fd, contents, sizeof contents - 1) >= 0 && close(fd) == 0);
	return contents;
}

static struct stat stat_of(const char *name)
{
	struct stat st = {0};
	UNIT_EQUAL(lstat(name, &st), 0);
	return st;
}

static void begin(void)
{
	(void)remove("a"); /* either may be missing */
	(void)remove("a.new");
	failing_sync = 0;
	UNIT_EQUAL(put("old text", (struct qd_atomic_file){0}), QD_ATOMIC_DONE);
}

static void fails(struct qd_atomic_file f, enum qd_atomic_step step, const char *message)
{
	char why[128];
	if (!UNIT_EQUAL(put("new", f), step))
		return;
	qd_atomic_explain(step, "a", why, sizeof why);
	UNIT_TEXT(why, message);
}

static void failed_sync(void)
{
	begin();
	failing_sync = 1;
	fails((struct qd_atomic_file){0}, QD_ATOMIC_WRITE, "a.new: cannot be written: Input/output error");
	UNIT_TEXT(text_of("a.new"), "(none)");
	fails((struct qd_atomic_file){.keeps_failed = true}, QD_ATOMIC_WRITE,
	      "a.new: cannot be written: Input/output error");
	UNIT_TEXT(text_of("a.new"), "new");
	UNIT_TEXT(text_of("a"), "old text");
	failing_sync = 2;
	fails((struct qd_atomic_file){0}, QD_ATOMIC_SYNC_DIRECTORY, ".: fsync: Input/output error");
}

static void failed_rename(void)
{
	begin();
	UNIT_OK(unlink("a") == 0 && mkdir("a", 0700) == 0);
	fails((struct qd_atomic_file){0}, QD_ATOMIC_RENAME, "a.new: cannot be renamed: Is a directory");
	UNIT_TEXT(text_of("a.new"), "(none)");
}

static void name_is_taken(void)
{
	char name[PATH_MAX] = "";
	begin();
	UNIT_EQUAL(symlink("a", "a.new"), 0);
	fails((struct qd_atomic_file){0}, QD_ATOMIC_OPEN,
	      "a.new: cannot be written: Too many levels of symbolic links");
	UNIT_OK(unlink("a.new") == 0 && link("a", "a.new") == 0);
	fails((struct qd_atomic_file){.exclusive = true}, QD_ATOMIC_OPEN,
	      "a.new: cannot be written: File exists");
	UNIT_TEXT(text_of("a.new"), "old text");
	memset(name, 'a', sizeof name - 1);
	UNIT_OK(qd_atomic_replace(name, &(struct qd_atomic_file){0}) == QD_ATOMIC_OPEN &&
		errno == ENAMETOOLONG);
}

static void order_of_syncs(void)
{
	begin();
	UNIT_TEXT(synced, "fd");
	UNIT_EQUAL(stat_of("a").st_mode, S_IFREG | 0600);
	UNIT_EQUAL(put("new", (struct qd_atomic_file){.transient = true}), QD_ATOMIC_DONE);
	UNIT_TEXT(synced, "");
	UNIT_TEXT(text_of("a"), "new");
}

static void mode_and_owner(void)
{
	const struct stat owner = {.st_uid = geteuid(), .st_gid = geteuid() == 0 ? 12345 : getegid()};
	begin();
	const mode_t before = umask(0377);
	UNIT_EQUAL(put("new", (struct qd_atomic_file){.mode = 0640, .owner = &owner}), QD_ATOMIC_DONE);
	(void)umask(before);
	UNIT_EQUAL(stat_of("a").st_mode, S_IFREG | 0640);
	UNIT_EQUAL(stat_of("a").st_gid, owner.st_gid);
}

static void spare(void)
{
	const struct qd_atomic_file f = {.keeps_spare = true};
	begin();
	UNIT_EQUAL(unlink("a"), 0);
	UNIT_EQUAL(put("first", f), QD_ATOMIC_DONE);
	const struct stat reserved = stat_of("a.new");
	UNIT_EQUAL(reserved.st_size, 5);
	UNIT_EQUAL(put("new", f), QD_ATOMIC_DONE);
	UNIT_EQUAL(stat_of("a").st_ino, reserved.st_ino);
	UNIT_EQUAL(stat_of("a").st_size, 3);
	UNIT_TEXT(text_of("a.new"), "first");
}

static const struct unit_test TESTS[] = {
	{"a failed fsync is reported, and that of the file leaves the old one", failed_sync},
	{"a failed rename leaves nothing behind", failed_rename},
	{"a link, another writer's file and a name that is too long are refused", name_is_taken},
	{"the file is synced before the rename, the directory after it", order_of_syncs},
	{"mode and owner are set whatever the umask is", mode_and_owner},
	{"a spare is reserved, and written in place the next time", spare},
};

int main(void)
{
	char folder[] = "/tmp/t_atomic_file.XXXXXX";
	if (mkdtemp(folder) == NULL || chdir(folder) != 0) {
		perror(folder);
		return EXIT_FAILURE;
	}
	const int status = unit_run("t_atomic_file", TESTS, UNIT_COUNT(TESTS));
	(void)remove("a"); /* whatever is left */
	(void)remove("a.new");
	(void)rmdir(folder);
	return status;
}
