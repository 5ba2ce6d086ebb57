/* SPDX-License-Identifier: Apache-2.0 */
/* The control socket, and where the requests of its clients go. */
#include "daemon/shell_state.h"
#include "daemon/peers/versions.h"
#include "quorumd/errors.h"

#include <errno.h>
#include <string.h>
#include <sys/epoll.h>

static void on_change(void *context, struct qd_tag from, uint32_t off, const char *text, size_t len_bytes)
{
	struct qd_shell *s = context;
	qd_operator_change(s->operator, from, off, text, len_bytes);
}

static void on_force(void *context, uint64_t unix_s)
{
	struct qd_shell *s = context;
	qd_operator_force(s->operator, unix_s);
}

static void on_get_config(void *context, const uint8_t digest[QD_DIGEST_BYTES])
{
	struct qd_shell *s = context;
	qd_operator_get_config(s->operator, digest);
}

static void on_history(void *context)
{
	struct qd_shell *s = context;
	qd_operator_history(s->operator);
}

static void on_record(void *context, struct qd_audit_entry *e)
{
	const struct qd_shell *s = context;
	qd_audit_sync_record(s->audit, e);
}

static size_t on_audit(void *context, void *to, size_t cap_bytes)
{
	const struct qd_shell *s = context;
	return qd_audit_sync_write(s->audit, to, cap_bytes);
}

static void on_post(void *context, const struct qd_event *ev)
{
	qd_shell_post(context, ev);
}

int qd_shell_open_operator(struct qd_shell *s)
{
	const struct qd_precheck_config precheck = {
		.conf = &s->conf,
		.node = &s->node,
		.rpc = s->rpc,
		.validator = s->validator,
		.store = qd_shell_config_monitor(s->config),
		.texts = s->config,
		.validate_change = qd_shell_validate_change,
		.context = s,
	};
	const struct qd_forward_config forward = {
		.conf = &s->conf,
		.node = &s->node,
		.control = s->control,
		.rpc = s->rpc,
		.execute = qd_shell_execute_forwarded,
		.context = s,
	};
	qd_validator_set_bound(s->validator, &s->conf);
	qd_validator_set_agreed(s->validator, &s->conf);
	s->precheck = qd_precheck_open(&precheck);
	s->forward = qd_forward_open(&forward);
	s->versions = qd_versions_open(s->rpc, &s->node);
	const struct qd_operator_config config = {
		.validator = s->validator,
		.precheck = s->precheck,
		.conf = &s->conf,
		.node = &s->node,
		.control = s->control,
		.witness = qd_shell_net_witness(s->net),
		.store = qd_shell_config_store(s->config),
		.texts = s->config,
		.forward = s->forward,
		.validate_change = qd_shell_validate_change,
		.post = on_post,
		.context = s,
	};
	s->operator= qd_operator_open(&config);
	if (s->precheck == NULL || s->versions == NULL || s->forward == NULL ||
	    s->operator== NULL || !qd_shell_open_orders(s) || !qd_shell_open_output(s) ||
	    !qd_shell_open_reports(s) || !qd_shell_open_standby(s))
		return -QD_ERR_NOMEM;
	return qd_audit_sync_attach(s->audit, s->rpc, precheck.store);
}

static void on_control(void *context, int fd, uint32_t events)
{
	struct qd_shell *s = context;
	(void)fd;
	(void)events;
	qd_shell_show(s);
	qd_control_server_service(s->control);
}

int qd_shell_open_control(struct qd_shell *s)
{
	struct qd_control_calls calls = {.handover = qd_shell_handover,
					 .group = qd_shell_ask_group,
					 .groups = qd_shell_write_groups,
					 .record = on_record,
					 .audit = on_audit,
					 .context = s};
	const struct qd_audit_sync_config audit = {
		.conf = &s->conf, .node = &s->node, .log_fn = qd_shell_log_text};
	s->audit = qd_audit_sync_open(&audit);
	if (s->audit == NULL)
		return -QD_ERR_NOMEM;
	if (s->conf.has_cluster) {
		calls.change = on_change;
		calls.force = on_force;
		calls.get_config = on_get_config;
		calls.history = on_history;
		calls.group_order = qd_shell_order_group;
		calls.resource_order = qd_shell_order_resource;
		calls.restart = qd_shell_order_restart;
		calls.restart_node = qd_shell_order_node_restart;
		calls.stop_node = qd_shell_order_node_stop;
		calls.refresh = qd_shell_refresh_groups;
		calls.disks = qd_shell_ask_disks;
		calls.output = qd_shell_ask_output;
	}
	int rc = qd_control_server_open(s->conf.control_socket, s->conf.api_user, &calls, &s->control);
	if (rc != 0) {
		qd_shell_log(QD_LEVEL_ERROR, "%s: %s", s->conf.control_socket, strerrordesc_np(errno));
		return rc;
	}
	qd_shell_log_attach(s->control, &s->now);
	s->control_io = (struct qd_io){.fn = on_control, .context = s};
	return qd_io_add(&s->loop, &s->control_io, qd_control_server_fd(s->control), EPOLLIN) < 0 ? -QD_ERR_IO
												  : 0;
}
