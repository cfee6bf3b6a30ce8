// SPDX-License-Identifier: GPL-2.0-or-later
/* vip add, vip change and vip del. The command line is applied to each of its addresses. */
#include "edit.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/net/resolve.h>

#include "cmd/select_where.h"
#include "cmd/text.h"
#include "desired.h"
#include "retry.h"
#include "site.h"
#include "usage.h"

/* One for each family. */
#define ADDRESSES_MAX 2

static struct wire_vip_port *find_port(struct vip_spec *s, unsigned long port)
{
	for (uint32_t i = 0; i < s->ports_n; i++) {
		if (s->ports[i].port == port)
			return &s->ports[i];
	}
	return NULL;
}

/* The ports of sites are not stored until they have settings. */
static bool is_site_port(const struct grid_vip *v, unsigned long port)
{
	struct vip_spec spec = v->spec;

	sites_add_ports(scratch_adopt(sites_read(v->state)), &v->addr, &spec);
	return find_port(&spec, port);
}

int edit_port(struct edit *e, unsigned long port)
{
	struct vip_spec *s = &e->vip.spec;

	if (!port)
		return fail(EXIT_SYNTAX, "port: a number from 1 to 65535 is expected");
	e->port = find_port(s, port);
	if (e->port && e->kind == EDIT_ADD)
		return fail(EXIT_REFUSED, "vip %s has port %lu already; use \"xosctl vip change\"",
			    e->vip.name, port);
	if (!e->port && e->kind == EDIT_DEL && is_site_port(&e->vip, port))
		return fail(EXIT_REFUSED, "port %lu belongs to sites; see \"xosctl site show\"",
			    port);
	if (!e->port && e->kind != EDIT_ADD && !is_site_port(&e->vip, port))
		return fail(EXIT_REFUSED, "vip %s has no port %lu; see \"xosctl vip show\"",
			    e->vip.name, port);
	if (!e->port && s->ports_n == VIP_PORTS_MAX)
		return fail(EXIT_REFUSED, "a vip has at most %d ports", VIP_PORTS_MAX);
	if (!e->port) {
		e->port = &s->ports[s->ports_n++];
		e->port->port = (uint16_t)port;
		e->port->sites = e->kind == EDIT_CHANGE;
	} else if (e->kind == EDIT_DEL) {
		*e->port = s->ports[--s->ports_n];
	}
	return EXIT_OK;
}

static int take_text(struct args *args, const char *keyword, struct bytes *out)
{
	const char *word = args_next(args);

	if (!word)
		return fail(EXIT_SYNTAX, "%s: a value is missing", keyword);
	*out = bytes_str(strcmp(word, "none") ? word : "");
	return EXIT_OK;
}

static int take_number(struct args *args, const char *keyword, unsigned long max, uint32_t *out)
{
	unsigned long n = 0;
	int status = args_match(args, "none") ? EXIT_OK : args_uint(args, keyword, max, &n);

	*out = (uint32_t)n;
	return status;
}

/* An unquoted query ends at the next keyword. */
static int take_query(struct args *args, const struct word *w, void *member)
{
	struct edit *e = word_target(w, member);
	size_t len = 0;

	while (args->argc && (!len || !usage_has_keyword("port" VIP_PORT_USAGE, *args->argv))) {
		len += (size_t)snprintf(e->query + len, sizeof(e->query) - len, "%s ",
					args_next(args));
		if (len >= sizeof(e->query))
			return fail(EXIT_SYNTAX, "where: the query is too long");
	}
	if (!len)
		return fail(EXIT_SYNTAX, "where: a query is missing");
	e->vip.spec.query = bytes_of(e->query, strcmp(e->query, "none ") ? len - 1 : 0);
	return select_check_placement(e->vip.spec.query);
}

/* Of the addresses of a name such as localhost, servers are more likely to have the IPv4 one. */
int edit_server(struct wire_vip_port *p, const char *word)
{
	struct resolved r;
	const char *why;

	if (!*word) {
		*p = (struct wire_vip_port){ .port = p->port };
		return EXIT_OK;
	}
	p->sites = !strcmp(word, "sites");
	p->has_server = !p->sites;
	if (p->sites)
		return EXIT_OK;
	why = resolve(word, 0, &r);
	if (why)
		return fail(
			EXIT_SYNTAX,
			"server: cannot resolve '%s': %s; give HOST:PORT, such as 127.0.0.1:8080",
			word, why);
	resolve_prefer(&r, true);
	p->server = r.v[0];
	return EXIT_OK;
}

/* Remove the lines that set the same option as @word from the first @kept bytes. Return: those that are left. */
static size_t options_drop(char *lines, size_t kept, const char *word)
{
	size_t name = strcspn(word, "= \t");

	for (char *line = lines; line < lines + kept;) {
		size_t len = strcspn(line, "\n");

		len += line[len] != 0;
		if (*word && (strcspn(line, "= \t") != name || strncmp(line, word, name))) {
			line += len;
			continue;
		}
		memmove(line, line + len, strlen(line + len) + 1);
		kept -= len < kept ? len : kept;
	}
	return kept;
}

/* An empty @word removes all earlier options. */
static int take_option(struct wire_vip_port *p, struct port_edit *given, const char *word)
{
	size_t len, free;

	if (p->options.data != (const uint8_t *)given->options)
		given->kept = strlen(text_of(p->options, given->options, sizeof(given->options)));
	given->kept = options_drop(given->options, given->kept, word);
	len = strlen(given->options);
	free = sizeof(given->options) - len;
	if (*word && (*word < 'a' || !strchr(word, '=') || strpbrk(word, "\r\n")))
		return fail(EXIT_SYNTAX, "option: NAME=VALUE is expected; see frontd.conf(5)");
	if (*word && (size_t)snprintf(given->options + len, free, "%s\n", word) >= free)
		return fail(EXIT_SYNTAX, "the options are too long");
	p->options = bytes_str(given->options);
	p->has_options = true;
	return EXIT_OK;
}

int edit_certificate(struct edit *e, const char *certificate, const char *key)
{
	struct port_edit *given = &e->ports[e->port - e->vip.spec.ports];

	e->port->tls = true;
	if (!given->chains.data)
		given->chains = buf_of(given->chains_mem, sizeof(given->chains_mem));
	return vip_load_certificate(certificate, key, &given->chains);
}

static int take_port_setting(struct edit *e, struct args *args, const char *keyword)
{
	struct bytes value = bytes_str(""), key = { 0 };
	struct port_edit *given;

	if (!e->port && e->kind == EDIT_CHANGE && e->vip.spec.ports_n == 1)
		e->port = e->vip.spec.ports;
	if (!e->port)
		return fail(EXIT_SYNTAX, "%s: give \"port N\" before it", keyword);
	given = &e->ports[e->port - e->vip.spec.ports];
	if (!strcmp(keyword, "plain-http")) {
		given->plain_http = true;
		return EXIT_OK;
	}
	if (take_text(args, keyword, &value))
		return EXIT_SYNTAX;
	if (!strcmp(keyword, "server"))
		return edit_server(e->port, (const char *)value.data);
	if (!strcmp(keyword, "option"))
		return take_option(e->port, given, (const char *)value.data);
	e->port->tls = value.len;
	if (!value.len)
		return EXIT_OK;
	if (args_match(args, "key") && take_text(args, "key", &key))
		return EXIT_SYNTAX;
	return edit_certificate(e, (const char *)value.data, (const char *)key.data);
}

bool port_is_plain_443(const struct wire_vip_port *p)
{
	return p && p->port == SITE_HTTPS_PORT && p->has_server && !p->tls;
}

int edit_check_plain(struct edit *e)
{
	struct vip_spec *s = &e->vip.spec;

	for (uint32_t i = 0; i < s->ports_n; i++) {
		const struct wire_vip_port *p = &s->ports[i];

		if (e->ports[i].plain_http && (p->tls || !p->has_server))
			return fail(
				EXIT_SYNTAX,
				"port %u: plain-http needs \"server HOST:PORT\" and no certificate",
				p->port);
		if (port_is_plain_443(p) && !e->ports[i].plain_http &&
		    !port_is_plain_443(find_port(&e->old.spec, p->port)))
			return fail(
				EXIT_SYNTAX,
				"port %u would serve plain HTTP; add \"certificate FILE\", omit "
				"\"server\" if the members do TLS themselves, or add \"plain-http\"",
				p->port);
	}
	return EXIT_OK;
}

static int take_port_word(struct args *args, const struct word *w, void *member)
{
	return take_port_setting(word_target(w, member), args, w->name);
}

static int take_text_word(struct args *args, const struct word *w, void *member)
{
	return take_text(args, w->name, member);
}

static int take_number_word(struct args *args, const struct word *w, void *member)
{
	return take_number(args, w->name, w->type->max, member);
}

static int take_flag_word(struct args *args, const struct word *w, void *member)
{
	*(bool *)member = !args_match(args, "none") && !args_match(args, "off");
	return EXIT_OK;
}

static void show_flag_word(const void *member, const struct word *w, struct fields *out)
{
	word_flag.show(member, w, out);
}

static int take_via(struct args *args, const struct word *w, void *member)
{
	*(struct xos_addr *)member = (struct xos_addr){ .port = 0 };
	return args_match(args, "none") ? EXIT_OK : args_address(args, w->name, 0, false, member);
}

static void show_via(const void *member, const struct word *w, struct fields *out)
{
	if (!xos_addr_is_zero(member))
		fields_add(out, w->name, xos_addr_format(member, scratch_alloc(XOS_ADDR_STR_MAX)));
}

static const struct word_type port_type = { .take = take_port_word };
static const struct word_type query_type = { .take = take_query, .show = word_show_text };
static const struct word_type text_type = { .take = take_text_word, .show = word_show_text };
static const struct word_type flag_type = { .take = take_flag_word, .show = show_flag_word };
static const struct word_type via_type = { .take = take_via, .show = show_via };
static const struct word_type members_type = { .take = take_number_word,
					       .show = word_show_number,
					       .max = VIP_MEMBERS_MAX };
static const struct word_type deadline_type = { .take = take_number_word,
						.show = word_show_number,
						.max = VIP_DEADLINE_MAX_S };

#define WORD_TARGET struct edit

/* clang-format off */
const struct word vip_port_words[] = {
	VIP_PORT_WORDS(WORD_ROW)
	{ 0 },
};

const struct word vip_words[] = {
	WORD_ROW(MANY, "port", "N", word_custom, port,
		 "required; as a mapping, it gives each port its own next five options")
	VIP_PORT_WORDS(WORD_ROW)
	VIP_WORDS(WORD_ROW)
	{ 0 },
};
/* clang-format on */

static int take_word(struct edit *e, struct args *args)
{
	const char *word = *args->argv;
	uint32_t port;

	if (args_match(args, "port"))
		return take_number(args, word, UINT16_MAX, &port) ?: edit_port(e, port);
	if (args_match(args, "force") || args_match(args, "nowait")) {
		e->force |= !strcmp(word, "force");
		e->nowait |= !strcmp(word, "nowait");
		return EXIT_OK;
	}
	if (e->kind == EDIT_DEL)
		return args_end(args);
	if (args_match(args, "certificate"))
		return take_port_setting(e, args, word);
	return words_take(vip_words, args, e);
}

static int edit_parse(struct edit *e, char *address, struct args args,
		      const struct desired_state *s)
{
	const struct vip_spec *was = &e->old.spec, *is = &e->vip.spec;
	const struct sites *sites = scratch_adopt(sites_read(s));
	struct xos_addr addr;
	int status = args_address(&(struct args){ 1, &address }, "vip", 0, false, &addr);

	if (status != EXIT_OK)
		return status;
	if (!grid_vip_select(s, &addr, &e->old) && e->kind != EDIT_ADD)
		return fail(EXIT_REFUSED, "the grid has no vip %s; see \"xosctl vip show\"",
			    e->old.name);
	e->vip = e->old;
	status = addr.port ? edit_port(e, addr.port) : EXIT_OK;
	while (status == EXIT_OK && args.argc)
		status = take_word(e, &args);
	if (status != EXIT_OK)
		return status;
	if (was->owner.len && !e->force)
		return fail(
			EXIT_REFUSED,
			"vip %s belongs to the virtual node %.*s; change that, or add \"force\"",
			e->old.name, (int)was->owner.len, was->owner.data);
	if (e->kind == EDIT_DEL && !e->vip.addr.port && sites_at(sites, &addr)) {
		e->has_sites = true;
		return e->port ?
			       EXIT_OK :
			       fail(EXIT_REFUSED, "vip %s has the site %s; delete its sites first",
				    e->old.name, sites_at(sites, &addr)->name);
	}
	if (e->kind == EDIT_DEL) {
		e->vip.spec.ports_n = e->port ? is->ports_n : 0;
		return EXIT_OK;
	}
	if (e->kind == EDIT_ADD && !e->port && (!is->all_ports || e->old.version))
		return fail(EXIT_SYNTAX, "\"port N\" is missing");
	if (e->kind == EDIT_ADD && e->old.version &&
	    (!bytes_eq(was->query, is->query) || !bytes_eq(was->machines, is->machines) ||
	     was->members != is->members))
		return fail(EXIT_REFUSED,
			    "vip %s exists, and all its ports have the same members; use another "
			    "address, or \"xosctl vip change\"",
			    e->old.name);
	status = vip_validate(&e->vip, s) ?: edit_check_plain(e) ?: sites_check_vip(sites, &e->vip);
	return status ?: vip_preflight(&e->vip, &e->old, e->force);
}

static const char *secret_name(const struct edit *e, uint16_t port, char *out)
{
	struct xos_addr at = e->vip.addr;

	at.port = port;
	return xos_addr_format(&at, out);
}

static struct desired_change removal(const char *kind, const char *name)
{
	return (struct desired_change){ .kind = kind, .name = name, .remove = true };
}

int edit_changes(struct edit *e, const struct desired_state *state, struct desired_change *out,
		 uint32_t *n)
{
	struct vip_spec *s = &e->vip.spec;
	int status = grid_vip_change(&e->vip, e->encoded, &out[*n]);
	bool gone = e->kind == EDIT_DEL && !s->ports_n && !e->has_sites;
	struct desired_change *spec = &out[*n];

	out[(*n)++].remove = gone;
	if (gone)
		out[(*n)++] = removal(VIP_PLACEMENT_KIND, e->vip.name);
	for (uint32_t i = 0; i < e->old.spec.ports_n; i++) {
		const struct wire_vip_port *was = &e->old.spec.ports[i],
					   *is = find_port(s, was->port);

		if (was->tls && !(is && is->tls))
			out[(*n)++] =
				removal(VIP_SECRET_KIND, secret_name(e, was->port, e->removed[i]));
	}
	for (uint32_t i = 0; i < s->ports_n; i++) {
		if (s->ports[i].tls && e->ports[i].chains.len)
			out[(*n)++] = (struct desired_change){
				.kind = VIP_SECRET_KIND,
				.name = secret_name(e, s->ports[i].port, e->ports[i].secret_name),
				.value = buf_bytes(&e->ports[i].chains)
			};
	}
	/* The members report the version of the spec, also after a change of certificates. */
	for (const struct desired_change *c = spec + 1; c < out + *n; c++)
		spec->touch |= desired_change_alters(c, desired_find(state, c->kind, c->name));
	return status;
}

static int edits_await(const struct edit *edits, uint32_t n, uint64_t version)
{
	int status = EXIT_OK;

	if (edits->nowait)
		return EXIT_OK;
	if (edits->kind == EDIT_DEL)
		return desired_await(version);
	print_open_array(NULL);
	for (uint32_t i = 0; i < n && status == EXIT_OK; i++)
		status = grid_vip_await(&edits[i].vip.addr, version);
	print_close_array();
	return status;
}

static int edit_run(struct args *args, enum edit_kind kind)
{
	struct desired_change changes[ADDRESSES_MAX * EDIT_CHANGES_MAX];
	char *addresses = args_next(args);
	struct desired_state *s = NULL;
	uint32_t n = 0, changes_n = 0;
	uint64_t version = 0;
	struct edit *edits;
	int status;

	if (!addresses)
		return fail(EXIT_SYNTAX, "the address is missing");
	edits = calloc(ADDRESSES_MAX, sizeof(*edits));
	if (!edits)
		return fail(EXIT_REFUSED, "out of memory");
	for (status = desired_read(&s); status == EXIT_OK && addresses && n < ADDRESSES_MAX; n++) {
		edits[n].kind = kind;
		status = edit_parse(&edits[n], strsep(&addresses, ","), *args, s) ?:
				 edit_changes(&edits[n], s, changes, &changes_n);
	}
	if (status == EXIT_OK &&
	    (addresses ||
	     (n > 1 && resolve_is_v4(&edits[0].vip.addr) == resolve_is_v4(&edits[1].vip.addr))))
		status = fail(EXIT_SYNTAX, "give one address, or one IPv4 and one IPv6 address");
	if (status == EXIT_OK)
		status = desired_write(changes, changes_n, &version) ?:
								       edits_await(edits, n, version);
	free(edits);
	free(s);
	return status;
}

static int try_vip_add(struct args *args)
{
	return edit_run(args, EDIT_ADD);
}

int vip_add(struct args *args)
{
	return retry_command(try_vip_add, args);
}

static int try_vip_change(struct args *args)
{
	return edit_run(args, EDIT_CHANGE);
}

int vip_change(struct args *args)
{
	return retry_command(try_vip_change, args);
}

static int try_vip_del(struct args *args)
{
	return edit_run(args, EDIT_DEL);
}

int vip_del(struct args *args)
{
	return retry_command(try_vip_del, args);
}
