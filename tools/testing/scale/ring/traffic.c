// SPDX-License-Identifier: GPL-2.0-or-later
/* Counts the messages that each node sends, and those that are sent to it. */
#include "large.h"

#include <stdio.h>

#include <common/base/minmax.h>

static void add(struct volume *v, struct bytes msg)
{
	v->messages++;
	v->bytes += msg.len;
}

static const struct env_ops *count(struct env *env, const struct xos_addr *to, struct bytes msg)
{
	const struct machine *from = caa_container_of(env, struct machine, env);
	struct traffic *t = &caa_container_of(from->sim, struct large, sim)->traffic;
	const struct cut *cut = from->sim->net.cuts;
	const struct machine *receiver = net_machine(from->sim, to);
	struct wire_header h;

	add(&t->node[from->index], msg);
	if (receiver && (!cut->on || cut->side[from->index] == cut->side[receiver->index]))
		add(&t->node[receiver->index], msg);
	if (!wire_header_decode(msg, &h))
		add(&t->type[h.type], msg);
	return t->plain;
}

static int counted_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
			struct bytes msg)
{
	return count(env, to, msg)->send(env, to, channel, msg);
}

static int counted_send_peer(struct env *env, const struct env_peer *to, enum env_channel channel,
			     struct bytes msg)
{
	return count(env, &to->addr, msg)->send_peer(env, to, channel, msg);
}

void traffic_attach(struct large *g)
{
	struct traffic *t = &g->traffic;

	t->plain = g->sim.machines->env.ops;
	t->ops = *t->plain;
	t->ops.send = counted_send;
	t->ops.send_peer = counted_send_peer;
	for (uint32_t i = 0; i < g->sim.plan.nodes; i++)
		g->sim.machines[i].env.ops = &t->ops;
}

void traffic_reset(struct large *g)
{
	g->traffic.since_ns = g->sim.now_ns;
	memset(g->traffic.node, 0, sizeof(g->traffic.node));
	memset(g->traffic.type, 0, sizeof(g->traffic.type));
}

static struct volume per_second(const struct large *g, struct volume v, uint32_t nodes)
{
	uint64_t ms = max_u64((g->sim.now_ns - g->traffic.since_ns) / ENV_MS * nodes, 1);

	return (struct volume){ v.messages * 1000 / ms, v.bytes * 1000 / ms };
}

struct rates traffic_rates(const struct large *g)
{
	struct volume sum = { 0 }, max = { 0 };
	uint32_t running = 0;

	for (uint32_t i = 0; i < g->started; i++) {
		const struct volume *v = &g->traffic.node[i];

		if (!g->sim.machines[i].node)
			continue;
		running++;
		sum.messages += v->messages;
		sum.bytes += v->bytes;
		max.messages = max_u64(max.messages, v->messages);
		max.bytes = max_u64(max.bytes, v->bytes);
	}
	return (struct rates){ per_second(g, sum, running), per_second(g, max, 1) };
}

/* What a node sends in a second, for the types that matter. */
void traffic_print_types(const struct large *g)
{
	for (uint32_t type = 0; type < MESSAGE_TYPES; type++) {
		struct volume v = per_second(g, g->traffic.type[type], 1);

		if (v.messages >= g->nodes || v.bytes / 256 >= g->nodes)
			printf("    %-24s %6.1f messages %7.0f bytes\n", wire_type_name(type),
			       (double)v.messages / g->nodes, (double)v.bytes / g->nodes);
	}
}
