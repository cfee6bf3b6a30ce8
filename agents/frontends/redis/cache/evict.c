// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Eviction. A position moves round the key space, as the hand of CLOCK does, but only while the data is
 * above maxmemory. Each lap adds up the keys by rank, and so finds the cutoff above which the coldest
 * tenth lies. The next lap deletes the keys that are still above that cutoff when it reaches them.
 */
#include <frontends/redis/cache/cache_priv.h>

/* A lap may delete one part in so many, or the excess if that is more. */
#define COLD_PART     10
#define STEP_KEYS_MIN 64
#define STEP_KEYS_MAX 512
/* A victim is the timestamp that its key had in the page, and the key. */
#define STAMP_LEN     8
/* Between cycles, and between checks for garbage. */
#define PAUSE_NS      (20 * ENV_MS)
/* After a lap that has found nothing, the pause is so many times as long as the lap. */
#define PAUSE_TIMES   10

/* The class of the time from @from_ms to @to_ms. */
static uint32_t time_class(uint64_t from_ms, uint64_t to_ms)
{
	uint64_t ms = to_ms > from_ms ? to_ms - from_ms : 0;
	uint64_t shift = ms < 32 ? 0 : 59 - (uint32_t)__builtin_clzll(ms);

	return (uint32_t)min_u64(16 * shift + (ms >> shift), AGE_CLASSES - 1);
}

/* Keys of a higher rank go first. */
static uint32_t rank_of(const struct redis *r, const struct dht_item *item, uint64_t expire_ms,
			uint64_t at_ms)
{
	uint64_t used_ms = item->version.counter / US_IN_MS;
	uint32_t uses, rarity = USE_CLASSES - 1;

	if (r->policy->order == EVICT_TTL)
		return AGE_CLASSES - time_class(at_ms, expire_ms);
	if (r->policy->order == EVICT_RANDOM)
		return (uint32_t)(cache_hash(at_ms, item->key) % AGE_CLASSES);
	uses = uses_of(r, item->key, at_ms, &used_ms);
	for (; r->policy->order == EVICT_LFU && uses && rarity; uses /= 2)
		rarity--;
	return rarity * AGE_CLASSES + time_class(used_ms, at_ms);
}

static enum call_result victim_evict(struct call *c, struct bytes victim)
{
	struct redis_value v;
	struct item *stored;

	if (work_get_brief(c->work, bytes_from(victim, STAMP_LEN), &stored))
		return CALL_WAIT;
	/* A client has written it since the page was read. */
	if (stored->version.counter != be64_load(victim.data))
		return CALL_DONE;
	if (stored_key_stat(c, stored->key, &v) || !v.type)
		return CALL_DONE;
	c->cmd->sum++;
	stored_key_notify(c, NOTIFY_EVICTED, "evicted", stored->key);
	return stored_key_remove(c, stored->key, &v);
}

/* The sum of the command is the number of keys deleted. */
static enum call_result cmd_evict_keys(struct call *c)
{
	enum call_result res = CALL_DONE;

	c->cmd->sum = 0;
	for (uint32_t i = 1; i < c->argc && c->r->cache->evict.phase == EVICT_SCANNING; i++)
		res = both(res, victim_evict(c, c->argv[i]));
	return res ?: reply_int(c, 0);
}

static const struct command command_keys = { .name = "evict-keys",
					     .exec = cmd_evict_keys,
					     .arity = -2,
					     .flags = CMD_WRITE | CMD_LOOSE | CMD_INTERNAL |
						      CMD_GUESSES };

/* The whole name of an abbreviated key is stored like an element. */
static uint64_t elements_of(struct bytes stored, const struct redis_value *v)
{
	uint64_t n = v->type == REDIS_STREAM ? 1 + v->head : redis_has_elements(v) ? v->count : 0;
	struct bytes key;
	uint8_t db;

	return n + (db_key_split(stored, &db, &key) && name_is_abbreviated(key));
}

/* Add the key to the batch if it is to go, or else to the lap. Return: false if the batch is full. */
static bool key_visit(struct redis *r, struct delete_batch *b, const struct dht_item *item)
{
	uint64_t bytes = item->key.len + item->len, elements;
	uint8_t victim[STAMP_LEN + DHT_KEY_MAX];
	struct evict *e = &r->cache->evict;
	struct cutoff *cut = &e->cutoff;
	struct redis_value v;
	uint32_t rank;
	bool may_go;

	redis_value_decode(item->value, &v);
	elements = elements_of(item->key, &v);
	may_go = v.type != REDIS_UNKNOWN && (v.expire_ms || !r->policy->expiring);
	if (may_go && cut->at_ms) {
		rank = rank_of(r, item, v.expire_ms, cut->at_ms);
		if (rank > cut->rank || (rank == cut->rank && cut->quota)) {
			be64_store(victim, item->version.counter);
			bytes_put(victim + STAMP_LEN, item->key);
			if (!delete_batch_add(b, bytes_of(victim, STAMP_LEN + item->key.len),
					      item->len))
				return false;
			bytes += elements * e->element_bytes;
			cut->quota -= rank == cut->rank ? min_u64(cut->quota, bytes) : 0;
			e->excess -= min_u64(e->excess, bytes);
			return true;
		}
	}
	e->lap.keys++;
	e->lap.bytes += bytes;
	e->lap.elements += elements;
	if (may_go) {
		rank = rank_of(r, item, v.expire_ms, e->lap.began_ms);
		e->lap.rank_bytes[rank] += bytes;
		e->lap.rank_elements[rank] += elements;
	}
	return true;
}

static uint64_t rank_size(const struct evict *e, uint32_t rank)
{
	return e->lap.rank_bytes[rank] + e->lap.rank_elements[rank] * e->element_bytes;
}

static struct cutoff cutoff_choose(const struct evict *e, uint64_t used, uint64_t evictable)
{
	struct cutoff cut = { e->lap.began_ms, EVICT_RANKS - 1,
			      min_u64(used / COLD_PART, evictable / 2) };

	if (e->excess > cut.quota)
		cut.quota = min_u64(e->excess, evictable);
	while (cut.rank && rank_size(e, cut.rank) < cut.quota)
		cut.quota -= rank_size(e, cut.rank--);
	return cut;
}

static void lap_end(struct redis *r)
{
	uint64_t used = cache_used(r), now_ms = txn_now(r->config.txns) / US_IN_MS, evictable = 0;
	struct evict *e = &r->cache->evict;
	bool only_counted = !e->cutoff.at_ms;

	e->keys = e->lap.keys;
	e->element_bytes = (used - min_u64(used, e->lap.bytes)) / (e->lap.elements ?: UINT64_MAX);
	for (uint32_t rank = 0; rank < EVICT_RANKS; rank++)
		evictable += rank_size(e, rank);
	e->cutoff = cutoff_choose(e, used, evictable);
	/* A lap that deletes may last long, and cannot rank the keys that were used since it began. */
	if (!evictable || (!only_counted && e->cutoff.rank % AGE_CLASSES == 0))
		e->cutoff.at_ms = 0;
	e->exhausted = !evictable && only_counted;
	if (e->exhausted)
		e->retry_ns = env_now(r->config.env) +
			      PAUSE_TIMES * ENV_MS * (now_ms - min_u64(now_ms, e->lap.began_ms));
	/* The sizes of collections are estimates, so no cycle deletes in more than one lap. */
	if (e->exhausted || !only_counted)
		e->excess = 0;
}

static void page_visit(struct redis *r, const struct span *s)
{
	struct evict *e = &r->cache->evict;
	struct bytes next = s->more ? s->resume : NO_BYTES;
	uint32_t i = 0;

	if (!e->from_len) {
		memset(&e->lap, 0, sizeof(e->lap));
		e->lap.began_ms = s->work->now_ms;
	}
	while (i < s->n && e->excess) {
		struct delete_batch b = { .r = r };
		struct cmd *cmd;

		while (i < s->n && e->excess && key_visit(r, &b, &s->items[i]))
			i++;
		cmd = delete_batch_cmd(&b, &command_keys);
		if (cmd)
			cds_list_add_tail(&cmd->wait, &e->queued);
	}
	next = i < s->n ? s->items[i].key : next;
	bytes_put(e->from, next);
	e->from_len = next.len;
	if (!next.len)
		lap_end(r);
}

/* About as many keys as contain the excess, so that few are listed twice. */
static uint32_t step_keys(const struct redis *r)
{
	const struct evict *e = &r->cache->evict;
	uint64_t victims = e->excess / (cache_used(r) / (e->keys + 1) + 1);

	if (!e->cutoff.at_ms)
		return STEP_KEYS_MAX;
	return (uint32_t)min_u64(STEP_KEYS_MIN + COLD_PART * victims, STEP_KEYS_MAX);
}

static void phase_enter(struct redis *r, enum evict_phase phase)
{
	r->cache->evict.phase = phase;
	r->cache->evict.stale = r->cache->usage.started;
}

/* Flushed keys and the elements of deleted collections are about to go, and must not count against other keys. */
static enum call_result garbage_check(struct call *c)
{
	static const uint8_t marks[][2] = { { REDIS_HIDDEN, REDIS_GARBAGE },
					    { REDIS_HIDDEN, REDIS_GARBAGE + 1 } };
	struct span *s;

	if (flush_refresh(c) ||
	    work_list(c->work, bytes_of(marks[0], 2), bytes_of(marks[1], 2), STEP_KEYS_MIN, &s))
		return CALL_WAIT;
	for (uint32_t i = 0; i < s->n; i++) {
		if (s->items[i].version.counter <= c->r->cache->evict.began_us)
			return reply_ok(c);
	}
	if (c->r->flush.pending)
		return reply_ok(c);
	phase_enter(c->r, EVICT_MEASURING);
	usage_measure(c->r);
	return reply_ok(c);
}

/* One step. The sum of the command is the length of its page. */
static enum call_result cmd_evict(struct call *c)
{
	struct evict *e = &c->r->cache->evict;
	struct span *s;

	if (e->phase != EVICT_SCANNING)
		return e->phase == EVICT_GARBAGE ? garbage_check(c) : reply_ok(c);
	c->cmd->sum = c->cmd->sum ?: step_keys(c->r);
	if (work_list(c->work, bytes_of(e->from, e->from_len), db_end(REDIS_DATABASES - 1),
		      (uint32_t)c->cmd->sum, &s))
		return CALL_WAIT;
	page_visit(c->r, s);
	return reply_ok(c);
}

static const struct command command_evict = {
	.name = "evict", .exec = cmd_evict, .arity = 1, .flags = CMD_LOOSE | CMD_INTERNAL
};

static void evict_step(void *ctx)
{
	struct redis *r = ctx;
	struct evict *e = &r->cache->evict;
	struct cmd *cmd;

	while (e->batches < DELETES_RUNNING && !cds_list_empty(&e->queued)) {
		cmd = cds_list_first_entry(&e->queued, struct cmd, wait);
		cds_list_del(&cmd->wait);
		e->batches++;
		work_submit(cmd);
	}
	if (e->phase == EVICT_IDLE || e->phase == EVICT_MEASURING || e->stepping ||
	    !cds_list_empty(&e->queued))
		return;
	cmd = e->excess ? cmd_new(r, 0, NULL, NULL) : NULL;
	if (cmd) {
		cmd->def = &command_evict;
		cmd->state = CMD_RUNNING;
		e->stepping = true;
		work_submit(cmd);
	} else if (!e->batches) {
		phase_enter(r, EVICT_IDLE);
		election_wake(r, e->from_len ? PAUSE_NS : 0);
	}
}

void evict_done(struct cmd *cmd)
{
	struct redis *r = cmd->r;
	struct evict *e = &r->cache->evict;
	bool failed = !cmd->reply.len || cmd->reply.data[0] == '-';

	if (cmd->def == &command_evict) {
		e->stepping = false;
	} else if (cmd->def == &command_keys) {
		e->batches--;
		e->stale = r->cache->usage.started;
		r->counters.evicted += failed ? 0 : cmd->sum;
	} else {
		return;
	}
	env_timer_set(r->config.env, &e->timer, failed || e->phase == EVICT_GARBAGE ? PAUSE_NS : 0);
}

void evict_measured(struct redis *r)
{
	uint64_t excess = r->maxmemory ? cache_used(r) - min_u64(cache_used(r), r->maxmemory) : 0;
	struct evict *e = &r->cache->evict;

	e->excess = min_u64(e->excess, excess);
	if (!election_won(r) || r->cache->usage.ended <= e->stale || e->batches)
		return;
	if (e->phase == EVICT_MEASURING) {
		phase_enter(r, EVICT_SCANNING);
	} else if (e->phase == EVICT_IDLE && excess &&
		   (!e->exhausted || (e->wrote && env_now(r->config.env) >= e->retry_ns))) {
		phase_enter(r, EVICT_GARBAGE);
		e->began_us = txn_now(r->config.txns);
		e->excess = excess;
		e->wrote = false;
	} else {
		e->exhausted &= excess != 0;
		return;
	}
	env_timer_set(r->config.env, &e->timer, 0);
}

void evict_wake(struct redis *r)
{
	/* Measurements are rarer while there is plenty of space. */
	bool tight = cache_used(r) > r->maxmemory / 2;

	r->cache->evict.wrote = true;
	election_wake(r, tight ? PAUSE_NS : 5 * PAUSE_NS);
}

bool evict_busy(const struct redis *r)
{
	return r->cache->election.leading_ns && r->maxmemory && !r->cache->evict.exhausted &&
	       cache_used(r) > r->maxmemory + r->maxmemory / 4;
}

void evict_reset(struct redis *r)
{
	struct evict *e = &r->cache->evict;
	struct cmd *cmd, *next;

	cds_list_for_each_entry_safe(cmd, next, &e->queued, wait)
		cmd_free(cmd);
	CDS_INIT_LIST_HEAD(&e->queued);
	phase_enter(r, EVICT_IDLE);
	e->exhausted = false;
	e->cutoff.at_ms = 0;
	e->from_len = 0;
	e->keys = 0;
}

void evict_init(struct redis *r)
{
	r->cache->evict.timer = (struct env_timer){ .fire = evict_step, .ctx = r };
	CDS_INIT_LIST_HEAD(&r->cache->evict.queued);
}
