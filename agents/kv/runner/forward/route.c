// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Which keys are forwarded, and to which owner. Nodes that choose different delegates only conflict
 * with each other, so no invariant depends on the choice.
 */
#include <kv/runner/forward/forward_priv.h>

#include <common/env/level.h>
#include <kv/runner/contention.h>
#include <overlay/ring/members/ability.h>

/* A route lasts this long after the last sign of contention, and an offer after its arrival. */
#define ROUTE_NS	  (3 * ENV_SEC)
/* Round trips are added to that, because the first conflicts take many. */
#define ROUTE_ROUND_TRIPS 16
#define PROBE_NS	  ENV_SEC
#define PAUSE_NS	  (2 * ENV_SEC)
/* In a local network, a key is forwarded after this many conflicts, each within CONFLICT_NS of the last. */
#define CONFLICTS_MIN	  3
#define CONFLICT_NS	  ENV_SEC
/* A job lingers for this share of a round trip; in a local network, for half of a call. */
#define LINGER_SHARE	  16
#define UNREACHABLE	  UINT64_MAX

uint64_t forward_hash(enum forward_kind kind, struct bytes key)
{
	return contention_hash(key) * FORWARD_KINDS + kind;
}

/* Return: NULL if the member table has no live owner that can commit. */
static const struct member *owner_of(const struct ring *ring, uint8_t class, struct bytes key)
{
	for (uint32_t i = members_after(ring, class, key); i--;) {
		const struct member *m = members_at(ring, i);

		if (m->class != class)
			break;
		if (member_is_able(m, ABLE_DELETE) && members_alive(ring, m))
			return m->open || bytes_cmp(key, member_bytes(m, MEMBER_END)) < 0 ? m :
											    NULL;
	}
	return NULL;
}

static uint64_t majority_distance_ns(struct forwarder *f, struct bytes key)
{
	uint32_t replicas = ring_replicas(f->home.ring);
	uint64_t sorted[RING_CLASSES_MAX] = { UNREACHABLE };

	for (uint32_t n = 0; n < replicas; n++) {
		const struct member *m = owner_of(f->home.ring, (uint8_t)n, key);
		uint64_t ns = m ? rpc_distance_ns(f->home.dht->rpc, &m->peer) : UNREACHABLE;
		uint32_t at = n;

		for (; at && sorted[at - 1] > ns; at--)
			sorted[at] = sorted[at - 1];
		sorted[at] = ns;
	}
	return sorted[replicas / 2];
}

static uint64_t expiry_ns(const struct forwarder *f)
{
	return env_now(f->home.env) + ROUTE_NS + ROUTE_ROUND_TRIPS * f->home.dht->farthest_ns;
}

static struct forward_route *route_slot(struct forwarder *f, uint64_t hash)
{
	return &f->route[hash % f->route_n];
}

struct forward_route *forward_route_find(struct forwarder *f, uint64_t hash)
{
	struct forward_route *r = route_slot(f, hash);

	return r->hash == hash && r->conflicts == CONFLICTS_MIN &&
			       env_now(f->home.env) < r->until_ns ?
		       r :
		       NULL;
}

/* Return: NULL if the route of another key is in use in the slot. */
static struct forward_route *route_claim(struct forwarder *f, uint64_t hash)
{
	struct forward_route *r = route_slot(f, hash);

	if (env_now(f->home.env) >= r->until_ns ||
	    (r->hash != hash && r->conflicts < CONFLICTS_MIN))
		*r = (struct forward_route){ .hash = hash };
	f->count.full += r->hash != hash;
	return r->hash == hash ? r : NULL;
}

/* The same, and start or continue to use the route. */
static struct forward_route *route_get(struct forwarder *f, uint64_t hash)
{
	struct forward_route *r = route_claim(f, hash);

	if (r) {
		r->conflicts = CONFLICTS_MIN;
		f->until_ns = r->until_ns = expiry_ns(f);
	}
	return r;
}

static bool is_distant(uint64_t distance_ns)
{
	return distance_ns && distance_ns != UNREACHABLE;
}

static uint64_t id_number(const struct xos_id *id)
{
	return be64_load((const uint8_t *)id);
}

/* The order of the owners must not depend on @kind, because jobs of several kinds write one key. */
static void route_probe(struct forwarder *f, struct forward_route *r, enum forward_kind kind,
			struct bytes key)
{
	struct ring *ring = f->home.ring;
	const struct wire_forward_probe m = { .grid = ring_grid(ring), .kind = kind, .key = key };
	/* Every node serves these kinds, and all owners are near, so the offers are predictable. */
	bool assumes = (kind == FORWARD_PUBLISH || kind == FORWARD_GROUP) &&
		       !f->home.dht->farthest_ns && !r->paused_until_ns;
	const struct member *owner[RING_CLASSES_MAX] = { 0 };
	uint64_t now = env_now(f->home.env);
	uint32_t owners = 0;

	for (uint32_t c = 0; c < ring_replicas(ring); c++) {
		owner[c] = owner_of(ring, (uint8_t)c, key);
		owners += owner[c] ? (uint32_t)id_number(&owner[c]->peer.id) : 0;
	}
	/* After a range has moved, two delegates compete until all origins have switched. */
	if (now < r->probe_ns && owners == r->owners)
		return;
	r->probe_ns = now + PROBE_NS;
	r->distance_ns = majority_distance_ns(f, key);
	/* Redis jobs have several keys, so clients' keys of the same owners get one delegate. */
	r->first = dht_key_reserved(key) ? (uint32_t)contention_hash(key) : owners;
	for (uint32_t c = 0; r->distance_ns != UNREACHABLE && c < RING_CLASSES_MAX; c++) {
		if (!owner[c])
			continue;
		if (assumes && owners != r->owners)
			r->offer[c] = (struct forward_offer){ owner[c]->peer, 0, r->probe_ns };
		ring_link_send(f->home.link, &wire_forward_probe_msg, &m, &owner[c]->peer, true);
	}
	r->owners = owners;
}

static void route_written(struct forwarder *f, struct forward_route *r, const struct xos_id *by)
{
	uint64_t now = env_now(f->home.env);

	if (!xos_id_eq(&r->writer, by) &&
	    (f->home.dht->farthest_ns || now < r->written_ns + CONTENTION_NS))
		r->shared_until_ns = now + ROUTE_NS;
	r->writer = *by;
	r->written_ns = now;
}

void forward_probe_recv(struct forwarder *f, const struct env_peer *from,
			const struct wire_forward_probe *m)
{
	const struct ring_arc *arc = ring_arc(f->home.ring);
	uint64_t ns = majority_distance_ns(f, m->key);
	struct wire_forward_offer offer = { .kind = m->kind, .key = m->key };

	if (m->grid != ring_grid(f->home.ring) || !arc || !f->serve[m->kind] ||
	    txn_time_status(f->txns) || ns == UNREACHABLE)
		return;
	offer.class = arc->class;
	offer.distance_us = (uint32_t)(ns / 1000);
	ring_link_send(f->home.link, &wire_forward_offer_msg, &offer, from, true);
}

void forward_offer_recv(struct forwarder *f, const struct env_peer *from,
			const struct wire_forward_offer *m)
{
	struct forward_route *r = forward_route_find(f, forward_hash(m->kind, m->key));

	if (r && m->class < RING_CLASSES_MAX)
		r->offer[m->class] =
			(struct forward_offer){ *from, m->distance_us * 1000ULL, expiry_ns(f) };
}

/* A later class must be much nearer to win, so that jitter changes nothing. */
const struct forward_offer *forward_delegate(struct forwarder *f, uint64_t hash)
{
	const struct forward_route *r = forward_route_find(f, hash);
	uint32_t replicas = ring_replicas(f->home.ring);
	const struct forward_offer *best = NULL;
	uint64_t now = env_now(f->home.env);

	if (!r || now < r->paused_until_ns || r->distance_ns == UNREACHABLE)
		return NULL;
	for (uint32_t i = 0; i < replicas; i++) {
		const struct forward_offer *o = &r->offer[((uint64_t)r->first + i) % replicas];

		if (now < o->until_ns && (!best || o->distance_ns < best->distance_ns * 3 / 5))
			best = o;
	}
	return best;
}

void forward_contended(struct forwarder *f, enum forward_kind kind, struct bytes key)
{
	uint64_t hash = forward_hash(kind, key);
	struct forward_route *r = route_claim(f, hash);

	if (!r)
		return;
	/* Between near nodes, an occasional conflict costs less than forwarding, unless it repeats a group's round. */
	if (++r->conflicts < CONFLICTS_MIN && kind != FORWARD_GROUP && !f->home.dht->farthest_ns) {
		r->until_ns = env_now(f->home.env) + CONFLICT_NS;
		return;
	}
	route_get(f, hash);
	r->shared_until_ns = r->until_ns;
	route_probe(f, r, kind, key);
}

bool forward_active(struct forwarder *f)
{
	if (f->until_ns && env_now(f->home.env) >= f->until_ns)
		f->until_ns = 0;
	return f->until_ns;
}

bool forward_routed(struct forwarder *f, enum forward_kind kind, struct bytes key)
{
	return forward_route_find(f, forward_hash(kind, key));
}

bool forward_wanted(struct forwarder *f, enum forward_kind kind, struct bytes key)
{
	struct forward_route *r = forward_route_find(f, forward_hash(kind, key));
	const struct xos_id *self = &f->home.link->self.id;
	const struct forward_offer *delegate;

	if (!r)
		return false;
	route_written(f, r, self);
	route_probe(f, r, kind, key);
	delegate = forward_delegate(f, r->hash);
	return delegate && !xos_id_eq(&delegate->owner.id, self);
}

uint64_t forward_epoch(struct forwarder *f, enum forward_kind kind, struct bytes key)
{
	const struct forward_offer *to = forward_delegate(f, forward_hash(kind, key));

	return to ? id_number(&to->owner.id) + f->count.revoked : 0;
}

uint64_t forward_linger_ns(struct forwarder *f, enum forward_kind kind, struct bytes key)
{
	const struct forward_route *r = forward_route_find(f, forward_hash(kind, key));

	if (!r)
		return 0;
	return is_distant(r->distance_ns) ? r->distance_ns / LINGER_SHARE :
					    min_u64(r->call_ns / 2, FORWARD_LINGER_MAX_NS);
}

void forward_route_serve(struct forwarder *f, uint64_t hash, struct bytes key)
{
	struct forward_route *r = route_get(f, hash);

	if (r)
		r->distance_ns = majority_distance_ns(f, key);
}

bool forward_route_written(struct forwarder *f, uint64_t hash, const struct xos_id *origin)
{
	struct forward_route *r = forward_route_find(f, hash);

	if (!r)
		return false;
	route_written(f, r, origin);
	return env_now(f->home.env) < r->shared_until_ns;
}

void forward_route_renew(struct forwarder *f, uint64_t hash)
{
	route_get(f, hash);
}

/* After a timeout, only the owners that respond to a later probe are candidates. */
void forward_route_pause(struct forwarder *f, uint64_t hash, bool refused)
{
	struct forward_route *r = route_get(f, hash);

	if (!r)
		return;
	if (!refused)
		memset(r->offer, 0, sizeof(r->offer));
	r->paused_until_ns =
		env_now(f->home.env) +
		(refused ? CONTENTION_NS + ROUTE_ROUND_TRIPS * f->home.dht->farthest_ns : PAUSE_NS);
}
