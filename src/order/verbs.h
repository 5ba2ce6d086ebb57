/* SPDX-License-Identifier: Apache-2.0 */
/* The table of orders: their names, routes, arguments and possible results. */
#ifndef QD_ORDER_VERBS_H
#define QD_ORDER_VERBS_H

#include "conf/conf.h"

#include <jansson.h>

enum {
	QD_VERB_PATH_MAX = 2 * QD_CONF_NAME_MAX,
	QD_VERB_WHY_MAX = 2 * QD_CONF_MESSAGE_BYTES,
};

enum qd_verb {
	QD_VERB_NONE = 0,
	QD_VERB_GROUP_START,
	QD_VERB_GROUP_STOP,
	QD_VERB_GROUP_MOVE,
	QD_VERB_GROUP_RESET,
	QD_VERB_GROUP_RESTART,
	QD_VERB_RESOURCE_FAIL,
	QD_VERB_GROUP_OWNERS,
	QD_VERB_GROUP_ADD,
	QD_VERB_NODE_PAUSE,
	QD_VERB_NODE_RESUME,
	QD_VERB_NODE_ADD,
	QD_VERB_NODE_REMOVE,
	QD_VERB_MAINTENANCE_ON,
	QD_VERB_MAINTENANCE_OFF,
	QD_VERB_QUORUM_SET,
	QD_VERB_NETWORK_SET,
	QD_VERB_NETWORK_FORGET,
	QD_VERB_SCRIPT_PUSH,
	QD_VERB_SCRIPT_REMOVE,
	QD_VERB_CONFIG_APPLY,
	QD_VERB_GROUP_REMOVE,
	QD_VERB_RESOURCE_ADD,
	QD_VERB_RESOURCE_SET,
	QD_VERB_RESOURCE_REMOVE,
	QD_VERB_CLUSTER_STOP,
	QD_VERB_CLUSTER_START,
	QD_VERB_COUNT,
};

/* The key "reply" of an answer. */
enum qd_result {
	QD_RESULT_FAILED = 0,
	QD_RESULT_DONE,
	QD_RESULT_USAGE,
	QD_RESULT_NOT_FOUND,
	QD_RESULT_REFUSED,
	QD_RESULT_INVALID,
	QD_RESULT_STALE,
	QD_RESULT_BUSY,
	QD_RESULT_NO_VIEW,
	QD_RESULT_WOULD_LOSE,
	QD_RESULT_FORBIDDEN,
	QD_RESULT_UNREACHABLE,
	QD_RESULT_TIMEOUT,
	QD_RESULT_COUNT,
};

struct qd_result_codes {
	const char *name;
	unsigned int http;
	int exit_status;
};

/* "group stop" */
const char *qd_verb_name(enum qd_verb verb);

/* A star stands for the name of what it is about. NULL: it changes no configuration. Its route goes to quorumd directly,
 * and its job adds the retries and the wait for what comes of it. */
const char *qd_verb_route(enum qd_verb verb);
/* That route with a name, which has passed qd_verb_check(). */
void qd_verb_path(enum qd_verb verb, const char *name, char to[QD_VERB_PATH_MAX]);

/* Whether the name can be one, and `body` is a map of arguments that the verb takes. QD_RESULT_DONE, or `why` says what not. */
enum qd_result qd_verb_check(enum qd_verb verb, const char *name, json_t *body, char why[QD_VERB_WHY_MAX]);

/* As one would type it to quorumctl, for the audit log: no value is in it that could be a secret. `body` may be anything. */
void qd_verb_text(enum qd_verb verb, const char *name, json_t *body, char *to, size_t cap_bytes);

const struct qd_result_codes *qd_result_codes(enum qd_result result);
/* QD_RESULT_FAILED where the name is none of theirs, or NULL. */
enum qd_result qd_result_find(const char *name);

/* The text of that key; "": there is none. */
const char *qd_text_at(const json_t *map, const char *key);

#endif
