// SPDX-License-Identifier: GPL-2.0-or-later
/* The stored form of a consumer group. */
#include <pubsub/group.h>

#include <stdckdint.h>

#include <pubsub/pubsub_priv.h>

/* In struct wire_pubsub_pending.failures. */
constexpr uint8_t POSTPONED = 0x80;

_Static_assert(GROUP_LISTED_MAX == WIRE_PUBSUB_CURSOR_PENDING_COUNT_MAX &&
		       GROUP_PACKED_MAX == WIRE_PUBSUB_CURSOR_PACKED_LEN_MAX &&
		       GROUP_PENDING_MAX == WIRE_PUBSUB_CURSOR_PACKED_FAILURES_LEN_MAX &&
		       GROUP_ATTEMPTS_MAX < POSTPONED,
	       "limits of a stored group");

struct bytes group_key(uint8_t *mem, struct bytes topic, struct bytes name)
{
	struct bytes key = pubsub_key(mem, 'c', topic, bytes_of(GROUP_MARK, GROUP_MARK_LEN));

	xassert(name.len <= GROUP_NAME_MAX);
	if (name.len)
		memcpy(mem + key.len, name.data, name.len);
	return bytes_of(mem, key.len + name.len);
}

void group_init(struct group *g, struct bytes owner)
{
	xassert(owner.len <= USER_NAME_MAX);
	g->next = g->losses = g->n = 0;
	g->new_first = g->blocks = g->lossy = g->dead_letters = false;
	g->attempts = 0;
	if (owner.len)
		memcpy(g->owner, owner.data, owner.len);
	g->owner[owner.len] = 0;
}

static void leb128_put(struct buf *b, uint64_t n)
{
	do {
		xassert(b->len < b->cap);
		b->data[b->len++] = (uint8_t)(n > 0x7f ? n | 0x80 : n);
		n >>= 7;
	} while (n);
}

static bool leb128_take(struct bytes *in, uint64_t *n)
{
	*n = 0;
	for (uint32_t shift = 0; shift < 64 && in->len; shift += 7) {
		*n |= (uint64_t)(*in->data & 0x7f) << shift;
		in->len--;
		if (*in->data++ < 0x80)
			return true;
	}
	return false;
}

static struct bytes pack(const struct group *g, struct buf b)
{
	uint64_t number = g->next, ms = 0;

	for (uint32_t i = g->n; i--;) {
		const struct group_pending *p = &g->pending[i];
		uint64_t change = p->until_us / 1000 - ms;

		leb128_put(&b, number - p->number);
		leb128_put(&b, change << 1 ^ -(change >> 63));
		leb128_put(&b, p->deliveries);
		number = p->number;
		ms += change;
	}
	return buf_bytes(&b);
}

static uint8_t failures_encode(const struct group_pending *p)
{
	return p->failures | (p->postponed ? POSTPONED : 0);
}

static bool packed_next(const struct wire_pubsub_cursor *cursor, struct pending_walk *walk,
			struct wire_pubsub_pending *out)
{
	struct bytes in = bytes_of(cursor->packed.data + walk->pos, cursor->packed.len - walk->pos);
	uint64_t gap, change, deliveries;

	if (!leb128_take(&in, &gap) || !leb128_take(&in, &change) ||
	    !leb128_take(&in, &deliveries) || !gap || ckd_add(&walk->back, walk->back, gap))
		return false;
	walk->pos = cursor->packed.len - in.len;
	walk->ms += change >> 1 ^ -(change & 1);
	*out = (struct wire_pubsub_pending){ .back = walk->back,
					     .until = walk->ms * 1000,
					     .deliveries = (uint32_t)deliveries };
	if (walk->n < cursor->packed_failures.len)
		out->failures = cursor->packed_failures.data[walk->n];
	return true;
}

bool group_pending_next(const struct wire_pubsub_cursor *cursor, struct pending_walk *walk,
			struct group_pending *out)
{
	struct wire_pubsub_pending p;

	if (cursor->has_packed ? !packed_next(cursor, walk, &p) :
				 !wire_pubsub_pending_list_next(&cursor->pending, &walk->pos, &p))
		return false;
	if (!p.back || p.back >= cursor->next)
		return false;
	walk->n++;
	*out = (struct group_pending){ .number = cursor->next - p.back,
				       .until_us = p.until,
				       .deliveries = p.deliveries,
				       .failures = p.failures & ~POSTPONED,
				       .postponed = p.failures & POSTPONED };
	return true;
}

int group_decode(struct group *g, struct bytes value)
{
	struct wire_pubsub_cursor cursor;
	struct pending_walk walk = { 0 };
	uint32_t n;

	if (reader_decode(value, true, &cursor))
		return -EBADMSG;
	group_init(g, cursor.owner);
	g->next = cursor.next;
	g->losses = cursor.losses;
	g->new_first = cursor.new_first;
	g->blocks = cursor.blocks;
	g->lossy = cursor.lossy;
	g->dead_letters = cursor.dead_letters;
	g->attempts = cursor.attempts;
	n = cursor.has_packed ? cursor.packed_count : cursor.pending.n;
	if (n > GROUP_PENDING_MAX)
		return -EBADMSG;
	for (uint32_t i = 0; i < n; i++) {
		if (!group_pending_next(&cursor, &walk,
					&g->pending[cursor.has_packed ? n - 1 - i : i]))
			return -EBADMSG;
	}
	g->n = n;
	return cursor.has_packed && walk.pos != cursor.packed.len ? -EBADMSG : 0;
}

uint64_t group_oldest(const struct wire_pubsub_cursor *cursor)
{
	struct pending_walk walk = { 0 };
	uint64_t oldest = cursor->next;
	struct group_pending p;

	while (group_pending_next(cursor, &walk, &p))
		oldest = min_u64(oldest, p.number);
	return oldest;
}

/* Return: empty if no message has failed or been postponed. */
static struct bytes pack_failures(const struct group *g, uint8_t mem[static GROUP_PENDING_MAX])
{
	size_t len = 0;

	for (uint32_t i = 0; i < g->n; i++) {
		mem[i] = failures_encode(&g->pending[g->n - 1 - i]);
		if (mem[i])
			len = i + 1;
	}
	return bytes_of(mem, len);
}

struct bytes group_serialize(const struct group *g, struct buf *mem)
{
	struct wire_pubsub_pending pending[GROUP_LISTED_MAX];
	uint8_t failures[GROUP_PENDING_MAX];
	struct buf b = buf_of(mem->data + mem->len, GROUP_ITEM_MAX);
	struct wire_pubsub_cursor cursor = { .next = g->next,
					     .pending = { .v = pending, .n = g->n },
					     .losses = g->losses,
					     .has_losses = true,
					     .new_first = g->new_first,
					     .blocks = g->blocks,
					     .format = READER_FORMAT,
					     .has_format = true,
					     .lossy = g->lossy,
					     .attempts = g->attempts,
					     .has_attempts = true,
					     .dead_letters = g->dead_letters,
					     .owner = bytes_str(g->owner),
					     .has_owner = *g->owner };
	int err;

	xassert(mem->cap - mem->len >= GROUP_ENCODE_MEM);
	if (g->n > GROUP_LISTED_MAX) {
		cursor.packed = pack(g, buf_of(mem->data + mem->len + b.cap, GROUP_PACKED_MAX));
		cursor.packed_count = g->n;
		cursor.has_packed = cursor.has_packed_count = true;
		cursor.packed_failures = pack_failures(g, failures);
		cursor.has_packed_failures = cursor.packed_failures.len;
		/* The packed form has this one entry (Documentation/wire/pubsub.yaml). */
		pending[0] = (struct wire_pubsub_pending){ .back = 0 };
		cursor.pending.n = 1;
	}
	/* Numbers are relative to @next, because a restore may renumber the topic. */
	for (uint32_t i = 0; i < g->n && !cursor.has_packed; i++) {
		const struct group_pending *p = &g->pending[i];

		pending[i] = (struct wire_pubsub_pending){ .back = g->next - p->number,
							   .until = p->until_us,
							   .deliveries = p->deliveries,
							   .failures = failures_encode(p),
							   .has_failures = failures_encode(p) };
	}
	err = wire_set_encode(&wire_pubsub_cursor_set, &cursor, &b);
	xassert(!err);
	mem->len += b.len;
	return buf_bytes(&b);
}

struct group_pending *group_lookup(struct group *g, uint64_t number)
{
	uint32_t low = 0, high = g->n;

	while (low < high) {
		uint32_t middle = (low + high) / 2;

		if (g->pending[middle].number < number)
			low = middle + 1;
		else
			high = middle;
	}
	return low < g->n && g->pending[low].number == number ? &g->pending[low] : NULL;
}

void group_remove(struct group *g, struct group_pending *p)
{
	g->n--;
	memmove(p, p + 1, (size_t)(g->pending + g->n - p) * sizeof(*p));
}
