/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The access rules, for other commands. Each function returns an exit status. */
#ifndef _XOS_XOSCTL_ACL_H
#define _XOS_XOSCTL_ACL_H

#include <grid/desired/state.h>
#include <kv/acl/acl.h>

/* *@out is valid until the next call. */
int acl_rules_get(const struct acl_rules **out);

/*
 * Atomically replace the permissions of @who, and its quotas for the prefixes that have one in
 * @rules. Without a permission among them, it gets "none".
 */
[[nodiscard]] int acl_rules_replace(const char *who, const struct acl_rule *rules, uint32_t n);

/* The same, but if other rules already restrict @who, leave them and set @others. */
int acl_rules_create(const char *who, const struct acl_rule *rules, uint32_t n, bool *others);

/* Replace all rules of @who, including its quotas, by "none". */
[[nodiscard]] int acl_rules_delete(const char *who);

/* Remove the rule "none" of @who. */
int acl_none_remove(const char *who);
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
/* Atomically give each name of @changes the lines in its value. Sorts @changes. */
[[nodiscard]] int acl_lines_store(struct desired_change *changes, uint32_t n);
/* Note for the history how two texts of all rules differ. */
void acl_note_changes(struct bytes before, struct bytes after);

#endif
