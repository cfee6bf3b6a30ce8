// SPDX-License-Identifier: GPL-2.0-or-later
/* Nodes in a message: what was packed comes out, and nothing else does. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>

#include <common/base/rng.h>
#include <select/space/pack.h>
#include <select/space/space.h>
#include <common/wire/generated/select.h>

static struct contact any(struct rng *r)
{
	struct contact c = { .age = (uint16_t)rng_below(r, 63), .version = rng_next(r) >> 16 };

	for (uint32_t i = 0; i < sizeof(c.peer.id.b); i++)
		c.peer.id.b[i] = (uint8_t)rng_next(r);
	for (uint32_t i = 0; i < sizeof(c.peer.addr.ip); i++)
		c.peer.addr.ip[i] = (uint8_t)rng_next(r);
	if (rng_below(r, 2)) {
		memset(c.peer.addr.ip, 0, 10);
		memset(c.peer.addr.ip + 10, 0xff, 2);
	}
	c.peer.addr.port = (uint16_t)rng_next(r);
	c.key.w[0] = rng_next(r);
	c.key.w[1] = rng_next(r);
	space_key_end(&c.key, &c.peer.id);
	return c;
}

static void same(const struct contact *a, const struct contact *b)
{
	assert_true(xos_id_eq(&a->peer.id, &b->peer.id));
	assert_true(xos_addr_eq(&a->peer.addr, &b->peer.addr));
	assert_int_equal(a->age, b->age);
	assert_int_equal(a->version, b->version);
	assert_false(trie_key_differs(&a->key, &b->key));
}

static void test_there_and_back(void **state)
{
	static uint8_t bytes[WIRE_SELECT_CONTACTS_MAX];
	static struct gossip_msg in, out;
	struct rng r;

	rng_seed(&r, 1);
	for (uint32_t n = 1; n <= GOSSIP_MSG_MAX; n++) {
		struct buf b = buf_of(bytes, sizeof(bytes));

		in.n = n;
		for (uint32_t i = 0; i < n; i++)
			in.v[i] = any(&r);
		assert_int_equal(pack_contacts(&in, &b), 0);
		assert_int_equal(unpack_contacts(buf_bytes(&b), &in.v[0].peer, &out), 0);
		assert_int_equal(out.n, n);
		for (uint32_t i = 0; i < n; i++)
			same(&in.v[i], &out.v[i]);
		/* A byte is missing: that is not one node less. */
		b.len--;
		assert_int_equal(unpack_contacts(buf_bytes(&b), &in.v[0].peer, &out), -EBADMSG);
	}
}

static void test_old_age(void **state)
{
	struct gossip_msg in = { .n = 1 }, out;
	uint8_t bytes[64];
	struct buf b = buf_of(bytes, sizeof(bytes));

	in.v[0].age = 500;
	assert_int_equal(pack_contacts(&in, &b), 0);
	assert_int_equal(unpack_contacts(buf_bytes(&b), &in.v[0].peer, &out), 0);
	assert_int_equal(out.v[0].age, 63);
	assert_true(out.v[0].age > GOSSIP_AGE_MAX);
}

/* Any bytes: a whole number of nodes, or refused; never more than there is room for. */
static void test_any_bytes(void **state)
{
	static uint8_t bytes[WIRE_SELECT_CONTACTS_MAX];
	static struct gossip_msg out;
	struct env_peer from = { .addr = { .port = 1 } };
	uint32_t good = 0;
	struct rng r;

	rng_seed(&r, 2);
	assert_int_equal(unpack_contacts(bytes_of(bytes, 0), &from, &out), -EBADMSG);
	for (uint32_t i = 0; i < 100000; i++) {
		size_t len = rng_below(&r, i % 2 ? sizeof(bytes) : 200);

		for (size_t k = 0; k < len; k += 8) {
			uint64_t v = rng_next(&r);

			memcpy(bytes + k, &v, len - k < 8 ? len - k : 8);
		}
		if (unpack_contacts(bytes_of(bytes, len), &from, &out))
			continue;
		good++;
		assert_in_range(out.n, 1, GOSSIP_MSG_MAX);
	}
	assert_int_not_equal(good, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_there_and_back),
		cmocka_unit_test(test_old_age),
		cmocka_unit_test(test_any_bytes),
	};

	return cmocka_run_group_tests_name("pack", tests, NULL, NULL);
}
