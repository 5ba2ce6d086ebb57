/* SPDX-License-Identifier: Apache-2.0 */
/* Implements check_http: tests whether a page is served. */
#ifndef QD_HELPERS_CHECK_HTTP_H
#define QD_HELPERS_CHECK_HTTP_H

#include <stdbool.h>
#include <stddef.h>

/* With a status from 200 to 399. `why` gets the status, or why there is none. A limit that runs out is doubled for
 * the next attempt; 0: there is none. */
bool qd_http_is_served(const char *url, int *limit_ms, char *why, size_t why_cap);

#endif
