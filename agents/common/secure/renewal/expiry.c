// SPDX-License-Identifier: GPL-2.0-or-later
/* Which certificates of an agent expire when, and what an administrator has to do about it. */
#include <common/secure/pki/lifetime.h>
#include <common/secure/secure_impl.h>

#include <stdio.h>
#include <string.h>

#define WARN_S		(LIFETIME_WARN_DAYS * LIFETIME_DAY_S)
/* A client is reported until it has not connected for this long. */
#define USER_FORGET_S	(7 * LIFETIME_DAY_S)
/* Time for xosd to write the certificate that an agent with read-only credentials uses. */
#define UNSAVED_GRACE_S 600
#define RENEW_HERE	"run 'xosctl vo renew' for this machine's credentials"

static void read_anchor(const struct trust *t, const gnutls_x509_crt_t *chain, uint32_t n,
			struct cert_who *anchor)
{
	if (!trust_anchor(t, chain, n, anchor))
		*anchor = (struct cert_who){ .role = SECURE_ROLE_NONE };
}

void renewal_survey(struct secure *s)
{
	const struct credentials *c = &s->member->credentials;
	struct renewal *r = &s->member->renewal;
	struct cert_who who;

	r->signer = r->held = r->held_anchor = (struct cert_who){ .role = SECURE_ROLE_NONE };
	if (c->chain_n == CERT_CHAIN_MAX)
		cert_read(c->chain[1], &r->signer);
	read_anchor(&c->trust, c->chain, c->chain_n, &r->anchor);
	if (c->issuer && !cert_read(c->issuer, &r->held) &&
	    !trust_revoked(&c->trust, &r->held.id, r->held.seq))
		read_anchor(&c->trust, &c->issuer, 1, &r->held_anchor);
	trust_newest(&c->trust, &who);
	r->newest = who.seq;
}

static const struct cert_who *earlier(const struct cert_who *a, const struct cert_who *b)
{
	return b->role && b->not_after < a->not_after ? b : a;
}

const struct cert_who *renewal_first_expiry(const struct secure *s)
{
	const struct renewal *r = &s->member->renewal;

	return earlier(earlier(&s->member->credentials.who, &r->signer), &r->anchor);
}

bool renewal_lapsed(const struct secure *s)
{
	return s->member->renewal.signer.role &&
	       secure_wall_s(s) >= renewal_first_expiry(s)->not_after;
}

/* Short-lived certificates are reported in the second half of their lifetime only. */
static bool overdue(const struct cert_who *who, int64_t now_s)
{
	int64_t left_s = who->not_after - now_s;

	return left_s < WARN_S && left_s < (who->not_after - who->not_before) / 2;
}

static bool user_reported(const struct secure *s)
{
	const struct renewal *r = &s->member->renewal;

	return r->user.role && secure_up_s(s) < r->user_seen + USER_FORGET_S &&
	       !trust_cert_revoked(&s->member->credentials.trust, &r->user);
}

void renewal_user_seen(struct secure *s, const struct cert_who *who)
{
	struct renewal *r = &s->member->renewal;

	if (!user_reported(s) || (!strcmp(who->name, r->user.name) && who->role == r->user.role))
		r->user.role = SECURE_ROLE_NONE;
	if (overdue(who, secure_wall_s(s)) && earlier(who, &r->user) == who) {
		r->user = *who;
		r->user_seen = secure_up_s(s);
	}
}

static void report(struct secure_notice *out, const struct cert_who *who, int64_t now_s,
		   const char *advice, const char *detail)
{
	int64_t days = (who->not_after - now_s) / LIFETIME_DAY_S;
	char date[LIFETIME_DATE_MAX], when[64] = "expired on";

	if (who->not_after > now_s)
		snprintf(when, sizeof(when), "expires in %lld day%s, on", (long long)days,
			 days == 1 ? "" : "s");
	snprintf(out->text, sizeof(out->text), "the certificate of %s %s %s %s; %s%s%.160s%s",
		 secure_role_name(who->role), who->name, when, lifetime_date(who->not_after, date),
		 advice, *detail ? " (last attempt: " : "", detail, *detail ? ")" : "");
}

static bool check_revoked(const struct secure *s, struct secure_notice *out)
{
	const struct credentials *c = &s->member->credentials;
	const struct renewal *r = &s->member->renewal;

	if (trust_revoked(&c->trust, &c->who.id, c->who.seq))
		snprintf(out->text, sizeof(out->text),
			 "node %s is revoked; to use this machine again, join it as a new node",
			 c->who.name);
	else if (!r->anchor.role ||
		 (r->signer.role && trust_revoked(&c->trust, &r->signer.id, r->signer.seq)))
		snprintf(out->text, sizeof(out->text),
			 "the signer of this node's certificate is revoked; run 'xosctl vo issue "
			 "node %s id ID' with the ID in the file 'identity' of its data directory",
			 c->who.name);
	else if (r->revoker.role && !trust_revoked(&c->trust, &r->revoker.id, r->revoker.seq))
		snprintf(
			out->text, sizeof(out->text),
			"node %s is revoked, as %s reports; stop the agents "
			"here and join this machine as a new node. If that was a mistaken recovery, "
			"keep the data here and revoke the recovered machine",
			c->who.name, r->revoker.name);
	out->critical = *out->text;
	return out->critical;
}

/* "vo renew" on a holder of the old issuer would keep that key valid. */
static const char *rotation_advice(const struct renewal *r)
{
	if (r->signer.role)
		return "it follows within a minute of 'xosctl vo issue issuer' for a holder of the issuer key, "
		       "unless 'xosctl vo retire' has run; see 'xosctl doctor'";
	if (r->held_anchor.role && r->held_anchor.seq < r->newest)
		return "first replace the issuer with 'xosctl vo issue issuer', then " RENEW_HERE;
	return RENEW_HERE " before 'xosctl vo retire'";
}

static void check_node(const struct secure *s, int64_t now_s, struct secure_notice *out)
{
	const struct cert_who *who = &s->member->credentials.who;
	const struct renewal *r = &s->member->renewal;

	if (check_revoked(s, out))
		return;
	out->critical = now_s >= renewal_first_expiry(s)->not_after;
	if (out->critical && r->signer.role)
		report(out, renewal_first_expiry(s), now_s,
		       "start the issuer and renew it if it has expired, or " RENEW_HERE,
		       r->refusal);
	else if (r->signer.role && r->signer.not_after - now_s < WARN_S)
		report(out, &r->signer, now_s,
		       "this node's certificate depends on it; run 'xosctl vo renew' for the "
		       "credentials of the issuer's machine",
		       r->refusal);
	else if (r->signer.role && overdue(who, now_s))
		report(out, who, now_s, "no issuer has renewed it; start an issuer, or " RENEW_HERE,
		       r->refusal);
	else if (!r->signer.role && who->not_after - now_s < WARN_S)
		report(out, who, now_s, RENEW_HERE, "");
	else if (r->anchor.not_after - now_s < WARN_S)
		report(out, &r->anchor, now_s, RENEW_HERE, "");
	else if (r->anchor.seq < r->newest)
		snprintf(out->text, sizeof(out->text),
			 "this node's certificate depends on %s, which has a successor; %s",
			 r->anchor.name, rotation_advice(r));
	else if (*r->unsaved && secure_up_s(s) >= r->unsaved_since + UNSAVED_GRACE_S)
		snprintf(
			out->text, sizeof(out->text),
			"the renewed certificate is in memory only (%s); make the directory writable",
			r->unsaved);
}

static void check_issuer(const struct renewal *r, int64_t now_s, struct secure_notice *out)
{
	if (!r->held.role)
		return;
	if (!r->held_anchor.role)
		snprintf(out->text, sizeof(out->text),
			 "issuer %s or its authority is revoked; replace it with 'xosctl vo issue "
			 "issuer', or remove issuer.pem and issuer.key",
			 r->held.name);
	else if (r->held.not_after - now_s < WARN_S)
		report(out, &r->held, now_s, "the nodes that it signed depend on it; " RENEW_HERE,
		       "");
	else if (r->held_anchor.seq < r->newest)
		snprintf(
			out->text, sizeof(out->text),
			"issuer %s depends on %s, which has a successor; before 'xosctl vo retire', "
			"replace it with 'xosctl vo issue issuer', or, unless its key may be stolen, run 'xosctl vo renew'",
			r->held.name, r->held_anchor.name);
}

void secure_expiry(const struct secure *s, struct secure_expiry *out)
{
	const struct cert_who *first;
	const struct renewal *r;
	int64_t now_s = secure_wall_s(s);

	memset(out, 0, sizeof(*out));
	if (!s->member)
		return;
	r = &s->member->renewal;
	first = renewal_first_expiry(s);
	if (r->held_anchor.role)
		first = earlier(earlier(first, &r->held), &r->held_anchor);
	out->until = first->not_after;
	check_node(s, now_s, &out->node);
	check_issuer(r, now_s, &out->issuer);
	server_check(s, &out->server);
	if (user_reported(s))
		report(&out->user, &r->user, now_s,
		       "run 'xosctl user renew', or 'xosctl vo renew' for its credentials", "");
}
