// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The memory of a transaction and the table of its keys. Both begin inside the transaction's slot and
 * grow into the node's heap. Nothing moves or is freed before the transaction ends.
 */
#include <kv/coordinator/txn_priv.h>

#include <common/base/siphash.h>

/* Size of each further block of memory; a larger allocation gets its own. */
#define BLOCK_LEN     ((size_t)1024 * 1024)
/* Size of a page of the table. */
#define PAGE_LEN      (TXN_SMALL_KEYS * sizeof(struct txn_part))
/* Up to this many keys are searched without an index. */
#define UNINDEXED_MAX 16
/* Time that each key above TXN_SMALL_KEYS, and each byte of a large value, adds to the deadline. */
#define KEY_NS	      (500 * 1000ULL)
#define BYTE_NS	      300ULL

/**
 * struct txn_block - memory from the heap
 * @next: the block before it
 * @data: what is given out
 */
struct txn_block {
	struct txn_block *next;
	_Alignas(16) uint8_t data[];
};

static uint8_t *block_add(struct txn *txn, size_t len)
{
	struct txn_block *block;

	if (!txn->table.heap || txn->table.heap_len + len > TXN_MEMORY_MAX)
		return NULL;
	block = heap_alloc(txn->table.heap, sizeof(*block) + len);
	if (!block) {
		txn->table.starved = true;
		return NULL;
	}
	block->next = txn->table.blocks;
	txn->table.blocks = block;
	txn->table.heap_len += len;
	return block->data;
}

static void *reserve(struct txn *txn, size_t len, size_t align)
{
	struct buf *b = &txn->table.mem;
	size_t pad = (align - b->len % align) % align;
	uint8_t *mem;

	if (pad + len <= b->cap - b->len) {
		b->len += pad;
		return buf_reserve(b, len);
	}
	if (len > BLOCK_LEN / 4)
		return block_add(txn, len);
	mem = block_add(txn, BLOCK_LEN - sizeof(struct txn_block));
	if (!mem)
		return NULL;
	*b = buf_of(mem, BLOCK_LEN - sizeof(struct txn_block));
	return buf_reserve(b, len);
}

/* Memory of the transaction, aligned to 16. Return: NULL when there is no more. */
void *txn_mem(struct txn *txn, size_t len)
{
	return reserve(txn, len, 16);
}

/* Copy bytes into the memory of the transaction; what is there has a data pointer. */
int txn_copy(struct txn *txn, struct bytes from, struct bytes *to)
{
	uint8_t *mem = reserve(txn, from.len + 1, 1);

	if (!mem)
		return -E2BIG;
	if (from.len)
		memcpy(mem, from.data, from.len);
	*to = bytes_of(mem, from.len);
	return 0;
}

void txn_mem_free(struct txn *txn)
{
	while (txn->table.blocks) {
		struct txn_block *block = txn->table.blocks;

		txn->table.blocks = block->next;
		heap_free(txn->table.heap, block);
	}
}

/* A failed allocation is -E2BIG; it is -ENOBUFS if other requests have used up the heap. */
int txn_mem_status(struct txn *txn, int status)
{
	if (status != -E2BIG)
		return status;
	if (txn->table.starved) {
		txn->txns->count.memory_refused++;
		return -ENOBUFS;
	}
	txn->txns->count.too_large++;
	return status;
}

void txn_extend(struct txn *txn, uint64_t ns)
{
	txn->deadline_ns += ns;
	txn->extended_ns += ns;
}

/* Count @len more bytes in @total, which is what was read or what is written. Return: 0 or -E2BIG. */
int txn_charge(struct txn *txn, size_t *total, size_t len)
{
	if (txn->table.key_bytes + *total + len > txn->table.bytes_max)
		return -E2BIG;
	*total += len;
	if (len > DHT_INLINE_MAX || *total > TXN_SMALL_BYTES)
		txn_extend(txn, len * BYTE_NS);
	return 0;
}

static uint64_t key_hash(const struct txn *txn, struct bytes key)
{
	return siphash13(txn->txns->hash_key, key.data, key.len);
}

/* Make the index large enough for one more key. Return: false without memory. */
static bool index_reserve(struct txn *txn)
{
	struct index *x = txn->table.index;
	uint32_t n = x ? 4 * (x->mask + 1) : 16 * UNINDEXED_MAX;
	struct index_node **bucket;

	if (txn->table.key_n < (x ? x->mask + 1 : UNINDEXED_MAX))
		return true;
	bucket = txn_mem(txn, n * sizeof(struct index_node *));
	if (!bucket)
		return false;
	memset(bucket, 0, n * sizeof(struct index_node *));
	if (x) {
		index_rehash(x, bucket, n);
		return true;
	}
	x = txn->table.index = txn_mem(txn, sizeof(*x));
	if (!x)
		return false;
	index_init(x, bucket, n);
	for (uint32_t i = 0; i < txn->table.key_n; i++) {
		struct txn_part *p = txn_part_at(txn, i);

		index_link(x, &p->by_key, key_hash(txn, p->key));
	}
	return true;
}

/* Make the directory of pages large enough for page @page. Return: false without memory. */
static bool pages_grow(struct txn *txn, uint32_t page)
{
	uint32_t n = txn->table.page_n ? 4 * txn->table.page_n : 16;
	struct txn_part **pages;

	if (page < txn->table.page_n)
		return true;
	pages = txn_mem(txn, n * sizeof(struct txn_part *));
	if (!pages)
		return false;
	pages[0] = txn->part;
	if (txn->table.page_n)
		memcpy(pages, txn->table.pages, txn->table.page_n * sizeof(struct txn_part *));
	txn->table.pages = pages;
	txn->table.page_n = n;
	return true;
}

/* Append a part whose key lies in the transaction's memory. Return: NULL without memory. */
struct txn_part *txn_part_add(struct txn *txn, struct bytes key)
{
	uint32_t i = txn->table.key_n, page = i / TXN_SMALL_KEYS;
	struct txn_part *p;

	if (!index_reserve(txn))
		return NULL;
	if (page && i % TXN_SMALL_KEYS == 0) {
		p = pages_grow(txn, page) ? txn_mem(txn, PAGE_LEN) : NULL;
		if (!p)
			return NULL;
		txn->table.pages[page] = p;
	}
	txn->table.key_n++;
	if (!page && !txn->large)
		txn->part_n = txn->table.key_n;
	p = txn_part_at(txn, i);
	*p = (struct txn_part){ .key = key };
	if (txn->table.index)
		index_link(txn->table.index, &p->by_key, key_hash(txn, key));
	return p;
}

/* Move the first page of the table out of @txn->part, which then holds batches. Return: 0 or -E2BIG. */
int txn_parts_detach(struct txn *txn)
{
	struct txn_part *first = pages_grow(txn, 0) ? txn_mem(txn, PAGE_LEN) : NULL;

	if (!first)
		return -E2BIG;
	memcpy(first, txn->part, txn->part_n * sizeof(*first));
	for (uint32_t i = 0; txn->table.index && i < txn->part_n; i++)
		index_move(txn->table.index, &txn->part[i].by_key, &first[i].by_key);
	txn->table.pages[0] = first;
	txn->part_n = 0;
	return 0;
}

struct txn_part *txn_part_find(struct txn *txn, struct bytes key)
{
	struct txn_part *p;

	if (!txn->table.index) {
		for (uint32_t i = 0; i < txn->table.key_n; i++) {
			p = txn_part_at(txn, i);
			if (bytes_eq(p->key, key))
				return p;
		}
		return NULL;
	}
	index_for_each_hash(p, txn->table.index, key_hash(txn, key), by_key) {
		if (bytes_eq(p->key, key))
			return p;
	}
	return NULL;
}

/* The part of a key, a new one when it has none. Return: NULL over a limit. */
struct txn_part *txn_part_get(struct txn *txn, struct bytes key)
{
	size_t most = txn->table.read_bytes > txn->table.write_bytes ? txn->table.read_bytes :
								       txn->table.write_bytes;
	struct txn_part *p = txn_part_find(txn, key);
	struct bytes copy;

	if (p)
		return p;
	if (txn->table.key_n >= txn->table.keys_max ||
	    txn->table.key_bytes + most + key.len > txn->table.bytes_max ||
	    txn_copy(txn, key, &copy))
		return NULL;
	txn->table.key_bytes += key.len;
	if (txn->table.key_n >= TXN_SMALL_KEYS)
		txn_extend(txn, KEY_NS);
	return txn_part_add(txn, copy);
}

bool txn_writes(struct txn *txn)
{
	for (uint32_t i = 0; i < txn->table.key_n; i++) {
		if (txn_part_at(txn, i)->write)
			return true;
	}
	return false;
}

/* Can all keys vote at once, each with a list of all others? */
bool txn_is_small(const struct txn *txn)
{
	size_t keys = 0, values = 0, scanned = 0;

	if (txn->table.key_n > TXN_SMALL_KEYS)
		return false;
	for (uint32_t i = 0; i < txn->table.key_n; i++) {
		keys += txn->part[i].key.len + 16;
		values += txn->part[i].value.len;
		scanned += txn->part[i].range ? txn->part[i].of->scanned : 0;
	}
	return keys <= TXN_SMALL_KEY_BYTES && values <= TXN_SMALL_BYTES &&
	       scanned <= TXN_SMALL_SCANNED;
}
