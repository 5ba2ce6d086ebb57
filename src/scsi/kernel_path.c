/* SPDX-License-Identifier: Apache-2.0 */
#include "scsi/kernel_path.h"

#include "scsi/kernel_proto.h"
#include "os/datagram.h"
#include "os/program.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { LAUNCH_MS = 1000 }; /* between two processes for one session */

struct qd_kernel_path {
	struct qd_session *session;
	struct qd_kernel_options options;
	struct qd_mono launch_at; /* at the earliest */
	int fd;			  /* -1: there is no process, and the session's `why` says why */
	pid_t child;		  /* the first process, until it is collected; 0: none */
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
		if (k->child != 0 && waitpid(k->child, NULL, WNOHANG) != 0)
			k->child = 0;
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
	k->asked = false;
	if (k->data != NULL)
		(void)munmap(k->data, QD_KERNEL_DATA_BYTES); /* it is one mapping, whole */
	k->data = NULL;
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
		fail(k, "quorum-path has ended");
		return;
	}
	k->asked = false;
	if (!k->forgotten)
		take(k, &answer);
	ask_next(k);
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

/* A socket for the process, in which its setup waits. 0, or errno. */
static int prepare(struct qd_kernel_path *k, int data_fd, int *its_end)
{
	struct qd_session *s = k->session;
	struct qd_kernel_setup setup = {.alone = k->options.alone};
	const struct qd_datagram first = {(uint8_t *)&setup, sizeof setup, 1, {data_fd}};
	int ends[2];
	if (data_fd < 0 || ftruncate(data_fd, QD_KERNEL_DATA_BYTES) != 0)
		return errno;
	void *data = mmap(NULL, QD_KERNEL_DATA_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, data_fd, 0);
	if (data == MAP_FAILED)
		return errno;
	k->data = data;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
		return errno;
	k->fd = ends[0];
	*its_end = ends[1];
	(void)snprintf(setup.device, sizeof setup.device, "%s", s->target->device);
	s->io = (struct qd_io){.fn = on_io, .context = k};
	return qd_datagram_send(k->fd, &first) ? -qd_io_add(s->loop, &s->io, k->fd, EPOLLIN) : errno;
}

/* `launch` may be NULL: it is our own child. */
static void start(struct qd_kernel_path *k, qd_kernel_launch_fn *launch)
{
	int data_fd = memfd_create("quorum-path", MFD_CLOEXEC), its_end = -1;
	int problem = prepare(k, data_fd, &its_end);
	if (problem == 0 && launch != NULL)
		launch(k->options.context, its_end);
	else if (problem == 0)
		problem = qd_program_start(&(struct qd_program){.name = "quorum-path",
								.fds = {its_end, STDERR_FILENO},
								.fds_count = 2,
								.has_own_session = true},
					   &k->child);
	qd_close(&its_end);
	qd_close(&data_fd);
	k->launch_at = qd_mono_add(qd_clock_now(), qd_span_ms(LAUNCH_MS));
	if (problem == 0)
		return;
	let_go(k);
	(void)snprintf(k->session->why, sizeof k->session->why, "quorum-path cannot be started: %s",
		       strerrordesc_np(problem));
}

/* A process that is killed closes its socket only after the kernel has answered its last command. */
bool qd_kernel_path_open(struct qd_kernel_path *k)
{
	if (k->fd < 0 && k->options.launch != NULL && qd_mono_reached(qd_clock_now(), k->launch_at))
		start(k, k->options.launch);
	if (k->fd < 0)
		return false;
	k->session->why[0] = '\0';
	k->session->number++;
	k->session->state = QD_SESSION_LOGIN;
	ask_next(k);
	return true;
}

bool qd_kernel_path_begin(struct qd_session *s, const struct qd_kernel_options *options)
{
	struct qd_kernel_path *k = malloc(sizeof *k);
	if (k == NULL)
		return false;
	*k = (struct qd_kernel_path){.session = s, .options = *options, .fd = -1};
	s->kernel = k;
	if (!options->later)
		start(k, NULL);
	return true;
}

void qd_kernel_path_end(struct qd_session *s)
{
	if (s->kernel == NULL)
		return;
	let_go(s->kernel);
	free(s->kernel);
	s->kernel = NULL;
}
