/* SPDX-License-Identifier: Apache-2.0 */
/* Passes a text that is too long for a packet of the control socket, as a sealed memfd alongside the packet. A sealed
 * memfd can neither change nor shrink, so the receiver need not trust the sender to map it. */
#ifndef QD_CONTROL_TEXT_H
#define QD_CONTROL_TEXT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* A text that was mapped; NULL: none. */
struct qd_control_text {
	char *text;
	size_t len_bytes;
};

/* A sealed copy; the caller closes it. -1: no memory or no descriptor. */
int qd_control_text_make(const char *text, size_t len_bytes);

/* The same of what `write` writes: asked without room it says how many bytes that is, 0 for none. *len_bytes becomes that; -1 for
 * none, too. */
typedef size_t qd_control_write_fn(void *context, void *to, size_t cap_bytes);
int qd_control_text_write(qd_control_write_fn *write, void *context, size_t *len_bytes);

/* Map what came, for reading. False: it is not sealed, empty, or longer than most_bytes. fd stays the caller's. */
bool qd_control_text_map(int fd, size_t most_bytes, struct qd_control_text *out);
void qd_control_text_unmap(struct qd_control_text *t);

/* One packet with a descriptor beside it, or without (fd -1). As send(): never blocks, the bytes sent or -1. */
ssize_t qd_control_text_send(int socket, const uint8_t *packet, size_t len_bytes, int fd);

/* As recv(): *fd becomes the descriptor beside the packet, the caller's from now on; -1: there is none, or several. */
ssize_t qd_control_text_receive(int socket, uint8_t *packet, size_t cap_bytes, int *fd);

#endif
