// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/coordinator/hot/hot_priv.h>

size_t hot_arena_size(void)
{
	return sizeof(struct hot) + 64;
}

struct hot *hot_init(struct arena *arena, struct dht *dht, const struct hot_host *host)
{
	struct hot *hot = arena_alloc(arena, sizeof(*hot));

	hot->dht = dht;
	hot->host = *host;
	CDS_INIT_LIST_HEAD(&hot->calls);
	if (host->send)
		dht->hot = hot;
	if (host->table)
		hot_table_init(hot);
	return hot;
}

bool hot_recv(struct hot *hot, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_hot_open open;
		struct wire_hot_open_answer opened;
		struct wire_hot_admit admit;
	} m;

	if (h->type >> 8 != WIRE_HOT_OPEN >> 8)
		return false;
	if (h->type == WIRE_HOT_OPEN && !wire_hot_open_body_decode(h, &m.open))
		hot_grant(hot, from, &m.open);
	else if (h->type == WIRE_HOT_OPEN_ANSWER && !wire_hot_open_answer_body_decode(h, &m.opened))
		hot_peer_opened(hot, from, &m.opened);
	else if (h->type == WIRE_HOT_ADMIT && !wire_hot_admit_body_decode(h, &m.admit))
		hot_table_admit(hot, m.admit.key);
	else
		hot->count.malformed++;
	return true;
}

const struct hot_counters *hot_counters(const struct hot *hot)
{
	return &hot->count;
}
