// SPDX-License-Identifier: GPL-2.0-or-later
/* Directed scenarios for the safety rules of leases and takeovers (Documentation/design/ring.rst). */
#include <common/tests/script_rig.h>

#include <overlay/ring/items/horizon.h>
#include <overlay/ring/ring_priv.h>

#define LEASE_NS   (3 * ENV_SEC)
/* The default of grid.drift-ppm, 1000, as a divisor. */
#define DRIFT_PART 1000
#define PROBE_NS   (500 * 1000ULL)
/* In the arc of the second node of a class. */
#define KEY	   "z"

/* The three nodes of the lease scenarios. */
enum { GRANTOR, THIRD, HOLDER };

/* --- leases ---------------------------------------------------------------------- */

/* A request from a node that is not in the grid. */
static void request(uint32_t at, struct wire_ring_renew *m)
{
	struct env_peer from = { .id.b = { 5 }, .addr = addr_of(NODES_MAX - 1) };
	uint8_t mem[256];
	struct buf b = buf_of(mem, sizeof(mem));

	m->level = FEATURE_LEVEL_MAX;
	m->has_level = true;
	assert_int_equal(wire_ring_renew_encode(m, &b), 0);
	node_recv(node_at(at), &from, ENV_DGRAM, buf_bytes(&b));
}

/* It requests to take over the whole class of @holder. */
static void request_takeover(uint32_t at, uint32_t holder, bool probe)
{
	struct wire_ring_renew m = { .query_id = 1, .claim = true, .probe = probe };

	m.arc.class = class_of(holder);
	m.arc.epoch = probe ? 0 : 2ULL << 32;
	m.at = bytes_str(KEY);
	request(at, &m);
}

/* The status of the reply that was sent last. */
static uint8_t last_status(void)
{
	struct wire_ring_renew_answer a;
	const struct letter *l;

	for (l = script.g->letters; l->next; l = l->next)
		;
	assert_int_equal(wire_ring_renew_answer_decode(letter_bytes(l), &a), 0);
	return a.status;
}

static bool would_accept_takeover(uint32_t at, uint32_t holder)
{
	request_takeover(at, holder, true);
	return last_status() == WIRE_RING_STATUS_OK;
}

/*
 * The holder renews no more. At the first moment at which the grantor would accept a takeover, the
 * holder must have stopped serving. With @drift the grantor's clock is as fast, and the holder's as
 * slow, as the bound allows.
 */
static void assert_lease_ends_first(uint32_t grantor, uint32_t holder, bool drift)
{
	uint64_t limit = script.g->now_ns + 3 * LEASE_NS;

	drop(NODE(holder), ALL, WIRE_RING_RENEW);
	assert_true(serves(holder, class_of(holder), KEY));
	while (!would_accept_takeover(grantor, holder)) {
		assert_true(script.g->now_ns < limit);
		pass(PROBE_NS);
		if (drift) {
			script.g->peer[grantor].frozen_ns -= PROBE_NS / DRIFT_PART;
			script.g->peer[holder].frozen_ns += PROBE_NS / DRIFT_PART;
		}
	}
	assert_false(serves(holder, class_of(holder), KEY));
}

/* Three nodes; the only lease of HOLDER is that of GRANTOR. */
static void start_with_one_grantor(void)
{
	start(3);
	partition(NODE(HOLDER), NODE(THIRD));
	pass(2 * LEASE_NS);
}

static void test_lease_ends_before_takeover(void **state)
{
	start_with_one_grantor();
	assert_lease_ends_first(GRANTOR, HOLDER, false);
}

static void test_lease_with_drifting_clocks(void **state)
{
	start_with_one_grantor();
	assert_lease_ends_first(GRANTOR, HOLDER, true);
}

static void test_lease_with_late_reply(void **state)
{
	start_with_one_grantor();
	delay(NODE(GRANTOR), NODE(HOLDER), WIRE_RING_RENEW_ANSWER);
	WAIT_UNTIL(script.delayed);
	pass(100 * ENV_MS);
	script.rule_n--;
	deliver_delayed();
	assert_lease_ends_first(GRANTOR, HOLDER, false);
}

/* Leases are not stored, so a grantor that has restarted must assume that it has just given one. */
static void test_lease_outlives_grantor_restart(void **state)
{
	start_with_one_grantor();
	restart(GRANTOR);
	while (witness_phase(node_witness(node_at(GRANTOR))) == WITNESS_CHECKING)
		step(script.g);
	assert_lease_ends_first(GRANTOR, HOLDER, false);
}

/* The same holds for a node that has received the keys from the grantor. */
static void test_lease_outlives_transfer(void **state)
{
	start(3);
	boot(script.g, 3);
	WAIT_UNTIL(view_of(3).state == RING_OWNER);
	assert_lease_ends_first(3, class_of(0) == class_of(3) ? 1 : 0, false);
}

/* GRANTOR records a new epoch for the class of HOLDER, which is cut off and has no lease. */
static void record_takeover_at_grantor(void)
{
	start(3);
	partition(NODE(HOLDER), ALL);
	pass(2 * LEASE_NS);
	request_takeover(GRANTOR, HOLDER, false);
	heal();
	partition(NODE(THIRD), ALL);
	partition(NODE(HOLDER), ALL);
	pass(100 * ENV_MS);
}

static void holder_does_not_serve(void)
{
	assert_false(node_serving(node_at(HOLDER)));
}

static void assert_no_renewal(void)
{
	heal();
	partition(NODE(THIRD), ALL);
	script.invariant = holder_does_not_serve;
	pass(3 * LEASE_NS);
}

static void test_superseded_epoch_gets_no_lease(void **state)
{
	record_takeover_at_grantor();
	assert_no_renewal();
}

static void test_recorded_epoch_survives_restart(void **state)
{
	record_takeover_at_grantor();
	restart(GRANTOR);
	assert_no_renewal();
}

/* Unlike a confirmation, this first step of a takeover changes nothing else that is stored. */
static void test_unconfirmed_epoch_survives_restart(void **state)
{
	struct wire_ring_renew m = { .query_id = 1,
				     .claim = true,
				     .step = WIRE_RING_STEP_RECORD,
				     .has_step = true,
				     .arc.epoch = 2ULL << 32,
				     .at = bytes_str(KEY) };

	start(3);
	m.arc.class = class_of(HOLDER);
	partition(NODE(HOLDER), ALL);
	pass(2 * LEASE_NS);
	partition(NODE(THIRD), ALL);
	request(GRANTOR, &m);
	pass(100 * ENV_MS);
	restart(GRANTOR);
	assert_int_equal(ring_map_get(&node_ring(node_at(GRANTOR))->map, m.arc.class, m.at),
			 m.arc.epoch);
}

/* --- quorums --------------------------------------------------------------------- */

/*
 * THIRD has recorded a takeover of HOLDER, and may have given copies for it. HOLDER does not know,
 * and its lease still holds. What these two do from now on may be missing at the new owner.
 */
static void start_disagreeing(void)
{
	start(3);
	put_settled(HOLDER, KEY, "old");
	put_settled(THIRD, KEY, "old");
	drop(NODE(HOLDER), NODE(THIRD), WIRE_RING_RENEW);
	pass(2 * LEASE_NS);
	request_takeover(THIRD, HOLDER, false);
	assert_false(node_serving(node_at(THIRD)));
	WAIT_UNTIL(node_serving(node_at(THIRD)));
	drop(NODE(HOLDER), ALL, WIRE_RING_RENEW);
	assert_true(node_serving(node_at(HOLDER)));
}

static void test_votes_must_agree_on_epochs(void **state)
{
	start_disagreeing();
	drop(ALL, NODE(GRANTOR), TXN(PREPARE));
	assert_int_not_equal(op_run(THIRD, DHT_PUT, KEY, "new").op.status, 0);
}

static void test_reads_must_agree_on_epochs(void **state)
{
	start_disagreeing();
	drop(ALL, NODE(GRANTOR), WIRE_DHT_READ);
	assert_int_not_equal(op_run(THIRD, DHT_GET, KEY, NULL).op.status, 0);
}

/* --- takeovers ------------------------------------------------------------------- */

/* Four nodes. OWNER has KEY; @neighbour is in its class, @fresh and @stale are the other classes. */
#define OWNER 3
static uint32_t neighbour, fresh, stale;
static uint8_t owner_class;

static void start_with_neighbour(void)
{
	start(4);
	owner_class = class_of(OWNER);
	for (neighbour = 0; class_of(neighbour) != owner_class; neighbour++)
		;
	fresh = (neighbour + 1) % 3;
	stale = (neighbour + 2) % 3;
	assert_true(serves(OWNER, owner_class, KEY));
}

static bool taken_over(void)
{
	return serves(neighbour, owner_class, KEY);
}

static void one_owner(void)
{
	assert_false(taken_over() && serves(OWNER, owner_class, KEY));
}

static void new_owner_has_write(void)
{
	if (taken_over())
		assert_true(stores(neighbour, KEY, "acknowledged"));
}

/* The owner still gets its lease from one class, so the other one alone must not be enough. */
static void test_takeover_needs_both_classes(void **state)
{
	uint64_t claims;

	start_with_neighbour();
	claims = ring_counters(node_ring(node_at(neighbour)))->claims;
	partition(NODE(OWNER), NODE(neighbour) | NODE(stale));
	drop(NODE(OWNER), ALL, WIRE_RING_STABILIZE);
	drop(NODE(OWNER), ALL, WIRE_RING_FIND);
	drop(NODE(OWNER), ALL, WIRE_SUSPECT_PONG);
	drop(NODE(OWNER), ALL, WIRE_SUSPECT_PING);
	drop(NODE(OWNER), ALL, WIRE_RING_STABILIZE_ANSWER);
	drop(NODE(OWNER), ALL, WIRE_RING_FIND_ANSWER);
	script.invariant = one_owner;
	WAIT_UNTIL(ring_counters(node_ring(node_at(neighbour)))->claims > claims + 3);
	assert_false(taken_over());
}

/* The owner is lost; @fresh has the only copy of an acknowledged write. */
static void lose_owner(void)
{
	start_with_neighbour();
	drop(ALL, ALL, WIRE_DHT_COMPARE);
	drop(ALL, NODE(stale), WIRE_TXN_ASK);
	put_settled(fresh, KEY, "acknowledged");
	pass(LEASE_NS * 2);
	crash(script.g, OWNER, 0);
	script.caught = 0;
	script.invariant = new_owner_has_write;
}

static void assert_takeover_waits(void)
{
	WAIT_UNTIL(view_of(neighbour).claiming);
	pass(5 * LEASE_NS);
	assert_false(taken_over());
}

static void test_takeover_waits_for_copies(void **state)
{
	lose_owner();
	drop(NODE(fresh), ALL, WIRE_RING_FETCH_ANSWER);
	assert_takeover_waits();
	/* Until the silent source has been given up. */
	pass(60 * ENV_SEC);
	assert_false(taken_over());
	heal();
	WAIT_UNTIL(taken_over());
}

static int failing_scan(struct store *store, struct bytes from, struct bytes to,
			store_visit_fn visit, void *ctx)
{
	return -EIO;
}

static void test_takeover_waits_for_unreadable_page(void **state)
{
	static struct store_ops failing;
	const struct store_ops *working;
	struct store *store;

	lose_owner();
	store = store_mem_store(script.g->peer[fresh].disk);
	working = store->ops;
	failing = *working;
	failing.scan = failing_scan;
	store->ops = &failing;
	assert_takeover_waits();
	store->ops = working;
	WAIT_UNTIL(taken_over());
}

static bool copies_basis(void)
{
	return node_ring(node_at(neighbour))->claim.phase == CLAIM_BASIS;
}

static void no_first_page(const struct letter *l)
{
	struct wire_ring_fetch q;

	/* After the first pass, the takeover compares the whole arc again. */
	if (!letter_is(l, WIRE_RING_FETCH) || !copies_basis())
		return;
	assert_int_equal(wire_ring_fetch_decode(letter_bytes(l), &q), 0);
	assert_false(bytes_eq(q.from, q.arc.start));
}

/* The first pages of a takeover have been copied. */
static void start_long_takeover(void)
{
	char key[16];

	script.g->balance_min = 1000;
	start_with_neighbour();
	for (uint32_t i = 0; i < 500; i++) {
		snprintf(key, sizeof(key), KEY "%03u", i);
		put(fresh, key, "v");
	}
	pass(ENV_SEC);
	crash(script.g, OWNER, 0);
	WAIT_UNTIL(ring_counters(node_ring(node_at(neighbour)))->claim_items > 200);
}

/* In the middle of the copy a source cannot read, or the new owner cannot write, for a moment. */
static void interrupt_takeover(bool source)
{
	static struct store_ops failing;
	const struct store_ops *working;
	struct store *store;

	start_long_takeover();
	store = store_mem_store(script.g->peer[source ? fresh : neighbour].disk);
	working = store->ops;
	failing = *working;
	if (source)
		failing.scan = failing_scan;
	else
		failing.submit = full_submit;
	script.tap = no_first_page;
	store->ops = &failing;
	pass(300 * ENV_MS);
	assert_false(taken_over());
	store->ops = working;
	WAIT_UNTIL(taken_over());
	assert_int_equal(node_items(node_at(neighbour)), 500);
}

static void test_takeover_resumes_after_busy_source(void **state)
{
	interrupt_takeover(true);
}

static void test_takeover_resumes_after_full_log(void **state)
{
	interrupt_takeover(false);
}

static const struct store_ops *readable;
static struct store_ops unreadable;

static void refuse_later_pages(const struct letter *l)
{
	struct store *store = store_mem_store(script.g->peer[fresh].disk);
	struct wire_ring_fetch q;

	if (l->to == fresh && !wire_ring_fetch_decode(letter_bytes(l), &q))
		store->ops = bytes_eq(q.from, q.arc.start) ? readable : &unreadable;
}

/* Otherwise two takeovers that each hold a source of the other would block the grid for minutes. */
static void test_stalled_takeover_is_abandoned(void **state)
{
	uint64_t attempts;

	start_long_takeover();
	attempts = ring_counters(node_ring(node_at(neighbour)))->claims;
	readable = store_mem_store(script.g->peer[fresh].disk)->ops;
	unreadable = *readable;
	unreadable.scan = failing_scan;
	script.tap = refuse_later_pages;
	pass(3 * ENV_SEC);
	assert_int_equal(ring_counters(node_ring(node_at(neighbour)))->claims, attempts);
	pass(27 * ENV_SEC);
	assert_false(taken_over());
	assert_true(ring_counters(node_ring(node_at(neighbour)))->claims > attempts);
}

/* The pages of @fresh were read before it learned the current epoch of the class of @stale. */
static void age_pages(const struct letter *l)
{
	struct wire_ring_fetch_answer a;
	struct ring_epochs epochs;
	struct wire_header h;

	if (l->from != fresh || wire_ring_fetch_answer_decode(letter_bytes(l), &a) || !a.has_epochs)
		return;
	assert_int_equal(wire_header_decode(letter_bytes(l), &h), 0);
	ring_epochs_get(&epochs, a.epochs);
	epochs.v[class_of(stale)]--;
	ring_epochs_put(&epochs, (uint8_t *)a.epochs.data);
	wire_header_encode(h.type, h.flags, (uint8_t *)l->data, l->len);
}

static void test_copies_must_agree_on_epochs(void **state)
{
	lose_owner();
	script.tap = age_pages;
	assert_takeover_waits();
	script.tap = NULL;
	WAIT_UNTIL(taken_over());
}

/* --- interrupted takeovers of a part of an arc ------------------------------------- */

/* Four nodes: @low and @high share a class, and KEY is in the arc of @high. */
struct roles {
	uint32_t low, high, first, second;
};

static struct roles start_with_split_class(void)
{
	uint32_t source = 0;
	struct roles r;

	start(4);
	while (class_of(source) != class_of(3))
		source++;
	r.high = serves(3, class_of(3), KEY) ? 3 : source;
	r.low = 3 + source - r.high;
	r.first = (source + 1) % 3;
	r.second = (source + 2) % 3;
	return r;
}

static bool all_serve(void)
{
	for (uint32_t i = 0; i < 4; i++) {
		if (!node_serving(node_at(i)))
			return false;
	}
	return true;
}

/* Each superseded owner needs the other to hold a lease before it can take its arc back. */
static void test_interrupted_takeovers_of_different_keys(void **state)
{
	struct roles r = start_with_split_class();
	struct wire_ring_renew m = { .query_id = 1, .claim = true };
	struct ring_arc low = view_of(r.low).arc;

	drop(NODE(r.low), ALL, WIRE_RING_RENEW);
	drop(NODE(r.first), ALL, WIRE_RING_RENEW);
	pass(2 * LEASE_NS);
	m.arc.class = low.class;
	m.arc.end = ring_key_bytes(&low.end);
	m.arc.has_end = true;
	m.arc.epoch = 2ULL << 32;
	request(r.second, &m);
	request_takeover(r.high, r.first, false);
	request_takeover(r.second, r.first, false);
	pass(2 * LEASE_NS);
	assert_false(node_serving(node_at(r.low)));
	assert_false(node_serving(node_at(r.first)));
	heal();
	pass(10 * LEASE_NS);
	assert_true(all_serve());
}

/*
 * Cut @owner off. The other two of the first three nodes then record a takeover of all its keys
 * that begin with one of @letters.
 */
static void supersede(uint32_t owner, const char *letters)
{
	heal();
	partition(NODE(owner), ALL);
	pass(2 * LEASE_NS);
	for (; *letters; letters++) {
		struct wire_ring_renew m = { .query_id = 1,
					     .claim = true,
					     .at = bytes_of(letters, 1) };
		char end = (char)(*letters + 1);

		m.arc = (struct wire_ring_arc){ .class = class_of(owner),
						.epoch = 2ULL << 32,
						.start = m.at,
						.end = bytes_of(&end, 1),
						.has_end = true };
		request((owner + 1) % 3, &m);
		request((owner + 2) % 3, &m);
		pass(LEASE_NS / 2);
	}
}

static bool superseded_at(uint32_t at, uint32_t owner, const char *key)
{
	struct ring_epochs epochs;

	ring_epochs(node_ring(node_at(at)), bytes_str(key), &epochs);
	return epochs.v[class_of(owner)] == 2ULL << 32;
}

/* Node 0 and node 1 each need the other as a source. Each has missed a write. */
static void block_each_other(const char *first, const char *second)
{
	start(3);
	put_settled(2, "b-collected", "old");
	supersede(0, first);
	put_settled(2, first, "first");
	supersede(1, second);
	put_settled(2, second, "second");
	assert_true(superseded_at(2, 0, first) && superseded_at(2, 1, second));
}

static void assert_both_recover(const char *first, const char *second)
{
	heal();
	drop(ALL, ALL, WIRE_DHT_COMPARE);
	WAIT_UNTIL(node_serving(node_at(0)) && node_serving(node_at(1)));
	assert_true(stores(0, first, "first") && stores(1, second, "second"));
}

static void test_interrupted_takeovers_in_the_same_arcs(void **state)
{
	block_each_other("b", "f");
	assert_both_recover("b", "f");
}

static void test_interleaved_interrupted_takeovers(void **state)
{
	block_each_other("bk", "fp");
	assert_both_recover("bk", "fp");
}

static void on_removed(void *ctx, int status)
{
	assert_int_equal(status, 0);
}

/* As if both successors had served, and collected a key, before they failed. */
static void test_outdated_range_is_replaced(void **state)
{
	static struct store_ticket tickets[3];
	struct ring_horizon horizon = { 0 };
	uint8_t mem[PAGE_KEY_MAX];

	block_each_other("b", "f");
	horizon.epoch[class_of(0)] = horizon.epoch[class_of(1)] = 2ULL << 32;
	for (uint32_t i = 1; i < 3; i++) {
		struct store_op op = { .key = page_key(class_of(i), bytes_str("b-collected"), mem),
				       .del = true };

		tickets[i].done = on_removed;
		assert_int_equal(store_submit(store_mem_store(script.g->peer[i].disk), &op, 1,
					      &tickets[i]),
				 0);
		assert_int_equal(ring_horizon_raise(node_ring(node_at(i)), &horizon), 0);
	}
	assert_true(stores(0, "b-collected", "old"));
	heal();
	drop(NODE(1), ALL, WIRE_RING_FETCH);
	WAIT_UNTIL(node_serving(node_at(0)));
	assert_false(stores(0, "b-collected", "old"));
	assert_both_recover("b", "f");
}

/* A node has raised the epoch of its old keys, which are taken over before it gets a lease. */
static void test_raised_epoch_overrides_no_takeover(void **state)
{
	start_with_neighbour();
	crash(script.g, OWNER, 0);
	WAIT_UNTIL(view_of(neighbour).arc.open);
	supersede(neighbour, "b");
	heal();
	drop(NODE(neighbour), ALL, WIRE_RING_RENEW);
	pass(5 * LEASE_NS);
	assert_true(superseded_at(fresh, neighbour, "b"));
	heal();
	WAIT_UNTIL(node_serving(node_at(neighbour)));
}

/* The grantor learns of a takeover from a third node, and the holder never gets its reply. */
static void test_promise_is_not_narrowed(void **state)
{
	struct roles r = start_with_split_class();

	drop(NODE(r.first), NODE(r.high), WIRE_RING_RENEW);
	pass(2 * LEASE_NS);
	drop(NODE(r.second), NODE(r.first), WIRE_RING_RENEW_ANSWER);
	request_takeover(r.high, r.first, false);
	while (serves(r.first, class_of(r.first), KEY)) {
		struct wire_ring_renew m = { .query_id = 1, .claim = true, .probe = true };

		m.arc.class = class_of(r.first);
		m.at = m.arc.start = bytes_str(KEY);
		request(r.second, &m);
		assert_int_not_equal(last_status(), WIRE_RING_STATUS_OK);
		pass(10 * ENV_MS);
	}
}

/* Return: the milliseconds that a takeover needs to copy 300 keys. */
static uint32_t takeover_copy_ms(bool clients)
{
	const struct ring_counters *counters;
	uint32_t ms = 0;
	char key[16];

	script.g->balance_min = 1000;
	start_with_neighbour();
	counters = ring_counters(node_ring(node_at(neighbour)));
	for (uint32_t i = 0; i < 300; i++) {
		snprintf(key, sizeof(key), KEY "%u", i);
		put(fresh, key, "value");
	}
	partition(NODE(OWNER), ALL & ~NODE(OWNER));
	for (uint32_t tick = 0; !counters->claims_done; tick++) {
		assert_true(tick < 60000);
		for (uint32_t i = 0; clients && i < OWNER; i++)
			ring_requested(node_ring(node_at(i)), bytes_str(KEY));
		pass(ENV_MS);
		ms += counters->claim_items > 0 && copies_basis();
	}
	assert_true(stores(neighbour, KEY "99", "value"));
	return ms;
}

static void test_takeover_yields_to_clients(void **state)
{
	assert_in_range(takeover_copy_ms(true), 200, 1500);
}

static void test_idle_takeover_does_not_pause(void **state)
{
	assert_in_range(takeover_copy_ms(false), 1, 150);
}

/* Read KEY, and deliver the delayed messages every 20 ms. Return: how long the read took. */
static uint64_t timed_read(uint32_t via)
{
	uint64_t since_ns = script.g->now_ns;
	struct asked a;

	op_start(&a, via, DHT_GET, KEY, NULL);
	while (!a.done) {
		uint32_t rules = script.rule_n;

		pass(20 * ENV_MS);
		script.rule_n = 0;
		while (script.delayed) {
			struct letter *l = script.delayed;

			script.delayed = l->next;
			deliver(script.g, l);
		}
		script.rule_n = rules;
	}
	assert_int_equal(a.op.status, 0);
	return script.g->now_ns - since_ns;
}

/* The two remaining replicas learn of each new epoch at different times, and lose their leases. */
static void test_takeover_hardly_delays_reads(void **state)
{
	uint32_t claimer = 0, early, late;

	start(4);
	while (class_of(claimer) != class_of(3))
		claimer++;
	early = (claimer + 1) % 3;
	late = (claimer + 2) % 3;
	put_settled(early, KEY, "v");
	assert_true(serves(3, class_of(3), KEY));
	crash(script.g, 3, 0);
	delay(NODE(claimer), NODE(late), WIRE_RING_RENEW);
	for (uint32_t i = 0; i < 1000; i++)
		assert_in_range(timed_read(early), 0, 100 * ENV_MS);
	assert_true(serves(claimer, class_of(claimer), KEY));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_lease_ends_before_takeover),
		SCENARIO(test_lease_with_drifting_clocks),
		SCENARIO(test_lease_with_late_reply),
		SCENARIO(test_lease_outlives_grantor_restart),
		SCENARIO(test_lease_outlives_transfer),
		SCENARIO(test_superseded_epoch_gets_no_lease),
		SCENARIO(test_recorded_epoch_survives_restart),
		SCENARIO(test_unconfirmed_epoch_survives_restart),
		SCENARIO(test_votes_must_agree_on_epochs),
		SCENARIO(test_reads_must_agree_on_epochs),
		SCENARIO(test_takeover_needs_both_classes),
		SCENARIO(test_takeover_waits_for_copies),
		SCENARIO(test_takeover_waits_for_unreadable_page),
		SCENARIO(test_takeover_resumes_after_busy_source),
		SCENARIO(test_takeover_resumes_after_full_log),
		SCENARIO(test_stalled_takeover_is_abandoned),
		SCENARIO(test_copies_must_agree_on_epochs),
		SCENARIO(test_interrupted_takeovers_of_different_keys),
		SCENARIO(test_interrupted_takeovers_in_the_same_arcs),
		SCENARIO(test_interleaved_interrupted_takeovers),
		SCENARIO(test_outdated_range_is_replaced),
		SCENARIO(test_raised_epoch_overrides_no_takeover),
		SCENARIO(test_promise_is_not_narrowed),
		SCENARIO(test_takeover_yields_to_clients),
		SCENARIO(test_idle_takeover_does_not_pause),
		SCENARIO(test_takeover_hardly_delays_reads),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
