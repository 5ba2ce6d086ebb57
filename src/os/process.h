/* SPDX-License-Identifier: Apache-2.0 */
/* Starts child processes as a service manager does, in a session of their own with a clean environment; finds their
 * descendants (this process is their subreaper); and ends them as a whole. Whatever can block is done in the child. */
#ifndef QD_OS_PROCESS_H
#define QD_OS_PROCESS_H

#include "base/time.h"
#include "os/script_copy.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* Become the subreaper: who loses its parent below us becomes our child. False: the kernel cannot. */
bool qd_process_adopt(void);

/* Enter the cgroup whose folder this is. */
bool qd_process_enter(int cgroup_fd);

/* Real-time priorities. Equals take turns of 100 ms on a processor. */
enum qd_process_priority {
	QD_PRIORITY_USUAL = 1,	/* as quorumd */
	QD_PRIORITY_URGENT = 2, /* a suspension does not wait for quorumd; quorum-spare has 3 */
};

/* `pid` 0: this process. What it starts does not inherit it. False: the machine does not allow it (errno). */
bool qd_process_prioritize(pid_t pid, enum qd_process_priority priority);

struct qd_process_start {
	const char *const *argv;      /* NULL-terminated; argv[0] is the file */
	const char *const *variables; /* NULL-terminated "NAME=value"; nothing else is in the environment */
	int output_fd;		      /* standard output and error of the process; -1: those of this one */
	int input_fd;		      /* its standard input; 0 or less: /dev/null */
	/* The writing end of a close-on-exec pipe; 0: none. Its reader gets the end of the file at the exec, and one byte
	 * if the file is not executed: EIO if its disk has given an error, otherwise 0. */
	int exec_fd;
	bool leaves_nothing; /* in a room: what it started and left in its session is killed when it ends */
	bool owned;	     /* the file is executed only if nobody but root can change it */
	const struct qd_script_copy
		*copy; /* the file is this one, and made right first; NULL: it is another */
	/* Called in the child before the file is checked: gives the environment, or NULL and why the file is not to be
	 * executed. Without it the environment is `variables`. */
	const char *const *(*prepare)(const struct qd_process_start *start, char why[QD_SCRIPT_COPY_WHY_MAX]);
	const void *context; /* for `prepare` */
	int cgroup_fd; /* the folder of the cgroup that it enters first of all; 0: it stays in this one's */
	const char *launch; /* its user, directory and limits: the settings of os/launch.h; NULL: none */
	bool guarded;	    /* in a room: its descendants are followed out of the cgroup */
	bool urgent;	    /* it has QD_PRIORITY_URGENT */
	/* In place of the file, whose loading may take longer than the work: what gives the exit status. That process enters no cgroup,
	 * which can take as long, and ends with this one. NULL: the file is executed. */
	int (*instead)(const char *const *variables);
};

/* Start it as a service manager would: in a session and a process group of its own, in "/", with nothing else
 * open, every signal at its default, umask 022 and no protection from the OOM killer. The id, or -1 (errno). A file that cannot be executed exits with 127, after a line that begins with QD_NOT_EXECUTED. */
#define QD_NOT_EXECUTED "not executed: "
pid_t qd_process_spawn(const struct qd_process_start *start);

/* As fork(), for slow work that nothing waits for. The child has that name, nothing open but 0, 1 and 2, a low priority and no
 * blocked signal, is the subreaper of what it starts, and gets SIGTERM when this process ends. */
pid_t qd_process_fork_aside(const char *name);

/* Which of this process's children are meant, each with all that is below it. */
enum qd_process_chosen {
	QD_PROCESS_SPARED = 0,
	QD_PROCESS_MEANT,
	QD_PROCESS_BELOW_IT, /* not the child itself */
};
typedef enum qd_process_chosen qd_process_choose_fn(const void *context, pid_t child, const char *name);
struct qd_process_choice {
	qd_process_choose_fn *choose;
	const void *context;
};

/* How many of them run (0: nobody). Zombies do not count. -1: that cannot be told. */
int qd_process_count(const struct qd_process_choice *of);

/* SIGKILL to all of them, in rounds because they may fork meanwhile, until none is left or `until` has come. The
 * number that is left; -1: that cannot be told. Exits of children must be collected by the caller afterwards. */
int qd_process_kill_all(const struct qd_process_choice *of, struct qd_mono until);
/* The same for everything below this process, for at most a second. */
void qd_process_kill_below(void);
/* `fn` for each of them. */
typedef void qd_process_fn(void *context, pid_t pid);
void qd_process_each(const struct qd_process_choice *of, qd_process_fn *fn, void *context);
/* A signal to all of them, once. */
void qd_process_signal_all(const struct qd_process_choice *of, int signal);

/* A signal to `pid`, if it is still who was meant: the id may have gone to somebody else since it was read. */
typedef bool qd_process_is_fn(const void *context, pid_t pid);
void qd_process_signal(pid_t pid, int signal, qd_process_is_fn *is_it, const void *context);

/* It is, and has not ended. */
bool qd_process_is_child(pid_t pid, pid_t parent);

/* That thread has begun its exit, and runs no code of its own any more. It may still wait in the kernel for any time. */
bool qd_process_is_exiting(pid_t thread);

/* That thread is frozen, or waits for something that a signal would interrupt. */
bool qd_process_sleeps(pid_t thread);

/* SIGKILL to the session that `leader` was started in by qd_process_spawn(). */
void qd_process_kill_group(pid_t leader);

#endif
