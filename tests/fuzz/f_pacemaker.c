/* SPDX-License-Identifier: Apache-2.0 */
/* Input: a CIB, and behind a form feed corosync.conf. There is a configuration unless a finding refuses it. */
#include "fuzz.h"

#include "tools/quorumctl/import/pacemaker.h"
#include "tools/quorumctl/property.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct qd_conf_text cib = {"cib", (const char *)data, size}, corosync = {.name = "corosync"};
	const char *mark = size > 0 ? memchr(data, '\f', size) : NULL;
	if (mark != NULL) {
		cib.len_bytes = (size_t)(mark - cib.text);
		corosync.text = mark + 1;
		corosync.len_bytes = size - cib.len_bytes - 1;
	}
	json_t *result = qd_pacemaker_import(&cib, mark != NULL ? &corosync : NULL, NULL);
	qd_assert(result != NULL);
	const json_t *findings = json_object_get(result, "findings");
	bool refused = false;
	for (size_t i = 0; i < json_array_size(findings); i++)
		refused = refused || qd_prop_is(json_array_get(findings, i), "kind", "refused");
	qd_assert(refused == json_is_null(json_object_get(result, "configuration")));
	json_decref(result);
	return 0;
}
