/* SPDX-License-Identifier: Apache-2.0 */
#include "store/file_writer.h"

#include "os/program.h"
#include "os/posix/thread.h"
#include "quorumd/errors.h"
#include "store/incarnation.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum {
	AGAIN_MS = 30000, /* after a write that failed */
	CLOSE_LIMIT_S = 1,
	POLL_MS = 100, /* for the thread, while a newer change waits */
	FILE_NAME_MAX = 32,
	STACK_BYTES = 256 * 1024,
	LINE_BYTES = QD_STORE_WHY_MAX + 128,
};

struct qd_file_writer {
	struct qd_file_writer_config config;
	char dir[QD_STORE_DIR_MAX];
	pthread_t thread;
	sem_t given;
	sem_t done;
	uint64_t written; /* `changes` of what is in the file ... */
	uint64_t writes;  /* ... and of what the thread has */
	struct qd_mono due;
	struct qd_mono now; /* of the last _tick() */
	bool busy;
	bool complained;
	/* The thread's from `given` to `done`. */
	size_t len_bytes; /* 0: it ends */
	int status;
	char why[QD_STORE_WHY_MAX];
	uint8_t bytes[]; /* cap_bytes and one: a file that is too long is seen to be */
};

/* ------------------------------------------------ the thread */

static void *run(void *context)
{
	struct qd_file_writer *d = context;
	qd_program_lower_thread();
	for (;;) {
		if (sem_wait(&d->given) != 0)
			continue; /* interrupted */
		if (d->len_bytes == 0)
			return NULL;
		d->status =
			qd_store_put(d->dir, d->config.file, (const char *)d->bytes, d->len_bytes, d->why);
		(void)sem_post(&d->done); /* it counts to one */
	}
}

/* ------------------------------------------------ the loop's side */

/* NULL, or what is wrong with it. */
static const char *read_file(struct qd_file_writer *d, const char *name)
{
	const int fd = open(name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	if (fd < 0)
		return errno == ENOENT ? NULL : strerrordesc_np(errno);
	const ssize_t n = read(fd, d->bytes, d->config.cap_bytes + 1);
	const int problem = errno;
	(void)close(fd); /* read-only: nothing can be lost */
	if (n < 0)
		return strerrordesc_np(problem);
	return d->config.read(d->config.contents, d->bytes, (size_t)n)
		       ? NULL
		       : "it is damaged, or of another format or node";
}

int qd_file_writer_open(const struct qd_file_writer_config *config, struct qd_file_writer **out)
{
	char name[QD_STORE_DIR_MAX + FILE_NAME_MAX];
	struct qd_file_writer *d = calloc(1, sizeof *d + config->cap_bytes + 1);
	*out = NULL;
	if (d == NULL)
		return -QD_ERR_NOMEM;
	d->config = *config;
	d->due = QD_NEVER;
	(void)snprintf(d->dir, sizeof d->dir, "%s", config->state_dir);
	(void)snprintf(name, sizeof name, "%s/%s", d->dir, config->file);
	const char *problem = read_file(d, name);
	if (problem != NULL) {
		char line[LINE_BYTES];
		(void)snprintf(line, sizeof line, "%s is ignored, and this node's %s starts empty: %s", name,
			       config->what, problem);
		config->log_fn(config->context, QD_LEVEL_WARNING, line);
	}
	d->written = *config->changes;
	if (sem_init(&d->given, 0, 0) != 0 || sem_init(&d->done, 0, 0) != 0 ||
	    qd_thread_start(&d->thread, "qd-file-writer", STACK_BYTES, run, d) != 0) {
		free(d);
		return -QD_ERR_NOMEM;
	}
	*out = d;
	return 0;
}

static bool is_behind(const struct qd_file_writer *d)
{
	return d->written != *d->config.changes;
}

static void give(struct qd_file_writer *d)
{
	d->writes = *d->config.changes;
	d->len_bytes = d->config.write(d->config.contents, d->bytes);
	d->busy = true;
	d->due = QD_NEVER;
	(void)sem_post(&d->given); /* it counts to one */
}

static void take(struct qd_file_writer *d)
{
	d->busy = false;
	if (d->status == 0) {
		d->written = d->writes;
	} else if (!d->complained) {
		char line[LINE_BYTES];
		(void)snprintf(line, sizeof line, "%s: the newest %s is in memory only", d->why,
			       d->config.what);
		d->config.log_fn(d->config.context, QD_LEVEL_WARNING, line);
	}
	d->complained = d->status != 0;
}

void qd_file_writer_tick(struct qd_file_writer *d, struct qd_mono now)
{
	d->now = now;
	if (d->busy && sem_trywait(&d->done) == 0)
		take(d);
	if (d->busy || !is_behind(d))
		return;
	if (qd_mono_is_never(d->due))
		d->due = qd_mono_add(now, d->complained ? qd_span_ms(AGAIN_MS) : d->config.gather);
	else if (qd_mono_reached(now, d->due))
		give(d);
}

struct qd_mono qd_file_writer_deadline(const struct qd_file_writer *d)
{
	if (!d->busy)
		return is_behind(d) && qd_mono_is_never(d->due) ? QD_MONO_ZERO : d->due;
	return d->writes != *d->config.changes ? qd_mono_add(d->now, qd_span_ms(POLL_MS)) : QD_NEVER;
}

static void await(struct qd_file_writer *d, const struct timespec *until)
{
	if (d->busy && sem_clockwait(&d->done, CLOCK_MONOTONIC, until) == 0)
		take(d);
}

void qd_file_writer_close(struct qd_file_writer *d)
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
