// SPDX-License-Identifier: GPL-2.0-or-later
#include "storage.h"

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <common/store/repair/gap.h>
#include <overlay/ring/transfer/page.h>

#include "chance.h"
#include "faults.h"
#include "checkers/check.h"
#include "machine.h"

/* A torn record has lost so many bytes at most of what was written of it. */
#define TORN_BYTES_MAX 512
/* One key in so many lies in a page that has gone bad. */
#define ROT_SHARE      7

static uint32_t part_pending(const struct storage_part *p)
{
	const struct storage *d = &p->m->disk;

	return p->is_log ? store_mem_log_pending(d->log) : store_mem_pending(d->base);
}

static uint64_t sync_time(struct machine *m)
{
	const struct plan_node *p = &m->sim->plan.node;
	uint64_t jitter = (uint64_t)p->sync_jitter_us * 1000;

	if (chance_hit(&m->sim->rng, p->sync_tail_ppm))
		jitter *= 100;
	return (uint64_t)p->sync_us * 1000 + chance_exp(&m->sim->rng, jitter) + 1;
}

static void sync_start(void *ctx, uint64_t boots);

static void sync_done(void *ctx, uint64_t boots)
{
	struct storage_part *p = ctx;
	struct machine *m = p->m;
	struct sim *s = m->sim;
	uint32_t batches = p->syncing;

	if (!m->node || boots != m->boots)
		return;
	if (!machine_ready(s, m->index, sync_done, p, boots))
		return;
	if (ring_disk(node_ring(m->node))->stalled) {
		sim_after(s, 100 * ENV_MS, sync_done, p, boots);
		return;
	}
	p->syncing = 0;
	if (s->faults && chance_hit(&s->rng, s->plan.node.sync_fail_ppm)) {
		sim_say(s, (int)m->index, "sync of the %s failed", p->is_log ? "log" : "base");
		s->stats.sync_failures++;
		if (p->is_log)
			store_mem_log_fail_sync(m->disk.log);
		else
			store_mem_fail_sync(m->disk.base);
		m->doomed = true;
	}
	machine_enter(m);
	sim_fold(s, batches);
	batches = p->is_log ? store_mem_log_sync(m->disk.log, batches) :
			      store_mem_sync(m->disk.base, batches);
	machine_leave(m);
	if (batches && m->node && !p->syncing)
		sync_start(p, boots);
}

/* A sync covers what was submitted before it began. */
static void sync_start(void *ctx, uint64_t boots)
{
	struct storage_part *p = ctx;
	struct machine *m = p->m;
	uint64_t ns;

	if (!m->node || boots != m->boots || p->syncing)
		return;
	p->syncing = part_pending(p);
	if (!p->syncing)
		return;
	m->sim->stats.syncs++;
	ns = sync_time(m);
	faults_machine_syncs(m, ns);
	sim_after(m->sim, ns, sync_done, p, boots);
}

static void part_wakeup(void *ctx)
{
	struct storage_part *p = ctx;

	xassert(p->m->busy);
	sim_after(p->m->sim, 0, sync_start, p, p->m->boots);
}

static bool may_patch(void *ctx)
{
	return true;
}

/* As a daemon does at its start. */
static void journal_open(struct machine *m)
{
	struct storage *d = &m->disk;
	struct store_journal_config c = { .base = store_mem_store(d->base),
					  .log = store_mem_log(d->log),
					  .move_bytes = m->sim->plan.node.move_bytes,
					  .may_patch = may_patch };
	int err = store_journal_open(&c, &d->journal);

	/* The node cannot start, and nor can a reader: there is no way on from here. */
	if (err) {
		sim_fail(m->sim, "journal", "the disk of n%02u cannot be read: error %d", m->index,
			 err);
		storage_exit(d);
		storage_init(m);
	}
}

static struct storage *storage_of(struct store *seen)
{
	return caa_container_of(seen, struct storage, seen);
}

static bool rotten(const struct storage *d, struct bytes key)
{
	return d->rot && !(crc32c(d->rot, key.data, key.len) % ROT_SHARE);
}

static int seen_get(struct store *seen, struct bytes key, struct buf *value)
{
	struct storage *d = storage_of(seen);

	return rotten(d, key) ? -EIO : store_get(storage_store(d), key, value);
}

static void seen_read(struct store *seen, struct store_read *reads, uint32_t n, struct buf *copies)
{
	struct storage *d = storage_of(seen);

	if (d->rot)
		store_read_copies(seen, reads, n, copies);
	else
		store_read(storage_store(d), reads, n, copies);
}

/* A scan that ends at the first key that cannot be read. */
struct seen_scan {
	const struct storage *d;
	store_visit_fn visit;
	void *ctx;
	int err;
};

static bool seen_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct seen_scan *s = ctx;

	s->err = rotten(s->d, key) ? -EIO : 0;
	return !s->err && s->visit(s->ctx, key, value);
}

static int seen_scan(struct store *seen, struct bytes from, struct bytes to, store_visit_fn visit,
		     void *ctx)
{
	struct seen_scan s = { .d = storage_of(seen), .visit = visit, .ctx = ctx };

	return store_scan(storage_store(s.d), from, to, seen_visit, &s) ?: s.err;
}

static int seen_submit(struct store *seen, const struct store_op *ops, uint32_t n,
		       struct store_ticket *ticket)
{
	check_stored(caa_container_of(storage_of(seen), struct machine, disk), ops, n);
	return store_submit(storage_store(storage_of(seen)), ops, n, ticket);
}

static uint64_t seen_position(struct store *seen)
{
	return store_position(storage_store(storage_of(seen)));
}

static const struct store_ops seen_ops = {
	.get = seen_get,
	.scan = seen_scan,
	.submit = seen_submit,
	.read = seen_read,
	.position = seen_position,
};

void storage_init(struct machine *m)
{
	struct storage *d = &m->disk;
	struct store_mem_config config = { .wakeup = part_wakeup };

	*d = (struct storage){ .part = { { .m = m }, { .m = m, .is_log = true } } };
	d->seen.ops = &seen_ops;
	config.ctx = &d->part[0];
	d->base = store_mem_create(&config);
	config.ctx = &d->part[1];
	d->log = store_mem_log_create(&config);
	xassert(d->base && d->log);
	journal_open(m);
}

void storage_exit(struct storage *d)
{
	store_journal_close(d->journal);
	store_mem_destroy(d->base);
	store_mem_log_destroy(d->log);
	*d = (struct storage){ 0 };
}

static void gap_stored(void *ctx, int status)
{
	xassert(!status);
}

void storage_lose_range(struct machine *m, struct bytes from, struct bytes to)
{
	uint8_t keys[4 * STORE_KEY_MAX], mem[STORE_GAP_MAX];
	struct store_ticket ticket = { .done = gap_stored };
	struct store *store = storage_store(&m->disk);
	struct store_op ops[PAGE_REMOVALS_MAX];
	int n = 1;

	ops[0] = store_gap_encode((struct store_gap){ from, to }, rng_next(&m->sim->rng), mem);
	m->busy = true;
	while (n > 0 && !store_submit(store, ops, (uint32_t)n, &ticket)) {
		store_mem_log_sync(m->disk.log, STORE_MEM_ALL);
		while (store_mem_sync(m->disk.base, STORE_MEM_ALL))
			;
		n = page_removals(store, from, to, buf_of(keys, sizeof(keys)), ops, NULL);
	}
	m->busy = false;
}

void storage_crash(struct machine *m)
{
	struct storage *d = &m->disk;
	struct sim *s = m->sim;
	uint32_t keep[2], pending[2];

	for (int i = 0; i < 2; i++) {
		pending[i] = part_pending(&d->part[i]);
		keep[i] = (uint32_t)rng_below(&s->rng, (uint64_t)pending[i] + 1);
		d->part[i].syncing = 0;
	}
	sim_say(s, (int)m->index, "of unsynced batches %u of %u survive, %u of %u in the base",
		keep[1], pending[1], keep[0], pending[0]);
	store_journal_close(d->journal);
	d->rot = 0;
	d->journal = NULL;
	store_mem_crash(d->base, keep[0]);
	store_mem_log_crash(d->log, keep[1], rng_below(&s->rng, TORN_BYTES_MAX));
	journal_open(m);
}
