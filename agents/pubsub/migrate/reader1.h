/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Readers of format 1, which releases up to 0.4.0 stored. They had no options. */
#ifndef _XOS_PUBSUB_MIGRATE_READER1_H
#define _XOS_PUBSUB_MIGRATE_READER1_H

#include <pubsub/reader.h>

/* Give a decoded reader of format 1 its options. Its next write stores them. */
void reader1_convert(struct wire_pubsub_cursor *cursor, bool group);

size_t reader1_arena_size(void);

/*
 * A trimmer has found a reader that lacks messages which were removed. If it is a group of format 1,
 * store it as lossy. Return: true if it is one.
 */
bool reader1_overrun(struct pubsub *p, struct bytes topic, struct bytes stored_name,
		     const struct wire_pubsub_cursor *cursor);

#endif
