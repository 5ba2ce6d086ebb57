/* SPDX-License-Identifier: Apache-2.0 */
#include "order.h"

#include "api.h"
#include "ctl.h"
#include "document.h"
#include "os/print.h"
#include "order/job.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

enum { HTTP_NOT_FOUND = 404, HTTP_TOO_LARGE = 413 };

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

/* Between the installation of a package and the restart of quorumd, the quorum-api that runs may be one without routes for
 * orders. The upgrade needs them just then, so the same job is carried out from here. */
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
		status = ask(e, job.path, job.request, &document, &http);
		if (status == 0)
			qd_job_take(&job, document);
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
	if (body == NULL) {
		qd_ctl_complain("%s: expected UTF-8 text in every argument", e->command);
		return QD_CTL_USAGE;
	}
	const enum qd_result result = qd_verb_check(verb, name, body, why);
	if (result != QD_RESULT_DONE) {
		qd_ctl_complain("%s: %s", e->command, why);
		return qd_result_codes(result)->exit_status;
	}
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
	(void)fflush(stdout); /* main() looks whether it was written */
	for (size_t i = 0; json_is_string(json_array_get(reasons, i)); i++)
		qd_ctl_complain("%s: %s", e->command, json_string_value(json_array_get(reasons, i)));
	return qd_result_codes(result_of(answer))->exit_status;
}

static void print_answer(const struct qd_edit *e, const json_t *answer)
{
	json_t *differences = json_object_get(answer, "differences");
	const json_t *lines = json_object_get(answer, "lines");
	const bool changed = json_is_true(json_object_get(answer, "changed"));
	if (e->json) {
		if (changed || result_of(answer) == QD_RESULT_DONE)
			(void)qd_document_print(json_incref(differences),
						true); /* a missing one has been said */
		return;
	}
	for (size_t i = 0; !e->quiet && i < json_array_size(differences); i++) {
		const json_t *one = json_array_get(differences, i);
		qd_edit_print_difference(NULL, qd_text_at(one, "key"), qd_text_at(one, "old"),
					 qd_text_at(one, "new"));
	}
	if (changed && !e->quiet)
		(void)puts(QD_CHANGE_DONE);
	for (size_t i = 0; json_is_string(json_array_get(lines, i)); i++)
		qd_print(stdout, "%s", json_string_value(json_array_get(lines, i)));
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

/* As qd_edit_propose(), of the text that a dry run makes. */
static int propose(struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body, bool *goes_on)
{
	json_t *answer = NULL;
	(void)json_object_set_new(body, "dry_run", json_true()); /* looked at below */
	if (body != NULL && json_object_get(body, "dry_run") == NULL)
		return qd_ctl_exit_status(QD_ERR_NOMEM);
	int status = send_order(e, verb, name, body, &answer);
	(void)json_object_del(body, "dry_run"); /* it is there */
	if (status == 0)
		status = print_reasons(e, answer);
	const char *draft = qd_text_at(json_object_get(answer, "draft"), "text");
	const struct qd_conf_text text = {"the new configuration", draft, strlen(draft)};
	/* The agents of a new group are asked here, as those of a file are. */
	if (status == 0 && verb == QD_VERB_GROUP_ADD) {
		status = qd_edit_check_config(e, &text);
	} else if (status == 0 && qd_conf_parse_agreed(&text, &e->fresh, &e->messages) != 0) {
		qd_conf_messages_print(&e->messages, stderr);
		status = qd_ctl_exit_status(QD_ERR_CONFIG);
	}
	if (status == 0)
		status = qd_edit_propose(e, text.text, text.len_bytes, goes_on);
	json_decref(answer);
	return status;
}

int qd_ctl_order_send(const struct qd_edit *e, enum qd_verb verb, const char *name, json_t *body)
{
	json_t *answer = NULL;
	int status = send_order(e, verb, name, body, &answer);
	const enum qd_result result = result_of(answer);
	if (status == 0)
		status = result == QD_RESULT_DONE || result == QD_RESULT_WOULD_LOSE
				 ? qd_edit_report(e, answer)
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
		status = qd_ctl_order_send(e, verb, name, body);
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
