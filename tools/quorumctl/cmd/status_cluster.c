/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/status.h"
#include "tools/quorumctl/property.h"
#include "tools/quorumctl/machine.h"

#include <stdio.h>
#include <string.h>

/* A share of 1000 as per cent, microseconds as milliseconds. */
static double tenth(const json_t *v, const char *key)
{
	return (double)qd_prop_number(v, key) / 10;
}

static double millis(const json_t *v, const char *key)
{
	return (double)qd_prop_number(v, key) / 1000;
}

void qd_status_print_time(json_int_t unix_s)
{
	char text[QD_MACHINE_TIME_BYTES];
	(void)fputs(qd_machine_local_time(unix_s, text), stdout); /* main() checks for write errors */
}

static void print_tiebreaker(const json_t *s)
{
	const json_t *tiebreaker = json_object_get(json_object_get(s, "quorum"), "extra");
	const json_t *holder = json_object_get(tiebreaker, "holder");
	if (json_is_object(tiebreaker))
		(void)printf("  %-8s tiebreaker with %lld vote%s, held by %s\n",
			     qd_prop_is(tiebreaker, "kind", "disk") ? "disk" : "witness",
			     qd_prop_number(tiebreaker, "vote"),
			     qd_prop_number(tiebreaker, "vote") == 1 ? "" : "s",
			     json_is_object(holder) ? qd_prop_text(holder, "name") : "no known node");
}

static void print_forced(const json_t *forced)
{
	if (!json_is_object(forced))
		return;
	const bool over = qd_prop_true(forced, "over");
	(void)printf("  %sforced%s   on node %s, ", qd_ctl_colour(over ? QD_CTL_PLAIN : QD_CTL_RED),
		     qd_ctl_colour(QD_CTL_PLAIN), qd_prop_text(json_object_get(forced, "node"), "name"));
	qd_status_print_time(qd_prop_number(forced, "unix_s"));
	(void)printf("%s\n", over ? "; ended: more than half of the votes are present" : "");
}

void qd_status_print_quorum(const json_t *s)
{
	const json_t *q = json_object_get(s, "quorum");
	if (!json_is_object(q))
		return;
	const bool quorate = qd_prop_true(q, "quorate");
	(void)printf("  quorum   %s%s%s, %s: %lld of %lld votes, %lld needed, dynamic votes %s%s\n",
		     qd_ctl_colour(quorate ? QD_CTL_GREEN : QD_CTL_RED), quorate ? "yes" : "no",
		     qd_ctl_colour(QD_CTL_PLAIN), qd_prop_text(q, "model"),
		     qd_prop_number(q, "votes_present"), qd_prop_number(q, "votes_total"),
		     qd_prop_number(q, "votes_needed"), qd_prop_true(q, "dynamic") ? "on" : "off",
		     qd_prop_true(q, "changing") ? ", being changed" : "");
	print_tiebreaker(s);
	print_forced(json_object_get(q, "forced"));
}

void qd_status_print_membership(const json_t *s)
{
	const json_t *v = json_object_get(s, "view");
	const json_t *tag = json_object_get(v, "configuration");
	const json_t *witness = json_object_get(s, "witness");
	if (!json_is_object(v))
		return;
	(void)printf("  state    %s", qd_prop_text(v, "state"));
	if (!json_is_object(json_object_get(v, "leader")))
		(void)printf(": %s", qd_prop_text(v, "wait"));
	(void)printf("\n  config   %lld.%lld, digest %.16s\n", qd_prop_number(tag, "epoch"),
		     qd_prop_number(tag, "version"), qd_prop_text(v, "body"));
	if (qd_prop_true(witness, "answers"))
		(void)printf("  witness  last answer: %s; it knows configuration %lld.%lld\n",
			     qd_prop_text(witness, "verdict"),
			     qd_prop_number(json_object_get(witness, "configuration"), "epoch"),
			     qd_prop_number(json_object_get(witness, "configuration"), "version"));
}

static void print_link(const json_t *l)
{
	const bool up = qd_prop_true(l, "up");
	const char *name = qd_prop_text(l, "name");
	(void)printf(
		"             network %lld%s%s%s %s%s%s, %s subnet, loss %.1f %%, round trip %.1f ms (worst "
		"%.1f ms)",
		qd_prop_number(l, "network"), name[0] != '\0' ? " (" : "", name, name[0] != '\0' ? ")" : "",
		qd_ctl_colour(up ? QD_CTL_GREEN : QD_CTL_RED), up ? "up" : "down",
		qd_ctl_colour(QD_CTL_PLAIN), qd_prop_text(l, "subnet"), tenth(l, "lost_permille"),
		millis(l, "rtt_smooth_us"), millis(l, "rtt_worst_us"));
	if (qd_prop_number(l, "metric") > 0)
		(void)printf(", metric %lld", qd_prop_number(l, "metric"));
	if (qd_prop_number(l, "missed") > 0)
		(void)printf(", %lld missed in a row", qd_prop_number(l, "missed"));
	(void)printf("\n");
}

void qd_status_print_nodes(const json_t *s)
{
	const json_t *list = json_object_get(s, "nodes");
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *n = json_array_get(list, i);
		const json_t *tag = json_object_get(n, "configuration");
		const json_t *links = json_object_get(n, "links");
		const char *state = qd_prop_text(n, "state");
		const bool up = strcmp(state, "up") == 0;
		(void)printf("  node     %s (id %lld): %s%s%s%s, weight %lld, vote %lld, incarnation %lld, "
			     "configuration "
			     "%lld.%lld%s%s",
			     qd_prop_text(n, "name"), qd_prop_number(n, "id"),
			     qd_ctl_colour(up ? QD_CTL_GREEN : QD_CTL_RED), state,
			     qd_ctl_colour(QD_CTL_PLAIN), qd_prop_true(n, "paused") ? ", paused" : "",
			     qd_prop_number(n, "weight"), qd_prop_number(n, "vote"),
			     qd_prop_number(n, "incarnation"), qd_prop_number(tag, "epoch"),
			     qd_prop_number(tag, "version"), qd_prop_true(n, "self") ? ", this node" : "",
			     qd_prop_true(n, "owner") ? ", leader" : "");
		if (qd_prop_number(n, "replayed") > 0)
			(void)printf(", %lld packet%s replayed", qd_prop_number(n, "replayed"),
				     qd_prop_number(n, "replayed") == 1 ? "" : "s");
		(void)printf("\n");
		for (size_t k = 0; k < json_array_size(links); k++)
			print_link(json_array_get(links, k));
	}
}

void qd_status_print_networks(const json_t *s)
{
	const json_t *list = json_object_get(s, "networks");
	const json_t *packets = json_object_get(s, "packets");
	static const char *const refused[] = {"length",	 "version", "malformed", "id",
					      "cluster", "key",	    "forged",	 "replayed"};
	long long bad = 0;
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *n = json_array_get(list, i);
		const bool open = qd_prop_true(n, "open");
		(void)printf("  network %lld %s %s%s%s%s%s, %lld sent, %lld received, %lld dropped, %lld not "
			     "sent\n",
			     qd_prop_number(n, "network"), qd_prop_text(n, "address"),
			     qd_ctl_colour(open ? QD_CTL_GREEN : QD_CTL_RED), open ? "open" : "not open",
			     qd_ctl_colour(QD_CTL_PLAIN), open ? "" : ": ",
			     open ? "" : qd_prop_text(n, "error"), qd_prop_number(n, "sent"),
			     qd_prop_number(n, "received"), qd_prop_number(n, "dropped"),
			     qd_prop_number(n, "not_sent"));
	}
	for (size_t i = 0; i < QD_COUNT(refused); i++)
		bad += qd_prop_number(packets, refused[i]);
	if (bad == 0)
		return;
	(void)printf("  refused  %lld packet%s:", bad, bad == 1 ? "" : "s");
	for (size_t i = 0; i < QD_COUNT(refused); i++) {
		if (qd_prop_number(packets, refused[i]) > 0)
			(void)printf(" %s %lld", refused[i], qd_prop_number(packets, refused[i]));
	}
	(void)printf("\n");
}

void qd_status_print_since(const json_t *group)
{
	const json_int_t since = qd_prop_number(group, "since_unix_ms");
	if (since == 0)
		return; /* this node does not know */
	(void)printf(" since ");
	qd_status_print_time(since / 1000);
}

void qd_status_print_failures(const json_t *list, const char *indent, size_t most)
{
	const size_t count = json_array_size(list);
	for (size_t i = 0; i < count && i < most; i++) {
		const json_t *f = json_array_get(list, i);
		const long long times = qd_prop_number(f, "count");
		const long long slow = qd_prop_number(f, "slow_checks");
		const char *resource = qd_prop_text(f, "resource");
		const char *node = qd_prop_text(f, "node");
		char often[32] = "once";
		if (slow > 0)
			(void)printf("%s%s: check slow on %s, %lld in a row without a result\n", indent,
				     resource, node, slow);
		if (times == 0)
			continue;
		if (times > 1)
			(void)snprintf(often, sizeof(often), "%lld times", times);
		(void)printf("%s%s failed %s on %s, last ", indent, resource, often, node);
		qd_status_print_time(qd_prop_number(f, "unix_ms") / 1000);
		(void)printf(": %s\n", qd_prop_text(f, "text"));
	}
	if (count > most)
		(void)printf("%s%zu more: quorumctl group show\n", indent, count - most);
}

void qd_status_print_groups(const json_t *s)
{
	enum { SHOWN_MAX = 16, FAILURES_MAX = 4 };
	const json_t *list = json_object_get(s, "groups");
	const size_t count = json_array_size(list);
	size_t hidden = 0;
	for (size_t i = 0; i < count; i++) {
		const json_t *g = json_array_get(list, i);
		const char *node = json_string_value(json_object_get(g, "node"));
		const bool good = qd_prop_true(g, "good");
		if (good && count > SHOWN_MAX) {
			hidden++;
			continue;
		}
		const char *why = qd_prop_text(g, "why");
		(void)printf("  group    %s: %s%s%s%s%s", qd_prop_text(g, "name"),
			     qd_ctl_colour(good ? QD_CTL_GREEN : QD_CTL_RED), qd_prop_text(g, "state"),
			     qd_ctl_colour(QD_CTL_PLAIN), node != NULL ? " on " : "",
			     node != NULL ? node : "");
		qd_status_print_since(g);
		(void)printf("%s%s\n", why[0] != '\0' ? ": " : "", why);
		qd_status_print_failures(json_object_get(g, "failures"), "           ", FAILURES_MAX);
	}
	if (hidden > 0)
		(void)printf("  groups   %zu of %zu are in their wanted state: quorumctl group list\n",
			     hidden, count);
}

static void print_histogram(const json_t *list)
{
	if (json_array_size(list) == 0)
		return;
	(void)printf("           renewals took ");
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *b = json_array_get(list, i);
		if (json_is_integer(json_object_get(b, "below_us")))
			(void)printf("%s< %.1f ms: %lld", i > 0 ? ", " : "", millis(b, "below_us"),
				     qd_prop_number(b, "count"));
		else
			(void)printf("%slonger: %lld", i > 0 ? ", " : "", qd_prop_number(b, "count"));
	}
	(void)printf("\n");
}

void qd_status_print_margin(const json_t *s)
{
	const json_t *m = json_object_get(s, "margin");
	const bool quorum = qd_prop_is(m, "by", "quorum");
	if (!json_is_integer(json_object_get(m, "age_ms")))
		return;
	(void)printf("  margin   lease renewed by the %s %.1f s ago; %lld more renewal%s may be missed; "
		     "without any, "
		     "groups begin to stop in %.1f s\n",
		     quorum ? "quorum" : "disk", qd_prop_seconds(m, "age_ms"),
		     qd_prop_number(m, "rounds_left"), qd_prop_number(m, "rounds_left") == 1 ? "" : "s",
		     qd_prop_seconds(m, "begin_stop_in_ms"));
	print_histogram(json_object_get(m, "histogram"));
}

void qd_status_print_arbitration(const json_t *s)
{
	const json_t *a = json_object_get(s, "arbitration");
	const char *reason = qd_prop_text(a, "reason");
	if (!json_is_object(a))
		return;
	(void)printf("  decided  ");
	qd_status_print_time(qd_prop_number(a, "unix_ms") / 1000);
	(void)printf(" %s", qd_prop_text(a, "text"));
	if (reason[0] != '\0')
		(void)printf(", after: %s", reason);
	(void)printf("\n");
}
