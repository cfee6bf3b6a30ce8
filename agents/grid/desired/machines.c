// SPDX-License-Identifier: GPL-2.0-or-later
#include "machines.h"

#include <stdio.h>

bool desired_replica_next(const struct desired_entry *e, size_t *pos,
			  struct wire_deploy_member *out)
{
	struct wire_deploy_entry entry;

	return e && !wire_set_decode(&wire_deploy_entry_set, e->value, &entry) &&
	       wire_deploy_member_list_next(&entry.members, pos, out);
}

static bool find_name(const struct desired_state *s, const struct xos_addr *addr,
		      char out[PLACE_MACHINE_MAX])
{
	struct wire_deploy_member m;

	desired_for_each(e, s, VNODE_KIND) {
		for (size_t pos = 0; desired_replica_next(e, &pos, &m);) {
			if (!m.machine.len || !xos_addr_eq(&m.addr, addr))
				continue;
			snprintf(out, PLACE_MACHINE_MAX, "%.*s", (int)m.machine.len,
				 m.machine.data);
			return true;
		}
	}
	return false;
}

const char *desired_machine_at(const struct desired_state *s, const struct xos_addr *addr,
			       char out[PLACE_TEXT_MAX])
{
	return find_name(s, addr, out) ? out : xos_addr_format(addr, out);
}

const char *desired_place(const struct desired_state *s, const struct xos_addr *addr,
			  char out[PLACE_TEXT_MAX])
{
	char name[PLACE_MACHINE_MAX];

	return find_name(s, addr, name) ? place_text(name, addr, out) : xos_addr_format(addr, out);
}
