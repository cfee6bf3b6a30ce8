// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/drift.h>

#include <stdbool.h>

#include <common/base/assert.h>

#define MILLION	 1000000
/* Clocks tick: no reading is more exact than this. */
#define GRAIN_NS 1000

/* How much more, or less, another clock may count while this one counts @ns: both may be wrong. */
static uint64_t leeway(uint64_t ns, uint32_t ppm)
{
	return (ns / (MILLION - ppm) + 1) * 2 * ppm + GRAIN_NS;
}

int64_t drift_check(struct drift *d, const struct drift_reading *r, uint32_t ppm)
{
	uint64_t trip = r->answered_ns - r->asked_ns, since = r->answered_ns - d->at_ns;
	struct drift now = {
		.life = r->life,
		.at_ns = r->answered_ns,
		.least_ns = r->clock_ns,
		.most_ns = r->clock_ns + trip + leeway(trip, ppm),
	};
	uint64_t least = d->least_ns + since - leeway(since, ppm);
	uint64_t most = d->most_ns + since + leeway(since, ppm);
	bool comparable = d->life == r->life;

	xassert(r->life && r->answered_ns >= r->asked_ns && r->answered_ns >= d->at_ns);
	*d = now;
	if (!comparable)
		return 0;
	/* By differences: near 0, and with whatever a peer sends, the ends wrap around. */
	if ((int64_t)(now.least_ns - most) > 0)
		return (int64_t)(now.least_ns - most);
	if ((int64_t)(now.most_ns - least) < 0)
		return (int64_t)(now.most_ns - least);
	if ((int64_t)(least - now.least_ns) > 0)
		d->least_ns = least;
	if ((int64_t)(most - now.most_ns) < 0)
		d->most_ns = most;
	return 0;
}
