/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/orders/restart_refusal.h"

#include <stdio.h>
#include <string.h>

/* By these a start finds the store and the notes of the one before, and quorumctl finds that start. */
static bool changes_path(const struct qd_restart_refusal *r, char *to, size_t cap_bytes)
{
	const struct qd_conf *now = r->running, *next = &r->next->conf;
	const struct {
		const char *key, *expected, *found;
	} settings[] = {
		{"state_dir", now->state_dir, next->state_dir},
		{"run_dir", now->run_dir, next->run_dir},
		{"api.socket", now->api_socket, next->api_socket},
	};
	for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++) {
		if (strcmp(settings[i].expected, settings[i].found) == 0)
			continue;
		(void)snprintf(to, cap_bytes, "%s: %s: expected %s, found %s: stop quorumd to change it",
			       r->file, settings[i].key, settings[i].expected, settings[i].found);
		return true;
	}
	return false;
}

bool qd_restart_refusal_text(const struct qd_restart_refusal *r, char *to, size_t cap_bytes)
{
	const struct qd_validation *next = r->next;
	if (next->status == 0 && changes_path(r, to, cap_bytes))
		return true;
	if (next->status != 0)
		(void)snprintf(to, cap_bytes, "%s", next->messages.text[0]);
	else if (next->keys.count == 0)
		(void)snprintf(to, cap_bytes, "%s: key_file: %s", r->file, next->keys_why);
	else if (!qd_packet_is_compatible(r->keys, &next->keys))
		(void)snprintf(
			to, cap_bytes,
			"%s: key_file: \"%s\" does not match the keys that quorumd has loaded: restore the "
			"file of the last reload. Each step of a key change needs a reload on every node",
			r->file, next->conf.key_file);
	else if (r->store->health == QD_STORE_UNWRITABLE)
		(void)snprintf(to, cap_bytes, "a start would wait for the state store: %s", r->store->why);
	else if (next->store != QD_STATE_FOUND_OWN)
		(void)snprintf(to, cap_bytes,
			       "%s: the state store was removed or replaced, so a start would stop the "
			       "groups: drain the node, and use systemctl restart quorumd there",
			       next->conf.state_dir);
	else
		return false;
	return true;
}
