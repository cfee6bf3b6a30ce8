/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * libxos: the C client library of an XOS grid. It talks to the agent xosd of
 * the machine it runs on, over that agent's control socket; to call virtual nodes,
 * to vnoded. (What a service in a virtual node includes is xos_vnode.h, not this.)
 *
 * A handle may be used by one thread at a time. Calls block until the answer is
 * there or the agent has been silent for the handle's timeout. Each has a twin that
 * ends in _async and does not block, see xos_fd().
 */
#ifndef _XOS_H
#define _XOS_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define XOS_KEY_MAX	    1024
/* Longest value that every release stores, and a convenient size of a buffer. */
#define XOS_VALUE_MAX	    65536
/* Longest value. */
#define XOS_LARGE_VALUE_MAX 16777216

struct xos;

/**
 * xos_open() - connect to the local agent
 * @run_dir: folder of the agent's socket, NULL for $XOS_RUN_DIR or else /run/xos
 * @timeout_ms: how long the agent may be silent during a call, 0 for 10 seconds
 * @out: the handle; xos_close() ends it
 *
 * Return: 0, -ECONNREFUSED or -ENOENT when no agent listens, -EACCES when the
 * caller is neither root nor in the group of the socket, -ENOMEM.
 */
int xos_open(const char *run_dir, unsigned int timeout_ms, struct xos **out);

/**
 * xos_close() - end a handle
 * @x: handle; NULL is ignored
 *
 * Calls under way end with -ECANCELED.
 */
void xos_close(struct xos *x);

/**
 * xos_error() - why the last call on this handle failed, in words
 * @x: handle
 *
 * Return: text, valid until the next call, or the end of the function that learns of the end
 * of an asynchronous one; "" when there is nothing to say.
 */
const char *xos_error(const struct xos *x);

/**
 * xos_get() - read a key, linearisable
 * @x: handle
 * @key: key
 * @key_len: its bytes, 1 to XOS_KEY_MAX
 * @value: where the value goes
 * @value_len: bytes there are; on return the value's length
 *
 * Return: 0, -ENOENT, -EMSGSIZE when the value is larger (@value_len tells how
 * large), -ENOSTR for a Redis collection, -ETIMEDOUT, -EHOSTUNREACH when no majority of
 * replicas answers.
 */
int xos_get(struct xos *x, const void *key, size_t key_len, void *value, size_t *value_len);

/**
 * xos_put() - write a key; durable on a majority of its replicas on return
 * @x: handle
 * @key: key
 * @key_len: its bytes, 1 to XOS_KEY_MAX
 * @value: value; may be NULL when @value_len is 0
 * @value_len: its bytes, at most XOS_LARGE_VALUE_MAX
 *
 * Return: 0; on -ETIMEDOUT and -EHOSTUNREACH the write may or may not happen.
 */
int xos_put(struct xos *x, const void *key, size_t key_len, const void *value, size_t value_len);

/**
 * xos_del() - remove a key
 * @x: handle
 * @key: key
 * @key_len: its bytes
 *
 * Return: 0 (also when there was none), or as xos_put().
 */
int xos_del(struct xos *x, const void *key, size_t key_len);

/**
 * typedef xos_item_fn - sees one item of a range
 * @ctx: argument of the call
 * @key: key, valid during the call
 * @key_len: its bytes
 * @value: value, valid during the call; NULL if the key holds a Redis collection
 * @value_len: its bytes
 *
 * Return: 0 to go on, anything else to stop with it.
 */
typedef int (*xos_item_fn)(void *ctx, const void *key, size_t key_len, const void *value,
			   size_t value_len);

/**
 * xos_range() - visit items in the order of their keys
 * @x: handle
 * @from: first key
 * @from_len: its bytes, may be 0
 * @to: key behind the last, not included
 * @to_len: its bytes; 0 means no upper end
 * @limit: at most so many items, 0 for all
 * @item: called for each
 * @ctx: its argument
 *
 * Each item is as a read at some moment of the call would see it; the range as
 * a whole is no snapshot.
 *
 * Return: 0, what @item returned, or an error as xos_get().
 */
int xos_range(struct xos *x, const void *from, size_t from_len, const void *to, size_t to_len,
	      uint64_t limit, xos_item_fn item, void *ctx);

/* Steps of one transaction, and the longest idempotency id. */
#define XOS_STEPS_MAX	  1024
/* Limits of a transaction; an agent of an older release takes only XOS_STEPS_MAX steps on 128 keys. */
#define XOS_TXN_STEPS_MAX 200000
#define XOS_TXN_KEYS_MAX  100000
#define XOS_TXN_BYTES_MAX 33554432
#define XOS_TXN_ID_MAX	  64

/**
 * enum xos_step_kind - what a step of a transaction does
 * @XOS_READ: read a key
 * @XOS_WRITE: set a key
 * @XOS_DELETE: remove a key, whether it exists or not
 * @XOS_TEST_SET: set a key that has the value @expect, or with @absent does not exist
 * @XOS_ADD: add @number to the decimal number in a key; one that does not exist counts as 0
 * @XOS_APPEND: add an element at the end of the list in a key
 * @XOS_REMOVE: remove the first element of a list that equals @value
 * @XOS_RANGE: read keys in order, from @key to @to
 * @XOS_EXPECT: let the commit fail unless the key has @version, as seen earlier
 * @XOS_PUBLISH: publish @value in the topic @key; @number is then the message's number
 * @XOS_ACK: acknowledge message @number of the topic @key for the consumer group @value. If it
 *	is not pending, the transaction fails with -EALREADY
 */
enum xos_step_kind {
	XOS_READ,
	XOS_WRITE,
	XOS_DELETE,
	XOS_TEST_SET,
	XOS_ADD,
	XOS_APPEND,
	XOS_REMOVE,
	XOS_RANGE,
	XOS_EXPECT,
	XOS_PUBLISH,
	XOS_ACK
};

/**
 * struct xos_step - one step; the memory it points to is the caller's
 * @kind: what it does
 * @absent: test-and-set: the key must not exist
 * @key: key, or where a range begins
 * @key_len: its bytes
 * @value: value or element
 * @value_len: its bytes
 * @expect: test-and-set: the value that must be there
 * @expect_len: its bytes
 * @to: range: key behind the last, not included
 * @to_len: its bytes; 0 means no upper end
 * @limit: range: items at most, 0 for all. A step reads at most 1024 items or about 64 KiB. If it
 *	ends early, for this or another reason, @status is -EMSGSIZE and @result is the key at which to continue; a
 *	transaction that only reads and is not lenient then returns -EMSGSIZE too
 * @number: add: what to add; result: the sum
 * @version: expect: the version; result: that which the key had
 * @status: result: 0; -ENOENT no such key or element; -EEXIST another value than
 *	@expect; -EINVAL neither number nor list; -ERANGE; -EMSGSIZE
 * @result: result: value read, value found instead of @expect, or the list as it is
 *	now; NULL when there is none. Belongs to the caller: free()
 * @result_len: its bytes
 */
struct xos_step {
	enum xos_step_kind kind;
	int absent;
	const void *key;
	size_t key_len;
	const void *value;
	size_t value_len;
	const void *expect;
	size_t expect_len;
	const void *to;
	size_t to_len;
	uint32_t limit;
	int64_t number;
	uint64_t version[2];
	int status;
	void *result;
	size_t result_len;
};

/**
 * struct xos_txn - a transaction besides its steps; zero is fine
 * @id: idempotency id: what was committed under it is not done again for three days
 *	(grid.idempotency-minutes)
 * @id_len: its bytes, 0 for none
 * @timeout_ms: time allowed, 0 for the agent's default (5 s)
 * @lenient: a step that fails is left out, unless it exceeds a size limit; otherwise nothing is done
 * @item: sees the items of ranges, in order; NULL: nobody does. May be called again
 *	for all of them only in another call
 * @ctx: its argument
 * @repeated: result: the id was committed before; the steps have no results then
 * @version: result: the version of the keys written
 */
struct xos_txn {
	const void *id;
	size_t id_len;
	unsigned int timeout_ms;
	int lenient;
	xos_item_fn item;
	void *ctx;
	int repeated;
	uint64_t version[2];
};

/**
 * xos_txn_run() - run a transaction: all of its steps, or none
 * @x: handle
 * @txn: options and result; NULL for none
 * @steps: steps, done in this order as far as anybody can tell
 * @n: how many, 1 to XOS_TXN_STEPS_MAX
 *
 * When another transaction comes first, the agent runs it again until its time
 * is over. On success it is durable, and seen by whoever reads from then on.
 *
 * Return: 0; -ECANCELED others came first until the time was over, or a key has
 * another version than expected, and nothing was done; -ETIMEDOUT it may or may
 * not be done (ask xos_txn_outcome(), or repeat it with the same id); the status
 * of a step when not @lenient;
 * -EPERM the outcome of the id was asked for before; -ENOTUNIQ the id was committed
 * with other steps; -EUSERS the id is new, and the user has too many; -EHOSTUNREACH, -EAGAIN;
 * -E2BIG; -ENOMEM a result did not fit into memory, though it is committed.
 */
int xos_txn_run(struct xos *x, struct xos_txn *txn, struct xos_step *steps, size_t n);

/**
 * xos_txn_outcome() - what became of an idempotency id
 * @x: handle
 * @id: id
 * @id_len: its bytes, 1 to XOS_TXN_ID_MAX
 *
 * Return: 0 it was committed; -ENOENT it was not committed in the period for which the grid keeps
 * outcomes, and the id is now aborted. xos_error() names the period; anything earlier is unknown.
 * Else not known.
 */
int xos_txn_outcome(struct xos *x, const void *id, size_t id_len);

/* Attributes that a query may show. */
#define XOS_SHOWN_MAX 8

/**
 * struct xos_machine - a machine that was found; valid during the call that gets it
 * @name: its name
 * @addr: where its agent listens, as ADDRESS:PORT
 * @shown: values of the attributes that the query shows, in that order; "" for one that it lacks
 * @shown_n: how many
 */
struct xos_machine {
	const char *name;
	const char *addr;
	const char *shown[XOS_SHOWN_MAX];
	size_t shown_n;
};

/**
 * typedef xos_machine_fn - sees one machine
 * @ctx: argument of the call
 * @m: machine
 *
 * Return: 0 to go on, anything else to see no more.
 */
typedef int (*xos_machine_fn)(void *ctx, const struct xos_machine *m);

/**
 * struct xos_answer - what a query gave besides the machines
 * @complete: all that match were found; not when somebody did not answer, or as many as the limit
 *	were there
 * @found: machines found; with count, machines that match
 * @cursor: what "after" continues with; "" when there is no more
 */
struct xos_answer {
	int complete;
	uint32_t found;
	char cursor[513];
};

/**
 * xos_select() - find machines by their attributes
 * @x: handle
 * @query: as xosctl select takes it, such as "memory >= 4GiB and arch == x86_64 limit 20"
 * @machine: called for each, as it is found; with an order, when all were asked
 * @ctx: its argument
 * @answer: result; NULL for none
 *
 * Return: 0, what @machine returned, -EINVAL for a query that is none (xos_error() names the column),
 * -ENOENT when fewer than "min" match, -EHOSTUNREACH for a partial result of a query that claims
 * nothing, -EDOM if the result depends on whether values are decimals or versions, -ETIMEDOUT.
 */
int xos_select(struct xos *x, const char *query, xos_machine_fn machine, void *ctx,
	       struct xos_answer *answer);

/**
 * xos_accept_partial() - let later queries succeed although some machines did not respond
 * @x: handle
 * @accept: 0 at first
 *
 * This applies to selections, lists of claims and directory queries. xos_select_report() and
 * struct xos_dir_answer show whether a result is partial.
 */
void xos_accept_partial(struct xos *x, int accept);

/* Attributes of a record in the directory; bytes of a cursor and of a text for people. */
#define XOS_DIR_ATTRS_MAX  64
#define XOS_DIR_CURSOR_MAX 1025
#define XOS_DIR_TEXT_MAX   2049

/**
 * struct xos_dir_attr - an attribute of a record
 * @name: its name
 * @value: as xosctl dir provide takes it, such as "open", "4GiB" or "version:3.10"
 */
struct xos_dir_attr {
	const char *name;
	const char *value;
};

/* The record does not expire. */
#define XOS_DIR_PERMANENT  1U
/* The record belongs to the calling user instead of the node, so any node can change it. */
#define XOS_DIR_OWNED	   2U
/* Only if the record has the version in struct xos_dir_options; 0: only if nobody provides the key. */
#define XOS_DIR_IF_VERSION 4U

/**
 * struct xos_dir_options - options of a change; all but @ttl_ms need backend ring
 * @flags: XOS_DIR_*
 * @ttl_ms: lifetime; 0 for that of the namespace
 * @owner: the record belongs to this user; NULL for none. Only root may name another user
 * @version: see XOS_DIR_IF_VERSION; result of xos_dir_provide(): the new version
 */
struct xos_dir_options {
	unsigned int flags;
	uint32_t ttl_ms;
	const char *owner;
	uint64_t version;
};

/**
 * enum xos_dir_event - why a record is reported
 * @XOS_DIR_EXISTS: it matches the query, or matched when the watch began
 * @XOS_DIR_CREATE: it has begun to match
 * @XOS_DIR_CHANGE: it still matches, with other attributes
 * @XOS_DIR_DESTROY: it was withdrawn, has expired, or no longer matches
 * @XOS_DIR_SYNCED: not a record: the watch has reported all that existed
 * @XOS_DIR_PROGRESS: not a record: the watch is still running; about once a second
 */
enum xos_dir_event {
	XOS_DIR_EXISTS,
	XOS_DIR_CREATE,
	XOS_DIR_CHANGE,
	XOS_DIR_DESTROY,
	XOS_DIR_SYNCED,
	XOS_DIR_PROGRESS
};

/**
 * struct xos_dir_record - a record or an event; valid during the call that gets it
 * @event: always XOS_DIR_EXISTS in a query
 * @key: its key, followed by a NUL
 * @key_len: its bytes
 * @provider: identity of the node that provides it, or a hash of @owner
 * @owner: the user that owns it; "" if it belongs to a node
 * @version: changes with every write
 * @left_ms: time until it expires, unless @permanent
 * @permanent: it does not expire
 * @attrs: its attributes, sorted by name
 * @attrs_n: how many
 * @position: watch on backend ring: where to resume after this event; 0 if that is not possible
 * @warnings: XOS_DIR_SYNCED: likely mistakes in the query, one per line; otherwise ""
 */
struct xos_dir_record {
	enum xos_dir_event event;
	const char *key;
	size_t key_len;
	uint8_t provider[16];
	const char *owner;
	uint64_t version;
	uint32_t left_ms;
	int permanent;
	const struct xos_dir_attr *attrs;
	size_t attrs_n;
	uint64_t position;
	const char *warnings;
};

/* Receives one record. Returns 0 to continue, anything else to end the call with that value. */
typedef int (*xos_dir_record_fn)(void *ctx, const struct xos_dir_record *r);

/**
 * struct xos_dir_answer - the summary of a query
 * @partial: some records could not be read, so matches may be missing
 * @found: records returned; with "count" or "explain", records that match
 * @cursor: more records match: pass this to the next call; otherwise ""
 * @warnings: likely mistakes in the query, one per line
 * @plan: with "explain": how the records were found
 */
struct xos_dir_answer {
	int partial;
	uint32_t found;
	char cursor[XOS_DIR_CURSOR_MAX];
	char warnings[XOS_DIR_TEXT_MAX];
	char plan[XOS_DIR_TEXT_MAX];
};

/**
 * xos_dir_provide() - create a record in the directory, or replace all of its attributes
 * @x: handle
 * @space: namespace
 * @key: key
 * @key_len: its bytes, at most 128
 * @attrs: attributes, with distinct names other than "key"
 * @n: how many, at most XOS_DIR_ATTRS_MAX
 * @options: options and result; NULL for none
 *
 * Return: 0; -EALREADY the record is permanent, and the options have no lifetime;
 * -EEXIST the record has another version; -ENODEV no such namespace; -EDQUOT it is
 * full; -EACCES, -EPERM no permission; -EOPNOTSUPP an option needs backend ring; -EINVAL,
 * -EMSGSIZE a bad or too large record; -ENOBUFS, -EHOSTUNREACH try again; -ETIMEDOUT it may or
 * may not be done.
 */
int xos_dir_provide(struct xos *x, const char *space, const void *key, size_t key_len,
		    const struct xos_dir_attr *attrs, size_t n, struct xos_dir_options *options);

/* Delete a record. Return: as xos_dir_provide(); -ESRCH this node or owner has no such record. */
int xos_dir_withdraw(struct xos *x, const char *space, const void *key, size_t key_len,
		     struct xos_dir_options *options);

/**
 * xos_dir_query() - find records
 * @x: handle
 * @space: namespace
 * @query: as xosctl dir query takes it; "" for all records
 * @cursor: continue after an earlier answer to this query; NULL or "" to begin
 * @record: called for each; may be NULL
 * @ctx: its argument
 * @answer: result; NULL for none
 *
 * Return: 0; what @record returned; -EINVAL a bad query or cursor; -ENOENT fewer than "min" match;
 * -EHOSTUNREACH, also for a partial result; -EDOM as xos_select(); -ENODEV, -EACCES, -ENOBUFS, -ETIMEDOUT.
 */
int xos_dir_query(struct xos *x, const char *space, const char *query, const char *cursor,
		  xos_dir_record_fn record, void *ctx, struct xos_dir_answer *answer);

/* Find the records of all providers with one key; otherwise as xos_dir_query(). */
int xos_dir_get(struct xos *x, const char *space, const void *key, size_t key_len,
		xos_dir_record_fn record, void *ctx, struct xos_dir_answer *answer);

/**
 * xos_dir_watch() - report the records that match, and then their changes
 * @x: handle
 * @space: namespace
 * @query: expression; "" for all records
 * @position: report only the changes after this position of an earlier event; 0 to begin
 * @record: called for each event, until it returns something other than 0
 * @ctx: its argument
 *
 * With backend ring no change is missed, and a watch can resume at any node.
 *
 * Return: what @record returned; -ESTALE the changes after @position are no longer kept;
 * -EOPNOTSUPP a position needs backend ring; otherwise as xos_dir_query().
 */
int xos_dir_watch(struct xos *x, const char *space, const char *query, uint64_t position,
		  xos_dir_record_fn record, void *ctx);

/**
 * xos_vnode_open() - connect to the local vnoded, to call virtual nodes
 * @run_dir: folder of its socket, NULL for $XOS_RUN_DIR or else /run/xos
 * @timeout_ms: as of xos_open(); vnoded looks for a replica that leads for 20 seconds
 * @out: the handle, for xos_call() and xos_call_read(); all other requests are refused
 *	with -EOPNOTSUPP. xos_close() ends it
 *
 * Return: as xos_open().
 */
int xos_vnode_open(const char *run_dir, unsigned int timeout_ms, struct xos **out);

/**
 * struct xos_reply - what the service in a virtual node answered
 * @data: its reply, with a NUL behind it; NULL when the service did not answer. Belongs to the
 *	caller: free()
 * @len: bytes of the reply, without the NUL
 */
struct xos_reply {
	char *data;
	size_t len;
};

/**
 * xos_call() - have a virtual node do something
 * @x: handle of xos_vnode_open()
 * @name: name of the virtual node; it needs a replica at this machine, whichever leads
 * @operation: operation of its service
 * @args: arguments; may be NULL when @len is 0
 * @len: their bytes, 64 KiB at most
 * @reply: result, also of an error of the service; what was in it is not freed. NULL: nobody wants it
 * @key: words that the caller uses for this one request; NULL for none
 *
 * Without a key it is done at most once. With one the same call may be repeated, over any handle at
 * any machine, and by the next life of the program: it is done once, and gets the first one's reply. The
 * key lasts for 24 hours (idempotency-minutes of vnoded). Only recent replies of up to 8 KiB are stored.
 *
 * Return: 0; a positive errno that the service answered (EMSGSIZE also when it was done
 * before and the reply is no longer stored); or a negative one.
 * It may be done or not, repeat it with the same key: -ETIMEDOUT; -ECONNRESET, -EPIPE vnoded went
 * away, open another handle.
 * Nothing was done, try again: -EHOSTUNREACH no replica leads; -EAGAIN, -ENOBUFS too much is under
 * way, or the replica here is just starting; -EDQUOT this user has used up its share of the keys.
 * For good: -ENOENT no replica of @name is here; -EIO the request crashed the service or hung,
 * and was skipped; -EEXIST @key was used for another request; -EINVAL @name, @operation or @key is
 * empty; -EMSGSIZE @name, @operation or @args is too long; -ENOMEM the reply did not fit into memory,
 * though it was done.
 */
int xos_call(struct xos *x, const char *name, const char *operation, const void *args, size_t len,
	     struct xos_reply *reply, const char *key);

/**
 * xos_call_read() - have a virtual node do something that changes nothing
 * @x: handle of xos_vnode_open()
 * @name: name of the virtual node
 * @operation: operation that the service says is read-only (XOS_VNODE_READ_ONLY)
 * @args: arguments; may be NULL when @len is 0
 * @len: their bytes, 64 KiB at most
 * @reply: as of xos_call()
 *
 * It sees all that was acknowledged to anybody before, and may always be repeated.
 *
 * Return: as xos_call(); -EPERM the operation is not said to change nothing, and was not done.
 */
int xos_call_read(struct xos *x, const char *name, const char *operation, const void *args,
		  size_t len, struct xos_reply *reply);

/**
 * typedef xos_done_fn - learns of the end of an asynchronous call
 * @ctx: argument of the call
 * @err: what the call that blocks would have returned
 */
typedef void (*xos_done_fn)(void *ctx, int err);

/**
 * xos_fd() - descriptor for poll(2) and its like
 * @x: handle
 *
 * An asynchronous call returns at once: 0 when it has begun; its function @done is called
 * later, exactly once, by xos_dispatch() or xos_close(). When it returns anything else, it has
 * not begun and @done is not called: -EAGAIN when the agent has not read earlier ones yet (wait
 * for POLLOUT), -ENOMEM, -EMSGSIZE or -EINVAL for arguments that are none, -ECONNRESET.
 *
 * xosd stops reading while it has no capacity, or while many replies are unread, so keep calling
 * xos_dispatch() during that wait. A request above 128 KiB that has begun blocks until the agent has
 * taken it. A call's timeout starts again when an earlier call of the handle ends.
 *
 * The puts and deletes of a handle take effect in the order of the calls: a reader on any node that
 * sees one also sees the earlier ones. A transaction that writes, publishes or acknowledges takes effect
 * after the earlier puts and deletes, and before the later ones. Such transactions with no put or
 * delete between them are concurrent. Other calls, including reads, do not wait for earlier writes.
 *
 * A write that fails does not stop later ones, and one that ends with -ETIMEDOUT may take effect
 * after them. During an outage, the writes that wait behind a failed one may fail with its error.
 *
 * Any number of calls may be under way; they end in any order. Keys, values
 * to write and the query may change as soon as the call has begun; where results go has to live
 * until its end, and so do the steps of a transaction. A function that is called may begin
 * others, but neither block (-EDEADLK) nor close the handle.
 *
 * Return: the descriptor; readable when xos_dispatch() has something to do.
 */
int xos_fd(const struct xos *x);

/**
 * xos_reply_fd() - a faster descriptor to poll for input
 * @x: handle
 *
 * The first call asks the agent to reply through a pipe, and waits for its response. That saves CPU
 * time for a program that makes many small calls. From then on, poll the result for POLLIN, and use
 * xos_fd() only to wait for POLLOUT. If the agent does not respond in time, later calls on the handle
 * fail with -ECONNRESET.
 *
 * Return: the descriptor, which stays the same until xos_close(). It is xos_fd() if calls were in
 * flight at first, if the agent declines or is older, or if the program has few descriptors to spare.
 */
int xos_reply_fd(struct xos *x);

/**
 * xos_timeout() - how long may a program wait before it calls xos_dispatch()?
 * @x: handle
 *
 * Return: milliseconds, -1 for as long as it likes; as poll(2) has it.
 */
int xos_timeout(const struct xos *x);

/**
 * xos_dispatch() - look at what the agent has said, without waiting for more
 * @x: handle
 *
 * Return: 0; or why no more calls can be made: -ECONNRESET, -EPROTO. All have ended then.
 */
int xos_dispatch(struct xos *x);

/* Each as its twin above; @ctx is for @done, and for @item or @machine. */
int xos_get_async(struct xos *x, const void *key, size_t key_len, void *value, size_t *value_len,
		  xos_done_fn done, void *ctx);
int xos_put_async(struct xos *x, const void *key, size_t key_len, const void *value,
		  size_t value_len, xos_done_fn done, void *ctx);
int xos_del_async(struct xos *x, const void *key, size_t key_len, xos_done_fn done, void *ctx);
int xos_range_async(struct xos *x, const void *from, size_t from_len, const void *to, size_t to_len,
		    uint64_t limit, xos_item_fn item, xos_done_fn done, void *ctx);
int xos_txn_run_async(struct xos *x, struct xos_txn *txn, struct xos_step *steps, size_t n,
		      xos_done_fn done, void *ctx);
int xos_txn_outcome_async(struct xos *x, const void *id, size_t id_len, xos_done_fn done,
			  void *ctx);
int xos_select_async(struct xos *x, const char *query, xos_machine_fn machine,
		     struct xos_answer *answer, xos_done_fn done, void *ctx);
int xos_dir_provide_async(struct xos *x, const char *space, const void *key, size_t key_len,
			  const struct xos_dir_attr *attrs, size_t n,
			  struct xos_dir_options *options, xos_done_fn done, void *ctx);
int xos_dir_withdraw_async(struct xos *x, const char *space, const void *key, size_t key_len,
			   struct xos_dir_options *options, xos_done_fn done, void *ctx);
int xos_dir_query_async(struct xos *x, const char *space, const char *query, const char *cursor,
			xos_dir_record_fn record, struct xos_dir_answer *answer, xos_done_fn done,
			void *ctx);
int xos_dir_get_async(struct xos *x, const char *space, const void *key, size_t key_len,
		      xos_dir_record_fn record, struct xos_dir_answer *answer, xos_done_fn done,
		      void *ctx);
int xos_dir_watch_async(struct xos *x, const char *space, const char *query, uint64_t position,
			xos_dir_record_fn record, xos_done_fn done, void *ctx);
int xos_call_async(struct xos *x, const char *name, const char *operation, const void *args,
		   size_t len, struct xos_reply *reply, const char *key, xos_done_fn done,
		   void *ctx);
int xos_call_read_async(struct xos *x, const char *name, const char *operation, const void *args,
			size_t len, struct xos_reply *reply, xos_done_fn done, void *ctx);

#ifdef __cplusplus
}
#endif

#include "xos_sched.h"

#endif
