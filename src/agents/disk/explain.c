/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/disk/local_disk.h"

#include "base/assert.h"

#include <inttypes.h>
#include <stdio.h>

static void explain_key(const char *given, const char *file, const struct qd_disk_classified *j,
			char why[QD_DISK_WHY_MAX])
{
	switch (j->what) {
	case QD_DISK_STRANGE:
		(void)snprintf(
			why, QD_DISK_WHY_MAX,
			"%s has the key 0x%" PRIx64 " of another cluster. If that cluster is gone for good: "
			"sg_persist --out --register-ignore --param-sark=0x1 %s && sg_persist --out --clear "
			"--param-rk=0x1 %s",
			given, j->key.value, file, file);
		return;
	case QD_DISK_HIGHER:
		(void)snprintf(
			why, QD_DISK_WHY_MAX,
			"%s belongs to a later start of its group (key 0x%" PRIx64
			"): this node was fenced. If "
			"the cluster was made anew since, and no node uses the disk: sg_persist --out "
			"--register-ignore --param-sark=0x1 %s && sg_persist --out --clear --param-rk=0x1 %s",
			given, j->key.value, file, file);
		return;
	case QD_DISK_ABSENT:
		(void)snprintf(why, QD_DISK_WHY_MAX, "%s: its key is gone from %s: this node was fenced",
			       given, file);
		return;
	case QD_DISK_FREE:
		(void)snprintf(
			why, QD_DISK_WHY_MAX,
			"%s is reserved no more: somebody released it, and others may have written to it",
			given);
		return;
	case QD_DISK_TYPE:
		(void)snprintf(
			why, QD_DISK_WHY_MAX,
			"%s is reserved in another way than Write Exclusive - Registrants Only: \"sg_persist "
			"--read-reservation %s\" shows how",
			given, file);
		return;
	case QD_DISK_OURS:
	case QD_DISK_LOWER:
	case QD_DISK_CLASS_COUNT:
		break;
	}
	QD_UNREACHABLE("nothing that forbids anything");
}

void qd_disk_explain(const struct qd_disk_found *found, const struct qd_disk_taken *t,
		     char why[QD_DISK_WHY_MAX])
{
	char file[QD_DISK_NAME_MAX + 8];
	qd_disk_file(found->paths[t->path], file);
	switch (t->end) {
	case QD_DISK_END_FAILED:
		(void)snprintf(why, QD_DISK_WHY_MAX, "%s: %s through %s: %s", found->given, t->doing, file,
			       t->outcome == QD_OUTCOME_UNKNOWN ? "no answer" : qd_outcome_name(t->outcome));
		return;
	case QD_DISK_END_LACKS:
		(void)snprintf(why, QD_DISK_WHY_MAX,
			       "%s does not know %s: without that nobody can fence a node that uses it, and "
			       "no group may "
			       "rely on it",
			       found->given, t->doing);
		return;
	case QD_DISK_END_CLASSIFIED:
		explain_key(found->given, file, &t->judged, why);
		return;
	case QD_DISK_END_RESTLESS:
		(void)snprintf(why, QD_DISK_WHY_MAX,
			       "%s: others go on changing its keys: \"sg_persist --read-keys %s\"",
			       found->given, file);
		return;
	case QD_DISK_END_TWIN:
		(void)snprintf(
			why, QD_DISK_WHY_MAX,
			"%s: another initiator has registered this start's own key 0x%" PRIx64
			": another group has the LUN under another name, or another cluster of this name has "
			"it. "
			"Give each a LUN of its own; \"sg_persist --read-full-status %s\" shows who it is",
			found->given, t->judged.key.value, file);
		return;
	case QD_DISK_END_SPLIT:
		(void)snprintf(why, QD_DISK_WHY_MAX,
			       "%s: the path %s does not show the reservation that another path has made, so "
			       "nobody could be fenced on it: its gateways have to share their reservations",
			       found->given, file);
		return;
	case QD_DISK_END_OURS:
		break;
	}
	QD_UNREACHABLE("it is ours");
}
