/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Routing by the highest differing bit. Slot b holds nodes whose key agrees
 * with the own one in the bits before b and differs in bit b: the slots cut the
 * space of keys into disjoint regions, each half as large as the one before.
 *
 * Slots before the depth hold a few candidates each. From the depth on
 * everybody is kept: those nodes are the neighbourhood (the lowest cell, C0 in
 * the literature), and the depth is such that they are few. So the table fits
 * any distribution of keys, and a crowded place only makes it deeper.
 *
 * A slot without nodes says that its region is empty, and the neighbourhood that
 * nobody else is in it: answers are called complete by this. So a slot whose last
 * node is gone counts as lost, and a slot with few nodes does not become a part of
 * the neighbourhood, before there was time to hear of others in it.
 */
#ifndef _XOS_OVERLAY_TRIE_H
#define _XOS_OVERLAY_TRIE_H

#include <overlay/gossip/contact.h>

/* After so many cycles without news, whom nobody spoke of is not there. */
#define TRIE_QUIET_CYCLES 30

/**
 * struct trie_config - sizes, the same for all tables of a program
 * @candidates: nodes kept in a slot before the depth
 * @near_max: nodes in the neighbourhood; with more the depth grows
 * @depth: a fixed depth instead, 0 for one that adapts
 * @entries_max: nodes in the whole table
 */
struct trie_config {
	uint8_t candidates;
	uint16_t near_max;
	uint8_t depth;
	uint16_t entries_max;
};

/**
 * struct trie_mark - what is looked at of all nodes of a table
 * @id: beginning of its identity
 * @age: as in struct contact, and right: that in the table is the one of when it came in
 * @silent: questions in a row that it did not answer
 * @slot: its slot
 *
 * Apart from the contacts: a search of the table reads an eighth of the memory.
 */
struct trie_mark {
	uint32_t id;
	uint16_t age;
	uint8_t silent;
	uint8_t slot;
};

/**
 * struct trie - table of one node
 * @cfg: sizes
 * @mark: nodes, in the order of their slots
 * @v: the same nodes
 * @n: how many
 * @depth: first slot of the neighbourhood
 * @thin: cycles in a row in which the slot before it had few nodes
 * @lost_age: cycles since the last slot was lost
 * @lost: bit of each slot before the depth that was left by its last node
 * @moved: the node that left the last lost slot for another place; zero when it was forgotten
 * @moved_slot: that slot
 * @self: identity of the owner, never in the table
 * @key: key of the owner
 * @refused: nodes that found no room
 */
struct trie {
	const struct trie_config *cfg;
	struct trie_mark *mark;
	struct contact *v;
	uint16_t n;
	uint8_t depth;
	uint8_t thin;
	uint8_t lost_age;
	uint64_t lost[2];
	struct env_peer moved;
	uint32_t moved_slot;
	struct xos_id self;
	struct trie_key key;
	uint32_t refused;
};

/**
 * trie_memory() - what a table needs
 * @cfg: sizes
 *
 * Return: bytes.
 */
static inline size_t trie_memory(const struct trie_config *cfg)
{
	return cfg->entries_max * (sizeof(struct trie_mark) + sizeof(struct contact));
}

/**
 * trie_init() - an empty table
 * @t: table
 * @cfg: sizes; must outlive it
 * @mem: trie_memory() bytes, aligned as a contact; must outlive it
 * @self: identity of the owner
 * @key: its key
 */
void trie_init(struct trie *t, const struct trie_config *cfg, void *mem, const struct xos_id *self,
	       const struct trie_key *key);

/**
 * trie_rekey() - the owner has another key: sort everybody in again
 * @t: table
 * @key: new key
 *
 * Return: true when the new key is still in the neighbourhood: the table is as
 * complete as before. Otherwise it has to be filled anew.
 */
bool trie_rekey(struct trie *t, const struct trie_key *key);

/**
 * trie_settle() - the nodes that follow are the neighbourhood from a depth on
 * @t: table that is being filled
 * @depth: first slot of which everybody will be told
 */
void trie_settle(struct trie *t, uint32_t depth);

/**
 * trie_told_depth() - how small is the neighbourhood that this table needs?
 * @t: table
 *
 * Return: its depth, or less, so that somebody is known in the slot before it. 0 while it may be
 * larger than needed.
 */
uint8_t trie_told_depth(const struct trie *t);

/**
 * trie_follow() - a node that lies near has such a depth
 * @t: table
 * @key: key of that node
 * @depth: what trie_told_depth() says there
 *
 * It has seen more nodes around here than a neighbourhood holds. Of a larger one nobody would tell
 * this node everybody, so it takes the smaller one, too.
 */
void trie_follow(struct trie *t, const struct trie_key *key, uint32_t depth);

/**
 * trie_cycle() - a cycle of gossip has passed
 * @t: table
 *
 * What is not known any more is, after TRIE_QUIET_CYCLES, taken as not there.
 */
void trie_cycle(struct trie *t);

/**
 * enum trie_news - what a table learned
 * @TRIE_NOTHING: the node was there, or found no room
 * @TRIE_NEW: a node that was not there: not at all, in another slot, or elsewhere in the
 *	neighbourhood
 * @TRIE_FIRST: and nobody else was in its slot
 */
enum trie_news { TRIE_NOTHING, TRIE_NEW, TRIE_FIRST };

/**
 * trie_learn() - hear of a node
 * @t: table
 * @c: what is said of it
 *
 * The newer version of two counts, of equal ones the younger. A full slot takes
 * it in place of one that is silent or older.
 *
 * Return: whether it came in.
 */
enum trie_news trie_learn(struct trie *t, const struct contact *c);

/**
 * trie_doubt() - somebody may be there in slots of which none is known
 * @t: table
 * @slots: the bits of these slots
 */
void trie_doubt(struct trie *t, const struct trie_key *slots);

/**
 * trie_doubt_named() - mark slots as lost that the contacts of a lookup did not fill
 * @t: table, which has been offered @v
 * @v: contacts
 * @n: how many
 * @self: this node. A lookup names its old entry only for a region with no other known node
 *
 * A lookup returns one contact per slot. If the table rejects it as outdated, other nodes may
 * still be in that region.
 */
void trie_doubt_named(struct trie *t, const struct contact *v, uint32_t n,
		      const struct xos_id *self);

/**
 * trie_sure() - nobody is there in a slot of which none is known
 * @t: table
 * @slot: which
 */
void trie_sure(struct trie *t, uint32_t slot);

/**
 * trie_drop() - forget a node
 * @t: table
 * @id: which
 */
void trie_drop(struct trie *t, const struct xos_id *id);

/**
 * trie_find() - a node by its identity
 * @t: table
 * @id: which
 *
 * Return: its index, valid until the table changes; @t->n when it is not there.
 */
uint32_t trie_find(const struct trie *t, const struct xos_id *id);

/**
 * trie_find_mark() - a node by the beginning of its identity
 * @t: table
 * @begin: as in struct trie_mark
 *
 * Return: the index of the first one, as of trie_find().
 */
uint32_t trie_find_mark(const struct trie *t, uint32_t begin);

/* Of two nodes in a slot, is this one worth less? */
static inline bool trie_worse(const struct trie_mark *a, const struct trie_mark *b)
{
	return a->silent != b->silent ? a->silent > b->silent : a->age > b->age;
}

/* Index of the worst node by trie_worse() in the non-empty range [@first, @end). */
uint32_t trie_worst(const struct trie *t, uint32_t first, uint32_t end);

/**
 * trie_get() - a node of the table, as others are told of it
 * @t: table
 * @i: its index
 *
 * Return: the node.
 */
static inline struct contact trie_get(const struct trie *t, uint32_t i)
{
	struct contact c = t->v[i];

	c.age = t->mark[i].age;
	return c;
}

/**
 * trie_slot() - the nodes from a slot on
 * @t: table
 * @slot: 0 to TRIE_BITS + 1
 *
 * Return: index of the first node whose slot is not lower.
 */
uint32_t trie_slot(const struct trie *t, uint32_t slot);

/* May there be nodes in this slot, although none is known? */
static inline bool trie_lost(const struct trie *t, uint32_t slot)
{
	return t->lost[slot / 64] >> slot % 64 & 1;
}

/* Nodes in the neighbourhood. */
static inline uint32_t trie_near(const struct trie *t)
{
	return t->n - trie_slot(t, t->depth);
}

#endif
