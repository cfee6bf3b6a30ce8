// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The encoding, with big-endian numbers:
 *
 *	"XOSGRID\n", format (4), origin (8), version (8)
 *	for each entry: version (8), length of the value (4), kind, 0, name, 0, value
 *	CRC-32C of the above (4)
 */
#include "state.h"

#include <stdlib.h>

#include <common/base/be.h>
#include <common/base/buf.h>
#include <common/base/crc32c.h>
#include <common/base/size.h>

#include "encoding.h"
#include "migrate/vnode_spec.h"

#define MAGIC	   "XOSGRID\n"
#define FORMAT	   1
#define AT_FORMAT  8
#define AT_ORIGIN  12
#define AT_VERSION 20
#define HEADER_LEN 28
#define ENTRY_LEN  12
#define CRC_LEN	   4

_Static_assert(DESIRED_DIGEST_LEN == HEADER_LEN + CRC_LEN, "the digest is header and checksum");

static int entry_cmp(const void *left, const void *right)
{
	const struct desired_entry *a = left, *b = right;

	return strcmp(a->kind, b->kind) ?: strcmp(a->name, b->name);
}

static const uint8_t *take(struct bytes *in, size_t len)
{
	const uint8_t *p = in->data;

	if (len > in->len)
		return NULL;
	*in = bytes_of(p + len, in->len - len);
	return p;
}

static const char *take_string(struct bytes *in, size_t max)
{
	size_t len = strnlen((const char *)in->data, in->len);

	return len && len <= max ? (const char *)take(in, len + 1) : NULL;
}

/* Fills @v unless it is NULL. Return: the number of entries, or -EBADMSG. */
static int parse_entries(struct bytes encoded, struct desired_entry *v)
{
	struct bytes in = bytes_of(encoded.data + HEADER_LEN, encoded.len - HEADER_LEN - CRC_LEN);
	struct desired_entry e, previous = { .kind = "", .name = "" };
	int n;

	for (n = 0; in.len; n++) {
		const uint8_t *fixed = take(&in, ENTRY_LEN);

		if (!fixed)
			return -EBADMSG;
		e.version = be64_load(fixed);
		e.value.len = be32_load(fixed + sizeof(e.version));
		e.kind = take_string(&in, DESIRED_KIND_MAX);
		e.name = take_string(&in, DESIRED_NAME_MAX);
		e.value.data = take(&in, e.value.len);
		if (!e.kind || !e.name || !e.value.data || entry_cmp(&previous, &e) >= 0)
			return -EBADMSG;
		previous = e;
		if (v)
			v[n] = e;
	}
	return n;
}

static int validate(struct bytes in)
{
	if (in.len < HEADER_LEN + CRC_LEN || in.len > DESIRED_STATE_MAX ||
	    !bytes_has_prefix(in, bytes_str(MAGIC)) ||
	    crc32c(0, in.data, in.len - CRC_LEN) != be32_load(in.data + in.len - CRC_LEN))
		return -EBADMSG;
	return be32_load(in.data + AT_FORMAT) == FORMAT ? parse_entries(in, NULL) : -EPROTO;
}

/* The @extra bytes follow the encoding. */
static int load(struct bytes encoded, struct migration_size extra, struct desired_state **out)
{
	int n = encoded.len ? validate(encoded) : 0;
	struct desired_state *s;
	size_t capacity;

	if (n < 0)
		return n;
	capacity = (size_t)n + extra.entries;
	s = calloc(1, sizeof(*s) + capacity * sizeof(*s->entries) + encoded.len + extra.bytes);
	if (!s)
		return -ENOMEM;
	s->n = (uint32_t)n;
	s->encoded = bytes_of(s->entries + capacity, encoded.len);
	if (encoded.len) {
		memcpy(s->entries + capacity, encoded.data, encoded.len);
		s->origin = be64_load(encoded.data + AT_ORIGIN);
		s->version = be64_load(encoded.data + AT_VERSION);
		parse_entries(s->encoded, s->entries);
	}
	*out = s;
	return 0;
}

int desired_state_decode(struct bytes encoded, struct desired_state **out)
{
	struct desired_state *stored, *s;
	struct migration_size extra;
	int err = load(encoded, (struct migration_size){ 0 }, &stored);

	if (err)
		return err;
	extra = vnode_specs_migration_size(stored);
	if (!extra.entries) {
		*out = stored;
		return 0;
	}
	err = load(encoded, extra, &s);
	if (!err) {
		vnode_specs_migrate(stored, s,
				    buf_of((uint8_t *)s->encoded.data + encoded.len, extra.bytes));
		qsort(s->entries, s->n, sizeof(*s->entries), entry_cmp);
		*out = s;
	}
	free(stored);
	return err;
}

int desired_draft_finish(struct desired_state *draft, struct desired_state **out)
{
	const struct desired_entry *e, *end = draft->entries + draft->n;
	size_t len = HEADER_LEN + CRC_LEN;
	struct buf b;
	int err;

	for (e = draft->entries; e < end; e++)
		len += ENTRY_LEN + strlen(e->kind) + 1 + strlen(e->name) + 1 + e->value.len;
	b = buf_of(len <= DESIRED_STATE_MAX ? malloc(len) : NULL, len);
	if (!b.data) {
		free(draft);
		return len <= DESIRED_STATE_MAX ? -ENOMEM : -E2BIG;
	}
	qsort(draft->entries, draft->n, sizeof(*e), entry_cmp);
	buf_append(&b, MAGIC, AT_FORMAT);
	be32_store(b.data + AT_FORMAT, FORMAT);
	be64_store(b.data + AT_ORIGIN, draft->origin);
	be64_store(b.data + AT_VERSION, draft->version);
	b.len = HEADER_LEN;
	for (e = draft->entries; e < end; e++) {
		uint8_t fixed[ENTRY_LEN];

		be64_store(fixed, e->version);
		be32_store(fixed + sizeof(e->version), (uint32_t)e->value.len);
		buf_append(&b, fixed, sizeof(fixed));
		buf_append(&b, e->kind, strlen(e->kind) + 1);
		buf_append(&b, e->name, strlen(e->name) + 1);
		buf_append(&b, e->value.data, e->value.len);
	}
	be32_store(b.data + b.len, crc32c(0, b.data, b.len));
	err = desired_state_decode(bytes_of(b.data, len), out);
	free(b.data);
	free(draft);
	return err == -EBADMSG ? -EINVAL : err;
}

struct desired_state *desired_draft_new(uint64_t origin, uint64_t version, uint32_t capacity)
{
	struct desired_state *s = malloc(struct_size(s, entries, capacity));

	if (s)
		*s = (struct desired_state){ .origin = origin, .version = version };
	return s;
}

bool desired_change_alters(const struct desired_change *c, const struct desired_entry *e)
{
	return e ? c->remove || !bytes_eq(e->value, c->value) : !c->remove;
}

/*
 * Give the empty @draft one entry for each change, sorted, with version 0 for a removal.
 * Return: the number of changes that have an effect, or an error of desired_state_apply().
 */
static int draft_changes(struct desired_state *draft, const struct desired_state *s,
			 const struct desired_change *changes, uint32_t n)
{
	bool conflict = false;
	int effective = 0;

	for (const struct desired_change *c = changes; c < changes + n; c++) {
		const struct desired_entry *e = desired_find(s, c->kind, c->name);
		bool effect = c->touch || desired_change_alters(c, e);
		uint64_t version = e && !effect ? e->version : draft->version;

		conflict |= c->conditional && c->expected != (e ? e->version : 0);
		effective += effect;
		draft->entries[draft->n++] = (struct desired_entry){ c->kind, c->name, c->value,
								     c->remove ? 0 : version };
	}
	qsort(draft->entries, n, sizeof(*draft->entries), entry_cmp);
	for (uint32_t i = 1; i < n; i++) {
		if (!entry_cmp(&draft->entries[i - 1], &draft->entries[i]))
			return -EINVAL;
	}
	return conflict ? -EEXIST : effective;
}

int desired_state_apply(const struct desired_state *s, const struct desired_change *changes,
			uint32_t n, uint64_t origin, struct desired_state **out)
{
	struct desired_state *draft =
		desired_draft_new(s->version ? s->origin : origin, s->version + 1, s->n + n);
	int effective = draft ? draft_changes(draft, s, changes, n) : -ENOMEM;

	if (effective <= 0) {
		free(draft);
		return effective ?: desired_state_decode(s->encoded, out);
	}
	for (const struct desired_entry *e = s->entries; e < s->entries + s->n; e++) {
		if (!bsearch(e, draft->entries, n, sizeof(*e), entry_cmp))
			draft->entries[draft->n++] = *e;
	}
	while (n--) {
		if (!draft->entries[n].version)
			draft->entries[n] = draft->entries[--draft->n];
	}
	return desired_draft_finish(draft, out);
}

int desired_state_public(const struct desired_state *s, struct desired_state **out)
{
	struct desired_state *draft = desired_draft_new(s->origin, s->version, s->n);

	if (!draft)
		return -ENOMEM;
	for (uint32_t i = 0; i < s->n; i++) {
		if (!bytes_has_prefix(bytes_str(s->entries[i].kind), bytes_str(DESIRED_SECRET)))
			draft->entries[draft->n++] = s->entries[i];
	}
	return desired_draft_finish(draft, out);
}

struct bytes desired_state_digest(const struct desired_state *s, uint8_t out[DESIRED_DIGEST_LEN])
{
	if (!s->encoded.len)
		return bytes_of(out, 0);
	memcpy(out, s->encoded.data, HEADER_LEN);
	memcpy(out + HEADER_LEN, s->encoded.data + s->encoded.len - CRC_LEN, CRC_LEN);
	return bytes_of(out, DESIRED_DIGEST_LEN);
}

uint64_t desired_encoded_version(struct bytes encoded)
{
	return encoded.len < HEADER_LEN ? 0 : be64_load(encoded.data + AT_VERSION);
}

bool desired_state_supersedes(const struct desired_state *s, bool fresh, uint64_t origin,
			      uint64_t version)
{
	if (!version || s->origin == origin)
		return s->version > version;
	return s->version && fresh;
}

/* The first entry that is not below this one; may be the end. */
static const struct desired_entry *lower_bound(const struct desired_state *s, const char *kind,
					       const char *name)
{
	const struct desired_entry key = { .kind = kind, .name = name };
	uint32_t low = 0, high = s->n;

	while (low < high) {
		uint32_t middle = low + (high - low) / 2;

		if (entry_cmp(&s->entries[middle], &key) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return s->entries + low;
}

const struct desired_entry *desired_find(const struct desired_state *s, const char *kind,
					 const char *name)
{
	const struct desired_entry key = { .kind = kind, .name = name };

	return bsearch(&key, s->entries, s->n, sizeof(key), entry_cmp);
}

const struct desired_entry *desired_next(const struct desired_state *s, const char *kind,
					 const struct desired_entry *previous)
{
	const struct desired_entry *e = previous ? previous + 1 : lower_bound(s, kind, "");

	return e < s->entries + s->n && !strcmp(e->kind, kind) ? e : NULL;
}
