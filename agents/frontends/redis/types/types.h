/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the commands of all data types share: arguments, replies, and access to collections. */
#ifndef _XOS_REDIS_TYPES_TYPES_H
#define _XOS_REDIS_TYPES_TYPES_H

#include <common/base/minmax.h>
#include <common/base/be.h>
#include <frontends/redis/call.h>

/* Flags of a command that can create keys or elements. */
#define CMD_GROWS (CMD_WRITE | CMD_ADDS)

/* As COMMAND(), for a command with more keys at positions that depend on its arguments. */
#define COMMAND_KEYS(name_, arity_, flags_, first_, more_)                                 \
	{                                                                                  \
		.name = #name_, .exec = cmd_##name_, .arity = (arity_), .flags = (flags_), \
		.first = (first_), .last = (first_), .step = (first_) ? 1 : 0,             \
		.more_keys = (more_)                                                       \
	}

#define call_errorf(c, ...) (resp_error((c)->reply, __VA_ARGS__), CALL_FAILED)
/* The arguments of "%.*s" for a client's argument in an error message. */
#define ARG_TEXT(arg)	    (int)((arg).len < 128 ? (arg).len : 128), (const char *)(arg).data

#define NO_BYTES bytes_of(NULL, 0)

/* Buffer sizes for a 64-bit integer, a double, and a long double without exponent. */
#define INT_TEXT_MAX	24
#define DOUBLE_TEXT_MAX 32
#define FLOAT_TEXT_MAX	5120

/*
 * Combine the results of independent steps. Both have run, so their reads share a round trip.
 * At most one of them may fail with an error that is not a refusal.
 */
static inline enum call_result both(enum call_result a, enum call_result b)
{
	return a > b ? a : b;
}

static inline uint8_t *bytes_put(uint8_t *to, struct bytes from)
{
	if (from.len)
		memcpy(to, from.data, from.len);
	return to + from.len;
}

static inline struct bytes bytes_from(struct bytes s, size_t at)
{
	return at ? bytes_of(s.data + at, s.len - at) : s;
}

/* args.c. Each arg_*() writes the reply when it fails: @error, or Redis's default if NULL. */
enum call_result arg_int(struct call *c, struct bytes arg, int64_t *out);
enum call_result arg_between(struct call *c, struct bytes arg, int64_t min, int64_t max,
			     int64_t *out, const char *error);
enum call_result arg_count(struct call *c, struct bytes arg, int64_t *out, const char *error);
enum call_result arg_double(struct call *c, struct bytes arg, double *out, const char *error);
enum call_result arg_long_double(struct call *c, struct bytes arg, long double *out,
				 const char *error);
/* The position of @arg among @words, which ends with NULL, or -1. */
int arg_choice(struct bytes arg, const char *const *words);
/* The timeout of a blocking command in milliseconds. */
enum call_result arg_timeout(struct call *c, struct bytes arg, bool seconds, uint64_t *ms);
/* As strtod() on all of @text: overflow, leading blanks and an empty text are accepted. */
bool double_parse_loose(struct bytes text, double *out);
bool double_parse(struct bytes text, double *out);
struct bytes int_text(char text[static INT_TEXT_MAX], int64_t n);
const char *double_text(char text[static DOUBLE_TEXT_MAX], double n);
/* With up to 17 decimals and no exponent. A zero byte follows the result. */
struct bytes float_text(char text[static FLOAT_TEXT_MAX], long double n);
/* Convert inclusive indexes, negative ones from the end, to ranks. Return: how many. */
uint64_t index_range(int64_t start, int64_t stop, uint64_t count, uint64_t *first);

/* For struct command.more_keys: the keys follow their number, which is argument 1 or 2. */
uint32_t keys_counted_at_1(uint32_t argc, const struct bytes *argv, uint32_t *first);
uint32_t keys_counted_at_2(uint32_t argc, const struct bytes *argv, uint32_t *first);

/* The arguments of LMPOP and ZMPOP. @second: the second of the two directions was given. */
struct multi_pop {
	uint32_t first;
	uint32_t keys;
	bool second;
	int64_t count;
};

enum call_result arg_multi_pop(struct call *c, uint32_t at, const char *one, const char *other,
			       struct multi_pop *out);

/* These return CALL_DONE. */
enum call_result reply_ok(struct call *c);
enum call_result reply_int(struct call *c, int64_t n);
enum call_result reply_bulk(struct call *c, struct bytes s);
enum call_result reply_null(struct call *c);
enum call_result reply_null_array(struct call *c);
enum call_result reply_double(struct call *c, double n);
/* @lines ends with NULL. */
enum call_result reply_help(struct call *c, const char *const *lines);
enum call_result call_no_key(struct call *c);
/* The error for a subcommand that does not exist, or has the wrong number of arguments. */
enum call_result call_unknown_subcommand(struct call *c, const char *command);
enum call_result call_subcommand_arguments(struct call *c, const char *subcommand);

/* coll.c */
/* Memory until the handler returns. After NULL the handler returns CALL_WAIT. */
void *call_alloc(struct call *c, size_t n, size_t size);
/* Make room for one more element in an array from call_alloc(). Return: the array, or NULL. */
void *call_grow(struct call *c, void *array, size_t n, size_t *cap, size_t size);

/* sort_runs.c: qsort() that pauses. It may leave the order incomplete if the pass will be discarded. */
void call_sort(struct call *c, void *array, size_t n, size_t size,
	       int (*order)(const void *a, const void *b));

/* Read the keys among @n arguments from @first on, @step apart, in one round trip. */
enum call_result keys_fetch(struct call *c, uint32_t first, uint32_t n, uint32_t step);
/* Delete a key of any type. If @event is given and the key existed, it is announced. */
enum call_result key_drop(struct call *c, struct bytes key, const char *event);
/* Replace a key of any type with a string without expiry time. */
enum call_result key_set_string(struct call *c, struct bytes key, struct bytes value);

struct entry {
	struct bytes key;
	struct bytes value;
};

/* A growing array, zeroed at first. */
struct entries {
	struct entry *at;
	size_t n;
	size_t cap;
};

enum call_result entries_add(struct call *c, struct entries *e, struct bytes key,
			     struct bytes value);
void entries_reverse(struct entries *e);

/**
 * struct coll - a collection that a command works on
 * @c: the command
 * @key: the client's key
 * @v: its header; the type is REDIS_NONE if the key does not exist
 * @fresh: this command created it, so the grid has none of its elements
 * @fields_only: set by a command that does not use the values from coll_range()
 * @raw: set by a command that wants the elements from coll_range() as they are stored
 * @root: stands for the page of a packed collection (tree.c); it is not an item of the transaction
 *
 * Every change of an element must be followed by coll_save(). The header's version thus stands
 * for the whole collection: in conflicts, for WATCH, for blocked clients and for backups.
 */
struct coll {
	struct call *c;
	struct bytes key;
	struct redis_value v;
	bool fresh;
	bool fields_only;
	bool raw;
	struct item root;
};

enum call_result coll_open(struct call *c, struct bytes key, enum redis_type type, struct coll *k);
/*
 * Open the first collection that exists among @n keys from argument @first on. A command that
 * has blocked passes over keys of other types.
 */
enum call_result coll_open_first(struct call *c, uint32_t first, uint32_t n, enum redis_type type,
				 struct coll *k);
/* Create the collection unless it exists. */
enum call_result coll_ensure(struct coll *k, enum redis_type type);
/* Replace a key of any type with a new collection. */
enum call_result coll_replace(struct call *c, struct bytes key, enum redis_type type,
			      struct coll *k);
/* Store the header and announce @event, if any. An empty collection is deleted. */
enum call_result coll_save(struct coll *k, const char *event);
/* Delete the collection with all its elements, as the result of @event. */
enum call_result coll_clear(struct coll *k, const char *event);
void coll_notify(const struct coll *k, const char *event);
/* Account for @n deleted elements. */
enum call_result coll_shrink(struct coll *k, uint64_t n);
/* Delete the elements that are named from argument 2 on, and reply with their number. */
enum call_result coll_del_arguments(struct call *c, enum redis_type type, const char *event);
/* Reply with the number of elements of argument 1. */
enum call_result coll_reply_count(struct call *c, enum redis_type type);

/* element.c */
/* Convert a stored field and value. Members of sorted sets need zset_member_stale() instead. */
enum call_result element_decode(struct coll *k, struct entry *e, bool *stale);
/* *@item is NULL if the element, or the collection, does not exist. */
enum call_result coll_get(struct coll *k, struct bytes field, struct item **item);
/* The same if its length suffices; see item_len(). */
enum call_result coll_stat(struct coll *k, struct bytes field, struct item **item);
/* Append up to @limit elements (0: all) with fields in [@from, @to); an empty @to is no bound. */
enum call_result coll_range(struct coll *k, struct bytes from, struct bytes to, uint64_t limit,
			    struct entries *out);
/* One read of at most @limit elements. It advances the stored field *@from, to no bytes at the end. */
enum call_result coll_page(struct coll *k, struct bytes *from, struct bytes to, uint64_t limit,
			   struct entries *out);
/* All elements of a hash, list or set. */
enum call_result coll_all(struct coll *k, struct entries *out);
/* Set a field of a hash or add a member to a set, and update the count. */
enum call_result coll_put(struct coll *k, struct bytes field, struct bytes value);
/* Delete such an element if it exists, and update the count. */
enum call_result coll_del(struct coll *k, struct bytes field);
/* The same for one that is known to exist. */
enum call_result coll_erase(struct coll *k, struct bytes field);

/* sample.c */
/* A generator whose numbers are the same in each pass of a transaction. */
struct dice {
	uint64_t key[2];
	uint64_t n;
};

struct dice dice_new(struct call *c);
uint64_t dice_below(struct dice *d, uint64_t bound);
/* Choose @count random elements of a hash or set; a negative count allows repetitions. */
enum call_result coll_sample(struct coll *k, int64_t count, struct entries *out);
/* The same for ranks below @total. Return: NULL if there is no memory. */
uint64_t *ranks_sample(struct call *c, uint64_t total, int64_t count, size_t *n);
/* Parse COUNT [@with] of HRANDFIELD and ZRANDMEMBER. */
enum call_result arg_sample(struct call *c, const char *with, int64_t *count, bool *values);

/* list.c */
#define LIST_INDEX_LEN 8

static inline struct bytes list_field(uint8_t mem[static LIST_INDEX_LEN], uint64_t index)
{
	be64_store(mem, index);
	return bytes_of(mem, LIST_INDEX_LEN);
}

/* Add an element at one end of a list that exists. */
enum call_result list_push(struct coll *k, bool left, struct bytes value);
/* Ranges end at multiples of this where they can, so commands share them although the list's ends move. */
#define LIST_ALIGN 64
/* Append @n elements from position @first on, as values. */
enum call_result list_read(struct coll *k, uint64_t first, uint64_t n, struct entries *out);
/* Delete @n elements at one end. */
enum call_result list_cut(struct coll *k, bool left, uint64_t n);
/* list_gaps.c. These write a header of format 3. @positions: ascending, and not all of the list. */
enum call_result list_remove(struct coll *k, const uint64_t *positions, size_t n);
enum call_result list_insert(struct coll *k, uint64_t position, struct bytes value);
/* Renumber @n elements from @position on, so that there is no gap before or among them. */
enum call_result list_join(struct coll *k, uint64_t position, uint64_t n);

/* expire.c */
/* A positive time in seconds or milliseconds, from now or since 1970, as an expiry time. */
enum call_result arg_expiry(struct call *c, struct bytes arg, bool seconds, bool absolute,
			    uint64_t *out);
/* Set the expiry time of a key that exists, or delete the key if that time has passed. */
enum call_result key_expire(struct call *c, struct bytes key, struct redis_value *v, int64_t at);
enum call_result key_persist(struct call *c, struct bytes key, struct redis_value *v);

/* string.c */
/* Redis's own limit. Offsets beyond it get Redis's errors. */
#define REDIS_PROTOCOL_STRING_MAX (INT64_C(512) << 20)

enum call_result string_load(struct call *c, struct bytes key, struct redis_value *v);
/* The same with key_stat(). */
enum call_result string_stat(struct call *c, struct bytes key, struct redis_value *v);
/* After string_stat(): @n bytes from @first on, or as many of them as the string has. */
enum call_result string_part(struct call *c, struct bytes key, const struct redis_value *v,
			     uint64_t first, uint64_t n, struct bytes *part);
/* After string_load(): make it writable, and pad it with zeros to @len bytes. A change must be saved. */
enum call_result string_edit(struct call *c, struct bytes key, struct redis_value *v, uint64_t len,
			     uint8_t **data);
enum call_result string_save(struct call *c, struct bytes key, struct redis_value *v,
			     const char *event);
/* As index_range(), but an end before the string means its first position. */
uint64_t string_range(int64_t start, int64_t stop, uint64_t len, uint64_t *first);

#endif
