/* SPDX-License-Identifier: Apache-2.0 */
/* What a worker thread begins with: its signals, its stack and its name. */
#include "unit/unit.h"

#include "os/posix/thread.h"

#include <errno.h>
#include <semaphore.h>

enum { STACK_BYTES = 512 * 1024 };

static struct {
	sem_t may_look, has_looked;
	sigset_t blocked;
	size_t stack_bytes;
	int detach_state;
	char name[16];
} seen;

static void *look(void *context)
{
	pthread_attr_t attributes;
	(void)pthread_sigmask(SIG_BLOCK, NULL, &seen.blocked); /* the test checks each result */
	(void)sem_wait(&seen.may_look);
	(void)pthread_getname_np(pthread_self(), seen.name, sizeof seen.name);
	if (pthread_getattr_np(pthread_self(), &attributes) == 0) {
		(void)pthread_attr_getstacksize(&attributes, &seen.stack_bytes);
		(void)pthread_attr_getdetachstate(&attributes, &seen.detach_state);
		(void)pthread_attr_destroy(&attributes);
	}
	(void)sem_post(&seen.has_looked);
	return context;
}

static bool start(pthread_t *thread, const char *name, size_t stack_bytes)
{
	return UNIT_EQUAL(qd_thread_start(thread, name, stack_bytes, look, &seen), 0) &&
	       UNIT_OK(sem_post(&seen.may_look) == 0 && sem_wait(&seen.has_looked) == 0);
}

static void tiny_stack(void)
{
	pthread_t thread;
	UNIT_EQUAL(qd_thread_start(&thread, "tiny", 1, look, NULL), EINVAL);
}

static void joined(void)
{
	pthread_t thread;
	sigset_t own;
	void *result = NULL;
	if (!start(&thread, "joined", STACK_BYTES))
		return;
	UNIT_OK(pthread_join(thread, &result) == 0 && result == &seen);
	UNIT_TEXT(seen.name, "joined");
	UNIT_OK(seen.stack_bytes >= STACK_BYTES && seen.stack_bytes < 2 * STACK_BYTES);
	UNIT_OK(sigismember(&seen.blocked, SIGTERM) == 1 && sigismember(&seen.blocked, SIGUSR1) == 1);
	UNIT_OK(pthread_sigmask(SIG_BLOCK, NULL, &own) == 0 && sigismember(&own, SIGUSR1) == 0);
}

static void detached(void)
{
	if (start(NULL, "detached", 0))
		UNIT_EQUAL(seen.detach_state, PTHREAD_CREATE_DETACHED);
}

static const struct unit_test TESTS[] = {
	{"a stack that is too small is refused", tiny_stack},
	{"it has its name and stack, and only its own signals are blocked", joined},
	{"without a place for its id it is detached", detached},
};

int main(void)
{
	if (sem_init(&seen.may_look, 0, 0) != 0 || sem_init(&seen.has_looked, 0, 0) != 0)
		return EXIT_FAILURE;
	return unit_run("t_thread", TESTS, UNIT_COUNT(TESTS));
}
