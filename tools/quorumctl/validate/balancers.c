/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/validate/balancers.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { WORD_MAX = 256 }; /* a longer one is cut, and then neither an address nor a keyword */

struct words {
	const char *at;
	const char *end;
	size_t line;
	bool first; /* the word begins its line, or follows a brace */
	char word[WORD_MAX];
};

static bool is_among(char c, const char *set)
{
	return c != '\0' && strchr(set, c) != NULL;
}

/* Without comments; a brace is a word. False: the text is over. */
static bool next(struct words *w)
{
	bool comment = false;
	w->first = w->word[0] == '\0' || is_among(w->word[0], "{}");
	for (; w->at < w->end && (comment || *w->at == '\0' || is_among(*w->at, " \t\r\n\"#!")); w->at++) {
		comment = *w->at != '\n' && (comment || is_among(*w->at, "#!"));
		w->first = w->first || *w->at == '\n';
		w->line += *w->at == '\n' ? 1 : 0;
	}
	if (w->at == w->end)
		return false;
	const char *begin = w->at++;
	while (!is_among(*begin, "{}") && w->at < w->end && !is_among(*w->at, " \t\r\n\"#!{}"))
		w->at++;
	const size_t len = (size_t)(w->at - begin) < WORD_MAX ? (size_t)(w->at - begin) : WORD_MAX - 1;
	memcpy(w->word, begin, len);
	w->word[len] = '\0';
	return true;
}

/* "0A010064:0050", "[fd00:0001:0000:0000:0000:0000:0000:0064]:0050". */
static bool kernel_address(char *word, struct qd_address *out)
{
	if (word[0] == '[') {
		word[strcspn(word, "]")] = '\0';
		return qd_address_parse(word + 1, out);
	}
	if (strspn(word, "0123456789ABCDEF") != 8 || word[8] != ':')
		return false;
	const unsigned long number = strtoul(word, NULL, 16);
	*out = (struct qd_address){.family = AF_INET};
	for (unsigned i = 0; i < 4; i++)
		out->bytes[i] = (uint8_t)(number >> (24 - 8 * i));
	return true;
}

void qd_balancer_read_ipvs(const char *text, size_t len_bytes, const struct qd_balancer_calls *calls)
{
	struct words w = {.at = text, .end = text + len_bytes, .line = 1};
	bool service = false; /* the word before named its protocol; real servers follow a "->" */
	while (next(&w)) {
		struct qd_address a;
		if (service && kernel_address(w.word, &a))
			calls->address(calls->context, &a, false, w.line);
		service = w.first && strcmp(w.word, "->") != 0;
	}
}

void qd_balancer_read_keepalived(const char *text, size_t len_bytes, const struct qd_balancer_calls *calls)
{
	struct words w = {.at = text, .end = text + len_bytes, .line = 1};
	bool moving = false;		      /* in a list of virtual addresses */
	bool server = false, include = false; /* of the word before */
	while (next(&w)) {
		struct qd_address a;
		if (include)
			calls->include(calls->context, w.word);
		w.word[w.word[0] != '/' ? strcspn(w.word, "/") : 1] = '\0';
		if ((server || (moving && w.first)) && qd_address_parse(w.word, &a))
			calls->address(calls->context, &a, !server, w.line);
		moving = strncmp(w.word, "virtual_ipaddress", 17) == 0 || (moving && w.word[0] != '}');
		server = strcmp(w.word, "virtual_server") == 0;
		include = w.first && strncmp(w.word, "include", 7) == 0 && strlen(w.word) <= 8;
	}
}
