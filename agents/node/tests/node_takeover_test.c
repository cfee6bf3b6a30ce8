// SPDX-License-Identifier: GPL-2.0-or-later
/* A replica stops counting only when its successor can count (Documentation/design/takeover.rst). */
#define NODES_MAX 10
#include "takeover_rig.h"

#include <overlay/ring/members/members_priv.h>

#define KEYS	   52
#define REBUILD_NS (60 * ENV_SEC)

/* OWNER has the last keys of its class, and NEIGHBOUR the others. SPARE joins that class later. */
enum { SURVIVOR, SOURCE, NEIGHBOUR, OWNER = 5, SPARE = 8 };

static uint8_t class;
/* Nodes that get no request for a confirmation. */
static uint32_t unconfirming;
static bool final_copy_lost;

static bool takeover_lost(const struct letter *l)
{
	struct wire_ring_fetch fetch;
	struct wire_ring_renew q;

	if (!wire_ring_renew_decode(letter_bytes(l), &q) && q.step == WIRE_RING_STEP_CONFIRM &&
	    unconfirming & NODE(l->to))
		return true;
	if (final_copy_lost && !wire_ring_fetch_decode(letter_bytes(l), &fetch) && !fetch.basis)
		return true;
	return script_lost(l);
}

static void one_owner(void)
{
	uint32_t owners = 0;

	for (uint32_t i = 0; i < NODES_MAX; i++)
		owners += serves(i, class, "z");
	assert_true(owners <= 1);
}

static void add(uint32_t i)
{
	boot(script.g, i);
	WAIT_UNTIL(node_serving(node_at(i)));
	nodes_tune(0);
	pass(5 * ENV_SEC);
}

static void start_classes(uint8_t replicas)
{
	unconfirming = 0;
	final_copy_lost = false;
	script.g->lost = takeover_lost;
	script.g->configure = machines_share;
	start_current(replicas);
	fill(script.g, KEYS);
	put_settled(0, "z", "old");
	class = class_of(NEIGHBOUR);
	script.invariant = one_owner;
}

static void start_grid(void)
{
	start_classes(3);
	add(OWNER);
	assert_true(serves(OWNER, class, "z"));
}

static void wait_serves(uint32_t i)
{
	WAIT_UNTIL(serves(i, class, "z"));
}

static void wait_phase(uint32_t i, enum ring_claim_phase phase)
{
	WAIT_UNTIL(ring_at(i)->claim.phase == phase);
}

static void assert_available(const char *value)
{
	pass(2 * ENV_SEC);
	assert_reads(SURVIVOR, "z", value);
	put(SURVIVOR, "z", "last");
}

static void assert_stays_out(uint32_t i)
{
	boot(script.g, i);
	for (int n = 0; n < 100; n++) {
		pass(200 * ENV_MS);
		assert_false(serves(i, class, "z"));
	}
}

/* --- waiting ----------------------------------------------------------------------- */

static void test_reboot_moves_nothing(void **state)
{
	start_grid();
	nodes_tune(REBUILD_NS);
	stop(OWNER);
	pass(REBUILD_NS - 5 * ENV_SEC);
	boot(script.g, OWNER);
	wait_serves(OWNER);
	pass(20 * ENV_SEC);
	assert_int_equal(ring_at(NEIGHBOUR)->count.claims, 0);
	stop(OWNER);
	pass(REBUILD_NS + 15 * ENV_SEC);
	assert_true(serves(NEIGHBOUR, class, "z"));
}

static void test_removed_node_is_replaced_at_once(void **state)
{
	struct xos_id id;

	start_grid();
	nodes_tune(100 * REBUILD_NS);
	id = *node_id(node_at(OWNER));
	stop(OWNER);
	pass(15 * ENV_SEC);
	assert_int_equal(node_leave(node_at(NEIGHBOUR)), -EHOSTDOWN);
	members_retire(ring_at(SURVIVOR), &id);
	pass(15 * ENV_SEC);
	assert_true(serves(NEIGHBOUR, class, "z"));
}

static void test_restart_does_not_renew_the_wait(void **state)
{
	start_grid();
	nodes_tune(100 * REBUILD_NS);
	stop(OWNER);
	pass(7 * REBUILD_NS);
	restart(NEIGHBOUR);
	nodes_tune(REBUILD_NS);
	pass(REBUILD_NS / 2);
	assert_true(serves(NEIGHBOUR, class, "z"));
}

/* No table has the node that is last to start after a power failure. */
static void test_unlisted_node_is_awaited(void **state)
{
	start_grid();
	stop(OWNER);
	for (uint32_t i = 0; i < 3; i++)
		restart(i);
	placement_configure(ring_at(NEIGHBOUR), REBUILD_NS, false);
	pass(REBUILD_NS - 5 * ENV_SEC);
	assert_int_equal(ring_at(NEIGHBOUR)->count.claims, 0);
	wait_serves(NEIGHBOUR);
}

/* --- the owner returns ------------------------------------------------------------- */

static void test_owner_returns_during_basis(void **state)
{
	uint64_t epoch;

	start_grid();
	epoch = view_of(OWNER).arc.epoch;
	stop(OWNER);
	WAIT_UNTIL(ring_at(NEIGHBOUR)->count.claim_items);
	drop(ALL, ALL, WIRE_RING_FETCH);
	boot(script.g, OWNER);
	wait_serves(OWNER);
	heal();
	pass(20 * ENV_SEC);
	assert_int_equal(view_of(OWNER).arc.epoch, epoch);
	assert_true(ring_at(NEIGHBOUR)->count.claim_items < view_of(OWNER).items);
	WAIT_UNTIL(ring_at(NEIGHBOUR)->count.items_purged ==
		   view_of(OWNER).items + ring_at(NEIGHBOUR)->count.claim_items);
}

static void supersede(uint32_t owner)
{
	final_copy_lost = true;
	stop(owner);
	wait_phase(NEIGHBOUR, CLAIM_COPY);
	put(SURVIVOR, "z", "new");
}

static void test_owner_resumes_with_one_survivor(void **state)
{
	start_grid();
	supersede(OWNER);
	stop(SOURCE);
	stop(NEIGHBOUR);
	restart(SURVIVOR);
	boot(script.g, OWNER);
	wait_serves(OWNER);
	assert_available("new");
	assert_int_equal(ring_at(OWNER)->count.claim_items, 0);
}

static bool resumption_probed;

/*
 * The probe for resuming succeeds only while the owner probes to take its arc back. That one succeeds
 * next, and the requests to record the epoch for resuming are lost.
 */
static bool resumption_lost(const struct letter *l)
{
	struct wire_ring_renew q;

	if (l->from != OWNER || wire_ring_renew_decode(letter_bytes(l), &q))
		return takeover_lost(l);
	if (q.step != WIRE_RING_STEP_RESUME)
		return q.step == WIRE_RING_STEP_RECORD && !resumption_probed;
	resumption_probed |= !q.probe;
	return !q.probe || !(resumption_probed || ring_at(OWNER)->claim.phase == CLAIM_PROBE);
}

static void test_resumption_ends_taking_back(void **state)
{
	start_grid();
	supersede(OWNER);
	stop(NEIGHBOUR);
	resumption_probed = false;
	script.g->lost = resumption_lost;
	boot(script.g, OWNER);
	WAIT_UNTIL(resumption_probed);
	pass(20 * ENV_SEC);
	stop(SOURCE);
	script.g->lost = takeover_lost;
	wait_serves(OWNER);
	assert_available("new");
}

static void test_owner_ends_running_takeover(void **state)
{
	start_grid();
	supersede(OWNER);
	boot(script.g, OWNER);
	wait_serves(OWNER);
	final_copy_lost = false;
	wait_phase(NEIGHBOUR, CLAIM_NONE);
	assert_int_equal(ring_at(NEIGHBOUR)->count.claims_done, 0);
	assert_available("new");
}

static void test_owner_resumes_with_three_of_five(void **state)
{
	start_classes(5);
	add(NEIGHBOUR + 5);
	supersede(NEIGHBOUR + 5);
	stop(SOURCE);
	stop(3);
	stop(4);
	assert_stays_out(NEIGHBOUR + 5);
	assert_int_equal(ring_at(NEIGHBOUR + 5)->count.resumed, 0);
	boot(script.g, 4);
	wait_serves(NEIGHBOUR + 5);
	assert_available("new");
}

static void test_partial_confirmation_is_withdrawn(void **state)
{
	start_grid();
	unconfirming = NODE(SOURCE);
	stop(OWNER);
	wait_phase(NEIGHBOUR, CLAIM_CONFIRM);
	stop(SOURCE);
	boot(script.g, OWNER);
	wait_serves(OWNER);
	assert_int_equal(ring_at(NEIGHBOUR)->count.claims_withdrawn, 1);
	assert_available("old");
}

/* --- the owner has been replaced --------------------------------------------------- */

static void replace_owner(void)
{
	start_grid();
	stop(OWNER);
	wait_serves(NEIGHBOUR);
	pass(5 * ENV_SEC);
}

/* The two nodes that stop may have writes that no other has. */
static void assert_owner_stays_out(void)
{
	stop(SOURCE);
	if (node_at(NEIGHBOUR))
		stop(NEIGHBOUR);
	pass(5 * ENV_SEC);
	assert_stays_out(OWNER);
}

static void test_replaced_owner_does_not_resume(void **state)
{
	replace_owner();
	assert_owner_stays_out();
}

static void test_confirmation_is_durable(void **state)
{
	start_grid();
	stop(OWNER);
	wait_phase(NEIGHBOUR, CLAIM_SAVE);
	restart(SURVIVOR);
	assert_owner_stays_out();
}

static void test_confirmation_moves_with_keys(void **state)
{
	replace_owner();
	add(SURVIVOR + 3);
	assert_true(serves(SURVIVOR + 3, class_of(SURVIVOR), "z"));
	assert_int_equal(node_leave(node_at(SURVIVOR)), 0);
	WAIT_UNTIL(node_has_left(node_at(SURVIVOR)));
	assert_owner_stays_out();
}

static void test_late_withdrawal_is_ignored(void **state)
{
	struct wire_ring_renew q = { .query_id = 1,
				     .claim = true,
				     .step = WIRE_RING_STEP_WITHDRAW,
				     .has_step = true,
				     .level = FEATURE_LEVEL_MAX,
				     .has_level = true };

	replace_owner();
	q.arc = (struct wire_ring_arc){ .class = class, .epoch = view_of(NEIGHBOUR).arc.epoch - 1 };
	inject(NEIGHBOUR, SURVIVOR, &wire_ring_renew_msg, &q);
	pass(ENV_SEC);
	assert_owner_stays_out();
}

static void test_withdrawal_keeps_earlier_confirmation(void **state)
{
	replace_owner();
	unconfirming = NODE(SOURCE);
	stop(NEIGHBOUR);
	boot(script.g, SPARE);
	WAIT_UNTIL(ring_at(SPARE)->count.claims_withdrawn);
	pass(500 * ENV_MS);
	stop(SPARE);
	assert_owner_stays_out();
}

/* The node that was replaced first knows nothing of the second takeover. */
static void test_two_replaced_owners_do_not_resume(void **state)
{
	start_grid();
	supersede(OWNER);
	stop(SURVIVOR);
	stop(NEIGHBOUR);
	boot(script.g, NEIGHBOUR);
	boot(script.g, OWNER);
	wait_serves(OWNER);
	final_copy_lost = false;
	add(SURVIVOR + 3);
	stop(OWNER);
	wait_serves(NEIGHBOUR);
	stop(SOURCE);
	stop(NEIGHBOUR);
	stop(SURVIVOR + 3);
	boot(script.g, SURVIVOR);
	ring_map_note(&ring_at(SURVIVOR)->map, class, &(struct ring_arc){ .open = true },
		      9ULL << 32);
	assert_stays_out(OWNER);
	assert_int_equal(ring_at(OWNER)->count.resumed, 0);
}

/* The owner begins to take its arc back, and only then are the confirmations withdrawn. */
static void test_no_resumption_after_own_copy(void **state)
{
	struct ring_arc confirmed;

	start_grid();
	stop(OWNER);
	wait_phase(NEIGHBOUR, CLAIM_SAVE);
	confirmed = ring_at(NEIGHBOUR)->claim.arc;
	crash(script.g, NEIGHBOUR, 0);
	final_copy_lost = true;
	boot(script.g, OWNER);
	wait_phase(OWNER, CLAIM_COPY);
	crash(script.g, OWNER, 0);
	ring_history_withdraw(ring_at(SURVIVOR), &confirmed, RING_EPOCH_FIRST);
	assert_owner_stays_out();
	final_copy_lost = false;
	boot(script.g, SOURCE);
	wait_serves(OWNER);
}

/* Its messages show that an owner runs, even before the member table does. */
static void test_owner_that_responds_is_not_lost(void **state)
{
	script.g->replicas = 1;
	start(1);
	put(0, "a", "old");
	put(0, "m", "old");
	put(0, "z", "old");
	add(1);
	assert_true(serves(1, 0, "z"));
	drop(NODE(1), NODE(0), WIRE_MEMBERS_ENTRIES);
	members_declare_down(ring_at(0), node_id(node_at(1)));
	pass(20 * ENV_SEC);
	assert_int_equal(members_by_id(ring_at(0), node_id(node_at(1)))->state, MEMBER_DOWN);
	assert_reads(0, "z", "old");
}

/* --- disks ------------------------------------------------------------------------- */

static void hang(uint32_t i)
{
	script.stalled |= NODE(i);
	ring_disk_set(ring_at(i), &(struct ring_disk){ .stalled = true });
}

static void test_hung_disk_is_replaced(void **state)
{
	start_grid();
	nodes_tune(REBUILD_NS);
	hang(OWNER);
	pass(REBUILD_NS - 5 * ENV_SEC);
	assert_int_equal(ring_at(NEIGHBOUR)->count.claims, 0);
	wait_phase(NEIGHBOUR, CLAIM_PROBE);
	assert_true(serves(OWNER, class, "z") && stores(NEIGHBOUR, "z", "old"));
	wait_serves(NEIGHBOUR);
	stop(SOURCE);
	assert_available("old");
}

static void test_hung_first_node_is_replaced(void **state)
{
	start_grid();
	hang(NEIGHBOUR);
	WAIT_UNTIL(serves(OWNER, class, ""));
}

/* The grantors must not take turns at renewing its lease. */
static void test_hung_node_with_one_lease_is_replaced(void **state)
{
	start_grid();
	drop(NODE(OWNER), NODE(SOURCE), WIRE_RING_RENEW);
	pass(5 * ENV_SEC);
	hang(OWNER);
	wait_phase(NEIGHBOUR, CLAIM_PROBE);
	pass(50 * ENV_MS);
	heal();
	wait_serves(NEIGHBOUR);
	assert_int_equal(ring_at(NEIGHBOUR)->count.claims, 1);
}

static void test_disk_hangs_during_a_transfer(void **state)
{
	struct ring *source;
	struct ring_arc part;

	start_grid();
	source = ring_at(NEIGHBOUR);
	assert_true(ring_arc_end(source, 5, false, &part));
	ring_shift_offer(source, ring_shift_target(source, false), &part, 5);
	WAIT_UNTIL(ring_at(OWNER)->hard.has_taken);
	hang(NEIGHBOUR);
	WAIT_UNTIL(source->give.granting);
	pass(RING_PENDING_NS);
	WAIT_UNTIL(serves(OWNER, class, ""));
}

/* Two grantors have confirmed a successor, so the owner could resume only with the faulty one. */
static void take_back_without(void (*fault)(uint32_t node))
{
	const uint32_t owner = NEIGHBOUR + 5;

	start_classes(5);
	add(owner);
	unconfirming = NODE(3) | NODE(4);
	stop(owner);
	wait_phase(NEIGHBOUR, CLAIM_CONFIRM);
	pass(200 * ENV_MS);
	stop(NEIGHBOUR);
	unconfirming = 0;
	fault(4);
	boot(script.g, owner);
	wait_serves(owner);
	assert_int_equal(ring_at(owner)->count.resumed, 0);
}

static void test_hung_grantor_does_not_delay_taking_back(void **state)
{
	take_back_without(hang);
}

static void reject_writes(uint32_t i)
{
	static struct store_ops full;
	struct store *store = store_mem_store(script.g->peer[i].disk);

	full = *store->ops;
	full.submit = full_submit;
	store->ops = &full;
}

static void test_full_grantor_does_not_delay_taking_back(void **state)
{
	take_back_without(reject_writes);
}

static void test_needed_hung_node_keeps_its_lease(void **state)
{
	start_grid();
	hang(OWNER);
	stop(SOURCE);
	for (int i = 0; i < 100; i++) {
		pass(300 * ENV_MS);
		assert_true(serves(OWNER, class, "z"));
	}
	assert_reads(SURVIVOR, "z", "old");
}

#define ITEM_BYTES 1000ULL

static uint64_t items_max[NODES_MAX];

static void disks_measure(void)
{
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		uint64_t items = node_at(i) ? zones_total(ring_at(i)->store, ZONE_ANY) : 0;

		assert_true(items <= items_max[i]);
		if (items)
			ring_disk_set(ring_at(i),
				      &(struct ring_disk){ .capacity = items_max[i] * ITEM_BYTES,
							   .used = items * ITEM_BYTES });
	}
}

static void test_gap_is_taken_from_both_ends(void **state)
{
	uint32_t middle, last;
	uint64_t lost;

	start_grid();
	add(SPARE);
	last = serves(SPARE, class, "z") ? SPARE : OWNER;
	middle = SPARE + OWNER - last;
	lost = view_of(middle).items;
	stop(middle);
	items_max[SURVIVOR] = items_max[SOURCE] = 10ULL * KEYS;
	items_max[NEIGHBOUR] = view_of(NEIGHBOUR).items + lost * 2 / 3;
	items_max[last] = view_of(last).items + lost - 1;
	script.invariant = disks_measure;
	WAIT_UNTIL(view_of(NEIGHBOUR).items + view_of(last).items == KEYS + 1);
	settle(script.g, 4);
	assert_true(ring_at(NEIGHBOUR)->count.claims_done && ring_at(last)->count.claims_done);
}

static void test_last_slice_adjoins_the_arc(void **state)
{
	uint64_t before;

	start_grid();
	stop(NEIGHBOUR);
	before = view_of(OWNER).items;
	items_max[SURVIVOR] = items_max[SOURCE] = 10ULL * KEYS;
	items_max[OWNER] = before + KEYS / 4;
	script.invariant = disks_measure;
	pass(30 * ENV_SEC);
	assert_true(view_of(OWNER).items > before && !serves(OWNER, class, ""));
	items_max[OWNER] = 10ULL * KEYS;
	WAIT_UNTIL(serves(OWNER, class, ""));
	assert_int_equal(view_of(OWNER).items, KEYS + 1);
}

/* Its takeover times out, which must not make it join again. */
static void test_failed_joining_node_stays_failed(void **state)
{
	start_classes(3);
	stop(NEIGHBOUR);
	boot(script.g, OWNER);
	wait_phase(OWNER, CLAIM_PROBE);
	ring_fail(ring_at(OWNER), "cannot read the store");
	wait_phase(OWNER, CLAIM_NONE);
	pass(20 * ENV_SEC);
	assert_int_equal(view_of(OWNER).state, RING_FAILED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_reboot_moves_nothing),
		SCENARIO(test_removed_node_is_replaced_at_once),
		SCENARIO(test_restart_does_not_renew_the_wait),
		SCENARIO(test_unlisted_node_is_awaited),
		SCENARIO(test_owner_returns_during_basis),
		SCENARIO(test_owner_resumes_with_one_survivor),
		SCENARIO(test_resumption_ends_taking_back),
		SCENARIO(test_owner_ends_running_takeover),
		SCENARIO(test_owner_resumes_with_three_of_five),
		SCENARIO(test_partial_confirmation_is_withdrawn),
		SCENARIO(test_replaced_owner_does_not_resume),
		SCENARIO(test_confirmation_is_durable),
		SCENARIO(test_confirmation_moves_with_keys),
		SCENARIO(test_late_withdrawal_is_ignored),
		SCENARIO(test_withdrawal_keeps_earlier_confirmation),
		SCENARIO(test_two_replaced_owners_do_not_resume),
		SCENARIO(test_no_resumption_after_own_copy),
		SCENARIO(test_owner_that_responds_is_not_lost),
		SCENARIO(test_hung_disk_is_replaced),
		SCENARIO(test_hung_first_node_is_replaced),
		SCENARIO(test_hung_node_with_one_lease_is_replaced),
		SCENARIO(test_disk_hangs_during_a_transfer),
		SCENARIO(test_hung_grantor_does_not_delay_taking_back),
		SCENARIO(test_full_grantor_does_not_delay_taking_back),
		SCENARIO(test_needed_hung_node_keeps_its_lease),
		SCENARIO(test_gap_is_taken_from_both_ends),
		SCENARIO(test_last_slice_adjoins_the_arc),
		SCENARIO(test_failed_joining_node_stays_failed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
