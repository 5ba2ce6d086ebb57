/* SPDX-License-Identifier: Apache-2.0 */
/* Parses and validates configurations in a separate thread, so that no renewal waits for one, however long it takes.
 * Each client has a slot for one text at a time. It applies the same checks for this machine as startup does, and
 * changes nothing. All calls come from the event loop's thread; qd_validator_open() allocates everything. */
#ifndef QD_DAEMON_ORDERS_VALIDATOR_H
#define QD_DAEMON_ORDERS_VALIDATOR_H

#include "base/time.h"
#include "conf/conf.h"
#include "group/table.h"
#include "net/keyfile.h"
#include "os/loop.h"
#include "store/drift.h"
#include "store/state_store.h"

enum qd_validator_slot {
	QD_VALIDATOR_RELOAD = 0, /* what a start would begin with now: no text */
	QD_VALIDATOR_RESTART,	 /* the same, with what that start would wait for */
	QD_VALIDATOR_STORED,	 /* came into force */
	QD_VALIDATOR_CHANGE,	 /* an administrator proposes it */
	QD_VALIDATOR_PRECHECK,	 /* the leader asks whether this machine could take it */
	QD_VALIDATOR_COUNT,
};

/* then the text is refused; the largest valid one takes a hundredth of this */
enum { QD_VALIDATOR_MS = 10000 };

struct qd_validator;

/* file: the machine's own; borrowed. key_file: "" if there is none. A result wakes the loop. 0 or -QD_ERR_NOMEM. */
int qd_validator_open(struct qd_loop *loop, const char *file, const char *key_file,
		      struct qd_validator **out);
void qd_validator_close(struct qd_validator *v); /* takes NULL; abandons a thread that is still working */

/* A change is refused for an address or a port of this node that neither of the two has, and that cannot be bound. */
void qd_validator_set_bound(struct qd_validator *v, const struct qd_conf *running);
void qd_validator_set_agreed(struct qd_validator *v, const struct qd_conf *agreed);

bool qd_validator_is_free(const struct qd_validator *v, enum qd_validator_slot which);

/* `text` is copied; NULL with RELOAD and RESTART. node_id: of this node. False: the slot is in use. */
bool qd_validator_ask(struct qd_validator *v, enum qd_validator_slot which, const struct qd_conf_text *text,
		      uint32_t node_id, struct qd_mono now);

/* The result, borrowed until the slot is used again. `conf` is valid only with status 0. */
struct qd_validation {
	int status; /* as qd_conf_load(); -QD_ERR_TIMEOUT: it took too long */
	struct qd_conf conf;
	struct qd_conf_messages messages; /* there is one with every status but 0 */
	/* Only of a text; with STORED perhaps also after an error. A caller that takes it sets it to NULL, and
	 * frees it. */
	struct qd_table *groups;
	/* For the caller to wipe; without keys if it cannot be used. With RELOAD the key file that is in use, whatever
	 * the status; with RESTART that of `conf`. */
	struct qd_keyfile keys;
	char keys_why[QD_KEYFILE_WHY_MAX];
	enum qd_state_found store; /* with RESTART, status 0 and keys */
};
/* NULL: no result yet. With STORED the real result follows a timeout: that text stays in force, and nobody asks again. */
struct qd_validation *qd_validator_done(struct qd_validator *v, enum qd_validator_slot which,
					struct qd_mono now);
struct qd_mono qd_validator_deadline(const struct qd_validator *v);

/* Of the machine's file, which the thread also watches; takes NULL. Only a reload finds every QD_DRIFT_OUTDATED. */
enum qd_drift qd_validator_drift(const struct qd_validator *v, char *text, size_t cap_bytes);

#endif
