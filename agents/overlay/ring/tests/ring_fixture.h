/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One node that owns an arc, with a store in memory and timers that do not fire. */
#ifndef _XOS_RING_FIXTURE_H
#define _XOS_RING_FIXTURE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include <overlay/ring/ring_priv.h>
#include <common/tests/store_mem.h>
#include <common/tests/timers_env.h>

static struct timers_env env;
static struct ring *ring;
static struct ring_link *ring_out;
static struct suspect suspect;
static struct store_mem *disk;
static void *memory;

/* What was answered last to who asked for a lease, or for copies. */
static uint8_t answered;

/* Whom a search has asked last, and the number of that question. */
static uint16_t searched;
static uint64_t search_id;

static inline int send_it(struct env *e, const struct xos_addr *to, enum env_channel channel,
			  struct bytes msg)
{
	struct wire_ring_fetch_answer copies;
	struct wire_ring_renew_answer a;
	struct wire_ring_find find;
	struct wire_header h;

	if (!wire_header_decode(msg, &h) && h.type == WIRE_RING_RENEW_ANSWER &&
	    !wire_ring_renew_answer_body_decode(&h, &a))
		answered = a.status;
	if (!wire_header_decode(msg, &h) && h.type == WIRE_RING_FETCH_ANSWER &&
	    !wire_ring_fetch_answer_body_decode(&h, &copies))
		answered = copies.status;
	if (!wire_header_decode(msg, &h) && h.type == WIRE_RING_FIND &&
	    !wire_ring_find_body_decode(&h, &find)) {
		searched = to->port;
		search_id = find.query_id;
	}
	return 0;
}

static inline int setup(void **state)
{
	struct ring_config cfg = { .chunk_max = 1024,
				   .known_max = 4,
				   .stabilize_ns = 1,
				   .hop_ns = 1,
				   .lease_ns = ENV_SEC };
	struct env_peer self = { .id = { { 1 } }, .addr = { .port = 1 } };
	size_t size = ring_arena_size(&cfg) + RING_LINK_ARENA_SIZE + 65536;
	struct arena arena;

	timers_env_init(&env, 1, ENV_SEC);
	env.test.ops.send = send_it;
	cfg.id = self.id;
	cfg.addr = self.addr;
	memory = calloc(1, size);
	arena_init(&arena, memory, size);
	disk = store_mem_create(NULL);
	ring_out = arena_alloc(&arena, sizeof(*ring_out));
	ring_link_init(ring_out, &arena, &env.env, &self);
	suspect_init(&suspect, &arena, &env.env, ENV_SEC, 32);
	if (ring_init(&arena, &env.env, store_mem_store(disk), ring_out, &suspect, &cfg, &ring))
		return -1;
	ring->state = RING_OWNER;
	ring->hard.has_arc = true;
	ring->hard.complete = true;
	ring->hard.replicas = 3;
	ring->hard.arc = (struct ring_arc){ .class = 1, .open = true, .epoch = 1 };
	return 0;
}

static inline int teardown(void **state)
{
	store_mem_destroy(disk);
	free(memory);
	return 0;
}

static inline struct ring_peer peer(uint8_t class, const char *key)
{
	struct ring_peer p = { .class = class };

	ring_key_set(&p.key, bytes_str(key));
	p.id.b[0] = (uint8_t)(class + 10);
	memcpy(p.id.b + 1, key, strlen(key) < 15 ? strlen(key) : 15);
	p.addr.port = (uint16_t)(1000 + class * 256 + (uint8_t)key[0]);
	return p;
}

static inline void arc_set(const char *start, const char *end)
{
	struct ring_arc *a = &ring->hard.arc;

	ring_key_set(&a->start, bytes_str(start));
	ring_key_set(&a->end, bytes_str(end ? end : ""));
	a->open = !end;
}

/* A lease of another class for some keys, as this node holds it. */
static inline struct ring_lease *lease_for(uint8_t class, const char *start, const char *end)
{
	struct ring_lease *l = &ring->lease.held.v[ring->lease.held.n++];

	*l = (struct ring_lease){ .class = class, .until_ns = ENV_SEC + 1, .map_ver = 7 };
	l->arc.epoch = ring->hard.arc.epoch;
	ring_key_set(&l->arc.start, bytes_str(start));
	ring_key_set(&l->arc.end, bytes_str(end));
	return l;
}

static inline void nothing(void *ctx, int status)
{
}

static inline void store_profiles(void)
{
	static struct store_ticket ticket = { .done = nothing };
	uint8_t mem[PAGE_KEY_MAX];

	for (uint32_t i = 0; i < 100; i++) {
		char name[32];
		struct store_op op;

		snprintf(name, sizeof(name), "user/%04u/profile", i);
		op = (struct store_op){ .key = page_key(1, bytes_str(name), mem) };
		assert_int_equal(store_submit(store_mem_store(disk), &op, 1, &ticket), 0);
		store_mem_sync(disk, STORE_MEM_ALL);
	}
}

#endif
