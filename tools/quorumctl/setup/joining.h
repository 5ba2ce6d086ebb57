/* SPDX-License-Identifier: Apache-2.0 */
/* `cluster invite` and `cluster join`, and what they say to each other over a channel:
 *
 *   join                                         invite
 *   {node, addresses}                     ->     which open place that is
 *                                         <-     {version, node, unix_ms, files, knock: true}, or {refused}
 *   places the files, checks the machine
 *   {knock: true}                         ->     stands in for its quorumd, if that does not run, until the next word
 *                                         <-     {knock: true}
 *   knocks at all nodes (meeting.h)
 *   {take: true}                          ->     the place is taken, whatever follows: it gives one vote at most
 *                                         <-     {vote}
 *   makes its store
 *   {done: true}                          ->
 *
 * Who hangs up before `take` has removed what it wrote, and leaves the place open. */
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
