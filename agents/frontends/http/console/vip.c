// SPDX-License-Identifier: GPL-2.0-or-later
/* The page of a vip. */
#include "console.h"

#include <stdlib.h>

#include <gnutls/x509.h>

#include <grid/desired/sites.h>
#include <grid/desired/state.h>
#include <grid/roster/detail.h>

static void put_names(FILE *f, gnutls_x509_crt_t certificate)
{
	char name[256];
	size_t len = sizeof(name);
	int type = 0;

	fputs("<td class=\"wrap\">", f);
	if (!gnutls_x509_crt_get_dn(certificate, name, &len))
		html_element(f, "div", "", "%s", name);
	for (unsigned int i = 0; type >= 0; i++) {
		len = sizeof(name);
		type = gnutls_x509_crt_get_subject_alt_name(certificate, i, name, &len, NULL);
		if (type == GNUTLS_SAN_DNSNAME)
			html_element(f, "div", "", "%.*s", (int)len, name);
	}
	fputs("</td>", f);
}

/* @pem also holds the private key. Only fields of its first certificate are shown. */
static void put_certificate(FILE *f, const struct status_view *v, uint16_t port, struct bytes pem)
{
	const gnutls_datum_t data = { (unsigned char *)pem.data, (unsigned int)pem.len };
	gnutls_x509_crt_t certificate;

	if (gnutls_x509_crt_init(&certificate))
		return;
	if (!gnutls_x509_crt_import(certificate, &data, GNUTLS_X509_FMT_PEM)) {
		uint64_t end_s = (uint64_t)gnutls_x509_crt_get_expiration_time(certificate);
		bool soon = end_s < v->now_s + DETAIL_EXPIRY_DAYS * 86400ULL;

		fprintf(f, "<tr><td>%u</td>", port);
		put_names(f, certificate);
		if (end_s < v->now_s)
			html_cell(f, "state bad", "%s (expired)", html_time(end_s).text);
		else
			html_cell(f, soon ? "state warn" : "", "%s (%s left)",
				  html_time(end_s).text, html_duration(end_s - v->now_s).text);
		fputs("</tr>\n", f);
	}
	gnutls_x509_crt_deinit(certificate);
}

static void put_certificates(FILE *f, const struct status_view *v)
{
	static const char *const heads[] = { "Port", "Issued to", "Valid until", NULL };
	const char *note = "No port has one.";
	char name[XOS_ADDR_STR_MAX];
	struct xos_addr addr;

	html_table_begin(f, "certificates", "Certificates", heads);
	desired_for_each(e, v->desired, VIP_SECRET_KIND) {
		if (xos_addr_parse(e->name, 0, &addr) ||
		    strcmp(vip_entry_name(&addr, name), v->name))
			continue;
		for (size_t at = 0, len; at < e->value.len; at += len + 1) {
			len = strnlen((const char *)e->value.data + at, e->value.len - at);
			put_certificate(f, v, addr.port, bytes_of(e->value.data + at, len));
		}
		note = NULL;
	}
	html_table_end(f, note);
}

static void put_ports(FILE *f, const struct vip_spec *s)
{
	static const char *const heads[] = { "Port", "Protocol", "Forwarded to", NULL };
	char addr[XOS_ADDR_STR_MAX];

	html_table_begin(f, "ports", "Ports", heads);
	for (const struct wire_vip_port *p = s->ports; p < s->ports + s->ports_n; p++)
		fprintf(f, "<tr><td>%u</td><td>%s</td><td>%s</td></tr>\n", p->port,
			p->tls			  ? "HTTPS" :
			p->has_server || p->sites ? "HTTP" :
						    "TCP",
			p->has_server ? xos_addr_format(&p->server, addr) :
			p->sites      ? "its sites" :
					"the member's own listener");
	html_table_end(f, NULL);
}

static void put_spec(FILE *f, const struct status_view *v, const struct vip_spec *s)
{
	const struct desired_entry *e = desired_find(v->desired, VIP_PLACEMENT_KIND, v->name);
	struct vip_placement placement = {};
	bool announced = e && !vip_placement_decode(e->value, &placement) && placement.announced;
	char addr[XOS_ADDR_STR_MAX];

	html_facts_begin(f, "facts", "Address");
	html_fact(f, "Last report", announced ? "" : "bad", "%sannounced", announced ? "" : "not ");
	html_link_fact(f, "Virtual node", LINK_TO_VNODE, s->owner);
	html_fact(f, "Unlisted ports", "", "%s",
		  vip_opens_all_ports(s, &placement) ? "open" : "closed");
	if (s->members)
		html_fact(f, "Members wanted", "", "%u", s->members);
	if (!xos_addr_is_zero(&s->via))
		html_fact(f, "Routed via", "", "%s", xos_addr_format(&s->via, addr));
	html_fact(f, "Interface", "", "%.*s", BYTES_ARG(s->dev));
	html_fact(f, "Eligible machines", "", "%.*s", BYTES_ARG(s->machines));
	html_fact(f, "Placed where", "wide", "%.*s", BYTES_ARG(s->query));
	if (v->admin)
		html_fact(f, "Health check", "wide", "%.*s", BYTES_ARG(s->check));
	html_facts_end(f);
}

void console_vip(FILE *f, const struct status_view *v)
{
	const struct desired_entry *e = desired_find(v->desired, VIP_KIND, v->name);
	struct vip_spec spec;

	/* A vip has no entry until it has been imported from handoffd.conf. */
	if (e && !vip_spec_decode(e->value, &spec)) {
		struct sites *sites = sites_read(v->desired);
		struct xos_addr addr;

		if (!xos_addr_parse(v->name, 0, &addr) && !addr.port)
			sites_add_ports(sites, &addr, &spec);
		put_spec(f, v, &spec);
		put_ports(f, &spec);
		console_sites(f, v, sites);
		free(sites);
		put_certificates(f, v);
	}
	console_instances(f, v, LINK_TO_VIP);
	console_events(f, v);
}
