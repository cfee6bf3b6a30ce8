// SPDX-License-Identifier: GPL-2.0-or-later
/* Permissions and item quotas of a client's commands. */
#include <frontends/redis/call.h>

const char *client_user(const struct redis_client *c)
{
	return c->known_as[0] ? c->known_as : ACL_DEFAULT_USER;
}

bool client_by_password(const struct redis_client *c)
{
	return (c->by_password || (!c->known_as[0] && c->r->config.password[0])) &&
	       acl_lacks_rules(c->r->config.acl, ACL_DEFAULT_USER);
}

/* Does the command touch keys or channels of clients? */
static bool needs_rights(const struct redis_client *c, const struct cmd *cmd)
{
	return cmd->def && !c->admin &&
	       (cmd->def->first || cmd->def->more_keys ||
		cmd->def->flags & (CMD_WRITE | CMD_SETTING | CMD_LOOSE | CMD_TOPIC | CMD_SCRIPT));
}

bool client_may(const struct redis_client *c, enum acl_right right, struct bytes key)
{
	return c->admin || acl_allows(c->r->config.acl, client_user(c), right, key) ||
	       client_by_password(c);
}

bool client_may_range(const struct redis_client *c, struct bytes from, struct bytes to)
{
	return c->admin || acl_allows_range(c->r->config.acl, client_user(c), from, to) ||
	       client_by_password(c);
}

/* What a user may not do is worth a line, but not one for each attempt. */
static void say_denied(struct redis_client *c, const char *what)
{
	struct env *env = c->r->config.env;
	uint32_t more;

	if (!ratelimit_ok(&c->r->denials, env_now(env), &more))
		return;
	env_log(env, ENV_WARN, ENV_SUB_CONTROL, "audit: user %s at %s: %s, refused; %u more before",
		client_user(c), c->addr, what, more);
}

void client_denied(struct redis_client *c, const char *what)
{
	c->r->counters.denied++;
	say_denied(c, what);
}

static bool writes_key(const struct cmd *cmd, uint32_t i)
{
	struct bytes next;

	if (cmd->def->flags & CMD_TO_FIRST)
		return !i;
	if (cmd->def->flags & CMD_TO_LAST)
		return !cmd_key(cmd, i + 1, &next);
	return cmd->def->flags & CMD_WRITE;
}

/* What becomes of a command that may add items? The worst of its keys counts. */
static enum hold_state hold_of(const struct redis_client *c, const struct cmd *cmd)
{
	enum hold_state worst = HOLD_ROOM, s;
	struct bytes key;

	if (!needs_rights(c, cmd) || !(cmd->def->flags & CMD_ADDS))
		return HOLD_ROOM;
	for (uint32_t i = 0; cmd_key(cmd, i, &key); i++) {
		s = writes_key(cmd, i) ? holds_state(c->r, client_user(c), key) : HOLD_ROOM;
		if (s > worst)
			worst = s;
	}
	return worst;
}

bool cmd_rights_pending(struct redis_client *c, const struct cmd *cmd)
{
	enum acl_state state;

	if (!needs_rights(c, cmd))
		return false;
	state = acl_state(c->r->config.acl);
	return state == ACL_WAIT ||
	       (c->authenticated && state == ACL_READY && hold_of(c, cmd) == HOLD_WAIT);
}

static const char *items_denied(const struct cmd *cmd, enum hold_state state)
{
	switch (state) {
	case HOLD_ROOM:
		return NULL;
	case HOLD_FULL:
		cmd->r->counters.quota_items++;
		if (cmd->client)
			say_denied(cmd->client, cmd->def->name);
		return "QUOTA this user has reached the item quota";
	default:
		return "TRYAGAIN the items of this user cannot be counted";
	}
}

/* The user whose quotas apply to a command; empty for administrators and the node itself. */
static const char *quota_user(const struct cmd *cmd)
{
	if (!cmd->client)
		return cmd->gone_user;
	return cmd->client->admin ? "" : client_user(cmd->client);
}

enum call_result key_quotas_apply(struct call *c, struct bytes key, bool creates)
{
	struct work *w = c->work;
	const struct acl_rule *rule;
	const char *user;
	uint32_t at = 0;

	/* If a quota applied, cmd_denied() would have had its prefix counted. */
	if (!c->db && !c->r->holds_n && c->cmd->def->flags & CMD_ADDS)
		return CALL_DONE;
	user = quota_user(w->cmd[w->at]);
	while (*user && (rule = acl_quota(c->r->config.acl, user, key, &at))) {
		/* The origin then runs the command, and checks it against its own count. */
		if (w->exec.forwarded)
			return call_refuse(c, "QUOTA items are counted at the client's node");
		/* Quotas count the items of database 0. */
		if (c->db && creates)
			return call_refuse(
				c,
				"QUOTA a user with a quota of items can create keys only in database 0");
		if (creates && !bytes_has_prefix(key_item(c, key)->key, rule->prefix))
			return call_refuse(
				c,
				"QUOTA this key is not stored under the prefix of the user's quota; use another name");
		if (!holds_note(c, rule))
			return CALL_WAIT;
	}
	return CALL_DONE;
}

void work_check_quotas(struct work *w)
{
	enum hold_state state = holds_reserve(w);

	if (state == HOLD_ROOM)
		return;
	if (state == HOLD_WAIT) {
		w->wait = true;
	} else if (w->cmds_n > 1) {
		/* The transaction is halved until the command that exceeds the quota is alone. */
		w->at = w->cmds_n / 2;
		w->refusal = "QUOTA";
	} else {
		w->refusal = items_denied(w->cmd[0], state);
	}
}

bool cmd_consumes(const struct cmd *cmd)
{
	uint32_t flags = cmd->def->flags;

	if (!(flags & CMD_ADDS) || flags & CMD_MOVES)
		return flags & CMD_WRITE;
	return arg_is(cmd->argv[0], "xgroup") && !arg_is(cmd->argv[1], "create") &&
	       !arg_is(cmd->argv[1], "createconsumer");
}

bool cmd_oom(const struct cmd *top, const struct cmd *cmd)
{
	bool refused = top->at_maxmemory && cmd->def->flags & CMD_ADDS && !cmd_consumes(cmd);

	top->r->counters.oom += refused;
	return refused;
}

/* Scans check the keys that they find themselves. */
const char *cmd_denied(struct redis_client *c, const struct cmd *cmd)
{
	struct bytes key;

	if (!needs_rights(c, cmd))
		return NULL;
	if (acl_state(c->r->config.acl) != ACL_READY) {
		c->r->counters.rights_failed++;
		return "TRYAGAIN the permissions cannot be read from the grid";
	}
	if (cmd->def->flags & CMD_TOPIC && !cmd_topics_allowed(c, cmd)) {
		client_denied(c, cmd->def->name);
		return "NOPERM this user has no permissions to access one of the channels used as "
		       "arguments";
	}
	for (uint32_t i = 0; cmd_key(cmd, i, &key); i++) {
		if (client_may(c, writes_key(cmd, i) ? ACL_WRITE : ACL_READ, key))
			continue;
		client_denied(c, cmd->def->name);
		if (acl_lacks_rules(c->r->config.acl, client_user(c)))
			return NOPERM_KEYS "; grant some with 'xosctl acl add', or log in as a "
					   "user of 'xosctl user add'";
		return NOPERM_KEYS;
	}
	return items_denied(cmd, hold_of(c, cmd));
}
