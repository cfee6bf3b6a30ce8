// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/guest.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/env/io/link.h>
#include <common/net/hello.h>
#include <common/secure/secure_impl.h>
#include <common/secure/server/client_trust.h>
#include <common/secure/tls_record.h>
#include <common/wire/generated/service.h>

/**
 * struct guest - a client of a service
 * @node: in member.guests
 * @secure: guard; NULL for a site (guest_new_site())
 * @site: the site that the handshake is with, or NULL
 * @from: where the client is
 * @owner: callbacks
 * @io: TLS; nothing is left in @io.in between calls
 * @link: if set, its I/O thread runs TLS. The protocol thread reads the results of the handshake only
 *	after the link has reported its end, and changes only @node, @known and @ended
 * @linked_s: the time for that handshake, in seconds since 1970
 * @keys: what the agent shows
 * @browser_keys: what it shows to browsers
 * @who: the client, when @known
 * @issuer: who signed its certificate, when @has_issuer
 * @verdict: about its certificate
 * @misplaced: that is bound to other addresses
 * @verified: it has shown a valid certificate
 * @known: the protocol thread has accepted that
 * @has_issuer: an issuer signed it
 * @open: the handshake is done
 * @ended: the owner was told to close
 * @notified: guest_end() was called
 * @http2: ALPN has selected HTTP/2
 * @early: bytes received before
 * @failure: see guest_failure()
 * @der: the client's certificate and its issuer's, if the connection can move
 */
struct guest {
	struct cds_list_head node;
	struct secure *secure;
	const struct guest_site *site;
	struct xos_addr from;
	struct guest_owner owner;
	struct tls_io io;
	struct io_link *link;
	int64_t linked_s;
	struct member_keys *keys;
	struct member_keys *browser_keys;
	struct cert_who who;
	struct cert_who issuer;
	enum trust_verdict verdict;
	bool misplaced;
	bool verified;
	bool known;
	bool has_issuer;
	bool open;
	bool ended;
	bool notified;
	bool http2;
	size_t early;
	const char *failure;
	gnutls_datum_t der[2];
};

static int output(void *ctx, struct bytes data)
{
	struct guest *g = ctx;

	return g->link ? io_codec_send(g->link, data) : g->owner.output(g->owner.ctx, data);
}

static int choose_chain(struct guest *g, gnutls_session_t tls, const gnutls_datum_t *hello)
{
	if (!browser_hello(hello))
		return 0;
	return gnutls_credentials_set(tls, GNUTLS_CRD_CERTIFICATE, g->browser_keys->tls);
}

static int site_choose(struct guest *g, gnutls_session_t tls, const struct tls_hello *hello)
{
	const gnutls_datum_t key = { (uint8_t *)g->site->ticket_key[hello->tls13],
				     GUEST_TICKET_KEY_LEN };
	int err = gnutls_credentials_set(tls, GNUTLS_CRD_CERTIFICATE,
					 g->site->choose(g->site, hello->name));

	/* After a HelloRetryRequest this is the second ClientHello. */
	if (err || gnutls_handshake_get_last_out(tls) == GNUTLS_HANDSHAKE_HELLO_RETRY_REQUEST)
		return err;
	return gnutls_session_ticket_enable_server(tls, &key);
}

/* Connections that can never move stay on the record layer of GnuTLS. */
static int site_negotiated(struct guest *g, gnutls_session_t tls)
{
	gnutls_datum_t alpn;

	g->http2 = !gnutls_alpn_get_selected_protocol(tls, &alpn) &&
		   bytes_eq(bytes_of(alpn.data, alpn.size), bytes_str("h2"));
	if (g->http2 || g->io.record || gnutls_protocol_get_version(tls) != GNUTLS_TLS1_3)
		return 0;
	return guest_movable(g) ? GNUTLS_E_MEMORY_ERROR : 0;
}

static int on_hello(gnutls_session_t tls, unsigned int type, unsigned int when,
		    unsigned int incoming, const gnutls_datum_t *raw)
{
	struct guest *g = ((struct tls_io *)gnutls_transport_get_ptr(tls))->ctx;
	struct tls_hello hello;
	int err;

	tls_hello_read(bytes_of(raw->data, raw->size), &hello);
	if (when == GNUTLS_HOOK_PRE)
		return g->site ? site_choose(g, tls, &hello) : choose_chain(g, tls, raw);
	err = g->site ? site_negotiated(g, tls) : 0;
	if (g->io.record && hello.record_max)
		tls_record_limit(&g->io, hello.record_max);
	return err;
}

static int guest_alloc(struct secure *s, const struct xos_addr *from,
		       const struct guest_owner *owner, struct guest **out)
{
	struct guest *g;

	if (s && !s->member)
		return -ENOTSUP;
	g = calloc(1, sizeof(*g));
	if (!g)
		return -ENOMEM;
	g->secure = s;
	g->from = *from;
	g->owner = *owner;
	CDS_INIT_LIST_HEAD(&g->node);
	if (s) {
		g->keys = server_keys_get(s, false);
		g->browser_keys = server_keys_get(s, true);
		cds_list_add(&g->node, &s->member->guests);
	}
	g->io = (struct tls_io){ .output = output, .ctx = g };
	*out = g;
	return 0;
}

/* Frees @g if it fails. */
static int session_begin(struct guest *g, gnutls_priority_t priority,
			 gnutls_certificate_credentials_t keys)
{
	int err = tls_io_init(&g->io, GNUTLS_SERVER | (g->site ? 0 : GNUTLS_NO_TICKETS), priority);

	if (!err && gnutls_credentials_set(g->io.tls, GNUTLS_CRD_CERTIFICATE, keys))
		err = -EIO;
	if (err)
		guest_free(g);
	else
		gnutls_handshake_set_hook_function(g->io.tls, GNUTLS_HANDSHAKE_CLIENT_HELLO,
						   GNUTLS_HOOK_BOTH, on_hello);
	return err;
}

int guest_new_site(const struct guest_site *site, const struct xos_addr *from,
		   const struct guest_owner *owner, struct guest **out)
{
	static const gnutls_datum_t alpn[] = { { (uint8_t *)"h2", 2 },
					       { (uint8_t *)"http/1.1", 8 } };
	struct guest *g;
	int err = guest_alloc(NULL, from, owner, &g);

	if (err)
		return err;
	g->site = site;
	err = session_begin(g, site->priority, site->choose(site, ""));
	if (err)
		return err;
	*out = g;
	err = gnutls_alpn_set_protocols(g->io.tls, alpn + !site->http2, 1U + site->http2,
					GNUTLS_ALPN_SERVER_PRECEDENCE);
	return err ? -EIO : 0;
}

int guest_new(struct secure *s, const struct xos_addr *from, const struct guest_owner *owner,
	      struct guest **out)
{
	struct guest *g;
	int err = guest_alloc(s, from, owner, &g);

	if (!err)
		err = session_begin(g, s->member->server.priority, g->keys->tls);
	if (err)
		return err;
	gnutls_certificate_server_set_request(g->io.tls, GNUTLS_CERT_REQUEST);
	*out = g;
	return 0;
}

void guest_free(struct guest *g)
{
	if (!g)
		return;
	cds_list_del(&g->node);
	tls_io_exit(&g->io);
	member_keys_put(g->keys);
	member_keys_put(g->browser_keys);
	gnutls_free(g->der[0].data);
	gnutls_free(g->der[1].data);
	free(g);
}

bool guest_open(const struct guest *g)
{
	return g->open;
}

const struct cert_who *guest_who(const struct guest *g)
{
	return g->known ? &g->who : NULL;
}

const char *guest_failure(const struct guest *g)
{
	return g->failure;
}

/* --- TLS; with a link this runs on its I/O thread, and so changes nothing outside of the guest --- */

/* Browsers cannot build a chain through an Ed25519 issuer, and send only their own certificate. */
static uint32_t chain_complete(const struct client_trust *t, gnutls_x509_crt_t *chain, uint32_t n)
{
	for (int i = 0; i < CLIENT_TRUST_ISSUERS && n == 1; i++) {
		if (t->issuers[i] && gnutls_x509_crt_check_issuer(chain[0], t->issuers[i]) == 1)
			n += !sign_crt_copy(t->issuers[i], &chain[1]);
	}
	return n;
}

/* A certificate is not needed, but one that is shown has to be good. */
static int check_who(struct guest *g, const gnutls_datum_t *raw, unsigned int shown)
{
	gnutls_x509_crt_t chain[CERT_CHAIN_MAX];
	struct client_trust t;
	enum trust_verdict v;
	uint32_t n;

	if (!g->secure || !raw || !shown)
		return 0;
	n = cert_chain_import(raw, shown, chain);
	t = g->link ? client_trust_lock(g->secure) : client_trust_current(g->secure);
	n = chain_complete(&t, chain, n);
	v = trust_check(t.trust, chain, n, g->link ? g->linked_s : secure_wall_s(g->secure),
			&g->who);
	if (g->link)
		client_trust_unlock(g->secure);
	g->has_issuer = n == 2 && !cert_read(chain[1], &g->issuer);
	if (v == TRUST_GOOD && g->who.role != SECURE_ROLE_CLIENT &&
	    g->who.role != SECURE_ROLE_ADMIN)
		v = TRUST_ROLE;
	/* The address of a connection that has moved here was checked during its handshake. */
	g->misplaced = v == TRUST_GOOD && g->io.tls && !cert_at(chain[0], &g->from);
	g->verdict = g->misplaced ? TRUST_ROLE : v;
	for (uint32_t i = 0; g->io.record && i < n && i < 2; i++) {
		if (gnutls_x509_crt_export2(chain[i], GNUTLS_X509_FMT_DER, &g->der[i]))
			g->failure = "out of memory";
	}
	while (n)
		gnutls_x509_crt_deinit(chain[--n]);
	if (g->verdict != TRUST_GOOD && g->io.tls)
		member_alert(g->io.tls, g->verdict);
	g->verified = g->verdict == TRUST_GOOD && !g->failure;
	return g->verified ? 0 : -EACCES;
}

static int handshake(struct guest *g)
{
	const gnutls_datum_t *raw;
	unsigned int shown = 0;
	int err;

	err = tls_io_handshake(&g->io);
	if (!err)
		return 0;
	if (err < 0) {
		if (g->io.output_err)
			return g->io.output_err;
		g->failure = gnutls_strerror(err);
		return -EACCES;
	}
	raw = gnutls_certificate_get_peers(g->io.tls, &shown);
	err = check_who(g, raw, shown);
	if (err)
		return err;
	g->open = true;
	/* The record layer of a movable guest has all that it needs. */
	if (g->io.record) {
		gnutls_deinit(g->io.tls);
		g->io.tls = NULL;
	}
	if (!g->link)
		return guest_admit(g);
	io_codec_opened(g->link);
	return 0;
}

static int read_records(struct guest *g)
{
	uint8_t plain[TLS_RECORD_MAX];
	ssize_t n;
	int err;

	while ((n = tls_io_recv(&g->io, plain, sizeof(plain))) > 0) {
		struct bytes data = bytes_of(plain, (size_t)n);

		err = g->link ? io_codec_deliver(g->link, data) :
				g->owner.input(g->owner.ctx, data);
		if (err)
			return err;
	}
	if (n == GNUTLS_E_AGAIN)
		return 0;
	/* 0: the client closed properly. */
	if (n)
		g->failure = gnutls_strerror((int)n);
	return -ECONNRESET;
}

static int decode(void *ctx, struct bytes data)
{
	struct guest *g = ctx;
	int err = 0;

	xassert(!g->io.in.len);
	if (!g->open) {
		g->early += data.len;
		if (g->early > GUEST_EARLY_MAX) {
			g->failure = "the handshake is too long";
			return -EACCES;
		}
	}
	g->io.in = data;
	if (!g->open)
		err = handshake(g);
	if (!err && g->open)
		err = read_records(g);
	g->io.in = bytes_of(NULL, 0);
	return err;
}

static int encode(void *ctx, struct bytes data)
{
	return guest_write(ctx, data);
}

/* --- the protocol thread ----------------------------------------------------------------- */

void guest_report(struct guest *g)
{
	struct secure *s = g->secure;

	if (!s)
		return;
	if (g->misplaced)
		member_refuse_address(s);
	else if (g->verdict != TRUST_GOOD)
		trust_refuse(s, g->verdict, &g->who);
	else if (g->failure)
		secure_refuse(s, &s->counters.guest_refused, "client", g->failure);
	s->counters.guest_refused += g->verdict != TRUST_GOOD;
}

static bool still_good(struct guest *g)
{
	enum trust_verdict v =
		member_still_good(g->secure, &g->who, g->has_issuer ? &g->issuer : NULL);

	if (v != TRUST_GOOD)
		trust_refuse(g->secure, v, &g->who);
	return v == TRUST_GOOD;
}

static void identify(struct guest *g)
{
	g->known = g->verified;
	if (g->known)
		renewal_user_seen(g->secure, &g->who);
}

int guest_admit(struct guest *g)
{
	if (!g->secure)
		return 0;
	/* A revocation may have arrived since the I/O thread read its snapshot. */
	if (g->link && g->verified && !still_good(g)) {
		g->secure->counters.guest_refused++;
		return -EACCES;
	}
	identify(g);
	g->secure->counters.guest_opened++;
	return 0;
}

int guest_feed(struct guest *g, struct bytes data)
{
	int err;

	if (g->ended)
		return -EACCES;
	err = decode(g, data);
	if (err)
		guest_report(g);
	return err;
}

int guest_prepare_link(struct guest *g)
{
	xassert(g->secure && !g->early && !g->io.record);
	g->linked_s = secure_wall_s(g->secure);
	return client_trust_publish(g->secure);
}

void guest_start_link(struct guest *g, struct io_link *link)
{
	static const struct io_codec codec = { decode, encode, NULL };

	g->link = link;
	io_link_start(link, &codec, g);
}

void guest_disown(struct guest *g)
{
	g->ended = true;
}

int guest_write(struct guest *g, struct bytes data)
{
	xassert(g->open);
	return tls_io_send(&g->io, data);
}

void guest_end(struct guest *g)
{
	if (g->open && !g->notified)
		tls_io_end(&g->io);
	g->notified = true;
}

int guest_movable(struct guest *g)
{
	return tls_record_want(&g->io);
}

bool guest_can_move(const struct guest *g)
{
	return g->open && g->io.record;
}

bool guest_http2(const struct guest *g)
{
	return g->open && g->http2;
}

struct bytes guest_partial(const struct guest *g)
{
	return tls_record_partial(&g->io);
}

int guest_export(const struct guest *g, size_t clear, struct buf *out)
{
	uint8_t secrets[WIRE_SVC_STATE_MAX];
	struct buf tls = buf_of(secrets, sizeof(secrets));
	struct wire_svc_guest m = { .certificate = bytes_of(g->der[0].data, g->der[0].size),
				    .has_certificate = g->der[0].size > 0,
				    .issuer = bytes_of(g->der[1].data, g->der[1].size),
				    .has_issuer = g->der[1].size > 0 };
	int err = g->open ? tls_record_export(&g->io, clear, &tls) : -EAGAIN;

	m.tls = buf_bytes(&tls);
	if (!err)
		err = wire_svc_guest_encode(&m, out);
	gnutls_memset(secrets, 0, tls.len);
	return err;
}

int guest_import(struct secure *s, const struct xos_addr *from, const struct guest_owner *owner,
		 struct bytes state, struct guest **out)
{
	struct wire_svc_guest m;
	gnutls_datum_t raw[2];
	struct guest *g;
	int err = wire_svc_guest_decode(state, &m);

	if (!err)
		err = guest_alloc(s, from, owner, &g);
	if (err)
		return err;
	raw[0] = (gnutls_datum_t){ (uint8_t *)m.certificate.data, (unsigned int)m.certificate.len };
	raw[1] = (gnutls_datum_t){ (uint8_t *)m.issuer.data, (unsigned int)m.issuer.len };
	err = tls_record_import(&g->io, m.tls);
	if (!err)
		err = check_who(g, raw, m.has_certificate + m.has_issuer);
	if (err) {
		guest_report(g);
		guest_free(g);
		return err;
	}
	g->open = true;
	identify(g);
	*out = g;
	return 0;
}

void guests_recheck(struct secure *s)
{
	struct guest *g;

	/* If this fails, guest_admit() still enforces revocations. */
	if (s->member->server.snapshot)
		client_trust_publish(s);
	cds_list_for_each_entry(g, &s->member->guests, node) {
		if (!g->known || g->ended || still_good(g))
			continue;
		s->counters.guest_closed++;
		g->ended = true;
		g->owner.end(g->owner.ctx);
	}
}
