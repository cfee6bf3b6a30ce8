// SPDX-License-Identifier: GPL-2.0-or-later
/* Records by their numbers; numbers are hashes, so all buckets are about as long. */
#include <directory/dir_priv.h>

#include <common/base/assert.h>

static struct dir_piece **bucket_of(struct dir_map *map, uint64_t id)
{
	return &map->bucket[id >> 56];
}

struct dir_piece *dir_map_from(const struct dir_map *map, uint64_t id)
{
	for (uint32_t b = (uint32_t)(id >> 56); b < MAP_BUCKETS; b++) {
		for (struct dir_piece *p = map->bucket[b]; p; p = p->next) {
			if (p->id >= id)
				return p;
		}
	}
	return NULL;
}

struct dir_piece *dir_map_find(const struct dir_map *map, uint64_t id)
{
	struct dir_piece *p = map->bucket[id >> 56];

	while (p && p->id < id)
		p = p->next;
	return p && p->id == id ? p : NULL;
}

uint64_t dir_map_last(const struct dir_map *map)
{
	const struct dir_piece *p = NULL;

	for (uint32_t b = MAP_BUCKETS; !p && b > 0; b--)
		p = map->bucket[b - 1];
	xassert(p);
	while (p->next)
		p = p->next;
	return p->id;
}

struct dir_piece *dir_map_put(struct dir_map *map, uint64_t id, const struct wire_dir_record *m,
			      struct bytes record, uint64_t until_ns)
{
	struct dir_piece **at = bucket_of(map, id), *p;

	while (*at && (*at)->id < id)
		at = &(*at)->next;
	p = *at;
	if (p && p->id == id) {
		if (p->version > m->version)
			return NULL;
	} else {
		p = pool_get(map->pool);
		xassert(p);
		p->next = *at;
		*at = p;
		map->n++;
	}
	p->id = id;
	p->seen = p->version == m->version ? p->seen + 1 : 1;
	p->version = m->version;
	p->until_ns = until_ns;
	p->gone = m->gone;
	p->len = (uint16_t)record.len;
	memcpy(p->record, record.data, record.len);
	return p;
}

void dir_map_del(struct dir_map *map, uint64_t id)
{
	struct dir_piece **at = bucket_of(map, id), *p;

	while (*at && (*at)->id < id)
		at = &(*at)->next;
	p = *at;
	if (!p || p->id != id)
		return;
	*at = p->next;
	map->n--;
	pool_put(map->pool, p);
}

void dir_map_clear(struct dir_map *map)
{
	for (uint32_t b = 0; b < MAP_BUCKETS; b++) {
		while (map->bucket[b]) {
			struct dir_piece *p = map->bucket[b];

			map->bucket[b] = p->next;
			pool_put(map->pool, p);
		}
	}
	map->n = 0;
}
