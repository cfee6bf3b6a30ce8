// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Calls of virtual nodes that have no replica here. A nested call may be repeated, so it goes
 * round the members until it meets the leader. A client's call may not: it goes to one member
 * that has just been heard from, which relays it as it would the call of a client of its own.
 */
#include "call_impl.h"

/* A nested call tries all replicas this often before they are looked for again. */
#define ROUNDS	     8
/* A member gets a call if it was heard from within FRESH_NS, and is given up after SILENCE_NS. */
#define FRESH_NS     (500 * ENV_MS)
#define SILENCE_NS   (3 * ENV_SEC)
#define ASK_NS	     (200 * ENV_MS)
#define NOT_FOUND_NS (2 * ENV_SEC)
#define POLL_NS	     (5 * ENV_MS)

static void go_round(struct call *c)
{
	struct place *p = place_by_group(c->d, c->q.group);

	if (p && c->tries && xos_addr_eq(&p->member[p->at], &c->sent_to))
		p->at = (p->at + 1) % p->n;
	if (p && c->tries++ < ROUNDS * p->n)
		call_send(c, &p->member[p->at]);
	else
		call_result(c, WIRE_VN_RESULT_NO_GROUP);
}

static bool heard(const struct call *c, const struct place *p, uint32_t i, uint64_t within_ns)
{
	return p->heard_ns[i] && env_now(env_of(c)) - p->heard_ns[i] <= within_ns;
}

/* Return: false if there is no other vnoded to ask. */
static bool search(struct call *c, struct place *p)
{
	if (p ? env_now(env_of(c)) - p->asked_ns < ASK_NS : c->tries++ % (ASK_NS / POLL_NS) != 0)
		return true;
	return place_ask(c->d, c->q.name, 0) != 0;
}

/* Have other members responded to queries that member @i has missed? */
static bool overtaken(const struct place *p, uint32_t i)
{
	for (uint32_t j = 0; j < p->n; j++) {
		if (p->heard_ns[j] > p->heard_ns[i] + 2 * ASK_NS)
			return true;
	}
	return false;
}

/* A short call with a key or session moves on early, because a busy log soon evicts the key. */
static bool relay_alive(const struct call *c, const struct place *p)
{
	bool hurries = c->q.session && !c->large.bytes && !c->large.reply;

	for (uint32_t i = 0; p && i < p->n; i++) {
		if (xos_addr_eq(&p->member[i], &c->sent_to))
			return heard(c, p, i, SILENCE_NS) && !(hurries && overtaken(p, i));
	}
	return false;
}

static void relay(struct call *c)
{
	struct place *p = place_by_name(c->d, c->q.name);
	uint64_t now = env_now(env_of(c));
	bool searching = search(c, p);

	if (c->sent && relay_alive(c, p)) {
		call_ask_whether(c);
	} else if (c->sent) {
		call_settle(c, &(struct wire_vn_answer){ .result = WIRE_VN_RESULT_UNKNOWN });
	} else if (p && place_choose(p, now > FRESH_NS ? now - FRESH_NS : 0)) {
		c->search_ns = 0;
		c->q.group = p->group;
		if (!c->maybe)
			c->first = p->applied;
		if (c->q.only_group && c->q.only_group != p->group)
			call_settle(c,
				    &(struct wire_vn_answer){ .error = EIDRM,
							      .data = bytes_str(VNODED_REPLACED) });
		else
			call_send(c, &p->member[p->at]);
	} else if (searching && (!c->search_ns || now - c->search_ns < NOT_FOUND_NS)) {
		c->search_ns = c->search_ns ? c->search_ns : now;
		env_timer_set(env_of(c), &c->timer, POLL_NS);
	} else if (place_registered(c->d, c->q.name)) {
		call_result(c, c->maybe ? WIRE_VN_RESULT_UNKNOWN : WIRE_VN_RESULT_NOT_LEADER);
	} else {
		call_settle(c, &(struct wire_vn_answer){ .result = WIRE_VN_RESULT_NO_GROUP });
	}
}

void call_remote(struct call *c)
{
	if (c->relayed)
		call_settle(c, &(struct wire_vn_answer){ .result = WIRE_VN_RESULT_NO_GROUP });
	else if (c->q.name.len)
		relay(c);
	else
		go_round(c);
}

void call_remote_answered(struct call *c, struct wire_vn_answer *a)
{
	struct place *p = c->q.name.len ? place_by_name(c->d, c->q.name) : NULL;

	if (p && p->group == c->q.group && c->q.session & ORDER_KEY && a->index > p->applied)
		p->applied = a->index;
	if (!p || (a->result != WIRE_VN_RESULT_NO_GROUP && a->result != WIRE_VN_RESULT_NOT_LEADER))
		return;
	/* That member has lost its replica or its leader. */
	if (a->result == WIRE_VN_RESULT_NO_GROUP)
		p->heard_ns[p->at] = 0;
	p->at = (p->at + 1) % p->n;
	a->result = WIRE_VN_RESULT_NOT_LEADER;
}
