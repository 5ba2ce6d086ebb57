/* SPDX-License-Identifier: Apache-2.0 */
#include "order/draft.h"

#include "base/assert.h"
#include "conf/faults.h"
#include "conf/groups.h"
#include "order/apply.h"
#include "quorumd/errors.h"

#include <stdlib.h>
#include <string.h>

/* The caller frees it. NULL: out of memory. */
static char *submitted_text(const struct qd_draft *d, size_t *len_bytes)
{
	const char *text = qd_text_at(d->body, "text");
	return qd_conf_normalize(&(struct qd_conf_text){"", text, strlen(text)}, QD_CONF_SUBMITTED,
				 len_bytes);
}

/* Nothing is spliced, so it needs no outline. */
static bool take_text(struct qd_draft *d)
{
	d->splice.text = submitted_text(d, &d->splice.outline.len_bytes);
	return d->splice.text != NULL || qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
}

static bool edit(struct qd_draft *d)
{
	static bool (*const edits[QD_VERB_COUNT])(struct qd_draft *) = {
		[QD_VERB_GROUP_START] = qd_draft_wanted,
		[QD_VERB_GROUP_STOP] = qd_draft_wanted,
		[QD_VERB_CLUSTER_STOP] = qd_draft_all_wanted,
		[QD_VERB_CLUSTER_START] = qd_draft_all_wanted,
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
		[QD_VERB_GROUP_REMOVE] = qd_draft_group_remove,
		[QD_VERB_RESOURCE_ADD] = qd_draft_resource_add,
		[QD_VERB_RESOURCE_SET] = qd_draft_resource_set,
		[QD_VERB_RESOURCE_REMOVE] = qd_draft_resource_remove,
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

static int parse_edited(struct qd_draft *d, const struct qd_conf_text *old, const struct qd_conf_text *fresh)
{
	struct qd_conf_faults faults = {0};
	int rc = qd_conf_parse_cluster(fresh, &d->fresh, &d->messages);
	if (rc == -QD_ERR_CONFIG) {
		(void)qd_conf_faults_collect(&faults, old, &d->fresh,
					     &d->messages); /* it has been read before */
		rc = qd_conf_parse_cluster_change(fresh, &faults, &d->fresh, &d->messages);
	}
	qd_conf_faults_free(&faults);
	return rc;
}

/* A whole text may be an earlier one, which the cluster had agreed on: the members validate it. */
static bool read_fresh(struct qd_draft *d, const struct qd_conf_text *old, const struct qd_conf_text *fresh)
{
	const bool whole = d->verb == QD_VERB_CONFIG_APPLY;
	const int rc =
		whole ? qd_conf_parse_agreed(fresh, &d->fresh, &d->messages) : parse_edited(d, old, fresh);
	if (!take_groups(d, rc, fresh, &d->fresh, &d->fresh_groups))
		return false;
	d->result = QD_RESULT_FAILED;
	return !whole || json_is_true(json_object_get(d->body, "dry_run")) ||
	       !qd_apply_begins_maintenance(d->groups, d->fresh_groups, d->why);
}

/* Only a valid text can be spliced, so it is read before and after. */
static bool take_text_with_state(struct qd_draft *d)
{
	size_t len = 0;
	char *text = submitted_text(d, &len);
	if (text == NULL)
		return qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	const struct qd_conf_text given = {"the new configuration", text, len};
	struct qd_splice in_force = d->splice;
	d->splice = (struct qd_splice){0};
	const bool good = take_groups(d, qd_conf_parse_agreed(&given, &d->fresh, &d->messages), &given,
				      &d->fresh, &d->fresh_groups) &&
			  (qd_splice_open(&d->splice, text, given.len_bytes) ||
			   qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory")) &&
			  qd_draft_keep_state(d, &in_force);
	qd_splice_close(&in_force);
	free(text);
	free(d->fresh_groups);
	d->fresh_groups = NULL;
	return good;
}

bool qd_draft_make(struct qd_draft *d, const char *text, size_t len_bytes)
{
	const struct qd_conf_text old = {"the configuration in force", text, len_bytes};
	const bool whole = d->verb == QD_VERB_CONFIG_APPLY && d->continued == NULL;
	const bool keeps = whole && json_is_true(json_object_get(d->body, "keep_state"));
	d->differences = json_array();
	d->awaited = json_array();
	d->rolling = json_array();
	if (!take_groups(d, qd_conf_parse_agreed(&old, &d->conf, &d->messages), &old, &d->conf, &d->groups))
		return false;
	if ((!whole || keeps) && !qd_splice_open(&d->splice, text, len_bytes))
		return qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	if (!(d->continued != NULL ? qd_draft_continue_rollout(d)
	      : keeps		   ? take_text_with_state(d)
				   : edit(d)))
		return false;
	const struct qd_conf_text fresh = {"the new configuration", d->splice.text,
					   d->splice.outline.len_bytes};
	d->changed = fresh.len_bytes != len_bytes || memcmp(fresh.text, text, len_bytes) != 0;
	if (d->changed && !read_fresh(d, &old, &fresh))
		return false;
	if (d->changed)
		(void)qd_cluster_conf_compare(&(struct qd_conf_full){&d->conf, d->groups},
					      &(struct qd_conf_full){&d->fresh, d->fresh_groups},
					      note_difference, d->differences);
	/* The state is written where an order would not have put it, so the bytes say nothing. */
	d->changed = keeps ? json_array_size(d->differences) > 0 : d->changed;
	if (d->rolls && qd_draft_changes_farm(d) && !qd_draft_rollout_step(d, text, len_bytes))
		return false;
	d->result = QD_RESULT_DONE;
	return true;
}

void qd_draft_free(struct qd_draft *d)
{
	if (d == NULL)
		return;
	qd_splice_close(&d->splice);
	json_decref(d->differences);
	json_decref(d->awaited);
	json_decref(d->rolling);
	free(d->groups);
	free(d->fresh_groups);
	free(d);
}
