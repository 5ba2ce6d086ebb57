/* SPDX-License-Identifier: Apache-2.0 */
#include "api/console/privcmd.h"

#include "base/assert.h"
#include "conf/value.h"
#include "base/fields.h"

enum { NAME = 1, TO = 2, FROM = 4, PASSWORD = 8, TEXT = 16, RESOURCE = 32 };

static const struct {
	const char *name;
	unsigned int takes;
} VERBS[QD_PRIVCMD_COUNT] = {
	[QD_PRIVCMD_NONE] = {"", 0},
	[QD_PRIVCMD_GROUP_START] = {"group-start", NAME},
	[QD_PRIVCMD_GROUP_STOP] = {"group-stop", NAME},
	[QD_PRIVCMD_GROUP_MOVE] = {"group-move", NAME | TO},
	[QD_PRIVCMD_GROUP_RESET] = {"group-reset", NAME},
	[QD_PRIVCMD_NODE_PAUSE] = {"node-pause", NAME},
	[QD_PRIVCMD_NODE_DRAIN] = {"node-drain", NAME},
	[QD_PRIVCMD_NODE_RESUME] = {"node-resume", NAME},
	[QD_PRIVCMD_CONFIG_SHOW] = {"config-show", PASSWORD},
	/* Those that change nothing, too: they run the agents that the text names, to ask for their parameters. */
	[QD_PRIVCMD_CONFIG_CHECK] = {"config-check", PASSWORD | TEXT},
	[QD_PRIVCMD_CONFIG_DIFF] = {"config-diff", PASSWORD | TEXT | FROM},
	[QD_PRIVCMD_CONFIG_PLAN] = {"config-plan", PASSWORD | TEXT},
	[QD_PRIVCMD_CONFIG_APPLY] = {"config-apply", PASSWORD | TEXT | FROM},
	/* Output and parameters may hold secrets. */
	[QD_PRIVCMD_GROUP_OUTPUT] = {"group-output", PASSWORD | NAME},
	[QD_PRIVCMD_RESOURCE_SHOW] = {"resource-show", PASSWORD | NAME | RESOURCE},
};

static bool takes(enum qd_privcmd_verb verb, unsigned int what)
{
	qd_assert((unsigned int)verb < QD_PRIVCMD_COUNT);
	return (VERBS[verb].takes & what) != 0;
}

enum qd_privcmd_verb qd_privcmd_find(const char *name)
{
	for (uint32_t i = 0; i < QD_PRIVCMD_COUNT; i++)
		if (strcmp(VERBS[i].name, name) == 0)
			return (enum qd_privcmd_verb)i;
	return QD_PRIVCMD_NONE;
}

const char *qd_privcmd_name(enum qd_privcmd_verb verb)
{
	qd_assert((unsigned int)verb < QD_PRIVCMD_COUNT);
	return VERBS[verb].name;
}

bool qd_privcmd_configures(enum qd_privcmd_verb verb)
{
	return takes(verb, PASSWORD);
}

bool qd_privcmd_has_text(enum qd_privcmd_verb verb)
{
	return takes(verb, TEXT);
}

static bool is_name(const char *text)
{
	return qd_value_is_name(text, QD_CONF_NAME_MAX - 1);
}

/* A farm is steered as a whole, but read by its instances, FARM@NODE. */
static bool has_name(const struct qd_privcmd *c)
{
	char name[sizeof(c->name)];
	memcpy(name, c->name, sizeof(name));
	char *at = takes(c->verb, PASSWORD) ? strchr(name, '@') : NULL;
	if (at != NULL)
		*at = '\0';
	return is_name(name) && (at == NULL || is_name(at + 1));
}

static bool is_valid(const struct qd_privcmd *c)
{
	const bool is_digest = strspn(c->from, "0123456789abcdef") == QD_PRIVCMD_DIGEST_TEXT - 1;
	const bool is_address = c->address[strspn(c->address, "0123456789abcdef.:")] == '\0';
	return c->verb != QD_PRIVCMD_NONE && is_address &&
	       (takes(c->verb, NAME) ? has_name(c) : c->name[0] == '\0') &&
	       (takes(c->verb, RESOURCE) ? is_name(c->resource) : c->resource[0] == '\0') &&
	       (c->to[0] == '\0' || (takes(c->verb, TO) && is_name(c->to))) &&
	       (takes(c->verb, FROM) ? is_digest : c->from[0] == '\0') &&
	       takes(c->verb, PASSWORD) == (c->password[0] != '\0');
}

/* False: it is there, and no text that fits. */
static bool copy(const json_t *body, const char *key, char *to, size_t cap_bytes)
{
	const json_t *v = json_object_get(body, key);
	if (v == NULL || json_is_null(v))
		return true;
	if (!json_is_string(v) || json_string_length(v) >= cap_bytes)
		return false;
	memcpy(to, json_string_value(v), json_string_length(v));
	return true;
}

const char *qd_privcmd_read(enum qd_privcmd_verb verb, const json_t *body, struct qd_privcmd *out)
{
	*out = (struct qd_privcmd){.verb = verb};
	if (copy(body, "name", out->name, sizeof(out->name)) && copy(body, "to", out->to, sizeof(out->to)) &&
	    copy(body, "resource", out->resource, sizeof(out->resource)) &&
	    copy(body, "from", out->from, sizeof(out->from)) &&
	    copy(body, "password", out->password, sizeof(out->password)) && is_valid(out) &&
	    takes(verb, TEXT) == (json_string_length(json_object_get(body, "text")) > 0))
		return NULL;
	if (takes(verb, RESOURCE))
		return "expected {\"password\": TEXT, \"name\": GROUP, \"resource\": NAME}";
	if (takes(verb, NAME) && takes(verb, PASSWORD))
		return "expected {\"password\": TEXT, \"name\": GROUP}";
	if (takes(verb, NAME))
		return takes(verb, TO) ? "expected {\"name\": GROUP, \"to\": NODE or null}"
				       : "expected {\"name\": NAME} with a name of the configuration";
	if (takes(verb, FROM))
		return "expected {\"password\": TEXT, \"text\": YAML, \"from\": DIGEST}";
	return takes(verb, TEXT) ? "expected {\"password\": TEXT, \"text\": YAML}"
				 : "expected {\"password\": TEXT}";
}

/* ------------------------------------------------ packets; both ends are the same program */

static void walk(struct qd_fields *f, struct qd_privcmd *c)
{
	qd_field_u64(f, &c->id);
	c->verb = (enum qd_privcmd_verb)qd_field_below(f, (uint32_t)c->verb, QD_PRIVCMD_COUNT);
	qd_field_text(f, c->name, sizeof(c->name));
	qd_field_text(f, c->to, sizeof(c->to));
	qd_field_text(f, c->from, sizeof(c->from));
	qd_field_text(f, c->password, sizeof(c->password));
	qd_field_text(f, c->address, sizeof(c->address));
	if (takes(c->verb, RESOURCE))
		qd_field_text(f, c->resource, sizeof(c->resource));
}

size_t qd_privcmd_encode(const struct qd_privcmd *c, uint8_t to[QD_PRIVCMD_PACKET_MAX])
{
	struct qd_privcmd same = *c;
	struct qd_fields f = qd_fields_writing(to, QD_PRIVCMD_PACKET_MAX);
	walk(&f, &same);
	explicit_bzero(&same, sizeof(same));
	return qd_fields_written(&f);
}

bool qd_privcmd_decode(const uint8_t *data, size_t len_bytes, struct qd_privcmd *out)
{
	struct qd_fields f = qd_fields_reading(data, len_bytes);
	*out = (struct qd_privcmd){0};
	walk(&f, out);
	return qd_fields_read_all(&f) && is_valid(out);
}

static void walk_result(struct qd_fields *f, struct qd_privcmd_result *r)
{
	qd_field_u64(f, &r->id);
	r->outcome =
		(enum qd_privcmd_outcome)qd_field_below(f, (uint32_t)r->outcome, QD_PRIVCMD_OUTCOME_COUNT);
	qd_field_u32(f, &r->status);
	qd_field_text(f, r->why, sizeof(r->why));
}

size_t qd_privcmd_result_encode(const struct qd_privcmd_result *r, uint8_t to[QD_PRIVCMD_PACKET_MAX])
{
	struct qd_privcmd_result same = *r;
	struct qd_fields f = qd_fields_writing(to, QD_PRIVCMD_PACKET_MAX);
	walk_result(&f, &same);
	return qd_fields_written(&f);
}

bool qd_privcmd_result_decode(const uint8_t *data, size_t len_bytes, struct qd_privcmd_result *out)
{
	struct qd_fields f = qd_fields_reading(data, len_bytes);
	*out = (struct qd_privcmd_result){0};
	walk_result(&f, out);
	return qd_fields_read_all(&f);
}
