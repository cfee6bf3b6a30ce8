// SPDX-License-Identifier: GPL-2.0-or-later
/* Renewal, the side of the node whose certificate an issuer signed. */
#include <common/secure/file_batch.h>
#include <common/secure/pki/issuer.h>
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdio.h>
#include <string.h>

/* Time between requests: normally, near the expiry or during a rotation, and after the expiry. */
#define ASK_AGAIN_S  300
#define ASK_URGENT_S 30
#define ASK_LAPSED_S 2
#define SAVE_AGAIN_S 30

bool renew_needs(const struct env_session *session)
{
	const struct credentials *c = &session->secure->member->credentials;

	return (session->is_issuer && c->chain_n == CERT_CHAIN_MAX) ||
	       (session->has_issuer && c->issuer);
}

bool renew_is_ahead(const struct secure *s, const struct credentials *fresh)
{
	const struct credentials *c = &s->member->credentials;

	return c->chain_n == CERT_CHAIN_MAX && fresh->chain_n == CERT_CHAIN_MAX &&
	       cert_same_key(c->chain[0], fresh->chain[0]) &&
	       fresh->who.not_after < c->who.not_after &&
	       secure_wall_s(s) >= lifetime_renew_at(&fresh->who);
}

static void saved(void *ctx, int err, const char *reason)
{
	struct secure *s = ctx;
	struct renewal *r = &s->member->renewal;

	s->member->writes--;
	if (err && !*r->unsaved)
		r->unsaved_since = secure_up_s(s);
	snprintf(r->unsaved, sizeof(r->unsaved), "%s", err ? reason : "");
}

static void save(struct secure *s)
{
	const struct credentials *c = &s->member->credentials;
	struct renewal *r = &s->member->renewal;
	struct file_batch *b;

	if (!*c->dir)
		return;
	r->save_at = secure_up_s(s) + SAVE_AGAIN_S;
	b = file_batch_new();
	/* After a failure the authorities that came with the certificate may be missing, too. */
	if (*r->unsaved)
		credentials_batch_trust(b, &c->trust, c->dir);
	credentials_batch_chain(b, c->dir, c->chain, c->chain_n);
	s->member->writes++;
	file_batch_submit(b, saved, s);
}

static void set_refusal(struct secure *s, const char *why)
{
	struct renewal *r = &s->member->renewal;

	if (strcmp(r->refusal, why) != 0)
		env_log(s->env, ENV_WARN, ENV_SUB_NET, "certificate not renewed: %s", why);
	snprintf(r->refusal, sizeof(r->refusal), "%s", why);
}

static bool premature(const struct secure *s)
{
	return secure_wall_s(s) + CERT_SKEW_S < s->member->credentials.who.not_before;
}

static bool is_better(const struct secure *s, const gnutls_x509_crt_t *chain)
{
	const struct credentials *c = &s->member->credentials;
	struct cert_who who, anchor;

	return !cert_read(chain[0], &who) &&
	       trust_anchor(&c->trust, chain, CERT_CHAIN_MAX, &anchor) &&
	       (who.not_after > c->who.not_after || anchor.seq > s->member->renewal.anchor.seq ||
		premature(s));
}

/* The certificate is used before it is written: a full or read-only disk must not expel a node. */
static void adopt(struct secure *s, gnutls_x509_crt_t *chain)
{
	struct member *m = s->member;
	char date[LIFETIME_DATE_MAX];

	if (is_better(s, chain) && !member_swap_chain(s, chain)) {
		s->counters.renewed++;
		*m->renewal.refusal = 0;
		env_log(s->env, ENV_INFO, ENV_SUB_NET, "audit: certificate renewed until %s",
			lifetime_date(m->credentials.who.not_after, date));
		save(s);
	}
	for (int i = 0; i < CERT_CHAIN_MAX; i++)
		gnutls_x509_crt_deinit(chain[i]);
}

/* A node that was away may have missed a renewal or a rotation of the authority. */
static void learn_authorities(struct secure *s, const struct wire_peer_issued *issued)
{
	struct trust *t = &s->member->credentials.trust;
	bool changed = false;
	struct bytes der;
	size_t pos = 0;

	while (wire_bytes_list_next(&issued->authorities, &pos, &der)) {
		gnutls_datum_t in = { (unsigned char *)der.data, (unsigned int)der.len };

		if (trust_add(t, &in, false, secure_wall_s(s)) > 0)
			changed = true;
	}
	if (changed)
		trust_changed(s, NULL);
}

/* The text may come from a peer that is not authenticated, so it is reduced to plain ASCII. */
static void refused(struct secure *s, const struct wire_peer_issued *issued)
{
	char why[SECURE_REASON_MAX] = "the issuer refused";
	size_t len = issued->has_text ? issued->text.len : 0;

	for (size_t i = 0; i < len && i + 1 < sizeof(why); i++) {
		uint8_t ch = issued->text.data[i];

		why[i] = (char)(ch >= ' ' && ch <= '~' ? ch : '?');
		why[i + 1] = 0;
	}
	if (issued->error != EALREADY)
		set_refusal(s, why);
}

int issued_recv(struct env_session *session, struct bytes msg)
{
	struct secure *s = session->secure;
	const struct credentials *c = &s->member->credentials;
	gnutls_x509_crt_t chain[CERT_CHAIN_MAX];
	struct wire_peer_issued issued;
	char reason[SECURE_REASON_MAX];

	if (wire_peer_issued_decode(msg, &issued) ||
	    (session->step == STEP_OPEN && !s->member->renewal.asked))
		return -EBADMSG;
	if (issued.server && session->step == STEP_OPEN)
		server_issued_recv(s, &issued);
	if (issued.server || c->chain_n != CERT_CHAIN_MAX)
		return 0;
	if (issued.error) {
		refused(s, &issued);
		return 0;
	}
	learn_authorities(s, &issued);
	if (credentials_accept(&c->trust, c->key, &issued, SECURE_ROLE_NODE, &s->id,
			       secure_wall_s(s), chain, reason))
		set_refusal(s, reason);
	else
		adopt(s, chain);
	return 0;
}

/* A node that is an issuer itself needs no other one. */
static void renew_locally(struct secure *s, const uint8_t *public)
{
	const struct credentials *c = &s->member->credentials;
	gnutls_x509_crt_t chain[CERT_CHAIN_MAX];

	if (issuer_renew(c, &c->who, public, grant_days(s, &c->who), secure_wall_s(s), &chain[0]))
		return;
	if (sign_crt_copy(c->issuer, &chain[1]))
		gnutls_x509_crt_deinit(chain[0]);
	else
		adopt(s, chain);
}

/* Any of them, so that one that refuses is not in the way of the others. */
struct env_session *renew_pick_issuer(struct secure *s)
{
	struct env_session *session, *issuer = NULL;
	uint32_t n = 0;

	cds_list_for_each_entry(session, &s->member->sessions, node) {
		if (session->step == STEP_OPEN && !session->ended && session->is_issuer &&
		    !env_random_below(s->env, ++n))
			issuer = session;
	}
	return issuer;
}

void renew_send(struct secure *s, struct env_session *issuer, struct bytes request)
{
	struct renewal *r = &s->member->renewal;

	r->asked = true;
	if (issuer && !session_send(issuer, request))
		return;
	/* In a large grid there may be no stream to an issuer; the node joined through one. */
	if (r->config.seeds_n)
		env_send(s->env, &r->config.seeds[env_random_below(s->env, r->config.seeds_n)],
			 ENV_STREAM, request);
}

/* The key stays, so that only one file changes: certificate and key always fit. */
static void ask(struct secure *s, const uint8_t *public)
{
	struct wire_peer_renew request = { .public = bytes_of(public, SIGN_PUBLIC_LEN) };
	uint8_t mem[WIRE_PEER_RENEW_SIZE_MAX];
	struct buf out = buf_of(mem, sizeof(mem));

	if (!wire_peer_renew_encode(&request, &out))
		renew_send(s, renew_pick_issuer(s), buf_bytes(&out));
}

static bool is_due(const struct secure *s)
{
	const struct cert_who *who = &s->member->credentials.who;
	const struct renewal *r = &s->member->renewal;
	int64_t now_s = secure_wall_s(s);

	if (s->member->credentials.chain_n != CERT_CHAIN_MAX)
		return false;
	if (now_s >= lifetime_renew_at(who) || premature(s) || r->anchor.seq < r->newest)
		return true;
	/* Cut short by an issuer that expires soon: poll for the issuer's renewal. */
	return r->signer.not_after - who->not_after <= LIFETIME_CAP_SPREAD_S &&
	       r->signer.not_after - now_s < LIFETIME_WARN_DAYS * LIFETIME_DAY_S;
}

void renew_tick(struct secure *s)
{
	const struct credentials *c = &s->member->credentials;
	struct renewal *r = &s->member->renewal;
	int64_t left_s = c->who.not_after - secure_wall_s(s);
	bool urgent = left_s < LIFETIME_WARN_DAYS * LIFETIME_DAY_S || r->anchor.seq < r->newest;
	int64_t pause_s = left_s <= 0 ? ASK_LAPSED_S : urgent ? ASK_URGENT_S : ASK_AGAIN_S;
	uint8_t public[SIGN_PUBLIC_LEN];

	if (*r->unsaved && !s->member->writes && secure_up_s(s) >= r->save_at)
		save(s);
	if (!is_due(s) || (r->tried && secure_up_s(s) < r->tried_at + pause_s) ||
	    sign_key_public(c->key, public))
		return;
	r->tried = true;
	r->tried_at = secure_up_s(s);
	if (c->issuer && (left_s <= 0 || premature(s) ||
			  secure_wall_s(s) >= c->who.not_before + RENEWAL_AGAIN_S))
		renew_locally(s, public);
	if (is_due(s))
		ask(s, public);
}
