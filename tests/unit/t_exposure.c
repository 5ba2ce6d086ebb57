/* SPDX-License-Identifier: Apache-2.0 */
/* Whether freezing makes a command harmless, with real processes and a real share. */
#include "unit.h"

#include "os/exposure/exposure.h"
#include "unit/supervisor_rig.h"

#include <linux/fuse.h>
#include <sched.h>
#include <sys/file.h>
#include <sys/mount.h>
#include <sys/uio.h>

enum { THOROUGH_MS = 10000 };

/* ------------------------------------------------ a share of one file */

static void serve(int fuse)
{
	static union {
		struct fuse_in_header head;
		char bytes[4 * FUSE_MIN_READ_BUFFER];
	} in;
	while (read(fuse, &in, sizeof in) > 0) {
		struct fuse_init_out init = {.major = 7, .minor = 31, .max_write = 4096};
		struct fuse_attr_out attr = {.attr = {.ino = 1, .size = 4096, .mode = S_IFREG | 0600}};
		struct fuse_open_out opened = {0};
		const struct iovec body =
			in.head.opcode == FUSE_INIT	 ? (struct iovec){&init, sizeof init}
			: in.head.opcode == FUSE_GETATTR ? (struct iovec){&attr, sizeof attr}
			: in.head.opcode == FUSE_OPEN	 ? (struct iovec){&opened, sizeof opened}
							 : (struct iovec){0};
		struct fuse_out_header head = {.len = (uint32_t)(sizeof head + body.iov_len),
					       .error = body.iov_len == 0 ? -ENOSYS : 0,
					       .unique = in.head.unique};
		(void)!writev(fuse, (struct iovec[]){{&head, sizeof head}, body},
			      2); /* some need no answer */
	}
	_exit(0);
}

/* Returns its server. */
static pid_t mount_share(void)
{
	char options[80];
	const int fuse = open("/dev/fuse", O_RDWR | O_CLOEXEC);
	(void)snprintf(options, sizeof options, "fd=%d,rootmode=100600,user_id=0,group_id=0", fuse);
	put("share", "");
	UNIT_EQUAL(mount("none", "/", "none", MS_REC | MS_PRIVATE, NULL), 0);
	UNIT_EQUAL(mount("share", path("share"), "fuse", 0, options), 0);
	const pid_t server = fork();
	if (server == 0)
		serve(fuse);
	UNIT_EQUAL(close(fuse), 0);
	return server;
}

static struct qd_exposure exposure;

static void finds(const char *words)
{
	unit_case("%s", words);
	qd_exposure_reset(&exposure);
	qd_exposure_look(&exposure, getpid(), "t_exposure");
	UNIT_EQUAL(exposure.why[0] != '\0', words[0] != '\0');
	UNIT_OK(strstr(exposure.why, words) != NULL);
}

static void by_its_files(void)
{
	if (access("/dev/fuse", W_OK) != 0 || unshare(CLONE_NEWNS) != 0) {
		unit_skip("no right to mount a FUSE file system");
		return;
	}
	begin();
	finds(""); /* with the mount table from before the share */
	const pid_t server = mount_share();
	const int local = open(script, O_RDWR | O_CLOEXEC), reads = open(path("share"), O_RDONLY | O_CLOEXEC);
	UNIT_OK(local >= 0 && reads >= 0);
	finds("");
	UNIT_EQUAL(flock(reads, LOCK_EX), 0);
	finds("has a lock on /tmp/");
	UNIT_EQUAL(close(reads), 0);
	const int writes = open(path("share"), O_RDWR | O_CLOEXEC);
	finds("has a file open for writing on /tmp/");
	void *mapping = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, writes, 0);
	UNIT_EQUAL(close(writes), 0);
	finds("has a file mapped for writing on /tmp/");
	UNIT_EQUAL(munmap(mapping, 4096), 0);
	finds("");
	for (int i = 0; i < QD_EXPOSURE_FILES_MAX && exposure.why[0] == '\0'; i++)
		qd_exposure_look(&exposure, getpid(), "t_exposure");
	UNIT_OK(strstr(exposure.why, "too many files to see whether one is on ") != NULL);
	finds("");
	UNIT_OK(!qd_exposure_end(&exposure));
	UNIT_OK(close(local) == 0 && umount2(path("share"), MNT_DETACH) == 0 && kill(server, SIGKILL) == 0);
	end();
}

/* ------------------------------------------------ the end of a lease */

static bool has_written(const void *file)
{
	return strchr(text_of(file), '\n') != NULL;
}

static bool is_suspended(const void *context)
{
	(void)context;
	return of("web")->group.pause == QD_PAUSE_SUSPENDED && of("web")->group.harmless;
}

/* A shell that runs a program named docker. */
static void start_client(enum qd_on_quorum_loss wish)
{
	const char *const words[] = {
		"/bin/sh", "-c",
		"trap 'echo >$0/asked; exit' TERM; ln -s /bin/sh $0/docker; mkfifo $0/never; "
		"$0/docker -c 'echo >$0/up; read x <$0/never' $0 & wait",
		dir, NULL};
	(void)group_table_group(&table, "web");
	struct qd_table_resource *r = group_table_command(&table, "server", words);
	r->rule.suspend_by = QD_SUSPEND_FREEZE;
	r->rule.on_quorum_loss = wish;
	r->rule.is_alive_interval = qd_span_ms(THOROUGH_MS);
	send_table();
	becomes("web", QD_GROUP_IS_ONLINE, order(QD_ORDER_GROUP_START, "web", 77));
	until(has_written, "up", "the client");
}

static void client_is_stopped(void)
{
	if (!begin_in_cgroups())
		return;
	start_client(QD_ON_LOSS_AUTO);
	becomes("web", QD_GROUP_IS_OFFLINE, order(QD_ORDER_GROUP_SUSPEND, "web", 0));
	UNIT_OK(is_there("asked"));
	end();
}

static bool is_shown(const void *context)
{
	(void)context;
	return of("web")->group.exposed == 1;
}

static void client_is_shown(void)
{
	begin();
	start_client(QD_ON_LOSS_AUTO);
	time_passes(2 * THOROUGH_MS);
	until(is_shown, NULL, "word of the client");
	end();
}

static void thawed_is_killed(void)
{
	if (!begin_in_cgroups())
		return;
	start_client(QD_ON_LOSS_SUSPEND);
	const uint64_t suspension = order(QD_ORDER_GROUP_SUSPEND, "web", 0);
	until(is_suspended, NULL, "the suspension");
	UNIT_OK(qd_scope_freeze(&machine.scopes, "web:server", false));
	becomes("web", QD_GROUP_IS_OFFLINE, suspension);
	UNIT_OK(!is_there("asked"));
	end();
}

static const struct unit_test TESTS[] = {
	{"a client behind a shell gets its stop signal, and is not left frozen", client_is_stopped},
	{"a thorough check finds it", client_is_shown},
	{"on_quorum_loss: suspend freezes it; if somebody thaws it, it is killed", thawed_is_killed},
	{"a lock, or a file that is open or mapped for writing, counts on a share only", by_its_files},
};

int main(void)
{
	return unit_run("t_exposure", TESTS, UNIT_COUNT(TESTS));
}
