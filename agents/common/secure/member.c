// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Certificates of streams: what TLS is told, and the check of the other end, which is the
 * same for a new session and for a resumed one.
 */
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/be.h>
#include <common/base/mutant.h>
#include <common/base/siphash.h>
#include <common/secure/pki/join.h>
#include <common/secure/pki/lifetime.h>
#include <common/secure/server/client_trust.h>

/*
 * TLS 1.3 only; Ed25519 only; resumption with a new ephemeral key. Of the ciphers the one that is
 * fast here comes first; the other end takes all of them.
 */
#define PRIORITY(ciphers)                                  \
	"NONE:+VERS-TLS1.3:" ciphers ":+AEAD:+ECDHE-ECDSA" \
	":+GROUP-X25519:+GROUP-SECP256R1:+SIGN-EDDSA-ED25519:+CTYPE-X509"

static const char priority_aes[] = PRIORITY("+AES-128-GCM:+AES-256-GCM:+CHACHA20-POLY1305");
static const char priority_chacha[] = PRIORITY("+CHACHA20-POLY1305:+AES-128-GCM:+AES-256-GCM");

int member_set_cipher(struct secure *s, gnutls_cipher_algorithm_t cipher)
{
	const char *text = cipher == GNUTLS_CIPHER_AES_128_GCM ? priority_aes : priority_chacha;

	if (s->priority)
		gnutls_priority_deinit(s->priority);
	s->priority = NULL;
	s->member->fast_cipher = cipher;
	return gnutls_priority_init(&s->priority, text, NULL) ? -EIO : 0;
}

/* --- credentials ------------------------------------------------------------------- */

struct member_keys *member_keys_get(struct member *m)
{
	m->keys->refs++;
	return m->keys;
}

void member_keys_put(struct member_keys *k)
{
	if (!k || --k->refs)
		return;
	gnutls_certificate_free_credentials(k->tls);
	free(k);
}

int member_keys_new(gnutls_x509_crt_t *chain, uint32_t n, gnutls_x509_privkey_t key,
		    struct member_keys **out)
{
	struct member_keys *k = calloc(1, sizeof(*k));

	if (!k)
		return -ENOMEM;
	k->refs = 1;
	if (gnutls_certificate_allocate_credentials(&k->tls)) {
		free(k);
		return -ENOMEM;
	}
	if (gnutls_certificate_set_x509_key(k->tls, chain, (int)n, key) < 0) {
		member_keys_put(k);
		return -EIO;
	}
	*out = k;
	return 0;
}

static int keys_make(struct credentials *c, struct member_keys **out)
{
	return member_keys_new(c->chain, c->chain_n, c->key, out);
}

int member_create(struct secure *s, const struct secure_config *config)
{
	struct credentials *credentials = config->credentials;
	const char *peers = config->peers;
	struct member *m = calloc(1, sizeof(*m));
	char reason[SECURE_REASON_MAX];

	if (!m) {
		credentials_exit(credentials);
		return -ENOMEM;
	}
	s->member = m;
	CDS_INIT_LIST_HEAD(&m->sessions);
	CDS_INIT_LIST_HEAD(&m->guests);
	CDS_INIT_LIST_HEAD(&m->claims);
	pairs_init(&m->pairs, s->hash_key);
	m->keyring = (struct keyring){ .senders_max = s->senders_max,
				       .hash_key = { s->hash_key[0], s->hash_key[1] } };
	m->credentials = *credentials;
	memset(credentials, 0, sizeof(*credentials));
	m->renewal.config = config->renewal;
	if (!config->renewal.node_days) {
		m->renewal.config.node_days = LIFETIME_NODE_DAYS;
		m->renewal.config.grace_days = GRACE_DAYS_DEFAULT;
	}
	if (*m->credentials.dir && rebuild_id_load(m->credentials.dir, &m->rebuild, reason)) {
		env_log(s->env, ENV_ERR, ENV_SUB_NET, "%s", reason);
		return -EIO;
	}
	grid_start(s);
	grace_load(&m->renewal.grace, m->credentials.dir);
	renewal_survey(s);
	if (peers && *peers)
		m->peers = strdup(peers);
	if (peers && *peers && !m->peers)
		return -ENOMEM;
	m->tickets = calloc(TICKETS_MAX, sizeof(*m->tickets));
	if (!m->tickets)
		return -ENOMEM;
	if (gnutls_session_ticket_key_generate(&m->ticket_key) || server_init(&m->server) ||
	    member_set_cipher(s, sender_fast_cipher()))
		return -EIO;
	trust_start(s);
	return keys_make(&m->credentials, &m->keys);
}

static void ticket_forget(struct ticket *t)
{
	if (t->data.data)
		explicit_bzero(t->data.data, t->data.size);
	gnutls_free(t->data.data);
	*t = (struct ticket){ .data = { NULL, 0 } };
}

void member_forget_tickets(struct secure *s)
{
	struct member *m = s->member;

	for (uint32_t i = 0; m->tickets && i < TICKETS_MAX; i++)
		ticket_forget(&m->tickets[i]);
}

void member_destroy(struct secure *s)
{
	struct member *m = s->member;

	if (!m)
		return;
	joins_destroy(m);
	grid_exit(s);
	client_trust_exit(s);
	server_exit(&m->server);
	member_forget_tickets(s);
	keyring_exit(&m->keyring);
	free(m->tickets);
	free(m->peers);
	member_keys_put(m->keys);
	if (m->ticket_key.data)
		explicit_bzero(m->ticket_key.data, m->ticket_key.size);
	gnutls_free(m->ticket_key.data);
	credentials_exit(&m->credentials);
	free(m);
	s->member = NULL;
}

/* A resumed session would show the old certificate, whichever end holds the ticket. */
static void use_keys(struct secure *s, struct member_keys *keys)
{
	struct member *m = s->member;

	member_keys_put(m->keys);
	m->keys = keys;
	member_forget_tickets(s);
	gnutls_rnd(GNUTLS_RND_KEY, m->ticket_key.data, m->ticket_key.size);
	renewal_survey(s);
}

static void swap_chain(struct credentials *c, gnutls_x509_crt_t *chain)
{
	for (int i = 0; i < CERT_CHAIN_MAX; i++) {
		gnutls_x509_crt_t crt = c->chain[i];

		c->chain[i] = chain[i];
		chain[i] = crt;
	}
	cert_read(c->chain[0], &c->who);
}

int member_swap_chain(struct secure *s, gnutls_x509_crt_t *chain)
{
	struct credentials *c = &s->member->credentials;
	struct member_keys *keys;
	int err;

	swap_chain(c, chain);
	err = keys_make(c, &keys);
	if (err)
		swap_chain(c, chain);
	else
		use_keys(s, keys);
	return err;
}

int member_replace(struct secure *s, struct credentials *fresh)
{
	struct member *m = s->member;
	bool ahead = renew_is_ahead(s, fresh);
	int64_t now_s = secure_wall_s(s);
	struct member_keys *keys;
	int err;

	if (!xos_id_eq(&fresh->who.id, &s->id))
		return -EPERM;
	if (!ahead && now_s >= fresh->who.not_after && now_s < renewal_first_expiry(s)->not_after)
		return -ESTALE;
	/* The files may be older than what peers have sent. */
	err = trust_adopt(&fresh->trust, &m->credentials.trust, false, now_s);
	if (!err)
		err = keys_make(ahead ? &m->credentials : fresh, &keys);
	if (err)
		return err;
	if (ahead)
		swap_chain(fresh, m->credentials.chain);
	else
		*m->renewal.unsaved = 0;
	fresh->trust.records = m->credentials.trust.records;
	fresh->trust.invitations = m->credentials.trust.invitations;
	credentials_exit(&m->credentials);
	m->credentials = *fresh;
	memset(fresh, 0, sizeof(*fresh));
	use_keys(s, keys);
	return 0;
}

/* --- a session --------------------------------------------------------------------- */

static struct ticket *ticket_of(struct secure *s, const struct xos_addr *addr)
{
	uint8_t key[18];

	memcpy(key, addr->ip, 16);
	be16_store(key + 16, addr->port);
	return &s->member->tickets[siphash(s->hash_key, key, sizeof(key)) % TICKETS_MAX];
}

int member_session_init(struct env_session *session)
{
	static const gnutls_datum_t alpn[] = {
		{ (unsigned char *)ALPN_PEER, sizeof(ALPN_PEER) - 1 },
		{ (unsigned char *)ALPN_JOIN, sizeof(ALPN_JOIN) - 1 },
	};
	struct member *m = session->secure->member;
	struct ticket *t = ticket_of(session->secure, &session->addr);
	bool joins = !session->client && m->credentials.issuer;

	session->keys = member_keys_get(m);
	session->rebuild.own = m->rebuild;
	cds_list_add(&session->node, &m->sessions);
	if (rebuild_id_exchange(session->io.tls, &session->rebuild) ||
	    gnutls_credentials_set(session->io.tls, GNUTLS_CRD_CERTIFICATE, m->keys->tls) ||
	    gnutls_alpn_set_protocols(session->io.tls, alpn, joins ? 2 : 1, GNUTLS_ALPN_MANDATORY))
		return -EIO;
	if (session->client) {
		/* A ticket that cannot be used only costs the resumption. */
		if (t->data.data && xos_addr_eq(&t->addr, &session->addr))
			gnutls_session_set_data(session->io.tls, t->data.data, t->data.size);
		return 0;
	}
	/* Who joins has no certificate; of all others member_session_check() wants one. */
	gnutls_certificate_server_set_request(session->io.tls,
					      joins ? GNUTLS_CERT_REQUEST : GNUTLS_CERT_REQUIRE);
	return gnutls_session_ticket_enable_server(session->io.tls, &m->ticket_key) ? -EIO : 0;
}

void member_session_exit(struct env_session *session)
{
	join_session_exit(session);
	cds_list_del(&session->node);
	pair_del(&session->pair);
	if (session->leaf)
		gnutls_x509_crt_deinit(session->leaf);
	member_keys_put(session->keys);
}

void member_session_save(struct env_session *session)
{
	struct ticket *t = ticket_of(session->secure, &session->addr);
	gnutls_datum_t data;

	if (!(gnutls_session_get_flags(session->io.tls) & GNUTLS_SFLAGS_SESSION_TICKET) ||
	    gnutls_session_get_data2(session->io.tls, &data))
		return;
	session->saved = true;
	if (data.size > TICKET_LEN) {
		gnutls_free(data.data);
		return;
	}
	ticket_forget(t);
	t->addr = session->addr;
	t->data = data;
}

static uint64_t *verdict_counter(struct secure_counters *c, enum trust_verdict v)
{
	switch (v) {
	case TRUST_AUTHORITY:
		return &c->stream_authority;
	case TRUST_NOT_YET:
		return &c->stream_not_yet;
	case TRUST_EXPIRED:
		return &c->stream_expired;
	case TRUST_REVOKED:
		return &c->stream_revoked;
	case TRUST_VO:
		return &c->stream_vo;
	case TRUST_ROLE:
		return &c->stream_role;
	default:
		return &c->stream_malformed;
	}
}

void trust_refuse(struct secure *s, enum trust_verdict verdict, const struct cert_who *who)
{
	char why[256];

	/* Names in certificates are harmless: cert_name_good(). */
	snprintf(why, sizeof(why), "%s (%s %s)", trust_verdict_text(verdict),
		 secure_role_name(who->role), *who->name ? who->name : "without a name");
	secure_refuse(s, verdict_counter(&s->counters, verdict), "stream", why);
}

void member_alert(gnutls_session_t tls, enum trust_verdict v)
{
	gnutls_alert_description_t alert = GNUTLS_A_BAD_CERTIFICATE;

	if (v == TRUST_AUTHORITY)
		alert = GNUTLS_A_UNKNOWN_CA;
	else if (v == TRUST_EXPIRED)
		alert = GNUTLS_A_CERTIFICATE_EXPIRED;
	else if (v == TRUST_REVOKED)
		alert = GNUTLS_A_CERTIFICATE_REVOKED;
	else if (v == TRUST_VO || v == TRUST_ROLE)
		alert = GNUTLS_A_ACCESS_DENIED;
	gnutls_alert_send(tls, GNUTLS_AL_FATAL, alert);
}

static enum trust_verdict check_chain(struct env_session *session, gnutls_x509_crt_t *chain,
				      uint32_t n)
{
	struct secure *s = session->secure;
	enum trust_verdict v = trust_check(&s->member->credentials.trust, chain, n,
					   secure_wall_s(s), &session->who);

	if (MUTANT(secure_any_authority) && v == TRUST_AUTHORITY)
		v = TRUST_GOOD;
	if (MUTANT(secure_expired_taken) && v == TRUST_EXPIRED)
		v = TRUST_GOOD;
	if (v == TRUST_GOOD && session->who.role != SECURE_ROLE_NODE)
		v = TRUST_ROLE;
	session->has_issuer = n == 2 && !cert_read(chain[1], &session->issuer);
	return v;
}

static bool wants_to_join(const struct env_session *session)
{
	gnutls_datum_t alpn;

	return !session->client && !gnutls_alpn_get_selected_protocol(session->io.tls, &alpn) &&
	       alpn.size == sizeof(ALPN_JOIN) - 1 && !memcmp(alpn.data, ALPN_JOIN, alpn.size);
}

/* Is a name one of the words of a list? */
static bool listed(const char *list, const char *name)
{
	size_t len = strlen(name);

	for (list += strspn(list, " "); *list; list += strspn(list, " ")) {
		size_t word = strcspn(list, " ");

		if (word == len && !memcmp(list, name, len))
			return true;
		list += word;
	}
	return false;
}

static bool may_be_peer(struct env_session *session)
{
	struct secure *s = session->secure;
	char why[128];

	if (!s->member->peers || listed(s->member->peers, session->who.name))
		return true;
	snprintf(why, sizeof(why), "node %s is not among the peers of this agent",
		 session->who.name);
	secure_refuse(s, &s->counters.stream_peer, "stream", why);
	member_alert(session->io.tls, TRUST_ROLE);
	return false;
}

void member_refuse_address(struct secure *s)
{
	secure_refuse(s, &s->counters.stream_name, "stream",
		      "the certificate does not name the address that it is used at");
}

static bool member_may_be_at(struct secure *s, gnutls_session_t tls, gnutls_x509_crt_t crt,
			     const struct xos_addr *addr)
{
	if (cert_at(crt, addr))
		return true;
	member_refuse_address(s);
	member_alert(tls, TRUST_ROLE);
	return false;
}

/*
 * An expired node waits for a new certificate from any peer that may be an issuer. It may not
 * know the peer's authority yet, but it sends nothing and verifies what it receives.
 */
static bool awaits_grant(const struct env_session *session, enum trust_verdict v)
{
	struct secure *s = session->secure;

	if (!renewal_lapsed(s))
		return false;
	return v == TRUST_GOOD || v == TRUST_AUTHORITY ||
	       (v == TRUST_EXPIRED && secure_wall_s(s) < session->who.not_after);
}

int member_session_check(struct env_session *session)
{
	bool other_grid = !rebuild_id_eq(&session->rebuild.own, &session->rebuild.peer);
	gnutls_x509_crt_t chain[CERT_CHAIN_MAX];
	enum trust_verdict v;
	uint32_t n;

	if (wants_to_join(session)) {
		session->step = STEP_JOIN;
		return 0;
	}
	n = cert_peer_chain(session->io.tls, chain);
	v = check_chain(session, chain, n);
	/* This comes first, because the other refusals pass certificates, authorities or a revocation. */
	if (other_grid) {
		while (n)
			gnutls_x509_crt_deinit(chain[--n]);
		return other_grid_refuse(session, v);
	}
	if (awaits_grant(session, v))
		session->step = STEP_LAPSED;
	else if (v == TRUST_EXPIRED && grant_lapsed(session, chain, n))
		session->step = STEP_GRANTED;
	else if (v == TRUST_AUTHORITY &&
		 cert_signer_seq(chain[n - 1]) > session->secure->member->renewal.newest)
		session->step = STEP_OUTDATED;
	/* The certificate is needed again for the greeting. */
	while (n > 1)
		gnutls_x509_crt_deinit(chain[--n]);
	if (n)
		session->leaf = chain[0];
	/* The ticket may be what shows an outdated certificate. */
	if (v != TRUST_GOOD && session->client)
		ticket_forget(ticket_of(session->secure, &session->addr));
	if (session->step == STEP_OUTDATED)
		trust_refuse(session->secure, v, &session->who);
	if (session->step != STEP_HANDSHAKE)
		return 0;
	/* Where the connection leads, whatever the greeting will say. */
	if (v == TRUST_GOOD &&
	    (!may_be_peer(session) ||
	     !member_may_be_at(session->secure, session->io.tls, session->leaf, &session->addr)))
		return -EACCES;
	if (v == TRUST_GOOD) {
		session->pair.id = session->who.id;
		return pair_add(&session->secure->member->pairs, &session->pair, session->io.tls,
				session->client);
	}
	trust_refuse(session->secure, v, &session->who);
	/* A peer that is only not enrolled here yet must not conclude that it is revoked. */
	if (v == TRUST_REVOKED && trust_revoked(&session->secure->member->credentials.trust,
						&session->who.id, CERT_SEQ_ALL))
		gnutls_alert_send(session->io.tls, GNUTLS_AL_FATAL, ALERT_NODE_REVOKED);
	else
		member_alert(session->io.tls, v);
	return -EACCES;
}

int member_session_claim(struct env_session *session, const struct env_peer *claimed)
{
	struct secure *s = session->secure;
	bool there;

	if (!xos_id_eq(&claimed->id, &session->who.id)) {
		secure_refuse(s, &s->counters.stream_name, "stream",
			      "the identity in the greeting differs from the certificate's");
		member_alert(session->io.tls, TRUST_ROLE);
		return -EACCES;
	}
	there = member_may_be_at(s, session->io.tls, session->leaf, &claimed->addr);
	gnutls_x509_crt_deinit(session->leaf);
	session->leaf = NULL;
	if (!there)
		return -EACCES;
	pair_reach(&s->member->pairs, &session->pair, &claimed->addr);
	return 0;
}

static enum trust_verdict one_good(const struct secure *s, const struct cert_who *who)
{
	if (trust_cert_revoked(&s->member->credentials.trust, who))
		return TRUST_REVOKED;
	return secure_wall_s(s) < who->not_after ? TRUST_GOOD : TRUST_EXPIRED;
}

enum trust_verdict member_still_good(const struct secure *s, const struct cert_who *who,
				     const struct cert_who *issuer)
{
	enum trust_verdict v = one_good(s, who);

	if (trust_revoked(&s->member->credentials.trust, &who->anchor, CERT_SEQ_ALL))
		return TRUST_AUTHORITY;
	if (issuer && trust_unenrolled(&s->member->credentials.trust, who))
		return TRUST_REVOKED;
	return v == TRUST_GOOD && issuer ? one_good(s, issuer) : v;
}

void member_recheck(struct secure *s)
{
	struct env_session *session, *next;

	cds_list_for_each_entry_safe(session, next, &s->member->sessions, node) {
		enum trust_verdict v;

		if (session->step < STEP_HELLO || session->ended)
			continue;
		v = member_still_good(s, &session->who,
				      session->has_issuer ? &session->issuer : NULL);
		if (v == TRUST_GOOD)
			continue;
		/* Otherwise such peers would go on trusting the retired authority, and each other. */
		if (v == TRUST_AUTHORITY && session->step == STEP_OPEN)
			trust_send(session);
		trust_refuse(s, v, &session->who);
		s->counters.stream_closed++;
		session->ended = true;
		pair_del(&session->pair);
		session->owner.end(session->owner.ctx);
	}
	guests_recheck(s);
}
