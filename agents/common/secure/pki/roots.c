// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/pki/roots.h>

#include <errno.h>

#include <common/secure/pki/authority_impl.h>

/* The self-signed form of @known among @forms, or else @known itself. */
static gnutls_x509_crt_t form_of(gnutls_x509_crt_t known, const gnutls_x509_crt_t *forms,
				 unsigned int n)
{
	for (unsigned int i = 0; i < n && !gnutls_x509_crt_check_issuer(known, known); i++) {
		if (cert_same_key(forms[i], known) && cert_signed_by_itself(forms[i], known))
			return forms[i];
	}
	return known;
}

static int select_from(const struct trust *t, const gnutls_datum_t *pem, const struct authority *a,
		       struct trust *out, char *reason)
{
	gnutls_x509_crt_t *forms = NULL;
	struct cert_who who;
	unsigned int n = 0;
	int ret = 0;

	trust_init(out, t->vo);
	if (!pem->size || gnutls_x509_crt_list_import2(&forms, &n, pem, GNUTLS_X509_FMT_PEM, 0) < 0)
		n = 0;
	for (uint32_t i = 0; i < t->n && ret >= 0; i++) {
		gnutls_x509_crt_t crt = t->authorities[i];

		if (cert_read(crt, &who) || trust_revoked(t, &who.id, who.seq))
			continue;
		if (a)
			crt = form_of(crt, &a->crt, 1);
		ret = trust_add_crt(out, form_of(crt, forms, n), true, 0);
		if (ret >= 0 && t->lists[i].der.data)
			ret = trust_add_list(out, &t->lists[i].der);
	}
	while (n)
		gnutls_x509_crt_deinit(forms[--n]);
	gnutls_free(forms);
	return ret < 0 ? authority_complain(reason, "cannot copy the authorities", ret) : 0;
}

int roots_select(const struct trust *t, const gnutls_datum_t *pem, struct trust *out, char *reason)
{
	return select_from(t, pem, NULL, out, reason);
}

int roots_of(const struct authority *a, struct trust *out, char *reason)
{
	struct secure_blob text = { NULL, 0 };
	char path[SECURE_PATH_MAX];
	int err = secure_file_read(secure_path(path, a->dir, ROOTS_FILE), false, &text, reason);
	const gnutls_datum_t pem = cert_datum(bytes_of(text.data, text.len));

	trust_init(out, a->self.vo);
	if (!err || err == -ENOENT)
		err = select_from(&a->trust, &pem, a, out, reason);
	secure_blob_wipe(&text);
	return err;
}

int roots_write(const struct authority *a, char *reason)
{
	gnutls_datum_t pem = { NULL, 0 };
	char path[SECURE_PATH_MAX];
	struct trust roots;
	int err = roots_of(a, &roots, reason);

	if (!err && trust_print(&roots, false, &pem))
		err = authority_complain(reason, "out of memory", -ENOMEM);
	if (!err)
		err = secure_file_write(secure_path(path, a->dir, ROOTS_FILE), 0644, pem.data,
					pem.size, reason);
	gnutls_free(pem.data);
	trust_exit(&roots);
	return err;
}
