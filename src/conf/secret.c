/* SPDX-License-Identifier: Apache-2.0 */
#include "os/secret_file.h"
#include "conf/conf.h"

int qd_conf_secret_read(const char *file, char secret[QD_CONF_SECRET_MAX], char why[QD_CONF_MESSAGE_BYTES])
{
	return qd_secret_file_read(file, secret, QD_CONF_SECRET_MAX, why, QD_CONF_MESSAGE_BYTES);
}
