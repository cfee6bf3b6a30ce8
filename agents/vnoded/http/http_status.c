// SPDX-License-Identifier: GPL-2.0-or-later
/* /healthz and /metrics of vnoded. Neither can be a call, whose path is /NAME/OPERATION. */
#include "http.h"

#include <stdio.h>
#include <stdlib.h>

#include <grid/desired/desired.h>
#include <common/daemon/health.h>
#include <common/daemon/metrics.h>
#include <common/net/pages.h>
#include <grid/users/users.h>

/* With "?vnode=NAME", the outage of another virtual node does not count. */
static const char *failure_of(struct vnoded *d, struct bytes query)
{
	const struct health_problem *problem = health_critical();
	const struct bytes key = bytes_str("vnode=");
	const struct replica *r;
	struct bytes name;

	if (desired_drained(d->agent.desired))
		return "drained";
	if (!bytes_has_prefix(query, key) ||
	    (problem && problem != health_get(HEALTH_vnode_failing)))
		return problem ? problem->text : NULL;
	name = bytes_of(query.data + key.len, query.len - key.len);
	r = replica_by_name(d, name);
	if (r && !r->program && users_locked_out(d->agent.users, name))
		return USERS_OUTDATED_TEXT;
	return r ? replica_outage(r) : "no replica of that virtual node is here";
}

static void write_health(FILE *f, struct http_call *c, const struct web_request *q)
{
	const char *failure = failure_of(c->s->d, pages_health_query(q));

	c->reply.status = failure ? 503 : 200;
	c->reply.type = PAGE_TEXT;
	fprintf(f, "%s\n", failure ?: "serving");
}

static void put_metrics(FILE *f, const void *ctx)
{
	struct vnoded *d = ((const struct http_call *)ctx)->s->d;
	const struct replica *r;
	uint32_t replicas = 0;

	cds_list_for_each_entry(r, &d->replicas, node)
		replicas++;
	metrics_gauge(f, "vnode_replicas", NULL, "Replicas of virtual nodes on this machine.",
		      replicas);
	metrics_gauge(f, "vnode_calls", NULL, "Calls of virtual nodes in flight.", d->by_ticket.n);
	metrics_histogram(f, "vnode_call_duration_seconds",
			  "Duration of the calls that clients make through this vnoded.",
			  &d->call_latency);
	vnode_health_metrics(f, d);
	vnoded_counters(d, &(struct counter_sink){ metrics_counter, f });
}

static void write_metrics(FILE *out, struct http_call *c, const struct web_request *q)
{
	bool open = web_prefers(q, PAGE_OPENMETRICS, PAGE_PROMETHEUS);
	char *text = metrics_render(open, put_metrics, c, (double)c->s->d->agent.started_s);

	c->reply.status = text ? 200 : 507;
	c->reply.type = open ? PAGE_OPENMETRICS : PAGE_PROMETHEUS;
	if (text)
		fputs(text, out);
	free(text);
}

bool http_status_serve(struct http_call *c, const struct web_request *q, const char *who)
{
	static uint8_t page[WIRE_VH_REPLY_MAX];
	struct web_fault fault;
	struct bytes path;
	bool health;
	FILE *f;

	/* Anyone can reach a distributed server, and its address names no single machine. */
	if (c->copy || !web_page_of(q, who && !*who, &path, &fault))
		return false;
	health = bytes_eq(path, bytes_str(PAGES_HEALTH));
	if (!health && !(who && bytes_eq(path, bytes_str("/metrics"))))
		return false;
	f = fmemopen(page, sizeof(page), "w");
	if (!f)
		return false;
	c->reply = (struct web_reply){ 0 };
	if (health)
		write_health(f, c, q);
	else
		write_metrics(f, c, q);
	c->reply.data = bytes_of(page, (size_t)ftell(f));
	fclose(f);
	http_call_reply(c, NULL);
	return true;
}
