// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests whose best scheduler is known, and profiles that no service would write. */
#include <vnode/container/advise.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include <common/base/rng.h>

#define MS	 1000000
#define REQUESTS 96

static struct profile profile;
static struct advice advice[VSCHED_COUNT];
static void *memory;

static int setup(void **state)
{
	memset(&profile, 0, sizeof(profile));
	memory = aligned_alloc(16, advise_size());
	assert_non_null(memory);
	return 0;
}

static int teardown(void **state)
{
	free(memory);
	return 0;
}

static struct profile_thread *thread(uint64_t name, uint64_t request)
{
	struct profile_thread *t = &profile.thread[profile.written++];

	t->turn = 2;
	t->name = name;
	t->request = request;
	return t;
}

static struct profile_step *step(struct profile_thread *t, enum vop op, uint32_t compute_ns)
{
	struct profile_step *s = &t->step[t->steps++];

	s->op = (uint8_t)op;
	s->compute_ns = compute_ns;
	return s;
}

static void lock(struct profile_thread *t, uint64_t mutex, uint32_t before_ns, uint32_t inside_ns)
{
	step(t, VOP_LOCK, before_ns)->object = mutex;
	step(t, VOP_UNLOCK, inside_ns)->object = mutex;
}

static void judge(void)
{
	assert_int_equal(advise(&profile, 2, memory, advice), REQUESTS);
	for (int i = 0; i < VSCHED_COUNT; i++)
		print_message("%s %s %llu\n", vsched_name((enum vsched_kind)i),
			      advice[i].able ? "able" : "not able",
			      (unsigned long long)advice[i].rate);
}

/* Is it about so many a second? */
static bool about(enum vsched_kind kind, uint64_t rate)
{
	return advice[kind].able && advice[kind].rate * 100 > rate * 85 &&
	       advice[kind].rate * 100 < rate * 115;
}

/* A millisecond of work, then something short with a mutex: two processors do twice as much. */
static void test_computing(void **state)
{
	for (uint64_t i = 1; i <= REQUESTS; i++) {
		struct profile_thread *t = thread(i, i);

		lock(t, 1 + i % 4, MS, MS / 100);
		step(t, VOP_END, 0);
	}
	profile.declares = 1;
	judge();
	assert_true(about(VSCHED_SEQ, 990));
	assert_true(about(VSCHED_SAT, 990));
	assert_true(about(VSCHED_MAT, 1980));
	assert_true(about(VSCHED_ORD, 1980));
	assert_true(about(VSCHED_LSA, 1980));
	assert_int_equal(advise_best(advice, VSCHED_SAT), VSCHED_MAT);
	assert_int_equal(advise_best(advice, VSCHED_ORD), VSCHED_ORD);
}

/* All of the work is with the one mutex: there is nothing to be had. */
static void test_one_mutex(void **state)
{
	for (uint64_t i = 1; i <= REQUESTS; i++) {
		struct profile_thread *t = thread(i, i);

		lock(t, 1, 0, MS);
		step(t, VOP_END, 0);
	}
	judge();
	for (int i = 0; i < VSCHED_COUNT; i++)
		assert_true(about((enum vsched_kind)i, 1000));
	assert_int_equal(advise_best(advice, VSCHED_SAT), VSCHED_SAT);
}

/* Requests that wait for somebody else, 10 ms each: only seq lets nobody pass. */
static void test_waiting(void **state)
{
	for (uint64_t i = 1; i <= REQUESTS; i++) {
		struct profile_thread *t = thread(i, i);

		step(t, VOP_EXTERN, MS / 10)->wait_us = 10000;
		step(t, VOP_END, MS / 10);
	}
	judge();
	assert_true(about(VSCHED_SEQ, 98));
	assert_true(advice[VSCHED_SAT].rate > 10 * advice[VSCHED_SEQ].rate);
	assert_int_equal(advise_best(advice, VSCHED_SEQ), VSCHED_MAT);
}

/* Each request has a thread do half of it, and waits for that. */
static void test_threads(void **state)
{
	struct profile_thread *t, *c;

	for (uint64_t i = 1; i <= REQUESTS / 2; i++) {
		t = thread(i, i);
		step(t, VOP_SPAWN, 0)->object = 1000 + i;
		step(t, VOP_LOCK, MS)->object = i;
		*step(t, VOP_WAIT, 0) =
			(struct profile_step){ .op = VOP_WAIT, .object = i, .cond = i };
		step(t, VOP_UNLOCK, 0)->object = i;
		step(t, VOP_END, 0);
		c = thread(1000 + i, i);
		c->child = 1;
		step(c, VOP_LOCK, MS)->object = i;
		step(c, VOP_BROADCAST, 0)->cond = (uint32_t)i;
		step(c, VOP_UNLOCK, 0)->object = i;
		step(c, VOP_END, 0);
	}
	assert_int_equal(advise(&profile, 2, memory, advice), REQUESTS / 2);
	assert_true(about(VSCHED_MAT, 1000));
	assert_false(advice[VSCHED_PDS].able);
	assert_int_equal(advice[VSCHED_PDS].obstacle, VOP_SPAWN);
	assert_int_equal(advise_best(advice, VSCHED_PDS), VSCHED_MAT);
}

/* Every second request waits for what the next one brings: that one has to be let in. */
static void test_conditions(void **state)
{
	struct profile_thread *t;

	for (uint64_t i = REQUESTS; i; i--) {
		t = thread(i, i);
		step(t, VOP_LOCK, MS / 10)->object = 1;
		if (i % 2)
			*step(t, VOP_WAIT, 0) =
				(struct profile_step){ .op = VOP_WAIT, .object = 1, .cond = 1 };
		else
			step(t, VOP_SIGNAL, 0)->cond = 1;
		step(t, VOP_UNLOCK, 0)->object = 1;
		step(t, VOP_END, 0);
	}
	judge();
	assert_false(advice[VSCHED_SEQ].able);
	assert_int_equal(advice[VSCHED_SEQ].obstacle, VOP_WAIT);
	assert_false(advice[VSCHED_ORD].able);
	assert_true(advice[VSCHED_SAT].able && advice[VSCHED_MAT].able && advice[VSCHED_LSA].able);
}

static void test_nothing(void **state)
{
	assert_int_equal(advise(&profile, 2, memory, advice), 0);
}

/* A service can write what it likes there: whoever reads it must come to an end. */
static void test_anything(void **state)
{
	struct rng rng;

	rng_seed(&rng, 7);
	for (int round = 0; round < 300; round++) {
		memset(&profile, 0, sizeof(profile));
		for (int i = 0; i < PROFILE_THREADS; i++) {
			struct profile_thread *t = &profile.thread[i];

			t->turn = 2;
			t->steps = (uint32_t)(rng_next(&rng) % (PROFILE_STEPS + 2));
			t->name = rng_next(&rng) % 64;
			t->request = rng_next(&rng) % 32;
			t->child = rng_next(&rng) % 4 == 0;
			for (uint32_t s = 0; s < PROFILE_STEPS; s++)
				t->step[s] = (struct profile_step){
					.op = (uint8_t)(rng_next(&rng) % (VOP_END + 3)),
					.object = rng_next(&rng) % 8,
					.cond = (uint32_t)(rng_next(&rng) % 4),
					.timed = rng_next(&rng) % 8 == 0,
					.wait_us = (uint32_t)(rng_next(&rng) % 3),
					.compute_ns = (uint32_t)rng_next(&rng),
				};
		}
		profile.declares = round % 2;
		advise(&profile, 1 + round % 4, memory, advice);
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_computing), TEST(test_one_mutex),  TEST(test_waiting),
		TEST(test_threads),   TEST(test_conditions), TEST(test_nothing),
		TEST(test_anything),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
