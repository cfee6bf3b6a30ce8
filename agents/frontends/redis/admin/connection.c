// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands that open, identify and close a connection. */
#include <frontends/redis/admin/admin.h>
#include <frontends/redis/push/push.h>

enum call_result cmd_ping(struct call *c)
{
	const struct redis_client *client = c->cmd->client;

	if (c->argc > 2)
		return call_arguments(c);
	/* Subscribers of version 2 take nothing but arrays. */
	if (client && client->subs_n && client->proto == 2) {
		resp_array(c->reply, 2);
		resp_text(c->reply, "pong");
		resp_bulk(c->reply, c->argc == 2 ? c->argv[1] : bytes_of(NULL, 0));
	} else if (c->argc == 2) {
		resp_bulk(c->reply, c->argv[1]);
	} else {
		resp_simple(c->reply, "PONG");
	}
	return CALL_DONE;
}

enum call_result cmd_echo(struct call *c)
{
	resp_bulk(c->reply, c->argv[1]);
	return CALL_DONE;
}

enum call_result cmd_quit(struct call *c)
{
	c->cmd->client->closing = true;
	client_drop_unstarted(c->cmd->client);
	resp_simple(c->reply, "OK");
	return CALL_DONE;
}

enum call_result cmd_reset(struct call *c)
{
	struct redis_client *client = c->cmd->client;

	client_multi_drop(client);
	client_unwatch(client);
	client_subs_drop(client);
	tracking_stop(client);
	client->proto = 2;
	client->db = 0;
	client->replies_off = false;
	c->cmd->silent = false;
	client->name[0] = 0;
	if (client->must_log_in && !client->certified.name[0])
		client->authenticated = false;
	else if (!client_log_in(client, &(struct redis_login){ .user = client->certified }))
		client->closing = true;
	resp_simple(c->reply, "RESET");
	return CALL_DONE;
}

/* Takes the same time wherever the two differ. */
static bool password_is(const struct redis *r, struct bytes said)
{
	const char *want = r->config.password;
	size_t len = strlen(want);
	uint8_t diff = said.len != len;

	for (size_t i = 0; i < said.len; i++)
		diff |= (uint8_t)(said.data[i] ^ want[i < len ? i : 0]);
	return !diff;
}

/* @named: the user was named; where no password is set any one is right for it, then. */
static bool is_default(const struct call *c, struct bytes password, bool named)
{
	const struct redis_client *client = c->cmd->client;

	if (c->r->config.password[0])
		return password_is(c->r, password);
	return named && (!client->must_log_in || client->certified.name[0]);
}

static enum call_result log_in(struct call *c, struct bytes user, struct bytes password, bool named)
{
	struct redis_login login = { .user = c->cmd->client->certified };
	const struct redis_config *config = &c->r->config;
	bool as_default = arg_is(user, "default");
	/* Clients that are given only a password send the name "default" in HELLO. */
	bool good = (config->login && config->login(config->login_ctx, as_default ? NULL : &user,
						    password, &login)) ||
		    (as_default && is_default(c, password, named));

	c->r->counters.auth_failed += !good;
	if (!good && !named && !config->password[0] && c->cmd->client->authenticated)
		return call_error(c, "ERR AUTH <password> called without any password configured "
				     "for the default user. Are you sure your configuration is "
				     "correct?");
	if (!good)
		return call_error(c,
				  "WRONGPASS invalid username-password pair or user is disabled.");
	if (client_log_in(c->cmd->client, &login))
		return CALL_DONE;
	c->cmd->client->closing = true;
	return call_error(c, "ERR max number of clients reached");
}

enum call_result cmd_auth(struct call *c)
{
	struct bytes user = c->argc == 3 ? c->argv[1] : bytes_str("default");
	enum call_result res;

	if (c->argc > 3)
		return call_syntax(c);
	res = log_in(c, user, c->argv[c->argc - 1], c->argc == 3);
	if (!res)
		resp_simple(c->reply, "OK");
	return res;
}

enum call_result client_name_set(struct call *c, struct bytes name)
{
	struct redis_client *client = c->cmd->client;

	if (name.len >= sizeof(client->name))
		return call_refuse(c, "ERR the client name is longer than 255 bytes");
	for (size_t i = 0; i < name.len; i++) {
		if (name.data[i] < '!' || name.data[i] > '~')
			return call_error(
				c,
				"ERR Client names cannot contain spaces, newlines or special characters.");
	}
	memcpy(client->name, name.data, name.len);
	client->name[name.len] = 0;
	return CALL_DONE;
}

/* AUTH and SETNAME behind HELLO N; the protocol changes when all of it is right. */
static enum call_result hello_options(struct call *c)
{
	for (uint32_t i = 2; i < c->argc;) {
		if (arg_is(c->argv[i], "auth") && i + 2 < c->argc) {
			enum call_result res = log_in(c, c->argv[i + 1], c->argv[i + 2], true);

			if (res)
				return res;
			i += 3;
		} else if (arg_is(c->argv[i], "setname") && i + 1 < c->argc) {
			if (client_name_set(c, c->argv[i + 1]))
				return CALL_FAILED;
			i += 2;
		} else {
			return call_error(c, "ERR Syntax error in HELLO option");
		}
	}
	return CALL_DONE;
}

enum call_result cmd_hello(struct call *c)
{
	struct redis_client *client = c->cmd->client;
	int64_t proto = client->proto;
	enum call_result res;

	if (c->argc > 1 && !resp_number(c->argv[1], &proto))
		return call_error(c, "ERR Protocol version is not an integer or out of range");
	if (proto != 2 && proto != 3)
		return call_error(c, "NOPROTO unsupported protocol version");
	res = hello_options(c);
	if (res)
		return res;
	if (!client->authenticated)
		return call_error(c,
				  "NOAUTH HELLO must be called with the client already "
				  "authenticated, otherwise the HELLO <proto> AUTH <user> <pass> "
				  "option can be used to authenticate the client and select the "
				  "RESP protocol version at the same time");
	client->proto = c->reply->proto = (uint8_t)proto;
	resp_map(c->reply, 7);
	resp_text(c->reply, "server");
	resp_text(c->reply, "redis");
	resp_text(c->reply, "version");
	resp_text(c->reply, REDIS_VERSION);
	resp_text(c->reply, "proto");
	resp_int(c->reply, proto);
	resp_text(c->reply, "id");
	resp_int(c->reply, (int64_t)client->id);
	resp_text(c->reply, "mode");
	resp_text(c->reply, "standalone");
	resp_text(c->reply, "role");
	resp_text(c->reply, "master");
	resp_text(c->reply, "modules");
	resp_array(c->reply, 0);
	return CALL_DONE;
}

/* Users come from "xosctl user" and from certificates; they cannot be made here. */
enum call_result cmd_acl(struct call *c)
{
	if (!arg_is(c->argv[1], "whoami") || c->argc != 2)
		return call_refuse(c, "ERR unknown subcommand. Try ACL WHOAMI.");
	resp_text(c->reply, client_user(c->cmd->client));
	return CALL_DONE;
}
