/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Client end of a control socket: sends requests, hands each item of an answer
 * to a function, ends with the agent's verdict. Several requests may be under way;
 * their answers are told apart by their numbers. Used by libxos and xosctl.
 */
#ifndef _XOS_LIBXOS_CLIENT_H
#define _XOS_LIBXOS_CLIENT_H

#include <stdbool.h>
#include <stdint.h>

#include <common/base/buf.h>
#include <common/base/bytes.h>
#include <common/base/list.h>

#include "client_pipe.h"

/* Largest packet on a control socket; a longer message is sent in fragments. */
#define CLIENT_MSG_MAX	(128 * 1024)
#define CLIENT_TEXT_MAX 512

/**
 * struct client - a connection to an agent; it stays where it is in memory
 * @fd: control socket, -1 when not connected
 * @reply_fd: where replies arrive: @fd, or a pipe after client_reply_pipe()
 * @pipe: the pipe for short requests
 * @timeout_ms: longest silence of the agent within one answer
 * @alive: if set, called after every few seconds of silence; false ends the wait with -ETIMEDOUT
 * @seq: number of the last request
 * @under_way: requests in @calls
 * @before: @seq when xos_dispatch() was called
 * @older: requests in @calls that had begun by then
 * @error: why the connection is of no use any more, a negative errno; or 0
 * @inside: a function of the caller's runs
 * @calls: requests under way, the one that has been silent for longest first
 * @text: the agent's words about the request that ended last
 * @buf: the message being looked at
 * @partial: bytes at the start of @buf that begin a message from the pipe
 * @arriving: a message of which only some fragments have come
 * @unread: packets that were received while a send had to wait
 * @renew_ms: from then on, the end of a request renews the deadlines of the later ones
 */
struct client {
	int fd;
	int reply_fd;
	struct client_pipe pipe;
	unsigned int timeout_ms;
	bool (*alive)(struct client *c);
	uint32_t seq;
	uint32_t under_way;
	uint32_t before;
	uint32_t older;
	int error;
	bool inside;
	struct cds_list_head calls;
	char text[CLIENT_TEXT_MAX];
	uint8_t *buf;
	size_t partial;
	struct buf arriving;
	struct cds_list_head unread;
	uint64_t renew_ms;
};

/**
 * typedef client_item_fn - sees one message of an answer
 * @ctx: argument of the call
 * @type: enum wire_type
 * @msg: whole message, valid during the call
 *
 * Return: 0 to go on, a negative errno to give up.
 */
typedef int (*client_item_fn)(void *ctx, uint16_t type, struct bytes msg);

/**
 * struct client_request - a request under way; memory of the caller
 * @node: in struct client
 * @seq: its number
 * @until_ms: when the agent has been silent for too long
 * @item: called for each item of the answer; NULL: nobody wants to see them
 * @ctx: its argument
 * @done: called once, when all is over, with what client_call() would have returned.
 *	The request is not used any more then. Called from client_take() and
 *	client_close() only; may begin others
 */
struct client_request {
	struct cds_list_head node;
	uint32_t seq;
	uint64_t until_ms;
	client_item_fn item;
	void *ctx;
	void (*done)(struct client_request *req, int err);
};

/**
 * client_open() - connect
 * @c: client, uninitialised
 * @path: control socket
 * @timeout_ms: see struct client
 *
 * Return: 0 or a negative errno of socket(2), connect(2).
 */
int client_open(struct client *c, const char *path, unsigned int timeout_ms);

/**
 * client_reply_pipe() - have the agent send all further replies through a pipe
 * @c: client
 *
 * It waits for the agent. @c->reply_fd stays as it is if the agent declines, or if requests are in flight.
 */
void client_reply_pipe(struct client *c);

/**
 * client_close() - disconnect; harmless when not connected
 * @c: client
 *
 * What is under way ends with -ECANCELED.
 */
void client_close(struct client *c);

/**
 * client_begin() - send a request
 * @c: client
 * @req: item, ctx and done are set; it is used until done is called
 * @msg: whole message, its seq field set to client_next_seq()
 * @wait: for the agent, when it has not yet read what it was sent
 *
 * Return: 0; otherwise done is not called: -EAGAIN when the agent has to read first and
 * @wait is not set; -ETIMEDOUT when it does not; or the error of the connection.
 */
int client_begin(struct client *c, struct client_request *req, struct bytes msg, bool wait);

/**
 * client_take() - look at one message of the agent, and at what has taken too long
 * @c: client
 * @wait: until there is one of both
 *
 * Return: true when there was a message.
 */
bool client_take(struct client *c, bool wait);

/**
 * client_left_ms() - how long until a request has taken too long?
 * @c: client
 *
 * Return: milliseconds, -1 when none is under way; as poll(2) has it.
 */
int client_left_ms(const struct client *c);

/**
 * client_call() - one request, with its answer
 * @c: client
 * @msg: whole message, its seq field set to client_next_seq()
 * @item: called for each item of the answer; NULL when none are expected
 * @ctx: its argument
 *
 * Return: 0; the agent's error as a negative errno (its words in @c->text);
 * -ETIMEDOUT; -ECONNRESET when the agent went away; -EPROTO for an answer that
 * is not understood; -EDEADLK when called by a function that this client has called.
 */
int client_call(struct client *c, struct bytes msg, client_item_fn item, void *ctx);

/**
 * client_next_seq() - number for the next request
 * @c: client
 *
 * Return: the number, unique on this connection.
 */
static inline uint32_t client_next_seq(struct client *c)
{
	return ++c->seq;
}

#endif
