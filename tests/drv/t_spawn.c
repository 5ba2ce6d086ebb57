/* SPDX-License-Identifier: Apache-2.0 */
/* What a started program gets: descriptors, environment, process group and signal mask. */
#include "unit/unit.h"

#include "os/posix/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/mman.h>

static char printed[256];

/* Its standard output is set here, and lands in `printed`. */
static void run(struct qd_spawn how, const char *const *argv)
{
	pid_t pid = 0;
	int status = -1;
	const int out = memfd_create("out", MFD_CLOEXEC);
	how.argv = argv;
	how.fds[0] = QD_SPAWN_NULL;
	how.fds[1] = out;
	how.fds_count = how.fds_count > 2 ? how.fds_count : 2;
	UNIT_OK(qd_spawn(&how, &pid) == 0 && waitpid(pid, &status, 0) == pid && status == 0);
	memset(printed, 0, sizeof printed);
	UNIT_OK(pread(out, printed, sizeof printed - 1, 0) >= 0 && close(out) == 0);
}

static void shell(struct qd_spawn how, const char *script)
{
	run(how, (const char *const[]){"sh", "-c", script, NULL});
}

static void missing_program(void)
{
	const char *const argv[] = {"true", NULL};
	const char *preloaded = getenv("LD_PRELOAD");
	pid_t pid = 0;
	if (preloaded != NULL && strstr(preloaded, "vgpreload") != NULL) {
		unit_skip("valgrind turns vfork into fork, so the child cannot return its error");
		return;
	}
	UNIT_EQUAL(qd_spawn(&(struct qd_spawn){.file = "/nonexistent/program", .argv = argv}, &pid), ENOENT);
}

static void bad_descriptor(void)
{
	const char *const argv[] = {"true", NULL};
	pid_t pid = 0;
	UNIT_EQUAL(qd_spawn(&(struct qd_spawn){.argv = argv, .fds = {-1}, .fds_count = 1}, &pid), EBADF);
	UNIT_EQUAL(qd_spawn(&(struct qd_spawn){.argv = argv, .fds = {-ENOENT}, .fds_count = 1}, &pid), EBADF);
}

static void descriptors(void)
{
	UNIT_EQUAL(close_range(3, ~0u, 0), 0);
	UNIT_EQUAL(open("/dev/zero", O_RDONLY | O_CLOEXEC), 3);
	UNIT_EQUAL(open("/dev/full", O_RDONLY | O_CLOEXEC), 4);
	UNIT_EQUAL(open("/dev/random", O_RDONLY | O_CLOEXEC), 5);
	UNIT_EQUAL(dup2(3, 9), 9);
	const struct qd_spawn crossed = {
		.fds = {[2] = QD_SPAWN_KEEP, 4, 3, 5}, .fds_count = 6, .closes_others = true};
	shell(crossed, "cd /proc/$$/fd; readlink 0 3 4 5 9; true");
	UNIT_TEXT(printed, "/dev/null\n/dev/full\n/dev/zero\n/dev/random\n");
	UNIT_EQUAL(fcntl(7, F_GETFD), -1); /* the copy of 3 is closed again */
	shell((struct qd_spawn){0}, "cd /proc/$$/fd; readlink 3 9; true");
	UNIT_TEXT(printed, "/dev/zero\n");
	shell((struct qd_spawn){.closes_others = true}, "cd /proc/$$/fd; test -e 2 && ! test -e 9");
	UNIT_EQUAL(close_range(3, ~0u, 0), 0);
}

static void environment(void)
{
	UNIT_EQUAL(setenv("OURS", "1", 1), 0);
	shell((struct qd_spawn){0}, "echo $OURS");
	UNIT_TEXT(printed, "1\n");
	shell((struct qd_spawn){.variables = (const char *const[]){"OWN=2", NULL}}, "echo $OURS$OWN");
	UNIT_TEXT(printed, "2\n");
}

static void groups(void)
{
	static const char *const leads[] = {[QD_SPAWN_OUR_GROUP] = "0 0\n", [QD_SPAWN_OWN_GROUP] = "1 0\n"};
	for (size_t i = 0; i < UNIT_COUNT(leads); i++) {
		shell((struct qd_spawn){.group = (enum qd_spawn_group)i},
		      "set -- $(cat /proc/$$/stat); echo $(($1 == $5)) $(($1 == $6))");
		UNIT_TEXT(printed, leads[i]);
	}
}

static void signals(void)
{
	const char *const argv[] = {"grep", "SigBlk", "/proc/self/status", NULL};
	sigset_t mask, before;
	UNIT_OK(sigemptyset(&mask) == 0 && sigaddset(&mask, SIGHUP) == 0);
	UNIT_EQUAL(sigprocmask(SIG_SETMASK, &mask, &before), 0);
	run((struct qd_spawn){0}, argv);
	UNIT_TEXT(printed, "SigBlk:\t0000000000000001\n");
	run((struct qd_spawn){.unblocks_signals = true}, argv);
	UNIT_TEXT(printed, "SigBlk:\t0000000000000000\n");
	UNIT_EQUAL(sigprocmask(SIG_SETMASK, &before, NULL), 0);
}

static const struct unit_test TESTS[] = {
	{"a missing program is reported", missing_program},
	{"a bad descriptor is reported", bad_descriptor},
	{"descriptors arrive at their numbers, even crossed, and others are closed on request", descriptors},
	{"the environment is ours or the given one", environment},
	{"it leads a process group on request", groups},
	{"blocked signals are inherited or unblocked", signals},
};

int main(void)
{
	return unit_run("t_spawn", TESTS, UNIT_COUNT(TESTS));
}
