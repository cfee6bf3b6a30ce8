// SPDX-License-Identifier: GPL-2.0-or-later
/* Clients that know nothing, and as much of TCP as they can tell. */
#include "chance.h"
#include "cp.h"

#define RESEND_NS (300 * ENV_MS)

/* What reply segments say: a request, and which of its pieces; a lost request has one. */
#define SAYS(request, piece) ((request) << 8 | (piece))
#define SAYS_LOST	     0xff

/* Set in a packet that carries data. A delayed acknowledgement has the same sequence number. */
#define HAS_DATA (1u << 23)

static uint64_t packet(uint32_t conn, uint32_t seq, uint32_t ack)
{
	return (uint64_t)conn << 48 | (uint64_t)seq << 24 | ack;
}

static void client_next(struct cp_world *w, uint32_t conn)
{
	struct cp_client *c = &w->client[conn];

	c->request++;
	if (c->request == CP_REQUESTS - 1)
		cp_fail(w, "c%u has no room for more requests", conn);
}

/* A reply segment reaches the client. */
static void client_receives(void *ctx, uint64_t arg)
{
	uint32_t conn = (uint32_t)(arg >> 56), at = (uint32_t)(arg >> 32) & 0xffffff;
	uint32_t says = (uint32_t)arg & ((1U << CP_SEALER) - 1);
	struct cp_world *w = ctx;
	struct cp_client *c = &w->client[conn];

	if (at < c->got && c->heard[at] != says)
		cp_fail(w, "c%u hears %x where it heard %x", conn, says, c->heard[at]);
	if (at != c->got)
		return;
	if (says >> 8 != c->request)
		cp_fail(w, "c%u has asked %u and hears of %u", conn, c->request, says >> 8);
	c->heard[c->got++] = says;
	if ((says & 0xff) == SAYS_LOST) {
		w->said_lost[conn][c->request] = true;
		client_next(w, conn);
	} else if ((says & 0xff) == CP_REPLY - 1) {
		if (w->done[conn][c->request] != 1)
			cp_fail(w, "c%u: %u was answered, and done %u times", conn, c->request,
				w->done[conn][c->request]);
		client_next(w, conn);
	}
}

static void ack_arrives(void *ctx, uint64_t arg)
{
	struct cp_world *w = ctx;
	struct cp_client *c = &w->client[arg >> 32];
	uint32_t next = (uint32_t)arg;

	c->acked = next > c->acked ? next : c->acked;
}

/* A packet of a client at the member that it was steered to. */
static void sock_receives(void *ctx, uint64_t arg)
{
	uint32_t conn = (uint32_t)(arg >> 48), seq = (uint32_t)(arg >> 24) & 0xffffff;
	uint32_t ack = (uint32_t)arg & (HAS_DATA - 1);
	struct cp_node *n = ctx;
	struct cp_sock *s = &n->sock[conn];
	const struct cp_gate *g = &n->gate[conn];

	if (n->dead || (g->here && g->in != DSERVER_LOCAL))
		return;
	if (!s->here) {
		if (!n->w->harsh)
			cp_fail(n->w, "n%u resets c%u", n->index, conn);
		return;
	}
	if (s->frozen)
		return;
	if (ack > s->una && ack <= s->end)
		s->una = ack;
	s->gap |= seq > s->next;
	if (seq == s->next && arg & HAS_DATA)
		s->next++;
	if (!g->here || g->pass)
		cp_after(n->w, cp_delay(n->w), ack_arrives, n->w, (uint64_t)conn << 32 | s->next);
	cp_app_reads(n, conn);
}

static void contact_steers(void *ctx, uint64_t arg)
{
	struct cp_world *w = ctx;

	cp_after(w, cp_delay(w), sock_receives, &w->node[w->node[0].table[arg >> 48]], arg);
}

/* All that is not acknowledged, again and again; a bare acknowledgement else. */
void cp_client_tick(void *ctx, uint64_t conn)
{
	struct cp_world *w = ctx;
	struct cp_client *c = &w->client[conn];

	if (c->sent == c->request * CP_ASK && chance_hit(&w->rng, CHANCE_CERTAIN / 2))
		c->sent += CP_ASK;
	for (uint32_t i = c->acked; i <= c->sent; i++) {
		if (i < c->sent || i == c->acked)
			cp_after(w, cp_delay(w), contact_steers, w,
				 packet((uint32_t)conn, i, c->got) | (i < c->sent ? HAS_DATA : 0));
	}
	cp_after(w, chance_exp(&w->rng, RESEND_NS), cp_client_tick, w, conn);
}

/* An observer sees every segment, also those that the client discards. */
static void transmit(struct cp_node *n, uint32_t conn, uint32_t at, uint32_t segment)
{
	uint32_t *seen = &n->w->on_wire[conn][at];

	if (n->w->exclusive && *seen && *seen != segment)
		cp_fail(n->w, "n%u uses nonce %u of c%u again: record %x after %x", n->index, at,
			conn, segment, *seen);
	*seen = segment;
	cp_after(n->w, cp_delay(n->w), client_receives, n->w,
		 (uint64_t)conn << 56 | (uint64_t)at << 32 | segment);
}

/* What was written and not acknowledged. */
void cp_sock_tick(void *ctx, uint64_t arg)
{
	uint32_t conn = (uint32_t)(arg >> 32);
	struct cp_node *n = ctx;
	struct cp_sock *s = &n->sock[conn];
	const struct cp_gate *g = &n->gate[conn];

	if (n->dead || !s->here || s->life != (uint32_t)arg)
		return;
	for (uint32_t i = s->una; i < s->end && !s->frozen && (!g->here || g->pass); i++)
		transmit(n, conn, i, s->out[i % (2 * CP_REPLY)]);
	cp_after(n->w, chance_exp(&n->w->rng, RESEND_NS), cp_sock_tick, n, arg);
}

void cp_sock_begin(struct cp_node *n, uint32_t conn)
{
	struct cp_sock *s = &n->sock[conn];

	s->here = true;
	s->life++;
	cp_after(n->w, 1, cp_sock_tick, n, (uint64_t)conn << 32 | s->life);
}
