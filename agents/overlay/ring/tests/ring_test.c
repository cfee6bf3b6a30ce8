// SPDX-License-Identifier: GPL-2.0-or-later
/* Positions, neighbours, where an arc is split. Whole nodes: xosd/node_test.c. */
#include "ring_fixture.h"
#include <common/env/level.h>
#include <common/wire/generated/copy.h>

static void test_between(void **state)
{
	struct ring_peer a = peer(0, ""), b = peer(0, "m"), c = peer(1, ""), d = peer(2, "z");

	assert_true(ring_peer_between(&a, &b, &c));
	assert_false(ring_peer_between(&a, &c, &b));
	assert_true(ring_peer_between(&c, &d, &a));
	assert_true(ring_peer_between(&d, &a, &b));
	assert_false(ring_peer_between(&a, &a, &b));
	assert_false(ring_peer_between(&a, &b, &b));
	assert_true(ring_peer_between(&a, &d, &a));
	assert_false(ring_peer_between(&a, &a, &a));
}

/* The list keeps the nearest, in order, across the end of the ring. */
static void test_successors(void **state)
{
	static const char *keys[] = { "b", "d", "f", "h", "j", "l", "n", "p", "r" };
	struct ring_peer p;

	for (uint32_t i = 0; i < 9; i++) {
		p = peer(0, keys[8 - i]);
		ring_offer(ring, &p, false);
	}
	assert_int_equal(ring->near.succ_n, RING_SUCC_MAX);
	assert_memory_equal(ring->near.succ[0].key.b, "b", 1);
	assert_memory_equal(ring->near.succ[7].key.b, "p", 1);
	p = peer(2, "a");
	ring_offer(ring, &p, false);
	assert_int_equal(ring->near.succ[0].class, 2);
	assert_memory_equal(ring->near.succ[7].key.b, "n", 1);
	ring_offer(ring, &p, false);
	assert_int_equal(ring->near.succ_n, RING_SUCC_MAX);
	ring_drop(ring, &p.id, false);
	assert_int_equal(ring->near.succ_n, RING_SUCC_MAX - 1);
	assert_int_equal(ring->near.succ[0].class, 0);
	/* What others still say of it does not bring it back; it does that itself. */
	ring_offer(ring, &p, false);
	assert_int_equal(ring->near.succ[0].class, 0);
	ring_offer(ring, &p, true);
	assert_int_equal(ring->near.succ[0].class, 2);
}

/* The successor is asked, and does not answer. */
static void ask_in_vain(const struct ring_peer *fails)
{
	ring->round.tick.fire(ring->round.tick.ctx);
	assert_true(ring->round.stabilize_call.active);
	if (fails)
		ring_drop(ring, &fails->id, false);
	ring->round.stabilize_call.timer.fire(ring->round.stabilize_call.timer.ctx);
}

/* One that does not answer as a node of the ring is dropped, but not for the silence of another one. */
static void test_silent_successor(void **state)
{
	struct ring_peer dies = peer(1, "d"), next = peer(1, "m"), last = peer(2, "a");

	ring_offer(ring, &dies, true);
	ring_offer(ring, &next, true);
	ring_offer(ring, &last, true);
	for (int i = 0; i < 4; i++)
		ask_in_vain(NULL);
	assert_true(xos_id_eq(&ring->near.succ[0].id, &dies.id));
	ask_in_vain(&dies);
	for (int i = 0; i < 4; i++)
		ask_in_vain(NULL);
	assert_true(xos_id_eq(&ring->near.succ[0].id, &next.id));
	ask_in_vain(NULL);
	assert_true(xos_id_eq(&ring->near.succ[0].id, &last.id));
}

/* A node that the successor names as its predecessor lies in between, and becomes the successor. */
static void test_nearer_successor(void **state)
{
	struct ring_peer far = peer(1, "m"), near = peer(1, "d");
	struct env_peer from = { .id = far.id, .addr = far.addr };
	struct wire_ring_stabilize_answer a = { .self = ring_peer_wire(&far),
						.pred = ring_peer_wire(&near),
						.has_pred = true };

	ring_offer(ring, &far, true);
	ring->round.stabilize_call.ended(&ring->round.stabilize_call, &from, &a);
	assert_true(xos_id_eq(&ring->near.succ[0].id, &near.id));
}

static void test_predecessor(void **state)
{
	struct ring_peer far = peer(0, "c"), near = peer(0, "x"), behind = peer(1, "k");

	ring_pred_set(ring, &far);
	ring_pred_set(ring, &near);
	assert_memory_equal(ring->near.pred.key.b, "x", 1);
	ring_pred_set(ring, &far);
	assert_memory_equal(ring->near.pred.key.b, "x", 1);
	ring_pred_set(ring, &behind);
	assert_memory_equal(ring->near.pred.key.b, "x", 1);
	ring_drop(ring, &near.id, false);
	assert_false(ring->near.has_pred);
	ring_pred_set(ring, &far);
	assert_true(ring->near.has_pred);
}

static void test_nearer(void **state)
{
	struct ring_peer a = peer(1, "d"), b = peer(1, "m"), c = peer(2, "a");
	const struct ring_peer *near[2];

	ring_offer(ring, &a, true);
	ring_offer(ring, &b, true);
	ring_offer(ring, &c, true);
	assert_int_equal(ring_nearer(ring, 1, bytes_str("p"), false, near, 2), 2);
	assert_memory_equal(near[0]->key.b, "m", 1);
	assert_memory_equal(near[1]->key.b, "d", 1);
	assert_int_equal(ring_nearer(ring, 1, bytes_str("m"), true, near, 2), 1);
	assert_memory_equal(near[0]->key.b, "d", 1);
	assert_int_equal(ring_nearer(ring, 1, bytes_str("b"), false, near, 2), 0);
	/* The other way round the ring, all are in between. */
	assert_int_equal(ring_nearer(ring, 0, bytes_str("q"), false, near, 2), 2);
	assert_int_equal(near[0]->class, 2);
}

static void search_done(struct ring_route *route, int status, const struct env_peer *from,
			const struct wire_ring_find_answer *answer)
{
}

/* Who is asked next when @self answers and names @next? */
static uint16_t search_next(const struct ring_peer *self, const struct ring_peer *next)
{
	uint8_t mem[4096];
	struct buf out = buf_of(mem, sizeof(mem));
	struct wire_ring_peer nearer = ring_peer_wire(next);
	struct wire_ring_find_answer a = {
		.query_id = search_id,
		.replicas = 3,
		.has_self = true,
		.self = ring_peer_wire(self),
		.nearer = { .v = &nearer, .n = 1 },
	};
	struct env_peer from = { .id = self->id, .addr = self->addr };
	struct wire_header h;

	assert_int_equal(wire_ring_find_answer_encode(&a, &out), 0);
	assert_int_equal(wire_header_decode(buf_bytes(&out), &h), 0);
	assert_true(ring_find_recv(ring, &from, &h));
	return searched;
}

/*
 * A node has moved behind the position that is looked for since others heard of it. What it names
 * leads once round the ring: whoever else is known comes first.
 */
static void test_search_past(void **state)
{
	struct ring_peer near = peer(2, "d"), moved = peer(2, "f"), round = peer(0, "a");
	struct ring_peer last = peer(2, "e");
	struct ring_route route;

	ring_offer(ring, &near, true);
	ring_offer(ring, &moved, true);
	ring_route_init(&route, ring, search_done, NULL);
	ring_route_start(&route, 2, bytes_str("h"), false, NULL);
	assert_int_equal(searched, moved.addr.port);
	ring_key_set(&moved.key, bytes_str("x"));
	assert_int_equal(search_next(&moved, &round), near.addr.port);
	/* One before it is followed at once. */
	assert_int_equal(search_next(&near, &last), last.addr.port);
	ring_route_stop(&route);
}

/* Who has taken the node's arc over is at its position: no neighbour, and in nobody's way. */
static void test_same_position(void **state)
{
	struct ring_peer heir = peer(1, "h"), next = peer(1, "m"), before = peer(0, "x");
	const struct ring_peer *near[2];

	ring_offer(ring, &next, true);
	ring_offer(ring, &heir, true);
	assert_memory_equal(ring->near.succ[0].key.b, "h", 1);
	ring_key_set(&heir.key, bytes_str(""));
	ring_offer(ring, &heir, false);
	assert_int_equal(ring->near.succ_n, 2);
	ring_offer(ring, &heir, true);
	assert_int_equal(ring->near.succ_n, 1);
	assert_memory_equal(ring->near.succ[0].key.b, "m", 1);
	assert_int_equal(ring_nearer(ring, 2, bytes_str("b"), false, near, 2), 1);
	assert_true(xos_id_eq(&near[0]->id, &next.id));
	ring_pred_set(ring, &heir);
	assert_false(ring->near.has_pred);
	ring_pred_set(ring, &before);
	ring_pred_set(ring, &heir);
	assert_true(xos_id_eq(&ring->near.pred.id, &before.id));
}

static void split_check(const char *start, const char *end, const char *at)
{
	struct ring_key key;

	arc_set(start, end);
	assert_true(ring_arc_split(ring, &key));
	assert_true(bytes_cmp(ring_key_bytes(&key), bytes_str(start)) > 0);
	assert_true(ring_arc_has(&ring->hard.arc, ring_key_bytes(&key)));
	if (at)
		assert_true(bytes_eq(ring_key_bytes(&key), bytes_str(at)));
}

static void test_split_empty(void **state)
{
	struct ring_key key;

	split_check("", NULL, "n");
	split_check("", "n", "g");
	split_check("n", NULL, "t");
	split_check("a", "b", NULL);
	split_check("ab", "ab\x01", NULL);
	split_check("z\xff", NULL, NULL);
	split_check("", "A", NULL);
	split_check("\xff\xff", NULL, NULL);
	/* One key wide: nothing lies between. */
	ring->hard.arc.open = false;
	ring_key_set(&ring->hard.arc.start, bytes_of("k", 1));
	ring_key_set(&ring->hard.arc.end, bytes_of("k\0", 2));
	assert_false(ring_arc_split(ring, &key));
}

static void test_split_items(void **state)
{
	struct ring_key key;

	store_profiles();
	arc_set("", NULL);
	ring->items = ring_arc_count(ring);
	assert_int_equal(ring->items, 100);
	assert_true(ring_arc_split(ring, &key));
	/* The shortest key between the two in the middle. */
	assert_true(bytes_eq(ring_key_bytes(&key), bytes_str("user/005")));
	arc_set("user/0050", "user/0052");
	ring->items = ring_arc_count(ring);
	assert_int_equal(ring->items, 2);
	assert_true(ring_arc_split(ring, &key));
	assert_true(bytes_eq(ring_key_bytes(&key), bytes_str("user/0051")));
}

static void test_width(void **state)
{
	struct ring_arc all = { .open = true }, low = { 0 }, high = { .open = true };

	ring_key_set(&low.end, bytes_str("c"));
	ring_key_set(&high.start, bytes_str("c"));
	assert_true(ring_arc_width(&all) > ring_arc_width(&high));
	assert_true(ring_arc_width(&high) > ring_arc_width(&low));
	ring_key_set(&low.end, bytes_str("\x01"));
	assert_true(ring_arc_width(&low) > 0);
}

/* A page holds what fits, and says where to go on. */
static void test_page(void **state)
{
	static struct store_ticket ticket = { .done = nothing };
	struct store *store = store_mem_store(disk);
	struct page *p = ring_page(ring);
	uint8_t mem[PAGE_KEY_MAX];

	for (char c = 'a'; c <= 'j'; c++) {
		struct store_op op = { .key = page_key(1, bytes_of(&c, 1), mem) };

		op.value = bytes_str("0123456789");
		assert_int_equal(store_submit(store, &op, 1, &ticket), 0);
		store_mem_sync(disk, STORE_MEM_ALL);
	}
	assert_int_equal(page_fill(p, store, 1, bytes_str(""), bytes_str(""), true, 3, 0), 0);
	assert_int_equal(p->n, 3);
	assert_true(p->more && p->next.b[0] == 'd');
	assert_int_equal(page_fill(p, store, 1, bytes_str("b"), bytes_str("d"), false, 0, 0), 0);
	assert_int_equal(p->n, 2);
	assert_false(p->more);
	assert_int_equal(page_fill(p, store, 1, bytes_str("b"), bytes_str(""), true, 0, 1), 0);
	assert_int_equal(p->n, 1);
	assert_true(p->more && p->next.b[0] == 'c');
	assert_int_equal(page_fill(p, store, 0, bytes_str(""), bytes_str(""), true, 0, 0), 0);
	assert_int_equal(p->n, 0);
	assert_int_equal(page_fill(p, store, 1, bytes_str("d"), bytes_str("b"), false, 0, 0), 0);
	assert_int_equal(p->n, 0);
}

static bool serves(const char *from, const char *to)
{
	struct ring_arc a = { 0 };

	ring_key_set(&a.start, bytes_str(from));
	ring_key_set(&a.end, bytes_str(to));
	return ring_leased_range(ring, &a);
}

/* Who holds what, with one lease of each of the other classes needed: 3 classes. */
static void test_leases(void **state)
{
	struct ring_lease *l;

	ring->state = RING_OWNER;
	ring->hard = (struct ring_hard){ .replicas = 3, .complete = true, .has_arc = true };
	ring->hard.arc.epoch = RING_EPOCH_FIRST;
	ring_key_set(&ring->hard.arc.end, bytes_str("z"));
	ring->map_ver = 7;
	assert_false(serves("a", "b"));
	l = lease_for(1, "", "m");
	assert_true(serves("a", "b"));
	assert_true(serves("a", "m"));
	assert_false(serves("a", "n"));
	assert_false(serves("m", "n"));
	/* Another class goes on from there. */
	lease_for(2, "m", "z");
	assert_true(serves("a", "z"));
	assert_true(ring_leased(ring));
	assert_int_equal(ring_leases(ring), 0);
	/* It is over at its end, not after it. */
	l->until_ns = ENV_SEC;
	assert_false(serves("a", "b"));
	l->until_ns = ENV_SEC + 1;
	/* Of somebody who does not know the same epochs, for another epoch, or for a claim. */
	l->map_ver = 6;
	assert_false(serves("a", "b"));
	l->map_ver = 7;
	l->arc.epoch++;
	assert_false(serves("a", "b"));
	l->arc.epoch--;
	l->claim = true;
	assert_false(serves("a", "b"));
	l->claim = false;
	assert_true(serves("a", "b"));
	/* With five classes it takes two of them. */
	ring->hard.replicas = 5;
	assert_false(serves("a", "b"));
	lease_for(3, "", "c");
	assert_true(serves("a", "b"));
	assert_false(serves("a", "d"));
}

/* The arc of a node without a lease may be somebody else's by now: it must not give it away. */
static void test_leaves_with_lease(void **state)
{
	arc_set("", "z");
	ring->map_ver = 7;
	assert_false(ring_shift_free(ring));
	lease_for(2, "", "z");
	assert_true(ring_shift_free(ring));
}

/* Of a range the epochs of all its keys count. */
static void test_epochs_range(void **state)
{
	struct ring_arc part = { .class = 1 };
	struct ring_epochs all, same, below;

	ring->hard = (struct ring_hard){ .replicas = 3, .has_arc = true };
	ring->hard.arc.epoch = 5;
	ring_map_reset(&ring->map, 3, 1);
	ring_epochs_range(ring, bytes_str("a"), bytes_str("z"), &all);
	assert_int_equal(all.n, 3);
	assert_int_equal(all.v[0], 5);
	assert_int_equal(all.v[1], 1);
	ring_key_set(&part.start, bytes_str("m"));
	ring_key_set(&part.end, bytes_str("n"));
	assert_int_equal(ring_map_note(&ring->map, 1, &part, 2), 1);
	ring_epochs_range(ring, bytes_str("a"), bytes_str("z"), &same);
	assert_true(same.v[1] != all.v[1]);
	assert_true(same.v[2] == all.v[2]);
	ring_epochs_range(ring, bytes_str("a"), bytes_str("m"), &below);
	assert_true(below.v[1] == all.v[1]);
	ring_epochs_range(ring, bytes_str("a"), bytes_of(NULL, 0), &below);
	assert_true(below.v[1] == same.v[1]);
}

/* Node @id asks this one. */
static uint8_t ask(uint8_t id, struct wire_ring_renew *m)
{
	struct env_peer from = { .id = { { id } }, .addr = { .port = id } };
	uint8_t mem[512];
	struct buf b = buf_of(mem, sizeof(mem));
	struct wire_header h;

	m->grid = ring->hard.grid;
	m->query_id = 1;
	m->level = FEATURE_LEVEL_MAX;
	m->has_level = true;
	answered = 0xff;
	assert_int_equal(wire_encode(&wire_ring_renew_msg, m, &b), 0);
	assert_int_equal(wire_header_decode(buf_bytes(&b), &h), 0);
	assert_true(ring_lease_recv(ring, &from, &h));
	/* A new epoch is noted durably before the answer. */
	store_mem_sync(disk, STORE_MEM_ALL);
	return answered;
}

/* ... this one, of class 1, for a lease of all keys of a class, or may it take over? */
static uint8_t ask_lease(uint8_t id, uint8_t class, bool probe)
{
	struct ring_arc all = { .class = class, .open = true, .epoch = probe ? 0 : 1 };
	struct wire_ring_renew m = { .arc = ring_arc_wire(&all), .claim = probe, .probe = probe };

	return ask(id, &m);
}

/* Nothing comes between "you may take over" and the note; and never two classes at once. */
static void test_probe_holds(void **state)
{
	struct ring_lease own = { .until_ns = 2 * ENV_SEC };

	ring->hard.grid = 7;
	ring_map_reset(&ring->map, 3, 1);
	own.map_ver = ring->map_ver;
	own.arc = (struct ring_arc){ .open = true, .epoch = 1 };
	ring->lease.held.v[0] = own;
	ring->lease.held.n = 1;
	/* Its only lease is of who would be replaced. */
	assert_int_equal(ask_lease(22, 0, true), WIRE_RING_STATUS_NO_LEASE);
	own.class = 2;
	ring->lease.held.v[ring->lease.held.n++] = own;
	assert_int_equal(ask_lease(20, 2, false), WIRE_RING_STATUS_OK);
	assert_int_equal(ask_lease(21, 2, true), WIRE_RING_STATUS_LEASED);
	ring->grantor.given.n = 0;
	assert_int_equal(ask_lease(21, 2, true), WIRE_RING_STATUS_OK);
	assert_int_equal(ask_lease(21, 2, true), WIRE_RING_STATUS_OK);
	assert_int_equal(ask_lease(20, 2, false), WIRE_RING_STATUS_LEASED);
	assert_int_equal(ask_lease(22, 0, true), WIRE_RING_STATUS_LEASED);
	assert_int_equal(ask_lease(23, 0, false), WIRE_RING_STATUS_OK);
	ring->grantor.given.n = 0;
	assert_int_equal(ask_lease(20, 2, false), WIRE_RING_STATUS_OK);
	assert_int_equal(ask_lease(22, 0, true), WIRE_RING_STATUS_OK);
}

/* Node @id takes over all keys of a class, and asks this one for copies. */
static uint8_t ask_copies(uint8_t id, const struct ring_arc *arc)
{
	struct env_peer from = { .id = { { id } }, .addr = { .port = id } };
	const struct wire_copy_request request = { .kind = WIRE_COPY_KIND_RECORDS,
						   .size = 4096,
						   .credit = 4096 };
	struct wire_ring_fetch m = { .grid = ring->hard.grid,
				     .query_id = ++ring->calls.seq,
				     .arc = ring_arc_wire(arc),
				     .has_stream = true };
	uint8_t mem[512], stream_mem[128];
	struct buf b = buf_of(mem, sizeof(mem)), stream = buf_of(stream_mem, sizeof(stream_mem));
	struct wire_header h;

	answered = 0xff;
	assert_int_equal(wire_set_encode(&wire_copy_request_set, &request, &stream), 0);
	m.stream = buf_bytes(&stream);
	assert_int_equal(wire_encode(&wire_ring_fetch_msg, &m, &b), 0);
	assert_int_equal(wire_header_decode(buf_bytes(&b), &h), 0);
	assert_true(ring_fetch_recv(ring, &from, &h));
	return answered;
}

/*
 * An epoch that others speak of was noted by others: as long as this node is bound to the old
 * owner, whoever takes over has to wait, and gets no copies.
 */
static void test_heard_is_not_noted(void **state)
{
	struct ring_arc all = { .class = 2, .open = true, .epoch = 9 };
	struct wire_ring_renew m = { .arc = ring_arc_wire(&all), .claim = true };
	struct ring_lease own = { .until_ns = 2 * ENV_SEC };

	ring->hard.grid = 7;
	ring_map_reset(&ring->map, 3, 1);
	own.map_ver = ring->map_ver;
	own.arc = (struct ring_arc){ .open = true, .epoch = 1 };
	ring->lease.held.v[0] = own;
	ring->lease.held.n = 1;
	assert_int_equal(ask_lease(20, 2, false), WIRE_RING_STATUS_OK);
	assert_int_equal(ring_map_note(&ring->map, 2, &all, 9), 1);
	assert_int_equal(ask(21, &m), WIRE_RING_STATUS_LEASED);
	assert_int_equal(ask_copies(21, &all), WIRE_RING_STATUS_NO_LEASE);
	ring->grantor.given.n = 0;
	assert_int_equal(ask(21, &m), WIRE_RING_STATUS_OK);
	assert_int_equal(ask_copies(21, &all), WIRE_RING_STATUS_OK);
	/* Now it has noted it, and may say so again without a lease; but to nobody else. */
	ring->lease.held.n = 0;
	assert_int_equal(ask(21, &m), WIRE_RING_STATUS_OK);
	assert_int_equal(ask(22, &m), WIRE_RING_STATUS_NO_LEASE);
}

/* Take over the keys before "m", of a class of which the node has the rest with epoch 5. */
static void claim_end(void)
{
	struct ring_claim *c = &ring->claim;

	arc_set("m", NULL);
	ring->hard.arc.epoch = 5;
	c->phase = CLAIM_COPY;
	c->arc = (struct ring_arc){ .class = 1, .epoch = 20 };
	ring_key_set(&c->arc.end, bytes_str("m"));
	c->map_ver = ring->map_ver;
	c->cover.pass[0].ok = true;
	c->cover.pass[2].ok = true;
	c->cover.done(ring);
	assert_int_equal(c->phase, CLAIM_SAVE);
}

/*
 * A takeover gives the node's old part a new epoch, too, that nobody has noted there. So
 * that this does not undo what another node has taken over meanwhile, it says what was.
 */
static void test_old_part(void **state)
{
	struct ring_arc sum = { .class = 2, .open = true, .epoch = 20 }, old = sum;
	struct wire_ring_renew m = { .arc = ring_arc_wire(&sum) };

	ring_map_reset(&ring->map, 3, 5);
	claim_end();
	assert_int_equal(ring->hard.arc.epoch, 20);
	assert_int_equal(ring->hard.arc.start.len, 0);
	assert_true(ring->hard.has_was);
	assert_int_equal(ring->hard.was.epoch, 5);
	assert_memory_equal(ring->hard.was.start.b, "m", 1);

	/* The other side: of class 2 somebody else has taken over the keys behind "m". */
	ring_claim_stop(ring);
	ring_key_set(&old.start, bytes_str("m"));
	assert_int_equal(ring_map_note(&ring->map, 2, &old, 9), 1);
	old.epoch = 5;
	m.was = ring_arc_wire(&old);
	m.has_was = true;
	assert_int_equal(ask(20, &m), WIRE_RING_STATUS_PASSED);
	m.was.epoch = 9;
	assert_int_equal(ask(20, &m), WIRE_RING_STATUS_OK);
	/* Now it is known here, and stays right whatever is said of the past. */
	m.was.epoch = 5;
	assert_int_equal(ask(20, &m), WIRE_RING_STATUS_OK);
}

/* Otherwise that takeover could continue in spite of the leases that this node grants from now on. */
static void test_discarded_epoch_is_not_recorded(void **state)
{
	const struct ring_arc taken = { .class = 2, .open = true, .epoch = 9 };
	const struct xos_id id = { { 20 } };
	struct ring_lease *promise = ring_lease_get(ring, &ring->grantor.given, 2, &id, true, NULL);

	ring_map_reset(&ring->map, 3, 5);
	assert_int_equal(ring_map_note(&ring->map, 2, &taken, 9), 1);
	promise->arc = taken;
	promise->until_ns = UINT64_MAX;
	ring_map_discard(ring, 2, &taken, 9);
	assert_true(ring_noted_for(ring, &id, &taken, &taken));
	ring_map_discard(ring, 2, &taken, 5);
	assert_int_equal(ring_map_range(&ring->map, 2, &taken, NULL), 5);
	assert_false(ring_noted_for(ring, &id, &taken, &taken));
}

static void test_expired_probe_is_not_overwritten(void **state)
{
	const struct xos_id successor = { { 20 } }, other = { { 21 } };
	struct ring_leases *given = &ring->grantor.given;
	struct ring_lease *probe = ring_lease_get(ring, given, 2, &successor, true, NULL);

	probe->until_ns = env_now(ring->env);
	assert_ptr_not_equal(ring_lease_get(ring, given, 0, &other, false, NULL), probe);
}

/* The owner of all keys of class 0 says that those from @from to @to have a new owner in class 1. */
static void told_passed(const char *from, const char *to)
{
	struct env_peer peer = { .id = { { 30 } }, .addr = { .port = 30 } };
	struct ring_arc all = { .class = 1, .open = true, .epoch = 5 };
	struct wire_ring_epoch map[5] = { { .epoch = 1 } };
	struct wire_ring_renew_answer a = { .query_id = 1,
					    .status = WIRE_RING_STATUS_PASSED,
					    .owned = true,
					    .map = { .v = map, .n = 1 } };
	uint8_t mem[512];
	struct buf b = buf_of(mem, sizeof(mem));
	struct wire_header h;

	if (*from)
		map[a.map.n++] = (struct wire_ring_epoch){ .class = 1, .epoch = 5 };
	map[a.map.n++] =
		(struct wire_ring_epoch){ .class = 1, .epoch = 9, .start = bytes_str(from) };
	if (to)
		map[a.map.n++] =
			(struct wire_ring_epoch){ .class = 1, .epoch = 5, .start = bytes_str(to) };
	map[a.map.n++] = (struct wire_ring_epoch){ .class = 2, .epoch = 1 };
	ring->hard.arc = all;
	ring->hard.has_arc = true;
	ring->state = RING_OWNER;
	assert_int_equal(wire_encode(&wire_ring_renew_answer_msg, &a, &b), 0);
	assert_int_equal(wire_header_decode(buf_bytes(&b), &h), 0);
	assert_int_equal(wire_ring_renew_answer_body_decode(&h, &a), 0);
	ring->lease.renew.what = COVER_RENEW;
	ring->lease.renew.arc = all;
	ring_renewed(&ring->lease.renew, 0, &peer, &a, &all);
}

static bool owns(const char *start, const char *end)
{
	const struct ring_arc *a = &ring->hard.arc;

	return ring->state == RING_OWNER && ring->hard.has_arc && a->epoch == 5 &&
	       a->open == !end && bytes_eq(ring_key_bytes(&a->start), bytes_str(start)) &&
	       bytes_eq(ring_key_bytes(&a->end), bytes_str(end ? end : ""));
}

/* Who comes back keeps what nobody has taken over: it may be the last one that has it. */
static void test_part_passed(void **state)
{
	ring_map_reset(&ring->map, 3, 1);
	told_passed("m", NULL);
	assert_true(owns("", "m"));
	told_passed("", "m");
	assert_true(owns("m", NULL));
	told_passed("f", "m");
	assert_true(owns("", "f"));
	/* Also right after a takeover of its own; what its old part had before it goes on saying. */
	ring->hard.has_was = true;
	ring->hard.was = (struct ring_arc){ .class = 1, .open = true, .epoch = 2 };
	told_passed("m", NULL);
	assert_true(owns("", "m") && ring->hard.has_was);
	told_passed("", NULL);
	assert_int_equal(ring->state, RING_SEEKING);
	assert_false(ring->hard.has_arc);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_between, setup, teardown),
		cmocka_unit_test_setup_teardown(test_successors, setup, teardown),
		cmocka_unit_test_setup_teardown(test_silent_successor, setup, teardown),
		cmocka_unit_test_setup_teardown(test_nearer_successor, setup, teardown),
		cmocka_unit_test_setup_teardown(test_predecessor, setup, teardown),
		cmocka_unit_test_setup_teardown(test_nearer, setup, teardown),
		cmocka_unit_test_setup_teardown(test_search_past, setup, teardown),
		cmocka_unit_test_setup_teardown(test_same_position, setup, teardown),
		cmocka_unit_test_setup_teardown(test_probe_holds, setup, teardown),
		cmocka_unit_test_setup_teardown(test_heard_is_not_noted, setup, teardown),
		cmocka_unit_test_setup_teardown(test_split_empty, setup, teardown),
		cmocka_unit_test_setup_teardown(test_split_items, setup, teardown),
		cmocka_unit_test_setup_teardown(test_width, setup, teardown),
		cmocka_unit_test_setup_teardown(test_page, setup, teardown),
		cmocka_unit_test_setup_teardown(test_leases, setup, teardown),
		cmocka_unit_test_setup_teardown(test_leaves_with_lease, setup, teardown),
		cmocka_unit_test_setup_teardown(test_epochs_range, setup, teardown),
		cmocka_unit_test_setup_teardown(test_old_part, setup, teardown),
		cmocka_unit_test_setup_teardown(test_discarded_epoch_is_not_recorded, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_expired_probe_is_not_overwritten, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_part_passed, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
