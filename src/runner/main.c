/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-runner: the loop around runner.c. Started by quorumd only. */
#include "base/assert.h"
#include "os/loop.h"
#include "os/resident.h"
#include "runner/process/log.h"
#include "runner/process/process.h"
#include "runner/adoption.h"

#include <systemd/sd-event.h>

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
	PRIORITY_DEADLINE = -100, /* sd-event: lower is first */
	PRIORITY_CHILD = -50,
	PRIORITY_ORDER = -40,
	PRIORITY_WORK = 0,
	PRIORITY_OUTPUT = 50,
	OUTPUT_BYTES = 4096,
	OUTPUT_LINE_BYTES = 512, /* longer lines of a script are cut into several */
	ORDERS_PER_STEP = 16,
	SEND_AGAIN_MS = 10,
};

struct program {
	sd_event *event;
	sd_event_source *timer;
	sd_event_source *work;
	sd_event_source *outputs; /* NULL: there are none yet */
	sd_event_source *changes; /* the same */
	sd_event_source *probes;  /* the same */
	sd_event_source *links;
	struct qd_runner runner;
	struct qd_adoption adoption;
	struct qd_log_queue group_lines;
	bool urgent;
	int pipe_fd; /* where scripts' output is read */
	char line[OUTPUT_LINE_BYTES];
	size_t line_len;
};

static _Noreturn void fatal(const char *what, int problem)
{
	(void)fprintf(stderr, "<3>quorum-runner: %s: %s\n", what, strerrordesc_np(problem));
	exit(EXIT_FAILURE);
}

/* False: full, so again soon; or broken, and the end of the file is seen by on_order(). */
static bool send_one(const struct qd_runner *r, const struct qd_runner_message *m)
{
	uint8_t bytes[QD_RUNNER_PACKET_MAX];
	const struct qd_datagram packet = {
		.data = bytes,
		.len_bytes = qd_runner_message_encode(m, bytes, sizeof(bytes)),
		.fd_count = m->kind == QD_RUNNER_WATCHDOG && r->keepalive.fd >= 0 ? 1 : 0,
		.fds = {r->keepalive.fd}};
	return qd_datagram_send(QD_RUNNER_FD, &packet);
}

/* Hand quorumd what waits for it: what has happened, then how the groups are now. False: there is more. */
static bool send_all(struct program *p)
{
	struct qd_runner *r = &p->runner;
	while (r->outbox.count > 0 && (r->lost || send_one(r, &r->outbox.list[0])))
		qd_outbox_remove(&r->outbox, 0);
	const struct qd_runner_message *m = qd_machine_next_message(&r->machine);
	for (; m != NULL && r->configured && r->outbox.count == 0 && (r->lost || send_one(r, m));
	     m = qd_machine_next_message(&r->machine))
		qd_machine_sent(&r->machine, qd_clock_now());
	if (r->outbox.count > 0 || m != NULL)
		return false;
	while ((m = qd_standby_next(&r->standby, &r->machine.supervisor)) != NULL &&
	       (r->lost || send_one(r, m)))
		qd_standby_reported(&r->standby, &r->machine.supervisor);
	return m == NULL;
}

/* False: there are more. QD_RUNNER_READY is the first message of a runner, and it is in the outbox. */
static bool send_lines(struct program *p)
{
	const struct qd_runner *r = &p->runner;
	return r->lost || !r->configured ||
	       (r->outbox.count == 0 && qd_outbox_send_lines(&p->group_lines, QD_RUNNER_FD));
}

static int on_readable(sd_event_source *source, int fd, uint32_t events, void *context);

/* These descriptors are opened only when they are needed. */
static void watch(struct program *p, sd_event_source **source, int fd)
{
	if (*source != NULL || fd < 0)
		return;
	const int status = sd_event_add_io(p->event, source, fd, EPOLLIN, on_readable, p);
	qd_assert(status >= 0);
	(void)sd_event_source_set_priority(*source, PRIORITY_WORK); /* it is one */
}

/* What it cannot stop ends with this machine, when its lease does. */
static bool must_wait_for_reset(const struct program *p)
{
	return qd_keepalive_can_reset(&p->runner.keepalive) && qd_runner_runs(&p->runner);
}

/* Not for good: on a single processor a busy runner would keep quorumd from renewing the lease. */
static void adjust_priority(struct program *p)
{
	const bool urgent = qd_supervisor_is_urgent(&p->runner.machine.supervisor);
	if (urgent != p->urgent) /* refused where get_attention() was */
		(void)qd_process_prioritize(0, urgent ? QD_PRIORITY_URGENT : QD_PRIORITY_USUAL);
	p->urgent = urgent;
}

/* After everything that happens: send, end, or set the timer for the next deadline. */
static void settle(struct program *p)
{
	bool good = false;
	if (qd_adoption_poll(&p->adoption, qd_clock_now()))
		_exit(EXIT_SUCCESS); /* scopes and watchdog are the next one's: nothing is tidied up */
	qd_standby_poll(&p->runner.standby, &p->runner.machine.supervisor,
			qd_clock_now());   /* a group may be down by now */
	const bool logged = send_lines(p); /* first: a failure stands before what quorumd does about it */
	const bool sent = send_all(p);
	qd_runner_feed(&p->runner);
	qd_keepalive_poll(&p->runner.keepalive, qd_clock_now());
	if (p->runner.machine.supervisor.phase == QD_SUPERVISOR_RELIEVED) /* and its quorumd needs it */
		qd_keepalive_end(&p->runner.keepalive);
	if (qd_runner_is_over(&p->runner, &good) && sent && !must_wait_for_reset(p) &&
	    !qd_adoption_inherits(&p->adoption)) {
		(void)sd_event_exit(p->event,
				    good ? EXIT_SUCCESS : EXIT_FAILURE); /* fails only after an exit */
		return;
	}
	struct qd_mono at =
		qd_mono_min(qd_runner_deadline(&p->runner), qd_keepalive_deadline(&p->runner.keepalive));
	at = qd_mono_min(at, qd_adoption_deadline(&p->adoption));
	if (!sent || !logged)
		at = qd_mono_min(at, qd_mono_add(qd_clock_now(), qd_span_ms(SEND_AGAIN_MS)));
	uint64_t usec = qd_mono_is_never(at) ? UINT64_MAX : at.ns / 1000 + 1;
	watch(p, &p->outputs, p->runner.machine.outputs.epoll_fd);
	watch(p, &p->changes, p->runner.machine.scopes.changes_fd);
	watch(p, &p->probes, p->runner.prober.ready_fd);
	watch(p, &p->links, p->runner.standby.links_fd);
	int status = sd_event_source_set_enabled(p->work, qd_runner_has_work(&p->runner) ? SD_EVENT_ONESHOT
											 : SD_EVENT_OFF);
	if (status >= 0)
		status = sd_event_source_set_time(p->timer, usec);
	if (status >= 0)
		status = sd_event_source_set_enabled(p->timer,
						     qd_mono_is_never(at) ? SD_EVENT_OFF : SD_EVENT_ONESHOT);
	qd_assert(status >= 0);
	adjust_priority(p);
}

static int on_timer(sd_event_source *source, uint64_t usec, void *context)
{
	struct program *p = context;
	(void)source;
	(void)usec;
	qd_runner_poll(&p->runner, qd_clock_now());
	settle(p);
	return 0;
}

static int on_work(sd_event_source *source, void *context)
{
	struct program *p = context;
	(void)source;
	qd_runner_work(&p->runner, qd_clock_now());
	settle(p);
	return 0;
}

/* It leaves the socket when it is in the record: if this process dies before, the next one finds it. False: there is none. */
static bool take_order(struct program *p, int fd)
{
	uint8_t bytes[QD_RUNNER_PACKET_MAX];
	struct qd_datagram packet = {.data = bytes};
	struct qd_order order;
	const ssize_t n = qd_datagram_receive(fd, &packet, sizeof bytes, MSG_PEEK);
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return false;
	/* quorumd has closed with reports unread: that is told once, and before what it has sent. */
	if (n < 0 && errno == ECONNRESET)
		return true;
	if (n > 0 && qd_order_decode(bytes, (size_t)n, &order)) {
		qd_adoption_order(&p->adoption, &order, packet.fd_count > 0 ? packet.fds[0] : -1,
				  qd_clock_now());
		if (recv(fd, NULL, 0, MSG_DONTWAIT) < 0) /* likewise */
			(void)recv(fd, NULL, 0, MSG_DONTWAIT);
	} else {
		if (n > 0)
			qd_log_line(QD_LEVEL_ERROR, "invalid order: quorumd is of another version");
		qd_runner_lost(&p->runner, qd_clock_now());
	}
	qd_datagram_close(&packet); /* whoever needs one has copied it */
	return true;
}

static int on_order(sd_event_source *source, int fd, uint32_t events, void *context)
{
	struct program *p = context;
	(void)events;
	/* The deadline first: this process may have been stopped for a while. */
	qd_runner_poll(&p->runner, qd_clock_now());
	for (int i = 0; i < ORDERS_PER_STEP && !p->runner.lost && take_order(p, fd); i++)
		;
	if (p->runner.lost)
		(void)sd_event_source_set_enabled(source,
						  SD_EVENT_OFF); /* or it would be readable for ever */
	settle(p);
	return 0;
}

static int on_child(sd_event_source *source, const struct signalfd_siginfo *info, void *context)
{
	struct program *p = context;
	(void)source;
	(void)info;
	qd_runner_poll(&p->runner, qd_clock_now());
	for (;;) {
		int status = 0;
		pid_t pid = waitpid(-1, &status, WNOHANG);
		if (pid <= 0)
			break;
		if (!qd_adoption_exited(&p->adoption, pid, status, qd_clock_now()))
			qd_runner_exited(&p->runner, pid, status, qd_clock_now());
	}
	qd_machine_collect(&p->runner.machine, qd_clock_now());
	settle(p);
	return 0;
}

static int on_term(sd_event_source *source, const struct signalfd_siginfo *info, void *context)
{
	struct program *p = context;
	(void)source;
	/* A terminal and a service manager signal all of us at once; the order of ending is quorumd's. */
	qd_runner_poll(&p->runner, qd_clock_now());
	qd_log_line(QD_LEVEL_NOTICE, "signal %d: ignored, quorumd says when to end", (int)info->ssi_signo);
	settle(p);
	return 0;
}

static void put_line(struct program *p)
{
	p->line[p->line_len] = '\0';
	if (p->line_len > 0)
		qd_log_line(QD_LEVEL_NOTICE, "%s: %s", p->runner.config.group, p->line);
	p->line_len = 0;
}

static int on_output(sd_event_source *source, int fd, uint32_t events, void *context)
{
	struct program *p = context;
	char text[OUTPUT_BYTES];
	(void)source;
	(void)events;
	qd_runner_poll(&p->runner, qd_clock_now());
	ssize_t n = read(fd, text, sizeof(text));
	for (ssize_t i = 0; i < n; i++) {
		if (text[i] == '\n' || p->line_len == sizeof(p->line) - 1)
			put_line(p);
		if (text[i] != '\n')
			p->line[p->line_len++] = text[i] != '\0' ? text[i] : ' '; /* it would end the line */
	}
	settle(p);
	return 0;
}

/* cppcheck-suppress constParameter ; the type of a handler is libsystemd's */
static int on_readable(sd_event_source *source, int fd, uint32_t events, void *context)
{
	struct program *p = context;
	(void)fd;
	(void)events;
	qd_runner_poll(&p->runner, qd_clock_now());
	if (source == p->outputs)
		qd_outputs_read(&p->runner.machine.outputs);
	else if (source == p->changes)
		qd_machine_collect(&p->runner.machine, qd_clock_now());
	else if (source == p->links)
		qd_standby_links_changed(&p->runner.standby, &p->runner.machine.supervisor, qd_clock_now());
	else
		qd_prober_read(&p->runner.prober, &p->runner.machine.supervisor, qd_clock_now());
	settle(p);
	return 0;
}

/* It stands beside this program, whatever that becomes while it runs. */
static void find_helper(char *to, size_t cap)
{
	const ssize_t n = readlink("/proc/self/exe", to, cap);
	const char *slash = n > 0 && (size_t)n < cap ? memrchr(to, '/', (size_t)n) : NULL;
	const size_t at = slash != NULL ? (size_t)(slash - to) : 0;
	(void)snprintf(to + at, cap - at,
		       "/quorum-agent"); /* cut off it is not there, and its resources say so */
}

static void need(int status, const char *what)
{
	if (status < 0)
		fatal(what, -status);
}

static void add_sources(struct program *p)
{
	sd_event_source *order = NULL;
	sd_event_source *child = NULL;
	sd_event_source *output = NULL;
	need(sd_event_new(&p->event), "event loop");
	need(sd_event_add_time(p->event, &p->timer, CLOCK_BOOTTIME, UINT64_MAX, 1, on_timer, p), "timer");
	need(sd_event_source_set_priority(p->timer, PRIORITY_DEADLINE), "timer");
	need(sd_event_add_defer(p->event, &p->work, on_work, p), "work");
	need(sd_event_source_set_priority(p->work, PRIORITY_WORK), "work");
	need(sd_event_add_signal(p->event, &child, SIGCHLD, on_child, p), "SIGCHLD");
	need(sd_event_source_set_priority(child, PRIORITY_CHILD), "SIGCHLD");
	need(sd_event_add_signal(p->event, NULL, SIGTERM, on_term, p), "SIGTERM");
	need(sd_event_add_signal(p->event, NULL, SIGINT, on_term, p), "SIGINT");
	need(sd_event_add_io(p->event, &order, QD_RUNNER_FD, EPOLLIN, on_order, p), "descriptor 3");
	need(sd_event_source_set_priority(order, PRIORITY_ORDER), "descriptor 3");
	need(sd_event_add_io(p->event, &output, p->pipe_fd, EPOLLIN, on_output, p), "pipe");
	need(sd_event_source_set_priority(output, PRIORITY_OUTPUT), "pipe");
}

/* Best effort: without these rights the deadline is held as well as the machine's load lets it. */
static void get_attention(void)
{
	const bool is_locked = qd_resident_load() && mlockall(MCL_CURRENT | MCL_FUTURE) == 0;
	if (!qd_process_prioritize(0, QD_PRIORITY_USUAL) || !is_locked)
		qd_log_line(QD_LEVEL_DEBUG, "no real-time priority or locked memory: %s",
			    strerrordesc_np(errno));
}

int main(int argc, char **argv)
{
	static struct program p;
	int type = 0;
	socklen_t type_len = sizeof(type);
	int fds[2];
	const bool replaces = argc == 2 && strcmp(argv[1], QD_SPARE_OPTION) == 0;
	if ((argc != 1 && !replaces) ||
	    getsockopt(QD_RUNNER_FD, SOL_SOCKET, SO_TYPE, &type, &type_len) != 0 || type != SOCK_SEQPACKET) {
		(void)fputs(
			"quorum-runner is started by quorumd, which gives it descriptor 3; see quorumd(8)\n",
			stderr);
		return 64;
	}
	sigset_t mask;
	(void)sigemptyset(&mask);
	(void)sigaddset(&mask, SIGCHLD);
	(void)sigaddset(&mask, SIGTERM);
	(void)sigaddset(&mask, SIGINT);
	(void)sigaddset(&mask, SIGPIPE); /* a closed standard error is no reason to end */
	if (sigprocmask(SIG_SETMASK, &mask, NULL) != 0)
		fatal("signals", errno);
	if (pipe2(fds, O_CLOEXEC) != 0 || fcntl(fds[0], F_SETFL, O_NONBLOCK) != 0 ||
	    fcntl(QD_RUNNER_FD, F_SETFD, FD_CLOEXEC) != 0)
		fatal("pipe", errno);
	if (!qd_process_adopt())
		fatal("PR_SET_CHILD_SUBREAPER", errno);
	get_attention();
	p.pipe_fd = fds[0];
	qd_log_set_queue(&p.group_lines);
	qd_runner_init(&p.runner, fds[1]);
	find_helper(p.runner.machine.helper, sizeof(p.runner.machine.helper));
	add_sources(&p);
	qd_adoption_init(&p.adoption, &p.runner, qd_clock_now());
	if (replaces) {
		(void)prctl(PR_SET_NAME, "quorum-runner"); /* it was executed by a descriptor; for people */
		if (!qd_adoption_replace(&p.adoption, qd_clock_now()))
			_exit(EXIT_FAILURE); /* quorumd and quorum-hold find that there is no runner */
	}
	settle(&p);
	int status = sd_event_loop(p.event);
	qd_adoption_end(&p.adoption);
	put_line(&p);
	qd_keepalive_end(&p.runner.keepalive);
	qd_prober_close(&p.runner.prober);
	qd_machine_close(&p.runner.machine);
	return status < 0 ? EXIT_FAILURE : status;
}
