// SPDX-License-Identifier: GPL-2.0-or-later
/* All nodes subscribe to one topic, and one publishes. Every message between nodes is counted. */
#include "large.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/env/level.h>
#include <overlay/ring/members/level.h>

#include "checkers/check.h"

#define SUBSCRIBE_NS (10 * ENV_SEC)
#define SETTLE_NS    (10 * ENV_SEC)
#define PUBLICATIONS 100
/* A node that polls takes longer than this. */
#define DELIVERY_NS  ENV_SEC

static struct {
	struct pubsub_sub sub[PLAN_NODES_MAX];
	uint64_t last[PLAN_NODES_MAX];
	struct pubsub_post post;
	uint64_t warm_up;
	uint32_t ready;
	uint32_t retries;
	uint32_t published;
	uint32_t delivered;
} fanout;

static void subscribe(void *ctx, uint64_t index);

/* As a client does, it repeats a subscription that has failed. */
static void on_ready(struct pubsub_sub *sub, int status)
{
	if (status)
		sim_after(sub->ctx, ENV_SEC, subscribe, sub->ctx, (uint64_t)(sub - fanout.sub));
	fanout.retries += !!status;
	fanout.ready += !status;
}

static void on_message(struct pubsub_sub *sub, const struct pubsub_message *m)
{
	uint64_t *last = &fanout.last[sub - fanout.sub];

	xassert(!*last || m->number == *last + 1);
	*last = m->number;
	/* A node that has only just attached to its parent may still lack an earlier message. */
	fanout.delivered += m->number > fanout.warm_up;
}

static void on_published(struct pubsub_post *post)
{
	fanout.published++;
}

static bool all_ready(struct sim *s, char *why)
{
	snprintf(why, SIM_REASON_MAX, "only %u subscriptions have begun", fanout.ready);
	return fanout.ready == s->plan.nodes;
}

static void subscribe(void *ctx, uint64_t index)
{
	struct machine *m = &((struct sim *)ctx)->machines[index];
	struct pubsub_sub *sub = &fanout.sub[m->index];
	int err;

	*sub = (struct pubsub_sub){ .ready = on_ready, .message = on_message, .ctx = m->sim };
	sub->topic = bytes_str("news");
	machine_enter(m);
	err = pubsub_follow(node_pubsub(m->node), sub);
	machine_leave(m);
	xassert(!err);
}

static void publish(struct machine *m)
{
	uint32_t before = fanout.published;
	int err;

	fanout.post = (struct pubsub_post){ .done = on_published };
	fanout.post.topic = fanout.post.data = bytes_str("news");
	machine_enter(m);
	err = pubsub_publish(node_pubsub(m->node), &fanout.post);
	machine_leave(m);
	xassert(!err);
	while (fanout.published == before && sim_step(m->sim))
		;
}

void fanout_run(struct large *g)
{
	struct sim *s = &g->sim;
	uint64_t busiest = 0;

	large_start(g);
	/* With some seeds the machines start as the previous release, which has no relays. */
	for (struct machine *m = s->machines; m < s->machines + g->nodes; m++) {
		machine_enter(m);
		level_input_set(node_ring(m->node),
				(struct level_input){ .agents = FEATURE_LEVEL_MAX,
						      .all_listed = true });
		machine_leave(m);
	}
	large_wait(g, check_ring);
	large_wait(g, tables_are_final);
	large_run(g, SETTLE_NS);
	for (uint32_t i = 0; i < g->nodes && !s->failed; i++) {
		subscribe(s, i);
		large_run(g, SUBSCRIBE_NS / g->nodes);
	}
	large_wait(g, all_ready);
	/* Until the parents have registered the subscribers of their children. */
	for (uint32_t i = 0; i < PUBLICATIONS && fanout.post.receivers != g->nodes && !s->failed;
	     i++) {
		publish(&s->machines[g->nodes - 1]);
		large_run(g, DELIVERY_NS);
	}
	fanout.warm_up = fanout.post.number;
	fanout.published = fanout.delivered = 0;
	traffic_reset(g);
	while (fanout.published < PUBLICATIONS && !s->failed)
		publish(&s->machines[g->nodes - 1]);
	large_run(g, DELIVERY_NS);
	if (fanout.delivered != PUBLICATIONS * g->nodes || fanout.post.receivers != g->nodes)
		sim_fail(s, "fanout", "%u deliveries, to %u known subscribers", fanout.delivered,
			 fanout.post.receivers);
	for (uint32_t i = 0; i < g->nodes; i++)
		busiest = max_u64(busiest, g->traffic.node[i].messages);
	if (!s->failed)
		printf("{\"nodes\":%u,\"subscribe_retries\":%u,\"seconds\":%.1f,\"busiest\":%.1f}\n",
		       g->nodes, fanout.retries,
		       (double)(s->now_ns - g->traffic.since_ns) / ENV_SEC,
		       (double)busiest / PUBLICATIONS);
}
