/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A check confirms the versions of several keys that were read from this node's replica, with one request
 * to each further replica of a majority. It only confirms: the caller reads any other key as usual.
 */
#ifndef _XOS_KV_API_CHECK_H
#define _XOS_KV_API_CHECK_H

#include <kv/api/dht.h>

/* Keys of a check. Fewer than the minimum are cheaper to read singly. */
constexpr uint32_t DHT_CHECK_KEYS_MIN = 3;
constexpr uint32_t DHT_CHECK_KEYS_MAX = 64;

/* A key that does not exist has the version of dht_peek(), which may be zero. */
struct dht_check_key {
	struct bytes key;
	struct dht_version version;
};

/**
 * struct dht_check - memory of the caller until @done
 * @done: called once, from the event loop
 * @ctx: for the caller
 * @holds: result: bit i is set if a read that began with the check may return the version of key i
 * @state: private; NULL unless it is in flight
 */
struct dht_check {
	void (*done)(struct dht_check *check);
	void *ctx;
	uint64_t holds;
	void *state;
};

/* @keys are not kept. Return: a bit for each key that may hold; with none, @check->done is not called. */
uint64_t dht_check_start(struct dht *dht, struct dht_check *check, const struct dht_check_key *keys,
			 uint32_t n);
void dht_check_stop(struct dht_check *check);

#endif
