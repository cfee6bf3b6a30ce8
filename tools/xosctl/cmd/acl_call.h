/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The permission "call" of names that are no users. It is in the desired state, because vnoded does
 * not read the rules. Functions that return int report their error and return an exit status.
 */
#ifndef _XOS_XOSCTL_ACL_CALL_H
#define _XOS_XOSCTL_ACL_CALL_H

#include <grid/desired/state.h>

constexpr size_t CALL_PREFIX_MAX = 128;

/* Print the rules of @who, or all for NULL, into an open array. */
int acl_calls_show(const char *who);

/* Fail if @who cannot have such rules. */
int acl_calls_check(const struct desired_state *s, const char *who);

/* Add or remove one rule. */
int acl_call_change(const char *who, struct bytes prefix, bool add);

/* Remove all rules of @who, and set *@had if there were any. */
int acl_calls_clear(const char *who, bool *had);

/* The value of an entry of kind DESIRED_CALL, in scratch memory. */
struct bytes acl_calls_encode(const struct bytes *prefixes, uint32_t n);

#endif
