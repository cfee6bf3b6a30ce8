/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Machines in virtual time. Each runs the real ring, store, hub, roster and departure of xosd, and
 * a real follower of the desired state for each other agent. This file stands in for the control
 * sockets, the files and the selection service. A query is the list of the matching machines' digits.
 */
#ifndef _XOS_MACHINE_RIG_H
#define _XOS_MACHINE_RIG_H

#include <common/tests/node_rig.h>

#include <common/env/level.h>
#include <common/wire/generated/vctl.h>
#include <grid/desired/messages.h>
#include <grid/host/host.h>
#include <grid/hub/hub.h>
#include <grid/machines/command.h>
#include <grid/machines/departure.h>
#include <grid/roster/roster.h>
#include <grid/syskeys/tests/invariants.h>
#include <overlay/ring/placement/placement.h>
#include <overlay/ring/ring_priv.h>

#define FOLLOW_NS  (300 * ENV_MS)
#define REBUILD_NS (30 * ENV_SEC)

enum { XOSD, VNODED, HANDOFFD, AGENTS };

static const char *const agent_names[AGENTS] = { "xosd", "vnoded", "handoffd" };

/* @file is its saved copy of the desired state. */
struct rig_agent {
	struct grid_host host;
	struct machine *machine;
	struct health_table health;
	struct desired *desired;
	struct desired_follower *follower;
	struct env_timer saver;
	struct buf file;
};

struct machine {
	uint32_t index;
	char name[8];
	bool installed;
	bool up;
	bool client;
	bool hosts_file;
	bool vnoded_mute;
	bool vnoded_hangs;
	struct env *env;
	struct node *node;
	struct node_config config;
	struct rig_agent agent[AGENTS];
	void *select_memory;
	struct desired_hub hub;
	struct roster *roster;
	struct departure departure;
	/* Its ranges when it crashed. */
	struct ring_hard last;
	struct cds_list_head calls;
};

/* A request on a control socket. */
struct call {
	struct cds_list_head node;
	struct machine *machine;
	struct ask *ask;
	uint16_t type;
	struct bytes request;
	struct env_timer timer;
	struct roster_walk walk;
	struct desired_job job;
	struct desired_change changes[DESIRED_CHANGES_MAX];
	char names[DESIRED_CHANGES_MAX][2][DESIRED_NAME_MAX + 1];
	uint8_t memory[];
};

static struct grid *net;
static struct machine machines[NODES_MAX];
/* A bit for each machine on the other side of a partition. */
static uint32_t cut_off;
/* A bit for each machine on which the "where" of a service is undecided. */
static uint32_t undecided;
static bool founded;

#define for_each_machine(m) for (struct machine * (m) = machines; (m) < machines + NODES_MAX; (m)++)

/* Defined by service_rig.h. */
void vnoded_respond(struct call *c);

__attribute__((format(printf, 1, 2))) static inline void trace(const char *fmt, ...)
{
	char line[MACHINE_REASONS_MAX];
	va_list args;

	va_start(args, fmt);
	vsnprintf(line, sizeof(line), fmt, args);
	va_end(args);
	if (getenv("XOS_VERBOSE"))
		print_message("%7.2f %s\n", (double)net->now_ns / ENV_SEC, line);
}

static inline uint32_t draw(uint32_t n)
{
	return (uint32_t)rng_below(&net->rng, n);
}

static inline bool reaches(uint32_t a, uint32_t b)
{
	return machines[a].up && machines[b].up && !((cut_off >> a ^ cut_off >> b) & 1);
}

static inline bool crosses_partition(const struct letter *l)
{
	return !reaches(l->from, l->to);
}

static inline void partition(uint32_t side)
{
	trace("partition %#x", side);
	cut_off = side;
	net->lost = side ? crosses_partition : NULL;
}

static inline struct xos_addr agent_addr(uint32_t machine, int agent)
{
	struct xos_addr addr = addr_of(machine);

	addr.port += agent;
	return addr;
}

static inline uint32_t index_at(const struct xos_addr *addr)
{
	return addr->ip[15] - 1U;
}

/* The newest state on a running machine. */
static inline const struct desired_state *latest(void)
{
	const struct desired_state *s = NULL;

	for_each_machine(m) {
		if (m->up && (!s || desired_current(m->hub.desired)->version > s->version))
			s = desired_current(m->hub.desired);
	}
	xassert(s);
	return s;
}

/* --- the control sockets ----------------------------------------------------------------- */

static inline void call_item(struct call *c, const struct wire_msg *type, const void *m)
{
	struct buf b = buf_of(c->ask->message, sizeof(c->ask->message));

	assert_int_equal(wire_encode(type, m, &b), 0);
	c->ask->item(c->ask->ctx, be16_load(b.data + WIRE_OFF_TYPE), buf_bytes(&b));
}

#define CALL_ITEM(c, msg, ...) call_item(c, &wire_##msg##_msg, &(struct wire_##msg){ __VA_ARGS__ })

static inline void call_free(struct call *c)
{
	env_timer_cancel(c->machine->env, &c->timer);
	roster_walk_cancel(&c->walk);
	if (c->job.done)
		desired_sync_cancel(c->machine->hub.sync, &c->job);
	cds_list_del(&c->node);
	free(c);
}

static inline void call_end(struct call *c, int err)
{
	struct ask *ask = c->ask;

	call_free(c);
	ask->done(ask->ctx, err, bytes_of(NULL, 0));
}

static inline void respond_state(struct call *c, bool whole)
{
	const struct desired *d = c->machine->hub.desired;
	const struct desired_state *s = desired_current(d);

	CALL_ITEM(c, desired_head, .origin = s->origin, .version = s->version,
		  .machine = bytes_str(c->machine->name), .fresh = desired_fresh(d),
		  .level = feature_level(c->machine->env), .has_level = true,
		  .informed = desired_sync_informed(c->machine->hub.sync));
	if (whole && s->version)
		CALL_ITEM(c, desired_part, .data = s->encoded);
	call_end(c, 0);
}

static inline void job_done(void *ctx, int err)
{
	struct call *c = ctx;

	if (err && c->job.n)
		call_end(c, err);
	else
		respond_state(c, !c->job.n);
}

static inline void submit_job(struct call *c)
{
	struct wire_desired_update m = { .seq = 0 };
	struct wire_desired_change w;
	size_t pos = 0;

	c->job = (struct desired_job){ .changes = c->changes, .done = job_done, .ctx = c };
	if (c->type == WIRE_DESIRED_UPDATE)
		assert_int_equal(wire_desired_update_decode(c->request, &m), 0);
	for (; wire_desired_change_list_next(&m.changes, &pos, &w); c->job.n++) {
		c->changes[c->job.n] = (struct desired_change){
			.kind = memcpy(c->names[c->job.n][0], w.kind.data, w.kind.len),
			.name = memcpy(c->names[c->job.n][1], w.name.data, w.name.len),
			.value = w.value,
			.remove = !w.has_value,
			.conditional = w.has_expected,
			.expected = w.expected,
		};
	}
	desired_sync_submit(c->machine->hub.sync, &c->job);
}

static inline void respond_members(struct roster_walk *walk)
{
	struct call *c = walk->ctx;
	const struct roster *r = c->machine->roster;

	for (uint32_t i = 0; i < r->n; i++) {
		const struct ring_member *m = &r->members[i]->ring;
		enum presence state = r->members[i]->state;

		if (state == PRESENCE_RETIRED)
			continue;
		CALL_ITEM(c, ctl_ring_node, .id = m->id, .addr = m->addr,
			  .machine = bytes_str(m->machine), .class = m->arc.class,
			  .level = !m->reachable + (state == PRESENCE_DOWN),
			  .joining = state == PRESENCE_JOINING,
			  .no_lease = m->reachable && !m->leased,
			  .start = ring_key_bytes(&m->arc.start), .has_start = m->arc.start.len,
			  .end = ring_key_bytes(&m->arc.end),
			  .has_end = m->reachable && !m->arc.open, .detail = m->detail,
			  .has_detail = m->detail.len);
	}
	call_end(c, r->n ? 0 : -EHOSTUNREACH);
}

/* The query of view_unretired() has the digit in the name of the machine. */
static inline bool selected(const struct machine *from, const struct machine *m, struct bytes query)
{
	const struct attr_set *set = m->up ? select_attributes(m->hub.select) : NULL;
	const char *least;
	struct attr a;

	if (!reaches(from->index, m->index))
		return false;
	if (!bytes_has_prefix(query, bytes_str("machine")))
		return !query.len || memchr(query.data, m->name[1], query.len);
	if (!strstr((const char *)query.data, m->name))
		return false;
	least = strstr((const char *)query.data, ">=");
	if (!least)
		return !attr_set_get(set, bytes_str("retired"), &a);
	return attr_set_get(set, bytes_str("drained.version"), &a) &&
	       a.num >= strtoll(least + 2, NULL, 10);
}

static inline void respond_selection(struct call *c)
{
	struct wire_ctl_shown shown[3] = { 0 };
	struct wire_desired_select q;
	char name[ATTR_NAME_MAX];
	struct attr addr;
	uint32_t skipped;

	assert_int_equal(wire_desired_select_decode(c->request, &q), 0);
	skipped = q.query.len && !bytes_has_prefix(q.query, bytes_str("machine")) ? undecided : 0;
	snprintf(name, sizeof(name), "agent.%.*s", (int)q.agent.len, q.agent.data);
	for_each_machine(m) {
		if (skipped >> m->index & 1 || !selected(c->machine, m, q.query) ||
		    !attr_set_get(select_attributes(m->hub.select), bytes_str(name), &addr))
			continue;
		shown[0].value = addr.text;
		CALL_ITEM(c, ctl_select_item, .machine = bytes_str(m->name),
			  .shown = { .v = shown, .n = 3 });
	}
	call_end(c, cut_off ? -EHOSTUNREACH : skipped ? -EDOM : 0);
}

static inline void call_run(void *ctx)
{
	struct wire_desired_follow follow;
	struct call *c = ctx;
	struct machine *m = c->machine;

	if (c->ask->agent && m->vnoded_hangs) {
		call_end(c, -ETIMEDOUT);
	} else if (c->ask->agent) {
		vnoded_respond(c);
	} else if (c->type == WIRE_DESIRED_FOLLOW) {
		assert_int_equal(wire_desired_follow_decode(c->request, &follow), 0);
		hub_follower_seen(&m->hub, &follow);
		respond_state(c, desired_current(m->hub.desired)->version > follow.version);
	} else if (c->type == WIRE_DESIRED_SELECT) {
		respond_selection(c);
	} else if (c->type == WIRE_CTL_RING_SHOW) {
		c->walk =
			(struct roster_walk){ .done = respond_members, .ctx = c, .services = true };
		if (roster_walk_start(m->roster, &c->walk))
			call_end(c, -ENOBUFS);
	} else {
		submit_job(c);
	}
}

static inline int rig_ask_begin(struct grid_host *h, struct ask *ask, struct bytes request)
{
	struct machine *m = ((struct rig_agent *)h)->machine;
	struct call *c;

	if (ask->agent && (strcmp(ask->agent, "vnoded") || m->vnoded_mute))
		return -ENOENT;
	c = calloc(1, sizeof(*c) + request.len);
	xassert(c);
	c->machine = m;
	c->ask = ask;
	c->request = bytes_of(memcpy(c->memory, request.data, request.len), request.len);
	c->type = be16_load(request.data + WIRE_OFF_TYPE);
	c->timer = (struct env_timer){ .fire = call_run, .ctx = c };
	cds_list_add(&c->node, &m->calls);
	env_timer_set(m->env, &c->timer, c->type == WIRE_DESIRED_FOLLOW ? FOLLOW_NS : ENV_MS);
	return 0;
}

static inline void rig_ask_end(struct grid_host *h, struct ask *ask)
{
	struct call *c, *next;

	cds_list_for_each_entry_safe(c, next, &((struct rig_agent *)h)->machine->calls, node) {
		if (c->ask == ask)
			call_free(c);
	}
}

/* --- the agents -------------------------------------------------------------------------- */

static inline void write_file(void *ctx)
{
	struct rig_agent *a = ctx;

	free(a->file.data);
	a->file = desired_image(a->desired);
	desired_image_saved(a->desired, NULL);
}

static inline void rig_save(struct grid_host *h)
{
	env_timer_set(h->env, &((struct rig_agent *)h)->saver, 10 * ENV_MS);
}

/* An agent of the rig starts without a level. */
static inline void rig_save_level(struct grid_host *h)
{
}

static inline struct host_status rig_status(struct grid_host *h)
{
	return (struct host_status){ .disk_free = 1 << 30, .disk_size = 1 << 30 };
}

static inline void rig_settings(struct grid_host *h, struct buf *out)
{
}

static inline void agent_boot(struct machine *m, int which)
{
	static const struct grid_host_ops ops = { .ask_begin = rig_ask_begin,
						  .ask_end = rig_ask_end,
						  .save = rig_save,
						  .save_level = rig_save_level,
						  .status = rig_status,
						  .settings = rig_settings };
	const struct xos_addr addr = agent_addr(m->index, which);
	struct rig_agent *a = &m->agent[which];

	*a = (struct rig_agent){ .host = { .ops = &ops, .env = m->env, .health = &a->health },
				 .machine = m,
				 .saver = { .fire = write_file, .ctx = a },
				 .file = a->file };
	assert_int_equal(desired_create(&a->host, buf_bytes(&a->file), &a->desired), 0);
	if (which != XOSD)
		a->follower = desired_follow(a->desired, agent_names[which], &addr);
}

static inline void publish_attributes(void *ctx)
{
	struct machine *m = ctx;

	attr_set_init(select_attributes(m->hub.select));
	hub_attributes(&m->hub, select_attributes(m->hub.select));
}

/* The copies of the system keys are not saved. */
static inline void syskey_changed(void *ctx)
{
}

static inline bool syskey_recv(void *ctx, const struct env_peer *from, const struct wire_header *h)
{
	return syskeys_recv(ctx, from, h);
}

static inline bool pick_peer(void *ctx, struct env_peer *out)
{
	return node_known_pick(ctx, out);
}

static inline void hub_boot(struct machine *m)
{
	static struct bytes keys[SYSKEYS];
	const struct syskeys_config syskeys = { .node = m->node,
						.keys = keys,
						.polled_max = SYSKEYS_POLLED_MAX,
						.changed = syskey_changed,
						.ctx = m };
	const struct env_peer self = { .id = *node_id(m->node), .addr = addr_of(m->index) };
	const struct select_config select = { .bootstrap = pick_peer, .ctx = m->node };
	struct arena arena;

	for (int i = 0; i < SYSKEYS; i++)
		keys[i] =
			bytes_of(DESIRED_KEY, DESIRED_KEY_LEN - (i == SYSKEY_DESIRED ? 0 : i + 1));
	keys[SYSKEY_OBSERVED] = bytes_of(DESIRED_OBSERVED_KEY, sizeof(DESIRED_OBSERVED_KEY) - 1);
	m->select_memory = calloc(1, select_arena_size(&select));
	arena_init(&arena, m->select_memory, select_arena_size(&select));
	m->hub = (struct desired_hub){ .desired = m->agent[XOSD].desired,
				       .syskeys = syskeys_create(&syskeys, bytes_of(NULL, 0)),
				       .select = select_init(&arena, m->env, &self, &select),
				       .attributes_changed = publish_attributes,
				       .ctx = m };
	node_frontend_set(m->node, syskey_recv, m->hub.syskeys);
	assert_int_equal(hub_open(&m->hub, m->node, m->name), 0);
	desired_sync_start(m->hub.sync);
	syskeys_start(m->hub.syskeys);
}

static inline void configure_node(struct node_config *cfg, uint32_t i)
{
	cfg->create = !founded;
	cfg->client = machines[i].client;
	cfg->ops_max = 32;
	cfg->seeds_n = 0;
	for_each_machine(m) {
		if (m->installed && m->index != i)
			cfg->seeds[cfg->seeds_n++] = addr_of(m->index);
	}
	machines[i].config = *cfg;
	founded = true;
}

static inline void save_departure(void *ctx)
{
	struct machine *m = ctx;

	m->hosts_file = m->departure.hosts;
}

static inline void agents_start(struct machine *m)
{
	struct peer *p = &net->peer[m - machines];

	m->installed = m->up = true;
	p->env.feature_level = 0;
	net->configure = configure_node;
	boot(net, m->index);
	m->env = &p->env;
	m->node = p->node;
	placement_configure(node_ring(m->node), REBUILD_NS, true);
	CDS_INIT_LIST_HEAD(&m->calls);
	for (int i = 0; i < AGENTS; i++)
		agent_boot(m, i);
	hub_boot(m);
	m->roster = roster_create(&(struct roster_config){ .host = &m->agent[XOSD].host,
							   .node = m->node,
							   .node_config = &m->config,
							   .hub = &m->hub });
	roster_start(m->roster);
	m->departure =
		(struct departure){ .hosts = m->hosts_file, .save = save_departure, .ctx = m };
	departure_start(&m->departure, m->roster);
}

/* Writes that are not durable are lost. */
static inline void agents_crash(struct machine *m)
{
	struct call *c, *next;

	cds_list_for_each_entry_safe(c, next, &m->calls, node)
		call_free(c);
	m->last = node_ring(m->node)->hard;
	departure_stop(&m->departure);
	roster_stop(m->roster);
	hub_close(&m->hub);
	syskeys_destroy(m->hub.syskeys);
	for (int i = 0; i < AGENTS; i++)
		desired_unfollow(m->agent[i].follower);
	crash(net, m->index, 0);
	roster_destroy(m->roster);
	for (int i = 0; i < AGENTS; i++)
		desired_destroy(m->agent[i].desired);
	free(m->select_memory);
	m->up = false;
}

static inline void agents_erase(struct machine *m)
{
	store_mem_destroy(net->peer[m->index].disk);
	net->peer[m->index].disk = NULL;
	for (int i = 0; i < AGENTS; i++) {
		free(m->agent[i].file.data);
		m->agent[i].file = buf_of(NULL, 0);
	}
	m->installed = m->client = m->hosts_file = m->vnoded_mute = m->vnoded_hangs = false;
}

#endif
