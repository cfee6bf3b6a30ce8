// SPDX-License-Identifier: GPL-2.0-or-later
#include "secrets.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <gnutls/crypto.h>
#include <gnutls/pkcs12.h>

#include <common/base/hex.h>
#include <common/env/socket.h>
#include <common/secure/pki/roots.h>
#include <common/secure/server/server.h>

#include "agent.h"
#include "scratch.h"

#define PASSWORD_FILE "password"
#define BROWSER_FILE  "browser.p12"
#define SIGN_POLLS    300
#define POLL_US	      50000

/* Only earlier credentials of the same user are overwritten. */
static int prepare_dir(struct secrets *s, const char *dir)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct cert_who who;
	struct bundle old;
	bool own;

	if ((!mkdir(dir, 0700) || errno == EEXIST) && !access(secure_path(path, dir, "."), W_OK))
		s->dir = realpath(dir, NULL);
	if (!s->dir)
		return fail(EXIT_REFUSED, "%s: %s; give another directory with 'out'", dir,
			    strerror(errno));
	own = !bundle_request(dir, &old, reason) && !cert_read(old.chain[0], &who) &&
	      who.role == SECURE_ROLE_CLIENT && !strcmp(who.name, s->user);
	bundle_exit(&old);
	if (!own && (!access(secure_path(path, dir, CREDENTIALS_KEY), F_OK) ||
		     !access(secure_path(path, dir, CREDENTIALS_AUTHORITIES), F_OK)))
		return fail(EXIT_REFUSED,
			    "%s has other credentials; give another directory with 'out'", dir);
	return EXIT_OK;
}

static int chain_item(void *ctx, uint16_t type, struct bytes msg)
{
	unsigned int n = CERT_CHAIN_MAX;
	struct wire_identity_signed m;
	struct secrets *s = ctx;
	gnutls_datum_t pem;
	struct cert_who who;

	if (type != WIRE_IDENTITY_SIGNED || wire_identity_signed_decode(msg, &m) || s->chain_n)
		return -EPROTO;
	pem = cert_datum(m.chain);
	if (gnutls_x509_crt_list_import(s->chain, &n, &pem, GNUTLS_X509_FMT_PEM, 0) < 1)
		return -EPROTO;
	s->chain_n = n;
	if (cert_read(s->chain[0], &who) || !credentials_key_fits(s->key, s->chain[0]))
		return -EPROTO;
	s->id = who.id;
	s->value.fingerprint = cert_fingerprint(s->chain[0]);
	s->value.expires = (uint64_t)who.not_after;
	s->value.has_fingerprint = s->value.has_expires = true;
	return 0;
}

/* ECDSA, because browsers do not support Ed25519. */
static int certify(struct secrets *s, uint16_t days)
{
	int status = EXIT_OK;
	gnutls_datum_t spki;

	if (sign_key_new_ecdsa(&s->key) || sign_key_spki(s->key, &spki))
		return fail(EXIT_REFUSED, "cannot generate a key");
	for (int i = 0; i < SIGN_POLLS && status == EXIT_OK && !s->chain_n; i++) {
		usleep(i ? POLL_US : 0);
		status = AGENT_REQUEST(AGENT_XOSD, identity_sign, chain_item, s,
				       .name = bytes_str(s->user),
				       .key = bytes_of(spki.data, spki.size), .days = days);
	}
	gnutls_free(spki.data);
	if (status == EXIT_OK && !s->chain_n)
		return fail(EXIT_TIMEOUT,
			    "no issuer has signed the certificate; one of this release "
			    "must run and be valid, see 'xosctl issuer show'");
	return status;
}

/* During a rotation, an issuer of the old authority may still sign. */
static void record_authority(struct secrets *s, const struct trust *trust)
{
	struct cert_who anchor, newest;

	s->value.has_authority = trust_anchor(trust, s->chain, s->chain_n, &anchor);
	if (!s->value.has_authority)
		return;
	s->value.authority = anchor.id;
	trust_newest(trust, &newest);
	if (anchor.seq < newest.seq)
		fprintf(stderr,
			"Warning: the certificate depends on %s, and stops working after 'xosctl vo retire'; "
			"renew it when the nodes have the new issuer.\n",
			anchor.name);
}

int secrets_make(struct secrets *s, const struct local_node *l, const char *user, const char *dir,
		 uint16_t days)
{
	uint8_t random[PASSWORD_BYTES];
	int status;

	if (gnutls_rnd(GNUTLS_RND_KEY, random, sizeof(random)))
		return fail(EXIT_REFUSED, "cannot get random bytes");
	password_hash(bytes_str(hex_format(random, sizeof(random), s->password)), s->hash);
	explicit_bzero(random, sizeof(random));
	s->user = user;
	s->id = authority_new_id();
	s->value.user = bytes_str(user);
	s->value.password = bytes_of(s->hash, sizeof(s->hash));
	s->value.has_password = true;
	status = prepare_dir(s, dir) ?: *l->dir ? certify(s, days) : EXIT_OK;
	if (status == EXIT_OK && s->chain_n)
		record_authority(s, &l->trust);
	return status;
}

/* The element at @index is the user's own. Frees @bag. */
static bool bag_add(gnutls_pkcs12_t p12, gnutls_pkcs12_bag_t bag, int index,
		    const struct secrets *s)
{
	const gnutls_datum_t id = cert_datum(bytes_of(s->id.b, XOS_ID_LEN));
	bool good = index >= 0 && !gnutls_pkcs12_bag_set_key_id(bag, (unsigned int)index, &id) &&
		    !gnutls_pkcs12_bag_set_friendly_name(bag, (unsigned int)index, s->user) &&
		    !gnutls_pkcs12_set_bag(p12, bag);

	gnutls_pkcs12_bag_deinit(bag);
	return good;
}

static bool pkcs12_fill(gnutls_pkcs12_t p12, const struct secrets *s)
{
	gnutls_pkcs12_bag_t bag;
	gnutls_datum_t key;
	int index = 0;

	if (gnutls_pkcs12_bag_init(&bag))
		return false;
	for (unsigned int i = 0; i < s->chain_n; i++)
		index = gnutls_pkcs12_bag_set_crt(bag, s->chain[i]) < 0 ? -1 : index;
	if (!bag_add(p12, bag, index, s) || gnutls_pkcs12_bag_init(&bag))
		return false;
	index = gnutls_x509_privkey_export2_pkcs8(s->key, GNUTLS_X509_FMT_DER, s->password,
						  GNUTLS_PKCS_PBES2_AES_256, &key);
	if (!index) {
		index = gnutls_pkcs12_bag_set_data(bag, GNUTLS_BAG_PKCS8_ENCRYPTED_KEY, &key);
		gnutls_free(key.data);
	}
	return bag_add(p12, bag, index, s) && !gnutls_pkcs12_generate_mac(p12, s->password);
}

/* An agent has a rotated authority as its predecessor signed it; the desired state has the other form. */
static int print_roots(const struct local_node *l, const struct desired_state *state,
		       gnutls_datum_t *out, char *reason)
{
	const char *stored = "";
	bool unusable = false;
	struct trust roots;
	gnutls_datum_t pem;
	int err;

	desired_for_each(e, state, DESIRED_AUTHORITY)
		stored = scratch_printf("%s%.*s", stored, (int)e->value.len,
					(const char *)e->value.data);
	pem = cert_datum(bytes_str(stored));
	err = roots_select(&l->trust, &pem, &roots, reason) ?: trust_print(&roots, false, out);
	for (uint32_t i = 0; i < roots.n; i++)
		unusable |=
			!gnutls_x509_crt_check_issuer(roots.authorities[i], roots.authorities[i]);
	if (unusable)
		fputs("Warning: the authority was rotated off the grid or without a quorum; give clients the "
		      "file clients.pem of its directory instead of authorities.pem.\n",
		      stderr);
	trust_exit(&roots);
	return err;
}

static int write_roots(const struct secrets *s, const struct local_node *l,
		       const struct desired_state *state, char *reason)
{
	gnutls_datum_t text = { NULL, 0 };
	char path[SECURE_PATH_MAX];
	struct secure_blob browser;
	int err = print_roots(l, state, &text, reason);

	if (!err)
		err = secure_file_write(secure_path(path, s->dir, CREDENTIALS_AUTHORITIES), 0644,
					text.data, text.size, reason);
	gnutls_free(text.data);
	if (err || secure_file_read(secure_path(path, l->dir, SERVER_BROWSER_FILE), false, &browser,
				    reason))
		return err;
	err = secure_file_write(secure_path(path, s->dir, SERVER_BROWSER_FILE), 0644, browser.data,
				browser.len, reason);
	secure_blob_wipe(&browser);
	return err;
}

static int write_secret(const struct secrets *s, const char *name, gnutls_datum_t data,
			char *reason)
{
	char path[SECURE_PATH_MAX];

	return secure_file_write(secure_path(path, s->dir, name), 0600 | SECURE_FILE_GIVE,
				 data.data, data.size, reason);
}

static int write_key(const struct secrets *s, char *reason)
{
	gnutls_datum_t key = { NULL, 0 }, bundle = { NULL, 0 };
	gnutls_pkcs12_t p12 = NULL;
	int err = gnutls_x509_privkey_export2_pkcs8(s->key, GNUTLS_X509_FMT_PEM, NULL,
						    GNUTLS_PKCS_PLAIN, &key) ||
		  gnutls_pkcs12_init(&p12) || !pkcs12_fill(p12, s) ||
		  gnutls_pkcs12_export2(p12, GNUTLS_X509_FMT_DER, &bundle) ||
		  credentials_write_chain(s->dir, s->chain, s->chain_n, reason) ||
		  write_secret(s, CREDENTIALS_KEY, key, reason) ||
		  write_secret(s, BROWSER_FILE, bundle, reason);

	if (key.data)
		explicit_bzero(key.data, key.size);
	gnutls_free(key.data);
	gnutls_free(bundle.data);
	gnutls_pkcs12_deinit(p12);
	return err;
}

int secrets_write(const struct secrets *s, const struct local_node *l,
		  const struct desired_state *state)
{
	char reason[SECURE_REASON_MAX] = "cannot encode the key";

	if ((s->key && (write_key(s, reason) || write_roots(s, l, state, reason))) ||
	    write_secret(s, PASSWORD_FILE, cert_datum(bytes_str(s->password)), reason))
		return fail(EXIT_REFUSED, "%s; the user exists, so run 'xosctl user renew %s'",
			    reason, s->user);
	return EXIT_OK;
}

static const char *listener_text(const struct local_node *l, struct xos_addr addr, char *out)
{
	if (socket_is_wildcard(&addr))
		memcpy(addr.ip, l->status.address.ip, sizeof(addr.ip));
	return xos_addr_format(&addr, out);
}

void secrets_print(const struct secrets *s, const struct local_node *l)
{
	char text[SECURE_PATH_MAX], host[XOS_ADDR_STR_MAX];

	print_open_object(NULL);
	print_string(PRINT_ANY, "user", "user         %s", s->user);
	print_string(PRINT_ANY, "password", "\npassword     %s", s->password);
	if (l->status.has_redis) {
		snprintf(text, sizeof(text), "rediss://%s:%s@%s", s->user, s->password,
			 listener_text(l, l->status.redis, host));
		print_string(PRINT_ANY, "redis", "\nredis        %s", text);
	} else if (s->key) {
		print_text(
			"\nredis        TLS is off; run 'xosctl config set redis.tls-port 6380'");
	}
	if (l->status.has_https) {
		snprintf(text, sizeof(text), "https://%s/",
			 listener_text(l, l->status.https, host));
		print_string(PRINT_ANY, "https", "\nhttps        %s", text);
	}
	if (s->key) {
		print_string(PRINT_ANY, "cacert", "\ncacert       %s",
			     secure_path(text, s->dir, CREDENTIALS_AUTHORITIES));
		print_string(PRINT_ANY, "certificate", "\ncertificate  %s",
			     secure_path(text, s->dir, CREDENTIALS_CERTIFICATE));
		print_string(PRINT_ANY, "key", "\nkey          %s",
			     secure_path(text, s->dir, CREDENTIALS_KEY));
		print_string(PRINT_ANY, "browser", "\nbrowser      %s",
			     secure_path(text, s->dir, BROWSER_FILE));
		print_uint(PRINT_JSON, "expires", NULL, s->value.expires);
	}
	print_id(PRINT_JSON, "id", NULL, &s->id);
	print_close_object();
	print_nl();
}

void secrets_wipe(struct secrets *s)
{
	while (s->chain_n)
		gnutls_x509_crt_deinit(s->chain[--s->chain_n]);
	gnutls_x509_privkey_deinit(s->key);
	free(s->dir);
	explicit_bzero(s, sizeof(*s));
}
