/* SPDX-License-Identifier: Apache-2.0 */
/* Code shared by the OCF agents that are written in C: exit statuses, parameters, and reporting the reason for a
 * failure. */
#ifndef QD_OCF_ACTION_H
#define QD_OCF_ACTION_H

#include "group/ocf_status.h"

#include <stdbool.h>

/* The metadata is one string: QD_OCF_AGENT(), a QD_OCF_PARAMETER() for each parameter, QD_OCF_ACTIONS(). It lists neither
 * suspend nor resume: OCF's schema has no such actions, and its tester refuses an agent that lists them. */
/* clang-format off */
#define QD_OCF_AGENT(name, version, summary, description) \
	"<?xml version=\"1.0\"?>\n" \
	"<!DOCTYPE resource-agent SYSTEM \"ra-api-1.dtd\">\n" \
	"<resource-agent name=\"" name "\" version=\"" version "\">\n" \
	"<version>1.1</version>\n" \
	"<longdesc lang=\"en\">\n" description "\n</longdesc>\n" \
	"<shortdesc lang=\"en\">" summary "</shortdesc>\n" \
	"<parameters>\n"
#define QD_OCF_PARAMETER(name, unique, required, content, summary, description) \
	"<parameter name=\"" name "\" unique=\"" #unique "\" required=\"" #required "\">\n" \
	"<longdesc lang=\"en\">" description "</longdesc>\n" \
	"<shortdesc lang=\"en\">" summary "</shortdesc>\n" \
	"<content " content "/>\n" \
	"</parameter>\n"
#define QD_OCF_STRING "type=\"string\""
#define QD_OCF_BOOLEAN(fallback) "type=\"boolean\" default=\"" fallback "\""
#define QD_OCF_MONITOR(timeout, interval, depth) \
	"<action name=\"monitor\" timeout=\"" timeout "\" interval=\"" interval "\" depth=\"" #depth "\"/>\n"
#define QD_OCF_ACTIONS(timeout, monitors) \
	"</parameters>\n" \
	"<actions>\n" \
	"<action name=\"start\" timeout=\"" timeout "\"/>\n" \
	"<action name=\"stop\" timeout=\"" timeout "\"/>\n" monitors \
	"<action name=\"validate-all\" timeout=\"20s\"/>\n" \
	"<action name=\"meta-data\" timeout=\"5s\"/>\n" \
	"</actions>\n" \
	"</resource-agent>\n"
/* clang-format on */

/* Of the environment; "" where it is not set. */
const char *qd_ocf_variable(const char *name);

/* A parameter that is yes or no. *out keeps its default if it is not set. False, after a message: it is
 * neither. Only validate-all fails for that, because an earlier release may have stored the value. */
bool qd_ocf_switch(const char *name, bool *out);

/* Prints the reason, which the cluster shows, and returns `status`. */
enum qd_ocf_status qd_ocf_fail(enum qd_ocf_status status, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

#endif
