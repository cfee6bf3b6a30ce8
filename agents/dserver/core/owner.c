// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Keeps the owner of a copied connection and its backup from both serving it. Before a move the
 * backup confirms that its copy is void. After a suspicion the owner asks the contact node whether
 * it may retain the connection. When the program dies, the owner yields to the backup.
 */
#include "internal.h"

#include <errno.h>

/* Interval of retransmissions. */
#define OWNER_RETRY_NS (200 * ENV_MS)

static struct copy *own_of(struct dserver *d, const struct dserver_conn *conn)
{
	struct copy *c = copy_find(d, conn, true);

	return c && c->state == COPY_OWN && !c->given ? c : NULL;
}

/* Does this node take itself for the owner? A later fence would then hit a connection that arrives. */
bool owner_has(struct dserver *d, const struct dserver_conn *conn)
{
	return own_of(d, conn);
}

/* --- moves ------------------------------------------------------------------------------- */

/* Is a move about to take the connection from its program? */
bool owner_moving(const struct copy *c)
{
	const struct move *m = move_find_conn(c->d, &c->conn);

	return m && (m->state == DONOR_STORE || m->state == DONOR_RELEASE);
}

/* Make no further copy until the backup can no longer resume the connection. */
void owner_revoke(struct copy *c)
{
	if (c->state != COPY_OWN || c->step != OWN_COPYING || !c->member)
		return;
	c->step = OWN_VOIDING;
	c->stored = false;
	c->void_number = env_random(c->d->c.env);
	copy_timer(c, 0);
}

/* A move of the connection has been prepared. donor_proceed() follows if it has to wait. */
void owner_void(struct dserver *d, const struct dserver_conn *conn)
{
	struct copy *c = own_of(d, conn);

	if (c && !MUTANT(dserver_void_unconfirmed))
		owner_revoke(c);
}

bool owner_may_move(struct dserver *d, const struct dserver_conn *conn)
{
	const struct copy *c = copy_find(d, conn, true);

	if (!c || c->given)
		return true;
	return c->state == COPY_OWN && (c->step == OWN_COPYING || c->step == OWN_VOID);
}

/* The keeper has confirmed, or the contact node would no longer grant its claim. */
void owner_voided(struct copy *c, uint64_t number)
{
	if (c->given || c->step != OWN_VOIDING || number != c->void_number)
		return;
	if (c->exclusive)
		c->member = 0;
	if (!owner_moving(c)) {
		owner_stays(c->d, &c->conn);
		return;
	}
	c->step = OWN_VOID;
	/* The move continues from the timer, because this may be inside a walk over all copies. */
	copy_timer(c, 0);
}

/* No move follows: the connection needs a copy again. */
void owner_stays(struct dserver *d, const struct dserver_conn *conn)
{
	struct copy *c = own_of(d, conn);

	if (!c || (c->step != OWN_VOIDING && c->step != OWN_VOID))
		return;
	c->step = OWN_COPYING;
	copy_again(c);
}

/* --- suspicion --------------------------------------------------------------------------- */

static void send_retain(struct copy *c, const struct vip *v)
{
	struct dserver *d = c->d;
	struct buf out = buf_of(d->msg, MSG_BUF_LEN);
	struct wire_ds_claim m = { .vip = c->conn.vip,
				   .server = c->conn.server,
				   .client = c->conn.client,
				   .owner = member_number(d, &c->conn.vip, &d->c.self),
				   .epoch = c->epoch,
				   .authority = c->authority,
				   .has_authority = c->exclusive && c->member,
				   .retain = true };

	if (MUTANT(dserver_retain_unasked))
		owner_retained(c, 0);
	/* The standby would not know of this node's grant to itself. */
	else if (m.has_authority &&
		 exclusive_any_authority(v, group_find_number(&v->group, m.owner)))
		owner_retained(c, ESTALE);
	else if (v->group.self_contact)
		owner_retained(c, claim_judge(d, &d->c.self, &m));
	else if (!wire_ds_claim_encode(&m, &out))
		env_send(d->c.env, &v->group.contact, ENV_STREAM, buf_bytes(&out));
}

/* This node's epoch has risen, so the backup may be taking the connection over. */
void owner_retain(struct copy *c)
{
	if (c->step == OWN_RETAINING)
		return;
	c->step = OWN_RETAINING;
	copy_timer(c, 0);
}

void owner_retained(struct copy *c, uint32_t error)
{
	const struct vip *v = vip_find(c->d, &c->conn.vip);
	const struct group_member *self = v ? group_find_addr(&v->group, &c->d->c.self) : NULL;
	struct move *m = move_find_conn(c->d, &c->conn);

	/* ENOENT: the recipient is not the contact node. */
	if (c->state != COPY_OWN || c->given || c->step != OWN_RETAINING || error == ENOENT)
		return;
	if (error || !self) {
		copy_fence(c);
		return;
	}
	c->d->stats.retained++;
	c->epoch = self->epoch;
	c->member = 0;
	/* Its backup has no copy any more, and the acceptor knows its term. */
	if (m && m->state == DONOR_RELEASE) {
		c->step = OWN_VOID;
		copy_timer(c, 0);
		return;
	}
	/* The next copy must outrank the one that the backup is claiming in vain. */
	c->term++;
	c->step = OWN_COPYING;
	copy_again(c);
	if (m && !move_owns_gate(m->state))
		donor_cancel(m, -ESTALE, "this member was suspected during the move");
}

static void send_void(struct copy *c, const struct vip *v)
{
	send_uncopy(c, c->member, true);
	if (c->exclusive && (exclusive_ruled_out(v, c) || MUTANT(dserver_revoke_unconfirmed)))
		owner_voided(c, c->void_number);
}

void owner_retry(struct copy *c)
{
	const struct vip *v = vip_find(c->d, &c->conn.vip);
	struct move *m = move_find_conn(c->d, &c->conn);

	if (c->step == OWN_VOID) {
		if (c->waits)
			copy_again(c);
		if (m)
			donor_proceed(m);
		return;
	}
	copy_timer(c, OWNER_RETRY_NS);
	if (v && c->step == OWN_VOIDING)
		send_void(c, v);
	else if (v)
		send_retain(c, v);
}

/* --- death of the program ---------------------------------------------------------------- */

bool dserver_abandon(struct dserver *d, const struct dserver_conn *conn)
{
	const struct move *m = move_find_conn(d, conn);
	struct vip *v = vip_find(d, &conn->vip);
	struct copy *c = own_of(d, conn);

	/* A move from here needs the gate, and ends by itself when the program is gone. */
	if (!v || !c || !c->member || !c->stored || (m && m->state == DONOR_RELEASE)) {
		dserver_uncopy(d, conn);
		return false;
	}
	/* Without the gate, the socket is silent all the same; a segment may draw a reset. */
	copy_silence(c);
	if (!v->abandoned || c->epoch > v->abandoned_epoch)
		v->abandoned_epoch = c->epoch;
	v->abandoned = true;
	vip_report_soon(v);
	return true;
}
