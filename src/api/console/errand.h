/* SPDX-License-Identifier: Apache-2.0 */
/* The privileged commands: the few commands that the console may have the root process execute. The unprivileged
 * process sends a command number and a few names, never a command line. The root process trusts none of it until
 * qd_errand_decode() has validated it. Pure. */
#ifndef QD_API_CONSOLE_ERRAND_H
#define QD_API_CONSOLE_ERRAND_H

#include "conf/conf.h"
#include "control/audit.h"
#include "conf/check/console_files.h"

#include <jansson.h>

enum {
	QD_ERRAND_PACKET_MAX = 1024,
	QD_ERRAND_DIGEST_TEXT = 65,
	QD_ERRAND_OUTPUT_MAX = 8 << 20, /* a configuration of 1 MiB as JSON writes it */
	QD_ERRAND_LIMIT_S = 1800,	/* as long as quorumctl waits for an answer */
};

enum qd_errand_verb {
	QD_ERRAND_NONE = 0,
	QD_ERRAND_GROUP_START,
	QD_ERRAND_GROUP_STOP,
	QD_ERRAND_GROUP_MOVE,
	QD_ERRAND_GROUP_RESET,
	QD_ERRAND_NODE_PAUSE,
	QD_ERRAND_NODE_DRAIN,
	QD_ERRAND_NODE_RESUME,
	QD_ERRAND_CONFIG_SHOW,
	QD_ERRAND_CONFIG_CHECK,
	QD_ERRAND_CONFIG_DIFF,
	QD_ERRAND_CONFIG_PLAN,
	QD_ERRAND_CONFIG_APPLY,
	QD_ERRAND_COUNT,
};

/* What a verb does not take is "". A configuration's text goes beside the packet, as a sealed memfd. */
struct qd_errand {
	uint64_t id;
	enum qd_errand_verb verb;
	char name[QD_CONF_NAME_MAX];	  /* of a group or a node */
	char to[QD_CONF_NAME_MAX];	  /* a node; "": any other */
	char from[QD_ERRAND_DIGEST_TEXT]; /* of the configuration that the text was made from */
	char password[QD_CONSOLE_PASSWORD_MAX + 1];
	char address[QD_AUTHOR_ADDRESS_MAX]; /* of the browser, for the audit log */
};

enum qd_errand_outcome {
	QD_ERRAND_FAILED = 0, /* it has not run, or not to its end */
	QD_ERRAND_FORBIDDEN,
	QD_ERRAND_WRONG_PASSWORD,
	QD_ERRAND_PAUSED, /* too many guesses */
	QD_ERRAND_BUSY,
	QD_ERRAND_RAN, /* what it printed goes beside the packet, if anything */
	QD_ERRAND_OUTCOME_COUNT,
};

struct qd_errand_result {
	uint64_t id;
	enum qd_errand_outcome outcome;
	uint32_t status; /* as quorumctl would exit */
	char why[QD_CONSOLE_WHY_MAX];
};

/* "group-start"; QD_ERRAND_NONE: there is none of that name. */
enum qd_errand_verb qd_errand_find(const char *name);
const char *qd_errand_name(enum qd_errand_verb verb);

/* It needs the second password. */
bool qd_errand_configures(enum qd_errand_verb verb);
bool qd_errand_has_text(enum qd_errand_verb verb);

/* From the body of a request. NULL, or what was expected (static). */
const char *qd_errand_read(enum qd_errand_verb verb, const json_t *body, struct qd_errand *out);

/* Encoders return the length. False: no encoder writes that of what qd_errand_read() takes. */
size_t qd_errand_encode(const struct qd_errand *c, uint8_t to[QD_ERRAND_PACKET_MAX]);
bool qd_errand_decode(const uint8_t *data, size_t len_bytes, struct qd_errand *out);
size_t qd_errand_result_encode(const struct qd_errand_result *r, uint8_t to[QD_ERRAND_PACKET_MAX]);
bool qd_errand_result_decode(const uint8_t *data, size_t len_bytes, struct qd_errand_result *out);

#endif
