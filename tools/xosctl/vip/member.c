// SPDX-License-Identifier: GPL-2.0-or-later
/* The commands that change one member of a vip. */
#include "grid.h"

#include <unistd.h>

#include <common/net/resolve.h>
#include <handoffd/config.h>

#include "cmd/text.h"
#include "desired.h"
#include "retry.h"

/* The contact node rewrites the placement whenever the state of a member changes. */
enum member_verb : uint8_t { MEMBER_ADD, MEMBER_SET, MEMBER_DRAIN, MEMBER_UNDRAIN, MEMBER_DEL };

/* The command line. @addr, where the member's agent listens, is zero unless it is given. */
struct member_request {
	enum member_verb verb;
	const char *name;
	struct xos_addr vip;
	struct xos_addr addr;
	bool has_weight;
	unsigned long weight;
	bool has_deadline;
	unsigned long deadline_s;
	bool wait;
};

static int request_parse(struct args *args, struct member_request *r)
{
	bool settings = r->verb == MEMBER_ADD || r->verb == MEMBER_SET;
	int status;

	r->name = args_next(args);
	if (!r->name || !args_match(args, "vip"))
		return fail(EXIT_SYNTAX, "NAME vip ADDRESS is expected");
	if (!*r->name || strlen(r->name) > WIRE_VIP_NAME_MAX)
		return fail(EXIT_SYNTAX, "a member's name has 1 to %d characters",
			    WIRE_VIP_NAME_MAX);
	status = args_address(args, "vip", 0, true, &r->vip);
	while (status == EXIT_OK && args->argc) {
		if (settings && args_match(args, "addr")) {
			status = args_address(args, "addr", HANDOFFD_PORT, true, &r->addr);
		} else if (settings && args_match(args, "weight")) {
			status = args_uint(args, "weight", 1000, &r->weight);
			r->has_weight = true;
		} else if (r->verb == MEMBER_DRAIN && args_match(args, "deadline")) {
			status = args_uint(args, "deadline", VIP_DEADLINE_MAX_S, &r->deadline_s);
			r->has_deadline = true;
		} else if (r->verb == MEMBER_DRAIN && args_match(args, "wait")) {
			r->wait = true;
		} else {
			status = args_end(args);
		}
	}
	return status;
}

static int no_member(const struct grid_vip *v, const char *name)
{
	return fail(EXIT_REFUSED, "vip %s has no member %s; see \"xosctl vip show\"", v->name,
		    name);
}

static int check_listed(const struct grid_vip *v)
{
	if (v->spec.owner.len)
		return fail(EXIT_REFUSED, "the members of vip %s follow the virtual node %s",
			    v->name, scratch_text(v->spec.owner));
	if (!v->spec.machines.len)
		return fail(EXIT_REFUSED,
			    "the grid picks the members of %s; to list them yourself, run "
			    "\"xosctl vip change %s machines NAMES\"",
			    v->name, v->name);
	return EXIT_OK;
}

/* With an address, the member joins under the given name. Otherwise the planner finds the machine. */
static int add_to_placement(struct grid_vip *v, const struct member_request *r)
{
	struct vip_placement *p = &v->placement;
	const struct wire_vip_member *other = vip_placement_find(p, &r->addr);

	if (other)
		return fail(EXIT_REFUSED, "the member %s has that address",
			    scratch_text(other->name));
	if (!p->n)
		return EXIT_OK;
	if (resolve_is_v4(&r->addr) != resolve_is_v4(&p->contact))
		return fail(EXIT_REFUSED, "a member needs an %s address, like the contact node",
			    resolve_is_v4(&p->contact) ? "IPv4" : "IPv6");
	if (p->n == VIP_MEMBERS_MAX)
		return fail(EXIT_REFUSED, "a vip has at most %d members", VIP_MEMBERS_MAX);
	p->members[p->n++] =
		(struct wire_vip_member){ .name = bytes_str(r->name), .addr = r->addr };
	return EXIT_OK;
}

static int add_machine(struct grid_vip *v, const struct member_request *r)
{
	const struct wire_vip_member *m = grid_vip_member(v, bytes_str(r->name));
	const struct xos_addr *addr = m ? &m->addr : &r->addr;
	char ip[XOS_ADDR_STR_MAX];
	int status = m ? EXIT_OK : check_listed(v);

	if (status == EXIT_OK && !m && r->addr.port)
		status = add_to_placement(v, r);
	if (status != EXIT_OK || vip_spec_allows(&v->spec, bytes_str(r->name), addr))
		return status;
	if (!addr->port && strchr(r->name, ','))
		return fail(EXIT_SYNTAX, "give the name of one machine");
	v->spec.machines =
		bytes_str(scratch_printf("%s,%s", scratch_text(v->spec.machines),
					 addr->port ? vip_entry_name(addr, ip) : r->name));
	return check_listed(v);
}

/* The list may have the member by name or by address. */
static int del_machine(struct grid_vip *v, const struct member_request *r)
{
	const struct wire_vip_member *m = grid_vip_member(v, bytes_str(r->name));
	char ip[XOS_ADDR_STR_MAX], *rest = scratch_text(v->spec.machines);
	const char *kept = "";
	bool found = false;
	int status = check_listed(v);

	if (status != EXIT_OK)
		return status;
	while (rest) {
		const char *item = strsep(&rest, ",");

		if (!strcmp(item, r->name) || (m && !strcmp(item, vip_entry_name(&m->addr, ip))))
			found = true;
		else
			kept = scratch_printf("%s%s%s", kept, *kept ? "," : "", item);
	}
	if (!found && !m)
		return no_member(v, r->name);
	if (!*kept)
		return fail(EXIT_REFUSED,
			    "%s is the last machine of vip %s; use \"xosctl vip del\"", r->name,
			    v->name);
	v->spec.machines = bytes_str(kept);
	return EXIT_OK;
}

/* The planner would give its name and its settings to a machine that is added at that address. */
static bool has_left(const struct grid_vip *v, const struct wire_vip_override *o)
{
	return o->has_addr && !vip_spec_allows(&v->spec, o->name, &o->addr) &&
	       !grid_vip_member(v, o->name);
}

static int set_override(struct grid_vip *v, const struct member_request *r)
{
	const struct wire_vip_member *m = grid_vip_member(v, bytes_str(r->name));
	struct vip_spec *s = &v->spec;
	struct wire_vip_override o = vip_spec_override(s, bytes_str(r->name));
	uint32_t n = 0;

	for (uint32_t i = 0; i < s->overrides_n; i++) {
		if (!bytes_eq(s->overrides[i].name, o.name) &&
		    (r->verb != MEMBER_ADD || !has_left(v, &s->overrides[i])))
			s->overrides[n++] = s->overrides[i];
	}
	if (r->verb != MEMBER_ADD && n == s->overrides_n && !m)
		return no_member(v, r->name);
	/* A deleted member keeps its settings, so that it gets no clients before it leaves. */
	if (r->verb == MEMBER_ADD && (!m || m->leaving))
		o = (struct wire_vip_override){ .name = o.name, .weight = 1 };
	if (r->addr.port || (m && m->has_machine)) {
		o.addr = m ? m->addr : r->addr;
		o.has_addr = true;
	}
	if (r->has_weight)
		o.weight = (uint32_t)r->weight;
	if (r->verb == MEMBER_DRAIN || r->verb == MEMBER_UNDRAIN) {
		o.drain = r->verb == MEMBER_DRAIN;
		o.deadline_s = (uint32_t)r->deadline_s;
		o.has_deadline_s = r->has_deadline;
	}
	if (o.drain || o.weight != 1) {
		if (n == VIP_MEMBERS_MAX)
			return fail(EXIT_REFUSED,
				    "%u machines already have a weight or are drained", n);
		s->overrides[n++] = o;
	}
	s->overrides_n = n;
	return EXIT_OK;
}

static int edit_vip(struct grid_vip *v, const struct member_request *r)
{
	const struct wire_vip_member *m = grid_vip_member(v, bytes_str(r->name));

	if (m && r->addr.port && !xos_addr_eq(&m->addr, &r->addr))
		return fail(
			EXIT_REFUSED,
			"%s has another address; delete the member, and add it when it has left",
			r->name);
	if (r->verb == MEMBER_DEL)
		return del_machine(v, r);
	/* The settings first, because they depend on whether it is a member yet. */
	return set_override(v, r) ?: r->verb == MEMBER_ADD ? add_machine(v, r) : EXIT_OK;
}

static int placement_change(const struct grid_vip *v, struct desired_change *out)
{
	struct buf b =
		buf_of(scratch_alloc(WIRE_VIP_PLACEMENT_SIZE_MAX), WIRE_VIP_PLACEMENT_SIZE_MAX);

	if (vip_placement_encode(&v->placement, &b))
		return fail(EXIT_REFUSED, "cannot encode the members of vip %s", v->name);
	*out = (struct desired_change){
		.kind = VIP_PLACEMENT_KIND,
		.name = v->name,
		.value = buf_bytes(&b),
		.conditional = true,
		.expected = desired_find(v->state, VIP_PLACEMENT_KIND, v->name)->version,
	};
	return EXIT_OK;
}

/* The request is done since @version, in which the vip is @vip. */
struct member_job {
	struct member_request request;
	struct grid_vip vip;
	uint64_t version;
};

static int member_write(void *ctx)
{
	struct member_job *job = ctx;
	const struct member_request *r = &job->request;
	struct grid_vip *v = &job->vip;
	struct desired_change changes[2];
	const struct desired_state *s;
	uint32_t members, n = 1;
	int status = desired_read_latest(&s);

	if (status != EXIT_OK)
		return status;
	if (!grid_vip_select(s, &r->vip, v))
		return fail(
			EXIT_REFUSED,
			"the grid has no vip %s; see \"xosctl vip show\", also for a port in its "
			"name. For one of handoffd.conf that is not imported yet, use "
			"\"xosctl node drain\", and see \"xosctl status\"",
			v->name);
	members = v->placement.n;
	status = edit_vip(v, r) ?:
				  grid_vip_change(v, scratch_alloc(WIRE_VIP_SPEC_SIZE_MAX), changes);
	if (status == EXIT_OK && v->placement.n != members) {
		/* The contact node reports the version of the spec. */
		changes->touch = true;
		status = placement_change(v, &changes[n++]);
	}
	if (status != EXIT_OK)
		return status;
	if (!changes->touch &&
	    !desired_change_alters(changes, desired_find(s, VIP_KIND, v->name))) {
		job->version = v->version;
		return EXIT_OK;
	}
	return desired_write(changes, n, &job->version);
}

static int member_run(struct args *args, enum member_verb verb)
{
	struct member_job job = { .request.verb = verb };
	int status = request_parse(args, &job.request) ?: retry(member_write, &job);

	return status ?:
			grid_vip_await_member(&job.vip, bytes_str(job.request.name), job.version,
					      job.request.wait);
}

int member_add(struct args *args)
{
	return member_run(args, MEMBER_ADD);
}

int member_set(struct args *args)
{
	return member_run(args, MEMBER_SET);
}

int member_drain(struct args *args)
{
	return member_run(args, MEMBER_DRAIN);
}

int member_undrain(struct args *args)
{
	return member_run(args, MEMBER_UNDRAIN);
}

int member_del(struct args *args)
{
	return member_run(args, MEMBER_DEL);
}
