/* SPDX-License-Identifier: Apache-2.0 */
/* Installs the files of a join bundle on this machine, all or none. An existing file is never replaced. Each file
 * appears atomically and durably, the configuration last, so the same bundle can be installed again after a crash. */
#ifndef QD_QUORUMCTL_SETUP_BUNDLE_INSTALL_H
#define QD_QUORUMCTL_SETUP_BUNDLE_INSTALL_H

#include "tools/quorumctl/setup/bundle.h"

struct qd_bundle_install {
	const char *command;		   /* for messages */
	bool written[QD_BUNDLE_FILES_MAX]; /* false: it was there, and the same */
	json_t *made;			   /* paths of files and folders, oldest first */
};

/* `p` begins as zeros but for `command`; the join bundle's first file has its path. 0; or the exit status after messages, which name every file that
 * differs. Ended by qd_bundle_install_end() in any case. `state_dir` is made, too. */
int qd_bundle_install_begin(struct qd_bundle_install *p, const struct qd_bundle *bundle,
			    const char *state_dir);

/* Without `keep`, what was made is removed. */
void qd_bundle_install_end(struct qd_bundle_install *p, bool keep);

#endif
