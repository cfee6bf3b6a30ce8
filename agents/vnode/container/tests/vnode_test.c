// SPDX-License-Identifier: GPL-2.0-or-later
/* The container between a log and a host that both do what the test says. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <string.h>
#include <sys/mman.h>

#include <common/base/assert.h>
#include <common/env/timers_pass.h>
#include <vnode/container/vnode.h>

#define TIMERS_MAX 16
#define MAKER	   5
/* Chunks of a state that no host is sent at once. */
#define CHUNKS	   100

static struct world {
	struct env env;
	uint64_t now_ns;
	struct timers timers;
	struct timers_entry slots[TIMERS_MAX + 1];
	struct vnode *v;
	void *memory;
	uint64_t index;
	bool applying;
	bool no_snapshot;
	uint32_t snapshots;
	uint32_t unfit;
	uint32_t rebuilds;
	uint32_t told;
	uint32_t lines;
	uint8_t proposal[32768];
	size_t proposed;
	size_t taken;
	uint32_t chunks;
	uint32_t requests;
} w;

/* --- environment ----------------------------------------------------------------- */

static uint64_t env_clock(struct env *env)
{
	return w.now_ns;
}

static uint64_t env_dice(struct env *env)
{
	return w.now_ns * 7 + 4;
}

static void env_arm(struct env *env, struct env_timer *timer, uint64_t delay_ns)
{
	timers_set(&w.timers, timer, w.now_ns + delay_ns);
}

static void env_disarm(struct env *env, struct env_timer *timer)
{
	timers_cancel(&w.timers, timer);
}

static void env_line(struct env *env, enum env_level level, enum env_subsys subsys, const char *fmt,
		     va_list args)
{
	w.lines++;
}

static const struct env_ops env_ops = {
	.now = env_clock,
	.wall = env_clock,
	.random = env_dice,
	.timer_set = env_arm,
	.timer_cancel = env_disarm,
	.log = env_line,
};

static void pass(uint64_t ns)
{
	timers_pass(&w.timers, &w.now_ns, ns);
}

/* --- what the container asks for --------------------------------------------------- */

static bool op_propose(void *ctx, struct bytes entry)
{
	struct wire_vn_done done;

	if (!wire_vn_done_decode(entry, &done))
		w.told += done.indexes.n;
	assert_true(entry.len <= sizeof(w.proposal));
	memcpy(w.proposal, entry.data, entry.len);
	w.proposed = entry.len;
	return true;
}

static bool op_roomy(void *ctx)
{
	return true;
}

static void op_answer(void *ctx, const struct vnode_answer *a)
{
}

static void op_nothing(void *ctx)
{
}

static void op_unfit(void *ctx)
{
	w.unfit++;
}

static void op_rebuild(void *ctx)
{
	w.rebuilds++;
}

static void op_take(void *ctx, struct bytes msg)
{
}

static void op_host_send(void *ctx, struct bytes msg)
{
	struct wire_header h;

	assert_int_equal(wire_header_decode(msg, &h), 0);
	w.chunks += h.type == WIRE_VH_CHUNK;
	w.requests += h.type == WIRE_VH_REQUEST;
	w.taken += msg.len;
}

/* A large state, behind what it is. */
static struct bytes op_image_read(void *ctx, uint64_t *pos)
{
	static const uint8_t data[WIRE_VH_CHUNK_MAX];
	static uint8_t room[WIRE_VH_CHUNK_MAX + 256];
	struct wire_vn_spec spec = { .about = { .name = bytes_str("test"),
						.path = bytes_str("test.so"),
						.config = bytes_str("") } };
	struct wire_vh_chunk chunk = { .data = bytes_of(data, sizeof(data)),
				       .last = *pos == CHUNKS };
	struct buf b = buf_of(room, sizeof(room));

	if (*pos > CHUNKS)
		return bytes_of(NULL, 0);
	assert_int_equal(*pos ? wire_vh_chunk_encode(&chunk, &b) : wire_vn_spec_encode(&spec, &b),
			 0);
	++*pos;
	return buf_bytes(&b);
}

static const struct progress *op_progress(void *ctx)
{
	return NULL;
}

/* The log labels a snapshot with the last entry that was applied before it was asked. */
static bool op_image_begin(void *ctx)
{
	assert_false(w.applying);
	w.snapshots += !w.no_snapshot;
	return !w.no_snapshot;
}

static void op_image_end(void *ctx, bool good)
{
}

static const struct vnode_ops ops = {
	.propose = op_propose,
	.roomy = op_roomy,
	.answer = op_answer,
	.resume = op_nothing,
	.unfit = op_unfit,
	.rebuild = op_rebuild,
	.host_begin = op_nothing,
	.host_send = op_host_send,
	.host_end = op_nothing,
	.progress = op_progress,
	.image_read = op_image_read,
	.image_begin = op_image_begin,
	.image_write = op_take,
	.image_end = op_image_end,
};

static bool apply(struct bytes entry)
{
	struct vnode_entry e = { .index = w.index + 1, .time_ns = w.now_ns, .data = entry };
	bool taken;

	w.applying = true;
	taken = vnode_apply(w.v, &e);
	w.applying = false;
	w.index += taken;
	return taken;
}

#define APPLY(msg, ...)                                             \
	({                                                          \
		uint8_t _room[4096];                                \
		struct buf _b = buf_of(_room, sizeof(_room));       \
		struct wire_##msg _m = { __VA_ARGS__ };             \
                                                                    \
		assert_int_equal(wire_##msg##_encode(&_m, &_b), 0); \
		apply(buf_bytes(&_b));                              \
	})

#define HOST_SAYS(msg, ...)                                                   \
	do {                                                                  \
		uint8_t _room[4096];                                          \
		struct buf _b = buf_of(_room, sizeof(_room));                 \
		struct wire_##msg _m = { __VA_ARGS__ };                       \
		struct wire_header _h;                                        \
                                                                              \
		assert_int_equal(wire_##msg##_encode(&_m, &_b), 0);           \
		assert_int_equal(wire_header_decode(buf_bytes(&_b), &_h), 0); \
		assert_true(vnode_host_message(w.v, &_h));                    \
	} while (0)

static void begin(uint32_t policy)
{
	size_t size = (vnode_arena_size(1) + 4095) & ~(size_t)4095;
	struct arena arena;

	memset(&w, 0, sizeof(w));
	w.env.ops = &env_ops;
	w.now_ns = ENV_SEC;
	timers_init(&w.timers, w.slots, TIMERS_MAX);
	w.memory = mmap(NULL, size, PROT_READ | PROT_WRITE,
			MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	assert_true(w.memory != MAP_FAILED);
	arena_init(&arena, w.memory, size);
	w.v = vnode_create(&arena, 1, &w.env, &ops, &w, "/services", 1);
	assert_true(APPLY(vn_spec, .about = { .name = bytes_str("test"),
					      .path = bytes_str("test.so"),
					      .config = bytes_str(""),
					      .policy = policy }));
}

static void end(void)
{
	vnode_stop(w.v);
	munmap(w.memory, (vnode_arena_size(1) + 4095) & ~(size_t)4095);
}

/* --- tests ----------------------------------------------------------------------- */

/*
 * An update of which only a part was ordered is in the way of snapshots, and whoever
 * leads next has it ended. The snapshot comes behind the entry that does that.
 */
static void test_half_update(void **state)
{
	begin(WIRE_VN_POLICY_HOT);
	HOST_SAYS(vh_ready, .name = bytes_str("test"));
	assert_true(APPLY(vn_update, .maker = MAKER, .change = bytes_str("half")));
	vnode_snapshot_wanted(w.v);
	pass(50 * ENV_MS);
	assert_int_equal(w.snapshots, 0);
	assert_int_equal(w.proposed, 0);
	vnode_role(w.v, true);
	pass(100 * ENV_MS);
	assert_true(w.proposed);
	assert_true(apply(bytes_of(w.proposal, w.proposed)));
	pass(0);
	assert_int_equal(w.snapshots, 1);
	end();
}

/* What is kept is never more than there is room for, also when no snapshot can begin. */
static void test_full(void **state)
{
	uint32_t n = 0;

	begin(WIRE_VN_POLICY_ACTIVE);
	HOST_SAYS(vh_ready, .name = bytes_str("test"));
	w.no_snapshot = true;
	while (n <= VNODE_ENTRIES_MAX && APPLY(vn_noop, .count = 1))
		n++;
	assert_int_equal(n, VNODE_ENTRIES_MAX);
	pass(ENV_SEC);
	assert_false(APPLY(vn_noop, .count = 1));
	w.no_snapshot = false;
	pass(ENV_SEC);
	assert_int_equal(w.snapshots, 1);
	HOST_SAYS(vh_chunk, .last = true);
	assert_true(APPLY(vn_noop, .count = 1));
	end();
}

/* Where the service does not run another replica should lead. */
static void test_unfit(void **state)
{
	begin(WIRE_VN_POLICY_ACTIVE);
	vnode_role(w.v, true);
	pass(ENV_SEC);
	assert_int_equal(w.unfit, 0);
	HOST_SAYS(vh_failed, .text = bytes_str("no such file"));
	pass(ENV_SEC);
	assert_int_equal(w.unfit, 1);
	end();
}

/* Nor does one run that crashes while it is loaded, but once may be an accident. */
static void test_crash_loading(void **state)
{
	begin(WIRE_VN_POLICY_ACTIVE);
	vnode_role(w.v, true);
	vnode_host_gone(w.v);
	pass(ENV_SEC);
	HOST_SAYS(vh_ready, .name = bytes_str("test"));
	vnode_host_gone(w.v);
	pass(ENV_SEC);
	vnode_host_gone(w.v);
	pass(ENV_SEC);
	assert_int_equal(w.unfit, 0);
	vnode_host_gone(w.v);
	pass(ENV_SEC);
	assert_int_equal(vnode_host_state(w.v), VNODE_HOST_BROKEN);
	assert_int_equal(w.unfit, 1);
	end();
}

/* The log hears once why a service does not run, until it ran or there is another reason. */
static void test_said_once(void **state)
{
	begin(WIRE_VN_POLICY_ACTIVE);
	for (int i = 0; i < 3; i++) {
		HOST_SAYS(vh_failed, .text = bytes_str("no such file"));
		pass(6 * ENV_SEC);
	}
	assert_int_equal(w.lines, 1);
	HOST_SAYS(vh_failed, .text = bytes_str("no such function"));
	pass(6 * ENV_SEC);
	assert_int_equal(w.lines, 2);
	HOST_SAYS(vh_ready, .name = bytes_str("test"));
	HOST_SAYS(vh_failed, .text = bytes_str("no such function"));
	assert_int_equal(w.lines, 3);
	end();
}

/* A large state does not pile up on its way to a host that reads no faster than it can. */
static void test_large_state(void **state)
{
	uint32_t times = 0;

	begin(WIRE_VN_POLICY_ACTIVE);
	vnode_forget(w.v);
	w.taken = 0;
	for (vnode_restored(w.v, 7); w.taken; times++) {
		assert_in_range(w.taken, 1, VNODE_RESTORE_MAX + 2 * WIRE_VH_CHUNK_MAX);
		w.taken = 0;
		vnode_host_room(w.v);
	}
	assert_int_equal(w.chunks, CHUNKS);
	assert_true(times > 1);
	HOST_SAYS(vh_ready, .name = bytes_str("test"));
	assert_int_equal(vnode_host_state(w.v), VNODE_HOST_READY);
	end();
}

/* A host that is far behind gets some requests at a time, but all when they wait for each other. */
static void test_far_behind(void **state)
{
	const uint32_t n = VNODE_HOST_MAX + VNODE_HOST_MAX / 4;

	begin(WIRE_VN_POLICY_ACTIVE);
	for (uint32_t i = 0; i < n; i++)
		assert_true(APPLY(vn_request, .operation = bytes_str("add"), .ticket = i + 1));
	HOST_SAYS(vh_ready, .name = bytes_str("test"));
	assert_int_equal(w.requests, VNODE_HOST_MAX);
	for (uint32_t i = 0; i < VNODE_HOST_MAX / 2; i++)
		HOST_SAYS(vh_reply, .index = i + 2, .trace = 0);
	assert_int_equal(w.requests, n);
	vnode_host_gone(w.v);
	w.requests = 0;
	pass(ENV_SEC);
	HOST_SAYS(vh_ready, .name = bytes_str("test"));
	assert_int_equal(w.requests, VNODE_HOST_MAX);
	pass(ENV_SEC);
	assert_int_equal(w.requests, n);
	end();
}

static void begin_ready(void)
{
	begin(WIRE_VN_POLICY_ACTIVE);
	HOST_SAYS(vh_ready, .name = bytes_str("test"));
}

static uint64_t request(void)
{
	assert_true(APPLY(vn_request, .operation = bytes_str("add"), .ticket = w.index));
	return w.index;
}

static void host_did(uint64_t index, const char *reply, uint64_t effect)
{
	HOST_SAYS(vh_reply, .index = index, .data = bytes_str(reply), .effect = effect,
		  .has_effect = true);
}

/* Without an effect as a leader of an older version says it. */
static void leader_did(uint64_t index, const char *reply, uint64_t effect)
{
	uint64_t hash = vnode_answer_hash(&(struct vnode_answer){ .data = bytes_str(reply) });

	assert_true(APPLY(vn_done, .indexes = { .v = &index, .n = 1 },
			  .hashes = { .v = &hash, .n = 1 },
			  .effects = { .v = &effect, .n = effect != 0 }));
}

static void snapshot(void)
{
	vnode_snapshot_wanted(w.v);
	HOST_SAYS(vh_chunk, .last = true);
	assert_int_equal(vnode_stats(w.v)->snapshots, 1);
}

/* Whoever is first, and also with a snapshot in between. */
static void test_compared(void **state)
{
	static const struct {
		const char *reply;
		uint64_t effect;
		uint32_t rebuilds;
	} cases[] = { { "a", 1, 0 }, { "a", 0, 0 }, { "b", 1, 1 }, { "a", 2, 1 } };

	for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(*cases); i++) {
		bool host_first = i % 2;
		uint64_t index;

		begin_ready();
		index = request();
		if (host_first) {
			host_did(index, "a", 1);
			snapshot();
		}
		leader_did(index, cases[i / 2].reply, cases[i / 2].effect);
		if (!host_first)
			host_did(index, "a", 1);
		assert_int_equal(vnode_stats(w.v)->compared, 1);
		assert_int_equal(w.rebuilds, cases[i / 2].rebuilds);
		end();
	}
}

/* It stands still until it has another state; what it did with the old one is not held against it. */
static void test_rebuilt(void **state)
{
	uint64_t first, second;

	begin_ready();
	first = request();
	second = request();
	host_did(first, "wrong", 1);
	host_did(second, "wrong", 1);
	leader_did(first, "right", 1);
	vnode_role(w.v, true);
	pass(60 * ENV_SEC);
	assert_int_equal(vnode_host_state(w.v), VNODE_HOST_BROKEN);
	vnode_forget(w.v);
	vnode_restored(w.v, w.index);
	pass(ENV_SEC);
	assert_int_equal(w.told, 0);
	leader_did(second, "right", 1);
	assert_int_equal(vnode_host_state(w.v), VNODE_HOST_STARTING);
	assert_int_equal(w.rebuilds, 1);
	end();
}

/* Who leads is what the others are rebuilt from: it stops only for what a client was told. */
static void test_leader_differs(void **state)
{
	uint64_t first, second;

	begin_ready();
	first = request();
	second = request();
	leader_did(first, "a", 1);
	leader_did(second, "a", 1);
	vnode_role(w.v, true);
	host_did(first, "a", 2);
	assert_int_equal(w.rebuilds, 0);
	host_did(second, "b", 1);
	assert_int_equal(w.rebuilds, 1);
	end();
}

/* Each request is told once: more than fit an entry, before a snapshot, before it led. */
static void test_all_told(void **state)
{
	begin_ready();
	for (int i = 0; i < 3 * WIRE_VN_DONE_MAX; i++)
		host_did(request(), "a", 1);
	snapshot();
	vnode_role(w.v, true);
	for (int i = 0; i < 2; i++) {
		pass(150 * ENV_MS);
		assert_int_equal(w.told, 3 * WIRE_VN_DONE_MAX);
	}
	end();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_half_update),    cmocka_unit_test(test_full),
		cmocka_unit_test(test_unfit),	       cmocka_unit_test(test_crash_loading),
		cmocka_unit_test(test_said_once),      cmocka_unit_test(test_large_state),
		cmocka_unit_test(test_far_behind),     cmocka_unit_test(test_compared),
		cmocka_unit_test(test_rebuilt),	       cmocka_unit_test(test_all_told),
		cmocka_unit_test(test_leader_differs),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
