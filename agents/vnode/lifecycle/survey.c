// SPDX-License-Identifier: GPL-2.0-or-later
#include "survey.h"

#include <stdlib.h>

#include <common/base/assert.h>
#include <vnoded/service/service.h>

#include "trash.h"
#include "names.h"

#define RESEND_NS (100 * ENV_MS)
#define HINTS_MAX WIRE_VN_MEMBERS_MAX

static bool groups_full(struct vnoded *d)
{
	uint64_t n = 0;

	for (uint64_t id = order_group_next(d->order, 0); id; id = order_group_next(d->order, id))
		n++;
	return n >= d->groups_max;
}

static void describe(struct vnoded *d, const struct xos_addr *asker,
		     const struct wire_deploy_query *q, struct survey_peer *out)
{
	struct replica *r = replica_by_id(d, q->group);
	const struct place *cached = place_by_name(d, q->name);
	struct wire_deploy_status *s = &out->status;
	struct order_info info;

	if (!r && q->name.len)
		r = replica_by_name(d, q->name);
	*s = (struct wire_deploy_status){ .ticket = q->ticket,
					  .claiming = name_claimed_for(d, q->name),
					  .drained = desired_drained(d->agent.desired),
					  .full = groups_full(d),
					  .kept = trash_find(d, q->group) };
	if (r) {
		order_group_info(r->group, &info);
		s->group = r->id;
		s->applied = info.applied;
		s->leader = r->role == ORDER_LEADER;
		s->counts = info.leader && !repair_reason(&info) && !d->stopping;
	}
	if (!r && cached)
		s->hints = (struct wire_addr_list){ .v = cached->member, .n = cached->n };
	out->failure[0] = '\0';
	service_status(d, r, asker, q, out);
	s->failure = bytes_str(out->failure);
	out->heard_ns = vnoded_now(d);
}

static void notify(void *ctx)
{
	struct survey *s = ctx;

	if (s->poll)
		s->poll(s->ctx);
}

static void query_peers(void *ctx)
{
	struct survey *s = ctx;

	for (struct survey_peer *p = s->peers; p < s->peers + s->n; p++) {
		if (xos_addr_eq(&p->addr, vnoded_addr(s->d)))
			describe(s->d, NULL, &s->query, p);
		else
			vnoded_send(s->d, &p->addr, &wire_deploy_query_msg, &s->query);
	}
	notify(s);
}

void survey_stop(struct survey *s)
{
	if (!s->peers)
		return;
	retry_stop(&s->retry);
	env_timer_cancel(vnoded_env(s->d), &s->timer);
	cds_list_del(&s->node);
	free(s->peers);
	s->peers = NULL;
	s->n = 0;
}

void survey_start(struct vnoded *d, struct survey *s, const struct xos_addr *peers, uint32_t n)
{
	survey_stop(s);
	s->peers = calloc(n + HINTS_MAX, sizeof(*s->peers));
	xassert(s->peers);
	for (s->n = 0; s->n < n; s->n++)
		s->peers[s->n].addr = peers[s->n];
	s->d = d;
	s->query.ticket = env_random(vnoded_env(d)) | 1;
	s->hints = 0;
	s->timer = (struct env_timer){ .fire = notify, .ctx = s };
	cds_list_add(&s->node, &d->lifecycle->surveys);
	retry_start(&s->retry, d, RESEND_NS, query_peers, s);
}

void survey_voters(struct replica *r, struct survey *s)
{
	struct xos_addr voters[ORDER_MEMBERS_MAX];
	struct order_info info;
	uint32_t n = 0;

	order_group_info(r->group, &info);
	for (uint32_t i = 0; i < info.members.n; i++) {
		if (info.members.v[i].roles & ORDER_VOTER)
			voters[n++] = info.members.v[i].addr;
	}
	s->query.group = r->id;
	survey_start(r->d, s, voters, n);
}

bool survey_silent(const struct survey *s, const struct survey_peer *p)
{
	return retry_expired(&s->retry, &p->addr, p->heard_ns, SURVEY_SILENCE_NS);
}

bool survey_complete(const struct survey *s)
{
	for (uint32_t i = 0; i < s->n; i++) {
		if (!s->peers[i].heard_ns && !survey_silent(s, &s->peers[i]))
			return false;
	}
	return true;
}

static struct survey_peer *peer_at(const struct survey *s, const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < s->n; i++) {
		if (xos_addr_eq(&s->peers[i].addr, addr))
			return &s->peers[i];
	}
	return NULL;
}

const struct survey_peer *survey_find(const struct survey *s, const struct xos_addr *addr)
{
	return peer_at(s, addr);
}

/* Without a grid, only a third machine that has called the virtual node may know its members. */
static void follow_hints(struct survey *s, const struct wire_addr_list *hints)
{
	struct xos_addr addr;
	size_t pos = 0;

	while (s->hints < HINTS_MAX && wire_addr_list_next(hints, &pos, &addr)) {
		if (peer_at(s, &addr))
			continue;
		s->peers[s->n++].addr = addr;
		s->hints++;
	}
}

static void take_status(struct vnoded *d, const struct env_peer *from,
			const struct wire_deploy_status *m)
{
	struct survey *s;

	cds_list_for_each_entry(s, &d->lifecycle->surveys, node) {
		struct survey_peer *p = s->query.ticket == m->ticket ? peer_at(s, &from->addr) :
								       NULL;

		if (!p)
			continue;
		string_set(p->failure, sizeof(p->failure), m->failure);
		p->status = *m;
		p->status.failure = bytes_str(p->failure);
		p->heard_ns = vnoded_now(d);
		follow_hints(s, &m->hints);
		env_timer_set(vnoded_env(d), &s->timer, 0);
	}
}

bool survey_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_deploy_query query;
	struct survey_peer peer;

	if (h->type == WIRE_DEPLOY_STATUS && !wire_deploy_status_body_decode(h, &peer.status)) {
		take_status(d, from, &peer.status);
		return true;
	}
	if (h->type != WIRE_DEPLOY_QUERY || wire_deploy_query_body_decode(h, &query))
		return false;
	describe(d, &from->addr, &query, &peer);
	vnoded_send(d, &from->addr, &wire_deploy_status_msg, &peer.status);
	return true;
}
