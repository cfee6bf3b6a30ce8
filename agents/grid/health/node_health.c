// SPDX-License-Identifier: GPL-2.0-or-later
#include "node_health.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/daemon/health.h>
#include <kv/api/node_txn.h>

#include "probes.h"

/* A node that catches up faster than this reports no problem. */
#define BEHIND_TICKS PROBE_TICKS(2 * ENV_SEC)

struct node_health {
	struct probe_targets all;
	struct desired *desired;
	struct desired_watch watch;
	struct env_timer timer;
	struct quorum_probe quorum;
	struct service_probes *services;
	struct clients_left clients;
	uint32_t behind_ticks;
};

static enum dismissal dismissal_of(const struct node_health *h)
{
	if (h->quorum.failing)
		return DISMISS_OUTAGE;
	if (desired_drained(h->desired) || txn_time_status(node_txns(h->all.node)) == -ETIME)
		return DISMISS_GRACEFUL;
	return DISMISS_NONE;
}

static void dismiss_clients(void *ctx)
{
	struct node_health *h = ctx;

	h->clients = h->all.dismiss(h->all.ctx, dismissal_of(h));
}

static bool clients_remain(void *ctx, char why[DESIRED_BUSY_MAX])
{
	const struct node_health *h = ctx;

	snprintf(why, DESIRED_BUSY_MAX, "%u Redis and %u HTTP clients are still connected",
		 h->clients.redis, h->clients.http);
	return h->clients.redis || h->clients.http;
}

static void check_catch_up(struct node_health *h)
{
	h->behind_ticks = dht_catching_up(node_dht(h->all.node)) ? h->behind_ticks + 1 : 0;
	if (h->behind_ticks < BEHIND_TICKS)
		health_clear(HEALTH_replica_behind, "this node has caught up");
	else
		health_report(HEALTH_replica_behind, HEALTH_WARNING,
			      "this node is fetching the writes that it missed, so some keys have "
			      "one copy fewer; wait for that before you stop another node");
}

static void tick(void *ctx)
{
	struct node_health *h = ctx;

	env_timer_set_aligned(env_uv_env(h->all.env), &h->timer, PROBE_TICK_NS);
	check_catch_up(h);
	quorum_probe_tick(&h->quorum);
	if (h->quorum.active)
		service_probes_tick(h->services, h->quorum.failing);
	dismiss_clients(h);
}

struct node_health *node_health_create(const struct probe_targets *all, struct desired *desired)
{
	struct node_health *h = calloc(1, sizeof(*h));

	if (h)
		h->services = service_probes_create(&h->all);
	if (!h || !h->services) {
		free(h);
		return NULL;
	}
	h->all = *all;
	h->quorum.all = &h->all;
	h->desired = desired;
	h->watch = (struct desired_watch){ .changed = dismiss_clients,
					   .busy = clients_remain,
					   .ctx = h };
	desired_watch(desired, &h->watch);
	h->timer = (struct env_timer){ .fire = tick, .ctx = h };
	tick(h);
	return h;
}

void node_health_destroy(struct node_health *h)
{
	if (!h)
		return;
	env_timer_cancel(env_uv_env(h->all.env), &h->timer);
	desired_unwatch(&h->watch);
	quorum_probe_stop(&h->quorum);
	service_probes_destroy(h->services);
	free(h);
}
