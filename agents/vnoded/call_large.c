// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Calls whose arguments or reply exceed one message. Between agents the receiver fetches one part
 * at a time, so that the log's messages on the same connection are not held up. The leader appends
 * long arguments to the log in pieces (container/piece.c), for one call at a time.
 */
#include "call_impl.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>

#define PART_MAX	(256 * 1024)
/* A transfer between agents, or an upload, fails if it does not advance for this long. */
#define STALL_NS	(10 * ENV_SEC)
#define UPLOAD_STALL_NS (60 * ENV_SEC)
#define UPLOAD_RETRY_NS (2 * ENV_MS)

static uint8_t message[PART_MAX + 1024];

static void advanced(struct call *c)
{
	c->large.progress_ns = env_now(env_of(c));
}

/* --- the receiver ----------------------------------------------------------------------- */

static void fetch(struct call *c)
{
	bool reply = c->large.reply != NULL;
	struct wire_vn_fetch m = { .ticket = reply ? c->ticket : c->peer_ticket,
				   .offset = (uint32_t)(reply ? c->large.have :
								c->q.args.len - c->large.missing),
				   .reply = reply };
	struct buf b = buf_of(message, sizeof(message));

	xassert(!wire_vn_fetch_encode(&m, &b));
	env_send(env_of(c), reply ? &c->sent_to : &c->peer.addr, ENV_STREAM, buf_bytes(&b));
	env_timer_set(env_of(c), &c->timer, AGAIN_NS);
}

static bool offering(const struct call *c)
{
	return c->large.reply && c->large.have == c->large.answer.data.len;
}

void call_drop_reply(struct call *c)
{
	if (!c->large.reply)
		return;
	c->d->call_bytes -= c->large.answer.data.len;
	free(c->large.reply);
	c->large.reply = NULL;
}

/* Keep a reply of @len bytes that starts with the data of @a. */
static bool keep_reply(struct call *c, const struct wire_vn_answer *a, size_t len)
{
	uint8_t *reply = c->d->call_bytes + len <= VNODED_CALL_BYTES_MAX ? malloc(len) : NULL;

	if (!reply) {
		c->d->calls_full++;
		return false;
	}
	if (a->data.len)
		memcpy(reply, a->data.data, a->data.len);
	c->large.have = a->data.len;
	call_drop_reply(c);
	c->d->call_bytes += len;
	c->large.reply = reply;
	c->large.answer = *a;
	c->large.answer.data = bytes_of(reply, len);
	c->large.answer.has_length = false;
	advanced(c);
	return true;
}

void call_fetch_reply(struct call *c, const struct wire_vn_answer *m)
{
	if (c->large.reply)
		return;
	if (m->length > m->data.len && m->length <= WIRE_VH_LONG_REPLY_MAX &&
	    keep_reply(c, m, m->length))
		fetch(c);
	else
		call_settle(c, &(struct wire_vn_answer){ .index = m->index, .error = ENOBUFS });
}

bool call_transfer(struct call *c)
{
	if (!c->large.missing && !c->large.reply)
		return false;
	if (offering(c)) {
		call_free(c);
	} else if (env_now(env_of(c)) - c->large.progress_ns < STALL_NS) {
		fetch(c);
	} else if (c->large.missing) {
		call_result(c, WIRE_VN_RESULT_BUSY);
	} else {
		call_drop_reply(c);
		call_settle(c, &(struct wire_vn_answer){ .result = WIRE_VN_RESULT_UNKNOWN });
	}
	return true;
}

static void take_reply_part(struct call *c, const struct wire_vn_part *m)
{
	struct wire_vn_answer whole = c->large.answer;

	if (!c->large.reply || offering(c) || m->offset != c->large.have ||
	    m->data.len > whole.data.len - c->large.have)
		return;
	memcpy(c->large.reply + c->large.have, m->data.data, m->data.len);
	c->large.have += m->data.len;
	advanced(c);
	if (c->large.have < whole.data.len)
		fetch(c);
	else
		call_settle(c, &whole);
}

static void take_args_part(struct call *c, const struct wire_vn_part *m)
{
	if (m->data.len > c->large.missing || m->offset != c->q.args.len - c->large.missing)
		return;
	/* The arguments are at the start of the call's memory. */
	memcpy(c->memory + m->offset, m->data.data, m->data.len);
	c->large.missing -= m->data.len;
	advanced(c);
	if (c->large.missing)
		fetch(c);
	else
		env_timer_set(env_of(c), &c->timer, 0);
}

/* --- the sender ------------------------------------------------------------------------- */

void call_offer_again(struct call *c)
{
	struct wire_vn_answer m = c->large.answer;

	if (!offering(c))
		return;
	m.ticket = c->peer_ticket;
	m.length = (uint32_t)m.data.len;
	m.has_length = true;
	m.data.len = WIRE_VH_REPLY_MAX;
	call_answer_peer(c->d, &c->peer, &m);
}

bool call_offer_reply(struct call *c, const struct wire_vn_answer *a)
{
	/* A relay has fetched it already. */
	if (!offering(c) && !keep_reply(c, a, a->data.len))
		return false;
	if (c->ordered)
		order_cancel(&c->op);
	c->ordered = c->sent = false;
	env_timer_set(env_of(c), &c->timer, STALL_NS);
	call_offer_again(c);
	return true;
}

static void take_fetch(struct vnoded *d, const struct env_peer *from, const struct wire_vn_fetch *m)
{
	struct call *c = m->reply ? call_of_peer(d, from, m->ticket) : call_find(d, m->ticket);
	struct wire_vn_part part = { .ticket = m->ticket, .offset = m->offset, .reply = m->reply };
	struct buf b = buf_of(message, sizeof(message));
	struct bytes all;
	size_t left;

	if (!c && m->reply)
		call_check(d, from, &(struct wire_vn_check){ .ticket = m->ticket });
	if (!c || !(m->reply ? offering(c) : c->sent))
		return;
	all = m->reply ? c->large.answer.data : c->q.args;
	if (m->offset >= all.len)
		return;
	left = all.len - m->offset;
	part.data = bytes_of(all.data + m->offset, left < PART_MAX ? left : PART_MAX);
	xassert(!wire_vn_part_encode(&part, &b));
	env_send(env_of(c), &from->addr, ENV_STREAM, buf_bytes(&b));
	if (m->reply)
		env_timer_set(env_of(c), &c->timer, left <= PART_MAX ? AGAIN_NS : STALL_NS);
}

bool call_part_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_vn_fetch wanted;
	struct wire_vn_part part;
	struct call *c;

	if (h->type == WIRE_VN_FETCH && !wire_vn_fetch_body_decode(h, &wanted)) {
		take_fetch(d, from, &wanted);
		return true;
	}
	if (h->type != WIRE_VN_PART || wire_vn_part_body_decode(h, &part))
		return false;
	c = part.reply ? call_find(d, part.ticket) : call_of_peer(d, from, part.ticket);
	if (c && part.data.len)
		(part.reply ? take_reply_part : take_args_part)(c, &part);
	return true;
}

/* --- into the log ----------------------------------------------------------------------- */

static bool upload_begin(struct call *c, struct replica *r)
{
	const struct call *other = r->uploader == c->ticket ? NULL : call_find(c->d, r->uploader);

	if ((other && other->large.term == r->term) || !vnode_admit(r->core))
		return false;
	r->uploader = c->ticket;
	c->large.term = r->term;
	c->large.upload = env_random(env_of(c)) | 1;
	c->large.uploaded = 0;
	return true;
}

enum order_status call_upload(struct call *c, struct replica *r)
{
	if (r->role != ORDER_LEADER)
		return ORDER_NOT_LEADER;
	/* Pieces of an earlier term may be lost. */
	if ((c->large.term != r->term || r->uploader != c->ticket) && !upload_begin(c, r))
		return ORDER_BUSY;
	while (c->large.uploaded < c->q.args.len) {
		size_t left = c->q.args.len - c->large.uploaded;
		struct wire_vn_piece m = {
			.upload = c->large.upload,
			.offset = (uint32_t)c->large.uploaded,
			.data = bytes_of(c->q.args.data + c->large.uploaded,
					 left < WIRE_VH_CHUNK_MAX ? left : WIRE_VH_CHUNK_MAX)
		};
		struct buf b = buf_of(message, sizeof(message));

		xassert(!wire_vn_piece_encode(&m, &b));
		if (!replica_propose(r, buf_bytes(&b), ORDER_ROOM_NEW))
			return ORDER_BUSY;
		c->large.uploaded += m.data.len;
		advanced(c);
	}
	return ORDER_OK;
}

bool call_upload_waits(struct call *c)
{
	if (env_now(env_of(c)) - c->large.progress_ns > UPLOAD_STALL_NS)
		return false;
	env_timer_set(env_of(c), &c->timer, c->large.term ? UPLOAD_RETRY_NS : RETRY_NS);
	return true;
}

/* --- replies with an HTTP head ---------------------------------------------------------- */

void call_response(uint32_t *error, struct bytes *data, struct wire_vh_response *head)
{
	size_t len;

	if (!(*error & WIRE_VH_ERROR_RESPONSE) || wire_frame_len(*data, &len) || len > data->len ||
	    wire_vh_response_decode(bytes_of(data->data, len), head)) {
		*head = (struct wire_vh_response){ .status = 0 };
		return;
	}
	*error -= WIRE_VH_ERROR_RESPONSE;
	*data = bytes_of(data->data + len, data->len - len);
}
