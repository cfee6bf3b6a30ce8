// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Programs that have their connections copied: what they have counted they say to the client, but only
 * when another machine knows it. And sockets that come back from a copy.
 */
#include <errno.h>

#include <common/base/assert.h>
#include <common/base/be.h>

#include "chance.h"
#include "ds.h"

#define STATE_LEN   4
/* Connection, segments that TCP had. */
#define RECORD_LEN  8
/* A program turns to its agent after so long at most. */
#define TURN_NS	    (2 * ENV_MS)
/* One time in SLOW_ONE_IN it takes up to SLOW_NS, which is longer than the end of a move. */
#define SLOW_ONE_IN 8
#define SLOW_NS	    (200 * ENV_MS)
#define AGAIN_NS    (100 * ENV_MS)

static uint64_t arg_of(uint32_t conn, uint32_t seq)
{
	return (uint64_t)conn << 32 | seq;
}

static void reply_arrives(void *ctx, uint64_t arg)
{
	struct ds_world *w = ctx;
	struct ds_client *c = &w->client[arg >> 32];

	if ((uint32_t)arg > c->told)
		c->told = (uint32_t)arg;
}

/* The epoch of node @of, as the agent of @n knows it. */
uint32_t ds_epoch(const struct ds_node *n, uint32_t of)
{
	const struct xos_addr vip = ds_vip(), addr = ds_addr(of);
	const struct group_member *m = group_find_addr(dserver_group(n->core, &vip), &addr);

	return m ? m->epoch : 0;
}

/* A contact node steers to node @to. If that is a backup, it replaces an owner that is suspected. */
void ds_granted(struct ds_node *contact, uint32_t conn, uint32_t to)
{
	struct ds_world *w = contact->w;
	const struct ds_gate *g = &w->node[to].gate[conn];
	/* The claim of an agent that has died since is granted all the same; the connection is lost. */
	bool claims = (g->here && g->in == DSERVER_HOLD) || w->client[conn].lost;

	if (!w->copies || contact->index != w->front || !claims || w->node[to].sock[conn].here)
		return;
	for (uint32_t i = 0; i < DS_NODES; i++) {
		struct ds_sock *s = &w->node[i].sock[conn];

		if (!s->here || s->frozen || s->replaced || ds_epoch(contact, i) <= s->epoch)
			continue;
		s->replaced = true;
		s->replaced_at = s->number;
	}
}

static void program_copies(void *ctx, uint64_t arg)
{
	uint32_t c = arg & 0xff;
	struct ds_node *n = ctx;
	struct ds_sock *s = &n->sock[c];
	uint8_t record[RECORD_LEN], app[STATE_LEN];
	struct dserver_conn conn;

	if (n->boots != arg >> 8)
		return;
	s->turn = false;
	if (!n->core || !s->here || !s->held_by_app || s->parked || s->waits)
		return;
	ds_conn(c, &conn);
	be32_store(record, c);
	be32_store(record + 4, s->next);
	be32_store(app, s->app);
	s->copying = s->app;
	s->asked_epoch = ds_epoch(n, n->index);
	s->waits = true;
	if (dserver_copy(n->core, &conn, ++s->number, bytes_of(record, sizeof(record)),
			 bytes_of(app, sizeof(app)), &s->kept)) {
		/* Nobody can keep it now. A program may go on without; this one does not. */
		s->waits = false;
		s->turn = true;
		ds_after(n->w, AGAIN_NS, program_copies, n, arg);
	}
	ds_leave(n);
}

/* The program of a connection has something to say, or has it anew. */
void ds_copy(struct ds_node *n, uint32_t conn)
{
	struct ds_sock *s = &n->sock[conn];
	uint64_t max_ns;

	if (!n->w->copies || s->turn)
		return;
	s->turn = true;
	max_ns = rng_below(&n->w->rng, SLOW_ONE_IN) ? TURN_NS : SLOW_NS;
	ds_after(n->w, rng_below(&n->w->rng, max_ns), program_copies, n, n->boots << 8 | conn);
}

/* The program gives the connection up: its copy is void. */
void ds_uncopy(struct ds_node *n, uint32_t conn)
{
	struct dserver_conn c;

	if (!n->w->copies)
		return;
	ds_conn(conn, &c);
	n->sock[conn].waits = false;
	dserver_uncopy(n->core, &c);
}

void ds_copied(void *ctx, const struct dserver_conn *conn, uint64_t number, int err,
	       const struct dserver_kept *kept)
{
	struct ds_node *n = ctx;
	uint32_t c = ds_conn_index(conn);
	struct ds_sock *s = &n->sock[c];

	/* A copy that was safe may be so no more. */
	if (!s->here || number != s->number || (!err && !s->waits))
		return;
	s->waits = false;
	if (err == -ESTALE) {
		/* The program closes it behind a gate that lets no FIN out. */
		if (!s->replaced)
			ds_fail(n->w, "ds-fence", "n%u is silenced, and nobody else has c%u",
				n->index, c);
		*s = (struct ds_sock){ .here = false };
		return;
	}
	if (!err && s->replaced && number > s->replaced_at)
		ds_fail(n->w, "ds-fence", "n%u may speak, and others went on with c%u", n->index,
			c);
	if (!err)
		ds_after(n->w, ds_delay(n->w), reply_arrives, n->w, arg_of(c, s->copying));
	s->copied = !err;
	if (!err) {
		s->kept = *kept;
		s->epoch = s->asked_epoch;
	}
	if (err || s->copying != s->app)
		ds_copy(n, c);
}

bool ds_rescues(void *ctx, const struct xos_addr *server)
{
	const struct ds_node *n = ctx;

	return n->serving && n->w->copies;
}

/* --- a socket from a copy ---------------------------------------------------------------- */

int ds_revive(void *ctx, const struct xos_id *tx, struct bytes record, uint64_t age_ns,
	      struct dserver_why *why)
{
	struct ds_node *n = ctx;
	struct ds_sock *s;

	xassert(record.len == RECORD_LEN);
	s = &n->sock[be32_load(record.data)];
	why->text[0] = 0;
	if (s->here)
		return -EADDRINUSE;
	*s = (struct ds_sock){ .here = true,
			       .frozen = true,
			       .held_by_agent = true,
			       .tx = *tx,
			       .next = be32_load(record.data + 4) };
	return 0;
}

static void client_answers(void *ctx, uint64_t arg)
{
	struct ds_node *n = ctx;
	struct ds_sock *s = &n->sock[arg >> 32];

	s->answered = true;
	s->said = (uint32_t)arg;
}

/* Its timer has backed off no further than the outage was long. */
static void client_retransmits(void *ctx, uint64_t conn)
{
	struct ds_world *w = ctx;
	struct ds_client *c = &w->client[conn];

	c->behind = c->sent;
	for (uint32_t seq = c->acked; seq < c->sent; seq++)
		ds_client_send(w, (uint32_t)conn, seq);
}

static void client_is_asked(void *ctx, uint64_t conn)
{
	struct ds_node *n = ctx;

	ds_after(n->w, rng_below(&n->w->rng, DSERVER_PROBES * DSERVER_PROBE_NS), client_retransmits,
		 n->w, conn);
	ds_after(n->w, ds_delay(n->w), client_answers, n,
		 arg_of((uint32_t)conn, n->w->client[conn].sent));
}

int ds_where(void *ctx, const struct xos_id *tx, bool ask, struct dserver_where *out)
{
	struct ds_node *n = ctx;
	struct ds_sock *s = ds_sock_by_tx(n, tx);
	const struct ds_client *cl;
	uint32_t c;

	if (!s)
		return -EBADF;
	c = (uint32_t)(s - n->sock);
	cl = &n->w->client[c];
	s->frozen = false;
	if (ask)
		ds_after(n->w, ds_delay(n->w), client_is_asked, n, c);
	out->answered = s->answered;
	out->ahead = s->answered && s->said > s->next ? s->said - s->next : 0;
	out->gap = cl->acked > s->next;
	return 0;
}

int ds_remake(void *ctx, const struct xos_id *tx, uint32_t missing, struct buf *out,
	      struct dserver_why *why)
{
	struct ds_node *n = ctx;
	struct ds_sock *s = ds_sock_by_tx(n, tx);
	uint8_t record[RECORD_LEN];
	uint32_t c;

	why->text[0] = 0;
	if (!s)
		return -EBADF;
	c = (uint32_t)(s - n->sock);
	if (missing && n->w->client[c].acked <= s->next)
		ds_fail(n->w, "ds-copy", "n%u gives up %u segments that c%u would send again",
			n->index, missing, c);
	s->frozen = true;
	s->next += missing;
	be32_store(record, c);
	be32_store(record + 4, s->next);
	return buf_append(out, record, sizeof(record));
}

int ds_rescue(void *ctx, const struct xos_id *tx, const struct dserver_conn *conn,
	      const struct xos_addr *peer, struct bytes app, uint32_t missing)
{
	struct ds_node *n = ctx;
	uint32_t c = ds_conn_index(conn);

	if (be32_load(app.data) < n->w->client[c].told)
		ds_fail(n->w, "ds-copy", "c%u was told %u, n%u goes on from %u", c,
			n->w->client[c].told, n->index, be32_load(app.data));
	return ds_park(n, tx, conn, peer, app);
}
