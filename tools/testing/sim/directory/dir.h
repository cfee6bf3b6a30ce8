/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The directory in virtual time: nodes that run the core as it ships (agents/directory), over a
 * network that loses, doubles and delays messages, while nodes come and die. In small grids each
 * node has its part of the key store too. What a query finds is compared with what was provided.
 */
#ifndef _XOS_SIM_DIR_H
#define _XOS_SIM_DIR_H

#include <common/tests/test_env.h>
#include <common/tests/test_msg.h>
#include <directory/directory.h>
#include <common/tests/store_mem.h>
#include <node/node.h>

#include "run.h"

#define DIR_NODES_MAX	48
#define DIR_TIMERS_MAX	40000
#define DIR_REPLAY_MAX	64
#define DIR_RECORDS_MAX 128

struct dir_world;

/**
 * struct dir_node - a machine
 * @env: its environment
 * @test: the implementation of @env
 * @w: world
 * @self: identity and address
 * @d: its directory
 * @mem: memory of the cores
 * @dir_mem: memory of @d
 * @dir_size: its bytes
 * @node: its part of the key store; NULL: none
 * @disk: what that is kept on
 * @sync: next time that the disk is synced
 * @dead: it is gone
 */
struct dir_node {
	union {
		struct env env;
		struct test_env test;
	};
	struct dir_world *w;
	struct env_peer self;
	struct directory *d;
	uint8_t *mem;
	uint8_t *dir_mem;
	size_t dir_size;
	struct node *node;
	struct store_mem *disk;
	struct env_timer sync;
	bool dead;
};

/**
 * struct dir_truth - a record as its provider knows it
 * @node: provider
 * @key: number of the key
 * @load: value of its attribute, in thousandths
 * @until_ns: when its time is over; 0: it was withdrawn
 */
struct dir_truth {
	uint32_t node;
	uint32_t key;
	int64_t load;
	uint64_t until_ns;
};

/**
 * struct dir_world - everything
 * @timers: timers of all nodes, and messages under way
 * @heap: memory of @timers
 * @node: machines; the first @n have been started
 * @n: how many
 * @ring: they have a key store
 * @limits: sizes that a scenario wants for their directories, where not 0
 * @tampers: holders alter the records that they return
 * @rng: all chance
 * @now_ns: virtual time
 * @loss_ppm: datagrams that are lost, and as many are doubled
 * @wan: sites
 * @last_ns: when the last message of a stream arrives
 * @replay: messages that store a record, as they were sent
 * @replay_n: how many were sent
 * @hash: of everything that happened
 * @truth: records
 * @records: how many
 * @found: of these, seen by the query under way
 * @strange: records of it that nobody provided like this
 * @op: operation under way
 * @done: it ended
 * @out: verdict
 */
struct dir_world {
	struct timers timers;
	struct timers_entry heap[DIR_TIMERS_MAX + 1];
	struct dir_node node[DIR_NODES_MAX];
	uint32_t n;
	bool ring;
	struct directory_config limits;
	bool tampers;
	struct rng rng;
	uint64_t now_ns;
	uint32_t loss_ppm;
	struct wan wan;
	uint64_t last_ns[DIR_NODES_MAX][DIR_NODES_MAX];
	struct test_msg *replay[DIR_REPLAY_MAX];
	uint32_t replay_n;
	uint64_t hash;
	struct dir_truth truth[DIR_RECORDS_MAX];
	uint32_t records;
	bool found[DIR_RECORDS_MAX];
	char strange[64];
	struct directory_op op;
	bool done;
	struct run_result *out;
};

/**
 * dir_run() - simulate the directory
 * @seed: seed
 * @opt: how
 * @out: the verdict
 */
void dir_run(uint64_t seed, const struct run_options *opt, struct run_result *out);

/* Directed scenarios: old messages arrive again; all first holders of the records die. */
void dir_run_replay(uint64_t seed, const struct run_options *opt, struct run_result *out);
void dir_run_new_holders(uint64_t seed, const struct run_options *opt, struct run_result *out);

/* dir_world.c */
void dir_world_init(struct dir_world *w, uint64_t seed, struct run_result *out);
void dir_world_exit(struct dir_world *w);
void dir_node_start(struct dir_world *w);
/* Replace the directory of a node, which loses its records of backend kad. */
void dir_node_restart(struct dir_node *n);
void dir_pass(struct dir_world *w, uint64_t ns);
uint32_t dir_alive(struct dir_world *w);
/* Send whatever was stored lately once more, as a network may. */
void dir_replay(struct dir_world *w);
/* Somebody sends a record of another node, newer than the true one. */
void dir_forge(struct dir_world *w, const char *space, uint32_t record);
__attribute__((format(printf, 3, 4))) void dir_fail(struct dir_world *w, const char *checker,
						    const char *fmt, ...);

/* dir_ops.c: operations, and what they should find */
/* Run @w->op at a node. Return: its status. */
int dir_op_run(struct dir_world *w, uint32_t at);
int dir_provide(struct dir_world *w, const char *space, uint32_t node, uint32_t key, int64_t load,
		uint32_t ttl_ms);
int dir_withdraw(struct dir_world *w, const char *space, uint32_t record);
/* Ask a node, and compare: all records that match @below are found, and no others. */
void dir_expect(struct dir_world *w, const char *space, uint32_t at, int64_t below,
		const char *when);

/* dir_ring.c: namespaces in the key store */
void dir_ring_run(uint64_t seed, struct run_result *out);
/* Both backends between distant sites. */
void dir_run_wan(uint64_t seed, const struct run_options *opt, struct run_result *out);
/* Start a grid with a key store, and define its namespaces. */
void dir_ring_start(struct dir_world *w, uint32_t nodes, const char *spaces);

/* dir_oracle.c: random changes and queries on both backends, with tiny pages and buckets */
void dir_run_oracle(uint64_t seed, const struct run_options *opt, struct run_result *out);

/* dir_rules.c: conditions, the change log, permissions, quotas and signatures */
void dir_run_rules(uint64_t seed, const struct run_options *opt, struct run_result *out);

#endif
