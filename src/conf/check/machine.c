/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/check/machine.h"

#include "conf/check/agents.h"
#include "conf/check/endpoints.h"
#include "conf/check/console_files.h"
#include "net/keyfile.h"
#include "os/owned_file.h"
#include "os/print.h"
#include "os/script_copy.h"
#include "share/check.h"
#include "os/watchdog/watchdog.h"
#include "conf/groups.h"
#include "conf/check/permissions.h"
#include "quorumd/errors.h"

#include <errno.h>
#include <ifaddrs.h>
#include <inttypes.h>
#include <netdb.h>
#include <poll.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { PORTAL_LIMIT_MS = 3000 };

enum { TEXT_BYTES = 4 * QD_CONF_MESSAGE_BYTES }; /* a file's name, a reason and our words */

__attribute__((format(printf, 4, 5))) static void report(const struct qd_machine_probe *l,
							 enum qd_machine_part part,
							 enum qd_machine_level level, const char *format, ...)
{
	char text[TEXT_BYTES];
	va_list args;
	va_start(args, format);
	(void)vsnprintf(text, sizeof(text), format, args); /* a cut message is still one */
	va_end(args);
	l->found(l->context, part, level, text);
}

static void print(void *context, enum qd_machine_part part, enum qd_machine_level level, const char *text)
{
	const bool warns = level == QD_MACHINE_WARNING || level == QD_MACHINE_UNSEEN;
	(void)context;
	(void)part;
	qd_print(level == QD_MACHINE_FACT ? stdout : stderr, "%s%s", warns ? "warning: " : "", text);
}

/* ------------------------------------------------ which machine this is */

static bool is_here(const struct ifaddrs *list, const struct qd_address *a)
{
	return qd_endpoints_presence(list, a) != QD_ADDRESS_ABSENT;
}

/* The first address of another node than `own` that is here, and nowhere else; NULL: none is. */
static const struct qd_address *other_here(const struct qd_conf *conf, const struct ifaddrs *list,
					   uint32_t own, uint32_t *id)
{
	for (*id = qd_set_next(conf->members, 0); *id != 0; *id = qd_set_next(conf->members, *id)) {
		const struct qd_conf_node *n = &conf->nodes[*id];
		for (uint32_t k = 0; k < n->address_count && *id != own; k++) {
			const struct qd_address *a = &n->addresses[k];
			if (!qd_address_is_loopback(a) && !qd_address_is_link_local(a) && is_here(list, a))
				return a;
		}
	}
	return NULL;
}

/* Without addresses there is only the machine's name to go by, and that may be anything. */
static void check_name(const struct qd_machine_probe *l)
{
	const struct qd_conf *conf = l->conf;
	char name[256] = "";
	if (gethostname(name, sizeof(name) - 1) != 0)
		return;
	name[strcspn(name, ".")] = '\0';
	const uint32_t id = qd_conf_node_find(conf, name);
	if (id != 0 && id != conf->node_id && strcmp(conf->nodes[id].name, name) == 0)
		report(l, QD_MACHINE_NODE, QD_MACHINE_WARNING,
		       "%s: node: it says %s, and this machine is called %s, which is another node; if the "
		       "file was copied from there, set node: %s",
		       l->file, conf->nodes[conf->node_id].name, name, name);
}

/* `all`: also of addresses that may still come. */
static int check_node(const struct qd_machine_probe *l, bool all)
{
	const struct qd_conf *conf = l->conf;
	const struct qd_conf_node *own = &conf->nodes[conf->node_id];
	struct ifaddrs *list = NULL;
	char text[QD_ADDRESS_TEXT_MAX];
	uint32_t here = 0;
	uint32_t id = 0;
	int rc = 0;
	if (!conf->has_cluster)
		check_name(l);
	if (!conf->has_cluster || getifaddrs(&list) != 0)
		return 0; /* nothing is known against it */
	for (uint32_t k = 0; k < own->address_count; k++)
		here += is_here(list, &own->addresses[k]) ? 1 : 0;
	const struct qd_address *other = here == 0 ? other_here(conf, list, conf->node_id, &id) : NULL;
	if (other != NULL) {
		qd_address_format(other, text, sizeof(text));
		report(l, QD_MACHINE_NODE, QD_MACHINE_ERROR,
		       "%s: node: it says %s, none of whose addresses is on this machine; %s is, that "
		       "of %s: the file was copied from another node; set node: %s",
		       l->file, own->name, text, conf->nodes[id].name, conf->nodes[id].name);
		rc = -QD_ERR_CONFIG;
	}
	for (uint32_t k = 0; k < own->address_count && all && rc == 0; k++) {
		if (is_here(list, &own->addresses[k]))
			continue;
		qd_address_format(&own->addresses[k], text, sizeof(text));
		report(l, QD_MACHINE_NODE, QD_MACHINE_WARNING,
		       "%s: nodes.%s.addresses: %s is on no interface of this machine now; until it is, %s "
		       "is not heard on network %" PRIu32,
		       l->file, own->name, text, own->name, k);
	}
	freeifaddrs(list);
	return rc;
}

int qd_machine_check_node(const char *file, const struct qd_conf *conf)
{
	const struct qd_machine_probe l = {.file = file, .conf = conf, .found = print};
	return check_node(&l, false);
}

/* ------------------------------------------------ files */

/* What is there must be right; what is missing may be copied later, or the file is another machine's. */
static int check_key(const struct qd_machine_probe *l, struct qd_keyfile *keys)
{
	const struct qd_conf *conf = l->conf;
	char why[QD_KEYFILE_WHY_MAX];
	if (!conf->has_cluster || qd_keyfile_read(conf->key_file, keys, why) == 0)
		return 0;
	if (access(conf->key_file, F_OK) == 0) {
		report(l, QD_MACHINE_KEY, QD_MACHINE_ERROR, "%s: key_file: %s", l->file, why);
		return -QD_ERR_CONFIG;
	}
	report(l, QD_MACHINE_KEY, QD_MACHINE_WARNING,
	       "%s: key_file: %s; quorumd waits for it: copy it from another node; for a new "
	       "cluster, quorumctl cluster invite makes it",
	       l->file, why);
	return 0;
}

/* A share is checked, for it can be what is wrong; it is the same one for every node. */
static int check_share(const struct qd_machine_probe *l, const struct qd_keyfile *keys)
{
	const struct qd_conf *conf = l->conf;
	char why[QD_SHARE_WHY_MAX];
	if (!conf->has_cluster || conf->witness_share[0] == '\0')
		return 0;
	if (keys->count == 0) {
		report(l, QD_MACHINE_SHARE, QD_MACHINE_UNSEEN,
		       "witness.share is not checked: %s is needed for it", conf->key_file);
		return 0;
	}
	const bool good = qd_share_check(&qd_share_files_kernel, conf->witness_share, keys->cluster,
					 conf->node_id, why);
	if (why[0] != '\0')
		report(l, QD_MACHINE_SHARE, good ? QD_MACHINE_WARNING : QD_MACHINE_ERROR, "witness.share: %s",
		       why);
	return good ? 0 : -QD_ERR_CONFIG;
}

/* Only a warning: the file may be checked on another machine than the one that runs the group. */
static void check_script(const struct qd_machine_probe *l)
{
	const struct qd_conf *conf = l->conf;
	if (conf->has_group && access(conf->group_script, X_OK) != 0)
		report(l, QD_MACHINE_AGENTS, QD_MACHINE_WARNING, "group.script: %s cannot be run here: %s",
		       conf->group_script, strerrordesc_np(errno));
	if (conf->alerts.script[0] != '\0' && access(conf->alerts.script, X_OK) != 0)
		report(l, QD_MACHINE_AGENTS, QD_MACHINE_WARNING, "alerts.script: %s cannot be run here: %s",
		       conf->alerts.script, strerrordesc_np(errno));
}

/* The groups of a file that was valid a moment ago; NULL: it is not any more. */
static struct qd_table *groups_of(const char *file, const struct qd_conf *conf)
{
	static struct qd_conf_messages ignored;
	struct qd_conf_text text = {.name = file};
	struct qd_table *groups = NULL;
	char *bytes = NULL;
	if (qd_conf_read_file(file, &bytes, &text.len_bytes) != 0)
		return NULL;
	text.text = bytes;
	(void)qd_conf_groups(&text, conf, &groups, &ignored); /* NULL says it */
	free(bytes);
	return groups;
}

/* One of `scripts`. A copy that is missing is made when it is needed. */
static void check_copy(const struct qd_machine_probe *l, const char *id)
{
	const struct qd_script_copy copy = {l->conf->state_dir, id, qd_script_text(id)};
	const char *name = qd_script_name(id);
	const char *first = copy.text + 2 + strspn(copy.text + 2, " \t");
	char path[QD_SCRIPT_COPY_PATH_MAX];
	char other[QD_SCRIPT_COPY_PATH_MAX + sizeof(QD_SCRIPT_COPY_ASIDE)];
	qd_script_copy_path(&copy, path);
	const enum qd_script_copy_is is = qd_script_copy_check(&copy);
	if (is == QD_SCRIPT_COPY_UNREAD)
		report(l, QD_MACHINE_AGENTS, QD_MACHINE_UNSEEN, "scripts.%s: %s is not checked: %s", name,
		       path, strerrordesc_np(errno));
	if (is == QD_SCRIPT_COPY_CHANGED)
		report(l, QD_MACHINE_AGENTS, QD_MACHINE_WARNING,
		       "scripts.%s: %s was changed on this node, and will not be run; quorumctl script push "
		       "makes it the cluster's, else remove it",
		       name, path);
	(void)snprintf(other, sizeof(other), "%s" QD_SCRIPT_COPY_ASIDE, path);
	if (access(other, F_OK) == 0)
		report(l, QD_MACHINE_AGENTS, QD_MACHINE_WARNING,
		       "scripts.%s: it was changed on this node, and put aside as %s; merge the changes that "
		       "you want with quorumctl script push, and remove it",
		       name, other);
	(void)snprintf(other, sizeof(other), "%.*s", (int)strcspn(first, " \t\n"), first);
	if (access(other, X_OK) != 0)
		report(l, QD_MACHINE_AGENTS, QD_MACHINE_WARNING,
		       "scripts.%s: \"%s\" of its first line cannot be run here: %s", name, other,
		       strerrordesc_np(errno));
}

static void check_copies(const struct qd_machine_probe *l)
{
	const char *folder = l->conf->state_dir;
	char why[QD_SCRIPT_COPY_WHY_MAX];
	struct statvfs fs;
	if (l->groups->scripts == 0)
		return;
	if (statvfs(folder, &fs) == 0 && (fs.f_flag & ST_NOEXEC) != 0)
		report(l, QD_MACHINE_AGENTS, QD_MACHINE_WARNING,
		       "scripts: none can be run here: state_dir, %s, is mounted with noexec", folder);
	if (!qd_owned_file_check(folder, why, sizeof(why)))
		report(l, QD_MACHINE_AGENTS, QD_MACHINE_WARNING, "scripts: none can be run here: %s", why);
	const char *id = qd_table_text(l->groups, l->groups->scripts);
	for (; *id != '\0'; id = qd_script_next(id))
		check_copy(l, id);
}

static int check_agents(const struct qd_machine_probe *l)
{
	static struct qd_conf_messages messages;
	messages = (struct qd_conf_messages){0};
	const int rc = qd_conf_check_agents(l->file, l->groups, NULL, &messages);
	for (uint32_t i = 0; i < messages.count && i < QD_CONF_MESSAGES_MAX; i++)
		report(l, QD_MACHINE_AGENTS, QD_MACHINE_ERROR, "%s", messages.text[i]);
	if (messages.count > QD_CONF_MESSAGES_MAX)
		report(l, QD_MACHINE_AGENTS, QD_MACHINE_ERROR, "and %" PRIu32 " more",
		       messages.count - QD_CONF_MESSAGES_MAX);
	for (uint32_t i = 0; i < messages.warning_count; i++)
		report(l, QD_MACHINE_AGENTS, QD_MACHINE_WARNING, "%s", messages.warning[i]);
	check_copies(l);
	return rc;
}

/* The same: it may be a draft in somebody's home. */
static void check_permissions(const struct qd_machine_probe *l)
{
	static struct qd_conf_messages messages;
	char why[QD_CONF_MESSAGE_BYTES];
	messages = (struct qd_conf_messages){0};
	(void)qd_conf_check_permissions(l->file, l->conf, &messages); /* what it finds is printed */
	const uint32_t own = messages.count;
	if (l->groups != NULL)
		(void)qd_conf_check_scripts(l->file, l->groups, &messages);
	for (uint32_t i = 0; i < messages.count && i < QD_CONF_MESSAGES_MAX; i++)
		report(l, QD_MACHINE_PERMISSIONS, QD_MACHINE_WARNING, "%s does not start with it: %s",
		       i < own ? "quorumd" : "its group", messages.text[i]);
	if (!qd_owned_folder_check(l->conf->state_dir, why, sizeof(why)))
		report(l, QD_MACHINE_PERMISSIONS, QD_MACHINE_WARNING, "state_dir (%s): %s",
		       l->conf->state_dir, why);
}

/* The same: the cluster runs without its console. */
static void check_console(const struct qd_machine_probe *l)
{
	const struct qd_conf_console *c = &l->conf->console;
	const struct qd_console_names names = {.certificate = c->certificate_file,
					       .key = c->key_file,
					       .password = c->password_file,
					       .configure_password = c->configure_password_file};
	struct qd_console_files files = {0};
	char why[QD_CONSOLE_WHY_MAX];
	char second[QD_CONSOLE_PASSWORD_MAX + 1];
	if (c->port != 0 && !qd_console_files_read(&names, &files, why))
		report(l, QD_MACHINE_PERMISSIONS, QD_MACHINE_WARNING, "console.port stays closed: %s", why);
	else if (c->port != 0 && c->configure_password_file[0] != '\0' &&
		 !qd_console_files_second(&names, second, why))
		report(l, QD_MACHINE_PERMISSIONS, QD_MACHINE_WARNING,
		       "the console cannot change the configuration: %s", why);
	explicit_bzero(second, sizeof(second));
	qd_console_files_free(&files);
}

/* ------------------------------------------------ portals */

/* 0, or the errno of a connection that was not accepted in time. */
static int try_address(const struct addrinfo *a)
{
	const int fd = socket(a->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return errno;
	int problem = connect(fd, a->ai_addr, a->ai_addrlen) == 0 ? 0 : errno;
	struct pollfd wait = {.fd = fd, .events = POLLOUT};
	socklen_t len = sizeof(problem);
	if (problem == EINPROGRESS && (poll(&wait, 1, PORTAL_LIMIT_MS) != 1 ||
				       getsockopt(fd, SOL_SOCKET, SO_ERROR, &problem, &len) != 0))
		problem = ETIMEDOUT;
	(void)close(fd); /* nothing was sent */
	return problem;
}

static bool reach(const struct qd_machine_probe *l, const struct qd_conf_path *path)
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};
	struct addrinfo *list = NULL;
	char port[8];
	(void)snprintf(port, sizeof(port), "%" PRIu16, path->port);
	const int failed = getaddrinfo(path->host, port, &hints, &list);
	const char *why = failed != 0 ? gai_strerror(failed) : "";
	int problem = failed != 0 ? EHOSTUNREACH : 0;
	for (const struct addrinfo *a = list; a != NULL; a = a->ai_next) {
		problem = try_address(a);
		why = problem != 0 ? strerrordesc_np(problem) : "";
		if (problem == 0)
			break;
	}
	if (list != NULL)
		freeaddrinfo(list);
	if (problem == 0)
		report(l, QD_MACHINE_PORTALS, QD_MACHINE_FACT, "quorum_disk.paths: %s answers", path->portal);
	else
		report(l, QD_MACHINE_PORTALS, QD_MACHINE_ERROR,
		       "quorum_disk.paths: %s cannot be reached from here: %s", path->portal, why);
	return problem == 0;
}

static int check_device(const struct qd_machine_probe *l)
{
	const struct qd_conf *conf = l->conf;
	if (access(conf->device, F_OK) != 0) {
		report(l, QD_MACHINE_PORTALS, QD_MACHINE_ERROR, "quorum_disk.device: %s: %s", conf->device,
		       strerrordesc_np(errno));
		return -QD_ERR_UNREACHABLE;
	}
	report(l, QD_MACHINE_PORTALS, QD_MACHINE_FACT, "quorum_disk.device: %s is there", conf->device);
	return 0;
}

static int check_portals(const struct qd_machine_probe *l)
{
	const struct qd_conf *conf = l->conf;
	bool good = true;
	if (conf->device[0] != '\0')
		return check_device(l);
	for (uint32_t i = 0; i < conf->path_count; i++)
		good = reach(l, &conf->paths[i]) && good;
	return good ? 0 : -QD_ERR_UNREACHABLE;
}

/* Without opening it. What is missing may still come: a driver, an end of whoever holds it. */
static void check_watchdog(const struct qd_machine_probe *l)
{
	const struct qd_conf *conf = l->conf;
	char why[QD_WATCHDOG_WHY_MAX];
	const bool required = conf->watchdog == QD_CONF_WATCHDOG_REQUIRED;
	if (conf->watchdog == QD_CONF_WATCHDOG_NONE)
		report(l, QD_MACHINE_WATCHDOG, QD_MACHINE_FACT,
		       "watchdog: none: this machine is never reset");
	else if (conf->has_test_ids)
		report(l, QD_MACHINE_WATCHDOG, QD_MACHINE_FACT,
		       "watchdog: this machine is never reset, because test.machine_id is set");
	else if (qd_watchdog_probe(conf->watchdog_device, &conf->times, why) == 0)
		report(l, QD_MACHINE_WATCHDOG, QD_MACHINE_FACT, "%s", why);
	else
		report(l, QD_MACHINE_WATCHDOG, QD_MACHINE_WARNING, "%s: %s; until then %s", l->file, why,
		       required					    ? "quorumd waits, and starts nothing"
		       : qd_watchdog_can_reset(QD_WATCHDOG_TRIGGER) ? QD_WATCHDOG_KERNEL_ONLY
								    : QD_WATCHDOG_NOTHING);
}

static bool wants(const struct qd_machine_probe *l, enum qd_machine_part part)
{
	return (l->parts >> part & 1) != 0;
}

int qd_machine_probe(const struct qd_machine_probe *l)
{
	struct qd_keyfile keys = {0};
	int rc = wants(l, QD_MACHINE_NODE) ? check_node(l, true) : 0;
	if (wants(l, QD_MACHINE_AGENTS))
		check_script(l);
	if (wants(l, QD_MACHINE_PERMISSIONS))
		check_permissions(l);
	if (wants(l, QD_MACHINE_PERMISSIONS))
		check_console(l);
	if (wants(l, QD_MACHINE_AGENTS) && l->groups != NULL && rc == 0)
		rc = check_agents(l);
	const int key = wants(l, QD_MACHINE_KEY) ? check_key(l, &keys) : 0;
	const int share = wants(l, QD_MACHINE_SHARE) && key == 0 ? check_share(l, &keys) : 0;
	qd_keyfile_wipe(&keys);
	const int portals = wants(l, QD_MACHINE_PORTALS) ? check_portals(l) : 0;
	if (wants(l, QD_MACHINE_WATCHDOG))
		check_watchdog(l);
	rc = rc != 0 ? rc : key;
	rc = rc != 0 ? rc : share;
	return rc != 0 ? rc : portals;
}

int qd_machine_check(const char *file, const struct qd_conf *conf, bool online)
{
	const uint32_t far = 1u << QD_MACHINE_PORTALS | 1u << QD_MACHINE_WATCHDOG;
	struct qd_table *groups = groups_of(file, conf);
	const struct qd_machine_probe l = {.file = file,
					   .conf = conf,
					   .groups = groups,
					   .parts = online ? UINT32_MAX : ~far,
					   .found = print};
	const int rc = qd_machine_probe(&l);
	free(groups);
	return rc;
}
