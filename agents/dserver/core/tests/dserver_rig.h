/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One agent's core; the test is its kernel, its programs, and the other agents. */
#ifndef _XOS_DSERVER_RIG_H
#define _XOS_DSERVER_RIG_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/tests/timers_env.h>
#include <dserver/core/dserver.h>
#include <dserver/core/tests/members.h>
#include <common/tests/store_mem.h>

#define SENT_MAX   512
#define MESSAGE	   4096
#define START_NS   (1000 * ENV_SEC)
#define CONNS	   40
#define PORT	   80
#define FIRST_PORT 4000

struct message {
	uint32_t to;
	uint16_t type;
	size_t len;
	uint8_t data[MESSAGE];
};

/* What one test works with. */
static struct rig {
	struct timers_env time;
	struct store_mem *disk;
	void *memory;
	struct dserver *d;
	uint32_t self;
	struct message sent[SENT_MAX];
	uint32_t sent_n;
	uint32_t conns;
	uint32_t relayed;
	struct xos_id released;
	struct dserver_kept kept;
	uint32_t go_term;
	int copied;
	bool front;
	struct wire_ds_beacon beacon;
	uint32_t beacons;
	uint32_t probes;
	uint32_t steers_at_front;
	uint64_t boot;
	/* Calls of these operations, and whether the client has replied to a revived socket. */
	uint32_t restored;
	uint32_t thawed;
	uint32_t rescued;
	bool client_replied;
	uint32_t client_ahead;
	bool gated_at_dump;
	uint32_t steered_to;
	uint32_t notified;
	uint64_t probe_ns;
	/* The member whose epoch say_group() raises is alive again. */
	bool back;
	bool no_program;
	bool contact_serves;
	bool exclusive;
	/* Sockets given to the program. */
	uint32_t resumed;
	/* If not 0, in place of @boot for the contact node. */
	uint64_t contact_boot;
	/* If not 0, the grid has picked the pair. */
	uint64_t generation;
	uint32_t deadline_s;
	struct xos_id rescue_tx;
	struct {
		bool here;
		enum dserver_gate in;
	} gate[CONNS];
} rig;

/* Agents are numbered from 0, the contact node; members from 1. */
static inline struct xos_addr agent(uint32_t i)
{
	return (struct xos_addr){ .ip = { 0x20, 1, 0xd, 0xb8, [15] = (uint8_t)(i + 1) },
				  .port = 7410 };
}

static inline struct xos_addr vip(uint32_t i)
{
	return (struct xos_addr){ .ip = { 0x20, 1, 0xd, 0xb8, [7] = 1, [15] = (uint8_t)i } };
}

static inline struct dserver_conn conn(uint32_t i)
{
	struct dserver_conn c = { .vip = vip(0), .server = vip(0) };

	c.server.port = PORT;
	c.client = (struct xos_addr){ .ip = { 0x20, 2 }, .port = (uint16_t)(FIRST_PORT + i) };
	return c;
}

/* --- its world --------------------------------------------------------------------------- */

static inline int rig_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
			   struct bytes msg)
{
	struct message *m = &rig.sent[rig.sent_n++ % SENT_MAX];
	struct wire_header h;

	assert_int_equal(wire_header_decode(msg, &h), 0);
	assert_true(msg.len <= sizeof(m->data));
	m->to = to->ip[15] - 1U;
	m->type = h.type;
	m->len = msg.len;
	memcpy(m->data, msg.data, msg.len);
	return 0;
}

static inline int op_gate_set(void *ctx, const struct dserver_conn *c, enum dserver_gate in,
			      bool pass, uint32_t member)
{
	rig.gate[c->client.port - FIRST_PORT].here = true;
	rig.gate[c->client.port - FIRST_PORT].in = in;
	return 0;
}

static inline int op_gate_del(void *ctx, const struct dserver_conn *c)
{
	if (rig.gate[c->client.port - FIRST_PORT].in == DSERVER_HOLD)
		return -EBUSY;
	rig.gate[c->client.port - FIRST_PORT].here = false;
	return 0;
}

static inline int op_gates(void *ctx, dserver_gate_fn fn, void *arg)
{
	for (uint32_t i = 0; i < 2 * CONNS; i++) {
		struct dserver_conn c = conn(i % CONNS);

		if (rig.gate[i % CONNS].here)
			fn(arg, &c, rig.gate[i % CONNS].in);
	}
	return 0;
}

static inline int op_clients(void *ctx, const struct xos_addr *v, dserver_client_fn fn, void *arg)
{
	return 0;
}

static inline void op_front(void *ctx, const struct xos_addr *v, bool on)
{
	uint32_t pos = 0;
	const struct group *g;

	if (on && !rig.front) {
		while ((g = dserver_vip_next(rig.d, &pos)))
			rig.steers_at_front += g->self_contact;
	}
	rig.front = on;
}

static inline void op_probe(void *ctx, const struct xos_addr *member)
{
	rig.probes += member != NULL;
}

static inline void op_beacon(void *ctx, const struct xos_addr *v, struct bytes msg)
{
	assert_int_equal(wire_ds_beacon_decode(msg, &rig.beacon), 0);
	rig.beacons++;
}

static inline void op_locate(void *ctx, const struct xos_addr *v)
{
	rig.probes++;
}

static inline int op_conns(void *ctx, const struct xos_addr *v, dserver_conn_fn fn, void *arg)
{
	for (uint32_t i = 0; i < rig.conns; i++) {
		struct dserver_conn c = conn(i);

		fn(arg, &c, true);
	}
	return 0;
}

static inline void op_relayed(void *ctx, const struct xos_addr *v, bool close,
			      struct dserver_drain *drain)
{
	rig.relayed = close ? 0 : rig.relayed;
	drain->left += rig.relayed;
}

static inline bool op_serves(void *ctx, const struct xos_addr *server)
{
	return !rig.no_program;
}

static inline bool op_exclusive(void *ctx, const struct xos_addr *server)
{
	return rig.exclusive;
}

static inline int op_release(void *ctx, const struct xos_id *tx, const struct dserver_conn *c,
			     const struct xos_addr *peer)
{
	rig.released = *tx;
	return 0;
}

static inline int op_dump(void *ctx, const struct xos_id *tx, struct buf *out,
			  struct dserver_why *why)
{
	rig.gated_at_dump = rig.gate[0].here && rig.gate[0].in != DSERVER_LOCAL;
	return buf_append(out, "record", 6);
}

static inline void op_sock(void *ctx, const struct xos_id *tx)
{
}

static inline void op_go(void *ctx, const struct xos_id *tx, uint32_t term)
{
	rig.go_term = term;
	rig.resumed++;
}

static inline void op_group_changed(void *ctx, const struct group *g)
{
}

static inline void op_moved(void *ctx, const struct xos_id *tx, int err, const char *text)
{
}

static inline void op_copied(void *ctx, const struct dserver_conn *c, uint64_t number, int err,
			     const struct dserver_kept *kept)
{
	rig.copied = err;
	rig.kept = *kept;
}

static inline int op_client_set(void *ctx, const struct dserver_conn *c, uint32_t member)
{
	rig.steered_to = member;
	return 0;
}

static inline int op_restore(void *ctx, const struct xos_id *tx, struct bytes record,
			     struct dserver_why *why)
{
	rig.restored++;
	return 0;
}

static inline int op_park(void *ctx, const struct xos_id *tx, const struct dserver_conn *c,
			  const struct xos_addr *peer, struct bytes app)
{
	return 0;
}

static inline int op_thaw(void *ctx, const struct xos_id *tx, struct bytes record,
			  struct dserver_why *why)
{
	rig.thawed++;
	return 0;
}

static inline void op_tune(void *ctx, const struct dserver_conn *c, struct bytes record)
{
}

static inline int op_revive(void *ctx, const struct xos_id *tx, struct bytes record,
			    uint64_t age_ns, struct dserver_why *why)
{
	return 0;
}

static inline int op_where(void *ctx, const struct xos_id *tx, bool ask, struct dserver_where *out)
{
	out->answered = rig.client_replied;
	out->ahead = rig.client_ahead;
	return 0;
}

static inline int op_remake(void *ctx, const struct xos_id *tx, uint32_t missing, struct buf *out,
			    struct dserver_why *why)
{
	return op_dump(ctx, tx, out, why);
}

static inline int op_rescue(void *ctx, const struct xos_id *tx, const struct dserver_conn *c,
			    const struct xos_addr *peer, struct bytes app, uint32_t missing)
{
	rig.rescued++;
	rig.rescue_tx = *tx;
	return 0;
}

static inline void op_notify(void *ctx, const struct dserver_conn *c)
{
	rig.notified++;
}

static inline int op_close(void *ctx, const struct dserver_conn *c)
{
	rig.conns--;
	return 0;
}

static const struct dserver_ops ops = {
	.close = op_close,
	.notify = op_notify,
	.client_set = op_client_set,
	.restore = op_restore,
	.park = op_park,
	.thaw = op_thaw,
	.tune = op_tune,
	.revive = op_revive,
	.where = op_where,
	.remake = op_remake,
	.rescue = op_rescue,
	.gate_set = op_gate_set,
	.gate_del = op_gate_del,
	.gates = op_gates,
	.clients = op_clients,
	.front = op_front,
	.probe = op_probe,
	.beacon = op_beacon,
	.locate = op_locate,
	.conns = op_conns,
	.relayed = op_relayed,
	.serves = op_serves,
	.release = op_release,
	.dump = op_dump,
	.undo = op_sock,
	.go = op_go,
	.drop = op_sock,
	.group_changed = op_group_changed,
	.moved = op_moved,
	.copied = op_copied,
	.rescues = op_serves,
	.exclusive = op_exclusive,
};

static inline void pass(uint64_t ns)
{
	uint64_t end = rig.time.now + ns;

	do {
		while (store_mem_sync(rig.disk, STORE_MEM_ALL))
			;
	} while (timers_step(&rig.time.timers, &rig.time.now, end));
	rig.time.now = end;
}

/* As pass(), while a router answers: this node is not isolated. */
static inline void pass_with_router(uint64_t ns)
{
	for (uint64_t step; ns; ns -= step) {
		step = ns < DSERVER_BEAT_NS ? ns : DSERVER_BEAT_NS;
		dserver_host_answers(rig.d, NULL);
		pass(step);
	}
}

/* Time goes by and the agent does not run. */
static inline void oversleep(uint64_t ns)
{
	rig.time.now += ns;
	pass(ENV_MS);
}

/* The agent of node @self starts; it may have had a life before. */
static inline void start(uint32_t self, uint32_t vips, const struct xos_addr *standby)
{
	const struct dserver_roles roles = { 1, agent(0),
					     standby ? *standby : (struct xos_addr){} };
	struct dserver_config c = { .env = &rig.time.env,
				    .store = store_mem_store(rig.disk),
				    .ops = &ops,
				    .name = "self",
				    .self = agent(self),
				    .probe_ns = rig.probe_ns };
	struct arena arena;
	struct xos_addr v;

	store_mem_crash(rig.disk, STORE_MEM_ALL);
	free(rig.memory);
	rig.memory = calloc(1, DSERVER_ARENA_LEN);
	assert_non_null(rig.memory);
	arena_init(&arena, rig.memory, DSERVER_ARENA_LEN);
	c.arena = &arena;
	timers_init(&rig.time.timers, rig.time.heap, TIMERS_ENV_MAX);
	rig.self = self;
	rig.d = dserver_init(&c);
	for (uint32_t i = 0; i < vips; i++) {
		v = vip(i);
		assert_int_equal(dserver_roles_set(rig.d, &v, &roles), 0);
	}
	assert_int_equal(dserver_recover(rig.d), 0);
	pass(2 * ENV_MS);
}

static inline int setup(void **state)
{
	memset(&rig, 0, sizeof(rig));
	timers_env_init(&rig.time, 1, START_NS);
	rig.time.test.ops.send = rig_send;
	rig.disk = store_mem_create(NULL);
	return rig.disk ? 0 : -1;
}

static inline int teardown(void **state)
{
	free(rig.memory);
	store_mem_destroy(rig.disk);
	return 0;
}

/* --- the others -------------------------------------------------------------------------- */

static uint8_t room[4096];

#define SAY(from, name, ...)                                             \
	do {                                                             \
		struct wire_ds_##name said = { __VA_ARGS__ };            \
		struct buf b = buf_of(room, sizeof(room));               \
		struct env_peer peer = { .addr = agent(from) };          \
		assert_int_equal(wire_ds_##name##_encode(&said, &b), 0); \
		dserver_recv(rig.d, &peer, buf_bytes(&b));               \
	} while (0)

/* The latest message of a type, or NULL; @n counts them. */
static inline const struct message *latest(uint16_t type, uint32_t *n)
{
	const struct message *last = NULL;
	uint32_t count = 0;

	assert_true(rig.sent_n <= SENT_MAX);
	for (uint32_t i = 0; i < rig.sent_n; i++) {
		if (rig.sent[i].type != type)
			continue;
		last = &rig.sent[i];
		count++;
	}
	if (n)
		*n = count;
	return last;
}

#define CONN(c) .vip = (c).vip, .server = (c).server, .client = (c).client

#define LATEST(name, type, out)                                                                 \
	do {                                                                                    \
		const struct message *last = latest(type, NULL);                                \
                                                                                                \
		assert_non_null(last);                                                          \
		assert_int_equal(wire_ds_##name##_decode(bytes_of(last->data, last->len), out), \
				 0);                                                            \
	} while (0)

/* Members 1 to @n are the agents 0 to @n - 1; @dead is the number of one that was given up. */
static inline void say_group(uint64_t version, uint32_t vips, uint32_t n, uint32_t dead)
{
	struct wire_ds_member m[8];
	char name[8][16];

	assert_true(n <= 8);
	for (uint32_t i = 0; i < n; i++) {
		snprintf(name[i], sizeof(name[i]), "n%u", i);
		m[i] = (struct wire_ds_member){
			.number = i + 1,
			.name = bytes_str(i == rig.self ? "self" : name[i]),
			.addr = agent(i),
			.weight = i > 0 || rig.contact_serves,
			.state = i == rig.self && rig.conns ? WIRE_DS_MEMBER_STATE_DRAINING :
							      WIRE_DS_MEMBER_STATE_ACTIVE,
			.contact = i == 0,
			.life = i + 1 == dead && !rig.back ? WIRE_DS_MEMBER_LIFE_FAILED :
							     WIRE_DS_MEMBER_LIFE_ALIVE,
			.has_life = true,
			.epoch = i + 1 == dead,
			.has_epoch = true,
			.boot = !i && rig.contact_boot ? rig.contact_boot : rig.boot,
			.deadline_s = rig.deadline_s,
			.has_deadline_s = true,
			.has_boot = true,
		};
	}
	for (uint32_t i = 0; i < vips; i++)
		SAY(0, group, .vip = vip(i), .version = version, .next_number = n + 1,
		    .generation = rig.generation, .has_generation = true,
		    .members = { .v = m, .n = n });
}

static inline uint32_t copy_from(uint32_t from, uint32_t term, struct wire_ds_copied *answer)
{
	struct dserver_conn c = conn(0);
	const struct message *m;

	SAY(from, copy, .vip = c.vip, .server = c.server, .client = c.client, .number = 1,
	    .version = 1, .term = term, .record = bytes_str("record"), .boot = rig.boot,
	    .has_boot = true);
	m = latest(WIRE_DS_COPIED, NULL);
	assert_non_null(m);
	assert_int_equal(m->to, from);
	assert_int_equal(wire_ds_copied_decode(bytes_of(m->data, m->len), answer), 0);
	return answer->error;
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

#endif
