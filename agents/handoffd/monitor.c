// SPDX-License-Identifier: GPL-2.0-or-later
#include "monitor.h"

#include <handoffd/vips/vips.h>

#include <errno.h>

#include <stdlib.h>

#include <common/daemon/conf/http.h>
#include <common/daemon/health.h>
#include <common/daemon/metrics.h>
#include <common/nl/generated/xos_handoff_user.h>
#include <grid/settings/settings.h>

static void put_agent(FILE *f, struct hctl *h)
{
	const struct counter_sink to = { metrics_counter, f };
	const struct dserver_stats *s = dserver_stats(h->core);

	metrics_gauge(f, "handoff_services", NULL, "Server programs registered with handoffd.",
		      h->apps->count);
	metrics_gauge(f, "handoff_copies", NULL, "Copies of connections kept for other members.",
		      dserver_copies(h->core));
	COUNTERS_REPORT(&to, DSERVER_COUNTERS, s);
	counter_report(&to, "handoff_aborted", "Connection moves that were aborted.",
		       s->aborted_out + s->aborted_in);
	counter_report(&to, "handoff_refused", "Moves and copies refused because a table was full.",
		       s->refused + h->vips->probes_refused);
	metrics_histogram(f, "handoff_pause_seconds",
			  "Time for which packets were queued while a connection moved here.",
			  &s->pause);
}

/* The fields are those of struct xos_handoff_stats, which is generated from YAML. */
#define HANDOFF_MODULE_COUNTERS(X)                                                               \
	X(tunnelled, "kernel_handoff_tunnelled", "Packets tunnelled to other members.");         \
	X(untunnelled, "kernel_handoff_untunnelled",                                             \
	  "Tunnelled packets received from other members.");                                     \
	X(drop_source, "kernel_handoff_drop_source",                                             \
	  "Tunnelled packets dropped because their source is not a member or an IPsec policy "   \
	  "rejects them.");                                                                      \
	X(drop_malformed, "kernel_handoff_drop_malformed",                                       \
	  "Packets dropped because they could not be parsed.");                                  \
	X(drop_martian, "kernel_handoff_drop_martian",                                           \
	  "Packets dropped because their source address is invalid.");                           \
	X(drop_no_member, "kernel_handoff_drop_no_member",                                       \
	  "Packets dropped because no member was available.");                                   \
	X(drop_no_local, "kernel_handoff_drop_no_local",                                         \
	  "Packets dropped because the tunnel has no local source address.");                    \
	X(drop_no_route, "kernel_handoff_drop_no_route",                                         \
	  "Packets dropped because there is no route to their member.");                         \
	X(drop_too_big, "kernel_handoff_drop_too_big",                                           \
	  "Packets dropped because they exceed the path MTU to their member.");                  \
	X(drop_hop_limit, "kernel_handoff_drop_hop_limit",                                       \
	  "Packets dropped because their hop limit was reached.");                               \
	X(drop_memory, "kernel_handoff_drop_memory", "Packets dropped for lack of memory.");     \
	X(drop_gate, "kernel_handoff_drop_gate", "Packets dropped by a connection's gate.");     \
	X(drop_overflow, "kernel_handoff_drop_overflow",                                         \
	  "Packets dropped because a gate's queue was full.");                                   \
	X(gate_full, "kernel_handoff_gate_full", "Gates refused because their table was full."); \
	X(event_lost, "kernel_handoff_event_lost", "Notifications lost for lack of memory.");    \
	X(optioned, "kernel_handoff_optioned", "Segments sent with a home address option.");     \
	X(routed, "kernel_handoff_routed", "Packets received with a type 2 routing header.");    \
	X(relayed, "kernel_handoff_relayed",                                                     \
	  "Packets for an unknown connection that were relayed to the contact node.");           \
	X(translated, "kernel_handoff_translated",                                               \
	  "ICMPv6 errors translated from the care-of address to the server's address.");         \
	X(drop_routed, "kernel_handoff_drop_routed",                                             \
	  "Packets dropped because their routing header names an address not served here.");     \
	X(binding_full, "kernel_handoff_binding_full",                                           \
	  "Bindings refused because their table was full.");                                     \
	X(passed_on, "kernel_handoff_passed_on",                                                 \
	  "Segments forwarded to the member that served their client before.")

/* The fields are those of struct xos_handoff_vip_stats, which is generated from YAML. */
#define HANDOFF_VIP_COUNTERS(X)                                                                 \
	X(steered_packets, "kernel_handoff_steered_packets",                                    \
	  "Packets that the contact node steered to members.");                                 \
	X(steered_bytes, "kernel_handoff_steered_bytes",                                        \
	  "Bytes that the contact node steered to members.");                                   \
	X(local_packets, "kernel_handoff_local_packets", "Packets delivered on this machine."); \
	X(client_new, "kernel_handoff_client_new", "Clients assigned to a member.");            \
	X(client_remapped, "kernel_handoff_client_remapped",                                    \
	  "Clients reassigned because their member was down or removed.");                      \
	X(client_full, "kernel_handoff_client_full",                                            \
	  "Clients steered without an entry because the client table was full.");               \
	X(conn_pinned, "kernel_handoff_conn_pinned",                                            \
	  "Connections given their own entry because their client's member drains.");           \
	X(conn_unpinned, "kernel_handoff_conn_unpinned",                                        \
	  "Connections steered to a draining member for lack of an alternative.");              \
	X(icmp_steered, "kernel_handoff_icmp_steered",                                          \
	  "ICMPv6 errors steered to the member of the quoted client.");                         \
	X(reversed, "kernel_handoff_reversed", "Packets sent through the contact node.");       \
	X(returned, "kernel_handoff_returned",                                                  \
	  "Packets that the contact node forwarded for other members.");                        \
	X(mss_clamped, "kernel_handoff_mss_clamped",                                            \
	  "SYN-ACKs whose MSS was lowered to fit the tunnel.");                                 \
	X(conntrack_failed, "kernel_handoff_conntrack_failed",                                  \
	  "Connections that moved here, and guests' segments, that could not be tracked.");     \
	X(refused, "kernel_handoff_refused", "Packets for a closed port or protocol of a vip.")

static int add_vip(void *arg, const struct xos_handoff_vip *vip)
{
	struct xos_handoff_vip_stats *sum = arg;

	/* NULL: the dump starts again. */
	if (!vip) {
		memset(sum, 0, sizeof(*sum));
		return 0;
	}
#define ADD(field, name, help) (sum->field += vip->stats.field)
	HANDOFF_VIP_COUNTERS(ADD);
#undef ADD
	return 0;
}

static void put_module(FILE *f, struct xnl_sock *sock)
{
	const struct counter_sink to = { metrics_counter, f };
	struct xos_handoff_vip_stats sum = { .steered_packets = 0 };
	struct xos_handoff_stats s;

	if (xos_handoff_stats_get(sock, &s) || xos_handoff_vip_get_dump(sock, add_vip, &sum))
		return;
	metrics_gauge(f, "kernel_handoff_vips", NULL, "Addresses of distributed servers.", s.vips);
	metrics_gauge(f, "kernel_handoff_clients", NULL, "Entries in the client table.", s.clients);
	metrics_gauge(f, "kernel_handoff_gates", NULL, "Connections that have a gate.", s.gates);
	metrics_gauge(f, "kernel_handoff_bindings", NULL, "Mobile IPv6 bindings.", s.bindings);
	metrics_gauge(f, "kernel_handoff_held_bytes", "bytes",
		      "Memory of the packets queued for moving connections.", s.held_bytes);
	COUNTERS_REPORT(&to, HANDOFF_MODULE_COUNTERS, &s);
	COUNTERS_REPORT(&to, HANDOFF_VIP_COUNTERS, &sum);
}

static void put_metrics(FILE *f, const void *ctx)
{
	const struct monitor *m = ctx;

	put_agent(f, m->hctl);
	put_module(f, m->hctl->kernel->sock);
}

static void show(void *ctx, struct page *page, struct bytes path)
{
	const struct health_problem *problem = health_critical();
	const struct monitor *m = ctx;
	char text[HEALTH_TEXT_MAX + 1];

	if (bytes_eq(path, bytes_str("/metrics"))) {
		metrics_show(page, put_metrics, m, (double)m->agent->started_s);
	} else if (bytes_eq(path, bytes_str(PAGES_HEALTH))) {
		snprintf(text, sizeof(text), "%s\n", problem ? problem->text : "serving");
		page_show(page, problem ? 503 : 200, PAGE_TEXT, bytes_str(text));
	} else {
		page_refuse(page, 404, "handoffd serves /metrics and " PAGES_HEALTH);
	}
}

static int move(void *ctx, bool tls, const struct xos_addr *addr, char *reason)
{
	struct monitor *m = ctx;
	const struct pages_config c = {
		.env = m->agent->env, .secure = m->agent->secure, .show = show, .ctx = m
	};

	if (!m->pages)
		m->pages = pages_create(&c);
	return m->pages ? pages_listen(m->pages, tls, addr) : -ENOMEM;
}

void monitor_init(struct monitor *m)
{
	settings_listen_http(m->agent, move, m);
}
