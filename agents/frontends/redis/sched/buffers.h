/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Back-pressure on the memory of long requests and replies. A client claims the expected size of a long
 * request before the rest is read. The claim ends with the command, or earlier if only the client could
 * make it end. A transaction with a long reply waits before its commit until its user may have the memory.
 */
#ifndef _XOS_REDIS_SCHED_BUFFERS_H
#define _XOS_REDIS_SCHED_BUFFERS_H

#include <common/env/client_memory.h>
#include <kv/runner/admit.h>

/* A longer request needs a claim. */
#define REQUEST_LONG (128UL * 1024)
/* A request that takes longer to arrive loses its claim, and is read without one. */
#define UPLOAD_NS    (5 * ENV_SEC)

struct cmd;
struct redis;
struct redis_client;
struct work;

/**
 * struct buffers - of a node
 * @own: the budget, unless the configuration has one
 * @replies: transactions that wait for memory for their replies
 * @sent_ns: when a client last took a piece of a long reply, or a transaction last left @replies
 */
struct buffers {
	struct client_memory own;
	struct admit_queue replies;
	uint64_t sent_ns;
};

/**
 * struct upload - the long request that a client is sending
 * @begun: there is one
 * @cmd: its command, from its last byte until upload_update()
 * @claim: its memory; the client is not read while this waits
 * @timer: ends the claim after UPLOAD_NS
 */
struct upload {
	bool begun;
	struct cmd *cmd;
	struct budget_claim claim;
	struct env_timer timer;
};

void buffers_init(struct redis *r);
void buffers_exit(struct redis *r);
/* Count a command that has a client, and @reply_len bytes of its reply, in struct redis_client.held. */
void cmd_hold(struct cmd *cmd, size_t reply_len);
/* Update the client's account. */
void client_charge(struct redis_client *c);
/* Input has been parsed, and the commands that can start have started. */
void upload_update(struct redis_client *c);
void upload_end(struct redis_client *c);
/* Call work_commit() when there is memory for the replies; fail if no client reads its replies. */
void replies_await(struct work *w);

#endif
