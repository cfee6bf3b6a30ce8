// SPDX-License-Identifier: GPL-2.0-or-later
#include "config.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include <common/base/addr.h>
#include <common/daemon/args.h>
#include <common/daemon/conf/addresses.h>
#include <common/daemon/conf/http.h>
#include <common/daemon/conf/prefixes.h>
#include <common/daemon/conf/preflight.h>
#include <common/daemon/conf/rows.h>
#include <common/daemon/log.h>
#include <common/daemon/migrate/syntax1.h>
#include <grid/settings/settings.h>
#include <vnode/container/vnode.h>

#define CONFIG_STRUCT struct vnoded_config

const struct config_option vnoded_options[] = {
	O("grid", "name", CONFIG_STRING, agent.grid, NULL, 0, 63, NULL,
	  "name of the grid; if empty, the name of the virtual organisation"),
	O("grid", "credentials", CONFIG_STRING, agent.credentials, "/var/lib/xos/credentials", 1, 0,
	  NULL, "directory of this node's credentials (xosctl vo issue node)"),
	O("grid", "peers", CONFIG_STRING, agent.peers, NULL, 0, 0, NULL,
	  "names of the nodes that may share virtual nodes with this machine and place services"
	  " on it; if empty, all nodes"),
	CONF_INSECURE_OPTIONS,
	O("node", "listen", CONFIG_STRING, agent.listen, "::1", 1, 0, config_check_address,
	  "address at which other agents reach this one"),
	CONF_ADVERTISE_OPTION,
	O("node", "port", CONFIG_UINT, agent.port, "7430", 1, 65535, NULL, "port for other agents"),
	O("node", "data-dir", CONFIG_STRING, agent.data_dir, "/var/lib/xos-vnode", 1, 0, NULL,
	  "directory of the logs and snapshots"),
	O("node", "run-dir", CONFIG_STRING, agent.run_dir, "/run/xos", 1, 0, NULL,
	  "directory of the control socket"),
	CONF_USER_OPTION,
	O("node", "group", CONFIG_STRING, agent.group, "xos", 0, 0, NULL,
	  "group that may use the control socket, if the group exists"),
	O("vnode", "services", CONFIG_STRING, services, "/usr/lib/xos/services", 1, 0, NULL,
	  "directory of the installed services"),
	O("vnode", "accept-code", CONFIG_BOOL, accept_code, "yes", 0, 0, NULL,
	  "run service files that an administrator has deployed from another machine"),
	O("vnode", "host", CONFIG_STRING, host, "/usr/lib/xos/xos-vnhost", 1, 0, NULL,
	  "program in which services run; services can read its directory"),
	RESTART("vnode", "groups-max", CONFIG_UINT, groups_max, "256", 1, 256, NULL,
		"maximum number of virtual nodes with a replica on this machine"),
	ROW(CONFIG_RESTART | CONFIG_SHARED, "vnode", "heartbeat-ms", CONFIG_MS, heartbeat_ms, "50",
	    5, 1000, NULL,
	    "interval between a leader's heartbeats; four missed heartbeats start an election"),
	FIXED("vnode", "log-scale", CONFIG_UINT, log_scale, "1", 1, VNODE_SCALE_MAX, NULL,
	      "multiplier for the maximum log length, a power of two; large states then need fewer"
	      " snapshots"),
	FIXED("vnode", "sessions-max", CONFIG_UINT, sessions_max, "256", 1, 4096, NULL,
	      "maximum sessions per virtual node; a further one evicts the least recently used"),
	FIXED("vnode", "keys-max", CONFIG_UINT, keys_max, "4096", 1, 65536, NULL,
	      "recent requests at a vip that a virtual node recognises when their connection fails"
	      " over; must be the same on all its replicas"),
	SHARED("vnode", "idempotency-minutes", CONFIG_MINUTES, idempotency_minutes, "1440", 1,
	       5256000, NULL, "time for which a service recognises a new idempotency key"),
	SHARED("vnode", "idempotency-keys", CONFIG_UINT, idempotency_keys, "4000000", 1,
	       VNODED_KEYS_MAX / 2, NULL,
	       "idempotency keys per service, above which each user is limited to an equal share"),
	REMOVED("vnode", "neighbour",
		"run xosd on each machine, so that services find each other in the grid"),
	REMOVED("vnode", "spares",
		"lost replicas of a service from 'vnode create' are replaced only after"
		" \"xosctl vnode place NAME replicas N\""),
	LIVE("vnode", "replace-after", CONFIG_SECONDS, replace_after_s, "60", 5, 86400, NULL,
	     "seconds of silence after which a machine's replicas are replaced"),
	LIVE("vnode", "replace-drained-after", CONFIG_SECONDS, replace_drained_after_s, "600", 5,
	     604800, NULL,
	     "the same for a drained machine, which is expected to return, if this is longer"),
	CONF_HTTP_OPTIONS("calls and metrics"),
	LIVE("http", "vip", CONFIG_STRING, http_vip, NULL, 0, 0, config_check_address,
	     "address of a distributed server at which clients call the virtual nodes; without a"
	     " certificate, only those that @client may call"),
	LIVE("http", "vip-port", CONFIG_UINT, http_vip_port, "8080", 1, 65535, NULL,
	     "port at that address"),
	LIVE("http", "vip-tls", CONFIG_BOOL, http_vip_tls, "no", 0, 0, NULL,
	     "serve HTTPS at that port; must be the same on all members"),
	LIVE("http", "vip-certificates", CONFIG_BOOL, http_vip_certificates, "no", 0, 0, NULL,
	     "with vip-tls: serve only clients with a certificate of the role client or admin"),
	LIVE("http", "clients", CONFIG_UINT, http_clients, "1000", 1, 60000, NULL,
	     "maximum number of HTTP connections"),
	LIVE("http", "user-connections", CONFIG_UINT, user_connections, "0", 0, 60000, NULL,
	     "maximum connections per user; 0 for no limit. Each certificate is a user; all other"
	     " clients are the user default. Admins have no quota"),
	LIVE("http", "user-requests", CONFIG_UINT, user_requests, "0", 0, 1000000000, NULL,
	     "requests per second per user, above which the user is throttled; 0 for no limit"),
	LIVE("http", "user-bytes", CONFIG_BYTES, user_bytes, "0", 0, 1000000000000, NULL,
	     "bytes of requests and replies per second per user, above which the user is throttled;"
	     " 0 for no limit"),
	CONF_TLS_OPTIONS,
	LIVE("programs", "allow", CONFIG_BOOL, programs, "yes", 0, 0, NULL,
	     "host the programs of xosctl vnode run on this machine"),
	O("programs", "runner", CONFIG_STRING, runner, "/run/xos-runner/runner.sock", 1, 0, NULL,
	  "socket of xos-runner"),
	O("programs", "listen", CONFIG_STRING, program_listen, "::", 1, 0, config_check_address,
	  "address at which the clients of programs connect"),
	O("programs", "port-offset", CONFIG_UINT, program_port_offset, "0", 0, 65535, NULL,
	  "number that is added to their listen ports, for nodes that share an address"),
	LIVE("programs", "trusted-proxy", CONFIG_LIST, trusted_proxies, NULL, 0, 0,
	     conf_check_prefixes,
	     "addresses or prefixes of proxies in front of programs with http, whose"
	     " X-Forwarded-For and similar fields are kept"),
	CONF_LOG_OPTION,
	{ 0 },
};

static void resolve_names(struct args *a, struct vnoded_config *c)
{
	conf_resolve_listen(a, c->agent.listen, false);
	conf_resolve_listen(a, c->program_listen, false);
	conf_http_resolve(a, &c->agent);
	c->agent.tls.in_use |= c->http_vip_tls;
	conf_resolve_address(a, c->http_vip, c->http_vip, NULL);
	if (c->http_vip_certificates && !c->http_vip_tls)
		args_refuse_option(a, &c->http_vip_certificates, "it needs vip-tls = yes");
	preflight_advertised(a, &c->agent, false);
}

static void preflight(struct args *a, const struct vnoded_config *c)
{
	struct preflight p = { .args = a, .config = &c->agent };

	preflight_agent(&p);
	if (access(c->host, X_OK))
		args_refuse_option(a, c->host, "cannot execute %s: %s", c->host, strerror(errno));
	conf_http_preflight(&p);
}

static int take_recover(void *recover, int option, const char *value)
{
	*(bool *)recover = true;
	return 0;
}

int vnoded_config_args(int argc, char **argv, struct vnoded_config *c)
{
	static const struct option more[] = { { "recover", no_argument, NULL, ARGS_MORE }, { 0 } };
	static bool recover;
	static const struct args_program program = { .name = "vnoded",
						     .path = VNODED_CONFIG_PATH,
						     .options = vnoded_options,
						     .more = more,
						     .more_usage = "",
						     .take = take_recover,
						     .ctx = &recover };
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
	c->recover = recover;
	if (c->log_scale & (c->log_scale - 1))
		args_refuse_option(&a, &c->log_scale, "a power of two is expected");
	bad = log_pairs_bad(&c->agent.log);
	if (bad)
		args_refuse_option(&a, &c->agent.log, "unknown subsystem '%s'", bad);
	migrate_syntax1_check(&a, c->agent.data_dir);
	resolve_names(&a, c);
	if (a.check && !a.refused)
		preflight(&a, c);
	return args_finish(&a);
}
