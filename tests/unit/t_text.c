/* SPDX-License-Identifier: Apache-2.0 */
#include "unit.h"

#include "base/switch.h"
#include "base/text.h"

enum { ARRAY_BYTES = 64 };

static const struct {
	const char *given;
	const char *clean;
} table[] = {
	{"", ""},
	{"payroll-db_1.x /etc/quorumd/a b.sh\t(80 %)", "payroll-db_1.x /etc/quorumd/a b.sh\t(80 %)"},
	{"C:\\new \\x1b", "C:\\new \\x1b"},
	{"M\xc3\xbcnchen \xe6\x9d\xb1\xe4\xba\xac \xf0\x9f\x98\x80",
	 "M\xc3\xbcnchen \xe6\x9d\xb1\xe4\xba\xac \xf0\x9f\x98\x80"},
	{"\xe2\x80\x8d\xe2\x80\x8c", "\xe2\x80\x8d\xe2\x80\x8c"}, /* joiners */
	{"a\033[31mred", "a\\x1b[31mred"},
	{"one\ntwo\r\n\b\177", "one\\ntwo\\r\\n\\x08\\x7f"},
	{"\xc2\x9b"
	 "31m\xc2\x85",
	 "\\u009b31m\\u0085"},
	{"\x9b"
	 "31m",
	 "\\x9b31m"},
	{"\xe2\x80\xa8\xe2\x80\xa9", "\\u2028\\u2029"},
	{"user\xe2\x80\xaegnp.exe \xe2\x81\xa6\xe2\x81\xa9\xd8\x9c\xe2\x80\x8f",
	 "user\\u202egnp.exe \\u2066\\u2069\\u061c\\u200f"},
	{"\xef\xbb\xbf\xe2\x80\x8b\xf3\xa0\x80\x81", "\\ufeff\\u200b\\U000e0001"},
	/* no UTF-8: overlong, surrogate, above U+10FFFF, a lone second byte, an end that is missing */
	{"\xc0\xaf\xe0\x80\xaf\xed\xa0\x80\xf4\x90\x80\x80",
	 "\\xc0\\xaf\\xe0\\x80\\xaf\\xed\\xa0\\x80\\xf4\\x90\\x80\\x80"},
	{"\x80 \xe2\x82", "\\x80 \\xe2\\x82"},
};

static void text_stays_and_what_steers_a_terminal_is_written_out(void)
{
	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
		char copy[ARRAY_BYTES];
		char again[ARRAY_BYTES];
		const size_t len = qd_text_copy(table[i].given, strlen(table[i].given), copy, sizeof(copy));
		UNIT_TEXT(copy, table[i].clean);
		UNIT_EQUAL(len, strlen(table[i].clean));
		(void)qd_text_copy(copy, len, again, sizeof(again));
		UNIT_TEXT(again, table[i].clean);
	}
}

static void a_nul_is_written_out_where_the_length_says_that_it_is_text(void)
{
	char copy[ARRAY_BYTES];
	(void)qd_text_copy("a\0b", 3, copy, sizeof(copy));
	UNIT_TEXT(copy, "a\\x00b");
}

static void what_does_not_fit_is_cut_behind_a_whole_piece(void)
{
	char copy[6];
	UNIT_EQUAL(qd_text_copy("ab\033", 3, copy, sizeof(copy)), 2);
	UNIT_TEXT(copy, "ab");
	UNIT_EQUAL(qd_text_copy("abcd\xc3\xbc", 6, copy, sizeof(copy)), 4);
	UNIT_TEXT(copy, "abcd");
}

static void without_room(void)
{
	char none[1];
	(void)qd_text_copy("a", 1, none, 0);
}

static void room_for_the_end_is_needed(void)
{
	UNIT_OK(unit_aborts(without_room));
}

static void secrets_of_a_url_are_hidden(void)
{
	static const char *const cases[][2] = {
		{"http=http://web/health", "http=http://web/health"},
		{"http=http://me:p@ss@web/health", "http=http://***@web/health"},
		{"https://web/health?token=Sesame#more", "https://web/health?***"},
		{"https://me:pw@web?token=Sesame", "https://***@web?***"},
		{"https://web/?mail=a@b&token=Sesame", "https://***"},
		{"https://me:p?w@web/", "https://***"},
		{"htp:/web/health?token=Sesame", "htp:/web/health?***"},
		{"web/health?token=Sesame&next=http://x/", "web/health?***"},
		{"who?@where", "who?@where"},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		char shown[64];
		UNIT_EQUAL(qd_text_hide_url(cases[i][0], shown, sizeof shown),
			   strcmp(cases[i][0], cases[i][1]) != 0);
		UNIT_TEXT(shown, cases[i][1]);
	}
}

static void words_for_yes_and_no(void)
{
	static const char *const words[] = {"off", "on", "No", "YES", "false", "True", "0", "1"};
	static const char *const others[] = {"", "o", "onn", "2", "y", "true ", "\x11"};
	for (size_t i = 0; i < UNIT_COUNT(words); i++) {
		bool value = i % 2 == 0;
		UNIT_OK(qd_switch_read(words[i], &value) && value == (i % 2 == 1));
	}
	for (size_t i = 0; i < UNIT_COUNT(others); i++) {
		bool value = true;
		UNIT_OK(!qd_switch_read(others[i], &value) && value);
	}
}

static const struct unit_test TESTS[] = {
	{"the user, the password and the query of a URL are hidden", secrets_of_a_url_are_hidden},
	{"four words mean yes, four mean no, and no other is read", words_for_yes_and_no},
	{"text stays, and what steers a terminal or breaks a line is written out; once is enough",
	 text_stays_and_what_steers_a_terminal_is_written_out},
	{"a NUL is written out where the length says that it is text",
	 a_nul_is_written_out_where_the_length_says_that_it_is_text},
	{"what does not fit is cut off behind a whole piece", what_does_not_fit_is_cut_behind_a_whole_piece},
	{"no room for the NUL is a programmer's error", room_for_the_end_is_needed},
};

int main(void)
{
	return unit_run("t_text", TESTS, UNIT_COUNT(TESTS));
}
