// SPDX-License-Identifier: GPL-2.0-or-later
#include "votes.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/be.h>
#include <common/wire/generated/txn.h>
#include <kv/api/chunk.h>
#include <kv/base/protocol.h>
#include <kv/base/votes.h>
#include <overlay/ring/epochs.h>

/* The key and the vote borrow from @memory. */
struct found_vote {
	struct bytes key;
	struct wire_dht_vote vote;
	uint8_t class;
	uint8_t *memory;
};

/* The votes of one transaction, sorted by key. */
struct transaction {
	const struct votes_grid *grid;
	struct dht_version id;
	const struct found_vote *v;
	size_t n;
	struct bytes scope;
};

/**
 * struct tally - the votes of a transaction for one key; the sets have a bit for each class
 * @prepared: those that have voted to commit
 * @accepted: those that have accepted the commit in a ballot
 * @present: those whose record was read
 * @missing: the others
 * @abort: the highest ballot that any of them has accepted is an abort
 */
struct tally {
	uint32_t prepared;
	uint32_t accepted;
	uint32_t present;
	uint32_t missing;
	bool abort;
};

static struct bytes keep(struct buf *b, struct bytes from)
{
	uint8_t *at = b->data + b->len;

	xassert(!buf_append(b, from.data, from.len));
	return bytes_of(at, from.len);
}

static int vote_add(struct votes *all, uint8_t class, struct bytes key, struct wire_dht_vote v)
{
	size_t size = key.len + v.value.len + v.scope.len + 1;
	struct buf b;

	if (all->n == all->capacity) {
		struct found_vote *grown = reallocarray(all->v, 2 * all->n + 64, sizeof(*grown));

		if (!grown)
			return -ENOMEM;
		all->v = grown;
		all->capacity = 2 * all->n + 64;
	}
	b = buf_of(malloc(size), size);
	if (!b.data)
		return -ENOMEM;
	v.value = keep(&b, v.value);
	v.scope = keep(&b, v.scope);
	v.end = bytes_of(NULL, 0);
	all->v[all->n++] = (struct found_vote){ keep(&b, key), v, class, b.data };
	return 0;
}

int votes_add(struct votes *all, uint8_t class, struct bytes key, const struct wire_dht_stored *r,
	      uint64_t superseded)
{
	struct wire_dht_vote v;
	size_t pos = 0;
	int err = 0;

	while (!err && wire_dht_vote_list_next(&r->votes, &pos, &v)) {
		v.write = v.write && v.counter > superseded;
		err = vote_add(all, class, key, v);
	}
	for (pos = 0; !err && pos + sizeof(struct dht_version) <= r->aborted.len;
	     pos += sizeof(struct dht_version)) {
		v = (struct wire_dht_vote){ .counter = be64_load(r->aborted.data + pos),
					    .writer = be64_load(r->aborted.data + pos + 8),
					    .state = WIRE_DHT_VOTE_STATE_ABORTED };
		err = vote_add(all, class, key, v);
	}
	return err;
}

void votes_free(struct votes *all)
{
	for (size_t i = 0; i < all->n; i++)
		free(all->v[i].memory);
	free(all->v);
	*all = (struct votes){ .n = 0 };
}

static struct dht_version id_of(const struct found_vote *f)
{
	return (struct dht_version){ f->vote.counter, f->vote.writer };
}

static int by_id_and_key(const void *a, const void *b)
{
	const struct found_vote *x = a, *y = b;
	const struct dht_version x_id = id_of(x), y_id = id_of(y);

	return dht_version_cmp(&x_id, &y_id) ?: bytes_cmp(x->key, y->key);
}

static struct tally tally_of(const struct transaction *t, struct bytes key)
{
	struct dht_version highest = { 0 };
	struct tally sum = { 0 };
	uint32_t all;

	sum.present = t->grid->classes(t->grid->ctx, key, &all);
	for (const struct found_vote *f = t->v; f < t->v + t->n; f++) {
		const struct wire_dht_vote *v = &f->vote;
		const struct dht_version ballot = { v->accepted_round, v->accepted_proposer };

		if (!bytes_eq(f->key, key))
			continue;
		sum.present |= 1U << f->class;
		if (v->state == WIRE_DHT_VOTE_STATE_PREPARED)
			sum.prepared |= 1U << f->class;
		/* A takeover has copied it from these classes. */
		if (v->state == WIRE_DHT_VOTE_STATE_HELD)
			sum.prepared |= v->voters;
		if (v->has_accepted_round && !v->abort)
			sum.accepted |= 1U << f->class;
		if (v->has_accepted_round && dht_version_cmp(&ballot, &highest) > 0) {
			highest = ballot;
			sum.abort = v->abort;
		}
	}
	sum.missing = all & ~sum.present;
	return sum;
}

/*
 * A manager acknowledges when all owners are prepared, or when a majority has accepted the commit. For a
 * thrifty write, the named voters suffice. A missing owner counts as if it had done the same as the others.
 */
static bool key_commits(const struct transaction *t, struct bytes key)
{
	const struct tally sum = tally_of(t, key);
	uint32_t agreed = sum.prepared | sum.accepted, majority = t->grid->majority;
	uint32_t needed = thrifty_voters(t->scope) ?: UINT32_MAX;

	if (sum.abort)
		return false;
	if (ring_bits(agreed | (sum.accepted ? sum.missing : 0)) >= majority)
		return true;
	/* Without a directory for the anchor, nothing shows that all keys were locked. */
	if (!sum.present)
		return !bytes_has_prefix(key, bytes_of(DHT_ANCHOR, sizeof(DHT_ANCHOR) - 1));
	return !(needed & sum.present & ~agreed);
}

/* The keys whose votes decide: all of a small transaction, or the anchor of a large one. */
static uint32_t parts_of(const struct transaction *t, struct wire_txn_part *parts)
{
	struct wire_txn_scope scope;
	uint32_t n = 0;
	size_t pos = 0;

	if (thrifty_voters(t->scope)) {
		parts[0] = (struct wire_txn_part){ .key = t->v->key, .write = true };
		return 1;
	}
	if (wire_set_decode(&wire_txn_scope_set, t->scope, &scope))
		return 0;
	while (n < WIRE_TXN_KEYS && wire_txn_part_list_next(&scope.parts, &pos, &parts[n]))
		n++;
	return n;
}

static bool has_state(const struct transaction *t, uint8_t state)
{
	for (size_t i = 0; i < t->n; i++) {
		if (t->v[i].vote.state == state)
			return true;
	}
	return false;
}

/* Return: 1 if the item of @key proves the commit, 0, or a negative errno. */
static int item_proves(const struct transaction *t, struct bytes key)
{
	struct dht_version have;
	int err = t->grid->version(t->grid->ctx, key, &have);

	if (err)
		return err;
	/* Only a commit writes an anchor, and deletes it later. */
	if (bytes_has_prefix(key, bytes_of(DHT_ANCHOR, sizeof(DHT_ANCHOR) - 1)))
		return have.counter != 0;
	return !dht_version_cmp(&have, &t->id);
}

/* Return: 1 if some owner has stored the decision to commit, 0, or a negative errno. */
static int commit_stored(const struct transaction *t, const struct wire_txn_part *parts, uint32_t n)
{
	int ret = has_state(t, WIRE_DHT_VOTE_STATE_COMMITTED);

	for (uint32_t i = 0; i < n && !ret; i++)
		ret = item_proves(t, parts[i].key);
	for (size_t i = 0; i < t->n && !ret; i++)
		ret = item_proves(t, t->v[i].key);
	return ret;
}

static int writes_apply(const struct transaction *t)
{
	int err = 0;

	for (const struct found_vote *f = t->v; f < t->v + t->n && !err; f++) {
		const struct wire_dht_stored item = { .counter = t->id.counter,
						      .writer = t->id.writer,
						      .tombstone = f->vote.tombstone,
						      .value = f->vote.value };

		if (dht_vote_holds(f->vote.state) && f->vote.write)
			err = t->grid->apply(t->grid->ctx, f->key, &item);
	}
	return err;
}

/*
 * Every majority has a committed value, unless the key was deleted and collected since. A minority can
 * lack it. A key without any directory is in a missing range, which is reported as such.
 */
static int writes_check(const struct transaction *t, const struct wire_txn_part *parts, uint32_t n)
{
	const struct votes_grid *grid = t->grid;

	for (const struct wire_txn_part *p = parts; p < parts + n; p++) {
		uint32_t all, present = grid->classes(grid->ctx, p->key, &all);
		struct dht_version have;
		int err;

		if (!p->write || !present || ring_bits(present) >= grid->majority)
			continue;
		err = grid->version(grid->ctx, p->key, &have);
		if (err)
			return err;
		if (dht_version_cmp(&have, &t->id) < 0)
			grid->lost(grid->ctx, p->key);
	}
	return 0;
}

/* Return: 1 if it is committed, 0, or a negative errno. */
static int transaction_decide(const struct transaction *t)
{
	struct wire_txn_part parts[WIRE_TXN_KEYS];
	uint32_t n = parts_of(t, parts);
	int stored = commit_stored(t, parts, n);
	bool voted = n && !stored && !has_state(t, WIRE_DHT_VOTE_STATE_ABORTED);

	for (uint32_t i = 0; i < n && voted; i++)
		voted = key_commits(t, parts[i].key);
	if (stored <= 0 && !voted)
		return stored;
	return writes_apply(t) ?: writes_check(t, parts, n) ?: 1;
}

/* Oldest first, because applying a later write replaces the item that proves an earlier commit. */
int votes_decide(struct votes *all, const struct votes_grid *grid, uint64_t *aborted)
{
	if (all->n)
		qsort(all->v, all->n, sizeof(*all->v), by_id_and_key);
	for (size_t at = 0; at < all->n;) {
		struct transaction t = { .grid = grid, .id = id_of(&all->v[at]), .v = &all->v[at] };
		bool locks = false;
		int ret;

		for (; at < all->n && all->v[at].vote.counter == t.id.counter &&
		       all->v[at].vote.writer == t.id.writer;
		     at++, t.n++) {
			t.scope = t.scope.len ? t.scope : all->v[at].vote.scope;
			locks |= dht_vote_holds(all->v[at].vote.state);
		}
		ret = transaction_decide(&t);
		if (ret < 0)
			return ret;
		*aborted += !ret && locks;
	}
	return 0;
}
