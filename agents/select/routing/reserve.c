// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/routing/select_priv.h>

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

static struct bytes job_of(const struct query *q)
{
	return q->job ? query_text(q, &q->node[q->job]) : bytes_of(NULL, 0);
}

static bool is_of(const struct reservation *r, struct bytes job)
{
	return bytes_eq(job, bytes_of(r->job, r->job_len));
}

static bool is_live(const struct select *s, const struct reservation *r)
{
	return env_now(s->env) < r->until_ns || (MUTANT(select_claims_forever) && r->until_ns);
}

/* The entry of a job, expired or not. */
static struct reservation *find(struct select *s, struct bytes job)
{
	for (uint32_t i = 0; i < s->reserved.n; i++) {
		if (is_of(&s->reserved.v[i], job))
			return &s->reserved.v[i];
	}
	return NULL;
}

/* Return: the index of a free entry, SELECT_RESERVED_MAX if there is none. */
static uint32_t first_free(const struct select *s)
{
	uint32_t i = 0;

	while (i < s->reserved.n && (is_live(s, &s->reserved.v[i]) || s->reserved.v[i].waiting))
		i++;
	return i;
}

static struct reservation *add(struct select *s, struct bytes job)
{
	uint32_t i = first_free(s);
	struct reservation *r = &s->reserved.v[i];

	xassert(i < SELECT_RESERVED_MAX && job.data && job.len <= QUERY_JOB_MAX);
	s->reserved.n += i == s->reserved.n;
	*r = (struct reservation){ .job_len = (uint8_t)job.len };
	memcpy(r->job, job.data, job.len);
	return r;
}

bool reserve_holds(struct select *s, const struct query *q)
{
	const struct reservation *r = q->job ? find(s, job_of(q)) : NULL;

	return r && is_live(s, r);
}

/* Is enough of an attribute left after the claims of the other jobs? */
static bool part_fits(struct select *s, const struct query *q, const struct query_take *take)
{
	struct bytes name = query_word(q, &take->name);
	uint64_t left;
	struct attr a;

	if (!attr_set_get(&s->attributes, name, &a) || a.type != ATTR_INT || a.num < 0 ||
	    a.unit != take->unit)
		return false;
	left = (uint64_t)a.num;
	for (const struct reservation *r = s->reserved.v; r < s->reserved.v + s->reserved.n; r++) {
		if (!is_live(s, r) || is_of(r, job_of(q)))
			continue;
		for (const struct reserved_part *p = r->part; p < r->part + r->parts_n; p++) {
			if (bytes_eq(name, bytes_of(p->name, p->name_len)))
				left -= p->amount < left ? p->amount : left;
		}
	}
	return take->amount <= left;
}

static bool fits(struct select *s, const struct query *q)
{
	for (const struct reservation *r = s->reserved.v; r < s->reserved.v + s->reserved.n; r++) {
		if (is_live(s, r) && !is_of(r, job_of(q)) && !(r->parts_n && q->takes_n) &&
		    !MUTANT(select_claims_twice))
			return false;
	}
	for (uint32_t i = 0; i < q->takes_n; i++) {
		if (!part_fits(s, q, &q->take[i]))
			return false;
	}
	if (find(s, job_of(q)) || first_free(s) < SELECT_RESERVED_MAX)
		return true;
	s->count.claims_full++;
	return false;
}

bool reserve_possible(struct select *s, const struct query *q)
{
	if (q->claim == QUERY_CLAIM_TAKE)
		return fits(s, q);
	if (q->job)
		return reserve_holds(s, q);
	for (uint32_t i = 0; i < s->reserved.n; i++) {
		if (is_live(s, &s->reserved.v[i]))
			return true;
	}
	return false;
}

/* The live claims of @job, or of all jobs, as a select-reservations. */
static struct bytes encode(struct select *s, struct bytes job)
{
	struct buf b = buf_of(s->reserved_out, WIRE_SELECT_RESERVED_BYTES);
	uint64_t now = env_now(s->env);

	for (const struct reservation *r = s->reserved.v; r < s->reserved.v + s->reserved.n; r++) {
		struct wire_select_part parts[QUERY_TAKES_MAX];
		struct wire_select_reservation one = { .job = bytes_of(r->job, r->job_len),
						       .parts = { .v = parts, .n = r->parts_n } };
		const struct wire_select_reservations list = { .claims = { .v = &one, .n = 1 } };

		if (now >= r->until_ns || (job.len && !is_of(r, job)))
			continue;
		one.left_ms = (uint32_t)((r->until_ns - now + ENV_MS - 1) / ENV_MS);
		for (uint32_t i = 0; i < r->parts_n; i++) {
			const struct reserved_part *p = &r->part[i];

			parts[i] =
				(struct wire_select_part){ .name = bytes_of(p->name, p->name_len),
							   .amount = p->amount,
							   .unit = p->unit };
		}
		/* Encoded lists can be concatenated. */
		xassert(!wire_set_encode(&wire_select_reservations_set, &list, &b));
	}
	return buf_bytes(&b);
}

static void save(struct select *s)
{
	struct reservations *t = &s->reserved;

	if (!s->cfg.save) {
		t->saved = t->version;
	} else if (!t->saving) {
		t->saving = t->version;
		s->cfg.save(s->cfg.ctx, encode(s, bytes_of(NULL, 0)));
	}
}

static void changed(struct select *s, struct reservation *r)
{
	r->version = ++s->reserved.version;
	save(s);
}

void select_claims_saved(struct select *s, int err)
{
	struct reservations *t = &s->reserved;
	uint64_t version = t->saving;

	xassert(version > t->saved);
	t->saving = 0;
	if (err)
		s->count.claims_unsaved++;
	else
		t->saved = version;
	for (struct reservation *r = t->v; r < t->v + t->n; r++) {
		if (!r->waiting || r->version > version)
			continue;
		r->waiting = false;
		/* A repetition of the request must write again. */
		r->version = err ? 0 : r->version;
		if (err && !r->renewed)
			r->until_ns = 0;
		select_claim_reply(s, &r->asker, r->ask, !err);
	}
	if (t->version > version)
		save(s);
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
		r = add(s, one.job);
		r->until_ns = env_now(s->env) + one.left_ms * ENV_MS - elapsed_ns;
		r->renewed = true;
		while (wire_select_part_list_next(&one.parts, &at, &part))
			set_part(r, part.name, part.amount, part.unit);
	}
	return 0;
}

static bool was_withdrawn(const struct reservations *t, uint64_t ask)
{
	for (uint32_t i = 0; i < t->ended_n && i < RESERVE_ENDED_MAX; i++) {
		if (t->ended[i] == ask)
			return true;
	}
	return false;
}

/* The query failed or found better machines. What the job held before the query stays. */
static void withdraw(struct select *s, struct reservation *r, uint64_t ask)
{
	s->reserved.ended[s->reserved.ended_n++ % RESERVE_ENDED_MAX] = ask;
	if (!r || r->ask != ask || r->renewed)
		return;
	r->until_ns = 0;
	r->waiting = false;
	changed(s, r);
}

static void grant(struct select *s, struct reservation *r, const struct query *q,
		  const struct reserve_request *req)
{
	r->renewed = is_live(s, r) && (r->renewed || r->attempt != req->attempt);
	r->attempt = req->attempt;
	r->ask = req->ask;
	r->until_ns = q->claim_ms ? env_now(s->env) + q->claim_ms * ENV_MS : 0;
	s->count.claimed += q->claim_ms != 0;
	if (q->claim == QUERY_CLAIM_TAKE)
		r->parts_n = 0;
	for (const struct query_take *t = q->take; t < q->take + q->takes_n; t++)
		set_part(r, query_word(q, &t->name), t->amount, t->unit);
	changed(s, r);
}

enum reserve_result reserve_handle(struct select *s, const struct reserve_request *req,
				   struct bytes *list)
{
	const struct query *q = &s->scratch;
	struct query_error err;
	struct reservation *r;
	bool repeated;

	*list = bytes_of(NULL, 0);
	if (query_parse(req->text, &s->scratch, &err) || !q->claim) {
		s->count.malformed++;
		return RESERVE_REFUSED;
	}
	if (q->claim == QUERY_CLAIM_LIST) {
		*list = encode(s, job_of(q));
		return RESERVE_GIVEN;
	}
	r = find(s, job_of(q));
	if (req->withdraw) {
		withdraw(s, r, req->ask);
		return RESERVE_REFUSED;
	}
	repeated = r && r->version && r->ask == req->ask &&
		   (is_live(s, r) || q->claim == QUERY_CLAIM_RELEASE);
	if (was_withdrawn(&s->reserved, req->ask) || (!repeated && !select_matches(s, q))) {
		s->count.denied++;
		return RESERVE_REFUSED;
	}
	r = r ? r : add(s, job_of(q));
	if (!repeated)
		grant(s, r, q, req);
	r->asker = *req->from;
	r->waiting = r->version > s->reserved.saved;
	return r->waiting ? RESERVE_LATER : RESERVE_GIVEN;
}
