// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The life cycle of whole machines: directed scenarios, then random commands and faults.
 * XOS_SEED is the first seed, XOS_SEEDS the number of random runs; XOS_VERBOSE prints the events.
 */
#include "random_rig.h"

#define ACTIONS 40
/* Enough runs for every command to succeed, and for refusals. */
#define SEEDS	10

/* --- drains ------------------------------------------------------------------------------ */

static void test_one_of_concurrent_drains_is_admitted(void **state)
{
	struct admin *a[3];
	uint32_t done = 0;

	begin(3);
	for (uint32_t i = 0; i < 3; i++)
		a[i] = drain(i, i, 5);
	for (int i = 0; i < 30; i++, tick())
		assert_in_range(size_of(marked(DESIRED_DRAIN)), 0, 1);
	for (uint32_t i = 0; i < 3; i++)
		done |= (uint32_t)(result(a[i]) == MACHINE_DONE) << i;
	assert_int_equal(size_of(done), 1);
	assert_int_equal(marked(DESIRED_DRAIN), done);
}

static void test_drain_names_every_virtual_node(void **state)
{
	struct admin *a;

	begin(3);
	deploy(&groups[0], 0x1, false);
	deploy(&groups[1], 0x3, false);
	a = drain(2, 0, 2);
	assert_int_equal(result(a), MACHINE_REFUSED);
	assert_true(strstr(a->command.why, "v0 would") && strstr(a->command.why, "v1 would"));
	assert_int_equal(marked(DESIRED_DRAIN), 0);
}

static void test_only_unconfirmed_drain_is_withdrawn(void **state)
{
	begin(3);
	assert_int_equal(result(drain(1, 0, 0)), MACHINE_UNFINISHED);
	power_off(&machines[2]);
	assert_int_equal(result(drain(1, 0, 5)), MACHINE_REFUSED);
	assert_int_equal(marked(DESIRED_DRAIN), 0);
	power_on(&machines[2]);
	must(drain(1, 0, 60));
	power_off(&machines[2]);
	assert_int_equal(result(drain(1, 0, 5)), MACHINE_UNFINISHED);
	assert_int_equal(marked(DESIRED_DRAIN), 0x1);
}

static void test_drain_ignores_reports_on_an_earlier_drain(void **state)
{
	struct rig_agent *agent = &machines[0].agent[VNODED];
	struct admin *a;

	begin(3);
	vip_contact = 0;
	a = drain(1, 0, 7);
	pass_time(2);
	desired_unfollow(agent->follower);
	agent->follower = NULL;
	must(edit(1, (struct desired_change){ .kind = DESIRED_DRAIN, .name = "m0" }));
	vip_contact = NO_ONE;
	assert_int_equal(result(a), MACHINE_UNFINISHED);
	assert_string_equal(a->command.why, "vnoded: has not begun to drain");
}

/* --- placement --------------------------------------------------------------------------- */

static void test_group_does_not_shrink_onto_drained_machine(void **state)
{
	begin(3);
	deploy(db, 0x7, false);
	must(drain(1, 0, 30));
	must(place(1, db, 2, "01"));
	pass_time(10);
	must(unmark(1, DESIRED_DRAIN, 0));
	WITHIN(30, db->voters == 0x3);
}

static void test_drained_machine_has_time_to_reboot(void **state)
{
	begin(4);
	deploy(db, 0x7, false);
	replace_drained_after_s = 200;
	must(drain(1, 0, 30));
	power_off(&machines[0]);
	pass_time(190);
	assert_int_equal(db->voters, 0x7);
	WITHIN(90, db->voters == 0xe);
}

static void test_undecided_where_replaces_with_a_certain_match(void **state)
{
	begin(5);
	deploy(db, 0x7, false);
	undecided = 0x1a;
	must(place(0, db, 3, "01234"));
	pass_time(30);
	assert_int_equal(db->voters, 0x7);
	power_off(&machines[2]);
	WITHIN(120, db->leader != NO_ONE && strstr(db->grid[db->leader].problem, "version(NAME)"));
	undecided = 0x0a;
	WITHIN(120, db->voters == 0x13);
}

static void test_drain_sees_a_shrink_in_progress(void **state)
{
	begin(3);
	deploy(db, 0x7, false);
	db->stalled = true;
	must(place(0, db, 2, ""));
	WITHIN(30, db->change_ns);
	assert_int_equal(result(drain(0, db->leader, 5)), MACHINE_REFUSED);
	/* The change fails, and the next attempt completes it. */
	db->change_ns = 0;
	db->stalled = false;
	WITHIN(30, size_of(db->voters) == 2 && groups_settled());
}

/* Ask for a smaller group without the leader, which cannot hand over. Return: the leader. */
static uint32_t stall_hand_over(void)
{
	struct xos_addr addr;
	struct listing l;
	uint32_t leader;
	char where[3];

	begin(3);
	deploy(db, 0x7, false);
	leader = db->leader;
	addr = agent_addr(leader, VNODED);
	snprintf(where, sizeof(where), "%c%c", '0' + (leader + 1) % 3, '0' + (leader + 2) % 3);
	db->stalled = true;
	must(place(0, db, 2, where));
	for (int i = 0; i < 100; i++, tick()) {
		assert_true(
			listing_find(machines[0].agent[VNODED].desired, bytes_str(db->name), &l));
		assert_non_null(listing_member(&l, &addr));
	}
	WITHIN(90, strstr(db->grid[leader].problem, "no other has become the leader"));
	return leader;
}

static void test_leader_stays_registered_until_it_hands_over(void **state)
{
	uint32_t leader = stall_hand_over();

	db->stalled = false;
	WITHIN(90, db->voters == (0x7 & ~(1U << leader)) && groups_settled());
}

static void test_hand_over_backoff_delays_no_other_change(void **state)
{
	struct replica_grid *grid = &db->grid[stall_hand_over()];
	uint32_t hand_overs = db->hand_overs;

	WITHIN(40, db->hand_overs > hand_overs);
	for (int i = 0; i < 50; i++)
		tick();
	assert_int_equal(db->hand_overs, hand_overs + 1);
	must(place(0, db, 3, ""));
	WITHIN(10, !*grid->problem);
}

static void test_shrink_and_drain_exclude_each_other(void **state)
{
	struct rig_agent *leader;
	uint32_t other;
	char where[3];

	begin(3);
	deploy(db, 0x7, false);
	leader = &machines[db->leader].agent[VNODED];
	other = (db->leader + 1) % 3;
	snprintf(where, sizeof(where), "%c%c", '0' + db->leader, '0' + other);
	must(drain(other, other, 30));
	must(place(0, db, 2, where));
	pass_time(3);
	/* The leader learns that the first drain has ended, but not of the second. */
	db->change_ns = UINT64_MAX;
	must(unmark(0, DESIRED_DRAIN, other));
	pass_time(3);
	desired_unfollow(leader->follower);
	leader->follower = NULL;
	must(drain(other, other, 30));
	assert_true(desired_fresh(leader->desired));
	db->change_ns = 0;
	pass_time(10);
	assert_int_equal(db->voters, 0x7);
}

static bool permissions_expired(uint32_t machine)
{
	return desired_expired(machines[machine].agent[VNODED].desired);
}

/* A pair that has most replicas of the desired state can read it, and the other three cannot. */
static void test_permissions_expire_only_in_a_minority(void **state)
{
	bool expired = false, range_lost = false;

	begin(5);
	for (uint32_t first = 0; first < 5 && !(expired && range_lost); first++) {
		const uint32_t other = (first + 2) % 5;

		partition(1U << first | 1U << (first + 1) % 5);
		pass_time(25);
		assert_false(permissions_expired(first));
		pass_time(20);
		assert_int_equal(permissions_expired(first),
				 !desired_fresh(machines[first].hub.desired));
		assert_false(permissions_expired(other));
		expired |= permissions_expired(first);
		range_lost |= !desired_fresh(machines[other].hub.desired);
		partition(0);
		pass_time(20);
		assert_false(permissions_expired(first));
	}
	assert_true(expired && range_lost);
}

/* The new machine is still fetching the service's file, so the drain finds no replica there. */
static void test_replica_does_not_move_to_drained_machine(void **state)
{
	begin(3);
	deploy(db, 0x1, false);
	db->stalled = true;
	must(place(0, db, 1, "1"));
	WITHIN(30, db->change_ns);
	must(drain(0, 1, 30));
	db->stalled = false;
	pass_time(10);
	assert_int_equal(db->voters, 0x1);
	must(unmark(0, DESIRED_DRAIN, 1));
	WITHIN(30, db->voters == 0x2);
}

static void test_leader_without_xosd_removes_no_replica(void **state)
{
	struct rig_agent *leader;

	begin(3);
	deploy(db, 0x7, false);
	leader = &machines[db->leader].agent[VNODED];
	db->change_ns = UINT64_MAX;
	must(place(0, db, 1, ""));
	pass_time(3);
	desired_unfollow(leader->follower);
	leader->follower = NULL;
	must(place(0, db, 3, ""));
	pass_time(10);
	db->change_ns = 0;
	pass_time(10);
	assert_int_equal(db->voters, 0x7);
}

static void test_shortage_is_reported_until_it_ends(void **state)
{
	const char *text = machines[0].agent[VNODED].health.problems[HEALTH_vnode_placement].text;

	begin(3);
	for_each_group(g)
		deploy(g, 0x1, false);
	for_each_group(g)
		must(place(0, g, 4, ""));
	WITHIN(30, strstr(text, groups[0].name) && strstr(text, groups[1].name));
	power_on(&machines[3]);
	WITHIN(60, db->voters == 0xf && groups_settled());
}

/* The entry as release 0.3.0 writes it for "vnode place". */
static void test_place_by_previous_release_is_adopted(void **state)
{
	uint8_t memory[2 * WIRE_DEPLOY_WHERE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	struct vnode_spec spec;

	begin(3);
	deploy(db, 0x1, false);
	assert_int_equal(wire_set_encode(&wire_deploy_entry_set,
					 &(struct wire_deploy_entry){ .group = 1, .replicas = 3 },
					 &b),
			 0);
	must(edit(0, (struct desired_change){
			     .kind = VNODE_KIND, .name = db->name, .value = buf_bytes(&b) }));
	WITHIN(30, db->voters == 0x7 && groups_settled());
	must(edit(0,
		  (struct desired_change){ .kind = VNODE_KIND, .name = db->name, .remove = true }));
	assert_true(vnode_spec_find(latest(), db->name, &spec) && spec.replicas == 3);
}

static void test_removed_spec_stays_removed(void **state)
{
	struct vnode_spec spec;

	begin(3);
	deploy(db, 0x7, false);
	must(place(0, db, 0, ""));
	pass_time(5);
	assert_false(vnode_spec_find(latest(), db->name, &spec));
}

static void record_error(void *ctx, int err, struct bytes why)
{
	*(int *)ctx = err;
}

static void test_old_listing_does_not_overwrite_spec(void **state)
{
	struct rig_agent *stale = &machines[1].agent[VNODED];
	int err = 1;
	struct desired_update u = { .done = record_error, .ctx = &err };
	struct listing l;

	begin(3);
	deploy(db, 0x7, false);
	pass_time(5);
	db->change_ns = UINT64_MAX;
	assert_true(listing_find(stale->desired, bytes_str(db->name), &l));
	place(1, db, 3, "012");
	assert_int_equal(listing_update(stale->desired, &u, &l, 0), 0);
	pass_time(5);
	assert_int_equal(err, -EEXIST);
}

static void test_undeletion_loses_to_a_purge(void **state)
{
	struct rig_agent *stale = &machines[1].agent[VNODED], *other = &machines[0].agent[VNODED];
	struct listing l = { .name = "gone", .group = 77, .deleted_s = 1, .replicas = 1 };
	int err = 1;
	struct desired_update u = { .done = record_error, .ctx = &err };

	begin(3);
	assert_int_equal(listing_delete(other->desired, &u, NULL, &l), 0);
	pass_time(5);
	assert_true(listing_find_deleted(stale->desired, l.group, &l));
	desired_unfollow(stale->follower);
	stale->follower = NULL;
	assert_int_equal(listing_purge(other->desired, &u, &l), 0);
	pass_time(5);
	assert_true(!err && listing_purged(other->desired, l.group));
	l.version = 0;
	assert_int_equal(listing_deploy(stale->desired, &u, &l), 0);
	pass_time(5);
	assert_int_equal(err, -EEXIST);
}

/* Register a group with one replica on each of @first and @second. Return: the store's reply. */
static int deploy_from(struct rig_agent *creator, uint32_t first, uint32_t second)
{
	struct listing l = { .group = 1, .replicas = 2, .n = 2 };
	int err = 1;
	struct desired_update u = { .done = record_error, .ctx = &err };

	string_set(l.name, sizeof(l.name), bytes_str(db->name));
	for (uint32_t i = 0; i < l.n; i++) {
		l.members[i].addr = agent_addr(i ? second : first, VNODED);
		string_set(l.members[i].machine, sizeof(l.members[i].machine),
			   bytes_str(machines[i ? second : first].name));
	}
	assert_int_equal(listing_deploy(creator->desired, &u, &l), 0);
	pass_time(5);
	return err;
}

static void test_deployment_and_drain_exclude_each_other(void **state)
{
	struct rig_agent *creator = &machines[0].agent[VNODED];

	begin(5);
	desired_unfollow(creator->follower);
	creator->follower = NULL;
	must(drain(1, 3, 30));
	assert_false(machine_drained(desired_current(creator->desired), "m3"));
	assert_int_equal(deploy_from(creator, 2, 3), -EEXIST);
	retire(1, 4, 200);
	WITHIN(30, machine_retiring(latest(), "m4"));
	assert_int_equal(deploy_from(creator, 4, 2), -EEXIST);
	assert_null(desired_find(latest(), VNODE_KIND, db->name));
	/* The drain of another machine is no obstacle, nor are two members with one name. */
	assert_int_equal(deploy_from(creator, 2, 2), 0);
	assert_true(machine_drained(latest(), "m3"));
}

/* --- retirement -------------------------------------------------------------------------- */

static void test_all_machines_are_replaced_at_once(void **state)
{
	struct admin *a[3];

	begin(3);
	deploy(&groups[0], 0x7, false);
	deploy(&groups[1], 0x1, true);
	must(vip_set(0, 2));
	WITHIN(30, vip_settled(0x7));
	for (uint32_t i = 3; i < 6; i++)
		power_on(&machines[i]);
	WITHIN(120, ring_whole());
	for (uint32_t i = 0; i < 3; i++)
		a[i] = retire(2 * i, i, 200);
	for (uint32_t i = 0; i < 3; i++)
		must(a[i]);
	WITHIN(10, vip_settled(0x38));
	for (uint32_t i = 0; i < 3; i++)
		scrap(&machines[i]);
	must(retire(3, 0, 20));
	WITHIN(60, ring_whole() && groups_settled());
	check_all(net, 3, KEYS);
}

static bool vip_lists(uint32_t machine)
{
	const struct xos_addr addr = agent_addr(machine, HANDOFFD);
	struct vip_placement p;

	vip_placement_of(latest(), &p);
	return vip_placement_find(&p, &addr);
}

/* The last search has found it, because it was a member then. */
static void test_retiring_member_does_not_return_to_vip(void **state)
{
	uint32_t member;

	begin(4);
	must(vip_set(0, 0));
	WITHIN(30, vip_settled(0xf));
	member = (vip_contact + 1) % 4;
	retire(vip_contact, member, 200);
	WITHIN(30, !vip_lists(member));
	for (int i = 0; i < 40; i++, tick())
		assert_false(vip_lists(member));
}

static void test_undecided_where_keeps_members_of_vip(void **state)
{
	begin(4);
	must(vip_set_on(0, 0, "", "01"));
	WITHIN(30, vip_settled(0x3));
	undecided = 0x6;
	must(vip_set_on(0, 0, "", "0123"));
	WITHIN(30, vip_lists(3));
	pass_time(60);
	assert_true(vip_lists(1) && !vip_lists(2) && planner_ambiguous(planners[vip_contact].vip));
	undecided = 0;
	WITHIN(90, vip_settled(0xf) && !planner_ambiguous(planners[vip_contact].vip));
}

static void test_member_keeps_its_own_name(void **state)
{
	static uint8_t mem[WIRE_VIP_SPEC_SIZE_MAX];
	const struct xos_addr addr = agent_addr(3, HANDOFFD);
	const struct vip_spec spec = {
		.overrides_n = 1,
		.overrides = { { .name = bytes_str("web"), .addr = addr, .has_addr = true } },
	};
	struct buf b = buf_of(mem, sizeof(mem));
	struct vip_placement p;

	begin(4);
	assert_int_equal(vip_spec_encode(&spec, &b), 0);
	must(edit(0, (struct desired_change){
			     .kind = VIP_KIND, .name = VIP_NAME, .value = buf_bytes(&b) }));
	WITHIN(30, vip_settled(0xf));
	vip_placement_of(latest(), &p);
	assert_true(bytes_eq(vip_placement_find(&p, &addr)->name, bytes_str("web")));
	/* Commands for the machine still apply to it. */
	retire(0, 3, 200);
	WITHIN(30, !vip_lists(3));
}

static void test_retirement_needs_enough_machines(void **state)
{
	struct admin *a, *b;

	begin(4);
	a = retire(0, 0, 0);
	b = retire(1, 1, 0);
	assert_true((result(a) == MACHINE_REFUSED) != (result(b) == MACHINE_REFUSED));
	assert_int_equal(size_of(marked(DESIRED_RETIRE)), 1);
}

static void test_keys_move_last_and_name_is_reused(void **state)
{
	begin(4);
	vip_contact = 3;
	assert_int_equal(result(retire(0, 3, 30)), MACHINE_UNFINISHED);
	assert_false(node_has_left(machines[3].node));
	vip_contact = NO_ONE;
	power_off(&machines[3]);
	power_on(&machines[3]);
	must(retire(1, 3, 120));
	scrap(&machines[3]);
	power_on(&machines[3]);
	WITHIN(120, ring_whole() && !marked(DESIRED_RETIRE));
}

static bool loses_offers(const struct letter *l)
{
	return be16_load(l->data + WIRE_OFF_TYPE) == WIRE_RING_OFFER;
}

static void test_cancel_keeps_the_keys(void **state)
{
	struct departure *d = &machines[3].departure;

	begin(4);
	net->lost = loses_offers;
	assert_int_equal(departure_leave(d), 0);
	pass_time(2);
	assert_int_equal(departure_cancel(d), 0);
	assert_int_equal(departure_leave(d), -ECANCELED);
	assert_int_equal(result(retire(0, 3, 10)), MACHINE_UNFINISHED);
	assert_int_equal(d->cause, DEPARTURE_RETIREMENT);
	must(unmark(0, DESIRED_RETIRE, 3));
	pass_time(3);
	net->lost = NULL;
	pass_time(20);
	WITHIN(60, ring_whole());
}

static bool loses_grants(const struct letter *l)
{
	return l->from == 3 && be16_load(l->data + WIRE_OFF_TYPE) == WIRE_RING_GRANT;
}

static void test_retirement_waits_for_the_last_transfer(void **state)
{
	struct admin *a;

	begin(4);
	net->lost = loses_grants;
	a = retire(0, 3, 200);
	WITHIN(60, !ring_arc(node_ring(machines[3].node)));
	pass_time(4);
	power_off(&machines[3]);
	pass_time(3);
	assert_non_null(a->at);
	assert_non_null(strstr(a->command.why, "only 2 of 3"));
	net->lost = NULL;
	power_on(&machines[3]);
	must(a);
}

/* As if both nodes ran on m3. */
static enum machine_verdict retire_m3_with_m4(struct machine_command *c,
					      const struct machine_view *v, bool expired)
{
	((struct grid_member *)view_find(v, "m4"))->machine[1] = '3';
	return machine_retire_step(c, v, expired);
}

static void test_retirement_names_a_silent_node(void **state)
{
	struct admin *a;

	begin(5);
	power_off(&machines[4]);
	pass_time(10);
	a = command(0, retire_m3_with_m4, 3, 0);
	assert_int_equal(result(a), MACHINE_UNFINISHED);
	assert_int_equal(desired_find(latest(), DESIRED_RETIRE, "m3")->value.len,
			 2 * sizeof(struct xos_id));
}

static void test_suspect_machine_is_not_called_down(void **state)
{
	const struct grid_member members[] = { { .machine = "m1", .node.level = 1 },
					       { .machine = "m2", .node.level = 2 } };
	struct machine_view v = { .members = members, .n = 2, .replicas = 3 };
	struct machine_command c = { .why = "" };

	begin(3);
	v.state = latest();
	view_check_keys(&v, "m0", c.why);
	assert_non_null(strstr(c.why, "m1 is suspect; m2 is down"));
}

static void test_retired_node_does_not_join_again(void **state)
{
	struct machine *m = &machines[3];

	begin(4);
	must(retire(0, 3, 120));
	power_off(m);
	power_on(m);
	for (int i = 0; i < 80; i++, tick())
		assert_null(ring_arc(node_ring(m->node)));
	must(retire(0, 3, 5));
	must(unmark(3, DESIRED_RETIRE, 3));
	power_off(m);
	power_on(m);
	WITHIN(120, ring_whole());
}

static void test_stopped_vnoded_is_not_forgotten(void **state)
{
	struct machine *m = &machines[3];

	begin(4);
	/* A replica of a group that is not registered. */
	db->stored = 0x8;
	pass_time(5);
	power_off(m);
	m->vnoded_mute = true;
	power_on(m);
	pass_time(10);
	assert_int_equal(departure_leave(&m->departure), -EBUSY);
	assert_non_null(strstr(m->departure.text, "start vnoded"));
	db->stored = 0;
	m->vnoded_mute = false;
	must(retire(0, 3, 120));
	assert_false(m->hosts_file);
}

static void retirement_refused(const char *why)
{
	struct admin *a = retire(0, 2, 2);

	assert_int_equal(result(a), MACHINE_REFUSED);
	assert_non_null(strstr(a->command.why, why));
}

static void test_retirement_waits_for_a_restore(void **state)
{
	begin(4);
	must(edit(0, (struct desired_change){ .kind = BACKUP_RESTORE_KIND, .name = "m2" }));
	retirement_refused("not finished restoring");
}

static void test_retirement_needs_a_matching_machine(void **state)
{
	begin(4);
	deploy(db, 0x7, false);
	must(place(0, db, 3, "012"));
	retirement_refused("virtual node v0");
	must(place(0, db, 3, "0123"));
	must(vip_set_on(0, 1, "m2", ""));
	WITHIN(30, vip_settled(0x4));
	retirement_refused("vip " VIP_NAME);
	must(vip_set_on(0, 1, "", "2"));
	retirement_refused("vip " VIP_NAME);
	must(vip_set_on(0, 1, "m2,m3", "23"));
	must(retire(0, 2, 120));
}

static void test_client_takes_a_replica_and_is_retired(void **state)
{
	begin(4);
	deploy(db, 0xf, false);
	machines[4].client = true;
	power_on(&machines[4]);
	must(retire(0, 3, 120));
	assert_int_equal(db->voters, 0x17);
	vip_contact = 4;
	assert_int_equal(result(drain(0, 4, 20)), MACHINE_UNFINISHED);
	vip_contact = NO_ONE;
	must(drain(0, 4, 60));
	assert_int_equal(result(drain(0, 1, 5)), MACHINE_REFUSED);
	must(unmark(0, DESIRED_DRAIN, 4));
	must(place(0, db, 3, "0124"));
	vip_contact = 4;
	assert_int_equal(result(retire(0, 4, 20)), MACHINE_UNFINISHED);
	vip_contact = NO_ONE;
	must(retire(0, 4, 120));
	must(unmark(0, DESIRED_RETIRE, 4));
	must(place(0, db, 4, ""));
	WITHIN(60, db->voters == 0x17);
}

static void test_leave_and_remove_strand_no_replica(void **state)
{
	struct admin *a;

	begin(4);
	deploy(db, 0xe, false);
	assert_int_equal(departure_leave(&machines[3].departure), -EBUSY);
	power_off(&machines[3]);
	vnoded_left_running = true;
	assert_int_equal(result(command(0, remove_step, 3, 0)), MACHINE_REFUSED);
	vnoded_left_running = false;
	power_off(&machines[2]);
	power_off(&machines[1]);
	a = command(0, remove_step, 3, 0);
	must(a);
	assert_true(strstr(a->command.why, "keys have no majority") &&
		    strstr(a->command.why, "v0 has no majority"));
}

static void test_leave_notices_new_replica(void **state)
{
	struct departure *d = &machines[3].departure;
	uint64_t requested_ns;

	begin(4);
	requested_ns = roster_vnoded_requested_ns(d->roster);
	WITHIN(10, roster_vnoded_requested_ns(d->roster) != requested_ns);
	db->stored = 0x8;
	assert_int_equal(departure_leave(d), 0);
	WITHIN(20, departure_leave(d) || departure_complete(d));
	assert_int_equal(departure_leave(d), -EBUSY);
	db->stored = 0;
	WITHIN(20, !departure_leave(d) && departure_complete(d));
}

static void test_leave_waits_for_hung_vnoded(void **state)
{
	struct machine *m = &machines[3];
	struct departure *d = &m->departure;

	begin(4);
	m->vnoded_hangs = true;
	assert_int_equal(departure_leave(d), 0);
	WITHIN(20, departure_leave(d) || departure_complete(d));
	assert_int_equal(departure_leave(d), -EBUSY);
	assert_non_null(strstr(d->text, "vnoded does not respond"));
	assert_true(node_has_left(m->node));
	assert_non_null(strstr(d->text, "the keys have left"));
	/* Killing it is no report. */
	m->vnoded_mute = true;
	pass_time(5);
	assert_int_equal(departure_leave(d), -EBUSY);
	m->vnoded_mute = m->vnoded_hangs = false;
	WITHIN(20, !departure_leave(d) && departure_complete(d));
}

/* --- random commands and faults ---------------------------------------------------------- */

static void test_random_commands_and_faults(void **state)
{
	uint64_t first = option("XOS_SEED", 1), n = option("XOS_SEEDS", SEEDS);

	memset(verdicts, 0, sizeof(verdicts));
	for (uint64_t seed = first; seed < first + n; seed++) {
		print_message("seed %llu\n", (unsigned long long)seed);
		begin_seed(4 + seed % 2, seed);
		deploy(&groups[0], 0x7, false);
		deploy(&groups[1], 0xe, false);
		must(vip_set(0, 2));
		for (int i = 0; i < ACTIONS; i++)
			random_action();
		converge();
		lose_machine();
		check_all(net, one_of(running()), KEYS);
		teardown(NULL);
	}
	for (int i = 0; i < COMMANDS; i++)
		print_message("%s: %u done, %u refused, %u unfinished\n", command_names[i],
			      verdicts[i][MACHINE_DONE], verdicts[i][MACHINE_REFUSED],
			      verdicts[i][MACHINE_UNFINISHED]);
	print_message("full disks have refused %u writes\n", full_refusals);
	assert_true(n < SEEDS || all_outcomes_seen());
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(test_one_of_concurrent_drains_is_admitted, teardown),
		cmocka_unit_test_teardown(test_drain_names_every_virtual_node, teardown),
		cmocka_unit_test_teardown(test_only_unconfirmed_drain_is_withdrawn, teardown),
		cmocka_unit_test_teardown(test_drained_machine_has_time_to_reboot, teardown),
		cmocka_unit_test_teardown(test_undecided_where_replaces_with_a_certain_match,
					  teardown),
		cmocka_unit_test_teardown(test_group_does_not_shrink_onto_drained_machine,
					  teardown),
		cmocka_unit_test_teardown(test_drain_sees_a_shrink_in_progress, teardown),
		cmocka_unit_test_teardown(test_leader_stays_registered_until_it_hands_over,
					  teardown),
		cmocka_unit_test_teardown(test_hand_over_backoff_delays_no_other_change, teardown),
		cmocka_unit_test_teardown(test_shrink_and_drain_exclude_each_other, teardown),
		cmocka_unit_test_teardown(test_permissions_expire_only_in_a_minority, teardown),
		cmocka_unit_test_teardown(test_replica_does_not_move_to_drained_machine, teardown),
		cmocka_unit_test_teardown(test_deployment_and_drain_exclude_each_other, teardown),
		cmocka_unit_test_teardown(test_leader_without_xosd_removes_no_replica, teardown),
		cmocka_unit_test_teardown(test_shortage_is_reported_until_it_ends, teardown),
		cmocka_unit_test_teardown(test_place_by_previous_release_is_adopted, teardown),
		cmocka_unit_test_teardown(test_all_machines_are_replaced_at_once, teardown),
		cmocka_unit_test_teardown(test_retiring_member_does_not_return_to_vip, teardown),
		cmocka_unit_test_teardown(test_undecided_where_keeps_members_of_vip, teardown),
		cmocka_unit_test_teardown(test_member_keeps_its_own_name, teardown),
		cmocka_unit_test_teardown(test_retirement_needs_enough_machines, teardown),
		cmocka_unit_test_teardown(test_keys_move_last_and_name_is_reused, teardown),
		cmocka_unit_test_teardown(test_cancel_keeps_the_keys, teardown),
		cmocka_unit_test_teardown(test_leave_and_remove_strand_no_replica, teardown),
		cmocka_unit_test_teardown(test_leave_notices_new_replica, teardown),
		cmocka_unit_test_teardown(test_leave_waits_for_hung_vnoded, teardown),
		cmocka_unit_test_teardown(test_removed_spec_stays_removed, teardown),
		cmocka_unit_test_teardown(test_old_listing_does_not_overwrite_spec, teardown),
		cmocka_unit_test_teardown(test_undeletion_loses_to_a_purge, teardown),
		cmocka_unit_test_teardown(test_retirement_waits_for_the_last_transfer, teardown),
		cmocka_unit_test_teardown(test_retirement_names_a_silent_node, teardown),
		cmocka_unit_test_teardown(test_drain_ignores_reports_on_an_earlier_drain, teardown),
		cmocka_unit_test_teardown(test_suspect_machine_is_not_called_down, teardown),
		cmocka_unit_test_teardown(test_retired_node_does_not_join_again, teardown),
		cmocka_unit_test_teardown(test_stopped_vnoded_is_not_forgotten, teardown),
		cmocka_unit_test_teardown(test_retirement_needs_a_matching_machine, teardown),
		cmocka_unit_test_teardown(test_retirement_waits_for_a_restore, teardown),
		cmocka_unit_test_teardown(test_client_takes_a_replica_and_is_retired, teardown),
		cmocka_unit_test_teardown(test_random_commands_and_faults, teardown),
	};

	cmocka_set_test_filter(getenv("XOS_TEST"));
	return cmocka_run_group_tests(tests, NULL, NULL);
}
