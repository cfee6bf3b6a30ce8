// SPDX-License-Identifier: GPL-2.0-or-later
#include "selection.h"

#include <errno.h>
#include <stdio.h>

#include <common/base/crc32c.h>
#include <common/base/minmax.h>
#include <grid/desired/claims.h>
#include <grid/desired/maintenance.h>

/* A vnoded that has just started takes a few seconds to appear in selections. */
#define APPEAR_NS (5 * ENV_SEC)
#define RETRY_NS  (500 * ENV_MS)
#define COPY_NS	  (300 * ENV_SEC)

static void finish(struct selection *s, int err, const char *why)
{
	env_timer_cancel(vnoded_env(s->d), &s->retry);
	placement_cancel(&s->placement);
	survey_stop(&s->survey);
	cds_list_del(&s->node);
	s->done(s->ctx, err, why);
}

static void ask_best(struct selection *s)
{
	uint32_t n = (uint32_t)min_u64(s->placement.n, s->listing.replicas);
	struct xos_addr best[WIRE_VN_MEMBERS_MAX];
	char text[CONTROL_TEXT_MAX];

	if (n < s->needed) {
		snprintf(text, sizeof(text), "too few machines can take a replica: %u of %u; %s", n,
			 s->needed,
			 *s->rejection ?
				 s->rejection :
				 "a machine must match the query, run vnoded and not be drained");
		finish(s, -ENOSPC, text);
		return;
	}
	for (uint32_t i = 0; i < n; i++)
		best[i] = s->placement.machines[i].addr;
	survey_start(s->d, &s->survey, best, n);
}

static const char *obstacle(const struct selection *s, const struct survey_peer *p,
			    const char *machine)
{
	if (survey_silent(&s->survey, p))
		return "its vnoded does not respond";
	if (p->heard_ns && !p->status.group &&
	    machine_drained(desired_current(s->d->agent.desired), machine))
		return "it is drained";
	if (p->status.full && !p->status.group)
		return "it has reached its groups-max, which includes those of 'xosctl vnode deleted'";
	if (p->status.file_error != EINPROGRESS)
		return p->status.file_error ? p->failure : NULL;
	return vnoded_now(s->d) - s->survey.retry.since_ns > COPY_NS ? "the file does not arrive" :
								       NULL;
}

static void poll_machines(void *ctx)
{
	struct selection *s = ctx;
	struct placement_machine *v = s->placement.machines;
	bool ready = true;

	for (uint32_t i = 0; i < s->survey.n; i++) {
		const struct survey_peer *p = &s->survey.peers[i];
		const char *why = obstacle(s, p, v[i].name);

		ready &= p->heard_ns && !p->status.file_error;
		if (!why)
			continue;
		snprintf(s->rejection, sizeof(s->rejection), "%.63s cannot: %.200s", v[i].name,
			 why);
		memmove(v + i, v + i + 1, (--s->placement.n - i) * sizeof(*v));
		placement_spread(v, s->placement.n);
		ask_best(s);
		return;
	}
	if (!ready)
		return;
	s->listing.n = s->survey.n;
	for (uint32_t i = 0; i < s->listing.n; i++) {
		s->listing.members[i] = (struct listing_member){ .addr = v[i].addr };
		memcpy(s->listing.members[i].machine, v[i].name, sizeof(v[i].name));
	}
	finish(s, 0, "");
}

static void prefer_unclaimed(struct selection *s)
{
	struct placement *p = &s->placement;
	struct wire_prog_claim claim;

	if (!s->claim.len || p->ranked || wire_set_decode(&wire_prog_claim_set, s->claim, &claim))
		return;
	claims_rank(desired_current(s->d->agent.desired), &claim, p->machines, p->n);
	placement_spread(p->machines, p->n);
}

static void placed(void *ctx, int err, struct bytes why)
{
	struct selection *s = ctx;
	char text[CONTROL_TEXT_MAX];

	if (err != -EINVAL && err != -EDOM && (err || s->placement.n < s->listing.replicas) &&
	    vnoded_now(s->d) - s->since_ns < APPEAR_NS) {
		env_timer_set(vnoded_env(s->d), &s->retry, RETRY_NS);
	} else if (err) {
		string_set(s->rejection, sizeof(s->rejection), why);
		snprintf(text, sizeof(text), "cannot select machines: %s", s->rejection);
		finish(s, err, text);
	} else {
		prefer_unclaimed(s);
		ask_best(s);
	}
}

static void search(void *ctx)
{
	struct selection *s = ctx;
	int err = placement_start(s->d->agent.desired, &s->placement, bytes_str(s->listing.where));

	if (err)
		finish(s, err,
		       "cannot select machines, because xosd does not run here; start it, or name the"
		       " machines with 'xosctl vnode create'");
}

void selection_start(struct vnoded *d, struct selection *s)
{
	struct listing *l = &s->listing;

	if (lifecycle_full(d, &d->lifecycle->selections)) {
		s->done(s->ctx, -EBUSY, "too many commands are in progress; try again");
		return;
	}
	s->d = d;
	s->since_ns = vnoded_now(d);
	s->needed = l->replicas ?: 1;
	l->replicas = l->replicas ?: SELECTION_REPLICAS;
	for (uint32_t i = 0; i < l->n; i++)
		s->used[i] = l->members[i].addr;
	s->placement.agent = "vnoded";
	s->placement.used = s->used;
	s->placement.used_n = l->n;
	s->placement.seed = crc32c(0, l->name, strlen(l->name));
	s->placement.done = placed;
	s->placement.ctx = s;
	s->survey = (struct survey){ .query = { .group = l->group,
						.file = s->file,
						.claim = s->claim,
						.has_claim = s->claim.len },
				     .poll = poll_machines,
				     .ctx = s };
	s->retry = (struct env_timer){ .fire = search, .ctx = s };
	cds_list_add(&s->node, &d->lifecycle->selections);
	search(s);
}

void selection_resume(struct selection *s)
{
	cds_list_add(&s->node, &s->d->lifecycle->selections);
	ask_best(s);
}

void selections_end(struct vnoded *d)
{
	struct selection *s, *next;

	cds_list_for_each_entry_safe(s, next, &d->lifecycle->selections, node)
		finish(s, -ESHUTDOWN, "vnoded is stopping");
}
