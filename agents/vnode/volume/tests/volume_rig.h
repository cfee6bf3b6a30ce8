/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Three replicas of a volume on real logs, in virtual time. Messages can be delayed and lost, and a
 * power cut keeps an arbitrary part of the unsynced sectors. Each block holds a write's number.
 */
#ifndef _XOS_VOLUME_TESTS_VOLUME_RIG_H
#define _XOS_VOLUME_TESTS_VOLUME_RIG_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#include <common/tests/store_mem.h>
#include <common/tests/test_env.h>
#include <common/tests/test_msg.h>
#include <vnode/volume/barrier.h>
#include <vnode/volume/tests/invariants.h>

#define NODES	    3
#define GROUP	    9
#define EXTENTS	    40
#define PER_EXTENT  (VOLUME_EXTENT / VOLUME_BLOCK)
#define BLOCKS	    (EXTENTS * PER_EXTENT)
#define SECTOR	    512
#define TIMERS	    16
#define PACKETS	    16384
#define PATIENCE_MS 30000

struct disk {
	uint8_t data[EXTENTS * VOLUME_EXTENT];
	uint8_t table[VOLUME_BLOCK];
};

struct node {
	union {
		struct env env;
		struct test_env test;
	};
	struct env_peer self;
	struct timers timers;
	struct timers_entry slots[TIMERS + 1];
	struct store_mem_log *log;
	struct store_mem *store;
	void *memory;
	struct order *order;
	struct order_group *group;
	struct volume *volume;
	struct volume_stats stats;
	struct barrier barrier;
	uint32_t syncfs_calls;
	uint64_t restoring;
	struct disk cache;
	struct disk durable;
	uint64_t base;
	uint64_t sync_base;
	bool syncing;
	bool cut_off;
	bool deaf;
	bool paused;
	bool sync_stalled;
	bool full;
	bool unreadable;
	/* Its program was started in this term, and the runner freezes it at that time. */
	uint64_t program_term;
	uint64_t freeze_ns;
};

static struct {
	uint64_t now_ns;
	struct rng rng;
	struct timers packets;
	struct timers_entry slots[PACKETS + 1];
	/* When the last packet arrives. None overtakes another. */
	uint64_t due_ns;
	uint32_t loss_percent;
	uint32_t delay_ms;
	/* Further vol-batch messages that are delivered. */
	uint32_t batches;
	uint32_t fetches;
	/* Primaries start programs; the term of the latest start. */
	bool programs;
	uint64_t started;
	struct node node[NODES];
} world;

/* NOLINTNEXTLINE(bugprone-macro-parentheses): the argument is the name that it declares */
#define for_each_node(n) for (struct node *n = world.node; n < world.node + NODES; n++)

static const struct order_config log_config = {
	.groups_max = 1, .log_entries = 256, .log_bytes = 1 << 20, .trailing = 8
};

static inline uint32_t below(uint32_t n)
{
	return (uint32_t)(rng_next(&world.rng) % n);
}

static uint8_t *cached(struct node *n, enum volume_file file, uint64_t offset)
{
	return (file == VOLUME_DATA ? n->cache.data : n->cache.table) + offset;
}

static int file_read(void *n, enum volume_file file, uint64_t offset, void *out, size_t len)
{
	if (((struct node *)n)->unreadable && file == VOLUME_DATA && !offset)
		return -EIO;
	memcpy(out, cached(n, file, offset), len);
	return 0;
}

static int file_write(void *n, enum volume_file file, uint64_t offset, struct bytes data)
{
	bool full = ((struct node *)n)->full;

	((struct node *)n)->unreadable &= file != VOLUME_DATA || offset;
	memcpy(cached(n, file, offset), data.data, full ? data.len / 2 : data.len);
	return full ? -ENOSPC : 0;
}

static int file_discard(void *n, uint64_t offset, uint64_t len)
{
	memset(cached(n, VOLUME_DATA, offset), 0, len);
	return 0;
}

static uint64_t file_hole(void *n, uint64_t offset)
{
	return volume_is_zero(bytes_of(cached(n, VOLUME_DATA, offset), VOLUME_EXTENT)) ?
		       VOLUME_EXTENT :
		       0;
}

static void file_sync(void *ctx, uint64_t base)
{
	struct node *n = ctx;

	assert_false(n->syncing);
	n->syncing = true;
	n->sync_base = base;
}

static void ignore(void *ctx)
{
}

static void count_syncfs(void *n)
{
	((struct node *)n)->syncfs_calls++;
}

static const struct volume_ops file_ops = { file_read, file_write, file_discard,
					    file_sync, ignore,	   file_hole };

static bool on_apply(void *n, const struct order_entry *e)
{
	return volume_apply(((struct node *)n)->volume, e);
}

static void on_restore_begin(void *n, uint64_t index)
{
	((struct node *)n)->restoring = index;
}

static bool on_restore_data(void *ctx, struct bytes data)
{
	struct wire_vol_config snapshot;
	struct node *n = ctx;

	assert_int_equal(wire_vol_config_decode(data, &snapshot), 0);
	volume_restore(n->volume, n->restoring, &snapshot);
	return true;
}

static void on_role(void *n, enum order_role role, uint64_t term, uint64_t leader)
{
	volume_role_changed(((struct node *)n)->volume);
}

static void on_snapshot_wanted(void *n, uint64_t applied)
{
	volume_checkpoint(((struct node *)n)->volume);
}

static bool on_installable(void *n, uint64_t index, struct bytes data,
			   const struct env_peer *leader)
{
	return volume_installable(((struct node *)n)->volume, index, leader);
}

static const struct order_service service = {
	.apply = on_apply,
	.restore_begin = on_restore_begin,
	.restore_data = on_restore_data,
	.restore_end = ignore,
	.role = on_role,
	.snapshot_wanted = on_snapshot_wanted,
	.installable = on_installable,
};

static inline void boot(struct node *n, const struct order_members *founders)
{
	struct volume_setup setup = {
		&n->env,   NULL,
		&file_ops, n,
		&n->stats, bytes_str("label"),
		n->base,   .table_bytes = EXTENTS * sizeof(struct extent_record)
	};
	size_t size = order_arena_size(&log_config) + volume_memory_size() + 64;
	struct arena arena;

	free(n->memory);
	n->memory = calloc(1, size);
	arena_init(&arena, n->memory, size);
	timers_init(&n->timers, n->slots, TIMERS);
	n->order = order_init(&arena, &n->env, store_mem_log(n->log), store_mem_store(n->store),
			      &n->self.id, &log_config);
	assert_int_equal(order_start(n->order), 0);
	assert_int_equal(founders ? order_group_create(n->order, GROUP, n->self.addr.port, founders,
						       &service, n, &n->group) :
				    order_group_open(n->order, GROUP, &service, n, &n->group),
			 ORDER_OK);
	setup.group = n->group;
	n->volume = volume_open(arena_alloc(&arena, volume_memory_size()), &setup);
	n->barrier = (struct barrier){ .env = &n->env,
				       .group = n->group,
				       .volume = n->volume,
				       .syncfs = count_syncfs,
				       .ctx = n };
	barrier_init(&n->barrier);
}

static inline void power_cut(struct node *n)
{
	for (size_t at = 0; at < sizeof(struct disk); at += SECTOR) {
		if (below(2))
			memcpy((uint8_t *)&n->durable + at, (uint8_t *)&n->cache + at, SECTOR);
	}
	n->cache = n->durable;
	n->syncing = false;
	store_mem_log_crash(n->log, 0, 0);
	store_mem_crash(n->store, 0);
	boot(n, NULL);
}

static inline void deliver(const struct test_msg *m)
{
	const struct node *from = m->from, *to = m->to;
	struct wire_vol_fetch fetch;
	struct wire_vol_batch batch;
	struct wire_vol_block block;
	struct wire_header h;

	if (from->cut_off || to->cut_off || to->deaf || to->paused ||
	    below(100) < world.loss_percent)
		return;
	assert_int_equal(wire_header_decode(m->bytes, &h), 0);
	if (order_recv(to->order, &from->self, &h))
		return;
	if (h.type == WIRE_VOL_FETCH && !wire_vol_fetch_body_decode(&h, &fetch)) {
		world.fetches++;
		volume_recv_fetch(to->volume, &from->self, &fetch);
	} else if (h.type == WIRE_VOL_BLOCK && !wire_vol_block_body_decode(&h, &block)) {
		volume_recv_block(to->volume, &from->self, &block);
	} else if (world.batches && !wire_vol_batch_body_decode(&h, &batch)) {
		world.batches--;
		volume_recv_batch(to->volume, &from->self, &batch);
	}
}

static int sim_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
		    struct bytes msg)
{
	world.due_ns =
		max_u64(world.due_ns, world.now_ns + (1 + below(world.delay_ms + 1)) * ENV_MS);
	test_msg_post(&world.packets, test_msg_new(env, &world.node[to->port - 1], channel, msg),
		      world.due_ns, deliver);
	return 0;
}

static inline bool runs(const struct node *n)
{
	return world.now_ns < n->freeze_ns;
}

/* Invariant: after a start, no earlier program runs or releases output, even if its vnoded hangs. */
static inline void supervise(struct node *n)
{
	uint64_t term = volume_state(n->volume)->term;

	if (world.programs && term != n->program_term && volume_lease_acquire(n->volume)) {
		assert_true(term >= world.started);
		world.started = n->program_term = term;
	}
	if (term && term == n->program_term)
		n->freeze_ns = volume_lease_end(n->volume);
	for_each_node(old) {
		if (old->program_term < world.started)
			assert_false(runs(old) || volume_leased(old->volume, old->program_term));
	}
}

static inline void run_node(struct node *n)
{
	store_mem_log_sync(n->log, STORE_MEM_ALL);
	store_mem_sync(n->store, STORE_MEM_ALL);
	if (n->syncing && !n->sync_stalled && !below(8)) {
		n->durable = n->cache;
		n->base = n->sync_base;
		n->syncing = false;
		volume_synced(n->volume, 0);
	}
	timers_pass(&n->timers, &world.now_ns, 0);
	supervise(n);
	volume_check(n->volume);
}

static inline void pass(uint32_t ms)
{
	while (ms--) {
		world.now_ns += ENV_MS;
		timers_pass(&world.packets, &world.now_ns, 0);
		for_each_node(n) {
			if (!n->paused)
				run_node(n);
		}
	}
}

#define AWAIT(condition)                                    \
	for (uint32_t waited = 0; !(condition); waited++) { \
		assert_true(waited < PATIENCE_MS);          \
		pass(1);                                    \
	}

static inline void world_create(uint64_t seed)
{
	struct order_members members = { .n = 0 };

	memset(&world, 0, sizeof(world));
	world.now_ns = ENV_SEC;
	world.batches = UINT32_MAX;
	rng_seed(&world.rng, seed);
	timers_init(&world.packets, world.slots, PACKETS);
	for_each_node(n) {
		uint8_t tag = (uint8_t)(members.n + 1);

		test_env_init(&n->test, &world.now_ns, &n->timers, &world.rng);
		n->test.ops.send = sim_send;
		n->self = (struct env_peer){ .id.b = { tag }, .addr.port = tag };
		n->log = store_mem_log_create(NULL);
		n->store = store_mem_create(NULL);
		members.v[members.n++] =
			(struct order_member){ n->self.id, n->self.addr, tag, ORDER_VOTER };
	}
	for_each_node(n)
		boot(n, &members);
	pass(10);
}

static inline void world_destroy(void)
{
	test_msgs_drop(&world.packets);
	for_each_node(n) {
		store_mem_log_destroy(n->log);
		store_mem_destroy(n->store);
		free(n->memory);
	}
}

static inline uint64_t term_of(const struct node *n)
{
	return volume_state(n->volume)->term;
}

static inline struct order_info info_of(const struct node *n)
{
	struct order_info info;

	order_group_info(n->group, &info);
	return info;
}

static inline struct node *find_primary(void)
{
	struct node *newest = NULL;

	for_each_node(n) {
		if (!n->cut_off && !n->paused && term_of(n) > (newest ? term_of(newest) : 0))
			newest = n;
	}
	return newest;
}

static inline struct node *primary(void)
{
	AWAIT(find_primary());
	return find_primary();
}

static inline struct node *after(const struct node *n)
{
	return &world.node[(n - world.node + 1) % NODES];
}

/* Value 0 is a discard. */
static inline struct wire_vol_change change_of(uint32_t block, uint32_t value)
{
	static uint32_t words[VOLUME_BLOCK / 4];

	for (size_t i = 0; i < VOLUME_BLOCK / 4; i += SECTOR / 4)
		words[i] = value;
	return (struct wire_vol_change){ .offset = (uint64_t)block * VOLUME_BLOCK,
					 .length = VOLUME_BLOCK,
					 .data = bytes_of(words, sizeof(words)) };
}

static inline int try_write(struct node *n, uint64_t term, uint32_t block, uint32_t value)
{
	struct wire_vol_change c = change_of(block, value);

	return volume_write(n->volume, term, &c);
}

static inline int try_read(struct node *n, uint32_t block, uint32_t *value)
{
	uint32_t words[VOLUME_BLOCK / 4] = { 0 };
	int err = volume_read(n->volume, term_of(n), (uint64_t)block * VOLUME_BLOCK, words,
			      sizeof(words));

	*value = words[0];
	return err;
}

static inline void commit(struct node *n, uint32_t block, uint32_t value)
{
	AWAIT(!try_write(n, term_of(n), block, value));
	AWAIT(!volume_flush(n->volume, term_of(n)));
}

static inline uint32_t value_at(struct node *n, uint32_t block)
{
	uint32_t value;

	AWAIT(!try_read(n, block, &value));
	return value;
}

/* End all faults; then all images and tables must become equal. */
static inline void converge(void)
{
	struct node *p;

	world.loss_percent = world.delay_ms = 0;
	world.batches = UINT32_MAX;
	for_each_node(n)
		n->deaf = n->cut_off = n->paused = n->sync_stalled = n->full = false;
	pass(3000);
	p = primary();
	for_each_node(n) {
		AWAIT(info_of(n).applied == info_of(p).last);
		assert_false(info_of(n).damaged);
	}
	for_each_node(n)
		assert_int_equal(memcmp(&n->cache, &p->cache, sizeof(p->cache)), 0);
}

#endif
