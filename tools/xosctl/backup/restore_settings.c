// SPDX-License-Identifier: GPL-2.0-or-later
/* Restore permissions and directory namespaces, through the requests that validate them. */
#include "restore.h"

#include <errno.h>
#include <time.h>

#include <common/wire/generated/dctl.h>

#include "agent.h"
#include "backup/migrate/open_access.h"
#include "cmd/acl.h"
#include "cmd/cmd.h"
#include "lack.h"
#include "scratch.h"

#define RULES		bytes_of(ACL_KEY, ACL_KEY_LEN)
#define NAMESPACES	bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN)
/* A node may serve with cached rules for ACL_OLD_NS, counted from the end of its read. */
#define RULES_SPREAD_US ((ACL_OLD_NS + 500 * ENV_MS) / 1000)

/**
 * struct setting - one text in the backup and in the grid; empty where there is none
 * @saved: in the backup
 * @current: in the grid
 * @in_backup: the backup has a text, even if none of it is restored
 * @exists: the grid has the item, possibly empty
 * @version: of that item
 * @differs: the texts differ
 */
struct setting {
	struct backup_item saved;
	struct backup_item current;
	bool in_backup;
	bool exists;
	uint64_t version;
	bool differs;
};

/* Remove the first word or line from @text, with its separator. */
static struct bytes take_until(struct bytes *text, char separator)
{
	const uint8_t *end = memchr(text->data, separator, text->len);
	struct bytes first = bytes_of(text->data, end ? (size_t)(end - text->data) : text->len);
	size_t taken = first.len + (end != NULL);

	*text = bytes_of(text->data + taken, text->len - taken);
	return first;
}

/* Does the line of a namespace have @user in the list that begins with @option? */
static bool lists_user(struct bytes line, struct bytes option, const char *user)
{
	while (line.len) {
		struct bytes list = take_until(&line, ' ');

		if (!bytes_eq(take_until(&list, '='), option))
			continue;
		while (list.len) {
			if (bytes_eq(take_until(&list, ','), bytes_str(user)))
				return true;
		}
	}
	return false;
}

/* Append @word of a saved namespace, with @user among its readers or writers as in the line @now. */
static int put_word(struct bytes word, struct bytes now, const char *user, struct buf *out)
{
	struct bytes list = word, option = take_until(&list, '=');
	bool had = lists_user(word, option, user), has = lists_user(now, option, user);
	int err;

	if (had == has || !list.len ||
	    (!bytes_eq(option, bytes_str("readers")) && !bytes_eq(option, bytes_str("writers"))))
		return buf_append(out, word.data, word.len);
	if (has)
		return buf_append(out, word.data, word.len) ?:
			       buf_append(out, ",", 1)	    ?:
							      buf_append(out, user, strlen(user));
	err = dir_spaces_without_user(word, bytes_str(user), out);
	/* That has added a newline. */
	out->len -= !err;
	return err;
}

/* List @user in the namespaces of @text exactly where @current does. */
static int keep_access(struct bytes *text, struct bytes current, const char *user)
{
	struct buf out = scratch_buf((size_t)DIR_SPACES_TEXT);
	struct bytes rest = *text;
	int err = 0;

	while (rest.len && !err) {
		struct bytes line = take_until(&rest, '\n'), words = line, now;

		if (!line.len)
			continue;
		now = dir_spaces_line(current, take_until(&words, ' '));
		while (line.len && !err) {
			err = put_word(take_until(&line, ' '), now, user, &out);
			err = err ?: buf_append(&out, line.len ? " " : "\n", 1);
		}
	}
	if (err)
		return fail(EXIT_REFUSED, "there are too many namespaces");
	*text = buf_bytes(&out);
	return EXIT_OK;
}

/* The old permissions of a deleted user would admit every other certificate with its name. */
static void skip_changed_users(struct restore *r, struct bytes key, struct setting *s)
{
	struct changed_users users = restore_changed_users(r);
	struct name_list *skip = &users.deleted;

	if (bytes_eq(key, RULES)) {
		for (uint32_t i = 0; i < users.reused.n; i++)
			*SCRATCH_PUSH(skip) = users.reused.v[i];
		if (skip->n)
			r->status =
				acl_lines_take(&s->saved.value, s->current.value, skip->v, skip->n);
		return;
	}
	for (uint32_t i = 0; i < skip->n && !r->status; i++)
		r->status = dir_text_remove_user(&s->saved.value, skip->v[i]);
	for (uint32_t i = 0; i < users.reused.n && !r->status; i++)
		r->status = keep_access(&s->saved.value, s->current.value, users.reused.v[i]);
}

static void setting_read(struct restore *r, struct bytes key, struct setting *s)
{
	if (!index_get(&r->index, key, &s->saved))
		s->saved.value = bytes_of(NULL, 0);
	s->exists = grid_get(&r->grid, key, &s->current, &s->version);
	if (bytes_eq(key, RULES))
		open_access_rules(r, &s->saved.value, s->current.value);
	s->in_backup = s->saved.value.len;
	if (r->system && s->in_backup)
		skip_changed_users(r, key, s);
	s->differs = !bytes_eq(s->saved.value, s->current.value);
}

static void refuse_conflict(struct restore *r, struct bytes key, const char *what)
{
	struct setting s;

	setting_read(r, key, &s);
	if (!r->status && s.differs && s.in_backup && s.current.value.len)
		r->status =
			fail(EXIT_REFUSED,
			     "the grid has other %s than the backup; 'replace' overwrites them, "
			     "'keys-only' keeps them",
			     what);
}

static void warn_without_system(struct restore *r)
{
	const struct backup_header *h = &r->index.header;
	struct setting s;

	if (!h->system && range_is_all(&h->range)) {
		backup_notice("this backup (format %u) contains no permissions, namespaces or "
			      "topics; check 'xosctl acl show' before clients connect",
			      h->version);
		return;
	}
	setting_read(r, RULES, &s);
	if (!r->status && s.saved.value.len && !s.current.value.len)
		backup_notice("the backed-up grid had permission rules and this grid has none; "
			      "see 'xosctl acl add'");
}

void restore_settings_check(struct restore *r)
{
	const struct backup_report *has = &r->report;
	bool empty = !has->rules && !has->namespaces && !has->topics && !has->subscriptions;
	struct client *c;
	int err;

	if (!r->status)
		r->status = agent_open(AGENT_XOSD, &c);
	if (r->status)
		return;
	if (!r->system) {
		warn_without_system(r);
		return;
	}
	if (empty && !has->desired && !r->index.header.outcomes && !r->replace)
		return;
	err = grid_probe_system(c);
	if (empty && err == -EPERM)
		r->system = false;
	else if (err == -EPERM)
		r->status = fail(EXIT_REFUSED,
				 "cannot restore permissions, namespaces and topics: run the "
				 "restore as root, or add 'keys-only'");
	else
		r->status = agent_verdict(c, err);
	if (!r->system && has->desired)
		lack_add(&r->lacks,
			 "settings, users and services are not restored; that needs root");
	if (r->replace)
		return;
	refuse_conflict(r, RULES, "permission rules");
	refuse_conflict(r, NAMESPACES, "directory namespaces");
}

/* Wait until rules that were written at hybrid time @version (0: just now) are in every cache. */
static void rules_wait(uint64_t version)
{
	uint64_t wait_us = RULES_SPREAD_US, now_us;
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	now_us = (uint64_t)t.tv_sec * 1000000 + (uint64_t)t.tv_nsec / 1000;
	if (version && now_us > version)
		wait_us -= now_us - version < wait_us ? now_us - version : wait_us;
	t = (struct timespec){ .tv_sec = (time_t)(wait_us / 1000000),
			       .tv_nsec = (long)(wait_us % 1000000 * 1000) };
	while (nanosleep(&t, &t) && errno == EINTR)
		;
}

/* A name that loses its last rule gets "none". */
static int keep_restricted(struct setting *s)
{
	struct buf text = buf_of(LARGE_STATIC(ACL_TEXT_MAX), ACL_TEXT_MAX);
	struct acl_rules *rules = LARGE_STATIC(sizeof(*rules));
	uint32_t line;
	int added = buf_append(&text, s->saved.value.data, s->saved.value.len) ?:
			    acl_keep_restricted(s->current.value, &text, rules, &line);

	if (added < 0)
		return fail(EXIT_REFUSED,
			    "the restored permission rules would be invalid or too many");
	s->saved.value = buf_bytes(&text);
	return EXIT_OK;
}

static struct desired_text text_of_setting(const struct setting *s)
{
	return (struct desired_text){ .exists = s->exists,
				      .old = scratch_copy(s->current.value),
				      .new = scratch_copy(s->saved.value) };
}

/* Return: whether nodes must enforce the rules before the restore goes on. *@since: see rules_wait(). */
static bool stage_rules(struct restore *r, struct update *u, uint64_t *since)
{
	struct setting s;

	setting_read(r, RULES, &s);
	if (r->status)
		return false;
	/* An insecure grid without rules has no restrictions, so a restore never removes the last. */
	if (!s.in_backup) {
		if (s.differs)
			restore_notice(
				r, "the backup has no permission rules; those of the grid stay");
		return false;
	}
	r->status = keep_restricted(&s);
	if (r->status)
		return false;
	restore_change_lines(r, "permission", false, s.current.value, s.saved.value);
	u->texts[DESIRED_RULES] = text_of_setting(&s);
	open_access_calls(r, u);
	*since = s.differs ? 0 : s.version;
	return !r->status && grid_may_write(&r->grid) && !r->grid.dry_run;
}

/* Are records of @a found by the queries of @b? */
static bool records_suit(const struct dir_space *a, const struct dir_space *b)
{
	bool same = a->parts == b->parts && a->is_signed == b->is_signed &&
		    a->index_n == b->index_n;

	for (uint32_t i = 0; same && i < a->index_n; i++)
		same = !strcmp(a->index[i], b->index[i]);
	return same;
}

/*
 * Records on kad are not in a backup, so they would outlive their definition. Deleting the
 * namespace first discards them. Return: the grid's text without such namespaces.
 */
static struct bytes without_unsuited(struct restore *r, const struct setting *s)
{
	struct dir_spaces *now = scratch_alloc(sizeof(*now)), *then = scratch_alloc(sizeof(*then));
	struct bytes text = s->current.value;
	uint32_t line;

	if (dir_spaces_parse(text, now, &line) || dir_spaces_parse(s->saved.value, then, &line))
		return text;
	for (const struct dir_space *a = now->v; a < now->v + now->n; a++) {
		const struct dir_space *b = dir_spaces_find(then, bytes_str(a->name));
		struct buf rest;

		if (!b || a->backend != DIR_KAD || b->backend != DIR_KAD || records_suit(a, b) ||
		    !strcmp(a->name, DIR_NODES))
			continue;
		restore_change_text(r, "remove", "records", a->name);
		rest = scratch_buf(text.len + 1);
		dir_spaces_without(text, bytes_str(a->name), &rest);
		text = buf_bytes(&rest);
	}
	return text;
}

static int set_namespaces(const struct setting *s, struct bytes old, struct bytes new)
{
	return AGENT_REQUEST(AGENT_XOSD, dctl_spaces_set, NULL, NULL, .old = old,
			     .has_old = s->exists, .new = new);
}

static bool has_same_namespaces(const struct setting *s)
{
	struct dir_spaces *now = scratch_alloc(sizeof(*now)), *then = scratch_alloc(sizeof(*then));
	uint32_t line;

	return !dir_spaces_parse(s->current.value, now, &line) &&
	       !dir_spaces_parse(s->saved.value, then, &line) && dir_spaces_same_names(now, then);
}

/* An update cannot add or remove a namespace. */
static void restore_namespaces(struct restore *r, struct update *u)
{
	struct backup_range range;
	struct setting s;
	struct bytes kept;

	range_of_key(&range, NAMESPACES);
	setting_read(r, NAMESPACES, &s);
	if (r->status || !s.differs ||
	    (!s.saved.value.len && (!r->replace || !restore_covers(r, &range))))
		return;
	restore_change_lines(r, "namespace", true, s.current.value, s.saved.value);
	kept = without_unsuited(r, &s);
	if (!grid_may_write(&r->grid) || r->grid.dry_run)
		return;
	if (kept.len == s.current.value.len && has_same_namespaces(&s)) {
		u->texts[DESIRED_NAMESPACES] = text_of_setting(&s);
		return;
	}
	r->grid.changed = true;
	if (kept.len != s.current.value.len)
		r->status = set_namespaces(&s, s.current.value, kept);
	r->status = r->status ?: set_namespaces(&s, kept, s.saved.value);
}

void restore_settings(struct restore *r)
{
	struct update u = { .restored = true, .unrecorded = r->refill };
	uint64_t since = 0;
	bool enforce = stage_rules(r, &u, &since);

	restore_namespaces(r, &u);
	restore_desired(r, &u);
	if (r->status || !enforce)
		return;
	if (!since)
		backup_notice("permission rules restored; waiting until all nodes enforce them");
	rules_wait(since);
}
