// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/notice.h>

#include <overlay/ring/members/ability.h>
#include <overlay/ring/ring_priv.h>
#include <overlay/ring/serving.h>

/* A walk that has failed delays the next one by this many times its duration, and at least by RETRY_NS. */
#define RETRY_TIMES 8
#define RETRY_NS    (100 * ENV_MS)

void ring_notice_take(struct ring *ring)
{
	struct ring_notice *n = &ring->notice;

	n->until_ns = env_now(ring->env) + RING_NOTICE_NS;
	n->kept = ring->hard.arc;
	n->serving_ns = 0;
}

/* A walk that covers all keys cannot miss a node that keeps one of them under the same epoch. */
void ring_notice_arc(struct ring *ring)
{
	const struct ring_arc *arc = &ring->hard.arc;
	struct ring_notice *n = &ring->notice;
	struct ring_arc both;

	if (!ring->hard.has_arc || arc->epoch != n->kept.epoch ||
	    !ring_arc_cut(&n->kept, arc, &both))
		ring_notice_take(ring);
	else
		n->kept = both;
}

bool ring_notice_none(struct ring *ring, uint64_t since_ns)
{
	struct ring_notice *n = &ring->notice;
	uint64_t now = env_now(ring->env);

	if (since_ns < n->until_ns && !MUTANT(ring_notice_ignored))
		return false;
	if (now >= n->serving_ns)
		n->serving_ns = ring_serving_until(ring);
	return now < n->serving_ns || MUTANT(ring_notice_without_lease);
}

static void member_notified(struct ring_walk *walk, const struct ring_member *m)
{
	struct ring *ring = walk->ctx;

	/* An owner whose disk hangs cannot store the notice. */
	ring->notice.unleased |= !ring_member_is_able(m, ABLE_DELETE);
}

static void walk_done(struct ring_walk *walk)
{
	struct ring *ring = walk->ctx;
	struct ring_notice *n = &ring->notice;
	uint64_t now = env_now(ring->env), given_ns = n->begun_ns + RING_NOTICE_NS / 2;

	/* The caller needs some of the time to act on the result. */
	if ((walk->complete && !n->unleased && now + RING_NOTICE_NS / 8 < given_ns) ||
	    MUTANT(ring_notice_skips_owner))
		n->given_ns = given_ns;
	else
		n->failed_ns = now + RETRY_NS + RETRY_TIMES * (now - n->begun_ns);
}

int ring_notice_give(struct ring *ring)
{
	struct ring_notice *n = &ring->notice;
	uint64_t now = env_now(ring->env);

	if (now < n->given_ns)
		return 0;
	if (now < n->failed_ns)
		return -EHOSTUNREACH;
	if (!n->walk.state) {
		n->walk = (struct ring_walk){
			.member = member_notified, .done = walk_done, .ctx = ring, .notice = true
		};
		n->begun_ns = now;
		n->unleased = false;
		/* If too many walks are in flight, the next call tries again. */
		ring_walk_start(ring, &n->walk);
	}
	return now < n->begun_ns + RING_NOTICE_NS / 2 ? -EINPROGRESS : -EHOSTUNREACH;
}
