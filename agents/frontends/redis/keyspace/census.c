// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The Keyspace section of INFO. Clients send INFO whenever they connect, and to a node that
 * is cut off, so its cost and its wait are bounded. A census reads one page of each database. Of a
 * larger database it takes the numbers of keys as DBSIZE does, and the mean TTL from that page.
 */
#include <frontends/redis/admin/admin.h>

#define CENSUS_KEYS    1024
/* INFO waits this long for a census, and then shows the previous one. */
#define CENSUS_WAIT_NS (250 * ENV_MS)
/* A census of more keys than this is reused for CENSUS_REUSE times the time that it took. */
#define CENSUS_FEW     128
#define CENSUS_REUSE   20
/* In place of the number of a database: the replicas have no counts, so all keys are read. */
#define SCANNING       UINT64_MAX

/* Count the page that starts in database *@db, and advance *@db to the first incomplete one. */
static enum call_result census_page(struct call *c, struct span *s, uint64_t *db)
{
	struct db_count *count = &c->work->scan.counts[*db];
	struct call in = *c;
	struct bytes key;
	uint64_t keys = 0, expires;
	bool whole = !s->more ||
		     (s->n && db_key_split(s->items[s->n - 1].key, &in.db, &key) && in.db > *db);
	enum call_result res;

	memset(count, 0, (REDIS_DATABASES - *db) * sizeof(*count));
	count_page(c->work, s);
	if (whole) {
		*db = s->more ? in.db : REDIS_DATABASES;
		return CALL_DONE;
	}
	in.db = (uint8_t)*db;
	res = db_size(&in, &keys);
	if (res)
		return res;
	expires = c->work->scan.size_count->expiring;
	db_size_stop(c->work);
	if (count->expires)
		count->ttl_ms *= (double)expires / (double)count->expires;
	count->expires = expires;
	count->keys = keys;
	++*db;
	return CALL_DONE;
}

/* Fill in struct work.counts. Return: CALL_FAILED if the replicas cannot count. */
static enum call_result census_count(struct call *c)
{
	uint64_t *db = &c->cmd->sum;
	enum call_result res = CALL_DONE;
	struct work *w = c->work;
	struct span *s;

	w->scan.counts = w->scan.counts ?: work_mem(w, &w->keep, sizeof(c->r->census.count));
	if (!w->scan.counts)
		return CALL_WAIT;
	flush_refresh(c);
	while (*db < REDIS_DATABASES) {
		res = work_list(w, db_start((uint8_t)*db), db_end(REDIS_DATABASES - 1), CENSUS_KEYS,
				&s);
		res = res ?: census_page(c, s, db);
		if (res)
			return res;
		work_forget(w, s);
	}
	return CALL_DONE;
}

enum call_result census_now(struct call *c, const struct db_count **count)
{
	if (!work_strict(c->work) && c->cmd->sum != SCANNING) {
		enum call_result res = census_count(c);

		*count = c->work->scan.counts;
		if (res != CALL_FAILED)
			return res;
		c->cmd->sum = SCANNING;
		c->work->scan.counts = NULL;
	}
	return keys_count(c, 0, REDIS_DATABASES - 1, count);
}

static enum call_result cmd_census(struct call *c)
{
	struct redis_census *census = &c->r->census;
	uint64_t now = env_now(c->r->config.env), keys = 0;
	enum call_result res = census_count(c);

	if (res)
		return res;
	memcpy(census->count, c->work->scan.counts, sizeof(census->count));
	for (uint32_t i = 0; i < REDIS_DATABASES; i++)
		keys += census->count[i].keys;
	census->known = true;
	census->until_ns = keys > CENSUS_FEW ? now + CENSUS_REUSE * (now - c->cmd->started_ns) : 0;
	return CALL_DONE;
}

static const struct command command_census = {
	.name = "census", .exec = cmd_census, .arity = 1, .flags = CMD_LOOSE | CMD_INTERNAL
};

/* A reply may start the client's next INFO, which is not one of these. */
static void waiting_reply(void *ctx)
{
	struct redis *r = ctx;
	CDS_LIST_HEAD(waiting);

	env_timer_cancel(r->config.env, &r->census.timer);
	cds_list_splice(&r->census.waiting, &waiting);
	CDS_INIT_LIST_HEAD(&r->census.waiting);
	while (!cds_list_empty(&waiting)) {
		struct cmd *cmd = cds_list_first_entry(&waiting, struct cmd, wait);
		struct call call = cmd_call(cmd, NULL);

		cds_list_del(&cmd->wait);
		info_reply(&call);
		client_cmd_ready(cmd);
	}
}

bool census_wait(struct cmd *info)
{
	struct redis *r = info->r;
	struct redis_census *census = &r->census;
	uint64_t now = env_now(r->config.env);
	struct cmd *cmd = NULL;

	if (now < census->until_ns)
		return false;
	if (!census->running && !(cmd = cmd_new(r, 0, NULL, NULL)))
		return false;
	cds_list_add_tail(&info->wait, &census->waiting);
	if (!env_timer_armed(&census->timer))
		env_timer_set(r->config.env, &census->timer, CENSUS_WAIT_NS);
	if (!cmd)
		return true;
	cmd->def = &command_census;
	cmd->state = CMD_RUNNING;
	cmd->started_ns = now;
	census->running = true;
	work_submit(cmd);
	return true;
}

void census_done(struct cmd *cmd)
{
	struct redis *r = cmd->r;

	if (cmd->def != &command_census)
		return;
	r->census.running = false;
	env_timer_set(r->config.env, &r->census.timer, 0);
}

void census_init(struct redis *r)
{
	CDS_INIT_LIST_HEAD(&r->census.waiting);
	r->census.timer = (struct env_timer){ .fire = waiting_reply, .ctx = r };
}

void census_exit(struct redis *r)
{
	struct cmd *cmd, *next;

	env_timer_cancel(r->config.env, &r->census.timer);
	cds_list_for_each_entry_safe(cmd, next, &r->census.waiting, wait)
		cmd_free(cmd);
}
