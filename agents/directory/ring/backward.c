// SPDX-License-Identifier: GPL-2.0-or-later
#include <directory/ring/backward.h>

#include <common/base/be.h>
#include <common/base/minmax.h>

/* Items to read from a range whose upper part was empty. They only show where its keys are. */
#define SAMPLE_ITEMS 4
/* After this many empty halves, the split tests whether all keys share a longer prefix. */
#define GALLOP_EVERY 4
/* Bytes of a split point after the common prefix of its range. */
#define SPLIT_BYTES  8

static size_t common_prefix(struct bytes a, struct bytes b)
{
	size_t n = 0;

	while (n < a.len && n < b.len && a.data[n] == b.data[n])
		n++;
	return n;
}

static uint64_t word_at(struct bytes key, size_t at)
{
	uint8_t word[SPLIT_BYTES] = { 0 };

	memcpy(word, key.data + at, min_u64(key.len - at, sizeof(word)));
	return be64_load(word);
}

/* A key in the range. With a @sample from before it, try to pass half of their common prefix. */
static struct bytes split_point(struct bytes from, struct bytes to, struct bytes sample,
				uint8_t *out)
{
	size_t at = common_prefix(from, to), shared = common_prefix(from, sample);
	uint64_t low = word_at(from, at), word = low + (word_at(to, at) - low) / 2;

	if (shared > at + 1) {
		at = (at + shared + 1) / 2;
		word = UINT64_MAX;
	} else if (word == low && at < from.len) {
		at++;
		word = UINT64_MAX;
	}
	memcpy(out, from.data, at);
	be64_store(out + at, word);
	return bytes_of(out, at + SPLIT_BYTES);
}

static void push(struct backward *b, struct bytes key)
{
	memcpy(b->stack + b->used, key.data, key.len);
	be16_store(b->stack + b->used + key.len, (uint16_t)key.len);
	b->used += key.len + sizeof(uint16_t);
}

static uint16_t pop(struct backward *b, uint8_t *out)
{
	uint16_t len = be16_load(b->stack + b->used - sizeof(len));

	b->used -= len + sizeof(len);
	memcpy(out, b->stack + b->used, len);
	return len;
}

uint32_t backward_limit(const struct backward *b, uint32_t usual)
{
	return b->empties && !b->upper && usual > SAMPLE_ITEMS ? SAMPLE_ITEMS : usual;
}

void backward_split(struct backward *b, const struct dht_op *read, struct dir_range *rest)
{
	struct bytes from = dir_range_from(rest), to = dir_range_to(rest), split;
	struct dht_item sample = { .len = 0 };
	uint8_t mem[RING_DIR_KEY_MAX];
	uint32_t empties = b->empties;

	if (b->upper)
		empties = read->count ? 0 : empties + 1;
	b->empties = read->count ? 0 : empties;
	b->upper = false;
	if (!read->more || !read->count || from.len + SPLIT_BYTES > sizeof(mem) ||
	    b->used + 2 * (sizeof(mem) + sizeof(uint16_t)) > sizeof(b->stack))
		return;
	if (empties && empties % GALLOP_EVERY == 0)
		dht_op_item(read, &(size_t){ 0 }, &sample);
	split = split_point(from, to, sample.key, mem);
	if (bytes_cmp(from, split) >= 0 || bytes_cmp(split, to) >= 0)
		return;
	push(b, from);
	push(b, split);
	dir_range_raise(rest, split);
	b->empties = empties;
	b->upper = true;
}

bool backward_next(struct backward *b, struct dir_range *out)
{
	b->upper = false;
	if (!b->used) {
		b->empties = 0;
		return false;
	}
	out->to_len = pop(b, out->to);
	out->from_len = pop(b, out->from);
	return true;
}
