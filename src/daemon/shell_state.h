/* SPDX-License-Identifier: Apache-2.0 */
/* The daemon's state. Private to src/daemon/shell*.c. */
#ifndef QD_DAEMON_SHELL_STATE_H
#define QD_DAEMON_SHELL_STATE_H

#include "core/node.h"
#include "os/loop.h"
#include "scsi/paths.h"
#include "os/recorder.h"
#include "scsi/stamper.h"
#include "os/watchdog.h"
#include "control/control.h"
#include "daemon/orders/forward.h"
#include "control/networks.h"
#include "daemon/peers/round.h"
#include "daemon/orders/operator.h"
#include "daemon/orders/validator.h"
#include "daemon/peers/replay_stats.h"
#include "daemon/shell.h"
#include "daemon/peers/shell_config.h"
#include "daemon/shell_groups.h"
#include "daemon/peers/shell_net.h"
#include "daemon/shell_runner.h"
#include "store/incarnation.h"
#include "daemon/instance_lock.h"

enum {
	QD_SHELL_QUEUE = 64, /* events that wait for the core; the runner fills no more than half of it */
	QD_SHELL_EVENTS_PER_STEP = 256, /* then the descriptors are looked at again */
	QD_SHELL_RECORDS_LEAST = 16,	/* node ids whose records are read, with views */
};

struct qd_shell_watchdog {
	const struct qd_watchdog_device *device; /* NULL: none is wanted */
	const char *trigger;			 /* "": this machine is never reset */
	bool kernel;				 /* the trigger is there */
	int fd;					 /* -1: none is there */
	struct qd_span timeout;
	struct qd_span most; /* that the times allowed when it was opened */
	uint32_t tries;
	bool had_one;		      /* since this start */
	char why[QD_CONTROL_WHY_MAX]; /* there is none; "": there is, or none is wanted */
	struct qd_mono again;	      /* look for it */
	struct qd_mono reset_at;      /* ask the kernel, if that is still to be done then */
};

/* What other nodes know of their groups, asked for when somebody looks here, and of one node after the other anyway. */
struct qd_shell_reports {
	struct qd_round round;
	bool fetching; /* the answer that comes next is a report */
	bool unasked;  /* this round is for nobody, and to one node alone */
	bool wanted;   /* somebody waits for the next one */
	uint32_t turn; /* the node that was asked so last */
	struct qd_mono turn_at;
	struct qd_mono fresh_until;
	uint64_t silent; /* nodes that did not answer, or do not know the question: left out for a while */
	struct qd_mono silent_until;
	uint8_t digests[QD_NODES_MAX + 1][QD_DIGEST_BYTES]; /* of what each node said last */
	uint8_t *own;					    /* room for this node's */
};

/* Which node could start which group. */
struct qd_shell_standby {
	struct qd_standbys_own own;
	uint64_t heard;				/* in the turn before */
	uint8_t misses[QD_NODES_MAX];		/* [id - 1]: questions in a row that it has not answered */
	struct qd_standbys nodes[QD_NODES_MAX]; /* [id - 1] */
};

/* What resources printed, on its way to a person. */
struct qd_shell_output {
	struct qd_round round;
	bool fetching; /* the answer that comes next is a text */
	char *text;    /* NULL: nobody has asked */
	size_t len;
};

struct qd_shell {
	const char *conf_file;
	const char *api_program;
	struct qd_conf conf;
	struct qd_instance_lock instance_lock;
	char awaits[QD_CONTROL_WHY_MAX]; /* what the start lacks, as it was said; "": nothing */
	char exposed
		[QD_CONTROL_WHY_MAX]; /* what others may write of state_dir, as it was said; "": nothing */
	struct qd_loop loop;
	struct qd_node node;
	struct qd_actions out;
	struct qd_paths *paths;		      /* NULL: no quorum disk */
	struct qd_shell_net *net;	      /* NULL: no networks, the quorum disk alone decides */
	struct qd_shell_config *config;	      /* with `net` */
	struct qd_control_networks *networks; /* with `net` */
	struct qd_operator *operator;	      /* with `net` */
	struct qd_forward *forward;	      /* with `net` */
	struct qd_precheck *precheck;	      /* with `net` */
	struct qd_shell_groups *groups;	      /* with `net` */
	struct qd_round orders;		      /* about a resource, to the nodes that have it */
	struct qd_control_reply order_reply;
	uint32_t order_from; /* who gave that reply */
	bool order_resets;
	uint32_t order_then; /* a group whose failures the leader is to forget after that; 0: none */
	struct qd_shell_reports reports;
	struct qd_shell_standby standby;
	struct qd_shell_output output;
	struct qd_validator *validator;
	struct qd_io validator_io;
	struct qd_tag applying;	       /* the configuration that is looked at before it is applied */
	struct qd_condition condition; /* as the core was told */
	struct qd_address seen_addresses[QD_LINKS_MAX]; /* this node's, by link, once an interface had them */
	char unapplied[QD_CONTROL_WHY_MAX];		/* the newest one is not used here: why; "": it is */
	struct qd_state first_state;			/* what was there at the start */
	struct qd_store store;
	struct qd_runner_link runner;
	struct qd_control_server *control;
	struct qd_io control_io;
	struct qd_audit_sync *audit;
	struct qd_signal term, interrupt, hangup, user, restart;
	struct qd_recorder *recorder;
	struct qd_stamper stamper;
	struct qd_shell_watchdog watchdog;
	struct qd_control_snapshot snapshot; /* what differs() sees and the arbiter: of the last step */
	bool stranger; /* somebody of another cluster holds disk or witness: it was said */
	bool links_down[QD_NODES_MAX][QD_LINKS_MAX]; /* that was said last of them */
	struct qd_control_snapshot pushed;	     /* what the control server has */
	struct qd_event queue[QD_SHELL_QUEUE];
	uint32_t queue_first;
	uint32_t queue_count;
	bool join_only; /* prevent quorum, for this start */
	bool off;
	bool mine;
	struct qd_mono alive_at; /* systemd is told so next */
	bool lacks_script;	 /* the configuration in force has a group.script, and this start runs none */
	bool shutting_down;
	struct qd_mono shutdown_at;
	bool restarts; /* it ends, and leaves the groups to the next start */
	bool runner_lost;
	uint64_t epoch;
	struct qd_mono now; /* of the present turn */
	/* statistics */
	struct qd_replays replays;
	uint64_t steps;
	uint64_t step_ns_sum;
	uint64_t step_ns_max;
	uint64_t late_ns_max; /* of timeouts */
};

/* Put an event behind the others for the core. */
void qd_shell_post(struct qd_shell *s, const struct qd_event *ev);

/* A line of our own: log, and the ring that quorumctl shows. */
/* The configuration changed: its times go to the core and to the runner. */
void qd_shell_log_times(struct qd_shell *s);
/* Why a part cannot be opened; said once, however often it is tried. */
void qd_shell_miss(struct qd_shell *s, const char *why);
__attribute__((format(printf, 3, 4))) void qd_shell_log_format(struct qd_shell *s, enum qd_trace_level level,
							       const char *format, ...);

/* Traces and actions of the step that has just been made (shell_actions.c). */
void qd_shell_traces(struct qd_shell *s);
void qd_shell_actions(struct qd_shell *s);

/* shell_show.c: everything that clients may ask for, as it is now */
void qd_shell_show(struct qd_shell *s);
/* What qd_owned_folder_check() has found of state_dir: said once, and shown. */
void qd_shell_show_exposed(struct qd_shell *s, const char *why);
/* After steps: subscribers are told what they wait for. */
void qd_shell_show_changes(struct qd_shell *s);

/* shell_orders.c: calls of the control server and of other nodes' operators, for `shell`. */
size_t qd_shell_write_groups(void *shell, void *to, size_t cap_bytes);
void qd_shell_ask_group(void *shell);
/* True: that is the name of a farm, and the client is told to name an instance. */
bool qd_shell_refuse_farm(struct qd_shell *s, const char *name);
qd_validate_change_fn qd_shell_validate_change;
void qd_shell_order_named(void *shell, const char *group, bool reset, uint32_t to);
/* `group` is its id: that is what nodes call it among themselves. */
void qd_shell_order_group(void *shell, uint32_t group, bool reset, uint32_t to);
/* After the step of a QD_EVENT_GROUP_ORDER: a refusal is answered with its reason, and its bare reply finds nobody waiting. */
void qd_shell_explain_order(struct qd_shell *s, const struct qd_event *ev);
void qd_shell_open_orders(struct qd_shell *s);
void qd_shell_order_resource_named(void *shell, const char *group, const char *resource, bool reset);
void qd_shell_order_resource(void *shell, uint32_t group, uint32_t resource, bool reset,
			     struct qd_control_reply *reply);

/* shell_reports.c */
int qd_shell_open_reports(struct qd_shell *s); /* 0 or -QD_ERR_NOMEM */
void qd_shell_close_reports(struct qd_shell *s);
/* Somebody looks at the groups. True: other nodes are asked first, and the control server is told when that is over. */
bool qd_shell_refresh_groups(void *shell);
/* Another node asks: the digest of what it can fetch. `parts`: that it reads besides the report. */
void qd_shell_report(void *shell, uint32_t parts, uint8_t digest[QD_DIGEST_BYTES]);

/* shell_standby.c */
void qd_shell_standby_reported(struct qd_shell *s, const struct qd_standby_report *told); /* by the runner */
/* As qd_standbys_write() of this node, and qd_standbys_read() of another one. */
size_t qd_shell_standby_write(const struct qd_shell *s, uint8_t to[QD_STANDBYS_BYTES_MAX]);
size_t qd_shell_standby_read(struct qd_shell *s, uint32_t from, const uint8_t *data, size_t len_bytes);
/* What a node said is forgotten when it answers no more, or is heard no more: the second one every turn. */
void qd_shell_standby_asked(struct qd_shell *s, uint32_t id, bool answered);
void qd_shell_standby_tick(struct qd_shell *s);
/* Goes on behind the len_bytes of qd_shell_groups_show(), in the same way. */
size_t qd_shell_standby_show(const struct qd_shell *s, void *to, size_t len_bytes, size_t cap_bytes);

/* Every turn: questions to other nodes, of this file, shell_orders.c and shell_output.c. */
void qd_shell_tick_rounds(struct qd_shell *s);
struct qd_mono qd_shell_rounds_deadline(const struct qd_shell *s);

/* shell_output.c */
void qd_shell_open_output(struct qd_shell *s);
void qd_shell_ask_output(void *shell, const char *group, const char *resource);
/* As qd_shell_report(). */
void qd_shell_output(void *shell, uint32_t group, uint32_t resource, uint8_t digest[QD_DIGEST_BYTES]);

/* shell_control.c */
int qd_shell_open_control(struct qd_shell *s);
int qd_shell_open_operator(struct qd_shell *s); /* with views */

/* shell_watchdog.c */
void qd_shell_watchdog_init(struct qd_shell *s);
/* 0 or -QD_ERR_IO: it is required, and missing. */
int qd_shell_watchdog_open(struct qd_shell *s);
void qd_shell_watchdog_close(struct qd_shell *s);
void qd_shell_watchdog_times(struct qd_shell *s);
/* The runner is lost, and nobody feeds it: let it go, if nothing runs here. */
void qd_shell_watchdog_alone(struct qd_shell *s);
void qd_shell_watchdog_tick(struct qd_shell *s);
struct qd_mono qd_shell_watchdog_deadline(const struct qd_shell *s);
enum qd_control_reset_by qd_shell_watchdog_by(const struct qd_shell *s);
void qd_shell_watchdog_show(const struct qd_shell *s, struct qd_control_reset *out);
/* QD_ACTION_SELF_RESET */
void qd_shell_self_reset(struct qd_shell *s);

/* shell_cluster.c: with networks between the nodes */
/* After qd_node_init(): the groups of the configuration that the node begins with. */
int qd_shell_open_groups(struct qd_shell *s);
void qd_shell_stop_leftovers(struct qd_shell *s); /* while they cannot be opened */
int qd_shell_open_cluster(struct qd_shell *s);
/* What the core begins with, after qd_shell_open_cluster(). */
int qd_shell_fill_cluster(struct qd_shell *s, struct qd_node_config *c);
/* Whether two addresses are in one subnet, by this machine's interfaces as they are now. A qd_conf_same_subnet_fn. */
bool qd_shell_same_subnet(void *shell, uint32_t network, const struct qd_address *own,
			  const struct qd_address *other);
void qd_shell_interfaces_changed(struct qd_shell *s);
/* A configuration was kept: what of it can change in a running daemon changes, once it has been read. */
/* A newer configuration is in force than the one that this node goes by. */
bool qd_shell_is_stale(const struct qd_shell *s);
void qd_shell_apply(struct qd_shell *s);
/* The process has dropped what it does not need: the witness is asked from now on. 0, or an error that was said. */
int qd_shell_begin(struct qd_shell *s);
/* What a share says of itself, once. */
void qd_shell_complain(struct qd_shell *s);
/* SIGHUP: read the key file again. */
void qd_shell_rekey(struct qd_shell *s);

/* A line about packets of a node that do not come from its address, when it is time for one. */
void qd_shell_log_stray(struct qd_shell *s);

/* shell_setup.c */
int qd_shell_watch_signals(struct qd_shell *s);
/* Every turn: whether a reload has been read. */
void qd_shell_reload(struct qd_shell *s);
int qd_shell_read_secrets(struct qd_shell *s);
int qd_shell_open_paths(struct qd_shell *s);
int qd_shell_open_node(struct qd_shell *s);

/* shell_systemd.c. The first one in every turn; it says when it is due next. */
struct qd_mono qd_shell_notify_alive(struct qd_shell *s);
void qd_shell_notify_stopping(const struct qd_shell *s);

#endif
