/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of one replica; private to this layer. */
#ifndef _XOS_ORDER_STATE_H
#define _XOS_ORDER_STATE_H

#include <vnode/order/clock.h>
#include <vnode/order/keytab.h>
#include <vnode/order/order.h>
#include <vnode/order/rollback.h>
#include <vnode/order/outage.h>
#include <vnode/order/timing.h>

/**
 * struct oentry - an entry in memory
 * @pos: where its contents are, see struct olog
 * @term: term
 * @time: log time
 * @session: session, or 0
 * @seq: number in the session
 * @wal: record of the append log that it was written with last; 0 not yet
 * @ident: of a new session, or of a request in one
 * @keep: rules for a new key
 * @len: bytes of contents
 * @kind: enum wire_order_kind
 */
struct oentry {
	uint64_t pos;
	uint64_t term;
	uint64_t time;
	uint64_t session;
	uint64_t seq;
	uint64_t wal;
	struct order_ident ident;
	struct order_keep keep;
	uint32_t len;
	uint8_t kind;
};

/**
 * struct olog - the entries that are in memory, a ring of them and a ring of
 * their contents
 * @e: entry i is e[i & mask]
 * @mask: entries that fit, minus one
 * @first: oldest entry in memory
 * @last: newest entry; first - 1 when there is none
 * @prev_term: term of entry first - 1
 * @data: position p is data[p % size]; contents do not wrap
 * @size: bytes
 * @head: position of the oldest contents
 * @tail: position behind the newest contents
 */
struct olog {
	struct oentry *e;
	uint64_t mask;
	uint64_t first;
	uint64_t last;
	uint64_t prev_term;
	uint8_t *data;
	uint64_t size;
	uint64_t head;
	uint64_t tail;
};

/** enum osend - how entries are sent to a member */
enum osend {
	/** @OSEND_PROBE: one message at a time, until it is known where the logs are equal */
	OSEND_PROBE,
	/** @OSEND_STREAM: one after the other without waiting */
	OSEND_STREAM,
	/** @OSEND_SNAPSHOT: the chunks of a snapshot */
	OSEND_SNAPSHOT,
};

/**
 * struct oprogress - what a leader knows about a member; of a candidate, the vote
 * @tag: whose
 * @match: what it is known to have
 * @next: next entry to send
 * @round: last heartbeat that it answered
 * @heard_ns: when it answered anything in this term
 * @sent_ns: when entries or a chunk were last sent or acknowledged
 * @resends: timeouts since it last had all entries
 * @snapshot: the snapshot that is sent
 * @chunk_next: next chunk to send
 * @chunk_acked: chunks that it has
 * @inflight: last index of each message that is under way, a ring
 * @inflight_at: oldest of them
 * @inflight_n: how many
 * @send: enum osend
 * @probed: a probe is under way
 * @full: its log has no room for requests of clients
 * @rebuild_until_ns: it gets the snapshot until then, whatever entries it has
 * @diverged_until_ns: it has requested a rebuild, and counts as diverged until then
 * @stuck_ns: since when it takes no entries although it is full; 0: it does, or there are none
 * @clock: its wall clock
 * @vote: 0 not heard, 1 granted, 2 refused
 */
struct oprogress {
	uint64_t tag;
	uint64_t match;
	uint64_t next;
	uint64_t round;
	uint64_t heard_ns;
	uint64_t sent_ns;
	uint32_t resends;
	uint64_t snapshot;
	uint32_t chunk_next;
	uint32_t chunk_acked;
	uint64_t *inflight;
	uint32_t inflight_at;
	uint32_t inflight_n;
	uint8_t send;
	bool probed;
	bool full;
	uint64_t rebuild_until_ns;
	uint64_t diverged_until_ns;
	uint64_t stuck_ns;
	struct oclock_report clock;
	uint8_t vote;
};

/**
 * struct osession - a client's session, or a key without a lifetime
 * @id: index of the entry that opened it, or the key
 * @seq: its last request, or the print of the key's
 * @used: index of the entry that used it last
 * @ident: the user that opened the session, and the fingerprint of its last request
 * @reply: remembered reply, cfg.reply_max bytes
 * @reply_len: bytes of it
 * @state: enum osession_state
 */
struct osession {
	uint64_t id;
	uint64_t seq;
	uint64_t used;
	struct order_ident ident;
	uint8_t *reply;
	uint32_t reply_len;
	uint8_t state;
};

/**
 * struct osnap - a complete snapshot
 * @id: identity, 0 for none
 * @index: last entry that it covers
 * @term: its term
 * @time: its time
 * @members: membership after it
 * @chunks: how many
 * @crc: of all chunks
 */
struct osnap {
	uint64_t id;
	uint64_t index;
	uint64_t term;
	uint64_t time;
	struct order_members members;
	uint32_t chunks;
	uint32_t crc;
};

/**
 * struct omake - a snapshot that is being made, or received
 * @s: as far as it is known
 * @buf: bytes that do not fill a chunk yet; when made
 * @synced: chunks that are durable
 * @pending: chunks submitted and not durable
 * @active: there is one
 * @ended: all bytes are there
 * @keys: @buf has a part of the key table, which follows the bytes of the service
 * @meta: the description was submitted
 * @blocked: snapshot_room() is owed
 */
struct omake {
	struct osnap s;
	struct buf buf;
	uint32_t synced;
	uint32_t pending;
	bool active;
	bool ended;
	bool keys;
	bool meta;
	bool blocked;
};

/**
 * struct oremote - a follower's question which entries it must have applied
 * @tag: who asks
 * @number: its last question; 0 none
 * @peer: where the answer goes
 * @index: the answer, 0 when it is not known yet
 * @round: heartbeat after which it may be given
 */
struct oremote {
	uint64_t tag;
	uint64_t number;
	struct env_peer peer;
	uint64_t index;
	uint64_t round;
};

/**
 * struct oimport - the log entries of a backup
 * @self: the only voter once all have arrived
 * @next: number of the chunk with the next one
 * @left: how many are missing
 */
struct oimport {
	struct order_member self;
	uint32_t next;
	uint32_t left;
};

/** enum oop_state - what an operation waits for */
enum oop_state {
	OOP_IDLE,
	/** @OOP_DONE: its end to be told */
	OOP_DONE,
	/** @OOP_APPLY: its entry to be applied */
	OOP_APPLY,
	/** @OOP_REPLY: a reply to its request, which the session has seen */
	OOP_REPLY,
	/** @OOP_CHANGE: its membership to be committed */
	OOP_CHANGE,
	/** @OOP_READ_TERM: the leader to have committed an entry of its own term */
	OOP_READ_TERM,
	/** @OOP_READ_ROUND: a round of heartbeats */
	OOP_READ_ROUND,
	/** @OOP_READ_ASKED: the answer of the leader */
	OOP_READ_ASKED,
	/** @OOP_READ_APPLY: entries to be applied */
	OOP_READ_APPLY,
};

/**
 * struct oslot - life cycle of the slot; written by group.c
 * @used: the slot is taken
 * @dead: its snapshot is damaged
 * @gone: it was deleted, and that is not durable yet
 * @gone_owed: nor submitted
 * @life: counts uses of the slot; writes of an earlier one are void
 */
struct oslot {
	bool used;
	bool dead;
	bool gone;
	bool gone_owed;
	uint32_t life;
};

/**
 * struct odisk - what the append log has; written by disk.c, and where the term or the log changes
 * @hard_dirty: &order_group.term and &order_group.vote are not submitted
 * @hard_pending: records with them that are not durable
 * @base_owed: a record with the base is to be written before anything else
 * @base_fresh: and the entries before it are void
 * @rewriting: so are all entries, so that older records can go
 * @written: newest entry submitted to the append log
 * @stable: newest entry that is durable
 * @gen: counts truncations; a write of an earlier one says nothing about what is durable
 * @keep_seq: oldest record that a restart needs
 * @keep_next: the same, once record @keep_after is durable
 * @keep_after: see there, 0 for none
 * @base_seq: record with the newest base
 */
struct odisk {
	bool hard_dirty;
	uint32_t hard_pending;
	bool base_owed;
	bool base_fresh;
	bool rewriting;
	uint64_t written;
	uint64_t stable;
	uint32_t gen;
	uint64_t keep_seq;
	uint64_t keep_next;
	uint64_t keep_after;
	uint64_t base_seq;
};

/**
 * struct oelect - contact with the leader, and elections; written by elect.c
 * @leader_id: node of the leader
 * @leader_addr: where it listens
 * @suspected: a detector says that it does not answer
 * @contact_ns: when it was heard last
 * @deadline_ns: when to ask for votes
 * @force: the election was wanted by the leader
 * @asked: as a candidate it has asked for votes
 * @blocking: since the last leader, it has refused a candidate whose log conflicts with its own
 * @vote_to: where a granted vote goes once it is durable; tag 0: nowhere
 * @vote_peer: the same, and where it listens
 */
struct oelect {
	struct xos_id leader_id;
	struct xos_addr leader_addr;
	bool suspected;
	uint64_t contact_ns;
	uint64_t deadline_ns;
	bool force;
	bool asked;
	bool blocking;
	uint64_t vote_to;
	struct env_peer vote_peer;
};

/**
 * struct olead - the term that this replica leads; written by elect.c
 * @term_index: first entry of the term that it leads
 * @since_ns: when it became the leader
 * @transfer: tag of the member that shall lead, 0 for none
 * @transfer_told: it was told
 * @transfer_until_ns: when to give up
 */
struct olead {
	uint64_t term_index;
	uint64_t since_ns;
	uint64_t transfer;
	bool transfer_told;
	uint64_t transfer_until_ns;
};

/**
 * struct ofollow - a follower's acknowledgements; written by replicate.c and install.c
 * @matched: up to here the log equals that of the leader of &order_group.term; follower
 * @acked: what was last told the leader
 * @ack_owed: tell it again
 * @refuse_owed: see there
 * @refused: index of a refused probe, to be told
 * @hint: with it
 */
struct ofollow {
	uint64_t matched;
	uint64_t acked;
	bool ack_owed;
	bool refuse_owed;
	uint64_t refused;
	uint64_t hint;
};

/**
 * struct oapplied - how far the service is; written by apply.c, and by a restore
 * @index: newest entry applied
 * @term: its term
 * @time: its time
 * @members: membership at it
 * @paused: the service said "not now"
 */
struct oapplied {
	uint64_t index;
	uint64_t term;
	uint64_t time;
	struct order_members members;
	bool paused;
};

/**
 * struct obatch - entries that are written together; written by batch.c, @urgent also by apply.c
 * @gather: fires when @gather_until_ns is over
 * @gather_n: so many entries wait for no others
 * @gather_until_ns: nor does one after this time
 * @last: last entry of the newest batch
 * @n: entries that were under way when it began
 * @begun_ns: when that was
 * @urgent: there is an entry that waits for no others
 */
struct obatch {
	struct env_timer gather;
	uint64_t gather_n;
	uint64_t gather_until_ns;
	uint64_t last;
	uint64_t n;
	uint64_t begun_ns;
	bool urgent;
};

/**
 * struct obeat - heartbeat rounds and reads; written by beat.c
 * @round: last heartbeat sent
 * @round_done: last one that a majority answered
 * @round_want: reads wait for a round
 * @now: send heartbeats in this turn
 * @untold: the others do not know the commit index, and no entries are there to tell them
 * @remote: reads of followers
 * @read_number: last question sent to a leader
 * @read_sent_ns: when
 */
struct obeat {
	uint64_t round;
	uint64_t round_done;
	bool round_want;
	bool now;
	bool untold;
	struct oremote remote[ORDER_MEMBERS_MAX];
	uint64_t read_number;
	uint64_t read_sent_ns;
};

/**
 * struct osessions - the session table; written by session.c, its entries also by apply.c
 * @v: by number
 * @replies: memory of their replies
 * @n: how many
 */
struct osessions {
	struct osession *v;
	uint8_t *replies;
	uint32_t n;
};

/**
 * struct osnaps - replacing and restoring snapshots; written by snapshot.c and install.c
 * @old: the one before, until &order_group.snap is in force
 * @told: identity of the newest snapshot whose base is durable
 * @foreign: &order_group.snap was received
 * @restoring: chunks of &order_group.snap are being shown to the service
 * @restore_chunk: the next of them
 * @restore_crc: of the chunks shown
 * @restore_begun: restore_begin() was called
 * @wanted_at: &oapplied.index when a snapshot was asked for
 * @janitor: chunks of abandoned snapshots may lie in the store
 */
struct osnaps {
	struct osnap old;
	uint64_t told;
	bool foreign;
	bool restoring;
	uint32_t restore_chunk;
	uint32_t restore_crc;
	bool restore_begun;
	uint64_t wanted_at;
	bool janitor;
};

/**
 * struct oinstall - receiving the snapshot &order_group.get; written by install.c
 * @gen: generation of &order_group.get; the same snapshot can be received more than once
 * @crc: of all its chunks, as the leader says
 * @owed: tell how far it is
 * @seen: chunks of &order_group.get that were durable at the last order_rebuild_cancel()
 * @diverged: order_rebuild() was called, and no snapshot has come since
 */
struct oinstall {
	uint32_t gen;
	uint32_t crc;
	bool owed;
	uint32_t seen;
	bool diverged;
};

/**
 * struct order_group - one replica
 * @o: the whole
 * @id: group
 * @tag: this replica
 * @open: there is a service
 * @service: callbacks
 * @ctx: their argument
 * @term: greatest term seen
 * @vote: whom it voted for in it
 * @log: entries in memory
 * @members: newest membership
 * @members_index: its entry; of the snapshot when it came with one
 * @snap: newest complete snapshot
 * @role: role
 * @leader: tag of the leader, 0 for none
 * @timing: what extends the election time
 * @outage: see outage.c
 * @commit: newest entry known to be committed
 * @clock: time of the group
 * @uncommitted: bytes of proposals not committed
 * @progress: parallel to @members
 * @ops: operations that wait, those for entries in the order of the entries
 * @make: snapshot being made
 * @get: snapshot being received
 * @rollback: detection of lost data
 * @import: log entries of a backup that is being restored
 * @queued: in the list of what order_flush() looks at
 * @queue_node: there
 *
 * The other members are described at their types, with the files that write them. Other files
 * may reset a field or mark work as due.
 */
struct order_group {
	struct order *o;
	uint64_t id;
	uint64_t tag;
	bool open;
	const struct order_service *service;
	void *ctx;
	uint64_t term;
	uint64_t vote;
	struct olog log;
	struct order_members members;
	uint64_t members_index;
	struct osnap snap;
	enum order_role role;
	uint64_t leader;
	struct otiming timing;
	struct ooutage outage;
	uint64_t commit;
	struct oclock clock;
	uint64_t uncommitted;
	struct oprogress progress[ORDER_MEMBERS_MAX];
	struct cds_list_head ops;
	struct omake make;
	struct omake get;
	struct orollback rollback;
	struct oimport import;
	bool queued;
	struct cds_list_head queue_node;
	struct oslot slot;
	struct odisk disk;
	struct oelect elect;
	struct olead lead;
	struct ofollow follow;
	struct oapplied applied;
	struct obatch batch;
	struct obeat beat;
	struct osessions sessions;
	struct keytab keytab;
	struct osnaps snaps;
	struct oinstall install;
};

#endif
