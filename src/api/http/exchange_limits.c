/* SPDX-License-Identifier: Apache-2.0 */
/* Who may ask for what, and for how long. */
#include "api/http/exchange.h"

bool qd_exchange_is_roots(enum qd_exchange_kind kind)
{
	return kind == QD_EXCHANGE_CHANGE || kind == QD_EXCHANGE_FORCE || kind == QD_EXCHANGE_GROUPS_MOVE ||
	       kind == QD_EXCHANGE_GROUPS_RESET || kind == QD_EXCHANGE_GROUPS_FAIL ||
	       kind == QD_EXCHANGE_GROUPS_OUTPUT || kind == QD_EXCHANGE_ORDER;
}

/* What an operator has asked for goes on in quorumd: only the answer was not waited for. */
void qd_exchange_give_up(struct qd_exchange *x)
{
	if (x->kind == QD_EXCHANGE_HANDOVER || x->kind == QD_EXCHANGE_PRIVCMD ||
	    qd_exchange_is_roots(x->kind))
		qd_exchange_fail(
			x, MHD_HTTP_GATEWAY_TIMEOUT, "timeout",
			"not done in time, and not given up: quorumctl status shows what comes of it, "
			"quorumctl why what it waits for");
	else
		qd_exchange_fail(x, MHD_HTTP_SERVICE_UNAVAILABLE, "timeout",
				 "quorumd does not answer in time");
}

uint64_t qd_exchange_limit_us(enum qd_exchange_kind kind)
{
	switch (kind) {
	case QD_EXCHANGE_HANDOVER:
	case QD_EXCHANGE_ORDER:
	case QD_EXCHANGE_PRIVCMD:
		return QD_EXCHANGE_HANDOVER_US;
	case QD_EXCHANGE_CHANGE:
	case QD_EXCHANGE_FORCE:
	case QD_EXCHANGE_CONFIG: /* from the node's disk, which may be slow */
	case QD_EXCHANGE_HISTORY:
	case QD_EXCHANGE_GROUP:
	case QD_EXCHANGE_GROUPS_MOVE:
	case QD_EXCHANGE_GROUPS_RESET:
	case QD_EXCHANGE_GROUPS_FAIL:
	case QD_EXCHANGE_GROUPS_OUTPUT:
		return QD_EXCHANGE_CHANGE_US;
	case QD_EXCHANGE_NONE:
	case QD_EXCHANGE_STATUS:
	case QD_EXCHANGE_EVENTS:
	case QD_EXCHANGE_LOG:
	case QD_EXCHANGE_HEALTH:
	case QD_EXCHANGE_WHY:
	case QD_EXCHANGE_GROUPS:
	case QD_EXCHANGE_GROUPS_ONE:
	case QD_EXCHANGE_START_RECORDS:
	case QD_EXCHANGE_READY:
	case QD_EXCHANGE_METRICS:
	case QD_EXCHANGE_COUNT:
		break;
	}
	return QD_EXCHANGE_ASK_US;
}
