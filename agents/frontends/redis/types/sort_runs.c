// SPDX-License-Identifier: GPL-2.0-or-later
/* Sorting that lets other events run: qsort() of short runs, which are then merged. */
#include <frontends/redis/types/types.h>

/* Elements in such a run, and the estimated CPU time for one element in it and in a merge. */
#define RUN	      4096
#define EFFORT_SORTED 300
#define EFFORT_MERGED 30

struct merge {
	struct work *work;
	int (*order)(const void *a, const void *b);
	size_t size;
	uint8_t *spare;
};

static void runs_merge(const struct merge *m, uint8_t *to, uint8_t *right, const uint8_t *end)
{
	uint8_t *left = m->spare, *left_end = left + (right - to);

	memcpy(left, to, (size_t)(right - to));
	for (; left < left_end; to += m->size) {
		uint8_t **from = right < end && m->order(right, left) < 0 ? &right : &left;

		memcpy(to, *from, m->size);
		*from += m->size;
		work_spend(m->work, EFFORT_MERGED);
	}
}

static void runs_sort(const struct merge *m, uint8_t *array, size_t n)
{
	uint8_t *right = array + n / 2 * m->size;

	if (n <= RUN) {
		if (work_spend(m->work, n * EFFORT_SORTED))
			qsort(array, n, m->size, m->order);
		return;
	}
	runs_sort(m, array, n / 2);
	runs_sort(m, right, n - n / 2);
	if (!m->work->status && m->order(right, right - m->size) < 0)
		runs_merge(m, array, right, array + n * m->size);
}

void call_sort(struct call *c, void *array, size_t n, size_t size,
	       int (*order)(const void *a, const void *b))
{
	struct merge m = { .work = c->work, .order = order, .size = size };

	if (n < 2)
		return;
	m.spare = call_alloc(c, n / 2, size);
	if (m.spare)
		runs_sort(&m, array, n);
}
