/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The size of the steps in which flushes, expiry and eviction delete keys. */
#ifndef _XOS_REDIS_KEYSPACE_DELETES_H
#define _XOS_REDIS_KEYSPACE_DELETES_H

#include <frontends/redis/work.h>

/* Bytes that a step of a long job deletes, or one longer value. Owners write these again with their votes. */
#define DELETE_BYTES ((size_t)2 * 1024 * 1024)

/* Keys in a batch; each may add the marker of a collection. */
#define DELETE_KEYS	 60
#define DELETE_KEY_BYTES (6UL * 1024)
/* Batches that one job runs at once, to keep pace with the writes of many clients. */
#define DELETES_RUNNING	 8

struct command;

/* Keys as the arguments of a command of the node. */
struct delete_batch {
	struct redis *r;
	uint32_t n;
	size_t len;
	size_t value_bytes;
	struct resp_arg arg[1 + DELETE_KEYS];
	uint8_t data[DELETE_KEY_BYTES];
};

/* Add a value of @len bytes to the *@bytes that a step deletes. Return: false if it is for the next step. */
bool delete_fits(struct redis *r, size_t *bytes, size_t len);
/* The same for the items of a span. Return: how many of them fit. */
uint32_t deletes_fitting(const struct span *s, size_t *bytes);

/* Items for a step of a job that runs one at a time; @few after a conflict. */
uint32_t delete_step_items(const struct work *w, uint32_t few);

/* List the items for such a step. */
enum call_result delete_step_list(struct work *w, struct bytes from, struct bytes to, uint32_t few,
				  struct span **out);

/* Add the argument for a value of @len bytes. Return: false if the batch is full. */
bool delete_batch_add(struct delete_batch *b, struct bytes arg, size_t len);
/* Return: the command for work_submit(); NULL if the batch is empty, or without memory. */
struct cmd *delete_batch_cmd(const struct delete_batch *b, const struct command *def);

#endif
