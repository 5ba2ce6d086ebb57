/* SPDX-License-Identifier: Apache-2.0 */
#include "base/text.h"

#include "base/assert.h"

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

struct range {
	uint32_t first;
	uint32_t last;
};

/* Controls, breaks of lines, and what has no shape of its own but moves or hides others (Unicode 15, category Cf), without the
 * joiners U+200C and U+200D, which scripts need. In order. */
static const struct range written_out[] = {
	{0x0000, 0x0008}, {0x000a, 0x001f}, {0x007f, 0x009f}, {0x00ad, 0x00ad},	  {0x061c, 0x061c},
	{0x180e, 0x180e}, {0x200b, 0x200b}, {0x200e, 0x200f}, {0x2028, 0x202e},	  {0x2060, 0x206f},
	{0xfeff, 0xfeff}, {0xfff9, 0xfffb}, {0xfffe, 0xffff}, {0xe0000, 0xe007f},
};

static bool is_written_out(uint32_t c)
{
	for (size_t i = 0; i < sizeof(written_out) / sizeof(written_out[0]); i++) {
		if (c <= written_out[i].last)
			return c >= written_out[i].first;
	}
	return false;
}

/* The bytes that a character has by its first one; 0: none begins with it. */
static size_t length_by(uint8_t first)
{
	return first < 0x80   ? 1
	       : first < 0xc2 ? 0
	       : first < 0xe0 ? 2
	       : first < 0xf0 ? 3
	       : first < 0xf5 ? 4
			      : 0;
}

/* Of one character; 0: it is no UTF-8 (RFC 3629: shortest forms, no surrogates, up to U+10FFFF). */
static size_t decode(const uint8_t *from, size_t len_bytes, uint32_t *out)
{
	static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
	const size_t n = length_by(from[0]);
	if (n == 0 || n > len_bytes)
		return 0;
	uint32_t c = n == 1 ? from[0] : from[0] & 0x7fu >> n;
	for (size_t i = 1; i < n; i++) {
		if ((from[i] & 0xc0) != 0x80)
			return 0;
		c = c << 6 | (from[i] & 0x3fu);
	}
	*out = c;
	return c < least[n] || (c >= 0xd800 && c < 0xe000) || c > 0x10ffff ? 0 : n;
}

static size_t write_out(uint32_t c, char kind, size_t digits, char *to)
{
	to[0] = '\\';
	to[1] = kind;
	for (size_t i = 0; i < digits; i++)
		to[2 + i] = "0123456789abcdef"[c >> 4 * (digits - 1 - i) & 0xf];
	return 2 + digits;
}

size_t qd_text_piece(const char *from, size_t len_bytes, char to[QD_TEXT_PIECE_MAX], size_t *taken)
{
	const uint8_t *bytes = (const uint8_t *)from;
	uint32_t c = 0;
	qd_assert(len_bytes > 0);
	*taken = decode(bytes, len_bytes, &c);
	if (*taken == 0) {
		*taken = 1;
		return write_out(bytes[0], 'x', 2, to);
	}
	if (!is_written_out(c)) {
		memcpy(to, from, *taken);
		return *taken;
	}
	if (c == '\n' || c == '\r') {
		to[0] = '\\';
		to[1] = c == '\n' ? 'n' : 'r';
		return 2;
	}
	return c < 0x80	     ? write_out(c, 'x', 2, to)
	       : c < 0x10000 ? write_out(c, 'u', 4, to)
			     : write_out(c, 'U', 8, to);
}

size_t qd_text_copy(const char *from, size_t len_bytes, char *to, size_t cap_bytes)
{
	size_t at = 0;
	size_t taken = 0;
	qd_assert(cap_bytes > 0);
	for (size_t i = 0; i < len_bytes; i += taken) {
		char piece[QD_TEXT_PIECE_MAX];
		const size_t n = qd_text_piece(from + i, len_bytes - i, piece, &taken);
		if (n >= cap_bytes - at)
			break;
		memcpy(to + at, piece, n);
		at += n;
	}
	to[at] = '\0';
	return at;
}

static size_t append(char *to, size_t at, size_t cap_bytes, const char *from, const char *end)
{
	while (from != end && *from != '\0' && at + 1 < cap_bytes)
		to[at++] = *from++;
	to[at] = '\0';
	return at;
}

/* Behind the scheme. A URL whose scheme is missing or mistyped shows by its query. The end of `text`: it is no URL. */
static const char *authority_of(const char *text)
{
	const char *p = text;
	for (bool asks = false; *p != '\0'; p++) {
		if (p[0] == ':' && p[1] == '/' && p[2] == '/')
			return p + 3;
		asks = asks || *p == '?';
		if (asks && *p == '=')
			return text;
	}
	return p;
}

bool qd_text_hide_url(const char *from, char *to, size_t cap_bytes)
{
	const char *begin = authority_of(from), *host = NULL, *query = NULL;
	qd_assert(cap_bytes > 0);
	for (const char *p = begin; *p != '\0'; p++) {
		host = *p == '@' ? p : host; /* a password may have any character */
		query = query == NULL && (*p == '?' || *p == '#') ? p + 1 : query;
	}
	size_t at = append(to, 0, cap_bytes, from, begin);
	if (host != NULL)
		at = append(to, at, cap_bytes, "***", NULL);
	if (host != NULL && query != NULL && query <= host) /* either reading shows a part of a secret */
		return true;
	at = append(to, at, cap_bytes, host != NULL ? host : begin, query);
	if (query != NULL)
		(void)append(to, at, cap_bytes, "***", NULL);
	return host != NULL || query != NULL;
}
