/* SPDX-License-Identifier: Apache-2.0 */
#include "store/state_store.h"

#include "base/assert.h"
#include "os/loop.h"
#include "os/posix/thread.h"
#include "quorumd/errors.h"
#include "store/state_slots.h"

#include <errno.h>
#include <linux/capability.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum {
	STACK_BYTES = 256 * 1024,
	STACK_TOUCHED_BYTES =
		64 * 1024, /* more than the deepest call needs; touched before memory is locked */
	CLOSE_LIMIT_S = 2,
};

/* Whose the job is. Each side writes it, and what comes with it, only while it is its own; the eventfds wake the other. */
enum job_state {
	JOB_NONE = 0, /* the loop's: nothing to do */
	JOB_GIVEN,    /* the thread's */
	JOB_DONE,     /* the loop's: the result waits */
};

struct qd_state_store {
	struct qd_state_slots slots;
	struct qd_configs configs;
	uint8_t checked_digest[QD_DIGEST_BYTES]; /* the last one that was seen to be there and right */
	bool has_checked;
	pthread_t thread;
	bool running;
	int wake; /* eventfd: the loop has something */
	int done; /* eventfd: the thread has */
	atomic_bool stop;
	atomic_int state; /* of `job` */
	struct {
		uint64_t turn;
		struct qd_state kept;
		const char *body;
		size_t body_bytes;
		bool ok;
		char why[QD_STATE_WHY_MAX];
	} job;
	char later[QD_STATE_WHY_MAX]; /* a trouble behind the last job's answer; the thread's */
	atomic_int config_job_state;  /* of the two below */
	struct qd_config_job config_job;
	struct qd_config_result result;
	atomic_int probe_state;
	struct qd_store_probe probe;
};

/* ------------------------------------------------ the thread */

/* The configuration that the header names is in the store, durable and right. */
static int store_config(struct qd_state_store *s)
{
	const uint8_t *wanted = s->job.kept.header.digest;
	uint8_t digest[QD_DIGEST_BYTES];
	int rc = 0;
	if (s->job.body == NULL && s->has_checked && memcmp(s->checked_digest, wanted, sizeof digest) == 0)
		return 0;
	if (s->job.body == NULL)
		rc = qd_configs_check(&s->configs, wanted, s->job.why);
	else {
		qd_config_digest(s->job.body, s->job.body_bytes, digest);
		if (memcmp(digest, wanted, sizeof digest) != 0) {
			(void)snprintf(s->job.why, sizeof s->job.why,
				       "the configuration that came is not the one that was announced");
			return -QD_ERR_PROTOCOL;
		}
		rc = qd_configs_write_reserved(&s->configs, s->slots.dir, s->job.body, s->job.body_bytes,
					       s->job.why);
	}
	if (rc == 0) {
		memcpy(s->checked_digest, wanted, sizeof s->checked_digest);
		s->has_checked = true;
	}
	return rc;
}

static void wake_loop(struct qd_state_store *s)
{
	const uint64_t one = 1;
	ssize_t n = write(s->done, &one, sizeof one);
	qd_assert(n == (ssize_t)sizeof one); /* a counter of 1: never full */
}

/* What may come after the answer: nothing that the core counts on. */
static void tidy_up(struct qd_state_store *s, const struct qd_state *stored)
{
	struct qd_config_entry entry = {.tag = stored->header.tag, .unix_s = qd_clock_unix_ms() / 1000};
	memcpy(entry.digest, stored->header.digest, sizeof entry.digest);
	s->later[0] = '\0';
	if (qd_configs_note(&s->configs, &entry, s->later) == 0 && atomic_load(&s->state) != JOB_GIVEN)
		(void)qd_state_slots_mirror(&s->slots,
					    s->later); /* `later` says it; the next job goes there first */
}

static void work(struct qd_state_store *s)
{
	const struct qd_state stored = s->job.kept;
	s->job.why[0] = '\0';
	int rc = store_config(s);
	if (rc == 0)
		rc = qd_state_slots_write(&s->slots, &stored, s->job.why);
	s->job.ok = rc == 0;
	if (rc == 0)
		memcpy(s->job.why, s->later, sizeof s->job.why);
	atomic_store(&s->state, JOB_DONE);
	wake_loop(s);
	if (rc == 0)
		tidy_up(s, &stored);
}

static void work_on_config(struct qd_state_store *s)
{
	const struct qd_config_job *job = &s->config_job;
	struct qd_config_result *r = &s->result;
	r->turn = job->turn;
	r->status = 0;
	r->why[0] = '\0';
	memcpy(r->digest, job->digest, sizeof r->digest);
	switch (job->kind) {
	case QD_CONFIG_JOB_PUT:
		r->status = qd_configs_write(&s->configs, job->text, job->text_bytes, r->digest, r->why);
		if (r->status == 0)
			r->status = qd_state_slots_try(&s->slots, r->why);
		break;
	case QD_CONFIG_JOB_GET:
		r->status = qd_configs_read(&s->configs, job->digest, job->to, job->cap_bytes, &r->body_bytes,
					    r->why);
		break;
	case QD_CONFIG_JOB_HISTORY:
		r->count = s->configs.count;
		memcpy(r->history, s->configs.history, sizeof r->history);
		break;
	case QD_CONFIG_JOB_NONE:
	case QD_CONFIG_JOB_COUNT:
		QD_UNREACHABLE("job for the store of configurations");
	}
	atomic_store(&s->config_job_state, JOB_DONE);
	wake_loop(s);
}

/* As main.c does it for its own thread: of root's capabilities only the one for a state directory that is another user's. */
static void drop_privileges(void)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct have[2] = {{0}};
	if (syscall(SYS_capget, &header, have) != 0)
		return; /* whoever forbids this call has taken them away already */
	have[0].permitted &= 1u << CAP_DAC_OVERRIDE;
	have[0].effective &= 1u << CAP_DAC_OVERRIDE;
	have[0].inheritable = 0;
	have[1] = (struct __user_cap_data_struct){0};
	(void)syscall(SYS_capset, &header, have); /* less of what one has is never refused */
	(void)prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
}

static void touch_stack(void)
{
	volatile char stack[STACK_TOUCHED_BYTES];
	for (size_t i = 0; i < sizeof stack; i += 4096)
		stack[i] = 1;
}

static void *run(void *context)
{
	struct qd_state_store *s = context;
	touch_stack();
	drop_privileges();
	while (!atomic_load(&s->stop)) {
		uint64_t count = 0;
		ssize_t n = read(s->wake, &count, sizeof count);
		if (n < 0 && errno != EINTR)
			break;
		if (atomic_load(&s->state) == JOB_GIVEN)
			work(s);
		if (atomic_load(&s->config_job_state) == JOB_GIVEN)
			work_on_config(s);
		if (atomic_load(&s->probe_state) == JOB_GIVEN) {
			qd_store_probe_run(&s->probe, &s->slots, &s->configs);
			atomic_store(&s->probe_state, JOB_DONE);
			wake_loop(s);
		}
	}
	return NULL;
}

static int start_thread(struct qd_state_store *s, char *why)
{
	const int rc = qd_thread_start(&s->thread, "qd-store", STACK_BYTES, run, s);
	s->running = rc == 0;
	if (rc == 0)
		return 0;
	(void)snprintf(why, QD_STATE_WHY_MAX, "no thread for the state store: %s", strerrordesc_np(rc));
	return -QD_ERR_NOMEM;
}

/* ------------------------------------------------ opening */

static struct qd_state_origin self_of(const struct qd_state_options *o)
{
	struct qd_state_origin self = {.node_id = o->node_id};
	memcpy(self.machine, o->machine_id, sizeof self.machine);
	memcpy(self.cluster, o->cluster_id, sizeof self.cluster);
	return self;
}

static int refuse(char *why, const char *dir, const char *what)
{
	(void)snprintf(why, QD_STATE_WHY_MAX,
		       "%s: kept.0 and kept.1 belong to %s. If this directory was copied here, give this "
		       "node its own state_dir; if that was changed on purpose, remove these two files: this "
		       "node then has no vote until the others have admitted it",
		       dir, what);
	return -QD_ERR_REFUSED;
}

/* Both slots, not only the newest: a mixture is no store of this node either. */
static int validate_node(const struct qd_state_slots *s, char *why)
{
	for (uint32_t i = 0; i < QD_STATE_SLOTS; i++) {
		const struct qd_state_origin *was = &s->file[i].slot.origin;
		const struct qd_state_origin *is = &s->file[i].origin;
		if (s->file[i].verdict != QD_STATE_OK || qd_state_origin_same_node(was, is))
			continue;
		if (memcmp(was->machine, is->machine, sizeof is->machine) != 0)
			return refuse(why, s->dir, "another machine");
		if (memcmp(was->cluster, is->cluster, sizeof is->cluster) != 0)
			return refuse(why, s->dir, "another cluster than that of the key file");
		char what[64];
		(void)snprintf(what, sizeof what, "node %u, and this one is node %u", was->node_id,
			       is->node_id);
		return refuse(why, s->dir, what);
	}
	return 0;
}

/* What the slots prove. */
static enum qd_state_found validate_place(const struct qd_state_slots *s)
{
	bool empty = true;
	bool copied = false;
	for (uint32_t i = 0; i < QD_STATE_SLOTS; i++) {
		empty = empty && s->file[i].verdict == QD_STATE_EMPTY;
		/* An empty one beside one that is not was made by somebody else: ours are never empty together but at
		 * the very first start, before there is a vote. */
		copied = copied || s->file[i].verdict == QD_STATE_EMPTY ||
			 (s->file[i].verdict == QD_STATE_OK &&
			  !qd_state_origin_same_place(&s->file[i].slot.origin, &s->file[i].origin));
	}
	if (s->newest == QD_STATE_SLOTS)
		return empty ? QD_STATE_FOUND_NEW : QD_STATE_FOUND_LOST;
	return copied ? QD_STATE_FOUND_COPIED : QD_STATE_FOUND_OWN;
}

static void explain_found(enum qd_state_found found, const char *dir, char *why)
{
	const char *what = "";
	why[0] = '\0';
	switch (found) {
	case QD_STATE_FOUND_OWN:
		return;
	case QD_STATE_FOUND_NEW:
		what = "is new";
		break;
	case QD_STATE_FOUND_COPIED:
		what = "was copied, or restored from a copy, and may lack what this node promised since";
		break;
	case QD_STATE_FOUND_LOST:
		what = "is damaged: neither kept.0 nor kept.1 can be read";
		break;
	case QD_STATE_FOUND_COUNT:
		QD_UNREACHABLE("what was found in the store");
	}
	(void)snprintf(why, QD_STATE_WHY_MAX,
		       "%s: the state store %s: no vote until members that have quorum without this node "
		       "have admitted it",
		       dir, what);
}

/* What the core begins with, and its configuration in the store. */
static int first_state(struct qd_state_store *s, const struct qd_state_options *o, enum qd_state_found found,
		       struct qd_state *stored, char *why)
{
	const bool made = found == QD_STATE_FOUND_NEW || found == QD_STATE_FOUND_LOST;
	memset(stored, 0, sizeof(*stored));
	if (!made)
		*stored = s->slots.last;
	stored->has_vote = stored->has_vote && found == QD_STATE_FOUND_OWN;
	if (qd_state_untouched(stored)) {
		const uint64_t epoch =
			stored->header.tag.epoch; /* what `cluster create` found on a used disk */
		stored->header = *o->first;
		stored->header.tag.epoch = epoch;
		return qd_configs_write(&s->configs, o->first_config, o->first_config_bytes,
					stored->header.digest, why);
	}
	return qd_configs_check(&s->configs, stored->header.digest, why);
}

static int write_both(struct qd_state_store *s, const struct qd_state *stored, char *why)
{
	struct qd_config_entry entry = {.tag = stored->header.tag, .unix_s = qd_clock_unix_ms() / 1000};
	memcpy(entry.digest, stored->header.digest, sizeof entry.digest);
	int rc = qd_state_slots_write(&s->slots, stored, why);
	if (rc == 0)
		rc = qd_state_slots_mirror(&s->slots, why);
	if (rc == 0 &&
	    qd_configs_note(&s->configs, &entry, s->later) == 0) /* no start waits for the history */
		s->later[0] = '\0';
	return rc;
}

static int open_store(struct qd_state_store *s, const struct qd_state_options *o, char *why)
{
	const struct qd_state_origin self = self_of(o);
	if (mkdir(o->state_dir, 0700) != 0 && errno != EEXIST) {
		(void)snprintf(why, QD_STATE_WHY_MAX, "%s: cannot be made: %s", o->state_dir,
			       strerrordesc_np(errno));
		return -QD_ERR_IO;
	}
	int rc = qd_state_slots_open(&s->slots, o->state_dir, &self, true, why);
	if (rc == 0)
		rc = validate_node(&s->slots, why);
	return rc == 0 ? qd_configs_open(&s->configs, o->state_dir, why) : rc;
}

static int open_all(struct qd_state_store *s, const struct qd_state_options *o, struct qd_state *stored,
		    enum qd_state_found *found, char *why)
{
	int rc = open_store(s, o, why);
	if (rc != 0)
		return rc;
	*found = validate_place(&s->slots);
	rc = first_state(s, o, *found, stored, why);
	if (rc == 0)
		rc = write_both(s, stored, why);
	if (rc != 0)
		return rc;
	qd_configs_sweep(&s->configs, stored->header.digest);
	s->wake = eventfd(0, EFD_CLOEXEC);
	s->done = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (s->wake < 0 || s->done < 0) {
		(void)snprintf(why, QD_STATE_WHY_MAX, "eventfd: %s", strerrordesc_np(errno));
		return -QD_ERR_NOMEM;
	}
	rc = start_thread(s, why);
	if (rc == 0)
		explain_found(*found, o->state_dir, why);
	return rc;
}

static struct qd_state_store *allocate(char *why)
{
	struct qd_state_store *s = calloc(1, sizeof *s);
	if (s == NULL) {
		(void)snprintf(why, QD_STATE_WHY_MAX, "out of memory");
		return NULL;
	}
	s->wake = -1;
	s->done = -1;
	for (uint32_t i = 0; i < QD_STATE_SLOTS; i++)
		s->slots.file[i].fd = -1;
	return s;
}

int qd_state_open(const struct qd_state_options *options, struct qd_state_store **out,
		  struct qd_state *stored, enum qd_state_found *found, char *why)
{
	*out = NULL;
	*found = QD_STATE_FOUND_NEW;
	struct qd_state_store *s = allocate(why);
	if (s == NULL)
		return -QD_ERR_NOMEM;
	int rc = open_all(s, options, stored, found, why);
	if (rc != 0)
		qd_state_close(s);
	else
		*out = s;
	return rc;
}

int qd_state_create(const struct qd_state_options *options, char *why)
{
	struct qd_state stored = {.header = *options->first, .has_vote = true};
	struct qd_state_store *s = allocate(why);
	if (s == NULL)
		return -QD_ERR_NOMEM;
	int rc = open_store(s, options, why);
	if (rc == 0 && validate_place(&s->slots) != QD_STATE_FOUND_NEW) {
		(void)snprintf(why, QD_STATE_WHY_MAX,
			       "%s: this node has a state store already, and is or was in a cluster; remove "
			       "kept.0 and kept.1 if that cluster no longer exists",
			       options->state_dir);
		rc = -QD_ERR_REFUSED;
	}
	if (rc == 0)
		rc = qd_configs_write(&s->configs, options->first_config, options->first_config_bytes,
				      stored.header.digest, why);
	if (rc == 0)
		rc = write_both(s, &stored, why);
	qd_state_close(s);
	return rc;
}

int qd_state_inspect(const struct qd_state_options *options, enum qd_state_found *found, char *why)
{
	const struct qd_state_origin self = self_of(options);
	struct qd_state_slots slots;
	int rc = qd_state_slots_open(&slots, options->state_dir, &self, false, why);
	if (rc == 0)
		rc = qd_state_slots_locate(&slots, why);
	if (rc == 0)
		rc = validate_node(&slots, why);
	*found = validate_place(&slots);
	qd_state_slots_close(&slots);
	return rc == -QD_ERR_NOT_FOUND ? 0 : rc;
}

static int peek(const char *state_dir, struct qd_state *stored, uint32_t *node_id, char *why)
{
	const struct qd_state_origin nobody = {.node_id = QD_NODE_ID_MIN};
	struct qd_state_slots slots;
	why[0] = '\0';
	int rc = qd_state_slots_open(&slots, state_dir, &nobody, false, why);
	if (rc == 0 && slots.newest == QD_STATE_SLOTS)
		rc = -QD_ERR_NOT_FOUND;
	*stored = slots.last;
	*node_id = rc == 0 ? slots.file[slots.newest].slot.origin.node_id : 0;
	qd_state_slots_close(&slots);
	return rc;
}

int qd_state_peek(const char *state_dir, struct qd_conf_header *head, char *why)
{
	struct qd_state stored;
	uint32_t node_id = 0;
	int rc = peek(state_dir, &stored, &node_id, why);
	*head = stored.header;
	return rc;
}

int qd_state_peek_used(const char *state_dir, struct qd_conf_header *head, uint32_t *node_id, char *why)
{
	struct qd_state stored;
	int rc = peek(state_dir, &stored, node_id, why);
	*head = stored.header;
	return rc == 0 && qd_state_untouched(&stored) ? -QD_ERR_NOT_FOUND : rc;
}

/* ------------------------------------------------ the loop's side */

int qd_state_fd(const struct qd_state_store *s)
{
	return s->done;
}

bool qd_state_idle(const struct qd_state_store *s)
{
	return atomic_load(&s->state) == JOB_NONE;
}

static void wake_thread(struct qd_state_store *s)
{
	const uint64_t one = 1;
	ssize_t n = write(s->wake, &one, sizeof one);
	qd_assert(n == (ssize_t)sizeof one); /* a small counter: never full */
}

void qd_state_write_async(struct qd_state_store *s, uint64_t turn, const struct qd_state *stored,
			  const char *body, size_t body_bytes)
{
	qd_assert(qd_state_idle(s));
	s->job.turn = turn;
	s->job.kept = *stored;
	s->job.body = body;
	s->job.body_bytes = body_bytes;
	atomic_store(&s->state, JOB_GIVEN);
	wake_thread(s);
}

void qd_state_drain(struct qd_state_store *s)
{
	uint64_t count = 0;
	(void)!read(s->done, &count, sizeof count); /* nothing there: the states say what is done */
}

bool qd_state_done(struct qd_state_store *s, uint64_t *turn, bool *ok, char *why)
{
	if (atomic_load(&s->state) != JOB_DONE)
		return false;
	*turn = s->job.turn;
	*ok = s->job.ok;
	memcpy(why, s->job.why, sizeof s->job.why);
	s->job.body = NULL;
	atomic_store(&s->state, JOB_NONE);
	return true;
}

bool qd_state_config_idle(const struct qd_state_store *s)
{
	return atomic_load(&s->config_job_state) == JOB_NONE;
}

void qd_state_config_async(struct qd_state_store *s, const struct qd_config_job *job)
{
	qd_assert(qd_state_config_idle(s));
	s->config_job = *job;
	atomic_store(&s->config_job_state, JOB_GIVEN);
	wake_thread(s);
}

const struct qd_config_result *qd_state_config_done(struct qd_state_store *s)
{
	if (atomic_load(&s->config_job_state) != JOB_DONE)
		return NULL;
	atomic_store(&s->config_job_state, JOB_NONE);
	return &s->result;
}

void qd_state_probe_async(struct qd_state_store *s, const char *text, size_t text_bytes, bool sweeps)
{
	qd_assert(atomic_load(&s->probe_state) == JOB_NONE);
	s->probe.text = text;
	s->probe.text_bytes = text_bytes;
	s->probe.sweeps = sweeps;
	atomic_store(&s->probe_state, JOB_GIVEN);
	wake_thread(s);
}

const struct qd_store_probe *qd_state_probe_done(struct qd_state_store *s)
{
	if (atomic_load(&s->probe_state) != JOB_DONE)
		return NULL;
	atomic_store(&s->probe_state, JOB_NONE);
	return &s->probe;
}

/* False: it did not end in time. */
static bool end_thread(struct qd_state_store *s)
{
	struct timespec until = {0};
	atomic_store(&s->stop, true);
	wake_thread(s);
	(void)clock_gettime(CLOCK_MONOTONIC, &until); /* cannot fail for this clock */
	until.tv_sec += CLOSE_LIMIT_S;
	if (pthread_clockjoin_np(s->thread, NULL, CLOCK_MONOTONIC, &until) == 0)
		return true;
	(void)pthread_detach(s->thread); /* it is ours, and was not joined */
	return false;
}

bool qd_state_close(struct qd_state_store *s)
{
	if (s == NULL || (s->running && !end_thread(s)))
		return s == NULL;
	qd_state_slots_close(&s->slots);
	if (s->wake >= 0)
		(void)close(s->wake); /* an eventfd loses nothing */
	if (s->done >= 0)
		(void)close(s->done);
	free(s);
	return true;
}
