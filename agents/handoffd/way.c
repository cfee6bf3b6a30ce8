// SPDX-License-Identifier: GPL-2.0-or-later
#include "way.h"

static uint64_t longer(uint64_t last, uint64_t first, uint32_t factor, uint64_t max)
{
	if (!last)
		return first;
	return last < max / factor ? factor * last : max;
}

/* An idle member does not notice a filter, so time alone counts only after the longest delay. */
static bool direct_is_stable(const struct way *w, const struct way_seen *seen, uint64_t now)
{
	bool progress = seen->open > w->before.open;

	return now - w->direct_ns >= (progress ? WAY_STABLE_NS : WAY_AGAIN_MAX_NS);
}

static void direct_look(struct way *w, const struct way_seen *seen, uint64_t now)
{
	bool silent = seen->stuck && !seen->moving && seen->open <= w->before.open;

	if (direct_is_stable(w, seen, now))
		w->again_ns = 0;
	w->silent = silent ? w->silent + 1 : 0;
	w->before = *seen;
	if (w->silent < WAY_SILENT_MIN || now < w->until_ns)
		return;
	w->silent = 0;
	w->state = WAY_TRIAL;
	w->until_ns = now + seen->again_ns + WAY_TRIAL_NS;
}

/* What was stuck goes on: new connections alone prove nothing, they would come anyway. */
static void trial_look(struct way *w, const struct way_seen *seen, uint64_t now)
{
	if (seen->stuck < w->before.stuck && seen->open > w->before.open) {
		w->again_ns = longer(w->again_ns, WAY_AGAIN_NS, WAY_AGAIN_FACTOR, WAY_AGAIN_MAX_NS);
		w->rest_ns = 0;
		w->state = WAY_TUNNEL;
		w->until_ns = now + w->again_ns;
	} else if (now >= w->until_ns) {
		/* If the stuck connections have moved away, the trial showed nothing about the tunnel. */
		w->rest_ns = seen->stuck ? longer(w->rest_ns, WAY_REST_NS, 2, WAY_REST_MAX_NS) : 0;
		w->state = WAY_DIRECT;
		w->until_ns = now + w->rest_ns;
	}
}

bool way_look(struct way *w, const struct way_seen *seen, uint64_t now)
{
	if (w->state == WAY_TRIAL) {
		trial_look(w, seen, now);
	} else {
		if (w->state == WAY_TUNNEL && now >= w->until_ns) {
			w->state = WAY_DIRECT;
			w->direct_ns = now;
		}
		if (w->state == WAY_DIRECT)
			direct_look(w, seen, now);
	}
	return w->state != WAY_DIRECT;
}
