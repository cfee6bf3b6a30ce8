// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * When a reply may be sent, and when a request may be skipped: never both.
 *
 * A request is final once a vn-done in the log covers it. Then any replica may
 * reply, and none may skip it. Before that:
 *
 * - Only the process that ordered the request may reply ("early"), which saves a
 *   second round of the log. Every other replica holds its reply back.
 * - That process gives up this right by declaring the request withheld, as it does
 *   when the request is slow or crashes.
 * - A leader may skip a request only if it ordered the request and has not replied,
 *   or if the request is withheld. Of any other request it cannot know whether a
 *   client has the reply.
 *
 * A leader proposes vn-done and vn-skip only after it has applied all entries of
 * earlier terms, and never both for one request. So the log has at most one of them.
 */
#include "vnode_impl.h"

#include <common/base/bounds.h>

/* A leader does not wait for its tick when this many bytes of replies are not final. */
#define UNTOLD_BYTES (1024 * 1024)
#define PEEK_NS	     (5 * ENV_MS)

/* A reply that waits until its request is final; records follow each other in vfinal.held. */
struct held {
	uint64_t index;
	uint32_t error;
	uint32_t len;
	uint8_t data[] counted_by(len);
};

static uint32_t held_size(size_t len)
{
	return (uint32_t)((sizeof(struct held) + len + 7) & ~(size_t)7);
}

static struct held *held_at(const struct vnode *v, uint32_t at)
{
	return (struct held *)(void *)(v->final.held + at);
}

/* Can no other process skip the request, or reply to it before it is final? */
static bool exclusive(const struct kept *k)
{
	return k->owned && (!k->withheld || MUTANT(vnode_withheld_replies_early));
}

bool irrevocable(const struct kept *k)
{
	return k->skipped || ((k->answered || k->final || k->told) && !MUTANT(vnode_skip_answered));
}

bool skippable(const struct kept *k)
{
	/* Under hot every reply comes from the log. */
	return !irrevocable(k) &&
	       (k->hot || k->owned || k->withheld || MUTANT(vnode_skip_inherited));
}

int vnode_may_withhold(struct vnode *v, uint64_t index)
{
	const struct kept *k = kept_find(v, index);

	if (!k || k->type != WIRE_VN_REQUEST)
		return -ENOENT;
	return irrevocable(k) && !k->skipped ? -EPERM : 0;
}

bool leads_current(const struct vnode *v)
{
	return v->leader &&
	       (!v->ops->current || v->ops->current(v->ctx) || MUTANT(vnode_skip_behind));
}

/* --- replies that wait ------------------------------------------------------------------ */

static void hold(struct vnode *v, struct kept *k, const struct wire_vh_reply *m)
{
	struct held *h = held_at(v, v->final.held_bytes);

	if (v->final.held_bytes + held_size(m->data.len) > VNODE_HELD_MAX) {
		/* On replay the requests that are final by then need no space. */
		v->stats.held_full++;
		compare_forget(v, k->index);
		host_retry(v);
		return;
	}
	*h = (struct held){ .index = k->index, .error = m->error, .len = (uint32_t)m->data.len };
	if (h->len)
		memcpy(h->data, m->data.data, h->len);
	v->final.held_bytes += held_size(h->len);
	v->final.held_skippable += !exclusive(k);
	v->stats.held++;
}

void final_reply(struct vnode *v, struct kept *k, const struct wire_vh_reply *m)
{
	/* A reply may show what a held request did, so it must not pass that one. */
	bool early = exclusive(k) && (!v->final.held_skippable || MUTANT(vnode_reply_passes_held));

	if (k->answered)
		return;
	if (k->final || early || v->ops->trial ||
	    (!v->leader && MUTANT(vnode_follower_replies_early)))
		answer(v, k, WIRE_VN_RESULT_OK, m->error, m->data);
	else
		hold(v, k, m);
	if (!v->leader)
		return;
	v->final.untold++;
	v->final.untold_bytes += m->data.len;
	if (v->final.held_bytes || v->final.untold >= WIRE_VN_DONE_MAX ||
	    v->final.untold_bytes >= UNTOLD_BYTES)
		env_timer_set(v->env, &v->final.tell_timer, 0);
}

/* Send the held replies that may be sent now, in the order in which their requests ended. */
static void release(struct vnode *v)
{
	uint32_t to = 0, size;

	v->final.held_skippable = 0;
	for (uint32_t at = 0; at < v->final.held_bytes; at += size) {
		struct held *h = held_at(v, at);
		struct kept *k = kept_find(v, h->index);

		size = held_size(h->len);
		if (k->answered || k->final || (exclusive(k) && !v->final.held_skippable)) {
			answer(v, k, WIRE_VN_RESULT_OK, h->error, bytes_of(h->data, h->len));
			continue;
		}
		v->final.held_skippable += !exclusive(k);
		memmove(held_at(v, to), h, size);
		to += size;
	}
	v->final.held_bytes = to;
}

void final_host_ends(struct vnode *v)
{
	/* The next host may come to other replies, if a request is skipped. */
	for (uint32_t at = 0; at < v->final.held_bytes; at += held_size(held_at(v, at)->len))
		compare_forget(v, held_at(v, at)->index);
	v->final.held_bytes = 0;
	v->final.held_skippable = 0;
}

/* --- vn-done is applied ----------------------------------------------------------------- */

static struct kept *request_at(struct vnode *v, uint64_t index)
{
	struct kept *k = kept_find(v, index);

	return k && k->type == WIRE_VN_REQUEST && !k->hot ? k : NULL;
}

static void final_below(struct vnode *v, uint64_t index)
{
	for (; v->final.at < v->kept.n && v->kept.v[v->final.at].index < index; v->final.at++)
		v->kept.v[v->final.at].final = !v->kept.v[v->final.at].hot;
}

void final_apply(struct vnode *v, const struct wire_vn_done *m)
{
	size_t done_at = 0, withheld_at = 0;
	struct kept *k;
	uint64_t index;

	compare_told(v, m);
	while (wire_u64_list_next(&m->indexes, &done_at, &index)) {
		k = request_at(v, index);
		if (k)
			k->final = true;
	}
	final_below(v, m->final_below);
	while (wire_u64_list_next(&m->withheld, &withheld_at, &index)) {
		k = request_at(v, index);
		if (!k)
			continue;
		k->withheld = k->announced = true;
		fault_withheld(v, k);
	}
	release(v);
}

void vnode_finalize(struct vnode *v)
{
	final_below(v, v->applied + 1);
	release(v);
	feed(v);
}

/* A drain stops the log at a request; the vn-done that the snapshot needs is behind it. */
static void peek(void *ctx)
{
	struct vnode *v = ctx;
	struct wire_vn_done m;
	struct wire_header h;
	struct bytes data;

	if (!v->blocked || !v->snapshot.drain_until_ns || v->snapshot.imaging)
		return;
	env_timer_set(v->env, &v->final.peek_timer, PEEK_NS);
	if (v->final.peeked < v->applied)
		v->final.peeked = v->applied;
	for (; v->ops->peek(v->ctx, v->final.peeked + 1, &data); v->final.peeked++) {
		if (wire_header_decode(data, &h))
			continue;
		/* What follows a skip describes another execution than this host's. */
		if (h.type == WIRE_VN_SKIP)
			break;
		if (h.type == WIRE_VN_DONE && !wire_vn_done_body_decode(&h, &m))
			final_apply(v, &m);
	}
	feed(v);
}

void final_drain(struct vnode *v)
{
	if (!v->ops->peek || env_timer_armed(&v->final.peek_timer))
		return;
	v->final.peeked = v->applied;
	env_timer_set(v->env, &v->final.peek_timer, 0);
}

/* --- vn-done is proposed ---------------------------------------------------------------- */

/* Advance over the requests that have been answered or are about to be final. */
static void advance_covered(struct vnode *v)
{
	for (; v->final.open_at < v->kept.n; v->final.open_at++) {
		const struct kept *k = &v->kept.v[v->final.open_at];

		if (k->type != WIRE_VN_REQUEST || k->hot || k->final || k->skipped)
			continue;
		if (!k->answered && !k->told)
			break;
		v->final.covered = k->index;
	}
}

/* Return: true if there is more to propose. */
static bool tell_some(struct vnode *v)
{
	struct vdone d;
	bool more, advanced;

	compare_untold(v, &d);
	more = d.n == WIRE_VN_DONE_MAX;
	advanced = !more && v->final.covered > v->final.covered_told;
	if ((d.n || advanced) &&
	    !PROPOSE(v, vn_done, .indexes = { .v = d.indexes, .n = d.n },
		     .hashes = { .v = d.replies, .n = d.n },
		     .effects = { .v = d.effects, .n = d.n }, .has_final_below = advanced,
		     .final_below = v->final.covered + 1))
		return false;
	compare_proposed(v, &d);
	if (advanced)
		v->final.covered_told = v->final.covered;
	return more;
}

void final_tell(struct vnode *v)
{
	if (!leads_current(v) || v->diverged)
		return;
	v->final.untold = 0;
	v->final.untold_bytes = 0;
	for (uint32_t at = 0; at < v->final.held_bytes; at += held_size(held_at(v, at)->len))
		kept_find(v, held_at(v, at)->index)->told = true;
	advance_covered(v);
	while (tell_some(v))
		;
}

static bool announce(struct vnode *v, const uint64_t *indexes, uint32_t n)
{
	if (!n || !PROPOSE(v, vn_done, .withheld = { .v = indexes, .n = n }))
		return false;
	for (uint32_t i = 0; i < n; i++)
		kept_find(v, indexes[i])->announced = true;
	return true;
}

void final_withhold(struct vnode *v, uint64_t up_to)
{
	uint64_t indexes[WIRE_VN_DONE_MAX];
	uint32_t n = 0;

	if (!v->leader)
		return;
	for (uint32_t i = v->final.open_at; i < v->kept.n && v->kept.v[i].index <= up_to; i++) {
		struct kept *k = &v->kept.v[i];

		if (k->type != WIRE_VN_REQUEST || k->hot || k->ended || k->announced ||
		    !skippable(k))
			continue;
		k->withheld = true;
		indexes[n++] = k->index;
		if (n < WIRE_VN_DONE_MAX)
			continue;
		if (!announce(v, indexes, n))
			return;
		n = 0;
	}
	announce(v, indexes, n);
}

static void tell_now(void *ctx)
{
	final_tell(ctx);
}

void final_role(struct vnode *v)
{
	/* What was proposed in an earlier term and is not applied may be lost. */
	for (uint32_t i = 0; i < v->kept.n; i++) {
		struct kept *k = &v->kept.v[i];

		if (k->type != WIRE_VN_REQUEST || k->final)
			continue;
		k->told = k->announced = false;
		compare_retell(v, k->index);
	}
	v->final.open_at = 0;
	/* Others may still hold replies to requests that are only in this replica's snapshot. */
	v->final.covered = v->base.index;
	v->final.covered_told = 0;
}

void final_start(struct vnode *v, struct arena *arena)
{
	v->final.held = arena_alloc(arena, VNODE_HELD_MAX);
	v->final.tell_timer = (struct env_timer){ .fire = tell_now, .ctx = v };
	v->final.peek_timer = (struct env_timer){ .fire = peek, .ctx = v };
}
