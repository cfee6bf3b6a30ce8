// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Finds the topics that match a pattern of this node although no notification has arrived for them.
 * The node scans the items of the topics. If there are many, it relies on the change stream of
 * fetch.c, and scans only after that was interrupted.
 *
 * The messages of an untracked topic are due if they are later than both the pattern and the
 * watermark, which is the time of the newest message of any discarded feed.
 */
#include <pubsub/feed/feed.h>

#include <kv/api/changes.h>

/* The time in which a change stream notices that it has lost a report. */
#define STREAM_LAG_NS ((DHT_CHANGES_MISSES + 2) * DHT_CHANGES_TICK_NS)
/* The pause after a scan grows by this multiple of its duration. */
#define REST_TIMES    4

/**
 * struct discovery - the state
 * @watermark: see above
 * @discarded_ns: the last notification of any feed that was discarded since the last check
 * @checked_ns: all topics that changed before this time have been found
 * @began_ns: start of the scan
 * @due_ns: the earliest start of the next one
 * @topics: items that it has read
 * @many: a scan has read too many to be repeated periodically
 * @streamed: the change stream has been complete since @began_ns
 * @aliases: the scan has reached the aliases, which any pattern may match
 * @get: reads a page
 * @from: its first key
 * @to: the key after the range
 */
struct discovery {
	uint64_t watermark;
	uint64_t discarded_ns;
	uint64_t checked_ns;
	uint64_t began_ns;
	uint64_t due_ns;
	uint64_t topics;
	bool many;
	bool streamed;
	bool aliases;
	struct queued_op get;
	uint8_t from[DHT_KEY_MAX];
	uint8_t to[PUBSUB_KEY_MAX];
};

static void page_read(struct dht_op *op);

static void page_start(struct pubsub *p, struct bytes from, struct bytes to)
{
	struct dht_op op = { .done = page_read, .ctx = p, .kind = DHT_RANGE, .own = true };

	op.key = bytes_of(memmove(p->discovery->from, from.data, from.len), from.len);
	op.to = to;
	op.shallow = true;
	queued_op_start(p, &p->discovery->get, &op);
}

static void prefix_scan(struct pubsub *p, struct bytes prefix)
{
	struct discovery *d = p->discovery;
	struct bytes from = pubsub_key(d->from, 't', prefix, bytes_of(NULL, 0));

	page_start(p, from, key_after(d->to, from));
}

static void checked_until(struct pubsub *p, uint64_t ns)
{
	struct discovery *d = p->discovery;

	/* The watermark may have passed a message that the scan or the stream should have found. */
	if (d->discarded_ns > d->checked_ns)
		patterns_lost(p, bytes_of(NULL, 0), d->watermark);
	d->discarded_ns = 0;
	d->checked_ns = max_u64(d->checked_ns, ns);
}

static void scan_end(struct pubsub *p, int status)
{
	struct discovery *d = p->discovery;
	uint64_t now = env_now(p->home.env);

	d->due_ns = now + POLL_NS;
	if (status) {
		d->streamed = false;
		return;
	}
	if (d->topics > p->cfg.leases_max) {
		d->many = true;
		d->due_ns += min_u64(REST_TIMES * (now - d->began_ns), LEASE_NS);
	}
	checked_until(p, d->began_ns);
}

static void page_read(struct dht_op *op)
{
	struct pubsub *p = op->ctx;
	struct discovery *d = p->discovery;
	struct wire_pubsub_topic head;
	struct dht_item item;

	for (size_t pos = 0; !op->status && dht_op_item(op, &pos, &item); d->topics++) {
		if (!wire_set_decode(&wire_pubsub_topic_set, item.value, &head) &&
		    topic_newest(&head) > d->watermark &&
		    topic_newest(&head) > patterns_since(p, pubsub_topic_of(item.key)))
			feed_changed(p, item.key, &item.version);
	}
	if (!op->status && op->more) {
		page_start(p, op->resume, op->to);
	} else if (!op->status && !d->aliases) {
		d->aliases = true;
		prefix_scan(p, bytes_of(PUBSUB_ALIAS "\1", PUBSUB_ALIAS_LEN + 1));
	} else {
		scan_end(p, op->status);
	}
}

bool discovery_tick(struct pubsub *p, bool streaming)
{
	const struct pubsub_feed *oldest = listing_oldest(p);
	struct discovery *d = p->discovery;
	uint64_t now = env_now(p->home.env);

	d->streamed &= streaming;
	d->checked_ns = max_u64(d->checked_ns, oldest ? oldest->since_ns : now);
	if (!oldest) {
		queued_op_stop(&d->get);
		d->many = false;
		return false;
	}
	/* A topic may have come and gone without a trace. */
	if (now - d->checked_ns > EMPTY_KEEP_NS / 2) {
		patterns_lost(p, bytes_of(NULL, 0), UINT64_MAX);
		d->checked_ns = now;
	}
	if (queued_op_active(&d->get) || MUTANT(pubsub_patterns_never_scan))
		return d->many;
	if (d->streamed && now > d->checked_ns + STREAM_LAG_NS) {
		checked_until(p, now - STREAM_LAG_NS);
	} else if (!d->streamed && now >= d->due_ns) {
		d->streamed = streaming;
		d->began_ns = now;
		d->topics = 0;
		d->aliases = !listing_prefix(p).len;
		prefix_scan(p, listing_prefix(p));
	}
	return d->many;
}

void discovery_interrupted(struct pubsub *p)
{
	p->discovery->streamed = false;
}

uint64_t discovery_checked_ns(const struct pubsub *p)
{
	return p->discovery->checked_ns;
}

uint64_t discovery_watermark(const struct pubsub *p)
{
	return p->discovery->watermark;
}

void discovery_discard(struct pubsub *p, uint64_t time, uint64_t notified_ns)
{
	struct discovery *d = p->discovery;

	if (time <= d->watermark)
		return;
	d->watermark = time;
	d->discarded_ns = max_u64(d->discarded_ns, notified_ns);
}

size_t discovery_arena_size(void)
{
	return sizeof(struct discovery);
}
