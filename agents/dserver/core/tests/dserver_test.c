// SPDX-License-Identifier: GPL-2.0-or-later
/* One agent's core; the test is its kernel, its programs, and the other agents. */
#include "dserver_rig.h"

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
	dserver_released(rig.d, &tx, 0, bytes_of(NULL, 0), 0);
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
		dserver_released(rig.d, &p.tx, 0, bytes_of(NULL, 0), 0);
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

/* Moves compete for the machine, so a drain that is too wide may let all of them time out. */
static void a_drain_narrows_after_timeouts(void **state)
{
	struct wire_ds_prepare p;
	uint32_t from, before, begun;
	const struct message *m;

	start(1, 1, NULL);
	rig.conns = CONNS;
	say_group(10, 1, 3, 0);
	pass(DSERVER_PREPARE_NS + ENV_MS);
	pass(DSERVER_RETRY_NS);
	m = latest(WIRE_DS_PREPARE, &before);
	assert_int_equal(before, DSERVER_DRAIN_MAX + 1);

	/* Each success widens it again. */
	assert_int_equal(wire_ds_prepare_decode(bytes_of(m->data, m->len), &p), 0);
	from = (uint32_t)(m - rig.sent);
	assert_int_equal(answer_prepares(&from, 2), 1);
	SAY(2, committed, .tx = p.tx);
	pass(ENV_MS);
	latest(WIRE_DS_PREPARE, &begun);
	assert_int_equal(begun - before, 2);
}

/* Closing takes a whole round, which would be eight times as long. */
static void a_drain_is_wide_after_its_deadline(void **state)
{
	struct xos_addr v = vip(0), self = agent(1);
	uint32_t begun;

	start(1, 1, NULL);
	rig.conns = CONNS;
	say_group(10, 1, 3, 0);
	((struct group_member *)group_find_addr(dserver_group(rig.d, &v), &self))->deadline_s = 1;
	pass(DSERVER_PREPARE_NS + ENV_MS);
	pass(DSERVER_RETRY_NS);
	latest(WIRE_DS_PREPARE, &begun);
	assert_int_equal(begun, 2 * DSERVER_DRAIN_MAX);
}

/* --- contact nodes ----------------------------------------------------------------------- */

static void who_oversleeps_blames_nobody(void **state)
{
	struct xos_addr standby = agent(1);

	start(1, 1, &standby);
	say_group(10, 1, 3, 0);
	SAY(0, clients, .vip = vip(0), .first = true);
	oversleep(2 * DSERVER_TAKEOVER_NS);
	assert_false(rig.front);
	while (!rig.front && rig.time.now < START_NS + 60 * ENV_SEC)
		pass_with_router(ENV_MS);
	assert_true(rig.front);
	/* Before it has looked at the members for the first time, and later. */
	oversleep(2 * DSERVER_FAIL_NS);
	oversleep(2 * DSERVER_FAIL_NS);
	assert_int_equal(dserver_stats(rig.d)->suspected + dserver_stats(rig.d)->failed, 0);
	pass_with_router(2 * DSERVER_FAIL_NS);
	assert_int_equal(dserver_stats(rig.d)->failed, 2);
}

static void who_takes_over_lives(void **state)
{
	struct xos_addr standby = agent(1), v = vip(0);

	start(1, 1, &standby);
	/* The former contact node had given it up. */
	say_group(10, 1, 3, 2);
	SAY(0, clients, .vip = vip(0), .first = true);
	while (!rig.front && rig.time.now < START_NS + 60 * ENV_SEC)
		pass_with_router(ENV_MS);
	assert_true(rig.front);
	assert_int_equal(group_find_addr(dserver_group(rig.d, &v), &standby)->life,
			 WIRE_DS_MEMBER_LIFE_ALIVE);
}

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
		TEST(a_drain_narrows_after_timeouts),
		TEST(a_drain_is_wide_after_its_deadline),
		TEST(who_oversleeps_blames_nobody),
		TEST(who_takes_over_lives),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
