/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that the configuration adds: quorum-check asks servers that the test starts, on loopback. */
#include "unit/unit.h"

#include "drv/daemon.h"
#include "runner/machine/machine.h"
#include "unit/supervisor_rig.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <utime.h>

static char tests_text[512];

static struct qd_table_resource *begin_test(const char *test)
{
	static const char *const words[] = {"/bin/sleep", "1000", NULL};
	begin();
	UNIT_OK(daemon_program("quorum-check", machine.helper, sizeof machine.helper));
	(void)group_table_group(&table, "web");
	struct qd_table_resource *r = group_table_command(&table, "server", words);
	r->tests = group_table_text(&table, test);
	(void)group_table_text(&table, "");
	r->rule.is_alive_interval = qd_span_ms(50);
	r->rule.restart_threshold = 0;
	r->rule.check_file_age = qd_span_ms(60000);
	return r;
}

static uint64_t go(void)
{
	send_table();
	becomes("web", QD_GROUP_IS_OFFLINE, 0);
	return order(QD_ORDER_GROUP_START, "web", 77);
}

/* On a port that the kernel chooses. */
static int listen_here(uint16_t *port)
{
	struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t len = sizeof at;
	const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	UNIT_OK(bind(fd, (struct sockaddr *)&at, len) == 0 && listen(fd, 64) == 0);
	UNIT_EQUAL(getsockname(fd, (struct sockaddr *)&at, &len), 0);
	*port = ntohs(at.sin_port);
	return fd;
}

static void asks_for_a_connection(void)
{
	uint16_t port = 0;
	const int fd = listen_here(&port);
	(void)snprintf(tests_text, sizeof tests_text, "tcp=127.0.0.1:%u", (unsigned)port);
	(void)begin_test(tests_text);
	const uint64_t start = go();
	becomes("web", QD_GROUP_IS_ONLINE, start);
	const struct qd_mono later = qd_mono_add(rig_now(), qd_span_ms(300));
	until(has_come, &later, "some checks");
	UNIT_EQUAL(of("web")->group.is, QD_GROUP_IS_ONLINE);
	(void)close(fd);
	becomes("web", QD_GROUP_IS_FAILED, start);
	UNIT_OK(strstr(of("web")->text, "server: monitor: it runs and does not answer: check_") != NULL);
	end();
}

static bool is_being_started(const void *context)
{
	(void)context;
	return of("web")->group.is == QD_GROUP_IS_STARTING &&
	       supervisor->list[0]->operations[0].step == QD_CALL_TESTS;
}

/* It is online when it is as fresh as it should be, and not before. */
static void waits_for_a_file(void)
{

	char file[128];
	(void)snprintf(file, sizeof file, "/tmp/t_agent_tests.%d", (int)getpid());
	(void)snprintf(tests_text, sizeof tests_text, "file=%s", file);
	(void)begin_test(tests_text);
	const uint64_t start = go();
	until(is_being_started, NULL, "a start that waits");
	const int fd = open(file, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	UNIT_OK(fd >= 0);
	(void)close(fd);
	becomes("web", QD_GROUP_IS_ONLINE, start);
	UNIT_EQUAL(utime(file, &(struct utimbuf){1, 1}), 0);
	becomes("web", QD_GROUP_IS_FAILED, start);
	UNIT_EQUAL(unlink(file), 0);
	end();
}

static void gives_up_what_ends_meanwhile(void)
{
	(void)begin_test("file=/nonexistent/beat");
	const uint64_t start = go();
	until(is_being_started, NULL, "a start that waits");
	UNIT_EQUAL(kill(supervisor->list[0]->operations[0].starter_pid, SIGKILL), 0);
	becomes("web", QD_GROUP_IS_FAILED, start);
	UNIT_OK(strstr(of("web")->text, "server: start: it was ended by signal 9") != NULL);
	end();
}

/* A web server for one status, until it is killed. */
static _Noreturn void serve(int fd, const char *status)
{
	char text[1024] = "";
	for (;;) {
		const int with = accept(fd, NULL, NULL);
		if (with < 0 || read(with, text, sizeof text) < 0)
			_exit(EXIT_FAILURE);
		const bool known = memmem(text, sizeof text, "Basic bW9uaXRvcjpTZXNhbWU=", 26) != NULL;
		while (is_there("page.hangs"))
			(void)poll(NULL, 0, 10);
		(void)dprintf(with, "HTTP/1.0 %s\r\nContent-Length: 0\r\n\r\n",
			      !known		       ? "401 Who"
			      : is_there("page.fails") ? "503 No"
						       : status);
		(void)close(with);
	}
}

static pid_t server;

static void end_server(void)
{
	(void)kill(server, SIGKILL);
}

static struct qd_table_resource *begin_page(void)
{
	uint16_t port = 0;
	const int fd = listen_here(&port);
	(void)snprintf(tests_text, sizeof tests_text, "http=http://monitor:Sesame@127.0.0.1:%u/health",
		       (unsigned)port);
	struct qd_table_resource *r = begin_test(tests_text);
	server = fork();
	if (server == 0)
		serve(fd, "204 Good");
	(void)close(fd);
	at_end = end_server;
	return r;
}

static void asks_for_a_page(void)
{
	(void)begin_page();
	const uint64_t start = go();
	becomes("web", QD_GROUP_IS_ONLINE, start);
	put("page.fails", "");
	becomes("web", QD_GROUP_IS_FAILED, start);
	UNIT_OK(strstr(of("web")->text, "check_http=http://***@127.0.0.1:") != NULL);
	end();
	at_end = NULL;
}

static void waits_for_a_page(void)
{
	begin_page()->rule.check_timeout = qd_span_ms(5500);
	const uint64_t start = go();
	becomes("web", QD_GROUP_IS_ONLINE, start);
	put("page.hangs", "");
	becomes("web", QD_GROUP_IS_FAILED, start);
	UNIT_OK(strstr(of("web")->text, "monitor took longer than 5.5 s: check_http=") != NULL);
	UNIT_EQUAL(supervisor->list[0]->lifecycle.blame.cause, QD_CAUSE_HTTP);
	end();
	at_end = NULL;
}

static const struct unit_test TESTS[] = {
	{"who accepts no connection has failed", asks_for_a_connection},
	{"a resource is online when its file is fresh", waits_for_a_file},
	{"a command that ends while it is waited for has failed", gives_up_what_ends_meanwhile},
	{"a page has a status from 200 to 399, and its password is not told", asks_for_a_page},
	{"a page has all of check_timeout, and its silence is a failure of check_http", waits_for_a_page},
};

int main(void)
{
	return unit_run("t_agent_tests", TESTS, UNIT_COUNT(TESTS));
}
