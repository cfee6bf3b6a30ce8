// SPDX-License-Identifier: GPL-2.0-or-later
/* One request to the owner of a key in one class. The caller decides whether to try again. */
#include <kv/gc/gc_priv.h>

#define ANSWER_NS ENV_SEC

static void call_send(struct gc_call *call, const struct env_peer *owner)
{
	call->owner = *owner;
	call->op = ++call->gc->op;
	env_timer_set(call->gc->home.env, &call->timer, ANSWER_NS);
	call->send(call);
}

static void call_routed(struct ring_route *route, int status, const struct env_peer *from,
			const struct wire_ring_find_answer *a)
{
	struct gc_call *call = route->ctx;

	if (status) {
		call->failed(call);
		return;
	}
	dht_owner_learn(call->gc->home.dht, from, &a->arc);
	call_send(call, from);
}

static void call_expired(void *ctx)
{
	struct gc_call *call = ctx;

	call->op = 0;
	dht_owner_drop(call->gc->home.dht, &call->owner.id);
	call->failed(call);
}

void gc_call_init(struct gc_call *call, struct gc *gc, uint8_t class,
		  void (*send)(struct gc_call *call), void (*failed)(struct gc_call *call))
{
	*call = (struct gc_call){ .gc = gc, .class = class, .send = send, .failed = failed };
	call->timer = (struct env_timer){ .fire = call_expired, .ctx = call };
	ring_route_init(&call->route, gc->home.ring, call_routed, call);
}

/* @failed is never called from inside this call. */
void gc_call_start(struct gc_call *call, struct bytes key)
{
	const struct env_peer *owner = dht_owner_find(call->gc->home.dht, call->class, key, NULL);

	call->key = key;
	if (owner)
		call_send(call, owner);
	else
		ring_route_start(&call->route, call->class, key, false, NULL);
}

void gc_call_stop(struct gc_call *call)
{
	call->op = 0;
	ring_route_stop(&call->route);
	env_timer_cancel(call->gc->home.env, &call->timer);
}

/* Return: true if this is a positive answer to the call. A refusal goes to @failed. */
bool gc_call_answered(struct gc_call *call, const struct env_peer *from, uint64_t op,
		      uint8_t status)
{
	if (!op || call->op != op || !xos_id_eq(&call->owner.id, &from->id))
		return false;
	gc_call_stop(call);
	if (status == WIRE_DHT_STATUS_OK)
		return true;
	if (status != WIRE_DHT_STATUS_BUSY)
		dht_owner_drop(call->gc->home.dht, &from->id);
	call->failed(call);
	return false;
}
