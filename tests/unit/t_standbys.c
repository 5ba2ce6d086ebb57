/* SPDX-License-Identifier: Apache-2.0 */
/* What nodes say of the groups that they could start: on its way, and in the documents. */
#include "unit.h"

#include "api/render/json.h"
#include "api/render/metrics.h"
#include "shown_groups.h"

#include <jansson.h>

static struct shown shown;
static struct qd_table *table;
static struct qd_standbys_own own;
static struct qd_standbys said, heard;
static uint8_t bytes[QD_STANDBYS_BYTES_MAX];

static void says(const char *group, enum qd_readiness could, const char *text)
{
	struct qd_standby_report before;
	struct qd_standby_report told = {.is = {.group = qd_group_id(group), .could = could}};
	told.is.resource = text[0] != '\0' ? qd_group_id(strcmp(group, "web") == 0 ? "server" : "db") : 0;
	(void)snprintf(told.text, sizeof(told.text), "%s", text);
	qd_standbys_note(&own, table, &told, &before);
	qd_standbys_gather(&own, &said);
}

/* ------------------------------------------------ on its way */

static void refuses_what_is_none(void)
{
	static const uint8_t report[] = {2, 0, 0, 0, 0, 0};
	own.count = 0;
	says("web", QD_READINESS_NO, "it lacks something");
	says("db", QD_READINESS_YES, "");
	says("removed", QD_READINESS_NO, "never mind");
	const size_t len = qd_standbys_write(&said, bytes);
	for (size_t cut = 0; cut < len; cut++)
		UNIT_EQUAL(qd_standbys_read(&heard, 2, bytes, cut), 0);
	UNIT_EQUAL(qd_standbys_read(&heard, 2, bytes, len + 6), len);
	said.node = 2;
	UNIT_OK(heard.count == 2 && memcmp(&heard, &said, sizeof(said)) == 0);
	/* An older program begins with its report. */
	UNIT_EQUAL(qd_standbys_read(&heard, 2, report, sizeof(report)), 0);
	UNIT_OK(heard.node == 0 && heard.count == 0);
	said.list[0].text = 2;
	UNIT_EQUAL(qd_standbys_read(&heard, 2, bytes, qd_standbys_write(&said, bytes)), 0);
	said.list[0] = said.list[1];
	UNIT_EQUAL(qd_standbys_read(&heard, 2, bytes, qd_standbys_write(&said, bytes)), 0);
}

static void keeps_the_worst_reasons(void)
{
	own.count = QD_GROUPS_MAX;
	for (uint32_t i = 0; i < own.count; i++) {
		own.list[i].is = (struct qd_standby){
			.group = i + 1, .could = i < 200 ? QD_READINESS_PERHAPS : QD_READINESS_NO};
		(void)snprintf(own.list[i].text, QD_STANDBY_TEXT_MAX, "%0*" PRIu32, QD_STANDBY_TEXT_MAX - 1,
			       i < 200 ? i : 200 + i % 2);
	}
	qd_standbys_gather(&own, &said);
	UNIT_OK(qd_standbys_read(&heard, 2, bytes, qd_standbys_write(&said, bytes)) > 0);
	UNIT_TEXT(said.texts[qd_standbys_find(&said, 256)->text - 1], own.list[255].text);
	UNIT_EQUAL(qd_standbys_find(&said, 200)->text, 0);
	/* None of these is in the table. */
	says("web", QD_READINESS_YES, "");
	UNIT_EQUAL(said.count, 1);
}

/* ------------------------------------------------ documents */

/* alpha has said `said`, with that configuration; NULL: nothing. */
static void show(const uint64_t *config)
{
	shown_fill(&shown, table);
	if (config != NULL) {
		said.node = 1;
		said.config = *config;
		shown_groups(&shown)->standbys_at = (uint32_t)shown.len_bytes;
		memcpy(shown.block + shown.len_bytes, &said, sizeof(said));
		shown.len_bytes += sizeof(said);
		shown_groups(&shown)->standby_count = 1;
	}
	UNIT_OK(qd_control_groups_check(shown.block, shown.len_bytes) != NULL);
}

static bool has(char *document, const char *text)
{
	json_t *parsed = json_loads(document, 0, NULL);
	char *compact = parsed != NULL ? json_dumps(parsed, JSON_COMPACT) : NULL;
	const bool is = strstr(compact != NULL ? compact : document, text) != NULL;
	json_decref(parsed);
	free(compact);
	free(document);
	return is;
}

static bool status_has(const char *text)
{
	return has(qd_json_status(&shown.snapshot, shown_groups(&shown)), text);
}

static void unknown_is_no_yes(void)
{
	static const char unknown[] =
		"\"standby\":{\"unknown\":[\"alpha\"],\"yes\":[],\"perhaps\":[],\"no\":[]}";
	const uint64_t other = table->config + 1;
	own.count = 0;
	says("web", QD_READINESS_YES, "");
	show(NULL);
	UNIT_OK(status_has(unknown) && !status_has("\"code\":\"standby\""));
	show(&other);
	UNIT_OK(status_has(unknown));
	show(&table->config);
	UNIT_OK(status_has("\"standby\":{\"unknown\":[],\"yes\":[\"alpha\"]"));
	says("web", QD_READINESS_NO, "gone");
	show(&other);
	UNIT_OK(status_has("\"no\":[{\"node\":\"alpha\",\"resource\":\"server\",\"reason\":\"gone\"}]"));
}

static void warns_of_what_is_wanted(void)
{
	own.count = 0;
	says("db", QD_READINESS_NO, "gone");
	says("web", QD_READINESS_PERHAPS, "no data");
	show(&table->config);
	UNIT_OK(status_has("\"resource\":\"db\",\"reason\":\"gone\"") && !status_has("\"code\":\"standby\""));
	UNIT_OK(has(qd_json_why(&shown.snapshot, shown_groups(&shown)),
		    "Whether node alpha could take over web only a start would show: server: no data."));
	says("web", QD_READINESS_NO, "\x1b[2J\xff");
	said.list[0].is.boots = said.list[1].is.boots = qd_group_id("server");
	show(&table->config);
	UNIT_OK(status_has("{\"code\":\"standby\",\"text\":\"Node alpha could not take over web: server: "
			   "\\\\x1b[2J\\\\xff.\",\"about\":\"alpha\"}"));
	UNIT_OK(status_has(
		"{\"code\":\"enabled-at-boot\",\"text\":\"On node alpha systemd starts /s at boot"));
	UNIT_OK(has(qd_metrics(&shown.snapshot, shown_groups(&shown)),
		    "quorumd_standby_groups{peer=\"alpha\",answer=\"no\"} 1\n"));
}

static const struct unit_test TESTS[] = {
	{"what is cut, out of order, or of an older program says nothing", refuses_what_is_none},
	{"where reasons find no room, those of a no are kept", keeps_the_worst_reasons},
	{"silence, and a yes about another configuration, are unknown", unknown_is_no_yes},
	{"a no about a wanted group is warned of, and its words stay text", warns_of_what_is_wanted},
};

int main(void)
{
	table = shown_table();
	const int status = unit_run("t_standbys", TESTS, UNIT_COUNT(TESTS));
	free(table);
	return status;
}
