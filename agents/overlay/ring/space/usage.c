// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The store counts the size of an arc exactly, but its bytes only for the whole database, where removed
 * items remain for a while. A node that counted those would go on shedding keys after it has shed enough.
 */
#include <overlay/ring/ring_priv.h>

#include <common/base/minmax.h>

/* Time for the database to free the space of removed items. */
#define RECLAIM_NS     (60 * ENV_SEC)
/* A unit of size is at most 1 KiB of a value, a key, and their overhead in the database. */
#define UNIT_BYTES_MAX 4096

struct ring_disk usage_disk(const struct ring *ring)
{
	const struct ring_usage *before = &ring->balance.usage;
	uint64_t size = ring_arc_size(ring);
	struct ring_disk disk = ring->disk;

	disk.used = min_u64(disk.used, size * UNIT_BYTES_MAX);
	if (env_now(ring->env) < before->until_ns && size < before->size)
		disk.used = min_u64(disk.used, space_scale(size, before->bytes, before->size));
	return disk;
}

struct ring_disk usage_report(const struct ring *ring)
{
	struct ring_disk disk = usage_disk(ring);

	if (!ring_disk_writable(&disk))
		disk.used = max_u64(disk.used, disk.capacity);
	return disk;
}

void usage_transfer_starts(struct ring *ring)
{
	struct ring_usage *before = &ring->balance.usage;
	uint64_t now = env_now(ring->env), size = ring_arc_size(ring);

	if (now >= before->until_ns || size >= before->size)
		*before = (struct ring_usage){ usage_disk(ring).used, size, now + RECLAIM_NS };
}

uint64_t usage_size_of(const struct ring *ring, uint64_t bytes)
{
	uint64_t used = usage_disk(ring).used, size = ring_arc_size(ring);

	if (!bytes)
		return 0;
	return bytes < used ? space_scale(size, bytes, used) : size;
}

uint64_t usage_bytes_of(const struct ring *ring, uint64_t size)
{
	return space_scale(usage_disk(ring).used, size, ring_arc_size(ring) ?: 1);
}

static uint64_t size_fitting(const struct ring *ring, uint64_t capacity)
{
	const struct ring_disk empty = { .capacity = capacity };

	return usage_size_of(ring, space_below(&empty, SPACE_PLANNED));
}

bool usage_part_fits(struct ring *ring, const struct ring_arc *part, uint64_t capacity)
{
	uint64_t most = size_fitting(ring, capacity), all = ring_arc_size(ring);

	if (most == all)
		return true;
	return (part->open ? all : ring_arc_rank(ring, ring_key_bytes(&part->end))) <=
	       most + ring_arc_rank(ring, ring_key_bytes(&part->start));
}

bool usage_split(struct ring *ring, uint64_t capacity, struct ring_key *at)
{
	uint64_t mine = usage_disk(ring).capacity, all = ring_arc_size(ring);
	uint64_t size = min_u64(space_part(all, capacity, mine), size_fitting(ring, capacity));

	if (ring->items < 2 || size == all / 2)
		return ring_arc_split(ring, at);
	size = max_u64(1, min_u64(size, all - 1));
	return ring_arc_cut_at(ring, all - size, true, at) ||
	       ring_arc_cut_at(ring, all - size, false, at);
}
