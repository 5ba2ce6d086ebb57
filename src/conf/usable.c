/* SPDX-License-Identifier: Apache-2.0 */
/* Values that are well-formed and cannot work. Earlier releases let them pass, so they are faults (conf/faults.h). */
#include "base/switch.h"
#include "conf/groups.h"
#include "conf/service_address.h"
#include "conf/tree.h"
#include "conf/value.h"
#include "ocf/ip.h"

#include <arpa/inet.h>
#include <string.h>
#include <sys/stat.h>

enum { KEY_BYTES = QD_GROUP_PATH_MAX + QD_CONF_KEY_MAX };

static void refuse(struct qd_conf_tree *tree, struct qd_conf_mark at, const char *key, const char *expected,
		   const char *found)
{
	(void)qd_conf_tree_fault(tree, at, "%s: expected %s, found \"%.64s\"", key, expected, found);
}

static void check_name(struct qd_conf_tree *tree, struct qd_conf_mark at, const char *key, const char *name)
{
	if (qd_value_is_dot_segment(name))
		refuse(tree, at, key, "a name that can be part of a URL", name);
}

static bool is_host(const char *host, bool ipv6)
{
	char bare[QD_CONF_HOST_MAX];
	struct in6_addr ignored;
	(void)snprintf(bare, sizeof(bare), "%.*s", (int)strcspn(host, "%"), host);
	if (ipv6)
		return inet_pton(AF_INET6, bare, &ignored) == 1;
	return inet_pton(AF_INET, host, &ignored) == 1 ||
	       (qd_value_is_host_name(host) && host[0] != '.' && strstr(host, "..") == NULL);
}

static const char HOST[] = "an IP address or a host name";

/* HOST or [HOST], with or without a port. */
static void check_portal(struct qd_conf_tree *tree, struct qd_conf_mark at, const char *key, const char *text)
{
	char host[QD_CONF_HOST_MAX];
	uint64_t port = 0;
	const size_t bracket = text[0] == '[' ? 1 : 0;
	const size_t len = strcspn(text + bracket, bracket != 0 ? "]" : ":");
	(void)snprintf(host, sizeof(host), "%.*s", (int)len, text + bracket);
	if (!is_host(host, bracket != 0) || (bracket != 0 && text[len + 1] != ']')) {
		refuse(tree, at, key, HOST, host);
		return;
	}
	const char *rest = text + len + 2 * bracket;
	if (rest[0] != '\0' &&
	    (rest[0] != ':' || !qd_value_decimal(rest + 1, UINT16_MAX, &port) || port == 0))
		refuse(tree, at, key, "a port from 1 to 65535", rest + 1);
}

/* Every sensible mode, written in decimal and read as octal, denies its owner reading or writing. */
static void check_mode(struct qd_conf_tree *tree)
{
	const uint32_t mode = tree->conf->api_mode;
	if ((mode & S_IRUSR) != 0 && (mode & S_IWUSR) != 0 && (mode & (S_IWGRP | S_IWOTH)) != S_IWOTH)
		return;
	const bool installed = tree->agreed || tree->part != QD_CONF_WHOLE ||
			       (tree->faults != NULL && tree->faults->skips_node_settings);
	tree->conf->api_mode &= ~(uint32_t)S_IRWXO;
	(installed ? qd_conf_tree_warning : qd_conf_tree_message)(
		tree, qd_conf_tree_at(tree, "api.mode"),
		"api.mode: expected a mode for a socket, such as \"0660\", found %o%s; put it in quotes, "
		"because a YAML library turns 0660 into 432",
		mode, installed ? ", so others get no access" : "");
}

void qd_conf_usable_check(struct qd_conf_tree *tree)
{
	const struct qd_conf *conf = tree->conf;
	check_mode(tree);
	for (uint32_t id = QD_NODE_ID_MIN; id <= QD_NODE_ID_MAX; id++)
		check_name(tree, tree->node_marks[id], "nodes", conf->nodes[id].name);
	for (uint32_t i = 0; i < conf->networks.count; i++)
		check_name(tree, tree->network_marks[i], "networks", conf->networks.list[i].name);
	check_name(tree, qd_conf_tree_at(tree, "group.name"), "group.name", conf->group_name);
	for (uint32_t i = 0; i < conf->witness_count; i++)
		check_portal(tree, qd_conf_tree_at(tree, "witness.addresses"), "witness.addresses",
			     conf->witness[i].text);
	for (uint32_t i = 0; i < conf->path_count && conf->device[0] == '\0'; i++)
		check_portal(tree, tree->path_marks[i], "quorum_disk.paths", conf->paths[i].portal);
}

/* `test` is "tcp=HOST:PORT", "http=URL", "ping=HOST" or "file=PATH". */
static void check_test(struct qd_conf_tree *tree, struct qd_conf_mark at, const char *path, const char *test)
{
	char key[KEY_BYTES];
	const char *value = test + strcspn(test, "=") + 1;
	(void)snprintf(key, sizeof(key), "%s.check_%.*s", path, (int)strcspn(test, "="), test);
	if (strncmp(test, "tcp=", 4) == 0) {
		check_portal(tree, at, key, value);
	} else if (strncmp(test, "ping=", 5) == 0 && !is_host(value, strchr(value, ':') != NULL)) {
		refuse(tree, at, key, HOST, value);
	} else if (strncmp(test, "http=", 5) == 0) {
		char portal[QD_CONF_FILE_MAX];
		value += strcspn(value, "/") + 2;
		const size_t len = strcspn(value, "/?#");
		(void)snprintf(portal, sizeof(portal), "%.*s", (int)len, value);
		const char *user = strrchr(portal, '@');
		if (strchr(value + len, '@') == NULL) /* else a message could quote half a password */
			check_portal(tree, at, key, user != NULL ? user + 1 : portal);
	}
}

static bool is_unicast(const struct qd_ip *ip)
{
	static const uint8_t nowhere[sizeof(ip->bytes)];
	return memcmp(ip->bytes, nowhere, sizeof(nowhere)) != 0 && ip->bytes[0] != 0xff &&
	       (ip->family == AF_INET6 || (ip->bytes[0] & 0xf0) != 0xe0);
}

static void check_switches(struct qd_conf_tree *tree, struct qd_conf_mark at, const char *path,
			   const struct qd_table *groups, uint32_t resource)
{
	static const struct {
		const char *agent, *name;
	} switches[] = {{"quorumd:address", "probe"},
			{"quorumd:filesystem", "make_directory"},
			{"quorumd:dns", "keep"},
			{"quorumd:dns", "required"}};
	const char *agent = qd_table_text(groups, qd_table_resources(groups)[resource].agent);
	for (size_t i = 0; i < sizeof(switches) / sizeof(switches[0]); i++) {
		char key[KEY_BYTES];
		bool ignored = false;
		const char *value = qd_conf_parameter(groups, resource, switches[i].name);
		if (strcmp(agent, switches[i].agent) != 0 || value == NULL || value[0] == '\0' ||
		    qd_switch_read(value, &ignored))
			continue;
		(void)snprintf(key, sizeof(key), "%s.parameters.%s", path, switches[i].name);
		refuse(tree, at, key, QD_SWITCH_EXPECTED, value);
	}
}

/* As ip(8) does, the agents read 010 as 8. A single digit after the zeros is the same in both bases. */
static bool has_octal_number(const char *text)
{
	for (const char *at = text; *at != '\0'; at++)
		if (*at == '0' && (at == text || at[-1] == '.' || at[-1] == '/') &&
		    strspn(at + strspn(at, "0"), "0123456789") > 1)
			return true;
	return false;
}

/* By the parser of our own agent. */
static void check_ip(struct qd_conf_tree *tree, struct qd_conf_mark at, const char *path, const char *agent,
		     const char *ip)
{
	char key[KEY_BYTES];
	struct qd_ip parsed;
	if ((strcmp(agent, "quorumd:address") != 0 && strcmp(agent, "heartbeat:IPaddr2") != 0) ||
	    ip == NULL || ip[0] == QD_SETTING_FILE_MARK[0])
		return;
	(void)snprintf(key, sizeof(key), "%s.parameters.ip", path);
	if (!qd_ip_parse(ip, &parsed))
		refuse(tree, at, key, "an IP address such as 192.0.2.7 or 2001:db8::7/64", ip);
	else if (has_octal_number(parsed.family == AF_INET ? ip : ip + strcspn(ip, "/")))
		refuse(tree, at, key, "numbers without leading zeros, which make them octal", ip);
	else if (!is_unicast(&parsed))
		refuse(tree, at, key, "a unicast address", ip);
}

void qd_conf_usable_check_groups(struct qd_conf_tree *tree, const struct qd_table *groups)
{
	const struct qd_table_group *all = qd_table_groups(groups);
	for (const struct qd_table_group *g = all; g < all + groups->group_count; g++) {
		if (g != qd_conf_groups_current(groups, g))
			continue;
		check_name(tree, (struct qd_conf_mark){g->line, 1, tree->file}, "groups",
			   qd_table_key(groups, g));
		for (uint32_t i = g->first; i < g->first + g->count; i++) {
			const struct qd_table_resource *r = &qd_table_resources(groups)[i];
			const struct qd_conf_mark at = {r->line, 1, tree->file};
			char path[QD_GROUP_PATH_MAX];
			qd_conf_groups_path(groups, i, path);
			if (strcmp(qd_table_text(groups, r->name), qd_table_key(groups, g)) != 0)
				check_name(tree, at, path, qd_table_text(groups, r->name));
			check_ip(tree, at, path, qd_table_text(groups, r->agent),
				 qd_conf_parameter(groups, i, "ip"));
			check_switches(tree, at, path, groups, i);
			for (const char *t = qd_table_text(groups, r->tests); *t != '\0'; t += strlen(t) + 1)
				check_test(tree, at, path, t);
		}
	}
}
