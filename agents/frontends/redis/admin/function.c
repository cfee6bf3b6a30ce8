// SPDX-License-Identifier: GPL-2.0-or-later
/* FUNCTION. No library can be loaded, so there is none to list or to flush. */
#include <frontends/redis/admin/admin.h>

static enum call_result function_list(struct call *c)
{
	resp_array(c->reply, 0);
	return CALL_DONE;
}

static enum call_result function_flush(struct call *c)
{
	if (c->argc > 3 ||
	    (c->argc == 3 && !arg_is(c->argv[2], "sync") && !arg_is(c->argv[2], "async")))
		return call_error(c, "ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
	return admin_ok(c);
}

static enum call_result cmd_function(struct call *c)
{
	static const struct subcommand table[] = {
		{ "flush", function_flush, -2, "FLUSH [ASYNC|SYNC]" },
		{ "list", function_list, -2, "LIST" },
		{ 0 },
	};

	if (arg_is(c->argv[1], "load") || arg_is(c->argv[1], "restore"))
		return call_refuse(c, "ERR XOS does not support Redis functions; use EVAL");
	return subcommand_run(c, "FUNCTION", table);
}

static const struct command commands[] = {
	COMMAND(function, -2, CMD_LOCAL | CMD_NOSCRIPT, 0, 0, 0),
};
COMMAND_GROUP(function, commands);
