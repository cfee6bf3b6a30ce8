// SPDX-License-Identifier: GPL-2.0-or-later
/* Renewal requests and replies: their text, and the side of the machine. */
#include <common/secure/pki/bundle.h>

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <common/secure/pki/authority_impl.h>
#include <common/secure/pki/roots.h>

/* Lines between the PEM blocks; PEM parsers skip them. */
#define MARK_CHAIN  "XOS certificate\n"
#define MARK_ISSUER "XOS issuer\n"
#define MARK_TRUST  "XOS authorities\n"
#define MARK_END    "XOS end\n"

/* Before all of those, where earlier releases skip it. */
static const char *const sharing_marks[] = {
	[ISSUER_BY_NAME] = "",
	[ISSUER_KEPT] = "XOS issuer is kept\n",
	[ISSUER_SHARED] = "XOS issuer is shared\n",
};

void bundle_exit(struct bundle *b)
{
	while (b->chain_n)
		gnutls_x509_crt_deinit(b->chain[--b->chain_n]);
	if (b->issuer)
		gnutls_x509_crt_deinit(b->issuer);
	gnutls_free(b->trust.data);
	memset(b, 0, sizeof(*b));
}

static bool import(const void *pem, size_t len, gnutls_x509_crt_t *out, uint32_t max, uint32_t *n)
{
	const gnutls_datum_t in = { (unsigned char *)pem, (unsigned int)len };
	gnutls_x509_crt_t all[CERT_CHAIN_MAX];
	unsigned int got = max;

	if (gnutls_x509_crt_list_import(all, &got, &in, GNUTLS_X509_FMT_PEM,
					GNUTLS_X509_CRT_LIST_IMPORT_FAIL_IF_EXCEED) < 1)
		return false;
	for (*n = 0; *n < got; (*n)++)
		out[*n] = all[*n];
	return true;
}

static int import_file(const char *dir, const char *name, gnutls_x509_crt_t *out, uint32_t max,
		       uint32_t *n, char *reason)
{
	char path[SECURE_PATH_MAX];
	struct secure_blob pem;
	int err = secure_file_read(secure_path(path, dir, name), false, &pem, reason);

	if (err)
		return err;
	if (!import(pem.data, pem.len, out, max, n)) {
		snprintf(reason, SECURE_REASON_MAX, "%.180s: not a certificate file", path);
		err = -EBADMSG;
	}
	secure_blob_wipe(&pem);
	return err;
}

int bundle_request(const char *dir, struct bundle *out, char *reason)
{
	uint32_t n;
	int err;

	memset(out, 0, sizeof(*out));
	err = import_file(dir, CREDENTIALS_CERTIFICATE, out->chain, CERT_CHAIN_MAX, &out->chain_n,
			  reason);
	if (err)
		return err;
	out->sharing = credentials_sharing(dir);
	err = import_file(dir, CREDENTIALS_ISSUER, &out->issuer, 1, &n, reason);
	return err == -ENOENT ? 0 : err;
}

static bool append_part(gnutls_datum_t *out, const char *mark, const gnutls_x509_crt_t *crts,
			uint32_t n)
{
	bool good = cert_text_append(out, mark, strlen(mark));

	for (uint32_t i = 0; i < n && good; i++) {
		gnutls_datum_t pem;

		if (gnutls_x509_crt_export2(crts[i], GNUTLS_X509_FMT_PEM, &pem))
			return false;
		good = cert_text_append(out, pem.data, pem.size);
		gnutls_free(pem.data);
	}
	return good;
}

int bundle_print(const struct bundle *b, gnutls_datum_t *out, char *reason)
{
	*out = (gnutls_datum_t){ NULL, 0 };
	if (append_part(out, sharing_marks[b->sharing], NULL, 0) &&
	    append_part(out, MARK_CHAIN, b->chain, b->chain_n) &&
	    append_part(out, MARK_ISSUER, &b->issuer, b->issuer ? 1 : 0) &&
	    append_part(out, MARK_TRUST, NULL, 0) &&
	    cert_text_append(out, b->trust.data, b->trust.size) &&
	    append_part(out, MARK_END, NULL, 0))
		return 0;
	gnutls_free(out->data);
	*out = (gnutls_datum_t){ NULL, 0 };
	return authority_complain(reason, "out of memory", -ENOMEM);
}

static int parse_parts(const char *text, struct bundle *out)
{
	const char *chain = strstr(text, MARK_CHAIN);
	const char *issuer = chain ? strstr(chain, MARK_ISSUER) : NULL;
	const char *trust = issuer ? strstr(issuer, MARK_TRUST) : NULL;
	const char *end = trust ? strstr(trust, MARK_END) : NULL;
	uint32_t n;

	if (!end ||
	    !import(chain, (size_t)(issuer - chain), out->chain, CERT_CHAIN_MAX, &out->chain_n))
		return -EBADMSG;
	for (enum issuer_sharing i = ISSUER_KEPT; i <= ISSUER_SHARED; i++) {
		if (strstr(text, sharing_marks[i]))
			out->sharing = i;
	}
	issuer += strlen(MARK_ISSUER);
	if (issuer != trust && !import(issuer, (size_t)(trust - issuer), &out->issuer, 1, &n))
		return -EBADMSG;
	trust += strlen(MARK_TRUST);
	return cert_text_append(&out->trust, trust, (size_t)(end - trust)) ? 0 : -ENOMEM;
}

int bundle_parse(const struct secure_blob *text, struct bundle *out, char *reason)
{
	char *clean = gnutls_calloc(1, text->len + 2);
	size_t len = 0;
	int err = -ENOMEM;

	memset(out, 0, sizeof(*out));
	if (clean) {
		/* A terminal or a mail program may have changed the line ends. */
		for (size_t i = 0; i < text->len; i++) {
			if (text->data[i] != '\r')
				clean[len++] = (char)text->data[i];
		}
		clean[len] = '\n';
		err = parse_parts(clean, out);
	}
	gnutls_free(clean);
	if (err)
		authority_complain(reason,
				   "the input is empty, incomplete, or not the output of "
				   "'xosctl vo request' or 'xosctl vo renew request'",
				   err);
	return err;
}

/* Is @fresh a valid certificate for the holder and key of @old? */
static int check_successor(const struct trust *t, gnutls_x509_crt_t fresh, gnutls_x509_crt_t old,
			   int64_t now_s, char *reason)
{
	struct cert_who who, was;
	enum trust_verdict v;

	if (!fresh || !old || cert_read(fresh, &who) || cert_read(old, &was) ||
	    !xos_id_eq(&who.id, &was.id) || who.role != was.role || !cert_same_key(fresh, old))
		return authority_complain(
			reason, "the reply is for other credentials; nothing was changed", -EACCES);
	v = trust_check(t, &fresh, 1, now_s, &who);
	if (v == TRUST_GOOD)
		return 0;
	snprintf(reason, SECURE_REASON_MAX, "the reply was not installed: %s%s",
		 trust_verdict_text(v),
		 v == TRUST_NOT_YET || v == TRUST_EXPIRED ? "; compare the machines' clocks" : "");
	return -EACCES;
}

/* The authorities first: each file that is written is valid with those before it. */
static int write_reply(const struct bundle *reply, const struct trust *t, const char *dir,
		       char *reason)
{
	char path[SECURE_PATH_MAX];
	int err = credentials_write_trust(t, dir, reason);

	if (!err && reply->issuer)
		err = authority_write_crt(secure_path(path, dir, CREDENTIALS_ISSUER), reply->issuer,
					  reason);
	return err ? err : credentials_write_chain(dir, reply->chain, 1, reason);
}

int bundle_install(const struct bundle *reply, const char *dir, int64_t now_s, char *reason)
{
	struct trust t = { .n = 0 }, roots = { .n = 0 };
	struct cert_who who;
	struct bundle old;
	int err;

	if (!reply->trust.size)
		return authority_complain(
			reason,
			"this is a request; pass it through 'xosctl vo renew request' first",
			-EINVAL);
	err = bundle_request(dir, &old, reason);
	if (!err && cert_read(old.chain[0], &who))
		err = authority_complain(reason, "certificate.pem is not of a virtual organisation",
					 -EBADMSG);
	if (!err)
		err = credentials_read_trust(dir, who.vo, now_s, &t, reason);
	if (!err) {
		trust_merge(&t, reply->trust.data, reply->trust.size, now_s);
		err = check_successor(&t, reply->chain[0], old.chain[0], now_s, reason);
	}
	if (!err && reply->issuer)
		err = check_successor(&t, reply->issuer, old.issuer, now_s, reason);
	if (!err && roots_are_for(who.role))
		err = roots_select(&t, &reply->trust, &roots, reason);
	if (!err)
		err = write_reply(reply, roots.n ? &roots : &t, dir, reason);
	trust_exit(&roots);
	trust_exit(&t);
	bundle_exit(&old);
	return err;
}
