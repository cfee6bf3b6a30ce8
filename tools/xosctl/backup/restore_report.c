// SPDX-License-Identifier: GPL-2.0-or-later
/* Name the changes of a restore. */
#include "restore.h"

#include <inttypes.h>
#include <stdlib.h>

#include <directory/index.h>

#include "progress.h"
#include "scratch.h"

static const char *const actions[KEY_SAME] = {
	[KEY_REMOVE] = "remove",
	[KEY_CHANGE] = "change",
	[KEY_ADD] = "add",
	[KEY_OVERWRITE] = "overwrite",
};

struct line_set {
	size_t n;
	struct bytes *v;
};

void restore_change(struct restore *r, const char *action, const char *kind, struct bytes name)
{
	char text[KEY_TEXT_MAX];

	if (r->status || r->naming == NAMING_OFF)
		return;
	name.len = name.len < WIRE_CTL_KEY_MAX ? name.len : WIRE_CTL_KEY_MAX;
	restore_change_text(r, action, kind, key_text(name, text));
}

void restore_change_text(struct restore *r, const char *action, const char *kind, const char *text)
{
	if (r->status || r->naming == NAMING_OFF)
		return;
	if (r->naming == NAMING_NOTICES) {
		backup_notice("%s %s %s", action, kind, text);
		return;
	}
	progress_clear();
	print_open_object(NULL);
	print_string(PRINT_ANY, "action", "%s", action);
	print_string(PRINT_ANY, "kind", " %s", kind);
	print_string(PRINT_ANY, "name", " %s\n", text);
	print_close_object();
}

static bool is_record_key(struct bytes space, struct bytes key)
{
	struct dir_range records;
	struct dir_space s = { 0 };

	memcpy(s.name, space.data, space.len);
	dir_index_records(&s, &records);
	return bytes_has_prefix(key, dir_range_from(&records));
}

static void name_record(struct restore *r, const char *action, struct bytes space, struct bytes key)
{
	char space_text[KEY_TEXT_MAX], name_text[KEY_TEXT_MAX], text[RANGE_TEXT_MAX];

	snprintf(text, sizeof(text), "%s of namespace %s", key_text(key, name_text),
		 key_text(space, space_text));
	restore_change_text(r, action, "record", text);
}

static bool names_all(const struct restore *r)
{
	return r->naming == NAMING_RESULT || (r->naming == NAMING_NOTICES && print_options.details);
}

static void name_last(struct restore *r, struct name_list *list, struct bytes name)
{
	char text[KEY_TEXT_MAX];

	if (names_all(r))
		*SCRATCH_PUSH(list) = scratch_printf("%s", key_text(name, text));
}

void restore_change_key(struct restore *r, enum key_change change, struct bytes key,
			struct bytes value)
{
	struct bytes space = dir_index_name(key);
	struct wire_dir_record m;
	bool record = space.len && !wire_dir_record_decode(value, &m);

	if (change == KEY_SAME)
		return;
	r->changes.items++;
	/* The head and the index entries of a namespace follow from its records. */
	if (record ? !is_record_key(space, key) : space.len && dir_index_internal(key))
		return;
	if (++r->changes.keys[change] > RESTORE_KEYS_NAMED_MAX && !names_all(r))
		return;
	if (change == KEY_OVERWRITE)
		name_last(r, &r->changes.last_keys, key);
	else if (record)
		name_record(r, actions[change], space, m.key);
	else
		restore_change(r, actions[change], "key", key);
}

void restore_overwrite_topic(struct restore *r, struct bytes topic)
{
	r->changes.topics++;
	name_last(r, &r->changes.last_topics, topic);
}

void restore_changes_end(struct restore *r)
{
	const struct restore_changes *c = &r->changes;

	for (uint32_t i = 0; i < c->last_keys.n; i++)
		restore_change_text(r, actions[KEY_OVERWRITE], "key", c->last_keys.v[i]);
	for (uint32_t i = 0; i < c->last_topics.n; i++)
		restore_change_text(r, actions[KEY_OVERWRITE], "topic", c->last_topics.v[i]);
	if ((r->status && !r->grid.changed) || r->naming == NAMING_OFF || names_all(r))
		return;
	for (int i = 0; i < KEY_OVERWRITE; i++) {
		if (c->keys[i] > RESTORE_KEYS_NAMED_MAX)
			backup_notice("%s %" PRIu64 " more keys; -d and 'dry-run' name all of them",
				      actions[i], c->keys[i] - RESTORE_KEYS_NAMED_MAX);
	}
	if (c->keys[KEY_OVERWRITE] || c->topics)
		backup_notice("overwrite %" PRIu64 " collections and %" PRIu64
			      " topics that may be unchanged; -d and 'dry-run' name them",
			      c->keys[KEY_OVERWRITE], c->topics);
}

static int by_text(const void *a, const void *b)
{
	return bytes_cmp(*(const struct bytes *)a, *(const struct bytes *)b);
}

static struct line_set lines_of(struct bytes text)
{
	struct line_set set = { .v = calloc(text.len / 2 + 1, sizeof(*set.v)) };

	for (size_t at = 0, start = 0; set.v && at <= text.len; at++) {
		if (at < text.len && text.data[at] != '\n')
			continue;
		if (at > start)
			set.v[set.n++] = bytes_of(text.data + start, at - start);
		start = at + 1;
	}
	if (set.v)
		qsort(set.v, set.n, sizeof(*set.v), by_text);
	return set;
}

/* The rule "none" grants nothing, and is stored with a reserved prefix. */
static bool is_rule_none(const char *line)
{
	const struct acl_rule none = acl_none(bytes_of(line, strcspn(line, " ")));
	char memory[4 * ACL_NAME_MAX];
	struct buf b = buf_of(memory, sizeof(memory));

	return acl_add(bytes_str(""), &none, &b) >= 0 && b.len &&
	       bytes_eq(bytes_of(memory, b.len - 1), bytes_str(line));
}

static struct bytes first_word(struct bytes line)
{
	const uint8_t *end = memchr(line.data, ' ', line.len);

	return end ? bytes_of(line.data, (size_t)(end - line.data)) : line;
}

static bool has_name(const struct line_set *set, struct bytes line)
{
	for (size_t i = 0; i < set->n; i++) {
		if (bytes_eq(first_word(set->v[i]), first_word(line)))
			return true;
	}
	return false;
}

static void name_missing(struct restore *r, const char *action, const char *kind, bool named,
			 const struct line_set *all, const struct line_set *other)
{
	bool removal = !strcmp(action, "remove");
	char line[KEY_TEXT_MAX];

	for (size_t i = 0; i < all->n; i++) {
		bool changed;

		if (bsearch(&all->v[i], other->v, other->n, sizeof(*other->v), by_text))
			continue;
		changed = named && has_name(other, all->v[i]);
		if (changed && removal)
			continue;
		snprintf(line, sizeof(line), "%.*s", (int)all->v[i].len, all->v[i].data);
		if (is_rule_none(line)) {
			/* xosd keeps it unless the user gains another rule, which is named. */
			if (removal)
				continue;
			memcpy(strchrnul(line, ' '), " none", sizeof(" none"));
		}
		restore_change_text(r, changed ? "change" : action, kind, line);
	}
}

void restore_change_lines(struct restore *r, const char *kind, bool named, struct bytes old,
			  struct bytes new)
{
	struct line_set before = lines_of(old), after = lines_of(new);

	if (before.v && after.v) {
		name_missing(r, "remove", kind, named, &before, &after);
		name_missing(r, "add", kind, named, &after, &before);
	} else {
		r->status = fail(EXIT_REFUSED, "out of memory");
	}
	free(before.v);
	free(after.v);
}
