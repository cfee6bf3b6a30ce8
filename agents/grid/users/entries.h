/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Users, revocations and issuers in the desired state. A credential is an entry of its own that
 * never changes, so restoring an old backup can only bring back credentials that stay revoked.
 */
#ifndef _XOS_USERS_ENTRIES_H
#define _XOS_USERS_ENTRIES_H

#include <common/base/user.h>
#include <grid/desired/state.h>
#include <common/secure/grid/records.h>
#include <common/wire/generated/identity.h>

/* By name: an identity-user. It outlives the user, who exists while it has a valid credential. */
#define DESIRED_USER	   "user"
/* By name, or for "@client": an identity-user with what a name that is no user may call. */
#define DESIRED_CALL	   "call"
/* By identity: an identity-credential. */
#define DESIRED_CREDENTIAL "credential"
/* By identity, without a value, like DESIRED_REVOKED: the nodes that were given an issuer key. */
#define DESIRED_ISSUER	   "issuer"
/* One entry: the number of running machines that are to hold that key, as text. */
#define DESIRED_ISSUERS	   "issuers"
#define ISSUERS_COUNT	   "count"
#define ISSUERS_DEFAULT	   3
#define ISSUERS_MAX	   16

#define ID_TEXT_MAX	  (2 * XOS_ID_LEN + 1)
#define PASSWORD_HASH_LEN 32

/* A version of the desired state, and the trust records, which may be NULL. */
struct user_view {
	const struct desired_state *state;
	const struct records *records;
};

/* @value borrows from the state. */
struct credential {
	const struct desired_entry *entry;
	struct xos_id id;
	char user[USER_NAME_MAX + 1];
	bool revoked;
	struct wire_identity_credential value;
};

bool user_view_revoked(struct user_view v, const struct xos_id *id);

/* Advance @c, which is zeroed at first. Return: false after the last. */
bool credential_next(struct user_view v, struct credential *c);

#define credential_for_each(c, v) for (struct credential c = { 0 }; credential_next(v, &(c));)

/* Find a valid credential with this password; of any user if @user is NULL. */
bool credential_by_password(struct user_view v, const struct bytes *user, struct bytes password,
			    struct credential *out);

/* Find the mapping of a Unix account: a valid one, or else a revoked one. */
bool credential_by_uid(struct user_view v, uint32_t uid, struct credential *out);

/* An entry of kind DESIRED_CLIENT_NODE. @value borrows from the state. */
struct client_node {
	const struct desired_entry *entry;
	struct xos_id id;
	struct wire_identity_client_node value;
};

/* Advance @c, which is zeroed at first, to the next one that is not revoked. Return: false after the last. */
bool client_node_next(struct user_view v, struct client_node *c);

#define client_node_for_each(c, v) for (struct client_node c = { 0 }; client_node_next(v, &(c));)

void password_hash(struct bytes password, uint8_t out[PASSWORD_HASH_LEN]);

/* Has "xosctl user del" completed for this entry of kind DESIRED_USER? @e may be NULL. */
bool user_deleted(const struct desired_entry *e);

/* The entry that says what this name may call: its own, or else that of "@client"; or NULL. */
const struct desired_entry *user_calls(const struct desired_state *s, const char *user);

/* A rule for "call" that ends with this is a whole name. Any other is a prefix. */
#define CALL_NAME_END '$'

/* Does such an entry cover this virtual node? */
bool calls_allow(const struct desired_entry *e, struct bytes vnode);

uint32_t issuers_wanted(const struct desired_state *s);

#endif
