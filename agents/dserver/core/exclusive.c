// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Rules for exclusive connections, whose state (TLS record numbers) must never be continued twice.
 * The owner copies under one assignment at a time, which fixes the backup, the owner's epoch, the
 * group's version and the authority. This file decides what proves that an assignment has ended.
 * Documentation/design/dserver.rst has the safety argument.
 */
#include "internal.h"

static const struct group_member *self_of(const struct vip *v)
{
	return group_find_addr(&v->group, &v->d->c.self);
}

/*
 * Identifies one incarnation of a contact node in one term and one pair. The versions of the group
 * that it issues form a single history; its successor may have missed the last of them. Never 0.
 */
uint64_t exclusive_authority(const struct vip *v)
{
	uint64_t id = (v->group.version >> TERM_SHIFT) + (v->group.generation << (64 - TERM_SHIFT));

	for (uint32_t i = 0; i < v->group.n; i++) {
		if (v->group.member[i].contact)
			id += v->group.member[i].boot;
	}
	return id | 1ULL << 63;
}

/* Only the standby can grant the connections of a contact node that has failed. */
bool exclusive_any_authority(const struct vip *v, const struct group_member *owner)
{
	return (v->front.pair || v->group.generation) && owner && owner->contact;
}

/* --- the owner --------------------------------------------------------------------------- */

/* The program's record of the assignment survives a restart of this agent. */
void exclusive_restore(struct copy *c, const struct dserver_kept *last)
{
	c->member = MUTANT(dserver_assignment_lost) ? 0 : last->keeper;
	if (!c->member)
		return;
	c->epoch = last->next_epoch - 1;
	c->version = last->version;
	c->authority = last->authority;
}

/* The program must record an assignment before its first copy, and its end before an error. */
bool exclusive_recorded(const struct copy *c, const struct dserver_kept *last)
{
	if (!c->member)
		return !last->keeper;
	return (last->keeper == c->member && last->next_epoch == c->epoch + 1 &&
		last->version == c->version && last->authority == c->authority) ||
	       MUTANT(dserver_assignment_unrecorded);
}

/* No authority could rule out the contact node after its failure, so it is the last choice. */
bool exclusive_avoids(const struct vip *v, const struct group_member *backup)
{
	const struct group_member *self = self_of(v);

	for (uint32_t i = 0; backup->contact && i < v->group.n; i++) {
		const struct group_member *m = &v->group.member[i];

		if (m != backup && m != self && group_can_keep(m))
			return true;
	}
	return false;
}

/* Does this node's group show that the assignment's authority had granted no claim so far? */
static bool unclaimed(const struct vip *v, const struct copy *c)
{
	const struct group_member *self = self_of(v);

	return self && self->epoch == c->epoch && v->group.version >= c->version &&
	       (exclusive_authority(v) == c->authority || MUTANT(dserver_any_contact_rules_out));
}

/* Return: the backup, or NULL if the contact node would refuse its claim. */
static const struct group_member *eligible_backup(const struct vip *v, const struct copy *c)
{
	const struct group_member *m = group_find_number(&v->group, c->member);

	return m && group_can_keep(m) && m->since <= c->version ? m : NULL;
}

/* Can further copies be made under the assignment? */
bool exclusive_usable(const struct vip *v, const struct copy *c)
{
	const struct group_member *backup = eligible_backup(v, c);

	return backup && unclaimed(v, c) && !exclusive_avoids(v, backup);
}

/* Does the group prove that the backup has not resumed the connection, and never will? */
bool exclusive_ruled_out(const struct vip *v, const struct copy *c)
{
	if (eligible_backup(v, c) || !unclaimed(v, c))
		return false;
	if (!exclusive_any_authority(v, self_of(v)) || MUTANT(dserver_standby_uninformed))
		return true;
	/* Every later authority of this pair starts from one of these two disks. */
	return !v->syncing && v->front.generation == v->group.generation &&
	       (!v->front.pair || v->front.stored_version == v->group.version);
}

/* --- the backup -------------------------------------------------------------------------- */

/*
 * Does the owner's epoch in this node's group tell whether this node has resumed a copy that was
 * made under @authority? Not if the group was read from the disk, where it may be out of date.
 */
bool exclusive_epoch_known(const struct vip *v, uint64_t authority)
{
	const struct group_member *self = self_of(v);

	return (self && self->boot == v->d->boot && exclusive_authority(v) == authority) ||
	       MUTANT(dserver_backup_trusts_any_group);
}

static bool boot_current(const struct vip *v, uint64_t boot)
{
	for (uint32_t i = 0; i < v->group.n; i++) {
		if (v->group.member[i].boot == boot)
			return true;
	}
	return false;
}

/*
 * A copy that was delayed on a broken stream must not undo its replacement or revocation.
 * Return: true if the request is the latest one from @owner.
 */
bool exclusive_in_order(struct vip *v, const struct group_member *owner, uint64_t boot,
			uint64_t sequence)
{
	struct last_request *slot = NULL;

	if (MUTANT(dserver_late_copy_accepted))
		return true;
	for (uint32_t i = 0; i < GROUP_MEMBER_MAX && !slot; i++) {
		if (v->last_request[i].boot == boot)
			slot = &v->last_request[i];
	}
	if (boot != owner->boot || (slot && sequence <= slot->sequence))
		return false;
	for (uint32_t i = 0; i < GROUP_MEMBER_MAX && !slot; i++) {
		if (!v->last_request[i].boot || !boot_current(v, v->last_request[i].boot))
			slot = &v->last_request[i];
	}
	if (slot)
		*slot = (struct last_request){ boot, sequence };
	return slot;
}
