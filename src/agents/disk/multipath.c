/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/disk/multipath.h"

#include "os/posix/spawn.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { LINE_BYTES = QD_DISK_WWID_MAX + 64, ANSWER_BYTES = 1 << 16 };

static bool run(const char *option, int out_fd)
{
	const char *const argv[] = {"multipathd", option, NULL};
	const struct qd_spawn how = {.argv = argv, .fds = {QD_SPAWN_KEEP, out_fd}, .fds_count = 2};
	pid_t pid = 0;
	int status = 1;
	return qd_spawn(&how, &pid) == 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

__attribute__((format(printf, 3, 4))) static bool ask(char answer[ANSWER_BYTES], char why[QD_DISK_WHY_MAX],
						      const char *format, ...)
{
	char option[LINE_BYTES] = "-k";
	va_list args;
	va_start(args, format);
	(void)vsnprintf(option + 2, sizeof(option) - 2, format, args); /* one that is cut is refused */
	va_end(args);
	const int fd = memfd_create("multipathd", MFD_CLOEXEC);
	const bool good = fd >= 0 && run(option, fd);
	const ssize_t len = fd >= 0 ? pread(fd, answer, ANSWER_BYTES - 1, 0) : 0;
	if (fd >= 0)
		(void)close(fd); /* it was read */
	size_t end = len > 0 ? (size_t)len : 0;
	while (end > 0 && (answer[end - 1] == '\n' || answer[end - 1] == ' '))
		end--;
	answer[end] = '\0';
	(void)snprintf(why, QD_DISK_WHY_MAX, "multipathd %s: %.80s", option + 2,
		       len > 0 ? answer : "no answer: does it run?");
	return good && len > 0;
}

bool qd_multipath_fits(const struct qd_disk_found *found, char why[QD_DISK_WHY_MAX])
{
	char answer[ANSWER_BYTES];
	if (!ask(answer, why, "show map %s raw format %%Q", found->map))
		return false;
	const char *missing =
		strcmp(answer, "off") != 0 ? "no_path_retry fail\" to the section overrides" : NULL;
	if (!ask(answer, why, "show config local"))
		return false;
	if (strstr(answer, "reservation_key \"file\"") == NULL &&
	    strstr(answer, "reservation_key file") == NULL)
		missing = "reservation_key file\" to the section defaults";
	if (missing != NULL)
		(void)snprintf(
			why, QD_DISK_WHY_MAX,
			"add \"%s of /etc/multipath.conf, then \"multipathd reconfigure\": %s needs it",
			missing, found->given);
	return missing == NULL;
}

bool qd_multipath_set_key(const struct qd_disk_found *found, struct qd_key key, char why[QD_DISK_WHY_MAX])
{
	char answer[ANSWER_BYTES];
	if (!ask(answer, why, "setprkey map %s key 0x%" PRIx64 ":aptpl", found->map, key.value) ||
	    !ask(answer, why, "setprstatus map %s", found->map) ||
	    !ask(answer, why, "getprkey map %s", found->map))
		return false;
	(void)snprintf(
		why, QD_DISK_WHY_MAX,
		"%s: multipathd keeps another key: give it \"reservation_key file\" in /etc/multipath.conf",
		found->given);
	return strtoull(answer, NULL, 16) == key.value;
}

bool qd_multipath_renew(const struct qd_disk_found *found, char why[QD_DISK_WHY_MAX])
{
	char wwid[ANSWER_BYTES], name[ANSWER_BYTES], answer[ANSWER_BYTES];
	return ask(wwid, why, "show map %s raw format %%w", found->map) &&
	       ask(name, why, "show map %s raw format %%n", found->map) &&
	       ask(answer, why, "del map %s", name) && ask(answer, why, "add map %s", wwid);
}
