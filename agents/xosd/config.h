/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Configuration of xosd: file and command line. */
#ifndef _XOS_XOSD_CONFIG_H
#define _XOS_XOSD_CONFIG_H

#include <common/daemon/agent.h>

#define XOSD_CONFIG_PATH      "/etc/xos/xosd.conf"
#define XOSD_PORT	      7400
#define XOSD_CONSOLE_PORT     9443
#define XOSD_CREDENTIALS_PATH "/var/lib/xos/credentials"
/* A file in the run directory with the path in use, so that xosctl finds it while xosd is down. */
#define XOSD_CREDENTIALS_HINT "credentials-path"

/**
 * struct xosd_config - what the file says
 * @agent: what every agent has
 * @certificate_days: on an issuer, lifetime of node certificates
 * @renew_expired_days: on an issuer, grace period of expired ones
 * @token_file: file of a token to get credentials with when there are none; empty: none
 * @replicas: replica classes of a grid that this node founds
 * @replicas_set: the file sets @replicas
 * @create: found the grid
 * @init: found the grid and exit
 * @recover_revoke: revoke all other members and exit
 * @recover_fill: found a grid of one replica that only "xosctl recover" can reach
 * @client: hold no keys
 * @join: nodes to join through
 * @machine: name of the machine; the host's name by default
 * @rack: its rack
 * @dc: its data centre
 * @site: copied to @dc
 * @kernel_lookup: lend the socket to xos_lookup when the module is there
 * @kernel_items: capacity of its item table
 * @redis_listen: address for the Redis protocol; empty: none
 * @redis_port: port for it
 * @redis_tls_listen: address for it with TLS; empty: none
 * @redis_tls_port: port for that
 * @redis_sentinel_peers: Sentinel replies name other nodes
 * @redis_free_orphans: search for the elements that earlier releases have left behind
 * @redis_sentinel_name: the master's name for Sentinel clients
 * @redis_password: file of its password; empty: none is needed
 * @redis_clients: clients of it at once
 * @maxmemory: limit on the grid's data; 0: none
 * @maxmemory_policy: what happens at that limit
 * @user_connections: of each user at once; 0: no limit
 * @user_requests: of each user a second; 0: no limit
 * @user_bytes: of its requests and replies a second; 0: no limit
 * @http_console: HTTPS is on by default
 * @http_plain_api: serve the whole API on that port
 * @http_apply: the administrators who may apply grid files over HTTPS
 * @tls_names: further names for the server certificate
 * @dns_listen: address for DNS; empty: none
 * @dns_port: port for it
 * @dns_domain: the domain that it answers for
 * @dns_ttl: lifetime of its answers, in seconds
 * @selections: queries whose results have names in DNS
 * @acme_directory: URL of the certificate authority for sites, or empty
 * @acme_email: contact of the account there, or empty
 * @topic_messages: messages that a topic keeps
 * @topic_mib: ... MiB of them
 * @topic_seconds: ... for how long
 * @topic_backlog_mib: see struct pubsub_limits, also for the next three
 * @topic_total_mib: limit on all topics
 * @topic_user_mib: limit on those of one user
 * @topic_abandon_seconds: time after which an unused reader is reported
 * @accept: expression over what the job of a query says of itself; empty: everybody is served
 * @attributes_folder: files with attributes of the machine
 * @packages: patterns of packages that are attributes
 * @directory_publish: say in the directory what changes about the machine
 * @directory_space: namespace for that
 * @directory_period: how often, in seconds
 * @directory_records: records kept for others
 * @attributes: attributes of the machine besides those that are read from it
 * @lease_ms: how long a lease of an arc holds
 * @heartbeat_ms: time between two pings of a neighbour
 * @drift_ppm: how wrong a clock may run
 * @balance_items: items that a neighbour has less before it is given some, 0: never
 * @balance_load: items that one request a second weighs
 * @class_moves: nodes change their replica class by themselves
 * @rebuild_seconds: how long a node may be down before they do
 * @move_kib: KiB a second that are copied when keys are handed over
 * @collect_seconds: time for which a tombstone stays
 * @fence_seconds: time after which collection leaves a dead replica out
 * @idempotency_minutes: time for which an idempotency record stays
 * @idempotency_ids: how many of them a user may have
 * @repair_minutes: time between two comparisons with the other replicas
 * @repair_kib: KiB a second for them, 0: there are none
 * @ops_max: operations of clients at once
 * @known_max: members of the grid remembered
 * @conns_max: connections of peers at once
 * @io_threads: their number, or "auto"
 * @client_mib: memory for the requests and replies of clients, in MiB
 * @large_mib: memory for large values and large transactions, in MiB
 * @pending_mib: data of the store that is not yet in its database, in MiB
 * @sqlite_mib: size from which that database is converted to RocksDB, in MiB; 0: never
 */
struct xosd_config {
	struct agent_config agent;
	uint64_t certificate_days;
	uint64_t renew_expired_days;
	char token_file[CONFIG_TEXT_MAX];
	uint64_t replicas;
	bool replicas_set;
	bool create;
	bool init;
	bool recover_revoke;
	bool recover_fill;
	bool client;
	struct config_list join;
	char machine[CONFIG_TEXT_MAX];
	char rack[CONFIG_TEXT_MAX];
	char dc[CONFIG_TEXT_MAX];
	char site[CONFIG_TEXT_MAX];
	bool kernel_lookup;
	uint64_t kernel_items;
	char redis_listen[CONFIG_TEXT_MAX];
	uint64_t redis_port;
	char redis_tls_listen[CONFIG_TEXT_MAX];
	uint64_t redis_tls_port;
	char redis_password[CONFIG_TEXT_MAX];
	bool redis_sentinel_peers;
	bool redis_free_orphans;
	char redis_sentinel_name[CONFIG_TEXT_MAX];
	uint64_t redis_clients;
	uint64_t maxmemory;
	char maxmemory_policy[CONFIG_TEXT_MAX];
	uint64_t user_connections;
	uint64_t user_requests;
	uint64_t user_bytes;
	bool http_console;
	bool http_plain_api;
	struct config_list http_apply;
	struct config_list tls_names;
	char dns_listen[CONFIG_TEXT_MAX];
	uint64_t dns_port;
	char dns_domain[CONFIG_TEXT_MAX];
	uint64_t dns_ttl;
	struct config_pairs selections;
	char acme_directory[CONFIG_TEXT_MAX];
	char acme_email[CONFIG_TEXT_MAX];
	uint64_t topic_messages;
	uint64_t topic_mib;
	uint64_t topic_seconds;
	uint64_t topic_backlog_mib;
	uint64_t topic_total_mib;
	uint64_t topic_user_mib;
	uint64_t topic_abandon_seconds;
	char accept[CONFIG_TEXT_MAX];
	char attributes_folder[CONFIG_TEXT_MAX];
	char packages[CONFIG_TEXT_MAX];
	bool directory_publish;
	char directory_space[CONFIG_TEXT_MAX];
	uint64_t directory_period;
	uint64_t directory_records;
	struct config_pairs attributes;
	uint64_t lease_ms;
	uint64_t heartbeat_ms;
	uint64_t drift_ppm;
	uint64_t balance_items;
	uint64_t balance_load;
	bool class_moves;
	uint64_t rebuild_seconds;
	uint64_t move_kib;
	uint64_t collect_seconds;
	uint64_t fence_seconds;
	uint64_t idempotency_minutes;
	uint64_t idempotency_ids;
	uint64_t repair_minutes;
	uint64_t repair_kib;
	uint64_t ops_max;
	uint64_t known_max;
	uint64_t conns_max;
	char io_threads[CONFIG_TEXT_MAX];
	uint64_t client_mib;
	uint64_t large_mib;
	uint64_t pending_mib;
	uint64_t sqlite_mib;
};

extern const struct config_option xosd_options[];

/**
 * xosd_config_args() - read command line and file
 * @argc: of main
 * @argv: of main
 * @c: result
 *
 * Return: -1 to go on; otherwise the exit status, after what had to be said.
 */
int xosd_config_args(int argc, char **argv, struct xosd_config *c);

#endif
