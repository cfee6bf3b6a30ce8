/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * --check-config: tests what the agent will need from this machine, and changes nothing. Each
 * function reports with args_refuse_option(), and does nothing after an earlier refusal.
 */
#ifndef _XOS_DAEMON_CONF_PREFLIGHT_H
#define _XOS_DAEMON_CONF_PREFLIGHT_H

#include <common/daemon/agent.h>
#include <common/daemon/args.h>

/**
 * struct preflight - a check in progress
 * @args: arguments
 * @config: the options that all agents have
 * @low_ports: the agent may bind privileged ports
 * @joins: the agent will obtain its credentials with a token
 * @running: an agent runs with this run directory, so its ports are expected to be in use
 * @bound_n: number of listeners checked so far
 * @bound: their addresses
 */
struct preflight {
	struct args *args;
	const struct agent_config *config;
	bool low_ports;
	bool joins;
	bool running;
	uint32_t bound_n;
	struct xos_addr bound[8];
};

/**
 * enum preflight_port - what a listener requires
 * @PREFLIGHT_ANY: nothing more
 * @PREFLIGHT_LOOPBACK: a loopback address
 * @PREFLIGHT_TLS: certificates
 */
enum preflight_port { PREFLIGHT_ANY, PREFLIGHT_LOOPBACK, PREFLIGHT_TLS };

/**
 * preflight_agent() - check user, directories, key or credentials, and the agent's own port
 * @p: the check, with the first four fields set
 *
 * The process switches to the agent's user, so later checks have the agent's permissions.
 */
void preflight_agent(struct preflight *p);

/**
 * preflight_secret() - check the owner of a file of mode 0600 that the agent reads as its user
 * @p: the check, after preflight_agent()
 * @field: the option that names the file or its directory
 * @path: the file; its absence is not reported here
 */
void preflight_secret(struct preflight *p, const char *field, const char *path);

/**
 * preflight_listener() - check an address and port to listen on
 * @p: the check
 * @listen: the field with the numeric address
 * @port: the field with the port
 * @kind: what else the listener requires
 */
void preflight_listener(struct preflight *p, const char *listen, const uint64_t *port,
			enum preflight_port kind);

/**
 * preflight_advertised() - resolve and check the address that other agents are given
 * @a: arguments
 * @c: configuration; its listen address is numeric or empty
 * @v6: prefer IPv6
 *
 * A wildcard listen address without an advertised one is refused in a check, and otherwise
 * causes a warning.
 */
void preflight_advertised(struct args *a, struct agent_config *c, bool v6);

#endif
