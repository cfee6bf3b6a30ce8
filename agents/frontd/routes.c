// SPDX-License-Identifier: GPL-2.0-or-later
/* The sites of this port, as handoffd has written them. */
#include "frontd.h"

#include <ctype.h>
#include <stdlib.h>

#include <common/base/be.h>
#include <common/base/size.h>
#include <common/daemon/log.h>
#include <common/secure/file.h>
#include <grid/desired/site_files.h>
#include <grid/desired/sites.h>

/* A route has @keys from its first handshake on, so a reload parses no certificate. */
struct route {
	struct wire_vip_route m;
	struct front_keys *keys;
	bool loaded;
};

/* Sorted by host name. @of_port is NULL, or the one for all other names. */
struct routes {
	struct bytes file;
	const struct route *of_port;
	uint32_t n;
	struct route v[];
};

static int compare(const void *key, const void *route)
{
	const struct bytes *a = key, *b = &((const struct route *)route)->m.host;

	return memcmp(a->data, b->data, a->len < b->len ? a->len : b->len) ?:
		       (int)a->len - (int)b->len;
}

static struct route *find_exact(struct routes *all, struct bytes host)
{
	return all ? bsearch(&host, all->v, all->n, sizeof(*all->v), compare) : NULL;
}

/* As in certificates, a @wildcard stands for one label. */
static struct route *find(struct routes *all, struct bytes host, bool wildcard)
{
	char lower[SITE_NAME_SIZE], *name = lower;

	host.len -= host.len && host.data[host.len - 1] == '.';
	if (host.len >= sizeof(lower))
		return NULL;
	for (size_t i = 0; i < host.len; i++)
		lower[i] = (char)tolower(host.data[i]);
	lower[host.len] = 0;
	if (wildcard) {
		name = strchr(lower, '.');
		if (!name || name == lower)
			return NULL;
		*--name = '*';
	}
	return find_exact(all, bytes_str(name));
}

const struct wire_vip_route *routes_find(struct routes *all, struct bytes host)
{
	const struct route *r = find(all, host, false) ?: find(all, host, true);

	r = r ?: all->of_port;
	return r ? &r->m : NULL;
}

bool routes_have_sites(const struct routes *all)
{
	return all && all->n > (all->of_port != NULL);
}

struct front_keys *routes_keys(struct routes *all, const char *host)
{
	struct route *r = find(all, bytes_str(host), false);
	char reason[CONFIG_REASON_MAX];

	if (!r || !r->m.chains.len)
		r = find(all, bytes_str(host), true);
	if (r && r->m.chains.len && !r->loaded) {
		r->loaded = true;
		r->keys = front_keys_parse(r->m.chains, reason);
		if (!r->keys)
			log_say(ENV_ERR, "site %.*s: %s", (int)r->m.host.len, r->m.host.data,
				reason);
	}
	return r ? r->keys : NULL;
}

void routes_free(struct routes *all)
{
	if (!all)
		return;
	for (uint32_t i = 0; i < all->n; i++)
		front_keys_put(all->v[i].keys);
	site_file_unmap(all->file);
	free(all);
}

/* Both the number of routes and the length of one are at most the bytes that follow. */
static bool take_number(struct bytes *rest, uint32_t *out)
{
	if (rest->len < sizeof(*out))
		return false;
	*out = be32_load(rest->data);
	*rest = bytes_of(rest->data + sizeof(*out), rest->len - sizeof(*out));
	return *out <= rest->len;
}

bool routes_load(struct routes **current, const char *dir)
{
	char path[SECURE_PATH_MAX];
	struct bytes file = site_file_map(secure_path(path, dir, SITE_ROUTES_FILE)), rest = file;
	uint32_t n = 0, len;
	struct routes *all = take_number(&rest, &n) ? calloc(1, struct_size(all, v, n)) : NULL;

	if (!all) {
		site_file_unmap(file);
		return false;
	}
	for (all->file = file; all->n < n; all->n++) {
		struct route *r = &all->v[all->n], *old;

		if (!take_number(&rest, &len) ||
		    wire_set_decode(&wire_vip_route_set, bytes_of(rest.data, len), &r->m)) {
			routes_free(all);
			return false;
		}
		rest = bytes_of(rest.data + len, rest.len - len);
		if (site_names_port(r->m.host))
			all->of_port = r;
		old = find_exact(*current, r->m.host);
		r->loaded = old && old->keys && bytes_eq(old->m.chains, r->m.chains);
		r->keys = r->loaded ? old->keys : NULL;
		if (r->keys)
			front_keys_get(r->keys);
	}
	routes_free(*current);
	*current = n ? all : NULL;
	if (!n)
		routes_free(all);
	return true;
}
