/* SPDX-License-Identifier: Apache-2.0 */
#include "whose.h"

#include "conf/service_address.h"

uint32_t qd_whose_node(const struct qd_conf *conf, const struct qd_address *a)
{
	for (uint32_t id = qd_set_next(conf->members, 0); id != 0; id = qd_set_next(conf->members, id))
		for (uint32_t k = 0; k < conf->network_count; k++)
			if (qd_address_same_prefix(a, &conf->nodes[id].addresses[k], qd_address_bits(a)))
				return id;
	return 0;
}

uint32_t qd_whose_resource(const struct qd_table *t, const struct qd_address *a)
{
	struct qd_address moved;
	for (uint32_t i = 0; i < t->resource_count; i++)
		if (qd_conf_service_address(t, i, &moved) &&
		    qd_address_same_prefix(a, &moved, qd_address_bits(a)))
			return i;
	return t->resource_count;
}
