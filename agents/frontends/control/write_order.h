/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The order of the writes of one connection. */
#ifndef _XOS_XOSD_WRITE_ORDER_H
#define _XOS_XOSD_WRITE_ORDER_H

#include "requests_impl.h"

void write_order_init(struct requests *all);

/* As request_admit(), for a put, a delete or a transaction. It first waits for earlier writes. */
void write_order_admit(struct requests *all, struct control_client *client,
		       const struct dispatch_row *row, struct bytes msg);

/* A handler starts a write, which may be a transaction. Later writes wait until @req is freed. */
void write_order_enter(struct request *req, bool txn);

#endif
