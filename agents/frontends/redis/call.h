/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the engine offers to a command handler.
 *
 * A handler runs once per pass, and only the last pass counts, so it must have no effect other
 * than its reply, its writes and the calls below. When a read returns CALL_WAIT, it should still
 * request all other items whose keys it knows, and store what it can already compute, such as the
 * new head of a list. The commands after it in the transaction then request the right items in
 * the same pass, instead of one round trip each.
 *
 * In a script or an EXEC a read may instead pause the handler, as work_spend() does (sched/replay.h).
 *
 * A handler reaches a client's key only through the functions of key.c, which
 * apply struct call.db. For a key of another database, pass a copy of the call with that number.
 */
#ifndef _XOS_REDIS_CALL_H
#define _XOS_REDIS_CALL_H

#include <frontends/redis/redis_priv.h>

/* key.c: keys of clients and their elements */
enum call_result key_check(struct call *c, struct bytes key);
enum call_result key_load(struct call *c, struct bytes key, struct redis_value *v);
/* The same without the contents: @v->str has only its length. */
enum call_result key_stat(struct call *c, struct bytes key, struct redis_value *v);
/* The same for a key that gets a string. If work_blind() allows, it is not read and seems absent. */
enum call_result key_load_to_replace(struct call *c, struct bytes key, struct redis_value *v);
/* Fail if a key exists and has another type. */
enum call_result key_check_type(struct call *c, const struct redis_value *v, enum redis_type type);
/* Return: NULL over a limit, but not for a key that has been loaded. */
struct item *key_item(struct call *c, struct bytes key);
enum call_result key_store(struct call *c, struct bytes key, const struct redis_value *v);
/*
 * Put a string into @item->string, unless it is there, with space for @cap bytes. N changes in one pass thus
 * do not cost N copies. Return: the start of its stored form, or NULL.
 */
uint8_t *string_encode(struct item *item, const struct redis_value *v, size_t cap);
enum call_result key_remove(struct call *c, struct bytes key, const struct redis_value *v);
/* As key_stat() and key_remove(), for a key as a range has returned it. Its database is part of it. */
enum call_result stored_key_stat(struct call *c, struct bytes stored, struct redis_value *v);
enum call_result stored_key_remove(struct call *c, struct bytes stored,
				   const struct redis_value *v);
/* The same for call_notify(); @class is an enum notify_class. */
void stored_key_notify(struct call *c, uint32_t class, const char *event, struct bytes stored);
/* The client's name for a stored key. It has no data if there is none, or if the key has just been deleted. */
enum call_result stored_key_name(struct call *c, struct bytes stored, uint8_t *db,
				 struct bytes *name);
/* Make an empty collection of a value that does not exist. */
void key_begin(struct call *c, struct redis_value *v, enum redis_type type);
/* Give a packed collection an id. The caller stores its elements. */
void key_unpack(struct call *c, struct redis_value *v);
struct item *elem_item(struct call *c, const struct redis_value *v, struct bytes field);
enum call_result elem_get(struct call *c, const struct redis_value *v, struct bytes field,
			  bool whole, struct item **out);
enum call_result elem_put(struct call *c, const struct redis_value *v, struct bytes field,
			  struct bytes value);
enum call_result elem_del(struct call *c, const struct redis_value *v, struct bytes field);
/* Up to @limit (0: all) elements from @from on, up to @to; empty: no bound. Without @values a listing. */
enum call_result elem_page(struct call *c, const struct redis_value *v, struct bytes from,
			   struct bytes to, uint32_t limit, bool values, struct span **out);
struct bytes elem_field(struct bytes key);
/* The field at which a span of elements continues; no bytes if it is complete. */
struct bytes elem_resume(const struct span *s);

/**
 * call_block() - there is nothing to return yet: wait until one of some keys is written
 * @c: call that has loaded the keys, has changed nothing, and has written its timeout reply
 * @first: index of the first key in @c->argv
 * @n: number of keys, which are consecutive arguments
 * @timeout_ms: 0 waits for ever; it counts from the first time that the command blocked
 *
 * The handler runs again after each write to one of the keys, and may block again. Inside EXEC
 * or a script the timeout reply is returned at once. The command needs the flag CMD_BLOCKS.
 *
 * Return: CALL_DONE.
 */
enum call_result call_block(struct call *c, uint32_t first, uint32_t n, uint64_t timeout_ms);

/*
 * If the command blocks, replace argument @i for its later runs. XREAD replaces "$" with the
 * last ID in this way. @value is copied.
 */
void call_block_arg(struct call *c, uint32_t i, struct bytes value);

/* Has this command blocked before? BLPOP then keeps waiting on a key of the wrong type. */
bool call_was_blocked(const struct call *c);

/* Classes of keyspace notifications, with their letters in notify-keyspace-events. */
enum notify_class {
	NOTIFY_KEYSPACE = 1 << 0, /* K: not a class, selects the channel */
	NOTIFY_KEYEVENT = 1 << 1, /* E: the same */
	NOTIFY_GENERIC = 1 << 2, /* g */
	NOTIFY_STRING = 1 << 3, /* $ */
	NOTIFY_LIST = 1 << 4, /* l */
	NOTIFY_SET = 1 << 5, /* s */
	NOTIFY_HASH = 1 << 6, /* h */
	NOTIFY_ZSET = 1 << 7, /* z */
	NOTIFY_EXPIRED = 1 << 8, /* x */
	NOTIFY_EVICTED = 1 << 9, /* e */
	NOTIFY_STREAM = 1 << 10, /* t */
	NOTIFY_MODULE = 1 << 11, /* d */
	NOTIFY_NEW = 1 << 12, /* n */
};

/*
 * Publish a keyspace notification for @key of @c->db if the transaction commits. The engine
 * emits "expired" and "new" itself. Handlers emit all others, including the "del" that follows
 * the removal of a collection's last element.
 */
void call_notify(struct call *c, enum notify_class class, const char *event, struct bytes key);
/* The present value of notify-keyspace-events. */
uint32_t call_notify_flags(struct call *c);

/**
 * call_nested() - run a command inside the transaction of a script
 * @c: the script's call; SELECT changes its @db
 * @argc: at least 1
 * @argv: name and arguments, needed only during this call
 * @reply: the reply is appended here
 *
 * Checks the name, the arity, CMD_NOSCRIPT, and the user's permissions and quotas. The script's
 * command needs the flag CMD_SCRIPT.
 *
 * Return: as a handler. After CALL_WAIT the reply is meaningless and the script must return
 * CALL_WAIT. If @c->work->refusal is set after CALL_FAILED, the whole transaction is aborted.
 */
enum call_result call_nested(struct call *c, uint32_t argc, const struct bytes *argv,
			     struct resp_reply *reply);

/* Run a command that has been checked already, as EXEC does. */
enum call_result call_queued(struct call *c, struct cmd *sub, struct resp_reply *reply);

/* Check the permission for a key that is not an argument (SORT BY); refuses if it is denied. */
enum call_result call_may(struct call *c, enum acl_right right, struct bytes key);

#endif
