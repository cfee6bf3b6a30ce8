// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/runner/contention.h>

#include <common/base/crc32c.h>

uint64_t contention_hash(struct bytes key)
{
	return (uint64_t)key.len << 32 | crc32c(0, key.data, key.len);
}

void contention_mark(struct contention *c, uint64_t hash, uint64_t until_ns)
{
	struct contended *slot = &c->slot[hash % CONTENDED_SLOTS];

	/* The many keys of a large transaction must not displace a mark that lasts longer. */
	if (slot->until_ns <= until_ns)
		*slot = (struct contended){ hash, until_ns };
	if (c->until_ns < until_ns)
		c->until_ns = until_ns;
}

bool contention_marked(const struct contention *c, uint64_t hash, uint64_t now)
{
	const struct contended *slot = &c->slot[hash % CONTENDED_SLOTS];

	return slot->hash == hash && now < slot->until_ns;
}

void contention_lost(struct contention *c, struct bytes key, uint64_t now)
{
	contention_mark(c, contention_hash(key), now + CONTENTION_NS);
}
