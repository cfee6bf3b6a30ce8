// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A script or an EXEC appends unique numbers to lists and reads lists. A number that is appended to
 * the list JOBS is also pushed to a queue, from which consumers move it to the list DONE with BLMOVE.
 * For the checker, the consumer that received a job has appended to DONE. A reply can be lost, so
 * each job is first credited to a placeholder transaction of unknown outcome.
 */
#include "rediswork.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <frontends/redis/tests/invariants.h>
#include <frontends/redis/value.h>
#include <kv/acl/tests/invariants.h>

#include "chance.h"
#include "checkers/check.h"
#include "machine.h"
#include "redis_engine.h"
#include "sharework.h"
#include "txnwork.h"

#define PERCENT	    (CHANCE_CERTAIN / 100)
#define PLAIN_LISTS 4
#define JOBS	    PLAIN_LISTS
#define DONE	    (PLAIN_LISTS + 1)
#define LISTS	    (PLAIN_LISTS + 2)
/* Transactions of a run, placeholders included. The final checks may use as many again. */
#define TXNS_MAX    400
#define TXNS_FEW    56
#define THINK_NS    (40 * ENV_MS)
#define PATIENCE_NS (8 * ENV_SEC)
#define ALIVE_NS    (90 * ENV_SEC)
#define TEXT_MAX    (64 * 1024)

/*
 * KEYS are lists; ARGV has the number to append to each, or 0. The queue is not declared. An audit
 * reads all headers before any element, so that its snapshot holds.
 */
#define SCRIPT                                                                                   \
	"local audit = KEYS[1] == 'list5' "                                                      \
	"if audit then redis.call('exists', 'queue', 'list4', unpack(KEYS)) end "                \
	"local out = {} for i, key in ipairs(KEYS) do "                                          \
	"if ARGV[i] ~= '0' then redis.call('rpush', key, ARGV[i]) "                              \
	"if key == 'list4' then redis.call('rpush', 'queue', ARGV[i]) end end "                  \
	"out[i] = redis.call('lrange', key, 0, -1) end "                                         \
	"if audit and (#out[1] + redis.call('llen', 'queue') ~= redis.call('llen', 'list4') or " \
	"table.concat(redis.call('lrange', 'list4', #out[1], -1), ' ') ~= "                      \
	"table.concat(redis.call('lrange', 'queue', 0, -1), ' ')) "                              \
	"then return redis.error_reply('AUDIT jobs differ') end "                                \
	"return out"

enum redis_op { OP_SCRIPT, OP_EXEC, OP_POP };

/**
 * struct redis_user - a client with one connection and one command at a time
 * @sim: run
 * @rng: its choices
 * @machine: where it is connected
 * @conn: the connection; NULL between commands
 * @op: kind of the command
 * @at: its transaction in the log
 * @calls: commands that have ended; events of earlier ones are void
 * @steps: lists that the command names
 * @list: they
 * @elem: what it appends to each, or 0
 * @len: bytes in @text
 * @text: the request, then the replies
 */
struct redis_user {
	struct sim *sim;
	struct rng rng;
	struct machine *machine;
	struct redis_client *conn;
	enum redis_op op;
	size_t at;
	uint64_t calls;
	uint32_t steps;
	uint32_t list[LISTS];
	uint64_t elem[LISTS];
	size_t len;
	char text[TEXT_MAX];
};

/**
 * struct rediswork - all
 * @log: the history; the elements read from DONE are jobs until check_redis()
 * @consumer: by the transaction that made a job: the one that received it, or 0
 * @pops_unknown: BLMOVE commands of unknown outcome
 * @engine: by machine
 * @n: users that work by themselves; two more belong to check_redis()
 * @user: they
 */
struct rediswork {
	struct txnwork log;
	size_t consumer[2 * TXNS_MAX];
	uint32_t pops_unknown;
	struct redis_engine engine[PLAN_NODES_MAX];
	uint32_t n;
	struct redis_user user[];
};

static void user_think(struct redis_user *u);

static size_t txn_of(uint64_t elem)
{
	return (size_t)((elem - 1) / TXNWORK_STEPS);
}

static struct txnwork_txn *txn_at(const struct redis_user *u)
{
	return &u->sim->rediswork->log.txns[u->at];
}

static size_t txn_add(struct sim *s, enum history_outcome outcome)
{
	struct txnwork *log = &s->rediswork->log;

	xassert(log->count < log->cap);
	log->txns[log->count] = (struct txnwork_txn){ .outcome = outcome,
						      .invoked = ++s->history.step,
						      .returned = HISTORY_FOREVER };
	return log->count++;
}

/* The first client starts the engine of its machine. */
static struct redis *engine_get(struct machine *m)
{
	struct redis_engine *e = &m->sim->rediswork->engine[m->index];

	if (e->redis) {
		acl_check(e->acl);
		return e->redis;
	}
	redis_engine_start(e, m,
			   (struct redis_limits){ .clients_max = 16,
						  .pipeline_max = 64,
						  .works_max = 8,
						  .args_max = 64,
						  .request_max = TEXT_MAX,
						  .multi_bytes_max = TEXT_MAX,
						  .reads_max = 8,
						  .snapshot_bytes = m->index % 3 ? 1 : 0 });
	return e->redis;
}

/* The connection must be closed inside a call of its machine. */
static void user_finish(struct redis_user *u, enum history_outcome outcome)
{
	struct sim *s = u->sim;

	redis_client_free(u->conn);
	u->conn = NULL;
	u->calls++;
	txn_at(u)->outcome = outcome;
	if (outcome != HISTORY_UNKNOWN)
		txn_at(u)->returned = ++s->history.step;
	s->rediswork->pops_unknown += u->op == OP_POP && outcome == HISTORY_UNKNOWN;
	s->stats.redis[outcome]++;
	sim_fold(s, u->at << 8 | outcome);
	sim_say(s, (int)u->machine->index, "redis txn %zu: outcome %d", u->at, (int)outcome);
	if (u < s->rediswork->user + s->rediswork->n)
		user_think(u);
}

/* Return the number after the type byte of a line, and go to the next line. */
static int64_t line_take(const char **at)
{
	int64_t n = strtoll(*at + 1, NULL, 10);

	*at = strchr(*at, '\n') + 1;
	return n;
}

static uint64_t bulk_take(const char **at)
{
	uint64_t n;

	line_take(at);
	n = strtoull(*at, NULL, 10);
	line_take(at);
	return n;
}

static void lists_take(struct redis_user *u, const char *at)
{
	struct txnwork *log = &u->sim->rediswork->log;

	txn_at(u)->reads = log->read_count;
	line_take(&at);
	for (uint32_t i = 0; i < u->steps; i++) {
		/* The replies to RPUSH in an EXEC. */
		while (*at == ':')
			line_take(&at);
		txnlog_read(log, u->at, u->list[i], u->elem[i]);
		for (int64_t n = line_take(&at); n > 0; n--)
			txnlog_elem(log, bulk_take(&at));
	}
}

static void job_take(struct redis_user *u, uint64_t job)
{
	struct rediswork *w = u->sim->rediswork;

	if (!job || txn_of(job) >= w->log.count || w->consumer[txn_of(job)]) {
		sim_fail(u->sim, "redis", "job %llu was never pushed, or was delivered twice",
			 (unsigned long long)job);
		return;
	}
	w->consumer[txn_of(job)] = u->at;
	txn_at(u)->append[txn_at(u)->append_n++] = DONE;
	u->sim->stats.redis_jobs++;
}

/* Errors that promise that nothing was changed; TIMEOUT does not. */
static enum history_outcome error_take(struct redis_user *u, const char *at)
{
	if (!strncmp(at, "-TIMEOUT", 8))
		return HISTORY_UNKNOWN;
	if (strncmp(at, "-TRYAGAIN", 9) && strncmp(at, "-CLUSTERDOWN", 12) &&
	    strncmp(at, "-EXECABORT", 10) && !strstr(at, "the grid failed"))
		sim_fail(u->sim, "redis", "transaction %zu: %.100s", u->at, at + 1);
	return HISTORY_FAILED;
}

static void reply_take(void *ctx, uint64_t calls)
{
	struct redis_user *u = ctx;
	enum history_outcome outcome = HISTORY_OK;
	const char *at = u->text;

	if (calls != u->calls || !machine_ready(u->sim, u->machine->index, reply_take, u, calls))
		return;
	/* MULTI and each queued command have a reply of one line. */
	for (uint32_t i = 0; u->op == OP_EXEC && i <= u->steps && *at; i++) {
		uint32_t n = i < u->steps && u->elem[i] ? 2 + (u->list[i] == JOBS) : 1;

		while (n-- && *at)
			line_take(&at);
	}
	if (!*at)
		return;
	if (*at == '-')
		outcome = error_take(u, at);
	else if (u->op != OP_POP)
		lists_take(u, at);
	else if (at[1] != '-')
		job_take(u, bulk_take(&at));
	machine_enter(u->machine);
	user_finish(u, outcome);
	machine_leave(u->machine);
}

static void conn_output(void *ctx, struct bytes data)
{
	struct redis_user *u = ctx;

	xassert(u->len + data.len < sizeof(u->text));
	memcpy(u->text + u->len, data.data, data.len);
	u->len += data.len;
	u->text[u->len] = 0;
	sim_after(u->sim, 1, reply_take, u, u->calls);
}

static void conn_ready(void *ctx)
{
}

static void user_give_up(void *ctx, uint64_t calls)
{
	struct redis_user *u = ctx;

	if (calls != u->calls || !machine_ready(u->sim, u->machine->index, user_give_up, u, calls))
		return;
	machine_enter(u->machine);
	user_finish(u, HISTORY_UNKNOWN);
	machine_leave(u->machine);
}

__attribute__((format(printf, 2, 3))) static void put(struct buf *b, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	b->len += (size_t)vsnprintf((char *)b->data + b->len, b->cap - b->len, fmt, args);
	va_end(args);
	xassert(b->len < b->cap);
}

static void request_write(struct redis_user *u, struct buf *b, bool for_ever)
{
	if (u->op == OP_POP) {
		put(b, "BLMOVE queue list%u LEFT RIGHT %s\n", DONE, for_ever ? "0" : "0.3");
		return;
	}
	if (u->op == OP_SCRIPT) {
		put(b, "%s \"%s\" %u", txn_at(u)->append_n ? "EVAL" : "EVAL_RO", SCRIPT, u->steps);
		for (uint32_t i = 0; i < u->steps; i++)
			put(b, " list%u", u->list[i]);
		for (uint32_t i = 0; i < u->steps; i++)
			put(b, " %llu", (unsigned long long)u->elem[i]);
		put(b, "\n");
		return;
	}
	put(b, "MULTI\n");
	for (uint32_t i = 0; i < u->steps; i++) {
		if (u->elem[i])
			put(b, "RPUSH list%u %llu\n", u->list[i], (unsigned long long)u->elem[i]);
		if (u->elem[i] && u->list[i] == JOBS)
			put(b, "RPUSH queue %llu\n", (unsigned long long)u->elem[i]);
		put(b, "LRANGE list%u 0 -1\n", u->list[i]);
	}
	put(b, "EXEC\n");
}

/* Choose a node and log a transaction. Return: false if that node cannot take a command now. */
static bool user_begin(struct redis_user *u, enum redis_op op)
{
	struct sim *s = u->sim;
	struct machine *m = &s->machines[rng_below(&u->rng, s->plan.nodes)];

	if (!m->node || m->paused_until_ns > s->now_ns || !machine_has_joined(m))
		return false;
	u->machine = m;
	u->op = op;
	u->steps = 0;
	u->at = txn_add(s, HISTORY_PENDING);
	return true;
}

static void step_add(struct redis_user *u, uint32_t list, bool append)
{
	struct txnwork_txn *t = txn_at(u);

	u->list[u->steps] = list;
	u->elem[u->steps++] = append ? u->at * TXNWORK_STEPS + t->append_n + 1 : 0;
	if (append)
		t->append[t->append_n++] = list;
	if (append && list == JOBS) {
		t = &u->sim->rediswork->log.txns[txn_add(u->sim, HISTORY_UNKNOWN)];
		t->append[t->append_n++] = DONE;
	}
}

static void user_send(struct redis_user *u, bool for_ever, uint64_t patience_ns)
{
	struct redis_owner owner = { .output = conn_output, .ready = conn_ready, .ctx = u };
	uint8_t request[2048];
	struct buf b = buf_of(request, sizeof(request));

	request_write(u, &b, for_ever);
	sim_say(u->sim, (int)u->machine->index, "redis txn %zu: kind %d, %u lists", u->at,
		(int)u->op, u->steps);
	u->len = 0;
	sim_after(u->sim, patience_ns, user_give_up, u, u->calls);
	machine_enter(u->machine);
	for (char key[] = "list0"; key[4] < '0' + LISTS; key[4]++)
		sharework_contend(u->machine, FORWARD_REDIS, bytes_str(key));
	u->conn = redis_client_new(engine_get(u->machine), &owner, "[::1]:9", false);
	xassert(u->conn && redis_client_feed(u->conn, b.data, b.len) == (ssize_t)b.len);
	machine_leave(u->machine);
}

/* Read one list and append to its neighbour, as others do in the other direction. */
static void steps_draw(struct redis_user *u)
{
	uint32_t list = (uint32_t)rng_below(&u->rng, PLAIN_LISTS);

	if (chance_hit(&u->rng, 30 * PERCENT))
		step_add(u, DONE, false);
	step_add(u, list, chance_hit(&u->rng, 15 * PERCENT));
	step_add(u, list ^ 1, chance_hit(&u->rng, 70 * PERCENT));
	if (chance_hit(&u->rng, 35 * PERCENT))
		step_add(u, JOBS, true);
}

static void user_work(void *ctx, uint64_t unused)
{
	struct redis_user *u = ctx;
	struct rediswork *w = u->sim->rediswork;
	enum redis_op op = chance_hit(&u->rng, 75 * PERCENT) ? OP_SCRIPT : OP_EXEC;
	uint64_t pause_ns = sharework_pause_ns(u->sim, w->log.count, TXNS_FEW);

	if (!u->sim->working || w->log.count >= TXNS_MAX)
		return;
	if (u->sim->plan.forwarding && pause_ns) {
		sim_after(u->sim, pause_ns, user_work, u, 0);
		return;
	}
	if (!user_begin(u, (u - w->user) % 3 == 2 ? OP_POP : op)) {
		user_think(u);
		return;
	}
	if (u->op != OP_POP)
		steps_draw(u);
	user_send(u, chance_hit(&u->rng, 50 * PERCENT), PATIENCE_NS);
}

static void user_think(struct redis_user *u)
{
	uint64_t mean = chance_hit(&u->rng, 60 * PERCENT) ? ENV_MS : 10 * THINK_NS;

	sim_after(u->sim, chance_exp(&u->rng, mean) + 1, user_work, u, 0);
}

void rediswork_init(struct sim *s)
{
	uint32_t n = s->plan.work.redis_clients;
	struct rediswork *w = n ? calloc(1, sizeof(*w) + (n + 2) * sizeof(*w->user)) : NULL;

	s->rediswork = w;
	if (!n)
		return;
	xassert(w);
	w->n = n;
	w->log.cap = 2 * TXNS_MAX;
	w->log.txns = calloc(w->log.cap, sizeof(*w->log.txns));
	xassert(w->log.txns);
	/* In @consumer, 0 means none. */
	txn_add(s, HISTORY_FAILED);
	for (uint32_t i = 0; i < n + 2; i++) {
		w->user[i].sim = s;
		rng_seed(&w->user[i].rng, s->plan.seed * 6379 + i);
	}
}

void rediswork_start(struct sim *s)
{
	for (uint32_t i = 0; s->rediswork && i < s->rediswork->n; i++)
		user_think(&s->rediswork->user[i]);
}

bool rediswork_own(const struct sim *s, struct bytes key)
{
	if (!s->rediswork)
		return false;
	if (key.len >= REDIS_ELEM_PREFIX && key.data[0] == REDIS_HIDDEN)
		return key.data[1] == REDIS_ELEM || key.data[1] == REDIS_GARBAGE;
	return bytes_eq(key, bytes_str("queue")) || bytes_has_prefix(key, bytes_str("list"));
}

void rediswork_check_engine(const struct machine *m)
{
	const struct rediswork *w = m->sim->rediswork;

	if (w && w->engine[m->index].redis)
		redis_check(w->engine[m->index].redis);
}

void rediswork_machine_died(struct machine *m)
{
	struct rediswork *w = m->sim->rediswork;
	struct redis_engine *e = w ? &w->engine[m->index] : NULL;

	if (!e || !e->redis)
		return;
	m->mute = true;
	for (struct redis_user *u = w->user; u < w->user + w->n + 2; u++) {
		if (u->conn && u->machine == m)
			user_finish(u, HISTORY_UNKNOWN);
	}
	redis_engine_stop(e);
	m->mute = false;
}

void rediswork_exit(struct sim *s)
{
	struct rediswork *w = s->rediswork;

	if (!w)
		return;
	for (uint32_t i = 0; i < s->plan.nodes; i++)
		rediswork_machine_died(&s->machines[i]);
	txnlog_exit(&w->log);
	free(w);
}

static void user_wait(struct redis_user *u)
{
	while (u->conn && sim_step(u->sim))
		;
}

/* Run a script until it commits. With @produce it makes a job; otherwise it reads all lists. */
static void final_script(struct redis_user *u, bool produce)
{
	struct sim *s = u->sim;

	for (uint64_t until = s->now_ns + ALIVE_NS; !s->failed && s->now_ns < until;) {
		if (user_begin(u, OP_SCRIPT)) {
			for (uint32_t i = 0; i < (produce ? 1 : LISTS); i++)
				step_add(u, produce ? JOBS : DONE - i, produce);
			user_send(u, false, PATIENCE_NS);
			user_wait(u);
			if (txn_at(u)->outcome == HISTORY_OK)
				return;
		}
		sim_run_until(s, s->now_ns + ENV_SEC);
	}
	sim_fail(s, "redis", "a script does not commit in a healed grid");
}

/* Empty the queue until a consumer blocks; it must then get the job that is pushed. */
static void check_wakeup(struct redis_user *consumer, struct redis_user *producer)
{
	struct sim *s = consumer->sim;

	while (!s->failed && !consumer->conn && s->rediswork->log.count < 3 * TXNS_MAX / 2) {
		if (user_begin(consumer, OP_POP))
			user_send(consumer, true, 2 * ALIVE_NS);
		for (uint64_t until = s->now_ns + ENV_SEC; consumer->conn && s->now_ns < until;) {
			if (!sim_step(s))
				return;
		}
		sim_run_until(s, s->now_ns + ENV_MS);
	}
	if (!consumer->conn)
		return;
	final_script(producer, true);
	user_wait(consumer);
	if (txn_at(consumer)->outcome == HISTORY_UNKNOWN && !consumer->len)
		sim_fail(s, "redis", "a blocked client does not get a job in a healed grid");
}

/* Jobs leave the queue in order, and only to a consumer that got them or whose reply was lost. */
static void check_queue(struct sim *s, const struct txnwork_txn *last)
{
	const struct txnwork *log = &s->rediswork->log;
	const struct txnwork_read *done = &log->reads[last->reads], *jobs = done + 1;
	uint32_t unclaimed = 0;

	for (uint32_t i = 0; i < done->n; i++) {
		if (i >= jobs->n || log->elems[done->at + i] != log->elems[jobs->at + i])
			sim_fail(s, "redis", "job number %u left the queue out of order", i);
		else
			unclaimed += !s->rediswork->consumer[txn_of(log->elems[jobs->at + i])];
	}
	if (unclaimed > s->rediswork->pops_unknown)
		sim_fail(s, "redis", "%u jobs left the queue, but no consumer got them", unclaimed);
}

/* Replace each job that was read from DONE with the element of its consumer. */
static void consumers_credit(struct rediswork *w)
{
	for (const struct txnwork_read *r = w->log.reads; r < w->log.reads + w->log.read_count;
	     r++) {
		for (size_t i = r->at; r->list == DONE && i < r->at + r->n; i++) {
			size_t producer = txn_of(w->log.elems[i]);

			if (producer < w->log.count)
				w->log.elems[i] =
					(w->consumer[producer] ?: producer + 1) * TXNWORK_STEPS + 1;
		}
	}
}

void check_redis(struct sim *s)
{
	struct rediswork *w = s->rediswork;

	if (!w)
		return;
	for (uint32_t i = 0; i < w->n; i++)
		user_wait(&w->user[i]);
	check_wakeup(&w->user[w->n], &w->user[w->n + 1]);
	final_script(&w->user[w->n], false);
	if (s->failed)
		return;
	check_queue(s, txn_at(&w->user[w->n]));
	consumers_credit(w);
	check_txn_log(s, &w->log);
}
