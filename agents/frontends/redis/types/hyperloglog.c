// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * HyperLogLog counters. They are strings in Redis's format, so they can be copied both ways:
 *
 *   "HYLL", encoding (1), unused (3), cached count (8, little-endian; top bit: stale), registers
 *
 * Dense registers have 6 bits each, least significant first. Sparse ones are runs: 00xxxxxx and
 * 01xxxxxx yyyyyyyy are x + 1 and xy + 1 zeros, and 1vvvvvxx is x + 1 times v + 1.
 *
 * The estimator is the one of Ertl, "New cardinality estimation algorithms for HyperLogLog
 * sketches" (2017). The hash is Appleby's MurmurHash64A.
 */
#include <frontends/redis/types/types.h>

#include <math.h>

#define INDEX_BITS    14
#define REGISTERS     (1 << INDEX_BITS)
#define RANK_BITS     (64 - INDEX_BITS)
#define HEAD_LEN      16
#define ENCODING_AT   4
#define DENSE_LEN     (HEAD_LEN + REGISTERS * 6 / 8)
#define SPARSE_MAX    3000
#define SPARSE_RANK   32
#define STALE	      0x80
#define HASH_SEED     0xadc83b19
#define HASH_MULTIPLE UINT64_C(0xc6a4a7935bd1e995)

enum encoding { DENSE, SPARSE };

/* The union of the counters that were read. @dense: one of them was. */
struct sketch {
	uint8_t rank[REGISTERS];
	bool dense;
};

static uint64_t le_load(const uint8_t *at, size_t len)
{
	uint64_t n = 0;

	while (len--)
		n = n << 8 | at[len];
	return n;
}

static void le_store(uint8_t *at, size_t len, uint64_t n)
{
	for (size_t i = 0; i < len; i++)
		at[i] = (uint8_t)(n >> 8 * i);
}

static uint64_t hash_of(struct bytes s)
{
	uint64_t h = HASH_SEED ^ s.len * HASH_MULTIPLE;

	for (; s.len >= 8; s = bytes_from(s, 8)) {
		uint64_t word = le_load(s.data, 8) * HASH_MULTIPLE;

		h = (h ^ (word ^ word >> 47) * HASH_MULTIPLE) * HASH_MULTIPLE;
	}
	if (s.len)
		h = (h ^ le_load(s.data, s.len)) * HASH_MULTIPLE;
	h = (h ^ h >> 47) * HASH_MULTIPLE;
	return h ^ h >> 47;
}

static bool raise_to(struct sketch *s, size_t at, uint8_t rank)
{
	if (s->rank[at] >= rank)
		return false;
	s->rank[at] = rank;
	return true;
}

static bool sparse_merge(struct sketch *s, struct bytes raw)
{
	size_t at = 0;

	for (size_t i = HEAD_LEN; i < raw.len; i++) {
		uint8_t op = raw.data[i];

		if (op & 0x80) {
			for (int n = op & 3; n >= 0; n--, at++) {
				if (at < REGISTERS)
					raise_to(s, at, (op >> 2 & 31) + 1);
			}
		} else if (op & 0x40) {
			if (++i == raw.len)
				return false;
			at += ((size_t)(op & 63) << 8 | raw.data[i]) + 1;
		} else {
			at += op + 1U;
		}
	}
	return at == REGISTERS;
}

static bool has_encoding(struct bytes raw, enum encoding encoding)
{
	return raw.len >= HEAD_LEN && !memcmp(raw.data, "HYLL", 4) &&
	       raw.data[ENCODING_AT] == encoding && (encoding == SPARSE || raw.len == DENSE_LEN);
}

static enum call_result sketch_merge(struct call *c, struct bytes key, struct sketch *s,
				     struct redis_value *v)
{
	enum call_result res = string_load(c, key, v);
	struct bytes raw = v->str;

	work_spend(c->work, REGISTERS);
	if (res || !v->type)
		return res;
	if (!has_encoding(raw, DENSE) && !has_encoding(raw, SPARSE))
		return call_error(c, "WRONGTYPE Key is not a valid HyperLogLog string value.");
	if (raw.data[ENCODING_AT] == SPARSE) {
		if (sparse_merge(s, raw))
			return CALL_DONE;
		return call_error(c, "INVALIDOBJ Corrupted HLL object detected");
	}
	s->dense = true;
	for (size_t at = 0; at < REGISTERS; at += 4) {
		uint64_t four = le_load(raw.data + HEAD_LEN + at / 4 * 3, 3);

		for (size_t i = 0; i < 4; i++)
			raise_to(s, at + i, four >> 6 * i & 63);
	}
	return CALL_DONE;
}

/* Return: the length, or 0 if the counter needs the dense encoding. */
static size_t sparse_encode(const struct sketch *s, uint8_t *raw)
{
	size_t len = HEAD_LEN, run;

	for (size_t at = 0; at < REGISTERS; at += run) {
		uint8_t rank = s->rank[at];

		if (rank > SPARSE_RANK || len + 2 > SPARSE_MAX)
			return 0;
		for (run = 1; at + run < REGISTERS && s->rank[at + run] == rank; run++) {
			if (rank && run == 4)
				break;
		}
		if (!rank && run > 64)
			raw[len++] = (uint8_t)(0x40 | (run - 1) >> 8);
		raw[len++] = (uint8_t)(rank ? 0x80U | (rank - 1U) << 2 | (run - 1) : run - 1);
	}
	return len;
}

static enum call_result sketch_save(struct call *c, const struct sketch *s, struct redis_value *v)
{
	uint8_t raw[DENSE_LEN] = { 'H', 'Y', 'L', 'L', SPARSE, [HEAD_LEN - 1] = STALE };
	size_t len = s->dense ? 0 : sparse_encode(s, raw);
	struct redis_value saved = *v;

	for (size_t at = 0; !len && at < REGISTERS; at += 4) {
		const uint8_t *rank = s->rank + at;
		uint32_t four = rank[0] | rank[1] << 6 | rank[2] << 12 | rank[3] << 18;

		le_store(raw + HEAD_LEN + at / 4 * 3, 3, four);
	}
	raw[ENCODING_AT] = len ? SPARSE : DENSE;
	saved.str = bytes_of(raw, len ?: DENSE_LEN);
	return string_save(c, c->argv[1], &saved, "pfadd");
}

/* The two series of the estimator are summed until they no longer change. */
static double sigma(double x)
{
	double sum = x, weight = 1, before;

	if (x == 1)
		return INFINITY;
	do {
		before = sum;
		x *= x;
		sum += x * weight;
		weight *= 2;
	} while (sum != before);
	return sum;
}

static double tau(double x)
{
	double sum = 1 - x, weight = 1, before;

	if (x == 0 || x == 1)
		return 0;
	do {
		before = sum;
		x = sqrt(x);
		weight /= 2;
		sum -= (1 - x) * (1 - x) * weight;
	} while (sum != before);
	return sum / 3;
}

static int64_t estimate(const struct sketch *s)
{
	const double m = REGISTERS;
	uint32_t with_rank[64] = { 0 };
	double z;

	for (size_t at = 0; at < REGISTERS; at++)
		with_rank[s->rank[at]]++;
	z = m * tau((m - with_rank[RANK_BITS + 1]) / m);
	for (int rank = RANK_BITS; rank > 0; rank--)
		z = (z + with_rank[rank]) / 2;
	z += m * sigma(with_rank[0] / m);
	z = m * m / (2 * M_LN2) / z;
	return z < 0x1p63 ? llround(z) : INT64_MAX;
}

/* Return: the register of an element. */
static size_t register_of(struct bytes element, uint8_t *rank)
{
	uint64_t h = hash_of(element);

	*rank = (uint8_t)(__builtin_ctzll(h >> INDEX_BITS | UINT64_C(1) << RANK_BITS) + 1);
	return h % REGISTERS;
}

/* Raise the registers in place. Three bytes contain four of them. */
static enum call_result dense_add(struct call *c, struct redis_value *v)
{
	uint8_t *raw = NULL, rank;

	for (uint32_t i = 2; i < c->argc; i++) {
		size_t index = register_of(c->argv[i], &rank);
		size_t at = HEAD_LEN + index / 4 * 3, shift = index % 4 * 6;
		uint64_t four = le_load(v->str.data + at, 3), old = four >> shift & 63;

		if (old >= rank)
			continue;
		if (!raw && string_edit(c, c->argv[1], v, DENSE_LEN, &raw))
			return CALL_WAIT;
		le_store(raw + at, 3, four + ((rank - old) << shift));
		raw[HEAD_LEN - 1] |= STALE;
	}
	if (!raw)
		return reply_int(c, 0);
	return string_save(c, c->argv[1], v, "pfadd") ?: reply_int(c, 1);
}

static enum call_result sparse_add(struct call *c)
{
	struct sketch s = { 0 };
	struct redis_value v;
	enum call_result res = sketch_merge(c, c->argv[1], &s, &v);
	bool changed = !v.type;

	for (uint32_t i = 2; i < c->argc && !res; i++) {
		uint8_t rank;
		size_t index = register_of(c->argv[i], &rank);

		changed |= raise_to(&s, index, rank);
	}
	if (!res && changed)
		res = sketch_save(c, &s, &v);
	return res ?: reply_int(c, changed);
}

static enum call_result cmd_pfadd(struct call *c)
{
	struct redis_value v;
	enum call_result res = string_load(c, c->argv[1], &v);

	if (res)
		return res;
	return has_encoding(v.str, DENSE) ? dense_add(c, &v) : sparse_add(c);
}

/* *@first is the value of argument 1. */
static enum call_result merge_all(struct call *c, struct sketch *s, struct redis_value *first)
{
	enum call_result res = keys_fetch(c, 1, c->argc - 1, 1);
	struct redis_value other;

	for (uint32_t i = 1; i < c->argc && !res; i++)
		res = sketch_merge(c, c->argv[i], s, i == 1 ? first : &other);
	return res;
}

/* The count is not cached: that would make a read a write. */
static enum call_result cmd_pfcount(struct call *c)
{
	struct sketch s = { 0 };
	struct redis_value v;

	return merge_all(c, &s, &v) ?: reply_int(c, estimate(&s));
}

static enum call_result cmd_pfmerge(struct call *c)
{
	struct redis_value v = { 0 };
	struct sketch s = { 0 };

	return merge_all(c, &s, &v) ?: sketch_save(c, &s, &v) ?: reply_ok(c);
}

static const struct command commands[] = {
	COMMAND(pfadd, -2, CMD_GROWS, 1, 1, 1),
	COMMAND(pfcount, -2, 0, 1, -1, 1),
	COMMAND(pfmerge, -2, CMD_GROWS | CMD_TO_FIRST, 1, -1, 1),
};
COMMAND_GROUP(hyperloglog, commands);
