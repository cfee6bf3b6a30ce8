/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The kernel's tables: what the core decides goes to xos_handoff.ko, by one
 * netlink socket that is the only writer of the network namespace.
 */
#ifndef _XOS_HANDOFFD_KERNEL_H
#define _XOS_HANDOFFD_KERNEL_H

#include <dserver/core/dserver.h>
#include <common/nl/nl_sock.h>

#define KERNEL_SEED_LEN 16

/**
 * struct kernel - the way to the module
 * @env: environment, for the log
 * @sock: netlink socket
 * @generation: generation of this writer
 * @seed: spreads clients over members; the same at all contact nodes of a grid
 * @self: address of this node's agent, its IP is the care-of address
 * @events: socket for events, NULL without
 * @udp: use the UDP tunnel between IPv6 members too
 * @per_client: choose a member for each client address instead of each connection
 * @refused: requests that the module refused
 */
struct kernel {
	struct env *env;
	struct xnl_sock *sock;
	struct xnl_sock *events;
	uint64_t generation;
	uint8_t seed[KERNEL_SEED_LEN];
	struct xos_addr self;
	bool udp;
	bool per_client;
	uint64_t refused;
};

/**
 * kernel_open() - become the writer of this network namespace
 * @k: @env, @seed and @self are set
 *
 * Return: 0; -ENOENT without the module; -EBUSY when another agent is the writer;
 * -EPROTONOSUPPORT if the module is older than 0.4.0; another negative errno.
 */
int kernel_open(struct kernel *k);

/* Limits of the module's tables; the netlink specification describes them. */
struct kernel_settings {
	uint64_t clients_max;
	uint64_t gates_max;
	uint64_t bindings_max;
	uint64_t hold_packets_max;
	uint64_t hold_bytes_max;
	uint64_t hold_bytes_all_max;
};

/* Apply @s to this network namespace. A failure is logged. */
void kernel_configure(struct kernel *k, const struct kernel_settings *s);

/**
 * kernel_close() - the tables stay as they are
 * @k: kernel
 */
void kernel_close(struct kernel *k);

/**
 * kernel_gate_set() - see struct dserver_ops
 * @k: kernel
 * @conn: connection
 * @in: what happens to packets that arrive
 * @pass: may packets leave?
 * @member: where DSERVER_DIVERT leads
 *
 * Return: 0 or a negative errno.
 */
int kernel_gate_set(struct kernel *k, const struct dserver_conn *conn, enum dserver_gate in,
		    bool pass, uint32_t member);

/**
 * kernel_gate_del() - see struct dserver_ops
 * @k: kernel
 * @conn: connection
 *
 * Return: 0 (also when there is no gate) or a negative errno.
 */
int kernel_gate_del(struct kernel *k, const struct dserver_conn *conn);

/**
 * kernel_gates() - see struct dserver_ops
 * @k: kernel
 * @fn: called for each gate
 * @arg: its first argument
 *
 * Return: 0 or a negative errno.
 */
int kernel_gates(struct kernel *k, dserver_gate_fn fn, void *arg);

/**
 * kernel_client_set() - see struct dserver_ops
 * @k: kernel
 * @conn: connection; client port 0 for all of the client's
 * @member: who serves it; 0 removes the entry
 *
 * Return: 0 or a negative errno.
 */
int kernel_client_set(struct kernel *k, const struct dserver_conn *conn, uint32_t member);

/**
 * kernel_clients() - tell the client table of a vip
 * @k: kernel
 * @vip: address and port
 * @fn: called for each entry; for some twice when the table changes meanwhile
 * @arg: its first argument
 *
 * Return: 0 or a negative errno.
 */
int kernel_clients(struct kernel *k, const struct xos_addr *vip, dserver_client_fn fn, void *arg);

/**
 * kernel_events_open() - listen to what the kernel steers anew
 * @k: kernel, open
 *
 * Return: 0 or a negative errno.
 */
int kernel_events_open(struct kernel *k);

/**
 * kernel_events_fd() - becomes readable when kernel_events() has something to do
 * @k: kernel with events
 *
 * Return: descriptor, the kernel's.
 */
int kernel_events_fd(const struct kernel *k);

/**
 * kernel_events() - take all events
 * @k: kernel with events
 * @fn: called for each entry that is new or changed, with member 0 for one that is gone, and
 *	with NULL when some were lost
 * @arg: its first argument
 */
void kernel_events(struct kernel *k, dserver_client_fn fn, void *arg);

/**
 * kernel_group() - make the module's members those of a group
 * @k: kernel
 * @group: group
 * @tunnel: what leaves from the vip goes through the contact node
 */
void kernel_group(struct kernel *k, const struct group *group, bool tunnel);

/**
 * kernel_served() - the ports of a vip on which connections have reached a listener
 * @k: kernel
 * @vip: address and port of the vip
 * @out: its served ports are set; unchanged if the module does not know the vip
 */
void kernel_served(struct kernel *k, const struct xos_addr *vip, struct group_health *out);

/**
 * kernel_tied() - would a connection break if it left this machine?
 * @k: kernel
 * @conn: connection
 *
 * Return: true if DNAT applies to it, or other members cannot reach its client.
 */
bool kernel_tied(struct kernel *k, const struct dserver_conn *conn);

/**
 * kernel_tune() - let TCP compute anew what a restored socket has forgotten
 * @k: kernel
 * @conn: connection
 * @record: encoded ds-tcp that it was made from
 */
void kernel_tune(struct kernel *k, const struct dserver_conn *conn, struct bytes record);

/**
 * kernel_binding() - how long a client accepts packets from this node's care-of address
 * @k: kernel
 * @vip: address and port of the vip; port 0 when only the address is known
 * @client: address of the client
 * @lifetime_ns: for so long from now; 0: not any more
 */
void kernel_binding(struct kernel *k, const struct xos_addr *vip, const uint8_t *client,
		    uint64_t lifetime_ns);

/**
 * kernel_bindings_forget() - remove all bindings
 * @k: kernel
 */
void kernel_bindings_forget(struct kernel *k);

/* The address from which this machine's own connections to @vip are steered; false if none. */
bool kernel_source(struct kernel *k, const struct xos_addr *vip, struct xos_addr *out);

/**
 * kernel_ports() - close all ports of a vip except some
 * @k: kernel
 * @vip: the vip, which is added to the module if necessary
 * @ports: the TCP ports that stay open; port 0 opens all ports and protocols
 * @n: their number
 *
 * Return: 0; -EOPNOTSUPP with the module of release 0.4.0; another negative errno.
 */
int kernel_ports(struct kernel *k, const struct xos_addr *vip, const uint16_t *ports, uint32_t n);

/* Set the uplink of @vip, or 0. @source is this machine's address there, or all zero. */
void kernel_uplink(struct kernel *k, const struct xos_addr *vip, uint32_t ifindex,
		   const struct xos_addr *source, bool ingress_label);

/**
 * kernel_prune() - remove the vips that the core does not have
 * @k: kernel
 * @core: core
 *
 * A vip with bindings or many gates needs further calls.
 *
 * Return: 0, -ENOENT if the module has been unloaded, or another negative errno.
 */
int kernel_prune(struct kernel *k, const struct dserver *core);

#endif
