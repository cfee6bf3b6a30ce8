// SPDX-License-Identifier: GPL-2.0-or-later
/* A program's leader keeps the entry of its vip on the machines of the replicas. */
#include "program_impl.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <dserver/grid/leaderless.h>
#include <grid/desired/sites.h>
#include <grid/operations/replacement.h>
#include <vnode/lifecycle/registry.h>

#include "gateway/gateway.h"

/* Time for the local copy of the desired state to show an update. */
#define PAUSE_NS      ENV_SEC
/* Longer than a usual election. */
#define LEADERLESS_NS ENV_SEC

struct xos_addr program_vip(const struct program *p)
{
	struct xos_addr addr = p->spec.vip;

	addr.port = addr.port ?: p->spec.listen ?: p->spec.port;
	return p->spec.has_vip && !p->spec.has_https ? addr : (struct xos_addr){ .port = 0 };
}

static void updated(void *ctx, int err, struct bytes why)
{
	struct vnoded *d = ctx;

	d->programs.vip_next_ns = vnoded_now(d) + PAUSE_NS;
}

/* Replace @old, which may be NULL; an empty @value removes it. One update runs at a time. */
static void update(struct vnoded *d, const char *name, const struct desired_entry *old,
		   struct bytes value)
{
	const struct desired_change change = { .kind = VIP_KIND,
					       .name = name,
					       .value = value,
					       .remove = !value.len,
					       .conditional = true,
					       .expected = old ? old->version : 0 };
	struct programs *all = &d->programs;

	if (vnoded_now(d) < all->vip_next_ns)
		return;
	all->vip_update.done = updated;
	all->vip_update.ctx = d;
	if (!desired_update(d->agent.desired, &all->vip_update, &change, 1))
		all->vip_next_ns = UINT64_MAX;
}

/* Only a primary is sure to have applied the latest specification. */
static bool is_primary(const struct replica *r)
{
	return r && r->program && r->program->version && volume_state(r->program->volume)->term;
}

static void list_machines(const struct listing *l, struct buf *out)
{
	for (uint32_t i = 0; i < l->n; i++) {
		const struct listing_member *m = &l->members[i];
		char address[XOS_ADDR_STR_MAX];
		const char *name = *m->machine ? m->machine : vip_entry_name(&m->addr, address);

		if (i)
			buf_append(out, ",", 1);
		buf_append(out, name, strlen(name));
	}
}

/* The other settings, such as the route and the weights, remain the administrator's. */
static void publish(struct replica *r, const struct desired_state *state)
{
	uint8_t names[WIRE_VIP_SPEC_MACHINES_LEN_MAX];
	static uint8_t memory[WIRE_VIP_SPEC_SIZE_MAX];
	struct buf machines = buf_of(names, sizeof(names)), value = buf_of(memory, sizeof(memory));
	const struct xos_addr addr = program_vip(r->program);
	char name[XOS_ADDR_STR_MAX];
	const struct desired_entry *e = desired_find(state, VIP_KIND, vip_entry_name(&addr, name));
	struct vip_spec spec = { .ports_n = 1 };
	struct listing l;

	if (!registry_of(r, &l) ||
	    (e && (vip_spec_decode(e->value, &spec) ||
		   !vip_spec_available(&spec, bytes_str(l.name), addr.port))))
		return;
	list_machines(&l, &machines);
	spec.machines = buf_bytes(&machines);
	spec.owner = bytes_str(l.name);
	spec.ports_n = spec.ports_n ?: 1;
	spec.ports[0] = (struct wire_vip_port){ .port = addr.port };
	if (!vip_spec_encode(&spec, &value) && !(e && bytes_eq(e->value, buf_bytes(&value))))
		update(r->d, name, e, buf_bytes(&value));
}

/* A vip keeps its options for its sites, which may include those that the owner is about to claim. */
static void release(struct vnoded *d, const struct desired_state *state,
		    const struct desired_entry *e)
{
	static uint8_t memory[WIRE_VIP_SPEC_SIZE_MAX];
	struct buf value = buf_of(memory, sizeof(memory));
	struct sites *sites = sites_read(state);
	struct xos_addr addr = { .port = 0 };
	bool shared = !xos_addr_parse(e->name, 0, &addr) && sites_at(sites, &addr);
	const struct replica *r;
	struct vip_spec spec;

	free(sites);
	cds_list_for_each_entry(r, &d->replicas, node)
		shared |= r->program && r->program->spec.has_https &&
			  !memcmp(r->program->spec.vip.ip, addr.ip, sizeof(addr.ip));
	if (shared && !vip_spec_decode(e->value, &spec)) {
		spec.owner = spec.machines = bytes_str("");
		spec.ports_n = 0;
		xassert(!vip_spec_encode(&spec, &value));
	}
	update(d, e->name, e, buf_bytes(&value));
}

/* Was its program deleted, or given another vip? A restore in place may still undo either. */
static bool abandoned(struct vnoded *d, const struct desired_entry *e)
{
	char name[XOS_ADDR_STR_MAX];
	const struct replica *r;
	struct vip_spec spec;
	struct xos_addr addr;
	struct listing l;

	if (vip_spec_decode(e->value, &spec) || !spec.owner.len ||
	    replacement_is_running(desired_current(d->agent.desired), spec.owner))
		return false;
	if (!registry_find(d, spec.owner, &l))
		return true;
	r = replica_by_id(d, l.group);
	if (!is_primary(r))
		return false;
	addr = program_vip(r->program);
	return strcmp(e->name, vip_entry_name(&addr, name));
}

/* For every program, because any may be behind a site. The desired state would need a quorum. */
static void report_leader(const struct replica *r)
{
	const struct bytes name = bytes_str(replica_name(r));
	char path[PATH_MAX];
	int fd;

	snprintf(path, sizeof(path), LEADERLESS_PATH, r->d->agent.config->run_dir,
		 crc32c(0, name.data, name.len));
	if (gateway_leaderless_ns(r->program->gateway) < LEADERLESS_NS) {
		unlink(path);
		return;
	}
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0644);
	if (fd >= 0)
		close(fd);
}

void programs_poll_vips(struct vnoded *d)
{
	const struct desired_state *state = desired_current(d->agent.desired);
	struct replica *r;

	cds_list_for_each_entry(r, &d->replicas, node) {
		if (r->program)
			report_leader(r);
	}
	if (!desired_fresh(d->agent.desired))
		return;
	cds_list_for_each_entry(r, &d->replicas, node) {
		if (is_primary(r) && program_vip(r->program).port)
			publish(r, state);
	}
	desired_for_each(e, state, VIP_KIND) {
		if (abandoned(d, e))
			release(d, state, e);
	}
}
