/* SPDX-License-Identifier: Apache-2.0 */
/* Translates a CIB and corosync.conf into a cluster configuration, as quorumd-pacemaker(7) describes. No I/O. */
#ifndef QD_QUORUMCTL_IMPORT_PACEMAKER_H
#define QD_QUORUMCTL_IMPORT_PACEMAKER_H

#include "conf/conf.h"

#include <jansson.h>

enum qd_pacemaker_storage { QD_PACEMAKER_DEVICE = 0, QD_PACEMAKER_VOLUME_GROUP, QD_PACEMAKER_POOL };

/* A new map whose keys are the names of all LUNs below it. It is empty if they are not all known. The value is false
 * for a LUN whose multipath map has partitions. */
typedef json_t *qd_pacemaker_luns_fn(void *context, enum qd_pacemaker_storage kind, const char *name);

/* The machine that imports. It is asked only if it is one of the nodes. */
struct qd_pacemaker_machine {
	const char *name;
	qd_pacemaker_luns_fn *find_luns;
	void *context;
};

/* The document of `import pacemaker --json`: "configuration", null if it is refused, and "findings". The caller releases it.
 * `corosync` and `machine` may be NULL. NULL: out of memory. */
json_t *qd_pacemaker_import(const struct qd_conf_text *cib, const struct qd_conf_text *corosync,
			    const struct qd_pacemaker_machine *machine);

#endif
