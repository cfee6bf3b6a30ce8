// SPDX-License-Identifier: GPL-2.0-or-later
/* The table of the claims on this machine. */
#include <select/routing/select_priv.h>

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/base/mutant.h>
#include <select/lang/eval.h>
#include <select/lang/usage.h>

_Static_assert(RESERVE_ENTRIES_MAX == WIRE_SELECT_RESERVATIONS_CLAIMS_COUNT_MAX &&
		       WIRE_SELECT_RESERVED_BYTES + 1024 < SELECT_MSG_MAX,
	       "a full table fits in a message");

struct job {
	struct bytes name;
	struct bytes owner;
};

static struct reservation *table_end(struct select *s)
{
	return s->reserved.v + s->reserved.n;
}

static uint64_t until_of(const struct reservation *r)
{
	return r->term.until_ns > r->renewal.until_ns ? r->term.until_ns : r->renewal.until_ns;
}

static bool is_live(const struct select *s, const struct reservation *r)
{
	return env_now(s->env) < until_of(r) || (MUTANT(select_claims_forever) && until_of(r));
}

static void drop(struct reservation *r)
{
	r->term = r->renewal = (struct reserve_term){ 0 };
}

static struct job holder_of(const struct reservation *r)
{
	return (struct job){ bytes_of(r->job, r->job_len), bytes_str(r->owner) };
}

static bool is_of(const struct reservation *r, struct job job)
{
	return bytes_eq(job.name, bytes_of(r->job, r->job_len)) &&
	       (!*r->owner || bytes_eq(job.owner, bytes_str(r->owner)) ||
		MUTANT(select_claims_any_owner));
}

/* The job's next live entry after @r, or its first one. */
static struct reservation *next_of(struct select *s, struct job job, struct reservation *r)
{
	for (r = r ? r + 1 : s->reserved.v; r < table_end(s); r++) {
		if (is_of(r, job) && is_live(s, r))
			return r;
	}
	return NULL;
}

/* Is this the oldest live entry of its job? */
static bool is_first(struct select *s, const struct reservation *r)
{
	return is_live(s, r) && (!r->follows || next_of(s, holder_of(r), NULL) == r);
}

/* A query without an owner, such as the listing of a job's claims, means the first job of that name. */
static struct job job_of(struct select *s, const struct query *q, struct bytes owner)
{
	for (const struct reservation *r = s->reserved.v; r < table_end(s) && !owner.len; r++) {
		if (bytes_eq(holder_of(r).name, query_job(q)) && is_live(s, r))
			return holder_of(r);
	}
	return (struct job){ query_job(q), owner };
}

bool reserve_holds(struct select *s, const struct query *q, struct bytes owner)
{
	return next_of(s, job_of(s, q, owner), NULL);
}

static uint64_t amount_of(const struct reservation *r, struct bytes name)
{
	for (const struct reserved_part *p = r->part; p < r->part + r->parts_n; p++) {
		if (bytes_eq(name, bytes_of(p->name, p->name_len)))
			return p->amount;
	}
	return 0;
}

/* What @r adds to the older entries of its job: a job uses the largest of its amounts. */
static uint64_t amount_added(struct select *s, const struct reservation *r, struct bytes name)
{
	uint64_t amount = amount_of(r, name), before = 0;
	struct reservation *old = NULL;

	while (r->follows && (old = next_of(s, holder_of(r), old)) && old < r) {
		if (amount_of(old, name) > before)
			before = amount_of(old, name);
	}
	return amount > before ? amount - before : 0;
}

/* Is enough of an attribute left after the claims of the other jobs? */
static bool part_fits(struct select *s, struct job job, struct bytes name,
		      const struct query_take *take)
{
	uint64_t left;
	struct attr a;

	if (!attr_set_get(&s->attributes, name, &a) || a.type != ATTR_INT || a.num < 0 ||
	    a.unit != take->unit)
		return false;
	left = (uint64_t)a.num;
	for (const struct reservation *r = s->reserved.v; r < table_end(s); r++) {
		if (!is_live(s, r) || is_of(r, job))
			continue;
		/* A job of the same name may follow an entry without an owner, which was skipped. */
		left -= min_u64(left, bytes_eq(holder_of(r).name, job.name) ?
					      amount_of(r, name) :
					      amount_added(s, r, name));
	}
	return take->amount <= left;
}

static bool fits(struct select *s, const struct query *q, struct job job)
{
	uint32_t entries = 0, others = 0;

	if (s->reserved.closed && !next_of(s, job, NULL))
		return false;
	for (const struct reservation *r = s->reserved.v; r < table_end(s); r++) {
		if (!is_live(s, r))
			continue;
		entries++;
		if (is_of(r, job))
			continue;
		others += is_first(s, r);
		if (!(r->parts_n && q->takes_n) && !MUTANT(select_claims_twice))
			return false;
	}
	for (uint32_t i = 0; i < q->takes_n; i++) {
		if (!part_fits(s, job, query_word(q, &q->take[i].name), &q->take[i]))
			return false;
	}
	if (others < SELECT_RESERVED_MAX && entries < RESERVE_ENTRIES_MAX)
		return true;
	s->count.claims_full++;
	return false;
}

bool reserve_possible(struct select *s, const struct query *q, struct bytes owner)
{
	if (q->claim == QUERY_CLAIM_TAKE)
		return fits(s, q, job_of(s, q, owner));
	if (q->job)
		return reserve_holds(s, q, owner);
	return select_claims_job(s, &(uint32_t){ 0 }).len;
}

void reserve_usage(struct select *s, const struct query *except, struct bytes owner,
		   struct usage *out)
{
	const struct job job = except ? job_of(s, except, owner) : (struct job){ 0 };

	for (const struct reservation *r = s->reserved.v; r < table_end(s); r++) {
		uint64_t cores;

		if (!is_live(s, r) || (except && is_of(r, job)))
			continue;
		out->jobs += is_first(s, r);
		cores = min_u64(amount_added(s, r, bytes_str("cores")), UINT64_MAX / 1000);
		if (r->parts_n)
			usage_claim(out, cores * 1000, amount_added(s, r, bytes_str("memory")));
		else
			usage_claim(out, UINT64_MAX, UINT64_MAX);
	}
}

void select_claims_close(struct select *s, bool closed)
{
	s->reserved.closed = closed;
}

struct bytes select_claims_job(struct select *s, uint32_t *pos)
{
	while (*pos < s->reserved.n) {
		const struct reservation *r = &s->reserved.v[(*pos)++];

		if (is_first(s, r))
			return holder_of(r).name;
	}
	return bytes_of(NULL, 0);
}

/* --- changes ------------------------------------------------------------------------ */

static void compact(struct select *s)
{
	uint32_t n = 0;

	for (const struct reservation *r = s->reserved.v; r < table_end(s); r++) {
		if (is_live(s, r))
			memmove(&s->reserved.v[n++], r, sizeof(*r));
	}
	s->reserved.n = n;
}

static void set_owner(struct reservation *r, struct bytes owner)
{
	xassert(!*r->owner && owner.len <= USER_NAME_MAX);
	if (owner.len)
		memcpy(r->owner, owner.data, owner.len);
}

static struct reservation *add(struct select *s, struct job job)
{
	struct reservation *r = table_end(s);

	xassert(s->reserved.n < RESERVE_ENTRIES_MAX && job.name.data &&
		job.name.len <= QUERY_JOB_MAX);
	*r = (struct reservation){ .job_len = (uint8_t)job.name.len,
				   .follows = next_of(s, job, NULL) };
	memcpy(r->job, job.name.data, job.name.len);
	set_owner(r, job.owner);
	s->reserved.n++;
	return r;
}

static void set_part(struct reservation *r, struct bytes name, uint64_t amount, uint8_t unit)
{
	struct reserved_part *p = &r->part[r->parts_n++];

	xassert(r->parts_n <= QUERY_TAKES_MAX && name.len <= ATTR_NAME_MAX);
	*p = (struct reserved_part){ .amount = amount,
				     .unit = unit,
				     .name_len = (uint8_t)name.len };
	memcpy(p->name, name.data, name.len);
}

/* All rounds of one query use the same entry. */
static struct reservation *take(struct select *s, const struct query *q, struct job job,
				uint64_t attempt)
{
	struct reservation *r = next_of(s, job, NULL);

	while (r && !(r->term.ask && r->term.attempt == attempt))
		r = next_of(s, job, r);
	r = r ? r : add(s, job);
	r->parts_n = 0;
	for (const struct query_take *t = q->take; t < q->take + q->takes_n; t++)
		set_part(r, query_word(q, &t->name), t->amount, t->unit);
	return r;
}

static void renew(struct reservation *r, struct reserve_term term)
{
	/* The query of an unconfirmed renewal may have succeeded. */
	if (r->renewal.attempt != term.attempt)
		r->term.until_ns = until_of(r);
	r->renewal = term;
}

bool reserve_apply(struct select *s, const struct query *q, const struct wire_select_claim *m)
{
	const struct reserve_term term = { env_now(s->env) + q->claim_ms * ENV_MS, m->attempt,
					   m->ask_id };
	struct reservation *r = NULL;
	struct job job;

	compact(s);
	job = job_of(s, q, m->owner);
	s->count.claimed += q->claim != QUERY_CLAIM_RELEASE;
	if (q->claim == QUERY_CLAIM_TAKE) {
		r = take(s, q, job, m->attempt);
		r->term = term;
		r->stamp = m->has_stamp ? m->stamp : env_wall(s->env) / 1000;
		return r->follows;
	}
	while ((r = next_of(s, job, r))) {
		if (q->claim == QUERY_CLAIM_RENEW)
			renew(r, term);
		else
			drop(r);
	}
	return q->claim == QUERY_CLAIM_RENEW;
}

static bool confirm_renewal(struct select *s, struct reservation *r,
			    const struct wire_select_claim *m)
{
	bool shortens = r->renewal.until_ns < r->term.until_ns;
	bool adopts = !*r->owner && m->owner.len && !m->admin;

	r->term.until_ns = r->renewal.until_ns;
	r->renewal = (struct reserve_term){ 0 };
	/* The client now relies on the claim, even if the query that made it still fails. */
	if (is_first(s, r))
		r->term.ask = 0;
	if (adopts)
		set_owner(r, m->owner);
	return shortens || adopts;
}

bool reserve_confirm(struct select *s, const struct wire_select_claim *m)
{
	bool changed = false;

	for (struct reservation *r = s->reserved.v; r < table_end(s) && m->ask_id; r++) {
		struct reservation *old = NULL;

		if (r->renewal.ask == m->ask_id)
			changed |= confirm_renewal(s, r, m);
		if (r->term.ask != m->ask_id)
			continue;
		r->term.ask = 0;
		r->follows = false;
		while ((old = next_of(s, holder_of(r), old)) && old < r)
			drop(old);
		changed = true;
	}
	return changed;
}

bool reserve_withdraw(struct select *s, uint64_t ask)
{
	bool changed = false;

	for (struct reservation *r = s->reserved.v; r < table_end(s) && ask; r++) {
		changed |= r->term.ask == ask || r->renewal.ask == ask;
		if (r->renewal.ask == ask)
			r->renewal = (struct reserve_term){ 0 };
		else if (r->term.ask == ask && r->renewal.ask && is_first(s, r))
			r->term = (struct reserve_term){ 0 };
		else if (r->term.ask == ask)
			drop(r);
	}
	return changed;
}

bool reserve_catch_up(struct select *s, struct bytes releases)
{
	struct wire_select_releases all;
	struct wire_select_release one;
	struct query_error err;
	bool changed = false;
	size_t pos = 0;

	if (wire_set_decode(&wire_select_releases_set, releases, &all)) {
		s->count.malformed++;
		return false;
	}
	while (wire_select_release_list_next(&all.releases, &pos, &one) &&
	       !MUTANT(select_release_missed)) {
		struct reservation *r = NULL;

		while ((r = next_of(s, (struct job){ one.job, one.owner }, r))) {
			if (r->stamp >= one.number && !MUTANT(select_release_any_age))
				continue;
			/* The condition is evaluated only once, because attributes change. */
			r->stamp = one.number;
			changed = true;
			if (query_parse(one.text, &s->scratch, &err) ||
			    query_eval(&s->scratch, select_view(s, &s->scratch, one.owner)) !=
				    TRI_TRUE)
				continue;
			s->count.released_late++;
			drop(r);
		}
	}
	return changed;
}

/* --- the stored form ---------------------------------------------------------------- */

static void encode(const struct reservation *r, uint64_t now, struct buf *out)
{
	struct wire_select_part parts[QUERY_TAKES_MAX];
	const struct wire_select_reservation one = {
		.job = holder_of(r).name,
		.left_ms = (uint32_t)((until_of(r) - now + ENV_MS - 1) / ENV_MS),
		.parts = { .v = parts, .n = r->parts_n },
		.owner = holder_of(r).owner,
		.has_owner = *r->owner,
		.stamp = r->stamp,
		.has_stamp = true,
	};
	const struct wire_select_reservations list = { .claims = { .v = &one, .n = 1 } };
	int err;

	for (uint32_t i = 0; i < r->parts_n; i++) {
		const struct reserved_part *p = &r->part[i];

		parts[i] = (struct wire_select_part){ .name = bytes_of(p->name, p->name_len),
						      .amount = p->amount,
						      .unit = p->unit };
	}
	/* Encoded lists can be concatenated. */
	err = wire_set_encode(&wire_select_reservations_set, &list, out);
	xassert(!err);
}

static bool is_listed(struct select *s, const struct reservation *r, const struct query *q)
{
	return is_first(s, r) && (!q->job || bytes_eq(holder_of(r).name, query_job(q)));
}

struct bytes reserve_encode(struct select *s, const struct query *listing)
{
	struct buf b = buf_of(s->reserved_out, WIRE_SELECT_RESERVED_BYTES);
	uint64_t now = env_now(s->env);

	for (const struct reservation *r = s->reserved.v; r < table_end(s); r++) {
		if (now < until_of(r) && (!listing || is_listed(s, r, listing)))
			encode(r, now, &b);
	}
	return buf_bytes(&b);
}

int select_claims_load(struct select *s, struct bytes saved, uint64_t elapsed_ns)
{
	struct wire_select_reservations all;
	struct wire_select_reservation one;
	size_t pos = 0;

	xassert(!s->reserved.n);
	if (wire_set_decode(&wire_select_reservations_set, saved, &all))
		return -EBADMSG;
	while (wire_select_reservation_list_next(&all.claims, &pos, &one)) {
		struct wire_select_part part;
		struct reservation *r;
		size_t at = 0;

		if (one.left_ms * ENV_MS <= elapsed_ns)
			continue;
		r = add(s, (struct job){ one.job, one.owner });
		r->term.until_ns = env_now(s->env) + one.left_ms * ENV_MS - elapsed_ns;
		r->stamp = one.has_stamp ? one.stamp : (env_wall(s->env) - elapsed_ns) / 1000;
		while (wire_select_part_list_next(&one.parts, &at, &part))
			set_part(r, part.name, part.amount, part.unit);
	}
	return 0;
}
