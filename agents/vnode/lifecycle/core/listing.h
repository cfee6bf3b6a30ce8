/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The entries of virtual nodes in the grid's desired state; see deploy.yaml for their fields. */
#ifndef _XOS_LIFECYCLE_LISTING_H
#define _XOS_LIFECYCLE_LISTING_H

#include <grid/desired/placement.h>
#include <grid/desired/vnode_spec.h>

#include "reconcile.h"

#define TOMBSTONE_KIND "vnode-ended"

/* Beyond this the oldest tombstone is dropped, and a replica that returns has to be deleted by hand. */
#define REGISTRY_TOMBSTONES_MAX 1024

struct listing_member {
	struct xos_addr addr;
	char machine[PLACEMENT_NAME_MAX];
	bool checked;
	bool in_roster;
};

/*
 * A decoded deploy-entry. @version is that of the entry, or 0 if the name has none. @ended: the
 * entry names a group that has a tombstone. @replicas and @where are those of the vnode_spec;
 * @outdated: the two entries differ in them. @deleted_s is when a deleted virtual node was deleted;
 * storing such a listing removes its tombstone.
 */
struct listing {
	char name[WIRE_VN_NAME_MAX + 1];
	uint64_t version;
	bool ended;
	bool outdated;
	uint64_t group;
	uint64_t origin;
	uint64_t deleted_s;
	uint32_t replicas;
	char where[WIRE_DEPLOY_WHERE_MAX + 1];
	bool moving;
	struct xos_addr creator;
	uint32_t n;
	struct listing_member members[WIRE_VN_MEMBERS_MAX];
};

enum registry_fate { REGISTRY_LIVE, REGISTRY_DELETED, REGISTRY_SUPERSEDED };

/* Return: false if no live group has the name; then only the fields before the group are set. */
bool listing_find(const struct desired *d, struct bytes name, struct listing *out);
/* Return: the name under which @group is registered, or "". */
const char *listing_name(const struct desired *d, uint64_t group);

/* Was an entry with this origin restored from the backup of another grid? */
bool listing_foreign(const struct desired *d, uint64_t origin);
enum registry_fate listing_fate(const struct desired *d, uint64_t group);
/* Return: true if the tombstone of @group keeps its replicas. @out->version is the tombstone's. */
bool listing_find_deleted(const struct desired *d, uint64_t group, struct listing *out);
/* Has @group been deleted for good? */
bool listing_purged(const struct desired *d, uint64_t group);
/* Return: why bringing @group back would take clients from another program, or NULL. */
const char *listing_undelete_obstacle(const struct desired *d, uint64_t group);

/**
 * listing_update() - change an entry and its vnode_spec, and supersede a group, atomically
 * @d: the agent's copy of the desired state
 * @u: as for desired_update()
 * @l: replaces the entry of version @l->version, or removes it if @l->group is 0
 * @superseded: gets a tombstone, unless it is 0
 *
 * Return: as desired_update().
 */
int listing_update(struct desired *d, struct desired_update *u, const struct listing *l,
		   uint64_t superseded);

/*
 * Give the group of @gone a tombstone, which keeps its replicas if @gone->deleted_s is set. Also remove
 * the entry @l, unless it is NULL.
 */
int listing_delete(struct desired *d, struct desired_update *u, const struct listing *l,
		   const struct listing *gone);
/* Have the replicas erased, unless the tombstone has changed since listing_find_deleted() gave @gone. */
int listing_purge(struct desired *d, struct desired_update *u, const struct listing *gone);

/*
 * As listing_update(), for a new group whose machines were selected. It fails if one of them is
 * drained, so either a drain sees the group, or the group is not created there.
 */
int listing_deploy(struct desired *d, struct desired_update *u, const struct listing *l);

/* Does this agent know that the machine of a member is drained? */
bool listing_drained(const struct desired *d, const struct listing *l);

/*
 * The leader reports its members. This never changes what is wanted. With @guarded it fails if a
 * drain has been admitted that this agent does not know of.
 */
int listing_observe(struct desired *d, struct desired_update *u, const struct listing *l,
		    bool guarded);

/* Copy @from into a string of @size bytes, truncating it. */
void string_set(char *to, size_t size, struct bytes from);

struct listing_member *listing_member(struct listing *l, const struct xos_addr *addr);
/* List the voters among @members. Return: whether they differ from those before. */
bool listing_set_members(struct listing *l, const struct order_members *members);

#endif
