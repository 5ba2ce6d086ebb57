/* SPDX-License-Identifier: Apache-2.0 */
#include "edit.h"

#include "api.h"
#include "conf/check/proposed.h"
#include "conf/groups.h"
#include "ctl.h"
#include "document.h"
#include "os/print.h"
#include "effects.h"
#include "order.h"
#include "order/apply.h"
#include "order/job.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PATH_BYTES = 128, STALE_TRIES = 10, STALE_AGAIN_MS = 100 };

/* ------------------------------------------------ reading */

static struct qd_tag tag_of(const json_t *document)
{
	const json_t *tag = json_object_get(document, "configuration");
	return (struct qd_tag){.epoch = (uint64_t)json_integer_value(json_object_get(tag, "epoch")),
			       .version = (uint64_t)json_integer_value(json_object_get(tag, "version"))};
}

static int take_document(struct qd_edit *e)
{
	const json_t *text = json_object_get(e->document, "text");
	if (json_string_length(text) == 0) {
		qd_ctl_complain("%s: what answers there gives no configuration", e->command);
		return qd_ctl_exit_status(QD_ERR_PROTOCOL);
	}
	e->tag = tag_of(e->document);
	e->text = (struct qd_conf_text){.name = "the configuration in force",
					.text = json_string_value(text),
					.len_bytes = json_string_length(text)};
	int rc = qd_conf_parse_agreed(&e->text, &e->conf, &e->messages);
	if (rc == 0)
		rc = qd_conf_groups(&e->text, &e->conf, &e->groups, &e->messages);
	if (rc != 0)
		qd_conf_messages_print(&e->messages, stderr);
	return qd_ctl_exit_status(rc);
}

/* A refusal is a document with "reply" or with "error". */
static int complain_reply(const char *command, const json_t *document, long http)
{
	const char *text = json_string_value(json_object_get(document, "text"));
	if (json_string_value(json_object_get(document, "reply")) == NULL || text == NULL)
		return qd_api_complain(document, http);
	qd_ctl_complain("%s: %s", command, text);
	return QD_CTL_DEGRADED;
}

int qd_edit_open(struct qd_edit *e, const char *digest)
{
	char path[PATH_BYTES];
	long http = 0;
	(void)snprintf(path, sizeof(path), "/v1/config%s%s", digest != NULL ? "?digest=" : "",
		       digest != NULL ? digest : "");
	if (qd_api_ask_verbatim(e->socket, path, NULL, &e->document, &http) != 0)
		return QD_CTL_UNREACHABLE;
	return http == 200 ? take_document(e) : complain_reply(e->command, e->document, http);
}

void qd_edit_close(struct qd_edit *e)
{
	json_decref(e->document);
	free(e->groups);
	free(e->changed);
	e->document = NULL;
	e->groups = NULL;
	e->changed = NULL;
}

static int complain_all(int rc, const struct qd_conf_messages *messages)
{
	if (rc != 0)
		qd_conf_messages_print(messages, stderr);
	return qd_ctl_exit_status(rc);
}

/* A warning begins with its file and line, which do not count. The name of the text in force contains no ": ". */
static bool has_warning(const struct qd_conf_messages *in_force, const char *warning)
{
	const size_t len = strlen(warning);
	for (uint32_t i = 0; i < in_force->warning_count; i++) {
		const char *text = strstr(in_force->warning[i], ": ");
		if (text != NULL && strlen(text) <= len && strcmp(warning + len - strlen(text), text) == 0)
			return true;
	}
	return false;
}

void qd_edit_print_new_warnings(const struct qd_edit *e, const struct qd_conf_messages *messages)
{
	static struct qd_conf conf;
	static struct qd_conf_messages in_force;
	in_force.warning_count = 0;
	/* A full list may lack a new warning: all of it is printed, with its last line, which says so. */
	if (e->text.text != NULL && messages->warning_count > 0 &&
	    messages->warning_count < QD_CONF_WARNINGS_MAX)
		(void)qd_conf_proposed_check(&e->text, &conf,
					     &in_force); /* if it fails, fewer are left out */
	for (uint32_t i = 0; i < messages->warning_count; i++) {
		if (!has_warning(&in_force, messages->warning[i]))
			(void)fprintf(stderr, "warning: %s\n", messages->warning[i]);
	}
}

int qd_edit_check_config(struct qd_edit *e, const struct qd_conf_text *text)
{
	const int rc = qd_conf_proposed_check(text, &e->fresh, &e->messages);
	if (rc == 0)
		qd_edit_print_new_warnings(e, &e->messages);
	return complain_all(rc, &e->messages);
}

int qd_edit_read_file(const char *file, struct qd_conf *conf, struct qd_conf_messages *messages, char **text,
		      size_t *len_bytes)
{
	*text = NULL;
	const int problem = qd_conf_read_file(file, text, len_bytes);
	if (problem != 0) {
		qd_ctl_complain("%s: %s", file, qd_conf_read_why(problem));
		return qd_ctl_exit_status(QD_ERR_IO);
	}
	return complain_all(qd_conf_proposed_take(file, text, len_bytes, conf, messages), messages);
}

uint32_t qd_edit_node(const struct qd_edit *e, const char *text)
{
	const uint32_t id = qd_conf_node_find(&e->conf, text);
	if (id == 0)
		qd_ctl_complain(
			"%s: there is no node \"%s\" in the configuration: quorumctl node list shows them",
			e->command, text);
	return id;
}

/* ------------------------------------------------ history */

int qd_edit_history(const char *socket, json_t **list)
{
	json_t *document = NULL;
	long http = 0;
	*list = NULL;
	if (qd_api_ask(socket, "/v1/config/history", NULL, &document, &http) != 0)
		return QD_CTL_UNREACHABLE;
	const int status = http == 200 ? 0 : complain_reply("config", document, http);
	if (status == 0)
		*list = json_incref(json_object_get(document, "history"));
	json_decref(document);
	return status;
}

/* "7", or "129.7". */
static bool read_name(const char *text, struct qd_tag *tag, bool *has_epoch)
{
	char *end = NULL;
	errno = 0;
	tag->version = strtoull(text, &end, 10);
	*has_epoch = *end == '.';
	if (errno != 0 || *text < '0' || *text > '9')
		return false;
	if (*end == '\0')
		return true;
	const char *rest = end + 1;
	tag->epoch = tag->version;
	tag->version = strtoull(rest, &end, 10);
	return errno == 0 && *has_epoch && *rest >= '0' && *rest <= '9' && *end == '\0';
}

const char *qd_edit_find(const json_t *list, const char *command, const char *text)
{
	struct qd_tag wanted = {0};
	bool has_epoch = false;
	if (!read_name(text, &wanted, &has_epoch)) {
		qd_ctl_complain("%s: expected a version as in quorumctl config history, found \"%s\"",
				command, text);
		return NULL;
	}
	for (size_t i = json_array_size(list); i > 0; i--) {
		const json_t *entry = json_array_get(list, i - 1);
		const struct qd_tag tag = tag_of(entry);
		if (tag.version == wanted.version && (!has_epoch || tag.epoch == wanted.epoch))
			return json_string_value(json_object_get(entry, "digest"));
	}
	qd_ctl_complain("%s: this node has no configuration of version %s any more: quorumctl config history "
			"shows what it has",
			command, text);
	return NULL;
}

/* ------------------------------------------------ comparing */

static void print_change(const char *key, const char *old, const char *fresh)
{
	(void)printf("  %s: %s", key, qd_ctl_colour(QD_CTL_RED));
	qd_print_text(stdout, old, strlen(old));
	(void)printf("%s -> %s", qd_ctl_colour(QD_CTL_PLAIN), qd_ctl_colour(QD_CTL_GREEN));
	qd_print_text(stdout, fresh, strlen(fresh));
	(void)printf("%s\n", qd_ctl_colour(QD_CTL_PLAIN));
}

static void print_nothing(void *context, const char *key, const char *old, const char *fresh)
{
	(void)context, (void)key, (void)old, (void)fresh;
}

void qd_edit_print_difference(void *context, const char *key, const char *old, const char *fresh)
{
	json_t *list = context;
	if (list != NULL)
		(void)json_array_append_new(list, json_pack("{s:s,s:s,s:s}", "key", key, "old", old, "new",
							    fresh)); /* one that is missing is seen */
	else
		print_change(key, old[0] != '\0' ? old : "none", fresh[0] != '\0' ? fresh : "none");
}

static uint32_t print_all(struct qd_edit *e, const char *text, size_t len_bytes, bool with_effects)
{
	const struct qd_conf_text body = {
		.name = "the new configuration", .text = text, .len_bytes = len_bytes};
	struct qd_table *groups = NULL;
	json_t *list = e->json ? json_array() : NULL;
	(void)complain_all(qd_conf_groups(&body, &e->fresh, &groups, &e->messages), &e->messages);
	const struct qd_conf_full old = {&e->conf, e->groups};
	const struct qd_conf_full fresh = {&e->fresh, groups};
	const uint32_t count = qd_cluster_conf_compare(
		&old, &fresh, e->quiet ? print_nothing : qd_edit_print_difference, list);
	const bool in_words = groups != NULL && count > 0 && !e->json && !e->quiet;
	if (in_words && with_effects)
		qd_effects_print(e, groups);
	else if (in_words)
		qd_apply_print_restarts(stdout, e->groups, groups);
	free(groups);
	if (e->json)
		(void)qd_document_print(list, true); /* a list that is missing has been said */
	return count;
}

uint32_t qd_edit_print(struct qd_edit *e, const char *text, size_t len_bytes)
{
	return print_all(e, text, len_bytes, false);
}

/* ------------------------------------------------ sending */

int qd_edit_ask_leader(const struct qd_edit *e, const char *path, const char *body, json_t **answer,
		       long *http)
{
	int rc = qd_api_ask(e->socket, path, body, answer, http);
	for (int tries = 0; rc == 0 && tries < STALE_TRIES; tries++) {
		const char *reply = json_string_value(json_object_get(*answer, "reply"));
		if (reply == NULL || strcmp(reply, "no-view") != 0)
			break;
		json_decref(*answer);
		*answer = NULL;
		(void)poll(NULL, 0, STALE_AGAIN_MS); /* a pause; a signal may end it early */
		rc = qd_api_ask(e->socket, path, body, answer, http);
	}
	return rc;
}

/* The request goes to the leader by itself: there is none, or there was none just then. */
void qd_edit_complain_no_view(const struct qd_edit *e)
{
	json_t *s = NULL;
	long http = 0;
	if (qd_api_ask(e->socket, "/v1/status", NULL, &s, &http) != 0)
		return;
	if (json_is_true(json_object_get(json_object_get(s, "quorum"), "quorate")))
		qd_ctl_complain("%s: the view is just changing: ask again", e->command);
	else
		qd_ctl_complain(
			"%s: there is no quorum, so nothing can be changed: quorumctl why says what is "
			"missing",
			e->command);
	json_decref(s);
}

/* The votes that who is there would have. */
static void complain_would_lose(const struct qd_edit *e)
{
	struct qd_votes votes;
	uint64_t members = 0;
	json_t *s = NULL;
	long http = 0;
	if (qd_api_ask(e->socket, "/v1/status", NULL, &s, &http) != 0)
		return;
	const json_t *list = json_object_get(json_object_get(s, "view"), "members");
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_int_t id = json_integer_value(json_array_get(list, i));
		members |= id >= 1 && id <= QD_NODES_MAX ? qd_set_of((uint32_t)id) : 0;
	}
	json_decref(s);
	qd_conf_votes(&e->fresh, &votes);
	const uint32_t nodes = qd_votes_sum(&votes, members, 0);
	const uint32_t total = qd_votes_total(&votes), need = qd_votes_need(&votes);
	qd_ctl_complain("%s: refused: with it, who is here would have %" PRIu32 " node vote%s of %" PRIu32
			" vote%s, and %" PRIu32 " %s needed%s; start more nodes first, or make smaller steps",
			e->command, nodes, nodes == 1 ? "" : "s", total, total == 1 ? "" : "s", need,
			need == 1 ? "is" : "are",
			qd_votes_tiebreaker(&votes) != 0 ? ", and its disk or witness cannot be had now"
							 : "");
}

int qd_edit_report(const struct qd_edit *e, const json_t *answer)
{
	const enum qd_result result = qd_result_find(qd_text_at(answer, "reply"));
	if (result == QD_RESULT_WOULD_LOSE) {
		complain_would_lose(e);
		return qd_result_codes(result)->exit_status;
	}
	if (!e->json && !e->quiet)
		(void)puts(QD_CHANGE_DONE);
	(void)fflush(stdout);
	qd_apply_print_later(stderr, &e->conf, &e->fresh);
	return 0;
}

static bool confirmed(const struct qd_edit *e)
{
	char line[16] = "";
	if (e->yes)
		return true;
	if (isatty(STDIN_FILENO) != 1) {
		qd_ctl_complain("%s: nothing is changed without --yes", e->command);
		return false;
	}
	(void)fputs("Apply? [y/N] ", stdout);
	(void)fflush(stdout); /* the answer tells whether it was seen */
	if (fgets(line, sizeof(line), stdin) != NULL && (line[0] == 'y' || line[0] == 'Y'))
		return true;
	qd_ctl_complain("%s: nothing is changed", e->command);
	return false;
}

int qd_edit_propose(struct qd_edit *e, const char *text, size_t len_bytes, bool *goes_on)
{
	*goes_on = false;
	if (print_all(e, text, len_bytes, true) == 0 && len_bytes == e->text.len_bytes &&
	    memcmp(text, e->text.text, len_bytes) == 0) {
		if (!e->json && !e->quiet)
			(void)puts(QD_APPLY_SAME);
		return 0;
	}
	(void)fflush(stdout); /* before a refusal, also in a pipe */
	*goes_on = confirmed(e);
	return *goes_on ? 0 : QD_CTL_USAGE;
}

/* Before anybody is asked; the order would be refused. */
static bool begins_maintenance(struct qd_edit *e, const char *text, size_t len_bytes)
{
	char why[QD_VERB_WHY_MAX];
	struct qd_table *fresh = NULL;
	(void)qd_conf_groups(&(struct qd_conf_text){"the new configuration", text, len_bytes}, &e->fresh,
			     &fresh, &e->messages); /* a mistake is said with the differences */
	const bool begins = fresh != NULL && qd_apply_begins_maintenance(e->groups, fresh, why);
	if (begins)
		qd_ctl_complain("%s: %s", e->command, why);
	free(fresh);
	return begins;
}

int qd_edit_apply(struct qd_edit *e, const char *text, size_t len_bytes)
{
	bool goes_on = false;
	int status = begins_maintenance(e, text, len_bytes) ? QD_CTL_DEGRADED
							    : qd_edit_propose(e, text, len_bytes, &goes_on);
	if (!goes_on)
		return status;
	json_t *body = json_pack("{s:s%,s:O}", "text", text, len_bytes, "from",
				 json_object_get(e->document, "digest"));
	status = qd_ctl_order_send(e, QD_VERB_CONFIG_APPLY, "", body);
	json_decref(body);
	return status;
}
