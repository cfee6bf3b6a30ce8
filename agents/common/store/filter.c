// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/filter.h>

#include <errno.h>
#include <stdlib.h>

#include <common/base/crc32c.h>
#include <common/store/huge.h>

/* A filter has at least this share of its limit: by default, a million keys need no further scan. */
#define MIN_SHARE     8
/* A full filter has this many keys in each 64-bit word, and then lets 3 % of absent keys pass. */
#define KEYS_PER_WORD 8
/* A new filter has space for this many times the keys of the last scan. */
#define GROWTH	      4

/* A key sets four bits of one word. @keys counts those that have set a new bit. */
struct bloom {
	uint64_t *word;
	size_t words;
	uint64_t keys;
};

/**
 * struct store_filter - the filter
 * @store: interface
 * @base: the store behind it
 * @words_max: limit of &bloom.words
 * @active: has every key of @base; without words until the first scan has ended
 * @next: has every key before @at, and those written since the scan began; without words between scans
 * @scanned: records of the current scan, or else of the last one; at first an estimate
 * @written: keys written since the last scan began
 * @removed: keys removed since then
 * @budget: records that the current step may still read
 * @stopped: the current step has used that up
 * @answered: reads answered
 * @at_len: bytes of @at
 * @at: where the scan continues
 */
struct store_filter {
	struct store store;
	struct store *base;
	size_t words_max;
	struct bloom active;
	struct bloom next;
	uint64_t scanned;
	uint64_t written;
	uint64_t removed;
	int64_t budget;
	bool stopped;
	uint64_t answered;
	size_t at_len;
	uint8_t at[STORE_KEY_MAX];
};

static struct store_filter *filter_of(struct store *store)
{
	return caa_container_of(store, struct store_filter, store);
}

/* Return: the word of @key. Collisions only cost a search, so the hash needs no secret. */
static uint64_t *bloom_place(const struct bloom *b, struct bytes key, uint64_t *bits)
{
	uint64_t hash = crc32c(0, key.data, key.len), mixed = hash * 0x9e3779b97f4a7c15ULL;

	*bits = 1ULL << (mixed >> 58) | 1ULL << (mixed >> 52 & 63) | 1ULL << (mixed >> 46 & 63) |
		1ULL << (mixed >> 40 & 63);
	return &b->word[hash * b->words >> 32];
}

static void bloom_add(struct bloom *b, struct bytes key)
{
	uint64_t bits, *word;

	if (!b->word)
		return;
	word = bloom_place(b, key, &bits);
	b->keys += (*word & bits) != bits;
	*word |= bits;
}

static void bloom_free(struct bloom *b)
{
	huge_free(b->word, b->words * sizeof(*b->word));
	*b = (struct bloom){ 0 };
}

static bool is_absent(const struct store_filter *f, struct bytes key)
{
	uint64_t bits, word;

	if (!f->active.word)
		return false;
	word = *bloom_place(&f->active, key, &bits);
	return (word & bits) != bits;
}

static int filter_get(struct store *store, struct bytes key, struct buf *value)
{
	struct store_filter *f = filter_of(store);

	if (!is_absent(f, key))
		return store_get(f->base, key, value);
	f->answered++;
	return -ENOENT;
}

static int filter_scan(struct store *store, struct bytes from, struct bytes to,
		       store_visit_fn visit, void *ctx)
{
	return store_scan(filter_of(store)->base, from, to, visit, ctx);
}

static int filter_submit(struct store *store, const struct store_op *ops, uint32_t n,
			 struct store_ticket *ticket)
{
	struct store_filter *f = filter_of(store);

	for (uint32_t i = 0; i < n; i++) {
		f->removed += ops[i].del;
		if (ops[i].del)
			continue;
		bloom_add(&f->active, ops[i].key);
		bloom_add(&f->next, ops[i].key);
		f->written++;
	}
	return store_submit(f->base, ops, n, ticket);
}

static const struct store_ops filter_ops = {
	.get = filter_get,
	.scan = filter_scan,
	.submit = filter_submit,
};

/* A filter at its limit gains nothing from a scan unless a good part of its keys were removed. */
static bool scan_due(const struct store_filter *f)
{
	return !f->active.word ||
	       (f->active.keys > KEYS_PER_WORD * f->active.words &&
		(f->active.words < f->words_max || f->removed > (f->scanned + f->written) / 4));
}

static void scan_begin(struct store_filter *f)
{
	size_t words = GROWTH * (f->scanned + f->written) / KEYS_PER_WORD;

	words = words > f->words_max / MIN_SHARE ? words : f->words_max / MIN_SHARE + 1;
	f->next.words = words < f->words_max ? words : f->words_max;
	f->next.word = huge_alloc(f->next.words * sizeof(*f->next.word));
	f->scanned = f->written = f->removed = 0;
	f->at_len = 0;
}

static bool scan_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct store_filter *f = ctx;

	f->stopped = f->budget <= 0;
	if (f->stopped) {
		f->at_len = key.len;
		memcpy(f->at, key.data, key.len);
		return false;
	}
	f->budget -= store_weight(value.len);
	f->scanned++;
	bloom_add(&f->next, key);
	return true;
}

void store_filter_step(struct store_filter *f, uint32_t records)
{
	uint8_t from[STORE_KEY_MAX];

	if (!f->next.word && scan_due(f))
		scan_begin(f);
	if (!f->next.word)
		return;
	memcpy(from, f->at, f->at_len);
	f->budget = records;
	f->stopped = false;
	/* After a read error the step is repeated; what it has added does no harm. */
	if (store_scan(f->base, bytes_of(from, f->at_len), bytes_of(NULL, 0), scan_visit, f) ||
	    f->stopped)
		return;
	bloom_free(&f->active);
	f->active = f->next;
	f->next = (struct bloom){ 0 };
}

struct store_filter *store_filter_open(struct store *base, size_t bytes_max, uint64_t keys)
{
	struct store_filter *f = calloc(1, sizeof(*f));

	if (!f)
		return NULL;
	f->store.ops = &filter_ops;
	f->base = base;
	f->scanned = keys;
	f->words_max = bytes_max / sizeof(uint64_t) + 1;
	return f;
}

void store_filter_close(struct store_filter *f)
{
	if (!f)
		return;
	bloom_free(&f->active);
	bloom_free(&f->next);
	free(f);
}

struct store *store_filter_store(struct store_filter *f)
{
	return &f->store;
}

/* An overfull filter counts too few. */
uint64_t store_filter_keys(const struct store_filter *f)
{
	return f->active.word && f->scanned > f->active.keys ? f->scanned : f->active.keys;
}

uint64_t store_filter_answered(const struct store_filter *f)
{
	return f->answered;
}
