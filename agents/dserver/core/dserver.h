/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The core of a distributed server's agent: who is in the group of a vip, and
 * how one connection moves from a member (donor) to another one (acceptor).
 *
 * Pure: time, messages and log through env.h, disk through store.h, and what
 * touches kernel and applications through struct dserver_ops, so that a test
 * or the simulator can stand in for them. One thread; no function here may be
 * called from inside an operation of struct dserver_ops.
 *
 * A move, donor S, acceptor D, contact node N:
 *
 *	S: ds-prepare  -> D: writes down what it is about to hold, gate HOLD
 *	S <- ds-ready        (the connection is still served at S)
 *	S: writes down the move; the application lets go of the connection;
 *	   gate DIVERT to D inbound, DROP outbound; dump; ds-state -> D
 *	D: restores in repair mode, parks the socket at its application,
 *	   writes the commit record; then thaws, opens the gate in order and
 *	   gives the socket to the application; ds-committed -> S
 *	S: closes its socket in silence, keeps diverting
 *	D: ds-repoint -> N; ds-finish -> S, which diverts stragglers a while longer
 *
 * Before the commit record is durable every failure aborts and the connection
 * goes on at S; after it every failure completes forward. From ds-state to the
 * answer S is in doubt and asks D for as long as it takes: no gate opens
 * because time has passed.
 */
#ifndef _XOS_DSERVER_DSERVER_H
#define _XOS_DSERVER_DSERVER_H

#include <common/base/counter.h>
#include <common/base/histogram.h>
#include <common/base/arena.h>
#include <dserver/core/group.h>
#include <common/env/env.h>
#include <common/store/store.h>
#include <common/wire/generated/dserver.h>

/* Moves under way on one node, in either role. */
#define DSERVER_MOVE_MAX   16384
/* Connections that an acceptor takes over at the same time; each needs a buffer. */
#define DSERVER_STATE_MAX  16
/* Vips that a node takes part in; as many as the kernel takes. */
#define DSERVER_VIP_MAX	   64
/* Connections of a vip that a member that drains moves at the same time. */
#define DSERVER_DRAIN_MAX  8
#define DSERVER_WHY_MAX	   128
/* Copies of connections: a node's own that others keep, and those that it keeps for others. */
#define DSERVER_COPY_MAX   131072
/* Bytes of all those that it keeps. */
#define DSERVER_COPY_BYTES (48UL << 20)
/* Connections of a member that died that a keeper takes over at the same time. */
#define DSERVER_RESCUE_MAX 64
/* Connections that a member reports to the contact node, and that the contact node stores. */
#define DSERVER_REPORT_MAX 65536
#define DSERVER_NOTIFY_MAX 262144
/* Unanswered probes of a host after which backups take over its connections. */
#define DSERVER_PROBES	   4
/* Default interval of these probes. */
#define DSERVER_PROBE_NS   (75 * ENV_MS)

/* How long a donor waits for ds-ready, and for the application to let go. */
#define DSERVER_PREPARE_NS  (3 * ENV_SEC)
/* How long an acceptor holds packets before it asks whether the move is still on. */
#define DSERVER_HOLD_NS	    (10 * ENV_SEC)
/* Questions and announcements are repeated at this interval until they are answered. */
#define DSERVER_RETRY_NS    (1 * ENV_SEC)
/* A donor asks at this interval whether the acceptor has forgotten to finish. */
#define DSERVER_ASK_NS	    (5 * ENV_SEC)
/* A member tells the contact node at this interval that it lives ... */
#define DSERVER_BEAT_NS	    (500 * ENV_MS)
/* ... gets no new clients when its agent was silent for so long ... */
#define DSERVER_SUSPECT_NS  (2 * ENV_SEC)
/* ... and is given up when its agent and its host were silent for so long. */
#define DSERVER_FAIL_NS	    (5 * ENV_SEC)
/* A standby hears from the contact node at this interval ... */
#define DSERVER_STANDBY_NS  (500 * ENV_MS)
/* ... and takes over when it has heard nothing for so long. */
#define DSERVER_TAKEOVER_NS (3 * ENV_SEC)
/* One that has not the whole table gives members so long to say what they have. */
#define DSERVER_REPORT_NS   (4 * ENV_SEC)
/* Entries of the client table travel to the standby at least so often. */
#define DSERVER_CLIENTS_NS  (20 * ENV_MS)
/* A member that was given up is steered to for so long behind the last claim of a keeper. */
#define DSERVER_GRACE_NS    (2 * ENV_SEC)
/* Packets still on their way when a gate is not needed any more. */
#define DSERVER_LINGER_NS   (10 * ENV_SEC)

/**
 * struct dserver_conn - a connection
 * @vip: vip that it belongs to
 * @server: server end; its address is that of @vip
 * @client: client end
 */
struct dserver_conn {
	struct xos_addr vip;
	struct xos_addr server;
	struct xos_addr client;
};

/* Both ignore the vip. The hash is not secret, and is the same on all nodes. */
uint64_t dserver_conn_hash(const struct dserver_conn *conn);
bool dserver_conn_eq(const struct dserver_conn *a, const struct dserver_conn *b);

/**
 * enum dserver_gate - what happens to packets of a connection that arrive
 * @DSERVER_LOCAL: delivered here
 * @DSERVER_HOLD: queued
 * @DSERVER_DIVERT: sent to another member
 * @DSERVER_DROP: dropped, also what was held
 */
enum dserver_gate { DSERVER_LOCAL, DSERVER_HOLD, DSERVER_DIVERT, DSERVER_DROP };

/**
 * struct dserver_why - why something was refused, for people
 * @text: a clause, NUL-terminated
 */
struct dserver_why {
	char text[DSERVER_WHY_MAX];
};

/**
 * struct dserver_where - where the client of a rescued connection is
 * @answered: it has said so
 * @ahead: bytes that it has sent and that are not here
 * @gap: it does not send them again: the member that died had acknowledged them
 */
struct dserver_where {
	bool answered;
	uint32_t ahead;
	bool gap;
};

/**
 * struct dserver_kept - where the last copy of a connection is
 * @keeper: number of the member that has it, 0 for none
 * @term: how often the connection had changed its machine
 * @next_epoch: one more than the owner's epoch then; 0 if it is not known
 * @version: of the group when @keeper was assigned
 * @authority: the contact node's incarnation then
 * @exclusive: the connection must never be continued twice; set by the caller of dserver_copy()
 *
 * Its program remembers this for an agent that is restarted.
 */
struct dserver_kept {
	uint32_t keeper;
	uint32_t term;
	uint32_t next_epoch;
	uint64_t version;
	uint64_t authority;
	bool exclusive;
};

/**
 * dserver_conn_fn - sees a connection
 * @arg: of whoever asked
 * @conn: a connection that has a socket here
 * @movable: it is in a state in which it can move
 */
typedef void (*dserver_conn_fn)(void *arg, const struct dserver_conn *conn, bool movable);

/**
 * dserver_gate_fn - sees a gate
 * @arg: of whoever asked
 * @conn: its connection; the vip need not be there
 * @in: what happens to packets that arrive
 */
typedef void (*dserver_gate_fn)(void *arg, const struct dserver_conn *conn, enum dserver_gate in);

/**
 * dserver_client_fn - sees an entry of the client table
 * @arg: of whoever asked
 * @conn: a connection, or a client when its port is 0
 * @member: number of the member that serves
 */
typedef void (*dserver_client_fn)(void *arg, const struct dserver_conn *conn, uint32_t member);

struct dserver_drain;

/**
 * struct dserver_ops - kernel and applications of this node
 * @gate_set: make or change the gate of a connection; @pass: may packets leave?
 *	@member is for DSERVER_DIVERT. On return no CPU follows the former rule
 * @gate_del: remove it; 0 when there is none
 * @gates: tell all gates that there are, maybe some of them twice
 * @client_set: (contact node) give a connection, or all of a client when the
 *	client's port is 0, to a member
 * @clients: (contact node) tell all entries of the client table of a vip, clients
 *	with port 0
 * @front: the vip's packets come to this node from now on, or do not any more; the
 *	contact node of a pair repeats it
 * @probe: ask the host of an agent whether it lives, or with NULL the routers of this
 *	node's link; when one does, dserver_host_answers() follows
 * @beacon: broadcast @msg on the clients' network, for dserver_beacon_recv() of other nodes
 * @locate: probe the address and the routers on the clients' network; dserver_address_answers()
 *	and dserver_host_answers() may follow. Only vips of the grid use this and @beacon
 * @conns: tell all connections of a vip that have a socket here, by any program
 * @relayed: optional; add to @drain the connections that other members relay to the servers here.
 *	They cannot move. With @close, they are reset
 * @serves: is there an application that can take over this connection?
 * @release: ask the application for the socket of a connection; when 0,
 *	dserver_released() follows
 * @dump: freeze the released socket of @tx and append its record
 * @undo: the frozen (or only released) socket of @tx is as before
 * @restore: make a frozen socket for @tx from a record; -EADDRINUSE when the
 *	connection is here already
 * @park: give a copy of the socket of @tx to the application, to keep; when 0,
 *	dserver_parked() follows
 * @thaw: unfreeze the restored socket of @tx; harmless when it is not frozen
 * @frozen: is the socket of @tx frozen?
 * @go: the application may use the socket of @tx; ours is closed. It keeps @term for its first
 *	copy, unless it knows a higher one
 * @drop: close the socket of @tx in silence, at the application too
 * @tune: the kernel computes anew what a restored socket has forgotten
 * @group_changed: members of a vip changed; the kernel is to know
 * @moved: a move that was asked for here has an end: 0, or a negative errno and
 *	@text
 * @copied: copy @number of a connection is safe, and where; or why not: see dserver_copy()
 * @rescues: is there an application that can go on with this connection from a copy?
 * @exclusive: did the application at @server use xos_service_listen_exclusive()?
 * @revive: as @restore, from a copy that is @age_ns old
 * @where: unfreeze the revived socket of @tx, ask the client where it is when @ask,
 *	and tell what it has said
 * @remake: freeze the revived socket of @tx and make it anew, without @missing bytes
 *	of the client; its record is appended
 * @rescue: as @park, for the socket of @remake
 * @notify: make the client of a connection send a segment, which is reset unless some
 *	member has the connection
 * @close: reset a connection that has a socket here
 */
struct dserver_ops {
	int (*gate_set)(void *ctx, const struct dserver_conn *conn, enum dserver_gate in, bool pass,
			uint32_t member);
	int (*gate_del)(void *ctx, const struct dserver_conn *conn);
	int (*gates)(void *ctx, dserver_gate_fn fn, void *arg);
	int (*client_set)(void *ctx, const struct dserver_conn *conn, uint32_t member);
	int (*clients)(void *ctx, const struct xos_addr *vip, dserver_client_fn fn, void *arg);
	void (*front)(void *ctx, const struct xos_addr *vip, bool on);
	void (*probe)(void *ctx, const struct xos_addr *member);
	void (*beacon)(void *ctx, const struct xos_addr *vip, struct bytes msg);
	void (*locate)(void *ctx, const struct xos_addr *vip);
	int (*conns)(void *ctx, const struct xos_addr *vip, dserver_conn_fn fn, void *arg);
	void (*relayed)(void *ctx, const struct xos_addr *vip, bool close,
			struct dserver_drain *drain);
	bool (*serves)(void *ctx, const struct xos_addr *server);
	int (*release)(void *ctx, const struct xos_id *tx, const struct dserver_conn *conn,
		       const struct xos_addr *peer);
	int (*dump)(void *ctx, const struct xos_id *tx, struct buf *out, struct dserver_why *why);
	void (*undo)(void *ctx, const struct xos_id *tx);
	int (*restore)(void *ctx, const struct xos_id *tx, struct bytes record,
		       struct dserver_why *why);
	int (*park)(void *ctx, const struct xos_id *tx, const struct dserver_conn *conn,
		    const struct xos_addr *peer, struct bytes app);
	int (*thaw)(void *ctx, const struct xos_id *tx, struct bytes record,
		    struct dserver_why *why);
	bool (*frozen)(void *ctx, const struct xos_id *tx);
	void (*go)(void *ctx, const struct xos_id *tx, uint32_t term);
	void (*drop)(void *ctx, const struct xos_id *tx);
	void (*tune)(void *ctx, const struct dserver_conn *conn, struct bytes record);
	void (*group_changed)(void *ctx, const struct group *group);
	void (*moved)(void *ctx, const struct xos_id *tx, int err, const char *text);
	void (*copied)(void *ctx, const struct dserver_conn *conn, uint64_t number, int err,
		       const struct dserver_kept *kept);
	bool (*rescues)(void *ctx, const struct xos_addr *server);
	bool (*exclusive)(void *ctx, const struct xos_addr *server);
	int (*revive)(void *ctx, const struct xos_id *tx, struct bytes record, uint64_t age_ns,
		      struct dserver_why *why);
	int (*where)(void *ctx, const struct xos_id *tx, bool ask, struct dserver_where *out);
	int (*remake)(void *ctx, const struct xos_id *tx, uint32_t missing, struct buf *out,
		      struct dserver_why *why);
	int (*rescue)(void *ctx, const struct xos_id *tx, const struct dserver_conn *conn,
		      const struct xos_addr *peer, struct bytes app, uint32_t missing);
	void (*notify)(void *ctx, const struct dserver_conn *conn);
	int (*close)(void *ctx, const struct dserver_conn *conn);
};

/**
 * struct dserver_config - what an agent is told at start
 * @env: environment
 * @store: where records go
 * @ops: kernel and applications
 * @ops_ctx: first argument of @ops
 * @arena: memory; dserver_init() takes DSERVER_ARENA_LEN bytes
 * @name: name of this node in groups, at most GROUP_NAME_MAX bytes
 * @self: where this agent listens; the address is the care-of address
 * @probe_ns: interval at which a contact node probes its members' hosts while connections
 *	are copied; 0: backups take over only from members that are declared failed
 */
struct dserver_config {
	struct env *env;
	struct store *store;
	const struct dserver_ops *ops;
	void *ops_ctx;
	struct arena *arena;
	const char *name;
	struct xos_addr self;
	uint64_t probe_ns;
};

#define DSERVER_COUNTERS(X)                                                                     \
	X(moves_out, "handoff_moves_out", "Connections moved to other members.");               \
	X(moves_in, "handoff_moves_in", "Connections received from other members.");            \
	X(suspected, "handoff_suspected", "Times that a member was suspected.");                \
	X(failed, "handoff_failed", "Times that a member was declared failed.");                \
	X(takeovers, "handoff_takeovers", "Times that this standby became the contact node.");  \
	X(clients_lost, "handoff_clients_lost",                                                 \
	  "Client table entries that could not be sent to the standby.");                       \
	X(rescued, "handoff_rescued", "Connections of failed members that were resumed here."); \
	X(unrescued, "handoff_unrescued",                                                       \
	  "Connections of failed members that could not be resumed from their copy.");          \
	X(fenced, "handoff_fenced",                                                             \
	  "Connections that another member resumed while this one was considered failed.");     \
	X(isolated, "handoff_isolated",                                                         \
	  "Times that this contact node or standby could reach no other node and no router.");  \
	X(withdrawals, "handoff_withdrawals",                                                   \
	  "Times that this contact node withdrew an address during a partition.");              \
	X(unhealthy, "handoff_unhealthy",                                                       \
	  "Times that this contact node found the server of a member to be down.");             \
	X(failovers, "handoff_failovers",                                                       \
	  "Times that this contact node let backups take over before a member was declared "    \
	  "failed.");                                                                           \
	X(retained, "handoff_retained",                                                         \
	  "Connections that this member kept after a false suspicion.");                        \
	X(notified, "handoff_notified",                                                         \
	  "Segments sent to clients of failed members so that they notice the failure.");       \
	X(closed, "handoff_drain_closed",                                                       \
	  "Connections that could not move and were closed at the deadline of a drain.");       \
	X(dropped, "handoff_dropped",                                                           \
	  "Messages dropped because they were malformed or not from a member.")

/**
 * struct dserver_stats - what happened since start
 * @aborted_out: moves from here that did not happen
 * @aborted_in: moves to here that did not happen
 * @recovered: moves found in the store at start
 * @refused: moves refused as a table was full
 * @in_doubt: questions asked again about moves without an answer
 * @pause: for how long packets were held in each move to this node
 */
struct dserver_stats {
	DSERVER_COUNTERS(COUNTER_FIELD);
	uint64_t aborted_out;
	uint64_t aborted_in;
	uint64_t recovered;
	uint64_t refused;
	uint64_t in_doubt;
	struct histogram pause;
};

/**
 * struct dserver_drain - how far a member that drains has come
 * @on: it drains
 * @left: connections that it still has
 * @moved: connections moved away since it began
 * @failed: moves that were tried and did not happen since; they are tried again
 * @rate: connections moved in a second, from the beginning until the last one
 * @closed: connections closed at the deadline
 */
struct dserver_drain {
	bool on;
	uint32_t left;
	uint64_t moved;
	uint64_t failed;
	uint32_t rate;
	uint64_t closed;
};

/**
 * struct dserver_move_info - a move, for those who look
 * @tx: its identity
 * @conn: the connection
 * @peer: the other agent
 * @state: word for the state
 * @outgoing: this node is the donor
 */
struct dserver_move_info {
	struct xos_id tx;
	struct dserver_conn conn;
	struct xos_addr peer;
	const char *state;
	bool outgoing;
};

struct dserver;

/* Bytes that dserver_init() takes from the arena, at most. */
#define DSERVER_ARENA_LEN (148UL << 20)

/**
 * dserver_init() - a core without vips
 * @c: configuration; what it points to must outlive the core
 *
 * Return: the core, in the arena.
 */
struct dserver *dserver_init(const struct dserver_config *c);

/**
 * dserver_recover() - take up the moves that the store knows of, and end what only gates tell of
 * @d: core; all vips are added, nothing else has happened
 *
 * Return: 0, -EIO, or -EBADMSG for a record that cannot be read.
 */
int dserver_recover(struct dserver *d);

/**
 * struct dserver_roles - the contact node and its standby
 * @generation: rises when the grid picks another pair; never 0
 * @contact: the agent that takes the role if neither has it
 * @standby: the other one; zero if there is none
 */
struct dserver_roles {
	uint64_t generation;
	struct xos_addr contact;
	struct xos_addr standby;
};

/**
 * dserver_roles_set() - take part in a vip, or change its pair
 * @d: core
 * @vip: address and port
 * @r: ignored unless its generation is the highest so far
 *
 * It starts with the group in the store. Either of the pair can be the contact node: one that starts
 * listens for DSERVER_TAKEOVER_NS whether the other one is.
 *
 * Return: 0 or -ENOSPC.
 */
int dserver_roles_set(struct dserver *d, const struct xos_addr *vip, const struct dserver_roles *r);

/* Does the store have a group of this vip, from an earlier run? */
bool dserver_group_stored(struct dserver *d, const struct xos_addr *vip);

/* Why a contact node does not announce: a better one does, or its minority cannot serve a program. */
enum dserver_withdrawal { DSERVER_NOT_WITHDRAWN, DSERVER_YIELDED, DSERVER_MINORITY };

/**
 * struct dserver_view - what a node knows about the pair
 * @roles: the latest pair
 * @ours: this node is one of it
 * @waiting: it does not know yet whether it is the contact node
 * @isolated: it is one of the pair and receives nothing from any node or router
 * @pair_lost: both are cut off from a majority of the members, which includes this node
 * @withdrawn: it is a contact node without the address
 * @silent_ns: time since the last message of the contact node; there, of the standby
 */
struct dserver_view {
	struct dserver_roles roles;
	bool ours;
	bool waiting;
	bool isolated;
	bool pair_lost;
	enum dserver_withdrawal withdrawn;
	uint64_t silent_ns;
};

/* This node must take part in @vip. */
struct dserver_view dserver_view(struct dserver *d, const struct xos_addr *vip);

/* (contact node) Make @list the members: their names, addresses, weights, states and deadlines. */
void dserver_members_set(struct dserver *d, const struct xos_addr *vip,
			 const struct group_member *list, uint32_t n);

/*
 * (contact node) Report whether connections through the tunnel reach the member @number.
 * @blocked is NULL, or a list of GROUP_SERVED_MAX ports at which they fail.
 */
void dserver_path_set(struct dserver *d, const struct xos_addr *vip, uint32_t number, bool works,
		      const uint16_t *blocked);

/**
 * dserver_vip_del() - leave a group
 * @d: core
 * @vip: address and port
 *
 * Return: 0, -ENOENT, -EBUSY while one of its connections moves.
 */
int dserver_vip_del(struct dserver *d, const struct xos_addr *vip);

/**
 * dserver_group() - group of a vip
 * @d: core
 * @vip: address and port
 *
 * Return: the group, valid until the next event, or NULL.
 */
const struct group *dserver_group(const struct dserver *d, const struct xos_addr *vip);

/**
 * dserver_vip_find() - vip of a server address
 * @d: core
 * @server: address and port of the server end of a connection
 *
 * A vip with that port goes before one for all ports. Return: its group, or NULL.
 */
const struct group *dserver_vip_find(const struct dserver *d, const struct xos_addr *server);

/**
 * dserver_vip_next() - walk over all vips
 * @d: core
 * @pos: 0 before the first; opaque
 *
 * Return: the next group, NULL at the end.
 */
const struct group *dserver_vip_next(const struct dserver *d, uint32_t *pos);

/**
 * dserver_host_answers() - the host of an agent lives
 * @d: core
 * @ip: its address, 16 bytes; NULL for a router
 *
 * The answer to the probe operation.
 */
void dserver_host_answers(struct dserver *d, const uint8_t *ip);

/* The routers that have answered may no longer be in use, so their silence proves nothing. */
void dserver_routers_changed(struct dserver *d);

/* Another machine has the address of @vip on the clients' network. */
void dserver_address_answers(struct dserver *d, const struct xos_addr *vip);

/* @msg has arrived on the clients' network, and is authentic. */
void dserver_beacon_recv(struct dserver *d, struct bytes msg);

/**
 * dserver_health_set() - report the state of this node's servers
 * @d: core
 * @vip: address and port of the vip
 * @health: the state; a change goes to the contact node at once
 */
void dserver_health_set(struct dserver *d, const struct xos_addr *vip,
			const struct group_health *health);

/**
 * dserver_move() - move a connection away from here
 * @d: core
 * @conn: the connection; served by an application of this node
 * @member: name of the acceptor
 * @tx: identity of the move; @ops->moved says how it ended
 *
 * Return: 0; -ENOENT for an unknown vip or member; -EALREADY when it moves already;
 * -EINVAL when the member is this node; -EHOSTDOWN when it is down; -ESRCH when no
 * application here can give connections up; -ENOSPC; -EIO.
 */
int dserver_move(struct dserver *d, const struct dserver_conn *conn, struct bytes member,
		 struct xos_id *tx);

/**
 * dserver_drain() - how far this node has come in getting rid of a vip's connections
 * @d: core
 * @vip: address and port of the vip
 *
 * A member that the group calls draining moves its connections to the active
 * ones with a weight, by their weights, up to DSERVER_DRAIN_MAX at a time.
 *
 * Return: the state, or NULL for an unknown vip.
 */
const struct dserver_drain *dserver_drain(const struct dserver *d, const struct xos_addr *vip);

/**
 * dserver_copy() - have another member keep what it needs to go on with a connection
 * @d: core
 * @conn: the connection; served by an application of this node
 * @number: of the copy, above the last one's
 * @record: encoded ds-tcp as it should be there, at most WIRE_DS_COPY_MAX bytes
 * @app: state of the application
 * @last: where the copy before is, as @ops->copied said
 *
 * @ops->copied says when it is safe. It may also say -EAGAIN, then or at any later time: the keeper
 * is gone, copy again; and -ESTALE: the connection lives elsewhere, and nothing of it gets out of here.
 *
 * For an exclusive connection @last is what the latest @ops->copied reported, also with -EAGAIN. An
 * empty @record revokes the previous copy. After an error the program may send only if @last names
 * no keeper.
 *
 * Return: 0; -ESTALE; -ENOENT for an unknown vip; -EHOSTDOWN when nobody can keep it;
 * -EBUSY while the connection is about to move; -ENOSPC.
 */
int dserver_copy(struct dserver *d, const struct dserver_conn *conn, uint64_t number,
		 struct bytes record, struct bytes app, const struct dserver_kept *last);

/**
 * dserver_uncopy() - the connection has ended, or moves
 * @d: core
 * @conn: the connection
 */
void dserver_uncopy(struct dserver *d, const struct dserver_conn *conn);

/**
 * dserver_abandon() - the program of a copied connection has died
 * @d: core
 * @conn: the connection; the caller still has its socket
 *
 * Return: true if its backup will take over. No packet of the connection leaves this node
 * any more, and the caller closes the socket silently. Otherwise the copy is void.
 */
bool dserver_abandon(struct dserver *d, const struct dserver_conn *conn);

/**
 * dserver_copies() - copies that this node keeps for others
 * @d: core
 *
 * Return: how many.
 */
uint32_t dserver_copies(const struct dserver *d);

/**
 * dserver_client_seen() - the kernel of the contact node has steered a client anew
 * @d: core
 * @conn: the connection, or the client when its port is 0
 * @member: number of the member that serves
 *
 * Goes to the standby soon; nothing happens elsewhere.
 */
void dserver_client_seen(struct dserver *d, const struct dserver_conn *conn, uint32_t member);

/**
 * dserver_clients_missed() - events of the kernel were lost
 * @d: core
 *
 * The standbys get the whole tables.
 */
void dserver_clients_missed(struct dserver *d);

/**
 * dserver_recv() - a message came
 * @d: core
 * @from: authenticated sender
 * @msg: whole message, of the family dserver
 */
void dserver_recv(struct dserver *d, const struct env_peer *from, struct bytes msg);

/**
 * dserver_released() - the application answered @ops->release
 * @d: core
 * @tx: move
 * @err: 0 or a negative errno
 * @app: its state of the connection
 * @term: the connection's term, which an agent that has restarted may not know yet
 */
void dserver_released(struct dserver *d, const struct xos_id *tx, int err, struct bytes app,
		      uint32_t term);

/**
 * dserver_parked() - the application answered @ops->park
 * @d: core
 * @tx: move
 * @err: 0 or a negative errno
 */
void dserver_parked(struct dserver *d, const struct xos_id *tx, int err);

/* During @ops->park: was the move committed before a restart, so that it cannot be refused? */
bool dserver_committed(struct dserver *d, const struct xos_id *tx);

/**
 * dserver_reoffered() - an application came back with a socket that was parked
 * @d: core
 * @tx: move; @ops know its socket already
 * @conn: the connection
 * @peer: the other agent, as it was told the application
 * @arriving: it was parked here as the acceptor
 */
void dserver_reoffered(struct dserver *d, const struct xos_id *tx, const struct dserver_conn *conn,
		       const struct xos_addr *peer, bool arriving);

/**
 * dserver_service_up() - an application began to serve an address
 * @d: core
 * @server: which
 *
 * Call it after what the application offers anew was passed on: committed
 * connections without a socket are restored and given to it now.
 */
void dserver_service_up(struct dserver *d, const struct xos_addr *server);

/**
 * dserver_move_next() - walk over the moves
 * @d: core
 * @pos: 0 before the first; opaque
 * @out: the move
 *
 * Return: whether there was one more.
 */
bool dserver_move_next(const struct dserver *d, uint32_t *pos, struct dserver_move_info *out);

/**
 * dserver_stats() - counters
 * @d: core
 *
 * Return: counters, never NULL.
 */
const struct dserver_stats *dserver_stats(const struct dserver *d);

#endif
