// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A round lists the ids that have elements, and then all other keys to find their headers. Both read one
 * snapshot, because RENAME could otherwise move a header past the listing.
 *
 * Clients of libxos may have keys of their own that look like elements, and nothing stored tells them apart.
 * The search therefore runs only on request. As a precaution it still skips ids that look like text, and
 * frees nothing in a grid that has other keys of random bytes.
 */
#include <frontends/redis/migrate/orphans.h>

#include <errno.h>
#include <stdlib.h>

#include <common/base/minmax.h>
#include <common/base/textfile.h>
#include <common/env/level.h>
#include <frontends/redis/keyspace/name.h>
#include <kv/api/snapshot.h>

/* Exists once a search has ended. Backups omit it, because they may bring orphans into a new grid. */
#define DONE_KEY       DHT_RESERVED "redis/orphans"
#define ELEMENTS       "\xff\x65"
#define AFTER_ELEMENTS "\xff\x66"
/* The directory's keys come just before the elements. */
#define DIRECTORY      "\xff\x64"
/* Collections in one round. */
#define ROUND_IDS      (1024 * 1024)
/* The wait before an attempt doubles between these. */
#define WAIT_MIN_NS    (5 * ENV_SEC)
#define WAIT_MAX_NS    (600 * ENV_SEC)

/**
 * enum phase - what the search reads next
 * @PHASE_CHECK: DONE_KEY
 * @PHASE_PROBE: any element, so that a grid without collections needs no snapshot
 * @PHASE_IDS: the elements, skipping to the next id after each page
 * @PHASE_HEADERS: the keys of clients
 * @PHASE_MARKS: the hidden keys after the elements
 * @PHASE_FREE: an element of the next orphan, as it is now
 */
enum phase { PHASE_CHECK, PHASE_PROBE, PHASE_IDS, PHASE_HEADERS, PHASE_MARKS, PHASE_FREE };

struct candidate {
	struct redis_id id;
	bool referenced;
};

struct position {
	size_t len;
	uint8_t key[DHT_KEY_MAX];
};

/**
 * struct orphans - the search
 * @env: event loop
 * @node: ring node
 * @phase: see there
 * @timer: starts the next operation
 * @wait_ns: before the next attempt
 * @started_ns: when @op began
 * @pinned_ns: when @snapshot was last renewed
 * @pinning: @snapshot is in flight
 * @binary_keys: a client has keys of random bytes
 * @freed: orphans that were marked
 * @kept: those that were not, because of @binary_keys
 * @ids: the collections of this round, in order
 * @n: how many
 * @cap: capacity of @ids
 * @next: in PHASE_FREE, the index in @ids
 * @from: where the next page begins
 * @to: in PHASE_FREE, the end of the orphan's elements
 * @round: where the next round begins; empty after the last one
 * @snapshot: of this round
 * @op: the read
 * @run: the write
 * @steps: its steps
 * @mark: the item that it writes
 */
struct orphans {
	struct env *env;
	struct node *node;
	enum phase phase;
	struct env_timer timer;
	uint64_t wait_ns;
	uint64_t started_ns;
	uint64_t pinned_ns;
	bool pinning;
	bool binary_keys;
	uint32_t freed;
	uint32_t kept;
	struct candidate *ids;
	uint32_t n;
	uint32_t cap;
	uint32_t next;
	struct position from;
	struct position to;
	struct position round;
	struct dht_snapshot snapshot;
	struct dht_op op;
	struct txn_run run;
	struct txn_step steps[2];
	struct txn_side_write mark;
};

static struct bytes key_of(const struct position *p)
{
	return bytes_of(p->key, p->len);
}

static void position_set(struct position *p, struct bytes key)
{
	p->len = key.len;
	if (key.len)
		memmove(p->key, key.data, key.len);
}

static void position_at_id(struct position *p, const uint8_t *id)
{
	position_set(p, bytes_str(ELEMENTS));
	memcpy(p->key + p->len, id, REDIS_ID_LEN);
	p->len += REDIS_ID_LEN;
}

static void position_after_id(struct position *p, const uint8_t *id)
{
	position_at_id(p, id);
	while (p->key[p->len - 1] == 0xff)
		p->len--;
	p->key[p->len - 1]++;
}

static void ids_free(struct orphans *o)
{
	free(o->ids);
	o->ids = NULL;
	o->n = o->cap = o->next = 0;
}

/* Pause for as long as the last read took, which leaves most of the capacity to clients. */
static void proceed(struct orphans *o, enum phase phase)
{
	o->phase = phase;
	env_timer_set(o->env, &o->timer, env_now(o->env) - o->started_ns);
}

static void retry_later(struct orphans *o)
{
	ids_free(o);
	o->phase = PHASE_CHECK;
	o->kept = 0;
	env_timer_set(o->env, &o->timer, o->wait_ns);
	o->wait_ns = min_u64(2 * o->wait_ns, WAIT_MAX_NS);
}

static void write_start(struct orphans *o, uint32_t steps, void (*done)(struct txn_run *run))
{
	o->run = (struct txn_run){
		.done = done, .ctx = o, .steps = o->steps, .steps_n = steps, .strict = true
	};
	if (txn_own_start(node_txns(o->node), &o->run))
		retry_later(o);
}

static void search_done(struct txn_run *run)
{
	struct orphans *o = run->ctx;

	if (run->status) {
		retry_later(o);
		return;
	}
	if (o->freed)
		env_log(o->env, ENV_INFO, ENV_SUB_DHT,
			"freeing the elements of %u Redis collections that an earlier release has left behind",
			o->freed);
	if (o->kept)
		env_log(o->env, ENV_WARN, ENV_SUB_DHT,
			"%u groups of keys that begin with \\xffe belong to no Redis collection; they are kept, because they may be binary keys of a client",
			o->kept);
}

static void round_begin(struct orphans *o)
{
	ids_free(o);
	if (!o->round.len) {
		o->steps[0] = (struct txn_step){ .kind = TXN_WRITE,
						 .key = bytes_of(DONE_KEY, sizeof(DONE_KEY) - 1),
						 .value = bytes_str("done") };
		write_start(o, 1, search_done);
		return;
	}
	o->from = o->round;
	o->round.len = 0;
	o->snapshot.at = 0;
	proceed(o, PHASE_IDS);
}

/* --- the collections that have elements ------------------------------------------------ */

static bool is_collection_element(const struct dht_item *item)
{
	uint8_t bits = 0;

	if (!redis_is_element(item->key))
		return false;
	/* The whole name of a long key may be written again at any time, under the same id. */
	if (item->key.len == NAME_ITEM_LEN && item->key.data[NAME_ITEM_LEN - 1] < REDIS_DATABASES &&
	    item->len >= NAME_SHORT_LEN)
		return false;
	for (size_t i = 2; i < REDIS_ELEM_PREFIX; i++)
		bits |= item->key.data[i];
	return bits & 0x80;
}

static bool id_add(struct orphans *o, const uint8_t *id)
{
	if (o->n && !memcmp(o->ids[o->n - 1].id.b, id, REDIS_ID_LEN))
		return true;
	if (o->n == o->cap) {
		uint32_t cap = 2 * o->cap + DHT_PAGE_ITEMS_MAX;
		struct candidate *ids = realloc(o->ids, cap * sizeof(*ids));

		if (!ids)
			return false;
		o->ids = ids;
		o->cap = cap;
	}
	memcpy(o->ids[o->n].id.b, id, REDIS_ID_LEN);
	o->ids[o->n++].referenced = false;
	return true;
}

static void ids_read(struct orphans *o, const struct dht_op *op)
{
	struct position after;
	struct dht_item item;

	for (size_t pos = 0; dht_op_item(op, &pos, &item);) {
		if (is_collection_element(&item) && !id_add(o, item.key.data + 2)) {
			retry_later(o);
			return;
		}
	}
	if (op->more && o->n) {
		position_after_id(&after, o->ids[o->n - 1].id.b);
		if (bytes_cmp(key_of(&after), key_of(&o->from)) > 0)
			o->from = after;
	}
	if (op->more && o->n < ROUND_IDS) {
		proceed(o, PHASE_IDS);
		return;
	}
	if (op->more)
		o->round = o->from;
	o->from.len = 0;
	if (o->n)
		proceed(o, PHASE_HEADERS);
	else
		round_begin(o);
}

/* --- what refers to them --------------------------------------------------------------- */

static int id_compare(const void *id, const void *candidate)
{
	return memcmp(id, ((const struct candidate *)candidate)->id.b, REDIS_ID_LEN);
}

static void id_reference(struct orphans *o, const uint8_t *id)
{
	struct candidate *c = bsearch(id, o->ids, o->n, sizeof(*o->ids), id_compare);

	if (c)
		c->referenced = true;
}

/* One random key in five passes this test, and one in 65,536 looks like an element. */
static bool is_binary(struct bytes key)
{
	uint32_t code;

	if (key.len < REDIS_ELEM_PREFIX || key.data[0] < 0xc0 || utf8_next(key, &code) ||
	    bytes_has_prefix(key, bytes_of(DB_PREFIX, DB_PREFIX_LEN)))
		return false;
	return key.data[0] != REDIS_HIDDEN || key.data[1] < 'a' || key.data[1] > 'z';
}

static void reference_find(struct orphans *o, const struct dht_item *item)
{
	struct bytes key = item->key;
	struct redis_value v;

	o->binary_keys |= is_binary(key);
	redis_value_decode(item->value, &v);
	if (redis_has_elements(&v))
		id_reference(o, v.id.b);
	if (key.len == REDIS_ELEM_PREFIX && key.data[0] == REDIS_HIDDEN &&
	    key.data[1] == REDIS_GARBAGE)
		id_reference(o, key.data + 2);
	if (key.len == UNFINISHED_PREFIX_LEN + REDIS_ID_LEN &&
	    bytes_has_prefix(key, bytes_str(UNFINISHED_PREFIX)))
		id_reference(o, key.data + UNFINISHED_PREFIX_LEN);
}

/* --- the others ------------------------------------------------------------------------ */

static void orphan_next(struct orphans *o)
{
	while (o->next < o->n) {
		const struct candidate *c = &o->ids[o->next++];

		o->kept += !c->referenced && o->binary_keys;
		if (c->referenced || o->binary_keys)
			continue;
		position_at_id(&o->from, c->id.b);
		position_after_id(&o->to, c->id.b);
		proceed(o, PHASE_FREE);
		return;
	}
	round_begin(o);
}

static void references_read(struct orphans *o, const struct dht_op *op)
{
	struct dht_item item;

	for (size_t pos = 0; dht_op_item(op, &pos, &item);)
		reference_find(o, &item);
	if (op->more) {
		proceed(o, o->phase);
	} else if (o->phase == PHASE_HEADERS) {
		position_set(&o->from, bytes_str(AFTER_ELEMENTS));
		proceed(o, PHASE_MARKS);
	} else {
		orphan_next(o);
	}
}

static void orphan_marked(struct txn_run *run)
{
	struct orphans *o = run->ctx;

	if (run->status) {
		retry_later(o);
		return;
	}
	o->freed++;
	orphan_next(o);
}

/* A restore may use the id again once the elements are gone, so one of them must be unchanged. */
static void orphan_read(struct orphans *o, const struct dht_op *op)
{
	struct dht_item item;
	size_t pos = 0;
	bool found = dht_op_item(op, &pos, &item);

	if (!found && op->more) {
		proceed(o, PHASE_FREE);
		return;
	}
	if (!found || item.version.counter > o->snapshot.at) {
		orphan_next(o);
		return;
	}
	position_set(&o->from, item.key);
	redis_garbage_mark(&o->ids[o->next - 1].id, REDIS_HASH, &o->mark);
	o->steps[0] = (struct txn_step){ .kind = TXN_EXPECT,
					 .key = key_of(&o->from),
					 .version = item.version };
	o->steps[1] =
		(struct txn_step){ .kind = TXN_WRITE, .key = o->mark.key, .value = o->mark.value };
	write_start(o, 2, orphan_marked);
}

/* --- reading --------------------------------------------------------------------------- */

static void page_read(struct dht_op *op)
{
	struct orphans *o = op->ctx;

	if (op->status) {
		retry_later(o);
		return;
	}
	if (op->more)
		position_set(&o->from, op->resume);
	switch (o->phase) {
	case PHASE_PROBE:
		position_set(&o->round, bytes_str(op->count || op->more ? ELEMENTS : ""));
		round_begin(o);
		break;
	case PHASE_IDS:
		ids_read(o, op);
		break;
	case PHASE_FREE:
		orphan_read(o, op);
		break;
	default:
		references_read(o, op);
		break;
	}
}

static void checked(struct dht_op *op)
{
	struct orphans *o = op->ctx;

	if (op->status == -ENOENT) {
		position_set(&o->from, bytes_str(ELEMENTS));
		proceed(o, PHASE_PROBE);
	} else if (op->status) {
		retry_later(o);
	}
}

static bool reads_snapshot(const struct orphans *o)
{
	return o->phase == PHASE_IDS || o->phase == PHASE_HEADERS || o->phase == PHASE_MARKS;
}

static struct bytes range_end(const struct orphans *o)
{
	switch (o->phase) {
	case PHASE_HEADERS:
		return bytes_str(DIRECTORY);
	case PHASE_MARKS:
		return bytes_of(NULL, 0);
	case PHASE_FREE:
		return key_of(&o->to);
	default:
		return bytes_str(AFTER_ELEMENTS);
	}
}

static int page_start(struct orphans *o)
{
	o->op = (struct dht_op){ .done = page_read,
				 .ctx = o,
				 .kind = DHT_RANGE,
				 .key = key_of(&o->from),
				 .to = range_end(o),
				 .limit = reads_snapshot(o) ? 0 : 1,
				 .at = reads_snapshot(o) ? o->snapshot.at : 0,
				 .listing = true };
	return node_op(o->node, &o->op);
}

static void pinned(struct dht_snapshot *s)
{
	struct orphans *o = s->ctx;

	o->pinning = false;
	o->pinned_ns = env_now(o->env);
	if (s->status || page_start(o))
		retry_later(o);
}

static int pin_start(struct orphans *o)
{
	int err;

	o->snapshot = (struct dht_snapshot){ .done = pinned, .ctx = o, .at = o->snapshot.at };
	err = dht_snapshot_start(node_dht(o->node), &o->snapshot);
	o->pinning = !err;
	return err;
}

/* Agents of release 0.4.0 would leave further orphans. */
static int check_start(struct orphans *o)
{
	if (!feature_level_reached(o->env, FEATURE_LEVEL_0_5) ||
	    !node_serves(o->node, 0, bytes_str(ELEMENTS)))
		return -EAGAIN;
	o->op = (struct dht_op){ .done = checked,
				 .ctx = o,
				 .kind = DHT_GET,
				 .key = bytes_of(DONE_KEY, sizeof(DONE_KEY) - 1) };
	return dht_op_start(node_dht(o->node), &o->op);
}

static void step(void *ctx)
{
	struct orphans *o = ctx;
	int err;

	o->started_ns = env_now(o->env);
	if (o->phase == PHASE_CHECK)
		err = check_start(o);
	else if (reads_snapshot(o) &&
		 (!o->snapshot.at || o->started_ns - o->pinned_ns >= DHT_PIN_NS / 3))
		err = pin_start(o);
	else
		err = page_start(o);
	if (err)
		retry_later(o);
}

struct orphans *orphans_create(struct env *env, struct node *node)
{
	struct orphans *o = calloc(1, sizeof(*o));

	if (!o)
		return NULL;
	o->env = env;
	o->node = node;
	o->timer = (struct env_timer){ .fire = step, .ctx = o };
	o->wait_ns = WAIT_MIN_NS;
	retry_later(o);
	return o;
}

void orphans_destroy(struct orphans *o)
{
	if (!o)
		return;
	env_timer_cancel(o->env, &o->timer);
	if (o->pinning)
		dht_snapshot_stop(&o->snapshot);
	if (o->op.state)
		node_op_cancel(o->node, &o->op);
	txn_run_stop(node_txns(o->node), &o->run);
	free(o->ids);
	free(o);
}
