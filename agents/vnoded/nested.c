// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Calls that services make of other virtual nodes. The vnoded that leads the caller asks
 * until it knows what became of the call, as long as a request may take. To ask again
 * does no harm: the call has a name that whoever is called remembers.
 */
#include "vnoded.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>

#define AGAIN_NS      (20 * ENV_MS)
/* A search takes at least this long to fail: the callee may just be created or moved. */
#define NOT_FOUND_NS  (2 * ENV_SEC)
/* The longest round of a search, and how long a silent peer is waited for. */
#define ROUND_MAX_NS  ENV_SEC
#define SEARCH_MAX_NS (60 * ENV_SEC)

/**
 * struct search - the search for a callee, in rounds of queries
 * @start_ns: when it began, 0 if there is none
 * @round_ns: when the current round began
 * @next_ns: when the next one is due
 * @ticket: identifies the answers to the current round
 * @open: its queries that no peer has denied
 */
struct search {
	uint64_t start_ns;
	uint64_t round_ns;
	uint64_t next_ns;
	uint64_t ticket;
	uint32_t open;
};

/**
 * struct nested - a call under way
 * @node: in the list of all
 * @d: daemon
 * @caller: group whose request calls
 * @q: the call; its texts are in @memory
 * @name: of the virtual node that is called
 * @call: it is being asked, or NULL
 * @begins: call_begin() did not return yet
 * @over: it ended meanwhile
 * @search: for the callee
 * @max_ns: how long it may take, 0 for any time
 * @timer: asks, again
 * @end: its time is up
 * @memory: texts
 */
struct nested {
	struct cds_list_head node;
	struct vnoded *d;
	uint64_t caller;
	struct call_request q;
	struct bytes name;
	struct call *call;
	bool begins;
	bool over;
	struct search search;
	uint64_t max_ns;
	struct env_timer timer;
	struct env_timer end;
	uint8_t memory[];
};

static struct env *env_of(const struct nested *n)
{
	return env_uv_env(n->d->agent.env);
}

static void nested_free(struct nested *n)
{
	env_timer_cancel(env_of(n), &n->timer);
	env_timer_cancel(env_of(n), &n->end);
	if (n->call)
		call_cancel(n->call);
	n->call = NULL;
	if (n->begins) {
		n->over = true;
		return;
	}
	cds_list_del(&n->node);
	free(n);
}

/* Say what it came to. The log may not take it now: then it is asked for again. */
static void settle(struct nested *n, const struct wire_vn_answer *a)
{
	struct replica *r = replica_by_id(n->d, n->caller);
	const struct wire_vh_caller *self = &n->q.chain.v[n->q.chain.n - 1];
	struct vnode_return m = { .request = self->request,
				  .thread = self->thread,
				  .wait = self->wait,
				  .result = a->result,
				  .error = a->error,
				  .data = a->data };

	if (!r || vnode_returned(r->core, &m))
		nested_free(n);
	else
		env_timer_set(env_of(n), &n->timer, AGAIN_NS);
}

static void done(void *ctx, const struct wire_vn_answer *a)
{
	struct nested *n = ctx;
	bool known = a->result == WIRE_VN_RESULT_OK || a->result == WIRE_VN_RESULT_FAILED ||
		     a->result == WIRE_VN_RESULT_BAD;

	n->call = NULL;
	/* The callee may have moved. */
	n->search.start_ns = env_now(env_of(n));
	if (known)
		settle(n, a);
	else
		env_timer_set(env_of(n), &n->timer, AGAIN_NS);
}

/* The group that has this name, 0 while it is not known. */
static uint64_t group_of(struct nested *n)
{
	struct replica *r = replica_by_name(n->d, n->name);
	struct place *p = r ? NULL : place_by_name(n->d, n->name);

	if (p && (!n->search.start_ns || place_choose(p, n->search.start_ns)))
		return p->group;
	return r ? r->id : 0;
}

/* Silence does not show that the callee is absent, and an earlier attempt may have executed. */
static void search(struct nested *n)
{
	struct place *stale = place_by_name(n->d, n->name);
	uint64_t now = env_now(env_of(n)), age;
	struct search *s = &n->search;

	if (!s->start_ns)
		s->start_ns = now;
	age = now - s->start_ns;
	if (s->round_ns >= s->start_ns + NOT_FOUND_NS && !s->open && !replica_unnamed(n->d)) {
		if (stale)
			place_forget(n->d, stale);
		settle(n, &(struct wire_vn_answer){ .result = WIRE_VN_RESULT_NO_GROUP });
		return;
	}
	if (age > SEARCH_MAX_NS) {
		settle(n, &(struct wire_vn_answer){ .result = WIRE_VN_RESULT_UNKNOWN });
		return;
	}
	if (now >= s->next_ns) {
		s->round_ns = now;
		s->next_ns = now + (age / 8 < ROUND_MAX_NS ? age / 8 : ROUND_MAX_NS);
		s->ticket = env_random(env_of(n)) | 1;
		s->open = place_ask(n->d, n->name, s->ticket);
	}
	env_timer_set(env_of(n), &n->timer, AGAIN_NS);
}

bool nested_denied(struct vnoded *d, const struct wire_vn_answer *a)
{
	struct nested *n;

	if (a->result != WIRE_VN_RESULT_NO_GROUP)
		return false;
	cds_list_for_each_entry(n, &d->nested, node) {
		if (n->search.open && n->search.ticket == a->ticket) {
			n->search.open--;
			return true;
		}
	}
	return false;
}

static void ask(void *ctx)
{
	struct nested *n = ctx;
	struct call *call;

	n->q.group = group_of(n);
	if (!n->q.group) {
		search(n);
		return;
	}
	n->search = (struct search){ 0 };
	n->begins = true;
	call = call_begin(n->d, &n->q, done, n);
	n->begins = false;
	if (n->over)
		nested_free(n);
	else
		n->call = call;
}

static void time_up(void *ctx)
{
	struct wire_vn_answer unknown = { .result = WIRE_VN_RESULT_UNKNOWN };
	struct nested *n = ctx;

	if (n->call)
		call_cancel(n->call);
	n->call = NULL;
	env_timer_cancel(env_of(n), &n->timer);
	env_timer_set(env_of(n), &n->end, AGAIN_NS);
	settle(n, &unknown);
}

static struct bytes copy(uint8_t **at, struct bytes from)
{
	struct bytes to = bytes_of(*at, from.len);

	if (from.len)
		memcpy(*at, from.data, from.len);
	*at += from.len;
	return to;
}

/* From inside the container: nothing may come back before that has returned. */
void nested_begin(struct vnoded *d, uint64_t group, const struct vnode_call *c)
{
	struct replica *r = replica_by_id(d, group);
	struct nested *n = calloc(1, sizeof(*n) + c->node.len + c->operation.len + c->args.len);
	uint8_t *at;

	xassert(n && r && c->callers_n <= WIRE_VH_CALLERS_MAX);
	at = n->memory;
	n->d = d;
	n->caller = group;
	n->name = copy(&at, c->node);
	n->q.kind = CALL_REQUEST;
	n->q.operation = copy(&at, c->operation);
	n->q.args = copy(&at, c->args);
	memcpy(n->q.chain.v, c->callers, c->callers_n * sizeof(c->callers[0]));
	n->q.chain.n = c->callers_n;
	n->q.chain.ended_before = c->ended_before;
	n->max_ns = vnode_about(r->core)->time_max_ms * ENV_MS;
	n->timer = (struct env_timer){ .fire = ask, .ctx = n };
	n->end = (struct env_timer){ .fire = time_up, .ctx = n };
	cds_list_add_tail(&n->node, &d->nested);
	env_timer_set(env_of(n), &n->timer, 0);
	if (n->max_ns)
		env_timer_set(env_of(n), &n->end, n->max_ns);
}

void nested_end_all(struct vnoded *d)
{
	struct nested *n, *next;

	cds_list_for_each_entry_safe(n, next, &d->nested, node)
		nested_free(n);
}
