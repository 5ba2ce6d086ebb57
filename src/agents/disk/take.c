/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/disk/take.h"

#include "base/assert.h"
#include "base/rand.h"
#include "core/path_pair.h"
#include "core/rules.h"
#include "group/disk_set.h"

enum {
	ATTEMPTS_MAX = 16, /* for one command: a unit attention each from as many events */
	/* Polls until nobody else is left: one for each key, and some for others who come and go. */
	ROUNDS_MAX = QD_PR_KEYS_MAX + 64,
	TRIAL_BITS = 32, /* of chance, in all trial keys of one start */
	KEYS_BYTES = 8 + 8 * QD_PR_KEYS_MAX,
};

static const char CAPABILITIES[] = "REPORT CAPABILITIES";
static const char APTPL[] = "reservations that outlast a power cut of the target (APTPL)";
static const char TYPE[] = "reservations of the type Write Exclusive - Registrants Only";
static const char PREEMPTION[] = "PREEMPT AND ABORT";
static const char SUCCESSION[] =
	"how to preempt a holder that has changed its key without letting it write meanwhile";

/* What preempt_others() does when it finds the disk unreserved. */
enum if_free { MUST_HOLD, MAY_RESERVE };

/* An earlier take with the same key has shown that no other machine uses it. */
enum twin { TWIN_POSSIBLE, TWIN_EXCLUDED };

/* One operation on a disk, and its result so far. */
struct take {
	const struct qd_disk_lun *lun;
	struct qd_key own_key;
	bool shared; /* with the other nodes */
	bool lacks_aptpl;
	struct qd_disk_taken result;
	struct qd_key keys[QD_PR_KEYS_MAX];
	struct qd_disk_observation observation;
};

/* Like refused(), it records how the operation ends, and returns false. */
static bool failed(struct take *t, const char *command, uint32_t path, enum qd_outcome outcome)
{
	t->result.end = outcome == QD_OUTCOME_UNSUPPORTED ? QD_DISK_END_LACKS : QD_DISK_END_FAILED;
	t->result.doing = command;
	t->result.waiver = command == APTPL ? qd_disk_parameter_name(QD_DISK_FORGETS)
			   : (command == PREEMPTION || command == SUCCESSION) && !t->lun->without_abort
				   ? qd_disk_parameter_name(QD_DISK_WAIT)
				   : NULL;
	t->result.path = path;
	t->result.outcome = outcome;
	return false;
}

static bool refused(struct take *t, struct qd_disk_classified classified)
{
	t->result.end = QD_DISK_END_CLASSIFIED;
	t->result.classified = classified;
	return false;
}

/* A command that was not executed is sent again: the kernel does not do that for these. */
static bool is_retried(enum qd_outcome outcome, uint32_t attempt)
{
	return attempt < ATTEMPTS_MAX &&
	       (qd_outcome_is_unit_attention(outcome) || outcome == QD_OUTCOME_BUSY);
}

static enum qd_outcome pr_in(const struct take *t, uint32_t path, enum qd_pr_in action, uint8_t *data,
			     uint16_t cap_bytes, size_t *len_bytes)
{
	enum qd_outcome outcome = QD_OUTCOME_UNKNOWN;
	uint32_t attempt = 0;
	do {
		outcome = t->lun->in(t->lun->context, path, action, data, cap_bytes, len_bytes);
	} while (is_retried(outcome, ++attempt));
	return outcome;
}

static enum qd_outcome pr_out(const struct take *t, uint32_t path, enum qd_pr_out action, struct qd_key key,
			      struct qd_key sa_key)
{
	const struct qd_pr_out_args args = {
		.action = action == QD_PR_PREEMPT_AND_ABORT && t->lun->without_abort ? QD_PR_PREEMPT : action,
		.type = t->observation.type,
		.key = key,
		.sa_key = sa_key,
		.aptpl = !t->lacks_aptpl};
	enum qd_outcome outcome = QD_OUTCOME_UNKNOWN;
	uint32_t attempt = 0;
	do {
		outcome = t->lun->out(t->lun->context, path, &args);
	} while (is_retried(outcome, ++attempt));
	return outcome;
}

static bool is_listed(const struct take *t, struct qd_key key)
{
	for (uint32_t i = 0; i < t->observation.key_count; i++)
		if (qd_key_equal(t->keys[i], key))
			return true;
	return false;
}

/* Keys and reservation as they were at one moment. A target need not count every change, so a holder that is not among the
 * keys is believed only when it is read twice. */
static bool read_state(struct take *t, uint32_t path)
{
	uint8_t data[KEYS_BYTES];
	struct qd_key unlisted_holder = {0};
	struct qd_pr_keys listed = {0};
	for (uint32_t i = 0; i < ROUNDS_MAX; i++) {
		size_t len_bytes = 0;
		enum qd_outcome outcome = pr_in(t, path, QD_PR_READ_KEYS, data, sizeof(data), &len_bytes);
		if (outcome != QD_OUTCOME_GOOD)
			return failed(t, "READ KEYS", path, outcome);
		if (!qd_pr_keys_decode(data, len_bytes, t->keys, QD_PR_KEYS_MAX, &listed) ||
		    listed.count != listed.total_count)
			return failed(t, "READ KEYS", path, QD_OUTCOME_GARBAGE);
		outcome = pr_in(t, path, QD_PR_READ_RESERVATION, data, sizeof(data), &len_bytes);
		if (outcome != QD_OUTCOME_GOOD)
			return failed(t, "READ RESERVATION", path, outcome);
		if (!qd_pr_reservation_decode(data, len_bytes, &t->observation.held))
			return failed(t, "READ RESERVATION", path, QD_OUTCOME_GARBAGE);
		t->observation.keys = t->keys;
		t->observation.key_count = listed.count;
		const struct qd_key holder = t->observation.held.holder;
		if (listed.generation == t->observation.held.generation &&
		    (qd_key_is_none(holder) || is_listed(t, holder) || qd_key_equal(holder, unlisted_holder)))
			return true;
		unlisted_holder = holder;
	}
	t->result.end = QD_DISK_END_RESTLESS;
	return false;
}

static bool has_type(const struct qd_pr_capabilities *capabilities, enum qd_pr_type type)
{
	return !capabilities->type_mask_valid || (capabilities->type_bits >> type & 1) != 0;
}

/* SCSI needs Registrants Only, so that every path can write. On some NVMe targets the holder of that type cannot preempt
 * anybody; and there one holder has all its paths. */
static enum qd_pr_type choose_type(const struct take *t, const struct qd_pr_capabilities *capabilities)
{
	const enum qd_pr_type preferred =
		t->shared ? QD_PR_TYPE_WRITE_EXCLUSIVE_AR : QD_PR_TYPE_WRITE_EXCLUSIVE;
	return t->lun->per_host && has_type(capabilities, preferred) && QD_RULE(GROUP_NVME_TYPE)
		       ? preferred
		       : QD_PR_TYPE_WRITE_EXCLUSIVE_RO;
}

/* What a group relies on, as far as the target says it. Every step that changes something begins with it. */
static bool check_capabilities(struct take *t, uint32_t path)
{
	uint8_t data[8];
	struct qd_pr_capabilities capabilities;
	size_t len_bytes = 0;
	enum qd_outcome outcome = pr_in(t, path, QD_PR_REPORT_CAPABILITIES, data, sizeof(data), &len_bytes);
	if (outcome != QD_OUTCOME_GOOD)
		return failed(t, CAPABILITIES, path, outcome);
	if (!qd_pr_capabilities_decode(data, len_bytes, &capabilities))
		return failed(t, CAPABILITIES, path, QD_OUTCOME_GARBAGE);
	t->lacks_aptpl = !capabilities.ptpl_capable;
	t->observation.type = choose_type(t, &capabilities);
	if (t->lacks_aptpl && !t->lun->may_forget)
		return failed(t, APTPL, path, QD_OUTCOME_UNSUPPORTED);
	if (!has_type(&capabilities, t->observation.type))
		return failed(t, TYPE, path, QD_OUTCOME_UNSUPPORTED);
	return true;
}

static bool inspect_all_paths(struct take *t)
{
	qd_assert(t->lun->path_count > 0 && t->lun->path_count <= QD_DISK_PATHS_MAX);
	for (uint32_t path = 0; path < t->lun->path_count; path++) {
		if (!check_capabilities(t, path) || !read_state(t, path))
			return false;
		const struct qd_disk_classified found = qd_disk_classify_keys(&t->observation, t->own_key);
		if (found.what == QD_DISK_HIGHER || found.what == QD_DISK_STRANGE ||
		    found.what == QD_DISK_TYPE)
			return refused(t, found);
		for (uint32_t i = 0; i < t->observation.key_count; i++)
			if (t->keys[i].value > t->result.highest.value)
				t->result.highest = t->keys[i];
	}
	return true;
}

/* A later start has come meanwhile: it may not have seen our key. Only the holder's key stays, since the reservation would go
 * with it; the later start preempts that one. */
static void unregister_all_paths(struct take *t)
{
	const struct qd_key none = {0};
	const struct qd_disk_taken failure = t->result;
	/* Read again: a reservation that this machine had follows the key that it has just registered. */
	if (read_state(t, 0) && !qd_key_equal(t->observation.held.holder, t->own_key))
		for (uint32_t path = 0; path < t->lun->path_count; path++)
			(void)pr_out(t, path, QD_PR_REGISTER, t->own_key,
				     none); /* else that start removes it */
	t->result = failure;
}

static bool register_all_paths(struct take *t)
{
	const struct qd_key none = {0};
	for (uint32_t path = 0; path < t->lun->path_count; path++) {
		const enum qd_outcome outcome = pr_out(t, path, QD_PR_REGISTER_AND_IGNORE, none, t->own_key);
		if (outcome != QD_OUTCOME_GOOD)
			return failed(t, "REGISTER", path, outcome);
	}
	/* Nobody has token 0. A target that can preempt says that there is no such key; one that cannot would show it only
	 * when a dead node's disk has to be taken. */
	const struct qd_key unused_key = {(uint64_t)qd_disk_key_tag(t->own_key) << QD_DISK_TOKEN_BITS};
	const enum qd_outcome outcome = pr_out(t, 0, QD_PR_PREEMPT_AND_ABORT, t->own_key, unused_key);
	return outcome != QD_OUTCOME_UNSUPPORTED || failed(t, PREEMPTION, 0, outcome);
}

/* Preempts until only our key is left. The next reading shows the effect of each command. */
static bool preempt_others(struct take *t, enum if_free if_free)
{
	/* A preempt that only removes the holder leaves the disk open until RESERVE, and nothing aborts what comes then. */
	bool holder_removed = false, was_unreserved = false;
	for (uint32_t i = 0; i < ROUNDS_MAX; i++) {
		if (!read_state(t, 0))
			return false;
		const struct qd_disk_classified found = qd_disk_classify_keys(&t->observation, t->own_key);
		if (found.what == QD_DISK_OURS)
			return !was_unreserved || t->lun->without_abort || !QD_RULE(GROUP_PREEMPT_GAP) ||
			       failed(t, SUCCESSION, 0, QD_OUTCOME_UNSUPPORTED);
		const bool reserves = found.what == QD_DISK_FREE && if_free == MAY_RESERVE;
		was_unreserved = was_unreserved || (reserves && holder_removed);
		if (!reserves && found.what != QD_DISK_LOWER)
			return refused(t, found);
		const char *command = reserves ? "RESERVE" : PREEMPTION;
		const enum qd_outcome outcome =
			reserves ? pr_out(t, 0, QD_PR_RESERVE, t->own_key, (struct qd_key){0})
				 : pr_out(t, 0, QD_PR_PREEMPT_AND_ABORT, t->own_key, found.key);
		if (outcome != QD_OUTCOME_GOOD && outcome != QD_OUTCOME_CONFLICT)
			return failed(t, command, 0, outcome);
		holder_removed = !reserves && outcome == QD_OUTCOME_GOOD &&
				 qd_key_equal(found.key, t->observation.held.holder);
		if (!reserves && outcome == QD_OUTCOME_GOOD)
			t->result.preempted_count++;
	}
	t->result.end = QD_DISK_END_RESTLESS;
	return false;
}

/* Path 0 has shown the reservation, and `path` has to show the same. Only a later start changes its holder. */
static bool path_agrees(struct take *t, uint32_t path, struct qd_key holder)
{
	struct qd_path_pair pair = {0};
	enum qd_pair_verdict verdict = qd_pair_add(&pair, &t->observation.held);
	for (uint32_t i = 0; i < ROUNDS_MAX && verdict == QD_PAIR_OPEN; i++) {
		if (!read_state(t, qd_pair_next(&pair) == 0 ? 0 : path))
			return false;
		verdict = qd_pair_add(&pair, &t->observation.held);
	}
	if (verdict == QD_PAIR_SHARED && qd_key_equal(t->observation.held.holder, holder))
		return true;
	t->result.end = verdict == QD_PAIR_SPLIT ? QD_DISK_END_SPLIT : QD_DISK_END_RESTLESS;
	t->result.path = path;
	return false;
}

static bool paths_agree(struct take *t)
{
	const struct qd_key holder = t->observation.held.holder;
	for (uint32_t path = 1; path < t->lun->path_count && QD_RULE(GROUP_PATHS_AGREE); path++)
		if (!path_agrees(t, path, holder))
			return false;
	return true;
}

static struct qd_disk_taken end_as_ours(struct take *t)
{
	t->result.end = QD_DISK_END_OURS;
	return t->result;
}

struct qd_disk_taken qd_disk_probe(const struct qd_disk_lun *lun, struct qd_key own)
{
	struct take t = {.lun = lun, .own_key = own};
	return inspect_all_paths(&t) ? end_as_ours(&t) : t.result;
}

/* Tokens count by group and cluster. So two groups that name one disk in two ways may have the same key, and so may two clusters
 * of one name. */
static bool refused_for_twin(struct take *t)
{
	t->result.end = QD_DISK_END_TWIN;
	t->result.classified.key = t->own_key;
	return false;
}

static uint32_t copies_of(const struct take *t, struct qd_key key)
{
	uint32_t count = 0;
	for (uint32_t i = 0; i < t->observation.key_count; i++)
		count += qd_key_equal(t->keys[i], key) ? 1 : 0;
	return count;
}

/* Copies of our key on our own paths that have gone down during this start. */
static uint32_t stranded_copies(const struct take *t)
{
	uint32_t count = 0;
	for (uint32_t path = t->lun->path_count; path < QD_DISK_PATHS_MAX && !t->lun->per_host; path++)
		count += qd_key_equal(t->lun->registered[path], t->own_key) ? 1 : 0;
	return count;
}

static bool change_key(struct take *t, struct qd_key from, struct qd_key to)
{
	qd_assert(t->lun->path_count > 0 && t->lun->path_count <= QD_DISK_PATHS_MAX);
	for (uint32_t path = 0; path < t->lun->path_count; path++) {
		const enum qd_outcome outcome = pr_out(t, path, QD_PR_REGISTER, from, to);
		if (outcome != QD_OUTCOME_GOOD)
			return failed(t, "REGISTER", path, outcome);
	}
	return true;
}

/* More copies of our key than we have paths: a hypervisor registers it on each of its own, or another machine has it. The copies
 * that follow us to a trial key are ours. That key is below ours, so that every later start may preempt it. A twin may draw the
 * same one at the same time, so a small token needs several. */
static bool has_no_twin(struct take *t)
{
	const uint64_t token = t->own_key.value & ((UINT64_C(1) << QD_DISK_TOKEN_BITS) - 1);
	struct qd_rand generator = {t->lun->chance};
	if (copies_of(t, t->own_key) <= t->lun->path_count + stranded_copies(t))
		return true;
	for (uint64_t odds = UINT64_C(1) << TRIAL_BITS; odds > 1; odds /= token + 1) {
		const struct qd_key trial = {t->own_key.value - 1 - qd_rand_below(&generator, token)};
		if (!change_key(t, t->own_key, trial) || !read_state(t, 0) ||
		    !change_key(t, trial, t->own_key))
			return false;
		if (copies_of(t, trial) != t->observation.key_count)
			return refused_for_twin(t);
	}
	return preempt_others(t, MUST_HOLD);
}

/* Before anything is registered: a key that is there already is ours only if one of our paths has it. */
static bool no_twin_came_first(struct take *t)
{
	if (copies_of(t, t->own_key) <= stranded_copies(t))
		return true;
	for (uint32_t path = 0; path < t->lun->path_count; path++) {
		const enum qd_outcome outcome = pr_out(t, path, QD_PR_REGISTER, t->own_key, t->own_key);
		if (outcome != QD_OUTCOME_CONFLICT)
			return outcome == QD_OUTCOME_GOOD || failed(t, "REGISTER", path, outcome);
	}
	return !QD_RULE(GROUP_TWIN) || refused_for_twin(t);
}

static struct qd_disk_taken take(const struct qd_disk_lun *lun, struct qd_key own, enum twin twin)
{
	struct take t = {.lun = lun, .own_key = own};
	if (!inspect_all_paths(&t) || !(twin == TWIN_EXCLUDED || no_twin_came_first(&t)))
		return t.result;
	/* Of two that have both found it free, at least the later one sees both. */
	if (register_all_paths(&t) && preempt_others(&t, MAY_RESERVE) &&
	    (twin == TWIN_EXCLUDED || !QD_RULE(GROUP_TWINS_RACE) || has_no_twin(&t)) && paths_agree(&t))
		return end_as_ours(&t);
	unregister_all_paths(&t);
	return t.result;
}

struct qd_disk_taken qd_disk_take(const struct qd_disk_lun *lun, struct qd_key own)
{
	return take(lun, own, TWIN_POSSIBLE);
}

struct qd_disk_taken qd_disk_take_again(const struct qd_disk_lun *lun, struct qd_key own)
{
	return take(lun, own, TWIN_EXCLUDED);
}

/* Our key to our key: that changes nothing, and conflicts where it is not. */
static bool is_registered(struct take *t)
{
	if (!check_capabilities(t, 0))
		return false;
	return change_key(t, t->own_key, t->own_key) ||
	       (t->result.outcome == QD_OUTCOME_CONFLICT &&
		refused(t, (struct qd_disk_classified){QD_DISK_ABSENT, t->own_key}));
}

struct qd_disk_taken qd_disk_has(const struct qd_disk_lun *lun, struct qd_key key)
{
	struct take t = {.lun = lun, .own_key = key};
	return is_registered(&t) ? end_as_ours(&t) : t.result;
}

struct qd_disk_taken qd_disk_verify(const struct qd_disk_lun *lun, struct qd_key own)
{
	struct take t = {.lun = lun, .own_key = own};
	if (is_registered(&t))
		return preempt_others(&t, MUST_HOLD) ? end_as_ours(&t) : t.result;
	if (qd_disk_path_is_bare(&t.result) && read_state(&t, t.result.path)) {
		const struct qd_disk_classified found = qd_disk_classify_keys(&t.observation, own);
		if (found.what == QD_DISK_HIGHER || found.what == QD_DISK_STRANGE)
			(void)refused(&t, found);
		else
			t.result.may_admit = qd_key_equal(t.observation.held.holder, own);
	}
	return t.result;
}

struct qd_disk_taken qd_disk_admit(const struct qd_disk_lun *lun, struct qd_key own, uint32_t path)
{
	const struct qd_key none = {0};
	struct take t = {.lun = lun, .own_key = own, .result = {.path = path}};
	if (!check_capabilities(&t, path))
		return t.result;
	const enum qd_outcome outcome = pr_out(&t, path, QD_PR_REGISTER_AND_IGNORE, none, own);
	if (outcome != QD_OUTCOME_GOOD) {
		(void)failed(&t, "REGISTER", path, outcome);
		if (qd_disk_path_is_down(&t.result))
			return t.result;
	} else if (!read_state(&t, path)) {
		return t.result;
	} else if (qd_key_equal(t.observation.held.holder, own) || !QD_RULE(GROUP_PATH_ADMITTED)) {
		return end_as_ours(&t);
	}
	(void)pr_out(&t, path, QD_PR_REGISTER, own, none); /* else the new owner removes it */
	(void)refused(&t, (struct qd_disk_classified){QD_DISK_ABSENT, own});
	return t.result;
}

/* Under another type the nodes that are registered could not write, or one holder could not be told from another. */
static bool has_our_type(struct take *t)
{
	return t->observation.held.type == t->observation.type ||
	       refused(t, (struct qd_disk_classified){QD_DISK_TYPE, t->observation.held.holder});
}

/* With the cluster's lowest key: a start that comes meanwhile preempts it, and so makes CLEAR conflict. */
struct qd_disk_taken qd_disk_release(const struct qd_disk_lun *lun, struct qd_key cluster_key)
{
	const struct qd_key none = {0},
			    lowest = {(uint64_t)qd_disk_key_tag(cluster_key) << QD_DISK_TOKEN_BITS | 1};
	struct take t = {.lun = lun, .own_key = qd_disk_key_last(cluster_key)};
	if (!inspect_all_paths(&t))
		return t.result;
	if (t.observation.held.held && !has_our_type(&t)) /* such as a quorum disk */
		return t.result;
	t.result.preempted_count = t.observation.key_count;
	if (t.observation.key_count == 0)
		return end_as_ours(&t);
	enum qd_outcome outcome = pr_out(&t, 0, QD_PR_REGISTER_AND_IGNORE, none, lowest);
	if (outcome == QD_OUTCOME_GOOD)
		outcome = pr_out(&t, 0, QD_PR_CLEAR, lowest, none);
	return outcome == QD_OUTCOME_GOOD || failed(&t, "CLEAR", 0, outcome) ? end_as_ours(&t) : t.result;
}

struct qd_disk_taken qd_disk_describe(const struct qd_disk_lun *lun, struct qd_disk_facts *facts)
{
	struct take t = {.lun = lun};
	for (uint32_t path = 0; path < lun->path_count; path++)
		if ((check_capabilities(&t, path) || t.lacks_aptpl) && read_state(&t, path)) {
			*facts = (struct qd_disk_facts){.persists = !t.lacks_aptpl,
							.reservation = t.observation.held};
			return end_as_ours(&t);
		}
	return t.result;
}

/* ------------------------------------------------ a disk that is shared */

/* Any node may be behind a key that is not of this cluster. */
static bool all_keys_are_of_cluster(struct take *t)
{
	const struct qd_disk_classified found = qd_disk_classify_keys(&t->observation, t->own_key);
	return found.what != QD_DISK_STRANGE || refused(t, found);
}

/* Reserved first: without a reservation a key that is removed fences nobody. `victim` may be none. */
static bool reserve_and_preempt(struct take *t, uint32_t path, struct qd_key victim)
{
	for (uint32_t i = 0; i < ROUNDS_MAX; i++) {
		if (!read_state(t, path))
			return false;
		const bool reserves = !t->observation.held.held;
		if (!is_listed(t, t->own_key))
			return refused(t, (struct qd_disk_classified){QD_DISK_ABSENT, t->own_key});
		if (!reserves && !has_our_type(t))
			return false;
		if (!reserves && (qd_key_is_none(victim) || !is_listed(t, victim)))
			return true;
		const enum qd_outcome outcome =
			reserves ? pr_out(t, path, QD_PR_RESERVE, t->own_key, (struct qd_key){0})
				 : pr_out(t, path, QD_PR_PREEMPT_AND_ABORT, t->own_key, victim);
		if (outcome != QD_OUTCOME_GOOD && outcome != QD_OUTCOME_CONFLICT)
			return failed(t, reserves ? "RESERVE" : PREEMPTION, path, outcome);
		if (!reserves && outcome == QD_OUTCOME_GOOD)
			t->result.preempted_count++;
	}
	t->result.end = QD_DISK_END_RESTLESS;
	return false;
}

struct qd_disk_taken qd_disk_join(const struct qd_disk_lun *lun, struct qd_key own)
{
	struct take t = {.lun = lun, .own_key = qd_disk_key_last(own), .shared = true};
	if (!inspect_all_paths(&t) || (t.observation.held.held && !has_our_type(&t)))
		return t.result;
	t.own_key = own;
	if (register_all_paths(&t) && reserve_and_preempt(&t, 0, (struct qd_key){0}) && paths_agree(&t))
		return end_as_ours(&t);
	unregister_all_paths(&t);
	return t.result;
}

struct qd_disk_taken qd_disk_shares(const struct qd_disk_lun *lun, struct qd_key own)
{
	struct take t = {.lun = lun, .own_key = own, .shared = true};
	return is_registered(&t) && reserve_and_preempt(&t, 0, (struct qd_key){0}) ? end_as_ours(&t)
										   : t.result;
}

struct qd_disk_taken qd_disk_expel(const struct qd_disk_lun *lun, struct qd_key own, struct qd_key victim)
{
	struct take t = {.lun = lun, .own_key = own, .shared = true};
	qd_assert(!qd_key_is_none(victim) && !qd_key_equal(own, victim));
	if (!check_capabilities(&t, 0))
		return t.result;
	/* A path that came later has no key, and can preempt none. */
	for (uint32_t path = 0; path < lun->path_count; path++) {
		const enum qd_outcome outcome = pr_out(&t, path, QD_PR_REGISTER, own, own);
		if (outcome == QD_OUTCOME_GOOD)
			return reserve_and_preempt(&t, path, victim) && all_keys_are_of_cluster(&t)
				       ? end_as_ours(&t)
				       : t.result;
		if (outcome != QD_OUTCOME_CONFLICT) {
			(void)failed(&t, "REGISTER", path, outcome);
			return t.result;
		}
	}
	(void)refused(&t, (struct qd_disk_classified){QD_DISK_ABSENT, own});
	return t.result;
}

struct qd_disk_taken qd_disk_lets_in(const struct qd_disk_lun *lun, struct qd_key key)
{
	struct take t = {.lun = lun, .own_key = key};
	if (!read_state(&t, 0) || !all_keys_are_of_cluster(&t))
		return t.result;
	if (!t.observation.held.held || is_listed(&t, key))
		return end_as_ours(&t);
	(void)refused(&t, (struct qd_disk_classified){QD_DISK_ABSENT, key});
	return t.result;
}
