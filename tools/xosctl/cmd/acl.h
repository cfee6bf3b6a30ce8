/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The access rules, for other commands. Each function returns an exit status. */
#ifndef _XOS_XOSCTL_ACL_H
#define _XOS_XOSCTL_ACL_H

#include <grid/desired/state.h>
#include <kv/acl/acl.h>

struct update;

/* The rules as @u leaves them. The first call reads them into @u. *@out is valid until the next. */
int acl_rules_in(struct update *u, const struct acl_rules **out);
/* The same without an update. */
int acl_rules_get(const struct acl_rules **out);

/*
 * In @u, replace the permissions of @who, and its quotas for the prefixes that have one in @rules.
 * Without a permission among them, it gets "none".
 */
[[nodiscard]] int acl_rules_stage(struct update *u, const char *who, const struct acl_rule *rules,
				  uint32_t n);

bool acl_has_none(const struct acl_rules *rules, const char *who);

/* The text of the rules of @who, in scratch memory. */
struct bytes acl_lines_of(const struct acl_rules *rules, struct bytes who);
/* The same for new rules. Without a permission, @who gets "none" unless it is to @inherit. */
int acl_lines_make(const char *who, const struct acl_rule *rules, uint32_t n, bool inherit,
		   struct bytes *out);
/* Add to the new *@lines of @who its @old quotas, except for prefixes that have a new one. */
int acl_lines_keep_quotas(const struct acl_rules *old, const char *who, struct bytes *lines);
/* In the rules *@text, replace the lines of @names with those in @from. Uses scratch memory. */
int acl_lines_take(struct bytes *text, struct bytes from, const char *const *names, uint32_t n);
/* In @u, give each name of @changes the lines in its value. Sorts @changes. */
[[nodiscard]] int acl_lines_stage(struct update *u, struct desired_change *changes, uint32_t n);
/* Note for the history how two texts of all rules differ. */
void acl_note_changes(struct bytes before, struct bytes after);

#endif
