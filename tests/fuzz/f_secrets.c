/* SPDX-License-Identifier: Apache-2.0 */
/* Input: a configuration, valid or not, on its way into a snapshot; and the same text as a line of a log. A secret that was
 * learnt is not in what is left, wherever it stood. */
#include "fuzz.h"

#include "tools/quorumctl/document.h"
#include "tools/quorumctl/cmd/secrets.h"

#include <stdio.h>
#include <stdlib.h>

#define SECRET "c4nary-0f-the-t3st"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const char OWN[] = "password: " SECRET "\n";
	struct qd_secrets secrets = {.known = json_object()};
	const struct qd_conf_text own = {.name = "own", .text = OWN, .len_bytes = sizeof(OWN) - 1};
	const struct qd_conf_text input = {.name = "input", .text = (const char *)data, .len_bytes = size};
	const int half = (int)(size / 2);
	char *line = NULL;
	json_t *document = qd_secrets_learn(&secrets, &own);
	qd_assert(document != NULL);
	(void)json_array_append_new(document, qd_secrets_learn(&secrets, &input)); /* nothing, if no YAML */
	qd_assert(asprintf(&line, "%.*s " SECRET " %.*s", half, input.text, half, input.text + half) > 0);
	qd_assert(json_array_append_new(document, qd_document_text(line)) == 0);
	qd_secrets_hide(&secrets, document);
	char *left = json_dumps(document, 0);
	QD_ERGO(!secrets.failed, left != NULL && strstr(left, SECRET) == NULL);
	free(left);
	free(line);
	json_decref(document);
	json_decref(secrets.known);
	return 0;
}
