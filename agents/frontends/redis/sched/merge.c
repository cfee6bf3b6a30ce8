// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/sched/merge.h>

#include <frontends/redis/call.h>
#include <frontends/redis/redis_priv.h>

/* A longer command is not merged, because the others would wait for its values. */
#define COMMAND_BYTES_MAX 4096
/* With fewer keys, the key lists in the votes cost more than is saved. Fewer clients are better served in parallel. */
#define KEYS_MIN	  8
#define BATCHES_MIN	  16

/* The keys of a batch. */
struct key_range {
	struct bytes low;
	struct bytes high;
	uint32_t n;
	uint8_t db;
};

/* Return: false unless the command only replaces strings in the database of @keys. */
static bool keys_add(struct key_range *keys, const struct cmd *cmd)
{
	const struct cmd *sub;
	struct bytes key;

	if (cmd->def->exec == cmd_exec && !cmd->watches_n) {
		cds_list_for_each_entry(sub, &cmd->queue, node) {
			if (!keys_add(keys, sub))
				return false;
		}
		return true;
	}
	if (!(cmd->def->flags & CMD_REPLACES) || cmd->bytes > COMMAND_BYTES_MAX ||
	    cmd->db != keys->db)
		return false;
	for (uint32_t i = 0; cmd_key(cmd, i, &key); i++) {
		if (!keys->n || bytes_cmp(key, keys->low) < 0)
			keys->low = key;
		if (!keys->n++ || bytes_cmp(key, keys->high) > 0)
			keys->high = key;
	}
	return true;
}

uint64_t merge_owners(const struct cmd *batch)
{
	uint8_t low[DHT_KEY_MAX], high[DHT_KEY_MAX];
	struct key_range keys = { .db = batch->db };
	const struct redis *r = batch->r;

	if (r->merging.batches < BATCHES_MIN || env_now(r->config.env) < r->merging.paused_until_ns)
		return 0;
	for (const struct cmd *cmd = batch; cmd; cmd = cmd->next) {
		if (!keys_add(&keys, cmd) || keys.n >= MERGE_KEYS)
			return 0;
	}
	if (keys.n < KEYS_MIN || keys.low.len > DB_KEY_MAX || keys.high.len > DB_KEY_MAX)
		return 0;
	return dht_owners_mark(r->config.dht, db_key(keys.db, keys.low, low),
			       db_key(keys.db, keys.high, high));
}

struct work *merge_find(struct redis *r, uint64_t owners)
{
	struct work *w;

	cds_list_for_each_entry(w, &r->merging.works, turn) {
		if (w->owners == owners)
			return w;
	}
	return NULL;
}

void merge_open(struct work *w, uint64_t owners)
{
	struct merging *m = &w->r->merging;

	w->owners = owners;
	cds_list_add_tail(&w->turn, &m->works);
	if (!env_timer_armed(&m->timer))
		env_timer_set(w->r->config.env, &m->timer, 0);
}

void merge_lost(const struct work *w)
{
	if (w->owners && w->class.batches > 1)
		w->r->merging.paused_until_ns = env_now(w->r->config.env) + MERGE_PAUSE_NS;
}

static void merge_fire(void *ctx)
{
	struct redis *r = ctx;

	batches_plug(r);
	batches_start(&r->merging.works);
	batches_unplug(r);
}

void merge_init(struct redis *r)
{
	CDS_INIT_LIST_HEAD(&r->merging.works);
	r->merging.timer = (struct env_timer){ .fire = merge_fire, .ctx = r };
}

void merge_exit(struct redis *r)
{
	env_timer_cancel(r->config.env, &r->merging.timer);
}
