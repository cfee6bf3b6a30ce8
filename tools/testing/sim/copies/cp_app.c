// SPDX-License-Identifier: GPL-2.0-or-later
/* A program that copies as vnoded does, and the operations that the core asks for. */
#include <errno.h>

#include <common/base/assert.h>
#include <common/base/be.h>

#include "chance.h"
#include "cp.h"

#define LOG_NS	  (200 * ENV_MS)
#define SAYS_LOST 0xff

/* As of a connection on the way: place of its socket, then what is under way. */
enum { R_CONN, R_NEXT, R_UNA, R_END, R_OUT, R_WORDS = R_OUT + 2 * CP_REPLY };

static void copy_ended(struct cp_node *n, uint32_t conn);

static void put_reply(struct cp_sock *s, uint32_t node)
{
	uint32_t sealer = (s->life * CP_NODES + node) << CP_SEALER;
	uint32_t n = s->lost ? 1 : CP_REPLY;

	for (uint32_t i = 0; i < n; i++)
		s->out[(s->end + i) % (2 * CP_REPLY)] = sealer | s->request << 8 |
							(s->lost ? SAYS_LOST : i);
}

/* How another machine is to go on: what was read comes again, what will be written is under way. */
void cp_app_copy(struct cp_node *n, uint32_t conn)
{
	struct cp_sock *s = &n->sock[conn];
	bool replies = s->phase == CP_COPIES_REPLY;
	uint32_t end = s->end + (replies ? (s->lost ? 1 : CP_REPLY) : 0);
	uint8_t record[4 * R_WORDS], app[8];
	struct dserver_kept last = s->kept;
	struct dserver_conn c;
	int err;

	if (replies)
		put_reply(s, n->index);
	be32_store(record + 4 * R_CONN, conn);
	be32_store(record + 4 * R_NEXT, s->next);
	be32_store(record + 4 * R_UNA, s->una);
	be32_store(record + 4 * R_END, end);
	for (uint32_t i = 0; i < 2 * CP_REPLY; i++)
		be32_store(record + 4 * (R_OUT + i), s->out[i]);
	be32_store(app, s->request + replies);
	be32_store(app + 4, s->read + (replies ? CP_ASK : 0));
	cp_conn(conn, &c);
	last.exclusive = n->w->exclusive;
	err = dserver_copy(n->core, &c, ++s->copy,
			   bytes_of(record, s->too_long ? 0 : sizeof(record)),
			   bytes_of(app, sizeof(app)), &last);
	if (!err)
		return;
	if (!n->w->harsh)
		cp_fail(n->w, "n%u finds nobody to copy c%u to", n->index, conn);
	else if (err == -ESTALE || last.keeper)
		s->here = false;
	else
		copy_ended(n, conn);
}

/* Through the log, where the request has a key: connection and number. */
static void executed(void *ctx, uint64_t arg)
{
	uint32_t conn = (uint32_t)(arg >> 32);
	struct cp_node *n = ctx;
	struct cp_sock *s = &n->sock[conn];

	/* It is in the log whatever has become of who asked. */
	if (!n->w->done[conn][arg & 0xffff])
		n->w->done[conn][arg & 0xffff]++;
	if (n->dead || !s->here || s->phase != CP_EXECUTES || s->request != (arg & 0xffff))
		return;
	s->phase = CP_COPIES_REPLY;
	s->lost = false;
	s->too_long = n->w->harsh && !rng_below(&n->w->rng, 3);
	cp_app_copy(n, conn);
	cp_leave(n);
}

void cp_app_reads(struct cp_node *n, uint32_t conn)
{
	struct cp_sock *s = &n->sock[conn];

	if (s->frozen || !xos_id_is_zero(&s->tx) || s->phase != CP_READS ||
	    s->next < s->read + CP_ASK)
		return;
	s->phase = CP_COPIES_ASK;
	cp_app_copy(n, conn);
	cp_leave(n);
}

static void copy_again(void *ctx, uint64_t arg)
{
	uint32_t conn = (uint32_t)(arg >> 32);
	struct cp_node *n = ctx;

	if (n->dead || !n->sock[conn].here || n->sock[conn].life != (uint32_t)arg)
		return;
	cp_app_copy(n, conn);
	cp_leave(n);
}

/* The copy is safe, or there is none: the program continues. */
static void copy_ended(struct cp_node *n, uint32_t conn)
{
	struct cp_sock *s = &n->sock[conn];

	if (s->phase == CP_COPIES_ASK) {
		s->phase = CP_EXECUTES;
		cp_after(n->w, chance_exp(&n->w->rng, LOG_NS), executed, n,
			 (uint64_t)conn << 32 | s->request);
	} else if (s->phase == CP_COPIES_REPLY) {
		s->end += s->lost ? 1 : CP_REPLY;
		s->read += CP_ASK;
		s->request++;
		s->phase = CP_READS;
		s->too_long = false;
	}
}

static void op_copied(void *ctx, const struct dserver_conn *c, uint64_t number, int err,
		      const struct dserver_kept *kept)
{
	struct cp_node *n = ctx;
	uint32_t conn = cp_index(c);
	struct cp_sock *s = &n->sock[conn];

	if (!s->here)
		return;
	if (n->w->exclusive && number == s->copy)
		s->kept = *kept;
	if (err == -ESTALE) {
		cp_say(n->w, "n%u closes c%u, which others have", n->index, conn);
		s->here = false;
	} else if (number == s->copy && err) {
		cp_after(n->w, 1, copy_again, n, (uint64_t)conn << 32 | s->life);
	} else if (number == s->copy) {
		copy_ended(n, conn);
	}
}

static bool op_rescues(void *ctx, const struct xos_addr *server)
{
	return true;
}

static struct cp_sock *by_tx(struct cp_node *n, const struct xos_id *tx)
{
	for (uint32_t c = 0; c < CP_CONNS; c++) {
		if (n->sock[c].here && xos_id_eq(&n->sock[c].tx, tx))
			return &n->sock[c];
	}
	return NULL;
}

static void load(struct cp_sock *s, struct bytes record)
{
	xassert(record.len == 4 * R_WORDS);
	s->next = be32_load(record.data + 4 * R_NEXT);
	s->una = be32_load(record.data + 4 * R_UNA);
	s->end = be32_load(record.data + 4 * R_END);
	for (uint32_t i = 0; i < 2 * CP_REPLY; i++)
		s->out[i] = be32_load(record.data + 4 * (R_OUT + i));
}

static int op_revive(void *ctx, const struct xos_id *tx, struct bytes record, uint64_t age_ns,
		     struct dserver_why *why)
{
	uint32_t conn = be32_load(record.data + 4 * R_CONN);
	struct cp_node *n = ctx;
	struct cp_sock *s = &n->sock[conn];

	*why = (struct dserver_why){ "the socket exists" };
	if (s->here && n->w->harsh)
		return -EADDRINUSE;
	if (s->here)
		cp_fail(n->w, "n%u revives c%u, which it has", n->index, conn);
	*s = (struct cp_sock){ .life = s->life, .tx = *tx };
	load(s, record);
	cp_sock_begin(n, conn);
	return 0;
}

static void client_says(void *ctx, uint64_t arg)
{
	uint32_t conn = (uint32_t)(arg >> 32);
	struct cp_node *n = ctx;
	struct cp_sock *s = &n->sock[conn];

	if (n->dead || !s->here || s->life != (uint32_t)arg || s->answered)
		return;
	s->answered = true;
	s->client_next = n->w->client[conn].sent;
	/* What is behind all that was said here makes no sense to TCP. Nonces must not rely on it. */
	if (n->w->client[conn].got > s->end && !n->w->harsh)
		cp_fail(n->w, "n%u goes on with an old copy of c%u", n->index, conn);
}

static int op_where(void *ctx, const struct xos_id *tx, bool ask, struct dserver_where *out)
{
	struct cp_node *n = ctx;
	struct cp_sock *s = by_tx(n, tx);

	if (!s)
		return -EBADF;
	if (ask)
		cp_after(n->w, 2 * cp_delay(n->w), client_says, n,
			 (uint64_t)(s - n->sock) << 32 | s->life);
	out->answered = s->answered;
	out->ahead = s->answered && s->client_next > s->next ? s->client_next - s->next : 0;
	out->gap = s->gap;
	return 0;
}

static int op_remake(void *ctx, const struct xos_id *tx, uint32_t missing, struct buf *out,
		     struct dserver_why *why)
{
	struct cp_node *n = ctx;
	struct cp_sock *s = by_tx(n, tx);
	uint8_t record[4 * R_WORDS] = { 0 };

	if (!s)
		return -EBADF;
	s->next += missing;
	s->frozen = true;
	be32_store(record + 4 * R_CONN, (uint32_t)(s - n->sock));
	return buf_append(out, record, sizeof(record));
}

static void app_parked(void *ctx, uint64_t arg)
{
	struct cp_node *n = ctx;
	struct xos_id tx = n->sock[arg].tx;

	if (n->dead || !n->sock[arg].here)
		return;
	dserver_parked(n->core, &tx, 0);
	cp_leave(n);
}

static int op_rescue(void *ctx, const struct xos_id *tx, const struct dserver_conn *c,
		     const struct xos_addr *peer, struct bytes app, uint32_t missing)
{
	uint32_t conn = cp_index(c);
	struct cp_node *n = ctx;
	struct cp_sock *s = &n->sock[conn];

	xassert(app.len == 8);
	s->request = be32_load(app.data);
	s->read = be32_load(app.data + 4);
	s->lost = missing > 0;
	cp_after(n->w, cp_delay(n->w), app_parked, n, conn);
	return 0;
}

static int op_thaw(void *ctx, const struct xos_id *tx, struct bytes record, struct dserver_why *why)
{
	struct cp_sock *s = by_tx(ctx, tx);

	if (!s)
		return -EBADF;
	s->frozen = false;
	return 0;
}

static void op_go(void *ctx, const struct xos_id *tx, uint32_t term)
{
	struct cp_node *n = ctx;
	struct cp_sock *s = by_tx(n, tx);
	uint32_t conn = (uint32_t)(s - n->sock);

	s->tx = (struct xos_id){ .b = { 0 } };
	s->kept.term = n->w->exclusive ? term : 0;
	cp_say(n->w, "n%u goes on with c%u%s", n->index, conn,
	       s->lost ? ", a request is lost" : "");
	if (s->lost)
		s->phase = CP_COPIES_REPLY;
	/* Not from inside the core. */
	cp_after(n->w, 1, copy_again, n, (uint64_t)conn << 32 | s->life);
}

static void op_drop(void *ctx, const struct xos_id *tx)
{
	struct cp_sock *s = by_tx(ctx, tx);

	if (s)
		s->here = false;
}

static int op_gate_set(void *ctx, const struct dserver_conn *conn, enum dserver_gate in, bool pass,
		       uint32_t member)
{
	((struct cp_node *)ctx)->gate[cp_index(conn)] =
		(struct cp_gate){ .here = true, .in = in, .pass = pass };
	return 0;
}

static int op_gate_del(void *ctx, const struct dserver_conn *conn)
{
	((struct cp_node *)ctx)->gate[cp_index(conn)].here = false;
	return 0;
}

static int op_client_set(void *ctx, const struct dserver_conn *conn, uint32_t member)
{
	struct cp_node *n = ctx;

	cp_say(n->w, "n%u steers c%u to n%u", n->index, cp_index(conn), member - 1);
	n->w->node[0].table[cp_index(conn)] = member - 1;
	return 0;
}

/* What a member has that is given nothing any more goes to another one, whose TCP resets it. */
static void op_group_changed(void *ctx, const struct group *g)
{
	struct cp_node *n = ctx;

	for (uint32_t c = 0; !n->index && c < CP_CONNS; c++) {
		const struct group_member *m = group_find_number(g, n->table[c] + 1);

		if (m && group_given(g, m) == WIRE_DS_MEMBER_STATE_DOWN)
			n->table[c] = n->table[c] % (CP_NODES - 1) + 1;
	}
}

/* Host CP_NODES is the router. */
static void answer_arrives(void *ctx, uint64_t host)
{
	struct xos_addr addr = cp_addr((uint32_t)host);
	struct cp_node *n = ctx;

	if (n->dead)
		return;
	dserver_host_answers(n->core, host < CP_NODES ? addr.ip : NULL);
	cp_leave(n);
}

static void op_probe(void *ctx, const struct xos_addr *member)
{
	uint32_t host = member ? member->ip[15] - 1U : CP_NODES;
	struct cp_node *n = ctx;

	/* A router that both sides of a partition reach lets each have a contact node. */
	if (member ? !n->w->node[host].dead && n->w->node[host].cut == n->cut : n->w->standby)
		cp_after(n->w, cp_delay(n->w), answer_arrives, n, host);
}

static void op_front(void *ctx, const struct xos_addr *vip, bool on)
{
}

/* This world has no clients' network. */
static void op_beacon(void *ctx, const struct xos_addr *vip, struct bytes msg)
{
}

static void op_locate(void *ctx, const struct xos_addr *vip)
{
}

static int op_conns(void *ctx, const struct xos_addr *vip, dserver_conn_fn fn, void *arg)
{
	return 0;
}

/* Contact node and standby share one table here. */
static int op_clients(void *ctx, const struct xos_addr *vip, dserver_client_fn fn, void *arg)
{
	return 0;
}

static int op_gates(void *ctx, dserver_gate_fn fn, void *arg)
{
	const struct cp_node *n = ctx;
	struct dserver_conn conn;

	for (uint32_t c = 0; c < CP_CONNS; c++) {
		cp_conn(c, &conn);
		if (n->gate[c].here)
			fn(arg, &conn, n->gate[c].in);
	}
	return 0;
}

static void op_tune(void *ctx, const struct dserver_conn *conn, struct bytes record)
{
}

/* Clients here never wait in silence. */
static void op_notify(void *ctx, const struct dserver_conn *conn)
{
}

/* Moves are the other simulation's. */
const struct dserver_ops cp_ops = {
	.gate_set = op_gate_set,
	.gate_del = op_gate_del,
	.gates = op_gates,
	.client_set = op_client_set,
	.clients = op_clients,
	.front = op_front,
	.probe = op_probe,
	.beacon = op_beacon,
	.locate = op_locate,
	.conns = op_conns,
	.thaw = op_thaw,
	.go = op_go,
	.drop = op_drop,
	.tune = op_tune,
	.group_changed = op_group_changed,
	.copied = op_copied,
	.rescues = op_rescues,
	.revive = op_revive,
	.where = op_where,
	.remake = op_remake,
	.rescue = op_rescue,
	.notify = op_notify,
};
