/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the outcome of an order. The caller passes in /v1/groups repeatedly, until the groups have settled or will
 * not settle on their own. Sends no requests and prints nothing. */
#ifndef QD_ORDER_WATCH_H
#define QD_ORDER_WATCH_H

#include "order/verbs.h"

enum { QD_WATCH_AGAIN_MS = 200 }; /* between two documents */

struct qd_watch {
	/* Set by the caller; texts are borrowed. */
	enum qd_verb verb; /* QD_VERB_NONE: only until the group has settled; QD_VERB_NODE_PAUSE: a drain */
	const char *name;  /* of a group, a farm, or the node that is drained */
	const char *to;	   /* of a move; NULL: any other node */
	json_t *before;	   /* qd_shown_named() before the order, or NULL; owned */
	bool in_place; /* resources restart on their node: it waits until it has seen that, and they are back */
	bool is_restarted;    /* by an earlier order, or it needs none: there is no restart to see */
	bool on_probation;    /* and then a little longer; any failure of that one group ends it */
	int64_t trial_ms;     /* so much longer still, for its checks; one that is only slow ends it, too */
	const json_t *passed; /* groups that must work: it waits for them, and their failure ends it */
	bool precedes_step;   /* of a rollout: so does a failure from before the order, if it lasts */

	json_t *news;	    /* lines about what has begun since the document before */
	json_t *lines;	    /* at the end: what is as it should be, */
	json_t *complaints; /* and what is not */
	enum qd_result result;

	json_t *reported; /* name: the last news of it */
	uint32_t idle_polls;
	uint32_t probation_polls;
	uint32_t unheard;
	bool agreed; /* a document has shown the group wanted as the order wants it */
};

/* `groups` is the list in that document. True: it has ended. */
bool qd_watch_take(struct qd_watch *w, const json_t *groups);
void qd_watch_free(struct qd_watch *w);

#endif
