// SPDX-License-Identifier: GPL-2.0-or-later
/* Cursors as text: in hexadecimal, a checksum of the query and the position, then the position. */
#include <directory/dir_priv.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/base/hex.h>

#define CHECK_LEN 4
/* Flags in the byte after the checksum. */
#define RANKED	  1
#define KEYED	  2
#define CHECKED	  4

_Static_assert(2 * (CHECK_LEN + 1 + CURSOR_POS_MAX) < DIRECTORY_CURSOR_MAX, "a cursor fits");

static struct bytes without_blanks(struct bytes text)
{
	while (text.len && text.data[text.len - 1] <= ' ')
		text.len--;
	return text;
}

static struct bytes cut_last_word(struct bytes *text)
{
	struct bytes all = without_blanks(*text);
	size_t start = all.len;

	while (start && all.data[start - 1] > ' ')
		start--;
	text->len = start;
	return bytes_of(all.data + start, all.len - start);
}

struct bytes cursor_split(struct bytes *text)
{
	struct bytes rest = *text, cursor;

	if (!text->len)
		return *text;
	cursor = cut_last_word(&rest);
	for (size_t i = 0; i < cursor.len; i++) {
		if (hex_digit(cursor.data[i]) < 0)
			return bytes_of(NULL, 0);
	}
	if (!attr_word_eq(cut_last_word(&rest), "after"))
		return bytes_of(NULL, 0);
	*text = rest;
	return cursor;
}

/* Covers what decides the order of records; "limit" and "show" may change between pages. */
static uint32_t checksum(const struct dir_task *t, const uint8_t *pos, size_t len)
{
	const struct query *q = &t->query;
	uint32_t sum = crc32c(q->order_hash, t->op->space.data, t->op->space.len);
	struct bytes expression = t->text;

	/* A ranked result without an order is sorted by key, but with a limit at random. */
	sum ^= pos[0] && q->limit && !q->orders_n && !q->prefers_n;
	/* A keyed result orders equal values differently. */
	sum ^= pos[0] & KEYED;
	if (q->clauses && q->clauses <= expression.len)
		expression.len = q->clauses - 1u;
	expression = without_blanks(expression);
	if (expression.len)
		sum = crc32c(sum, expression.data, expression.len);
	return crc32c(sum, pos, len);
}

bool cursor_decode(struct dir_task *t, struct bytes text)
{
	uint8_t raw[CHECK_LEN + 1 + CURSOR_POS_MAX];
	size_t len = text.len / 2;

	if (text.len % 2 || len <= CHECK_LEN + 1 || len > sizeof(raw) || t->query.spread.len ||
	    t->query.same.len)
		return false;
	for (size_t i = 0; i < len; i++) {
		int high = hex_digit(text.data[2 * i]), low = hex_digit(text.data[2 * i + 1]);

		if (high < 0 || low < 0)
			return false;
		raw[i] = (uint8_t)(high << 4 | low);
	}
	t->after.ranked = raw[CHECK_LEN] & RANKED;
	t->after.keyed = raw[CHECK_LEN] & KEYED;
	t->after.checked = raw[CHECK_LEN] & CHECKED;
	t->after.len = (uint16_t)(len - CHECK_LEN - 1);
	memcpy(t->after.pos, raw + CHECK_LEN + 1, t->after.len);
	return be32_load(raw) == checksum(t, raw + CHECK_LEN, len - CHECK_LEN);
}

void cursor_encode(struct dir_task *t)
{
	static const char digits[] = "0123456789abcdef";
	uint8_t raw[CHECK_LEN + 1 + CURSOR_POS_MAX];
	size_t len = CHECK_LEN + 1u + t->last.len;

	raw[CHECK_LEN] = (t->last.ranked ? RANKED : 0) | (t->last.keyed ? KEYED : 0) |
			 (t->last.checked ? CHECKED : 0);
	memcpy(raw + CHECK_LEN + 1, t->last.pos, t->last.len);
	be32_store(raw, checksum(t, raw + CHECK_LEN, len - CHECK_LEN));
	for (size_t i = 0; i < len; i++) {
		t->op->cursor[2 * i] = digits[raw[i] >> 4];
		t->op->cursor[2 * i + 1] = digits[raw[i] & 15];
	}
	t->op->cursor[2 * len] = 0;
}
