/* SPDX-License-Identifier: Apache-2.0 */
/* The commands `cluster invite` and `cluster join`, and their protocol over a channel:
 *
 *   join                                         invite
 *   {node, addresses}                     ->     finds the open place of that node
 *                                         <-     {version, node, unix_ms, files, knock: true}, or {refused}
 *   installs the files, checks the machine
 *   {knock: true}                         ->     stands in for its quorumd, if not running, until the next message
 *                                         <-     {knock: true}
 *   probes all nodes (link_test.h)
 *   {take: true}                          ->     takes the place, whatever follows: a place gives at most one vote
 *                                         <-     {vote}
 *   creates its state store
 *   {done: true}                          ->
 *
 * A node that disconnects before `take` has removed the files that it wrote, and its place stays open. */
#ifndef QD_QUORUMCTL_SETUP_JOINING_H
#define QD_QUORUMCTL_SETUP_JOINING_H

#include "tools/quorumctl/ctl.h"

enum {
	QD_JOINING_ANSWER_MS =
		10000, /* for what needs no work; a replayed greeting holds others up so long */
	QD_JOINING_WORK_MS =
		180000, /* portals that do not answer, a disk that is watched, a guest before this one */
};

qd_ctl_run qd_ctl_invite_run;
qd_ctl_run qd_ctl_join_run;

#endif
