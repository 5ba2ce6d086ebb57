/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-agent: a short-lived helper that quorum-runner starts for one action of one resource, when the action needs
 * more than running an executable. It may block: the process that started it ends it. */
#ifndef QD_HELPERS_AGENT_AGENT_H
#define QD_HELPERS_AGENT_AGENT_H

#include <stdint.h>

/* As of OCF resource agents. */
enum qd_helper_status {
	QD_HELPER_GOOD = 0,	   /* done; it runs */
	QD_HELPER_FAILED = 1,	   /* or nobody knows; standard error says why */
	QD_HELPER_NOT_RUNNING = 7, /* proved: no process is left either */
};

/* systemd start|stop|kill|monitor UNIT: over the system bus. With fewer processes than at_least it has failed. */
enum qd_helper_status qd_helper_systemd(const char *action, const char *unit, uint32_t at_least);

/* drop_in.c. 1: it is new, and systemd has to read it; 0: it was there; or a negative errno. */
int qd_helper_drop_in(const char *unit);

#endif
