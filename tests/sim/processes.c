/* SPDX-License-Identifier: Apache-2.0 */
/* The processes and scopes of supervisor/machine.h, on a simulated machine. Processes outlive their runner, hang before
 * their exec, sleep in the kernel, leave their cgroup, and ignore SIGTERM. */
#include "sim/sim.h"

#include <errno.h>

enum { SIGNAL_KILL = 9, SIGNAL_SEGV = 11, FROZEN_AGAIN_MS = 100 };

/* The simulator's tables have the numbers of a group and of a resource for their lines. */
static struct sim_scope *scope_of(const struct qd_scope *scope)
{
	return &scope->machine->host->supervisor.list[scope->group->line].scopes[scope->resource->line];
}

static struct sim_scope *scope_of_task(struct sim_machine *m, const struct sim_task *task)
{
	return &m->supervisor.list[task->group].scopes[task->part];
}

static bool is_in(const struct sim_task *task, const struct qd_scope *scope)
{
	return task->group == scope->group->line && task->part == scope->resource->line;
}

static bool is_call(const struct sim_task *task)
{
	return task->state <= SIM_TASK_KILLED;
}

static struct sim_task *add_task(struct sim_machine *m, const struct sim_task *task)
{
	qd_assert(m->supervisor.task_count < SIM_TASKS_MAX);
	m->supervisor.tasks[m->supervisor.task_count] = *task;
	return &m->supervisor.tasks[m->supervisor.task_count++];
}

static struct sim_task *find_task(struct sim_machine *m, int32_t pid)
{
	for (uint32_t i = 0; i < m->supervisor.task_count; i++) {
		struct sim_task *task = &m->supervisor.tasks[i];
		if (task->pid == pid && (is_call(task) || task->state == SIM_TASK_ENDED))
			return task;
	}
	return NULL;
}

/* ------------------------------------------------ services */

bool processes_exist(const struct sim_service *service)
{
	return service->state != SIM_SERVICE_NONE && service->state != SIM_SERVICE_WITHDRAWN;
}

void processes_begin_service(struct sim *s, struct sim_machine *m, const struct sim_task *start)
{
	scope_of_task(m, start)->services[start->shared] = (struct sim_service){.state = SIM_SERVICE_WORKS,
										.pid = start->pid,
										.parent = start->parent,
										.token = start->call.token};
	sim_log_add(s, SIM_LOG_SERVICE, m->index, start->group, start->part, SIM_SERVICE_WORKS,
		    start->call.token);
	m->supervisor.list[start->group].is_whole = false; /* until this start is over */
	once_check_start(s, m, start->group, start->part, start->call.token);
}

void processes_note_change(struct sim_machine *m, uint32_t group, uint32_t part)
{
	if (m->supervisor.holder != NULL)
		(void)add_task(m, &(struct sim_task){.state = SIM_TASK_ENDED,
						     .parent = m->supervisor.holder->number,
						     .group = group,
						     .part = part});
}

/* The guard of a command tells how its main process has ended. */
static void tell_end(const struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part,
		     const struct sim_service *service, struct qd_exit exit)
{
	struct sim_task news = {.state = SIM_TASK_ENDED, .group = group, .part = part, .exit = exit};
	if (agents_kind(s, group, part) == QD_AGENT_PROCESS) {
		news.pid = service->pid;
		news.parent = service->parent;
		news.failed_test = QD_CAUSE_COUNT;
		(void)add_task(m, &news);
	}
	if (agents_leave_processes(s, group, part))
		processes_note_change(m, group, part);
}

void processes_end_service(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part, bool shared,
			   struct qd_exit exit)
{
	struct sim_scope *scope = &m->supervisor.list[group].scopes[part];
	struct sim_service *service = &scope->services[shared];
	if (service->state == SIM_SERVICE_NONE || scope->is_stuck)
		return;
	tell_end(s, m, group, part, service,
		 service->state == SIM_SERVICE_ORPHANED ? service->main_exit : exit);
	if (m->supervisor.list[group].is_whole) /* also by a stop from before a maintenance */
		spared_note_crash(s, m, group);
	service->state = SIM_SERVICE_NONE;
	service->is_by_hand = service->is_outside = service->is_exposed = false;
	scope->has_left = scope->checks_hang = false;
	scope->thawed_t = 0;
	sim_log_add(s, SIM_LOG_SERVICE, m->index, group, part, SIM_SERVICE_NONE, service->token);
}

void processes_start_by_hand(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part, bool shared)
{
	struct sim_copy *copy = &m->supervisor.list[group];
	copy->scopes[part].waits_in = 0; /* that ends the wait of a start */
	copy->scopes[part].untrue_t = 0;
	copy->is_whole = false; /* as at any start */
	copy->scopes[part].services[shared] =
		(struct sim_service){.state = SIM_SERVICE_WORKS,
				     .pid = ++m->supervisor.last_pid,
				     .token = copy->token,
				     .is_by_hand = true,
				     .is_outside = agents_kind(s, group, part) == QD_AGENT_PROCESS};
	sim_log_add(s, SIM_LOG_SERVICE, m->index, group, part, SIM_SERVICE_WORKS, 0);
	once_check_manual_start(s, m, group, part);
}

static bool is_in_scope(const struct sim_service *service)
{
	return processes_exist(service) && !service->is_outside;
}

void processes_end_later(struct sim_machine *m, const struct sim_task *start, uint64_t at)
{
	struct sim_task *end = add_task(m, start);
	end->state = SIM_TASK_ENDS_SERVICE;
	end->at = at;
}

bool processes_crash(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part)
{
	struct sim_scope *scope = &m->supervisor.list[group].scopes[part];
	const bool shared = scope->services[1].state == SIM_SERVICE_WORKS;
	struct sim_service *service = &scope->services[shared];
	if (service->state != SIM_SERVICE_WORKS || scope->is_stuck)
		return false;
	const struct qd_exit exit =
		sim_chance(s, 128) ? (struct qd_exit){.signal = SIGNAL_SEGV} : (struct qd_exit){.status = 1};
	if (agents_kind(s, group, part) != QD_AGENT_PROCESS || service->is_by_hand || sim_chance(s, 128)) {
		processes_end_service(s, m, group, part, shared, exit);
		return true;
	}
	service->state = SIM_SERVICE_ORPHANED;
	service->main_exit = exit;
	sim_log_add(s, SIM_LOG_SERVICE, m->index, group, part, SIM_SERVICE_ORPHANED, service->token);
	tell_end(s, m, group, part, service, exit);
	return true;
}

/* ------------------------------------------------ time */

static void end_call(struct sim_machine *m, struct sim_task *task)
{
	struct sim_scope *scope = scope_of_task(m, task);
	scope->call_count--;
	task->state = SIM_TASK_ENDED;
}

static bool is_start(const struct sim_task *task)
{
	return task->call.what == QD_DO_START && task->call.step == QD_CALL_MAIN;
}

static void execute(struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	if (system_disk_stops(s, m, task)) {
		if (task->exec == QD_EXEC_UNREADABLE)
			end_call(m, task);
		return;
	}
	task->state = SIM_TASK_RUNS;
	scope_of_task(m, task)->start_count += is_start(task) ? 1 : 0;
	agents_execute(s, m, task);
	if (!is_start(task) || !task->has_effect ||
	    agents_kind(s, task->group, task->part) != QD_AGENT_PROCESS)
		return;
	scope_of_task(m, task)->start_count--;
	end_call(m, task);
	task->state = SIM_TASK_GONE; /* it is the service now */
}

static void advance(struct sim *s, struct sim_machine *m, struct sim_task *task, uint64_t now)
{
	struct sim_scope *scope = scope_of_task(m, task);
	const bool dies = task->state == SIM_TASK_KILLED || task->exit.signal == SIGNAL_KILL;
	if (scope->is_frozen && !dies) {
		task->at = now + FROZEN_AGAIN_MS * SIM_MS;
	} else if (task->state == SIM_TASK_BEFORE_EXEC) {
		execute(s, m, task);
	} else if (task->state == SIM_TASK_ENDS_SERVICE) {
		task->state = SIM_TASK_GONE;
		if (scope->services[task->shared].pid == task->pid)
			processes_end_service(s, m, task->group, task->part, task->shared, task->exit);
	} else {
		if (task->state == SIM_TASK_RUNS) {
			scope->start_count -= is_start(task) ? 1 : 0;
			agents_finish(s, m, task);
		}
		end_call(m, task);
	}
}

static bool has_parent(const struct sim_machine *m, const struct sim_task *task)
{
	return m->supervisor.holder != NULL && m->supervisor.holder->number == task->parent;
}

void processes_advance(struct sim *s, struct sim_machine *m)
{
	struct sim_supervisor *supervisor = &m->supervisor;
	const uint64_t now = host_local(s, m);
	uint32_t kept = 0;
	for (uint32_t i = 0; i < supervisor->task_count && !s->failed; i++)
		if (supervisor->tasks[i].state < SIM_TASK_ENDED && supervisor->tasks[i].at <= now)
			advance(s, m, &supervisor->tasks[i], now);
	for (uint32_t i = 0; i < supervisor->task_count; i++) {
		const struct sim_task *task = &supervisor->tasks[i];
		if (task->state < SIM_TASK_ENDED || (task->state == SIM_TASK_ENDED && has_parent(m, task)))
			supervisor->tasks[kept++] = *task;
	}
	supervisor->task_count = kept;
}

uint64_t processes_deadline(const struct sim_machine *m)
{
	uint64_t at = SIM_NEVER;
	for (uint32_t i = 0; i < m->supervisor.task_count; i++)
		if (m->supervisor.tasks[i].state < SIM_TASK_ENDED && m->supervisor.tasks[i].at < at)
			at = m->supervisor.tasks[i].at;
	return at;
}

static bool awaits_reaping(const struct sim_task *task, const struct qd_machine *runner)
{
	return task->state == SIM_TASK_ENDED && task->parent == runner->number;
}

bool processes_have_ended(const struct qd_machine *runner)
{
	for (uint32_t i = 0; i < runner->host->supervisor.task_count; i++)
		if (awaits_reaping(&runner->host->supervisor.tasks[i], runner))
			return true;
	return false;
}

static int32_t watch_of(uint32_t group, uint32_t part)
{
	return (int32_t)(group * SIM_PARTS_MAX + part);
}

bool processes_reap(struct qd_machine *runner, struct qd_mono now)
{
	bool any = false;
	for (uint32_t i = 0; i < runner->host->supervisor.task_count; i++) {
		struct sim_task *task = &runner->host->supervisor.tasks[i];
		if (!awaits_reaping(task, runner))
			continue;
		if (task->pid != 0)
			(void)qd_supervisor_exited(&runner->supervisor, task->pid, task->exit, now);
		else
			qd_supervisor_changed(&runner->supervisor, watch_of(task->group, task->part), 0, now);
		task->state = SIM_TASK_GONE;
		any = true;
	}
	return any;
}

/* ------------------------------------------------ calls */

int qd_machine_spawn(const struct qd_scope *scope, const struct qd_call *call, struct qd_child *child)
{
	struct sim *s = scope->machine->sim;
	struct sim_machine *m = scope->machine->host;
	if (call->what == QD_DO_CHECK)
		strays_note_check(&scope_of(scope)->stray);
	if (blame_refuses_fork(s, m, scope->group->line, call))
		return EAGAIN;
	struct sim_task *task = add_task(m, &(struct sim_task){.pid = ++m->supervisor.last_pid,
							       .parent = scope->machine->number,
							       .group = scope->group->line,
							       .part = scope->resource->line,
							       .shared = scope->resource->claims[0] != 0,
							       .call = *call,
							       .failed_test = QD_CAUSE_COUNT});
	scope_of(scope)->call_count++;
	agents_forked(s, m, task);
	*child = (struct qd_child){.pid = task->pid, .link = &scope->machine->link};
	return 0;
}

enum qd_exec qd_machine_exec_state(const struct qd_child *child)
{
	const struct sim_task *task = find_task(child->link->host, child->pid);
	if (task != NULL && task->state == SIM_TASK_BEFORE_EXEC)
		return QD_EXEC_PENDING;
	return task != NULL && task->exec != QD_EXEC_PENDING ? task->exec : QD_EXEC_DONE;
}

void qd_machine_release(struct qd_machine *machine, struct qd_child *child, struct qd_last_line *line)
{
	const struct sim_task *task = find_task(machine->host, child->pid);
	line->test = task != NULL && task->state == SIM_TASK_ENDED ? task->failed_test : QD_CAUSE_COUNT;
	line->text[0] = '\0';
	child->link = NULL;
}

bool qd_machine_script_is_ocf(const struct qd_scope *scope)
{
	(void)scope;
	return false;
}

/* ------------------------------------------------ what is done to a scope */

static void kill_call(struct sim *s, struct sim_machine *m, struct sim_task *task)
{
	if (task->state > SIM_TASK_RUNS)
		return;
	const uint64_t at = host_local(s, m) + sim_between(s, 1, 20) * SIM_MS;
	scope_of_task(m, task)->start_count -= task->state == SIM_TASK_RUNS && is_start(task) ? 1 : 0;
	if (task->state == SIM_TASK_BEFORE_EXEC && is_start(task))
		scope_of_task(m, task)->unexecuted_in = task->parent;
	task->state = SIM_TASK_KILLED;
	task->at = at > task->sleeps_until ? at : task->sleeps_until;
	task->exit = (struct qd_exit){.signal = SIGNAL_KILL};
}

static void end_service_at(const struct qd_scope *scope, bool shared, uint64_t at, struct qd_exit exit)
{
	const struct sim_task start = {.pid = scope_of(scope)->services[shared].pid,
				       .group = scope->group->line,
				       .part = scope->resource->line,
				       .shared = shared,
				       .exit = exit};
	if (at != SIM_NEVER)
		processes_end_later(scope->machine->host, &start, at);
}

void qd_machine_signal(const struct qd_scope *scope, uint32_t signal)
{
	struct sim *s = scope->machine->sim;
	struct sim_machine *m = scope->machine->host;
	const uint32_t group = scope->group->line;
	(void)signal;
	for (int shared = 0; shared < 2; shared++) {
		if (!is_in_scope(&scope_of(scope)->services[shared]))
			continue;
		spared_check(s, m, group);
		end_service_at(scope, shared, agents_stops_at(s, m, group, scope->resource->line),
			       (struct qd_exit){0});
	}
}

/* SIGKILL ends processes, not what an agent has set up without any. */
static void kill_service(const struct qd_scope *scope, bool shared)
{
	struct sim *s = scope->machine->sim;
	struct sim_machine *m = scope->machine->host;
	const uint32_t group = scope->group->line, part = scope->resource->line;
	struct sim_service *service = &scope_of(scope)->services[shared];
	if (!is_in_scope(service) || service->state == SIM_SERVICE_DYING)
		return;
	spared_check(s, m, group);
	if (!scope_of(scope)->is_stuck && fault_on(s, SIM_FAULT_STOP_HANGS) && sim_chance(s, 16)) {
		fault_count(s, SIM_FAULT_STOP_HANGS, m->index, group);
		scope_of(scope)->is_stuck = true;
	}
	if (!agents_leave_processes(s, group, part))
		return;
	const uint64_t at = host_local(s, m) + sim_between(s, 1, 2000) * 1000;
	const uint64_t wakes_at = data_paths_wakes_at(s, m, group, part);
	service->state = SIM_SERVICE_DYING;
	sim_log_add(s, SIM_LOG_SERVICE, m->index, group, part, SIM_SERVICE_DYING, service->token);
	end_service_at(scope, shared, at > wakes_at ? at : wakes_at, (struct qd_exit){.signal = SIGNAL_KILL});
}

void qd_machine_kill(const struct qd_scope *scope, int32_t pid)
{
	struct sim_machine *m = scope->machine->host;
	(void)pid; /* a call is in its scope from its fork on */
	for (uint32_t i = 0; i < m->supervisor.task_count && scope_of(scope)->call_count > 0; i++)
		if (is_in(&m->supervisor.tasks[i], scope))
			kill_call(scope->machine->sim, m, &m->supervisor.tasks[i]);
	kill_service(scope, false);
	kill_service(scope, true);
	scope_of(scope)->is_frozen = false;
}

bool qd_machine_halt(const struct qd_scope *scope)
{
	(void)scope; /* no simulated time passes before its SIGKILL */
	return true;
}

void qd_machine_kill_call(const struct qd_scope *scope, int32_t pid)
{
	struct sim_task *task = find_task(scope->machine->host, pid);
	if (task != NULL)
		kill_call(scope->machine->sim, scope->machine->host, task);
}

void qd_machine_kill_rest(const struct qd_scope *scope, int32_t pid)
{
	(void)scope; /* no simulated check leaves anything */
	(void)pid;
}

void qd_machine_kill_strays(struct qd_machine *machine)
{
	const struct qd_table *all = supervisor_all_groups(machine->sim);
	for (uint32_t i = 0; i < all->group_count; i++) {
		const struct qd_table_group *group = &qd_table_groups(all)[i];
		const struct qd_instance *instance = qd_supervisor_find(&machine->supervisor, group->id);
		for (uint32_t k = 0; (instance == NULL || instance->group == NULL) && k < group->count; k++)
			qd_machine_kill(&(struct qd_scope){machine, all, group,
							   &qd_table_resources(all)[group->first + k]},
					0);
	}
}

bool qd_machine_freeze(const struct qd_scope *scope, bool frozen)
{
	struct sim *s = scope->machine->sim;
	struct sim_machine *m = scope->machine->host;
	const uint32_t group = scope->group->line;
	if (frozen &&
	    (scope_of(scope)->has_left || (fault_on(s, SIM_FAULT_STOP_FAILS) && sim_chance(s, 8)))) {
		suspension_has_failed(m, group);
		return false;
	}
	const bool wakes = scope_of(scope)->is_frozen && !frozen;
	if (frozen)
		suspension_note_freeze(scope->machine, group, scope->resource->line);
	scope_of(scope)->thawed_t = 0;
	scope_of(scope)->is_frozen = frozen;
	if (wakes)
		once_check_wakes(s, m, group, scope->resource->line);
	return true;
}

void qd_machine_gather(const struct qd_scope *scope)
{
	scope_of(scope)->has_left = false;
	suspension_draw_exposure(scope->machine->sim, scope->machine->host, scope->group->line,
				 scope->resource->line);
}

int32_t qd_machine_take_manual_start(const struct qd_scope *scope)
{
	struct sim_service *service = &scope_of(scope)->services[scope->resource->claims[0] != 0];
	const bool is_found = service->is_outside;
	service->is_outside = false;
	return is_found ? service->pid : 0;
}

bool qd_machine_has_manual_start(const struct qd_scope *scope)
{
	return scope_of(scope)->services[scope->resource->claims[0] != 0].is_outside;
}

int32_t qd_machine_watch(const struct qd_scope *scope)
{
	return watch_of(scope->group->line, scope->resource->line);
}

void qd_machine_remove(const struct qd_scope *scope)
{
	scope_of(scope)->waits_in = 0;
}

/* ------------------------------------------------ what a scope holds */

uint32_t qd_machine_count(const struct qd_scope *scope)
{
	const struct sim_scope *held = scope_of(scope);
	if (!agents_leave_processes(scope->machine->sim, scope->group->line, scope->resource->line))
		return held->call_count;
	return held->call_count + is_in_scope(&held->services[0]) + is_in_scope(&held->services[1]);
}

bool qd_machine_is_empty(const struct qd_scope *scope)
{
	return qd_machine_count(scope) == 0;
}

struct qd_exit qd_machine_main_exit(const struct qd_scope *scope)
{
	for (int shared = 0; shared < 2; shared++)
		if (scope_of(scope)->services[shared].state == SIM_SERVICE_ORPHANED)
			return scope_of(scope)->services[shared].main_exit;
	return (struct qd_exit){0};
}

bool qd_machine_is_freezing(const struct qd_scope *scope)
{
	return scope_of(scope)->is_frozen;
}

bool qd_machine_is_frozen(const struct qd_scope *scope)
{
	const struct qd_machine *runner = scope->machine;
	return scope_of(scope)->is_frozen &&
	       data_paths_wakes_at(runner->sim, runner->host, scope->group->line, scope->resource->line) == 0;
}

bool qd_machine_is_exposed(const struct qd_scope *scope, char why[QD_LINE_MAX])
{
	struct sim_service *service = &scope_of(scope)->services[scope->resource->claims[0] != 0];
	why[0] = '\0';
	service->shown_to = service->is_exposed ? scope->machine->number : 0;
	return service->is_exposed;
}

struct qd_usage qd_machine_usage(const struct qd_scope *scope)
{
	return (struct qd_usage){.tasks = qd_machine_count(scope)};
}
