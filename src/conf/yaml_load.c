/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/yaml_load.h"

#include "quorumd/errors.h"

#include <string.h>

static int refuse(struct qd_conf_tree *tree, size_t line, size_t column, const char *words)
{
	tree->broken = true;
	qd_conf_tree_message(tree, (struct qd_conf_mark){line, column, tree->file}, "%s", words);
	return -QD_ERR_CONFIG;
}

/* ------------------------------------------------ characters */

/* Bytes of the UTF-8 character at p, 0: it is none. */
static size_t character(const unsigned char *p, size_t left, uint32_t *out)
{
	static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
	const size_t len = p[0] < 0x80 ? 1 : p[0] >= 0xf0 ? 4 : p[0] >= 0xe0 ? 3 : 2;
	*out = len == 1 ? p[0] : p[0] & (0x7fU >> len);
	if (p[0] >= 0xf8 || (p[0] & 0xc0) == 0x80 || len > left)
		return 0;
	for (size_t i = 1; i < len; i++) {
		if ((p[i] & 0xc0) != 0x80)
			return 0;
		*out = *out << 6 | (p[i] & 0x3fU);
	}
	return *out >= least[len] && *out <= 0x10ffff && (*out & 0xfffff800) != 0xd800 ? len : 0;
}

size_t qd_conf_yaml_break(const char *text, size_t len, size_t at)
{
	if (at >= len)
		return 0;
	const unsigned char *p = (const unsigned char *)text + at;
	size_t left = len - at;
	if (p[0] == '\r')
		return left > 1 && p[1] == '\n' ? 2 : 1;
	if (p[0] == '\n')
		return 1;
	if (left > 1 && p[0] == 0xc2 && p[1] == 0x85) /* NEL */
		return 2;
	if (left > 2 && p[0] == 0xe2 && p[1] == 0x80 && (p[2] == 0xa8 || p[2] == 0xa9)) /* LS, PS */
		return 3;
	return 0;
}

/* What YAML allows in a text (5.1 of its specification). */
static bool is_allowed(uint32_t c)
{
	return c == '\t' || c == '\n' || c == '\r' || c == 0x85 ||
	       (c >= 0x20 && c != 0x7f && (c < 0x80 || c >= 0xa0) && c != 0xfffe && c != 0xffff);
}

/* libyaml says what is wrong with a character, but not on which line. */
static int check_characters(struct qd_conf_tree *tree, const struct qd_conf_text *text)
{
	const unsigned char *p = (const unsigned char *)text->text;
	size_t line = 1;
	size_t column = 1;
	for (size_t at = 0, len = 0; at < text->len_bytes; at += len) {
		uint32_t c = 0;
		char words[160];
		len = character(p + at, text->len_bytes - at, &c);
		if (len > 0 && is_allowed(c)) {
			const bool ends =
				c == '\n' || (c == '\r' && (at + 1 == text->len_bytes || p[at + 1] != '\n'));
			line += ends ? 1 : 0;
			column = ends ? 1 : column + 1;
			continue;
		}
		if (len == 0)
			(void)snprintf(
				words, sizeof(words),
				"expected UTF-8, found the byte 0x%02x, a letter of Latin-1 or another "
				"code page; save the file as UTF-8",
				p[at]);
		else
			(void)snprintf(words, sizeof(words),
				       "expected text, found the control character 0x%02x; remove it", c);
		return refuse(tree, line, column, words);
	}
	return 0;
}

/* ------------------------------------------------ limits */

/* What was seen of a text so far, without building anything. */
struct measure {
	size_t depth;
	size_t entries;
	size_t anchors;
	size_t directives;
	bool named;		   /* the next scalar is a key */
	char key[QD_CONF_KEY_MAX]; /* the last one of the outermost map */
};

static void count(struct measure *m, const yaml_token_t *token)
{
	const bool key = m->named;
	m->named = false;
	switch (token->type) {
	case YAML_BLOCK_SEQUENCE_START_TOKEN:
	case YAML_BLOCK_MAPPING_START_TOKEN:
	case YAML_FLOW_SEQUENCE_START_TOKEN:
	case YAML_FLOW_MAPPING_START_TOKEN:
		m->depth++;
		break;
	case YAML_BLOCK_END_TOKEN:
	case YAML_FLOW_SEQUENCE_END_TOKEN:
	case YAML_FLOW_MAPPING_END_TOKEN:
		m->depth -= m->depth > 0 ? 1 : 0;
		break;
	case YAML_KEY_TOKEN:
		m->entries++;
		m->named = m->depth == 1;
		break;
	case YAML_BLOCK_ENTRY_TOKEN:
	case YAML_FLOW_ENTRY_TOKEN:
		m->entries++;
		break;
	case YAML_ANCHOR_TOKEN:
		m->anchors++;
		break;
	case YAML_VERSION_DIRECTIVE_TOKEN:
	case YAML_TAG_DIRECTIVE_TOKEN:
		m->directives++;
		break;
	case YAML_SCALAR_TOKEN:
		if (key)
			(void)snprintf(m->key, sizeof(m->key),
				       "%.40s: ", (const char *)token->data.scalar.value);
		break;
	case YAML_NO_TOKEN:
	case YAML_STREAM_START_TOKEN:
	case YAML_STREAM_END_TOKEN:
	case YAML_DOCUMENT_START_TOKEN:
	case YAML_DOCUMENT_END_TOKEN:
	case YAML_VALUE_TOKEN:
	case YAML_ALIAS_TOKEN:
	case YAML_TAG_TOKEN:
		break;
	}
}

/* What there is too much of, or NULL. */
static const char *excess(const struct measure *m, int *limit)
{
	const struct {
		size_t found;
		int limit;
		const char *what;
	} limits[] = {
		{m->depth, QD_YAML_DEPTH_MAX, "levels of maps and lists in each other"},
		{m->entries, QD_YAML_ENTRIES_MAX, "keys and entries of lists in the whole text"},
		{m->anchors, QD_YAML_ANCHORS_MAX, "anchors (&name)"},
		{m->directives, QD_YAML_DIRECTIVES_MAX, "lines that begin with %"},
	};
	for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++) {
		*limit = limits[i].limit;
		if (limits[i].found > (size_t)limits[i].limit)
			return limits[i].what;
	}
	return NULL;
}

/* Go through the words of the text. What is no YAML ends it: the parser says so, and gets no further than this. */
static int check_limits(struct qd_conf_tree *tree, yaml_parser_t *parser)
{
	struct measure m = {0};
	bool more = true;
	while (more) {
		yaml_token_t token;
		if (yaml_parser_scan(parser, &token) == 0)
			return parser->error == YAML_MEMORY_ERROR ? -QD_ERR_NOMEM : 0;
		int limit = 0;
		count(&m, &token);
		const char *what = excess(&m, &limit);
		const yaml_mark_t at = token.start_mark;
		more = token.type != YAML_STREAM_END_TOKEN;
		yaml_token_delete(&token);
		if (what != NULL) {
			char words[160];
			(void)snprintf(words, sizeof(words), "%sexpected at most %d %s, found more", m.key,
				       limit, what);
			return refuse(tree, at.line + 1, at.column + 1, words);
		}
	}
	return 0;
}

/* ------------------------------------------------ what is no YAML */

/* A line of the text, from 0, without its end. */
struct line {
	const char *text;
	size_t len;
};

static struct line line_of(const struct qd_conf_text *text, size_t number)
{
	const char *end = text->text + text->len_bytes;
	const char *p = text->text;
	for (; number > 0 && p < end; number--) {
		const char *next = memchr(p, '\n', (size_t)(end - p));
		p = next != NULL ? next + 1 : end;
	}
	const char *stop = p < end ? memchr(p, '\n', (size_t)(end - p)) : NULL;
	return (struct line){p, (size_t)((stop != NULL ? stop : end) - p)};
}

static size_t indent_of(struct line l)
{
	size_t n = 0;
	while (n < l.len && (l.text[n] == ' ' || l.text[n] == '\t'))
		n++;
	return n;
}

static bool is_blank(struct line l)
{
	const size_t n = indent_of(l);
	return n == l.len || l.text[n] == '#' || l.text[n] == '\r';
}

/* Whether a colon ends a key before column `end`. */
static bool has_key(struct line l, size_t end)
{
	for (size_t i = 0; i < l.len && i < end; i++) {
		if (l.text[i] == ':' && (i + 1 == l.len || l.text[i + 1] == ' ' || l.text[i + 1] == '\t' ||
					 l.text[i + 1] == '\r'))
			return true;
	}
	return false;
}

static const char NO_COLON[] = "expected \"key: value\", found no colon with a space behind it; write both";

/* The last line above `number` that has more than a comment; false: there is none. */
static bool line_above(const struct qd_conf_text *text, size_t number, struct line *out, size_t *found)
{
	const char *end = text->text + text->len_bytes;
	const char *p = text->text;
	bool any = false;
	for (size_t i = 0; i < number && p < end; i++) {
		const char *stop = memchr(p, '\n', (size_t)(end - p));
		const struct line l = {p, (size_t)((stop != NULL ? stop : end) - p)};
		p = stop != NULL ? stop + 1 : end;
		if (is_blank(l))
			continue;
		*out = l;
		*found = i;
		any = true;
	}
	return any;
}

/* A colon where no key can end: the mistake is on this line, or on the one above. */
static const char *explain_colon(const struct qd_conf_text *text, yaml_mark_t *at)
{
	const struct line line = line_of(text, at->line);
	struct line above = {0};
	size_t number = 0;
	if (has_key(line, at->column))
		return "found a second colon with a space behind it; put the value in quotes";
	at->column = indent_of(line);
	if (!line_above(text, at->line, &above, &number) || has_key(above, SIZE_MAX))
		return "this key is indented deeper than the one above, which has a value already; begin "
		       "both in the same column";
	*at = (yaml_mark_t){.line = number, .column = indent_of(above)};
	return NO_COLON;
}

/* What libyaml says, where that is, and what it means to who wrote the file. */
struct hint {
	const char *problem; /* a part of it, or of its context */
	bool at_context;     /* where the thing began, not where it was noticed */
	const char *words;
};

static const struct hint hints[] = {
	{"could not find expected ':'", true, NO_COLON},
	{"escape", false, "found a backslash in \"...\"; write the text in '...' instead"},
	{"a quoted scalar", true, "the quote that is opened here is not closed"},
	{"',' or ']'", true,
	 "the [ that is opened here is not closed, or a comma is missing behind an entry"},
	{"',' or '}'", true,
	 "the { that is opened here is not closed, or a comma is missing behind an entry"},
	{"node content", false, "expected a value, found none; a [ or { above may not be closed"},
	{"block sequence entries", false, "found a list behind its key; begin it on the next line"},
	{"expected key", false,
	 "this line begins in another column than the keys above it; indent it as they are"},
	{"'-' indicator", false, "expected another entry of the list above, with \"- \" in the same column"},
	{"undefined alias", false, "a value that begins with * needs quotes"},
	{"an alias", false, "a value that begins with * needs quotes"},
	{"an anchor", false, "a value that begins with & needs quotes"},
	{"duplicate anchor", false, "this anchor (&name) is defined above already; give it another name"},
	{"tag", false, "a value that begins with ! needs quotes"},
	{"directive", false, "a line that begins with % needs quotes"},
	{"cannot start any token", false, "what begins with @, ` or % needs quotes"},
	{"", false,
	 "this cannot be read; check the indentation, colons, quotes and brackets here and on the line "
	 "above"},
};

static bool says(const char *words, const char *part)
{
	return words != NULL && strstr(words, part) != NULL;
}

/* In [...] and {...} a colon that begins or ends a word is taken for that of a key. */
static bool is_at_two_colons(struct line l, size_t column)
{
	const size_t from = column > 2 ? column - 2 : 0;
	const size_t to = column + 2 < l.len ? column + 2 : l.len;
	return from < to && memmem(l.text + from, to - from, "::", 2) != NULL;
}

/* What is wrong, in words, and *at where. */
static const char *explain(const struct qd_conf_text *text, const yaml_parser_t *p, yaml_mark_t *at)
{
	const struct line line = line_of(text, at->line);
	const char *tab = memchr(line.text, '\t', indent_of(line));
	if (tab != NULL) {
		at->column = (size_t)(tab - line.text);
		return "found a tab before the first word; indent with spaces";
	}
	if (is_at_two_colons(line, at->column))
		return "an IPv6 address that begins or ends with \"::\" needs quotes here, as in [\"::1\"]";
	if (says(p->problem, "mapping values are not allowed"))
		return explain_colon(text, at);
	const struct hint *h = hints;
	while (h->problem[0] != '\0' && !says(p->problem, h->problem) && !says(p->context, h->problem))
		h++;
	if (h->at_context && p->context != NULL)
		*at = p->context_mark;
	return h->words;
}

static int refuse_yaml(struct qd_conf_tree *tree, const struct qd_conf_text *text, const yaml_parser_t *p)
{
	if (p->error == YAML_MEMORY_ERROR)
		return -QD_ERR_NOMEM;
	yaml_mark_t at = p->problem_mark;
	const char *words = explain(text, p, &at);
	const struct line line = line_of(text, at.line);
	if (memmem(line.text, line.len, "\xc2\xa0", 2) != NULL)
		words = "found a no-break space, as word processors write it; write a plain one";
	return refuse(tree, at.line + 1, at.column + 1, words);
}

/* ------------------------------------------------ loading */

/* There must be one document and nothing behind it. */
static int load(struct qd_conf_tree *tree, const struct qd_conf_text *text, yaml_parser_t *parser,
		yaml_document_t *document)
{
	yaml_document_t second;
	if (yaml_parser_load(parser, document) == 0)
		return refuse_yaml(tree, text, parser);
	int status = 0;
	if (yaml_parser_load(parser, &second) == 0) {
		status = refuse_yaml(tree, text, parser);
	} else {
		const yaml_node_t *root = yaml_document_get_root_node(&second);
		if (root != NULL)
			status = refuse(tree, root->start_mark.line + 1, root->start_mark.column + 1,
					"expected one YAML document, found a second behind a line \"---\"");
		yaml_document_delete(&second);
	}
	if (status == 0)
		status = qd_conf_yaml_merge(tree, document);
	if (status != 0)
		yaml_document_delete(document);
	return status;
}

static bool begin(yaml_parser_t *parser, const struct qd_conf_text *text)
{
	if (yaml_parser_initialize(parser) == 0)
		return false;
	yaml_parser_set_input_string(parser, (const unsigned char *)text->text, text->len_bytes);
	yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING);
	return true;
}

int qd_conf_yaml_check(struct qd_conf_tree *tree, const struct qd_conf_text *text)
{
	yaml_parser_t parser;
	if (text->len_bytes >= QD_CONF_TEXT_BYTES)
		return refuse(tree, 0, 0, "expected less than 1048576 bytes, found more; shorten comments");
	int status = check_characters(tree, text);
	if (status != 0)
		return status;
	if (!begin(&parser, text))
		return -QD_ERR_NOMEM;
	status = check_limits(tree, &parser);
	yaml_parser_delete(&parser);
	return status;
}

int qd_conf_yaml_load(struct qd_conf_tree *tree, const struct qd_conf_text *text, yaml_document_t *document)
{
	yaml_parser_t parser;
	int status = qd_conf_yaml_check(tree, text);
	if (status != 0)
		return status;
	if (!begin(&parser, text))
		return -QD_ERR_NOMEM;
	status = load(tree, text, &parser, document);
	yaml_parser_delete(&parser);
	return status;
}
