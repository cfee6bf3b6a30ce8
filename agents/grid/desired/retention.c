// SPDX-License-Identifier: GPL-2.0-or-later
#include "retention.h"

#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>

#include "kinds.h"

constexpr uint64_t KEEP_S = HISTORY_DAYS * 86400ULL;
/* More than an archive adds to a record. */
constexpr size_t OVERHEAD_BYTES = 64;

/* The history must not block a change. If the state is too large, the next of these is tried. */
enum keep { KEEP_RECENT, KEEP_ARCHIVES, KEEP_NOTHING };

/**
 * struct draft - an update with its history
 * @s: the current version
 * @changes: those of the client, and then those of the history
 * @n: their number
 * @records: the recent records, and the new one if there is one; the oldest first
 * @records_n: their number
 * @now: seconds since 1970; 0 if unknown
 * @archiving: old records move to archives; otherwise they are dropped
 * @postponing: they stay as long as the state has space
 * @name: of the new record
 * @out: result
 */
struct draft {
	const struct desired_state *s;
	struct desired_change *changes;
	uint32_t n;
	struct wire_history_item *records;
	uint32_t records_n;
	uint64_t now;
	bool archiving;
	bool postponing;
	char name[HISTORY_NAME_SIZE];
	struct history_update *out;
};

static void put(struct draft *d, const char *kind, const char *name, struct bytes value)
{
	d->changes[d->n++] = (struct desired_change){ .kind = kind, .name = name, .value = value };
}

static void drop(struct draft *d, const struct desired_entry *e)
{
	d->changes[d->n++] = (struct desired_change){ e->kind, e->name, .remove = true };
}

static bool has_new_record(const struct draft *d)
{
	return d->records_n && d->records[d->records_n - 1].version > d->s->version;
}

/* Return: the first of the latest records that fit into 1/@divisor of the limits. */
static uint32_t first_within(const struct draft *d, uint32_t divisor)
{
	uint32_t first = d->records_n - 1;
	size_t len = d->records[first].record.len;

	for (; first && d->records_n - first < HISTORY_RECORDS_MAX / divisor; first--) {
		len += d->records[first - 1].record.len;
		if (len > HISTORY_BYTES_MAX / divisor)
			break;
	}
	return first;
}

/* Return: the number of records that leave the state. Half of them go, so that archives are few. */
static uint32_t leaving(const struct draft *d, enum keep keep)
{
	if (keep != KEEP_RECENT)
		return d->records_n;
	if (d->postponing || !has_new_record(d) || !first_within(d, 1))
		return 0;
	return (uint32_t)min_u64(first_within(d, d->archiving ? 2 : 1),
				 WIRE_HISTORY_ARCHIVE_ITEMS_COUNT_MAX);
}

/* Put as many of the @n records at @v as fit into a new archive. Return: their number, or an error. */
static int archive(struct draft *d, const struct wire_history_item *v, uint32_t n)
{
	struct history_archive *a = &d->out->added[d->out->added_n];
	struct wire_history_archive all = { .items.v = v };
	struct buf summary = buf_of(a->summary, sizeof(a->summary));
	struct wire_history_summary about;
	size_t size = 0;

	while (all.items.n < min_u64(n, WIRE_HISTORY_ARCHIVE_ITEMS_COUNT_MAX) &&
	       size + OVERHEAD_BYTES + v[all.items.n].record.len <= HISTORY_ARCHIVE_MAX)
		size += OVERHEAD_BYTES + v[all.items.n++].record.len;
	if (!all.items.n || d->out->added_n == 2)
		return all.items.n ? -E2BIG : -EFBIG;
	a->records = buf_of(malloc(size), size);
	if (!a->records.data)
		return -ENOMEM;
	d->out->added_n++;
	about = (struct wire_history_summary){ .time = d->now, .records = all.items.n };
	if (wire_set_encode(&wire_history_archive_set, &all, &a->records))
		return -EFBIG;
	about.size = (uint32_t)a->records.len;
	if (wire_set_encode(&wire_history_summary_set, &about, &summary))
		return -EFBIG;
	put(d, HISTORY_ARCHIVE_KIND, history_name(v[all.items.n - 1].version, a->name),
	    buf_bytes(&summary));
	d->out->archived += all.items.n;
	return (int)all.items.n;
}

/* With @all, every archive expires. An expired one takes the older ones along, so there is no gap. */
static void expire(struct draft *d, bool all)
{
	uint64_t archives = d->out->added_n, later = d->records_n, bytes = 0;

	for (uint32_t i = 0; i < d->out->added_n; i++)
		bytes += d->out->added[i].records.len;
	for (const struct desired_entry *e = d->s->entries + d->s->n; e-- > d->s->entries;) {
		struct wire_history_summary about;

		if (strcmp(e->kind, HISTORY_ARCHIVE_KIND))
			continue;
		if (wire_set_decode(&wire_history_summary_set, e->value, &about))
			about = (struct wire_history_summary){};
		bytes += about.size;
		all |= ++archives > HISTORY_ARCHIVES_MAX || bytes > HISTORY_ARCHIVED_MAX ||
		       (later >= HISTORY_RECORDS_MAX && about.time && about.time + KEEP_S < d->now);
		later += about.records;
		if (!all)
			continue;
		drop(d, e);
		d->out->expired++;
		d->out->dropped += about.records;
	}
}

static int add_history(struct draft *d, enum keep keep)
{
	const uint32_t n = leaving(d, keep);

	if (n < d->records_n && has_new_record(d))
		put(d, HISTORY_KIND, history_name(d->s->version + 1, d->name),
		    d->records[d->records_n - 1].record);
	if (!n && keep == KEEP_RECENT)
		return 0;
	desired_for_each(e, d->s, HISTORY_KIND) {
		if (n == d->records_n || !history_is_record(e) ||
		    e->version < d->records[n].version)
			drop(d, e);
	}
	while (d->archiving && keep != KEEP_NOTHING && d->out->archived < n) {
		int err = archive(d, d->records + d->out->archived, n - d->out->archived);

		if (err < 0)
			return err;
	}
	d->out->dropped = n - d->out->archived;
	expire(d, keep == KEEP_NOTHING);
	return 0;
}

static int apply(struct draft *d, uint64_t origin, struct bytes record)
{
	const uint32_t own = d->n;
	int err = -E2BIG;

	desired_for_each(e, d->s, HISTORY_KIND) {
		if (history_is_record(e))
			d->records[d->records_n++] =
				(struct wire_history_item){ e->version, e->value };
	}
	if (record.len)
		d->records[d->records_n++] =
			(struct wire_history_item){ d->s->version + 1, record };
	for (enum keep keep = KEEP_RECENT; keep <= KEEP_NOTHING && err == -E2BIG; keep++) {
		history_update_free(d->out);
		d->n = own;
		err = add_history(d, keep) ?:
			      desired_state_apply(d->s, d->changes, d->n, origin, &d->out->state);
	}
	return err;
}

int history_apply(const struct desired_state *s, const struct desired_change *changes, uint32_t n,
		  uint64_t origin, const struct wire_history_record *author, enum history_mode mode,
		  struct history_update *out)
{
	struct draft d = {
		.s = s,
		.changes = calloc(n + s->n + 2, sizeof(*d.changes)),
		.records = calloc(s->n + 1, sizeof(*d.records)),
		.now = author ? author->time : 0,
		/* Another node may have learnt of the feature level earlier. */
		.archiving = mode != HISTORY_DROP || desired_next(s, HISTORY_ARCHIVE_KIND, nullptr),
		.postponing = mode == HISTORY_POSTPONE,
		.out = out,
	};
	int err = d.changes && d.records ? 0 : -ENOMEM;
	struct buf record = {};

	*out = (struct history_update){};
	/* No client may write the history. */
	for (uint32_t i = 0; i < n && !err; i++) {
		if (desired_kind_find(changes[i].kind)->class != KIND_HISTORY)
			d.changes[d.n++] = changes[i];
	}
	if (!err && author)
		err = history_encode(s, d.changes, d.n, *author, &record);
	err = err ?: apply(&d, origin, buf_bytes(&record));
	xassert(err || out->state->version > s->version || !(out->added_n + out->expired));
	if (err || out->state->version == s->version)
		history_update_free(out);
	free(record.data);
	free(d.records);
	free(d.changes);
	return err;
}

void history_update_free(struct history_update *u)
{
	for (uint32_t i = 0; i < u->added_n; i++)
		free(u->added[i].records.data);
	free(u->state);
	*u = (struct history_update){};
}
