// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The encoding:
 *
 *	digest of the resulting state, and its SipHash (8, big-endian)
 *	each kind that is replaced, 0
 *	0
 *	a state with the entries of those kinds
 *
 * It names the kinds, because a later release may have others.
 */
#include "observed.h"

#include <stdlib.h>

#include <common/base/be.h>
#include <common/base/siphash.h>

#include "encoding.h"
#include "kinds.h"
#include "vnode_spec.h"

constexpr size_t HEAD_LEN = DESIRED_DIGEST_LEN + sizeof(uint64_t);
constexpr size_t KINDS_MAX = 1024;

/* The digest has only 32 bits of checksum, and a wrong match could undo a revocation. */
static void head_of(const struct desired_state *s, uint8_t out[HEAD_LEN])
{
	static const uint64_t key[2];

	desired_state_digest(s, out);
	be64_store(out + DESIRED_DIGEST_LEN, siphash(key, s->encoded.data, s->encoded.len));
}

static bool is_listed(const char *kinds, const char *kind)
{
	while (*kinds && strcmp(kinds, kind))
		kinds += strlen(kinds) + 1;
	return *kinds;
}

/* Copy the entries whose kinds are among @kinds, or with !@listed the others. */
static void take(struct desired_state *draft, const struct desired_state *from, const char *kinds,
		 bool listed)
{
	for (const struct desired_entry *e = from->entries; e < from->entries + from->n; e++) {
		if (is_listed(kinds, e->kind) == listed)
			draft->entries[draft->n++] = *e;
	}
}

static int merge(const struct desired_state *s, const struct desired_state *part, const char *kinds,
		 struct desired_state **out)
{
	struct desired_state *draft =
		desired_draft_new(part->origin, part->version, s->n + part->n);

	if (!draft)
		return -ENOMEM;
	take(draft, s, kinds, false);
	take(draft, part, kinds, true);
	return desired_draft_finish(draft, out);
}

int supplement_apply(const struct desired_state *s, struct bytes supplement,
		     struct desired_state **out)
{
	const char *text = (const char *)supplement.data;
	struct desired_state *part, *merged;
	uint8_t head[HEAD_LEN];
	size_t at = HEAD_LEN;
	int err;

	while (at < supplement.len && text[at])
		at += strnlen(text + at, supplement.len - at) + 1;
	if (++at >= supplement.len)
		return -ESTALE;
	err = desired_state_decode(bytes_of(text + at, supplement.len - at), &part);
	if (!err) {
		err = merge(s, part, text + HEAD_LEN, &merged);
		free(part);
	}
	if (err)
		return err == -ENOMEM ? err : -ESTALE;
	head_of(merged, head);
	if (memcmp(head, supplement.data, HEAD_LEN)) {
		free(merged);
		return -ESTALE;
	}
	*out = merged;
	return 0;
}

static struct buf encode(const struct desired_state *s)
{
	struct desired_state *part, *draft = desired_draft_new(s->origin, s->version, s->n);
	char kinds[KINDS_MAX] = "";
	struct buf list = buf_of(kinds, sizeof(kinds) - 1), out = {};
	uint8_t head[HEAD_LEN];

	if (!draft)
		return out;
	for (const struct desired_kind *k = desired_kinds; k->name; k++) {
		if (k->class == KIND_OBSERVED)
			buf_append(&list, k->name, strlen(k->name) + 1);
	}
	take(draft, s, kinds, true);
	if (desired_draft_finish(draft, &part))
		return out;
	out.cap = HEAD_LEN + list.len + 1 + part->encoded.len;
	out.data = malloc(out.cap);
	if (out.data) {
		head_of(s, head);
		buf_append(&out, head, HEAD_LEN);
		buf_append(&out, kinds, list.len + 1);
		buf_append(&out, part->encoded.data, part->encoded.len);
	}
	free(part);
	return out;
}

/* A backup has only the whole state, and takes the names of the virtual nodes from it. */
static bool same_vnodes(const struct desired_state *s, const struct desired_state *next)
{
	const struct desired_entry *old = desired_next(s, VNODE_KIND, nullptr);

	desired_for_each(e, next, VNODE_KIND) {
		if (!old || strcmp(old->name, e->name))
			return false;
		old = desired_next(s, VNODE_KIND, old);
	}
	return !old;
}

/* Entries that a migration has added while decoding are not in the store yet. */
static bool is_as_stored(const struct desired_state *s)
{
	for (uint32_t i = 0; i < s->n; i++) {
		if (s->entries[i].value.data > s->encoded.data + s->encoded.len - 1)
			return false;
	}
	return true;
}

struct buf supplement_make(const struct desired_state *s, const struct desired_state *next)
{
	struct desired_state *same;
	struct buf out;

	if (!s->version || !same_vnodes(s, next) || !is_as_stored(s) || !is_as_stored(next))
		return (struct buf){};
	out = encode(next);
	/* This fails if any other entry has changed. */
	if (supplement_apply(s, buf_bytes(&out), &same)) {
		free(out.data);
		return (struct buf){};
	}
	free(same);
	return out;
}

bool supplement_agrees(const struct desired_state *s, struct bytes whole, struct bytes supplement)
{
	uint8_t digest[DESIRED_DIGEST_LEN];

	if (desired_encoded_version(supplement) <= desired_encoded_version(whole))
		return bytes_eq(whole, s->encoded);
	return s->version && bytes_has_prefix(supplement, desired_state_digest(s, digest));
}
