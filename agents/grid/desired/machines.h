/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The machines of replicas, from the entries of virtual nodes. These also name a machine that is down. */
#ifndef _XOS_DESIRED_MACHINES_H
#define _XOS_DESIRED_MACHINES_H

#include <common/daemon/place.h>
#include <grid/desired/vnode_spec.h>

/* Iterate over the voters in @e, which is of VNODE_KIND or NULL; *@pos starts at 0. */
bool desired_replica_next(const struct desired_entry *e, size_t *pos,
			  struct wire_deploy_member *out);

/* Return: @out, with the name of the machine whose vnoded has @addr, or else with @addr. */
const char *desired_machine_at(const struct desired_state *s, const struct xos_addr *addr,
			       char out[PLACE_TEXT_MAX]);

/* The same, but a known machine is described as by place_text(). */
const char *desired_place(const struct desired_state *s, const struct xos_addr *addr,
			  char out[PLACE_TEXT_MAX]);

#endif
