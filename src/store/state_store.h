/* SPDX-License-Identifier: Apache-2.0 */
/* The state store: holds the node's persistent membership state (struct qd_state, docs/internals/formats/state-store.md)
 * and the cluster configurations, on the local disk beside the incarnation. It is read at startup and written by a
 * dedicated thread, so that a slow disk delays no heartbeat and no renewal. One job at a time; qd_state_open() allocates
 * everything. */
#ifndef QD_STORE_STATE_STORE_H
#define QD_STORE_STATE_STORE_H

#include "codec/state.h"
#include "store/probe.h"

enum {
	QD_STATE_WHY_MAX = QD_CONFIGS_WHY_MAX,
};

struct qd_state_store;

struct qd_state_options {
	const char *state_dir;
	uint32_t node_id;
	uint8_t machine_id[QD_QDISK_ID_BYTES];
	uint8_t cluster_id[QD_STATE_CLUSTER_BYTES]; /* of the key file */
	/* Of a store that is made, or still untouched: the header from the configuration file (the digest of its text is filled
	 * in here), and the configuration. */
	const struct qd_conf_header *first;
	const char *first_config;
	size_t first_config_bytes;
};

/* What was found. */
enum qd_state_found {
	QD_STATE_FOUND_OWN = 0, /* this node's own store */
	QD_STATE_FOUND_NEW,	/* there was none: no vote */
	QD_STATE_FOUND_COPIED,	/* of this node, but copied or restored from a copy: no vote */
	QD_STATE_FOUND_LOST,	/* damaged: as new, no vote */
	QD_STATE_FOUND_COUNT,
};

/* A node that has said nothing to anybody yet: its configuration is still that of its file. */
static inline bool qd_state_untouched(const struct qd_state *stored)
{
	return stored->promised == 0 && stored->installed.epoch == 0;
}

/* The newest header in state_dir, whoever wrote it. 0; -QD_ERR_NOT_FOUND: there is none; -QD_ERR_REFUSED (a newer format)
 * or -QD_ERR_IO and why[QD_STATE_WHY_MAX]. */
int qd_state_peek(const char *state_dir, struct qd_conf_header *head, char *why);

/* The same before the start, when which configuration counts is to be known, and the node's own name is not yet; and which
 * node wrote it. -QD_ERR_NOT_FOUND for an untouched store, too, because then the file counts. */
int qd_state_peek_used(const char *state_dir, struct qd_conf_header *head, uint32_t *node_id, char *why);

/* Read the store, or make it, and make durable what was read; start the thread. *kept is what the core begins with. 0;
 * -QD_ERR_REFUSED: of another machine, node or cluster, or of a newer format; -QD_ERR_NOT_FOUND: the configuration that the header
 * names is not there; -QD_ERR_IO, -QD_ERR_NOMEM. `why` says what to do; with 0 and another *found than OWN, what there is
 * to know (for the log), else "". The caller ends it with qd_state_close(). */
int qd_state_open(const struct qd_state_options *options, struct qd_state_store **out,
		  struct qd_state *stored, enum qd_state_found *found, char *why);

/* What qd_state_open() would find or refuse. Changes nothing, and needs no first configuration. */
int qd_state_inspect(const struct qd_state_options *options, enum qd_state_found *found, char *why);

/* `cluster create`: the first store of a node, with a vote. -QD_ERR_REFUSED: there is one already. No thread. */
int qd_state_create(const struct qd_state_options *options, char *why);

/* Readable from when a job is done until qd_state_drain(); after that, ask for each kind whether it is. */
int qd_state_fd(const struct qd_state_store *s);
void qd_state_drain(struct qd_state_store *s);

/* ---- what is kept: one job at a time */

/* No job is under way: the next one may be given. */
bool qd_state_idle(const struct qd_state_store *s);

/* QD_ACTION_PERSIST: make *kept (copied) durable, and before it the configuration that its header names: `body` (borrowed until the job
 * is done), or NULL where it is in the store already. Only when idle. */
void qd_state_write_async(struct qd_state_store *s, uint64_t turn, const struct qd_state *stored,
			  const char *body, size_t body_bytes);

/* Whether that job is done. Then *turn is its turn, *ok whether it is durable; if not, what was kept before still is, and
 * why[QD_STATE_WHY_MAX] says what is wrong. With *ok, `why` may name a lesser trouble (the history), else it is "". */
bool qd_state_done(struct qd_state_store *s, uint64_t *turn, bool *ok, char *why);

/* ---- configurations alone, and the history, for operators and other nodes: one job at a time; what is to be kept comes first */

enum qd_config_job_kind {
	QD_CONFIG_JOB_NONE = 0,
	QD_CONFIG_JOB_PUT, /* before QD_EVENT_CHANGE: make `text` durable, try a promise; the digest is in the result */
	QD_CONFIG_JOB_GET,     /* the configuration of `digest` into to[cap_bytes] */
	QD_CONFIG_JOB_HISTORY, /* which configurations were in force, oldest first */
	QD_CONFIG_JOB_COUNT,
};

struct qd_config_job {
	enum qd_config_job_kind kind;
	uint64_t turn;
	const char *text; /* borrowed until the job is done */
	size_t text_bytes;
	char *to; /* borrowed until the job is done */
	size_t cap_bytes;
	uint8_t digest[QD_DIGEST_BYTES];
};

struct qd_config_result {
	uint64_t turn;
	int status; /* 0; -QD_ERR_NOT_FOUND, -QD_ERR_INVALID (too long) or -QD_ERR_IO, and why */
	uint8_t digest[QD_DIGEST_BYTES];
	size_t body_bytes; /* of GET */
	uint32_t count;	   /* of HISTORY */
	struct qd_config_entry history[QD_CONFIGS_HISTORY];
	char why[QD_STATE_WHY_MAX];
};

bool qd_state_config_idle(const struct qd_state_store *s);
void qd_state_config_async(struct qd_state_store *s, const struct qd_config_job *job);

/* The result, valid until the next such job; NULL: none is done. */
const struct qd_config_result *qd_state_config_done(struct qd_state_store *s);

/* ---- probes (store/probe.h): one at a time, after all other jobs */

/* `text` is borrowed until it is done, or NULL. */
void qd_state_probe_async(struct qd_state_store *s, const char *text, size_t text_bytes, bool sweeps);
/* The result, valid until the next probe; NULL: none is done. */
const struct qd_store_probe *qd_state_probe_done(struct qd_state_store *s);

/* Ends the thread. False: it hangs in the disk, and is left behind after two seconds, with its memory: the process ends. */
bool qd_state_close(struct qd_state_store *s);

#endif
