// SPDX-License-Identifier: GPL-2.0-or-later
/* One request at a time to each service, through the functions that serve clients. */
#include "probes.h"

#include <stdlib.h>

#include <common/daemon/health.h>
#include <directory/directory.h>
#include <directory/spaces.h>
#include <kv/api/node_txn.h>
#include <pubsub/key_kinds.h>
#include <select/routing/select.h>

#define PERIOD_TICKS	 PROBE_TICKS(5 * ENV_SEC)
#define RETRY_TICKS	 PROBE_TICKS(ENV_SEC)
#define TIMEOUT_NS	 (4 * ENV_SEC)
#define DEADLINE	 "deadline 4s"
/* A service is reported when all its probes have failed for this long. */
#define PATIENCE_TICKS	 PROBE_TICKS(10 * ENV_SEC)
/* A selection that has to visit more machines is repeated less often. */
#define VISITS_PER_PROBE 8
/* In a larger grid, each node probes the topics less often. */
#define TOPIC_PROBERS	 16
#define WRITE_KEY	 DHT_RESERVED "health"

enum service { KEYS, WRITES, TOPICS, SELECTION, DIRECTORY, SERVICES };

/* @pause: ticks until the next request. @age: ticks since the first that has not succeeded. */
struct progress {
	bool running;
	bool failed;
	uint32_t pause;
	uint32_t age;
};

struct service_probes {
	const struct probe_targets *all;
	struct progress progress[SERVICES];
	struct probe_read range;
	struct probe_read topic;
	struct txn_run write;
	struct txn_step step;
	uint64_t committed;
	uint64_t ended;
	struct select_op select;
	struct directory_op directory;
};

static void finish(struct service_probes *s, enum service which, bool success);

static void range_read(struct dht_op *op)
{
	finish(op->ctx, KEYS, probe_read_succeeded(op));
}

static void topic_read(struct dht_op *op)
{
	struct service_probes *s = op->ctx;

	finish(s, TOPICS, probe_read_succeeded(op));
	/* All nodes read the same keys. */
	if (probe_read_succeeded(op))
		s->progress[TOPICS].pause *=
			1 + (uint32_t)env_random_below(env_uv_env(s->all->env),
						       1 + s->all->roster->n / TOPIC_PROBERS);
}

static int read_start(struct service_probes *s, struct dht_op *op, struct bytes key,
		      void (*done)(struct dht_op *op))
{
	*op = (struct dht_op){ .done = done,
			       .ctx = s,
			       .kind = DHT_GET,
			       .key = key,
			       .own = true,
			       .brief = true,
			       .timeout_ns = TIMEOUT_NS };
	return dht_op_start(node_dht(s->all->node), op);
}

/* Each node probes its own range, unless it knows of one that has lost its majority. */
static int keys_start(struct service_probes *s)
{
	const struct ring_arc *arc = dht_arc(node_dht(s->all->node));
	const struct ranges *weak = s->all->roster->ranges;
	struct bytes key = s->range.op.key;

	for (uint32_t i = 0; weak && i < weak->n; i++) {
		if (weak->v[i].up <= ring_replicas(node_ring(s->all->node)) / 2)
			arc = &weak->v[i].keys;
	}
	if (!s->progress[KEYS].failed)
		key = probe_key(&s->range, arc);
	return read_start(s, &s->range.op, key, range_read);
}

static int topics_start(struct service_probes *s)
{
	const struct bytes none = bytes_of(NULL, 0);

	return read_start(s, &s->topic.op, pubsub_key(s->topic.key, TOPIC_HEAD, none, none),
			  topic_read);
}

static void written(struct txn_run *run)
{
	finish(run->ctx, WRITES, run->status != -ETIMEDOUT && run->status != -EHOSTUNREACH);
}

/* A write costs disk syncs, so it is tried only after a period in which all commits failed. */
static int writes_start(struct service_probes *s)
{
	struct txns *txns = node_txns(s->all->node);
	const struct txn_counters *n = txns_counters(txns);
	uint64_t ended = 0;
	bool suspect;

	for (int i = 0; i < HISTOGRAM_BUCKETS; i++)
		ended += txns_latency(txns)->bucket[i];
	ended -= n->conflicts;
	suspect = n->committed == s->committed && ended != s->ended;
	s->committed = n->committed;
	s->ended = ended;
	if (!suspect && !s->progress[WRITES].failed)
		return -EALREADY;
	s->step = (struct txn_step){ .kind = TXN_WRITE,
				     .key = bytes_of(WRITE_KEY, sizeof(WRITE_KEY) - 1),
				     .value = bytes_str(s->all->config->machine) };
	s->write = (struct txn_run){
		.done = written, .ctx = s, .steps = &s->step, .steps_n = 1, .strict = true
	};
	return txn_own_start(txns, &s->write);
}

static bool is_alone(const struct service_probes *s)
{
	return s->all->roster->n - roster_count(s->all->roster, PRESENCE_RETIRED) < 2;
}

static void machine_found(struct select_op *op, const struct found *f)
{
}

static void selected(struct select_op *op)
{
	struct service_probes *s = op->ctx;

	finish(s, SELECTION, is_alone(s) || op->count > 1 || op->visited > 1);
	s->progress[SELECTION].pause *= 1 + op->visited / VISITS_PER_PROBE;
}

static int selection_start(struct service_probes *s)
{
	struct query_error err;

	s->select = (struct select_op){ .found = machine_found, .done = selected, .ctx = s };
	return select_start(s->all->select, &s->select, bytes_str("true limit 2 " DEADLINE), &err);
}

static void record_found(struct directory_op *op, const struct directory_item *item)
{
}

/* An isolated node answers from its own records, and that result looks complete. */
static bool is_isolated(const struct service_probes *s, const struct directory_op *op)
{
	static const struct trie_key anywhere;
	const struct contact *nearest[KAD_K];

	if (op->asked)
		return !op->hops;
	return !kad_nearest(directory_kad(s->all->directory), &anywhere, nearest);
}

static void queried(struct directory_op *op)
{
	bool unreachable = op->status == -EHOSTUNREACH || op->status == -ETIMEDOUT ||
			   (!is_alone(op->ctx) && is_isolated(op->ctx, op));

	finish(op->ctx, DIRECTORY, !unreachable && op->outcome != DIRECTORY_PARTIAL);
}

static int directory_probe_start(struct service_probes *s)
{
	struct query_error err;

	s->directory = (struct directory_op){ .found = record_found,
					      .done = queried,
					      .ctx = s,
					      .kind = DIRECTORY_QUERY,
					      .space = bytes_str(DIR_NODES),
					      .key = bytes_str(s->all->config->machine),
					      .by_key = true,
					      .text = bytes_str("true " DEADLINE) };
	return directory_start(s->all->directory, &s->directory, &err);
}

static const struct {
	int (*start)(struct service_probes *s);
	enum health_id problem;
	bool needs_store;
	const char *failure;
	const char *recovery;
} services[SERVICES] = {
	[KEYS] = { keys_start, HEALTH_keys_failing, true,
		   "reads of a range of keys fail; no majority of its replicas responds, see "
		   "\"xosctl ring show\"",
		   "the range of keys can be read again" },
	[WRITES] = { writes_start, HEALTH_writes_failing, true,
		     "writes of keys fail; no majority of the replicas stores them, and \"xosctl doctor\" "
		     "names the machines that are down or cannot write",
		     "writes succeed again" },
	[TOPICS] = { topics_start, HEALTH_topics_failing, true,
		     "reads of topics fail; no majority of their replicas responds, see \"xosctl "
		     "ring show\"",
		     "topics can be read again" },
	[SELECTION] = { selection_start, HEALTH_selection_failing, false,
			"selection queries reach no other machine; check the other nodes, and that "
			"the network passes UDP",
			"selection queries reach other machines again" },
	[DIRECTORY] = { directory_probe_start, HEALTH_directory_failing, false,
			"directory queries fail or are incomplete; check the other nodes, and that "
			"the network passes UDP",
			"directory queries succeed again" },
};

static void finish(struct service_probes *s, enum service which, bool success)
{
	struct progress *p = &s->progress[which];

	s->all->count->probes++;
	s->all->count->probes_failed += !success;
	if (success) {
		*p = (struct progress){ .pause = PERIOD_TICKS };
		health_clear(services[which].problem, services[which].recovery);
		return;
	}
	if (p->failed && p->age >= PATIENCE_TICKS)
		health_report(services[which].problem, HEALTH_WARNING, "%s",
			      services[which].failure);
	*p = (struct progress){ .failed = true, .pause = RETRY_TICKS, .age = p->age };
}

void service_probes_tick(struct service_probes *s, bool cut_off)
{
	for (enum service i = 0; i < SERVICES; i++) {
		struct progress *p = &s->progress[i];

		if (cut_off && services[i].needs_store) {
			p->age = 0;
			continue;
		}
		p->age += p->running || p->failed;
		if (p->running || (p->pause && --p->pause))
			continue;
		/* A service that has no free slot is busy, which is no failure. */
		p->running = !services[i].start(s);
		p->pause = PERIOD_TICKS;
	}
}

struct service_probes *service_probes_create(const struct probe_targets *all)
{
	struct service_probes *s = calloc(1, sizeof(*s));

	if (!s)
		return NULL;
	s->all = all;
	for (enum service i = 0; i < SERVICES; i++)
		s->progress[i].pause = PERIOD_TICKS;
	return s;
}

void service_probes_destroy(struct service_probes *s)
{
	dht_op_stop(node_dht(s->all->node), &s->range.op);
	dht_op_stop(node_dht(s->all->node), &s->topic.op);
	txn_run_stop(node_txns(s->all->node), &s->write);
	select_cancel(s->all->select, &s->select);
	directory_cancel(s->all->directory, &s->directory);
	free(s);
}
