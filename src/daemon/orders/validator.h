/* SPDX-License-Identifier: Apache-2.0 */
/* Parses and validates configurations in a separate thread, so that no renewal waits for one, however long it takes.
 * Each client has a slot for one text at a time. It applies the same checks for this machine as startup does, and
 * changes nothing. All calls come from the event loop's thread; qd_validator_open() allocates everything. */
#ifndef QD_DAEMON_ORDERS_VALIDATOR_H
#define QD_DAEMON_ORDERS_VALIDATOR_H

#include "base/time.h"
#include "conf/conf.h"
#include "group/table.h"

enum qd_validator_slot {
	QD_VALIDATOR_RELOAD = 0, /* what a start would begin with now: no text */
	QD_VALIDATOR_STORED,	 /* came into force */
	QD_VALIDATOR_CHANGE,	 /* an operator wants it */
	QD_VALIDATOR_PRECHECK,	 /* the leader asks whether this machine could take it */
	QD_VALIDATOR_COUNT,
};

enum {
	QD_VALIDATOR_MS = 10000
}; /* then it is refused; what is in the limits of a configuration takes a hundredth of it */

struct qd_validator;

/* file: the machine's own; borrowed. 0, -QD_ERR_NOMEM or -QD_ERR_IO. */
int qd_validator_open(const char *file, struct qd_validator **out);
void qd_validator_close(
	struct qd_validator *j); /* takes NULL; a thread that is at work is left behind: the process ends */

/* Readable when one of the places may have something to say: _drain(), then ask them all. */
int qd_validator_fd(const struct qd_validator *j);
void qd_validator_drain(struct qd_validator *j);

/* A change is refused for an address or a port of this node that neither of the two has, and that cannot be bound. */
void qd_validator_set_endpoints(struct qd_validator *j, const struct qd_conf *running,
				const struct qd_conf *agreed);

bool qd_validator_is_free(const struct qd_validator *j, enum qd_validator_slot place);

/* `body` is copied; NULL with RELOAD. node_id: of this node. False: the place is taken. */
bool qd_validator_ask(struct qd_validator *j, enum qd_validator_slot place, const struct qd_conf_text *body,
		      uint32_t node_id, struct qd_mono now);

/* What came of it: borrowed until the next question at that place; `conf` is not to be used with another status than 0. NULL:
 * nothing yet. */
struct qd_validation {
	int status; /* as qd_conf_load(); -QD_ERR_TIMEOUT: it took too long */
	struct qd_conf conf;
	struct qd_conf_messages messages; /* there is one with every status but 0 */
	/* Not of RELOAD; of KEPT perhaps with another status, too. Who keeps it sets it to NULL, and frees it. */
	struct qd_table *groups;
};
struct qd_validation *qd_validator_done(struct qd_validator *j, enum qd_validator_slot place,
					struct qd_mono now);
struct qd_mono qd_validator_deadline(const struct qd_validator *j);

#endif
