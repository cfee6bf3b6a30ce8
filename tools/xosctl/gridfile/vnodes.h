/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What services and programs have in common. Functions that return int return an exit status. */
#ifndef _XOS_XOSCTL_GRIDFILE_VNODES_H
#define _XOS_XOSCTL_GRIDFILE_VNODES_H

#include <grid/desired/vnode_spec.h>

#include "plan.h"
#include "program/program_impl.h"
#include "vnode/service.h"

/**
 * struct deployed - the definition of a virtual node, as its leader has it
 * @kind: SERVICE_KIND or PROGRAM_KIND; NULL if there is none
 * @value: its encoded fields; empty if they could not be read
 * @unfinished: the name belongs to a program whose volume was never completed
 * @migrated: an earlier release stored the program's definition
 * @placement: as the desired state has it
 * @service: for a service
 * @program: for a program
 */
struct deployed {
	const char *kind;
	struct bytes value;
	bool unfinished;
	bool migrated;
	struct vnode_spec placement;
	struct service_options service;
	struct definition *program;
};

int deployed_read(const struct desired_state *state, const char *name, struct deployed *out);
struct bytes deployed_encode(const struct word *table, const void *definition);
void deployed_note(const char *name, const struct deployed *before, const struct deployed *after);

/* Read the virtual node that @t names, which must be of this @kind if it exists. */
int deployed_find(struct plan *p, const struct doc *t, const char *kind, struct deployed *out);
/* If this placement is a new one, check that there are enough machines for it. */
int deployed_check_placement(const struct deployed *old, uint32_t replicas, const char *where);
/* If it is a new one, store it and wait for the replicas. */
int deployed_place(const char *name, const struct deployed *old, uint32_t replicas,
		   const char *where);
void deployed_export(const struct desired_state *s, const char *kind, struct doc *out);

#endif
