/* SPDX-License-Identifier: Apache-2.0 */
/* Input: a line that a script has printed. Nothing but a mark such as "<3>" is taken off it. */
#include "fuzz.h"

#include "os/line_level.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *line = calloc(1, size + 1);
	const char *text = NULL;
	qd_assert(line != NULL);
	if (size > 0)
		memcpy(line, data, size);
	qd_assert(qd_line_level(line, &text) < QD_LEVEL_COUNT);
	qd_assert(text == line || (strlen(line) >= 3 && text == line + 3 && line[0] == '<'));
	free(line);
	return 0;
}
