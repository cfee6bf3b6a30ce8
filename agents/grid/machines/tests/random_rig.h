/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Random commands and faults, and the checks that follow them. */
#ifndef _XOS_RANDOM_RIG_H
#define _XOS_RANDOM_RIG_H

#include "scenario_rig.h"

#include <overlay/ring/ring_priv.h>

/* The administrator scraps a machine as soon as a command allows it. */
static inline void scrap_released(void)
{
	for_each_machine(m) {
		if (has(retired, m->index) ||
		    (m->up && m->departure.cause == DEPARTURE_COMMAND &&
		     departure_complete(&m->departure) && !departure_leave(&m->departure))) {
			check_empty(m);
			scrap(m);
		}
	}
}

static inline void random_command(uint32_t at, uint32_t target)
{
	static const char *const queries[] = { "", "", "0123", "2345", "024" };

	switch (draw(12)) {
	case 0 ... 2:
		drain(at, target, draw(20));
		break;
	case 3 ... 4:
		unmark(at, DESIRED_DRAIN, one_of(marked(DESIRED_DRAIN) ?: 1));
		break;
	case 5 ... 6:
		retire(at, target, draw(60));
		break;
	case 7:
		unmark(at, DESIRED_RETIRE, target);
		break;
	case 8 ... 9:
		place(at, &groups[draw(GROUPS)], 1 + draw(5), queries[draw(5)]);
		break;
	case 10:
		vip_set(at, draw(4));
		break;
	default:
		trace("m%u: ring leave, or cancel", at);
		if (machines[at].departure.cause)
			departure_cancel(&machines[at].departure);
		else
			departure_leave(&machines[at].departure);
	}
}

static inline void clocks_set(uint64_t ahead_s)
{
	trace("all clocks are %llu s ahead", (unsigned long long)ahead_s);
	for (uint32_t i = 0; i < NODES_MAX; i++)
		net->peer[i].ahead_ns = ahead_s * ENV_SEC;
}

/* A retired node restarts as a client, which reports its clock as wrong while the grid holds its time. */
static inline bool times_are_right(void)
{
	for_each_machine(m) {
		const struct ring *ring = m->up ? node_ring(m->node) : NULL;

		if (ring && ((!ring->cfg.client && ring_time_status(ring)) ||
			     ring_time_us(ring) > (net->now_ns + ENV_SEC) / 1000))
			return false;
	}
	return true;
}

/* A brief jump of all clocks does not move the time of the grid. Some jumps last, and then do. */
static inline void clock_step(void)
{
	bool checked = !cut_off && !net->peer[0].ahead_ns && times_are_right();

	if (checked) {
		clocks_set(7200);
		pass_time(1 + draw(10));
		assert_true(times_are_right());
	}
	if (!checked || draw(4))
		clocks_set(0);
	else
		pass_time(RING_CLOCK_HOLD_US / 1000000);
}

/* The machines whose stores accept no new data of clients, and the writes that these have refused. */
static uint32_t full_disks, full_refusals;
static const struct store_ops *plain_store;

static inline int submit_unless_full(struct store *store, const struct store_op *ops, uint32_t n,
				     struct store_ticket *ticket)
{
	uint32_t i = 0;

	while (!net->peer[i].disk || store_mem_store(net->peer[i].disk) != store)
		i++;
	ticket->disk_full = ticket->grows && has(full_disks, i);
	full_refusals += ticket->disk_full;
	return ticket->disk_full ? -ENOSPC : plain_store->submit(store, ops, n, ticket);
}

static inline void disks_fill(uint32_t set)
{
	static struct store_ops limited;

	trace("full disks %#x", set);
	full_disks = set & running();
	for_each_machine(m) {
		struct store *store = m->up ? store_mem_store(net->peer[m->index].disk) : NULL;

		if (!store || store->ops == &limited)
			continue;
		plain_store = store->ops;
		limited = *plain_store;
		limited.submit = submit_unless_full;
		store->ops = &limited;
	}
}

static inline void random_action(void)
{
	uint32_t target = one_of(running()), kind = draw(12);
	uint32_t off = ((1U << NODES_MAX) - 1) & ~running();

	if (cut_off && kind < 4)
		partition(0);
	else if (kind == 0)
		partition(1U << target | 1U << draw(NODES_MAX));
	else if (kind == 4 && size_of(running()) > 3)
		power_off(&machines[target]);
	else if (kind > 8 && off)
		power_on(&machines[one_of(off)]);
	else if (kind == 5 && off)
		command(target, remove_step, one_of(off), 0);
	else if (!draw(12))
		clock_step();
	else if (!draw(12))
		disks_fill(full_disks ? 0 : draw(1U << NODES_MAX) | 1U << target);
	else
		random_command(one_of(running()), target);
	for (uint32_t ticks = draw(2) * draw(40); ticks; ticks--) {
		tick();
		scrap_released();
	}
}

/* With all faults and commands over, every machine returns to service. */
static inline void converge(void)
{
	partition(0);
	clocks_set(0);
	disks_fill(0);
	for (int i = 0; i < ADMINS; i++)
		admin_end(&admins[i]);
	for_each_machine(m) {
		if (!m->up)
			power_on(m);
	}
	pass_time(20);
	for_each_machine(m) {
		WITHIN(120,
		       result(unmark(one_of(running()), DESIRED_RETIRE, m->index)) == MACHINE_DONE);
		WITHIN(120,
		       result(unmark(one_of(running()), DESIRED_DRAIN, m->index)) == MACHINE_DONE);
	}
	pass_time(3);
	for_each_machine(m) {
		if (departure_cancel(&m->departure)) {
			power_off(m);
			power_on(m);
		}
	}
	WITHIN(300, ring_whole());
	WITHIN(300, groups_settled());
	WITHIN(300, vip_settled(running()));
}

/* A dead machine is reported everywhere until it is removed, and then everything is replaced. */
static inline void lose_machine(void)
{
	struct machine *m = &machines[draw(NODES_MAX)];

	for_each_group(g)
		must(place(0, g, 3, ""));
	WITHIN(120, groups_settled());
	replace_after_s = 3600;
	scrap(m);
	WITHIN(60, reporting(XOSD, HEALTH_node_down) == running());
	WITHIN(10, result(command(one_of(running()), remove_step, m->index, 0)) == MACHINE_DONE);
	WITHIN(200, ring_whole() && groups_settled());
}

static inline bool all_outcomes_seen(void)
{
	return verdicts[DRAIN][MACHINE_DONE] && verdicts[DRAIN][MACHINE_REFUSED] &&
	       verdicts[RETIRE][MACHINE_DONE] && verdicts[RETIRE][MACHINE_REFUSED] &&
	       verdicts[REMOVE][MACHINE_DONE];
}

#endif
