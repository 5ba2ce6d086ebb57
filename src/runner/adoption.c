/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/adoption.h"

#include "os/watchdog/watchdog.h"
#include "runner/adoption_socket.h"
#include "runner/process/log.h"
#include "runner/process/secrets.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
	POLL_MS = 20, /* while one runner waits for another */
	SPARE_AGAIN_MS = 5000,
	SETTLED_MS = 100,  /* a runner that dies sooner has got nothing done, */
	DEATHS_MAX = 10,   /* and after so many of those the next one would not either */
	CONNECTS_MAX = 30, /* three seconds of a runner that knows no adoption */
};

/* ------------------------------------------------ the record */

/* The script of `group` is in no record. */
static bool can_be_followed(const struct qd_runner *r)
{
	return r->config.silence_limit.ns > 0 && r->lock_fd >= 0 && r->config.script[0] == '\0' &&
	       r->script.state == QD_GROUP_SCRIPT_IDLE && !r->quitting && !r->keepalive.resets;
}

static struct qd_datagram pack(struct qd_adoption *s)
{
	const struct qd_keepalive *f = &s->runner->keepalive;
	struct qd_datagram p = {.data = s->bytes};
	s->own.watchdog = f->fd >= 0 ? f->timeout : QD_SPAN_ZERO;
	s->own.has_holder = f->fd >= 0 && f->holder.pid != 0;
	if (f->fd >= 0)
		p.fds[p.fd_count++] = f->fd;
	if (s->own.has_holder)
		p.fds[p.fd_count++] = f->holder.pipe[1];
	if (qd_secrets_fd() >= 0)
		p.fds[p.fd_count++] = qd_secrets_fd();
	p.len_bytes = qd_record_encode(&s->own, s->bytes, QD_RECORD_BYTES_MAX);
	return p;
}

/* quorumd may be gone by then: so the configuration follows the record, and the table is the last descriptor. */
static struct qd_datagram pack_for_spare(struct qd_adoption *s)
{
	const struct qd_order config = {.kind = QD_ORDER_CONFIG, .config = s->runner->config};
	struct qd_datagram p = pack(s);
	p.len_bytes += qd_order_encode(&config, s->bytes + p.len_bytes, QD_RUNNER_PACKET_MAX);
	p.fds[p.fd_count++] = s->table_fd;
	return p;
}

static void miss_spare(struct qd_adoption *s, const char *why, struct qd_mono now)
{
	if (!s->spare_missed)
		qd_outbox_note(&s->runner->outbox, QD_LEVEL_ERROR,
			       "quorum-spare: %s: nobody takes over if quorum-runner dies or hangs", why);
	s->spare_missed = true;
	s->spare_at = qd_mono_add(now, qd_span_ms(SPARE_AGAIN_MS));
}

static void save(struct qd_adoption *s, struct qd_mono now)
{
	struct qd_runner *r = s->runner;
	const bool changed = qd_supervisor_save(&r->machine.supervisor, &s->own) || s->changed ||
			     s->own.api_pid != (uint32_t)r->api_supervisor.pid;
	s->own.api_pid = (uint32_t)r->api_supervisor.pid;
	s->changed = false;
	if (r->machine.supervisor.succession != QD_SUCCESSION_NONE)
		r->machine.supervisor.succession =
			can_be_followed(r) ? QD_SUCCESSION_BY_RECORD : QD_SUCCESSION_BY_PROBE;
	if (r->machine.supervisor.succession != QD_SUCCESSION_BY_RECORD)
		qd_spare_end(&s->spare);
	if (!changed || s->spare.pid == 0)
		return;
	const struct qd_datagram p = pack_for_spare(s);
	const int problem = qd_spare_save(&s->spare, &p);
	if (problem != 0) {
		qd_spare_end(&s->spare);
		miss_spare(s, strerrordesc_np(problem), now);
	}
}

static void on_turn(void *context, struct qd_mono now)
{
	save(context, now);
}

/* ------------------------------------------------ going on from one */

static bool is_api(const void *context, pid_t pid)
{
	char path[32];
	char name[16] = "";
	(void)context;
	(void)snprintf(path, sizeof path, "/proc/%d/comm", (int)pid);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	const bool is = fd >= 0 && read(fd, name, sizeof name - 1) > 0 && strcmp(name, "quorum-api\n") == 0;
	qd_close(&fd);
	return is;
}

/* Fed by the lease that came with it, which is known by now. */
static void take_watchdog(struct qd_adoption *s)
{
	struct qd_runner *r = s->runner;
	const struct qd_datagram *p = &s->received;
	if (s->other.watchdog.ns == 0 || p->fd_count == 0)
		return;
	qd_runner_feed(r);
	if (r->keepalive.fd < 0) {
		qd_keepalive_device(&r->keepalive, p->fds[0], s->other.watchdog);
		qd_outbox_put(&r->outbox, &(struct qd_runner_message){.kind = QD_RUNNER_WATCHDOG,
								      .watchdog = s->other.watchdog});
	} else if (!qd_keepalive_has(&r->keepalive,
				     p->fds[0])) { /* the configuration names another one now */
		qd_watchdog_release(qd_watchdog_of(p->fds[0]), dup(p->fds[0]));
	}
	if (s->other.has_holder && p->fd_count > 1)
		qd_holder_dismiss(p->fds[1]);
}

/* They follow the watchdog's descriptors, unless it has none or is of an earlier release. */
static void take_secrets(const struct qd_adoption *s)
{
	const uint32_t at = (s->other.watchdog.ns != 0 ? 1u : 0u) + (s->other.has_holder ? 1u : 0u);
	if (at < s->received.fd_count)
		qd_secrets_inherit(s->received.fds[at]);
}

/* False: the other one has closed, or has said something that is no record. */
static bool receive(struct qd_adoption *s)
{
	if (s->has_other)
		return true;
	s->received = (struct qd_datagram){.data = s->bytes};
	const ssize_t n = qd_datagram_receive(s->peer, &s->received, sizeof s->bytes, 0);
	s->has_other = n > 0 && qd_record_decode_packet(s->bytes, (size_t)n, &s->other);
	if (n > 0 && !s->has_other)
		qd_datagram_close(&s->received);
	return s->has_other || (n < 0 && errno == EAGAIN);
}

/* This runner is alone now. The one before has answered, if at all, before it ended. */
static void on_begin(void *context, struct qd_mono now)
{
	struct qd_adoption *s = context;
	if (s->peer >= 0)
		(void)receive(s); /* has_other tells */
	qd_close(&s->peer);
	if (s->has_other)
		take_secrets(s);
	qd_supervisor_begin(&s->runner->machine.supervisor, s->has_other ? &s->other : NULL, now);
	if (!s->has_other)
		return;
	s->has_other = false;
	take_watchdog(s);
	qd_datagram_close(&s->received);
	if (s->other.api_pid != 0) /* it has the ports */
		qd_process_signal((pid_t)s->other.api_pid, SIGTERM, is_api, NULL);
}

void qd_adoption_init(struct qd_adoption *s, struct qd_runner *r, struct qd_mono now)
{
	memset(s, 0, sizeof *s);
	s->runner = r;
	s->table_fd = s->listener = s->peer = -1;
	s->begun_at = now;
	r->begin_supervisor = on_begin;
	r->machine.save = on_turn;
	r->context = r->machine.save_context = s;
}

bool qd_adoption_replace(struct qd_adoption *s, struct qd_mono now)
{
	struct qd_runner *r = s->runner;
	struct qd_datagram *p = &s->received;
	struct qd_order config;
	p->data = s->bytes;
	const bool loaded = qd_spare_load(p, sizeof s->bytes) && p->fd_count > 0;
	const size_t len = loaded ? qd_record_decode(s->bytes, p->len_bytes, &s->other) : 0;
	if (len == 0 || !qd_order_decode(s->bytes + len, p->len_bytes - len, &config)) {
		qd_log_line(QD_LEVEL_ERROR, "the previous quorum-runner has ended, and cannot be replaced: "
					    "it has left no record");
		return false;
	}
	int table_fd = p->fds[--p->fd_count];
	s->has_other = true;
	s->own.deaths = s->other.deaths + 1;
	r->lock_fd = QD_SPARE_LOCK_FD;
	r->has_instance_lock = true;
	qd_adoption_order(s, &config, -1, now);
	qd_outbox_note(&r->outbox, QD_LEVEL_WARNING, "quorum-runner has ended, and is replaced by process %d",
		       (int)getpid());
	qd_adoption_order(s, &(struct qd_order){.kind = QD_ORDER_TABLE}, table_fd, now);
	qd_close(&table_fd);
	return r->machine.supervisor.has_lock;
}

/* ------------------------------------------------ quorum-spare */

void qd_adoption_order(struct qd_adoption *s, const struct qd_order *order, int fd, struct qd_mono now)
{
	struct qd_runner *r = s->runner;
	qd_runner_order(r, order, fd, now);
	if (order->kind == QD_ORDER_TABLE) { /* one that was refused would be by the next runner, too */
		qd_close(&s->table_fd);
		s->table_fd = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	}
	s->changed = s->changed || order->kind == QD_ORDER_CONFIG || order->kind == QD_ORDER_TABLE ||
		     order->kind == QD_ORDER_WATCHDOG;
	save(s, now);
}

bool qd_adoption_exited(struct qd_adoption *s, pid_t pid, int status, struct qd_mono now)
{
	s->changed = s->changed || pid == s->runner->keepalive.holder.pid;
	if (pid != s->spare.pid)
		return false;
	qd_spare_forget(&s->spare);
	if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL)
		qd_log_line(QD_LEVEL_WARNING, "quorum-spare was killed, and is started again");
	else
		miss_spare(s, "it has failed", now);
	return true;
}

static struct qd_mono settled_at(const struct qd_adoption *s)
{
	return s->own.deaths > 0 ? qd_mono_add(s->begun_at, qd_span_ms(SETTLED_MS)) : QD_NEVER;
}

static bool needs_spare(const struct qd_adoption *s)
{
	return s->runner->machine.supervisor.succession == QD_SUCCESSION_BY_RECORD && s->spare.pid == 0 &&
	       s->own.deaths < DEATHS_MAX;
}

static void poll_spare(struct qd_adoption *s, struct qd_mono now)
{
	if (needs_spare(s) && qd_mono_reached(now, s->spare_at)) {
		const struct qd_datagram p = pack_for_spare(s);
		const int problem = qd_spare_start(&s->spare, s->runner->lock_fd, &p);
		if (problem != 0)
			miss_spare(s, strerrordesc_np(problem), now);
	}
	qd_spare_heartbeat(&s->spare, s->runner->config.silence_limit, now);
}

/* ------------------------------------------------ from one quorumd to the next */

/* Without groups of its own it asks once, for none: what the one before still runs is stopped. */
static bool has_to_ask(const struct qd_adoption *s)
{
	const struct qd_runner *r = s->runner;
	if (!r->configured || r->has_instance_lock || r->machine.supervisor.phase >= QD_SUPERVISOR_ENDING ||
	    r->config.lock_name[0] == '\0')
		return false;
	return r->config.silence_limit.ns > 0 ? r->waits : !s->has_asked;
}

static void ask(struct qd_adoption *s, struct qd_mono now)
{
	struct qd_runner *r = s->runner;
	if (s->peer >= 0 && !receive(s))
		qd_close(&s->peer);
	if (s->has_other)
		r->machine.supervisor.lock_at = now; /* the instance lock is about to be free */
	if (s->peer >= 0)
		return;
	s->has_asked = true;
	s->peer = qd_adoption_socket_connect(r->config.lock_name);
	if (s->peer < 0)
		return;
	qd_supervisor_request(&r->machine.supervisor, &s->other);
	const struct qd_datagram p = {.data = s->bytes,
				      .len_bytes = qd_record_encode(&s->other, s->bytes, sizeof s->bytes)};
	if (!qd_datagram_send(s->peer, &p))
		qd_close(&s->peer);
}

/* Its quorumd has ended. Either the runner before keeps the groups, or its record is here and they are this one's to stop. */
static void withdraw(struct qd_adoption *s)
{
	(void)shutdown(s->peer, SHUT_RD); /* fails only where that one has closed */
	(void)receive(s);		  /* has_other tells */
	qd_close(&s->peer);
}

bool qd_adoption_inherits(const struct qd_adoption *s)
{
	return s->has_other && !s->runner->machine.supervisor.has_lock &&
	       s->runner->machine.supervisor.count > 0;
}

static bool awaits_next(const struct qd_adoption *s)
{
	return s->runner->machine.supervisor.phase == QD_SUPERVISOR_ORPHANED;
}

static void stop_waiting(struct qd_adoption *s, const char *why, struct qd_mono now)
{
	qd_log_line(QD_LEVEL_WARNING, "%s: the groups are stopped", why);
	qd_supervisor_end(&s->runner->machine.supervisor, now);
}

static bool has_hung_up(int fd)
{
	char byte = 0;
	return recv(fd, &byte, 1, MSG_DONTWAIT | MSG_PEEK) == 0;
}

static void read_request(struct qd_adoption *s)
{
	if (s->peer >= 0 && (!receive(s) || has_hung_up(s->peer))) {
		qd_close(&s->peer);
		s->has_other = false;
	}
	if (s->peer < 0)
		s->peer = qd_adoption_socket_accept(s->listener);
	if (s->has_other)
		s->connects = 0;
	if (qd_process_lock_is_wanted(s->runner->lock_fd))
		s->connects++;
}

/* True: the next runner has the record. */
static bool answer(struct qd_adoption *s, struct qd_mono now)
{
	struct qd_runner *r = s->runner;
	if (s->listener < 0)
		s->listener = qd_adoption_socket_listen(r->config.lock_name);
	read_request(s);
	if (s->connects > CONNECTS_MAX)
		stop_waiting(s, "the next quorum-runner adopts nothing", now);
	else if (s->has_other && !qd_adoption_socket_shares_cgroup(s->peer))
		stop_waiting(s, "the next quorumd was started in another cgroup", now);
	if (!awaits_next(s) || s->peer < 0 || !s->has_other)
		return false;
	if (!qd_supervisor_answer(&r->machine.supervisor, &s->other, &s->own, now))
		return false;
	qd_spare_end(&s->spare);
	const struct qd_datagram p = pack(s);
	if (!qd_datagram_send(s->peer, &p)) { /* it has just died; another one may come */
		s->own.count = 0;
		s->has_other = false;
		qd_close(&s->peer);
		save(s, now);
		return false;
	}
	qd_keepalive_leave(&r->keepalive);
	qd_log_line(QD_LEVEL_NOTICE, "the runner of the next quorumd has the groups");
	return true;
}

/* ------------------------------------------------ turns */

bool qd_adoption_poll(struct qd_adoption *s, struct qd_mono now)
{
	struct qd_runner *r = s->runner;
	if (qd_mono_reached(now, settled_at(s))) {
		s->own.deaths = 0;
		s->changed = true;
	}
	save(s, now);
	if (r->machine.supervisor.phase >= QD_SUPERVISOR_ENDING && !r->machine.supervisor.has_lock &&
	    s->peer >= 0)
		withdraw(s);
	if (awaits_next(s) && !s->said_lost)
		qd_log_line(QD_LEVEL_NOTICE, "quorumd is gone: the groups run on to the end of the lease, "
					     "for the next one to adopt");
	s->said_lost = r->lost;
	if (qd_mono_reached(now, s->poll_at) && (has_to_ask(s) || awaits_next(s))) {
		s->poll_at = qd_mono_add(now, qd_span_ms(POLL_MS));
		if (has_to_ask(s))
			ask(s, now);
		else if (answer(s, now))
			return true;
	}
	if (!awaits_next(s) && s->listener >= 0) {
		qd_close(&s->listener);
		qd_close(&s->peer);
	}
	poll_spare(s, now);
	return false;
}

struct qd_mono qd_adoption_deadline(const struct qd_adoption *s)
{
	struct qd_mono at = settled_at(s);
	if (has_to_ask(s) || awaits_next(s))
		at = qd_mono_min(at, s->poll_at);
	if (qd_adoption_inherits(s))
		at = qd_mono_min(at, s->runner->machine.supervisor.lock_at);
	if (needs_spare(s))
		at = qd_mono_min(at, s->spare_at);
	return s->spare.pid != 0 ? qd_mono_min(at, s->spare.heartbeat_at) : at;
}

void qd_adoption_end(struct qd_adoption *s)
{
	qd_spare_end(&s->spare);
	qd_close(&s->listener);
	qd_close(&s->peer);
	qd_close(&s->table_fd);
}
