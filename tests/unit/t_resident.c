/* SPDX-License-Identifier: Apache-2.0 */
/* What a program that keeps a lease reads from the system disk at its start. */
#include "unit.h"

#include "os/resident.h"

#include <sys/mman.h>
#include <time.h>

static void reads_the_time_zone(void)
{
	UNIT_EQUAL(setenv("TZ", "EAST-3", 1), 0);
	(void)qd_resident_load();
	(void)munlockall();
	UNIT_EQUAL(timezone, -3 * 3600);
}

static void locks_all_code(void)
{
	char line[512], name[256] = "", rights[5] = "";
	long size_kib = 0, count = 0;
	if (!qd_resident_load()) {
		unit_skip("memory cannot be locked");
		return;
	}
	FILE *maps = fopen("/proc/self/smaps", "re");
	while (UNIT_OK(maps != NULL) && fgets(line, sizeof line, maps) != NULL) {
		const char *value = strchr(line, ' ');
		if (value[-1] != ':') {
			name[0] = '\0';
			(void)sscanf(value, "%4s %*s %*s %*s %255s", rights, name);
		} else if (strncmp(line, "Size:", 5) == 0) {
			size_kib = strtol(value, NULL, 10);
		} else if (strncmp(line, "Rss:", 4) == 0 && name[0] == '/' && strcmp(rights, "r-xp") == 0 &&
			   strstr(name, "/memcheck-") == NULL) { /* valgrind hides itself from the program */
			unit_case("%s", name);
			UNIT_EQUAL(strtol(value, NULL, 10), size_kib);
			count++;
		}
	}
	UNIT_OK(count >= 2 && fclose(maps) == 0 && munlockall() == 0);
}

static const struct unit_test TESTS[] = {
	{"the time zone is read at once", reads_the_time_zone},
	{"all code of the program and its libraries is in memory", locks_all_code},
};

int main(void)
{
	return unit_run("t_resident", TESTS, UNIT_COUNT(TESTS));
}
