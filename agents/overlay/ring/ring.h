/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The ordered ring: nodes in the order of their positions. A position is a
 * replica class and a key, so the ring is the key space, once for each class,
 * side by side. What a node owns (its arc) is durable and changes hands only
 * in a transfer that both sides record; what it knows of others (successors,
 * predecessor, fingers) is a hint that is checked where it matters.
 */
#ifndef _XOS_OVERLAY_RING_H
#define _XOS_OVERLAY_RING_H

#include <common/base/arena.h>
#include <common/base/counter.h>
#include <common/env/env.h>
#include <overlay/ring/epochs.h>
#include <overlay/ring/key.h>
#include <overlay/ring/link.h>
#include <overlay/ring/space/disk.h>
#include <overlay/ring/transfer/page.h>
#include <common/store/store.h>
#include <common/suspect/suspect.h>
#include <common/wire/wire.h>

struct ring;
struct wire_ring_peer;

/* Successors that a node remembers. */
#define RING_SUCC_MAX	8
/* Fingers: enough for 2^32 nodes. */
#define RING_FINGER_MAX 32
/* Addresses to join through. */
#define RING_SEEDS_MAX	16
/* Greatest ring_walk.sample. */
#define RING_SAMPLE_MAX 12
/* Longest name of a grid, machine or rack, with its NUL. */
#define RING_NAME_MAX	64

/**
 * enum ring_state - how far a node has come
 * @RING_IDLE: not started
 * @RING_SEEKING: looks for a node of the grid
 * @RING_COPYING: takes over items of the arc that it will own
 * @RING_PENDING: has all items durable, waits for the giver's word; asks until it comes
 * @RING_OWNER: owns its arc; serves when the grid is complete
 * @RING_FAILED: cannot go on (wrong grid, store failed); see the log
 * @RING_LEFT: has handed over its arc, or is to take none; clients are served through the other nodes
 */
enum ring_state {
	RING_IDLE,
	RING_SEEKING,
	RING_COPYING,
	RING_PENDING,
	RING_OWNER,
	RING_FAILED,
	RING_LEFT,
};

/**
 * enum ring_obstacle - why the last attempt to join failed
 * @RING_OBSTACLE_NONE: no attempt has failed
 * @RING_OBSTACLE_NO_CONTACT: no member responded
 * @RING_OBSTACLE_MACHINE: the grid needs more machines and has one of this name already
 * @RING_OBSTACLE_MAJORITY: a replica class is vacant, and too few others are up to rebuild it
 * @RING_OBSTACLE_GRID_NAME: the grid has another name
 * @RING_OBSTACLE_IDENTITY: the grid has a member with this identity
 * @RING_OBSTACLE_INCOMPLETE: this node is a client, and the grid does not serve yet
 * @RING_OBSTACLE_LEVEL: the grid's feature level is below FEATURE_LEVEL_MIN
 * @RING_OBSTACLE_BUSY: no member could transfer keys
 */
enum ring_obstacle {
	RING_OBSTACLE_NONE,
	RING_OBSTACLE_NO_CONTACT,
	RING_OBSTACLE_MACHINE,
	RING_OBSTACLE_MAJORITY,
	RING_OBSTACLE_GRID_NAME,
	RING_OBSTACLE_IDENTITY,
	RING_OBSTACLE_INCOMPLETE,
	RING_OBSTACLE_LEVEL,
	RING_OBSTACLE_BUSY,
};

/**
 * struct ring_peer - a node, its address and its position
 * @id: identity
 * @addr: where it listens
 * @class: replica class of its position
 * @key: key of its position, the start of its arc
 */
struct ring_peer {
	struct xos_id id;
	struct xos_addr addr;
	uint8_t class;
	struct ring_key key;
};

/**
 * struct ring_view - what a node knows of the ring now
 * @state: how far it has come
 * @arc: what it owns; meaningless before RING_OWNER
 * @complete: all replica classes have been given out: the grid serves
 * @custody: bit of each class that this node holds until somebody joins it
 * @replicas: replica classes of the grid, 0 while not known
 * @moving: part of the arc is being handed to another node
 * @sent: items of it that were sent
 * @items: items in the arc, tombstones included
 * @leased: it holds a lease for all of its arc
 * @leases: other classes that have given it one for all of it
 * @claiming: it is taking over keys whose owner has failed
 * @leaving: it hands over its arc, or has, and a neighbour does not confirm that it has it yet
 * @pred: address of the predecessor, all zero when there is none
 * @succ: of the nearest successor
 * @known_n: members remembered, alive or not
 * @obstacle: in RING_SEEKING, why the node has not joined
 */
struct ring_view {
	enum ring_state state;
	struct ring_arc arc;
	bool complete;
	uint8_t custody;
	uint8_t replicas;
	bool moving;
	uint64_t sent;
	uint64_t items;
	bool leased;
	uint8_t leases;
	bool claiming;
	bool leaving;
	struct xos_addr pred;
	struct xos_addr succ;
	uint32_t known_n;
	enum ring_obstacle obstacle;
};

/**
 * struct ring_member - one node as a walk sees it
 * @id: identity
 * @addr: where it listens
 * @machine: machine that it runs on
 * @rack: rack of that machine
 * @site: site of that rack
 * @arc: what it owns
 * @items: items stored in the arc, tombstones included
 * @size: each item counts 1, and 1 more for each KiB; @items if the node does not say
 * @requests: that the arc gets in a second
 * @clock_us: its wall clock, 0 when it does not say
 * @current_s: when it last held a lease and had caught up; 0 if that is unknown
 * @custody: bit of each class that it holds until somebody joins it
 * @moving: part of the arc is being handed to a joiner
 * @leased: it holds a lease for all of its arc
 * @claiming: it is taking over keys whose owner has failed
 * @behind: it may lack newer versions of its keys, and compares them with the other classes
 * @disk: its disk
 * @level: lowest feature level of the agents on its machine
 * @reachable: false when it did not answer: only @id, @addr, @arc.class and @arc.start hold
 * @cached: a survey took it from the member table: @items is @size, and @detail is its summary
 * @detail: its response to ring_walk.detail, if any; valid during the callback
 */
struct ring_member {
	struct xos_id id;
	struct xos_addr addr;
	char machine[RING_NAME_MAX];
	char rack[RING_NAME_MAX];
	char site[RING_NAME_MAX];
	struct ring_arc arc;
	uint64_t items;
	uint64_t size;
	uint64_t requests;
	uint64_t clock_us;
	uint64_t current_s;
	uint8_t custody;
	bool moving;
	bool leased;
	bool claiming;
	bool behind;
	struct ring_disk disk;
	uint8_t level;
	bool reachable;
	bool cached;
	struct bytes detail;
};

/**
 * struct ring_walk - visit every node, in the order of positions from class 0 on
 * @member: called for each node; of the caller
 * @done: called once at the end; of the caller
 * @ctx: of the caller
 * @detail: of the caller; unless empty, passed to each node's ring_detail_set() function
 * @notice: of the caller; see ring_notice_give()
 * @sample: of the caller; unless 0, make it a survey, which queries about this many nodes and takes
 *	the others from the member table. Anything that nodes do by themselves must set it
 * @status: 0, or a negative errno when the walk was given up: -ETIMEDOUT,
 *	-EHOSTUNREACH (no node of the ring is known)
 * @count: nodes that answered
 * @complete: the arcs of the nodes that answered tile the keys of every class,
 *	without gap or overlap
 * @replicas: replica classes of the grid
 * @grid: its identity
 * @state: private
 *
 * Memory of the caller until @done. Neither callback is called from inside the
 * call that starts the walk; @member must not stop it.
 */
struct ring_walk {
	void (*member)(struct ring_walk *walk, const struct ring_member *member);
	void (*done)(struct ring_walk *walk);
	void *ctx;
	struct bytes detail;
	bool notice;
	uint8_t sample;
	int status;
	uint32_t count;
	bool complete;
	uint8_t replicas;
	uint64_t grid;
	void *state;
};

/**
 * struct ring_owner - who owns a key in one replica class
 * @class: replica class
 * @status: 0, or -EHOSTUNREACH when the owner was not found (nothing below holds then)
 * @id: identity
 * @addr: where it listens
 * @arc: its arc, with epoch
 */
struct ring_owner {
	uint8_t class;
	int status;
	struct xos_id id;
	struct xos_addr addr;
	struct ring_arc arc;
};

/**
 * struct ring_config - what the ring is told at start
 * @id: identity; zero: the one in the store or, at the first start, a new one
 * @addr: where others reach this node
 * @grid: name of the grid
 * @machine: machine; nodes of one machine join one replica class
 * @rack: rack of the machine
 * @site: site of that rack
 * @replicas: replica classes; used by the founder
 * @create: found a grid when the store holds none
 * @client: take no arc
 * @seeds_n: addresses in @seeds
 * @seeds: nodes to join through
 * @known_max: members remembered
 * @stabilize_ns: time between two rounds of maintenance
 * @hop_ns: time for one question
 * @move_rate: bytes a second that are copied from who hands keys over, 0: no limit
 * @chunk_max: bytes of items in one message of a transfer
 * @lease_ns: how long a lease holds, by the clock of its holder
 * @drift_ppm: how wrong a clock may run; who grants a lease waits so much longer
 * @balance_min: items that a neighbour has less before it is given some, 0: never
 * @balance_load: items that one request a second weighs
 */
struct ring_config {
	struct xos_id id;
	struct xos_addr addr;
	char grid[RING_NAME_MAX];
	char machine[RING_NAME_MAX];
	char rack[RING_NAME_MAX];
	char site[RING_NAME_MAX];
	uint8_t replicas;
	bool create;
	bool client;
	uint32_t seeds_n;
	struct xos_addr seeds[RING_SEEDS_MAX];
	uint32_t known_max;
	uint64_t stabilize_ns;
	uint64_t hop_ns;
	uint64_t move_rate;
	uint32_t chunk_max;
	uint64_t lease_ns;
	uint32_t drift_ppm;
	uint32_t balance_min;
	uint32_t balance_load;
};

#define RING_COUNTERS(X)                                                                           \
	X(calls_expired, "ring_calls_expired", "Ring requests that timed out.");                   \
	X(answers_late, "ring_answers_late",                                                       \
	  "Ring responses that arrived after their request had ended.");                           \
	X(strange, "ring_strange", "Ring messages that could not be decoded.");                    \
	X(wrong_grid, "ring_wrong_grid", "Ring messages from a different grid.");                  \
	X(finds, "ring_finds", "Ring lookup requests served.");                                    \
	X(move_waits, "ring_move_waits",                                                           \
	  "Pauses of an incoming transfer because of its rate limit.");                            \
	X(routes, "ring_routes", "Ring lookups started.");                                         \
	X(route_hops, "ring_route_hops", "Requests sent by ring lookups.");                        \
	X(routes_failed, "ring_routes_failed", "Ring lookups that found no owner.");               \
	X(transfers_given, "ring_transfers_given", "Arcs transferred to another node.");           \
	X(transfers_aborted, "ring_transfers_aborted", "Transfers aborted by their source.");      \
	X(transfers_refused, "ring_transfers_refused",                                             \
	  "Joins refused because the transfer source was busy or full.");                          \
	X(items_sent, "ring_items_sent", "Items sent to joining nodes.");                          \
	X(items_taken, "ring_items_taken", "Items received in transfers.");                        \
	X(items_purged, "ring_items_purged",                                                       \
	  "Items removed because they were outside this node's arc.");                             \
	X(merges, "ring_merges", "Times that a disconnected part of the ring was found again.");   \
	X(failures, "ring_failures", "Neighbours declared failed.");                               \
	X(saves_refused, "ring_saves_refused",                                                     \
	  "Writes of the ring's persistent state that the store refused for lack of capacity.");   \
	X(leases_given, "ring_leases_given", "Leases granted to or renewed for other nodes.");     \
	X(leases_refused, "ring_leases_refused",                                                   \
	  "Lease requests of other nodes that were refused.");                                     \
	X(lease_room, "ring_lease_room",                                                           \
	  "Leases and takeover promises not recorded because their table was full.");              \
	X(clock_drifts, "ring_clock_drifts",                                                       \
	  "Times that the clocks of a lease grantor and this node drifted apart by more than "     \
	  "the limit.");                                                                           \
	X(claims, "ring_claims", "Attempts to take over the keys of a failed node.");              \
	X(claims_done, "ring_claims_done", "Completed takeovers of the keys of a failed node.");   \
	X(adoptions, "ring_adoptions", "Takeovers without a majority, by xosctl recover ranges."); \
	X(claims_withdrawn, "ring_claims_withdrawn",                                               \
	  "Takeovers that were withdrawn because too few replicas confirmed them.");               \
	X(withdrawals_abandoned, "ring_withdrawals_abandoned",                                     \
	  "Withdrawals of takeovers that ended before all replicas had responded.");               \
	X(resumed, "ring_resumed",                                                                 \
	  "Times that this node has continued as an owner after an unfinished takeover or a "      \
	  "fence.");                                                                               \
	X(claim_items, "ring_claim_items",                                                         \
	  "Items copied while taking over the keys of a failed node.");                            \
	X(passed, "ring_passed", "Arcs lost because another node had taken them over.");           \
	X(borders_moved, "ring_borders_moved",                                                     \
	  "Parts of the arc offered to a less loaded neighbour.")

struct ring_counters {
	RING_COUNTERS(COUNTER_FIELD);
};

/**
 * enum ring_access - may a node act on a key?
 * @RING_ACCESS_OK: it owns the key
 * @RING_ACCESS_INCOMPLETE: the grid does not serve yet
 * @RING_ACCESS_NOT_OWNER: the key lies outside of its arc
 * @RING_ACCESS_MOVING: the key lies in the part that is being handed over; no writes there
 * @RING_ACCESS_NO_LEASE: it owns the key and holds no lease for it now
 * @RING_ACCESS_RECOVERING: it takes the key over and has not copied it yet
 */
enum ring_access {
	RING_ACCESS_OK,
	RING_ACCESS_INCOMPLETE,
	RING_ACCESS_NOT_OWNER,
	RING_ACCESS_MOVING,
	RING_ACCESS_NO_LEASE,
	RING_ACCESS_RECOVERING,
};

/**
 * ring_arena_size() - memory that a ring needs
 * @cfg: configuration
 *
 * Return: bytes.
 */
size_t ring_arena_size(const struct ring_config *cfg);

/**
 * ring_identity() - which identity a node has
 * @store: its store
 * @env: draws a new identity when there is none
 * @want: configured identity, or zero
 * @out: result
 *
 * Return: 0, -EEXIST when the store belongs to another than @want, -EBADMSG, -EIO.
 */
int ring_identity(struct store *store, struct env *env, const struct xos_id *want,
		  struct xos_id *out);

/**
 * ring_init() - make a ring node from its configuration and its store
 * @arena: memory
 * @env: environment
 * @store: store
 * @link: sends; its identity is that of the node
 * @suspect: failure detector
 * @cfg: configuration, copied
 * @out: the ring
 *
 * Return: 0; -EEXIST the store belongs to another grid; -EBADMSG a record in
 * the store is damaged; -EIO.
 */
int ring_init(struct arena *arena, struct env *env, struct store *store, struct ring_link *link,
	      struct suspect *suspect, const struct ring_config *cfg, struct ring **out);

/**
 * ring_start() - resume, found or join
 * @ring: the ring
 *
 * Return: 0, -EIO when the store refuses.
 */
int ring_start(struct ring *ring);

/**
 * ring_leave() - hand the arc over to a neighbour and be no node of the ring any more
 * @ring: the ring
 *
 * Goes on by itself; ring_view_get() tells how far it is: at RING_LEFT without @leaving the
 * store may be thrown away. A restart before that forgets it, one after it joins anew.
 *
 * Return: 0; -EAGAIN the node owns nothing, or the grid is not complete; -EBUSY no other
 * node has its class; -EHOSTDOWN its neighbours have failed; -ENOSPC they lack the space; -EIO
 * its disk hangs.
 */
int ring_leave(struct ring *ring);

/**
 * ring_recv() - take a message of the overlay family
 * @ring: the ring
 * @from: sender
 * @h: decoded header
 *
 * Return: true when the message was one of this family.
 */
bool ring_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);

/**
 * ring_heard() - any message of a node says that it is alive
 * @ring: the ring
 * @id: sender
 */
void ring_heard(struct ring *ring, const struct xos_id *id);

/**
 * ring_view_get() - what the node knows of the ring
 * @ring: the ring
 * @out: result
 */
void ring_view_get(const struct ring *ring, struct ring_view *out);

/**
 * ring_access() - may this node act on a key?
 * @ring: the ring
 * @class: replica class
 * @key: key
 * @write: to change it
 * @epoch: result: epoch of the node's arc, 0 when it has none
 *
 * Return: enum ring_access.
 */
enum ring_access ring_access(const struct ring *ring, uint8_t class, struct bytes key, bool write,
			     uint64_t *epoch);

/**
 * ring_epochs() - epochs of the arcs that hold a key, as this node knows them
 * @ring: the ring
 * @key: key in the node's arc
 * @out: result
 *
 * Goes into every answer of a replica; to be read when it acts, not when its
 * answer is sent. Whoever counts answers uses ring_agreed().
 */
void ring_epochs(const struct ring *ring, struct bytes key, struct ring_epochs *out);

/**
 * ring_epochs_range() - epochs of the arcs that hold a range, as this node knows them
 * @ring: the ring
 * @from: first key, in the node's arc
 * @to: key behind the last one, in the node's arc or its end; empty for the end of the class
 * @out: result; where a class has several epochs, a digest of all of them and of their keys
 *
 * Two nodes have the same here when they know the same of all keys of the range.
 */
void ring_epochs_range(const struct ring *ring, struct bytes from, struct bytes to,
		       struct ring_epochs *out);

/**
 * ring_epochs_end() - as far as the epochs of a key hold
 * @ring: the ring
 * @key: key
 * @end: result: first key above @key whose epochs may be others, or at which a lost range starts
 *
 * Return: false when there is none.
 */
bool ring_epochs_end(const struct ring *ring, struct bytes key, struct bytes *end);

/**
 * ring_changes() - has the node's arc changed?
 * @ring: the ring
 *
 * Return: a number that is another one after each change of the arc or of its epoch.
 */
uint64_t ring_changes(const struct ring *ring);

/**
 * ring_leased() - does the node hold a lease for all of its arc now?
 * @ring: the ring
 *
 * Return: true when it does; with one or two classes nobody can take an arc over,
 * and the owner always does.
 */
bool ring_leased(const struct ring *ring);

/**
 * struct ring_copy - where a record comes from that is merged in a takeover
 * @class: class of its owner
 * @attempt: number of the attempt: what was merged under another one is from an attempt
 *	that was given up; 0: into the node's own arc, where nothing is
 */
struct ring_copy {
	uint8_t class;
	uint64_t attempt;
};

/**
 * ring_merge_set() - who knows what records mean
 * @ring: the ring
 * @merge: makes one record of two of a key, when an arc is rebuilt from the copies of
 *	other classes: appends to @out what is to be stored; @have is empty when there
 *	is none yet, @copy is where @other comes from. Returns 0, or a negative errno:
 *	-EMSGSIZE and -ENOBUFS when there is no room in @out
 * @ctx: argument of @merge
 */
void ring_merge_set(struct ring *ring,
		    int (*merge)(void *ctx, const struct ring_copy *copy, struct bytes have,
				 struct bytes other, struct buf *out),
		    void *ctx);

/**
 * ring_arc() - what the node owns
 * @ring: the ring
 *
 * Return: the arc, NULL when it owns none.
 */
const struct ring_arc *ring_arc(const struct ring *ring);

/**
 * ring_hint() - a node nearer to the owner of a key than this one
 * @ring: the ring
 * @class: replica class
 * @key: key
 * @out: result, borrows the ring's memory
 *
 * Return: false when none is known.
 */
bool ring_hint(const struct ring *ring, uint8_t class, struct bytes key,
	       struct wire_ring_peer *out);

/**
 * ring_complete() - have all replica classes been given out, as far as the node knows?
 * @ring: the ring
 *
 * Return: true when the grid serves.
 */
bool ring_complete(const struct ring *ring);

/**
 * ring_time_us() - the time by which things expire
 * @ring: the ring
 *
 * Return: microseconds since 1970: the wall clock, or the time of the other nodes while the wall
 * clock disagrees with them. It may jump in either direction.
 */
uint64_t ring_time_us(const struct ring *ring);

/**
 * ring_time_status() - may this node coordinate requests, as far as its clock goes?
 * @ring: the ring
 *
 * Return: 0; -EAGAIN the clock has not been compared with a peer since the start; -ETIME it is wrong.
 */
int ring_time_status(const struct ring *ring);

/**
 * ring_replicas() - replica classes of the grid
 * @ring: the ring
 *
 * Return: the number, 0 while it is not known.
 */
uint8_t ring_replicas(const struct ring *ring);

/**
 * ring_grid() - identity of the grid
 * @ring: the ring
 *
 * Return: the identity, 0 while it is not known.
 */
uint64_t ring_grid(const struct ring *ring);

/**
 * ring_items() - items in the node's arc
 * @ring: the ring
 *
 * Return: the number, tombstones included.
 */
uint64_t ring_items(const struct ring *ring);

/**
 * ring_items_add() - an item was added to the store
 * @ring: the ring
 */
void ring_items_add(struct ring *ring);

/**
 * ring_items_drop() - an item was removed from the store
 * @ring: the ring
 */
void ring_items_drop(struct ring *ring);

/**
 * ring_requested() - count a request that the node serves as an owner, for the balance
 * @ring: ring
 * @key: its key
 */
void ring_requested(struct ring *ring, struct bytes key);

/* Does the node serve so many requests that background work should leave it time? */
bool ring_busy(const struct ring *ring);

/**
 * ring_balance_hold() - move no border of this node's arc for a while
 * @ring: ring
 * @ns: how long
 */
void ring_balance_hold(struct ring *ring, uint64_t ns);

/**
 * ring_behind_set() - may the node lack newer versions of its keys?
 * @ring: the ring
 * @behind: it may; other nodes can see it
 */
void ring_behind_set(struct ring *ring, bool behind);

/**
 * ring_access_range() - may this node act on all keys of a range?
 * @ring: the ring
 * @class: replica class
 * @from: first key
 * @to: key behind the last, empty: no end
 * @epoch: result: epoch of the node's arc, 0 when it has none
 *
 * Return: enum ring_access, as for a write.
 */
enum ring_access ring_access_range(const struct ring *ring, uint8_t class, struct bytes from,
				   struct bytes to, uint64_t *epoch);

/**
 * ring_guard_set() - somebody above has a say in where the arc may be split
 * @ring: the ring
 * @held: may the part from @key on not be given away now? A joiner is told busy then
 * @ctx: argument of @held
 */
void ring_guard_set(struct ring *ring, bool (*held)(void *ctx, struct bytes key), void *ctx);

/**
 * ring_detail_set() - let a higher layer exchange its own data during walks
 * @ring: the ring
 * @respond: gets the detail of a walk and its sender; returns the response, which must stay
 *	valid until the next call
 * @ctx: argument of @respond
 */
void ring_detail_set(struct ring *ring,
		     struct bytes (*respond)(void *ctx, const struct env_peer *from,
					     struct bytes query),
		     void *ctx);

/**
 * ring_page() - the node's page, for one scan that is used up before the call returns
 * @ring: the ring
 *
 * Return: the page.
 */
struct page *ring_page(struct ring *ring);

/**
 * ring_counters() - what has happened since start
 * @ring: the ring
 *
 * Return: the counters.
 */
const struct ring_counters *ring_counters(const struct ring *ring);

/**
 * ring_known_pick() - a member at random, for who needs somebody to talk to
 * @ring: the ring
 * @out: result
 *
 * Return: false when none is known.
 */
bool ring_known_pick(const struct ring *ring, struct env_peer *out);

/**
 * ring_walk_start() - visit every node
 * @ring: the ring
 * @walk: the walk, callbacks set
 *
 * Return: 0 (then @walk->done follows, later), -ENOBUFS too many at once.
 */
int ring_walk_start(struct ring *ring, struct ring_walk *walk);

/**
 * ring_walk_stop() - give a walk up; harmless when it is not under way
 * @ring: the ring
 * @walk: the walk
 */
void ring_walk_stop(struct ring *ring, struct ring_walk *walk);

#endif
