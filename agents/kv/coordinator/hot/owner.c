// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Owner lookups in one round trip: the kernel of any node knows all arcs. Its reply is a hint like
 * any other in the arc cache.
 */
#include <kv/coordinator/hot/hot_priv.h>

#include <common/base/be.h>

/* The request leaves space for this many bytes of arc boundaries. */
#define BOUNDARIES_MAX 256

static bool arc_decode(struct bytes in, struct env_peer *owner, struct wire_ring_arc *arc)
{
	size_t start_len;

	if (in.len < XOS_READ_ARC_KEYS || in.len > XOS_READ_ARC_KEYS + RING_KEY_MAX)
		return false;
	start_len = be16_load(in.data + XOS_READ_ARC_START_LEN);
	if (start_len > in.len - XOS_READ_ARC_KEYS)
		return false;
	memcpy(owner->id.b, in.data + XOS_READ_ARC_ID, sizeof(owner->id.b));
	memcpy(owner->addr.ip, in.data + XOS_READ_ARC_ADDR, sizeof(owner->addr.ip));
	owner->addr.port = be16_load(in.data + XOS_READ_ARC_PORT);
	arc->epoch = be64_load(in.data + XOS_READ_ARC_EPOCH);
	arc->start = bytes_of(in.data + XOS_READ_ARC_KEYS, start_len);
	arc->end = bytes_of(arc->start.data + start_len, in.len - XOS_READ_ARC_KEYS - start_len);
	arc->has_end = arc->end.len != 0;
	return true;
}

/* Requests that still search the ring for an owner that is now cached go ahead. */
static void legs_resume(struct dht *dht, uint8_t class)
{
	for (struct dht_task *task = dht->reads->task; task < dht->reads->task + dht->reads->task_n;
	     task++) {
		if (!task->used || task->phase == PHASE_OWNER || class >= task->replicas ||
		    task->leg[class].rpc.state != RPC_ROUTING || task->leg[class].rpc.tries ||
		    !dht_cache_find(dht, class, task->key))
			continue;
		dht_leg_start(&task->leg[class]);
		dht_task_arm(task);
	}
}

static void owner_replied(struct hot_call *call, const struct bytes *result)
{
	struct wire_ring_arc arc = { .class = call->class };
	struct hot *hot = call->ctx;
	struct env_peer owner;

	/* What an owner has said itself in the meantime is newer. */
	if (!result || !arc_decode(*result, &owner, &arc) ||
	    dht_cache_find(hot->dht, arc.class, arc.start))
		return;
	hot->count.owners++;
	dht_cache_add(hot->dht, &owner, &arc);
	legs_resume(hot->dht, arc.class);
}

void hot_owner_find(struct dht *dht, uint8_t class, struct bytes key)
{
	uint8_t body[1 + RING_KEY_MAX];
	struct hot *hot = dht->hot;
	struct hot_call *call;
	struct hot_peer *peer;

	if (!hot || hot->owner_call[class].hot)
		return;
	peer = hot_peer_any(hot, env_now(dht->env));
	if (!peer)
		return;
	call = &hot->owner_call[class];
	*call = (struct hot_call){ .done = owner_replied, .ctx = hot, .class = class };
	body[0] = class;
	if (key.len)
		memcpy(body + 1, key.data, key.len);
	hot_call_start(hot, call, peer, XOS_READ_OWNER, bytes_of(body, 1 + key.len),
		       XOS_READ_ARC_KEYS + BOUNDARIES_MAX);
}
