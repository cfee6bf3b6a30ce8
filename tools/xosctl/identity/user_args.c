// SPDX-License-Identifier: GPL-2.0-or-later
#include "user.h"

#include <pwd.h>

#include "cmd/acl_call.h"
#include "cmd/text.h"
#include "stream.h"
#include "usage.h"

static bool is_keyword(const char *word)
{
	static const char *const words[] = { "all", "none", "call", "account", "out", "days" };
	struct acl_rule rule;

	for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++) {
		if (!strcmp(word, words[i]))
			return true;
	}
	return acl_right_parse(bytes_str(word), &rule);
}

static int parse_prefix(const char *right, char *word, struct bytes *out)
{
	if (*word && word[strlen(word) - 1] == '*')
		return fail(
			EXIT_SYNTAX,
			"%s: '%s' is a pattern; give the prefix without '*', or write \\x2a for it",
			right, word);
	if (text_parse(right, word, out))
		return EXIT_SYNTAX;
	if (out->len > DHT_KEY_MAX)
		return fail(EXIT_SYNTAX, "%s: the prefix is longer than %zu bytes", right,
			    (size_t)DHT_KEY_MAX);
	return EXIT_OK;
}

static int add_rule(struct user_args *u, struct acl_rule rule)
{
	if (u->rules_n == USER_RULES_MAX)
		return fail(EXIT_SYNTAX, "more than %d permissions; add the rest with 'xosctl acl'",
			    USER_RULES_MAX);
	rule.who = bytes_str(u->name);
	u->rules[u->rules_n++] = rule;
	return EXIT_OK;
}

static int add_right(struct user_args *u, const char *right, char *prefix)
{
	struct acl_rule rule = { .right = ACL_NONE };

	if (!acl_right_parse(bytes_str(right), &rule))
		return fail(EXIT_SYNTAX, "%s: a number is expected", right);
	return parse_prefix(right, prefix, &rule.prefix) ?: add_rule(u, rule);
}

static int take_right(struct args *args, const struct word *w, void *member)
{
	return add_right(word_target(w, member), w->name, args_next(args));
}

static int take_quota(struct args *args, const struct word *w, void *member)
{
	char *prefix = args_next(args), *number = strrchr(prefix, '=');

	if (!number)
		return fail(EXIT_SYNTAX, "items: {PREFIX: N} is expected");
	*number++ = '\0';
	return add_right(word_target(w, member), scratch_printf("items=%s", number), prefix);
}

static int take_all(struct args *args, const struct word *w, void *member)
{
	struct user_args *u = word_target(w, member);

	return add_rule(u, (struct acl_rule){ .right = ACL_WRITE })	      ?:
		       add_rule(u, (struct acl_rule){ .right = ACL_PUBLISH }) ?:
		       add_rule(u, (struct acl_rule){ .right = ACL_SUBSCRIBE });
}

static int take_call(struct args *args, const struct word *w, void *member)
{
	struct user_args *u = word_target(w, member);

	if (u->calls_n == WIRE_IDENTITY_CALLS_MAX)
		return fail(EXIT_SYNTAX, "call: more than %u prefixes", u->calls_n);
	return acl_call_parse(args_next(args), &u->calls[u->calls_n++]);
}

static int add_account(struct args *args, struct user_args *u)
{
	const char *word = args->argc ? *args->argv : "";
	const struct passwd *account = getpwnam(word);
	unsigned long uid = account ? account->pw_uid : 0;

	if (account)
		args_next(args);
	else if (*word < '0' || *word > '9')
		return fail(EXIT_SYNTAX, "account: '%s' is no account of this machine; give a UID",
			    word);
	else if (args_uint(args, "account", UINT32_MAX - 1, &uid))
		return EXIT_SYNTAX;
	if (!uid)
		return fail(EXIT_SYNTAX, "account: root always has all permissions");
	for (uint32_t i = 0; i < u->accounts_n; i++) {
		if (u->accounts[i].uid == uid)
			return EXIT_OK;
	}
	if (u->accounts_n == USER_ACCOUNTS_MAX)
		return fail(EXIT_SYNTAX, "more than %d accounts in one command", USER_ACCOUNTS_MAX);
	u->accounts[u->accounts_n++] =
		(struct user_account){ (uint32_t)uid, bytes_str(account ? word : "") };
	return EXIT_OK;
}

static int take_account(struct args *args, const struct word *w, void *member)
{
	return add_account(args, word_target(w, member));
}

static const struct word_type all_type = { .take = take_all };
static const struct word_type right_type = { .take = take_right };
static const struct word_type quota_type = { .take = take_quota };
static const struct word_type call_type = { .take = take_call };
static const struct word_type account_type = { .take = take_account };

#define WORD_TARGET struct user_args
#define FILE_WORDS(X)                                                      \
	X(PAIRS, "items", "PREFIX=N", quota_type, rules, "quotas of keys") \
	X(FLAG, "inherit", "", word_flag, inherit,                         \
	  "without permissions of its own, it has those of @client or @operator")

/* clang-format off */
const struct word user_words[] = {
	USER_RULE_WORDS(WORD_ROW)
	USER_CALL_WORDS(WORD_ROW)
	FILE_WORDS(WORD_ROW)
	WORD_ROW(MANY, "account", "ACCOUNT", account_type, accounts,
		 "Unix accounts that act as this user")
	{ 0 },
};

const struct word acl_words[] = {
	USER_RULE_WORDS(WORD_ROW)
	USER_CALL_WORDS(WORD_ROW)
	FILE_WORDS(WORD_ROW)
	WORD_ROW(MANY, "place", "PREFIX", right_type, rules,
		 "virtual nodes that an operator may manage")
	WORD_ROW(MANY, "handoff", "PREFIX", right_type, rules,
		 "vips whose connections an operator may move")
	{ 0 },
};
/* clang-format on */

/* A forgotten prefix must not grant everything, nor turn the next keyword into one. */
static int take_permission(struct args *args, struct user_args *u)
{
	const char *word = *args->argv;
	const struct word *w = words_find(user_words, word);
	struct acl_rule rule;
	bool quota = acl_right_parse(bytes_str(word), &rule) && rule.right == ACL_ITEMS;

	u->permissions = true;
	if (!quota &&
	    !usage_has_keyword(USER_RULE_WORDS(WORD_USAGE) USER_CALL_WORDS(WORD_USAGE), word))
		return args_end(args);
	if ((quota || w->form == WORD_MANY) && (args->argc < 2 || is_keyword(args->argv[1])))
		return fail(EXIT_SYNTAX, "%s: a prefix is missing; '' stands for all names", word);
	if (!quota)
		return words_take(user_words, args, u);
	args_next(args);
	return add_right(u, word, args_next(args));
}

static int take_word(struct args *args, unsigned int words, struct user_args *u)
{
	if (words & WORDS_FILES && args_match(args, "out")) {
		u->out = args_next(args);
		if (!u->out || stream_is_output(u->out))
			return fail(EXIT_SYNTAX, "out: a directory is expected");
	} else if (words & WORDS_FILES && args_match(args, "days")) {
		if (args_uint(args, "days", AUTHORITY_DAYS, &u->days))
			return EXIT_SYNTAX;
		if (!u->days)
			return fail(EXIT_SYNTAX, "days: the minimum is 1");
	} else if (words & WORDS_KEEP && args_match(args, "keep")) {
		u->keep = true;
	} else if (words & WORDS_ACCOUNTS &&
		   (args_match(args, "account") || words == WORDS_ACCOUNTS)) {
		return add_account(args, u);
	} else {
		return words & WORDS_PERMISSIONS ? take_permission(args, u) : args_end(args);
	}
	return EXIT_OK;
}

int user_check_name(const char *name)
{
	if (!name || !cert_name_good(name))
		return fail(EXIT_SYNTAX,
			    "a name is expected: 1 to 63 letters, digits, '.', '-' and '_'");
	if (!strcasecmp(name, "default"))
		return fail(EXIT_SYNTAX, "'default' stands for the clients without a name; choose "
					 "another name");
	return EXIT_OK;
}

int user_args_parse(struct args *args, unsigned int words, struct user_args *u)
{
	int status;

	*u = (struct user_args){ .name = args_next(args), .days = LIFETIME_USER_DAYS };
	u->out = u->name;
	status = user_check_name(u->name);
	while (args->argc && status == EXIT_OK)
		status = take_word(args, words, u);
	if (status == EXIT_OK && words == WORDS_ACCOUNTS && !u->accounts_n)
		return fail(EXIT_SYNTAX, "a Unix account is missing");
	if (status == EXIT_OK && words == WORDS_PERMISSIONS && !u->permissions)
		return fail(EXIT_SYNTAX, "the permissions are missing; 'none' removes all");
	return status;
}
