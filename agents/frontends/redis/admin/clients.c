// SPDX-License-Identifier: GPL-2.0-or-later
/* CLIENT. It concerns the connections of this node; a user sees only its own, an admin all. */
#include <frontends/redis/admin/admin.h>

#include <inttypes.h>

/**
 * struct filter - which clients CLIENT LIST and CLIENT KILL select; zero or empty: any
 * @id: number
 * @addr: the client's address
 * @local: the address that it connected to
 * @user: name
 * @type: "normal", "pubsub", or a type that no client has
 * @skip_me: not the caller
 */
struct filter {
	int64_t id;
	struct bytes addr;
	struct bytes local;
	struct bytes user;
	struct bytes type;
	bool skip_me;
};

static bool text_matches(struct bytes want, const char *have)
{
	return !want.data || bytes_eq(want, bytes_str(have));
}

static bool selected(const struct call *c, const struct filter *f, const struct redis_client *other)
{
	const struct redis_client *me = c->cmd->client;

	if (other->killed || (other == me && f->skip_me) ||
	    !(me->admin || (!other->admin && !strcmp(client_user(me), client_user(other)))))
		return false;
	return (!f->id || (uint64_t)f->id == other->id) && text_matches(f->addr, other->addr) &&
	       text_matches(f->local, other->local) && text_matches(f->user, client_user(other)) &&
	       (!f->type.data || arg_is(f->type, other->subs_n ? "pubsub" : "normal"));
}

static enum call_result type_parse(struct call *c, struct bytes type, struct filter *f)
{
	static const char *const types[] = { "normal", "pubsub", "master", "replica", "slave" };

	f->type = type;
	for (size_t i = 0; i < sizeof(types) / sizeof(*types); i++) {
		if (arg_is(type, types[i]))
			return CALL_DONE;
	}
	resp_error(c->reply, "ERR Unknown client type '%.*s'", type.len < 128 ? (int)type.len : 128,
		   type.data);
	return CALL_FAILED;
}

static void client_line(struct resp_reply *text, const struct redis_client *c)
{
	uint64_t now = env_now(c->r->config.env);
	const char *flags = c->blocked_cmd ? "b" : c->subs_n ? "P" : c->in_multi ? "x" : "N";

	text_add(text,
		 "id=%" PRIu64 " addr=%s laddr=%s fd=-1 name=%s age=%" PRIu64 " idle=%" PRIu64
		 " flags=%s db=%u sub=%u psub=%u ssub=%u multi=%d qbuf=0 qbuf-free=0 argv-mem=0"
		 " multi-mem=%zu rbs=0 rbp=0 obl=0 oll=0 omem=0 tot-mem=%zu events=r cmd=%s user=%s"
		 " redir=-1 resp=%u\n",
		 c->id, c->addr, c->local, c->name, (uint64_t)((now - c->since_ns) / ENV_SEC),
		 (uint64_t)((now - c->active_ns) / ENV_SEC), flags, c->db,
		 c->subs_told[SUB_CHANNEL], c->subs_told[SUB_PATTERN], c->subs_told[SUB_SHARD],
		 c->in_multi ? (int)c->multi_n : -1, c->multi_bytes,
		 sizeof(*c) + c->held + c->multi_bytes, c->last_command ? c->last_command : "NULL",
		 client_user(c), c->proto);
}

static enum call_result client_info(struct call *c)
{
	struct resp_reply text = { .grow = reply_grow };

	client_line(&text, c->cmd->client);
	return text_reply(c, &text);
}

static void list_selected(struct call *c, const struct filter *f, struct resp_reply *text)
{
	const struct redis_client *other;

	cds_list_for_each_entry(other, &c->r->clients, node) {
		if (selected(c, f, other))
			client_line(text, other);
	}
}

static enum call_result client_list(struct call *c)
{
	struct resp_reply text = { .grow = reply_grow };
	bool by_id = c->argc > 3 && arg_is(c->argv[2], "id");
	struct filter f = { 0 };

	if (c->argc == 4 && arg_is(c->argv[2], "type")) {
		if (type_parse(c, c->argv[3], &f))
			return CALL_FAILED;
	} else if (c->argc > 2 && !by_id) {
		return call_syntax(c);
	}
	if (!by_id)
		list_selected(c, &f, &text);
	for (uint32_t i = 3; by_id && i < c->argc; i++) {
		if (!resp_number(c->argv[i], &f.id) || f.id < 1) {
			free(text.data);
			return call_error(c, "ERR Invalid client ID");
		}
		list_selected(c, &f, &text);
	}
	return text_reply(c, &text);
}

static enum call_result kill_option(struct call *c, struct bytes name, struct bytes value,
				    struct filter *f)
{
	if (arg_is(name, "id")) {
		if (!resp_number(value, &f->id) || f->id < 1)
			return call_error(c, "ERR client-id should be greater than 0");
	} else if (arg_is(name, "type")) {
		return type_parse(c, value, f);
	} else if (arg_is(name, "addr")) {
		f->addr = value;
	} else if (arg_is(name, "laddr")) {
		f->local = value;
	} else if (arg_is(name, "user")) {
		f->user = value;
	} else if (arg_is(name, "skipme") && (arg_is(value, "yes") || arg_is(value, "no"))) {
		f->skip_me = arg_is(value, "yes");
	} else {
		return call_syntax(c);
	}
	return CALL_DONE;
}

/* A transaction may run several times, or not commit. */
static enum call_result not_in_transaction(struct call *c)
{
	return call_refuse(c, "ERR this CLIENT subcommand is not allowed in transactions");
}

static enum call_result client_kill(struct call *c)
{
	struct filter f = { .skip_me = c->argc > 3 };
	struct redis_client *other;
	int64_t n = 0;

	if (c->nested)
		return not_in_transaction(c);
	if (c->argc == 3)
		f.addr = c->argv[2];
	else if (c->argc % 2)
		return call_syntax(c);
	for (uint32_t i = 2; i + 1 < c->argc; i += 2) {
		if (kill_option(c, c->argv[i], c->argv[i + 1], &f))
			return CALL_FAILED;
	}
	cds_list_for_each_entry(other, &c->r->clients, node) {
		if (!selected(c, &f, other))
			continue;
		n++;
		/* The caller still gets this reply. */
		other->killed = other != c->cmd->client;
		client_drop_unstarted(other);
		redis_client_end(other);
		if (other->killed)
			other->owner.ready(other->owner.ctx);
	}
	if (c->argc == 3)
		return n ? admin_ok(c) : call_error(c, "ERR No such client");
	resp_int(c->reply, n);
	return CALL_DONE;
}

static enum call_result client_unblock(struct call *c)
{
	bool error = c->argc == 4 && arg_is(c->argv[3], "error");
	struct redis_client *other;
	struct filter f = { 0 };

	if (c->nested)
		return not_in_transaction(c);
	if (c->argc > 4)
		return call_syntax(c);
	if (c->argc == 4 && !error && !arg_is(c->argv[3], "timeout"))
		return call_error(c, "ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
	if (!resp_number(c->argv[2], &f.id))
		return call_not_integer(c);
	cds_list_for_each_entry(other, &c->r->clients, node) {
		if (!f.id || !other->blocked_cmd || !selected(c, &f, other))
			continue;
		block_end(other->blocked_cmd,
			  error ? "UNBLOCKED client unblocked via CLIENT UNBLOCK" : NULL);
		resp_int(c->reply, 1);
		return CALL_DONE;
	}
	resp_int(c->reply, 0);
	return CALL_DONE;
}

static enum call_result client_reply(struct call *c)
{
	struct redis_client *client = c->cmd->client;

	if (c->nested)
		return not_in_transaction(c);
	if (arg_is(c->argv[2], "on")) {
		client->replies_off = false;
		c->cmd->silent = false;
		return admin_ok(c);
	}
	if (arg_is(c->argv[2], "off"))
		client->replies_off = true;
	else if (arg_is(c->argv[2], "skip"))
		client->reply_skip = true;
	else
		return call_syntax(c);
	return CALL_DONE;
}

static enum call_result client_id(struct call *c)
{
	resp_int(c->reply, (int64_t)c->cmd->client->id);
	return CALL_DONE;
}

static enum call_result client_getname(struct call *c)
{
	if (c->cmd->client->name[0])
		resp_text(c->reply, c->cmd->client->name);
	else
		resp_null(c->reply);
	return CALL_DONE;
}

static enum call_result client_setname(struct call *c)
{
	return client_name_set(c, c->argv[2]) ? CALL_FAILED : admin_ok(c);
}

/* No client is ever evicted. */
static enum call_result client_no_evict(struct call *c)
{
	return arg_is(c->argv[2], "on") || arg_is(c->argv[2], "off") ? admin_ok(c) : call_syntax(c);
}

static enum call_result cmd_client(struct call *c)
{
	static const struct subcommand table[] = {
		{ "id", client_id, 2, "ID" },
		{ "getname", client_getname, 2, "GETNAME" },
		{ "setname", client_setname, 3, "SETNAME <name>" },
		{ "setinfo", admin_ok, 4, "SETINFO <attribute> <value>" },
		{ "info", client_info, 2, "INFO" },
		{ "list", client_list, -2, "LIST [TYPE <type> | ID <id> ...]" },
		{ "kill", client_kill, -3,
		  "KILL <ip:port> | (ID|TYPE|ADDR|LADDR|USER|SKIPME) <value> ..." },
		{ "unblock", client_unblock, -3, "UNBLOCK <id> [TIMEOUT|ERROR]" },
		{ "reply", client_reply, 3, "REPLY (ON|OFF|SKIP)" },
		{ "no-evict", client_no_evict, 3, "NO-EVICT (ON|OFF)" },
		{ 0 },
	};

	return subcommand_run(c, "CLIENT", table);
}

static const struct command commands[] = {
	COMMAND(client, -2, CMD_LOCAL | CMD_BARRIER | CMD_CLIENT | CMD_NOSCRIPT, 0, 0, 0),
};
COMMAND_GROUP(clients, commands);
