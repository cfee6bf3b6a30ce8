/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Bytes on their way to or from a peer. Most connections have none at most times: so an empty queue
 * has no memory, and the one that was emptied last leaves its own to the next that is filled.
 */
#ifndef _XOS_ENV_QUEUE_H
#define _XOS_ENV_QUEUE_H

#include <stddef.h>
#include <stdint.h>

#include <common/base/bytes.h>

/* A longer one gives its memory back to the system. */
#define QUEUE_KEEP (64 * 1024)

/**
 * struct queue - bytes that grow on demand; a limit is for the caller to check before
 * @data: bytes; NULL when there are none
 * @len: how many
 * @cap: room for so many
 */
struct queue {
	uint8_t *data;
	size_t len;
	size_t cap;
};

/* Memory of dropped queues. A turn of the event loop fills a few queues at once. */
#define QUEUE_SPARES 6

struct queue_spares {
	struct queue queue[QUEUE_SPARES];
	unsigned int n;
};

/**
 * queue_reserve() - have room behind the bytes
 * @q: queue
 * @spare: memory for a queue that has none
 * @len: for so many more
 *
 * Return: 0 or -ENOBUFS.
 */
int queue_reserve(struct queue *q, struct queue_spares *spare, size_t len);

/**
 * queue_add() - copy bytes to the end
 * @q: queue
 * @spare: memory for a queue that has none
 * @data: bytes
 * @len: how many
 *
 * Return: 0 or -ENOBUFS.
 */
int queue_add(struct queue *q, struct queue_spares *spare, const void *data, size_t len);

/**
 * queue_drop() - forget all bytes
 * @q: queue
 * @spare: gets its memory
 */
void queue_drop(struct queue *q, struct queue_spares *spare);

void queue_spares_free(struct queue_spares *spare);

static inline struct bytes queue_bytes(const struct queue *q)
{
	return bytes_of(q->data, q->len);
}

#endif
