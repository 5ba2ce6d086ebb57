/* SPDX-License-Identifier: Apache-2.0 */
#include "net/interfaces.h"
#include "base/bytes.h"

#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/if_addr.h>
#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	BUFFER_BYTES = 32768,	  /* the largest piece of a dump (netlink(7)) */
	RECEIVE_BUFFER = 1 << 20, /* for notifications while this process does something else */
	PIECES_PER_STEP = 64,	  /* of a dump or of notifications */
	APART_MS = 100,		  /* between two readings */
	RETRY_MS = 1000,
	TYPES = IFLA_LINKINFO + 1, /* of attributes: that is the highest one that is read */
};

/* What is being read; each follows when the one before is done. */
enum step {
	STEP_IDLE = 0,
	STEP_LINKS,
	STEP_ADDRESSES,
	STEP_ROUTES_V4,
	STEP_ROUTES_V6,
	STEP_COUNT,
};

struct qd_interfaces_watch {
	struct qd_loop *loop;
	qd_interfaces_fn *changed;
	void *context;
	struct qd_io io;
	int fd;
	uint32_t port;	   /* the socket's own address */
	uint32_t sequence; /* of the request under way */
	enum step step;
	bool stale;	    /* something changed since the reading began: it has to be read again */
	bool complete;	    /* `list` is */
	struct qd_mono due; /* the next reading, QD_NEVER: none */
	struct qd_interfaces_counters counters;
	struct qd_interfaces list;
	struct qd_interfaces next; /* being read */
	_Alignas(struct nlmsghdr) uint8_t buffer[BUFFER_BYTES];
};

/* The last attribute of each type; NULL: there is none. */
struct attributes {
	const struct nlattr *of[TYPES];
};

/* ------------------------------------------------ pieces of a message */

static int note_attribute(const struct nlattr *a, void *context)
{
	struct attributes *all = context;
	if (mnl_attr_get_type(a) < TYPES)
		all->of[mnl_attr_get_type(a)] = a;
	return MNL_CB_OK;
}

/* The message's fixed part, and its attributes. NULL: it is too short. */
static const void *parse(const struct nlmsghdr *message, unsigned fixed_bytes, struct attributes *out)
{
	*out = (struct attributes){0};
	if (mnl_nlmsg_get_payload_len(message) < fixed_bytes)
		return NULL;
	(void)mnl_attr_parse(message, fixed_bytes, note_attribute, out); /* which never fails */
	return mnl_nlmsg_get_payload(message);
}

static uint32_t number_of(const struct nlattr *a, uint32_t otherwise)
{
	return a != NULL && mnl_attr_validate(a, MNL_TYPE_U32) == 0 ? mnl_attr_get_u32(a) : otherwise;
}

static const char *text_of(const struct nlattr *a)
{
	return a != NULL && mnl_attr_validate(a, MNL_TYPE_NUL_STRING) == 0 ? mnl_attr_get_str(a) : "";
}

static struct qd_interface *find(struct qd_interfaces *list, uint32_t index)
{
	for (uint32_t i = 0; i < list->count; i++)
		if (list->list[i].index == index)
			return &list->list[i];
	return NULL;
}

/* ------------------------------------------------ links, addresses, routes */

static enum qd_interface_kind kind_of(const struct nlattr *info)
{
	static const struct {
		const char *text;
		enum qd_interface_kind kind;
	} names[] = {{"vlan", QD_INTERFACE_VLAN},
		     {"bond", QD_INTERFACE_BOND},
		     {"team", QD_INTERFACE_TEAM},
		     {"bridge", QD_INTERFACE_BRIDGE}};
	struct attributes a = {0};
	if (info != NULL)
		(void)mnl_attr_parse_nested(info, note_attribute, &a); /* which never fails */
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (strcmp(text_of(a.of[IFLA_INFO_KIND]), names[i].text) == 0)
			return names[i].kind;
	return QD_INTERFACE_PLAIN;
}

/* A free entry with that index, at its place. */
static struct qd_interface *insert(struct qd_interfaces *list, uint32_t index)
{
	if (list->count == QD_INTERFACES_MAX) {
		list->left_out++;
		return NULL;
	}
	uint32_t at = list->count++;
	for (; at > 0 && list->list[at - 1].index > index; at--)
		list->list[at] = list->list[at - 1];
	list->list[at] = (struct qd_interface){.index = index};
	return &list->list[at];
}

static void take_link(struct qd_interfaces *list, const struct nlmsghdr *message)
{
	struct attributes a;
	const struct ifinfomsg *m = parse(message, sizeof *m, &a);
	if (m == NULL || find(list, (uint32_t)m->ifi_index) != NULL)
		return;
	struct qd_interface *i = insert(list, (uint32_t)m->ifi_index);
	if (i == NULL)
		return;
	i->up = (m->ifi_flags & IFF_UP) != 0;
	i->running = i->up && (m->ifi_flags & IFF_RUNNING) != 0;
	(void)snprintf(i->name, sizeof i->name, "%s", text_of(a.of[IFLA_IFNAME])); /* the kernel's limit */
	i->mtu = number_of(a.of[IFLA_MTU], 0);
	i->master = number_of(a.of[IFLA_MASTER], 0);
	i->kind = (m->ifi_flags & IFF_LOOPBACK) != 0 ? QD_INTERFACE_LOOPBACK : kind_of(a.of[IFLA_LINKINFO]);
	if (i->kind == QD_INTERFACE_VLAN) /* a veth has its other end there, a tunnel its device */
		i->parent = number_of(a.of[IFLA_LINK], 0);
}

static void take_address(struct qd_interfaces *list, const struct nlmsghdr *message)
{
	struct attributes a;
	const struct ifaddrmsg *m = parse(message, sizeof *m, &a);
	if (m == NULL)
		return;
	const uint32_t flags = number_of(a.of[IFA_FLAGS], m->ifa_flags);
	const struct nlattr *other = a.of[IFA_ADDRESS];
	const struct nlattr *own = a.of[IFA_LOCAL] != NULL ? a.of[IFA_LOCAL] : other;
	struct qd_interface *i = find(list, m->ifa_index);
	const size_t want = m->ifa_family == AF_INET ? 4 : m->ifa_family == AF_INET6 ? 16 : 0;
	if (i == NULL || want == 0 || own == NULL || mnl_attr_get_payload_len(own) != want)
		return;
	if (i->address_count == QD_INTERFACE_ADDRESSES_MAX) {
		list->left_out++;
		return;
	}
	struct qd_interface_address *to = &i->addresses[i->address_count++];
	*to = (struct qd_interface_address){
		.address = {.family = m->ifa_family},
		.prefix_bits = m->ifa_prefixlen,
		.usable = (flags & (IFA_F_TENTATIVE | IFA_F_DADFAILED)) == 0,
		.secondary = (flags & IFA_F_SECONDARY) != 0, /* the same bit as IFA_F_TEMPORARY */
		.peer = other != NULL && mnl_attr_get_payload_len(other) == want &&
			memcmp(mnl_attr_get_payload(own), mnl_attr_get_payload(other), want) != 0,
	};
	memcpy(to->address.bytes, mnl_attr_get_payload(own), want);
	if (m->ifa_family == AF_INET6 && qd_address_is_link_local(&to->address))
		memcpy(to->address.scope, i->name, sizeof to->address.scope);
}

static void set_gateway(struct qd_interfaces *list, uint32_t index)
{
	struct qd_interface *i = find(list, index);
	if (i != NULL)
		i->gateway = true;
}

static void take_next_hops(struct qd_interfaces *list, const struct nlattr *hops)
{
	struct qd_reader r = qd_reader_make(mnl_attr_get_payload(hops), mnl_attr_get_payload_len(hops));
	struct rtnexthop hop;
	for (;;) {
		qd_read_copy(&r, (uint8_t *)&hop, sizeof hop);
		if (r.failed || hop.rtnh_len < sizeof hop)
			return;
		set_gateway(list, (uint32_t)hop.rtnh_ifindex);
		(void)qd_read_span(&r, (size_t)RTNH_ALIGN(hop.rtnh_len) - sizeof hop);
	}
}

/* Whether it is a default route of the main table. */
static bool read_default(const struct nlmsghdr *message, struct attributes *a)
{
	const struct rtmsg *m = parse(message, sizeof *m, a);
	return m != NULL && m->rtm_dst_len == 0 && m->rtm_type == RTN_UNICAST &&
	       number_of(a->of[RTA_TABLE], m->rtm_table) == RT_TABLE_MAIN &&
	       (m->rtm_flags & RTM_F_CLONED) == 0;
}

static void take_route(struct qd_interfaces *list, const struct nlmsghdr *message)
{
	struct attributes a;
	if (!read_default(message, &a))
		return;
	set_gateway(list, number_of(a.of[RTA_OIF], 0));
	if (a.of[RTA_MULTIPATH] != NULL)
		take_next_hops(list, a.of[RTA_MULTIPATH]);
}

/* ------------------------------------------------ one reading */

static bool same_address(const struct qd_interface_address *a, const struct qd_interface_address *b)
{
	return qd_address_equal(&a->address, &b->address) && a->prefix_bits == b->prefix_bits &&
	       a->usable == b->usable && a->secondary == b->secondary && a->peer == b->peer;
}

static bool same_interface(const struct qd_interface *a, const struct qd_interface *b)
{
	bool same = a->index == b->index && a->parent == b->parent && a->master == b->master &&
		    a->mtu == b->mtu && strcmp(a->name, b->name) == 0 && a->kind == b->kind &&
		    a->up == b->up && a->running == b->running && a->gateway == b->gateway &&
		    a->address_count == b->address_count;
	for (uint32_t i = 0; same && i < a->address_count; i++)
		same = same_address(&a->addresses[i], &b->addresses[i]);
	return same;
}

static bool same_list(const struct qd_interfaces *a, const struct qd_interfaces *b)
{
	bool same = a->count == b->count && a->left_out == b->left_out;
	for (uint32_t i = 0; same && i < a->count; i++)
		same = same_interface(&a->list[i], &b->list[i]);
	return same;
}

static void fail(struct qd_interfaces_watch *w, int error)
{
	w->counters.errors++;
	w->counters.last_error = -error;
	w->step = STEP_IDLE;
	w->due = qd_mono_add(qd_clock_now(), qd_span_ms(RETRY_MS));
}

/* Ask for everything of this step. */
static void request(struct qd_interfaces_watch *w, enum step step)
{
	static const struct {
		uint16_t type;
		uint8_t family;
		uint8_t fixed_bytes;
	} asked[STEP_COUNT] = {
		[STEP_LINKS] = {RTM_GETLINK, AF_UNSPEC, sizeof(struct ifinfomsg)},
		[STEP_ADDRESSES] = {RTM_GETADDR, AF_UNSPEC, sizeof(struct ifaddrmsg)},
		[STEP_ROUTES_V4] = {RTM_GETROUTE, AF_INET, sizeof(struct rtmsg)},
		[STEP_ROUTES_V6] = {RTM_GETROUTE, AF_INET6, sizeof(struct rtmsg)},
	};
	_Alignas(struct nlmsghdr) uint8_t bytes[NLMSG_SPACE(sizeof(struct ifinfomsg))]; /* the longest */
	struct nlmsghdr *m = mnl_nlmsg_put_header(bytes);
	struct rtgenmsg *fixed = mnl_nlmsg_put_extra_header(m, asked[step].fixed_bytes); /* each begins so */
	fixed->rtgen_family = asked[step].family;
	m->nlmsg_type = asked[step].type;
	m->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	m->nlmsg_seq = ++w->sequence;
	w->step = step;
	if (send(w->fd, m, m->nlmsg_len, 0) < 0)
		fail(w, errno);
}

static void begin(struct qd_interfaces_watch *w)
{
	w->stale = false;
	w->due = QD_NEVER;
	w->next = (struct qd_interfaces){0};
	request(w, STEP_LINKS);
}

static void finish(struct qd_interfaces_watch *w)
{
	w->step = STEP_IDLE;
	if (w->stale) {
		w->counters.again++;
		w->due = qd_mono_add(qd_clock_now(), qd_span_ms(APART_MS));
		return;
	}
	w->counters.readings++;
	if (w->complete && same_list(&w->list, &w->next))
		return;
	w->complete = true;
	w->list = w->next;
	w->changed(w->context, &w->list);
}

static void next_step(struct qd_interfaces_watch *w)
{
	switch (w->step) {
	case STEP_LINKS:
		request(w, STEP_ADDRESSES);
		break;
	case STEP_ADDRESSES:
		request(w, STEP_ROUTES_V4);
		break;
	case STEP_ROUTES_V4:
		request(w, STEP_ROUTES_V6);
		break;
	case STEP_ROUTES_V6:
		finish(w);
		break;
	case STEP_IDLE:
	case STEP_COUNT:
		break;
	}
}

/* ------------------------------------------------ what the kernel says */

static void note_change(struct qd_interfaces_watch *w)
{
	w->stale = true;
	if (w->step == STEP_IDLE && qd_mono_is_never(w->due))
		w->due = qd_mono_add(qd_clock_now(), qd_span_ms(APART_MS));
}

/* Something changed, by whomever. */
static void on_notification(struct qd_interfaces_watch *w, const struct nlmsghdr *message)
{
	struct attributes a;
	const uint16_t type = message->nlmsg_type;
	const bool route = type == RTM_NEWROUTE || type == RTM_DELROUTE;
	if (type == RTM_NEWLINK || type == RTM_DELLINK || type == RTM_NEWADDR || type == RTM_DELADDR ||
	    (route && read_default(message, &a))) /* a router's daemon changes thousands of others */
		note_change(w);
}

/* A piece of the answer to the request under way. */
static void on_answer(struct qd_interfaces_watch *w, const struct nlmsghdr *message)
{
	const int *error = mnl_nlmsg_get_payload(message);
	w->stale = w->stale || (message->nlmsg_flags & NLM_F_DUMP_INTR) != 0;
	switch (message->nlmsg_type) {
	case NLMSG_DONE:
		next_step(w);
		break;
	case NLMSG_ERROR:
		fail(w, mnl_nlmsg_get_payload_len(message) >= sizeof *error && *error < 0 ? -*error : EPROTO);
		break;
	case RTM_NEWLINK:
		take_link(&w->next, message);
		break;
	case RTM_NEWADDR:
		take_address(&w->next, message);
		break;
	case RTM_NEWROUTE:
		take_route(&w->next, message);
		break;
	default: /* not a kind that was asked for */
		break;
	}
}

static void take_messages(struct qd_interfaces_watch *w, size_t len_bytes)
{
	int left = (int)len_bytes;
	for (const struct nlmsghdr *m = (const void *)w->buffer; mnl_nlmsg_ok(m, left);
	     m = mnl_nlmsg_next(m, &left)) {
		if (m->nlmsg_pid != w->port) /* a notification names who made the change */
			on_notification(w, m);
		else if (m->nlmsg_seq == w->sequence && w->step != STEP_IDLE)
			on_answer(w, m);
	}
}

static void on_readable(void *context, int fd, uint32_t events)
{
	struct qd_interfaces_watch *w = context;
	(void)events;
	for (int i = 0; i < PIECES_PER_STEP; i++) {
		struct sockaddr_nl from = {0};
		socklen_t from_len = sizeof from;
		const ssize_t n = recvfrom(fd, w->buffer, sizeof w->buffer, MSG_DONTWAIT | MSG_TRUNC,
					   (struct sockaddr *)&from, &from_len);
		if (n < 0 && (errno == EAGAIN || errno == EINTR))
			return;
		if (n < 0 && errno != ENOBUFS) {
			fail(w, errno);
			return;
		}
		if (n < 0 ||
		    (size_t)n > sizeof w->buffer) { /* notifications, or the end of an answer, are lost */
			w->counters.overflows++;
			w->step = STEP_IDLE;
			note_change(w);
		} else if (from.nl_pid == 0) { /* the kernel; any process may write here */
			take_messages(w, (size_t)n);
		}
	}
}

/* ------------------------------------------------ from outside */

static int open_socket(struct qd_interfaces_watch *w)
{
	struct sockaddr_nl own = {.nl_family = AF_NETLINK,
				  .nl_groups = RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR |
					       RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE};
	socklen_t own_len = sizeof own;
	const int buffer = RECEIVE_BUFFER;
	w->fd = socket(AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, NETLINK_ROUTE);
	if (w->fd < 0)
		return -errno;
	/* Cut to net.core.rmem_max: then it may have to read again sooner. */
	(void)setsockopt(w->fd, SOL_SOCKET, SO_RCVBUF, &buffer, sizeof buffer);
	if (bind(w->fd, (struct sockaddr *)&own, own_len) != 0 ||
	    getsockname(w->fd, (struct sockaddr *)&own, &own_len) != 0)
		return -errno;
	w->port = own.nl_pid;
	w->io = (struct qd_io){.fn = on_readable, .context = w};
	return qd_io_add(w->loop, &w->io, w->fd, EPOLLIN);
}

int qd_interfaces_open(struct qd_interfaces_watch **out, struct qd_loop *loop, qd_interfaces_fn *changed,
		       void *context)
{
	qd_assert(loop->is_open && changed != NULL);
	struct qd_interfaces_watch *w = calloc(1, sizeof *w);
	if (w == NULL)
		return -ENOMEM;
	w->loop = loop;
	w->changed = changed;
	w->context = context;
	const int rc = open_socket(w);
	if (rc < 0) {
		qd_interfaces_close(w);
		return rc;
	}
	begin(w);
	*out = w;
	return 0;
}

void qd_interfaces_close(struct qd_interfaces_watch *w)
{
	if (w == NULL)
		return;
	qd_io_remove(&w->io);
	if (w->fd >= 0)
		(void)close(w->fd);
	free(w);
}

struct qd_mono qd_interfaces_deadline(const struct qd_interfaces_watch *w)
{
	return w->due;
}

void qd_interfaces_tick(struct qd_interfaces_watch *w, struct qd_mono now)
{
	if (w->step == STEP_IDLE && qd_mono_reached(now, w->due))
		begin(w);
}

const struct qd_interfaces *qd_interfaces_list(const struct qd_interfaces_watch *w)
{
	return w->complete ? &w->list : NULL;
}

const struct qd_interfaces_counters *qd_interfaces_count(const struct qd_interfaces_watch *w)
{
	return &w->counters;
}
