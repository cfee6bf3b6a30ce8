// SPDX-License-Identifier: GPL-2.0-or-later
/* user: create, change and delete the users of the grid, each in one transaction. */
#include "user.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/hex.h>
#include <grid/hub/backups.h>

#include "backup/grid_key.h"
#include "cmd/acl_call.h"
#include "cmd/cmd.h"
#include "deletion.h"
#include "desired.h"
#include "large.h"
#include "retry.h"
#include "revoke.h"
#include "secrets.h"

/**
 * struct job - one command
 * @args: its words
 * @action: makes one attempt
 * @node: this machine
 * @secrets: new credentials, which all attempts share
 * @view: the users before this attempt
 * @entry: the user's entry, or NULL
 * @update: what the attempt commits
 */
struct job {
	struct user_args args;
	int (*action)(struct job *j);
	struct local_node node;
	struct secrets secrets;
	struct user_view view;
	const struct desired_entry *entry;
	struct update update;
};

static struct bytes encode(const struct wire_set *set, const void *value)
{
	struct buf b = buf_of(LARGE_STATIC(DESIRED_VALUE_MAX), DESIRED_VALUE_MAX);

	/* The limits of the command line keep all values far below the buffer's size. */
	if (wire_set_encode(set, value, &b))
		abort();
	return scratch_copy(buf_bytes(&b));
}

static void put_credential(struct job *j, struct xos_id id,
			   const struct wire_identity_credential *value)
{
	*SCRATCH_PUSH(&j->update) = (struct desired_change){
		.kind = DESIRED_CREDENTIAL,
		.name = hex_format(id.b, XOS_ID_LEN, scratch_alloc(ID_TEXT_MAX)),
		.value = encode(&wire_identity_credential_set, value),
	};
}

int user_account_taken(const struct credential *c)
{
	return fail(EXIT_REFUSED, "account %u is mapped to user %s; run 'xosctl user unmap %s %u'",
		    c->value.uid, c->user, c->user, c->value.uid);
}

struct wire_identity_credential user_account_credential(const char *user,
							struct user_account account)
{
	return (struct wire_identity_credential){ .user = bytes_str(user),
						  .uid = account.uid,
						  .has_uid = account.uid,
						  .account = account.name,
						  .has_account = account.name.len };
}

static int put_accounts(struct job *j)
{
	struct credential c;

	for (uint32_t i = 0; i < j->args.accounts_n; i++) {
		const struct wire_identity_credential value =
			user_account_credential(j->args.name, j->args.accounts[i]);

		if (!credential_by_uid(j->view, value.uid, &c) || c.revoked)
			put_credential(j, authority_new_id(), &value);
		else if (strcmp(c.user, j->args.name) != 0)
			return user_account_taken(&c);
	}
	return EXIT_OK;
}

/* A change of credentials or rules touches the user's entry, so that concurrent commands conflict. */
static int commit(struct job *j, uint64_t *version)
{
	const struct user_args *a = &j->args;
	struct bytes calls[WIRE_IDENTITY_CALLS_MAX];
	const struct wire_identity_user value = { .call = { .v = calls, .n = a->calls_n } };
	struct update *u = &j->update;
	bool upgraded = false;
	int status = a->calls_n ? grid_read_upgraded(&upgraded) : EXIT_OK;

	memcpy(calls, a->calls, a->calls_n * sizeof(*calls));
	acl_calls_resolve(calls, a->calls_n, upgraded);
	if (status == EXIT_OK && a->permissions)
		status = acl_rules_stage(u, a->name, a->rules, a->rules_n);
	if (status != EXIT_OK)
		return status;
	update_replace(u, j->view.state,
		       (struct desired_change){
			       .kind = DESIRED_USER,
			       .name = a->name,
			       .value = a->permissions || !j->entry ?
						encode(&wire_identity_user_set, &value) :
						j->entry->value,
			       .touch = u->n || desired_text_changes(&u->texts[DESIRED_RULES]) });
	return desired_commit(u, version);
}

static bool has_credential(struct user_view view, const char *name)
{
	credential_for_each(c, view) {
		if (!c.revoked && !strcmp(c.user, name))
			return true;
	}
	return false;
}

static bool exists(const struct job *j)
{
	return has_credential(j->view, j->args.name);
}

bool user_revoked(struct user_view view, const char *name)
{
	const struct desired_entry *e = desired_find(view.state, DESIRED_USER, name);

	return e && !user_deleted(e) && !has_credential(view, name);
}

static int check_exists(const struct job *j)
{
	bool pending = backups_pending_restore(j->view.state);

	if (exists(j))
		return EXIT_OK;
	return fail(EXIT_REFUSED, "there is no user '%s'%s", j->args.name,
		    pending ? ", but the grid has not finished restoring its backup" : "");
}

/* Revoke the @chosen ones, or all for NULL, as trust records, which need no store. */
static int revoke_credentials(struct job *j,
			      bool (*chosen)(const struct job *j, const struct credential *c))
{
	struct id_list ids = { .n = 0 };
	int status = EXIT_OK;

	credential_for_each(c, j->view) {
		if (!strcmp(c.user, j->args.name) && !c.revoked && (!chosen || chosen(j, &c)))
			status = status ?: id_list_add(&ids, &c.id);
	}
	if (!chosen) {
		const struct xos_id name = user_name_revocation(j->view, j->args.name);

		status = status ?: id_list_add(&ids, &name);
	}
	return status ?: revoke_ids(&j->node, NULL, &ids);
}

/* An earlier attempt may have stored the new one. */
static bool is_old_secret(const struct job *j, const struct credential *c)
{
	return !c->value.has_uid && !xos_id_eq(&c->id, &j->secrets.id);
}

static bool is_named_account(const struct job *j, const struct credential *c)
{
	bool named = false;

	for (uint32_t i = 0; i < j->args.accounts_n; i++)
		named |= c->value.has_uid && c->value.uid == j->args.accounts[i].uid;
	return named;
}

static int new_secrets(struct job *j, uint64_t *version)
{
	struct secrets *s = &j->secrets;
	int status = EXIT_OK;

	if (!s->user)
		status = secrets_make(s, &j->node, j->args.name, j->args.out,
				      (uint16_t)j->args.days);
	if (status != EXIT_OK)
		return status;
	put_credential(j, s->id, &s->value);
	/* A revoked password or certificate only takes space. */
	credential_for_each(c, j->view) {
		if (c.revoked && !c.value.has_uid && j->update.n < DESIRED_CHANGES_MAX)
			*SCRATCH_PUSH(&j->update) = (struct desired_change){
				.kind = DESIRED_CREDENTIAL, .name = c.entry->name, .remove = true
			};
	}
	status = commit(j, version) ?: secrets_write(s, &j->node, j->view.state);
	if (status == EXIT_OK)
		secrets_print(s, &j->node);
	return status;
}

static int add_user(struct job *j)
{
	uint64_t version = 0;
	int status;

	if (exists(j))
		return fail(EXIT_REFUSED, "user '%s' exists; see 'xosctl user set' and 'renew'",
			    j->args.name);
	if (!j->args.permissions)
		fputs("Warning: no permissions were given; grant them with 'xosctl user set'.\n",
		      stderr);
	j->args.permissions = true;
	status = put_accounts(j);
	if (status == EXIT_OK && user_revoked(j->view, j->args.name))
		status = dir_stage_removal(&j->update, j->args.name);
	return status ?: new_secrets(j, &version) ?: desired_await(version);
}

static int change_user(struct job *j)
{
	uint64_t version = 0;

	return check_exists(j) ?: put_accounts(j) ?: commit(j, &version) ?: desired_await(version);
}

/* The old credentials work until the new ones are in their files. */
static int renew_user(struct job *j)
{
	uint64_t version = 0;
	int status = check_exists(j) ?: new_secrets(j, &version);

	if (status != EXIT_OK)
		return status;
	return j->args.keep ? desired_await(version) : revoke_credentials(j, is_old_secret);
}

/* A revocation needs no store. Return: @status, which says why the user could not be deleted. */
static int only_revoke(struct job *j, int status)
{
	const char *name = j->args.name;

	if (revoke_credentials(j, nullptr) != EXIT_OK)
		return fail(status,
			    "user %s may still have valid credentials; repeat 'xosctl user del %s'",
			    name, name);
	return fail(
		status,
		"the credentials of %s are revoked, but its permissions %s; repeat 'xosctl user del %s' later",
		name,
		desired_was_fresh() ? "may remain" : "remain because the store is unavailable",
		name);
}

static int delete_user(struct job *j)
{
	const struct name_list names = { &j->args.name, 1 };
	int status = user_revoked(j->view, j->args.name) ? EXIT_OK : check_exists(j);
	uint64_t version = 0;

	if (status != EXIT_OK)
		return status;
	if (!desired_was_fresh())
		return only_revoke(j, EXIT_TIMEOUT);
	status = user_stage_deletion(&j->update, j->view, j->args.name);
	status = status ?: users_stage_rules_removal(&j->update, &names);
	status = status ?: desired_commit(&j->update, &version);
	if (status != EXIT_OK)
		return is_conflict(status) ? status : only_revoke(j, status);
	return desired_await(version) ?: users_finish_deletion(&names, version);
}

static int unmap_user(struct job *j)
{
	uint64_t version = 0;
	int status;

	for (uint32_t i = 0; i < j->args.accounts_n; i++) {
		if (!user_stage_unmap(&j->update, j->view, j->args.name, j->args.accounts[i].uid) ||
		    !j->entry)
			return fail(EXIT_REFUSED, "account %u is not mapped to user %s",
				    j->args.accounts[i].uid, j->args.name);
	}
	status = desired_was_fresh() ? EXIT_OK : revoke_credentials(j, is_named_account);
	return status ?: commit(j, &version) ?: desired_await(version);
}

static int attempt(void *ctx)
{
	struct desired_state *state = NULL;
	int status = desired_read(&state);
	struct job *j = ctx;

	if (status == EXIT_OK) {
		j->view = (struct user_view){ state, &j->node.records };
		j->entry = desired_find(state, DESIRED_USER, j->args.name);
		j->update = (struct update){};
		status = j->action(j);
	}
	free(state);
	return status;
}

static int run(struct args *args, unsigned int words, int (*action)(struct job *j))
{
	struct job *j = scratch_alloc(sizeof(*j));
	int status = user_args_parse(args, words, &j->args) ?: local_open(&j->node);

	j->action = action;
	status = status ?: retry(attempt, j);
	secrets_wipe(&j->secrets);
	local_close(&j->node);
	return status;
}

static int add(struct args *args)
{
	return run(args, WORDS_PERMISSIONS | WORDS_ACCOUNTS | WORDS_FILES, add_user);
}

static int set(struct args *args)
{
	return run(args, WORDS_PERMISSIONS, change_user);
}

static int renew(struct args *args)
{
	return run(args, WORDS_FILES | WORDS_KEEP, renew_user);
}

static int map(struct args *args)
{
	return run(args, WORDS_ACCOUNTS, change_user);
}

static int unmap(struct args *args)
{
	return run(args, WORDS_ACCOUNTS, unmap_user);
}

static int del(struct args *args)
{
	return run(args, 0, delete_user);
}

#define PERMISSIONS \
	USER_RULE_WORDS(WORD_USAGE) "\n           [ items=N PREFIX ]..." USER_CALL_WORDS(WORD_USAGE)
#define FILES "[ out DIRECTORY ] [ days N ]"

static const struct command commands[] = {
	{ "show", "[ NAME ]", "list users with their permissions and credentials", user_show },
	{ "add", "NAME" PERMISSIONS "\n           [ account ACCOUNT ]... " FILES,
	  "create a user with only these permissions, and print its password and certificate files",
	  add },
	{ "set", "NAME" PERMISSIONS, "replace the permissions; 'all' is every key and topic", set },
	{ "renew", "NAME [ keep ] " FILES,
	  "make a new password and certificate, and revoke the old ones unless 'keep' is given",
	  renew },
	{ "map", "NAME ACCOUNT...", "let Unix accounts act as this user, on every machine", map },
	{ "unmap", "NAME ACCOUNT...", "end the mapping of Unix accounts", unmap },
	{ "del", "NAME", "revoke all credentials of a user, and close its connections", del },
	{ 0 },
};

const struct object object_user = {
	.name = "user",
	.help = "users, their permissions and their credentials",
	.commands = commands,
};
