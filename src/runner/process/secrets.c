/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/secrets.h"

#include "conf/conf.h"
#include "group/table.h"
#include "os/aside.h"
#include "os/datagram.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define HIDDEN "***"
#define OCF_PREFIX "OCF_RESKEY_"

enum {
	VERSION = 1,	   /* of struct secrets, which runners of different releases exchange */
	SECRETS_MAX = 256, /* then the oldest is forgotten; 1.1 MiB, locked, and only where there are any */
	LEAST_BYTES = 4,   /* a shorter one is in every text, and could be read from the gaps */
};

_Static_assert(sizeof HIDDEN <= LEAST_BYTES, "no line grows");

/* Both texts always end: their last bytes are never written. */
struct secret {
	atomic_bool is_whole;
	char file[QD_CONF_FILE_MAX];
	char value[QD_SECRET_VALUE_MAX];
};

/* Several processes add to it at the same time. An old value stays: what was started with it may still print it. */
struct secrets {
	uint32_t version;
	atomic_uint added_count;
	struct secret list[SECRETS_MAX];
};

static struct secrets *known;
static int known_fd = -1;

bool qd_secrets_open(void)
{
	if (known != NULL)
		return true;
	int fd = memfd_create("secrets", MFD_CLOEXEC);
	void *at = fd >= 0 && ftruncate(fd, sizeof *known) == 0
			   ? mmap(NULL, sizeof *known, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0)
			   : MAP_FAILED;
	if (at == MAP_FAILED) {
		qd_close(&fd);
		return false;
	}
	(void)madvise(at, sizeof *known, MADV_DONTDUMP); /* as good as the kernel can */
	known = at;
	known->version = VERSION;
	known_fd = fd;
	return true;
}

int qd_secrets_fd(void)
{
	return known_fd;
}

static unsigned int known_count(void)
{
	const unsigned int added = known != NULL ? atomic_load(&known->added_count) : 0;
	return added < SECRETS_MAX ? added : SECRETS_MAX;
}

/* The newest value of that file; NULL: none. */
static const char *find(const char *file)
{
	const unsigned int count = known_count();
	const unsigned int added = atomic_load(&known->added_count);
	for (unsigned int age = 1; age <= count; age++) {
		struct secret *s = &known->list[(added - age) % SECRETS_MAX];
		if (atomic_load(&s->is_whole) && strcmp(s->file, file) == 0)
			return s->value;
	}
	return NULL;
}

static void add(const char *file, const char *value)
{
	const char *before = find(file);
	if (before != NULL && strcmp(before, value) == 0)
		return;
	struct secret *s = &known->list[atomic_fetch_add(&known->added_count, 1) % SECRETS_MAX];
	atomic_store(&s->is_whole, false);
	(void)snprintf(s->file, sizeof s->file, "%s", file);
	(void)snprintf(s->value, sizeof s->value, "%s", value);
	atomic_store(&s->is_whole, true);
}

void qd_secrets_inherit(int fd)
{
	struct stat st;
	if (fstat(fd, &st) != 0 || st.st_size != (off_t)sizeof *known || !qd_secrets_open())
		return;
	struct secrets *earlier = mmap(NULL, sizeof *known, PROT_READ, MAP_SHARED, fd, 0);
	if (earlier == MAP_FAILED)
		return;
	const unsigned int added = earlier->version == VERSION ? atomic_load(&earlier->added_count) : 0;
	for (unsigned int age = added < SECRETS_MAX ? added : SECRETS_MAX; age > 0; age--) {
		struct secret *s = &earlier->list[(added - age) % SECRETS_MAX];
		if (atomic_load(&s->is_whole))
			add(s->file, s->value);
	}
	(void)munmap(earlier, sizeof *known); /* it is one mapping, whole */
}

/* ------------------------------------------------ agents */

static bool names_files(const char *const *variables)
{
	while (*variables != NULL && qd_table_setting_file(*variables) == NULL)
		variables++;
	return *variables != NULL;
}

static const char *resolve(const char *variable, bool fresh, char why[QD_SECRETS_WHY_MAX])
{
	char value[QD_SECRET_VALUE_MAX];
	char problem[QD_SECRETS_WHY_MAX - QD_CONF_NAME_MAX - 16];
	char *resolved = NULL;
	const char *file = qd_table_setting_file(variable);
	if (file == NULL)
		return variable;
	const size_t prefix = strncmp(variable, OCF_PREFIX, strlen(OCF_PREFIX)) == 0 ? strlen(OCF_PREFIX) : 0;
	const size_t name = strcspn(variable, "=");
	const bool good = qd_secret_file_read(file, value, sizeof value, problem, sizeof problem) == 0;
	const char *used = good ? value : fresh ? NULL : find(file);
	if (good)
		add(file, value);
	if (used != NULL && asprintf(&resolved, "%.*s=%s", (int)name, variable, used) >= 0)
		return resolved;
	(void)snprintf(why, QD_SECRETS_WHY_MAX, "%.*s: %s", (int)(name - prefix), variable + prefix,
		       used != NULL ? "no memory" : problem);
	return NULL;
}

const char *const *qd_secrets_resolve(const char *const *variables, bool fresh, char why[QD_SECRETS_WHY_MAX])
{
	size_t count = 0;
	if (!names_files(variables))
		return variables;
	while (variables[count] != NULL)
		count++;
	const char **all = (const char **)calloc(count + 1, sizeof *all);
	(void)snprintf(why, QD_SECRETS_WHY_MAX, "no memory for its parameters");
	for (size_t i = 0; all != NULL && i < count; i++) {
		all[i] = resolve(variables[i], fresh, why);
		if (all[i] == NULL) {
			free((void *)all);
			return NULL;
		}
	}
	return all;
}

static void recall(const void *file, void *is_read)
{
	const struct open_how how = {.flags = O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY,
				     .resolve = RESOLVE_NO_XDEV};
	char value[QD_SECRET_VALUE_MAX];
	char ignored[QD_SECRETS_WHY_MAX]; /* its next call says it */
	*(bool *)is_read = syscall(SYS_openat2, AT_FDCWD, file, &how, sizeof how) >= 0 &&
			   qd_secret_file_read(file, value, sizeof value, ignored, sizeof ignored) == 0;
	if (*(bool *)is_read)
		add(file, value);
}

void qd_secrets_recall(const char *settings)
{
	for (; *settings != '\0'; settings += strlen(settings) + 1) {
		const char *file = qd_table_setting_file(settings);
		bool is_read = false;
		if (file != NULL && qd_secrets_open())
			(void)qd_aside_ask(recall, file, &is_read, sizeof is_read);
	}
}

/* ------------------------------------------------ what they print */

static void replace(char *at, size_t len_bytes)
{
	memmove(at + strlen(HIDDEN), at + len_bytes, strlen(at + len_bytes) + 1);
	memset(at, HIDDEN[0], strlen(HIDDEN));
}

/* The longest beginning, then the longest end, of the line that is a part of `piece`. */
static void hide_ends(char *line, const char *piece, size_t piece_bytes)
{
	size_t len = strlen(line);
	size_t n = 0;
	while (n < len && memmem(piece, piece_bytes, line, n + 1) != NULL)
		n++;
	if (n >= LEAST_BYTES)
		replace(line, n);
	len = strlen(line);
	n = 0;
	while (n < len && memmem(piece, piece_bytes, line + len - n - 1, n + 1) != NULL)
		n++;
	if (n >= LEAST_BYTES)
		replace(line + len - n, n);
}

static void hide_piece(char *line, bool cut, const char *piece, size_t piece_bytes)
{
	for (char *at = memmem(line, strlen(line), piece, piece_bytes); at != NULL;
	     at = memmem(at, strlen(at), piece, piece_bytes))
		replace(at, piece_bytes);
	if (cut)
		hide_ends(line, piece, piece_bytes);
}

void qd_secrets_mask(char *line, bool cut)
{
	for (unsigned int i = known_count(); i > 0; i--) {
		const char *piece = known->list[i - 1].value;
		while (*piece != '\0') {
			const size_t len = strcspn(piece, "\r\n");
			if (len >= LEAST_BYTES)
				hide_piece(line, cut, piece, len);
			piece += len + strspn(piece + len, "\r\n");
		}
	}
}
