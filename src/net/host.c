/* SPDX-License-Identifier: Apache-2.0 */
#include "net/host.h"

#include "base/assert.h"
#include "os/loop.h"
#include "os/posix/thread.h"

#include <errno.h>
#include <netdb.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum {
	STACK_BYTES = 512 * 1024, /* modules of the name service run on it */
	NS_A_SECOND = 1000000000,
	ASK_AGAIN_S =
		5, /* where addresses are known: a host that is down for a day must not fill the name service */
};

/* Two hold it, the host and the thread, which may hang in the name service for long: the last one frees it. */
struct qd_host_question {
	char name[QD_HOST_NAME_MAX];
	atomic_int holders;
	sem_t answered;
	int problem;
	struct addrinfo *found;
};

static int look_up(const char *name, int flags, struct addrinfo **found)
{
	const struct addrinfo hints = {.ai_flags = flags, .ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
	*found = NULL;
	return getaddrinfo(name, NULL, &hints, found);
}

static void let_go(struct qd_host_question *q)
{
	if (atomic_fetch_sub(&q->holders, 1) != 1)
		return;
	if (q->found != NULL)
		freeaddrinfo(q->found);
	(void)sem_destroy(&q->answered); /* nobody waits */
	free(q);
}

static void *run(void *context)
{
	struct qd_host_question *q = context;
	q->problem = look_up(q->name, 0, &q->found);
	(void)sem_post(&q->answered); /* a counter of 1 */
	let_go(q);
	return NULL;
}

static void ask(struct qd_host *h)
{
	const struct qd_mono now = qd_clock_now();
	const struct qd_mono again = qd_mono_add(h->asked_at, qd_span_ms(ASK_AGAIN_S * INT64_C(1000)));
	if (h->question != NULL || (h->count > 0 && qd_mono_before(now, again)))
		return;
	h->asked_at = now;
	struct qd_host_question *q = calloc(1, sizeof *q);
	if (q == NULL) {
		h->problem = EAI_MEMORY;
		return;
	}
	memcpy(q->name, h->name, sizeof q->name);
	(void)sem_init(&q->answered, 0, 0); /* cannot fail for 0 */
	atomic_init(&q->holders, 2);
	if (qd_thread_start(NULL, "qd-resolve", STACK_BYTES, run, q) != 0) {
		atomic_store(&q->holders, 1);
		let_go(q);
		h->problem = EAI_MEMORY;
		return;
	}
	h->question = q;
}

/* What is found replaces what was known; a name service that is away for a moment does not. */
static void keep(struct qd_host *h, int problem, const struct addrinfo *found)
{
	h->problem = problem;
	if (problem != 0)
		return;
	h->count = 0;
	h->at = 0;
	for (const struct addrinfo *a = found; a != NULL && h->count < QD_HOST_ADDRESSES; a = a->ai_next) {
		if (a->ai_addrlen > sizeof h->address[0])
			continue;
		h->address[h->count] = (struct sockaddr_storage){0};
		memcpy(&h->address[h->count++], a->ai_addr, a->ai_addrlen);
	}
}

static void take_answer(struct qd_host *h)
{
	struct qd_host_question *q = h->question;
	if (q == NULL || sem_trywait(&q->answered) != 0)
		return;
	keep(h, q->problem, q->found);
	h->question = NULL;
	let_go(q);
}

void qd_host_open(struct qd_host *h, const char *name)
{
	struct addrinfo *found = NULL;
	*h = (struct qd_host){0};
	qd_assert(strlen(name) < sizeof h->name);
	(void)snprintf(h->name, sizeof h->name, "%s", name);
	if (look_up(name, AI_NUMERICHOST, &found) != 0) {
		ask(h);
		return;
	}
	keep(h, 0, found);
	freeaddrinfo(found);
}

void qd_host_close(struct qd_host *h)
{
	if (h->question != NULL)
		let_go(h->question);
	*h = (struct qd_host){0};
}

const struct sockaddr_storage *qd_host_address(struct qd_host *h)
{
	take_answer(h);
	if (h->count > 0)
		return &h->address[h->at];
	ask(h);
	return NULL;
}

void qd_host_failed(struct qd_host *h)
{
	take_answer(h);
	if (h->count == 0)
		return;
	h->at = (h->at + 1) % h->count;
	if (h->at == 0)
		ask(h);
}

void qd_host_wait(struct qd_host *h, struct qd_span limit)
{
	struct timespec until = {0};
	if (h->question == NULL)
		return;
	(void)clock_gettime(CLOCK_MONOTONIC, &until); /* cannot fail for this clock */
	const int64_t ns = until.tv_nsec + limit.ns;
	until.tv_sec += ns / NS_A_SECOND;
	until.tv_nsec = ns % NS_A_SECOND;
	while (sem_clockwait(&h->question->answered, CLOCK_MONOTONIC, &until) != 0)
		if (errno != EINTR)
			return;
	(void)sem_post(&h->question->answered); /* for take_answer() */
	take_answer(h);
}

void qd_host_why(const struct qd_host *h, char why[QD_HOST_WHY_MAX])
{
	if (h->problem == 0)
		(void)snprintf(why, QD_HOST_WHY_MAX, "%s: the name service has not answered yet", h->name);
	else
		(void)snprintf(why, QD_HOST_WHY_MAX,
			       "%s: %s: it is asked for again; an address needs no name service", h->name,
			       gai_strerror(h->problem));
}
