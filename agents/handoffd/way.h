/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The way back to the clients. A member answers them directly, from the address that it shares.
 * Networks that drop what has a foreign source address (BCP 38) let only the contact node do so:
 * then answers go to it in a tunnel. Which of the two works is seen from the connections.
 *
 * Pure: what is seen and the time come from the caller.
 */
#ifndef _XOS_HANDOFFD_WAY_H
#define _XOS_HANDOFFD_WAY_H

#include <stdbool.h>
#include <stdint.h>

#include <common/env/env.h>

/* Looks in a row at which nothing got through, before the other way is tried. */
#define WAY_SILENT_MIN	 2
/* So long it has to let something through, once all that is stuck has been sent again. */
#define WAY_TRIAL_NS	 (10 * ENV_SEC)
/* It did not: the next trial comes after so long, doubled each time. */
#define WAY_REST_NS	 (60 * ENV_SEC)
#define WAY_REST_MAX_NS	 (3600 * ENV_SEC)
/*
 * It did, or an outage ended during the trial. Retry the direct path soon and back off, because
 * with a source address filter every retry stalls all connections.
 */
#define WAY_AGAIN_NS	 (300 * ENV_SEC)
#define WAY_AGAIN_FACTOR 4
#define WAY_AGAIN_MAX_NS (24 * 3600 * ENV_SEC)
/* After this time on the direct path, a new connection resets the backoff. */
#define WAY_STABLE_NS	 (600 * ENV_SEC)

/**
 * enum way_state - which way answers take
 * @WAY_DIRECT: straight to the clients
 * @WAY_TRIAL: through the contact node, to see whether that helps
 * @WAY_TUNNEL: through the contact node, as that did
 */
enum way_state {
	WAY_DIRECT,
	WAY_TRIAL,
	WAY_TUNNEL,
};

/**
 * struct way_seen - how the connections of an address get on
 * @stuck: of their segments one was sent again, and nothing was heard since
 * @moving: wait for the first answer to a segment
 * @open: are established, and not stuck
 * @again_ns: until the last of those that are stuck sends its segment again, after up to two minutes
 */
struct way_seen {
	uint32_t stuck;
	uint32_t moving;
	uint32_t open;
	uint64_t again_ns;
};

/**
 * struct way - of an address; all zero at first
 * @state: which way
 * @silent: looks in a row at which nothing got through
 * @before: what was seen at the last look; in WAY_TRIAL, when it began
 * @until_ns: next step, not before
 * @rest_ns: how long the last rest was
 * @again_ns: how long the tunnel was used last; 0 after the backoff is reset
 * @direct_ns: when WAY_TUNNEL last ended
 */
struct way {
	enum way_state state;
	uint32_t silent;
	struct way_seen before;
	uint64_t until_ns;
	uint64_t rest_ns;
	uint64_t again_ns;
	uint64_t direct_ns;
};

/**
 * way_look() - take in how the connections get on; about every second
 * @w: way
 * @seen: what was seen
 * @now: time, ns
 *
 * Return: whether answers shall go through the contact node from now on.
 */
bool way_look(struct way *w, const struct way_seen *seen, uint64_t now);

#endif
