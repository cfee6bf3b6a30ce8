// SPDX-License-Identifier: GPL-2.0-or-later
/* A node alone: limits, refusals, what it answers by itself. Whole grids: tools/testing/sim/select. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <stdlib.h>

#include <common/tests/timers_env.h>
#include <select/routing/forward_priv.h>
#include <select/routing/select_priv.h>

struct world {
	struct timers_env env;
	struct select *s;
	struct select_op op;
	uint32_t found;
	bool done;
	bool gone;
	bool leaves;
	bool show;
	uint32_t shown_len;
	char shown[FOUND_SHOW_MAX];
	uint8_t *mem;
};

static struct world w;

static void run(uint64_t ns)
{
	timers_env_pass(&w.env, ns);
}

static bool nobody(void *ctx, struct env_peer *out)
{
	return false;
}

static void found(struct select_op *op, const struct found *f)
{
	assert_string_equal(f->name, "lonely");
	w.found++;
	w.gone |= w.leaves;
	if (w.show) {
		w.shown_len = f->extra->show_len;
		memcpy(w.shown, f->extra->show, w.shown_len);
	}
}

static void done(struct select_op *op)
{
	w.done = true;
}

static bool wanted(const struct select_op *op)
{
	return !w.gone;
}

static uint8_t saved[1024];
static size_t saved_len;
static int64_t load;

static void save(void *ctx, struct bytes claims)
{
	assert_in_range(claims.len, 0, sizeof(saved));
	memcpy(saved, claims.data, claims.len);
	saved_len = claims.len;
}

static const struct attr_set *dynamic(void *ctx)
{
	static struct attr_set set;

	attr_set_put(&set,
		     &(struct attr){ .name = bytes_str("load1"), .type = ATTR_INT, .num = load });
	return &set;
}

static int start(struct select_config cfg)
{
	struct attr cores = { .name = bytes_str("cores"), .type = ATTR_INT, .num = 8 };
	struct attr name = { .name = bytes_str("machine"),
			     .type = ATTR_STRING,
			     .text = bytes_str("lonely") };
	struct env_peer self = { .id = { { 1 } } };
	struct arena arena;
	size_t size = (select_arena_size(&cfg) + 63) & ~(size_t)63;

	memset(&w, 0, sizeof(w));
	timers_env_init(&w.env, 1, 0);
	w.mem = aligned_alloc(64, size);
	memset(w.mem, 0, size);
	arena_init(&arena, w.mem, size);
	w.s = select_init(&arena, &w.env.env, &self, &cfg);
	assert_int_equal(attr_set_put(select_attributes(w.s), &cores), 0);
	assert_int_equal(attr_set_put(select_attributes(w.s), &name), 0);
	select_run(w.s);
	w.op = (struct select_op){ .found = found, .done = done, .wanted = wanted };
	return 0;
}

static int setup(void **state)
{
	return start((struct select_config){ .bootstrap = nobody });
}

static void restart(const struct select_config *cfg)
{
	free(w.mem);
	start(*cfg);
	select_alone(w.s);
}

static int teardown(void **state)
{
	free(w.mem);
	return 0;
}

static void ask(const char *text)
{
	struct query_error err;

	w.done = false;
	w.found = 0;
	assert_int_equal(select_start(w.s, &w.op, bytes_str(text), &err), 0);
	assert_false(w.done);
	run(30 * ENV_SEC);
	assert_true(w.done);
}

static void test_alone(void **state)
{
	/* Until it has found the others, or knows that there are none, nothing is complete. */
	ask("cores >= 4");
	assert_int_equal(w.op.outcome, SELECT_PARTIAL);
	assert_int_equal(w.found, 1);
	select_alone(w.s);
	ask("cores >= 4");
	assert_int_equal(w.op.outcome, SELECT_COMPLETE);
	assert_int_equal(w.found, 1);
	/* An attribute that it lacks is no match. */
	ask("gpus >= 1");
	assert_int_equal(w.op.outcome, SELECT_COMPLETE);
	assert_int_equal(w.op.count, 0);
}

static void test_limit_and_min(void **state)
{
	select_alone(w.s);
	ask("cores >= 4 limit 1");
	assert_int_equal(w.op.outcome, SELECT_LIMIT);
	assert_int_equal(w.op.status, 0);
	ask("cores >= 4 min 2");
	assert_int_equal(w.op.status, -ENOENT);
	assert_int_equal(w.op.count, 1);
}

static void test_one_of_one(void **state)
{
	static const char *const texts[] = {
		"order by cores",
		"order by gpus desc limit 1",
		"cores >= 4 prefer gpus >= 1 limit 2",
		"spread machine max 1",
		"same cores",
	};

	select_alone(w.s);
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
		ask(texts[i]);
		assert_int_equal(w.op.outcome, SELECT_COMPLETE);
		assert_int_equal(w.found, 1);
		assert_string_equal(w.op.cursor, "");
	}
	/* Who has no value cannot be shown to lie well. */
	ask("spread rack max 1");
	assert_int_equal(w.found, 0);
	ask("same rack");
	assert_int_equal(w.found, 0);
}

static void test_count(void **state)
{
	select_alone(w.s);
	ask("count cores >= 4");
	assert_int_equal(w.found, 0);
	assert_int_equal(w.op.count, 1);
	assert_int_equal(w.op.outcome, SELECT_COMPLETE);
	ask("count cores >= 4 min 2");
	assert_int_equal(w.op.status, -ENOENT);
}

static void test_explain(void **state)
{
	static const char text[] =
		"explain cores >= 4 and gpus >= 1 and cores < 4 and machine ~ l*";
	static const char *const conditions[] = { "cores >= 4", "gpus >= 1", "cores < 4",
						  "machine ~ l*" };

	select_alone(w.s);
	ask(text);
	assert_int_equal(w.op.count, 0);
	assert_int_equal(w.op.visited, 1);
	assert_int_equal(w.op.conditions_n, 4);
	for (uint32_t i = 0; i < 4; i++) {
		const struct select_condition *c = &w.op.conditions[i];

		assert_true(bytes_eq(bytes_of(text + c->from, (size_t)(c->to - c->from)),
				     bytes_str(conditions[i])));
		assert_int_equal(c->removed, i == 1);
		assert_int_equal(c->untrue, i == 1 || i == 2);
		assert_int_equal(c->unknown, i == 1);
	}
	ask("explain machine == lonely");
	assert_int_equal(w.op.count, 1);
	assert_int_equal(w.op.conditions_n, 1);
	assert_int_equal(w.op.conditions[0].untrue, 0);
	ask("explain");
	assert_int_equal(w.op.count, 1);
	assert_int_equal(w.op.conditions_n, 0);
}

static void test_show(void **state)
{
	select_alone(w.s);
	w.show = true;
	ask("show cores, gpus, machine");
	assert_int_equal(w.op.show_n, 3);
	assert_string_equal(w.op.show[1], "gpus");
	/* Each value with a zero behind it, none for what is not there. */
	assert_int_equal(w.shown_len, 10);
	assert_memory_equal(w.shown, "8\0\0lonely", 10);
}

static void test_claim(void **state)
{
	select_alone(w.s);
	ask("limit 1 claim 70s as a");
	assert_int_equal(w.found, 1);
	assert_int_equal(w.op.outcome, SELECT_LIMIT);
	/* For others it is not there, and who only looks finds it. */
	ask("limit 1 claim 70s as b");
	assert_int_equal(w.found, 0);
	assert_int_equal(w.op.outcome, SELECT_COMPLETE);
	assert_int_equal(w.op.status, 0);
	ask("limit 1");
	assert_int_equal(w.found, 1);
	/* It is over, for the next one; who has it renews it, and keeps it when that fails. */
	ask("limit 1 claim 50s as b");
	assert_int_equal(w.found, 1);
	ask("limit 1 claim 70s as b");
	assert_int_equal(w.found, 1);
	ask("limit 2 min 2 claim 50s as b");
	assert_int_equal(w.found, 0);
	assert_int_equal(w.op.status, -ENOENT);
	ask("limit 1 claim 1s as c");
	assert_int_equal(w.found, 0);
	/* A new claim that fails keeps nothing. */
	ask("true release b");
	ask("limit 2 min 2 claim 1h as b");
	ask("limit 1 claim 1s as c");
	assert_int_equal(w.found, 1);
	/* A query that cannot reach its minimum reserves nothing. */
	assert_int_equal(select_counters(w.s)->claimed, 4);
}

static uint32_t count(const char *text)
{
	ask(text);
	return w.found;
}

static void test_claim_parts(void **state)
{
	select_alone(w.s);
	assert_int_equal(count("limit 1 claim 1h as a take cores = 5"), 1);
	assert_int_equal(count("limit 1 claim 1h as b take cores = 4"), 0);
	assert_int_equal(count("limit 1 claim 1h as b take cores = 3"), 1);
	assert_int_equal(count("limit 1 claim 1h as c take cores = 1"), 0);
	assert_int_equal(count("limit 1 claim 1h as c take gpus = 1"), 0);
	assert_int_equal(count("limit 1 claim 1h as whole"), 0);
	/* A job's own part does not count against it, and a renewal keeps the part. */
	assert_int_equal(count("limit 1 claim 1h as a take cores = 5"), 1);
	assert_int_equal(count("true renew 1h as a"), 1);
	assert_int_equal(count("limit 1 claim 1h as b take cores = 4"), 0);
	assert_int_equal(count("true renew 1h as c"), 0);
	assert_int_equal(count("true release a"), 1);
	assert_int_equal(count("true release a"), 0);
	assert_int_equal(count("limit 1 claim 1h as c take cores = 5"), 1);
}

static void test_claim_durable(void **state)
{
	const struct select_config cfg = { .bootstrap = nobody, .save = save };
	struct query_error err;

	restart(&cfg);
	assert_int_equal(select_start(w.s, &w.op, bytes_str("limit 1 claim 1h as a take cores = 6"),
				      &err),
			 0);
	run(ENV_SEC);
	/* Neither a write in progress nor a failed one grants it. */
	assert_false(w.done);
	select_claims_saved(w.s, -EIO);
	run(ENV_SEC);
	assert_false(w.done);
	select_claims_saved(w.s, 0);
	assert_true(w.done);
	assert_int_equal(w.found, 1);

	restart(&(struct select_config){ .bootstrap = nobody });
	assert_int_equal(select_claims_load(w.s, bytes_of(saved, saved_len), 3000 * ENV_SEC), 0);
	assert_int_equal(count("limit 1 claim 1s as b take cores = 3"), 0);
	assert_int_equal(count("limit 1 claim 1s as b take cores = 2"), 1);
	run(600 * ENV_SEC);
	assert_int_equal(count("limit 1 claim 1s as b"), 1);
}

static void test_where(void **state)
{
	const struct select_config cfg = { .bootstrap = nobody, .dynamic = dynamic };

	restart(&cfg);
	load = 4;
	assert_int_equal(count("load1 == 4"), 0);
	assert_int_equal(count("cores == 8 or cores == 9 where load1 / cores < 1 and cores > 1"),
			 1);
	assert_int_equal(count("cores == 9 where load1 == 4 or true"), 0);
	assert_int_equal(count("where load1 < 5 limit 1 claim 1h as a"), 1);
	/* The job's own load does not cost it the machine; a static condition still counts. */
	load = 20;
	assert_int_equal(count("where load1 < 5"), 0);
	assert_int_equal(count("where load1 < 5 limit 1 claim 1h as a"), 1);
	assert_int_equal(count("cores == 9 where load1 < 5 limit 1 claim 1h as a"), 0);
}

/* Nothing stays reserved for somebody who is not there to hear of it. */
static void test_claim_for_nobody(void **state)
{
	select_alone(w.s);
	w.gone = true;
	ask("limit 1 claim 1h as a");
	assert_true(w.op.claims);
	assert_int_equal(w.found, 0);
	w.gone = false;
	/* He leaves while he is told. */
	w.leaves = true;
	ask("limit 1 claim 1h as b");
	assert_int_equal(w.found, 1);
	w.gone = w.leaves = false;
	ask("limit 1 claim 1h as c");
	assert_int_equal(w.found, 1);
	ask("limit 1 claim 1h as d");
	assert_int_equal(w.found, 0);
	ask("limit 1");
	assert_false(w.op.claims);
}

static void test_claims_at_once(void **state)
{
	static struct select_op many[SELECT_CLAIMS_MAX + 1];
	struct query_error err;

	select_alone(w.s);
	for (int i = 0; i <= SELECT_CLAIMS_MAX; i++) {
		many[i] = w.op;
		assert_int_equal(select_start(w.s, &many[i], bytes_str("limit 1 claim 1min as x"),
					      &err),
				 i < SELECT_CLAIMS_MAX ? 0 : -ENOBUFS);
	}
	for (int i = 1; i < SELECT_CLAIMS_MAX; i++)
		select_cancel(w.s, &many[i]);
	run(30 * ENV_SEC);
	assert_int_equal(w.found, 1);
	ask("limit 1 claim 1s as y");
	assert_int_equal(w.found, 0);
}

/* A response that is kept for retransmission has all the buffers of @pool. */
static void keep_response(struct pool *pool)
{
	struct forward *f = &w.s->forward;
	struct forward_plan *plan;
	struct query_error err;
	struct visit *v;

	assert_int_equal(select_plan_new(w.s, atlas_now(&w.s->atlas), bytes_str("true"),
					 bytes_str(""), &err, &plan),
			 0);
	v = forward_start(f, plan, 0, 0, NULL, NULL);
	env_timer_cancel(f->env, &v->timer);
	v->over = true;
	for (bool fits = true; fits;) {
		struct found one = { .extra = pool == &w.s->extras ? pool_get(pool) : NULL };

		if (one.extra)
			one.extra->home = pool;
		fits = (one.extra || pool != &w.s->extras) &&
		       found_add(&v->answer.found, &w.s->pieces, &one);
	}
	assert_null(pool_get(pool));
}

static void test_own_match_frees_kept_responses(void **state)
{
	select_alone(w.s);
	keep_response(&w.s->pieces);
	assert_int_equal(count("true"), 1);
	keep_response(&w.s->extras);
	assert_int_equal(count("order by cores"), 1);
}

static void test_refusals(void **state)
{
	static struct select_op many[SELECT_QUERIES_MAX + 1];
	struct env_peer other = { .id = { { 2 } } };
	struct query_error err;

	assert_int_equal(select_start(w.s, &w.op, bytes_str("cores >="), &err), -EINVAL);
	assert_int_equal(err.column, 9);
	for (int i = 0; i <= SELECT_QUERIES_MAX; i++) {
		many[i] = w.op;
		assert_int_equal(select_start(w.s, &many[i], bytes_str("true"), &err),
				 i < SELECT_QUERIES_MAX ? 0 : -ENOBUFS);
	}
	assert_int_equal(select_counters(w.s)->refused, 1);
	for (int i = 0; i < SELECT_QUERIES_MAX; i++)
		select_cancel(w.s, &many[i]);
	select_recv(w.s, &other, bytes_str("nonsense"));
	assert_int_equal(select_counters(w.s)->malformed, 1);
	run(30 * ENV_SEC);
	assert_false(w.done);
	ask("true");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_alone),	   TEST(test_limit_and_min),
		TEST(test_one_of_one),	   TEST(test_count),
		TEST(test_explain),	   TEST(test_show),
		TEST(test_claim),	   TEST(test_claim_for_nobody),
		TEST(test_claims_at_once), TEST(test_claim_parts),
		TEST(test_claim_durable),  TEST(test_where),
		TEST(test_refusals),	   TEST(test_own_match_frees_kept_responses),
	};

	return cmocka_run_group_tests_name("select", tests, NULL, NULL);
}
