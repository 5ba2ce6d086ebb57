/* SPDX-License-Identifier: Apache-2.0 */
/* Input: what stands behind "groups:" in a body. Groups that are valid make a whole table; written anew they are valid, mean
 * the same, and are written again as the same bytes. */
#include "fuzz.h"

#include "conf/cluster_conf.h"
#include "conf/groups.h"

#include <stdlib.h>

#define HEAD                                                                                                 \
	"cluster: d\nnodes:\n  a: {id: 1, addresses: [fd00::1]}\n  b: {id: 2, addresses: "                   \
	"[fd00::2]}\n  c: {id: 3, addresses: [fd00::3]}\ngroups:"

static char given[sizeof(HEAD) + (1 << 16)];
static char anew[QD_CLUSTER_CONF_BYTES_MAX];
static char twice[QD_CLUSTER_CONF_BYTES_MAX];
static struct qd_conf conf;
static struct qd_conf_messages messages;

/* The length; 0: aliases made it longer than any body. */
static size_t write_anew(const struct qd_conf_text *text, char *to)
{
	struct qd_table *groups = NULL;
	const int status = qd_conf_groups(text, &conf, &groups, &messages);
	qd_assert(status == 0 && qd_table_check(groups, groups->bytes));
	qd_assert(groups->config == 0 && conf.has_groups == (groups->group_count > 0));
	const struct qd_conf_full full = {&conf, groups};
	const size_t len = qd_cluster_conf_write(&full, to, QD_CLUSTER_CONF_BYTES_MAX);
	free(groups);
	return len;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	if (size > sizeof(given) - sizeof(HEAD))
		return 0;
	memcpy(given, HEAD, strlen(HEAD));
	if (size > 0)
		memcpy(given + strlen(HEAD), data, size);
	const struct qd_conf_text text = {"f", given, strlen(HEAD) + size};
	const int status = qd_conf_parse_cluster(&text, &conf, &messages);
	qd_assert((status == 0) == (messages.count == 0));
	if (status != 0)
		return 0;
	const uint64_t digest = conf.groups_digest;
	const struct qd_conf_text again = {"c", anew, write_anew(&text, anew)};
	if (again.len_bytes == 0)
		return 0;
	qd_assert(qd_conf_parse_cluster(&again, &conf, &messages) == 0 && conf.groups_digest == digest);
	qd_assert(write_anew(&again, twice) == again.len_bytes);
	qd_assert(memcmp(anew, twice, again.len_bytes) == 0);
	return 0;
}
