/* SPDX-License-Identifier: GPL-2.0-only */
/* The client table: which member a client, or one connection of it, is with. */
#ifndef _XOS_HANDOFF_CLIENT_H
#define _XOS_HANDOFF_CLIENT_H

#include <linux/in6.h>
#include <linux/jiffies.h>
#include <linux/rcupdate.h>
#include <linux/rhashtable-types.h>
#include <linux/spinlock.h>
#include <linux/types.h>

#include <linux/xos_handoff.h>

struct xosh_net;
struct xosh_tuple;
struct xosh_vip;

/* Seconds: a client of which one packet was seen; a connection that ended. */
#define XOSH_CLIENT_NEW_S     30
#define XOSH_CLIENT_CLOSING_S 120

/**
 * struct xosh_client_key - what an entry is for
 * @vip_id: number of the vip
 * @addr: address of the client
 * @client_port: port of the client, or 0 for all its connections
 * @port: port of the server, or 0 for all its connections
 *
 * Has no padding: it is hashed and compared as bytes.
 */
struct xosh_client_key {
	u32 vip_id;
	struct in6_addr addr;
	__be16 client_port;
	__be16 port;
};

/**
 * struct xosh_client_value - the contents of an entry
 * @member_id: the member; a number, so that the next packet finds out if it is gone
 * @previous_id: the member that had the entry before a SYN changed it, or 0
 * @state: enum xos_handoff_client_state; packets write it without the lock
 * @by_agent: the agent has set the entry
 * @implicit: listeners have not been notified, because the hash selects the same member
 */
struct xosh_client_value {
	u32 member_id;
	u32 previous_id;
	u32 state;
	bool by_agent;
	bool implicit;
};

/**
 * struct xosh_client - an entry
 * @node: in xosh_net.clients
 * @key: what it is for
 * @vip: the vip, which outlives the entry
 * @seen: jiffies of the last packet; may be written by any packet
 * @value: written under @lock, read under RCU
 * @lock: orders changes, the removal and their notifications; taken in softirq
 * @removed: no longer in the table; under @lock
 * @announced: jiffies of the last notification; under @lock
 * @rcu: for freeing
 */
struct xosh_client {
	struct rhash_head node;
	struct xosh_client_key key;
	struct xosh_vip *vip;
	unsigned long seen;
	struct xosh_client_value value;
	spinlock_t lock; /* guards value, removed and announced */
	bool removed;
	unsigned long announced;
	struct rcu_head rcu;
};

int xosh_client_setup(struct xosh_net *xn);
void xosh_client_teardown(struct xosh_net *xn);
void xosh_client_sweep_soon(struct xosh_net *xn);
void xosh_client_purge(struct xosh_net *xn, struct xosh_vip *vip);

void xosh_client_key(struct xosh_client_key *key, const struct xosh_vip *vip,
		     const struct in6_addr *addr, __be16 client_port, __be16 port);
struct xosh_client *xosh_client_find(struct xosh_net *xn, const struct xosh_client_key *key);
int xosh_client_set(struct xosh_net *xn, struct xosh_vip *vip, const struct xosh_client_key *key,
		    const struct xosh_client_value *value);
int xosh_client_del(struct xosh_net *xn, const struct xosh_client_key *key);
void xosh_client_touch(struct xosh_client *c, u32 state);
bool xosh_client_waning(const struct xosh_client *c);
u32 xosh_client_lifetime_s(const struct xosh_client *c);
int xosh_client_walk(struct rhashtable_iter *iter,
		     int (*fn)(const struct xosh_client *c, void *arg), void *arg);

#endif /* _XOS_HANDOFF_CLIENT_H */
