/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/setup/invitation.h"

#include "conf/value.h"

#include <sodium.h>

#include <stdio.h>
#include <string.h>

#define COMMAND "quorumctl cluster join "
#define BLANKS " \t\r\n"

enum { TOKEN_DIGITS = 2 * QD_INVITATION_TOKEN_BYTES };

void qd_invitation_print(const struct qd_invitation *in, char to[QD_INVITATION_LINE_BYTES])
{
	char address[QD_ADDRESS_TEXT_MAX];
	char token[TOKEN_DIGITS + 1];
	qd_address_format(&in->address, address, sizeof(address));
	(void)sodium_bin2hex(token, sizeof(token), in->token, sizeof(in->token));
	(void)snprintf(to, QD_INVITATION_LINE_BYTES, COMMAND "%s %u %s", address, (unsigned)in->port, token);
	explicit_bzero(token, sizeof(token));
}

static const char *parse_words(char *line, struct qd_invitation *out)
{
	char *rest = NULL;
	uint64_t number = 0;
	const char *address = strtok_r(line, BLANKS, &rest);
	const char *port = address != NULL ? strtok_r(NULL, BLANKS, &rest) : NULL;
	const char *token = port != NULL ? strtok_r(NULL, BLANKS, &rest) : NULL;
	if (token == NULL || strtok_r(NULL, BLANKS, &rest) != NULL)
		return "expected an address, a port and a token";
	if (!qd_address_parse(address, &out->address))
		return "expected an IPv4 or IPv6 address first";
	if (!qd_value_decimal(port, UINT16_MAX, &number) || number == 0)
		return "expected a port from 1 to 65535 after the address";
	out->port = (uint16_t)number;
	if (strlen(token) != TOKEN_DIGITS ||
	    sodium_hex2bin(out->token, sizeof(out->token), token, TOKEN_DIGITS, NULL, NULL, NULL) != 0)
		return "expected a token of 48 hexadecimal digits";
	return NULL;
}

const char *qd_invitation_parse(const char *line, struct qd_invitation *out)
{
	char copy[QD_INVITATION_LINE_BYTES];
	*out = (struct qd_invitation){0};
	line += strspn(line, BLANKS);
	if (strncmp(line, COMMAND, strlen(COMMAND)) == 0)
		line += strlen(COMMAND);
	if (strlen(line) >= sizeof(copy))
		return "that is too long for an invitation";
	memcpy(copy, line, strlen(line) + 1);
	const char *why = parse_words(copy, out);
	explicit_bzero(copy, sizeof(copy));
	if (why != NULL)
		explicit_bzero(out, sizeof(*out));
	return why;
}
