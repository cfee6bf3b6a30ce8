// SPDX-License-Identifier: GPL-2.0-or-later
#include "tolerance.h"

#include <stdlib.h>

#include <common/base/minmax.h>
#include <overlay/ring/epochs.h>
#include <overlay/ring/members/ability.h>
#include <overlay/ring/placement/plan.h>
#include <overlay/ring/quorum.h>

#include "roster.h"

static bool label_allows(const char *label, const char *name)
{
	return !*label || !strcmp(label, name);
}

/* Can @m be in the domain of @of? A rack is the one named @rack in the site of @of. */
static bool may_share(const struct ring_member *m, const struct ring_member *of, const char *rack,
		      enum domain_level level)
{
	if (level == DOMAIN_MACHINE)
		return m == of || (*m->machine && !strcmp(m->machine, of->machine));
	return label_allows(m->site, of->site) &&
	       (level == DOMAIN_SITE || label_allows(m->rack, rack));
}

/* How many domains can fail, in the worst case, so that @need of the @n replicas remain? */
static uint8_t losses(const struct ring_member *const *replicas, uint32_t n,
		      enum domain_level level, uint32_t need)
{
	/* For each set of replicas, the fewest domains that hold it. */
	uint8_t fewest[1U << RING_CLASSES_MAX], fatal = RING_CLASSES_MAX;

	if (n <= need)
		return 0;
	memset(fewest, RING_CLASSES_MAX, sizeof(fewest));
	fewest[0] = 0;
	for (uint32_t i = 0; i < (level == DOMAIN_RACK ? n * n : n); i++) {
		uint32_t held = 0;

		for (uint32_t k = 0; k < n; k++) {
			if (may_share(replicas[k], replicas[i % n], replicas[i / n]->rack, level))
				held |= 1U << k;
		}
		for (uint32_t set = 0; set < 1U << n; set++)
			fewest[set | held] = min_u64(fewest[set | held], fewest[set] + 1U);
	}
	for (uint32_t set = 0; set < 1U << n; set++) {
		if (ring_bits(set) + need > n)
			fatal = min_u64(fatal, fewest[set]);
	}
	return fatal - 1;
}

/* The first writable arc of @class from *@at on that does not end before @key, or NULL. */
static const struct ring_member *arc_from(struct roster_member *const *members, uint32_t n,
					  uint32_t *at, uint8_t class, struct bytes key)
{
	for (; *at < n; ++*at) {
		const struct ring_member *m = &members[*at]->ring;

		if (members[*at]->state == PRESENCE_UP && ring_member_is_able(m, ABLE_WRITE) &&
		    m->arc.class == class &&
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
		const struct ring_member *owners[RING_CLASSES_MAX];
		struct bytes next = bytes_of(NULL, 0);
		uint32_t up = 0;

		for (uint8_t c = 0; c < replicas; c++) {
			const struct ring_member *m = arc_from(members, n, &at[c], c, key);

			if (m && ring_arc_has(&m->arc, key))
				owners[up++] = m;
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
					    uint8_t replicas, uint64_t needed)
{
	struct class_plan plan = { .v = calloc(n + 1, sizeof(*plan.v)),
				   .classes = replicas,
				   .needed = needed,
				   .keep_sizes = true };
	struct wire_ctl_tolerance t = { 0 };
	uint32_t filled = 0, with_site = 0, with_rack = 0;

	if (!plan.v)
		return t;
	for (uint32_t i = 0; i < n; i++) {
		const struct ring_member *m = &members[i]->ring;

		if (members[i]->state == PRESENCE_RETIRED)
			continue;
		plan.v[plan.n] = planned_node_of(&m->id, m->site, m->rack, m->machine);
		plan.v[plan.n].capacity = m->disk.capacity;
		plan.v[plan.n++].class = m->arc.class;
		with_site += *m->site != 0;
		with_rack += *m->rack != 0;
	}
	class_plan_make(&plan);
	free(plan.v);
	for (uint8_t c = 0; c < replicas; c++)
		filled += plan.size[c] != 0;
	if (filled > quorum_majority(replicas)) {
		t.machines = filled - quorum_majority(replicas);
		/* The planner takes a missing label for a separate domain, which guarantees nothing. */
		if (with_site == plan.n)
			t.racks = t.sites = t.machines / plan.exposure[DOMAIN_SITE];
		if (with_rack == plan.n && (!with_site || with_site == plan.n))
			t.racks = t.machines / plan.exposure[DOMAIN_RACK];
	}
	return t;
}
