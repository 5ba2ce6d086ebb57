/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-check: whether a resource answers. Started by quorum-runner, which ends it when it takes too long. */
#include "helpers/check/http.h"
#include "helpers/check/ping.h"

#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum {
	ATTEMPT_MS = 5000, /* for an echo; and for a connection or a first page, before another attempt */
	SILENT_MS = 500,   /* then it says what it waits for */
	AGAIN_MS = 100,	   /* between two tries while a resource starts */
	WHY_BYTES = 256,
};

/* ------------------------------------------------ a connection */

/* 0, or why not. */
static int try_one(const struct addrinfo *a, int limit_ms)
{
	const int fd = socket(a->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return errno;
	int problem = connect(fd, a->ai_addr, a->ai_addrlen) == 0 ? 0 : errno;
	struct pollfd wait = {.fd = fd, .events = POLLOUT};
	socklen_t len = sizeof(problem);
	int ready = -1;
	while (problem == EINPROGRESS && (ready = poll(&wait, 1, limit_ms)) < 0 && errno == EINTR)
		;
	if (problem == EINPROGRESS &&
	    (ready != 1 || getsockopt(fd, SOL_SOCKET, SO_ERROR, &problem, &len) != 0))
		problem = ETIMEDOUT;
	(void)close(fd); /* nothing was sent */
	return problem;
}

typedef int ask_fn(const struct addrinfo *a, int limit_ms);

/* At one of its addresses. 0, or why not; ETIMEDOUT if any is silent. */
static int ask_host(const char *host, const char *port, ask_fn *ask, char why[WHY_BYTES])
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
	struct addrinfo *list = NULL;
	const int failed = getaddrinfo(host, port, &hints, &list);
	int problem = EHOSTUNREACH;
	for (const struct addrinfo *a = list; a != NULL && problem != 0; a = a->ai_next) {
		const int answer = ask(a, ATTEMPT_MS);
		problem = answer != 0 && problem == ETIMEDOUT ? problem : answer;
	}
	if (list != NULL)
		freeaddrinfo(list);
	(void)snprintf(why, WHY_BYTES, "%s", failed != 0 ? gai_strerror(failed) : strerrordesc_np(problem));
	return problem;
}

/* ADDRESS:PORT, [ADDRESS]:PORT */
static bool accepts(const char *target, char why[WHY_BYTES])
{
	const char *port = strrchr(target, ':');
	char host[256];
	if (port == NULL)
		return false;
	const bool brackets = target[0] == '[';
	(void)snprintf(host, sizeof(host), "%.*s", (int)(port - target) - (brackets ? 2 : 0),
		       target + (brackets ? 1 : 0));
	int problem = ETIMEDOUT;
	while (problem == ETIMEDOUT) /* silence is for the runner to judge */
		problem = ask_host(host, port + 1, try_one, why);
	return problem == 0;
}

/* ------------------------------------------------ a file */

static bool is_fresh(const char *file, long long age_ms, char why[WHY_BYTES])
{
	struct stat st;
	struct timespec now = {0};
	if (stat(file, &st) != 0 || clock_gettime(CLOCK_REALTIME, &now) != 0) {
		(void)snprintf(why, WHY_BYTES, "%s", strerrordesc_np(errno));
		return false;
	}
	const long long age =
		(now.tv_sec - st.st_mtim.tv_sec) * 1000LL + (now.tv_nsec - st.st_mtim.tv_nsec) / 1000000;
	(void)snprintf(why, WHY_BYTES, "it is %lld s old, more than check_file_age", age / 1000);
	return age <= age_ms;
}

/* ------------------------------------------------ all of them */

/* `page_ms`: as of qd_http_is_served(). */
static bool passes(const char *test, long long age_ms, int *page_ms, char why[WHY_BYTES])
{
	const char *what = strchr(test, '=');
	if (what == NULL)
		return false;
	what++;
	if (strncmp(test, "tcp=", 4) == 0)
		return accepts(what, why);
	if (strncmp(test, "http=", 5) == 0)
		return qd_http_is_served(what, page_ms, why, WHY_BYTES);
	if (strncmp(test, "ping=", 5) == 0)
		return ask_host(what, NULL, qd_ping, why) == 0;
	return strncmp(test, "file=", 5) == 0 && is_fresh(what, age_ms, why);
}

/* An argument lacks the password and the query of its URL. */
static const char *whole(char **argv, int i)
{
	char name[32];
	(void)snprintf(name, sizeof name, "QUORUMD_CHECK_%d", i);
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and nobody sets variables */
	const char *test = getenv(name);
	return test != NULL ? test : argv[i];
}

static char silence[2 * WHY_BYTES];

static void tell_silence(int signal)
{
	const int problem = errno;
	(void)signal;
	(void)!write(STDERR_FILENO, silence, strlen(silence));
	errno = problem;
}

/* When the runner ends this process, its last line names the check. NULL: it has printed one, or has ended. */
static void expect_silence(const char *test)
{
	struct itimerval timer = {0};
	(void)setitimer(ITIMER_REAL, &timer, NULL); /* none of these can fail with such arguments */
	if (test == NULL)
		return;
	(void)snprintf(silence, sizeof silence, "<7>check_%.*s: no answer\n", WHY_BYTES, test);
	(void)sigaction(SIGALRM, &(struct sigaction){.sa_handler = tell_silence, .sa_flags = SA_RESTART},
			NULL);
	timer.it_value.tv_usec = SILENT_MS * 1000L;
	(void)setitimer(ITIMER_REAL, &timer, NULL);
}

int main(int argc, char **argv)
{
	char why[WHY_BYTES] = "this version has no such check";
	if (argc < 4 || (strcmp(argv[1], "now") != 0 && strcmp(argv[1], "wait") != 0)) {
		(void)fputs("quorum-check is started by quorum-runner; see quorumd(8)\n", stderr);
		return 64;
	}
	const bool waits = strcmp(argv[1], "wait") == 0;
	const long long age_ms = strtoll(argv[2], NULL, 10);
	for (int i = 3; i < argc; i++) {
		bool told = false;
		/* A server that starts may accept a request and never answer it. */
		int page_ms = waits ? ATTEMPT_MS : 0;
		expect_silence(argv[i]);
		while (!passes(whole(argv, i), age_ms, &page_ms, why)) {
			expect_silence(NULL);
			if (!told)
				(void)fprintf(stderr, "check_%s: %s%s\n", argv[i], why,
					      waits ? "; it is waited for" : "");
			if (!waits)
				return 1;
			told = true;
			(void)poll(NULL, 0, AGAIN_MS); /* a pause; a signal may end it early */
		}
	}
	return 0;
}
