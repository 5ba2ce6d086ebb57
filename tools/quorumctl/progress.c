/* SPDX-License-Identifier: Apache-2.0 */
#include "progress.h"

#include "api.h"

#include <stdio.h>
#include <string.h>

enum { POLL_S = 3 };

/* The warning about a configuration that does not reach everybody; "": there is none. */
static const char *what_waits(const json_t *status)
{
	const json_t *warnings = json_object_get(status, "warnings");
	for (size_t i = 0; i < json_array_size(warnings); i++) {
		const json_t *w = json_array_get(warnings, i);
		const char *code = json_string_value(json_object_get(w, "code"));
		const char *text = json_string_value(json_object_get(w, "text"));
		if (code != NULL && text != NULL && strcmp(code, "configuration") == 0)
			return text;
	}
	return "";
}

static void poll_status(struct qd_progress *p)
{
	json_t *status = NULL;
	long http = 0;
	if (qd_api_ask(p->socket, "/v1/status", NULL, &status, &http) != 0)
		return;
	const char *text = what_waits(status);
	if (text[0] != '\0' && strncmp(text, p->told, sizeof(p->told) - 1) != 0) {
		(void)snprintf(p->told, sizeof(p->told), "%s", text);
		(void)fprintf(stderr, "quorumctl: still waiting: %s\n", text);
	}
	json_decref(status);
}

/* Called about once a second. The other request has a handle of its own. */
static int on_progress(void *context, curl_off_t to_get, curl_off_t got, curl_off_t to_send, curl_off_t sent)
{
	struct qd_progress *p = context;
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

CURLcode qd_progress_begin(struct qd_progress *p, CURL *curl, const char *socket)
{
	*p = (struct qd_progress){.socket = socket};
	CURLcode status = curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, on_progress);
	if (status == CURLE_OK)
		status = curl_easy_setopt(curl, CURLOPT_XFERINFODATA, p);
	if (status == CURLE_OK)
		status = curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
	return status;
}
