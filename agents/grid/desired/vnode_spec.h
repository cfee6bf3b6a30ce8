/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The placement that the administrator wants for a virtual node, apart from its current members. */
#ifndef _XOS_DESIRED_VNODE_SPEC_H
#define _XOS_DESIRED_VNODE_SPEC_H

#include <common/wire/generated/deploy.h>
#include <grid/desired/state.h>

/* Both entries have the name of the virtual node. The first is observed, the second is wanted. */
#define VNODE_KIND	    "vnode"
#define VNODE_SPEC_KIND	    "vnode-spec"
#define VNODE_SPEC_SIZE_MAX (WIRE_DEPLOY_WHERE_MAX + 32)

/* @replicas is 0 if they are placed by hand. */
struct vnode_spec {
	uint32_t replicas;
	char where[WIRE_DEPLOY_WHERE_MAX + 1];
};

/* The observed entry. Return: false if there is none, or it cannot be decoded. */
bool vnode_entry_find(const struct desired_state *s, const char *name,
		      struct wire_deploy_entry *out);

/* Return: whether the grid places the replicas. */
bool vnode_spec_find(const struct desired_state *s, const char *name, struct vnode_spec *out);

/* A change that is conditional on the entry in @s. It borrows @name and @memory. */
struct desired_change vnode_spec_change(const struct desired_state *s, const char *name,
					const struct vnode_spec *spec,
					uint8_t memory[VNODE_SPEC_SIZE_MAX]);

#endif
