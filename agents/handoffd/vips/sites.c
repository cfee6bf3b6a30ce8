// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Writes a directory RUN-DIR/sites/ADDRESS:PORT for each port that has a server, with frontd.conf
 * and the certificates. "frontd --sites" runs a proxy for each.
 */
#include "local.h"

#include <dirent.h>
#include <ftw.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/daemon/log.h>
#include <common/secure/file.h>

/* A new configuration restarts the proxy, so the members take turns. */
#define TURN_NS (4 * ENV_SEC)

/* Return: false if the file has other contents and @replace is false. */
static bool file_ensure(const char *path, struct bytes text, bool replace)
{
	struct secure_blob old = { NULL, 0 };
	char reason[SECURE_REASON_MAX];
	bool exists = !secure_file_read(path, false, &old, reason);
	bool same = exists && bytes_eq(bytes_of(old.data, old.len), text);

	secure_blob_wipe(&old);
	if (same || (exists && !replace))
		return same;
	if (secure_file_write(path, 0600, text.data, text.len, reason))
		log_say(ENV_ERR, "cannot configure frontd: %s", reason);
	return true;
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
		file_ensure(chain_path(path, dir, n++), bytes_of(all.data + at, len), true);
	}
	while (!unlink(chain_path(path, dir, n)))
		n++;
}

static bool has_turn(const struct local_vip *v)
{
	const struct wire_vip_member *self =
		vip_placement_find(&v->placement, &v->all->kernel->self);

	return self->state != WIRE_VIP_STATE_SERVING ||
	       env_now(v->all->env) >= v->spec_ns + (self - v->placement.members) * TURN_NS;
}

static void write_site(const struct local_vip *v, const struct wire_vip_port *p, const char *top)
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
	snprintf(text, sizeof(text),
		 "[front]\nvip = %s\nport = %u\ntls-port = %u\nserver = %s\n%.*s"
		 "[tls]\ncertificate-dir = %s\n[node]\nrun-dir = %s\nuser = %s\n",
		 v->name, p->tls ? 0 : p->port, p->tls ? p->port : 0,
		 xos_addr_format(&p->server, name), (int)p->options.len,
		 p->options.len ? (const char *)p->options.data : "", dir, agent->config->run_dir,
		 agent->config->user);
	if (!file_ensure(secure_path(path, dir, "frontd.conf"), bytes_str(text), has_turn(v)))
		v->all->sites_ns = 0;
}

static bool is_wanted(struct vips *all, const struct xos_addr *site)
{
	struct local_vip *v;

	cds_list_for_each_entry(v, &all->list, node) {
		for (uint32_t i = 0; local_serves(v) && i < v->spec.ports_n; i++) {
			if (v->spec.ports[i].has_server && v->spec.ports[i].port == site->port &&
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
		for (uint32_t i = 0; local_serves(v) && i < v->spec.ports_n; i++) {
			if (v->spec.ports[i].has_server)
				write_site(v, &v->spec.ports[i], top);
		}
	}
}
