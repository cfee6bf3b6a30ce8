// SPDX-License-Identifier: GPL-2.0-or-later
#include "config.h"

#include <linux/xos_handoff.h>
#include <string.h>
#include <unistd.h>

#include <common/daemon/args.h>
#include <common/daemon/conf/addresses.h>
#include <common/daemon/conf/http.h>
#include <common/daemon/conf/preflight.h>
#include <common/daemon/conf/rows.h>
#include <common/daemon/log.h>
#include <common/daemon/migrate/syntax1.h>
#include <handoffd/check.h>
#include <handoffd/migrate/file_vips.h>
#include <handoffd/ways.h>
#include <common/wire/generated/dserver.h>
#include <grid/settings/settings.h>

static const char *check_replies(const char *value)
{
	enum ways_rule rule;

	return ways_rule_parse(value, &rule) ? "not 'auto', 'direct' or 'tunnel'" : NULL;
}

static const char *check_url(const char *value)
{
	struct check_url url;

	return check_url_parse(value, &url);
}

#define CONFIG_STRUCT struct handoffd_config

const struct config_option handoffd_options[] = {
	O("grid", "name", CONFIG_STRING, agent.grid, NULL, 0, 63, NULL,
	  "name of the grid; if empty, the name of the virtual organisation"),
	O("grid", "credentials", CONFIG_STRING, agent.credentials, "/var/lib/xos/credentials", 1, 0,
	  NULL, "directory of this node's credentials (xosctl vo issue node)"),
	O("grid", "peers", CONFIG_STRING, agent.peers, NULL, 0, 0, NULL,
	  "names of the nodes that may share distributed servers with this machine and hand"
	  " connections to it; if empty, all nodes"),
	CONF_INSECURE_OPTIONS,
	O("node", "name", CONFIG_STRING, name, NULL, 0, WIRE_DS_NAME_MAX - 1, NULL,
	  "name of this node as a member; if empty, the host name"),
	O("node", "listen", CONFIG_STRING, agent.listen, "::1", 1, 0, config_check_address,
	  "address at which other agents reach this one; also its care-of address"),
	CONF_ADVERTISE_OPTION,
	O("node", "port", CONFIG_UINT, agent.port, "7410", 1, 65535, NULL, "port for other agents"),
	O("node", "data-dir", CONFIG_STRING, agent.data_dir, "/var/lib/xos-handoff", 1, 0, NULL,
	  "directory of the store"),
	O("node", "run-dir", CONFIG_STRING, agent.run_dir, "/run/xos", 1, 0, NULL,
	  "directory of the sockets for xosctl and for server programs"),
	CONF_USER_OPTION,
	O("node", "group", CONFIG_STRING, agent.group, "xos", 0, 0, NULL,
	  "group that may use the sockets, if the group exists"),
	O("node", "vip", CONFIG_LIST, vip, NULL, 1, 0, file_vip_check,
	  "obsolete: a vip of release 0.4.0 or earlier, which the grid imports once; use xosctl vip add"),
	O("node", "contact-address", CONFIG_STRING, contact_address, NULL, 0, 0,
	  file_vip_check_contact_address,
	  "obsolete: imported with the option vip, as the vip's settings via and dev"),
	RESTART("node", "route-optimisation", CONFIG_BOOL, optimise, "yes", 0, 0, NULL,
		"exchange packets directly with clients that support Mobile IPv6 (RFC 6275); takes"
		" effect where both the member and the contact node have it"),
	RESTART("node", "replies", CONFIG_STRING, replies, "auto", 1, 0, check_replies,
		"return path of replies: direct; tunnel (through the contact node, for networks that"
		" filter source addresses); or auto (detect it)"),
	RESTART("node", "udp-tunnel", CONFIG_BOOL, udp_tunnel, "no", 0, 0, NULL,
		"send to other members through UDP port 4754 instead of IP in IPv6; members with IPv4"
		" addresses always do"),
	RESTART("node", "client-affinity", CONFIG_BOOL, client_affinity, "no", 0, 0, NULL,
		"give all connections of a client address to one member; set it on all machines alike"),
	RESTART("node", "probe-ms", CONFIG_UINT, probe_ms, "75", 0, 1000, NULL,
		"interval at which a contact node probes its members while connections are copied; backups"
		" take over after four unanswered probes. So does a standby whose contact node is late."
		" 0 leaves both to the slower failure detectors"),
	CONF_HTTP_OPTIONS("the metrics"),
	CONF_TLS_OPTIONS,
	O("check", "url", CONFIG_LIST, check, NULL, 1, 0, check_url,
	  "health check of this member: tcp://HOST:PORT must accept a connection, and"
	  " http://HOST:PORT/PATH must return a status of 200 to 399; may be repeated"),
	LIVE("check", "interval-ms", CONFIG_UINT, check_interval_ms, "1000", 50, 3600000, NULL,
	     "time between health checks, in milliseconds"),
	LIVE("check", "timeout-ms", CONFIG_UINT, check_timeout_ms, "2000", 50, 3600000, NULL,
	     "time after which a health check has failed, in milliseconds"),
	LIVE("check", "fall", CONFIG_UINT, check_fall, "2", 1, 1000, NULL,
	     "consecutive failed health checks after which this member gets no new clients"),
	LIVE("check", "path-ms", CONFIG_UINT, check_path_ms, "2000", 0, 3600000, NULL,
	     "interval and timeout of the contact node's test connections through the vip to each"
	     " member, in milliseconds; 0 disables them"),
	LIVE("kernel", "clients-max", CONFIG_UINT, kernel.clients_max, "262144", 0,
	     XOS_HANDOFF_SETTING_MAX, NULL,
	     "entries in the module's table of clients and connections"),
	LIVE("kernel", "gates-max", CONFIG_UINT, kernel.gates_max, "65536", 0,
	     XOS_HANDOFF_SETTING_MAX, NULL,
	     "connections that are moving, or have just moved, to or from this machine"),
	LIVE("kernel", "bindings-max", CONFIG_UINT, kernel.bindings_max, "65536", 0,
	     XOS_HANDOFF_SETTING_MAX, NULL, "clients with route optimisation"),
	LIVE("kernel", "hold-packets-max", CONFIG_UINT, kernel.hold_packets_max, "1024", 0,
	     XOS_HANDOFF_SETTING_MAX, NULL,
	     "packets that are queued for one connection while it moves"),
	LIVE("kernel", "hold-bytes-max", CONFIG_BYTES, kernel.hold_bytes_max, "4194304", 0,
	     XOS_HANDOFF_SETTING_MAX, NULL,
	     "memory of the packets that are queued for one connection"),
	LIVE("kernel", "hold-bytes-all-max", CONFIG_BYTES, kernel.hold_bytes_all_max, "67108864", 0,
	     XOS_HANDOFF_SETTING_MAX, NULL,
	     "memory of the packets that are queued for all connections"),
	CONF_LOG_OPTION,
	{ 0 },
};

static void resolve_names(struct args *a, struct handoffd_config *c)
{
	conf_resolve_listen(a, c->agent.listen, true);
	conf_http_resolve(a, &c->agent);
	preflight_advertised(a, &c->agent, true);
	file_vips_resolve(a, c);
}

static void preflight(struct args *a, const struct handoffd_config *c)
{
	struct preflight p = { .args = a, .config = &c->agent, .low_ports = true };

	preflight_agent(&p);
	conf_http_preflight(&p);
}

int handoffd_config_args(int argc, char **argv, struct handoffd_config *c)
{
	static const struct args_program program = { .name = "handoffd",
						     .path = HANDOFFD_CONFIG_PATH,
						     .options = handoffd_options,
						     .more_usage = "" };
	const char *bad;
	struct args a;
	int status;

	memset(c, 0, sizeof(*c));
	status = args_load(argc, argv, &program, c, &a);
	if (status >= 0)
		return status;
	settings_origin(&c->agent, &a, sizeof(*c));
	if (!*c->agent.grid && c->agent.insecure)
		strcpy(c->agent.grid, "xos");
	if (!*c->name && gethostname(c->name, WIRE_DS_NAME_MAX - 1))
		strcpy(c->name, "localhost");
	bad = log_pairs_bad(&c->agent.log);
	if (bad)
		args_refuse_option(&a, &c->agent.log, "unknown subsystem '%s'", bad);
	migrate_syntax1_check(&a, c->agent.data_dir);
	resolve_names(&a, c);
	if (a.check && !a.refused)
		preflight(&a, c);
	return args_finish(&a);
}
