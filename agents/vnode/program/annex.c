// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Nothing here is stored. A new primary has applied all entries of earlier terms, so whatever its
 * configuration does not name is free. Within a term, the log orders an image before its use.
 */
#include "annex.h"

#include <common/base/minmax.h>

#define UNIT VOLUME_DISCARD_MAX

static uint64_t end_of(const struct wire_prog_place *p)
{
	return (p->offset + p->length + UNIT - 1) / UNIT * UNIT;
}

static bool same(const struct wire_prog_place *a, const struct wire_prog_place *b)
{
	return a->id == b->id && a->offset == b->offset && a->length == b->length;
}

static void release(struct annex *a, enum annex_use use)
{
	a->used[use] = (struct wire_prog_place){ .length = 0 };
	a->swept = 0;
}

static struct wire_prog_spec decoded(struct bytes encoded)
{
	struct wire_prog_spec spec;

	return !encoded.len || wire_prog_spec_decode(encoded, &spec) ?
		       (struct wire_prog_spec){ .port = 0 } :
		       spec;
}

static void refresh(struct annex *a, const struct volume *v)
{
	const struct volume_state *s = volume_state(v);
	struct wire_prog_spec spec;

	if (a->term == s->term && a->version == s->config.version)
		return;
	spec = decoded(s->config.meta);
	if (a->term != s->term || same(&a->used[ANNEX_UPLOAD], &spec.image_place))
		release(a, ANNEX_UPLOAD);
	release(a, ANNEX_PROPOSED);
	a->used[ANNEX_CURRENT] = spec.image_place;
	a->used[ANNEX_FALLBACK] = decoded(spec.fallback).image_place;
	a->term = s->term;
	a->version = s->config.version;
}

static uint64_t first_fit(const struct annex *a, uint64_t from, uint64_t length)
{
	for (int pass = 0; pass < ANNEX_USES; pass++) {
		for (const struct wire_prog_place *p = a->used; p < a->used + ANNEX_USES; p++) {
			if (p->offset < from + length && from < end_of(p))
				from = end_of(p);
		}
	}
	return from;
}

static int begin_upload(struct annex *a, struct wire_prog_place place)
{
	release(a, ANNEX_UPLOAD);
	place.offset = first_fit(a, 0, place.length);
	if (place.length > VOLUME_ANNEX_MAX || end_of(&place) > VOLUME_ANNEX_MAX)
		return -EFBIG;
	a->used[ANNEX_UPLOAD] = place;
	a->uploaded = 0;
	return 0;
}

int annex_store(struct annex *a, struct volume *v, struct wire_prog_store *m, uint64_t now)
{
	const struct wire_prog_place *upload = &a->used[ANNEX_UPLOAD];
	uint64_t end = m->position + m->data.len;

	refresh(a, v);
	if (!a->term)
		return -EAGAIN;
	if (m->place.id != upload->id && m->position)
		return upload->length ? -EBUSY : -ESTALE;
	if (m->place.id != upload->id && begin_upload(a, m->place))
		return -EFBIG;
	if (end > upload->length)
		return -EINVAL;
	/* It has overtaken a part that waits for the log. */
	if (m->position > a->uploaded)
		return -EAGAIN;
	m->place = *upload;
	a->upload_ns = now;
	while (a->uploaded < end) {
		struct wire_vol_change c = { .offset =
						     VOLUME_ANNEX + upload->offset + a->uploaded };
		int err;

		c.length = (uint32_t)min_u64(end - a->uploaded,
					     VOLUME_EXTENT - c.offset % VOLUME_EXTENT);
		c.data = bytes_of(m->data.data + (a->uploaded - m->position), c.length);
		err = volume_write(v, a->term, &c);
		if (err)
			return err;
		a->uploaded += c.length;
	}
	/* The first configuration is admitted in any term, so its image must be committed. */
	return m->data.len || a->version ? 0 : volume_flush(v, a->term);
}

static bool is_stored(const struct annex *a, struct wire_prog_place p)
{
	return !p.length || same(&p, &a->used[ANNEX_CURRENT]) || same(&p, &a->used[ANNEX_FALLBACK]);
}

bool annex_admit(struct annex *a, struct volume *v, const struct wire_prog_spec *spec)
{
	const struct wire_prog_place *p = &spec->image_place;
	struct wire_prog_place *all = &a->used[ANNEX_PROPOSED];
	uint64_t end;

	refresh(a, v);
	/* A restore brings the images with the other blocks. */
	if (!a->version)
		return true;
	if (!is_stored(a, decoded(spec->fallback).image_place))
		return false;
	if (is_stored(a, *p) || p->id == all->id)
		return true;
	if (!same(p, &a->used[ANNEX_UPLOAD]) || a->uploaded != p->length)
		return false;
	end = max_u64(end_of(all), end_of(p));
	all->id = p->id;
	all->offset = all->length ? min_u64(all->offset, p->offset) : p->offset;
	all->length = end - all->offset;
	return true;
}

void annex_mounted(struct annex *a, struct bytes spec)
{
	release(a, ANNEX_MOUNTED);
	a->used[ANNEX_MOUNTED] = decoded(spec).image_place;
}

void annex_sweep(struct annex *a, struct volume *v, uint64_t now)
{
	struct wire_vol_change c = { .length = UNIT };
	int used;

	refresh(a, v);
	if (!a->term || !a->version)
		return;
	if (a->used[ANNEX_UPLOAD].length && now - a->upload_ns > ANNEX_ABANDONED_NS)
		release(a, ANNEX_UPLOAD);
	a->swept = first_fit(a, a->swept, UNIT);
	c.offset = VOLUME_ANNEX + a->swept;
	used = volume_annex_used(v, c.offset);
	if (!used || (used > 0 && !volume_write(v, a->term, &c)))
		a->swept += UNIT;
}
