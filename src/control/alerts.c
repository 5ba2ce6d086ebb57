/* SPDX-License-Identifier: Apache-2.0 */
#include "control/alerts.h"

#include "control/fields.h"
#include "drv/owned_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { FILE_BYTES = QD_CONF_FILE_MAX + 64 }; /* of its name, and of what is in it */

static void name_file(const char *control_socket, char to[FILE_BYTES])
{
	(void)snprintf(to, FILE_BYTES, "%s.alerts", control_socket); /* paths of sockets are shorter */
}

static void fields(struct qd_fields *f, struct qd_conf_alerts *a)
{
	qd_field_text(f, a->script, sizeof(a->script));
	qd_field_span(f, &a->timeout);
	qd_field_span(f, &a->delay);
}

bool qd_control_alerts_write(const struct qd_conf *conf)
{
	char file[FILE_BYTES];
	uint8_t bytes[FILE_BYTES];
	struct qd_conf_alerts alerts = conf->alerts;
	name_file(conf->control_socket, file);
	if (unlink(file) != 0 && errno != ENOENT)
		return false;
	if (alerts.script[0] == '\0')
		return true;
	struct qd_fields f = qd_fields_writing(bytes, sizeof(bytes));
	fields(&f, &alerts);
	const int fd = open(file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return false;
	const size_t len = qd_fields_written(&f);
	const bool written = write(fd, bytes, len) == (ssize_t)len;
	return close(fd) == 0 && written;
}

bool qd_control_alerts_read(const char *control_socket, struct qd_conf_alerts *out, char *why,
			    size_t why_bytes)
{
	char file[FILE_BYTES];
	uint8_t bytes[FILE_BYTES];
	*out = (struct qd_conf_alerts){0};
	name_file(control_socket, file);
	if (access(file, F_OK) != 0)
		return true;
	if (!qd_owned_file_check(file, why, why_bytes))
		return false;
	const int fd = open(file, O_RDONLY | O_CLOEXEC);
	const ssize_t len = fd >= 0 ? read(fd, bytes, sizeof(bytes)) : -1;
	(void)snprintf(why, why_bytes, "%s: %s", file,
		       len < 0 ? strerrordesc_np(errno) : "of another version");
	if (fd >= 0)
		(void)close(fd); /* nothing was written */
	struct qd_fields f = qd_fields_reading(bytes, len > 0 ? (size_t)len : 0);
	fields(&f, out);
	return qd_fields_read_all(&f);
}
