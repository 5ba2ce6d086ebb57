/* SPDX-License-Identifier: Apache-2.0 */
/* Parses quorum-api's responses into the structs of quorumd.h. */
#ifndef QD_LIBQUORUMD_OWNERSHIP_H
#define QD_LIBQUORUMD_OWNERSHIP_H

#include <quorumd/quorumd.h>

#include <stddef.h>

/* 0, -QD_ERR_PROTOCOL (it is no status and no error of quorum-api). An error of quorum-api gives known = false. */
int qd_ownership_parse(const char *text, size_t len_bytes, struct qd_ownership *out);

/* The body of /v1/groups/NAME: 0, -QD_ERR_NOT_FOUND, -QD_ERR_UNREACHABLE (another error of quorum-api), -QD_ERR_PROTOCOL. */
int qd_whereabouts_parse(const char *text, size_t len_bytes, struct qd_whereabouts *out);

#endif
