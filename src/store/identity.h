/* SPDX-License-Identifier: Apache-2.0 */
/* The identity of this machine: machine-id and boot-id, read once at startup. */
#ifndef QD_STORE_IDENTITY_H
#define QD_STORE_IDENTITY_H

#include "conf/conf.h"

/* From /etc/machine-id and the kernel's boot_id, or from the configuration's test section. 0, or -QD_ERR_IO and a
 * sentence in why[why_cap]. */
int qd_identity_read(const struct qd_conf *conf, uint8_t machine_id[QD_QDISK_ID_BYTES],
		     uint8_t boot_id[QD_QDISK_ID_BYTES], char *why, size_t why_cap);

#endif
