// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Eviction, for a grid that serves as a cache. A round first reads all keys and elements, and adds up
 * their sizes by age. If the total is above maxmemory, it goes through the keys again and deletes the
 * oldest. Each step reads one page, and the deletions run beside the next steps. Reads leave no trace
 * in the store, so the age of a key is the time since it was written.
 */
#include <frontends/redis/types/types.h>

#define STEP_KEYS   512
/* A victim is the timestamp that its key had in the page, and the key. */
#define STAMP_LEN   8
/* The pause after a round is so many times as long as it took, if it has found nothing to delete. */
#define PAUSE_TIMES 10
#define PAUSE_NS    (200 * ENV_MS)

static const struct evict_policy policies[] = {
	{ .name = "noeviction" },
	{ .name = "allkeys-lru", .evicts = true },
	{ .name = "allkeys-lfu", .evicts = true },
	{ .name = "allkeys-random", .evicts = true },
	{ .name = "volatile-lru", .evicts = true, .expiring = true },
	{ .name = "volatile-lfu", .evicts = true, .expiring = true },
	{ .name = "volatile-random", .evicts = true, .expiring = true },
	{ .name = "volatile-ttl", .evicts = true, .expiring = true, .by_expiry = true },
};

static const uint8_t elements_start[] = { REDIS_HIDDEN, REDIS_ELEM };
static const uint8_t elements_end[] = { REDIS_HIDDEN, REDIS_ELEM + 1 };

const struct evict_policy *evict_policy_find(struct bytes name)
{
	for (size_t i = 0; i < sizeof(policies) / sizeof(*policies); i++) {
		if (arg_is(name, policies[i].name))
			return &policies[i];
	}
	return NULL;
}

/* The class of the time from @from_ms to @to_ms. */
static uint32_t time_class(uint64_t from_ms, uint64_t to_ms)
{
	uint64_t ms = to_ms > from_ms ? to_ms - from_ms : 0;
	uint32_t shift = ms < 8 ? 0 : 61 - (uint32_t)__builtin_clzll(ms);

	return 4 * shift + (uint32_t)(ms >> shift);
}

/* Keys of a higher rank go first. Return: false if the key must stay. */
static bool rank_of(const struct redis_evict *e, const struct dht_item *item,
		    const struct redis_value *v, uint32_t *rank)
{
	uint64_t written_ms = item->version.counter / US_IN_MS;

	*rank = e->policy->by_expiry ? EVICT_RANKS - 1 - time_class(e->began_ms, v->expire_ms) :
				       time_class(written_ms, e->began_ms);
	return v->type != REDIS_UNKNOWN && (v->expire_ms || !e->policy->expiring);
}

static uint64_t elements_of(const struct redis_value *v)
{
	return redis_has_elements(v) ? v->count : 0;
}

/* Each element counts with the mean size. */
static uint64_t with_elements(const struct evict_sums *s, uint64_t bytes, uint64_t elements)
{
	double share = s->elements ? (double)elements / (double)s->elements : 0;

	return bytes + (uint64_t)(share * (double)s->element_bytes);
}

static void key_count(struct redis_evict *e, const struct dht_item *item)
{
	uint64_t bytes = item->key.len + item->len;
	struct redis_value v;
	uint32_t rank;

	e->sums.bytes += bytes;
	redis_value_decode(item->value, &v);
	e->sums.elements += elements_of(&v);
	if (!rank_of(e, item, &v, &rank))
		return;
	e->sums.rank_bytes[rank] += bytes;
	e->sums.rank_elements[rank] += elements_of(&v);
}

/* The key of the marker that the collection of an element has once it is deleted. */
static struct bytes marker_of(struct bytes element, uint8_t room[static REDIS_ELEM_PREFIX + 1])
{
	memset(room, 0, REDIS_ELEM_PREFIX + 1);
	memcpy(room, element.data,
	       element.len < REDIS_ELEM_PREFIX ? element.len : REDIS_ELEM_PREFIX);
	room[1] = REDIS_GARBAGE;
	return bytes_of(room, REDIS_ELEM_PREFIX);
}

/* Elements of deleted collections are about to go, and must not count against other keys. */
static enum call_result elements_count(struct call *c, const struct span *s)
{
	uint8_t first[REDIS_ELEM_PREFIX + 1], last[REDIS_ELEM_PREFIX + 1];
	struct evict_sums *sums = &c->r->evict.sums;
	struct span *markers;

	if (!s->n)
		return CALL_DONE;
	marker_of(s->items[s->n - 1].key, last);
	if (work_list(c->work, marker_of(s->items[0].key, first), bytes_of(last, sizeof(last)), 0,
		      &markers))
		return CALL_WAIT;
	for (uint32_t i = 0, m = 0; i < s->n; i++) {
		struct bytes marker = marker_of(s->items[i].key, first);
		uint64_t bytes = s->items[i].key.len + s->items[i].len;

		while (m < markers->n && bytes_cmp(markers->items[m].key, marker) < 0)
			m++;
		if (m < markers->n && bytes_eq(markers->items[m].key, marker))
			continue;
		sums->bytes += bytes;
		sums->element_bytes += bytes;
	}
	return CALL_DONE;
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
	for (uint32_t i = 1; i < c->argc && !c->r->evict.outdated; i++)
		res = both(res, victim_evict(c, c->argv[i]));
	return res ?: reply_int(c, 0);
}

static const struct command command_keys = { .name = "evict-keys",
					     .exec = cmd_evict_keys,
					     .arity = -2,
					     .flags = CMD_WRITE | CMD_LOOSE | CMD_INTERNAL |
						      CMD_GUESSES };

/* Add the key to the batch if it is to go. Return: false if the batch is full. */
static bool victim_choose(struct redis_evict *e, struct delete_batch *b,
			  const struct dht_item *item)
{
	uint8_t victim[STAMP_LEN + DHT_KEY_MAX];
	struct redis_value v;
	uint32_t rank;

	redis_value_decode(item->value, &v);
	if (!rank_of(e, item, &v, &rank) || rank < e->cutoff || (rank == e->cutoff && !e->excess))
		return true;
	be64_store(victim, item->version.counter);
	bytes_put(victim + STAMP_LEN, item->key);
	if (!delete_batch_add(b, bytes_of(victim, STAMP_LEN + item->key.len), item->len))
		return false;
	if (rank == e->cutoff)
		e->excess -= min_u64(e->excess, with_elements(&e->sums, item->key.len + item->len,
							      elements_of(&v)));
	return true;
}

/* Queue batches for the keys of a page that are to go. */
static void victims_queue(struct redis *r, const struct span *s)
{
	for (uint32_t i = 0; i < s->n;) {
		struct delete_batch b = { .r = r };
		struct cmd *cmd;

		while (i < s->n && victim_choose(&r->evict, &b, &s->items[i]))
			i++;
		cmd = delete_batch_cmd(&b, &command_keys);
		if (cmd)
			cds_list_add_tail(&cmd->wait, &r->evict.queued);
	}
}

/* One step. The command resumes at the next one. */
static enum call_result cmd_evict(struct call *c)
{
	struct redis_evict *e = &c->r->evict;
	struct bytes from = bytes_of(e->from, e->from_len), next = bytes_of(NULL, 0);
	bool elements = from.len && from.data[0] == REDIS_HIDDEN;
	enum call_result res = CALL_DONE;
	struct cmd *cmd = c->cmd;
	struct span *s;

	if (work_list(c->work, from,
		      elements ? bytes_of(elements_end, 2) : db_end(REDIS_DATABASES - 1), STEP_KEYS,
		      &s))
		return CALL_WAIT;
	if (s->more)
		next = s->resume;
	else if (!elements && !e->deleting)
		next = bytes_of(elements_start, 2);
	if (elements)
		res = elements_count(c, s);
	else if (e->deleting)
		victims_queue(c->r, s);
	for (uint32_t i = 0; i < s->n && !elements && !e->deleting; i++)
		key_count(e, &s->items[i]);
	if (next.len)
		memcpy(cmd->resume_room, next.data, next.len);
	cmd->resume = bytes_of(cmd->resume_room, next.len);
	if (!res)
		resp_int(c->reply, 0);
	return res;
}

static const struct command command_evict = {
	.name = "evict", .exec = cmd_evict, .arity = 1, .flags = CMD_LOOSE | CMD_INTERNAL
};

static void round_next(struct redis *r, uint64_t pause_ns)
{
	r->evict.from_len = 0;
	r->evict.deleting = false;
	env_timer_set(r->config.env, &r->evict.timer, pause_ns);
}

static void evict_step(void *ctx)
{
	struct redis *r = ctx;
	struct redis_evict *e = &r->evict;
	struct cmd *cmd;

	if (!r->maxmemory || !e->policy->evicts)
		return;
	/* A count must not include keys that are about to go. */
	e->waiting = e->deleting ? !cds_list_empty(&e->queued) : e->batches != 0;
	if (e->waiting)
		return;
	cmd = cmd_new(r, 0, NULL, NULL);
	if (!cmd) {
		round_next(r, PAUSE_NS);
		return;
	}
	if (!e->from_len && !e->deleting) {
		memset(&e->sums, 0, sizeof(e->sums));
		e->outdated = false;
		e->began_ns = env_now(r->config.env);
		e->began_ms = txn_now(r->config.txns) / US_IN_MS;
	}
	cmd->def = &command_evict;
	cmd->state = CMD_RUNNING;
	e->running = true;
	work_submit(cmd);
}

/* Choose the keys that go. Return: false if there are none. */
static bool cutoff_choose(struct redis_evict *e, uint64_t limit)
{
	bool any = false;

	if (e->sums.bytes <= limit)
		return false;
	e->excess = e->sums.bytes - limit;
	for (e->cutoff = EVICT_RANKS - 1;; e->cutoff--) {
		uint64_t bytes = with_elements(&e->sums, e->sums.rank_bytes[e->cutoff],
					       e->sums.rank_elements[e->cutoff]);

		any |= bytes != 0;
		if (bytes >= e->excess || !e->cutoff)
			return any;
		e->excess -= bytes;
	}
}

static void count_end(struct redis *r)
{
	struct redis_evict *e = &r->evict;

	e->data_bytes = e->sums.bytes;
	e->deleting = cutoff_choose(e, r->maxmemory);
	if (e->deleting)
		env_timer_set(r->config.env, &e->timer, 0);
	else
		round_next(r, PAUSE_NS + PAUSE_TIMES * (env_now(r->config.env) - e->began_ns));
}

static void batches_submit(struct redis_evict *e)
{
	while (e->batches < DELETES_RUNNING && !cds_list_empty(&e->queued)) {
		struct cmd *cmd = cds_list_first_entry(&e->queued, struct cmd, wait);

		cds_list_del(&cmd->wait);
		e->batches++;
		work_submit(cmd);
	}
}

static void step_done(const struct cmd *cmd, bool failed)
{
	struct redis *r = cmd->r;
	struct redis_evict *e = &r->evict;

	e->running = false;
	if (failed || e->outdated || (e->deleting && !cmd->resume.len)) {
		round_next(r, PAUSE_NS);
		return;
	}
	e->from_len = cmd->resume.len;
	if (!e->from_len) {
		count_end(r);
		return;
	}
	memcpy(e->from, cmd->resume.data, e->from_len);
	env_timer_set(r->config.env, &e->timer, 0);
}

void evict_done(struct cmd *cmd)
{
	struct redis *r = cmd->r;
	struct redis_evict *e = &r->evict;
	bool failed = !cmd->reply.len || cmd->reply.data[0] == '-';

	if (cmd->def == &command_evict) {
		step_done(cmd, failed);
	} else if (cmd->def == &command_keys) {
		e->batches--;
		r->counters.evicted += failed ? 0 : cmd->sum;
		if (e->waiting)
			env_timer_set(r->config.env, &e->timer, 0);
	}
	batches_submit(e);
}

bool evict_busy(const struct redis *r)
{
	const struct redis_evict *e = &r->evict;

	return (e->deleting || e->batches || (e->from_len && !e->policy->expiring)) &&
	       e->sums.bytes > r->maxmemory + r->maxmemory / 4;
}

void evict_configure(struct redis *r, uint64_t maxmemory, const struct evict_policy *policy)
{
	r->maxmemory = maxmemory;
	r->evict.policy = policy;
	r->evict.outdated = true;
	if (!r->evict.running)
		round_next(r, 0);
}

void evict_init(struct redis *r)
{
	r->evict.policy = policies;
	r->evict.timer = (struct env_timer){ .fire = evict_step, .ctx = r };
	CDS_INIT_LIST_HEAD(&r->evict.queued);
}

void evict_exit(struct redis *r)
{
	struct cmd *cmd, *next;

	env_timer_cancel(r->config.env, &r->evict.timer);
	cds_list_for_each_entry_safe(cmd, next, &r->evict.queued, wait)
		cmd_free(cmd);
}
