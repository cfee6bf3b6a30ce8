// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A keeper goes on with a connection whose owner was given up:
 *
 *	gate HOLD; ds-claim -> contact node, which steers to this one
 *	a socket as in the copy; gate LOCAL; the client is asked where it is
 *	gate HOLD; the socket anew, with what is known now; the application keeps it
 *	gate LOCAL, thaw: it goes on
 *
 * Nothing is written down: when the keeper dies as well the connection is lost.
 */
#include "internal.h"

#include <errno.h>

/* How often a claim is repeated, a client is looked at, and asked again. */
#define CLAIM_NS	      (500 * ENV_MS)
#define LOOK_NS		      (10 * ENV_MS)
#define ASK_NS		      (600 * ENV_MS)
/* A contact node that does not answer, and a client, are given so long. */
#define GIVE_UP_NS	      (10 * ENV_SEC)
/*
 * What a client has sent and nobody has acknowledged it sends again, each time after twice the time:
 * so at the latest when as much time has passed as from the crash until now.
 */
#define RETRANSMITTED_NS      (DSERVER_FAIL_NS + 2 * ENV_SEC)
/* The same after a fast failover, without what depends on the round trip. */
#define RETRANSMITTED_FAST_NS (800 * ENV_MS)

static void rescue_next(struct dserver *d);

/* A backup's copy passes through its states in order. */
static void rescue_advance(struct copy *c, enum copy_state state)
{
	xassert(state == c->state + 1);
	c->state = state;
}

static bool under_way(const struct copy *c)
{
	return c->state >= COPY_CLAIM && c->state <= COPY_HAND;
}

/* Its gate goes, and the socket, when no program has that yet. A move of it may need the gate. */
static void rescue_clear(struct copy *c)
{
	const struct move *m = move_find_conn(c->d, &c->conn);

	/* A gate that holds cannot go, neither now nor when a former move from here ends. */
	if (under_way(c) && (!m || move_outgoing(m->state)))
		OPS(c->d, gate_set, &c->conn, DSERVER_DROP, false, 0);
	if (c->state == COPY_ASK || c->state == COPY_HAND)
		OPS(c->d, drop, &c->tx);
	if (c->state != COPY_ORPHAN && (!m || !move_owns_gate(m->state)))
		OPS(c->d, gate_del, &c->conn);
}

/* Its clients get a reset with their next segment. */
static void rescue_fail(struct copy *c, const char *why)
{
	struct dserver *d = c->d;

	env_log(d->c.env, ENV_WARN, ENV_SUB_DSERVER, "a connection of a dead member is lost: %s",
		why);
	rescue_clear(c);
	d->stats.unrescued++;
	d->rescues--;
	copy_free(c);
	rescue_next(d);
}

/* Its socket is nobody's yet. */
bool rescue_under_way(struct dserver *d, const struct dserver_conn *conn)
{
	const struct copy *c = copy_find(d, conn, false);

	return c && under_way(c);
}

/* Another one has gone on with it, who had a newer copy, or it has moved there. */
void rescue_overtaken(struct copy *c)
{
	struct dserver *d = c->d;

	rescue_clear(c);
	d->rescues -= under_way(c);
	copy_free(c);
	rescue_next(d);
}

static void send_claim(struct copy *c)
{
	struct dserver *d = c->d;
	struct vip *v = vip_find(d, &c->conn.vip);
	struct buf out = buf_of(d->msg, MSG_BUF_LEN);
	struct wire_ds_claim m = { .vip = c->conn.vip,
				   .server = c->conn.server,
				   .client = c->conn.client,
				   .owner = c->member,
				   .epoch = c->epoch,
				   .version = c->version,
				   .authority = c->authority,
				   .has_authority = c->authority != 0 };

	copy_timer(c, CLAIM_NS);
	if (!v)
		return;
	if (v->group.self_contact)
		rescue_claimed(c, claim_judge(d, &d->c.self, &m));
	else if (!wire_ds_claim_encode(&m, &out))
		env_send(d->c.env, &v->group.contact, ENV_STREAM, buf_bytes(&out));
}

static void rescue_begin(struct copy *c)
{
	struct dserver *d = c->d;

	d->rescues++;
	c->until_ns = env_now(d->c.env) + GIVE_UP_NS;
	for (int i = 0; i < 2; i++) {
		uint64_t r = env_random(d->c.env);

		memcpy(c->tx.b + 8 * i, &r, sizeof(r));
	}
	copy_unfence(d, &c->conn);
	/* The first packet that is steered here must not meet a TCP without the socket. */
	if (OPS(d, gate_set, &c->conn, DSERVER_HOLD, false, 0))
		rescue_fail(c, "the kernel refused the gate");
	else
		send_claim(c);
}

static void rescue_next(struct dserver *d)
{
	struct copy *c;

	cds_list_for_each_entry(c, &d->orphans, orphan) {
		if (d->rescues >= DSERVER_RESCUE_MAX)
			return;
		if (c->state != COPY_ORPHAN)
			continue;
		/* Not from here: this may be inside of a walk over all. */
		rescue_advance(c, COPY_CLAIM);
		d->rescues++;
		c->until_ns = 0;
		copy_timer(c, 0);
	}
}

void rescue_orphan(struct copy *c, bool fast)
{
	const struct copy *own = copy_find(c->d, &c->conn, true);

	/* It has come here since, and nobody could say that the copy is void. */
	if (own && own->state == COPY_OWN && !own->given) {
		copy_free(c);
		return;
	}
	rescue_advance(c, COPY_ORPHAN);
	cds_list_add_tail(&c->orphan, &c->d->orphans);
	c->fast = fast;
	c->orphaned_ns = env_now(c->d->c.env);
	rescue_next(c->d);
}

void rescue_claimed(struct copy *c, uint32_t error)
{
	struct dserver *d = c->d;
	uint64_t now = env_now(d->c.env);
	struct bytes record, app;
	struct dserver_why why;

	if (c->state != COPY_CLAIM)
		return;
	if (error == EALREADY) {
		rescue_overtaken(c);
		return;
	}
	if (error) {
		rescue_fail(c, "the contact node refuses it");
		return;
	}
	if (c->authority && now - c->orphaned_ns > CLAIM_KEPT_NS / 2) {
		rescue_fail(c, "the contact node may have discarded an earlier grant to its owner");
		return;
	}
	copy_load(c, &record, &app);
	if (OPS(d, revive, &c->tx, record, now - c->heard_ns, &why)) {
		rescue_fail(c, why.text);
		return;
	}
	rescue_advance(c, COPY_ASK);
	c->until_ns = now + GIVE_UP_NS;
	c->asked_ns = 0;
	OPS(d, gate_set, &c->conn, DSERVER_LOCAL, true, 0);
	rescue_timer(c);
}

/* Now it is known what the client has, and what of its own it will not send again. */
static void rescue_hand(struct copy *c, uint32_t missing)
{
	struct dserver *d = c->d;
	struct buf out = buf_of(d->msg, MSG_BUF_LEN);
	static const struct xos_addr nobody;
	const struct group_member *owner;
	struct bytes record, app;
	struct dserver_why why;
	struct vip *v;
	int err;

	OPS(d, gate_set, &c->conn, DSERVER_HOLD, false, 0);
	err = OPS(d, remake, &c->tx, missing, &out, &why);
	if (err) {
		rescue_fail(c, why.text);
		return;
	}
	copy_load(c, &record, &app);
	err = copy_store(c, buf_bytes(&out), app);
	if (err) {
		rescue_fail(c, "no memory for its record");
		return;
	}
	copy_load(c, &record, &app);
	rescue_advance(c, COPY_HAND);
	copy_timer(c, GIVE_UP_NS);
	v = vip_find(d, &c->conn.vip);
	owner = v ? group_find_number(&v->group, c->member) : NULL;
	if (OPS(d, rescue, &c->tx, &c->conn, owner ? &owner->addr : &nobody, app, missing))
		rescue_fail(c, "no application takes it");
}

/*
 * Has the client had time to retransmit the @ahead bytes that are missing here? If they do not come,
 * the owner had acknowledged them. Giving up too early costs the client an error, never data.
 */
static bool retransmitted(struct copy *c, uint32_t ahead, uint64_t now)
{
	uint64_t begun = c->until_ns - GIVE_UP_NS;

	if (!c->ahead)
		c->patience_ns =
			RETRANSMITTED_FAST_NS + (begun - c->orphaned_ns) + 4 * (now - begun);
	if (ahead != c->ahead)
		c->ahead_ns = now;
	c->ahead = ahead;
	return now >= begun + RETRANSMITTED_NS || (c->fast && now >= c->ahead_ns + c->patience_ns);
}

static void rescue_look(struct copy *c)
{
	uint64_t now = env_now(c->d->c.env);
	struct dserver_where w = { .answered = false };
	bool ask = now - c->asked_ns >= ASK_NS;

	if (OPS(c->d, where, &c->tx, ask, &w)) {
		rescue_fail(c, "its socket has failed");
		return;
	}
	if (ask)
		c->asked_ns = now;
	if (MUTANT(dserver_client_unasked))
		rescue_hand(c, 0);
	else if (w.answered && (!w.ahead || w.gap || retransmitted(c, w.ahead, now)))
		rescue_hand(c, w.ahead);
	else if (now >= c->until_ns)
		rescue_fail(c, "its client does not respond, or has received more than was copied");
	else
		copy_timer(c, LOOK_NS);
}

void rescue_timer(struct copy *c)
{
	struct dserver *d = c->d;

	switch (c->state) {
	case COPY_CLAIM:
		if (!c->until_ns) {
			d->rescues--;
			rescue_begin(c);
		} else if (env_now(d->c.env) >= c->until_ns) {
			rescue_fail(c, "the contact node does not respond");
		} else {
			send_claim(c);
		}
		break;
	case COPY_ASK:
		rescue_look(c);
		break;
	case COPY_HAND:
		rescue_fail(c, "the application did not respond");
		break;
	case COPY_DONE:
		rescue_clear(c);
		copy_free(c);
		break;
	default:
		break;
	}
}

void rescue_parked(struct dserver *d, const struct xos_id *tx, int err)
{
	struct bytes record, app;
	struct dserver_why why;
	struct copy *c;

	cds_list_for_each_entry(c, &d->orphans, orphan) {
		if (c->state == COPY_HAND && xos_id_eq(&c->tx, tx))
			break;
	}
	if (&c->orphan == &d->orphans)
		return;
	if (err) {
		rescue_fail(c, "no application takes it");
		return;
	}
	copy_load(c, &record, &app);
	OPS(d, gate_set, &c->conn, DSERVER_LOCAL, true, 0);
	if (OPS(d, thaw, &c->tx, record, &why))
		env_log(d->c.env, ENV_ERR, ENV_SUB_DSERVER, "thaw: %s", why.text);
	OPS(d, tune, &c->conn, record);
	OPS(d, go, &c->tx, c->term + 1);
	d->stats.rescued++;
	d->rescues--;
	rescue_advance(c, COPY_DONE);
	cds_list_del_init(&c->orphan);
	copy_timer(c, DSERVER_RETRY_NS);
	rescue_next(d);
}

/* --- after a restart --------------------------------------------------------------------- */

/* The kernel cannot be asked from here. */
static void gate_found(void *arg, const struct dserver_conn *conn, enum dserver_gate in)
{
	static const enum copy_state before[] = {
		[DSERVER_LOCAL] = COPY_DONE,
		[DSERVER_HOLD] = COPY_CLAIM,
		[DSERVER_DROP] = COPY_FENCED,
	};
	struct dserver *d = arg;
	const struct move *m = move_find_conn(d, conn);

	/* A move from here never holds: what has just left was to come back by a rescue. */
	if (m && (in != DSERVER_HOLD || !move_outgoing(m->state)))
		return;
	/* One that diverts is a move's whose record is lost: its program knows more (donor_stray()). */
	if (in != DSERVER_DIVERT && !copy_find(d, conn, in == DSERVER_DROP))
		copy_new(d, conn, before[in]);
}

/*
 * Gates that no record tells of: an earlier life was taking these connections over, or had lost them to
 * others, from whom what is here must be kept for a while longer.
 */
void rescue_recover(struct dserver *d)
{
	struct copy *c, *next;

	/* What cannot be told now a later life will find. */
	if (!MUTANT(dserver_gates_left))
		OPS(d, gates, gate_found, d);
	cds_list_for_each_entry_safe(c, next, &d->copies, all) {
		if (c->state == COPY_FENCED) {
			copy_timer(c, DSERVER_LINGER_NS);
			continue;
		}
		rescue_clear(c);
		copy_free(c);
	}
}
