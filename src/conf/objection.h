/* SPDX-License-Identifier: Apache-2.0 */
/* Formats the reason why a configuration change is refused, and the fix, as a sentence. */
#ifndef QD_CONF_OBJECTION_H
#define QD_CONF_OBJECTION_H

#include "conf/conf.h"
#include "group/change.h"

enum { QD_OBJECTION_TEXT_MAX = 480 };

/* `conf` names the nodes. "" for QD_OBJECTION_NONE. */
void qd_objection_text(const struct qd_objection *o, const struct qd_conf *conf,
		       char to[QD_OBJECTION_TEXT_MAX]);

#endif
