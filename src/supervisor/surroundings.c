/* SPDX-License-Identifier: Apache-2.0 */
/* As with disks: when a switch restarts, no node may be STEADY while another one is LOST. */
#include "supervisor/surroundings.h"

#include "core/rules.h"

void qd_surroundings_answer(struct qd_surroundings *s, uint32_t resource, bool lacks, struct qd_span limit,
			    struct qd_mono now)
{
	const uint64_t one = UINT64_C(1) << resource;
	if (lacks && s->lacking == 0)
		s->lost_at = QD_RULE(LACK_LASTS) ? qd_mono_add(now, limit) : now;
	s->lacking = lacks ? s->lacking | one : s->lacking & ~one;
}

void qd_surroundings_probed(struct qd_surroundings *s, bool able, struct qd_span limit, struct qd_mono now)
{
	/* A probe that comes so late may have missed an outage that another node still has. */
	const bool is_late = s->standby == QD_STANDBY_OUTDATED && QD_RULE(LACK_UNSEEN) &&
			     qd_mono_reached(now, qd_mono_add(s->changed_at, qd_span_div(limit, 2)));
	if (able && (s->standby == QD_STANDBY_UNABLE || is_late))
		s->steady_at = qd_mono_add(now, limit);
	s->standby = able ? QD_STANDBY_ABLE : QD_STANDBY_UNABLE;
}

void qd_surroundings_changed(struct qd_surroundings *s, struct qd_mono now)
{
	if (s->standby != QD_STANDBY_ABLE || !QD_RULE(LACK_REPROBED))
		return;
	s->standby = QD_STANDBY_OUTDATED;
	s->changed_at = now;
}

enum qd_disk_access qd_surroundings_access(const struct qd_surroundings *s, enum qd_disk_access disks,
					   bool has_disks, struct qd_mono now)
{
	if (disks == QD_ACCESS_LOST || (s->lacking != 0 && qd_mono_reached(now, s->lost_at)))
		return QD_ACCESS_LOST;
	if (s->standby == QD_STANDBY_UNKNOWN)
		return disks;
	if (s->standby != QD_STANDBY_ABLE || qd_mono_before(now, s->steady_at))
		return QD_ACCESS_SHAKY;
	return has_disks ? disks : QD_ACCESS_STEADY;
}

struct qd_mono qd_surroundings_deadline(const struct qd_surroundings *s, struct qd_mono now)
{
	if (s->lacking != 0 && qd_mono_before(now, s->lost_at))
		return s->lost_at;
	return qd_mono_before(now, s->steady_at) ? s->steady_at : QD_NEVER;
}
