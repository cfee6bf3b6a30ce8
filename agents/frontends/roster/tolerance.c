// SPDX-License-Identifier: GPL-2.0-or-later
#include "tolerance.h"

#include <stdlib.h>

#include <common/base/minmax.h>
#include <overlay/ring/placement/plan.h>
#include <overlay/ring/quorum.h>

#include "roster.h"

static struct planned_node domains_of(const struct ring_member *m)
{
	return planned_node_of(&m->id, *m->site ? m->site : "\n", *m->rack ? m->rack : "\n",
			       m->machine);
}

/* How many domains can fail, those with most of the @n replicas first, so that @need remain? */
static uint8_t losses(const struct planned_node *replicas, uint32_t n, enum domain_level level,
		      uint32_t need)
{
	uint32_t with_count[RING_CLASSES_MAX + 1] = { 0 }, left = n;
	uint8_t lost = 0;

	for (uint32_t i = 0; i < n; i++) {
		uint32_t count = 0;

		for (uint32_t k = 0; k < n; k++)
			count += planned_domain(&replicas[i], level) ==
				 planned_domain(&replicas[k], level);
		with_count[count]++;
	}
	for (uint32_t count = n; count; count--) {
		for (uint32_t domains = with_count[count] / count; domains--; lost++) {
			if (left < need + count)
				return lost;
			left -= count;
		}
	}
	return lost;
}

/* The first serving arc of @class from *@at on that does not end before @key, or NULL. */
static const struct ring_member *arc_from(struct roster_member *const *members, uint32_t n,
					  uint32_t *at, uint8_t class, struct bytes key)
{
	for (; *at < n; ++*at) {
		const struct ring_member *m = &members[*at]->ring;

		if (members[*at]->state == ROSTER_UP && m->leased && m->arc.class == class &&
		    (m->arc.open || bytes_cmp(key, ring_key_bytes(&m->arc.end)) < 0))
			return m;
	}
	return NULL;
}

struct wire_ctl_tolerance tolerance_now(struct roster_member *const *members, uint32_t n,
					uint8_t replicas)
{
	struct wire_ctl_tolerance t = { .sites = replicas,
					.racks = replicas,
					.machines = replicas };
	uint32_t at[RING_CLASSES_MAX] = { 0 }, need = quorum_majority(replicas);
	struct bytes key = bytes_of(NULL, 0);

	/* The tolerance can fall only where an arc ends. */
	do {
		struct planned_node owners[RING_CLASSES_MAX];
		struct bytes next = bytes_of(NULL, 0);
		uint32_t up = 0;

		for (uint8_t c = 0; c < replicas; c++) {
			const struct ring_member *m = arc_from(members, n, &at[c], c, key);

			if (m && ring_arc_has(&m->arc, key))
				owners[up++] = domains_of(m);
			if (m && !m->arc.open &&
			    (!next.len || bytes_cmp(ring_key_bytes(&m->arc.end), next) < 0))
				next = ring_key_bytes(&m->arc.end);
		}
		t.machines = min_u64(t.machines, losses(owners, up, DOMAIN_MACHINE, need));
		t.racks = min_u64(t.racks, losses(owners, up, DOMAIN_RACK, need));
		t.sites = min_u64(t.sites, losses(owners, up, DOMAIN_SITE, need));
		key = next;
	} while (key.len);
	return t;
}

struct wire_ctl_tolerance tolerance_planned(struct roster_member *const *members, uint32_t n,
					    uint8_t replicas)
{
	struct class_plan plan = { .v = calloc(n + 1, sizeof(*plan.v)),
				   .classes = replicas,
				   .keep_sizes = true };
	struct wire_ctl_tolerance t = { 0 };
	uint32_t filled = 0;

	if (!plan.v)
		return t;
	for (uint32_t i = 0; i < n; i++) {
		plan.v[plan.n] = domains_of(&members[i]->ring);
		plan.v[plan.n].class = members[i]->ring.arc.class;
		plan.n += members[i]->state != ROSTER_RETIRED;
	}
	class_plan_make(&plan);
	free(plan.v);
	for (uint8_t c = 0; c < replicas; c++)
		filled += plan.size[c] != 0;
	if (filled > quorum_majority(replicas)) {
		t.machines = filled - quorum_majority(replicas);
		t.racks = t.machines / plan.exposure[DOMAIN_RACK];
		t.sites = t.machines / plan.exposure[DOMAIN_SITE];
	}
	return t;
}
