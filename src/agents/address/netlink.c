/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/address/netlink.h"

#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/if.h>
#include <linux/ip.h>
#include <linux/rtnetlink.h>
#include <stdalign.h>
#include <stdio.h>
#include <string.h>

enum {
	REQUEST_BYTES = 256,  /* the longest has 164 */
	ANSWER_BYTES = 32768, /* the most that the kernel puts into one datagram of a list */
	LISTS_MAX = 1000, /* so often a list is read again: each address of a node may be changing at once */
};

struct request {
	alignas(struct nlmsghdr) char bytes[REQUEST_BYTES];
};

typedef void answer_fn(const struct nlmsghdr *answer, void *context);

/* ------------------------------------------------ messages */

static struct nlmsghdr *begin(struct request *r, uint16_t type, uint16_t flags, const void *head,
			      size_t len_bytes)
{
	*r = (struct request){0};
	struct nlmsghdr *m = mnl_nlmsg_put_header(r->bytes);
	m->nlmsg_type = type;
	m->nlmsg_flags = NLM_F_REQUEST | flags;
	memcpy(mnl_nlmsg_put_extra_header(m, len_bytes), head, len_bytes);
	return m;
}

static const struct nlattr *attribute(const struct nlmsghdr *m, size_t head_bytes, uint16_t type)
{
	const char *end = mnl_nlmsg_get_payload_tail(m);
	for (const struct nlattr *a = mnl_nlmsg_get_payload_offset(m, head_bytes);
	     mnl_attr_ok(a, (int)(end - (const char *)a)); a = mnl_attr_next(a))
		if (mnl_attr_get_type(a) == type)
			return a;
	return NULL;
}

static void read_hardware(const struct nlattr *a, struct qd_hardware *to)
{
	*to = (struct qd_hardware){0};
	if (a != NULL && mnl_attr_get_payload_len(a) <= sizeof(to->bytes)) {
		to->len_bytes = mnl_attr_get_payload_len(a);
		memcpy(to->bytes, mnl_attr_get_payload(a), to->len_bytes);
	}
}

/* Sends it, and reads all of its answer, so that the next request finds the socket empty: mnl_cb_run() would leave the
 * rest of an interrupted list there. -EAGAIN: the list changed meanwhile, and may lack entries. */
static int exchange(struct mnl_socket *nl, const struct nlmsghdr *request, answer_fn *fn, void *context)
{
	alignas(struct nlmsghdr) char answer[ANSWER_BYTES];
	bool interrupted = false;
	if (mnl_socket_sendto(nl, request, request->nlmsg_len) < 0)
		return -errno;
	for (;;) {
		int left = (int)mnl_socket_recvfrom(nl, answer, sizeof(answer));
		if (left < 0 && errno != EINTR)
			return -errno;
		for (const struct nlmsghdr *m = (const void *)answer; left > 0 && mnl_nlmsg_ok(m, left);
		     m = mnl_nlmsg_next(m, &left)) {
			interrupted = interrupted || (m->nlmsg_flags & NLM_F_DUMP_INTR) != 0;
			if (m->nlmsg_type == NLMSG_DONE || m->nlmsg_type == NLMSG_ERROR) {
				const int *error = mnl_nlmsg_get_payload(m); /* both begin with it */
				return *error == 0 && interrupted ? -EAGAIN : *error;
			}
			if (fn != NULL && m->nlmsg_type >= NLMSG_MIN_TYPE)
				fn(m, context);
		}
	}
}

struct mnl_socket *qd_netlink_open(unsigned int groups)
{
	struct mnl_socket *nl =
		mnl_socket_open2(NETLINK_ROUTE, SOCK_CLOEXEC | (groups != 0 ? SOCK_NONBLOCK : 0));
	if (nl != NULL && mnl_socket_bind(nl, groups, MNL_SOCKET_AUTOPID) != 0) {
		const int error = errno;
		(void)mnl_socket_close(nl); /* nothing was sent */
		errno = error;
		return NULL;
	}
	return nl;
}

/* ------------------------------------------------ addresses */

struct search {
	const struct qd_ip *ip; /* NULL: a link-local one of `index` that is ready */
	uint32_t index;
	struct qd_ip_place found;
};

static bool is_about(const struct nlmsghdr *m, const struct qd_ip *ip)
{
	const struct ifaddrmsg *head = mnl_nlmsg_get_payload(m);
	const struct nlattr *a = attribute(m, sizeof(*head), IFA_LOCAL);
	if (a == NULL) /* with both, this is the peer's */
		a = attribute(m, sizeof(*head), IFA_ADDRESS);
	return head->ifa_family == ip->family && (ip->link == 0 || ip->link == head->ifa_index) &&
	       a != NULL && mnl_attr_get_payload_len(a) == qd_ip_size(ip) &&
	       memcmp(mnl_attr_get_payload(a), ip->bytes, qd_ip_size(ip)) == 0;
}

static void on_address(const struct nlmsghdr *m, void *context)
{
	struct search *s = context;
	const struct ifaddrmsg *head = mnl_nlmsg_get_payload(m);
	const bool wanted = s->ip != NULL ? is_about(m, s->ip)
					  : head->ifa_index == s->index && head->ifa_scope == RT_SCOPE_LINK &&
						    (head->ifa_flags & IFA_F_TENTATIVE) == 0;
	if (wanted && s->found.index == 0)
		s->found = (struct qd_ip_place){.index = head->ifa_index,
						.prefix_bits = head->ifa_prefixlen,
						.primary = head->ifa_family == AF_INET &&
							   (head->ifa_flags & IFA_F_SECONDARY) == 0};
}

/* What was found is there. That nothing was found counts only of a whole list. */
static int search(struct mnl_socket *nl, uint8_t family, struct search *s)
{
	struct request r;
	const struct ifaddrmsg head = {.ifa_family = family};
	const struct nlmsghdr *m = begin(&r, RTM_GETADDR, NLM_F_DUMP, &head, sizeof(head));
	int error = -EAGAIN;
	for (int i = 0; i < LISTS_MAX && error == -EAGAIN && s->found.index == 0; i++)
		error = exchange(nl, m, on_address, s);
	return error == -EAGAIN && s->found.index != 0 ? 0 : error;
}

int qd_netlink_find(struct mnl_socket *nl, const struct qd_ip *ip, struct qd_ip_place *place)
{
	struct search s = {.ip = ip};
	const int error = search(nl, ip->family, &s);
	*place = s.found;
	return error;
}

int qd_netlink_has_link_local(struct mnl_socket *nl, uint32_t index, bool *has)
{
	struct search s = {.index = index};
	const int error = search(nl, AF_INET6, &s);
	*has = s.found.index != 0;
	return error;
}

int qd_netlink_add(struct mnl_socket *nl, const struct qd_ip *ip, uint32_t index)
{
	struct request r;
	const bool loopback = ip->family == AF_INET && ip->bytes[0] == IN_LOOPBACKNET;
	const struct ifaddrmsg head = {.ifa_family = ip->family,
				       .ifa_prefixlen = ip->prefix_bits,
				       .ifa_flags = ip->family == AF_INET6 ? IFA_F_NODAD : 0,
				       .ifa_scope = loopback ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE,
				       .ifa_index = index};
	const struct ifa_cacheinfo deprecated = {.ifa_prefered = 0, .ifa_valid = UINT32_MAX};
	struct nlmsghdr *m =
		begin(&r, RTM_NEWADDR, NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL, &head, sizeof(head));
	mnl_attr_put(m, IFA_LOCAL, qd_ip_size(ip), ip->bytes);
	if (ip->family == AF_INET6)
		mnl_attr_put(m, IFA_CACHEINFO, sizeof(deprecated), &deprecated);
	return exchange(nl, m, NULL, NULL);
}

int qd_netlink_remove(struct mnl_socket *nl, const struct qd_ip *ip, const struct qd_ip_place *place)
{
	struct request r;
	const struct ifaddrmsg head = {
		.ifa_family = ip->family, .ifa_prefixlen = place->prefix_bits, .ifa_index = place->index};
	struct nlmsghdr *m = begin(&r, RTM_DELADDR, NLM_F_ACK, &head, sizeof(head));
	mnl_attr_put(m, IFA_LOCAL, qd_ip_size(ip), ip->bytes);
	return exchange(nl, m, NULL, NULL);
}

bool qd_netlink_heard_removal(struct mnl_socket *events, const struct qd_ip *ip)
{
	alignas(struct nlmsghdr) char heard[ANSWER_BYTES];
	int left = (int)mnl_socket_recvfrom(events, heard, sizeof(heard));
	for (const struct nlmsghdr *m = (const void *)heard; left > 0 && mnl_nlmsg_ok(m, left);
	     m = mnl_nlmsg_next(m, &left))
		if (m->nlmsg_type == RTM_DELADDR && is_about(m, ip))
			return true;
	return false;
}

/* ------------------------------------------------ interfaces */

static void on_interface(const struct nlmsghdr *m, void *context)
{
	struct qd_interface *to = context;
	const struct ifinfomsg *head = mnl_nlmsg_get_payload(m);
	const struct nlattr *name = attribute(m, sizeof(*head), IFLA_IFNAME);
	to->index = (uint32_t)head->ifi_index;
	to->flags = head->ifi_flags;
	to->has_link = (head->ifi_flags & IFF_LOWER_UP) != 0;
	if (name != NULL && mnl_attr_validate(name, MNL_TYPE_NUL_STRING) == 0)
		(void)snprintf(to->name, sizeof(to->name), "%s", mnl_attr_get_str(name));
	read_hardware(attribute(m, sizeof(*head), IFLA_ADDRESS), &to->hardware);
}

int qd_netlink_interface(struct mnl_socket *nl, uint32_t index, struct qd_interface *interface)
{
	struct request r;
	const struct ifinfomsg head = {.ifi_index = (int)index};
	*interface = (struct qd_interface){.index = index};
	return exchange(nl, begin(&r, RTM_GETLINK, NLM_F_ACK, &head, sizeof(head)), on_interface, interface);
}

uint32_t qd_netlink_index(struct mnl_socket *nl, const char *name)
{
	struct request r;
	struct qd_interface found = {0};
	const struct ifinfomsg head = {0};
	if (strlen(name) < IF_NAMESIZE)
		return if_nametoindex(name);
	if (strlen(name) >= ALTIFNAMSIZ)
		return 0;
	struct nlmsghdr *m = begin(&r, RTM_GETLINK, NLM_F_ACK, &head, sizeof(head));
	mnl_attr_put_strz(m, IFLA_ALT_IFNAME, name);
	return exchange(nl, m, on_interface, &found) == 0 ? found.index : 0;
}

void qd_netlink_confine(struct mnl_socket *nl, struct qd_ip *ip, const char *interface)
{
	if (interface[0] == '\0' || !qd_ip_is_link_local(ip))
		return;
	const uint32_t index = qd_netlink_index(nl, interface);
	ip->link = index != 0 ? index : UINT32_MAX;
}

int qd_netlink_promote_secondaries(struct mnl_socket *nl, uint32_t index)
{
	struct request r;
	const struct ifinfomsg head = {.ifi_index = (int)index};
	struct nlmsghdr *m = begin(&r, RTM_SETLINK, NLM_F_ACK, &head, sizeof(head));
	struct nlattr *families = mnl_attr_nest_start(m, IFLA_AF_SPEC);
	struct nlattr *inet = mnl_attr_nest_start(m, AF_INET);
	struct nlattr *settings = mnl_attr_nest_start(m, IFLA_INET_CONF);
	mnl_attr_put_u32(m, IPV4_DEVCONF_PROMOTE_SECONDARIES, 1);
	mnl_attr_nest_end(m, settings);
	mnl_attr_nest_end(m, inet);
	mnl_attr_nest_end(m, families);
	return exchange(nl, m, NULL, NULL);
}

/* ------------------------------------------------ routes */

struct subnet {
	const struct qd_ip *ip;
	uint32_t index;
	uint32_t metric;
	uint8_t prefix_bits;
	bool several;
};

/* Of equal routes the kernel takes the one that it lists first. */
static void on_route(const struct nlmsghdr *m, void *context)
{
	struct subnet *best = context;
	const struct rtmsg *head = mnl_nlmsg_get_payload(m);
	if (head->rtm_family != best->ip->family || head->rtm_table != RT_TABLE_MAIN ||
	    head->rtm_type != RTN_UNICAST || (head->rtm_flags & RTNH_F_DEAD) != 0 ||
	    head->rtm_dst_len >= 8 * qd_ip_size(best->ip))
		return;
	const struct nlattr *to = attribute(m, sizeof(*head), RTA_DST); /* the default route has none */
	const struct nlattr *by = attribute(m, sizeof(*head), RTA_OIF);
	if (to == NULL || by == NULL || attribute(m, sizeof(*head), RTA_GATEWAY) != NULL ||
	    attribute(m, sizeof(*head), RTA_VIA) != NULL ||
	    mnl_attr_get_payload_len(to) != qd_ip_size(best->ip) ||
	    !qd_ip_is_within(best->ip, mnl_attr_get_payload(to), head->rtm_dst_len))
		return;
	const struct nlattr *priority = attribute(m, sizeof(*head), RTA_PRIORITY);
	const uint32_t index = mnl_attr_get_u32(by);
	const uint32_t metric = priority != NULL ? mnl_attr_get_u32(priority) : 0;
	const bool same = best->index != 0 && head->rtm_dst_len == best->prefix_bits;
	if (!same && head->rtm_dst_len <= best->prefix_bits)
		return;
	best->several = same && (best->several || index != best->index);
	if (!same || metric < best->metric) {
		best->index = index;
		best->metric = metric;
		best->prefix_bits = head->rtm_dst_len;
	}
}

int qd_netlink_subnet(struct mnl_socket *nl, const struct qd_ip *ip, uint32_t *index, bool *several)
{
	struct request r;
	struct subnet best = {.ip = ip};
	const struct rtmsg head = {.rtm_family = ip->family};
	const struct nlmsghdr *m = begin(&r, RTM_GETROUTE, NLM_F_DUMP, &head, sizeof(head));
	int error = -EAGAIN;
	for (int i = 0; i < LISTS_MAX && error == -EAGAIN; i++)
		error = exchange(nl, m, on_route, &best);
	*index = best.index;
	*several = best.several;
	return error;
}

/* ------------------------------------------------ neighbours */

static struct nlmsghdr *begin_neighbour(struct request *r, uint16_t type, const struct qd_ip *ip,
					uint32_t index)
{
	const bool asks = type == RTM_NEWNEIGH;
	const struct ndmsg head = {
		.ndm_family = ip->family, .ndm_ifindex = (int)index, .ndm_flags = asks ? NTF_USE : 0};
	struct nlmsghdr *m = begin(r, type, asks ? NLM_F_ACK | NLM_F_CREATE | NLM_F_REPLACE : NLM_F_ACK,
				   &head, sizeof(head));
	mnl_attr_put(m, NDA_DST, qd_ip_size(ip), ip->bytes);
	return m;
}

int qd_netlink_neighbour_ask(struct mnl_socket *nl, const struct qd_ip *ip, uint32_t index)
{
	struct request r;
	return exchange(nl, begin_neighbour(&r, RTM_NEWNEIGH, ip, index), NULL, NULL);
}

static void on_neighbour(const struct nlmsghdr *m, void *context)
{
	const struct ndmsg *head = mnl_nlmsg_get_payload(m);
	if ((head->ndm_state & NUD_NOARP) ==
	    0) /* that is what the kernel made up, where nobody can be asked */
		read_hardware(attribute(m, sizeof(*head), NDA_LLADDR), context);
}

int qd_netlink_neighbour_get(struct mnl_socket *nl, const struct qd_ip *ip, uint32_t index,
			     struct qd_hardware *hardware)
{
	struct request r;
	*hardware = (struct qd_hardware){0};
	const int error = exchange(nl, begin_neighbour(&r, RTM_GETNEIGH, ip, index), on_neighbour, hardware);
	return error == -ENOENT ? 0 : error;
}

int qd_netlink_neighbour_forget(struct mnl_socket *nl, const struct qd_ip *ip, uint32_t index)
{
	struct request r;
	const int error = exchange(nl, begin_neighbour(&r, RTM_DELNEIGH, ip, index), NULL, NULL);
	return error == -ENOENT ? 0 : error;
}
