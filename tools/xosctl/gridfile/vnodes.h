/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What services and programs have in common. Functions that return int return an exit status. */
#ifndef _XOS_XOSCTL_GRIDFILE_VNODES_H
#define _XOS_XOSCTL_GRIDFILE_VNODES_H

#include <grid/desired/definition.h>

#include "plan.h"
#include "program/program_impl.h"
#include "vnode/service.h"

/**
 * struct deployed - the definition of a virtual node
 * @kind: DESIRED_SERVICE or DESIRED_PROGRAM; NULL if there is none
 * @value: that of its entry
 * @unfinished: the name belongs to a program whose volume was never completed
 * @placement: as the desired state has it
 * @service: for a service
 * @program: for a program
 */
struct deployed {
	const char *kind;
	struct bytes value;
	bool unfinished;
	struct vnode_spec placement;
	struct service_options service;
	struct definition *program;
};

/* The definition that is in force, from the leader. */
int deployed_read(const struct desired_state *state, const char *name, struct deployed *out);
/* That of the entry. Before feature level 4 there is none, and this asks the leader too. */
int deployed_lookup(const struct desired_state *state, const char *name, struct deployed *out);
/* The options in @table, as encoded fields. */
struct bytes deployed_encode(const struct word *table, const void *definition);
/* The value of an entry, in scratch memory. */
struct bytes deployed_program(const struct definition *d);
struct bytes deployed_service(const struct service_options *o);

struct update;

/* Add to @u what gives the entry of @name the definition that is in force. */
int deployed_stage(const struct desired_state *state, const char *name, struct update *u);
/*
 * Store that now, under the name of this user; otherwise the leader does it later. Prints nothing. Unless the
 * command has @succeeded, it neither waits long nor replaces the entry of a running operation.
 */
void deployed_record(const char *name, bool succeeded);

/* Read the virtual node that @t names, which must be of this @kind if it exists. */
int deployed_find(struct plan *p, const struct doc *t, const char *kind, struct deployed *out);
/* If this placement is a new one, check that there are enough machines for it. */
int deployed_check_placement(const struct deployed *old, uint32_t replicas, const char *where);
/* If it is a new one, store it and wait for the replicas. */
int deployed_place(const char *name, const struct deployed *old, uint32_t replicas,
		   const char *where);
/* @kind is PROGRAM_KIND or SERVICE_KIND. */
void deployed_export(const struct desired_state *s, const char *kind, struct doc *out);

#endif
