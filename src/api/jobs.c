/* SPDX-License-Identifier: Apache-2.0 */
#include "api/jobs.h"

#include "api/http/exchange.h"
#include "os/loop.h"

#include <stdlib.h>
#include <string.h>

enum { ACCURACY_US = 1, US_A_MS = 1000, TURN_AGAIN_MS = 10, TURN_TRIES = 1000 };

struct qd_jobs_entry {
	struct qd_jobs *jobs;
	struct qd_jobs_order order;
	char words[QD_AUDIT_ORDER_MAX];
	char reset_words[QD_AUDIT_ORDER_MAX]; /* a start forgets failures first, which nobody has typed */
	struct qd_job job;
	sd_event_source *timer; /* its next request, or its end, is due */
	bool edits;		/* it has the turn */
	uint32_t waits;
	struct qd_jobs_entry *next;
};

static void release(struct qd_jobs_entry *e)
{
	(void)sd_event_source_disable_unref(e->timer); /* returns NULL */
	qd_job_free(&e->job);
	free(e);
}

static void drop(struct qd_jobs_entry *e)
{
	struct qd_jobs_entry **at = &e->jobs->first;
	while (*at != e)
		at = &(*at)->next;
	*at = e->next;
	release(e);
}

static void arm(struct qd_jobs_entry *e, uint32_t delay_ms)
{
	(void)sd_event_source_set_time_relative(e->timer, (uint64_t)delay_ms *
								  US_A_MS); /* fails only without a clock */
	(void)sd_event_source_set_enabled(e->timer, SD_EVENT_ONESHOT);	    /* as above */
}

/* From reading the configuration to its change one job goes at a time: else all but one would be overtaken, again and again. One
 * that has waited long goes on, and hears from quorumd what is in the way. A whole text is not made anew, and keeps nobody waiting. */
static bool has_turn(struct qd_jobs_entry *e)
{
	if (e->job.stage != QD_JOB_DRAFT || e->edits || e->job.verb == QD_VERB_CONFIG_APPLY)
		return true;
	for (const struct qd_jobs_entry *other = e->jobs->first; other != NULL; other = other->next)
		if (other->edits && ++e->waits <= TURN_TRIES)
			return false;
	e->edits = true;
	return true;
}

/* `document` is taken over. */
static void take(struct qd_jobs_entry *e, json_t *document)
{
	qd_job_take(&e->job, document, qd_clock_now());
	json_decref(document);
	const enum qd_job_stage stage = e->job.stage;
	e->edits = e->edits && (stage == QD_JOB_DRAFT || stage == QD_JOB_RESET || stage == QD_JOB_CHANGE);
	arm(e, stage != QD_JOB_ENDED ? e->job.delay_ms : 0);
}

static void on_answer(const struct qd_exchange *x)
{
	take(x->inner.context, x->body != NULL ? json_loads(x->body, 0, NULL) : NULL);
}

/* What the audit log calls its next request; "": what that is by itself. */
static const char *describe(struct qd_jobs_entry *e)
{
	if (e->job.stage != QD_JOB_RESET || e->job.verb != QD_VERB_GROUP_START)
		return e->job.stage == QD_JOB_CHANGE ? e->words : "";
	(void)snprintf(e->reset_words, sizeof(e->reset_words), "%.*s (its reset)",
		       (int)(sizeof(e->words) - sizeof(" (its reset)")), e->words);
	return e->reset_words;
}

static void ask(struct qd_jobs_entry *e)
{
	const struct qd_job *j = &e->job;
	struct qd_exchange *x = qd_exchange_new(NULL, j->path, j->request != NULL ? "POST" : "GET");
	if (x != NULL && j->request != NULL)
		x->upload = json_dumps(j->request, JSON_COMPACT);
	if (x == NULL || (j->request != NULL && x->upload == NULL)) {
		free(x);
		take(e, NULL);
		return;
	}
	x->upload_len = x->upload != NULL ? strlen(x->upload) : 0;
	x->inner = (struct qd_exchange_inner){
		.ended = on_answer, .context = e, .author = &e->order.author, .words = describe(e)};
	e->jobs->ask(e->jobs->http, x);
}

static int on_due(sd_event_source *source, uint64_t usec, void *context)
{
	struct qd_jobs_entry *e = context;
	const struct qd_job *j = &e->job;
	(void)source;
	(void)usec;
	if (j->stage != QD_JOB_ENDED) {
		if (has_turn(e))
			ask(e);
		else
			arm(e, TURN_AGAIN_MS);
		return 0;
	}
	if (!j->is_on_record)
		e->jobs->record(e->jobs->http, &e->order.author, e->words,
				j->result == QD_RESULT_DONE ? NULL : qd_text_at(j->answer, "text"));
	e->order.ended(e->order.context, e->order.id, j);
	drop(e);
	return 0;
}

bool qd_jobs_start(struct qd_jobs *jobs, const struct qd_jobs_order *order)
{
	struct qd_jobs_entry *e = calloc(1, sizeof(*e));
	if (e == NULL || sd_event_add_time_relative(jobs->event, &e->timer, CLOCK_MONOTONIC, 0, ACCURACY_US,
						    on_due, e) < 0) {
		json_decref(order->body);
		free(e);
		return false;
	}
	e->jobs = jobs;
	e->order = *order;
	e->next = jobs->first;
	jobs->first = e;
	qd_verb_text(order->verb, order->name, order->body, e->words, sizeof(e->words));
	qd_job_begin(&e->job, order->verb, order->name, order->body);
	return true;
}

void qd_jobs_abandon(struct qd_jobs *jobs)
{
	while (jobs->first != NULL) {
		struct qd_jobs_entry *e = jobs->first;
		jobs->first = e->next;
		release(e);
	}
}
