/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Inside of the commands of the Redis protocol. */
#ifndef _XOS_REDIS_REDIS_PRIV_H
#define _XOS_REDIS_REDIS_PRIV_H

#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/index.h>
#include <common/base/list.h>
#include <frontends/redis/admin/sentinel.h>
#include <frontends/redis/admin/stats.h>
#include <frontends/redis/keyspace/keyspace.h>
#include <frontends/redis/push/channels.h>
#include <frontends/redis/redis.h>
#include <frontends/redis/removal/sweep.h>
#include <frontends/redis/sched/admission.h>
#include <frontends/redis/sched/buffers.h>
#include <frontends/redis/value.h>
#include <frontends/redis/keyspace/throttle.h>
#include <frontends/redis/work.h>
#include <frontends/redis/block.h>
#include <common/net/resp/resp.h>

/* The version of Redis whose replies these are. */
#define REDIS_VERSION	   "7.0.15"
/* Commands that share a transaction without MULTI, their arguments, and the bytes of these. */
#define WORK_CMDS_MAX	   512
#define WORK_ARGS_MAX	   8192
#define WORK_ARG_BYTES_MAX (1024UL * 1024)
/* Memory of a transaction, and of a reply. */
#define WORK_MEM_MAX	   (512UL * 1024 * 1024)
/* Above this much memory a transaction is of CLASS_HUGE, and has only one command. */
#define WORK_MEM_SMALL	   (8UL * 1024 * 1024)
/* Reads, or steps of the commit, that one transaction has in flight. */
#define WORK_WINDOW	   64
/* Size of the hash table of reserved keys. */
#define RESERVED_BUCKETS   8192
/* Hybrid time is in microseconds, the end of a key in milliseconds. */
#define US_IN_MS	   1000
/* Time for a command, all attempts. */
#define WORK_NS		   (5 * ENV_SEC)
/* Bytes of a client's commands and replies, from which on it has one command under way. */
#define HELD_MAX	   (16 * 1024 * 1024)
/* A longer reply waits for memory. */
#define REPLY_LONG	   (1024UL * 1024)
/* A longer reply is passed to the socket in pieces, as the client reads. */
#define REPLY_PIECE	   (16UL * 1024)
/* The queues of MULTI of all clients may take this many times the limit of one. */
#define MULTI_ALL_TIMES	   8
/* Commands that are kept for the next ones. */
#define SPARE_MAX	   1024
/* Cursors of SCAN that are remembered; a power of two. */
#define CURSORS		   1024
/* Collections that wait for the removal of their elements; the rest is found on the grid. */
#define GARBAGE_MAX	   256
/* So often it is looked whether subscribers may still be that. */
#define SUBS_LOOK_NS	   (ACL_FRESH_NS / 2)
#define WATCH_MAX	   TXN_KEYS_MAX
#define NOPERM_KEYS \
	"NOPERM this user has no permissions to access one of the keys used as arguments"
/* Precedes the error that aborted a transaction. */
#define EXEC_ABORTED	       "EXECABORT Transaction discarded because of: "
#define CLIENT_NAME_MAX	       256
#define CLIENT_ADDR_MAX	       64
#define CLIENT_USER_MAX	       64
/* A client ID is a random number of its node, then a counter. It is exact as a double. */
#define CLIENT_ID_NODE_BITS    20
#define CLIENT_ID_COUNTER_BITS 32

/**
 * struct call - one call of a command
 * @r: all
 * @cmd: the command
 * @work: its transaction; NULL for commands that need none
 * @reply: where the reply goes
 * @argc: arguments
 * @argv: arguments; the first is the name
 * @db: number of the database that its keys are in
 * @nested: it runs inside EXEC or a script
 * @consumed: in this EXEC or script, or the one that it runs in, a command has removed or moved data
 * @ignores_oom: script: its further commands may exceed maxmemory
 */
struct call {
	struct redis *r;
	struct cmd *cmd;
	struct work *work;
	struct resp_reply *reply;
	uint32_t argc;
	const struct bytes *argv;
	uint8_t db;
	bool nested;
	bool consumed;
	bool ignores_oom;
};

/* What a command is like. */
#define CMD_WRITE    0x01 /* changes keys */
#define CMD_LOCAL    0x02 /* needs no transaction */
#define CMD_BARRIER  0x04 /* waits for all before it, and all behind it wait for it */
#define CMD_LOOSE    0x08 /* what it reads need not be of one moment */
#define CMD_NOQUEUE  0x10 /* is done at once also after MULTI */
#define CMD_NOAUTH   0x20 /* may come before AUTH */
#define CMD_INTERNAL 0x40 /* no client may ask for it */
#define CMD_ADDS     0x80 /* may make items that there were not */
#define CMD_MOVES    0x200000 /* adds only what it removes from another key */
#define CMD_TOPIC    0x100 /* its arguments are channels or patterns, the first or all */
#define CMD_SUB	     0x200 /* subscribers may give it, also those of version 2 */
#define CMD_ALONE    0x400 /* not between MULTI and EXEC */
#define CMD_BEHIND   0x800 /* local, but ordered with the batches before and after it */
#define CMD_BLOCKS   0x1000 /* may call call_block() */
#define CMD_SCRIPT   0x2000 /* calls call_nested() */
#define CMD_NOSCRIPT 0x4000 /* not inside a script */
#define CMD_TO_FIRST 0x1000000 /* writes only its first key, and reads the others */
#define CMD_TO_LAST  0x2000000 /* the same for its last key */
#define CMD_GUESSES  0x4000000 /* loose, but it writes what it reads, or tries again later */
#define CMD_REPLACES 0x8000000 /* sets strings, usually without reading them */
#define CMD_USAGE    0x10000000 /* reports the size of the data */
#define CMD_PEEKS    0x20000000 /* does not count as a use of its keys */
#define CMD_GETS     0x40000000 /* writes, but counts as a hit or a miss */
#define CMD_SETTING  0x100000 /* may change a setting of the grid */
#define CMD_CLIENT   0x8000 /* uses struct cmd.client, so it cannot run once that has gone */

/**
 * struct command - a command that there is
 * @name: in small letters
 * @exec: does it
 * @arity: arguments with the name; negative: that many or more
 * @flags: CMD_
 * @first: argument that is the first key, 0: none
 * @last: the last one; negative: counted from the end
 * @step: from one key to the next
 * @more_keys: finds further keys, which are consecutive, and returns their number; may be NULL
 */
struct command {
	const char *name;
	enum call_result (*exec)(struct call *c);
	int arity;
	uint32_t flags;
	int first;
	int last;
	int step;
	uint32_t (*more_keys)(uint32_t argc, const struct bytes *argv, uint32_t *first);
};

/* Name, arguments with the name (negative: at least), flags, first and last key, step. */
#define COMMAND(name_, arity_, flags_, first_, last_, step_)                               \
	{                                                                                  \
		.name = #name_, .exec = cmd_##name_, .arity = (arity_), .flags = (flags_), \
		.first = (first_), .last = (last_), .step = (step_)                        \
	}

/* The commands of one file. Each group is listed in table.c. */
struct command_group {
	const struct command *commands;
	uint32_t n;
};

#define COMMAND_GROUP(name, array)                         \
	extern const struct command_group commands_##name; \
	const struct command_group commands_##name = { array, sizeof(array) / sizeof(*(array)) }

/**
 * enum cmd_state - where a command is
 * @CMD_NEW: waits for its turn
 * @CMD_RUNNING: under way
 * @CMD_READY: the reply waits for those before it
 */
enum cmd_state { CMD_NEW, CMD_RUNNING, CMD_READY };

/**
 * struct cmd - a command of a client
 * @node: in the client's, between MULTI and EXEC in its queue, or in the spare list
 * @wait: in a list of commands that have not been submitted yet
 * @request: first of a batch: the batch in the runner
 * @next: next command of its batch
 * @client: whose; NULL when it is gone, or for the node's own
 * @r: all
 * @def: what it is
 * @number: command_number() of @def, for a command of a client
 * @share: fair_user() of its client; 0 for the node's own
 * @key_hash: cmd_hash() of its first key; 0 until it is needed
 * @state: where it is
 * @reply: reply
 * @argc: arguments
 * @argv: they, in @mem
 * @mem: memory of the arguments
 * @mem_cap: its size
 * @bytes: of the arguments
 * @held: of both these and the reply, as its client counts them
 * @claim: on the memory for long requests, while it runs
 * @queue_bytes: memory of the commands of an EXEC
 * @gone_user: whose item quotas apply after its client has disconnected; empty if none do
 * @sent: bytes of the reply that the client's owner has taken
 * @db: the database that was selected when it began; EXEC: also @db_after, at its end
 * @db_after: see @db
 * @block: its state once it has blocked
 * @blocks: the last pass called call_block(); in the memory of that pass
 * @queue: EXEC: the commands
 * @watch: EXEC: what was watched
 * @resume: of a command that reads in pieces: where to go on
 * @resume_room: DHT_KEY_MAX bytes for @resume, lent by its transaction
 * @sum: of a command that reads in pieces: what came together so far
 * @started_ns: when its turn came
 * @took_ns: from then to its result; 0 if it has blocked
 * @ran: it was neither refused nor queued
 * @at_maxmemory: the data had reached the limit when its turn came
 * @more_replies: its transaction replies to the next command of its client at the same time
 * @prefetched: its subscriptions were started before its turn
 * @tracked: CLIENT TRACKING applies to what it reads
 * @reads: those keys, of the last pass (push/keys.c)
 * @silent: CLIENT REPLY has turned its reply off
 */
struct cmd {
	struct cds_list_head node;
	struct cds_list_head wait;
	struct kv_request request;
	struct cmd *next;
	struct redis_client *client;
	struct redis *r;
	const struct command *def;
	uint32_t number;
	uint32_t share;
	uint64_t key_hash;
	enum cmd_state state;
	struct resp_reply reply;
	uint32_t argc;
	struct bytes *argv;
	uint8_t *mem;
	size_t mem_cap;
	size_t bytes;
	size_t held;
	struct budget_claim claim;
	size_t queue_bytes;
	char gone_user[CLIENT_USER_MAX];
	size_t sent;
	uint8_t db;
	uint8_t db_after;
	struct block *block;
	struct block_request *blocks;
	struct cds_list_head queue;
	struct watch *watch;
	struct bytes resume;
	uint8_t *resume_room;
	uint64_t sum;
	uint64_t started_ns;
	uint64_t took_ns;
	bool ran;
	bool at_maxmemory;
	bool more_replies;
	bool prefetched;
	bool tracked;
	struct resp_reply reads;
	bool silent;
};

/**
 * struct cursor - where a SCAN goes on
 * @number: what the client was told; 0: not used
 * @len: bytes of @key
 * @key: first key
 */
struct cursor {
	uint64_t number;
	uint16_t len;
	uint8_t key[DHT_KEY_MAX];
};

struct db_count {
	uint64_t keys;
	uint64_t expires;
	double ttl_ms;
};

/**
 * struct redis_census - the keys of each database, for a plain INFO (keyspace/census.c)
 * @count: result of the last census
 * @known: there has been one
 * @running: one is in flight
 * @until_ns: the result is reused until then
 * @waiting: INFO commands, by struct cmd.wait
 * @timer: ends their wait
 */
struct redis_census {
	struct db_count count[REDIS_DATABASES];
	bool known;
	bool running;
	uint64_t until_ns;
	struct cds_list_head waiting;
	struct env_timer timer;
};

/**
 * struct redis - all
 * @config: what it stands on
 * @clients: clients
 * @clients_n: how many
 * @admission: their connection limits
 * @users: those behind them, and what they have taken
 * @holds: prefixes with quotas of items
 * @holds_n: how many
 * @client_ids: last number given to a client
 * @works: transactions under way
 * @works_n: how many
 * @admit: their admission
 * @spare_works: transactions kept for reuse
 * @chunks: memory kept for their arenas
 * @combiner: assigns batches to transactions
 * @read_queue: transactions that wait to start a read
 * @range_queue: those that wait to read only ranges
 * @reads: reads in flight
 * @ranges: the ranges among them
 * @held: sum of struct redis_client.held
 * @buffers: limits on long requests and replies
 * @multi_bytes: sum of struct redis_client.multi_bytes
 * @spare: commands kept for the next ones
 * @spare_n: how many
 * @reserved: the table of @combiner
 * @blocks: blocked commands
 * @maxmemory: limit on the grid's data; 0: none
 * @policy: what happens above it
 * @cache: see cache/cache.h
 * @hash_key: random key of the hashes
 * @cursor: see struct cursor
 * @contention: recent conflicts of the node
 * @forwarder: sends the commands of contended keys to other nodes
 * @kinds_until_ns: no kind of command is marked there after this time (conflict.c); or 0
 * @cursor_timer: next removal of old cursors
 * @cursor_sweeps: removals until this node's cursors have gone
 * @notify_flags: cached notify-keyspace-events
 * @notify_since_us: hybrid time at which it was read, or changed here
 * @notify_until_us: hybrid time at which it has to be read again
 * @notify_renewer: the transaction that reads it before then, or NULL; only compared
 * @garbage_timer: next look for collections without key
 * @expire_timer: next search for expired keys in the zone map
 * @expiring: weight of the transactions that delete them
 * @throttle: slows writers when those fall behind
 * @garbage: collections whose elements are to be removed
 * @garbage_n: how many
 * @collect_more: the last removal of elements has left some
 * @collecting: one of them is under way
 * @sweeper: deletes stale elements
 * @flush: FLUSHDB ASYNC
 * @posts: messages being published
 * @bucket_maps: see types/buckets.c
 * @stream_block: CONFIG SET stream-node-max-entries; 0: the default
 * @stats: since CONFIG RESETSTAT
 * @slowlog: slow commands
 * @export: see rdb/export.c; NULL if there is none
 * @census: for INFO
 * @remotes: CLIENT commands that wait for other nodes
 * @sentinel: announces failed nodes
 * @tracking: NULL until the first CLIENT TRACKING
 * @subs: subscriptions of all clients
 * @subs_timer: next look at the rights of subscribers, when there are any
 * @sliced_n: transactions that run in slices
 * @busy_reply_ms: CONFIG SET busy-reply-threshold
 * @scripts: the Lua interpreter; NULL until the first script
 * @push: room for what clients are told between replies
 * @denials: for lines about what was refused to users
 * @started_ns: env_now() at start
 * @run_id: random, for INFO
 * @counters: counters
 * @counters_reset: their values at CONFIG RESETSTAT
 */
struct redis {
	struct redis_config config;
	struct cds_list_head clients;
	struct admission admission;
	uint32_t clients_n;
	struct quota_users users;
	struct cds_list_head holds;
	uint32_t holds_n;
	uint64_t client_ids;
	struct cds_list_head works;
	uint32_t works_n;
	struct admit admit;
	struct cds_list_head spare_works;
	struct chunk_cache chunks;
	struct combiner combiner;
	struct admit_queue read_queue;
	struct admit_queue range_queue;
	uint32_t reads;
	uint32_t ranges;
	size_t held;
	struct buffers buffers;
	size_t multi_bytes;
	struct cds_list_head spare;
	uint32_t spare_n;
	struct index_node *reserved[RESERVED_BUCKETS];
	struct redis_blocks blocks;
	uint64_t maxmemory;
	const struct evict_policy *policy;
	struct redis_cache *cache;
	uint64_t hash_key[2];
	struct cursor cursor[CURSORS];
	struct contention *contention;
	struct forwarder *forwarder;
	uint64_t kinds_until_ns;
	struct env_timer cursor_timer;
	uint32_t cursor_sweeps;
	uint32_t notify_flags;
	uint64_t notify_since_us;
	uint64_t notify_until_us;
	const struct work *notify_renewer;
	struct env_timer garbage_timer;
	struct env_timer expire_timer;
	uint32_t expiring;
	struct throttle throttle;
	struct redis_id garbage[GARBAGE_MAX];
	uint32_t garbage_n;
	bool collect_more;
	bool collecting;
	struct redis_sweeper sweeper;
	struct redis_flush flush;
	struct cds_list_head posts;
	struct cds_list_head bucket_maps;
	uint64_t stream_block;
	struct redis_stats stats;
	struct slowlog slowlog;
	struct rdb_export *export;
	struct redis_census census;
	struct cds_list_head remotes;
	struct sentinel sentinel;
	struct tracking *tracking;
	struct index subs;
	struct env_timer subs_timer;
	struct resp_reply push;
	uint32_t sliced_n;
	uint64_t busy_reply_ms;
	struct script_vm *scripts;
	struct ratelimit denials;
	uint64_t started_ns;
	uint64_t run_id[2];
	struct redis_counters counters;
	struct redis_counters counters_reset;
};

/* What a client subscribes to. Shard channels are a name space that no pattern matches. */
enum sub_kind { SUB_CHANNEL, SUB_PATTERN, SUB_SHARD, SUB_KINDS };

/**
 * struct redis_client - a client
 * @node: in struct redis.clients
 * @r: all
 * @owner: what it calls
 * @id: number
 * @addr: where from
 * @local: the address that it has connected to
 * @name: CLIENT SETNAME
 * @last_command: name of the command that began last
 * @active_ns: env_now() when it last sent something
 * @killed: CLIENT KILL
 * @replies_off: CLIENT REPLY OFF
 * @tls: it uses the TLS port
 * @knows_sentinels: it has sent SENTINEL SENTINELS
 * @rdb_only: REPLCONF rdb-only
 * @reply_skip: CLIENT REPLY SKIP
 * @since_ns: env_now() when it connected
 * @proto: version of the protocol
 * @known_as: its user; empty for "default"
 * @share: fair_user() of that name
 * @certified: the user in its certificate, if it has one
 * @credential: see redis_client_credential()
 * @user: whose quota counts; NULL for an admin. Before client_admit(): its address
 * @measurement: number of the last one that it has waited for, see cache_delays()
 * @pace: when that user may go on
 * @admin: may do everything
 * @authenticated: may give commands
 * @must_log_in: see redis_client_new()
 * @by_password: it stands in for a client of another node that has client_by_password()
 * @closing: QUIT
 * @hung_up: see redis_client_hangup()
 * @paused: does not read
 * @blocked: its owner waits for @ready
 * @feeding: inside redis_client_feed()
 * @pumping: commands are being begun
 * @in_multi: between MULTI and EXEC
 * @multi_bad: a command there was refused
 * @multi_consumes: one of them may remove or move data
 * @multi_n: commands there
 * @multi_bytes: bytes of them
 * @multi: they
 * @watch: keys watched, on the heap
 * @watched: the same, by key
 * @watch_bytes: their memory
 * @watch_refused: a WATCH failed, so the next EXEC must not run
 * @subs: channels and patterns
 * @subs_n: how many
 * @subs_told: ... of which the client knows that they have begun
 * @subs_rules: identifies the permissions that they were last checked against
 * @subs_order: keeps their messages in order across channels
 * @subs_confirmed: arguments of @subscribing that have been confirmed
 * @subscribing: SUBSCRIBE or PSUBSCRIBE under way
 * @tracker: for CLIENT TRACKING, or NULL
 * @registered: memory of its subscriptions and tracked prefixes
 * @parser: of requests
 * @admitted: client_admit() has succeeded
 * @slot: in struct admission
 * @account: its memory; open from client_admit() on
 * @buffered: the part of it that its owner has
 * @upload: the long request that is being parsed
 * @cmds: commands, in order
 * @cmds_n: how many
 * @next: first of them whose turn has not come
 * @barrier: a command runs that all behind it wait for
 * @held: bytes of the commands and of replies that wait for others
 * @running: commands of its batch that have not ended
 * @posting: PUBLISH commands in flight
 * @batch: first command of the batch that is being put together
 * @batch_last: its last command
 * @batch_size: its size
 * @blocked_cmd: its command that has blocked, or NULL
 * @db: selected database
 */
struct redis_client {
	struct cds_list_head node;
	struct redis *r;
	struct redis_owner owner;
	uint64_t id;
	char addr[CLIENT_ADDR_MAX];
	char local[CLIENT_ADDR_MAX];
	char name[CLIENT_NAME_MAX];
	const char *last_command;
	uint64_t active_ns;
	bool killed;
	bool replies_off;
	bool tls;
	bool knows_sentinels;
	bool rdb_only;
	bool reply_skip;
	uint64_t since_ns;
	uint8_t proto;
	char known_as[CLIENT_USER_MAX];
	uint32_t share;
	struct xos_user certified;
	struct xos_id credential;
	struct quota_user *user;
	uint64_t measurement;
	struct env_timer pace;
	bool admin;
	bool authenticated;
	bool must_log_in;
	bool by_password;
	bool closing;
	bool hung_up;
	bool paused;
	bool blocked;
	bool feeding;
	bool pumping;
	bool in_multi;
	bool multi_bad;
	bool multi_consumes;
	uint32_t multi_n;
	size_t multi_bytes;
	struct cds_list_head multi;
	struct watch *watch;
	struct index watched;
	size_t watch_bytes;
	bool watch_refused;
	struct cds_list_head subs;
	uint32_t subs_n;
	uint32_t subs_told[SUB_KINDS];
	uint64_t subs_rules;
	struct pubsub_order subs_order;
	uint32_t subs_confirmed;
	struct cmd *subscribing;
	struct tracker *tracker;
	size_t registered;
	struct resp_parser parser;
	bool admitted;
	struct slot slot;
	struct account account;
	size_t buffered;
	struct upload upload;
	struct cds_list_head cmds;
	uint32_t cmds_n;
	struct cmd *next;
	bool barrier;
	size_t held;
	uint32_t running;
	uint32_t posting;
	struct cmd *batch;
	struct cmd *batch_last;
	struct batch_size batch_size;
	struct cmd *blocked_cmd;
	uint8_t db;
};

/* cmd.c: the life of a command */
struct cmd *cmd_new(struct redis *r, uint32_t argc, const struct resp_arg *args,
		    const uint8_t *data);
void cmd_free(struct cmd *cmd);
/* Copy the arguments into new memory of the command, after some were replaced. */
bool cmd_args_own(struct cmd *cmd);
uint64_t cmd_hash(const struct redis *r, struct bytes key);
struct call cmd_call(struct cmd *cmd, struct work *w);
bool cmd_arity_ok(const struct cmd *cmd);
/* The i-th key of a command; false behind the last one. */
bool cmd_key(const struct cmd *cmd, uint32_t i, struct bytes *key);
void watches_free(struct watch *watch);

void reply_grow(struct resp_reply *reply, size_t need);
/* Append raw bytes to a buffer that the caller frees. Return: false, and sets @to->full, if not. */
bool reply_append(struct resp_reply *to, struct bytes more);

/* client.c */
void client_cmd_ready(struct cmd *cmd);
/* A wait of the client @ctx has ended. */
void client_resume(void *ctx);
/* Close the connection, as CLIENT KILL does. */
void client_disconnect(struct redis_client *c);
/* Discard the commands whose turn has not come. */
void client_drop_unstarted(struct redis_client *c);

/* redis.c */
/* Memory of commands, transactions and replies. Keys are on disk. */
size_t memory_used(const struct redis *r);
/* See &redis_config.peers. */
uint32_t peers_list(const struct redis *r, struct env_peer *out);
/* Send a message to all other nodes that are up. Return: how many it was sent to. */
uint32_t peers_send(struct redis *r, const struct wire_msg *type, const void *m);

/* rights.c */
/* Are the permissions or item counts that a command needs still being read? */
bool cmd_rights_pending(struct redis_client *c, const struct cmd *cmd);
/* The error, as static text, if the user may not run the command; otherwise NULL. */
const char *cmd_denied(struct redis_client *c, const struct cmd *cmd);
/* Is it a write that can only remove, move or mark data? */
bool cmd_consumes(const struct cmd *cmd);
/* Does maxmemory refuse @cmd, which is the client's command @top or a part of it? Counts that. */
bool cmd_oom(const struct cmd *top, const struct cmd *cmd);
/* A key is being written: apply the user's item quotas to the transaction. */
enum call_result key_quotas_apply(struct call *c, struct bytes key, bool creates);
/* At the end of a pass: refuse it if it exceeds a quota, or make it wait for a count. */
void work_check_quotas(struct work *w);
/* Who a client is: its certificate's name, or "default". */
const char *client_user(const struct redis_client *c);
/* Does it have all keys and channels, because it knows the password-file and no rule applies? */
bool client_by_password(const struct redis_client *c);
/* It wanted what its user may not do: counted, and worth a line, but not one for each attempt. */
void client_denied(struct redis_client *c, const char *what);

/* --- hold.c: quotas of items ------------------------------------------------------- */

/* May a user add items? The worse one counts. */
enum hold_state { HOLD_ROOM, HOLD_FULL, HOLD_FAILED, HOLD_WAIT };

/* With this key; HOLD_WAIT: its clients are pumped when it is known. */
enum hold_state holds_state(struct redis *r, const char *user, struct bytes key);
/* The write of this call is subject to this quota. Return: false without memory. */
bool holds_note(const struct call *c, const struct acl_rule *rule);
/* Do the items that the pass adds fit into its quotas? They then count until the attempt ends. */
enum hold_state holds_reserve(struct work *w);
/* A transaction was committed. */
void holds_added(struct work *w);
void holds_free(struct redis *r);

/* May it do this with a key? Its rights are known. */
bool client_may(const struct redis_client *c, enum acl_right right, struct bytes key);

/* May it read all keys from one to another? */
bool client_may_range(const struct redis_client *c, struct bytes from, struct bytes to);

/* multi.c */
void multi_queue(struct redis_client *c, struct cmd *cmd);
void watch_ended(struct redis_client *c, const struct cmd *cmd);
bool exec_prepare(struct redis_client *c, struct cmd *cmd);
void client_unwatch(struct redis_client *c);
void client_multi_drop(struct redis_client *c);

/* table.c */
/* All commands that clients may send; command_at() returns NULL after the last one. */
uint32_t commands_count(void);
const struct command *command_at(uint32_t i);
/* A number below COMMAND_SLOTS that stands for the name of the command. */
uint32_t command_number(const struct command *def);
extern const struct command command_collect;
extern const struct command command_garbage;
const struct command *command_find(uint32_t argc, const struct bytes *argv);
/* The same for the arguments of @cmd; sets its @def and @number. */
void cmd_identify(struct cmd *cmd);

/* key.c: errors that many commands give. */
enum call_result call_error(struct call *c, const char *text);
/*
 * Fail for a reason that Redis does not have: a limit, a permission, a missing feature. Nothing
 * that the command wrote is committed, nor anything else of its EXEC. @text must be static.
 */
enum call_result call_refuse(struct call *c, const char *text);
/* Refuse because a collection does not match its elements. */
enum call_result call_damaged(struct call *c);
/* Refuse a subcommand; Redis rejects an unknown one when it is queued, which also aborts EXEC. */
enum call_result call_subcommand(struct call *c, const char *command);
enum call_result call_syntax(struct call *c);
enum call_result call_not_integer(struct call *c);
enum call_result call_arguments(struct call *c);
bool arg_is(struct bytes arg, const char *word);

/* scan.c */
/* Count the keys of databases @first to @last. *@count is indexed by database. */
enum call_result keys_count(struct call *c, uint8_t first, uint8_t last,
			    const struct db_count **count);
/* Add the keys of a span to struct work.counts. */
void count_page(struct work *w, const struct span *s);
void garbage_done(struct cmd *cmd);
void garbage_add(struct redis *r, const struct redis_id *id);
void garbage_start(struct redis *r);
/* A command of the node itself; @id is its argument. */
bool own_command(struct redis *r, const struct command *def, const struct redis_id *id);

#define DECLARE(name) enum call_result cmd_##name(struct call *c)
DECLARE(ping);
DECLARE(echo);
DECLARE(quit);
DECLARE(reset);
DECLARE(auth);
DECLARE(hello);
DECLARE(acl);
DECLARE(info_keyspace);
DECLARE(memory);
DECLARE(multi);
DECLARE(exec);
DECLARE(discard);
DECLARE(watch);
DECLARE(unwatch);
DECLARE(scan);
DECLARE(keys);
DECLARE(randomkey);
DECLARE(range);
DECLARE(dbsize);
DECLARE(collect);
DECLARE(garbage);
DECLARE(subscribe);
DECLARE(psubscribe);
DECLARE(unsubscribe);
DECLARE(punsubscribe);
DECLARE(publish);
DECLARE(ssubscribe);
DECLARE(sunsubscribe);
#undef DECLARE

/* keyspace/census.c */
void census_init(struct redis *r);
void census_exit(struct redis *r);
/* Return: true if a census has to come first; info_reply() is called after it. */
bool census_wait(struct cmd *info);
void census_done(struct cmd *cmd);
/* A census by the command itself, without a time limit. Inside a transaction it reads all keys. */
enum call_result census_now(struct call *c, const struct db_count **count);

/* rdb/export.c; export_done() sees every command of the node that ends */
void export_done(const struct cmd *cmd);
void export_exit(struct redis *r);

/* types/buckets.c */
void bucket_maps_free(struct redis *r);

/* admin/remote.c */
void remotes_free(struct redis *r);

/* script/vm.c */
void scripts_free(struct redis *r);

#endif
