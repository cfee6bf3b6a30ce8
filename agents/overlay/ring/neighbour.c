// SPDX-License-Identifier: GPL-2.0-or-later
/* Who is next to a node: successors, predecessor, and whom it watches. */
#include <overlay/ring/members/members.h>
#include <overlay/ring/ring_priv.h>

int ring_pos_cmp(uint8_t class_a, struct bytes key_a, uint8_t class_b, struct bytes key_b)
{
	xassert(class_a < RING_CLASSES_MAX && class_b < RING_CLASSES_MAX);
	if (class_a != class_b)
		return class_a < class_b ? -1 : 1;
	return bytes_cmp(key_a, key_b);
}

static int peer_cmp(const struct ring_peer *a, const struct ring_peer *b)
{
	return ring_pos_cmp(a->class, ring_key_bytes(&a->key), b->class, ring_key_bytes(&b->key));
}

/* Is @x inside of the circle from @a to @b, ends excluded? The full circle when these are equal. */
bool ring_peer_between(const struct ring_peer *a, const struct ring_peer *x,
		       const struct ring_peer *b)
{
	int ab = peer_cmp(a, b), ax = peer_cmp(a, x), xb = peer_cmp(x, b);

	xassert(a && x && b);
	if (!ab)
		return ax != 0;
	if (ab < 0)
		return ax < 0 && xb < 0;
	return ax < 0 || xb < 0;
}

/* Is @x met before @y on the way from @self? */
static bool before_from(const struct ring_peer *self, const struct ring_peer *x,
			const struct ring_peer *y)
{
	bool wrap_x = peer_cmp(x, self) < 0, wrap_y = peer_cmp(y, self) < 0;

	xassert(self);
	if (wrap_x != wrap_y)
		return wrap_y;
	return peer_cmp(x, y) < 0;
}

struct ring_peer ring_self(const struct ring *ring)
{
	struct ring_peer p = { .id = ring->hard.id, .addr = ring->cfg.addr };

	xassert(ring->hard.has_arc);
	p.class = ring->hard.arc.class;
	p.key = ring->hard.arc.start;
	return p;
}

void ring_peer_get(struct ring_peer *out, const struct wire_ring_peer *in)
{
	xassert(in->class < RING_CLASSES_MAX);
	out->id = in->id;
	out->addr = in->addr;
	out->class = in->class;
	ring_key_set(&out->key, in->key);
}

struct wire_ring_peer ring_peer_wire(const struct ring_peer *p)
{
	xassert(p->class < RING_CLASSES_MAX);
	return (struct wire_ring_peer){
		.id = p->id, .addr = p->addr, .class = p->class, .key = ring_key_bytes(&p->key)
	};
}

uint32_t ring_succ_wire(const struct ring *ring, struct wire_ring_peer *out)
{
	xassert(ring->near.succ_n <= RING_SUCC_MAX);
	for (uint32_t i = 0; i < ring->near.succ_n; i++)
		out[i] = ring_peer_wire(&ring->near.succ[i]);
	return ring->near.succ_n;
}

/* Has a node that had lost its arc become an owner again since? */
static bool has_rejoined(const struct ring *ring, const struct ring_grave *g)
{
	const struct member *m = g->lost ? members_by_id(ring, &g->id) : NULL;

	return m && m->state == MEMBER_OWNER && m->since_ns + RING_LOST_NS > g->until_ns;
}

bool ring_buried(const struct ring *ring, const struct xos_id *id)
{
	uint64_t now = env_now(ring->env);

	xassert(id);
	for (uint32_t i = 0; i < RING_GRAVES_MAX; i++) {
		if (ring->near.grave[i].until_ns > now && xos_id_eq(&ring->near.grave[i].id, id) &&
		    !has_rejoined(ring, &ring->near.grave[i]))
			return true;
	}
	return false;
}

static void grave_dig(struct ring *ring, const struct xos_id *id, bool lost)
{
	struct ring_grave *g = &ring->near.grave[ring->near.grave_next];

	xassert(ring->near.grave_next < RING_GRAVES_MAX);
	*g = (struct ring_grave){ .id = *id, .lost = lost };
	g->until_ns = env_now(ring->env) + (lost ? RING_LOST_NS : RING_GRAVE_NS);
	ring->near.grave_next = (ring->near.grave_next + 1) % RING_GRAVES_MAX;
}

static void grave_open(struct ring *ring, const struct xos_id *id, bool lost)
{
	xassert(id);
	for (uint32_t i = 0; i < RING_GRAVES_MAX; i++) {
		/* They are dug one after the other: here, and behind, there never was one. */
		if (!ring->near.grave[i].until_ns && xos_id_is_zero(&ring->near.grave[i].id))
			break;
		if (xos_id_eq(&ring->near.grave[i].id, id) && (lost || !ring->near.grave[i].lost))
			ring->near.grave[i].until_ns = 0;
	}
}

void ring_heard(struct ring *ring, const struct xos_id *id)
{
	xassert(ring);
	grave_open(ring, id, false);
}

static bool is_neighbour(const struct ring *ring, const struct xos_id *id)
{
	xassert(id);
	if (ring->near.has_pred && xos_id_eq(&ring->near.pred.id, id))
		return true;
	for (uint32_t i = 0; i < ring->near.succ_n; i++) {
		if (xos_id_eq(&ring->near.succ[i].id, id))
			return true;
	}
	return false;
}

/* Watch exactly the neighbours. */
static void watch_update(struct ring *ring)
{
	xassert(ring->near.watched_n <= RING_SUCC_MAX + 1);
	for (uint32_t i = 0; i < ring->near.watched_n; i++) {
		if (!is_neighbour(ring, &ring->near.watched[i]))
			suspect_unwatch(ring->suspect, ring->consumer, &ring->near.watched[i]);
	}
	ring->near.watched_n = 0;
	for (uint32_t i = 0; i < ring->near.succ_n; i++) {
		suspect_watch(ring->suspect, ring->consumer, &ring->near.succ[i].id,
			      &ring->near.succ[i].addr);
		ring->near.watched[ring->near.watched_n++] = ring->near.succ[i].id;
	}
	if (!ring->near.has_pred)
		return;
	suspect_watch(ring->suspect, ring->consumer, &ring->near.pred.id, &ring->near.pred.addr);
	for (uint32_t i = 0; i < ring->near.watched_n; i++) {
		if (xos_id_eq(&ring->near.watched[i], &ring->near.pred.id))
			return;
	}
	ring->near.watched[ring->near.watched_n++] = ring->near.pred.id;
}

/* The node has no arc any more. */
void ring_watch_none(struct ring *ring)
{
	xassert(!ring->near.succ_n && !ring->near.has_pred);
	watch_update(ring);
}

static void succ_remove(struct ring *ring, uint32_t at)
{
	xassert(at < ring->near.succ_n);
	ring->near.succ_n--;
	memmove(&ring->near.succ[at], &ring->near.succ[at + 1],
		(ring->near.succ_n - at) * sizeof(ring->near.succ[0]));
}

/*
 * Who has taken over the first keys of this node while it was away is at its very
 * position, neither before nor behind it: two such nodes would point at each other and
 * find nobody else, also nobody to tell this one that its arc is lost.
 */
static void succ_insert(struct ring *ring, const struct ring_peer *p, bool direct)
{
	struct ring_peer self = ring_self(ring);
	uint32_t at = 0, n;

	for (uint32_t i = 0; i < ring->near.succ_n; i++) {
		if (!xos_id_eq(&ring->near.succ[i].id, &p->id))
			continue;
		if (!peer_cmp(&ring->near.succ[i], p)) {
			ring->near.succ[i].addr = p->addr;
			return;
		}
		/* It has another position than before, or others have not heard of that. */
		if (!direct)
			return;
		succ_remove(ring, i);
		break;
	}
	if (!peer_cmp(&self, p))
		return;
	n = ring->near.succ_n;
	while (at < n && before_from(&self, &ring->near.succ[at], p))
		at++;
	if (at == RING_SUCC_MAX)
		return;
	if (n == RING_SUCC_MAX)
		n--;
	memmove(&ring->near.succ[at + 1], &ring->near.succ[at], (n - at) * sizeof(*p));
	ring->near.succ[at] = *p;
	ring->near.succ_n = n + 1;
	xassert(ring->near.succ_n <= RING_SUCC_MAX);
	if (!at)
		ring_stabilize_soon(ring);
}

/* This node, or who was at its address before it was made anew. */
static bool is_self(const struct ring *ring, const struct ring_peer *p)
{
	xassert(p);
	return xos_id_eq(&p->id, &ring->hard.id) || xos_addr_eq(&p->addr, &ring->cfg.addr);
}

/* A node that may belong into the list of successors: heard from itself, or of it from others. */
void ring_offer(struct ring *ring, const struct ring_peer *p, bool direct)
{
	if (!ring->hard.has_arc || is_self(ring, p) || p->class >= ring->hard.replicas)
		return;
	xassert(p->class < RING_CLASSES_MAX);
	if (direct)
		grave_open(ring, &p->id, true);
	else if (ring_buried(ring, &p->id))
		return;
	succ_insert(ring, p, direct);
	watch_update(ring);
}

void ring_offer_list(struct ring *ring, const struct wire_ring_peer_list *list)
{
	struct wire_ring_peer w;
	struct ring_peer p;
	size_t pos = 0;

	xassert(list);
	while (wire_ring_peer_list_next(list, &pos, &w)) {
		ring_peer_get(&p, &w);
		ring_offer(ring, &p, false);
		if (!xos_id_eq(&w.id, &ring->hard.id))
			members_heard(ring, &w.id, &w.addr);
	}
}

/* A node that takes this one for its successor. */
void ring_pred_set(struct ring *ring, const struct ring_peer *p)
{
	struct ring_peer self = ring_self(ring);

	if (is_self(ring, p) || !peer_cmp(&self, p))
		return;
	xassert(p->class < RING_CLASSES_MAX);
	if (ring->near.has_pred && !xos_id_eq(&ring->near.pred.id, &p->id) &&
	    !ring_peer_between(&ring->near.pred, p, &self))
		return;
	ring->near.has_pred = true;
	ring->near.pred = *p;
	ring->near.pred_ns = env_now(ring->env);
	watch_update(ring);
}

/* Forget a node that does not answer. */
void ring_drop(struct ring *ring, const struct xos_id *id, bool lost)
{
	uint32_t n = 0;

	xassert(id);
	grave_dig(ring, id, lost);
	for (uint32_t i = 0; i < ring->near.succ_n; i++) {
		if (xos_id_eq(&ring->near.succ[i].id, id))
			continue;
		if (n != i)
			ring->near.succ[n] = ring->near.succ[i];
		n++;
	}
	ring->near.succ_n = n;
	n = 0;
	for (uint32_t i = 0; i < ring->near.finger_n; i++) {
		if (xos_id_eq(&ring->near.finger[i].id, id))
			break;
		n++;
	}
	ring->near.finger_n = n;
	if (ring->near.has_pred && xos_id_eq(&ring->near.pred.id, id))
		ring->near.has_pred = false;
	watch_update(ring);
	ring_stabilize_soon(ring);
}

void ring_suspect_changed(void *ctx, const struct xos_id *id, enum suspect_state state)
{
	struct ring *ring = ctx;

	xassert(id);
	if (state != SUSPECT_FAILED)
		return;
	ring->count.failures++;
	env_log(ring->env, ENV_INFO, ENV_SUB_OVERLAY, "neighbour %02x%02x%02x%02x failed", id->b[0],
		id->b[1], id->b[2], id->b[3]);
	ring_drop(ring, id, false);
}

/* Insert into a list that is sorted by distance from @self, farthest first. */
static uint32_t nearer_add(const struct ring_peer *self, const struct ring_peer **out, uint32_t n,
			   uint32_t max, const struct ring_peer *p)
{
	uint32_t at = 0;

	xassert(n <= max);
	for (uint32_t i = 0; i < n; i++) {
		if (xos_id_eq(&out[i]->id, &p->id))
			return n;
	}
	while (at < n && before_from(self, p, out[at]))
		at++;
	if (at == max)
		return n;
	if (n == max)
		n--;
	memmove(&out[at + 1], &out[at], (n - at) * sizeof(*out));
	out[at] = p;
	return n + 1;
}

/* Nodes between this one and a position, nearest to the position first. */
uint32_t ring_nearer(const struct ring *ring, uint8_t class, struct bytes key, bool before,
		     const struct ring_peer **out, uint32_t max)
{
	struct ring_peer self = ring_self(ring), target = { .class = class };
	uint32_t n = 0;

	xassert(max);
	ring_key_set(&target.key, key);
	for (uint32_t i = 0; i < ring->near.succ_n + ring->near.finger_n + 1; i++) {
		const struct ring_peer *p = &ring->near.pred;

		if (i < ring->near.succ_n)
			p = &ring->near.succ[i];
		else if (i < ring->near.succ_n + ring->near.finger_n)
			p = &ring->near.finger[i - ring->near.succ_n];
		else if (!ring->near.has_pred)
			break;
		if (xos_id_eq(&p->id, &ring->hard.id) || ring_buried(ring, &p->id))
			continue;
		if (ring_peer_between(&self, p, &target) || (!before && !peer_cmp(p, &target)))
			n = nearer_add(&self, out, n, max, p);
	}
	return n;
}
