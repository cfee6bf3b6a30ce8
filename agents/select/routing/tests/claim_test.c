// SPDX-License-Identifier: GPL-2.0-or-later
/* Claims on two machines of 8 cores, from a third node, with lost and delayed messages. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/tests/timers_env.h>
#include <select/routing/releases.h>
#include <select/routing/select.h>

#define NODES	    3
#define LETTERS_MAX 256
#define STEP_NS	    (10 * ENV_MS)
#define DAY_US	    (86400 * UINT64_C(1000000))

struct letter {
	uint32_t from;
	uint32_t to;
	size_t len;
	uint8_t data[2048];
};

/* @deaf: the node loses all claim requests. */
static struct node {
	struct timers_env env;
	struct env_peer self;
	struct select *s;
	void *mem;
	bool deaf;
	bool saving;
	size_t file_len;
	uint8_t file[WIRE_SELECT_RESERVED_BYTES];
} node[NODES];

/* @copies: of the first claim requests. */
static struct {
	struct letter queue[LETTERS_MAX];
	uint32_t sent;
	uint32_t delivered;
	struct letter copies[LETTERS_MAX];
	uint32_t copies_n;
	bool loses_confirmations;
	uint64_t starts;
} net;

static int send_letter(struct env *env, const struct xos_addr *to, enum env_channel channel,
		       struct bytes msg)
{
	struct letter *l = &net.queue[net.sent % LETTERS_MAX];
	struct wire_select_claim m;

	assert_true(msg.len <= sizeof(l->data) && net.sent - net.delivered < LETTERS_MAX - 1);
	*l = (struct letter){ .from = ((struct node *)env)->self.addr.port,
			      .to = to->port,
			      .len = msg.len };
	memcpy(l->data, msg.data, msg.len);
	if (!wire_select_claim_decode(msg, &m)) {
		if (net.copies_n < LETTERS_MAX)
			net.copies[net.copies_n++] = *l;
		if (node[l->to].deaf || (m.confirm && net.loses_confirmations))
			return 0;
	}
	net.sent++;
	return 0;
}

static void deliver(const struct letter *l)
{
	select_recv(node[l->to].s, &node[l->from].self, bytes_of(l->data, l->len));
}

static void pass(uint64_t ns)
{
	for (uint64_t t = 0; t < ns; t += STEP_NS) {
		while (net.delivered != net.sent)
			deliver(&net.queue[net.delivered++ % LETTERS_MAX]);
		for (struct node *n = node; n < node + NODES; n++) {
			timers_env_pass(&n->env, STEP_NS);
			if (!n->saving)
				continue;
			n->saving = false;
			select_claims_saved(n->s, 0);
		}
	}
}

static void save(void *ctx, struct bytes claims)
{
	struct node *n = ctx;

	memcpy(n->file, claims.data, claims.len);
	n->file_len = claims.len;
	n->saving = true;
}

static bool bootstrap(void *ctx, struct env_peer *out)
{
	if (ctx == node)
		select_alone(node->s);
	*out = node->self;
	return ctx != node;
}

static void set_number(struct node *n, const char *name, int64_t num)
{
	attr_set_put(select_attributes(n->s),
		     &(struct attr){ .name = bytes_str(name), .type = ATTR_INT, .num = num });
}

static void restart(uint8_t i)
{
	struct node *n = &node[i];
	const struct select_config cfg = { .bootstrap = bootstrap, .save = save, .ctx = n };
	size_t size = (select_arena_size(&cfg) + 63) & ~(size_t)63;
	struct arena arena;

	timers_env_init(&n->env, ++net.starts, n->env.now + ENV_SEC);
	n->env.test.ops.send = send_letter;
	n->self = (struct env_peer){ .id = { { i + 1 } }, .addr.port = i };
	n->saving = false;
	free(n->mem);
	n->mem = memset(aligned_alloc(64, size), 0, size);
	arena_init(&arena, n->mem, size);
	n->s = select_init(&arena, &n->env.env, &n->self, &cfg);
	set_number(n, "n", i);
	set_number(n, "cores", i ? 8 : 0);
	assert_int_equal(select_claims_load(n->s, bytes_of(n->file, n->file_len), 0), 0);
	select_run(n->s);
}

static int setup(void **state)
{
	memset(&net, 0, sizeof(net));
	memset(node, 0, sizeof(node));
	for (uint8_t i = 0; i < NODES; i++)
		restart(i);
	pass(30 * ENV_SEC);
	return 0;
}

static int teardown(void **state)
{
	for (uint32_t i = 0; i < NODES; i++)
		free(node[i].mem);
	return 0;
}

static void found(struct select_op *op, const struct found *f)
{
}

static void done(struct select_op *op)
{
}

/* Return: the machines that the query got. */
static uint32_t run_for(struct select_claimant who, const char *text)
{
	struct select_op op = { .found = found, .done = done, .claimant = who };
	struct query_error err;

	assert_int_equal(select_start(node->s, &op, bytes_str(text), &err), 0);
	for (int i = 0; i < 600 && op.state; i++)
		pass(10 * STEP_NS);
	assert_null(op.state);
	pass(10 * STEP_NS);
	return op.count;
}

static uint32_t run(const char *user, const char *text)
{
	return run_for((struct select_claimant){ .owner = bytes_str(user), .stamped = true }, text);
}

/* The cores of machine 1 that another job can get. */
static int free_cores(void)
{
	char text[64];
	int n;

	for (n = 8; n; n--) {
		(void)snprintf(text, sizeof(text),
			       "n == 1 limit 1 claim 1h as probe take cores = %d", n);
		if (run("carol", text))
			break;
	}
	run("carol", "true release probe");
	return n;
}

static void test_claim_owners(void **state)
{
	assert_int_equal(run("alice", "n == 1 limit 1 claim 1h as j take cores = 6"), 1);
	restart(1);
	pass(30 * ENV_SEC);
	assert_int_equal(run("bob", "n == 1 limit 1 claim 1h as j"), 0);
	assert_int_equal(run("bob", "true renew 1s as j"), 0);
	assert_int_equal(run("bob", "true release j"), 0);
	assert_int_equal(run("bob", "n == 1 limit 1 claim 1h as j take cores = 1"), 1);
	assert_int_equal(free_cores(), 1);
	assert_int_equal(run("bob", "true release j"), 1);
	assert_int_equal(free_cores(), 2);
}

/* Machine 1 grants each request, and machine 2 makes it fail. */
static void test_refused_resize(void **state)
{
	static const char *const refused[] = {
		"limit 2 min 2 claim 1h as j take cores = 2",
		"limit 2 min 2 claim 1d as j take cores = 7",
		"n > 0 limit 2 min 2 claim 1s as j",
		"true renew 1s as j min 2",
		"true renew 1d as j min 2",
		"true release j min 3",
	};

	assert_int_equal(run("alice", "limit 2 claim 5min as j take cores = 5"), 2);
	node[2].deaf = true;
	for (size_t i = 0; i < sizeof(refused) / sizeof(*refused); i++) {
		assert_int_equal(run("alice", refused[i]), 0);
		assert_int_equal(free_cores(), 3);
	}
	restart(1);
	pass(30 * ENV_SEC);
	assert_int_equal(free_cores(), 3);
	pass(200 * ENV_SEC);
	assert_int_equal(free_cores(), 8);
}

static void test_resize(void **state)
{
	assert_int_equal(run("alice", "limit 2 claim 1h as j take cores = 5"), 2);
	net.loses_confirmations = true;
	assert_int_equal(run("alice", "limit 2 claim 1h as j take cores = 6"), 2);
	assert_int_equal(run("alice", "limit 2 claim 1h as j take cores = 1"), 2);
	restart(1);
	pass(30 * ENV_SEC);
	assert_int_equal(free_cores(), 2);
	net.loses_confirmations = false;
	assert_int_equal(run("alice", "limit 2 claim 1h as j take cores = 1"), 2);
	assert_int_equal(free_cores(), 7);
	assert_int_equal(run("alice", "true renew 1s as j"), 2);
	pass(ENV_SEC);
	assert_int_equal(free_cores(), 8);
}

static void test_resize_in_full_table(void **state)
{
	char text[64];

	set_number(&node[1], "slots", 1000);
	for (int i = 0; i <= SELECT_RESERVED_MAX; i++) {
		(void)snprintf(text, sizeof(text), "limit 1 claim 1h as j%d take slots = 1", i);
		assert_int_equal(run("alice", text), i < SELECT_RESERVED_MAX);
	}
	assert_int_equal(run("alice", "limit 1 claim 1h as j0 take slots = 2"), 1);
}

static void replay(uint32_t from, uint32_t to)
{
	for (uint32_t i = from; i < to; i++)
		deliver(&net.copies[i]);
	pass(30 * ENV_SEC);
}

static void test_delayed_requests(void **state)
{
	uint32_t claimed, released;

	assert_int_equal(run("alice", "n == 1 limit 1 claim 1h as j"), 1);
	claimed = net.copies_n;
	assert_int_equal(run("alice", "true release j"), 1);
	released = net.copies_n;
	replay(0, claimed);
	assert_int_equal(free_cores(), 8);
	restart(1);
	replay(0, claimed);
	assert_int_equal(free_cores(), 8);
	/* Nor does the old release end a new claim. */
	assert_int_equal(run("alice", "n == 1 limit 1 claim 1h as j"), 1);
	replay(claimed, released);
	assert_int_equal(free_cores(), 0);
}

static int log_release(struct buf *bucket, const char *user, const char *text, uint64_t now_us)
{
	static uint8_t mem[WIRE_SELECT_RELEASES_BYTES];
	const struct wire_select_release entry = { .number = now_us,
						   .job = bytes_str("j"),
						   .owner = bytes_str(user),
						   .text = bytes_str(text) };
	struct buf out = buf_of(mem, bucket->cap);
	int err = releases_append(buf_bytes(bucket), entry, &out);

	if (err)
		return err;
	bucket->len = 0;
	return buf_append(bucket, out.data, out.len);
}

static void test_release_while_down(void **state)
{
	struct select_claimant who = { .owner = bytes_str("alice"), .stamped = true };
	uint8_t mem[2][512];
	struct buf bucket = buf_of(mem[0], 512), own = buf_of(mem[1], 512);

	assert_int_equal(run("alice", "n > 0 limit 2 claim 1h as j"), 2);
	log_release(&bucket, "bob", "true release j", DAY_US);
	log_release(&bucket, "alice", "n == 2 release j", DAY_US);
	select_claims_catch_up(node[1].s, buf_bytes(&bucket));
	assert_int_equal(free_cores(), 0);
	/* The order does not depend on the clock of the releasing node. */
	log_release(&bucket, "alice", "true release j", 1);
	select_claims_catch_up(node[1].s, buf_bytes(&bucket));
	assert_int_equal(free_cores(), 8);

	/* Machine 2 has not read the log yet. */
	assert_int_equal(releases_of_job(buf_bytes(&bucket), bytes_str("j"), &own, &who.stamp), 0);
	who.releases = buf_bytes(&own);
	assert_int_equal(run_for(who, "true renew 1h as j"), 0);

	assert_int_equal(run_for(who, "n == 1 limit 1 claim 1h as j"), 1);
	restart(1);
	select_claims_catch_up(node[1].s, buf_bytes(&bucket));
	pass(30 * ENV_SEC);
	assert_int_equal(free_cores(), 0);
}

static void test_full_bucket(void **state)
{
	uint8_t mem[80];
	struct buf bucket = buf_of(mem, sizeof(mem));

	assert_int_equal(log_release(&bucket, "alice", "true release j", 1), 0);
	assert_int_equal(log_release(&bucket, "alice", "true release j", 2), 0);
	assert_int_equal(log_release(&bucket, "bob", "true release j", DAY_US), -EMSGSIZE);
	assert_int_equal(log_release(&bucket, "bob", "true release j", 2 * DAY_US), 0);
}

/* Releases before 0.3.0 stored no owner. Any user may renew such a claim, and then owns it. */
static void test_stored_claim_without_owner(void **state)
{
	const struct select_claimant root = { .admin = true };
	const struct wire_select_part cores = { .name = bytes_str("cores"), .amount = 5 };
	const struct wire_select_reservation one = { .job = bytes_str("j"),
						     .left_ms = 3600 * 1000,
						     .parts = { .v = &cores, .n = 1 } };
	const struct wire_select_reservations all = { .claims = { .v = &one, .n = 1 } };
	struct buf file = buf_of(node[1].file, sizeof(node[1].file));

	assert_int_equal(wire_set_encode(&wire_select_reservations_set, &all, &file), 0);
	node[1].file_len = file.len;
	restart(1);
	pass(30 * ENV_SEC);
	assert_int_equal(run_for(root, "true renew 1h as j"), 1);
	assert_int_equal(run("alice", "true renew 1h as j"), 1);
	assert_int_equal(run("bob", "true release j"), 0);
	assert_int_equal(free_cores(), 3);
	assert_int_equal(run("alice", "true release j"), 1);
	assert_int_equal(free_cores(), 8);
}

static void test_usage(void **state)
{
	const char *idle = "n == 1 and jobs == 0 limit 1 claim 1min as j take cores = 3";

	assert_int_equal(run("alice", idle), 1);
	assert_int_equal(run("bob", idle), 0);
	/* An unconfirmed repetition leaves two entries of one job. */
	net.loses_confirmations = true;
	assert_int_equal(run("alice", idle), 1);
	assert_int_equal(run("bob", "jobs == 1 and cores-unclaimed == 5"), 1);
	assert_int_equal(run("bob", "order by jobs desc limit 1 claim 1h as j take cores = 1"), 1);
	assert_int_equal(run("bob", "true where jobs == 2 and cores-unclaimed == 4"), 1);
	assert_int_equal(run("bob", "order by cores-unclaimed desc limit 1 claim 1h as all"), 1);
	assert_int_equal(run("bob", "n == 2 and jobs == 1 and cores-unclaimed == 0"), 1);
	pass(60 * ENV_SEC);
	assert_int_equal(run("bob", "jobs == 1 and cores-unclaimed == 7"), 1);
	assert_int_equal(run("bob", "has memory-unclaimed"), 0);
	set_number(&node[1], "jobs", 99);
	assert_int_equal(run("bob", "jobs == 99"), 1);
}

/* Both queries find the machine idle, and it checks again when it grants. */
static void test_usage_race(void **state)
{
	const char *text = "n == 1 and jobs == 0 limit 1 claim 1h as j take cores = 1";
	struct select_op op = { .found = found, .done = done };
	struct query_error err;
	uint32_t got;

	assert_int_equal(select_start(node->s, &op, bytes_str(text), &err), 0);
	got = run("bob", text);
	pass(SELECT_BUDGET_NS);
	assert_int_equal(got + op.count, 1);
	assert_int_equal(select_counters(node[1].s)->denied, 1);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_claim_owners),
		TEST(test_refused_resize),
		TEST(test_resize),
		TEST(test_resize_in_full_table),
		TEST(test_delayed_requests),
		TEST(test_release_while_down),
		cmocka_unit_test(test_full_bucket),
		TEST(test_stored_claim_without_owner),
		TEST(test_usage),
		TEST(test_usage_race),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
