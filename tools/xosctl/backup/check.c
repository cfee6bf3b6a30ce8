// SPDX-License-Identifier: GPL-2.0-or-later
#include "check.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>

#include <common/base/be.h>
#include <pubsub/retain.h>

#include "progress.h"

/* Incomplete objects that are named; -d names all. */
#define NAMED_MAX 20

void backup_notice(const char *fmt, ...)
{
	va_list args;

	progress_clear();
	fputs("xosctl: ", stderr);
	va_start(args, fmt);
	vfprintf(stderr, fmt, args);
	va_end(args);
	fputc('\n', stderr);
}

/* The stale members of a set or sorted set are saved and restored with the others. */
static bool count_fits(const struct redis_value *v, uint64_t found)
{
	return found == v->count || (found > v->count && v->sweep.due_ms);
}

struct elements_found check_collection(struct backup_index *ix, const struct redis_value *v)
{
	struct elements_found found = { .whole = redis_collection_valid(v) };
	struct backup_range elements;
	uint64_t members = 0, pages = 0, states = 0;
	struct backup_item item;

	range_of_elements(&elements, &v->id);
	index_for_each_key(ix, &elements, item) {
		struct bytes field =
			bytes_of(item.key.b + REDIS_ELEM_PREFIX, item.key.len - REDIS_ELEM_PREFIX);

		if (v->type == REDIS_LIST && redis_list_stale(v, field))
			continue;
		if (v->type == REDIS_LIST && found.whole &&
		    (field.len != sizeof(uint64_t) || !redis_list_has(v, be64_load(field.data))))
			found.whole = false;
		if (item.key.len > REDIS_ELEM_PREFIX) {
			members += item.key.b[REDIS_ELEM_PREFIX] == ZSET_MEMBER;
			pages += item.key.b[REDIS_ELEM_PREFIX] == TREE_PAGE;
			states += item.key.b[REDIS_ELEM_PREFIX] == STREAM_STATE;
		}
		found.count++;
		found.key_bytes += item.key.len;
		found.bytes += item.key.len + item.value.len;
	}
	if (v->type == REDIS_ZSET)
		found.whole = found.whole && count_fits(v, members) && pages;
	else if (v->type == REDIS_STREAM)
		found.whole = found.whole && states == 1 && (pages || !v->head);
	else
		found.whole = found.whole && count_fits(v, found.count);
	return found;
}

static uint64_t batch_bytes(const struct wire_pubsub_batch *b)
{
	struct bytes message;
	uint64_t bytes = 0;
	size_t pos = 0;

	while (wire_bytes_list_next(&b->messages, &pos, &message))
		bytes += message.len;
	return bytes;
}

/* Missing oldest messages are no loss of consistency: retention removes those, too. */
int check_topic(struct backup_index *ix, const struct backup_item *item,
		struct wire_pubsub_topic *head)
{
	struct bytes topic = pubsub_topic_of(backup_key_of(&item->key));
	uint64_t first = 0, next = 0;
	struct wire_pubsub_batch b;
	struct backup_range batches;
	struct backup_item batch;
	int err = 0;

	if (!topic.len || topic.len > PUBSUB_TOPIC_MAX ||
	    wire_set_decode(&wire_pubsub_topic_set, item->value, head))
		return -EBADMSG;
	/* The backup was made during a deletion of the topic. */
	head->first = topic_oldest(head);
	head->has_deleted = false;
	head->bytes = 0;
	range_of_batches(&batches, topic);
	index_for_each(ix, &batches, batch) {
		if (wire_set_decode(&wire_pubsub_batch_set, batch.value, &b) ||
		    b.first < head->first || b.first >= head->next)
			continue;
		if (b.first != next) {
			err = next ? -ENODATA : 0;
			first = b.first;
			head->bytes = 0;
		}
		next = b.first + b.messages.n;
		head->bytes += batch_bytes(&b);
	}
	if (next == head->next || head->first == head->next) {
		head->first = next ? first : head->next;
		return err;
	}
	head->first = head->next;
	head->bytes = 0;
	return -ENODATA;
}

/* Count an incomplete object. Return: whether to name it. */
static bool incomplete(struct backup_report *report)
{
	if (++report->incomplete <= NAMED_MAX || print_options.details)
		return true;
	if (report->incomplete == NAMED_MAX + 1)
		backup_notice("more objects are incomplete; option -d names all");
	return false;
}

static void check_keys(struct backup_index *ix, const struct backup_range *range,
		       struct backup_report *report)
{
	const struct backup_range all = { .from.len = 0 };
	struct elements_found found;
	char text[KEY_TEXT_MAX];
	struct backup_item item;
	struct redis_value v;

	index_for_each(ix, &all, item) {
		struct bytes key = backup_key_of(&item.key);

		report->items += !dht_key_reserved(key);
		if (!collection_decode(key, item.value, &v))
			continue;
		index_add_id(ix, IDS_IN_BACKUP, &v.id);
		if (!index_selects(ix, range, key))
			continue;
		found = check_collection(ix, &v);
		if (!found.whole && incomplete(report))
			backup_notice("the %s '%s' is incomplete: its length is %" PRIu64
				      ", and the backup has %" PRIu64 " elements%s",
				      redis_type_name(v.type), key_text(key, text), v.count,
				      found.count,
				      found.count == v.count ? " at other indexes" : "");
	}
}

static uint64_t count_lines(struct backup_index *ix, struct bytes key)
{
	struct backup_item item;
	uint64_t n = 0;

	if (!index_get(ix, key, &item))
		return 0;
	for (size_t i = 0; i < item.value.len; i++)
		n += item.value.data[i] == '\n' || i + 1 == item.value.len;
	return n;
}

struct desired_state *check_desired(struct backup_index *ix)
{
	struct desired_state *s = NULL;
	struct backup_item item;

	if (index_get(ix, bytes_of(DESIRED_KEY, DESIRED_KEY_LEN), &item) &&
	    desired_state_decode(ix->desired.len ? ix->desired : item.value, &s))
		*ix->status = fail(EXIT_REFUSED,
				   "%s: the desired state is damaged, or is from a later release",
				   ix->name);
	return s;
}

static void check_system(struct backup_index *ix, struct backup_report *report)
{
	struct desired_state *desired = check_desired(ix);
	struct wire_pubsub_topic head;
	struct backup_range range;
	char text[KEY_TEXT_MAX];
	struct backup_item item;

	report->desired = desired ? desired->n : 0;
	free(desired);
	report->rules = count_lines(ix, bytes_of(ACL_KEY, ACL_KEY_LEN));
	report->namespaces = count_lines(ix, bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN));
	range_of_topics(&range, TOPIC_HEAD);
	index_for_each(ix, &range, item) {
		int err;

		if (dht_key_subkey(backup_key_of(&item.key)))
			continue;
		err = check_topic(ix, &item, &head);
		report->topics++;
		report->messages += err == -EBADMSG ? 0 : head.next - head.first;
		if (err && incomplete(report))
			backup_notice("the topic '%s' is incomplete: messages are missing",
				      key_text(pubsub_topic_of(backup_key_of(&item.key)), text));
	}
	range_of_topics(&range, TOPIC_CURSOR);
	index_for_each(ix, &range, item)
		report->subscriptions++;
}

/* Say what is stored in a gap besides the keys that clients see. */
static void name_gap(struct backup_index *ix, const struct backup_range *gap)
{
	static const uint8_t elements[] = { REDIS_HIDDEN, REDIS_ELEM };
	const struct bytes rules = bytes_of(ACL_KEY, ACL_KEY_LEN);
	struct backup_range inner;
	char text[RANGE_TEXT_MAX];
	struct backup_item item;

	backup_notice("no data for %s", range_text(gap, text));
	if (range_has(gap, rules) && !index_get(ix, rules, &item))
		backup_notice("that range contains the permissions: set them with 'xosctl acl add' "
			      "before the restore");
	if (range_has(gap, bytes_of(DESIRED_KEY, DESIRED_KEY_LEN)))
		backup_notice("that range contains the users, settings and revocations");
	if (range_has(gap, bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN)))
		backup_notice("that range contains the directory namespaces");
	range_of_prefix(&inner, bytes_of(PUBSUB_PREFIX, PUBSUB_PREFIX_LEN));
	if (range_intersect(&inner, gap))
		backup_notice("that range contains any topics and subscriptions");
	range_of_prefix(&inner, bytes_of(elements, sizeof(elements)));
	if (range_intersect(&inner, gap))
		backup_notice("that range contains any elements of collections");
}

void backup_check(struct backup_index *ix, const struct backup_range *range, bool system,
		  struct backup_report *report)
{
	*report = (struct backup_report){ 0 };
	for (uint32_t i = 0; !*ix->status && i < ix->header.gaps_n; i++) {
		for (uint8_t db = 0; db < index_databases(ix); db++) {
			struct backup_range gap;

			if (!range_in_database(&gap, range, db) ||
			    !range_intersect(&gap, &ix->header.gaps[i]))
				continue;
			report->gaps++;
			name_gap(ix, &gap);
		}
	}
	check_keys(ix, range, report);
	if (system && ix->header.system)
		check_system(ix, report);
}
