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
/* The response to a fetch is used for this long. */
#define LATE_MAX_NS   (120 * ENV_SEC)
/* The longest backoff before a fetch is repeated. */
#define REPEAT_MAX_NS (8 * ENV_SEC)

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

static void demand_respond(struct repair_job *job)
{
	if (job->respond)
		job->respond(job);
	job->respond = NULL;
}

static void demand_end(struct repair_job *job)
{
	demand_respond(job);
	job->dht->repair->demands_n--;
	repair_missed(job->dht, job->oldest);
	repair_job_put(job);
}

static bool is_duplicate(const struct repair_job *a, const struct repair_job *b)
{
	return a != b && a->wanted == b->wanted && a->classes == b->classes &&
	       a->changes == b->changes &&
	       bytes_eq(ring_key_bytes(&a->from), ring_key_bytes(&b->from)) &&
	       bytes_eq(ring_key_bytes(&a->to), ring_key_bytes(&b->to));
}

static void duplicates_end(const struct repair_job *job, struct cds_list_head *list, int err)
{
	struct repair_job *other, *next;

	cds_list_for_each_entry_safe(other, next, list, node) {
		if ((other->state == JOB_IDLE || (other->state == JOB_SENT && !err)) &&
		    is_duplicate(job, other))
			demand_end(other);
	}
}

static void demand_fetched(struct repair_job *job, int err)
{
	duplicates_end(job, &job->dht->repair->demands, err);
	duplicates_end(job, &job->dht->repair->late, err);
	demand_end(job);
}

static void demands_expire(void *ctx)
{
	struct dht *dht = ctx;
	uint64_t now = env_now(dht->env), wait_ns = demand_ns(dht);
	struct dht_repair *r = dht->repair;
	struct repair_job *job, *next;

	cds_list_for_each_entry_safe(job, next, &r->demands, node) {
		if (now - job->sent_ns < demand_ns(dht)) {
			wait_ns -= now - job->sent_ns;
			break;
		}
		if (job->state != JOB_SENT) {
			demand_end(job);
			continue;
		}
		demand_respond(job);
		cds_list_del(&job->node);
		cds_list_add_tail(&job->node, &r->late);
	}
	cds_list_for_each_entry_safe(job, next, &r->late, node) {
		if (now - job->sent_ns < LATE_MAX_NS)
			break;
		demand_end(job);
	}
	if (r->demands_n)
		env_timer_set(dht->env, &r->demand_timer, wait_ns);
}

static struct repair_job *late_find(struct dht *dht, struct bytes key)
{
	struct repair_job *job;

	cds_list_for_each_entry(job, &dht->repair->late, node) {
		if (bytes_cmp(key, ring_key_bytes(&job->from)) >= 0 &&
		    repair_before(key, ring_key_bytes(&job->to)))
			return job;
	}
	return NULL;
}

bool dht_fetches_release(struct dht *dht, struct bytes key)
{
	struct repair_job *job;

	while ((job = late_find(dht, key)))
		demand_end(job);
	return !dht_fetching(dht, key);
}

void repair_demands_init(struct dht *dht)
{
	CDS_INIT_LIST_HEAD(&dht->repair->demands);
	CDS_INIT_LIST_HEAD(&dht->repair->late);
	dht->repair->demand_timer = (struct env_timer){ .fire = demands_expire, .ctx = dht };
}

/* Can @job wait for a fetch that is in flight? That may be lost, so it is repeated with a backoff. */
static bool demand_shares(const struct repair_job *job)
{
	const struct repair_job *other, *first = NULL, *last = NULL;
	uint64_t backoff_ns;

	cds_list_for_each_entry(other, &job->dht->repair->sent, active) {
		if (is_duplicate(job, other)) {
			first = first ?: other;
			last = other;
		}
	}
	if (!first)
		return false;
	backoff_ns = max_u64(job->dht->cfg.ask_ns, 2 * (last->sent_ns - first->sent_ns));
	return job->sent_ns - last->sent_ns < min_u64(backoff_ns, REPEAT_MAX_NS);
}

/* Return: false if no request was sent. */
static bool demand_send(struct repair_job *job)
{
	struct dht *dht = job->dht;
	uint32_t replicas = ring_replicas(dht->ring), first = env_random_below(dht->env, replicas);
	struct bytes from = ring_key_bytes(&job->from), end;

	/* One search runs at a time, and that for a dead owner must not always come first. */
	for (uint32_t i = 0; i < replicas; i++) {
		uint8_t class = (uint8_t)((first + i) % replicas);
		const struct env_peer *owner = dht_owner_hint(dht, class, from, &end);

		if (!(job->classes >> class & 1) || class == ring_arc(dht->ring)->class)
			continue;
		if (owner)
			repair_job_demand(job, class, owner);
		if (!dht_cache_find(dht, class, from))
			dht_cache_seek(dht, class, from);
	}
	dht->count.repair_demands += job->sources != 0;
	return job->sources;
}

/* Fetch the start of a range from some other @classes. Return: NULL if that is not possible. */
static struct repair_job *demand_start(struct dht *dht, struct bytes from, struct bytes to,
				       uint32_t classes, uint64_t wanted)
{
	struct dht_repair *r = dht->repair;
	struct repair_job *job = NULL;

	/* Late fetches may all be lost. If they are not, the oldest ones finish first. */
	if (r->demands_n == repair_demand_jobs(&dht->cfg) && !cds_list_empty(&r->late))
		demand_end(cds_list_entry(r->late.prev, struct repair_job, node));
	if (r->demands_n < repair_demand_jobs(&dht->cfg))
		job = repair_job_get(dht, &r->demands, from, to);
	dht->count.repair_demands_full += !job;
	if (!job)
		return NULL;
	job->classes = classes;
	job->wanted = wanted;
	job->changes = ring_changes(dht->ring);
	job->sent_ns = env_now(dht->env);
	if (!demand_shares(job) && !demand_send(job)) {
		repair_job_put(job);
		return NULL;
	}
	r->demands_n++;
	job->done = demand_fetched;
	if (!env_timer_armed(&r->demand_timer))
		env_timer_set(dht->env, &r->demand_timer, demand_ns(dht));
	return job;
}

static struct repair_job *key_fetch(struct dht *dht, struct bytes key, uint64_t counter)
{
	struct ring_key to;

	key_after(key, &to);
	if (!ring_arc(dht->ring))
		return NULL;
	return demand_start(dht, key, ring_key_bytes(&to), UINT32_MAX, counter);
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
	if (!dht_fetching(dht, key) || late_find(dht, key))
		key_fetch(dht, key, counter);
	return true;
}

static void write_back_fetched(struct repair_job *job)
{
	replica_write_confirm(job->dht, &job->peer, &job->waiting.write);
}

bool dht_write_back_defer(struct dht *dht, const struct env_peer *from,
			  const struct wire_dht_write *q)
{
	struct repair_job *job = key_fetch(dht, q->key, q->record.counter);

	if (!job)
		return false;
	job->respond = write_back_fetched;
	job->peer = *from;
	job->waiting.write = *q;
	job->waiting.write.key = ring_key_bytes(&job->from);
	job->waiting.write.record.value = bytes_of(NULL, 0);
	return true;
}

static void scan_fetched(struct repair_job *job)
{
	replica_scan(job->dht, &job->peer, &job->waiting.scan);
}

bool dht_scan_defer(struct dht *dht, const struct env_peer *from, const struct wire_dht_scan *q)
{
	struct repair_job *job;
	struct bytes to;

	if (!dht_owner_hint(dht, q->repair_from, q->from, &to))
		return false;
	to = repair_end_min(repair_end_min(to, q->to), repair_arc_end(ring_arc(dht->ring)));
	job = demand_start(dht, q->from, to, 1U << q->repair_from, 0);
	if (!job)
		return false;
	job->respond = scan_fetched;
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
