// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * How a virtual node comes into being: the vnoded that was asked by a client
 * claims the name, asks the others whether they take part (vn-ask, vn-offer), then has each of
 * them found its replica of the group (vn-found, vn-founded). Whoever becomes
 * the leader orders what the virtual node is.
 */
#include "vnoded.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <grid/desired/machines.h>
#include <vnode/lifecycle/names.h>
#include <vnoded/service/files.h>

#define CREATE_NS (5 * ENV_SEC)
/* Interval of retransmissions: the transport drops messages to a node that was recently down. */
#define RESEND_NS (200 * ENV_MS)
/* Interval at which members are asked whether the service has started. */
#define PROBE_NS  (20 * ENV_MS)
/* The command fails if no majority has responded for this long. */
#define LOST_NS	  (15 * ENV_SEC)

/**
 * struct create - a creation under way
 * @node: in the list of all
 * @d: daemon
 * @client: who asked
 * @seq: number of its request
 * @group: the new group
 * @about: what it will be
 * @members: who takes part
 * @offered: bit of each that made an offer
 * @founded: bit of each that has its replica
 * @started: bit of each whose service has started
 * @outdated: one of them lacks the latest revision of the execution rules
 * @report: the client expects a vctl-created
 * @wait_until_ns: the client waits for the service until then; 0: it does not
 * @placement: NULL if the user named the members
 * @again: they have to be selected again
 * @heard_ns: when each last replied to a probe
 * @claim: of the name
 * @retry: repeats the requests of the current step
 */
struct create {
	struct cds_list_head node;
	struct vnoded *d;
	struct control_client *client;
	uint32_t seq;
	uint64_t group;
	struct vnode_about about;
	struct order_members members;
	uint32_t offered;
	uint32_t founded;
	uint32_t started;
	bool outdated;
	bool report;
	uint64_t wait_until_ns;
	const struct create_placement *placement;
	bool again;
	uint64_t heard_ns[ORDER_VOTERS_MAX];
	struct name_claim claim;
	struct retry retry;
};

static uint8_t room[65536];

/* To a member; what is for this vnoded itself takes no detour over the network. */
static void say(struct vnoded *d, const struct xos_addr *to, struct bytes msg)
{
	const struct env_peer *self = env_uv_self(d->agent.env);
	struct wire_header h;

	if (!xos_addr_eq(to, &self->addr))
		env_send(env_uv_env(d->agent.env), to, ENV_STREAM, msg);
	else if (!wire_header_decode(msg, &h) && !create_recv(d, self, &h))
		member_recv(d, self, &h);
}

#define SAY(d, to, msg, ...)                                \
	do {                                                \
		struct buf _b = buf_of(room, sizeof(room)); \
		struct wire_##msg _m = { __VA_ARGS__ };     \
                                                            \
		xassert(!wire_##msg##_encode(&_m, &_b));    \
		say(d, to, buf_bytes(&_b));                 \
	} while (0)

static void create_free(struct create *c)
{
	retry_stop(&c->retry);
	name_claim_end(&c->claim, false);
	control_client_put(c->client);
	cds_list_del(&c->node);
	c->d->create_count--;
	if (c->placement)
		c->placement->end(c->placement->ctx, c->again);
	free(c);
}

static uint32_t all_of(const struct create *c)
{
	return (1U << c->members.n) - 1;
}

static void create_fail(struct create *c, int err, const struct xos_addr *who, const char *text)
{
	char addr[PLACE_TEXT_MAX];

	if (!c->again)
		control_done(c->client, c->seq, err, "%s %s",
			     desired_place(desired_current(c->d->agent.desired), who, addr), text);
	/* some may have founded their replica: the name shall be free again */
	for (uint32_t i = 0; c->offered == all_of(c) && i < c->members.n; i++)
		SAY(c->d, &c->members.v[i].addr, vn_leave, .group = c->group,
		    .tag = c->members.v[i].tag);
	name_claim_end(&c->claim, true);
	create_free(c);
}

static struct create *create_find(struct vnoded *d, uint64_t group)
{
	struct create *c;

	cds_list_for_each_entry(c, &d->creates, node) {
		if (c->group == group)
			return c;
	}
	return NULL;
}

static int member_at(const struct create *c, const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < c->members.n; i++) {
		if (xos_addr_eq(&c->members.v[i].addr, addr))
			return (int)i;
	}
	return -1;
}

/*
 * The members without a bit in @done, with this vnoded last: its answer comes at once, and may be
 * the last one needed.
 */
static uint32_t self_last(const struct create *c, uint32_t done, struct order_member *out)
{
	const struct xos_addr *self = &env_uv_self(c->d->agent.env)->addr;
	uint32_t n = 0;

	for (int here = 0; here < 2; here++) {
		for (uint32_t i = 0; i < c->members.n; i++) {
			if (!(done & 1U << i) &&
			    xos_addr_eq(&c->members.v[i].addr, self) == (here != 0))
				out[n++] = c->members.v[i];
		}
	}
	return n;
}

/* All offers are there: have the replicas founded. */
static void found_all(struct create *c)
{
	struct order_member to[ORDER_VOTERS_MAX];
	struct wire_vn_member v[ORDER_VOTERS_MAX];
	uint32_t all = self_last(c, 0, to), n;
	struct vnode_about copy = c->about;
	struct wire_vn_about about;
	struct vnoded *d = c->d;
	uint32_t revision = revision_allowed(d, !c->outdated);
	uint64_t group = c->group;

	vnode_about_write(&copy, &about);
	for (uint32_t i = 0; i < all; i++)
		v[i] = (struct wire_vn_member){ .id = to[i].id,
						.addr = to[i].addr,
						.tag = to[i].tag };
	n = self_last(c, c->founded, to);
	for (uint32_t i = 0; i < n; i++)
		SAY(d, &to[i].addr, vn_found, .group = group, .about = about,
		    .members = { .v = v, .n = all }, .has_revision = true, .revision = revision);
}

static void take_offer(struct vnoded *d, const struct env_peer *from, const struct wire_vn_offer *m)
{
	struct create *c = create_find(d, m->group);
	int i = c ? member_at(c, &from->addr) : -1;

	if (i < 0 || c->offered & 1U << i)
		return;
	if (!m->tag) {
		create_fail(c, -EEXIST, &from->addr, "has a virtual node of that name");
		return;
	}
	c->members.v[i].id = from->id;
	c->members.v[i].tag = m->tag;
	c->offered |= 1U << i;
	c->outdated |= m->revision < WIRE_VN_REVISION_MAX;
	if (c->offered == all_of(c))
		found_all(c);
}

static void create_done(struct create *c, int err, const char *text)
{
	if (!replica_by_id(c->d, c->group))
		place_note(c->d, bytes_str(c->about.name), c->group, &c->members);
	if (c->report)
		CONTROL_SAY(c->client, c->seq, vctl_created, .group = c->group, .has_group = true);
	if (err)
		control_done(c->client, c->seq, err, "%s", text);
	else
		control_done(c->client, c->seq, 0, NULL);
	create_free(c);
}

/* Return: false if the creation has ended. */
static bool member_started(struct create *c, uint32_t i, bool started, struct bytes failure)
{
	char text[CONTROL_TEXT_MAX];

	if (failure.len) {
		snprintf(text, sizeof(text),
			 "cannot start the service, so the virtual node was not created: %.*s",
			 (int)failure.len, (const char *)failure.data);
		create_fail(c, -ENOEXEC, &c->members.v[i].addr, text);
		return false;
	}
	c->started |= (uint32_t)started << i;
	if (c->started != all_of(c))
		return true;
	create_done(c, 0, NULL);
	return false;
}

static void take_probe(struct vnoded *d, const struct env_peer *from, const struct wire_vn_probe *m)
{
	const struct replica *r = replica_by_id(d, m->group);
	const char *failure = "";
	bool started = r && replica_started(r, &failure);

	VNODED_SEND(d, &from->addr, vn_probed, .group = m->group, .revision = WIRE_VN_REVISION_MAX,
		    .started = started, .failure = bytes_str(failure), .has_failure = *failure);
}

static void take_probed(struct vnoded *d, const struct env_peer *from,
			const struct wire_vn_probed *m)
{
	struct create *c = create_find(d, m->group);
	int i = c && c->founded == all_of(c) ? member_at(c, &from->addr) : -1;

	revision_probed(d, from, m);
	if (i < 0)
		return;
	c->heard_ns[i] = vnoded_now(d);
	/* A later failure must not delete a virtual node that may have served. */
	if (c->started & 1U << i)
		return;
	member_started(c, (uint32_t)i, m->started, m->failure);
}

/* The members that have not replied to a probe for @silence_ns. */
static uint32_t silent_members(const struct create *c, int self, uint64_t silence_ns)
{
	uint32_t silent = 0;

	for (uint32_t i = 0; i < c->members.n; i++) {
		if ((int)i != self &&
		    retry_expired(&c->retry, &c->members.v[i].addr, c->heard_ns[i], silence_ns))
			silent |= 1U << i;
	}
	return silent;
}

static bool is_majority(const struct create *c, uint32_t members)
{
	return (uint32_t)__builtin_popcount(members) > c->members.n / 2;
}

/* Do not wait for members that have stopped responding. Return: whether the creation has ended. */
static bool end_if_silent(struct create *c, int self)
{
	uint32_t silent = silent_members(c, self, CREATE_NS),
		 lost = silent_members(c, self, LOST_NS);
	bool serves = is_majority(c, c->started & ~silent) && (c->started | silent) == all_of(c);
	char text[CONTROL_TEXT_MAX], addr[PLACE_TEXT_MAX];

	if (!serves && is_majority(c, all_of(c) & ~lost))
		return false;
	desired_place(desired_current(c->d->agent.desired),
		      &c->members.v[__builtin_ctz(serves ? silent : lost)].addr, addr);
	if (serves)
		snprintf(text, sizeof(text), "%s has stopped responding", addr);
	else if (is_majority(c, c->started))
		snprintf(
			text, sizeof(text),
			"the service has started, but no majority responds now, because %s has stopped responding; see 'xosctl vnode show %s'",
			addr, c->about.name);
	else
		snprintf(
			text, sizeof(text),
			"the virtual node exists, but has no majority, because %s has stopped responding;"
			" run 'xosctl vnode delete %s force' and repeat the command",
			addr, c->about.name);
	create_done(c, serves ? -EINPROGRESS : -ETIMEDOUT, text);
	return true;
}

static void await_service(void *ctx)
{
	struct create *c = ctx;
	const struct replica *r = replica_by_id(c->d, c->group);
	int self = member_at(c, &env_uv_self(c->d->agent.env)->addr);
	const char *failure = "";
	bool started = r && replica_started(r, &failure);

	/* A deleted replica never reports a start, and the claim would block the name. */
	if ((self >= 0 && !r) || registry_fate(c->d, c->group) != REGISTRY_LIVE) {
		control_done(
			c->client, c->seq, -ECANCELED,
			"another command has deleted the virtual node, or its replica here, before the service started");
		create_free(c);
		return;
	}
	if (self >= 0 && !member_started(c, (uint32_t)self, started, bytes_str(failure)))
		return;
	if (end_if_silent(c, self))
		return;
	if (vnoded_now(c->d) >= c->wait_until_ns) {
		create_done(c, -EINPROGRESS, "its service is still starting");
		return;
	}
	for (uint32_t i = 0; i < c->members.n; i++) {
		if ((int)i != self)
			SAY(c->d, &c->members.v[i].addr, vn_probe, .group = c->group);
	}
}

static void take_founded(struct vnoded *d, const struct env_peer *from,
			 const struct wire_vn_founded *m)
{
	struct create *c = create_find(d, m->group);
	int i = c ? member_at(c, &from->addr) : -1;

	if (i < 0 || c->founded & 1U << i)
		return;
	if (m->error) {
		create_fail(c, -(int)m->error, &from->addr,
			    m->error == ESHUTDOWN ? "is being retired" :
			    m->error == ENOSPC	  ? "has reached its groups-max" :
						    "cannot create its replica; see its log");
		return;
	}
	c->founded |= 1U << i;
	if (c->founded != all_of(c))
		return;
	if (!c->wait_until_ns) {
		create_done(c, 0, NULL);
		return;
	}
	retry_start(&c->retry, d, PROBE_NS, await_service, c);
}

/* Each request draws a new tag; the requester uses the first offer that it receives. */
static void take_ask(struct vnoded *d, const struct env_peer *from, const struct wire_vn_ask *m)
{
	bool free = !replica_by_name(d, m->name) && !replica_by_id(d, m->group);

	SAY(d, &from->addr, vn_offer, .group = m->group,
	    .tag = free ? env_random(env_uv_env(d->agent.env)) | 1 : 0, .has_revision = true,
	    .revision = WIRE_VN_REVISION_MAX);
}

static void take_found(struct vnoded *d, const struct env_peer *from, const struct wire_vn_found *m)
{
	struct order_members members = { .n = 0 };
	struct wire_vn_member v;
	uint64_t tag = 0;
	size_t pos = 0;
	int err = -EINVAL;

	while (wire_vn_member_list_next(&m->members, &pos, &v)) {
		members.v[members.n++] = (struct order_member){
			.id = v.id, .addr = v.addr, .tag = v.tag, .roles = ORDER_VOTER
		};
		if (xos_id_eq(&v.id, &d->agent.id))
			tag = v.tag;
	}
	if (tag)
		err = replica_found(d, m->group, tag, &members, &m->about, m->revision);
	SAY(d, &from->addr, vn_founded, .group = m->group, .error = (uint32_t)-err);
}

bool create_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_vn_ask ask;
		struct wire_vn_offer offer;
		struct wire_vn_found found;
		struct wire_vn_founded founded;
		struct wire_vn_probe probe;
		struct wire_vn_probed probed;
	} m;

	if (h->type == WIRE_VN_ASK && !wire_vn_ask_body_decode(h, &m.ask))
		take_ask(d, from, &m.ask);
	else if (h->type == WIRE_VN_OFFER && !wire_vn_offer_body_decode(h, &m.offer))
		take_offer(d, from, &m.offer);
	else if (h->type == WIRE_VN_FOUND && !wire_vn_found_body_decode(h, &m.found))
		take_found(d, from, &m.found);
	else if (h->type == WIRE_VN_FOUNDED && !wire_vn_founded_body_decode(h, &m.founded))
		take_founded(d, from, &m.founded);
	else if (h->type == WIRE_VN_PROBE && !wire_vn_probe_body_decode(h, &m.probe))
		take_probe(d, from, &m.probe);
	else if (h->type == WIRE_VN_PROBED && !wire_vn_probed_body_decode(h, &m.probed))
		take_probed(d, from, &m.probed);
	else
		return false;
	return true;
}

static void ask_all(struct create *c, struct bytes name)
{
	struct order_member to[ORDER_VOTERS_MAX];
	uint32_t n = self_last(c, c->offered, to);
	struct vnoded *d = c->d;
	uint64_t group = c->group;

	for (uint32_t i = 0; i < n; i++)
		SAY(d, &to[i].addr, vn_ask, .group = group, .name = name);
}

static void resend(void *ctx)
{
	struct create *c = ctx;
	bool founding = c->offered == all_of(c);
	uint32_t first = (uint32_t)__builtin_ctz(~(founding ? c->founded : c->offered));

	if (retry_expired(&c->retry, NULL, 0, CREATE_NS)) {
		/* Replicas that exist may have served, and a name that was deleted must stay so. */
		c->again = c->placement && !c->placement->last && !founding &&
			   registry_fate(c->d, c->group) == REGISTRY_LIVE;
		create_fail(c, -ETIMEDOUT, &c->members.v[first].addr,
			    "does not respond; check that its vnoded is running and reachable");
		return;
	}
	if (founding)
		found_all(c);
	else
		ask_all(c, bytes_str(c->about.name));
}

static struct create *create_new(struct vnoded *d, struct control_client *client,
				 const struct wire_vctl_create *m)
{
	struct create *c = calloc(1, sizeof(*c));
	struct xos_addr addr;
	size_t pos = 0;

	xassert(c);
	c->d = d;
	c->client = control_client_get(client);
	c->seq = m->seq;
	c->report = m->report;
	if (m->wait_ms)
		c->wait_until_ns = env_now(env_uv_env(d->agent.env)) + m->wait_ms * ENV_MS;
	c->group = env_random(env_uv_env(d->agent.env)) | 1;
	vnode_about_read(&m->about, &c->about);
	cds_list_add_tail(&c->node, &d->creates);
	d->create_count++;
	while (wire_addr_list_next(&m->members, &pos, &addr) && c->members.n < ORDER_VOTERS_MAX)
		c->members.v[c->members.n++] =
			(struct order_member){ .addr = addr, .roles = ORDER_VOTER };
	return c;
}

static void claimed(void *ctx, int err, const char *why)
{
	struct create *c = ctx;

	if (err) {
		c->again = c->claim.drained;
		if (!c->again)
			control_done(c->client, c->seq, err, "%s", why);
		name_claim_end(&c->claim, true);
		create_free(c);
		return;
	}
	retry_start(&c->retry, c->d, RESEND_NS, resend, c);
}

static void claim_name(struct create *c, const struct create_placement *placement)
{
	struct listing *l = &c->claim.listing;

	c->placement = placement;
	if (placement)
		*l = *placement->listing;
	memcpy(l->name, c->about.name, sizeof(l->name));
	l->group = c->group;
	listing_set_members(l, &c->members);
	c->claim.done = claimed;
	c->claim.ctx = c;
	name_claim(c->d, &c->claim);
}

static bool named_twice(const struct wire_addr_list *members)
{
	struct xos_addr v[WIRE_VN_MEMBERS_MAX], addr;
	uint32_t n = 0;
	size_t pos = 0;

	while (wire_addr_list_next(members, &pos, &addr) && n < WIRE_VN_MEMBERS_MAX) {
		for (uint32_t i = 0; i < n; i++) {
			if (xos_addr_eq(&v[i], &addr))
				return true;
		}
		v[n++] = addr;
	}
	return false;
}

static bool is_member(struct vnoded *d, const struct wire_addr_list *members)
{
	const struct xos_addr *self = &env_uv_self(d->agent.env)->addr;
	struct xos_addr addr;
	size_t pos = 0;

	while (wire_addr_list_next(members, &pos, &addr)) {
		if (xos_addr_eq(&addr, self))
			return true;
	}
	return false;
}

void create_from_client(struct vnoded *d, struct control_client *client,
			const struct wire_vctl_create *m, const struct create_placement *placement)
{
	int err = files_prepare(d, m->about.path, NULL);
	const char *obstacle = vnode_fresh_obstacle(m->about.policy, WIRE_VN_REVISION_MAX);

	if (m->about.fresh_entropy && obstacle) {
		control_done(client, m->seq, -EINVAL, "%s", obstacle);
	} else if (m->about.policy == WIRE_VN_POLICY_PROGRAM &&
		   (!placement || !control_client_admin(client))) {
		control_done(client, m->seq, -EPERM, PROGRAM_ADMINS_ONLY);
	} else if (!m->members.n) {
		control_done(client, m->seq, -EINVAL, "a virtual node has 1 to 7 members");
	} else if (named_twice(&m->members)) {
		control_done(client, m->seq, -EINVAL, "a member is named twice");
	} else if (err == -EINVAL || (err && is_member(d, &m->members))) {
		control_done(client, m->seq, err, "%s", files_explain(d, m->about.path, err));
	} else if (replica_by_name(d, m->about.name)) {
		control_done(client, m->seq, -EEXIST, "a virtual node of that name exists already");
	} else if (d->create_count == VNODED_CREATES_MAX) {
		control_done(client, m->seq, -EBUSY,
			     "%d virtual nodes are being created; try again", VNODED_CREATES_MAX);
	} else {
		claim_name(create_new(d, client, m), placement);
		return;
	}
	if (placement)
		placement->end(placement->ctx, false);
}

void creates_end(struct vnoded *d)
{
	struct create *c, *next;

	cds_list_for_each_entry_safe(c, next, &d->creates, node)
		create_free(c);
}
