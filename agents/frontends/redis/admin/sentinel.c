// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The discovery commands of Redis Sentinel. A client is given the nodes as its sentinels, and asks
 * the first one that it reaches for the master. Every node can serve every key, so each names
 * itself, at the address that the client has used. A node that does not serve reports itself as
 * down, and the client asks the next one.
 */
#include <frontends/redis/admin/admin.h>

#include <inttypes.h>
#include <stdio.h>
#include <overlay/ring/quorum.h>

struct endpoint {
	struct bytes host;
	struct bytes port;
};

/* Split "host:port" or "[host]:port". */
static struct endpoint endpoint_of(const struct redis_client *c)
{
	size_t len = strlen(c->local), colon = len, bracket = c->local[0] == '[';

	while (colon && c->local[colon] != ':')
		colon--;
	if (!colon)
		return (struct endpoint){ bytes_str(c->local), bytes_str("0") };
	return (struct endpoint){ bytes_of(c->local + bracket, colon - 2 * bracket),
				  bytes_of(c->local + colon + 1, len - colon - 1) };
}

static void field(struct call *c, const char *name, struct bytes value)
{
	resp_text(c->reply, name);
	resp_bulk(c->reply, value);
}

static void master_reply(struct call *c, struct bytes name)
{
	struct endpoint at = endpoint_of(c->cmd->client);
	char run_id[RUN_ID_TEXT_MAX];

	run_id_text(c->r, run_id);
	resp_map(c->reply, 10);
	field(c, "name", name);
	field(c, "ip", at.host);
	field(c, "port", at.port);
	field(c, "runid", bytes_str(run_id));
	field(c, "flags", bytes_str(node_state(c->r).serving ? "master" : "s_down,o_down,master"));
	field(c, "role-reported", bytes_str("master"));
	field(c, "config-epoch", bytes_str("0"));
	field(c, "num-slaves", bytes_str("0"));
	field(c, "num-other-sentinels", bytes_str("0"));
	field(c, "quorum", bytes_str("1"));
}

static enum call_result sentinel_masters(struct call *c)
{
	resp_array(c->reply, 1);
	master_reply(c, bytes_str(c->r->config.sentinel_name));
	return CALL_DONE;
}

static enum call_result sentinel_master(struct call *c)
{
	master_reply(c, c->argv[2]);
	return CALL_DONE;
}

static enum call_result sentinel_address(struct call *c)
{
	struct endpoint at = endpoint_of(c->cmd->client);

	if (!node_state(c->r).serving) {
		resp_null_array(c->reply);
		return CALL_DONE;
	}
	resp_array(c->reply, 2);
	resp_bulk(c->reply, at.host);
	resp_bulk(c->reply, at.port);
	return CALL_DONE;
}

static enum call_result sentinel_none(struct call *c)
{
	resp_array(c->reply, 0);
	return CALL_DONE;
}

static enum call_result cmd_sentinel(struct call *c)
{
	static const struct subcommand table[] = {
		{ "get-master-addr-by-name", sentinel_address, 3,
		  "GET-MASTER-ADDR-BY-NAME <name>" },
		{ "master", sentinel_master, 3, "MASTER <name>" },
		{ "masters", sentinel_masters, 2, "MASTERS" },
		{ "replicas", sentinel_none, 3, "REPLICAS <name>" },
		{ "slaves", sentinel_none, 3, "SLAVES <name>" },
		{ "sentinels", sentinel_none, 3, "SENTINELS <name>" },
		{ 0 },
	};

	return subcommand_run(c, "SENTINEL", table);
}

static enum call_result cmd_role(struct call *c)
{
	resp_array(c->reply, 3);
	resp_text(c->reply, "master");
	resp_int(c->reply, 0);
	resp_array(c->reply, 0);
	return CALL_DONE;
}

/* An acknowledged write is durable on a majority: one "master" and this many "replicas". */
static enum call_result cmd_wait(struct call *c)
{
	int64_t n;

	if (!resp_number(c->argv[1], &n))
		return call_not_integer(c);
	if (!resp_number(c->argv[2], &n))
		return call_error(c, "ERR timeout is not an integer or out of range");
	if (n < 0)
		return call_error(c, "ERR timeout is negative");
	resp_int(c->reply, quorum_others(node_state(c->r).replicas));
	return CALL_DONE;
}

static const struct command commands[] = {
	COMMAND(sentinel, -2, CMD_LOCAL | CMD_CLIENT | CMD_NOSCRIPT, 0, 0, 0),
	COMMAND(role, 1, CMD_LOCAL | CMD_NOSCRIPT, 0, 0, 0),
	COMMAND(wait, 3, CMD_LOCAL | CMD_BARRIER | CMD_NOSCRIPT, 0, 0, 0),
};
COMMAND_GROUP(sentinel, commands);
