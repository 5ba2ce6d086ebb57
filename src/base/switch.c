/* SPDX-License-Identifier: Apache-2.0 */
#include "base/switch.h"

#include <stddef.h>

static bool is_word(const char *text, const char *word)
{
	while (*word != '\0' && (*text == *word || (*word >= 'a' && *text == *word - 'a' + 'A')))
		text++, word++;
	return *text == '\0' && *word == '\0';
}

bool qd_switch_read(const char *text, bool *out)
{
	static const char *const words[] = {"off", "on", "no", "yes", "false", "true", "0", "1"};
	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		if (is_word(text, words[i])) {
			*out = i % 2 == 1;
			return true;
		}
	}
	return false;
}
