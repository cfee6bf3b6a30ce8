// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * REDIRECT. Behind a load balancer the target is often a client of another node. The messages to
 * it are numbered, and include heartbeats. After a gap the target's whole cache is invalidated. If
 * the two nodes lose contact, the source closes the tracked connection, and the target's node then
 * invalidates the cache.
 */
#include <frontends/redis/push/tracking.h>

/* A redirection from another node, which has been silent for @ticks. */
struct source {
	struct cds_list_head node;
	struct tracker *target;
	uint64_t id;
	uint64_t sequence;
	uint32_t ticks;
};

/* A user may redirect only to its own clients. Redirections form no chain, and so no cycle. */
static struct tracker *target_find(struct redis *r, uint64_t id, struct bytes caller, bool admin)
{
	struct redis_client *c;

	cds_list_for_each_entry(c, &r->clients, node) {
		if (c->id == id && c->authenticated && tracking_redirect(c) <= 0 &&
		    (admin || (!c->admin && bytes_eq(caller, bytes_str(client_user(c))))))
			return tracker_get(c);
	}
	return NULL;
}

/* Until the target is found, all nodes get the first message. Return: false if there is none. */
static bool remote_send(struct tracker *t, struct wire_changes_invalidate m)
{
	struct redirect *to = &t->redirect;
	struct redis *r = t->client->r;

	m.source = to->source;
	m.target = to->id;
	m.caller = bytes_str(client_user(t->client));
	m.admin = t->client->admin;
	if (!to->found) {
		peers_send(r, &wire_changes_invalidate_msg, &m);
		to->asked += peers_list(r, NULL);
		return to->asked;
	}
	m.sequence = ++to->sequence;
	return !ring_link_send(r->config.link, &wire_changes_invalidate_msg, &m, &to->node, true);
}

bool redirect_begin(struct tracker *t, uint64_t id)
{
	struct redis_client *c = t->client;
	struct redirect *to = &t->redirect;

	if (id == to->id && !to->broken)
		return true;
	redirect_end(t);
	if (!id || id == c->id)
		return true;
	redirects_drop(t);
	to->id = id;
	to->local = target_find(c->r, id, bytes_str(client_user(c)), c->admin);
	to->found = to->local;
	if (to->found)
		return true;
	to->source = env_random(c->r->config.env) | 1;
	return remote_send(t, (struct wire_changes_invalidate){ .heartbeat = true });
}

void redirect_end(struct tracker *t)
{
	if (t->redirect.id && !t->redirect.broken)
		tracking_send(t->client);
	if (t->redirect.source)
		remote_send(t, (struct wire_changes_invalidate){ .last = true });
	t->redirect = (struct redirect){ 0 };
}

void redirect_send(struct tracker *t, struct bytes names, bool all)
{
	if (t->redirect.local) {
		invalidate_forwarded(t->redirect.local, names, all);
		return;
	}
	do {
		struct bytes rest = names, part = bytes_of(names.data, 0);
		struct listed_name entry;

		while (names_next(&rest, &entry) && names.len - rest.len <= WIRE_CHANGES_NAMES_LEN)
			part.len = names.len - rest.len;
		remote_send(t, (struct wire_changes_invalidate){ .names = part, .all = !part.len });
		names = part.len ? bytes_of(names.data + part.len, names.len - part.len) : part;
	} while (names.len);
}

static void redirect_break(struct tracker *t)
{
	t->redirect = (struct redirect){ .id = t->redirect.id, .broken = true };
}

static void source_free(struct source *s)
{
	cds_list_del(&s->node);
	free(s);
}

void redirects_drop(struct tracker *t)
{
	struct tracking *all = t->client->r->tracking;
	struct source *s, *next;
	struct tracker *other;

	cds_list_for_each_entry(other, &all->trackers, node) {
		if (other->redirect.local == t)
			redirect_break(other);
	}
	cds_list_for_each_entry_safe(s, next, &all->sources, node) {
		if (s->target == t)
			source_free(s);
	}
}

void redirects_tick(struct redis *r)
{
	struct source *s, *next;
	struct tracker *t;

	cds_list_for_each_entry(t, &r->tracking->trackers, node) {
		if (!t->redirect.source)
			continue;
		if (t->redirect.misses++ < DHT_CHANGES_MISSES) {
			remote_send(t, (struct wire_changes_invalidate){ .heartbeat = true });
			continue;
		}
		redirect_break(t);
		if (!t->starting)
			client_disconnect(t->client);
	}
	cds_list_for_each_entry_safe(s, next, &r->tracking->sources, node) {
		if (s->ticks++ < DHT_CHANGES_MISSES + 2)
			continue;
		invalidate_all(s->target);
		source_free(s);
	}
}

static struct source *source_get(struct redis *r, const struct wire_changes_invalidate *m)
{
	struct tracker *target;
	struct source *s;

	if (r->tracking) {
		cds_list_for_each_entry(s, &r->tracking->sources, node) {
			if (s->id == m->source)
				return s;
		}
	}
	target = target_find(r, m->target, m->caller, m->admin);
	s = target ? malloc(sizeof(*s)) : NULL;
	if (!s)
		return NULL;
	*s = (struct source){ .target = target, .id = m->source };
	cds_list_add_tail(&s->node, &r->tracking->sources);
	return s;
}

static void invalidate_recv(struct redis *r, const struct env_peer *from,
			    const struct wire_changes_invalidate *m)
{
	struct source *s = source_get(r, m);

	if (m->heartbeat)
		ring_link_send(r->config.link, &wire_changes_target_msg,
			       &(struct wire_changes_target){ .source = m->source, .found = s },
			       from, true);
	if (!s)
		return;
	invalidate_forwarded(s->target, m->names, m->all || m->sequence > s->sequence);
	s->sequence = m->sequence + 1;
	s->ticks = 0;
	if (m->last)
		source_free(s);
}

static void target_recv(struct redis *r, const struct env_peer *from,
			const struct wire_changes_target *m)
{
	struct tracker *t;

	cds_list_for_each_entry(t, &r->tracking->trackers, node) {
		struct redirect *to = &t->redirect;

		if (!to->source || to->source != m->source)
			continue;
		if (m->found) {
			to->found = true;
			to->node = *from;
			to->misses = 0;
		} else if (to->found ? xos_id_eq(&to->node.id, &from->id) : !--to->asked) {
			redirect_break(t);
		}
	}
}

bool redirect_recv(struct redis *r, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_changes_invalidate invalidate;
	struct wire_changes_target target;

	if (h->type == WIRE_CHANGES_INVALIDATE &&
	    !wire_changes_invalidate_body_decode(h, &invalidate))
		invalidate_recv(r, from, &invalidate);
	else if (h->type == WIRE_CHANGES_TARGET && r->tracking &&
		 !wire_changes_target_body_decode(h, &target))
		target_recv(r, from, &target);
	else
		return false;
	return true;
}
