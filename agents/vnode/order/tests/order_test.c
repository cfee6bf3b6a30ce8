// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Traces: files of commands ("> " in front) and what has to come of them. The
 * members of one group live in this process, in virtual time; messages take a
 * millisecond, disks are synced each millisecond. XOS_TRACE_UPDATE=1 writes
 * the files anew from what happens.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <glob.h>
#include <stdlib.h>

#include <common/tests/test_env.h>
#include <common/tests/test_msg.h>
#include <vnode/order/backup.h>
#include <vnode/order/order.h>
#include <vnode/order/tests/invariants.h>
#include <common/tests/store_mem.h>

#define NODES_MAX   5
#define QUEUE_MAX   4096
#define TIMERS_MAX  8
#define OUTPUT_MAX  (256 * 1024)
#define OPS_MAX	    4
#define GROUP	    77
#define TRACES	    "tools/testing/traces/order/*.trace"
#define UPDATE_FLAG "XOS_TRACE_UPDATE"

struct node {
	union {
		struct env env;
		struct test_env test;
	};
	int index;
	struct timers timers;
	struct timers_entry slots[TIMERS_MAX + 1];
	struct rng rng;
	struct store_mem_log *log;
	struct store_mem *store;
	void *memory;
	struct order *order;
	struct order_group *g;
	bool slow_disk;
	bool slow_store;
	bool renewed;
	bool silent;
	bool wants;
	unsigned int sent;
	size_t state_len;
	char state[1024];
};

static struct world {
	uint64_t now_ns;
	int n;
	struct node node[NODES_MAX];
	bool cut[NODES_MAX][NODES_MAX];
	struct timers net;
	struct timers_entry queue[QUEUE_MAX + 1];
	struct order_members members;
	struct order_op ops[OPS_MAX];
	bool quiet;
	char out[OUTPUT_MAX];
	size_t out_len;
} w;

__attribute__((format(printf, 1, 2))) static void say(const char *fmt, ...)
{
	va_list args;

	if (w.quiet)
		return;
	va_start(args, fmt);
	w.out_len += (size_t)vsnprintf(w.out + w.out_len, OUTPUT_MAX - w.out_len, fmt, args);
	va_end(args);
	assert_true(w.out_len < OUTPUT_MAX);
}

/* --- environment ----------------------------------------------------------------- */

static void deliver(const struct test_msg *m)
{
	const struct node *from = m->from, *to = m->to;
	const struct order_member *sender = &w.members.v[from->index];
	struct env_peer peer = { .id = sender->id, .addr = sender->addr };
	struct wire_header h;

	assert_int_equal(wire_header_decode(m->bytes, &h), 0);
	if (to->order && !w.cut[from->index][to->index])
		assert_true(order_recv(to->order, &peer, &h));
}

static int env_post(struct env *env, const struct xos_addr *to, enum env_channel channel,
		    struct bytes msg)
{
	assert_true(to->ip[15] < NODES_MAX);
	((struct node *)env)->sent++;
	test_msg_post(&w.net, test_msg_new(env, &w.node[to->ip[15]], channel, msg),
		      w.now_ns + ENV_MS, deliver);
	return 0;
}

/* --- service: a text that grows -------------------------------------------------- */

static bool service_apply(void *ctx, const struct order_entry *e)
{
	struct node *n = ctx;

	say("%d: applies %llu '%.*s'\n", n->index, (unsigned long long)e->index, (int)e->data.len,
	    (const char *)e->data.data);
	n->state_len += (size_t)snprintf(n->state + n->state_len, sizeof(n->state) - n->state_len,
					 "%.*s ", (int)e->data.len, (const char *)e->data.data);
	if (!n->silent)
		order_reply(n->g, e->session, e->seq, bytes_of(n->state, n->state_len));
	return true;
}

static void service_restore_begin(void *ctx, uint64_t index)
{
	struct node *n = ctx;

	say("%d: is restored at %llu\n", n->index, (unsigned long long)index);
	n->state_len = 0;
}

static bool service_restore_data(void *ctx, struct bytes data)
{
	struct node *n = ctx;

	memcpy(n->state + n->state_len, data.data, data.len);
	n->state_len += data.len;
	return true;
}

static void service_restore_end(void *ctx)
{
}

static void service_snapshot_wanted(void *ctx, uint64_t applied)
{
	((struct node *)ctx)->wants = true;
}

static void service_role(void *ctx, enum order_role role, uint64_t term, uint64_t leader)
{
	struct node *n = ctx;
	static const char *const names[] = { "follows", "asks", "stands", "leads" };

	if (role == ORDER_FOLLOWER && !leader)
		say("%d: knows no leader in term %llu\n", n->index, (unsigned long long)term);
	else
		say("%d: %s in term %llu\n", n->index, names[role], (unsigned long long)term);
}

static const struct order_service service = {
	.apply = service_apply,
	.restore_begin = service_restore_begin,
	.restore_data = service_restore_data,
	.restore_end = service_restore_end,
	.role = service_role,
	.snapshot_wanted = service_snapshot_wanted,
};

/* --- nodes ----------------------------------------------------------------------- */

static struct order_config config = {
	.groups_max = 1,
	.log_entries = 256,
	.log_bytes = 1024 * 1024,
	.trailing = 1,
	.sessions_max = 2,
	.keys_max = 2,
	.reply_max = 64,
	.chunk_bytes = 100,
};

static void node_boot(struct node *n)
{
	size_t size = order_arena_size(&config);
	struct xos_id id = { .b = { (uint8_t)(n->index + 1) } };
	struct arena arena;
	enum order_status status;
	int err;

	n->memory = calloc(1, size);
	arena_init(&arena, n->memory, size);
	timers_init(&n->timers, n->slots, TIMERS_MAX);
	test_env_init(&n->test, &w.now_ns, &n->timers, &n->rng);
	n->test.ops.send = env_post;
	n->order = order_init(&arena, &n->env, store_mem_log(n->log), store_mem_store(n->store),
			      &id, &config);
	n->state_len = 0;
	err = order_start(n->order);
	if (err) {
		say("%d: does not start: %s\n", n->index, strerror(-err));
		return;
	}
	if (n->renewed) {
		order_group_open(n->order, GROUP + 1, &service, n, &n->g);
		return;
	}
	status = order_group_open(n->order, GROUP, &service, n, &n->g);
	if (status == ORDER_BAD)
		status = order_group_create(n->order, GROUP, (uint64_t)n->index + 1, &w.members,
					    &service, n, &n->g);
	if (status != ORDER_OK)
		say("%d: %s\n", n->index, order_status_name(status));
}

static void node_crash(struct node *n)
{
	store_mem_log_crash(n->log, 0, 0);
	store_mem_crash(n->store, 0);
	free(n->memory);
	n->memory = NULL;
	n->order = NULL;
	n->g = NULL;
	for (int i = 0; i < OPS_MAX; i++) {
		if (w.ops[i].group && w.ops[i].state)
			w.ops[i] = (struct order_op){ 0 };
	}
}

static void world_start(int n)
{
	for (int i = 0; i < n; i++) {
		struct order_member *m = &w.members.v[w.members.n++];

		m->id.b[0] = (uint8_t)(i + 1);
		m->addr.ip[15] = (uint8_t)i;
		m->tag = (uint64_t)i + 1;
		m->roles = ORDER_VOTER;
	}
	w.n = n;
	timers_init(&w.net, w.queue, QUEUE_MAX);
	for (int i = 0; i < n; i++) {
		w.node[i].index = i;
		rng_seed(&w.node[i].rng, (uint64_t)i);
		w.node[i].log = store_mem_log_create(NULL);
		w.node[i].store = store_mem_create(NULL);
		node_boot(&w.node[i]);
	}
}

static void world_end(void)
{
	test_msgs_drop(&w.net);
	for (int i = 0; i < w.n; i++) {
		free(w.node[i].memory);
		store_mem_log_destroy(w.node[i].log);
		store_mem_destroy(w.node[i].store);
	}
	memset(&w, 0, sizeof(w));
}

/* One millisecond: what was on its way arrives, timers fire, disks are synced. */
static void step(void)
{
	w.now_ns += ENV_MS;
	timers_pass(&w.net, &w.now_ns, 0);
	for (int i = 0; i < w.n; i++) {
		struct node *d = &w.node[i];

		if (!d->order)
			continue;
		timers_pass(&d->timers, &w.now_ns, 0);
		if (!d->slow_disk)
			store_mem_log_sync(d->log, STORE_MEM_ALL);
		if (!d->slow_store)
			store_mem_sync(d->store, STORE_MEM_ALL);
		order_check(d->order);
	}
}

/* --- commands -------------------------------------------------------------------- */

static void op_done(struct order_op *op, enum order_status status, uint64_t index,
		    struct bytes reply)
{
	say("ends: %s, index %llu", order_status_name(status), (unsigned long long)index);
	if (reply.len)
		say(", '%.*s'", (int)reply.len, (const char *)reply.data);
	say("\n");
}

static struct order_op *free_op(void)
{
	struct order_op *op = w.ops;

	while (op < w.ops + OPS_MAX && op->state)
		op++;
	assert_true(op < w.ops + OPS_MAX);
	op->done = op_done;
	return op;
}

static void begun(enum order_status status)
{
	if (status != ORDER_OK)
		say("refused: %s\n", order_status_name(status));
}

static void show(void)
{
	static const char *const names[] = { "follower", "asking", "candidate", "leader" };

	for (int i = 0; i < w.n; i++) {
		struct order_info o;

		if (!w.node[i].g) {
			say("%d: down\n", i);
			continue;
		}
		order_group_info(w.node[i].g, &o);
		say("%d: %s, term %llu, entries %llu to %llu, stable %llu, commit %llu, applied "
		    "%llu, voters",
		    i, names[o.role], (unsigned long long)o.term, (unsigned long long)o.first,
		    (unsigned long long)o.last, (unsigned long long)o.stable,
		    (unsigned long long)o.commit, (unsigned long long)o.applied);
		for (uint32_t j = 0; j < o.members.n; j++) {
			if (o.members.v[j].roles & ORDER_VOTER)
				say(" %llu", (unsigned long long)o.members.v[j].tag - 1);
		}
		say("\n");
	}
}

static void snapshot(struct node *n)
{
	size_t taken;

	begun(order_snapshot_begin(n->g));
	if (order_snapshot_write(n->g, bytes_of(n->state, n->state_len), &taken) == ORDER_OK)
		order_snapshot_end(n->g);
}

/* The node loses all that it had, and begins a group of its own with the snapshot of another one. */
static void renew(struct node *n, struct node *from, bool damaged)
{
	struct order_member self = w.members.v[n->index];
	struct order_backup about, begun_with;
	enum order_status status;
	uint8_t copy[4096];
	struct bytes chunk;

	node_crash(n);
	store_mem_log_destroy(n->log);
	store_mem_destroy(n->store);
	n->log = store_mem_log_create(NULL);
	n->store = store_mem_create(NULL);
	n->renewed = true;
	node_boot(n);
	self.tag = 77;
	if (order_backup_chunk(from->g, UINT32_MAX, false, &begun_with, &chunk) != ORDER_BAD) {
		say("there is no snapshot\n");
		return;
	}
	begun(order_group_restore(n->order, GROUP + 1, &self, &begun_with, &service, n, &n->g));
	for (uint32_t i = 0; i < begun_with.chunks;) {
		assert_int_equal(order_backup_chunk(from->g, i, false, &about, &chunk), ORDER_OK);
		assert_true(about.snapshot == begun_with.snapshot);
		memcpy(copy, chunk.data, chunk.len);
		copy[chunk.len - 1] ^= damaged;
		status = order_restore_chunk(n->g, i, bytes_of(copy, chunk.len));
		if (status != ORDER_OK && status != ORDER_BUSY) {
			say("%d: chunk %u: %s\n", n->index, i, order_status_name(status));
			return;
		}
		i += status == ORDER_OK;
		step();
	}
	step();
	for (int i = 0; i < 100 && order_restored(n->g) == ORDER_BUSY; i++)
		step();
	say("%d: restored: %s, %u chunks\n", n->index, order_status_name(order_restored(n->g)),
	    begun_with.chunks);
}

static void change(struct node *n, const char *voters)
{
	struct order_members want = w.members;

	want.n = 0;
	for (int i = 0; i < w.n; i++) {
		if (strchr(voters, '0' + i))
			want.v[want.n++] = w.members.v[i];
	}
	begun(order_change(n->g, &want, free_op()));
}

static void propose(struct node *n, uint64_t session, uint64_t seq, const char *text)
{
	struct order_request r = { .session = session, .seq = seq, .data = bytes_str(text) };

	begun(order_propose(n->g, &r, free_op()));
}

static void wants(struct node *n)
{
	n->wants = false;
	for (int i = 0; i < 100; i++)
		step();
	say("%d: %s\n", n->index, n->wants ? "wants a snapshot" : "wants no snapshot");
}

/* Messages since it was asked last. */
static void sent(struct node *n)
{
	say("%d: sent %u messages\n", n->index, n->sent);
	n->sent = 0;
}

/* Entries without a word about them. */
static void many(struct node *n, long count)
{
	w.quiet = true;
	for (long i = 0; i < 3 * count + 400; i++) {
		if (i < 3 * count && i % 3 == 0)
			propose(n, 0, 0, "");
		step();
	}
	w.quiet = false;
}

static bool command_of_node(const char *name, struct node *n, const char *text, long a, long b)
{
	if (!strcmp(name, "propose"))
		propose(n, 0, 0, text);
	else if (!strcmp(name, "request"))
		propose(n, (uint64_t)a, (uint64_t)b, "r");
	else if (!strcmp(name, "session"))
		begun(order_session_open(n->g, 0, free_op()));
	else if (!strcmp(name, "read"))
		begun(order_read(n->g, free_op()));
	else if (!strcmp(name, "transfer"))
		begun(order_transfer(n->g, a ? (uint64_t)a + 1 : 0));
	else if (!strcmp(name, "suspect"))
		order_suspect(n->order, &w.members.v[a].id, true);
	else if (!strcmp(name, "rebuild"))
		order_rebuild(n->g);
	else if (!strcmp(name, "freeze"))
		w.now_ns += (uint64_t)a * ENV_MS;
	else if (!strcmp(name, "snapshot"))
		snapshot(n);
	else if (!strcmp(name, "change"))
		change(n, text);
	else if (!strcmp(name, "renew"))
		renew(n, &w.node[a], b);
	else if (!strcmp(name, "crash"))
		node_crash(n);
	else if (!strcmp(name, "boot"))
		node_boot(n);
	else if (!strcmp(name, "damage"))
		store_mem_log_flip(n->log, (uint64_t)a);
	else if (!strcmp(name, "slow"))
		n->slow_disk = a;
	else if (!strcmp(name, "stall"))
		n->slow_store = a;
	else if (!strcmp(name, "many"))
		many(n, a);
	else if (!strcmp(name, "wants"))
		wants(n);
	else if (!strcmp(name, "sent"))
		sent(n);
	else if (!strcmp(name, "silent"))
		n->silent = a;
	else if (!strcmp(name, "reply"))
		order_reply(n->g, (uint64_t)a, (uint64_t)b, bytes_str("late"));
	else
		return false;
	return true;
}

static void command(const char *line)
{
	char name[32] = "", text[64] = "";
	long who = 0, a = 0, b = 0;
	int n;

	if (sscanf(line, "wait %ld", &who) == 1) {
		while (who--)
			step();
		return;
	}
	if (sscanf(line, "start %ld", &who) == 1) {
		world_start((int)who);
		return;
	}
	if (sscanf(line, "cut %ld %ld", &who, &a) == 2) {
		w.cut[who][a] = true;
		return;
	}
	if (!strcmp(line, "heal")) {
		memset(w.cut, 0, sizeof(w.cut));
		return;
	}
	if (!strcmp(line, "show")) {
		show();
		return;
	}
	n = sscanf(line, "%31s %ld %63s %ld", name, &who, text, &b);
	a = strtol(text, NULL, 10);
	if (n < 2 || who >= w.n || !command_of_node(name, &w.node[who], text, a, b))
		fail_msg("no such command: %s", line);
}

/* Commands are copied, what they say goes behind them. */
static void run(const char *trace)
{
	char line[128];

	while (*trace) {
		size_t len = strcspn(trace, "\n");

		snprintf(line, sizeof(line), "%.*s", (int)len, trace);
		trace += len + (trace[len] == '\n');
		if (line[0] == '#' || !line[0])
			say("%s\n", line);
		if (strncmp(line, "> ", 2))
			continue;
		say("%s\n", line);
		command(line + 2);
	}
}

static char *load(const char *path)
{
	FILE *f = fopen(path, "r");
	char *text = calloc(1, OUTPUT_MAX);
	size_t len;

	assert_non_null(f);
	len = fread(text, 1, OUTPUT_MAX - 1, f);
	assert_true(len > 0);
	fclose(f);
	return text;
}

static void try_trace(const char *path)
{
	char *expected = load(path);
	bool same;
	FILE *f;

	run(expected);
	same = !strcmp(expected, w.out);
	if (!same && getenv(UPDATE_FLAG)) {
		f = fopen(path, "w");
		fputs(w.out, f);
		fclose(f);
	} else if (!same) {
		fail_msg("%s: this is what happens now:\n%s", path, w.out);
	}
	free(expected);
	world_end();
}

static void test_traces(void **state)
{
	glob_t found;

	assert_int_equal(glob(TRACES, 0, NULL, &found), 0);
	for (size_t i = 0; i < found.gl_pathc; i++)
		try_trace(found.gl_pathv[i]);
	globfree(&found);
}

/* --- one disk, two groups --------------------------------------------------------- */

static void wait_ms(int ms)
{
	while (ms--)
		step();
}

/* Far more than the log of the node has room for, with snapshots, so that little of it is needed. */
static void write_much(struct node *n)
{
	struct order_info info;

	for (int i = 0; i < 4000; i++) {
		propose(n, 0, 0, "0123456789012345678901234567890123456789");
		for (int ms = 0; ms < 100 && w.ops[0].state; ms++)
			step();
		assert_false(w.ops[0].state);
		if (i % 20)
			continue;
		snapshot(n);
		n->state_len = 0;
		w.out_len = 0;
		wait_ms(10);
	}
	order_group_info(n->g, &info);
	assert_true(info.applied > 4000);
}

/* A group whose snapshot is damaged stays on the disk, and the others can go on for ever. */
static void test_damaged(void **state)
{
	struct store_mem_config small = { .bytes_max = 256 * 1024 };
	struct order_config before = config;
	struct node *n = &w.node[0];

	config.groups_max = 2;
	config.wal_records = 50;
	/* The description is damaged, which is found at the opening, or what is in it. */
	for (uint64_t item = 0; item < 2; item++) {
		world_start(1);
		store_mem_log_destroy(n->log);
		n->log = store_mem_log_create(&small);
		free(n->memory);
		node_boot(n);
		wait_ms(1000);
		propose(n, 0, 0, "a");
		wait_ms(10);
		snapshot(n);
		wait_ms(10);
		assert_int_equal(store_mem_flip(n->store, item), 0);
		node_crash(n);
		node_boot(n);
		wait_ms(10);
		assert_int_equal(order_group_create(n->order, GROUP + 1, 1, &w.members, &service, n,
						    &n->g),
				 ORDER_OK);
		wait_ms(1000);
		write_much(n);
		node_crash(n);
		node_boot(n);
		wait_ms(10);
		assert_int_equal(order_group_open(n->order, GROUP, &service, n, &n->g),
				 ORDER_CLOSED);
		assert_int_equal(order_group_open(n->order, GROUP + 1, &service, n, &n->g),
				 ORDER_OK);
		assert_int_equal(order_group_drop(n->order, GROUP + 1), ORDER_BAD);
		assert_int_equal(order_group_drop(n->order, GROUP), ORDER_OK);
		wait_ms(1000);
		assert_int_equal(order_group_next(n->order, 0), GROUP + 1);
		world_end();
	}
	config = before;
}

/* --- a long snapshot -------------------------------------------------------------- */

static bool count_chunk(void *ctx, struct bytes key, struct bytes value)
{
	++*(uint32_t *)ctx;
	return true;
}

static uint32_t chunks_stored(void)
{
	uint32_t n = 0;

	assert_int_equal(store_scan(store_mem_store(w.node[0].store), bytes_str("order/"),
				    bytes_str("order0"), count_chunk, &n),
			 0);
	return n;
}

/* A snapshot of so many chunks, behind one more entry. */
static void make_long(uint32_t chunks)
{
	struct node *n = &w.node[0];
	uint8_t data[100] = { 0 };
	size_t taken;

	propose(n, 0, 0, "more");
	wait_ms(10);
	assert_int_equal(order_snapshot_begin(n->g), ORDER_OK);
	for (uint32_t i = 0; i < chunks;) {
		i += order_snapshot_write(n->g, bytes_of(data, sizeof(data)), &taken) == ORDER_OK;
		step();
	}
	order_snapshot_end(n->g);
	wait_ms(10);
}

/* What a newer one replaces goes at once, and so does all when the replica is deleted. */
static void test_long_snapshot(void **state)
{
	w.quiet = true;
	world_start(1);
	wait_ms(1000);
	make_long(900);
	assert_int_equal(chunks_stored(), 901);
	make_long(500);
	assert_int_equal(chunks_stored(), 501);
	order_group_delete(w.node[0].g);
	wait_ms(3);
	assert_int_equal(chunks_stored(), 0);
	world_end();
}

static bool wanted_after(struct node *n, int entries)
{
	n->wants = false;
	while (entries--) {
		propose(n, 0, 0, "0123456789");
		wait_ms(10);
	}
	wait_ms(100);
	return n->wants;
}

/* Another snapshot has to wait until the log is worth it, or needs the room. */
static void test_due(void **state)
{
	struct order_config before = config;

	config.snapshot_entries = 30;
	w.quiet = true;
	world_start(1);
	wait_ms(1000);
	make_long(1);
	assert_false(wanted_after(&w.node[0], 20));
	assert_true(wanted_after(&w.node[0], 20));
	make_long(100);
	assert_false(wanted_after(&w.node[0], 40));
	assert_true(wanted_after(&w.node[0], 40));
	world_end();
	config = before;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_traces),
		cmocka_unit_test(test_damaged),
		cmocka_unit_test(test_long_snapshot),
		cmocka_unit_test(test_due),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
