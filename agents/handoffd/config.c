// SPDX-License-Identifier: GPL-2.0-or-later
#include "config.h"

#include <errno.h>
#include <net/if.h>
#include <string.h>
#include <unistd.h>

#include <common/daemon/args.h>
#include <common/daemon/conf/addresses.h>
#include <common/daemon/conf/http.h>
#include <common/daemon/conf/legacy.h>
#include <common/daemon/conf/preflight.h>
#include <common/daemon/conf/rows.h>
#include <common/daemon/log.h>
#include <common/net/resolve.h>
#include <handoffd/check.h>
#include <handoffd/front.h>
#include <handoffd/ways.h>
#include <common/wire/generated/dserver.h>
#include <grid/settings/settings.h>

int handoffd_config_vip(const char *text, struct xos_addr *vip, struct xos_addr *contact,
			struct xos_addr *standby)
{
	char a[XOS_ADDR_STR_MAX], b[XOS_ADDR_STR_MAX], c[XOS_ADDR_STR_MAX], rest;
	int n = sscanf(text, "%63s contact %63s standby %63s %c", a, b, c, &rest);

	/* "standby" without an address, or something else, is still there after two. */
	if (n != 3 && sscanf(text, "%63s contact %63s %c", a, b, &rest) != 2)
		return -EINVAL;
	*standby = (struct xos_addr){ .port = 0 };
	if (n == 3 && (xos_addr_parse(c, HANDOFFD_PORT, standby) || !strcmp(b, c)))
		return -EINVAL;
	return xos_addr_parse(a, 0, vip) || xos_addr_parse(b, HANDOFFD_PORT, contact) ? -EINVAL : 0;
}

/* Return: how many addresses or host names a vip line has, 2 or 3; 0 if it is malformed. */
static int vip_split(const char *text, char host[3][CONFIG_TEXT_MAX])
{
	char contact[16], standby[16], rest;
	int n = sscanf(text, "%255s %15s %255s %15s %255s %c", host[0], contact, host[1], standby,
		       host[2], &rest);

	if ((n != 3 && n != 5) || strcasecmp(contact, "contact") ||
	    (n == 5 && (strcasecmp(standby, "standby") || !strcmp(host[1], host[2]))))
		return 0;
	n = n == 5 ? 3 : 2;
	for (int i = 0; i < n; i++) {
		if (!resolve_syntax_ok(host[i]))
			return 0;
	}
	return n;
}

static const char *check_vip(const char *value)
{
	char host[3][CONFIG_TEXT_MAX];

	return vip_split(value, host) ? NULL : "not 'ADDRESS contact ADDRESS [ standby ADDRESS ]'";
}

static const char *check_front(const char *value)
{
	struct front_address a;

	return *value && front_parse(value, &a) ? "not 'ADDRESS/LENGTH dev NAME'" : NULL;
}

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
	O("node", "vip", CONFIG_LIST, vip, NULL, 1, 0, check_vip,
	  "ADDRESS contact ADDRESS [ standby ADDRESS ]: the address of a distributed server"
	  " ([ADDRESS]:PORT for a single port), its contact node and the standby; may be repeated"),
	O("node", "contact-address", CONFIG_STRING, contact_address, NULL, 0, 0, check_front,
	  "ADDRESS/LENGTH dev NAME: the router's next hop for the vips; held by the active one"
	  " of contact node and standby"),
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
	CONF_LOG_OPTION,
	{ 0 },
};

static void resolve_names(struct args *a, struct handoffd_config *c)
{
	struct xos_addr vip[CONFIG_LIST_MAX], contact, standby;
	const char *self = *c->agent.advertise ? c->agent.advertise : c->agent.listen;
	char host[3][CONFIG_TEXT_MAX];

	conf_resolve_listen(a, c->agent.listen, true);
	conf_http_resolve(a, &c->agent);
	preflight_advertised(a, &c->agent, true);
	for (uint32_t i = 0; i < c->vip.n && !a->refused; i++) {
		int n = vip_split(c->vip.v[i], host);

		for (int j = 0; j < n; j++)
			conf_resolve_address(a, &c->vip, host[j], j ? self : NULL);
		snprintf(c->vip.v[i], CONFIG_TEXT_MAX, "%.63s contact %.63s%s%.63s", host[0],
			 host[1], n == 3 ? " standby " : "", n == 3 ? host[2] : "");
		if (handoffd_config_vip(c->vip.v[i], &vip[i], &contact, &standby))
			args_refuse_option(a, &c->vip, "contact and standby are the same node");
		for (uint32_t j = 0; j < i && !a->refused; j++) {
			if (xos_addr_eq(&vip[i], &vip[j]))
				args_refuse_option(a, &c->vip, "%s is given twice", host[0]);
		}
	}
}

static void preflight(struct args *a, const struct handoffd_config *c)
{
	struct preflight p = { .args = a, .config = &c->agent, .low_ports = true };
	struct front_address front;

	if (!front_parse(c->contact_address, &front) && !if_nametoindex(front.dev))
		args_refuse_option(a, c->contact_address, "there is no interface '%s'", front.dev);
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
	conf_legacy_check(&a, c->agent.data_dir);
	resolve_names(&a, c);
	if (a.check && !a.refused)
		preflight(&a, c);
	return args_finish(&a);
}
