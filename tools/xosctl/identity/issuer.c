// SPDX-License-Identifier: GPL-2.0-or-later
/* issuer: the machines that hold an issuer key. */
#include "local.h"

#include <stdio.h>
#include <stdlib.h>

#include "admin/members.h"
#include "cmd/cmd.h"
#include "desired.h"

static int open_secure(struct local_node *l)
{
	int status = local_open(l);

	return status == EXIT_OK && !*l->dir ?
		       fail(EXIT_REFUSED, "an insecure grid has no issuers") :
		       status;
}

static void print_holder(const struct local_node *l, const struct grid_members *members,
			 const struct xos_id *id)
{
	const char *machine = "-", *state = "removed";

	for (uint32_t i = 0; i < members->n; i++) {
		if (xos_id_eq(&members->v[i].node.id, id)) {
			machine = members->v[i].machine;
			state = member_level(&members->v[i]);
		}
	}
	print_open_object(NULL);
	print_string(PRINT_ANY, "machine", "%-12s", machine);
	print_id(PRINT_ANY, "id", "  %s", id);
	print_string(PRINT_ANY, "state", "  %s\n",
		     records_has(&l->records, RECORD_REVOKED, id) ? "revoked" : state);
	print_close_object();
}

static int show(struct args *args)
{
	struct local_node l = { .running = false };
	struct grid_members members = { .n = 0 };
	struct desired_state *state = NULL;
	int status = args_end(args) ?: open_secure(&l) ?: members_get(&members);

	status = status ?: desired_read(&state);
	if (status == EXIT_OK) {
		print_open_object(NULL);
		print_open_array("holders");
		records_for_each(i, &l.records, RECORD_HOLDER)
			print_holder(&l, &members, &l.records.v[i].id);
		print_close_array();
		print_uint(PRINT_ANY, "count", "A shared key is kept on %s running machines.",
			   issuers_wanted(state));
		print_bool(PRINT_JSON, "shares", NULL, l.status.shares);
		if (l.own.issuer && !l.status.shares)
			print_text(" This machine's key is not shared; see 'xosctl issuer share'.");
		print_close_object();
		print_nl();
	}
	free(state);
	members_free(&members);
	local_close(&l);
	return status;
}

static int set_sharing(struct args *args, bool shared)
{
	const struct wire_identity_update m = { .reload = true,
						.share = shared,
						.has_share = true };
	struct local_node l = { .running = false };
	int status = args_end(args) ?: open_secure(&l) ?: local_update(&l, m);

	if (status == EXIT_OK && shared && !l.status.shares)
		fputs("Warning: this machine accepts an issuer key, but has none to share; run the "
		      "command on one that 'xosctl issuer show' lists.\n",
		      stderr);
	local_close(&l);
	return status;
}

static int share(struct args *args)
{
	return set_sharing(args, true);
}

static int keep(struct args *args)
{
	return set_sharing(args, false);
}

static int count(struct args *args)
{
	struct desired_change change = { .kind = DESIRED_ISSUERS, .name = ISSUERS_COUNT };
	uint64_t version = 0;
	unsigned long n;
	char text[24];

	if (args_uint(args, "count", ISSUERS_MAX, &n) || args_end(args))
		return EXIT_SYNTAX;
	if (!n)
		return fail(EXIT_SYNTAX, "count: the minimum is 1");
	snprintf(text, sizeof(text), "%lu", n);
	change.value = bytes_str(text);
	return desired_write(&change, 1, &version) ?: desired_await(version);
}

static const struct command commands[] = {
	{ "show", "", "list the machines that hold or have held an issuer key", show },
	{ "count", "N", "set how many running machines are to hold a shared key; 3 by default",
	  count },
	{ "share", "",
	  "let the grid copy this machine's issuer key, and any member invite machines", share },
	{ "keep", "", "neither send nor accept an issuer key on this machine", keep },
	{ 0 },
};

const struct object object_issuer = {
	.name = "issuer",
	.help = "the machines that sign certificates",
	.commands = commands,
	.exact = true,
};
