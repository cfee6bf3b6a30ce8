// SPDX-License-Identifier: GPL-2.0-or-later
#include "history.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "kinds.h"

/* More than the encoding adds to the values of a change, and to the changes of a record. */
#define OVERHEAD_BYTES 512

const char *history_name(uint64_t version, char out[HISTORY_NAME_SIZE])
{
	snprintf(out, HISTORY_NAME_SIZE, "%020" PRIu64, version);
	return out;
}

bool history_is_record(const struct desired_entry *e)
{
	char name[HISTORY_NAME_SIZE];

	return !strcmp(e->name, history_name(e->version, name));
}

bool history_decode(const struct desired_entry *e, struct wire_history_record *out)
{
	return history_is_record(e) && !wire_set_decode(&wire_history_record_set, e->value, out);
}

bool history_find(const struct wire_history_record *r, const char *kind, const char *name,
		  struct wire_history_change *out)
{
	struct wire_history_change c;
	bool found = false;

	for (size_t pos = 0; wire_history_change_list_next(&r->changes, &pos, &c);) {
		if (bytes_eq(c.kind, bytes_str(kind)) && bytes_eq(c.name, bytes_str(name))) {
			*out = c;
			found = true;
		}
	}
	return found;
}

struct wire_history_change history_latest(const struct desired_state *s, const char *kind,
					  const char *name)
{
	struct wire_history_change latest = { .has_after = false };
	struct wire_history_record r;

	desired_for_each(e, s, HISTORY_KIND) {
		if (history_decode(e, &r))
			history_find(&r, kind, name, &latest);
	}
	return latest;
}

static bool is_recorded(const char *kind, bool exists, const struct wire_history_record *author)
{
	const struct desired_kind *k = desired_kind_find(kind);

	/* There was a count before. The author has a note with both. */
	if (k->class == KIND_DEFINITION)
		return exists || strcmp(kind, DESIRED_REPLICAS);
	return (k->class == KIND_WANTED || k->class == KIND_MAINTENANCE) &&
	       (author->person.len || !k->derived);
}

static struct wire_history_change change_of(const struct desired_change *c,
					    const struct desired_entry *e)
{
	struct wire_history_change h = { .kind = bytes_str(c->kind),
					 .name = bytes_str(c->name),
					 .has_before = e,
					 .has_after = !c->remove };

	if (bytes_has_prefix(h.kind, bytes_str(DESIRED_SECRET)) &&
	    desired_kind_find(c->kind)->class != KIND_DEFINITION)
		return h;
	if (e)
		h.before = e->value;
	h.after = c->value;
	return h;
}

int history_encode(const struct desired_state *s, const struct desired_change *changes, uint32_t n,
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

		if (desired_change_alters(c, e) && (undo || is_recorded(c->kind, e, &r)))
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
			err = out->data ? -EFBIG : -ENOMEM;
	}
	free(v);
	return err;
}

const char *history_label(const char *kind)
{
	return desired_kind_find(kind)->label ?: kind;
}

const char *history_verb(bool before, bool after)
{
	if (before && after)
		return "changed";
	return after ? "added" : "removed";
}
