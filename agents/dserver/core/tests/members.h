/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Lets tests change one member, where the agent passes the whole list to dserver_members_set(). */
#ifndef _XOS_DSERVER_TESTS_MEMBERS_H
#define _XOS_DSERVER_TESTS_MEMBERS_H

#include <errno.h>

#include <dserver/core/internal.h>

/* Return: 0; -EPERM unless @d is the contact node; an error of group_member_set() or of the store. */
static inline int dserver_member_set(struct dserver *d, const struct xos_addr *vip,
				     const struct group_member *m, unsigned int fields)
{
	struct vip *v = vip_find(d, vip);
	int ret = v && v->group.self_contact ? group_member_set(&v->group, m, fields) : -EPERM;

	return ret > 0 ? vip_changed(v) : ret;
}

#endif
