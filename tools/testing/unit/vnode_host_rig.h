/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * For unit tests of the host of services: processes that run one, and the log that drives them.
 */
#ifndef _XOS_TEST_VNODE_HOST_RIG_H
#define _XOS_TEST_VNODE_HOST_RIG_H

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <common/base/rng.h>
#include <vnode/sched/sched.h>
#include <vnoded/process.h>
#include <common/wire/generated/vnhost.h>

#define LOG_MAX	     4096
#define REQUESTS_MAX 256
#define MSG_MAX	     (256 * 1024)
#define TIME_NS	     1700000000000000000ULL
#define STEP_NS	     1000000ULL
#define WAIT_MS	     60000

/* What the log holds; an event is encoded when it is sent. */
struct item {
	enum { REQUEST, WAKE, NOOP, DECISION, RETURN } kind;
	uint64_t index;
	uint64_t thread;
	uint64_t mutex;
	uint64_t value;
	uint32_t wait;
	const char *operation;
	char args[128];
};

static struct item entries[LOG_MAX];
static uint32_t entry_count;

struct answer {
	bool there;
	uint32_t error;
	uint64_t trace;
	uint64_t effect;
	char text[256];
};

/* A replica. */
struct replica {
	struct process p;
	bool decides;
	bool withholds;
	bool ready;
	bool gone;
	uint32_t answers;
	uint32_t calls;
	uint32_t ended;
	bool updated;
	struct replica *backup;
	struct replica *heir;
	uint32_t results;
	uint32_t read_only;
	struct answer result[REQUESTS_MAX];
	uint64_t decisions;
	struct answer answer[REQUESTS_MAX];
	uint32_t crc;
	bool snapshot;
	size_t have;
	uint8_t room[2 * MSG_MAX];
};

static char folder[PATH_MAX];
/* What requests see of clocks and chance is decided. */
static bool observing;

static void find_folder(void)
{
	ssize_t n = readlink("/proc/self/exe", folder, sizeof(folder) - 1);

	xassert(n > 0);
	*strrchr(folder, '/') = '\0';
	*strrchr(folder, '/') = '\0';
}

#define SEND(r, msg, ...)                                                             \
	do {                                                                          \
		static uint8_t _room[MSG_MAX];                                        \
		struct buf _b = buf_of(_room, sizeof(_room));                         \
		struct wire_##msg _m = { __VA_ARGS__ };                               \
                                                                                      \
		assert_int_equal(wire_##msg##_encode(&_m, &_b), 0);                   \
		assert_int_equal(write((r)->p.fd, _b.data, _b.len), (ssize_t)_b.len); \
	} while (0)

static void send_item(struct replica *r, const struct item *e)
{
	if (e->kind == REQUEST)
		SEND(r, vh_request, .index = e->index, .time_ns = TIME_NS + e->index * STEP_NS,
		     .operation = bytes_str(e->operation), .args = bytes_str(e->args));
	else if (e->kind == WAKE)
		SEND(r, vh_wake, .index = e->index, .thread = e->thread, .wait = e->wait);
	else if (e->kind == RETURN)
		SEND(r, vh_return, .index = e->index, .thread = e->thread, .wait = e->wait,
		     .data = bytes_str(e->args));
	else if (e->kind == NOOP)
		SEND(r, vh_noop, .count = 1);
	else if (!r->decides)
		SEND(r, vh_decisions, .mutexes = { .v = &e->mutex, .n = 1 },
		     .threads = { .v = &e->thread, .n = 1 }, .requests = { .v = &e->index, .n = 1 },
		     .values = { .v = &e->value, .n = e->mutex ? 0 : 1 });
}

static struct item *append(int kind)
{
	assert_true(entry_count < LOG_MAX);
	entries[entry_count] = (struct item){ .kind = kind };
	return &entries[entry_count++];
}

static void on_reply(struct replica *r, const struct wire_vh_reply *m)
{
	struct answer *a = &r->answer[m->index];

	assert_true(m->index < REQUESTS_MAX && !a->there);
	a->there = true;
	a->error = m->error;
	a->trace = m->trace;
	a->effect = m->effect;
	if (m->data.len)
		memcpy(a->text, m->data.data, m->data.len < 255 ? m->data.len : 255);
	r->answers++;
}

static void on_result(struct replica *r, const struct wire_vh_result *m)
{
	struct answer *a = &r->result[m->number & (REQUESTS_MAX - 1)];

	assert_false(a->there);
	a->there = true;
	a->error = m->error;
	if (m->data.len)
		memcpy(a->text, m->data.data, m->data.len < 255 ? m->data.len : 255);
	r->results++;
}

static void on_ready(struct replica *r, const struct wire_vh_ready *m)
{
	struct wire_vh_operation o;
	size_t pos = 0;

	r->ready = true;
	while (wire_vh_operation_list_next(&m->operations, &pos, &o))
		r->read_only += o.read_only;
}

/* The one that decides orders what its threads wait for. */
static void on_wait(struct replica *r, const struct wire_vh_wait *m)
{
	struct item *e;

	if (!r->decides)
		return;
	e = append(WAKE);
	e->index = m->index;
	e->thread = m->thread;
	e->wait = m->wait;
	send_item(r, e);
}

/* The other virtual node counts. */
static void on_call(struct replica *r, const struct wire_vh_call *m)
{
	struct item *e;

	r->calls++;
	if (!r->decides)
		return;
	e = append(RETURN);
	e->index = m->index;
	e->thread = m->thread;
	e->wait = m->wait;
	snprintf(e->args, sizeof(e->args), "%.*s %u", (int)m->args.len, (const char *)m->args.data,
		 r->calls);
	send_item(r, e);
}

static void on_decisions(struct replica *r, const struct wire_vh_decisions *m)
{
	size_t a = 0, b = 0, c = 0, d = 0;
	uint64_t mutex, thread, request;

	while (wire_u64_list_next(&m->mutexes, &a, &mutex) &&
	       wire_u64_list_next(&m->threads, &b, &thread) &&
	       wire_u64_list_next(&m->requests, &c, &request)) {
		struct item *e = append(DECISION);

		e->mutex = mutex;
		e->thread = thread;
		e->index = request;
		assert_true(mutex || wire_u64_list_next(&m->values, &d, &e->value));
		r->decisions++;
	}
	if (r->withholds)
		return;
	SEND(r, vh_stable, .count = r->decisions);
}

/* A piece of an update goes to the backup at once. */
static void on_update(struct replica *r, const struct wire_vh_update *m)
{
	struct wire_vh_outcome o;
	size_t pos = 0;

	while (wire_vh_outcome_list_next(&m->outcomes, &pos, &o)) {
		struct wire_vh_reply reply = { .index = o.index, .error = o.error, .data = o.data };

		on_reply(r, &reply);
	}
	SEND(r->backup, vh_apply, .last = m->last, .change = m->change);
	r->updated = m->last;
	if (!m->last)
		SEND(r, vh_collect, .unused = 0);
}

static void on_message(struct replica *r, struct bytes msg)
{
	union {
		struct wire_vh_update update;
		struct wire_vh_ready ready;
		struct wire_vh_result result;
		struct wire_vh_reply reply;
		struct wire_vh_wait wait;
		struct wire_vh_decisions decisions;
		struct wire_vh_starved starved;
		struct wire_vh_chunk chunk;
		struct wire_vh_failed failed;
		struct wire_vh_call call;
	} m;
	struct wire_header h;

	assert_int_equal(wire_header_decode(msg, &h), 0);
	if (h.type == WIRE_VH_READY && !wire_vh_ready_body_decode(&h, &m.ready)) {
		on_ready(r, &m.ready);
	} else if (h.type == WIRE_VH_RESULT && !wire_vh_result_body_decode(&h, &m.result)) {
		on_result(r, &m.result);
	} else if (h.type == WIRE_VH_REPLY && !wire_vh_reply_body_decode(&h, &m.reply)) {
		on_reply(r, &m.reply);
	} else if (h.type == WIRE_VH_ENDED) {
		r->ended++;
	} else if (h.type == WIRE_VH_UPDATE && !wire_vh_update_body_decode(&h, &m.update)) {
		on_update(r, &m.update);
	} else if (h.type == WIRE_VH_WAIT && !wire_vh_wait_body_decode(&h, &m.wait)) {
		on_wait(r, &m.wait);
	} else if (h.type == WIRE_VH_CALL && !wire_vh_call_body_decode(&h, &m.call)) {
		on_call(r, &m.call);
	} else if (h.type == WIRE_VH_DECISIONS &&
		   !wire_vh_decisions_body_decode(&h, &m.decisions)) {
		on_decisions(r, &m.decisions);
	} else if (h.type == WIRE_VH_STARVED && !wire_vh_starved_body_decode(&h, &m.starved)) {
		for (uint32_t i = 0; r->decides && i < m.starved.missing; i++)
			send_item(r, append(NOOP));
	} else if (h.type == WIRE_VH_CHUNK && !wire_vh_chunk_body_decode(&h, &m.chunk)) {
		r->crc = crc32c(r->crc, m.chunk.data.data, m.chunk.data.len);
		if (r->heir)
			SEND(r->heir, vh_chunk, .data = m.chunk.data, .last = m.chunk.last);
		r->snapshot = m.chunk.last;
	} else if (h.type == WIRE_VH_FAILED && !wire_vh_failed_body_decode(&h, &m.failed)) {
		print_error("%.*s\n", (int)m.failed.text.len, (const char *)m.failed.text.data);
		r->gone = true;
	}
}

/* Wait for something from the host, and take it. */
static void pump(struct replica *r)
{
	struct pollfd p = { .fd = r->p.fd, .events = POLLIN };
	size_t len;
	ssize_t n;

	assert_int_equal(poll(&p, 1, WAIT_MS), 1);
	n = read(r->p.fd, r->room + r->have, sizeof(r->room) - r->have);
	if (n <= 0) {
		r->gone = true;
		return;
	}
	r->have += (size_t)n;
	while (!wire_frame_len(bytes_of(r->room, r->have), &len) && len <= r->have) {
		on_message(r, bytes_of(r->room, len));
		r->have -= len;
		memmove(r->room, r->room + len, r->have);
	}
}

static struct replica *replica_begin(const char *service, enum vsched_kind kind, bool decides,
				     const char *config, bool restore)
{
	struct replica *r = calloc(1, sizeof(*r));
	char host[PATH_MAX + 64], path[PATH_MAX + 64];
	struct process_ends ends;

	xassert(r);
	snprintf(host, sizeof(host), "%s/bin/xos-vnhost", folder);
	snprintf(path, sizeof(path), "%s/lib/%s.so", folder, service);
	assert_int_equal(process_start(host, false, &ends), 0);
	assert_int_equal(process_attach(&r->p, &ends), 0);
	r->decides = decides;
	SEND(r, vh_begin, .path = bytes_str(path), .config = bytes_str(config), .scheduler = kind,
	     .leader = decides, .memory_max = 64 << 20, .observe = observing, .restore = restore);
	return r;
}

static struct replica *replica_new(const char *service, enum vsched_kind kind, bool decides)
{
	struct replica *r = replica_begin(service, kind, decides, "", false);

	while (!r->ready) {
		pump(r);
		assert_false(r->gone);
	}
	return r;
}

static void replica_free(struct replica *r)
{
	process_stop(r->p.pid);
	process_detach(&r->p);
	free(r);
}

static void take_snapshot(struct replica *r)
{
	r->snapshot = false;
	r->crc = 0;
	SEND(r, vh_snapshot, .index = 1);
	while (!r->snapshot) {
		pump(r);
		assert_false(r->gone);
	}
}

struct call {
	const char *operation;
	char args[128];
};

static void compare(const struct replica *a, const struct replica *b, uint32_t n)
{
	for (uint32_t i = 1; i <= n; i++) {
		assert_int_equal(a->answer[i].error, b->answer[i].error);
		assert_string_equal(a->answer[i].text, b->answer[i].text);
		assert_true(a->answer[i].trace == b->answer[i].trace);
		assert_true(a->answer[i].effect == b->answer[i].effect);
	}
	assert_int_equal(a->crc, b->crc);
}

static struct replica *decide(const char *service, enum vsched_kind kind, const struct call *calls,
			      uint32_t n)
{
	struct replica *r = replica_new(service, kind, true);
	struct item *e;

	entry_count = 0;
	for (uint32_t i = 1; i <= n; i++) {
		e = append(REQUEST);
		e->index = i;
		e->operation = calls[i - 1].operation;
		memcpy(e->args, calls[i - 1].args, sizeof(e->args));
		send_item(r, e);
	}
	while (r->answers < n) {
		pump(r);
		assert_false(r->gone);
	}
	take_snapshot(r);
	return r;
}

/* Send the log in pieces of random size, each at once. */
static struct replica *replay(const char *service, enum vsched_kind kind, uint32_t n, uint64_t seed)
{
	struct replica *r = replica_new(service, kind, false);
	uint32_t sent = 0, piece;
	struct rng rng;

	rng_seed(&rng, seed);
	while (r->answers < n) {
		piece = 1 + (uint32_t)rng_below(&rng, 1 + entry_count / 2);
		for (; sent < entry_count && piece; piece--)
			send_item(r, &entries[sent++]);
		if (sent == entry_count) {
			pump(r);
			assert_false(r->gone);
		}
	}
	take_snapshot(r);
	return r;
}

static void run(const char *service, enum vsched_kind kind, const struct call *calls, uint32_t n)
{
	struct replica *first = decide(service, kind, calls, n), *other;

	for (uint64_t seed = 1; seed <= 3; seed++) {
		other = replay(service, kind, n, seed);
		compare(first, other, n);
		replica_free(other);
	}
	replica_free(first);
}

#endif
