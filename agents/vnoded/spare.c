// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Replicas of machines that are gone for good are replaced by new ones, without a command.
 * The leader does it: a majority follows it, so it is not the one that is cut off, and
 * the change is an entry of the log. It asks the xosd of its machine which machines can
 * take a replica (a select expression) and in which racks all lie. Of those that have none it
 * tries first the one whose rack has the fewest replicas, and each time the next one.
 *
 * A machine that is only slow, or away for a short time, must not cost a transfer of all
 * state: the silence has to be long, and one member at a time is replaced.
 */
#include "vnoded.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <common/daemon/ask.h>
#include <common/daemon/log.h>
#include <common/wire/generated/control.h>

#define LOOK_NS	 ENV_SEC
/* After a question to xosd the next one. */
#define AGAIN_NS (10 * ENV_SEC)

/**
 * struct machine - one that has a replica, or could
 * @addr: where its xosd or its vnoded listens; the port says nothing
 * @rack: hash of the name of its rack, 0 when that is not known
 * @rank: of a spare one: the least is tried first
 */
struct machine {
	struct xos_addr addr;
	uint32_t rack;
	uint64_t rank;
};

/**
 * struct spares - the search for machines that can take a replica
 * @d: daemon
 * @timer: looks for silent members
 * @ask: question to xosd
 * @group: for whom
 * @dead: where the vnoded of the silent replica listened
 * @silent_s: for how many seconds
 * @members: machines with a replica, the silent one too
 * @members_n: how many
 * @found: machines that match and have none
 * @found_n: how many
 * @turn: tries so far for this replica: each time another machine is taken
 * @not_before_ns: nobody is looked for before
 */
struct spares {
	struct vnoded *d;
	struct env_timer timer;
	struct ask ask;
	uint64_t group;
	struct xos_addr dead;
	uint64_t silent_s;
	struct machine members[ORDER_MEMBERS_MAX];
	uint32_t members_n;
	struct machine found[SPARES_MAX];
	uint32_t found_n;
	uint32_t turn;
	uint64_t not_before_ns;
};

static struct env *env_of(const struct spares *s)
{
	return env_uv_env(s->d->agent.env);
}

/* Until then xosd is left alone. */
static void look_later(struct spares *s)
{
	s->not_before_ns = env_now(env_of(s)) + AGAIN_NS;
	env_timer_set(env_of(s), &s->timer, LOOK_NS);
}

static struct machine *machine_at(struct machine *v, uint32_t n, const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < n; i++) {
		if (!memcmp(v[i].addr.ip, addr->ip, sizeof(addr->ip)))
			return &v[i];
	}
	return NULL;
}

/* Among equals each virtual node has an order of its own, so that not all go to one machine. */
static uint64_t rank_of(const struct spares *s, const struct machine *spare)
{
	uint64_t neighbours = 0;

	for (uint32_t i = 0; i < s->members_n; i++)
		neighbours += s->members[i].rack == spare->rack &&
			      !xos_addr_eq(&s->members[i].addr, &s->dead);
	return neighbours << 32 |
	       (uint32_t)vsched_mix(s->group, crc32c(0, spare->addr.ip, sizeof(spare->addr.ip)));
}

static int by_rank(const void *left, const void *right)
{
	const struct machine *a = left, *b = right;

	return (a->rank > b->rank) - (a->rank < b->rank);
}

/* The machine whose turn it is; NULL for none. */
static struct xos_addr *choose(struct spares *s)
{
	for (uint32_t i = 0; i < s->found_n; i++)
		s->found[i].rank = rank_of(s, &s->found[i]);
	qsort(s->found, s->found_n, sizeof(*s->found), by_rank);
	return s->found_n ? &s->found[s->turn++ % s->found_n].addr : NULL;
}

/* A voter that is silent for long: its machine has failed, or is up and has lost the replica. */
static bool gone(const struct spares *s, const struct order_info *info, uint32_t i)
{
	const struct order_member *m = &info->members.v[i];

	return m->roles & ORDER_VOTER && m->tag != info->tag &&
	       info->heard_ns[i] >= s->d->config.replace_after_s * ENV_SEC &&
	       detector_state(s->d, &m->id) != SUSPECT_SUSPECTED;
}

static bool still_dead(const struct spares *s, const struct replica *r)
{
	struct order_info info;

	if (!r || r->role != ORDER_LEADER || r->change)
		return false;
	order_group_info(r->group, &info);
	for (uint32_t i = 0; i < info.members.n; i++) {
		if (xos_addr_eq(&info.members.v[i].addr, &s->dead))
			return gone(s, &info, i);
	}
	return false;
}

static void replace(struct spares *s)
{
	struct replica *r = replica_by_id(s->d, s->group);
	char dead[XOS_ADDR_STR_MAX], text[XOS_ADDR_STR_MAX];
	struct wire_vn_change m = { .has_add = true, .has_remove = true, .remove = s->dead };
	struct xos_addr *spare;

	if (!still_dead(s, r))
		return;
	spare = choose(s);
	if (!spare) {
		log_say(ENV_WARN, "%s: no spare machine can replace the replica at %s",
			replica_name(r), xos_addr_format(&s->dead, dead));
		return;
	}
	m.add = *spare;
	/* vnoded listens at one port on all machines */
	m.add.port = env_uv_self(s->d->agent.env)->addr.port;
	log_say(ENV_WARN, "%s: %s has been silent for %llu s; replacing its replica with one at %s",
		replica_name(r), xos_addr_format(&s->dead, dead), (unsigned long long)s->silent_s,
		xos_addr_format(&m.add, text));
	s->d->replaced++;
	change_begin(r, 0, &m);
}

/* --- asking xosd ----------------------------------------------------------------------- */

static void take_rack(struct spares *s, const struct wire_ctl_ring_node *node)
{
	struct machine *m = machine_at(s->members, s->members_n, &node->addr);

	if (!m)
		m = machine_at(s->found, s->found_n, &node->addr);
	if (m && node->rack.len)
		m->rack = crc32c(0, node->rack.data, node->rack.len);
}

static void take_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_ring_node node;
	struct wire_ctl_select_item m;
	struct spares *s = ctx;

	if (type == WIRE_CTL_RING_NODE && !wire_ctl_ring_node_decode(msg, &node))
		take_rack(s, &node);
	if (type == WIRE_CTL_SELECT_ITEM && !wire_ctl_select_item_decode(msg, &m) &&
	    s->found_n < SPARES_MAX && !machine_at(s->members, s->members_n, &m.addr))
		s->found[s->found_n++] = (struct machine){ .addr = m.addr };
}

/* A replica in any rack is better than none. */
static void racks_done(void *ctx, int err, struct bytes text)
{
	if (err)
		log_say(ENV_WARN, "spares: not all racks are known: %s", strerror(-err));
	replace(ctx);
	look_later(ctx);
}

static void select_done(void *ctx, int err, struct bytes text)
{
	uint8_t room[WIRE_CTL_RING_SHOW_SIZE_MAX];
	struct buf b = buf_of(room, sizeof(room));
	struct spares *s = ctx;

	if (err) {
		log_say(ENV_WARN, "spares: the query to xosd failed: %.*s", (int)text.len,
			text.len ? (const char *)text.data : "");
		look_later(s);
		return;
	}
	xassert(!wire_ctl_ring_show_encode(&(struct wire_ctl_ring_show){ .seq = 1 }, &b));
	s->ask.done = racks_done;
	err = ask_begin(&s->ask, s->d->config.agent.run_dir, buf_bytes(&b));
	if (err)
		racks_done(s, err, bytes_of(NULL, 0));
}

static int ask(struct spares *s)
{
	struct wire_ctl_select m = { .seq = 1, .query = bytes_str(s->d->config.spares) };
	uint8_t room[4096];
	struct buf b = buf_of(room, sizeof(room));

	s->found_n = 0;
	s->ask.done = select_done;
	if (wire_ctl_select_encode(&m, &b))
		return -EMSGSIZE;
	return ask_begin(&s->ask, s->d->config.agent.run_dir, buf_bytes(&b));
}

/* --- silent members --------------------------------------------------------------------- */

/* Is a member of a virtual node that is led here silent for too long? */
static bool find_dead(struct spares *s, const struct replica *r)
{
	struct order_info info;

	if (r->role != ORDER_LEADER || r->change)
		return false;
	order_group_info(r->group, &info);
	for (uint32_t i = 0; i < info.members.n && !info.changing; i++) {
		if (!gone(s, &info, i))
			continue;
		if (s->group != r->id || !xos_addr_eq(&s->dead, &info.members.v[i].addr))
			s->turn = 0;
		s->group = r->id;
		s->dead = info.members.v[i].addr;
		s->silent_s = info.heard_ns[i] / ENV_SEC;
		s->members_n = info.members.n;
		for (uint32_t j = 0; j < info.members.n; j++)
			s->members[j] = (struct machine){ .addr = info.members.v[j].addr };
		return true;
	}
	return false;
}

static void look(void *ctx)
{
	struct spares *s = ctx;
	struct replica *r;
	int err;

	env_timer_set(env_of(s), &s->timer, LOOK_NS);
	if (!*s->d->config.spares || env_now(env_of(s)) < s->not_before_ns)
		return;
	cds_list_for_each_entry(r, &s->d->replicas, node) {
		if (!find_dead(s, r))
			continue;
		err = ask(s);
		if (err) {
			log_say(ENV_WARN, "spares: cannot query xosd: %s", strerror(-err));
			look_later(s);
		} else {
			env_timer_cancel(env_of(s), &s->timer);
		}
		return;
	}
}

int spares_begin(struct vnoded *d)
{
	struct spares *s;

	s = calloc(1, sizeof(*s));
	if (!s)
		return -ENOMEM;
	s->d = d;
	s->ask.env = d->agent.env;
	s->ask.item = take_item;
	s->ask.ctx = s;
	s->timer = (struct env_timer){ .fire = look, .ctx = s };
	d->spares = s;
	env_timer_set(env_of(s), &s->timer, LOOK_NS);
	return 0;
}

void spares_end(struct vnoded *d)
{
	struct spares *s = d->spares;

	if (!s)
		return;
	ask_end(&s->ask);
	env_timer_cancel(env_of(s), &s->timer);
	free(s);
	d->spares = NULL;
}
