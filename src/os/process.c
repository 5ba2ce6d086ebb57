/* SPDX-License-Identifier: Apache-2.0 */
#include "os/process.h"

#include "base/assert.h"
#include "base/bytes.h"
#include "os/launch.h"
#include "os/loop.h"
#include "os/owned_file.h"
#include "os/posix/read_file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum {
	TABLE_MAX = 32768, /* processes of the machine that are scanned: pid_max of a default kernel */
	STAT_BYTES = 512,  /* of /proc/N/stat; what is needed is in the first 300 */
	KILL_PAUSE_MS = 2, /* between two rounds of killing: exits need a moment */
	KILL_BELOW_MS = 1000,
	NAME_BYTES = 16, /* as much of it as the kernel keeps */
	LENT_PATH_BYTES = 32,
	EXEC_FD = 3,
	VERDICT_UNKNOWN = -1,
	FLAG_EXITING = 0x4, /* the kernel's PF_EXITING */
	ASIDE_NICE = 10,    /* a tenth of a busy processor: it gives way, and does not starve */
};

struct entry {
	pid_t pid;
	pid_t parent;
	unsigned long long start; /* clock ticks since boot: tells a process from a later one with its id */
	bool exiting;
	bool zombie;
	bool sleeps; /* until an event or a signal; a frozen one does, too */
	bool below;
	bool meant; /* below, and not only the way there */
};

/* All processes of the machine; one table, because it is needed while memory is short. */
struct table {
	size_t count;
	bool rises; /* by id, as Linux lists them */
	struct entry list[TABLE_MAX];
};

static struct table table;

bool qd_process_adopt(void)
{
	return prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0;
}

bool qd_process_prioritize(pid_t pid, enum qd_process_priority priority)
{
	return sched_setscheduler(pid, SCHED_RR | SCHED_RESET_ON_FORK,
				  &(struct sched_param){.sched_priority = (int)priority}) == 0;
}

/* Whoever the OOM killer may not touch, it makes all others pay for: that is for a lease's keepers. */
static void give_up_oom_protection(void)
{
	const int fd = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
	if (fd < 0)
		return;		  /* no /proc, no way to set it, and so nobody has */
	(void)!write(fd, "0", 1); /* a higher score is never refused */
	(void)close(fd);
}

/* Before anything else, so that whoever ends all that is there ends this one, too. CLONE_INTO_CGROUP would be one step, but
 * there are kernels (6.18) that kill whatever is born so in a cgroup that was ever killed. */
bool qd_process_enter(int cgroup_fd)
{
	const int procs = openat(cgroup_fd, "cgroup.procs", O_WRONLY | O_CLOEXEC);
	return procs >= 0 && write(procs, "0", 1) == 1 && close(procs) == 0;
}

static _Noreturn void give_up(const struct qd_process_start *start, const char *why)
{
	const char problem = errno == EIO ? EIO : 0;
	(void)dprintf(STDERR_FILENO, QD_NOT_EXECUTED "%s\n", why);
	if (start->exec_fd > 0)
		(void)!write(EXEC_FD, &problem, 1); /* fails when that runner has gone */
	_exit(127);
}

/* A copy that cannot be made is a call that fails: unlike a program that is missing, the script may have run here before. */
static void make_copy(const struct qd_process_start *start)
{
	char why[QD_SCRIPT_COPY_WHY_MAX];
	const bool made = qd_script_copy_make(start->copy, why);
	if (!made && errno == EIO)
		give_up(start, why);
	if (why[0] != '\0')
		(void)dprintf(STDERR_FILENO, "%s\n", why);
	if (!made)
		_exit(126);
}

static bool has_variable(const char *const *variables, const char *variable)
{
	while (*variables != NULL && strncmp(*variables, variable, strcspn(variable, "=") + 1) != 0)
		variables++;
	return *variables != NULL;
}

/* With those of `login` that it lacks. NULL: there is no memory. */
static const char **join_variables(const char *const *variables, char *login[QD_LAUNCH_LOGIN_VARIABLES])
{
	size_t count = 0;
	while (variables[count] != NULL)
		count++;
	const char **all = (const char **)calloc(count + QD_LAUNCH_LOGIN_VARIABLES + 1, sizeof *all);
	if (all == NULL)
		return NULL;
	memcpy((void *)all, (const void *)variables, count * sizeof *all);
	for (size_t i = 0; i < QD_LAUNCH_LOGIN_VARIABLES; i++)
		if (login[i] != NULL && !has_variable(variables, login[i]))
			all[count++] = login[i];
	return all;
}

/* No other user can enter state_dir: it gets the script in memory, by a descriptor that stays open. */
static bool lend_copy(const struct qd_script_copy *copy, char path[LENT_PATH_BYTES])
{
	const int fd = memfd_create("script", 0);
	const size_t len = strlen(copy->text);
	(void)snprintf(path, LENT_PATH_BYTES, "/proc/self/fd/%d", fd);
	return fd >= 0 && write(fd, copy->text, len) == (ssize_t)len && fchmod(fd, 0555) == 0;
}

/* Returns only to say why it is not. */
static void execute(const struct qd_process_start *start, const char *const *own,
		    char why[QD_SCRIPT_COPY_WHY_MAX])
{
	char lent[LENT_PATH_BYTES];
	char *login[QD_LAUNCH_LOGIN_VARIABLES] = {0};
	const char *settings = start->launch != NULL ? start->launch : "";
	const bool unprivileged = qd_launch_is_unprivileged(settings);
	const char *file =
		start->copy != NULL && unprivileged && lend_copy(start->copy, lent) ? lent : start->argv[0];
	if (!qd_launch_enter(settings, login, why) ||
	    (start->owned && (!unprivileged || geteuid() == 0) &&
	     !qd_owned_file_check(start->argv[0], why, QD_SCRIPT_COPY_WHY_MAX)))
		return;
	const char **joined = login[0] != NULL ? join_variables(own, login) : NULL;
	/* execve() takes the pointers as they are; it changes nothing behind them (POSIX, rationale of exec). */
	union {
		/* cppcheck-suppress unusedStructMember */
		const char *const *given;
		char *const *wanted;
	} argv = {.given = start->argv}, variables = {.given = login[0] != NULL ? joined : own};
	if (variables.given != NULL)
		(void)execve(file, argv.wanted, variables.wanted);
	const int problem = errno;
	const bool is_there = problem == ENOENT && access(file, F_OK) == 0;
	(void)snprintf(why, QD_SCRIPT_COPY_WHY_MAX, "%s: %s", start->argv[0],
		       is_there ? "its first line names no installed program, or ends with CR LF"
				: strerrordesc_np(problem));
	free((void *)joined);
	errno = problem;
}

/* No program inherits anything from it, and a suspension waits for it: it sets up no more than it needs. */
static _Noreturn void run_instead(const struct qd_process_start *start, pid_t parent)
{
	const int out = start->output_fd >= 0 ? start->output_fd : STDERR_FILENO;
	if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent || dup2(out, STDOUT_FILENO) < 0 ||
	    dup2(out, STDERR_FILENO) < 0 || syscall(SYS_close_range, 3u, ~0u, 0u) != 0)
		_exit(126);
	_exit(start->instead(start->variables));
}

/* All but the standard descriptors and `exec_fd`, which becomes EXEC_FD. */
static bool close_others(int exec_fd)
{
	if (exec_fd > 0 && exec_fd != EXEC_FD && dup3(exec_fd, EXEC_FD, O_CLOEXEC) < 0)
		return false;
	return syscall(SYS_close_range, exec_fd > 0 ? EXEC_FD + 1u : EXEC_FD + 0u, ~0u, 0u) == 0;
}

static _Noreturn void become(const struct qd_process_start *start)
{
	if (start->cgroup_fd > 0 && !qd_process_enter(start->cgroup_fd))
		_exit(126);
	if (start->guarded) /* by its parent's name it would be taken for a guard, and get no signal */
		(void)prctl(PR_SET_NAME, "quorum-launch");
	/* Before they are unblocked: a stop signal may be pending, which the parent ignores. */
	for (int n = 1; n < NSIG; n++) {
		struct sigaction usual = {.sa_handler = SIG_DFL};
		(void)sigaction(n, &usual, NULL); /* SIGKILL, SIGSTOP and the C library's own cannot be set */
	}
	sigset_t none;
	(void)sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL); /* cannot fail with these arguments */
	give_up_oom_protection();
	(void)umask(022); /* returns the mask, not a status */
	int in = start->input_fd > 0 ? start->input_fd : open("/dev/null", O_RDWR);
	int out = start->output_fd >= 0 ? start->output_fd : STDERR_FILENO;
	if (setsid() < 0 || chdir("/") != 0 || in < 0 || dup2(in, STDIN_FILENO) < 0 ||
	    dup2(out, STDOUT_FILENO) < 0 || dup2(out, STDERR_FILENO) < 0 || !close_others(start->exec_fd))
		_exit(126);
	char why[QD_SCRIPT_COPY_WHY_MAX]; /* checked here, where a file system that hangs holds up nobody else */
	errno = 0;
	const char *const *own = start->prepare != NULL ? start->prepare(start, why) : start->variables;
	if (start->copy != NULL)
		make_copy(start);
	if (own != NULL)
		execute(start, own, why);
	give_up(start, why);
}

pid_t qd_process_spawn(const struct qd_process_start *start)
{
	const pid_t parent = getpid();
	const pid_t pid = fork();
	if (pid == 0 && start->instead != NULL)
		run_instead(start, parent);
	if (pid == 0)
		become(start);
	if (pid > 0 && start->urgent) /* as good as the machine lets it */
		(void)qd_process_prioritize(pid, QD_PRIORITY_URGENT);
	return pid;
}

pid_t qd_process_fork_aside(const char *name)
{
	const pid_t parent = getpid();
	const pid_t pid = fork();
	if (pid != 0)
		return pid;
	sigset_t none;
	(void)sigemptyset(&none);
	if (syscall(SYS_close_range, 3u, ~0u, 0u) != 0 || prctl(PR_SET_NAME, name) != 0 ||
	    prctl(PR_SET_PDEATHSIG, SIGTERM) != 0 || getppid() != parent || !qd_process_adopt() ||
	    setsid() < 0)
		_exit(126);
	give_up_oom_protection();
	(void)setpriority(PRIO_PROCESS, 0, ASIDE_NICE); /* refused only where it is lower already */
	(void)sigaction(SIGTERM, &(struct sigaction){.sa_handler = SIG_DFL}, NULL);
	(void)sigprocmask(SIG_SETMASK, &none, NULL); /* neither can fail with these arguments */
	return 0;
}

/* "pid (name with blanks and parentheses) S ppid ..." (proc(5)); fields are counted from the last ')'. */
static bool parse_stat(const char *text, struct entry *e, char name[NAME_BYTES])
{
	const char *p = strrchr(text, ')');
	const char *begin = strchr(text, '(');
	if (begin == NULL || p == NULL || p[1] != ' ' || p[2] == '\0')
		return false;
	(void)snprintf(name, NAME_BYTES, "%.*s", (int)(p - begin - 1), begin + 1);
	e->zombie = p[2] == 'Z' || p[2] == 'X';
	e->sleeps = p[2] == 'S';
	p += 3;
	char *end = NULL;
	e->parent = (pid_t)strtol(p, &end, 10);
	/* Field 22, starttime; 4 was the parent. */
	for (int field = 4; field < 22 && end != NULL && *end == ' '; field++) {
		p = end + 1;
		e->start = strtoull(p, &end, 10);
		if (field + 1 == 9) /* flags */
			e->exiting = (e->start & FLAG_EXITING) != 0;
		if (field + 1 == 20 &&
		    e->start > 1) /* num_threads: the first one has ended, and others run */
			e->zombie = false;
	}
	return end != NULL && end != p;
}

static bool read_stat(pid_t pid, struct entry *e, char name[NAME_BYTES])
{
	char path[32];
	char text[STAT_BYTES];
	(void)snprintf(path, sizeof(path), "/proc/%d/stat", (int)pid);
	if (qd_file_read(path, 0, text, sizeof(text)) <= 0)
		return false;
	*e = (struct entry){.pid = pid};
	return parse_stat(text, e, name);
}

bool qd_process_is_exiting(pid_t thread)
{
	struct entry e;
	char name[NAME_BYTES];
	return read_stat(thread, &e, name) && e.exiting;
}

bool qd_process_sleeps(pid_t thread)
{
	struct entry e;
	char name[NAME_BYTES];
	return read_stat(thread, &e, name) && e.sleeps;
}

/* All processes, and of this one's children who is meant. */
static bool read_table(const struct qd_process_choice *of)
{
	const pid_t self = getpid();
	DIR *dir = opendir("/proc");
	table.count = 0;
	table.rises = true;
	if (dir == NULL)
		return false;
	bool complete = true;
	for (;;) {
		errno = 0;
		/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and this stream is nobody else's */
		const struct dirent *d = readdir(dir);
		if (d == NULL) {
			complete = complete && errno == 0;
			break;
		}
		char *end = NULL;
		long pid = strtol(d->d_name, &end, 10);
		struct entry e;
		char name[NAME_BYTES];
		if (pid <= 0 || *end != '\0' || !read_stat((pid_t)pid, &e, name))
			continue; /* not a process, or gone meanwhile */
		if (e.parent == self) {
			const enum qd_process_chosen chosen = of->choose(of->context, e.pid, name);
			e.below = chosen != QD_PROCESS_SPARED;
			e.meant = chosen == QD_PROCESS_MEANT && !e.zombie;
		}
		complete = complete && table.count < TABLE_MAX;
		table.rises = table.rises && (table.count == 0 || table.list[table.count - 1].pid < e.pid);
		if (table.count < TABLE_MAX)
			table.list[table.count++] = e;
	}
	(void)closedir(dir); /* read-only: nothing can be lost */
	return complete;
}

static bool is_below(pid_t pid)
{
	size_t from = 0;
	size_t to = table.count;
	while (table.rises && from < to) {
		const size_t middle = from + (to - from) / 2;
		if (table.list[middle].pid < pid)
			from = middle + 1;
		else
			to = middle;
	}
	for (size_t i = from; i < table.count && (i == from || !table.rises); i++)
		if (table.list[i].pid == pid)
			return table.list[i].below;
	return false;
}

/* Mark who is below those. The number of all that are meant. */
static int mark(void)
{
	const pid_t self = getpid();
	bool changed = true;
	while (changed) {
		changed = false;
		for (size_t i = 0; i < table.count; i++) {
			struct entry *e = &table.list[i];
			if (e->below || e->parent == self || !is_below(e->parent))
				continue;
			e->below = true;
			e->meant = !e->zombie;
			changed = true;
		}
	}
	int count = 0;
	for (size_t i = 0; i < table.count; i++)
		count += table.list[i].meant ? 1 : 0;
	return count;
}

int qd_process_count(const struct qd_process_choice *of)
{
	return read_table(of) ? mark() : VERDICT_UNKNOWN;
}

/* Hold the process, check again, then signal. */
void qd_process_signal(pid_t pid, int signal, qd_process_is_fn *is_it, const void *context)
{
	const int fd = (int)syscall(SYS_pidfd_open, pid, 0u);
	const bool cannot_hold = fd < 0 && errno == ENOSYS; /* Linux before 5.3 */
	if (fd < 0 && !cannot_hold)
		return; /* it is gone */
	if (!is_it(context, pid))
		; /* and this is another one */
	else if (cannot_hold)
		(void)kill(pid, signal); /* fails only if it is gone */
	else
		(void)syscall(SYS_pidfd_send_signal, fd, signal, NULL, 0u); /* the same */
	if (fd >= 0)
		(void)close(fd); /* nothing to lose */
}

static bool is_entry(const void *context, pid_t pid)
{
	const struct entry *e = context;
	struct entry now;
	char name[NAME_BYTES];
	return read_stat(pid, &now, name) && now.start == e->start;
}

bool qd_process_is_child(pid_t pid, pid_t parent)
{
	struct entry e;
	char name[NAME_BYTES];
	return read_stat(pid, &e, name) && e.parent == parent && !e.zombie;
}

static void signal_meant(int signal)
{
	for (size_t i = 0; i < table.count; i++)
		if (table.list[i].meant)
			qd_process_signal(table.list[i].pid, signal, is_entry, &table.list[i]);
}

void qd_process_each(const struct qd_process_choice *of, qd_process_fn *fn, void *context)
{
	const bool any = qd_process_count(of) > 0;
	for (size_t i = 0; any && i < table.count; i++)
		if (table.list[i].meant)
			fn(context, table.list[i].pid);
}

void qd_process_signal_all(const struct qd_process_choice *of, int signal)
{
	if (qd_process_count(of) != 0)
		signal_meant(signal);
}

int qd_process_kill_all(const struct qd_process_choice *of, struct qd_mono until)
{
	for (;;) {
		int count = qd_process_count(of);
		if (count == 0)
			return 0;
		signal_meant(SIGKILL);
		if (qd_mono_reached(qd_clock_now(), until))
			return qd_process_count(of);
		(void)poll(NULL, 0, KILL_PAUSE_MS); /* a pause; a signal may end it early */
	}
}

static enum qd_process_chosen everybody(const void *context, pid_t child, const char *name)
{
	(void)context;
	(void)child;
	(void)name;
	return QD_PROCESS_MEANT;
}

void qd_process_kill_below(void)
{
	const struct qd_mono until = qd_mono_add(qd_clock_now(), qd_span_ms(KILL_BELOW_MS));
	(void)qd_process_kill_all(&(struct qd_process_choice){.choose = everybody},
				  until); /* no more can be done */
}

void qd_process_kill_group(pid_t leader)
{
	qd_assert(leader > 1);
	(void)kill(-leader, SIGKILL); /* fails when all of it is gone, which is what is wanted */
}
