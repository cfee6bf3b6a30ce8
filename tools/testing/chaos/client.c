// SPDX-License-Identifier: GPL-2.0-or-later
#include "chaos.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>

/* Longer than a node takes for an answer when it has trouble, shorter than a partition. */
#define ANSWER_S 6
#define STEPS	 6
#define CMD_MAX	 80

/* A value names its key, so that one that turns up elsewhere is seen. */
#define VALUE_FORMAT "%u.%llu"

static struct history *history_of(struct chaos_client *c)
{
	return &c->all->sim->history;
}

static void lock(struct chaos_client *c)
{
	pthread_mutex_lock(&c->all->lock);
}

static void unlock(struct chaos_client *c)
{
	pthread_mutex_unlock(&c->all->lock);
}

/* --- connections ------------------------------------------------------------------------ */

void chaos_move(struct chaos_client *c, uint32_t node)
{
	if (node == c->node && c->redis)
		return;
	if (c->redis)
		redisFree(c->redis);
	c->redis = NULL;
	c->node = node;
}

static void give_up(struct chaos_client *c, const char *why)
{
	snprintf(c->error, sizeof(c->error), "%.150s", why);
	if (c->redis)
		redisFree(c->redis);
	c->redis = NULL;
	if (!c->fixed)
		c->node = (uint32_t)rng_below(&c->rng, c->all->nodes_n);
}

static redisReply *answer(struct chaos_client *c)
{
	void *reply = NULL;

	if (redisGetReply(c->redis, &reply)) {
		give_up(c, c->redis->errstr);
		return NULL;
	}
	return reply;
}

static bool connected(struct chaos_client *c)
{
	const struct timeval time = { .tv_sec = ANSWER_S };
	redisReply *r;
	bool ok;

	if (c->redis)
		return true;
	c->redis = redisConnectWithTimeout(c->all->host[c->node], c->all->port[c->node], time);
	if (!c->redis || c->redis->err || redisSetTimeout(c->redis, time)) {
		give_up(c, c->redis ? c->redis->errstr : "no memory");
		return false;
	}
	if (!c->all->password)
		return true;
	redisAppendCommand(c->redis, "AUTH %s", c->all->password);
	r = answer(c);
	ok = r && r->type != REDIS_REPLY_ERROR;
	if (r && !ok)
		give_up(c, r->str);
	freeReplyObject(r);
	return ok;
}

/* After these nothing was done (agents/frontends/redis/work.c says them); others leave it open. */
static enum history_outcome outcome_of(struct chaos_client *c, const redisReply *r)
{
	static const char *const nothing[] = { "CLUSTERDOWN ", "TRYAGAIN ", "OOM ", "EXECABORT " };

	if (!r)
		return HISTORY_UNKNOWN;
	if (r->type != REDIS_REPLY_ERROR)
		return HISTORY_OK;
	snprintf(c->error, sizeof(c->error), "%.150s", r->str);
	for (size_t i = 0; i < sizeof(nothing) / sizeof(nothing[0]); i++) {
		if (!strncmp(r->str, nothing[i], strlen(nothing[i])))
			return HISTORY_FAILED;
	}
	return HISTORY_UNKNOWN;
}

/* --- registers -------------------------------------------------------------------------- */

static uint64_t value_of(const struct history *h, uint32_t key, const redisReply *r)
{
	unsigned long long value;
	unsigned int of;
	char end;

	if (r->type == REDIS_REPLY_NIL)
		return HISTORY_ABSENT;
	if (r->type != REDIS_REPLY_STRING || sscanf(r->str, "%u.%llu%c", &of, &value, &end) != 2 ||
	    of != key || !value || value > h->value)
		return HISTORY_FOREIGN;
	return value;
}

static bool register_do(struct chaos_client *c, enum history_kind kind, uint32_t key)
{
	struct history *h = history_of(c);
	enum history_outcome outcome;
	unsigned long long value;
	redisReply *r;
	size_t at;

	if (!connected(c))
		return false;
	lock(c);
	at = history_invoke(
		h, &(struct history_op){
			   .kind = kind, .client = c->index, .machine = c->node, .key = key });
	value = h->ops[at].value;
	unlock(c);
	if (kind == HISTORY_PUT)
		redisAppendCommand(c->redis, "SET chaos:%u " VALUE_FORMAT, key, key, value);
	else
		redisAppendCommand(c->redis, kind == HISTORY_GET ? "GET chaos:%u" : "DEL chaos:%u",
				   key);
	r = answer(c);
	outcome = outcome_of(c, r);
	lock(c);
	history_return(h, at, outcome, 0,
		       kind == HISTORY_GET && outcome == HISTORY_OK ? value_of(h, key, r) : 0);
	unlock(c);
	freeReplyObject(r);
	return outcome == HISTORY_OK;
}

bool chaos_register(struct chaos_client *c)
{
	uint64_t at = rng_below(&c->rng, 100);

	return register_do(c,
			   at < 45 ? HISTORY_PUT :
			   at < 50 ? HISTORY_DEL :
				     HISTORY_GET,
			   (uint32_t)rng_below(&c->rng, CHAOS_KEYS));
}

bool chaos_read(struct chaos_client *c)
{
	return register_do(c, HISTORY_GET, (uint32_t)rng_below(&c->rng, CHAOS_KEYS));
}

/* --- transactions ----------------------------------------------------------------------- */

/**
 * struct work - a transaction
 * @at: its place in the history
 * @kind: what it does
 * @n: commands
 * @cmd: the commands
 * @list: lists that they are about
 * @reads: which of them read a list
 */
struct work {
	size_t at;
	enum txnwork_kind kind;
	uint32_t n;
	char cmd[STEPS][CMD_MAX];
	uint32_t list[STEPS];
	bool reads[STEPS];
};

static void *grow(void *v, size_t *cap, size_t size)
{
	*cap = *cap ? *cap * 2 : 1024;
	v = realloc(v, *cap * size);
	xassert(v);
	return v;
}

static size_t txn_invoke(struct chaos_client *c, enum txnwork_kind kind)
{
	struct txnwork *w = &c->all->sim->txnwork;

	if (w->count == w->cap)
		w->txns = grow(w->txns, &w->cap, sizeof(*w->txns));
	w->txns[w->count] = (struct txnwork_txn){ .kind = kind,
						  .outcome = HISTORY_PENDING,
						  .client = c->index,
						  .machine = c->node,
						  .invoked = ++history_of(c)->step,
						  .returned = HISTORY_FOREVER };
	return w->count++;
}

static char *next_cmd(struct work *t, uint32_t list, bool reads)
{
	xassert(t->n < STEPS);
	t->list[t->n] = list;
	t->reads[t->n] = reads;
	return t->cmd[t->n++];
}

static void read_list(struct work *t, uint32_t list)
{
	snprintf(next_cmd(t, list, true), CMD_MAX, "LRANGE chaos:list:%u 0 -1", list);
}

/* Append to lists of the moment, and read some; all clients move on to new ones together. */
static void plan_lists(struct chaos_client *c, struct work *t)
{
	struct txnwork *w = &c->all->sim->txnwork;
	struct txnwork_txn *txn = &w->txns[t->at];

	while (t->n < TXNWORK_STEPS) {
		uint32_t group = (uint32_t)rng_below(&c->rng, TXNWORK_GROUPS);
		uint32_t now = w->appends[group] / TXNWORK_APPENDS % (TXNWORK_LISTS / 2);
		uint32_t list = group * TXNWORK_LISTS + now * 2 + (uint32_t)rng_below(&c->rng, 2);

		if (rng_below(&c->rng, 2)) {
			read_list(t, list);
			continue;
		}
		w->appends[group]++;
		snprintf(next_cmd(t, list, false), CMD_MAX, "RPUSH chaos:list:%u %zu", list,
			 t->at * TXNWORK_STEPS + txn->append_n + 1);
		txn->append[txn->append_n++] = list;
	}
}

/* Amounts move between accounts; together they are nothing. */
static void plan_amounts(struct chaos_client *c, struct work *t)
{
	uint32_t from = (uint32_t)rng_below(&c->rng, TXNWORK_ACCOUNTS), to;
	int amount = 1 + (int)rng_below(&c->rng, 99);

	to = (from + 1 + (uint32_t)rng_below(&c->rng, TXNWORK_ACCOUNTS - 1)) % TXNWORK_ACCOUNTS;
	if (t->kind == TXNWORK_TRANSFER) {
		snprintf(next_cmd(t, 0, false), CMD_MAX, "DECRBY chaos:account:%u %d", from,
			 amount);
		snprintf(next_cmd(t, 0, false), CMD_MAX, "INCRBY chaos:account:%u %d", to, amount);
	}
	for (uint32_t i = 0; t->kind == TXNWORK_AUDIT && i < TXNWORK_ACCOUNTS; i++)
		snprintf(next_cmd(t, 0, false), CMD_MAX, "GET chaos:account:%u", i);
	for (uint32_t i = 0; t->kind == TXNWORK_PAIR && i < 2; i++)
		snprintf(next_cmd(t, 0, false), CMD_MAX, "SET chaos:pair:%u %zu", i, t->at + 1);
	for (uint32_t i = 0; t->kind == TXNWORK_PAIR_READ && i < 2; i++)
		snprintf(next_cmd(t, 0, false), CMD_MAX, "GET chaos:pair:%u", i);
}

static void take_list(struct txnwork *w, struct txnwork_txn *txn, uint32_t list,
		      const redisReply *r)
{
	if (w->read_count == w->read_cap)
		w->reads = grow(w->reads, &w->read_cap, sizeof(*w->reads));
	w->reads[w->read_count++] = (struct txnwork_read){ .list = list,
							   .n = (uint32_t)r->elements,
							   .at = w->elem_count };
	for (size_t i = 0; i < r->elements; i++) {
		if (w->elem_count == w->elem_cap)
			w->elems = grow(w->elems, &w->elem_cap, sizeof(*w->elems));
		w->elems[w->elem_count++] = strtoull(r->element[i]->str, NULL, 10);
	}
	txn->read_n++;
}

static void take_results(struct chaos_client *c, const struct work *t, const redisReply *r)
{
	struct txnwork *w = &c->all->sim->txnwork;
	struct txnwork_txn *txn = &w->txns[t->at];

	txn->reads = w->read_count;
	for (uint32_t i = 0; i < t->n; i++) {
		const redisReply *e = r->element[i];
		int64_t number = e->type == REDIS_REPLY_STRING ? strtoll(e->str, NULL, 10) : 0;

		if (t->reads[i])
			take_list(w, txn, t->list[i], e);
		else if (t->kind == TXNWORK_AUDIT)
			txn->sum[0] += number;
		else if (t->kind == TXNWORK_PAIR_READ)
			txn->sum[i] = number;
	}
}

/* An error inside of EXEC would be one of this program. */
static void check_results(struct chaos_client *c, const struct work *t, const redisReply *r)
{
	for (size_t i = 0; i < t->n; i++) {
		if (r->elements == t->n && r->element[i]->type != REDIS_REPLY_ERROR)
			continue;
		lock(c);
		sim_fail(c->all->sim, "chaos", "'%s' was answered with %s", t->cmd[i],
			 r->elements == t->n ? r->element[i]->str : "nothing");
		unlock(c);
		return;
	}
}

/* MULTI, the commands, and EXEC at once; only the last answer counts. */
static redisReply *work_send(struct chaos_client *c, const struct work *t)
{
	redisReply *r = NULL;

	redisAppendCommand(c->redis, "MULTI");
	for (uint32_t i = 0; i < t->n; i++)
		redisAppendCommand(c->redis, t->cmd[i]);
	redisAppendCommand(c->redis, "EXEC");
	for (uint32_t i = 0; i < t->n + 2; i++) {
		freeReplyObject(r);
		r = answer(c);
		if (!r)
			return NULL;
	}
	return r;
}

static bool work_do(struct chaos_client *c, const struct work *t)
{
	redisReply *r = work_send(c, t);
	enum history_outcome outcome = outcome_of(c, r);
	struct txnwork_txn *txn;

	/* Nothing was watched, so that nothing but an array can come. */
	if (outcome == HISTORY_OK)
		check_results(c, t, r);
	lock(c);
	if (outcome == HISTORY_OK && !c->all->sim->failed)
		take_results(c, t, r);
	txn = &c->all->sim->txnwork.txns[t->at];
	txn->outcome = outcome;
	history_of(c)->step++;
	if (outcome != HISTORY_UNKNOWN)
		txn->returned = history_of(c)->step;
	unlock(c);
	freeReplyObject(r);
	return outcome == HISTORY_OK;
}

bool chaos_txn(struct chaos_client *c, enum txnwork_kind kind)
{
	struct work t = { .kind = kind };

	if (!connected(c))
		return false;
	lock(c);
	t.at = txn_invoke(c, kind);
	if (kind == TXNWORK_LIST)
		plan_lists(c, &t);
	else
		plan_amounts(c, &t);
	unlock(c);
	return work_do(c, &t);
}

/* --- the end ---------------------------------------------------------------------------- */

static bool list_all(struct chaos_client *c, uint32_t list)
{
	struct work t = { .kind = TXNWORK_LIST };

	if (!connected(c))
		return false;
	lock(c);
	t.at = txn_invoke(c, TXNWORK_LIST);
	unlock(c);
	read_list(&t, list);
	return work_do(c, &t);
}

bool chaos_read_all(struct chaos_client *c)
{
	bool ok = true;

	for (uint32_t i = 0; i < CHAOS_KEYS && ok; i++)
		ok = register_do(c, HISTORY_GET, i);
	for (uint32_t i = 0; i < TXNWORK_GROUPS * TXNWORK_LISTS && ok; i++)
		ok = list_all(c, i);
	return ok && chaos_txn(c, TXNWORK_AUDIT) && chaos_txn(c, TXNWORK_PAIR_READ);
}
