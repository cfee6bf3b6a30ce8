/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Configuration of handoffd: file and command line. */
#ifndef _XOS_HANDOFFD_CONFIG_H
#define _XOS_HANDOFFD_CONFIG_H

#include <common/base/addr.h>
#include <common/daemon/agent.h>
#include <handoffd/kernel.h>

#define HANDOFFD_CONFIG_PATH "/etc/xos/handoffd.conf"
#define HANDOFFD_PORT	     7410

/**
 * struct handoffd_config - what the file says
 * @agent: what every agent has
 * @name: name of this node in groups; the host's name by default
 * @contact_address: only for migrate/file_vips.c
 * @optimise: packets go directly to and from clients that know Mobile IPv6
 * @replies: how answers leave, see ways_rule_parse()
 * @udp_tunnel: use the UDP tunnel between IPv6 members too
 * @client_affinity: balance client addresses instead of connections
 * @probe_ms: interval of the fast failure detector; 0: off
 * @kernel: limits of the module
 * @vip: only for migrate/file_vips.c
 */
struct handoffd_config {
	struct agent_config agent;
	char name[CONFIG_TEXT_MAX];
	char contact_address[CONFIG_TEXT_MAX];
	bool optimise;
	char replies[CONFIG_TEXT_MAX];
	bool udp_tunnel;
	bool client_affinity;
	uint64_t probe_ms;
	struct kernel_settings kernel;
	struct config_list vip;
	struct config_list check;
	uint64_t check_interval_ms;
	uint64_t check_timeout_ms;
	uint64_t check_fall;
	uint64_t check_path_ms;
};

extern const struct config_option handoffd_options[];

/**
 * handoffd_config_args() - read command line and file
 * @argc: of main
 * @argv: of main
 * @c: result
 *
 * Return: -1 to go on; otherwise the exit status, after what had to be said.
 */
int handoffd_config_args(int argc, char **argv, struct handoffd_config *c);

#endif
