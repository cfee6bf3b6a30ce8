/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The directory: records of what changes (load, free disk, price) and of anything else,
 * in namespaces. A record has a key and attributes, is provided by one node, which alone may
 * change or withdraw it, and counts for a time, after which it has to be provided again.
 * What keeps the records is chosen for each namespace (spaces.h): a Kademlia overlay, in
 * memory (kad.h), or the transactional key store (ring.c). Queries are those of select.
 */
#ifndef _XOS_DIRECTORY_DIRECTORY_H
#define _XOS_DIRECTORY_DIRECTORY_H

#include <common/base/arena.h>
#include <common/base/counter.h>
#include <common/suspect/rtt_table.h>
#include <kv/api/dht.h>
#include <directory/kad/kad.h>
#include <directory/spaces.h>
#include <select/lang/notes.h>
#include <kv/api/txn.h>

struct directory;

/* Operations at once; further ones are refused and counted. */
#define DIRECTORY_OPS_MAX    16
/* Records in one page of a result; a cursor continues after them. */
#define DIRECTORY_FOUND_MAX  1024
/* Time for an operation, unless its query has a deadline or it reports progress. */
#define DIRECTORY_OP_NS	     (10 * ENV_SEC)
/* Characters of a cursor and of a plan, with their NUL. */
#define DIRECTORY_CURSOR_MAX 1024
#define DIRECTORY_PLAN_MAX   1024

/**
 * enum directory_kind - what an operation does
 * @DIRECTORY_PROVIDE: provide a record, or give one of this node new attributes
 * @DIRECTORY_WITHDRAW: take a record of this node back, whether it is there or not
 * @DIRECTORY_QUERY: find records of all nodes
 * @DIRECTORY_CHANGES: read the change log of a namespace with backend ring
 */
enum directory_kind { DIRECTORY_PROVIDE, DIRECTORY_WITHDRAW, DIRECTORY_QUERY, DIRECTORY_CHANGES };

/**
 * enum directory_event - what happened to a record, as far as a query is concerned
 * @DIRECTORY_EXISTS: it matches
 * @DIRECTORY_CREATE: it has begun to match
 * @DIRECTORY_CHANGE: it still matches, with other attributes
 * @DIRECTORY_DESTROY: it was withdrawn, has expired, or no longer matches
 */
enum directory_event { DIRECTORY_EXISTS, DIRECTORY_CREATE, DIRECTORY_CHANGE, DIRECTORY_DESTROY };

/**
 * enum directory_outcome - how much of a namespace an answer stands for
 * @DIRECTORY_COMPLETE: all of it
 * @DIRECTORY_PARTIAL: nobody answered for some of it, or there was no room or time for all
 * @DIRECTORY_LIMIT: as many were found as were wanted
 */
enum directory_outcome { DIRECTORY_COMPLETE, DIRECTORY_PARTIAL, DIRECTORY_LIMIT };

/**
 * struct directory_item - a record that was found; valid during the call
 * @key: its key
 * @provider: node that provides it
 * @version: when it was provided, microseconds since 1970
 * @left_ms: how long it still counts
 * @attrs: its attributes
 * @owner: the user that owns it; empty if it belongs to a node
 * @permanent: it does not expire
 * @event: DIRECTORY_EXISTS except in the change log
 * @position: in the change log
 */
struct directory_item {
	struct bytes key;
	struct xos_id provider;
	uint64_t version;
	uint32_t left_ms;
	const struct attr_set *attrs;
	struct bytes owner;
	bool permanent;
	enum directory_event event;
	uint64_t position;
};

/**
 * struct directory_op - an operation, in memory of the caller until @done
 * @found: query: called for each record, in order; of the caller
 * @wanted: query: does a record of this provider count? NULL: all do; of the caller
 * @progress: query: called about once a second; returns false to end the operation. With it, a
 *	query may run for as long as it advances. Of the caller; may be NULL
 * @done: called once, never from inside directory_start(); of the caller
 * @ctx: of the caller
 * @kind: what it does
 * @space: namespace; borrowed until @done, as all that follow
 * @key: key; query: only records with this key, when @by_key
 * @by_key: see @key
 * @attrs: provide: the attributes
 * @ttl_ms: provide: how long it counts, DIR_TTL_MIN_MS to DIR_TTL_MAX_MS; 0: as the namespace says
 * @text: query: expression and clauses of select; may be empty
 * @user: whose permissions apply; empty: an administrator's
 * @read_only: @user may write only to namespaces that list it as a writer
 * @owner: provide, withdraw: the record belongs to this user; empty: to this node
 * @permanent: provide: the record does not expire
 * @unattended: provide: nobody reads the status, so a refused record is offered again.
 *	The caller repeats it periodically, so it is not saved to disk
 * @conditional: provide, withdraw: only if the record has @if_version
 * @if_version: 0: only if no provider has a record with this key
 * @after: query: continue after this @cursor of an earlier result
 * @given: query: records of earlier pages, which count against "limit" and satisfy "min"
 * @resume: changes: report those after @position; otherwise only set @position
 * @position: changes: see @resume; result: the last change that was examined
 * @sweep: changes: first remove the records that have expired since @swept_ms
 * @swept_ms: see @sweep; 0 at first, then as the operation left it
 * @status: result:
 *	0;
 *	-ENODEV: there is no such namespace;
 *	-ENOENT: query: fewer records match than "min" wants;
 *	-ESRCH: withdraw: this node provides no such record;
 *	-EMSGSIZE: provide: the record is longer than DIR_RECORD_MAX;
 *	-ENOBUFS: provide: this node provides too many records;
 *	-EBUSY: provide, withdraw: too many changes wait for this node's disk;
 *	-EALREADY: provide: a permanent record would get the default lifetime;
 *	-ENOKEY: provide, withdraw: the record cannot be signed;
 *	-EDQUOT: provide: the namespace is full;
 *	-EACCES: @user lacks permission;
 *	-EROFS: see @read_only;
 *	-EPERM: provide, withdraw: another user provided the record at this node;
 *	-EEXIST: the record does not have @if_version;
 *	-EOPNOTSUPP: this needs backend ring; changes: or the query has clauses;
 *	-ESTALE: changes: the log does not continue at @position;
 *	-ECANCELED: provide, withdraw: somebody else changed the record meanwhile;
 *	-EHOSTUNREACH: no node took the record, or a holder or the key store does not respond;
 *	-EAGAIN, -ETIMEDOUT: as struct txn_run
 * @shows: result of directory_start(): the query names the attributes that it wants to see
 * @outcome: result of a query
 * @count: result: records given
 * @matched: result: records that match
 * @at_least: result: the query stopped early, so more than @matched may match
 * @more: result: query: "limit" allows another page after @cursor; changes: the log has more
 * @examined: result: records read by this node
 * @version: result: provide: version of the record
 * @asked: result: questions to other nodes
 * @hops: result: longest way of a lookup, in questions
 * @holders: result: provide, withdraw: nodes that know of it; 0 with backend ring
 * @warnings: result of a query: see notes_format()
 * @ambiguous: result of a query or of reading changes: see notes_ambiguous()
 * @cursor: result of a query: where to continue; empty if no more records match
 * @plan: result of a query with "explain": one step per line
 * @state: private
 */
struct directory_op {
	void (*found)(struct directory_op *op, const struct directory_item *item);
	bool (*wanted)(struct directory_op *op, const struct xos_id *provider);
	bool (*progress)(struct directory_op *op);
	void (*done)(struct directory_op *op);
	void *ctx;
	enum directory_kind kind;
	struct bytes space;
	struct bytes key;
	bool by_key;
	const struct attr_set *attrs;
	uint32_t ttl_ms;
	struct bytes text;
	struct bytes user;
	bool read_only;
	struct bytes owner;
	bool permanent;
	bool unattended;
	bool conditional;
	uint64_t if_version;
	struct bytes after;
	uint32_t given;
	bool resume;
	uint64_t position;
	bool sweep;
	uint64_t swept_ms;
	int status;
	bool shows;
	enum directory_outcome outcome;
	uint32_t count;
	uint32_t matched;
	bool at_least;
	bool more;
	uint64_t examined;
	uint64_t version;
	uint32_t asked;
	uint32_t hops;
	uint32_t holders;
	char warnings[NOTES_TEXT_MAX];
	bool ambiguous;
	char cursor[DIRECTORY_CURSOR_MAX];
	char plan[DIRECTORY_PLAN_MAX];
	void *state;
};

/**
 * struct directory_config - what the directory is told at start
 * @dht: reads of the key store; NULL: there is none, and only the namespace "nodes"
 * @txns: its transactions; NULL with @dht
 * @store: keeps the records that this node provides with backend kad; NULL: a restart loses them
 * @held_max: records of one namespace kept for others, 0: 1024
 * @own_max: records of one namespace with backend kad that this node provides, 0: 128
 * @page_max: records in one page of a result, 0: DIRECTORY_FOUND_MAX
 * @bucket_max: entries after which a bucket of an index counts as full, 0: 256
 * @log_keep: changes that a namespace with backend ring retains, 0: 16384
 * @cycle_ns: time between two looks after the overlay, 0: 30 s
 * @republish_ns: time between two checks of the holders of a record, 0: 60 s
 * @clean_ns: expired records are removed from the key store so often, 0: 60 s
 * @bootstrap: names another node; see struct kad_config
 * @next_member: lists the other nodes of the grid, from *@pos 0 on; false at the end. May be NULL
 * @serves: does this node look after the part of the key store where @key is?
 * @sign: appends the proof that this node made a record; may be NULL
 * @verify: returns 0 if @proof shows that @provider made a record; may be NULL
 * @ctx: argument of these
 * @rtts: round-trip times, which extend the timeouts; may be NULL
 */
struct directory_config {
	struct dht *dht;
	struct txns *txns;
	struct store *store;
	uint32_t held_max;
	uint32_t own_max;
	uint32_t page_max;
	uint32_t bucket_max;
	uint32_t log_keep;
	uint64_t cycle_ns;
	uint64_t republish_ns;
	uint64_t clean_ns;
	bool (*bootstrap)(void *ctx, struct env_peer *out);
	bool (*next_member)(void *ctx, uint32_t *pos, struct env_peer *out);
	bool (*serves)(void *ctx, struct bytes key);
	int (*sign)(void *ctx, struct bytes record, struct buf *proof);
	int (*verify)(void *ctx, const struct xos_id *provider, struct bytes record,
		      struct bytes proof);
	void *ctx;
	const struct rtt_table *rtts;
};

#define DIRECTORY_COUNTERS(X)                                                                   \
	X(ops, "directory_ops", "Directory operations of clients.");                            \
	X(refused, "directory_refused",                                                         \
	  "Directory operations refused because too many were in flight.");                     \
	X(malformed, "directory_malformed",                                                     \
	  "Directory messages and queries that could not be decoded.");                         \
	X(held, "directory_held", "Directory records that this node stores at present.");       \
	X(stored, "directory_stored", "Directory records stored, including replacements.");     \
	X(held_refused, "directory_held_refused",                                               \
	  "Directory records refused for lack of capacity.");                                   \
	X(forged, "directory_forged",                                                           \
	  "Records refused because their sender or signature is not that of their provider.");  \
	X(expired, "directory_expired", "Directory records that expired.");                     \
	X(published, "directory_published",                                                     \
	  "Publications of this node's own records to other nodes.");                           \
	X(unplaced, "directory_unplaced",                                                       \
	  "Publications of this node's own records that no node accepted.");                    \
	X(unsaved, "directory_unsaved",                                                         \
	  "Changes of this node's own records that could not be written to its disk.");         \
	X(restored, "directory_restored",                                                       \
	  "Records that this node provided again from its disk after a restart.");              \
	X(cleaned, "directory_cleaned", "Expired records removed from the key store.");         \
	X(migrated, "directory_migrated", "Records of release 0.1.0 that were converted.");     \
	X(crowded, "directory_crowded",                                                         \
	  "Records dropped from directory responses for lack of capacity.");                    \
	X(range_reads, "directory_range_reads",                                                 \
	  "Range reads of the key store for directory queries and watches.");                   \
	X(items_read, "directory_items_read",                                                   \
	  "Items that directory queries and watches read from the key store.");                 \
	X(evicted, "directory_evicted",                                                         \
	  "Withdrawn records that were discarded early to free a slot.");                       \
	X(denied, "directory_denied",                                                           \
	  "Operations refused because the user lacks permission for the namespace.");           \
	X(over_quota, "directory_over_quota",                                                   \
	  "Records refused because their namespace had reached its quota.");                    \
	X(commits, "directory_commits", "Transactions that changed records in the key store."); \
	X(conflicts, "directory_conflicts",                                                     \
	  "Directory transactions that were retried after a conflict.");                        \
	X(watchers_refused, "directory_watchers_refused",                                       \
	  "Watches that fall back to polling because too many nodes watch a namespace.")

struct directory_counters {
	DIRECTORY_COUNTERS(COUNTER_FIELD);
};

/**
 * directory_arena_size() - memory that the directory needs
 * @cfg: configuration
 *
 * Return: bytes.
 */
size_t directory_arena_size(const struct directory_config *cfg);

/**
 * directory_init() - make ready
 * @arena: memory
 * @env: environment
 * @self: this node
 * @cfg: configuration, copied
 *
 * Return: the directory, in the arena.
 */
struct directory *directory_init(struct arena *arena, struct env *env, const struct env_peer *self,
				 const struct directory_config *cfg);

/**
 * directory_run() - begin to join the overlay
 * @d: directory
 */
void directory_run(struct directory *d);

/**
 * directory_takes() - is a message for the directory?
 * @type: message type
 *
 * Return: whether directory_recv() is who to give it to.
 */
bool directory_takes(uint16_t type);

/**
 * directory_recv() - a message for the directory arrived
 * @d: directory
 * @from: authenticated sender
 * @msg: whole message
 */
void directory_recv(struct directory *d, const struct env_peer *from, struct bytes msg);

/**
 * directory_start() - start an operation
 * @d: directory
 * @op: the fields of the caller are set
 * @err: filled when the text is no query, or has a clause that records do not have
 *
 * Return: 0 (then @op->done follows), -EINVAL, -ENOBUFS.
 */
int directory_start(struct directory *d, struct directory_op *op, struct query_error *err);

/**
 * directory_cancel() - give an operation up; @done is not called. Harmless when it has ended
 * @d: directory
 * @op: operation
 */
void directory_cancel(struct directory *d, struct directory_op *op);

/**
 * directory_changed() - the namespaces were changed through this node: read them again
 * @d: directory
 */
void directory_changed(struct directory *d);

/**
 * directory_on_change() - set the callback for a change log that has grown
 * @d: directory
 * @fn: must not start or cancel operations
 * @ctx: its argument
 *
 * A node is notified for a minute after each DIRECTORY_CHANGES operation on the namespace.
 * Notifications may be lost.
 */
void directory_on_change(struct directory *d, void (*fn)(void *ctx, struct bytes space), void *ctx);

/**
 * directory_may_read() - check the readers of a namespace, without an operation
 * @d: directory
 * @space: namespace
 * @user: as in struct directory_op
 * @since_ns: when the caller first checked
 *
 * Return: 0; -EACCES; -EAGAIN while the namespaces are being read: call again;
 * -EHOSTUNREACH if this node has never been able to read them.
 */
int directory_may_read(struct directory *d, struct bytes space, struct bytes user,
		       uint64_t since_ns);

/**
 * directory_own_attributes() - add the attributes of this node's records to a set
 * @d: directory
 * @space: a namespace on kad
 * @except: the key of a record to leave out, or empty
 * @set: keeps the attributes that it has
 */
void directory_own_attributes(struct directory *d, struct bytes space, struct bytes except,
			      struct attr_set *set);

/**
 * directory_counters() - what has happened since start
 * @d: directory
 *
 * Return: the counters.
 */
const struct directory_counters *directory_counters(const struct directory *d);

/**
 * directory_kad() - the overlay, for its counters and its table
 * @d: directory
 *
 * Return: the overlay.
 */
const struct kad *directory_kad(const struct directory *d);

#endif
