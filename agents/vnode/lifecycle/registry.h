/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The listings in this vnoded's copy of the desired state. */
#ifndef _XOS_VNODED_REGISTRY_H
#define _XOS_VNODED_REGISTRY_H

#include "core/listing.h"
#include "lifecycle.h"

#define REGISTRY_KIND VNODE_KIND

/* Has this vnoded ever reached an xosd? */
static inline bool registry_in_use(const struct vnoded *d)
{
	return *desired_machine(d->agent.desired);
}

static inline bool registry_find(const struct vnoded *d, struct bytes name, struct listing *out)
{
	return listing_find(d->agent.desired, name, out);
}

/* The same for the name of @r, if the entry is about its group. */
static inline bool registry_of(const struct replica *r, struct listing *out)
{
	return registry_find(r->d, bytes_str(replica_name(r)), out) && out->group == r->id;
}

static inline enum registry_fate registry_fate(const struct vnoded *d, uint64_t group)
{
	return listing_fate(d->agent.desired, group);
}

#endif
