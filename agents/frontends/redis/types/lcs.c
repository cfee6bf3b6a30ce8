// SPDX-License-Identifier: GPL-2.0-or-later
/* LCS: the longest common subsequence of two strings, by dynamic programming. */
#include <frontends/redis/types/types.h>

/* The product of the two lengths. It bounds the time for which the event loop is busy. */
#define LCS_CELLS_MAX (UINT64_C(1) << 24)

/* A run of the subsequence that is contiguous in both strings. */
struct run {
	size_t a;
	size_t b;
	size_t len;
};

struct lcs {
	struct bytes a;
	struct bytes b;
	bool length;
	bool indexes;
	bool run_lengths;
	int64_t run_min;
	/* The result. The runs are in descending order. */
	uint32_t len;
	uint8_t *text;
	struct run *runs;
	size_t runs_n;
};

/* Set a bit for each pair of positions at which it is better to drop the byte of @a. */
static uint32_t table_fill(const struct lcs *l, uint32_t *row, uint8_t *drop_a)
{
	size_t cell = 0;

	for (size_t i = 0; i < l->a.len; i++) {
		uint32_t diagonal = 0;

		for (size_t j = 0; j < l->b.len; j++, cell++) {
			uint32_t up = row[j + 1];

			if (l->a.data[i] == l->b.data[j])
				row[j + 1] = diagonal + 1;
			else if (up > row[j])
				drop_a[cell / 8] |= 1 << cell % 8;
			else
				row[j + 1] = row[j];
			diagonal = up;
		}
	}
	return row[l->b.len];
}

static void trace_back(struct lcs *l, const uint8_t *drop_a)
{
	size_t i = l->a.len, j = l->b.len, left = l->len;
	struct run *run = NULL;

	while (i && j) {
		size_t cell = (i - 1) * l->b.len + j - 1;

		if (l->a.data[i - 1] == l->b.data[j - 1]) {
			if (!run) {
				run = &l->runs[l->runs_n++];
				run->len = 0;
			}
			*run = (struct run){ --i, --j, run->len + 1 };
			l->text[--left] = l->a.data[i];
			continue;
		}
		run = NULL;
		if (drop_a[cell / 8] >> cell % 8 & 1)
			i--;
		else
			j--;
	}
}

static enum call_result compute(struct call *c, struct lcs *l)
{
	uint64_t cells = (uint64_t)l->a.len * l->b.len;
	uint8_t *drop_a;
	uint32_t *row;

	if (cells > LCS_CELLS_MAX)
		return call_refuse(
			c, "ERR the product of the lengths of the strings exceeds 16777216");
	row = call_alloc(c, l->b.len + 1, sizeof(*row));
	drop_a = call_alloc(c, cells / 8 + 1, 1);
	if (!row || !drop_a)
		return CALL_WAIT;
	memset(row, 0, (l->b.len + 1) * sizeof(*row));
	memset(drop_a, 0, cells / 8 + 1);
	l->len = table_fill(l, row, drop_a);
	l->text = call_alloc(c, l->len, 1);
	l->runs = call_alloc(c, l->len, sizeof(*l->runs));
	if (!l->text || !l->runs)
		return CALL_WAIT;
	trace_back(l, drop_a);
	return CALL_DONE;
}

static void reply_interval(struct call *c, size_t first, size_t len)
{
	resp_array(c->reply, 2);
	resp_int(c->reply, (int64_t)first);
	resp_int(c->reply, (int64_t)(first + len - 1));
}

static enum call_result reply_runs(struct call *c, struct lcs *l)
{
	size_t n = 0;

	for (size_t i = 0; i < l->runs_n; i++) {
		if ((int64_t)l->runs[i].len >= l->run_min)
			l->runs[n++] = l->runs[i];
	}
	resp_map(c->reply, 2);
	resp_text(c->reply, "matches");
	resp_array(c->reply, n);
	for (const struct run *run = l->runs; run < l->runs + n; run++) {
		resp_array(c->reply, 2 + l->run_lengths);
		reply_interval(c, run->a, run->len);
		reply_interval(c, run->b, run->len);
		if (l->run_lengths)
			resp_int(c->reply, (int64_t)run->len);
	}
	resp_text(c->reply, "len");
	return reply_int(c, l->len);
}

static enum call_result cmd_lcs(struct call *c)
{
	struct redis_value a, b;
	struct lcs l = { 0 };
	enum call_result res = both(key_load(c, c->argv[1], &a), key_load(c, c->argv[2], &b));

	if (res)
		return res;
	if (a.type > REDIS_STRING || b.type > REDIS_STRING)
		return call_error(c, "ERR The specified keys must contain string values");
	for (uint32_t i = 3; i < c->argc && !res; i++) {
		if (arg_is(c->argv[i], "idx"))
			l.indexes = true;
		else if (arg_is(c->argv[i], "len"))
			l.length = true;
		else if (arg_is(c->argv[i], "withmatchlen"))
			l.run_lengths = true;
		else if (arg_is(c->argv[i], "minmatchlen") && i + 1 < c->argc)
			res = arg_int(c, c->argv[++i], &l.run_min);
		else
			res = call_syntax(c);
	}
	if (!res && l.indexes && l.length)
		return call_error(
			c, "ERR If you want both the length and indexes, please just use IDX.");
	l.a = a.str;
	l.b = b.str;
	res = res ?: compute(c, &l);
	if (res || l.indexes)
		return res ?: reply_runs(c, &l);
	return l.length ? reply_int(c, l.len) : reply_bulk(c, bytes_of(l.text, l.len));
}

static const struct command commands[] = {
	COMMAND(lcs, -3, 0, 1, 2, 1),
};
COMMAND_GROUP(lcs, commands);
