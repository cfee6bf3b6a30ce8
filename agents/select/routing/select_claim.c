// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Machines are reserved for a job by themselves. Where the query began, what it
 * found is asked one by one; when somebody refuses, because another job was
 * quicker, the query is done again: who is reserved for another job does not
 * match any more, who is for this one does. So the next candidates are found in
 * the order of the query, and spread as it wants.
 *
 * A renewal, a release and a listing find the machines in the same way. reserve_serve.c is the
 * machine's side.
 */
#include <select/routing/select_priv.h>

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

/* Queries for one claim, and questions to one machine. */
#define ROUNDS_MAX 16
#define TRIES_MAX  10
/* Fewer than the limit are believed when so many queries in a row say so. */
#define FEW_MAX	   3

static struct wire_select_claim request_of(const struct claiming *k, uint64_t ask)
{
	const struct text_plan *p = (const struct text_plan *)k->plan;
	const struct select_claimant *who = &k->c->op->claimant;

	return (struct wire_select_claim){ .ask_id = ask,
					   .text = bytes_of(p->text, p->len),
					   .attempt = k->attempt,
					   .has_attempt = true,
					   .owner = bytes_str(p->owner),
					   .has_owner = true,
					   .admin = who->admin,
					   .stamp = who->stamp,
					   .has_stamp = who->stamped,
					   .releases = who->releases,
					   .has_releases = who->releases.len };
}

/* Return: true if the machine is this one and has replied in @reply. */
static bool send_request(struct select *s, const struct env_peer *to,
			 const struct wire_select_claim *m, struct wire_select_claim_answer *reply)
{
	if (xos_id_eq(&to->id, &s->atlas.self.id))
		return reserve_serve(s, to, m, reply);
	select_send_claim(s, to, m);
	return false;
}

static void release(struct claiming *k, const struct env_peer *peer, uint64_t ask)
{
	struct wire_select_claim m = request_of(k, ask);
	struct wire_select_claim_answer reply;

	m.release = true;
	if (k->c->claim == QUERY_CLAIM_TAKE || k->c->claim == QUERY_CLAIM_RENEW)
		send_request(k->c->s, peer, &m, &reply);
}

static void free_machines(struct claiming *k)
{
	for (uint32_t i = 0; i < k->n; i++)
		found_extra_put(k->v[i].f.extra);
	k->n = 0;
}

static void claiming_free(struct claiming *k)
{
	struct select *s = k->c->s;

	env_timer_cancel(s->env, &k->timer);
	free_machines(k);
	cds_list_del(&k->node);
	k->c->claiming = NULL;
	select_plan_put(s, k->plan);
	pool_put(&s->claims, k);
}

static void answered(struct claiming *k, uint32_t i, enum claim_state state)
{
	k->v[i].state = state;
	k->waiting--;
}

/* Return: true if the request must be repeated with a new token. */
static bool replied(struct claiming *k, uint32_t i, const struct wire_select_claim_answer *m)
{
	struct select_op *op = k->c->op;
	struct wire_select_reservations all;
	struct wire_select_reservation one;
	bool given = m->given && !wire_set_decode(&wire_select_reservations_set, m->claims, &all);
	size_t pos = 0;

	if (m->has_token) {
		bool is_new = m->token != k->v[i].token;

		k->v[i].token = m->token;
		return is_new;
	}
	while (given && op->listed && wire_select_reservation_list_next(&all.claims, &pos, &one))
		op->listed(op, &k->v[i].f, &one);
	k->v[i].provisional = m->provisional;
	answered(k, i, given ? CLAIM_GIVEN : CLAIM_REFUSED);
	return false;
}

static void ask(struct claiming *k, uint32_t i)
{
	struct wire_select_claim m = request_of(k, k->base + i);
	struct wire_select_claim_answer reply;

	do {
		m.token = k->v[i].token;
		m.has_token = m.token;
	} while (send_request(k->c->s, &k->v[i].f.peer, &m, &reply) && replied(k, i, &reply));
}

static bool is_given(const struct claiming *k, const struct xos_id *id)
{
	for (uint32_t i = 0; i < k->n; i++) {
		if (k->v[i].state == CLAIM_GIVEN && xos_id_eq(&k->v[i].f.peer.id, id))
			return true;
	}
	return false;
}

/* What the rounds before got and this one does not want is given back. */
static uint32_t keep_given(struct claiming *k)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < k->held_n; i++) {
		if (!is_given(k, &k->held[i].peer.id))
			release(k, &k->held[i].peer, k->held[i].ask);
	}
	for (uint32_t i = 0; i < k->n; i++) {
		if (k->v[i].state != CLAIM_GIVEN)
			continue;
		k->held[n].peer = k->v[i].f.peer;
		k->held[n].provisional = k->v[i].provisional;
		k->held[n++].ask = k->base + i;
	}
	k->held_n = n;
	return n;
}

static bool is_wanted(const struct claiming *k)
{
	const struct select_op *op = k->c->op;

	return !op->wanted || op->wanted(op);
}

static void claiming_end(struct claiming *k)
{
	struct client_query *c = k->c;

	claiming_free(k);
	select_query_end(c);
}

/* The query has succeeded. A machine that misses this keeps the job's old claim beside the new. */
static void confirm(void *ctx)
{
	struct claiming *k = ctx;
	struct select *s = k->c->s;

	k->waiting = 0;
	for (uint32_t i = 0; i < k->held_n; i++) {
		struct wire_select_claim m = request_of(k, k->held[i].ask);
		struct wire_select_claim_answer reply;

		m.confirm = true;
		if (k->held[i].provisional && send_request(s, &k->held[i].peer, &m, &reply))
			k->held[i].provisional = false;
		k->waiting += k->held[i].provisional;
	}
	k->timer.fire = confirm;
	if (k->waiting && ++k->confirms < TRIES_MAX)
		env_timer_set(s->env, &k->timer, forward_wait_ns(&s->forward, NULL));
	else
		claiming_end(k);
}

static void confirmed(struct claiming *k, uint64_t ask)
{
	for (uint32_t i = 0; i < k->held_n; i++) {
		if (k->held[i].ask == ask && k->held[i].provisional) {
			k->held[i].provisional = false;
			k->waiting--;
		}
	}
	if (!k->waiting)
		claiming_end(k);
}

static void finish(struct claiming *k)
{
	struct client_query *c = k->c;
	struct select_op *op = c->op;
	bool keep = k->held_n >= c->min && is_wanted(k);

	for (uint32_t i = 0; i < k->n && keep; i++) {
		if (k->v[i].state != CLAIM_GIVEN)
			continue;
		op->count++;
		op->found(op, &k->v[i].f);
	}
	if (c->claim == QUERY_CLAIM_LIST && k->n)
		select_query_cursor(c, &k->v[k->n - 1].f, k->n);
	/* That nobody is there any more may only show when he is told. */
	keep = keep && is_wanted(k);
	for (uint32_t i = 0; i < k->held_n && !keep && !MUTANT(select_claims_on); i++)
		release(k, &k->held[i].peer, k->held[i].ask);
	if (keep)
		confirm(k);
	else
		claiming_end(k);
}

/*
 * Everybody who was found gave itself. When these are few, other jobs may hold
 * machines that they are about to give back.
 */
static bool is_enough(struct claiming *k, uint32_t given)
{
	if (given < k->n) {
		k->few = 0;
		return false;
	}
	return k->n == k->c->limit || k->c->claim == QUERY_CLAIM_RENEW || ++k->few == FEW_MAX;
}

static void round_end(struct claiming *k)
{
	struct client_query *c = k->c;
	uint64_t now = env_now(c->s->env);
	uint32_t given = keep_given(k);

	/* A second round would not find what was released, and would list claims twice. */
	if (c->claim == QUERY_CLAIM_RELEASE || c->claim == QUERY_CLAIM_LIST) {
		c->op->missing += k->n - given;
		finish(k);
		return;
	}
	if (!is_wanted(k) || is_enough(k, given) || ++k->rounds == ROUNDS_MAX || now >= k->end_ns) {
		finish(k);
		return;
	}
	k->plan->refs++;
	if (select_look_for(c, k->plan, k->end_ns - now)) {
		c->op->missing++;
		finish(k);
		return;
	}
	free_machines(k);
}

static void repeat(void *ctx)
{
	struct claiming *k = ctx;
	struct select *s = k->c->s;

	for (uint32_t i = 0; i < k->n; i++) {
		if (k->v[i].state != CLAIM_ASKED)
			continue;
		if (++k->v[i].tries < TRIES_MAX) {
			ask(k, i);
			continue;
		}
		/* Perhaps only its answers were lost. */
		release(k, &k->v[i].f.peer, k->base + i);
		answered(k, i, CLAIM_REFUSED);
	}
	if (k->waiting)
		env_timer_set(s->env, &k->timer, forward_wait_ns(&s->forward, NULL));
	else
		round_end(k);
}

int select_claim_start(struct client_query *c, struct forward_plan *plan, uint64_t budget_ns)
{
	struct select *s = c->s;
	struct claiming *k = pool_get(&s->claims);

	if (!k) {
		select_plan_put(s, plan);
		return -ENOBUFS;
	}
	k->c = c;
	k->plan = plan;
	k->attempt = env_random(s->env) | 1;
	k->timer = (struct env_timer){ .fire = repeat, .ctx = k };
	k->end_ns = env_now(s->env) + budget_ns;
	cds_list_add_tail(&k->node, &s->claiming);
	c->claiming = k;
	plan->refs++;
	if (!select_look_for(c, plan, budget_ns))
		return 0;
	claiming_free(k);
	return -ENOBUFS;
}

void select_claim_chosen(struct client_query *c, uint32_t n)
{
	struct claiming *k = c->claiming;
	struct select *s = c->s;

	xassert(n <= QUERY_CLAIM_MAX && !k->n);
	/* A round that cannot reach the minimum changes no machine. */
	if (n < c->min)
		n = 0;
	k->n = n;
	k->waiting = n;
	k->base = env_random(s->env);
	for (uint32_t i = 0; i < n; i++) {
		k->v[i].f = *s->ranked[i];
		s->ranked[i]->extra = NULL;
		k->v[i].state = CLAIM_ASKED;
		k->v[i].tries = 0;
		k->v[i].token = 0;
	}
	for (uint32_t i = 0; i < n; i++)
		ask(k, i);
	/* Not from here: the answer to the query is not given back yet. */
	env_timer_set(s->env, &k->timer, k->waiting ? forward_wait_ns(&s->forward, NULL) : 0);
}

static void take_reply(struct claiming *k, uint32_t i, const struct wire_select_claim_answer *m)
{
	if (k->confirms && m->confirmed) {
		confirmed(k, m->ask_id);
		return;
	}
	if (k->v[i].state != CLAIM_ASKED)
		return;
	if (replied(k, i, m))
		ask(k, i);
	if (!k->waiting) {
		env_timer_cancel(k->c->s->env, &k->timer);
		round_end(k);
	}
}

void select_claim_answered(struct select *s, const struct env_peer *from,
			   const struct wire_select_claim_answer *m)
{
	struct claiming *k;

	cds_list_for_each_entry(k, &s->claiming, node) {
		uint64_t i = m->ask_id - k->base;

		if (i < k->n && xos_id_eq(&k->v[i].f.peer.id, &from->id)) {
			take_reply(k, (uint32_t)i, m);
			return;
		}
	}
}

void select_claim_reply(struct select *s, const struct env_peer *to,
			const struct wire_select_claim_answer *m)
{
	if (xos_id_eq(&to->id, &s->atlas.self.id))
		select_claim_answered(s, to, m);
	else
		select_send(s, &wire_select_claim_answer_msg, m, to);
}

void select_claim_cancel(struct claiming *k)
{
	for (uint32_t i = 0; i < k->held_n && !k->confirms; i++)
		release(k, &k->held[i].peer, k->held[i].ask);
	for (uint32_t i = 0; i < k->n && !k->confirms; i++)
		release(k, &k->v[i].f.peer, k->base + i);
	claiming_free(k);
}
