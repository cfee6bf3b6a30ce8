// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/pki/sign.h>

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <gnutls/crypto.h>
#include <gnutls/x509-ext.h>

#include <common/base/be.h>

#define DAY_S	 86400
/* Longest DNS name, terminator included. */
#define HOST_MAX 254

static int key_new(gnutls_pk_algorithm_t algorithm, gnutls_x509_privkey_t *out)
{
	gnutls_x509_privkey_t key;

	if (gnutls_x509_privkey_init(&key))
		return -ENOMEM;
	if (gnutls_x509_privkey_generate(key, algorithm, 256, 0)) {
		gnutls_x509_privkey_deinit(key);
		return -EIO;
	}
	*out = key;
	return 0;
}

int sign_key_new(gnutls_x509_privkey_t *out)
{
	return key_new(GNUTLS_PK_EDDSA_ED25519, out);
}

int sign_key_new_ecdsa(gnutls_x509_privkey_t *out)
{
	return key_new(GNUTLS_PK_ECDSA, out);
}

int sign_key_spki(gnutls_x509_privkey_t key, gnutls_datum_t *out)
{
	gnutls_privkey_t private = NULL;
	gnutls_pubkey_t public = NULL;
	int err = gnutls_privkey_init(&private) || gnutls_pubkey_init(&public) ||
		  gnutls_privkey_import_x509(private, key, 0) ||
		  gnutls_pubkey_import_privkey(public, private, 0, 0) ||
		  gnutls_pubkey_export2(public, GNUTLS_X509_FMT_DER, out);

	gnutls_pubkey_deinit(public);
	gnutls_privkey_deinit(private);
	return err ? -EIO : 0;
}

int sign_crt_spki(gnutls_x509_crt_t crt, gnutls_datum_t *out)
{
	gnutls_pubkey_t public = NULL;
	int err = gnutls_pubkey_init(&public) || gnutls_pubkey_import_x509(public, crt, 0) ||
		  gnutls_pubkey_export2(public, GNUTLS_X509_FMT_DER, out);

	gnutls_pubkey_deinit(public);
	return err ? -EIO : 0;
}

int sign_key_public(gnutls_x509_privkey_t key, uint8_t out[SIGN_PUBLIC_LEN])
{
	gnutls_ecc_curve_t curve;
	gnutls_datum_t x, y, k;
	int err = -EINVAL;

	if (gnutls_x509_privkey_export_ecc_raw(key, &curve, &x, &y, &k))
		return -EINVAL;
	if (curve == GNUTLS_ECC_CURVE_ED25519 && x.size == SIGN_PUBLIC_LEN) {
		memcpy(out, x.data, SIGN_PUBLIC_LEN);
		err = 0;
	}
	gnutls_free(x.data);
	gnutls_free(y.data);
	if (k.data)
		explicit_bzero(k.data, k.size);
	gnutls_free(k.data);
	return err;
}

int sign_crt_public(gnutls_x509_crt_t crt, uint8_t out[SIGN_PUBLIC_LEN])
{
	gnutls_datum_t x = { NULL, 0 }, y = { NULL, 0 };
	gnutls_ecc_curve_t curve;
	bool good;

	if (gnutls_x509_crt_get_pk_ecc_raw(crt, &curve, &x, &y))
		return -EINVAL;
	good = curve == GNUTLS_ECC_CURVE_ED25519 && x.size == SIGN_PUBLIC_LEN;
	if (good)
		memcpy(out, x.data, SIGN_PUBLIC_LEN);
	gnutls_free(x.data);
	gnutls_free(y.data);
	return good ? 0 : -EINVAL;
}

static int set_subject(gnutls_x509_crt_t crt, const struct cert_who *who, const char *role)
{
	return gnutls_x509_crt_set_dn_by_oid(crt, GNUTLS_OID_X520_ORGANIZATION_NAME, 0, who->vo,
					     (unsigned int)strlen(who->vo)) ||
			       gnutls_x509_crt_set_dn_by_oid(
				       crt, GNUTLS_OID_X520_ORGANIZATIONAL_UNIT_NAME, 0, role,
				       (unsigned int)strlen(role)) ||
			       gnutls_x509_crt_set_dn_by_oid(crt, GNUTLS_OID_X520_COMMON_NAME, 0,
							     who->name,
							     (unsigned int)strlen(who->name)) ?
		       -EIO :
		       0;
}

static int set_key(gnutls_x509_crt_t crt, const uint8_t *public, const gnutls_datum_t *spki)
{
	const gnutls_datum_t x = { (unsigned char *)public, SIGN_PUBLIC_LEN };
	gnutls_pubkey_t pubkey;
	uint8_t id[64];
	size_t len = sizeof(id);
	int err;

	if (gnutls_pubkey_init(&pubkey))
		return -ENOMEM;
	err = (spki->size ?
		       gnutls_pubkey_import(pubkey, spki, GNUTLS_X509_FMT_DER) :
		       gnutls_pubkey_import_ecc_raw(pubkey, GNUTLS_ECC_CURVE_ED25519, &x, NULL)) ||
	      gnutls_x509_crt_set_pubkey(crt, pubkey) ||
	      gnutls_x509_crt_get_key_id(crt, 0, id, &len) ||
	      gnutls_x509_crt_set_subject_key_id(crt, id, len);
	gnutls_pubkey_deinit(pubkey);
	return err ? -EIO : 0;
}

/* What the key may be used for follows from the role. */
static int set_usage(gnutls_x509_crt_t crt, enum secure_role role)
{
	bool ca = role == SECURE_ROLE_AUTHORITY || role == SECURE_ROLE_ISSUER;
	unsigned int usage = GNUTLS_KEY_DIGITAL_SIGNATURE;

	if (ca)
		usage = GNUTLS_KEY_KEY_CERT_SIGN;
	if (role == SECURE_ROLE_AUTHORITY)
		usage |= GNUTLS_KEY_CRL_SIGN;
	if (gnutls_x509_crt_set_basic_constraints(crt, ca,
						  !ca			     ? -1 :
						  role == SECURE_ROLE_ISSUER ? 0 :
									       1) ||
	    gnutls_x509_crt_set_key_usage(crt, usage))
		return -EIO;
	if (ca)
		return 0;
	if (role == SECURE_ROLE_NODE &&
	    gnutls_x509_crt_set_key_purpose_oid(crt, GNUTLS_KP_TLS_WWW_SERVER, 0))
		return -EIO;
	return gnutls_x509_crt_set_key_purpose_oid(crt, GNUTLS_KP_TLS_WWW_CLIENT, 0) ? -EIO : 0;
}

static int set_addrs(gnutls_x509_crt_t crt, const struct sign_request *request)
{
	static const uint8_t v4[12] = { [10] = 0xff, [11] = 0xff };

	for (uint32_t i = 0; i < request->addrs_n; i++) {
		const uint8_t *ip = request->addrs[i].ip;
		bool is_v4 = !memcmp(ip, v4, sizeof(v4));

		if (gnutls_x509_crt_set_subject_alt_name(crt, GNUTLS_SAN_IPADDRESS,
							 ip + (is_v4 ? 12 : 0), is_v4 ? 4 : 16,
							 i ? GNUTLS_FSAN_APPEND : GNUTLS_FSAN_SET))
			return -EIO;
	}
	return 0;
}

static int set_issuer_key_id(gnutls_x509_crt_t crt, gnutls_x509_crt_t issuer)
{
	uint8_t id[64];
	size_t len = sizeof(id);

	return gnutls_x509_crt_get_subject_key_id(issuer, id, &len, NULL) ||
			       gnutls_x509_crt_set_authority_key_id(crt, id, len) ?
		       -EIO :
		       0;
}

/* As everybody else will read it: GnuTLS knows parts of a certificate only once it is imported. */
int sign_crt_copy(gnutls_x509_crt_t made, gnutls_x509_crt_t *out)
{
	gnutls_datum_t der;
	int err;

	if (gnutls_x509_crt_export2(made, GNUTLS_X509_FMT_DER, &der))
		return -EIO;
	err = gnutls_x509_crt_init(out) ? -ENOMEM : 0;
	if (!err && gnutls_x509_crt_import(*out, &der, GNUTLS_X509_FMT_DER)) {
		gnutls_x509_crt_deinit(*out);
		err = -EIO;
	}
	gnutls_free(der.data);
	return err;
}

int sign_certificate(const struct sign_request *request, const uint8_t *public,
		     gnutls_x509_crt_t issuer, gnutls_privkey_t key, gnutls_x509_crt_t *out)
{
	const struct cert_who *who = &request->who;
	uint8_t serial[CERT_SERIAL_LEN];
	gnutls_x509_crt_t crt;
	int err;

	if (!cert_name_good(who->vo) || !cert_name_good(who->name) || who->id.b[0] & 0x80 ||
	    xos_id_is_zero(&who->id) || !who->seq || who->role == SECURE_ROLE_NONE)
		return -EINVAL;
	if (gnutls_x509_crt_init(&crt))
		return -ENOMEM;
	cert_serial_put(serial, &who->id, who->seq);
	err = gnutls_x509_crt_set_version(crt, 3) ||
	      gnutls_x509_crt_set_serial(crt, serial, sizeof(serial)) ||
	      gnutls_x509_crt_set_activation_time(crt, who->not_before) ||
	      gnutls_x509_crt_set_expiration_time(crt, who->not_after);
	if (err || set_subject(crt, who, secure_role_name(who->role)) ||
	    set_key(crt, public, &request->spki) || set_usage(crt, who->role) ||
	    set_addrs(crt, request) || set_issuer_key_id(crt, issuer ? issuer : crt) ||
	    gnutls_x509_crt_privkey_sign(crt, issuer ? issuer : crt, key, GNUTLS_DIG_SHA512, 0))
		err = -EIO;
	else
		err = sign_crt_copy(crt, out);
	gnutls_x509_crt_deinit(crt);
	return err;
}

/* Returns the length of the address, 0 if @name is none. */
static unsigned int parse_ip(const char *name, uint8_t ip[16])
{
	return inet_pton(AF_INET, name, ip) == 1 ? 4 : inet_pton(AF_INET6, name, ip) == 1 ? 16 : 0;
}

bool sign_server_name_good(const char *name)
{
	size_t len = strlen(name);
	uint8_t ip[16];

	if (parse_ip(name, ip))
		return true;
	return len && len < HOST_MAX && *name != '.' && *name != '-' && name[len - 1] != '.' &&
	       !strstr(name, "..") &&
	       strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-") ==
		       len;
}

/* Copy the next of the names; one that is too long becomes empty. False at the end. */
static bool next_name(const char **names, char name[HOST_MAX])
{
	const char *at = *names + strspn(*names, " ");
	size_t len = strcspn(at, " ");

	*names = at + len;
	memset(name, 0, HOST_MAX);
	if (len < HOST_MAX)
		memcpy(name, at, len);
	return len;
}

bool sign_server_covers(gnutls_x509_crt_t crt, const char *names)
{
	char name[HOST_MAX];

	while (next_name(&names, name)) {
		if (!gnutls_x509_crt_check_hostname(crt, name))
			return false;
	}
	return true;
}

static int set_names(gnutls_x509_crt_t crt, const char *names)
{
	char name[HOST_MAX];
	uint8_t ip[16];
	int err = -EINVAL;

	while (next_name(&names, name)) {
		unsigned int len = parse_ip(name, ip);

		if (!sign_server_name_good(name))
			return -EINVAL;
		if (gnutls_x509_crt_set_subject_alt_name(
			    crt, len ? GNUTLS_SAN_IPADDRESS : GNUTLS_SAN_DNSNAME,
			    len ? (const void *)ip : name, len ? len : (unsigned int)strlen(name),
			    GNUTLS_FSAN_APPEND))
			return -EIO;
		err = 0;
	}
	return err;
}

static int set_random_serial(gnutls_x509_crt_t crt)
{
	uint8_t serial[16];

	if (gnutls_rnd(GNUTLS_RND_NONCE, serial, sizeof(serial)))
		return -EIO;
	serial[0] = (serial[0] & 0x3f) | 0x40;
	return gnutls_x509_crt_set_serial(crt, serial, sizeof(serial)) ? -EIO : 0;
}

/* What the certificates without a role have in common. */
static int fill_ecdsa(gnutls_x509_crt_t crt, const struct cert_who *who, const char *unit,
		      const gnutls_datum_t *spki)
{
	unsigned int bits = 0;

	if (!spki->size || set_key(crt, NULL, spki) ||
	    gnutls_x509_crt_get_pk_algorithm(crt, &bits) != GNUTLS_PK_ECDSA || bits != 256)
		return -EINVAL;
	if (gnutls_x509_crt_set_version(crt, 3) || set_random_serial(crt) ||
	    gnutls_x509_crt_set_activation_time(crt, who->not_before) ||
	    gnutls_x509_crt_set_expiration_time(crt, who->not_after) ||
	    set_subject(crt, who, unit) ||
	    gnutls_x509_crt_set_key_purpose_oid(crt, GNUTLS_KP_TLS_WWW_SERVER, 0))
		return -EIO;
	return 0;
}

int sign_server(const struct cert_who *who, const char *names, const gnutls_datum_t *spki,
		gnutls_x509_crt_t issuer, gnutls_privkey_t key, gnutls_x509_crt_t *out)
{
	bool ecdsa = gnutls_privkey_get_pk_algorithm(key, NULL) == GNUTLS_PK_ECDSA;
	gnutls_x509_crt_t crt;
	int err;

	if (gnutls_x509_crt_init(&crt))
		return -ENOMEM;
	err = fill_ecdsa(crt, who, "server", spki);
	if (!err)
		err = set_names(crt, names);
	if (!err && (gnutls_x509_crt_set_basic_constraints(crt, 0, -1) ||
		     gnutls_x509_crt_set_key_usage(crt, GNUTLS_KEY_DIGITAL_SIGNATURE) ||
		     set_issuer_key_id(crt, issuer) ||
		     gnutls_x509_crt_privkey_sign(
			     crt, issuer, key, ecdsa ? GNUTLS_DIG_SHA256 : GNUTLS_DIG_SHA512, 0)))
		err = -EIO;
	if (!err)
		err = sign_crt_copy(crt, out);
	gnutls_x509_crt_deinit(crt);
	return err;
}

static gnutls_datum_t datum_of_name(const char *name)
{
	return (gnutls_datum_t){ (unsigned char *)name, (unsigned int)strlen(name) };
}

/* A constraint includes all subdomains, and a machine may be named like a top-level domain. */
static int permit_host(gnutls_x509_name_constraints_t nc, const char *name)
{
	char below[HOST_MAX + 1];
	gnutls_datum_t permitted = datum_of_name(name), excluded;

	snprintf(below, sizeof(below), ".%s", name);
	excluded = datum_of_name(below);
	return gnutls_x509_name_constraints_add_permitted(nc, GNUTLS_SAN_DNSNAME, &permitted) ||
	       (!strchr(name, '.') &&
		gnutls_x509_name_constraints_add_excluded(nc, GNUTLS_SAN_DNSNAME, &excluded));
}

static int set_constraints(gnutls_x509_crt_t crt, const char *names)
{
	gnutls_x509_name_constraints_t nc;
	char name[HOST_MAX];
	uint8_t ip[16];
	int err;

	if (gnutls_x509_name_constraints_init(&nc))
		return -ENOMEM;
	err = permit_host(nc, SIGN_BROWSER_DOMAIN);
	while (!err && next_name(&names, name)) {
		if (sign_server_name_good(name) && !parse_ip(name, ip))
			err = permit_host(nc, name);
	}
	err = err ?: gnutls_x509_crt_set_name_constraints(crt, nc, 1);
	gnutls_x509_name_constraints_deinit(nc);
	return err ? -EIO : 0;
}

bool sign_browser_constrained(gnutls_x509_crt_t root)
{
	size_t size = 0;

	return gnutls_x509_crt_get_extension_by_oid(root, GNUTLS_X509EXT_OID_NAME_CONSTRAINTS, 0,
						    NULL, &size,
						    NULL) != GNUTLS_E_REQUESTED_DATA_NOT_AVAILABLE;
}

int sign_browser_constrain(gnutls_x509_crt_t root, gnutls_x509_privkey_t key)
{
	int err = set_random_serial(root) ?: set_constraints(root, "");

	return err ?: gnutls_x509_crt_sign2(root, root, key, GNUTLS_DIG_SHA256, 0) ? -EIO : 0;
}

int sign_browser_names(gnutls_x509_crt_t root, const char *names, char *out, size_t size)
{
	/* Without any host name, some clients check the common name against the constraints. */
	size_t len = (size_t)snprintf(out, size, SIGN_BROWSER_DOMAIN);
	gnutls_x509_name_constraints_t nc;
	char name[HOST_MAX];
	uint8_t ip[16];
	int err;

	if (gnutls_x509_name_constraints_init(&nc))
		return -ENOMEM;
	err = gnutls_x509_crt_get_name_constraints(root, nc, 0, NULL);
	if (err == GNUTLS_E_REQUESTED_DATA_NOT_AVAILABLE)
		err = 0;
	while (!err && len < size && next_name(&names, name)) {
		const gnutls_datum_t host = datum_of_name(name);

		if (parse_ip(name, ip) ||
		    gnutls_x509_name_constraints_check(nc, GNUTLS_SAN_DNSNAME, &host))
			len += (size_t)snprintf(out + len, size - len, " %s", name);
	}
	gnutls_x509_name_constraints_deinit(nc);
	return err ? -EIO : len < size ? 0 : -EMSGSIZE;
}

int sign_browser_root(const struct cert_who *who, const char *names, gnutls_x509_privkey_t key,
		      gnutls_x509_crt_t *out)
{
	gnutls_datum_t spki = { NULL, 0 };
	gnutls_x509_crt_t crt;
	int err;

	if (gnutls_x509_crt_init(&crt))
		return -ENOMEM;
	err = sign_key_spki(key, &spki);
	if (!err)
		err = fill_ecdsa(crt, who, "browser root", &spki) ?: set_constraints(crt, names);
	if (!err && (gnutls_x509_crt_set_basic_constraints(crt, 1, 0) ||
		     gnutls_x509_crt_set_key_usage(crt, GNUTLS_KEY_KEY_CERT_SIGN) ||
		     gnutls_x509_crt_sign2(crt, crt, key, GNUTLS_DIG_SHA256, 0)))
		err = -EIO;
	if (!err)
		err = sign_crt_copy(crt, out);
	gnutls_free(spki.data);
	gnutls_x509_crt_deinit(crt);
	return err;
}

static int fill_list(gnutls_x509_crl_t crl, const struct trust_entry *entries, uint32_t n,
		     uint64_t number, int64_t now_s, uint32_t days)
{
	/* A leading zero byte keeps the number positive. */
	uint8_t raw[9] = { 0 };

	be64_store(raw + 1, number);
	if (gnutls_x509_crl_set_version(crl, 2) || gnutls_x509_crl_set_this_update(crl, now_s) ||
	    gnutls_x509_crl_set_next_update(crl, now_s + (int64_t)days * DAY_S) ||
	    gnutls_x509_crl_set_number(crl, raw, sizeof(raw)))
		return -EIO;
	for (uint32_t i = 0; i < n; i++) {
		uint8_t serial[CERT_SERIAL_LEN];

		cert_serial_put(serial, &entries[i].id, entries[i].seq);
		if (gnutls_x509_crl_set_crt_serial(crl, serial, sizeof(serial), now_s))
			return -EIO;
	}
	return 0;
}

int sign_list(const struct trust_entry *entries, uint32_t n, uint64_t number, int64_t now_s,
	      uint32_t days, gnutls_x509_crt_t issuer, gnutls_privkey_t key, gnutls_x509_crl_t *out)
{
	gnutls_x509_crl_t crl;
	uint8_t id[64];
	size_t len = sizeof(id);

	if (gnutls_x509_crl_init(&crl))
		return -ENOMEM;
	if (fill_list(crl, entries, n, number, now_s, days) ||
	    gnutls_x509_crt_get_subject_key_id(issuer, id, &len, NULL) ||
	    gnutls_x509_crl_set_authority_key_id(crl, id, len) ||
	    gnutls_x509_crl_privkey_sign(crl, issuer, key, GNUTLS_DIG_SHA512, 0)) {
		gnutls_x509_crl_deinit(crl);
		return -EIO;
	}
	*out = crl;
	return 0;
}
