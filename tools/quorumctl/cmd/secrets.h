/* SPDX-License-Identifier: Apache-2.0 */
/* Redacts secrets from a snapshot, in two steps. It first collects them from configurations and the files that these
 * name, and then masks them in every text, along with anything that has the form of a secret. quorumctl(8) gives the
 * rules under `snapshot`. */
#ifndef QD_QUORUMCTL_CMD_SECRETS_H
#define QD_QUORUMCTL_CMD_SECRETS_H

#include "conf/conf.h"

#include <jansson.h>

struct qd_secrets {
	json_t *known; /* a map whose names they are; the caller makes and releases it */
	bool failed;   /* one may be missing: nothing is to be written */
};

/* Learn those of a configuration, valid or not. Returns it as a list of lines "dotted.key: value", without comments and with
 * what is secret by its place hidden, which the caller releases; NULL: it is no YAML. */
json_t *qd_secrets_learn(struct qd_secrets *s, const struct qd_conf_text *text);

/* Clean every text of a map or list (base/text.h), and hide secrets in it. */
void qd_secrets_hide(struct qd_secrets *s, json_t *document);

#endif
