// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Restore topics, their messages and their named subscribers.
 *
 * A message number never means two messages, because a consumer may still acknowledge one that it got
 * before the restore. Unless the topic has not advanced since the backup, the restored messages and
 * cursors therefore get new numbers. Like those of a new topic, these start at the current time.
 */
#include "restore.h"

#include <errno.h>
#include <time.h>

#include <pubsub/batches.h>
#include <pubsub/group.h>

#include "large.h"
#include "migrate/format3.h"

static void put_set(struct restore *r, struct bytes key, const struct wire_set *set,
		    const void *value)
{
	struct buf b = buf_of(LARGE_STATIC(WIRE_CTL_LARGE_MAX), WIRE_CTL_LARGE_MAX);

	if (!wire_set_encode(set, value, &b))
		grid_put(&r->grid, key, buf_bytes(&b));
	else if (!r->status)
		r->status = fail(EXIT_REFUSED, "%s: cannot encode a topic", r->index.name);
}

static void name_item(struct restore *r, const char *action, struct bytes key)
{
	char topic_text[KEY_TEXT_MAX], name_text[KEY_TEXT_MAX], text[RANGE_TEXT_MAX];
	const char *kind = "subscriber";
	struct bytes topic, name;

	if (key.data[PUBSUB_PREFIX_LEN] == TOPIC_HEAD && !dht_key_subkey(key))
		restore_change(r, action, "topic", pubsub_topic_of(key));
	if (key.data[PUBSUB_PREFIX_LEN] != TOPIC_CURSOR || !pubsub_key_split(key, &topic, &name))
		return;
	if (bytes_has_prefix(name, bytes_of(GROUP_MARK, GROUP_MARK_LEN))) {
		name = bytes_of(name.data + GROUP_MARK_LEN, name.len - GROUP_MARK_LEN);
		kind = "group";
	}
	snprintf(text, sizeof(text), "%s of topic %s", key_text(name, name_text),
		 key_text(topic, topic_text));
	restore_change_text(r, action, kind, text);
}

/* Does the backup have the topic of this batch or cursor key? */
static bool has_topic(struct restore *r, struct bytes key)
{
	uint8_t head[PUBSUB_KEY_MAX];
	struct backup_item item;
	struct bytes topic, more;

	if (dht_key_subkey(key))
		return index_get(&r->index, subkey_parent(key), &item);
	return pubsub_key_split(key, &topic, &more) &&
	       index_get(&r->index, pubsub_key(head, TOPIC_HEAD, topic, bytes_of(NULL, 0)), &item);
}

/* The batches of a topic in the backup stay until put_topic() has emptied it. */
static bool is_kept(struct restore *r, struct bytes key)
{
	struct backup_item item;
	char letter = (char)key.data[PUBSUB_PREFIX_LEN];

	if (letter == TOPIC_CURSOR || (letter == TOPIC_HEAD && !dht_key_subkey(key)))
		return index_get(&r->index, key, &item);
	return has_topic(r, key);
}

/* Delete the items of a range: all, or only those that the backup does not have. */
static void delete_range(struct restore *r, const struct backup_range *range, bool all)
{
	struct grid_scan scan;

	grid_scan_begin(&scan, &r->grid, range, true);
	while (grid_scan_next(&scan)) {
		if (!all && is_kept(r, scan.key))
			continue;
		name_item(r, "remove", scan.key);
		grid_delete(&r->grid, scan.key);
	}
	grid_scan_end(&scan);
	grid_flush(&r->grid);
}

/* Batches before the first message are those that the topic has pinned for a group. */
static bool batch_is_restored(const struct wire_pubsub_topic *head, const struct backup_item *item,
			      struct wire_pubsub_batch *b)
{
	if (wire_set_decode(&wire_pubsub_batch_set, item->value, b) || b->first >= head->next)
		return false;
	return b->first >= head->first || (head->pinned && !head->deleted);
}

/* Return: what to add to the numbers in the backup. @current is zeroed if the grid lacks the topic. */
static uint64_t shift_of(struct restore *r, struct bytes topic,
			 const struct wire_pubsub_topic *head,
			 const struct wire_pubsub_topic *current)
{
	uint64_t lowest = head->first, start;
	struct wire_pubsub_batch b;
	struct backup_range range;
	struct backup_item item;
	struct timespec now;

	if (current->next == head->next && current->time == head->time)
		return 0;
	range_of_batches(&range, topic);
	if (index_first(&r->index, &range, &item) && batch_is_restored(head, &item, &b))
		lowest = min_u64(lowest, b.first);
	clock_gettime(CLOCK_REALTIME, &now);
	start = (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
	return max_u64(start, max_u64(current->next, head->next)) - lowest;
}

static void put_batches(struct restore *r, struct bytes topic, const struct wire_pubsub_topic *head,
			uint64_t shift)
{
	uint8_t key[PUBSUB_KEY_MAX];
	struct wire_pubsub_batch b;
	struct backup_range range;
	struct backup_item item;

	/* The old keys first, because the grid may be moving these batches. */
	format3_batches(&range, topic);
	delete_range(r, &range, true);
	range_of_batches(&range, topic);
	delete_range(r, &range, true);
	index_for_each(&r->index, &range, item) {
		if (!batch_is_restored(head, &item, &b))
			continue;
		b.restored |= shift > 0;
		b.first += shift;
		put_set(r, batch_key(key, topic, b.first + b.messages.n - 1),
			&wire_pubsub_batch_set, &b);
	}
}

static void put_cursors(struct restore *r, struct bytes topic, const struct wire_pubsub_topic *head,
			uint64_t shift)
{
	struct wire_pubsub_cursor cursor;
	struct backup_range range;
	struct backup_item item;

	range_of_topic(&range, TOPIC_CURSOR, topic);
	index_for_each(&r->index, &range, item) {
		if (wire_set_decode(&wire_pubsub_cursor_set, item.value, &cursor))
			continue;
		cursor.next = (cursor.next < head->next ? cursor.next : head->next) + shift;
		put_set(r, backup_key_of(&item.key), &wire_pubsub_cursor_set, &cursor);
	}
}

/* Equal messages do not rule out that subscribers have advanced. */
static void name_replaced(struct restore *r, struct bytes key,
			  const struct wire_pubsub_topic *saved,
			  const struct wire_pubsub_topic *current)
{
	uint64_t n = saved->next - saved->first;

	if (n != current->next - current->first || (n && saved->time != current->time))
		name_item(r, "change", key);
	else
		restore_overwrite_topic(r, pubsub_topic_of(key));
}

/* Return: false if the grid's topic has messages, which only 'replace' overwrites. */
static bool put_topic(struct restore *r, const struct backup_item *item)
{
	struct bytes key = backup_key_of(&item->key), topic = pubsub_topic_of(key);
	struct wire_pubsub_topic head, current = { 0 };
	struct backup_item stored;
	uint64_t shift;

	if (check_topic(&r->index, item, &head) == -EBADMSG)
		return true;
	if (grid_get(&r->grid, key, &stored, NULL) &&
	    !wire_set_decode(&wire_pubsub_topic_set, stored.value, &current)) {
		if (!r->replace && (current.first != current.next || current.pinned))
			return false;
		name_replaced(r, key, &head, &current);
		/* This counts changes to the list of subscribed nodes, which stays as it is. */
		head.changes = current.changes;
		head.readers = current.readers + 1;
		head.has_readers = true;
		/* Empty the topic first, so that it never counts messages that are gone. */
		current.first = current.next;
		current.bytes = current.pinned = 0;
		put_set(r, key, &wire_pubsub_topic_set, &current);
	} else {
		name_item(r, stored.value.len ? "change" : "add", key);
	}
	shift = shift_of(r, topic, &head, &current);
	put_batches(r, topic, &head, shift);
	put_cursors(r, topic, &head, shift);
	head.first += shift;
	head.next += shift;
	put_set(r, key, &wire_pubsub_topic_set, &head);
	return true;
}

/* Remove the topics, messages and named subscribers that were created after the backup. */
static void remove_others(struct restore *r)
{
	struct backup_range range;

	range_of_prefix(&range, bytes_of(PUBSUB_PREFIX, PUBSUB_PREFIX_LEN));
	if (!restore_covers(r, &range))
		return;
	/* In the order of put_batches(). */
	format3_batches(&range, bytes_of(NULL, 0));
	delete_range(r, &range, false);
	range_of_topics(&range, TOPIC_HEAD);
	delete_range(r, &range, false);
	range_of_topics(&range, TOPIC_CURSOR);
	delete_range(r, &range, false);
}

void restore_topics(struct restore *r)
{
	struct backup_item item, stored;
	struct backup_range range;

	if (r->replace)
		remove_others(r);
	range_of_topics(&range, TOPIC_HEAD);
	index_for_each(&r->index, &range, item) {
		if (!dht_key_subkey(backup_key_of(&item.key)))
			r->topics_skipped += !put_topic(r, &item);
	}
	/* A named subscriber outlives a topic that retention has removed. */
	range_of_topics(&range, TOPIC_CURSOR);
	index_for_each(&r->index, &range, item) {
		struct bytes key = backup_key_of(&item.key);

		if (!has_topic(r, key) && (r->replace || !grid_get(&r->grid, key, &stored, NULL)))
			grid_put(&r->grid, key, item.value);
	}
	grid_flush(&r->grid);
}
