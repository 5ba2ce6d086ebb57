/* SPDX-License-Identifier: Apache-2.0 */
/* The quorum-runners of a simulated machine. Each runs src/supervisor, as the real one does. Part of sim/sim.h. */
#ifndef QD_SIM_RUNNERS_H
#define QD_SIM_RUNNERS_H

#include "supervisor/supervisor.h"

enum {
	SIM_ORDERS_MAX = 2048, /* in the socket to a runner, */
	SIM_REPORTS_MAX = 256, /* and from it */
	SIM_RUNNERS_MAX = 2,   /* of one machine: the one with the lock, and one that waits for it */
};

enum sim_order_kind {
	SIM_ORDER_TABLE = 0,
	SIM_ORDER_LEASE,
	SIM_ORDER_GROUP,
	SIM_ORDER_RESTART, /* of resources, by an operator */
	SIM_ORDER_END,	   /* of the socket: quorumd is gone */
};

struct sim_order {
	enum sim_order_kind kind;
	uint32_t group;
	uint32_t resource_id;
	struct qd_group_order to_group;
	struct qd_window lease;
	struct qd_relief relief;
	uint64_t epoch;
	struct qd_definition *table; /* with one user */
};

struct sim_report {
	struct qd_runner_group group;
	uint64_t turn;
};

struct qd_child_link {
	struct sim_machine *host;
};

/* One quorum-runner, or the one that its spare will start. */
struct qd_machine {
	struct sim *sim;
	struct sim_machine *host;
	struct qd_child_link link;
	uint32_t number;  /* of its process */
	uint64_t wakes_t; /* it does nothing before: it starts, or it has died or hangs */
	bool is_replaced; /* then */
	bool is_lost;	  /* it has read the end of its socket */
	bool has_asked;	  /* `other` is its request to the runner with the lock, */
	bool has_answer;  /* or what that has answered */
	bool reset_is_due;
	uint64_t turn_t;    /* something waits for it from then on */
	uint64_t answer_at; /* local; its next look at a request */
	uint32_t first_order, order_count;
	struct qd_supervisor supervisor;
	struct qd_record record; /* as its spare has it */
	struct qd_record other;
	struct sim_order orders[SIM_ORDERS_MAX];
};

/* --- runners.c: one runner's turns */
void runners_init(struct qd_machine *runner, struct sim *s, struct sim_machine *m);
void runners_send(struct qd_machine *runner, const struct sim_order *order);
void runners_turn(struct qd_machine *runner);
uint64_t runners_due_t(const struct qd_machine *runner);
/* Its process is gone. */
void runners_end(struct qd_machine *runner);
/* The instance of the runner that has the lock; NULL: none has begun. */
struct qd_instance *supervisor_instance(const struct sim *s, const struct sim_machine *m, uint32_t group);

/* --- adoption.c: how one runner follows another */
void adoption_poll(struct qd_machine *runner, struct qd_mono now);
/* True: it has handed its groups over, or has passed the lock on, and is gone. */
bool adoption_hands_over(struct qd_machine *runner, struct qd_mono now);
uint64_t adoption_deadline(const struct qd_machine *runner); /* local */
void adoption_replace(struct qd_machine *runner, struct qd_mono now);
void adoption_runner_lost(struct sim *s, struct sim_machine *m);
void adoption_check_lapse(const struct qd_machine *runner);
void adoption_trap_change(struct sim *s, struct sim_machine *m);
void adoption_note_adopted(const struct qd_instance *instance);
void adoption_check_lease(struct sim *s, struct sim_machine *m); /* quorumd sends one */
/* A view is in its store, and it does not know that yet. */
void adoption_trap(struct sim *s, struct sim_machine *m);

#endif
