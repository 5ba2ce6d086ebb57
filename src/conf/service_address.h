/* SPDX-License-Identifier: Apache-2.0 */
/* The addresses that resources take from node to node, as far as their agents are known here. */
#ifndef QD_CONF_SERVICE_ADDRESS_H
#define QD_CONF_SERVICE_ADDRESS_H

#include "drv/address.h"
#include "group/table.h"

/* A parameter of resource `i` of the table. NULL: it has none of that name. Borrowed. */
const char *qd_conf_parameter(const struct qd_table *t, uint32_t i, const char *name);

/* The address of resource `i`. False: it is no such resource. */
bool qd_conf_service_address(const struct qd_table *t, uint32_t i, struct qd_address *out);

/* The interface that it names; NULL: the subnet chooses. Borrowed. */
const char *qd_conf_service_interface(const struct qd_table *t, uint32_t i);

#endif
