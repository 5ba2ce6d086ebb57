/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/setup/listener.h"

#include "os/loop.h"

#include <errno.h>
#include <poll.h>
#include <unistd.h>

int qd_join_listener_open(struct qd_join_listener *d, const struct qd_address *address, uint16_t port)
{
	const int on = 1;
	struct sockaddr_storage own;
	const socklen_t len = qd_address_to_sock(address, NULL, port, &own);
	*d = (struct qd_join_listener){
		.fd = socket(address->family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
	for (uint32_t i = 0; i < QD_JOIN_LISTENER_CALLERS; i++)
		d->callers[i].fd = -1;
	if (len == 0)
		return ENODEV;
	const bool open = d->fd >= 0 && setsockopt(d->fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) == 0 &&
			  bind(d->fd, (const struct sockaddr *)&own, len) == 0 &&
			  listen(d->fd, QD_JOIN_LISTENER_CALLERS) == 0;
	return open ? 0 : errno;
}

static void drop(struct qd_join_listener_caller *c)
{
	if (c->fd >= 0)
		(void)close(c->fd); /* nothing was sent */
	*c = (struct qd_join_listener_caller){.fd = -1};
}

void qd_join_listener_close(struct qd_join_listener *d)
{
	for (uint32_t i = 0; i < QD_JOIN_LISTENER_CALLERS; i++)
		drop(&d->callers[i]);
	if (d->fd >= 0)
		(void)close(d->fd); /* as above */
	d->fd = -1;
}

static void let_in(struct qd_join_listener *d)
{
	struct sockaddr_storage from = {0};
	socklen_t len = sizeof(from);
	uint16_t port = 0;
	const int fd = accept4(d->fd, (struct sockaddr *)&from, &len, SOCK_NONBLOCK | SOCK_CLOEXEC);
	if (fd < 0)
		return; /* it has left already */
	struct qd_join_listener_caller *c = &d->callers[d->next++ % QD_JOIN_LISTENER_CALLERS];
	drop(c);
	*c = (struct qd_join_listener_caller){.fd = fd, .from = qd_address_from_sock(&from, &port)};
}

/* True: its greeting is whole. */
static bool receive(struct qd_join_listener_caller *c)
{
	const ssize_t n = recv(c->fd, c->greeting + c->len_bytes, sizeof(c->greeting) - c->len_bytes, 0);
	if (n > 0)
		c->len_bytes += (size_t)n;
	else if (n == 0 || errno != EAGAIN)
		drop(c);
	return c->len_bytes == sizeof(c->greeting);
}

bool qd_join_listener_next(struct qd_join_listener *d, struct qd_mono limit,
			   struct qd_join_listener_caller *out)
{
	while (qd_mono_before(qd_clock_now(), limit)) {
		struct pollfd wait[QD_JOIN_LISTENER_CALLERS + 1] = {
			[QD_JOIN_LISTENER_CALLERS] = {.fd = d->fd, .events = POLLIN}};
		for (uint32_t i = 0; i < QD_JOIN_LISTENER_CALLERS; i++)
			wait[i] = (struct pollfd){.fd = d->callers[i].fd, .events = POLLIN};
		const int64_t left_ms = qd_span_to_ms(qd_mono_sub(limit, qd_clock_now()));
		/* The time of poll(2) stands still while the machine is suspended; that of the limit does not. */
		if (poll(wait, QD_JOIN_LISTENER_CALLERS + 1, left_ms > 0 ? (int)left_ms : 1) <= 0 ||
		    qd_mono_reached(qd_clock_now(), limit))
			continue;
		for (uint32_t i = 0; i < QD_JOIN_LISTENER_CALLERS; i++) {
			if (wait[i].revents == 0 || !receive(&d->callers[i]))
				continue;
			*out = d->callers[i];
			d->callers[i] = (struct qd_join_listener_caller){.fd = -1};
			return true;
		}
		if (wait[QD_JOIN_LISTENER_CALLERS].revents != 0)
			let_in(d);
	}
	return false;
}
