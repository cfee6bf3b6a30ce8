/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Configuration of vnoded: file and command line. */
#ifndef _XOS_VNODED_CONFIG_H
#define _XOS_VNODED_CONFIG_H

#include <common/daemon/agent.h>

#define VNODED_CONFIG_PATH "/etc/xos/vnoded.conf"
#define VNODED_PORT	   7430

/* Idempotency keys of a virtual node, whatever the shares allow. Part of the execution rules. */
#define VNODED_KEYS_MAX	       32000000
/* Replies that it stores with them. */
#define VNODED_KEY_REPLIES_MAX (32 * 1024 * 1024)

/**
 * struct vnoded_config - what the file says
 * @agent: what every agent has
 * @recover: --recover
 * @services: folder of the services
 * @host: program that hosts a service
 * @accept_code: fetch service files from other machines
 * @groups_max: virtual nodes at once
 * @heartbeat_ms: time between two heartbeats of a leader
 * @log_scale: a log may be so many times as long as by default
 * @sessions_max: sessions of a virtual node
 * @keys_max: keys without a lifetime that a virtual node has
 * @idempotency_minutes: lifetime of a key that a client chose
 * @idempotency_keys: number of such keys from which a user is limited to its share
 * @replace_after_s: seconds of silence after which a machine is gone
 * @replace_drained_after_s: the same for a drained machine
 * @programs: this machine hosts unmodified programs
 * @runner: socket of xos-runner
 * @program_listen: address of their gateways
 * @program_port_offset: added to their listen ports
 * @trusted_proxies: clients of the gateways whose X-Forwarded-For and similar fields are kept
 * @http_vip: address of a distributed server where HTTP is spoken; empty for none
 * @http_vip_port: port there
 * @http_vip_tls: clients speak TLS there
 * @http_vip_certificates: and need a certificate
 * @http_clients: HTTP connections at once
 * @user_connections: of each user of HTTP at once, 0 for no limit
 * @user_requests: of each a second, 0 for no limit
 * @user_bytes: of requests and replies of each a second, 0 for no limit
 */
struct vnoded_config {
	struct agent_config agent;
	bool recover;
	char services[CONFIG_TEXT_MAX];
	char host[CONFIG_TEXT_MAX];
	bool accept_code;
	uint64_t groups_max;
	uint64_t heartbeat_ms;
	uint64_t log_scale;
	uint64_t sessions_max;
	uint64_t keys_max;
	uint64_t idempotency_minutes;
	uint64_t idempotency_keys;
	uint64_t replace_after_s;
	uint64_t replace_drained_after_s;
	bool programs;
	char runner[CONFIG_TEXT_MAX];
	char program_listen[CONFIG_TEXT_MAX];
	uint64_t program_port_offset;
	struct config_list trusted_proxies;
	char http_vip[CONFIG_TEXT_MAX];
	uint64_t http_vip_port;
	bool http_vip_tls;
	bool http_vip_certificates;
	uint64_t http_clients;
	uint64_t user_connections;
	uint64_t user_requests;
	uint64_t user_bytes;
};

static inline uint32_t vnoded_scale(const struct vnoded_config *c)
{
	return (uint32_t)c->log_scale;
}

extern const struct config_option vnoded_options[];

/**
 * vnoded_config_args() - read command line and file
 * @argc: of main
 * @argv: of main
 * @c: result
 *
 * Return: -1 to go on; otherwise the exit status, after what had to be said.
 */
int vnoded_config_args(int argc, char **argv, struct vnoded_config *c);

#endif
