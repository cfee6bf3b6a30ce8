/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What "user del", "user unmap" and "apply" add to their update. Functions that return int return an exit status. */
#ifndef _XOS_XOSCTL_DELETION_H
#define _XOS_XOSCTL_DELETION_H

#include <grid/users/entries.h>

#include "desired.h"

/* Revoke the mapping of @uid to @name. Remove it, and all that lock @uid out. Return: false if there is none. */
bool user_stage_unmap(struct update *u, struct user_view view, const char *name, uint32_t uid);

/*
 * Revoke the credentials and client certificates of @name, mark it as deleted, and remove it from the namespaces. Its
 * accounts stay mapped, and so locked out even if they are in the agents' group.
 */
[[nodiscard]] int user_stage_deletion(struct update *u, struct user_view view, const char *name);

/* The identity whose revocation ends all client certificates that @name has now. */
struct xos_id user_name_revocation(struct user_view view, const char *name);

/* Remove all rules of deleted users. This follows the other changes of the rules in @u. */
[[nodiscard]] int users_stage_rules_removal(struct update *u, const struct name_list *names);

/* After the update has committed as @version: remove what guarded the names until it had spread. */
int users_finish_deletion(const struct name_list *names, uint64_t version);

#endif
