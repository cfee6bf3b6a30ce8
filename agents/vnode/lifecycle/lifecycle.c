// SPDX-License-Identifier: GPL-2.0-or-later
#include "lifecycle.h"

#include <errno.h>
#include <stdlib.h>

#include <vnoded/service/files.h>

#include "trash.h"
#include "names.h"
#include "selection.h"

#define POLL_NS (250 * ENV_MS)

void vnoded_send(struct vnoded *d, const struct xos_addr *to, const struct wire_msg *type,
		 const void *m)
{
	static uint8_t memory[WIRE_DEPLOY_RESPONSE_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));

	if (!wire_encode(type, m, &b))
		env_send(vnoded_env(d), to, ENV_STREAM, buf_bytes(&b));
}

bool lifecycle_full(struct vnoded *d, const struct cds_list_head *list)
{
	uint32_t n = 0;

	for (const struct cds_list_head *at = list->next; at != list; at = at->next)
		n++;
	d->commands_full += n >= LIFECYCLE_COMMANDS_MAX;
	return n >= LIFECYCLE_COMMANDS_MAX;
}

bool lifecycle_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	return survey_recv(d, from, h) || forward_recv(d, from, h) || retire_recv(d, h) ||
	       undelete_recv(d, h) || files_recv(d, from, h);
}

static void poll_replicas(void *ctx)
{
	struct vnoded *d = ctx;
	struct replica *r, *next;

	env_timer_set(vnoded_env(d), &d->lifecycle->timer, POLL_NS);
	absence_poll(d);
	if (d->stopping)
		return;
	order_avoid_leadership(d->order, desired_drained(d->agent.desired));
	cds_list_for_each_entry_safe(r, next, &d->replicas, node) {
		drain_poll(r);
		retire_poll(r);
	}
	trash_poll(d);
	reconciler_poll(d->lifecycle->reconciler);
	files_poll(d);
	programs_poll(d);
	definitions_poll(d);
}

static bool next_replica(void *ctx, struct reconcile_group *g)
{
	struct vnoded *d = ctx;
	struct cds_list_head *at = g->grid ? &cds_list_entry(g->grid, struct replica, grid)->node :
					     &d->replicas;
	struct replica *r;

	if (at->next == &d->replicas)
		return false;
	r = cds_list_entry(at->next, struct replica, node);
	g->grid = &r->grid;
	g->name = replica_name(r);
	g->leads = r->role == ORDER_LEADER;
	g->occupied = r->change || r->removal || r->upgrade;
	order_group_info(r->group, &g->info);
	return true;
}

static bool is_suspected(void *ctx, const struct xos_id *node)
{
	return detector_state(ctx, node) == SUSPECT_SUSPECTED;
}

static void change_members(void *ctx, struct replica_grid *grid, const struct wire_vn_change *m,
			   bool repair)
{
	struct vnoded *d = ctx;

	d->replaced += repair;
	change_begin(cds_list_entry(grid, struct replica, grid), 0, m);
}

static void hand_over(void *ctx, struct replica_grid *grid, uint64_t tag)
{
	replica_transfer(cds_list_entry(grid, struct replica, grid), tag);
}

static void contest_done(void *ctx, int err, const char *why)
{
	struct lifecycle *l = ctx;

	name_claim_end(l->contest, false);
	reconciler_claimed(l->reconciler, err);
}

static void contest_name(void *ctx, const struct listing *listing)
{
	struct vnoded *d = ctx;
	struct name_claim *c = d->lifecycle->contest;

	c->listing = *listing;
	c->recovery = true;
	c->done = contest_done;
	c->ctx = d->lifecycle;
	name_claim(d, c);
}

static const struct reconcile_ops reconcile_ops = {
	.next = next_replica,
	.suspected = is_suspected,
	.change = change_members,
	.hand_over = hand_over,
	.claim = contest_name,
};

int lifecycle_begin(struct vnoded *d)
{
	const struct reconcile_config config = { .ops = &reconcile_ops,
						 .ctx = d,
						 .desired = d->agent.desired,
						 .self = *vnoded_addr(d),
						 .replace_after_s = &d->config.replace_after_s,
						 .replace_drained_after_s =
							 &d->config.replace_drained_after_s };
	struct lifecycle *l = calloc(1, sizeof(*l));

	if (!l)
		return agent_fail_errno("memory", -ENOMEM);
	d->lifecycle = l;
	CDS_INIT_LIST_HEAD(&l->surveys);
	CDS_INIT_LIST_HEAD(&l->claims);
	CDS_INIT_LIST_HEAD(&l->releases);
	CDS_INIT_LIST_HEAD(&l->selections);
	CDS_INIT_LIST_HEAD(&l->placings);
	CDS_INIT_LIST_HEAD(&l->forwarded);
	CDS_INIT_LIST_HEAD(&l->accepted);
	CDS_INIT_LIST_HEAD(&l->trash);
	CDS_INIT_LIST_HEAD(&l->undeletions);
	l->watch = (struct desired_watch){ .busy = drain_busy, .ctx = d };
	desired_watch(d->agent.desired, &l->watch);
	l->timer = (struct env_timer){ .fire = poll_replicas, .ctx = d };
	env_timer_set(vnoded_env(d), &l->timer, 0);
	l->contest = calloc(1, sizeof(*l->contest));
	l->reconciler = l->contest ? reconciler_create(&config) : NULL;
	return l->reconciler && !files_begin(d) ? trash_begin(d) :
						  agent_fail_errno("memory", -ENOMEM);
}

void lifecycle_end(struct vnoded *d)
{
	struct lifecycle *l = d->lifecycle;

	if (!l)
		return;
	env_timer_cancel(vnoded_env(d), &l->timer);
	desired_unwatch(&l->watch);
	desired_update_cancel(&l->absence.update);
	desired_update_cancel(&l->definitions.update);
	desired_update_cancel(&d->programs.vip_update);
	desired_update_cancel(&d->programs.claim_update);
	desired_update_cancel(&d->programs.secret_update);
	selections_end(d);
	placings_end(d);
	undeletions_end(d);
	names_end(d);
	trash_end(d);
	reconciler_destroy(l->reconciler);
	free(l->contest);
	forwards_end(d);
	files_end(d);
	free(l);
	d->lifecycle = NULL;
}
