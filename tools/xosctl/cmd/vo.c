// SPDX-License-Identifier: GPL-2.0-or-later
/* vo: the authority of a virtual organisation. Works on its folder, and with the local xosd if that is of the same grid. */
#include "cmd.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <common/secure/pki/bundle.h>
#include <common/secure/pki/token.h>

#include "backup/authority.h"
#include "failure.h"
#include "identity/revoke.h"
#include "identity/rotation.h"
#include "machine_names.h"
#include "stream.h"
#include "vo.h"
#include "vo_bundle.h"

#define DAYS_MAX	  3650
/* A token is for a machine that is being set up. */
#define TOKEN_MINUTES	  60
#define TOKEN_MINUTES_MAX (7 * 24 * 60)

/* What the words after a command may say. */
struct vo_args {
	char dir[SECURE_PATH_MAX];
	const char *out;
	const char *token;
	const char *credentials;
	const char *request_file;
	unsigned long days;
	unsigned long minutes;
	int passphrase_fd;
	bool force;
	struct sign_request request;
	/* Parses a word that only one command has; false if the next word is not one. */
	bool (*more)(struct args *args, struct vo_args *v, int *status);
};

int vo_default_dir(char *dir)
{
	const char *home = getenv("HOME");
	char base[SECURE_PATH_MAX];

	if (!home || strlen(home) > SECURE_PATH_MAX - 64)
		return fail(EXIT_SYNTAX, "HOME is not set; add 'dir DIRECTORY'");
	secure_path(base, home, VO_HOME_PARENT);
	if (mkdir(base, 0700) && errno != EEXIST)
		return fail(EXIT_REFUSED, "%s: %s", base, strerror(errno));
	secure_path(dir, home, VO_HOME_DIR);
	return EXIT_OK;
}

static int add_addr(struct vo_args *v, const char *word)
{
	if (v->request.addrs_n == SIGN_ADDRS_MAX)
		return fail(EXIT_SYNTAX, "more than %d addresses", SIGN_ADDRS_MAX);
	if (!word || xos_addr_parse(word, 0, &v->request.addrs[v->request.addrs_n]))
		return fail(EXIT_SYNTAX, "addr: a numeric address is expected");
	v->request.addrs_n++;
	return EXIT_OK;
}

static int parse_words(struct args *args, struct vo_args *v)
{
	unsigned long fd = 0;
	int status = EXIT_OK;

	while (args->argc && status == EXIT_OK) {
		const char *word;

		if (args_match(args, "dir")) {
			word = args_next(args);
			if (!word || strlen(word) >= SECURE_PATH_MAX - 64)
				return fail(EXIT_SYNTAX, "dir: a directory is expected");
			strcpy(v->dir, word);
		} else if (args_match(args, "out")) {
			v->out = args_next(args);
			if (!v->out)
				return fail(EXIT_SYNTAX, "out: a directory is expected");
		} else if (args_match(args, "pkcs11")) {
			v->token = args_next(args);
			if (!v->token)
				return fail(EXIT_SYNTAX, "pkcs11: the URI of a token is expected");
		} else if (args_match(args, "days")) {
			status = args_uint(args, "days", DAYS_MAX, &v->days);
		} else if (args_match(args, "minutes")) {
			status = args_uint(args, "minutes", TOKEN_MINUTES_MAX, &v->minutes);
		} else if (args_match(args, "addr")) {
			status = add_addr(v, args_next(args));
		} else if (args_match(args, "passphrase-fd")) {
			status = args_uint(args, "passphrase-fd", 1023, &fd);
			v->passphrase_fd = (int)fd;
		} else if (v->more && v->more(args, v, &status)) {
			continue;
		} else {
			return args_end(args);
		}
	}
	if (status == EXIT_OK && !*v->dir)
		status = vo_default_dir(v->dir);
	return status;
}

static int get_passphrase(const struct vo_args *v, char *out)
{
	char path[SECURE_PATH_MAX];
	int fd = -1, status;

	if (v->passphrase_fd < 0)
		fd = open(secure_path(path, v->dir, VO_PASSPHRASE_FILE), O_RDONLY | O_CLOEXEC);
	status = passphrase_get(fd < 0 ? v->passphrase_fd : fd, false, out);
	if (fd >= 0)
		close(fd);
	return status;
}

/*
 * Commands that sign rewrite files that they have read. They lock a file that is never replaced,
 * because each write locks the directory itself. Return: a descriptor, or -1 without a lock.
 */
static int lock_dir(const char *dir)
{
	char path[SECURE_PATH_MAX];
	int fd = open(secure_path(path, dir, CREDENTIALS_SEED), O_RDONLY | O_CLOEXEC);

	if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) && errno == EWOULDBLOCK) {
		fprintf(stderr,
			"Waiting for another command that uses %s; it may be asking a question.\n",
			dir);
		flock(fd, LOCK_EX);
	}
	return fd;
}

static int check_dir(const char *dir)
{
	char path[SECURE_PATH_MAX];

	if (!access(secure_path(path, dir, "authority.pem"), F_OK) || errno != ENOENT)
		return EXIT_OK;
	return fail(
		EXIT_REFUSED,
		"%s: %s; run this on the machine that has the authority, or add 'dir DIRECTORY'",
		path, strerror(ENOENT));
}

/* Open the folder; with its key unless it is only to be looked at. */
static int open_folder(const struct vo_args *v, bool with_key, struct authority *a,
		       char *passphrase)
{
	char reason[SECURE_REASON_MAX];
	char raw[AUTHORITY_PASSPHRASE_MAX] = "";
	int err, status = check_dir(v->dir) ?: with_key ? get_passphrase(v, raw) : EXIT_OK;
	int lock = status == EXIT_OK && with_key ? lock_dir(v->dir) : -1;
	bool cleaned = false;

	if (status == EXIT_OK && with_key) {
		memcpy(passphrase, raw, sizeof(raw));
		cleaned = passphrase_clean(passphrase);
	}
	if (status == EXIT_OK) {
		err = authority_open(v->dir, with_key ? passphrase : NULL, time(NULL), a, reason);
		/* Version 0.1.0 encrypted the key with the line as it was. */
		if (err && cleaned) {
			memcpy(passphrase, raw, sizeof(raw));
			err = authority_open(v->dir, passphrase, time(NULL), a, reason);
		}
		status = err ? fail(EXIT_REFUSED, "%s", reason) : EXIT_OK;
	}
	if (lock >= 0 && status == EXIT_OK) {
		a->locked = true;
		a->lock = lock;
	} else if (lock >= 0) {
		close(lock);
	}
	explicit_bzero(raw, sizeof(raw));
	return status;
}

int vo_open(const char *dir, int passphrase_fd, struct authority *a)
{
	char passphrase[AUTHORITY_PASSPHRASE_MAX] = "";
	struct vo_args v = { .passphrase_fd = passphrase_fd };
	int status;

	snprintf(v.dir, sizeof(v.dir), "%s", dir);
	status = open_folder(&v, true, a, passphrase);
	explicit_bzero(passphrase, sizeof(passphrase));
	return status;
}

/* Leaves @l zeroed unless this machine has a node of the authority's grid, which may be stopped. */
static int open_grid(struct local_node *l, struct authority *a)
{
	int status = EXIT_OK;

	if (local_reachable())
		status = local_open(l);
	else
		local_peek_stopped(l);
	if (status == EXIT_OK && trust_related(&l->trust, &a->trust))
		return local_inform(l, a);
	local_close(l);
	return status;
}

static int check_current(const struct local_node *l, const struct authority *a)
{
	char reason[SECURE_REASON_MAX];

	return authority_outdated(a, &l->trust, reason) ? fail(EXIT_REFUSED, "%s", reason) :
							  EXIT_OK;
}

int vo_check_signing(const struct local_node *l, const struct authority *a)
{
	return check_current(l, a) ?: rotation_confirm_pending(l, a);
}

/* Let @a see the revocations of the members, if this machine is one. It borrows them from @l. */
static void peek_grid(struct local_node *l, struct authority *a)
{
	if (local_reachable())
		local_peek(l);
	else
		local_peek_stopped(l);
	if (trust_related(&l->trust, &a->trust))
		a->trust.records = &l->records;
}

void vo_store_copies(const struct local_node *l, const struct authority *a)
{
	bool quiet = failure_options.quiet;

	if (!l->running || !trust_related(&l->trust, &a->trust))
		return;
	failure_options.quiet = true;
	if (local_store_roots(a))
		fputs("Warning: cannot store the new authority for the clients of 'xosctl user'. When "
		      "the grid has a quorum, the next 'xosctl vo issue' or 'vo renew' here does that.\n",
		      stderr);
	if (authority_seal(a->dir))
		fputs("Warning: scheduled backups still have the previous state of the authority; "
		      "run \"xosctl backup schedule authority\".\n",
		      stderr);
	failure_options.quiet = quiet;
}

static int init(struct args *args)
{
	char passphrase[AUTHORITY_PASSPHRASE_MAX] = "", reason[SECURE_REASON_MAX];
	struct vo_args v = { .passphrase_fd = -1 };
	const char *name = args_next(args);
	int status;

	if (!name)
		return fail(EXIT_SYNTAX, "the name of the virtual organisation is missing");
	status = parse_words(args, &v);
	if (status == EXIT_OK)
		status = passphrase_get(v.passphrase_fd, true, passphrase);
	if (status == EXIT_OK)
		passphrase_clean(passphrase);
	if (status == EXIT_OK && authority_create_on(v.dir, name, passphrase,
						     v.token ? v.token : "", time(NULL), reason))
		status = fail(EXIT_REFUSED, "%s", reason);
	explicit_bzero(passphrase, sizeof(passphrase));
	return status;
}

static bool issue_word(struct args *args, struct vo_args *v, int *status)
{
	const char *word;

	if (args_match(args, "ecdsa")) {
		v->request.ecdsa = true;
		if (v->request.who.role != SECURE_ROLE_CLIENT &&
		    v->request.who.role != SECURE_ROLE_ADMIN)
			*status = fail(EXIT_SYNTAX, "ecdsa is for clients and admins only");
		return true;
	}
	if (!args_match(args, "id"))
		return false;
	word = args_next(args);
	if (!word || authority_parse_id(word, &v->request.who.id))
		*status = fail(EXIT_SYNTAX, "id: 32 hexadecimal digits are expected");
	return true;
}

static int issue(struct args *args)
{
	char passphrase[AUTHORITY_PASSPHRASE_MAX] = "", reason[SECURE_REASON_MAX];
	const char *role = args_next(args), *name = role ? args_next(args) : NULL;
	struct vo_args v = { .passphrase_fd = -1, .more = issue_word };
	struct local_node l = { .running = false };
	struct authority a;
	int status;

	v.request.who.role = role ? secure_role_parse(role) : SECURE_ROLE_NONE;
	if (v.request.who.role == SECURE_ROLE_NONE || v.request.who.role == SECURE_ROLE_AUTHORITY)
		return fail(EXIT_SYNTAX, "a role is expected: node, client, admin or issuer");
	if (!name || !cert_name_good(name))
		return fail(EXIT_SYNTAX, "a name is expected: letters, digits, '.', '-', '_'");
	strcpy(v.request.who.name, name);
	status = parse_words(args, &v);
	if (status != EXIT_OK)
		return status;
	if (v.out && stream_is_output(v.out))
		return fail(EXIT_SYNTAX, "out: credentials are several files; name a directory");
	status = open_folder(&v, true, &a, passphrase);
	explicit_bzero(passphrase, sizeof(passphrase));
	if (status != EXIT_OK)
		return status;
	status = open_grid(&l, &a) ?: vo_check_signing(&l, &a);
	/* Only the records have the revocations of names. */
	a.trust.records = &l.records;
	if (status == EXIT_OK && authority_issue(&a, &v.request, (uint32_t)v.days,
						 v.out ? v.out : name, time(NULL), reason))
		status = fail(EXIT_REFUSED, "%s", reason);
	if (status == EXIT_OK)
		vo_store_copies(&l, &a);
	if (status == EXIT_OK && v.request.who.role == SECURE_ROLE_CLIENT && isatty(STDERR_FILENO))
		fprintf(stderr, "Grant its permissions with 'xosctl acl add %s ...'.\n", name);
	local_close(&l);
	authority_close(&a);
	return status;
}

static int revoke_member(struct args *args)
{
	struct local_node l = { .running = false };
	struct vo_args v = { .passphrase_fd = -1 };
	const char *name = args_next(args);
	bool options = args->argc;
	char path[SECURE_PATH_MAX];
	struct authority a;
	int status;

	if (!name)
		return fail(EXIT_SYNTAX, "a name, or an identity, is missing");
	status = parse_words(args, &v);
	if (status != EXIT_OK)
		return status;
	if (!options && access(secure_path(path, v.dir, "authority.pem"), F_OK)) {
		status = local_open(&l) ?: revoke_name(&l, NULL, name);
	} else {
		status = vo_open(v.dir, v.passphrase_fd, &a);
		if (status != EXIT_OK)
			return status;
		status = open_grid(&l, &a) ?: rotation_confirm_pending(&l, &a);
		status = status ?: revoke_name(&l, &a, name);
		if (status == EXIT_OK)
			vo_store_copies(&l, &a);
		authority_close(&a);
	}
	local_close(&l);
	return status;
}

static bool retire_word(struct args *args, struct vo_args *v, int *status)
{
	bool matched = args_match(args, "force");

	v->force |= matched;
	return matched;
}

static bool backups_lag(const struct local_node *l)
{
	const struct desired_state *state = desired_peek(true);

	return state && authority_sealed_is_old(state, &l->trust);
}

/* rotate, and retire when @retire. */
static int change_authority(struct args *args, bool retire)
{
	char passphrase[AUTHORITY_PASSPHRASE_MAX] = "";
	struct local_node l = { .running = false };
	struct vo_args v = { .passphrase_fd = -1, .more = retire ? retire_word : NULL };
	struct authority a;
	int status;

	status = parse_words(args, &v);
	if (status == EXIT_OK)
		status = open_folder(&v, true, &a, passphrase);
	if (status == EXIT_OK) {
		status = open_grid(&l, &a) ?:
				 retire	   ? check_current(&l, &a) :
					     vo_check_signing(&l, &a);
		if (status == EXIT_OK)
			status = retire ? rotation_end(&l, &a, v.force) :
					  rotation_begin(&l, &a, passphrase);
		status = status ?: rotation_publish(&l, &a);
		/* A refused command may repeat one that was interrupted before this step. */
		if (status == EXIT_OK || (l.running && backups_lag(&l)))
			vo_store_copies(&l, &a);
		authority_close(&a);
		local_close(&l);
	}
	explicit_bzero(passphrase, sizeof(passphrase));
	return status;
}

static int rotate(struct args *args)
{
	return change_authority(args, false);
}

static int retire(struct args *args)
{
	return change_authority(args, true);
}

static int write_token(struct authority *a, const struct vo_args *v, const char *name)
{
	gnutls_datum_t text;
	int status;

	if (token_make(a, v->request.who.role, name, time(NULL) + (int64_t)v->minutes * 60, &text))
		return fail(EXIT_REFUSED, "cannot sign the token");
	status = vo_write(v->out, 0600, &text);
	explicit_bzero(text.data, text.size);
	gnutls_free(text.data);
	return status;
}

static int token(struct args *args)
{
	char passphrase[AUTHORITY_PASSPHRASE_MAX] = "";
	struct vo_args v = { .passphrase_fd = -1, .minutes = TOKEN_MINUTES };
	const char *role = args_next(args), *name = "";
	struct local_node l = { .running = false };
	struct authority a;
	int status;

	v.request.who.role = role ? secure_role_parse(role) : SECURE_ROLE_NONE;
	if (v.request.who.role != SECURE_ROLE_NODE && v.request.who.role != SECURE_ROLE_CLIENT)
		return fail(EXIT_SYNTAX, "a role is expected: node or client");
	if (args_match(args, "name"))
		name = args_next(args);
	if (!name || (*name && !cert_name_good(name)))
		return fail(EXIT_SYNTAX, "a name is expected: letters, digits, '.', '-', '_'");
	status = parse_words(args, &v);
	if (status == EXIT_OK)
		status = open_folder(&v, true, &a, passphrase);
	explicit_bzero(passphrase, sizeof(passphrase));
	if (status != EXIT_OK)
		return status;
	peek_grid(&l, &a);
	status = vo_check_signing(&l, &a) ?: write_token(&a, &v, name);
	authority_close(&a);
	local_close(&l);
	return status;
}

static void print_day(const char *key, const char *fmt, int64_t at)
{
	time_t when = (time_t)at;
	char text[32];
	struct tm tm;

	strftime(text, sizeof(text), "%Y-%m-%d", gmtime_r(&when, &tm));
	print_string(PRINT_ANY, key, fmt, text);
}

static void print_who(const struct cert_who *who, const char *state)
{
	print_open_object(NULL);
	print_string(PRINT_ANY, "role", "%-9s ", secure_role_name(who->role));
	print_string(PRINT_ANY, "name", "%-20s ", who->name);
	print_id(PRINT_ANY, "id", "%s", &who->id);
	print_uint(PRINT_ANY, "seq", " %s", who->seq);
	print_day("until", "  until %s", who->not_after);
	print_color_string(PRINT_ANY, strcmp(state, "good") ? COLOR_WARN : COLOR_GOOD, "state",
			   "  %s", state);
	print_close_object();
	print_nl();
}

static const char *state_of(const struct authority *a, const struct cert_who *who)
{
	if (trust_revoked(&a->trust, &who->id, who->seq))
		return "revoked";
	return time(NULL) < who->not_after ? "good" : "expired";
}

static int show(struct args *args)
{
	struct local_node l = { .running = false };
	struct vo_args v = { .passphrase_fd = -1 };
	const char *mismatch;
	struct cert_who who;
	struct authority a;
	int status;

	status = parse_words(args, &v);
	if (status == EXIT_OK)
		status = open_folder(&v, false, &a, NULL);
	if (status != EXIT_OK)
		return status;
	peek_grid(&l, &a);
	mismatch = rotation_mismatch(&l, &a);
	if (mismatch)
		fprintf(stderr, "Warning: %s.\n", mismatch);
	print_open_object(NULL);
	print_string(PRINT_ANY, "vo", "virtual organisation %s", a.self.vo);
	print_uint(PRINT_ANY, "revoked", "  revoked %s", a.trust.revoked_n);
	print_nl();
	print_open_array("members");
	for (uint32_t i = 0; i < a.trust.n; i++) {
		if (!cert_read(a.trust.authorities[i], &who))
			print_who(&who, state_of(&a, &who));
	}
	for (const struct authority_record *r = a.issued; r < a.issued + a.issued_n; r++)
		print_who(&r->who,
			  authority_record_revoked(&a, r) ? "revoked" : state_of(&a, &r->who));
	print_close_array();
	print_close_object();
	if (print_options.json)
		print_nl();
	authority_close(&a);
	local_close(&l);
	return EXIT_OK;
}

static bool renew_word(struct args *args, struct vo_args *v, int *status)
{
	const char **value = args_match(args, "credentials") ? &v->credentials :
			     args_match(args, "request")     ? &v->request_file :
							       NULL;

	if (!value)
		return false;
	*value = args_next(args);
	if (!*value)
		*status = fail(EXIT_SYNTAX, "credentials needs a directory, request a file or '-'");
	return true;
}

static void print_renewed(const struct authority *a, const struct bundle *reply)
{
	struct cert_who who;

	print_open_object(NULL);
	print_open_array("members");
	print_who(&a->self, state_of(a, &a->self));
	if (reply->issuer && !cert_read(reply->issuer, &who))
		print_who(&who, state_of(a, &who));
	if (reply->chain_n && !cert_read(reply->chain[0], &who))
		print_who(&who, state_of(a, &who));
	print_close_array();
	print_close_object();
	if (print_options.json)
		print_nl();
}

/* @reason: why the reply has no issuer. */
static void warn_issuer(const struct bundle *request, const struct bundle *reply,
			const char *reason)
{
	struct cert_who who;

	if (!reply->issuer)
		fprintf(stderr,
			"Warning: %s. If that issuer is shared, this machine gets it from a running "
			"holder; otherwise run 'xosctl vo issue issuer'.\n",
			reason);
	else if (cert_signer_seq(request->issuer) < cert_signer_seq(reply->issuer) &&
		 !cert_read(reply->issuer, &who))
		fprintf(stderr,
			"Warning: issuer %s keeps its key, which now stays valid after 'xosctl vo retire'. "
			"If it may be stolen, rotate the authority again and run 'xosctl vo issue issuer'.\n",
			who.name);
}

static int renew_with(struct authority *a, const struct vo_args *v, const struct bundle *request)
{
	struct bundle reply = { .chain_n = 0 };
	char reason[SECURE_REASON_MAX];
	int status = EXIT_OK, err;

	if (request->chain_n)
		err = bundle_renew(a, request, (uint32_t)v->days, time(NULL), &reply, reason);
	else
		err = authority_renew_self(a, time(NULL), reason);
	if (!err && v->credentials)
		err = bundle_install(&reply, v->credentials, time(NULL), reason);
	if (err)
		status = fail(EXIT_REFUSED, "%s", reason);
	else if (v->request_file)
		status = vo_bundle_write(&reply, v->out);
	if (status == EXIT_OK && request->issuer)
		warn_issuer(request, &reply, reason);
	/* Standard output may carry the reply; the key's holder must still see what was signed. */
	if (status == EXIT_OK && v->request_file && stream_is_stdout(v->out ?: "-"))
		vo_bundle_describe(&reply, stderr);
	else if (status == EXIT_OK)
		print_renewed(a, &reply);
	bundle_exit(&reply);
	return status;
}

static int renew(struct args *args)
{
	char passphrase[AUTHORITY_PASSPHRASE_MAX] = "", reason[SECURE_REASON_MAX];
	struct vo_args v = { .passphrase_fd = -1, .more = renew_word };
	struct local_node l = { .running = false };
	struct bundle request = { .chain_n = 0 };
	struct authority a;
	int status = parse_words(args, &v);

	if (status != EXIT_OK)
		return status;
	if ((v.credentials && v.request_file) || (v.out && !v.request_file) ||
	    (v.days && !v.credentials && !v.request_file) || v.request.addrs_n)
		return fail(EXIT_SYNTAX, "expected either 'credentials DIRECTORY [ days N ]' or "
					 "'request FILE [ out FILE ] [ days N ]', or neither");
	if (v.credentials && bundle_request(v.credentials, &request, reason))
		status = fail(EXIT_REFUSED, "%s", reason);
	else if (v.request_file)
		status = vo_bundle_read(v.request_file, &request);
	if (status == EXIT_OK)
		status = open_folder(&v, true, &a, passphrase);
	explicit_bzero(passphrase, sizeof(passphrase));
	if (status == EXIT_OK) {
		peek_grid(&l, &a);
		status = vo_check_signing(&l, &a) ?: renew_with(&a, &v, &request);
		if (status == EXIT_OK)
			vo_store_copies(&l, &a);
		authority_close(&a);
		local_close(&l);
	}
	bundle_exit(&request);
	return status;
}

#define WHERE "[ dir DIRECTORY ] [ passphrase-fd N ]"

static const struct command commands[] = {
	{ "show", "[ dir DIRECTORY ]",
	  "list the authorities and the certificates that they have issued", show },
	{ "init", "NAME [ pkcs11 URI ] " WHERE,
	  "create a virtual organisation, by default in ~/.xos/vo", init },
	{ "issue",
	  "{ node | client | admin | issuer } NAME [ out DIRECTORY ] [ days N ] [ addr ADDRESS ]... "
	  "\n           [ id ID ] [ ecdsa ] " WHERE,
	  "issue credentials into the directory NAME; 'addr' binds them to addresses", issue },
	{ "token", "{ node | client } [ name NAME ] [ out FILE ] [ minutes N ] " WHERE,
	  "create a token for one certificate (xosd --join ADDRESS --token-file FILE)", token },
	{ "revoke", "{ NAME | ID } " WHERE,
	  "revoke a user, a machine or an identity for good; on a member, needs no authority",
	  revoke_member },
	{ "rotate", WHERE, "create a new authority; the old ones stay trusted", rotate },
	{ "retire", "[ force ] " WHERE,
	  "trust the newest authority only; 'force' cuts off machines that depend on an old one",
	  retire },
	{ "renew",
	  "[ credentials DIRECTORY | request { FILE | - } [ out FILE ] ] [ days N ] "
	  "\n           " WHERE,
	  "renew certificates, expired or not, keeping keys and identities; by default the authority's",
	  renew },
	{ "request", "[ credentials DIRECTORY ]",
	  "print a renewal request for this machine; needs no authority key", vo_request },
	{ "install", "[ credentials DIRECTORY ] [ reply FILE ]",
	  "install the reply to a renewal request, from standard input by default", vo_install },
	{ 0 },
};

const struct object object_vo = {
	.name = "vo",
	.help = "the virtual organisation's authority",
	.commands = commands,
};
