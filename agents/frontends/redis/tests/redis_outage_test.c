// SPDX-License-Identifier: GPL-2.0-or-later
/* Six nodes have two ranges. The loss of one affects only its keys, and widens no permission. */
#define NODES 6
#include "test_nodes.h"

#include <common/base/be.h>
#include <frontends/redis/keyspace/system.h>
#include <grid/syskeys/rules.h>
#include <grid/syskeys/tests/invariants.h>
#include <kv/api/fallback.h>
#include <overlay/ring/members/level.h>
#include <overlay/ring/placement/placement.h>
#include <overlay/ring/repair/repair.h>

#include "old_flush.h"

/* Prefixes of keys in the first and in the last range. */
#define LOW  "\001"
#define HIGH "\375"

static struct bytes keys[SYSKEYS];
static struct syskeys *copies[NODES];
static struct buf files[NODES];
static uint32_t polled_max;
/* No message passes between these two sets of nodes. */
static uint32_t side[2];

static bool is_cut(const struct letter *l)
{
	return (side[0] >> l->from & side[1] >> l->to & 1) ||
	       (side[1] >> l->from & side[0] >> l->to & 1);
}

static void save(void *ctx)
{
	struct buf *file = ctx;

	free(file->data);
	*file = syskeys_image(copies[file - files]);
}

static bool recv_both(void *ctx, const struct env_peer *from, const struct wire_header *h)
{
	return syskeys_recv(copies[(struct redis **)ctx - net.redis], from, h) ||
	       frontend_recv(ctx, from, h);
}

static void copies_up(uint32_t i)
{
	struct syskeys_config config = { net.g.peer[i].node, keys, polled_max, save, &files[i] };

	copies[i] = syskeys_create(&config, buf_bytes(&files[i]));
	node_frontend_set(config.node, recv_both, &net.redis[i]);
	syskeys_subscribe(copies[i], SYSKEY_ACL,
			  (struct syskey_subscriber){ syskey_notify_acl, net.acl[i], false });
	syskeys_start(copies[i]);
}

static void check_copies(uint32_t i)
{
	syskeys_check(copies[i]);
}

static void stop(uint32_t i)
{
	syskeys_destroy(copies[i]);
	copies[i] = NULL;
	node_kill(i);
}

static void resume(uint32_t i)
{
	boot(&net.g, i);
	redis_up(i);
	copies_up(i);
}

/* The owners of the two ranges, by class. */
static uint32_t low[3], high[3];

static void start(uint32_t polled)
{
	keys[SYSKEY_ACL] = bytes_of(ACL_KEY, ACL_KEY_LEN);
	keys[SYSKEY_DESIRED] = bytes_str(LOW "desired");
	keys[SYSKEY_OBSERVED] = bytes_str(LOW "observed");
	keys[SYSKEY_SPACES] = bytes_str(LOW "spaces");
	keys[SYSKEY_EVENTS] = bytes_str(REDIS_EVENTS_KEY);
	keys[SYSKEY_FLUSH] = bytes_str(REDIS_FLUSH_KEY);
	polled_max = polled;
	net_start(1);
	for (uint32_t i = 0; i < NODES; i++) {
		const struct ring_arc *arc = ring_arc(node_ring(net.g.peer[i].node));

		assert_true(ring_arc_has(arc, bytes_str(LOW)) !=
			    ring_arc_has(arc, bytes_str(HIGH)));
		(arc->open ? high : low)[arc->class] = i;
		copies_up(i);
	}
	net.check = check_copies;
	net_run(6 * ENV_SEC);
}

static int finish(void **state)
{
	for (uint32_t i = 0; i < NODES; i++) {
		stop(i);
		free(files[i].data);
		files[i] = (struct buf){ 0 };
	}
	return net_down(state);
}

static struct conn *client_of(uint32_t node)
{
	for (struct conn *c = net.conn; c < net.conn + net.conns; c++) {
		if (c->client && c->node == node)
			return c;
	}
	return conn_to(node);
}

static void rules_written(struct txn_run *run)
{
	assert_int_equal(run->status, 0);
	syskeys_written(run->ctx, SYSKEY_ACL, &run->version, run->steps->value);
	run->ctx = NULL;
}

static void rules_set(uint32_t via, const char *text)
{
	struct txn_step step = { .kind = TXN_WRITE,
				 .key = keys[SYSKEY_ACL],
				 .value = bytes_str(text) };
	struct txn_run run = {
		.done = rules_written, .ctx = copies[via], .steps = &step, .steps_n = 1
	};

	assert_int_equal(txn_own_start(node_txns(net.g.peer[via].node), &run), 0);
	while (run.ctx)
		net_step();
}

#define check_error(c, line, code) \
	assert_string_equal(strtok((char *)call(c, "%s", line), " "), code)

static void commands_work(uint32_t via, const char *live, const char *lost)
{
	struct conn *c = conn_to(via);
	uint64_t since_ns = net.g.now_ns;
	char mset[512] = "MSET";

	for (int i = 0; i < 40; i++)
		sprintf(mset + strlen(mset), " %sk%d 1", live, i);
	check(c, mset, "OK");
	assert_string_equal(call(c, "INCR %sk1", live), "2");
	assert_string_equal(call(c, "EXPIRE %sk1 100", live), "1");
	assert_non_null(strstr(call(c, "SCAN 0 MATCH %sk* COUNT 5", live), "k0"));
	assert_int_equal(strlen(call(c, "SCRIPT LOAD return(1)")), 40);
	check_error(c, "EVALSHA 0123456789012345678901234567890123456789 0", "NOSCRIPT");
	/* Neither a transaction nor a pipeline nor a crowd carries the failure over to other keys. */
	assert_non_null(strstr(call(c, "MSET %sk1 x %sk x", live, lost), "CLUSTERDOWN"));
	for (int i = 0; i < 40; i++)
		say(conn_to(via), "%s %sk%d", i % 2 ? "GET" : "DEL", lost, i);
	for (int i = 0; i < 6; i++)
		say(c, "GET %sk1", i % 2 ? live : lost);
	for (int i = 0; i < 3; i++) {
		assert_non_null(strstr(reply(c), "CLUSTERDOWN"));
		assert_string_equal(reply(c), "2");
	}
	assert_in_range(net.g.now_ns - since_ns, 0, 3 * ENV_SEC);
}

static void lose(const uint32_t *dead, const uint32_t *alive, const char *live, const char *lost)
{
	check(client_of(dead[0]), "CONFIG SET notify-keyspace-events KEA", "OK");
	net_run(ENV_SEC);
	stop(dead[0]);
	stop(dead[1]);
	net_run(ACL_STALE_NS + 5 * ENV_SEC);
	commands_work(alive[0], live, lost);
	commands_work(dead[2], live, lost);
	/* A power failure. Afterwards no member table has the dead nodes. */
	stop(dead[2]);
	for (int i = 0; i < 3; i++)
		stop(alive[i]);
	for (int i = 0; i < 3; i++)
		resume(alive[i]);
	net_run(20 * ENV_SEC);
	commands_work(alive[1], live, lost);
	for (int i = 0; i < 3; i++)
		resume(dead[i]);
	net_run(10 * ENV_SEC);
	assert_string_equal(call(client_of(alive[1]), "SET %sk v", lost), "OK");
}

static void test_first_range_is_lost(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	lose(low, high, HIGH, LOW);
}

static void test_last_range_is_lost(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	lose(high, low, LOW, HIGH);
}

static void takeovers_off(void)
{
	for (uint32_t i = 0; i < NODES; i++)
		placement_configure(copies[i]->ring, 600 * ENV_SEC, true);
}

static void disk_hang(uint32_t i, bool hangs)
{
	net.g.peer[i].sync_ns = hangs ? UINT64_MAX : net.g.now_ns;
	net.g.peer[i].disk_hangs = hangs;
	ring_disk_set(copies[i]->ring, &(struct ring_disk){ .stalled = hangs });
}

/* One owner has a disk that hangs and has missed writes, and then another dies. */
static void hang_and_lose(const uint32_t *bad, uint32_t via, const char *live, const char *lost)
{
	struct conn *c = client_of(bad[1]);

	takeovers_off();
	check(c, "CONFIG SET notify-keyspace-events KEA", "OK");
	assert_string_equal(call(c, "SET %sold v", lost), "OK");
	net_run(ENV_SEC);
	disk_hang(bad[0], true);
	net.g.unconnected = 1U << bad[0];
	for (int i = 0; i < 40; i++)
		assert_string_equal(call(c, "SET %sk%d v", lost, i), "OK");
	stop(bad[1]);
	net.g.unconnected = 0;
	net_run(ACL_STALE_NS + 5 * ENV_SEC);
	commands_work(via, live, lost);
	commands_work(bad[2], live, lost);
	disk_hang(bad[0], false);
	net_run(10 * ENV_SEC);
	assert_string_equal(call(client_of(via), "SET %sk v", lost), "OK");
}

static void test_first_range_hangs(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	hang_and_lose(low, high[0], HIGH, LOW);
}

static void test_last_range_hangs(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	hang_and_lose(high, low[0], LOW, HIGH);
}

static bool is_renewal(const struct letter *l)
{
	return side[0] >> l->to & 1 && be16_load(l->data + WIRE_OFF_TYPE) == WIRE_RING_RENEW;
}

static bool is_inbound(const struct letter *l)
{
	return side[0] >> l->to & 1 && l->from != l->to;
}

/* The owners run, but the messages to the first @n that @filter selects are lost. */
static void impair(const uint32_t *bad, uint32_t n, bool (*filter)(const struct letter *l))
{
	check(client_of(bad[0]), "CONFIG SET notify-keyspace-events KEA", "OK");
	net_run(ENV_SEC);
	for (side[0] = 0; n--;)
		side[0] |= 1U << bad[n];
	net.g.lost = filter;
	net_run(ACL_STALE_NS + 5 * ENV_SEC);
}

static void test_first_range_has_no_lease(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	impair(low, 3, is_renewal);
	commands_work(high[0], HIGH, LOW);
}

static void test_last_range_has_no_lease(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	impair(high, 3, is_renewal);
	commands_work(low[0], LOW, HIGH);
	commands_work(high[0], LOW, HIGH);
	net.g.lost = NULL;
	net_run(2 * ENV_SEC);
	check(client_of(low[0]), "SET " HIGH " v", "OK");
}

static void test_last_range_only_sends(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	impair(high, 2, is_inbound);
	commands_work(low[0], LOW, HIGH);
}

/* One owner is dead, and another has lost some records. The keys on both sides have the same owners. */
static void test_middle_range_is_damaged(void **state)
{
	struct ring_arc damaged = { 0 };

	start(SYSKEYS_POLLED_MAX);
	takeovers_off();
	stop(high[0]);
	ring_key_set(&damaged.start, bytes_str(HIGH "m"));
	ring_key_set(&damaged.end, bytes_str(HIGH "n"));
	ring_lost_add((struct ring_lost *)&ring_repair_status(copies[high[1]]->ring)->lost,
		      &damaged);
	net_run(20 * ENV_SEC);
	check_error(client_of(low[1]), "GET " HIGH "m", "CLUSTERDOWN");
	commands_work(low[1], HIGH "a", HIGH "m");
	check(client_of(low[1]), "GET " HIGH "z", "nil");
}

static void test_full_range_is_not_lost(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	check(client_of(low[0]), "SET " HIGH " v", "OK");
	for (int i = 0; i < 3; i++)
		ring_disk_set(copies[high[i]]->ring, &(struct ring_disk){ .full = true });
	net_run(10 * ENV_SEC);
	check(client_of(low[0]), "GETDEL " HIGH, "v");
}

static bool is_part(const struct letter *l)
{
	return l->to == high[2] && be16_load(l->data + WIRE_OFF_TYPE) == WIRE_SYSKEYS_PART;
}

/* The rules take several messages. They change while a node is down, and just before their range is lost. */
static void test_returning_node_gets_revocation(void **state)
{
	static char text[160000] = "default read\n";

	for (size_t i = 0, len = strlen(text); i < 12000; i++)
		len += (size_t)sprintf(text + len, "u%05zu read\n", i);
	start(SYSKEYS_POLLED_MAX);
	stop(high[2]);
	rules_set(high[0], text);
	stop(low[0]);
	stop(low[1]);
	net.g.lost = is_part;
	resume(high[2]);
	for (int i = 0; i < 40; i++) {
		if (i == 6)
			net.g.lost = NULL;
		assert_string_not_equal(call(client_of(high[2]), "SET " HIGH " v"), "OK");
		net_run(ENV_SEC);
	}
	for (int i = 0; i < 3; i++) {
		check_error(client_of(high[i]), "SET " HIGH " v", "NOPERM");
		check(client_of(high[i]), "GET " HIGH, "nil");
	}
}

static void cut(uint32_t a, uint32_t b)
{
	side[0] = a;
	side[1] = b;
	net.g.lost = is_cut;
}

static void test_cut_off_node_gets_revocation(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	check(client_of(high[0]), "SET " HIGH " v", "OK");
	cut(1U << high[0], 1U << low[0] | 1U << low[1]);
	net_run(ACL_STALE_NS + 5 * ENV_SEC);
	check(client_of(high[0]), "SET " HIGH " v", "OK");
	rules_set(low[0], "default read\n");
	net_run(ACL_OLD_NS);
	check_error(client_of(high[0]), "SET " HIGH " v", "NOPERM");
}

/* The two nodes have the majority of a range, but cannot know what the other four decide. */
static void test_minority_refuses_clients(void **state)
{
	uint32_t two;

	start(SYSKEYS_POLLED_MAX);
	rules_set(0, "bob read\n");
	check(client_of(high[0]), "SET " HIGH " v", "OK");
	two = 1U << high[0] | 1U << high[1];
	cut(two, ~two);
	net_run(ACL_STALE_NS);
	assert_string_equal(ask(&net.g, high[0], DHT_GET, HIGH, NULL).value, "v");
	check_error(client_of(high[0]), "GET " HIGH, "TRYAGAIN");
	assert_true(syskeys_outnumbered(copies[high[0]]));
	assert_false(syskeys_outnumbered(copies[low[0]]));
}

static uint64_t reads_served(void)
{
	uint64_t n = 0;

	for (int i = 0; i < 3; i++)
		n += dht_counters(node_dht(net.g.peer[low[i]].node))->replica_reads;
	return n;
}

/* The grid counts as large. Otherwise the permissions alone would cost 360 reads. */
static void test_large_grid_does_not_poll(void **state)
{
	uint64_t before;

	start(1);
	before = reads_served();
	for (uint32_t i = 0; i < 60 * NODES; i++) {
		acl_state(net.acl[i % NODES]);
		net_run(ENV_SEC / NODES);
	}
	assert_in_range(reads_served() - before, 1, 240);
	rules_set(0, "default read\n");
	net_run(50 * ENV_MS);
	for (uint32_t i = 0; i < NODES; i++)
		assert_true(bytes_eq(syskeys_value(copies[i], SYSKEY_ACL),
				     bytes_str("default read\n")));
}

static void test_notice_reaches_distant_nodes(void **state)
{
	struct conn *c;

	start(SYSKEYS_POLLED_MAX);
	c = conn_to(high[0]);
	for (int i = 0; i < 1200; i++)
		assert_string_equal(call(c, "SET k%04d v", i), "OK");
	check(client_of(low[1]), "GET k1199", "v");
	for (uint32_t i = 0; i < NODES; i++)
		net.g.peer[i].distance_ns = 50 * ENV_MS;
	net_run(10 * ENV_SEC);
	net.redis[high[0]]->flush.deleting = true;
	old_flush(net.redis[high[0]]);
	check(client_of(low[1]), "GET k1199", "nil");
}

static bool is_gossip(const struct letter *l)
{
	return be16_load(l->data + WIRE_OFF_TYPE) == WIRE_SYSKEYS_GOSSIP;
}

/* In a large grid, a node learns of a user before the gossip about the user's rules arrives. */
static void test_new_user_gets_new_rules(void **state)
{
	start(1);
	for (int i = 0; i < 2; i++)
		check(client_of(high[i]), "SET k v", "OK");
	net.g.lost = is_gossip;
	rules_set(high[1], "default read\n");
	assert_true(syskeys_replace_poll(copies[high[0]], SYSKEY_ACL));
	acl_outdate(net.acl[high[0]]);
	for (int i = 0; i < 2; i++)
		check_error(client_of(high[i]), "SET k v", "NOPERM");
}

static void use_rules(uint32_t node, uint64_t ns)
{
	for (uint64_t end = net.g.now_ns + ns; net.g.now_ns < end; net_run(100 * ENV_MS))
		acl_state(net.acl[node]);
}

static void test_poll_alone_revokes_in_time(void **state)
{
	const struct dht_counters *dht;
	uint64_t direct;

	start(SYSKEYS_POLLED_MAX);
	net.g.lost = is_gossip;
	dht = dht_counters(node_dht(net.g.peer[1].node));
	use_rules(1, 3 * ENV_SEC);
	direct = acl_counters(net.acl[1])->reads - dht->fallback_reads;
	for (int i = 0; i < 10; i++) {
		rules_set(0, i % 2 ? "default read\n" : "bob read\n");
		use_rules(1, ACL_FRESH_NS);
		assert_int_equal(acl_read_only(net.acl[1], "default"), i % 2);
	}
	use_rules(1, 20 * ENV_SEC);
	/* The copy has answered the reads of the cache. */
	assert_in_range(acl_counters(net.acl[1])->reads - dht->fallback_reads - direct, 0, 2);
}

static void test_polled_rules_expire_in_time(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	rules_set(0, "bob read\n");
	use_rules(1, 2 * ACL_STALE_NS);
	cut(1U << 1, ~(1U << 1));
	use_rules(1, ACL_STALE_NS - 2 * ENV_SEC);
	assert_int_equal(acl_state(net.acl[1]), ACL_READY);
	use_rules(1, 2 * ENV_SEC);
	assert_int_not_equal(acl_state(net.acl[1]), ACL_READY);
}

static void keys_fill(uint32_t via)
{
	/* The keys must stay in the first range. */
	for (uint32_t i = 0; i < 3; i++)
		ring_balance_hold(copies[low[i]]->ring, 600 * ENV_SEC);
	for (int i = 0; i < 1200; i++)
		assert_string_equal(call(client_of(via), "SET " LOW "%04d v", i), "OK");
}

/* The last range is lost right after a flush, of which the other nodes have only the notice. */
static void test_notice_invalidates_copy(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	keys_fill(high[0]);
	for (uint32_t i = 0; i < NODES; i++)
		copies[i]->poll_ns = UINT64_MAX;
	net.g.lost = is_gossip;
	net.redis[high[0]]->flush.deleting = true;
	old_flush(net.redis[high[0]]);
	assert_true(copies[high[0]]->copy[SYSKEY_FLUSH].notice_ns);
	for (int i = 0; i < 3; i++)
		stop(high[i]);
	net.g.lost = NULL;
	stop(low[1]);
	resume(low[1]);
	net_run(20 * ENV_SEC);
	for (int i = 0; i < 2; i++)
		check_error(client_of(low[i]), "GET " LOW "1199", "CLUSTERDOWN");
	for (int i = 0; i < 3; i++)
		resume(high[i]);
	net_run(10 * ENV_SEC);
	check(client_of(low[0]), "GET " LOW "1199", "nil");
}

static void test_copy_is_confirmed_after_flush(void **state)
{
	struct syskey_copy *copy;
	struct dht_version v;
	struct redis *r;

	start(SYSKEYS_POLLED_MAX);
	r = net.redis[low[0]];
	copy = &copies[low[0]]->copy[SYSKEY_FLUSH];
	keys_fill(high[0]);
	old_flush(net.redis[high[0]]);
	net_run(10 * ENV_SEC);
	stop(high[0]);
	stop(high[1]);
	net_run(20 * ENV_SEC);
	/* A flush does not need the lost record. */
	keys_fill(low[0]);
	call(client_of(low[0]), "FLUSHDB ASYNC");
	check(client_of(low[0]), "GET " LOW, "nil");
	assert_int_equal(r->flush.until_ns, 0);
	v = (struct dht_version){ copy->version.counter, copy->version.writer };
	assert_true(dht_fallback_valid(r->config.dht, keys[SYSKEY_FLUSH], &v));
	syskey_notice(copy, RING_NOTICE_NS);
	assert_false(dht_fallback_valid(r->config.dht, keys[SYSKEY_FLUSH], &v));
}

static bool is_stream_cut(const struct letter *l)
{
	return is_cut(l) && l->channel == ENV_STREAM;
}

static bool is_news(const struct letter *l)
{
	return is_gossip(l) || is_stream_cut(l);
}

/* The member table shows no fault. The copy serves until a flush begins, of which the node gets only the notice. */
static void test_flush_record_is_unreachable(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	keys_fill(high[0]);
	net_run(10 * ENV_SEC);
	cut(1U << low[0], 1U << high[1] | 1U << high[2]);
	net.g.lost = is_stream_cut;
	check(client_of(low[0]), "SET " LOW "1199 w", "OK");
	net.g.lost = is_news;
	net.redis[high[0]]->flush.deleting = true;
	old_flush(net.redis[high[0]]);
	check_error(client_of(low[0]), "GET " LOW "1199", "CLUSTERDOWN");
}

static void test_damaged_file_is_ignored(void **state)
{
	uint8_t *name;

	start(SYSKEYS_POLLED_MAX);
	rules_set(0, "bob read\n");
	net_run(ENV_SEC);
	stop(0);
	name = memmem(files[0].data, files[0].len, "bob", 3);
	assert_non_null(name);
	*name = 'r';
	resume(0);
	assert_int_equal(syskeys_value(copies[0], SYSKEY_ACL).len, 0);
	net_run(5 * ENV_SEC);
	assert_true(bytes_eq(syskeys_value(copies[0], SYSKEY_ACL), bytes_str("bob read\n")));
}

static void isolate_two(const uint32_t *owners)
{
	uint32_t two = 1U << owners[0] | 1U << owners[1];

	cut(two, ~two);
	net_run(60 * ENV_SEC);
}

/* The two nodes can still read the permissions. */
static void test_minority_keeps_threshold(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	isolate_two(low);
	assert_int_equal(copies[low[0]]->running, 2);
	assert_int_equal(copies[low[0]]->copy[SYSKEY_ACL].version.members, NODES);
}

static void test_minority_without_rules_serves(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	isolate_two(high);
	check(client_of(high[0]), "SET " HIGH " v", "OK");
}

static void test_healed_grid_serves(void **state)
{
	start(SYSKEYS_POLLED_MAX);
	rules_set(0, "bob read\n");
	for (int i = 0; i < 3; i++) {
		stop(low[i]);
		for (int s = 0; !ring_arc_has(ring_arc(copies[high[i]]->ring), bytes_str(LOW));
		     s++) {
			assert_in_range(s, 0, 900);
			net_run(ENV_SEC);
		}
	}
	stop(high[2]);
	net_run(60 * ENV_SEC);
	check(client_of(high[0]), "SET " LOW " v", "OK");
	assert_int_equal(copies[high[0]]->copy[SYSKEY_ACL].version.members, 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(test_first_range_is_lost, finish),
		cmocka_unit_test_teardown(test_last_range_is_lost, finish),
		cmocka_unit_test_teardown(test_first_range_hangs, finish),
		cmocka_unit_test_teardown(test_last_range_hangs, finish),
		cmocka_unit_test_teardown(test_first_range_has_no_lease, finish),
		cmocka_unit_test_teardown(test_last_range_has_no_lease, finish),
		cmocka_unit_test_teardown(test_last_range_only_sends, finish),
		cmocka_unit_test_teardown(test_middle_range_is_damaged, finish),
		cmocka_unit_test_teardown(test_full_range_is_not_lost, finish),
		cmocka_unit_test_teardown(test_flush_record_is_unreachable, finish),
		cmocka_unit_test_teardown(test_returning_node_gets_revocation, finish),
		cmocka_unit_test_teardown(test_cut_off_node_gets_revocation, finish),
		cmocka_unit_test_teardown(test_minority_refuses_clients, finish),
		cmocka_unit_test_teardown(test_large_grid_does_not_poll, finish),
		cmocka_unit_test_teardown(test_notice_reaches_distant_nodes, finish),
		cmocka_unit_test_teardown(test_new_user_gets_new_rules, finish),
		cmocka_unit_test_teardown(test_poll_alone_revokes_in_time, finish),
		cmocka_unit_test_teardown(test_polled_rules_expire_in_time, finish),
		cmocka_unit_test_teardown(test_notice_invalidates_copy, finish),
		cmocka_unit_test_teardown(test_copy_is_confirmed_after_flush, finish),
		cmocka_unit_test_teardown(test_damaged_file_is_ignored, finish),
		cmocka_unit_test_teardown(test_minority_keeps_threshold, finish),
		cmocka_unit_test_teardown(test_minority_without_rules_serves, finish),
		cmocka_unit_test_teardown(test_healed_grid_serves, finish),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
