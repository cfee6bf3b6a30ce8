// SPDX-License-Identifier: GPL-2.0-or-later
/* Which replicas a read asks first. This file replaces the functions that choose.c calls. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <common/tests/timers_env.h>
#include <kv/coordinator/read/dht_priv.h>

#define REPLICAS   3
#define TIMEOUT_NS (5 * ENV_SEC)
#define UNKNOWN	   UINT64_MAX

static struct dht_cached owners[REPLICAS];
static uint64_t distances[REPLICAS];
static uint32_t asked;

const struct dht_cached *dht_cache_find(struct dht *dht, uint8_t class, struct bytes key)
{
	owners[class].owner.id.b[0] = class;
	return distances[class] == UNKNOWN ? NULL : &owners[class];
}

void dht_cache_seek(struct dht *dht, uint8_t class, struct bytes key)
{
	fail_msg("no owner is silent");
}

struct rpc_estimate rpc_estimate(struct rpc *rpc, const struct env_peer *node, enum rpc_when wave,
				 uint64_t now)
{
	return (struct rpc_estimate){ .distance_ns = distances[node->id.b[0]] };
}

const struct ring_arc *ring_arc(const struct ring *ring)
{
	return &owners[0].arc;
}

uint32_t dht_task_quorum(const struct dht_task *task)
{
	return REPLICAS / 2 + 1;
}

void dht_task_leave_wave(struct dht_task *task)
{
	fail_msg("no read is widened");
}

void dht_rpc_start_at(struct dht_rpc *rpc, struct bytes key, const struct dht_cached *c)
{
	assert_ptr_equal(c, &owners[rpc->class]);
	asked |= 1u << rpc->class;
}

void dht_leg_start(struct dht_leg *leg)
{
	asked |= 1u << leg->rpc.class;
}

/* Return: a bit for each class that is asked, given the distances of their owners. */
static uint32_t ask(uint64_t a, uint64_t b, uint64_t c)
{
	struct timers_env t;
	struct dht dht = { .env = &t.env, .cfg.op_ns = TIMEOUT_NS };
	struct dht_op op = { .kind = DHT_GET };
	struct dht_task task = { .dht = &dht, .op = &op, .replicas = REPLICAS };

	timers_env_init(&t, 1, ENV_SEC);
	distances[0] = a;
	distances[1] = b;
	distances[2] = c;
	for (uint8_t i = 0; i < REPLICAS; i++)
		task.leg[i].rpc.class = i;
	asked = 0;
	dht_read_ask(&task, false);
	return asked;
}

static void asks_the_nearest_majority(void **state)
{
	assert_int_equal(ask(0, 0, UNKNOWN), 0x3);
	assert_int_equal(ask(0, ENV_SEC, 0), 0x5);
}

static void asks_all_if_an_owner_is_unknown(void **state)
{
	assert_int_equal(ask(0, UNKNOWN, ENV_SEC), 0x7);
	assert_int_equal(ask(0, UNKNOWN, TIMEOUT_NS), 0x7);
	assert_int_equal(ask(2 * TIMEOUT_NS, UNKNOWN, UNKNOWN), 0x7);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(asks_the_nearest_majority),
		cmocka_unit_test(asks_all_if_an_owner_is_unknown),
	};

	cmocka_set_message_output(CM_OUTPUT_TAP);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
