/* SPDX-License-Identifier: Apache-2.0 */
/* The LUNs of this machine below a volume group, a pool or a device, as lsblk and pvs show them. */
#ifndef QD_QUORUMCTL_IMPORT_LUNS_H
#define QD_QUORUMCTL_IMPORT_LUNS_H

#include "tools/quorumctl/import/pacemaker.h"

/* All zeros at the start. Each program is asked once. */
struct qd_luns {
	json_t *devices;
	json_t *volumes;
};

qd_pacemaker_luns_fn qd_luns_find; /* its context is a struct qd_luns */
void qd_luns_free(struct qd_luns *luns);

#endif
