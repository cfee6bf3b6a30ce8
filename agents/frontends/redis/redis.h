/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What clients of the Redis protocol see of the grid: commands over the
 * replicated, transactional map. Bytes of a client go in, replies come out;
 * sockets are somebody else's (xosd/redis_server.c).
 *
 * Each command is a transaction. It is written as a function over what it
 * reads: when something is not read yet it asks for it and is run again from
 * the start when that is there (work.c). Consecutive commands of one client
 * share a transaction (batch.c), so they take effect in the order sent.
 *
 * One thread, that of the event loop. Memory comes from the heap, within the
 * limits of struct redis_limits.
 */
#ifndef _XOS_REDIS_REDIS_H
#define _XOS_REDIS_REDIS_H

#include <sys/types.h>

#include <common/base/counter.h>
#include <kv/acl/acl.h>
#include <kv/api/dht.h>
#include <common/base/user.h>
#include <common/env/client_memory.h>
#include <common/env/env.h>
#include <common/env/quota.h>
#include <pubsub/pubsub.h>
#include <kv/api/txn.h>

/* What a client may send at once that has not said who it is: AUTH and HELLO are short. */
#define REDIS_STRANGER_ARGS  16
#define REDIS_STRANGER_BYTES (16 * 1024)

struct redis;
struct redis_client;

#define REDIS_SENTINEL_NAME "mymaster"

/* Longest password, terminator included. */
#define REDIS_PASSWORD_MAX 256

/**
 * struct redis_limits - what is refused, or waits, as too much
 * @clients_max: authenticated clients at once
 * @pipeline_max: commands of one client that are under way or wait for their turn
 * @works_max: small transactions at once, over all clients; further ones wait
 * @args_max: arguments of a command, its name included
 * @request_max: bytes of a request
 * @multi_bytes_max: bytes of the commands between MULTI and EXEC
 * @reply_max: bytes of a reply; 0: WORK_MEM_MAX
 * @reads_max: reads in flight, so that the node's other users get some; 0: as many as it takes
 * @ranges_max: the same for the ranges among them
 * @snapshot_bytes: memory from which a reader takes a snapshot; 0: SNAPSHOT_BYTES
 * @slice_ns: estimated CPU time after which a long command pauses; 0: EFFORT_SLICE
 * @always_wait: for tests: scripts and EXEC pause for every value, even one that this node has
 * @defer_items: elements from which on a removal is deferred; 0: REMOVAL_DEFER_ITEMS
 */
struct redis_limits {
	uint32_t clients_max;
	uint32_t pipeline_max;
	uint32_t works_max;
	uint32_t args_max;
	uint32_t request_max;
	uint32_t multi_bytes_max;
	uint32_t reply_max;
	uint32_t reads_max;
	uint32_t ranges_max;
	uint32_t snapshot_bytes;
	uint32_t slice_ns;
	bool always_wait;
	uint32_t defer_items;
};

/**
 * struct redis_node_state - what the node reports to Sentinel clients and to WAIT
 * @serving: commands are likely to succeed here
 * @replicas: copies of each key
 */
struct redis_node_state {
	bool serving;
	uint8_t replicas;
};

struct redis_process {
	uint64_t pid;
	uint64_t rss_bytes;
	double user_s;
	double system_s;
};

/* Who a client is. @credential is zero unless it has used the password of a user of the grid. */
struct redis_login {
	struct xos_user user;
	struct xos_id credential;
};

/**
 * struct redis_config - what commands stand on
 * @env: environment
 * @dht: reads
 * @txns: transactions
 * @pubsub: channels
 * @gc: finds expired keys and counts keys; NULL: both are done by reading ranges
 * @ring: announces flushes; needed with @gc
 * @acl: what users may do; redis_rights_ready() is to be called by its struct
 *	acl_config.ready
 * @limits: limits
 * @quota: what each user may take
 * @password: what AUTH wants; empty: no client needs it. Copied
 * @login: finds the user of the grid that has a password; @user is NULL if the client names none.
 *	May be NULL
 * @login_ctx: its argument
 * @version: of this program, static
 * @sentinel_name: the master's name in SENTINEL MASTERS; must outlive the result. NULL: the default
 * @node_state: fills in the state; may be NULL
 * @node_ctx: its argument
 * @link: sends to other nodes, whose messages go to redis_recv(); needed with @peers
 * @peers: returns the number of other nodes that are up, and stores them at @out unless that is
 *	NULL. May be NULL: CLIENT covers only this node
 * @sentinels: stores the Redis ports, with or without @tls, of at most @max other nodes that serve
 *	clients, and returns their number. May be NULL; needs @peers
 * @cache_store: makes those of the two values that are not NULL settings of the grid, and calls
 *	redis_cache_stored(), now or later. May be NULL
 * @peers_ctx: the argument of these three
 * @process: fills in what INFO reports of the process; may be NULL
 * @watchdog: have @tick called from a signal handler every few milliseconds of this thread's CPU
 *	time, with that time, until it returns false. May be NULL
 * @memory: budget for requests and replies; must outlive the result. NULL: one of its own
 * @fibers: for long scripts. May be NULL: they are stopped instead
 */
struct redis_config {
	struct env *env;
	struct dht *dht;
	struct txns *txns;
	struct pubsub *pubsub;
	struct gc *gc;
	struct ring *ring;
	struct acl *acl;
	struct client_memory *memory;
	struct redis_limits limits;
	struct quota quota;
	char password[REDIS_PASSWORD_MAX];
	bool (*login)(void *ctx, const struct bytes *user, struct bytes password,
		      struct redis_login *out);
	void *login_ctx;
	const char *version;
	const char *sentinel_name;
	void (*node_state)(void *ctx, struct redis_node_state *state);
	void *node_ctx;
	struct ring_link *link;
	uint32_t (*peers)(void *ctx, struct env_peer *out);
	uint32_t (*sentinels)(void *ctx, bool tls, struct xos_addr *out, uint32_t max);
	void (*cache_store)(void *ctx, const uint64_t *maxmemory, const char *policy);
	void *peers_ctx;
	void (*process)(struct redis_process *out);
	void (*watchdog)(bool (*tick)(uint64_t ns));
	const struct fiber_ops *fibers;
};

#define REDIS_COUNTERS(X)                                                                          \
	X(clients_refused, "redis_clients_refused",                                                \
	  "Redis clients refused or closed at the connection limit.");                             \
	X(commands, "redis_commands", "Redis commands started.");                                  \
	X(commands_failed, "redis_commands_failed",                                                \
	  "Redis commands that failed because of an error in the grid.");                          \
	X(unknown, "redis_unknown", "Unknown Redis commands.");                                    \
	X(bad_requests, "redis_bad_requests",                                                      \
	  "Redis connections closed because of a protocol error.");                                \
	X(auth_failed, "redis_auth_failed",                                                        \
	  "Redis authentication attempts with a wrong password.");                                 \
	X(quota_connections, "redis_quota_connections",                                            \
	  "Redis connections refused at their user's connection quota.");                          \
	X(quota_waits, "redis_quota_waits",                                                        \
	  "Times that a Redis client was throttled by its user's quota.");                         \
	X(quota_items, "redis_quota_items", "Redis commands refused at the user's item quota.");   \
	X(counts, "redis_counts", "Counts of the items under a prefix, for a quota.");             \
	X(count_failed, "redis_count_failed",                                                      \
	  "Counts of the items under a prefix, for a quota, that failed.");                        \
	X(denied, "redis_denied", "Redis commands refused because the user lacks permission.");    \
	X(rights_failed, "redis_rights_failed",                                                    \
	  "Redis commands refused because the access rules could not be read.");                   \
	X(pipeline_full, "redis_pipeline_full",                                                    \
	  "Times that a Redis client waited because its pipeline was full.");                      \
	X(works_full, "redis_works_full",                                                          \
	  "Redis commands that waited because too many transactions were in flight.");             \
	X(large_waited, "redis_large_waited",                                                      \
	  "Transactions above the smallest size class that waited for a slot.");                   \
	X(buffer_waits, "redis_buffer_waits",                                                      \
	  "Long Redis requests and replies that waited for memory.");                              \
	X(reads_dropped, "redis_reads_dropped",                                                    \
	  "Redis reads that were not run because their connection was closed while they waited."); \
	X(node_full, "redis_node_full",                                                            \
	  "Reads and commits that waited because the node was at its limit of operations.");       \
	X(combined, "redis_combined",                                                              \
	  "Redis commands that shared a transaction with an earlier command.");                    \
	X(conflicts, "redis_conflicts",                                                            \
	  "Attempts to run Redis commands that conflicted with another transaction.");             \
	X(restarts, "redis_restarts",                                                              \
	  "Attempts to run Redis commands that began again before their commit because a key "     \
	  "had changed.");                                                                         \
	X(guards, "redis_guards",                                                                  \
	  "Transactions that blocked younger writers after losing a conflict.");                   \
	X(snapshots, "redis_snapshots",                                                            \
	  "Snapshots of collections that long read-only transactions took.");                      \
	X(snapshots_lost, "redis_snapshots_lost",                                                  \
	  "Snapshots that were abandoned for another attempt.");                                   \
	X(list_gaps_closed, "redis_list_gaps_closed",                                              \
	  "Gaps in the indexes of lists that were closed, because a list may have only 64.");      \
	X(blocked, "redis_blocked", "Commands that blocked because there was nothing to return."); \
	X(wakeups, "redis_wakeups", "Times that a blocked command ran again.");                    \
	X(gave_up, "redis_gave_up", "Redis commands that timed out after repeated conflicts.");    \
	X(too_large, "redis_too_large",                                                            \
	  "Redis commands refused because they read or write too much data.");                     \
	X(multi_full, "redis_multi_full",                                                          \
	  "MULTI transactions refused because too much was queued.");                              \
	X(aborted, "redis_aborted",                                                                \
	  "Commands and transactions aborted by a limit or an error that Redis does not have.");   \
	X(damaged, "redis_damaged",                                                                \
	  "Commands that found a hash, list or set whose elements do not match its length.");      \
	X(messages, "redis_messages", "Channel messages delivered to Redis clients.");             \
	X(messages_lost, "redis_messages_lost",                                                    \
	  "Channel messages not delivered to Redis clients for lack of memory.");                  \
	X(invalidations, "redis_invalidations",                                                    \
	  "Keys invalidated in the caches of clients that use CLIENT TRACKING.");                  \
	X(tracking_flushes, "redis_tracking_flushes",                                              \
	  "Times that the whole cache of such a client was invalidated.");                         \
	X(tracking_evicted, "redis_tracking_evicted",                                              \
	  "Keys invalidated because the node tracked too many.");                                  \
	X(expired, "redis_expired", "Keys removed because they expired.");                         \
	X(evicted, "redis_evicted", "Keys deleted to keep the data within maxmemory.");            \
	X(oom, "redis_oom", "Commands refused because the data has reached maxmemory.");           \
	X(usage_unknown, "redis_usage_unknown",                                                    \
	  "Measurements of the data that failed because no replica class responded in full.");     \
	X(uses_dropped, "redis_uses_dropped",                                                      \
	  "Records of a key's last use that were replaced by that of another key.");               \
	X(hits, "redis_hits", "Keys that reading commands found.");                                \
	X(misses, "redis_misses", "Keys that reading commands did not find.");                     \
	X(collected, "redis_collected",                                                            \
	  "Elements of deleted collections that were garbage-collected.");                         \
	X(delete_steps_full, "redis_delete_steps_full",                                            \
	  "Passes of a flush, expiry or eviction that stopped at 2 MiB of deleted values.");       \
	X(writes_throttled, "redis_writes_throttled",                                              \
	  "Transactions that waited because background deletion was falling behind.");             \
	X(swept, "redis_swept",                                                                    \
	  "Items deleted in the background after a large removal from a collection.");             \
	X(scripts_stopped, "redis_scripts_stopped",                                                \
	  "Scripts stopped at the limit of CPU time or memory, or by SCRIPT KILL.");               \
	X(read_waits, "redis_read_waits",                                                          \
	  "Reads for which a script or an EXEC paused instead of running again.");                 \
	X(scripts_sliced, "redis_scripts_sliced",                                                  \
	  "Transactions whose scripts or commands took so long that they were run in slices.");    \
	X(scripts_waited, "redis_scripts_waited",                                                  \
	  "Pauses of a long script or command because four others were running.");                 \
	X(batches_split, "redis_batches_split",                                                    \
	  "Batches of commands that were split because of their size, a refusal or conflicts.");   \
	X(batches_merged, "redis_batches_merged",                                                  \
	  "Pipelines of SETs that shared a transaction with those of other clients.");             \
	X(batches_resubmitted, "redis_batches_resubmitted",                                        \
	  "Transactions whose commands were grouped again after a conflict with undeclared "       \
	  "writes.");                                                                              \
	X(scripts_evicted, "redis_scripts_evicted",                                                \
	  "Scripts evicted from this node's script cache.");                                       \
	X(scripts_unstored, "redis_scripts_unstored",                                              \
	  "Scripts that SCRIPT LOAD only cached, because the grid's script store was full.");      \
	X(nodes_silent, "redis_nodes_silent",                                                      \
	  "Nodes that CLIENT LIST, KILL or UNBLOCK left out because they did not respond.");       \
	X(buckets_evicted, "redis_buckets_evicted",                                                \
	  "Large hashes and sets whose index for random elements was dropped at the cache's "      \
	  "limit.");                                                                               \
	X(error_codes_full, "redis_error_codes_full",                                              \
	  "Error replies missing from INFO errorstats because it lists 128 codes already.")

/**
 * struct redis_counters - since start
 * @clients: clients accepted
 */
struct redis_counters {
	uint64_t clients;
	REDIS_COUNTERS(COUNTER_FIELD);
};

/**
 * struct redis_owner - what a client calls; never from inside redis_client_feed()
 *	but for @output, which may call redis_client_pause() to pause
 * @output: bytes for the client, in order, copied before it returns
 * @ready: the client takes commands again, after redis_client_feed() took less
 *	than it was given
 * @abort: discard its output and close it soon, at any time. NULL: @ready is called instead
 * @ctx: argument of all
 */
struct redis_owner {
	void (*output)(void *ctx, struct bytes data);
	void (*ready)(void *ctx);
	void (*abort)(void *ctx);
	void *ctx;
};

/**
 * redis_create() - make ready
 * @config: copied
 * @out: result
 *
 * Return: 0 or -ENOMEM.
 */
int redis_create(const struct redis_config *config, struct redis **out);

/**
 * redis_destroy() - give everything up, before the node goes
 * @r: redis, without clients; NULL is ignored
 */
void redis_destroy(struct redis *r);

/* Change the limits. Connections above a lowered limit stay open. */
void redis_limits_set(struct redis *r, uint32_t clients_max, const struct quota *quota);

/* Put the settings into force. @policy must be valid. */
void redis_cache_set(struct redis *r, uint64_t maxmemory, const char *policy);
/* The end of struct redis_config.cache_store: the @version of the desired state, or an @error. */
void redis_cache_stored(struct redis *r, uint64_t version, const char *error);

/* When an item of the store expires; a gc_expiry_fn. */
uint64_t redis_expiry(struct bytes key, struct bytes value, uint64_t written_us);

/**
 * redis_recv() - take a message of another node
 * @r: redis; NULL if this node has none
 * @link: sends the response
 * @from: sender
 * @h: decoded header
 *
 * Return: true if it was a valid message of this family.
 */
bool redis_recv(struct redis *r, struct ring_link *link, const struct env_peer *from,
		const struct wire_header *h);

/**
 * redis_counters() - counters
 * @r: redis
 *
 * Return: the counters, as long as @r.
 */
const struct redis_counters *redis_counters(const struct redis *r);

/**
 * redis_client_new() - a client has connected
 * @r: redis
 * @owner: copied
 * @addr: where from, for CLIENT INFO; copied
 * @must_log_in: redis_client_user() will be called before anything is fed; false: it may be
 *	anybody, who has to say the password when there is one
 *
 * Return: the client; NULL when there are too many, or too many of the same user (counted),
 * or no memory.
 */
struct redis_client *redis_client_new(struct redis *r, const struct redis_owner *owner,
				      const char *addr, bool must_log_in);

/**
 * redis_client_user() - the TLS handshake has ended, with or without a user
 * @c: client that was made with must_log_in
 * @name: its name, 1 to 63 characters; copied. NULL: nobody knows, it has to say the
 *	password and can do nothing when there is none
 * @admin: it may do everything, and as much as it likes
 *
 * Return: 0; -EUSERS the user has too many connections, -ENOMEM.
 */
int redis_client_user(struct redis_client *c, const char *name, bool admin);

/* The identity of the password that the client has logged in with; zero if there is none. */
const struct xos_id *redis_client_credential(const struct redis_client *c);

/* The owner buffers @bytes for the client. @waits and @taken are those of account_output(). */
void redis_client_buffers(struct redis_client *c, size_t bytes, bool waits, bool taken);

/**
 * redis_rights_ready() - what users may do is known now, or cannot be known
 * @r: redis
 */
void redis_rights_ready(struct redis *r);

/**
 * redis_client_free() - a client is gone
 * @c: client; nothing of its owner is called any more
 *
 * Commands that have begun go on, except reads that wait for a slot.
 */
void redis_client_free(struct redis_client *c);

/**
 * redis_client_feed() - a client has sent bytes
 * @c: client
 * @data: bytes from the first of a request on; may be changed
 * @len: how many
 *
 * Return: bytes taken: whole requests, so that the rest is to be given again
 * when there is more; -EPROTO: what the client sent cannot be understood, it
 * is to be closed when its output is sent. See also redis_client_blocked() and
 * redis_client_closing().
 */
ssize_t redis_client_feed(struct redis_client *c, uint8_t *data, size_t len);

/**
 * redis_client_end() - the client says no more
 * @c: client
 *
 * What it has said is still done and answered, then redis_client_closing() is true.
 */
void redis_client_end(struct redis_client *c);

/* The client has closed or vanished. Its unread commands still run, up to one that blocks. */
void redis_client_hangup(struct redis_client *c);

/* As redis_client_end(), but commands that have not started fail, and none keeps blocking. */
void redis_client_abandon(struct redis_client *c);

/* Would closing the connection now interrupt no command and no transaction? */
bool redis_client_at_rest(const struct redis_client *c);

/* Was its last command SENTINEL? Such a connection only looks for a node. */
bool redis_client_discovers(const struct redis_client *c);

/**
 * redis_client_authenticated() - may the client give commands?
 * @c: client
 *
 * Return: false while it has to say the password first.
 */
bool redis_client_authenticated(const struct redis_client *c);

/**
 * redis_client_blocked() - does the client take no commands for now?
 * @c: client
 *
 * Return: true when struct redis_owner.ready will be called.
 */
bool redis_client_blocked(const struct redis_client *c);

/**
 * redis_client_closing() - is the client to be closed?
 * @c: client
 *
 * Return: true when no reply follows any more.
 */
bool redis_client_closing(const struct redis_client *c);

/**
 * redis_client_killed() - has another client asked for its connection to be closed at once?
 * @c: client; struct redis_owner.ready is called when this becomes true
 *
 * Return: true after CLIENT KILL.
 */
bool redis_client_killed(const struct redis_client *c);

/**
 * redis_client_local() - set the address that the client has connected to
 * @c: client
 * @addr: with the port; copied
 */
void redis_client_local(struct redis_client *c, const char *addr);

/**
 * redis_client_pause() - the client does not read its replies
 * @c: client
 * @paused: begin no further commands; false: go on
 */
void redis_client_pause(struct redis_client *c, bool paused);

#endif
