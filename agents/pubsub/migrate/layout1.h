/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Layout 1 of topics keeps the batches in a range of their own, apart from the topics' items. Releases
 * up to 0.3.0 wrote it, and so did 0.4.0 below feature level 3 and in a restore. Nothing records the
 * layout of a batch, and the batches of one topic may alternate between the two.
 */
#ifndef _XOS_PUBSUB_MIGRATE_LAYOUT1_H
#define _XOS_PUBSUB_MIGRATE_LAYOUT1_H

#include <pubsub/batches.h>

struct change;

/* Follows PUBSUB_PREFIX, like the letters of key_kinds.h. */
constexpr char LAYOUT1_LETTER = 'b';

/* @last: the number of the last message of the batch. */
struct bytes layout1_key(uint8_t *mem, struct bytes topic, uint64_t last);
/* Return: the key in @mem that replaces @key; empty if @key is not that of a batch in layout 1. */
struct bytes layout1_convert_key(uint8_t mem[static PUBSUB_KEY_MAX], struct bytes key);

/**
 * struct layout1_search - lets a read of batches find those that have not been moved yet
 * @topic: borrowed; empty if the read is not one of batches
 * @number: of the message that is wanted
 * @keys: memory for two keys of a batch
 * @unmoved: the current read, or the result, is a page of layout 1
 * @reads: private
 * @next_unmoved: private
 *
 * The result starts with the batch of @number, or else with the next later one. It is a page of
 * one layout, so the caller must read again where its numbers have a gap.
 */
struct layout1_search {
	struct bytes topic;
	uint64_t number;
	uint8_t *keys;
	bool unmoved;
	uint32_t reads;
	uint64_t next_unmoved;
};

/* A read has ended. Return: false if @ended is the result; otherwise the caller starts @next. */
bool layout1_search_next(struct layout1_search *s, const struct dht_op *ended, struct dht_op *next);

/* Add the deletion of a batch that a search found unmoved to @c. The caller deletes batch_key() too. */
void layout1_delete(struct change *c, struct bytes topic, uint64_t last);

size_t layout1_arena_size(void);
void layout1_init(struct pubsub *p, struct arena *arena);
/* Start a pass that moves all batches to layout 2, unless one is running or it is too early. */
void layout1_migrate(struct pubsub *p);

#endif
