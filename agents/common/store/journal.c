// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/journal.h>

#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/mutant.h>
#include <common/store/batch.h>
#include <common/store/map.h>
#include <common/store/merge.h>
#include <common/store/patch.h>

#define MOVE_BYTES	(8ULL * 1024 * 1024)
#define TABLE_MAX_MOVES 8
/* Keys that are written again and again fill the log and not the table. */
#define LOG_MOVES	6
/* What an item takes besides key and value. */
#define ITEM_BYTES	64
/* Of one batch to the base: few enough that the caller's loop does not stop for it. */
#define MOVE_ITEMS	512
#define MOVE_BATCH	(1024 * 1024)
/* See move_share(). */
#define MOVE_TENTHS	4
#define AHEAD_TENTHS	1
#define THROTTLE_TENTHS 2

/* How far the log was moved, in the base. Nobody else may use this key. */
static const uint8_t mark_key[] = { 0, 'j', 'o', 'u', 'r', 'n', 'a', 'l' };

/* A batch that is not reported yet. @table_bytes: the size of the table before it. */
struct journal_batch {
	struct cds_list_head node;
	struct store_ticket ticket;
	struct store_ticket *user;
	struct store_journal *j;
	uint64_t table_bytes;
	int status;
};

/* An operation of the batch that is being submitted: its item, and whether that is a new one. */
struct journal_change {
	struct store_item *item;
	struct store_item *overflow;
	uint32_t hash;
	bool new;
};

/**
 * enum journal_move - what happens to @old of struct store_journal
 * @MOVE_NONE: the base has it
 * @MOVE_WAITS: not all of it is durable in the log
 * @MOVE_WRITES: it goes to the base
 */
enum journal_move { MOVE_NONE, MOVE_WAITS, MOVE_WRITES };

/**
 * struct store_journal - the store
 * @store: interface
 * @config: as opened, defaults filled in
 * @exempt: see store_journal_exempt()
 * @move_bytes: size of @table at which a move begins
 * @log_bytes: the same for @logged
 * @table: what came since the last move began
 * @old: what is being moved; once it was, it stays until the next move, for reads, unless it is large
 * @batches: on their way to the log
 * @logged_batches: those that the log has reported, and batch_throttled() delays
 * @spare: batches that have been there, for the next ones
 * @appended: last record of the log
 * @durable: last one that is known to be synced
 * @position: last of those that was not lazy
 * @logged: bytes of the log that have part in @table
 * @trimmed: last record that the log was told to forget
 * @move: state of the move of @old
 * @upto: last record of the log that has part in @old
 * @next: first item of @old that was not handed to the base
 * @handed: items that were
 * @handed_at: @appended when the last of them were
 * @writing: the base has a batch of @old
 * @last: it is the last one
 * @ticket: of that batch
 * @mark: its value of the mark
 * @ops: MOVE_ITEMS + 1 operations
 * @changes: STORE_BATCH_MAX of them
 * @replaced: as many values; see batch_replaced()
 * @got: what the last read has found in @table, or NULL; it is usually written next
 * @scratch: its record
 * @failed: log or base have failed
 * @stats: counters
 */
struct store_journal {
	struct store store;
	struct store_journal_config config;
	struct bytes exempt;
	uint64_t move_bytes;
	uint64_t log_bytes;
	struct store_map table;
	struct store_map old;
	struct cds_list_head batches;
	struct cds_list_head logged_batches;
	struct cds_list_head spare;
	uint64_t appended;
	uint64_t durable;
	uint64_t position;
	uint64_t logged;
	uint64_t trimmed;
	enum journal_move move;
	uint64_t upto;
	struct store_place next;
	uint64_t handed;
	uint64_t handed_at;
	bool writing;
	bool last;
	struct store_ticket ticket;
	uint8_t mark[8];
	struct store_op *ops;
	struct journal_change *changes;
	struct bytes *replaced;
	struct store_item *got;
	struct buf scratch;
	bool failed;
	struct store_journal_stats stats;
};

static struct store_journal *journal_of(struct store *store)
{
	return caa_container_of(store, struct store_journal, store);
}

static struct bytes mark_bytes(void)
{
	return bytes_of(mark_key, sizeof(mark_key));
}

static uint64_t map_bytes(const struct store_map *map)
{
	return map->bytes + map->n * ITEM_BYTES;
}

/* --- pacing ------------------------------------------------------------------------ */

/* A share of @bytes: @tenths when a move begins, and MOVE_TENTHS more when it ends. */
static uint64_t move_share(const struct store_journal *j, uint64_t bytes, uint32_t tenths)
{
	return bytes / 10 * tenths + bytes / 10 * MOVE_TENTHS * j->handed / (j->old.n + 1);
}

/* A move at full speed takes most of the disk and a CPU, so it only keeps up with the writers. */
static bool move_ahead(const struct store_journal *j)
{
	return j->appended > j->handed_at &&
	       map_bytes(&j->table) < move_share(j, j->move_bytes, AHEAD_TENTHS) &&
	       j->logged < move_share(j, j->log_bytes, AHEAD_TENTHS);
}

/* Writers that are faster than the move wait for their reports, so the table does not overflow. */
static bool batch_throttled(const struct store_journal *j, const struct journal_batch *b)
{
	return j->writing && !j->failed && b->ticket.seq > j->upto &&
	       b->table_bytes > move_share(j, j->move_bytes, THROTTLE_TENTHS);
}

static void batches_report(struct store_journal *j, bool all)
{
	while (!cds_list_empty(&j->logged_batches)) {
		struct journal_batch *b =
			cds_list_first_entry(&j->logged_batches, struct journal_batch, node);

		if (!all && batch_throttled(j, b))
			return;
		cds_list_move(&b->node, &j->spare);
		b->user->done(b->user->ctx, b->status);
	}
}

/* --- moving ------------------------------------------------------------------------ */

static void move_on(struct store_journal *j);

static void batch_moved(void *ctx, int status)
{
	struct store_journal *j = ctx;

	j->writing = false;
	j->failed |= status != 0;
	if (!status && j->last) {
		j->move = MOVE_NONE;
		j->stats.moves++;
		j->trimmed = j->upto;
		store_log_trim(j->config.log, j->upto);
		if (map_bytes(&j->old) > 2 * j->config.move_bytes)
			store_map_clear(&j->old);
	}
	move_on(j);
	batches_report(j, false);
}

/* The next items of @old, and behind the last one the mark. Return: operations. */
static uint32_t move_batch(struct store_journal *j, struct store_place *next)
{
	struct store_item *item;
	uint64_t bytes = 0;
	uint32_t n = 0;

	for (; (item = store_map_at(&j->old, *next)); store_map_next(&j->old, next)) {
		if (n == MOVE_ITEMS || bytes > MOVE_BATCH)
			return n;
		bytes += (uint64_t)item->key_len + item->value_len;
		j->ops[n++] = (struct store_op){ .key = store_item_key(item),
						 .value = store_item_value(item),
						 .del = item->del };
	}
	j->last = true;
	be64_store(j->mark, j->upto);
	j->ops[n++] = (struct store_op){ .key = mark_bytes(),
					 .value = bytes_of(j->mark, sizeof(j->mark)) };
	return n;
}

static void move_begin(struct store_journal *j)
{
	store_map_clear(&j->old);
	j->old = j->table;
	j->table = (struct store_map){ .hash_key = { j->old.hash_key[0], j->old.hash_key[1] } };
	j->got = NULL;
	j->upto = j->handed_at = j->appended;
	j->logged = 0;
	j->next = (struct store_place){ 0 };
	j->handed = 0;
	j->last = false;
	j->move = MOVE_WAITS;
}

/*
 * The log has no room: only a move gives it some, and what is refused does not add to what begins
 * one. While records are on their way it may just be busy.
 */
static void make_room(struct store_journal *j)
{
	if (j->move == MOVE_NONE && j->durable == j->appended && j->trimmed < j->appended)
		move_begin(j);
}

/* Do what can be done now. A base without room is asked again after the next submission. */
static void move_on(struct store_journal *j)
{
	struct store_place next;
	uint32_t n;
	int err;

	if (j->move == MOVE_NONE &&
	    (map_bytes(&j->table) >= j->move_bytes || j->logged >= j->log_bytes))
		move_begin(j);
	if (j->move == MOVE_WAITS &&
	    (j->durable >= j->upto || MUTANT(store_journal_moves_unsynced))) {
		j->move = MOVE_WRITES;
		if (MUTANT(store_journal_trims_early))
			store_log_trim(j->config.log, j->upto);
	}
	if (j->move != MOVE_WRITES || j->writing || j->failed)
		return;
	next = j->next;
	n = move_batch(j, &next);
	j->ticket.lazy = move_ahead(j);
	err = store_submit(j->config.base, j->ops, n, &j->ticket);
	if (err) {
		j->last = false;
		j->failed = err != -ENOSPC;
		return;
	}
	j->writing = true;
	j->next = next;
	j->handed += n;
	j->handed_at = j->appended;
	j->stats.moved += n;
}

/* --- the interface ------------------------------------------------------------------ */

static int journal_get(struct store *store, struct bytes key, struct buf *value)
{
	struct store_journal *j = journal_of(store);
	uint32_t hash = store_map_hash(&j->table, key);
	const struct store_item *item;

	if (j->failed)
		return -EIO;
	j->got = store_map_get_hashed(&j->table, key, hash);
	item = j->got ?: store_map_get_hashed(&j->old, key, hash);
	if (!item)
		return store_get(j->config.base, key, value);
	return item->del ? -ENOENT :
			   buf_append(value, store_item_value(item).data, item->value_len);
}

/* @hash: result, one for each key. */
static void keys_prefetch(struct store_journal *j, const struct bytes *keys, uint32_t n,
			  uint32_t *hash)
{
	struct bytes others[STORE_PREFETCH_MAX];
	uint32_t other_n = 0;

	for (uint32_t i = 0; i < n; i++) {
		hash[i] = store_map_hash(&j->table, keys[i]);
		store_map_prefetch_slot(&j->table, hash[i]);
		store_map_prefetch_slot(&j->old, hash[i]);
	}
	for (uint32_t i = 0; i < n; i++) {
		if (!store_map_prefetch_item(&j->table, hash[i]) &&
		    !store_map_prefetch_item(&j->old, hash[i]))
			others[other_n++] = keys[i];
	}
	if (other_n)
		store_prefetch(j->config.base, others, other_n);
}

static void journal_prefetch(struct store *store, const struct bytes *keys, uint32_t n)
{
	uint32_t hash[STORE_PREFETCH_MAX];

	keys_prefetch(journal_of(store), keys, n, hash);
}

static void journal_read(struct store *store, struct store_read *reads, uint32_t n,
			 struct buf *copies)
{
	struct store_journal *j = journal_of(store);
	struct bytes keys[STORE_PREFETCH_MAX];
	uint32_t hash[STORE_PREFETCH_MAX];

	if (j->failed) {
		store_read_copies(store, reads, n, copies);
		return;
	}
	keys[0] = reads->key;
	for (uint32_t i = 1; i < n; i++)
		keys[i] = reads[i].key;
	keys_prefetch(j, keys, n, hash);
	for (uint32_t i = 0; i < n; i++) {
		struct store_read *r = &reads[i];
		const struct store_item *item;

		r->hash = hash[i];
		r->item = store_map_get_hashed(&j->table, r->key, r->hash);
		item = r->item ?: store_map_get_hashed(&j->old, r->key, r->hash);
		if (item) {
			r->err = item->del ? -ENOENT : 0;
			r->value = store_item_value(item);
			r->memo = item->memo;
			prefetch_range(r->value.data, STORE_RECORD_TYPICAL);
		} else {
			store_read_copies(j->config.base, r, 1, copies);
		}
		r->placed = true;
	}
}

static bool journal_row(void *ctx, struct bytes key, struct bytes value)
{
	struct store_merge *m = ctx;

	if (store_merge_row(m, key) && !bytes_eq(key, mark_bytes()))
		store_merge_visit(m, key, value);
	return !m->ended;
}

static int journal_scan(struct store *store, struct bytes from, struct bytes to,
			store_visit_fn visit, void *ctx)
{
	struct store_journal *j = journal_of(store);
	struct store_merge m = {
		.map = { &j->table, &j->old }, .to = to, .visit = visit, .ctx = ctx
	};
	int err;

	if (j->failed)
		return -EIO;
	store_merge_from(&m, from);
	err = store_scan(j->config.base, from, to, journal_row, &m);
	if (!err)
		store_merge_rest(&m);
	return err;
}

static void batch_logged(void *ctx, int status)
{
	struct journal_batch *b = ctx;
	struct store_journal *j = b->j;

	if (status)
		j->failed = true;
	else
		j->durable = b->ticket.seq;
	if (!status && !b->ticket.lazy)
		j->position = j->durable;
	b->status = status;
	cds_list_del(&b->node);
	cds_list_add_tail(&b->node, &j->logged_batches);
	if (!status && j->move == MOVE_WAITS)
		move_on(j);
	batches_report(j, false);
	j->stats.throttled += !cds_list_empty(&j->logged_batches);
}

/* Find or make the item that takes @op. In a larger batch, a key may occur twice. */
static int change_prepare(struct store_journal *j, const struct store_op *op, bool single,
			  struct journal_change *c)
{
	size_t len = op->del ? 0 : op->value.len;

	*c = (struct journal_change){ .item = j->got };
	if (op->read && op->read->placed) {
		c->item = op->read->item;
		c->hash = op->read->hash;
	} else if (!c->item || !bytes_eq(store_item_key(c->item), op->key)) {
		c->hash = store_map_hash(&j->table, op->key);
		c->item = store_map_get_hashed(&j->table, op->key, c->hash);
	}
	c->new = !c->item;
	if (c->new)
		c->item = store_map_item(&j->table, op->key, store_map_room(len, op->later_len));
	return c->item && !store_map_overflow(&j->table, c->item, len, single, &c->overflow) ?
		       0 :
		       -ENOSPC;
}

/* All memory that a batch needs. Return: 0 or -ENOSPC. */
static int batch_prepare(struct store_journal *j, const struct store_op *ops, uint32_t n)
{
	int err = store_map_reserve(&j->table, n) ? -ENOSPC : 0;

	for (uint32_t i = 0; i < n && !err; i++)
		err = change_prepare(j, &ops[i], n == 1 || ops[i].read, &j->changes[i]);
	return err;
}

static void batch_apply(struct store_journal *j, const struct store_op *ops, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		const struct journal_change *c = &j->changes[i];

		store_map_rewrite(&j->table, c->item, c->overflow, ops[i].value, ops[i].del);
		c->item->memo = ops[i].read ? ops[i].read->next_memo : 0;
		if (c->new)
			store_map_set_hashed(&j->table, c->item, c->hash);
	}
	j->got = NULL;
}

/*
 * The values that the log may refer to, after batch_prepare(); new and removed items have none. They are
 * in @table, so a replay gets them from the log too; an interrupted move may overwrite those of the base.
 */
static const struct bytes *batch_replaced(struct store_journal *j, const struct store_op *ops,
					  uint32_t n)
{
	bool keys_differ = n == 1 || ops->read;

	if (!keys_differ || !j->config.may_patch || !j->config.may_patch(j->config.ctx))
		return NULL;
	for (uint32_t i = 0; i < n; i++)
		j->replaced[i] = store_item_value(j->changes[i].item);
	return j->replaced;
}

static int batch_check(struct store_journal *j, const struct store_op *ops, uint32_t n,
		       struct store_ticket *ticket)
{
	uint64_t bytes;
	int err = j->failed ? -EIO : store_batch_check(ops, n, &bytes);

	if (err)
		return err;
	if (bytes + (uint64_t)n * STORE_BATCH_OP_HDR > STORE_JOURNAL_BATCH_MAX)
		return -EINVAL;
	ticket->disk_full = ticket->grows && j->config.may_grow &&
			    !j->config.may_grow(j->config.ctx, bytes);
	if (ticket->disk_full)
		return -ENOSPC;
	if (map_bytes(&j->table) + bytes <= j->config.table_max)
		return j->stats.shut && !(n == 1 && bytes_eq(ops->key, j->exempt)) ? -ENOSPC : 0;
	/* The table may be too full for this batch before it is full enough for a move. */
	store_journal_move(j);
	return -ENOSPC;
}

static struct journal_batch *batch_get(struct store_journal *j)
{
	struct journal_batch *b;

	if (cds_list_empty(&j->spare))
		return malloc(sizeof(*b));
	b = cds_list_first_entry(&j->spare, struct journal_batch, node);
	cds_list_del(&b->node);
	return b;
}

/* Write it to the log; from then on it counts. */
static int batch_append(struct store_journal *j, struct store_ticket *ticket)
{
	struct journal_batch *b = batch_get(j);
	int err;

	if (!b)
		return -ENOSPC;
	*b = (struct journal_batch){ .user = ticket, .j = j, .table_bytes = map_bytes(&j->table) };
	b->ticket = (struct store_ticket){ .done = batch_logged, .ctx = b, .lazy = ticket->lazy };
	err = store_log_append(j->config.log, buf_bytes(&j->scratch), &b->ticket);
	if (err) {
		cds_list_add(&b->node, &j->spare);
		if (err == -ENOSPC)
			make_room(j);
		return err;
	}
	cds_list_add_tail(&b->node, &j->batches);
	ticket->seq = j->appended = b->ticket.seq;
	j->logged += j->scratch.len;
	return 0;
}

static int journal_submit(struct store *store, const struct store_op *ops, uint32_t n,
			  struct store_ticket *ticket)
{
	struct store_journal *j = journal_of(store);
	int err = batch_check(j, ops, n, ticket);

	if (!err)
		err = batch_prepare(j, ops, n);
	j->scratch.len = 0;
	if (!err)
		err = store_batch_encode(ops, n, batch_replaced(j, ops, n), &j->scratch);
	if (!err)
		err = batch_append(j, ticket);
	if (!err)
		batch_apply(j, ops, n);
	else if (err == -ENOSPC && j->config.is_full)
		ticket->disk_full |= j->config.is_full(j->config.ctx);
	j->stats.batches += !err;
	j->stats.items += err ? 0 : n;
	j->stats.refused += err != 0;
	move_on(j);
	return err;
}

static uint64_t journal_position(struct store *store)
{
	return journal_of(store)->position;
}

static const struct store_ops journal_ops = {
	.get = journal_get,
	.scan = journal_scan,
	.submit = journal_submit,
	.prefetch = journal_prefetch,
	.read = journal_read,
	.position = journal_position,
};

/* --- opening and closing -------------------------------------------------------------- */

/**
 * struct journal_replay - the log is being read
 * @j: journal
 * @first: number of the first record, 0: none was met
 */
struct journal_replay {
	struct store_journal *j;
	uint64_t first;
};

/* Replace the patch in @op with the value. */
static int replay_patch(struct store_journal *j, struct store_op *op)
{
	const struct store_item *item = store_map_get(&j->table, op->key);

	j->scratch.len = 0;
	if (!item || item->del || store_patch_apply(store_item_value(item), op->value, &j->scratch))
		return -EBADMSG;
	op->value = buf_bytes(&j->scratch);
	return 0;
}

static int replay_record(void *ctx, uint64_t seq, struct bytes record)
{
	struct journal_replay *r = ctx;
	struct store_journal *j = r->j;
	struct store_op op;
	bool patch;
	int err;

	if (!r->first)
		r->first = seq;
	/* The base has these, and perhaps newer ones. */
	if (seq <= j->upto)
		return 0;
	j->logged += record.len;
	while (!(err = store_batch_next(&record, &op, &patch))) {
		if (MUTANT(store_journal_replays_backwards) && store_map_get(&j->table, op.key))
			continue;
		if (patch && replay_patch(j, &op))
			return -EBADMSG;
		if (batch_prepare(j, &op, 1))
			return -ENOMEM;
		batch_apply(j, &op, 1);
	}
	return err == -ENODATA ? 0 : err;
}

/* How far was the log moved when the base was last written? */
static int read_mark(struct store *base, uint64_t *upto)
{
	uint8_t mark[sizeof(*upto)];
	struct buf b = buf_of(mark, sizeof(mark));
	int err = store_get(base, mark_bytes(), &b);

	if (err == -ENOENT)
		return 0;
	if (!err && b.len == sizeof(mark))
		*upto = be64_load(mark);
	else if (!err || err == -EMSGSIZE)
		err = -EBADMSG;
	return err;
}

uint64_t store_journal_moved(struct store *base)
{
	uint64_t upto = 0;

	return read_mark(base, &upto) ? 0 : upto;
}

static int replay(struct store_journal *j)
{
	struct journal_replay r = { .j = j };
	int err = read_mark(j->config.base, &j->upto);

	if (!err)
		err = store_log_replay(j->config.log, replay_record, &r);
	if (err)
		return err;
	j->appended = j->durable = j->position = store_log_last(j->config.log);
	if (!r.first)
		r.first = j->appended + 1;
	/* Nothing may be missing between what the base has and what the log has. */
	return r.first <= j->upto + 1 && j->appended >= j->upto ? 0 : -EBADMSG;
}

int store_journal_open(const struct store_journal_config *config, struct store_journal **out)
{
	struct store_journal *j = calloc(1, sizeof(*j));
	int err;

	if (!j)
		return -ENOMEM;
	CDS_INIT_LIST_HEAD(&j->batches);
	CDS_INIT_LIST_HEAD(&j->logged_batches);
	CDS_INIT_LIST_HEAD(&j->spare);
	j->store.ops = &journal_ops;
	j->config = *config;
	if (!j->config.move_bytes)
		j->config.move_bytes = MOVE_BYTES;
	if (!j->config.table_max)
		j->config.table_max =
			TABLE_MAX_MOVES * j->config.move_bytes + 2 * STORE_JOURNAL_BATCH_MAX;
	store_journal_move_at(j, j->config.move_bytes, LOG_MOVES * j->config.move_bytes);
	j->ticket = (struct store_ticket){ .done = batch_moved, .ctx = j };
	j->ops = calloc(MOVE_ITEMS + 1, sizeof(*j->ops));
	j->changes = calloc(STORE_BATCH_MAX, sizeof(*j->changes));
	j->replaced = calloc(STORE_BATCH_MAX, sizeof(*j->replaced));
	j->scratch = buf_of(malloc(STORE_JOURNAL_BATCH_MAX), STORE_JOURNAL_BATCH_MAX);
	/* This draws the hash key, which all later tables inherit. */
	err = j->ops && j->changes && j->replaced && j->scratch.data ?
		      store_map_reserve(&j->table, 1) :
		      -ENOMEM;
	if (!err)
		err = replay(j);
	if (err) {
		store_journal_close(j);
		return err;
	}
	*out = j;
	return 0;
}

void store_journal_close(struct store_journal *j)
{
	if (!j)
		return;
	cds_list_splice(&j->logged_batches, &j->batches);
	cds_list_splice(&j->spare, &j->batches);
	while (!cds_list_empty(&j->batches)) {
		struct journal_batch *b =
			cds_list_first_entry(&j->batches, struct journal_batch, node);

		cds_list_del(&b->node);
		free(b);
	}
	store_map_clear(&j->table);
	store_map_clear(&j->old);
	free(j->ops);
	free(j->changes);
	free(j->replaced);
	free(j->scratch.data);
	free(j);
}

struct store *store_journal_store(struct store_journal *j)
{
	return &j->store;
}

void store_journal_exempt(struct store_journal *j, struct bytes key)
{
	j->exempt = key;
}

void store_journal_shut(struct store_journal *j, bool shut)
{
	j->stats.shut = shut;
}

void store_journal_move_at(struct store_journal *j, uint64_t table_bytes, uint64_t log_bytes)
{
	j->move_bytes = table_bytes;
	j->log_bytes = log_bytes;
}

void store_journal_move(struct store_journal *j)
{
	if (j->move == MOVE_NONE && j->table.n)
		move_begin(j);
	move_on(j);
}

void store_journal_unthrottle(struct store_journal *j)
{
	batches_report(j, true);
}

void store_journal_stats(const struct store_journal *j, struct store_journal_stats *out)
{
	*out = j->stats;
	out->bytes = map_bytes(&j->table) + map_bytes(&j->old);
	out->unmoved = j->move == MOVE_NONE ? map_bytes(&j->table) : out->bytes;
}
