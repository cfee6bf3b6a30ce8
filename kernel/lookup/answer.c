// SPDX-License-Identifier: GPL-2.0-only
/* The path of a query through softirq: recognise, authenticate, find, answer in place. */
#include <crypto/hash.h>
#include <crypto/utils.h>
#include <linux/skbuff.h>
#include <linux/ktime.h>
#include <linux/udp.h>
#include <linux/unaligned.h>
#include <net/sock.h>

#include "message.h"
#include "reply.h"
#include "responder.h"

#define MAC_FULL_LEN 32

static const struct xosl_key *find_key(const struct xosl_responder *r, u16 id)
{
	int i;

	for (i = 0; i < XOS_LOOKUP_KEYS_MAX; i++) {
		const struct xosl_key *key = rcu_dereference(r->keys[i]);

		if (key && key->id == id)
			return key;
	}
	return NULL;
}

static int compute_mac(const struct xosl_key *key, const u8 *data, u32 len, u8 *mac)
{
	SHASH_DESC_ON_STACK(desc, key->mac);
	int err;

	desc->tfm = key->mac;
	err = crypto_shash_digest(desc, data, len, mac);
	shash_desc_zero(desc);
	return err;
}

/* The key that a datagram is authentic under, or NULL. */
static const struct xosl_key *authenticate(const struct xosl_responder *r, const u8 *data, u32 len)
{
	const struct xosl_key *key;
	u8 mac[MAC_FULL_LEN];

	key = find_key(r, get_unaligned_be16(data + XOS_WIRE_DGRAM_OFF_KEY_ID));
	len -= XOS_WIRE_DGRAM_MAC_LEN;
	if (!key || compute_mac(key, data, len, mac) ||
	    crypto_memneq(mac, data + len, XOS_WIRE_DGRAM_MAC_LEN))
		return NULL;
	/* What comes back to its sender is no question of a peer. */
	if (!memcmp(data + XOS_WIRE_DGRAM_OFF_SENDER, r->node_id, XOS_LOOKUP_ID_LEN))
		return NULL;
	return key;
}

/* Counters of envelopes rise with the time, so that they also rise over a restart. */
static u64 next_counter(struct xosl_responder *r)
{
	s64 last = atomic64_read(&r->counter), next;

	do {
		next = max_t(s64, last + 1, (s64)ktime_get_real_ns());
	} while (!atomic64_try_cmpxchg(&r->counter, &last, next));
	return (u64)next;
}

static bool find_owners(const struct xosl_table *table, const struct xosl_query *query,
			const struct xosl_owner **owners)
{
	u32 class;

	for (class = 0; class < table->classes; class++) {
		owners[class] = xosl_table_find(table, class, query->key, query->key_len);
		if (owners[class]->vacant)
			return false;
	}
	return true;
}

/* 1: pass on to the socket; 0: consumed. */
static int answer(struct xosl_responder *r, struct sk_buff *skb, const struct xosl_key *key,
		  u8 *data, u32 len)
{
	const struct xosl_owner *owners[XOS_LOOKUP_CLASSES_MAX];
	const struct xosl_table *table = rcu_dereference(r->table);
	struct xosl_query query;
	u8 mac[MAC_FULL_LEN];
	u32 out_len;

	if (xosl_message_parse(data, len, &query)) {
		xosl_count(r, XOSL_DROP_MALFORMED);
		goto drop;
	}
	if (!table || !find_owners(table, &query, owners)) {
		xosl_count(r, XOSL_MISS_TABLE);
		return 1;
	}
	if (ktime_get_boottime_ns() >= READ_ONCE(r->lease_end_ns)) {
		xosl_count(r, XOSL_MISS_LEASE);
		return 1;
	}
	if (len < XOSL_ANSWER_MAX) {
		xosl_count(r, XOSL_MISS_PAD);
		return 1;
	}
	/* From here on the query is overwritten, so nothing may go up any more. */
	out_len = xosl_message_answer(data, query.id, owners, table->classes, r->node_id, key->id,
				      next_counter(r));
	if (compute_mac(key, data, out_len - XOS_WIRE_DGRAM_MAC_LEN, mac))
		goto drop_route;
	memcpy(data + out_len - XOS_WIRE_DGRAM_MAC_LEN, mac, XOS_WIRE_DGRAM_MAC_LEN);
	if (xosl_reply_send(r->sk, &r->routes, skb, out_len)) {
		xosl_count(r, XOSL_DROP_ROUTE);
		return 0;
	}
	xosl_count(r, XOSL_ANSWERED);
	return 0;
drop_route:
	xosl_count(r, XOSL_DROP_ROUTE);
drop:
	kfree_skb(skb);
	return 0;
}

/* The agent cannot answer a read request, so the packet is always consumed. */
static void answer_read(struct xosl_responder *r, struct sk_buff *skb)
{
	const struct xosl_table *arcs = rcu_dereference(r->table);
	struct xosl_share *share = rcu_dereference(r->share);
	enum xosl_read_result result = XOSL_READ_DROP_AUTH;
	u32 len = skb->len - sizeof(struct udphdr);

	if (!xosl_reply_possible(skb) || skb_ensure_writable(skb, skb->len)) {
		xosl_count(r, XOSL_DROP_ROUTE);
		kfree_skb(skb);
		return;
	}
	if (ktime_get_boottime_ns() >= READ_ONCE(r->lease_end_ns))
		arcs = NULL;
	if (share)
		result = xosl_read_answer(&share->reads, arcs, skb->data + sizeof(struct udphdr),
					  &len);
	xosl_count(r, XOSL_READS + result);
	if (!share || !len)
		kfree_skb(skb);
	else if (xosl_reply_send(r->sk, &r->routes, skb, len))
		xosl_count(r, XOSL_DROP_ROUTE);
}

int xosl_answer_rcv(struct sock *sk, struct sk_buff *skb)
{
	struct xosl_responder *r = rcu_dereference_sk_user_data(sk);
	const struct xosl_key *key;
	u8 *data;
	u32 len;

	if (!r)
		return 1;
	/* A head that can be written and seen whole; copies only what is shared or in fragments. */
	if (skb->len < sizeof(struct udphdr) || skb_linearize(skb))
		return 1;
	data = skb->data + sizeof(struct udphdr);
	len = skb->len - sizeof(struct udphdr);
	if (xosl_read_is_request(data, len)) {
		answer_read(r, skb);
		return 0;
	}
	if (!xosl_message_is_query(data, len)) {
		xosl_count(r, XOSL_PASSED);
		return 1;
	}
	if (!xosl_reply_possible(skb)) {
		xosl_count(r, XOSL_MISS_PACKET);
		return 1;
	}
	key = authenticate(r, data, len);
	if (!key) {
		xosl_count(r, XOSL_DROP_MAC);
		kfree_skb(skb);
		return 0;
	}
	if (skb_ensure_writable(skb, skb->len)) {
		xosl_count(r, XOSL_DROP_ROUTE);
		kfree_skb(skb);
		return 0;
	}
	data = skb->data + sizeof(struct udphdr);
	return answer(r, skb, key, data, len);
}
