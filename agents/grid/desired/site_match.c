// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A request reaches its server unchanged, and servers read a path in different ways: they decode
 * it or not, ignore case, merge slashes, and drop ";parameters". The most lenient reading selects
 * the site. Any stricter reading is in the same site or in one with a shorter prefix, down to the
 * prefix that the client has spelt exactly, so the allow lists of all these apply. A path for which
 * that does not hold, such as one with "..", is refused.
 */
#include "site_match.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include <common/base/assert.h>
#include <common/base/hex.h>
#include <common/base/textfile.h>
#include <common/net/http/head.h>

static_assert(SITE_MATCH_MAX <= 64, "guards has a bit for each site");

/* The lenient reading of a path. It is cut off where it is longer than any prefix. */
struct reading {
	size_t len;
	char text[SITE_NAME_SIZE + sizeof("%00")];
};

static void put(struct reading *r, uint8_t c)
{
	if (r->len >= SITE_NAME_SIZE)
		return;
	if (c > 0x7f)
		r->len += (size_t)snprintf(r->text + r->len, sizeof("%00"), "%%%02x", c);
	else
		r->text[r->len++] = (char)c;
}

static bool is_escape(const uint8_t *c)
{
	return c[0] == '%' && hex_digit(c[1]) >= 0 && hex_digit(c[2]) >= 0;
}

/* Each proxy on the way may decode once, so this decodes until nothing changes. */
static struct bytes decode(struct bytes in, uint8_t *out)
{
	size_t n = 0;

	for (size_t i = 0; i < in.len; i++) {
		out[n++] = in.data[i];
		for (; n > 2 && is_escape(out + n - 3); n -= 2)
			out[n - 3] = (uint8_t)(hex_digit(out[n - 2]) << 4 | hex_digit(out[n - 1]));
	}
	return bytes_of(out, n);
}

/* Return: the length of the beginning of @text that has none of @marks. */
static size_t span(struct bytes text, const char *marks)
{
	size_t n = 0;

	while (n < text.len && !(text.data[n] && strchr(marks, text.data[n])))
		n++;
	return n;
}

static struct bytes after(struct bytes text, size_t n)
{
	return n < text.len ? bytes_of(text.data + n, text.len - n) : bytes_str("");
}

/* Windows ignores dots and spaces at the end of a name. */
static bool add_segment(struct reading *r, struct bytes name)
{
	uint32_t dots = 0;

	for (; name.len && (name.data[name.len - 1] == '.' || name.data[name.len - 1] == ' ');
	     name.len--)
		dots += name.data[name.len - 1] == '.';
	if (!name.len)
		return dots < 2;
	put(r, '/');
	for (size_t i = 0; i < name.len; i++)
		put(r, name.data[i]);
	return true;
}

/* @text is decoded, and lay between two slashes. It may hide further ones. */
static bool add_segments(struct reading *r, struct bytes text)
{
	for (size_t i = 0; i < text.len; i++) {
		if (text.data[i] < ' ')
			return false;
	}
	for (size_t len; text.len; text = after(text, len + 1)) {
		size_t name = span(text, "/\\;?#");

		len = span(text, "/\\");
		/* Parameters end at a hidden slash only for some servers. */
		if ((name < len && len < text.len) || !add_segment(r, bytes_of(text.data, name)))
			return false;
	}
	return true;
}

static bool read_path(struct bytes path, struct reading *r)
{
	uint8_t decoded[HEAD_MAX];

	r->len = 0;
	for (size_t len; path.len; path = after(path, len + 1)) {
		len = span(path, "/");
		if (len > sizeof(decoded) ||
		    !add_segments(r, decode(bytes_of(path.data, len), decoded)))
			return false;
	}
	return true;
}

static bool ends_segment(struct bytes path, size_t at)
{
	return at == path.len || (at < path.len && path.data[at] == '/');
}

static bool is_below(const struct reading *r, const char *prefix)
{
	size_t len = strlen(prefix);

	return ends_segment(bytes_of(r->text, r->len), len) && !strncasecmp(r->text, prefix, len);
}

static bool is_spelt(struct bytes path, const char *prefix)
{
	return !*prefix ||
	       (bytes_has_prefix(path, bytes_str(prefix)) && ends_segment(path, strlen(prefix)));
}

/* Append the sites among @paths that @path is in, the longest prefix first. */
static bool add_paths(struct site_range paths, struct bytes path, struct site_match *m)
{
	const uint32_t first = m->n;
	struct reading r;

	/* Some servers read unescaped bytes as Latin-1, and strip 0x85 and 0xa0 as white space. */
	if (!utf8_valid(path) || !read_path(path, &r))
		return false;
	for (const struct site *s = paths.first; s < paths.end; s++) {
		uint32_t at = m->n;

		if (!is_below(&r, site_path(s)))
			continue;
		/* Only prefixes that differ in nothing but case can be too many. */
		if (m->n - first == SITE_DEPTH_MAX)
			return false;
		for (m->n++; at > first && strlen(m->v[at - 1]->name) < strlen(s->name); at--)
			m->v[at] = m->v[at - 1];
		m->v[at] = s;
	}
	return true;
}

/* A parser of URLs takes the "x" of "//x/admin" for a host name, and the rest for the path. */
static bool hides_prefix(struct site_range paths, struct bytes path, const struct site *selected)
{
	struct site_match other = { .n = 0 };
	size_t slashes = 0;

	while (slashes < path.len && !span(bytes_of(path.data + slashes, 1), "/\\"))
		slashes++;
	if (slashes < 2)
		return false;
	path = after(path, slashes);
	return !add_paths(paths, after(path, span(path, "/\\")), &other) ||
	       (other.n && other.v[0] != selected);
}

static bool add_host(const struct sites *all, const struct site *host, struct bytes path,
		     struct site_match *m)
{
	const struct site_range paths = sites_paths(all, host->name);
	const bool has_paths = paths.first < paths.end;
	const uint32_t first = m->n;
	const bool clear = !has_paths || add_paths(paths, path, m);
	bool replaced = false;

	m->v[m->n++] = host;
	if (!clear)
		return false;
	for (uint32_t i = first; i < m->n; i++) {
		const struct site *s = m->v[i];

		if (!m->backend && site_has_backend(s))
			m->backend = s;
		if (replaced || !s->allow.len)
			continue;
		m->guards |= 1ULL << i;
		replaced = is_spelt(path, site_path(s));
	}
	return !has_paths || !hides_prefix(paths, path, m->v[first]);
}

/* As in certificates, a @wildcard stands for one label. */
const struct site *sites_host(const struct sites *all, struct bytes host, bool wildcard)
{
	char lower[SITE_NAME_SIZE], *name = lower;

	host.len -= host.len && host.data[host.len - 1] == '.';
	if (host.len >= sizeof(lower) || span(host, "/:") < host.len)
		return nullptr;
	for (size_t i = 0; i < host.len; i++)
		lower[i] = (char)(host.data[i] |
				  (host.data[i] >= 'A' && host.data[i] <= 'Z' ? ' ' : 0));
	lower[host.len] = 0;
	if (wildcard) {
		name = strchr(lower, '.');
		if (!name || name == lower)
			return nullptr;
		*--name = '*';
	}
	return sites_find(all, name);
}

/* Does every reading of @path end at a backend of @m? */
static bool is_settled(const struct site_match *m, struct bytes path)
{
	for (uint32_t i = 0; i < m->n; i++) {
		if (site_has_backend(m->v[i]) && is_spelt(path, site_path(m->v[i])))
			return true;
	}
	return false;
}

bool site_match(const struct sites *all, struct bytes host, struct bytes path,
		const struct site *fallback, struct site_match *out)
{
	const struct site *exact = sites_host(all, host, false), *wildcard;

	out->backend = nullptr;
	out->guards = out->n = 0;
	if (exact && !add_host(all, exact, path, out))
		return false;
	wildcard = is_settled(out, path) ? nullptr : sites_host(all, host, true);
	if (wildcard && wildcard != exact && !add_host(all, wildcard, path, out))
		return false;
	if (!out->backend && fallback)
		out->backend = out->v[out->n++] = fallback;
	xassert(out->n <= SITE_MATCH_MAX);
	return true;
}

/* Return: the site that gets a request for @path after the redirect of @from, or NULL. */
static const struct site *redirect_target(const struct sites *all, const struct site *from,
					  const char *path)
{
	struct bytes rest = from->redirect;
	unsigned int port = 0;
	struct site_match m;
	size_t len = span(rest, "/");

	if (len < rest.len)
		rest = after(rest, len + strlen("//"));
	len = span(rest, ":");
	if (!site_match(all, bytes_of(rest.data, len), bytes_str(path), nullptr, &m) || !m.backend)
		return nullptr;
	for (size_t i = len + 1; i < rest.len; i++)
		port = 10 * port + rest.data[i] - '0';
	for (uint32_t i = 0; i < m.backend->vips_n; i++) {
		if (port == site_port(m.backend, &m.backend->vips[i]))
			return m.backend;
	}
	return !port || port == SITE_HTTP_PORT || port == SITE_HTTPS_PORT ? m.backend : nullptr;
}

/* A redirect keeps the path, so each loop occurs for the longest prefix among its sites. */
const struct site *sites_redirect_loop(const struct sites *all, const struct site *last)
{
	const struct site *end = all->v + all->n;

	for (const struct site *start = last ? last + 1 : all->v; start < end; start++) {
		const struct site *s = start;

		for (uint32_t hops = 0; s && s->redirect.len && hops < all->n; hops++) {
			s = redirect_target(all, s, site_path(start));
			if (s == start)
				return s;
		}
	}
	return nullptr;
}
