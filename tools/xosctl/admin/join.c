// SPDX-License-Identifier: GPL-2.0-or-later
/* join: exchange a token for credentials, and make this machine a member of a grid. */
#include "setup.h"

#include <errno.h>
#include <time.h>
#include <unistd.h>

#include <common/env/socket.h>
#include <common/net/resolve.h>
#include <common/secure/pki/join.h>

#include "backup/rebuild.h"
#include "cmd/cmd.h"
#include "invitation.h"

static const char *advice(int err)
{
	if (err == -EBADMSG)
		return "paste the whole line again";
	if (err == -EACCES)
		return "get a new line with \"xosctl invite\" on any member; if that fails too, check the clock";
	return "check that xosd runs there and that its port is open for TCP and UDP";
}

static int get_credentials(struct setup *s, const struct secure_blob *token, const char *seed,
			   const struct resolved *r)
{
	char reason[SECURE_REASON_MAX] = "";
	int status = setup_data_dir(s), err;

	if (status != EXIT_OK)
		return status;
	err = join_grid(token, r->v, r->n, s->config.machine, s->config.agent.credentials,
			time(NULL), reason);
	if (err)
		return fail(EXIT_REFUSED, "cannot join through %s: %s; %s", seed, reason,
			    advice(err));
	return machine_give(s->config.agent.credentials, &s->user);
}

/* Does the token belong to another grid than the credentials that the machine has? */
static bool is_foreign(const struct setup *s, const struct secure_blob *text)
{
	char reason[SECURE_REASON_MAX];
	struct trust theirs, ours;
	struct token token;
	bool foreign;

	if (token_load(text, time(NULL), &token, &theirs))
		return true;
	foreign = credentials_read_trust(s->config.agent.credentials, token.vo, time(NULL), &ours,
					 reason) ||
		  !trust_related(&ours, &theirs);
	trust_exit(&theirs);
	trust_exit(&ours);
	explicit_bzero(&token, sizeof(token));
	return foreign;
}

/* Running it again is harmless, and is the way to correct the machine's name. */
static int join_with(struct setup *s, const struct secure_blob *token, const char *seed,
		     const struct resolved *r)
{
	const struct setting settings[] = { { "grid", "join", seed }, { 0 } };
	char path[SECURE_PATH_MAX];
	bool member = !access(
		secure_path(path, s->config.agent.credentials, CREDENTIALS_CERTIFICATE), F_OK);
	int status;

	if (member ? is_foreign(s, token) : setup_has_data(s))
		return fail(EXIT_REFUSED,
			    "%s belongs to another grid, or the token is damaged; to discard that "
			    "data, stop xosd and move the directory away",
			    s->config.agent.data_dir);
	if (member && join_is_other_grid(s->config.agent.credentials, &r->v[0]))
		return fail(
			EXIT_REFUSED,
			"this machine and %s are of different grids, because one was rebuilt from a "
			"backup; to discard the data here, stop the agents and move %s and their "
			"other data directories away",
			seed, s->config.agent.data_dir);
	status = rebuild_discard(s) ?: setup_configure(s, &r->v[0], settings);
	if (status == EXIT_OK && !member)
		status = get_credentials(s, token, seed, r);
	if (status == EXIT_OK && !setup_has_data(s))
		status = setup_xosd(s, "--check-config");
	if (status != EXIT_OK)
		return status;
	if (member && setup_has_data(s) && !print_options.json)
		fprintf(stderr,
			"xosctl: this machine keeps its identity and data. If it was revoked, as by "
			"\"xosctl recover\", stop its agents and erase their data directories first.\n");
	print_open_object(NULL);
	status = setup_start(s);
	print_close_object();
	if (print_options.json)
		print_nl();
	return status;
}

static int join(struct args *args)
{
	const char *seed, *wrong;
	struct secure_blob token;
	static struct setup s;
	struct resolved r;
	int status;

	/* Other errors would repeat the word. */
	for (int i = 0; i < args->argc; i++) {
		if (invitation_in(args->argv[i]))
			return fail(EXIT_SYNTAX,
				    "other users can see a token that is an argument; pass it on "
				    "standard input: xosctl join ADDRESS <<< TOKEN");
	}
	seed = args_next(args);
	if (!seed)
		return fail(EXIT_SYNTAX, "the address is missing; paste the line that \"xosctl "
					 "invite\" prints on any member");
	status = setup_begin(&s, args, SETUP_USAGE);
	if (status != EXIT_OK)
		return status;
	wrong = resolve(seed, XOSD_PORT, &r);
	if (wrong)
		return fail(EXIT_SYNTAX, "cannot resolve '%s': %s", seed, wrong);
	if (socket_unusable(&r.v[0]))
		return fail(EXIT_REFUSED, "cannot join through %s: " SOCKET_NO_IPV6, seed);
	status = invitation_read(&token);
	if (status != EXIT_OK)
		return status;
	status = join_with(&s, &token, seed, &r);
	secure_blob_wipe(&token);
	return status;
}

static const struct command commands[] = {
	{ "run", "ADDRESS " SETUP_USAGE,
	  "join the grid at ADDRESS with the token on standard input, and start xosd", join },
	{ 0 },
};

const struct object object_join = {
	.name = "join",
	.help = "make this machine a member of a grid",
	.commands = commands,
	.direct = true,
	.exact = true,
};
