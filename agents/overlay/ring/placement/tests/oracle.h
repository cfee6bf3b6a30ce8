/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Judges the placement of a small grid by exhaustive search. It shares no code with the planner. */
#ifndef _XOS_RING_PLACEMENT_ORACLE_H
#define _XOS_RING_PLACEMENT_ORACLE_H

#include <common/base/minmax.h>
#include <overlay/ring/key.h>

/* Nodes, and hosts. */
#define TOPOLOGY_MAX 14

/* Label 0 is none. Rack numbers repeat in each site. */
struct topology {
	uint8_t classes;
	uint32_t site[TOPOLOGY_MAX], rack[TOPOLOGY_MAX];
	uint32_t n;
	uint32_t host[TOPOLOGY_MAX];
	uint8_t class[TOPOLOGY_MAX];
};

static inline uint32_t hosts_of(const struct topology *w, int class)
{
	uint32_t set = 0;

	for (uint32_t i = 0; i < w->n; i++)
		set |= (uint32_t)(class < 0 || w->class[i] == class) << w->host[i];
	return set;
}

static inline bool together(const struct topology *w, uint32_t a, uint32_t b, bool site)
{
	if (a == b || w->site[a] != w->site[b])
		return a == b;
	return (site && w->site[a]) || (w->rack[a] && w->rack[a] == w->rack[b]);
}

/* Of a key on these hosts. Higher is better: many sites, few replicas in one, then the same for racks. */
static inline uint32_t quality(const struct topology *w, uint32_t hosts)
{
	uint32_t q = 0;

	for (int site = 1; site >= 0; site--) {
		uint32_t domains = 0, most = 0;

		for (uint32_t rest = hosts; rest; domains++) {
			uint32_t same = 0;

			for (uint32_t b = rest; b; b &= b - 1)
				same |= together(w, __builtin_ctz(rest), __builtin_ctz(b), site) ?
						b & -b :
						0;
			most = max_u64(most, __builtin_popcount(same));
			rest &= ~same;
		}
		q = q * 100 + domains * 10 + 9 - most;
	}
	return q;
}

/* A key may be on any host of each class. Return: 0 if a class is empty or shares a host. */
static inline uint32_t worst_key(const struct topology *w, uint8_t class, uint32_t chosen)
{
	uint32_t worst = UINT32_MAX;

	if (class == w->classes)
		return quality(w, chosen);
	if (!hosts_of(w, class) || hosts_of(w, class) & chosen)
		return 0;
	for (uint32_t h = hosts_of(w, class); h; h &= h - 1)
		worst = min_u64(worst, worst_key(w, class + 1, chosen | (h & -h)));
	return worst;
}

static inline uint32_t best_key(const struct topology *w)
{
	uint32_t all = hosts_of(w, -1), best = 0;

	for (uint32_t set = all; set; set = (set - 1) & all) {
		if (__builtin_popcount(set) == w->classes)
			best = max_u64(best, quality(w, set));
	}
	return best;
}

/* Sizes differ by more than one only where the spread requires it. */
static inline bool sizes_even(struct topology *w, uint32_t best)
{
	uint32_t size[RING_CLASSES_MAX] = { 0 }, on_host[TOPOLOGY_MAX] = { 0 };
	bool even = true;

	for (uint32_t i = 0; i < w->n; i++) {
		size[w->class[i]]++;
		on_host[w->host[i]]++;
	}
	for (uint32_t i = 0; i < w->n; i++) {
		uint8_t own = w->class[i];

		for (uint8_t c = 0; c < w->classes && on_host[w->host[i]] == 1; c++) {
			w->class[i] = c;
			even &= size[own] <= size[c] + 1 || worst_key(w, 0, 0) < best;
		}
		w->class[i] = own;
	}
	return even;
}

#endif
