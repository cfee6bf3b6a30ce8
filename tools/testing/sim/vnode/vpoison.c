// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Requests that fail, and the checker of what the container makes of them.
 *
 * A poison request fails wherever it runs. On a frail replica healthy requests fail
 * too, also those that it replays; on a starved one they get no CPU. The checker
 * demands that no request is both answered and skipped, and that only a request
 * that has failed somewhere is skipped.
 */
#include <common/base/assert.h>

#include "chance.h"
#include "vworld.h"

#define FRAIL_NS   (1500 * ENV_MS)
#define STARVED_NS ENV_SEC

static const char *const poisons[VFAILURES] = { NULL, "crash", "exit", "hang" };

const char *vpoison_operation(uint64_t n)
{
	return n < VFAILURES - 1 ? poisons[n + 1] : NULL;
}

enum vfailure vpoison_of(struct bytes operation)
{
	for (int f = VFAIL_CRASH; f < VFAILURES; f++) {
		if (bytes_eq(operation, bytes_str(poisons[f])))
			return f;
	}
	return VFAIL_NONE;
}

enum vfailure vpoison_strikes(struct vreplica *r, const struct wire_vh_request *m)
{
	enum vfailure f = vpoison_of(m->operation);

	if (!f && r->w->now < r->frail_until_ns && m->index % 4 == r->frail_class)
		f = r->frail;
	r->w->fate[m->index].failed |= f != VFAIL_NONE;
	return f;
}

void vpoison_fault(struct vreplica *r)
{
	struct vworld *w = r->w;
	enum vfailure how = VFAIL_CRASH + (int)rng_below(&w->r, VFAILURES - 1);
	uint64_t until = w->now + chance_exp(&w->r, FRAIL_NS), class = rng_below(&w->r, 4);
	uint64_t dice = rng_below(&w->r, 4);

	if (dice == 0) {
		r->starved_until_ns = w->now + chance_exp(&w->r, STARVED_NS);
		return;
	}
	for (struct vreplica *o = w->replica; o < w->replica + VWORLD_REPLICAS; o++) {
		if (o != r && dice != 1)
			continue;
		o->frail = how;
		o->frail_until_ns = until;
		o->frail_class = class;
	}
}

/* --- the checker ------------------------------------------------------------------------- */

static void check(struct vworld *w, uint64_t index)
{
	if (w->fate[index].answered && w->fate[index].skipped)
		vworld_fail(w, "request %llu is acknowledged and skipped",
			    (unsigned long long)index);
}

void vpoison_answered(struct vreplica *r, const struct vnode_answer *a)
{
	struct vfate *fate = &r->w->fate[a->index];

	if (a->result == WIRE_VN_RESULT_FAILED && !fate->skip_logged)
		vworld_fail(r->w, "request %llu fails without a skip in the log",
			    (unsigned long long)a->index);
	fate->skipped |= a->result == WIRE_VN_RESULT_FAILED;
	if (a->result != WIRE_VN_RESULT_OK)
		return;
	if (a->early && a->index > r->replied_early)
		r->replied_early = a->index;
	fate->answered = true;
	check(r->w, a->index);
}

void vpoison_committed(struct vworld *w, struct bytes entry)
{
	struct wire_vn_skip m;

	if (wire_vn_skip_decode(entry, &m))
		return;
	if (!w->fate[m.index].failed)
		vworld_fail(w, "request %llu is skipped, but never failed",
			    (unsigned long long)m.index);
	w->fate[m.index].skip_logged = true;
	/* Under hot an update may come first; then all replicas answer from that one. */
	w->fate[m.index].skipped |= m.checked;
	check(w, m.index);
}

/* --- what the log and the administrator do for a replica that has stopped ---------------- */

void vpoison_administer(struct vworld *w)
{
	uint64_t indexes[VWORLD_REQUESTS];
	struct wire_vn_done done = { .withheld = { .v = indexes } };
	struct wire_vn_request m;
	uint8_t mem[4096];
	struct buf b = buf_of(mem, sizeof(mem));

	for (uint64_t i = 0; i < w->n; i++) {
		if (!wire_vn_request_decode(bytes_of(w->log[i].data, w->log[i].len), &m) &&
		    vpoison_of(m.operation) && !w->answered[m.ticket])
			indexes[done.withheld.n++] = i + 1;
	}
	xassert(!wire_vn_done_encode(&done, &b));
	vworld_append(w, buf_bytes(&b));
}

static void hand_over(void *ctx, uint64_t term)
{
	struct vreplica *r = ctx;

	if (r->leading == term && term == r->w->term)
		vworld_elect(r->w, (r->w->leader + 1) % VWORLD_REPLICAS);
}

void vpoison_unfit(void *replica)
{
	struct vreplica *r = replica;

	if (!r->leading)
		return;
	if (rng_below(&r->w->r, 2))
		vpoison_administer(r->w);
	vworld_later(r->w, 20 * ENV_MS, hand_over, r, r->leading);
}

static void rebuild_step(void *ctx, uint64_t life)
{
	struct vreplica *r = ctx, *leader = &r->w->replica[r->w->leader];

	if (life != r->life || !r->rebuilding)
		return;
	vworld_later(r->w, 200 * ENV_MS, rebuild_step, r, life);
	if (r == leader)
		hand_over(r, r->leading);
	else if (leader->image.index >= r->applied && leader->image.index > r->image.index)
		vworld_install(r, leader);
	else if (!leader->rebuilding)
		vnode_snapshot_wanted(leader->v);
}

void vpoison_rebuild(void *replica)
{
	struct vreplica *r = replica;

	r->rebuilding = true;
	vworld_later(r->w, 20 * ENV_MS, rebuild_step, r, r->life);
}

bool vpoison_rebuild_cancel(void *replica)
{
	struct vreplica *r = replica;

	r->rebuilding = false;
	vworld_resume(r);
	return true;
}

bool vpoison_current(void *replica)
{
	struct vreplica *r = replica;

	return r->applied >= r->inherited;
}

bool vpoison_peek(void *replica, uint64_t index, struct bytes *data)
{
	const struct vworld *w = ((struct vreplica *)replica)->w;

	if (index > w->n)
		return false;
	*data = bytes_of(w->log[index - 1].data, w->log[index - 1].len);
	return true;
}

bool vpoison_usage(void *replica, uint32_t tid, struct vnode_usage *out)
{
	const struct vreplica *r = replica;

	*out = (struct vnode_usage){ .cpu_ns = r->host.hung ? r->w->now : 0, .wants_cpu = true };
	return true;
}
