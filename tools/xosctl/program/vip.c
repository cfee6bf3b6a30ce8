// SPDX-License-Identifier: GPL-2.0-or-later
/* The option "vip". The program's leader writes the entry; this checks it before, and waits for it. */
#include "program_impl.h"

#include <stdlib.h>
#include <unistd.h>

#include "failure.h"
#include "progress.h"
#include "vip/site.h"

#define SERVE_POLLS (60 * 1000000 / VIP_POLL_US)

static int check_sites(const struct desired_state *state, struct bytes name,
		       const struct wire_prog_spec *spec, bool takes_names)
{
	const struct sites *all = scratch_adopt(sites_read(state));
	struct bytes names = spec->https;
	struct site s, other;
	int status = EXIT_OK;

	while (status == EXIT_OK && site_of_program(name, &spec->vip, &names, &s)) {
		if (site_find(state, s.name, &other) && !bytes_eq(other.program, name) &&
		    !(other.claimed && takes_names))
			return fail(EXIT_REFUSED,
				    "https: %s has another server; see 'xosctl site show'", s.name);
		status = site_check(state, all, &s, false);
	}
	return status;
}

/* The owner of a vip chooses its machines and its port, so it cannot take one with others' sites. */
static bool is_shared(const struct grid_vip *v, struct bytes name)
{
	const struct sites *all = scratch_adopt(sites_read(v->state));

	sites_for_each(s, all) {
		if (site_port(s, &v->addr) && !(s->claimed && bytes_eq(s->program, name)))
			return !v->spec.owner.len;
	}
	return false;
}

int program_vip_check(const struct desired_state *s, struct bytes name, const struct definition *d)
{
	uint16_t port = d->spec.vip.port ?: d->spec.listen ?: d->spec.port;
	struct grid_vip old, v;
	int status = EXIT_OK;

	if (!d->spec.has_vip)
		return status;
	if (d->spec.https.len)
		return check_sites(s, name, &d->spec, d->takes_names);
	if (!grid_vip_find(s, &d->spec.vip, &old)) {
		/* A rollback or the restore of a grid keeps the ports that the program had. */
		if (d->spec.http && port == SITE_HTTPS_PORT && !d->shares_ports)
			return fail(
				EXIT_REFUSED,
				"vip: port %u would serve plain HTTP; add 'https NAME', or confirm "
				"it by first running 'xosctl vip add %s port %u'",
				port, old.name, port);
		v = old;
		v.spec.ports[v.spec.ports_n++].port = port;
		v.spec.query = bytes_str(d->where ?: "");
		status = vip_validate(&v, s) ?: vip_preflight(&v, &old, false);
		if (status == EXIT_REFUSED && !print_options.json)
			fprintf(stderr,
				"xosctl: for via, dev or force, first run 'xosctl vip add %s port %u' with them\n",
				v.name, port);
	} else if (!vip_spec_available(&old.spec, name, port) || is_shared(&old, name)) {
		status = fail(
			EXIT_REFUSED,
			"vip %s has another server (see 'xosctl vip show'); give another address, or 'vip off'",
			old.name);
	}
	return status;
}

static bool serves(const struct remote *r, const struct xos_addr *addr)
{
	struct desired_state *s = grid_vip_state();
	struct grid_vip v;
	bool applied = grid_vip_find(s, addr, &v) && bytes_eq(v.spec.owner, r->name) &&
		       v.placement.announced && v.placement.applied >= v.version;
	bool serving = false;

	for (uint32_t i = 0; i < v.placement.n; i++)
		serving |= v.placement.members[i].state == WIRE_VIP_STATE_SERVING;
	free(s);
	return applied && serving;
}

void program_vip_await(const struct remote *r)
{
	struct wire_prog_spec spec;
	struct site site;
	bool served = false;

	if (wire_prog_spec_decode(r->status.spec, &spec) || !spec.has_vip)
		return;
	if (site_of_program(r->name, &spec.vip, &spec.https, &site)) {
		failure_options.quiet = true;
		served = !site_await(site.name, &spec.vip, true);
		failure_options.quiet = false;
	}
	if (served)
		return;
	for (int i = 0; !spec.has_https && i < SERVE_POLLS; i++, usleep(VIP_POLL_US)) {
		if (serves(r, &spec.vip))
			return;
		progress_show("waiting for the vip");
	}
	progress_clear();
	fputs("xosctl: warning: the vip does not serve yet; see 'xosctl doctor'\n", stderr);
}
