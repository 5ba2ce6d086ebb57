/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/network/routes.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

enum {
	ANSWER_BYTES = 32768, /* the most that the kernel puts into one datagram */
	LIMIT_S = 5,
	MORE = 1,
};

struct question {
	struct nlmsghdr head;
	struct rtmsg route;
	uint8_t attributes[3 * RTA_SPACE(16)];
};

static void add_attribute(struct question *q, unsigned short type, const void *data, size_t len_bytes)
{
	const struct rtattr head = {.rta_len = (unsigned short)RTA_LENGTH(len_bytes), .rta_type = type};
	uint8_t *at = q->attributes + (q->head.nlmsg_len - NLMSG_LENGTH(sizeof(q->route)));
	memcpy(at, &head, sizeof(head));
	memcpy(at + sizeof(head), data, len_bytes);
	q->head.nlmsg_len += (uint32_t)RTA_SPACE(len_bytes);
}

static struct qd_route route_of(const struct rtmsg *m, const uint8_t *attributes, size_t len_bytes)
{
	struct qd_route r = {.local = m->rtm_type == RTN_LOCAL};
	struct rtattr a;
	for (size_t at = 0; at + sizeof(a) <= len_bytes; at += RTA_ALIGN(a.rta_len)) {
		memcpy(&a, attributes + at, sizeof(a));
		if (a.rta_len < sizeof(a) || a.rta_len > len_bytes - at)
			break;
		const uint8_t *data = attributes + at + sizeof(a);
		const size_t len = a.rta_len - sizeof(a);
		if (a.rta_type == RTA_OIF && len == sizeof(r.interface))
			memcpy(&r.interface, data, len);
		if (a.rta_type == RTA_PRIORITY && len == sizeof(r.metric))
			memcpy(&r.metric, data, len);
		if (a.rta_type == RTA_GATEWAY && len <= sizeof(r.gateway.bytes)) {
			r.gateway.family = m->rtm_family;
			memcpy(r.gateway.bytes, data, len);
		}
	}
	return r;
}

/* One datagram. 0: that was all; MORE; or a negative errno. */
static int take(const uint8_t *data, size_t len_bytes, bool defaults, struct qd_routes *out)
{
	struct nlmsghdr head;
	for (size_t at = 0; at + sizeof(head) <= len_bytes; at += NLMSG_ALIGN(head.nlmsg_len)) {
		struct rtmsg m;
		int error = 0;
		memcpy(&head, data + at, sizeof(head));
		if (head.nlmsg_len < sizeof(head) + sizeof(error) || head.nlmsg_len > len_bytes - at)
			return -EPROTO;
		const uint8_t *body = data + at + sizeof(head);
		const size_t len = head.nlmsg_len - sizeof(head);
		memcpy(&error, body, sizeof(error));
		if (head.nlmsg_type == NLMSG_DONE || head.nlmsg_type == NLMSG_ERROR)
			return error < 0 ? error : 0;
		if (head.nlmsg_type != RTM_NEWROUTE || len < sizeof(m))
			continue;
		memcpy(&m, body, sizeof(m));
		const bool is_default =
			m.rtm_dst_len == 0 && m.rtm_table == RT_TABLE_MAIN && m.rtm_type == RTN_UNICAST;
		if ((is_default || !defaults) && out->count < QD_ROUTES_MAX)
			out->list[out->count++] = route_of(&m, body + sizeof(m), len - sizeof(m));
	}
	return defaults ? MORE : 0;
}

static int ask(const struct question *q, bool defaults, struct qd_routes *out)
{
	uint8_t answer[ANSWER_BYTES];
	const struct timeval limit = {.tv_sec = LIMIT_S};
	const int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
	int rc = MORE;
	out->count = 0;
	if (fd < 0)
		return -errno;
	if (setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit)) != 0 ||
	    send(fd, q, q->head.nlmsg_len, 0) < 0)
		rc = -errno;
	while (rc == MORE) {
		const ssize_t n = recv(fd, answer, sizeof(answer), 0);
		rc = n < 0 ? -errno : take(answer, (size_t)n, defaults, out);
	}
	(void)close(fd); /* nothing can be lost */
	return rc;
}

static struct question question_of(int family, uint16_t flags)
{
	return (struct question){
		.head = {.nlmsg_len = NLMSG_LENGTH(sizeof(struct rtmsg)),
			 .nlmsg_type = RTM_GETROUTE,
			 .nlmsg_flags = flags},
		.route = {.rtm_family = (unsigned char)family},
	};
}

int qd_routes_find(const struct qd_address *from, const struct qd_address *to, struct qd_route *out)
{
	struct question q = question_of(to->family, NLM_F_REQUEST);
	struct qd_routes found;
	const uint32_t bits = qd_address_bits(to);
	const uint32_t scope = from->scope[0] != '\0' ? if_nametoindex(from->scope) : 0;
	q.route.rtm_dst_len = (unsigned char)bits;
	q.route.rtm_src_len = (unsigned char)bits;
	add_attribute(&q, RTA_DST, to->bytes, bits / 8);
	add_attribute(&q, RTA_SRC, from->bytes, bits / 8);
	if (scope != 0)
		add_attribute(&q, RTA_OIF, &scope, sizeof(scope));
	const int rc = ask(&q, false, &found);
	if (rc != 0 || found.count == 0)
		return rc != 0 ? rc : -EPROTO;
	*out = found.list[0];
	return 0;
}

int qd_routes_defaults(int family, struct qd_routes *out)
{
	const struct question q = question_of(family, NLM_F_REQUEST | NLM_F_DUMP);
	return ask(&q, true, out); /* the kernel keeps them by their metrics */
}
