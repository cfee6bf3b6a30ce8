// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Decisions of a host (LSA, semi-active) on their way into the log. The host holds each
 * reply back until the decisions that it rests on are there: otherwise a client
 * could see a state that no other replica can rebuild.
 */
#include "vnode_impl.h"

/* Entries with decisions on their way at once; more wait and travel together. */
#define OUT_MAX 2

/* Values of the first @n decisions that have one, to @out. Return: how many. */
static uint32_t values_of(const struct vnode *v, uint32_t n, uint64_t *out)
{
	uint32_t values = 0;

	for (uint32_t i = 0; i < n; i++) {
		if (!v->decisions.v[0][i])
			out[values++] = v->decisions.v[3][i];
	}
	return values;
}

void decisions_flush(struct vnode *v)
{
	uint64_t values[WIRE_VH_DECISIONS_MAX];
	uint32_t n;

	while (v->leader && v->decisions.n && v->decisions.out < OUT_MAX) {
		n = v->decisions.n < WIRE_VH_DECISIONS_MAX ? v->decisions.n : WIRE_VH_DECISIONS_MAX;
		if (!PROPOSE(v, vn_decisions, .since = v->host.switch_index,
			     .mutexes = { .v = v->decisions.v[0], .n = n },
			     .threads = { .v = v->decisions.v[1], .n = n },
			     .requests = { .v = v->decisions.v[2], .n = n },
			     .values = { .v = values, .n = values_of(v, n, values) }))
			return;
		v->decisions.out++;
		v->decisions.n -= n;
		for (int i = 0; i < 4; i++)
			memmove(v->decisions.v[i], v->decisions.v[i] + n,
				v->decisions.n * sizeof(v->decisions.v[i][0]));
	}
}

void decisions_take(struct vnode *v, const struct wire_vh_decisions *m)
{
	size_t a = 0, b = 0, c = 0, d = 0;
	uint64_t mutex, thread, request, value = 0;

	while (wire_u64_list_next(&m->mutexes, &a, &mutex) &&
	       wire_u64_list_next(&m->threads, &b, &thread) &&
	       wire_u64_list_next(&m->requests, &c, &request)) {
		if (v->decisions.n == VNODE_DECISIONS_MAX) {
			complain(
				v,
				"%s: the log cannot keep up with the leader's decisions; use the scheduler sat or the policy active",
				v->about.name);
			host_restart(v);
			return;
		}
		if (!limit_events(v, kept_find(v, request), VNODE_EVENTS_MAX))
			return;
		v->decisions.v[0][v->decisions.n] = mutex;
		v->decisions.v[1][v->decisions.n] = thread;
		v->decisions.v[2][v->decisions.n] = request;
		if (!mutex && !wire_u64_list_next(&m->values, &d, &value))
			value = 0;
		v->decisions.v[3][v->decisions.n++] = value;
	}
	if (MUTANT(vnode_stable_early))
		HOST_SEND(v, vh_stable,
			  .count = v->decisions.stable + v->decisions.n + VNODE_DECISIONS_MAX);
	decisions_flush(v);
}

void decisions_applied(struct vnode *v, uint32_t n)
{
	if (v->decisions.out)
		v->decisions.out--;
	v->decisions.stable += n;
	HOST_SEND(v, vh_stable, .count = v->decisions.stable);
	decisions_flush(v);
}

void decisions_forget(struct vnode *v)
{
	v->host.decides = false;
	v->decisions.n = 0;
	v->decisions.lost += v->decisions.out;
	v->decisions.out = 0;
	v->decisions.stable = 0;
	v->starved = 0;
}
