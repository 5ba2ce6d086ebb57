/* SPDX-License-Identifier: Apache-2.0 */
#include "unit.h"

#include "api/console/sessions.h"

#include <sodium.h>

#include <arpa/inet.h>

static const char RIGHT[] = "the right password";

static struct qd_sessions sessions;
static char token[QD_SESSIONS_TOKEN_TEXT];

static struct qd_mono at(int64_t s)
{
	return qd_mono_add((struct qd_mono){.ns = 1}, qd_span_ms(s * 1000));
}

static enum qd_sign_in try(const char *from, const char *password, int64_t s)
{
	struct sockaddr_in four = {.sin_family = AF_INET};
	struct sockaddr_in6 six = {.sin6_family = AF_INET6};
	if (inet_pton(AF_INET, from, &four.sin_addr) == 1)
		return qd_sessions_sign_in(&sessions, (struct sockaddr *)&four, password, at(s), token);
	UNIT_EQUAL(inet_pton(AF_INET6, from, &six.sin6_addr), 1);
	return qd_sessions_sign_in(&sessions, (struct sockaddr *)&six, password, at(s), token);
}

static void use_up(const char *from)
{
	for (int i = 1; i < QD_SESSIONS_GUESSES_MAX; i++)
		UNIT_EQUAL(try(from, "the right passwor", 0), QD_SIGN_IN_WRONG);
	UNIT_EQUAL(try(from, "", 0), QD_SIGN_IN_WRONG_LAST);
}

static void pauses(void)
{
	qd_sessions_init(&sessions, RIGHT);
	use_up("192.0.2.1");
	UNIT_EQUAL(try("192.0.2.1", RIGHT, QD_SESSIONS_PAUSE_S - 1), QD_SIGN_IN_PAUSED);
	UNIT_EQUAL(try("192.0.2.1", RIGHT, QD_SESSIONS_PAUSE_S), QD_SIGN_IN_DONE);
}

static void without_sessions(void)
{
	struct qd_sessions_source all = {0};
	for (int i = 1; i < QD_SESSIONS_GUESSES_MAX; i++)
		UNIT_EQUAL(qd_sessions_guess(&all, RIGHT, "", at(0)), QD_SIGN_IN_WRONG);
	UNIT_EQUAL(qd_sessions_guess(&all, RIGHT, "", at(0)), QD_SIGN_IN_WRONG_LAST);
	UNIT_EQUAL(qd_sessions_guess(&all, RIGHT, RIGHT, at(QD_SESSIONS_PAUSE_S - 1)), QD_SIGN_IN_PAUSED);
	UNIT_EQUAL(qd_sessions_guess(&all, RIGHT, RIGHT, at(QD_SESSIONS_PAUSE_S)), QD_SIGN_IN_DONE);
}

static void sources(void)
{
	qd_sessions_init(&sessions, RIGHT);
	use_up("2001:db8::1");
	UNIT_EQUAL(try("2001:db8::2", RIGHT, 0), QD_SIGN_IN_PAUSED);
	UNIT_EQUAL(try("2001:db8:0:1::1", RIGHT, 0), QD_SIGN_IN_DONE);
	use_up("::ffff:192.0.2.1");
	UNIT_EQUAL(try("192.0.2.1", RIGHT, 0), QD_SIGN_IN_PAUSED);
	UNIT_EQUAL(try("::ffff:192.0.2.2", RIGHT, 0), QD_SIGN_IN_DONE);
}

static void many_sources(void)
{
	qd_sessions_init(&sessions, RIGHT);
	UNIT_EQUAL(try("198.51.100.1", RIGHT, 0), QD_SIGN_IN_DONE);
	for (int i = 0; i < QD_SESSIONS_SOURCES_MAX; i++) {
		char from[32];
		(void)snprintf(from, sizeof(from), "192.0.2.%d", i);
		UNIT_EQUAL(try(from, "", 0), QD_SIGN_IN_WRONG);
	}
	UNIT_EQUAL(try("198.51.100.1", RIGHT, 1), QD_SIGN_IN_PAUSED);
	UNIT_OK(qd_sessions_find(&sessions, token, at(1)) != NULL);
	UNIT_EQUAL(try("198.51.100.1", RIGHT, QD_SESSIONS_PAUSE_S), QD_SIGN_IN_DONE);
}

static void ends(void)
{
	char first[QD_SESSIONS_TOKEN_TEXT];
	qd_sessions_init(&sessions, RIGHT);
	UNIT_OK(qd_sessions_find(&sessions, "", at(0)) == NULL);
	UNIT_EQUAL(try("192.0.2.1", RIGHT, 0), QD_SIGN_IN_DONE);
	memcpy(first, token, sizeof(first));
	UNIT_OK(qd_sessions_find(&sessions, first, at(QD_SESSIONS_LIFE_S - 1)) != NULL);
	UNIT_OK(qd_sessions_find(&sessions, first, at(QD_SESSIONS_LIFE_S)) == NULL);
	for (int i = 1; i <= QD_SESSIONS_MAX; i++) {
		UNIT_OK(qd_sessions_find(&sessions, first, at(i)) != NULL);
		UNIT_EQUAL(try("192.0.2.1", RIGHT, i), QD_SIGN_IN_DONE);
	}
	UNIT_OK(qd_sessions_find(&sessions, first, at(QD_SESSIONS_MAX)) == NULL);
}

static const struct unit_test TESTS[] = {
	{"after five wrong passwords not even the right one is heard for a minute", pauses},
	{"the same holds of a password without sessions", without_sessions},
	{"an IPv6 /64 is one source, and so is an IPv4 address in either form", sources},
	{"guesses from many sources stop sign-ins, and end no session", many_sources},
	{"a session ends with its time, or as the oldest of too many", ends},
};

int main(void)
{
	return sodium_init() < 0 ? 1 : unit_run("t_sessions", TESTS, UNIT_COUNT(TESTS));
}
