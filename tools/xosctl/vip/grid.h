/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The vips of the grid's desired state. Functions that return int return an enum xosctl_exit. */
#ifndef _XOS_XOSCTL_VIP_GRID_H
#define _XOS_XOSCTL_VIP_GRID_H

#include <grid/desired/state.h>
#include <dserver/grid/entry.h>

#include "words.h"

#define VIP_PORT_WORDS(X)                                                        \
	X(ONE, "server", "HOST:PORT", port_type, port,                           \
	  "the HTTP server on each member to which frontd forwards, or 'sites'") \
	X(PATH, "certificate", "FILE", word_custom, port,                        \
	  "PEM chain for HTTPS, or a list; 'stored' keeps the present ones")     \
	X(PATH, "key", "FILE", word_custom, port,                                \
	  "the key of each chain, unless the chain's file has it")               \
	X(PAIRS, "option", "NAME=VALUE", port_type, port, "options of frontd")   \
	X(FLAG, "plain-http", "", port_type, port, "confirms that port 443 has no certificate")
#define VIP_WORDS(X)                                                                               \
	X(ONE, "where", "QUERY", query_type, vip.spec.query, "selects the members")                \
	X(COMMAS, "machines", "NAMES", text_type, vip.spec.machines, "the only eligible machines") \
	X(ONE, "members", "N", members_type, vip.spec.members,                                     \
	  "number of members; by default all eligible machines")                                   \
	X(ONE, "via", "ADDRESS", via_type, vip.spec.via, "the router's next hop for a routed vip") \
	X(ONE, "dev", "NAME", text_type, vip.spec.dev, "the interface towards the clients")        \
	X(ONE, "check", "URL", text_type, vip.spec.check, "health check of each member")           \
	X(ONE, "drain-deadline", "SECONDS", deadline_type, vip.spec.deadline_s,                    \
	  "when a drain closes the connections that cannot move")                                  \
	X(FLAG, "all-ports", "", flag_type, vip.spec.all_ports,                                    \
	  "also open the TCP ports that are not listed, and UDP")                                  \
	X(FLAG, "force", "", word_custom, force, "skip the checks of machines and network")
#define VIP_PORT_USAGE             \
	VIP_PORT_WORDS(WORD_USAGE) \
	" [ certificate FILE ... ] [ port N ... ]\n          " VIP_WORDS(WORD_USAGE) " [ nowait ]"

#define VIP_POLL_US	   250000
#define VIP_DEADLINE_MAX_S (7 * 86400)

/* Both entries of a vip; they borrow the state. @version is that of @spec, or 0 if there is none. */
struct grid_vip {
	const struct desired_state *state;
	struct xos_addr addr;
	char name[XOS_ADDR_STR_MAX];
	uint64_t version;
	struct vip_spec spec;
	struct vip_placement placement;
};

/* grid.c */

/* The desired state, for free(); NULL, without a message, if xosd does not give it. */
struct desired_state *grid_vip_state(void);

/* @s may be NULL, and the port of @addr is ignored. Return: whether the vip exists. */
bool grid_vip_find(const struct desired_state *s, const struct xos_addr *addr,
		   struct grid_vip *out);

/* The same, but with a port it finds only the vip of that one port. */
bool grid_vip_find_exact(const struct desired_state *s, const struct xos_addr *addr,
			 struct grid_vip *out);

/* The vip that a user means by @addr: that of the one port, otherwise that of the address. */
bool grid_vip_select(const struct desired_state *s, const struct xos_addr *addr,
		     struct grid_vip *out);

/* Print the settings and the members, as part of an open object. */
void grid_vip_print(const struct grid_vip *v);

/* The same as an object of its own. */
void grid_vip_show(const struct grid_vip *v);

/* Make the change that stores @v->spec. @mem has WIRE_VIP_SPEC_SIZE_MAX bytes. */
int grid_vip_change(const struct grid_vip *v, uint8_t *mem, struct desired_change *out);

/* Return: the member of the placement, or NULL. */
const struct wire_vip_member *grid_vip_member(const struct grid_vip *v, struct bytes name);

/* Wait until the contact node has applied @version; with @drained, until the member has drained. */
int grid_vip_await_member(struct grid_vip *v, struct bytes name, uint64_t version, bool drained);

/* Wait until the vip serves as @version of the desired state says, and show it. */
int grid_vip_await(const struct xos_addr *addr, uint64_t version);

/* edit.c */
int vip_add(struct args *args);
int vip_change(struct args *args);
int vip_del(struct args *args);

/* member.c */
int member_add(struct args *args);
int member_set(struct args *args);
int member_drain(struct args *args);
int member_undrain(struct args *args);
int member_del(struct args *args);

/* preflight.c */

/* Append a chain and its key to @out, if they belong together. */
int vip_load_certificate(const char *certificate, const char *key, struct buf *out);

/* Check the spec by itself. */
int vip_validate(const struct grid_vip *v, const struct desired_state *s);

/*
 * Check it against the machines and the network; with @force, only the query's syntax.
 * A port loses its proxy if the server has that port of all addresses itself.
 */
int vip_preflight(struct grid_vip *v, const struct grid_vip *old, bool force);

/* Refuse a proxy at @port of an existing vip if this member has another program there. */
int vip_preflight_port(const struct grid_vip *v, uint16_t port);

#endif
