// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The agent handoffd without its kernel module, for tests on a kernel that has none: nft plays the gates,
 * and the contact node steers all clients together, by its route to the vip. With XOS_NFT_PORT set, it
 * steers each connection separately, and a member must listen on that port to be healthy.
 */
#include <arpa/inet.h>
#include <stdcountof.h>
#include <sys/eventfd.h>

#include <common/base/crc32c.h>
#include <common/daemon/sandbox.h>
#include <common/net/resolve.h>

#include "handoffd_fixed.c"

#define VIP "2001:db8:5:1::100/128"

static struct group members;
static uint32_t steered_to;

/* No system call filter: it runs ip and nft. */
int sandbox_prepare(char *reason)
{
	return 0;
}

int sandbox_enter(enum sandbox_kind kind, char *reason)
{
	return 0;
}

static int run(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
static int run(const char *fmt, ...)
{
	char cmd[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(cmd, sizeof(cmd), fmt, ap);
	va_end(ap);
	return system(cmd) ? -EIO : 0;
}

/* New connections go to the first active member. A map holds the member of each client port. */
static void steer_new(const struct group *group)
{
	char ip[INET6_ADDRSTRLEN];

	for (const struct group_member *m = group->member; m < group->member + group->n; m++) {
		if (!m->weight || group_given(group, m) != WIRE_DS_MEMBER_STATE_ACTIVE)
			continue;
		run("ip -6 -batch - 2>/dev/null <<'E'\nroute replace default via %s table %u\n"
		    "rule add pref 0 fwmark %u lookup %u\nE",
		    inet_ntop(AF_INET6, m->addr.ip, ip, sizeof(ip)), m->number, m->number,
		    m->number);
		run("nft -f - <<'E'\ntable ip6 steer\nflush table ip6 steer\ntable ip6 steer {\n"
		    "map member { type inet_service : mark; flags dynamic; size 65535; }\n"
		    "chain c { type filter hook prerouting priority -200; ip6 daddr != " VIP
		    " accept;"
		    " tcp flags syn meta mark set %u add @member { tcp sport : meta mark };"
		    " meta mark set tcp sport map @member; }\n}\nE",
		    m->number);
		return;
	}
}

static int steer_moved(uint16_t port, uint32_t member)
{
	return run(
		"nft 'delete element ip6 steer member { %u }; add element ip6 steer member { %u : %u }'",
		port, port, member);
}

int kernel_open(struct kernel *k)
{
	return run("nft -f - <<'E'\ntable inet gates {\n"
		   "set in { type inet_service; }\nset out { type inet_service; }\n"
		   "chain i { type filter hook prerouting priority -300;"
		   " iifname != lo tcp sport @in drop; }\n"
		   "chain o { type filter hook output priority -300; tcp dport @out drop; }\n}\nE");
}

/* What is held comes again by itself: it may be dropped as well. */
int kernel_gate_set(struct kernel *k, const struct dserver_conn *conn, enum dserver_gate in,
		    bool pass, uint32_t member)
{
	uint16_t port = conn->client.port;
	const char *from = in == DSERVER_LOCAL ? "delete" : "add", *to = pass ? "delete" : "add";

	/* At once, as the module does; only what is there can be deleted. */
	return run(
		"nft -f - <<'E'\nadd element inet gates in { %u }\nadd element inet gates out { %u }\n"
		"%s element inet gates in { %u }\n%s element inet gates out { %u }\nE",
		port, port, from, port, to, port);
}

int kernel_gate_del(struct kernel *k, const struct dserver_conn *conn)
{
	return kernel_gate_set(k, conn, DSERVER_LOCAL, true, 0);
}

/* An agent that starts finds none: its machine has died with it. */
int kernel_gates(struct kernel *k, dserver_gate_fn fn, void *arg)
{
	return 0;
}

int kernel_client_set(struct kernel *k, const struct dserver_conn *conn, uint32_t member)
{
	const struct group_member *m = group_find_number(&members, member);
	char ip[INET6_ADDRSTRLEN];

	if (conn && getenv("XOS_NFT_PORT"))
		return steer_moved(conn->client.port, member);
	/* Only the vip of handoffd_fixed.c is steered. */
	if (!m)
		return members.n ? -ENOENT : 0;
	steered_to = member;
	return run("ip -6 route replace " VIP " via %s",
		   inet_ntop(AF_INET6, m->addr.ip, ip, sizeof(ip)));
}

void kernel_group(struct kernel *k, const struct group *group, bool tunnel)
{
	const struct group_member *m = group_find_number(group, steered_to);

	/* Any other vip is served by its contact node. */
	if (!getenv("XOS_FIXED_VIP"))
		return;
	/* handoffd has put the vip on lo, but this contact node has to forward its packets. */
	if (group->self_contact && group->n > 1 && members.n <= 1)
		run("ip -6 route del local " VIP " dev lo; ip -6 route del " VIP " dev lo");
	members = *group;
	if (group->self_contact && getenv("XOS_NFT_PORT"))
		steer_new(group);
	if (!group->self_contact || (m && group_given(group, m) != WIRE_DS_MEMBER_STATE_DOWN))
		return;
	for (uint32_t i = 0; i < group->n; i++) {
		m = &group->member[i];
		if (!m->contact && group_given(group, m) == WIRE_DS_MEMBER_STATE_ACTIVE) {
			kernel_client_set(k, NULL, m->number);
			return;
		}
	}
}

void kernel_close(struct kernel *k)
{
}

int kernel_clients(struct kernel *k, const struct xos_addr *vip, dserver_client_fn fn, void *arg)
{
	return 0;
}

int kernel_events_open(struct kernel *k)
{
	return 0;
}

int kernel_events_fd(const struct kernel *k)
{
	return eventfd(0, EFD_CLOEXEC);
}

void kernel_events(struct kernel *k, dserver_client_fn fn, void *arg)
{
}

void kernel_served(struct kernel *k, const struct xos_addr *vip, struct group_health *out)
{
	const char *port = getenv("XOS_NFT_PORT");

	if (port)
		out->served[0] = (uint16_t)strtoul(port, NULL, 10);
}

bool kernel_tied(struct kernel *k, const struct dserver_conn *conn)
{
	return false;
}

void kernel_tune(struct kernel *k, const struct dserver_conn *conn, struct bytes record)
{
}

void kernel_binding(struct kernel *k, const struct xos_addr *vip, const uint8_t *client,
		    uint64_t lifetime_ns)
{
}

void kernel_configure(struct kernel *k, const struct kernel_settings *s)
{
}

void kernel_bindings_forget(struct kernel *k)
{
}

bool kernel_source(struct kernel *k, const struct xos_addr *vip, struct xos_addr *out)
{
	return false;
}

/* Closes only TCP ports. Each vip has a table, which is written when its ports change. */
int kernel_ports(struct kernel *k, const struct xos_addr *vip, const uint16_t *ports, uint32_t n)
{
	static struct {
		struct xos_addr vip;
		char open[VIP_PORTS_MAX * sizeof(",65535") + 2];
	} known[DSERVER_VIP_MAX];
	char open[sizeof(known->open)] = "0", ip[INET6_ADDRSTRLEN];
	bool v4 = resolve_is_v4(vip), all = n && !ports[0];
	uint32_t table = crc32c(0, vip->ip, sizeof(vip->ip));
	size_t slot = 0;

	while (slot < countof(known) - 1 && *known[slot].open &&
	       !xos_addr_eq(&known[slot].vip, vip))
		slot++;
	for (uint32_t i = 0; i < n; i++)
		sprintf(open + strlen(open), ",%u", ports[i]);
	/* Vips of one port may share their address, which separate chains cannot express. */
	if (vip->port || getenv("XOS_FIXED_VIP") || !strcmp(known[slot].open, open))
		return 0;
	known[slot].vip = *vip;
	strcpy(known[slot].open, open);
	inet_ntop(v4 ? AF_INET : AF_INET6, vip->ip + (v4 ? 12 : 0), ip, sizeof(ip));
	return run(
		"nft -f - <<'E'\ntable inet ports%u\nflush table inet ports%u\ntable inet ports%u {\n"
		"chain c { type filter hook input priority -300; iifname != lo %s daddr %s"
		" tcp dport != { %s } %s; }\n}\nE",
		table, table, table, v4 ? "ip" : "ip6", ip, open, all ? "accept" : "reject");
}

void kernel_uplink(struct kernel *k, const struct xos_addr *vip, uint32_t ifindex,
		   const struct xos_addr *source, bool ingress_label)
{
}

int kernel_prune(struct kernel *k, const struct dserver *core)
{
	return 0;
}
