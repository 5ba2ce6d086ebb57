/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/output.h"

#include "os/line_level.h"
#include "os/spool.h"
#include "runner/process/log.h"
#include "runner/process/secrets.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum {
	NAME_BYTES = 160,
	LINE_BYTES = 512, /* longer ones are cut into several */
	READ_BYTES = 4096,
	PIPES_PER_STEP = 8,
	BRIEF_LINES = 20,
	BURST_LINES = 1000, /* in BURST_S: a journal that gets much more drops the lines of quorumd, too */
	BURST_S = 10,
	WORDS_READS = 16, /* as much as a pipe holds */
};

struct qd_output {
	struct qd_output *next;
	struct qd_output **at; /* what points to it */
	int fd;
	bool brief;
	enum qd_trace_level least; /* lines below it are not kept */
	bool asked;		   /* its last line was requested */
	bool held;		   /* of a command: it may be requested again */
	uint64_t line_count;
	time_t burst; /* which BURST_S these are of; a brief one counts all */
	size_t line_len;
	bool goes_on; /* the line before was cut */
	char name[NAME_BYTES];
	char line[LINE_BYTES];
};

static void add(struct qd_outputs *o, struct qd_output *out)
{
	out->next = o->first;
	out->at = &o->first;
	if (out->next != NULL)
		out->next->at = &out->next;
	o->first = out;
}

static void end(const struct qd_outputs *o, struct qd_output *out)
{
	if (out->fd < 0)
		return;
	/* A process that is just being started may have it, too: closing it would not be enough. */
	(void)epoll_ctl(o->epoll_fd, EPOLL_CTL_DEL, out->fd, NULL);
	(void)close(out->fd); /* read-only */
	out->fd = -1;
}

static void drop_if_unused(struct qd_output *out)
{
	if (out->fd >= 0 || !out->asked || out->held)
		return;
	*out->at = out->next;
	if (out->next != NULL)
		out->next->at = out->at;
	free(out);
}

bool qd_outputs_open(struct qd_outputs *o)
{
	o->first = NULL;
	o->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
	return o->epoll_fd >= 0;
}

void qd_outputs_set_folder(struct qd_outputs *o, const char *folder)
{
	const bool kept = folder[0] != '\0' && qd_spool_make(folder);
	const bool said = o->unkept;
	o->unkept = folder[0] != '\0' && !kept;
	if (o->unkept && !said)
		qd_log_line(QD_LEVEL_NOTICE, "what resources print is in the journal alone: %s: %s", folder,
			    errno == ENOTSUP ? "run_dir is on no memory file system"
					     : strerrordesc_np(errno));
	(void)snprintf(o->folder, sizeof(o->folder), "%s", kept ? folder : "");
}

void qd_outputs_close(struct qd_outputs *o)
{
	struct qd_output *next = NULL;
	for (struct qd_output *out = o->first; out != NULL; out = next) {
		next = out->next;
		end(o, out);
		free(out);
	}
	o->first = NULL;
	if (o->epoll_fd >= 0)
		(void)close(o->epoll_fd); /* nothing is written to it */
	o->epoll_fd = -1;
}

/* It takes `reader`, also when it fails: NULL. */
static struct qd_output *watch(struct qd_outputs *o, const struct qd_output_source *source, int reader)
{
	static const enum qd_trace_level least[QD_OUTPUT_COUNT] = {QD_LEVEL_DEBUG, QD_LEVEL_WARNING,
								   QD_LEVEL_COUNT};
	struct qd_output *out = calloc(1, sizeof *out);
	struct epoll_event event = {.events = EPOLLIN, .data.ptr = out};
	if (out == NULL || fcntl(reader, F_SETFL, O_NONBLOCK) != 0 ||
	    epoll_ctl(o->epoll_fd, EPOLL_CTL_ADD, reader, &event) != 0) {
		(void)close(reader); /* read-only */
		free(out);
		return NULL;
	}
	(void)snprintf(out->name, sizeof out->name, "%s/%s", source->group, source->resource);
	out->brief = source->brief;
	out->held = source->is_command;
	out->least = least[source->filter];
	out->fd = reader;
	add(o, out);
	return out;
}

/* See orphan_output.h. Without /proc it stays as it is. */
static int open_both_ways(int writer)
{
	char path[32];
	(void)snprintf(path, sizeof path, "/proc/self/fd/%d", writer);
	const int both = open(path, O_RDWR | O_CLOEXEC);
	if (both < 0)
		return writer;
	(void)close(writer); /* nothing was written to it */
	return both;
}

int qd_output_make(struct qd_outputs *o, const struct qd_output_source *source, struct qd_output **made)
{
	int fds[2] = {-1, -1};
	*made = NULL;
	if (o->epoll_fd < 0 || pipe2(fds, O_CLOEXEC) != 0)
		return -1;
	*made = watch(o, source, fds[0]);
	if (*made != NULL)
		return source->brief ? fds[1] : open_both_ways(fds[1]); /* a check may end with its runner */
	(void)close(fds[1]);						/* nothing was written to it */
	return -1;
}

bool qd_output_adopt(struct qd_outputs *o, const struct qd_output_source *source, int reader)
{
	struct qd_output *out = watch(o, source, reader);
	if (out != NULL)
		out->asked = true; /* nobody will */
	return out != NULL;
}

/* Lines that came at once, to be kept. */
struct batch {
	size_t len;
	char text[READ_BYTES + LINE_BYTES + 2];
};

static void keep_line(const struct qd_output *out, struct batch *k)
{
	if (out->brief || out->line_len + 1 > sizeof k->text - k->len)
		return;
	memcpy(k->text + k->len, out->line, out->line_len);
	if (k->text[k->len] == '\x01') /* which begins the head of several lines there */
		k->text[k->len] = ' ';
	k->len += out->line_len;
	k->text[k->len++] = '\n';
}

static void keep(const struct qd_outputs *o, const struct qd_output *out, const struct batch *k)
{
	struct timespec now = {0};
	char name[NAME_BYTES];
	if (o->folder[0] == '\0' || k->len == 0)
		return;
	(void)snprintf(name, sizeof name, "%s", out->name);
	name[strcspn(name, "/")] = ':';
	(void)clock_gettime(CLOCK_REALTIME, &now); /* cannot fail for this clock; only for people anyway */
	qd_spool_put(o->folder, name, (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000, k->text, k->len);
}

static uint64_t lines_over(const struct qd_output *out)
{
	const uint64_t most = out->brief ? BRIEF_LINES : BURST_LINES;
	return out->line_count > most ? out->line_count - most : 0;
}

static void put_line(struct qd_output *out, struct batch *k)
{
	if (out->line_len == 0)
		return;
	const char *text = NULL;
	const bool cut = out->line_len == sizeof out->line - 1;
	out->line[out->line_len] = '\0';
	qd_secrets_mask(out->line, cut || out->goes_on);
	out->line_len = strlen(out->line);
	out->goes_on = cut;
	const enum qd_trace_level level = qd_line_level(out->line, &text);
	if (level < out->least) {
		out->line_len = 0;
		return;
	}
	keep_line(out, k);
	out->line_count++;
	if (lines_over(out) == 0)
		qd_log_line(level, "%s: %s", out->name, text);
	else if (lines_over(out) == 1 && !out->brief)
		qd_log_line(QD_LEVEL_WARNING, "%s: more than %d lines in %d s: the rest is left out here",
			    out->name, BURST_LINES, BURST_S);
	out->line_len = 0;
}

static void count_anew(struct qd_output *out)
{
	struct timespec now = {0};
	(void)clock_gettime(CLOCK_BOOTTIME, &now); /* cannot fail for this clock */
	if (out->brief || out->burst == now.tv_sec / BURST_S)
		return;
	out->burst = now.tv_sec / BURST_S;
	out->line_count = 0;
}

/* Nothing more comes. */
static void put_last(struct qd_output *out, struct batch *k)
{
	const char *text = NULL;
	put_line(out, k); /* it may have no newline */
	if (lines_over(out) == 0)
		return;
	const enum qd_trace_level level = qd_line_level(out->line, &text);
	qd_log_line(level > QD_LEVEL_NOTICE ? level : QD_LEVEL_NOTICE,
		    "%s: %" PRIu64 " lines more, the last one: %s", out->name, lines_over(out),
		    level >= out->least ? text : "(left out)");
}

/* False: there is no more now; its fd is -1 when there never will be. */
static bool read_one(const struct qd_outputs *o, struct qd_output *out)
{
	char text[READ_BYTES];
	struct batch k;
	k.len = 0;
	count_anew(out);
	const ssize_t n = read(out->fd, text, sizeof text);
	for (ssize_t i = 0; i < n; i++) {
		if (text[i] == '\n' || out->line_len == sizeof out->line - 1)
			put_line(out, &k);
		if (text[i] != '\n')
			out->line[out->line_len++] =
				text[i] != '\0' ? text[i] : ' '; /* it would end the line */
	}
	if (n > 0 || (n < 0 && (errno == EAGAIN || errno == EINTR))) {
		keep(o, out, &k);
		return n > 0;
	}
	put_last(out, &k);
	keep(o, out, &k);
	/* All who could write to it have ended. */
	end(o, out);
	return false;
}

static enum qd_trace_level read_last_line(const struct qd_outputs *o, struct qd_output *out, char *to,
					  size_t cap_bytes)
{
	for (int i = 0; out->fd >= 0 && i < WORDS_READS && read_one(o, out); i++)
		;
	/* After the end of a line its text is still there. */
	if (out->line_len > 0)
		out->line[out->line_len] = '\0';
	const char *text = NULL;
	char line[LINE_BYTES];
	memcpy(line, out->line, sizeof line);
	qd_secrets_mask(line, out->line_len > 0);
	const enum qd_trace_level level = qd_line_level(line, &text);
	(void)snprintf(to, cap_bytes, "%s", text);
	return level;
}

void qd_output_peek(const struct qd_outputs *o, struct qd_output *out, char *to, size_t cap_bytes)
{
	to[0] = '\0';
	if (out != NULL)
		(void)read_last_line(o, out, to, cap_bytes); /* a reason has no level */
}

void qd_output_last_line(const struct qd_outputs *o, struct qd_output *out, char *to, size_t cap_bytes)
{
	qd_output_peek(o, out, to, cap_bytes);
	if (out == NULL)
		return;
	out->asked = true;
	drop_if_unused(out);
}

/* The first one from `out` on. */
static struct qd_output *find_held(struct qd_output *out, const char *group, const char *resource)
{
	char name[NAME_BYTES];
	(void)snprintf(name, sizeof name, "%s/%s", group, resource);
	while (out != NULL && (!out->held || strcmp(out->name, name) != 0))
		out = out->next;
	return out;
}

void qd_outputs_command_line(const struct qd_outputs *o, const char *group, const char *resource, char *to,
			     size_t cap_bytes)
{
	struct qd_output *out = find_held(o->first, group, resource);
	if (out == NULL || read_last_line(o, out, to, cap_bytes) < out->least)
		to[0] = '\0';
}

void qd_outputs_release(const struct qd_outputs *o, const char *group, const char *resource)
{
	struct qd_output *next = NULL;
	for (struct qd_output *out = find_held(o->first, group, resource); out != NULL; out = next) {
		next = find_held(out->next, group, resource);
		out->held = false;
		drop_if_unused(out);
	}
}

bool qd_outputs_have_writer(const struct qd_outputs *o)
{
	const struct qd_output *out = o->first;
	while (out != NULL && out->fd < 0)
		out = out->next;
	return out != NULL;
}

void qd_outputs_read(struct qd_outputs *o)
{
	struct epoll_event events[PIPES_PER_STEP];
	const int count = epoll_wait(o->epoll_fd, events, PIPES_PER_STEP, 0);
	for (int i = 0; i < count; i++) {
		struct qd_output *out = events[i].data.ptr;
		(void)read_one(o, out); /* the rest in the next turn */
		drop_if_unused(out);
	}
}
