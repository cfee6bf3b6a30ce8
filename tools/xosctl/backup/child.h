/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Work in a child process, whose failure is returned as one line of text. */
#ifndef _XOS_XOSCTL_BACKUP_CHILD_H
#define _XOS_XOSCTL_BACKUP_CHILD_H

#include <stdint.h>
#include <stdio.h>

#define CHILD_ERROR_MAX 1024

/**
 * struct child - one process
 * @in: its standard input, read from the start; NULL for none
 * @out: its standard output; NULL discards it. Neither stream needs a descriptor
 * @progress: if set, the process is killed when the result stays the same for @stall_ms
 * @stall_ms: see @progress
 * @error: after a failure, the last message on its standard error, as printable ASCII
 */
struct child {
	FILE *in;
	FILE *out;
	uint64_t (*progress)(void);
	unsigned int stall_ms;
	char error[CHILD_ERROR_MAX];
};

/* Both return the exit status, or -1 if there is none. The child is ended with its parent. */
int child_call(struct child *c, int (*fn)(const void *arg), const void *arg);
int child_run(struct child *c, const char *const *argv);

#endif
