/* SPDX-License-Identifier: Apache-2.0 */
#include "drv/console_files.h"

#include "drv/secret_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	FILE_BYTES_MAX = 65536, /* a chain of certificates has a tenth of it */
	PASSWORD_BYTES_MIN = 16,
	PASSWORD_BYTES_MAX = 128, /* as JSON it fits the body of a request */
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

static bool cut_password(const char *file, char *text, char why[QD_CONSOLE_WHY_MAX])
{
	const size_t len = strcspn(text, "\r\n");
	const bool one_line = text[len + strspn(text + len, "\r\n")] == '\0';
	text[len] = '\0';
	(void)snprintf(why, QD_CONSOLE_WHY_MAX,
		       "console.password_file: %s: expected one line of %d to %d bytes, such as openssl rand "
		       "-base64 18 prints",
		       file, PASSWORD_BYTES_MIN, PASSWORD_BYTES_MAX);
	return one_line && len >= PASSWORD_BYTES_MIN && len <= PASSWORD_BYTES_MAX;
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
	out->password = read_text("console.password_file", names->password, true, why);
	return out->password != NULL && cut_password(names->password, out->password, why);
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

void qd_console_files_free(struct qd_console_files *files)
{
	wipe(files->certificate);
	wipe(files->key);
	wipe(files->password);
	*files = (struct qd_console_files){0};
}
