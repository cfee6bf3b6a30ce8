// SPDX-License-Identifier: GPL-2.0-or-later
/* The rounds of probes, and the problems and metrics that result from them. */
#include <vnoded/vnoded.h>

#include <common/daemon/health.h>
#include <common/daemon/metrics.h>
#include <common/daemon/probe/padding.h>
#include <grid/desired/machines.h>

/* Longer than an election and the start of a service. */
#define PATIENCE_ROUNDS 5
/* A leader's report outlasts a change of leader. */
#define REPORT_ROUNDS	2
#define NAMES_SIZE	140
/* Leaves space for the rest of a reason. */
#define PLACES_SIZE	(VNODE_REASON_SIZE - 64)

/* The virtual nodes that one problem names, and the reason of the first; @mixed: others differ. */
struct finding {
	char names[NAMES_SIZE];
	char reason[VNODE_REASON_SIZE];
	bool mixed;
};

struct round {
	struct finding failing;
	struct finding degraded;
};

static void log_read(struct order_op *op, enum order_status status, uint64_t index,
		     struct bytes reply)
{
	struct replica_health *h = op->ctx;

	h->reading = false;
	h->read_ok = status == ORDER_OK;
}

/* Return: whether the log has served since the previous round. */
static bool probe_log(struct replica *r, const struct order_info *info)
{
	struct replica_health *h = &r->health;
	bool served = h->read_ok || info->applied != h->applied;

	h->applied = info->applied;
	h->read_ok = false;
	if (!h->reading) {
		h->read = (struct order_op){ .done = log_read, .ctx = h };
		h->reading = order_read(r->group, &h->read) == ORDER_OK;
	}
	return served;
}

static void notify_followers(struct replica *r, const struct order_info *info, const char *why)
{
	const struct wire_health_service_down m = { .group = r->id, .reason = bytes_str(why) };
	uint8_t mem[WIRE_HEALTH_SERVICE_DOWN_SIZE_MAX];
	struct buf b = buf_of(mem, sizeof(mem));

	snprintf(r->health.leader_reason, VNODE_REASON_SIZE, "%s", why);
	r->health.leader_rounds = REPORT_ROUNDS;
	if (wire_health_service_down_encode(&m, &b))
		return;
	for (uint32_t i = 0; i < info->members.n; i++) {
		if (info->members.v[i].tag != info->tag)
			env_send(env_uv_env(r->d->agent.env), &info->members.v[i].addr, ENV_DGRAM,
				 buf_bytes(&b));
	}
}

/* @absent: the places of the voters that do not respond. */
struct census {
	uint32_t voters;
	uint32_t responding;
	bool self_votes;
	bool leader_responds;
	char absent[PLACES_SIZE];
};

static struct census count_voters(struct replica *r, const struct order_info *info, uint8_t role)
{
	const struct desired_state *state = desired_current(r->d->agent.desired);
	char place[PLACE_TEXT_MAX];
	struct census c = { 0 };

	for (uint32_t i = 0; i < info->members.n; i++) {
		const struct order_member *m = &info->members.v[i];
		bool responds = m->tag == info->tag || peer_responds(r->d, m);

		c.leader_responds |= responds && m->tag == info->leader;
		c.self_votes |= m->tag == info->tag && m->roles & ORDER_VOTER;
		if (!(m->roles & role))
			continue;
		c.voters++;
		c.responding += responds;
		if (!responds)
			health_list_add(c.absent, sizeof(c.absent),
					desired_place(state, &m->addr, place));
	}
	return c;
}

static bool lacks_majority(const struct census *c)
{
	return *c->absent && c->responding <= c->voters / 2;
}

/* Until a change is complete, the old voters must have a majority too. */
static struct census take_census(struct replica *r, const struct order_info *info)
{
	struct census c = { 0 };

	if (order_count(&info->members, ORDER_OUTGOING))
		c = count_voters(r, info, ORDER_OUTGOING);
	return lacks_majority(&c) ? c : count_voters(r, info, ORDER_VOTER);
}

static const char *absent_pronoun(const struct census *c)
{
	return c->voters - c->responding > 1 ? "those" : "the one";
}

/* Return: true if a call through this replica would fail now; the reason is then set. */
static bool calls_fail(struct replica *r, const struct census *c, bool log_serves)
{
	bool follows = r->role != ORDER_LEADER && c->leader_responds && log_serves;
	struct replica_health *h = &r->health;

	if (lacks_majority(c) && !follows)
		snprintf(h->reason, sizeof(h->reason),
			 "only %u of %u replicas respond, and not %s at %s", c->responding,
			 c->voters, absent_pronoun(c), c->absent);
	else if (h->leader_rounds)
		memcpy(h->reason, h->leader_reason, sizeof(h->reason));
	else if (!c->leader_responds)
		snprintf(h->reason, sizeof(h->reason), "no leader responds");
	else if (!log_serves)
		snprintf(h->reason, sizeof(h->reason), "its log does not advance");
	else
		return false;
	return true;
}

/* The names are sorted, so that all machines report the same text. */
static void finding_add(struct finding *f, const struct replica *r, const char *reason)
{
	const char *name = *replica_name(r) ? replica_name(r) : "(name not known yet)";
	char old[sizeof(f->names)], *rest = memcpy(old, f->names, sizeof(old));

	f->mixed |= *f->names && strcmp(f->reason, reason) != 0;
	*f->names = '\0';
	while (rest && *rest && strcmp(rest, name) < 0) {
		health_list_add(f->names, sizeof(f->names), strsep(&rest, ","));
		if (rest)
			rest += strspn(rest, " ");
	}
	if (!*f->names)
		snprintf(f->reason, sizeof(f->reason), "%s", reason);
	health_list_add(f->names, sizeof(f->names), name);
	if (rest && *rest)
		health_list_add(f->names, sizeof(f->names), rest);
}

static void probe_replica(struct replica *r, struct round *round)
{
	char why[VNODE_REASON_SIZE];
	struct replica_health *h = &r->health;
	struct order_info info;
	bool fault, serves;
	struct census c;

	order_group_info(r->group, &info);
	c = take_census(r, &info);
	h->responding = c.responding;
	/* A learner serves no calls yet, and vnode_replica reports one that is excluded. */
	if (!c.self_votes || repair_reason(&info)) {
		h->failed_rounds = 0;
		return;
	}
	fault = service_fault(r, &info, why);
	if (fault && r->role == ORDER_LEADER)
		notify_followers(r, &info, why);
	/* A follower whose own service is broken forwards its calls. */
	serves = probe_log(r, &info) || fault;
	h->failed_rounds = calls_fail(r, &c, serves) ? h->failed_rounds + 1 : 0;
	h->leader_rounds -= h->leader_rounds != 0;
	h->degraded_rounds = fault || *c.absent ? h->degraded_rounds + 1 : 0;
	if (*c.absent)
		snprintf(why, sizeof(why), "%u of %u replicas respond, but not %s at %s",
			 c.responding, c.voters, absent_pronoun(&c), c.absent);
	if (replica_outage(r))
		finding_add(&round->failing, r, h->reason);
	else if (h->degraded_rounds >= PATIENCE_ROUNDS)
		finding_add(&round->degraded, r, why);
}

static bool is_plural(const struct finding *f)
{
	return strchr(f->names, ',');
}

static const char *reason_of(const struct finding *f, char out[HEALTH_TEXT_MAX])
{
	if (!f->mixed)
		return f->reason;
	snprintf(out, HEALTH_TEXT_MAX, "for %.*s, %s", (int)strcspn(f->names, ","), f->names,
		 f->reason);
	return out;
}

static void probe_all(void *ctx)
{
	char reason[HEALTH_TEXT_MAX];
	struct round round = { 0 };
	struct vnoded *d = ctx;
	struct replica *r;

	env_timer_set(env_uv_env(d->agent.env), &d->health.timer, VNODE_PROBE_NS);
	cds_list_for_each_entry(r, &d->replicas, node)
		probe_replica(r, &round);
	peers_probe(d);
	if (*round.failing.names)
		health_report(HEALTH_vnode_failing, HEALTH_CRITICAL,
			      "calls of virtual node%s %s fail: %s; check the machines, their "
			      "network and \"xosctl vnode show all\"",
			      is_plural(&round.failing) ? "s" : "", round.failing.names,
			      reason_of(&round.failing, reason));
	else
		health_clear(HEALTH_vnode_failing, "calls of all virtual nodes succeed again");
	if (*round.degraded.names)
		health_report(HEALTH_vnode_degraded, HEALTH_WARNING,
			      "virtual node%s %s %s a replica: %s; repair or replace that replica",
			      is_plural(&round.degraded) ? "s" : "", round.degraded.names,
			      is_plural(&round.degraded) ? "lack" : "lacks",
			      reason_of(&round.degraded, reason));
	else
		health_clear(HEALTH_vnode_degraded, "no running virtual node lacks a replica");
}

const char *replica_outage(const struct replica *r)
{
	return r->health.failed_rounds >= PATIENCE_ROUNDS ? r->health.reason : NULL;
}

bool vnode_health_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_health_service_down m;
	struct order_member leader;
	struct replica *r;

	if (h->type != WIRE_HEALTH_SERVICE_DOWN)
		return padding_recv(env_uv_env(d->agent.env), from, h) || peers_recv(d, h);
	r = wire_health_service_down_body_decode(h, &m) ? NULL : replica_by_id(d, m.group);
	if (r && order_leader(r->group, &leader) && xos_id_eq(&leader.id, &from->id)) {
		snprintf(r->health.leader_reason, VNODE_REASON_SIZE, "%.*s", (int)m.reason.len,
			 (const char *)m.reason.data);
		r->health.leader_rounds = REPORT_ROUNDS;
	}
	return true;
}

static void put_samples(FILE *f, struct vnoded *d, const char *name, bool up)
{
	const struct replica *r;

	cds_list_for_each_entry(r, &d->replicas, node) {
		const char *const labels[] = { "vnode", replica_name(r), NULL };

		if (*labels[1] && replica_by_name(d, bytes_str(labels[1])) == r)
			metrics_gauge_sample(f, name, labels,
					     up ? !replica_outage(r) : r->health.responding);
	}
}

void vnode_health_metrics(FILE *f, struct vnoded *d)
{
	const struct replica *r;
	bool any = false;

	cds_list_for_each_entry(r, &d->replicas, node)
		any |= *replica_name(r) != 0;
	if (!any)
		return;
	metrics_gauge_family(f, "vnode_up", NULL,
			     "1 when calls of the virtual node succeed on this machine.");
	put_samples(f, d, "vnode_up", true);
	metrics_gauge_family(f, "vnode_responding_replicas", NULL,
			     "Voting replicas of the virtual node that respond to this machine.");
	put_samples(f, d, "vnode_responding_replicas", false);
}

void vnode_health_start(struct vnoded *d)
{
	CDS_INIT_LIST_HEAD(&d->health.peers);
	d->health.timer = (struct env_timer){ .fire = probe_all, .ctx = d };
	env_timer_set(env_uv_env(d->agent.env), &d->health.timer, VNODE_PROBE_NS);
}

void vnode_health_stop(struct vnoded *d)
{
	env_timer_cancel(env_uv_env(d->agent.env), &d->health.timer);
	peers_free(d);
}
