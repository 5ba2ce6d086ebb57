/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/address/probe.h"

#include <string.h>
#include <time.h>

enum {
	/* Every start waits for all of them. A machine's kernel answers within a millisecond on a local network, and three
	 * requests may be lost. */
	REQUESTS = 4,
	REQUEST_MS = 50,
	READY_POLLS =
		60, /* of REQUEST_MS: the kernel's own detection of a link-local address takes up to 2 s */
	PEER_POLLS = 15, /* of REQUEST_MS: only a start that is refused waits for all of them */
};

static void wait_for_answer(void)
{
	const struct timespec pause = {.tv_nsec = REQUEST_MS * 1000000L};
	(void)clock_nanosleep(CLOCK_MONOTONIC, 0, &pause,
			      NULL); /* no signal has a handler, so none cuts it short */
}

bool qd_probe_wait_ready(struct mnl_socket *nl, const struct qd_ip *ip, uint32_t index)
{
	bool ready = ip->family != AF_INET6;
	for (int i = 0; i < READY_POLLS && !ready; i++) {
		if (i > 0)
			wait_for_answer();
		if (qd_netlink_has_link_local(nl, index, &ready) != 0)
			return false;
	}
	return ready;
}

/* The kernel repeats a request only after a second, and believes what it knew before: so each begins with forgetting. A
 * late answer to an earlier request counts for the present one. */
int qd_probe_owner(struct mnl_socket *nl, const struct qd_ip *ip, uint32_t index, struct qd_hardware *owner)
{
	int error = qd_netlink_neighbour_forget(nl, ip, index);
	*owner = (struct qd_hardware){0};
	for (int i = 0; i < REQUESTS && error == 0 && owner->len_bytes == 0; i++) {
		error = qd_netlink_neighbour_ask(nl, ip, index);
		if (error != 0)
			break;
		wait_for_answer();
		error = qd_netlink_neighbour_get(nl, ip, index, owner);
		if (error == 0 && owner->len_bytes == 0)
			error = qd_netlink_neighbour_forget(nl, ip, index);
	}
	return error;
}

/* Takes the next address off the list; what is none is passed over. */
static bool next_peer(const char **list, struct qd_ip *peer)
{
	char word[sizeof(peer->text)];
	while (**list != '\0') {
		const char *from = *list;
		const size_t len = strcspn(from, " ");
		*list += len + strspn(from + len, " ");
		if (len >= sizeof(word))
			continue;
		memcpy(word, from, len);
		word[len] = '\0';
		if (qd_ip_parse(word, peer))
			return true;
	}
	return false;
}

static bool answers_for(struct mnl_socket *nl, const struct qd_ip *peer, uint32_t index,
			const struct qd_hardware *owner)
{
	struct qd_hardware known;
	if (qd_netlink_neighbour_get(nl, peer, index, &known) != 0)
		return false;
	if (known.len_bytes == 0) /* only then: asking would make a permanent entry an ordinary one */
		(void)qd_netlink_neighbour_ask(nl, peer, index); /* who cannot be asked is not found */
	return known.len_bytes == owner->len_bytes && memcmp(known.bytes, owner->bytes, known.len_bytes) == 0;
}

bool qd_probe_is_peer(struct mnl_socket *nl, const char *peers, uint32_t index,
		      const struct qd_hardware *owner)
{
	for (int i = 0; i <= PEER_POLLS && peers[0] != '\0'; i++) {
		struct qd_ip peer;
		if (i > 0)
			wait_for_answer();
		for (const char *list = peers; next_peer(&list, &peer);)
			if (answers_for(nl, &peer, index, owner))
				return true;
	}
	return false;
}
