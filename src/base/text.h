/* SPDX-License-Identifier: Apache-2.0 */
/* Escapes text from files, users and other machines before it reaches a terminal, a log or a page. Characters that
 * would control a terminal, reverse the text direction or break the line are escaped: \x1b, \n, \u009b, \u202e, and
 * \xff for a byte that is not valid UTF-8. Everything else is unchanged, including backslashes, so clean text stays the
 * same. Pure. */
#ifndef QD_BASE_TEXT_H
#define QD_BASE_TEXT_H

#include <stdbool.h>
#include <stddef.h>

enum {
	QD_TEXT_PIECE_MAX = 10, /* "\U000e0001" */
	QD_TEXT_GROWTH = 4,	/* "\xff" for one byte, and no piece grows more */
};

/* Escapes the first character of the non-empty `from` into `to`, without a NUL, and sets *taken to the bytes consumed.
 * Returns the bytes written. */
size_t qd_text_piece(const char *from, size_t len_bytes, char to[QD_TEXT_PIECE_MAX], size_t *taken);

/* Escapes the whole text, with a NUL, and returns its length. It is truncated after the last whole piece that fits.
 * QD_TEXT_GROWTH times the length, plus one byte, is always enough. */
size_t qd_text_copy(const char *from, size_t len_bytes, char *to, size_t cap_bytes);

/* Copies a text that ends with a URL, with "***" in place of its user and password, and of its query. It is truncated if
 * it does not fit. Returns whether anything was replaced. */
bool qd_text_hide_url(const char *from, char *to, size_t cap_bytes);

#endif
