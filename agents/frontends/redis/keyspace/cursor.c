// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Cursors of SCAN and its kin. A position does not fit in the number that clients expect, so it is
 * stored in the grid:
 *
 *   0xff 'c' hour (4) number (8)    the position; hours since 1970
 *
 * The number has 53 bits, which any client can hold: the low 8 bits of the hour, a set bit, and a
 * hash of the position. Repeating a scan within the hour therefore writes nothing. Each node also
 * caches the cursors that it has returned, which keeps scans working while a disk is full
 * or the range of the cursors is lost.
 */
#include <frontends/redis/call.h>

#include <inttypes.h>
#include <stdio.h>

#include <common/base/be.h>
#include <common/base/siphash.h>
#include <kv/api/outage.h>

#define CURSOR_LETTER	 'c'
#define CURSOR_KEY_LEN	 (2 + 4 + 8)
#define CURSOR_HASH_BITS 44
#define CURSOR_MARK	 (UINT64_C(1) << CURSOR_HASH_BITS)
#define CURSOR_HOUR_AT	 (CURSOR_HASH_BITS + 1)
#define HOUR_MS		 (3600 * UINT64_C(1000))
/* A cursor is kept for at least this many hours. */
#define CURSOR_HOURS	 2
/* Cursors that one transaction removes. */
#define SWEEP_ITEMS	 64

static uint32_t hour_of(const struct work *w)
{
	return (uint32_t)(w->now_ms / HOUR_MS);
}

static struct bytes cursor_key(uint32_t hour, uint64_t number, uint8_t room[static CURSOR_KEY_LEN])
{
	room[0] = REDIS_HIDDEN;
	room[1] = CURSOR_LETTER;
	be32_store(room + 2, hour);
	be64_store(room + 6, number);
	return bytes_of(room, CURSOR_KEY_LEN);
}

static enum call_result cursor_invalid(struct call *c)
{
	return call_refuse(c, "ERR invalid cursor");
}

enum call_result cursor_find(struct call *c, struct bytes arg, struct bytes *position)
{
	/* The clock of the node that made it may be in the next hour already. */
	uint32_t hour = hour_of(c->work) + 1;
	uint8_t room[CURSOR_KEY_LEN];
	const struct cursor *cached;
	struct item *item;
	uint64_t number;
	int64_t n;

	*position = bytes_of(NULL, 0);
	if (!resp_number(arg, &n))
		return call_error(c, "ERR invalid cursor");
	if (!n)
		return CALL_DONE;
	number = (uint64_t)n;
	if (!(number & CURSOR_MARK))
		return cursor_invalid(c);
	cached = &c->r->cursor[number % CURSORS];
	if (cached->number == number)
		return work_copy(c->work, &c->work->pass, bytes_of(cached->key, cached->len),
				 position) ?
			       CALL_DONE :
			       CALL_WAIT;
	hour -= (uint8_t)(hour - (number >> CURSOR_HOUR_AT));
	if (work_get_advisory(c->work, cursor_key(hour, number, room), &item))
		return CALL_WAIT;
	if (!item->exists || item->now.len > DHT_KEY_MAX)
		return cursor_invalid(c);
	*position = item->now;
	return CALL_DONE;
}

static void cursor_cache(struct redis *r, uint64_t number, struct bytes position)
{
	struct cursor *cached = &r->cursor[number % CURSORS];

	cached->number = number;
	cached->len = (uint16_t)position.len;
	if (position.len)
		memcpy(cached->key, position.data, position.len);
	r->cursor_sweeps = CURSOR_HOURS + 2;
	if (!env_timer_armed(&r->cursor_timer))
		env_timer_set(r->config.env, &r->cursor_timer, HOUR_MS * ENV_MS);
}

enum call_result cursor_make(struct call *c, struct bytes position,
			     char text[static CURSOR_TEXT_MAX])
{
	struct work *w = c->work;
	uint32_t hour = hour_of(w);
	uint8_t room[CURSOR_KEY_LEN];
	uint64_t seed[2] = { 0 }, number;
	struct item *item = NULL;

	xassert(position.len <= DHT_KEY_MAX);
	/* After a collision the next seed is tried. */
	do {
		number = (uint64_t)(uint8_t)hour << CURSOR_HOUR_AT | CURSOR_MARK |
			 siphash(seed, position.data, position.len) % CURSOR_MARK;
		seed[0]++;
		if (dht_key_lost(c->r->config.dht, cursor_key(hour, number, room)))
			break;
		if (work_get_advisory(w, cursor_key(hour, number, room), &item))
			return CALL_WAIT;
	} while (item->exists && !bytes_eq(item->now, position));
	if (item && !item->exists && !w->scan.disk_full) {
		w->scan.optional_writes = true;
		if (work_put(w, item->key, position))
			return CALL_WAIT;
	}
	cursor_cache(c->r, number, position);
	snprintf(text, CURSOR_TEXT_MAX, "%" PRIu64, number);
	return CALL_DONE;
}

static enum call_result cmd_sweep(struct call *c)
{
	uint8_t from[CURSOR_KEY_LEN], to[CURSOR_KEY_LEN];
	struct work *w = c->work;
	struct span *s;

	if (hour_of(w) <= CURSOR_HOURS)
		return CALL_DONE;
	if (work_list(w, w->position.len ? w->position : cursor_key(0, 0, from),
		      cursor_key(hour_of(w) - CURSOR_HOURS, 0, to), SWEEP_ITEMS, &s))
		return CALL_WAIT;
	for (uint32_t i = 0; i < s->n; i++) {
		if (work_del(w, s->items[i].key))
			return CALL_WAIT;
	}
	if (s->more)
		work_continue(w, s->resume);
	return CALL_DONE;
}

/* A node removes the old cursors of all nodes, until its own have gone. */
static void cursors_sweep(void *ctx)
{
	static const struct command sweep =
		COMMAND(sweep, 2, CMD_WRITE | CMD_LOOSE | CMD_INTERNAL, 0, 0, 0);
	static const struct redis_id none;
	struct redis *r = ctx;

	if (--r->cursor_sweeps)
		env_timer_set(r->config.env, &r->cursor_timer, HOUR_MS * ENV_MS);
	own_command(r, &sweep, &none);
}

void cursors_init(struct redis *r)
{
	r->cursor_timer = (struct env_timer){ .fire = cursors_sweep, .ctx = r };
}
