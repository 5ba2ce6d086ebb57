/* SPDX-License-Identifier: Apache-2.0 */
/* The event loop's side of the state store probes: schedules the next probe, holds the last result, and detects a probe
 * that hangs. A probe also stores a configuration that is not yet proposed. Never blocks, and makes no decisions. */
#ifndef QD_STORE_MONITOR_H
#define QD_STORE_MONITOR_H

#include "base/time.h"
#include "store/state_store.h"

enum {
	QD_STORE_PROBE_MS = 5000,	/* one synchronous write so often */
	QD_STORE_PROBE_AGAIN_MS = 1000, /* while something is wrong */
};

enum qd_staging {
	QD_STAGING_NONE = 0,
	QD_STAGING_BUSY,
	QD_STAGING_DONE,
	QD_STAGING_FAILED, /* `staging_why` */
};

struct qd_store_monitor {
	struct qd_state_store *store; /* borrowed */
	const char *state_dir;	      /* borrowed */
	struct qd_span limit;	      /* a probe that takes longer counts as failed until it ends */
	enum qd_store_health health;
	char why[QD_STATE_WHY_MAX];	/* "" with QD_STORE_OK */
	char exposed[QD_STATE_WHY_MAX]; /* as the last probe has it */
	enum qd_staging staging;
	char staging_why[QD_STATE_WHY_MAX];
	bool has_probed;
	bool overdue; /* the store does not answer */
	/* private */
	bool open;
	bool sweeps;	   /* the next probe does, and is due */
	struct qd_mono at; /* open: it is overdue then; else the next one is due */
	char *given;	   /* owned: the text that the open probe has */
	char *waiting;	   /* owned: the text for the next one */
	size_t waiting_bytes;
};

/* Every turn, and at _deadline() at the latest. True: `health` or `why` has changed. */
bool qd_store_monitor_tick(struct qd_store_monitor *m, struct qd_mono now);
struct qd_mono qd_store_monitor_deadline(const struct qd_store_monitor *m);

/* Make `text` (copied) durable without the reserve, and try a promise. `staging` says how the newest such call stands. */
void qd_store_monitor_stage(struct qd_store_monitor *m, const char *text, size_t len_bytes);

/* A change was refused: its text is removed. */
void qd_store_monitor_sweep(struct qd_store_monitor *m);

/* After qd_state_close(), with what that returned. */
void qd_store_monitor_close(struct qd_store_monitor *m, bool has_ended);

#endif
