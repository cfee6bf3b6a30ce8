// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Machines are reserved for a job by themselves. Where the query began, what it
 * found is asked one by one; when somebody refuses, because another job was
 * quicker, the query is done again: who is reserved for another job does not
 * match any more, who is for this one does. So the next candidates are found in
 * the order of the query, and spread as it wants.
 *
 * A renewal, a release and a listing find the machines in the same way. reserve.c is the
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

static struct bytes text_of(const struct claiming *k)
{
	const struct text_plan *p = (const struct text_plan *)k->plan;

	return bytes_of(p->text, p->len);
}

static struct reserve_request request_of(const struct claiming *k, uint64_t ask, bool withdraw)
{
	return (struct reserve_request){ &k->c->s->atlas.self, text_of(k), ask, k->attempt,
					 withdraw };
}

static void release(struct claiming *k, const struct env_peer *peer, uint64_t ask)
{
	const struct reserve_request r = request_of(k, ask, true);
	struct select *s = k->c->s;
	struct bytes list;

	if (k->c->claim != QUERY_CLAIM_TAKE)
		return;
	if (xos_id_eq(&peer->id, &s->atlas.self.id))
		reserve_handle(s, &r, &list);
	else
		select_send_claim(s, peer, &r);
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

static void replied(struct claiming *k, uint32_t i, bool given, struct bytes list)
{
	struct select_op *op = k->c->op;
	struct wire_select_reservations all;
	struct wire_select_reservation one;
	size_t pos = 0;

	given = given && !wire_set_decode(&wire_select_reservations_set, list, &all);
	while (given && op->listed && wire_select_reservation_list_next(&all.claims, &pos, &one))
		op->listed(op, &k->v[i].f, &one);
	answered(k, i, given ? CLAIM_GIVEN : CLAIM_REFUSED);
}

static void ask(struct claiming *k, uint32_t i)
{
	const struct reserve_request r = request_of(k, k->base + i, false);
	const struct env_peer *peer = &k->v[i].f.peer;
	struct select *s = k->c->s;
	enum reserve_result result;
	struct bytes list;

	k->v[i].tries++;
	if (!xos_id_eq(&peer->id, &s->atlas.self.id)) {
		select_send_claim(s, peer, &r);
		return;
	}
	result = reserve_handle(s, &r, &list);
	if (result != RESERVE_LATER)
		replied(k, i, result == RESERVE_GIVEN, list);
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
	claiming_free(k);
	select_query_end(c);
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
		if (k->v[i].tries < TRIES_MAX) {
			ask(k, i);
			continue;
		}
		/* Perhaps only its answers were lost. */
		release(k, &k->v[i].f.peer, k->base + i);
		answered(k, i, CLAIM_REFUSED);
	}
	if (k->waiting)
		env_timer_set(s->env, &k->timer, s->cfg.wait_ns);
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
	k->n = n;
	k->waiting = n;
	k->base = env_random(s->env);
	for (uint32_t i = 0; i < n; i++) {
		k->v[i].f = *s->ranked[i];
		s->ranked[i]->extra = NULL;
		k->v[i].state = CLAIM_ASKED;
		k->v[i].tries = 0;
	}
	for (uint32_t i = 0; i < n; i++)
		ask(k, i);
	/* Not from here: the answer to the query is not given back yet. */
	env_timer_set(s->env, &k->timer, k->waiting ? s->cfg.wait_ns : 0);
}

void select_claim_answered(struct select *s, const struct env_peer *from, uint64_t ask, bool given,
			   struct bytes list)
{
	struct claiming *k;

	cds_list_for_each_entry(k, &s->claiming, node) {
		uint64_t i = ask - k->base;

		if (i >= k->n || k->v[i].state != CLAIM_ASKED ||
		    !xos_id_eq(&k->v[i].f.peer.id, &from->id))
			continue;
		replied(k, (uint32_t)i, given, list);
		if (!k->waiting) {
			env_timer_cancel(s->env, &k->timer);
			round_end(k);
		}
		return;
	}
}

void select_claim_reply(struct select *s, const struct env_peer *to, uint64_t ask, bool given)
{
	const struct wire_select_claim_answer m = { .ask_id = ask, .given = given };

	if (xos_id_eq(&to->id, &s->atlas.self.id))
		select_claim_answered(s, to, ask, given, bytes_of(NULL, 0));
	else
		select_send(s, &wire_select_claim_answer_msg, &m, to);
}

void select_claim_cancel(struct claiming *k)
{
	for (uint32_t i = 0; i < k->held_n; i++)
		release(k, &k->held[i].peer, k->held[i].ask);
	for (uint32_t i = 0; i < k->n; i++)
		release(k, &k->v[i].f.peer, k->base + i);
	claiming_free(k);
}
