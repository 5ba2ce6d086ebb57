/* SPDX-License-Identifier: Apache-2.0 */
/* Flushes the files that the next start needs. cat, cp and scp leave a new file in memory for half a minute; after a
 * power cut in that time it is empty or full of zeros, and the node would not come back. */
#ifndef QD_STORE_NODE_FILES_H
#define QD_STORE_NODE_FILES_H

#include "conf/conf.h"

#define QD_NODE_FILES_NOT_FLUSHED "%s is not flushed to the disk: %s: a power cut may lose it; run sync"

/* The configuration `file`, the files that its node settings name, and their folders. Returns at once: a thread waits
 * for the disk, with the caller's rights, and logs what fails. 0, or an errno if there is no thread. */
int qd_node_files_flush(const char *file, const struct qd_conf *conf);

#endif
