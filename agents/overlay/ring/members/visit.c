// SPDX-License-Identifier: GPL-2.0-or-later
/* What walks and surveys share: their start and end, their queries, and the calls of ring_walk.member. */
#include <overlay/ring/members/members_priv.h>

/* Queries to one node before it counts as unreachable. */
#define WALK_TRIES 3

static void query_done(struct member_query *q, const struct wire_ring_describe_answer *a)
{
	struct walk *w = q->ctx;

	if (w->pub->sample)
		survey_responded(w, (int)(q - w->query), a);
	else
		walk_step(w);
}

/* Return: the index of the query of a node, or -1. */
int walk_query_find(const struct walk *w, const struct xos_id *id)
{
	for (int i = 0; i < WALK_QUERIES; i++) {
		if (w->used >> i & 1 && xos_id_eq(&w->where[i].id, id))
			return i;
	}
	return -1;
}

/* Query a node, unless that has been done. Return: the index of the query, or -1 if all are in use. */
int walk_query(struct walk *w, const struct ring_peer *p)
{
	int i = walk_query_find(w, &p->id);

	if (i >= 0 || w->used == (1U << WALK_QUERIES) - 1)
		return i;
	i = __builtin_ctz(~w->used);
	w->used |= 1U << i;
	w->where[i] = *p;
	w->query[i] = (struct member_query){
		.peer = { p->id, p->addr },
		.request = { .notice = w->pub->notice,
			     .detail = w->pub->detail,
			     .has_detail = w->pub->detail.len,
			     .has_members = !members_ready(w->ring) },
		.tries = WALK_TRIES,
		.done = query_done,
		.ctx = w,
		.body = buf_of(w->bodies[i], sizeof(w->bodies[i])),
	};
	member_query_start(w->ring, &w->query[i]);
	return i;
}

int walk_query_member(struct walk *w, const struct member *m)
{
	struct ring_peer p = { .id = m->peer.id, .addr = m->peer.addr, .class = m->class };

	ring_key_set(&p.key, member_bytes(m, MEMBER_START));
	return walk_query(w, &p);
}

void walk_query_drop(struct walk *w, int i)
{
	ring_call_stop(&w->query[i].call);
	w->used &= ~(1U << i);
}

static void name_get(char out[RING_NAME_MAX], struct bytes name)
{
	xassert(name.len < RING_NAME_MAX);
	if (name.len)
		memcpy(out, name.data, name.len);
}

static void visit_owner(struct walk *w, struct ring_member *m, const struct wire_ring_member *in)
{
	const struct ring_arc *a = &m->arc;

	m->id = in->peer.id;
	m->addr = in->peer.addr;
	name_get(m->machine, in->machine);
	name_get(m->rack, in->rack);
	name_get(m->site, in->site);
	ring_arc_get(&m->arc, &in->arc);
	m->items = in->items;
	m->size = in->has_size ? in->size : in->items;
	m->requests = in->requests;
	m->custody = in->custody;
	m->moving = in->moving;
	m->leased = in->leased;
	m->claiming = in->claiming;
	m->behind = in->behind;
	m->current_s = in->current;
	m->disk = ring_disk_of(in);
	m->level = in->level;
	m->reachable = true;
	w->tiled &= a->class == w->class &&
		    bytes_eq(ring_key_bytes(&a->start), ring_key_bytes(&w->key));
	w->class = a->open ? a->class + 1U : a->class;
	ring_key_set(&w->key, ring_key_bytes(&a->end));
	w->pub->count++;
	w->pub->member(w->pub, m);
}

/* Report the node of query @i with its response, or as unreachable if @a is NULL. */
void walk_visit(struct walk *w, int i, const struct wire_ring_describe_answer *a)
{
	const struct ring_peer *p = &w->where[i];
	struct ring_member m = { .id = p->id, .addr = p->addr };

	if (!a) {
		m.arc.class = p->class;
		m.arc.start = p->key;
		w->tiled = false;
		w->pub->member(w->pub, &m);
		return;
	}
	/* The response may have waited for those before it. */
	if (a->member.clock)
		m.clock_us =
			a->member.clock + (env_now(w->ring->env) - w->query[i].ended_ns) / 1000;
	m.detail = a->detail;
	w->pub->replicas = a->replicas;
	w->pub->grid = a->grid;
	members_heard(w->ring, &a->member.peer.id, &a->member.peer.addr);
	members_retire_predecessors(w->ring, &a->member.peer);
	visit_owner(w, &m, &a->member);
}

void walk_visit_cached(struct walk *w, const struct member *m)
{
	const struct wire_members_entry e = member_entry(m);
	struct ring_member out = { .cached = true, .detail = e.summary };

	visit_owner(w, &out, &e.member);
}

static void first_found(struct ring_route *route, int status, const struct env_peer *from,
			const struct wire_ring_find_answer *a)
{
	struct walk *w = route->ctx;
	struct wire_ring_peer p;
	size_t pos = 0;

	if (status && !route->before) {
		/* The first arc is vacant: begin after the last node. */
		ring_route_start(route, 0, bytes_of(NULL, 0), true, NULL);
		return;
	}
	if (status || !a->has_self) {
		walk_end(w, -EHOSTUNREACH);
		return;
	}
	if (!route->before || w->pub->sample || !wire_ring_peer_list_next(&a->succ, &pos, &p))
		p = a->self;
	ring_peer_get(&w->next[0], &p);
	w->next_n = 1;
	if (w->pub->sample)
		walk_query(w, &w->next[0]);
	else
		walk_step(w);
}

/* Look for the first node of the ring. No query is in use. */
void walk_route(struct walk *w)
{
	w->routed = true;
	ring_route_init(&w->route, w->ring, first_found, w);
	ring_route_start(&w->route, 0, bytes_of(NULL, 0), false, NULL);
}

void walk_end(struct walk *w, int status)
{
	struct ring_walk *pub = w->pub;

	pub->status = status;
	pub->complete = !status && w->tiled && pub->replicas && w->class == pub->replicas;
	member_presence_review(w->ring);
	ring_walk_stop(w->ring, pub);
	pub->done(pub);
}

uint32_t members_walks_free(const struct ring *ring)
{
	return RING_WALKS_MAX - ring->members->walks.used;
}

int ring_walk_start(struct ring *ring, struct ring_walk *walk)
{
	struct walk *w = pool_get(&ring->members->walks);

	xassert(walk->member && walk->done && walk->sample <= RING_SAMPLE_MAX);
	if (!w)
		return -ENOBUFS;
	w->pub = walk;
	w->ring = ring;
	w->tiled = true;
	w->started_ns = env_now(ring->env);
	walk->state = w;
	walk->status = 0;
	walk->count = 0;
	walk->complete = false;
	walk->replicas = 0;
	if (walk->sample) {
		ring->members->count.surveys++;
		survey_start(w);
	} else {
		ring->members->count.walks++;
		walk_route(w);
	}
	return 0;
}

void ring_walk_stop(struct ring *ring, struct ring_walk *walk)
{
	struct walk *w = walk->state;

	if (!w)
		return;
	ring_route_stop(&w->route);
	env_timer_cancel(ring->env, &w->timer);
	for (int i = 0; i < WALK_QUERIES; i++)
		walk_query_drop(w, i);
	walk->state = NULL;
	pool_put(&ring->members->walks, w);
}
