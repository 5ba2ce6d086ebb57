/* SPDX-License-Identifier: Apache-2.0 */
#include "order/restart_check.h"

#include "order/shown.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

enum {
	LIMIT_MS = 60000,  /* for the cluster to settle before a node's restart, and again after it */
	SILENCE_MS = 5000, /* before the order: then the quorumd that is asked counts as ended */
	REPORT_MS = 3000,  /* before the first report, and between two: a short wait needs none */
};

__attribute__((format(printf, 2, 3))) static bool object(char why[QD_VERB_WHY_MAX], const char *format, ...)
{
	va_list args;
	va_start(args, format);
	(void)vsnprintf(why, QD_VERB_WHY_MAX, format, args); /* names are shorter */
	va_end(args);
	return false;
}

static const json_t *nodes_of(const struct qd_sight *s)
{
	return s != NULL ? json_object_get(s->status, "nodes") : NULL;
}

static const json_t *groups_of(const struct qd_sight *s)
{
	return s != NULL ? json_object_get(s->groups, "groups") : NULL;
}

static bool is(const json_t *shown, const char *key)
{
	return json_is_true(json_object_get(shown, key));
}

static int64_t number(const json_t *shown, const char *key)
{
	return json_integer_value(json_object_get(shown, key));
}

/* In maintenance a group is also "partial online" when all of it has ended. */
static bool serves(const json_t *group)
{
	return is(group, "left_alone") ? strcmp(qd_text_at(group, "state"), "online") == 0
				       : qd_shown_is_online(group);
}

/* `old` is that group before the restart, or NULL. */
static bool is_under_way(const json_t *group, const json_t *old)
{
	const bool stays_down = is(group, "left_alone") && !serves(old);
	const bool is_unprobed = serves(old) && strcmp(qd_text_at(group, "state"), "unknown") == 0;
	return (is(group, "pending") && !stays_down) || is_unprobed || qd_shown_is_unreported(group);
}

/* It may be dead. The next quorumd would wait for it beyond the lease, while this one goes on without it. */
static bool misses_heartbeats(const json_t *node)
{
	const json_t *links = json_object_get(node, "links");
	for (size_t i = 0; i < json_array_size(links); i++)
		if (is(json_array_get(links, i), "up") && number(json_array_get(links, i), "missed") == 0)
			return false;
	return json_array_size(links) > 0;
}

bool qd_restart_is_settled(const struct qd_sight *s, const char *name, const struct qd_sight *before,
			   char why[QD_VERB_WHY_MAX])
{
	const json_t *node = qd_shown_find(nodes_of(s), name), *old = qd_shown_find(nodes_of(before), name);
	if (!is(json_object_get(s->status, "quorum"), "quorate"))
		return object(why, "there is no quorum");
	if (!is(node, "member") || !is(node, "has_vote"))
		return object(why, "%s is not a member", name);
	if (old != NULL && number(node, "incarnation") <= number(old, "incarnation"))
		return object(why, "%s has not restarted, and \"quorumctl log\" there names the cause", name);
	if (is(node, "rejoining"))
		return object(why, "%s has not joined again", name);
	if (old != NULL && !json_is_string(json_object_get(node, "version")))
		return object(why, "%s has not told its version", name);
	for (size_t i = 0; i < json_array_size(nodes_of(s)); i++) {
		const json_t *other = json_array_get(nodes_of(s), i);
		const char *state = qd_text_at(other, "state");
		if (is(other, "member") && (strcmp(state, "leaving") == 0 || strcmp(state, "down") == 0))
			return object(why, "%s is %s", qd_text_at(other, "name"), state);
		if (is(other, "member") && misses_heartbeats(other))
			return object(why, "%s misses heartbeats", qd_text_at(other, "name"));
	}
	for (size_t i = 0; i < json_array_size(groups_of(s)); i++) {
		const json_t *g = json_array_get(groups_of(s), i);
		if (is_under_way(g, qd_shown_find(groups_of(before), qd_text_at(g, "name"))))
			return object(why, "group %s is %s", qd_text_at(g, "name"), qd_text_at(g, "state"));
	}
	return true;
}

static bool was_interrupted(const json_t *group, const json_t *old)
{
	/* A group in maintenance gets a new token without a start. */
	const bool has_started = qd_shown_differs(old, group, "token") && !is(group, "left_alone");
	/* A node that has restarted learns of earlier failures late. */
	const int64_t since_unix_ms = number(old, "since_unix_ms");
	const int64_t failed_unix_ms = qd_shown_failed_unix_ms(group);
	const bool has_failed = since_unix_ms != 0 && failed_unix_ms > since_unix_ms &&
				failed_unix_ms > qd_shown_failed_unix_ms(old);
	const bool is_worse =
		qd_shown_differs(old, group, "state") && strcmp(qd_text_at(group, "state"), "online") != 0;
	return has_started || has_failed || is_worse || qd_shown_differs(old, group, "node");
}

bool qd_restart_is_unharmed(const struct qd_sight *before, const struct qd_sight *after,
			    char why[QD_VERB_WHY_MAX])
{
	for (size_t i = 0; i < json_array_size(nodes_of(before)); i++) {
		const json_t *old = json_array_get(nodes_of(before), i);
		const char *name = qd_text_at(old, "name");
		const json_t *node = qd_shown_find(nodes_of(after), name);
		if (is(old, "member") && !is(node, "member"))
			return object(why, "%s is no longer a member", name);
		if (qd_shown_differs(old, node, "incarnation") && qd_text_at(node, "unfit")[0] != '\0' &&
		    qd_shown_differs(old, node, "unfit"))
			return object(why, "%s is unfit now (%s)", name, qd_text_at(node, "unfit"));
	}
	for (size_t i = 0; i < json_array_size(groups_of(before)); i++) {
		const json_t *old = json_array_get(groups_of(before), i);
		const json_t *g = qd_shown_find(groups_of(after), qd_text_at(old, "name"));
		if (g != NULL && serves(old) && was_interrupted(g, old))
			return object(why, "group %s did not keep running on %s", qd_text_at(g, "name"),
				      qd_text_at(old, "node"));
	}
	return true;
}

void qd_restart_wait_begin(struct qd_restart_wait *w, bool is_ordered, struct qd_mono now)
{
	*w = (struct qd_restart_wait){
		.is_ordered = is_ordered, .began = now, .answered_at = now, .reported_at = now};
}

static bool has_passed(struct qd_mono since, int64_t span_ms, struct qd_mono now)
{
	return qd_mono_reached(now, qd_mono_add(since, qd_span_ms(span_ms)));
}

enum qd_restart_step qd_restart_wait_step(struct qd_restart_wait *w, const struct qd_sight *s,
					  const char *why, struct qd_mono now)
{
	if (s->groups != NULL)
		w->answered_at = now;
	if (has_passed(w->began, LIMIT_MS, now) ||
	    (!w->is_ordered && has_passed(w->answered_at, SILENCE_MS, now)))
		return QD_RESTART_GIVE_UP;
	if (!has_passed(w->reported_at, REPORT_MS, now) || strcmp(why, w->reported) == 0)
		return QD_RESTART_WAIT;
	w->reported_at = now;
	(void)snprintf(w->reported, sizeof(w->reported), "%s", why);
	return QD_RESTART_REPORT;
}
