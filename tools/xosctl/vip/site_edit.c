// SPDX-License-Identifier: GPL-2.0-or-later
/* The options of a site, and its checks. */
#include "site.h"

#include <ctype.h>
#include <stdio.h>
#include <strings.h>
#include <time.h>

#include <common/net/resolve.h>
#include <common/wire/generated/program.h>
#include <grid/desired/site_match.h>
#include <validate/vip.h>

#include "certificates.h"
#include "edit.h"
#include "large.h"
#include "program/program_impl.h"
#include "validated.h"

#define LABEL_MAX 63

int site_take_name(const char *text, char out[SITE_NAME_SIZE])
{
	size_t len = strlen(text), n;
	const char *label = out + (strncmp(text, "*.", 2) ? 0 : 2);

	len -= len && text[len - 1] == '.';
	memset(out, 0, SITE_NAME_SIZE);
	for (size_t i = 0; i < len && len < SITE_NAME_SIZE; i++)
		out[i] = (char)tolower((unsigned char)text[i]);
	do {
		n = strspn(label, "abcdefghijklmnopqrstuvwxyz0123456789-_");
		if (!n || n > LABEL_MAX || *label == '-' || (label[n] && label[n] != '.'))
			return fail(
				EXIT_SYNTAX,
				"'%s' is not a host name; give one such as shop.example.org, in ASCII",
				text);
		label += n;
	} while (*label++);
	return EXIT_OK;
}

static int check_acme_name(const char *name)
{
	if (*name != '*' && strchr(name, '.') && name[strspn(name, "0123456789.")])
		return EXIT_OK;
	return fail(
		EXIT_SYNTAX,
		"https: ACME needs a full host name without a wildcard, which '%s' is not; give a site its own \"certificate FILE\"",
		name);
}

static int take_names(struct args *args, const struct word *w, void *member)
{
	struct bytes *names = member;
	char name[SITE_NAME_SIZE];
	const char *all = "";

	names->len = 0;
	if (args_match(args, "off"))
		return EXIT_OK;
	if (word_take_text(args, w, names))
		return EXIT_SYNTAX;
	for (char *rest = scratch_text(*names); rest;) {
		if (site_take_name(strsep(&rest, ","), name) || check_acme_name(name))
			return EXIT_SYNTAX;
		all = scratch_printf("%s%s%s", all, *all ? "," : "", name);
	}
	*names = bytes_str(all);
	return EXIT_OK;
}

const struct word_type site_names_type = { .take = take_names,
					   .show = word_show_text,
					   .max = WIRE_PROG_TEXT_MAX };

static int take_vips(struct args *args, const struct word *w, void *member)
{
	char *rest = args_next(args), *one;
	struct site *s = member;

	for (s->vips_n = 0; s->vips_n < SITE_VIPS_MAX && (one = strsep(&rest, ","));) {
		if (args_address(&(struct args){ 1, &one }, w->name, 0, false,
				 &s->vips[s->vips_n++]))
			return EXIT_SYNTAX;
	}
	if (rest || !s->vips_n ||
	    (s->vips_n > 1 && resolve_is_v4(s->vips) == resolve_is_v4(s->vips + 1)))
		return fail(EXIT_SYNTAX, "vip: give one address, or one IPv4 and one IPv6 address");
	return EXIT_OK;
}

static void show_vips(const void *member, const struct word *w, struct fields *out)
{
	const struct site *s = member;

	for (uint32_t i = 0; i < s->vips_n; i++)
		fields_add(out, s->vips_n > 1 ? "vip" FIELD_LIST : "vip",
			   xos_addr_format(&s->vips[i], scratch_alloc(XOS_ADDR_STR_MAX)));
}

static int take_text(struct args *args, const struct word *w, void *member)
{
	*(struct bytes *)member = bytes_str("");
	return args_match(args, "none") ? EXIT_OK : word_take_text(args, w, member);
}

static int add_server(struct site *s, const char *text)
{
	struct wire_vip_port p = { .port = 0 };

	if (edit_server(&p, text))
		return EXIT_SYNTAX;
	if (!p.server.port)
		return fail(EXIT_SYNTAX, "server: give its port too, such as 127.0.0.1:8080");
	for (uint32_t i = 0; i < s->servers_n; i++) {
		if (xos_addr_eq(&s->servers[i], &p.server))
			return fail(EXIT_SYNTAX, "server: %s is given twice", text);
	}
	if (s->servers_n == WIRE_VIP_SERVERS_MAX)
		return fail(EXIT_SYNTAX, "server: a site has at most %d", WIRE_VIP_SERVERS_MAX);
	s->servers[s->servers_n++] = p.server;
	return EXIT_OK;
}

static int take_server(struct args *args, const struct word *w, void *member)
{
	struct site_edit *e = word_target(w, member);
	struct bytes text;
	int status = take_text(args, w, &text);

	if (!(e->given & SITE_SERVER) || !text.len)
		e->site.servers_n = 0;
	e->given |= SITE_SERVER;
	for (char *rest = scratch_text(text); status == EXIT_OK && text.len && rest;)
		status = add_server(&e->site, strsep(&rest, ","));
	return status;
}

static void show_server(const void *member, const struct word *w, struct fields *out)
{
	const struct site *s = member;

	for (uint32_t i = 0; i < s->servers_n; i++)
		fields_add(out, s->servers_n > 1 ? "server" FIELD_LIST : "server",
			   xos_addr_format(&s->servers[i], scratch_alloc(XOS_ADDR_STR_MAX)));
}

static int take_program(struct args *args, const struct word *w, void *member)
{
	((struct site_edit *)word_target(w, member))->given |= SITE_PROGRAM;
	return take_text(args, w, member);
}

static int take_redirect(struct args *args, const struct word *w, void *member)
{
	struct bytes *target = member;

	((struct site_edit *)word_target(w, member))->given |= SITE_REDIRECT;
	return take_text(args, w, target) ?: target->len ? site_take_redirect(target) : EXIT_OK;
}

static int take_timeout(struct args *args, const struct word *w, void *member)
{
	*(uint32_t *)member = 0;
	return args_match(args, "none") ? EXIT_OK : seconds_type.take(args, w, member);
}

static void show_timeout(const void *member, const struct word *w, struct fields *out)
{
	seconds_type.show(member, w, out);
}

static int take_https(struct args *args, const struct word *w, void *member)
{
	char host[SITE_NAME_SIZE];
	struct site *s = member;

	((struct site_edit *)word_target(w, member))->given |= SITE_HTTPS;
	s->acme = !args_match(args, "off") && !args_match(args, "none") &&
		  !args_match(args, "no") && !args_match(args, "false");
	if (!s->acme || args_match(args, "yes") || args_match(args, "true") || !args->argc ||
	    !strchr(*args->argv, '.') || !strcasecmp(args_next(args), site_host(s, host)))
		return EXIT_OK;
	return fail(EXIT_SYNTAX, "https: this site is %s; add a site for each host name", s->name);
}

static void show_https(const void *member, const struct word *w, struct fields *out)
{
	if (((const struct site *)member)->acme)
		fields_add(out, w->name, "yes");
}

static const struct word_type vips_type = { .take = take_vips, .show = show_vips };
static const struct word_type server_type = { .take = take_server, .show = show_server };
static const struct word_type https_type = { .take = take_https, .show = show_https };
static const struct word_type timeout_type = { .take = take_timeout, .show = show_timeout };
static const struct word_type redirect_type = { .take = take_redirect, .show = word_show_text };
static const struct word_type program_type = { .take = take_program,
					       .show = word_show_text,
					       .max = WIRE_VIP_SITE_CHECK_LEN_MAX };
static const struct word_type text_type = { .take = take_text,
					    .show = word_show_text,
					    .max = WIRE_VIP_SITE_CHECK_LEN_MAX };

#define WORD_TARGET struct site_edit

/* clang-format off */
const struct word site_words[] = {
	SITE_WORDS(WORD_ROW)
	{ 0 },
};
/* clang-format on */

int site_add_certificate(struct site_edit *e, const char *certificate, const char *key)
{
	struct buf all = buf_of(LARGE_STATIC(DESIRED_VALUE_MAX), DESIRED_VALUE_MAX);
	int status;

	if (e->chains.len)
		buf_append(&all, e->chains.data, e->chains.len);
	status = vip_load_certificate(certificate, key, &all);
	e->chains = scratch_copy(buf_bytes(&all));
	e->site.certificates = true;
	return status;
}

/* Return: why clients of the site @name would reject @chain, or NULL. */
static const char *chain_fault(struct bytes chain, const char *name)
{
	struct certificate c = { .site = true };
	uint64_t now_s = (uint64_t)time(NULL);

	snprintf(c.name, sizeof(c.name), "%s", name);
	certificate_parse(&c, chain);
	if (c.expires_s <= now_s)
		return c.expires_s ? "has expired, or its issuer has" : "cannot be parsed";
	return certificate_fault(&c, now_s);
}

int site_check_certificates(const struct site_edit *e)
{
	for (size_t at = 0, n = 1; !e->force && at < e->chains.len; n++) {
		struct bytes chain = bytes_str((const char *)e->chains.data + at);
		const char *why = chain_fault(chain, e->site.name);

		if (why)
			return fail(
				EXIT_REFUSED,
				"clients of %s would reject certificate %zu, which %s; give another one, or add \"force\"",
				e->site.name, n, why);
		at += chain.len + 1;
	}
	return EXIT_OK;
}

static int no_backend(const struct site *s)
{
	return fail(EXIT_SYNTAX, "site %s needs %seither \"server\" or \"program\" or \"redirect\"",
		    s->name, *site_path(s) ? "an option such as \"allow\", or " : "\"vip\", and ");
}

int site_value(const struct site *s, struct bytes *out)
{
	struct buf b = scratch_buf(WIRE_VIP_SITE_SIZE_MAX);
	bool is_host = !*site_path(s);

	if ((is_host && !s->vips_n) ||
	    (s->servers_n > 0) + (s->program.len > 0) + (s->redirect.len > 0) > 1)
		return no_backend(s);
	if (!is_host && !site_has_backend(s) && !s->allow.len && !s->headers.len && !s->timeout_s &&
	    !s->connect_timeout_s)
		return no_backend(s);
	if (s->check.len && s->program.len)
		return fail(EXIT_SYNTAX,
			    "check: a program has its own option \"check\"; set it there");
	if (s->check.len && !s->servers_n)
		return fail(EXIT_SYNTAX, "check: the site has no \"server\" to check");
	for (size_t i = 0; i < s->check.len; i++) {
		if (s->check.data[0] != '/' || !isgraph(s->check.data[i]))
			return fail(EXIT_SYNTAX,
				    "check: give a path without spaces, such as /health");
	}
	if (site_encode(s, &b))
		return fail(EXIT_SYNTAX, "program: the name is not UTF-8");
	*out = buf_bytes(&b);
	return s->acme && is_host ? check_acme_name(s->name) : EXIT_OK;
}

struct site_edit site_host_of(const struct site_edit *path)
{
	const struct site *s = &path->site;
	struct site_edit e = {
		.site = { .vips_n = s->vips_n, .acme = s->acme, .certificates = s->certificates },
		.chains = path->chains,
		.force = path->force,
	};

	site_host(s, e.site.name);
	memcpy(e.site.vips, s->vips, sizeof(s->vips));
	return e;
}

static bool has_vips(const struct site *host, const struct site *path)
{
	for (const struct xos_addr *a = path->vips; a < path->vips + path->vips_n; a++) {
		uint16_t port = site_port(host, a);

		if (!port || (a->port && a->port != port) || path->vips_n != host->vips_n)
			return false;
	}
	return true;
}

int site_check_host(const struct desired_state *state, const struct site_edit *path,
		    const struct site *host)
{
	const struct desired_entry *chains = desired_find(state, SITE_SECRET_KIND, host->name);
	const char *option;

	if (!has_vips(host, &path->site))
		option = "vip";
	else if (path->given & SITE_HTTPS && path->site.acme != host->acme)
		option = "https";
	else if (path->site.certificates ?
			 !chains || (path->chains.len && !bytes_eq(path->chains, chains->value)) :
			 path->given & SITE_CERTIFICATE && chains)
		option = "certificate";
	else
		return EXIT_OK;
	return fail(EXIT_REFUSED,
		    "%s: a path has the value of the site %s, which differs; change it there",
		    option, host->name);
}

static int check_loops(const void *all, struct refusal *why)
{
	return sites_check_loops(all, why);
}

int sites_check_redirects(const struct desired_state *state, const struct sites *all)
{
	return VALIDATED(new_faults, check_loops, scratch_adopt(sites_read(state)), all);
}

static int add_ports(const struct site *s, struct grid_vip *v)
{
	return VALIDATED(site_claim_ports, s, &v->addr, &v->spec);
}

int sites_check_vip(const struct sites *all, const struct grid_vip *v)
{
	struct grid_vip copy = *v;
	int status = EXIT_OK;

	sites_for_each(s, all)
		status = status ?: add_ports(s, &copy);
	return status;
}

static int check_case(const struct sites *all, const struct site *path)
{
	sites_for_each(s, all) {
		if (!strcasecmp(s->name, path->name) && strcmp(s->name, path->name))
			return fail(
				EXIT_REFUSED,
				"site %s differs from %s only in case, which requests may ignore; use one of them",
				path->name, s->name);
	}
	return EXIT_OK;
}

int site_check(const struct desired_state *state, const struct sites *all, const struct site *s,
	       bool force)
{
	static struct xos_addr probed[SITE_VIPS_MAX];
	const struct site_range paths = sites_paths(all, s->name);
	struct grid_vip old, v;
	int status = EXIT_OK;

	for (uint32_t i = 0; i < s->servers_n; i++) {
		if (site_port(s, &s->servers[i]))
			return fail(
				EXIT_SYNTAX,
				"server: give each member's own server, such as 127.0.0.1:8080");
	}
	if (*site_path(s))
		return check_case(all, s);
	if (!site_has_backend(s) && !s->allow.len && paths.first == paths.end)
		return no_backend(s);
	for (uint32_t i = 0; i < s->vips_n && status == EXIT_OK; i++) {
		bool exists = grid_vip_find(state, &s->vips[i], &old);

		v = old;
		/* With "https", a program gives up its own port. */
		if (s->claimed && bytes_eq(v.spec.owner, s->program))
			v.spec.ports_n = 0;
		sites_for_each(other, all) {
			if (strcmp(other->name, s->name))
				site_add_ports(other, &v.addr, &v.spec);
		}
		status = add_ports(s, &v);
		if (status == EXIT_OK && exists && !force)
			status = vip_preflight_port(&v, site_port(s, &v.addr));
		/* A file may have hundreds of sites at one new address. */
		if (status == EXIT_OK && !exists && !xos_addr_eq(&probed[i], &v.addr))
			status = vip_validate(&v, state) ?: vip_preflight(&v, &old, force);
		if (status == EXIT_OK && !exists)
			probed[i] = v.addr;
	}
	return status;
}
