/* SPDX-License-Identifier: Apache-2.0 */
/* quorumctl import: reads the files, and prints the result. */
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/import/luns.h"
#include "tools/quorumctl/import/xml.h"
#include "tools/quorumctl/property.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/utsname.h>

/* A CIB may be larger than qd_conf_read_file() allows. One byte beyond the limit makes the parsers refuse it. */
static int read_file(struct qd_conf_text *text, char **bytes)
{
	text->text = *bytes = malloc(QD_XML_BYTES_MAX + 1);
	if (*bytes == NULL)
		return QD_CTL_FAIL(QD_ERR_NOMEM, "import: out of memory");
	FILE *file = strcmp(text->name, "-") == 0 ? stdin : fopen(text->name, "re");
	if (file == NULL)
		return QD_CTL_FAIL(QD_ERR_IO, "%s: %s", text->name, qd_conf_read_why(errno));
	text->len_bytes = fread(*bytes, 1, QD_XML_BYTES_MAX + 1, file);
	const int problem = ferror(file) != 0 ? errno : 0;
	if (file != stdin)
		(void)fclose(file); /* nothing was written */
	return problem != 0 ? QD_CTL_FAIL(QD_ERR_IO, "%s: %s", text->name, qd_conf_read_why(problem)) : 0;
}

static int print(const json_t *result, bool json)
{
	const json_t *findings = json_object_get(result, "findings");
	const char *text = json_string_value(json_object_get(result, "configuration"));
	for (size_t i = 0; !json && i < json_array_size(findings); i++)
		(void)fprintf(stderr, "%s\n", qd_prop_text(json_array_get(findings, i), "text"));
	if (json ? json_dumpf(result, stdout, JSON_INDENT(2)) != 0 || putchar('\n') == EOF
		 : text != NULL && fputs(text, stdout) == EOF)
		return QD_CTL_FAIL(QD_ERR_IO, "standard output cannot be written");
	if (text == NULL)
		return qd_ctl_exit_status(QD_ERR_CONFIG);
	return json_array_size(findings) > 0 ? QD_CTL_DEGRADED : 0;
}

static int run_pacemaker(int argc, char **argv)
{
	struct qd_conf_text cib = {0}, corosync = {0};
	char *cib_bytes = NULL, *corosync_bytes = NULL;
	bool json = false;
	const struct qd_ctl_option options[] = {
		{NULL, NULL, &cib.name}, {"--corosync", NULL, &corosync.name}, {"--json", &json, NULL}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	if (status != 0)
		return status;
	if (cib.name == NULL)
		return QD_CTL_MISUSE("import pacemaker: name a file with the output of \"cibadmin --query\"");
	status = read_file(&cib, &cib_bytes);
	if (status == 0 && corosync.name != NULL)
		status = read_file(&corosync, &corosync_bytes);
	if (status == 0) {
		struct qd_luns luns = {0};
		struct utsname host = {0};
		(void)uname(&host); /* cannot fail with a buffer of its own */
		const struct qd_pacemaker_machine machine = {host.nodename, qd_luns_find, &luns};
		json_t *result =
			qd_pacemaker_import(&cib, corosync.name != NULL ? &corosync : NULL, &machine);
		qd_luns_free(&luns);
		status = result != NULL ? print(result, json)
					: QD_CTL_FAIL(QD_ERR_NOMEM, "import: out of memory");
		json_decref(result);
	}
	free(cib_bytes);
	free(corosync_bytes);
	return status;
}

int qd_ctl_import_run(int argc, char **argv)
{
	static const struct qd_ctl_command commands[] = {
		{"pacemaker", run_pacemaker, "CIB [--corosync FILE] [--json]",
		 "Print a cluster configuration for a Pacemaker cluster. Changes nothing.\n"
		 "Run it as root on one of the nodes: then it finds the shared disks.\n"
		 "What it cannot express is named on standard error; see quorumd-pacemaker(7).\n\n"
		 "  CIB              a file with the output of cibadmin\n"
		 "  --corosync FILE  corosync.conf, for the nodes' addresses\n"
		 "  --json           the configuration and the findings as JSON\n\n"
		 "Exit status: 0 printed, 1 printed with findings, 74 a file cannot be read, 78 refused.\n"},
	};
	return qd_ctl_dispatch("quorumctl import", commands, QD_COUNT(commands), argc, argv);
}
