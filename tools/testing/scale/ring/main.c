// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xos-scale-ring: a large ring in three sites while it is idle, under churn, and through the loss of
 * a site. Documentation/measurements.rst describes the method.
 */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/base/minmax.h>

#include "checkers/check.h"
#include "large.h"

/* Traffic is compared with that of a grid of this size. */
#define BASE_NODES	  32
#define NODES_MIN	  96
#define FANOUT_NODES_MIN  20
#define NODES_MAX	  (PLAN_NODES_MAX * 9 / 10)
/* One node for every so many joins at first; and joins, leaves, dies and reboots during the churn. */
#define JOIN_SHARE	  20
#define CHURN_SHARE	  80
#define BOOT_NS		  (2 * ENV_SEC)
#define REST_NS		  (6 * ENV_SEC)
#define IDLE_NS		  (10 * ENV_SEC)
#define JOINS_NS	  (10 * ENV_SEC)
#define OUTAGE_NS	  (5 * ENV_SEC)
#define CHURN_NS	  (20 * ENV_SEC)
/* In each phase, at most one request in this many may fail. */
#define FAILED_SHARE	  1000
/* While a site is down, no node has more than this many times the messages of an idle one. */
#define BUSIEST_TIMES	  12
/* Messages of a joining node until it serves, in a grid of any size. */
#define JOIN_MESSAGES_MAX 400

static struct {
	uint64_t nodes;
	uint64_t seed;
	uint64_t outage_s;
	bool partition;
	bool fanout;
	bool verbose;
} options = { .nodes = 2000, .seed = 1 };

/* The idle traffic of BASE_NODES nodes. */
static struct rates baseline;
static bool missed;

/* A figure is out of bounds. The run continues, to yield the others. */
static void miss(const char *what)
{
	fprintf(stderr, "xos-scale-ring: %s\n", what);
	missed = true;
}

static struct rates phase_end(struct large *g, const char *name)
{
	const struct load *l = &g->load;
	struct rates r = traffic_rates(g);

	if (g->sim.now_ns == g->traffic.since_ns)
		return r;
	printf("%5u %-8s %5.1f %6" PRIu64 " %6" PRIu64 " %8" PRIu64 " %8" PRIu64 " %7" PRIu64
	       " %6" PRIu64 " %6u %6u\n",
	       g->nodes, name, (double)(g->sim.now_ns - g->traffic.since_ns) / ENV_SEC,
	       r.mean.messages, r.max.messages, r.mean.bytes, r.max.bytes, l->served, l->failed,
	       load_latency_ms(l, 50), load_latency_ms(l, 99));
	if (options.verbose)
		traffic_print_types(g);
	if (l->failed * FAILED_SHARE > l->served)
		miss("too many requests have failed");
	for (uint32_t i = 0; i < g->started; i++)
		verify_no_walks(g, &g->sim.machines[i]);
	traffic_reset(g);
	load_reset(&g->load);
	return r;
}

static bool is_within(struct volume v, struct volume base, double factor)
{
	return (double)v.messages <= (double)base.messages * factor &&
	       (double)v.bytes <= (double)base.bytes * factor;
}

static void start_and_idle(struct large *g)
{
	double factor = log(g->nodes) / log(BASE_NODES);
	struct rates idle;

	large_start(g);
	large_wait(g, check_ring);
	phase_end(g, "start");
	load_each_key(g, DHT_PUT);
	large_run(g, REST_NS);
	large_wait(g, tables_are_final);
	phase_end(g, "fill");
	large_run(g, IDLE_NS);
	idle = phase_end(g, "idle");
	if (g->nodes == BASE_NODES)
		baseline = idle;
	if (!is_within(idle.mean, baseline.mean, factor) ||
	    !is_within(idle.max, baseline.max, factor))
		miss("idle traffic has grown faster than the logarithm of the grid");
}

static bool last_serves(struct sim *s, char *why)
{
	snprintf(why, SIM_REASON_MAX, "a node does not join");
	return node_serving(s->machines[caa_container_of(s, struct large, sim)->started - 1].node);
}

static void join(struct large *g, uint32_t n)
{
	const struct volume *v = &g->traffic.node[large_join(g)->index];

	large_wait(g, last_serves);
	printf("  a node joins with %" PRIu64 " messages, %" PRIu64 " bytes\n", v->messages,
	       v->bytes);
	if (v->messages > JOIN_MESSAGES_MAX)
		miss("a join takes too many messages");
	for (uint32_t i = 1; i < n; i++) {
		large_join(g);
		large_run(g, JOINS_NS / n);
	}
	large_wait(g, check_ring);
	phase_end(g, "join");
}

static void site_lose(struct large *g, struct cut *cut)
{
	struct rates r;

	g->lost_site = options.seed % SITES;
	for (struct machine *m = g->sim.machines; m < g->sim.machines + g->started; m++) {
		cut->side[m->index] = site_of(m) == g->lost_site ? CUT_FAR : CUT_NEAR;
		if (!options.partition && m->node && site_of(m) == g->lost_site)
			large_crash(g, m);
	}
	net_cut(&g->sim, cut);
	large_wait(g, tables_are_right);
	phase_end(g, "loss");
	large_run(g, OUTAGE_NS);
	r = phase_end(g, "outage");
	if (r.max.messages > BUSIEST_TIMES * baseline.mean.messages)
		miss("the outage concentrates traffic on one node");
	verify_walk(g);
	large_run(g, options.outage_s * ENV_SEC);
	phase_end(g, options.outage_s ? "rebuild" : "walk");
}

static void site_return(struct large *g, struct cut *cut)
{
	net_mend(&g->sim, cut);
	/* Its nodes refuse requests until heartbeats arrive again. */
	if (options.partition)
		large_run(g, ENV_SEC);
	g->lost_site = SITES;
	for (struct machine *m = g->sim.machines; m < g->sim.machines + g->started; m++) {
		if (!m->node && !m->gone)
			machine_boot(m);
		large_run(g, BOOT_NS / g->started);
	}
	large_wait(g, check_ring);
	large_wait(g, tables_are_right);
	load_stop(g);
	phase_end(g, "return");
}

/* Grids below the requested size are only measured while they are idle. Return: true if all is well. */
static bool run(uint32_t nodes)
{
	uint32_t joins = nodes / JOIN_SHARE, changes = max_u64(nodes / CHURN_SHARE, 2);
	struct large *g = large_create(nodes, options.fanout ? 0 : joins + changes, options.seed);
	bool passed;

	if (options.fanout)
		fanout_run(g);
	else
		start_and_idle(g);
	if (!options.fanout && nodes == options.nodes) {
		load_start(g);
		join(g, joins);
		churn_run(g, changes, CHURN_NS);
		large_wait(g, check_ring);
		large_wait(g, tables_are_right);
		phase_end(g, "churn");
		site_lose(g, g->sim.net.cuts);
		site_return(g, g->sim.net.cuts);
		load_each_key(g, DHT_GET);
		phase_end(g, "verify");
	}
	passed = !g->sim.failed;
	if (!passed)
		fprintf(stderr, "xos-scale-ring: %s: %s\n", g->sim.checker, g->sim.reason);
	large_destroy(g);
	return passed;
}

static bool options_parse(int argc, char **argv)
{
	for (int c; (c = getopt(argc, argv, "f:n:s:o:pv")) != -1;) {
		char *end = NULL;

		if (c == 'n' || c == 'f')
			options.nodes = strtoull(optarg, &end, 10);
		else if (c == 's')
			options.seed = strtoull(optarg, &end, 10);
		else if (c == 'o')
			options.outage_s = strtoull(optarg, &end, 10);
		options.fanout |= c == 'f';
		options.partition |= c == 'p';
		options.verbose |= c == 'v';
		if (c == '?' || (end && (*end || end == optarg)))
			return false;
	}
	return optind == argc && options.nodes >= (options.fanout ? FANOUT_NODES_MIN : NODES_MIN) &&
	       options.nodes <= NODES_MAX;
}

int main(int argc, char **argv)
{
	if (!options_parse(argc, argv)) {
		fprintf(stderr,
			"usage: xos-scale-ring [-n NODES | -f NODES] [-s SEED] [-o SECONDS] [-p] [-v]\n"
			"  -n  %u to %u\n"
			"  -f  only count the messages of a topic to which all nodes subscribe\n"
			"  -o  prolong the outage, so that the lost replicas are rebuilt\n"
			"  -p  the site is cut off instead of losing power\n"
			"  -v  list the traffic by type of message\n",
			NODES_MIN, NODES_MAX);
		return 2;
	}
	if (options.fanout)
		return !run(options.nodes);
	setlinebuf(stdout);
	printf("                        messages/s           bytes/s       requests   latency, ms\n"
	       "nodes phase        s   mean    max     mean      max  served failed median    99%%\n");
	for (uint32_t nodes = BASE_NODES; nodes * 3 <= options.nodes; nodes *= 4) {
		if (!run(nodes))
			return 1;
	}
	return !run(options.nodes) || missed;
}
