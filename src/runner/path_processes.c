/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/path_processes.h"

#include "os/process.h"
#include "os/program.h"
#include "runner/process/log.h"

#include <errno.h>
#include <string.h>

/* QD_PATHS_MAX: it is not there. */
static uint32_t index_of(const struct qd_path_processes *p, pid_t pid)
{
	uint32_t i = 0;
	while (i < QD_PATHS_MAX && p->pids[i] != pid)
		i++;
	return i;
}

static char program[QD_PROGRAM_BYTES];

/* In the child, which may wait for a disk. */
static const char *const *find_program(const struct qd_process_start *start, char why[QD_SCRIPT_COPY_WHY_MAX])
{
	why[0] = '\0';
	qd_program_find("quorum-path", program);
	return start->variables;
}

void qd_path_processes_start(struct qd_path_processes *p, int socket_fd)
{
	static const char *const variables[] = {"LANG=C", NULL};
	const char *const argv[] = {program, NULL};
	const uint32_t vacant = index_of(p, 0);
	if (vacant == QD_PATHS_MAX) /* one has ended, and is not collected yet; quorumd asks again */
		return;
	const pid_t pid = qd_process_spawn(&(struct qd_process_start){.argv = argv,
								      .variables = variables,
								      .prepare = find_program,
								      .input_fd = socket_fd,
								      .output_fd = -1});
	if (pid > 0)
		p->pids[vacant] = pid;
	else
		qd_log_line(QD_LEVEL_WARNING, "quorum-path cannot be started: %s", strerrordesc_np(errno));
}

bool qd_path_processes_has(const struct qd_path_processes *p, pid_t pid)
{
	return index_of(p, pid) < QD_PATHS_MAX;
}

bool qd_path_processes_exited(struct qd_path_processes *p, pid_t pid)
{
	const uint32_t i = index_of(p, pid);
	if (i < QD_PATHS_MAX)
		p->pids[i] = 0;
	return i < QD_PATHS_MAX;
}
