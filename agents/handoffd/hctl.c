// SPDX-License-Identifier: GPL-2.0-or-later
#include "hctl.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/daemon/log_ctl.h>
#include <common/net/resolve.h>
#include <common/wire/generated/control.h>
#include <common/wire/generated/hctl.h>
#include <common/wire/generated/vctl.h>

/* A connection that has just come takes a moment until it may go on: so long, so often. */
#define AGAIN_NS (50 * ENV_MS)
#define QUEUE_NS (5 * ENV_SEC)

/**
 * struct waiter - somebody who waits for a move
 * @node: in struct hctl
 * @client: who waits
 * @seq: number of the request
 * @queued: the move has not begun, the one before it is not over
 * @until_ns: then it is given up, when it is still queued
 * @tx: move, once it has begun
 * @conn: connection
 * @member_len: bytes of @member
 * @member: where it is to go
 */
struct waiter {
	struct cds_list_head node;
	struct control_client *client;
	uint32_t seq;
	bool queued;
	uint64_t until_ns;
	struct xos_id tx;
	struct dserver_conn conn;
	uint32_t member_len;
	uint8_t member[GROUP_NAME_MAX];
};

static void try_again(void *ctx);

void hctl_init(struct hctl *h)
{
	CDS_INIT_LIST_HEAD(&h->moves);
	h->again = (struct env_timer){ .fire = try_again, .ctx = h };
}

static void waiter_free(struct hctl *h, struct waiter *w)
{
	cds_list_del(&w->node);
	h->count--;
	control_client_put(w->client);
	free(w);
}

void hctl_exit(struct hctl *h)
{
	struct waiter *w, *next;

	env_timer_cancel(env_uv_env(h->env), &h->again);
	cds_list_for_each_entry_safe(w, next, &h->moves, node)
		waiter_free(h, w);
}

void hctl_moved(struct hctl *h, const struct xos_id *tx, int err, const char *text)
{
	struct waiter *w;

	cds_list_for_each_entry(w, &h->moves, node) {
		if (!xos_id_eq(&w->tx, tx))
			continue;
		if (err)
			control_done(w->client, w->seq, err, "%s (%s)", text, strerror(-err));
		else
			control_done(w->client, w->seq, 0, NULL);
		waiter_free(h, w);
		return;
	}
}

/* How route optimisation is. */
static void status_mip(const struct mip *mip, struct wire_hctl_status_item *m)
{
	const struct mip6_stats *s = mip6_stats(mip->core);
	struct mip6_info info;
	uint32_t pos = 0;

	while (mip6_next(mip->core, &pos, &info))
		m->optimised += info.bound;
	m->has_optimised = true;
	m->optimised_ever = s->bound;
	m->has_optimised_ever = true;
	m->unable = s->unable;
	m->has_unable = true;
	m->silent = s->silent;
	m->has_silent = true;
	m->stalled = s->stalled;
	m->has_stalled = true;
	m->lost = s->lost;
	m->has_lost = true;
}

static void status(struct hctl *h, struct control_client *client, const struct wire_hctl_status *q)
{
	const struct dserver_stats *s = dserver_stats(h->core);
	struct dserver_move_info info;
	uint32_t pos = 0, vips = 0, moves = 0;
	struct buf room = control_room();
	struct wire_hctl_status_item m;

	while (dserver_vip_next(h->core, &pos))
		vips++;
	pos = 0;
	while (dserver_move_next(h->core, &pos, &info))
		moves++;
	m = (struct wire_hctl_status_item){
		.seq = q->seq,
		.version = bytes_str(XOS_VERSION),
		.name = bytes_str(h->name),
		.addr = env_uv_self(h->env)->addr,
		.generation = h->kernel->generation,
		.vips = vips,
		.services = h->apps->count,
		.moves = moves,
		.moves_out = s->moves_out,
		.moves_in = s->moves_in,
		.aborted = s->aborted_out + s->aborted_in,
		.suspected = s->suspected,
		.failed = s->failed,
		.takeovers = s->takeovers,
		.clients_lost = s->clients_lost,
		.copies = dserver_copies(h->core),
		.has_copies = true,
		.rescued = s->rescued,
		.has_rescued = true,
		.unrescued = s->unrescued,
		.has_unrescued = true,
		.fenced = s->fenced,
		.has_fenced = true,
		.isolated = s->isolated,
		.has_isolated = true,
		.unhealthy = s->unhealthy,
		.has_unhealthy = true,
		.failovers = s->failovers,
		.has_failovers = true,
		.retained = s->retained,
		.has_retained = true,
		.notified = s->notified,
		.has_notified = true,
		.refused = s->refused,
		.has_refused = true,
		.dropped = s->dropped,
		.has_dropped = true,
	};
	if (h->mip->core)
		status_mip(h->mip, &m);
	if (!wire_hctl_status_item_encode(&m, &room))
		control_send(client, buf_bytes(&room));
	control_done(client, q->seq, 0, NULL);
}

static void vip_show(struct hctl *h, struct control_client *client,
		     const struct wire_hctl_vip_show *m)
{
	const struct group *g;
	uint32_t pos = 0;

	while ((g = dserver_vip_next(h->core, &pos))) {
		const struct dserver_drain *d = dserver_drain(h->core, &g->vip);

		CONTROL_SAY(client, m->seq, hctl_vip, .vip = g->vip, .contact = g->contact,
			    .self_contact = g->self_contact, .version = g->version, .members = g->n,
			    .draining = d->on, .left = d->left, .moved = d->moved,
			    .failed = d->failed, .closed = d->closed, .has_closed = true,
			    .broken = vips_broken(h->vips, &g->vip),
			    .tunnel = !g->self_contact && ways_tunnel(h->ways, &g->vip));
	}
	control_done(client, m->seq, 0, NULL);
}

static void member_show(struct hctl *h, struct control_client *client,
			const struct wire_hctl_member_show *q)
{
	const struct group *g;
	uint32_t pos = 0;

	while ((g = dserver_vip_next(h->core, &pos))) {
		for (uint32_t i = 0; i < g->n; i++) {
			const struct group_member *m = &g->member[i];

			CONTROL_SAY(client, q->seq, hctl_member, .vip = g->vip,
				    .member = { .number = m->number,
						.name = group_member_name(m),
						.addr = m->addr,
						.weight = m->weight,
						.state = m->state,
						.contact = m->contact,
						.life = m->life,
						.has_life = true,
						.unhealthy = m->unhealthy },
				    .left = m->left, .has_left = m->has_left, .moved = m->moved,
				    .has_moved = m->has_left, .rate = m->rate,
				    .has_rate = m->has_left);
		}
	}
	control_done(client, q->seq, 0, NULL);
}

static void done_text(struct control_client *client, uint32_t seq, int err, const char *text)
{
	if (text)
		control_done(client, seq, err, "%s", text);
	else
		control_done(client, seq, err, NULL);
}

static const char *move_text(int err)
{
	switch (err) {
	case -ENOENT:
		return "there is no such address or member";
	case -EALREADY:
		return "the connection is already moving";
	case -EINVAL:
		return "the connection is already on that member";
	case -EHOSTDOWN:
		return "that member is down";
	case -ESRCH:
		return "no program here serves the address through libxos";
	default:
		return NULL;
	}
}

/* Begin the move, or wait for the one before it to be over. */
static void waiter_begin(struct hctl *h, struct waiter *w)
{
	struct env *env = env_uv_env(h->env);
	int err = dserver_move(h->core, &w->conn, bytes_of(w->member, w->member_len), &w->tx);

	w->queued = err == -EALREADY && env_now(env) < w->until_ns;
	if (w->queued) {
		if (!env_timer_armed(&h->again))
			env_timer_set(env, &h->again, AGAIN_NS);
	} else if (err) {
		done_text(w->client, w->seq, err, move_text(err));
		waiter_free(h, w);
	}
}

static void try_again(void *ctx)
{
	struct waiter *w, *next;
	struct hctl *h = ctx;

	cds_list_for_each_entry_safe(w, next, &h->moves, node)
		if (w->queued)
			waiter_begin(h, w);
}

static void move(struct hctl *h, struct control_client *client, const struct wire_hctl_move *m)
{
	const struct group *g = dserver_vip_find(h->core, &m->server);
	char client_text[XOS_ADDR_STR_MAX], what[XOS_ADDR_STR_MAX + 64];
	struct waiter *w;

	if (!g || m->member.len > GROUP_NAME_MAX) {
		done_text(client, m->seq, -ENOENT, move_text(-ENOENT));
		return;
	}
	w = h->count < HCTL_MOVES_MAX ? calloc(1, sizeof(*w)) : NULL;
	if (!w) {
		control_done(client, m->seq, -ENOBUFS, "too many moves are pending; try again");
		return;
	}
	snprintf(what, sizeof(what), "move the connection of %s to member",
		 xos_addr_format(&m->client, client_text));
	control_audit(env_uv_env(h->env), client, what, m->member, true);
	w->conn = (struct dserver_conn){ .vip = g->vip, .server = m->server, .client = m->client };
	w->member_len = (uint32_t)m->member.len;
	memcpy(w->member, m->member.data, m->member.len);
	w->until_ns = env_now(env_uv_env(h->env)) + QUEUE_NS;
	w->client = control_client_get(client);
	w->seq = m->seq;
	cds_list_add_tail(&w->node, &h->moves);
	h->count++;
	waiter_begin(h, w);
}

static void probe(struct hctl *h, struct control_client *client,
		  const struct wire_hctl_address_probe *m)
{
	vips_probe(h->vips, client, m);
}

static void levels_show(struct hctl *h, struct control_client *client,
			const struct wire_ctl_log_show *m)
{
	log_ctl_show(env_uv_env(h->env), client, m->seq);
}

static void level_set(struct hctl *h, struct control_client *client,
		      const struct wire_ctl_log_set *m)
{
	log_ctl_set(env_uv_env(h->env), client, m);
}

/* For requests that a user may send to another agent: the error is not about permissions. */
static void unsupported(struct hctl *h, struct control_client *client, struct bytes msg)
{
	dispatch_unsupported(&h->dispatcher, client, msg);
}

/* An address as the rules name it. Valid until the next call. */
static struct bytes vip_text(const struct xos_addr *vip)
{
	static char text[INET6_ADDRSTRLEN];

	if (resolve_is_v4(vip))
		inet_ntop(AF_INET, vip->ip + 12, text, sizeof(text));
	else
		inet_ntop(AF_INET6, vip->ip, text, sizeof(text));
	return bytes_str(text);
}

/* clang-format off */
#define REQUESTS(ROW, RAW)                                                                         \
	ROW(hctl_status, ALLOW_ALL, 0, status)                                                     \
	ROW(hctl_vip_show, ALLOW_OPERATORS, 0, vip_show)                                           \
	ROW(hctl_member_show, ALLOW_OPERATORS, 0, member_show)                                     \
	ROW(ctl_log_show, ALLOW_OPERATORS, 0, levels_show)                                         \
	ROW(hctl_move, ALLOW_BY_RULE, 0, move, .name = vip_text(&m->server))                       \
	ROW(hctl_address_probe, ALLOW_BY_RULE, 0, probe, .name = vip_text(&m->addr))               \
	ROW(ctl_log_set, ALLOW_ADMINS_AUDITED, 0, level_set, .audit = "set a log level")           \
	RAW(ctl_counters, ALLOW_ALL, 0, unsupported)                                               \
	RAW(vctl_show, ALLOW_ALL, 0, unsupported)                                                  \
	RAW(vctl_session, ALLOW_USERS, 0, unsupported, .name = m->name)                            \
	RAW(vctl_call, ALLOW_USERS, 0, unsupported, .name = m->name)                               \
	RAW(vctl_read, ALLOW_USERS, 0, unsupported, .name = m->name)
/* clang-format on */

DISPATCH_ROWS(rows, REQUESTS);

const struct dispatch_table hctl_table = { .agent = "handoffd", .rows = rows, .right = "handoff" };
