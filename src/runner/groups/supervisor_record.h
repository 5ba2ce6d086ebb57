/* SPDX-License-Identifier: Apache-2.0 */
/* Saves a runner's groups to a record, and restores them from one. */
#ifndef QD_RUNNER_GROUPS_SUPERVISOR_RECORD_H
#define QD_RUNNER_GROUPS_SUPERVISOR_RECORD_H

#include "runner/groups/record.h"
#include "runner/groups/supervisor.h"

/* Bring the lease and the groups of `record` up to date; `epoch`: of the newest lease. True: it has changed. */
bool qd_supervisor_save(struct qd_supervisor *w, uint64_t epoch, struct qd_record *record);
/* Go on from there, once the scopes are open. The groups that it takes over have begun afterwards. */
void qd_supervisor_restore(struct qd_supervisor *w, const struct qd_record *record, struct qd_mono now);

/* What the runner of the next quorumd can take over: ids and digests. */
void qd_supervisor_request(const struct qd_supervisor *w, struct qd_record *request);
/* One that it cannot is stuck: there would never be an answer. */
bool qd_supervisor_is_blocked(const struct qd_supervisor *w, const struct qd_record *request);
/* Stop what it cannot. True: that is done, and `record`, which was up to date, has become the answer. */
bool qd_supervisor_answer(struct qd_supervisor *w, const struct qd_record *request, struct qd_record *record,
			  struct qd_mono now);

#endif
