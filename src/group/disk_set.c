/* SPDX-License-Identifier: Apache-2.0 */
#include "group/disk_set.h"

#include "base/assert.h"
#include "base/switch.h"
#include "core/rules.h"

#include <string.h>

/* ------------------------------------------------ lists */

static bool is_blank(char c)
{
	return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

bool qd_disk_list_next(const char **list, struct qd_disk_name *name)
{
	const char *at = *list;
	while (*at == ',' || is_blank(*at))
		at++;
	*name = (struct qd_disk_name){.text = at};
	for (; *at != '\0' && *at != ','; at++)
		if (!is_blank(*at))
			name->len_bytes = (size_t)(at - name->text) + 1;
	*list = at;
	return name->len_bytes > 0;
}

uint32_t qd_disk_list_count(const char *list)
{
	uint32_t count = 0;
	for (struct qd_disk_name name; qd_disk_list_next(&list, &name);)
		count++;
	return count;
}

bool qd_disk_list_has(const char *list, struct qd_disk_name name)
{
	for (struct qd_disk_name one; qd_disk_list_next(&list, &one);)
		if (one.len_bytes == name.len_bytes && memcmp(one.text, name.text, name.len_bytes) == 0)
			return true;
	return false;
}

static uint32_t count_common(const char *a, const char *b)
{
	uint32_t count = 0;
	for (struct qd_disk_name name; qd_disk_list_next(&a, &name);)
		count += qd_disk_list_has(b, name) ? 1 : 0;
	return count;
}

bool qd_disk_list_continues(const char *a, const char *b)
{
	const uint32_t in_a = qd_disk_list_count(a), in_b = qd_disk_list_count(b);
	return 2 * count_common(a, b) > (in_a < in_b ? in_a : in_b) || !QD_RULE(SET_CONTINUES);
}

/* ------------------------------------------------ the other parameters */

const char *qd_disk_parameter_name(enum qd_disk_parameter p)
{
	static const char *const names[QD_DISK_PARAMETER_COUNT] = {"required", "wait_instead_of_abort",
								   "unfenced_after_power_loss"};
	qd_assert(p < QD_DISK_PARAMETER_COUNT);
	return names[p];
}

static bool is_word(const char *text, const char *word)
{
	while (*word != '\0' && *text == *word)
		text++, word++;
	return *text == *word;
}

/* Digits, and perhaps the unit. 0: something else, or more than `most`. */
static uint32_t number_of(const char *text, const char *unit, uint32_t most)
{
	uint32_t number = 0;
	for (; *text >= '0' && *text <= '9' && number <= most; text++)
		number = number * 10 + (uint32_t)(*text - '0');
	return number <= most && (*text == '\0' || is_word(text, unit)) ? number : 0;
}

const char *qd_disk_policy_set(struct qd_disk_policy *policy, uint32_t count, enum qd_disk_parameter p,
			       const char *value)
{
	if (value[0] == '\0')
		return NULL;
	switch (p) {
	case QD_DISK_REQUIRED:
		policy->required = number_of(value, "", count);
		if (2 * policy->required > count || !QD_RULE(SET_MAJORITY))
			return NULL;
		return count == 2 && policy->required == 1
			       ? "2, or a third disk in the list: with 1, two nodes could each run on one "
				 "disk"
			       : "a number: more than half of the listed disks, and at most all";
	case QD_DISK_WAIT:
		policy->wait_s = number_of(value, "s", QD_DISK_WAIT_MAX_S);
		return policy->wait_s != 0 ? NULL : "whole seconds from 1s to 600s";
	case QD_DISK_FORGETS:
		return qd_switch_read(value, &policy->may_forget) ? NULL : QD_SWITCH_EXPECTED;
	case QD_DISK_PARAMETER_COUNT:
		break;
	}
	QD_UNREACHABLE("no such parameter");
}

/* ------------------------------------------------ enough of them */

static uint32_t required_of(const struct qd_disk_set *s)
{
	qd_assert(s->count >= 1 && s->count <= QD_DISKS_MAX && s->required <= s->count);
	return s->required != 0 ? s->required : s->count;
}

uint32_t qd_disk_set_count_held(const struct qd_disk_set *s)
{
	uint32_t held = 0;
	for (uint32_t i = 0; i < s->count; i++)
		held += qd_drive_is_held(s->states[i]) ? 1 : 0;
	return held;
}

void qd_disk_set_mark_stale(struct qd_disk_set *s, const uint64_t *keys)
{
	uint64_t latest = 0;
	for (uint32_t i = 0; i < s->count; i++)
		latest = s->states[i] == QD_DRIVE_READY && keys[i] > latest ? keys[i] : latest;
	for (uint32_t i = 0; i < s->count; i++)
		if (s->states[i] == QD_DRIVE_READY && keys[i] < latest)
			s->states[i] = QD_DRIVE_NEW;
}

bool qd_disk_set_has_enough(const struct qd_disk_set *s)
{
	uint32_t usable = 0;
	for (uint32_t i = 0; i < s->count; i++) {
		if (qd_drive_is_held(s->states[i]) || qd_drive_is_ready(s->states[i]))
			usable++;
		else if (s->states[i] != QD_DRIVE_AWAY && QD_RULE(SET_ALL_REACHABLE))
			return false;
	}
	return usable >= required_of(s);
}

/* The last owner may not know that the new ones were listed, and have a majority of its own list in those that are away. */
bool qd_disk_set_may_start(const struct qd_disk_set *s)
{
	uint32_t away = 0, fresh = 0;
	for (uint32_t i = 0; i < s->count; i++) {
		away += s->states[i] == QD_DRIVE_AWAY ? 1 : 0;
		fresh += s->states[i] == QD_DRIVE_NEW ? 1 : 0;
	}
	return qd_disk_set_has_enough(s) &&
	       (away == 0 || fresh == 0 || 2 * (away + fresh) < s->count || !QD_RULE(SET_HELD_BEFORE));
}

/* A disk that was added counts once it has been held: a mistake in its name must not stop what runs. Nor must
 * a higher `required`, while no disk goes. */
bool qd_disk_set_may_run(const struct qd_disk_set *s)
{
	const uint32_t held = qd_disk_set_count_held(s);
	uint32_t pending = 0;
	for (uint32_t i = 0; i < s->count; i++) {
		if (s->states[i] == QD_DRIVE_SUPERSEDED && QD_RULE(SET_SUPERSEDED))
			return false;
		if (s->added[i] && !qd_drive_is_held(s->states[i]))
			pending++;
	}
	const bool as_before = s->held_before != 0 && held >= s->held_before;
	return (held + pending >= required_of(s) || as_before) && 2 * held > s->count - pending;
}
