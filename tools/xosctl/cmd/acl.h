/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The access rules, for other commands. Each function returns an exit status. */
#ifndef _XOS_XOSCTL_ACL_H
#define _XOS_XOSCTL_ACL_H

#include <kv/acl/acl.h>

/* *@out is valid until the next call. */
int acl_rules_get(const struct acl_rules **out);

/* Atomically replace all rules of @who. Without a permission among them, it gets "none". */
int acl_rules_replace(const char *who, const struct acl_rule *rules, uint32_t n);

/* Remove the rule "none" of @who. */
int acl_none_remove(const char *who);

#endif
