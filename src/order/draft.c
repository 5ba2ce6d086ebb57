/* SPDX-License-Identifier: Apache-2.0 */
#include "order/draft.h"

#include "base/assert.h"
#include "conf/groups.h"
#include "order/apply.h"
#include "quorumd/errors.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

static const char PASSING[] = "maintenance"; /* the key that comes and goes while a group is stopped */

bool qd_draft_refuse(struct qd_draft *d, enum qd_result result, const char *format, ...)
{
	va_list args;
	va_start(args, format);
	(void)vsnprintf(d->why, sizeof(d->why), format, args); /* a cut one is still one */
	va_end(args);
	d->result = result;
	return false;
}

uint32_t qd_draft_node(struct qd_draft *d, const char *name)
{
	const uint32_t id = qd_conf_node_find(&d->conf, name);
	if (id == 0)
		(void)qd_draft_refuse(
			d, QD_RESULT_NOT_FOUND,
			"there is no node \"%s\" in the configuration: quorumctl node list shows them", name);
	return id;
}

/* ------------------------------------------------ keys */

/* The splice has failed there. */
static bool refuse_key(struct qd_draft *d, const char *const *path)
{
	char key[QD_CONF_MESSAGE_BYTES] = "";
	for (size_t i = 0; path[i] != NULL; i++)
		(void)snprintf(key + strlen(key), sizeof(key) - strlen(key), "%s%s", i > 0 ? "." : "",
			       path[i]);
	if (d->splice.too_long)
		return qd_draft_refuse(d, QD_RESULT_INVALID,
				       "%s: the configuration would not fit on a quorum disk; shorten it",
				       key);
	return qd_draft_refuse(
		d, QD_RESULT_FAILED,
		"%s cannot be changed alone, as the text around it is written: write its map as "
		"\"key: value\" lines, and apply that with quorumctl config apply",
		key);
}

bool qd_draft_set(struct qd_draft *d, const char *const *path, json_t *value)
{
	return qd_splice_set(&d->splice, path, json_is_null(value) ? NULL : value) || refuse_key(d, path);
}

bool qd_draft_set_text(struct qd_draft *d, const char *const *path, const char *text)
{
	json_t *value = json_string(text);
	const bool good = value != NULL ? qd_draft_set(d, path, value)
					: qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	json_decref(value);
	return good;
}

bool qd_draft_leave_usual(struct qd_draft *d, const char *const *path, const char *text, const char *usual)
{
	return qd_splice_leave_usual(&d->splice, path, text, usual, PASSING) || refuse_key(d, path);
}

bool qd_draft_restore_usual(struct qd_draft *d, const char *const *path, const char *usual)
{
	return qd_splice_restore_usual(&d->splice, path, usual, PASSING) || refuse_key(d, path);
}

json_t *qd_draft_as_list(const struct qd_draft *d, const char *const *path, json_t *list)
{
	if (json_array_size(list) == 1 && json_is_string(qd_splice_get(&d->splice, path)))
		return json_array_get(list, 0);
	return json_array_size(list) > 0 ? list : json_null();
}

bool qd_draft_set_list(struct qd_draft *d, const char *const *path, json_t *list)
{
	return qd_draft_set(d, path, qd_draft_as_list(d, path, list));
}

bool qd_draft_set_groups(struct qd_draft *d, const char *key, json_t *values)
{
	bool good =
		qd_splice_set_ahead(&d->splice, "groups", key, values) || refuse_key(d, QD_PATH("groups"));
	for (void *i = json_object_iter(values); good && i != NULL; i = json_object_iter_next(values, i))
		good = qd_draft_set(d, QD_PATH("groups", json_object_iter_key(i), key),
				    json_object_iter_value(i));
	return good;
}

/* ------------------------------------------------ the whole */

/* Nothing is spliced, so it needs no outline. */
static bool take_text(struct qd_draft *d)
{
	d->splice.text = strdup(qd_text_at(d->body, "text"));
	if (d->splice.text == NULL)
		return qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	d->splice.outline.len_bytes = strlen(d->splice.text);
	return true;
}

static bool edit(struct qd_draft *d)
{
	static bool (*const edits[QD_VERB_COUNT])(struct qd_draft *) = {
		[QD_VERB_GROUP_START] = qd_draft_wanted,
		[QD_VERB_GROUP_STOP] = qd_draft_wanted,
		[QD_VERB_GROUP_OWNERS] = qd_draft_owners,
		[QD_VERB_GROUP_ADD] = qd_draft_group_add,
		[QD_VERB_NODE_PAUSE] = qd_draft_pause,
		[QD_VERB_NODE_RESUME] = qd_draft_pause,
		[QD_VERB_NODE_ADD] = qd_draft_node_add,
		[QD_VERB_NODE_REMOVE] = qd_draft_node_remove,
		[QD_VERB_MAINTENANCE_ON] = qd_draft_maintenance,
		[QD_VERB_MAINTENANCE_OFF] = qd_draft_maintenance,
		[QD_VERB_QUORUM_SET] = qd_draft_quorum,
		[QD_VERB_NETWORK_SET] = qd_draft_network_set,
		[QD_VERB_NETWORK_FORGET] = qd_draft_network_forget,
		[QD_VERB_SCRIPT_PUSH] = qd_draft_script_push,
		[QD_VERB_SCRIPT_REMOVE] = qd_draft_script_remove,
		[QD_VERB_CONFIG_APPLY] = take_text,
	};
	qd_assert((unsigned int)d->verb < QD_VERB_COUNT && edits[d->verb] != NULL);
	return edits[d->verb](d);
}

/* `rc` is that of parsing `text` into `conf`. */
static bool take_groups(struct qd_draft *d, int rc, const struct qd_conf_text *text,
			const struct qd_conf *conf, struct qd_table **groups)
{
	if (rc == 0)
		rc = qd_conf_groups(text, conf, groups, &d->messages);
	if (rc == -QD_ERR_CONFIG)
		return qd_draft_refuse(d, QD_RESULT_INVALID, "%s", d->messages.text[0]);
	return rc == 0 || qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
}

static void note_difference(void *context, const char *key, const char *old, const char *fresh)
{
	(void)json_array_append_new(context, json_pack("{s:s,s:s,s:s}", "key", key, "old", old, "new",
						       fresh)); /* one that is missing is seen */
}

/* A whole text may be an earlier one, which the cluster had agreed on: the members judge it. */
static bool read_fresh(struct qd_draft *d, const struct qd_conf_text *fresh)
{
	const bool whole = d->verb == QD_VERB_CONFIG_APPLY;
	const int rc = whole ? qd_conf_parse_agreed(fresh, &d->fresh, &d->messages)
			     : qd_conf_parse_cluster(fresh, &d->fresh, &d->messages);
	if (!take_groups(d, rc, fresh, &d->fresh, &d->fresh_groups))
		return false;
	d->result = QD_RESULT_FAILED;
	return !whole || json_is_true(json_object_get(d->body, "dry_run")) ||
	       !qd_apply_begins_maintenance(d->groups, d->fresh_groups, d->why);
}

bool qd_draft_make(struct qd_draft *d, const char *text, size_t len_bytes)
{
	const struct qd_conf_text old = {"the configuration in force", text, len_bytes};
	const bool whole = d->verb == QD_VERB_CONFIG_APPLY;
	d->differences = json_array();
	if (!take_groups(d, qd_conf_parse_agreed(&old, &d->conf, &d->messages), &old, &d->conf, &d->groups))
		return false;
	if (!whole && !qd_splice_open(&d->splice, text, len_bytes))
		return qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	if (!edit(d))
		return false;
	const struct qd_conf_text fresh = {"the new configuration", d->splice.text,
					   d->splice.outline.len_bytes};
	d->changed = fresh.len_bytes != len_bytes || memcmp(fresh.text, text, len_bytes) != 0;
	if (d->changed && !read_fresh(d, &fresh))
		return false;
	if (d->changed)
		(void)qd_cluster_conf_compare(&(struct qd_conf_full){&d->conf, d->groups},
					      &(struct qd_conf_full){&d->fresh, d->fresh_groups},
					      note_difference, d->differences);
	d->result = QD_RESULT_DONE;
	return true;
}

void qd_draft_free(struct qd_draft *d)
{
	if (d == NULL)
		return;
	qd_splice_close(&d->splice);
	json_decref(d->differences);
	free(d->groups);
	free(d->fresh_groups);
	free(d);
}
