// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * An owner's votes for anchored transactions (large.c). There may be 100,000 for one transaction, so
 * memory holds one entry per transaction, with the number of its votes and the bounds of their keys.
 * The votes themselves are searched for in the store, and only if the manager fails. The entry lists
 * the keys if they are few, so that such a transaction is recovered as quickly as a small one.
 */
#include <kv/replica/owner.h>

#include <common/base/be.h>
#include <overlay/ring/items/zones.h>

/* Records, and their bytes, that a search for votes reads without a pause. */
#define SCAN_RECORDS   1024
#define SCAN_BYTES     ((size_t)1024 * 1024)
/* Memory for the keys of a batch. */
#define SCAN_KEY_BYTES ((size_t)32 * 1024)
/* With few keys and a waiting request: the time until the probe, and the time for its reply. */
#define DOUBT_NS       (100 * ENV_MS)
#define PROBE_NS       (150 * ENV_MS)
/* Length of an encoded scope that has an anchor as its only key. */
#define SCOPE_LEN      (3 * WIRE_TLV_LEN + TXN_ANCHOR_LEN)

static bool is_anchor(struct bytes key)
{
	return bytes_has_prefix(key, bytes_of(TXN_ANCHOR, sizeof(TXN_ANCHOR) - 1));
}

/* Does an anchor decide about a vote for @key with this scope? */
bool txn_scope_anchored(struct bytes key, struct bytes encoded)
{
	/* The first key follows the headers of its part and of itself. */
	return encoded.len == SCOPE_LEN && !is_anchor(key) &&
	       be32_load(encoded.data + WIRE_TLV_LEN + 2) == TXN_ANCHOR_LEN &&
	       is_anchor(bytes_of(encoded.data + 2 * (size_t)WIRE_TLV_LEN, TXN_ANCHOR_LEN));
}

static struct txn_group *group_find(struct replica *rp, const struct dht_version *id)
{
	if (rp->group_last < rp->group_n && txn_id_eq(&rp->group[rp->group_last].id, id))
		return &rp->group[rp->group_last];
	for (rp->group_last = 0; rp->group_last < rp->group_n; rp->group_last++) {
		if (txn_id_eq(&rp->group[rp->group_last].id, id))
			return &rp->group[rp->group_last];
	}
	return NULL;
}

static bool group_listed(const struct txn_group *g)
{
	return g->keys_len <= sizeof(g->keys);
}

static void group_list(struct txn_group *g, struct bytes key)
{
	size_t at = g->votes ? g->keys_len : 0;

	g->keys_len = at + 2 + key.len;
	if (!group_listed(g))
		return;
	be16_store(g->keys + at, (uint16_t)key.len);
	memcpy(g->keys + at + 2, key.data, key.len);
}

static void group_wait(struct replica *rp, struct txn_group *g)
{
	uint64_t ns = g->awaited && group_listed(g) ? PROBE_NS : TXN_TAKEOVER_NS;

	g->due_ns = env_now(rp->env) + ns + txn_manager_delay_ns(rp) +
		    env_random_below(rp->env, ns / 2);
}

static void group_remove(struct replica *rp, struct txn_group *g)
{
	const struct txn_group *last = &rp->group[--rp->group_n];

	memmove(g, last, offsetof(struct txn_group, first));
	ring_key_set(&g->first, ring_key_bytes(&last->first));
	ring_key_set(&g->last, ring_key_bytes(&last->last));
	memmove(g->keys, last->keys, group_listed(g) ? g->keys_len : 0);
	/* There is a slot for one that was left out. */
	if (rp->groups_full)
		rp->held_for = false;
}

/* Is there no slot for this transaction? */
bool txn_groups_full(struct replica *rp, const struct dht_version *id)
{
	return rp->group_n == TXN_GROUPS_MAX && !group_find(rp, id);
}

/* Count a vote. @manager: the node that has just requested it; NULL if it was read from the store. */
void txn_group_add(struct replica *rp, struct bytes key, const struct dht_version *id, uint64_t age,
		   const struct env_peer *manager)
{
	struct txn_group *g = group_find(rp, id);

	if (!g && rp->group_n == TXN_GROUPS_MAX) {
		rp->groups_full = true;
		return;
	}
	if (!g) {
		g = &rp->group[rp->group_n++];
		memset(g, 0, offsetof(struct txn_group, first));
		g->id = *id;
		g->age = age;
		group_wait(rp, g);
	}
	if (!g->votes || bytes_cmp(key, ring_key_bytes(&g->first)) < 0)
		ring_key_set(&g->first, key);
	if (!g->votes || bytes_cmp(key, ring_key_bytes(&g->last)) > 0)
		ring_key_set(&g->last, key);
	group_list(g, key);
	g->votes++;
	if (manager) {
		g->manager = *manager;
		g->may_probe = true;
	}
}

/* A vote was deleted. */
void txn_group_drop(struct replica *rp, const struct dht_version *id)
{
	struct txn_group *g = group_find(rp, id);

	if (!g)
		return;
	if (!--g->votes)
		group_remove(rp, g);
	else
		g->due_ns = env_now(rp->env) + TXN_TAKEOVER_NS;
}

/* The votes are about to be counted again from the store; txn_groups_prune() follows. */
void txn_groups_reset(struct replica *rp)
{
	rp->groups_full = false;
	for (uint32_t i = 0; i < rp->group_n; i++)
		rp->group[i].votes = 0;
}

void txn_groups_prune(struct replica *rp)
{
	for (uint32_t i = rp->group_n; i--;) {
		if (!rp->group[i].votes)
			group_remove(rp, &rp->group[i]);
	}
}

/* A request waits for @key. */
void txn_groups_doubt(struct replica *rp, struct bytes key)
{
	uint64_t sooner = env_now(rp->env) + DOUBT_NS;

	for (struct txn_group *g = rp->group; g < rp->group + rp->group_n; g++) {
		if (g->due_ns <= sooner + PROBE_NS + txn_manager_delay_ns(rp) || !group_listed(g) ||
		    bytes_cmp(key, ring_key_bytes(&g->first)) < 0 ||
		    bytes_cmp(key, ring_key_bytes(&g->last)) > 0)
			continue;
		g->awaited = true;
		g->due_ns = sooner + txn_manager_delay_ns(rp);
	}
}

/* The stream may have seconds of values queued, and a datagram may be lost, so both carry the message. */
void txn_probe_send(struct dht *dht, const struct wire_msg *msg, const void *m,
		    const struct env_peer *to)
{
	ring_link_send(dht->link, msg, m, to, true);
	ring_link_send(dht->link, msg, m, to, false);
}

/* A large transaction takes long, so only its manager's silence shows that it needs recovery. */
void txn_groups_sweep(struct replica *rp)
{
	for (uint32_t i = 0; i < rp->group_n; i++) {
		struct txn_group *g = &rp->group[i];
		struct wire_txn_probe probe = { .counter = g->id.counter, .writer = g->id.writer };

		if (g->due_ns > env_now(rp->env))
			continue;
		if (!g->may_probe && !rp->recovery.fits(rp->recovery.ctx, REPLICA_ANCHORED))
			continue;
		group_wait(rp, g);
		if (g->may_probe) {
			g->may_probe = false;
			txn_probe_send(rp->dht, &wire_txn_probe_msg, &probe, &g->manager);
			continue;
		}
		rp->recovery.anchored(rp->recovery.ctx, &g->id, g->age);
	}
}

void txn_probe_answered(struct replica *rp, const struct wire_txn_probe_answer *a)
{
	struct txn_group *g = group_find(rp, &(struct dht_version){ a->counter, a->writer });

	if (!g)
		return;
	g->may_probe = a->active;
	g->due_ns = env_now(rp->env) + (a->active ? TXN_TAKEOVER_NS / 2 : 0);
}

/**
 * struct txn_vote_scan - a search of the store for the votes of one transaction
 * @rp: replica
 * @id: the transaction
 * @report: gets each key that has a vote
 * @ctx: its argument
 * @class: replica class of the records
 * @next: first key that was not read yet
 * @last: last key to read
 * @found: a vote was found
 * @ended: the search has passed @last
 * @stopped: the current step has reached a limit
 * @keys: votes that the current step may still find
 * @records: records that it has read
 * @bytes: their bytes
 * @listed: the keys to read instead of the range, from struct txn_group; may be empty
 * @mem: the keys that it has found
 * @key_mem: memory of @mem
 * @list_mem: memory of @listed
 */
struct txn_vote_scan {
	struct replica *rp;
	struct dht_version id;
	txn_vote_found_fn report;
	void *ctx;
	uint8_t class;
	struct ring_key next;
	struct ring_key last;
	bool found;
	bool ended;
	bool stopped;
	uint32_t keys;
	uint32_t records;
	size_t bytes;
	struct bytes listed;
	struct buf mem;
	uint8_t key_mem[SCAN_KEY_BYTES];
	uint8_t list_mem[TXN_GROUP_KEY_BYTES];
};

size_t txn_vote_scan_size(void)
{
	return sizeof(struct txn_vote_scan);
}

void txn_vote_scan_init(struct txn_vote_scan *s, struct replica *rp, const struct dht_version *id,
			txn_vote_found_fn report, void *ctx)
{
	const struct txn_group *g = group_find(rp, id);

	xassert(g && g->votes);
	*s = (struct txn_vote_scan){
		.rp = rp, .id = *id, .report = report, .ctx = ctx, .class = rp->held_class
	};
	ring_key_set(&s->next, ring_key_bytes(&g->first));
	ring_key_set(&s->last, ring_key_bytes(&g->last));
	if (group_listed(g))
		s->listed = bytes_of(memcpy(s->list_mem, g->keys, g->keys_len), g->keys_len);
}

static bool scan_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct bytes client = bytes_of(key.data + 2, key.len - 2);
	struct txn_vote_scan *s = ctx;
	struct wire_dht_stored stored;
	struct wire_dht_vote v;
	size_t pos = 0;

	if (bytes_cmp(client, ring_key_bytes(&s->last)) > 0)
		return false;
	s->stopped = !s->keys || s->records == SCAN_RECORDS || s->bytes > SCAN_BYTES ||
		     client.len > s->mem.cap - s->mem.len;
	if (s->stopped) {
		ring_key_set(&s->next, client);
		return false;
	}
	s->records++;
	s->bytes += value.len;
	if (wire_set_decode(&wire_dht_stored_set, value, &stored))
		return true;
	while (wire_dht_vote_list_next(&stored.votes, &pos, &v)) {
		struct bytes copy = bytes_of(s->mem.data + s->mem.len, client.len);

		if (v.counter != s->id.counter || v.writer != s->id.writer || is_anchor(client) ||
		    buf_append(&s->mem, client.data, client.len))
			continue;
		s->report(s->ctx, copy, v.write);
		s->keys--;
		s->found = true;
		break;
	}
	return true;
}

static void scan_listed(struct replica *rp, struct txn_vote_scan *s)
{
	while (s->listed.len) {
		struct bytes key = bytes_of(s->listed.data + 2, be16_load(s->listed.data));
		struct buf record = buf_of(rp->in, PAGE_RECORD_MAX);
		uint8_t mem[PAGE_KEY_MAX];
		struct bytes stored = page_key(s->class, key, mem);

		if (!store_get(rp->store, stored, &record) &&
		    !scan_visit(s, stored, buf_bytes(&record)))
			return;
		s->listed = bytes_of(key.data + key.len, s->listed.len - 2 - key.len);
	}
}

bool txn_vote_scan_next(struct txn_vote_scan *s, uint32_t keys)
{
	uint8_t from[PAGE_KEY_MAX];
	const uint8_t to[] = { PAGE_PREFIX, (uint8_t)(s->class + 1) };
	struct replica *rp = s->rp;

	if (s->ended)
		return false;
	s->stopped = false;
	s->keys = keys;
	s->records = 0;
	s->bytes = 0;
	s->mem = buf_of(s->key_mem, sizeof(s->key_mem));
	if (s->listed.len)
		scan_listed(rp, s);
	else
		store_scan(zones_view(rp->store, ZONE_VOTES),
			   page_key(s->class, ring_key_bytes(&s->next), from),
			   bytes_of(to, sizeof(to)), scan_visit, s);
	s->ended = !s->stopped;
	/* The count was too high: a takeover has replaced records. */
	if (s->ended && !s->found && group_find(rp, &s->id))
		rp->held_for = false;
	return s->stopped;
}
