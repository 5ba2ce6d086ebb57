/* SPDX-License-Identifier: Apache-2.0 */
#include "ocf/ip.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

/* inet_aton() alone would also take "10.9.0", and whatever follows a space. */
static bool parse_dotted(const char *text, struct in_addr *to)
{
	int dots = 0;
	for (const char *c = text; *c != '\0'; c++)
		dots += *c == '.' ? 1 : 0;
	return dots == 3 && text[strspn(text, "0123456789abcdefxABCDEFX.")] == '\0' &&
	       inet_aton(text, to) != 0;
}

static bool parse_length(const char *text, struct qd_ip *ip)
{
	struct in_addr mask;
	unsigned long bits = 0;
	if (parse_dotted(text, &mask)) {
		uint32_t rest = ntohl(mask.s_addr);
		for (; (rest & 0x80000000U) != 0; rest <<= 1)
			bits++;
		if (rest != 0)
			return false;
	} else {
		char *end = NULL;
		bits = strtoul(text, &end, 0);
		if (text[0] < '0' || text[0] > '9' || *end != '\0')
			return false;
	}
	ip->prefix_bits = (uint8_t)bits;
	return bits <= 8 * qd_ip_size(ip);
}

bool qd_ip_parse(const char *text, struct qd_ip *ip)
{
	const size_t len = strcspn(text, "/");
	struct in_addr four;
	*ip = (struct qd_ip){.family = memchr(text, ':', len) != NULL ? AF_INET6 : AF_INET};
	if (len >= sizeof(ip->text))
		return false;
	memcpy(ip->text, text, len);
	if (ip->family == AF_INET6 ? inet_pton(AF_INET6, ip->text, ip->bytes) != 1
				   : !parse_dotted(ip->text, &four))
		return false;
	if (ip->family == AF_INET)
		memcpy(ip->bytes, &four, sizeof(four));
	ip->prefix_bits = (uint8_t)(8 * qd_ip_size(ip));
	return text[len] == '\0' || parse_length(text + len + 1, ip);
}

bool qd_ip_is_link_local(const struct qd_ip *ip)
{
	static const uint8_t FOUR[] = {169, 254, 0}, SIX[] = {0xfe, 0x80};
	return ip->family == AF_INET ? qd_ip_is_within(ip, FOUR, 16) : qd_ip_is_within(ip, SIX, 10);
}

bool qd_ip_is_within(const struct qd_ip *ip, const uint8_t *subnet, uint32_t prefix_bits)
{
	const uint32_t whole = prefix_bits / 8;
	const uint32_t rest = prefix_bits % 8;
	return prefix_bits <= 8 * qd_ip_size(ip) && memcmp(ip->bytes, subnet, whole) == 0 &&
	       (rest == 0 || (ip->bytes[whole] ^ subnet[whole]) >> (8 - rest) == 0);
}
