// SPDX-License-Identifier: GPL-2.0-or-later
/* SLOWLOG: this node's latest commands that took long from their start to their result. */
#include <frontends/redis/admin/admin.h>

#include <stdio.h>

/* What is kept of a command, as in Redis. */
#define ARGS_KEPT   32
#define BYTES_KEPT  128
#define GET_DEFAULT 10

/*
 * Under load every command may be slow, so an entry is a plain copy, and only SLOWLOG GET formats it.
 * @len has the lengths of the first arguments, and is followed by the kept bytes of each.
 */
struct slow_entry {
	struct cds_list_head node;
	int64_t id;
	uint64_t time_us;
	uint64_t took_ns;
	char user[CLIENT_USER_MAX];
	char addr[CLIENT_ADDR_MAX];
	char name[CLIENT_NAME_MAX];
	uint32_t argc;
	size_t len[];
};

static void entry_free(struct redis *r, struct slow_entry *e)
{
	cds_list_del(&e->node);
	r->slowlog.n--;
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

static struct bytes arg_get(const struct cmd *cmd, uint32_t i)
{
	bool secret = cmd->def->exec == cmd_auth || cmd->def->exec == cmd_hello ||
		      cmd->def->exec == cmd_acl;

	return i && secret ? bytes_str("(redacted)") : cmd->argv[i];
}

void slowlog_add(const struct cmd *cmd)
{
	size_t n = min_u64(cmd->argc, ARGS_KEPT);
	struct slow_entry *e = malloc(sizeof(*e) + n * (sizeof(*e->len) + BYTES_KEPT));
	const char *user = client_user(cmd->client);
	struct redis *r = cmd->r;
	void *text;

	if (!e)
		return;
	e->id = r->slowlog.next_id++;
	e->time_us = txn_now(r->config.txns);
	e->took_ns = cmd->took_ns;
	e->argc = cmd->argc;
	*(char *)mempcpy(e->user, user, strnlen(user, sizeof(e->user) - 1)) = 0;
	memcpy(e->addr, cmd->client->addr, sizeof(e->addr));
	memcpy(e->name, cmd->client->name, sizeof(e->name));
	text = e->len + n;
	for (uint32_t i = 0; i < n; i++) {
		struct bytes arg = arg_get(cmd, i);

		e->len[i] = arg.len;
		if (arg.len)
			text = mempcpy(text, arg.data, min_u64(arg.len, BYTES_KEPT));
	}
	cds_list_add(&e->node, &r->slowlog.entries);
	r->slowlog.n++;
	slowlog_trim(r, r->slowlog.max_len);
}

static void args_write(struct resp_reply *out, const struct slow_entry *e)
{
	size_t n = min_u64(e->argc, ARGS_KEPT);
	const char *kept = (const char *)(e->len + n);

	resp_array(out, n);
	for (uint32_t i = 0; i < n; i++) {
		size_t len = min_u64(e->len[i], BYTES_KEPT);
		char text[2 * BYTES_KEPT];

		memcpy(text, kept, len);
		kept += len;
		if (i == ARGS_KEPT - 1 && e->argc > ARGS_KEPT)
			len = (size_t)snprintf(text, sizeof(text), "... (%u more arguments)",
					       e->argc - i);
		else if (e->len[i] > BYTES_KEPT)
			len += (size_t)snprintf(text + len, BYTES_KEPT, "... (%zu more bytes)",
						e->len[i] - len);
		resp_bulk(out, bytes_of(text, len));
	}
}

static void entry_write(struct resp_reply *out, const struct slow_entry *e)
{
	resp_array(out, 6);
	resp_int(out, e->id);
	resp_int(out, (int64_t)(e->time_us / 1000000));
	resp_int(out, (int64_t)(e->took_ns / 1000));
	args_write(out, e);
	resp_text(out, e->addr);
	resp_text(out, e->name);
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
			entry_write(c->reply, e);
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
