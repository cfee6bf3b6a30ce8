// SPDX-License-Identifier: GPL-2.0-or-later
#include "ways.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "conns.h"

#define LOOK_NS ENV_SEC

int ways_rule_parse(const char *text, enum ways_rule *rule)
{
	static const char *const names[] = {
		[WAYS_AUTO] = "auto",
		[WAYS_DIRECT] = "direct",
		[WAYS_TUNNEL] = "tunnel",
	};

	for (uint32_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (!strcasecmp(text, names[i])) {
			*rule = i;
			return 0;
		}
	}
	return -EINVAL;
}

/*
 * Has TCP sent something again? A list of all connections costs about a microsecond for each, and
 * there is no need for one while it has not. The counter is in the second line that begins with
 * "Tcp:", the 12th number.
 */
static bool resent(struct ways *w)
{
	uint64_t last = w->resent;
	char text[4096], *line;
	ssize_t n;

	n = w->snmp < 0 ? -1 : pread(w->snmp, text, sizeof(text) - 1, 0);
	if (n <= 0)
		return true;
	text[n] = 0;
	line = strstr(text, "\nTcp: ");
	line = line ? strstr(line + 1, "\nTcp: ") : NULL;
	if (!line ||
	    sscanf(line, " Tcp:%*s%*s%*s%*s%*s%*s%*s%*s%*s%*s%*s%" SCNu64, &w->resent) != 1)
		return true;
	return w->resent != last;
}

static struct way *way_of(struct ways *w, const struct xos_addr *vip)
{
	for (uint32_t i = 0; i < w->n; i++) {
		if (xos_addr_eq(&w->way[i].vip, vip))
			return &w->way[i].way;
	}
	if (w->n == DSERVER_VIP_MAX)
		return NULL;
	w->way[w->n].vip = *vip;
	return &w->way[w->n++].way;
}

void ways_forget(struct ways *w, const struct xos_addr *vip)
{
	for (uint32_t i = w->n; i--;) {
		if (!xos_addr_eq(&w->way[i].vip, vip))
			continue;
		w->way[i] = w->way[--w->n];
		memset(&w->way[w->n], 0, sizeof(w->way[0]));
	}
}

static void say(struct ways *w, const struct xos_addr *vip, enum way_state state)
{
	static const char *const text[] = {
		[WAY_DIRECT] = "replies go directly to the clients again",
		[WAY_TRIAL] =
			"replies do not reach the clients; trying the tunnel through the contact node",
		[WAY_TUNNEL] =
			"replies go through the contact node, because the direct path drops them",
	};
	char name[XOS_ADDR_STR_MAX];

	env_log(env_uv_env(w->env), state == WAY_TUNNEL ? ENV_WARN : ENV_INFO, ENV_SUB_DSERVER,
		"%s: %s", xos_addr_format(vip, name), text[state]);
}

/* Of an address and a node. */
struct at {
	struct ways *w;
	const struct xos_addr *vip;
};

/* What such a client does not get says nothing about packets from the vip. */
static bool optimised(void *arg, const void *client)
{
	const struct at *at = arg;

	return mip_direct(at->w->mip, at->vip, client);
}

static void look_at(struct ways *w, const struct group *g, bool news)
{
	uint64_t now = env_now(env_uv_env(w->env));
	struct way *way = way_of(w, &g->vip);
	struct at at = { w, &g->vip };
	enum way_state state;
	struct way_seen seen;
	bool tunnel;

	/* Until the backoff is reset, check the connections even without retransmissions. */
	if (!way || (!news && !way->before.stuck && !way->again_ns && way->state == WAY_DIRECT))
		return;
	if (conns_way(&g->vip, optimised, &at, &seen))
		return;
	state = way->state;
	tunnel = way_look(way, &seen, now);
	if (way->state == state)
		return;
	say(w, &g->vip, way->state);
	kernel_group(w->kernel, g, tunnel);
}

static void look(void *ctx)
{
	const struct group *g;
	struct ways *w = ctx;
	uint32_t pos = 0;
	bool news = resent(w);

	env_timer_set(env_uv_env(w->env), &w->look, LOOK_NS);
	while ((g = dserver_vip_next(w->groups, &pos))) {
		if (g->version && !g->self_contact && group_find_addr(g, &w->kernel->self))
			look_at(w, g, news);
	}
}

void ways_open(struct ways *w)
{
	w->look = (struct env_timer){ .fire = look, .ctx = w };
	if (w->rule != WAYS_AUTO)
		return;
	w->snmp = open("/proc/self/net/snmp", O_RDONLY | O_CLOEXEC);
	env_timer_set(env_uv_env(w->env), &w->look, LOOK_NS);
}

void ways_close(struct ways *w)
{
	if (!env_timer_armed(&w->look))
		return;
	env_timer_cancel(env_uv_env(w->env), &w->look);
	if (w->snmp >= 0)
		close(w->snmp);
}

bool ways_tunnel(const struct ways *w, const struct xos_addr *vip)
{
	for (uint32_t i = 0; i < w->n; i++) {
		if (xos_addr_eq(&w->way[i].vip, vip))
			return w->way[i].way.state != WAY_DIRECT;
	}
	return w->rule == WAYS_TUNNEL;
}
