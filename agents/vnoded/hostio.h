/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Messages from and to a host on the event loop. */
#ifndef _XOS_VNODED_HOSTIO_H
#define _XOS_VNODED_HOSTIO_H

#include <common/env/env_uv.h>
#include <common/wire/wire.h>

#include "keeper.h"
#include "output.h"
#include "process.h"

/* Bytes queued to a host that does not read; then it is ended. */
#define HOSTIO_QUEUE_MAX (128 * 1024 * 1024)
#define HOSTIO_MSG_MAX	 (256 * 1024)

/**
 * struct hostio - a host
 * @env: event loop
 * @keeper: begins and ends it
 * @process: process
 * @output: what it prints
 * @poll: watch of its socket
 * @out: queue
 * @out_len: bytes in it
 * @out_cap: bytes there are
 * @out_sent: of these sent
 * @have: bytes in @room
 * @generation: counts hosts: what belongs to an older one is dropped
 * @err: why the last one could not be begun, which the log hears once; 0: it was
 * @message: a message arrived; false: not understood, the host is ended
 * @taken: it has taken all that it was sent
 * @gone: it died, or could not be begun; process is still there to be looked at
 * @name: the name under which its output is logged
 * @ctx: argument of these
 * @lost: fires when @gone is to be called
 * @turn: sends what this turn of the loop has brought, in one call
 * @late: that is put off, since nobody waits for it
 * @room: what was read
 */
struct hostio {
	struct env_uv *env;
	struct keeper *keeper;
	struct process process;
	struct output output;
	struct env_uv_poll *poll;
	uint8_t *out;
	size_t out_len;
	size_t out_cap;
	size_t out_sent;
	size_t have;
	uint32_t generation;
	int err;
	bool (*message)(void *ctx, const struct wire_header *h);
	void (*taken)(void *ctx);
	void (*gone)(void *ctx);
	const char *(*name)(void *ctx);
	void *ctx;
	struct env_timer lost;
	struct env_timer turn;
	bool late;
	uint8_t room[2 * HOSTIO_MSG_MAX];
};

/* Begin a host; @gone follows when that fails. */
void hostio_begin(struct hostio *h);

/* Send, or queue, a message. */
void hostio_send(struct hostio *h, struct bytes msg);

/* The same, when nobody waits for what the host makes of it: it is woken for several at once. */
void hostio_send_late(struct hostio *h, struct bytes msg);

/* Somebody waits now. */
void hostio_hurry(struct hostio *h);

/* End the host; nothing of it follows. */
void hostio_end(struct hostio *h);

#endif
