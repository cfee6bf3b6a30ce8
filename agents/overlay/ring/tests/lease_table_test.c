// SPDX-License-Identifier: GPL-2.0-or-later
/* The table of leases as a source of owner addresses. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <overlay/ring/ring_priv.h>

/* An expired entry can stay for ever. A takeover that followed it would never get its next page. */
static void test_newest_lease_names_the_owner(void **state)
{
	static struct ring_lease leases[3];
	static struct ring ring;

	ring.lease.held.v = leases;
	ring.lease.held.n = 3;
	for (uint32_t newest = 0; newest < 3; newest++) {
		for (uint32_t i = 0; i < 3; i++) {
			leases[i].arc.open = true;
			leases[i].until_ns = i == newest ? 2 * ENV_SEC : ENV_SEC;
		}
		assert_ptr_equal(ring_lease_peer(&ring, 0, bytes_str("k")), &leases[newest]);
	}
	assert_null(ring_lease_peer(&ring, 1, bytes_str("k")));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_newest_lease_names_the_owner),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
