/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/machine/definition.h"

#include "base/assert.h"
#include "os/datagram.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SEALS = F_SEAL_WRITE | F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_SEAL };

struct mapped {
	struct qd_definition definition;
	void *memory;
};

struct qd_definition *qd_definition_take(int fd, char *why, size_t why_cap)
{
	static uint64_t taken_count;
	struct stat st = {0};
	const int seals = fcntl(fd, F_GET_SEALS);
	if (seals < 0 || (seals & SEALS) != SEALS || fstat(fd, &st) != 0 || st.st_size <= 0) {
		(void)snprintf(why, why_cap, "it is not sealed memory");
		return NULL;
	}
	const size_t len = (size_t)st.st_size;
	struct mapped *d = calloc(1, sizeof *d);
	void *memory = d == NULL ? MAP_FAILED : mmap(NULL, len, PROT_READ, MAP_PRIVATE, fd, 0);
	if (memory == MAP_FAILED) {
		(void)snprintf(why, why_cap, "%s", strerrordesc_np(errno));
		free(d);
		return NULL;
	}
	*d = (struct mapped){{.table = memory, .serial = ++taken_count, .user_count = 1}, memory};
	if (qd_table_check(d->definition.table, len))
		return &d->definition;
	(void)snprintf(why, why_cap, "it is no table of this version");
	(void)munmap(memory, len); /* it is one mapping, whole */
	free(d);
	return NULL;
}

bool qd_definition_write(const struct qd_definition *d, const char *file)
{
	const int fd = open(file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return false;
	errno = ENOSPC; /* of a short write */
	const bool whole = write(fd, d->table, d->table->bytes) == (ssize_t)d->table->bytes;
	return close(fd) == 0 && whole;
}

struct qd_definition *qd_definition_read(const char *file, char *why, size_t why_cap)
{
	struct qd_definition *d = NULL;
	int from = open(file, O_RDONLY | O_CLOEXEC);
	int copy = from >= 0 ? memfd_create("table", MFD_CLOEXEC | MFD_ALLOW_SEALING) : -1;
	if (copy >= 0 && sendfile(copy, from, NULL, INT32_MAX) >= 0 && fcntl(copy, F_ADD_SEALS, SEALS) == 0)
		d = qd_definition_take(copy, why, why_cap);
	else
		(void)snprintf(why, why_cap, "%s", strerrordesc_np(errno));
	qd_close(&from);
	qd_close(&copy);
	return d;
}

void qd_machine_free_definition(struct qd_definition *definition)
{
	struct mapped *d = (struct mapped *)definition;
	(void)munmap(d->memory, definition->table->bytes); /* it is one mapping, whole */
	free(d);
}
