// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands that manage Redis's files. Every acknowledged write is on disk already. */
#include <frontends/redis/admin/admin.h>

static enum call_result cmd_save(struct call *c)
{
	return admin_ok(c);
}

static enum call_result cmd_bgsave(struct call *c)
{
	if (c->argc > 2 || (c->argc == 2 && !arg_is(c->argv[1], "schedule")))
		return call_syntax(c);
	resp_simple(c->reply, "Background saving started");
	return CALL_DONE;
}

static enum call_result cmd_bgrewriteaof(struct call *c)
{
	resp_simple(c->reply, "Background append only file rewriting started");
	return CALL_DONE;
}

static enum call_result cmd_lastsave(struct call *c)
{
	resp_int(c->reply, (int64_t)(txn_now(c->r->config.txns) / 1000000));
	return CALL_DONE;
}

static enum call_result cmd_shutdown(struct call *c)
{
	return call_error(c, "ERR Redis clients cannot stop a node; stop its xosd service instead");
}

static const struct command commands[] = {
	COMMAND(save, 1, CMD_LOCAL | CMD_BARRIER | CMD_ALONE, 0, 0, 0),
	COMMAND(bgsave, -1, CMD_LOCAL | CMD_BARRIER | CMD_NOSCRIPT, 0, 0, 0),
	COMMAND(bgrewriteaof, 1, CMD_LOCAL | CMD_NOSCRIPT, 0, 0, 0),
	COMMAND(lastsave, 1, CMD_LOCAL, 0, 0, 0),
	COMMAND(shutdown, -1, CMD_LOCAL | CMD_ALONE, 0, 0, 0),
};
COMMAND_GROUP(persist, commands);
