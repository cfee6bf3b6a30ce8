// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What nodes exchange during a walk. The query introduces its sender and lists members that it
 * misses. The response has the node's own health, the members that it misses, and those of the
 * query that it knows to be retired. Earlier releases ignore the query.
 */
#include "roster_priv.h"

#include <sys/statvfs.h>

#include <common/base/be.h>
#include <common/daemon/health.h>
#include <frontends/desired/hub.h>
#include <kv/txn/node_txn.h>

#define QUERY_ABSENT_MAX  WIRE_ROSTER_QUERY_ABSENT_COUNT_MAX
#define DETAIL_ABSENT_MAX WIRE_ROSTER_DETAIL_ABSENT_COUNT_MAX
#define PROBLEMS_MAX	  WIRE_ROSTER_DETAIL_PROBLEMS_COUNT_MAX
#define DISK_PERIOD_NS	  (5 * ENV_SEC)

/* Successive calls list different members if not all of them fit. */
static void list_absent(struct roster *r, enum roster_state from, struct wire_roster_entry *v,
			uint32_t *n, uint32_t max)
{
	for (uint32_t i = 0; i < r->n && *n < max; i++) {
		const struct roster_member *m = r->members[r->rotation++ % r->n];

		if (m->state >= from && m->state <= ROSTER_DOWN)
			v[(*n)++] = roster_entry_of(m);
	}
}

struct bytes roster_query(struct roster *r, struct roster_walk *walk)
{
	const struct roster_member *retired = roster_find(r, &r->retired);
	const struct node_config *c = r->config.node_config;
	struct buf b = buf_of(walk->query, sizeof(walk->query));
	struct wire_roster_entry absent[QUERY_ABSENT_MAX];
	struct wire_roster_query q = { .has_sender = !c->client, .absent.v = absent };
	struct ring_view view;

	node_view(r->config.node, &view);
	walk->leaving = !c->client && node_has_left(r->config.node);
	q.services = walk->services;
	q.desired = desired_current(r->config.hub->desired)->version;
	q.has_desired = true;
	q.owner = view.state == RING_OWNER;
	q.sender = (struct wire_roster_entry){ .id = *node_id(r->config.node),
					       .addr = c->addr,
					       .machine = bytes_str(c->machine),
					       .rack = bytes_str(c->rack),
					       .class = q.owner ? view.arc.class : 0,
					       .retired = walk->leaving };
	if (retired && retired->state == ROSTER_RETIRED)
		absent[q.absent.n++] = roster_entry_of(retired);
	list_absent(r, ROSTER_SUSPECT, absent, &q.absent.n, QUERY_ABSENT_MAX);
	return wire_set_encode(&wire_roster_query_set, &q, &b) ? bytes_of(NULL, 0) : buf_bytes(&b);
}

static void learn_retired(struct roster *r, const struct wire_roster_entry *e)
{
	struct roster_member *m = roster_find(r, &e->id);

	if (m)
		roster_set_state(r, m, ROSTER_RETIRED);
	else
		roster_add(r, e, ROSTER_RETIRED);
}

static void learn_sender(struct roster *r, const struct wire_roster_query *q)
{
	struct roster_member *m = roster_find(r, &q->sender.id);

	if (q->sender.retired) {
		learn_retired(r, &q->sender);
	} else if (!m) {
		/* A node that has never owned an arc is no member: nobody would miss it. */
		if (q->owner)
			roster_add(r, &q->sender, ROSTER_UP);
	} else if (q->owner) {
		r->urgent |= m->state != ROSTER_UP;
	} else if (m->state != ROSTER_RETIRED) {
		m->heard_ns = env_now(roster_env(r));
		roster_set_state(r, m, ROSTER_JOINING);
	}
}

/* Hearsay never overrides a response from the member itself. */
static void learn_absent(struct roster *r, const struct wire_roster_entry *e, bool down)
{
	const struct roster_member *m = roster_find(r, &e->id);

	if (roster_is_self(r, &e->id))
		return;
	if (m && m->state == ROSTER_UP)
		r->urgent = true;
	if (e->retired && !(m && m->seen_ns + ENV_SEC > env_now(roster_env(r))))
		learn_retired(r, e);
	else if (!e->retired && !m && down)
		roster_add(r, e, ROSTER_DOWN);
}

static struct bytes pack_histogram(const struct histogram *h, uint8_t out[HISTOGRAM_BUCKETS * 4])
{
	for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++)
		be32_store(out + 4 * i, (uint32_t)h->bucket[i]);
	return bytes_of(out, HISTOGRAM_BUCKETS * 4UL);
}

/* Critical ones first. Every node reports the problems of the whole grid, so those are left out. */
static uint32_t list_problems(struct wire_roster_problem *v)
{
	uint32_t n = 0;

	for (enum health_level level = HEALTH_CRITICAL; level > HEALTH_OK; level--) {
		for (int id = 0; id < HEALTH_COUNT && n < PROBLEMS_MAX; id++) {
			const struct health_problem *p = health_get(id);

			if (p->level != level || id == HEALTH_node_down ||
			    id == HEALTH_under_replicated || id == HEALTH_peer_clock)
				continue;
			v[n++] = (struct wire_roster_problem){ .name = bytes_str(p->name),
							       .text = bytes_str(p->text),
							       .critical = level ==
									   HEALTH_CRITICAL };
		}
	}
	return n;
}

void roster_measure_disk(struct roster *r)
{
	uint64_t now = env_now(roster_env(r));
	struct statvfs fs;

	if ((r->disk_ns && now - r->disk_ns < DISK_PERIOD_NS) || statvfs(r->config.data_dir, &fs))
		return;
	r->disk_ns = now;
	r->disk_free = (uint64_t)fs.f_bavail * fs.f_frsize;
	r->disk_size = (uint64_t)fs.f_blocks * fs.f_frsize;
}

static struct bytes encode_detail(struct roster *r, struct wire_roster_entry_list absent,
				  bool others)
{
	struct wire_roster_service services[WIRE_ROSTER_DETAIL_SERVICES_COUNT_MAX];
	struct wire_roster_agent agents[WIRE_ROSTER_DETAIL_AGENTS_COUNT_MAX];
	uint8_t reads[HISTOGRAM_BUCKETS * 4], commits[HISTOGRAM_BUCKETS * 4];
	struct buf b = buf_of(r->detail, sizeof(r->detail));
	struct wire_roster_problem problems[PROBLEMS_MAX];
	struct wire_roster_detail d;
	struct secure_expiry expiry;

	roster_measure_disk(r);
	secure_expiry(r->config.secure, &expiry);
	d = (struct wire_roster_detail){
		.version = bytes_str(XOS_VERSION),
		.uptime_ms = (env_now(roster_env(r)) - r->started_ns) / ENV_MS,
		.disk_free = r->disk_free,
		.disk_size = r->disk_size,
		.expires = (uint64_t)expiry.until,
		.has_expires = secure_who(r->config.secure) != NULL,
		.reads = pack_histogram(dht_latency(node_dht(r->config.node)), reads),
		.has_reads = true,
		.commits = pack_histogram(txns_latency(node_txns(r->config.node)), commits),
		.has_commits = true,
		.problems = { .v = problems, .n = list_problems(problems) },
		.absent = absent,
		.services.v = services,
		.agents = { .v = agents, .n = others ? hub_list(r->config.hub, agents) : 0 },
		.drained = r->config.hub->drained,
	};
	if (others)
		roster_agents_list(r, &d, services, problems);
	return wire_set_encode(&wire_roster_detail_set, &d, &b) ? bytes_of(NULL, 0) : buf_bytes(&b);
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
		return encode_detail(r, list, q.services);
	if (r->config.hub->sync && q.desired > desired_current(r->config.hub->desired)->version)
		desired_sync_poke(r->config.hub->sync);
	if (q.has_sender && xos_id_eq(&q.sender.id, &from->id))
		learn_sender(r, &q);
	while (wire_roster_entry_list_next(&q.absent, &pos, &e)) {
		const struct roster_member *m;

		learn_absent(r, &e, false);
		m = roster_find(r, &e.id);
		if (!e.retired && m && m->state == ROSTER_RETIRED)
			absent[list.n++] = roster_entry_of(m);
	}
	list_absent(r, ROSTER_DOWN, absent, &list.n, DETAIL_ABSENT_MAX);
	return encode_detail(r, list, q.services);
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
		learn_absent(r, &e, true);
}

bool roster_detail_of(const struct roster_member *m, struct wire_roster_detail *out)
{
	return m->ring.detail.len && !wire_set_decode(&wire_roster_detail_set, m->ring.detail, out);
}
