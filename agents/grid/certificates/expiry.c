// SPDX-License-Identifier: GPL-2.0-or-later
#include "expiry.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/minmax.h>
#include <common/base/size.h>
#include <common/daemon/conf/names.h>
#include <common/secure/pki/lifetime.h>
#include <dserver/grid/entry.h>

#define WARN_MAX_S    (30 * LIFETIME_DAY_S)
/* The leaf and its issuer. Clients skip an expired cross-signature further up. */
#define CHAIN_CHECKED 2
/* Longer than the interval at which handoffd rewrites the routes. */
#define FALLBACK_S    20
#define RSA_BITS_MIN  2048

/* ACME clients renew when at least a third of the lifetime is left, so the warning begins at a quarter. */
static void add_validity(struct certificate *c, uint64_t from_s, uint64_t until_s)
{
	uint64_t warn_s = until_s - min_u64((until_s - from_s) / 4, WARN_MAX_S);

	c->warn_s = min_u64(c->warn_s ?: warn_s, warn_s);
	c->expires_s = min_u64(c->expires_s ?: until_s, until_s);
}

static void check_leaf(struct certificate *c, gnutls_x509_crt_t leaf)
{
	time_t begins = gnutls_x509_crt_get_activation_time(leaf);
	unsigned int bits = 0;

	if (begins > (time_t)c->begins_s)
		c->begins_s = (uint64_t)begins;
	if (c->site && !gnutls_x509_crt_check_hostname(leaf, c->name))
		c->defect = "is for other host names";
	else if (gnutls_x509_crt_get_pk_algorithm(leaf, &bits) == GNUTLS_PK_RSA &&
		 bits < RSA_BITS_MIN)
		c->defect = "has an RSA key below 2048 bits";
}

const char *certificate_fault(const struct certificate *c, uint64_t now_s)
{
	return c->defect ?: c->begins_s > now_s + ACME_SKEW_S ? "is not valid yet" : NULL;
}

void certificate_parse(struct certificate *c, struct bytes chains)
{
	for (size_t at = 0, len; at < chains.len; at += len + 1) {
		gnutls_x509_crt_t chain[CHAIN_CHECKED];
		unsigned int max = CHAIN_CHECKED;
		gnutls_datum_t pem;
		int n;

		len = strnlen((const char *)chains.data + at, chains.len - at);
		pem = cert_datum(bytes_of(chains.data + at, len));
		n = gnutls_x509_crt_list_import(chain, &max, &pem, GNUTLS_X509_FMT_PEM, 0);
		if (n > 0)
			check_leaf(c, chain[0]);
		for (int i = 0; i < n; i++) {
			add_validity(c, (uint64_t)gnutls_x509_crt_get_activation_time(chain[i]),
				     (uint64_t)gnutls_x509_crt_get_expiration_time(chain[i]));
			gnutls_x509_crt_deinit(chain[i]);
		}
	}
}

struct bytes certificate_chains(const struct desired_state *s, const struct site *site,
				uint64_t now_s)
{
	const struct desired_entry *own =
		site->certificates ? desired_find(s, SITE_SECRET_KIND, site->name) : NULL;
	const struct desired_entry *e = site->acme ? desired_find(s, SITE_ACME_KIND, site->name) :
						     NULL;
	struct certificate c = { .expires_s = 0 };
	struct wire_acme_record r;

	if (e && own && acme_record(s, site->name, &r) && r.expires <= now_s + FALLBACK_S) {
		certificate_parse(&c, own->value);
		if (c.expires_s > r.expires)
			return own->value;
	}
	e = e ?: own;
	return e ? e->value : bytes_str("");
}

const struct certificate *certificates_find(const struct certificates *all, const char *name)
{
	certificates_for_each(c, all) {
		if (!strcmp(c->name, name))
			return c;
	}
	return NULL;
}

static void read_entry(struct certificate *c, const struct desired_entry *e,
		       const struct certificates *old)
{
	const struct certificate *known = certificates_find(old, e->name);

	c->version = e->version;
	if (known && known->version == e->version) {
		c->expires_s = known->expires_s;
		c->warn_s = known->warn_s;
		c->begins_s = known->begins_s;
		c->defect = known->defect;
	} else {
		certificate_parse(c, e->value);
	}
}

bool certificate_of_site(const struct desired_state *s, const struct site *site,
			 const struct certificates *old, struct certificate *c)
{
	const struct desired_entry *own = desired_find(s, SITE_SECRET_KIND, site->name);
	struct wire_acme_record r;

	if (*site_path(site))
		return false;
	*c = (struct certificate){ .site = true, .acme = site->acme, .vips_n = site->vips_n };
	snprintf(c->name, sizeof(c->name), "%s", site->name);
	memcpy(c->vips, site->vips, sizeof(c->vips));
	if (site->acme && acme_record(s, site->name, &r) && r.expires)
		add_validity(c, r.obtained, r.expires);
	else if (own)
		read_entry(c, own, old);
	return site->acme || own || site_lacks_certificate(s, site);
}

struct certificates *certificates_read(const struct desired_state *s,
				       const struct certificates *old)
{
	struct sites *sites = sites_read(s);
	struct certificates *all;
	size_t ports = 0;

	desired_for_each(e, s, VIP_SECRET_KIND)
		ports++;
	all = sites ? calloc(1, struct_size(all, v, ports + sites->n)) : NULL;
	if (all) {
		all->version = s->version;
		desired_for_each(e, s, VIP_SECRET_KIND) {
			struct certificate *c = &all->v[all->n++];

			snprintf(c->name, sizeof(c->name), "%s", e->name);
			read_entry(c, e, old);
		}
		sites_for_each(site, sites)
			all->n += certificate_of_site(s, site, old, &all->v[all->n]);
	}
	free(sites);
	return all;
}

static const char *advice(const struct desired_state *s, const struct certificate *c,
			  const struct wire_acme_record *r, uint64_t now_s)
{
	if (!c->acme)
		return c->site ? "upload one with \"xosctl site change\"" :
				 "replace it with \"xosctl vip change\"";
	if (acme_leased(r, now_s))
		return "an order is in progress";
	if (!desired_find(s, SETTING_KIND, "acme.directory"))
		return "choose a certificate authority with \"xosctl config set acme.directory URL\"";
	if (r->attempts)
		return "the grid retries, or run \"xosctl site renew\"";
	return "if no order begins, check \"xosctl vip show\" and frontd-sites.service";
}

bool certificate_problem(const struct desired_state *s, const struct certificate *c, uint64_t now_s,
			 char text[CERTIFICATE_TEXT_MAX])
{
	char date[LIFETIME_DATE_MAX] = "", failure[CERTIFICATE_TEXT_MAX] = "";
	struct wire_acme_record r = { .attempts = 0 };
	const char *state = c->expires_s ? certificate_fault(c, now_s) : "is missing";

	if (c->acme)
		acme_record(s, c->name, &r);
	if (!state && now_s < c->warn_s && !r.error.len)
		return false;
	if (!state) {
		state = now_s < c->expires_s ? "expires on " : "expired on ";
		lifetime_date((int64_t)c->expires_s, date);
	}
	if (r.error.len)
		snprintf(failure, sizeof(failure), "an order failed %.*s; ", (int)r.error.len,
			 r.error.data);
	return snprintf(text, CERTIFICATE_TEXT_MAX, "the certificate of %s %s %s%s; %s%s",
			c->site ? "site" : "vip", c->name, state, date, failure,
			advice(s, c, &r, now_s)) > 0;
}
