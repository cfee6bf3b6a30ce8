// SPDX-License-Identifier: GPL-2.0-or-later
/* CLIENT. It covers the connections of all nodes; a user sees only its own, an admin all. */
#include <frontends/redis/admin/remote.h>

#include <inttypes.h>

#include <common/base/be.h>
#include <frontends/redis/push/push.h>

#define ID_LEN sizeof(uint64_t)

static bool text_matches(bool wanted, struct bytes want, const char *have)
{
	return !wanted || bytes_eq(want, bytes_str(have));
}

static bool id_matches(const struct wire_redis_clients *q, uint64_t id)
{
	for (size_t at = 0; at + ID_LEN <= q->ids.len; at += ID_LEN) {
		if (be64_load(q->ids.data + at) == id)
			return true;
	}
	return !q->has_ids;
}

static bool selected(const struct wire_redis_clients *q, const struct redis_client *c)
{
	if (c->killed || c->id <= q->after ||
	    !(q->admin || (!c->admin && bytes_eq(q->caller, bytes_str(client_user(c))))))
		return false;
	return id_matches(q, c->id) && text_matches(q->has_addr, q->addr, c->addr) &&
	       text_matches(q->has_local, q->local, c->local) &&
	       text_matches(q->has_user, q->user, client_user(c)) &&
	       (!q->has_kind || arg_is(q->kind, c->subs_n ? "pubsub" : "normal"));
}

static enum call_result type_parse(struct call *c, struct bytes type, struct wire_redis_clients *q)
{
	static const char *const types[] = { "normal", "pubsub", "master", "replica", "slave" };

	q->kind = type;
	q->has_kind = true;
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
	const char *flags = c->blocked_cmd ? "b" : c->subs_n ? "P" : c->in_multi ? "x" : "";
	const char *tracked = *flags || *tracking_letters(c) ? tracking_letters(c) : "N";

	text_add(text,
		 "id=%" PRIu64 " addr=%s laddr=%s fd=-1 name=%s age=%" PRIu64 " idle=%" PRIu64
		 " flags=%s%s db=%u sub=%u psub=%u ssub=%u multi=%d qbuf=0 qbuf-free=0 argv-mem=0"
		 " multi-mem=%zu rbs=0 rbp=0 obl=0 oll=0 omem=0 tot-mem=%zu events=r cmd=%s user=%s"
		 " redir=%" PRId64 " resp=%u\n",
		 c->id, c->addr, c->local, c->name, (uint64_t)((now - c->since_ns) / ENV_SEC),
		 (uint64_t)((now - c->active_ns) / ENV_SEC), flags, tracked, c->db,
		 c->subs_told[SUB_CHANNEL], c->subs_told[SUB_PATTERN], c->subs_told[SUB_SHARD],
		 c->in_multi ? (int)c->multi_n : -1, c->multi_bytes,
		 sizeof(*c) + c->held + c->multi_bytes, c->last_command ? c->last_command : "NULL",
		 client_user(c), tracking_redirect(c), c->proto);
}

static enum call_result client_info(struct call *c)
{
	struct resp_reply text = { .grow = reply_grow };

	client_line(&text, c->cmd->client);
	return text_reply(c, &text);
}

/* Return: false if the action does not apply to this client. */
static bool action_apply(uint8_t action, struct redis_client *c, bool is_caller,
			 struct resp_reply *text)
{
	switch (action) {
	case WIRE_REDIS_ACTION_LIST:
		client_line(text, c);
		return true;
	case WIRE_REDIS_ACTION_KILL:
		if (!is_caller) {
			client_disconnect(c);
			return true;
		}
		/* The caller still gets its reply. */
		client_drop_unstarted(c);
		redis_client_end(c);
		return true;
	case WIRE_REDIS_ACTION_UNBLOCK:
	case WIRE_REDIS_ACTION_UNBLOCK_ERROR:
		if (!c->blocked_cmd)
			return false;
		block_end(c->blocked_cmd, action == WIRE_REDIS_ACTION_UNBLOCK ?
						  NULL :
						  "UNBLOCKED client unblocked via CLIENT UNBLOCK");
		return true;
	default:
		return false;
	}
}

/* The list of clients is in the order of their IDs. */
void clients_apply(struct redis *r, const struct wire_redis_clients *request,
		   const struct redis_client *caller, bool skip_caller, struct clients_result *out)
{
	struct redis_client *c;

	cds_list_for_each_entry(c, &r->clients, node) {
		if (!selected(request, c) || (c == caller && skip_caller))
			continue;
		out->count += action_apply(request->action, c, c == caller, &out->text);
		if (!caller && out->text.len + TEXT_PIECE_MAX > WIRE_REDIS_TEXT_LEN) {
			out->after = c->id;
			return;
		}
	}
}

void clients_reply(struct cmd *cmd, struct resp_reply *reply, uint8_t action,
		   struct clients_result *result)
{
	/* CLIENT KILL with only an address is an older form, with other replies. */
	bool by_address = action == WIRE_REDIS_ACTION_KILL && cmd->argc == 3;

	if (result->text.full)
		resp_error(reply, "ERR out of memory");
	else if (action == WIRE_REDIS_ACTION_LIST)
		resp_bulk(reply, bytes_of(result->text.data, result->text.len));
	else if (!by_address)
		resp_int(reply, result->count);
	else if (result->count)
		resp_simple(reply, "OK");
	else
		resp_error(reply, "ERR No such client");
	free(result->text.data);
}

static enum call_result clients_run(struct call *c, struct wire_redis_clients *q, bool skip_caller)
{
	struct clients_result result = { .text.grow = reply_grow };
	const struct redis_client *caller = c->cmd->client;
	bool found;

	q->caller = bytes_str(client_user(caller));
	q->admin = caller->admin;
	clients_apply(c->r, q, caller, skip_caller, &result);
	found = q->has_ids && result.count == q->ids.len / ID_LEN;
	/* A transaction cannot wait for other nodes. */
	if (!found && !c->nested && remote_start(c->cmd, q, &result))
		return CALL_WAIT;
	clients_reply(c->cmd, c->reply, q->action, &result);
	return CALL_DONE;
}

/* Add an ID to the filter, whose IDs are in @mem. */
static bool id_add(struct wire_redis_clients *q, uint8_t *mem, struct bytes text, int64_t least)
{
	int64_t id;

	if (!resp_number(text, &id) || id < least)
		return false;
	be64_store(mem + q->ids.len, (uint64_t)id);
	q->ids = bytes_of(mem, q->ids.len + ID_LEN);
	q->has_ids = true;
	return true;
}

static enum call_result client_list(struct call *c)
{
	struct wire_redis_clients q = { .action = WIRE_REDIS_ACTION_LIST };
	bool by_id = c->argc > 3 && arg_is(c->argv[2], "id");
	uint8_t ids[WIRE_REDIS_IDS_LEN];

	if (c->argc == 4 && arg_is(c->argv[2], "type")) {
		if (type_parse(c, c->argv[3], &q))
			return CALL_FAILED;
	} else if (c->argc > 2 && !by_id) {
		return call_syntax(c);
	}
	for (uint32_t i = 3; by_id && i < c->argc; i++) {
		if (q.ids.len == sizeof(ids)) {
			c->r->counters.too_large++;
			return call_error(c, "ERR CLIENT LIST takes at most 8192 IDs");
		}
		if (!id_add(&q, ids, c->argv[i], 1))
			return call_error(c, "ERR Invalid client ID");
	}
	return clients_run(c, &q, false);
}

/* The option at argument @i. */
static enum call_result kill_option(struct call *c, uint32_t i, struct wire_redis_clients *q,
				    uint8_t id[static ID_LEN], bool *skip_caller)
{
	struct bytes name = c->argv[i], value = c->argv[i + 1];

	if (arg_is(name, "id")) {
		q->ids.len = 0;
		if (!id_add(q, id, value, 1))
			return call_error(c, "ERR client-id should be greater than 0");
	} else if (arg_is(name, "type")) {
		return type_parse(c, value, q);
	} else if (arg_is(name, "addr")) {
		q->addr = value;
		q->has_addr = true;
	} else if (arg_is(name, "laddr")) {
		q->local = value;
		q->has_local = true;
	} else if (arg_is(name, "user")) {
		q->user = value;
		q->has_user = true;
	} else if (arg_is(name, "skipme") && (arg_is(value, "yes") || arg_is(value, "no"))) {
		*skip_caller = arg_is(value, "yes");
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
	struct wire_redis_clients q = { .action = WIRE_REDIS_ACTION_KILL,
					.addr = c->argv[2],
					.has_addr = c->argc == 3 };
	bool skip_caller = c->argc > 3;
	uint8_t id[ID_LEN];

	if (c->nested)
		return not_in_transaction(c);
	if (c->argc > 3 && c->argc % 2)
		return call_syntax(c);
	for (uint32_t i = 2; i + 1 < c->argc; i += 2) {
		if (kill_option(c, i, &q, id, &skip_caller))
			return CALL_FAILED;
	}
	return clients_run(c, &q, skip_caller);
}

static enum call_result client_unblock(struct call *c)
{
	bool error = c->argc == 4 && arg_is(c->argv[3], "error");
	struct wire_redis_clients q = { .action = error ? WIRE_REDIS_ACTION_UNBLOCK_ERROR :
							  WIRE_REDIS_ACTION_UNBLOCK };
	uint8_t id[ID_LEN];

	if (c->nested)
		return not_in_transaction(c);
	if (c->argc > 4)
		return call_syntax(c);
	if (c->argc == 4 && !error && !arg_is(c->argv[3], "timeout"))
		return call_error(c, "ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
	if (!id_add(&q, id, c->argv[2], INT64_MIN))
		return call_not_integer(c);
	return clients_run(c, &q, false);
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
		{ "tracking", client_tracking, -3,
		  "TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> ...] [OPTIN] [OPTOUT] [NOLOOP]" },
		{ "caching", client_caching, 3, "CACHING (YES|NO)" },
		{ "getredir", client_getredir, 2, "GETREDIR" },
		{ "trackinginfo", client_trackinginfo, 2, "TRACKINGINFO" },
		{ "no-evict", client_no_evict, 3, "NO-EVICT (ON|OFF)" },
		{ 0 },
	};

	return subcommand_run(c, "CLIENT", table);
}

static const struct command commands[] = {
	COMMAND(client, -2, CMD_LOCAL | CMD_BARRIER | CMD_CLIENT | CMD_NOSCRIPT, 0, 0, 0),
};
COMMAND_GROUP(clients, commands);
