/* SPDX-License-Identifier: Apache-2.0 */
#include "witness/peer.h"

#include "core/rules.h"

enum {
	NS_PER_S = 1000000000,
};

static bool heard_within(struct qd_mono heard, int64_t seconds, struct qd_mono now)
{
	return qd_mono_sub(now, heard).ns < seconds * NS_PER_S;
}

enum qd_witness_peer_verdict qd_witness_peer_classify(struct qd_witness_peer *p,
						      const struct qd_witness_request *q, uint64_t source,
						      struct qd_mono now)
{
	const bool newer =
		q->incarnation > p->incarnation || (q->incarnation == p->incarnation && q->id > p->id);
	if (p->source != 0 && source != p->source && q->incarnation != p->incarnation &&
	    heard_within(p->heard, QD_WITNESS_PEER_ALIVE_S, now))
		return QD_WITNESS_PEER_TWIN;
	if (!newer)
		return QD_WITNESS_PEER_STALE;
	*p = (struct qd_witness_peer){
		.incarnation = q->incarnation, .id = q->id, .source = source, .heard = now};
	return QD_WITNESS_PEER_FRESH;
}

uint64_t qd_witness_peer_latest(const struct qd_witness_peer *p, const struct qd_witness_record *record,
				uint32_t node, struct qd_mono started, struct qd_mono now)
{
	const uint64_t holder = record->holder == node ? record->incarnation : 0;
	/* Another machine with this id would raise itself above the one that is at work. */
	if (heard_within(qd_mono_max(p->heard, started), QD_WITNESS_PEER_QUIET_S, now) &&
	    QD_RULE(WITNESS_TELLS_QUIET))
		return 0;
	return holder > p->incarnation ? holder : p->incarnation;
}
