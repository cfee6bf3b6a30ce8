// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The origin has checked the permissions of the commands that it forwards. The delegate runs them as
 * the queue of one internal command, which also writes their replies to the receipt. It checks the
 * commands that scripts call against the permissions of the same user.
 */
#include <frontends/redis/sched/forward.h>

#include <stdio.h>

#include <common/base/minmax.h>
#include <common/base/mutant.h>
#include <common/env/level.h>
#include <frontends/redis/call.h>
#include <kv/api/outage.h>

/* Arguments of a forwarded command. */
#define ARGS_MAX     256
/* No client sees this error: the origin revokes the job, and runs the commands itself. */
#define NOT_EXECUTED "ERR the forwarded commands were not executed"
/* Commands that need their client, or more than their keys. */
#define CMD_STAYS \
	(CMD_LOCAL | CMD_BARRIER | CMD_LOOSE | CMD_INTERNAL | CMD_TOPIC | CMD_SETTING | CMD_CLIENT)

static enum call_result cmd_forwarded(struct call *c);

/* Its only argument is the address of its struct forward_job. Its sum is the number of items that it writes. */
static const struct command command_forwarded =
	COMMAND(forwarded, 1, CMD_INTERNAL | CMD_WRITE, 0, 0, 0);

static bool is_portable(const struct command *def)
{
	return def->exec == cmd_exec || def->exec == cmd_publish ||
	       ((def->first || def->more_keys) && !(def->flags & CMD_STAYS));
}

/* Long transactions stay where their size class and SCRIPT KILL apply. */
static bool is_short(const struct work *w)
{
	return !w->sliced && w->ticket.needed <= CLASS_MEDIUM;
}

static struct forward_job *job_of(const struct cmd *cmd)
{
	struct forward_job *job;

	memcpy(&job, cmd->argv[0].data, sizeof(job));
	return job;
}

static void key_consider(struct redis *r, struct bytes key, struct ring_key *least)
{
	if ((!least->len || bytes_cmp(key, ring_key_bytes(least)) < 0) &&
	    forward_routed(r->forwarder, FORWARD_REDIS, key))
		ring_key_set(least, key);
}

static void keys_consider(const struct cmd *cmd, struct ring_key *least)
{
	uint8_t mem[DHT_KEY_MAX];
	const struct cmd *sub;
	struct bytes key;

	cds_list_for_each_entry(sub, &cmd->queue, node)
		keys_consider(sub, least);
	if (cmd->def->exec == cmd_publish)
		key_consider(cmd->r, publish_key(cmd, mem), least);
	for (uint32_t i = 0; cmd->def->flags & CMD_WRITE && cmd_key(cmd, i, &key); i++)
		key_consider(cmd->r, db_key(cmd->db, key, mem), least);
}

/* Find the first in key order of the declared keys that are contended, so that all nodes choose the same. */
static bool work_route(const struct work *w, struct ring_key *key)
{
	key->len = 0;
	if (!forward_active(w->r->forwarder) || !is_short(w))
		return false;
	for (uint32_t i = 0; i < w->cmds_n; i++) {
		if (w->cmd[i])
			keys_consider(w->cmd[i], key);
	}
	return key->len;
}

static bool may_contend(const struct item *item)
{
	return item->dirty && !item->receipt && item->key.data[0] != REDIS_HIDDEN;
}

/* The votes do not name the key of a conflict. Among several, it is one that has changed since @since_us. */
static void keys_contended(struct work *w, uint64_t since_us)
{
	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];

		if (item->version.counter >= since_us && may_contend(item))
			forward_contended(w->r->forwarder, FORWARD_REDIS, item->key);
	}
}

void forwarding_lost(struct work *w)
{
	uint32_t keys = 0;

	for (uint32_t i = 0; i < w->items_n; i++)
		keys += may_contend(w->item[i]);
	keys_contended(w, keys == 1 ? 0 : w->job.retry.age);
}

void forwarding_committed(struct work *w)
{
	keys_contended(w, w->job.retry.lost ? w->job.retry.age : w->now_us + 1);
	for (uint32_t i = 0; w->commit.reserved_keys && i < w->cmds_n; i++) {
		if (w->cmd[i]->def == &command_forwarded)
			job_of(w->cmd[i])->expected = w->commit.end.version;
	}
}

uint64_t forwarding_linger_ns(struct work *w)
{
	struct ring_key key;
	uint64_t ns;

	if (!work_route(w, &key))
		return 0;
	ns = forward_linger_ns(w->r->forwarder, FORWARD_REDIS, ring_key_bytes(&key));
	/* A delegate waits for the origins of a commit for half of its time. */
	for (uint32_t i = 0; !ns && i < w->items_n; i++) {
		if (w->item[i]->receipt)
			return min_u64((env_now(w->r->config.env) - w->attempt.started_ns) / 2,
				       FORWARD_LINGER_MAX_NS);
	}
	return ns;
}

/* --- the origin ----------------------------------------------------------------- */

/* A name that is mistaken for the option only makes the command run locally. */
static bool may_block(const struct cmd *cmd)
{
	if (!(cmd->def->flags & CMD_BLOCKS))
		return false;
	for (uint32_t i = 1; i < cmd->argc; i++) {
		if (arg_is(cmd->argv[i], "block"))
			return true;
	}
	return !arg_is(cmd->argv[0], "xread") && !arg_is(cmd->argv[0], "xreadgroup");
}

/* A consumer begins to block in a local try. A second try of XREAD would give "$" a later meaning. */
static bool blocks_here(const struct cmd *cmd)
{
	return may_block(cmd) && (!(cmd->def->flags & CMD_WRITE) ||
				  (cmd->block ? block_stays(cmd) : cmd->request.before_reads));
}

static bool is_null(struct bytes reply)
{
	return bytes_eq(reply, bytes_str("*-1\r\n")) || bytes_eq(reply, bytes_str("$-1\r\n")) ||
	       bytes_eq(reply, bytes_str("_\r\n"));
}

/* Each node has its own count of the items, so a delegate would grant the quota a second time. */
static bool has_quota(const struct cmd *cmd)
{
	struct bytes key;

	if (cmd->client->admin || !(cmd->def->flags & CMD_WRITE))
		return false;
	for (uint32_t i = 0; cmd_key(cmd, i, &key); i++) {
		uint32_t at = 0;

		if (acl_quota(cmd->r->config.acl, client_user(cmd->client), key, &at))
			return true;
	}
	return false;
}

/* Only a local transaction tracks a client's reads, and applies NOLOOP to its writes. */
static bool is_tracked(const struct cmd *cmd)
{
	struct bytes key;

	if (!cmd->client->tracker || cmd->def->exec == cmd_exec)
		return false;
	for (uint32_t i = 0; cmd_key(cmd, i, &key); i++) {
		if (tracking_covers(cmd, key))
			return true;
	}
	return (cmd->def->flags & (CMD_WRITE | CMD_SCRIPT)) != CMD_WRITE;
}

static bool cmd_forwards(const struct cmd *cmd)
{
	const struct cmd *sub;

	cds_list_for_each_entry(sub, &cmd->queue, node) {
		if (!cmd_forwards(sub))
			return false;
	}
	return cmd->client && !is_tracked(cmd) && !cmd->watch && !cmd->at_maxmemory &&
	       cmd->argc <= ARGS_MAX && is_portable(cmd->def) && !blocks_here(cmd) &&
	       !has_quota(cmd);
}

/* The delegate may lack the password-file. No user can have this name. */
static const char password_user[] = "(password)";

static const char *forwarded_user(const struct redis_client *c)
{
	return feature_level_reached(c->r->config.env, FEATURE_LEVEL_0_5) && client_by_password(c) ?
		       password_user :
		       client_user(c);
}

static bool cmd_encode(struct buf *list, const struct cmd *cmd, const struct cmd *top,
		       uint64_t epoch)
{
	struct wire_forward_command m = { .db = top->db,
					  .proto = top->reply.proto,
					  .argc = cmd->argc,
					  .queued = cmd != top,
					  .user = bytes_str(forwarded_user(top->client)),
					  .has_user = !top->client->admin,
					  .share = top->share,
					  .has_share = true };
	bool ok = !(cmd->def->flags & CMD_SCRIPT) || script_export(cmd, epoch, &m.source);
	const struct cmd *sub;

	m.has_source = m.source.data;
	ok = ok && forward_list_encode(list, &wire_forward_command_set, &m);
	for (uint32_t i = 0; ok && i < cmd->argc; i++)
		ok = forward_list_add(list, cmd->argv[i]);
	cds_list_for_each_entry(sub, &cmd->queue, node)
		ok = ok && cmd_encode(list, sub, top, epoch);
	return ok;
}

static void replies_recv(void *ctx, int status, struct bytes results, struct dht_version version)
{
	struct work *w = ctx;
	struct bytes reply;
	size_t at = 0;

	w->attempt.call = NULL;
	if (status == -ECANCELED) {
		txn_retry_after(&w->job.retry, 0, work_attempt);
		return;
	}
	for (uint32_t i = 0; !status && i < w->cmds_n; i++) {
		w->cmd[i]->reply.len = 0;
		w->cmd[i]->reply.full = false;
		w->cmd[i]->blocks = NULL;
		if (txn_list_next(results, &at, &reply) != 1 ||
		    !reply_append(&w->cmd[i]->reply, reply))
			status = -ETIMEDOUT;
		else if (may_block(w->cmd[i]))
			block_forwarded(w->cmd[i], is_null(reply));
		if (w->cmd[i]->reply.len)
			tracking_forwarded(w->cmd[i], &version);
	}
	if (!status)
		staged_import(w->r, results, at);
	work_end(w, status);
}

static struct forward_call *work_send(struct work *w, struct bytes key)
{
	uint64_t epoch = forward_epoch(w->r->forwarder, FORWARD_REDIS, key);
	uint8_t mem[WIRE_FORWARD_LIST_LEN];
	struct buf list = buf_of(mem, sizeof(mem));

	for (uint32_t i = 0; i < w->cmds_n; i++) {
		if (!cmd_forwards(w->cmd[i]) || !cmd_encode(&list, w->cmd[i], w->cmd[i], epoch))
			return NULL;
	}
	return forward_send(w->r->forwarder, FORWARD_REDIS, key, buf_bytes(&list), &w->job.retry,
			    w->job.retry.deadline_ns, replies_recv);
}

bool forwarding_start(struct work *w)
{
	struct forwarder *f = w->r->forwarder;
	struct ring_key key;
	bool local = false;

	if (!work_route(w, &key))
		return false;
	for (uint32_t i = 0; i < w->cmds_n; i++)
		local |= w->cmd[i]->def != &command_forwarded;
	if (local && forward_wanted(f, FORWARD_REDIS, ring_key_bytes(&key)))
		w->attempt.call = work_send(w, ring_key_bytes(&key));
	return w->attempt.call;
}

/* --- the delegate --------------------------------------------------------------- */

/* A first attempt assumes the version of the receipt, which the votes validate. */
static enum call_result receipt_expect(struct call *c, const struct forward_job *job)
{
	struct work *w = c->work;
	uint64_t until_ms = job->until / US_IN_MS;
	struct item *item;

	if (!is_short(w) || dht_key_lost(w->r->config.dht, forward_receipt(job)))
		return call_error(c, NOT_EXECUTED);
	item = work_item(w, forward_receipt(job));
	if (!item)
		return CALL_WAIT;
	item->receipt = w->commit.reserved_keys = true;
	if (!item->known && !w->job.retry.lost) {
		item->known = true;
		item->version = job->expected;
	}
	if (work_get_brief(w, item->key, &item))
		return CALL_WAIT;
	if (w->now_ms >= until_ms ||
	    (dht_version_cmp(&item->version, &job->expected) && !MUTANT(redis_receipt_replaced)))
		return call_error(c, NOT_EXECUTED);
	if (!w->exec.until_ms || until_ms < w->exec.until_ms)
		w->exec.until_ms = until_ms;
	return CALL_DONE;
}

static void client_set(struct cmd *cmd, struct redis_client *client)
{
	struct cmd *sub;

	cmd->client = client;
	cds_list_for_each_entry(sub, &cmd->queue, node)
		sub->client = client;
}

/* This also starts the counts by which key_quotas_apply() notices a quota. */
static bool rights_pending(struct redis_client *caller, const struct cmd *cmd)
{
	bool pending = cmd_rights_pending(caller, cmd);
	const struct cmd *sub;

	cds_list_for_each_entry(sub, &cmd->queue, node)
		pending |= cmd_rights_pending(caller, sub);
	return pending;
}

/* The pass does not run in slices, so it cannot pause while @caller stands in for the client. */
static enum call_result call_as_user(struct call *c, struct cmd *sub)
{
	struct redis_client caller = { .r = c->r,
				       .addr = "another node",
				       .proto = sub->reply.proto,
				       .admin = !sub->gone_user[0] || MUTANT(forward_as_admin),
				       .authenticated = true,
				       .share = sub->share };
	enum call_result res;
	const char *user;

	xassert(!c->work->slices);
	caller.by_password = !strcmp(sub->gone_user, password_user);
	user = caller.by_password ? ACL_DEFAULT_USER : sub->gone_user;
	memcpy(caller.known_as, user, strnlen(user, sizeof(caller.known_as) - 1));
	memcpy(c->cmd->gone_user, caller.known_as, sizeof(caller.known_as));
	if (rights_pending(&caller, sub))
		return CALL_WAIT;
	c->db = sub->db;
	c->reply->proto = caller.proto;
	c->work->exec.forwarded = true;
	client_set(sub, &caller);
	res = call_queued(c, sub, c->reply);
	client_set(sub, NULL);
	c->work->exec.forwarded = false;
	return res;
}

/* The origin announces the messages, so that those of one connection stay in order. */
static bool messages_append(struct call *c)
{
	uint8_t mem[WIRE_FORWARD_LIST_LEN];
	struct buf list = buf_of(mem, sizeof(mem));

	return staged_export(c->work, &list) && reply_append(c->reply, buf_bytes(&list));
}

static uint32_t items_written(const struct work *w)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < w->items_n; i++)
		n += w->item[i]->dirty && w->item[i]->writer == w->at;
	return n;
}

/* The reply is the list of the replies of its queue, and of the messages that these have published. */
static enum call_result cmd_forwarded(struct call *c)
{
	const struct forward_job *job = job_of(c->cmd);
	enum call_result res = receipt_expect(c, job);
	struct resp_reply *list = c->reply;
	struct cmd *sub;

	if (res == CALL_FAILED)
		return res;
	staged_export(c->work, NULL);
	cds_list_for_each_entry(sub, &c->cmd->queue, node) {
		size_t at = list->len;

		if (!slices_continue(c->work))
			return CALL_WAIT;
		if (!reply_append(list, bytes_of("\0\0\0", 4)))
			break;
		if (call_as_user(c, sub) == CALL_WAIT)
			res = CALL_WAIT;
		be32_store(list->data + at, (uint32_t)(list->len - at - 4));
	}
	if (res)
		return res;
	if (list->full || !messages_append(c) || list->len > WIRE_FORWARD_LIST_LEN)
		return call_refuse(c, NOT_EXECUTED);
	c->cmd->sum = items_written(c->work);
	return work_put(c->work, forward_receipt(job), bytes_of(list->data, list->len));
}

void forwarding_done(struct cmd *cmd)
{
	struct bytes reply = bytes_of(cmd->reply.data, cmd->reply.len);

	if (cmd->def != &command_forwarded)
		return;
	/* An error has replaced the list, which starts with a zero byte. */
	if (bytes_has_prefix(reply, bytes_str("-")))
		reply.len = 0;
	job_of(cmd)->idle = reply.len && !cmd->sum;
	forward_respond(cmd->r->forwarder, job_of(cmd), reply, job_of(cmd)->expected);
}

/* Add the command at *@at to @batch. Return: false if it is malformed, or without memory. */
static bool cmd_decode(struct cmd *batch, struct bytes list, size_t *at)
{
	struct resp_arg args[ARGS_MAX];
	struct wire_forward_command m;
	struct cmd *cmd, *parent = batch;
	struct bytes element;

	if (!forward_list_decode(list, at, &wire_forward_command_set, &m) || !m.argc ||
	    m.argc > ARGS_MAX || m.db >= REDIS_DATABASES ||
	    (m.has_source && !script_import(batch->r, m.source)))
		return false;
	for (uint32_t i = 0; i < m.argc; i++) {
		if (txn_list_next(list, at, &element) != 1)
			return false;
		args[i] = (struct resp_arg){ (uint32_t)(*at - element.len), (uint32_t)element.len };
	}
	cmd = cmd_new(batch->r, m.argc, args, list.data);
	if (!cmd)
		return false;
	if (m.queued && !cds_list_empty(&batch->queue))
		parent = cds_list_entry(batch->queue.prev, struct cmd, node);
	cds_list_add_tail(&cmd->node, &parent->queue);
	batch->db = cmd->db = m.db;
	cmd->reply.proto = m.proto;
	if (m.has_user)
		snprintf(cmd->gone_user, sizeof(cmd->gone_user), "%.*s", (int)m.user.len,
			 m.user.data);
	batch->share = cmd->share = m.share;
	cmd_identify(cmd);
	return cmd->def && is_portable(cmd->def) && cmd_arity_ok(cmd) &&
	       m.queued == (parent->def->exec == cmd_exec);
}

static bool job_serve(void *ctx, struct forward_job *job, struct bytes key, struct bytes operations)
{
	struct cmd *batch =
		cmd_new(ctx, 1, &(struct resp_arg){ 0, sizeof(job) }, (const uint8_t *)&job);
	size_t at = 0;

	if (!batch)
		return false;
	batch->def = &command_forwarded;
	do {
		if (!cmd_decode(batch, operations, &at)) {
			cmd_free(batch);
			return false;
		}
	} while (at < operations.len);
	batch->state = CMD_RUNNING;
	work_submit(batch);
	return true;
}

void forwarding_init(struct redis *r)
{
	r->forwarder = txns_forwarder(r->config.txns);
	forward_register(r->forwarder, FORWARD_REDIS, job_serve, r);
}

void forwarding_exit(struct redis *r)
{
	forward_register(r->forwarder, FORWARD_REDIS, NULL, NULL);
}
