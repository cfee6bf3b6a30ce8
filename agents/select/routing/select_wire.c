// SPDX-License-Identifier: GPL-2.0-or-later
/* Between the messages of the cores and those of the wire. */
#include <select/routing/select_priv.h>

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/minmax.h>
#include <select/space/pack.h>

static_assert(WIRE_SELECT_LONG_ORDER_MAX == FOUND_KEY_MAX &&
	      WIRE_SELECT_LONG_SHOW_MAX == FOUND_SHOW_MAX);

static void key_put(uint8_t out[WIRE_SELECT_KEY_LEN], const struct trie_key *key)
{
	be64_store(out, key->w[0]);
	be64_store(out + 8, key->w[1]);
}

static void key_get(struct trie_key *key, struct bytes in)
{
	xassert(in.len == WIRE_SELECT_KEY_LEN);
	key->w[0] = be64_load(in.data);
	key->w[1] = be64_load(in.data + 8);
}

static void send_on(struct select *s, const struct wire_msg *msg, const void *m,
		    const struct env_peer *to, bool stream)
{
	struct buf b = buf_of(s->out, SELECT_MSG_MAX);

	if (wire_encode(msg, m, &b))
		return;
	stream |= b.len > ENV_DGRAM_MSG_MAX;
	env_send_peer(s->env, to, stream ? ENV_STREAM : ENV_DGRAM, buf_bytes(&b));
}

void select_send(struct select *s, const struct wire_msg *msg, const void *m,
		 const struct env_peer *to)
{
	send_on(s, msg, m, to, false);
}

void select_send_gossip(void *ctx, const struct env_peer *to, const struct gossip_msg *msg)
{
	const struct map *map = ctx;
	static const uint8_t kinds[GOSSIP_KINDS] = {
		[GOSSIP_SWAP] = WIRE_SELECT_GOSSIP_KIND_SWAP,
		[GOSSIP_SWAP_ANSWER] = WIRE_SELECT_GOSSIP_KIND_SWAP_ANSWER,
		[GOSSIP_TELL] = WIRE_SELECT_GOSSIP_KIND_TELL,
		[GOSSIP_TELL_ANSWER] = WIRE_SELECT_GOSSIP_KIND_TELL_ANSWER,
		[GOSSIP_HERE] = WIRE_SELECT_GOSSIP_KIND_HERE,
		[GOSSIP_FIND] = WIRE_SELECT_GOSSIP_KIND_FIND,
		[GOSSIP_FIND_ANSWER] = WIRE_SELECT_GOSSIP_KIND_FIND_ANSWER,
	};
	uint8_t target[WIRE_SELECT_KEY_LEN], unsure[WIRE_SELECT_KEY_LEN];
	uint8_t contacts[WIRE_SELECT_CONTACTS_MAX];
	struct buf packed = buf_of(contacts, sizeof(contacts));
	struct wire_select_gossip m = {
		.kind = kinds[msg->kind],
		.space = msg->space,
		.news = atlas_news(map),
		.find_id = msg->id,
		.has_find_id = msg->id != 0,
		.target = bytes_of(target, sizeof(target)),
		.has_target = msg->kind == GOSSIP_FIND,
		.last = msg->last,
		.depth = msg->depth,
		.has_depth = msg->depth != 0,
		.unsure = bytes_of(unsure, sizeof(unsure)),
		.has_unsure = msg->unsure.w[0] || msg->unsure.w[1],
	};

	/* As many nodes as a message may have fit. */
	xassert(!pack_contacts(msg, &packed));
	m.contacts = buf_bytes(&packed);
	m.has_news = m.news != 0;
	key_put(target, &msg->target);
	key_put(unsure, &msg->unsure);
	select_send(map->atlas->ctx, &wire_select_gossip_msg, &m, to);
}

static void gossip_arrived(struct select *s, const struct env_peer *from, struct bytes in)
{
	struct gossip_msg *msg = &s->msg;
	struct wire_select_gossip m;

	if (wire_select_gossip_decode(in, &m) || m.kind > WIRE_SELECT_GOSSIP_KIND_FIND_ANSWER ||
	    (m.kind == WIRE_SELECT_GOSSIP_KIND_FIND && !m.has_target) ||
	    unpack_contacts(m.contacts, from, msg)) {
		s->count.malformed++;
		return;
	}
	msg->kind = (enum gossip_kind)m.kind;
	msg->last = m.last;
	msg->depth = m.depth;
	msg->space = m.space;
	msg->id = m.find_id;
	if (m.has_target)
		key_get(&msg->target, m.target);
	msg->unsure = (struct trie_key){ .w = { 0 } };
	if (m.has_unsure)
		key_get(&msg->unsure, m.unsure);
	atlas_recv(&s->atlas, from, msg, m.news);
}

void select_send_query(void *ctx, const struct env_peer *to, const struct forward_query *q)
{
	const struct text_plan *p = (const struct text_plan *)q->plan;
	uint8_t region[WIRE_SELECT_KEY_LEN];
	struct wire_select_query m = {
		.query_id = q->query,
		.ask_id = q->ask,
		.space = q->space,
		.region = bytes_of(region, sizeof(region)),
		.bits = q->bits,
		.hops = q->hops,
		.want = q->want,
		.budget_ms = q->budget_ms,
		.text = bytes_of(p->text, p->len),
		.owner = bytes_str(p->owner),
		.has_owner = *p->owner,
	};

	key_put(region, &q->region);
	select_send(ctx, &wire_select_query_msg, &m, to);
}

static void query_arrived(struct select *s, const struct env_peer *from, struct bytes in)
{
	struct forward_query q = { .plan = NULL };
	struct wire_select_query m;
	struct query_error err;
	const struct map *map;

	if (wire_select_query_decode(in, &m)) {
		s->count.malformed++;
		return;
	}
	/* By a space that is not in use here nobody is asked; forward_query() says so. */
	map = atlas_find(&s->atlas, m.space);
	if (select_plan_new(s, map ? map : atlas_now(&s->atlas), m.text, m.owner, &err, &q.plan) ==
	    -EINVAL)
		s->count.malformed++;
	if (!q.plan)
		return;
	q.query = m.query_id;
	q.ask = m.ask_id;
	q.space = m.space;
	key_get(&q.region, m.region);
	q.bits = m.bits;
	q.hops = m.hops;
	q.want = m.want;
	q.budget_ms = m.budget_ms;
	forward_query(&s->forward, from, &q);
}

/* Bytes of a machine in a message, from above. */
static size_t found_size(const struct found *f)
{
	const struct found_extra *e = f->extra;

	if (!e)
		return 128;
	return 168u + e->key_len + e->show_len +
	       (e->key_len >= WIRE_SELECT_ORDER_MAX ? 8 + WIRE_SELECT_ORDER_MAX : 0) +
	       (e->show_len >= WIRE_SELECT_SHOW_MAX ? 8 + WIRE_SELECT_SHOW_MAX : 0);
}

static void put_found(struct wire_select_found *out, const struct found *f)
{
	const struct found_extra *e = f->extra;

	*out = (struct wire_select_found){ .id = f->peer.id,
					   .addr = f->peer.addr,
					   .machine = bytes_str(f->name),
					   .has_machine = true };
	if (!e)
		return;
	out->key = bytes_of(e->key, min_u64(e->key_len, WIRE_SELECT_ORDER_MAX));
	out->has_key = true;
	out->long_key = bytes_of(e->key, e->key_len);
	out->has_long_key = e->key_len > WIRE_SELECT_ORDER_MAX ||
			    (e->key_len == WIRE_SELECT_ORDER_MAX && !e->key_cut);
	out->same = e->same;
	out->has_same = e->same != 0;
	out->spread = e->spread;
	out->has_spread = e->spread != 0;
	out->show = bytes_of(e->show, min_u64(e->show_len, WIRE_SELECT_SHOW_MAX));
	out->has_show = e->show_len != 0;
	out->long_show = bytes_of(e->show, e->show_len);
	out->has_long_show = e->show_len > WIRE_SELECT_SHOW_MAX ||
			     (e->show_len == WIRE_SELECT_SHOW_MAX && !e->show_cut);
}

static void put_tally(struct wire_select_tally *out, struct wire_select_condition v[TALLY_MAX],
		      const struct found_tally *t)
{
	*out = (struct wire_select_tally){ .machines = t->machines,
					   .conditions = { .v = v, .n = t->n },
					   .refused = t->refused,
					   .has_refused = t->refused != 0 };
	for (uint32_t i = 0; i < t->n; i++)
		v[i] = (struct wire_select_condition){ .removed = t->v[i].removed,
						       .untrue = t->v[i].untrue,
						       .unknown = t->v[i].unknown };
}

void select_send_answer(void *ctx, const struct env_peer *to, const struct forward_answer *a)
{
	struct wire_select_condition conditions[TALLY_MAX];
	uint8_t notes[NOTES_WIRE_MAX];
	struct select *s = ctx;
	/* What is around the machines. */
	size_t size = 512 + sizeof(conditions) * 4;
	struct wire_select_answer m = {
		.ask_id = a->ask,
		.status = (uint8_t)a->status,
		.missing = a->missing,
		.has_missing = a->missing != 0,
		.visited = a->visited,
		.has_visited = true,
		.depth = a->depth,
		.has_depth = true,
		.count = a->found.count,
		.has_count = a->found.count != a->found.n,
		.has_tally = a->found.tally != NULL,
		.found = { .v = s->found },
		.notes = notes_encode(&a->found.notes, notes),
		.has_notes = true,
	};

	if (a->found.tally)
		put_tally(&m.tally, conditions, a->found.tally);
	for (const struct found_piece *p = a->found.first; p; p = p->next) {
		for (uint32_t i = 0; i < p->n && m.found.n < WIRE_SELECT_FOUND_MAX; i++) {
			size += found_size(&p->v[i]);
			if (size > SELECT_MSG_MAX)
				break;
			put_found(&s->found[m.found.n++], &p->v[i]);
		}
	}
	if (m.found.n < a->found.n) {
		s->count.cut++;
		m.missing++;
		m.has_missing = true;
	}
	select_send(s, &wire_select_answer_msg, &m, to);
}

/* A machine of an answer; false when there is no room for it. */
static bool get_found(struct select *s, const struct wire_select_found *f, struct found_list *out)
{
	struct found one = { .peer = { .id = f->id, .addr = f->addr } };

	if (f->machine.len < sizeof(one.name))
		memcpy(one.name, f->machine.data, f->machine.len);
	if (f->has_key) {
		struct bytes key = f->has_long_key ? f->long_key : f->key;
		struct bytes show = f->has_long_show ? f->long_show : f->show;
		/* A node of 0.4.0 drops the long fields, also when it only forwards a machine. */
		struct found_extra e = {
			.same = f->same,
			.spread = f->spread,
			.key_len = (uint8_t)key.len,
			.show_len = (uint16_t)show.len,
			.key_cut = key.len ==
				   (f->has_long_key ? FOUND_KEY_MAX : WIRE_SELECT_ORDER_MAX),
			.show_cut = show.len ==
				    (f->has_long_show ? FOUND_SHOW_MAX : WIRE_SELECT_SHOW_MAX),
			.show = (const char *)show.data,
		};

		if (key.len)
			memcpy(e.key, key.data, key.len);
		one.extra = select_extra_copy(s, &e);
		if (!one.extra)
			return false;
	}
	if (forward_add(&s->forward, out, &one))
		return true;
	found_extra_put(one.extra);
	return false;
}

/* Counts of an answer; false when there is no room for them. */
static bool get_tally(struct select *s, const struct wire_select_tally *in, struct found_list *out)
{
	struct found_tally *t = forward_get(&s->forward, &s->tallies);
	struct wire_select_condition c;
	size_t pos = 0;

	if (!t)
		return false;
	t->home = &s->tallies;
	t->machines = in->machines;
	t->refused = in->refused;
	while (t->n < TALLY_MAX && wire_select_condition_list_next(&in->conditions, &pos, &c)) {
		t->v[t->n].removed = c.removed;
		t->v[t->n].untrue = c.untrue;
		t->v[t->n++].unknown = c.unknown;
	}
	out->tally = t;
	return true;
}

static void answer_arrived(struct select *s, const struct env_peer *from, struct bytes in)
{
	struct forward_answer a = { .missing = 0 };
	struct wire_select_answer m;
	struct wire_select_found f;
	size_t pos = 0;
	bool room;

	if (wire_select_answer_decode(in, &m) || m.status > WIRE_SELECT_STATUS_ELSEWHERE) {
		s->count.malformed++;
		return;
	}
	a.ask = m.ask_id;
	a.status = (enum forward_status)m.status;
	a.missing = m.missing;
	a.visited = m.visited;
	a.depth = m.depth;
	notes_decode(&a.found.notes, m.notes);
	room = !m.has_tally || get_tally(s, &m.tally, &a.found);
	while (room && wire_select_found_list_next(&m.found, &pos, &f))
		room = get_found(s, &f, &a.found);
	if (m.has_count)
		a.found.count = m.count;
	if (!room) {
		/* No room for the rest of it. */
		s->count.crowded++;
		a.missing++;
	}
	forward_answer(&s->forward, from, &a);
}

void select_send_claim(struct select *s, const struct env_peer *to,
		       const struct wire_select_claim *m)
{
	/* A machine that does not hear that it is free is kept from all others for the whole time. */
	send_on(s, &wire_select_claim_msg, m, to, m->release);
}

static void claim_arrived(struct select *s, const struct env_peer *from, struct bytes in)
{
	struct wire_select_claim_answer answer;
	struct wire_select_claim m;

	if (wire_select_claim_decode(in, &m))
		s->count.malformed++;
	else if (reserve_serve(s, from, &m, &answer))
		select_send(s, &wire_select_claim_answer_msg, &answer, from);
}

static void claim_answer_arrived(struct select *s, const struct env_peer *from, struct bytes in)
{
	struct wire_select_claim_answer m;

	if (wire_select_claim_answer_decode(in, &m))
		s->count.malformed++;
	else
		select_claim_answered(s, from, &m);
}

void select_recv(struct select *s, const struct env_peer *from, struct bytes msg)
{
	struct wire_header h;

	if (wire_header_decode(msg, &h)) {
		s->count.malformed++;
		return;
	}
	if (h.type == WIRE_SELECT_GOSSIP)
		gossip_arrived(s, from, msg);
	else if (h.type == WIRE_SELECT_QUERY)
		query_arrived(s, from, msg);
	else if (h.type == WIRE_SELECT_ANSWER)
		answer_arrived(s, from, msg);
	else if (h.type == WIRE_SELECT_CLAIM)
		claim_arrived(s, from, msg);
	else if (h.type == WIRE_SELECT_CLAIM_ANSWER)
		claim_answer_arrived(s, from, msg);
	else
		select_recv_space(s, from, h.type, msg);
}
