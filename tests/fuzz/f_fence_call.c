/* SPDX-License-Identifier: Apache-2.0 */
/* Input: what a fence agent reads, lines of NAME=VALUE. Whatever is taken from them ends within its field, and names no more
 * disks than there is room for. */
#include "fuzz.h"

#include "agents/disk/agent.h"
#include "agents/disk/fence.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static char text[4 * QD_FENCE_LINE_BYTES];
	struct qd_fence_call call = {0};
	struct qd_disks disks = {0};
	char *rest = NULL;
	if (size == 0 || size >= sizeof(text))
		return 0;
	memcpy(text, data, size);
	text[size] = '\0';
	for (const char *line = strtok_r(text, "\n", &rest); line != NULL; line = strtok_r(NULL, "\n", &rest))
		(void)qd_fence_call_line(&call, line); /* what is refused changes nothing */
	qd_assert(strlen(call.action) < sizeof(call.action) && strlen(call.plug) < sizeof(call.plug));
	qd_assert(strlen(call.cluster) < sizeof(call.cluster) && strlen(call.devices) < sizeof(call.devices));
	if (qd_disks_split(call.devices, &disks))
		qd_assert(disks.count >= 1 && disks.count <= QD_DISKS_MAX && disks.given[0][0] != '\0');
	return 0;
}
