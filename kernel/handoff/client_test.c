// SPDX-License-Identifier: GPL-2.0-only
/*
 * The client table under KUnit: limit, expiry, walks, and changes from many
 * threads at once. On a debug kernel KASAN, lockdep and RCU's checks look on.
 */
#include "client.c"

#include <kunit/test.h>
#include <linux/delay.h>
#include <linux/kthread.h>

#define KEYS	24
#define WRITERS 3
#define ROUNDS	2000

struct client_fixture {
	struct xosh_net net;
	struct xosh_vip vip;
	struct xosh_vip other;
	atomic_t announced;
	atomic_t withdrawn;
};

/* What the rest of the module does for client.c. The hash always selects member 1. */
bool xosh_steer_is_implied(const struct xosh_client *c)
{
	return c->value.member_id == 1;
}

void xosh_event_client(struct xosh_net *xn, const struct xosh_client *c, u8 cmd)
{
	struct client_fixture *f = container_of(xn, struct client_fixture, net);

	atomic_inc(cmd == XOS_HANDOFF_CMD_CLIENT_NTF ? &f->announced : &f->withdrawn);
}

static void key_of(struct xosh_client_key *key, const struct xosh_vip *vip, unsigned int n)
{
	struct in6_addr addr = { .s6_addr = { 0x20, 0x01, 0x0d, 0xb8 } };

	addr.s6_addr32[3] = htonl(n);
	xosh_client_key(key, vip, &addr, htons(4000), htons(80));
}

static int set(struct client_fixture *f, struct xosh_vip *vip, unsigned int n, u32 member)
{
	struct xosh_client_value value = {
		.member_id = member,
		.state = XOS_HANDOFF_CLIENT_STATE_LIVE,
		.by_agent = true,
	};
	struct xosh_client_key key;

	key_of(&key, vip, n);
	return xosh_client_set(&f->net, vip, &key, &value);
}

/* Create the entry that a packet would. */
static int learn(struct client_fixture *f, unsigned int n, u32 member, u32 state)
{
	struct xosh_client_value value = { .member_id = member, .state = state, .implicit = true };
	struct xosh_client_key key;

	key_of(&key, &f->vip, n);
	return xosh_client_set(&f->net, &f->vip, &key, &value);
}

static void idle_for(struct client_fixture *f, unsigned int n, unsigned long seconds)
{
	struct xosh_client_key key;
	struct xosh_client *c;

	key_of(&key, &f->vip, n);
	rcu_read_lock();
	c = xosh_client_find(&f->net, &key);
	if (c)
		WRITE_ONCE(c->seen, jiffies - seconds * HZ);
	rcu_read_unlock();
}

/* Member of a client's entry, 0 when there is none. */
static u32 member_of(struct client_fixture *f, struct xosh_vip *vip, unsigned int n)
{
	struct xosh_client_key key;
	struct xosh_client *c;
	u32 member;

	key_of(&key, vip, n);
	rcu_read_lock();
	c = xosh_client_find(&f->net, &key);
	member = c ? READ_ONCE(c->value.member_id) : 0;
	rcu_read_unlock();
	return member;
}

static void set_and_find(struct kunit *test)
{
	struct client_fixture *f = test->priv;
	struct xosh_client_key key;

	KUNIT_EXPECT_EQ(test, set(f, &f->vip, 1, 11), 0);
	KUNIT_EXPECT_EQ(test, set(f, &f->vip, 2, 12), 0);
	KUNIT_EXPECT_EQ(test, set(f, &f->other, 1, 13), 0);
	KUNIT_EXPECT_EQ(test, set(f, &f->vip, 1, 14), 0);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->vip, 1), 14);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->vip, 2), 12);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->other, 1), 13);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->other, 2), 0);
	KUNIT_EXPECT_EQ(test, atomic_read(&f->net.clients_n), 3);
	KUNIT_EXPECT_EQ(test, atomic_read(&f->vip.clients_n), 2);
	key_of(&key, &f->vip, 1);
	KUNIT_EXPECT_EQ(test, xosh_client_del(&f->net, &key), 0);
	KUNIT_EXPECT_EQ(test, xosh_client_del(&f->net, &key), -ENOENT);
	KUNIT_EXPECT_EQ(test, atomic_read(&f->withdrawn), 1);
	xosh_client_purge(&f->net, &f->vip);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->vip, 2), 0);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->other, 1), 13);
	KUNIT_EXPECT_EQ(test, atomic_read(&f->net.clients_n), 1);
}

static void limit(struct kunit *test)
{
	struct client_fixture *f = test->priv;

	f->net.settings[XOSH_CLIENTS_MAX] = 2;
	KUNIT_EXPECT_EQ(test, set(f, &f->vip, 1, 1), 0);
	KUNIT_EXPECT_EQ(test, set(f, &f->vip, 2, 1), 0);
	KUNIT_EXPECT_EQ(test, set(f, &f->vip, 3, 1), -ENOSPC);
	/* Who is in the table can still be changed. */
	KUNIT_EXPECT_EQ(test, set(f, &f->vip, 2, 7), 0);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->vip, 2), 7);
	KUNIT_EXPECT_EQ(test, atomic_read(&f->net.clients_n), 2);
}

static void expiry(struct kunit *test)
{
	struct client_fixture *f = test->priv;

	KUNIT_EXPECT_EQ(test, set(f, &f->vip, 1, 1), 0);
	KUNIT_EXPECT_EQ(test, set(f, &f->vip, 2, 1), 0);
	idle_for(f, 1, XOSH_CLIENT_TIMEOUT_DEFAULT_S + 1);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->vip, 1), 0);
	KUNIT_EXPECT_EQ(test, atomic_read(&f->net.clients_n), 2);
	client_sweep(&f->net, NULL);
	KUNIT_EXPECT_EQ(test, atomic_read(&f->net.clients_n), 1);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->vip, 2), 1);
}

static void moved_outlives_a_day(struct kunit *test)
{
	struct client_fixture *f = test->priv;

	f->vip.moved_timeout_s = 48 * 3600;
	KUNIT_EXPECT_EQ(test, set(f, &f->vip, 1, 2), 0);
	KUNIT_EXPECT_EQ(test, learn(f, 2, 1, XOS_HANDOFF_CLIENT_STATE_LIVE), 0);
	idle_for(f, 1, 25 * 3600);
	idle_for(f, 2, 25 * 3600);
	client_sweep(&f->net, NULL);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->vip, 1), 2);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->vip, 2), 0);
}

static void only_exceptions_are_announced(struct kunit *test)
{
	struct client_fixture *f = test->priv;

	KUNIT_EXPECT_EQ(test, learn(f, 1, 1, XOS_HANDOFF_CLIENT_STATE_LIVE), 0);
	KUNIT_EXPECT_EQ(test, learn(f, 2, 2, XOS_HANDOFF_CLIENT_STATE_LIVE), 0);
	client_sweep(&f->net, NULL);
	client_sweep(&f->net, NULL);
	KUNIT_EXPECT_EQ(test, atomic_read(&f->announced), 1);
	idle_for(f, 1, XOSH_CLIENT_TIMEOUT_DEFAULT_S + 1);
	idle_for(f, 2, XOSH_CLIENT_TIMEOUT_DEFAULT_S + 1);
	client_sweep(&f->net, NULL);
	KUNIT_EXPECT_EQ(test, atomic_read(&f->withdrawn), 1);
}

static void closed_give_way(struct kunit *test)
{
	struct client_fixture *f = test->priv;

	KUNIT_EXPECT_EQ(test, learn(f, 1, 1, XOS_HANDOFF_CLIENT_STATE_LIVE), 0);
	KUNIT_EXPECT_EQ(test, learn(f, 2, 1, XOS_HANDOFF_CLIENT_STATE_CLOSING), 0);
	idle_for(f, 1, 2 * CLIENT_GC_S);
	idle_for(f, 2, 2 * CLIENT_GC_S);
	client_sweep(&f->net, NULL);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->vip, 2), 1);
	f->net.settings[XOSH_CLIENTS_MAX] = 2;
	client_sweep(&f->net, NULL);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->vip, 1), 1);
	KUNIT_EXPECT_EQ(test, member_of(f, &f->vip, 2), 0);
}

struct walk_seen {
	u64 keys;
	int left;
};

static int walk_one(const struct xosh_client *c, void *arg)
{
	struct walk_seen *seen = arg;

	if (!seen->left)
		return 1;
	seen->left--;
	seen->keys += 1ULL << ntohl(c->key.addr.s6_addr32[3]);
	return 0;
}

/* In pieces of any size, each entry is met once. */
static void walk(struct kunit *test)
{
	struct client_fixture *f = test->priv;
	int piece;

	for (unsigned int n = 0; n < KEYS; n++)
		KUNIT_ASSERT_EQ(test, set(f, &f->vip, n, 1), 0);
	for (piece = 1; piece <= KEYS + 1; piece++) {
		struct walk_seen seen = { 0 };
		struct rhashtable_iter iter;

		rhashtable_walk_enter(&f->net.clients, &iter);
		do {
			seen.left = piece;
		} while (xosh_client_walk(&iter, walk_one, &seen));
		rhashtable_walk_exit(&iter);
		KUNIT_EXPECT_EQ(test, seen.keys, (1ULL << KEYS) - 1);
	}
}

static int churn(void *arg)
{
	struct client_fixture *f = arg;
	struct xosh_client_key key;
	unsigned int i, n;
	int bad = 0;

	for (i = 0; i < ROUNDS; i++) {
		n = get_random_u32() % KEYS;
		key_of(&key, &f->vip, n);
		if (i % 3)
			set(f, &f->vip, n, n + 1);
		else
			xosh_client_del(&f->net, &key);
		n = get_random_u32() % KEYS;
		/* An entry is never another one's. */
		if (member_of(f, &f->vip, n) % (n + 1))
			bad++;
		if (i % 500 == 0)
			client_sweep(&f->net, NULL);
		cond_resched();
	}
	while (!kthread_should_stop())
		msleep(20);
	return bad;
}

static void many_threads(struct kunit *test)
{
	struct client_fixture *f = test->priv;
	struct task_struct *threads[WRITERS];
	unsigned int i;

	for (i = 0; i < WRITERS; i++) {
		threads[i] = kthread_run(churn, f, "xosh-test-%u", i);
		KUNIT_EXPECT_FALSE(test, IS_ERR(threads[i]));
	}
	for (i = 0; i < WRITERS; i++)
		if (!IS_ERR(threads[i]))
			KUNIT_EXPECT_EQ(test, kthread_stop(threads[i]), 0);
	xosh_client_purge(&f->net, &f->vip);
	KUNIT_EXPECT_EQ(test, atomic_read(&f->net.clients_n), 0);
	KUNIT_EXPECT_EQ(test, atomic_read(&f->vip.clients_n), 0);
}

static int fixture_init(struct kunit *test)
{
	struct client_fixture *f = kunit_kzalloc(test, sizeof(*f), GFP_KERNEL);

	if (!f)
		return -ENOMEM;
	f->net.settings[XOSH_CLIENTS_MAX] = XOS_HANDOFF_CLIENTS_DEFAULT;
	f->vip.id = 1;
	f->other.id = 2;
	f->vip.client_timeout_s = XOSH_CLIENT_TIMEOUT_DEFAULT_S;
	f->other.client_timeout_s = XOSH_CLIENT_TIMEOUT_DEFAULT_S;
	test->priv = f;
	return xosh_client_setup(&f->net);
}

static void fixture_exit(struct kunit *test)
{
	struct client_fixture *f = test->priv;

	if (!f || !rcu_access_pointer(f->net.clients.tbl))
		return;
	xosh_client_purge(&f->net, &f->vip);
	xosh_client_purge(&f->net, &f->other);
	xosh_client_teardown(&f->net);
	/* The entries lie in memory that this module frees by its own means. */
	rcu_barrier();
}

static struct kunit_case client_cases[] = { KUNIT_CASE(set_and_find),
					    KUNIT_CASE(limit),
					    KUNIT_CASE(expiry),
					    KUNIT_CASE(walk),
					    KUNIT_CASE(many_threads),
					    KUNIT_CASE(moved_outlives_a_day),
					    KUNIT_CASE(only_exceptions_are_announced),
					    KUNIT_CASE(closed_give_way),
					    {} };

static struct kunit_suite client_suite = {
	.name = "xos_handoff_client",
	.init = fixture_init,
	.exit = fixture_exit,
	.test_cases = client_cases,
};

kunit_test_suite(client_suite);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("KUnit tests of xos_handoff");
