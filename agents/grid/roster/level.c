// SPDX-License-Identifier: GPL-2.0-or-later
/* A member that is down loses its entry when all nodes restart, and after a week. Its record remains. */
#include "level.h"

#include "roster_priv.h"

void roster_level_update(struct roster *r)
{
	/* A new node learns of absent members from its first walk. */
	level_input_set(roster_ring(r),
			(struct level_input){ .agents = roster_agents_level(r),
					      .all_listed = r->in_table && r->ranges });
}

static bool holds_back(const struct roster *r, const struct roster_member *m)
{
	const struct member *entry = members_by_id(node_ring(r->config.node), &m->ring.id);

	if (m->state == PRESENCE_RETIRED)
		return false;
	return (entry ? entry->level : feature_level(roster_env(r))) < FEATURE_LEVEL_MAX;
}

void roster_level_status(const struct roster *r,
			 struct wire_ctl_level_holder holders[LEVEL_HOLDERS_MAX],
			 struct wire_ctl_status_item *out)
{
	out->has_feature_level_supported = out->has_level_holders = true;
	out->feature_level = roster_env(r)->feature_level;
	out->has_feature_level = out->feature_level;
	out->feature_level_supported = FEATURE_LEVEL_MAX;
	out->level_holders = 0;
	out->level_holder = (struct wire_ctl_level_holder_list){ .v = holders };
	for (uint32_t i = 0; out->feature_level && i < r->n; i++) {
		const struct roster_member *m = r->members[i];

		if (!holds_back(r, m) || out->level_holders++ >= LEVEL_HOLDERS_MAX)
			continue;
		holders[out->level_holder.n++] =
			(struct wire_ctl_level_holder){ .machine = bytes_str(m->ring.machine),
							.addr = m->ring.addr,
							.down = presence_is_absent(m->state) };
	}
}
