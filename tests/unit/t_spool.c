/* SPDX-License-Identifier: Apache-2.0 */
/* Lines that are kept in a folder, the newest of each source. */
#include "unit.h"

#include "os/spool.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

static char folder[64];
static char last[256];
static uint32_t count;
static int64_t first_ms, last_ms;

static void take(void *context, int64_t unix_ms, const char *line, size_t len_bytes)
{
	(void)context;
	first_ms = count++ == 0 ? unix_ms : first_ms;
	last_ms = unix_ms;
	(void)snprintf(last, sizeof(last), "%.*s", (int)len_bytes, line);
}

static void look(const char *name)
{
	count = 0;
	last[0] = '\0';
	qd_spool_read(folder, name, take, NULL);
}

static void put(const char *name, int64_t unix_ms, const char *lines)
{
	qd_spool_put(folder, name, unix_ms, lines, strlen(lines));
}

static void begin(void)
{
	(void)snprintf(folder, sizeof(folder), "/dev/shm/t_spool.XXXXXX");
	UNIT_OK(mkdtemp(folder) != NULL);
	UNIT_OK(qd_spool_make(folder)); /* it may be there */
}

static void end(void)
{
	static const char *const names[] = {"web:a", "web:a~", "web:b", "web:b~"};
	char path[128];
	for (size_t i = 0; i < UNIT_COUNT(names); i++) {
		(void)snprintf(path, sizeof(path), "%s/%s", folder, names[i]);
		(void)unlink(path); /* it may not be there */
	}
	UNIT_EQUAL(rmdir(folder), 0);
}

static void keeps_lines_with_their_time(void)
{
	begin();
	put("web:a", 1000, "one\ntwo\n");
	put("web:a", 2000, "three\n");
	put("web:b", 3000, "other\n");
	look("web:a");
	UNIT_EQUAL(count, 3);
	UNIT_TEXT(last, "three");
	UNIT_EQUAL(first_ms, 1000);
	UNIT_EQUAL(last_ms, 2000);
	look("web:c");
	UNIT_EQUAL(count, 0);
	end();
}

static void keeps_the_newest(void)
{
	char path[128];
	char line[64];
	struct stat a, b;
	begin();
	for (int64_t i = 1; i <= 5000; i++) {
		(void)snprintf(line, sizeof(line), "line %" PRId64 " of many that are printed\n", i);
		put("web:a", i, line);
	}
	look("web:a");
	UNIT_TEXT(last, "line 5000 of many that are printed");
	UNIT_OK(count >= 200 && first_ms == 5001 - (int64_t)count); /* none is missing in between */
	(void)snprintf(path, sizeof(path), "%s/web:a~", folder);
	UNIT_EQUAL(stat(path, &a), 0);
	path[strlen(path) - 1] = '\0';
	UNIT_EQUAL(stat(path, &b), 0);
	UNIT_OK(a.st_size + b.st_size <= QD_SPOOL_BYTES);
	UNIT_EQUAL(a.st_mode & 0777, 0600);
	end();
}

static void needs_a_folder(void)
{
	UNIT_OK(!qd_spool_make("/dev/shm/there/is/none") && errno == ENOENT);
	UNIT_OK(!qd_spool_make("/proc") && errno == ENOTSUP); /* no memory that could be written to */
	(void)snprintf(folder, sizeof(folder), "/dev/shm/there/is/none");
	put("web:a", 1, "lost\n");
	look("web:a");
	UNIT_EQUAL(count, 0);
}

static const struct unit_test TESTS[] = {
	{"lines are kept with their time, each source's own", keeps_lines_with_their_time},
	{"of many the newest are kept, without a hole", keeps_the_newest},
	{"without a folder of memory nothing is", needs_a_folder},
};

int main(void)
{
	return unit_run("t_spool", TESTS, UNIT_COUNT(TESTS));
}
