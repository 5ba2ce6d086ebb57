/* SPDX-License-Identifier: Apache-2.0 */
/* What the runs have reached: counted in all worlds, printed and checked at the end. */
#ifndef QD_SIM_COVER_H
#define QD_SIM_COVER_H

#include "core/node.h"
#include "group/change.h"
#include "sim/faults.h"
#include "sim/judge.h"

#include <stdbool.h>
#include <stdint.h>

/* From a death to the beginning of a group elsewhere. */
struct sim_takeovers {
	uint64_t count, sum_ns, max_ns;
};

struct sim_cover {
	uint64_t faults[SIM_FAULT_COUNT];
	uint64_t pairs[QD_ARB_STATE_COUNT][QD_ARB_STATE_COUNT];
	uint64_t traces[QD_TRACE_COUNT];
	uint64_t outcomes[QD_OP_KIND_COUNT][QD_OUTCOME_COUNT];
	uint64_t pr_out[QD_PR_OUT_COUNT][QD_OUTCOME_COUNT];
	uint64_t group[QD_GROUP_STATE_COUNT];
	uint64_t steps;
	uint64_t commands;
	uint64_t landed;
	uint64_t excluded; /* landings that an exclusion of docs/internals/testing.md let pass */
	uint64_t overlaps_excluded;
	uint64_t announced;
	uint64_t groups_started;
	uint64_t heal_max_ns; /* longest from healing to a running group */
	uint64_t heal_waived;
	uint64_t maintained[2]; /* groups put into maintenance, and taken out of it */
	uint64_t renamed, disks_handed_on, moves_orphaned, restores;
	uint64_t handed_over, runners_replaced;
	uint64_t stops[SIM_STOP_COUNT]; /* of copies that were online, by their reason */
	uint64_t excuses[SIM_EXCUSE_COUNT];
	uint64_t objections[QD_OBJECTION_COUNT]; /* words of nodes about changes, by kind */
	/* where there are views */
	uint64_t states[QD_CLUSTER_STATE_COUNT][QD_CLUSTER_STATE_COUNT];
	uint64_t waits[QD_WAIT_COUNT];
	uint64_t packets[QD_MSG_KIND_COUNT];
	uint64_t refusals[QD_REFUSAL_COUNT];
	uint64_t verdicts[QD_WITNESS_VERDICT_COUNT];
	bool has_groups; /* and not one script */
	uint64_t replies[QD_REPLY_COUNT];
	uint64_t models[QD_MODEL_COUNT];
	uint64_t shares; /* worlds with a witness on a share */
	uint64_t events;
	uint64_t views;
	uint64_t views_healed_max;
	uint64_t wire_checked;
	uint64_t not_quorate; /* I6 not asked for: who is left has no majority */
	uint64_t faults_injected;
	struct sim_takeovers takeovers[QD_MODEL_COUNT][2]; /* [1]: the leader died */
};

void cover_print(const struct sim_cover *c, uint64_t seeds, bool with_views);
void cover_print_judge(const struct sim_cover *c);
void cover_print_takeovers(const struct sim_cover *c);
/* Number of faults, transitions and trace codes never seen that are not in the list of those that cannot be. */
uint32_t cover_missing(const struct sim_cover *c, bool with_views, bool print);

#endif
