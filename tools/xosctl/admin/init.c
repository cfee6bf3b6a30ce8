// SPDX-License-Identifier: GPL-2.0-or-later
/* init and invite: found a secure grid on this machine, and print the line that joins it. */
#include "setup.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <common/base/hex.h>
#include <common/secure/grid/grid.h>
#include <common/secure/pki/rebuild_id.h>
#include <common/secure/pki/token.h>

#include "backup/lack.h"
#include "backup/rebuild.h"
#include "cmd/cmd.h"
#include "cmd/vo.h"
#include "identity/revoke.h"
#include "identity/rotation.h"
#include "invitation.h"
#include "scratch.h"

#define MINUTES		 60
#define MINUTES_MAX	 (7UL * 24 * 60)
#define PASSPHRASE_BYTES 24

#define INVITE_USAGE "[ minutes N ] [ dir DIRECTORY ] [ passphrase-fd N ]"
#define INIT_USAGE                                                               \
	"[ name NAME ] [ replicas N ] " INVITE_USAGE "\n           " SETUP_USAGE \
	"\n           " REBUILD_USAGE

/* The words about the authority. @existed: they name a directory that already has one. */
struct signing {
	char dir[SECURE_PATH_MAX];
	int fd;
	unsigned long minutes;
	bool existed;
};

static int number(const char *word, const char *what, unsigned long min, unsigned long max,
		  unsigned long *out)
{
	struct args one = { 1, (char **)&word };
	int status = word ? args_uint(&one, what, max, out) : EXIT_OK;

	if (word && status == EXIT_OK && *out < min)
		return fail(EXIT_SYNTAX, "%s: the minimum is %lu", what, min);
	return status;
}

static int read_signing(const struct setup *s, struct signing *g)
{
	char path[SECURE_PATH_MAX];
	unsigned long fd = 0;

	g->existed = false;
	g->minutes = MINUTES;
	if (number(s->minutes, "minutes", 1, MINUTES_MAX, &g->minutes) ||
	    number(s->passphrase_fd, "passphrase-fd", 0, 1023, &fd))
		return EXIT_SYNTAX;
	g->fd = s->passphrase_fd ? (int)fd : -1;
	if (!s->dir)
		return vo_default_dir(g->dir);
	snprintf(g->dir, sizeof(g->dir), "%.400s", s->dir);
	g->existed = !access(secure_path(path, g->dir, "authority.pem"), F_OK);
	return EXIT_OK;
}

static int store_new_passphrase(const char *dir, char *passphrase)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	uint8_t bytes[PASSPHRASE_BYTES];

	if (getrandom(bytes, sizeof(bytes), 0) != sizeof(bytes) ||
	    (mkdir(dir, 0700) && errno != EEXIST))
		return fail(EXIT_REFUSED, "%s: %s", dir, strerror(errno));
	for (size_t i = 0; i < sizeof(bytes); i++)
		snprintf(passphrase + 2 * i, 3, "%02x", bytes[i]);
	explicit_bzero(bytes, sizeof(bytes));
	if (secure_file_write(secure_path(path, dir, VO_PASSPHRASE_FILE), 0600, passphrase,
			      strlen(passphrase), reason))
		return fail(EXIT_REFUSED, "%s", reason);
	return EXIT_OK;
}

/* An authority that exists is kept, and with it the certificates of clients. */
static int open_authority(const struct setup *s, const struct signing *g, struct authority *a)
{
	const char *name = s->name ? s->name : *s->config.agent.grid ? s->config.agent.grid : "xos";
	char passphrase[AUTHORITY_PASSPHRASE_MAX] = "", reason[SECURE_REASON_MAX];
	char path[SECURE_PATH_MAX];
	int status;

	if (!access(secure_path(path, g->dir, "authority.pem"), F_OK)) {
		if (s->from && access(secure_path(path, g->dir, VO_PASSPHRASE_FILE), F_OK))
			fputs("xosctl: the old grid's certificate authority needs the passphrase that was "
			      "given to \"xosctl init\" or \"xosctl vo init\", not the backup's key\n",
			      stderr);
		status = vo_open(g->dir, g->fd, a);
		if (status != EXIT_OK || !s->name || !strcmp(a->self.vo, name))
			return status;
		status = fail(EXIT_REFUSED, "%s has the authority of '%s'; give another \"dir\"",
			      g->dir, a->self.vo);
		authority_close(a);
		return status;
	}
	status = g->fd < 0 ? store_new_passphrase(g->dir, passphrase) :
			     passphrase_get(g->fd, true, passphrase);
	passphrase_clean(passphrase);
	if (status == EXIT_OK && (authority_create(g->dir, name, passphrase, time(NULL), reason) ||
				  authority_open(g->dir, passphrase, time(NULL), a, reason)))
		status = fail(EXIT_REFUSED, "%s", reason);
	explicit_bzero(passphrase, sizeof(passphrase));
	return status;
}

static int issue(struct setup *s, struct authority *a, enum secure_role role, const char *suffix)
{
	struct sign_request request = { .who.role = role };
	char reason[SECURE_REASON_MAX];

	/* An earlier grid may have revoked the old identity. Other agents' data may still need it. */
	if (role == SECURE_ROLE_ISSUER ||
	    (access(SETUP_VNODED_IDENTITY, F_OK) && access(SETUP_HANDOFFD_IDENTITY, F_OK)))
		request.who.id = authority_new_id();
	snprintf(request.who.name, sizeof(request.who.name), "%.55s%s", s->config.machine, suffix);
	if (authority_issue(a, &request, 0, s->config.agent.credentials, time(NULL), reason))
		return fail(EXIT_REFUSED, "%s", reason);
	return EXIT_OK;
}

static void write_seed(FILE *f, const struct agent_config *c, const struct local_node *l)
{
	const char *self = *c->advertise ? c->advertise : c->listen;
	char text[XOS_ADDR_STR_MAX];
	struct xos_addr addr;

	if (l->running && (!l->own.issuer || !*self))
		self = xos_addr_format(l->own.issuer ? &l->status.address : &l->status.issuer,
				       text);
	if (!xos_addr_parse(self, (uint16_t)c->port, &addr)) {
		addr.port = addr.port == XOSD_PORT ? 0 : addr.port;
		self = xos_addr_format(&addr, text);
		fprintf(f, strchr(self, '[') ? "'%s'" : "%s", self);
	} else if (c->port == XOSD_PORT || strchr(self, ':')) {
		fputs(self, f);
	} else {
		fprintf(f, "%s:%u", self, (unsigned int)c->port);
	}
}

/* A token without the authority's signature is valid once the issuers know its digest. */
static int announce(struct local_node *l, const gnutls_datum_t *text)
{
	struct wire_identity_update m = { .has_invite = true };
	struct token token;
	struct trust trust;

	if (token_load(&(struct secure_blob){ text->data, text->size }, time(NULL), &token, &trust))
		return fail(EXIT_REFUSED, "cannot make a token");
	m.invite = token_digest(&token);
	explicit_bzero(&token, sizeof(token));
	trust_exit(&trust);
	return local_update(l, m);
}

/* The shell passes the token on standard input, so it appears in no argument list. */
static int print_join_line(const struct setup *s, const struct signing *g, struct local_node *l,
			   gnutls_privkey_t key)
{
	int64_t expires = time(NULL) + (int64_t)g->minutes * 60;
	gnutls_datum_t token;
	char *line = NULL;
	size_t len = 0;
	int status;
	FILE *f;

	if (token_make_reusable(&l->trust, key, expires, &token))
		return fail(EXIT_REFUSED, "cannot sign a token");
	status = key ? EXIT_OK : announce(l, &token);
	f = status == EXIT_OK ? open_memstream(&line, &len) : NULL;
	if (f) {
		fputs("xosctl join ", f);
		write_seed(f, &s->config.agent, l);
		fputs(" <<< ", f);
		invitation_write(f, (const char *)token.data);
	}
	explicit_bzero(token.data, token.size);
	gnutls_free(token.data);
	if (!f || fclose(f))
		return status ?: fail(EXIT_REFUSED, "out of memory");
	print_text("To add machines, run this as root on each of them within %lu minutes. Keep it "
		   "secret.\n\n",
		   g->minutes);
	print_string(PRINT_ANY, "join", "%s", line);
	print_uint(PRINT_JSON, "expires", NULL, (uint64_t)expires);
	explicit_bzero(line, len);
	free(line);
	return EXIT_OK;
}

static void print_growth(unsigned int replicas)
{
	if (replicas == 1)
		print_text(SETUP_GROWTH_ADVICE);
	else
		print_text(
			"The grid serves once it has %u machines. To start with this one alone, and "
			"add others later, run: xosctl config set replicas 1\n",
			replicas);
}

/* The copy of the authority may be from before a retirement that the backup records. */
static int keep_retirements(const struct setup *s, struct authority *a)
{
	char id[ID_TEXT_MAX], reason[SECURE_REASON_MAX];
	struct records records = { .n = 0 };
	bool failed = records_load(&records, s->config.agent.credentials, reason) < 0;
	struct cert_who who;

	for (uint32_t i = 0; i < a->trust.n && !failed; i++) {
		if (!cert_read(a->trust.authorities[i], &who) && who.seq < a->self.seq &&
		    records_has(&records, RECORD_REVOKED, &who.id) &&
		    !trust_revoked(&a->trust, &who.id, who.seq))
			failed = authority_revoke(a, hex_format(who.id.b, XOS_ID_LEN, id),
						  time(NULL), reason);
	}
	records_exit(&records);
	return failed ? fail(EXIT_REFUSED, "%s", reason) : EXIT_OK;
}

static int set_rebuild_id(const struct setup *s, const struct authority *a)
{
	struct rebuild_id id = { .time_s = (uint64_t)time(NULL) };
	const char *credentials = s->config.agent.credentials;
	char reason[SECURE_REASON_MAX];

	arc4random_buf(&id.random, sizeof(id.random));
	if (s->from ? rebuild_id_store(credentials, &id, reason) :
		      rebuild_id_copy(a->dir, credentials, reason))
		return fail(EXIT_REFUSED, "%s", reason);
	return EXIT_OK;
}

/* The authority keeps the ID too, for the credentials that it issues to further nodes. */
static void give_rebuild_id(struct setup *s, const struct signing *g)
{
	const char *credentials = s->config.agent.credentials;
	char reason[SECURE_REASON_MAX];

	if (rebuild_id_copy(credentials, g->dir, reason))
		lack_add(
			&s->lacks,
			"the authority lacks the ID of the rebuilt grid (%s); copy %s/" REBUILD_ID_FILE
			" to %s",
			reason, credentials, g->dir);
	else if (g->existed)
		fprintf(stderr,
			"Warning: the authority in %s now issues node credentials that only the rebuilt grid accepts. "
			"To use it for the old grid again, replace its file " REBUILD_ID_FILE
			" with that of an old member, or delete it if they have none.\n",
			g->dir);
}

static int found_grid(struct setup *s, const struct signing *g, struct authority *a)
{
	int status = s->from ? keep_retirements(s, a) : EXIT_OK;
	struct local_node l = { .running = false };

	if (status == EXIT_OK)
		status = issue(s, a, SECURE_ROLE_NODE, "");
	if (status == EXIT_OK)
		status = issue(s, a, SECURE_ROLE_ISSUER, ISSUER_SHARED_SUFFIX);
	if (status == EXIT_OK)
		status = set_rebuild_id(s, a);
	if (status == EXIT_OK)
		status = machine_give(s->config.agent.credentials, &s->user);
	if (status == EXIT_OK)
		status = setup_xosd(s, "--check-config");
	if (status == EXIT_OK)
		status = setup_xosd(s, "--init");
	if (status != EXIT_OK)
		return status;
	if (s->from)
		give_rebuild_id(s, g);
	print_open_object(NULL);
	print_string(PRINT_ANY, "grid", "Founded grid %s", a->self.vo);
	print_uint(PRINT_ANY, "replicas", " with replicas = %s.", s->config.replicas);
	print_string(PRINT_ANY, "authority", " Its certificate authority is in %s; back it up.\n",
		     g->dir);
	if (!s->from)
		print_text(
			"Once it serves, save the key for the secrets in its backups: xosctl backup key export FILE\n");
	status = setup_start(s);
	if (status == EXIT_OK) {
		rebuild_announce(s);
		print_growth((unsigned int)s->config.replicas);
		status = local_load(&l, s->config.agent.credentials) ?:
				 print_join_line(s, g, &l, a->key);
	}
	local_close(&l);
	print_close_object();
	print_nl();
	return status;
}

static int init_grid(struct args *args)
{
	static struct setup s;
	int status = setup_begin(&s, args, INIT_USAGE);
	struct setting settings[] = { { "grid", "replicas", NULL }, { 0 } };
	unsigned long replicas;
	struct authority a;
	struct signing g;

	if (status != EXIT_OK || number(s.replicas, "replicas", 1, 7, &replicas))
		return status != EXIT_OK ? status : EXIT_SYNTAX;
	if (s.name && !cert_name_good(s.name))
		return fail(EXIT_SYNTAX, "name: letters, digits, '.', '-' and '_' are expected");
	if (setup_has_data(&s))
		return fail(
			EXIT_REFUSED,
			"this machine already belongs to a grid, whose data is in %s; %s",
			s.config.agent.data_dir,
			rebuild_is_pending(&s) ?
				scratch_printf(
					"its backup is not restored yet, so start xosd and run \"%s\"",
					rebuild_resume_command(&s)) :
				"\"xosctl invite\" prints a line that adds machines to it");
	if (s.config.join.n)
		return fail(EXIT_REFUSED,
			    "%s is set up to join a grid; to found a new one, remove its \"join\"",
			    s.path);
	status = read_signing(&s, &g) ?: rebuild_prepare(&s, g.dir);
	if (status != EXIT_OK)
		return status;
	settings->value = s.replicas;
	status = setup_configure(&s, NULL, settings);
	if (status == EXIT_OK)
		status = setup_data_dir(&s);
	if (status == EXIT_OK)
		status = open_authority(&s, &g, &a);
	if (status == EXIT_OK) {
		status = found_grid(&s, &g, &a);
		authority_close(&a);
	}
	if (status != EXIT_OK)
		rebuild_discard(&s);
	return status ?: lack_report("the grid is founded", s.lacks, s.partial);
}

static int init(struct args *args)
{
	if (args_match(args, "abandon"))
		return rebuild_abandon(args);
	return args_match(args, "resume") ? rebuild_resume(args) : init_grid(args);
}

static int revoke_join_lines(struct local_node *l, struct authority *a)
{
	const struct id_list ids = { 1, { token_reusable_id(&l->trust) } };
	int status = revoke_ids(l, a, &ids);

	if (status != EXIT_OK)
		return status;
	print_text("All join lines printed so far stop working within seconds. Members are not "
		   "affected.");
	print_bool(PRINT_JSON, "revoked", NULL, true);
	return EXIT_OK;
}

static bool needs_authority(const struct setup *s, const struct signing *g,
			    const struct local_node *l, bool revoke)
{
	char path[SECURE_PATH_MAX];

	if (!l->running || s->dir || s->passphrase_fd)
		return true;
	if (revoke)
		return !access(secure_path(path, g->dir, VO_PASSPHRASE_FILE), F_OK);
	return l->own.issuer && !l->status.shares;
}

static int invite_with(const struct setup *s, const struct signing *g, struct local_node *l,
		       bool revoke)
{
	struct authority a = { .key = NULL };
	char path[SECURE_PATH_MAX];
	int status = EXIT_OK;

	if (!*l->dir)
		return fail(EXIT_REFUSED, "machines join an insecure grid with its group key");
	if (!revoke &&
	    !(l->own.issuer ? l->running || *s->config.agent.listen : l->status.has_issuer))
		return fail(EXIT_REFUSED,
			    "no running machine with an issuer key is known here; see "
			    "\"xosctl issuer show\"");
	if (needs_authority(s, g, l, revoke)) {
		if (access(secure_path(path, g->dir, "authority.pem"), F_OK))
			return fail(EXIT_REFUSED,
				    "%s has no authority; to invite without it, xosd must run, and "
				    "share its issuer (\"xosctl issuer share\")",
				    g->dir);
		status = vo_open(g->dir, g->fd, &a);
		if (status == EXIT_OK && !trust_related(&l->trust, &a.trust))
			status = fail(EXIT_REFUSED, "%s has the authority of another grid", g->dir);
		if (status == EXIT_OK)
			status = revoke ? rotation_confirm_pending(l, &a) : vo_check_signing(l, &a);
		status = status ?: local_inform(l, &a) ?: local_publish(l, &a);
	}
	if (status == EXIT_OK) {
		print_open_object(NULL);
		status = revoke ? revoke_join_lines(l, a.key ? &a : NULL) :
				  print_join_line(s, g, l, a.key);
		print_close_object();
		print_nl();
	}
	if (status == EXIT_OK && a.key)
		vo_store_copies(l, &a);
	authority_close(&a);
	return status;
}

static int invite(struct args *args)
{
	static struct setup s;
	bool revoke = args_match(args, "revoke");
	int status = setup_begin(&s, args, INVITE_USAGE " [ config FILE ]");
	struct local_node l = { .running = false };
	const char *run_dir = xosctl.run_dir;
	struct signing g;

	if (status == EXIT_OK)
		status = read_signing(&s, &g);
	if (status != EXIT_OK)
		return status;
	if (strcmp(s.path, XOSD_CONFIG_PATH) != 0 || !local_reachable())
		xosctl.run_dir = s.config.agent.run_dir;
	status = local_reachable() ? local_open(&l) : local_load(&l, s.config.agent.credentials);
	if (status == EXIT_OK && l.running && !l.own.issuer && !revoke)
		status = local_update_members(&l, (struct wire_identity_update){ 0 });
	status = status ?: invite_with(&s, &g, &l, revoke);
	local_close(&l);
	xosctl.run_dir = run_dir;
	return status;
}

static const struct command init_commands[] = {
	{ "run", INIT_USAGE, "found a grid, start xosd, and print the line that joins it", init },
	{ "run", REBUILD_RESUME_USAGE,
	  "continue the restore of 'init from', and wait until it is complete", init },
	{ "run", "abandon", "end that restore for good, if its machine is lost", init },
	{ 0 },
};

const struct object object_init = {
	.name = "init",
	.help = "found a secure grid on this machine",
	.commands = init_commands,
	.direct = true,
	.exact = true,
};

static const struct command invite_commands[] = {
	{ "run", "[ revoke ] " INVITE_USAGE " [ config FILE ]",
	  "print a new join line, valid for any number of machines until it expires; or revoke all lines",
	  invite },
	{ 0 },
};

const struct object object_invite = {
	.name = "invite",
	.help = "print the line that joins machines to this grid",
	.commands = invite_commands,
	.direct = true,
	.exact = true,
};
