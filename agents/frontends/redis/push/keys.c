// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The keys that clients have read, and the changes that invalidate them. Keys are compared by a
 * 64-bit keyed hash of their stored form.
 *
 * A key is tracked when its reply is sent, so an invalidation never precedes the value. A change
 * that was reported between the read and the reply is found in a table of recent changes.
 */
#include <frontends/redis/push/tracking.h>

#include <common/base/bounds.h>
#include <common/base/mutant.h>
#include <frontends/redis/sched/forward.h>

#define RECENT_SLOTS 65536
#define OWN_SLOTS    4096

/* What a command has read. In struct cmd.reads, each is followed by the name. */
struct key_read {
	uint64_t hash;
	struct dht_version version;
	size_t len;
};

struct tracked_key {
	struct index_node by_key;
	struct index_node by_reader;
	struct cds_list_head of_tracker;
	struct cds_list_head lru;
	struct tracker *tracker;
	struct dht_version version;
	size_t len;
	uint8_t name[] counted_by(len);
};

/**
 * struct recent - the last key that has changed among those of a slot
 * @hash: the key
 * @newest: its newest version
 * @reported: the newest that another node has written; each replica reports it
 * @changed_ns: when the last change arrived
 * @evicted_ns: the same for the other keys of the slot
 */
struct recent {
	uint64_t hash;
	struct dht_version newest;
	struct dht_version reported;
	uint64_t changed_ns;
	uint64_t evicted_ns;
};

/* @own has the versions of this node's last commits, whose keys are invalidated without a report. */
struct key_table {
	struct index by_key;
	struct index by_reader;
	struct cds_list_head lru;
	size_t bytes;
	uint64_t lost_ns;
	struct recent recent[RECENT_SLOTS];
	struct dht_version own[OWN_SLOTS];
};

struct key_table *key_table_new(void)
{
	struct key_table *table = calloc(1, sizeof(*table));

	if (table)
		CDS_INIT_LIST_HEAD(&table->lru);
	return table;
}

void key_table_free(struct key_table *table)
{
	index_clear(&table->by_key);
	index_clear(&table->by_reader);
	free(table);
}

static void key_forget(struct key_table *table, struct tracked_key *k)
{
	index_del(&table->by_key, &k->by_key);
	index_del(&table->by_reader, &k->by_reader);
	cds_list_del(&k->of_tracker);
	cds_list_del(&k->lru);
	table->bytes -= sizeof(*k) + k->len;
	free(k);
}

void keys_forget(struct tracker *t)
{
	struct tracked_key *k, *next;

	cds_list_for_each_entry_safe(k, next, &t->keys, of_tracker)
		key_forget(t->client->r->tracking->table, k);
}

void tracking_read(struct call *c, struct bytes name, const struct item *item)
{
	struct work *w = c->work;
	struct key_read read;
	struct cmd *cmd;

	if (!c->r->tracking || c->cmd->def->flags & CMD_WRITE)
		return;
	cmd = c->nested ? w->cmd[w->at] : c->cmd;
	if (!cmd->tracked)
		return;
	read = (struct key_read){ cmd_hash(c->r, item->key), item->version, name.len };
	cmd->reads.full |= cmd->reads.len > TRACKING_PENDING_MAX;
	if (!cmd->reads.full && reply_append(&cmd->reads, bytes_of(&read, sizeof(read))))
		reply_append(&cmd->reads, name);
}

static bool read_is_stale(const struct key_table *table, const struct key_read *read,
			  uint64_t started_ns)
{
	const struct recent *slot = &table->recent[read->hash % RECENT_SLOTS];

	if (MUTANT(redis_tracking_races))
		return false;
	return table->lost_ns >= started_ns || slot->evicted_ns >= started_ns ||
	       (slot->hash == read->hash && slot->changed_ns >= started_ns &&
		dht_version_cmp(&slot->newest, &read->version) > 0);
}

/* A key that is read again keeps its older version. Return: false without memory. */
static bool key_track(struct tracker *t, const struct key_read *read, struct bytes name)
{
	struct key_table *table = t->client->r->tracking->table;
	uint64_t reader_hash = read->hash + t->client->id;
	struct index_node *node = index_find(&table->by_reader, reader_hash, NULL);
	struct tracked_key *k;

	if (node) {
		k = caa_container_of(node, struct tracked_key, by_reader);
		cds_list_del(&k->lru);
	} else {
		k = malloc(sizeof(*k) + name.len);
		if (!k)
			return false;
		*k = (struct tracked_key){ .tracker = t,
					   .version = read->version,
					   .len = name.len };
		memcpy(k->name, name.data, name.len);
		index_add(&table->by_key, &k->by_key, read->hash);
		index_add(&table->by_reader, &k->by_reader, reader_hash);
		cds_list_add_tail(&k->of_tracker, &t->keys);
		table->bytes += sizeof(*k) + name.len;
	}
	cds_list_add_tail(&k->lru, &table->lru);
	return true;
}

void keys_track(struct tracker *t, const struct cmd *cmd)
{
	struct key_table *table = cmd->r->tracking->table;
	struct tracked_key *k, *next;
	struct key_read read;

	if (cmd->reads.full) {
		invalidate_all(t);
		return;
	}
	for (size_t at = 0; at < cmd->reads.len; at += sizeof(read) + read.len) {
		struct bytes name;

		memcpy(&read, cmd->reads.data + at, sizeof(read));
		name = bytes_of(cmd->reads.data + at + sizeof(read), read.len);
		if (read_is_stale(table, &read, cmd->started_ns) || !key_track(t, &read, name))
			invalidate_name(t, name, false);
	}
	cds_list_for_each_entry_safe(k, next, &table->lru, lru) {
		if (table->bytes <= TRACKING_BYTES_MAX)
			break;
		cmd->r->counters.tracking_evicted++;
		invalidate_name(k->tracker, bytes_of(k->name, k->len), false);
		key_forget(table, k);
	}
}

bool tracking_covers(const struct cmd *cmd, struct bytes name)
{
	uint8_t mem[DHT_KEY_MAX];
	uint64_t hash = cmd_hash(cmd->r, db_key(cmd->db, name, mem)) + cmd->client->id;

	return cmd->client->tracker->flags & TRACK_BCAST ||
	       index_find(&cmd->r->tracking->table->by_reader, hash, NULL);
}

static bool wants(const struct tracker *t, const struct redis_client *writer)
{
	return t->client != writer || !(t->flags & TRACK_NOLOOP);
}

/* The stored form of a long key has only the start of its name, so the client cannot be sent that. */
static void prefixes_invalidate(struct tracker *t, struct bytes name)
{
	struct bytes rest = names_of(&t->prefixes);
	bool abbreviated = name_is_abbreviated(name);
	struct listed_name prefix;

	while (names_next(&rest, &prefix)) {
		if (abbreviated && prefix.name.len > NAME_HEAD_LEN)
			prefix.name.len = NAME_HEAD_LEN;
		if (!bytes_has_prefix(name, prefix.name))
			continue;
		if (abbreviated)
			invalidate_all(t);
		else if (client_may(t->client, ACL_READ, name))
			invalidate_name(t, name, t->names.len && t->group == rest.len);
		t->group = rest.len;
		return;
	}
}

static void broadcast(struct redis *r, struct bytes key, const struct redis_client *writer)
{
	struct bytes name;
	struct tracker *t;
	uint8_t db;

	if (!db_key_split(key, &db, &name))
		return;
	cds_list_for_each_entry(t, &r->tracking->bcast, bcast) {
		if (wants(t, writer))
			prefixes_invalidate(t, name);
	}
}

static struct recent *recent_get(struct key_table *table, uint64_t hash)
{
	struct recent *slot = &table->recent[hash % RECENT_SLOTS];

	if (slot->hash != hash)
		*slot = (struct recent){ .hash = hash, .evicted_ns = slot->changed_ns };
	return slot;
}

/* @writer is the client of this node that has made the change, or NULL. */
static void readers_invalidate(struct redis *r, struct recent *slot,
			       const struct dht_version *version, const struct redis_client *writer)
{
	struct key_table *table = r->tracking->table;
	struct index_node *node = index_find(&table->by_key, slot->hash, NULL);

	slot->changed_ns = env_now(r->config.env);
	if (dht_version_cmp(version, &slot->newest) > 0)
		slot->newest = *version;
	while (node) {
		struct tracked_key *k = caa_container_of(node, struct tracked_key, by_key);

		node = index_find(&table->by_key, slot->hash, node);
		/* With NOLOOP the key stays tracked: an earlier change may not be reported yet. */
		if (dht_version_cmp(version, &k->version) <= 0 || !wants(k->tracker, writer))
			continue;
		invalidate_name(k->tracker, bytes_of(k->name, k->len), false);
		key_forget(table, k);
	}
}

void key_reported(void *r, struct bytes key, const struct dht_version *version)
{
	struct key_table *table = ((struct redis *)r)->tracking->table;
	struct recent *slot;

	if (!dht_version_cmp(&table->own[version->writer % OWN_SLOTS], version))
		return;
	slot = recent_get(table, cmd_hash(r, key));
	if (dht_version_cmp(version, &slot->reported) <= 0)
		return;
	slot->reported = *version;
	readers_invalidate(r, slot, version, NULL);
	broadcast(r, key, NULL);
}

/* Return: the client of all commands of the transaction, or NULL if it has several. */
static const struct redis_client *sole_client(const struct work *w)
{
	for (uint32_t i = 1; i < w->cmds_n; i++) {
		if (w->cmd[i]->client != w->cmd[0]->client)
			return NULL;
	}
	return w->cmd[0]->client;
}

static void key_written(struct redis *r, struct bytes key, const struct dht_version *version,
			const struct redis_client *writer)
{
	struct recent *slot;

	if (dht_key_reserved(key) || bytes_cmp(key, r->tracking->changes.to) >= 0)
		return;
	slot = recent_get(r->tracking->table, cmd_hash(r, key));
	if (!dht_version_cmp(version, &slot->reported))
		return;
	readers_invalidate(r, slot, version, writer);
	broadcast(r, key, writer);
}

/* The owners' reports still apply: the declared keys need not be those that were written. */
void tracking_forwarded(const struct cmd *cmd, const struct dht_version *version)
{
	uint8_t mem[DHT_KEY_MAX];
	const struct cmd *sub;
	struct bytes name;

	if (!cmd->r->tracking || !cmd->r->tracking->changes.state)
		return;
	cds_list_for_each_entry(sub, &cmd->queue, node)
		tracking_forwarded(sub, version);
	for (uint32_t i = 0; cmd->def->flags & CMD_WRITE && cmd_key(cmd, i, &name); i++)
		key_written(cmd->r, db_key(cmd->db, name, mem), version, NULL);
}

void tracking_committed(struct work *w)
{
	const struct dht_version *version = &w->commit.end.version;
	struct tracking *all = w->r->tracking;
	const struct redis_client *writer;

	if (!all || !all->changes.state || !version->counter)
		return;
	writer = sole_client(w);
	all->table->own[version->writer % OWN_SLOTS] = *version;
	for (uint32_t i = 0; i < w->items_n; i++) {
		if (item_writes(w->item[i]) && !w->item[i]->receipt)
			key_written(w->r, w->item[i]->key, version, writer);
	}
}

void keys_lost(struct redis *r, bool always)
{
	struct tracker *t;

	if (!r->tracking)
		return;
	r->tracking->table->lost_ns = env_now(r->config.env);
	cds_list_for_each_entry(t, &r->tracking->trackers, node) {
		if ((always && t->flags && !t->starting) || !cds_list_empty(&t->keys) ||
		    !cds_list_empty(&t->bcast))
			invalidate_all(t);
		keys_forget(t);
	}
}
