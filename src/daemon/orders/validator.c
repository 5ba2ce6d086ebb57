/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/orders/validator.h"

#include "base/assert.h"
#include "conf/cluster_conf.h"
#include "conf/check/endpoints.h"
#include "conf/groups.h"
#include "conf/check/permissions.h"
#include "os/program.h"
#include "os/posix/thread.h"
#include "os/watchdog.h"
#include "quorumd/errors.h"
#include "daemon/peers/shell_config.h"

#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <time.h>
#include <unistd.h>

enum {
	STACK_BYTES = 1024 * 1024, /* it touches a tenth of that */
	CLOSE_LIMIT_S = 1,
};

/* Whose turn a place is. The loop writes to it when it is FREE, the thread when it is GIVEN. */
enum state { FREE = 0, GIVEN, DONE };

struct place {
	_Atomic int state;
	bool given_up; /* the loop was told that it took too long */
	struct qd_mono until;
	uint32_t node_id;
	struct qd_endpoints_known known;
	char name[QD_CONF_FILE_MAX];
	char *text; /* QD_CLUSTER_CONF_BYTES_MAX */
	size_t len_bytes;
	struct qd_validation validation;
	struct qd_validation late; /* what is said while the thread still works on `validation` */
};

struct qd_validator {
	const char *file;
	int wake;
	int done;
	bool running;
	_Atomic bool stop;
	pthread_t thread;
	struct qd_endpoints_known known; /* the loop's */
	struct place place[QD_VALIDATOR_COUNT];
};

static void refuse(struct qd_validation *j, int status, const char *why)
{
	j->status = status;
	j->messages.count = 1;
	(void)snprintf(j->messages.text[0], sizeof(j->messages.text[0]), "%s", why);
}

/* ------------------------------------------------ the thread's side */

/* A start waits for a required watchdog; a node that runs could only go on without it. */
static void check_watchdog(struct qd_validation *r)
{
	char why[QD_WATCHDOG_WHY_MAX];
	const struct qd_conf *conf = &r->conf;
	if (conf->watchdog != QD_CONF_WATCHDOG_REQUIRED ||
	    qd_watchdog_fits(conf->watchdog_device, &conf->times))
		return;
	qd_watchdog_explain(ERANGE, conf->watchdog_device, &conf->times, why);
	refuse(r, -QD_ERR_CONFIG, why);
}

/* Of a body that does not go with this machine. NULL: it cannot be read at all. */
static struct qd_table *groups_alone(const struct qd_conf_text *body)
{
	struct qd_table *groups = NULL;
	struct qd_validation *r = calloc(1, sizeof *r);
	if (r != NULL && qd_conf_parse_cluster(body, &r->conf, &r->messages) == 0)
		(void)qd_conf_groups(body, &r->conf, &groups, &r->messages); /* `groups` tells */
	free(r);
	return groups;
}

static void validate(struct qd_validator *j, enum qd_validator_slot which)
{
	struct place *p = &j->place[which];
	struct qd_validation *r = &p->validation;
	const struct qd_conf_text body = {.name = p->name, .text = p->text, .len_bytes = p->len_bytes};
	free(r->groups);
	r->groups = NULL;
	if (which == QD_VALIDATOR_RELOAD)
		r->status = qd_shell_config_load(j->file, &r->conf, &r->messages);
	else if (which == QD_VALIDATOR_STORED)
		r->status = qd_conf_load_agreed(j->file, &body, p->node_id, &r->conf, &r->messages);
	else
		r->status = qd_conf_load_known(j->file, &body, p->node_id, &r->conf, &r->messages);
	if (r->status == 0 && which != QD_VALIDATOR_RELOAD)
		r->status = qd_conf_check_permissions(j->file, &r->conf, &r->messages);
	if (r->status == 0 && which != QD_VALIDATOR_STORED)
		check_watchdog(r);
	if (r->status == 0 && (which == QD_VALIDATOR_CHANGE || which == QD_VALIDATOR_PRECHECK))
		r->status = qd_endpoints_check(p->name, &r->conf, &p->known, &r->messages);
	if (r->status == 0 && which != QD_VALIDATOR_RELOAD)
		r->status = qd_conf_groups(&body, &r->conf, &r->groups, &r->messages);
	else if (which == QD_VALIDATOR_STORED)
		r->groups = groups_alone(&body);
	if (r->status != 0 && r->messages.count == 0)
		refuse(r, r->status, "no memory to read a configuration");
}

static void *run(void *context)
{
	struct qd_validator *j = context;
	const uint64_t one = 1;
	uint64_t count = 0;
	qd_program_lower_thread();
	while (!atomic_load(&j->stop)) {
		for (enum qd_validator_slot i = 0; i < QD_VALIDATOR_COUNT; i++) {
			if (atomic_load(&j->place[i].state) != GIVEN)
				continue;
			validate(j, i);
			atomic_store(&j->place[i].state, DONE);
			(void)!write(j->done, &one, sizeof(one)); /* a small counter: never full */
		}
		(void)!read(j->wake, &count,
			    sizeof(count)); /* waits; whatever woke it, the places say what is due */
	}
	return NULL;
}

/* ------------------------------------------------ the loop's side */

int qd_validator_open(const char *file, struct qd_validator **out)
{
	struct qd_validator *j = calloc(1, sizeof(*j));
	*out = j;
	if (j == NULL)
		return -QD_ERR_NOMEM;
	j->file = file;
	j->wake = eventfd(0, EFD_CLOEXEC);
	j->done = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	bool good = j->wake >= 0 && j->done >= 0;
	for (uint32_t i = 0; i < QD_VALIDATOR_COUNT; i++) {
		j->place[i].text = malloc(QD_CLUSTER_CONF_BYTES_MAX);
		good = good && j->place[i].text != NULL;
	}
	j->running = good && qd_thread_start(&j->thread, "qd-validate", STACK_BYTES, run, j) == 0;
	return j->running ? 0 : -QD_ERR_NOMEM;
}

static void wake_thread(struct qd_validator *j)
{
	const uint64_t one = 1;
	const ssize_t n = write(j->wake, &one, sizeof(one));
	qd_assert(n == (ssize_t)sizeof(one)); /* a small counter: never full */
}

/* False: it is at work, and its memory stays. */
static bool end_thread(struct qd_validator *j)
{
	struct timespec until = {0};
	if (!j->running)
		return true;
	atomic_store(&j->stop, true);
	wake_thread(j);
	(void)clock_gettime(CLOCK_MONOTONIC, &until); /* cannot fail for this clock */
	until.tv_sec += CLOSE_LIMIT_S;
	if (pthread_clockjoin_np(j->thread, NULL, CLOCK_MONOTONIC, &until) == 0)
		return true;
	(void)pthread_detach(j->thread); /* it is ours, and was not joined */
	return false;
}

void qd_validator_close(struct qd_validator *j)
{
	if (j == NULL || !end_thread(j))
		return;
	for (uint32_t i = 0; i < QD_VALIDATOR_COUNT; i++) {
		explicit_bzero(&j->place[i].validation.conf.chap, sizeof(j->place[i].validation.conf.chap));
		free(j->place[i].text);
		free(j->place[i].validation.groups);
	}
	if (j->wake >= 0)
		(void)close(j->wake); /* an eventfd loses nothing */
	if (j->done >= 0)
		(void)close(j->done);
	free(j);
}

int qd_validator_fd(const struct qd_validator *j)
{
	return j->done;
}

void qd_validator_drain(struct qd_validator *j)
{
	uint64_t count = 0;
	(void)!read(j->done, &count, sizeof(count)); /* nothing there: the places say what is done */
}

void qd_validator_set_endpoints(struct qd_validator *j, const struct qd_conf *running,
				const struct qd_conf *agreed)
{
	j->known = (struct qd_endpoints_known){.bound = qd_endpoints_of(running),
					       .agreed = qd_endpoints_of(agreed)};
}

bool qd_validator_is_free(const struct qd_validator *j, enum qd_validator_slot place)
{
	return atomic_load(&j->place[place].state) == FREE;
}

bool qd_validator_ask(struct qd_validator *j, enum qd_validator_slot place, const struct qd_conf_text *body,
		      uint32_t node_id, struct qd_mono now)
{
	struct place *p = &j->place[place];
	qd_assert((body == NULL) == (place == QD_VALIDATOR_RELOAD));
	if (atomic_load(&p->state) != FREE)
		return false;
	p->given_up = false;
	p->until = qd_mono_add(now, qd_span_ms(QD_VALIDATOR_MS));
	p->node_id = node_id;
	p->known = j->known;
	p->len_bytes = 0;
	(void)snprintf(p->name, sizeof(p->name), "%s", body != NULL ? body->name : j->file);
	if (body != NULL) {
		qd_assert(body->len_bytes <= QD_CLUSTER_CONF_BYTES_MAX);
		memcpy(p->text, body->text, body->len_bytes);
		p->len_bytes = body->len_bytes;
	}
	atomic_store(&p->state, GIVEN);
	wake_thread(j);
	return true;
}

struct qd_validation *qd_validator_done(struct qd_validator *j, enum qd_validator_slot place,
					struct qd_mono now)
{
	struct place *p = &j->place[place];
	const int state = atomic_load(&p->state);
	if (state == DONE) {
		atomic_store(&p->state, FREE);
		return p->given_up ? NULL : &p->validation;
	}
	if (state == FREE || p->given_up || qd_mono_before(now, p->until))
		return NULL;
	p->given_up = true;
	refuse(&p->late, -QD_ERR_TIMEOUT,
	       "the configuration takes too long to read, and is refused; is it longer, or more deeply "
	       "nested, than it "
	       "needs to be?");
	return &p->late;
}

struct qd_mono qd_validator_deadline(const struct qd_validator *j)
{
	struct qd_mono at = QD_NEVER;
	for (uint32_t i = 0; i < QD_VALIDATOR_COUNT; i++) {
		const struct place *p = &j->place[i];
		if (atomic_load(&p->state) == GIVEN && !p->given_up)
			at = qd_mono_min(at, p->until);
	}
	return at;
}
