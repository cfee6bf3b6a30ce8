// SPDX-License-Identifier: GPL-2.0-or-later
/* user: create, change and delete the users of the grid. */
#include "user.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/hex.h>
#include <grid/hub/backups.h>

#include "backup/grid_key.h"
#include "cmd/acl_call.h"
#include "cmd/cmd.h"
#include "desired.h"
#include "gridfile/record.h"
#include "retry.h"
#include "revoke.h"
#include "secrets.h"

/**
 * struct job - one command
 * @args: its words
 * @node: this machine
 * @view: the users before the command
 * @entry: the user's entry, or NULL
 * @entry_version: its version, or 0
 * @deleted: the command deletes the user
 * @rules_changed: it has written other access rules
 * @secrets: new credentials
 * @changes: the next update of the desired state
 * @n: their number
 * @names: memory for the names in @changes
 * @values: memory for their values
 * @used: bytes of it in use
 */
struct job {
	struct user_args args;
	struct local_node node;
	struct user_view view;
	const struct desired_entry *entry;
	uint64_t entry_version;
	bool deleted;
	bool rules_changed;
	struct secrets secrets;
	struct desired_change changes[DESIRED_CHANGES_MAX];
	uint32_t n;
	char names[DESIRED_CHANGES_MAX][ID_TEXT_MAX];
	uint8_t values[DESIRED_VALUE_MAX];
	size_t used;
};

_Static_assert(USER_ACCOUNTS_MAX + 2 <= DESIRED_CHANGES_MAX, "a new user is one update");

static struct bytes encode(struct job *j, const struct wire_set *set, const void *value)
{
	struct buf b = buf_of(j->values + j->used, sizeof(j->values) - j->used);

	/* The limits of the command line keep all values far below the buffer's size. */
	if (wire_set_encode(set, value, &b))
		abort();
	j->used += b.len;
	return buf_bytes(&b);
}

static void put_credential(struct job *j, struct xos_id id,
			   const struct wire_identity_credential *value)
{
	j->changes[j->n] = (struct desired_change){
		.kind = DESIRED_CREDENTIAL,
		.name = hex_format(id.b, XOS_ID_LEN, j->names[j->n]),
		.value = encode(j, &wire_identity_credential_set, value),
	};
	j->n++;
}

int user_account_taken(const struct credential *c)
{
	return fail(EXIT_REFUSED, "account %u is mapped to user %s; run 'xosctl user unmap %s %u'",
		    c->value.uid, c->user, c->user, c->value.uid);
}

static int put_accounts(struct job *j)
{
	struct wire_identity_credential value = { .user = bytes_str(j->args.name),
						  .has_uid = true };
	struct credential c;

	for (uint32_t i = 0; i < j->args.uids_n; i++) {
		value.uid = j->args.uids[i];
		if (!credential_by_uid(j->view, value.uid, &c) || c.revoked)
			put_credential(j, authority_new_id(), &value);
		else if (strcmp(c.user, j->args.name) != 0)
			return user_account_taken(&c);
	}
	return EXIT_OK;
}

/* A change of credentials or rules touches the user's entry, so that concurrent commands conflict. */
static int store_entry(struct job *j, uint64_t *version)
{
	struct bytes calls[WIRE_IDENTITY_CALLS_MAX];
	const struct wire_identity_user value = { .call = { .v = calls, .n = j->args.calls_n },
						  .deleted = j->deleted };
	bool credentials = j->n, upgraded = false;
	int status = j->args.calls_n ? grid_read_upgraded(&upgraded) : EXIT_OK;

	if (status != EXIT_OK)
		return status;
	memcpy(calls, j->args.calls, j->args.calls_n * sizeof(*calls));
	acl_calls_resolve(calls, j->args.calls_n, upgraded);
	j->changes[j->n++] = (struct desired_change){
		.kind = DESIRED_USER,
		.name = j->args.name,
		.value = j->args.permissions || !j->entry ?
				 encode(j, &wire_identity_user_set, &value) :
				 j->entry->value,
		.touch = credentials || j->rules_changed,
		.conditional = true,
		.expected = j->entry_version,
	};
	return desired_write(j->changes, j->n, version);
}

static int commit(struct job *j, uint64_t *version)
{
	int status = EXIT_OK;

	/* First, so that a credential never works with the permissions of @client. */
	if (j->args.permissions)
		status = acl_rules_replace(j->args.name, j->args.rules, j->args.rules_n);
	j->rules_changed = record_has_notes();
	return status ?: store_entry(j, version);
}

/*
 * Change the version of the name's entry, so that a command which has read it earlier cannot store
 * credentials. A name without an entry is stored as deleted, which grants nothing.
 */
static int claim_name(struct job *j)
{
	const struct wire_identity_user unused = { .deleted = true };
	const struct desired_change c = {
		.kind = DESIRED_USER,
		.name = j->args.name,
		.value = j->entry ? j->entry->value : encode(j, &wire_identity_user_set, &unused),
		.touch = true,
		.conditional = true,
		.expected = j->entry_version,
	};

	return desired_write(&c, 1, &j->entry_version);
}

/* Other rules for the name may be those of a concurrent command that is about to succeed. */
static int commit_new(struct job *j, uint64_t *version)
{
	const struct user_args *a = &j->args;
	bool others;
	int status = acl_rules_create(a->name, a->rules, a->rules_n, &others);

	if (status != EXIT_OK)
		return status;
	return others ? claim_name(j) ?: commit(j, version) : store_entry(j, version);
}

static int commit_and_wait(struct job *j)
{
	uint64_t version = 0;

	return commit(j, &version) ?: desired_await(version);
}

static bool is_own(const struct job *j, const struct credential *c)
{
	return !strcmp(c->user, j->args.name);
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

bool user_half_deleted(struct user_view view, const char *name)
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

static int revoke_credentials(struct job *j, bool accounts)
{
	struct id_list ids = { .n = 0 };
	int status = EXIT_OK;

	credential_for_each(c, j->view) {
		if (is_own(j, &c) && !c.revoked && (accounts || !c.value.has_uid))
			status = status ?: id_list_add(&ids, &c.id);
	}
	return status ?: revoke_ids(&j->node, NULL, &ids);
}

/* A full update keeps the entry, which is revoked and so only takes space. */
static void drop_credential(struct job *j, const struct credential *c)
{
	if (j->n < DESIRED_CHANGES_MAX - 1)
		j->changes[j->n++] = (struct desired_change){ .kind = DESIRED_CREDENTIAL,
							      .name = c->entry->name,
							      .remove = true };
}

static int new_secrets(struct job *j, int (*store)(struct job *, uint64_t *), uint64_t *version)
{
	struct secrets *s = &j->secrets;
	int status = secrets_make(s, &j->node, j->args.name, j->args.out, (uint16_t)j->args.days);

	if (status != EXIT_OK)
		return status;
	put_credential(j, s->id, &s->value);
	credential_for_each(c, j->view) {
		if (c.revoked && !c.value.has_uid)
			drop_credential(j, &c);
	}
	status = store(j, version) ?: secrets_write(s, &j->node, j->view.state);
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
	if (status == EXIT_OK && user_half_deleted(j->view, j->args.name))
		status = dir_remove_user(j->args.name);
	return status ?: new_secrets(j, commit_new, &version) ?: desired_await(version);
}

static int change_user(struct job *j)
{
	return check_exists(j) ?: put_accounts(j) ?: commit_and_wait(j);
}

static int renew_user(struct job *j)
{
	uint64_t version = 0;
	int status = check_exists(j) ?: new_secrets(j, store_entry, &version);

	if (status != EXIT_OK)
		return status;
	return j->args.keep ? desired_await(version) : revoke_credentials(j, false);
}

static void warn_not_deleted(const struct job *j, const char *what)
{
	fprintf(stderr, "Warning: user %s may still have %s; repeat 'xosctl user del %s'.\n",
		j->args.name, what, j->args.name);
}

/* A failed step of a deletion does not stop the others. Return: the first failure. */
static int deletion_step(const struct job *j, int before, int status, const char *what)
{
	if (status != EXIT_OK)
		warn_not_deleted(j, what);
	return before ?: status;
}

/* Its accounts stay mapped, and so locked out even if they are in the agents' group. */
static int delete_user(struct job *j)
{
	const char *name = j->args.name;
	int status = user_half_deleted(j->view, name) ? EXIT_OK : check_exists(j);
	uint64_t version = 0;

	if (status != EXIT_OK)
		return status;
	status = deletion_step(j, status, revoke_credentials(j, true), "valid credentials");
	if (status == EXIT_OK && *j->node.dir && !j->node.status.has_stored)
		return fail(EXIT_TIMEOUT,
			    "the credentials of %s are revoked, but its permissions remain because "
			    "the store is unavailable; repeat 'xosctl user del %s' later",
			    name, name);
	/* Nodes of earlier releases do not know the revocation, but they enforce the rules. */
	status = deletion_step(j, status, acl_rules_delete(name), "permission rules");
	status = deletion_step(j, status, dir_remove_user(name), "access to directory namespaces");
	/* Without this mark, "user del", "user add" and "apply" finish the deletion later. */
	j->deleted = status == EXIT_OK;
	j->args.permissions = true;
	status = deletion_step(j, status, store_entry(j, &version),
			       "the permission 'call', or credentials of a concurrent command");
	/* The user's entry takes the place of the rule. */
	return status || !desired_everywhere(version) ? status : acl_none_remove(name);
}

static int unmap_user(struct job *j)
{
	struct id_list ids = { .n = 0 };
	int status = EXIT_OK;

	for (uint32_t i = 0; i < j->args.uids_n && status == EXIT_OK; i++) {
		bool found = false;

		credential_for_each(c, j->view) {
			if (!c.value.has_uid || c.value.uid != j->args.uids[i] ||
			    (!is_own(j, &c) && !c.revoked))
				continue;
			found = true;
			status = status ?: id_list_add(&ids, &c.id);
			drop_credential(j, &c);
		}
		if (!found || !j->entry)
			return fail(EXIT_REFUSED, "account %u is not mapped to user %s",
				    j->args.uids[i], j->args.name);
	}
	return status ?: revoke_ids(&j->node, NULL, &ids) ?: commit(j, NULL);
}

static int run(struct args *args, unsigned int words, int (*action)(struct job *j))
{
	struct job *j = calloc(1, sizeof(*j));
	struct desired_state *state = NULL;
	int status;

	if (!j)
		return fail(EXIT_REFUSED, "out of memory");
	status = user_args_parse(args, words, &j->args) ?:
			 local_open(&j->node)		?:
							  desired_read(&state);
	if (status == EXIT_OK) {
		j->view = (struct user_view){ state, &j->node.records };
		j->entry = desired_find(state, DESIRED_USER, j->args.name);
		j->entry_version = j->entry ? j->entry->version : 0;
		status = action(j);
	}
	secrets_wipe(&j->secrets);
	local_close(&j->node);
	free(state);
	free(j);
	return status;
}

/* Not retried: the loser of two could overwrite the rules of the winner. The same holds for del(). */
static int add(struct args *args)
{
	return run(args, WORDS_PERMISSIONS | WORDS_ACCOUNTS | WORDS_FILES, add_user);
}

static int try_set(struct args *args)
{
	return run(args, WORDS_PERMISSIONS, change_user);
}

static int set(struct args *args)
{
	return retry_command(try_set, args);
}

static int try_renew(struct args *args)
{
	return run(args, WORDS_FILES | WORDS_KEEP, renew_user);
}

static int renew(struct args *args)
{
	return retry_command(try_renew, args);
}

static int try_map(struct args *args)
{
	return run(args, WORDS_ACCOUNTS, change_user);
}

static int map(struct args *args)
{
	return retry_command(try_map, args);
}

static int try_unmap(struct args *args)
{
	return run(args, WORDS_ACCOUNTS, unmap_user);
}

static int unmap(struct args *args)
{
	return retry_command(try_unmap, args);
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
