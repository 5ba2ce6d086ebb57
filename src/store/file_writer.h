/* SPDX-License-Identifier: Apache-2.0 */
/* Writes an informational file in state_dir: no decision reads it or waits for it. A dedicated thread replaces the
 * whole file, because in the state store's thread the write would delay promises. */
#ifndef QD_STORE_FILE_WRITER_H
#define QD_STORE_FILE_WRITER_H

#include "core/trace.h"

struct qd_file_writer;

/* Pointers are borrowed until qd_file_writer_close(). */
struct qd_file_writer_config {
	const char *state_dir; /* copied */
	const char *file;
	const char *what; /* it holds, for messages: "history" */
	size_t cap_bytes;
	struct qd_span gather;	 /* between a change and its write */
	const uint64_t *changes; /* grows with each change of what it holds */
	bool (*read)(void *contents, const uint8_t *data, size_t len_bytes); /* false: it cannot be used */
	size_t (*write)(void *contents, uint8_t *to);			     /* the length, above 0 */
	void *contents;
	void (*log_fn)(void *context, enum qd_trace_level level, const char *text);
	void *context;
};

/* Reads the file, and blocks for that as files do: for the start. One that cannot be used is said, and replaced at the next
 * change. 0 or -QD_ERR_NOMEM. */
int qd_file_writer_open(const struct qd_file_writer_config *config, struct qd_file_writer **out);

/* As often as one likes; never blocks. What has changed is written at the first call that is `gather` later. */
void qd_file_writer_tick(struct qd_file_writer *d, struct qd_mono now);
struct qd_mono qd_file_writer_deadline(const struct qd_file_writer *d);

/* Writes what is left. A thread that hangs in the disk is left behind after a second, with its memory. Takes NULL. */
void qd_file_writer_close(struct qd_file_writer *d);

#endif
