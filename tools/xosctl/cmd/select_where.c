// SPDX-License-Identifier: GPL-2.0-or-later
#include "select_where.h"

#include <errno.h>
#include <string.h>

#include <directory/spaces.h>
#include <common/wire/generated/control.h>
#include <common/wire/generated/dctl.h>
#include <select/lang/query.h>

#include "dir_watch.h"
#include "text.h"

/* What the command line says of the second step; without @space there is none. */
static struct {
	const char *space;
	char text[QUERY_MAX];
	size_t len;
} second;

bool select_where(struct args *args, int *status)
{
	struct wire_dctl_query m = { .has_key = false };
	bool named = args_match(args, "from");

	*status = EXIT_OK;
	second.space = named ? args_next(args) : DIR_NODES;
	if (args_match(args, "where") && args->argc && second.space) {
		*status = dir_take_query(args, second.text, &m);
		second.len = m.query.len;
		return true;
	}
	second.space = NULL;
	if (named)
		*status = fail(EXIT_SYNTAX, "from NAMESPACE where EXPRESSION is expected");
	return named;
}

void select_warn(struct bytes warnings)
{
	char text[CLIENT_TEXT_MAX];

	if (!warnings.len)
		return;
	print_open_array("warnings");
	for (size_t start = 0, end = 0; end < warnings.len; end++) {
		if (warnings.data[end] != '\n')
			continue;
		text_of(bytes_of(warnings.data + start, end - start), text, sizeof(text));
		fprintf(stderr, "Warning: %s\n", text);
		print_string(PRINT_JSON, NULL, NULL, text);
		start = end + 1;
	}
	print_close_array();
}

int select_check_syntax(const char *option, struct bytes text)
{
	static struct query query;
	char reason[QUERY_ERROR_MAX + 24];
	struct query_error err;

	if (!text.len || !query_parse(text, &query, &err))
		return EXIT_OK;
	query_error_format(&err, reason, sizeof(reason));
	return fail(EXIT_SYNTAX, "%s: %s", option, reason);
}

struct bytes select_where_text(void)
{
	return bytes_of(second.text, second.space ? second.len : 0);
}

static bool changes_claims(struct bytes text)
{
	static struct query query;
	struct query_error err;

	return !query_parse(text, &query, &err) && query_changes_claims(&query);
}

bool select_changes_claims(struct bytes query)
{
	return changes_claims(query) || changes_claims(select_where_text());
}

static int ignore_item(void *ctx, uint16_t type, struct bytes msg)
{
	return 0;
}

int select_check_placement(struct bytes text)
{
	constexpr unsigned int CHECK_MS = 5000;
	struct agent_probe before;
	struct client *c;
	int err = 0;

	if (!text.len || !memchr(text.data, '.', text.len) || changes_claims(text))
		return EXIT_OK;
	/* Whatever else is wrong with the query or with xosd is reported by the placement. */
	before = agent_probe_begin(CHECK_MS);
	if (agent_open(AGENT_XOSD, &c) == EXIT_OK) {
		const struct wire_ctl_select m = { .seq = client_next_seq(c),
						   .query = text,
						   .strict = true };
		struct buf b = agent_buffer();

		err = wire_ctl_select_encode(&m, &b) ?:
			      client_call(c, buf_bytes(&b), ignore_item, NULL);
	}
	agent_probe_end(before);
	return err == -EDOM ? fail(EXIT_REFUSED, "where: %s", c->text) : EXIT_OK;
}

int select_ask(struct bytes query, client_item_fn item, void *ctx)
{
	const char *space = second.space;

	/* The next command of a batch may have no words that would reset it. */
	second.space = NULL;
	if (!space)
		return AGENT_REQUEST(AGENT_XOSD, ctl_select, item, ctx, .query = query,
				     .strict = true, .partial = true);
	return AGENT_REQUEST(AGENT_XOSD, dctl_select, item, ctx, .query = query,
			     .space = bytes_str(space), .where = bytes_of(second.text, second.len),
			     .strict = true, .partial = true);
}

int select_verdict(int status, bool partial)
{
	if (status != EXIT_OK || !partial)
		return status;
	return fail(
		EXIT_REFUSED,
		"the result is partial, because some machines did not respond; try again, or see 'xosctl status'");
}
