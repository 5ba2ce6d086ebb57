/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/standby_probe.h"

#include "os/launch.h"
#include "os/loop.h"
#include "os/owned_file.h"
#include "os/secret_file.h"
#include "os/systemd/unit.h"
#include "ocf/meta.h"
#include "runner/process/process.h"
#include "runner/standby_probe_agent.h"
#include "supervisor/agent.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	LIMIT_LEAST_MS = 3000,	/* it gives way to all other work, and a check does not */
	GRACE_MS = 2000,	/* to end an agent that has taken too long */
	FIRST_LINE_BYTES = 256, /* as much as the kernel reads of a script */
};

/* One resource. */
struct probe {
	const struct qd_table *table;
	const struct qd_table_resource *resource;
	bool depends; /* what starts before it may bring files that are not there now */
	char why[QD_STANDBY_TEXT_MAX];
};

/* ------------------------------------------------ what a start would bring */

static bool is_agent(const struct qd_table *t, const struct qd_table_resource *r, const char *agent)
{
	return r->kind == QD_AGENT_OCF && strcmp(qd_table_text(t, r->agent), agent) == 0;
}

static bool brings_nothing(const struct qd_table *t, const struct qd_table_resource *r)
{
	return is_agent(t, r, "quorumd:address") || is_agent(t, r, "quorumd:dns") ||
	       is_agent(t, r, "quorumd:disk") || is_agent(t, r, "heartbeat:IPaddr2");
}

/* The configuration mounts a file system above it. */
static bool is_below_mount(const struct qd_table *t, const char *file)
{
	static const char key[] = "directory=";
	for (uint32_t i = 0; i < t->resource_count; i++) {
		const struct qd_table_resource *r = &qd_table_resources(t)[i];
		if (!is_agent(t, r, "quorumd:filesystem") && !is_agent(t, r, "heartbeat:Filesystem"))
			continue;
		for (const char *p = qd_table_text(t, r->parameters); *p != '\0'; p += strlen(p) + 1) {
			if (strncmp(p, key, strlen(key)) != 0)
				continue;
			const char *folder = p + strlen(key);
			size_t len = strlen(folder);
			while (len > 0 && folder[len - 1] == '/')
				len--;
			if (len > 0 && strncmp(file, folder, len) == 0 && file[len] == '/')
				return true;
		}
	}
	return false;
}

/* Its way ends at an empty folder, as a mount point is, or at a link that leads nowhere yet. */
static bool awaits_mount(const char *file)
{
	char way[PATH_MAX];
	struct stat st;
	(void)snprintf(way, sizeof(way), "%s", file);
	while (lstat(way, &st) != 0) {
		char *slash = strrchr(way, '/');
		if (slash == NULL || slash == way)
			return false;
		*slash = '\0';
	}
	DIR *folder = opendir(way);
	if (folder == NULL)
		return errno == ENOENT;
	uint32_t count = 0;
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and this stream is nobody else's */
	while (count <= 2 && readdir(folder) != NULL)
		count++;
	(void)closedir(folder); /* read-only: nothing can be lost */
	return count <= 2;	/* "." and ".." */
}

static bool may_come(const struct probe *l, const char *file)
{
	return is_below_mount(l->table, file) || (l->depends && awaits_mount(file));
}

/* ------------------------------------------------ files */

static enum qd_readiness check_program(struct probe *l, const char *what, const char *file)
{
	struct stat st;
	const int problem = stat(file, &st) != 0 || access(file, X_OK) != 0 ? errno
			    : S_ISREG(st.st_mode)			    ? 0
									    : EACCES;
	if (problem == 0)
		return QD_READINESS_YES;
	const bool comes = problem == ENOENT && may_come(l, file);
	(void)snprintf(l->why, sizeof(l->why), "%s%.150s%s%s", what, file,
		       comes ? " is not there, and may come with a mount" : " cannot be run: ",
		       comes ? "" : strerrordesc_np(problem));
	return comes ? QD_READINESS_PERHAPS : QD_READINESS_NO;
}

/* `line`: how a program begins. */
static enum qd_readiness check_interpreter(struct probe *l, char *line)
{
	if (strncmp(line, "#!", 2) != 0)
		return QD_READINESS_YES;
	char *name = line + 2 + strspn(line + 2, " \t");
	name[strcspn(name, " \t\n")] = '\0'; /* a CR is part of it, for the kernel, too */
	return check_program(l, "its interpreter ", name);
}

static enum qd_readiness check_group(struct probe *l, const char *file)
{
	char line[FIRST_LINE_BYTES + 1] = "";
	const int fd = open(file, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return QD_READINESS_YES;	 /* it may be executed all the same */
	(void)!read(fd, line, FIRST_LINE_BYTES); /* what did not come stays zeros */
	(void)close(fd);			 /* read-only: nothing can be lost */
	return check_interpreter(l, line);
}

/* As a start would find it. */
static enum qd_readiness check_file(struct probe *l, const char *file)
{
	const enum qd_readiness could = check_program(l, "", file);
	if (could != QD_READINESS_YES)
		return could;
	const bool trusted = qd_launch_is_unprivileged(qd_table_text(l->table, l->resource->launch)) ||
			     qd_owned_file_check(file, l->why, sizeof(l->why));
	return trusted ? check_group(l, file) : QD_READINESS_NO;
}

/* The files that values of these settings come from. */
static enum qd_readiness probe_value_files(struct probe *l, uint32_t settings)
{
	char value[QD_SECRET_VALUE_MAX];
	char why[QD_STANDBY_TEXT_MAX * 2 / 3]; /* a name comes before it */
	enum qd_readiness could = QD_READINESS_YES;
	for (const char *s = qd_table_text(l->table, settings); *s != '\0' && could != QD_READINESS_NO;
	     s += strlen(s) + 1) {
		const char *file = qd_table_setting_file(s);
		if (file == NULL || qd_secret_file_read(file, value, sizeof(value), why, sizeof(why)) == 0)
			continue;
		(void)snprintf(l->why, sizeof(l->why), "%.*s: %s", (int)strcspn(s, "="), s, why);
		could = access(file, F_OK) != 0 && may_come(l, file) ? QD_READINESS_PERHAPS : QD_READINESS_NO;
	}
	explicit_bzero(value, sizeof(value));
	return could;
}

/* ------------------------------------------------ agents */

/* An agent refuses as well when its data is on a disk that is not mounted here. Only a missing program is told from that: by the
 * words of check_binary, which the agents of resource-agents share. */
static enum qd_readiness weigh_refusal(const struct probe *l)
{
	static const char words[] = "couldn't find command: ";
	const char *lacks = strstr(l->why, words);
	const char *program = lacks != NULL ? lacks + strlen(words) : NULL;
	if (program != NULL)
		return program[0] == '/' && may_come(l, program) ? QD_READINESS_PERHAPS : QD_READINESS_NO;
	return l->depends ? QD_READINESS_PERHAPS : QD_READINESS_NO;
}

/* A script of the configuration whose copy a start has still to make. */
static enum qd_readiness check_text(struct probe *l, const char *text)
{
	char line[FIRST_LINE_BYTES + 1];
	(void)snprintf(line, sizeof(line), "%.*s", FIRST_LINE_BYTES, text);
	const enum qd_readiness could = check_interpreter(l, line);
	if (could != QD_READINESS_YES || l->resource->kind != QD_AGENT_OCF)
		return could;
	(void)snprintf(l->why, sizeof(l->why), "validate-all is not asked: the agent has no copy here yet");
	return QD_READINESS_PERHAPS;
}

/* Whatever is executed for it. */
static enum qd_readiness check_agent(struct probe *l, const struct qd_standby_probe_request *e,
				     struct qd_span limit)
{
	const struct qd_table_resource *r = l->resource;
	const char *id = qd_table_text(l->table, r->script);
	char own[QD_SCRIPT_COPY_PATH_MAX];
	char why[QD_LAUNCH_WHY_MAX];
	const char *file = own;
	_Static_assert((int)QD_OCF_FILE_MAX <= (int)QD_SCRIPT_COPY_PATH_MAX, "it is either");
	if (!qd_launch_knows_user(qd_table_text(l->table, r->launch), why)) {
		(void)snprintf(l->why, sizeof(l->why), "%.*s", QD_STANDBY_TEXT_MAX - 1, why);
		return QD_READINESS_NO;
	}
	enum qd_readiness could = probe_value_files(l, r->parameters);
	could = could == QD_READINESS_YES ? probe_value_files(l, r->launch) : could;
	if (could != QD_READINESS_YES)
		return could;
	if (r->script != 0) {
		const struct qd_script_copy copy = {l->table->state_dir, id, qd_script_text(id)};
		if (qd_script_copy_check(&copy) != QD_SCRIPT_COPY_OK)
			return check_text(l, copy.text);
		qd_script_copy_path(&copy, own);
	} else if (r->kind == QD_AGENT_OCF) {
		qd_ocf_file(qd_table_text(l->table, r->agent), own);
	} else {
		file = qd_table_text(l->table, r->agent);
	}
	could = check_file(l, file);
	if (could != QD_READINESS_YES || r->kind != QD_AGENT_OCF)
		return could;
	struct qd_agent_call call = e->call;
	call.resource = r;
	return qd_standby_probe_validate(&call, file, limit, l->why) ? QD_READINESS_YES : weigh_refusal(l);
}

/* ------------------------------------------------ the group */

static void note(struct qd_standby_report *found, enum qd_readiness could, uint32_t resource, const char *why)
{
	if (found->is.could == QD_READINESS_UNKNOWN || could <= found->is.could)
		return; /* nobody asks, or it is no worse */
	found->is.could = could;
	found->is.resource = resource;
	(void)snprintf(found->text, sizeof(found->text), "%.*s", QD_STANDBY_TEXT_MAX - 1, why);
}

/* False: a person has stopped it, or what it needs, so a start leaves it out. */
static bool prepare(struct probe *l, const struct qd_table_group *g, uint32_t i)
{
	static const struct qd_groups_set none;
	const struct qd_table_resource *all = &qd_table_resources(l->table)[g->first];
	const uint64_t needs = qd_table_needs(l->table, g, i);
	bool starts = all[i].rule.off == 0;
	l->resource = &all[i];
	l->depends = memcmp(&g->after, &none, sizeof(none)) != 0;
	for (uint32_t k = 0; k < g->count; k++) {
		if ((needs >> k & 1) == 0)
			continue;
		starts = starts && all[k].rule.off == 0;
		l->depends = l->depends || !brings_nothing(l->table, &all[k]);
	}
	return starts;
}

/* The time for the next step, which is about that resource. */
static struct qd_span allow(const struct qd_standby_probe_request *e, const struct qd_table_resource *r,
			    struct qd_mono sent)
{
	const struct qd_span least = qd_span_ms(LIMIT_LEAST_MS);
	const struct qd_span limit = r->rule.check_timeout.ns > least.ns ? r->rule.check_timeout : least;
	e->result->resource = qd_group_id(qd_table_text(e->call.table, r->name));
	e->result->allowed_ns = qd_mono_sub(qd_clock_now(), sent).ns + limit.ns + qd_span_ms(GRACE_MS).ns;
	return limit;
}

/* True: something may speak against its start. */
static bool check_resource(const struct qd_standby_probe_request *e, struct qd_mono sent, uint32_t i,
			   struct qd_standby_report *found)
{
	struct probe l = {.table = e->call.table};
	const bool starts = prepare(&l, e->group, i);
	const struct qd_table_resource *r = l.resource;
	const char *agent = qd_table_text(l.table, r->agent);
	const uint32_t id = qd_group_id(qd_table_text(l.table, r->name));
	const struct qd_span limit = allow(e, r, sent);
	if (r->rule.standby_interval.ns == 0) {
		note(found, starts ? QD_READINESS_PERHAPS : QD_READINESS_YES, id,
		     "it is not probed: standby_interval is 0s");
	} else if (r->kind == QD_AGENT_SYSTEMD) {
		struct qd_unit_seen unit;
		qd_unit_query(agent, limit, &unit);
		note(found, unit.loaded || !starts ? QD_READINESS_YES : QD_READINESS_NO, id, unit.why);
		found->is.boots = unit.boots && found->is.boots == 0 ? id : found->is.boots;
	} else if (starts && e->stands_by && found->is.could != QD_READINESS_NO) {
		const enum qd_readiness could = check_agent(&l, e, limit);
		note(found, could, id, l.why);
		return could != QD_READINESS_YES;
	}
	return false;
}

/* People are not told: what it asks may be the group's own service, which runs nowhere. */
static bool still_fails(const struct qd_standby_probe_request *e, struct qd_mono sent)
{
	struct qd_agent_call call = e->call;
	if (!qd_cause_is_check(e->failed))
		return false;
	call.resource = &qd_table_resources(call.table)[e->group->first + e->culprit];
	return !qd_standby_probe_check(&call, e->failed, allow(e, call.resource, sent));
}

static bool finds_copy(const struct qd_standby_probe_request *e, struct qd_mono sent)
{
	struct qd_agent_call call = e->call;
	for (uint32_t i = 0; e->seeks_copy && i < e->group->count; i++) {
		call.resource = &qd_table_resources(call.table)[e->group->first + i];
		if (qd_agent_is_rechecked(call.table, call.resource) &&
		    qd_standby_probe_runs(&call, allow(e, call.resource, sent)))
			return true;
	}
	return false;
}

static struct qd_span cost_of(int who)
{
	struct rusage used = {0};
	(void)getrusage(who, &used); /* cannot fail with these arguments */
	return qd_span_us((int64_t)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) * 1000000 +
			  used.ru_utime.tv_usec + used.ru_stime.tv_usec);
}

pid_t qd_standby_probe_start(const struct qd_standby_probe_request *e)
{
	const struct qd_mono sent = qd_clock_now();
	const pid_t pid = qd_process_fork_aside("quorum-standby");
	if (pid != 0)
		return pid;
	struct qd_standby_report found = {
		.is = {.group = e->group->id,
		       .could = e->stands_by ? QD_READINESS_YES : QD_READINESS_UNKNOWN}};
	uint32_t doubts = 0;
	e->result->found_copy = finds_copy(e, sent);
	if (e->seeks_copy && !e->result->found_copy)
		e->result->cleared_ns = qd_mono_sub(qd_clock_now(), sent).ns;
	for (uint32_t i = 0; i < e->group->count; i++)
		doubts += check_resource(e, sent, i, &found) ? 1 : 0;
	e->result->objections =
		found.is.could == QD_READINESS_NO || still_fails(e, sent) ? QD_PROBE_REFUSES : doubts;
	e->result->found = found;
	e->result->cost = qd_span_add(cost_of(RUSAGE_SELF), cost_of(RUSAGE_CHILDREN));
	e->result->done = true;
	_exit(0);
}
