// SPDX-License-Identifier: GPL-2.0-or-later
/* Renewal, the side of the issuer. */
#include <common/secure/pki/issuer.h>
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdio.h>

#include <common/base/mutant.h>

void grant_tick(struct secure *s)
{
	struct renewal *r = &s->member->renewal;
	int64_t now_s = secure_wall_s(s);

	if (r->held_anchor.role && now_s < r->held.not_after)
		grace_record(&r->grace, s->member->credentials.dir, now_s);
}

/*
 * After a rotation a node accepts any certificate under the new authority, even a shorter one, and
 * all agents of its machine then use it. The days that a certificate has left were granted before,
 * so signing them again does not extend its life.
 */
uint32_t grant_days(const struct secure *s, const struct cert_who *who)
{
	const struct secure_renewal_config *config = &s->member->renewal.config;
	int64_t now_s = secure_wall_s(s);
	int64_t left = (who->not_after - now_s) / LIFETIME_DAY_S;

	if (!config->keeps_remaining || now_s + CERT_SKEW_S < who->not_before)
		return config->node_days;
	if (left > LIFETIME_NODE_DAYS)
		left = LIFETIME_NODE_DAYS;
	return left > config->node_days ? (uint32_t)left : config->node_days;
}

static int refuse(struct env_session *session, int err, const char *why)
{
	struct secure *s = session->secure;
	char what[CERT_NAME_MAX + 32];

	snprintf(what, sizeof(what), "renewal of node %s", session->who.name);
	secure_refuse(s, &s->counters.renew_refused, what, why);
	return issued_send_refusal(session, err, why);
}

static int grant(struct env_session *session, const uint8_t *public, const char *how)
{
	struct secure *s = session->secure;
	gnutls_x509_crt_t crt;
	int err;

	err = issuer_renew(&s->member->credentials, &session->who, public,
			   grant_days(s, &session->who), secure_wall_s(s), &crt);
	if (err)
		return refuse(session, err,
			      err == -EACCES ?
				      "the issuer's own certificate has expired or is revoked" :
				      "only the authority can renew this certificate");
	s->counters.renewals++;
	session->granted_at = secure_wall_s(s);
	session->granted_by = holder_announcement(s).rank;
	env_log(s->env, ENV_INFO, ENV_SUB_NET, "audit: %s has a new certificate%s",
		session->who.name, how);
	err = issued_send(session, crt, ISSUED_RENEWAL);
	gnutls_x509_crt_deinit(crt);
	return err;
}

/* A node whose certificate the issuer's expiry cuts short keeps asking until that is renewed. */
static bool gains_nothing(const struct env_session *session)
{
	const struct secure *s = session->secure;
	const struct renewal *r = &s->member->renewal;
	const struct cert_who *who = &session->who;
	int64_t now_s = secure_wall_s(s);

	if (session->granted_at && session->granted_by == holder_announcement(s).rank &&
	    now_s >= session->granted_at && now_s < session->granted_at + RENEWAL_AGAIN_S)
		return true;
	if (now_s + CERT_SKEW_S < who->not_before)
		return false;
	return xos_id_eq(&session->issuer.id, &r->held.id) && session->issuer.seq == r->held.seq &&
	       lifetime_end(&who->id, r->config.node_days * LIFETIME_DAY_S, &r->held, now_s) <=
		       who->not_after;
}

int renew_recv(struct env_session *session, struct bytes msg)
{
	struct wire_peer_renew m;

	if (wire_peer_renew_decode(msg, &m))
		return -EBADMSG;
	if (m.has_server_key)
		return server_request_recv(session, &m);
	if (!session->secure->member->credentials.issuer)
		return issued_send_refusal(session, -EPERM, "the node is not an issuer");
	/* The authority chose that lifetime; an issuer does not extend it. */
	if (!session->has_issuer)
		return refuse(session, -EPERM, "only the authority can renew this certificate");
	if (gains_nothing(session))
		return issued_send_refusal(session, -EALREADY,
					   "the issuer cannot sign a later expiry");
	return grant(session, m.public.data, "");
}

/* An issuer knows only its own outages; another issuer's certificates get calendar days. */
static bool in_grace(const struct env_session *session)
{
	const struct renewal *r = &session->secure->member->renewal;
	int64_t now_s = secure_wall_s(session->secure), expired_s = session->who.not_after;

	if (xos_id_eq(&session->issuer.id, &r->held.id))
		return grace_used(&r->grace, expired_s, now_s) < r->config.grace_days;
	return r->config.grace_days && now_s - expired_s < r->config.grace_days * LIFETIME_DAY_S;
}

bool grant_lapsed(struct env_session *session, const gnutls_x509_crt_t *chain, uint32_t n)
{
	struct secure *s = session->secure;
	const struct credentials *c = &s->member->credentials;
	uint8_t public[SIGN_PUBLIC_LEN];
	enum trust_verdict v;
	struct cert_who who;

	if (!c->issuer || n != CERT_CHAIN_MAX || MUTANT(secure_expired_stays_out))
		return false;
	/* "Expired" is the first fault that was found; there may be others behind it. */
	v = trust_check(&c->trust, chain, n, TRUST_ANY_TIME, &who);
	if (MUTANT(secure_revoked_renewed) && v == TRUST_REVOKED)
		v = TRUST_GOOD;
	if (v != TRUST_GOOD || who.role != SECURE_ROLE_NODE || sign_crt_public(chain[0], public))
		return false;
	s->counters.stream_expired++;
	if (in_grace(session) || MUTANT(secure_grace_endless))
		grant(session, public, " in place of an expired one");
	else
		refuse(session, -ESTALE,
		       "the certificate expired too long ago (renew-expired-days)");
	return true;
}
