// SPDX-License-Identifier: GPL-2.0-or-later
#include "status.h"

#include <errno.h>
#include <stdlib.h>

#include <common/daemon/health.h>
#include <common/daemon/metrics.h>

/**
 * struct status_page - a page that waits for a walk of the ring
 * @page: page
 * @all: what the agent knows
 * @write: writes it
 * @type: its media type
 * @walk: the walk
 * @members: nodes found; from the heap
 * @n: how many
 * @cap: room in @members
 */
struct status_page {
	struct page *page;
	const struct requests *all;
	void (*write)(FILE *f, const struct status_view *v);
	const char *type;
	struct ring_walk walk;
	struct ring_member *members;
	uint32_t n;
	uint32_t cap;
};

const char *status_member_state(const struct ring_member *m)
{
	if (!m->reachable)
		return "does not answer";
	if (m->claiming)
		return "takes keys over";
	if (!m->leased)
		return "no lease";
	return m->moving ? "hands keys on" : "serving";
}

/* Text in memory becomes a page. */
static void show(struct page *page, const char *type, FILE *f, char **text, const size_t *len)
{
	if (fclose(f))
		page_refuse(page, 507, "there is no memory for the page");
	else
		page_show(page, 200, type, bytes_of(*text, *len));
	free(*text);
}

/* --- pages that walk the ring ------------------------------------------------------------ */

static void status_free(struct status_page *s)
{
	free(s->members);
	free(s);
}

static void cancelled(void *ctx)
{
	struct status_page *s = ctx;

	if (s->walk.state)
		node_walk_cancel(s->all->node, &s->walk);
	status_free(s);
}

static void member_found(struct ring_walk *walk, const struct ring_member *m)
{
	struct status_page *s = walk->ctx;
	uint32_t cap = s->cap ? s->cap * 2 : 16;
	struct ring_member *members;

	if (s->n == STATUS_NODES_MAX)
		return;
	if (s->n == s->cap) {
		members = realloc(s->members, cap * sizeof(*members));
		if (!members)
			return;
		s->members = members;
		s->cap = cap;
	}
	s->members[s->n++] = *m;
}

static void walked(struct ring_walk *walk)
{
	struct status_page *s = walk->ctx;
	struct status_view v = { .walk = walk, .members = s->members, .n = s->n };
	char *text = NULL;
	size_t len = 0;
	FILE *f = open_memstream(&text, &len);

	requests_status(s->all, walk, &v.node);
	if (f) {
		s->write(f, &v);
		show(s->page, s->type, f, &text, &len);
	} else {
		page_refuse(s->page, 507, "there is no memory for the page");
	}
	status_free(s);
}

static void show_ring(const struct requests *all, struct page *page, const char *type,
		      void (*write)(FILE *f, const struct status_view *v))
{
	struct status_page *s = calloc(1, sizeof(*s));

	if (!s) {
		page_refuse(page, 507, "there is no memory for the page");
		return;
	}
	*s = (struct status_page){ .page = page, .all = all, .write = write, .type = type };
	s->walk = (struct ring_walk){ .member = member_found, .done = walked, .ctx = s };
	if (node_walk(all->node, &s->walk)) {
		page_refuse(page, 503, "too many ask about the ring at once");
		status_free(s);
		return;
	}
	page_later(page, cancelled, s);
}

/* --- pages of this node alone ------------------------------------------------------------ */

static void counter(void *ctx, const char *name, uint64_t value)
{
	metrics_counter(ctx, name, value);
}

static void put_gauges(FILE *f, const struct requests *all)
{
	const struct cert_who *who = secure_who(all->secure);
	struct secure_expiry expiry;
	struct ring_view v;

	node_view(all->node, &v);
	metrics_gauge(f, "ring_serving", NULL, "1 when the node serves the keys of its arc.",
		      node_serving(all->node));
	metrics_gauge(f, "ring_complete", NULL,
		      "1 when the grid has a machine for each copy of a key.", v.complete);
	metrics_gauge(f, "ring_leased", NULL, "1 when the node holds a lease for all of its arc.",
		      v.leased);
	metrics_gauge(f, "ring_items", NULL, "Keys in the node's arc, deleted ones included.",
		      (double)node_items(all->node));
	metrics_gauge(f, "ring_known_nodes", NULL, "Other nodes that this one tracks, up or down.",
		      v.known_n);
	metrics_gauge(f, "store_full", NULL,
		      "1 when the disk is full and the node takes no writes.",
		      store_disk_full(all->store) != 0);
	metrics_gauge(f, "kernel_lookup_attached", NULL, "1 when the kernel answers lookups.",
		      all->kernel->sock != NULL);
	if (who)
		metrics_gauge(f, "credentials_expiry_seconds", "seconds",
			      "When the node's certificate runs out, since 1970.",
			      (double)who->not_after);
	secure_expiry(all->secure, &expiry);
	if (who)
		metrics_gauge(
			f, "credentials_chain_expiry_seconds", "seconds",
			"Earliest expiry of the node's certificate, its issuer, the issuer on "
			"this machine and their authorities, since 1970.",
			(double)expiry.until);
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

static void show_prometheus(struct page *page, FILE *open, char **metrics, const size_t *size)
{
	char *text = NULL;
	size_t len = 0;
	FILE *f = fclose(open) ? NULL : open_memstream(&text, &len);

	if (f) {
		metrics_as_prometheus(f, bytes_of(*metrics, *size));
		show(page, PAGE_PROMETHEUS, f, &text, &len);
	} else {
		page_refuse(page, 507, "there is no memory for the page");
	}
	free(*metrics);
}

static void show_metrics(const struct requests *all, struct page *page)
{
	struct env *env = env_uv_env(all->env);
	const char *const labels[] = { "version", XOS_VERSION,		"grid", all->config->grid,
				       "machine", all->config->machine, "rack", all->config->rack,
				       NULL };
	char *text = NULL;
	size_t len = 0;
	FILE *f = open_memstream(&text, &len);

	if (!f) {
		page_refuse(page, 507, "there is no memory for the page");
		return;
	}
	metrics_info(f, "node", "Version, grid, machine and rack.", labels);
	put_gauges(f, all);
	put_clocks(f, all);
	metrics_problems(f);
	requests_counters(all, counter, f);
	metrics_end(f, ((double)env_wall(env) - (double)(env_now(env) - all->started_ns)) / 1e9);
	if (page_prefers(page, PAGE_OPENMETRICS, PAGE_PROMETHEUS))
		show(page, PAGE_OPENMETRICS, f, &text, &len);
	else
		show_prometheus(page, f, &text, &len);
}

static void show_health(const struct requests *all, struct page *page)
{
	const struct health_problem *problem = health_critical();
	char text[HEALTH_TEXT_MAX + 1];

	if (problem) {
		snprintf(text, sizeof(text), "%s\n", problem->text);
		page_show(page, 503, PAGE_TEXT, bytes_str(text));
		return;
	}
	if (node_serving(all->node) || (all->config->client && node_has_left(all->node)))
		page_show(page, 200, PAGE_TEXT, bytes_str("serving\n"));
	else
		page_show(page, 503, PAGE_TEXT, bytes_str("not serving\n"));
}

void status_show(void *ctx, struct page *page, struct bytes path)
{
	const struct requests *all = ctx;

	if (bytes_eq(path, bytes_str("/")))
		show_ring(all, page, PAGE_HTML, status_html);
	else if (bytes_eq(path, bytes_str("/status.json")))
		show_ring(all, page, PAGE_JSON, status_json);
	else if (bytes_eq(path, bytes_str("/metrics")))
		show_metrics(all, page);
	else if (bytes_eq(path, bytes_str(PAGES_HEALTH)))
		show_health(all, page);
	else
		page_refuse(page, 404, "there are /, /status.json, /metrics and " PAGES_HEALTH);
}
