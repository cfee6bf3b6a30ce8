// SPDX-License-Identifier: GPL-2.0-or-later
/* The site's certificates, their selection by server name, and the keys of session tickets. */
#include "frontd.h"

#include <dirent.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include <gnutls/crypto.h>
#include <gnutls/x509.h>

/* TLS 1.2 only with forward secrecy and authenticated encryption, as HTTP/2 requires. */
#define PRIORITY "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2:-RSA:-DHE-RSA:-MAC-ALL:+AEAD"

struct chain {
	gnutls_certificate_credentials_t tls;
	gnutls_x509_crt_t leaf;
};

/**
 * struct front_keys - the certificates of one load, shared by the connections that use them
 * @site: for their handshakes
 * @users: references
 * @n: certificates
 * @chain: these; the first is the default
 */
struct front_keys {
	struct guest_site site;
	uint32_t users;
	uint32_t n;
	struct chain *chain;
};

static gnutls_certificate_credentials_t choose(const struct guest_site *site, const char *name)
{
	const struct front_keys *k = caa_container_of(site, struct front_keys, site);
	const struct chain *wildcard = NULL;

	for (uint32_t i = 0; *name && k->n > 1 && i < k->n; i++) {
		const struct chain *c = &k->chain[i];

		if (!gnutls_x509_crt_check_hostname(c->leaf, name))
			continue;
		if (gnutls_x509_crt_check_hostname2(c->leaf, name,
						    GNUTLS_VERIFY_DO_NOT_ALLOW_WILDCARDS))
			return c->tls;
		wildcard = wildcard ? wildcard : c;
	}
	return (wildcard ? wildcard : k->chain)->tls;
}

/*
 * The TLS 1.3 ticket key is derived from all private keys, so any member can resume a session, also
 * after a restart. Each resumption has a new key exchange, so this costs no forward secrecy. With
 * TLS 1.2 it would, and that ticket key is random.
 */
static int derive_ticket_key(struct front_keys *k, const struct chain *c)
{
	uint8_t *ticket_key = k->site.ticket_key[1];
	gnutls_x509_privkey_t key;
	gnutls_datum_t der;
	int err;

	/* A key in a hardware token cannot be read. */
	if (gnutls_certificate_get_x509_key(c->tls, 0, &key))
		return gnutls_rnd(GNUTLS_RND_KEY, ticket_key, GUEST_TICKET_KEY_LEN);
	err = gnutls_x509_privkey_export2(key, GNUTLS_X509_FMT_DER, &der);
	gnutls_x509_privkey_deinit(key);
	if (err)
		return err;
	err = gnutls_hmac_fast(GNUTLS_MAC_SHA512, ticket_key, GUEST_TICKET_KEY_LEN, der.data,
			       der.size, ticket_key);
	gnutls_memset(der.data, 0, der.size);
	gnutls_free(der.data);
	return err;
}

static bool add_chain(struct front_keys *k, const char *certificate, const char *key, char *reason)
{
	struct chain *c = realloc(k->chain, (k->n + 1) * sizeof(*c));
	int err = GNUTLS_E_MEMORY_ERROR;
	gnutls_datum_t der;

	if (c) {
		k->chain = c;
		c += k->n;
		c->leaf = NULL;
		err = gnutls_certificate_allocate_credentials(&c->tls);
	}
	if (!err) {
		k->n++;
		err = gnutls_certificate_set_x509_key_file(c->tls, certificate, key,
							   GNUTLS_X509_FMT_PEM);
	}
	if (!err)
		err = gnutls_certificate_get_crt_raw(c->tls, 0, 0, &der);
	if (!err)
		err = gnutls_x509_crt_init(&c->leaf);
	if (!err)
		err = gnutls_x509_crt_import(c->leaf, &der, GNUTLS_X509_FMT_DER);
	if (!err)
		err = derive_ticket_key(k, c);
	if (err)
		snprintf(reason, CONFIG_REASON_MAX, "cannot load %.180s with the key in %.180s: %s",
			 certificate, key, gnutls_strerror(err));
	return !err;
}

static int is_chain(const struct dirent *e)
{
	const char *dot = strrchr(e->d_name, '.');

	return *e->d_name != '.' && dot && (!strcmp(dot, ".pem") || !strcmp(dot, ".crt"));
}

static bool add_directory(struct front_keys *k, const char *dir, char *reason)
{
	char certificate[PATH_MAX], key[PATH_MAX];
	struct dirent **files = NULL;
	int n = scandir(dir, &files, is_chain, alphasort);
	bool ok = n > 0 || (!n && k->n);

	if (!ok)
		snprintf(reason, CONFIG_REASON_MAX, "cannot load certificates from %s: %s", dir,
			 n ? strerror(errno) : "it has no .pem or .crt file");
	for (int i = 0; i < n; i++) {
		const char *name = files[i]->d_name;

		snprintf(certificate, sizeof(certificate), "%s/%s", dir, name);
		snprintf(key, sizeof(key), "%s/%.*skey", dir, (int)strlen(name) - 3, name);
		ok = ok && add_chain(k, certificate, access(key, F_OK) ? certificate : key, reason);
		free(files[i]);
	}
	free(files);
	return ok;
}

struct front_keys *front_keys_load(const struct frontd_config *c, char *reason)
{
	struct front_keys *k = calloc(1, sizeof(*k));
	int err = GNUTLS_E_MEMORY_ERROR;

	if (k) {
		k->users = 1;
		k->site = (struct guest_site){ .choose = choose,
					       .http2 = c->http2,
					       .ticket_key[1] = "frontd session tickets" };
		err = gnutls_priority_init(&k->site.priority, PRIORITY, NULL);
	}
	if (!err)
		err = gnutls_rnd(GNUTLS_RND_KEY, k->site.ticket_key[0], GUEST_TICKET_KEY_LEN);
	if (err)
		snprintf(reason, CONFIG_REASON_MAX, "cannot set up TLS: %s", gnutls_strerror(err));
	else if ((!*c->certificate ||
		  add_chain(k, c->certificate, *c->key ? c->key : c->certificate, reason)) &&
		 (!*c->certificate_dir || add_directory(k, c->certificate_dir, reason)))
		return k;
	front_keys_put(k);
	return NULL;
}

const struct guest_site *front_keys_get(struct front_keys *k)
{
	k->users++;
	return &k->site;
}

void front_keys_put(struct front_keys *k)
{
	if (!k || --k->users)
		return;
	for (uint32_t i = 0; i < k->n; i++) {
		gnutls_x509_crt_deinit(k->chain[i].leaf);
		gnutls_certificate_free_credentials(k->chain[i].tls);
	}
	gnutls_priority_deinit(k->site.priority);
	free(k->chain);
	gnutls_memset(k, 0, sizeof(*k));
	free(k);
}
