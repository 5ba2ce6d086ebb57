/* SPDX-License-Identifier: Apache-2.0 */
/* The notes and the memory of supervisor/machine.h, on a simulated machine. */
#include "sim/sim.h"

#include <stdlib.h>
#include <string.h>

/* ------------------------------------------------ memory */

/* All blocks are in a ring, because a run may end at any line. */
struct block {
	struct block *next, *previous;
};

static struct block ring = {&ring, &ring};

static void *allocate(size_t bytes)
{
	struct block *block = malloc(sizeof *block + bytes);
	if (block == NULL)
		abort();
	*block = (struct block){.next = ring.next, .previous = &ring};
	block->next->previous = ring.next = block;
	return block + 1;
}

static void release(void *memory)
{
	struct block *block = (struct block *)memory - 1;
	block->next->previous = block->previous;
	block->previous->next = block->next;
	free(block);
}

void notes_free_all(void)
{
	for (struct block *block = ring.next, *next = NULL; block != &ring; block = next) {
		next = block->next;
		free(block);
	}
	ring = (struct block){&ring, &ring};
}

struct qd_instance *qd_machine_new_instance(struct qd_machine *machine)
{
	(void)machine;
	return allocate(sizeof(struct qd_instance));
}

void qd_machine_free_instance(struct qd_machine *machine, struct qd_instance *instance)
{
	(void)machine;
	release(instance);
}

struct qd_definition *notes_new_definition(struct sim_machine *m, const struct qd_table *table)
{
	struct qd_definition *definition = allocate(sizeof *definition + table->bytes);
	struct qd_table *copy = memcpy(definition + 1, table, table->bytes);
	copy->node = (uint16_t)m->node_id;
	*definition =
		(struct qd_definition){.table = copy, .serial = ++m->supervisor.last_serial, .user_count = 1};
	return definition;
}

void qd_machine_free_definition(struct qd_definition *definition)
{
	release(definition);
}

/* ------------------------------------------------ notes */

bool qd_machine_was_started(struct qd_machine *machine, const struct qd_table *table,
			    const struct qd_table_group *group)
{
	(void)table;
	return machine->host->supervisor.was_started[group->line];
}

void qd_machine_forget_started(struct qd_machine *machine, const struct qd_table *table,
			       const struct qd_table_group *group)
{
	(void)table;
	machine->host->supervisor.was_started[group->line] = false;
}

bool qd_machine_is_noted(const struct qd_scope *scope)
{
	return scope->machine->host->supervisor.list[scope->group->line]
		.scopes[scope->resource->line]
		.is_noted;
}

void qd_machine_note(const struct qd_scope *scope, bool may_run)
{
	scope->machine->host->supervisor.list[scope->group->line].scopes[scope->resource->line].is_noted =
		may_run;
}

void qd_machine_note_definition(const struct qd_instance *instance, const struct qd_definition *definition)
{
	struct sim_copy *copy = &instance->env->machine->host->supervisor.list[instance->group->line];
	qd_definition_drop(copy->noted);
	copy->noted = definition != NULL ? instance->definition : NULL;
	if (copy->noted != NULL)
		qd_definition_hold(copy->noted);
}

uint32_t qd_machine_noted_groups(struct qd_machine *machine, uint32_t *ids, uint32_t cap)
{
	uint32_t count = 0;
	for (uint32_t i = 0; i < machine->sim->c.groups.count && count < cap; i++)
		if (machine->host->supervisor.list[i].noted != NULL)
			ids[count++] = machine->sim->c.groups.ids[i];
	return count;
}

struct qd_definition *qd_machine_noted_definition(struct qd_machine *machine, uint32_t id)
{
	struct qd_definition *noted =
		machine->host->supervisor.list[supervisor_group_of(machine->sim, id)].noted;
	if (noted != NULL)
		qd_definition_hold(noted);
	return noted;
}
