/* SPDX-License-Identifier: Apache-2.0 */
/* The daemon's client for the witness, at its addresses or in a directory on a share. It carries the core's requests
 * and their answers under its own request numbers, so that it can also poll the witness's state in between; otherwise a
 * node that is not the leader would not know whether it could lead. Makes no decisions. */
#ifndef QD_DAEMON_PEERS_SHELL_WITNESS_H
#define QD_DAEMON_PEERS_SHELL_WITNESS_H

#include "os/loop.h"
#include "net/packet.h"
#include "conf/conf.h"
#include "control/witness.h"

enum {
	QD_SHELL_WITNESS_POLL_MS = 10000,  /* without a question of the core's: what do you have? */
	QD_SHELL_WITNESS_MEET_MS = 2000,   /* the same until it has answered this start for the first time */
	QD_SHELL_WITNESS_SILENT_MS = 2500, /* without an answer: not reachable, for people */
};

struct qd_shell_witness;

/* A datagram that came from one of its addresses; to be opened by the caller. */
typedef void qd_shell_witness_datagram_fn(void *context, const uint8_t *data, size_t len_bytes);

struct qd_shell_witness_config {
	struct qd_loop *loop;
	struct qd_packet *packet; /* borrowed: seals the questions */
	uint32_t node;
	qd_shell_witness_datagram_fn *on_datagram;
	void *context;
};

/* Open what the configuration names. 0, or an error and why[QD_CONF_MESSAGE_BYTES]. The caller ends it with _close(). */
int qd_shell_witness_open(const struct qd_shell_witness_config *config, const struct qd_conf *conf,
			  struct qd_shell_witness **out, char *why);
void qd_shell_witness_close(struct qd_shell_witness *w); /* takes NULL */

/* From here on the witness is asked. A share's thread begins now, with the rights that the process has now: after it has
 * dropped what it does not need. 0, or an error and why[QD_CONF_MESSAGE_BYTES]. */
int qd_shell_witness_begin(struct qd_shell_witness *w, uint64_t incarnation, char *why);

/* The configuration changed, perhaps the witness. The same errors; then it goes on without a witness. */
int qd_shell_witness_configure(struct qd_shell_witness *w, const struct qd_conf *conf, char *why);

/* QD_ACTION_WITNESS. */
void qd_shell_witness_ask(struct qd_shell_witness *w, const struct qd_witness_request *request,
			  struct qd_mono now);

/* The witness answered. True: it is the answer to the core's last question, and *answer is as the core expects it. */
bool qd_shell_witness_answered(struct qd_shell_witness *w, struct qd_witness_answer *answer,
			       struct qd_mono now);

/* The next answer of a share to the core; false: none. */
bool qd_shell_witness_next(struct qd_shell_witness *w, struct qd_witness_answer *answer, struct qd_mono now);

struct qd_mono qd_shell_witness_deadline(const struct qd_shell_witness *w);
void qd_shell_witness_tick(struct qd_shell_witness *w, struct qd_mono now);

/* Ask it what it has at the next tick(), whenever that would be due. */
void qd_shell_witness_poll(struct qd_shell_witness *w);
/* Who holds it by its newest answer, when that came after `since`, and when that node last renewed, at the latest; 0: nobody.
 * False: it has not answered since, and may still do so. */
bool qd_shell_witness_holder(const struct qd_shell_witness *w, struct qd_mono since, struct qd_mono now,
			     uint32_t *holder, struct qd_mono *renewed);

/* As which this node asks it: above the node's own where the witness knew a later start, and to be kept then. */
uint64_t qd_shell_witness_incarnation(const struct qd_shell_witness *w);

/* What fails with the share and has not been said yet: true and a text for the log. */
bool qd_shell_witness_complains(struct qd_shell_witness *w, char why[QD_SHARE_WHY_MAX]);

/* For people: the last question was answered, or may still be. */
bool qd_shell_witness_reachable(const struct qd_shell_witness *w, struct qd_mono now);
void qd_shell_witness_show(struct qd_shell_witness *w, struct qd_mono now, struct qd_control_witness *out);

#endif
