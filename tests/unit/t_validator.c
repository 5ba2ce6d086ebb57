/* SPDX-License-Identifier: Apache-2.0 */
/* The thread that reads configurations, on a machine that has stalled. */
#include "unit.h"

#include "daemon/orders/validator.h"
#include "quorumd/errors.h"

#include <sched.h>

static struct qd_validator *validator;

/* What follows the timeout; NULL: nothing. */
static const struct qd_validation *after_timeout(enum qd_validator_slot slot)
{
	const struct qd_conf_text text = {.name = "configuration", .text = "nodes: [", .len_bytes = 8};
	const struct qd_mono late = qd_mono_add(QD_MONO_ZERO, qd_span_ms(QD_VALIDATOR_MS));
	const struct qd_validation *result = NULL;
	do { /* the thread may be faster */
		UNIT_OK(qd_validator_ask(validator, slot, &text, 1, QD_MONO_ZERO));
		result = qd_validator_done(validator, slot, late);
	} while (result->status != -QD_ERR_TIMEOUT);
	while (!qd_validator_is_free(validator, slot)) {
		(void)sched_yield();
		result = qd_validator_done(validator, slot, late);
	}
	return result;
}

static void a_late_result(void)
{
	struct qd_loop loop;
	UNIT_EQUAL(qd_loop_open(&loop), 0);
	UNIT_EQUAL(qd_validator_open(&loop, "/dev/null", "", &validator), 0);
	const struct qd_validation *stored = after_timeout(QD_VALIDATOR_STORED);
	UNIT_OK(stored != NULL && stored->status != -QD_ERR_TIMEOUT);
	UNIT_OK(after_timeout(QD_VALIDATOR_CHANGE) == NULL);
	qd_validator_close(validator);
	qd_loop_close(&loop);
}

static const struct unit_test TESTS[] = {
	{"the configuration in force is applied late, and a change that was refused stays so", a_late_result},
};

int main(void)
{
	return unit_run("t_validator", TESTS, UNIT_COUNT(TESTS));
}
