/* SPDX-License-Identifier: Apache-2.0 */
/* The state machine of one order, from start to result. It does no I/O: it names the next API request that it needs,
 * and is given the response document. It uses only routes that every release has.
 *
 *   SURVEY -> DRAFT -> RESET -> CHANGE -> MAINTENANCE -> ENDED
 *      |        ^---------------'  |  '-> HANDOVER ----> ENDED
 *      '-> RESET or STEER ---------+----> WATCH -------> ENDED
 *
 * Each stage may be skipped. A change that another change has overtaken starts again, and `maintenance off` makes two
 * changes. The restart or the change of a farm goes from WATCH back to SURVEY for each instance. */
#ifndef QD_ORDER_JOB_H
#define QD_ORDER_JOB_H

#include "order/draft.h"
#include "order/watch.h"

#define QD_CHANGE_DONE "done: every member has stored the change"

enum qd_job_stage {
	QD_JOB_ENDED = 0,
	QD_JOB_SURVEY, /* what runs where */
	QD_JOB_DRAFT,
	QD_JOB_RESET,
	QD_JOB_STEER, /* move, restart, fail */
	QD_JOB_CHANGE,
	QD_JOB_MAINTENANCE, /* until the node has taken it */
	QD_JOB_LEADER,	    /* whether the node that is drained leads */
	QD_JOB_HANDOVER,
	QD_JOB_FLAPS,	 /* whether a node that is resumed, and was not paused, is unfit for flapping */
	QD_JOB_VERSIONS, /* whether all members can change a farm instance by instance */
	QD_JOB_WATCH,
	QD_JOB_NO_LEADER, /* why there is no leader */
	QD_JOB_STAGE_COUNT,
};

enum qd_job_rollout {
	QD_ROLLOUT_UNASKED = 0,
	QD_ROLLOUT_POSSIBLE,
	QD_ROLLOUT_IMPOSSIBLE, /* a member of a release before 0.4.0 would refuse its steps */
};

/* It is not moved between _begin() and _free(). */
struct qd_job {
	enum qd_job_stage stage;
	/* Unless it has ended: the request that is to be made after `delay_ms`. */
	char path[QD_VERB_PATH_MAX];
	json_t *request; /* NULL: GET */
	uint32_t delay_ms;
	/* Once it has. */
	enum qd_result result;
	json_t *answer;	   /* as openapi.yaml has it; NULL: out of memory */
	bool is_on_record; /* quorumd has seen how it ended, or it was a dry run */

	enum qd_verb verb;
	char name[QD_CONF_NAME_MAX];
	json_t *body;
	json_t *groups; /* /v1/groups before the order */
	json_t *config; /* /v1/config that the draft is made of */
	struct qd_draft *draft;
	json_t *resets;	   /* groups whose failures are still to be cleared */
	json_t *instances; /* as the draft's `awaited`; the first one is in progress */
	json_t *passed; /* instances that have been restarted, and their dependents, as they were shown then */
	json_t *rolling;     /* farms whose rollout goes on after those instances; NULL: none has begun */
	json_t *differences; /* of the whole change, of which a rollout makes several */
	json_int_t
		step_version; /* of the configuration that its last step has made; 0: that step only waits */
	enum qd_job_rollout rollout;
	json_t *lines;
	struct qd_watch watch;
	bool changed;
	bool ending; /* the first of two changes: of maintenance off, or of a resume that ends flapping */
	struct qd_mono now;	      /* of the last answer */
	struct qd_mono patient_until; /* from the first refusal on; 0: there was none */
	uint32_t tries;
	uint32_t waits; /* in this stage */
	uint32_t leaderless;
};

/* `body` is taken over; it may be anything. `name` is "" where the route has none. */
void qd_job_begin(struct qd_job *j, enum qd_verb verb, const char *name, json_t *body);

/* The answer to its request, borrowed: also an error of the API. */
void qd_job_take(struct qd_job *j, json_t *document, struct qd_mono now);

void qd_job_free(struct qd_job *j);

#endif
