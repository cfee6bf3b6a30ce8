// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * An index of this node's patterns by their anchors: the literal bytes at the start and at the
 * end. The lengths of the two are a pattern's shape. A name needs one lookup for each shape in use.
 */
#include <pubsub/feed/feed.h>

#include <common/base/minmax.h>
#include <common/base/glob.h>

#define ANCHOR_HEAD_MAX 127
#define ANCHOR_TAIL_MAX 31

struct shape {
	uint16_t head;
	uint16_t tail;
	uint32_t patterns;
};

/* Not a struct index: any number of patterns may have the same anchors, and each leaves in constant time. */
struct patterns {
	uint32_t mask;
	uint32_t shapes;
	struct shape shape[(ANCHOR_HEAD_MAX + 1) * (ANCHOR_TAIL_MAX + 1)];
	struct cds_hlist_head bucket[];
};

static bool is_special(uint8_t c)
{
	return c && strchr("*?[]\\", c);
}

static struct shape shape_of(const struct pubsub_feed *f)
{
	struct shape s = { .head = (uint16_t)min_u64(glob_start(feed_name(f)).len,
						     ANCHOR_HEAD_MAX) };

	while (s.tail < f->len && !is_special(f->name[f->len - s.tail - 1]) &&
	       s.tail < ANCHOR_TAIL_MAX)
		s.tail++;
	/* A class that is not closed extends to the end. */
	if (memchr(f->name, '[', f->len))
		s.tail = 0;
	return s;
}

static bool shape_eq(struct shape a, struct shape b)
{
	return a.head == b.head && a.tail == b.tail;
}

static struct shape *shape_get(struct patterns *all, const struct pubsub_feed *f)
{
	struct shape want = shape_of(f), *s = all->shape;

	while (s < all->shape + all->shapes && !shape_eq(*s, want))
		s++;
	if (s == all->shape + all->shapes)
		all->shape[all->shapes++] = want;
	return s;
}

static struct cds_hlist_head *bucket_of(struct pubsub *p, const struct shape *s, struct bytes name)
{
	uint64_t hash = pubsub_hash(p, bytes_of(name.data, s->head));

	if (s->tail)
		hash += 3 * pubsub_hash(p, bytes_of(name.data + name.len - s->tail, s->tail));
	return &p->patterns->bucket[hash & p->patterns->mask];
}

void patterns_add(struct pubsub *p, struct pubsub_feed *f)
{
	struct shape *s = shape_get(p->patterns, f);

	s->patterns++;
	cds_hlist_add_head(&f->by_anchor, bucket_of(p, s, feed_name(f)));
}

void patterns_remove(struct pubsub *p, struct pubsub_feed *f)
{
	struct shape *s = shape_get(p->patterns, f);

	cds_hlist_del(&f->by_anchor);
	if (!--s->patterns)
		*s = p->patterns->shape[--p->patterns->shapes];
}

struct pubsub_feed *patterns_next(struct pubsub *p, struct bytes name, struct pattern_walk *walk)
{
	const struct shape *shape = p->patterns->shape;

	while (walk->next || walk->shapes_done < p->patterns->shapes) {
		struct pubsub_feed *f;

		if (!walk->next) {
			const struct shape *s = &shape[walk->shapes_done++];

			if (s->head <= name.len && s->tail <= name.len)
				walk->next = bucket_of(p, s, name)->next;
			continue;
		}
		f = cds_list_entry(walk->next, struct pubsub_feed, by_anchor);
		walk->next = walk->next->next;
		/* Two shapes may lead to the same bucket. */
		if (resp_glob(feed_name(f), name) &&
		    shape_eq(shape_of(f), shape[walk->shapes_done - 1]))
			return f;
	}
	return NULL;
}

uint32_t patterns_count(struct pubsub *p, struct bytes name)
{
	struct pattern_walk walk = { 0 };
	const struct pubsub_feed *f;
	uint32_t n = 0;

	while ((f = patterns_next(p, name, &walk)))
		n += f->subs_n;
	return n;
}

/* Replace an alias with the name that it stands for. Return: false if that is unknown. */
static bool name_resolve(struct pubsub *p, struct bytes *topic)
{
	const struct pubsub_feed *f;

	if (!pubsub_is_alias(*topic))
		return true;
	f = feed_find(p, *topic, false);
	if (!f || !f->channel.data)
		return false;
	*topic = buf_bytes(&f->channel);
	return true;
}

uint64_t patterns_since(struct pubsub *p, struct bytes topic)
{
	const struct pubsub_feed *f = listing_oldest(p);
	struct pattern_walk walk = { 0 };
	uint64_t time = UINT64_MAX;

	if (!f || !pubsub_patterns_apply(topic))
		return time;
	if (!name_resolve(p, &topic))
		return f->time;
	while ((f = patterns_next(p, topic, &walk)))
		time = min_u64(time, f->time);
	return time;
}

void patterns_lost(struct pubsub *p, struct bytes topic, uint64_t time)
{
	struct pattern_walk walk = { 0 };
	struct pubsub_feed *f;

	p->count.lost++;
	if (!pubsub_patterns_apply(topic))
		return;
	if (!topic.len || !name_resolve(p, &topic)) {
		cds_list_for_each_entry(f, listing_patterns(p), queued) {
			if (f->time < time)
				subs_lost(f);
		}
		return;
	}
	while ((f = patterns_next(p, topic, &walk))) {
		if (f->time < time)
			subs_lost(f);
	}
}

size_t patterns_arena_size(const struct pubsub_config *cfg)
{
	return sizeof(struct patterns) + feed_buckets(cfg) * sizeof(struct cds_hlist_head);
}

void patterns_init(struct pubsub *p, struct arena *arena)
{
	p->patterns = arena_alloc(arena, patterns_arena_size(&p->cfg));
	p->patterns->mask = feed_buckets(&p->cfg) - 1;
}
