// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Who has subscribers, and how these nodes hear of a message: the one that
 * publishes tells a few, each with a part of the others to pass it on to. So no
 * node sends more than NEWS_FAN times, whatever number of nodes there are.
 */
#include <pubsub/pubsub_priv.h>

#include <common/net/resp/resp.h>
#include <pubsub/staged.h>

#define LEASE_US (LEASE_NS / 1000)

/* Is it what this node has said of a feed? */
static bool is_own(const struct pubsub *p, const struct wire_pubsub_member *m,
		   const struct pubsub_feed *feed)
{
	return xos_id_eq(&m->id, &p->home.link->self.id) &&
	       (!feed->pattern || bytes_eq(m->pattern, name_bytes(&feed->name)));
}

int members_make(struct pubsub *p, struct bytes old, const struct pubsub_feed *feed, uint32_t count,
		 struct buf *out, bool *changed)
{
	uint64_t now = txn_now(p->home.txns);
	struct wire_pubsub_members list;
	struct wire_pubsub_member m;
	uint32_t n = 0, had = 0;
	size_t pos = 0;

	if (wire_set_decode(&wire_pubsub_members_set, old, &list))
		return -EBADMSG;
	while (wire_pubsub_member_list_next(&list.members, &pos, &m)) {
		if (is_own(p, &m, feed))
			had = m.count;
		else if (m.until > now && n < WIRE_PUBSUB_NODES)
			p->member[n++] = m;
	}
	if (count && n == WIRE_PUBSUB_NODES) {
		p->count.unlisted++;
		/* Who follows a topic and is not told looks for itself. */
		if (feed->pattern)
			return -EUSERS;
		count = had;
	} else if (count) {
		p->member[n] = (struct wire_pubsub_member){
			.id = p->home.link->self.id,
			.addr = p->home.link->self.addr,
			.until = now + LEASE_US,
			.count = count,
			.has_pattern = feed->pattern,
		};
		if (feed->pattern)
			p->member[n].pattern = name_bytes(&feed->name);
		n++;
	}
	*changed = had != count;
	list = (struct wire_pubsub_members){ .members = { .v = p->member, .n = n } };
	if (wire_set_encode(&wire_pubsub_members_set, &list, out))
		return -EUSERS;
	return (int)n;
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

	xassert(n <= WIRE_PUBSUB_NODES);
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
	if (n == WIRE_PUBSUB_NODES) {
		p->count.unlisted++;
		return n;
	}
	p->told[n] = (struct wire_node){ .id = m->id, .addr = m->addr };
	return n + 1;
}

/* This node knows of its own subscribers before the list does. */
static uint32_t member_count(struct pubsub *p, const struct wire_pubsub_member *m,
			     struct bytes topic)
{
	if (!xos_id_eq(&m->id, &p->home.link->self.id))
		return m->count;
	return feed_subscribers(p, m->has_pattern ? m->pattern : topic, m->has_pattern);
}

uint32_t members_find(struct pubsub *p, struct bytes topic, struct bytes members,
		      struct bytes patterns, uint32_t *nodes)
{
	struct bytes lists[] = { members, patterns };
	uint64_t now = txn_now(p->home.txns);
	struct wire_pubsub_members all;
	struct wire_pubsub_member m;
	uint32_t n = 0, subs = 0;

	for (int i = 0; i < (pubsub_is_exact(topic) ? 1 : 2); i++) {
		size_t pos = 0;

		if (wire_set_decode(&wire_pubsub_members_set, lists[i], &all))
			continue;
		while (wire_pubsub_member_list_next(&all.members, &pos, &m)) {
			if (m.until <= now || (i && !resp_glob(m.pattern, topic)))
				continue;
			subs += member_count(p, &m, topic);
			n = told_add(p, n, &m);
		}
	}
	*nodes = n;
	return subs;
}

uint32_t pubsub_subscribers(struct pubsub *p, struct bytes topic, struct bytes members,
			    struct bytes patterns)
{
	uint32_t nodes;

	return members_find(p, topic, members, patterns, &nodes);
}

bool pubsub_pattern_next(struct pubsub *p, struct bytes patterns, size_t *pos,
			 struct bytes *pattern)
{
	struct wire_pubsub_members all;
	struct wire_pubsub_member m;

	if (wire_set_decode(&wire_pubsub_members_set, patterns, &all))
		return false;
	while (wire_pubsub_member_list_next(&all.members, pos, &m)) {
		*pattern = m.pattern;
		if (m.until > txn_now(p->home.txns) && member_count(p, &m, m.pattern))
			return true;
	}
	return false;
}

void members_send(struct pubsub *p, struct bytes topic, struct bytes batch, uint32_t nodes)
{
	struct wire_pubsub_news news = { .grid = ring_grid(p->home.ring), .topic = topic };

	xassert(!wire_set_decode(&wire_pubsub_batch_set, batch, &news.batch));
	/* A value in chunks does not fit in a notification. */
	if (batch.len > DHT_INLINE_MAX)
		news.batch.messages = (struct wire_bytes_list){ 0 };
	p->count.told += nodes;
	news_send(p, &news, p->told, nodes);
}

uint32_t members_tell(struct pubsub *p, const struct outbox *o)
{
	struct bytes topic = name_bytes(&o->topic);
	uint32_t nodes, subs = members_find(p, topic, bytes_of(o->members, o->members_len),
					    bytes_of(p->list, p->list_len), &nodes);

	members_send(p, topic, bytes_of(o->batch, o->batch_len), nodes);
	return subs;
}
