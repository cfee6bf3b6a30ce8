/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keys of the directory in the key store (index.c), and the ranges that a query reads (plan.c). */
#ifndef _XOS_DIRECTORY_INDEX_H
#define _XOS_DIRECTORY_INDEX_H

#include <directory/spaces.h>
#include <select/lang/query.h>

/* Longest key of a record or of its place in an index. */
#define RING_DIR_KEY_MAX 448
/* Number of the index that every namespace with backend ring has on the keys of its records. */
#define DIR_INDEX_KEY	 DIR_INDEX_MAX

/* A value in a query may be meant as a number or as a string, so a condition has three ranges. */
enum { DIR_RANGE_NUMBER, DIR_RANGE_TEXT, DIR_RANGE_OTHER, DIR_RANGE_KINDS };

/* A page may end at a key that is none of the directory's. */
struct dir_range {
	uint8_t from[DHT_KEY_MAX];
	uint8_t to[RING_DIR_KEY_MAX];
	uint16_t from_len;
	uint16_t to_len;
};

static inline struct bytes dir_range_from(const struct dir_range *r)
{
	return bytes_of(r->from, r->from_len);
}

static inline struct bytes dir_range_to(const struct dir_range *r)
{
	return bytes_of(r->to, r->to_len);
}

static inline bool dir_range_empty(const struct dir_range *r)
{
	return bytes_cmp(dir_range_from(r), dir_range_to(r)) >= 0;
}

/* Drop the keys below @from, or those from @to on. */
void dir_range_raise(struct dir_range *r, struct bytes from);
void dir_range_lower(struct dir_range *r, struct bytes to);

/**
 * struct dir_term - an interval of an index, ends included
 * @index: number of the index
 * @low: node of the query with the least value; 0: no bound
 * @high: node with the greatest value; 0: no bound
 */
struct dir_term {
	uint16_t index;
	uint16_t low;
	uint16_t high;
};

/**
 * struct dir_plan - intervals that together contain every record that matches a query
 * @condition: the node of the query that they follow from; 0: all records are read
 * @cost: estimate from the form of the condition; lower is better
 * @n: in @term
 * @term: the intervals; they may overlap
 */
struct dir_plan {
	uint16_t condition;
	uint32_t cost;
	uint32_t n;
	struct dir_term term[QUERY_NODES_MAX];
};

/* --- index.c; a function that writes a key returns its length ----------------------------- */

/* All keys of the directory. */
void dir_index_all(struct dir_range *out);
/*
 * Is there a namespace, or an index of it, for this key of the directory? Return: bytes that its
 * keys have in common, 0 if there is none. Sets @records_of if the key is that of a record.
 */
uint16_t dir_index_used(const struct dir_spaces *all, struct bytes key,
			const struct dir_space **records_of);
/* The name of the namespace in any key; empty if it has none. */
struct bytes dir_index_name(struct bytes key);
/* Is this the key of a head, of a change, or of an entry in an expiry index? */
bool dir_index_internal(struct bytes key);
/* All keys of a namespace. */
void dir_index_space(const struct dir_space *s, struct dir_range *out);
/* All records of a namespace. */
void dir_index_records(const struct dir_space *s, struct dir_range *out);
/* The key of one record. */
uint16_t dir_index_record(const struct dir_space *s, struct bytes key,
			  const struct xos_id *provider, uint8_t out[RING_DIR_KEY_MAX]);
/* The records with one key, of all providers. */
void dir_index_key(const struct dir_space *s, struct bytes key, struct dir_range *out);
/* The key of a record in index @i, which is at most DIR_INDEX_KEY; 0 if it has none. */
uint16_t dir_index_place(const struct dir_space *s, uint32_t i, const struct wire_dir_record *m,
			 const struct attr_set *set, uint8_t out[RING_DIR_KEY_MAX]);
uint16_t dir_index_head(const struct dir_space *s, uint8_t out[RING_DIR_KEY_MAX]);
uint16_t dir_index_log(const struct dir_space *s, uint64_t position, uint8_t out[RING_DIR_KEY_MAX]);
/* The key of a record in the expiry index; with an empty @record_key, the first of that time. */
uint16_t dir_index_expiry(const struct dir_space *s, uint64_t end_ms, struct bytes record_key,
			  uint8_t out[RING_DIR_KEY_MAX]);
/* The reverse: the key of the record that @key of the expiry index stands for; 0 if malformed. */
uint16_t dir_index_expiring(const struct dir_space *s, struct bytes key, uint64_t *end_ms,
			    uint8_t out[RING_DIR_KEY_MAX]);
/* Offset of what identifies a record in its key. Its index keys end in the same bytes. */
uint16_t dir_index_key_at(const struct dir_space *s);
/* Offset of the value in the keys of an index. Its first byte is its kind (DIR_RANGE_*) plus 1. */
uint16_t dir_index_value_at(const struct dir_space *s, uint32_t i);
/* The number of the index on an attribute, or -1. */
int dir_index_of(const struct dir_space *s, struct bytes name);
/* The keys of a term with values of one kind (DIR_RANGE_*); false if there are none. */
bool dir_index_range(const struct dir_space *s, const struct query *q, const struct dir_term *term,
		     uint32_t kind, struct dir_range *out);

/* --- plan.c ------------------------------------------------------------------------------- */

/* Make the plan for one of the conditions that "and" joins; false if no index helps with it. */
bool dir_plan_make(const struct dir_space *s, const struct query *q, uint16_t condition,
		   struct dir_plan *out);
/* Make the plan for the next such condition after @after (0: the first); false if none is left. */
bool dir_plan_next(const struct dir_space *s, const struct query *q, uint16_t after,
		   struct dir_plan *out);
/* Make the plan with the lowest cost. Return: how many there were to choose from. */
uint32_t dir_plan_best(const struct dir_space *s, const struct query *q, struct dir_plan *out);
/* Does the plan read no other index? */
bool dir_plan_uses_only(const struct dir_plan *p, uint32_t index);

/* Ranges are numbered from 0 to less than this. */
static inline uint32_t dir_plan_ranges(const struct dir_plan *p)
{
	return p->n ? p->n * DIR_RANGE_KINDS : 1;
}

/* Range @i of a plan; false if it is empty. */
bool dir_plan_range(const struct dir_space *s, const struct query *q, const struct dir_plan *p,
		    uint32_t i, struct dir_range *out);
/* The number of the first range that contains a record; UINT32_MAX if none does. */
uint32_t dir_plan_find(const struct dir_space *s, const struct query *q, const struct dir_plan *p,
		       const struct wire_dir_record *m, const struct attr_set *set);
/* Describe a plan, one line for each interval, by calls of @say. */
void dir_plan_explain(const struct dir_space *s, const struct query *q, const struct dir_plan *p,
		      void (*say)(void *ctx, struct bytes text), void *ctx);

#endif
