/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the links to the other nodes for `cluster join`, and describes the results. Blocks for at most 2 s, and prints
 * nothing. */
#ifndef QD_QUORUMCTL_SETUP_JOIN_LINKS_H
#define QD_QUORUMCTL_SETUP_JOIN_LINKS_H

#include "conf/conf.h"
#include "net/keyfile.h"

#include <jansson.h>

/* Appends {node, network, udp, tcp, rtt_us, warning, text} for each link; of a node that nothing comes of, and that is not
 * `awaited`, one with nulls. False: nothing was tried, and why. */
bool qd_join_links(const struct qd_conf *conf, uint64_t awaited, json_t *list, char why[QD_KEYFILE_WHY_MAX]);

#endif
