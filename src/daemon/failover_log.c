/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/failover_log.h"

#include "store/file_writer.h"
#include "quorumd/errors.h"

#include <stdlib.h>

enum {
	GATHER_MS = 1000
}; /* a start changes with each of its resources, and has the disk to itself meanwhile */

struct qd_failover_log {
	struct qd_history *history;
	uint32_t node_id;
	struct qd_file_writer *file;
};

static bool read_starts(void *context, const uint8_t *data, size_t len_bytes)
{
	const struct qd_failover_log *d = context;
	return qd_starts_read(d->history, d->node_id, data, len_bytes);
}

static size_t write_starts(void *context, uint8_t *to)
{
	const struct qd_failover_log *d = context;
	return qd_starts_write(d->history, d->node_id, to);
}

int qd_failover_log_open(const struct qd_failover_log_config *config, struct qd_failover_log **out)
{
	struct qd_failover_log *d = calloc(1, sizeof *d);
	const struct qd_file_writer_config file = {
		.state_dir = config->state_dir,
		.file = QD_FAILOVER_LOG_FILE,
		.what = "history",
		.cap_bytes = QD_STARTS_BYTES_MAX,
		.gather = qd_span_ms(GATHER_MS),
		.changes = &config->history->start_record_changes,
		.read = read_starts,
		.write = write_starts,
		.contents = d,
		.log_fn = config->log_fn,
		.context = config->context,
	};
	*out = NULL;
	if (d == NULL)
		return -QD_ERR_NOMEM;
	*d = (struct qd_failover_log){.history = config->history, .node_id = config->node_id};
	const int rc = qd_file_writer_open(&file, &d->file);
	if (rc == 0)
		*out = d;
	else
		free(d);
	return rc;
}

void qd_failover_log_tick(struct qd_failover_log *d, struct qd_mono now)
{
	qd_file_writer_tick(d->file, now);
}

void qd_failover_log_close(struct qd_failover_log *d)
{
	if (d != NULL)
		qd_file_writer_close(d->file);
	free(d);
}
