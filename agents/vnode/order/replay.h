/* SPDX-License-Identifier: GPL-2.0-or-later */
/* For a service that cannot go on with the next entry. */
#ifndef _XOS_ORDER_REPLAY_H
#define _XOS_ORDER_REPLAY_H

#include <vnode/order/order.h>

/**
 * order_peek() - look at a committed entry that has not been applied yet
 * @g: group
 * @index: of the entry
 * @data: its contents, valid until the next call into the order core; empty for an entry that
 *	is the log's own, belongs to a session, or has been applied
 *
 * Return: false if the entry is not known to be committed.
 */
bool order_peek(const struct order_group *g, uint64_t index, struct bytes *data);

/**
 * order_rebuild_cancel() - withdraw order_rebuild() and apply entries again
 * @g: group whose state is not wrong
 *
 * Return: false while a snapshot is arriving; the rebuild goes on then.
 */
bool order_rebuild_cancel(struct order_group *g);

/**
 * order_rebuild_stuck() - is there no replica to rebuild this leader from?
 * @g: group
 *
 * Return: true if this replica leads and needs a rebuild, as does every voter that responds.
 */
bool order_rebuild_stuck(struct order_group *g);

#endif
