/* SPDX-License-Identifier: Apache-2.0 */
/* libcurl is loaded on first use. With the thirty libraries that it needs, it would be most of the cost of every other check,
 * and that is paid during a takeover, beside the start of the service. */
#include "helpers/check/http.h"

#include <curl/curl.h>

#include <dlfcn.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#define LIBRARY "libcurl.so.4"

struct curl {
	__typeof__(curl_easy_init) *init;
	__typeof__(curl_easy_setopt) *setopt;
	__typeof__(curl_easy_perform) *perform;
	__typeof__(curl_easy_getinfo) *getinfo;
	__typeof__(curl_easy_strerror) *strerror;
	__typeof__(curl_easy_cleanup) *cleanup;
};

/* `to` is a pointer to a function. */
static bool find(void *library, const char *name, void *to)
{
	void *symbol = dlsym(library, name);
	memcpy(to, (const void *)&symbol, sizeof symbol);
	return symbol != NULL;
}

/* It stays loaded. */
static bool load(struct curl *c)
{
	void *library = dlopen(LIBRARY, RTLD_NOW);
	return library != NULL && find(library, "curl_easy_init", (void *)&c->init) &&
	       find(library, "curl_easy_setopt", (void *)&c->setopt) &&
	       find(library, "curl_easy_perform", (void *)&c->perform) &&
	       find(library, "curl_easy_getinfo", (void *)&c->getinfo) &&
	       find(library, "curl_easy_strerror", (void *)&c->strerror) &&
	       find(library, "curl_easy_cleanup", (void *)&c->cleanup);
}

static size_t ignore(const char *data, size_t size, size_t count, void *context)
{
	(void)data;
	(void)context;
	return size * count;
}

static CURLcode fetch(const struct curl *curl, CURL *c, const char *url, int limit_ms, long *status)
{
	CURLcode rc = curl->setopt(c, CURLOPT_URL, url);
	if (rc == CURLE_OK)
		rc = curl->setopt(c, CURLOPT_WRITEFUNCTION, ignore);
	if (rc == CURLE_OK)
		rc = curl->setopt(c, CURLOPT_TIMEOUT_MS, (long)limit_ms);
	if (rc == CURLE_OK)
		rc = curl->setopt(c, CURLOPT_NOSIGNAL, 1L);
	if (rc == CURLE_OK)
		rc = curl->setopt(c, CURLOPT_PROTOCOLS_STR, "http,https");
	if (rc == CURLE_OK)
		rc = curl->perform(c);
	return rc == CURLE_OK ? curl->getinfo(c, CURLINFO_RESPONSE_CODE, status) : rc;
}

bool qd_http_is_served(const char *url, int *limit_ms, char *why, size_t why_cap)
{
	struct curl curl;
	long status = 0;
	if (!load(&curl)) {
		(void)snprintf(why, why_cap, LIBRARY " cannot be loaded: install libcurl");
		return false;
	}
	CURL *c = curl.init();
	const CURLcode rc = c != NULL ? fetch(&curl, c, url, *limit_ms, &status) : CURLE_FAILED_INIT;
	if (rc == CURLE_OPERATION_TIMEDOUT && *limit_ms < INT_MAX / 2)
		*limit_ms *= 2;
	if (rc == CURLE_OK)
		(void)snprintf(why, why_cap, "HTTP status %ld", status);
	else
		(void)snprintf(why, why_cap, "%s", curl.strerror(rc));
	curl.cleanup(c);
	return rc == CURLE_OK && status >= 200 && status < 400;
}
