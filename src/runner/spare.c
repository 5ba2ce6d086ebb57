/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/spare.h"

#include "os/program.h"
#include "group/liveness.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

enum { FD_COUNT = QD_SPARE_FD_END - QD_RUNNER_FD };

_Static_assert((int)QD_SPARE_FD_END <= (int)QD_PROGRAM_FDS_MAX, "room for its descriptors");

/* `fds` become its descriptors from QD_RUNNER_FD on. */
static int spawn(const int fds[FD_COUNT], pid_t *pid)
{
	struct qd_program program = {.name = "quorum-spare", .fds_count = QD_SPARE_FD_END};
	for (int i = 0; i < QD_SPARE_FD_END; i++)
		program.fds[i] = i < QD_RUNNER_FD ? i : fds[i - QD_RUNNER_FD];
	return qd_program_start(&program, pid);
}

int qd_spare_start(struct qd_spare *s, int lock_fd, const struct qd_datagram *first)
{
	int heartbeats[2] = {-1, -1};
	*s = (struct qd_spare){.mailbox = {-1, -1}};
	int program = open("/proc/self/exe", O_PATH | O_CLOEXEC);
	const bool ready = program >= 0 &&
			   socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, s->mailbox) == 0 &&
			   socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, heartbeats) == 0 &&
			   qd_datagram_send(s->mailbox[1], first);
	const int fds[FD_COUNT] = {QD_RUNNER_FD, s->mailbox[0], lock_fd, heartbeats[0], program};
	const int problem = ready ? spawn(fds, &s->pid) : errno;
	s->heartbeat_fd = heartbeats[1];
	qd_close(&heartbeats[0]);
	qd_close(&program);
	if (problem != 0)
		qd_spare_forget(s);
	return problem;
}

int qd_spare_save(const struct qd_spare *s, const struct qd_datagram *packet)
{
	/* The new one first: the mailbox is never empty. Reading nothing of the old one drops it, and its descriptors. */
	return qd_datagram_send(s->mailbox[1], packet) && recv(s->mailbox[0], NULL, 0, MSG_DONTWAIT) == 0
		       ? 0
		       : errno;
}

void qd_spare_heartbeat(struct qd_spare *s, struct qd_span limit, struct qd_mono now)
{
	const uint32_t limit_ms = (uint32_t)qd_span_to_ms(limit);
	if (s->pid == 0 || !qd_mono_reached(now, s->heartbeat_at))
		return;
	/* One that does not read has enough of them. */
	(void)send(s->heartbeat_fd, &limit_ms, sizeof limit_ms, MSG_DONTWAIT | MSG_NOSIGNAL);
	s->heartbeat_at = qd_mono_add(now, qd_span_div(limit, QD_LIVENESS_HEARTBEATS));
}

void qd_spare_forget(struct qd_spare *s)
{
	qd_close(&s->mailbox[0]);
	qd_close(&s->mailbox[1]);
	qd_close(&s->heartbeat_fd);
	s->pid = 0;
}

void qd_spare_end(struct qd_spare *s)
{
	if (s->pid == 0)
		return;
	(void)kill(s->pid, SIGKILL);	/* it is our child and not collected: it exists */
	(void)waitpid(s->pid, NULL, 0); /* it waits for nothing that could hold it */
	qd_spare_forget(s);
}

bool qd_spare_load(struct qd_datagram *packet, size_t cap_bytes)
{
	bool found = false;
	struct qd_datagram next = {.data = packet->data};
	while (qd_datagram_receive(QD_SPARE_MAILBOX_FD, &next, cap_bytes, 0) > 0) {
		if (found)
			qd_datagram_close(packet);
		*packet = next;
		found = true;
	}
	(void)close(QD_SPARE_MAILBOX_FD); /* nothing was written to any of them */
	(void)close(QD_SPARE_HEARTBEAT_FD);
	(void)close(QD_SPARE_PROGRAM_FD);
	return found && fcntl(QD_SPARE_LOCK_FD, F_SETFD, FD_CLOEXEC) == 0;
}
