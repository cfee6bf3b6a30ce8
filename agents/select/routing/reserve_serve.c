// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The machine's side of claim requests: ordering, retransmissions and durability.
 *
 * A request takes effect only with the machine's current token, and uses that token up. Any other
 * request gets the token in reply, which only a query that is still running will use. A delayed
 * request thus cannot undo a later one, whatever the clocks show, and also after a restart.
 */
#include <select/routing/select_priv.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>
#include <select/routing/releases.h>

/* An unused token expires too: the querying node may have failed before it could withdraw. */
#define TOKEN_NS (2 * ENV_SEC)

static void save(struct select *s)
{
	struct reserve_server *t = &s->server;

	if (!s->cfg.save) {
		t->saved = t->version;
	} else if (!t->saving) {
		t->saving = t->version;
		s->cfg.save(s->cfg.ctx, reserve_encode(s, NULL));
	}
}

static void changed(struct select *s)
{
	s->server.version++;
	save(s);
}

static struct wire_select_claim_answer reply_of(const struct reserve_recent *r)
{
	return (struct wire_select_claim_answer){ .ask_id = r->ask,
						  .given = r->given,
						  .provisional = r->provisional };
}

void select_claims_saved(struct select *s, int err)
{
	struct reserve_server *t = &s->server;
	uint64_t version = t->saving;

	xassert(version > t->saved);
	t->saving = 0;
	if (err)
		s->count.claims_unsaved++;
	else
		t->saved = version;
	for (struct reserve_recent *r = t->recent; r < t->recent + RESERVE_RECENT_MAX; r++) {
		const struct env_peer to = r->from;
		struct wire_select_claim_answer reply;

		if (!r->version || r->version > version)
			continue;
		r->version = 0;
		r->given = !err;
		if (err)
			reserve_withdraw(s, r->ask);
		reply = reply_of(r);
		select_claim_reply(s, &to, &reply);
	}
	if (t->version > version)
		save(s);
}

void select_claims_catch_up(struct select *s, struct bytes releases)
{
	if (reserve_catch_up(s, releases))
		changed(s);
}

static struct reserve_recent *recent_find(struct reserve_server *t, uint64_t ask)
{
	for (uint32_t i = 0; i < t->recent_n && i < RESERVE_RECENT_MAX; i++) {
		if (t->recent[i].ask == ask)
			return &t->recent[i];
	}
	return NULL;
}

static uint64_t *token_of(struct select *s, const struct query *q)
{
	uint64_t *token = &s->server.token[releases_hash(query_job(q)) % RESERVE_TOKENS];

	if (!*token)
		*token = env_random(s->env);
	return token;
}

/* Use up the token, and record the request as refused. */
static struct reserve_recent *record(struct select *s, const struct env_peer *from, uint64_t ask)
{
	struct reserve_server *t = &s->server;
	struct reserve_recent *r = recent_find(t, ask);

	++*token_of(s, &s->scratch);
	r = r ? r : &t->recent[t->recent_n++ % RESERVE_RECENT_MAX];
	*r = (struct reserve_recent){ .from = *from, .ask = ask };
	return r;
}

static void apply(struct select *s, const struct wire_select_claim *m, struct reserve_recent *r)
{
	if (!select_matches(s, &s->scratch, m->owner)) {
		s->count.denied++;
		return;
	}
	r->given = true;
	r->provisional = reserve_apply(s, &s->scratch, m);
	if (r->provisional && MUTANT(select_claims_unconfirmed))
		reserve_confirm(s, m);
	changed(s);
	r->version = s->server.version > s->server.saved ? s->server.version : 0;
}

static bool serve_change(struct select *s, const struct env_peer *from,
			 const struct wire_select_claim *m, struct wire_select_claim_answer *out)
{
	const struct query *q = &s->scratch;
	uint64_t token = *token_of(s, q) + env_now(s->env) / TOKEN_NS;
	struct reserve_recent *r = recent_find(&s->server, m->ask_id);

	if (!r && m->token != token && !MUTANT(select_claims_any_token)) {
		out->token = token;
		out->has_token = true;
		return true;
	}
	if (!r) {
		r = record(s, from, m->ask_id);
		apply(s, m, r);
	}
	*out = reply_of(r);
	/* The claim may have ended before this retransmission. */
	out->given &= q->claim == QUERY_CLAIM_RELEASE || reserve_holds(s, q, m->owner);
	return !r->version;
}

bool reserve_serve(struct select *s, const struct env_peer *from, const struct wire_select_claim *m,
		   struct wire_select_claim_answer *out)
{
	const struct query *q = &s->scratch;
	struct query_error err;

	*out = (struct wire_select_claim_answer){ .ask_id = m->ask_id };
	if (m->releases.len)
		select_claims_catch_up(s, m->releases);
	if (query_parse(m->text, &s->scratch, &err) || !q->claim) {
		s->count.malformed++;
	} else if (q->claim == QUERY_CLAIM_LIST) {
		out->given = true;
		out->claims = reserve_encode(s, q);
		out->has_claims = out->claims.len;
	} else if (m->release) {
		record(s, from, m->ask_id);
		if (reserve_withdraw(s, m->ask_id))
			changed(s);
	} else if (m->confirm) {
		out->confirmed = true;
		if (reserve_confirm(s, m))
			changed(s);
	} else {
		return serve_change(s, from, m, out);
	}
	return !m->release;
}
