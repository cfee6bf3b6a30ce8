// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Writes a directory RUN-DIR/sites/ADDRESS:PORT for each port that has a server or sites, with
 * frontd.conf, the routes and the certificates. "frontd --sites" runs a proxy for each.
 */
#include "local.h"

#include <dirent.h>
#include <errno.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/daemon/log.h>
#include <common/secure/file.h>
#include <grid/certificates/expiry.h>
#include <grid/desired/site_files.h>
#include <grid/desired/site_route.h>

/* The run directory does not outlast a boot, so nothing is synced. */
static void file_ensure(const char *path, struct bytes text)
{
	struct bytes old = site_file_map(path);
	bool same = bytes_eq(old, text);
	char next[SECURE_PATH_MAX + sizeof(".new")];
	int fd;

	site_file_unmap(old);
	if (same)
		return;
	snprintf(next, sizeof(next), "%s.new", path);
	unlink(next);
	fd = open(next, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd >= 0)
		errno = ENOSPC;
	if (fd < 0 || write(fd, text.data, text.len) != (ssize_t)text.len || rename(next, path))
		log_say(ENV_ERR, "cannot configure frontd: %s: %s", path, strerror(errno));
	if (fd >= 0)
		close(fd);
}

static const char *chain_path(char *out, const char *dir, unsigned int i)
{
	char name[16];

	snprintf(name, sizeof(name), "%03u.pem", i);
	return secure_path(out, dir, name);
}

static void write_chains(const char *dir, struct bytes all)
{
	char path[SECURE_PATH_MAX];
	unsigned int n = 0;

	for (size_t at = 0, len; at < all.len; at += len + 1) {
		len = strnlen((const char *)all.data + at, all.len - at);
		file_ensure(chain_path(path, dir, n++), bytes_of(all.data + at, len));
	}
	while (!unlink(chain_path(path, dir, n)))
		n++;
}

static void add_status(struct site_status *status, uint32_t port_bit, const struct site *s,
		       const struct site_route *r)
{
	bool down = r->failing == site_all_servers(s);

	if (r->excluded || (!r->elsewhere && !site_forwards(s)))
		return;
	if (s->servers_n ? down && r->others : s->program.len && !r->elsewhere)
		status->relayed |= port_bit;
	/* A missing program is no reason to prefer another member. */
	if (!down || !s->servers_n)
		status->working |= port_bit;
	if (!r->failing)
		return;
	status->failing |= port_bit;
	status->failing_n++;
	if (!status->lost) {
		memcpy(status->worst, s->name, sizeof(s->name));
		status->no_program = !s->servers_n;
		status->of_port = s->of_port ? s->vips->port : 0;
	}
	status->lost |= s->servers_n && down && !r->others;
}

static bool has_allow_list(const struct sites *all, const struct site *host)
{
	const struct site_range paths = sites_paths(all, host->name);

	for (const struct site *s = paths.first; s < paths.end; s++) {
		if (s->allow.len)
			return true;
	}
	return host->allow.len;
}

/* Return: false if the site needs no route at this port. */
static bool route_of(struct local_vip *v, const struct wire_vip_port *p, const struct site *s,
		     struct site_route *r)
{
	const struct desired_state *state = desired_current(v->all->agent->desired);
	uint16_t port = site_port(s, &v->addr);
	bool tls = site_tls(s, &v->addr);
	struct site wildcard;

	*r = (struct site_route){};
	if (s->of_port && port != p->port)
		return false;
	if (!s->of_port && (port != p->port || tls != p->tls)) {
		r->elsewhere = port;
		if (port && tls && !p->tls && p->port == SITE_HTTP_PORT)
			return true;
		/* At an address that the site lacks, the wildcard must not bypass its allow list. */
		if ((!port && !has_allow_list(v->all->sites, s)) ||
		    !site_wildcard(state, s, &wildcard) ||
		    site_port(&wildcard, &v->addr) != p->port)
			return false;
		/* With the wildcard's certificates, a site at port 80 also has HTTPS. */
		r->excluded = port != SITE_HTTP_PORT || p->port != SITE_HTTPS_PORT;
		r->elsewhere = r->excluded ? port ?: p->port : 0;
		if (r->excluded)
			return true;
	}
	r->chains =
		certificate_chains(state, s, env_wall(env_uv_env(v->all->agent->env)) / ENV_SEC);
	r->failing = site_failing(v->all, s);
	for (uint32_t i = 0; s->servers_n && i < v->placement.n; i++) {
		const struct wire_vip_member *m = &v->placement.members[i];

		r->others += !xos_addr_eq(&m->addr, &v->all->kernel->self) &&
			     site_healthy_at(state, s, m);
	}
	return true;
}

static void write_routes(struct local_vip *v, const struct wire_vip_port *p, const char *path)
{
	/* The state has all certificates and rules, and the rest of a route is smaller than its struct site. */
	size_t size = desired_current(v->all->agent->desired)->encoded.len +
		      (v->all->sites->n + 1) * sizeof(struct site);
	struct buf b = buf_of(malloc(size), size);
	const uint32_t port_bit = 1U << (p - v->spec.ports);
	bool unserved = false;
	struct site_route r;
	uint32_t n = 0;

	xassert(b.data);
	b.len = sizeof(n);
	sites_for_each(s, v->all->sites) {
		struct buf one = buf_of(b.data + b.len + sizeof(n), size - b.len - sizeof(n));
		const struct site_range paths = sites_paths(v->all->sites, s->name);

		if (!route_of(v, p, s, &r) || (r.elsewhere && *site_path(s)))
			continue;
		add_status(&v->sites, port_bit, s, &r);
		if (!site_shared(v->all, s)) {
			r.others = 0;
			unserved = r.failing;
		}
		if (site_route_encode(s, &r, paths.first < paths.end, &one))
			continue;
		be32_store(b.data + b.len, (uint32_t)one.len);
		b.len += sizeof(n) + one.len;
		n++;
	}
	/* Requests that cannot be relayed need another member, even if the port's sites work here. */
	if (unserved)
		v->sites.working &= ~port_bit;
	be32_store(b.data, n);
	file_ensure(path, buf_bytes(&b));
	explicit_bzero(b.data, b.len);
	free(b.data);
}

static void write_site(struct local_vip *v, const struct wire_vip_port *p, const char *top)
{
	char name[XOS_ADDR_STR_MAX], dir[SECURE_PATH_MAX], path[SECURE_PATH_MAX], text[4096];
	const struct agent *agent = v->all->agent;
	const struct desired_entry *secret;
	struct xos_addr at = v->addr;

	at.port = p->port;
	xos_addr_format(&at, name);
	mkdir(top, 0700);
	mkdir(secure_path(dir, top, name), 0700);
	secret = desired_find(desired_current(agent->desired), VIP_SECRET_KIND, name);
	write_chains(dir, secret ? secret->value : bytes_str(""));
	write_routes(v, p, secure_path(path, dir, SITE_ROUTES_FILE));
	snprintf(text, sizeof(text),
		 "[front]\nvip = %s\nport = %u\ntls-port = %u\nserver = %s\n%.*s"
		 "[tls]\ncertificate-dir = %s\n[node]\nrun-dir = %s\nuser = %s\n",
		 v->name, p->tls ? 0 : p->port, p->tls ? p->port : 0,
		 p->has_server ? xos_addr_format(&p->server, name) : "none", (int)p->options.len,
		 p->options.len ? (const char *)p->options.data : "", dir, agent->config->run_dir,
		 agent->config->user);
	file_ensure(secure_path(path, dir, "frontd.conf"), bytes_str(text));
}

static bool is_wanted(struct vips *all, const struct xos_addr *site)
{
	struct local_vip *v;

	cds_list_for_each_entry(v, &all->list, node) {
		for (uint32_t i = 0; local_serves(v) && i < v->spec.ports_n; i++) {
			if (port_has_proxy(&v->spec.ports[i]) &&
			    v->spec.ports[i].port == site->port &&
			    !memcmp(v->addr.ip, site->ip, sizeof(site->ip)))
				return true;
		}
	}
	return false;
}

static int remove_one(const char *path, const struct stat *st, int type, struct FTW *where)
{
	return remove(path);
}

void sites_sync(struct vips *all)
{
	char top[SECURE_PATH_MAX], path[SECURE_PATH_MAX];
	DIR *d = opendir(secure_path(top, all->agent->config->run_dir, "sites"));
	const struct dirent *e;
	struct xos_addr site;
	struct local_vip *v;

	while (d && (e = readdir(d))) {
		if (!xos_addr_parse(e->d_name, 0, &site) && !is_wanted(all, &site))
			nftw(secure_path(path, top, e->d_name), remove_one, 2,
			     FTW_DEPTH | FTW_PHYS);
	}
	if (d)
		closedir(d);
	cds_list_for_each_entry(v, &all->list, node) {
		v->sites = (struct site_status){ .failing_n = 0 };
		for (uint32_t i = 0; local_serves(v) && i < v->spec.ports_n; i++) {
			if (port_has_proxy(&v->spec.ports[i]))
				write_site(v, &v->spec.ports[i], top);
		}
	}
}
