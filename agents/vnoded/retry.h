/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * An idempotent request to other vnodeds that is repeated until its owner stops it. Callers pass
 * the times for a LAN, and measured round trips only lengthen them. The owner matches the
 * responses, because most of these messages have no request number.
 */
#ifndef _XOS_VNODED_RETRY_H
#define _XOS_VNODED_RETRY_H

#include <common/env/env.h>

/* Limits the interval, so that one distant machine cannot make near ones appear silent. */
#define RETRY_STRETCH_MAX 4

/* A timer that is this late shows that the process was paused. */
#define RETRY_PAUSE_NS (2 * ENV_SEC)

struct vnoded;

/* Zeroed before the first use. Only @since_ns, the time of retry_start(), is public. */
struct retry {
	struct vnoded *d;
	void (*attempt)(void *ctx);
	void *ctx;
	uint64_t interval_ns;
	uint64_t since_ns;
	uint64_t due_ns;
	uint64_t resumed_ns;
	struct env_timer timer;
};

/*
 * Start or restart. The event loop calls @attempt at once, and then once per round trip to the
 * farthest machine, within 1 to RETRY_STRETCH_MAX times @interval_ns. @attempt may restart @r, or
 * stop and free it.
 */
void retry_start(struct retry *r, struct vnoded *d, uint64_t interval_ns,
		 void (*attempt)(void *ctx), void *ctx);
void retry_stop(struct retry *r);

static inline bool retry_active(const struct retry *r)
{
	return env_timer_armed(&r->timer);
}

/*
 * Have @timeout_ns and the round trips of a new connection to @peer (NULL: the farthest) passed
 * since its response at @heard_ns (0: since the start)? After a pause of this process, the peer
 * first gets RETRY_PAUSE_NS to respond.
 */
bool retry_expired(const struct retry *r, const struct xos_addr *peer, uint64_t heard_ns,
		   uint64_t timeout_ns);

#endif
