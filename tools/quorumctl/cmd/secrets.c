/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/cmd/secrets.h"

#include "conf/yaml_load.h"
#include "tools/quorumctl/document.h"
#include "net/address.h"
#include "quorumd/errors.h"

#include <ctype.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define HIDDEN "(hidden)"
#define SMALL "abcdefghijklmnopqrstuvwxyz"
#define LETTERS SMALL "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define DIGITS "0123456789"
#define WORD LETTERS DIGITS "._-"

enum {
	LEAST_BYTES = 4,   /* a shorter one would be found in every text, and could be read from the gaps */
	CUT_BYTES = 12,	   /* so much of its beginning is hidden, too: messages are cut */
	ODD_BYTES = 8,	   /* a hidden word that is so long, and no plain name, may be a password */
	NUMBER_BYTES = 5,  /* a port */
	KEY_BYTES = 40,	   /* a word of a secret file that is so long is one by itself */
	FILE_BYTES = 4096, /* of a key file */
	PATH_BYTES = 512,
	STEPS_MAX = 4 * QD_YAML_ENTRIES_MAX, /* aliases multiply entries */
};

/* Parts of names whose value is secret. */
static const char *const SUSPECT[] = {"pass", "pwd",	   "pw",     "secret",	"token", "key", "credential",
				      "auth", "community", "cookie", "private", "psk",	 NULL};
/* Ends of names after which prose has one, too. */
static const char *const CERTAIN[] = {"password", "passwd", "passphrase", "pwd",	   "secret", "token",
				      "api_key",  "apikey", "api-key",	  "authorization", NULL};
static const char *const PLACES[] = {"file", "path", "dir", NULL};
/* Parameters whose value is shown, if it is one word. */
static const char *const HARMLESS[] = {"interface", "nic", "type", "fstype", "wwid", NULL};
static const char *const SWITCHES[] = {"true", "false", "yes", "no", "on", "off", "none", NULL};

/* ------------------------------------------------ names */

static bool has_any(const char *name, size_t len, const char *const *words, bool at_end)
{
	for (; *words != NULL; words++) {
		const size_t n = strlen(*words);
		for (size_t i = at_end && len > n ? len - n : 0; i + n <= len; i++)
			if (strncasecmp(name + i, *words, n) == 0)
				return true;
	}
	return false;
}

static bool is_one_of(const char *name, const char *const *words)
{
	while (*words != NULL && strcasecmp(name, *words) != 0)
		words++;
	return *words != NULL;
}

static bool is_name_byte(char c)
{
	return isalnum((unsigned char)c) != 0 || c == '_' || c == '-';
}

/* key_file: /etc/key says where one is. */
static bool names_place(const char *name, size_t len, const char *value)
{
	return value[0] == '/' && has_any(name, len, PLACES, true);
}

/* ------------------------------------------------ forms */

struct span {
	size_t at;
	size_t len; /* 0: none */
};

/* A word, or what stands in quotes. */
static struct span value_at(const char *text, size_t at)
{
	const char quote[] = {text[at], '\0'};
	if (quote[0] == '"' || quote[0] == '\'')
		return (struct span){at + 1, strcspn(text + at + 1, quote)};
	return (struct span){at, strcspn(text + at, " ")};
}

/* Of scheme://user:password@host all up to the last '@': a password may have any character. `at`: behind the slashes. */
static struct span user_at(const char *text, size_t at)
{
	const char *end = memrchr(text + at, '@', strcspn(text + at, " "));
	return (struct span){at, end != NULL ? (size_t)(end - text) - at : 0};
}

/* The secret that the name at [at, end) announces: name=VALUE, --name VALUE, name: VALUE, scheme://USER@. */
static struct span announced(const char *text, size_t at, size_t end)
{
	const char *name = text + at;
	const size_t len = end - at;
	if (strncmp(text + end, "://", 3) == 0)
		return user_at(text, end + 3);
	const size_t sign = end + strspn(text + end, "\"' ");
	const bool assigns = text[sign] == '=' || text[sign] == ':';
	const size_t value =
		assigns ? sign + 1 + strspn(text + sign + 1, " ") : end + strspn(text + end, " ");
	const bool loose = text[sign] == '=' || (name[0] == '-' && text[end] == ' ' && text[value] != '-');
	if (!(loose ? has_any(name, len, SUSPECT, false) : assigns && has_any(name, len, CERTAIN, true)) ||
	    names_place(name, len, text + value))
		return (struct span){0};
	const bool scheme =
		strncasecmp(text + value, "Bearer ", 7) == 0 || strncasecmp(text + value, "Basic ", 6) == 0;
	return value_at(text, scheme ? value + strcspn(text + value, " ") + 1 : value);
}

/* The next one from *from on. */
static struct span next_form(const char *text, size_t *from)
{
	while (text[*from] != '\0') {
		const size_t at = *from;
		while (is_name_byte(text[*from]))
			(*from)++;
		if (*from == at) {
			(*from)++;
			continue;
		}
		const struct span found = announced(text, at, *from);
		if (found.len > 0)
			return found;
	}
	return (struct span){0};
}

/* ------------------------------------------------ values under harmless names */

static bool is_all(const char *text, const char *bytes)
{
	return text[strspn(text, bytes)] == '\0';
}

/* With or without a port or the length of a prefix. */
static bool is_address(const char *value)
{
	char alone[QD_ADDRESS_TEXT_MAX];
	struct qd_address ignored;
	const size_t len = strcspn(value, strchr(value, ':') == strrchr(value, ':') ? ":/" : "/");
	const char *number = value + len + (value[len] != '\0' ? 1 : 0);
	(void)snprintf(alone, sizeof(alone), "%.*s", (int)len, value);
	return len < sizeof(alone) && qd_address_parse(alone, &ignored) && is_all(number, DIGITS) &&
	       strlen(number) <= NUMBER_BYTES;
}

/* Base64 may begin with a slash, but hardly with a folder in small letters. */
static bool is_path(const char *value)
{
	return value[0] == '/' && strspn(value + 1, SMALL) == strcspn(value + 1, "/") &&
	       is_all(value, WORD "/:");
}

/* A password can have any name and any form, so only what is known to be none is shown: so many bytes. */
static size_t harmless_bytes(const char *name, const char *value)
{
	const size_t len = strlen(value);
	const size_t scheme = strspn(value, SMALL "+");
	if ((len <= NUMBER_BYTES && is_all(value, DIGITS)) || is_one_of(value, SWITCHES) ||
	    is_address(value) || is_path(value) || (is_one_of(name, HARMLESS) && is_all(value, WORD)))
		return len;
	if (strncmp(value + scheme, "://", 3) != 0)
		return 0;
	const size_t end = scheme + 3 + strspn(value + scheme + 3, WORD ":[]");
	if (strchr(value, '@') != NULL || (value[end] != '/' && value[end] != '\0'))
		return scheme + 3;
	return value[end] == '/' ? end + 1 : end;
}

/* ------------------------------------------------ learning */

/* As it would stand in a document: cleaned. */
static void learn(struct qd_secrets *s, const char *text, size_t len)
{
	char *copy = len >= LEAST_BYTES ? strndup(text, len) : NULL;
	const bool plain = len < LEAST_BYTES || (copy != NULL && is_one_of(copy, SWITCHES));
	json_t *clean = copy != NULL ? qd_document_text(copy) : NULL;
	if (!plain &&
	    (clean == NULL || json_object_set_new(s->known, json_string_value(clean), json_true()) != 0))
		s->failed = true;
	json_decref(clean);
	free(copy);
}

/* Each piece between the separators that has so many bytes. */
static void learn_pieces(struct qd_secrets *s, const char *text, const char *separators, size_t least)
{
	for (const char *at = text; *at != '\0'; at += strspn(at, separators)) {
		const size_t len = strcspn(at, separators);
		if (len >= least)
			learn(s, at, len);
		at += len;
	}
}

/* Of what is hidden only for being unknown. Short names and addresses are not learnt: they would be missed everywhere. */
static void learn_odd_words(struct qd_secrets *s, const char *text)
{
	static const char SEPARATORS[] = " \t\r\n:/@%=&;,?'\"<>()";
	for (const char *at = text; *at != '\0'; at += strspn(at, SEPARATORS)) {
		const size_t len = strcspn(at, SEPARATORS);
		if (len >= ODD_BYTES && strspn(at, DIGITS ".") < len &&
		    (len >= CUT_BYTES || strspn(at, SMALL "._-") < len))
			learn(s, at, len);
		at += len;
	}
}

/* With user:password, the password alone; with password&more=1, the same. */
static void learn_word(struct qd_secrets *s, const char *word, size_t len)
{
	const char *colon = memchr(word, ':', len);
	const char *percent = memchr(word, '%', len); /* libiscsi's and Samba's way */
	const char *mark = colon != NULL ? colon : percent;
	const size_t first = strcspn(word, "&;\"'");
	learn(s, word, len);
	if (mark != NULL)
		learn(s, mark + 1, len - (size_t)(mark + 1 - word));
	if (first < len)
		learn(s, word, first);
}

static void learn_forms(struct qd_secrets *s, const char *text)
{
	size_t from = 0;
	for (struct span f = next_form(text, &from); f.len > 0; f = next_form(text, &from)) {
		const bool user_alone = text[f.at + f.len] == '@' && strcspn(text + f.at, ":%") >= f.len;
		if (!user_alone)
			learn_word(s, text + f.at, f.len);
	}
}

/* -pPASSWORD, -p PASSWORD, -u USER:PASSWORD. No port, and no file. */
static void learn_options(struct qd_secrets *s, const char *text)
{
	for (const char *at = strchr(text, '-'); at != NULL; at = strchr(at + 1, '-')) {
		const bool is_long = strncmp(at, "--user", 6) == 0;
		if ((at != text && at[-1] != ' ') ||
		    (!is_long && (at[1] == '\0' || strchr("pPwauU", at[1]) == NULL)))
			continue;
		const char *word = at + (is_long ? 6 : 2);
		const struct span v = value_at(word, strspn(word, " ="));
		word += v.at;
		const bool user = is_long || at[1] == 'u' || at[1] == 'U';
		if (user ? strcspn(word, ":%") < v.len
			 : strspn(word, "0123456789") < v.len && word[0] != '/' && word[0] != '-')
			learn_word(s, word, v.len);
	}
}

/* Whatever its mode and its form: one that quorumd refuses is secret all the same. */
static void learn_file(struct qd_secrets *s, const char *file)
{
	char text[FILE_BYTES + 1] = "";
	struct stat st;
	if (stat(file, &st) != 0 || !S_ISREG(st.st_mode))
		return;
	const int fd = open(file, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0)
		return;
	if (read(fd, text, FILE_BYTES) > 0) {
		const char *from = strncmp(text, "\xef\xbb\xbf", 3) == 0 ? text + 3 : text;
		learn_pieces(s, from, "\r\n", LEAST_BYTES);
		learn_pieces(s, from, " \t\r\n", KEY_BYTES);
	}
	explicit_bzero(text, sizeof(text));
	(void)close(fd); /* it was only read */
}

/* ------------------------------------------------ a configuration */

/* A map or list on the way down. */
struct level {
	const yaml_node_t *node;
	size_t next;
	size_t path_len;
	const char *name;   /* the last key */
	bool secret;	    /* all below it */
	bool parameter;	    /* it, or all below it */
	const char *before; /* of a list: its last word */
};

struct walk {
	struct qd_secrets *secrets;
	yaml_document_t document;
	json_t *lines;
	char path[PATH_BYTES];
};

/* Line by line: a value ends with its line. */
static void learn_script(struct qd_secrets *s, const char *text)
{
	for (const char *at = text; *at != '\0'; at += strspn(at, "\r\n")) {
		const size_t len = strcspn(at, "\r\n");
		char *line = strndup(at, len);
		s->failed = s->failed || line == NULL;
		if (line != NULL) {
			learn_forms(s, line);
			learn_options(s, line);
		}
		free(line);
		at += len;
	}
}

/* How much of a value may be shown. Options are hidden whole, for every program has its own. */
static size_t classify(struct walk *w, const struct level *l, const char *value)
{
	struct qd_secrets *s = w->secrets;
	const bool of_groups = strncmp(w->path, "groups", 6) == 0;
	char *pair = NULL;
	if (strncmp(w->path, "scripts", 7) == 0) {
		learn_script(s, value);
		return 0;
	}
	if (asprintf(&pair, "%s %s", l->before != NULL && l->before[0] == '-' ? l->before : "", value) < 0) {
		s->failed = true;
		return 0;
	}
	learn_forms(s, pair);
	learn_options(s, pair);
	free(pair);
	if (l->secret && names_place(l->name, strlen(l->name), value)) {
		if (!of_groups) /* theirs may lie on a disk that hangs */
			learn_file(s, value);
		return strlen(value);
	}
	if (l->secret) {
		learn_pieces(s, value, "\r\n", LEAST_BYTES);
		return 0;
	}
	const bool command = of_groups && !l->parameter && strcmp(l->name, "command") == 0;
	if (command || l->parameter || (of_groups && strcmp(l->name, "check_http") == 0)) {
		const size_t shown = !command		 ? harmless_bytes(l->name, value)
				     : l->before != NULL ? 0
							 : strcspn(value, " \t\n");
		learn_odd_words(s, value + shown);
		if (!command)
			learn_pieces(s, value + shown, "\r\n", CUT_BYTES);
		return shown;
	}
	size_t from = 0;
	const struct span form = next_form(value, &from);
	const bool assigns = form.len > 0 && value[form.at + form.len] != '@';
	if (value[0] != '-' && strstr(value, " -") == NULL)
		return assigns ? form.at : strlen(value);
	learn_pieces(s, value, "\r\n", CUT_BYTES);
	return 0;
}

static void add_line(struct walk *w, const struct level *l, const yaml_node_t *scalar)
{
	const char *value = (const char *)scalar->data.scalar.value;
	const size_t shown = classify(w, l, value);
	char *line = NULL;
	if (asprintf(&line, "%s: %.*s%s", w->path, (int)shown, value,
		     value[shown] == '\0'  ? ""
		     : value[shown] == ' ' ? " " HIDDEN
					   : HIDDEN) < 0) {
		w->secrets->failed = true;
		return;
	}
	w->secrets->failed =
		json_array_append_new(w->lines, qd_document_text(line)) != 0 || w->secrets->failed;
	free(line);
}

/* The key of a resource; a group may have that name, too. */
static bool is_environment(const char *path)
{
	const char *key = strrchr(path, '.');
	return strncmp(path, "groups.", 7) == 0 && key != path + 6 && strcmp(key, ".environment") == 0;
}

/* The next entry of a level, as a level of its own, with its path in w->path. Without a node: there is none. */
static struct level descend(struct walk *w, struct level *l)
{
	const yaml_node_t *n = l->node;
	struct level below = {
		.name = l->name, .secret = l->secret, .parameter = l->parameter, .before = l->before};
	const size_t i = l->next++;
	w->path[l->path_len] = '\0';
	if (n->type == YAML_SEQUENCE_NODE && n->data.sequence.items.start + i < n->data.sequence.items.top) {
		below.node = yaml_document_get_node(&w->document, n->data.sequence.items.start[i]);
		l->before = below.node != NULL && below.node->type == YAML_SCALAR_NODE
				    ? (const char *)below.node->data.scalar.value
				    : "";
	} else if (n->type == YAML_MAPPING_NODE &&
		   n->data.mapping.pairs.start + i < n->data.mapping.pairs.top) {
		const yaml_node_pair_t *pair = &n->data.mapping.pairs.start[i];
		const char *key = qd_conf_tree_scalar(yaml_document_get_node(&w->document, pair->key));
		below.node = yaml_document_get_node(&w->document, pair->value);
		below.name = key != NULL ? key : "?";
		/* A node or a group may be called keycloak. */
		below.secret = strcmp(w->path, "nodes") != 0 &&
			       has_any(below.name, strlen(below.name), SUSPECT, false);
		below.parameter =
			l->parameter || strcmp(l->name, "parameters") == 0 || is_environment(w->path);
		below.before = NULL;
		(void)snprintf(w->path + l->path_len, sizeof(w->path) - l->path_len, "%s%s",
			       l->path_len > 0 ? "." : "", below.name);
	}
	below.path_len = strlen(w->path);
	return below;
}

static void walk_all(struct walk *w)
{
	struct level levels[QD_YAML_DEPTH_MAX + 1] = {
		{.node = yaml_document_get_root_node(&w->document), .name = ""}};
	size_t depth = levels[0].node != NULL ? 1 : 0;
	for (size_t steps = 0; depth > 0 && steps < STEPS_MAX; steps++) {
		const struct level below = descend(w, &levels[depth - 1]);
		if (below.node == NULL)
			depth--;
		else if (below.node->type == YAML_SCALAR_NODE)
			add_line(w, &below, below.node);
		else if (depth <= QD_YAML_DEPTH_MAX) /* deeper only by an alias, of what was seen above */
			levels[depth++] = below;
	}
	w->secrets->failed = w->secrets->failed || depth > 0;
}

json_t *qd_secrets_learn(struct qd_secrets *s, const struct qd_conf_text *text)
{
	static struct qd_conf_messages ignored;
	struct qd_conf_tree tree = {.file = text->name, .messages = &ignored};
	struct walk w = {.secrets = s};
	ignored = (struct qd_conf_messages){0};
	const int rc = qd_conf_yaml_load(&tree, text, &w.document);
	s->failed = s->failed || rc == -QD_ERR_NOMEM;
	if (rc != 0)
		return NULL;
	w.lines = json_array();
	walk_all(&w);
	yaml_document_delete(&w.document);
	return w.lines;
}

/* ------------------------------------------------ hiding */

static void mark_known(const struct qd_secrets *s, const char *text, size_t len, bool *marks)
{
	for (void *i = json_object_iter(s->known); i != NULL; i = json_object_iter_next(s->known, i)) {
		const char *secret = json_object_iter_key(i);
		const size_t head = strnlen(secret, CUT_BYTES);
		const char *at = memmem(text, len, secret, head);
		for (; at != NULL; at = memmem(at + 1, len - (size_t)(at + 1 - text), secret, head))
			for (size_t k = 0; secret[k] != '\0' && at[k] == secret[k]; k++)
				marks[(size_t)(at - text) + k] = true;
	}
}

/* All are marked before one is replaced: they may overlap. */
static bool hide_in(void *context, json_t *v)
{
	const char *text = json_string_value(v);
	const size_t len = strlen(text);
	bool *marks = calloc(len + 1, sizeof(*marks));
	char *rest = malloc((len / 2 + 1) * sizeof(HIDDEN) + 1); /* every other byte */
	bool done = marks != NULL && rest != NULL;
	if (done) {
		size_t from = 0;
		size_t n = 0;
		mark_known(context, text, len, marks);
		for (struct span f = next_form(text, &from); f.len > 0; f = next_form(text, &from))
			memset(marks + f.at, true, f.len);
		for (size_t i = 0; i < len; i++) {
			if (!marks[i]) {
				rest[n++] = text[i];
			} else if (i == 0 || !marks[i - 1]) {
				memcpy(rest + n, HIDDEN, sizeof(HIDDEN));
				n += strlen(HIDDEN);
			}
		}
		done = json_string_setn_nocheck(v, rest, n) == 0;
	}
	free(marks);
	free(rest);
	return done;
}

void qd_secrets_hide(struct qd_secrets *s, json_t *document)
{
	/* Cleaned again: half of a character may be left. */
	if (!qd_document_clean(document) || !qd_document_each_text(document, hide_in, s) ||
	    !qd_document_clean(document))
		s->failed = true;
}
