/* SPDX-License-Identifier: Apache-2.0 */
#include "control/state.h"
#include "os/loop.h"
#include "quorumd/errors.h"
#include "control/peer.h"

#include <errno.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

enum {
	LISTENER = QD_CONTROL_CLIENTS_MAX, /* its place in the epoll data, after the clients' */
	EVENTS_MAX = QD_CONTROL_CLIENTS_MAX + 1,
	PASSWD_BYTES = 16384,
	REQUESTS_PER_STEP = 4, /* of one client, so that none keeps quorumd from its rounds */
};

static void send_snapshot(struct qd_control_server *s, struct qd_control_client *c, uint64_t id)
{
	s->answer.kind = QD_ANSWER_SNAPSHOT;
	s->answer.id = id;
	s->answer.u.snapshot = s->snapshot;
	s->answer.u.snapshot.log_next = s->log_next;
	s->answer.u.snapshot.arbitration = s->arbitration;
	qd_control_send(s, c, -1);
}

/* NULL: there is none yet. */
static const struct qd_control_line *nth_line(const struct qd_control_ring *ring, uint64_t n)
{
	return n < ring->appended_count ? &ring->lines[n % ring->cap] : NULL;
}

/* The n of the oldest line that is kept and has at least this number. */
static uint64_t seek(const struct qd_control_ring *ring, uint64_t number)
{
	uint64_t low = ring->appended_count > ring->cap ? ring->appended_count - ring->cap : 0;
	uint64_t high = ring->appended_count;
	while (low < high) {
		const uint64_t middle = low + (high - low) / 2;
		if (ring->lines[middle % ring->cap].number < number)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static void send_lines(struct qd_control_server *s, struct qd_control_client *c,
		       const struct qd_control_request *r)
{
	struct qd_control_lines *lines = &s->answer.u.lines;
	uint64_t own_n = seek(&s->own, r->since);
	uint64_t group_n = seek(&s->of_groups, r->since);
	s->answer.kind = QD_ANSWER_LINES;
	s->answer.id = r->id;
	lines->first = (s->own.lost > s->of_groups.lost ? s->own.lost : s->of_groups.lost) + 1;
	lines->count = 0;
	for (;;) {
		const struct qd_control_line *own = nth_line(&s->own, own_n);
		const struct qd_control_line *of_group = nth_line(&s->of_groups, group_n);
		const bool own_is_older = of_group == NULL || (own != NULL && own->number < of_group->number);
		const struct qd_control_line *line = own_is_older ? own : of_group;
		lines->next = line != NULL ? line->number : s->log_next;
		if (line == NULL || lines->count == QD_CONTROL_LOG_BATCH)
			break;
		if (line->level >= r->least)
			lines->list[lines->count++] = *line;
		own_n += own_is_older ? 1 : 0;
		group_n += own_is_older ? 0 : 1;
	}
	qd_control_send(s, c, -1);
}

/* Without memory the length alone comes: who asked sees that the rest is missing. */
static void send_groups(struct qd_control_server *s, struct qd_control_client *c, uint64_t id)
{
	size_t len = 0;
	const int fd =
		s->calls.groups != NULL ? qd_control_text_write(s->calls.groups, s->calls.context, &len) : -1;
	s->answer.kind = QD_ANSWER_GROUPS;
	s->answer.id = id;
	s->answer.u.groups_bytes = len;
	qd_control_send(s, c, fd);
	if (fd >= 0)
		(void)close(fd); /* the client has its own */
}

/* Its next requests stay in the socket meanwhile, so that answers come in their order. */
static void set_refreshes(struct qd_control_server *s, struct qd_control_client *c, bool polls)
{
	struct epoll_event event = {.events = polls ? 0 : EPOLLIN, .data.u32 = (uint32_t)(c - s->clients)};
	c->polls = polls;
	(void)epoll_ctl(s->epoll_fd, EPOLL_CTL_MOD, c->fd, &event); /* cannot fail for one that is in it */
}

static void refresh_groups(struct qd_control_server *s, struct qd_control_client *c, uint64_t id)
{
	c->refresh_id = id;
	if (s->calls.refresh != NULL && s->calls.refresh(s->calls.context))
		set_refreshes(s, c, true);
	else
		send_groups(s, c, id);
}

void qd_control_server_groups(struct qd_control_server *s)
{
	for (uint32_t i = 0; i < QD_CONTROL_CLIENTS_MAX; i++) {
		struct qd_control_client *c = &s->clients[i];
		if (c->fd < 0 || !c->polls)
			continue;
		set_refreshes(s, c, false);
		send_groups(s, c, c->refresh_id);
	}
}

static void take_request(struct qd_control_server *s, struct qd_control_client *c,
			 const struct qd_control_request *r, int fd)
{
	switch (r->ask) {
	case QD_ASK_SUBSCRIBE:
		c->subscribed = true;
		c->subscribe_id = r->id;
		send_snapshot(s, c, r->id);
		return;
	case QD_ASK_STATUS:
		send_snapshot(s, c, r->id);
		return;
	case QD_ASK_LOG:
		send_lines(s, c, r);
		return;
	case QD_ASK_GROUPS:
		refresh_groups(s, c, r->id);
		return;
	case QD_ASK_GROUPS_HERE:
		send_groups(s, c, r->id);
		return;
	case QD_ASK_HANDOVER:
	case QD_ASK_CHANGE:
	case QD_ASK_FORCE:
	case QD_ASK_CONFIG:
	case QD_ASK_HISTORY:
	case QD_ASK_GROUP:
	case QD_ASK_GROUP_ORDER:
	case QD_ASK_RESOURCE_ORDER:
	case QD_ASK_RESTART:
	case QD_ASK_NODE_STOP:
	case QD_ASK_OUTPUT:
	case QD_ASK_DISKS:
	case QD_ASK_RECORD:
		qd_control_operation(s, c, r, fd);
		return;
	case QD_ASK_NONE:
	case QD_ASK_COUNT:
		break;
	}
	QD_UNREACHABLE("kind of request");
}

static void take_packet(struct qd_control_server *s, struct qd_control_client *c, size_t len_bytes, int fd)
{
	struct qd_control_request r;
	if (qd_control_request_decode(s->packet, len_bytes, &r)) {
		take_request(s, c, &r, fd);
		return;
	}
	s->answer.kind = QD_ANSWER_REFUSED;
	s->answer.id = 0;
	qd_control_send(s, c, -1);
}

static void serve_client(struct qd_control_server *s, struct qd_control_client *c)
{
	for (int i = 0; i < REQUESTS_PER_STEP && c->fd >= 0 && !c->polls; i++) {
		int fd = -1;
		ssize_t n = qd_control_text_receive(c->fd, s->packet, sizeof(s->packet), &fd);
		if (n < 0 && (errno == EAGAIN || errno == EINTR))
			return;
		if (n > 0)
			take_packet(s, c, (size_t)n, fd);
		else
			qd_control_drop(s, c);
		if (fd >= 0)
			(void)close(fd); /* a mapping stays without it */
	}
}

/* The others never take all places: root finds one. */
static bool has_place_for(const struct qd_control_server *s, bool is_root)
{
	uint32_t others = 0;
	for (uint32_t i = 0; i < QD_CONTROL_CLIENTS_MAX; i++)
		others += s->clients[i].fd >= 0 && !s->clients[i].is_root;
	return is_root || others < QD_CONTROL_OTHERS_MAX;
}

static void accept_client(struct qd_control_server *s)
{
	int fd = accept4(s->listen_fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	if (fd < 0)
		return;
	const bool is_root = qd_peer_is_root(fd);
	uint32_t place = 0;
	while (place < QD_CONTROL_CLIENTS_MAX && s->clients[place].fd >= 0)
		place++;
	struct epoll_event event = {.events = EPOLLIN, .data.u32 = place};
	if (place == QD_CONTROL_CLIENTS_MAX || !has_place_for(s, is_root) ||
	    epoll_ctl(s->epoll_fd, EPOLL_CTL_ADD, fd, &event) != 0) {
		(void)close(fd); /* it sees the end of the file and tries again */
		return;
	}
	/* Best effort: several snapshots fit between two of the client's turns. */
	int bytes = 8 * QD_CONTROL_PACKET_MAX;
	(void)setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &bytes, sizeof(bytes));
	s->clients[place] = (struct qd_control_client){.fd = fd, .is_root = is_root};
}

void qd_control_server_service(struct qd_control_server *s)
{
	struct epoll_event events[EVENTS_MAX];
	int n = epoll_wait(s->epoll_fd, events, EVENTS_MAX, 0);
	for (int i = 0; i < n; i++) {
		uint32_t place = events[i].data.u32;
		if (place == LISTENER)
			accept_client(s);
		else if (s->clients[place].polls) /* it has gone: nothing else is told of it now */
			qd_control_drop(s, &s->clients[place]);
		else if (s->clients[place].fd >= 0)
			serve_client(s, &s->clients[place]);
	}
}

void qd_control_server_push(struct qd_control_server *s, const struct qd_control_snapshot *snapshot)
{
	bool differs = qd_control_snapshot_differs(&s->snapshot, snapshot) ||
		       memcmp(s->snapshot.node_names, snapshot->node_names, sizeof snapshot->node_names) != 0;
	uint64_t sequence = s->snapshot.sequence + (differs ? 1 : 0);
	s->snapshot = *snapshot;
	s->snapshot.sequence = sequence;
	for (size_t i = 0; differs && i < QD_CONTROL_CLIENTS_MAX; i++) {
		struct qd_control_client *c = &s->clients[i];
		if (c->fd >= 0 && c->subscribed)
			send_snapshot(s, c, c->subscribe_id);
	}
}

bool qd_control_server_has_subscriber(const struct qd_control_server *s)
{
	for (size_t i = 0; i < QD_CONTROL_CLIENTS_MAX; i++)
		if (s->clients[i].fd >= 0 && s->clients[i].subscribed)
			return true;
	return false;
}

static const struct qd_control_line *append(struct qd_control_server *s, struct qd_control_ring *ring,
					    struct qd_mono at, enum qd_trace_level level,
					    enum qd_trace_code code, const char *text)
{
	struct qd_control_line *line = &ring->lines[ring->appended_count++ % ring->cap];
	ring->lost = line->number;
	line->number = s->log_next++;
	line->at = at;
	line->unix_ms = (int64_t)qd_clock_unix_ms();
	line->level = level;
	line->code = code;
	size_t n = 0;
	for (; n < sizeof(line->text) - 1 && text[n] != '\0'; n++)
		line->text[n] =
			text[n] < 0x20 || text[n] > 0x7e ? '?' : text[n]; /* JSON readers want UTF-8 */
	line->text[n] = '\0';
	return line;
}

void qd_control_server_log_group(struct qd_control_server *s, struct qd_mono at, enum qd_trace_level level,
				 const char *text)
{
	(void)append(s, &s->of_groups, at, level, QD_TRACE_NONE, text);
}

void qd_control_server_log(struct qd_control_server *s, struct qd_mono at, enum qd_trace_level level,
			   const char *text)
{
	(void)append(s, &s->own, at, level, QD_TRACE_NONE, text);
}

/* Which part of an arbitration a decision is: what it is begun for, or what came of it. */
enum part { PART_NONE = 0, PART_REASON, PART_OUTCOME };

static enum part part_of(enum qd_trace_code code)
{
	static const enum qd_trace_code reasons[] = {
		QD_TRACE_STRIKE,      QD_TRACE_STRIKE_RELEASED,	 QD_TRACE_RESERVE_WAITED,
		QD_TRACE_STRIKE_BACK, QD_TRACE_RESERVE_RELEASED, QD_TRACE_RERESERVE,
		QD_TRACE_PREPARE,     QD_TRACE_PROMISE,		 QD_TRACE_HAND_OVER,
		QD_TRACE_OFFER,	      QD_TRACE_GIVE_UP,		 QD_TRACE_FORCED};
	static const enum qd_trace_code outcomes[] = {
		QD_TRACE_OWNER,		  QD_TRACE_TAKE_CONFLICT,   QD_TRACE_TAKE_FAILED,
		QD_TRACE_TAKE_EXPIRED,	  QD_TRACE_TAKE_NOT_HOLDER, QD_TRACE_TAKE_CHANGED,
		QD_TRACE_TAKE_RECORD,	  QD_TRACE_LOST_HOLDER,	    QD_TRACE_LOST_RECORD,
		QD_TRACE_LOST_UNRESERVED, QD_TRACE_LEASE_OVER,	    QD_TRACE_RELEASE,
		QD_TRACE_LEADING,	  QD_TRACE_MEMBER,	    QD_TRACE_ABANDON,
		QD_TRACE_VIEW_LOST,	  QD_TRACE_RIGHT_OVER,	    QD_TRACE_LEFT};
	for (size_t i = 0; i < sizeof(reasons) / sizeof(reasons[0]); i++)
		if (reasons[i] == code)
			return PART_REASON;
	for (size_t i = 0; i < sizeof(outcomes) / sizeof(outcomes[0]); i++)
		if (outcomes[i] == code)
			return PART_OUTCOME;
	return PART_NONE;
}

void qd_control_server_trace(struct qd_control_server *s, struct qd_mono at, const struct qd_trace *trace,
			     const char *text)
{
	const struct qd_control_line *line =
		append(s, &s->own, at, qd_trace_level_of(trace->code), trace->code, text);
	switch (part_of(trace->code)) {
	case PART_REASON:
		memcpy(s->begun_for, line->text, sizeof(s->begun_for));
		break;
	case PART_OUTCOME:
		s->arbitration.unix_ms = line->unix_ms;
		memcpy(s->arbitration.text, line->text, sizeof(s->arbitration.text));
		memcpy(s->arbitration.reason, s->begun_for, sizeof(s->arbitration.reason));
		s->begun_for[0] = '\0';
		break;
	case PART_NONE:
		break;
	}
}

/* chown() to the user, if there is one and we are root. */
static int give_to(const char *name, const char *user)
{
	char buffer[PASSWD_BYTES];
	struct passwd entry;
	struct passwd *found = NULL;
	if (user[0] == '\0' || geteuid() != 0 ||
	    getpwnam_r(user, &entry, buffer, sizeof(buffer), &found) != 0 || found == NULL)
		return 0;
	return chown(name, entry.pw_uid, entry.pw_gid);
}

/* Bind under a temporary name, give it its owner, then rename it over whatever is there: at no moment is the path
 * without a socket or with other rights. */
static int bind_socket(int fd, const char *path, const char *user)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	int len = snprintf(address.sun_path, sizeof(address.sun_path), "%s.%d", path, (int)getpid());
	if (len < 0 || (size_t)len >= sizeof(address.sun_path)) {
		errno = ENAMETOOLONG;
		return -1;
	}
	const char *name = address.sun_path;
	(void)unlink(name); /* of a process with the same id before; usually not there */
	mode_t mask = umask(0177);
	int status = bind(fd, (const struct sockaddr *)&address, sizeof(address));
	(void)umask(mask); /* returns the mask, not a status */
	if (status != 0)
		return -1;
	if (give_to(name, user) != 0 || listen(fd, QD_CONTROL_CLIENTS_MAX) != 0 || rename(name, path) != 0) {
		int problem = errno;
		(void)unlink(name); /* the error to report is the one before */
		errno = problem;
		return -1;
	}
	return 0;
}

/* False: errno. */
static bool listen_anew(struct qd_control_server *s, const char *user)
{
	struct epoll_event event = {.events = EPOLLIN, .data.u32 = LISTENER};
	if (s->listen_fd >= 0)
		(void)close(s->listen_fd); /* nothing to lose */
	s->listen_fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	return s->listen_fd >= 0 && bind_socket(s->listen_fd, s->path, user) == 0 &&
	       epoll_ctl(s->epoll_fd, EPOLL_CTL_ADD, s->listen_fd, &event) == 0;
}

bool qd_control_server_repair(struct qd_control_server *s)
{
	return access(s->path, F_OK) != 0 && errno == ENOENT && listen_anew(s, "");
}

int qd_control_server_open(const char *path, const char *user, const struct qd_control_calls *calls,
			   struct qd_control_server **out)
{
	*out = NULL;
	struct qd_control_server *s = calloc(1, sizeof(*s));
	if (s == NULL)
		return -QD_ERR_NOMEM;
	s->calls = *calls;
	s->log_next = 1;
	s->own = (struct qd_control_ring){.lines = s->lines, .cap = QD_CONTROL_LOG_RING};
	s->of_groups = (struct qd_control_ring){.lines = s->lines + QD_CONTROL_LOG_RING,
						.cap = QD_CONTROL_GROUP_RING};
	(void)snprintf(s->path, sizeof(s->path), "%s", path);
	for (size_t i = 0; i < QD_CONTROL_CLIENTS_MAX; i++)
		s->clients[i].fd = -1;
	s->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
	s->listen_fd = -1;
	if (s->epoll_fd < 0 || !listen_anew(s, user)) {
		int problem = errno;
		s->path[0] = '\0';
		qd_control_server_close(s);
		errno = problem;
		return -QD_ERR_IO;
	}
	*out = s;
	return 0;
}

void qd_control_server_close(struct qd_control_server *s)
{
	if (s == NULL)
		return;
	for (size_t i = 0; i < QD_CONTROL_CLIENTS_MAX; i++) {
		if (s->clients[i].fd >= 0)
			qd_control_drop(s, &s->clients[i]);
	}
	if (s->listen_fd >= 0)
		(void)close(s->listen_fd); /* nothing to lose */
	if (s->epoll_fd >= 0)
		(void)close(s->epoll_fd); /* nothing to lose */
	if (s->path[0] != '\0')
		(void)unlink(s->path); /* the next start replaces it anyway */
	for (size_t i = 0; i < QD_CONTROL_OPERATIONS_MAX; i++)
		qd_control_text_unmap(&s->operations[i].text);
	free(s);
}

int qd_control_server_fd(const struct qd_control_server *s)
{
	return s->epoll_fd;
}
