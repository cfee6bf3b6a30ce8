/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Snapshots: all keys as the transactions up to a time have left them, while later ones go on.
 * Owners that are told of the time beforehand (it is pinned) keep what later versions replace.
 * Operations with struct dht_op.at read that. Documentation/design/dht.rst has the argument.
 */
#ifndef _XOS_KV_API_SNAPSHOT_H
#define _XOS_KV_API_SNAPSHOT_H

#include <common/wire/generated/dht.h>
#include <kv/api/dht.h>

/* An owner keeps a snapshot for so long after it was pinned, or read there. */
#define DHT_PIN_NS	    (30 * ENV_SEC)
/* ... and so many at once; then the one goes that was not used for longest. */
#define DHT_PINS_MAX	    4
/* Pins of prefixes at an owner; further ones are refused. */
#define DHT_PREFIX_PINS_MAX 64

/**
 * struct dht_snapshot - pinning a time at all owners, in memory of the caller
 * @done: called once, never from inside the call that starts it; of the caller
 * @ctx: of the caller
 * @at: a time that is to stay pinned; or 0, and the result: one behind all that was committed before
 * @status: result: 0, or that of struct ring_walk
 * @dht: private, as all below
 * @walk: to read the clocks, then to pin
 * @timer: waits until @at has come
 * @began_ns: when it began
 * @due_ns: when @at has come, by the clock that is furthest ahead
 * @ahead_us: how far that is ahead
 */
struct dht_snapshot {
	void (*done)(struct dht_snapshot *s);
	void *ctx;
	uint64_t at;
	int status;
	struct dht *dht;
	struct ring_walk walk;
	struct env_timer timer;
	uint64_t began_ns;
	uint64_t due_ns;
	uint64_t ahead_us;
};

/**
 * dht_snapshot_start() - pin a time
 * @dht: dht
 * @s: zero but for the caller's fields
 *
 * Owners that were not reached show only when it is read: -ESTALE.
 *
 * Return: 0, or -ENOBUFS when too many walk the ring.
 */
int dht_snapshot_start(struct dht *dht, struct dht_snapshot *s);

/**
 * dht_snapshot_stop() - give it up; @s->done is not called
 * @s: was started
 */
void dht_snapshot_stop(struct dht_snapshot *s);

/**
 * dht_prefix_pin() - pin a time for the keys with a prefix, at the owners that this node has cached
 * @dht: dht
 * @number: random; with @prefix it names the pin
 * @prefix: at most WIRE_PIN_PREFIX_LEN bytes
 * @at: a recent time; 0 ends the pin
 *
 * The caller must know that no further transaction up to @at can change these keys. A read of a key that
 * was written after @at, and before the pin arrived, fails with -ESTALE.
 */
void dht_prefix_pin(struct dht *dht, uint64_t number, struct bytes prefix, uint64_t at);

/**
 * dht_pins_offer() - a committed version comes to an owner's record, which is not changed yet
 * @dht: dht
 * @key: key
 * @have: the record
 * @version: what comes; also one that is older, and will not be stored
 */
void dht_pins_offer(struct dht *dht, struct bytes key, const struct wire_dht_stored *have,
		    const struct dht_version *version);

/*
 * Recovery has aborted the thrifty write of @version here. It may have been committed and replaced, and then
 * no majority need have its value. The owner no longer counts for that key in a snapshot between the two.
 */
void dht_pins_given_up(struct dht *dht, struct bytes key, const struct wire_dht_stored *have,
		       const struct dht_version *version);

/**
 * dht_pins_fence() - may an owner still vote for a transaction of this time?
 * @dht: dht
 * @counter: of the transaction
 *
 * Not for one that belongs to a snapshot, once that was read or a later one has asked.
 *
 * Return: 0 when it may, else the time that the transaction has to be behind.
 */
uint64_t dht_pins_fence(struct dht *dht, uint64_t counter);

/* End the pins that forbid a vote for a transaction of time @counter. */
void dht_pins_unfence(struct dht *dht, uint64_t counter);

/* Does this node keep versions for a snapshot? dht_pins_offer() may then write to the store. */
bool dht_pins_any(struct dht *dht);

#endif
