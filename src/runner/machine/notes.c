/* SPDX-License-Identifier: Apache-2.0 */
/* Marker files for what may be running on this machine, for a runner that receives no record. They are in a per-boot
 * folder below run_dir, from before a start until the stop is proved. GROUP:RESOURCE is an empty file. GROUP.table is
 * the definition that the group must be stopped with. */
#include "runner/machine/definition.h"
#include "runner/machine/machine.h"
#include "runner/process/log.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define SUFFIX ".table"

enum { PATH_BYTES = QD_RUNNER_FILE_MAX + NAME_MAX + sizeof SUFFIX };

static const char *path_of(const struct qd_machine *machine, const char *name, const char *suffix,
			   char path[PATH_BYTES])
{
	(void)snprintf(path, PATH_BYTES, "%s/%.255s%.6s", machine->running, name, suffix);
	return path;
}

static bool remove_file(const char *path)
{
	return unlink(path) == 0 || errno == ENOENT;
}

/* A full run_dir keeps no service down. */
static void complain(const char *group, const char *path)
{
	qd_log_line(QD_LEVEL_WARNING, "%s: its running resources cannot be recorded: %s: %s", group, path,
		    strerrordesc_np(errno));
}

/* ------------------------------------------------ resources */

static const char *note_of(const struct qd_scope *scope, char path[PATH_BYTES])
{
	char name[QD_SCOPE_NAME_MAX];
	return path_of(scope->machine, qd_scope_name(scope, name), "", path);
}

bool qd_machine_is_noted(const struct qd_scope *scope)
{
	char path[PATH_BYTES];
	return scope->machine->running[0] != '\0' &&
	       (access(note_of(scope, path), F_OK) == 0 || errno != ENOENT);
}

void qd_machine_note(const struct qd_scope *scope, bool may_run)
{
	char path[PATH_BYTES];
	if (scope->machine->running[0] == '\0')
		return;
	(void)note_of(scope, path);
	if (may_run ? mknod(path, S_IFREG | 0600, 0) != 0 && errno != EEXIST : !remove_file(path))
		complain(qd_table_text(scope->table, scope->group->name), path);
}

/* ------------------------------------------------ definitions */

/* A table is written once, and its groups are further names of that file. */
static bool keep_definition(struct qd_machine *machine, const struct qd_definition *definition,
			    const char *path)
{
	char shared[PATH_BYTES], fresh[PATH_BYTES];
	(void)path_of(machine, "table", "", shared);
	(void)path_of(machine, "new", "", fresh);
	if (machine->written_serial != definition->serial) {
		machine->written_serial = 0;
		if ((mkdir(machine->running, 0700) != 0 && errno != EEXIST) || !remove_file(shared) ||
		    !qd_definition_write(definition, shared))
			return false;
		machine->written_serial = definition->serial;
	}
	return remove_file(fresh) && link(shared, fresh) == 0 && rename(fresh, path) == 0;
}

void qd_machine_note_definition(const struct qd_instance *instance, const struct qd_definition *definition)
{
	char path[PATH_BYTES];
	struct qd_machine *machine = instance->env->machine;
	if (machine->running[0] == '\0')
		return;
	(void)path_of(machine, qd_instance_name(instance), SUFFIX, path);
	if (definition != NULL ? !keep_definition(machine, definition, path) : !remove_file(path))
		complain(qd_instance_name(instance), path);
}

/* The next group that has a definition there; false: no more. */
static bool next_group(DIR *folder, char group[NAME_MAX + 1])
{
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and this stream is nobody else's */
	for (const struct dirent *entry = readdir(folder); entry != NULL; entry = readdir(folder)) {
		const char *suffix = strrchr(entry->d_name, '.');
		if (suffix == NULL || strcmp(suffix, SUFFIX) != 0 || strchr(entry->d_name, ':') != NULL)
			continue;
		(void)snprintf(group, NAME_MAX + 1, "%.*s", (int)(suffix - entry->d_name), entry->d_name);
		return true;
	}
	return false;
}

uint32_t qd_machine_noted_groups(struct qd_machine *machine, uint32_t *ids, uint32_t cap)
{
	char group[NAME_MAX + 1];
	uint32_t count = 0;
	DIR *folder = opendir(machine->running);
	if (folder == NULL)
		return 0;
	while (count < cap && next_group(folder, group))
		ids[count++] = qd_group_id(group);
	(void)closedir(folder); /* read-only: nothing can be lost */
	return count;
}

struct qd_definition *qd_machine_noted_definition(struct qd_machine *machine, uint32_t id)
{
	char group[NAME_MAX + 1], path[PATH_BYTES], why[QD_RUNNER_TEXT_MAX];
	bool found = false;
	DIR *folder = opendir(machine->running);
	if (folder == NULL)
		return NULL;
	while (!found && next_group(folder, group))
		found = qd_group_id(group) == id;
	(void)closedir(folder); /* read-only: nothing can be lost */
	struct qd_definition *definition =
		found ? qd_definition_read(path_of(machine, group, SUFFIX, path), why, sizeof why) : NULL;
	if (found && definition == NULL)
		qd_log_line(QD_LEVEL_ERROR, "%s may still run here by another definition: %s: %s", group,
			    path, why);
	return definition;
}

/* ------------------------------------------------ in state_dir */

bool qd_machine_was_started(struct qd_machine *machine, const struct qd_table *table,
			    const struct qd_table_group *group)
{
	(void)machine;
	return qd_started_is_noted(&(struct qd_started){table->state_dir, qd_table_text(table, group->name)});
}

void qd_machine_forget_started(struct qd_machine *machine, const struct qd_table *table,
			       const struct qd_table_group *group)
{
	(void)machine;
	qd_started_forget(&(struct qd_started){table->state_dir, qd_table_text(table, group->name)});
}
