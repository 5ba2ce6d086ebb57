/* SPDX-License-Identifier: Apache-2.0 */
/* Escapes text from files, users and other machines before it reaches a terminal, a log or a page. Characters that
 * would control a terminal, reverse the text direction or break the line are escaped: \x1b, \n, \u009b, \u202e, and
 * \xff for a byte that is not valid UTF-8. Everything else is unchanged, including backslashes, so clean text stays the
 * same. Pure. */
#ifndef QD_BASE_TEXT_H
#define QD_BASE_TEXT_H

#include <stddef.h>

enum {
	QD_TEXT_PIECE_MAX = 10, /* "\U000e0001" */
	QD_TEXT_GROWTH = 4,	/* "\xff" for one byte, and no piece grows more */
};

/* The first character of `from`, written as above into `to`, without a NUL: *taken bytes of `from`, which has some. The
 * bytes written. */
size_t qd_text_piece(const char *from, size_t len_bytes, char to[QD_TEXT_PIECE_MAX], size_t *taken);

/* All of it, with a NUL. What does not fit into cap_bytes is cut off behind a whole piece; QD_TEXT_GROWTH times the length
 * and one byte is always enough. The length. */
size_t qd_text_copy(const char *from, size_t len_bytes, char *to, size_t cap_bytes);

#endif
