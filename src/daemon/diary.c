/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/diary.h"

#include "drv/program.h"
#include "quorumd/errors.h"
#include "store/incarnation.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum {
	GATHER_MS =
		1000, /* a start changes with each of its resources, and has the disk to itself meanwhile */
	AGAIN_MS = 30000, /* after a write that failed */
	CLOSE_LIMIT_S = 1,
	STACK_BYTES = 256 * 1024,
	LINE_BYTES = QD_STORE_WHY_MAX + 128,
};

struct qd_diary {
	struct qd_diary_config config;
	char dir[QD_STORE_DIR_MAX];
	pthread_t thread;
	sem_t given;
	sem_t done;
	uint64_t written; /* `arrival_changes` of what is in the file ... */
	uint64_t writes;  /* ... and of what the thread has */
	struct qd_mono due;
	bool busy;
	bool complained;
	/* The thread's from `given` to `done`. */
	size_t len_bytes; /* 0: it ends */
	int status;
	char why[QD_STORE_WHY_MAX];
	uint8_t bytes[QD_STARTS_BYTES_MAX + 1]; /* a file that is too long is seen to be */
};

/* ------------------------------------------------ the thread */

static void *run(void *context)
{
	struct qd_diary *d = context;
	qd_program_humble_thread();
	for (;;) {
		if (sem_wait(&d->given) != 0)
			continue; /* interrupted */
		if (d->len_bytes == 0)
			return NULL;
		d->status = qd_store_put(d->dir, QD_DIARY_FILE, (const char *)d->bytes, d->len_bytes, d->why);
		(void)sem_post(&d->done); /* it counts to one */
	}
}

static int start_thread(struct qd_diary *d)
{
	pthread_attr_t attributes;
	sigset_t all, before;
	(void)sigfillset(&all);
	int rc = pthread_attr_init(&attributes);
	if (rc != 0)
		return rc;
	rc = pthread_attr_setstacksize(&attributes, STACK_BYTES);
	if (rc == 0) /* signals are the loop's */
		rc = pthread_sigmask(SIG_SETMASK, &all, &before);
	if (rc == 0) {
		rc = pthread_create(&d->thread, &attributes, run, d);
		(void)pthread_sigmask(SIG_SETMASK, &before, NULL); /* what was valid before is */
	}
	(void)pthread_attr_destroy(&attributes); /* nothing hangs on it */
	return rc;
}

/* ------------------------------------------------ the loop's side */

/* NULL, or what is wrong with it. */
static const char *read_file(struct qd_diary *d, const char *name)
{
	const int fd = open(name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	if (fd < 0)
		return errno == ENOENT ? NULL : strerrordesc_np(errno);
	const ssize_t n = read(fd, d->bytes, sizeof d->bytes);
	const int problem = errno;
	(void)close(fd); /* read-only: nothing can be lost */
	if (n < 0)
		return strerrordesc_np(problem);
	return qd_starts_read(d->config.history, d->config.node_id, d->bytes, (size_t)n)
		       ? NULL
		       : "it is damaged, or of another format or node";
}

int qd_diary_open(const struct qd_diary_config *config, struct qd_diary **out)
{
	char name[QD_STORE_DIR_MAX + sizeof QD_DIARY_FILE];
	struct qd_diary *d = calloc(1, sizeof *d);
	*out = NULL;
	if (d == NULL)
		return -QD_ERR_NOMEM;
	d->config = *config;
	d->due = QD_NEVER;
	(void)snprintf(d->dir, sizeof d->dir, "%s", config->state_dir);
	(void)snprintf(name, sizeof name, "%s/" QD_DIARY_FILE, d->dir);
	const char *problem = read_file(d, name);
	if (problem != NULL) {
		char line[LINE_BYTES];
		(void)snprintf(line, sizeof line, "%s is ignored, and this node's history begins anew: %s",
			       name, problem);
		config->say(config->context, QD_LEVEL_WARNING, line);
	}
	d->written = config->history->arrival_changes;
	if (sem_init(&d->given, 0, 0) != 0 || sem_init(&d->done, 0, 0) != 0 || start_thread(d) != 0) {
		free(d);
		return -QD_ERR_NOMEM;
	}
	*out = d;
	return 0;
}

static bool is_behind(const struct qd_diary *d)
{
	return d->written != d->config.history->arrival_changes;
}

static void give(struct qd_diary *d)
{
	d->writes = d->config.history->arrival_changes;
	d->len_bytes = qd_starts_write(d->config.history, d->config.node_id, d->bytes);
	d->busy = true;
	d->due = QD_NEVER;
	(void)sem_post(&d->given); /* it counts to one */
}

static void take(struct qd_diary *d)
{
	d->busy = false;
	if (d->status == 0) {
		d->written = d->writes;
	} else if (!d->complained) {
		char line[LINE_BYTES];
		(void)snprintf(line, sizeof line, "%s: the newest history is in memory only", d->why);
		d->config.say(d->config.context, QD_LEVEL_WARNING, line);
	}
	d->complained = d->status != 0;
}

void qd_diary_think(struct qd_diary *d, struct qd_mono now)
{
	if (d->busy && sem_trywait(&d->done) == 0)
		take(d);
	if (d->busy || !is_behind(d))
		return;
	if (qd_mono_is_never(d->due))
		d->due = qd_mono_add(now, qd_span_ms(d->complained ? AGAIN_MS : GATHER_MS));
	else if (qd_mono_reached(now, d->due))
		give(d);
}

static void await(struct qd_diary *d, const struct timespec *until)
{
	if (d->busy && sem_clockwait(&d->done, CLOCK_MONOTONIC, until) == 0)
		take(d);
}

void qd_diary_close(struct qd_diary *d)
{
	struct timespec until = {0};
	if (d == NULL)
		return;
	(void)clock_gettime(CLOCK_MONOTONIC, &until); /* cannot fail for this clock */
	until.tv_sec += CLOSE_LIMIT_S;
	await(d, &until);
	if (!d->busy && is_behind(d)) {
		give(d);
		await(d, &until);
	}
	if (d->busy) {
		(void)pthread_detach(d->thread); /* it is ours, and was not joined */
		return;
	}
	d->len_bytes = 0;
	(void)sem_post(&d->given);
	(void)pthread_join(d->thread, NULL); /* it is not in the disk */
	free(d);
}
