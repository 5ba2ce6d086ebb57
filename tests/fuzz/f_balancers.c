/* SPDX-License-Identifier: Apache-2.0 */
/* Input: keepalived.conf, and the same as /proc/net/ip_vs. What is found is an address, on a line that the text has. */
#include "fuzz.h"

#include "tools/quorumctl/validate/balancers.h"

static void on_address(void *context, const struct qd_address *a, bool moves, size_t line)
{
	const size_t *lines = context;
	(void)moves;
	qd_assert(qd_address_bits(a) > 0 && line >= 1 && line <= *lines);
}

static void on_include(void *context, const char *pattern)
{
	(void)context;
	qd_assert(pattern[0] != '\0' && strchr(pattern, '\n') == NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	size_t lines = 1;
	const struct qd_balancer_calls calls = {
		.address = on_address, .include = on_include, .context = &lines};
	for (size_t i = 0; i < size; i++)
		lines += data[i] == '\n' ? 1 : 0;
	qd_balancer_read_keepalived((const char *)data, size, &calls);
	qd_balancer_read_ipvs((const char *)data, size, &calls);
	return 0;
}
