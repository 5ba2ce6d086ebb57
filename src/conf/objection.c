/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/objection.h"

#include <stdarg.h>
#include <stdio.h>

__attribute__((format(printf, 2, 3))) static void explain(char to[QD_OBJECTION_TEXT_MAX], const char *format,
							  ...)
{
	va_list args;
	va_start(args, format);
	(void)vsnprintf(to, QD_OBJECTION_TEXT_MAX, format, args); /* only with the longest names is it cut */
	va_end(args);
}

static void explain_maintenance(const struct qd_objection *o, const char *node,
				char to[QD_OBJECTION_TEXT_MAX])
{
	if (o->away)
		explain(to,
			"%s is in maintenance on %s, which is not a member: start quorumd there; or "
			"switch that machine off, and type \"quorumctl maintenance off %s --is-off\" on the "
			"leader",
			o->group, node, node);
	else
		explain(to, "%s is in maintenance on %s: \"quorumctl maintenance off %s --group %s\" first",
			o->group, node, node, o->key);
}

static void explain_successor(const struct qd_objection *o, const char *node, char to[QD_OBJECTION_TEXT_MAX])
{
	if (o->transient || o->stuck)
		explain(to, "%s/%s goes to group %s, and has not stopped yet%s%s: %s", o->group, o->resource,
			o->other, o->node != 0 ? " on " : "", node,
			o->stuck ? "end by hand what is left of it there" : "ask again when it has");
	else
		explain(to,
			"%s/%s goes to group %s, and could start there before it has stopped: "
			"\"quorumctl %s stop %s%s%s\" first",
			o->group, o->resource, o->other, o->stays ? "resource" : "group", o->key,
			o->stays ? "/" : "", o->stays ? o->resource : "");
}

static void explain_unknown(const struct qd_objection *o, const char *node, char to[QD_OBJECTION_TEXT_MAX])
{
	if (o->stuck)
		explain(to,
			"%s still stops a group that was changed or removed before its quorumd started: its "
			"log names it. If that is stuck, end it by hand",
			node);
	else
		explain(to,
			"%s/%s is new or changed, and %s has not reported yet what it is still stopping: ask "
			"again in some seconds",
			o->group, o->resource, o->node != 0 ? node : "a node that has just left");
}

void qd_objection_text(const struct qd_objection *o, const struct qd_conf *conf,
		       char to[QD_OBJECTION_TEXT_MAX])
{
	const char *node = conf->nodes[o->node].name;
	to[0] = '\0';
	switch (o->kind) {
	case QD_OBJECTION_MAINTENANCE:
		explain_maintenance(o, node, to);
		return;
	case QD_OBJECTION_ELSEWHERE:
		explain(to,
			"groups.%s.maintenance: %s does not run on that node: remove this key; \"quorumctl "
			"maintenance on\" sets it",
			o->key, o->group);
		return;
	case QD_OBJECTION_OUTDATED:
		explain(to,
			"%s still runs by an earlier definition on %s: begin the maintenance when it has "
			"restarted",
			o->group, node);
		return;
	case QD_OBJECTION_NOT_OFF:
		explain(to, "%s is not off: it is a member, and may run %s; leave out --is-off", node,
			o->group);
		return;
	case QD_OBJECTION_MODE:
		explain(to,
			"groups.%s.mode changes, and it could start before it has stopped everywhere: "
			"\"quorumctl group stop %s\" first",
			o->key, o->key);
		return;
	case QD_OBJECTION_SUCCESSOR:
		explain_successor(o, o->node != 0 ? node : "", to);
		return;
	case QD_OBJECTION_UNKNOWN:
		explain_unknown(o, node, to);
		return;
	case QD_OBJECTION_BEHIND:
		explain(to, "the previous configuration is still being read: ask again");
		return;
	case QD_OBJECTION_UNHEARD:
		explain(to, "%s is a member and is not heard just now: ask again in some seconds", node);
		return;
	case QD_OBJECTION_NODE:
		if (o->stuck)
			explain(to,
				"%s cannot be stopped on %s: end by hand what is left of it there, or switch "
				"that machine off",
				o->group, node);
		else
			explain(to, "%s runs %s: \"quorumctl node pause %s --drain\" first", node, o->group,
				node);
		return;
	case QD_OBJECTION_SHARED:
		explain(to,
			"group %s: resource %s has the address, unit, mount point or device of group %s, and "
			"each would take it from the other: give it its own, or put both into one group",
			o->key, o->resource, o->other);
		return;
	case QD_OBJECTION_NONE:
	case QD_OBJECTION_COUNT:
		return;
	}
}
