// SPDX-License-Identifier: GPL-2.0-or-later
/* Changes of the replica count after the loss of a node; their refusal and cancellation. */
#include "reconfigure_rig.h"

#include <kv/gc/gc_priv.h>
#include <overlay/ring/reconfigure/refound.h>
#include <overlay/ring/stream/changelog.h>

/* The node is lost and removed. */
static void node_remove(uint32_t i)
{
	struct xos_id id = *node_id(node_at(i));

	crash(script.g, i, 0);
	for (coordinator = 0; !node_at(coordinator);)
		coordinator++;
	pass(5 * ENV_SEC);
	members_retire(ring_at(coordinator), &id);
}

/* The last class has missed a write, and the removed nodes return in the end. */
static void decrease_without(uint8_t from, uint32_t classes, uint8_t to)
{
	grid_start(from, from);
	partition(NODE(CLIENT), NODE(owner_of(from - 1)));
	put_settled(CLIENT, "k", "new");
	restart(CLIENT);
	heal();
	for (uint8_t c = 0; c < from; c++) {
		if (classes >> c & 1)
			node_remove(owner_of(c));
	}
	change(to);
	assert_in_range(reconfigure_status(ring_at(coordinator))->pause_ns, 1, ENV_SEC);
	assert_int_equal(copies_of("new"), to);
	assert_intact();
	for (uint32_t i = 0; i < from; i++) {
		if (!node_at(i))
			boot(script.g, i);
	}
	settle(script.g, from);
	assert_intact();
}

static void test_decrease_drops_a_vacant_class(void **state)
{
	decrease_without(5, 1 << 3, 3);
}

static void test_decrease_fills_two_vacant_classes(void **state)
{
	decrease_without(5, 1 << 0 | 1 << 2, 3);
}

static void test_decrease_to_two_after_a_loss(void **state)
{
	decrease_without(3, 1 << 0, 2);
}

static void test_substitute_class_of_two_nodes(void **state)
{
	uint32_t spare = 0, size[3] = { 0 };

	grid_start(4, 3);
	for (uint32_t i = 0; i < 4; i++) {
		placement_configure(ring_at(i), 0, false);
		spare = size[class_of(i)]++ ? i : spare;
	}
	placement_move(ring_at(spare), 2);
	WAIT_UNTIL(placement_target(ring_at(spare)) == PLAN_NO_CLASS);
	settle(script.g, 4);
	node_remove(owner_of(1));
	change(2);
	assert_int_equal(class_of(spare), 1);
	assert_intact();
	settle(script.g, 3);
}

static void test_decrease_needs_a_majority(void **state)
{
	grid_start(3, 3);
	node_remove(2);
	assert_refused(4, RECONFIGURE_FEW_MACHINES, "");
	node_remove(1);
	assert_refused(1, RECONFIGURE_NO_MAJORITY, "");
}

/* The removed node runs, but of its messages only the requests for leases arrive. */
static bool lost_but_leases(const struct letter *l)
{
	return lost(l) || ((l->from == 2 || l->to == 2) && !letter_is(l, WIRE_RING_RENEW) &&
			   !letter_is(l, WIRE_RING_RENEW_ANSWER));
}

static void test_removed_owner_gets_no_lease(void **state)
{
	grid_start(3, 3);
	script.g->lost = lost_but_leases;
	pass(10 * ENV_SEC);
	members_retire(ring_at(coordinator), node_id(node_at(2)));
	assert_true(ring_leased(ring_at(2)));
	assert_int_equal(reconfigure_start(ring_at(coordinator), 1), 0);
	WAIT_UNTIL(part_at(coordinator)->step == STEP(SEAL));
	assert_false(ring_leased(ring_at(2)));
}

/* Return: a substitute for class 0 that has accepted the commit, and does not learn the outcome. */
static uint32_t substitute_cut_off(void)
{
	uint32_t substitute;

	grid_start(4, 4);
	node_remove(owner_of(0));
	pass(3 * ENV_SEC);
	coordinator = owner_of(1);
	substitute = owner_of(3);
	change_until(3, STEP(SEAL));
	held_step = 0;
	WAIT_UNTIL(part_at(substitute)->commit);
	partition(NODE(substitute), ALL);
	return substitute;
}

static void test_substitute_restarts_sealed(void **state)
{
	uint32_t substitute = substitute_cut_off();

	restart(substitute);
	pass(ENV_SEC);
	heal();
	WAIT_UNTIL(serves(substitute, 0, "k"));
	assert_int_equal(copies_of("old"), 3);
}

static void test_damaged_substitute_is_repaired(void **state)
{
	uint32_t substitute = substitute_cut_off();

	lose_in_class(substitute, 0, "k", "l");
	pass(3 * ENV_SEC);
	restart(substitute);
	heal();
	WAIT_UNTIL(serves(substitute, 0, "k"));
	assert_int_equal(copies_of("old"), 3);
}

static void test_cancelled_substitute_deletes_its_copy(void **state)
{
	struct ring *ring;

	grid_start(3, 3);
	node_remove(owner_of(0));
	ring = ring_at(owner_of(2));
	change_until(2, STEP(COPY));
	assert_int_equal(reconfigure_start(ring, 3), 0);
	pass(ENV_SEC);
	assert_int_equal(page_fill(&ring->page, ring->store, 0, bytes_str(""), bytes_str(""), true,
				   0, 0),
			 0);
	assert_int_equal(ring->page.n, 0);
	assert_intact();
}

static void test_disks_refuse_a_change(void **state)
{
	grid_start(3, 1);
	ring_disk_set(ring_at(1), &(struct ring_disk){ .stalled = true });
	assert_refused(2, RECONFIGURE_NODE_STALLED, "m1");
	ring_disk_set(ring_at(1), &(struct ring_disk){ .full = true });
	assert_refused(2, RECONFIGURE_NODE_FULL, "m1");
	for (uint32_t i = 0; i < 3; i++)
		ring_disk_set(ring_at(i),
			      &(struct ring_disk){ .capacity = (i == 2 ? 2ULL : 9ULL) << 30,
						   .used = 1 << 30 });
	assert_refused(3, RECONFIGURE_NODE_SMALL, "m2");
	ring_disk_set(ring_at(2), ring_disk(ring_at(0)));
	pass(20 * ENV_SEC);
	assert_int_equal(ring_replicas(ring_at(0)), 1);
	change_until(3, STEP(COPY));
	ring_disk_set(ring_at(owner_of(0)), &(struct ring_disk){ .stalled = true });
	pass(ENV_SEC);
	assert_int_equal(change_end(), RECONFIGURE_NODE_STALLED);
}

static void test_refused_handover_ends_the_change(void **state)
{
	grid_start(3, 1);
	drop(ALL, ALL, WIRE_RING_PULL);
	assert_int_equal(reconfigure_start(ring_at(coordinator), 2), 0);
	pass(30 * ENV_SEC);
	assert_int_equal(change_end(), RECONFIGURE_NODE_STUCK);
}

static void test_any_node_shows_and_cancels(void **state)
{
	grid_start(3, 3);
	change_until(1, STEP(COPY));
	WAIT_UNTIL(reconfigure_progress(ring_at(CLIENT))->step == STEP(COPY));
	for (uint32_t i = 0; i < 7; i++) {
		assert_int_equal(reconfigure_target(ring_at(CLIENT)), 1);
		assert_int_equal(reconfigure_start(ring_at(i % 3), 1), 0);
		pass(ENV_SEC);
	}
	drop(ALL, ALL, WIRE_RECONFIGURE_CANCEL);
	assert_int_equal(reconfigure_start(ring_at(CLIENT), 3), 0);
	pass(2 * ENV_SEC);
	assert_true(reconfigure_status(ring_at(coordinator))->running);
	heal();
	WAIT_UNTIL(!reconfigure_target(ring_at(CLIENT)));
	assert_int_equal(reconfigure_progress(ring_at(CLIENT))->obstacle, RECONFIGURE_CANCELLED);
	assert_int_equal(change_end(), RECONFIGURE_CANCELLED);
	assert_int_equal(ring_replicas(ring_at(1)), 3);
}

/* Write keys of @len bytes for a reader that acknowledges none. Return: how many fit. */
static uint32_t log_capacity(struct copy_job *job, size_t len)
{
	const struct ring_arc all = { .open = true };
	struct changelog *log = changelog_of(job->ring);
	uint8_t key[PAGE_KEY_MAX] = { PAGE_PREFIX };
	struct changelog_reader *r;
	uint32_t n;

	changelog_reset(log);
	job->page.changes = 0;
	r = changelog_request(job, &all, 0);
	changelog_cover(r, &all);
	/* One that keeps up takes the log around its end. */
	for (n = 0; n < CHANGELOG_KEY_BYTES / len + 7; n++) {
		memcpy(key + len - 2, &n, sizeof(n));
		changelog_written(log, bytes_of(key, 2 + len), 1);
		assert_int_equal(changelog_read(job, r), 0);
		assert_int_equal(job->ring->page.n, 1);
		assert_true(bytes_eq(job->ring->page.item->key, bytes_of(key + 2, len)));
		assert_ptr_equal(changelog_request(job, &all, job->page.changes), r);
	}
	for (n = 0; !log->overflowed && n <= CHANGELOG_ENTRIES; n++) {
		memcpy(key + 2, &n, sizeof(n));
		changelog_written(log, bytes_of(key, 2 + len), 1);
	}
	assert_null(changelog_request(job, &all, job->page.changes));
	return n - 1;
}

static void test_change_log_wraps_and_overflows(void **state)
{
	const struct env_peer target = { 0 };
	struct copy_job job = { .target = &target };

	start(3);
	job.ring = ring_at(0);
	assert_int_equal(log_capacity(&job, 15), CHANGELOG_ENTRIES - 1);
	assert_int_equal(log_capacity(&job, 1000), CHANGELOG_KEY_BYTES / 1000);
}

/* A grid of three replicas has only @nodes machines, and is changed to @replicas. */
static void refound_begin(uint32_t nodes, uint8_t replicas)
{
	script.g->replicas = 3;
	for (uint32_t i = 0; i < nodes; i++)
		boot(script.g, i);
	pass(5 * ENV_SEC);
	assert_false(ring_complete(ring_at(0)));
	if (nodes > 1)
		assert_int_equal(reconfigure_refound(ring_at(1), replicas), -EAGAIN);
	assert_int_equal(reconfigure_refound(ring_at(0), replicas), 0);
	/* Nothing is published before it is durable. */
	assert_int_equal(reconfigure_record(ring_at(0))->generation, 0);
}

static void refound_and_grow(uint32_t nodes, uint8_t replicas)
{
	refound_begin(nodes, replicas);
	WAIT_UNTIL(ring_complete(ring_at(0)));
	settle(script.g, nodes);
	put_settled(0, "k", "old");
	assert_int_equal(reconfigure_refound(ring_at(0), 3), -EAGAIN);
	restart(0);
	for (uint32_t i = nodes; i < 3; i++)
		boot(script.g, i);
	settle(script.g, 3);
	for (uint32_t i = 0; i < 3; i++)
		level_input_set(ring_at(i), (struct level_input){ FEATURE_LEVEL_MAX, true });
	coordinator = 0;
	change(3);
	settle(script.g, 3);
	assert_int_equal(copies_of("old"), 3);
}

static void test_founder_serves_alone(void **state)
{
	refound_and_grow(1, 1);
}

static void test_two_machines_take_one_replica(void **state)
{
	refound_and_grow(2, 1);
}

static void test_two_machines_take_two_replicas(void **state)
{
	refound_and_grow(2, 2);
}

/* A round that left out class 0 was waiting for its second check when the count became 1. */
static void test_collection_round_without_classes_ends(void **state)
{
	struct gc_round *r;

	grid_start(3, 1);
	r = &node_gc(node_at(0))->round;
	WAIT_UNTIL(!r->n);
	r->record[0] = (struct wire_dht_seen){ .key = bytes_str("gone") };
	r->n = r->end = r->checks = 1;
	r->phase = WIRE_GC_PHASE_CHECK;
	r->absent = 1;
	WAIT_UNTIL(!r->n);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_decrease_drops_a_vacant_class),
		SCENARIO(test_decrease_fills_two_vacant_classes),
		SCENARIO(test_decrease_to_two_after_a_loss),
		SCENARIO(test_substitute_class_of_two_nodes),
		SCENARIO(test_decrease_needs_a_majority),
		SCENARIO(test_removed_owner_gets_no_lease),
		SCENARIO(test_substitute_restarts_sealed),
		SCENARIO(test_damaged_substitute_is_repaired),
		SCENARIO(test_cancelled_substitute_deletes_its_copy),
		SCENARIO(test_disks_refuse_a_change),
		SCENARIO(test_refused_handover_ends_the_change),
		SCENARIO(test_any_node_shows_and_cancels),
		SCENARIO(test_change_log_wraps_and_overflows),
		SCENARIO(test_collection_round_without_classes_ends),
		SCENARIO(test_founder_serves_alone),
		SCENARIO(test_two_machines_take_one_replica),
		SCENARIO(test_two_machines_take_two_replicas),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
