/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Shared by the files of "xosctl user". Functions that return int return an exit status. */
#ifndef _XOS_XOSCTL_USER_H
#define _XOS_XOSCTL_USER_H

#include "cmd/acl.h"
#include "local.h"

#define USER_RULES_MAX	  64
#define USER_ACCOUNTS_MAX 32

/* The groups of words that a command accepts. */
enum user_words { WORDS_PERMISSIONS = 1, WORDS_ACCOUNTS = 2, WORDS_FILES = 4, WORDS_KEEP = 8 };

/* A command line. @permissions: it has at least one word of that group. */
struct user_args {
	const char *name;
	bool permissions;
	struct acl_rule rules[USER_RULES_MAX];
	uint32_t rules_n;
	struct bytes calls[WIRE_IDENTITY_CALLS_MAX];
	uint32_t calls_n;
	uint32_t uids[USER_ACCOUNTS_MAX];
	uint32_t uids_n;
	const char *out;
	unsigned long days;
	bool keep;
};

/* Parse the name and the groups in @words. */
int user_args_parse(struct args *args, unsigned int words, struct user_args *u);

int user_show(struct args *args);

#endif
