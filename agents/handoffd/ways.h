/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The way back to the clients, for each vip: how it is chosen, and told the module. */
#ifndef _XOS_HANDOFFD_WAYS_H
#define _XOS_HANDOFFD_WAYS_H

#include <dserver/core/dserver.h>
#include <common/env/env_uv.h>

#include "kernel.h"
#include "mip.h"
#include "way.h"

/**
 * enum ways_rule - who chooses
 * @WAYS_AUTO: what the connections show
 * @WAYS_DIRECT: always directly
 * @WAYS_TUNNEL: always through the contact node
 */
enum ways_rule {
	WAYS_AUTO,
	WAYS_DIRECT,
	WAYS_TUNNEL,
};

/**
 * struct ways - the ways of a node
 * @env: environment
 * @kernel: the module
 * @groups: who is in the groups of the vips
 * @mip: which clients get packets from another address
 * @rule: who chooses
 * @snmp: /proc/self/net/snmp, read again and again; -1 without
 * @resent: segments that this host's TCP had sent again at the last look
 * @look: next look at the connections
 * @n: vips in @way
 * @way: by vip
 */
struct ways {
	struct env_uv *env;
	struct kernel *kernel;
	struct dserver *groups;
	struct mip *mip;
	enum ways_rule rule;
	int snmp;
	uint64_t resent;
	struct env_timer look;
	uint32_t n;
	struct ways_vip {
		struct xos_addr vip;
		struct way way;
	} way[DSERVER_VIP_MAX];
};

/**
 * ways_rule_parse() - read what the configuration says
 * @text: "auto", "direct" or "tunnel"
 * @rule: result
 *
 * Return: 0 or -EINVAL.
 */
int ways_rule_parse(const char *text, enum ways_rule *rule);

/**
 * ways_open() - begin to look at the connections, if that is the rule
 * @w: @env, @kernel, @groups, @mip and @rule are set, the rest is zero
 */
void ways_open(struct ways *w);

/**
 * ways_close() - end
 * @w: ways; harmless when they were never opened
 */
void ways_close(struct ways *w);

/**
 * ways_tunnel() - how answers from a vip leave this node
 * @w: ways
 * @vip: address and port
 *
 * Return: whether they go through the contact node.
 */
bool ways_tunnel(const struct ways *w, const struct xos_addr *vip);

/* This node has left the vip. */
void ways_forget(struct ways *w, const struct xos_addr *vip);

#endif
