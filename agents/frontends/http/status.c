// SPDX-License-Identifier: GPL-2.0-or-later
#include "status.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/size.h>
#include <common/daemon/health.h>
#include <common/daemon/metrics.h>
#include <grid/certificates/expiry.h>
#include <grid/hub/backup_status.h>
#include <grid/hub/hub.h>
#include <common/nl/generated/xos_lookup_user.h>
#include <frontends/discovery/targets.h>
#include <grid/roster/level.h>
#include <kv/api/node_txn.h>
#include <overlay/ring/placement/placement.h>

#include "console/console.h"
#include "console/inspect.h"

/* A page waits at most this long for a walk, so that it can be refused before the connection times out. */
#define QUEUE_NS (PAGES_TIME_NS / 2)

/**
 * struct status_page - a page that waits for a walk of the ring
 * @page: page
 * @site: what the agent knows
 * @route: the page of the console; NULL for status.json
 * @name: the object that it is about
 * @walk: the walk
 * @retry: starts it if it had to wait
 * @until_ns: end of that wait
 * @inspection: precedes the walk; present only if @route needs it
 */
struct status_page {
	struct page *page;
	const struct status_site *site;
	const struct console_route *route;
	char name[STATUS_NAME_SIZE];
	struct roster_walk walk;
	struct env_timer retry;
	uint64_t until_ns;
	struct inspection inspection[];
};

/* --- pages that walk the ring ------------------------------------------------------------ */

static bool is_admin(const struct page *page)
{
	return page_who(page) && page_who(page)->role == SECURE_ROLE_ADMIN;
}

static void cancelled(void *ctx)
{
	struct status_page *s = ctx;

	if (s->route && s->route->inspect)
		inspection_cancel(s->inspection);
	env_timer_cancel(env_uv_env(s->site->requests->env), &s->retry);
	roster_walk_cancel(&s->walk);
	free(s);
}

static void walked(struct roster_walk *walk)
{
	struct status_page *s = walk->ctx;
	const struct requests *all = s->site->requests;
	struct status_view v = {
		.walk = &walk->ring,
		.roster = all->roster,
		.site = s->site,
		.desired = desired_current(all->hub->desired),
		.now_s = env_wall(env_uv_env(all->env)) / ENV_SEC,
		.admin = is_admin(s->page),
		.name = s->name,
		.inspection = s->inspection,
	};
	char *text = NULL;
	size_t len = 0;
	FILE *f = open_memstream(&text, &len);
	int status = 200;

	requests_status(all, &walk->ring, &v.node);
	if (f && s->route)
		status = console_page(f, s->route, &v);
	else if (f)
		status_json(f, &v);
	if (!f || fclose(f))
		page_refuse(s->page, 507, "out of memory");
	else
		page_show(s->page, status, s->route ? PAGE_HTML : PAGE_JSON, bytes_of(text, len));
	free(text);
	free(s);
}

static void walk_ring(void *ctx)
{
	struct status_page *s = ctx;

	if (env_now(env_uv_env(s->site->requests->env)) > s->until_ns) {
		page_refuse(s->page, 503, "too many status requests are in flight; try again");
		free(s);
		return;
	}
	if (requests_walk_waits(s->site->requests, &s->retry))
		return;
	s->walk = (struct roster_walk){
		.done = walked, .ctx = s, .services = s->route != NULL, .steady = true
	};
	if (roster_walk_start(s->site->requests->roster, &s->walk)) {
		page_refuse(s->page, 507, "out of memory");
		free(s);
	}
}

static void walk_queue(void *ctx)
{
	struct status_page *s = ctx;

	s->retry = (struct env_timer){ .fire = walk_ring, .ctx = s };
	s->until_ns = env_now(env_uv_env(s->site->requests->env)) + QUEUE_NS;
	walk_ring(s);
}

static void show_ring(const struct status_site *site, struct page *page,
		      const struct console_route *route, const char *name)
{
	bool inspect = route && route->inspect;
	struct status_page *s = calloc(1, struct_size(s, inspection, inspect));

	if (!s) {
		page_refuse(page, 507, "out of memory");
		return;
	}
	*s = (struct status_page){ .page = page, .site = site, .route = route };
	snprintf(s->name, sizeof(s->name), "%s", name);
	page_later(page, cancelled, s);
	if (!inspect) {
		walk_queue(s);
		return;
	}
	s->inspection->run_dir = site->run_dir;
	s->inspection->name = bytes_str(s->name);
	s->inspection->logs = route->inspect == INSPECT_LOGS;
	s->inspection->done = walk_queue;
	s->inspection->ctx = s;
	inspection_start(s->inspection, site->requests->env);
}

/* --- pages of this node alone ------------------------------------------------------------ */

static void put_level(FILE *f, const struct roster *roster)
{
	struct wire_ctl_level_holder holders[LEVEL_HOLDERS_MAX];
	char addr[XOS_ADDR_STR_MAX];
	struct wire_ctl_status_item s;

	roster_level_status(roster, holders, &s);
	metrics_gauge(f, "feature_level", NULL,
		      "Feature level of the grid, as this node has stored it.", s.feature_level);
	metrics_gauge(f, "feature_level_supported", NULL, "Feature level of this node's release.",
		      s.feature_level_supported);
	metrics_gauge(f, "feature_level_holders", NULL,
		      "Members that have not reported the feature level of this node's release.",
		      s.level_holders);
	if (!s.level_holder.n)
		return;
	metrics_gauge_family(f, "feature_level_held_by", NULL,
			     "1 for each of the first 8 members that hold the feature level back.");
	for (uint32_t i = 0; i < s.level_holder.n; i++) {
		const char *const labels[] = { "machine", (const char *)holders[i].machine.data,
					       "addr", xos_addr_format(&holders[i].addr, addr),
					       NULL };

		metrics_gauge_sample(f, "feature_level_held_by", labels, 1);
	}
}

static void put_gauges(FILE *f, const struct requests *all)
{
	const struct cert_who *who = secure_who(all->secure);
	struct secure_expiry expiry;
	struct ring_view v;

	node_view(all->node, &v);
	metrics_gauge(f, "ring_serving", NULL, "1 when the node serves the keys of its arc.",
		      node_serving(all->node));
	metrics_gauge(f, "ring_client", NULL, "1 when the node is configured to store no keys.",
		      all->config->client);
	metrics_gauge(f, "ring_complete", NULL,
		      "1 when the grid has a machine for each copy of a key.", v.complete);
	metrics_gauge(f, "ring_leased", NULL, "1 when the node holds a lease for all of its arc.",
		      v.leased);
	metrics_gauge(f, "ring_items", NULL, "Keys in the node's arc, deleted ones included.",
		      (double)node_items(all->node));
	metrics_gauge(f, "ring_known_nodes", NULL, "Other nodes that this one tracks, up or down.",
		      v.known_n);
	put_level(f, all->roster);
	metrics_gauge(f, "client_memory_bytes", "bytes",
		      "Requests and replies that count against limits.client-mib.",
		      (double)env_uv_client_memory(all->env)->used);
	metrics_gauge(f, "store_full", NULL, "1 when the disk is full and the node refuses writes.",
		      store_disk_full(all->store) != 0);
	metrics_gauge(f, "kernel_lookup_attached", NULL, "1 when the kernel answers lookups.",
		      all->kernel->sock != NULL);
	if (who)
		metrics_gauge(f, "credentials_expiry_seconds", "seconds",
			      "Expiry of the node's certificate, in seconds since the Unix epoch.",
			      (double)who->not_after);
	secure_expiry(all->secure, &expiry);
	if (who)
		metrics_gauge(
			f, "credentials_chain_expiry_seconds", "seconds",
			"Earliest expiry of the node's certificate, its issuer, the issuer on "
			"this machine and their authorities, since 1970.",
			(double)expiry.until);
}

static void put_desired(FILE *f, const struct requests *all)
{
	const struct desired_state *s = desired_current(all->hub->desired);
	struct backups_summary backups;

	metrics_gauge(f, "desired_version", NULL, "Version of the desired state on this node.",
		      (double)s->version);
	if (!backups_summarize(s, env_wall(env_uv_env(all->env)) / ENV_SEC, &backups))
		return;
	metrics_gauge(f, "backup_age_seconds", "seconds",
		      "Age of the newest complete scheduled backup; without one, of the schedule.",
		      (double)backups.age_s);
	metrics_gauge(f, "backup_max_age_seconds", "seconds",
		      "Age above which the scheduled backups are overdue.",
		      (double)backups.max_age_s);
	metrics_gauge(
		f, "backup_faulty_machines", NULL,
		"Machines whose scheduled backups or uploads fail, are overdue or lack space.",
		backups.faulty);
}

static void put_site_certificates(FILE *f, const struct certificates *all)
{
	if (!all || !all->n)
		return;
	metrics_gauge_family(
		f, "site_certificate_expiry_seconds", "seconds",
		"Expiry of the certificate of a site or a vip's port, since 1970; 0 if it is missing.");
	certificates_for_each(c, all)
		metrics_gauge_sample(f, "site_certificate_expiry_seconds",
				     (const char *const[]){ "site", c->name, NULL },
				     (double)c->expires_s);
	metrics_gauge_family(
		f, "site_certificate_overdue_seconds", "seconds",
		"Time by which that certificate should have been replaced, since 1970.");
	certificates_for_each(c, all)
		metrics_gauge_sample(f, "site_certificate_overdue_seconds",
				     (const char *const[]){ "site", c->name, NULL },
				     (double)c->warn_s);
}

static void put_clocks(FILE *f, const struct requests *all)
{
	char addr[XOS_ADDR_STR_MAX];
	struct witness_view v;

	witness_view_get(node_witness(all->node), &v);
	metrics_gauge(f, "clock_offset_seconds", "seconds",
		      "How far the wall clock is ahead of the other nodes; 0 while it agrees.",
		      (double)v.ahead_us / 1e6);
	if (!v.clocks_n)
		return;
	metrics_gauge_family(
		f, "peer_clock_offset_seconds", "seconds",
		"How far the wall clock of another node is ahead; only for wrong clocks.");
	for (const struct witness_offset *o = v.clocks; o < v.clocks + v.clocks_n; o++) {
		const char *const labels[] = { "machine", o->place.machine, "address",
					       xos_addr_format(&o->place.addr, addr), NULL };

		metrics_gauge_sample(f, "peer_clock_offset_seconds", labels,
				     (double)o->ahead_us / 1e6);
	}
}

static void put_roster(FILE *f, struct roster *r)
{
	char addr[XOS_ADDR_STR_MAX];
	bool any = false;
	const struct host_status host = host_status(r->config.host);

	metrics_gauge(f, "disk_free_bytes", "bytes", "Space available in the data directory.",
		      (double)host.disk_free);
	metrics_gauge(f, "disk_size_bytes", "bytes", "Size of the data directory's file system.",
		      (double)host.disk_size);
	metrics_gauge(f, "grid_nodes", NULL, "Members of the grid, whether they respond or not.",
		      r->n - roster_count(r, PRESENCE_RETIRED));
	metrics_gauge(f, "grid_nodes_up", NULL, "Members that own an arc and respond to this node.",
		      roster_count(r, PRESENCE_UP));
	metrics_gauge(f, "grid_under_replicated_ranges", NULL,
		      "Key ranges that have fewer running replicas than configured.",
		      r->ranges ? r->ranges->n : 0);
	for (uint32_t i = 0; i < r->n; i++) {
		const struct ring_member *m = &r->members[i]->ring;
		const char *const labels[] = { "machine", m->machine, "address",
					       xos_addr_format(&m->addr, addr), NULL };

		if (r->members[i]->state != PRESENCE_DOWN)
			continue;
		if (!any)
			metrics_gauge_family(
				f, "peer_down", NULL,
				"1 for each member that does not respond to this node.");
		any = true;
		metrics_gauge_sample(f, "peer_down", labels, 1);
	}
}

/* Prometheus need not scrape the other agents to alert on them. */
static void put_failures(FILE *f, const struct roster *r)
{
	bool any = false;
	uint32_t pos = 0;
	struct problem p;

	while (roster_machine_problem(r, &pos, &p)) {
		const char *const labels[] = { "agent", (const char *)p.agent.data, "problem",
					       (const char *)p.name.data, NULL };

		if (!problem_is_failure(&p))
			continue;
		if (!any)
			metrics_gauge_family(f, "failure", NULL,
					     "1 for each failure of an agent on this machine.");
		any = true;
		metrics_gauge_sample(f, "failure", labels, 1);
	}
}

/* The fields are those of struct xos_lookup_stats, which is generated from YAML. */
#define LOOKUP_MODULE_COUNTERS(X)                                                                \
	X(answered, "kernel_lookup_answered", "Lookups answered by the kernel.");                \
	X(passed, "kernel_lookup_passed",                                                        \
	  "Datagrams other than lookups that the kernel passed to the agent.");                  \
	X(miss_table, "kernel_lookup_miss_table",                                                \
	  "Lookups passed to the agent because the kernel's table was incomplete.");             \
	X(miss_lease, "kernel_lookup_miss_lease",                                                \
	  "Lookups passed to the agent because the table's lease had expired.");                 \
	X(miss_pad, "kernel_lookup_miss_pad",                                                    \
	  "Lookups passed to the agent because the response would be larger than the request."); \
	X(miss_packet, "kernel_lookup_miss_packet",                                              \
	  "Lookups passed to the agent because of IP options, multicast or extension headers."); \
	X(drop_mac, "kernel_lookup_drop_mac",                                                    \
	  "Lookups dropped because their authentication failed.");                               \
	X(drop_malformed, "kernel_lookup_drop_malformed",                                        \
	  "Authenticated lookups dropped because they could not be parsed.");                    \
	X(drop_route, "kernel_lookup_drop_route",                                                \
	  "Responses lost for lack of a route or of memory.");                                   \
	X(read_hits, "kernel_lookup_read_hits", "Reads answered with an item.");                 \
	X(read_misses, "kernel_lookup_read_misses", "Reads for which there was no valid item."); \
	X(read_miss_lease, "kernel_lookup_read_miss_lease",                                      \
	  "Reads that missed because the item table's lease had expired.");                      \
	X(read_miss_pad, "kernel_lookup_read_miss_pad",                                          \
	  "Requests that missed because the reply would have been longer.");                     \
	X(owner_hits, "kernel_lookup_owner_hits",                                                \
	  "Encrypted owner lookups answered with an arc.");                                      \
	X(owner_misses, "kernel_lookup_owner_misses",                                            \
	  "Encrypted owner lookups for which no owner was known.");                              \
	X(read_drop_auth, "kernel_lookup_read_drop_auth",                                        \
	  "Requests dropped because they belonged to no valid session.");                        \
	X(read_drop_replay, "kernel_lookup_read_drop_replay",                                    \
	  "Requests dropped because they were replays.")

struct module_stats {
	const struct xos_id *id;
	struct xos_lookup_responder own;
};

static int find_responder(void *arg, const struct xos_lookup_responder *r)
{
	struct module_stats *m = arg;

	if (r && !memcmp(r->node_id, m->id->b, XOS_ID_LEN))
		m->own = *r;
	return 0;
}

static void put_module(FILE *f, const struct requests *all)
{
	const struct counter_sink to = { metrics_counter, f };
	struct module_stats m = { .id = node_id(all->node) };

	if (!all->kernel->sock ||
	    xos_lookup_responder_get_dump(all->kernel->sock, find_responder, &m))
		return;
	COUNTERS_REPORT(&to, LOOKUP_MODULE_COUNTERS, &m.own.stats);
	metrics_gauge(f, "kernel_lookup_items", NULL, "Keys for which the kernel answers reads.",
		      m.own.items);
	metrics_gauge(f, "kernel_lookup_capacity", NULL, "Keys that the kernel's table can hold.",
		      m.own.capacity);
	metrics_gauge(f, "kernel_lookup_sessions", NULL,
		      "Sessions in which other nodes read the kernel's table.", m.own.sessions);
}

static void put_metrics(FILE *f, const void *ctx)
{
	const struct requests *all = ctx;
	const char *const labels[] = { "version", XOS_VERSION,		"grid", all->config->grid,
				       "machine", all->config->machine, "rack", all->config->rack,
				       NULL };

	metrics_info(f, "node", "Version, grid, machine and rack.", labels);
	put_gauges(f, all);
	put_clocks(f, all);
	put_desired(f, all);
	put_site_certificates(f, all->certificates);
	put_roster(f, all->roster);
	put_failures(f, all->roster);
	put_module(f, all);
	metrics_histogram(f, "read_duration_seconds",
			  "Duration of the quorum reads of single keys that this node coordinates.",
			  dht_latency(node_dht(all->node)));
	metrics_histogram(f, "transaction_duration_seconds",
			  "Time from the start of a transaction to the outcome of its commit.",
			  txns_latency(node_txns(all->node)));
	requests_counters(all, &(struct counter_sink){ metrics_counter, f });
}

static void show_metrics(const struct requests *all, struct page *page)
{
	struct env *env = env_uv_env(all->env);

	metrics_show(page, put_metrics, all,
		     ((double)env_wall(env) - (double)(env_now(env) - all->started_ns)) / 1e9);
}

/* Such a node has no arc, but serves its clients through the others. */
static bool is_client(const struct requests *all)
{
	return (all->config->client && node_has_left(all->node)) ||
	       placement_target(node_ring(all->node)) != PLAN_NO_CLASS;
}

/* Return: why a load balancer should avoid this node, or NULL. */
static const char *out_of_service(const struct requests *all)
{
	const struct health_problem *problem = health_critical();

	if (problem)
		return problem->text;
	if (!node_serving(all->node) && !is_client(all))
		return "not serving";
	return all->dismissal == DISMISS_NONE ? NULL : "drained";
}

/* Clients without a certificate read this, so other failures appear only by name. */
static void show_health(const struct requests *all, struct page *page)
{
	bool strict = bytes_eq(pages_health_query(page_request(page)), bytes_str("all"));
	char names[HEALTH_TEXT_MAX] = "", text[3 * HEALTH_TEXT_MAX];
	const char *reason = out_of_service(all);
	uint32_t pos = 0;
	struct problem p;

	while (roster_machine_problem(all->roster, &pos, &p)) {
		if (problem_is_failure(&p))
			health_list_add(names, sizeof(names), (const char *)p.name.data);
	}
	if (strict && health_get(HEALTH_peer_failure)->level)
		health_list_add(names, sizeof(names), health_get(HEALTH_peer_failure)->name);
	snprintf(text, sizeof(text), "%s%s%s\n", reason ?: "serving", *names ? "\nfailures: " : "",
		 names);
	page_show(page, reason || (strict && *names) ? 503 : 200, PAGE_TEXT, bytes_str(text));
}

void status_show(void *ctx, struct page *page, struct bytes path)
{
	const struct status_site *site = ctx;
	const struct requests *all = site->requests;
	char name[STATUS_NAME_SIZE];
	const struct console_route *route = console_route(path, name);
	struct bytes asset;
	const char *type = console_asset(path, &asset);

	if (type)
		page_show(page, 200, type, asset);
	else if (route && route->inspect == INSPECT_LOGS && !is_admin(page))
		page_refuse(page, 403, "logs need an administrator's certificate on the TLS port");
	else if (route)
		show_ring(site, page, route, name);
	else if (bytes_eq(path, bytes_str("/status.json")))
		show_ring(site, page, NULL, "");
	else if (bytes_eq(path, bytes_str("/metrics")))
		show_metrics(all, page);
	else if (bytes_eq(path, bytes_str(TARGETS_PATH)))
		targets_show(all->reports, page);
	else if (bytes_eq(path, bytes_str(PAGES_HEALTH)))
		show_health(all, page);
	else
		page_refuse(page, 404,
			    "no such page; try /, /status.json, /metrics and " PAGES_HEALTH);
}
