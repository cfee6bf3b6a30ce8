// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What nodes exchange during a walk. The response has the node's own health. Both directions also carry
 * a few records of absent and retired members, because these may have no entry that gossip could spread.
 */
#include "roster_priv.h"

#include <common/base/be.h>
#include <common/base/minmax.h>
#include <common/daemon/health.h>
#include <common/wire/generated/members.h>
#include <grid/hub/hub.h>
#include <kv/api/node_txn.h>
#include <select/routing/select.h>

#include "detail.h"

#define QUERY_ABSENT_MAX  WIRE_ROSTER_QUERY_ABSENT_COUNT_MAX
#define DETAIL_ABSENT_MAX WIRE_ROSTER_DETAIL_ABSENT_COUNT_MAX
#define FIRST_PROBLEMS	  WIRE_ROSTER_DETAIL_PROBLEMS_COUNT_MAX
#define PROBLEMS_MAX	  (FIRST_PROBLEMS + WIRE_ROSTER_DETAIL_MORE_PROBLEMS_COUNT_MAX)

/* Successive calls list different members if not all of them fit. */
static void list_absent(struct roster *r, enum presence from, struct wire_roster_entry *v,
			uint32_t *n, uint32_t max)
{
	uint32_t known = members_known(roster_ring(r));

	for (uint32_t i = 0; i < known && *n < max; i++) {
		const struct member_record *m =
			members_record_at(roster_ring(r), r->rotation++ % known);

		if (m->presence >= from && m->presence <= PRESENCE_DOWN)
			v[(*n)++] = member_record_wire(m);
	}
}

static void list_if_retired(const struct roster *r, const struct xos_id *id,
			    struct wire_roster_entry *v, uint32_t *n)
{
	const struct member_record *m = members_record(roster_ring(r), id);

	if (m && m->presence == PRESENCE_RETIRED)
		v[(*n)++] = member_record_wire(m);
}

struct bytes roster_query(struct roster *r, struct roster_walk *walk)
{
	const struct member_record *self = members_record(roster_ring(r), node_id(r->config.node));
	struct buf b = buf_of(walk->query, sizeof(walk->query));
	struct wire_roster_entry absent[QUERY_ABSENT_MAX];
	struct wire_roster_query q = { .services = walk->services,
				       .desired = desired_current(r->config.hub->desired)->version,
				       .has_desired = true,
				       .absent.v = absent };

	walk->leaving = !r->config.node_config->client && node_has_left(r->config.node);
	/* A node that has left may stop before its entry has spread. Only 0.4.0 reads a joining one. */
	if (self && (walk->leaving || self->presence == PRESENCE_JOINING)) {
		q.sender = member_record_wire(self);
		q.sender.retired = walk->leaving;
		q.has_sender = true;
	}
	list_if_retired(r, &r->retired, absent, &q.absent.n);
	list_absent(r, PRESENCE_SUSPECT, absent, &q.absent.n, QUERY_ABSENT_MAX);
	return wire_set_encode(&wire_roster_query_set, &q, &b) ? bytes_of(NULL, 0) : buf_bytes(&b);
}

static struct bytes pack_histogram(const struct histogram *h, uint8_t out[HISTOGRAM_BUCKETS * 4])
{
	for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++)
		be32_store(out + 4 * i, (uint32_t)h->bucket[i]);
	return bytes_of(out, HISTOGRAM_BUCKETS * 4UL);
}

/* Every node reports the problems of the whole grid itself. */
static bool concerns_grid(const struct problem *p)
{
	static const enum health_id ids[] = { HEALTH_node_down,		 HEALTH_under_replicated,
					      HEALTH_peer_clock,	 HEALTH_peer_failure,
					      HEALTH_deployment_failing, HEALTH_vip_down };

	for (size_t i = 0; i < sizeof(ids) / sizeof(*ids); i++) {
		if (bytes_eq(p->name, bytes_str(health_name(ids[i]))))
			return bytes_eq(p->agent, bytes_str("xosd"));
	}
	return false;
}

static struct wire_roster_problem problem_entry(const struct problem *p)
{
	return (struct wire_roster_problem){ .name = p->name,
					     .text = p->text,
					     .critical = p->critical,
					     .agent = p->agent,
					     .has_agent = !bytes_eq(p->agent, bytes_str("xosd")) };
}

static void problems_set(struct wire_roster_detail *d, const struct wire_roster_problem *v,
			 uint32_t n)
{
	d->problems.v = v;
	d->problems.n = min_u64(n, FIRST_PROBLEMS);
	d->more_problems.v = v + d->problems.n;
	d->more_problems.n = n - d->problems.n;
}

/* Critical ones first (rank 2), then other failures (1), then the rest (0). */
static void list_problems(const struct roster *r, struct wire_roster_detail *d,
			  struct wire_roster_problem v[PROBLEMS_MAX], int lowest_rank)
{
	struct problem p;
	uint32_t n = 0;

	for (int rank = 2; rank >= lowest_rank; rank--) {
		for (uint32_t pos = 0; n < PROBLEMS_MAX && roster_machine_problem(r, &pos, &p);) {
			if (p.critical + problem_is_failure(&p) != rank || concerns_grid(&p))
				continue;
			v[n++] = problem_entry(&p);
		}
	}
	problems_set(d, v, n);
}

static uint64_t number_of(const struct attr_set *set, const char *name)
{
	struct attr a;

	return set && attr_set_get(set, bytes_str(name), &a) && a.type == ATTR_INT ? a.num : 0;
}

static void measure_load(const struct roster *r, struct wire_roster_detail *d)
{
	const struct attr_set *fixed = select_attributes(r->config.hub->select);
	const struct attr_set *now = select_dynamic(r->config.hub->select);

	d->has_load = now != NULL;
	d->load.load1 = number_of(now, "load1");
	d->load.cores = number_of(fixed, "cores");
	d->load.memory = number_of(fixed, "memory");
	d->load.memory_free = min_u64(number_of(now, "memory-free"), d->load.memory);
}

/* A longer response would travel on a stream, and the streams of this node fail. */
static void fit_datagram(struct wire_roster_detail *d)
{
	d->problems.n = 1;
	d->more_problems.n = d->absent.n = d->services.n = d->agents.n = 0;
	d->has_reads = d->has_commits = d->has_vnodes = d->has_load = false;
	d->has_replica_states = d->has_process_states = false;
}

static struct bytes encode_to_fit(struct wire_roster_detail *d, uint8_t *mem, size_t size)
{
	struct buf b = buf_of(mem, size);

	if (!wire_set_encode(&wire_roster_detail_set, d, &b))
		return buf_bytes(&b);
	/* Many problems leave no space for the services. */
	d->omitted += d->services.n;
	d->has_omitted = true;
	d->services.n = 0;
	b = buf_of(mem, size);
	if (!wire_set_encode(&wire_roster_detail_set, d, &b))
		return buf_bytes(&b);
	d->has_replica_states = d->has_process_states = false;
	b = buf_of(mem, size);
	return wire_set_encode(&wire_roster_detail_set, d, &b) ? bytes_of(NULL, 0) : buf_bytes(&b);
}

static struct bytes encode_detail(struct roster *r, struct wire_roster_entry_list absent,
				  bool others, bool remote)
{
	struct wire_roster_service services[WIRE_ROSTER_DETAIL_SERVICES_COUNT_MAX];
	struct wire_roster_agent agents[WIRE_ROSTER_DETAIL_AGENTS_COUNT_MAX];
	uint8_t reads[HISTOGRAM_BUCKETS * 4], commits[HISTOGRAM_BUCKETS * 4];
	struct wire_roster_problem problems[PROBLEMS_MAX];
	struct wire_roster_detail d;
	const struct host_status status = host_status(r->config.host);

	d = (struct wire_roster_detail){
		.version = bytes_str(XOS_VERSION),
		.uptime_ms = (env_now(roster_env(r)) - r->started_ns) / ENV_MS,
		.disk_free = status.disk_free,
		.disk_size = status.disk_size,
		.expires = status.expires_s,
		.has_expires = status.expires_s != 0,
		.reads = pack_histogram(dht_latency(node_dht(r->config.node)), reads),
		.has_reads = true,
		.commits = pack_histogram(txns_latency(node_txns(r->config.node)), commits),
		.has_commits = true,
		.vnodes = roster_agents_vnodes(r),
		.has_vnodes = true,
		.absent = absent,
		.services.v = services,
		.agents = { .v = agents, .n = others ? hub_list(r->config.hub, agents) : 0 },
		.drained = r->config.hub->drained,
	};
	list_problems(r, &d, problems, 0);
	if (others) {
		roster_agents_list(r, &d, services);
		measure_load(r, &d);
	}
	if (remote && roster_health(r)->problems[HEALTH_requests_failing].level &&
	    node_leased(r->config.node))
		fit_datagram(&d);
	return encode_to_fit(&d, r->detail, sizeof(r->detail));
}

/* What the surveys of other nodes need if they do not query this one. */
void roster_publish(struct roster *r)
{
	struct wire_roster_detail d = { .version = bytes_str(XOS_VERSION),
					.vnodes = roster_agents_vnodes(r),
					.has_vnodes = true };
	struct wire_roster_problem problems[PROBLEMS_MAX];
	struct wire_roster_service services[WIRE_ROSTER_DETAIL_SERVICES_COUNT_MAX];
	uint8_t mem[WIRE_MEMBERS_SUMMARY_LEN];

	list_problems(r, &d, problems, 1);
	d.problems.n = min_u64(d.problems.n, 1);
	d.more_problems.n = 0;
	d.settings = r->settings;
	d.has_settings = d.settings.len <= WIRE_ROSTER_DETAIL_SETTINGS_LEN_MAX;
	d.services.v = services;
	roster_agents_list(r, &d, services);
	members_summary_set(node_ring(r->config.node), encode_to_fit(&d, mem, sizeof(mem)));
}

struct bytes roster_respond(void *ctx, const struct env_peer *from, struct bytes query)
{
	struct wire_roster_entry absent[DETAIL_ABSENT_MAX], e;
	struct wire_roster_entry_list list = { .v = absent };
	struct wire_roster_query q;
	struct roster *r = ctx;
	size_t pos = 0;

	if (wire_set_decode(&wire_roster_query_set, query, &q)) {
		r->count.malformed++;
		return bytes_of(NULL, 0);
	}
	if (roster_is_self(r, &from->id))
		return encode_detail(r, list, q.services, false);
	if (r->config.hub->sync && q.desired > desired_current(r->config.hub->desired)->version)
		desired_sync_poke(r->config.hub->sync);
	if (q.has_sender && q.sender.retired && xos_id_eq(&q.sender.id, &from->id))
		members_retire(roster_ring(r), &from->id);
	while (wire_roster_entry_list_next(&q.absent, &pos, &e)) {
		if (e.retired)
			members_learn(roster_ring(r), &e);
		else
			list_if_retired(r, &e.id, absent, &list.n);
	}
	list_absent(r, PRESENCE_DOWN, absent, &list.n, DETAIL_ABSENT_MAX);
	return encode_detail(r, list, q.services, true);
}

void roster_learn(struct roster *r, struct bytes detail)
{
	struct wire_roster_detail d;
	struct wire_roster_entry e;
	size_t pos = 0;

	if (wire_set_decode(&wire_roster_detail_set, detail, &d)) {
		r->count.malformed++;
		return;
	}
	while (wire_roster_entry_list_next(&d.absent, &pos, &e))
		members_learn(roster_ring(r), &e);
}

bool roster_detail_of(const struct roster_member *m, struct wire_roster_detail *out)
{
	return m->ring.detail.len && !wire_set_decode(&wire_roster_detail_set, m->ring.detail, out);
}

struct bytes roster_detail_redact(struct bytes detail, uint8_t mem[static ROSTER_DETAIL_MAX])
{
	struct wire_roster_problem problems[PROBLEMS_MAX];
	struct buf b = buf_of(mem, ROSTER_DETAIL_MAX);
	struct wire_roster_detail d;
	struct problem p;
	uint32_t n = 0;

	if (!detail.len || wire_set_decode(&wire_roster_detail_set, detail, &d))
		return bytes_of(NULL, 0);
	for (size_t pos = 0; n < PROBLEMS_MAX && detail_problem_next(&d, &pos, &p);) {
		problem_redact(&p);
		problems[n++] = problem_entry(&p);
	}
	problems_set(&d, problems, n);
	return wire_set_encode(&wire_roster_detail_set, &d, &b) ? bytes_of(NULL, 0) : buf_bytes(&b);
}
