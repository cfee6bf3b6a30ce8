/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of the core share. */
#ifndef _XOS_DSERVER_INTERNAL_H
#define _XOS_DSERVER_INTERNAL_H

#include <common/base/assert.h>
#include <common/base/index.h>
#include <common/base/list.h>
#include <common/base/mutant.h>
#include <dserver/core/dserver.h>
#include <common/env/timers.h>
#include <common/suspect/suspect.h>

/**
 * enum move_state - how far a move has come
 * @MOVE_FREE: slot not in use
 * @DONOR_PREPARE: ds-prepare was sent
 * @DONOR_STORE: writing down that packets will be diverted
 * @DONOR_RELEASE: the application was asked
 * @DONOR_SENT: ds-state may have been sent: in doubt
 * @DONOR_DIVERT: committed, diverting until ds-finish
 * @DONOR_LINGER: diverting stragglers
 * @DONOR_GONE: found in the store, and the acceptor has forgotten it: either way over
 * @ACC_STORE: writing down that packets will be held
 * @ACC_HOLD: holding packets, waiting for ds-state
 * @ACC_PARK: restored, the application was asked to keep the socket
 * @ACC_COMMIT: writing the commit record
 * @ACC_RECOVER: committed, found in the store, no socket yet
 * @ACC_REPARK: as @ACC_RECOVER, restored and the application asked
 * @ACC_LIVE: committed and served here; the contact node must hear it
 * @ACC_FINISH: the donor must hear it
 * @ACC_ABORT: will not happen; the donor must stop diverting
 * @ACC_LINGER: sending stragglers back
 */
enum move_state {
	MOVE_FREE,
	DONOR_PREPARE,
	DONOR_STORE,
	DONOR_RELEASE,
	DONOR_SENT,
	DONOR_DIVERT,
	DONOR_LINGER,
	DONOR_GONE,
	ACC_STORE,
	ACC_HOLD,
	ACC_PARK,
	ACC_COMMIT,
	ACC_RECOVER,
	ACC_REPARK,
	ACC_LIVE,
	ACC_FINISH,
	ACC_ABORT,
	ACC_LINGER,
};

static inline bool move_outgoing(enum move_state s)
{
	return s >= DONOR_PREPARE && s <= DONOR_GONE;
}

/* Will a move in this state remove the connection's gate when it ends? */
static inline bool move_owns_gate(enum move_state s)
{
	return s != DONOR_PREPARE && s != DONOR_STORE;
}

/**
 * struct move_buf - what an acceptor keeps until the connection thaws
 * @record: encoded ds-tcp
 * @record_len: its bytes
 * @app: state of the application
 * @app_len: its bytes
 */
struct move_buf {
	uint8_t record[WIRE_DS_RECORD_MAX];
	uint32_t record_len;
	uint8_t app[WIRE_DS_APP_MAX];
	uint32_t app_len;
};

/**
 * struct move - a move on this node
 * @d: core
 * @by_tx: in its bucket
 * @by_conn: in its bucket; the newest of a connection comes first
 * @tx: identity
 * @conn: connection
 * @peer: the other agent
 * @timer: of the state
 * @state: enum move_state
 * @asked: ops->moved is to be called
 * @drain: part of the drain of its vip
 * @syncing: @ticket is under way, the slot must stay
 * @former: move of the same connection whose record goes when this one is written
 * @supersedes: there is one
 * @committing: (donor) that the acceptor has it is written down, or being written
 * @durable: (donor) and synced
 * @term: (acceptor) of the copies that are made here
 * @held_ns: (acceptor) when this life began to hold packets, 0 for a former one
 * @closing: the move ended while @syncing; forgotten when that is done
 * @socket: ops hold a socket for it
 * @settled: (donor, from the store) the application had its time to offer the socket
 * @ticket: record being written
 * @buf: acceptor's state, NULL when not needed
 * @error: of an abort, positive errno
 * @why: of an abort
 */
struct move {
	struct dserver *d;
	struct index_node by_tx;
	struct index_node by_conn;
	struct xos_id tx;
	struct dserver_conn conn;
	struct xos_addr peer;
	struct env_timer timer;
	enum move_state state;
	bool asked;
	bool drain;
	bool syncing;
	bool closing;
	bool socket;
	bool settled;
	bool committing;
	bool durable;
	bool supersedes;
	struct xos_id former;
	uint32_t term;
	uint64_t held_ns;
	struct store_ticket ticket;
	struct move_buf *buf;
	uint32_t error;
	struct dserver_why why;
};

/* Connections that a drain looks at before it asks for them anew. */
#define DRAIN_LIST_MAX 1024

/**
 * struct drain - how a member that drains gets rid of its connections
 * @timer: next step
 * @on: it drains
 * @begun_ns: since then
 * @under_way: moves under way
 * @window: how many there may be; a timeout halves it, and a success adds one
 * @next: first of @list that was not tried
 * @n: connections in @list
 * @failed: of @list
 * @overdue: @list was made after the deadline
 * @list: connections, some may have ended since
 * @credit: of each member of the group: who has most gets the next connection
 * @info: for those who look
 */
struct drain {
	struct env_timer timer;
	bool on;
	uint64_t begun_ns;
	uint32_t under_way;
	uint32_t window;
	uint32_t next;
	uint32_t n;
	uint32_t failed;
	bool overdue;
	struct dserver_conn *list;
	int32_t credit[GROUP_MEMBER_MAX];
	struct dserver_drain info;
};

/* From this bit on, the version of a group counts the changes of its contact node. */
#define TERM_SHIFT 40

/**
 * struct front - the contact node and its standby
 * @peer: configured: contact node, standby
 * @generation: see struct dserver_roles
 * @pair: there is a standby
 * @ours: this node is one of the two
 * @waiting: it was started and listens whether the other one is the contact node
 * @inherited: (contact node) it had the whole table when it took the role
 * @heard_ns: when the other one was heard last
 * @excused_ns: when there was last a reason not to take over, other than hearing the other one
 * @patient_ns: until then it is such a reason that the other one's host answers
 * @contact_ns: when this node last became the contact node
 * @looked_ns: when @timer fired last
 * @synced: the whole table has travelled in this life of the contact node
 * @timer: next look at all this
 * @flush: (contact node) entries wait for company
 * @first: all entries follow
 * @entries: sent, or received, since then
 * @n: entries that wait
 * @clients: these
 * @members: who serves them
 * @doubt: of a member's own: it is giving the connection away
 * @stored_version: (contact node) of the group on the disk of the standby
 */
struct front {
	struct xos_addr peer[2];
	uint64_t generation;
	bool pair;
	bool ours;
	bool waiting;
	bool synced;
	bool inherited;
	uint64_t heard_ns;
	uint64_t excused_ns;
	uint64_t patient_ns;
	uint64_t contact_ns;
	uint64_t looked_ns;
	struct env_timer timer;
	struct env_timer flush;
	struct env_timer report;
	bool first;
	uint64_t entries;
	uint32_t n;
	struct dserver_conn clients[WIRE_DS_CLIENTS_MAX];
	uint32_t members[WIRE_DS_CLIENTS_MAX];
	bool doubt[WIRE_DS_CLIENTS_MAX];
	uint64_t stored_version;
};

/**
 * struct announce - who has the address; owned by announce.c
 * @holds: (contact node) this node
 * @withdrawn: (contact node) why not, once it is ready to steer
 * @rival: the latest beacon of another contact node
 * @rival_until_ns: when that expires
 * @lost_generation: (member) of a pair that is cut off with a minority; otherwise 0
 */
struct announce {
	bool holds;
	enum dserver_withdrawal withdrawn;
	struct wire_ds_beacon rival;
	uint64_t rival_until_ns;
	uint64_t lost_generation;
};

/**
 * struct takeover - the standby's probes; owned by takeover.c
 * @timer: the next round
 * @contact: the node that is probed
 * @answered_ns: when its host last answered; 0 if it never has
 * @since_ns: when the unanswered heartbeat was sent
 * @round_ns: start of the latest round; 0 before the first
 * @unanswered: consecutive rounds
 */
struct takeover {
	struct env_timer timer;
	struct xos_addr contact;
	uint64_t answered_ns;
	uint64_t since_ns;
	uint64_t round_ns;
	uint32_t unanswered;
};

/* The latest ds-copy or ds-uncopy from one incarnation of an agent. */
struct last_request {
	uint64_t boot;
	uint64_t sequence;
};

/**
 * struct vip - a group that this node takes part in
 * @d: core
 * @group: the group
 * @timer: members: ask the contact node; contact: tell the members
 * @used: slot is in use
 * @ticket: group being written
 * @syncing: @ticket is under way
 * @again: the group changed since
 * @drain: of this member
 * @front: of the contact node and its standby
 * @announce: see there
 * @takeover: see there
 * @watch: (contact node) next look at the members
 * @watched_ns: (contact node) when the last one was
 * @isolated_ns: since when this node has been isolated; 0 if it is not
 * @health: of this node's servers
 * @probe: (contact node) next round of the fast failure detector
 * @beat: sends a heartbeat ahead of time
 * @told_copies: the last heartbeat reported copies
 * @abandoned: a program has died, and the contact node has not raised the epoch yet
 * @abandoned_epoch: the epoch in which it died
 * @report_ns: when this member next reports its connections
 * @reported: connections in the last report
 * @last_request: (backup) from each owner of exclusive connections
 */
struct vip {
	struct dserver *d;
	struct group group;
	struct env_timer timer;
	bool used;
	struct store_ticket ticket;
	bool syncing;
	bool again;
	struct drain drain;
	struct front front;
	struct announce announce;
	struct takeover takeover;
	struct env_timer watch;
	uint64_t watched_ns;
	uint64_t isolated_ns;
	struct group_health health;
	struct env_timer probe;
	struct env_timer beat;
	bool told_copies;
	bool abandoned;
	uint32_t abandoned_epoch;
	uint64_t report_ns;
	uint32_t reported;
	struct last_request last_request[GROUP_MEMBER_MAX];
};

/* Copies lie in pieces of this size. */
#define COPY_PIECE_LEN (256 - sizeof(void *))
#define COPY_PIECES    (DSERVER_COPY_BYTES / sizeof(struct copy_piece))
#define COPY_BUCKETS   16384
/* Claims that a contact node remembers, so that no connection gets two owners. */
#define CLAIMS_MAX     262144
/* A claim is remembered at least this long; an owner may retain connections for half of it. */
#define CLAIM_KEPT_NS  (60 * ENV_SEC)

/* A piece of a copy. */
struct copy_piece {
	struct copy_piece *next;
	uint8_t data[COPY_PIECE_LEN];
};

/**
 * enum copy_state - what a copy is for
 * @COPY_OWN: of a connection that is here; another member keeps it
 * @COPY_FENCED: the connection was here; its packets are dropped until the program has closed it
 * @COPY_KEPT: kept for another member
 * @COPY_ORPHAN: that member was given up; waits for its turn
 * @COPY_CLAIM: the contact node is asked for the connection
 * @COPY_ASK: there is a socket again; the client is asked where it is
 * @COPY_HAND: the application is asked to keep the socket
 * @COPY_DONE: it goes on here; its gate is still there
 */
enum copy_state {
	COPY_OWN,
	COPY_FENCED,
	COPY_KEPT,
	COPY_ORPHAN,
	COPY_CLAIM,
	COPY_ASK,
	COPY_HAND,
	COPY_DONE,
};

/**
 * enum own_step - what the owner of a copied connection waits for
 * @OWN_COPYING: nothing
 * @OWN_VOIDING: the keeper must confirm that its copy is void
 * @OWN_VOID: no copy is valid; the move may proceed
 * @OWN_RETAINING: the owner's epoch has risen; the contact node must grant it the connection
 */
enum own_step { OWN_COPYING, OWN_VOIDING, OWN_VOID, OWN_RETAINING };

/**
 * struct copy - what is needed to go on with a connection elsewhere
 * @d: core
 * @node: in its bucket
 * @all: in the list of all
 * @orphan: in struct dserver.orphans
 * @conn: the connection
 * @state: enum copy_state
 * @timer: of the state
 * @member: number of the keeper; or, of one that is kept, of the owner
 * @refused: (own) members that did not take it, one after the other
 * @epoch: of the owner when it was made
 * @version: of the group, when it was made
 * @exclusive: (own) @member, @epoch, @version and @authority are an assignment (exclusive.c)
 * @authority: that alone may grant the connection, or the generation of a pair that may; 0: any
 * @term: how often the connection has changed its machine
 * @number: of the program
 * @waits: (own) the program has not been told yet
 * @given: (own) no copy exists; the entry only retains @term, before or after a move
 * @step: (own) what must happen before the next copy
 * @stored: (own) the present keeper has confirmed a copy
 * @void_number: (own) of the ds-uncopy that waits for confirmation
 * @heard_ns: (kept) when it came
 * @boot: (kept) life of the owner's agent then
 * @data: (kept) record, then state of the application
 * @record_len: bytes of the record
 * @app_len: bytes of the state
 * @tx: of the takeover
 * @until_ns: when the state ends, whatever has been heard
 * @asked_ns: when the client was asked last
 * @fast: the takeover began before the owner was declared failed
 * @orphaned_ns: when it began
 * @ahead: bytes that the client has sent and that are missing here
 * @ahead_ns: when that number last changed
 * @patience_ns: how long a fast takeover waits for it to change
 */
struct copy {
	struct dserver *d;
	struct index_node node;
	struct cds_list_head all;
	struct cds_list_head orphan;
	struct dserver_conn conn;
	enum copy_state state;
	struct env_timer timer;
	uint32_t member;
	uint32_t refused;
	uint32_t epoch;
	uint64_t version;
	bool exclusive;
	uint64_t authority;
	uint32_t term;
	uint64_t number;
	bool waits;
	bool given;
	enum own_step step;
	bool stored;
	uint64_t void_number;
	uint64_t heard_ns;
	uint64_t boot;
	struct copy_piece *data;
	uint32_t record_len;
	uint32_t app_len;
	struct xos_id tx;
	uint64_t until_ns;
	uint64_t asked_ns;
	bool fast;
	uint64_t orphaned_ns;
	uint32_t ahead;
	uint64_t ahead_ns;
	uint64_t patience_ns;
};

/**
 * struct claim - a connection that the contact node has given to a keeper
 * @hash: of the connection and the owner's epoch
 * @member: number of the keeper, or of the owner that retains it
 * @at_ns: when it was granted
 */
struct claim {
	uint64_t hash;
	uint32_t member;
	uint64_t at_ns;
};

/**
 * struct reported - a connection that a member has reported to this contact node
 * @conn: the connection
 * @left: notifications that its client is still to get; 0 while the member lives
 * @member: number of the member
 * @due_ns: time of the next notification
 */
struct reported {
	struct dserver_conn conn;
	uint16_t left;
	uint32_t member;
	uint64_t due_ns;
};

#define MSG_BUF_LEN (WIRE_DS_STATE_SIZE_MAX)
/* A record lies in the store in pieces, since values are limited. */
#define PIECE_LEN   (256 * 1024)
#define PIECE_MAX   ((WIRE_DS_RECORD_MAX + PIECE_LEN - 1) / PIECE_LEN)

/*
 * Moves that a contact node remembers to have steered anew; a power of two. A word
 * about one of them that comes late must not undo what came after it.
 */
#define REPOINTS_MAX 16384
/* Buckets of the moves, by identity and by connection. */
#define MOVE_BUCKETS 4096

/**
 * struct dserver - the core
 * @c: configuration
 * @stats: counters
 * @boot: drawn at random: this life, in which nothing is known of copies that a former one kept
 * @heard_ns: when any other agent, host or router was last heard
 * @router_asked_ns: when the routers were last probed
 * @router_known: a router has answered in this life
 * @move: slots
 * @moves_top: slots that were ever used
 * @moves_free: numbers of free slots below @moves_top
 * @moves_free_n: how many
 * @by_tx: the moves, by identity
 * @by_conn: the moves, by connection
 * @repointed: REPOINTS_MAX moves, each at the place that its identity says
 * @steered: hashes of connections that were steered anew since this node is the contact
 *	node, each at its place
 * @bufs: of struct move_buf
 * @vip: slots
 * @msg: message being built
 * @scratch: record being dumped or read
 * @copy: pool of struct copy
 * @by_copy: the copies, by connection
 * @copies: all of them
 * @orphans: those that are being rescued, followed by those that wait for it
 * @copies_kept: those that are kept for others
 * @rescues: those that are being taken over
 * @piece: memory for pieces of copies
 * @pieces_top: pieces that were ever used
 * @pieces_free: of these those that are free
 * @claim: (contact node) CLAIMS_MAX claims, each near the place that its hash says
 * @reported: (contact node) DSERVER_NOTIFY_MAX connections of members
 * @reported_n: how many
 * @notify: next round of notifications
 * @watched_ns: when this agent last looked for silent peers
 * @sequence: of the last ds-copy or ds-uncopy that was sent
 */
struct dserver {
	struct dserver_config c;
	struct dserver_stats stats;
	uint64_t boot;
	uint64_t heard_ns;
	uint64_t router_asked_ns;
	bool router_known;
	struct move *move;
	uint32_t moves_top;
	uint32_t *moves_free;
	uint32_t moves_free_n;
	struct index by_tx;
	struct index by_conn;
	struct xos_id *repointed;
	uint64_t *steered;
	struct pool bufs;
	struct vip *vip;
	uint8_t *msg;
	uint8_t *scratch;
	struct pool copy;
	struct index by_copy;
	struct cds_list_head copies;
	struct cds_list_head orphans;
	uint32_t copies_kept;
	uint32_t rescues;
	struct copy_piece *piece;
	uint32_t pieces_top;
	struct copy_piece *pieces_free;
	struct claim *claim;
	struct reported *reported;
	uint32_t reported_n;
	struct env_timer notify;
	uint64_t watched_ns;
	uint64_t sequence;
};

#define OPS(d, op, ...) ((d)->c.ops->op((d)->c.ops_ctx, ##__VA_ARGS__))

/* moves.c */
void moves_init(struct dserver *d);
struct move *move_find(struct dserver *d, const struct xos_id *tx);
struct move *move_find_conn(struct dserver *d, const struct dserver_conn *conn);
struct move *move_new(struct dserver *d, const struct xos_id *tx, const struct dserver_conn *conn,
		      const struct xos_addr *peer);
void move_enter(struct move *m, enum move_state state);
bool move_room(const struct dserver *d);
void move_free(struct move *m);
void move_forget(struct move *m);
void move_gate_del(struct move *m);
bool move_supersedable(const struct move *m);
void move_supersede(struct move *former, struct move *m);

/* dserver.c */
void move_timer(struct move *m, uint64_t delay_ns);
void move_told(struct move *m, int err, const char *text);
struct vip *vip_find(struct dserver *d, const struct xos_addr *vip);
uint32_t member_number(struct dserver *d, const struct xos_addr *vip, const struct xos_addr *peer);
void send_tx(struct dserver *d, const struct xos_addr *to, enum wire_type type,
	     const struct xos_id *tx);

/* record.c */
enum record_phase { RECORD_BEGUN, RECORD_COMMITTED, RECORD_LIVE };
int record_put(struct move *m, enum record_phase phase);
void record_del(struct move *m);
int record_load(struct move *m);
int record_recover(struct dserver *d);
int record_group_put(struct vip *v);
void record_group_get(struct vip *v);
void record_group_del(struct vip *v);

/* vip.c */
int vip_create(struct dserver *d, const struct xos_addr *vip, const struct dserver_roles *r);
int vip_changed(struct vip *v);
void vip_apply(struct vip *v);
void vip_report(struct vip *v);
void vip_report_soon(struct vip *v);
void vip_repoint(struct dserver *d, const struct xos_addr *from, const struct wire_ds_repoint *r);

/* standby.c */
void front_init(struct vip *v, const struct dserver_roles *r);
void front_replace(struct vip *v, const struct dserver_roles *r);
void front_tell(struct vip *v);
void front_relieve(struct vip *v, const struct wire_ds_here *here);
void front_start(struct vip *v);
void front_stop(struct vip *v);
void front_above(struct vip *v, uint64_t version);
void front_group(struct vip *v);
void front_asked(struct vip *v, const struct wire_ds_join *j);
void front_peer_waits(struct vip *v, const struct wire_ds_join *j);
bool front_is_peer(const struct vip *v, const struct xos_addr *addr);
bool front_relay(struct vip *v, const struct xos_addr *to, const struct wire_ds_repoint *r,
		 bool fresh);
uint64_t *front_steered(struct dserver *d, const struct dserver_conn *conn, uint64_t *hash);
void front_again(struct vip *v);
void front_loaded(struct vip *v);
void front_here(struct vip *v, uint64_t version);
void front_entries(struct vip *v, uint64_t entries);
void front_clients(struct vip *v, const struct xos_addr *from, const struct wire_ds_clients *m);
bool front_steps_down(struct vip *v, uint64_t version);
void front_contact_dead(struct vip *v);

/* announce.c */
void announce_now(struct vip *v);
void announce_review(struct vip *v);
void announce_watch_pair(struct vip *v);
bool announce_defers(const struct vip *v);

/* takeover.c */
void takeover_expect(struct vip *v, const struct xos_addr *contact);
void takeover_cancel(struct vip *v);
void takeover_host_answers(struct vip *v, const struct group_member *m);

/* roles.c */
void roles_send(struct vip *v, const struct xos_addr *to);
bool roles_recv(struct dserver *d, const struct wire_header *h);

/* reach.c */
void reach_look(struct dserver *d);
uint32_t reach_witnesses(const struct vip *v);
bool reach_isolated(struct vip *v);
void reach_probe_members(struct vip *v, const struct xos_addr *contact);
void reach_contact_silent(struct vip *v, const struct xos_addr *contact);
bool reach_recv(struct dserver *d, const struct env_peer *from, const struct wire_header *h);

/* health.c */
struct health_buffers {
	uint8_t listening[WIRE_DS_LISTENING_MAX];
	uint8_t served[WIRE_DS_SERVED_MAX];
	uint8_t down[WIRE_DS_SERVED_MAX];
};

void health_write(const struct vip *v, struct wire_ds_join *j, struct health_buffers *b);
bool health_read(struct vip *v, struct group_member *m, const struct wire_ds_join *j);
bool health_can_serve(const struct group_member *m);
bool health_judge(struct vip *v);

/* watch.c */
void watch_group_changed(struct vip *v);
void watch_stop(struct vip *v);
bool watch_heard(struct vip *v, struct group_member *m);
void watch_set(struct vip *v, struct group_member *m, uint32_t life);

/* failover.c */
void failover_watch(struct vip *v);
void failover_heard(struct group_member *m);
bool failover_requested(struct vip *v, struct group_member *m, uint32_t epoch);

/* notify.c */
void notify_init(struct dserver *d);
void notify_report(struct vip *v, const struct xos_addr *to);
void notify_member_down(struct vip *v, const struct group_member *m);
bool notify_recv(struct dserver *d, const struct env_peer *from, const struct wire_header *h);

/* owner.c */
bool owner_has(struct dserver *d, const struct dserver_conn *conn);
void owner_void(struct dserver *d, const struct dserver_conn *conn);
void owner_revoke(struct copy *c);
bool owner_moving(const struct copy *c);
bool owner_may_move(struct dserver *d, const struct dserver_conn *conn);
void owner_voided(struct copy *c, uint64_t number);
void owner_stays(struct dserver *d, const struct dserver_conn *conn);
void owner_retain(struct copy *c);
void owner_retained(struct copy *c, uint32_t error);
void owner_retry(struct copy *c);

/* exclusive.c */
uint64_t exclusive_authority(const struct vip *v);
bool exclusive_any_authority(const struct vip *v, const struct group_member *owner);
void exclusive_restore(struct copy *c, const struct dserver_kept *last);
bool exclusive_recorded(const struct copy *c, const struct dserver_kept *last);
bool exclusive_avoids(const struct vip *v, const struct group_member *backup);
bool exclusive_usable(const struct vip *v, const struct copy *c);
bool exclusive_ruled_out(const struct vip *v, const struct copy *c);
bool exclusive_in_order(struct vip *v, const struct group_member *owner, uint64_t boot,
			uint64_t sequence);
bool exclusive_epoch_known(const struct vip *v, uint64_t authority);

/* copy.c */
void copies_init(struct dserver *d);
void copies_group_changed(struct vip *v);
void copies_vip_gone(struct vip *v);
bool copies_recv(struct dserver *d, const struct env_peer *from, const struct wire_header *h);
struct copy *copy_find(struct dserver *d, const struct dserver_conn *conn, bool own);
struct copy *copy_new(struct dserver *d, const struct dserver_conn *conn, enum copy_state state);
void send_uncopy(const struct copy *c, uint32_t member, bool confirm);
void copy_unfence(struct dserver *d, const struct dserver_conn *conn);
uint32_t copy_next_term(struct dserver *d, const struct dserver_conn *conn);
void copy_free(struct copy *c);
void copy_again(struct copy *c);
int copy_silence(struct copy *c);
void copy_fence(struct copy *c);
void copy_arrived(struct move *m);
int copy_store(struct copy *c, struct bytes record, struct bytes app);
void copy_load(const struct copy *c, struct bytes *record, struct bytes *app);
void copy_timer(struct copy *c, uint64_t delay_ns);

/* rescue.c */
bool rescue_under_way(struct dserver *d, const struct dserver_conn *conn);
void rescue_orphan(struct copy *c, bool fast);
void rescue_overtaken(struct copy *c);
void rescue_timer(struct copy *c);
void rescue_claimed(struct copy *c, uint32_t error);
void rescue_parked(struct dserver *d, const struct xos_id *tx, int err);
void rescue_recover(struct dserver *d);

/* claim.c */
bool claims_expected(const struct vip *v, const struct group_member *dead);
void claim_recv(struct dserver *d, const struct env_peer *from, const struct wire_ds_claim *m);
uint32_t claim_judge(struct dserver *d, const struct xos_addr *from, const struct wire_ds_claim *m);

/* drain.c */
bool drain_requests(struct vip *v);
void drain_group_changed(struct vip *v);
void drain_ended(struct move *m, int err);

/* donor.c */
int donor_begin(struct dserver *d, const struct dserver_conn *conn, const struct group_member *to,
		struct move **out);
void donor_stored(struct move *m, int err);
void donor_timer(struct move *m);
void donor_recovered(struct move *m, bool committed);
void donor_reoffered(struct move *m);
void donor_released(struct move *m, int err, struct bytes app, uint32_t term);
bool donor_asked(struct dserver *d, const struct dserver_conn *conn);
void donor_ready(struct move *m);
void donor_cancel(struct move *m, int err, const char *text);
void donor_proceed(struct move *m);
void donor_committed(struct move *m);
void donor_abort(struct move *m, uint32_t error, struct bytes text);
void donor_finish(struct move *m);
void donor_settled(struct move *m);
void donor_stray(struct dserver *d, const struct xos_id *tx, const struct dserver_conn *conn,
		 const struct xos_addr *peer);

/* acceptor.c */
void acceptor_prepare(struct dserver *d, const struct env_peer *from,
		      const struct wire_ds_prepare *p);
void acceptor_state(struct dserver *d, const struct env_peer *from, const struct wire_ds_state *s);
void acceptor_query(struct dserver *d, const struct env_peer *from, const struct xos_id *tx);
void acceptor_aborted(struct move *m);
void acceptor_parked(struct move *m, int err);
void acceptor_stored(struct move *m, int err);
void acceptor_repointed(struct move *m, uint32_t error);
void acceptor_finished(struct move *m);
void acceptor_timer(struct move *m);
void acceptor_recovered(struct move *m, enum record_phase phase);
void acceptor_reoffered(struct move *m);
void acceptor_service_up(struct move *m);

#endif
