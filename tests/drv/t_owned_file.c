/* SPDX-License-Identifier: Apache-2.0 */
/* Who could change what runs as root: files, folders and links in a folder of its own. */
#include "os/owned_file.h"
#include "unit/unit.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <sys/stat.h>

enum { NAME_BYTES = 256, WHY_BYTES = 512 };

static char folder[] = "/tmp/t_owned_file.XXXXXX";
static char name[NAME_BYTES];
static char why[WHY_BYTES];

static const char *in(const char *what)
{
	(void)snprintf(name, sizeof(name), "%s/%s", folder, what);
	return name;
}

static void make(const char *what, mode_t mode)
{
	const int fd = open(in(what), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	UNIT_OK(fd >= 0 && fchmod(fd, mode) == 0);
	UNIT_EQUAL(close(fd), 0);
}

static void make_folder(const char *what, mode_t mode)
{
	UNIT_EQUAL(mkdir(in(what), 0700), 0);
	UNIT_EQUAL(chmod(name, mode), 0);
}

static bool is_good(const char *what)
{
	return qd_owned_file_check(in(what), why, sizeof(why));
}

static void refused(const char *what, const char *reason)
{
	UNIT_OK(!is_good(what));
	UNIT_OK(strstr(why, reason) != NULL);
}

static void others_may_write(void)
{
	make("good", 0755);
	make("group", 0775);
	make("everybody", 0757);
	UNIT_OK(is_good("good"));
	UNIT_EQUAL(why[0], '\0');
	refused("group",
		"/group has mode 0775, so that others could have quorumd run anything: chmod go-w /tmp/");
	refused("everybody", "/everybody has mode 0757");
}

static void in_an_open_folder(void)
{
	make_folder("open", 0775);
	make("open/script", 0755);
	make_folder("open/deep", 0755);
	make("open/deep/script", 0755);
	refused("open/script", "/open has mode 0775");
	refused("open/deep/script", "/open has mode 0775");
	refused("open/missing", "/open has mode 0775");
}

static void in_a_sticky_folder(void)
{
	make_folder("tmp", 01777);
	make("tmp/script", 0755);
	UNIT_OK(is_good("tmp/script"));
	refused("tmp/missing", "/tmp/missing is not there, and others could make it");
	UNIT_OK(is_good("missing"));
	UNIT_OK(is_good("missing/too"));
}

static void links(void)
{
	make_folder("etc", 0755);
	UNIT_EQUAL(symlink("../open/script", in("etc/relative")), 0);
	UNIT_EQUAL(symlink("../etc/relative", in("etc/twice")), 0);
	UNIT_EQUAL(symlink("./../good", in("etc/fine")), 0);
	UNIT_EQUAL(symlink("round", in("etc/round")), 0);
	char target[NAME_BYTES];
	(void)snprintf(target, sizeof(target), "%s/group", folder);
	UNIT_EQUAL(symlink(target, in("etc/absolute")), 0);
	refused("etc/relative", "/open has mode 0775");
	refused("etc/twice", "/open has mode 0775");
	refused("etc/absolute", "/group has mode 0775");
	refused("etc/round", "Too many levels of symbolic links");
	UNIT_OK(is_good("etc/fine"));
}

static void relative(void)
{
	make_folder("here", 0755);
	make("here/file", 0600);
	UNIT_EQUAL(chdir(in("here")), 0);
	UNIT_OK(qd_owned_file_check("file", why, sizeof(why)));
	UNIT_OK(qd_owned_file_check("../here/./file", why, sizeof(why)));
	UNIT_EQUAL(chmod(in("here"), 0777), 0);
	UNIT_OK(!qd_owned_file_check("file", why, sizeof(why)));
	UNIT_EQUAL(chdir("/"), 0);
}

static void of_another_user(void)
{
	if (geteuid() != 0) {
		unit_skip("needs root");
		return;
	}
	make("another", 0755);
	UNIT_EQUAL(chown(name, 65534, 0), 0);
	refused("another",
		"/another belongs to user 65534, who could have quorumd run anything: chown root /tmp/");
	UNIT_EQUAL(symlink("good", in("link")), 0);
	UNIT_EQUAL(lchown(name, 65534, 0), 0);
	refused("link", "/link belongs to user 65534");
}

static const struct unit_test TESTS[] = {
	{"a file that others may write is refused, with the mend", others_may_write},
	{"so is one in a folder that others may write, however deep", in_an_open_folder},
	{"in a folder like /tmp what is there is safe, and what is missing is not", in_a_sticky_folder},
	{"links are followed, and every folder on their way is looked at", links},
	{"a relative name is looked at from the root on", relative},
	{"what belongs to another user is refused, be it a link", of_another_user},
};

static int take_away(const char *path, const struct stat *st, int kind, struct FTW *at)
{
	(void)st;
	(void)kind;
	(void)at;
	return remove(path);
}

int main(void)
{
	if (mkdtemp(folder) == NULL) {
		(void)fprintf(stderr, "t_owned_file: %s: %s\n", folder, strerrordesc_np(errno));
		return EXIT_FAILURE;
	}
	const int status = unit_run("t_owned_file", TESTS, UNIT_COUNT(TESTS));
	(void)nftw(folder, take_away, 8, FTW_DEPTH | FTW_PHYS); /* whatever is left */
	return status;
}
