/* SPDX-License-Identifier: Apache-2.0 */
/* The instance lock: allows only one quorumd per node on a machine. A second one would use the node's id and keys, and
 * stop what the first one runs. */
#ifndef QD_DAEMON_INSTANCE_LOCK_H
#define QD_DAEMON_INSTANCE_LOCK_H

#include "conf/conf.h"
#include "os/process_lock.h"

enum {
	QD_INSTANCE_LOCK_WHY_MAX = QD_CONF_FILE_MAX + 256,
};

/* The name that a process of this node claims on its machine. */
void qd_instance_lock_name(const char *role, const struct qd_conf *conf, char to[QD_PROCESS_LOCK_NAME_MAX]);

/* Claims are kept until the process ends; children do not have them. */
struct qd_instance_lock {
	int name;  /* -1: not yet */
	int state; /* the state folder, locked; -1: not yet, or it is not there */
};

/* Claim what is not claimed yet; to be called before anything else of the node is touched, and again when its state folder
 * may have come. 0, also where a claim cannot be made (why[QD_INSTANCE_LOCK_WHY_MAX] says so, else it is ""), or -QD_ERR_REFUSED
 * and why: another one runs. */
int qd_instance_lock_take(struct qd_instance_lock *instance_lock, const struct qd_conf *conf, char *why);
void qd_instance_lock_release(struct qd_instance_lock *instance_lock);

#endif
