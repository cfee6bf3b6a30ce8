// SPDX-License-Identifier: GPL-2.0-or-later
#include "damage.h"

#include <stdio.h>
#include <unistd.h>

#include <common/daemon/health.h>
#include <common/daemon/log.h>
#include <common/store/store_disk.h>
#include <kv/gc/gc.h>
#include <overlay/ring/items/fence.h>
#include <overlay/ring/repair/repair.h>
#include <overlay/ring/quorum.h>

#include "recover.h"

#define LOOK_NS	      (500 * ENV_MS)
/* Checks before sources count as missing: a node that has just started is still looking for them. */
#define WAIT_LOOKS    10
/* The same for a superseded node, which first waits for leases to expire. */
#define FENCED_LOOKS  20
/* The administrator creates this file in the data directory. It counts once. */
#define LOSS_ACCEPTED "loss-accepted"

int damage_open(struct damage *d, struct agent *a, uint64_t table_max, uint64_t sqlite_max)
{
	d->agent = a;
	if (recover_open(a, table_max, sqlite_max))
		return -1;
	d->rejoins = recover_marked(a, RECOVER_KEPT);
	d->repairing = d->rejoins && !recover_marked(a, RECOVER_REPAIRED);
	d->replicated = recover_marked(a, RECOVER_REPLICATED);
	return 0;
}

/* A rebuild takes the node out of service, so it waits while a quorum needs the node. */
static void damaged_report(struct damage *d, const struct ring_view *view)
{
	if (view->state != RING_OWNER || view->leases >= quorum_majority(view->replicas))
		env_uv_stop(d->agent->env, 1);
	else
		health_report(
			HEALTH_replica_damaged, HEALTH_WARNING,
			"the store is damaged, and serves only what it can read: too few other replicas are "
			"running to do without it. Start them, or restart this xosd to rebuild its database");
}

static void lost_report(const struct damage *d, const struct ring_repair_status *s)
{
	const char *cause = s->rolled_back ? "this node's data has gone back in time" :
			    s->lost_epoch  ? "this node was fenced while it was away" :
					     "this node has lost key ranges to damage";

	if (d->waited < WAIT_LOOKS)
		health_report(HEALTH_replica_damaged, HEALTH_WARNING,
			      "%s; it is copying the keys from the other replicas", cause);
	else
		health_report(
			HEALTH_replica_damaged, HEALTH_CRITICAL,
			"%s, and too few other replicas have these keys to repair them. Start the missing "
			"nodes. If they are lost too, create the file %.200s/" LOSS_ACCEPTED
			" to continue with what is left, which may lose acknowledged writes",
			cause, d->agent->config->data_dir);
}

/* A file that was left on a healthy node must not decide about a later loss. */
static void acceptance_check(struct damage *d)
{
	bool stuck = d->waited >= WAIT_LOOKS;
	char path[AGENT_PATH_MAX];

	if ((!stuck && !node_serving(d->node)) || !recover_marked(d->agent, LOSS_ACCEPTED) ||
	    unlink(recover_path(d->agent, LOSS_ACCEPTED, path)) || !stuck)
		return;
	log_say(ENV_WARN, "the loss is accepted; copying what the remaining replicas have");
	ring_repair_accept_loss(node_ring(d->node));
}

static void fence_report(struct damage *d, const struct ring_view *view)
{
	uint32_t fenced = ring_classes_fenced(node_ring(d->node));
	uint32_t overdue = gc_overdue(node_gc(d->node));
	uint32_t sources = quorum_majority(view->replicas);

	d->superseded = ring_superseded(node_ring(d->node)) ? d->superseded + 1 : 0;
	if (d->superseded >= FENCED_LOOKS)
		health_report(
			HEALTH_replica_fenced, HEALTH_CRITICAL,
			"this node was fenced or replaced while it was away, so its data is outdated. It "
			"keeps the data, and serves again when %u other replicas are up to copy from. Start "
			"the missing nodes; if they are lost, see \"xosctl recover help\"",
			sources);
	else if (fenced)
		health_report(
			HEALTH_replica_fenced, HEALTH_WARNING,
			"a replica of this node's keys in class %d is down and is fenced, so "
			"that deleted keys can be collected. Start or replace its node; it counts again "
			"when it has compared its keys with the other replicas",
			__builtin_ctz(fenced));
	else
		health_clear(HEALTH_replica_fenced, "no replica of this node's keys is fenced");
	if (overdue && !fenced && gc_load(node_gc(d->node)).tombstones)
		health_report(
			HEALTH_collection_waits, HEALTH_WARNING,
			"deleted keys are not collected while a replica in class %d is down. Start or "
			"replace its node. Fencing begins when they take %d %% of the free disk space, or "
			"after grid.fence-seconds if that is set",
			__builtin_ctz(overdue), GC_FENCE_PERCENT);
	else
		health_clear(HEALTH_collection_waits, "deleted keys no longer wait for a replica");
}

static void look(void *ctx)
{
	struct damage *d = ctx;
	const struct ring_repair_status *s = ring_repair_status(node_ring(d->node));
	struct ring_view view;
	char path[AGENT_PATH_MAX];

	env_timer_set_aligned(env_uv_env(d->agent->env), &d->timer, LOOK_NS);
	node_view(d->node, &view);
	if (!d->replicated && view.complete && view.replicas >= 3)
		d->replicated = recover_mark(d->agent, RECOVER_REPLICATED);
	else if (d->replicated && view.complete && view.replicas < 3)
		d->replicated = rmdir(recover_path(d->agent, RECOVER_REPLICATED, path)) != 0;
	d->waited = s->waiting ? d->waited + 1 : 0;
	acceptance_check(d);
	fence_report(d, &view);
	if (d->repairing && (node_serving(d->node) || node_has_left(d->node))) {
		/* Without the mark, the next recovery only keeps the damaged files. */
		(void)recover_mark(d->agent, RECOVER_REPAIRED);
		d->repairing = false;
	}
	if (store_disk_damaged(d->agent->disk))
		damaged_report(d, &view);
	else if (s->lost.n)
		lost_report(d, s);
	else if (d->repairing && view.state != RING_OWNER)
		health_report(
			HEALTH_replica_damaged, HEALTH_WARNING,
			"this node's store was damaged; it serves again when it has copied its keys, which "
			"needs a majority of intact replicas");
	else
		health_clear(HEALTH_replica_damaged,
			     "this node has no damaged or outdated data any more");
}

void damage_watch(struct damage *d, struct node *node)
{
	d->node = node;
	d->timer = (struct env_timer){ .fire = look, .ctx = d };
	env_timer_set(env_uv_env(d->agent->env), &d->timer, 0);
}

void damage_record(struct damage *d)
{
	bool marked;

	if (!d->agent || !d->agent->disk || !store_disk_damaged(d->agent->disk))
		return;
	marked = recover_mark(d->agent, RECOVER_PENDING);
	log_say(ENV_ERR, "the store is damaged: %s",
		marked ? "the next start repairs it" : "its directory is not writable");
}
