/* SPDX-License-Identifier: Apache-2.0 */
#include "store/node_files.h"

#include "os/logger.h"
#include "os/posix/atomic_file.h"
#include "os/posix/thread.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

enum { STACK_BYTES = 256 * 1024 };

/* 0 or an errno. A file that cannot be opened is reported by whoever reads it. */
static int flush(const char *path)
{
	const int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0)
		return 0;
	const int problem = fsync(fd) == 0 && qd_atomic_sync_parent(path) == QD_ATOMIC_DONE ? 0 : errno;
	(void)close(fd); /* fsync has said it */
	/* Those two: a pipe, or a file system that takes no writes. */
	return problem == EINVAL || problem == EROFS ? 0 : problem;
}

/* `context`: paths up to a NULL, to be freed. */
static void *flush_all(void *context)
{
	struct qd_logger logger = {.program = "quorumd",
				   .style = QD_LOGGER_PLAIN,
				   .line_bytes = PIPE_BUF,
				   .text_bytes = PIPE_BUF};
	for (char **path = context; *path != NULL; path++) {
		char text[PIPE_BUF];
		const int problem = flush(*path);
		if (problem == 0)
			continue;
		(void)snprintf(text, sizeof text, QD_NODE_FILES_NOT_FLUSHED, *path, strerrordesc_np(problem));
		qd_logger_write(&logger, LOG_WARNING, text);
	}
	free(context);
	return NULL;
}

/* One block: the pointers, a NULL, and the texts. */
static char **copy_paths(const char *const *paths, size_t count)
{
	size_t bytes = (count + 1) * sizeof(char *);
	for (size_t i = 0; i < count; i++)
		bytes += strlen(paths[i]) + 1;
	char **copy = calloc(1, bytes);
	char *text = copy != NULL ? (char *)(copy + count + 1) : NULL;
	for (size_t i = 0; i < count && copy != NULL; i++) {
		copy[i] = text;
		text = stpcpy(text, paths[i]) + 1;
	}
	return copy;
}

int qd_node_files_flush(const char *file, const struct qd_conf *conf)
{
	const char *const paths[] = {
		file,
		conf->key_file,
		conf->chap.secret_file,
		conf->chap.mutual_secret_file,
		conf->group_script,
		conf->alerts.script,
		conf->console.certificate_file,
		conf->console.key_file,
		conf->console.password_file,
		conf->console.configure_password_file,
	};
	char **copy = copy_paths(paths, sizeof paths / sizeof paths[0]);
	const int problem =
		copy != NULL ? qd_thread_start(NULL, "qd-flush", STACK_BYTES, flush_all, copy) : ENOMEM;
	if (problem != 0)
		free(copy);
	return problem;
}
