// SPDX-License-Identifier: GPL-2.0-or-later
/* A node looks at itself: does it match, does it accept, and what does it tell of itself? */
#include <select/routing/select_priv.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>
#include <common/base/siphash.h>
#include <common/env/level.h>
#include <select/lang/eval.h>
#include <select/lang/scalar.h>
#include <select/lang/usage.h>

/* A query may want what was read of the machine no longer ago than it says. */
static void refresh(struct select *s, const struct query *q)
{
	uint64_t now = env_now(s->env);

	if (!q->fresh_ms || !s->cfg.refresh || now - s->read_ns <= q->fresh_ms * ENV_MS ||
	    MUTANT(select_stays_stale))
		return;
	s->read_ns = now;
	s->count.refreshed++;
	s->cfg.refresh(s->cfg.ctx);
}

/* May the query name this attribute? Its words lie back to back, so this errs towards yes. */
static bool mentions(const struct query *q, struct bytes name)
{
	for (size_t i = 0; i + name.len <= q->words_len; i++) {
		if (q->words[i] == name.data[0] && !memcmp(q->words + i, name.data, name.len))
			return true;
	}
	return false;
}

static void view_add(struct select *s, const struct query *q, const struct attr_set *set)
{
	struct attr a;

	for (uint32_t i = 0; set && i < set->n; i++) {
		attr_set_at(set, i, &a);
		if (mentions(q, a.name))
			attr_set_put(&s->view, &a);
	}
}

/* A claim does not count its own job, so that its repetition and its later rounds still match. */
static void add_usage(struct select *s, const struct query *q, struct bytes owner,
		      struct attr_set *out)
{
	struct usage u = { 0 };

	reserve_usage(s, q && q->claim == QUERY_CLAIM_TAKE ? q : NULL, owner, &u);
	if (s->cfg.programs)
		s->cfg.programs(s->cfg.ctx, q && mentions(q, bytes_str("agent.vnoded")), &u);
	usage_put(&u, &s->attributes, out);
}

void select_usage(struct select *s, struct attr_set *out)
{
	add_usage(s, NULL, bytes_str(""), out);
}

/* Static attributes take precedence: queries are routed by them. */
const struct attr_set *select_view(struct select *s, const struct query *q, struct bytes owner)
{
	bool usage = mentions(q, bytes_str(USAGE_JOBS)) || mentions(q, bytes_str(USAGE_CORES)) ||
		     mentions(q, bytes_str(USAGE_MEMORY));

	refresh(s, q);
	if (!q->dynamic && !usage)
		return &s->attributes;
	attr_set_init(&s->view);
	if (q->dynamic)
		view_add(s, q, select_dynamic(s));
	view_add(s, q, &s->attributes);
	if (usage)
		add_usage(s, q, owner, &s->view);
	return &s->view;
}

/* Put what a query says of its job into @s->job. */
static void read_job(struct select *s, const struct query *q)
{
	attr_set_init(&s->job);
	for (uint32_t i = 0; i < q->with_n; i++) {
		const struct query_node *v = &q->node[q->with[i].value];
		struct attr a = { .name = query_word(q, &q->with[i].name),
				  .type = ATTR_STRING,
				  .text = query_text(q, v) };

		if (v->numeric && !v->quoted && !v->num.fraction) {
			a.type = ATTR_INT;
			a.num = v->num.value;
			a.unit = v->num.unit;
		}
		/* There are fewer of them than a set has room for. */
		xassert(!attr_set_put(&s->job, &a));
	}
}

/* Does this machine serve the job of a query? One that says nothing of a job only looks. */
static bool accepts(struct select *s, const struct query *q)
{
	if (!q->with_n || MUTANT(select_serves_all))
		return true;
	read_job(s, q);
	if (query_eval(&s->accept, &s->job) == TRI_TRUE)
		return true;
	s->count.unwanted++;
	return false;
}

/* Is this machine behind the one where the last answer ended? */
static bool behind(const struct env *env, const struct query *q, const struct found *self)
{
	struct found last = { .name = "" };
	struct found_extra e = { .key_len = 0 };

	if (!q->cursor_len)
		return true;
	e.key_len = (uint8_t)(q->cursor_len - 4 - XOS_ID_LEN);
	memcpy(e.key, q->cursor + 4, e.key_len);
	memcpy(last.peer.id.b, q->cursor + 4 + e.key_len, XOS_ID_LEN);
	last.extra = &e;
	/* Release 0.4.0 truncates the key of its cursor, and would get this machine for ever. */
	if (!feature_level_reached(env, FEATURE_LEVEL_0_5) && e.key_len == WIRE_SELECT_ORDER_MAX &&
	    self->extra->key_len > e.key_len && !memcmp(self->extra->key, e.key, e.key_len))
		last.extra = self->extra;
	return rank_cmp(self, &last) > 0;
}

/* The same whenever the machine looks at itself for this query. */
static uint64_t chance_of(const struct forward_plan *plan, const struct xos_id *self)
{
	const uint64_t key[2] = { plan->query, 0 };

	return siphash(key, self->b, sizeof(self->b));
}

/* The machines that the job holds sort before all others, so a repeated claim keeps them. */
static void put_held_first(struct found_extra *e)
{
	e->key_len -= e->key_len == sizeof(e->key);
	memmove(e->key + 1, e->key, e->key_len++);
	e->key[0] = 0;
	e->key_cut = e->key_len == sizeof(e->key);
}

static struct bytes owner_of(const struct forward_plan *plan)
{
	return bytes_str(((const struct text_plan *)plan)->owner);
}

/* A machine that matches, and what the query wants to know of it. */
static bool add(struct select *s, const struct forward_plan *plan, const struct query *q,
		const struct attr_set *set, struct found_list *out)
{
	uint64_t chance = chance_of(plan, &s->atlas.self.id);
	struct found self = { .peer = s->atlas.self };
	struct found_extra e = { .home = NULL };
	char shown[FOUND_SHOW_MAX];
	struct rank rank;
	struct attr a;

	rank_of_query(q, &rank);
	/* Who does not know where it lies cannot be shown to lie well. */
	if (!rank_group(q, set, &q->spread, &e.spread) || !rank_group(q, set, &q->same, &e.same))
		return true;
	/* No other key of a claim may begin with 0. */
	if (q->claim)
		chance |= UINT64_C(1) << 63;
	if (rank.on)
		rank_place(q, set, chance, &e);
	if (q->claim == QUERY_CLAIM_TAKE && reserve_holds(s, q, owner_of(plan)))
		put_held_first(&e);
	self.extra = &e;
	if (!behind(s->env, q, &self))
		return true;
	rank_show(q, set, &e, shown);
	if (attr_set_get(&s->attributes, bytes_str("machine"), &a) && a.type == ATTR_STRING &&
	    a.text.len < FORWARD_NAME_MAX)
		memcpy(self.name, a.text.data, a.text.len);
	self.extra = rank.on || q->show_n ? select_extra_copy(s, &e) : NULL;
	if ((self.extra || !(rank.on || q->show_n)) && forward_add(&s->forward, out, &self))
		return true;
	found_extra_put(self.extra);
	s->count.crowded++;
	return false;
}

/* Which conditions are not true here? */
static bool explain(struct select *s, const struct query *q, const struct attr_set *set,
		    struct found_list *out)
{
	struct found_tally *t = forward_get(&s->forward, &s->tallies);
	bool removed = false;

	if (!t) {
		s->count.crowded++;
		return false;
	}
	t->home = &s->tallies;
	t->machines = 1;
	for (uint16_t c = query_conditions(q); c; c = q->node[c].next) {
		enum tri truth = query_eval_node(q, c, set);
		uint32_t i = t->n < TALLY_MAX ? t->n++ : TALLY_MAX - 1;

		t->v[i].removed += truth != TRI_TRUE && !removed;
		t->v[i].untrue += truth != TRI_TRUE;
		t->v[i].unknown += truth == TRI_UNKNOWN;
		removed |= truth != TRI_TRUE;
	}
	t->refused = !removed && !accepts(s, q);
	out->count += !removed && !t->refused;
	out->tally = t;
	return true;
}

/* A job keeps its machines although its own load has made the dynamic conditions false. */
static bool conditions_hold(struct select *s, const struct query *q, struct bytes owner,
			    const struct attr_set *set)
{
	if (!q->where || q->claim != QUERY_CLAIM_TAKE || !reserve_holds(s, q, owner))
		return query_eval(q, set) == TRI_TRUE;
	for (uint16_t c = query_conditions(q); c != q->where; c = q->node[c].next) {
		if (query_eval_node(q, c, set) != TRI_TRUE)
			return false;
	}
	return true;
}

static bool matches(struct select *s, const struct query *q, struct bytes owner,
		    const struct attr_set *set)
{
	return conditions_hold(s, q, owner, set) && accepts(s, q) &&
	       (!q->claim || reserve_possible(s, q, owner));
}

bool select_matches(struct select *s, const struct query *q, struct bytes owner)
{
	return matches(s, q, owner, select_view(s, q, owner));
}

/* By the attributes of this moment, whatever others believe where the machine lies. */
bool select_look(void *ctx, const struct forward_plan *plan, struct found_list *out)
{
	const struct text_plan *p = (const struct text_plan *)plan;
	struct select *s = ctx;
	struct query *q = &s->scratch;
	const struct attr_set *set;
	struct query_error err;

	xassert(!query_parse(bytes_of(p->text, p->len), q, &err));
	set = select_view(s, q, owner_of(plan));
	notes_take(&out->notes, q, set);
	if (q->with_n && query_eval(q, set) == TRI_TRUE) {
		read_job(s, q);
		notes_take_condition(&out->notes, &s->accept, s->accept.root, &s->job);
	}
	if (q->mode == QUERY_EXPLAIN)
		return explain(s, q, set, out);
	if (!matches(s, q, owner_of(plan), set))
		return true;
	if (q->mode == QUERY_FIND)
		return add(s, plan, q, set, out);
	out->count++;
	return true;
}

void select_trim(void *ctx, const struct forward_plan *plan, struct found_list *l)
{
	const struct text_plan *p = (const struct text_plan *)plan;
	struct select *s = ctx;

	if (p->rank.on)
		rank_trim(&p->rank, l, s->ranked, select_ranked_max(s), &s->pieces);
}
