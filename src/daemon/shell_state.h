/* SPDX-License-Identifier: Apache-2.0 */
/* What the parts of the shell (src/daemon/shell*.c) share, and the functions by which they call each other. Each part's
 * own state is a struct that only its file defines. The parts are listed from the bottom up: none calls one that follows.
 *
 * A function that takes `void *shell` is a callback, mostly of struct qd_control_calls. An _open() or _init() that returns
 * false had no memory. shell.c frees the parts that have no _close(). */
#ifndef QD_DAEMON_SHELL_STATE_H
#define QD_DAEMON_SHELL_STATE_H

#include "control/networks.h"
#include "daemon/orders/audit_sync.h"
#include "daemon/orders/operator.h"
#include "daemon/peers/shell_net.h"
#include "daemon/shell_groups.h"
#include "daemon/shell_log.h"
#include "os/systemd/reexec.h"
#include "scsi/paths.h"
#include "scsi/stamper.h"
#include "store/incarnation.h"

/* events that wait for the core; the runner and clients fill at most half of it */
enum { QD_SHELL_QUEUE = 64 };

struct qd_shell {
	const char *conf_file;
	const char *api_program;
	bool join_only; /* --prevent-quorum */
	struct qd_conf conf;
	struct qd_loop loop;
	struct qd_mono now;		 /* one reading of the clock for each step of the loop */
	char awaits[QD_CONTROL_WHY_MAX]; /* what the start waits for; "": nothing */

	/* The core, and what it has announced: */
	struct qd_node node;
	struct qd_event queue[QD_SHELL_QUEUE];
	uint32_t queue_first;
	uint32_t queue_count;
	bool mine; /* this node is the owner */
	uint64_t epoch;
	bool off;

	/* How the daemon ends: */
	bool shutting_down;
	struct qd_mono shutdown_at;
	struct qd_mono stops_at; /* by an order; 0: there is none */
	bool reload_is_due;	 /* SIGHUP, and the validator has not been asked yet */
	struct qd_mono
		replied_by; /* a restart that was ordered waits until its reply has left; 0: it was a signal */
	uint64_t restart_request; /* that waits for the validator: as for qd_shell_restart_by_order() */
	bool restarts;		  /* it leaves the groups to the next start */
	struct qd_restart restart;
	struct qd_reexec reexec;
	bool runner_lost;

	struct qd_runner_link runner;
	struct qd_store store;	       /* of the incarnation */
	struct qd_shell_store *writer; /* NULL until the loop runs */
	struct qd_stamper stamper;
	struct qd_control_server *control;
	struct qd_io control_io;
	struct qd_mono repair_at; /* the control socket is looked for again */
	struct qd_validator *validator;
	struct qd_audit_sync *audit;
	struct qd_shell_watchdog *watchdog;
	struct qd_shell_step *step;
	struct qd_shell_show *show;
	struct qd_paths *paths; /* NULL: no quorum disk */

	/* All NULL without networks between the nodes, and while the start waits: */
	struct qd_shell_net *net;
	struct qd_rpc *rpc;
	struct qd_shell_config *config;
	struct qd_control_networks *networks;
	struct qd_operator *operator;
	struct qd_forward *forward;
	struct qd_precheck *precheck;
	struct qd_versions *versions;
	struct qd_shell_groups *groups;
	struct qd_shell_cluster *cluster;
	struct qd_shell_orders *orders;
	struct qd_shell_output *output;
	struct qd_shell_reports *reports;
	struct qd_shell_standby *standby;
};

/* shell_state.c */
void qd_shell_post(struct qd_shell *s, const struct qd_event *ev); /* to the core, behind the other events */
bool qd_shell_take_posted(struct qd_shell *s, struct qd_event *ev);
/* Why a part cannot be opened yet; logged once, however often it is tried. */
void qd_shell_wait_for(struct qd_shell *s, const char *why);

/* shell_store.c: none of these waits for the disk */
int qd_shell_open_store(
	struct qd_shell *s); /* after the process has dropped its privileges; 0 or -QD_ERR_NOMEM */
void qd_shell_close_store(struct qd_shell *s);
void qd_shell_store_incarnation(struct qd_shell *s, uint64_t incarnation); /* QD_ACTION_STORE */
void qd_shell_store_at_least(struct qd_shell *s, uint64_t incarnation);	   /* the same without an answer */
void qd_shell_store_disk(struct qd_shell *s, const struct qd_known_disk *disk); /* QD_ACTION_KNOW_DISK */

/* shell_systemd.c */
struct qd_mono qd_shell_notify_tick(const struct qd_shell *s); /* returns when it is due again */
void qd_shell_notify_role(const struct qd_shell *s);
void qd_shell_notify_stopping(const struct qd_shell *s);

/* shell_watchdog.c */
bool qd_shell_watchdog_init(struct qd_shell *s);
int qd_shell_watchdog_open(struct qd_shell *s); /* 0 or -QD_ERR_IO: it is required, and missing */
void qd_shell_watchdog_close(struct qd_shell *s);
void qd_shell_watchdog_times(struct qd_shell *s); /* they may have changed */
/* The runner is lost, so nobody feeds the watchdog: releases it, if nothing runs here. */
void qd_shell_watchdog_alone(struct qd_shell *s);
void qd_shell_watchdog_tick(struct qd_shell *s);
struct qd_mono qd_shell_watchdog_deadline(const struct qd_shell *s);
enum qd_control_reset_by qd_shell_watchdog_by(const struct qd_shell *s);
void qd_shell_watchdog_show(const struct qd_shell *s, struct qd_control_reset *out);
void qd_shell_self_reset(struct qd_shell *s);		   /* QD_ACTION_SELF_RESET */
void qd_shell_reset_now(struct qd_shell *s);		   /* QD_ACTION_RESET_NOW */
bool qd_shell_resets_when_stuck(const struct qd_shell *s); /* it can, and its settings allow it */
bool qd_shell_watchdog_resets(const struct qd_shell *s);   /* a reset is still to come */

/* shell_reload.c */
/* Logs each setting that differs in `fresh`. False: none does. */
bool qd_shell_log_changes(const struct qd_shell *s, const char *source, const struct qd_conf *fresh);
/* After s->conf has changed: passes its times to the core, the runner and the watchdog. */
void qd_shell_apply_times(struct qd_shell *s);
void qd_shell_reload(struct qd_shell *s); /* applies a reload, if the validator has finished one */
void qd_shell_flush_files(const struct qd_shell *s, const struct qd_conf *conf); /* see store/node_files.h */

/* shell_cluster.c: only with networks between the nodes */
int qd_shell_open_cluster(struct qd_shell *s);
void qd_shell_fill_cluster(struct qd_shell *s, struct qd_node_config *c); /* what the core begins with */
int qd_shell_open_groups(struct qd_shell *s);				  /* after qd_node_init() */
void qd_shell_stop_leftovers(struct qd_shell *s); /* while the groups cannot be opened */
/* After the process has dropped its privileges: the witness is asked from now on. 0, or an error that was logged. */
int qd_shell_begin(struct qd_shell *s);
qd_conf_same_subnet_fn qd_shell_same_subnet; /* by this machine's interfaces as they are now */
void qd_shell_interfaces_changed(void *shell);
/* Probes the state store. Validates a configuration that was stored, and then applies what can change at run time.
 * True: one was applied or refused. */
bool qd_shell_apply(struct qd_shell *s);
bool qd_shell_is_stale(const struct qd_shell *s); /* the configuration in force is not yet the one in use */
const char *qd_shell_unapplied(const struct qd_shell *s); /* why it cannot be used here; "": it can */
qd_validate_change_fn qd_shell_validate_change;
void qd_shell_reload_cluster(struct qd_shell *s, const struct qd_validation *r); /* takes its keys */
/* Stores an incarnation that the witness has raised, and logs once what fails with the witness. */
void qd_shell_note_witness(struct qd_shell *s);
void qd_shell_log_stray(struct qd_shell *s); /* packets that do not come from their node's address */

/* shell_setup.c */
int qd_shell_read_secrets(struct qd_shell *s);
int qd_shell_open_paths(struct qd_shell *s);
int qd_shell_open_node(struct qd_shell *s);

/* shell_standby.c */
bool qd_shell_open_standby(struct qd_shell *s);
void qd_shell_standby_reported(struct qd_shell *s,
			       const struct qd_standby_report *report); /* by the runner */
/* As qd_standbys_write() of this node, and qd_standbys_read() of another one. */
size_t qd_shell_standby_write(const struct qd_shell *s, uint8_t to[QD_STANDBYS_BYTES_MAX]);
size_t qd_shell_standby_read(const struct qd_shell *s, uint32_t from, const uint8_t *data, size_t len_bytes);
void qd_shell_standby_forget(const struct qd_shell *s, uint32_t id);
/* Appends to the len_bytes of qd_shell_groups_show(), and returns the same as that. */
size_t qd_shell_standby_show(const struct qd_shell *s, void *to, size_t len_bytes, size_t cap_bytes);

/* shell_reports.c */
bool qd_shell_open_reports(struct qd_shell *s);
bool qd_shell_refresh_groups(void *shell);
size_t qd_shell_write_groups(void *shell, void *to, size_t cap_bytes);
void qd_shell_refetch_reports(struct qd_shell *s); /* even those that have not changed */
void qd_shell_reports_tick(struct qd_shell *s);
struct qd_mono qd_shell_reports_deadline(const struct qd_shell *s);

/* shell_orders.c */
bool qd_shell_open_orders(struct qd_shell *s);
void qd_shell_handover(void *shell, uint32_t to);
void qd_shell_ask_group(void *shell);
void qd_shell_order_group(void *shell, const char *group, bool reset, uint32_t to);
void qd_shell_order_resource(void *shell, const char *group, const char *resource, bool reset);
void qd_shell_order_restart(void *shell, const char *group, const char *resource);
void qd_shell_order_node_restart(void *context, uint32_t node);
void qd_shell_order_node_stop(void *context, uint32_t node);
void qd_shell_execute_forwarded(void *shell, const struct qd_rpc_request *order, const char *text,
				size_t len_bytes);
/* The id of a group, which has that resource unless it is NULL. 0: there is none, and the client's request of that kind is refused. */
uint32_t qd_shell_find_group(struct qd_shell *s, enum qd_control_ask ask, const char *group,
			     const char *resource);
/* After the step of a QD_EVENT_GROUP_ORDER: answers a refusal with its reason. The core's bare reply is then ignored. */
void qd_shell_explain_order(struct qd_shell *s, const struct qd_event *ev, const struct qd_actions *out);

/* shell_collect.c */
bool qd_shell_open_output(struct qd_shell *s);
void qd_shell_ask_disks(void *shell);
void qd_shell_ask_output(void *shell, const char *group, const char *resource);

/* shell_step.c */
int qd_shell_open_step(struct qd_shell *s); /* 0 or -QD_ERR_NOMEM */
void qd_shell_close_step(struct qd_shell *s);
void qd_shell_step(struct qd_shell *s, struct qd_event *ev);
struct qd_mono qd_shell_step_deadline(const struct qd_shell *s);  /* of QD_EVENT_TIMEOUT */
const uint64_t *qd_shell_replay_counts(const struct qd_shell *s); /* [id - 1] */
void qd_shell_dump_steps(const struct qd_shell *s); /* writes the flight recorder, and logs statistics */

/* shell_signals.c */
int qd_shell_watch_signals(struct qd_shell *s); /* 0 or a negative errno */
/* As SIGUSR2, unless the next start would fail or wait. quorum-reexec becomes the next quorumd. `request` is another node's,
 * or 0 for the control server's order. It is answered at once, or by qd_shell_poll_restart(). */
void qd_shell_restart_by_order(struct qd_shell *s, uint64_t request);
void qd_shell_poll_restart(struct qd_shell *s);
struct qd_control_reply qd_shell_stop_by_order(struct qd_shell *s);
/* Begins the shutdown that was ordered once its reply has left. When that is due; QD_NEVER: it is not. */
struct qd_mono qd_shell_poll_stop(struct qd_shell *s);
void qd_shell_unwatch_signals(void);

/* shell_show.c */
bool qd_shell_open_show(struct qd_shell *s);
void qd_shell_show(struct qd_shell *s);		/* gives the control server all that clients may ask for */
void qd_shell_show_changes(struct qd_shell *s); /* after steps: the same, if subscribers wait for it */
/* What qd_owned_folder_check() has found in state_dir: logged once, and shown. */
void qd_shell_show_exposed(struct qd_shell *s, const char *why);
const struct qd_control_snapshot *qd_shell_snapshot(const struct qd_shell *s);

/* shell_control.c */
int qd_shell_open_control(struct qd_shell *s);
int qd_shell_open_operator(struct qd_shell *s); /* after qd_shell_open_cluster() */

#endif
