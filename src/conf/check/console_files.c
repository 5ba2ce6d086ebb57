/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/check/console_files.h"

#include "os/secret_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	FILE_BYTES_MAX = 65536, /* a chain of certificates has a tenth of it */
	PASSWORD_BYTES_MIN = 16,
};

static void wipe(char *text)
{
	if (text != NULL)
		explicit_bzero(text, FILE_BYTES_MAX + 1);
	free(text);
}

/* NULL: why. */
static char *read_text(const char *key, const char *file, bool secret, char why[QD_CONSOLE_WHY_MAX])
{
	const size_t at = (size_t)snprintf(why, QD_CONSOLE_WHY_MAX, "%s: ", key);
	const size_t room = QD_CONSOLE_WHY_MAX - at;
	const int fd = secret ? qd_secret_file_open(file, why + at, room)
			      : open(file, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	if (fd < 0 && !secret)
		(void)snprintf(why + at, room, "%s: %s", file, strerrordesc_np(errno));
	if (fd < 0)
		return NULL;
	char *text = calloc(1, FILE_BYTES_MAX + 1);
	const ssize_t len = text != NULL ? read(fd, text, FILE_BYTES_MAX) : -1;
	const int problem = errno;
	(void)close(fd); /* read-only: nothing can be lost */
	if (len >= 0 && len < FILE_BYTES_MAX && strlen(text) == (size_t)len)
		return text;
	(void)snprintf(why + at, room, "%s: %s", file,
		       len < 0 ? strerrordesc_np(problem) : "expected a text of less than 64 KiB");
	wipe(text);
	return NULL;
}

static bool has_pem(const char *key, const char *file, const char *text, const char *label,
		    char why[QD_CONSOLE_WHY_MAX])
{
	(void)snprintf(why, QD_CONSOLE_WHY_MAX, "%s: %s: expected PEM, with a line that ends in \"%s\"", key,
		       file, label);
	return strstr(text, label) != NULL;
}

/* Without the end of its line. NULL: why. */
static char *read_password(const char *key, const char *file, char why[QD_CONSOLE_WHY_MAX])
{
	char *text = read_text(key, file, true, why);
	if (text == NULL)
		return NULL;
	const size_t len = strcspn(text, "\r\n");
	const bool one_line = text[len + strspn(text + len, "\r\n")] == '\0';
	text[len] = '\0';
	if (one_line && len >= PASSWORD_BYTES_MIN && len <= QD_CONSOLE_PASSWORD_MAX)
		return text;
	(void)snprintf(why, QD_CONSOLE_WHY_MAX,
		       "%s: %s: expected one line of %d to %d bytes, such as openssl rand -base64 18 prints",
		       key, file, PASSWORD_BYTES_MIN, QD_CONSOLE_PASSWORD_MAX);
	wipe(text);
	return NULL;
}

static bool read_all(const struct qd_console_names *names, struct qd_console_files *out,
		     char why[QD_CONSOLE_WHY_MAX])
{
	out->certificate = read_text("console.certificate_file", names->certificate, false, why);
	if (out->certificate == NULL || !has_pem("console.certificate_file", names->certificate,
						 out->certificate, "CERTIFICATE-----", why))
		return false;
	out->key = read_text("console.key_file", names->key, true, why);
	if (out->key == NULL || !has_pem("console.key_file", names->key, out->key, "PRIVATE KEY-----", why))
		return false;
	out->password = read_password("console.password_file", names->password, why);
	return out->password != NULL;
}

bool qd_console_files_read(const struct qd_console_names *names, struct qd_console_files *out,
			   char why[QD_CONSOLE_WHY_MAX])
{
	*out = (struct qd_console_files){0};
	if (read_all(names, out, why))
		return true;
	qd_console_files_free(out);
	return false;
}

bool qd_console_files_second(const struct qd_console_names *names, char out[QD_CONSOLE_PASSWORD_MAX + 1],
			     char why[QD_CONSOLE_WHY_MAX])
{
	static const char key[] = "console.configure_password_file";
	char *first = read_password("console.password_file", names->password, why);
	char *second = first != NULL ? read_password(key, names->configure_password, why) : NULL;
	const bool good = second != NULL && strcmp(first, second) != 0;
	if (good)
		memcpy(out, second, strlen(second) + 1);
	else if (second != NULL)
		(void)snprintf(why, QD_CONSOLE_WHY_MAX,
			       "%s: %s: expected another password than that of console.password_file", key,
			       names->configure_password);
	wipe(first);
	wipe(second);
	return good;
}

void qd_console_files_free(struct qd_console_files *files)
{
	wipe(files->certificate);
	wipe(files->key);
	wipe(files->password);
	*files = (struct qd_console_files){0};
}
