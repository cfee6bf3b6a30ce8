/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the files of this layer share. An event changes the state and marks
 * what is owed; order_flush(), which runs once behind all events of a turn of
 * the loop, writes, sends, commits and applies. So a turn's entries share one
 * record, one sync and one message to each member.
 */
#ifndef _XOS_ORDER_ORDER_PRIV_H
#define _XOS_ORDER_ORDER_PRIV_H

#include <common/base/assert.h>
#include <common/base/mutant.h>
#include <vnode/order/external.h>
#include <vnode/order/owrite.h>
#include <vnode/order/state.h>
#include <common/wire/generated/order.h>

#define ORDER_SNAP_KEY_LEN    26
/* Bytes of entries in one record of the append log; one entry always fits. */
#define ORDER_RECORD_BYTES    (160 * 1024)
/* Encoded messages and records. */
#define ORDER_SCRATCH	      (WIRE_ORDER_INSTALL_SIZE_MAX + 128 * 1024)
/* Entries that are applied in one turn of the loop. */
#define ORDER_APPLY_TURN      1024
/*
 * Kept free of proposals, so that the log's own entries always find room; half of it is for
 * ORDER_ROOM_LAST.
 */
#define ORDER_RESERVE_ENTRIES 64
#define ORDER_RESERVE_BYTES   (64 * 1024)
/* Election times after which a member whose log is full, and takes nothing, gets a snapshot. */
#define ORDER_STUCK_ELECTIONS 8
/* Keys of abandoned chunks that are deleted in one batch. */
#define ORDER_JANITOR_KEYS    64

/* Nodes for which heartbeats are collected at once. */
#define ORDER_PACKETS 16

/**
 * struct opacket - heartbeats for one node
 * @peer: that node
 * @n: how many
 * @v: the heartbeats
 */
struct opacket {
	struct env_peer peer;
	uint32_t n;
	struct wire_order_beat_item v[WIRE_ORDER_BEATS];
};

/**
 * struct order - the whole
 * @env: environment
 * @log: append log
 * @store: for snapshots
 * @self: this node
 * @cfg: configuration, defaults filled in
 * @rtts: see order_use_rtts()
 * @stats: counters
 * @tick: heartbeats and elections
 * @flush: runs behind the events of a turn
 * @tell: tells commit indexes that no entries have told
 * @ticks: how many
 * @ticked_ns: when the last one was
 * @excused: the last tick was late, and judged nobody
 * @failed: the disk failed
 * @read_only: see order_read_only()
 * @avoids: see order_avoid_leadership()
 * @flushing: inside order_flush()
 * @started: order_start() succeeded
 * @group: slots
 * @group_n: slots that were ever used
 * @queue: groups that order_flush() looks at
 * @done: operations whose end is to be told
 * @ops: operations under way
 * @deleting: batches of chunks whose removal is not durable
 * @making: snapshots being made
 * @writes: free writes
 * @wal_last: last record submitted
 * @wal_durable: last record that is durable
 * @scratch: one encoded message or record
 * @chunk: one chunk read from the store, or one encoded inside another message
 * @entries: one list of entries
 * @sessions: one list of sessions
 * @packets: heartbeats collected for nodes
 */
struct order {
	struct env *env;
	struct store_log *log;
	struct store *store;
	struct xos_id self;
	struct order_config cfg;
	const struct rtt_table *rtts;
	struct order_stats stats;
	struct env_timer tick;
	struct env_timer flush;
	struct env_timer tell;
	uint64_t ticks;
	uint64_t ticked_ns;
	bool excused;
	bool failed;
	bool read_only;
	bool avoids;
	bool flushing;
	bool started;
	struct order_group *group;
	uint32_t group_n;
	struct cds_list_head queue;
	struct cds_list_head done;
	uint32_t ops;
	uint32_t deleting;
	uint32_t making;
	struct pool writes;
	uint64_t wal_last;
	uint64_t wal_durable;
	struct buf scratch;
	struct buf chunk;
	struct wire_order_entry *entries;
	struct wire_order_session *sessions;
	struct opacket packets[ORDER_PACKETS];
};

/* --- olog.c: entries in memory -------------------------------------------------- */

void olog_init(struct olog *l, struct arena *arena, const struct order_config *cfg);
/* Empty, behind entry @index of @term. */
void olog_reset(struct olog *l, uint64_t index, uint64_t term);
static inline struct oentry *olog_at(const struct olog *l, uint64_t index)
{
	xassert(index >= l->first && index <= l->last);
	return &l->e[index & l->mask];
}
struct bytes olog_data(const struct olog *l, const struct oentry *e);
struct wire_order_entry olog_to_wire(const struct olog *l, const struct oentry *e);
struct oentry olog_from_wire(const struct wire_order_entry *in);
/* Is there room for one more, with this much left over? */
bool olog_room(const struct olog *l, uint64_t bytes, uint64_t spare_entries, uint64_t spare_bytes);
/* @e's pos, len and wal are set here. The caller has asked for room. */
void olog_push(struct olog *l, const struct oentry *e, struct bytes data);
/* Entries from @index on go. */
void olog_cut(struct olog *l, uint64_t index);
/* Entries up to @index go. */
void olog_drop(struct olog *l, uint64_t index);
/* Is the entry at @index, or the one before the first, known? Then its term. */
bool olog_term(const struct olog *l, uint64_t index, uint64_t *term);
uint64_t olog_last_term(const struct olog *l);

/* --- order.c -------------------------------------------------------------------- */

struct order_group *order_find(struct order *o, uint64_t id);
/* A slot with an empty log, or NULL when groups_max are there. */
struct order_group *order_slot(struct order *o, uint64_t id, uint64_t tag);
void order_slot_free(struct order_group *g);
/* Remove a deleted replica from the disk, when the disk takes it. */
void order_group_forget(struct order_group *g);
/* order_flush() shall look at the group. */
void order_touch(struct order_group *g);
void order_fail(struct order *o, const char *what, int err);
struct wire_order_head order_head(const struct order_group *g, uint64_t to);
/* False when it was not even queued. */
bool order_send(struct order *o, const struct env_peer *to, enum env_channel channel,
		const struct wire_msg *msg, const void *m);
/* The log of this replica changes: an entry of the leader's own. */
void order_append_own(struct order_group *g, uint8_t kind, const struct order_request *r);

/* --- disk.c --------------------------------------------------------------------- */

/* Submit what is not submitted. False: the disk is behind, it goes on later. */
bool disk_flush(struct order_group *g);
void disk_base(struct order_group *g, bool fresh);
bool disk_gone(struct order_group *g);
bool disk_marks(struct order_group *g);
struct owrite *disk_write_get(struct order_group *g, enum owrite_kind kind);
void disk_write_put(struct owrite *w);
void disk_trim(struct order *o);
int disk_replay(struct order *o);

/* --- member.c ------------------------------------------------------------------- */

struct order_member *member_find(struct order_members *m, uint64_t tag);
static inline const struct order_member *member_self(const struct order_group *g)
{
	return member_find((struct order_members *)&g->members, g->tag);
}
bool members_valid(const struct order_members *m);
bool members_joint(const struct order_members *m);
/* Is there a majority, on both sides of a change, of those whose bit is set? */
bool members_quorum(const struct order_members *m, uint32_t bits);
/* The greatest value that a majority, on both sides, has reached. */
uint64_t members_reached(const struct order_members *m, const uint64_t *value);
bool member_votes(const struct order_group *g);
void members_to_wire(const struct order_members *m, struct wire_order_member *v,
		     struct wire_order_members *out);
int members_from_wire(const struct wire_order_members *in, struct order_members *out);
/* Take a membership into force and keep what is known about members that stay. */
void members_set(struct order_group *g, const struct order_members *m, uint64_t index);
/* The newest membership before @index; its index. */
uint64_t members_before(const struct order_group *g, uint64_t index, struct order_members *out);
/* Entries from @index on are gone: which membership is the newest now? */
void members_revert(struct order_group *g, uint64_t index);
[[nodiscard]] int members_decode(struct bytes data, struct order_members *out);
void members_append(struct order_group *g, const struct order_members *m);
/* A change of the voters has its first half committed: order the second. */
void members_finish(struct order_group *g);
/* An entry with a membership was committed. */
void members_committed(struct order_group *g, const struct order_members *m, uint64_t index);
struct oprogress *progress_of(struct order_group *g, uint64_t tag);

/* --- elect.c -------------------------------------------------------------------- */

void elect_set_role(struct order_group *g, enum order_role role);
void elect_follow(struct order_group *g, uint64_t term, uint64_t leader);
void elect_deadline(struct order_group *g);
/* Is there a leader that this replica hears? Then it helps nobody to become another one. */
bool elect_leader_lives(const struct order_group *g);
void elect_tick(struct order_group *g, uint64_t now);
void elect_start(struct order_group *g, bool pre);
/* Promises became durable. */
void elect_durable(struct order_group *g);
void elect_recv_vote(struct order_group *g, const struct env_peer *from,
		     const struct wire_order_vote *m);
void elect_recv_vote_answer(struct order_group *g, const struct wire_order_vote_answer *m);
void elect_recv_lead(struct order_group *g, const struct wire_order_lead *m);
void elect_transfer(struct order_group *g);
void elect_notify(struct order_group *g);
/*
 * Does the sender claim to lead the term that this member leads? The message is then counted, and
 * must get no response: one of the same term would count towards the sender's quorum.
 */
bool elect_rival(struct order_group *g, const struct wire_order_head *h);
/* A message of a leader of @term: follow it. False: it is a former one. */
bool elect_hear_leader(struct order_group *g, const struct env_peer *from,
		       const struct wire_order_head *h);

/* --- replicate.c ---------------------------------------------------------------- */

void replicate_reset(struct order_group *g);
/* Find out where the logs are equal, from the entry before @next on downwards. */
void replicate_probe(struct oprogress *p, uint64_t next);
void replicate_send(struct order_group *g);
void replicate_answer(struct order_group *g);
void replicate_commit(struct order_group *g);
void replicate_match(struct order_group *g, struct oprogress *p, uint64_t match);
void replicate_recv_append(struct order_group *g, const struct env_peer *from,
			   const struct wire_order_append *m);
void replicate_recv_answer(struct order_group *g, const struct wire_order_append_answer *m);

/* --- batch.c: how many entries go together ---------------------------------------- */

/* Shall the entries that are there wait for others? */
bool batch_waits(struct order_group *g);
/* Some may have been written; some were committed. */
void batch_begun(struct order_group *g);
void batch_committed(struct order_group *g);
void batch_fire(void *ctx);

/* --- beat.c: heartbeats, rounds, reads ------------------------------------------ */

void beat_send(struct order *o, bool all);
/* The others shall know the commit index, soon. */
void beat_tell(struct order_group *g);
/* The timer for that. */
void beat_tell_fire(void *ctx);
bool beat_recv(struct order *o, const struct env_peer *from, const struct wire_header *h);
void beat_round(struct order_group *g);
void read_advance(struct order_group *g);
void read_tick(struct order_group *g, uint64_t now);
void read_recv(struct order_group *g, const struct env_peer *from, const struct wire_order_read *m);
void read_recv_answer(struct order_group *g, const struct wire_order_read_answer *m);
/* Who leads, or the term, has changed: reads that ask are over. */
void read_abort(struct order_group *g);

/* --- apply.c: applying, sessions, operations ------------------------------------ */

void apply_run(struct order_group *g);
/* Has the log here room for one more proposal? */
bool apply_room(const struct order_group *g, size_t bytes, enum order_room room);
void op_finish(struct order_op *op, enum order_status status, uint64_t index);
bool op_begin(struct order_group *g, struct order_op *op, enum oop_state state);
/* Operations for entries behind @commit, or all. */
void ops_abort(struct order_group *g, bool all, enum order_status status);
/* A snapshot takes the place of entries: what became of them is not shown here. */
void ops_replaced(struct order_group *g);
void ops_tell(struct order *o);

/* --- session.c ------------------------------------------------------------------ */

struct osession *session_find(const struct order_group *g, uint64_t id);
/* The last request of a session, or that of a key which has not expired at @time_ns. */
bool session_request(struct order_group *g, uint64_t id, uint64_t time_ns, struct orequest *out);
void session_open(struct order_group *g, uint64_t id, uint64_t owner);
/* Return: ORDER_NOT_OWNER, ORDER_REUSED, or ORDER_OK, also if @s is NULL. */
enum order_status session_check(const struct osession *s, uint64_t seq, struct order_ident ident);
/* Start the key table at the first entry with a lifetime, and give that to the present keys. */
void session_move_keys(struct order_group *g, const struct order_keep *keep, uint64_t time_ns);
/* Remember a key that is not there, at the entry with index @used. */
struct osession *session_open_key(struct order_group *g, uint64_t key, uint64_t used);
/* Sessions and keys together. */
static inline uint32_t session_room(const struct order_config *c)
{
	return c->sessions_max + c->keys_max;
}
void session_clear(struct order_group *g);
/* As many sessions from @at on as fit into a chunk; @v has room for all. */
uint32_t session_save(const struct order_group *g, uint32_t at, uint32_t bytes,
		      struct wire_order_session *v);
int session_load(struct order_group *g, const struct wire_order_session_list *list);

/* --- snapshot.c, install.c ------------------------------------------------------ */

void snap_to_wire(const struct osnap *s, struct wire_order_member *v, struct wire_order_base *out);
int snap_from_wire(const struct wire_order_base *in, struct osnap *out);
/* One snapshot takes the place of another in the log of this replica. */
void snap_give_up(struct order_group *g);
void rebuild_tick(struct order_group *g, uint64_t now);
void rebuild_recv(struct order_group *g, const struct wire_order_rebuild *m);
void snap_key(const struct order_group *g, uint64_t snapshot, uint32_t number, uint8_t *key);
#define ORDER_META_NUMBER UINT32_MAX
int snap_load_meta(struct order_group *g, uint64_t id, struct osnap *out);
/* Visit those of the newest snapshot from @number on: to find each for itself takes far longer. */
int snap_scan(struct order_group *g, uint32_t number, store_visit_fn visit, void *ctx);

int snap_read_chunk(struct order_group *g, uint64_t id, uint32_t number, struct bytes *stored,
		    struct wire_order_chunk *c);
[[nodiscard]] int snap_submit(struct order_group *g, enum owrite_kind kind, uint64_t id,
			      uint32_t number, struct bytes value);
void snap_written(struct order_group *g, const struct owrite *w);
/* Go on with one that is being made, when the disk takes something again. */
void snap_make_run(struct order_group *g);
/* Put what a snapshot covers behind us, but for what late members may need. */
void snap_compact(struct order_group *g);
/* Ask the service for a snapshot, when one can be made; and only when the log is long. */
void snap_ask(struct order_group *g);
void snap_want(struct order_group *g);

/* Have so many entries come since the newest snapshot that another one costs no more than they? */
bool snap_due(const struct order_group *g);
void snap_restore_start(struct order_group *g);
/* False while the service is busy, or something is left. */
bool snap_restore_run(struct order_group *g);
void snap_janitor(struct order_group *g);
void snap_delete_all(struct order_group *g);
/* The record that names the newest snapshot is durable. */
void snap_durable(struct order_group *g, uint64_t id);
void install_send(struct order_group *g, struct oprogress *p, const struct order_member *m);
void install_recv(struct order_group *g, const struct env_peer *from,
		  const struct wire_order_install *m);
void install_recv_answer(struct order_group *g, const struct wire_order_install_answer *m);
void install_written(struct order_group *g, const struct owrite *w);
/* Chunks and answers that had to wait. */
void install_run(struct order_group *g);

#endif
