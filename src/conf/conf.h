/* SPDX-License-Identifier: Apache-2.0 */
/* Loads the configuration of one node: turns YAML text into one plain struct, driven by a schema table. It validates
 * the text, and reports each error with file, line, column, setting, what was expected and what was found. Changes
 * nothing. */
#ifndef QD_CONF_CONF_H
#define QD_CONF_CONF_H

#include "core/link.h"
#include "core/op.h"
#include "core/times.h"
#include "core/trace.h"
#include "net/address.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum {
	QD_CONF_NAME_MAX = 64, /* cluster, node and group names with their NUL; the superblock has 64 bytes */
	QD_CONF_FILE_MAX = 256, /* file names with their NUL; a unix socket's is at most 108 */
	QD_CONF_IQN_MAX = 224,	/* iSCSI name 223 bytes + NUL (RFC 7143 4.2.7.2) */
	QD_CONF_HOST_MAX = 256, /* DNS name 253 bytes, or an address */
	QD_CONF_URL_MAX = 512,
	QD_CONF_SECRET_MAX = 256,     /* CHAP secrets: 1..255 bytes */
	QD_CONF_TEXT_BYTES = 1 << 20, /* of the YAML text: a configuration of 64 nodes is some 10 KiB */
	QD_CONF_MESSAGES_MAX = 16,    /* kept; further ones are counted */
	QD_CONF_WARNINGS_MAX = 12,    /* more than there are */
	QD_CONF_MESSAGE_BYTES = 640,
	QD_CONF_CHANGES_MAX = 64, /* as many as the schema has keys */
	QD_CONF_KEY_MAX = 48,	  /* dotted key, e.g. "quorum_disk.chap.mutual_secret_file" */
	QD_CONF_WITNESS_MAX = 4,  /* addresses of the one witness: its networks, and a spare name */
	QD_CONF_PORT = 3343,	  /* of nodes and witness, unless given */
};

/* One way to the quorum disk: iscsi://host:port/target/lun */
struct qd_conf_path {
	char url[QD_CONF_URL_MAX];	   /* canonical: the port is always there, IPv6 in brackets */
	char host[QD_CONF_HOST_MAX];	   /* without brackets */
	char portal[QD_CONF_HOST_MAX + 8]; /* host:port or [host]:port, as libiscsi wants it */
	uint16_t port;
	char target[QD_CONF_IQN_MAX];
	uint32_t lun;
};

enum qd_conf_digest {
	QD_CONF_DIGEST_NONE = 0,
	QD_CONF_DIGEST_CRC32C,
	QD_CONF_DIGEST_COUNT,
};

/* Whether this machine may be reset, and must have a watchdog for it. */
enum qd_conf_watchdog {
	QD_CONF_WATCHDOG_NONE = 0,
	QD_CONF_WATCHDOG_OPTIONAL,
	QD_CONF_WATCHDOG_REQUIRED,
	QD_CONF_WATCHDOG_COUNT,
};

/* Secrets are the contents of their files without a final newline; never printed. Empty user: no CHAP. */
struct qd_conf_chap {
	char user[QD_CONF_SECRET_MAX];
	char secret_file[QD_CONF_FILE_MAX];
	char secret[QD_CONF_SECRET_MAX];
	char mutual_user[QD_CONF_SECRET_MAX];
	char mutual_secret_file[QD_CONF_FILE_MAX];
	char mutual_secret[QD_CONF_SECRET_MAX];
	bool unread; /* the load failed only because one of the two files could not be read */
};

struct qd_conf_alerts {
	char script[QD_CONF_FILE_MAX]; /* "": none */
	struct qd_span timeout;
	struct qd_span delay;
};

struct qd_conf_node {
	char name[QD_CONF_NAME_MAX];		   /* "": no node has this id */
	uint32_t line;				   /* in the file, for messages */
	uint32_t weight;			   /* 0..QD_WEIGHT_MAX */
	char site[QD_CONF_NAME_MAX];		   /* "": none said */
	bool paused;				   /* it votes and starts nothing new */
	bool drained;				   /* and its groups go to other nodes */
	uint32_t address_count;			   /* 0, or the same on every node */
	struct qd_address addresses[QD_LINKS_MAX]; /* by network */
};

enum {
	QD_CONF_NETWORKS_MAX = 16,    /* twice as many as nodes can have addresses in */
	QD_CONF_NETWORK_LIST_MAX = 4, /* subnets of one: two families at two sites */
	QD_CONF_NETWORK_NAME_MAX = 32,
};

struct qd_conf_subnet {
	struct qd_address prefix;
	uint32_t bits;
};

/* An entry of `networks` (conf/networks.h). Without padding, and zeros where nothing is: compared as bytes. */
struct qd_conf_network {
	char name[QD_CONF_NETWORK_NAME_MAX];
	uint32_t subnet_count;
	struct qd_conf_subnet subnets[QD_CONF_NETWORK_LIST_MAX];
	uint32_t has_role; /* 0: as it is found */
	uint32_t role;	   /* enum qd_network_role */
	uint32_t metric;   /* 0: as it is found */
	uint32_t use_count;
	char uses[QD_CONF_NETWORK_LIST_MAX][QD_CONF_NETWORK_NAME_MAX]; /* `carries` */
};

struct qd_conf_networks {
	uint32_t count;
	struct qd_conf_network list[QD_CONF_NETWORKS_MAX];
};

/* host:port, resolved by who uses it. */
struct qd_conf_portal {
	char host[QD_CONF_HOST_MAX];	 /* without brackets */
	char text[QD_CONF_HOST_MAX + 8]; /* host:port or [host]:port */
	uint16_t port;
};

struct qd_conf_console {
	uint32_t port;	   /* 0: there is none */
	char address[256]; /* "": all */
	char certificate_file[QD_CONF_FILE_MAX];
	char key_file[QD_CONF_FILE_MAX];
	char password_file[QD_CONF_FILE_MAX];
	char configure_password_file[QD_CONF_FILE_MAX]; /* "": it does not configure */
	bool actions;
};

enum { QD_CONF_DEFAULTS_MAX = 64 }; /* the bits of `given` */

/* `defaults`, by enum qd_group_key. Zeros where nothing is given: compared as bytes. */
struct qd_conf_defaults {
	uint64_t given;
	int64_t values[QD_CONF_DEFAULTS_MAX];
};

struct qd_conf {
	char cluster[QD_CONF_NAME_MAX];
	uint32_t node_id;			       /* this node, 1..64 */
	uint64_t members;			       /* bit id-1 for every node of `nodes` */
	struct qd_conf_node nodes[QD_NODE_ID_MAX + 1]; /* by id; [0] unused */

	/* The cluster. Without addresses of the nodes there is none: the quorum disk alone decides. */
	bool has_cluster;
	bool ipv6; /* all addresses of the nodes; else IPv4 */
	uint32_t network_count;
	struct qd_conf_networks networks; /* what is said of subnets; not by the numbers of the links */
	uint32_t heartbeat_port;
	struct qd_span same_subnet_delay;
	uint32_t same_subnet_threshold;
	struct qd_span cross_subnet_delay;
	uint32_t cross_subnet_threshold;
	char key_file[QD_CONF_FILE_MAX];
	enum qd_model model; /* as configured, or as it follows from what is configured */
	bool dynamic;
	uint32_t low; /* quorum.lower_priority_node; 0: none */
	uint32_t witness_count;
	struct qd_conf_portal witness[QD_CONF_WITNESS_MAX];
	char witness_share[QD_CONF_FILE_MAX]; /* "": none */

	uint32_t path_count;
	struct qd_conf_path paths[QD_PATHS_MAX];
	char device[QD_CONF_FILE_MAX]; /* instead of those: then there is one, with this as its url */
	bool has_disk_id;
	uint8_t disk_id[QD_QDISK_UUID_BYTES]; /* with has_disk_id: disk_uuid of the one that is meant */
	char initiator[QD_CONF_IQN_MAX];      /* base: a path's own name is qd_conf_initiator() */
	struct qd_conf_chap chap;
	enum qd_conf_digest header_digest;
	enum qd_conf_digest data_digest;

	struct qd_times times; /* checked */

	bool has_group;
	char group_name[QD_CONF_NAME_MAX];
	char group_script[QD_CONF_FILE_MAX];
	struct qd_span start_timeout;
	struct qd_span stop_timeout;
	struct qd_span maintenance_limit;
	struct qd_span monitor_interval;
	struct qd_span monitor_timeout;

	struct qd_conf_defaults defaults;
	bool has_groups;
	uint64_t groups_digest;	 /* of what qd_conf_groups() makes of them, wherever that stands */
	uint64_t scripts_digest; /* of the names and texts of `scripts`; 0: there are none */

	enum qd_conf_watchdog watchdog;
	char watchdog_device[QD_CONF_FILE_MAX];
	bool reset_when_stuck;

	char state_dir[QD_CONF_FILE_MAX];
	char run_dir[QD_CONF_FILE_MAX];
	char api_socket[QD_CONF_FILE_MAX];     /* default: run_dir/api.sock */
	char control_socket[QD_CONF_FILE_MAX]; /* run_dir/control.sock; no key of its own */
	char api_user[QD_CONF_NAME_MAX];       /* "": quorum-api keeps its user */
	uint32_t api_mode;		       /* permission bits of api_socket */
	uint32_t api_port;		       /* 0: none */
	char api_address[256];		       /* "": all */
	struct qd_conf_alerts alerts;
	struct qd_conf_console console;
	enum qd_trace_level log_level;

	/* For tests only. */
	bool has_test_ids;
	uint8_t test_machine_id[QD_QDISK_ID_BYTES]; /* with has_test_ids, instead of /etc/machine-id */
	uint8_t test_boot_id[QD_QDISK_ID_BYTES];    /* and instead of the kernel's boot_id */
	struct qd_span
		stamp_interval; /* 0: none; else the owner writes a stamp to the quorum disk this often */

	uint64_t given; /* bit n: key n of the schema stands in the text */
	/* A value of the cluster's keys is written in a way that version 0.1.0 refuses: the cluster configuration is written anew. */
	bool loose;
	bool newer_syntax; /* a merge key, or {} for a value: version 0.1.0 cannot start with them */
};

/* What is wrong, one message each: "FILE:LINE:COLUMN: KEY: expected ..., found ...; fix". Oldest first. */
struct qd_conf_messages {
	uint32_t count; /* all of them; at most QD_CONF_MESSAGES_MAX are in text[] */
	char text[QD_CONF_MESSAGES_MAX][QD_CONF_MESSAGE_BYTES];
	/* What is valid but hardly meant. Only of a configuration without any of the above. */
	uint32_t warning_count;
	char warning[QD_CONF_WARNINGS_MAX][QD_CONF_MESSAGE_BYTES];
};

/* In the one warning that a machine can check better than a text, for it sees its bonds. */
#define QD_CONF_ONE_NETWORK "nodes: there is one network only"

/* Read, parse and check `file` and the secret files that it names, and fill *out. 0, -QD_ERR_CONFIG, -QD_ERR_IO (the
 * file cannot be read) or -QD_ERR_SECRET_MODE; then *messages says why and *out is not to be used. Not for a
 * real-time path: it reads files and allocates. */
int qd_conf_load(const char *file, struct qd_conf *out, struct qd_conf_messages *messages);

/* The same from memory, without reading secret files. `name` is what messages call it. */
int qd_conf_parse(const char *name, const char *yaml, size_t len_bytes, struct qd_conf *out,
		  struct qd_conf_messages *messages);

/* A text and what messages call it. Borrowed. */
struct qd_conf_text {
	const char *name;
	const char *text;
	size_t len_bytes;
};

/* As qd_conf_load(), but only the node settings come from `file`. The cluster configuration comes from `cluster`; NULL: from the
 * file, too. Messages name the text that they are about. `node_id` is the id in the state store; 0: unknown. A node that
 * was renamed keeps this id, and a warning says what to change in its file. */
int qd_conf_load_known(const char *file, const struct qd_conf_text *cluster, uint32_t node_id,
		       struct qd_conf *out, struct qd_conf_messages *messages);

/* The same for a cluster configuration that the cluster has agreed on. What earlier versions let pass is a warning in it: it must be read to
 * be fixed. */
int qd_conf_load_agreed(const char *file, const struct qd_conf_text *cluster, uint32_t node_id,
			struct qd_conf *out, struct qd_conf_messages *messages);

/* qd_conf_load_known() from memory, without reading secret files. */
int qd_conf_parse_merged(const struct qd_conf_text *own, const struct qd_conf_text *cluster,
			 struct qd_conf *out, struct qd_conf_messages *messages);

/* A cluster configuration alone: a machine's own key in it is refused, and *out has no node_id. */
int qd_conf_parse_cluster(const struct qd_conf_text *cluster, struct qd_conf *out,
			  struct qd_conf_messages *messages);

/* The same for one that the cluster has agreed on: see qd_conf_load_agreed(). */
int qd_conf_parse_agreed(const struct qd_conf_text *cluster, struct qd_conf *out,
			 struct qd_conf_messages *messages);

/* As qd_conf_parse(), for a machine's file that an earlier version may have passed: see qd_conf_load_agreed(). */
int qd_conf_parse_installed(const struct qd_conf_text *whole, struct qd_conf *out,
			    struct qd_conf_messages *messages);

/* A machine's own keys alone: *out has neither nodes nor times. The cluster's keys are passed over. */
int qd_conf_parse_own(const struct qd_conf_text *own, struct qd_conf *out, struct qd_conf_messages *messages);

/* The whole file into *out, which the caller frees: UTF-8 without a byte-order mark, also where the file is UTF-16 or has
 * one. 0, or a problem: an errno, for which qd_conf_read_why() has words; EFBIG: QD_CONF_TEXT_BYTES or more. */
int qd_conf_read_verbatim(const char *file, char **out, size_t *len_bytes);
const char *qd_conf_read_why(int problem);

/* The same, and then qd_conf_normalize() of a submitted text. */
int qd_conf_read_file(const char *file, char **out, size_t *len_bytes);

/* From now on "-" is the standard input, and a pipe is waited for and can be read repeatedly. For commands with one thread:
 * a daemon must not wait. */
void qd_conf_accept_pipes(void);

/* The parser reads a null as its letters and keeps the last line break of a folded scalar, because stored texts must mean
 * the same to every release. So a text is rewritten into forms with one reading before it is submitted. */
enum qd_conf_source {
	QD_CONF_SUBMITTED = 0, /* null becomes {}, and > becomes >-; every line keeps its number */
	QD_CONF_STORED,	       /* both are put in quotes, so that they keep their meaning */
};

/* The caller frees the result, which ends with a NUL and has room for QD_CONF_TEXT_BYTES. What is no YAML is copied, for the
 * parser to refuse. NULL: out of memory. */
char *qd_conf_normalize(const struct qd_conf_text *text, enum qd_conf_source source, size_t *len_bytes);

/* The decoding alone. Returns the length; `to` has room for qd_conf_decoded_bytes(len_bytes). */
size_t qd_conf_decoded_bytes(size_t len_bytes);
size_t qd_conf_decode(const unsigned char *bytes, size_t len_bytes, char *to);

/* Print the messages that were kept, and how many were not, and the warnings, one a line. */
void qd_conf_messages_print(const struct qd_conf_messages *messages, FILE *to);

/* The initiator name of a path of this node: "<initiator>:<node>.<path>" (arbitration.md case 4). False: too long
 * (then qd_conf_parse() has refused it already). */
bool qd_conf_initiator(const struct qd_conf *conf, uint32_t path, char to[QD_CONF_IQN_MAX]);

/* The node that `text` (a name, or an id in decimal) means; 0: none. */
uint32_t qd_conf_node_find(const struct qd_conf *conf, const char *text);

/* Whether the core counts the quorum disk, and whether a witness can be asked, by what is configured. */
bool qd_conf_has_disk(const struct qd_conf *conf);
bool qd_conf_has_witness(const struct qd_conf *conf);

/* The rule of votes as it is configured: everybody has his weight, nobody is out. */
void qd_conf_votes(const struct qd_conf *conf, struct qd_votes *out);

/* Whether two addresses of network `network` lie in one subnet, as the machine's own interfaces say. */
typedef bool qd_conf_same_subnet_fn(void *context, uint32_t network, const struct qd_address *own,
				    const struct qd_address *other);

/* For want of an interface: the first 64 bits of IPv6 addresses, 24 of IPv4. */
bool qd_conf_same_subnet(const struct qd_address *own, const struct qd_address *other);

/* Network `network` leads to that node within one subnet, and one site. `same` NULL: qd_conf_same_subnet(). */
bool qd_conf_is_near(const struct qd_conf *conf, uint32_t peer, uint32_t network,
		     qd_conf_same_subnet_fn *same, void *context);

/* Which links lead to whom, and how they are watched, by qd_conf_is_near(): fills node_id, peers and link of *out. */
void qd_conf_links(const struct qd_conf *conf, qd_conf_same_subnet_fn *same, void *context,
		   struct qd_links_config *out);

/* The longest time until a link that is watched like this counts as down. */
struct qd_span qd_conf_link_detection(struct qd_link_config link);

/* The longest time until every node has noticed that one is dead, all links in the slower of the two classes. */
struct qd_span qd_conf_detection(const struct qd_conf *conf);

/* Two configurations compared for a reload: the keys whose values differ. */
struct qd_conf_change {
	char key[QD_CONF_KEY_MAX];
	bool live; /* takes effect at a reload; false: only at a restart */
};

struct qd_conf_changes {
	uint32_t count;
	uint32_t restart_count; /* those that are not live: a reload must keep their old values and say so */
	struct qd_conf_change list[QD_CONF_CHANGES_MAX];
};

void qd_conf_diff(const struct qd_conf *old, const struct qd_conf *new_conf, struct qd_conf_changes *out);

/* Copy into *to what may change live, and leave the rest of *to alone. */
void qd_conf_apply_live(struct qd_conf *to, const struct qd_conf *from);
/* The same without the keys of one machine. */
void qd_conf_copy_shared(struct qd_conf *to, const struct qd_conf *from);

/* A key of the cluster in it that the released programs before this one do not know; "": none. */
const char *qd_conf_newer_key(const struct qd_conf *conf);

/* The schema as the man page's mdoc list (quorumd --schema; docs/man/quorumd.yaml.5 holds the same text). */
void qd_conf_schema_print(FILE *to);

/* Parse one iSCSI URL. 0, or -QD_ERR_INVALID with *why set to what is wrong and the fix (a static text). */
int qd_conf_url_parse(const char *text, struct qd_conf_path *out, const char **why);

/* Parse host:port, [address]:port or either without a port. NULL, or what is wrong and the fix (a static text). */
const char *qd_conf_portal_parse(const char *text, uint16_t port, struct qd_conf_portal *out);

/* Read a secret file: regular, owned by root or by this user, no permission for anybody else (0600 or 0400), 1 to 255
 * bytes. 0, -QD_ERR_SECRET_MODE, -QD_ERR_IO or -QD_ERR_CONFIG, and why (names the file and its mode). */
int qd_conf_secret_read(const char *file, char secret[QD_CONF_SECRET_MAX], char why[QD_CONF_MESSAGE_BYTES]);

#endif
