/* SPDX-License-Identifier: Apache-2.0 */
/* Applies changed settings to the running daemon. */
#include "daemon/shell_state.h"
#include "store/node_files.h"

#include <string.h>
#include <systemd/sd-daemon.h>

bool qd_shell_log_changes(const struct qd_shell *s, const char *source, const struct qd_conf *fresh)
{
	static struct qd_conf_changes changes;
	qd_conf_diff(&s->conf, fresh, &changes);
	for (uint32_t i = 0; i < changes.count; i++)
		qd_shell_log(changes.list[i].live ? QD_LEVEL_NOTICE : QD_LEVEL_WARNING, "%s: %s: %s", source,
			     changes.list[i].key,
			     changes.list[i].live ? "changed"
						  : "changes at the next restart only; the old value stays");
	return changes.count > 0;
}

void qd_shell_apply_times(struct qd_shell *s)
{
	struct qd_event ev = {.kind = QD_EVENT_TIMES};
	ev.u.times = s->conf.times;
	if (memcmp(&s->conf.times, &s->node.config.times, sizeof s->conf.times) != 0)
		qd_shell_post(s, &ev);
	ev = (struct qd_event){.kind = QD_EVENT_LIMITS};
	ev.u.limits.start = s->conf.start_timeout;
	ev.u.limits.stop = s->conf.stop_timeout;
	qd_shell_post(s, &ev);
	qd_runner_configure(&s->runner, &s->conf, s->api_program);
	qd_shell_watchdog_times(s);
}

void qd_shell_flush_files(const struct qd_shell *s, const struct qd_conf *conf)
{
	const int problem = qd_node_files_flush(s->conf_file, conf);
	if (problem != 0)
		qd_shell_log(QD_LEVEL_WARNING, QD_NODE_FILES_NOT_FLUSHED, s->conf_file,
			     strerrordesc_np(problem));
}

static void apply_reload(struct qd_shell *s, struct qd_validation *r)
{
	if (s->net != NULL)
		qd_shell_reload_cluster(s, r);
	if (r->status != 0) {
		for (uint32_t i = 0; i < r->messages.count && i < QD_CONF_MESSAGES_MAX; i++)
			qd_shell_log(QD_LEVEL_ERROR, "reload: %s", r->messages.text[i]);
		qd_shell_log(QD_LEVEL_ERROR, "reload: nothing is changed");
	} else {
		/* The cluster's settings come only from the state store: a reload may have read them before or after
		 * a change. */
		if (s->config != NULL)
			qd_conf_copy_shared(&r->conf, &s->conf);
		if (!qd_shell_log_changes(s, "reload", &r->conf))
			qd_shell_log(QD_LEVEL_NOTICE, "reload: nothing changed");
		char text[QD_DRIFT_TEXT_MAX];
		const enum qd_drift drift = qd_validator_drift(s->validator, text, sizeof text);
		if (drift != QD_DRIFT_NONE)
			qd_shell_log(drift == QD_DRIFT_EDITED ? QD_LEVEL_WARNING : QD_LEVEL_NOTICE,
				     "reload: %s", text);
		qd_shell_flush_files(s, &r->conf);
		qd_conf_apply_live(&s->conf, &r->conf);
		qd_shell_apply_times(s);
	}
}

void qd_shell_reload(struct qd_shell *s)
{
	struct qd_validation *r = qd_validator_done(s->validator, QD_VALIDATOR_RELOAD, s->now);
	if (r != NULL) {
		apply_reload(s, r);
		qd_keyfile_wipe(&r->keys);
		explicit_bzero(&r->conf.chap, sizeof r->conf.chap);
	}
	if (r != NULL && !s->reload_is_due)
		(void)sd_notify(0, "READY=1");
	if (s->reload_is_due)
		s->reload_is_due =
			!qd_validator_ask(s->validator, QD_VALIDATOR_RELOAD, NULL, s->conf.node_id, s->now);
}
