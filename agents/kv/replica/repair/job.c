// SPDX-License-Identifier: GPL-2.0-or-later
/* The request of a repair job, and its response. Fetched items replace only older ones; votes stay. */
#include <kv/replica/repair/job.h>

#include <common/base/be.h>
#include <kv/api/snapshot.h>
#include <kv/replica/repair/stale.h>

size_t repair_jobs_size(const struct dht_config *cfg)
{
	return sizeof(struct dht_repair) + PAGE_ROOM + 64 +
	       (repair_pass_jobs(cfg) + repair_demand_jobs(cfg)) * (sizeof(struct repair_job) + 16);
}

void repair_jobs_init(struct dht *dht, struct arena *arena)
{
	struct dht_repair *r = arena_alloc(arena, sizeof(*r));

	dht->repair = r;
	r->scratch = buf_of(arena_alloc(arena, PAGE_ROOM), PAGE_ROOM);
	pool_init(&r->jobs, arena, sizeof(struct repair_job),
		  repair_pass_jobs(&dht->cfg) + repair_demand_jobs(&dht->cfg));
	r->jobs.zeroed = offsetof(struct repair_job, from);
	CDS_INIT_LIST_HEAD(&r->sent);
	CDS_INIT_LIST_HEAD(&r->storing);
}

struct repair_job *repair_job_get(struct dht *dht, struct cds_list_head *list, struct bytes from,
				  struct bytes to)
{
	struct repair_job *job = pool_get(&dht->repair->jobs);

	if (!job)
		return NULL;
	job->dht = dht;
	ring_key_set(&job->from, from);
	ring_key_set(&job->to, to);
	cds_list_add_tail(&job->node, list);
	CDS_INIT_LIST_HEAD(&job->active);
	return job;
}

static void state_set(struct repair_job *job, enum repair_job_state state)
{
	struct dht_repair *r = job->dht->repair;

	job->state = state;
	cds_list_del_init(&job->active);
	if (state != JOB_IDLE)
		cds_list_add_tail(&job->active, state == JOB_SENT ? &r->sent : &r->storing);
}

void repair_job_put(struct repair_job *job)
{
	cds_list_del_init(&job->node);
	job->done = NULL;
	if (job->state == JOB_STORING)
		return;
	state_set(job, JOB_IDLE);
	pool_put(&job->dht->repair->jobs, job);
}

static void job_end(void *ctx, int err)
{
	struct repair_job *job = ctx;

	state_set(job, JOB_IDLE);
	if (job->done)
		job->done(job, err);
	else
		repair_job_put(job);
}

static bool any_fetch_has(struct cds_list_head *list, struct bytes key)
{
	const struct repair_job *job;

	cds_list_for_each_entry(job, list, active) {
		if (job->level >= REPAIR_FETCH && bytes_cmp(key, ring_key_bytes(&job->from)) >= 0 &&
		    repair_before(key, repair_part_end(job, 0)))
			return true;
	}
	return false;
}

bool dht_fetching(const struct dht *dht, struct bytes key)
{
	return any_fetch_has(&dht->repair->sent, key) && !MUTANT(gc_removes_during_fetch);
}

bool repair_unsynced(const struct dht *dht, struct bytes key)
{
	return any_fetch_has(&dht->repair->storing, key) && !MUTANT(dht_repair_hides_unsynced);
}

/* --- requests ------------------------------------------------------------------------ */

static void part_add(struct repair_job *job, struct bytes end)
{
	size_t at = job->offset[job->parts];

	xassert(job->parts <= REPAIR_SPLITS_MAX && at + end.len <= sizeof(job->ends));
	if (end.len)
		memcpy(job->ends + at, end.data, end.len);
	job->offset[++job->parts] = (uint16_t)(at + end.len);
}

static void request_begin(struct repair_job *job)
{
	state_set(job, JOB_SENT);
	job->op = env_random(job->dht->env);
	job->changes = ring_changes(job->dht->ring);
	job->sent_ns = env_now(job->dht->env);
	job->sent = job->from.len + job->to.len + 4 * REPAIR_OVERHEAD;
	job->received = REPAIR_OVERHEAD;
	job->parts = job->sources = 0;
	job->oldest = 0;
}

static int request_send(struct repair_job *job, const struct wire_msg *type, const void *m,
			const struct env_peer *to)
{
	int err = ring_link_send(job->dht->link, type, m, to, true);

	job->sources += !err;
	job->dht->count.repair_bytes += job->sent;
	return err;
}

static int own_scan(const struct repair_job *job, store_visit_fn visit, void *ctx)
{
	return page_scan(job->dht->store, ring_arc(job->dht->ring)->class,
			 ring_key_bytes(&job->from), ring_key_bytes(&job->to), !job->to.len, visit,
			 ctx);
}

/* A scan that cuts the own items into parts of @part_weight (store_weight()), until a request is @full. */
struct digests {
	struct repair_job *job;
	uint32_t part_weight;
	uint32_t weight;
	uint32_t scanned;
	bool full;
	struct wire_dht_part part[REPAIR_PARTS_MAX];
};

static bool digests_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct digests *d = ctx;
	struct repair_job *job = d->job;
	struct dht_version v;

	if (!repair_item(&key, value, &v))
		return true;
	if (d->weight >= d->part_weight) {
		part_add(job, key);
		d->weight = 0;
		d->full = job->level == REPAIR_ROOT || job->parts == REPAIR_PARTS_MAX ||
			  job->offset[job->parts] > sizeof(job->ends) - RING_KEY_MAX;
		if (d->full)
			return false;
	}
	d->part[job->parts].digest = repair_digest(d->part[job->parts].digest, key, &v);
	d->weight += store_weight(value.len);
	d->scanned += store_weight(value.len);
	return true;
}

static int compare_send(struct repair_job *job, uint8_t class)
{
	struct digests d = { .job = job, .part_weight = REPAIR_LEAF_ITEMS };
	struct wire_dht_compare m = { .grid = ring_grid(job->dht->ring),
				      .op = job->op,
				      .class = class,
				      .seed = job->op,
				      .from = ring_key_bytes(&job->from),
				      .parts.v = d.part };

	for (uint32_t i = job->level; i < REPAIR_LEAVES; i++)
		d.part_weight *= REPAIR_PARTS_MAX;
	for (uint32_t i = 0; i < REPAIR_PARTS_MAX; i++)
		d.part[i].digest = m.seed;
	if (own_scan(job, digests_visit, &d))
		return -EIO;
	if (!d.full)
		part_add(job, ring_key_bytes(&job->to));
	for (uint32_t i = 0; i < job->parts; i++) {
		d.part[i].end = repair_part_end(job, i);
		d.part[i].has_end = d.part[i].end.len;
		job->sent += d.part[i].end.len + REPAIR_OVERHEAD;
	}
	/* With so few items, further digests would only add round trips. */
	if (d.scanned <= REPAIR_LEAF_ITEMS)
		job->level = REPAIR_LEAVES;
	m.parts.n = job->parts;
	return request_send(job, &wire_dht_compare_msg, &m, &job->peer) ?: (int)d.scanned;
}

/* A scan that lists the own versions. If they do not fit, the job's first part ends early. */
struct versions {
	struct repair_job *job;
	struct buf keys;
	uint32_t scanned;
	uint32_t n;
	struct wire_dht_seen v[REPAIR_SEEN_MAX];
};

static bool versions_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct versions *l = ctx;
	struct dht_version v;

	if (!repair_item(&key, value, &v))
		return true;
	if (l->n == REPAIR_SEEN_MAX || buf_append(&l->keys, key.data, key.len)) {
		part_add(l->job, key);
		return false;
	}
	key.data = l->keys.data + l->keys.len - key.len;
	l->v[l->n++] = (struct wire_dht_seen){ key, v.counter, v.writer };
	l->scanned += store_weight(value.len);
	l->job->sent += key.len + REPAIR_OVERHEAD;
	return true;
}

static struct wire_dht_newer fetch_request(struct repair_job *job, uint8_t class, uint32_t bytes)
{
	if (!job->parts)
		part_add(job, ring_key_bytes(&job->to));
	return (struct wire_dht_newer){ .grid = ring_grid(job->dht->ring),
					.op = job->op,
					.class = class,
					.from = ring_key_bytes(&job->from),
					.to = repair_part_end(job, 0),
					.has_to = repair_part_end(job, 0).len,
					.bytes = bytes,
					.has_bytes = true,
					.split = job->level == REPAIR_FETCH };
}

static int fetch_send(struct repair_job *job, uint8_t class, uint32_t bytes)
{
	struct versions l = {
		.job = job, .keys = buf_of(job->dht->repair->scratch.data, REPAIR_BYTES_MAX / 2)
	};
	struct wire_dht_newer m;

	if (own_scan(job, versions_visit, &l))
		return -EIO;
	m = fetch_request(job, class, bytes);
	m.seen = (struct wire_dht_seen_list){ .v = l.v, .n = l.n };
	return request_send(job, &wire_dht_newer_msg, &m, &job->peer) ?: (int)l.scanned;
}

int repair_job_send(struct repair_job *job, uint8_t class, uint32_t bytes)
{
	xassert(job->state == JOB_IDLE && !job->pending);
	request_begin(job);
	return job->level < REPAIR_FETCH ? compare_send(job, class) : fetch_send(job, class, bytes);
}

void repair_job_demand(struct repair_job *job, uint8_t class, const struct env_peer *source)
{
	struct wire_dht_newer m;

	job->level = REPAIR_PIECE;
	if (job->state == JOB_IDLE)
		request_begin(job);
	m = fetch_request(job, class, REPAIR_BYTES_MAX);
	request_send(job, &wire_dht_newer_msg, &m, source);
}

/* --- responses ----------------------------------------------------------------------- */

static void compared(struct repair_job *job, const struct wire_dht_compare_answer *a)
{
	if (a->status != WIRE_DHT_STATUS_OK || !a->parts || a->parts > job->parts) {
		job_end(job, -EAGAIN);
		return;
	}
	job->parts = a->parts;
	job->pending = a->differ & ((1U << a->parts) - 1);
	job->dht->count.repair_parts += a->parts;
	job_end(job, 0);
}

/* Divide the requested range where the response ends, and at its splits. Return: 0 or -EBADMSG. */
static int parts_take(struct repair_job *job, const struct wire_dht_newer_answer *a)
{
	struct bytes last = ring_key_bytes(&job->from), key = a->next;
	struct ring_key end;

	if (!a->has_next)
		return 0;
	ring_key_set(&end, repair_part_end(job, 0));
	job->parts = 0;
	for (size_t pos = 0;;) {
		if (bytes_cmp(key, last) <= 0 || !repair_before(key, ring_key_bytes(&end)))
			return -EBADMSG;
		job->pending |= job->parts ? 1U << job->parts : 0;
		part_add(job, key);
		if (job->level != REPAIR_FETCH || job->parts > REPAIR_SPLITS_MAX ||
		    pos + 2 > a->splits.len)
			return 0;
		last = key;
		key = bytes_of(a->splits.data + pos + 2, be16_load(a->splits.data + pos));
		pos += 2 + key.len;
		if (pos > a->splits.len || key.len > RING_KEY_MAX)
			return -EBADMSG;
	}
}

/* Return: 0 with the write in @op; -EEXIST if the item is not newer; -EMSGSIZE if @mem is full. */
static int item_stage(struct repair_job *job, const struct wire_dht_entry *e, struct buf *mem,
		      struct store_op *op, uint32_t *created)
{
	struct dht_version version = { e->record.counter, e->record.writer };
	struct dht *dht = job->dht;
	uint8_t class = ring_arc(dht->ring)->class, *key;
	struct wire_dht_stored have = { 0 };
	struct buf record;
	uint64_t epoch;
	int err;

	if (ring_access(dht->ring, class, e->key, true, &epoch) != RING_ACCESS_OK)
		return -EAGAIN;
	err = replica_get(dht, class, e->key, &have);
	if (err && err != -ENOENT)
		return err;
	dht_pins_offer(dht, e->key, &have, &version);
	if (dht_version_cmp(&version, &(struct dht_version){ have.counter, have.writer }) <= 0)
		return -EEXIST;
	key = buf_reserve(mem, 2 + e->key.len);
	record = buf_of(mem->data + mem->len, min_u64(mem->cap - mem->len, PAGE_RECORD_MAX));
	if (!key || dht_stored_replace(&have, &e->record, &record))
		return -EMSGSIZE;
	mem->len += record.len;
	*op = (struct store_op){ .key = page_key(class, e->key, key), .value = buf_bytes(&record) };
	*created += err == -ENOENT;
	/* This node may just have collected the tombstone. */
	if (!err || !e->record.tombstone)
		job->oldest = min_u64(job->oldest ?: UINT64_MAX, version.counter);
	return 0;
}

/* Submit the newer items as one batch. Return: their number, or a negative errno. */
static int items_store(struct repair_job *job, const struct wire_dht_entry_list *items)
{
	struct bytes last = ring_key_bytes(&job->from);
	struct buf mem = job->dht->repair->scratch;
	struct store_op ops[REPAIR_ITEMS_MAX];
	uint32_t n = 0, created = 0;
	struct dht *dht = job->dht;
	struct wire_dht_entry e;
	int err;

	for (size_t pos = 0; wire_dht_entry_list_next(items, &pos, &e); last = e.key) {
		if (!e.record.counter || bytes_cmp(e.key, last) < (n ? 1 : 0) ||
		    !repair_before(e.key, repair_part_end(job, 0)))
			return -EBADMSG;
		job->received += e.key.len + e.record.value.len + REPAIR_OVERHEAD;
		err = item_stage(job, &e, &mem, &ops[n], &created);
		if (err == -EEXIST)
			continue;
		/* Votes have made the records longer. The rest is fetched again. */
		if (err == -EMSGSIZE && n) {
			job->parts = job->pending = 0;
			part_add(job, e.key);
			break;
		}
		if (err)
			return err;
		n++;
	}
	job->ticket = (struct store_ticket){ .done = job_end, .ctx = job };
	err = n ? store_submit(dht->store, ops, n, &job->ticket) : 0;
	if (err)
		return err;
	dht->count.repair_taken += n;
	dht->count.replica_writes += n;
	while (created--)
		ring_items_add(dht->ring);
	return (int)n;
}

static bool is_useful(const struct repair_job *job, const struct wire_dht_newer_answer *a)
{
	struct wire_dht_entry e;
	size_t pos = 0;

	if (a->status != WIRE_DHT_STATUS_OK || !ring_arc(job->dht->ring) ||
	    job->changes != ring_changes(job->dht->ring))
		return false;
	return !job->wanted ||
	       (wire_dht_entry_list_next(&a->items, &pos, &e) && e.record.counter >= job->wanted);
}

static void fetched(struct repair_job *job, const struct env_peer *from,
		    const struct wire_dht_newer_answer *a)
{
	int stored;

	if (a->status == WIRE_DHT_STATUS_NOT_OWNER)
		dht_cache_drop(job->dht, &from->id);
	if (!is_useful(job, a)) {
		if (!--job->sources)
			job_end(job, -EAGAIN);
		return;
	}
	stored = parts_take(job, a) ?: items_store(job, &a->items);
	job->dht->count.strange += stored == -EBADMSG;
	job->dht->count.repair_bytes += job->received;
	if (stored > 0)
		state_set(job, JOB_STORING);
	else
		job_end(job, stored);
}

static struct repair_job *job_answered(struct dht *dht, uint64_t op, bool fetch)
{
	struct repair_job *job;

	cds_list_for_each_entry(job, &dht->repair->sent, active) {
		if (job->op != op || (job->level >= REPAIR_FETCH) != fetch)
			continue;
		job->took_ns = env_now(dht->env) - job->sent_ns;
		return job;
	}
	return NULL;
}

bool repair_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_dht_compare_answer compare;
	struct wire_dht_newer_answer newer;
	struct repair_job *job;

	if (!wire_dht_compare_answer_body_decode(h, &compare)) {
		job = job_answered(dht, compare.op, false);
		if (job)
			compared(job, &compare);
	} else if (!wire_dht_newer_answer_body_decode(h, &newer)) {
		job = job_answered(dht, newer.op, true);
		if (job)
			fetched(job, from, &newer);
	} else {
		return repair_serve(dht, from, h);
	}
	return true;
}
