/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Queries this machine's vnoded about a virtual node. vnoded forwards the queries to the leader. */
#ifndef _XOS_CONSOLE_INSPECT_H
#define _XOS_CONSOLE_INSPECT_H

#include <common/daemon/ask.h>
#include <common/wire/generated/program.h>
#include <common/wire/generated/vctl.h>

/* A page is shown with the results that have arrived by then. */
#define INSPECT_WAIT_NS	 (4 * ENV_SEC)
/* The end of a program's output that is kept. */
#define INSPECT_LOG_SIZE (64UL * 1024)

/**
 * struct inspection - zeroed before use; the caller sets the fields up to @ctx
 * @run_dir: directory of vnoded's socket
 * @name: of the virtual node
 * @logs: fetch a program's output instead of its status
 * @done: called once, later
 * @ctx: its argument
 * @error: why results are missing, or empty
 * @has_item: @item is valid
 * @item: the view of the leader, or of another replica if there is no leader
 * @has_status: it is a program, and @status is valid
 * @status: of the program
 * @log_len: bytes in @log
 * @log: the program's output
 * @more: private, as are the remaining fields: another request is needed
 * @cursor: position in the output
 * @timer: ends the inspection
 * @ask: the request in flight
 * @item_memory: backs @item
 * @status_memory: backs @status
 */
struct inspection {
	const char *run_dir;
	struct bytes name;
	bool logs;
	void (*done)(void *ctx);
	void *ctx;
	char error[256];
	bool has_item;
	struct wire_vctl_item item;
	bool has_status;
	struct wire_prog_status status;
	size_t log_len;
	uint8_t log[INSPECT_LOG_SIZE];
	bool more;
	struct wire_prog_logs cursor;
	struct env_timer timer;
	struct ask ask;
	uint8_t item_memory[ASK_MESSAGE_MAX];
	uint8_t status_memory[ASK_MESSAGE_MAX];
};

void inspection_start(struct inspection *x, struct env_uv *env);

/* Harmless if it has ended or has not started. */
void inspection_cancel(struct inspection *x);

#endif
