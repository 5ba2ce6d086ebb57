/* SPDX-License-Identifier: Apache-2.0 */
#include "api.h"

#include "ctl.h"
#include "document.h"
#include "order/obstacle.h"

#include <curl/curl.h>
#include <quorumd/quorumd.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum {
	ANSWER_MAX = 8 << 20, /* a configuration of 1 MiB as JSON writes it; a status is 10 to 200 KiB */
	CONNECT_MS = 2000,
	ANSWER_S =
		30, /* quorum-api answers within seconds, but waits up to 20 for lines where it is asked to */
	HANDOVER_S = 1800,
	URL_MAX = 256,
	POLL_S = 3, /* of the status, while an order waits */
};

struct answer {
	char *text;
	size_t len;
	bool stopped;	      /* the callback has had enough */
	qd_api_line_fn *line; /* NULL: collect everything */
	void *context;
};

static const char *socket_or_default(const char *socket)
{
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and nobody changes the environment */
	const char *variable = getenv("QUORUMD_SOCKET");
	if (socket != NULL)
		return socket;
	return variable != NULL && variable[0] != '\0' ? variable : QD_CLIENT_SOCKET;
}

/* Hand out the whole lines that are there. False: enough. */
static bool take_lines(struct answer *a)
{
	char *end = NULL;
	while (!a->stopped && (end = memchr(a->text, '\n', a->len)) != NULL) {
		size_t len = (size_t)(end - a->text);
		*end = '\0';
		json_t *document = len > 0 ? json_loads(a->text, 0, NULL) : NULL;
		if (document != NULL && qd_document_clean(document))
			a->stopped = !a->line(a->context, document);
		json_decref(document);
		memmove(a->text, end + 1, a->len - len - 1);
		a->len -= len + 1;
	}
	return !a->stopped;
}

static size_t on_data(char *data, size_t size, size_t count, void *context)
{
	struct answer *a = context;
	size_t n = size * count;
	if (n > ANSWER_MAX - a->len)
		return 0;
	char *more = realloc(a->text, a->len + n + 1);
	if (more == NULL)
		return 0;
	a->text = more;
	memcpy(a->text + a->len, data, n);
	a->len += n;
	a->text[a->len] = '\0';
	if (a->line != NULL && !take_lines(a))
		return 0;
	return n;
}

/* While an order waits for other nodes, the reason is printed on standard error. */
struct progress {
	const char *socket; /* as for qd_api_ask(); borrowed */
	const char *path;   /* of the order; borrowed */
	time_t next;	    /* CLOCK_MONOTONIC, seconds: when to poll again; 0: not begun */
	char reported[QD_VERB_WHY_MAX];
};

static void poll_status(struct progress *p)
{
	json_t *status = NULL;
	long http = 0;
	if (qd_api_ask(p->socket, "/v1/status", NULL, &status, &http) != 0)
		return;
	char text[QD_VERB_WHY_MAX];
	if (qd_obstacle_find(status, p->path, text) && strcmp(text, p->reported) != 0) {
		(void)snprintf(p->reported, sizeof(p->reported), "%s", text);
		(void)fprintf(stderr, "quorumctl: still waiting: %s\n", text);
	}
	json_decref(status);
}

/* Called about once a second. The other request has a handle of its own. */
static int on_progress(void *context, curl_off_t to_get, curl_off_t got, curl_off_t to_send, curl_off_t sent)
{
	struct progress *p = context;
	struct timespec now;
	(void)to_get, (void)got, (void)to_send, (void)sent;
	if (clock_gettime(CLOCK_MONOTONIC, &now) != 0)
		return 0;
	if (p->next != 0 && now.tv_sec >= p->next)
		poll_status(p);
	if (p->next == 0 || now.tv_sec >= p->next)
		p->next = now.tv_sec + POLL_S;
	return 0;
}

static CURLcode report_progress(struct progress *p, CURL *curl, const char *socket, const char *path)
{
	*p = (struct progress){.socket = socket, .path = path};
	CURLcode status = curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, on_progress);
	if (status == CURLE_OK)
		status = curl_easy_setopt(curl, CURLOPT_XFERINFODATA, p);
	if (status == CURLE_OK)
		status = curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
	return status;
}

static CURLcode set_up(CURL *curl, const char *socket, const char *path, const char *body, struct answer *a)
{
	char url[URL_MAX];
	(void)snprintf(url, sizeof(url), "http://localhost%s", path);
	CURLcode status = curl_easy_setopt(curl, CURLOPT_URL, url);
	long limit_s = a->line != NULL ? 0 : body != NULL ? HANDOVER_S : ANSWER_S;
	if (status == CURLE_OK)
		status = curl_easy_setopt(curl, CURLOPT_UNIX_SOCKET_PATH, socket_or_default(socket));
	if (status == CURLE_OK)
		status = curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
	if (status == CURLE_OK)
		status = curl_easy_setopt(curl, CURLOPT_TIMEOUT, limit_s);
	if (status == CURLE_OK)
		status = curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
	if (status == CURLE_OK)
		status = curl_easy_setopt(curl, CURLOPT_PROXY, "");
	if (status == CURLE_OK)
		status = curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_data);
	if (status == CURLE_OK)
		status = curl_easy_setopt(curl, CURLOPT_WRITEDATA, a);
	if (status == CURLE_OK && body != NULL)
		status = curl_easy_setopt(curl, CURLOPT_COPYPOSTFIELDS, body);
	return status;
}

static int perform(const char *socket, const char *path, const char *body, struct answer *a, long *http)
{
	CURL *curl = curl_easy_init();
	if (curl == NULL)
		return -QD_ERR_NOMEM;
	struct progress progress;
	CURLcode status = set_up(curl, socket, path, body, a);
	if (status == CURLE_OK && body != NULL)
		status = report_progress(&progress, curl, socket, path);
	if (status == CURLE_OK)
		status = curl_easy_perform(curl);
	if (status == CURLE_OK)
		status = curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, http);
	curl_easy_cleanup(curl);
	if (status == CURLE_OK || a->stopped)
		return 0;
	qd_ctl_complain(
		"%s: quorum-api cannot be reached (%s): is quorumd running, and may you use its socket?",
		socket_or_default(socket), curl_easy_strerror(status));
	return -QD_ERR_UNREACHABLE;
}

int qd_api_ask_verbatim(const char *socket, const char *path, const char *body, json_t **out, long *http)
{
	struct answer a = {0};
	*out = NULL;
	*http = 0;
	int status = perform(socket, path, body, &a, http);
	if (status == 0) {
		*out = a.text != NULL ? json_loads(a.text, 0, NULL) : NULL;
		if (!json_is_object(*out)) {
			qd_ctl_complain("%s: the program on this socket is not quorum-api",
					socket_or_default(socket));
			json_decref(*out);
			*out = NULL;
			status = -QD_ERR_PROTOCOL;
		}
	}
	free(a.text);
	return status;
}

int qd_api_ask(const char *socket, const char *path, const char *body, json_t **out, long *http)
{
	const int status = qd_api_ask_verbatim(socket, path, body, out, http);
	if (status != 0 || qd_document_clean(*out))
		return status;
	qd_ctl_complain("%s: the program on this socket is not quorum-api", socket_or_default(socket));
	json_decref(*out);
	*out = NULL;
	return -QD_ERR_PROTOCOL;
}

json_t *qd_api_try(const char *socket, const char *path, char why[QD_CTL_COMPLAINT_BYTES])
{
	json_t *answer = NULL;
	long http = 0;
	qd_ctl_capture_complaint(why);
	if (qd_api_ask_verbatim(socket, path, NULL, &answer, &http) == 0 && http != 200) {
		(void)qd_api_complain(answer, http); /* the words are all that counts */
		json_decref(answer);
		answer = NULL;
	}
	qd_ctl_capture_complaint(NULL);
	return answer;
}

int qd_api_stream(const char *socket, const char *path, qd_api_line_fn *line, void *context)
{
	struct answer a = {.line = line, .context = context};
	long http = 0;
	int status = perform(socket, path, NULL, &a, &http);
	free(a.text);
	if (status != 0 || a.stopped)
		return status;
	qd_ctl_complain("%s: quorum-api has closed the event stream", socket_or_default(socket));
	return -QD_ERR_UNREACHABLE;
}

int qd_api_complain(const json_t *document, long http)
{
	const json_t *error = json_object_get(document, "error");
	const char *text = json_string_value(json_object_get(error, "text"));
	if (text != NULL)
		qd_ctl_complain("%s", text);
	else
		qd_ctl_complain("quorum-api answers with HTTP status %ld", http);
	return http == 503   ? QD_CTL_UNREACHABLE
	       : http == 403 ? qd_ctl_exit_status(QD_ERR_REFUSED)
	       : http == 504 ? qd_ctl_exit_status(QD_ERR_TIMEOUT)
	       : http == 404 ? qd_ctl_exit_status(QD_ERR_NOT_FOUND)
			     : QD_CTL_DEGRADED;
}

int qd_api_get(const char *socket, const char *path, json_t **out)
{
	long http = 0;
	if (qd_api_ask(socket, path, NULL, out, &http) != 0)
		return QD_CTL_UNREACHABLE;
	if (http == 200)
		return 0;
	const int status = qd_api_complain(*out, http);
	json_decref(*out);
	*out = NULL;
	return status;
}

int qd_api_show(int argc, char **argv, const char *path, bool *json, json_t **out)
{
	const char *socket = NULL;
	const struct qd_ctl_option options[] = {{"--json", json, NULL}, {"--socket", NULL, &socket}};
	const int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	return status != 0 ? status : qd_api_get(socket, path, out);
}

void qd_api_dump(const json_t *document)
{
	if (json_dumpf(document, stdout, JSON_INDENT(2)) == 0)
		(void)fputc('\n', stdout);
}
