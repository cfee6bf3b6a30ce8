// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Format 1: the key of a row is PREFIX and the number of the record, and its value is the record.
 * Another layout needs another prefix.
 */
#include <directory/dir_priv.h>

#include <common/base/be.h>

#define PREFIX	   "own/"
#define PREFIX_END "own0"
#define PREFIX_LEN (sizeof(PREFIX) - 1)
#define KEY_LEN	   (PREFIX_LEN + 8)
/* A sweep waits this long for the namespaces, the clock or the disk. */
#define RETRY_NS   (50 * ENV_MS)

/* Rows are copied, because the callback of a scan must not write. */
struct batch {
	uint32_t n;
	struct row {
		uint64_t id;
		size_t len;
		uint8_t record[DIR_RECORD_MAX];
	} v[SAVED_BATCH];
};

static struct bytes row_key(uint64_t id, uint8_t out[KEY_LEN])
{
	memcpy(out, PREFIX, PREFIX_LEN);
	be64_store(out + PREFIX_LEN, id);
	return bytes_of(out, KEY_LEN);
}

/* After a failed sync the agent ends, and no waiting change may succeed before that. */
static void written(void *ctx, int status)
{
	struct directory *d = ctx;

	if (status)
		return;
	d->saved.synced++;
	own_wake(d);
}

int saved_write(struct directory *d, uint64_t id, struct bytes record)
{
	struct saved *s = &d->saved;
	struct store_ticket *ticket = &s->ticket[s->submitted % SAVED_WRITES_MAX];
	uint8_t key[KEY_LEN];
	const struct store_op op = { .key = row_key(id, key), .value = record, .del = !record.len };
	int err = -EBUSY;

	if (!d->cfg.store)
		return 0;
	if (s->submitted - s->synced < SAVED_WRITES_MAX) {
		*ticket = (struct store_ticket){ .done = written, .ctx = d, .grows = !op.del };
		err = store_submit(d->cfg.store, &op, 1, ticket);
	}
	if (err) {
		d->count.unsaved++;
		return err == -ENOSPC && !ticket->disk_full ? -EBUSY : err;
	}
	s->submitted++;
	s->rows |= !op.del;
	if (s->rows && !env_timer_armed(&s->timer))
		env_timer_set(d->env, &s->timer, d->cfg.clean_ns);
	return 0;
}

static bool take_row(void *ctx, struct bytes key, struct bytes value)
{
	struct batch *b = ctx;
	struct row *r = &b->v[b->n];

	if (key.len != KEY_LEN)
		return true;
	r->id = be64_load(key.data + PREFIX_LEN);
	r->len = value.len <= sizeof(r->record) ? value.len : 0;
	if (r->len)
		memcpy(r->record, value.data, r->len);
	return ++b->n < SAVED_BATCH;
}

static int read_batch(struct directory *d, struct batch *b)
{
	uint8_t key[KEY_LEN];

	b->n = 0;
	return store_scan(d->cfg.store, row_key(d->saved.from, key), bytes_str(PREFIX_END),
			  take_row, b);
}

static void sweep_row(struct directory *d, const struct row *r)
{
	uint64_t now_ms = task_now_us(d) / 1000;
	struct saved *s = &d->saved;
	struct wire_dir_record m;

	if (wire_dir_record_decode(bytes_of(r->record, r->len), &m) ||
	    !xos_id_eq(&m.provider, &d->kad.self.id) || dir_record_end_ms(&m) <= now_ms ||
	    m.version < names_cutoff(d, m.space)) {
		s->rows |= saved_write(d, r->id, bytes_of(nullptr, 0)) != 0;
		return;
	}
	s->rows = true;
	if (s->restoring && own_restore(d, &m, min_u64(dir_record_end_ms(&m) - now_ms, m.ttl_ms)))
		s->deferred = true;
}

/* A wrong clock would make records expire early. As for a change, it need not be confirmed. */
static bool may_sweep(struct directory *d)
{
	int err = d->cfg.txns ? txn_time_status(d->cfg.txns) : 0;

	return names_are_known(d) && (!err || err == -EAGAIN) &&
	       d->saved.submitted - d->saved.synced <= SAVED_WRITES_MAX / 2;
}

static void sweep(void *ctx)
{
	struct directory *d = ctx;
	struct saved *s = &d->saved;
	struct batch b;
	int err;

	if (!may_sweep(d)) {
		env_timer_set(d->env, &s->timer, RETRY_NS);
		return;
	}
	if (!s->from)
		s->rows = s->deferred = false;
	err = read_batch(d, &b);
	for (uint32_t i = 0; i < b.n; i++)
		sweep_row(d, &b.v[i]);
	s->from = b.n == SAVED_BATCH ? b.v[b.n - 1].id + 1 : 0;
	if (s->from) {
		env_timer_set(d->env, &s->timer, 0);
		return;
	}
	s->swept = true;
	s->restoring &= s->deferred || err;
	if (s->rows || err)
		env_timer_set(d->env, &s->timer, d->cfg.clean_ns);
}

void saved_run(struct directory *d)
{
	struct saved *s = &d->saved;
	struct batch b;

	if (!d->cfg.store)
		return;
	s->timer = (struct env_timer){ .fire = sweep, .ctx = d };
	s->restoring = s->starting = read_batch(d, &b) || b.n;
	if (s->restoring)
		env_timer_set(d->env, &s->timer, 0);
}

/* Without the namespaces nothing can be restored, but "nodes" must stay usable. */
bool saved_is_restoring(struct directory *d)
{
	struct saved *s = &d->saved;

	if (s->starting && s->swept && own_is_idle(d))
		s->starting = false;
	return s->starting && d->names.known;
}
