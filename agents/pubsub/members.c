// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Who has subscribers, and how these nodes hear of a message: the one that
 * publishes tells a few, each with a part of the others to pass it on to. So no
 * node sends more than NEWS_FAN times, whatever number of nodes there are.
 */
#include <pubsub/feed/feed.h>

#include <common/base/glob.h>

bool member_is_own(const struct pubsub *p, const struct wire_pubsub_member *m)
{
	return xos_id_eq(&m->id, &p->home.link->self.id);
}

int members_others(struct pubsub *p, struct bytes stored, struct wire_pubsub_members *list,
		   struct wire_pubsub_member *own)
{
	uint64_t now = txn_now(p->home.txns);
	struct wire_pubsub_member m;
	uint32_t n = 0;
	size_t pos = 0;

	*own = (struct wire_pubsub_member){ 0 };
	if (wire_set_decode(&wire_pubsub_members_set, stored, list))
		return -EBADMSG;
	while (wire_pubsub_member_list_next(&list->members, &pos, &m)) {
		if (member_is_own(p, &m))
			*own = m;
		else if (m.until > now && n < WIRE_PUBSUB_NODES)
			p->member[n++] = m;
	}
	list->members = (struct wire_pubsub_member_list){ .v = p->member, .n = n };
	return 0;
}

struct wire_pubsub_member *members_add_own(struct pubsub *p, struct wire_pubsub_members *list,
					   uint32_t count, uint64_t lease_ns)
{
	xassert(list->members.n < WIRE_PUBSUB_NODES);
	p->member[list->members.n] =
		(struct wire_pubsub_member){ .id = p->home.link->self.id,
					     .addr = p->home.link->self.addr,
					     .until = txn_now(p->home.txns) + lease_ns / 1000,
					     .count = count,
					     .session = p->session };
	return &p->member[list->members.n++];
}

uint64_t members_until(struct bytes list)
{
	struct wire_pubsub_members all;
	struct wire_pubsub_member m;
	uint64_t until = UINT64_MAX;
	size_t pos = 0;

	if (wire_set_decode(&wire_pubsub_members_set, list, &all))
		return 0;
	while (wire_pubsub_member_list_next(&all.members, &pos, &m)) {
		if (m.until < until)
			until = m.until;
	}
	return until;
}

void news_send(struct pubsub *p, struct wire_pubsub_news *news, const struct wire_node *to,
	       uint32_t n)
{
	uint32_t fan = n < NEWS_FAN ? n : NEWS_FAN, rest = n - fan;

	xassert(n <= CAA_ARRAY_SIZE(p->told));
	for (uint32_t i = 0; i < fan; i++) {
		uint32_t from = fan + i * rest / fan, end = fan + (i + 1) * rest / fan;
		struct env_peer peer = { .id = to[i].id, .addr = to[i].addr };

		news->pass = (struct wire_node_list){ .v = to + from, .n = end - from };
		ring_link_send(p->home.link, &wire_pubsub_news_msg, news, &peer, true);
	}
}

/* A node is told once, whatever it has subscribers of. Returns how many there are now. */
static uint32_t told_add(struct pubsub *p, uint32_t n, const struct wire_pubsub_member *m)
{
	for (uint32_t i = 0; i < n; i++) {
		if (xos_id_eq(&p->told[i].id, &m->id))
			return n;
	}
	xassert(n < CAA_ARRAY_SIZE(p->told));
	p->told[n] = (struct wire_node){ .id = m->id, .addr = m->addr };
	return n + 1;
}

/* For its first LEASE_NS an entry needs no session, which a cached list may not have yet. */
static bool member_is_live(struct pubsub *p, const struct wire_pubsub_member *m,
			   const struct wire_pubsub_members *patterns)
{
	uint64_t now = txn_now(p->home.txns);
	struct wire_pubsub_member s;
	size_t pos = 0;

	if (m->until <= now)
		return false;
	if (!m->has_session || m->until - now > (LONG_LEASE_NS - LEASE_NS) / 1000)
		return true;
	while (wire_pubsub_member_list_next(&patterns->members, &pos, &s)) {
		if (!s.has_pattern && xos_id_eq(&s.id, &m->id))
			return s.until > now && s.session == m->session;
	}
	return false;
}

bool member_matches(struct pubsub *p, const struct wire_pubsub_member *m, struct bytes topic,
		    struct bytes name)
{
	return m->has_pattern && pubsub_patterns_apply(topic) && resp_glob(m->pattern, name) &&
	       m->until > txn_now(p->home.txns);
}

/* This node knows of its own subscribers before the list does. */
static uint32_t member_count(struct pubsub *p, const struct wire_pubsub_member *m,
			     struct bytes name)
{
	const struct pubsub_feed *f;

	if (!member_is_own(p, m))
		return m->count;
	if (m->has_covers)
		return patterns_count(p, name);
	f = feed_find(p, m->has_pattern ? m->pattern : name, m->has_pattern);
	return f ? f->subs_n : 0;
}

/* A damaged list counts as empty. */
static struct wire_pubsub_members members_of(struct bytes stored)
{
	struct wire_pubsub_members list;

	return wire_set_decode(&wire_pubsub_members_set, stored, &list) ?
		       (struct wire_pubsub_members){ 0 } :
		       list;
}

void members_find(struct pubsub *p, struct audience *a)
{
	struct wire_pubsub_members members = members_of(a->members),
				   patterns = members_of(a->patterns);
	struct wire_pubsub_member m;

	for (size_t pos = 0; wire_pubsub_member_list_next(&members.members, &pos, &m);) {
		if (!member_is_live(p, &m, &patterns))
			continue;
		a->subscribers += member_count(p, &m, a->topic);
		a->nodes = told_add(p, a->nodes, &m);
	}
	for (size_t pos = 0;
	     a->name.data && wire_pubsub_member_list_next(&patterns.members, &pos, &m);) {
		if (!member_matches(p, &m, a->topic, a->name))
			continue;
		a->subscribers += member_count(p, &m, a->name);
		a->nodes = told_add(p, a->nodes, &m);
	}
}

uint32_t pubsub_subscribers(struct pubsub *p, struct bytes topic, struct bytes name,
			    struct bytes members, struct bytes patterns)
{
	struct audience a = {
		.topic = topic, .name = name, .members = members, .patterns = patterns
	};

	members_find(p, &a);
	return a.subscribers;
}

uint32_t pubsub_pattern_next(struct pubsub *p, struct bytes patterns, size_t *pos,
			     struct bytes *pattern)
{
	struct wire_pubsub_members all = members_of(patterns);
	struct wire_pubsub_member m;

	while (wire_pubsub_member_list_next(&all.members, pos, &m)) {
		uint32_t n = m.has_covers ? m.covers : 1;

		if (member_is_own(p, &m))
			n = m.has_covers ? listing_covers(p) : !!feed_find(p, m.pattern, true);
		*pattern = m.pattern;
		if (n && m.has_pattern && m.until > txn_now(p->home.txns))
			return n;
	}
	return 0;
}

void members_send(struct pubsub *p, const struct audience *a, const struct wire_pubsub_batch *batch,
		  uint64_t stamp, uint64_t previous)
{
	struct wire_pubsub_news news = { .grid = ring_grid(p->home.ring),
					 .topic = a->topic,
					 .batch = *batch,
					 .stamp = stamp,
					 .has_stamp = true,
					 .previous = previous,
					 .has_previous = true,
					 .origin = pubsub_origin(p),
					 .has_origin = true,
					 .serial = ++p->notifications,
					 .has_serial = true };

	p->count.told += a->nodes;
	news_send(p, &news, p->told, a->nodes);
}
