// SPDX-License-Identifier: GPL-2.0-or-later
#include "vworld.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <vnode/container/tests/invariants.h>

#include "chance.h"

#define ACTIVE_NS   (8 * ENV_SEC)
#define HEAL_NS	    (120 * ENV_SEC)
#define HEAL_TRIES  10
#define EVENTS_MAX  3000000
/* Events between two checks of the invariants; the replicas take turns. */
#define CHECK_EVERY 256
#define POLICIES    (WIRE_VN_POLICY_HOT + 1)
#define GROUP	    1
#define WALL_NS	    1700000000000000000ULL
/* Longer than the time limit: a host that hangs is found. */
#define TIME_MAX_MS 400
/* Another file of the service. */
#define SECOND	    "hash2.so"

void vworld_fail(struct vworld *w, const char *fmt, ...)
{
	va_list args;

	if (w->failed)
		return;
	w->failed = true;
	va_start(args, fmt);
	vsnprintf(w->reason, sizeof(w->reason), fmt, args);
	va_end(args);
}

void vworld_later(struct vworld *w, uint64_t mean_ns, event_fn fire, void *ctx, uint64_t arg)
{
	events_add(&w->events, w->now + chance_exp(&w->r, mean_ns), fire, ctx, arg);
}

/* --- environment ------------------------------------------------------------------------- */

static struct vreplica *replica_of(struct env *env)
{
	return (struct vreplica *)env;
}

static void timer_fires(void *ctx, uint64_t arg)
{
	struct env_timer *t = ctx;

	if (t->slot != arg)
		return;
	t->slot = 0;
	t->fire(t->ctx);
}

static void env_op_timer_set(struct env *env, struct env_timer *t, uint64_t delay_ns)
{
	struct vworld *w = replica_of(env)->w;

	t->slot = ++w->timers;
	events_add(&w->events, w->now + delay_ns, timer_fires, t, t->slot);
}

static void env_op_timer_cancel(struct env *env, struct env_timer *t)
{
	t->slot = 0;
}

/* --- the log ----------------------------------------------------------------------------- */

static void apply_next(void *ctx, uint64_t life)
{
	struct vreplica *r = ctx;
	struct vworld *w = r->w;
	struct vnode_entry e;

	if (life != r->life || r->stuck)
		return;
	r->stuck = r->rebuilding;
	if (r->stuck)
		return;
	if (r->applied < w->n) {
		const struct ventry *l = &w->log[r->applied];

		e = (struct vnode_entry){ .index = r->applied + 1,
					  .time_ns = l->time_ns,
					  .mine = r->leading && l->term == r->leading,
					  .unreplied = l->term == r->led &&
						       r->applied >= r->replied_early,
					  .data = bytes_of(l->data, l->len) };
		if (!vnode_apply(r->v, &e)) {
			r->stuck = true;
			return;
		}
		r->applied++;
	}
	/* Polling a log that has come to rest would take most of the run. */
	vworld_later(w, r->applied == w->n && w->now > 2 * ACTIVE_NS ? 10 * ENV_MS : 500 * 1000,
		     apply_next, r, life);
}

/* An entry on its way into the log. */
struct proposal {
	struct vworld *w;
	size_t len;
	uint8_t data[];
};

/* It survived when its leader still leads; others are lost. */
static void commit(void *ctx, uint64_t term)
{
	struct proposal *p = ctx;
	struct vworld *w = p->w;

	if (term != w->term || w->n == VWORLD_LOG_MAX)
		return;
	w->log[w->n++] = (struct ventry){
		.time_ns = WALL_NS + w->now, .term = term, .len = p->len, .data = p->data
	};
	vpoison_committed(w, bytes_of(p->data, p->len));
}

struct vblock {
	struct vblock *next;
	max_align_t data[];
};

/* Zeroed memory until the end of the run: events may point into it for so long. */
static void *world_alloc(struct vworld *w, size_t size)
{
	struct vblock *b = calloc(1, sizeof(*b) + size);

	xassert(b);
	b->next = w->blocks;
	w->blocks = b;
	return b->data;
}

/* A leader's entries do not overtake each other. */
bool vworld_append(struct vworld *w, struct bytes data)
{
	struct proposal *p = world_alloc(w, sizeof(*p) + data.len);
	uint64_t at = w->now + chance_exp(&w->r, 2 * ENV_MS);

	p->w = w;
	p->len = data.len;
	memcpy(p->data, data.data, data.len);
	w->commit_ns = at > w->commit_ns ? at : w->commit_ns;
	events_add(&w->events, w->commit_ns, commit, p, w->term);
	return true;
}

/* --- what the container asks for --------------------------------------------------------- */

static bool op_propose(void *ctx, struct bytes entry)
{
	struct vreplica *r = ctx;

	if (r->leading != r->w->term || chance_hit(&r->w->r, CHANCE_CERTAIN / 20))
		return false;
	return vworld_append(r->w, entry);
}

static bool op_roomy(void *ctx)
{
	return !chance_hit(&((struct vreplica *)ctx)->w->r, CHANCE_CERTAIN / 20);
}

/* Nobody can take back any more what a request came to. */
static void history(struct vworld *w, const struct vnode_answer *a)
{
	uint64_t seen[2];

	w->effects += a->ticket <= VWORLD_REQUESTS && !w->answered[a->ticket];
	memcpy(seen, a->data.data, sizeof(seen));
	if (seen[1] <= VWORLD_EFFECTS && !w->states[seen[1]])
		w->states[seen[1]] = seen[0];
}

/* --- calls of requests -------------------------------------------------------------------- */

/* The outcome reaches the replica that made the call. */
static void nest_returns(void *ctx, uint64_t i)
{
	struct vworld *w = ctx;
	struct vnest *n = &w->nest[i];
	const struct wire_vh_caller *self = &n->c.callers[n->c.callers_n - 1];
	struct vnode_return m = { .request = self->request,
				  .thread = self->thread,
				  .wait = self->wait,
				  .result = n->a.result,
				  .error = n->a.error,
				  .data = bytes_of(n->data, n->a.data.len) };

	if (n->life == n->r->life)
		n->returned = vnode_returned(n->r->v, &m);
}

/* Any replica may have the client; it hears of it later. */
static void nest_answered(struct vworld *w, const struct vnode_answer *a)
{
	struct vnest *n = &w->nest[a->ticket - VWORLD_REQUESTS - 1];

	if (n->returned || a->result == WIRE_VN_RESULT_BUSY || a->result == WIRE_VN_RESULT_UNKNOWN)
		return;
	n->a = *a;
	xassert(a->data.len <= sizeof(n->data));
	if (a->data.len)
		memcpy(n->data, a->data.data, a->data.len);
	vworld_later(w, ENV_MS, nest_returns, w, (uint64_t)(n - w->nest));
}

/* Until something comes back the call is made again and again. */
static void nest_ask(void *ctx, uint64_t i)
{
	struct vworld *w = ctx;
	struct vnest *n = &w->nest[i];
	struct wire_vn_request m = { .ticket = VWORLD_REQUESTS + 1 + i,
				     .operation = n->c.operation,
				     .callers = { .v = n->c.callers, .n = n->c.callers_n },
				     .has_ended_before = true,
				     .ended_before = n->c.ended_before };
	uint8_t room[512];
	struct buf b = buf_of(room, sizeof(room));

	if (n->returned || n->life != n->r->life)
		return;
	xassert(!wire_vn_request_encode(&m, &b));
	if (w->replica[w->leader].leading == w->term)
		vworld_append(w, buf_bytes(&b));
	/* Back off, or a group that stands still would fill the log. */
	vworld_later(w, 150 * ENV_MS * (1 + n->tries * n->tries), nest_ask, w, i);
	n->tries += n->tries < 6;
}

static void op_call(void *ctx, const struct vnode_call *c)
{
	struct vreplica *r = ctx;
	struct vworld *w = r->w;
	struct vnest *n = &w->nest[w->nests];

	xassert(w->nests < VWORLD_CALLS);
	*n = (struct vnest){ .r = r, .life = r->life, .c = *c };
	n->c.operation = bytes_str("add");
	vworld_later(w, ENV_MS, nest_ask, w, w->nests++);
}

static void op_answer(void *ctx, const struct vnode_answer *a)
{
	struct vreplica *r = ctx;
	uint64_t hash = vsched_mix(a->result + 1, a->error);

	for (size_t i = 0; i < a->data.len; i++)
		hash = vsched_mix(hash, a->data.data[i]);
	xassert(a->ticket && a->ticket <= VWORLD_REQUESTS + VWORLD_CALLS);
	vpoison_answered(r, a);
	if (a->ticket > VWORLD_REQUESTS)
		nest_answered(r->w, a);
	if (a->result == WIRE_VN_RESULT_OK)
		history(r->w, a);
	else if (a->ticket > VWORLD_REQUESTS)
		return;
	if (r->w->answered[a->ticket] && r->w->answered[a->ticket] != hash)
		vworld_fail(r->w, "two replicas answer request %llu differently",
			    (unsigned long long)a->index);
	r->w->answered[a->ticket] = hash;
}

static bool op_read_get(void *ctx, uint64_t ticket, struct vnode_query *query)
{
	const struct vread_call *q = &((struct vreplica *)ctx)->w->read[ticket];

	query->operation = bytes_str(q->crash ? "crash" : "look");
	return true;
}

/* What a read saw has to be one state of the history, and not an old one. */
static void op_read_done(void *ctx, const struct vnode_answer *a)
{
	struct vworld *w = ((struct vreplica *)ctx)->w;
	const struct vread_call *q = &w->read[a->ticket];
	uint64_t seen[2];

	if (a->result == WIRE_VN_RESULT_BUSY)
		return;
	if (q->crash != (a->result == WIRE_VN_RESULT_FAILED))
		vworld_fail(w, "a read that %s comes to %u", q->crash ? "crashes" : "is good",
			    a->result);
	if (q->crash || w->failed)
		return;
	memcpy(seen, a->data.data, sizeof(seen));
	if (seen[0] < q->least)
		vworld_fail(w, "a read sees %llu effects, there were %llu",
			    (unsigned long long)seen[0], (unsigned long long)q->least);
	else if (seen[0] && (seen[0] > VWORLD_EFFECTS || w->states[seen[0]] != seen[1]))
		vworld_fail(w, "a read sees a state that is none of the history");
	if (seen[0] > w->effects)
		w->effects = seen[0];
}

static void go_on(void *ctx, uint64_t life)
{
	struct vreplica *r = ctx;

	if (life != r->life || !r->stuck)
		return;
	r->stuck = false;
	apply_next(r, life);
}

void vworld_resume(void *replica)
{
	struct vreplica *r = replica;

	events_add(&r->w->events, r->w->now, go_on, r, r->life);
}

static void op_host_begin(void *ctx)
{
	vhost_begin(&((struct vreplica *)ctx)->host);
}

static void op_host_send(void *ctx, struct bytes msg)
{
	vhost_send(&((struct vreplica *)ctx)->host, msg);
}

static void op_host_end(void *ctx)
{
	vhost_end(&((struct vreplica *)ctx)->host);
}

static const struct progress *op_progress(void *ctx)
{
	return &((struct vreplica *)ctx)->host.progress;
}

static struct bytes message_at(const struct vimage *i, uint64_t *pos)
{
	struct bytes left = bytes_of(i->data + *pos, i->len - *pos);
	size_t len;

	if (wire_frame_len(left, &len))
		return bytes_of(NULL, 0);
	*pos += len;
	return bytes_of(left.data, len);
}

static void message_add(struct vimage *i, struct bytes msg)
{
	xassert(i->len + msg.len <= sizeof(i->data));
	memcpy(i->data + i->len, msg.data, msg.len);
	i->len += msg.len;
}

static struct bytes op_image_read(void *ctx, uint64_t *pos)
{
	return message_at(&((struct vreplica *)ctx)->image, pos);
}

static bool op_image_begin(void *ctx)
{
	struct vreplica *r = ctx;

	r->next.len = 0;
	r->next.index = r->applied;
	return true;
}

static void op_image_write(void *ctx, struct bytes msg)
{
	message_add(&((struct vreplica *)ctx)->next, msg);
}

static void op_image_end(void *ctx, bool good)
{
	struct vreplica *r = ctx;

	if (good)
		r->image = r->next;
}

static void op_carry_begin(void *ctx)
{
	((struct vreplica *)ctx)->carried.len = 0;
}

static void op_carry_write(void *ctx, struct bytes msg)
{
	message_add(&((struct vreplica *)ctx)->carried, msg);
}

static struct bytes op_carry_read(void *ctx, uint64_t *pos)
{
	return message_at(&((struct vreplica *)ctx)->carried, pos);
}

static const struct vnode_ops core_ops = {
	.propose = op_propose,
	.roomy = op_roomy,
	.answer = op_answer,
	.call = op_call,
	.read_get = op_read_get,
	.read_done = op_read_done,
	.resume = vworld_resume,
	.unfit = vpoison_unfit,
	.rebuild = vpoison_rebuild,
	.rebuild_cancel = vpoison_rebuild_cancel,
	.current = vpoison_current,
	.peek = vpoison_peek,
	.usage = vpoison_usage,
	.host_begin = op_host_begin,
	.host_send = op_host_send,
	.host_end = op_host_end,
	.progress = op_progress,
	.image_read = op_image_read,
	.image_begin = op_image_begin,
	.image_write = op_image_write,
	.image_end = op_image_end,
	.carry_begin = op_carry_begin,
	.carry_write = op_carry_write,
	.carry_read = op_carry_read,
};

/* --- replicas ---------------------------------------------------------------------------- */

static void replica_begin(struct vreplica *r)
{
	size_t size = (vnode_arena_size(1) + 4095) & ~(size_t)4095;
	struct arena arena;

	r->memory = world_alloc(r->w, size);
	arena_init(&arena, (void *)(((uintptr_t)r->memory + 15) & ~(uintptr_t)15), size - 16);
	r->v = vnode_create(&arena, 1, &r->env, &core_ops, r, "/services", GROUP);
	r->life++;
	r->stuck = false;
	r->rebuilding = false;
	r->leading = 0;
	r->applied = 0;
	if (r->image.index) {
		vnode_forget(r->v);
		r->applied = r->image.index;
		vnode_restored(r->v, r->image.index);
	}
	vworld_later(r->w, ENV_MS, apply_next, r, r->life);
}

/* The vnoded of a replica dies and comes back. */
void vworld_restart(struct vreplica *r)
{
	vnode_stop(r->v);
	vhost_end(&r->host);
	/* its memory stays: events of cancelled timers look at them, and the process ends soon */
	replica_begin(r);
}

void vworld_install(struct vreplica *r, const struct vreplica *from)
{
	bool stuck = r->stuck;

	r->rebuilding = false;
	vnode_forget(r->v);
	r->image = from->image;
	r->applied = r->image.index;
	r->stuck = false;
	vnode_restored(r->v, r->applied);
	if (stuck)
		apply_next(r, r->life);
}

static void lead(void *ctx, uint64_t term)
{
	struct vreplica *r = ctx;
	struct vworld *w = r->w;

	if (term != w->term || w->leader != (int)(r - w->replica))
		return;
	r->leading = r->led = term;
	r->inherited = w->n;
	vnode_role(r->v, true);
}

void vworld_elect(struct vworld *w, int who)
{
	w->term++;
	for (int i = 0; i < VWORLD_REPLICAS; i++) {
		w->replica[i].leading = 0;
		vnode_role(w->replica[i].v, false);
	}
	w->leader = who;
	vworld_later(w, 20 * ENV_MS, lead, &w->replica[who], w->term);
}

/* --- clients and faults ------------------------------------------------------------------ */

static void ask(void *ctx, uint64_t arg)
{
	static const char *const operations[] = { "add", "draw", "sleep", "call", "draw", "sleep" };
	struct vworld *w = ctx;
	struct vreplica *r = &w->replica[w->leader];
	struct wire_vn_request m = { .ticket = w->asked + 1 };
	uint8_t room[256];
	struct buf b = buf_of(room, sizeof(room));
	uint64_t dice = rng_below(&w->r, 60);
	const char *poison = vpoison_operation(dice);

	m.operation = bytes_str(poison ? poison : operations[dice % 6]);
	if (w->asked < VWORLD_REQUESTS && r->leading == w->term && vnode_admit(r->v)) {
		w->asked++;
		xassert(!wire_vn_request_encode(&m, &b));
		vworld_append(w, buf_bytes(&b));
	}
	if (w->now < ACTIVE_NS)
		vworld_later(w, 30 * ENV_MS, ask, w, 0);
}

/* The log says when the replica may be read (read index). */
static void read_ready(void *ctx, uint64_t ticket)
{
	struct vworld *w = ctx;
	struct vread_call *q = &w->read[ticket];

	if (q->life != q->r->life)
		return;
	if (q->r->applied < q->index)
		vworld_later(w, ENV_MS, read_ready, w, ticket);
	else
		vnode_read(q->r->v, ticket, bytes_str(q->crash ? "crash" : "look"), false);
}

void vworld_read(struct vreplica *r, bool crash)
{
	struct vworld *w = r->w;

	w->read[w->reads] = (struct vread_call){
		.r = r, .life = r->life, .index = w->n, .least = w->effects, .crash = crash
	};
	read_ready(w, w->reads++);
}

static void ask_read(void *ctx, uint64_t arg)
{
	struct vworld *w = ctx;
	struct vreplica *r = &w->replica[rng_below(&w->r, VWORLD_REPLICAS)];

	if (w->reads < VWORLD_READS)
		vworld_read(r, !rng_below(&w->r, 80));
	if (w->now < ACTIVE_NS)
		vworld_later(w, 20 * ENV_MS, ask_read, w, 0);
}

static void change(struct vworld *w)
{
	struct wire_vn_switch m = { .policy = (uint32_t)rng_below(&w->r, POLICIES),
				    .scheduler = (uint32_t)rng_below(&w->r, 3),
				    .has_path = !rng_below(&w->r, 2),
				    .path = bytes_str(rng_below(&w->r, 2) ? "hash.so" : SECOND) };
	uint8_t room[256];
	struct buf b = buf_of(room, sizeof(room));

	xassert(!wire_vn_switch_encode(&m, &b));
	vworld_append(w, buf_bytes(&b));
	if (!vnode_keyed(w->replica[w->leader].v))
		vnode_secret_propose(w->replica[w->leader].v);
}

static void fault(void *ctx, uint64_t arg)
{
	struct vworld *w = ctx;
	int i = (int)rng_below(&w->r, VWORLD_REPLICAS);
	struct vreplica *r = &w->replica[i];

	if (w->now >= ACTIVE_NS)
		return;
	vworld_later(w, 110 * ENV_MS, fault, w, 0);
	switch (rng_below(&w->r, w->frailty ? 12 : 11)) {
	case 0:
		vworld_elect(w, i);
		break;
	case 1:
		if (w->leader == i)
			vworld_elect(w, (i + 1) % VWORLD_REPLICAS);
		vworld_restart(r);
		break;
	case 2:
		vhost_kill(&r->host);
		break;
	case 3:
		change(w);
		break;
	case 4:
		if (!r->leading && w->replica[(i + 1) % VWORLD_REPLICAS].image.index > r->applied)
			vworld_install(r, &w->replica[(i + 1) % VWORLD_REPLICAS]);
		break;
	case 5:
		/* it is replaced by a new one, which has nothing but what another one gives it */
		if (w->leader == i)
			vworld_elect(w, (i + 1) % VWORLD_REPLICAS);
		r->image = w->replica[(i + 1) % VWORLD_REPLICAS].image;
		r->led = 0;
		vworld_restart(r);
		break;
	case 11:
		vpoison_fault(r);
		break;
	default:
		vnode_snapshot_wanted(r->v);
	}
}

static void found(struct vworld *w)
{
	struct wire_vn_spec m = { .about = { .name = bytes_str("sim"),
					     .path = bytes_str("hash.so"),
					     .config = bytes_str(""),
					     .scheduler = VSCHED_SAT,
					     .time_max_ms = TIME_MAX_MS } };
	static uint8_t room[512], secret[WIRE_VH_SECRET_LEN];
	struct buf b = buf_of(room, sizeof(room));

	vnode_secret_draw(&w->replica[0].env, secret);
	m.secret = bytes_of(secret, sizeof(secret));
	m.has_secret = rng_below(&w->r, 2);
	xassert(!wire_vn_spec_encode(&m, &b));
	w->log[w->n++] = (struct ventry){ .time_ns = WALL_NS, .len = b.len, .data = b.data };
}

/* --- the verdict ------------------------------------------------------------------------- */

static bool switched_since(const struct vworld *w, uint64_t n)
{
	struct wire_vn_switch m;

	while (n < w->n && wire_vn_switch_decode(bytes_of(w->log[n].data, w->log[n].len), &m))
		n++;
	return n < w->n;
}

/* In the end all replicas run the service, wherever they were. A change of leader drops a proposal. */
static void heal(struct vworld *w)
{
	struct wire_vn_switch m = { .policy = WIRE_VN_POLICY_ACTIVE, .scheduler = VSCHED_SAT };
	uint8_t room[256];
	struct buf b = buf_of(room, sizeof(room));
	uint64_t n = w->n;

	xassert(!wire_vn_switch_encode(&m, &b));
	for (int i = 0; i < HEAL_TRIES && !switched_since(w, n); i++) {
		vworld_append(w, buf_bytes(&b));
		vworld_run_until(w, w->now + ENV_SEC);
	}
}

/* Does the request of the log count? A call does once, as long as its caller may wait for it. */
static bool first_of_its_kind(struct vworld *w, const struct wire_vn_request *m)
{
	struct wire_vh_caller c;
	size_t pos = 0;

	if (!wire_vh_caller_list_next(&m->callers, &pos, &c))
		return true;
	if (m->ended_before > w->ended_before)
		w->ended_before = m->ended_before;
	if (w->called[c.request] || c.request < w->ended_before)
		return false;
	w->called[c.request] = true;
	return true;
}

static uint64_t expected_effects(struct vworld *w)
{
	struct wire_vn_request m;
	uint64_t n = 0;

	for (uint64_t i = 0; i < w->n; i++) {
		if (wire_vn_request_decode(bytes_of(w->log[i].data, w->log[i].len), &m) ||
		    !first_of_its_kind(w, &m))
			continue;
		n += !w->fate[i + 1].skipped;
		if (!w->answered[m.ticket] && !w->fate[i + 1].skipped)
			vworld_fail(w, "request %llu is never answered", (unsigned long long)i + 1);
	}
	return n;
}

static void judge(struct vworld *w)
{
	uint64_t effects = expected_effects(w);

	for (int i = 0; i < VWORLD_REPLICAS; i++) {
		const struct vhost *h = &w->replica[i].host;

		if (w->replica[i].applied != w->n)
			vworld_fail(w, "replica %d does not go on", i);
		else if (vnode_host_state(w->replica[i].v) != VNODE_HOST_READY)
			vworld_fail(w, "replica %d has no host", i);
		else if (h->effects != effects)
			vworld_fail(w, "replica %d has %llu effects instead of %llu", i,
				    (unsigned long long)h->effects, (unsigned long long)effects);
		else if (h->state != w->replica[0].host.state)
			vworld_fail(w, "the state of replica %d differs", i);
		if (vnode_stats(w->replica[i].v)->diverged)
			vworld_fail(w, "replica %d diverged", i);
	}
}

void vworld_run_until(struct vworld *w, uint64_t end)
{
	uint32_t budget = EVENTS_MAX;
	struct event e;

	while (!w->failed && w->now < end && events_pop(&w->events, &e)) {
		w->now = e.at_ns;
		e.fire(e.ctx, e.arg);
		if (budget % CHECK_EVERY == 0)
			vnode_check(w->replica[budget / CHECK_EVERY % VWORLD_REPLICAS].v);
		if (!--budget)
			vworld_fail(w, "it does not end");
	}
}

static void world_init(struct vworld *w, uint64_t seed)
{
	rng_seed(&w->r, seed);
	for (int i = 0; i < VWORLD_REPLICAS; i++) {
		struct vreplica *r = &w->replica[i];

		test_env_init(&r->test, &w->now, NULL, &w->r);
		r->test.ops.timer_set = env_op_timer_set;
		r->test.ops.timer_cancel = env_op_timer_cancel;
		r->w = w;
		r->host.r = r;
		replica_begin(r);
	}
	vworld_elect(w, 0);
	found(w);
}

void vworld_random(struct vworld *w)
{
	/* Frail replicas leave little time for anything else, so half of the runs have none. */
	w->frailty = rng_below(&w->r, 2);
	vworld_later(w, 100 * ENV_MS, ask, w, 0);
	vworld_later(w, 120 * ENV_MS, ask_read, w, 0);
	vworld_later(w, 300 * ENV_MS, fault, w, 0);
}

bool vworld_run(uint64_t seed, void (*script)(struct vworld *w), char *reason)
{
	struct vworld *w = calloc(1, sizeof(*w));
	bool good;

	xassert(w);
	world_init(w, seed);
	script(w);
	vworld_run_until(w, ACTIVE_NS + ENV_SEC);
	heal(w);
	vworld_run_until(w, ACTIVE_NS + HEAL_NS);
	if (!w->failed)
		judge(w);
	good = !w->failed;
	memcpy(reason, w->reason, VWORLD_REASON_MAX);
	events_exit(&w->events);
	for (struct vblock *b; (b = w->blocks); free(b))
		w->blocks = b->next;
	free(w);
	return good;
}
