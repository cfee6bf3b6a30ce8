// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/space/turns.h>

/* Of all tests this part is taken as if each axis had it: somebody will ask for it one day. */
#define WANT_ALWAYS (1.0f / 64)
/* A cell of so many machines is not cut any more: they are all known to each other. */
#define CELL_NODES  16

/* What an axis is met by when cells have so many levels. */
static float met(const struct turns_axis *a, uint32_t levels)
{
	float sum = 0, wanted = 1;

	for (uint32_t i = 0; i < DEMAND_LEVELS; i++) {
		wanted /= 2;
		sum += a->want[i] * (wanted > a->share[levels] ? wanted : a->share[levels]);
	}
	return sum;
}

/* How much less is that with further levels? A level that does not help alone may help the next. */
static float worth(const struct turns_axis *a, uint32_t levels)
{
	float best = 0;

	for (uint32_t more = 1; levels + more <= DEMAND_LEVELS; more++) {
		float each = (met(a, levels) - met(a, levels + more)) / (float)more;

		best = each > best ? each : best;
	}
	return best;
}

static void want_always(const struct turns_axis *in, uint32_t axes, struct turns_axis *out)
{
	float sum = 0;

	for (uint32_t k = 0; k < axes; k++) {
		out[k] = in[k];
		for (uint32_t i = 0; i < DEMAND_LEVELS; i++)
			sum += in[k].want[i];
	}
	for (uint32_t k = 0; k < axes; k++)
		out[k].want[DEMAND_LEVELS - 1] += sum * WANT_ALWAYS;
}

void turns_take(const struct turns_axis *v, struct space *s)
{
	struct turns_axis a[SPACE_AXES_MAX];
	uint8_t levels[SPACE_AXES_MAX] = { 0 };

	want_always(v, s->axes, a);
	for (s->bits = 0; s->bits < SPACE_BITS_MAX; s->bits++) {
		uint32_t next = s->axes;
		float most = -1;

		for (uint32_t k = 0; k < s->axes; k++) {
			float w = worth(&a[k], levels[k]);

			/* Those that gain nothing take turns. */
			if (levels[k] == SPACE_CODE_BITS || w < most ||
			    (w == most && levels[k] >= levels[next]))
				continue;
			next = k;
			most = w;
		}
		if (next == s->axes)
			return;
		s->turn[s->bits] = (uint8_t)next;
		levels[next]++;
	}
}

float turns_met(const struct turns_axis *v, const struct space *s, uint64_t nodes)
{
	uint8_t levels[SPACE_AXES_MAX] = { 0 };
	float cell = 1, sum = 0;

	for (uint32_t i = 0; i < s->bits && cell * (float)nodes > CELL_NODES; i++) {
		uint32_t k = s->turn[i];

		if (levels[k] == DEMAND_LEVELS)
			continue;
		cell *= v[k].share[levels[k] + 1] / v[k].share[levels[k]];
		levels[k]++;
	}
	for (uint32_t k = 0; k < s->axes; k++)
		sum += met(&v[k], levels[k]);
	return sum;
}
