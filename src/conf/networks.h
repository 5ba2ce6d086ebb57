/* SPDX-License-Identifier: Apache-2.0 */
/* The setting `networks`: the names, roles and metrics that an administrator assigns to subnets. It creates no links:
 * heartbeats use all networks on which the nodes have addresses, at the same time. */
#ifndef QD_CONF_NETWORKS_H
#define QD_CONF_NETWORKS_H

#include "conf/cluster_conf.h"
#include "conf/yaml_write.h"
#include "net/networks.h"

enum { QD_SUBNET_TEXT_MAX = QD_ADDRESS_TEXT_MAX + 12 };

enum qd_network_key {
	QD_NETWORK_KEY_SUBNET = 0,
	QD_NETWORK_KEY_ROLE,
	QD_NETWORK_KEY_METRIC,
	QD_NETWORK_KEY_CARRIES,
	QD_NETWORK_KEY_COUNT,
};

#define QD_NETWORK_KEYS "subnet, role, metric, carries"
#define QD_NETWORK_NAME_EXPECTED "a name of 1 to 31 letters, digits, '.', '_' or '-'"

/* QD_NETWORK_KEY_COUNT: there is none of that name. */
enum qd_network_key qd_conf_network_key(const char *name);

/* One value of a key: it is added to a list, and replaces anything else. NULL, or what was expected (a static text). */
const char *qd_conf_network_put(struct qd_conf_network *n, enum qd_network_key key, const char *text);

/* As if the key were not given. */
void qd_conf_network_clear(struct qd_conf_network *n, enum qd_network_key key);

void qd_conf_subnet_format(const struct qd_conf_subnet *s, char to[QD_SUBNET_TEXT_MAX]);

/* The network in one of whose subnets the address lies, and that of a name. NULL: none. Borrowed. */
const struct qd_conf_network *qd_conf_network_with(const struct qd_conf *conf, const struct qd_address *a);
const struct qd_conf_network *qd_conf_network_named(const struct qd_conf *conf, const char *name);

/* Lay what is configured over what was found of a network. */
void qd_conf_network_overlay(const struct qd_conf *conf, struct qd_network *n);

/* This node's network number `link`, found and configured. Where it is neither, it has no name and the metric 0. */
struct qd_network qd_conf_network_of_link(const struct qd_conf *conf, const struct qd_networks *found,
					  uint32_t link);

/* For cluster_conf.h: the key and its value; and as qd_cluster_conf_compare(). */
void qd_conf_networks_write(struct qd_yaml *y, const struct qd_conf *conf);
uint32_t qd_conf_networks_compare(const struct qd_conf *old, const struct qd_conf *fresh,
				  qd_conf_difference_fn *fn, void *context);

#endif
