// SPDX-License-Identifier: GPL-2.0-or-later
/* The namespaces as this node knows them: read from the grid when they are needed. */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <directory/expire.h>
#include <kv/api/outage.h>

/* They are read again after this time; sooner for one that another node may just have made. */
#define FRESH_NS   (10 * ENV_SEC)
#define UNKNOWN_NS (100 * ENV_MS)

static void tell_all(struct directory *d, int status)
{
	for (uint32_t i = 0; i <= DIRECTORY_OPS_MAX; i++) {
		struct dir_task *t = &d->task[i];

		if (!t->op || !t->waits)
			continue;
		t->waits = false;
		task_ready(t, status);
	}
}

static void read_done(struct dht_op *op)
{
	struct directory *d = op->ctx;
	struct dir_names *n = &d->names;
	uint32_t line;

	n->reading = false;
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
	}
	/* When the key store is silent, what was known goes on; "nodes" is always known. */
	tell_all(d, n->known ? 0 : op->status);
}

void names_want(struct directory *d, struct dir_task *t)
{
	struct dir_names *n = &d->names;
	uint64_t fresh_ns = dir_spaces_find(&n->all, t->op->space) ? FRESH_NS : UNKNOWN_NS;
	int err;

	if (!d->cfg.dht || (n->known && !n->changed && env_now(d->env) - n->read_ns < fresh_ns)) {
		task_ready(t, 0);
		return;
	}
	t->waits = true;
	if (n->reading)
		return;
	n->read = (struct dht_op){ .done = read_done,
				   .ctx = d,
				   .timeout_ns = 2 * ENV_SEC,
				   .kind = DHT_GET,
				   .fallback = true,
				   .key = bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN) };
	n->read.timeout_ns += rtt_table_timeout_ns(d->cfg.rtts, NULL, env_now(d->env));
	err = dht_op_start(d->cfg.dht, &n->read);
	n->reading = !err;
	if (err)
		tell_all(d, n->known ? 0 : err);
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
