/* SPDX-License-Identifier: Apache-2.0 */
#include "control/state.h"

#include <sys/epoll.h>
#include <unistd.h>

void qd_control_drop(struct qd_control_server *s, struct qd_control_client *c)
{
	qd_control_forget(s, c);
	(void)epoll_ctl(s->epoll_fd, EPOLL_CTL_DEL, c->fd, NULL); /* close() does it as well */
	(void)close(c->fd);					  /* nothing was buffered here */
	*c = (struct qd_control_client){.fd = -1};
}

void qd_control_send(struct qd_control_server *s, struct qd_control_client *c, int fd)
{
	size_t len = qd_control_answer_encode(&s->answer, s->packet, sizeof(s->packet));
	qd_assert(len > 0);
	ssize_t sent = qd_control_text_send(c->fd, s->packet, len, fd);
	if (sent != (ssize_t)len)
		qd_control_drop(s, c);
}
