// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/repair/scrub.h>

/* Short rows, or KiB, of one step. That delays requests by about a millisecond. */
#define STEP_WEIGHT 2048
/* A pass is followed by a pause of this many steps, and this many for each step of its own. */
#define PAUSE_STEPS 20
#define PAUSE_TIMES 4

static bool row_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct store_scrub *s = ctx;

	if (s->budget > 0) {
		s->budget -= store_weight(value.len);
		return true;
	}
	s->at_len = key.len;
	memcpy(s->at, key.data, key.len);
	return false;
}

void store_scrub_step(struct store_scrub *s, struct store_sqlite *db)
{
	uint8_t mem[STORE_KEY_MAX];
	struct bytes from = bytes_of(mem, s->at_len);

	if (!s->at_len) {
		if (++s->rested < PAUSE_STEPS + PAUSE_TIMES * s->steps)
			return;
		s->rested = s->steps = 0;
		store_sqlite_uncache(db);
	}
	memcpy(mem, s->at, s->at_len);
	s->at_len = 0;
	s->steps++;
	s->budget = STEP_WEIGHT;
	if (!store_scan(store_sqlite_store(db), from, bytes_of(NULL, 0), row_visit, s))
		s->passes += !s->at_len;
}
