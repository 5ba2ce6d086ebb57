/* SPDX-License-Identifier: Apache-2.0 */
#include "order.h"

#include "api.h"
#include "conf/groups.h"
#include "ctl.h"
#include "document.h"
#include "os/loop.h"
#include "os/print.h"
#include "effects.h"
#include "older.h"
#include "order/apply.h"
#include "order/job.h"
#include "property.h"

#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { HTTP_NOT_FOUND = 404, HTTP_TOO_LARGE = 413 };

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

/* Appends to the JSON list `context`, or prints a line if that is NULL. */
static void print_difference(void *context, const char *key, const char *old, const char *fresh)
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
	if (qd_conf_groups(&body, &e->fresh, &groups, &e->messages) != 0)
		qd_conf_messages_print(&e->messages, stderr);
	const struct qd_conf_full old = {&e->conf, e->groups};
	const struct qd_conf_full fresh = {&e->fresh, groups};
	const uint32_t count =
		qd_cluster_conf_compare(&old, &fresh, e->quiet ? print_nothing : print_difference, list);
	const bool in_words = groups != NULL && count > 0 && !e->json && !e->quiet;
	if (in_words && with_effects)
		qd_effects_print(e, groups);
	else if (in_words)
		qd_apply_print_restarts(stdout, e->groups, groups);
	free(e->changed);
	e->changed = groups;
	if (e->json)
		(void)qd_document_print(list, true); /* a list that is missing has been said */
	return count;
}

uint32_t qd_ctl_order_diff(struct qd_edit *e, const char *text, size_t len_bytes)
{
	return print_all(e, text, len_bytes, false);
}

/* ------------------------------------------------ confirming and reporting */

static void print_lines(FILE *to, const json_t *lines)
{
	for (size_t i = 0; json_is_string(json_array_get(lines, i)); i++)
		qd_print(to, "%s", json_string_value(json_array_get(lines, i)));
	(void)fflush(to); /* main() checks for write errors */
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
	qd_ctl_complain("%s: refused: after this change, the members would have %" PRIu32
			" node vote%s of %" PRIu32 " vote%s, and %" PRIu32
			" %s needed%s; start more nodes first, or change less at a time",
			e->command, nodes, nodes == 1 ? "" : "s", total, total == 1 ? "" : "s", need,
			need == 1 ? "is" : "are",
			qd_votes_tiebreaker(&votes) != 0 ? ", and the tiebreaker is not available now" : "");
}

/* Of a change that is done, or that would lose the quorum. The exit status. */
static int report(const struct qd_edit *e, const json_t *answer)
{
	const enum qd_result result = qd_result_find(qd_text_at(answer, "reply"));
	if (result == QD_RESULT_WOULD_LOSE) {
		complain_would_lose(e);
		return qd_result_codes(result)->exit_status;
	}
	if (!e->json && !e->quiet)
		(void)puts(QD_CHANGE_DONE);
	(void)fflush(stdout);
	print_lines(stderr, json_object_get(answer, "lines"));
	qd_apply_print_later(stderr, &e->conf, &e->fresh);
	return 0;
}

bool qd_ctl_confirmed(const struct qd_edit *e)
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

/* Shows the differences and the effects of a text, which e->fresh is parsed from, and asks. The exit status, unless it
 * *goes_on. */
static int propose_text(struct qd_edit *e, const char *text, size_t len_bytes, bool *goes_on)
{
	*goes_on = false;
	if (print_all(e, text, len_bytes, true) == 0 && len_bytes == e->text.len_bytes &&
	    memcmp(text, e->text.text, len_bytes) == 0) {
		if (!e->json && !e->quiet)
			(void)puts(QD_APPLY_SAME);
		return 0;
	}
	(void)fflush(stdout); /* before a refusal, also in a pipe */
	*goes_on = qd_ctl_confirmed(e);
	return *goes_on ? 0 : QD_CTL_USAGE;
}

/* ------------------------------------------------ sending */

/* `body` NULL: GET. The exit status. */
static int ask(const struct qd_edit *e, const char *path, const json_t *body, json_t **answer, long *http)
{
	char *text = body != NULL ? json_dumps(body, JSON_COMPACT) : NULL;
	*answer = NULL;
	if (body != NULL && text == NULL)
		return qd_ctl_exit_status(QD_ERR_NOMEM);
	const int rc = qd_api_ask_verbatim(e->socket, path, text, answer, http);
	free(text);
	return rc != 0 ? QD_CTL_UNREACHABLE : 0;
}

/* Runs a job here, and not in quorum-api: for a verb that has no route, so that its progress is seen. And between the
 * installation of a package and the restart of quorumd, when the quorum-api that runs may be one without routes for orders.
 * That quorumd does not validate a change against what runs either. */
static int carry_out(const struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body,
		     json_t **answer)
{
	struct qd_job job;
	int status = 0;
	qd_job_begin(&job, verb, name, json_incref(body));
	while (status == 0 && job.stage != QD_JOB_ENDED) {
		json_t *document = NULL;
		long http = 0;
		(void)poll(NULL, 0, (int)job.delay_ms); /* a pause; a signal may end it early */
		if (job.stage == QD_JOB_CHANGE)
			status =
				qd_older_validate(e->socket, job.draft,
						  (uint32_t)qd_prop_number(job.request, "is_off"), &document);
		if (status == 0 && document == NULL)
			status = ask(e, job.path, job.request, &document, &http);
		const bool watches = job.stage == QD_JOB_WATCH;
		qd_older_add_codes(watches ? json_object_get(document, "groups") : NULL);
		if (status == 0)
			qd_job_take(&job, document, qd_clock_now());
		if (status == 0 && watches)
			print_lines(stderr, job.watch.news);
		if (job.stage == QD_JOB_SURVEY && !e->json) { /* an instance of a farm is done */
			print_lines(stdout, job.lines);
			(void)json_array_clear(job.lines); /* it is a list */
		}
		json_decref(document);
	}
	*answer = json_incref(job.answer);
	qd_job_free(&job);
	return status == 0 && *answer == NULL ? qd_ctl_exit_status(QD_ERR_NOMEM) : status;
}

/* 0 and the answer of a job, or the exit status after a message. The caller calls json_decref() in any case. */
static int send_order(const struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body,
		      json_t **answer)
{
	char why[QD_VERB_WHY_MAX];
	char path[QD_VERB_PATH_MAX];
	long http = 0;
	*answer = NULL;
	if (body == NULL)
		return QD_CTL_MISUSE("%s: expected UTF-8 text in every argument", e->command);
	const enum qd_result result = qd_verb_check(verb, name, body, why);
	if (result != QD_RESULT_DONE) {
		qd_ctl_complain("%s: %s", e->command, why);
		return qd_result_codes(result)->exit_status;
	}
	if (qd_verb_route(verb) == NULL)
		return carry_out(e, verb, name, body, answer);
	qd_verb_path(verb, name, path);
	const int status = ask(e, path, body, answer, &http);
	if (status != 0 || json_object_get(*answer, "reply") != NULL)
		return status;
	/* For a route that it has not, it takes 512 bytes at most. */
	if (http != HTTP_NOT_FOUND && http != HTTP_TOO_LARGE)
		return qd_api_complain(*answer, http);
	json_decref(*answer);
	return carry_out(e, verb, name, body, answer);
}

static enum qd_result result_of(const json_t *answer)
{
	return qd_result_find(qd_text_at(answer, "reply"));
}

/* The exit status. */
static int print_reasons(const struct qd_edit *e, const json_t *answer)
{
	const json_t *reasons = json_object_get(answer, "reasons");
	(void)fflush(stdout); /* main() checks for write errors */
	for (size_t i = 0; json_is_string(json_array_get(reasons, i)); i++)
		qd_ctl_complain("%s: %s", e->command, json_string_value(json_array_get(reasons, i)));
	return qd_result_codes(result_of(answer))->exit_status;
}

static void print_answer(const struct qd_edit *e, const json_t *answer)
{
	json_t *differences = json_object_get(answer, "differences");
	const json_t *lines = json_object_get(answer, "lines");
	const bool changed = qd_prop_true(answer, "changed");
	if (e->json) {
		if (changed || result_of(answer) == QD_RESULT_DONE)
			(void)qd_document_print(json_incref(differences),
						true); /* a missing one has been said */
		return;
	}
	for (size_t i = 0; !e->quiet && i < json_array_size(differences); i++) {
		const json_t *one = json_array_get(differences, i);
		print_difference(NULL, qd_text_at(one, "key"), qd_text_at(one, "old"),
				 qd_text_at(one, "new"));
	}
	if (changed && !e->quiet)
		(void)puts(QD_CHANGE_DONE);
	print_lines(stdout, lines);
}

int qd_ctl_order(const struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body)
{
	json_t *answer = NULL;
	int status = send_order(e, verb, name, body, &answer);
	if (status == 0) {
		print_answer(e, answer);
		status = print_reasons(e, answer);
	}
	json_decref(answer);
	json_decref(body);
	return status;
}

int qd_ctl_order_steer(const struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body)
{
	json_t *answer = NULL;
	int status = send_order(e, verb, name, body, &answer);
	if (status == 0 && !e->json)
		print_lines(stdout, json_object_get(answer, "lines"));
	if (status == 0)
		status = print_reasons(e, answer);
	json_decref(answer);
	json_decref(body);
	return status;
}

/* As propose_text(), of the text that a dry run makes. */
static int propose(struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body, bool *goes_on)
{
	json_t *answer = NULL;
	(void)json_object_set_new(body, "dry_run", json_true()); /* checked below */
	if (body != NULL && json_object_get(body, "dry_run") == NULL)
		return qd_ctl_exit_status(QD_ERR_NOMEM);
	int status = send_order(e, verb, name, body, &answer);
	(void)json_object_del(body, "dry_run"); /* it is there */
	if (status == 0)
		status = print_reasons(e, answer);
	const char *draft = qd_text_at(json_object_get(answer, "draft"), "text");
	const struct qd_conf_text text = {"the new configuration", draft, strlen(draft)};
	/* The agents of a new group or resource are asked here, as those of a file are. */
	if (status == 0 &&
	    (verb == QD_VERB_GROUP_ADD || verb == QD_VERB_RESOURCE_ADD || verb == QD_VERB_RESOURCE_SET)) {
		status = qd_edit_check_config(e, &text);
	} else if (status == 0 && qd_conf_parse_agreed(&text, &e->fresh, &e->messages) != 0) {
		qd_conf_messages_print(&e->messages, stderr);
		status = qd_ctl_exit_status(QD_ERR_CONFIG);
	}
	if (status == 0)
		status = propose_text(e, text.text, text.len_bytes, goes_on);
	json_decref(answer);
	return status;
}

/* Of an order that has been confirmed; e->fresh is its result. `body` is borrowed. */
static int send_confirmed(const struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body)
{
	json_t *answer = NULL;
	int status = send_order(e, verb, name, body, &answer);
	const enum qd_result result = result_of(answer);
	if (status == 0)
		status = result == QD_RESULT_DONE || result == QD_RESULT_WOULD_LOSE
				 ? report(e, answer)
				 : print_reasons(e, answer);
	json_decref(answer);
	return status;
}

int qd_ctl_order_confirmed(struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body)
{
	bool goes_on = false;
	int status = e->document == NULL ? qd_edit_open(e, NULL) : 0;
	if (status == 0 && body != NULL &&
	    json_object_set(body, "from", json_object_get(e->document, "digest")) != 0)
		status = qd_ctl_exit_status(QD_ERR_NOMEM);
	if (status == 0)
		status = propose(e, verb, name, body, &goes_on);
	if (goes_on)
		status = send_confirmed(e, verb, name, body);
	json_decref(body);
	return status;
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

int qd_ctl_order_apply(struct qd_edit *e, const char *text, size_t len_bytes)
{
	bool goes_on = false;
	int status = begins_maintenance(e, text, len_bytes) ? QD_CTL_DEGRADED
							    : propose_text(e, text, len_bytes, &goes_on);
	if (!goes_on)
		return status;
	json_t *body = json_pack("{s:s%,s:O}", "text", text, len_bytes, "from",
				 json_object_get(e->document, "digest"));
	status = send_confirmed(e, QD_VERB_CONFIG_APPLY, "", body);
	json_decref(body);
	return status;
}

int qd_ctl_order_keep_state(struct qd_edit *e, char **text, size_t *len_bytes)
{
	struct qd_draft *d = calloc(1, sizeof(*d));
	json_t *body = json_pack("{s:s%,s:b}", "text", *text, *len_bytes, "keep_state", true);
	int status = d != NULL && body != NULL ? 0 : QD_CTL_FAIL(QD_ERR_NOMEM, "out of memory");
	if (d != NULL && body != NULL) {
		d->verb = QD_VERB_CONFIG_APPLY;
		d->name = "";
		d->body = body;
		if (qd_draft_make(d, e->text.text, e->text.len_bytes)) {
			free(*text);
			*text = strdup(d->changed ? d->splice.text : e->text.text);
			*len_bytes = *text != NULL ? strlen(*text) : 0;
			e->fresh = d->changed ? d->fresh : d->conf;
			status = *text != NULL ? 0 : QD_CTL_FAIL(QD_ERR_NOMEM, "out of memory");
		} else {
			qd_ctl_complain("%s: %s", e->command, d->why);
			status = qd_result_codes(d->result)->exit_status;
		}
	}
	qd_draft_free(d);
	json_decref(body);
	return status;
}

json_t *qd_ctl_split(const char *text)
{
	json_t *list = json_array();
	for (const char *at = text; at != NULL; at = strchr(at, ',') != NULL ? strchr(at, ',') + 1 : NULL) {
		if (json_array_append_new(list, json_stringn(at, strcspn(at, ","))) != 0) {
			json_decref(list);
			return NULL;
		}
	}
	return list;
}
