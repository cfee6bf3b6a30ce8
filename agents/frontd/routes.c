// SPDX-License-Identifier: GPL-2.0-or-later
/* The sites of this port, as handoffd has written them. */
#include "frontd.h"

#include <stdlib.h>

#include <common/base/be.h>
#include <common/base/size.h>
#include <common/daemon/log.h>
#include <common/secure/file.h>
#include <grid/desired/site_files.h>

/* @v has the route of each of @sites. @of_port is NULL, or the site for all other names. */
struct routes {
	struct bytes file;
	struct sites *sites;
	const struct site *of_port;
	struct route v[];
};

static struct route *route_of(struct routes *all, const struct site *s)
{
	return all && s ? &all->v[s - all->sites->v] : NULL;
}

bool routes_match(struct frontd *f, struct bytes host, struct bytes path, struct site_match *m,
		  struct route **route)
{
	static const struct sites none;
	const struct site *configured = f->configured.servers_n ? &f->configured : NULL;
	struct routes *all = f->routes;
	bool clear = site_match(all ? all->sites : &none, host, path,
				all && all->of_port ? all->of_port : configured, m);

	if (m->backend == &f->configured)
		*route = &f->configured_route;
	else
		*route = route_of(all, m->backend);
	return clear;
}

bool routes_have_sites(const struct routes *all)
{
	return all && all->sites->n > (all->of_port != NULL);
}

struct front_keys *routes_keys(struct routes *all, const char *host)
{
	char reason[CONFIG_REASON_MAX];
	struct route *r;

	if (!all)
		return NULL;
	r = route_of(all, sites_host(all->sites, bytes_str(host), false));
	if (!r || !r->m.chains.len)
		r = route_of(all, sites_host(all->sites, bytes_str(host), true));
	if (r && r->m.chains.len && !r->loaded) {
		r->loaded = true;
		r->keys = front_keys_parse(r->m.chains, reason);
		if (!r->keys)
			log_say(ENV_ERR, "site %s: %s", r->site->name, reason);
	}
	return r ? r->keys : NULL;
}

void routes_free(struct routes *all)
{
	if (!all)
		return;
	for (uint32_t i = 0; all->sites && i < all->sites->n; i++)
		front_keys_put(all->v[i].keys);
	site_file_unmap(all->file);
	free(all->sites);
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

static bool take_route(struct routes *all, struct bytes *rest, struct routes *previous)
{
	struct site *s = &all->sites->v[all->sites->n];
	struct route *r = route_of(all, s), *old;
	uint32_t len;

	if (!take_number(rest, &len) || site_route_decode(bytes_of(rest->data, len), s, &r->m))
		return false;
	*rest = bytes_of(rest->data + len, rest->len - len);
	all->sites->n++;
	r->site = s;
	if (s->of_port)
		all->of_port = s;
	old = previous ? route_of(previous, sites_find(previous->sites, s->name)) : NULL;
	r->loaded = old && old->keys && bytes_eq(old->m.chains, r->m.chains);
	r->keys = r->loaded ? old->keys : NULL;
	if (r->keys)
		front_keys_get(r->keys);
	return true;
}

bool routes_load(struct routes **current, const char *dir)
{
	char path[SECURE_PATH_MAX];
	struct bytes file = site_file_map(secure_path(path, dir, SITE_ROUTES_FILE)), rest = file;
	uint32_t n = 0;
	struct routes *all = take_number(&rest, &n) ? calloc(1, struct_size(all, v, n)) : NULL;
	bool ok;

	if (!all) {
		site_file_unmap(file);
		return false;
	}
	all->file = file;
	all->sites = calloc(1, struct_size(all->sites, v, n));
	for (ok = all->sites; ok && all->sites->n < n;)
		ok = take_route(all, &rest, *current);
	routes_free(ok ? *current : all);
	if (ok)
		*current = all;
	return ok;
}
