/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks of vips and sites that need only the desired state. */
#ifndef _XOS_VALIDATE_VIP_H
#define _XOS_VALIDATE_VIP_H

#include <grid/desired/sites.h>
#include <validate/refusal.h>

/* The address that the members announce. */
static inline const struct xos_addr *vip_announced(const struct xos_addr *vip,
						   const struct vip_spec *spec)
{
	return xos_addr_is_zero(&spec->via) ? vip : &spec->via;
}

/* Check a vip by itself, and against the other ones of @s. */
int vip_check(const struct xos_addr *addr, const struct vip_spec *spec,
	      const struct desired_state *s, bool is_new, struct refusal *why);

/* As site_add_ports(). */
int site_claim_ports(const struct site *s, const struct xos_addr *vip, struct vip_spec *spec,
		     struct refusal *why);

/* Refuse redirects that form a loop. */
int sites_check_loops(const struct sites *all, struct refusal *why);

#endif
