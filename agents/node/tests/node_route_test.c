// SPDX-License-Identifier: GPL-2.0-or-later
/* Searches for the owner of a key. */
#include <common/tests/script_rig.h>

#include <overlay/ring/ring_priv.h>

/* The nodes at this address exist only in the replies that the test makes up. */
#define IMAGINED (NODES_MAX - 1)
#define NAMED	 4

static struct ring_route route;
static int result;
static uint16_t imagined_n;

static void on_routed(struct ring_route *r, int status, const struct env_peer *from,
		      const struct wire_ring_find_answer *a)
{
	result = status;
}

/* Reply to the current request with new nodes. The fifth reply names node 1 too. */
static void reply_with_others(uint32_t hop)
{
	struct env_peer from = { .id.b = { 9 }, .addr = addr_of(IMAGINED) };
	struct wire_ring_peer named[NAMED] = { 0 };
	struct wire_ring_find_answer a = { .grid = ring_grid(route.ring),
					   .query_id = route.call.id,
					   .replicas = 3,
					   .nearer = { .v = named, .n = NAMED } };
	uint8_t mem[1024];
	struct buf b = buf_of(mem, sizeof(mem));

	for (uint32_t i = 0; i < NAMED; i++) {
		named[i].id = from.id;
		named[i].addr = from.addr;
		named[i].addr.port = ++imagined_n;
	}
	if (hop == 5) {
		named->id = *node_id(node_at(1));
		named->addr = addr_of(1);
	}
	assert_int_equal(wire_ring_find_answer_encode(&a, &b), 0);
	node_recv(node_at(0), &from, ENV_DGRAM, buf_bytes(&b));
}

/* Node 0 has seen the owner fail, and the search meets more nodes than it can keep. */
static void test_owner_that_has_returned_is_found(void **state)
{
	struct xos_addr through = addr_of(IMAGINED);
	struct ring *ring;

	start(3);
	ring = node_ring(node_at(0));
	ring->near.grave[0] = (struct ring_grave){ .id = *node_id(node_at(1)), .lost = true };
	ring->near.grave[0].until_ns = UINT64_MAX;
	result = 1;
	ring_route_init(&route, ring, on_routed, NULL);
	ring_route_start(&route, class_of(1), bytes_str("k"), false, &through);
	for (uint32_t hop = 1; hop <= RING_ROUTE_HOPS_MAX; hop++)
		reply_with_others(hop);
	WAIT_UNTIL(result != 1);
	assert_int_equal(result, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = { SCENARIO(test_owner_that_has_returned_is_found) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
