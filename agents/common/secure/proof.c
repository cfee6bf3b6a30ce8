// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Proofs of origin for data that other nodes pass on. A proof is the node's signature, then its
 * certificates, each after two bytes of length.
 */
#include <common/secure/proof.h>

#include <errno.h>
#include <string.h>

#include <gnutls/crypto.h>

#include <common/base/be.h>
#include <common/secure/secure_impl.h>

/* What is signed begins with this, so that no other use of the key yields a valid proof. */
#define DOMAIN	   "xos proof of origin 1"
#define DIGEST_LEN 32
#define SIGNED_LEN (sizeof(DOMAIN) + DIGEST_LEN)

static int to_sign(struct bytes data, uint8_t out[SIGNED_LEN])
{
	memcpy(out, DOMAIN, sizeof(DOMAIN));
	return gnutls_hash_fast(GNUTLS_DIG_SHA256, data.data, data.len, out + sizeof(DOMAIN));
}

/* Append @part and free it. */
static int put_part(struct buf *out, gnutls_datum_t *part)
{
	uint8_t len[2];
	int err;

	be16_store(len, (uint16_t)part->size);
	err = buf_append(out, len, sizeof(len)) || buf_append(out, part->data, part->size);
	gnutls_free(part->data);
	return err;
}

static bool take_part(struct bytes *from, gnutls_datum_t *out)
{
	size_t len = from->len >= 2 ? be16_load(from->data) : 0;

	if (!len || len > from->len - 2)
		return false;
	*out = (gnutls_datum_t){ (unsigned char *)from->data + 2, (unsigned int)len };
	*from = bytes_of(from->data + 2 + len, from->len - 2 - len);
	return true;
}

int secure_prove(const struct secure *s, struct bytes data, struct buf *proof)
{
	uint8_t text[SIGNED_LEN];
	const gnutls_datum_t message = { text, sizeof(text) };
	const struct credentials *c;
	gnutls_privkey_t key = NULL;
	gnutls_datum_t part;
	int err;

	if (!s->member)
		return -ENOKEY;
	c = &s->member->credentials;
	err = to_sign(data, text) || gnutls_privkey_init(&key) ||
	      gnutls_privkey_import_x509(key, c->key, 0) ||
	      gnutls_privkey_sign_data2(key, GNUTLS_SIGN_EDDSA_ED25519, 0, &message, &part) ||
	      put_part(proof, &part);
	gnutls_privkey_deinit(key);
	for (uint32_t i = 0; i < c->chain_n && !err; i++)
		err = gnutls_x509_crt_export2(c->chain[i], GNUTLS_X509_FMT_DER, &part) ||
		      put_part(proof, &part);
	return err ? -EIO : 0;
}

/* Check certificates against the trust of this node, and keep the result in @out. */
static bool load_signer(const struct secure *s, struct bytes certificates, struct signer *out)
{
	gnutls_x509_crt_t chain[CERT_CHAIN_MAX] = { NULL };
	gnutls_datum_t der;
	bool good = true;
	uint32_t n = 0;

	for (; good && certificates.len; n++) {
		good = n < CERT_CHAIN_MAX && take_part(&certificates, &der) &&
		       !gnutls_x509_crt_init(&chain[n]) &&
		       !gnutls_x509_crt_import(chain[n], &der, GNUTLS_X509_FMT_DER);
	}
	good = good && n &&
	       trust_check(&s->member->credentials.trust, chain, n, secure_wall_s(s), &out->who) ==
		       TRUST_GOOD &&
	       out->who.role == SECURE_ROLE_NODE && !sign_crt_public(chain[0], out->key);
	for (uint32_t i = 0; i < CERT_CHAIN_MAX; i++) {
		if (chain[i])
			gnutls_x509_crt_deinit(chain[i]);
	}
	return good;
}

/* Checking certificates costs more than a signature, so the result is cached briefly. */
static const struct signer *signer_of(struct secure *s, struct bytes certificates)
{
	uint64_t now = env_now(s->env);
	uint8_t digest[DIGEST_LEN];
	struct signer *c;

	if (gnutls_hash_fast(GNUTLS_DIG_SHA256, certificates.data, certificates.len, digest))
		return NULL;
	c = &s->member->signers[digest[0] % SIGNERS_MAX];
	if (c->until_ns > now && !memcmp(c->digest, digest, sizeof(digest)))
		return c;
	c->until_ns = 0;
	if (!load_signer(s, certificates, c))
		return NULL;
	memcpy(c->digest, digest, sizeof(digest));
	c->until_ns = now + SIGNER_NS;
	return c;
}

int secure_verify(struct secure *s, const struct xos_id *node, struct bytes data,
		  struct bytes proof)
{
	uint8_t text[SIGNED_LEN];
	const gnutls_datum_t message = { text, sizeof(text) };
	gnutls_datum_t signature, raw;
	gnutls_pubkey_t key = NULL;
	const struct signer *c;
	int err;

	if (!s->member)
		return -ENOKEY;
	c = take_part(&proof, &signature) ? signer_of(s, proof) : NULL;
	if (!c || !xos_id_eq(&c->who.id, node))
		return -EKEYREJECTED;
	raw = (gnutls_datum_t){ (unsigned char *)c->key, sizeof(c->key) };
	err = to_sign(data, text) || gnutls_pubkey_init(&key) ||
	      gnutls_pubkey_import_ecc_raw(key, GNUTLS_ECC_CURVE_ED25519, &raw, NULL) ||
	      gnutls_pubkey_verify_data2(key, GNUTLS_SIGN_EDDSA_ED25519, 0, &message, &signature) <
		      0;
	if (key)
		gnutls_pubkey_deinit(key);
	return err ? -EKEYREJECTED : 0;
}
