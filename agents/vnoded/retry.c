// SPDX-License-Identifier: GPL-2.0-or-later
#include "retry.h"

#include <vnode/lifecycle/lifecycle.h>

/* A pause within the time granted after another does not count, or nothing would ever expire. */
static bool was_paused(const struct retry *r, uint64_t now)
{
	return now >= r->due_ns + RETRY_PAUSE_NS &&
	       (!r->resumed_ns || r->due_ns >= r->resumed_ns + RETRY_PAUSE_NS);
}

static void fire(void *ctx)
{
	struct retry *r = ctx;
	uint64_t rtt_ns = min_u64(detector_rtt_ns(r->d, NULL), RETRY_STRETCH_MAX * r->interval_ns);
	uint64_t now = vnoded_now(r->d), delay_ns = max_u64(r->interval_ns, rtt_ns);

	if (was_paused(r, now))
		r->resumed_ns = now;
	r->due_ns = now + delay_ns;
	env_timer_set(vnoded_env(r->d), &r->timer, delay_ns);
	r->attempt(r->ctx);
}

void retry_start(struct retry *r, struct vnoded *d, uint64_t interval_ns,
		 void (*attempt)(void *ctx), void *ctx)
{
	retry_stop(r);
	*r = (struct retry){ .d = d,
			     .attempt = attempt,
			     .ctx = ctx,
			     .interval_ns = interval_ns,
			     .since_ns = vnoded_now(d),
			     .due_ns = vnoded_now(d),
			     .timer = { .fire = fire, .ctx = r } };
	env_timer_set(vnoded_env(d), &r->timer, 0);
}

void retry_stop(struct retry *r)
{
	if (retry_active(r))
		env_timer_cancel(vnoded_env(r->d), &r->timer);
}

bool retry_expired(const struct retry *r, const struct xos_addr *peer, uint64_t heard_ns,
		   uint64_t timeout_ns)
{
	uint64_t now = vnoded_now(r->d),
		 contact_ns = RTT_FIRST_CONTACT * detector_rtt_ns(r->d, peer);

	/* The caller's own timer may have fired first. */
	if (retry_active(r) && was_paused(r, now))
		return false;
	if (r->resumed_ns && now - r->resumed_ns < RETRY_PAUSE_NS + contact_ns)
		return false;
	return now - (heard_ns ?: r->since_ns) >= timeout_ns + contact_ns;
}
