// SPDX-License-Identifier: GPL-2.0-or-later
/* The primary reserves ports before it accepts a specification, and keeps the program's claim current. */
#include "program_impl.h"

#include <stdio.h>
#include <unistd.h>

#include <grid/desired/claims.h>
#include <grid/desired/kinds.h>
#include <vnode/lifecycle/registry.h>

/* Every reservation is conditional on this entry, so two programs cannot get the same port. */
#define SERIAL_KIND "lock"
#define SERIAL_NAME "program-ports"
/* Time for the local copy of the desired state to show an update. */
#define PAUSE_NS    (100 * ENV_MS)
/* A reservation outlasts the latest repetition of its request by this long. */
#define REQUEST_NS  (2 * ENV_SEC)

static const struct desired_state *state_of(const struct vnoded *d)
{
	return desired_current(d->agent.desired);
}

static void updated(void *ctx, int err, struct bytes why)
{
	struct vnoded *d = ctx;

	d->programs.claim_next_ns = vnoded_now(d) + PAUSE_NS;
}

static struct desired_change replacement(const struct vnoded *d, const char *kind, const char *name)
{
	const struct desired_entry *old = desired_find(state_of(d), kind, name);

	return (struct desired_change){ .kind = kind,
					.name = name,
					.value = bytes_str("1"),
					.touch = true,
					.conditional = true,
					.expected = old ? old->version : 0 };
}

/* An empty @value removes the entry. One update runs at a time. */
static void store(struct vnoded *d, const char *kind, const char *name, struct bytes value)
{
	struct desired_change changes[] = { replacement(d, kind, name),
					    replacement(d, SERIAL_KIND, SERIAL_NAME) };
	struct programs *all = &d->programs;

	if (vnoded_now(d) < all->claim_next_ns)
		return;
	changes[0].value = value;
	changes[0].remove = !value.len;
	all->claim_update.done = updated;
	all->claim_update.ctx = d;
	if (!desired_update(d->agent.desired, &all->claim_update, changes, 2))
		all->claim_next_ns = UINT64_MAX;
}

/* Any replica may become the primary, so each counts in full. CPU time can be shared. */
const char *programs_shortage(const struct vnoded *d, uint64_t group, uint64_t memory, uint32_t cpu)
{
	unsigned long long total, others = 0;
	static char why[CLAIM_WHY_SIZE];
	const struct replica *r;
	long cpus = cpu ? sysconf(_SC_NPROCESSORS_ONLN) : 0;

	if (cpu > cpus * 1000) {
		snprintf(why, sizeof(why), "the machine has only %ld CPUs; lower 'cpu'", cpus);
		return why;
	}
	if (!memory)
		return NULL;
	total = (unsigned long long)sysconf(_SC_PHYS_PAGES) *
		(unsigned long long)sysconf(_SC_PAGESIZE);
	cds_list_for_each_entry(r, &d->replicas, node)
		others += r->program && r->id != group ? spec_claimed_memory(&r->program->spec) : 0;
	snprintf(
		why, sizeof(why),
		"the machine has %llu MiB of memory, and other programs with a replica there claim %llu MiB; lower 'memory', or add machines",
		total >> 20, others >> 20);
	return others + memory > total ? why : NULL;
}

const char *programs_admit(const struct vnoded *d, uint64_t group, struct bytes claim)
{
	struct wire_prog_port ports[WIRE_PROG_PORTS_MAX];
	static char why[CLAIM_WHY_SIZE];
	struct wire_prog_claim c;
	const struct replica *r;

	if (claim.len ? wire_set_decode(&wire_prog_claim_set, claim, &c) != 0 :
			!claim_find(state_of(d), listing_name(d->agent.desired, group), &c))
		return NULL;
	cds_list_for_each_entry(r, &d->replicas, node) {
		bool live = r->program && registry_fate(d, r->id) == REGISTRY_LIVE;

		for (uint32_t n = live ? spec_ports(&r->program->spec, ports) : 0; n--;) {
			if (!claim_reserves(&c, ports[n].listen))
				continue;
			snprintf(why, sizeof(why), "port %u is already in use by the program %s",
				 ports[n].listen, replica_name(r));
			return why;
		}
	}
	return programs_shortage(d, group, c.memory, c.cpu);
}

static bool is_reserved(const struct program *p, const struct wire_prog_spec *next)
{
	struct wire_prog_port ports[WIRE_PROG_PORTS_MAX];
	struct wire_prog_claim c;
	bool reserved = claim_find(state_of(p->d), replica_name(p->replica), &c);
	uint8_t memory[CLAIM_SIZE_MAX];

	/* A change that adds no port must not depend on the store. */
	if (!reserved && p->version)
		reserved = !wire_set_decode(&wire_prog_claim_set,
					    claim_encode(0, &p->spec, NULL, memory), &c);
	for (uint32_t n = spec_ports(next, ports); reserved && n--;)
		reserved = !ports[n].listen || claim_reserves(&c, ports[n].listen);
	return reserved;
}

int claim_acquire(struct program *p, const struct wire_prog_spec *next, const char **why)
{
	uint64_t memory = spec_claimed_memory(next);
	static char conflict[CLAIM_WHY_SIZE];
	uint8_t value[CLAIM_SIZE_MAX];
	struct listing l;

	*why = programs_shortage(p->d, p->replica->id,
				 memory > spec_claimed_memory(&p->spec) ? memory : 0,
				 next->cpu > p->spec.cpu ? next->cpu : 0);
	if (*why)
		return -ENOSPC;
	p->requested_until_ns = env_now(p->env) + REQUEST_NS;
	if (is_reserved(p, next))
		return 0;
	if (!registry_of(p->replica, &l))
		return -EAGAIN;
	*why = conflict;
	if ((p->version || !next->shares_ports) &&
	    claim_conflicts(state_of(p->d), l.name, l.where, next, conflict))
		return -EADDRINUSE;
	store(p->d, CLAIM_KIND, l.name,
	      claim_encode(l.group, p->version ? &p->spec : next, next, value));
	return -EAGAIN;
}

static void publish_entry(const struct program *p, const char *kind, struct bytes value)
{
	const struct desired_entry *e =
		desired_find(state_of(p->d), kind, replica_name(p->replica));
	struct listing l;

	if (!bytes_eq(e ? e->value : bytes_str(""), value) && registry_of(p->replica, &l))
		store(p->d, kind, l.name, value);
}

static void publish(const struct program *p)
{
	uint8_t memory[CLAIM_SIZE_MAX];
	char undo[WIRE_PROG_TEXT_MAX];

	publish_entry(p, CLAIM_KIND,
		      p->version ? claim_encode(p->replica->id, &p->spec, NULL, memory) :
				   bytes_str(""));
	if (!p->spec.has_undone)
		return;
	snprintf(undo, sizeof(undo),
		 p->spec.has_tried ? "definition %llu was undone: %.*s" :
				     "definition %llu has failed %.*s",
		 (unsigned long long)p->version - 1, (int)p->spec.undone.len, p->spec.undone.data);
	publish_entry(p, DESIRED_UNDO, bytes_str(undo));
}

static void remove_orphans(struct vnoded *d, const char *kind)
{
	struct wire_prog_claim c;

	desired_for_each(e, state_of(d), kind) {
		if (!claim_find(state_of(d), e->name, &c))
			store(d, kind, e->name, bytes_str(""));
	}
}

void programs_poll_claims(struct vnoded *d)
{
	const struct replica *r;

	if (!desired_fresh(d->agent.desired))
		return;
	cds_list_for_each_entry(r, &d->replicas, node) {
		const struct program *p = r->program;

		if (p && volume_state(p->volume)->term && vnoded_now(d) >= p->requested_until_ns)
			publish(p);
	}
	remove_orphans(d, CLAIM_KIND);
	remove_orphans(d, DESIRED_UNDO);
}
