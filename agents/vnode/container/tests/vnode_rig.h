/* SPDX-License-Identifier: GPL-2.0-or-later */
/* For tests of the container: a log and a host that both do what the test says. */
#ifndef _XOS_VNODE_TESTS_VNODE_RIG_H
#define _XOS_VNODE_TESTS_VNODE_RIG_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <string.h>
#include <sys/mman.h>

#include <common/base/assert.h>
#include <common/tests/timers_env.h>
#include <vnode/container/tests/invariants.h>
#include <vnode/container/vnode.h>

#define MAKER  5
/* Chunks of a state that no host is sent at once. */
#define CHUNKS 100

static struct world {
	struct timers_env time;
	struct vnode *v;
	void *memory;
	uint64_t index;
	uint32_t events;
	bool applying;
	bool no_snapshot;
	uint32_t snapshots;
	uint32_t unfit;
	uint32_t rebuilds;
	uint32_t told;
	uint8_t proposal[32768];
	size_t proposed;
	size_t taken;
	uint32_t chunks;
	uint32_t requests;
	uint32_t reads;
	uint32_t withheld;
	/* Requests that were last answered with success, and proposed to be skipped. */
	uint64_t answered;
	uint64_t skip;
	bool mine;
	bool behind;
	bool starved;
	bool stopped;
	bool idle;
	/* The entry after the next one, if it is committed. */
	struct bytes ahead;
	struct progress progress;
} w;

/* --- environment ----------------------------------------------------------------- */

/* Tests that fill the log would take quadratic time, so a long log is checked less often. */
static inline void check_invariants(void)
{
	if (++w.events % (1 + w.v->kept.n / 16) == 0)
		vnode_check(w.v);
}

static inline void pass(uint64_t ns)
{
	timers_env_pass(&w.time, ns);
	check_invariants();
}

/* --- what the container asks for --------------------------------------------------- */

static bool op_propose(void *ctx, struct bytes entry)
{
	struct wire_vn_done done;
	struct wire_vn_skip skip;

	if (!wire_vn_done_decode(entry, &done)) {
		w.told += done.indexes.n;
		w.withheld += done.withheld.n;
	} else if (!wire_vn_skip_decode(entry, &skip)) {
		w.skip = skip.index;
	}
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
	if (a->result == WIRE_VN_RESULT_OK)
		w.answered = a->index;
}

static bool op_read_get(void *ctx, uint64_t ticket, struct vnode_query *query)
{
	query->operation = bytes_str("get");
	return true;
}

static void op_read_done(void *ctx, const struct vnode_answer *a)
{
}

static bool op_current(void *ctx)
{
	return !w.behind;
}

static bool op_peek(void *ctx, uint64_t index, struct bytes *data)
{
	*data = index == w.index + 2 ? w.ahead : bytes_of(NULL, 0);
	return index <= w.index + (w.ahead.len ? 2 : 1);
}

static bool op_usage(void *ctx, uint32_t tid, struct vnode_usage *out)
{
	*out = (struct vnode_usage){ .cpu_ns = w.starved ? 0 : w.time.now,
				     .wants_cpu = !w.idle,
				     .stopped = w.stopped };
	return true;
}

static void op_host_end(void *ctx)
{
	memset(&w.progress, 0, sizeof(w.progress));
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
	w.reads += h.type == WIRE_VH_READ;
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
	return &w.progress;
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
	.read_get = op_read_get,
	.read_done = op_read_done,
	.current = op_current,
	.peek = op_peek,
	.usage = op_usage,
	.resume = op_nothing,
	.unfit = op_unfit,
	.rebuild = op_rebuild,
	.host_begin = op_nothing,
	.host_send = op_host_send,
	.host_end = op_host_end,
	.progress = op_progress,
	.image_read = op_image_read,
	.image_begin = op_image_begin,
	.image_write = op_take,
	.image_end = op_image_end,
	.carry_begin = op_nothing,
	.carry_write = op_take,
	.carry_read = op_image_read,
};

static bool apply(struct bytes entry)
{
	struct vnode_entry e = {
		.index = w.index + 1, .time_ns = w.time.now, .mine = w.mine, .data = entry
	};
	bool taken;

	w.applying = true;
	taken = vnode_apply(w.v, &e);
	w.applying = false;
	w.index += taken;
	check_invariants();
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
		static uint8_t _room[WIRE_VH_REPLY_MAX + 4096];               \
		struct buf _b = buf_of(_room, sizeof(_room));                 \
		struct wire_##msg _m = { __VA_ARGS__ };                       \
		struct wire_header _h;                                        \
                                                                              \
		assert_int_equal(wire_##msg##_encode(&_m, &_b), 0);           \
		assert_int_equal(wire_header_decode(buf_bytes(&_b), &_h), 0); \
		assert_true(vnode_host_message(w.v, &_h));                    \
		check_invariants();                                           \
	} while (0)

static void begin_with(struct wire_vn_about about)
{
	size_t size = (vnode_arena_size(1) + 4095) & ~(size_t)4095;
	struct arena arena;

	memset(&w, 0, sizeof(w));
	timers_env_init(&w.time, 1, ENV_SEC);
	w.memory = mmap(NULL, size, PROT_READ | PROT_WRITE,
			MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	assert_true(w.memory != MAP_FAILED);
	arena_init(&arena, w.memory, size);
	w.v = vnode_create(&arena, 1, &w.time.env, &ops, &w, "/services", 1);
	about.name = bytes_str("test");
	about.path = bytes_str("test.so");
	about.config = bytes_str("");
	assert_true(APPLY(vn_spec, .about = about));
}

static void begin(uint32_t policy)
{
	begin_with((struct wire_vn_about){ .policy = policy });
}

static void end(void)
{
	vnode_check(w.v);
	vnode_stop(w.v);
	munmap(w.memory, (vnode_arena_size(1) + 4095) & ~(size_t)4095);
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

/* A request that this replica ordered as the leader. */
static inline uint64_t own_request(void)
{
	w.mine = true;
	request();
	w.mine = false;
	return w.index;
}

#endif
