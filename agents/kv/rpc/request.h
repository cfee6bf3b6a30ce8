/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A request to the owner of a key in one replica class: finding the owner, following its hints, and
 * retrying with backoff. Reads and transactions embed it, encode the request, and own the timer.
 */
#ifndef _XOS_KV_RPC_REQUEST_H
#define _XOS_KV_RPC_REQUEST_H

#include <kv/base/cache.h>

/**
 * enum dht_rpc_state - how far a request is
 * @RPC_IDLE: not sent
 * @RPC_ROUTING: the owner is being searched for
 * @RPC_ASKED: sent
 * @RPC_WAIT: in a pause before the next attempt
 * @RPC_DONE: the owner has replied
 */
enum dht_rpc_state { RPC_IDLE, RPC_ROUTING, RPC_ASKED, RPC_WAIT, RPC_DONE };

struct dht_rpc;

/**
 * struct dht_rpc_user - a layer that sends requests
 * @dht: dht
 * @found: the owner is known, so send the request. @searched: this is a new event, after a search
 * @rearm: a search has failed, and &dht_rpc.due_ns is set
 * @uncached: the first search for an owner begins
 * @routes: a struct ring_route for each of its requests; most need none
 */
struct dht_rpc_user {
	struct dht *dht;
	void (*found)(struct dht_rpc *rpc, bool searched);
	void (*rearm)(struct dht_rpc *rpc);
	void (*uncached)(struct dht *dht, uint8_t class, struct bytes key);
	struct pool routes;
};

/**
 * struct dht_rpc - a request; zero at first, except for @user and @class
 * @user: its sender
 * @route: the search for the owner; NULL until one is needed
 * @key: key
 * @state: how far it is
 * @class: replica class
 * @tries: attempts
 * @sent_ns: RPC_ASKED: when it was queued; 0 if it is known to be lost
 * @due_ns: end of RPC_ASKED and RPC_WAIT, when the user calls dht_rpc_due()
 * @owner: the owner
 * @epoch: epoch of its arc
 * @epochs: RPC_DONE: epochs in its reply
 */
struct dht_rpc {
	struct dht_rpc_user *user;
	struct ring_route *route;
	struct bytes key;
	enum dht_rpc_state state;
	uint8_t class;
	uint32_t tries;
	uint64_t sent_ns;
	uint64_t due_ns;
	struct env_peer owner;
	uint64_t epoch;
	struct ring_epochs epochs;
};

/* Find the owner of @key, in the cache if it is there. @key is borrowed until the request stops. */
void dht_rpc_start(struct dht_rpc *rpc, struct bytes key);

/* The same for a caller that has found it there. */
void dht_rpc_start_at(struct dht_rpc *rpc, struct bytes key, const struct dht_cached *c);

/* The same, but the owner must confirm its arc. */
void dht_rpc_search(struct dht_rpc *rpc, struct bytes key);

/* The user is about to send the request. */
void dht_rpc_sending(struct dht_rpc *rpc);
/* The result of sending it. After an error it is repeated sooner than a request that gets no reply. */
void dht_rpc_sent(struct dht_rpc *rpc, int err);

/* Sending to @node has failed later. Return: true if that has changed @rpc->due_ns. */
bool dht_rpc_unreachable(struct dht_rpc *rpc, const struct env_peer *node);

/* Pause for about @ns, or for longer with each attempt. A reply that has come no longer counts. */
void dht_rpc_pause(struct dht_rpc *rpc, uint64_t ns);
void dht_rpc_backoff(struct dht_rpc *rpc);
/* The same with shorter first pauses, while the owners renew leases, learn an epoch or end a transfer. */
void dht_rpc_retry_soon(struct dht_rpc *rpc);

/* The owner has replied with an enum wire_dht_status other than OK. @hint may be NULL. */
void dht_rpc_refused(struct dht_rpc *rpc, uint8_t status, const struct wire_ring_peer *hint);

/* Until when the request may still be on its way, by the distance and the progress of its link. */
uint64_t dht_rpc_expected_ns(const struct dht_rpc *rpc);

/* The time for the reply, or the pause, is over: try again, unless the reply is still expected. */
void dht_rpc_due(struct dht_rpc *rpc);

/* Make it idle. dht_rpc_release() also returns its memory. */
void dht_rpc_stop(struct dht_rpc *rpc);
void dht_rpc_release(struct dht_rpc *rpc);

/* Does @rpc->due_ns apply? */
static inline bool dht_rpc_timed(const struct dht_rpc *rpc)
{
	return rpc->state == RPC_ASKED || rpc->state == RPC_WAIT;
}

static inline bool dht_rpc_awaits(const struct dht_rpc *rpc, const struct env_peer *from)
{
	return rpc->state == RPC_ASKED && xos_id_eq(&rpc->owner.id, &from->id);
}

#endif
