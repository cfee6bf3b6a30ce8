/* SPDX-License-Identifier: GPL-2.0-only */
/* Turns a read request into its reply, in place. Also compiled into the simulator. */
#ifndef _XOS_LOOKUP_READ_H
#define _XOS_LOOKUP_READ_H

#include "items.h"
#include "session.h"
#include "table.h"

/**
 * struct xosl_reads - what a responder needs to answer reads
 * @items: the agent's item table
 * @session: sessions, by number
 */
struct xosl_reads {
	struct xosl_items items;
	struct xosl_session session[XOS_LOOKUP_SESSIONS_MAX];
};

/**
 * enum xosl_read_result - how a request ended
 * @XOSL_READ_HIT: the reply has the item
 * @XOSL_READ_MISS: there is no valid item
 * @XOSL_READ_MISS_LEASE: the lease of the item table has expired
 * @XOSL_READ_MISS_PAD: the result is longer than the request
 * @XOSL_READ_OWNER_HIT: the reply has the arc
 * @XOSL_READ_OWNER_MISS: the owner is not known
 * @XOSL_READ_DROP_AUTH: no reply: malformed, wrong tag or no session
 * @XOSL_READ_DROP_REPLAY: no reply: the counter was used before
 * @XOSL_READ_RESULTS: number of results
 */
enum xosl_read_result {
	XOSL_READ_HIT,
	XOSL_READ_MISS,
	XOSL_READ_MISS_LEASE,
	XOSL_READ_MISS_PAD,
	XOSL_READ_OWNER_HIT,
	XOSL_READ_OWNER_MISS,
	XOSL_READ_DROP_AUTH,
	XOSL_READ_DROP_REPLAY,
	XOSL_READ_RESULTS
};

/**
 * xosl_reads_init() - prepare zeroed memory; there is no session yet
 * @reads: the memory
 * @items: table, copied
 */
void xosl_reads_init(struct xosl_reads *reads, const struct xosl_items *items);

/**
 * xosl_read_is_request() - does a datagram claim to be a read request?
 * @data: datagram
 * @len: its bytes
 *
 * Return: whether it does.
 */
bool xosl_read_is_request(const u8 *data, u32 len);

/**
 * xosl_read_answer() - overwrite a request with its reply
 * @reads: items and sessions
 * @arcs: owners of keys; NULL when they are not known
 * @data: datagram for which xosl_read_is_request() holds
 * @len: its bytes; result: those of the reply, at most as many, or 0 for no reply
 *
 * Return: what to count.
 */
enum xosl_read_result xosl_read_answer(struct xosl_reads *reads, const struct xosl_table *arcs,
				       u8 *data, u32 *len);

#endif
