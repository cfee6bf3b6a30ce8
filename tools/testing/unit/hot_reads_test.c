// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Directed scenarios for reads that kernels answer (Documentation/design/lookup.rst): whole nodes,
 * each with the module's own read path.
 */
#include <common/tests/script_rig.h>

#include <gnutls/crypto.h>
#include <signal.h>
#include <sys/mman.h>
#include <unistd.h>

#include <common/base/siphash.h>
#include <common/env/level.h>
#include <kv/coordinator/hot/hot_priv.h>

#include <lookup_reads.h>

#define KEY	 "z-secret-key"
#define LEASE_NS (3 * ENV_SEC)
#define CLIENT	 3

static struct kernels {
	struct xosl_reads *reads[NODES_MAX];
	void *mem[NODES_MAX];
	struct xosl_table *arcs;
	uint32_t capacity;
	bool client;
	/* Nodes whose agents receive nothing, and nodes whose kernels do not. */
	uint32_t stopped;
	uint32_t unloaded;
	/* The last request and reply. */
	uint8_t request[2048], reply[2048];
	uint32_t request_len, reply_len;
	uint32_t asked;
	uint32_t results[XOSL_READ_RESULTS];
	/* Changes the reply on its way. */
	void (*meddle)(uint8_t *reply, uint32_t *len);
} kernels;

u64 ktime_get_boottime_ns(void)
{
	return script.g->now_ns;
}

static void send_dgram(void *ctx, const struct xos_addr *to, struct bytes dgram)
{
	test_send(ctx, to, ENV_DGRAM, dgram);
}

static int session_set(void *ctx, uint32_t number, const uint8_t *secret, uint32_t lifetime_ms)
{
	uint32_t i = peer_of(ctx)->index;

	if (kernels.unloaded & NODE(i))
		return -ENODEV;
	xosl_session_set(&kernels.reads[i]->session[number], secret, lifetime_ms);
	return 0;
}

static size_t page_size(void)
{
	return (size_t)sysconf(_SC_PAGESIZE);
}

static size_t mapping_size(void)
{
	return page_size() + hot_table_size(kernels.capacity);
}

static void kernel_free(uint32_t i)
{
	if (kernels.mem[i])
		munmap(kernels.mem[i], mapping_size());
	free(kernels.reads[i]);
}

/* A page boundary lies in the value of the first item; see interrupt(). */
static void configure(struct node_config *cfg, uint32_t i)
{
	size_t before = sizeof(struct xos_lookup_items) +
			offsetof(struct xos_lookup_set, item[0].data[256]);
	struct xosl_items items = { .sets = kernels.capacity / XOS_LOOKUP_WAYS };

	kernel_free(i);
	kernels.mem[i] = mmap(NULL, mapping_size(), PROT_READ | PROT_WRITE,
			      MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	kernels.reads[i] = calloc(1, sizeof(struct xosl_reads));
	assert_true(kernels.reads[i] && kernels.mem[i] != MAP_FAILED);
	items.table = (void *)((uint8_t *)kernels.mem[i] + page_size() - before);
	xosl_reads_init(kernels.reads[i], &items);
	cfg->hot = (struct hot_host){ .send = send_dgram,
				      .session_set = session_set,
				      .ctx = &script.g->peer[i].env,
				      .table = items.table,
				      .capacity = kernels.capacity };
	cfg->client = kernels.client && i == CLIENT;
	/* The default; with fewer, all reads are grouped. */
	cfg->ops_max = 128;
	cfg->repair_off = true;
}

static void kernel_answer(const struct letter *l)
{
	struct xos_addr to = addr_of(l->from);

	kernels.asked = l->to;
	kernels.request_len = kernels.reply_len = (uint32_t)l->len;
	memcpy(kernels.request, l->data, l->len);
	memcpy(kernels.reply, l->data, l->len);
	kernels.results[xosl_read_answer(kernels.reads[l->to], kernels.arcs, kernels.reply,
					 &kernels.reply_len)]++;
	assert_true(kernels.reply_len <= l->len);
	if (kernels.meddle)
		kernels.meddle(kernels.reply, &kernels.reply_len);
	if (kernels.reply_len)
		send_dgram(&script.g->peer[l->to].env, &to,
			   bytes_of(kernels.reply, kernels.reply_len));
}

/* The rules of a script apply to agents only. */
static bool lost(const struct letter *l)
{
	if (be32_load(l->data) != XOS_READ_MAGIC)
		return kernels.stopped & (NODE(l->to) | NODE(l->from)) || script_lost(l);
	assert_null(memmem(l->data, l->len, "secret", 6));
	if (!xosl_read_is_request(l->data, (u32)l->len))
		hot_recv_dgram(node_hot(node_at(l->to)), letter_bytes(l));
	else if (!(kernels.unloaded & NODE(l->to)))
		kernel_answer(l);
	return true;
}

static int setup(void **state)
{
	script_setup(state);
	kernels = (struct kernels){ .capacity = 64 };
	script.g->lost = lost;
	script.g->configure = configure;
	return 0;
}

static int teardown(void **state)
{
	script_teardown(state);
	for (uint32_t i = 0; i < NODES_MAX; i++)
		kernel_free(i);
	xosl_table_free(kernels.arcs);
	return 0;
}

static const struct hot_counters *counters(uint32_t i)
{
	return hot_counters(node_hot(node_at(i)));
}

static void admit(uint32_t i, const char *key)
{
	hot_table_admit(node_hot(node_at(i)), bytes_str(key));
}

/* What the kernel of a node has for a key now. Return: as xosl_items_read(). */
static int cached_copy(uint32_t i, const char *key, struct hot_copy *copy)
{
	static uint8_t data[XOS_LOOKUP_DATA_MAX];
	const struct hot_id_key *k = &node_hot(node_at(i))->id_key;
	const u64 id[2] = { siphash(k->half[0], key, strlen(key)),
			    siphash(k->half[1], key, strlen(key)) };
	int len = xosl_items_read(&kernels.reads[i]->items, id, true, data, sizeof(data));

	if (len >= 0)
		assert_true(hot_copy_decode(bytes_of(data, (size_t)len), true, copy));
	return len;
}

static bool cached(uint32_t i, const char *key)
{
	struct hot_copy copy;

	return cached_copy(i, key, &copy) >= 0;
}

/* Read until kernels answer. */
static void warm(uint32_t via, const char *key)
{
	uint64_t before = counters(via)->reads;

	for (int i = 0; counters(via)->reads == before; i++) {
		assert_true(i < 200);
		op_run(via, DHT_GET, key, NULL);
		pass(ENV_MS);
	}
}

static void start_warm(void)
{
	start(3);
	put_settled(0, KEY, "old-secret");
	warm(0, KEY);
}

static void start_client(void)
{
	kernels.client = true;
	start(3);
	boot(script.g, CLIENT);
	pass(5 * ENV_SEC);
}

/* --- what is served -------------------------------------------------------------- */

static void test_read_with_stopped_agents(void **state)
{
	start_warm();
	warm(0, "absent");
	kernels.stopped = NODE(1) | NODE(2);
	assert_reads(0, KEY, "old-secret");
	assert_int_equal(op_run(0, DHT_GET, "absent", NULL).op.status, -ENOENT);
	pass(LEASE_NS);
	assert_int_not_equal(op_run(0, DHT_GET, KEY, NULL).op.status, 0);
}

static void test_client_agent_gets_values(void **state)
{
	static char large[HOT_VALUE_MAX + 2];

	start_client();
	memset(large, 'x', HOT_VALUE_MAX + 1);
	put_settled(0, "large", large);
	for (int i = 0; i < 20; i++)
		assert_int_equal(op_run(CLIENT, DHT_GET, "large", NULL).op.len, HOT_VALUE_MAX + 1);
	assert_int_equal(counters(CLIENT)->reads, 0);
	/* A replica has the value itself. */
	warm(0, "large");
	assert_int_equal(op_run(0, DHT_GET, "large", NULL).op.len, HOT_VALUE_MAX + 1);

	put_settled(0, KEY, "secret");
	put_settled(0, "longest", large + 1);
	warm(CLIENT, KEY);
	warm(CLIENT, "longest");
	kernels.stopped = NODE(0) | NODE(1) | NODE(2);
	assert_reads(CLIENT, KEY, "secret");
	assert_int_equal(op_run(CLIENT, DHT_GET, "longest", NULL).op.len, HOT_VALUE_MAX);
}

static void test_module_unloaded(void **state)
{
	start_warm();
	kernels.unloaded = ALL;
	for (int i = 0; i < 200; i++)
		assert_reads(0, KEY, "old-secret");
	/* Each kernel delays one read. */
	assert_in_range(counters(0)->timeouts, 1, 2);
	kernels.unloaded = 0;
	pass(HOT_SESSION_NS);
	warm(0, KEY);
}

static void test_sessions_are_renewed(void **state)
{
	uint64_t before;

	start_warm();
	before = counters(0)->reads;
	for (int i = 0; i < 100; i++) {
		pass(HOT_SESSION_NS / 30);
		assert_reads(0, KEY, "old-secret");
	}
	/* The node also reads a few keys for itself. */
	assert_in_range(counters(0)->reads - before, 100, 105);
}

static void test_busy_coordinator_uses_stream(void **state)
{
	struct asked a[4 * HOT_TASKS_MAX];
	uint64_t before;

	start_warm();
	before = counters(0)->reads;
	for (int round = 0; round < 10; round++) {
		for (size_t i = 0; i < 4 * HOT_TASKS_MAX; i++)
			op_start(&a[i], 0, DHT_GET, KEY, NULL);
		pass(10 * ENV_MS);
	}
	assert_in_range(counters(0)->reads - before, 1, HOT_TASKS_MAX);
	warm(0, KEY);
}

static void test_cancelled_read(void **state)
{
	struct asked cancelled, other;

	start_warm();
	put_settled(0, "other", "value");
	op_start(&cancelled, 0, DHT_GET, KEY, NULL);
	node_op_cancel(node_at(0), &cancelled.op);
	op_start(&other, 0, DHT_GET, "other", NULL);
	pass(100 * ENV_MS);
	assert_false(cancelled.done);
	assert_string_equal(other.value, "value");
}

static void test_scan_keeps_hot_items(void **state)
{
	char key[32];

	kernels.capacity = XOS_LOOKUP_WAYS;
	start_warm();
	for (int i = 0; i < 300; i++) {
		snprintf(key, sizeof(key), "scan-%d", i);
		admit(kernels.asked, key);
		if (i % 3 == 0)
			assert_true(cached(kernels.asked, KEY));
	}
	/* An item that is no longer read makes way. */
	for (int i = 0; i < 4 * XOS_LOOKUP_USES_MAX; i++) {
		snprintf(key, sizeof(key), "scan-%d", i);
		admit(kernels.asked, key);
	}
	assert_false(cached(kernels.asked, KEY));
}

static void test_owners_from_kernel(void **state)
{
	start_client();
	put_settled(0, KEY, "secret");
	warm(CLIENT, KEY);
	kernels.arcs = xosl_table_alloc(1, 3);
	for (uint32_t class = 0; class < 3; class ++) {
		uint32_t i = class_of(0) == class ? 0 : class_of(1) == class ? 1 : 2;
		struct xosl_owner o = { .port = addr_of(i).port, .epoch = view_of(i).arc.epoch };

		memcpy(o.id, node_id(node_at(i))->b, sizeof(o.id));
		memcpy(o.addr, addr_of(i).ip, sizeof(o.addr));
		assert_int_equal(xosl_table_add(kernels.arcs, class, kernels.reply, 0, &o), 0);
		dht_owner_drop(node_dht(node_at(CLIENT)), node_id(node_at(i)));
	}
	assert_int_equal(xosl_table_finish(kernels.arcs), 0);
	drop(NODE(CLIENT), ALL, WIRE_RING_FIND);
	assert_reads(CLIENT, KEY, "secret");
	assert_int_equal(counters(CLIENT)->owners, 3);
}

/* --- items ----------------------------------------------------------------------- */

/* The write is acknowledged, but the replicas that voted have not received the decision. */
static void write_undecided(void)
{
	start_client();
	put_settled(0, KEY, "old");
	warm(0, KEY);
	delay(NODE(CLIENT), ALL, TXN(DECIDE));
	put(CLIENT, KEY, "new");
}

static void test_vote_invalidates(void **state)
{
	write_undecided();
	for (uint32_t i = 0; i < 3; i++)
		assert_false(cached(i, KEY));
	assert_reads(0, KEY, "new");
}

static void test_locked_key_is_not_admitted(void **state)
{
	write_undecided();
	admit(1, KEY);
	assert_false(cached(1, KEY));
	heal();
	deliver_delayed();
	pass(50 * ENV_MS);
	admit(1, KEY);
	assert_true(cached(1, KEY));
}

/* Node @lagging misses a write and keeps its item. */
static void write_without(uint32_t lagging)
{
	uint32_t via = (lagging + 1) % 3;

	admit(lagging, KEY);
	drop(NODE(via), NODE(lagging), WIRE_TXN_ASK);
	put_settled(via, KEY, "new");
	assert_true(cached(lagging, KEY) && !stores(lagging, KEY, "new"));
}

static void test_unsynced_version_is_not_admitted(void **state)
{
	start_warm();
	write_without(1);
	script.stalled = NODE(1);
	drop(NODE(0), NODE(2), WIRE_DHT_READ);
	drop(NODE(0), NODE(2), WIRE_DHT_WRITE);
	kernels.unloaded = ALL;
	op_run(0, DHT_GET, KEY, NULL);
	assert_true(stores(1, KEY, "new"));
	admit(1, KEY);
	assert_false(cached(1, KEY));
}

static void test_item_ends_with_lease(void **state)
{
	start_warm();
	admit(1, KEY);
	pass(2 * LEASE_NS);
	drop(NODE(1), ALL, WIRE_RING_RENEW);
	while (serves(1, class_of(1), KEY)) {
		assert_true(cached(1, KEY));
		pass(ENV_MS);
	}
	assert_false(cached(1, KEY));
}

static void only_owners_cache(void)
{
	for (uint32_t i = 0; i < 3; i++)
		assert_true(serves(i, class_of(i), KEY) || !cached(i, KEY));
}

static void test_item_ends_with_transfer(void **state)
{
	start_warm();
	for (uint32_t i = 0; i < 3; i++)
		admit(i, KEY);
	script.invariant = only_owners_cache;
	boot(script.g, 3);
	WAIT_UNTIL(serves(3, class_of(3), KEY));
}

static void cached_epochs_are_current(void)
{
	struct ring_epochs now;
	struct hot_copy copy;

	ring_epochs(node_ring(node_at(0)), bytes_str(KEY), &now);
	if (cached_copy(0, KEY, &copy) >= 0)
		assert_memory_equal(copy.said.epochs.v, now.v, sizeof(now.v));
}

/* Node 2 is cut off, and only node 0 records a takeover of its class. */
static void record_takeover_at_0(void)
{
	struct wire_ring_renew m = { .query_id = 1,
				     .claim = true,
				     .level = FEATURE_LEVEL_MAX,
				     .has_level = true,
				     .at = bytes_str(KEY) };
	struct ring_epochs e;

	partition(NODE(2), ALL);
	pass(2 * LEASE_NS);
	admit(0, KEY);
	assert_true(cached(0, KEY));
	m.arc.class = class_of(2);
	m.arc.epoch = 2ULL << 32;
	inject(1, 0, &wire_ring_renew_msg, &m);
	pass(100 * ENV_MS);
	ring_epochs(node_ring(node_at(0)), bytes_str(KEY), &e);
	assert_int_equal(e.v[class_of(2)], m.arc.epoch);
}

static void test_item_ends_with_epoch(void **state)
{
	start_warm();
	script.invariant = cached_epochs_are_current;
	record_takeover_at_0();
	pass(LEASE_NS);
}

/* --- an update and a read at the same time --------------------------------------- */

static char long_old[1001], long_new[1001];
static void (*interrupter)(void);
static uint32_t interrupts;

static uint8_t *second_page(void)
{
	return (uint8_t *)kernels.mem[1] + page_size();
}

static void on_fault(int signo)
{
	mprotect(second_page(), page_size(), PROT_READ | PROT_WRITE);
	interrupts++;
	interrupter();
}

/* Run @other when @first is halfway through the value of the first item of node 1. */
static void interrupt(void (*first)(void), void (*other)(void))
{
	struct sigaction action = { .sa_handler = on_fault }, old;

	interrupter = other;
	interrupts = 0;
	sigaction(SIGSEGV, &action, &old);
	mprotect(second_page(), page_size(), PROT_NONE);
	first();
	sigaction(SIGSEGV, &old, NULL);
	assert_int_equal(interrupts, 1);
}

static bool read_hit;

static void read_first(void)
{
	read_hit = cached(1, "first");
}

static void replace_first(void)
{
	/* Without a use, the first item is the next to be replaced. */
	kernels.reads[1]->items.table->set[0].uses[0] = 0;
	admit(1, "fifth");
}

static void start_full_set(void)
{
	static const char *const keys[] = { "first", "second", "third", "fourth" };

	kernels.capacity = XOS_LOOKUP_WAYS;
	start(3);
	put_settled(0, "first", memset(long_old, 'o', sizeof(long_old) - 1));
	put_settled(0, "fifth", memset(long_new, 'n', sizeof(long_new) - 1));
	for (size_t i = 0; i < XOS_LOOKUP_WAYS; i++)
		admit(1, keys[i]);
	assert_true(cached(1, "first"));
}

static void rewrite_first(void)
{
	admit(1, "first");
}

static void test_read_during_update(void **state)
{
	start_full_set();
	interrupt(rewrite_first, read_first);
	assert_false(read_hit);
	assert_true(cached(1, "first"));
}

static void test_update_during_read(void **state)
{
	start_full_set();
	interrupt(read_first, replace_first);
	assert_false(read_hit);
	assert_true(cached(1, "fifth"));
}

/* --- quorums --------------------------------------------------------------------- */

static void test_lagging_coordinator(void **state)
{
	start_warm();
	write_without(0);
	admit(1, KEY);
	admit(2, KEY);
	assert_reads(0, KEY, "new");
	assert_int_equal(counters(0)->disagreed, 1);
}

static void test_one_kernel_is_no_quorum(void **state)
{
	uint32_t first;

	start_client();
	put_settled(0, KEY, "old");
	warm(CLIENT, KEY);
	for (first = 0; !cached(first, KEY); first++)
		;
	write_without(first);
	assert_reads(CLIENT, KEY, "new");
}

/* Node 2 has been superseded, but its kernel has not got the news. */
static void test_kernels_must_agree_on_epochs(void **state)
{
	struct xos_lookup_items *table;

	kernels.unloaded = NODE(1);
	start_warm();
	table = kernels.reads[2]->items.table;
	record_takeover_at_0();
	WAIT_UNTIL(serves(0, class_of(0), KEY));
	table->lease_end_ns = UINT64_MAX;
	assert_true(cached(2, KEY));
	kernels.stopped = NODE(1);
	assert_int_not_equal(op_run(0, DHT_GET, KEY, NULL).op.status, 0);
	assert_int_equal(counters(0)->disagreed, 1);
}

/* --- datagrams ------------------------------------------------------------------- */

static uint8_t recorded[2048];
static uint32_t recorded_len;

static void replay(uint8_t *reply, uint32_t *len)
{
	memcpy(reply, recorded, recorded_len);
	*len = recorded_len;
}

/* The coordinator lags, and the old reply confirms its version. */
static void test_replayed_reply(void **state)
{
	start_warm();
	memcpy(recorded, kernels.reply, sizeof(recorded));
	recorded_len = kernels.reply_len;
	write_without(0);
	kernels.meddle = replay;
	assert_reads(0, KEY, "new");
}

static void flip_last_bit(uint8_t *reply, uint32_t *len)
{
	reply[*len - XOS_READ_TAG_LEN - 1] ^= be16_load(reply + XOS_READ_OFF_LEN) >
					      HOT_HEAD_EPOCHS + 3 * 8 + 1;
}

static void test_altered_reply(void **state)
{
	start_client();
	put_settled(0, KEY, "secret");
	warm(CLIENT, KEY);
	kernels.meddle = flip_last_bit;
	assert_reads(CLIENT, KEY, "secret");
}

/* Hand the kernel the last request again, cut to @len and with one bit flipped unless @bit is -1. */
static enum xosl_read_result request_again(uint32_t len, int bit)
{
	uint8_t *data = malloc(len);
	enum xosl_read_result result = XOSL_READ_DROP_AUTH;
	uint32_t reply_len = len;

	memcpy(data, kernels.request, len);
	if (bit >= 0)
		data[bit / 8] ^= (uint8_t)(1 << bit % 8);
	if (xosl_read_is_request(data, len))
		result = xosl_read_answer(kernels.reads[kernels.asked], NULL, data, &reply_len);
	assert_true(reply_len <= len);
	free(data);
	return result;
}

static void test_requests_are_checked(void **state)
{
	const uint32_t unpadded = XOS_READ_OVERHEAD + XOS_READ_ID_LEN;
	struct xosl_session *session, unused;

	start_warm();
	session = &kernels.reads[kernels.asked]->session[be16_load(kernels.request + 4)];
	unused = *session;
	assert_reads(0, KEY, "old-secret");
	assert_int_equal(request_again(kernels.request_len, -1), XOSL_READ_DROP_REPLAY);
	*session = unused;
	for (int bit = 0; bit < (int)unpadded * 8; bit++)
		assert_int_equal(request_again(kernels.request_len, bit), XOSL_READ_DROP_AUTH);
	for (uint32_t len = 1; len < unpadded; len++)
		assert_int_equal(request_again(len, -1), XOSL_READ_DROP_AUTH);
	assert_int_equal(request_again(kernels.request_len - 1, -1), XOSL_READ_MISS_PAD);
	*session = unused;
	assert_int_equal(request_again(kernels.request_len, -1), XOSL_READ_HIT);
	*session = unused;
	session->top += 100;
	session->seen = 1;
	assert_int_equal(request_again(kernels.request_len, -1), XOSL_READ_DROP_REPLAY);
	*session = unused;
	pass(HOT_SESSION_NS);
	assert_int_equal(request_again(kernels.request_len, -1), XOSL_READ_DROP_AUTH);
}

/* Decrypt with GnuTLS, as linux/xos_lookup_read.h specifies. */
static void assert_rfc8439(const uint8_t *dgram, uint8_t direction)
{
	uint16_t number = be16_load(dgram + XOS_READ_OFF_SESSION);
	gnutls_datum_t key = { kernels.reads[kernels.asked]->session[number].key, 32 };
	const uint8_t *counter = dgram + XOS_READ_OFF_COUNTER;
	const uint8_t nonce[12] = {
		[4] = counter[3], counter[2], counter[1], counter[0], direction
	};
	size_t len = be16_load(dgram + XOS_READ_OFF_LEN);
	uint8_t plain[XOS_READ_BODY_MAX];
	gnutls_aead_cipher_hd_t cipher;
	int err;

	assert_int_equal(gnutls_aead_cipher_init(&cipher, GNUTLS_CIPHER_CHACHA20_POLY1305, &key),
			 0);
	err = gnutls_aead_cipher_decrypt(cipher, nonce, sizeof(nonce), dgram, XOS_READ_OFF_BODY, 16,
					 dgram + XOS_READ_OFF_BODY, len + 16, plain, &len);
	gnutls_aead_cipher_deinit(cipher);
	assert_int_equal(err, 0);
}

static void test_each_direction_has_its_nonce(void **state)
{
	start_warm();
	assert_rfc8439(kernels.request, 0);
	assert_rfc8439(kernels.reply, 1);
}

static void test_cipher_at_every_length(void **state)
{
	uint8_t secret[XOS_LOOKUP_AEAD_KEY_LEN], plain[HOT_DGRAM_MAX], ours[HOT_DGRAM_MAX];
	const uint8_t nonce[12] = { [4] = 1, 2, 3, 4, 5, 6, 7, 8 };
	const uint64_t number = 0x0807060504030201;
	gnutls_datum_t key = { secret, sizeof(secret) };
	gnutls_aead_cipher_hd_t cipher;

	for (size_t i = 0; i < sizeof(plain); i++)
		plain[i] = secret[i % sizeof(secret)] = (uint8_t)(i * i + i / 7);
	assert_int_equal(gnutls_aead_cipher_init(&cipher, GNUTLS_CIPHER_CHACHA20_POLY1305, &key),
			 0);
	for (uint32_t len = 0; len <= XOS_READ_BODY_MAX; len++) {
		uint8_t theirs[HOT_DGRAM_MAX];
		size_t sealed = sizeof(theirs), flipped = len * 13 % (XOS_READ_OVERHEAD + len);

		assert_int_equal(gnutls_aead_cipher_encrypt(cipher, nonce, sizeof(nonce), plain,
							    XOS_READ_OFF_BODY, XOS_READ_TAG_LEN,
							    plain + XOS_READ_OFF_BODY, len, theirs,
							    &sealed),
				 0);
		memcpy(ours, plain, sizeof(ours));
		xosl_aead_seal(ours, len, number, secret);
		assert_memory_equal(ours + XOS_READ_OFF_BODY, theirs, sealed);
		ours[flipped] ^= 1;
		assert_false(xosl_aead_open(ours, len, number, secret));
		ours[flipped] ^= 1;
		assert_true(xosl_aead_open(ours, len, number, secret));
		assert_memory_equal(ours, plain, XOS_READ_OFF_BODY + len);
	}
	gnutls_aead_cipher_deinit(cipher);
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_read_with_stopped_agents),
		TEST(test_client_agent_gets_values),
		TEST(test_module_unloaded),
		TEST(test_sessions_are_renewed),
		TEST(test_busy_coordinator_uses_stream),
		TEST(test_cancelled_read),
		TEST(test_scan_keeps_hot_items),
		TEST(test_owners_from_kernel),
		TEST(test_vote_invalidates),
		TEST(test_locked_key_is_not_admitted),
		TEST(test_unsynced_version_is_not_admitted),
		TEST(test_item_ends_with_lease),
		TEST(test_item_ends_with_transfer),
		TEST(test_item_ends_with_epoch),
		TEST(test_read_during_update),
		TEST(test_update_during_read),
		TEST(test_lagging_coordinator),
		TEST(test_one_kernel_is_no_quorum),
		TEST(test_kernels_must_agree_on_epochs),
		TEST(test_replayed_reply),
		TEST(test_altered_reply),
		TEST(test_requests_are_checked),
		TEST(test_each_direction_has_its_nonce),
		cmocka_unit_test(test_cipher_at_every_length),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
