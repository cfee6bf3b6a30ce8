/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The permission "call" of names that are no users. It is in the desired state, because vnoded does
 * not read the rules. A name without an entry may call what @client may, so one with the rule "none"
 * has an entry even if that is empty.
 *
 * Functions that return int report their error and return an exit status.
 */
#ifndef _XOS_XOSCTL_ACL_CALL_H
#define _XOS_XOSCTL_ACL_CALL_H

#include <grid/desired/state.h>

constexpr size_t CALL_PREFIX_MAX = 128;

/* Print the rules of @who, or all for NULL, into an open array. */
int acl_calls_show(const char *who);

/* Fail if @who cannot have such rules. */
int acl_calls_check(const struct desired_state *s, const char *who);

/* A word after "call" that ends with this is a prefix, even if a virtual node has that name. */
constexpr char CALL_PREFIX_END = '*';

/* Unescape the word after "call", in place, for acl_call_rule() and acl_call_change(). */
int acl_call_parse(char *text, struct bytes *word);

/*
 * Return: the rule that the word after "call" stands for. The name of a virtual node in @s, or one that is
 * @planned, means only that node. Any other word is a prefix.
 * A rule that the entry @present has keeps its meaning. @present may be NULL.
 */
struct bytes acl_call_rule(const struct desired_state *s, const struct desired_entry *present,
			   struct bytes word, bool planned);

/* Add or remove one rule. */
int acl_call_change(const char *who, struct bytes prefix, bool add);

int acl_calls_exist(const char *who, bool *exist);

/* After a change of the other rules of @who. With @clear, it loses those for "call" too. */
int acl_calls_follow_rules(const char *who, bool clear);

/* Does @who need an entry when it has no rule for "call"? @none: it has the rule "none". */
bool acl_calls_need_entry(const struct desired_state *s, const char *who, bool none);

/* The value of an entry of kind DESIRED_CALL, in scratch memory. */
struct bytes acl_calls_encode(const struct bytes *prefixes, uint32_t n);

#endif
