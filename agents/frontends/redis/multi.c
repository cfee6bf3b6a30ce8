// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * MULTI, EXEC, WATCH: commands that are one transaction, over any keys on any
 * nodes. What is queued runs like any command, again from the start when
 * something has to be read; a watched key is compared by its version, and is
 * validated at the commit like all that was read.
 */
#include <frontends/redis/call.h>

/* Keep a command for EXEC; another one says so to the client. */
void multi_queue(struct redis_client *c, struct cmd *cmd)
{
	size_t bytes = cmd->bytes + cmd->argc * sizeof(struct bytes) + sizeof(*cmd);
	size_t max = c->r->config.limits.multi_bytes_max;
	struct cmd *copy;
	uint8_t *mem;
	size_t mem_cap;

	if (c->multi_bytes + bytes > max || c->r->multi_bytes + bytes > MULTI_ALL_TIMES * max) {
		c->r->counters.multi_full++;
		c->multi_bad = true;
		resp_error(
			&cmd->reply,
			"ERR the transaction is too long: queued commands may take %zu KiB for one client and %zu KiB for all",
			max >> 10, MULTI_ALL_TIMES * max >> 10);
		return;
	}
	if (c->multi_bytes + bytes > REQUEST_LONG && !account_admits(&c->account, bytes)) {
		c->r->counters.multi_full++;
		c->multi_bad = true;
		resp_error(&cmd->reply,
			   "TRYAGAIN this user has used up its share of limits.client-mib");
		return;
	}
	copy = cmd_new(c->r, 0, NULL, NULL);
	if (!copy) {
		c->multi_bad = true;
		resp_error(&cmd->reply, "ERR out of memory");
		return;
	}
	c->multi_bytes += bytes;
	c->r->multi_bytes += bytes;
	c->multi_n++;
	c->multi_consumes |= cmd_consumes(cmd);
	copy->def = cmd->def;
	copy->number = cmd->number;
	copy->db = cmd->db;
	copy->share = cmd->share;
	copy->bytes = cmd->bytes;
	copy->argc = cmd->argc;
	copy->argv = cmd->argv;
	/* One that was used before brings memory of its own: it is kept in exchange. */
	mem = copy->mem;
	mem_cap = copy->mem_cap;
	copy->mem = cmd->mem;
	copy->mem_cap = cmd->mem_cap;
	copy->client = c;
	cmd->mem = mem;
	cmd->mem_cap = mem_cap;
	cmd->argc = 0;
	cds_list_add_tail(&copy->node, &c->multi);
	resp_simple(&cmd->reply, "QUEUED");
}

void client_unwatch(struct redis_client *c)
{
	watches_free(c->watch);
	c->watch = NULL;
	index_clear(&c->watched);
	c->watch_bytes = 0;
	c->watch_refused = false;
}

/* A pipelining client sends EXEC before it reads the reply to WATCH: remember a failure. */
void watch_ended(struct redis_client *c, const struct cmd *cmd)
{
	if (cmd->def && cmd->def->exec == cmd_watch && cmd->argc > 1 && !c->in_multi &&
	    !bytes_has_prefix(bytes_of(cmd->reply.data, cmd->reply.len), bytes_str("+OK")))
		c->watch_refused = true;
}

void client_multi_drop(struct redis_client *c)
{
	struct cmd *cmd, *next;

	cds_list_for_each_entry_safe(cmd, next, &c->multi, node)
		cmd_free(cmd);
	CDS_INIT_LIST_HEAD(&c->multi);
	c->in_multi = false;
	c->multi_bad = false;
	c->multi_consumes = false;
	c->multi_n = 0;
	c->r->multi_bytes -= c->multi_bytes;
	c->multi_bytes = 0;
}

/* Write the reply and return true if the queued commands must not run. */
static bool exec_refused(struct redis_client *c, struct cmd *cmd)
{
	struct cmd *sub;

	if (c->multi_bad) {
		resp_error(&cmd->reply,
			   "EXECABORT Transaction discarded because of previous errors.");
		return true;
	}
	if (c->watch_refused) {
		resp_error(&cmd->reply, EXEC_ABORTED "a previous WATCH failed");
		return true;
	}
	/* Permissions and quotas may have changed since the commands were queued. */
	cds_list_for_each_entry(sub, &c->multi, node) {
		const char *denied = cmd_denied(c, sub);

		if (!denied)
			continue;
		resp_error(&cmd->reply, EXEC_ABORTED "%s", denied);
		return true;
	}
	return false;
}

/* EXEC takes the queue and the watched keys over; the reply is written when it cannot. */
bool exec_prepare(struct redis_client *c, struct cmd *cmd)
{
	if (!c->in_multi) {
		resp_error(&cmd->reply, "ERR EXEC without MULTI");
		return false;
	}
	if (exec_refused(c, cmd)) {
		client_multi_drop(c);
		client_unwatch(c);
		return false;
	}
	cds_list_splice(&c->multi, &cmd->queue);
	cmd->queue_bytes = c->multi_bytes;
	CDS_INIT_LIST_HEAD(&c->multi);
	client_multi_drop(c);
	cmd->watch = c->watch;
	c->watch = NULL;
	c->watch_bytes = 0;
	index_clear(&c->watched);
	return true;
}

enum call_result cmd_multi(struct call *c)
{
	struct redis_client *client = c->cmd->client;

	if (client->in_multi)
		return call_error(c, "ERR MULTI calls can not be nested");
	client->in_multi = true;
	resp_simple(c->reply, "OK");
	return CALL_DONE;
}

enum call_result cmd_discard(struct call *c)
{
	struct redis_client *client = c->cmd->client;

	if (!client->in_multi)
		return call_error(c, "ERR DISCARD without MULTI");
	client_multi_drop(client);
	client_unwatch(client);
	resp_simple(c->reply, "OK");
	return CALL_DONE;
}

enum call_result cmd_unwatch(struct call *c)
{
	if (c->cmd->client && !c->nested)
		client_unwatch(c->cmd->client);
	resp_simple(c->reply, "OK");
	return CALL_DONE;
}

/* Is it there, and its time over? */
static bool is_over(struct work *w, const struct item *item)
{
	struct redis_value v;
	struct bytes key;
	uint8_t db;

	if (!item->found)
		return false;
	if (db_key_split(item->key, &db, &key) && flush_hides(w->r, db, &item->version))
		return true;
	redis_value_decode(item->old, &v);
	return work_expired(w, &v);
}

/* Remember the version of a key; of a key that is watched already that of the first time. */
static bool watch_add(struct redis_client *client, struct bytes key, const struct item *item,
		      bool over, uint64_t hash)
{
	struct watch *watch;

	index_for_each_hash(watch, &client->watched, hash, index) {
		if (bytes_eq(watch->key, key))
			return true;
	}
	watch = client->watched.n < WATCH_MAX ? malloc(sizeof(*watch) + key.len) : NULL;
	if (!watch)
		return false;
	*watch = (struct watch){ .next = client->watch,
				 .key = bytes_of(watch->mem, key.len),
				 .over = over,
				 .absent = !item->found,
				 .version = item->version };
	memcpy(watch->mem, key.data, key.len);
	client->watch = watch;
	index_add(&client->watched, &watch->index, hash);
	client->watch_bytes += sizeof(*watch) + key.len;
	return true;
}

enum call_result cmd_watch(struct call *c)
{
	struct redis_client *client = c->cmd->client;
	enum call_result res;
	uint8_t room[DHT_KEY_MAX];
	struct item *item;

	if (client && client->in_multi)
		return call_error(c, "ERR WATCH inside MULTI is not allowed");
	res = flush_refresh(c);
	for (uint32_t i = 1; i < c->argc; i++) {
		if (key_check(c, c->argv[i]))
			return CALL_FAILED;
		if (work_get_brief(c->work, db_key(c->db, c->argv[i], room), &item))
			res = CALL_WAIT;
	}
	for (uint32_t i = 1; i < c->argc && !res && client; i++) {
		res = work_get_brief(c->work, db_key(c->db, c->argv[i], room), &item);
		if (!res && !watch_add(client, item->key, item, is_over(c->work, item),
				       cmd_hash(c->r, c->argv[i]) + c->db))
			return call_refuse(c, "ERR too many keys are watched: the limit is 100000");
	}
	if (!res)
		resp_simple(c->reply, "OK");
	return res;
}

/* One whose time was over is gone whether it was removed since or not; one whose time is over now is too. */
static bool watch_changed(struct work *w, const struct watch *watch, const struct item *item)
{
	/* By a command before this one that shares the transaction. */
	if (item->dirty)
		return !watch->over || item->exists;
	/* Its tombstone has been collected. */
	if (watch->absent && !item->version.counter)
		return false;
	if (dht_version_cmp(&item->version, &watch->version))
		return !watch->over || item->found;
	return !watch->over && is_over(w, item);
}

/* Has a watched key changed? */
static enum call_result watches_check(struct call *c, bool *changed)
{
	enum call_result res = c->cmd->watch ? flush_refresh(c) : CALL_DONE;

	*changed = false;
	for (const struct watch *watch = c->cmd->watch; watch; watch = watch->next) {
		struct item *item;

		if (work_get_brief(c->work, watch->key, &item)) {
			res = CALL_WAIT;
			continue;
		}
		*changed = *changed || watch_changed(c->work, watch, item);
	}
	return res;
}

enum call_result cmd_exec(struct call *c)
{
	enum call_result res;
	struct cmd *sub;
	bool changed;
	size_t n = 0;

	res = watches_check(c, &changed);
	if (res)
		return res;
	if (changed) {
		resp_null_array(c->reply);
		return CALL_DONE;
	}
	cds_list_for_each_entry(sub, &c->cmd->queue, node)
		n++;
	resp_array(c->reply, n);
	cds_list_for_each_entry(sub, &c->cmd->queue, node) {
		if (!slices_continue(c->work))
			break;
		if (!res && !c->consumed && cmd_oom(c->cmd, sub))
			return call_refuse(c, OOM_ERROR);
		/* An error of Redis fails one command; call_refuse() fails all of them. */
		if (call_queued(c, sub, c->reply) == CALL_WAIT)
			res = CALL_WAIT;
	}
	return res;
}
