// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Copies of connections. The owner of a connection has another member, the keeper, keep what is
 * needed to go on with it. An application lets nothing out that is not in a copy, so the keeper, who
 * refuses copies of what it has taken over, is also what stops an owner that was only thought dead.
 */
#include "internal.h"

#include <errno.h>

void copies_init(struct dserver *d)
{
	struct arena *a = d->c.arena;

	pool_init(&d->copy, a, sizeof(struct copy), DSERVER_COPY_MAX);
	index_init(&d->by_copy, arena_alloc(a, COPY_BUCKETS * sizeof(void *)), COPY_BUCKETS);
	CDS_INIT_LIST_HEAD(&d->copies);
	CDS_INIT_LIST_HEAD(&d->orphans);
	d->piece = arena_alloc(a, COPY_PIECES * sizeof(*d->piece));
	d->claim = arena_alloc(a, CLAIMS_MAX * sizeof(*d->claim));
}

/* One node may have kept a copy, have taken the connection over, and have others keep its own. */
struct copy *copy_find(struct dserver *d, const struct dserver_conn *conn, bool own)
{
	struct copy *c;

	index_for_each_hash(c, &d->by_copy, dserver_conn_hash(conn), node) {
		if ((c->state <= COPY_FENCED) == own && dserver_conn_eq(&c->conn, conn))
			return c;
	}
	return NULL;
}

void copy_timer(struct copy *c, uint64_t delay_ns)
{
	env_timer_set(c->d->c.env, &c->timer, delay_ns);
}

/* --- what is kept ------------------------------------------------------------------------ */

static struct copy_piece *piece_get(struct dserver *d)
{
	struct copy_piece *p = d->pieces_free;

	if (p)
		d->pieces_free = p->next;
	else if (d->pieces_top < COPY_PIECES)
		p = &d->piece[d->pieces_top++];
	return p;
}

static void pieces_put(struct dserver *d, struct copy_piece *p)
{
	while (p) {
		struct copy_piece *next = p->next;

		p->next = d->pieces_free;
		d->pieces_free = p;
		p = next;
	}
}

/* Bytes follow each other over all pieces; @at counts those that are there. */
static int piece_add(struct dserver *d, struct copy_piece ***end, size_t *at, struct bytes in)
{
	while (in.len) {
		size_t used = *at % COPY_PIECE_LEN, n = COPY_PIECE_LEN - used;

		if (!used) {
			struct copy_piece *p = piece_get(d);

			if (!p)
				return -ENOSPC;
			if (*at)
				*end = &(**end)->next;
			p->next = NULL;
			**end = p;
		}
		n = n < in.len ? n : in.len;
		memcpy((**end)->data + used, in.data, n);
		in.data += n;
		in.len -= n;
		*at += n;
	}
	return 0;
}

/* In the place of what was there; -ENOSPC: nothing is. */
int copy_store(struct copy *c, struct bytes record, struct bytes app)
{
	struct copy_piece **end = &c->data;
	size_t at = 0;
	int err;

	pieces_put(c->d, c->data);
	c->data = NULL;
	err = piece_add(c->d, &end, &at, record);
	if (!err)
		err = piece_add(c->d, &end, &at, app);
	c->record_len = err ? 0 : (uint32_t)record.len;
	c->app_len = err ? 0 : (uint32_t)app.len;
	return err;
}

/* Valid until anything else is read or dumped. */
void copy_load(const struct copy *c, struct bytes *record, struct bytes *app)
{
	size_t len = (size_t)c->record_len + c->app_len, at = 0;
	uint8_t *to = c->d->scratch;

	for (const struct copy_piece *p = c->data; p && at < len; p = p->next) {
		size_t n = len - at < COPY_PIECE_LEN ? len - at : COPY_PIECE_LEN;

		memcpy(to + at, p->data, n);
		at += n;
	}
	xassert(at == len);
	*record = bytes_of(to, c->record_len);
	*app = bytes_of(to + c->record_len, c->app_len);
}

/* --- the table --------------------------------------------------------------------------- */

void copy_free(struct copy *c)
{
	struct dserver *d = c->d;

	d->copies_kept -= c->state >= COPY_KEPT;
	env_timer_cancel(d->c.env, &c->timer);
	pieces_put(d, c->data);
	index_del(&d->by_copy, &c->node);
	cds_list_del(&c->all);
	cds_list_del(&c->orphan);
	pool_put(&d->copy, c);
}

static void say_copied(struct copy *c, int err)
{
	const struct dserver_kept kept = { .keeper = c->member,
					   .term = c->term,
					   .next_epoch = c->epoch + 1,
					   .version = c->version,
					   .authority = c->authority,
					   .exclusive = c->exclusive };

	OPS(c->d, copied, &c->conn, c->number, err, &kept);
}

/* The program is to make a new copy. In any other step than copying, the timer drives that step. */
void copy_again(struct copy *c)
{
	if (c->step == OWN_COPYING)
		env_timer_cancel(c->d->c.env, &c->timer);
	c->waits = false;
	say_copied(c, -EAGAIN);
}

static void copy_fire(void *ctx)
{
	struct copy *c = ctx;

	if (c->state == COPY_FENCED) {
		OPS(c->d, gate_del, &c->conn);
		/* If no backup has resumed the connection, its client may still be waiting. */
		OPS(c->d, notify, &c->conn);
		c->d->stats.notified++;
		copy_free(c);
	} else if (c->given || c->state == COPY_KEPT) {
		copy_free(c);
	} else if (c->state == COPY_OWN && c->step != OWN_COPYING) {
		owner_retry(c);
	} else if (c->state == COPY_OWN) {
		/* Nothing was heard, or all members refused: it is to be sent again. */
		if (!c->member)
			c->refused = 0;
		copy_again(c);
	} else {
		rescue_timer(c);
	}
}

struct copy *copy_new(struct dserver *d, const struct dserver_conn *conn, enum copy_state state)
{
	struct copy *c = pool_get(&d->copy);

	if (!c) {
		d->stats.refused++;
		return NULL;
	}
	c->d = d;
	c->conn = *conn;
	c->state = state;
	c->timer = (struct env_timer){ .fire = copy_fire, .ctx = c };
	index_link(&d->by_copy, &c->node, dserver_conn_hash(conn));
	cds_list_add_tail(&c->all, &d->copies);
	CDS_INIT_LIST_HEAD(&c->orphan);
	d->copies_kept += state >= COPY_KEPT;
	return c;
}

uint32_t dserver_copies(const struct dserver *d)
{
	return d->copies_kept;
}

/* --- the owner --------------------------------------------------------------------------- */

static bool can_keep(const struct dserver *d, const struct group_member *m)
{
	return m && group_can_keep(m) && !xos_addr_eq(&m->addr, &d->c.self);
}

static bool candidate(const struct vip *v, const struct copy *c, const struct group_member *m)
{
	return can_keep(v->d, m) && !(c->exclusive && exclusive_avoids(v, m));
}

/* The same as long as it can, so that there is only one. Connections spread over the members. */
static const struct group_member *keeper_of(const struct vip *v, const struct copy *c)
{
	const struct group_member *m = group_find_number(&v->group, c->member);
	uint32_t n = 0, nth;

	if (can_keep(v->d, m))
		return m;
	for (uint32_t i = 0; i < v->group.n; i++)
		n += candidate(v, c, &v->group.member[i]);
	if (c->refused >= n)
		return NULL;
	nth = (uint32_t)(dserver_conn_hash(&c->conn) + c->refused) % n;
	for (uint32_t i = 0; i < v->group.n; i++) {
		m = &v->group.member[i];
		if (candidate(v, c, m) && !nth--)
			return m;
	}
	return NULL;
}

/* With @confirm, the member replies when its copy is void. */
void send_uncopy(const struct copy *c, uint32_t member, bool confirm)
{
	struct dserver *d = c->d;
	struct buf out = buf_of(d->msg, MSG_BUF_LEN);
	struct vip *v = vip_find(d, &c->conn.vip);
	struct wire_ds_uncopy m = { .vip = c->conn.vip,
				    .server = c->conn.server,
				    .client = c->conn.client,
				    .number = c->void_number,
				    .has_number = confirm,
				    .epoch = c->epoch,
				    .has_epoch = confirm,
				    .authority = c->authority,
				    .has_authority = confirm && c->exclusive,
				    .boot = d->boot,
				    .has_boot = c->exclusive,
				    .sequence = ++d->sequence,
				    .has_sequence = c->exclusive };
	const struct group_member *to = v ? group_find_number(&v->group, member) : NULL;

	if (to && !wire_ds_uncopy_encode(&m, &out))
		env_send(d->c.env, &to->addr, ENV_STREAM, buf_bytes(&out));
}

/*
 * A connection that has moved may have been here before. If the ds-uncopy of that time was lost,
 * its former backup could win the claim against the present one with an old copy.
 */
static void uncopy_others(const struct vip *v, const struct copy *c)
{
	for (uint32_t i = 0; c->term && i < v->group.n; i++) {
		const struct group_member *m = &v->group.member[i];

		if (m->number != c->member && can_keep(v->d, m))
			send_uncopy(c, m->number, false);
	}
}

/* Of copies by this owner: no less than any there is, wherever it is. */
static uint32_t owner_term(struct dserver *d, const struct dserver_conn *conn)
{
	const struct copy *own = copy_find(d, conn, true), *kept = copy_find(d, conn, false);
	const struct move *m = move_find_conn(d, conn);
	uint32_t term = own ? own->term : 0;

	if (m && !move_outgoing(m->state) && m->term > term)
		term = m->term;
	return kept && kept->term >= term ? kept->term + 1 : term;
}

/* Of copies by whom the connection moves to. The donor may make its first copy during the move. */
uint32_t copy_next_term(struct dserver *d, const struct dserver_conn *conn)
{
	return owner_term(d, conn) + 1;
}

/*
 * The move may be finished and forgotten before the program makes its first copy. Without the
 * move's term that copy would lose against the donor's entry, and the connection would be fenced.
 */
static void retain_term(const struct move *m)
{
	struct copy *own = copy_find(m->d, &m->conn, true);

	if (!OPS(m->d, rescues, &m->conn.server) || (own && !own->given) ||
	    MUTANT(dserver_term_ends_with_move))
		return;
	if (!own)
		own = copy_new(m->d, &m->conn, COPY_OWN);
	if (!own)
		return;
	own->given = true;
	own->term = owner_term(m->d, &m->conn);
	copy_timer(own, DSERVER_LINGER_NS);
}

/* A connection has moved here: a copy that this node kept of it is out of date. */
void copy_arrived(struct move *m)
{
	struct copy *kept = copy_find(m->d, &m->conn, false);

	if (kept && kept->state <= COPY_ORPHAN && !MUTANT(dserver_arrival_keeps_copy)) {
		m->term = owner_term(m->d, &m->conn);
		copy_free(kept);
	}
	retain_term(m);
}

/* What this node says as the owner of a connection, also in a new life; NULL without room. */
static struct copy *own_get(struct dserver *d, const struct dserver_conn *conn,
			    struct dserver_kept last)
{
	struct copy *c = copy_find(d, conn, true);
	uint32_t term = owner_term(d, conn);

	if (MUTANT(dserver_keeper_forgotten))
		last = (struct dserver_kept){ .keeper = 0 };
	if (c && !c->given)
		return c;
	if (!c) {
		c = copy_new(d, conn, COPY_OWN);
		if (!c)
			return NULL;
		c->member = last.keeper;
	}
	c->term = last.term > term ? last.term : term;
	c->given = false;
	c->stored = false;
	c->refused = 0;
	c->step = OWN_COPYING;
	return c;
}

/* Return: 1 if a copy may be sent now, 0 if the program has to wait, or a negative errno. */
static int own_admit(struct copy *c, uint64_t number)
{
	if (c->state == COPY_FENCED)
		return -ESTALE;
	c->number = number;
	if (c->step == OWN_VOIDING || c->step == OWN_RETAINING) {
		c->waits = true;
		return 0;
	}
	if (!owner_moving(c))
		return 1;
	c->step = OWN_VOID;
	return -EBUSY;
}

/* Choose the keeper of the next copy. Return: 1, or a negative errno. */
static int own_assign(struct vip *v, struct copy *c, const struct group_member *self, bool fits)
{
	const struct group_member *to = self ? keeper_of(v, c) : NULL;

	if (!to || !fits) {
		send_uncopy(c, c->member, false);
		c->member = 0;
		/* The reason for a refusal may pass without a change of the group. */
		if (c->refused && !env_timer_armed(&c->timer))
			copy_timer(c, DSERVER_ASK_NS);
		return to ? -ENOSPC : -EHOSTDOWN;
	}
	if (c->member != to->number)
		c->stored = false;
	else if (c->exclusive)
		return 1;
	c->member = to->number;
	c->epoch = self->epoch;
	c->version = v->group.version;
	c->authority = exclusive_authority(v);
	return 1;
}

static void send_copy(struct vip *v, struct copy *c, struct bytes record, struct bytes app)
{
	const struct group_member *to = group_find_number(&v->group, c->member);
	struct buf out = buf_of(v->d->msg, MSG_BUF_LEN);
	struct wire_ds_copy m = { .vip = c->conn.vip,
				  .server = c->conn.server,
				  .client = c->conn.client,
				  .number = c->number,
				  .epoch = c->epoch,
				  .version = c->version,
				  .term = c->term,
				  .record = record,
				  .app = app,
				  .has_app = app.len > 0,
				  .boot = v->d->boot,
				  .has_boot = true,
				  .authority = c->authority,
				  .has_authority = c->exclusive,
				  .sequence = ++v->d->sequence,
				  .has_sequence = c->exclusive };

	c->waits = true;
	copy_timer(c, DSERVER_RETRY_NS);
	if (!wire_ds_copy_encode(&m, &out))
		env_send(v->d->c.env, &to->addr, ENV_STREAM, buf_bytes(&out));
	if (MUTANT(dserver_copied_unheard))
		say_copied(c, 0);
}

int dserver_copy(struct dserver *d, const struct dserver_conn *conn, uint64_t number,
		 struct bytes record, struct bytes app, const struct dserver_kept *last)
{
	struct vip *v = vip_find(d, &conn->vip);
	const struct group_member *self;
	struct copy *c = copy_find(d, conn, true);
	bool first = !c || c->given, restarted = !c && last->keeper && last->next_epoch;
	bool fits = record.len && record.len <= WIRE_DS_COPY_MAX;
	int ret;

	if (!v)
		return -ENOENT;
	c = own_get(d, conn, *last);
	if (!c)
		return -ENOSPC;
	self = group_find_addr(&v->group, &d->c.self);
	if (first && self)
		c->epoch = self->epoch;
	c->exclusive = last->exclusive;
	if (first && c->exclusive)
		exclusive_restore(c, last);
	/* An earlier life of this agent may have died before it could fence the connection. */
	if (restarted && self && last->next_epoch <= self->epoch) {
		c->epoch = last->next_epoch - 1;
		owner_retain(c);
	}
	if (c->exclusive && (!fits || owner_moving(c) || !exclusive_usable(v, c)))
		owner_revoke(c);
	ret = own_admit(c, number);
	if (ret > 0)
		ret = own_assign(v, c, self, fits);
	if (!ret || ret == -ESTALE)
		return ret;
	if (ret > 0 && first)
		uncopy_others(v, c);
	if (c->exclusive && !exclusive_recorded(c, last))
		say_copied(c, -EAGAIN);
	else if (ret > 0)
		send_copy(v, c, record, app);
	else
		return ret;
	return 0;
}

void dserver_uncopy(struct dserver *d, const struct dserver_conn *conn)
{
	struct copy *c = copy_find(d, conn, true);

	if (!c || c->state != COPY_OWN || c->given)
		return;
	send_uncopy(c, c->member, false);
	c->given = donor_asked(d, conn);
	c->waits = false;
	if (c->given)
		copy_timer(c, DSERVER_LINGER_NS);
	else
		copy_free(c);
}

/* Nothing of the connection gets out any more, not even its end. Return: 0 or a negative errno. */
int copy_silence(struct copy *c)
{
	c->state = COPY_FENCED;
	copy_timer(c, DSERVER_LINGER_NS);
	return OPS(c->d, gate_set, &c->conn, DSERVER_DROP, false, 0);
}

/* Another member has resumed the connection. */
void copy_fence(struct copy *c)
{
	struct dserver *d = c->d;
	int err = copy_silence(c);

	if (err)
		env_log(d->c.env, ENV_ERR, ENV_SUB_DSERVER,
			"cannot fence a connection that another member has resumed: error %d",
			-err);
	d->stats.fenced++;
	say_copied(c, -ESTALE);
}

/* The connection comes back: its gate is somebody else's now. */
void copy_unfence(struct dserver *d, const struct dserver_conn *conn)
{
	struct copy *own = copy_find(d, conn, true);

	if (own && own->state == COPY_FENCED)
		copy_free(own);
}

static void recv_copied(struct dserver *d, const struct env_peer *from,
			const struct wire_ds_copied *m)
{
	struct dserver_conn conn = { .vip = m->vip, .server = m->server, .client = m->client };
	struct copy *c = copy_find(d, &conn, true);
	bool later;

	if (!c || c->state != COPY_OWN || member_number(d, &m->vip, &from->addr) != c->member)
		return;
	if (m->voided)
		owner_voided(c, m->number);
	if (m->voided || c->step != OWN_COPYING || !c->waits || c->number != m->number)
		return;
	c->stored = c->stored || !m->error;
	env_timer_cancel(d->c.env, &c->timer);
	c->waits = false;
	if (m->term > c->term)
		c->term = m->term;
	if (m->error == ESTALE) {
		copy_fence(c);
		return;
	}
	/* A backup that does not know the owner cannot tell what became of earlier copies. */
	later = m->error == EAGAIN || (m->error == ENOENT && c->exclusive);
	/* One that cannot keep it is not asked again, but for one that has not heard the news yet. */
	if (m->error && !later) {
		c->refused++;
		c->member = 0;
	}
	c->waits = later;
	if (later)
		copy_timer(c, DSERVER_RETRY_NS / 10);
	else
		say_copied(c, m->error ? -EAGAIN : 0);
}

/* --- the keeper -------------------------------------------------------------------------- */

/*
 * Of two who say that they have a connection one was taken for dead. But an owner whose agent was
 * restarted has forgotten the term: it is the one for whom the copy is kept.
 */
static bool is_owner(const struct copy *own, const struct copy *kept, const struct wire_ds_copy *m,
		     uint32_t member)
{
	if (!own && kept && kept->state == COPY_KEPT && kept->member == member &&
	    kept->epoch == m->epoch)
		return true;
	return !(own && own->term >= m->term) && !(kept && kept->term > m->term) &&
	       !(kept && kept->state != COPY_KEPT && kept->term == m->term);
}

/* What this node thought to have of it. */
static void end_own(struct copy *own, struct copy *kept)
{
	if (own && own->given)
		copy_free(own);
	else if (own && own->state == COPY_OWN)
		copy_fence(own);
	if (kept && kept->state != COPY_KEPT)
		rescue_overtaken(kept);
}

/* Return: positive errno; and the term, which the owner may have forgotten. */
static uint32_t keep(struct dserver *d, const struct env_peer *from, const struct wire_ds_copy *m,
		     uint32_t *term)
{
	struct dserver_conn conn = { .vip = m->vip, .server = m->server, .client = m->client };
	struct copy *own = copy_find(d, &conn, true), *c = copy_find(d, &conn, false);
	struct vip *v = vip_find(d, &m->vip);
	const struct group_member *owner;

	owner = v ? group_find_addr(&v->group, &from->addr) : NULL;
	if (!owner)
		return ENOENT;
	if (m->has_sequence && !exclusive_in_order(v, owner, m->boot, m->sequence))
		return EAGAIN;
	/* Until the contact node has decided, the suspected owner may still keep the connection. */
	if (c && (c->state == COPY_ORPHAN || c->state == COPY_CLAIM) && m->epoch < owner->epoch)
		return EAGAIN;
	if (!is_owner(own, c, m, owner->number))
		return ESTALE;
	if (m->epoch != owner->epoch ||
	    (m->has_authority && !exclusive_epoch_known(v, m->authority)))
		return EAGAIN;
	*term = c && c->term > m->term ? c->term : m->term;
	end_own(own, c);
	c = copy_find(d, &conn, false);
	if (!OPS(d, rescues, &m->server)) {
		/* The owner turns to another keeper, and the previous copy gets out of date. */
		if (c && !MUTANT(dserver_refusal_keeps_copy))
			copy_free(c);
		return ESRCH;
	}
	if (!c)
		c = copy_new(d, &conn, COPY_KEPT);
	if (!c || copy_store(c, m->record, m->app)) {
		if (c)
			copy_free(c);
		return ENOSPC;
	}
	c->member = owner->number;
	c->epoch = m->epoch;
	c->version = m->version;
	c->authority = m->authority;
	if (m->has_authority && exclusive_any_authority(v, owner))
		c->authority = MUTANT(dserver_any_pair_grants) ? 0 : v->group.generation;
	c->term = *term;
	c->number = m->number;
	c->heard_ns = env_now(d->c.env);
	c->boot = m->boot;
	env_timer_cancel(d->c.env, &c->timer);
	/* The contact node probes hosts only while it knows of copies. */
	if (!v->told_copies && !env_timer_armed(&v->probe))
		vip_report_soon(v);
	return 0;
}

static void recv_copy(struct dserver *d, const struct env_peer *from, const struct wire_ds_copy *m)
{
	struct wire_ds_copied answer = {
		.vip = m->vip, .server = m->server, .client = m->client, .number = m->number
	};
	struct buf out = buf_of(d->msg, MSG_BUF_LEN);

	answer.error = keep(d, from, m, &answer.term);
	answer.has_error = answer.error != 0;
	answer.has_term = answer.term > m->term;
	if (!wire_ds_copied_encode(&answer, &out))
		env_send(d->c.env, &from->addr, ENV_STREAM, buf_bytes(&out));
}

static void recv_uncopy(struct dserver *d, const struct env_peer *from,
			const struct wire_ds_uncopy *m)
{
	struct dserver_conn conn = { .vip = m->vip, .server = m->server, .client = m->client };
	struct wire_ds_copied answer = { .vip = m->vip,
					 .server = m->server,
					 .client = m->client,
					 .number = m->number,
					 .voided = true };
	struct buf out = buf_of(d->msg, MSG_BUF_LEN);
	struct copy *c = copy_find(d, &conn, false);
	struct vip *v = vip_find(d, &m->vip);
	const struct group_member *owner = v ? group_find_addr(&v->group, &from->addr) : NULL;

	if (!owner || (m->has_sequence && !exclusive_in_order(v, owner, m->boot, m->sequence)))
		return;
	if (c && c->state == COPY_KEPT && owner->number == c->member)
		copy_free(c);
	else if (m->has_authority && !exclusive_epoch_known(v, m->authority))
		return;
	/* In a later epoch this node may have resumed the connection already. */
	if (m->has_number && m->epoch >= owner->epoch && !wire_ds_copied_encode(&answer, &out))
		env_send(d->c.env, &from->addr, ENV_STREAM, buf_bytes(&out));
}

static void recv_claimed(struct dserver *d, const struct wire_ds_claimed *m)
{
	struct dserver_conn conn = { .vip = m->vip, .server = m->server, .client = m->client };
	struct copy *own = copy_find(d, &conn, true), *kept = copy_find(d, &conn, false);

	if (kept && !m->has_retained)
		rescue_claimed(kept, m->error);
	else if (own && m->has_retained && m->retained == own->epoch)
		owner_retained(own, m->error);
}

bool copies_recv(struct dserver *d, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_ds_copy copy;
		struct wire_ds_copied copied;
		struct wire_ds_uncopy uncopy;
		struct wire_ds_claim claim;
		struct wire_ds_claimed claimed;
	} m;

	if (h->type == WIRE_DS_COPY && !wire_ds_copy_body_decode(h, &m.copy)) {
		recv_copy(d, from, &m.copy);
	} else if (h->type == WIRE_DS_COPIED && !wire_ds_copied_body_decode(h, &m.copied)) {
		recv_copied(d, from, &m.copied);
	} else if (h->type == WIRE_DS_UNCOPY && !wire_ds_uncopy_body_decode(h, &m.uncopy)) {
		recv_uncopy(d, from, &m.uncopy);
	} else if (h->type == WIRE_DS_CLAIM && !wire_ds_claim_body_decode(h, &m.claim)) {
		claim_recv(d, from, &m.claim);
	} else if (h->type == WIRE_DS_CLAIMED && !wire_ds_claimed_body_decode(h, &m.claimed)) {
		recv_claimed(d, &m.claimed);
	} else {
		return false;
	}
	return true;
}

/* --- what the group says ----------------------------------------------------------------- */

static void own_changed(struct vip *v, struct copy *c)
{
	const struct group_member *self = group_find_addr(&v->group, &v->d->c.self);
	const struct group_member *keeper = group_find_number(&v->group, c->member);

	c->refused = 0;
	if (self && self->epoch > c->epoch) {
		if (self->life == WIRE_DS_MEMBER_LIFE_FAILED)
			copy_fence(c);
		else
			owner_retain(c);
		return;
	}
	if (c->exclusive && c->member) {
		if (!exclusive_usable(v, c))
			owner_revoke(c);
		return;
	}
	if (c->member ? can_keep(v->d, keeper) && keeper->since <= c->version : !keeper_of(v, c))
		return;
	c->member = 0;
	if (c->step == OWN_VOIDING)
		owner_voided(c, c->void_number);
	else
		copy_again(c);
}

/*
 * An agent that starts again has all copied anew. What it does not ended while it was away, when nobody
 * could say so.
 */
static void kept_changed(struct copy *c, const struct group_member *owner)
{
	if (!owner->boot || !c->boot || owner->boot == c->boot)
		env_timer_cancel(c->d->c.env, &c->timer);
	else if (!env_timer_armed(&c->timer))
		copy_timer(c, DSERVER_LINGER_NS);
}

void copies_group_changed(struct vip *v)
{
	const struct group_member *self = group_find_addr(&v->group, &v->d->c.self), *owner;
	struct copy *c, *next;

	v->abandoned = v->abandoned && self && self->epoch <= v->abandoned_epoch;
	cds_list_for_each_entry_safe(c, next, &v->d->copies, all) {
		if (!xos_addr_eq(&c->conn.vip, &v->group.vip))
			continue;
		if (c->state == COPY_OWN && !c->given)
			own_changed(v, c);
		if (c->state != COPY_KEPT)
			continue;
		owner = group_find_number(&v->group, c->member);
		/* The contact node would refuse a copy from before this node could keep one. */
		if (!owner || (owner->epoch > c->epoch && self && self->since > c->version &&
			       !MUTANT(dserver_claim_stale)))
			copy_free(c);
		else if (owner->epoch > c->epoch)
			rescue_orphan(c, owner->life != WIRE_DS_MEMBER_LIFE_FAILED);
		else
			kept_changed(c, owner);
	}
}

void copies_vip_gone(struct vip *v)
{
	struct copy *c, *next;

	cds_list_for_each_entry_safe(c, next, &v->d->copies, all) {
		if (!xos_addr_eq(&c->conn.vip, &v->group.vip) ||
		    (c->state != COPY_OWN && c->state != COPY_KEPT))
			continue;
		if (c->waits)
			copy_again(c);
		copy_free(c);
	}
}
