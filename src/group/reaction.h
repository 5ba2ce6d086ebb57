/* SPDX-License-Identifier: Apache-2.0 */
/* The rules of `on_failure`: the reaction to each kind of failure of a resource. The lifecycle applies it. Pure. */
#ifndef QD_GROUP_REACTION_H
#define QD_GROUP_REACTION_H

#include <stdbool.h>
#include <stdint.h>

enum { QD_STATUS_RULES_MAX = 5 }; /* of one resource; with them the rules fill 16 bytes */

/* What has failed. */
enum qd_cause {
	QD_CAUSE_MONITOR = 0, /* any other failure of an online resource */
	QD_CAUSE_START,
	QD_CAUSE_TCP,
	QD_CAUSE_HTTP,
	QD_CAUSE_FILE,
	QD_CAUSE_PING,
	QD_CAUSE_COUNT,
};

enum qd_reaction {
	QD_REACT_UNSET = 0, /* no rule: as QD_REACT_RESTART, but a lasting fault may move at once */
	QD_REACT_RESTART,   /* restart_action and restart_threshold say what follows */
	QD_REACT_MOVE,	    /* the group is given up on this node at once */
	QD_REACT_WAIT,	    /* it is stopped, and started again and again; no failure is counted */
	QD_REACT_STOP,	    /* it stays failed, and with it what needs it */
	QD_REACT_COUNT,
};

/* How something went wrong. */
struct qd_fault {
	enum qd_cause cause;
	uint8_t status;	 /* exit status of the agent or command; 0: none */
	bool lasting;	 /* no retry helps: it is not installed, or refuses its parameters */
	bool blameless;	 /* of a check: the node failed to complete it, so it proves nothing */
	bool lacking;	 /* the node lacks a carrier or the bus */
	bool unreadable; /* of a check: the disk with its program fails or hangs */
	bool starved;	 /* the group's disks do not answer or the memory is short, now or a moment ago */
};

/* The cause is an added check (check_tcp ...), whose target may be outside the node. */
static inline bool qd_cause_is_check(enum qd_cause cause)
{
	return cause >= QD_CAUSE_TCP;
}

/* Each reaction is an enum qd_reaction. */
struct qd_reactions {
	uint8_t by_cause[QD_CAUSE_COUNT];
	uint8_t statuses[QD_STATUS_RULES_MAX]; /* 0: no more */
	uint8_t by_status[QD_STATUS_RULES_MAX];
};

/* The rule of its exit status, else that of its cause. */
enum qd_reaction qd_reaction_to(const struct qd_reactions *rules, struct qd_fault fault);
bool qd_reactions_are_good(const struct qd_reactions *rules);

/* As the configuration has them. */
const char *qd_cause_name(enum qd_cause cause);
const char *qd_reaction_name(enum qd_reaction reaction);

#endif
