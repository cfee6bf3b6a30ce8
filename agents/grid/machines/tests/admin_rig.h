/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Administrators who run commands as xosctl does and believe their results, and the invariants. */
#ifndef _XOS_ADMIN_RIG_H
#define _XOS_ADMIN_RIG_H

#include "service_rig.h"

#define ADMINS	3
#define KEYS	40
#define TICK_NS (250 * ENV_MS)

/* One command. @at is NULL after its end; @verdict is then MACHINE_WAIT if it was interrupted. */
struct admin {
	struct machine *at;
	struct machine *target;
	machine_step_fn *step;
	struct machine_command command;
	enum machine_verdict verdict;
	uint64_t deadline_ns;
	bool waiting;
	struct ask ask;
	struct desired_update update;
	struct desired_response response;
	uint32_t n;
	struct grid_member members[4 * NODES_MAX];
};

static struct admin admins[ADMINS];
/* Machines that a command has reported as retired. */
static uint32_t retired;

enum { DRAIN, RETIRE, REMOVE, COMMANDS };

static const char *const command_names[COMMANDS] = { "drain", "retire", "remove" };
static uint32_t verdicts[COMMANDS][MACHINE_UNFINISHED + 1];
static bool vnoded_left_running;

static inline bool vnoded_runs(const struct xos_addr *addr)
{
	return vnoded_left_running;
}

static inline enum machine_verdict remove_step(struct machine_command *c,
					       const struct machine_view *v, bool expired)
{
	return machine_remove_check(v, c->machine, vnoded_runs, c->why) ? MACHINE_DONE :
									  MACHINE_REFUSED;
}

static inline int kind_of(const struct admin *a)
{
	return a->step == machine_drain_step ? DRAIN : a->step == remove_step ? REMOVE : RETIRE;
}

static inline void admin_forget(struct admin *a)
{
	while (a->n)
		free(a->members[--a->n].message);
	free(a->response.data);
	a->response = (struct desired_response){ .len = 0 };
}

static inline void admin_end(struct admin *a)
{
	if (a->at) {
		host_ask_end(&a->at->agent[XOSD].host, &a->ask);
		desired_update_cancel(&a->update);
	}
	admin_forget(a);
	a->at = NULL;
}

static inline void check_empty(const struct machine *m)
{
	for_each_group(g) {
		if (has(g->voters, m->index))
			fail_msg("%s may go, but has a replica of %s", m->name, g->name);
	}
}

/* A bit for each class of @key that it stores. A range counts until its transfer is acknowledged. */
static inline uint32_t classes_on(const struct machine *m, struct bytes key)
{
	const struct ring_hard *h = m->up ? &node_ring(m->node)->hard : &m->last;
	uint32_t classes = (uint32_t)(h->has_arc && ring_arc_has(&h->arc, key)) << h->arc.class;

	for (const struct ring_transfer *t = h->granted; t < h->granted + h->granted_n; t++)
		classes |= (uint32_t)ring_arc_has(&t->arc, key) << t->arc.class;
	return classes;
}

static inline void check_keys(uint32_t without, uint32_t replicas)
{
	char key[32];

	for (uint32_t i = 0; i < KEYS; i++) {
		uint32_t classes = 0;

		key_name(key, sizeof(key), i);
		for_each_machine(m) {
			if (m->installed && !has(without, m->index))
				classes |= classes_on(m, bytes_str(key));
		}
		if (size_of(classes) < replicas)
			fail_msg("%#x may go, but %s has only classes %#x elsewhere", without, key,
				 classes);
	}
}

static inline uint32_t confirmed_drains(void)
{
	const struct desired_state *s = latest();
	uint32_t set = 0;

	for_each_machine(m) {
		const struct desired_entry *e = desired_find(s, DESIRED_DRAIN, m->name);

		set |= (uint32_t)(e && !e->value.len) << m->index;
	}
	return set;
}

static inline void admin_conclude(struct admin *a, enum machine_verdict verdict)
{
	bool retire = kind_of(a) == RETIRE;
	const struct desired_entry *mark =
		desired_find(latest(), retire ? DESIRED_RETIRE : DESIRED_DRAIN, a->target->name);

	if (verdict == MACHINE_DONE && kind_of(a) == REMOVE &&
	    roster_remove(a->at->roster, a->target->name))
		verdict = MACHINE_REFUSED;
	a->verdict = verdict;
	a->waiting = verdict == MACHINE_WAIT;
	if (a->waiting)
		return;
	trace("%s %s: verdict %d: %s", command_names[kind_of(a)], a->target->name, verdict,
	      a->command.why);
	verdicts[kind_of(a)][verdict]++;
	if (verdict == MACHINE_DONE && kind_of(a) == DRAIN)
		check_keys(confirmed_drains(), 2);
	if (verdict == MACHINE_REFUSED && mark && mark->version <= a->command.version)
		fail_msg("a refused command is in force on %s", a->target->name);
	if (verdict == MACHINE_DONE && retire && a->target->up &&
	    retirement_names(mark, node_id(a->target->node))) {
		xassert(a->target->index < NODES_MAX);
		check_empty(a->target);
		check_keys(1U << a->target->index, 3);
		assert_int_not_equal(vip_contact, a->target->index);
		retired |= 1U << a->target->index;
	}
	admin_end(a);
}

static inline void admin_stored(void *ctx, int err, struct bytes why)
{
	struct admin *a = ctx;

	if (!a->step || (err && err != -EEXIST && err != -ECANCELED)) {
		a->verdict = err ? MACHINE_WAIT : MACHINE_DONE;
		admin_end(a);
	} else {
		admin_conclude(a, err ? MACHINE_WAIT :
					machine_command_stored(&a->command, a->update.version));
	}
}

static inline void admin_write(struct admin *a, const struct desired_change *changes, uint32_t n)
{
	a->update.done = admin_stored;
	a->update.ctx = a;
	assert_int_equal(desired_update(a->at->hub.desired, &a->update, changes, n), 0);
}

static inline void admin_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct admin *a = ctx;
	struct grid_member *m = &a->members[a->n];

	if (type != WIRE_CTL_RING_NODE) {
		assert_int_equal(desired_response_add(&a->response, type, msg), 0);
		return;
	}
	m->message = malloc(msg.len);
	xassert(m->message && a->n < 4 * NODES_MAX);
	a->n++;
	memcpy(m->message, msg.data, msg.len);
	assert_int_equal(wire_ctl_ring_node_decode(bytes_of(m->message, msg.len), &m->node), 0);
	string_set(m->machine, sizeof(m->machine), m->node.machine);
	m->has_detail = m->node.has_detail &&
			!wire_set_decode(&wire_roster_detail_set, m->node.detail, &m->detail);
}

static inline void admin_ask(struct admin *a, uint16_t type,
			     void (*done)(void *ctx, int err, struct bytes why))
{
	uint8_t request[WIRE_HEADER_LEN] = { 0 };

	be16_store(request + WIRE_OFF_TYPE, type);
	a->ask.item = admin_item;
	a->ask.done = done;
	a->ask.ctx = a;
	host_ask_begin(&a->at->agent[XOSD].host, &a->ask, bytes_of(request, sizeof(request)));
}

static const struct machine *deciding;

static inline uint32_t admin_select(const char *agent, struct bytes query,
				    const struct machine_match **out)
{
	static struct machine_match found[NODES_MAX];
	int which = strcmp(agent, "vnoded") ? HANDOFFD : VNODED;
	uint32_t n = 0;

	for_each_machine(m) {
		if (!selected(deciding, m, query))
			continue;
		found[n] = (struct machine_match){ .id = *node_id(m->node) };
		if (hub_follower_level(&m->hub, agent) && !m->hub.leaving)
			found[n].agent = agent_addr(m->index, which);
		memcpy(found[n++].machine, m->name, sizeof(m->name));
	}
	*out = found;
	return n;
}

static inline void admin_decide(void *ctx, int err, struct bytes why)
{
	struct admin *a = ctx;
	struct machine_view v = { .members = a->members, .n = a->n, .replicas = 3 };
	enum machine_verdict verdict;
	struct desired_state *state;

	if (err || desired_state_decode(bytes_of(a->response.data, a->response.len), &state)) {
		admin_end(a);
		return;
	}
	v.state = state;
	v.select = admin_select;
	deciding = a->at;
	verdict = a->step(&a->command, &v, net->now_ns >= a->deadline_ns);
	if (verdict == MACHINE_WRITE)
		admin_write(a, a->command.changes, a->command.n);
	else
		admin_conclude(a, verdict);
	admin_forget(a);
	free(state);
}

static inline void admin_has_state(void *ctx, int err, struct bytes why)
{
	admin_ask(ctx, WIRE_CTL_RING_SHOW, admin_decide);
}

/* If all are busy, one is interrupted. */
static inline struct admin *admin_at(uint32_t at)
{
	struct admin *a = &admins[draw(ADMINS)];

	for (int i = 0; i < ADMINS; i++)
		a = admins[i].at ? a : &admins[i];
	admin_end(a);
	memset(a, 0, sizeof(*a));
	a->at = &machines[at];
	return a;
}

static inline struct admin *command(uint32_t at, machine_step_fn *fn, uint32_t target,
				    uint32_t wait_s)
{
	struct admin *a = admin_at(at);

	a->step = fn;
	a->target = &machines[target];
	a->command.machine = a->target->name;
	a->deadline_ns = net->now_ns + wait_s * ENV_SEC;
	a->waiting = true;
	trace("m%u: %s m%u", at, command_names[kind_of(a)], target);
	return a;
}

static inline struct admin *edit(uint32_t at, struct desired_change change)
{
	struct admin *a = admin_at(at);

	trace("m%u: %s %s %s", at, change.remove ? "remove" : "set", change.kind, change.name);
	change.conditional = false;
	admin_write(a, &change, 1);
	return a;
}

static inline struct admin *unmark(uint32_t at, const char *kind, uint32_t target)
{
	return edit(at, (struct desired_change){
				.kind = kind, .name = machines[target].name, .remove = true });
}

static inline struct admin *place(uint32_t at, const struct raft_model *g, uint32_t replicas,
				  const char *where)
{
	struct vnode_spec spec = { .replicas = replicas };
	uint8_t memory[VNODE_SPEC_SIZE_MAX];

	trace("%s: %u replicas on '%s'", g->name, replicas, where);
	string_set(spec.where, sizeof(spec.where), bytes_str(where));
	return edit(at, vnode_spec_change(latest(), g->name, &spec, memory));
}

static inline struct admin *vip_set_on(uint32_t at, uint32_t members, const char *names,
				       const char *query)
{
	const struct vip_spec spec = { .members = members,
				       .machines = bytes_str(names),
				       .query = bytes_str(query),
				       .ports_n = 1,
				       .ports[0].port = 80 };
	static uint8_t memory[WIRE_VIP_SPEC_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));

	assert_int_equal(vip_spec_encode(&spec, &b), 0);
	return edit(at, (struct desired_change){
				.kind = VIP_KIND, .name = VIP_NAME, .value = buf_bytes(&b) });
}

#define vip_set(at, members) vip_set_on(at, members, "", "")

/* --- machines ---------------------------------------------------------------------------- */

static inline void power_on(struct machine *m)
{
	trace("%s %s", m->name, m->installed ? "starts" : "is installed");
	agents_start(m);
	services_start(m);
}

static inline void power_off(struct machine *m)
{
	if (!m->up)
		return;
	trace("%s crashes", m->name);
	for (int i = 0; i < ADMINS; i++) {
		if (admins[i].at == m)
			admin_end(&admins[i]);
	}
	services_stop(m);
	agents_crash(m);
}

static inline void scrap(struct machine *m)
{
	power_off(m);
	trace("%s is scrapped", m->name);
	agents_erase(m);
	retired &= ~(1U << m->index);
	for_each_group(g)
		g->stored &= ~(1U << m->index);
}

/* Whatever is reported as safe to stop can stop, all at once. */
static inline void check_invariants(void)
{
	uint32_t stoppable = confirmed_drains();

	for_each_group(g) {
		if (g->voters && !is_majority(g->stored, g->voters))
			fail_msg("%s has lost its majority for good", g->name);
		if (g->voters && !is_majority(~stoppable, g->voters))
			fail_msg("%s (%#x) needs a drained machine (%#x)", g->name, g->voters,
				 stoppable);
	}
}

static inline void tick(void)
{
	run(net, TICK_NS);
	services_tick();
	check_invariants();
	for (struct admin *a = admins; a < admins + ADMINS; a++) {
		if (a->at && a->waiting)
			admin_ask(a, WIRE_DESIRED_READ, admin_has_state);
		a->waiting = false;
	}
}

static inline void pass_time(uint32_t seconds)
{
	for (uint64_t end = net->now_ns + seconds * ENV_SEC; net->now_ns < end;)
		tick();
}

#define WITHIN(seconds, condition)                                                      \
	for (uint64_t end_ = net->now_ns + ENV_SEC * (seconds); !(condition); tick()) { \
		if (net->now_ns > end_)                                                 \
			fail_msg("not within %d s: %s", seconds, #condition);           \
	}

static inline enum machine_verdict result(struct admin *a)
{
	WITHIN(600, !a->at);
	return a->verdict;
}

#endif
