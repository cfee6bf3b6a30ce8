// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Moves the batches of layout 1 to layout 2. One transaction writes the new keys of a page of batches
 * and deletes the old ones, so each batch always has exactly one key. The remaining old keys are the
 * only record of the progress. Topics' items and readers' positions stay as they are.
 *
 * Nothing is moved below feature level 4. Retention in release 0.4.0 deletes a batch only under the key
 * at which it has just read it, and would leave a batch behind that moved in between.
 */
#include <pubsub/migrate/layout1.h>

#include <common/base/heap.h>
#include <common/env/level.h>
#include <pubsub/pubsub_priv.h>

/* Batches in one transaction, and the pause between two transactions. */
constexpr uint32_t MOVE_BATCHES = 32;
constexpr uint64_t MOVE_PAUSE_NS = 20 * ENV_MS;
/* The number of a batch that does not exist. */
constexpr uint64_t NO_BATCH = UINT64_MAX;

struct bytes layout1_key(uint8_t *mem, struct bytes topic, uint64_t last)
{
	uint8_t number[sizeof(last)];

	be64_store(number, last);
	return pubsub_key(mem, LAYOUT1_LETTER, topic, bytes_of(number, sizeof(number)));
}

/* Return: empty unless @key is that of a batch in layout 1. */
static struct bytes topic_of(struct bytes key)
{
	struct bytes topic, number;

	if (!pubsub_key_split(key, &topic, &number) || number.len != sizeof(uint64_t) ||
	    !bytes_has_prefix(key, bytes_of(PUBSUB_PREFIX, PUBSUB_PREFIX_LEN)) ||
	    key.data[PUBSUB_PREFIX_LEN] != LAYOUT1_LETTER)
		return bytes_of(NULL, 0);
	return topic;
}

struct bytes layout1_convert_key(uint8_t mem[static PUBSUB_KEY_MAX], struct bytes key)
{
	struct bytes topic = topic_of(key);

	return topic.len ? batch_key(mem, topic, batch_key_last(key)) : bytes_of(NULL, 0);
}

/* --- batches that have not been moved yet ------------------------------------------------ */

/* The number of the first message of a batch, which may have been read briefly. One in chunks has one. */
static uint64_t batch_first(const struct dht_item *item)
{
	struct wire_pubsub_batch b;

	if (item->len > DHT_INLINE_MAX || wire_set_decode(&wire_pubsub_batch_set, item->value, &b))
		return batch_key_last(item->key);
	return b.first;
}

/*
 * A page lacks the wanted message and starts with the batch @first. Is there no earlier batch in the
 * other layout? Batches move between the reads, but only to layout 2. A read of layout 2 therefore sees
 * all that the preceding read of layout 1 has missed.
 */
static bool is_earliest(struct layout1_search *s, uint64_t first)
{
	uint64_t previous = s->next_unmoved;

	if (!s->unmoved)
		return s->reads > 1 && first <= previous;
	s->next_unmoved = first;
	if (s->reads == 2)
		return MUTANT(pubsub_search_misses_move);
	return first == previous;
}

bool layout1_search_next(struct layout1_search *s, const struct dht_op *ended, struct dht_op *next)
{
	struct dht_item item;
	size_t pos = 0;
	bool found;

	if (!s->topic.len || ended->status || MUTANT(pubsub_one_layout))
		return false;
	found = dht_op_item(ended, &pos, &item);
	/* A page that timed out early proves nothing. */
	if (found ? batch_first(&item) <= s->number : ended->more)
		return false;
	s->reads++;
	if (is_earliest(s, found ? batch_key_last(item.key) : NO_BATCH))
		return false;
	*next = (struct dht_op){
		.done = ended->done, .ctx = ended->ctx, .limit = ended->limit, .brief = ended->brief
	};
	batches_range(next, s->topic, s->number, s->keys);
	s->unmoved = !s->unmoved;
	if (s->unmoved) {
		next->key = layout1_key(s->keys, s->topic, s->number);
		next->to = layout1_key(s->keys + next->key.len, s->topic, NO_BATCH);
	}
	return true;
}

void layout1_delete(struct change *c, struct bytes topic, uint64_t last)
{
	change_write(c, layout1_key(change_key(c), topic, last), bytes_of(NULL, 0));
}

/* --- the migration ----------------------------------------------------------------------- */

/**
 * struct layout1_mover - a pass over layout 1
 * @timer: starts the next page
 * @get: reads it
 * @from: where the pass continues; empty after the last page
 * @to: the end of layout 1
 * @running: a pass is in progress
 * @run: moves the page
 * @step: three for each batch
 * @page: the keys and values of @step, in dht_heap()
 */
struct layout1_mover {
	struct env_timer timer;
	struct queued_op get;
	struct ring_key from;
	struct ring_key to;
	bool running;
	struct txn_run run;
	struct txn_step step[3 * MOVE_BATCHES];
	uint8_t *page;
};

/* The next pass finds the batches of a page that has failed. */
static void page_end(struct pubsub *p)
{
	struct layout1_mover *m = p->mover;

	heap_free(dht_heap(p->home.dht), m->page);
	m->page = NULL;
	m->running = m->from.len;
	if (m->running)
		env_timer_set(p->home.env, &m->timer, MOVE_PAUSE_NS);
}

static void page_moved(struct txn_run *run)
{
	struct pubsub *p = run->ctx;

	if (!run->status)
		p->count.migrated += run->steps_n / 3;
	page_end(p);
}

static struct bytes copy(struct buf *mem, struct bytes data)
{
	uint8_t *to = buf_reserve(mem, data.len);

	return bytes_of(data.len ? memcpy(to, data.data, data.len) : to, data.len);
}

/* The expected version keeps a batch from returning that retention or a restore has deleted. */
static void move_add(struct layout1_mover *m, const struct dht_item *item, struct buf *mem)
{
	struct bytes topic = topic_of(item->key), old;
	struct txn_step *step = m->step + m->run.steps_n;

	/* The subkeys of a name with a mark would lie among those of another topic. */
	if (!topic_is_valid(topic))
		return;
	old = copy(mem, item->key);
	*step++ = change_step(layout1_convert_key(buf_reserve(mem, PUBSUB_KEY_MAX), old),
			      copy(mem, item->value));
	*step++ = (struct txn_step){ .kind = MUTANT(pubsub_move_revives) ? TXN_DELETE : TXN_EXPECT,
				     .key = old,
				     .version = item->version };
	*step = change_step(old, bytes_of(NULL, 0));
	m->run.steps_n += 3;
}

static void page_read(struct dht_op *op)
{
	struct pubsub *p = op->ctx;
	struct layout1_mover *m = p->mover;
	struct dht_item item;
	struct buf mem;
	size_t size = 0;

	m->run = (struct txn_run){ .done = page_moved, .ctx = p, .steps = m->step, .strict = true };
	for (size_t pos = 0; !op->status && dht_op_item(op, &pos, &item);)
		size += item.key.len + PUBSUB_KEY_MAX + item.value.len;
	m->page = size ? heap_alloc(dht_heap(p->home.dht), size) : NULL;
	mem = buf_of(m->page, m->page ? size : 0);
	for (size_t pos = 0; m->page && dht_op_item(op, &pos, &item);)
		move_add(m, &item, &mem);
	if (!op->status && op->more)
		ring_key_set(&m->from, op->resume);
	else
		m->from.len = 0;
	if (!m->run.steps_n || txn_own_start(p->home.txns, &m->run))
		page_end(p);
}

/* A batch in chunks is alone on its page. */
static void page_start(void *ctx)
{
	struct pubsub *p = ctx;
	struct layout1_mover *m = p->mover;

	queued_op_start(p, &m->get,
			&(struct dht_op){ .done = page_read,
					  .ctx = p,
					  .kind = DHT_RANGE,
					  .key = ring_key_bytes(&m->from),
					  .to = ring_key_bytes(&m->to),
					  .limit = MOVE_BATCHES,
					  .own = true });
}

void layout1_migrate(struct pubsub *p)
{
	struct layout1_mover *m = p->mover;
	uint8_t key[PUBSUB_PREFIX_LEN + 1] = PUBSUB_PREFIX;

	if (m->running || !feature_level_reached(p->home.env, FEATURE_LEVEL_0_5))
		return;
	key[PUBSUB_PREFIX_LEN] = LAYOUT1_LETTER;
	ring_key_set(&m->from, bytes_of(key, sizeof(key)));
	key[PUBSUB_PREFIX_LEN]++;
	ring_key_set(&m->to, bytes_of(key, sizeof(key)));
	m->running = true;
	page_start(p);
}

size_t layout1_arena_size(void)
{
	return sizeof(struct layout1_mover);
}

void layout1_init(struct pubsub *p, struct arena *arena)
{
	p->mover = arena_alloc(arena, layout1_arena_size());
	p->mover->timer = (struct env_timer){ .fire = page_start, .ctx = p };
}
