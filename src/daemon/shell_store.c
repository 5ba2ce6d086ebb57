/* SPDX-License-Identifier: Apache-2.0 */
/* Stores the incarnation and the known disk, in a thread: state_dir may hang while this node keeps a lease. */
#include "daemon/shell_state.h"
#include "os/posix/thread.h"
#include "quorumd/errors.h"
#include "store/known_disk.h"

#include <semaphore.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

enum { STACK_BYTES = 128 * 1024 };

struct writes {
	bool has_incarnation;
	uint64_t answers; /* the incarnation that the core waits for; 0: none */
	bool has_disk;
	struct qd_known_disk disk;
};

struct qd_shell_store {
	struct writes waiting;
	bool is_busy;
	pthread_t thread;
	sem_t given;
	int done_fd;
	struct qd_io io;
	atomic_bool is_done;
	/* The thread's from `given` to `is_done`. Without any write it ends. */
	struct writes writes;
	struct qd_store store;
	char incarnation_why[QD_STORE_WHY_MAX]; /* "": it is durable */
	char disk_why[QD_STORE_WHY_MAX];
};

static bool is_empty(const struct writes *writes)
{
	return !writes->has_incarnation && !writes->has_disk;
}

static void *write_files(void *context)
{
	struct qd_shell_store *w = context;
	for (;;) {
		if (sem_wait(&w->given) != 0)
			continue; /* interrupted */
		if (is_empty(&w->writes))
			return NULL;
		if (!w->writes.has_incarnation || qd_store_write(&w->store, 0, w->incarnation_why) == 0)
			w->incarnation_why[0] = '\0';
		if (!w->writes.has_disk ||
		    qd_known_disk_write(w->store.dir, &w->writes.disk, w->disk_why) == 0)
			w->disk_why[0] = '\0';
		atomic_store(&w->is_done, true);
		(void)eventfd_write(w->done_fd, 1); /* it counts to one */
	}
}

static void give(struct qd_shell *s)
{
	struct qd_shell_store *w = s->writer;
	if (w->is_busy || is_empty(&w->waiting))
		return;
	w->writes = w->waiting;
	w->waiting = (struct writes){0};
	w->store = s->store;
	w->is_busy = true;
	(void)sem_post(&w->given); /* it counts to one */
}

static bool has_succeeded(const char *why)
{
	if (why[0] != '\0')
		qd_shell_log(QD_LEVEL_ERROR, "%s", why);
	return why[0] == '\0';
}

static void on_done(void *context, int fd, uint32_t events)
{
	struct qd_shell *s = context;
	struct qd_shell_store *w = s->writer;
	eventfd_t count;
	(void)events;
	if (eventfd_read(fd, &count) != 0 || !atomic_exchange(&w->is_done, false))
		return;
	const bool is_stored = has_succeeded(w->incarnation_why), is_known = has_succeeded(w->disk_why);
	if (w->writes.answers != 0)
		qd_shell_post(s, &(struct qd_event){
					 .kind = QD_EVENT_STORED,
					 .u.stored = {.incarnation = w->writes.answers, .ok = is_stored}});
	if (w->writes.has_disk)
		qd_shell_post(s,
			      &(struct qd_event){.kind = QD_EVENT_DISK_KNOWN, .u.disk_known.ok = is_known});
	w->is_busy = false;
	give(s);
}

void qd_shell_store_at_least(struct qd_shell *s, uint64_t incarnation)
{
	s->store.least = incarnation > s->store.least ? incarnation : s->store.least;
	s->writer->waiting.has_incarnation = true;
	give(s);
}

void qd_shell_store_incarnation(struct qd_shell *s, uint64_t incarnation)
{
	s->writer->waiting.answers = incarnation;
	qd_shell_store_at_least(s, incarnation);
}

void qd_shell_store_disk(struct qd_shell *s, const struct qd_known_disk *disk)
{
	s->writer->waiting.has_disk = true;
	s->writer->waiting.disk = *disk;
	give(s);
}

int qd_shell_open_store(struct qd_shell *s)
{
	struct qd_shell_store *w = calloc(1, sizeof *w);
	if (w == NULL)
		return -QD_ERR_NOMEM;
	w->io = (struct qd_io){.fn = on_done, .context = s};
	w->done_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (w->done_fd >= 0 && sem_init(&w->given, 0, 0) == 0 &&
	    qd_io_add(&s->loop, &w->io, w->done_fd, EPOLLIN) == 0 &&
	    qd_thread_start(&w->thread, "qd-incarnation", STACK_BYTES, write_files, w) == 0) {
		s->writer = w;
		return 0;
	}
	qd_shell_log(QD_LEVEL_ERROR, "no thread or no descriptor to write to %s", s->conf.state_dir);
	qd_io_remove(&w->io);
	if (w->done_fd >= 0)
		(void)close(w->done_fd); /* nothing was written */
	free(w);
	return -QD_ERR_NOMEM;
}

void qd_shell_close_store(struct qd_shell *s)
{
	struct qd_shell_store *w = s->writer;
	if (w == NULL)
		return;
	s->writer = NULL;
	qd_io_remove(&w->io);
	if (w->is_busy) { /* it may hang in the disk, and keeps its memory */
		(void)pthread_detach(w->thread);
		return;
	}
	w->writes = (struct writes){0};
	(void)sem_post(&w->given);
	(void)pthread_join(w->thread, NULL); /* it is not in the disk */
	(void)close(w->done_fd);	     /* nothing is lost with it */
	free(w);
}
