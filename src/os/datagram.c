/* SPDX-License-Identifier: Apache-2.0 */
#include "os/datagram.h"

#include "base/assert.h"

#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { FDS_BYTES = QD_DATAGRAM_FDS_MAX * sizeof(int) };

bool qd_datagram_send(int socket_fd, const struct qd_datagram *p)
{
	_Alignas(struct cmsghdr) uint8_t beside[CMSG_SPACE(FDS_BYTES)] = {0};
	const size_t fds_bytes = p->fd_count * sizeof(int);
	struct iovec text = {.iov_base = p->data, .iov_len = p->len_bytes};
	struct msghdr message = {.msg_iov = &text, .msg_iovlen = 1};
	qd_assert(p->len_bytes > 0 && p->fd_count <= QD_DATAGRAM_FDS_MAX);
	if (p->fd_count > 0) {
		const struct cmsghdr head = {
			.cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS, .cmsg_len = CMSG_LEN(fds_bytes)};
		memcpy(beside, &head, sizeof head);
		memcpy(beside + CMSG_LEN(0), p->fds, fds_bytes);
		message.msg_control = beside;
		message.msg_controllen = CMSG_SPACE(fds_bytes);
	}
	return sendmsg(socket_fd, &message, MSG_DONTWAIT | MSG_NOSIGNAL) == (ssize_t)p->len_bytes;
}

ssize_t qd_datagram_receive(int socket_fd, struct qd_datagram *p, size_t cap_bytes, int flags)
{
	_Alignas(struct cmsghdr) uint8_t beside[CMSG_SPACE(FDS_BYTES)];
	struct iovec text = {.iov_base = p->data, .iov_len = cap_bytes};
	struct msghdr message = {.msg_iov = &text,
				 .msg_iovlen = 1,
				 .msg_control = beside,
				 .msg_controllen = CMSG_LEN(FDS_BYTES)};
	const ssize_t n = recvmsg(socket_fd, &message, flags | MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
	const struct cmsghdr *head = n > 0 ? CMSG_FIRSTHDR(&message) : NULL;
	p->len_bytes = n > 0 ? (size_t)n : 0;
	p->fd_count = 0;
	if (head != NULL && head->cmsg_level == SOL_SOCKET && head->cmsg_type == SCM_RIGHTS) {
		p->fd_count = (uint32_t)((head->cmsg_len - CMSG_LEN(0)) / sizeof(int));
		qd_assert(p->fd_count <= QD_DATAGRAM_FDS_MAX); /* the kernel closes those that find no room */
		memcpy(p->fds, beside + CMSG_LEN(0), p->fd_count * sizeof(int));
	}
	return n;
}

void qd_datagram_close(struct qd_datagram *p)
{
	while (p->fd_count > 0)
		qd_close(&p->fds[--p->fd_count]);
}

void qd_close(int *fd)
{
	if (*fd >= 0)
		(void)close(*fd); /* as the header says */
	*fd = -1;
}
