/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the service addresses that resources move between nodes, for the agents that this code knows. */
#ifndef QD_CONF_SERVICE_ADDRESS_H
#define QD_CONF_SERVICE_ADDRESS_H

#include "conf/conf.h"
#include "net/address.h"
#include "group/table.h"

/* A parameter of resource `i` of the table. NULL: it has none of that name. Borrowed. */
const char *qd_conf_parameter(const struct qd_table *t, uint32_t i, const char *name);

/* The address of resource `i`. False: it is no such resource. */
bool qd_conf_service_address(const struct qd_table *t, uint32_t i, struct qd_address *out);

/* The interface that it names; NULL: the subnet chooses. Borrowed. */
const char *qd_conf_service_interface(const struct qd_table *t, uint32_t i);

/* The node that has it on one of its networks, whatever the interface; 0: none. */
uint32_t qd_conf_node_with(const struct qd_conf *conf, const struct qd_address *a);

/* The first resource that moves it; t->resource_count: none. */
uint32_t qd_conf_resource_with(const struct qd_table *t, const struct qd_address *a);

#endif
