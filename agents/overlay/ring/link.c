// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/link.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/wire/codec.h>
#include <common/wire/generated/overlay.h>

/* After this silence, messages to a peer are sent singly, so that their senders see any error. */
#define ACCEPTS_NS   (1 * ENV_SEC)
/* Pause after a batch has found the send queue full. */
#define RETRY_NS     (2 * ENV_MS)
/* Space before the messages of an outbox, for the headers of a ring-batch. */
#define OUTBOX_FRONT (WIRE_HEADER_LEN + WIRE_TLV_LEN)
/* The attribute at the end of a stamped message. Earlier releases skip it as unknown. */
#define STAMP_ATTR   0xffff
#define STAMP_LEN    (WIRE_TLV_LEN + PROGRESS_STAMP_LEN)
/* The attribute before it. */
#define RECORD_ATTR  0xfffe
#define RECORD_LEN   (WIRE_TLV_LEN + GRID_RECORD_LEN)
#define TRAILER_LEN  (RECORD_LEN + STAMP_LEN)

/* Append a message in the form that it has in a batch. Return: as wire_encode(). */
static int entry_add(struct buf *b, const struct wire_msg *msg, const void *m)
{
	size_t start = b->len;
	uint8_t *body = tlv_begin(b, msg->type, 0);
	int err = body ? wire_nested_encode(msg->set, m, b, 0) : -EMSGSIZE;

	if (err)
		b->len = start;
	else
		be32_store(body - 4, (uint32_t)(b->data + b->len - body));
	return err;
}

bool ring_batch_next(struct bytes messages, size_t *pos, struct wire_header *h)
{
	struct tlv t;

	if (*pos >= messages.len || tlv_read(messages, pos, &t))
		return false;
	h->type = t.attr;
	h->body = t.value;
	return true;
}

/* Slot @i of those that the node may take. */
static struct ring_link_peer *peer_slot(struct ring_link *l, const struct xos_id *id, uint32_t i)
{
	return &l->peer[(be32_load(id->b + XOS_ID_LEN - 4) + i) % RING_LINK_PEERS];
}

/* Return: the node's entry, which may have expired, or NULL. */
static struct ring_link_peer *peer_find(struct ring_link *l, const struct xos_id *id)
{
	for (uint32_t i = 0; i < RING_LINK_PROBES; i++) {
		if (xos_id_eq(&peer_slot(l, id, i)->id, id))
			return peer_slot(l, id, i);
	}
	return NULL;
}

void ring_link_heard(struct ring_link *l, const struct env_peer *from, const struct wire_header *h)
{
	struct ring_link_peer *p;
	uint64_t now;

	if (!(h->flags & l->flags & WIRE_FLAG_BATCHES) || xos_id_is_zero(&from->id))
		return;
	now = env_now(l->env);
	p = peer_find(l, &from->id);
	/* Active nodes keep their slots. If they evicted each other, neither would get bulk requests. */
	for (uint32_t i = 0; !p && i < RING_LINK_PROBES; i++) {
		struct ring_link_peer *slot = peer_slot(l, &from->id, i);

		if (now >= slot->until_ns && !slot->outbox)
			p = slot;
	}
	if (p)
		*p = (struct ring_link_peer){ from->id, now + ACCEPTS_NS, p->outbox };
	else
		l->peers_full++;
}

bool ring_link_accepts(struct ring_link *l, const struct xos_id *id)
{
	const struct ring_link_peer *p = peer_find(l, id);

	return p && env_now(l->env) < p->until_ns;
}

static bool is_lease(uint16_t type)
{
	return type == WIRE_RING_RENEW || type == WIRE_RING_RENEW_ANSWER;
}

/* Other datagrams are only hints, and some of them do not prove which member sent them. */
static bool takes_stamp(const struct ring_link *l, uint16_t type, enum env_channel channel)
{
	return l->progress.store && (channel == ENV_STREAM || is_lease(type));
}

bool ring_link_stamp_take(struct ring_link *l, const struct env_peer *from,
			  enum env_channel channel, struct wire_header *h)
{
	if (!(h->flags & WIRE_FLAG_STAMP) || h->body.len < STAMP_LEN)
		return true;
	h->body.len -= STAMP_LEN;
	return !takes_stamp(l, h->type, channel) || xos_id_is_zero(&from->id) ||
	       ring_progress_heard(&l->progress, &from->id,
				   h->body.data + h->body.len + WIRE_TLV_LEN, is_lease(h->type));
}

struct grid_record ring_link_record_take(struct wire_header *h)
{
	if (!(h->flags & WIRE_FLAG_RECORD) || h->body.len < RECORD_LEN)
		return (struct grid_record){ 0 };
	h->body.len -= RECORD_LEN;
	return grid_record_decode(h->body.data + h->body.len + WIRE_TLV_LEN);
}

/* Complete the @len bytes at @msg with their header and a stamp, and send them. */
static int transmit(struct ring_link *l, const struct env_peer *to, enum env_channel channel,
		    uint16_t type, uint8_t *msg, size_t len)
{
	uint8_t flags = l->flags;

	if (l->record.generation) {
		be16_store(msg + len, RECORD_ATTR);
		be32_store(msg + len + 2, GRID_RECORD_LEN);
		grid_record_encode(&l->record, msg + len + WIRE_TLV_LEN);
		len += RECORD_LEN;
		flags |= WIRE_FLAG_RECORD;
	}
	if (takes_stamp(l, type, channel)) {
		be16_store(msg + len, STAMP_ATTR);
		be32_store(msg + len + 2, PROGRESS_STAMP_LEN);
		ring_progress_stamp(&l->progress, &to->id, msg + len + WIRE_TLV_LEN);
		len += STAMP_LEN;
		flags |= WIRE_FLAG_STAMP;
	}
	wire_header_encode(type, flags, msg, len);
	return env_send_peer(l->env, to, len > ENV_DGRAM_MSG_MAX ? ENV_STREAM : channel,
			     bytes_of(msg, len));
}

/* Return: 0, or -ENOBUFS if the messages are still in the outbox. */
static int outbox_flush(struct ring_link *l, struct ring_outbox *o)
{
	uint8_t *front = o->front;
	size_t len = OUTBOX_FRONT + o->messages.len;
	uint16_t type = be16_load(o->messages.data);
	uint8_t first[WIRE_TLV_LEN];
	int err;

	/* A single message is sent as itself: its header replaces that of its attribute. */
	memcpy(first, o->messages.data, sizeof(first));
	if (o->n == 1) {
		front += 2 * (size_t)WIRE_TLV_LEN;
		len -= 2 * (size_t)WIRE_TLV_LEN;
	} else {
		type = WIRE_RING_BATCH;
		be16_store(front + WIRE_HEADER_LEN, 1);
		be32_store(front + WIRE_HEADER_LEN + 2, (uint32_t)o->messages.len);
	}
	err = transmit(l, &o->to, ENV_STREAM, type, front, len);
	memcpy(o->messages.data, first, sizeof(first));
	if (err == -ENOBUFS && env_now(l->env) < o->until_ns)
		return err;
	/* Later messages are sent at once, so that their senders see the error. */
	if (err)
		o->peer->until_ns = 0;
	l->refused += err ? o->n : 0;
	l->batches += !err && o->n > 1;
	o->n = 0;
	o->messages.len = 0;
	if (err == -EHOSTUNREACH && l->on_unreachable)
		l->on_unreachable(l->ctx, &o->to);
	return 0;
}

/* Send the outboxes. Return: true if any was sent. */
static bool outboxes_flush(struct ring_link *l)
{
	struct ring_outbox *o, *next;
	bool sent = false;

	cds_list_for_each_entry_safe(o, next, &l->filling, node) {
		if (o->n && outbox_flush(l, o))
			continue;
		o->peer->outbox = NULL;
		cds_list_move(&o->node, &l->spare);
		sent = true;
	}
	if (cds_list_empty(&l->filling))
		env_timer_cancel(l->env, &l->retry);
	else if (!env_timer_armed(&l->retry))
		env_timer_set(l->env, &l->retry, RETRY_NS);
	return sent;
}

static void link_fire(void *ctx)
{
	struct ring_link *l = ctx;
	struct buf *b = &l->loop[l->fill];

	l->fill ^= 1;
	xassert(!l->loop[l->fill].len);
	if (b->len) {
		/* The other replicas work on a request while this node works on its own copy. */
		if (outboxes_flush(l))
			env_flush(l->env);
		l->deliver(l->ctx, &l->self, buf_bytes(b));
	}
	b->len = 0;
	outboxes_flush(l);
}

void ring_link_drain(struct ring_link *l)
{
	struct ring_outbox *o;

	link_fire(l);
	l->loop[l->fill].len = 0;
	cds_list_for_each_entry(o, &l->filling, node) {
		l->refused += o->n;
		o->n = 0;
		o->messages.len = 0;
	}
}

static void link_arm(struct ring_link *l)
{
	if (!env_timer_armed(&l->timer))
		env_timer_set(l->env, &l->timer, 0);
}

void ring_link_init(struct ring_link *l, struct arena *arena, struct env *env,
		    const struct env_peer *self)
{
	*l = (struct ring_link){ .env = env, .self = *self, .flags = WIRE_FLAG_BATCHES };
	xassert(!xos_id_is_zero(&self->id));
	l->out = arena_alloc(arena, RING_LINK_MSG_MAX);
	for (int i = 0; i < 2; i++)
		l->loop[i] = buf_of(arena_alloc(arena, RING_LINK_LOOP_MAX), RING_LINK_LOOP_MAX);
	CDS_INIT_LIST_HEAD(&l->filling);
	CDS_INIT_LIST_HEAD(&l->spare);
	for (int i = 0; i < RING_LINK_PEERS; i++) {
		uint8_t *mem = arena_alloc(arena, RING_LINK_BATCH_MAX);

		l->outbox[i].front = mem;
		l->outbox[i].messages = buf_of(mem + OUTBOX_FRONT,
					       RING_LINK_BATCH_MAX - OUTBOX_FRONT - TRAILER_LEN);
		cds_list_add_tail(&l->outbox[i].node, &l->spare);
	}
	l->timer = (struct env_timer){ .fire = link_fire, .ctx = l };
	l->retry = (struct env_timer){ .fire = link_fire, .ctx = l };
}

static int loop_add(struct ring_link *l, const struct wire_msg *msg, const void *m)
{
	struct buf *b = &l->loop[l->fill];
	int err = entry_add(b, msg, m);

	if (err)
		return err == -EMSGSIZE && b->cap - b->len < RING_LINK_MSG_MAX ? -ENOBUFS : err;
	link_arm(l);
	l->looped++;
	return 0;
}

static int send_now(struct ring_link *l, const struct wire_msg *msg, const void *m,
		    const struct env_peer *to, bool stream)
{
	struct buf b =
		buf_of(l->out + WIRE_HEADER_LEN, RING_LINK_MSG_MAX - WIRE_HEADER_LEN - TRAILER_LEN);
	int err = wire_nested_encode(msg->set, m, &b, 0);

	if (err)
		return err;
	return transmit(l, to, stream ? ENV_STREAM : ENV_DGRAM, msg->type, l->out,
			WIRE_HEADER_LEN + b.len);
}

/* The outbox for @to. Return: NULL if it has none and cannot get one. */
static struct ring_outbox *outbox_get(struct ring_link *l, const struct env_peer *to)
{
	struct ring_link_peer *p = peer_find(l, &to->id);
	struct ring_outbox *o;

	if (p && p->outbox)
		return xos_addr_eq(&p->outbox->to.addr, &to->addr) ? p->outbox : NULL;
	if (!p || env_now(l->env) >= p->until_ns)
		return NULL;
	o = cds_list_first_entry(&l->spare, struct ring_outbox, node);
	cds_list_del(&o->node);
	cds_list_add_tail(&o->node, &l->filling);
	p->outbox = o;
	o->peer = p;
	o->to = *to;
	o->until_ns = p->until_ns;
	link_arm(l);
	return o;
}

static int stream_send(struct ring_link *l, const struct wire_msg *msg, const void *m,
		       const struct env_peer *to)
{
	struct ring_outbox *o = outbox_get(l, to);
	int err = o ? entry_add(&o->messages, msg, m) : -EMSGSIZE;

	if (err == -EMSGSIZE && o && o->n)
		err = outbox_flush(l, o) ?: entry_add(&o->messages, msg, m);
	if (err == -EMSGSIZE)
		return send_now(l, msg, m, to, true);
	o->n += !err;
	link_arm(l);
	return err;
}

int ring_link_send(struct ring_link *l, const struct wire_msg *msg, const void *m,
		   const struct env_peer *to, bool stream)
{
	int err;

	if (xos_addr_eq(&to->addr, &l->self.addr))
		err = loop_add(l, msg, m);
	else if (stream)
		err = stream_send(l, msg, m, to);
	else
		err = send_now(l, msg, m, to, false);
	if (err)
		l->refused++;
	else
		l->sent++;
	return err;
}
