/* SPDX-License-Identifier: Apache-2.0 */
/* systemd starts quorumd again at once, so that it is back before the other nodes miss it. One that keeps failing must not spin,
 * and systemd before 254 has one RestartSec for both cases. */
#ifndef QD_DAEMON_PACE_H
#define QD_DAEMON_PACE_H

/* Returns no sooner than a second after it has for the start before. `folder` remembers that; NULL: it returns at once. */
void qd_pace_start(const char *folder);

#endif
