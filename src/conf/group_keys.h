/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the settings of a group and of a resource: for each, the valid values, where its number is stored, its
 * default, and its text in the manual. The table drives reading, writing, comparison and the manual. */
#ifndef QD_CONF_GROUP_KEYS_H
#define QD_CONF_GROUP_KEYS_H

#include "group/table.h"

#include <stdio.h>

#define QD_WANTED_WITH_CLUSTER "offline-with-cluster"

static inline const char *qd_group_wanted_word(const struct qd_table_group *g)
{
	return g->wanted != 0 ? "online" : g->with_cluster != 0 ? QD_WANTED_WITH_CLUSTER : "offline";
}

/* In the order of the manual, and of what is written. */
enum qd_group_key {
	/* of a group */
	QD_KEY_OWNERS = 0,
	QD_KEY_MODE,
	QD_KEY_PREFERRED,
	QD_KEY_RANDOM_SEED,
	QD_KEY_WANTED,
	QD_KEY_FAILBACK,
	QD_KEY_START_AT,
	QD_KEY_PRIORITY,
	QD_KEY_CLASSES,
	QD_KEY_APART,
	QD_KEY_TOGETHER,
	QD_KEY_AFTER,
	QD_KEY_MAINTENANCE,
	QD_KEY_PREVIOUS_ON,
	QD_KEY_FAILOVER_THRESHOLD,
	QD_KEY_FAILOVER_PERIOD,
	QD_KEY_RETRY_PERIOD,
	QD_KEY_PREVIOUS_RESOURCES,
	QD_KEY_RESOURCES,
	/* of a resource, and of a group that is one resource */
	QD_KEY_TYPE,
	QD_KEY_SCRIPT,
	QD_KEY_COMMAND,
	QD_KEY_USER,
	QD_KEY_GROUP,
	QD_KEY_DIRECTORY,
	QD_KEY_ENVIRONMENT,
	QD_KEY_LIMITS,
	QD_KEY_STOP_SIGNAL,
	QD_KEY_PARAMETERS,
	QD_KEY_OCF_INSTANCE,
	QD_KEY_NEEDS,
	QD_KEY_RECOVER,
	QD_KEY_RESOURCE_WANTED, /* not of a group that is one resource: there the word is the group's */
	QD_KEY_START_TIMEOUT,
	QD_KEY_STOP_TIMEOUT,
	QD_KEY_TERMINATE_TIMEOUT,
	QD_KEY_CHECK_TIMEOUT,
	QD_KEY_LOOKS_ALIVE_INTERVAL,
	QD_KEY_IS_ALIVE_INTERVAL,
	QD_KEY_STANDBY_INTERVAL,
	QD_KEY_SLOW_CHECKS,
	QD_KEY_AT_LEAST,
	QD_KEY_MAX_TASKS,
	QD_KEY_MAX_MEMORY,
	QD_KEY_CHECK_DEPTH,
	QD_KEY_CHECK_TCP,
	QD_KEY_CHECK_HTTP,
	QD_KEY_CHECK_PING,
	QD_KEY_CHECK_FILE,
	QD_KEY_CHECK_FILE_AGE,
	QD_KEY_RESTART_ACTION,
	QD_KEY_RESTART_THRESHOLD,
	QD_KEY_RESTART_PERIOD,
	QD_KEY_RESTART_DELAY,
	QD_KEY_ON_FAILURE,
	QD_KEY_ON_QUORUM_LOSS,
	QD_KEY_OUTPUT,
	QD_KEY_COUNT,
};

enum qd_group_value {
	QD_VALUE_OTHER = 0, /* has code of its own */
	QD_VALUE_SPAN,	    /* struct qd_span, range in ms */
	QD_VALUE_NUMBER,    /* uint32_t */
	QD_VALUE_ACTION,    /* enum qd_restart_action */
	QD_VALUE_SIGNAL,    /* uint32_t */
	QD_VALUE_OFF,	    /* uint32_t, 1: offline */
	QD_VALUE_BEHIND,    /* uint32_t, 1: behind_disk */
	QD_VALUE_LOSS,	    /* enum qd_on_quorum_loss */
	QD_VALUE_OUTPUT,    /* enum qd_output_filter */
};

struct qd_group_key_rule {
	const char *key;
	enum qd_group_value value;
	size_t offset; /* in struct qd_resource_rule */
	int64_t min;
	int64_t max;
	int64_t fallback;     /* as min and max */
	const char *expected; /* of QD_VALUE_OTHER */
	const char *absent;   /* its default in words */
	const char *help;     /* mdoc text, one sentence a line */
};

enum {
	QD_GROUP_LEVEL_COUNT = 3, /* words for numbers of `priority` */
	QD_PRIORITY_MAX = 9999,
	QD_CLASSES_MAX = 8, /* of one group: each is compared with each of every other group */
};
struct qd_group_level_rule {
	const char *word;
	uint32_t priority;
};
extern const struct qd_group_level_rule qd_group_levels[QD_GROUP_LEVEL_COUNT];

const struct qd_group_key_rule *qd_group_key(enum qd_group_key key);

/* What a value must be. to holds cap_bytes. */
void qd_group_key_expected(enum qd_group_key key, char *to, size_t cap_bytes);

/* Numbers alone: in the unit of min and max. */
int64_t qd_group_key_get(enum qd_group_key key, const struct qd_resource_rule *rule);
void qd_group_key_set(enum qd_group_key key, int64_t number, struct qd_resource_rule *rule);

/* Of a key whose numbers have names, the one of this number: "restart", "TERM"; NULL: it has none. */
const char *qd_group_key_value_name(enum qd_group_key key, int64_t number);

#endif
