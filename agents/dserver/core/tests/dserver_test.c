// SPDX-License-Identifier: GPL-2.0-or-later
/* One agent's core; the test is its kernel, its programs, and the other agents. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <dserver/core/dserver.h>
#include <common/env/timers.h>
#include <common/store/store_mem.h>

#define TIMERS	   256
#define SENT_MAX   512
#define MESSAGE	   1024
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
	struct env env;
	struct timers timers;
	struct timers_entry heap[TIMERS + 1];
	uint64_t now_ns;
	uint64_t random;
	struct store_mem *disk;
	void *memory;
	struct dserver *d;
	uint32_t self;
	struct message sent[SENT_MAX];
	uint32_t sent_n;
	uint32_t conns;
	struct xos_id released;
	struct dserver_kept kept;
	int copied;
	bool front;
	uint32_t steers_at_front;
	uint64_t boot;
	struct {
		bool here;
		enum dserver_gate in;
	} gate[CONNS];
} rig;

/* Agents are numbered from 0, the contact node; members from 1. */
static struct xos_addr agent(uint32_t i)
{
	return (struct xos_addr){ .ip = { 0x20, 1, 0xd, 0xb8, [15] = (uint8_t)(i + 1) },
				  .port = 7410 };
}

static struct xos_addr vip(uint32_t i)
{
	return (struct xos_addr){ .ip = { 0x20, 1, 0xd, 0xb8, [7] = 1, [15] = (uint8_t)i } };
}

static struct dserver_conn conn(uint32_t i)
{
	struct dserver_conn c = { .vip = vip(0), .server = vip(0) };

	c.server.port = PORT;
	c.client = (struct xos_addr){ .ip = { 0x20, 2 }, .port = (uint16_t)(FIRST_PORT + i) };
	return c;
}

/* --- its world --------------------------------------------------------------------------- */

static uint64_t rig_now(struct env *env)
{
	return rig.now_ns;
}

static uint64_t rig_random(struct env *env)
{
	return rig.random += 0x9e3779b97f4a7c15ULL;
}

static void rig_timer_set(struct env *env, struct env_timer *timer, uint64_t delay_ns)
{
	timers_set(&rig.timers, timer, rig.now_ns + delay_ns);
}

static void rig_timer_cancel(struct env *env, struct env_timer *timer)
{
	timers_cancel(&rig.timers, timer);
}

static int rig_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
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

static void rig_log(struct env *env, enum env_level level, enum env_subsys subsys, const char *fmt,
		    va_list args)
{
}

static const struct env_ops env_ops = {
	.now = rig_now,
	.wall = rig_now,
	.random = rig_random,
	.timer_set = rig_timer_set,
	.timer_cancel = rig_timer_cancel,
	.send = rig_send,
	.log = rig_log,
};

static int op_gate_set(void *ctx, const struct dserver_conn *c, enum dserver_gate in, bool pass,
		       uint32_t member)
{
	rig.gate[c->client.port - FIRST_PORT].here = true;
	rig.gate[c->client.port - FIRST_PORT].in = in;
	return 0;
}

static int op_gate_del(void *ctx, const struct dserver_conn *c)
{
	if (rig.gate[c->client.port - FIRST_PORT].in == DSERVER_HOLD)
		return -EBUSY;
	rig.gate[c->client.port - FIRST_PORT].here = false;
	return 0;
}

static int op_gates(void *ctx, dserver_gate_fn fn, void *arg)
{
	for (uint32_t i = 0; i < 2 * CONNS; i++) {
		struct dserver_conn c = conn(i % CONNS);

		if (rig.gate[i % CONNS].here)
			fn(arg, &c, rig.gate[i % CONNS].in);
	}
	return 0;
}

static int op_clients(void *ctx, const struct xos_addr *v, dserver_client_fn fn, void *arg)
{
	return 0;
}

static void op_front(void *ctx, const struct xos_addr *v, bool on)
{
	uint32_t pos = 0;
	const struct group *g;

	if (on && !rig.front) {
		while ((g = dserver_vip_next(rig.d, &pos)))
			rig.steers_at_front += g->self_contact;
	}
	rig.front = on;
}

static void op_probe(void *ctx, const struct xos_addr *member)
{
}

static int op_conns(void *ctx, const struct xos_addr *v, dserver_conn_fn fn, void *arg)
{
	for (uint32_t i = 0; i < rig.conns; i++) {
		struct dserver_conn c = conn(i);

		fn(arg, &c, true);
	}
	return 0;
}

static bool op_serves(void *ctx, const struct xos_addr *server)
{
	return true;
}

static int op_release(void *ctx, const struct xos_id *tx, const struct dserver_conn *c,
		      const struct xos_addr *peer)
{
	rig.released = *tx;
	return 0;
}

static int op_dump(void *ctx, const struct xos_id *tx, struct buf *out, struct dserver_why *why)
{
	return buf_append(out, "record", 6);
}

static void op_sock(void *ctx, const struct xos_id *tx)
{
}

static void op_group_changed(void *ctx, const struct group *g)
{
}

static void op_moved(void *ctx, const struct xos_id *tx, int err, const char *text)
{
}

static void op_copied(void *ctx, const struct dserver_conn *c, uint64_t number, int err,
		      const struct dserver_kept *kept)
{
	rig.copied = err;
	rig.kept = *kept;
}

static const struct dserver_ops ops = {
	.gate_set = op_gate_set,
	.gate_del = op_gate_del,
	.gates = op_gates,
	.clients = op_clients,
	.front = op_front,
	.probe = op_probe,
	.conns = op_conns,
	.serves = op_serves,
	.release = op_release,
	.dump = op_dump,
	.undo = op_sock,
	.go = op_sock,
	.drop = op_sock,
	.group_changed = op_group_changed,
	.moved = op_moved,
	.copied = op_copied,
	.rescues = op_serves,
};

static void pass(uint64_t ns)
{
	uint64_t end = rig.now_ns + ns;
	struct env_timer *t;

	while (store_mem_sync(rig.disk, STORE_MEM_ALL))
		;
	while (timers_next(&rig.timers) <= end) {
		if (timers_next(&rig.timers) > rig.now_ns)
			rig.now_ns = timers_next(&rig.timers);
		t = timers_pop(&rig.timers, rig.now_ns);
		t->fire(t->ctx);
		while (store_mem_sync(rig.disk, STORE_MEM_ALL))
			;
	}
	rig.now_ns = end;
}

/* Time goes by and the agent does not run. */
static void oversleep(uint64_t ns)
{
	rig.now_ns += ns;
	pass(ENV_MS);
}

/* The agent of node @self starts; it may have had a life before. */
static void start(uint32_t self, uint32_t vips, const struct xos_addr *standby)
{
	struct xos_addr contact = agent(0), v;
	struct dserver_config c = { .env = &rig.env,
				    .store = store_mem_store(rig.disk),
				    .ops = &ops,
				    .name = "self",
				    .self = agent(self) };
	struct arena arena;

	store_mem_crash(rig.disk, STORE_MEM_ALL);
	free(rig.memory);
	rig.memory = calloc(1, DSERVER_ARENA_LEN);
	assert_non_null(rig.memory);
	arena_init(&arena, rig.memory, DSERVER_ARENA_LEN);
	c.arena = &arena;
	timers_init(&rig.timers, rig.heap, TIMERS);
	rig.self = self;
	rig.d = dserver_init(&c);
	for (uint32_t i = 0; i < vips; i++) {
		v = vip(i);
		assert_int_equal(dserver_vip_add(rig.d, &v, &contact, standby), 0);
	}
	assert_int_equal(dserver_recover(rig.d), 0);
	pass(2 * ENV_MS);
}

static int setup(void **state)
{
	rig = (struct rig){ .now_ns = START_NS };
	rig.env.ops = &env_ops;
	rig.disk = store_mem_create(NULL);
	return rig.disk ? 0 : -1;
}

static int teardown(void **state)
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
static const struct message *latest(uint16_t type, uint32_t *n)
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

/* Members 1 to @n are the agents 0 to @n - 1; @dead is the number of one that was given up. */
static void say_group(uint64_t version, uint32_t vips, uint32_t n, uint32_t dead)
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
			.weight = i > 0,
			.state = i == rig.self && rig.conns ? WIRE_DS_MEMBER_STATE_DRAINING :
							      WIRE_DS_MEMBER_STATE_ACTIVE,
			.contact = i == 0,
			.life = i + 1 == dead ? WIRE_DS_MEMBER_LIFE_FAILED :
						WIRE_DS_MEMBER_LIFE_ALIVE,
			.has_life = true,
			.epoch = i + 1 == dead,
			.has_epoch = true,
			.boot = rig.boot,
			.has_boot = true,
		};
	}
	for (uint32_t i = 0; i < vips; i++)
		SAY(0, group, .vip = vip(i), .version = version, .next_number = n + 1,
		    .members = { .v = m, .n = n });
}

static uint32_t copy_from(uint32_t from, uint32_t term, struct wire_ds_copied *answer)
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

/* --- copies ------------------------------------------------------------------------------ */

static void an_owner_may_have_forgotten_its_term(void **state)
{
	struct wire_ds_copied answer;

	start(1, 1, NULL);
	say_group(10, 1, 4, 0);
	assert_int_equal(copy_from(2, 3, &answer), 0);
	assert_int_equal(answer.term, 0);
	/* Its agent was restarted. */
	assert_int_equal(copy_from(2, 0, &answer), 0);
	assert_int_equal(answer.term, 3);
	/* Somebody else was taken for dead. */
	assert_int_equal(copy_from(3, 2, &answer), ESTALE);
	assert_int_equal(copy_from(3, 4, &answer), 0);
	assert_int_equal(copy_from(2, 3, &answer), ESTALE);
}

static uint32_t copies_to(uint64_t number, const struct dserver_kept *last,
			  struct wire_ds_copy *out)
{
	struct dserver_conn c = conn(0);
	const struct message *m;

	assert_int_equal(
		dserver_copy(rig.d, &c, number, bytes_str("record"), bytes_str("state"), last), 0);
	m = latest(WIRE_DS_COPY, NULL);
	assert_non_null(m);
	assert_int_equal(wire_ds_copy_decode(bytes_of(m->data, m->len), out), 0);
	return m->to;
}

static void a_new_life_goes_on_with_the_keeper(void **state)
{
	struct dserver_kept last = { .keeper = 0 };
	struct dserver_conn c = conn(0);
	struct wire_ds_copy copy;
	uint32_t keeper;

	start(1, 1, NULL);
	say_group(10, 1, 6, 0);
	keeper = copies_to(1, &last, &copy);
	rig.copied = 1;
	SAY(keeper, copied, .vip = c.vip, .server = c.server, .client = c.client, .number = 1,
	    .term = 5, .has_term = true);
	assert_int_equal(rig.copied, 0);
	assert_int_equal(rig.kept.keeper, keeper + 1);
	assert_int_equal(rig.kept.term, 5);

	for (uint32_t i = 2; i < 6; i++) {
		start(1, 1, NULL);
		last = (struct dserver_kept){ .keeper = i + 1, .term = 5 };
		assert_int_equal(copies_to(2, &last, &copy), i);
		assert_int_equal(copy.term, 5);
	}
}

static void connections_may_end_while_an_agent_is_away(void **state)
{
	struct wire_ds_copied answer;

	start(1, 1, NULL);
	rig.boot = 5;
	say_group(10, 1, 4, 0);
	assert_int_equal(copy_from(2, 0, &answer), 0);
	rig.boot = 6;
	say_group(11, 1, 4, 0);
	pass(DSERVER_LINGER_NS / 2);
	assert_int_equal(dserver_copies(rig.d), 1);
	assert_int_equal(copy_from(2, 0, &answer), 0);
	pass(2 * DSERVER_LINGER_NS);
	assert_int_equal(dserver_copies(rig.d), 1);
	rig.boot = 7;
	say_group(12, 1, 4, 0);
	pass(2 * DSERVER_LINGER_NS);
	assert_int_equal(dserver_copies(rig.d), 0);
}

static uint64_t since_of(uint32_t member, uint64_t *version)
{
	struct xos_addr v = vip(0);
	const struct group *g = dserver_group(rig.d, &v);
	const struct group_member *m = group_find_number(g, member);

	assert_non_null(m);
	*version = g->version;
	return m->since;
}

static void a_keeper_that_starts_again_has_lost_its_copies(void **state)
{
	struct group_member m = { .name = "n1", .name_len = 2, .addr = agent(1), .weight = 1 };
	struct xos_addr v = vip(0);
	uint64_t before, version, now;

	start(0, 1, NULL);
	assert_int_equal(dserver_member_set(rig.d, &v, &m, GROUP_SET_ADDR), 0);
	SAY(1, join, .vip = v, .name = bytes_str("n1"), .version = 1, .boot = 7, .has_boot = true);
	before = since_of(2, &version);
	SAY(1, join, .vip = v, .name = bytes_str("n1"), .version = 1, .boot = 7, .has_boot = true);
	assert_int_equal(since_of(2, &now), before);
	assert_int_equal(now, version);
	SAY(1, join, .vip = v, .name = bytes_str("n1"), .version = 1, .boot = 8, .has_boot = true);
	assert_true(since_of(2, &now) > version);
	/* The contact node keeps copies, too. */
	version = now;
	pass(ENV_SEC);
	start(0, 1, NULL);
	assert_true(since_of(1, &now) > version);
}

/* --- gates ------------------------------------------------------------------------------- */

static void gates_without_a_record_end(void **state)
{
	const struct dserver_kept last = { .keeper = 0 };
	struct dserver_conn c;

	for (uint32_t i = 0; i <= DSERVER_DROP; i++) {
		rig.gate[i].here = true;
		rig.gate[i].in = (enum dserver_gate)i;
	}
	start(1, 1, NULL);
	say_group(10, 1, 4, 0);
	assert_false(rig.gate[DSERVER_LOCAL].here);
	assert_false(rig.gate[DSERVER_HOLD].here);
	/* That one may have a socket here, which must stay silent until its program has closed it. */
	assert_true(rig.gate[DSERVER_DROP].here);
	for (uint32_t i = 0; i <= DSERVER_DROP; i++) {
		c = conn(i);
		assert_int_equal(dserver_copy(rig.d, &c, 1, bytes_str("record"), bytes_str("state"),
					      &last),
				 i == DSERVER_DROP ? -ESTALE : 0);
	}
	pass(2 * DSERVER_LINGER_NS);
	assert_false(rig.gate[DSERVER_DROP].here);
	/* Only a program can say what became of it. */
	assert_true(rig.gate[DSERVER_DIVERT].here);
}

/* A connection that has just left comes back, as its new machine is given up; or does not. */
static void begin_rescue_of_one_that_left(void)
{
	struct dserver_conn c = conn(0);
	struct wire_ds_copied answer;
	struct xos_id tx;

	start(1, 1, NULL);
	say_group(10, 1, 3, 0);
	assert_int_equal(dserver_move(rig.d, &c, bytes_str("n2"), &tx), 0);
	SAY(2, ready, .tx = tx);
	pass(ENV_MS);
	dserver_released(rig.d, &tx, 0, bytes_of(NULL, 0));
	SAY(2, committed, .tx = tx);
	pass(ENV_MS);
	assert_int_equal(copy_from(2, 1, &answer), 0);
	assert_int_equal(rig.gate[0].in, DSERVER_DIVERT);
	say_group(11, 1, 3, 3);
	pass(ENV_MS);
	assert_int_equal(rig.gate[0].in, DSERVER_HOLD);
}

static void a_refused_rescue_leaves_no_queue(void **state)
{
	struct dserver_conn c = conn(0);

	begin_rescue_of_one_that_left();
	SAY(0, claimed, .vip = c.vip, .server = c.server, .client = c.client, .error = ESTALE,
	    .has_error = true);
	assert_int_equal(rig.gate[0].in, DSERVER_DROP);
}

static void a_forgotten_rescue_leaves_no_queue(void **state)
{
	begin_rescue_of_one_that_left();
	start(1, 1, NULL);
	assert_int_equal(rig.gate[0].in, DSERVER_DROP);
}

/* --- moves ------------------------------------------------------------------------------- */

static void moves_that_end_early_need_no_room(void **state)
{
	uint32_t ready;

	start(1, 1, NULL);
	say_group(10, 1, 3, 0);
	for (uint32_t i = 0; i < 2 * DSERVER_STATE_MAX; i++) {
		struct dserver_conn c = conn(i);
		struct xos_id tx = { .b = { (uint8_t)(i + 1) } };

		SAY(2, prepare, .tx = tx, .vip = c.vip, .server = c.server, .client = c.client);
		pass(ENV_MS);
		latest(WIRE_DS_READY, &ready);
		assert_int_equal(ready, i + 1);
		SAY(2, aborted, .tx = tx);
	}
	assert_int_equal(dserver_stats(rig.d)->refused, 0);
}

/* All that is asked of others until nothing more happens. Return: moves to @to. */
static uint32_t answer_prepares(uint32_t *from, uint32_t to)
{
	struct wire_ds_prepare p;
	uint32_t n = 0;

	for (; *from < rig.sent_n; ++*from) {
		const struct message *m = &rig.sent[*from];

		if (m->type != WIRE_DS_PREPARE)
			continue;
		assert_int_equal(wire_ds_prepare_decode(bytes_of(m->data, m->len), &p), 0);
		n += m->to == to;
		SAY(m->to, ready, .tx = p.tx);
		pass(ENV_MS);
		assert_true(xos_id_eq(&rig.released, &p.tx));
		dserver_released(rig.d, &p.tx, 0, bytes_of(NULL, 0));
	}
	return n;
}

static void a_drain_goes_on_without_a_dead_acceptor(void **state)
{
	uint32_t from = 0;

	start(1, 1, NULL);
	rig.conns = CONNS;
	say_group(10, 1, 3, 0);
	pass(ENV_MS);
	assert_int_equal(answer_prepares(&from, 2), DSERVER_DRAIN_MAX);
	pass(3 * ENV_SEC);
	assert_int_equal(answer_prepares(&from, 2), 0);
	/* It never says what became of them; there is another one. */
	say_group(11, 1, 4, 3);
	pass(3 * ENV_SEC);
	assert_int_equal(answer_prepares(&from, 3), DSERVER_DRAIN_MAX);
}

/* --- contact nodes ----------------------------------------------------------------------- */

static void vips_of_a_pair_are_taken_over_together(void **state)
{
	struct xos_addr standby = agent(1), v = vip(1);

	start(1, 2, &standby);
	say_group(10, 2, 3, 0);
	/* It has the whole tables, so that nothing is waited for. */
	SAY(0, clients, .vip = vip(0), .first = true);
	SAY(0, clients, .vip = v, .first = true);
	pass(DSERVER_TAKEOVER_NS / 2);
	assert_false(rig.front);
	/* Of the second one was heard last. */
	SAY(0, here, .vip = v, .version = 10);
	while (!rig.front && rig.now_ns < START_NS + 60 * ENV_SEC)
		pass(ENV_MS);
	assert_int_equal(rig.steers_at_front, 2);
}

static void who_oversleeps_blames_nobody(void **state)
{
	struct xos_addr standby = agent(1);

	start(1, 1, &standby);
	say_group(10, 1, 3, 0);
	SAY(0, clients, .vip = vip(0), .first = true);
	oversleep(2 * DSERVER_TAKEOVER_NS);
	assert_false(rig.front);
	while (!rig.front && rig.now_ns < START_NS + 60 * ENV_SEC)
		pass(ENV_MS);
	assert_true(rig.front);
	/* Before it has looked at the members for the first time, and later. */
	oversleep(2 * DSERVER_FAIL_NS);
	oversleep(2 * DSERVER_FAIL_NS);
	assert_int_equal(dserver_stats(rig.d)->suspected + dserver_stats(rig.d)->failed, 0);
	pass(2 * DSERVER_FAIL_NS);
	assert_int_equal(dserver_stats(rig.d)->failed, 2);
}

static void who_takes_over_lives(void **state)
{
	struct xos_addr standby = agent(1), v = vip(0);

	start(1, 1, &standby);
	/* The former contact node had given it up. */
	say_group(10, 1, 3, 2);
	SAY(0, clients, .vip = vip(0), .first = true);
	while (!rig.front && rig.now_ns < START_NS + 60 * ENV_SEC)
		pass(ENV_MS);
	assert_true(rig.front);
	assert_int_equal(group_find_addr(dserver_group(rig.d, &v), &standby)->life,
			 WIRE_DS_MEMBER_LIFE_ALIVE);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(an_owner_may_have_forgotten_its_term),
		TEST(a_new_life_goes_on_with_the_keeper),
		TEST(connections_may_end_while_an_agent_is_away),
		TEST(a_keeper_that_starts_again_has_lost_its_copies),
		TEST(gates_without_a_record_end),
		TEST(a_refused_rescue_leaves_no_queue),
		TEST(a_forgotten_rescue_leaves_no_queue),
		TEST(moves_that_end_early_need_no_room),
		TEST(a_drain_goes_on_without_a_dead_acceptor),
		TEST(vips_of_a_pair_are_taken_over_together),
		TEST(who_oversleeps_blames_nobody),
		TEST(who_takes_over_lives),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
