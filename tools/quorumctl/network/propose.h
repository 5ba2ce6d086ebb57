/* SPDX-License-Identifier: Apache-2.0 */
/* Proposes the settings `nodes` and `networks` from the output of `network list --json` on each machine. Reads no file
 * and prints nothing. */
#ifndef QD_QUORUMCTL_NETWORK_PROPOSE_H
#define QD_QUORUMCTL_NETWORK_PROPOSE_H

#include "conf/conf.h"
#include "net/networks.h"

#include <jansson.h>

enum {
	QD_PROPOSAL_MACHINES_MAX = 16, /* as many as are supported */
	QD_PROPOSAL_TEXT_BYTES = 32768,
};

struct qd_proposal_machine {
	char name[QD_CONF_NAME_MAX];
	uint32_t count;
	struct qd_network list[2 * QD_NETWORKS_MAX];
};

/* A subnet that all machines are in. */
struct qd_proposal_subnet {
	const struct qd_network *on[QD_PROPOSAL_MACHINES_MAX];
	enum qd_network_role role;
};

/* Begins as zeros; the caller counts and names the machines. */
struct qd_proposal {
	uint32_t machine_count;
	struct qd_proposal_machine machines[QD_PROPOSAL_MACHINES_MAX];
	uint32_t count;
	struct qd_proposal_subnet list[2 * QD_NETWORKS_MAX];
	struct qd_conf conf;
};

/* False: that is no such list. It may be NULL. */
bool qd_proposal_take(struct qd_proposal_machine *m, const json_t *list);

/* Once, with one machine at least. False: they share no subnet for nodes, and the text has only the reasons. */
bool qd_proposal_write(struct qd_proposal *p, char text[QD_PROPOSAL_TEXT_BYTES], size_t *len_bytes);

/* Whether a configuration would take that text. 0, or a negative qd_error and the messages. */
int qd_proposal_check(const char *text, size_t len_bytes, struct qd_conf_messages *messages);

#endif
