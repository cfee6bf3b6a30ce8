// SPDX-License-Identifier: GPL-2.0-or-later
/* The stored form of a consumer group. */
#include <pubsub/group.h>

#include <pubsub/pubsub_priv.h>

_Static_assert(GROUP_LISTED_MAX == WIRE_PUBSUB_CURSOR_PENDING_COUNT_MAX &&
		       GROUP_PACKED_MAX == WIRE_PUBSUB_CURSOR_PACKED_LEN_MAX,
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
	g->new_first = g->blocks = false;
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

static int unpack(struct group *g, struct bytes in, uint32_t n)
{
	uint64_t number = g->next, ms = 0, gap, change, deliveries;

	if (n > GROUP_PENDING_MAX)
		return -EBADMSG;
	for (uint32_t i = n; i--;) {
		if (!leb128_take(&in, &gap) || !leb128_take(&in, &change) ||
		    !leb128_take(&in, &deliveries) || !gap || gap >= number)
			return -EBADMSG;
		number -= gap;
		ms += change >> 1 ^ -(change & 1);
		g->pending[i] = (struct group_pending){ number, ms * 1000, (uint32_t)deliveries };
	}
	g->n = n;
	return in.len ? -EBADMSG : 0;
}

int group_decode(struct group *g, struct bytes value)
{
	struct wire_pubsub_cursor cursor;
	struct wire_pubsub_pending p;
	size_t pos = 0;

	if (wire_set_decode(&wire_pubsub_cursor_set, value, &cursor))
		return -EBADMSG;
	group_init(g, cursor.owner);
	g->next = cursor.next;
	g->losses = cursor.losses;
	g->new_first = cursor.new_first;
	g->blocks = cursor.blocks;
	if (cursor.has_packed)
		return unpack(g, cursor.packed, cursor.packed_count);
	while (wire_pubsub_pending_list_next(&cursor.pending, &pos, &p)) {
		if (!p.back || p.back >= g->next || g->n == GROUP_PENDING_MAX)
			return -EBADMSG;
		g->pending[g->n++] =
			(struct group_pending){ g->next - p.back, p.until, p.deliveries };
	}
	return 0;
}

uint64_t group_oldest(struct bytes value)
{
	struct wire_pubsub_cursor cursor;
	struct wire_pubsub_pending p;
	size_t pos = 0;
	uint64_t n;

	if (wire_set_decode(&wire_pubsub_cursor_set, value, &cursor))
		return UINT64_MAX;
	if (wire_pubsub_pending_list_next(&cursor.pending, &pos, &p))
		cursor.next -= p.back;
	/* Every third number is a distance; see pack(). */
	for (uint32_t i = 0; leb128_take(&cursor.packed, &n); i++)
		cursor.next -= i % 3 ? 0 : n;
	return cursor.next;
}

struct bytes group_serialize(const struct group *g, struct buf *mem)
{
	struct wire_pubsub_pending pending[GROUP_LISTED_MAX];
	struct buf b = buf_of(mem->data + mem->len, GROUP_ITEM_MAX);
	struct wire_pubsub_cursor cursor = { .next = g->next,
					     .pending = { .v = pending, .n = g->n },
					     .losses = g->losses,
					     .has_losses = true,
					     .new_first = g->new_first,
					     .blocks = g->blocks,
					     .owner = bytes_str(g->owner),
					     .has_owner = *g->owner };
	int err;

	xassert(mem->cap - mem->len >= GROUP_ENCODE_MEM);
	if (g->n > GROUP_LISTED_MAX) {
		cursor.packed = pack(g, buf_of(mem->data + mem->len + b.cap, GROUP_PACKED_MAX));
		cursor.packed_count = g->n;
		cursor.has_packed = cursor.has_packed_count = true;
		/* The packed form has this one entry (Documentation/wire/pubsub.yaml). */
		pending[0] = (struct wire_pubsub_pending){ .back = 0 };
		cursor.pending.n = 1;
	}
	/* Numbers are relative to @next, because a restore may renumber the topic. */
	for (uint32_t i = 0; i < g->n && !cursor.has_packed; i++)
		pending[i] = (struct wire_pubsub_pending){ .back = g->next - g->pending[i].number,
							   .until = g->pending[i].until_us,
							   .deliveries = g->pending[i].deliveries };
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
