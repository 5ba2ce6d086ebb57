/* SPDX-License-Identifier: Apache-2.0 */
/* Input: the parameter `ip` of ocf:quorumd:address. What was accepted is printed and read again as the same. */
#include "fuzz.h"

#include "ocf/ip.h"

#include <arpa/inet.h>
#include <stdio.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct qd_ip ip, again;
	char text[128] = {0};
	char alone[INET6_ADDRSTRLEN];
	if (size > 0)
		memcpy(text, data, size < sizeof text ? size : sizeof text - 1);
	if (!qd_ip_parse(text, &ip))
		return 0;
	qd_assert(inet_ntop(ip.family, ip.bytes, alone, sizeof alone) != NULL);
	(void)snprintf(text, sizeof text, "%s/%d", alone, ip.prefix_bits);
	qd_assert(qd_ip_parse(text, &again) && again.family == ip.family &&
		  again.prefix_bits == ip.prefix_bits);
	qd_assert(memcmp(again.bytes, ip.bytes, sizeof ip.bytes) == 0);
	qd_assert(qd_ip_is_within(&ip, again.bytes, ip.prefix_bits));
	return 0;
}
