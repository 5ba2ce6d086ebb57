/* SPDX-License-Identifier: Apache-2.0 */
/* The files of web/, embedded unchanged in the program. The page and the API therefore always have the same version,
 * and no request ever names a file on the machine. */
#ifndef QD_API_CONSOLE_PAGE_H
#define QD_API_CONSOLE_PAGE_H

struct qd_page {
	const char *url;
	const char *type;
	const char *text;
};

/* Static; NULL: there is none at this path. */
const struct qd_page *qd_page_find(const char *url);

#endif
