/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the groups of /v1/groups, finds them by name there or in a group table, and words the refusal of an unknown name. */
#ifndef QD_ORDER_SHOWN_H
#define QD_ORDER_SHOWN_H

#include "group/table.h"
#include "order/verbs.h"

#define QD_ONE_GROUP_FORMAT                                                                                  \
	"the setting `group` supports only list and move; write it as groups: {%s: {script: ...}}"
#define QD_FARM_STAYS_FORMAT                                                                                 \
	"%s is a farm: it runs on each of its possible owners, and cannot be moved. To take a node "         \
	"out: "                                                                                              \
	"\"quorumctl node pause NODE --drain\""
#define QD_STILL_STOPPING_FORMAT                                                                             \
	"%s is still stopping on %s, and cannot be put into maintenance: try again when it has stopped"
#define QD_UNREPORTED_FORMAT "not every node has reported its groups yet: see \"quorumctl why %s\""

/* The one of that name in a list of things that have names, borrowed; NULL. */
const json_t *qd_shown_find(const json_t *list, const char *name);

/* What a name means in a list of groups: that group, or the instances of that farm. A new list, empty where it means none. */
json_t *qd_shown_named(const json_t *list, const char *name);

/* The name of the farm that it is an instance of; NULL: of none. */
const char *qd_shown_farm(const json_t *group);
/* Its name under the key `groups`: that of its farm, or its own. */
const char *qd_shown_key(const json_t *group);

/* The groups that stop when that one does: they run after it, directly or not. A new list. */
json_t *qd_shown_dependents(const json_t *list, const json_t *base);

/* What a name means under the key `groups`: a group, or the current instance of a farm. QD_RESULT_DONE, or `why`. */
enum qd_result qd_shown_entry(const struct qd_conf *conf, const struct qd_table *t, const char *name,
			      const struct qd_table_group **out, char why[QD_VERB_WHY_MAX]);

/* Which name was meant. Texts are borrowed. */
struct qd_guess {
	const char *given;
	const char *meant; /* NULL: none comes near */
	size_t edits;
	size_t tried;
};

void qd_guess_try(struct qd_guess *g, const char *name);
/* `what` is "group", "resource" or "node". */
void qd_guess_refuse(const struct qd_guess *g, const char *what, char why[QD_VERB_WHY_MAX]);

bool qd_shown_differs(const json_t *a, const json_t *b, const char *key);

/* Wholly or in part. */
bool qd_shown_is_online(const json_t *group);

/* The state of this group or resource says that it starts or stops. */
bool qd_shown_is_changing(const json_t *shown);

/* A start, a check or a stop of this group has failed, and its node has given up. */
bool qd_shown_has_failed(const json_t *group);
/* The time of its last failure, even if it has recovered; 0: none is known. */
int64_t qd_shown_failed_unix_ms(const json_t *group);

/* Until a new leader has heard of a group, it is shown without a node, like one that does not run. */
bool qd_shown_is_unreported(const json_t *group);

#endif
