/* SPDX-License-Identifier: Apache-2.0 */
/* Collects lines from all nodes for a client: the output of resources, which quorum-runner spools in each node's run_dir,
 * or the disks that each node sees. */
#include "daemon/shell_state.h"
#include "os/spool.h"
#include "scsi/find.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	NODE_BYTES = 1 << 18, /* of one node; in a large group the first resources use it up */
	ALL_BYTES = 1 << 20,
	LIMIT_MS = 5000,
};

struct qd_shell_output {
	struct qd_rpc_call call;
	size_t all_len;
	char all[ALL_BYTES]; /* for the client */
	char own[NODE_BYTES];
};

/* Lines on their way into a buffer. */
struct writer {
	char *to;
	size_t len;
	const char *resource;
};

static void add_line(void *context, int64_t unix_ms, const char *line, size_t len_bytes)
{
	struct writer *w = context;
	const int len = snprintf(w->to + w->len, NODE_BYTES - w->len, "%" PRId64 " %s %.*s\n", unix_ms,
				 w->resource, (int)len_bytes, line);
	if (len > 0 && (size_t)len < NODE_BYTES - w->len)
		w->len += (size_t)len; /* else it is cut off before this line */
}

/* Writes lines "UNIX-MS RESOURCE TEXT" to `own`, or the single line "-" if this node has no spool. */
static size_t write_output(const struct qd_shell *s, uint32_t group, uint32_t resource)
{
	struct writer w = {.to = s->output->own};
	char folder[QD_RUNNER_FILE_MAX];
	const struct qd_table *t = qd_shell_groups_table(s->groups);
	const struct qd_table_group *g = t != NULL ? qd_table_find(t, group) : NULL;
	qd_runner_output(&s->conf, folder);
	if (!qd_spool_is_there(folder))
		return (size_t)snprintf(w.to, NODE_BYTES, "-\n");
	for (uint32_t i = 0; g != NULL && i < g->count; i++) {
		char name[QD_SPOOL_NAME_MAX];
		w.resource = qd_table_text(t, qd_table_resources(t)[g->first + i].name);
		(void)snprintf(name, sizeof name, "%s:%s", qd_table_text(t, g->name), w.resource);
		if (resource == 0 || qd_group_id(w.resource) == resource)
			qd_spool_read(folder, name, add_line, &w);
	}
	return w.len;
}

/* The line "-", and one with the world wide name of each disk. The kernel has them in memory: no disk is asked. */
static size_t write_disks(char to[NODE_BYTES])
{
	struct qd_disk_inventory inventory;
	size_t len = (size_t)snprintf(to, NODE_BYTES, "-\n");
	qd_disk_inventory_read(&inventory);
	for (size_t i = 0; i < inventory.count && len + QD_DISK_WWID_MAX < NODE_BYTES; i++)
		if (!qd_disk_inventory_has(&inventory, i, inventory.entries[i].wwid))
			len += (size_t)snprintf(to + len, NODE_BYTES - len, "%s\n",
						inventory.entries[i].wwid);
	qd_disk_inventory_free(&inventory);
	return len;
}

static size_t write_own(const struct qd_shell *s, const struct qd_rpc_request *r)
{
	return r->kind == QD_RPC_DISKS ? write_disks(s->output->own) : write_output(s, r->group, r->to);
}

static void on_request(void *context, const struct qd_rpc_incoming *in)
{
	const struct qd_shell *s = context;
	uint8_t digest[QD_DIGEST_BYTES];
	const size_t len = write_own(s, &in->request);
	qd_transfer_put(qd_rpc_transfer(s->rpc), QD_TRANSFER_OUTPUT, s->output->own, len, digest);
	qd_rpc_reply_digest(s->rpc, in->id, digest);
}

/* ------------------------------------------------ for a client */

/* Appends the lines, each prefixed with the node's id. */
static void add_node(struct qd_shell_output *o, uint32_t node, const char *text, size_t len_bytes)
{
	size_t at = 0;
	while (at < len_bytes) {
		const char *end = memchr(text + at, '\n', len_bytes - at);
		const size_t len = end != NULL ? (size_t)(end - text) - at : len_bytes - at;
		const int written = snprintf(o->all + o->all_len, ALL_BYTES - o->all_len,
					     "%" PRIu32 " %.*s\n", node, (int)len, text + at);
		if (written < 0 || (size_t)written >= ALL_BYTES - o->all_len)
			return;
		o->all_len += (size_t)written;
		at += len + 1;
	}
}

static void on_answer(void *context, const struct qd_rpc_answer *a)
{
	const struct qd_shell *s = context;
	uint8_t digest[QD_DIGEST_BYTES];
	if (a->is_payload)
		add_node(s->output, a->from, (const char *)a->data, a->len_bytes);
	else if (a->data != NULL && qd_rpc_digest_decode(a->data, a->len_bytes, digest))
		qd_rpc_follow(&s->output->call, a->from, digest);
}

static void on_ended(void *context, struct qd_mono now)
{
	const struct qd_shell *s = context;
	(void)now;
	qd_control_server_output(s->control, s->output->all, s->output->all_len);
}

static void collect(const struct qd_shell *s, struct qd_rpc_request request)
{
	struct qd_shell_output *o = s->output;
	o->all_len = 0;
	add_node(o, s->conf.node_id, o->own, write_own(s, &request));
	qd_rpc_ask(&o->call, qd_rpc_heard(s->rpc), request, NULL);
}

void qd_shell_ask_output(void *context, const char *group, const char *resource)
{
	struct qd_shell *s = context;
	const bool whole = resource[0] == '\0';
	const struct qd_rpc_request request = {
		.kind = QD_RPC_OUTPUT,
		.group = qd_shell_find_group(s, QD_ASK_OUTPUT, group, whole ? NULL : resource),
		.to = whole ? 0 : qd_group_id(resource)};
	if (request.group != 0)
		collect(s, request);
}

void qd_shell_ask_disks(void *context)
{
	collect(context, (struct qd_rpc_request){.kind = QD_RPC_DISKS});
}

bool qd_shell_open_output(struct qd_shell *s)
{
	s->output = calloc(1, sizeof *s->output);
	if (s->output == NULL)
		return false;
	s->output->call = (struct qd_rpc_call){
		.limit = qd_span_ms(LIMIT_MS), .answered = on_answer, .ended = on_ended, .context = s};
	qd_rpc_add(s->rpc, &s->output->call);
	qd_rpc_serve(s->rpc, QD_RPC_OUTPUT, on_request, s);
	qd_rpc_serve(s->rpc, QD_RPC_DISKS, on_request, s);
	return true;
}
