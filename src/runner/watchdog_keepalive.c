/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/watchdog_keepalive.h"

#include "os/loop.h"
#include "os/posix/thread.h"
#include "os/watchdog/watchdog.h"
#include "runner/process/log.h"
#include "runner/process/process.h"

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
	PAUSE_LEAST_MS = 20,
	MARGIN_MS = 50, /* the last one is so much before its time, for a thread wakes late */
	STACK_BYTES = 64 * 1024,
};

void qd_keepalive_init(struct qd_keepalive *f)
{
	*f = (struct qd_keepalive){
		.fd = -1,
		.reset_at = QD_NEVER,
		.stopped_by_ns = QD_NEVER.ns,
		.free_at_ns = QD_NEVER.ns,
	};
}

bool qd_feeding_allows(const struct qd_feeding *f, struct qd_span timeout, struct qd_mono now)
{
	return qd_mono_reached(now, f->free_at) || qd_lease_feeds(f->stopped_by, timeout, now);
}

struct qd_span qd_feeding_pause(const struct qd_feeding *f, struct qd_span timeout, struct qd_mono now)
{
	const struct qd_span least = qd_span_ms(PAUSE_LEAST_MS);
	const struct qd_span whole = qd_span_add(timeout, qd_span_ms(MARGIN_MS));
	struct qd_span pause = qd_span_div(timeout, 4);
	if (!qd_mono_reached(now, f->free_at) && !qd_mono_is_never(f->stopped_by)) {
		const struct qd_mono last = qd_mono_add(f->stopped_by, (struct qd_span){-whole.ns});
		const struct qd_span left =
			qd_mono_reached(now, last) ? QD_SPAN_ZERO : qd_mono_sub(last, now);
		pause = left.ns < pause.ns ? left : pause;
	}
	return pause.ns < least.ns ? least : pause;
}

/* ------------------------------------------------ the thread */

/* Nothing but system calls: other threads fork. */
static void *feed(void *context)
{
	struct qd_keepalive *f = context;
	const struct sched_param least = {.sched_priority = 1};
	struct pollfd end = {.fd = f->end_fd, .events = POLLIN};
	struct qd_span pause = QD_SPAN_ZERO;
	(void)sched_setscheduler(0, SCHED_RR | SCHED_RESET_ON_FORK,
				 &least); /* as good as the machine lets it */
	while (poll(&end, 1, (int)qd_span_to_ms(pause)) <= 0) {
		const struct qd_feeding by = {
			.stopped_by = {atomic_load(&f->stopped_by_ns)},
			.free_at = {atomic_load(&f->free_at_ns)},
		};
		const struct qd_mono now = qd_clock_now();
		if (qd_feeding_allows(&by, f->timeout, now))
			qd_watchdog_feed(f->fd);
		pause = qd_feeding_pause(&by, f->timeout, now);
	}
	return NULL;
}

static bool begin(struct qd_keepalive *f)
{
	f->end_fd = eventfd(0, EFD_CLOEXEC);
	return f->end_fd >= 0 && qd_thread_start(&f->thread, "qd-watchdog", STACK_BYTES, feed, f) == 0;
}

/* ------------------------------------------------ the runner's side */

static void hold(struct qd_keepalive *f)
{
	const int problem = qd_holder_begin(&f->holder, f->fd, f->timeout);
	if (problem != 0)
		qd_log_line(QD_LEVEL_ERROR,
			    "quorum-hold cannot be started: %s. If quorumd and quorum-runner are killed "
			    "together, the watchdog resets this machine late",
			    strerrordesc_np(problem));
}

bool qd_keepalive_exited(struct qd_keepalive *f, pid_t pid, int status)
{
	if (pid != f->holder.pid)
		return false;
	const bool killed = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
	qd_holder_forget(&f->holder);
	qd_log_line(killed ? QD_LEVEL_WARNING : QD_LEVEL_ERROR, "quorum-hold %s",
		    killed ? "was killed, and is started again" : "has failed: restart quorumd");
	if (killed)
		hold(f);
	return true;
}

void qd_keepalive_leave(struct qd_keepalive *f)
{
	const uint64_t one = 1;
	if (f->fd < 0)
		return;
	(void)!write(f->end_fd, &one, sizeof one); /* there is room for more than one */
	(void)pthread_join(f->thread, NULL);	   /* it is there, and ends */
	(void)close(f->end_fd);			   /* nobody reads it any more */
	f->fd = -1;
}

void qd_keepalive_end(struct qd_keepalive *f)
{
	const int fd = f->fd;
	if (fd < 0)
		return;
	qd_keepalive_leave(f);
	qd_holder_end(&f->holder);
	qd_watchdog_release(qd_watchdog_of(fd), fd);
}

bool qd_keepalive_has(const struct qd_keepalive *f, int fd)
{
	struct stat own, other;
	return fstat(f->fd, &own) == 0 && fstat(fd, &other) == 0 && own.st_dev == other.st_dev &&
	       own.st_ino == other.st_ino;
}

void qd_keepalive_device(struct qd_keepalive *f, int fd, struct qd_span timeout)
{
	if (qd_keepalive_has(f, fd) && timeout.ns == f->timeout.ns)
		return; /* to let it go would give it another timeout */
	qd_keepalive_end(f);
	if (fd < 0)
		return;
	f->timeout = timeout;
	f->fd = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	if (f->fd >= 0 && begin(f)) {
		hold(f);
		return;
	}
	qd_log_line(QD_LEVEL_ERROR,
		    "this machine has no watchdog: the thread that feeds it cannot be started");
	qd_watchdog_release(qd_watchdog_of(fd), f->fd);
	f->fd = -1;
}

void qd_keepalive_set_limits(struct qd_keepalive *f, const struct qd_feeding *by)
{
	if (f->resets)
		return;
	qd_holder_notify(&f->holder, qd_mono_is_never(by->free_at));
	atomic_store(&f->free_at_ns, by->free_at.ns);
	atomic_store(&f->stopped_by_ns, by->stopped_by.ns);
}

void qd_keepalive_reset_machine(struct qd_keepalive *f, const char *why, struct qd_mono now)
{
	const bool never = f->trigger[0] == '\0';
	if (f->resets)
		return;
	qd_log_line(QD_LEVEL_ERROR, "THIS MACHINE IS %s: %s",
		    never ? "NOT RESET (watchdog: none)" : "RESET NOW", why);
	if (never)
		return;
	f->resets = true;
	qd_holder_notify(&f->holder, true);
	atomic_store(&f->free_at_ns, UINT64_MAX);
	const struct qd_mono by = {atomic_exchange(&f->stopped_by_ns, 0)};
	f->reset_at = qd_lease_ask_kernel_at(by, f->fd >= 0 ? f->timeout : QD_SPAN_ZERO, now);
}

bool qd_keepalive_can_reset(const struct qd_keepalive *f)
{
	return f->trigger[0] != '\0' && !f->asked;
}

void qd_keepalive_poll(struct qd_keepalive *f, struct qd_mono now)
{
	if (!qd_mono_reached(now, f->reset_at))
		return;
	f->reset_at = QD_NEVER;
	const int rc = qd_watchdog_reset(f->trigger);
	if (rc != 0)
		qd_log_line(QD_LEVEL_ERROR,
			    "%s: %s: this machine cannot be reset: stop by hand what is left before it runs "
			    "elsewhere",
			    f->trigger, strerrordesc_np(-rc));
	f->asked = true;
}

struct qd_mono qd_keepalive_deadline(const struct qd_keepalive *f)
{
	return f->reset_at;
}
