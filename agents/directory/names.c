// SPDX-License-Identifier: GPL-2.0-or-later
/* The namespaces as this node knows them: read from the grid when they are needed. */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <directory/expire.h>
#include <kv/api/outage.h>

/* They are read again after this time; sooner for one that another node may just have made. */
#define FRESH_NS   (10 * ENV_SEC)
#define UNKNOWN_NS (100 * ENV_MS)

/* The ring needs no cutoffs: its records are removed before a name is used again. */
static bool awaits_cutoffs(const struct dir_names *n, const struct dir_task *t)
{
	const struct dir_space *s;

	if (!n->deleted_reading || n->deleted_failed)
		return false;
	s = dir_spaces_find(&n->all, t->op->space);
	return s && s->backend == DIR_KAD && strcmp(s->name, DIR_NODES) != 0;
}

static void tell_all(struct directory *d, int status)
{
	for (uint32_t i = 0; i <= DIRECTORY_OPS_MAX; i++) {
		struct dir_task *t = &d->task[i];

		if (!t->op || !t->waits || awaits_cutoffs(&d->names, t))
			continue;
		t->waits = false;
		task_ready(t, status);
	}
}

static uint64_t read_timeout_ns(const struct directory *d)
{
	return 2 * ENV_SEC + rtt_table_timeout_ns(d->cfg.rtts, NULL, env_now(d->env));
}

/* A cutoff from before the grid's clocks were set back would void new records. */
static uint64_t cutoff_of(const struct directory *d, uint64_t space)
{
	uint64_t cutoff = dir_deleted_cutoff(&d->names.deleted, space);

	return cutoff && cutoff <= txn_now(d->cfg.txns) + DHT_AHEAD_US ? cutoff : 0;
}

uint64_t names_cutoff(const struct directory *d, struct bytes space)
{
	return d->names.deleted.len ? cutoff_of(d, dir_space_hash(space)) : 0;
}

/* The marks of an index have no version, and are left to expire. */
static void drop_deleted(struct directory *d, struct table *table)
{
	struct tree_node *n = tree_first(table->by_id);
	uint64_t cutoff[TABLE_SHARES];

	for (uint32_t i = 0; i < TABLE_SHARES; i++)
		cutoff[i] = cutoff_of(d, table->share[i].space);
	while (n) {
		struct table_entry *e = caa_container_of(n, struct table_entry, by_id);

		n = tree_next(table->by_id, n);
		if (e->version && e->version < cutoff[e->share])
			table_del(table, e);
	}
}

static void read_deleted(struct directory *d);

static void deleted_done(struct dht_op *op)
{
	struct directory *d = op->ctx;
	struct dir_names *n = &d->names;

	n->deleted_reading = false;
	n->deleted_failed = op->status && op->status != -ENOENT;
	if (!op->status) {
		dir_deleted_load(&n->deleted, op->value);
		drop_deleted(d, &d->held);
		drop_deleted(d, &d->own.table);
		d->count.held = d->held.n;
		own_wake(d);
	}
	if (!n->deleted_failed)
		read_deleted(d);
	if (!n->reading)
		tell_all(d, 0);
}

/* Once for each version of the namespaces. */
static void read_deleted(struct directory *d)
{
	struct dir_names *n = &d->names;
	bool same = !dht_version_cmp(&n->deleted_for, &n->version);

	if (n->deleted_reading || (same && !n->deleted_failed))
		return;
	n->deleted_for = n->version;
	n->deleted_read = (struct dht_op){ .done = deleted_done,
					   .ctx = d,
					   .timeout_ns = read_timeout_ns(d),
					   .kind = DHT_GET,
					   .key = DIR_DELETED_KEY };
	n->deleted_reading = !dht_op_start(d->cfg.dht, &n->deleted_read);
	n->deleted_failed = same || !n->deleted_reading;
}

static void read_done(struct dht_op *op)
{
	struct directory *d = op->ctx;
	struct dir_names *n = &d->names;
	uint32_t line;

	n->reading = false;
	n->tried_ns = env_now(d->env);
	if (!op->status || op->status == -ENOENT) {
		n->known = true;
		n->changed = false;
		n->read_ns = env_now(d->env);
		n->version = op->version;
		n->understood = !dir_spaces_parse(op->status ? bytes_of(NULL, 0) : op->value,
						  &n->all, &line);
		if (!n->understood)
			env_log(d->env, ENV_ERR, ENV_SUB_DHT,
				"namespaces: line %u is invalid; the previous definitions stay in force",
				line);
		read_deleted(d);
	}
	/* When the key store is silent, what was known goes on; "nodes" is always known. */
	tell_all(d, n->known ? 0 : op->status);
}

static bool is_fresh(const struct directory *d, struct bytes space)
{
	const struct dir_names *n = &d->names;
	uint64_t fresh_ns = dir_spaces_find(&n->all, space) ? FRESH_NS : UNKNOWN_NS;

	return !d->cfg.dht || (n->known && !n->changed && env_now(d->env) - n->read_ns < fresh_ns);
}

static void read_start(struct directory *d)
{
	struct dir_names *n = &d->names;
	int err;

	if (n->reading)
		return;
	n->read = (struct dht_op){ .done = read_done,
				   .ctx = d,
				   .timeout_ns = read_timeout_ns(d),
				   .kind = DHT_GET,
				   .fallback = true,
				   .key = bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN) };
	err = dht_op_start(d->cfg.dht, &n->read);
	n->reading = !err;
	if (err)
		tell_all(d, n->known ? 0 : err);
}

bool names_are_known(struct directory *d)
{
	if (!d->cfg.dht || d->names.known)
		return true;
	read_start(d);
	return false;
}

void names_want(struct directory *d, struct dir_task *t)
{
	if (!is_fresh(d, t->op->space)) {
		t->waits = true;
		read_start(d);
		return;
	}
	t->waits = awaits_cutoffs(&d->names, t);
	if (!t->waits)
		task_ready(t, 0);
}

int directory_may_read(struct directory *d, struct bytes space, struct bytes user,
		       uint64_t since_ns)
{
	const struct dir_names *n = &d->names;
	const struct dir_space *s;

	if (!user.len)
		return 0;
	if (!is_fresh(d, space) && n->tried_ns <= since_ns) {
		/* While the store is silent, not every request waits for a read to fail. */
		bool silent = n->known && n->tried_ns > n->read_ns &&
			      env_now(d->env) - n->tried_ns < FRESH_NS;

		read_start(d);
		if (n->reading && !silent)
			return -EAGAIN;
	}
	if (d->cfg.dht && !n->known)
		return -EHOSTUNREACH;
	s = dir_spaces_find(&n->all, space);
	if (s && dir_space_allows(s, user, false))
		return 0;
	d->count.denied++;
	return -EACCES;
}

void directory_expire(struct directory *d)
{
	d->names.changed = true;
}

void directory_changed(struct directory *d)
{
	directory_expire(d);
	if (d->cfg.dht)
		dht_fallback_changed(d->cfg.dht, bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN));
}
