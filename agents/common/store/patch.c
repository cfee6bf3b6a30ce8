// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/patch.h>

#include <errno.h>

#include <common/base/be.h>
#include <common/base/bytes_common.h>
#include <common/base/minmax.h>

/* Bytes of the new value that are searched for in the old one, and how many such samples a value has. */
#define SAMPLE_LEN  64
#define SAMPLES	    6
#define STEP_HEADER 12
/* Shortest values that are searched. */
#define SEARCH_MIN  1024

_Static_assert(SAMPLE_LEN > 2 * STEP_HEADER, "a patch must be shorter than its value");

static uint8_t *step_put(uint8_t *out, struct bytes literal, size_t from, size_t len)
{
	be32_store(out, (uint32_t)literal.len);
	memcpy(out + 4, literal.data, literal.len);
	be32_store(out + 4 + literal.len, (uint32_t)from);
	be32_store(out + 8 + literal.len, (uint32_t)len);
	return out + STEP_HEADER + literal.len;
}

/* Add the bytes of @value from @done on. Return: the end of the patch. */
static uint8_t *rest_put(uint8_t *out, struct bytes value, size_t done)
{
	return done < value.len ?
		       step_put(out, bytes_of(value.data + done, value.len - done), 0, 0) :
		       out;
}

/* Look for a few long parts. Return: the end of the patch. */
static uint8_t *search(struct bytes old, struct bytes value, uint8_t *out)
{
	size_t done = 0;

	/* The first bytes usually differ. */
	for (size_t at = SAMPLE_LEN; at + SAMPLE_LEN <= value.len; at += value.len / SAMPLES) {
		const uint8_t *sample = value.data + at;
		const uint8_t *found = at < done ? NULL :
						   memmem(old.data, old.len, sample, SAMPLE_LEN);
		size_t from, before, after;

		if (!found)
			continue;
		from = (size_t)(found - old.data);
		before = bytes_common_tail(found, sample, min_u64(from, at - done));
		after = bytes_common_head(found, sample, min_u64(old.len - from, value.len - at));
		out = step_put(out, bytes_of(value.data + done, at - before - done), from - before,
			       before + after);
		done = at + after;
	}
	return done ? rest_put(out, value, done) : out;
}

static bool kept_holds(struct bytes old, struct bytes value, const struct store_kept *k)
{
	return k->len >= SAMPLE_LEN && (size_t)k->at + k->len <= value.len &&
	       (size_t)k->from + k->len <= old.len &&
	       !memcmp(value.data + k->at, old.data + k->from, k->len);
}

size_t store_patch_encode(struct bytes old, struct bytes value, const struct store_kept *kept,
			  uint8_t *out)
{
	uint8_t *end = out;

	if (old.len >= SEARCH_MIN && value.len >= SEARCH_MIN)
		end = search(old, value, out);
	if (end == out && kept_holds(old, value, kept)) {
		end = step_put(out, bytes_of(value.data, kept->at), kept->from, kept->len);
		end = rest_put(end, value, (size_t)kept->at + kept->len);
	}
	return (size_t)(end - out);
}

int store_patch_apply(struct bytes old, struct bytes patch, struct buf *out)
{
	while (patch.len >= STEP_HEADER) {
		size_t literal = be32_load(patch.data), from, len;

		if (literal > patch.len - STEP_HEADER)
			return -EBADMSG;
		from = be32_load(patch.data + 4 + literal);
		len = be32_load(patch.data + 8 + literal);
		if (from > old.len || len > old.len - from ||
		    buf_append(out, patch.data + 4, literal) ||
		    buf_append(out, old.data + from, len))
			return -EBADMSG;
		patch.data += STEP_HEADER + literal;
		patch.len -= STEP_HEADER + literal;
	}
	return patch.len ? -EBADMSG : 0;
}
