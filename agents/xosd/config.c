// SPDX-License-Identifier: GPL-2.0-or-later
#include "config.h"

#include <linux/xos_lookup.h>
#include <string.h>
#include <unistd.h>

#include <common/base/addr.h>
#include <common/daemon/args.h>
#include <common/daemon/conf/addresses.h>
#include <common/daemon/conf/http.h>
#include <common/daemon/conf/rows.h>
#include <common/daemon/log.h>
#include <common/daemon/migrate/syntax1.h>
#include <common/daemon/recovery.h>
#include <common/env/io/threads.h>
#include <grid/settings/settings.h>
#include <frontends/discovery/sources.h>
#include <frontends/redis/cache/cache.h>
#include <overlay/ring/ring.h>
#include <select/lang/query.h>

#include <node/node.h>
#include "preflight.h"
#include "tls_names.h"

static const char *check_expr(const char *value)
{
	static char text[QUERY_ERROR_MAX + 24];
	static struct query q;
	struct query_error err;

	if (!query_parse_expr(bytes_str(value), &q, &err))
		return NULL;
	query_error_format(&err, text, sizeof(text));
	return text;
}

static const char *check_io_threads(const char *value)
{
	_Static_assert(IO_THREADS_MAX == 16, "the message has the limit");
	return io_threads_parse(value) < 0 ? "expected auto or a number from 0 to 16" : NULL;
}

static const char *check_policy(const char *value)
{
	if (evict_policy_find(bytes_str(value)))
		return NULL;
	return "must be noeviction, volatile-ttl, or allkeys- or volatile- followed by lru, lfu or random";
}

static const char *check_certificate_name(const char *value)
{
	return cert_name_good(value) ? NULL : "not the name of a certificate";
}

static const char *check_acme_directory(const char *value)
{
	bool good = !strncmp(value, "https://", 8) && value[8] && !strpbrk(value, " \t");

	return good || !*value ? NULL : "not 'https://HOST/PATH'";
}

static const char *check_acme_email(const char *value)
{
	bool good = strchr(value, '@') && !strpbrk(value, " \t\"\\,:<>");

	return good || !*value ? NULL : "not 'NAME@DOMAIN'";
}

#define CONFIG_STRUCT struct xosd_config
#define NAME_LEN      (RING_NAME_MAX - 1)

const struct config_option xosd_options[] = {
	O("grid", "name", CONFIG_STRING, agent.grid, NULL, 0, NAME_LEN, NULL,
	  "name of the grid; if empty, the name of the virtual organisation"),
	ROW(CONFIG_FIXED, "grid", "replicas", CONFIG_UINT, replicas, "3", 1, 7, NULL,
	    "replicas of each key, each on a different machine; the file applies only when the grid is founded"),
	FIXED("grid", "lease-ms", CONFIG_MS, lease_ms, "3000", 100, 60000, NULL,
	      "how long a node may keep serving its keys without contact to the other nodes"),
	ROW(CONFIG_RESTART | CONFIG_SHARED, "grid", "heartbeat-ms", CONFIG_MS, heartbeat_ms, "250",
	    50, 10000, NULL,
	    "interval between pings to a neighbour; ring maintenance runs half as often; must be"
	    " the same on all nodes"),
	FIXED("grid", "drift-ppm", CONFIG_UINT, drift_ppm, "1000", 1, 100000, NULL,
	      "maximum clock drift of a machine, in parts per million; must be the same on all nodes"),
	LIVE("grid", "balance-items", CONFIG_UINT, balance_items, "64", 0, 1000000000, NULL,
	     "move keys to a neighbour that holds less by at least this many items of average size;"
	     " 0 disables balancing"),
	SHARED("grid", "balance-load", CONFIG_UINT, balance_load, "10", 0, 1000000, NULL,
	       "weight of one request per second when balancing, in items; must be the same on all"
	       " nodes"),
	SHARED("grid", "class-moves", CONFIG_BOOL, class_moves, "yes", 0, 0, NULL,
	       "let nodes change their replica class to restore replicas and to spread them over"
	       " sites and racks"),
	SHARED("grid", "rebuild-seconds", CONFIG_SECONDS, rebuild_seconds, "600", 1, 604800, NULL,
	       "how long a node may be down, or its disk may hang, before its keys are copied to other"
	       " nodes; a removed node is replaced at once"),
	LIVE("grid", "move-kib", CONFIG_KIB, move_kib, "32768", 256, 16777216, NULL,
	     "rate limit in KiB/s for copying keys when this node joins or takes keys from a"
	     " neighbour"),
	LIVE("grid", "repair-minutes", CONFIG_MINUTES, repair_minutes, "60", 1, 100000, NULL,
	     "interval between repair passes, which compare this node's items with the other"
	     " replicas; a pass also runs after an outage"),
	SHARED("grid", "collect-seconds", CONFIG_SECONDS, collect_seconds, "30", 0, 2592000, NULL,
	       "time after which the tombstone of a deleted key is removed; 0 disables collection"),
	SHARED("grid", "fence-seconds", CONFIG_SECONDS, fence_seconds, "0", 0, 315360000, NULL,
	       "time for which a node must be down before tombstones are collected without it; 0 means"
	       " ten times collect-seconds, and only if they take 5 % of the free disk space"),
	SHARED("grid", "idempotency-minutes", CONFIG_MINUTES, idempotency_minutes, "4320", 1,
	       5256000, NULL,
	       "time for which the outcome of a transaction with an idempotency ID is kept"),
	LIVE("grid", "idempotency-ids", CONFIG_UINT, idempotency_ids, "10000000", 1, 1000000000000,
	     NULL,
	     "outcomes of transactions that are kept for each user, at about 150 bytes each; beyond"
	     " that, the user's new idempotency IDs are refused"),
	LIVE("grid", "repair-kib", CONFIG_KIB, repair_kib, "4096", 0, 16777216, NULL,
	     "rate limit in KiB/s for repair traffic; 0 disables repair"),
	O("grid", "credentials", CONFIG_STRING, agent.credentials, NULL, 0, 0, NULL,
	  "directory of this node's credentials (xosctl vo issue node); if empty, the"
	  " subdirectory credentials of data-dir"),
	CONF_INSECURE_OPTIONS,
	O("grid", "create", CONFIG_BOOL, create, "no", 0, 0, NULL,
	  "found the grid if the data directory is empty; on the first node only. Prefer running"
	  " xosd --init once"),
	O("grid", "client", CONFIG_BOOL, client, "no", 0, 0, NULL,
	  "store no keys; only forward the requests of local programs to the replicas"),
	O("grid", "join", CONFIG_LIST, join, NULL, 1, 0, config_check_address,
	  "address of a seed node to join through; may be repeated"),
	O("grid", "token-file", CONFIG_STRING, token_file, NULL, 0, 0, NULL,
	  "file with a token (xosctl vo token), mode 0600; a node without credentials exchanges"
	  " it for a certificate at a seed node"),
	LIVE("grid", "certificate-days", CONFIG_DAYS, certificate_days, "365", 1, 3650, NULL,
	     "on an issuer: lifetime of the node certificates that it signs; nodes renew them after a"
	     " third of it"),
	LIVE("grid", "renew-expired-days", CONFIG_DAYS, renew_expired_days, "30", 0, 365, NULL,
	     "on an issuer: renew an expired node certificate until the issuer has run on this many days"
	     " since the expiry; 0 for never"),
	O("node", "machine", CONFIG_STRING, machine, NULL, 0, NAME_LEN, NULL,
	  "name of the machine; if empty, the host name"),
	O("node", "rack", CONFIG_STRING, rack, NULL, 0, NAME_LEN, NULL, "rack of the machine"),
	O("node", "dc", CONFIG_STRING, dc, NULL, 0, NAME_LEN, NULL,
	  "site (data centre) of the machine; replicas are spread over sites, then racks"),
	O("node", "site", CONFIG_STRING, site, NULL, 0, NAME_LEN, NULL, "another name for dc"),
	O("node", "listen", CONFIG_STRING, agent.listen, NULL, 0, 0, config_check_address,
	  "address to listen on for other agents; if empty, the local address that routes"
	  " to the first seed node, or ::1 without a seed node"),
	CONF_ADVERTISE_OPTION,
	O("node", "port", CONFIG_UINT, agent.port, "7400", 0, 65535, NULL,
	  "UDP and TCP port for other agents; 0 for any free port"),
	O("node", "data-dir", CONFIG_STRING, agent.data_dir, "/var/lib/xos", 1, 0, NULL,
	  "directory of the store"),
	O("node", "run-dir", CONFIG_STRING, agent.run_dir, "/run/xos", 1, 0, NULL,
	  "directory of the control socket"),
	CONF_USER_OPTION,
	O("node", "group", CONFIG_STRING, agent.group, "xos", 0, 0, NULL,
	  "group that may use the control socket, if the group exists"),
	RESTART("node", "kernel-lookup", CONFIG_BOOL, kernel_lookup, "yes", 0, 0, NULL,
		"let the kernel module xos_lookup answer lookups if it is loaded"),
	RESTART("node", "kernel-items", CONFIG_UINT, kernel_items, "4096", 0, XOS_LOOKUP_ITEMS_MAX,
		NULL,
		"keys for which xos_lookup can answer reads, rounded down to a power of two; each pins"
		" 1.2 KiB of memory. With 0 this node neither serves nor sends such reads"),
	LIVE("redis", "listen", CONFIG_STRING, redis_listen, NULL, 0, 0, setting_check_listen,
	     "address for Redis clients without TLS; empty disables the listener"),
	LIVE("redis", "port", CONFIG_UINT, redis_port, "6379", 0, 65535, NULL,
	     "port for Redis clients without TLS; 0 disables the listener"),
	LIVE("redis", "tls-listen", CONFIG_STRING, redis_tls_listen, NULL, 0, 0,
	     setting_check_listen,
	     "address for Redis clients with TLS; empty disables the listener. Clients with a"
	     " certificate (role client or admin) need no password"),
	LIVE("redis", "tls-port", CONFIG_UINT, redis_tls_port, "6380", 0, 65535, NULL,
	     "port for Redis clients with TLS; 0 disables the listener"),
	O("redis", "password-file", CONFIG_STRING, redis_password, NULL, 0, 0, NULL,
	  "file with the password for Redis clients, mode 0600; required if the file's listen is not a"
	  " loopback address"),
	LIVE("redis", "clients", CONFIG_UINT, redis_clients, "1000", 1, 60000, NULL,
	     "maximum number of Redis connections"),
	LIVE("redis", "maxmemory", CONFIG_BYTES, maxmemory, "0", 0, INT64_MAX, NULL,
	     "limit on the keys and values of the whole grid, counted once for all replicas; 0 means none"),
	LIVE("redis", "maxmemory-policy", CONFIG_STRING, maxmemory_policy, "noeviction", 0, 0,
	     check_policy,
	     "which keys are deleted at maxmemory, as in Redis; noeviction refuses Redis writes instead"),
	LIVE("redis", "free-orphans", CONFIG_BOOL, redis_free_orphans, "no", 0, 0, NULL,
	     "free, once, the elements of collections that were overwritten through another interface up to"
	     " release 0.4.0. This also deletes clients' own keys that begin with the bytes ff 65"),
	LIVE("redis", "sentinel-name", CONFIG_STRING, redis_sentinel_name, "mymaster", 0, 0, NULL,
	     "name of the master that Redis Sentinel clients are configured with"),
	LIVE("redis", "sentinel-peers", CONFIG_BOOL, redis_sentinel_peers, "yes", 0, 0, NULL,
	     "name other nodes in Sentinel replies; turn it off if clients on the nodes' own network cannot reach all of them"),
	LIVE("redis", "user-connections", CONFIG_UINT, user_connections, "0", 0, 60000, NULL,
	     "maximum connections per user; 0 for no limit. Clients that have not logged in as a"
	     " user, by certificate or password, count as the user default"),
	LIVE("redis", "user-requests", CONFIG_UINT, user_requests, "0", 0, 1000000000, NULL,
	     "requests per second per user, above which the user is throttled; 0 for no limit"),
	LIVE("redis", "user-bytes", CONFIG_BYTES, user_bytes, "0", 0, 1000000000000, NULL,
	     "bytes of requests and replies per second per user, above which the user is throttled;"
	     " 0 for no limit"),
	CONF_HTTP_OPTIONS("the console, the API and the metrics"),
	O("http", "console", CONFIG_BOOL, http_console, "no", 0, 0, NULL,
	  "change the defaults of tls-listen and tls-port to :: and 9443; xosctl init and join set it"),
	LIVE("http", "plain-api", CONFIG_BOOL, http_plain_api, "no", 0, 0, NULL,
	     "let every local user use the HTTP API without TLS, as the user default; implied if the Redis port has no password"),
	LIVE("http", "apply", CONFIG_LIST, http_apply, NULL, 1, 0, check_certificate_name,
	     "name of an admin certificate that may apply grid files over HTTPS, and so run programs on the"
	     " machines; may be given several times"),
	CONF_TLS_OPTIONS,
	LIVE("tls", "name", CONFIG_LIST, tls_names, NULL, 1, 0, tls_name_check,
	     "further host name or address by which clients reach this machine, for the certificate that an"
	     " issuer signs; may be given several times"),
	LIVE("dns", "listen", CONFIG_STRING, dns_listen, NULL, 0, 0, setting_check_listen,
	     "address for DNS queries, which need no credentials; empty disables the listener"),
	LIVE("dns", "port", CONFIG_UINT, dns_port, "53", 0, 65535, NULL,
	     "UDP and TCP port for DNS queries; 0 disables the listener"),
	LIVE("dns", "domain", CONFIG_STRING, dns_domain, "xos.internal", 1, DNS_DOMAIN_MAX,
	     dns_check_name, "domain of the grid's names, without a final dot"),
	LIVE("dns", "ttl", CONFIG_SECONDS, dns_ttl, "5", 0, 86400, NULL,
	     "time for which clients may cache an answer"),
	LIVE("selections", NULL, CONFIG_PAIRS, selections, NULL, 0, 0, selection_check,
	     "NAME = QUERY: the machines that the query finds have the DNS name NAME.select.DOMAIN"),
	SHARED("acme", "directory", CONFIG_STRING, acme_directory, NULL, 0, 0, check_acme_directory,
	       "URL of the ACME directory that issues the certificates of sites; setting it accepts"
	       " the authority's terms of service"),
	SHARED("acme", "email", CONFIG_STRING, acme_email, NULL, 0, 0, check_acme_email,
	       "contact address of the grid's ACME account"),
	SHARED("topics", "messages", CONFIG_UINT, topic_messages, "10000", 1, 1000000000, NULL,
	       "maximum number of messages that a topic retains; the oldest are removed first."
	       " No setting removes a message that a holding group or named subscriber awaits"),
	SHARED("topics", "mib", CONFIG_MIB, topic_mib, "16", 1, 1048576, NULL,
	       "maximum size of the messages that a topic retains, in MiB"),
	SHARED("topics", "seconds", CONFIG_SECONDS, topic_seconds, "86400", 1, 1000000000, NULL,
	       "how long a topic retains a message"),
	SHARED("topics", "backlog-mib", CONFIG_MIB, topic_backlog_mib, "1024", 1, 1048576, NULL,
	       "size of the messages that readers await at which their topic refuses further ones"),
	SHARED("topics", "abandon-seconds", CONFIG_SECONDS, topic_abandon_seconds, "604800", 1,
	       1000000000, NULL,
	       "time after which a group or a named subscriber that leaves messages waiting is reported"),
	SHARED("topics", "total-mib", CONFIG_MIB, topic_total_mib, "0", 0, 1000000000, NULL,
	       "size of all topics at which the oldest messages that no reader awaits are removed;"
	       " 0 derives it from redis.maxmemory and the disks"),
	SHARED("topics", "user-mib", CONFIG_MIB, topic_user_mib, "0", 0, 1000000000, NULL,
	       "the same limit for the topics of each user; 0 for no limit"),
	LIVE("select", "accept", CONFIG_STRING, accept, NULL, 0, 0, check_expr,
	     "expression over a query's job attributes (with NAME = VALUE); this machine matches a"
	     " job only if it is true. If empty, all jobs are accepted. Queries without job"
	     " attributes are always answered"),
	O("select", "folder", CONFIG_STRING, attributes_folder, "/run/xos-attributes", 0, 0, NULL,
	  "directory of files with additional attributes, one NAME = VALUE per line; xos-probe"
	  " writes them"),
	LIVE("select", "packages", CONFIG_STRING, packages, NULL, 0, 0, NULL,
	     "space-separated patterns; each installed Debian package that matches becomes an"
	     " attribute package.NAME with its version, up to 96 packages"),
	LIVE("directory", "publish", CONFIG_BOOL, directory_publish, "yes", 0, 0, NULL,
	     "publish this machine's load, free memory and free disk space in the directory"),
	LIVE("directory", "namespace", CONFIG_STRING, directory_space, "nodes", 1, 32, NULL,
	     "namespace in which this machine publishes its record"),
	LIVE("directory", "period", CONFIG_SECONDS, directory_period, "15", 1, 3600, NULL,
	     "seconds between two publications; a record is valid for four periods"),
	RESTART("directory", "records", CONFIG_UINT, directory_records, "131072", 16, 4194304, NULL,
		"maximum number of records of one namespace with backend kad that this node provides, and"
		" that it stores; memory is used only for existing records"),
	O("attributes", NULL, CONFIG_PAIRS, attributes, NULL, 0, 0, NULL,
	  "attributes of this machine for select, in addition to the detected ones"),
	CONF_LOG_OPTION,
	RESTART("limits", "operations", CONFIG_UINT, ops_max, "128", 1, 65535, NULL,
		"maximum number of concurrent client operations"),
	RESTART("limits", "members", CONFIG_UINT, known_max, "256", 8, NODE_KNOWN_MAX, NULL,
		"maximum number of grid members that this node tracks"),
	RESTART("limits", "connections", CONFIG_UINT, conns_max, "4096", 8, 65536, NULL,
		"maximum number of connections to other agents"),
	RESTART("limits", "io-threads", CONFIG_STRING, io_threads, "auto", 1, 0, check_io_threads,
		"threads for the sockets and TLS of Redis clients, HTTP clients and other agents, up to 16;"
		" auto starts none below 4 usable CPUs, 1 with 4, 2 with 6, 3 with 8, and 4 with 10 or more"),
	LIVE("limits", "client-mib", CONFIG_MIB, client_mib, "1024", 128, 1048576, NULL,
	     "maximum memory for the requests and replies of all Redis, HTTP and libxos clients, in MiB"),
	RESTART("limits", "large-mib", CONFIG_MIB, large_mib, "512", 64, 65536, NULL,
		"maximum memory for large values and large transactions in flight, in MiB; subscriptions may use half as much again"),
	RESTART("limits", "pending-mib", CONFIG_MIB, pending_mib, "64", 1, 4096, NULL,
		"maximum size of the writes held in memory until they reach the database, in MiB"),
	RESTART("limits", "sqlite-mib", CONFIG_MIB, sqlite_mib, "128", 0, 1048576, NULL,
		"size in MiB from which a database of short values is converted from SQLite to RocksDB,"
		" which writes large data sets faster; 0 for never. The conversion cannot be undone"),
	{ 0 },
};

enum { OPT_CREATE = ARGS_MORE, OPT_INIT, OPT_JOIN, OPT_TOKEN, OPT_RECOVER };

static const struct option more_options[] = {
	{ "create", no_argument, NULL, OPT_CREATE },
	{ "init", no_argument, NULL, OPT_INIT },
	{ "join", required_argument, NULL, OPT_JOIN },
	{ "token-file", required_argument, NULL, OPT_TOKEN },
	{ "recover", required_argument, NULL, OPT_RECOVER },
	{ 0 },
};

static const char more_usage[] =
	"      --init           found a new grid in the data directory and exit\n"
	"      --create         found a grid if the data directory is empty, and keep running\n"
	"      --join ADDRESS   join through this node; may be repeated\n"
	"      --token-file FILE  if the node has no credentials, exchange this token for them\n";

/* What the options asked for besides values of the file. */
struct asked {
	bool create;
	bool init;
	struct config_list join;
	const char *token;
	const char *recover;
};

static int add_join(struct asked *a, const char *value)
{
	if (config_check_address(value) || strlen(value) >= CONFIG_TEXT_MAX) {
		fprintf(stderr, "xosd: --join: '%s' is not an IP address or a host name\n", value);
		return ARGS_EXIT_CONFIG;
	}
	if (a->join.n == CONFIG_LIST_MAX) {
		fprintf(stderr, "xosd: --join: given more than %d times\n", CONFIG_LIST_MAX);
		return ARGS_EXIT_CONFIG;
	}
	strcpy(a->join.v[a->join.n++], value);
	return 0;
}

static int take_option(void *ctx, int option, const char *value)
{
	struct asked *a = ctx;

	if (option == OPT_JOIN)
		return add_join(a, value);
	if (option == OPT_TOKEN)
		a->token = value;
	else if (option == OPT_RECOVER)
		a->recover = value;
	else if (option == OPT_INIT)
		a->init = true;
	else
		a->create = true;
	return 0;
}

/* What a table cannot say. */
static void check_whole(struct args *a, const struct xosd_config *c)
{
	const char *subsystem = log_pairs_bad(&c->agent.log);

	if (subsystem)
		args_refuse_option(a, &c->agent.log, "unknown subsystem '%s'", subsystem);
	if (*c->site && strcmp(c->site, c->dc))
		args_refuse_option(a, c->site,
				   "it is another name for dc, which differs; remove one of them");
	if (c->create && c->client)
		args_refuse_option(a, &c->client, "a client cannot create the grid");
	if (c->create && c->join.n)
		args_refuse_option(a, &c->join, "a node creates the grid or joins it, not both");
	if (selections_bad(&c->selections))
		args_refuse_option(a, &c->selections, "'%s' is not valid in a domain name",
				   selections_bad(&c->selections));
	for (uint32_t i = 0; i < c->attributes.n; i++) {
		const char *name = c->attributes.v[i].name;
		struct attr attr;

		if (!attr_name_valid(bytes_str(name)) ||
		    attr_parse(bytes_str(name), bytes_str(c->attributes.v[i].value), &attr))
			args_warn_option(a, &c->attributes,
					 "'%s' is ignored: its name or value is invalid", name);
	}
}

/* Before host names are replaced by their addresses. */
static void setup_tls(struct args *a, struct xosd_config *c)
{
	if (c->http_console && !args_source(a, c->agent.http.tls_listen)->line)
		strcpy(c->agent.http.tls_listen, "::");
	if (c->http_console && !args_source(a, &c->agent.http.tls_port)->line)
		c->agent.http.tls_port = XOSD_CONSOLE_PORT;
	c->agent.tls.in_use = *c->redis_tls_listen;
	tls_names_add_listeners(c);
	for (uint32_t i = 0; i < c->tls_names.n; i++) {
		if (!tls_names_add(c, c->tls_names.v[i]))
			args_refuse_option(a, &c->tls_names,
					   "all names together may have %d characters",
					   SECURE_NAMES_MAX - 1);
	}
}

static void resolve_names(struct args *a, struct xosd_config *c)
{
	conf_resolve_listen(a, c->agent.listen, false);
	conf_resolve_peers(a, &c->join, c->agent.listen, c->agent.data_dir);
	conf_resolve_listener(a, c->redis_listen);
	conf_resolve_listener(a, c->redis_tls_listen);
	conf_resolve_listener(a, c->dns_listen);
	conf_http_resolve(a, &c->agent);
	preflight_advertised(a, &c->agent, false);
}

static void setup_recovery(struct args *a, struct xosd_config *c, const char *step)
{
	static const char suffix[] = "/" RECOVERY_RUN_DIR;
	size_t len = strlen(c->agent.run_dir);

	c->recover_revoke = !strcmp(step, "revoke");
	c->create = c->recover_fill = !strcmp(step, "fill");
	c->join.n = 0;
	c->replicas = 1;
	if (!c->recover_revoke && !c->recover_fill)
		args_refuse(a, 0, "--recover: 'revoke' or 'fill' is expected");
	else if (len + sizeof(suffix) > CONFIG_TEXT_MAX)
		args_refuse_option(a, c->agent.run_dir, "the path is too long");
	else
		memcpy(c->agent.run_dir + len, suffix, sizeof(suffix));
}

int xosd_config_args(int argc, char **argv, struct xosd_config *c)
{
	struct asked asked = { .create = false };
	const struct args_program program = { .name = "xosd",
					      .path = XOSD_CONFIG_PATH,
					      .options = xosd_options,
					      .more = more_options,
					      .more_usage = more_usage,
					      .take = take_option,
					      .ctx = &asked };
	struct args a;
	int status;

	memset(c, 0, sizeof(*c));
	status = args_load(argc, argv, &program, c, &a);
	if (status >= 0)
		return status;
	settings_origin(&c->agent, &a, sizeof(*c));
	c->create = c->create || asked.create || asked.init;
	c->init = asked.init;
	c->replicas_set = args_source(&a, &c->replicas)->line != 0;
	if (asked.join.n) {
		c->join = asked.join;
		args_source(&a, &c->join)->line = 0;
	}
	if (asked.token &&
	    snprintf(c->token_file, CONFIG_TEXT_MAX, "%s", asked.token) >= CONFIG_TEXT_MAX)
		return args_refuse(&a, 0, "--token-file is too long");
	if (!*c->agent.grid && c->agent.insecure)
		strcpy(c->agent.grid, "xos");
	if (!*c->agent.credentials &&
	    snprintf(c->agent.credentials, CONFIG_TEXT_MAX, "%s/credentials", c->agent.data_dir) >=
		    CONFIG_TEXT_MAX)
		return args_refuse_option(&a, c->agent.data_dir, "the path is too long");
	if (!*c->machine && gethostname(c->machine, NAME_LEN))
		strcpy(c->machine, "localhost");
	if (!*c->dc)
		memcpy(c->dc, c->site, sizeof(c->dc));
	if (asked.recover)
		setup_recovery(&a, c, asked.recover);
	migrate_syntax1_check(&a, c->agent.data_dir);
	check_whole(&a, c);
	setup_tls(&a, c);
	resolve_names(&a, c);
	if (a.check && !a.refused)
		xosd_preflight(&a, c);
	return args_finish(&a);
}
