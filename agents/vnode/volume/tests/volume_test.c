// SPDX-License-Identifier: GPL-2.0-or-later
/* A scenario for each rule, then random faults. XOS_SEED is the first seed, XOS_SEEDS their number. */
#include "volume_rig.h"

#define STEPS 20000

static uint64_t from_env(const char *name, uint64_t otherwise)
{
	const char *text = getenv(name);

	return text ? strtoull(text, NULL, 0) : otherwise;
}

static int setup(void **state)
{
	world_create(from_env("XOS_SEED", 1));
	return 0;
}

static int teardown(void **state)
{
	world_destroy();
	return 0;
}

/* Writes more than the log retains. */
static void fill(struct node *p, uint32_t blocks, uint32_t value)
{
	for (uint32_t i = 0; i < BLOCKS; i++)
		commit(p, i % blocks, value);
}

static void test_flush_needs_majority(void **state)
{
	struct node *p = primary();
	uint64_t term = term_of(p);

	commit(p, 0, 1);
	p->cut_off = true;
	assert_int_equal(try_write(p, term, 0, 2), 0);
	AWAIT(volume_flush(p->volume, term) != -EAGAIN);
	assert_int_equal(volume_flush(p->volume, term), -ESTALE);
	assert_int_equal(value_at(primary(), 0), 1);
	converge();
}

static void test_read_sees_own_write(void **state)
{
	struct node *p = primary();

	assert_int_equal(try_write(p, term_of(p), 3, 7), 0);
	assert_int_equal(value_at(p, 3), 7);
}

static void move_to(struct node *n)
{
	pass(100);
	assert_int_equal(order_transfer(primary()->group, n->self.addr.port), ORDER_OK);
	AWAIT(term_of(n));
}

static void test_old_device_stays_failed(void **state)
{
	struct node *p = primary();
	uint64_t term = term_of(p);

	move_to(after(p));
	move_to(p);
	assert_int_equal(try_write(p, term, 0, 1), -ESTALE);
}

static void test_successor_applies_log_first(void **state)
{
	struct node *p = primary();

	commit(p, 0, 1);
	p->cut_off = true;
	assert_int_equal(value_at(primary(), 0), 1);
}

static void test_checkpoint_waits_for_image(void **state)
{
	struct node *p = primary();

	commit(p, 0, 1);
	p->sync_stalled = true;
	volume_checkpoint(p->volume);
	pass(100);
	power_cut(p);
	converge();
}

static void test_copies_only_changes(void **state)
{
	struct node *p = primary(), *late = after(p);

	fill(p, BLOCKS, 1);
	converge();
	late->cut_off = true;
	late->stats.copied_bytes = 0;
	fill(p, 2 * PER_EXTENT, 2);
	converge();
	assert_int_equal(late->stats.copied_bytes, 2 * VOLUME_EXTENT);
}

/* Return: a replica that has received the first batch of a copy, and gets no more. */
static struct node *begin_copy(struct node *p)
{
	struct node *late = after(p);

	pass(100);
	late->cut_off = true;
	fill(p, BLOCKS, 1);
	pass(100);
	world.batches = 1;
	late->cut_off = false;
	AWAIT(!world.batches);
	return late;
}

static void test_distant_copy_is_pipelined(void **state)
{
	static struct rtt_table rtts;
	struct node *p = primary(), *late = after(p);

	rtt_table_add(&rtts, &p->self.addr, world.now_ns - 200 * ENV_MS, world.now_ns);
	order_use_rtts(late->order, &rtts);
	late->cut_off = true;
	fill(p, BLOCKS, 1);
	pass(100);
	converge();
	assert_int_equal(world.fetches, 1);
	assert_true(late->stats.copied_bytes > 2ULL * WIRE_VOL_BATCH_MAX);
}

static void test_incomplete_image_acknowledges_nothing(void **state)
{
	struct node *p = primary(), *late = begin_copy(p);

	after(late)->cut_off = true;
	assert_int_equal(try_write(p, term_of(p), 0, 2), 0);
	pass(3000);
	assert_int_equal(volume_flush(p->volume, term_of(p)), -EAGAIN);
	world.batches = UINT32_MAX;
	AWAIT(!volume_flush(p->volume, term_of(p)));
	converge();
}

static void test_write_during_copy(void **state)
{
	struct node *p = primary();

	begin_copy(p);
	commit(p, 0, 2);
	converge();
}

/* A new leader may still have the entries that the previous one had trimmed. */
static void test_old_entry_during_copy(void **state)
{
	struct node *p = primary(), *late;
	struct wire_vol_change old;
	struct order_entry e;

	late = begin_copy(p);
	old = change_of(1, 99);
	e = (struct order_entry){ .index = info_of(late).applied + 1,
				  .data = volume_encode(p->volume, &wire_vol_change_msg, &old) };
	assert_true(volume_apply(late->volume, &e));
	converge();
}

static void test_copy_converges_under_load(void **state)
{
	struct node *p = primary(), *late = begin_copy(p);

	for (uint32_t ms = 1; info_of(late).applied < BLOCKS; ms++) {
		assert_true(ms < PATIENCE_MS);
		world.batches = UINT32_MAX;
		late->sync_stalled = ms % 200 > 40;
		try_write(p, term_of(p), below(BLOCKS), ms);
		try_write(p, term_of(p), below(BLOCKS), ms);
		pass(1);
	}
	converge();
}

static void rot(struct node *n, uint32_t block)
{
	n->cache.data[(size_t)block * VOLUME_BLOCK] ^= 0x80;
	n->durable.data[(size_t)block * VOLUME_BLOCK] ^= 0x80;
}

static struct node *filled_primary(void)
{
	fill(primary(), BLOCKS, 1);
	converge();
	for_each_node(n)
		volume_checkpoint(n->volume);
	pass(200);
	return primary();
}

static void assert_read_fails(struct node *p, uint32_t block)
{
	uint32_t value;

	AWAIT(try_read(p, block, &value) != -EAGAIN);
	assert_true(try_read(p, block, &value) < 0);
}

static void test_bad_block_is_not_served(void **state)
{
	struct node *p = filled_primary(), *good = after(p);

	rot(p, 5);
	rot(after(good), 5);
	good->cut_off = true;
	assert_read_fails(p, 5);
	assert_int_equal(volume_state(p->volume)->lost_blocks, 1);
	assert_int_equal(value_at(p, 6), 1);
	good->cut_off = false;
	assert_int_equal(value_at(p, 5), 1);
	assert_int_equal(volume_state(p->volume)->lost_blocks, 0);
}

static void test_bad_sector_and_bad_record(void **state)
{
	struct node *p = filled_primary();

	p->unreadable = true;
	memset(p->cache.table + sizeof(struct extent_record), 0, sizeof(struct extent_record));
	assert_int_equal(value_at(p, 0), 1);
	assert_int_equal(value_at(p, PER_EXTENT), 1);
	assert_int_equal(p->stats.repaired_blocks, 2);
}

static void test_zeroed_record_hides_no_data(void **state)
{
	struct wire_vol_fetch m = { .group = GROUP };
	struct node *p = filled_primary();
	struct wire_vol_batch batch;

	memset(p->cache.table, 0, sizeof(struct extent_record));
	AWAIT(!volume_fetch(p->volume, &m, WIRE_VOL_BATCH_MAX, &batch));
	assert_int_equal(p->stats.repaired_blocks, PER_EXTENT);
	m.since = 1;
	memset(p->cache.table, 0, sizeof(struct extent_record));
	assert_int_equal(volume_fetch(p->volume, &m, WIRE_VOL_BATCH_MAX, &batch), -EAGAIN);
}

static void test_deleted_files_are_repaired(void **state)
{
	struct node *p = filled_primary();

	for (struct node *n = p; n != after(after(p)); n = after(n)) {
		memset(&n->cache, 0, sizeof(n->cache));
		volume_expect(n->volume, 0, sizeof(n->cache.data) - VOLUME_BLOCK);
	}
	assert_int_equal(value_at(p, BLOCKS - 1), 1);
	AWAIT(after(p)->stats.repaired_blocks == (uint64_t)BLOCKS);
	assert_memory_equal(after(p)->cache.data, after(after(p))->cache.data,
			    sizeof(p->cache.data));
}

/* The zeros of a replica that lacks the first write match a zeroed record. */
static void test_zeroed_record_admits_no_older_block(void **state)
{
	struct node *p = primary(), *late = after(p);
	struct wire_vol_block request = { .group = GROUP };
	uint32_t value;

	converge();
	late->deaf = true;
	commit(p, 0, 1);
	memset(p->cache.table, 0, sizeof(struct extent_record));
	request.since = p->volume->image.index;
	volume_recv_block(late->volume, &p->self, &request);
	assert_int_equal(try_read(p, 0, &value), -EAGAIN);
	assert_int_equal(value_at(p, 0), 1);
}

static void test_scrub_repairs_every_replica(void **state)
{
	filled_primary();
	for (uint32_t i = 0; i < BLOCKS; i++) {
		rot(&world.node[i % NODES], i);
		rot(&world.node[(i + 1) % NODES], i);
	}
	for_each_node(n)
		power_cut(n);
	pass(3000);
	converge();
}

static void test_repair_refuses_older_block(void **state)
{
	struct node *p = filled_primary(), *late = after(p);
	struct wire_vol_block request = { .group = GROUP };
	uint32_t value;

	late->deaf = true;
	commit(p, 0, 2);
	after(late)->cut_off = true;
	for (uint32_t block = 0; block < 2; block++) {
		rot(p, block);
		assert_int_equal(try_read(p, block, &value), -EAGAIN);
		request.offset = (uint64_t)block * VOLUME_BLOCK;
		request.since = p->volume->image.index;
		volume_recv_block(late->volume, &p->self, &request);
		pass(10);
		assert_int_equal(try_read(p, block, &value), block ? 0 : -EAGAIN);
	}
	converge();
}

static void test_repair_refuses_newer_block(void **state)
{
	struct node *p = filled_primary(), *late = after(p);
	uint8_t blocks[2 * VOLUME_BLOCK];

	late->cut_off = true;
	commit(p, 0, 2);
	pass(20);
	late->cut_off = false;
	rot(late, 0);
	rot(late, 1);
	assert_int_equal(extents_read(late->volume, 0, blocks, sizeof(blocks)), -EAGAIN);
	pass(3);
	assert_int_equal(late->stats.repaired_blocks, 1);
	converge();
}

static void test_lost_block_does_not_stop_copy(void **state)
{
	struct node *p = primary(), *late = begin_copy(p);

	rot(p, BLOCKS - 1);
	rot(after(late), BLOCKS - 1);
	world.batches = UINT32_MAX;
	/* The scrub of a large volume would take hours to get there. */
	AWAIT(!volume_state(late->volume)->copying);
	late->volume->scrub_ns = UINT64_MAX;
	AWAIT(volume_state(late->volume)->lost_blocks);
	commit(p, BLOCKS - 1, 2);
	converge();
	AWAIT(!volume_state(late->volume)->lost_blocks);
}

static void test_last_replica_verifies(void **state)
{
	struct wire_vol_fetch m = { .group = GROUP };
	struct node *p = filled_primary();
	struct wire_vol_batch batch;

	/* The log still has this block. */
	commit(p, 1, 2);
	p->cut_off = true;
	power_cut(p);
	pass(100);
	rot(p, 1);
	assert_int_equal(volume_fetch(p->volume, &m, WIRE_VOL_BATCH_MAX, &batch), 0);
	rot(p, 2);
	assert_int_equal(volume_fetch(p->volume, &m, WIRE_VOL_BATCH_MAX, &batch), -EIO);
	m.salvage = true;
	assert_int_equal(volume_fetch(p->volume, &m, WIRE_VOL_BATCH_MAX, &batch), 0);
	assert_true(batch.has_damaged && batch.damaged == 2ULL * VOLUME_BLOCK);
}

static void test_follower_backs_up_only_commits(void **state)
{
	struct wire_vol_fetch m = { .has_until = true, .committed = true };
	struct node *p = filled_primary(), *n = after(p);
	struct wire_vol_batch batch;

	p->deaf = true;
	assert_int_equal(try_write(p, term_of(p), 0, 2), 0);
	m.until = info_of(p).last;
	m.since = m.until - 1;
	AWAIT(info_of(n).last == m.until);
	assert_int_equal(volume_fetch(n->volume, &m, WIRE_VOL_BATCH_MAX, &batch), -EAGAIN);
	converge();
	assert_int_equal(volume_fetch(n->volume, &m, WIRE_VOL_BATCH_MAX, &batch), 0);
}

enum outcome { WAITING, PASSED, FAILED };

static void record_outcome(void *outcome, bool passed)
{
	*(enum outcome *)outcome = passed ? PASSED : FAILED;
}

static void test_late_output_needs_own_round(void **state)
{
	enum outcome first = WAITING, second = WAITING;
	struct barrier_wait a = { .done = record_outcome, .ctx = &first };
	struct barrier_wait b = { .done = record_outcome, .ctx = &second };
	struct node *p = primary();

	barrier_reset(&p->barrier, term_of(p));
	barrier_enter(&p->barrier, &a, true);
	pass(100);
	assert_int_equal(p->syncfs_calls, 1);
	assert_int_equal(first, WAITING);
	p->paused = true;
	primary();
	p->paused = false;
	barrier_enter(&p->barrier, &b, false);
	barrier_synced(&p->barrier);
	AWAIT(second != WAITING);
	assert_int_equal(first, PASSED);
	assert_int_equal(second, FAILED);
}

static void test_deposed_output_is_dropped(void **state)
{
	enum outcome outcome = WAITING;
	struct barrier_wait w = { .done = record_outcome, .ctx = &outcome };
	struct node *p = primary();

	barrier_reset(&p->barrier, term_of(p));
	move_to(after(p));
	pass(100);
	barrier_enter(&p->barrier, &w, false);
	AWAIT(outcome != WAITING);
	assert_int_equal(outcome, FAILED);
}

static void test_successor_waits_for_lease(void **state)
{
	struct node *p = primary(), *next = after(p);

	barrier_reset(&p->barrier, term_of(p));
	AWAIT(barrier_leased(&p->barrier));
	assert_int_equal(order_transfer(p->group, next->self.addr.port), ORDER_OK);
	AWAIT(info_of(next).term > term_of(p));
	p->cut_off = true;
	AWAIT(term_of(next));
	barrier_reset(&next->barrier, term_of(next));
	AWAIT(barrier_leased(&next->barrier));
	assert_false(barrier_leased(&p->barrier));
}

static void test_slow_round_gives_no_lease(void **state)
{
	struct node *p = primary();

	barrier_reset(&p->barrier, term_of(p));
	barrier_leased(&p->barrier);
	AWAIT(p->barrier.reading);
	world.now_ns += 100 * ENV_MS;
	AWAIT(!p->barrier.reading);
	assert_false(barrier_leased(&p->barrier));
}

/* From now on, supervise() checks that programs do not overlap. */
static struct node *running_primary(void)
{
	world.programs = true;
	AWAIT(runs(primary()));
	pass(200);
	return primary();
}

/* The fastest change of the leader: it hands over with its program running, and then hangs. */
static void usurp(struct node *p)
{
	assert_int_equal(order_transfer(p->group, after(p)->self.addr.port), ORDER_OK);
	AWAIT(info_of(after(p)).term > term_of(p));
	p->paused = true;
	AWAIT(runs(after(p)));
	assert_false(runs(p));
}

static void test_old_program_freezes_first(void **state)
{
	usurp(running_primary());
}

static void test_lease_survives_snapshot(void **state)
{
	struct node *p = running_primary();

	volume_checkpoint(after(p)->volume);
	pass(200);
	power_cut(after(p));
	pass(500);
	usurp(p);
}

static void test_lease_needs_commit(void **state)
{
	struct node *p = primary();

	p->cut_off = world.programs = true;
	pass(100);
	assert_false(runs(p));
}

static void test_output_leaves_at_once(void **state)
{
	struct node *p = running_primary();

	barrier_reset(&p->barrier, term_of(p));
	world.delay_ms = 60;
	for (int i = 0; i < 50; i++) {
		pass(97);
		assert_true(barrier_leased(&p->barrier));
	}
}

static void test_slow_round_renews_nothing(void **state)
{
	struct node *p = running_primary();

	AWAIT(order_round_answered(p->group, p->volume->lease.round));
	p->paused = p->cut_off = true;
	running_primary();
	p->paused = false;
	pass(1);
	assert_false(runs(p));
}

static void test_planned_move_does_not_wait(void **state)
{
	struct node *p = running_primary();

	volume_lease_release(p->volume);
	assert_int_equal(volume_lease_end(p->volume), 0);
	assert_int_equal(order_transfer(p->group, after(p)->self.addr.port), ORDER_OK);
	pass(100);
	assert_true(runs(after(p)));
}

static void changed(struct order_op *op, enum order_status status, uint64_t index,
		    struct bytes reply)
{
}

/* Make @voter the only voter, with or without a @learner. */
static void set_members(struct node *p, const struct node *voter, const struct node *learner)
{
	struct order_members want = { .n = 0 };
	struct order_op op = { .done = changed };

	for_each_node(n) {
		if (n == voter || n == learner)
			want.v[want.n++] = (struct order_member){ n->self.id, n->self.addr,
								  n->self.addr.port,
								  n == voter ? ORDER_VOTER : 0 };
	}
	assert_int_equal(order_change(p->group, &want, &op), ORDER_OK);
	order_cancel(&op);
}

static void test_single_replica_lease(void **state)
{
	struct node *p = running_primary();

	set_members(p, p, NULL);
	assert_true(volume_lease_end(p->volume) < UINT64_MAX);
	AWAIT(p->freeze_ns == UINT64_MAX);
	pass(2000);
	p->cut_off = true;
	set_members(p, p, after(p));
	assert_in_range(volume_lease_end(p->volume), world.now_ns + 1, world.now_ns + ENV_SEC);
}

static void test_removed_primary_is_not_alone(void **state)
{
	struct node *p = running_primary();

	set_members(p, after(p), NULL);
	AWAIT(order_alone(p->group) || runs(after(p)));
	assert_false(order_alone(p->group));
}

static void test_outage_restarts_nothing(void **state)
{
	struct node *p = running_primary();
	uint64_t term = term_of(p);

	for (uint32_t i = 1; i <= 10; i++) {
		world.loss_percent = 100;
		p->cut_off = true;
		assert_int_equal(try_write(p, term, 0, i), 0);
		pass(2000);
		assert_false(runs(p));
		/* The primary's links return last. */
		world.loss_percent = 0;
		pass(i * 90);
		p->cut_off = false;
		pass(1000);
		assert_true(runs(p));
		assert_int_equal(world.started, term);
		assert_int_equal(value_at(p, 0), i);
	}
}

static void test_deaf_primary_is_replaced(void **state)
{
	struct node *p = running_primary();

	p->deaf = true;
	pass(4000);
	assert_true(world.started > p->program_term);
}

/* The flushed contents, and the writes after them that the primary of @term has accepted. */
static struct {
	struct node *node;
	uint64_t term;
	uint32_t flushed[BLOCKS];
	struct {
		uint32_t block;
		uint32_t value;
	} writes[STEPS];
	uint32_t n;
} model;

/* A new primary must see the flushed writes and a prefix of the others, as after a power cut. */
static void check_successor(struct node *p)
{
	uint32_t seen[BLOCKS];

	for (uint32_t i = 0; i < BLOCKS; i++)
		assert_int_equal(try_read(p, i, &seen[i]), 0);
	for (uint32_t i = 0; memcmp(seen, model.flushed, sizeof(seen)); i++) {
		assert_true(i < model.n);
		model.flushed[model.writes[i].block] = model.writes[i].value;
	}
	model.n = 0;
	model.node = p;
	model.term = term_of(p);
}

static void use_volume(uint32_t step)
{
	uint32_t block = below(below(2) ? BLOCKS : PER_EXTENT), value = below(10) ? step : 0;
	struct node *p = find_primary();

	if (p && term_of(p) > model.term)
		check_successor(p);
	if (!model.node || model.node->paused)
		return;
	if (!volume_flush(model.node->volume, model.term)) {
		for (uint32_t i = 0; i < model.n; i++)
			model.flushed[model.writes[i].block] = model.writes[i].value;
		model.n = 0;
	}
	if (!below(6) && !try_write(model.node, model.term, block, value)) {
		model.writes[model.n].block = block;
		model.writes[model.n++].value = value;
	}
}

static void inject_fault(void)
{
	struct node *victim = &world.node[below(NODES)];
	uint32_t kind = below(24);

	victim->cut_off = kind < 3;
	victim->paused = kind == 3;
	victim->sync_stalled = kind == 4;
	victim->full = kind == 5;
	world.loss_percent = kind == 6 ? 10 : 0;
	world.delay_ms = below(5);
	victim->deaf = kind == 9;
	if (kind == 10) {
		volume_lease_release(victim->volume);
		victim->program_term = victim->freeze_ns = 0;
	}
	if (kind == 7 || kind == 10)
		order_transfer(victim->group, 0);
	for_each_node(n) {
		if (kind == 8 || (kind > 20 && n == victim))
			power_cut(n);
	}
}

static void test_random_faults(void **state)
{
	uint64_t first = from_env("XOS_SEED", 1), seeds = from_env("XOS_SEEDS", 10), copied = 0;

	for (uint64_t seed = first; seed < first + seeds; seed++) {
		print_message("# seed %llu\n", (unsigned long long)seed);
		world_destroy();
		world_create(seed);
		world.programs = true;
		memset(&model, 0, sizeof(model));
		for (uint32_t step = 1; step < STEPS; step++) {
			if (!below(300))
				inject_fault();
			for_each_node(n) {
				if (volume_state(n->volume)->copying && !below(60))
					power_cut(n);
			}
			use_volume(step);
			pass(1);
		}
		converge();
		check_successor(primary());
		for_each_node(n)
			copied += n->stats.copied_bytes;
	}
	assert_true(copied);
}

#define SCENARIO(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_flush_needs_majority),
		SCENARIO(test_read_sees_own_write),
		SCENARIO(test_old_device_stays_failed),
		SCENARIO(test_successor_applies_log_first),
		SCENARIO(test_checkpoint_waits_for_image),
		SCENARIO(test_copies_only_changes),
		SCENARIO(test_distant_copy_is_pipelined),
		SCENARIO(test_incomplete_image_acknowledges_nothing),
		SCENARIO(test_write_during_copy),
		SCENARIO(test_old_entry_during_copy),
		SCENARIO(test_copy_converges_under_load),
		SCENARIO(test_bad_block_is_not_served),
		SCENARIO(test_bad_sector_and_bad_record),
		SCENARIO(test_zeroed_record_hides_no_data),
		SCENARIO(test_deleted_files_are_repaired),
		SCENARIO(test_zeroed_record_admits_no_older_block),
		SCENARIO(test_scrub_repairs_every_replica),
		SCENARIO(test_repair_refuses_older_block),
		SCENARIO(test_repair_refuses_newer_block),
		SCENARIO(test_lost_block_does_not_stop_copy),
		SCENARIO(test_last_replica_verifies),
		SCENARIO(test_follower_backs_up_only_commits),
		SCENARIO(test_late_output_needs_own_round),
		SCENARIO(test_deposed_output_is_dropped),
		SCENARIO(test_successor_waits_for_lease),
		SCENARIO(test_slow_round_gives_no_lease),
		SCENARIO(test_old_program_freezes_first),
		SCENARIO(test_lease_survives_snapshot),
		SCENARIO(test_lease_needs_commit),
		SCENARIO(test_output_leaves_at_once),
		SCENARIO(test_slow_round_renews_nothing),
		SCENARIO(test_planned_move_does_not_wait),
		SCENARIO(test_single_replica_lease),
		SCENARIO(test_removed_primary_is_not_alone),
		SCENARIO(test_outage_restarts_nothing),
		SCENARIO(test_deaf_primary_is_replaced),
		SCENARIO(test_random_faults),
	};

	cmocka_set_message_output(CM_OUTPUT_TAP);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
