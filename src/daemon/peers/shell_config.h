/* SPDX-License-Identifier: Apache-2.0 */
/* The daemon's handling of the cluster configuration: the persistent membership state, and the texts that configuration
 * headers refer to. It obtains the texts (from the state store, another node, the quorum disk or an administrator) and
 * serves them. Makes no decisions. */
#ifndef QD_DAEMON_PEERS_SHELL_CONFIG_H
#define QD_DAEMON_PEERS_SHELL_CONFIG_H

#include "core/event.h"
#include "net/keyfile.h"
#include "os/loop.h"
#include "net/transfer.h"
#include "conf/conf.h"
#include "control/spread.h"
#include "store/monitor.h"

struct qd_shell_config;

/* Read the configuration: the machine's file, and the cluster's part of it from what is kept in its state_dir, if
 * anything is. As qd_conf_load(). */
int qd_shell_config_load(const char *file, struct qd_conf *conf, struct qd_conf_messages *messages);

/* Open the store and the transfer. *kept is what the core begins with; a sentence for the log, or "", in
 * why[QD_STATE_WHY_MAX], also with 0. */
int qd_shell_config_open(struct qd_loop *loop, const char *file, const struct qd_conf *conf,
			 struct qd_shell_config **out, struct qd_state *stored, char *why);
void qd_shell_config_close(struct qd_shell_config *c); /* takes NULL */

/* QD_ACTION_PERSIST: *kept is copied. Answered by an event of qd_shell_config_next(). */
void qd_shell_config_persist(struct qd_shell_config *c, uint64_t turn, uint32_t from,
			     const struct qd_state *stored, struct qd_mono now);

/* QD_EVENT_PERSISTED, when it is done. False: nothing. `why` [QD_STATE_WHY_MAX]: what to say about it, or "": nothing, or it is what
 * was said last. */
bool qd_shell_config_next(struct qd_shell_config *c, struct qd_event *ev, char *why);

/* The event before was a failure that was said already: what the core says of it is none either. */
bool qd_shell_config_repeats(const struct qd_shell_config *c);

/* Why the node's store cannot be written; "": it can, as far as is known. Valid until the next _next(). */
const char *qd_shell_config_trouble(const struct qd_shell_config *c);

/* Where the configuration in force has come to, and what keeps a newer one from this node. */
void qd_shell_config_spread(const struct qd_shell_config *c, struct qd_control_spread *out);

/* How many have succeeded: only with one of them does the store's history change. */
uint64_t qd_shell_config_writes(const struct qd_shell_config *c);

/* qd_shell_config_changed() has something to say. */
bool qd_shell_config_is_new(const struct qd_shell_config *c);
/* It has, as if the one in force had just come. */
void qd_shell_config_read_again(struct qd_shell_config *c);
/* The kept configuration changed since the last call: *text is the cluster's part of it, in force from now on. */
bool qd_shell_config_changed(struct qd_shell_config *c, struct qd_tag *tag, struct qd_conf_text *text);

/* Texts in memory: for the quorum disk's slots (src/scsi/paths.h) and for operators. */
bool qd_shell_config_take(void *config, const uint8_t digest[QD_DIGEST_BYTES], const uint8_t *text,
			  size_t len_bytes);
bool qd_shell_config_give(void *config, const uint8_t digest[QD_DIGEST_BYTES], uint8_t *text,
			  size_t *len_bytes);

struct qd_mono qd_shell_config_deadline(const struct qd_shell_config *c);
void qd_shell_config_tick(struct qd_shell_config *c, struct qd_mono now);

/* The configuration changed: addresses, and who is a node. */
void qd_shell_config_configure(struct qd_shell_config *c, const struct qd_conf *conf, struct qd_mono now);

/* The key file was read again. */
int qd_shell_config_rekey(struct qd_shell_config *c, const struct qd_conf *conf, char *why);

/* For operators: jobs on the store. Borrowed. */
struct qd_state_store *qd_shell_config_store(struct qd_shell_config *c);
/* Its probes, whose deadline is in _deadline(). Borrowed. */
struct qd_store_monitor *qd_shell_config_monitor(struct qd_shell_config *c);
/* And connections to other nodes. Borrowed. */
struct qd_transfer *qd_shell_config_transfer(struct qd_shell_config *c);

#endif
