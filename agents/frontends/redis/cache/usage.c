// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The size of the grid's data, and the refusal of writes above maxmemory. Each node's zone map keeps the
 * sum for its arc, so a measurement is one message to each node and reads nothing.
 */
#include <frontends/redis/cache/cache_priv.h>

#include <kv/gc/gc.h>
#include <overlay/ring/quorum.h>

/* Clients wait this long for a measurement, which then has LATE_NS more. */
#define WAIT_NS	   (250 * ENV_MS)
#define LATE_NS	   ENV_SEC
/* A write starts a measurement if the last one is this old, and waits for it at twice the age. */
#define REFRESH_NS (100 * ENV_MS)
/* The sum of the extents of arcs that cover a class exactly once. */
#define WHOLE	   1

static uint64_t boundary_hash(const struct ring_key *key)
{
	return key->len ? cache_hash(0, ring_key_bytes(key)) : 0;
}

static struct wire_cache_usage own_usage(struct redis *r, uint64_t op)
{
	const struct ring_arc *arc = dht_arc(r->config.dht);
	struct wire_cache_usage m = { .op = op,
				      .seniority = election_seniority(r),
				      .exhausted = r->cache->evict.exhausted };

	if (arc && r->config.gc && gc_data_bytes(r->config.gc, &m.bytes)) {
		m.class = arc->class;
		m.extent =
			(arc->open ? WHOLE : boundary_hash(&arc->end)) - boundary_hash(&arc->start);
	}
	return m;
}

void usage_serve(struct redis *r, const struct env_peer *from, const struct wire_cache_poll *m)
{
	const struct wire_cache_usage own = own_usage(r, m->op);

	ring_link_send(r->config.link, &wire_cache_usage_msg, &own, from, true);
}

/*
 * Return: the number of classes that are covered. *@bytes is the lower median of their sums, so
 * that a replica which has missed deletions causes no eviction.
 */
static uint32_t classes_sum(const struct usage *u, uint64_t *bytes)
{
	uint64_t sorted[RING_CLASSES_MAX];
	uint32_t n = 0, at;

	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++) {
		if (u->class[c].extent != WHOLE)
			continue;
		for (at = n++; at && sorted[at - 1] > u->class[c].bytes; at--)
			sorted[at] = sorted[at - 1];
		sorted[at] = u->class[c].bytes;
	}
	*bytes = n ? sorted[(n - 1) / 2] : u->bytes;
	return n;
}

void usage_take(struct redis *r, const struct wire_cache_usage *m)
{
	struct usage *u = &r->cache->usage;
	uint64_t bytes;

	if (m->op != r->run_id[0] + u->started || !u->awaited)
		return;
	u->class[m->class].extent += m->extent;
	u->class[m->class].bytes += m->bytes;
	if (--u->awaited && classes_sum(u, &bytes) < quorum_majority(node_state(r).replicas))
		return;
	u->awaited = 0;
	env_timer_set(r->config.env, &u->timer, 0);
}

void usage_measure(struct redis *r)
{
	struct usage *u = &r->cache->usage;
	struct wire_cache_usage own;
	struct wire_cache_poll m;

	u->again = u->started != u->ended;
	if (u->again)
		return;
	own = own_usage(r, r->run_id[0] + ++u->started);
	m = (struct wire_cache_poll){ .op = own.op,
				      .seniority = own.seniority,
				      .exhausted = own.exhausted };
	memset(u->class, 0, sizeof(u->class));
	u->added_before = u->added;
	u->awaited = 1 + peers_send(r, &wire_cache_poll_msg, &m);
	env_timer_set(r->config.env, &u->timer, u->slow ? LATE_NS : WAIT_NS);
	usage_take(r, &own);
}

static void clients_resume(struct redis *r)
{
	struct usage *u = &r->cache->usage;
	struct redis_client *client;

	u->resuming = true;
	cds_list_for_each_entry(client, &r->clients, node) {
		if (client->measurement && client->measurement >= u->ended)
			client_resume(client);
	}
	u->resuming = false;
}

static void measurement_end(void *ctx)
{
	struct redis *r = ctx;
	struct usage *u = &r->cache->usage;

	if (u->awaited && !u->slow) {
		u->slow = true;
		env_timer_set(r->config.env, &u->timer, LATE_NS);
		clients_resume(r);
		return;
	}
	u->slow = u->awaited;
	u->awaited = 0;
	u->ended++;
	u->ended_ns = env_now(r->config.env);
	u->added -= u->added_before;
	if (classes_sum(u, &u->bytes))
		evict_measured(r);
	else
		r->counters.usage_unknown++;
	u->peak = u->bytes > u->peak ? u->bytes : u->peak;
	if (u->again)
		usage_measure(r);
	clients_resume(r);
}

/* Would writes be refused at the limit? */
static bool limit_is_hard(const struct redis *r)
{
	const struct redis_cache *c = r->cache;

	return r->maxmemory && (r->policy->order == EVICT_NEVER || c->evict.exhausted ||
				(c->election.other_exhausted && election_other(r)));
}

/* An empty Redis server uses memory too, so a limit of 1 refuses every write. */
static bool reaches_limit(const struct redis *r, uint64_t bytes)
{
	return (bytes ?: 1) >= r->maxmemory;
}

bool cache_full(const struct redis *r)
{
	return limit_is_hard(r) && reaches_limit(r, r->cache->usage.bytes);
}

/* A refusal needs a measurement that began after the command arrived, since keys may have gone. */
static bool write_needs_measurement(struct redis *r)
{
	const struct usage *u = &r->cache->usage;
	uint64_t age_ns = env_now(r->config.env) - u->ended_ns;

	if (!u->ended || age_ns > 2 * REFRESH_NS || reaches_limit(r, u->bytes + u->added))
		return true;
	if (age_ns > REFRESH_NS && u->started == u->ended)
		usage_measure(r);
	return false;
}

bool cache_delays(struct redis_client *client, const struct cmd *cmd)
{
	struct redis *r = client->r;
	struct usage *u = &r->cache->usage;
	uint32_t flags = cmd->def ? cmd->def->flags : 0;
	bool reports = flags & CMD_USAGE && info_shows_memory(cmd);

	if (!reports && !(flags & (CMD_ADDS | CMD_SCRIPT) && limit_is_hard(r)))
		return false;
	if (!r->config.gc || !client->authenticated ||
	    (u->resuming && client->measurement == u->ended))
		return false;
	if (!reports && !write_needs_measurement(r))
		return false;
	if (client->measurement <= u->ended) {
		client->measurement = u->started + 1;
		usage_measure(r);
	}
	return !u->slow;
}

uint64_t cache_used(const struct redis *r)
{
	return r->cache->usage.bytes;
}

uint64_t cache_peak(const struct redis *r)
{
	return r->cache->usage.peak;
}

void usage_init(struct redis *r)
{
	r->cache->usage.timer = (struct env_timer){ .fire = measurement_end, .ctx = r };
}
