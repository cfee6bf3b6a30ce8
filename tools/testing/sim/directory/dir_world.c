// SPDX-License-Identifier: GPL-2.0-or-later
#include "dir.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/siphash.h>
#include <common/base/crc32c.h>
#include <overlay/ring/call.h>
#include <directory/tests/invariants.h>

#include "chance.h"
#include "checkers/cores.h"

#define DELAY_NS (2 * ENV_MS)
#define SYNC_NS	 ENV_MS
/* A doubled message comes once more within this time. */
#define AGAIN_NS (5 * ENV_SEC)

static struct dir_node *node_of(struct env *env)
{
	return caa_container_of(env, struct dir_node, env);
}

static void arrive(const struct test_msg *l)
{
	const struct dir_node *from = l->from, *to = l->to;
	struct bytes msg = l->bytes;
	struct wire_header h;

	to->w->hash = (to->w->hash ^ l->bytes.len ^ to->w->now_ns) * 0x9e3779b97f4a7c15ULL;
	if (!to->dead && !from->dead) {
		if (!wire_header_decode(msg, &h) && directory_takes(h.type))
			directory_recv(to->d, &from->self, msg);
		else if (to->node)
			node_recv(to->node, &from->self, l->channel, msg);
		if (check_cores_due(to->w->hash))
			directory_check(to->d);
	}
}

static void reseal(uint8_t *msg)
{
	be32_store(msg + 12, 0);
	be32_store(msg + 12, crc32c(0, msg, be32_load(msg + 8)));
}

/* Change "true" to "fake" wherever a reply has it, as a dishonest holder could. */
static void tamper(struct test_msg *l)
{
	uint8_t *at;

	if (be16_load(l->data + 4) != WIRE_DIR_ANSWER)
		return;
	while ((at = memmem(l->data, l->bytes.len, "true", 4)))
		memcpy(at, "fake", 4);
	at = memmem(l->data, l->bytes.len, "fake", 4);
	for (uint8_t *record = at; record && record > l->data; record--) {
		if (memcmp(record, l->data, 4) == 0 && be16_load(record + 4) == WIRE_DIR_RECORD) {
			reseal(record);
			break;
		}
	}
	reseal(l->data);
}

static void post(struct dir_world *w, struct test_msg *l, uint64_t delay_ns)
{
	const struct dir_node *from = l->from, *to = l->to;
	uint64_t at = w->now_ns + DELAY_NS + rng_below(&w->rng, DELAY_NS) + delay_ns;
	uint64_t *last = &w->last_ns[from - w->node][to - w->node];

	if (w->tampers)
		tamper(l);
	if (l->channel == ENV_STREAM) {
		at = at > *last ? at : *last;
		*last = at + 1;
	}
	test_msg_post(&w->timers, l, at, arrive);
}

/* The last messages that store a record are kept, for dir_replay(). */
static void keep(struct dir_world *w, struct dir_node *from, struct dir_node *to, struct bytes msg)
{
	struct test_msg **place = &w->replay[w->replay_n % DIR_REPLAY_MAX];
	struct wire_header h;

	if (wire_header_decode(msg, &h) || h.type != WIRE_DIR_STORE)
		return;
	free(*place);
	*place = test_msg_new(from, to, ENV_DGRAM, msg);
	w->replay_n++;
}

void dir_replay(struct dir_world *w)
{
	for (uint32_t i = 0; i < DIR_REPLAY_MAX && i < w->replay_n; i++) {
		const struct test_msg *l = w->replay[i];

		post(w, test_msg_new(l->from, l->to, ENV_DGRAM, l->bytes), 0);
	}
	dir_pass(w, 4 * DELAY_NS);
}

static int dir_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
		    struct bytes msg)
{
	struct dir_node *from = node_of(env), *dest;
	struct dir_world *w = from->w;
	uint64_t far_ns = wan_delay_ns(&w->wan, from->self.addr.port, to->port, w->now_ns);

	xassert(to->port && to->port <= DIR_NODES_MAX &&
		msg.len <= (channel == ENV_DGRAM ? ENV_DGRAM_MSG_MAX : ENV_STREAM_MSG_MAX));
	dest = &w->node[to->port - 1];
	keep(w, from, dest, msg);
	if (channel == ENV_DGRAM && chance_hit(&w->rng, w->loss_ppm))
		return 0;
	far_ns = wan_lossy_ns(&w->wan, &w->rng, far_ns, channel == ENV_STREAM, msg.len);
	if (far_ns != WAN_LOST)
		post(w, test_msg_new(from, dest, channel, msg), far_ns);
	if (channel == ENV_DGRAM && chance_hit(&w->rng, w->loss_ppm))
		post(w, test_msg_new(from, dest, channel, msg), rng_below(&w->rng, AGAIN_NS));
	return 0;
}

void dir_pass(struct dir_world *w, uint64_t ns)
{
	timers_pass(&w->timers, &w->now_ns, ns);
}

void dir_fail(struct dir_world *w, const char *checker, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	run_fail(w->out, checker, fmt, args);
	va_end(args);
}

/* Whoever was there before. */
static bool bootstrap(void *ctx, struct env_peer *out)
{
	struct dir_node *n = ctx;
	struct dir_world *w = n->w;
	uint32_t i = (uint32_t)rng_below(&w->rng, w->n);

	*out = w->node[i].self;
	return &w->node[i] != n && !w->node[i].dead;
}

static bool serves(void *ctx, struct bytes key)
{
	const struct dir_node *n = ctx;

	return node_serves(n->node, 0, key);
}

/* --- a node's part of the key store ------------------------------------------------------ */

static void sync_disk(void *ctx)
{
	struct dir_node *n = ctx;

	/* What a ticket's end submits before the last one's wakes nobody. */
	if (!n->dead && store_mem_sync(n->disk, STORE_MEM_ALL))
		timers_set(&n->w->timers, &n->sync, n->w->now_ns + SYNC_NS);
}

static void on_wakeup(void *ctx)
{
	struct dir_node *n = ctx;

	timers_set(&n->w->timers, &n->sync, n->w->now_ns + SYNC_NS);
}

static struct node_config node_config_of(const struct dir_node *n)
{
	struct node_config c = { .id = n->self.id,
				 .addr = n->self.addr,
				 .grid = "sim",
				 .replicas = 3,
				 .create = n == n->w->node,
				 .ops_max = 16,
				 .known_max = 16 };

	snprintf(c.machine, sizeof(c.machine), "m%u", n->self.addr.port);
	if (!c.create) {
		c.seeds_n = 1;
		c.seeds[0] = n->w->node[0].self.addr;
	}
	return c;
}

static void start_store(struct dir_node *n, struct arena *arena, const struct node_config *cfg)
{
	struct store_mem_config disk = { .wakeup = on_wakeup, .ctx = n };

	n->disk = store_mem_create(&disk);
	xassert(n->disk);
	n->sync = (struct env_timer){ .fire = sync_disk, .ctx = n };
	xassert(!node_init(arena, &n->env, store_mem_store(n->disk), cfg, &n->node));
	xassert(!node_start(n->node));
}

/* A stand-in for signatures: a hash that is keyed with the identity of the provider. */
static uint64_t signature(const struct xos_id *id, struct bytes record)
{
	const uint64_t key[2] = { be64_load(id->b), be64_load(id->b + 8) };

	return siphash(key, record.data, record.len);
}

static int sign(void *ctx, struct bytes record, struct buf *proof)
{
	const struct dir_node *n = ctx;
	uint8_t bytes[8];

	be64_store(bytes, signature(&n->self.id, record));
	return buf_append(proof, bytes, sizeof(bytes));
}

static int verify(void *ctx, const struct xos_id *provider, struct bytes record, struct bytes proof)
{
	return proof.len == 8 && be64_load(proof.data) == signature(provider, record) ? 0 : -EINVAL;
}

static void start_directory(struct dir_node *n)
{
	struct directory_config cfg = n->w->limits;
	struct arena arena;

	cfg.held_max = cfg.held_max ? cfg.held_max : 256;
	cfg.own_max = cfg.own_max ? cfg.own_max : 16;
	cfg.page_max = cfg.page_max ? cfg.page_max : DIR_RECORDS_MAX;
	cfg.bootstrap = bootstrap;
	cfg.serves = serves;
	cfg.sign = sign;
	cfg.verify = verify;
	cfg.ctx = n;
	if (n->node) {
		cfg.rtts = ring_rtts(node_ring(n->node));
		cfg.dht = node_dht(n->node);
		cfg.txns = node_txns(n->node);
	}
	n->dir_size = directory_arena_size(&cfg);
	n->dir_mem = calloc(1, n->dir_size);
	xassert(n->dir_mem);
	arena_init(&arena, n->dir_mem, n->dir_size);
	n->d = directory_init(&arena, &n->env, &n->self, &cfg);
	directory_run(n->d);
}

/* Only for a node that does not serve the first key, and so is not cleaning. */
void dir_node_restart(struct dir_node *n)
{
	struct timers *timers = &n->w->timers;

	for (uint32_t i = 1; i <= timers->count; i++) {
		struct env_timer *t = timers->heap[i].timer;

		if ((uintptr_t)t - (uintptr_t)n->dir_mem < n->dir_size) {
			timers_cancel(timers, t);
			i = 0;
		}
	}
	free(n->dir_mem);
	start_directory(n);
}

void dir_node_start(struct dir_world *w)
{
	struct dir_node *n = &w->node[w->n];
	struct node_config store;
	struct arena arena;
	size_t size;

	xassert(w->n < DIR_NODES_MAX);
	test_env_init(&n->test, &w->now_ns, &w->timers, &w->rng);
	n->test.ops.send = dir_send;
	n->w = w;
	n->self = (struct env_peer){ .addr = { .port = (uint16_t)(w->n + 1) } };
	for (uint32_t i = 0; i < XOS_ID_LEN; i++)
		n->self.id.b[i] = (uint8_t)(rng_next(&w->rng) | 1);
	store = node_config_of(n);
	size = w->ring ? node_arena_size(&store) : 0;
	n->mem = calloc(1, size + 64);
	xassert(n->mem);
	arena_init(&arena, (void *)(((uintptr_t)n->mem + 63) & ~(uintptr_t)63), size);
	w->n++;
	if (w->ring)
		start_store(n, &arena, &store);
	start_directory(n);
}

void dir_world_init(struct dir_world *w, uint64_t seed, struct run_result *out)
{
	w->out = out;
	w->hash = out->hash;
	w->now_ns = 1000 * ENV_SEC;
	rng_seed(&w->rng, seed ^ 0x646972ULL);
	timers_init(&w->timers, w->heap, DIR_TIMERS_MAX);
}

void dir_world_exit(struct dir_world *w)
{
	test_msgs_drop(&w->timers);
	for (uint32_t i = 0; i < DIR_REPLAY_MAX; i++)
		free(w->replay[i]);
	for (uint32_t i = 0; i < w->n; i++) {
		store_mem_destroy(w->node[i].disk);
		free(w->node[i].mem);
		free(w->node[i].dir_mem);
	}
}

uint32_t dir_alive(struct dir_world *w)
{
	uint32_t i;

	do {
		i = (uint32_t)rng_below(&w->rng, w->n);
	} while (w->node[i].dead);
	return i;
}
