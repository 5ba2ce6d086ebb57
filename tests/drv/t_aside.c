/* SPDX-License-Identifier: Apache-2.0 */
/* A loop gets an answer from a file, and goes on without one if the file hangs. */
#include "unit/unit.h"

#include "os/aside.h"
#include "os/program.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/wait.h>

static void read_byte(const void *file, void *byte)
{
	const int fd = open(file, O_RDONLY | O_CLOEXEC);
	(void)!read(fd, byte, 1); /* else it is unchanged */
}

static void never_returns(const void *unused, void *byte)
{
	(void)unused;
	*(char *)byte = 0;
	(void)pause(); /* until SIGKILL */
}

static void missing_program(void)
{
	pid_t pid = 0;
	UNIT_EQUAL(qd_program_start(&(struct qd_program){.name = "quorum-nothing"}, &pid), ENOENT);
	UNIT_EQUAL(pid, 0);
	UNIT_EQUAL(wait(NULL), -1);
}

static void answer_arrives(void)
{
	char byte = 'x';
	UNIT_OK(qd_aside_ask(read_byte, "/dev/zero", &byte, 1));
	UNIT_EQUAL(byte, 0);
	UNIT_EQUAL(wait(NULL), -1);
}

static void hang_is_given_up(void)
{
	char byte = 'x';
	int status = 0;
	UNIT_OK(!qd_aside_ask(never_returns, NULL, &byte, 1));
	unit_case("the next question starts no child");
	UNIT_OK(!qd_aside_ask(read_byte, "/dev/zero", &byte, 1));
	UNIT_EQUAL(byte, 'x');
	UNIT_OK(wait(&status) > 0 && WTERMSIG(status) == SIGKILL);
	UNIT_EQUAL(wait(NULL), -1);
}

static const struct unit_test TESTS[] = {
	{"a missing helper program is reported, and collected", missing_program},
	{"the answer arrives, and the child is collected", answer_arrives},
	{"a child that hangs is killed, and the answer is unchanged", hang_is_given_up},
};

int main(void)
{
	return unit_run("t_aside", TESTS, UNIT_COUNT(TESTS));
}
