// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/env/queue.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define QUEUE_MIN 4096

int queue_reserve(struct queue *q, struct queue_spares *spare, size_t len)
{
	size_t cap;
	uint8_t *mem;

	if (!q->data && spare->n)
		*q = spare->queue[--spare->n];
	if (len <= q->cap - q->len)
		return 0;
	cap = q->cap ? q->cap : QUEUE_MIN;
	while (cap - q->len < len)
		cap *= 2;
	mem = realloc(q->data, cap);
	if (!mem)
		return -ENOBUFS;
	q->data = mem;
	q->cap = cap;
	return 0;
}

int queue_add(struct queue *q, struct queue_spares *spare, const void *data, size_t len)
{
	int err = queue_reserve(q, spare, len);

	if (err)
		return err;
	memcpy(q->data + q->len, data, len);
	q->len += len;
	return 0;
}

void queue_drop(struct queue *q, struct queue_spares *spare)
{
	if (!q->data || spare->n == QUEUE_SPARES || q->cap > QUEUE_KEEP)
		free(q->data);
	else
		spare->queue[spare->n++] = (struct queue){ .data = q->data, .cap = q->cap };
	*q = (struct queue){ 0 };
}

void queue_spares_free(struct queue_spares *spare)
{
	while (spare->n)
		free(spare->queue[--spare->n].data);
}
