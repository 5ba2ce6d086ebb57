/* SPDX-License-Identifier: Apache-2.0 */
#include "api/console/sessions.h"

#include "base/assert.h"

#include <sodium.h>

#include <netinet/in.h>
#include <string.h>

enum { MS_A_SECOND = 1000, MAPPED_AT = 12 /* where an IPv4 address stands in an IPv6 one */ };

/* Digests are of one length, so that no comparison tells how long the password is. */
static void digest_of(const char *text, uint8_t out[QD_SESSIONS_DIGEST_BYTES])
{
	const int status = crypto_generichash(out, QD_SESSIONS_DIGEST_BYTES, (const uint8_t *)text,
					      strlen(text), NULL, 0);
	qd_assert(status == 0);
}

static struct qd_mono after(struct qd_mono now, int64_t span_s)
{
	return qd_mono_add(now, qd_span_ms(span_s * MS_A_SECOND));
}

static struct qd_sessions_source source_of(const struct sockaddr *from)
{
	struct qd_sessions_source source = {0};
	struct sockaddr_in four;
	struct sockaddr_in6 six;
	qd_assert(from->sa_family == AF_INET || from->sa_family == AF_INET6);
	if (from->sa_family == AF_INET) {
		memcpy(&four, from, sizeof(four));
		memcpy(&source.bits, &four.sin_addr, sizeof(four.sin_addr));
		return source;
	}
	memcpy(&six, from, sizeof(six));
	source.is_ipv6 = !IN6_IS_ADDR_V4MAPPED(&six.sin6_addr);
	if (source.is_ipv6)
		memcpy(&source.bits, six.sin6_addr.s6_addr, sizeof(source.bits));
	else
		memcpy(&source.bits, six.sin6_addr.s6_addr + MAPPED_AT, sizeof(four.sin_addr));
	return source;
}

/* NULL: all places are others'. None is taken from who has guessed: it could begin anew. */
static struct qd_sessions_source *place_of(struct qd_sessions *s, const struct sockaddr *from,
					   struct qd_mono now)
{
	const struct qd_sessions_source source = source_of(from);
	struct qd_sessions_source *vacant = NULL;
	for (uint32_t i = 0; i < QD_SESSIONS_SOURCES_MAX; i++) {
		struct qd_sessions_source *place = &s->sources[i];
		if (qd_mono_reached(now, place->until))
			vacant = place;
		else if (place->is_ipv6 == source.is_ipv6 && place->bits == source.bits)
			return place;
	}
	if (vacant != NULL)
		*vacant = source;
	return vacant;
}

static void begin(struct qd_sessions *s, struct qd_mono now, char token[QD_SESSIONS_TOKEN_TEXT])
{
	uint8_t bytes[QD_SESSIONS_TOKEN_TEXT / 2];
	struct qd_session *oldest = &s->list[0];
	for (uint32_t i = 1; i < QD_SESSIONS_MAX; i++)
		if (qd_mono_before(s->list[i].until, oldest->until))
			oldest = &s->list[i];
	randombytes_buf(bytes, sizeof(bytes));
	(void)sodium_bin2hex(token, QD_SESSIONS_TOKEN_TEXT, bytes, sizeof(bytes)); /* returns `token` */
	digest_of(token, oldest->digest);
	oldest->until = after(now, QD_SESSIONS_LIFE_S);
}

void qd_sessions_init(struct qd_sessions *s, const char *password)
{
	*s = (struct qd_sessions){0};
	digest_of(password, s->password);
}

static enum qd_sign_in guess(struct qd_sessions_source *source, const uint8_t right[QD_SESSIONS_DIGEST_BYTES],
			     const char *password, struct qd_mono now)
{
	uint8_t digest[QD_SESSIONS_DIGEST_BYTES];
	if (source == NULL || source->wrong_count >= QD_SESSIONS_GUESSES_MAX)
		return QD_SIGN_IN_PAUSED;
	digest_of(password, digest);
	if (sodium_memcmp(digest, right, sizeof(digest)) == 0)
		return QD_SIGN_IN_DONE;
	source->until = after(now, QD_SESSIONS_PAUSE_S);
	return ++source->wrong_count < QD_SESSIONS_GUESSES_MAX ? QD_SIGN_IN_WRONG : QD_SIGN_IN_WRONG_LAST;
}

enum qd_sign_in qd_sessions_sign_in(struct qd_sessions *s, const struct sockaddr *from, const char *password,
				    struct qd_mono now, char token[QD_SESSIONS_TOKEN_TEXT])
{
	const enum qd_sign_in outcome = guess(place_of(s, from, now), s->password, password, now);
	if (outcome == QD_SIGN_IN_DONE)
		begin(s, now, token);
	return outcome;
}

enum qd_sign_in qd_sessions_guess(struct qd_sessions_source *source, const char *right, const char *password,
				  struct qd_mono now)
{
	uint8_t digest[QD_SESSIONS_DIGEST_BYTES];
	if (qd_mono_reached(now, source->until))
		source->wrong_count = 0;
	digest_of(right, digest);
	return guess(source, digest, password, now);
}

struct qd_session *qd_sessions_find(struct qd_sessions *s, const char *token, struct qd_mono now)
{
	uint8_t digest[QD_SESSIONS_DIGEST_BYTES];
	digest_of(token, digest);
	for (uint32_t i = 0; i < QD_SESSIONS_MAX; i++)
		if (!qd_mono_reached(now, s->list[i].until) &&
		    sodium_memcmp(digest, s->list[i].digest, sizeof(digest)) == 0)
			return &s->list[i];
	return NULL;
}

void qd_session_end(struct qd_session *session)
{
	*session = (struct qd_session){0};
}
