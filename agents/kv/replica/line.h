/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The line at a key that is held for a write. Who is turned away and comes again after a pause
 * finds a hot key held again, by the node that has just let go of it. So reads wait at the owner,
 * and are answered in the moment in which the key is free. Of those that are made in order to write
 * only the oldest is: it has its turn, and the others wait until it has written.
 *
 * The line only delays requests, as a network may. Nothing that is safe rests on it.
 */
#ifndef _XOS_KV_REPLICA_LINE_H
#define _XOS_KV_REPLICA_LINE_H

#include <kv/replica/replica.h>

/* Reads that wait at a node, and turns; further ones are answered at once. */
#define DHT_LINE_MAX	 128
/* How long a read waits at most in a local network. */
#define DHT_LINE_WAIT_NS (50 * ENV_MS)
/* How long a turn lasts that nobody writes in. */
#define DHT_TURN_NS	 (5 * ENV_MS)
/* The most that a distant coordinator can add to both, with dht-read.turn-us. */
#define DHT_TURN_FAR_NS	 (600 * ENV_MS)

/**
 * dht_line_held() - an owner has a vote to write a key: a turn there is over
 * @dht: dht
 * @key: key
 * @age: of the transaction; if its own read still waits, other owners have answered that
 */
void dht_line_held(struct dht *dht, struct bytes key, uint64_t age);

/**
 * dht_line_free() - an owner has no vote to write a key: answer those who wait
 * @dht: dht
 * @key: key, whose record has been submitted to the store
 */
void dht_line_free(struct dht *dht, struct bytes key);

/**
 * dht_line_taken() - is it the turn of another transaction at a key?
 * @dht: dht
 * @key: key
 * @age: of the one that asks
 *
 * Return: true when it is.
 */
bool dht_line_taken(const struct dht *dht, struct bytes key, uint64_t age);

/* Inside of the dht. */
size_t line_size(void);
void line_init(struct dht *dht, struct arena *arena);
bool line_join(struct dht *dht, const struct replica_origin *from, const struct wire_dht_read *q,
	       bool held, uint64_t written);

#endif
