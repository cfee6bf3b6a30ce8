/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The order of the writes of one connection. */
#ifndef _XOS_XOSD_WRITE_ORDER_H
#define _XOS_XOSD_WRITE_ORDER_H

#include "requests_impl.h"

/* Puts and deletes that commit together, and the bytes of their requests. */
#define WRITE_BATCH_MAX	  128
#define WRITE_BATCH_BYTES ((size_t)128 * 1024)
/* A connection is not read while this many writes, or bytes, wait or are in its batch. */
#define WRITE_QUEUE_MAX	  256
#define WRITE_QUEUE_BYTES ((size_t)256 * 1024)

void write_order_init(struct requests *all);

/* As request_admit(), for a put, a delete or a transaction. It first waits for earlier writes. */
void write_order_admit(struct requests *all, struct control_client *client, uint16_t type,
		       request_handler_fn handle, struct bytes msg);

/* A handler starts a write, which may be a transaction. Later writes wait until @req is freed. */
void write_order_enter(struct request *req, bool txn);

/* A request that has entered ends with an error. */
void write_order_failed(struct request *req, int status);

/* A request that has entered is no longer in flight. */
void write_order_leave(struct request *req);

#endif
