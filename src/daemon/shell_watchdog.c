/* SPDX-License-Identifier: Apache-2.0 */
/* How the daemon resets this machine. It opens the watchdog, which quorum-runner feeds, and keeps a descriptor. So
 * the device stays open if either process dies: the kernel feeds a watchdog once more when it is closed. */
#include "daemon/shell_state.h"
#include "os/watchdog/watchdog.h"
#include "quorumd/errors.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	AGAIN_MS = 1000, /* at first; it doubles */
	AGAIN_MOST_MS = 64000,
	POSTPONED_MS = 100,
	RUNNER_MS = 10000, /* then the delay is logged, and the start waits again */
	BUSY_TRIES = 4,	   /* before a busy device is logged: an earlier start releases it soon */
};

struct qd_shell_watchdog {
	const struct qd_watchdog_device *device; /* NULL: none is wanted */
	const char *trigger;			 /* "": this machine is never reset */
	bool kernel;				 /* the trigger is there */
	int fd;					 /* -1: none is there */
	struct qd_span timeout;
	struct qd_span most; /* the longest timeout that the times allowed when it was opened */
	uint32_t tries;
	bool had_one;		      /* since this start */
	char why[QD_CONTROL_WHY_MAX]; /* why there is none; "": there is one, or none is wanted */
	struct qd_mono again;	      /* when to try opening it again */
	struct qd_mono reset_at;      /* when to ask the kernel for the reset */
};

/* Several nodes on one machine are a test: they reset nothing but a file. */
static bool is_file(const char *name)
{
	struct stat f;
	return stat(name, &f) == 0 && (S_ISREG(f.st_mode) || S_ISFIFO(f.st_mode));
}

static void adopt(struct qd_shell *s, int fd, struct qd_span timeout)
{
	struct qd_shell_watchdog *w = s->watchdog;
	w->had_one = true;
	w->fd = fd;
	w->timeout = timeout;
	w->most = qd_times_watchdog(&s->conf.times);
	w->tries = 0;
	w->why[0] = '\0';
	w->again = QD_NEVER;
	qd_runner_watchdog(&s->runner, fd, timeout);
	qd_shell_log(QD_LEVEL_NOTICE, "watchdog %s: it resets this machine when it was not fed for %lld s%s",
		     s->conf.watchdog_device, (long long)qd_span_to_ms(timeout) / 1000,
		     qd_watchdog_never_stops(s->conf.watchdog_device) ? QD_WATCHDOG_NEVER_STOPS : "");
}

/* The runner has inherited the device from an earlier start, and it cannot be opened a second time. */
static void on_inherited(void *context, int fd, struct qd_span timeout)
{
	struct qd_shell *s = context;
	struct qd_shell_watchdog *w = s->watchdog;
	struct stat given, named;
	if (w->had_one)
		return; /* the runner already has its orders */
	const bool fits = w->device != NULL && timeout.ns <= qd_times_watchdog(&s->conf.times).ns &&
			  fstat(fd, &given) == 0 && stat(s->conf.watchdog_device, &named) == 0 &&
			  given.st_dev == named.st_dev && given.st_ino == named.st_ino;
	const int own = fits ? fcntl(fd, F_DUPFD_CLOEXEC, 0) : -1;
	if (own >= 0)
		adopt(s, own, timeout);
	else
		qd_runner_watchdog(&s->runner, -1, QD_SPAN_ZERO);
	w->had_one = true;
}

bool qd_shell_watchdog_init(struct qd_shell *s)
{
	struct qd_shell_watchdog *w = malloc(sizeof *w);
	const struct qd_conf *conf = &s->conf;
	const bool test = conf->has_test_ids;
	s->watchdog = w;
	if (w == NULL)
		return false;
	*w = (struct qd_shell_watchdog){.fd = -1, .again = QD_NEVER, .reset_at = QD_NEVER, .trigger = ""};
	s->runner.reset = w->trigger;
	s->runner.on_watchdog = on_inherited;
	if (conf->watchdog == QD_CONF_WATCHDOG_NONE ||
	    (test && conf->watchdog == QD_CONF_WATCHDOG_OPTIONAL && !is_file(conf->watchdog_device)))
		return true;
	w->device = test ? &qd_watchdog_file : &qd_watchdog_kernel;
	w->trigger = test ? s->conf.watchdog_device : QD_WATCHDOG_TRIGGER;
	w->kernel = qd_watchdog_can_reset(w->trigger);
	s->runner.reset = w->trigger;
	return true;
}

static int open_device(struct qd_shell *s, char why[QD_WATCHDOG_WHY_MAX])
{
	const struct qd_shell_watchdog *w = s->watchdog;
	struct qd_span timeout;
	const int fd = qd_watchdog_open(w->device, s->conf.watchdog_device, &s->conf.times, &timeout, why);
	if (fd < 0)
		return fd;
	adopt(s, fd, timeout);
	return 0;
}

/* An optional watchdog may still appear: a driver is loaded later, or an earlier start ends. */
static void retry_later(struct qd_shell *s, int problem, const char *why)
{
	struct qd_shell_watchdog *w = s->watchdog;
	int64_t pause = AGAIN_MS;
	for (uint32_t i = 0; i < w->tries && pause < AGAIN_MOST_MS && problem != EBUSY; i++)
		pause *= 2;
	w->again = problem == ERANGE ? QD_NEVER : qd_mono_add(qd_clock_now(), qd_span_ms(pause));
	w->tries++;
	if (problem != EBUSY || w->why[0] == '\0') /* the first one names who holds it */
		(void)snprintf(w->why, sizeof w->why, "%s", why);
	if (w->tries == (problem == EBUSY ? BUSY_TRIES : 1))
		qd_shell_log(QD_LEVEL_WARNING, "%s; until then %s", w->why,
			     w->kernel ? QD_WATCHDOG_KERNEL_ONLY : QD_WATCHDOG_NOTHING);
}

int qd_shell_watchdog_open(struct qd_shell *s)
{
	const struct qd_shell_watchdog *w = s->watchdog;
	char why[QD_WATCHDOG_WHY_MAX] = "";
	if (w->device == NULL || w->fd >= 0 || s->runner.fd < 0)
		return 0;
	/* Opening starts the watchdog, and a booting machine may need longer than its timeout to load the runner. */
	if (!qd_runner_await(&s->runner, RUNNER_MS)) {
		qd_shell_wait_for(
			s, "quorum-runner has not answered yet: without it nobody would feed the watchdog");
		return -QD_ERR_IO;
	}
	const int rc = open_device(s, why);
	if (rc == 0)
		return 0;
	/* An earlier start's runner feeds it while it supervises anything. Waiting for that runner could last for
	 * ever: a group in maintenance passes only to a start that has begun. */
	const bool earlier = rc == -EBUSY && qd_watchdog_name_holder(s->conf.watchdog_device, why);
	if (s->conf.watchdog == QD_CONF_WATCHDOG_REQUIRED && !earlier) {
		qd_shell_wait_for(s, why);
		return -QD_ERR_IO;
	}
	retry_later(s, -rc, why);
	return 0;
}

/* Opening feeds the watchdog, which must not postpone the reset beyond the lease of what runs here. */
static void open_late(struct qd_shell *s)
{
	struct qd_shell_watchdog *w = s->watchdog;
	char why[QD_WATCHDOG_WHY_MAX] = "";
	const struct qd_span most = qd_times_watchdog(&s->conf.times);
	if (!qd_group_is_stopped(&s->node.group) &&
	    !qd_lease_feeds(qd_node_current_lease(&s->node)->stopped_by, most, s->now)) {
		w->again = qd_mono_add(s->now, qd_span_ms(POSTPONED_MS));
		return;
	}
	const int rc = open_device(s, why);
	if (rc != 0)
		retry_later(s, -rc, why);
}

static void close_device(struct qd_shell *s)
{
	if (s->watchdog->fd >= 0)
		(void)close(s->watchdog->fd); /* the runner has let it go, or goes on */
	s->watchdog->fd = -1;
}

void qd_shell_watchdog_times(struct qd_shell *s)
{
	struct qd_shell_watchdog *w = s->watchdog;
	if (w->device == NULL || qd_times_watchdog(&s->conf.times).ns == w->most.ns)
		return;
	w->most = qd_times_watchdog(&s->conf.times);
	qd_runner_watchdog(&s->runner, -1, QD_SPAN_ZERO);
	close_device(s);
	w->tries = 0;
	w->again = qd_mono_add(s->now, qd_span_ms(POSTPONED_MS));
}

void qd_shell_watchdog_alone(struct qd_shell *s)
{
	struct qd_shell_watchdog *w = s->watchdog;
	if (w->fd >= 0 && qd_group_is_stopped(&s->node.group)) {
		qd_watchdog_release(w->device, w->fd);
		w->fd = -1;
	}
	w->again = QD_NEVER;
}

void qd_shell_watchdog_close(struct qd_shell *s)
{
	if (s->watchdog != NULL)
		close_device(s);
	free(s->watchdog);
}

enum qd_control_reset_by qd_shell_watchdog_by(const struct qd_shell *s)
{
	const struct qd_shell_watchdog *w = s->watchdog;
	if (w->trigger[0] == '\0')
		return QD_RESET_BY_NOTHING;
	if (s->conf.has_test_ids)
		return QD_RESET_BY_TEST;
	return w->fd >= 0 ? QD_RESET_BY_WATCHDOG : w->kernel ? QD_RESET_BY_KERNEL : QD_RESET_BY_NOTHING;
}

void qd_shell_watchdog_show(const struct qd_shell *s, struct qd_control_reset *out)
{
	const struct qd_shell_watchdog *w = s->watchdog;
	out->by = qd_shell_watchdog_by(s);
	out->timeout = w->fd >= 0 ? w->timeout : QD_SPAN_ZERO;
	memcpy(out->device, s->conf.watchdog_device, sizeof out->device);
	memcpy(out->why, w->why, sizeof out->why);
}

/* ------------------------------------------------ the reset */

void qd_shell_self_reset(struct qd_shell *s)
{
	struct qd_shell_watchdog *w = s->watchdog;
	if (w->trigger[0] == '\0') {
		qd_shell_log(
			QD_LEVEL_ERROR,
			"THIS MACHINE IS NOT RESET (watchdog: none): something of the group may still run "
			"here. Stop it by hand before the group runs elsewhere");
		return;
	}
	if (!s->runner.started) {
		qd_shell_log(
			QD_LEVEL_ERROR,
			"what an earlier start may have left here is not proved to be stopped, and this "
			"machine is not reset for that: stop it by hand, or fix what reports it, before the "
			"group runs elsewhere");
		return;
	}
	qd_shell_log(QD_LEVEL_ERROR, "THIS MACHINE IS RESET NOW: something of the group may still run here");
	/* The runner does it, if it can. */
	w->reset_at = qd_lease_ask_kernel_at(qd_node_current_lease(&s->node)->stopped_by,
					     w->fd >= 0 ? w->timeout : QD_SPAN_ZERO, s->now);
}

bool qd_shell_resets_when_stuck(const struct qd_shell *s)
{
	return s->conf.reset_when_stuck && s->watchdog->fd >= 0 && s->watchdog->kernel;
}

void qd_shell_reset_now(struct qd_shell *s)
{
	qd_shell_log(
		QD_LEVEL_ERROR,
		"THIS MACHINE IS RESET NOW: a stop is stuck here, and keeps a group from starting elsewhere");
	s->watchdog->reset_at = qd_mono_add(s->now, qd_span_ms(POSTPONED_MS)); /* for that line to get out */
}

bool qd_shell_watchdog_resets(const struct qd_shell *s)
{
	return !qd_mono_is_never(s->watchdog->reset_at);
}

static void ask_kernel(struct qd_shell *s)
{
	struct qd_shell_watchdog *w = s->watchdog;
	const int rc = qd_watchdog_reset(w->trigger);
	w->reset_at = QD_NEVER;
	if (rc != 0)
		qd_shell_log(QD_LEVEL_ERROR,
			     "%s: %s: this machine cannot be reset: stop the group by hand before it runs "
			     "elsewhere",
			     w->trigger, strerrordesc_np(-rc));
}

void qd_shell_watchdog_tick(struct qd_shell *s)
{
	if (qd_mono_reached(s->now, s->watchdog->again))
		open_late(s);
	if (qd_mono_reached(s->now, s->watchdog->reset_at))
		ask_kernel(s);
}

struct qd_mono qd_shell_watchdog_deadline(const struct qd_shell *s)
{
	return qd_mono_min(s->watchdog->again, s->watchdog->reset_at);
}
