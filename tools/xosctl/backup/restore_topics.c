// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Restore topics, their messages and their named subscribers.
 *
 * Message numbers of a topic never decrease: connected subscribers would drop new messages as
 * duplicates. If the grid's topic has advanced since the backup, the restored messages and
 * cursors are renumbered to end at its current number.
 */
#include "restore.h"

#include <errno.h>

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
		if (wire_set_decode(&wire_pubsub_batch_set, item.value, &b) ||
		    b.first < head->first || b.first >= head->next)
			continue;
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
	struct wire_pubsub_topic head, current;
	struct backup_item stored;
	uint64_t shift = 0;

	if (check_topic(&r->index, item, &head) == -EBADMSG)
		return true;
	if (grid_get(&r->grid, key, &stored, NULL) &&
	    !wire_set_decode(&wire_pubsub_topic_set, stored.value, &current)) {
		if (!r->replace && current.first != current.next)
			return false;
		name_replaced(r, key, &head, &current);
		shift = current.next > head.next ? current.next - head.next : 0;
		/* This counts changes to the list of subscribed nodes, which stays as it is. */
		head.changes = current.changes;
		/* Empty the topic first, so that it never counts messages that are gone. */
		current.first = current.next;
		current.bytes = 0;
		put_set(r, key, &wire_pubsub_topic_set, &current);
	} else {
		name_item(r, stored.value.len ? "change" : "add", key);
	}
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
