/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The permission "call" of names that are no users. It is in the desired state, because vnoded does
 * not read the rules. A name without an entry may call what @client may, so one with the rule "none"
 * has an entry even if that is empty, and any other one keeps "call none" after its last "call".
 *
 * Functions that return int report their error and return an exit status.
 */
#ifndef _XOS_XOSCTL_ACL_CALL_H
#define _XOS_XOSCTL_ACL_CALL_H

#include <grid/desired/state.h>

struct update;

constexpr size_t CALL_PREFIX_MAX = 128;

/* Print the rules of @who, or all for NULL, into an open array. */
int acl_calls_show(const char *who);

/* Fail if @who cannot have such rules. */
int acl_calls_check(const struct desired_state *s, const char *who);

/* A word after "call" that ends with this is a prefix. */
constexpr char CALL_PREFIX_END = '*';
#define CALL_NONE "none"

/* Unescape the word after "call", in place, for acl_calls_resolve(). */
int acl_call_parse(char *text, struct bytes *word);

/*
 * Replace @n words after "call" by their rules. @upgraded is from grid_read_upgraded(). With it, a word is a
 * prefix only if it is empty or ends in punctuation.
 */
void acl_calls_resolve(struct bytes *words, uint32_t n, bool upgraded);
/* The reverse. A final asterisk of @rule itself is not escaped. */
struct bytes acl_call_word(struct bytes rule);
/* Print @rule as "prefix" in JSON, and as its word in text. */
void acl_call_print(struct bytes rule, const char *format);

bool acl_calls_exist(const struct desired_state *s, const char *who);

/* CALLS_MAY_INHERIT is as CALLS_KEEP, but a name without "call" gets that of @client. */
enum call_change { CALL_ADD, CALL_REMOVE, CALLS_CLEAR, CALLS_KEEP, CALLS_MAY_INHERIT };

/* Add the change to @u, which has that of the other rules of @who already. @rule is for CALL_*. */
[[nodiscard]] int acl_calls_stage(struct update *u, const struct desired_state *s, const char *who,
				  enum call_change op, struct bytes rule);

/* Does @who need an entry when it has no rule for "call"? @none: it has the rule "none". */
bool acl_calls_need_entry(const struct desired_state *s, const char *who, bool none);

/* Would @who get the "call" of @client by losing its own? */
bool acl_calls_need_none(const struct desired_state *s, const char *who, bool none);

/* The value of an entry of kind DESIRED_CALL, in scratch memory. */
struct bytes acl_calls_encode(const struct bytes *prefixes, uint32_t n);

#endif
