/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a client of a real grid does; see main.c. */
#ifndef _XOS_CHAOS_CHAOS_H
#define _XOS_CHAOS_CHAOS_H

#include <hiredis/hiredis.h>
#include <pthread.h>

#include "checkers/check.h"
#include "txnwork.h"

#define CHAOS_NODES_MAX 64
/* Keys that are registers. */
#define CHAOS_KEYS	12
#define CHAOS_ERROR_MAX 160

/**
 * struct chaos - all clients
 * @lock: for @sim
 * @sim: history, as the checkers of the simulator want it
 * @until: file that ends the trouble
 * @reads: percentage of the requests that are plain reads, beside those of the usual mix
 * @password: what clients say to a node; NULL: nothing
 * @host: addresses of the nodes
 * @port: their ports for the Redis protocol
 * @nodes_n: how many
 */
struct chaos {
	pthread_mutex_t lock;
	struct sim *sim;
	const char *until;
	uint32_t reads;
	const char *password;
	const char *host[CHAOS_NODES_MAX];
	int port[CHAOS_NODES_MAX];
	uint32_t nodes_n;
};

/**
 * struct chaos_client - a client
 * @all: all clients
 * @index: which one
 * @rng: its choices
 * @node: node that it asks
 * @fixed: it stays there, whatever happens
 * @redis: connection; NULL: none
 * @error: what the last request that was not done said
 */
struct chaos_client {
	struct chaos *all;
	uint32_t index;
	struct rng rng;
	uint32_t node;
	bool fixed;
	redisContext *redis;
	char error[CHAOS_ERROR_MAX];
};

/**
 * chaos_move() - ask another node from now on
 * @c: client
 * @node: index
 */
void chaos_move(struct chaos_client *c, uint32_t node);

/**
 * chaos_register() - write, delete or read a key
 * @c: client
 *
 * Return: whether it is done.
 */
bool chaos_register(struct chaos_client *c);

/* The same, always a read. */
bool chaos_read(struct chaos_client *c);

/**
 * chaos_txn() - a transaction: MULTI, some commands, EXEC
 * @c: client
 * @kind: what it does
 *
 * Return: whether it is committed.
 */
bool chaos_txn(struct chaos_client *c, enum txnwork_kind kind);

/**
 * chaos_read_all() - read every key and every list that there is
 * @c: client
 *
 * Return: whether all of them could be read.
 */
bool chaos_read_all(struct chaos_client *c);

#endif
