// SPDX-License-Identifier: GPL-2.0-or-later
/* init and invite: found a secure grid on this machine, and print the line that joins it. */
#include "setup.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <common/secure/pki/token.h>

#include "cmd/cmd.h"
#include "cmd/vo.h"
#include "invitation.h"

#define MINUTES		 60
#define MINUTES_MAX	 (7UL * 24 * 60)
#define PASSPHRASE_BYTES 24

#define INVITE_USAGE "[ minutes N ] [ dir DIRECTORY ] [ passphrase-fd N ]"
#define INIT_USAGE   "[ name NAME ] [ replicas N ] " INVITE_USAGE "\n           " SETUP_USAGE

/* The words about the authority. */
struct signing {
	char dir[SECURE_PATH_MAX];
	int fd;
	unsigned long minutes;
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
	unsigned long fd = 0;

	g->minutes = MINUTES;
	if (number(s->minutes, "minutes", 1, MINUTES_MAX, &g->minutes) ||
	    number(s->passphrase_fd, "passphrase-fd", 0, 1023, &fd))
		return EXIT_SYNTAX;
	g->fd = s->passphrase_fd ? (int)fd : -1;
	if (!s->dir)
		return vo_default_dir(g->dir);
	snprintf(g->dir, sizeof(g->dir), "%.400s", s->dir);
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

	snprintf(request.who.name, sizeof(request.who.name), "%.55s%s", s->config.machine, suffix);
	if (authority_issue(a, &request, 0, s->config.agent.credentials, time(NULL), reason))
		return fail(EXIT_REFUSED, "%s", reason);
	return EXIT_OK;
}

static void write_seed(FILE *f, const struct agent_config *c)
{
	const char *self = *c->advertise ? c->advertise : c->listen;
	char text[XOS_ADDR_STR_MAX];
	struct xos_addr addr;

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

/* The shell passes the token on standard input, so it appears in no argument list. */
static int print_join_line(const struct setup *s, const struct signing *g, struct authority *a)
{
	int64_t expires = time(NULL) + (int64_t)g->minutes * 60;
	gnutls_datum_t token;
	char *line = NULL;
	size_t len = 0;
	FILE *f;

	if (token_make_reusable(a, expires, &token))
		return fail(EXIT_REFUSED, "cannot sign a token");
	f = open_memstream(&line, &len);
	if (f) {
		fputs("xosctl join ", f);
		write_seed(f, &s->config.agent);
		fputs(" <<< ", f);
		invitation_write(f, (const char *)token.data);
	}
	explicit_bzero(token.data, token.size);
	gnutls_free(token.data);
	if (!f || fclose(f))
		return fail(EXIT_REFUSED, "out of memory");
	print_text("To add machines, run this as root on each of them within %lu minutes. Keep it "
		   "secret.\n\n",
		   g->minutes);
	print_string(PRINT_ANY, "join", "%s", line);
	print_uint(PRINT_JSON, "expires", NULL, (uint64_t)expires);
	explicit_bzero(line, len);
	free(line);
	return EXIT_OK;
}

static int found_grid(struct setup *s, const struct signing *g, struct authority *a)
{
	int status = issue(s, a, SECURE_ROLE_NODE, "");

	if (status == EXIT_OK)
		status = issue(s, a, SECURE_ROLE_ISSUER, "-issuer");
	if (status == EXIT_OK)
		status = machine_give(s->config.agent.credentials, &s->user);
	if (status == EXIT_OK)
		status = setup_xosd(s, "--check-config");
	if (status == EXIT_OK)
		status = setup_xosd(s, "--init");
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_string(PRINT_ANY, "grid", "Founded grid %s", a->self.vo);
	print_uint(PRINT_ANY, "replicas", " with replicas = %s.", s->config.replicas);
	print_string(PRINT_ANY, "authority", " Its certificate authority is in %s; back it up.\n",
		     g->dir);
	status = setup_start(s);
	if (status == EXIT_OK)
		status = print_join_line(s, g, a);
	print_close_object();
	print_nl();
	return status;
}

static int init(struct args *args)
{
	static struct setup s;
	int status = setup_begin(&s, args, INIT_USAGE);
	const struct setting settings[] = { { "grid", "replicas", s.replicas }, { 0 } };
	unsigned long replicas;
	struct authority a;
	struct signing g;

	if (status != EXIT_OK || number(s.replicas, "replicas", 1, 7, &replicas))
		return status != EXIT_OK ? status : EXIT_SYNTAX;
	if (s.name && !cert_name_good(s.name))
		return fail(EXIT_SYNTAX, "name: letters, digits, '.', '-' and '_' are expected");
	if (setup_has_data(&s))
		return fail(EXIT_REFUSED,
			    "this machine already belongs to a grid, whose data is in %s; \"xosctl "
			    "invite\" prints a line that adds machines to it",
			    s.config.agent.data_dir);
	if (s.config.join.n)
		return fail(EXIT_REFUSED,
			    "%s is set up to join a grid; to found a new one, remove its \"join\"",
			    s.path);
	status = setup_configure(&s, NULL, settings);
	if (status == EXIT_OK)
		status = read_signing(&s, &g);
	if (status == EXIT_OK)
		status = setup_data_dir(&s);
	if (status == EXIT_OK)
		status = open_authority(&s, &g, &a);
	if (status != EXIT_OK)
		return status;
	status = found_grid(&s, &g, &a);
	authority_close(&a);
	return status;
}

/* xosd notices the new list in its credentials, and sends it to the other nodes. */
static int revoke_join_lines(struct setup *s, struct authority *a)
{
	const char *credentials = s->config.agent.credentials;
	char reason[SECURE_REASON_MAX];
	int status = setup_data_dir(s);

	if (status != EXIT_OK)
		return status;
	if (token_revoke_reusable(a, time(NULL), reason) ||
	    credentials_write_trust(&a->trust, credentials, reason))
		return fail(EXIT_REFUSED, "%s", reason);
	status = machine_give(credentials, &s->user);
	if (status != EXIT_OK)
		return status;
	print_text("All join lines printed so far stop working within seconds. Members are not "
		   "affected.");
	print_bool(PRINT_JSON, "revoked", NULL, true);
	return EXIT_OK;
}

static int invite(struct args *args)
{
	static struct setup s;
	bool revoke = args_match(args, "revoke");
	int status = setup_begin(&s, args, INVITE_USAGE " [ config FILE ]");
	char path[SECURE_PATH_MAX];
	struct authority a;
	struct signing g;

	if (status == EXIT_OK)
		status = read_signing(&s, &g);
	if (status != EXIT_OK)
		return status;
	if (access(secure_path(path, s.config.agent.credentials, CREDENTIALS_ISSUER), F_OK) ||
	    !*s.config.agent.listen)
		return fail(EXIT_REFUSED, "run this as root on the machine where \"xosctl init\" "
					  "ran, or on another issuer whose \"listen\" is set");
	status = vo_open(g.dir, g.fd, &a);
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	status = revoke ? revoke_join_lines(&s, &a) : print_join_line(&s, &g, &a);
	print_close_object();
	print_nl();
	authority_close(&a);
	return status;
}

static const struct command init_commands[] = {
	{ "run", INIT_USAGE, "found a grid, start xosd, and print the line that joins it", init },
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
