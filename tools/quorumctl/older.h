/* SPDX-License-Identifier: Apache-2.0 */
/* What quorumctl does in place of the programs of an earlier release, which still run after the next package has been
 * installed. */
#ifndef QD_QUORUMCTL_OLDER_H
#define QD_QUORUMCTL_OLDER_H

#include "order/draft.h"

/* The quorumd of a release before 0.3.0 leaves it to quorumctl to validate a change against what runs. This has no rules
 * of its own: it fills in what a member knows from the documents of that node, and asks group/change.h.
 *
 * `off`: the node that the operator declares switched off, or 0. Returns 0, or the exit status after a message.
 * *refusal is NULL, or the document with which a current quorumd would answer; the caller calls json_decref(). */
int qd_older_validate(const char *socket, const struct qd_draft *d, uint32_t off, json_t **refusal);

/* Gives each of the `groups` of /v1/groups the keys reason_code and given_up, which a release before 0.4.0 leaves out. */
void qd_older_add_codes(json_t *groups);

#endif
