/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A subkey is a reserved key, its parent, followed by a mark and a big-endian number. It sorts next to
 * its parent, and so usually has the same owners. Shallow ranges and change streams omit subkeys.
 * A parent must not contain the mark.
 */
#ifndef _XOS_KV_API_SUBKEY_H
#define _XOS_KV_API_SUBKEY_H

#include <kv/api/dht.h>

/* No prefix of the mark is also its suffix, so the subkeys of two parents never interleave. */
#define SUBKEY_MARK	  DHT_RESERVED "#\x9c\xf8"
#define SUBKEY_MARK_LEN	  (sizeof(SUBKEY_MARK) - 1)
#define SUBKEY_SUFFIX_LEN (SUBKEY_MARK_LEN + sizeof(uint64_t))

static inline bool dht_key_subkey(struct bytes key)
{
	return key.len > SUBKEY_SUFFIX_LEN && dht_key_reserved(key) &&
	       !memcmp(key.data + key.len - SUBKEY_SUFFIX_LEN, SUBKEY_MARK, SUBKEY_MARK_LEN);
}

static inline struct bytes subkey_parent(struct bytes key)
{
	return bytes_of(key.data, key.len - SUBKEY_SUFFIX_LEN);
}

/* The first key after @key and its siblings, in @mem. */
static inline struct bytes subkeys_end(struct bytes key, uint8_t *mem)
{
	size_t len = key.len - sizeof(uint64_t);

	memcpy(mem, key.data, len);
	mem[len - 1]++;
	return bytes_of(mem, len);
}

#endif
