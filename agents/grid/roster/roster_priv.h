/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of the roster share. */
#ifndef _XOS_ROSTER_PRIV_H
#define _XOS_ROSTER_PRIV_H

#include <common/base/crc32c.h>

#include <overlay/ring/members/ability.h>
#include <overlay/ring/members/level.h>

#include "roster.h"

static inline struct env *roster_env(const struct roster *r)
{
	return r->config.host->env;
}

static inline struct health_table *roster_health(const struct roster *r)
{
	return r->config.host->health;
}

static inline struct ring *roster_ring(const struct roster *r)
{
	return node_ring(r->config.node);
}

static inline bool roster_is_self(const struct roster *r, const struct xos_id *id)
{
	return xos_id_eq(id, node_id(r->config.node));
}

static inline uint16_t roster_vnode_bit(struct bytes name)
{
	return crc32c(0, name.data, name.len) % FAILURES_VNODE_BITS;
}

/* members.c */
bool roster_seen(struct roster *r, const struct ring_member *ring, bool keep_detail);
void roster_refresh(struct roster *r, uint64_t started_ns);
uint32_t roster_impaired(const struct roster *r, const struct ring_member **cause);

/* exchange.c */
void roster_publish(struct roster *r);
struct bytes roster_query(struct roster *r, struct roster_walk *walk);
struct bytes roster_respond(void *ctx, const struct env_peer *from, struct bytes query);
void roster_learn(struct roster *r, struct bytes detail);

/* agents.c */
void roster_agents_start(struct roster *r);
void roster_agents_list(const struct roster *r, struct wire_roster_detail *d,
			struct wire_roster_service *services);
struct bytes roster_agents_vnodes(const struct roster *r);
bool roster_vnoded_responds(const struct roster *r);
int roster_vnoded_error(const struct roster *r);
uint64_t roster_vnoded_requested_ns(const struct roster *r);
uint8_t roster_agents_level(const struct roster *r);

/* level.c */
void roster_level_update(struct roster *r);

/* failures.c */
void roster_failures_add(struct roster *r, struct roster_failures *f, const struct ring_member *m);
void roster_failures_report(struct roster *r, const struct roster_failures *f);

/* report.c */
void roster_report_grid(struct roster *r, const struct ring_walk *walk);
void roster_report_join(struct roster *r, const struct ring_view *view);

#endif
