/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Shared by the files of "xosctl user". Functions that return int return an exit status. */
#ifndef _XOS_XOSCTL_USER_H
#define _XOS_XOSCTL_USER_H

#include "cmd/acl.h"
#include "local.h"
#include "words.h"

#define USER_RULES_MAX	  1024
#define USER_ACCOUNTS_MAX 32

#define USER_RULE_WORDS(X)                                                                  \
	X(FLAG, "all", "", all_type, rules, "write, publish and subscribe for all names")   \
	X(FLAG, "none", "", word_flag, permissions, "no permissions, which is the default") \
	X(MANY, "read", "PREFIX", right_type, rules, "keys that it may read")               \
	X(MANY, "write", "PREFIX", right_type, rules, "keys that it may read and write")    \
	X(MANY, "publish", "PREFIX", right_type, rules, "topics that it may publish to")    \
	X(MANY, "subscribe", "PREFIX", right_type, rules, "topics that it may read")
#define USER_CALL_WORDS(X) \
	X(MANY, "call", "PREFIX", call_type, calls, "virtual nodes that it may call")

/* The groups of words that a command accepts. */
enum user_words { WORDS_PERMISSIONS = 1, WORDS_ACCOUNTS = 2, WORDS_FILES = 4, WORDS_KEEP = 8 };

/* A Unix account. @name is empty if it was given as a number. */
struct user_account {
	uint32_t uid;
	struct bytes name;
};

/* A command line. @permissions: it has at least one word of that group. */
struct user_args {
	const char *name;
	bool permissions;
	bool inherit;
	struct acl_rule rules[USER_RULES_MAX];
	uint32_t rules_n;
	struct bytes calls[WIRE_IDENTITY_CALLS_MAX];
	uint32_t calls_n;
	struct user_account accounts[USER_ACCOUNTS_MAX];
	uint32_t accounts_n;
	const char *out;
	unsigned long days;
	bool keep;
};

/* The keys of the sections "users" and "acl" of the grid file, for a struct user_args. */
extern const struct word user_words[], acl_words[];

int user_check_name(const char *name);
/*
 * Are all credentials of this user revoked, although it is not deleted? "vo revoke" leaves this state,
 * and so does "user del" without a majority. An expired certificate is not revoked.
 */
bool user_revoked(struct user_view view, const char *name);
/* The credential that maps @account to @user. With the UID 0, it admits no client. */
struct wire_identity_credential user_account_credential(const char *user,
							struct user_account account);
/* Refuse to map the account of @c to another user. */
int user_account_taken(const struct credential *c);
/* Parse the name and the groups in @words. */
int user_args_parse(struct args *args, unsigned int words, struct user_args *u);

int user_show(struct args *args);

#endif
