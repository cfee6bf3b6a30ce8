// SPDX-License-Identifier: GPL-2.0-or-later
#include <directory/deleted.h>

#include <common/base/be.h>

void dir_deleted_load(struct dir_deleted *all, struct bytes value)
{
	all->len = value.len > sizeof(all->data) || value.len % DIR_DELETED_ENTRY ? 0 : value.len;
	if (all->len)
		memcpy(all->data, value.data, all->len);
}

static size_t offset_of(const struct dir_deleted *all, uint64_t space)
{
	size_t at = 0;

	while (at < all->len && be64_load(all->data + at) != space)
		at += DIR_DELETED_ENTRY;
	return at;
}

uint64_t dir_deleted_cutoff(const struct dir_deleted *all, uint64_t space)
{
	size_t at = offset_of(all, space);

	return at < all->len ? be64_load(all->data + at + 8) : 0;
}

void dir_deleted_put(struct dir_deleted *all, uint64_t space, uint64_t cutoff)
{
	size_t at = offset_of(all, space);

	if (at == sizeof(all->data))
		at = 0;
	if (at < all->len) {
		all->len -= DIR_DELETED_ENTRY;
		memmove(all->data + at, all->data + at + DIR_DELETED_ENTRY, all->len - at);
	}
	be64_store(all->data + all->len, space);
	be64_store(all->data + all->len + 8, cutoff);
	all->len += DIR_DELETED_ENTRY;
}
