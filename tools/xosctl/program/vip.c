// SPDX-License-Identifier: GPL-2.0-or-later
/* The option "vip". The program's leader writes the entry; this checks it before, and waits for it. */
#include "program_impl.h"

#include <stdlib.h>
#include <unistd.h>

#include "progress.h"
#include "vip/grid.h"

#define SERVE_POLLS (60 * 1000000 / VIP_POLL_US)

int program_vip_check(const struct desired_state *s, struct bytes name, const struct definition *d)
{
	uint16_t port = d->spec.vip.port ?: d->spec.listen ?: d->spec.port;
	struct grid_vip old, v;
	int status = EXIT_OK;

	if (!d->spec.has_vip)
		return status;
	if (!grid_vip_find(s, &d->spec.vip, &old)) {
		v = old;
		v.spec.ports[v.spec.ports_n++].port = port;
		v.spec.query = bytes_str(d->where ?: "");
		status = vip_validate(&v, s) ?: vip_preflight(&v, &old, false);
		if (status == EXIT_REFUSED && !print_options.json)
			fprintf(stderr,
				"xosctl: for via, dev or force, first run 'xosctl vip add %s port %u' with them\n",
				v.name, port);
	} else if (!vip_spec_available(&old.spec, name, port)) {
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

	if (wire_prog_spec_decode(r->status.spec, &spec) || !spec.has_vip)
		return;
	for (int i = 0; i < SERVE_POLLS; i++, usleep(VIP_POLL_US)) {
		if (serves(r, &spec.vip))
			return;
		progress_show("waiting for the vip");
	}
	progress_clear();
	fputs("xosctl: warning: the vip does not serve yet; see 'xosctl doctor'\n", stderr);
}
