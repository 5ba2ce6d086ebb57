/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/work_running.h"

#include "runner/log.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { NOTE_BYTES = QD_RUNNER_FILE_MAX + QD_ROOM_NAME_MAX };

/* False: there is no folder for it. */
static bool name_note(const struct qd_work *k, uint32_t resource, char path[NOTE_BYTES])
{
	char room[QD_ROOM_NAME_MAX];
	qd_work_room(k, resource, room);
	(void)snprintf(path, NOTE_BYTES, "%s/%s", k->place->running, room);
	return k->place->running[0] != '\0';
}

void qd_work_init_task(struct qd_work *k, uint32_t resource)
{
	char path[NOTE_BYTES];
	struct qd_task *t = &k->tasks[resource];
	qd_task_init(t);
	t->inherited = name_note(k, resource, path) && (access(path, F_OK) == 0 || errno != ENOENT);
	t->noted = t->inherited;
}

static bool make_note(const char *folder, const char *path)
{
	return (mkdir(folder, 0700) == 0 || errno == EEXIST) &&
	       (mknod(path, S_IFREG | 0600, 0) == 0 || errno == EEXIST);
}

/* A full run_dir keeps no service down. */
void qd_work_note_running(struct qd_work *k, uint32_t resource)
{
	char path[NOTE_BYTES];
	struct qd_task *t = &k->tasks[resource];
	if (t->noted == qd_task_may_run(t) || !name_note(k, resource, path))
		return;
	t->noted = !t->noted;
	if (t->noted ? !make_note(k->place->running, path) : unlink(path) != 0 && errno != ENOENT)
		qd_log_line(QD_LEVEL_WARNING, "%s: whether it runs cannot be noted: %s: %s", qd_work_name(k),
			    path, strerrordesc_np(errno));
}
