/* SPDX-License-Identifier: Apache-2.0 */
#include "scsi/kernel_path.h"

#include "scsi/kernel_proto.h"
#include "os/program.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

struct qd_kernel_path {
	struct qd_session *session;
	int fd; /* -1: there is no process, and the session's `why` says why */
	uint8_t *data;
	bool asked;		       /* and not answered yet */
	bool forgotten;		       /* that was by a session that has ended */
	struct qd_scsi_command *first; /* under way, or next */
	struct qd_scsi_command *last;
};

static void ask_next(struct qd_kernel_path *k)
{
	const struct qd_scsi_command *c = k->first;
	struct qd_kernel_ask ask = {0};
	if (k->asked || (c == NULL && k->session->state != QD_SESSION_LOGIN))
		return;
	if (c != NULL) {
		memcpy(ask.cdb, c->cdb, c->cdb_len);
		ask.cdb_len = c->cdb_len;
		ask.in_bytes = c->direction == QD_SCSI_IN ? c->len_bytes : 0;
		ask.out_bytes = c->direction == QD_SCSI_OUT ? c->len_bytes : 0;
		if (c->direction != QD_SCSI_NO_DATA) /* also what a read must not take for an answer */
			memcpy(k->data, c->data, c->len_bytes);
	}
	/* Else its caller's deadline ends the session. */
	k->asked = send(k->fd, &ask, sizeof ask, MSG_DONTWAIT | MSG_NOSIGNAL) == (ssize_t)sizeof ask;
	k->forgotten = false;
}

void qd_kernel_path_close(struct qd_kernel_path *k)
{
	k->session->state = QD_SESSION_DOWN;
	k->session->in_flight = 0;
	k->first = k->last = NULL;
	k->forgotten = true;
}

static void fail(struct qd_kernel_path *k, const char *why)
{
	struct qd_session *s = k->session;
	const enum qd_session_state was = s->state;
	(void)snprintf(s->why, sizeof s->why, "%.255s", why);
	qd_kernel_path_close(k);
	if (was == QD_SESSION_UP)
		s->on_lost(s->context);
	else if (was == QD_SESSION_LOGIN)
		s->on_login(s->context, false);
}

static void take(struct qd_kernel_path *k, const struct qd_kernel_answer *a)
{
	struct qd_session *s = k->session;
	struct qd_scsi_command *c = k->first;
	if (a->trouble[0] != '\0') {
		fail(k, a->trouble);
	} else if (c == NULL) {
		s->state = QD_SESSION_UP;
		s->on_login(s->context, true);
	} else {
		qd_assert(a->sense_bytes <= sizeof a->sense && a->received_bytes <= c->len_bytes);
		k->first = c->next;
		s->in_flight--;
		c->status = a->status;
		c->sense = qd_sense_decode(a->sense, a->sense_bytes);
		c->outcome = qd_outcome_of(c->cdb[0], c->status, c->sense);
		c->received_bytes = a->received_bytes;
		if (c->received_bytes > 0)
			memcpy(c->data, k->data, c->received_bytes);
		c->done(c);
	}
}

static void let_go(struct qd_kernel_path *k)
{
	qd_io_remove(&k->session->io);
	if (k->fd >= 0)
		(void)close(k->fd); /* the process ends by that */
	k->fd = -1;
}

static void on_io(void *context, int fd, uint32_t events)
{
	struct qd_kernel_path *k = context;
	struct qd_kernel_answer answer;
	(void)events;
	const ssize_t len = recv(fd, &answer, sizeof answer, MSG_DONTWAIT);
	if (len < 0 && errno == EAGAIN)
		return;
	if (len != (ssize_t)sizeof answer || !k->asked) {
		let_go(k);
		fail(k, "quorum-path has ended: restart quorumd");
		return;
	}
	k->asked = false;
	if (!k->forgotten)
		take(k, &answer);
	ask_next(k);
}

bool qd_kernel_path_open(struct qd_kernel_path *k)
{
	if (k->fd < 0)
		return false;
	k->session->why[0] = '\0';
	k->session->number++;
	k->session->state = QD_SESSION_LOGIN;
	ask_next(k);
	return true;
}

bool qd_kernel_path_send(struct qd_kernel_path *k, struct qd_scsi_command *c)
{
	if (c->len_bytes > QD_KERNEL_DATA_BYTES)
		return false;
	c->next = NULL;
	*(k->first == NULL ? &k->first : &k->last->next) = c;
	k->last = c;
	k->session->in_flight++;
	k->session->sent++;
	ask_next(k);
	return true;
}

/* ------------------------------------------------ the process */

/* 0, or errno. */
static int spawn(const struct qd_iscsi_target *target, bool alone, int socket_fd, int data_fd)
{
	char device[sizeof target->device], word[] = "alone";
	const int fds[2] = {[QD_KERNEL_SOCKET_FD] = socket_fd, [QD_KERNEL_DATA_FD] = data_fd};
	pid_t pid = 0;
	memcpy(device, target->device, sizeof device);
	return qd_program_start("quorum-path", (char *const[]){device, alone ? word : NULL, NULL}, fds, &pid);
}

static int start(struct qd_kernel_path *k, bool alone, int data_fd)
{
	struct qd_session *s = k->session;
	int ends[2];
	if (ftruncate(data_fd, QD_KERNEL_DATA_BYTES) != 0)
		return errno;
	void *data = mmap(NULL, QD_KERNEL_DATA_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, data_fd, 0);
	if (data == MAP_FAILED)
		return errno;
	k->data = data;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
		return errno;
	k->fd = ends[0];
	const int problem = spawn(s->target, alone, ends[1], data_fd);
	(void)close(ends[1]); /* the process has it */
	s->io = (struct qd_io){.fn = on_io, .context = k};
	return problem != 0 ? problem : -qd_io_add(s->loop, &s->io, k->fd, EPOLLIN);
}

bool qd_kernel_path_begin(struct qd_session *s, bool alone)
{
	struct qd_kernel_path *k = malloc(sizeof *k);
	if (k == NULL)
		return false;
	*k = (struct qd_kernel_path){.session = s, .fd = -1};
	s->kernel = k;
	const int data_fd = memfd_create("quorum-path", MFD_CLOEXEC);
	const int problem = data_fd < 0 ? errno : start(k, alone, data_fd);
	if (data_fd >= 0)
		(void)close(data_fd); /* it is mapped */
	if (problem != 0) {
		let_go(k);
		(void)snprintf(s->why, sizeof s->why, "quorum-path cannot be started: %s",
			       strerrordesc_np(problem));
	}
	return true;
}

void qd_kernel_path_end(struct qd_session *s)
{
	if (s->kernel == NULL)
		return;
	let_go(s->kernel);
	if (s->kernel->data != NULL)
		(void)munmap(s->kernel->data, QD_KERNEL_DATA_BYTES); /* it is one mapping, whole */
	free(s->kernel);
	s->kernel = NULL;
}
