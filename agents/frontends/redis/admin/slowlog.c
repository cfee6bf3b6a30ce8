// SPDX-License-Identifier: GPL-2.0-or-later
/* SLOWLOG: this node's latest commands that took long from their start to their result. */
#include <frontends/redis/admin/admin.h>

#include <stdio.h>

/* What is kept of a command, as in Redis. */
#define ARGS_KEPT   32
#define BYTES_KEPT  128
#define GET_DEFAULT 10

/* @reply is its element of SLOWLOG GET, which is the same in both protocol versions. */
struct slow_entry {
	struct cds_list_head node;
	char user[CLIENT_USER_MAX];
	struct resp_reply reply;
};

static void entry_free(struct redis *r, struct slow_entry *e)
{
	cds_list_del(&e->node);
	r->slowlog.n--;
	free(e->reply.data);
	free(e);
}

void slowlog_trim(struct redis *r, uint64_t keep)
{
	for (struct cds_list_head *last = r->slowlog.entries.prev; r->slowlog.n > keep;) {
		struct slow_entry *e = cds_list_entry(last, struct slow_entry, node);

		last = last->prev;
		entry_free(r, e);
	}
}

static void arg_write(struct resp_reply *out, const struct cmd *cmd, uint32_t i)
{
	struct bytes arg = cmd->argv[i];
	char text[2 * BYTES_KEPT];

	if (i == ARGS_KEPT - 1 && cmd->argc > ARGS_KEPT) {
		snprintf(text, sizeof(text), "... (%u more arguments)", cmd->argc - i);
		arg = bytes_str(text);
	} else if (i && (cmd->def->exec == cmd_auth || cmd->def->exec == cmd_hello ||
			 cmd->def->exec == cmd_acl)) {
		arg = bytes_str("(redacted)");
	} else if (arg.len > BYTES_KEPT) {
		snprintf(text + BYTES_KEPT, BYTES_KEPT, "... (%zu more bytes)",
			 arg.len - BYTES_KEPT);
		arg = bytes_of(memcpy(text, arg.data, BYTES_KEPT),
			       BYTES_KEPT + strlen(text + BYTES_KEPT));
	}
	resp_bulk(out, arg);
}

void slowlog_add(const struct cmd *cmd)
{
	uint32_t argc = cmd->argc < ARGS_KEPT ? cmd->argc : ARGS_KEPT;
	struct slow_entry *e = malloc(sizeof(*e));
	struct redis *r = cmd->r;

	if (!e)
		return;
	snprintf(e->user, sizeof(e->user), "%s", client_user(cmd->client));
	e->reply = (struct resp_reply){ .grow = reply_grow, .proto = 2 };
	resp_array(&e->reply, 6);
	resp_int(&e->reply, r->slowlog.next_id++);
	resp_int(&e->reply, (int64_t)(txn_now(r->config.txns) / 1000000));
	resp_int(&e->reply, (int64_t)(cmd->took_ns / 1000));
	resp_array(&e->reply, argc);
	for (uint32_t i = 0; i < argc; i++)
		arg_write(&e->reply, cmd, i);
	resp_text(&e->reply, cmd->client->addr);
	resp_text(&e->reply, cmd->client->name);
	cds_list_add(&e->node, &r->slowlog.entries);
	r->slowlog.n++;
	if (e->reply.full)
		entry_free(r, e);
	else
		slowlog_trim(r, r->slowlog.max_len);
}

/* Arguments contain keys, values and messages, so those of others need the permissions for all. */
static bool is_visible(const struct call *c, const struct slow_entry *e, enum acl_right right)
{
	const struct redis_client *client = c->cmd->client;

	return !strcmp(e->user, client_user(client)) ||
	       (client_may(client, right, bytes_str("")) &&
		client_may(client, ACL_SUBSCRIBE, bytes_str("")));
}

static int64_t visible_count(const struct call *c)
{
	const struct slow_entry *e;
	int64_t n = 0;

	cds_list_for_each_entry(e, &c->r->slowlog.entries, node)
		n += is_visible(c, e, ACL_READ);
	return n;
}

static enum call_result slowlog_get(struct call *c)
{
	int64_t n = GET_DEFAULT, all = visible_count(c);
	const struct slow_entry *e;

	if (c->argc > 3)
		return call_subcommand(c, "SLOWLOG");
	if (c->argc == 3 && (!resp_number(c->argv[2], &n) || n < -1))
		return call_error(c, "ERR count should be greater than or equal to -1");
	n = n < 0 || n > all ? all : n;
	resp_array(c->reply, (size_t)n);
	cds_list_for_each_entry(e, &c->r->slowlog.entries, node) {
		if (is_visible(c, e, ACL_READ) && n-- > 0)
			reply_append(c->reply, bytes_of(e->reply.data, e->reply.len));
	}
	return CALL_DONE;
}

static enum call_result slowlog_len(struct call *c)
{
	resp_int(c->reply, visible_count(c));
	return CALL_DONE;
}

static enum call_result slowlog_reset(struct call *c)
{
	struct slow_entry *e, *next;

	cds_list_for_each_entry_safe(e, next, &c->r->slowlog.entries, node) {
		if (is_visible(c, e, ACL_WRITE))
			entry_free(c->r, e);
	}
	return admin_ok(c);
}

static enum call_result cmd_slowlog(struct call *c)
{
	static const struct subcommand table[] = {
		{ "get", slowlog_get, -2, "GET [<count>]" },
		{ "len", slowlog_len, 2, "LEN" },
		{ "reset", slowlog_reset, 2, "RESET" },
		{ 0 },
	};

	return subcommand_run(c, "SLOWLOG", table);
}

void slowlog_init(struct redis *r)
{
	r->slowlog = (struct slowlog){ .slower_than_us = 10000, .max_len = 128 };
	CDS_INIT_LIST_HEAD(&r->slowlog.entries);
}

static const struct command commands[] = {
	COMMAND(slowlog, -2, CMD_LOCAL | CMD_BARRIER | CMD_NOSCRIPT | CMD_CLIENT | CMD_SETTING, 0,
		0, 0),
};
COMMAND_GROUP(slowlog, commands);
