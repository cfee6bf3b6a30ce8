// SPDX-License-Identifier: GPL-2.0-or-later
/* Claims: "select ... claim" makes them; these commands list, renew and release them. */
#include "cmd.h"

#include <errno.h>

#include <common/base/user.h>
#include <common/wire/generated/sctl.h>
#include <select/lang/query.h>

#include "agent.h"
#include "select_where.h"
#include "text.h"

static int print_claim(struct bytes msg)
{
	char text[CLIENT_TEXT_MAX], name[CLIENT_TEXT_MAX];
	struct wire_ctl_shown part;
	struct wire_sctl_claim m;
	size_t pos = 0;

	if (wire_sctl_claim_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	print_string(PRINT_ANY, "machine", "%-12s", text_of(m.machine, text, sizeof(text)));
	print_bytes(PRINT_ANY, "job", "  %s", m.job);
	print_text("  %us left", (m.left_ms + 999) / 1000);
	print_uint(PRINT_JSON, "left-ms", NULL, m.left_ms);
	print_open_object("parts");
	while (wire_ctl_shown_list_next(&m.parts, &pos, &part)) {
		print_text("  %s=", text_of(part.name, name, sizeof(name)));
		print_string(PRINT_ANY, name, "%s", text_of(part.value, text, sizeof(text)));
	}
	print_close_object();
	if (m.has_owner)
		print_bytes(print_options.details ? PRINT_ANY : PRINT_JSON, "owner", "  owner %s",
			    m.owner);
	print_close_object();
	print_nl();
	return 0;
}

static int item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_select_summary summary;
	struct wire_ctl_select_item machine;
	char text[CLIENT_TEXT_MAX];
	bool *partial = ctx;

	if (type == WIRE_SCTL_CLAIM)
		return print_claim(msg);
	if (!wire_ctl_select_summary_decode(msg, &summary)) {
		*partial = select_is_partial(summary.outcome);
		return 0;
	}
	if (wire_ctl_select_item_decode(msg, &machine))
		return -EPROTO;
	print_open_object(NULL);
	print_string(PRINT_ANY, "machine", "%s", text_of(machine.machine, text, sizeof(text)));
	print_close_object();
	print_nl();
	return 0;
}

static int finish(int status, bool partial)
{
	print_close_array();
	if (partial)
		fprintf(stderr,
			"Warning: some machines did not respond; their claims are not included\n");
	return status;
}

static int list(struct args *args)
{
	const char *job = args_next(args);
	bool partial = false;
	int status;

	if (args_end(args) != EXIT_OK)
		return EXIT_SYNTAX;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_XOSD, sctl_claim_list, item, &partial, .has_job = job,
			       .job = bytes_str(job ? job : ""));
	print_close_array();
	return select_verdict(status, partial);
}

/* [ owner USER ], at the end of the arguments. */
static int take_owner(struct args *args, struct bytes *owner)
{
	*owner = bytes_of(NULL, 0);
	if (args->argc == 2 && args_match(args, "owner")) {
		*owner = bytes_str(args_next(args));
		if (!owner->len || owner->len > USER_NAME_MAX)
			return fail(EXIT_SYNTAX, "the name of the owner has 1 to 63 bytes");
	}
	return args_end(args);
}

static int renew(struct args *args)
{
	const char *job = args_next(args), *time = args_next(args);
	unsigned long min = 1;
	bool partial = false;
	struct bytes owner;
	struct number ttl;
	int status;

	if (!time || number_parse(bytes_str(time), &ttl) || ttl.unit != ATTR_MS ||
	    ttl.value < QUERY_CLAIM_MIN_MS || ttl.value > QUERY_CLAIM_MAX_MS)
		return fail(EXIT_SYNTAX, "a job and a time from 1s to 1d are expected");
	if ((args_match(args, "min") && args_uint(args, "min", QUERY_CLAIM_MAX, &min)) ||
	    take_owner(args, &owner) != EXIT_OK)
		return EXIT_SYNTAX;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_XOSD, sctl_claim_renew, item, &partial, .job = bytes_str(job),
			       .ttl_ms = (uint32_t)ttl.value, .has_min = true, .min = (uint32_t)min,
			       .owner = owner, .has_owner = owner.len);
	return finish(status, partial);
}

static int release(struct args *args)
{
	const char *job = args_next(args);
	const char *machine = args->argc == 2 ? NULL : args_next(args);
	struct bytes owner;
	bool partial = false;
	int status;

	if (!job)
		return fail(EXIT_SYNTAX, "the job is missing");
	if (take_owner(args, &owner) != EXIT_OK)
		return EXIT_SYNTAX;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_XOSD, sctl_claim_release, item, &partial,
			       .job = bytes_str(job), .has_machine = machine,
			       .machine = bytes_str(machine ? machine : ""), .owner = owner,
			       .has_owner = owner.len);
	if (partial && status == EXIT_OK)
		fprintf(stderr,
			"Warning: some machines did not respond; the release reaches them when they return\n");
	return finish(status, false);
}

static const struct command commands[] = {
	{ "list", "[ JOB ]", "the claims of all jobs, or of one", list },
	{ "renew", "JOB TIME [ min N ] [ owner USER ]",
	  "extend the claims of a job; takes no other machine", renew },
	{ "release", "JOB [ MACHINE ] [ owner USER ]", "end the claims of a job", release },
	{ 0 },
};

const struct object object_claim = {
	.name = "claim",
	.help = "machines that jobs have reserved with 'select ... claim'",
	.commands = commands,
};
