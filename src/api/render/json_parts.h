/* SPDX-License-Identifier: Apache-2.0 */
/* Parts of the JSON documents, private to src/api/render/json*.c. Each function returns a new reference, or NULL if out
 * of memory. */
#ifndef QD_API_RENDER_JSON_PARTS_H
#define QD_API_RENDER_JSON_PARTS_H

#include "api/render/why.h"

#include <jansson.h>

/* The document as a text; takes it over. */
char *qd_json_dump(json_t *document);

json_t *qd_json_integer(uint64_t v);

/* Words that others may have had a hand in: messages with names, paths, errors. By qd_text_copy(), so that it is UTF-8. */
json_t *qd_json_text(const char *text);
json_t *qd_json_text_or_null(const char *text); /* null for "" */
json_t *qd_json_bytes(const char *text, size_t len);
json_t *qd_json_tag(struct qd_tag tag);
json_t *qd_json_hex(const uint8_t *bytes, size_t len_bytes); /* at most QD_DIGEST_BYTES */

/* Both take over their arguments' references, except that of `array`. */
json_t *qd_json_merge(json_t *object, json_t *more);
void qd_json_append(json_t *array, json_t *value);

/* {"id": ..., "name": ...}; null for 0. */
json_t *qd_json_node(const struct qd_control_snapshot *s, uint32_t id);

/* Milliseconds from a to b; null when either is unknown. */
json_t *qd_json_between(struct qd_mono a, struct qd_mono b);

/* Adds a warning, and returns true. `about` is taken over: it tells warnings with the same code apart; NULL: there is only one. */
__attribute__((format(printf, 4, 5))) bool qd_json_warn(json_t *warnings, const char *code, json_t *about,
							const char *format, ...);

/* json.c */
json_t *qd_json_status_object(const struct qd_control_snapshot *s, const struct qd_control_groups *g);

/* json_cluster.c: what there is with networks. */
json_t *qd_json_quorum(const struct qd_control_snapshot *s);
json_t *qd_json_view(const struct qd_control_snapshot *s);
json_t *qd_json_networks(const struct qd_control_snapshot *s);
json_t *qd_json_packets(const struct qd_control_snapshot *s);

/* Weight, vote, state, incarnation, tag and links of a node. */
json_t *qd_json_node_details(const struct qd_control_snapshot *s, uint32_t id);

/* What somebody should check. True: the cluster is degraded by it. */
bool qd_json_warn_cluster(const struct qd_control_snapshot *s, json_t *warnings);

/* json_groups.c: name, state, node, whether it is wanted and as it is wanted, of each. */
json_t *qd_json_groups_short(const struct qd_control_snapshot *s, const struct qd_control_groups *g);
bool qd_json_warn_groups(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			 json_t *warnings);
/* Of the first group that has no node to go to, and how many more have none. False: there is none. */
bool qd_json_no_failover(const struct qd_control_snapshot *s, const struct qd_control_groups *g, char *to,
			 size_t cap_bytes);
/* One that is between the two steps of its end. True: there is one. */
bool qd_json_warn_maintenance(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			      json_t *warnings);
void qd_json_warn_slow_stop(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			    json_t *warnings);

/* json_standby.c: of group i, the nodes by what they say; warnings, as above; sentences for "why". */
json_t *qd_json_standby(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i);
bool qd_json_warn_standby(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			  json_t *warnings);
void qd_json_why_standby(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			 json_t *list);

/* json_history.c: why the group came there, as a sentence without its full stop. */
enum { QD_JSON_REASON_BYTES = 2 * QD_CONF_NAME_MAX + QD_REASON_TEXT_MAX + 64 };
void qd_json_reason(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
		    const struct qd_start_record *a, char to[QD_JSON_REASON_BYTES]);

/* json_witness.c */
json_t *qd_json_witness(const struct qd_control_snapshot *s);
bool qd_json_warn_witness(const struct qd_control_snapshot *s, json_t *warnings);

#endif
