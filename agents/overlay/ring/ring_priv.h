/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of the ring share. Nobody outside of this folder includes it. */
#ifndef _XOS_OVERLAY_RING_PRIV_H
#define _XOS_OVERLAY_RING_PRIV_H

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/base/mutant.h>
#include <common/base/rng.h>
#include <overlay/ring/arc_wire.h>
#include <overlay/ring/call.h>
#include <overlay/ring/lease.h>
#include <overlay/ring/link.h>
#include <overlay/ring/members/level.h>
#include <overlay/ring/members/records.h>
#include <overlay/ring/neighbour.h>
#include <overlay/ring/notice.h>
#include <overlay/ring/transfer/page.h>
#include <overlay/ring/items/horizon.h>
#include <overlay/ring/items/zones.h>
#include <overlay/ring/repair/repair_priv.h>
#include <overlay/ring/ring.h>
#include <overlay/ring/route.h>
#include <overlay/ring/save.h>
#include <overlay/ring/space/usage.h>
#include <overlay/ring/takeover/history.h>
#include <overlay/ring/takeover/takeover.h>
#include <overlay/ring/transfer/basis.h>
#include <overlay/ring/transfer/live.h>
#include <overlay/ring/transfer/overdue.h>
#include <overlay/ring/transfer/pass.h>
#include <overlay/ring/witness/clock.h>
#include <common/store/store.h>
#include <common/suspect/suspect.h>
#include <common/wire/generated/overlay.h>

/* Transfers away from a node whose joiners have not confirmed them. */
#define RING_GRANTED_MAX 16
/* Walks at once. */
#define RING_WALKS_MAX	 8
/* A joiner that is not heard for so long has its transfer given up. */
#define RING_GIVE_NS	 (5 * ENV_SEC)
/* A record of the ring in the store, in bytes. */
#define RING_RECORD_MAX	 (176 * 1024)
/* Levels of suspect.h: about 3 pings and about 8 pings of silence. */
#define RING_SUSPECT_AT	 130
#define RING_FAILED_AT	 350
/* A giver that has not answered for so long is no longer waited for, where an arc can be taken over. */
#define RING_PENDING_NS	 (30 * ENV_SEC)

/**
 * struct ring_transfer - an arc on its way from a giver to a joiner
 * @id: number, drawn by the giver
 * @peer: the other side
 * @arc: what moves, with the epoch that it will have
 */
struct ring_transfer {
	uint64_t id;
	struct env_peer peer;
	struct ring_arc arc;
};

/**
 * struct ring_hard - what is durable; changed in memory when the change is submitted
 * @id: identity of the node
 * @grid: identity of the grid, 0: not known
 * @replicas: replica classes, 0: not known
 * @complete: all classes have been given out; never becomes false again
 * @custody: bit of each class in custody
 * @has_arc: @arc holds
 * @arc: what the node owns
 * @has_taken: @taken holds
 * @taken: transfer to this node that its giver must decide or hear the end of
 * @granted_n: transfers in @granted
 * @granted: transfers from this node that are not confirmed; @peer.addr is not stored
 * @has_was: @was holds
 * @was: part of @arc that had a lower epoch, that in it, before a neighbour handed over the rest
 *
 * Durable with it: the map of epochs, struct ring.
 */
struct ring_hard {
	struct xos_id id;
	uint64_t grid;
	uint8_t replicas;
	bool complete;
	uint8_t custody;
	bool has_arc;
	struct ring_arc arc;
	bool has_taken;
	struct ring_transfer taken;
	uint32_t granted_n;
	struct ring_transfer granted[RING_GRANTED_MAX];
	bool has_was;
	struct ring_arc was;
};

/**
 * struct ring_give - the giver's side of the transfer under way
 * @active: there is one
 * @granting: its record is being written: nothing stops it any more
 * @t: the transfer
 * @sent: items that the other side was sent
 * @live: what changes during the copy
 * @commit_id: query to answer when the record is durable
 * @timer: gives up a joiner that is silent
 * @save: write of the record
 * @settled: transfer that the record says no more, when @save is that
 * @settled_id: query to answer then
 */
struct ring_give {
	bool active;
	bool granting;
	struct ring_transfer t;
	uint64_t sent;
	struct ring_live live;
	uint64_t commit_id;
	struct env_timer timer;
	struct ring_save save;
	struct ring_transfer settled;
	uint64_t settled_id;
};

/**
 * struct ring_remind - the source's check of a "granted" record (remind.c)
 * @route: finds the owner of the range
 * @t: the record
 * @next: counts the checks, so that each record gets one
 * @due_ns: time of the next check
 */
struct ring_remind {
	struct ring_route route;
	struct ring_transfer t;
	uint32_t next;
	uint64_t due_ns;
};

/**
 * enum ring_take_phase - how far an owner is that gets more from its neighbour
 * @TAKE_NONE: it does not
 * @TAKE_COPY: copies the items
 * @TAKE_PENDING: has them durable, waits for the giver's word
 */
enum ring_take_phase { TAKE_NONE, TAKE_COPY, TAKE_PENDING };

/**
 * struct ring_take - the target's side of a transfer (transfer/copy.c)
 * @phase: of an owner; a joining node uses enum ring_state instead
 * @t: the transfer
 * @copied: its items are durable
 * @call: request to the source
 * @save: write of the hard state
 * @heard_ns: last progress
 * @route: search for the owner of the range, if the source is silent
 * @elsewhere: that owner is a third node
 */
struct ring_take {
	enum ring_take_phase phase;
	struct ring_transfer t;
	bool copied;
	struct ring_call call;
	struct ring_save save;
	uint64_t heard_ns;
	struct ring_route route;
	bool elsewhere;
};

/**
 * struct ring_shift - an arc that is handed to a neighbour
 * @leaving: all of it, until the node has nothing
 * @rejoin: it changes class, or was started again: when nobody needs its word any more, it joins anew
 * @timer: next attempt
 * @call: offer to the neighbour
 * @retry_ns: after a failed offer, the successor [0] or predecessor [1] gets none until then
 * @blocked_ns: since when no neighbour has had space for a leave, or 0
 * @cancelled_until_ns: until then ring_leave() reports that a leave has ended for lack of space
 */
struct ring_shift {
	bool leaving;
	bool rejoin;
	struct env_timer timer;
	struct ring_call call;
	uint64_t retry_ns[2];
	uint64_t blocked_ns;
	uint64_t cancelled_until_ns;
};

/**
 * struct ring_load - how much a neighbour holds
 * @id: the neighbour
 * @known: it has said so, and takes part in balancing
 * @size: ring_arc_size() of its arc, or that number
 * @requests: that it gets in a second
 * @disk: its usage_report()
 */
struct ring_load {
	struct xos_id id;
	bool known;
	uint64_t size;
	uint64_t requests;
	struct ring_disk disk;
};

/* Keys that stand for all requests. */
#define RING_SAMPLES 64

/**
 * struct ring_demand - the requests that the arc gets
 * @changes: state of the arc that they were counted for
 * @since_ns: since when
 * @count: how many
 * @known: for long enough
 * @rate: in a second
 * @rng: chooses the samples
 * @n: samples
 * @recent: requests since @recent_ns; this and what follows outlasts a change of the arc
 * @recent_ns: see @recent
 * @busy: see ring_busy()
 * @sample: the keys of the samples
 */
struct ring_demand {
	uint64_t changes;
	uint64_t since_ns;
	uint64_t count;
	bool known;
	uint64_t rate;
	struct rng rng;
	uint32_t n;
	uint64_t recent;
	uint64_t recent_ns;
	bool busy;
	struct ring_key sample[RING_SAMPLES];
};

/**
 * struct ring_balance - moving the borders to the neighbours
 * @next_ns: not before
 * @pred: what the predecessor holds
 * @succ: what the successor holds
 * @heavier: consecutive attempts in which this node was heavier than a neighbour
 * @shed_rate: the rate of requests that outweighs the items handed over because of load
 * @shed_until_ns: until when this node reports at least that rate
 * @caught_up: since its start, the node has fetched the writes that it missed
 * @aborted: ring_counters.transfers_aborted at the last attempt
 * @usage: see space/usage.c
 */
struct ring_balance {
	uint64_t next_ns;
	struct ring_load pred;
	struct ring_load succ;
	uint32_t heavier;
	uint64_t shed_rate;
	uint64_t shed_until_ns;
	bool caught_up;
	uint64_t aborted;
	struct ring_usage usage;
};

/**
 * struct ring_class - what a joiner counts in a walk, for one replica class
 * @held: a node holds the class in custody
 * @alive: nodes that answered
 * @best: node to ask for a part
 * @size: ring_arc_size() of @best, weighted by the part that this node would get
 * @width: width of its arc
 */
struct ring_class {
	bool held;
	uint32_t alive;
	struct env_peer best;
	uint64_t size;
	uint64_t width;
};

/**
 * struct ring_join - the joiner's side
 * @walk: walk that counts the classes
 * @class: what it has counted
 * @machine_classes: bit of each class that has a node of this machine
 * @attempts: surveys since the node last owned an arc
 * @timer: next attempt, also of struct ring_take
 * @call: question to the giver
 * @giver: whom it asks
 * @want: class that it asks for
 * @asked: how often it has asked this giver
 * @obstacle: why the last attempt failed
 */
struct ring_join {
	struct ring_walk walk;
	struct ring_class class[RING_CLASSES_MAX];
	uint32_t machine_classes;
	uint32_t attempts;
	struct env_timer timer;
	struct ring_call call;
	struct env_peer giver;
	uint8_t want;
	uint32_t asked;
	enum ring_obstacle obstacle;
};

/**
 * struct ring_purge - removal of items outside of the arc
 * @ticket: batch under way
 * @busy: @ticket is under way
 * @active: there may be more
 * @timer: tries again when the store has no room
 * @done: called at the end; may be NULL
 * @at_len: bytes of @at
 * @at: nothing is left to remove before this store key
 */
struct ring_purge {
	struct store_ticket ticket;
	bool busy;
	bool active;
	struct env_timer timer;
	void (*done)(struct ring *ring);
	size_t at_len;
	uint8_t at[PAGE_KEY_MAX];
};

/* The calls into the layers above; see ring_merge_set() and the like. */
struct ring_hooks {
	int (*merge)(void *ctx, const struct ring_copy *copy, struct bytes have, struct bytes other,
		     struct buf *out);
	void *merge_ctx;
	bool (*guard)(void *ctx, struct bytes key);
	void *guard_ctx;
	void (*serving)(void *ctx, bool revoked);
	void *serving_ctx;
	struct bytes (*detail)(void *ctx, const struct env_peer *from, struct bytes query);
	void *detail_ctx;
};

/* The requests in flight (call.c). @seq is the number of the latest one. */
struct ring_calls {
	struct cds_list_head list;
	uint64_t seq;
	struct ring_late late;
};

/**
 * struct ring_grids - what ring_grid_ok() has seen of other grids
 * @foreign: the message being handled is from another grid
 * @heard: the last grid heard of while the node had none
 * @mixed: there were several
 */
struct ring_grids {
	bool foreign;
	uint64_t heard;
	bool mixed;
};

struct ring {
	struct env *env;
	struct store *store;
	struct ring_link *link;
	struct suspect *suspect;
	uint32_t consumer;
	struct ring_config cfg;
	enum ring_state state;
	struct ring_hard hard;
	uint64_t items;
	bool behind;
	/* As in struct ring_member. The witness sets and stores it. */
	uint64_t current_s;
	struct ring_disk disk;
	/* NULL: the wall clock is not compared with others. */
	const struct ring_clock *clock;
	struct ring_grids grids;
	/* The node is a copy, or belongs to a second grid. */
	bool stopped;

	uint64_t changes;
	struct ring_map map;
	uint64_t map_ver;
	uint64_t map_synced;
	struct ring_holder lease;
	struct ring_grantor grantor;
	struct ring_history history;
	struct ring_claim claim;
	struct ring_resume resume;
	struct ring_repair repair;
	uint8_t *merge_mem;
	struct ring_horizons horizon;

	struct ring_neighbours near;
	struct ring_round round;
	struct ring_hooks hooks;
	struct ring_calls calls;
	struct ring_save misc;
	bool misc_dirty;
	/* The store refused the last attempt to save those changes. */
	bool misc_refused;
	struct ring_give give;
	struct ring_remind remind;
	struct ring_join join;
	struct ring_take take;
	struct ring_shift shift;
	struct ring_balance balance;
	struct ring_demand demand;
	struct ring_purge purge;
	struct ring_basis basis;
	struct ring_streams *streams;
	struct ring_reconfigure *reconfigure;
	struct ring_notice notice;
	struct ring_members *members;
	struct ring_placement *placement;
	struct page page;
	struct store_op *ops;
	uint8_t *record;
	struct ring_counters count;
};

/* ring.c */
void ring_enter(struct ring *ring, enum ring_state state);
void ring_fail(struct ring *ring, const char *what);
void ring_own(struct ring *ring);
bool ring_grid_ok(struct ring *ring, uint64_t grid);

/* record.c */
int ring_load(struct ring *ring);

/* neighbour.c */
int ring_pos_cmp(uint8_t class_a, struct bytes key_a, uint8_t class_b, struct bytes key_b);
bool ring_peer_between(const struct ring_peer *a, const struct ring_peer *x,
		       const struct ring_peer *b);
struct ring_peer ring_self(const struct ring *ring);
void ring_peer_get(struct ring_peer *out, const struct wire_ring_peer *in);
struct wire_ring_peer ring_peer_wire(const struct ring_peer *p);
uint32_t ring_succ_wire(const struct ring *ring, struct wire_ring_peer *out);
void ring_offer(struct ring *ring, const struct ring_peer *p, bool direct);
void ring_offer_list(struct ring *ring, const struct wire_ring_peer_list *list);
void ring_pred_set(struct ring *ring, const struct ring_peer *p);
void ring_drop(struct ring *ring, const struct xos_id *id, bool lost);
void ring_watch_none(struct ring *ring);
bool ring_buried(const struct ring *ring, const struct xos_id *id);
void ring_suspect_changed(void *ctx, const struct xos_id *id, enum suspect_state state);
uint32_t ring_nearer(const struct ring *ring, uint8_t class, struct bytes key, bool before,
		     const struct ring_peer **out, uint32_t max);

/* stabilize.c */
void ring_stabilize_init(struct ring *ring);
void ring_stabilize_soon(struct ring *ring);
bool ring_stabilize_recv(struct ring *ring, const struct env_peer *from,
			 const struct wire_header *h);
void ring_complete_heard(struct ring *ring, bool complete);

/* find.c */
struct wire_ring_member ring_describe_self(const struct ring *ring);
bool ring_find_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);

/* arc.c */
uint64_t ring_arc_width(const struct ring_arc *a);
bool ring_arc_without(struct ring_arc *a, const struct ring_arc *part);
bool ring_arc_cut_at(struct ring *ring, uint64_t n, bool round_up, struct ring_key *at);
bool ring_arc_end(struct ring *ring, uint64_t n, bool first, struct ring_arc *part);
bool ring_arc_nearly_all(const struct ring_arc *a, bool first, struct ring_arc *part);
uint64_t ring_arc_size(const struct ring *ring);
uint64_t ring_arc_rank(struct ring *ring, struct bytes end);
bool ring_arc_split(struct ring *ring, struct ring_key *at);
uint64_t ring_arc_count(struct ring *ring);

/* join.c */
void ring_join_init(struct ring *ring);
void ring_join_start(struct ring *ring);
void ring_join_again(struct ring *ring, uint64_t delay_ns);
bool ring_join_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);

/* copy.c */
void ring_copy_init(struct ring *ring);
void ring_copy_start(struct ring *ring);
void ring_copy_stop(struct ring *ring);
void ring_pending_start(struct ring *ring);
void ring_copy_again(struct ring *ring);
void ring_settle_start(struct ring *ring);
bool ring_copy_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);

/* shift.c */
void ring_shift_init(struct ring *ring);
bool ring_shift_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);
bool ring_shift_free(const struct ring *ring);
void ring_shift_offer(struct ring *ring, const struct ring_peer *to, const struct ring_arc *arc,
		      uint64_t size);
const struct ring_peer *ring_shift_target(const struct ring *ring, bool first);
bool ring_taken_whole(const struct ring *ring);
void ring_left(struct ring *ring);
void ring_left_end(struct ring *ring);
void ring_arc_add(struct ring *ring, const struct ring_arc *part);
void ring_was_tick(struct ring *ring);
bool ring_was_passed(const struct ring *ring, const struct ring_note *q,
		     const struct ring_arc *both);

/* balance.c */
uint64_t ring_balance_rate(const struct ring *ring);
bool ring_balance_open(const struct ring *ring);
const struct ring_load *ring_balance_load(const struct ring *ring, const struct ring_peer *p);
void ring_balance_tick(struct ring *ring);

/* demand.c */
void ring_demand_tick(struct ring *ring);
uint64_t ring_yield_ns(const struct page *page, uint64_t service_ns, uint32_t percent);
bool ring_demand_known(const struct ring *ring);
uint32_t ring_demand_sorted(const struct ring *ring, struct bytes out[RING_SAMPLES]);

/* give.c */
void ring_give_init(struct ring *ring);
void ring_give_offer(struct ring *ring, const struct env_peer *to, const struct ring_arc *arc);
void ring_give_abort(struct ring *ring);
void ring_give_stop(struct ring *ring);
void ring_granted_drop(struct ring *ring, uint64_t transfer, const struct xos_id *target);
bool ring_give_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);

/* remind.c */
void ring_remind_tick(struct ring *ring);
void ring_reminded(struct ring *ring, const struct env_peer *source, uint64_t transfer);

/* pass.c */
void ring_cover_init(struct ring *ring, struct ring_cover *cover, void (*done)(struct ring *ring));
void ring_cover_start(struct ring_cover *cover, enum ring_cover_what what,
		      const struct ring_arc *arc, uint32_t classes);
void ring_cover_stop(struct ring_cover *cover);
void ring_pass_start(struct ring_pass *p);
void ring_pass_on(struct ring_pass *p, bool open, const struct ring_key *next);
void ring_pass_refused(struct ring_pass *p);
void ring_pass_end(struct ring_pass *p, bool ok);
bool ring_pass_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);

/* map.c */
void ring_map_anew(struct ring *ring, uint8_t replicas);
void ring_map_restart(struct ring *ring, uint64_t epoch);
struct ring_arc ring_map_first(const struct ring_map *m, uint8_t class, const struct ring_arc *a);
void ring_map_changed(struct ring *ring);
bool ring_map_hear(struct ring *ring, const struct wire_ring_epoch_list *list,
		   const struct ring_arc *a, const struct ring_arc *within, bool own);
uint32_t ring_map_wire(const struct ring *ring, const struct ring_arc *a,
		       struct wire_ring_epoch *out);
void ring_map_discard(struct ring *ring, uint8_t class, const struct ring_arc *a, uint64_t epoch);
bool ring_map_current(const struct ring *ring, const struct ring_arc *owner,
		      const struct ring_arc *was, struct ring_arc *a);

/* lease.c */
void ring_lease_init(struct ring *ring, struct arena *arena);
size_t ring_lease_size(void);
void ring_lease_own(struct ring *ring);
void ring_renew_soon(struct ring *ring);
uint8_t ring_leases(const struct ring *ring);
bool ring_leased_range(const struct ring *ring, const struct ring_arc *a);
bool ring_leased_key(const struct ring *ring, struct bytes key);
bool ring_leased_without(const struct ring *ring, const struct ring_arc *a, uint32_t but);
struct ring_lease *ring_lease_get(struct ring *ring, struct ring_leases *t, uint8_t class,
				  const struct xos_id *id, bool claim, const struct ring_arc *part);
const struct ring_lease *ring_lease_peer(const struct ring *ring, uint8_t class, struct bytes key);
void ring_lease_drop(struct ring *ring, uint8_t class, const struct xos_id *id);
uint64_t ring_lease_wait(const struct ring *ring);
bool ring_may_renew(const struct ring *ring);
void ring_renewed(const struct ring_cover *c, uint64_t sent_ns, const struct env_peer *from,
		  const struct wire_ring_renew_answer *a, const struct ring_arc *both);
bool ring_grantor_current(const struct ring *ring, const struct wire_ring_renew_answer *a,
			  const struct ring_arc *rest, struct ring_arc *part);
void ring_disown(struct ring *ring);
void ring_rejoin(struct ring *ring);

/* grant.c */
bool ring_noted_for(const struct ring *ring, const struct xos_id *id, const struct ring_arc *arc,
		    const struct ring_arc *part);
bool ring_owner_present(const struct ring *ring, const struct xos_id *but,
			const struct ring_arc *a);
bool ring_lease_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);

/* Does a lease that this node holds count, until it expires? */
static inline bool ring_lease_counts(const struct ring *ring, const struct ring_lease *l)
{
	return !l->claim && (l->map_ver == ring->map_ver || MUTANT(ring_lease_ignores_epochs)) &&
	       l->arc.epoch == ring->hard.arc.epoch && l->class != ring->hard.arc.class;
}

/* space/disk.c */
struct ring_disk ring_disk_of(const struct wire_ring_member *w);
void ring_disk_wire(const struct ring_disk *d, struct wire_ring_member *w);

/* serving.c */
void ring_serving_notify(struct ring *ring, bool revoked);

/* fetch.c */
void ring_fetched(struct ring_pass *p, const struct wire_ring_fetch_answer *a);
bool ring_fetch_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);

/* stream/ */
size_t ring_streams_size(const struct ring_config *cfg);
void ring_streams_init(struct ring *ring, struct arena *arena);

/* purge.c */
struct bytes ring_items_end(const struct ring_arc *a, uint8_t *mem);
void ring_purge_init(struct ring *ring);
void ring_purge_start(struct ring *ring, void (*done)(struct ring *ring));

/* members/ */
size_t ring_members_size(const struct ring_config *cfg);
void ring_members_init(struct ring *ring, struct arena *arena);
void ring_members_tick(struct ring *ring);
uint64_t ring_members_digest(const struct ring *ring);
void ring_members_compare(struct ring *ring, const struct env_peer *from, uint64_t grid,
			  uint64_t digest);
bool ring_members_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);

#endif
