// SPDX-License-Identifier: GPL-2.0-only
#include "client.h"

#include <linux/rhashtable.h>
#include <linux/sched.h>
#include <linux/slab.h>
#include <net/ipv6.h>

#include "event.h"
#include "net.h"
#include "steer.h"
#include "vip.h"

#define CLIENT_GC_S	 5
/* Entries that a sweep visits in one RCU read-side critical section. */
#define CLIENT_GC_BATCH	 256
/* A standby sees no packets, so its copy of an entry has to be refreshed. */
#define CLIENT_REFRESH_S 3600

/* The default, memcmp(), goes byte by byte. */
static int client_compare(struct rhashtable_compare_arg *arg, const void *obj)
{
	const struct xosh_client_key *a = arg->key, *b = &((const struct xosh_client *)obj)->key;

	return a->vip_id != b->vip_id || !ipv6_addr_equal(&a->addr, &b->addr) ||
	       a->client_port != b->client_port || a->port != b->port;
}

static const struct rhashtable_params client_params = {
	.head_offset = offsetof(struct xosh_client, node),
	.key_offset = offsetof(struct xosh_client, key),
	.key_len = sizeof(struct xosh_client_key),
	.obj_cmpfn = client_compare,
	.automatic_shrinking = true,
};

/**
 * xosh_client_lifetime_s() - how long an entry lives without a packet
 * @c: the entry; under RCU
 *
 * Return: seconds.
 */
u32 xosh_client_lifetime_s(const struct xosh_client *c)
{
	u32 timeout_s = READ_ONCE(c->vip->client_timeout_s);
	u32 moved_s = 0;

	if (c->key.client_port && READ_ONCE(c->value.by_agent))
		moved_s = READ_ONCE(c->vip->moved_timeout_s);
	switch (READ_ONCE(c->value.state)) {
	case XOS_HANDOFF_CLIENT_STATE_NEW:
		return min_t(u32, timeout_s, XOSH_CLIENT_NEW_S);
	case XOS_HANDOFF_CLIENT_STATE_CLOSING:
		/* The client may have closed only its own direction. */
		return moved_s ? timeout_s : min_t(u32, timeout_s, XOSH_CLIENT_CLOSING_S);
	default:
		return max(timeout_s, moved_s);
	}
}

/* How long an entry lives without a packet, in jiffies. */
static unsigned long client_life(const struct xosh_client *c)
{
	return (unsigned long)HZ * xosh_client_lifetime_s(c);
}

static bool client_expired(const struct xosh_client *c)
{
	return time_after(jiffies, READ_ONCE(c->seen) + client_life(c));
}

/* Closed connections give way early when the table is three quarters full. */
static bool client_evictable(const struct xosh_net *xn, const struct xosh_client *c)
{
	unsigned long idle_s = c->value.implicit ? CLIENT_GC_S : XOSH_CLIENT_CLOSING_S;

	return READ_ONCE(c->value.state) == XOS_HANDOFF_CLIENT_STATE_CLOSING &&
	       atomic_read(&xn->clients_n) > xosh_setting(xn, XOSH_CLIENTS_MAX) / 4 * 3 &&
	       time_after(jiffies, READ_ONCE(c->seen) + idle_s * HZ);
}

static void client_unlink(struct xosh_net *xn, struct xosh_client *c)
{
	lockdep_assert_held(&c->lock);
	if (c->removed)
		return;
	c->removed = true;
	rhashtable_remove_fast(&xn->clients, &c->node, client_params);
	atomic_dec(&xn->clients_n);
	atomic_dec(&c->vip->clients_n);
	kfree_rcu(c, rcu);
}

static void client_announce(struct xosh_net *xn, struct xosh_client *c)
{
	lockdep_assert_held(&c->lock);
	WRITE_ONCE(c->value.implicit, false);
	c->announced = jiffies;
	xosh_event_client(xn, c, XOS_HANDOFF_CMD_CLIENT_NTF);
}

static void client_withdraw(struct xosh_net *xn, struct xosh_client *c)
{
	lockdep_assert_held(&c->lock);
	if (!c->value.implicit)
		xosh_event_client(xn, c, XOS_HANDOFF_CMD_CLIENT_DEL_NTF);
	WRITE_ONCE(c->value.implicit, true);
}

static bool client_needs_announcing(const struct xosh_client *c)
{
	if (!c->value.implicit)
		return time_after(READ_ONCE(c->seen), c->announced + CLIENT_REFRESH_S * HZ);
	return READ_ONCE(c->value.state) == XOS_HANDOFF_CLIENT_STATE_LIVE &&
	       !xosh_steer_is_implied(c);
}

static void client_review(struct xosh_net *xn, struct xosh_client *c)
{
	lockdep_assert_held(&c->lock);
	if (c->removed)
		return;
	if (client_expired(c) || client_evictable(xn, c)) {
		client_withdraw(xn, c);
		client_unlink(xn, c);
	} else if (client_needs_announcing(c)) {
		client_announce(xn, c);
	}
}

/* Remove the entries of a vip or, without one, review all entries. May miss some. */
static void client_sweep(struct xosh_net *xn, const struct xosh_vip *vip)
{
	struct rhashtable_iter iter;
	struct xosh_client *c;
	unsigned int n = 0;

	rhashtable_walk_enter(&xn->clients, &iter);
	rhashtable_walk_start(&iter);
	while ((c = rhashtable_walk_next(&iter))) {
		/* The table was resized, and the walk starts again. */
		if (IS_ERR(c))
			continue;
		spin_lock_bh(&c->lock);
		if (!vip)
			client_review(xn, c);
		else if (c->vip == vip)
			client_unlink(xn, c);
		spin_unlock_bh(&c->lock);
		if (++n % CLIENT_GC_BATCH)
			continue;
		rhashtable_walk_stop(&iter);
		cond_resched();
		rhashtable_walk_start(&iter);
	}
	rhashtable_walk_stop(&iter);
	rhashtable_walk_exit(&iter);
}

static void client_gc(struct work_struct *work)
{
	struct xosh_net *xn = container_of(work, struct xosh_net, gc.work);

	client_sweep(xn, NULL);
	queue_delayed_work(system_power_efficient_wq, &xn->gc, CLIENT_GC_S * HZ);
}

/**
 * xosh_client_sweep_soon() - start the periodic sweep, or bring it forward
 * @xn: network namespace with a vip; its lock is held
 *
 * The short delay lets the agent change several members first.
 */
void xosh_client_sweep_soon(struct xosh_net *xn)
{
	mod_delayed_work(system_power_efficient_wq, &xn->gc, HZ / 10);
}

/**
 * xosh_client_setup() - make the table
 * @xn: network namespace
 *
 * Return: 0 or a negative error.
 */
int xosh_client_setup(struct xosh_net *xn)
{
	INIT_DELAYED_WORK(&xn->gc, client_gc);
	return rhashtable_init(&xn->clients, &client_params);
}

/**
 * xosh_client_teardown() - free the table
 * @xn: network namespace; no vip is left
 */
void xosh_client_teardown(struct xosh_net *xn)
{
	rhashtable_destroy(&xn->clients);
}

/**
 * xosh_client_purge() - forget all clients of a vip
 * @xn: network namespace
 * @vip: a vip that no packet sees any more
 *
 * When this returns, neither the table nor a concurrent sweep refers to @vip.
 */
void xosh_client_purge(struct xosh_net *xn, struct xosh_vip *vip)
{
	while (atomic_read(&vip->clients_n)) {
		client_sweep(xn, vip);
		cond_resched();
	}
	synchronize_rcu();
}

/**
 * xosh_client_key() - fill in a key
 * @key: result
 * @vip: the vip
 * @addr: address of the client
 * @client_port: port of the client, or 0
 * @port: port of the server, or 0
 */
void xosh_client_key(struct xosh_client_key *key, const struct xosh_vip *vip,
		     const struct in6_addr *addr, __be16 client_port, __be16 port)
{
	BUILD_BUG_ON(sizeof(*key) != 24);
	key->vip_id = vip->id;
	key->addr = *addr;
	key->client_port = client_port;
	key->port = port;
}

/**
 * xosh_client_find() - find an entry
 * @xn: network namespace
 * @key: what for
 *
 * Under RCU.
 *
 * Return: the entry, or NULL if there is none that is alive.
 */
struct xosh_client *xosh_client_find(struct xosh_net *xn, const struct xosh_client_key *key)
{
	struct xosh_client *c = rhashtable_lookup(&xn->clients, key, client_params);

	return c && !client_expired(c) ? c : NULL;
}

/**
 * xosh_client_waning() - is half of an entry's life over?
 * @c: the entry; under RCU
 *
 * Return: whether it is.
 */
bool xosh_client_waning(const struct xosh_client *c)
{
	return time_after(jiffies, READ_ONCE(c->seen) + client_life(c) / 2);
}

/*
 * Room for one more, counted. What packets of strangers have filled has an eighth more for the
 * agent, or no client could be moved.
 */
static bool client_reserve(struct xosh_net *xn, bool by_agent)
{
	unsigned int max = xosh_setting(xn, XOSH_CLIENTS_MAX);

	if (by_agent)
		max += max / 8;
	if (atomic_inc_return(&xn->clients_n) <= max)
		return true;
	atomic_dec(&xn->clients_n);
	return false;
}

/* Return: 0, -EAGAIN if another CPU has inserted the key meanwhile, -ENOSPC or -ENOMEM. */
static int client_insert(struct xosh_net *xn, struct xosh_vip *vip,
			 const struct xosh_client_key *key, const struct xosh_client_value *value)
{
	struct xosh_client *c;
	int err = -ENOMEM;

	if (!client_reserve(xn, value->by_agent))
		return -ENOSPC;
	c = kzalloc_obj(*c, GFP_ATOMIC | __GFP_NOWARN);
	if (!c)
		goto err_unreserve;
	c->key = *key;
	c->vip = vip;
	c->value = *value;
	c->seen = jiffies;
	spin_lock_init(&c->lock);
	spin_lock_bh(&c->lock);
	err = rhashtable_lookup_insert_fast(&xn->clients, &c->node, client_params);
	if (!err) {
		atomic_inc(&vip->clients_n);
		if (!value->implicit)
			client_announce(xn, c);
	}
	spin_unlock_bh(&c->lock);
	if (!err)
		return 0;
	kfree(c);
err_unreserve:
	atomic_dec(&xn->clients_n);
	return err == -EEXIST ? -EAGAIN : -ENOMEM;
}

/* Return: 0, or -EAGAIN if the entry has been removed meanwhile. */
static int client_update(struct xosh_net *xn, struct xosh_client *c,
			 const struct xosh_client_value *value)
{
	int err = -EAGAIN;

	spin_lock_bh(&c->lock);
	if (!c->removed) {
		WRITE_ONCE(c->value.previous_id, value->previous_id);
		WRITE_ONCE(c->value.member_id, value->member_id);
		WRITE_ONCE(c->value.by_agent, value->by_agent);
		xosh_client_touch(c, value->state);
		if (!value->implicit)
			client_announce(xn, c);
		else
			client_withdraw(xn, c);
		err = 0;
	}
	spin_unlock_bh(&c->lock);
	return err;
}

/**
 * xosh_client_set() - give a client, or one connection, to a member
 * @xn: network namespace
 * @vip: the vip, that of @key
 * @key: the client or connection
 * @value: new contents of the entry
 *
 * Creates the entry if there is none, and notifies listeners. Under RCU or xosh_net.lock.
 *
 * Return: 0, -ENOSPC when the table is full, -ENOMEM.
 */
int xosh_client_set(struct xosh_net *xn, struct xosh_vip *vip, const struct xosh_client_key *key,
		    const struct xosh_client_value *value)
{
	struct xosh_client *c;
	int err;

	rcu_read_lock();
	do {
		c = rhashtable_lookup(&xn->clients, key, client_params);
		err = c ? client_update(xn, c, value) : client_insert(xn, vip, key, value);
	} while (err == -EAGAIN);
	rcu_read_unlock();
	return err;
}

/**
 * xosh_client_del() - forget a client or a connection
 * @xn: network namespace; its lock is held
 * @key: which
 *
 * Return: 0 or -ENOENT.
 */
int xosh_client_del(struct xosh_net *xn, const struct xosh_client_key *key)
{
	struct xosh_client *c;

	rcu_read_lock();
	c = rhashtable_lookup(&xn->clients, key, client_params);
	if (c) {
		spin_lock_bh(&c->lock);
		client_withdraw(xn, c);
		client_unlink(xn, c);
		spin_unlock_bh(&c->lock);
	}
	rcu_read_unlock();
	return c ? 0 : -ENOENT;
}

/**
 * xosh_client_touch() - a packet of the client came
 * @c: the entry; under RCU
 * @state: its state after that
 */
void xosh_client_touch(struct xosh_client *c, u32 state)
{
	unsigned long now = jiffies;

	/* Write only what changes: all CPUs share the line. */
	if (READ_ONCE(c->seen) != now)
		WRITE_ONCE(c->seen, now);
	if (READ_ONCE(c->value.state) != state)
		WRITE_ONCE(c->value.state, state);
}

/**
 * xosh_client_walk() - call a function for each entry
 * @iter: position in xosh_net.clients
 * @fn: called under RCU; if it does not return 0, the next walk starts with the same entry
 * @arg: for @fn
 *
 * If the table changes between two calls, entries may be missed or met twice.
 *
 * Return: 0 at the end, or the result of @fn.
 */
int xosh_client_walk(struct rhashtable_iter *iter,
		     int (*fn)(const struct xosh_client *c, void *arg), void *arg)
{
	const struct xosh_client *c;
	int ret = 0;

	rhashtable_walk_start(iter);
	for (c = rhashtable_walk_peek(iter); c; c = rhashtable_walk_next(iter)) {
		if (IS_ERR(c) || client_expired(c))
			continue;
		ret = fn(c, arg);
		if (ret)
			break;
	}
	rhashtable_walk_stop(iter);
	return ret;
}
