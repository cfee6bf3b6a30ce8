/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A grid whose replica count changes. The last node is a client agent. */
#ifndef _XOS_NODE_TESTS_RECONFIGURE_RIG_H
#define _XOS_NODE_TESTS_RECONFIGURE_RIG_H

#include "loss_rig.h"

#include <overlay/ring/members/members.h>
#include <overlay/ring/reconfigure/reconfigure_priv.h>
#include <overlay/ring/placement/placement.h>

#define CLIENT (NODES_MAX - 1)
#define KEYS   40

/* The reports of this step are lost, which keeps the change there. */
static uint8_t held_step;
static uint32_t coordinator;

static inline bool lost(const struct letter *l)
{
	struct wire_reconfigure_report r;

	return (held_step && !wire_reconfigure_report_decode(letter_bytes(l), &r) &&
		r.completed == held_step) ||
	       script_lost(l);
}

static inline void configure(struct node_config *cfg, uint32_t i)
{
	cfg->client = i == CLIENT;
	cfg->repair_off = true;
	/* Pages must outrun the receipts that two distant writers of one key append. */
	cfg->chunk_max = 1024;
	cfg->collect_ns = 200 * ENV_MS;
}

static inline struct ring *ring_at(uint32_t i)
{
	return node_ring(node_at(i));
}

static inline const struct change_part *part_at(uint32_t i)
{
	return &ring_at(i)->reconfigure->part;
}

static inline void grid_start(uint32_t nodes, uint8_t replicas)
{
	held_step = 0;
	coordinator = 0;
	script.g->replicas = replicas;
	script.g->configure = configure;
	script.g->lost = lost;
	start(nodes);
	for (uint32_t i = 0; i < nodes; i++)
		level_input_set(ring_at(i), (struct level_input){ FEATURE_LEVEL_MAX, true });
	boot(script.g, CLIENT);
	pass(3 * ENV_SEC);
	fill(script.g, KEYS);
	put_settled(CLIENT, "k", "old");
}

static inline bool all_completed(uint8_t step)
{
	for (uint32_t i = 0; i < CLIENT; i++) {
		if (node_at(i) && part_at(i)->completed < step)
			return false;
	}
	return true;
}

static inline void change_until(uint8_t replicas, uint8_t step)
{
	held_step = step;
	assert_int_equal(reconfigure_start(ring_at(coordinator), replicas), 0);
	WAIT_UNTIL(all_completed(step));
}

static inline enum reconfigure_obstacle change_end(void)
{
	held_step = 0;
	WAIT_UNTIL(!reconfigure_status(ring_at(coordinator))->running);
	return reconfigure_status(ring_at(coordinator))->obstacle;
}

static inline void change(uint8_t replicas)
{
	assert_int_equal(reconfigure_start(ring_at(coordinator), replicas), 0);
	assert_int_equal(change_end(), RECONFIGURE_FINE);
	assert_int_equal(ring_replicas(ring_at(coordinator)), replicas);
}

static inline uint32_t owner_of(uint8_t class)
{
	uint32_t i = 0;

	while (!node_at(i) || !ring_arc(ring_at(i)) || class_of(i) != class ||
	       !ring_arc_has(ring_arc(ring_at(i)), bytes_str("k")))
		assert_true(++i < CLIENT);
	return i;
}

static inline uint32_t copies_of(const char *value)
{
	uint32_t n = 0;

	for (uint8_t c = 0; c < ring_replicas(ring_at(coordinator)); c++)
		n += stores(owner_of(c), "k", value);
	return n;
}

static inline void assert_intact(void)
{
	assert_int_equal(op_run(CLIENT, DHT_DEL, "k", NULL).op.status, 0);
	check_all(script.g, CLIENT, KEYS);
}

static inline void assert_refused(uint8_t replicas, enum reconfigure_obstacle why,
				  const char *machine)
{
	uint64_t begin_ns = script.g->now_ns;

	assert_int_equal(reconfigure_start(ring_at(coordinator), replicas), 0);
	assert_int_equal(change_end(), why);
	assert_string_equal(reconfigure_status(ring_at(coordinator))->machine, machine);
	assert_in_range(script.g->now_ns - begin_ns, 0, 10 * ENV_SEC);
}

#endif
