/* SPDX-License-Identifier: Apache-2.0 */
/* Groups over HTTP: quorum-api's part and quorumd's end of the control socket in one thread, between them a made-up node. */
#include "unit/shown_groups.h"

#include "api/server.h"

#include <errno.h>
#include <sys/socket.h>

enum { ANSWER_BYTES = 65536, PATH_BYTES = 96, LIMIT_MS = 20000, TURN_US = 20000 };

static char folder[] = "/tmp/t_api_groups.XXXXXX";
static struct shown shown;
static struct qd_table *table;
static struct qd_control_server *server;
static sd_event *event;
static struct qd_http *http;
static char answer[ANSWER_BYTES];
static uint32_t sent_count; /* of lists of groups */

/* The last order. */
static struct {
	uint32_t count;
	char group[QD_CONF_NAME_MAX];
	bool reset;
	uint32_t to;
	enum qd_reply reply;
} ordered;

static size_t on_groups(void *context, void *to, size_t cap_bytes)
{
	const struct shown *s = context;
	if (s->len_bytes > 0 && cap_bytes >= s->len_bytes) {
		memcpy(to, s->block, s->len_bytes);
		sent_count++;
	}
	return s->len_bytes;
}

static void on_resource(void *context, const char *group, const char *resource, bool reset)
{
	UNIT_TEXT(resource, "server");
	(void)context;
	ordered.count++;
	(void)snprintf(ordered.group, sizeof(ordered.group), "%s", group);
	ordered.reset = reset;
	ordered.to = 0;
	qd_control_server_reply(server, ordered.reply);
}

static void on_output(void *context, const char *group, const char *resource)
{
	static const char lines[] =
		"2 2000 server it is \x1b[1m bad\n1 1000 address hello\nnonsense\n1 2000 server x\n";
	(void)context;
	UNIT_TEXT(group, "web");
	ordered.count++;
	qd_control_server_output(server, lines, resource[0] != '\0' ? 0 : strlen(lines));
}

static void on_order(void *context, const char *group, bool reset, uint32_t to)
{
	(void)context;
	ordered.count++;
	(void)snprintf(ordered.group, sizeof(ordered.group), "%s", group);
	ordered.reset = reset;
	ordered.to = to;
	qd_control_server_reply(server, ordered.reply);
}

static int on_control(sd_event_source *source, int fd, uint32_t events, void *context)
{
	(void)source, (void)fd, (void)events, (void)context;
	qd_control_server_service(server);
	return 0;
}

static void begin(bool for_root)
{
	const struct qd_control_calls calls = {.groups = on_groups,
					       .group_order = on_order,
					       .resource_order = on_resource,
					       .output = on_output,
					       .context = &shown};
	char path[PATH_BYTES];
	(void)snprintf(path, sizeof(path), "%s/control.sock", folder);
	memset(&ordered, 0, sizeof(ordered));
	shown_fill(&shown, table);
	UNIT_EQUAL(qd_control_server_open(path, "", &calls, &server), 0);
	qd_control_server_push(server, &shown.snapshot);
	UNIT_OK(sd_event_new(&event) >= 0 &&
		sd_event_add_io(event, NULL, qd_control_server_fd(server), EPOLLIN, on_control, NULL) >= 0);
	UNIT_EQUAL(qd_http_open(event, path, for_root ? QD_HTTP_FOR_ROOT : QD_HTTP_FOR_USERS, &http), 0);
}

static void end(void)
{
	qd_http_close(http);
	qd_control_server_close(server);
	(void)sd_event_unref(event); /* returns NULL */
}

static int request(const char *method, const char *path, const char *body)
{
	char text[512];
	int pair[2] = {-1, -1};
	UNIT_OK(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, pair) == 0);
	const int len = snprintf(text, sizeof(text), "%s %s HTTP/1.0\r\nContent-Length: %zu\r\n\r\n%s",
				 method, path, strlen(body), body);
	UNIT_EQUAL(send(pair[0], text, (size_t)len, MSG_NOSIGNAL), len);
	qd_http_take(http, pair[1]);
	return pair[0];
}

/* What comes until `wanted` is in it. */
static bool hears(int fd, const char *wanted)
{
	const struct qd_mono limit = qd_mono_add(qd_clock_now(), qd_span_ms(LIMIT_MS));
	size_t at = 0;
	answer[0] = '\0';
	while (strstr(answer, wanted) == NULL) {
		const ssize_t n = recv(fd, answer + at, sizeof(answer) - 1 - at, MSG_DONTWAIT);
		at += n > 0 ? (size_t)n : 0;
		answer[at] = '\0';
		if (n == 0 || qd_mono_reached(qd_clock_now(), limit))
			break;
		if (n < 0 && sd_event_run(event, TURN_US) < 0)
			break;
	}
	return strstr(answer, wanted) != NULL;
}

/* The connection's end is that of the answer. */
static int asks(const char *method, const char *path, const char *body)
{
	int status = 0;
	const int fd = request(method, path, body); /* the first one comes before quorumd's snapshot */
	(void)hears(fd, "\n\n\n");
	(void)close(fd); /* nothing is left in it */
	(void)sscanf(answer, "HTTP/1.%*d %d", &status);
	return status;
}

static void says(const char *text)
{
	if (!UNIT_OK(strstr(answer, text) != NULL))
		(void)printf("expected: %s\nfound: %s\n", text, answer);
}

/* ------------------------------------------------ */

static void shows(void)
{
	begin(false); /* not only to root */
	UNIT_EQUAL(asks("GET", "/v1/groups", ""), 200);
	says("\"leader\":\"gamma\",\"groups\":[{\"name\":\"web\",\"state\":\"online\",\"node\":\"beta\"");
	UNIT_EQUAL(asks("GET", "/v1/groups/db", ""), 200);
	says("{\"name\":\"db\",\"state\":\"offline\",\"node\":null");
	UNIT_EQUAL(asks("GET", "/v1/groups/dc", ""), 404);
	says("\"code\":\"no-such-group\",\"text\":\"the configuration has no group \\\"dc\\\"\"");
	static const char *const none[] = {"/v1/groups/", "/v1/groups/web/", "/v1/groups/web/begin",
					   "/v1/groupss", "/v1/groups//move"};
	for (size_t i = 0; i < UNIT_COUNT(none); i++) {
		unit_case("%s", none[i]);
		UNIT_EQUAL(asks("GET", none[i], ""), 404);
		says("\"code\":\"not-found\"");
	}
	end();
}

/* Each answer has the groups as they are now. */
static void health_follows(void)
{
	struct qd_control_group *web = &shown_groups(&shown)->list[SHOWN_WEB];
	begin(false);
	UNIT_EQUAL(asks("GET", "/v1/status", ""), 200);
	says("\"health\":\"healthy\"");
	web->is = QD_GROUP_IS_STUCK;
	UNIT_EQUAL(asks("GET", "/v1/status", ""), 200);
	says("\"health\":\"degraded\"");
	UNIT_EQUAL(asks("GET", "/v1/why", ""), 200);
	says("Group web cannot be stopped on beta");
	web->node = 0; /* it is to move */
	UNIT_EQUAL(asks("GET", "/v1/groups/web", ""), 200);
	says("\"state\":\"stuck\"");
	says("Group web cannot be stopped on the node where it ran");
	shown.len_bytes = 0; /* without any */
	UNIT_EQUAL(asks("GET", "/v1/status", ""), 200);
	says("\"health\":\"healthy\"");
	says("\"groups\":[]");
	UNIT_EQUAL(asks("GET", "/v1/groups", ""), 200);
	says("\"groups\":[]");
	end();
}

static void is_not_trusted(void)
{
	begin(false);
	UNIT_EQUAL(asks("GET", "/v1/groups", ""), 200);
	shown_groups(&shown)->count = 3;
	UNIT_EQUAL(asks("GET", "/v1/groups", ""), 500);
	says("quorumd sent an incomplete list of groups");
	end();
}

/* Whoever watches hears of it, though quorumd says nothing by itself. */
static void events(void)
{
	begin(false);
	UNIT_EQUAL(asks("GET", "/v1/status", ""), 200);
	const int fd = request("GET", "/v1/events", "");
	UNIT_OK(hears(fd, "\"health\":\"healthy\""));
	shown_groups(&shown)->list[SHOWN_WEB].is = QD_GROUP_IS_STOPPING;
	UNIT_OK(hears(fd, "\"state\":\"offline pending\""));
	UNIT_EQUAL(close(fd), 0);
	end();
}

/* As of a disk's owner that retries a dead path. */
static void many_changes(void)
{
	begin(false);
	UNIT_EQUAL(asks("GET", "/v1/status", ""), 200);
	sent_count = 0;
	for (int i = 0; i < 6; i++) {
		shown.snapshot.arbiter.epoch++;
		qd_control_server_push(server, &shown.snapshot);
	}
	UNIT_EQUAL(asks("GET", "/v1/history", ""), 200);
	UNIT_OK(sent_count <= 3); /* for the first change, for all others, and for the client */
	end();
}

static void orders(void)
{
	static const struct {
		const char *path;
		const char *body;
		enum qd_reply reply;
		int status;
		const char *said;
		uint32_t to;
		bool reset;
		bool arrives;
	} cases[] = {
		{"/v1/groups/web/move", "{\"to\": \"alpha\"}", QD_REPLY_DONE, 200, "\"done\":true", 1, false,
		 true},
		{"/v1/groups/web/move", "{\"to\": 3}", QD_REPLY_DONE, 200, "\"done\":true", 3, false, true},
		{"/v1/groups/web/move", "", QD_REPLY_NOWHERE, 409, "\"reply\":\"nowhere\"", 0, false, true},
		{"/v1/groups/web/move", "{\"to\": \"delta\"}", QD_REPLY_DONE, 404, "no-such-node", 0, false,
		 false},
		{"/v1/groups/web/reset", "", QD_REPLY_DONE, 200, "\"done\":true", 0, true, true},
		{"/v1/groups/web/reset", "{\"resource\": \"server\"}", QD_REPLY_DONE, 200, "\"done\":true", 0,
		 true, true},
		{"/v1/groups/web/fail", "{\"resource\": \"server\"}", QD_REPLY_FAILED, 409,
		 "\"reply\":\"failed\"", 0, false, true},
		{"/v1/groups/web/fail", "{}", QD_REPLY_DONE, 400, "expected {\\\"resource", 0, false, false},
		{"/v1/groups/web/reset", "{\"resource\": 1}", QD_REPLY_DONE, 400, "expected", 0, false,
		 false},
		{"/v1/groups/wob/reset", "", QD_REPLY_INVALID, 404, "\"reply\":\"invalid\"", 0, true, true},
	};
	begin(true);
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		unit_case("%s %s", cases[i].path, cases[i].body);
		ordered.count = 0;
		ordered.reply = cases[i].reply;
		UNIT_EQUAL(asks("POST", cases[i].path, cases[i].body), cases[i].status);
		says(cases[i].said);
		UNIT_EQUAL(ordered.count, cases[i].arrives ? 1 : 0);
		if (!cases[i].arrives)
			continue;
		UNIT_EQUAL(strncmp(ordered.group, cases[i].path + strlen("/v1/groups/"), 3), 0);
		UNIT_EQUAL(ordered.to, cases[i].to);
		UNIT_EQUAL(ordered.reset, cases[i].reset);
	}
	UNIT_EQUAL(asks("GET", "/v1/groups/web/move", ""), 405);
	end();
	begin(false);
	UNIT_EQUAL(asks("POST", "/v1/groups/web/move", ""), 403);
	UNIT_EQUAL(asks("POST", "/v1/groups/web/reset", ""), 403);
	UNIT_EQUAL(asks("POST", "/v1/groups/web/fail", "{\"resource\": \"server\"}"), 403);
	UNIT_EQUAL(ordered.count, 0);
	end();
}

/* In the order of their time, and of all nodes. */
static void outputs(void)
{
	begin(true);
	UNIT_EQUAL(asks("GET", "/v1/groups/web/output", ""), 200);
	says("{\"lines\":[{\"unix_ms\":1000,\"node\":\"alpha\",\"resource\":\"address\",\"level\":\"notice\","
	     "\"text\":\"hello\"},"
	     "{\"unix_ms\":2000,\"node\":\"beta\",\"resource\":\"server\",\"level\":\"notice\",\"text\":\"it "
	     "is \\\\x1b[1m bad\"},"
	     "{\"unix_ms\":2000,\"node\":\"alpha\",\"resource\":\"server\",\"level\":\"notice\",\"text\":"
	     "\"x\"}],\"not_kept\":[]}");
	UNIT_EQUAL(asks("GET", "/v1/groups/web/output?resource=server", ""), 200);
	says("{\"lines\":[],\"not_kept\":[]}");
	end();
	begin(false);
	UNIT_EQUAL(asks("GET", "/v1/groups/web/output", ""), 403);
	UNIT_EQUAL(ordered.count, 0);
	end();
}

/* A change of the configuration may need a new epoch, and for that moment a node has no view. */
static void between_views(void)
{
	static struct qd_control_snapshot between;
	begin(false);
	UNIT_EQUAL(asks("GET", "/v1/status", ""), 200);
	between = shown.snapshot;
	between.views.state = QD_CLUSTER_PROMISED;
	between.views.members = between.views.epoch = between.views.leader = 0;
	between.views.quorate = false;
	between.views.header.votes = (struct qd_votes){
		.model = QD_MODEL_NODE_MAJORITY, .nodes = between.members, .weight = {1, 1, 1}};
	between.views.begin_stop = qd_mono_add(qd_clock_now(), qd_span_ms(LIMIT_MS));
	for (int lost = 0; lost < 2; lost++) {
		unit_case("%s", lost ? "a lost node is shown at once" : "the next view is waited for");
		between.views.hears = lost ? qd_set_of(between.node_id) : between.members;
		qd_control_server_push(server, &between);
		UNIT_EQUAL(asks("GET", "/v1/groups", ""), 200); /* nothing is under way after it */
		const uint32_t sent = sent_count;
		const int fd = request("GET", "/v1/status", "");
		while (sent_count == sent && sd_event_run(event, TURN_US) >= 0)
			;
		qd_control_server_service(server);
		qd_control_server_push(server, &shown.snapshot);
		(void)hears(fd, "\n\n\n");
		says(lost ? "\"quorate\":false" : "\"quorate\":true");
		(void)close(fd); /* nothing is left in it */
	}
	unit_case("the wait has a limit");
	between.views.hears = between.members;
	qd_control_server_push(server, &between);
	UNIT_EQUAL(asks("GET", "/v1/status", ""), 200);
	says("\"quorate\":false");
	end();
}

static const struct unit_test TESTS[] = {
	{"the status of a whole cluster is not taken between two views", between_views},
	{"what resources printed is shown to root alone", outputs},
	{"everybody is shown all groups, or one", shows},
	{"health and the reasons follow the groups", health_follows},
	{"groups that are not whole are not shown", is_not_trusted},
	{"a stream has a line for each change of a group", events},
	{"a burst of changes queues no requests ahead of a client", many_changes},
	{"groups are moved and reset by root alone", orders},
};

int main(void)
{
	char path[PATH_BYTES];
	if (mkdtemp(folder) == NULL) {
		(void)fprintf(stderr, "t_api_groups: %s: %s\n", folder, strerrordesc_np(errno));
		return EXIT_FAILURE;
	}
	table = shown_table();
	const int status = unit_run("t_api_groups", TESTS, UNIT_COUNT(TESTS));
	free(table);
	(void)snprintf(path, sizeof(path), "%s/control.sock", folder);
	(void)unlink(path); /* gone already */
	(void)rmdir(folder);
	return status;
}
