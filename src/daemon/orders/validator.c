/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/orders/validator.h"

#include "base/assert.h"
#include "conf/cluster_conf.h"
#include "conf/check/endpoints.h"
#include "conf/faults.h"
#include "conf/groups.h"
#include "conf/check/permissions.h"
#include "os/program.h"
#include "os/posix/thread.h"
#include "os/watchdog/watchdog.h"
#include "quorumd/errors.h"
#include "daemon/peers/shell_config.h"
#include "store/identity.h"
#include "store/start.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum {
	STACK_BYTES = 1024 * 1024, /* it touches a tenth of that */
	CLOSE_LIMIT_S = 1,
	FILE_POLL_MS = 2000,
};

/* Who owns a slot: the loop writes to it while it is FREE, the thread while it is PENDING. */
enum state { FREE = 0, PENDING, DONE };

struct slot {
	_Atomic int state;
	bool timed_out; /* the loop was told that it took too long */
	struct qd_mono until;
	uint32_t node_id;
	struct qd_endpoints_known known;
	char name[QD_CONF_FILE_MAX];
	char *text; /* QD_CLUSTER_CONF_BYTES_MAX */
	size_t len_bytes;
	struct qd_validation validation;
	struct qd_validation late; /* the result while the thread still works on `validation` */
};

struct qd_validator {
	const char *file;
	char key_file[QD_CONF_FILE_MAX];
	int wake;
	int done;
	struct qd_io done_io;
	bool running;
	_Atomic bool stop;
	pthread_t thread;
	struct qd_endpoints_known known; /* the loop's */
	_Atomic int drift;		 /* enum qd_drift */
	struct timespec file_changed;	 /* the thread's: when that was found */
	struct qd_conf_faults accepted;	 /* the thread's: of the file at the start */
	struct slot slots[QD_VALIDATOR_COUNT];
};

static void refuse(struct qd_validation *r, int status, const char *why)
{
	r->status = status;
	r->messages.count = 1;
	(void)snprintf(r->messages.text[0], sizeof(r->messages.text[0]), "%.*s", QD_CONF_MESSAGE_BYTES - 1,
		       why);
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

/* The groups of a text that does not fit this machine. NULL: it cannot be read at all. */
static struct qd_table *groups_alone(const struct qd_conf_text *text)
{
	struct qd_table *groups = NULL;
	struct qd_validation *r = calloc(1, sizeof *r);
	if (r != NULL && qd_conf_parse_agreed(text, &r->conf, &r->messages) == 0)
		(void)qd_conf_groups(text, &r->conf, &groups, &r->messages); /* `groups` tells */
	free(r);
	return groups;
}

/* Without networks there is no stored configuration: the file itself is the change. */
static int reload(struct qd_validator *v, struct qd_validation *r)
{
	if (v->key_file[0] != '\0')
		(void)qd_keyfile_read(v->key_file, &r->keys, r->keys_why); /* `keys` tells */
	const int rc = qd_shell_config_load(v->file, &r->conf, &r->messages);
	return rc != 0 || r->conf.has_cluster
		       ? rc
		       : qd_conf_load_change(v->file, NULL, 0, &v->accepted, &r->conf, &r->messages);
}

/* A test's watchdog is a file. */
static bool finds_watchdog(const struct qd_conf *conf, char why[QD_WATCHDOG_WHY_MAX])
{
	const int rc = qd_watchdog_probe(conf->watchdog_device, &conf->times, why);
	return rc == 0 || (rc == -ENOTTY && conf->has_test_ids);
}

static bool inspects_store(struct qd_validation *r, char why[QD_STATE_WHY_MAX])
{
	struct qd_state_options self = {.state_dir = r->conf.state_dir, .node_id = r->conf.node_id};
	uint8_t boot_id[QD_QDISK_ID_BYTES];
	memcpy(self.cluster_id, r->keys.cluster, sizeof self.cluster_id);
	return qd_identity_read(&r->conf, self.machine_id, boot_id, why, QD_STATE_WHY_MAX) == 0 &&
	       qd_state_inspect(&self, &r->store, why) == 0;
}

static int restart(const struct qd_validator *v, struct qd_validation *r)
{
	char why[QD_STATE_WHY_MAX];
	const int rc = qd_shell_config_load(v->file, &r->conf, &r->messages);
	if (rc != 0 || qd_keyfile_read(r->conf.key_file, &r->keys, r->keys_why) != 0)
		return rc; /* with 0, `keys` tells */
	if (inspects_store(r, why) &&
	    (r->conf.watchdog != QD_CONF_WATCHDOG_REQUIRED || finds_watchdog(&r->conf, why)))
		return 0;
	refuse(r, -QD_ERR_CONFIG, why);
	return r->status;
}

static bool has_text(enum qd_validator_slot which)
{
	return which != QD_VALIDATOR_RELOAD && which != QD_VALIDATOR_RESTART;
}

static void note_accepted(struct qd_validator *v)
{
	struct qd_validation *r = calloc(1, sizeof *r);
	if (r == NULL)
		return;
	v->accepted.skips_node_settings = true;
	(void)qd_conf_faults_collect_file(&v->accepted, v->file, &r->conf,
					  &r->messages); /* else more is refused */
	explicit_bzero(&r->conf.chap, sizeof r->conf.chap);
	free(r);
}

static void validate(struct qd_validator *v, enum qd_validator_slot which)
{
	struct slot *slot = &v->slots[which];
	struct qd_validation *r = &slot->validation;
	const struct qd_conf_text text = {
		.name = slot->name, .text = slot->text, .len_bytes = slot->len_bytes};
	free(r->groups);
	r->groups = NULL;
	if (which == QD_VALIDATOR_RELOAD)
		r->status = reload(v, r);
	else if (which == QD_VALIDATOR_RESTART)
		r->status = restart(v, r);
	else if (which == QD_VALIDATOR_STORED)
		r->status = qd_conf_load_agreed(v->file, &text, slot->node_id, &r->conf, &r->messages);
	else
		r->status = qd_conf_load_next(v->file, &text, slot->node_id, &r->conf, &r->messages);
	if (r->status == 0 && has_text(which))
		r->status = qd_conf_check_permissions(v->file, &r->conf, &r->messages);
	if (r->status == 0 && which != QD_VALIDATOR_STORED)
		check_watchdog(r);
	if (r->status == 0 && (which == QD_VALIDATOR_CHANGE || which == QD_VALIDATOR_PRECHECK))
		r->status = qd_endpoints_check(slot->name, &r->conf, &slot->known, &r->messages);
	if (r->status == 0 && has_text(which))
		r->status = qd_conf_groups(&text, &r->conf, &r->groups, &r->messages);
	else if (which == QD_VALIDATOR_STORED)
		r->groups = groups_alone(&text);
	if (r->status != 0 && r->messages.count == 0)
		refuse(r, r->status, "no memory to read a configuration");
}

/* `applied`: another configuration has come into force, which may be the edited one. */
static void watch_file(struct qd_validator *v, bool applied)
{
	struct stat st;
	if (stat(v->file, &st) != 0)
		return;
	const bool same =
		st.st_ctim.tv_sec == v->file_changed.tv_sec && st.st_ctim.tv_nsec == v->file_changed.tv_nsec;
	v->file_changed = st.st_ctim;
	if (!same || (applied && atomic_load(&v->drift) == QD_DRIFT_EDITED))
		atomic_store(&v->drift, (int)qd_drift_find(v->file, same));
}

static void *run(void *context)
{
	struct qd_validator *v = context;
	const uint64_t one = 1;
	uint64_t count = 0;
	qd_program_lower_thread();
	note_accepted(v);
	while (!atomic_load(&v->stop)) {
		bool applied = false;
		for (enum qd_validator_slot i = 0; i < QD_VALIDATOR_COUNT; i++) {
			if (atomic_load(&v->slots[i].state) != PENDING)
				continue;
			validate(v, i);
			if (i == QD_VALIDATOR_RELOAD)
				atomic_store(&v->drift, (int)qd_drift_find(v->file, false));
			applied = applied || i == QD_VALIDATOR_STORED;
			atomic_store(&v->slots[i].state, DONE);
			(void)!write(v->done, &one, sizeof(one)); /* a small counter: never full */
		}
		watch_file(v, applied);
		if (poll(&(struct pollfd){.fd = v->wake, .events = POLLIN}, 1, FILE_POLL_MS) > 0)
			(void)!read(v->wake, &count, sizeof(count)); /* the slots say what is due */
	}
	return NULL;
}

/* ------------------------------------------------ the loop's side */

static void on_done(void *context, int fd, uint32_t events)
{
	uint64_t count = 0;
	(void)context;
	(void)events;
	(void)!read(fd, &count, sizeof count); /* the slots say what is done */
}

int qd_validator_open(struct qd_loop *loop, const char *file, const char *key_file, struct qd_validator **out)
{
	struct qd_validator *v = calloc(1, sizeof(*v));
	*out = v;
	if (v == NULL)
		return -QD_ERR_NOMEM;
	v->file = file;
	(void)snprintf(v->key_file, sizeof v->key_file, "%s", key_file);
	v->wake = eventfd(0, EFD_CLOEXEC);
	v->done = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	v->done_io.fn = on_done;
	bool good = v->wake >= 0 && v->done >= 0 && qd_io_add(loop, &v->done_io, v->done, EPOLLIN) == 0;
	for (uint32_t i = 0; i < QD_VALIDATOR_COUNT; i++) {
		v->slots[i].text = malloc(QD_CLUSTER_CONF_BYTES_MAX);
		good = good && v->slots[i].text != NULL;
	}
	v->running = good && qd_thread_start(&v->thread, "qd-validate", STACK_BYTES, run, v) == 0;
	return v->running ? 0 : -QD_ERR_NOMEM;
}

static void wake_thread(struct qd_validator *v)
{
	const uint64_t one = 1;
	const ssize_t n = write(v->wake, &one, sizeof(one));
	qd_assert(n == (ssize_t)sizeof(one)); /* a small counter: never full */
}

/* False: the thread is still working, so its memory must stay. */
static bool end_thread(struct qd_validator *v)
{
	struct timespec until = {0};
	if (!v->running)
		return true;
	atomic_store(&v->stop, true);
	wake_thread(v);
	(void)clock_gettime(CLOCK_MONOTONIC, &until); /* cannot fail for this clock */
	until.tv_sec += CLOSE_LIMIT_S;
	if (pthread_clockjoin_np(v->thread, NULL, CLOCK_MONOTONIC, &until) == 0)
		return true;
	(void)pthread_detach(v->thread); /* it is ours, and was not joined */
	return false;
}

void qd_validator_close(struct qd_validator *v)
{
	if (v == NULL)
		return;
	qd_io_remove(&v->done_io);
	if (!end_thread(v))
		return;
	for (uint32_t i = 0; i < QD_VALIDATOR_COUNT; i++) {
		explicit_bzero(&v->slots[i].validation.conf.chap, sizeof(v->slots[i].validation.conf.chap));
		qd_keyfile_wipe(&v->slots[i].validation.keys);
		free(v->slots[i].text);
		free(v->slots[i].validation.groups);
	}
	qd_conf_faults_free(&v->accepted);
	if (v->wake >= 0)
		(void)close(v->wake); /* an eventfd loses nothing */
	if (v->done >= 0)
		(void)close(v->done);
	free(v);
}

void qd_validator_set_bound(struct qd_validator *v, const struct qd_conf *running)
{
	v->known.bound = qd_endpoints_of(running);
}

void qd_validator_set_agreed(struct qd_validator *v, const struct qd_conf *agreed)
{
	v->known.agreed = qd_endpoints_of(agreed);
}

bool qd_validator_is_free(const struct qd_validator *v, enum qd_validator_slot which)
{
	return atomic_load(&v->slots[which].state) == FREE;
}

bool qd_validator_ask(struct qd_validator *v, enum qd_validator_slot which, const struct qd_conf_text *text,
		      uint32_t node_id, struct qd_mono now)
{
	struct slot *slot = &v->slots[which];
	qd_assert((text != NULL) == has_text(which));
	if (atomic_load(&slot->state) != FREE)
		return false;
	slot->timed_out = false;
	slot->until = qd_mono_add(now, qd_span_ms(QD_VALIDATOR_MS));
	slot->node_id = node_id;
	slot->known = v->known;
	slot->len_bytes = 0;
	(void)snprintf(slot->name, sizeof(slot->name), "%s", text != NULL ? text->name : v->file);
	if (text != NULL) {
		qd_assert(text->len_bytes <= QD_CLUSTER_CONF_BYTES_MAX);
		memcpy(slot->text, text->text, text->len_bytes);
		slot->len_bytes = text->len_bytes;
	}
	atomic_store(&slot->state, PENDING);
	wake_thread(v);
	return true;
}

struct qd_validation *qd_validator_done(struct qd_validator *v, enum qd_validator_slot which,
					struct qd_mono now)
{
	struct slot *slot = &v->slots[which];
	const int state = atomic_load(&slot->state);
	if (state == DONE) {
		atomic_store(&slot->state, FREE);
		return slot->timed_out && which != QD_VALIDATOR_STORED ? NULL : &slot->validation;
	}
	if (state == FREE || slot->timed_out || qd_mono_before(now, slot->until))
		return NULL;
	slot->timed_out = true;
	refuse(&slot->late, -QD_ERR_TIMEOUT,
	       "the configuration takes too long to read, and is refused; is it longer, or more deeply "
	       "nested, than it needs to be?");
	return &slot->late;
}

struct qd_mono qd_validator_deadline(const struct qd_validator *v)
{
	struct qd_mono at = QD_NEVER;
	for (uint32_t i = 0; i < QD_VALIDATOR_COUNT; i++) {
		const struct slot *slot = &v->slots[i];
		if (atomic_load(&slot->state) == PENDING && !slot->timed_out)
			at = qd_mono_min(at, slot->until);
	}
	return at;
}

enum qd_drift qd_validator_drift(const struct qd_validator *v, char *text, size_t cap_bytes)
{
	const enum qd_drift drift = v != NULL ? (enum qd_drift)atomic_load(&v->drift) : QD_DRIFT_NONE;
	qd_drift_text(drift, v != NULL ? v->file : "", text, cap_bytes);
	return drift;
}
