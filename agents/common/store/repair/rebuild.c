// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/repair/rebuild.h>

#include <stdio.h>
#include <sys/random.h>
#include <unistd.h>

#include <common/base/crc32c.h>
#include <common/base/minmax.h>
#include <common/store/sqlite/db.h>

/* The end of a gap is found to this many bytes beyond the length of its start. */
#define SEARCH_BYTES 32

struct key {
	size_t len;
	uint8_t b[STORE_KEY_MAX + 1];
};

/* All rows before @next are in @target, or in one of its gaps. */
struct copy {
	struct store_rebuild *job;
	struct store *source;
	struct kv_db *target;
	struct key next;
	int err;
};

static struct bytes key_bytes(const struct key *k)
{
	return bytes_of(k->b, min_u64(k->len, STORE_KEY_MAX));
}

static int row_put(struct copy *c, struct bytes key, struct bytes value)
{
	uint32_t crc = crc32c(crc32c(0, key.data, key.len), value.data, value.len);

	return kv_db_put(c->target, &(struct kv_row){ key, value, crc });
}

static bool row_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct copy *c = ctx;

	/* Rows out of order show that the structure cannot be trusted to lead to all of them. */
	if (key.len > STORE_KEY_MAX || bytes_cmp(key, key_bytes(&c->next)) < 0)
		c->err = -EBADMSG;
	else
		c->err = row_put(c, key, value);
	if (c->err)
		return false;
	if (key.len)
		memcpy(c->next.b, key.data, key.len);
	c->next.b[key.len] = 0;
	c->next.len = key.len + 1;
	c->job->rows++;
	return true;
}

static bool first_visit(void *ctx, struct bytes key, struct bytes value)
{
	return false;
}

/* @out: the first @bit bits of @base, and a one. Return: true if a scan can start there. */
static bool probe(const struct copy *c, const struct key *base, size_t bit, struct key *out)
{
	*out = (struct key){ .len = bit / 8 + 1 };
	memcpy(out->b, base->b, min_u64(base->len, out->len));
	out->b[bit / 8] = (uint8_t)((out->b[bit / 8] & 0xff00 >> bit % 8) | 0x80 >> bit % 8);
	return bytes_cmp(key_bytes(out), key_bytes(&c->next)) > 0 &&
	       !store_scan(c->source, key_bytes(out), bytes_of(NULL, 0), first_visit, NULL);
}

/*
 * Neither engine can step over a bad block, but both can seek past it. With keys read as binary
 * fractions, this doubles the distance from c->next until a seek succeeds, and then bisects.
 * @end is empty if no later row is readable.
 */
static void gap_end_find(const struct copy *c, struct key *end)
{
	size_t bits = 8 * min_u64(c->next.len + SEARCH_BYTES, STORE_KEY_MAX), bit = bits;
	struct key low, middle;

	do {
		if (!bit--) {
			end->len = 0;
			return;
		}
	} while (!probe(c, &c->next, bit, end));
	low = *end;
	low.b[bit / 8] ^= (uint8_t)(0x80 >> bit % 8);
	while (++bit < bits)
		*(probe(c, &low, bit, &middle) ? end : &low) = middle;
}

static bool overlap(struct store_gap a, struct store_gap b)
{
	return (!a.to.len || bytes_cmp(b.from, a.to) < 0) &&
	       (!b.to.len || bytes_cmp(a.from, b.to) < 0);
}

static int gap_add(struct copy *c, const struct key *end)
{
	struct store_gap gap = { key_bytes(&c->next), key_bytes(end) };
	uint8_t mem[STORE_GAP_MAX];
	struct store_op op;
	uint64_t random;

	/* The journal's mark is the last of the store's own rows. Earlier gaps precede it. */
	if (bytes_cmp(gap.from, STORE_GAPS_TO) < 0 || overlap(gap, c->job->essential) ||
	    c->job->gaps == STORE_REBUILD_GAPS_MAX)
		return -EBADMSG;
	/* The log may still have the deletion of an earlier gap, so no key is used twice. */
	if (getrandom(&random, sizeof(random), 0) < 0)
		return -errno;
	op = store_gap_encode(gap, random, mem);
	c->job->gaps++;
	return row_put(c, op.key, op.value);
}

static int rows_copy(struct copy *c)
{
	struct key from = { 0 };
	int err;

	do {
		c->next = from;
		if (!store_scan(c->source, key_bytes(&from), bytes_of(NULL, 0), row_visit, c) ||
		    c->err)
			return c->err;
		gap_end_find(c, &from);
		err = gap_add(c, &from);
	} while (!err && from.len);
	return err;
}

static int target_write(struct copy *c, char *reason)
{
	const struct store_sqlite_config config = { .path = c->job->target, .journal = true };
	int err = kv_db_open(&config, KV_DB_SCRATCH, &c->target, reason);

	if (err)
		return err;
	/* The log may have patches, which need the format with long values. */
	err = kv_db_convert(c->target, UINT64_MAX) ?: kv_db_run(c->target, c->target->begin);
	if (!err)
		err = rows_copy(c) ?: kv_db_run(c->target, c->target->commit);
	if (!err)
		err = kv_db_exec(c->target, "PRAGMA journal_mode = WAL");
	kv_db_close(c->target);
	if (err == -EBADMSG)
		snprintf(reason, STORE_REASON_MAX, "%s: essential or too many rows are unreadable",
			 c->job->source);
	else if (err)
		snprintf(reason, STORE_REASON_MAX, "%s: %s", c->job->target, strerror(-err));
	return err;
}

int store_rebuild(struct store_rebuild *r, char *reason)
{
	const struct store_sqlite_config config = { .path = r->source, .journal = true };
	struct store_sqlite *source;
	struct copy c = { .job = r };
	int err = store_sqlite_open(&config, &source, reason);

	if (err)
		return err;
	c.source = store_sqlite_store(source);
	unlink(r->target);
	err = target_write(&c, reason);
	store_sqlite_close(source);
	if (err)
		unlink(r->target);
	return err;
}
