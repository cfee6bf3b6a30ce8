// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A client: requests in, commands begun as soon as their order allows, replies
 * out in the order of the requests.
 *
 * Order: consecutive commands that need a transaction form a batch, and the next batch starts
 * when it has ended. PUBLISH waits for the batch before it, and the next batch for PUBLISH. Some
 * commands wait for all before them, and all behind wait for them (CMD_BARRIER).
 */
#include <frontends/redis/call.h>

#include <stdio.h>

#include <frontends/redis/push/push.h>
#include <frontends/redis/sched/forward.h>

/* Arguments that a client's parser has capacity for at first, and keeps between requests. */
#define ARGS_FIRST 16
#define ARGS_KEEP  4096

static bool is_exec(const struct cmd *cmd)
{
	return cmd->def && cmd->def->exec == cmd_exec;
}

static void pump(struct redis_client *c);

/* --- rights ---------------------------------------------------------------------- */

/* The reply is written when the user may not do this. */
static bool refuse_rights(struct redis_client *c, struct cmd *cmd)
{
	const char *denied = !c->multi_consumes && cmd_oom(cmd, cmd) ? OOM_ERROR :
								       cmd_denied(c, cmd);

	if (denied)
		resp_error(&cmd->reply, "%s", denied);
	return denied;
}

void redis_rights_ready(struct redis *r)
{
	struct redis_client *c;

	cds_list_for_each_entry(c, &r->clients, node)
		pump(c);
}

/* --- beginning ----------------------------------------------------------------- */

void client_resume(void *ctx)
{
	pump(ctx);
}

/* Whoever has had its share waits. */
static bool paced(struct redis_client *c)
{
	uint64_t wait_ns = quota_wait_ns(&c->r->users, c->user);

	if (wait_ns && !env_timer_armed(&c->pace)) {
		c->r->counters.quota_waits++;
		env_timer_set(c->r->config.env, &c->pace, wait_ns);
	}
	return wait_ns;
}

/* Are the permissions, item counts or sizes that a command needs still being read? */
static bool rights_pending(struct redis_client *c, const struct cmd *cmd)
{
	struct cmd *sub;

	if (is_exec(cmd)) {
		cds_list_for_each_entry(sub, &c->multi, node) {
			if (rights_pending(c, sub))
				return true;
		}
	}
	return cmd_rights_pending(c, cmd) || cache_delays(c, cmd);
}

static bool may_start(struct redis_client *c, const struct cmd *cmd)
{
	bool queued = c->in_multi && cmd->def && !(cmd->def->flags & CMD_NOQUEUE);
	struct batch_size size;

	if (c->barrier || paced(c) || rights_pending(c, cmd))
		return false;
	if (!cmd->def || queued)
		return true;
	if (cmd->node.prev != &c->cmds && (cmd->def->flags & CMD_BARRIER || c->held > HELD_MAX))
		return false;
	if (cmd->def->flags & CMD_LOCAL)
		return !(cmd->def->flags & CMD_BEHIND && c->running);
	if (!c->batch)
		return !c->running && !c->posting;
	size = c->batch_size;
	batch_size_add(&size, cmd);
	return !(c->batch_last->def->flags & CMD_BLOCKS) && batch_size_fits(&size) &&
	       cmd_shares(cmd) && cmd_shares(c->batch);
}

/* Only on request (busy-reply-threshold): a long script does not keep other commands from running. */
static bool refuse_busy(struct redis_client *c, struct cmd *cmd)
{
	bool ends_multi = is_exec(cmd) && c->in_multi;
	bool kills = cmd->def->flags & CMD_SCRIPT && cmd->argc == 2 && arg_is(cmd->argv[1], "kill");

	if (!slices_busy(c->r) || kills ||
	    (cmd->def->flags & (CMD_NOQUEUE | CMD_NOAUTH) && !ends_multi))
		return false;
	resp_error(&cmd->reply,
		   "%sBUSY Redis is busy running a script. You can only call SCRIPT KILL.",
		   ends_multi ? EXEC_ABORTED : "");
	if (ends_multi) {
		client_multi_drop(c);
		client_unwatch(c);
	}
	return true;
}

/* A web page or a misdirected webhook must not have the body of its HTTP request run as commands. */
static bool refuse_http(struct redis_client *c, struct cmd *cmd)
{
	struct bytes name = cmd->argv[0];
	bool request_line = cmd->argc == 3 && bytes_has_prefix(cmd->argv[2], bytes_str("HTTP/"));

	if (!request_line && !arg_is(name, "post") && !arg_is(name, "host:"))
		return false;
	c->r->counters.bad_requests++;
	ratelimit_refused(&c->r->denials, c->r->config.env, c->addr,
			  "it sent an HTTP request to the Redis port; use the port under [http]");
	cmd->silent = true;
	c->closing = true;
	client_drop_unstarted(c);
	return true;
}

/* What is wrong with a command that cannot be begun; NULL: nothing. The reply is written. */
static bool refuse(struct redis_client *c, struct cmd *cmd)
{
	const struct command *def = cmd->def;
	int argc = (int)cmd->argc;
	bool well_formed = def && cmd_arity_ok(cmd);

	/* The parser has discarded its arguments. */
	if (!argc) {
		c->r->counters.too_large++;
		resp_error(&cmd->reply,
			   "ERR the command is too large: the limits are %u arguments and %u KiB",
			   c->r->config.limits.args_max, c->r->config.limits.request_max >> 10);
		return true;
	}
	if (!well_formed && refuse_http(c, cmd))
		return true;
	if (!def) {
		char args[128] = "";
		size_t len = 0;

		c->r->counters.unknown++;
		for (int i = 1; i < argc && len < sizeof(args) - 1; i++)
			len += (size_t)snprintf(args + len, sizeof(args) - len, "'%.*s' ",
						(int)cmd->argv[i].len, cmd->argv[i].data);
		resp_error(&cmd->reply, "ERR unknown command '%.*s', with args beginning with: %s",
			   cmd->argv[0].len < 128 ? (int)cmd->argv[0].len : 128, cmd->argv[0].data,
			   args);
		return true;
	}
	if (!well_formed) {
		resp_error(&cmd->reply, "ERR wrong number of arguments for '%s' command",
			   def->name);
		return true;
	}
	if (!c->authenticated && !(def->flags & CMD_NOAUTH)) {
		resp_error(&cmd->reply, "NOAUTH Authentication required.");
		return true;
	}
	if (c->subs_n && c->proto == 2 && !(def->flags & CMD_SUB)) {
		resp_error(
			&cmd->reply,
			"ERR Can't execute '%s': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / "
			"QUIT / RESET are allowed in this context",
			def->name);
		return true;
	}
	if (c->in_multi && def->flags & CMD_ALONE) {
		if (def->flags & CMD_SUB)
			resp_error(&cmd->reply, "ERR %s is not allowed in transactions", def->name);
		else
			resp_error(&cmd->reply, "ERR Command not allowed inside a transaction");
		return true;
	}
	return refuse_rights(c, cmd) || refuse_busy(c, cmd);
}

static void batch_add(struct redis_client *c, struct cmd *cmd)
{
	if (c->batch) {
		c->batch_last->next = cmd;
	} else {
		c->batch = cmd;
		c->batch_size = (struct batch_size){ 0 };
	}
	c->batch_last = cmd;
	batch_size_add(&c->batch_size, cmd);
	c->running++;
}

static void start(struct redis_client *c, struct cmd *cmd)
{
	cmd->share = c->share;
	cmd->at_maxmemory = cache_full(c->r);
	cmd->db = c->db;
	cmd->db_after = c->db;
	cmd->silent = c->replies_off || c->reply_skip;
	c->reply_skip = false;
	c->last_command = cmd->def ? cmd->def->name : NULL;
	c->r->counters.commands++;
	quota_spend(&c->r->users, c->user, 1, cmd->bytes);
	cmd->reply.proto = c->proto;
	cmd->state = CMD_READY;
	if (refuse(c, cmd)) {
		c->multi_bad = c->multi_bad || c->in_multi;
		watch_ended(c, cmd);
		return;
	}
	if (c->in_multi && !(cmd->def->flags & CMD_NOQUEUE)) {
		multi_queue(c, cmd);
		return;
	}
	cmd->ran = true;
	cmd->took_ns = 0;
	cmd->started_ns = env_now(c->r->config.env);
	tracking_start(c, cmd);
	if (is_exec(cmd) && !exec_prepare(c, cmd))
		return;
	if (cmd->def->flags & CMD_LOCAL) {
		struct call call = cmd_call(cmd, NULL);

		if (cmd->def->exec(&call) != CALL_WAIT)
			return;
		cmd->state = CMD_RUNNING;
		c->posting += !!(cmd->def->flags & CMD_BEHIND);
		c->barrier = cmd->def->flags & CMD_BARRIER;
		return;
	}
	cmd->state = CMD_RUNNING;
	c->barrier = cmd->def->flags & CMD_BARRIER;
	batch_add(c, cmd);
}

/* --- replies -------------------------------------------------------------------- */

/* Count what a command takes now. */
static void hold(struct redis_client *c, struct cmd *cmd, size_t bytes)
{
	c->held += bytes - cmd->held;
	c->r->held += bytes - cmd->held;
	cmd->held = bytes;
}

void cmd_hold(struct cmd *cmd, size_t reply_len)
{
	hold(cmd->client, cmd,
	     cmd->bytes + cmd->argc * sizeof(*cmd->argv) + cmd->queue_bytes + reply_len);
}

void client_charge(struct redis_client *c)
{
	account_set(&c->account, c->held + c->multi_bytes + c->buffered + c->registered +
					 c->watch_bytes +
					 c->parser.args_cap * sizeof(*c->parser.args));
}

void redis_client_buffers(struct redis_client *c, size_t bytes, bool waits, bool taken)
{
	c->buffered = bytes;
	client_charge(c);
	account_output(&c->account, waits, taken);
}

/* Return: false if the client has paused before the end of the reply. */
static bool reply_send(struct redis_client *c, struct cmd *cmd)
{
	while (cmd->sent < cmd->reply.len && !cmd->silent) {
		size_t n = cmd->reply.len - cmd->sent;

		/* A message for a subscriber must not land inside the reply. */
		if (c->paused && !c->subs_n)
			return false;
		if (n > REPLY_PIECE) {
			n = REPLY_PIECE;
			if (cmd->reply.len > REPLY_LONG)
				c->r->buffers.sent_ns = env_now(c->r->config.env);
		}
		c->owner.output(c->owner.ctx, bytes_of(cmd->reply.data + cmd->sent, n));
		cmd->sent += n;
	}
	return true;
}

/* Send what is ready, from the front. Returns true when something was. */
static bool flush(struct redis_client *c)
{
	bool sent = false;

	while (!cds_list_empty(&c->cmds)) {
		struct cmd *cmd = cds_list_first_entry(&c->cmds, struct cmd, node);

		if (cmd->state != CMD_READY || !reply_send(c, cmd))
			break;
		quota_spend(&c->r->users, c->user, 0, cmd->reply.len);
		stats_count(cmd);
		tracking_replied(c, cmd);
		hold(c, cmd, 0);
		cds_list_del(&cmd->node);
		c->cmds_n--;
		cmd_free(cmd);
		sent = true;
	}
	tracking_send(c);
	return sent;
}

static bool room(const struct redis_client *c)
{
	/* What comes behind AUTH may be longer than what a stranger says: it is read later. */
	if (!c->authenticated && c->cmds_n)
		return false;
	if (c->upload.claim.waits || (c->held > REQUEST_LONG && account_is_tight(&c->account)))
		return false;
	return !c->paused && !c->closing && c->held < HELD_MAX &&
	       c->cmds_n < c->r->config.limits.pipeline_max;
}

/* The one behind it, when that waits for its turn; the last word to a client does not. */
static struct cmd *next_of(struct redis_client *c, struct cmd *cmd)
{
	struct cmd *next = cds_list_entry(cmd->node.next, struct cmd, node);

	return cmd->node.next == &c->cmds || next->state != CMD_NEW ? NULL : next;
}

void client_drop_unstarted(struct redis_client *c)
{
	while (c->next) {
		struct cmd *cmd = c->next;

		c->next = next_of(c, cmd);
		hold(c, cmd, 0);
		cds_list_del(&cmd->node);
		c->cmds_n--;
		cmd_free(cmd);
	}
}

/* Start the commands whose turn has come. Return: true if a batch has ended already. */
static bool start_all(struct redis_client *c)
{
	struct cmd *batch;

	while (c->next && !c->paused && may_start(c, c->next)) {
		struct cmd *cmd = c->next;

		c->next = next_of(c, cmd);
		start(c, cmd);
		if (cmd == c->upload.cmd && cmd->state == CMD_RUNNING &&
		    !(cmd->def->flags & CMD_BLOCKS))
			budget_move(&cmd->claim, &c->upload.claim);
		cmd_hold(cmd, cmd->reply.len);
	}
	batch = c->batch;
	c->batch = NULL;
	if (batch)
		work_submit(batch);
	return batch && !c->running;
}

static void pump(struct redis_client *c)
{
	bool progress;

	if (c->pumping)
		return;
	c->pumping = true;
	do {
		progress = start_all(c);
		progress = flush(c) || progress;
	} while (progress && c->next);
	c->pumping = false;
	client_charge(c);
	/* A blocked command of a client that has hung up ends without a reply to wake the owner. */
	if (!c->feeding && ((c->blocked && room(c)) || (c->hung_up && redis_client_closing(c)))) {
		c->blocked = false;
		c->owner.ready(c->owner.ctx);
	}
}

void client_cmd_ready(struct cmd *cmd)
{
	struct redis_client *c = cmd->client;

	budget_return(&cmd->claim);
	if (!c) {
		forwarding_done(cmd);
		garbage_done(cmd);
		cmd_free(cmd);
		return;
	}
	stats_stop_clock(cmd);
	block_free(cmd);
	cmd->state = CMD_READY;
	cmd_hold(cmd, cmd->reply.len);
	if (is_exec(cmd))
		c->db = cmd->db_after;
	if (!(cmd->def->flags & CMD_LOCAL))
		c->running--;
	else if (cmd->def->flags & CMD_BEHIND)
		c->posting--;
	watch_ended(c, cmd);
	if (cmd->def->flags & CMD_BARRIER)
		c->barrier = false;
	/* The replies of a batch are sent together, with the last one that this transaction has. */
	if (!cmd->more_replies)
		pump(c);
}

/* --- requests ------------------------------------------------------------------- */

static bool args_grow(struct resp_parser *p)
{
	uint32_t cap = p->args_cap ? 4 * p->args_cap : ARGS_FIRST;
	struct resp_arg *args = realloc(p->args, cap * sizeof(*args));

	if (!args)
		return false;
	p->args = args;
	p->args_cap = cap;
	return true;
}

static void args_shrink(struct resp_parser *p)
{
	if (p->args_cap <= ARGS_KEEP)
		return;
	free(p->args);
	p->args = NULL;
	p->args_cap = 0;
}

static bool take(struct redis_client *c, const uint8_t *data)
{
	struct cmd *cmd = cmd_new(c->r, c->parser.argc, c->parser.args, data);

	if (!cmd)
		return false;
	cmd->client = c;
	if (c->upload.begun && !c->upload.cmd)
		c->upload.cmd = cmd;
	args_shrink(&c->parser);
	if (cmd->argc)
		cmd_identify(cmd);
	cds_list_add_tail(&cmd->node, &c->cmds);
	c->cmds_n++;
	cmd_hold(cmd, 0);
	if (!c->next)
		c->next = cmd;
	return true;
}

/* The last word to a client that cannot be understood; it comes behind all replies. */
static void bad_request(struct redis_client *c)
{
	struct cmd *cmd = cmd_new(c->r, 0, NULL, NULL);

	c->r->counters.bad_requests++;
	c->closing = true;
	if (!cmd)
		return;
	cmd->client = c;
	cmd->state = CMD_READY;
	resp_error(&cmd->reply, "ERR %s", c->parser.error);
	cds_list_add_tail(&cmd->node, &c->cmds);
	c->cmds_n++;
	pump(c);
}

static struct resp_limits limits_of(const struct redis_client *c)
{
	const struct redis_limits *l = &c->r->config.limits;
	struct resp_limits limits = { l->args_max, l->request_max, c->authenticated };

	if (!c->authenticated && limits.args_max > REDIS_STRANGER_ARGS)
		limits.args_max = REDIS_STRANGER_ARGS;
	if (!c->authenticated && limits.bytes_max > REDIS_STRANGER_BYTES)
		limits.bytes_max = REDIS_STRANGER_BYTES;
	return limits;
}

ssize_t redis_client_feed(struct redis_client *c, uint8_t *data, size_t len)
{
	size_t at = 0, used;

	c->feeding = true;
	c->active_ns = env_now(c->r->config.env);
	while (at < len && room(c)) {
		enum resp_result res;
		bool whole;

		c->parser.limits = limits_of(c);
		res = resp_parse(&c->parser, data + at, len - at, &used);
		whole = res == RESP_TOO_LARGE || (res == RESP_REQUEST && c->parser.argc);
		if (res == RESP_BAD || (whole && !take(c, data + at))) {
			bad_request(c);
			c->feeding = false;
			return -EPROTO;
		}
		if (res == RESP_MORE)
			break;
		at += used;
		/* Commands that arrive together form one batch, so they start after the last. */
		if (!room(c))
			pump(c);
	}
	pump(c);
	upload_update(c);
	c->r->stats.input_bytes += at;
	c->blocked = !c->closing && !room(c);
	c->r->counters.pipeline_full += c->blocked && !c->paused;
	c->feeding = false;
	return (ssize_t)at;
}

void redis_client_end(struct redis_client *c)
{
	c->closing = true;
	/* It must not take an element that it will probably never read. */
	if (c->blocked_cmd) {
		client_drop_unstarted(c);
		block_end(c->blocked_cmd, "");
	}
}

void redis_client_hangup(struct redis_client *c)
{
	c->hung_up = true;
	if (c->blocked_cmd)
		redis_client_end(c);
}

void client_disconnect(struct redis_client *c)
{
	c->killed = true;
	client_drop_unstarted(c);
	redis_client_end(c);
	c->owner.ready(c->owner.ctx);
}

void redis_client_abandon(struct redis_client *c)
{
	redis_client_end(c);
	/* It is checking its keys again, which would take until the deadline of the read. */
	c->killed |= c->blocked_cmd != NULL;
	while (c->next) {
		struct cmd *cmd = c->next;

		c->next = next_of(c, cmd);
		cmd->state = CMD_READY;
		cmd->silent = c->replies_off;
		resp_error(&cmd->reply, "CLUSTERDOWN no majority of a key's replicas responds");
	}
	pump(c);
}

bool redis_client_at_rest(const struct redis_client *c)
{
	return c->blocked_cmd || (!c->cmds_n && !c->in_multi && !c->watch);
}

bool redis_client_discovers(const struct redis_client *c)
{
	return c->last_command && !strcmp(c->last_command, "sentinel");
}

bool redis_client_authenticated(const struct redis_client *c)
{
	return c->authenticated;
}

bool redis_client_blocked(const struct redis_client *c)
{
	return c->blocked;
}

bool redis_client_closing(const struct redis_client *c)
{
	return c->closing && !c->cmds_n;
}

bool redis_client_killed(const struct redis_client *c)
{
	return c->killed;
}

void redis_client_local(struct redis_client *c, const char *addr)
{
	snprintf(c->local, sizeof(c->local), "%s", addr);
}

void redis_client_pause(struct redis_client *c, bool paused)
{
	if (c->paused == paused)
		return;
	c->paused = paused;
	if (!paused)
		pump(c);
}

struct redis_client *redis_client_new(struct redis *r, const struct redis_owner *owner,
				      const char *addr, bool must_log_in)
{
	struct redis_client *c = calloc(1, sizeof(*c));

	if (!c)
		return NULL;
	c->r = r;
	c->parser.grow = args_grow;
	c->owner = *owner;
	c->id = ++r->client_ids;
	snprintf(c->addr, sizeof(c->addr), "%s", addr);
	c->since_ns = env_now(r->config.env);
	c->active_ns = c->since_ns;
	c->pace = (struct env_timer){ .fire = client_resume, .ctx = c };
	c->proto = 2;
	c->must_log_in = must_log_in || r->config.password[0];
	if (!client_enter(c)) {
		client_leave(c);
		free(c);
		return NULL;
	}
	CDS_INIT_LIST_HEAD(&c->multi);
	CDS_INIT_LIST_HEAD(&c->subs);
	CDS_INIT_LIST_HEAD(&c->cmds);
	cds_list_add_tail(&c->node, &r->clients);
	r->clients_n++;
	r->counters.clients++;
	return c;
}

int redis_client_user(struct redis_client *c, const char *name, bool admin)
{
	c->tls = true;
	if (!name)
		return 0;
	if (admin)
		env_log(c->r->config.env, ENV_INFO, ENV_SUB_CONTROL, "audit: admin %s at %s", name,
			c->addr);
	snprintf(c->certified.name, sizeof(c->certified.name), "%s", name);
	c->certified.admin = admin;
	return client_log_in(c, &(struct redis_login){ .user = c->certified }) ? 0 : -EUSERS;
}

const struct xos_id *redis_client_credential(const struct redis_client *c)
{
	return &c->credential;
}

void redis_client_free(struct redis_client *c)
{
	struct cmd *cmd, *next, *sub;

	client_subs_drop(c);
	tracking_client_free(c);
	upload_end(c);
	c->r->held -= c->held;
	cds_list_for_each_entry_safe(cmd, next, &c->cmds, node) {
		cds_list_del(&cmd->node);
		snprintf(cmd->gone_user, sizeof(cmd->gone_user), "%s",
			 c->admin ? "" : client_user(c));
		cmd->client = NULL;
		cds_list_for_each_entry(sub, &cmd->queue, node)
			sub->client = NULL;
		if (cmd->state != CMD_RUNNING || block_idle(cmd))
			cmd_free(cmd);
	}
	client_multi_drop(c);
	client_unwatch(c);
	cds_list_del(&c->node);
	c->r->clients_n--;
	env_timer_cancel(c->r->config.env, &c->pace);
	client_leave(c);
	free(c->parser.args);
	free(c);
}
