// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/patch.h>

#include <errno.h>

#include <common/base/be.h>
#include <common/base/bytes_common.h>

/* Bytes of the new value that are searched for in the old one, and how many such samples a value has. */
#define SAMPLE_LEN  64
#define SAMPLES	    6
#define STEP_HEADER 12

_Static_assert(SAMPLE_LEN > 2 * STEP_HEADER, "a patch must be shorter than its value");

static size_t least(size_t a, size_t b)
{
	return a < b ? a : b;
}

static uint8_t *step_put(uint8_t *out, struct bytes literal, size_t from, size_t len)
{
	be32_store(out, (uint32_t)literal.len);
	memcpy(out + 4, literal.data, literal.len);
	be32_store(out + 4 + literal.len, (uint32_t)from);
	be32_store(out + 8 + literal.len, (uint32_t)len);
	return out + STEP_HEADER + literal.len;
}

size_t store_patch_encode(struct bytes old, struct bytes value, uint8_t *out)
{
	size_t done = 0;
	uint8_t *end = out;

	if (old.len < STORE_PATCH_MIN || value.len < STORE_PATCH_MIN)
		return 0;
	/* The first bytes usually differ. */
	for (size_t at = SAMPLE_LEN; at + SAMPLE_LEN <= value.len; at += value.len / SAMPLES) {
		const uint8_t *sample = value.data + at;
		const uint8_t *found = at < done ? NULL :
						   memmem(old.data, old.len, sample, SAMPLE_LEN);
		size_t from, before, after;

		if (!found)
			continue;
		from = (size_t)(found - old.data);
		before = bytes_common_tail(found, sample, least(from, at - done));
		after = bytes_common_head(found, sample, least(old.len - from, value.len - at));
		end = step_put(end, bytes_of(value.data + done, at - before - done), from - before,
			       before + after);
		done = at + after;
	}
	if (done && done < value.len)
		end = step_put(end, bytes_of(value.data + done, value.len - done), 0, 0);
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
