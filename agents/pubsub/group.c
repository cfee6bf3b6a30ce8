// SPDX-License-Identifier: GPL-2.0-or-later
/* The stored form of a consumer group. */
#include <pubsub/group.h>

#include <pubsub/pubsub_priv.h>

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
	if (owner.len)
		memcpy(g->owner, owner.data, owner.len);
	g->owner[owner.len] = 0;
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
	while (wire_pubsub_pending_list_next(&cursor.pending, &pos, &p)) {
		if (!p.back || p.back >= g->next || g->n == GROUP_PENDING_MAX)
			return -EBADMSG;
		g->pending[g->n++] =
			(struct group_pending){ g->next - p.back, p.until, p.deliveries };
	}
	return 0;
}

struct bytes group_encode(const struct group *g, struct buf *mem)
{
	struct wire_pubsub_pending pending[GROUP_PENDING_MAX];
	struct buf b = buf_of(mem->data + mem->len, GROUP_ITEM_MAX);
	const struct wire_pubsub_cursor cursor = { .next = g->next,
						   .pending = { .v = pending, .n = g->n },
						   .losses = g->losses,
						   .has_losses = true,
						   .owner = bytes_str(g->owner),
						   .has_owner = *g->owner };
	int err;

	xassert(mem->cap - mem->len >= GROUP_ITEM_MAX);
	/* Numbers are relative to @next, because a restore may renumber the topic. */
	for (uint32_t i = 0; i < g->n; i++)
		pending[i] = (struct wire_pubsub_pending){ .back = g->next - g->pending[i].number,
							   .until = g->pending[i].until_us,
							   .deliveries = g->pending[i].deliveries };
	err = wire_set_encode(&wire_pubsub_cursor_set, &cursor, &b);
	xassert(!err);
	mem->len += b.len;
	return buf_bytes(&b);
}

struct group_pending *group_find(struct group *g, uint64_t number)
{
	for (uint32_t i = 0; i < g->n; i++) {
		if (g->pending[i].number == number)
			return &g->pending[i];
	}
	return NULL;
}

void group_remove(struct group *g, struct group_pending *p)
{
	g->n--;
	memmove(p, p + 1, (size_t)(g->pending + g->n - p) * sizeof(*p));
}
