// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/rocksdb/chain.h>

#include <common/base/be.h>

static const uint8_t prefix[] = { 0, 'c', 'o', 'm', 'm', 'i', 't' };

#define LINK_BYTES (sizeof(prefix) + sizeof(uint64_t))

static const char *link_key(uint64_t number, uint8_t *key)
{
	memcpy(key, prefix, sizeof(prefix));
	be64_store(key + sizeof(prefix), number);
	return (const char *)key;
}

bool chain_is_link(struct bytes key)
{
	return key.len == LINK_BYTES && !memcmp(key.data, prefix, sizeof(prefix));
}

bool chain_read(struct chain *c, const struct rocksdb_library *lib, rocksdb_t *db, char **status)
{
	rocksdb_readoptions_t *options = lib->readoptions_create();
	uint8_t from[LINK_BYTES], to[LINK_BYTES];
	uint64_t links = 0, first = 0;
	rocksdb_iterator_t *it;

	*c = (struct chain){ 0 };
	lib->readoptions_set_iterate_upper_bound(options, link_key(UINT64_MAX, to), LINK_BYTES);
	it = lib->create_iterator(db, options);
	lib->iter_seek(it, link_key(0, from), LINK_BYTES);
	for (; lib->iter_valid(it); lib->iter_next(it)) {
		struct bytes key;

		key.data = (const uint8_t *)lib->iter_key(it, &key.len);
		if (!chain_is_link(key))
			continue;
		c->last = be64_load(key.data + sizeof(prefix));
		if (!links++)
			first = c->last;
	}
	lib->iter_get_error(it, status);
	lib->iter_destroy(it);
	lib->readoptions_destroy(options);
	return !links || (!first && links == 2);
}

/*
 * A single delete vanishes with its row when the memtable is flushed, whereas a run of ordinary deletes
 * would start a compaction. It is valid only for a row that was written once, and a failed write may count.
 */
void chain_extend(struct chain *c, const struct rocksdb_library *lib, rocksdb_writebatch_t *batch)
{
	uint8_t key[LINK_BYTES];

	if (!c->last)
		lib->writebatch_put(batch, link_key(0, key), LINK_BYTES, "", 0);
	else if (c->written_once)
		lib->writebatch_singledelete(batch, link_key(c->last, key), LINK_BYTES);
	else
		lib->writebatch_delete(batch, link_key(c->last, key), LINK_BYTES);
	lib->writebatch_put(batch, link_key(c->last + 1, key), LINK_BYTES, "", 0);
	c->attempts++;
}

void chain_committed(struct chain *c)
{
	*c = (struct chain){ .last = c->last + 1, .written_once = c->attempts == 1 };
}
