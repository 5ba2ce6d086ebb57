/* SPDX-License-Identifier: Apache-2.0 */
/* Whose an IP address is, by a configuration. No machine is asked, and an address's interface does not count. */
#ifndef QD_QUORUMCTL_WHOSE_H
#define QD_QUORUMCTL_WHOSE_H

#include "conf/conf.h"
#include "group/table.h"

/* The node that has it on one of its networks; 0: none. */
uint32_t qd_whose_node(const struct qd_conf *conf, const struct qd_address *a);

/* The first resource that moves it; t->resource_count: none. */
uint32_t qd_whose_resource(const struct qd_table *t, const struct qd_address *a);

#endif
