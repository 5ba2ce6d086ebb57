/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/peers/peer_request.h"

bool qd_peer_request_send(struct qd_peer_request *w, const struct qd_conf *conf, struct qd_transfer *transfer,
			  qd_transfer_done_fn *done, void *context)
{
	if (w->link >= conf->network_count)
		return false;
	const uint32_t link = qd_transfer_link(transfer, conf->network_count, w->link);
	const struct qd_transfer_want want = {
		.peer = w->peer,
		.from = conf->nodes[conf->node_id].addresses[link],
		.to = conf->nodes[w->peer].addresses[link],
		.question = w->question,
		.done = done,
		.context = context,
	};
	w->fetch = qd_transfer_fetch(transfer, &want, qd_clock_now());
	return w->fetch != 0;
}
