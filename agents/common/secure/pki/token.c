// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/pki/token.h>

#include <errno.h>
#include <string.h>

#include <common/secure/grid/records.h>
#include <common/secure/pki/authority_impl.h>
#include <common/wire/generated/peer.h>

#define PEM_NAME      "XOS TOKEN"
#define SIGNATURE_LEN 64

static void message_of(const struct token *t, struct wire_peer_token *m)
{
	*m = (struct wire_peer_token){
		.vo = bytes_str(t->vo),
		.token = t->id,
		.role = (uint8_t)t->role,
		.expires = (uint64_t)t->expires,
		.name = bytes_str(t->name),
		.has_name = *t->name,
		.reusable = t->reusable,
	};
}

/* What the signature covers: the message without it. */
static int signed_part(const struct token *t, uint8_t *mem, gnutls_datum_t *out)
{
	struct buf b = buf_of(mem, TOKEN_MAX);
	struct wire_peer_token m;

	message_of(t, &m);
	if (wire_peer_token_encode(&m, &b))
		return -EINVAL;
	*out = (gnutls_datum_t){ mem, (unsigned int)b.len };
	return 0;
}

/* Without a key, a secret takes the place of the signature. */
static int signature_make(gnutls_privkey_t key, const gnutls_datum_t *text, gnutls_datum_t *out)
{
	return key ? gnutls_privkey_sign_data2(key, GNUTLS_SIGN_EDDSA_ED25519, 0, text, out) :
		     gnutls_key_generate(out, SIGNATURE_LEN);
}

static int sign(gnutls_privkey_t key, struct token *t)
{
	struct buf b = buf_of(t->raw, sizeof(t->raw));
	gnutls_datum_t text, signature;
	struct wire_peer_token m;
	uint8_t mem[TOKEN_MAX];
	int err;

	err = signed_part(t, mem, &text);
	if (err)
		return err;
	if (signature_make(key, &text, &signature))
		return -EIO;
	message_of(t, &m);
	m.signature = bytes_of(signature.data, signature.size);
	m.has_signature = true;
	err = wire_peer_token_encode(&m, &b) ? -EIO : 0;
	t->raw_len = b.len;
	gnutls_free(signature.data);
	return err;
}

/*
 * Reusable tokens share one ID, so that one entry of the revocation list ends them all. The ID
 * has a generation number: the first that is not revoked.
 */
struct xos_id token_reusable_id(const struct trust *trust)
{
	struct xos_id id = { "xos-join-line" };

	for (uint32_t generation = 1; trust_revoked(trust, &id, CERT_SEQ_ALL); generation++) {
		id.b[XOS_ID_LEN - 2] = (uint8_t)(generation >> 8);
		id.b[XOS_ID_LEN - 1] = (uint8_t)generation;
	}
	return id;
}
_Static_assert(TRUST_REVOKED_MAX + RECORDS_MAX < UINT16_MAX, "a generation is always free");

static int make_pem(const struct trust *trust, gnutls_privkey_t key, const struct token *terms,
		    gnutls_datum_t *pem)
{
	struct token t = *terms;
	gnutls_datum_t raw;
	int err;

	strcpy(t.vo, trust->vo);
	t.id = t.reusable ? token_reusable_id(trust) : authority_new_id();
	err = sign(key, &t);
	raw = (gnutls_datum_t){ t.raw, (unsigned int)t.raw_len };
	if (!err && gnutls_pem_base64_encode2(PEM_NAME, &raw, pem))
		err = -ENOMEM;
	explicit_bzero(&t, sizeof(t));
	return err;
}

/*
 * Whom not to believe any more: the newest list repeats all others, and with TRUST_REVOKED_MAX
 * entries it fits a file still, which all of them need not.
 */
static int print_list(const struct trust *t, gnutls_datum_t *pem)
{
	const struct trust_list *newest = NULL;

	for (uint32_t i = 0; i < t->n; i++) {
		if (t->lists[i].der.data && (!newest || t->lists[i].number > newest->number))
			newest = &t->lists[i];
	}
	return newest && gnutls_pem_base64_encode2("X509 CRL", &newest->der, pem) ? -ENOMEM : 0;
}

static int make_file(const struct trust *trust, gnutls_privkey_t key, const struct token *terms,
		     gnutls_datum_t *out)
{
	gnutls_datum_t parts[3] = { { NULL, 0 } };
	size_t len = 0;
	int err = make_pem(trust, key, terms, &parts[0]);

	if (!err)
		err = trust_print(trust, false, &parts[1]);
	if (!err)
		err = print_list(trust, &parts[2]);
	for (int i = 0; i < 3; i++)
		len += parts[i].size;
	out->data = err ? NULL : gnutls_malloc(len + 1);
	out->size = 0;
	for (int i = 0; i < 3; i++) {
		if (out->data && parts[i].size)
			memcpy(out->data + out->size, parts[i].data, parts[i].size);
		out->size += parts[i].size;
		if (parts[i].data)
			explicit_bzero(parts[i].data, parts[i].size);
		gnutls_free(parts[i].data);
	}
	if (out->data)
		out->data[len] = 0;
	return err ? err : out->data ? 0 : -ENOMEM;
}

int token_make(struct authority *a, enum secure_role role, const char *name, int64_t expires,
	       gnutls_datum_t *out)
{
	struct token terms = { .role = role, .expires = expires };

	if ((*name && !cert_name_good(name)) ||
	    (role != SECURE_ROLE_NODE && role != SECURE_ROLE_CLIENT))
		return -EINVAL;
	memcpy(terms.name, name, strlen(name) + 1);
	return a->key ? make_file(&a->trust, a->key, &terms, out) : -EINVAL;
}

int token_make_reusable(const struct trust *trust, gnutls_privkey_t key, int64_t expires,
			gnutls_datum_t *out)
{
	const struct token terms = { .role = SECURE_ROLE_NODE,
				     .expires = expires,
				     .reusable = true };

	return make_file(trust, key, &terms, out);
}

static int take_name(struct bytes in, char out[CERT_NAME_MAX])
{
	if (in.len >= CERT_NAME_MAX)
		return -EBADMSG;
	memcpy(out, in.data, in.len);
	out[in.len] = 0;
	return cert_name_good(out) ? 0 : -EBADMSG;
}

int token_read(struct bytes raw, struct token *out)
{
	struct wire_peer_token m;

	memset(out, 0, sizeof(*out));
	if (raw.len > TOKEN_MAX || wire_peer_token_decode(raw, &m) || !m.has_signature ||
	    take_name(m.vo, out->vo) || (m.has_name && take_name(m.name, out->name)))
		return -EBADMSG;
	out->id = m.token;
	out->reusable = m.reusable;
	out->role = m.role < SECURE_ROLE_COUNT ? (enum secure_role)m.role : SECURE_ROLE_NONE;
	out->expires = m.expires > INT64_MAX ? 0 : (int64_t)m.expires;
	memcpy(out->raw, raw.data, raw.len);
	out->raw_len = raw.len;
	return 0;
}

int token_load(const struct secure_blob *text, int64_t now_s, struct token *out,
	       struct trust *trust)
{
	const gnutls_datum_t in = { text->data, (unsigned int)text->len };
	const char *rest;
	gnutls_datum_t raw;
	int err;

	if (gnutls_pem_base64_decode2(PEM_NAME, &in, &raw))
		return -EBADMSG;
	err = token_read(bytes_of(raw.data, raw.size), out);
	explicit_bzero(raw.data, raw.size);
	gnutls_free(raw.data);
	rest = strstr((const char *)text->data, "-----BEGIN CERTIFICATE");
	if (err || !rest)
		return -EBADMSG;
	trust_init(trust, out->vo);
	if (trust_load(trust, (const uint8_t *)rest,
		       text->len - (size_t)(rest - (const char *)text->data), now_s) > 0)
		return 0;
	trust_exit(trust);
	return -EBADMSG;
}

static bool signed_by(gnutls_x509_crt_t authority, const gnutls_datum_t *text,
		      const gnutls_datum_t *signature)
{
	gnutls_pubkey_t key;
	bool good;

	if (gnutls_pubkey_init(&key))
		return false;
	good = !gnutls_pubkey_import_x509(key, authority, 0) &&
	       gnutls_pubkey_verify_data2(key, GNUTLS_SIGN_EDDSA_ED25519, 0, text, signature) >= 0;
	gnutls_pubkey_deinit(key);
	return good;
}

struct xos_id token_digest(const struct token *t)
{
	return records_digest_of(bytes_of(t->raw, t->raw_len));
}

int token_check(const struct token *t, const struct trust *trust, int64_t now_s)
{
	struct wire_peer_token m;
	gnutls_datum_t text, signature;
	uint8_t mem[TOKEN_MAX];
	const struct xos_id digest = token_digest(t);
	bool good = trust->invitations && records_has(trust->records, RECORD_INVITED, &digest);

	if (strcmp(t->vo, trust->vo))
		return -EXDEV;
	if (wire_peer_token_decode(bytes_of(t->raw, t->raw_len), &m) || !m.has_signature ||
	    signed_part(t, mem, &text))
		return -EACCES;
	signature = (gnutls_datum_t){ (unsigned char *)m.signature.data,
				      (unsigned int)m.signature.len };
	for (uint32_t i = 0; i < trust->n && !good; i++) {
		struct cert_who who;

		good = !cert_read(trust->authorities[i], &who) &&
		       !trust_revoked(trust, &who.id, who.seq) && now_s < who.not_after &&
		       signed_by(trust->authorities[i], &text, &signature);
	}
	if (!good)
		return -EACCES;
	if (now_s >= t->expires)
		return -ESTALE;
	if (trust_revoked(trust, &t->id, CERT_SEQ_ALL))
		return -EKEYREVOKED;
	return t->role == SECURE_ROLE_NODE || t->role == SECURE_ROLE_CLIENT ? 0 : -EPERM;
}
