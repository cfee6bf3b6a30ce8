// SPDX-License-Identifier: GPL-2.0-or-later
/* The socket to vnoded: one thread reads, any thread writes. */
#include "runtime.h"

#include <dlfcn.h>
#include <errno.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>

#define MSG_MAX	    (256 * 1024)
/* Replies that go together: bytes, and the milliseconds that one of them may wait. */
#define REPLIES_MAX (16 * 1024)
#define REPLIES_MS  1
/* Oldest version of the service interface that is supported. */
#define ABI_OLDEST  3

static int link_fd = -1;
/* The file of the service. */
static void *object;
/* The service has drawn random numbers in start or restore. */
static bool start_draws;
/* Arguments of the next request, if they come in pieces. */
static struct buf pieces;
/* What was read and not handled yet. */
static struct {
	uint8_t room[2 * MSG_MAX];
	size_t at;
	size_t have;
} in;
/* Whatever a service does to its own locks, this one is not among them. */
static _Atomic uint32_t send_lock;
/* What was said and not sent; it waits only while the thread that reads looks at it in time. */
static uint8_t out_room[REPLIES_MAX + MSG_MAX];
static size_t out_len;
static bool out_watched;

/* The lock is held. */
static void write_all(const uint8_t *at, size_t left)
{
	while (left) {
		ssize_t n = write(link_fd, at, left);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			_exit(0);
		at += n;
		left -= (size_t)n;
	}
}

static void flush(void)
{
	write_all(out_room, out_len);
	out_len = 0;
}

static void put(const struct wire_msg *msg, const void *m, bool more)
{
	struct buf b = buf_of(out_room + out_len, MSG_MAX);

	xassert(!wire_encode(msg, m, &b));
	out_len += b.len;
	if (!more || !out_watched || out_len > REPLIES_MAX)
		flush();
}

void link_reply(const struct wire_msg *msg, const void *m, bool more)
{
	futex_lock(&send_lock);
	put(msg, m, more);
	futex_unlock(&send_lock);
}

void link_answer(const struct wire_msg *msg, const void *m, struct bytes *data, bool more)
{
	bool in_pieces = data->len > WIRE_VH_REPLY_MAX;

	futex_lock(&send_lock);
	while (in_pieces && data->len) {
		size_t n = data->len < WIRE_VH_CHUNK_MAX ? data->len : WIRE_VH_CHUNK_MAX;

		put(&wire_vh_piece_msg, &(struct wire_vh_piece){ .data = bytes_of(data->data, n) },
		    false);
		*data = bytes_of(data->data + n, data->len - n);
	}
	put(msg, m, more);
	futex_unlock(&send_lock);
}

void link_send(const struct wire_msg *msg, const void *m)
{
	link_reply(msg, m, false);
}

void link_flush(void)
{
	futex_lock(&send_lock);
	flush();
	futex_unlock(&send_lock);
}

/* Send what waits; may more of it wait, until this is called again? */
static void flush_all(bool watched)
{
	futex_lock(&send_lock);
	flush();
	out_watched = watched;
	futex_unlock(&send_lock);
}

/* Wait for a message; while requests run not for long, as they and their replies may wait for each other. */
static void watch(int fd)
{
	struct pollfd p = { .fd = fd, .events = POLLIN };
	bool busy = atomic_load(&runtime.requests), waits;

	do {
		flush_all(busy);
		waits = runtime_batch_end();
		if (!busy || poll(&p, 1, REPLIES_MS))
			return;
	} while (waits);
	flush_all(false);
}

/* Leave further messages unread while the requests have a backlog. False: vnoded is gone. */
static bool await_capacity(void)
{
	struct pollfd hangup = { .fd = link_fd };

	while (flow_congested()) {
		flush_all(true);
		runtime_batch_end();
		if (poll(&hangup, 1, REPLIES_MS) > 0)
			return false;
	}
	return true;
}

__attribute__((noreturn, format(printf, 1, 2))) static void fail(const char *fmt, ...)
{
	char text[256];
	struct wire_vh_failed m;
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	m = (struct wire_vh_failed){ .text = bytes_str(text) };
	link_send(&wire_vh_failed_msg, &m);
	_exit(4);
}

/* The next message, until the one after it is asked for. False: vnoded is gone. */
static bool receive(struct bytes *msg)
{
	size_t len, left;
	ssize_t n;

	for (;;) {
		left = in.have - in.at;
		if (!wire_frame_len(bytes_of(in.room + in.at, left), &len) && len <= left) {
			*msg = bytes_of(in.room + in.at, len);
			in.at += len;
			return true;
		}
		memmove(in.room, in.room + in.at, left);
		in.at = 0;
		in.have = left;
		watch(link_fd);
		n = read(link_fd, in.room + left, sizeof(in.room) - left);
		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return false;
		in.have += (size_t)n;
	}
}

/* --- snapshots ------------------------------------------------------------------------ */

/* What is here of the snapshot that is restored; the rest comes when the service asks for it. */
static struct wire_vh_chunk piece;

static int image_write(void *ctx, const void *data, size_t len)
{
	const uint8_t *at = data;
	struct wire_vh_chunk m;

	for (size_t n; len; at += n, len -= n) {
		n = len < WIRE_VH_CHUNK_MAX ? len : WIRE_VH_CHUNK_MAX;
		m = (struct wire_vh_chunk){ .data = bytes_of(at, n) };
		link_send(&wire_vh_chunk_msg, &m);
	}
	return 0;
}

static void piece_next(void)
{
	struct wire_header h;
	struct bytes msg;

	if (!receive(&msg))
		_exit(0);
	if (wire_header_decode(msg, &h) || h.type != WIRE_VH_CHUNK ||
	    wire_vh_chunk_body_decode(&h, &piece))
		fail("xos-vnhost cannot decode a message of vnoded; are both of the same release?");
}

static long image_read(void *ctx, void *data, size_t len)
{
	uint8_t *out = data;
	size_t n, left = len;

	while (left && (piece.data.len || !piece.last)) {
		if (!piece.data.len) {
			piece_next();
			continue;
		}
		n = left < piece.data.len ? left : piece.data.len;
		memcpy(out, piece.data.data, n);
		piece.data.data += n;
		piece.data.len -= n;
		out += n;
		left -= n;
	}
	return (long)(len - left);
}

static int run_start(void *config)
{
	int err = runtime.service->start(&runtime.state, config);

	start_draws |= vn_self->random.drawn;
	return err;
}

static int run_restore(void *arg)
{
	int err = runtime.service->restore(runtime.state, image_read, NULL);

	start_draws |= vn_self->random.drawn;
	return err;
}

static int run_snapshot(void *arg)
{
	return runtime.service->snapshot(runtime.state, image_write, NULL);
}

/* Length and CRC-32C, so that it does not matter how the service splits its writes. */
static int hash_write(void *ctx, const void *data, size_t len)
{
	uint64_t *hash = ctx;

	*hash = ((*hash >> 32) + len) << 32 | crc32c((uint32_t)*hash, data, len);
	return 0;
}

static int run_audit(void *arg)
{
	const struct xos_vnode_service *s = runtime.service;
	bool own = s->abi >= ABI_HTTP && s->fingerprint;
	struct wire_vh_state *m = arg;
	struct timespec cpu;

	if (own || s->snapshot)
		m->has_hash =
			!(own ? s->fingerprint : s->snapshot)(runtime.state, hash_write, &m->hash);
	REAL(clock_gettime, NULL)(CLOCK_THREAD_CPUTIME_ID, &cpu);
	m->cpu_ns = (uint64_t)cpu.tv_sec * 1000000000 + (uint64_t)cpu.tv_nsec;
	return 0;
}

static int run_stop(void *arg)
{
	if (runtime.service->stop)
		runtime.service->stop(runtime.state);
	return 0;
}

/* --- events --------------------------------------------------------------------------- */

static void ready(void)
{
	const struct xos_vnode_operation *o = runtime.service->operations;
	struct wire_vh_operation v[WIRE_VH_OPERATIONS_MAX];
	struct wire_vh_ready m = { .name = bytes_str(runtime.service->name) };
	uint32_t n = 0;

	changes_begin();
	random_adopt_libraries(object);
	m.applies = changes_by_service();
	m.start_draws = start_draws && !runtime.fresh_entropy;
	m.http = runtime.service->abi >= ABI_HTTP && runtime.service->flags & XOS_VNODE_HTTP;
	m.replies_vary = runtime.service->abi >= ABI_HTTP &&
			 runtime.service->flags & XOS_VNODE_REPLIES_VARY;
	for (; o && o->name && n < WIRE_VH_OPERATIONS_MAX; o++)
		v[n++] = (struct wire_vh_operation){
			.name = bytes_str(o->name),
			.read_only = o->flags & XOS_VNODE_READ_ONLY,
			.reads_on_get = o->flags & XOS_VNODE_READS_ON_GET,
			.observes = o->flags & XOS_VNODE_NONDETERMINISTIC
		};
	m.operations.v = v;
	m.operations.n = n;
	link_send(&wire_vh_ready_msg, &m);
}

static void begin(const struct wire_vh_begin *m)
{
	char path[WIRE_VH_PATH_MAX + 1] = "";
	int err;

	memcpy(path, m->path.data, m->path.len);
	if (m->config.len)
		memcpy(runtime.config, m->config.data, m->config.len);
	if (m->scheduler >= VSCHED_COUNT)
		fail("scheduler %u is not known", m->scheduler);
	runtime.memory_max = m->memory_max;
	runtime.fresh_entropy = m->fresh_entropy;
	runtime.other_machine = m->other_machine;
	runtime_init(m->scheduler, m->leader);
	observe_mode(m->observe);
	changes_mode(m->changes);
	observe_lead(m->leader);
	cpu_hide_random(true);
	object = dlopen(path, RTLD_NOW | RTLD_LOCAL);
	if (!object)
		fail("%s", dlerror());
	runtime.service = dlsym(object, "xos_vnode_service");
	if (!runtime.service)
		fail("%s has no symbol xos_vnode_service", path);
	if (runtime.service->abi > XOS_VNODE_ABI || runtime.service->abi < ABI_OLDEST)
		fail("%s is built for version %u of the interface; this release supports %u to %u",
		     path, runtime.service->abi, ABI_OLDEST, XOS_VNODE_ABI);
	if (!runtime.service->name || !runtime.service->start || !runtime.service->invoke)
		fail("%s: xos_vnode_service lacks name, start or invoke", path);
	if (runtime.service->abi >= ABI_HTTP)
		cpu_trap_syscalls(runtime.service);
	random_adopt_libraries(object);
	if (runtime.progress)
		runtime.progress->profile.declares = runtime.service->locks != NULL;
	err = runtime_solo(VN_START, run_start, runtime.config);
	cpu_hide_random(false);
	if (err)
		fail("%s does not start: %s", path, strerror(abs(err)));
	if (runtime.service->abi >= ABI_HTTP && rules_apply(NULL, REVISION_STREAMS))
		cpu_trap_libraries(runtime.service);
	if (!m->restore)
		ready();
}

static void restore(const struct wire_vh_chunk *m)
{
	int err = -EOPNOTSUPP;

	piece = *m;
	if (runtime.service->restore)
		err = runtime_solo(VN_RESTORE, run_restore, NULL);
	/* It may need less than there is. */
	while (!piece.last)
		piece_next();
	if (err)
		fail("the snapshot cannot be restored: %s", strerror(-err));
	ready();
}

static void snapshot(void)
{
	struct wire_vh_chunk end = { .last = true };
	int err = -EOPNOTSUPP;

	if (runtime.service->snapshot)
		err = runtime_solo(VN_SNAPSHOT, run_snapshot, NULL);
	if (err)
		fail("cannot write a snapshot: %s", strerror(-err));
	link_send(&wire_vh_chunk_msg, &end);
}

static void audit(const struct wire_vh_audit *m)
{
	struct wire_vh_state state = { .index = m->index,
				       .canonical = runtime.service->abi >= ABI_HTTP };

	runtime_solo(VN_SNAPSHOT, run_audit, &state);
	link_send(&wire_vh_state_msg, &state);
}

static void take_piece(const struct wire_vh_piece *m)
{
	if (m->data.len > pieces.cap - pieces.len) {
		pieces.cap = 2 * pieces.cap + WIRE_VH_CHUNK_MAX;
		pieces.data = realloc(pieces.data, pieces.cap);
	}
	xassert(pieces.data && !buf_append(&pieces, m->data.data, m->data.len));
}

static void request(const struct wire_vh_request *m)
{
	if (m->has_now_ns)
		world_set_time(m->now_ns);
	runtime_request(m, pieces);
	pieces = buf_of(NULL, 0);
}

static void decisions(const struct wire_vh_decisions *m)
{
	size_t mutex_at = 0, thread_at = 0, request_at = 0, value_at = 0;
	uint64_t mutex, thread, request, value;

	runtime_lock();
	while (wire_u64_list_next(&m->mutexes, &mutex_at, &mutex) &&
	       wire_u64_list_next(&m->threads, &thread_at, &thread) &&
	       wire_u64_list_next(&m->requests, &request_at, &request)) {
		if (!mutex && wire_u64_list_next(&m->values, &value_at, &value))
			observe_value(thread, request, value);
		else if (vsched_decision(runtime.sched, mutex, thread, request))
			runtime_die("too many decisions wait");
	}
	runtime_unlock();
}

static void wake(const struct wire_vh_wake *m)
{
	int err;

	runtime_lock();
	err = vsched_wake(runtime.sched, m->index, m->thread, m->wait);
	runtime_unlock();
	if (err)
		runtime_die("too many wake-ups wait");
}

static void noop(uint32_t count)
{
	runtime_lock();
	while (count--) {
		if (vsched_noop(runtime.sched))
			runtime_die("the scheduler pds has too many queued requests; try sat");
	}
	runtime_unlock();
}

static void schedule(const struct wire_vh_schedule *m)
{
	int err = -EINVAL;

	runtime_lock();
	if (m->scheduler < VSCHED_COUNT)
		err = vsched_switch(runtime.sched, m->scheduler);
	observe_mode(m->observe);
	changes_mode(m->changes);
	runtime_unlock();
	changes_begin();
	if (err)
		fail("the scheduler cannot be changed: %s", strerror(-err));
}

static void apply(const struct wire_vh_apply *m)
{
	int err = changes_apply(m->change, m->last);

	if (err)
		fail("cannot apply the leader's state changes: %s", strerror(-err));
}

static void lead(const struct wire_vh_lead *m)
{
	bool leader = m->leader;

	if (m->has_now_ns)
		world_set_time(m->now_ns);
	runtime_lock();
	vsched_lead(runtime.sched, leader);
	observe_lead(leader);
	if (leader)
		calls_again();
	runtime_unlock();
}

static void call_returned(const struct wire_vh_return *m)
{
	int err;

	runtime_lock();
	calls_return(m);
	err = vsched_wake(runtime.sched, m->index, m->thread, m->wait);
	runtime_unlock();
	if (err)
		runtime_die("too many wake-ups wait");
}

static void revise(const struct wire_vh_revise *m)
{
	rules_set(REVISION_STREAMS, m->since);
	if (m->has_revision4_since)
		rules_set(REVISION_SQLITE, m->revision4_since);
	if (m->has_revision5_since)
		rules_set(REVISION_KEYS, m->revision5_since);
}

static int handle(struct bytes msg)
{
	union {
		struct wire_vh_begin begin;
		struct wire_vh_chunk chunk;
		struct wire_vh_request request;
		struct wire_vh_wake wake;
		struct wire_vh_decisions decisions;
		struct wire_vh_noop noop;
		struct wire_vh_lead lead;
		struct wire_vh_stable stable;
		struct wire_vh_schedule schedule;
		struct wire_vh_read read;
		struct wire_vh_apply apply;
		struct wire_vh_return back;
		struct wire_vh_secret secret;
		struct wire_vh_revise revise;
		struct wire_vh_piece piece;
		struct wire_vh_audit audit;
	} m;
	struct wire_header h;

	if (wire_header_decode(msg, &h))
		return -EBADMSG;
	if (h.type == WIRE_VH_BEGIN && !wire_vh_begin_body_decode(&h, &m.begin))
		begin(&m.begin);
	else if (h.type == WIRE_VH_SECRET && !wire_vh_secret_body_decode(&h, &m.secret))
		stream_secret(&m.secret);
	else if (h.type == WIRE_VH_REVISE && !wire_vh_revise_body_decode(&h, &m.revise))
		revise(&m.revise);
	else if (!runtime.service)
		return -EPROTO;
	else if (h.type == WIRE_VH_CHUNK && !wire_vh_chunk_body_decode(&h, &m.chunk))
		restore(&m.chunk);
	else if (h.type == WIRE_VH_REQUEST && !wire_vh_request_body_decode(&h, &m.request))
		request(&m.request);
	else if (h.type == WIRE_VH_PIECE && !wire_vh_piece_body_decode(&h, &m.piece))
		take_piece(&m.piece);
	else if (h.type == WIRE_VH_AUDIT && !wire_vh_audit_body_decode(&h, &m.audit))
		audit(&m.audit);
	else if (h.type == WIRE_VH_READ && !wire_vh_read_body_decode(&h, &m.read))
		runtime_read(&m.read);
	else if (h.type == WIRE_VH_WAKE && !wire_vh_wake_body_decode(&h, &m.wake))
		wake(&m.wake);
	else if (h.type == WIRE_VH_DECISIONS && !wire_vh_decisions_body_decode(&h, &m.decisions))
		decisions(&m.decisions);
	else if (h.type == WIRE_VH_NOOP && !wire_vh_noop_body_decode(&h, &m.noop))
		noop(m.noop.count);
	else if (h.type == WIRE_VH_LEAD && !wire_vh_lead_body_decode(&h, &m.lead))
		lead(&m.lead);
	else if (h.type == WIRE_VH_STABLE && !wire_vh_stable_body_decode(&h, &m.stable))
		runtime_stable(m.stable.count);
	else if (h.type == WIRE_VH_SCHEDULE && !wire_vh_schedule_body_decode(&h, &m.schedule))
		schedule(&m.schedule);
	else if (h.type == WIRE_VH_RETURN && !wire_vh_return_body_decode(&h, &m.back))
		call_returned(&m.back);
	else if (h.type == WIRE_VH_SNAPSHOT)
		snapshot();
	else if (h.type == WIRE_VH_COLLECT)
		changes_collect();
	else if (h.type == WIRE_VH_APPLY && !wire_vh_apply_body_decode(&h, &m.apply))
		apply(&m.apply);
	else
		return -EPROTO;
	return 0;
}

int link_run(int fd)
{
	struct bytes msg;

	link_fd = fd;
	runtime_batch();
	while (await_capacity() && receive(&msg)) {
		if (msg.len > MSG_MAX || handle(msg))
			fail("xos-vnhost cannot decode a message of vnoded; are both of the same release?");
	}
	if (runtime.service && !atomic_load(&runtime.requests))
		runtime_solo(VN_STOP, run_stop, NULL);
	return 0;
}
