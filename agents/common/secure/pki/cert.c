// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/pki/cert.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/be.h>
#include <common/secure/grid/records.h>

static const char *const role_names[SECURE_ROLE_COUNT] = {
	[SECURE_ROLE_NONE] = "none",	 [SECURE_ROLE_NODE] = "node",
	[SECURE_ROLE_CLIENT] = "client", [SECURE_ROLE_ADMIN] = "admin",
	[SECURE_ROLE_ISSUER] = "issuer", [SECURE_ROLE_AUTHORITY] = "authority",
};

bool cert_name_good(const char *name)
{
	size_t len = strlen(name);

	return len > 0 && len < CERT_NAME_MAX && *name != '.' && *name != '-' &&
	       strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-") ==
		       len;
}

const char *secure_role_name(enum secure_role role)
{
	return role < SECURE_ROLE_COUNT ? role_names[role] : "unknown";
}

enum secure_role secure_role_parse(const char *name)
{
	for (int i = SECURE_ROLE_NODE; i < SECURE_ROLE_COUNT; i++) {
		if (!strcmp(name, role_names[i]))
			return (enum secure_role)i;
	}
	return SECURE_ROLE_NONE;
}

void cert_serial_put(uint8_t serial[CERT_SERIAL_LEN], const struct xos_id *id, uint32_t seq)
{
	memcpy(serial, id->b, XOS_ID_LEN);
	be32_store(serial + XOS_ID_LEN, seq);
}

bool cert_serial_get(const uint8_t *serial, size_t len, struct xos_id *id, uint32_t *seq)
{
	if (len != CERT_SERIAL_LEN || serial[0] & 0x80)
		return false;
	memcpy(id->b, serial, XOS_ID_LEN);
	*seq = be32_load(serial + XOS_ID_LEN);
	return !xos_id_is_zero(id) && *seq;
}

/* A part of the subject, which must be there once. */
static bool subject_part(gnutls_x509_crt_t crt, const char *oid, char out[CERT_NAME_MAX])
{
	size_t len = CERT_NAME_MAX;
	char second[CERT_NAME_MAX];

	if (gnutls_x509_crt_get_dn_by_oid(crt, oid, 0, 0, out, &len) || !cert_name_good(out))
		return false;
	len = sizeof(second);
	return gnutls_x509_crt_get_dn_by_oid(crt, oid, 1, 0, second, &len) ==
	       GNUTLS_E_REQUESTED_DATA_NOT_AVAILABLE;
}

/* GnuTLS would take the same key for proof, and not check the signature. */
bool cert_signed_by_itself(gnutls_x509_crt_t crt, gnutls_x509_crt_t known)
{
	unsigned int verdict = 1;

	return !gnutls_x509_crt_verify(crt, &known, 1,
				       GNUTLS_VERIFY_DISABLE_TIME_CHECKS |
					       GNUTLS_VERIFY_DO_NOT_ALLOW_SAME,
				       &verdict) &&
	       !verdict;
}

static uint32_t authority_seq(const char *name)
{
	size_t prefix = strlen(CERT_AUTHORITY_PREFIX);

	if (strncmp(name, CERT_AUTHORITY_PREFIX, prefix) != 0)
		return 0;
	return (uint32_t)strtoul(name + prefix, NULL, 10);
}

uint32_t cert_signer_seq(gnutls_x509_crt_t crt)
{
	char name[CERT_NAME_MAX];
	size_t len = sizeof(name);

	if (gnutls_x509_crt_get_issuer_dn_by_oid(crt, GNUTLS_OID_X520_COMMON_NAME, 0, 0, name,
						 &len))
		return 0;
	return authority_seq(name);
}

uint32_t cert_list_signer_seq(gnutls_x509_crl_t crl)
{
	char name[CERT_NAME_MAX];
	size_t len = sizeof(name);

	if (gnutls_x509_crl_get_issuer_dn_by_oid(crl, GNUTLS_OID_X520_COMMON_NAME, 0, 0, name,
						 &len))
		return 0;
	return authority_seq(name);
}

static int next_address(gnutls_x509_crt_t crt, unsigned int at, uint8_t ip[16])
{
	uint8_t name[256];
	size_t len = sizeof(name);
	int type = gnutls_x509_crt_get_subject_alt_name(crt, at, name, &len, NULL);

	if (type == GNUTLS_E_REQUESTED_DATA_NOT_AVAILABLE)
		return -ENOENT;
	if (type != GNUTLS_SAN_IPADDRESS || (len != 4 && len != 16))
		return -EBADMSG;
	if (len == 16) {
		memcpy(ip, name, 16);
		return 0;
	}
	memset(ip, 0, 10);
	ip[10] = ip[11] = 0xff;
	memcpy(ip + 12, name, 4);
	return 0;
}

bool cert_at(gnutls_x509_crt_t crt, const struct xos_addr *addr)
{
	uint8_t ip[16];
	int err;

	for (unsigned int i = 0;; i++) {
		err = next_address(crt, i, ip);
		if (err == -ENOENT)
			return !i;
		if (!err && !memcmp(ip, addr->ip, 16))
			return true;
	}
}

uint32_t cert_addrs(gnutls_x509_crt_t crt, struct xos_addr *out, uint32_t max)
{
	uint32_t n = 0;

	for (unsigned int i = 0; n < max; i++) {
		int err = next_address(crt, i, out[n].ip);

		if (err == -ENOENT)
			break;
		if (!err)
			out[n++].port = 0;
	}
	return n;
}

bool cert_same_key(gnutls_x509_crt_t a, gnutls_x509_crt_t b)
{
	uint8_t x[64], y[64];
	size_t xn = sizeof(x), yn = sizeof(y);

	return !gnutls_x509_crt_get_key_id(a, GNUTLS_KEYID_USE_SHA256, x, &xn) &&
	       !gnutls_x509_crt_get_key_id(b, GNUTLS_KEYID_USE_SHA256, y, &yn) && xn == yn &&
	       !memcmp(x, y, xn);
}

struct xos_id cert_fingerprint(gnutls_x509_crt_t crt)
{
	struct {
		uint8_t key[32];
		struct xos_id id;
		uint8_t role;
		char name[CERT_NAME_MAX];
	} text = { .role = 0 };
	size_t len = sizeof(text.key);
	struct cert_who who;

	if (cert_read(crt, &who) ||
	    gnutls_x509_crt_get_key_id(crt, GNUTLS_KEYID_USE_SHA256, text.key, &len))
		return (struct xos_id){ { 0 } };
	text.id = who.id;
	text.role = (uint8_t)who.role;
	memcpy(text.name, who.name, strlen(who.name));
	return records_digest_of(bytes_of(&text, sizeof(text)));
}

/* Users may have an ECDSA P-256 key, for browsers. */
static bool key_fits_role(gnutls_x509_crt_t crt, enum secure_role role)
{
	unsigned int bits = 0;
	int algorithm = gnutls_x509_crt_get_pk_algorithm(crt, &bits);

	return algorithm == GNUTLS_PK_EDDSA_ED25519 ||
	       (algorithm == GNUTLS_PK_ECDSA && bits == 256 &&
		(role == SECURE_ROLE_CLIENT || role == SECURE_ROLE_ADMIN));
}

int cert_read(gnutls_x509_crt_t crt, struct cert_who *out)
{
	uint8_t serial[64], ip[16];
	size_t len = sizeof(serial);
	char role[CERT_NAME_MAX];

	memset(out, 0, sizeof(*out));
	if (gnutls_x509_crt_get_version(crt) != 3 ||
	    gnutls_x509_crt_get_signature_algorithm(crt) != GNUTLS_SIGN_EDDSA_ED25519 ||
	    gnutls_x509_crt_get_serial(crt, serial, &len) ||
	    !cert_serial_get(serial, len, &out->id, &out->seq))
		return -EBADMSG;
	if (!subject_part(crt, GNUTLS_OID_X520_ORGANIZATION_NAME, out->vo) ||
	    !subject_part(crt, GNUTLS_OID_X520_ORGANIZATIONAL_UNIT_NAME, role) ||
	    !subject_part(crt, GNUTLS_OID_X520_COMMON_NAME, out->name))
		return -EBADMSG;
	out->role = secure_role_parse(role);
	out->not_before = gnutls_x509_crt_get_activation_time(crt);
	out->not_after = gnutls_x509_crt_get_expiration_time(crt);
	out->bound = next_address(crt, 0, ip) != -ENOENT;
	if (out->role == SECURE_ROLE_NONE || out->not_before < 0 || out->not_after < 0 ||
	    !key_fits_role(crt, out->role))
		return -EBADMSG;
	return 0;
}

static bool is_authority(gnutls_x509_crt_t crt)
{
	struct cert_who who;

	return !cert_read(crt, &who) && who.role == SECURE_ROLE_AUTHORITY;
}

uint32_t cert_peer_chain(gnutls_session_t tls, gnutls_x509_crt_t chain[CERT_CHAIN_MAX])
{
	unsigned int n = 0;
	const gnutls_datum_t *raw = gnutls_certificate_get_peers(tls, &n);

	return cert_chain_import(raw, n, chain);
}

uint32_t cert_chain_import(const gnutls_datum_t *raw, unsigned int n,
			   gnutls_x509_crt_t chain[CERT_CHAIN_MAX])
{
	gnutls_x509_crt_t all[CERT_CHAIN_MAX + 1];
	uint32_t got = 0;
	bool good;

	if (!raw || !n || n > CERT_CHAIN_MAX + 1)
		return 0;
	while (got < n && raw[got].size <= CERT_DER_MAX && !gnutls_x509_crt_init(&all[got])) {
		if (gnutls_x509_crt_import(all[got], &raw[got], GNUTLS_X509_FMT_DER)) {
			gnutls_x509_crt_deinit(all[got]);
			break;
		}
		got++;
	}
	good = got == n;
	/* Some send the authority, too (RFC 8446 section 4.4.2); ours are the ones that count. */
	if (good && got > 1 && is_authority(all[got - 1]))
		gnutls_x509_crt_deinit(all[--got]);
	if (good && got <= CERT_CHAIN_MAX) {
		memcpy(chain, all, got * sizeof(*chain));
		return got;
	}
	while (got)
		gnutls_x509_crt_deinit(all[--got]);
	return 0;
}

bool cert_text_append(gnutls_datum_t *text, const void *data, size_t len)
{
	unsigned char *mem = gnutls_realloc(text->data, text->size + len + 1);

	if (!mem)
		return false;
	if (len)
		memcpy(mem + text->size, data, len);
	text->data = mem;
	text->size += (unsigned int)len;
	mem[text->size] = 0;
	return true;
}
