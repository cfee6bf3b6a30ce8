// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Copies of the issuer key. A chain has one issuer, and only the authority can sign another, so a
 * grid replaces a lost issuer by copying the key. The key goes only to a node whose RECORD_HOLDER
 * is on the sender's disk: the revocation of that node then also covers what the key can sign.
 */
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>

#define OFFER_AGAIN_S 10
#define FILES	      3

/* In the order of writing: until the certificate is replaced, the sender keeps offering all. */
static const char *const files[FILES] = { SERVER_ROOT_FILE, CREDENTIALS_ISSUER_KEY,
					  CREDENTIALS_ISSUER };

bool secure_is_issuer(const struct secure *s)
{
	return s->member->renewal.held_anchor.role;
}

static bool may_share(const struct secure *s)
{
	return issuer_is_shared(s->member->holder.sharing, s->member->renewal.held.name);
}

bool secure_shares_issuer(const struct secure *s)
{
	return s->member->holder.enabled && secure_is_issuer(s) && may_share(s);
}

static uint64_t rank_of(const struct cert_who *issuer, const struct cert_who *anchor)
{
	return (uint64_t)anchor->seq << 56 | (uint64_t)issuer->not_before << 16 |
	       (issuer->seq & UINT16_MAX);
}

struct wire_peer_issuer holder_announcement(const struct secure *s)
{
	const struct member *m = s->member;
	bool free_to_take = may_share(s) ||
			    (m->holder.sharing == ISSUER_BY_NAME && !m->credentials.issuer);

	return (struct wire_peer_issuer){
		.issuer = m->credentials.issuer,
		.rank = secure_is_issuer(s) ? rank_of(&m->renewal.held, &m->renewal.held_anchor) :
					      0,
		.has_rank = m->holder.config.accepts && free_to_take,
	};
}

/**
 * struct issuer_change - a change of the issuer's files that is being written
 * @secure: whose files
 * @sharing: in force afterwards
 * @reloads: the key changes
 * @done: as for file_batch_submit()
 * @ctx: its argument
 */
struct issuer_change {
	struct secure *secure;
	enum issuer_sharing sharing;
	bool reloads;
	file_batch_fn done;
	void *ctx;
};

static void change_written(void *ctx, int err, const char *reason)
{
	struct issuer_change *c = ctx;
	struct secure *s = c->secure;
	struct member *m = s->member;

	m->writes--;
	m->holder.changes--;
	if (!err)
		m->holder.sharing = c->sharing;
	m->credentials.trust.invitations = secure_shares_issuer(s);
	if (c->reloads) {
		secure_reload(s);
		secure_records_changed(s);
	}
	if (c->done)
		c->done(c->ctx, err, reason);
	free(c);
}

static void change_submit(struct file_batch *b, struct issuer_change change)
{
	struct issuer_change *c = malloc(sizeof(*c));

	xassert(c);
	*c = change;
	c->secure->member->writes++;
	c->secure->member->holder.changes++;
	file_batch_submit(b, change_written, c);
}

static struct file_batch *sharing_batch(const struct secure *s, bool share)
{
	struct file_batch *b = file_batch_new();
	char path[SECURE_PATH_MAX];

	file_batch_write(b, secure_path(path, s->member->credentials.dir, ISSUER_SHARED_FILE), 0644,
			 bytes_str(share ? "yes\n" : "no\n"));
	return b;
}

void secure_share_issuer(struct secure *s, bool share, file_batch_fn done, void *ctx)
{
	change_submit(sharing_batch(s, share),
		      (struct issuer_change){ s, share ? ISSUER_SHARED : ISSUER_KEPT, false, done,
					      ctx });
}

void secure_hold_issuer(struct secure *s, const struct secure_holding *config)
{
	s->member->holder = (struct holder_state){
		.enabled = true,
		.config = *config,
		.sharing = credentials_sharing(s->member->credentials.dir),
	};
	secure_records_changed(s);
}

void secure_drop_issuer(struct secure *s, file_batch_fn done, void *ctx)
{
	struct file_batch *b = file_batch_new();
	char path[SECURE_PATH_MAX];

	s->member->holder.config.accepts = false;
	secure_blob_wipe(&s->member->server.new_root);
	/* Credentials with the certificate but without its key would not load. */
	for (int i = FILES; i--;)
		file_batch_remove(b, secure_path(path, s->member->credentials.dir, files[i]));
	change_submit(b, (struct issuer_change){ s, s->member->holder.sharing, true, done, ctx });
}

void secure_peers_visit(const struct secure *s,
			void (*visit)(void *ctx, const struct secure_peer *peer), void *ctx)
{
	struct env_session *session;

	cds_list_for_each_entry(session, &s->member->sessions, node) {
		if (grid_session_ready(session))
			visit(ctx, &(struct secure_peer){ session->who.id, session->is_issuer,
							  session->grid.theirs.has_rank });
	}
}

void secure_set_seeds(struct secure *s, const struct xos_addr *seeds, uint32_t n)
{
	struct secure_renewal_config *c = &s->member->renewal.config;

	if (n != c->seeds_n)
		s->member->server.dial_at = 0;
	memcpy(c->seeds, seeds, n * sizeof(*seeds));
	c->seeds_n = n;
}

void holder_peer_set(struct env_session *session, const struct wire_peer_issuer *m)
{
	struct env_timer *timer = session->secure->member->holder.config.peer_changed;

	session->grid.theirs = *m;
	session->grid.offer_at = 0;
	session->is_issuer = m->issuer;
	if (timer)
		env_timer_set(session->secure->env, timer, 0);
}

int holder_announcement_recv(struct env_session *session, struct bytes msg)
{
	struct wire_peer_issuer m;

	if (wire_peer_issuer_decode(msg, &m))
		return -EBADMSG;
	holder_peer_set(session, &m);
	return 0;
}

static void send_prepared(void *ctx, int err, const char *reason)
{
	struct secure *s = ctx;

	if (!err)
		return;
	s->member->holder.send_at = secure_up_s(s) + OFFER_AGAIN_S;
	env_log(s->env, ENV_WARN, ENV_SUB_NET, "cannot copy the issuer key: %s", reason);
}

/* Write what must be durable before the key is sent. Return: false if a later tick has to check again. */
static bool send_prepare(struct secure *s)
{
	struct holder_state *h = &s->member->holder;
	char reason[SECURE_REASON_MAX];
	int err;

	if (h->changes || s->member->server.root_writes || secure_up_s(s) < h->send_at)
		return false;
	/* A successor of this issuer is shared too, whatever its name. */
	if (h->sharing == ISSUER_BY_NAME)
		secure_share_issuer(s, true, send_prepared, s);
	/* Otherwise each holder would create a root of its own. */
	err = browser_root_ensure(s, reason);
	if (err != -EINPROGRESS)
		send_prepared(s, err, reason);
	return !err && h->sharing == ISSUER_SHARED;
}

static int key_send(struct env_session *session)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct secure_blob text[FILES] = { { NULL, 0 } };
	struct secure *s = session->secure;
	int unread = 0, err = 0;

	if (!send_prepare(s))
		return 0;
	session->grid.offer_at = secure_up_s(s) + OFFER_AGAIN_S;
	for (int i = 0; i < FILES && !unread; i++)
		unread = secure_file_read(secure_path(path, s->member->credentials.dir, files[i]),
					  false, &text[i], reason);
	if (unread) {
		env_log(s->env, ENV_WARN, ENV_SUB_NET, "cannot copy the issuer key: %s", reason);
	} else {
		const struct wire_peer_issuer_key m = {
			.browser = bytes_of(text[0].data, text[0].len),
			.key = bytes_of(text[1].data, text[1].len),
			.certificate = bytes_of(text[2].data, text[2].len),
		};

		env_log(s->env, ENV_INFO, ENV_SUB_NET, "audit: the issuer key is sent to node %s",
			session->who.name);
		err = grid_send(session, &wire_peer_issuer_key_msg, &m);
	}
	for (int i = 0; i < FILES; i++)
		secure_blob_wipe(&text[i]);
	return err;
}

static int session_sync(struct env_session *session, const struct wire_peer_issuer *now)
{
	const struct secure *s = session->secure;
	const struct records_state *r = &s->member->records;
	struct grid_peer *p = &session->grid;

	if (p->ours.issuer != now->issuer || p->ours.rank != now->rank ||
	    p->ours.has_rank != now->has_rank) {
		p->ours = *now;
		if (grid_send(session, &wire_peer_issuer_msg, now))
			return -EIO;
	}
	if (!secure_shares_issuer(s) || !p->theirs.has_rank || p->theirs.rank >= now->rank ||
	    secure_up_s(s) < p->offer_at || r->saved != r->set.n ||
	    !records_has(&r->set, RECORD_HOLDER, &session->who.id))
		return 0;
	return key_send(session);
}

void holder_sync(struct secure *s)
{
	const struct wire_peer_issuer now = holder_announcement(s);
	struct env_session *session, *next;

	s->member->credentials.trust.invitations = secure_shares_issuer(s);
	cds_list_for_each_entry_safe(session, next, &s->member->sessions, node) {
		if (grid_session_ready(session) && session_sync(session, &now))
			session->owner.end(session->owner.ctx);
	}
}

/* Return: the rank of a valid issuer that comes with its key, else 0. */
static uint64_t offer_rank(const struct secure *s, const struct wire_peer_issuer_key *m)
{
	const gnutls_datum_t crt_pem = cert_datum(m->certificate), key_pem = cert_datum(m->key);
	const struct trust *t = &s->member->credentials.trust;
	gnutls_x509_privkey_t key = NULL;
	gnutls_x509_crt_t crt = NULL;
	struct cert_who who, anchor;
	uint64_t rank = 0;

	if (!gnutls_x509_crt_init(&crt) && !gnutls_x509_privkey_init(&key) &&
	    !gnutls_x509_crt_import(crt, &crt_pem, GNUTLS_X509_FMT_PEM) &&
	    !gnutls_x509_privkey_import2(key, &key_pem, GNUTLS_X509_FMT_PEM, NULL, 0) &&
	    credentials_key_fits(key, crt) &&
	    trust_check(t, &crt, 1, secure_wall_s(s), &who) == TRUST_GOOD &&
	    who.role == SECURE_ROLE_ISSUER && trust_anchor(t, &crt, 1, &anchor))
		rank = rank_of(&who, &anchor);
	gnutls_x509_privkey_deinit(key);
	gnutls_x509_crt_deinit(crt);
	return rank;
}

static void key_stored(void *ctx, int err, const char *reason)
{
	struct secure *s = ctx;

	if (err)
		env_log(s->env, ENV_WARN, ENV_SUB_NET, "cannot store the issuer key: %s", reason);
}

static void key_store(struct secure *s, const struct wire_peer_issuer_key *m)
{
	const struct bytes text[FILES] = { m->browser, m->key, m->certificate };
	struct file_batch *b = sharing_batch(s, true);
	char path[SECURE_PATH_MAX];

	if (m->browser.len)
		secure_blob_wipe(&s->member->server.new_root);
	for (int i = 0; i < FILES; i++) {
		if (text[i].len)
			file_batch_write(b, secure_path(path, s->member->credentials.dir, files[i]),
					 0600, text[i]);
	}
	change_submit(b, (struct issuer_change){ s, ISSUER_SHARED, true, key_stored, s });
}

int holder_key_recv(struct env_session *session, struct bytes msg)
{
	struct secure *s = session->secure;
	const struct wire_peer_issuer ours = holder_announcement(s);
	struct wire_peer_issuer_key m;

	if (wire_peer_issuer_key_decode(msg, &m))
		return -EBADMSG;
	/* A change in progress may alter what this node accepts. The sender repeats its offer. */
	if (!ours.has_rank || s->member->holder.changes || offer_rank(s, &m) <= ours.rank)
		return 0;
	env_log(s->env, ENV_INFO, ENV_SUB_NET, "audit: received the issuer key from node %s",
		session->who.name);
	key_store(s, &m);
	return 0;
}
