// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Below the horizon, a key without a value may have been deleted and collected, and a message
 * that brings a value may be older than that. The replica then trusts only its own requests to
 * the other classes: no owner still has a value once its tombstone has been removed anywhere.
 * The request that needs the value waits for such a fetch.
 */
#include <kv/replica/repair/stale.h>

#include <kv/replica/repair/job.h>
#include <overlay/ring/items/horizon.h>

/* No client operation waits for the answer to a write with this number. */
#define UNANSWERED_OP 0xffff

/* The first key after @key. It is empty if there is none. */
static void key_after(struct bytes key, struct ring_key *out)
{
	ring_key_set(out, key);
	if (out->len < RING_KEY_MAX) {
		out->b[out->len++] = 0;
		return;
	}
	while (out->len && !++out->b[out->len - 1])
		out->len--;
}

/* A request that waits in vain still has the time to start again. */
static uint64_t demand_ns(const struct dht *dht)
{
	return 2 * dht->cfg.ask_ns;
}

static void demand_end(struct repair_job *job, int err)
{
	job->dht->repair->demands_n--;
	repair_missed(job->dht, job->oldest);
	repair_job_put(job);
}

static void demands_expire(void *ctx)
{
	struct dht *dht = ctx;
	struct dht_repair *r = dht->repair;
	struct repair_job *job, *next;

	cds_list_for_each_entry_safe(job, next, &r->demands, node) {
		uint64_t age_ns = env_now(dht->env) - job->sent_ns;

		if (age_ns < demand_ns(dht)) {
			env_timer_set(dht->env, &r->demand_timer, demand_ns(dht) - age_ns);
			return;
		}
		job->done(job, -ETIMEDOUT);
	}
}

void repair_demands_init(struct dht *dht)
{
	CDS_INIT_LIST_HEAD(&dht->repair->demands);
	dht->repair->demand_timer = (struct env_timer){ .fire = demands_expire, .ctx = dht };
}

/* Fetch the start of a range from some other @classes. Return: NULL if no request was sent. */
static struct repair_job *demand_start(struct dht *dht, struct bytes from, struct bytes to,
				       uint32_t classes)
{
	uint32_t replicas = ring_replicas(dht->ring), first = env_random_below(dht->env, replicas);
	struct dht_repair *r = dht->repair;
	struct repair_job *job = NULL;
	struct bytes end;

	if (r->demands_n < repair_demand_jobs(&dht->cfg))
		job = repair_job_get(dht, &r->demands, from, to);
	dht->count.repair_demands_full += !job;
	if (!job)
		return NULL;
	/* One search runs at a time, and that for a dead owner must not always come first. */
	for (uint32_t i = 0; i < replicas; i++) {
		uint8_t class = (uint8_t)((first + i) % replicas);
		const struct env_peer *owner = dht_owner_hint(dht, class, from, &end);

		if (!(classes >> class & 1) || class == ring_arc(dht->ring)->class)
			continue;
		if (owner)
			repair_job_demand(job, class, owner);
		if (!dht_cache_find(dht, class, from))
			dht_cache_seek(dht, class, from);
	}
	if (!job->sources) {
		repair_job_put(job);
		return NULL;
	}
	r->demands_n++;
	dht->count.repair_demands++;
	job->done = demand_end;
	if (!env_timer_armed(&r->demand_timer))
		env_timer_set(dht->env, &r->demand_timer, demand_ns(dht));
	return job;
}

static struct repair_job *key_fetch(struct dht *dht, struct bytes key, uint64_t counter)
{
	struct repair_job *job;
	struct ring_key to;

	key_after(key, &to);
	job = ring_arc(dht->ring) ? demand_start(dht, key, ring_key_bytes(&to), UINT32_MAX) : NULL;
	if (job)
		job->wanted = counter;
	return job;
}

bool dht_value_suspect(const struct dht *dht, const struct wire_dht_stored *have, uint64_t counter)
{
	return counter <= ring_horizon(dht->ring)->floor && (!have->counter || have->tombstone);
}

bool dht_value_stale(struct dht *dht, struct bytes key, const struct wire_dht_stored *have,
		     uint64_t counter)
{
	if (!dht_value_suspect(dht, have, counter))
		return false;
	if (!dht_fetching(dht, key))
		key_fetch(dht, key, counter);
	return true;
}

static void write_back_fetched(struct repair_job *job, int err)
{
	replica_write_confirm(job->dht, &job->peer, &job->waiting.write);
	demand_end(job, err);
}

bool dht_write_back_defer(struct dht *dht, const struct env_peer *from,
			  const struct wire_dht_write *q)
{
	struct repair_job *job = key_fetch(dht, q->key, q->record.counter);

	if (!job)
		return false;
	job->done = write_back_fetched;
	job->peer = *from;
	job->waiting.write = *q;
	job->waiting.write.key = ring_key_bytes(&job->from);
	job->waiting.write.record.value = bytes_of(NULL, 0);
	return true;
}

static void scan_fetched(struct repair_job *job, int err)
{
	replica_scan(job->dht, &job->peer, &job->waiting.scan);
	demand_end(job, err);
}

bool dht_scan_defer(struct dht *dht, const struct env_peer *from, const struct wire_dht_scan *q)
{
	struct repair_job *job;
	struct bytes to;

	if (!dht_owner_hint(dht, q->repair_from, q->from, &to))
		return false;
	to = repair_end_min(repair_end_min(to, q->to), repair_arc_end(ring_arc(dht->ring)));
	job = demand_start(dht, q->from, to, 1U << q->repair_from);
	if (!job)
		return false;
	job->done = scan_fetched;
	job->peer = *from;
	job->waiting.scan = *q;
	job->waiting.scan.has_repair_from = false;
	job->waiting.scan.from = ring_key_bytes(&job->from);
	job->waiting.scan.to = ring_key_bytes(&job->to);
	job->waiting.scan.has_to = job->to.len;
	return true;
}

void dht_tombstone_store(struct dht *dht, const struct wire_dht_seen *tombstone)
{
	struct wire_dht_write m = {
		.grid = ring_grid(dht->ring),
		.op = UNANSWERED_OP,
		.class = ring_arc(dht->ring)->class,
		.key = tombstone->key,
		.record = { tombstone->counter, tombstone->writer, .tombstone = true },
	};

	ring_link_send(dht->link, &wire_dht_write_msg, &m, &dht->link->self, true);
}
