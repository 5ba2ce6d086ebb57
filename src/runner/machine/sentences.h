/* SPDX-License-Identifier: Apache-2.0 */
/* Puts the reason of an instance into words. No program reads them: it has the code. */
#ifndef QD_RUNNER_MACHINE_SENTENCES_H
#define QD_RUNNER_MACHINE_SENTENCES_H

#include "runner/machine/machine.h"

#define QD_DISKS_SILENT "the disks do not answer on this node"

/* "server: start: exit status 3: no such disk". To be called when the reason is given: its details pass. */
void qd_reason_sentence(const struct qd_instance *instance, char to[QD_RUNNER_TEXT_MAX]);
/* For QD_REASON_FAILED: the same without the resource's name and without advice. */
void qd_failure_sentence(const struct qd_instance *instance, char to[QD_RUNNER_TEXT_MAX]);
/* For QD_REASON_EVICTED: "has run out of memory", or the like; NULL: the cause is the disks of the group. */
const char *qd_node_ailment(const struct qd_instance *instance);

#endif
