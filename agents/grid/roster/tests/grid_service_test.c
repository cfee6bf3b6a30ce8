// SPDX-License-Identifier: GPL-2.0-or-later
/* The desired state and the roster on whole nodes, in virtual time. */
#define NODES_MAX 16
#include <common/tests/node_rig.h>

#include <common/env/level.h>
#include <common/wire/generated/settings.h>
#include <common/wire/generated/syskeys.h>
#include <common/wire/generated/vctl.h>
#include <grid/hub/hub.h>
#include <kv/api/txn.h>
#include <grid/roster/replicas.h>
#include <grid/roster/roster_priv.h>
#include <grid/roster/settings_reports.h>
#include <overlay/ring/placement/placement.h>

static struct machine {
	struct grid_host host;
	struct health_table health;
	struct node_config config;
	struct desired_hub hub;
	struct roster *roster;
	struct settings_reports reports;
	const struct machine_report *different;
	struct env_timer poll;
	struct buf file;
	void *memory;
	struct xos_id id;
} machines[NODES_MAX];

static struct grid *g;
static struct bytes keys[SYSKEYS];
/* What each machine reports of its settings. */
static const char *settings[NODES_MAX];

/* The vnoded of machine 0 has this many replicas, and leads every third. */
static uint32_t replicas;
static struct env_timer vnoded_timer;

static struct bytes replica_name(uint32_t i, char name[WIRE_VN_NAME_MAX + 1])
{
	snprintf(name, WIRE_VN_NAME_MAX + 1, "%0*u", WIRE_VN_NAME_MAX, i);
	return bytes_str(name);
}

static void vnoded_respond(void *ctx)
{
	((struct ask *)ctx)->done(((struct ask *)ctx)->ctx, 0, bytes_str(""));
}

static int ask_vnoded(struct grid_host *h, struct ask *ask, struct bytes request)
{
	bool show = be16_load(request.data + WIRE_OFF_TYPE) == WIRE_VCTL_SHOW;
	char name[WIRE_VN_NAME_MAX + 1];
	uint8_t memory[1024];

	if (!replicas || h != &machines[0].host || strcmp(ask->agent, "vnoded"))
		return -ENOENT;
	for (uint32_t i = 0; show && i < replicas; i++) {
		const struct wire_vctl_item item = {
			.name = replica_name(i, name),
			.policy = WIRE_VN_POLICY_ACTIVE,
			.leader = i % 3 == 0,
			.has_leader_addr = true,
			.leader_addr = addr_of(0),
			.host = bytes_str(i % 3 ? "standby" : "running"),
			.voters = 2 + i % 2,
			.replicas = 3,
			.restarts = 2 + i,
		};
		struct buf b = buf_of(memory, sizeof(memory));

		assert_int_equal(wire_vctl_item_encode(&item, &b), 0);
		ask->item(ask->ctx, WIRE_VCTL_ITEM, buf_bytes(&b));
	}
	vnoded_timer = (struct env_timer){ .fire = vnoded_respond, .ctx = ask };
	env_timer_set(h->env, &vnoded_timer, 0);
	return 0;
}

static void no_request(struct grid_host *h, struct ask *ask)
{
}

static void ignore(void *ctx)
{
}

static void save(struct grid_host *h)
{
	struct machine *m = (struct machine *)h;

	free(m->file.data);
	m->file = desired_image(m->hub.desired);
}

static struct host_status status(struct grid_host *h)
{
	return (struct host_status){ 0 };
}

static void report(struct grid_host *h, struct buf *out)
{
	const char *text = settings[(struct machine *)h - machines] ?: "shared lease 1\n";

	buf_append(out, text, strlen(text));
}

static void poll_reports(void *ctx)
{
	struct report_line own, theirs;
	struct machine *m = ctx;

	reports_poll(&m->reports);
	m->different = reports_difference(&m->reports, &own, &theirs);
	env_timer_set(m->host.env, &m->poll, 100 * ENV_MS);
}

static bool no_peer(void *ctx, struct env_peer *out)
{
	return false;
}

static bool recv_grid(void *ctx, const struct env_peer *from, const struct wire_header *h)
{
	struct machine *m = ctx;

	return syskeys_recv(m->hub.syskeys, from, h) || reports_recv(&m->reports, from, h);
}

static void keep_config(struct node_config *cfg, uint32_t i)
{
	machines[i].config = *cfg;
}

static void start(uint32_t i)
{
	static const struct grid_host_ops ops = { .ask_begin = ask_vnoded,
						  .ask_end = no_request,
						  .save = save,
						  .status = status,
						  .settings = report };
	const struct select_config select = { .bootstrap = no_peer };
	struct machine *m = &machines[i];
	struct arena arena;
	struct node *node;

	*m = (struct machine){ .host = { &ops, &g->peer[i].env, &m->health },
			       .hub.attributes_changed = ignore,
			       .file = m->file,
			       .memory = calloc(1, select_arena_size(&select)) };
	boot(g, i);
	node = g->peer[i].node;
	m->id = *node_id(node);
	arena_init(&arena, m->memory, select_arena_size(&select));
	m->hub.select =
		select_init(&arena, m->host.env, &(struct env_peer){ m->id, addr_of(i) }, &select);
	m->hub.syskeys = syskeys_create(&(struct syskeys_config){ node, keys, SYSKEYS_POLLED_MAX,
								  ignore, NULL },
					bytes_of(NULL, 0));
	node_frontend_set(node, recv_grid, m);
	assert_int_equal(desired_create(&m->host, buf_bytes(&m->file), &m->hub.desired), 0);
	assert_int_equal(hub_open(&m->hub, node, m->config.machine), 0);
	m->roster = roster_create(&(struct roster_config){
		.host = &m->host, .node = node, .node_config = &m->config, .hub = &m->hub });
	reports_init(&m->reports, m->roster);
	m->poll = (struct env_timer){ .fire = poll_reports, .ctx = m };
	poll_reports(m);
	roster_start(m->roster);
	desired_sync_start(m->hub.sync);
	syskeys_start(m->hub.syskeys);
}

static void stop(uint32_t i)
{
	struct machine *m = &machines[i];

	reports_exit(&m->reports);
	roster_stop(m->roster);
	hub_close(&m->hub);
	syskeys_destroy(m->hub.syskeys);
	crash(g, i, 0);
	roster_destroy(m->roster);
	desired_destroy(m->hub.desired);
	free(m->memory);
}

static void stop_all(void)
{
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		if (g->peer[i].node)
			stop(i);
	}
}

static int setup(void **state)
{
	for (int i = 0; i < SYSKEYS; i++)
		keys[i] = bytes_of("unused", i + 1);
	keys[SYSKEY_DESIRED] = bytes_of(DESIRED_KEY, DESIRED_KEY_LEN);
	keys[SYSKEY_OBSERVED] = bytes_of(DESIRED_OBSERVED_KEY, sizeof(DESIRED_OBSERVED_KEY) - 1);
	g = grid_new(1);
	g->configure = keep_config;
	for (uint32_t i = 0; i < 3; i++)
		start(i);
	settle(g, 3);
	run(g, 5 * ENV_SEC);
	return 0;
}

static int teardown(void **state)
{
	stop_all();
	for (uint32_t i = 0; i < NODES_MAX; i++)
		free(machines[i].file.data);
	memset(machines, 0, sizeof(machines));
	memset(settings, 0, sizeof(settings));
	grid_free(g);
	return 0;
}

static void job_done(void *ctx, int err)
{
	assert_int_equal(err, 0);
	--*(uint32_t *)ctx;
}

/* The first @n machines each add an entry at the same time. */
static void update(uint32_t n)
{
	struct desired_change changes[NODES_MAX];
	struct desired_job jobs[NODES_MAX];

	for (uint32_t i = 0; i < n; i++) {
		changes[i] = (struct desired_change){ .kind = DESIRED_REVOKED,
						      .name = machines[i].config.machine };
		jobs[i] = (struct desired_job){
			.changes = &changes[i], .n = 1, .done = job_done, .ctx = &n
		};
		desired_sync_submit(machines[i].hub.sync, &jobs[i]);
	}
	while (n)
		step(g);
}

static bool has_entry(uint32_t at, uint32_t of)
{
	return desired_find(desired_current(machines[at].hub.desired), DESIRED_REVOKED,
			    machines[of].config.machine);
}

static bool is_news(const struct letter *l)
{
	uint16_t type = be16_load(l->data + WIRE_OFF_TYPE);

	return type == WIRE_SYSKEYS_GOSSIP || type == WIRE_RING_DESCRIBE;
}

static void test_concurrent_updates_arrive_without_gossip(void **state)
{
	g->lost = is_news;
	update(3);
	run(g, 1100 * ENV_MS);
	for (uint32_t i = 0; i < 9; i++)
		assert_true(has_entry(i / 3, i % 3));
}

static void test_copy_is_fresh_only_with_a_quorum(void **state)
{
	update(1);
	for (int i = 0; i < 60; i++) {
		run(g, ENV_SEC);
		assert_true(desired_fresh(machines[2].hub.desired));
	}
	stop(0);
	stop(1);
	run(g, 6 * ENV_SEC);
	assert_false(desired_fresh(machines[2].hub.desired));
	stop(2);
	start(2);
	assert_true(has_entry(2, 0));
	start(1);
	run(g, 20 * ENV_SEC);
	assert_true(desired_fresh(machines[2].hub.desired));
}

static void test_lost_state_is_written_back(void **state)
{
	update(1);
	stop_all();
	for (uint32_t i = 0; i < 3; i++) {
		store_mem_destroy(g->peer[i].disk);
		g->peer[i].disk = NULL;
		if (i)
			machines[i].file.len = 0;
		start(i);
	}
	run(g, 30 * ENV_SEC);
	assert_true(has_entry(2, 0));
	assert_int_equal(desired_counters(machines[0].hub.desired)->restored, 1);
}

static void observe(uint32_t at, const char *value)
{
	const struct desired_change c = { "site-health", "a", .value = bytes_str(value) };
	uint32_t n = 1;
	struct desired_job job = { .changes = &c, .n = 1, .done = job_done, .ctx = &n };

	desired_sync_submit(machines[at].hub.sync, &job);
	while (n)
		step(g);
}

static bool has_observed(uint32_t at, const char *value)
{
	const struct desired_entry *e =
		desired_find(desired_current(machines[at].hub.desired), "site-health", "a");

	return e && bytes_eq(e->value, bytes_str(value));
}

static bool stored_state_has(const char *value)
{
	const struct bytes whole = syskeys_value(machines[0].hub.syskeys, SYSKEY_DESIRED);

	return memmem(whole.data, whole.len, value, strlen(value));
}

static void set_level(uint8_t level)
{
	for (uint32_t i = 0; i < 3; i++)
		g->peer[i].env.feature_level = level;
}

static void test_observed_change_leaves_the_state_alone(void **state)
{
	update(1);
	set_level(FEATURE_LEVEL_0_4);
	observe(0, "first");
	assert_true(stored_state_has("first"));

	set_level(FEATURE_LEVEL_0_5);
	g->lost = is_news;
	observe(1, "second");
	observe(2, "third");
	run(g, 1100 * ENV_MS);
	assert_true(stored_state_has("first") && has_observed(0, "third") &&
		    has_observed(1, "third"));
	run(g, 20 * ENV_SEC);
	assert_true(desired_fresh(machines[0].hub.desired));

	/* This node misses a wanted change, and needs both keys. */
	g->lost = NULL;
	stop(2);
	run(g, 10 * ENV_SEC);
	update(2);
	observe(0, "fourth");
	start(2);
	run(g, 20 * ENV_SEC);
	assert_true(stored_state_has("third") && has_observed(2, "fourth") && has_entry(2, 1));
	for (uint32_t i = 0; i < 3; i++)
		assert_int_equal(desired_counters(machines[i].hub.desired)->restored, 0);
}

static void written(struct txn_run *txn)
{
	job_done(txn->ctx, txn->status);
}

/* Leave the store with the latest digest and supplement, and the document of version 1. */
static void lose_document(void)
{
	uint8_t old[4096];
	struct buf b = buf_of(old, sizeof(old));
	struct txn_step write = { .kind = TXN_WRITE, .key = keys[SYSKEY_DESIRED] };
	uint32_t n = 1;
	struct txn_run txn = { .done = written, .ctx = &n, .steps = &write, .steps_n = 1 };
	struct bytes first;

	set_level(FEATURE_LEVEL_0_5);
	update(1);
	first = desired_current(machines[0].hub.desired)->encoded;
	assert_int_equal(buf_append(&b, first.data, first.len), 0);
	update(3);
	observe(0, "latest");
	run(g, 3 * ENV_SEC);
	assert_false(stored_state_has("latest"));
	write.value = buf_bytes(&b);
	assert_int_equal(txn_own_start(node_txns(g->peer[0].node), &txn), 0);
	while (n)
		step(g);
}

static void test_stale_document_is_written_back(void **state)
{
	lose_document();
	run(g, 5 * ENV_SEC);
	assert_true(stored_state_has("latest"));
}

static void keep_status(void *ctx, int err)
{
	*(int *)ctx = err;
}

static int try_update(uint32_t at)
{
	const struct desired_change c = { .kind = DESIRED_REVOKED, .name = "other" };
	int err = 1;
	struct desired_job job = { .changes = &c, .n = 1, .done = keep_status, .ctx = &err };

	desired_sync_submit(machines[at].hub.sync, &job);
	while (err > 0)
		step(g);
	return err;
}

static void test_update_waits_for_lost_version(void **state)
{
	lose_document();
	stop_all();
	for (uint32_t i = 0; i < 3; i++) {
		machines[i].file.len = 0;
		start(i);
	}
	settle(g, 3);
	run(g, 3 * ENV_SEC);
	assert_int_equal(try_update(0), -EHOSTUNREACH);
	assert_false(desired_fresh(machines[0].hub.desired));
	/* No node has that version any more. */
	run(g, 30 * ENV_SEC);
	assert_int_equal(try_update(0), 0);
	assert_true(has_entry(0, 0));
}

static void assert_lists(uint32_t at, uint32_t who, enum presence state)
{
	const struct roster_member *m = roster_find(machines[at].roster, &machines[who].id);

	assert_non_null(m);
	assert_int_equal(m->state, state);
	assert_string_equal(m->ring.machine, machines[who].config.machine);
}

static void test_members_need_no_quorum(void **state)
{
	stop_all();
	start(1);
	run(g, 30 * ENV_SEC);
	assert_lists(1, 0, PRESENCE_DOWN);
	assert_lists(1, 2, PRESENCE_DOWN);
	assert_non_null(strstr(machines[1].health.problems[HEALTH_node_down].text, "machine m2"));
	assert_int_equal(roster_remove(machines[1].roster, "m0"), 0);
	run(g, 10 * ENV_MS);
	stop(1);
	start(1);
	assert_lists(1, 0, PRESENCE_RETIRED);
	assert_lists(1, 2, PRESENCE_DOWN);
	/* The seed is gone, and this node has missed its removal. */
	start(2);
	run(g, 30 * ENV_SEC);
	for (uint32_t i = 1; i < 3; i++) {
		assert_true(node_serving(g->peer[i].node));
		assert_lists(i, 0, PRESENCE_RETIRED);
		assert_int_equal(machines[i].health.problems[HEALTH_node_down].level, HEALTH_OK);
	}
	start(0);
	run(g, 30 * ENV_SEC);
	stop(1);
	start(1);
	assert_lists(1, 0, PRESENCE_UP);
}

static void test_new_member_learns_of_dead_one(void **state)
{
	stop_all();
	start(0);
	start(1);
	start(3);
	run(g, 120 * ENV_SEC);
	stop(3);
	start(3);
	assert_lists(3, 2, PRESENCE_DOWN);
}

static uint64_t ms_until_listed(uint32_t at, uint32_t who, enum presence state)
{
	uint64_t start_ns = g->now_ns;

	while (roster_find(machines[at].roster, &machines[who].id)->state != state) {
		assert_true(g->now_ns - start_ns < 60 * ENV_SEC);
		step(g);
	}
	return (g->now_ns - start_ns) / ENV_MS;
}

static void test_failure_is_listed_in_time(void **state)
{
	stop(2);
	assert_in_range(ms_until_listed(0, 2, PRESENCE_SUSPECT), 0, 3500);
	assert_in_range(ms_until_listed(0, 2, PRESENCE_DOWN), 3000, 5500);
	/* Without a majority. */
	stop(1);
	assert_in_range(ms_until_listed(0, 1, PRESENCE_DOWN), 4000, 7500);
	start(1);
	assert_in_range(ms_until_listed(0, 1, PRESENCE_UP), 0, 3500);
	/* Without an entry. */
	start(2);
	run(g, 30 * ENV_SEC);
	stop_all();
	start(0);
	start(1);
	assert_in_range(ms_until_listed(0, 2, PRESENCE_DOWN), 4000, 6500);
}

static void test_no_member_is_evicted(void **state)
{
	struct ring *ring = node_ring(g->peer[0].node);
	struct wire_roster_entry e = { .addr = addr_of(5), .retired = true };

	for (e.addr.port = 1; e.addr.port < 2000; e.addr.port++) {
		be16_store(e.id.b, e.addr.port);
		members_heard(ring, &e.id, &e.addr);
		if (e.addr.port % 2 == 0)
			members_learn(ring, &e);
	}
	assert_int_equal(members_known(ring), 2 + 256 + MEMBERS_RETIRED_MAX);
	members_save(ring, true);
	run(g, 10 * ENV_MS);
	stop(0);
	start(0);
	assert_int_equal(roster_count(machines[0].roster, PRESENCE_UP), 3);
	assert_int_equal(roster_count(machines[0].roster, PRESENCE_RETIRED), MEMBERS_RETIRED_MAX);
}

static void assert_has_replicas(struct bytes encoded)
{
	char name[WIRE_VN_NAME_MAX + 1], text[REPLICA_TEXT_SIZE], wanted[REPLICA_TEXT_SIZE];
	struct wire_roster_service s;
	struct wire_roster_detail d;

	assert_int_equal(wire_set_decode(&wire_roster_detail_set, encoded, &d), 0);
	for (uint32_t i = 0; i < replicas; i++) {
		assert_true(detail_replica_find(&d, replica_name(i, name), &s, text));
		snprintf(wanted, sizeof(wanted), "%s, %u of 3 replicas vote, started %u times",
			 i % 3 ? "follower, standby" : "leader, running", 2 + i % 2, 2 + i);
		assert_true(bytes_eq(s.state, bytes_str(wanted)));
		assert_int_equal(s.good, i % 2);
	}
	assert_false(detail_replica_find(&d, replica_name(replicas, name), &s, text));
}

static void test_every_replica_has_a_state(void **state)
{
	struct roster_walk walk = { .services = true };
	const struct member *entry;

	replicas = 256;
	run(g, 10 * ENV_SEC);
	assert_int_equal(roster_walk_start(machines[1].roster, &walk), 0);
	while (walk.ring.state)
		step(g);
	assert_has_replicas(roster_find(machines[1].roster, &machines[0].id)->ring.detail);
	entry = members_by_id(node_ring(g->peer[1].node), &machines[0].id);
	assert_has_replicas(member_bytes(entry, MEMBER_SUMMARY));
	replicas = 0;
	run(g, ENV_SEC);
}

static uint32_t reports_sent;
static bool gossip_lost;

static bool count_reports(const struct letter *l)
{
	uint16_t type = be16_load(l->data + WIRE_OFF_TYPE);

	reports_sent += type == WIRE_SETTINGS_REPORT;
	return gossip_lost && type == WIRE_MEMBERS_ENTRIES && l->from == NODES_MAX - 1;
}

/* All machines but the last, which is more than a survey samples. */
static void grow(void)
{
	for (uint32_t i = 3; i < NODES_MAX - 1; i++)
		start(i);
	settle(g, NODES_MAX - 1);
	run(g, 15 * ENV_SEC);
	reports_sent = 0;
	gossip_lost = false;
	g->lost = count_reports;
}

static const struct machine_report *report_of(uint32_t at, uint32_t who)
{
	struct machine_report *m;

	cds_list_for_each_entry(m, &machines[at].reports.machines, node) {
		if (xos_id_eq(&m->peer.id, &machines[who].id))
			return m;
	}
	return NULL;
}

static void assert_all_have_report(uint32_t who)
{
	for (uint32_t i = 0; i < NODES_MAX && g->peer[i].node; i++) {
		const struct machine_report *m = report_of(i, who);

		assert_true(m && bytes_eq(m->text, bytes_str(settings[who])));
		assert_true(reports_complete(&machines[i].reports, machines[i].reports.started_ns));
	}
}

static void test_returning_member_gets_few_requests(void **state)
{
	grow();
	stop(4);
	run(g, 20 * ENV_SEC);
	assert_true(report_of(0, 4)->down);
	settings[4] = "shared lease 1\nlocal port 2\n";
	start(4);
	run(g, 20 * ENV_SEC);
	assert_all_have_report(4);
	/* A few nodes may see it before its entry arrives. Each exchanges two messages. */
	assert_in_range(reports_sent, 0, NODES_MAX / 2);
}

static bool lose_joins(const struct letter *l)
{
	return be16_load(l->data + WIRE_OFF_TYPE) == WIRE_RING_JOIN;
}

static void test_member_that_returns_without_arc_is_asked(void **state)
{
	grow();
	stop(4);
	for (uint32_t i = 0; i < NODES_MAX - 1; i++) {
		if (i != 4)
			placement_configure(node_ring(g->peer[i].node), ENV_SEC, false);
	}
	run(g, 60 * ENV_SEC);
	g->lost = lose_joins;
	settings[4] = "shared lease 1\noverride lease 1\n";
	start(4);
	run(g, 20 * ENV_SEC);
	assert_lists(0, 4, PRESENCE_JOINING);
	assert_all_have_report(4);

	/* After a restart of the whole grid it has no entry either. */
	stop_all();
	for (uint32_t i = 0; i < NODES_MAX - 1; i++)
		start(i);
	run(g, 20 * ENV_SEC);
	assert_null(members_by_id(node_ring(g->peer[0].node), &machines[4].id));
	for (uint32_t i = 0; i < NODES_MAX - 1; i++)
		assert_lists(i, 4, PRESENCE_JOINING);
	stop(4);
	run(g, 10 * ENV_SEC);
	assert_lists(0, 4, PRESENCE_DOWN);
}

static void join_without_gossip(void)
{
	grow();
	gossip_lost = true;
	settings[NODES_MAX - 1] = "shared lease 1\nlocal port 2\n";
	start(NODES_MAX - 1);
	run(g, 15 * ENV_SEC);
}

static void test_late_entry_causes_no_requests(void **state)
{
	join_without_gossip();
	gossip_lost = false;
	run(g, 40 * ENV_SEC);
	assert_all_have_report(NODES_MAX - 1);
	assert_int_equal(reports_sent, 0);
}

static void test_report_is_requested_if_no_entry_comes(void **state)
{
	join_without_gossip();
	run(g, 60 * ENV_SEC);
	assert_all_have_report(NODES_MAX - 1);
}

static void test_difference_is_confirmed_by_one_machine(void **state)
{
	grow();
	settings[0] = "shared lease 2\n";
	run(g, 12 * ENV_SEC);
	assert_non_null(machines[0].different);
	for (uint32_t i = 1; i < NODES_MAX - 1; i++)
		assert_ptr_equal(machines[i].different, report_of(i, 0));
	/* A request and a response for each machine. */
	assert_in_range(reports_sent, 2, 2 * (NODES_MAX - 1));
}

static bool lose_reports(const struct letter *l)
{
	uint16_t type = be16_load(l->data + WIRE_OFF_TYPE);

	return count_reports(l) || type == WIRE_MEMBERS_ENTRIES ||
	       (type == WIRE_SETTINGS_REPORT && l->from != 0 && l->from != 9);
}

static void test_silent_machines_hide_no_difference(void **state)
{
	grow();
	g->lost = lose_reports;
	settings[0] = "shared lease 2\n";
	run(g, 25 * ENV_SEC);
	assert_ptr_equal(machines[0].different, report_of(0, 9));
}

/* The longest retention is looked up at every poll, but only in the reports that are marked. */
static void test_common_override_is_not_marked(void **state)
{
	settings[0] = settings[1] = "shared lease 1\noverride lease 1\n";
	run(g, 5 * ENV_SEC);
	assert_false(report_of(0, 1)->overrides_shared);
	assert_true(report_of(2, 1)->overrides_shared);
	settings[0] = NULL;
	run(g, ENV_SEC);
	assert_true(report_of(0, 1)->overrides_shared);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_concurrent_updates_arrive_without_gossip,
						setup, teardown),
		cmocka_unit_test_setup_teardown(test_copy_is_fresh_only_with_a_quorum, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_lost_state_is_written_back, setup, teardown),
		cmocka_unit_test_setup_teardown(test_observed_change_leaves_the_state_alone, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_stale_document_is_written_back, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_update_waits_for_lost_version, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_members_need_no_quorum, setup, teardown),
		cmocka_unit_test_setup_teardown(test_new_member_learns_of_dead_one, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_failure_is_listed_in_time, setup, teardown),
		cmocka_unit_test_setup_teardown(test_no_member_is_evicted, setup, teardown),
		cmocka_unit_test_setup_teardown(test_every_replica_has_a_state, setup, teardown),
		cmocka_unit_test_setup_teardown(test_returning_member_gets_few_requests, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_member_that_returns_without_arc_is_asked,
						setup, teardown),
		cmocka_unit_test_setup_teardown(test_late_entry_causes_no_requests, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_report_is_requested_if_no_entry_comes, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_difference_is_confirmed_by_one_machine, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_silent_machines_hide_no_difference, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_common_override_is_not_marked, setup,
						teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
