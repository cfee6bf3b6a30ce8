// SPDX-License-Identifier: GPL-2.0-or-later
#include "history.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "kinds.h"

#define NAME_SIZE	21
#define SUMMARY_CHANGES 3
/* More than the encoding adds to the values of a change, and to the changes of a record. */
#define OVERHEAD_BYTES	512

static const char *name_of(uint64_t version, char out[NAME_SIZE])
{
	snprintf(out, NAME_SIZE, "%020" PRIu64, version);
	return out;
}

bool history_decode(const struct desired_entry *e, struct wire_history_record *out)
{
	char name[NAME_SIZE];

	return !strcmp(e->name, name_of(e->version, name)) &&
	       !wire_set_decode(&wire_history_record_set, e->value, out);
}

struct wire_history_change history_latest(const struct desired_state *s, const char *kind,
					  const char *name)
{
	struct wire_history_change c, latest = { .has_after = false };
	struct wire_history_record r;

	desired_for_each(e, s, HISTORY_KIND) {
		if (!history_decode(e, &r))
			continue;
		for (size_t pos = 0; wire_history_change_list_next(&r.changes, &pos, &c);) {
			if (bytes_eq(c.kind, bytes_str(kind)) && bytes_eq(c.name, bytes_str(name)))
				latest = c;
		}
	}
	return latest;
}

/* Agents derive some wanted entries from changes that are recorded already. */
static bool is_recorded(const char *kind, const struct wire_history_record *author)
{
	bool derived = !strcmp(kind, "vip") || !strcmp(kind, "vnode-spec") ||
		       !strcmp(kind, "issuer");

	return !desired_kind_observed(kind) && !desired_kind_renewed(kind) &&
	       (author->person.len || !derived);
}

static struct wire_history_change change_of(const struct desired_change *c,
					    const struct desired_entry *e)
{
	struct wire_history_change h = { .kind = bytes_str(c->kind),
					 .name = bytes_str(c->name),
					 .has_before = e,
					 .has_after = !c->remove };

	if (bytes_has_prefix(h.kind, bytes_str(DESIRED_SECRET)))
		return h;
	if (e)
		h.before = e->value;
	h.after = c->value;
	return h;
}

/* @out is for free(). It stays empty if there is nothing to record. */
static int encode(const struct desired_state *s, const struct desired_change *changes, uint32_t n,
		  struct wire_history_record r, struct buf *out)
{
	struct wire_history_change *v = calloc(n + r.changes.n + 1, sizeof(*v));
	size_t size = OVERHEAD_BYTES, pos = 0;
	uint32_t count = 0;
	int err = 0;

	if (!v)
		return -ENOMEM;
	for (const struct desired_change *c = changes; c < changes + n; c++) {
		const struct desired_entry *e = desired_find(s, c->kind, c->name);
		bool undo = !c->remove && !strcmp(c->kind, DESIRED_UNDO);

		if (desired_change_alters(c, e) && (undo || is_recorded(c->kind, &r)))
			v[count++] = change_of(c, undo ? NULL : e);
	}
	while (wire_history_change_list_next(&r.changes, &pos, &v[count]))
		count++;
	for (uint32_t i = 0; i < count; i++)
		size += OVERHEAD_BYTES + v[i].before.len + v[i].after.len;
	r.changes = (struct wire_history_change_list){ .v = v, .n = count };
	if (count) {
		*out = buf_of(malloc(size), size);
		if (!out->data || wire_set_encode(&wire_history_record_set, &r, out))
			err = out->data ? -E2BIG : -ENOMEM;
	}
	free(v);
	return err;
}

/* Remove the oldest records until one of @len bytes fits. Return: the number of changes in @out. */
static uint32_t evict(const struct desired_state *s, size_t len, struct desired_change *out)
{
	uint32_t records = 1, n = 0;

	for (const struct desired_entry *e = s->entries + s->n; e-- > s->entries;) {
		if (strcmp(e->kind, HISTORY_KIND))
			continue;
		len += e->value.len;
		if (++records > HISTORY_RECORDS_MAX || len > HISTORY_BYTES_MAX)
			out[n++] = (struct desired_change){ .kind = e->kind,
							    .name = e->name,
							    .remove = true };
	}
	return n;
}

/* @all has space for one more change for each entry of @s, and for the record. */
static int apply_recorded(const struct desired_state *s, struct desired_change *all, uint32_t n,
			  uint64_t origin, const struct wire_history_record *author,
			  struct desired_state **out)
{
	struct buf record = { .data = NULL };
	int err = author ? encode(s, all, n, *author, &record) : 0;
	char name[NAME_SIZE];
	uint32_t total = n;

	if (!err && record.len) {
		all[total++] = (struct desired_change){ .kind = HISTORY_KIND,
							.name = name_of(s->version + 1, name),
							.value = buf_bytes(&record) };
		total += evict(s, record.len, all + total);
	}
	err = err ?: desired_state_apply(s, all, total, origin, out);
	free(record.data);
	/* The history must not block a change, and a history with a gap would give wrong exports. */
	if (err == -E2BIG)
		err = desired_state_apply(s, all, n + evict(s, HISTORY_BYTES_MAX, all + n), origin,
					  out);
	return err;
}

int history_apply(const struct desired_state *s, const struct desired_change *changes, uint32_t n,
		  uint64_t origin, const struct wire_history_record *author,
		  struct desired_state **out)
{
	struct desired_change *all = calloc(n + s->n + 1, sizeof(*all));
	struct desired_state *next = NULL;
	uint32_t accepted = 0;
	int err;

	*out = NULL;
	if (!all)
		return -ENOMEM;
	/* No client may write the history. */
	for (uint32_t i = 0; i < n; i++) {
		if (strcmp(changes[i].kind, HISTORY_KIND))
			all[accepted++] = changes[i];
	}
	err = apply_recorded(s, all, accepted, origin, author, &next);
	free(all);
	if (next && next->version == s->version)
		free(next);
	else
		*out = next;
	return err;
}

uint32_t history_dropped(const struct desired_state *s, const struct desired_state *next)
{
	uint32_t n = 0;

	desired_for_each(e, s, HISTORY_KIND)
		n += !desired_find(next, e->kind, e->name);
	return n;
}

const char *history_label(const char *kind)
{
	static const char *const labels[][2] = {
		{ DESIRED_REVOKED, "revocation" }, { DESIRED_SECRET_VALUE, "secret" },
		{ "secret-vip", "certificate" },   { "vnode-spec", "placement" },
		{ "replicas", "setting" },	   { "secret-site", "certificate" },
	};

	for (size_t i = 0; i < sizeof(labels) / sizeof(*labels); i++) {
		if (!strcmp(kind, labels[i][0]))
			return labels[i][1];
	}
	return kind;
}

const char *history_verb(bool before, bool after)
{
	if (before && after)
		return "changed";
	return after ? "added" : "removed";
}

const char *history_summary(const struct wire_history_record *r, char *out, size_t size)
{
	char kind[DESIRED_KIND_MAX + 1];
	struct wire_history_change c;
	size_t len = 0, pos = 0;
	uint32_t n = 0;

	*out = '\0';
	for (; n < SUMMARY_CHANGES && len < size &&
	       wire_history_change_list_next(&r->changes, &pos, &c);
	     n++) {
		snprintf(kind, sizeof(kind), "%.*s", (int)c.kind.len, c.kind.data);
		len += (size_t)snprintf(out + len, size - len, "%s%s %s %.*s", n ? ", " : "",
					history_verb(c.has_before, c.has_after),
					history_label(kind), (int)c.name.len, c.name.data);
	}
	if (n < r->changes.n && len < size)
		snprintf(out + len, size - len, " and %u more", r->changes.n - n);
	return out;
}
