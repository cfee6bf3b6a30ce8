/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Scenarios for copies: many records, pages of the default size, and a link with a bandwidth. */
#ifndef _XOS_NODE_COPY_RIG_H
#define _XOS_NODE_COPY_RIG_H

#include <common/tests/script_rig.h>

#include <common/base/siphash.h>
#include <overlay/ring/stream/counters.h>
#include <overlay/ring/stream/stream.h>

/* The links to and from one node. */
static struct far_link {
	uint32_t node;
	uint64_t rtt_ns;
	/* Bytes a second on each stream; 0: no limit. */
	uint64_t rate;
	/* A lost segment stops its stream for a round trip. */
	uint32_t loss_percent;
	uint64_t free_ns[NODES_MAX][NODES_MAX];
	/* Results: the longest wait of a message for its stream, and the bytes of all streams. */
	uint64_t wait_ns;
	uint64_t bytes;
} far;

static inline bool far_loses(void)
{
	return rng_below(&script.g->rng, 100) < far.loss_percent;
}

static inline int far_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
			   struct bytes msg)
{
	struct peer *from = peer_of(env);
	uint64_t *free_ns = &far.free_ns[from->index][to->ip[15] - 1], now = script.g->now_ns;
	int err;

	if (from->index != far.node && to->ip[15] - 1U != far.node)
		return test_send(env, to, channel, msg);
	if (channel == ENV_DGRAM && far_loses())
		return 0;
	from->distance_ns = far.rtt_ns / 2;
	if (channel == ENV_STREAM) {
		*free_ns = max_u64(*free_ns, now);
		far.wait_ns = max_u64(far.wait_ns, *free_ns - now);
		far.bytes += msg.len;
		*free_ns += far.rate ? msg.len * ENV_SEC / far.rate : 0;
		for (size_t at = 0; at < msg.len; at += 1400)
			*free_ns += far_loses() ? far.rtt_ns : 0;
		from->distance_ns += *free_ns - now;
	}
	err = test_send(env, to, channel, msg);
	from->distance_ns = 0;
	return err;
}

/* For the nodes that are running. */
static inline void far_set(struct far_link link)
{
	far = link;
	for (uint32_t i = 0; i < NODES_MAX; i++)
		script.g->peer[i].test.ops.send = far_send;
}

static inline void copy_configure(struct node_config *cfg, uint32_t i)
{
	cfg->chunk_max = 0;
	cfg->repair_off = true;
	cfg->balance_off = !script.g->balance_min;
	cfg->seeds[cfg->seeds_n++] = addr_of(1);
	cfg->seeds[cfg->seeds_n++] = addr_of(2);
}

static inline void copy_start(uint32_t nodes)
{
	script.g->configure = copy_configure;
	start(nodes);
}

static inline struct ring *ring_at(uint32_t i)
{
	return node_ring(node_at(i));
}

/* Key @n of @total, which spread over the alphabet in order; valid until the next call. */
static inline const char *key_of(uint32_t n, uint32_t total)
{
	static char key[16];

	snprintf(key, sizeof(key), "%c%06u", 'a' + 26 * n / total, n);
	return key;
}

static inline void on_planted(void *ticket, int status)
{
	free(ticket);
}

/* Write a record directly at those of @nodes that own @key. NULL removes it, as a collection does. */
static inline void plant_record(uint32_t nodes, const char *key, const struct wire_dht_stored *r)
{
	static uint8_t mem[PAGE_RECORD_MAX], at[PAGE_KEY_MAX];
	struct buf record = buf_of(mem, sizeof(mem));

	assert_int_equal(r ? wire_set_encode(&wire_dht_stored_set, r, &record) : 0, 0);
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		const struct ring_arc *arc = node_at(i) ? ring_arc(ring_at(i)) : NULL;
		struct store_op op = { .value = buf_bytes(&record), .del = !r };
		struct store_ticket *ticket;

		if (!(nodes & NODE(i)) || !arc || !ring_arc_has(arc, bytes_str(key)))
			continue;
		op.key = page_key(arc->class, bytes_str(key), at);
		ring_at(i)->items += !op.del - (record_at(i, key).counter != 0);
		ticket = malloc(sizeof(*ticket));
		*ticket = (struct store_ticket){ .done = on_planted, .ctx = ticket };
		assert_int_equal(store_submit(ring_at(i)->store, &op, 1, ticket), 0);
		store_mem_sync(script.g->peer[i].disk, STORE_MEM_ALL);
	}
}

static inline void plant(uint32_t nodes, const char *key, uint64_t version, size_t len)
{
	static const uint8_t value[WIRE_DHT_VALUE_LEN];
	struct wire_dht_stored r = { version, 1, .value = bytes_of(value, len), .has_value = true };

	plant_record(nodes, key, &r);
}

static inline void plant_all(uint32_t total, size_t len)
{
	for (uint32_t n = 0; n < total; n++)
		plant(ALL, key_of(n, total), 1 + n, len);
}

static inline bool checksum_visit(void *sum, struct bytes key, struct bytes record)
{
	uint64_t seed[2] = { 0 };

	seed[0] = siphash(seed, key.data + 2, key.len - 2);
	*(uint64_t *)sum += siphash(seed, record.data, record.len);
	return true;
}

/* Of the records that the owners in @class have in @range. */
static inline uint64_t checksum(uint8_t class, const struct ring_arc *range)
{
	struct ring_arc part;
	uint64_t sum = 0;

	for (uint32_t i = 0; i < NODES_MAX; i++) {
		const struct ring_arc *arc = node_at(i) ? ring_arc(ring_at(i)) : NULL;

		if (arc && arc->class == class && ring_arc_cut(arc, range, &part))
			page_scan(ring_at(i)->store, class, ring_key_bytes(&part.start),
				  ring_key_bytes(&part.end), part.open, checksum_visit, &sum);
	}
	return sum;
}

/* Wait until node @i serves; it must have exactly the records of the next class. */
static inline void assert_exact_copy(uint32_t i)
{
	const struct ring_arc *arc;

	WAIT_UNTIL(node_serving(node_at(i)));
	arc = ring_arc(ring_at(i));
	assert_true(node_items(node_at(i)) > 0);
	assert_int_equal(checksum(arc->class, arc), checksum((arc->class + 1) % 3, arc));
}

#endif
