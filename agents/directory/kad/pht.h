/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The range index of backend kad: a prefix hash tree whose entries never move. Each node of the
 * trie is a bucket, stored at the hash of its prefix. An entry goes into the first bucket on the
 * path of its key that is not full, and its provider keeps a mark for the next digit in each bucket
 * above. There are no splits, so providers need no coordination, and the trie is soft state like
 * the records.
 */
#ifndef _XOS_DIRECTORY_PHT_H
#define _XOS_DIRECTORY_PHT_H

#include <directory/index.h>

#define PHT_DIGIT_BITS 3
/* Children of a bucket. A mark is an entry whose number is the digit of the child. */
#define PHT_FANOUT     (1U << PHT_DIGIT_BITS)
/* Digits of a value, and of a whole key. */
#define PHT_CODE_DEPTH 21
#define PHT_DEPTH      (2 * PHT_CODE_DEPTH)

/**
 * struct pht_key - the place of an entry in a trie; digits are taken from the highest bits
 * @code: its value; a higher value never has a lower code
 * @id: number of the record, which spreads equal values
 */
struct pht_key {
	uint64_t code;
	uint64_t id;
};

/* The root bucket of an index. The next two numbers are not those of buckets. */
uint64_t pht_root(const struct dir_space *s, uint32_t index);
/* The bucket for the first @depth digits of a key. */
uint64_t pht_bucket(uint64_t root, struct pht_key key, uint32_t depth);
void pht_place(uint64_t bucket, struct trie_key *out);
/* The digit that chooses among the children of the bucket at @depth. */
uint32_t pht_digit(struct pht_key key, uint32_t depth);
/* @key with another digit at @depth, and zeroes after it. */
struct pht_key pht_child(struct pht_key key, uint32_t depth, uint32_t digit);
/* The code of a record in an index; false if it lacks the attribute. */
bool pht_code(const struct dir_space *s, uint32_t index, const struct wire_dir_record *m,
	      const struct attr_set *set, uint64_t *out);
/* May the bucket of this prefix, or one below it, hold records that a plan reads from @index? */
bool pht_overlaps(const struct dir_space *s, const struct query *q, const struct dir_plan *p,
		  uint32_t index, struct pht_key prefix, uint32_t depth);
/* Or records whose sort keys (rank.h) are from @first to @last? An empty key is no bound. */
bool pht_in_page(struct bytes first, struct bytes last, bool descending, struct pht_key prefix,
		 uint32_t depth);

#endif
