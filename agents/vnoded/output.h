/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The standard output and error of a host, logged line by line with the virtual node's name. */
#ifndef _XOS_VNODED_OUTPUT_H
#define _XOS_VNODED_OUTPUT_H

#include <common/env/env_uv.h>

/* Longer lines are split. Further lines of a host in one second are dropped and counted. */
#define OUTPUT_LINE_MAX	 400
#define OUTPUT_LINES_MAX 500
#define OUTPUT_NAME_MAX	 64

/**
 * struct output - the output of one host after another
 * @env: event loop
 * @poll: watches @fd; NULL if there is no pipe
 * @fd: the pipe
 * @name: prefix of the lines
 * @line: the incomplete line
 * @len: its length
 * @second_ns: start of the second that @lines counts
 * @lines: lines in that second
 * @unreported: dropped lines that the log has not mentioned yet
 * @dropped: all dropped lines
 * @copy: also gets the output unchanged, if it is set after output_begin()
 * @copy_ctx: its argument
 * @last_words: the host's report of why it dies, or ""
 */
struct output {
	struct env_uv *env;
	struct env_uv_poll *poll;
	int fd;
	char name[OUTPUT_NAME_MAX];
	char line[OUTPUT_LINE_MAX + 1];
	size_t len;
	uint64_t second_ns;
	uint32_t lines;
	uint32_t unreported;
	uint64_t dropped;
	void (*copy)(void *ctx, struct bytes text);
	void *copy_ctx;
	char last_words[OUTPUT_LINE_MAX + 1];
};

/* Log what arrives on @fd, which is closed by output_end() or on failure. */
void output_begin(struct output *o, struct env_uv *env, int fd, const char *name);

/* Log the rest. Does nothing without a pipe. */
void output_end(struct output *o);

#endif
