/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the parts of vnoded share. */
#ifndef _XOS_VNODED_VNODED_H
#define _XOS_VNODED_VNODED_H

#include <common/base/counter.h>
#include <common/base/histogram.h>
#include <common/base/index.h>
#include <common/daemon/agent.h>
#include <common/daemon/control.h>
#include <common/daemon/dispatch.h>
#include <grid/desired/definition.h>
#include <vnode/lifecycle/core/reconcile.h>
#include <vnode/order/backup.h>
#include <vnode/order/order.h>
#include <vnode/program/program.h>
#include <common/store/log_file.h>
#include <common/store/database.h>
#include <common/suspect/suspect.h>
#include <vnode/container/vnode.h>
#include <common/wire/generated/vctl.h>
#include <common/wire/generated/vnode.h>

#include "blocked.h"
#include "config.h"
#include "health/health.h"
#include "hostio.h"
#include "image.h"
#include "replied.h"
#include "retry.h"
#include "revision.h"
#include "usage.h"

/* Calls of clients at once; further ones are refused. */
#define VNODED_CALLS_MAX      4096
/* Bytes of long arguments and replies that calls hold at once; further ones are refused. */
#define VNODED_CALL_BYTES_MAX (256 * 1024 * 1024)
/* Virtual nodes that are being created at once. */
#define VNODED_CREATES_MAX    16
/* Virtual nodes without a replica here whose places are known; one more makes the oldest forgotten. */
#define VNODED_PLACES_MAX     256
/* Other vnodeds that are asked about a name; those that are likely to have it come first. */
#define VNODED_PEERS_MAX      256
/* Machines that the failure detector watches; of further ones only the log misses heartbeats. */
#define VNODED_WATCHED_MAX    256
/* Clients of xosctl vnode monitor at once; further ones are refused. */
#define VNODED_MONITORS_MAX   16
#define VNODED_NOT_FOUND \
	"no replica of that virtual node is here or at a vnoded that this one can reach"
#define VNODED_REPLACED "another command has created the virtual node again meanwhile"
#define VNODED_PROGRAM	"vnoded " XOS_VERSION

struct vnoded;
struct call_request;
struct change;
struct trial;
struct removal;
struct upgrade;
struct drain;
struct files;
struct lifecycle;
struct listing;
struct detector;
struct http_server;

/**
 * struct replica - the replica of a virtual node here
 * @node: in the list of all
 * @d: daemon
 * @id: group
 * @group: its log
 * @core: its container
 * @memory: of the container
 * @program: NULL unless it runs an unmodified program; the container then has no service
 * @host: process of the service
 * @image: newest snapshot
 * @about: what it was founded as, until the log says it
 * @founding: the revision with which @about is to be ordered, or 0
 * @revision: moves a group of an earlier release to the latest revision of the execution rules
 * @inherited: last entry of the log when this replica became the leader
 * @health: whether calls succeed
 * @replied: which requests it may have replied to early
 * @role: in the group
 * @term: of the group
 * @unfit: the service does not run here, which the log has heard
 * @resume: lets the log go on
 * @spec: proposes @about
 * @restore_index: last entry of the snapshot that is being restored
 * @restore_begun: some of that snapshot has arrived
 * @backup_client: restores it from a backup; NULL once the last chunk has arrived
 * @backup_chunks: how many chunks that backup has
 * @proposals: entries of the container on their way
 * @change: change of the members under way, NULL for none
 * @carried: state that one host gives the next, which runs another file
 * @trial: of another file of the service, NULL for none
 * @upgrade: that this replica coordinates, or NULL
 * @grid: its name and placement
 * @drift: since when its entry in the desired state lacks its definition
 * @removal: the virtual node is being deleted, NULL: not
 * @uploader: ticket of the call whose long arguments are being appended, if it still exists
 * @exporting: a snapshot is handed to the log
 * @export_pos: how far
 * @stop_index: log index that the snapshot before a planned stop has to cover
 * @stop_transferred: the leadership has been offered to another replica during that stop
 * @described: hash of what monitors were told of it last, 0 for nothing
 */
struct replica {
	struct cds_list_head node;
	struct vnoded *d;
	uint64_t id;
	struct order_group *group;
	struct vnode *core;
	void *memory;
	struct program *program;
	struct hostio host;
	struct image image;
	struct vnode_about about;
	uint32_t founding;
	struct replica_revision revision;
	uint64_t inherited;
	struct replica_health health;
	struct replied replied;
	enum order_role role;
	uint64_t term;
	bool unfit;
	struct env_timer resume;
	struct env_timer spec;
	uint64_t restore_index;
	bool restore_begun;
	const struct control_client *backup_client;
	uint32_t backup_chunks;
	struct cds_list_head proposals;
	struct change *change;
	struct image carried;
	struct trial *trial;
	struct upgrade *upgrade;
	struct replica_grid grid;
	struct definition_drift drift;
	struct removal *removal;
	uint64_t uploader;
	bool exporting;
	uint64_t export_pos;
	uint64_t stop_index;
	bool stop_transferred;
	uint32_t described;
};

/**
 * struct monitor - a client that is told what changes
 * @client: connection, NULL for none
 * @seq: number of its request
 */
struct monitor {
	struct control_client *client;
	uint32_t seq;
};

#define VNODED_COUNTERS(X)                                                                         \
	X(calls_full, "calls_full", "Calls refused because too many were in flight.");             \
	X(commands_full, "commands_full",                                                          \
	  "Commands for virtual nodes that were refused because too many were in progress.");      \
	X(absences_unchecked, "absences_unchecked",                                                \
	  "Starts and pauses after which replicas served without a check for their deletion.");    \
	X(transfers_full, "transfers_full",                                                        \
	  "Transfers of service files that were put off because too many were in progress.");      \
	X(monitors_full, "monitors_full", "Monitor requests refused because too many were open."); \
	X(suspected, "machines_suspected", "Times that a machine was suspected.");                 \
	X(failed, "machines_failed", "Times that a machine was declared failed.");                 \
	X(unwatched, "machines_unwatched",                                                         \
	  "Machines not watched because the failure detector's table was full.");                  \
	X(replaced, "members_replaced", "Replicas replaced automatically.");                       \
	X(repaired, "members_repaired",                                                            \
	  "Replicas that had lost data and were copied again on the same machine.")

/**
 * struct vnoded - everything that the daemon has, in the order in which it is made
 */
struct vnoded {
	struct vnoded_config config;
	struct keeper keeper;
	struct env_uv_poll *keeper_watch;
	struct agent agent;
	struct env_uv_async *wake;
	struct store_sqlite *store;
	struct store_log_file *log;
	void *memory;
	struct arena arena;
	struct order *order;
	char control_path[AGENT_PATH_MAX];
	struct dispatcher dispatcher;
	struct control_server *control;
	struct http_server *http;
	struct monitor monitors[VNODED_MONITORS_MAX];
	struct env_timer monitor_timer;
	VNODED_COUNTERS(COUNTER_FIELD);
	struct programs programs;
	struct detector *detector;
	struct vnode_health health;
	struct lifecycle *lifecycle;
	struct files *files;
	char files_dir[AGENT_PATH_MAX];
	struct retry repair;
	struct cds_list_head replicas;
	struct cds_list_head nested;
	struct cds_list_head places;
	uint32_t place_count;
	struct cds_list_head calls;
	struct index by_ticket;
	struct index by_peer_ticket;
	size_t call_bytes;
	uint32_t groups_max;
	struct histogram call_latency;
	bool disk_failed;
	bool stopping;
	struct cds_list_head creates;
	uint32_t create_count;
};

/* --- storage.c ------------------------------------------------------------------------ */

/* The disk does not take what has to be kept: stop behind the present event. */
void vnoded_disk_failed(struct vnoded *d);

/* Open the files and start the order core. Return: 0, also if they are damaged; or -1, logged. */
int storage_begin(struct vnoded *d);

/* Close the replicas and the files. */
void storage_close(struct vnoded *d);

/* Replace the files by empty ones if they are damaged and unused. Return: can a replica be created? */
bool storage_renew(struct vnoded *d);

/* --- repair.c -------------------------------------------------------------------------- */

void repairs_begin(struct vnoded *d);
void repairs_end(struct vnoded *d);

/* Return: false if the message is not about repairs. */
bool repairs_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);

/* The administrator deletes the replica here, so it must not be recreated; or adds it again. */
void repair_forbid(struct vnoded *d, uint64_t group);
void repair_allow(struct vnoded *d, uint64_t group);

/* Why a replica does not count, and what to do; NULL if it counts. */
const char *repair_reason(const struct order_info *info);

/* --- resume.c -------------------------------------------------------------------------- */

void resume_from_client(struct replica *r, struct control_client *client, uint32_t seq);

/* Return: true if the call must not be ordered. Only a response @a without an error is retried. */
bool leader_refuses(struct replica *r, const struct call_request *q, struct wire_vn_answer *a);

/* --- shutdown.c ------------------------------------------------------------------------ */

/* Run the event loop until the replicas have taken snapshots. Return: the exit status. */
int shutdown_snapshots(struct vnoded *d);

/* --- replica.c ------------------------------------------------------------------------- */

/**
 * replica_open() - go on with the replica of a group that is in the log
 * @d: daemon
 * @id: group
 *
 * Return: 0 or a negative errno.
 */
int replica_open(struct vnoded *d, uint64_t id);

/**
 * replica_found() - make a replica of a new group
 * @d: daemon
 * @id: group
 * @tag: of the replica
 * @members: all of them
 * @about: what it will be
 * @revision: of the execution rules that it begins with
 *
 * Return: 0 or a negative errno.
 */
int replica_found(struct vnoded *d, uint64_t id, uint64_t tag, const struct order_members *members,
		  const struct wire_vn_about *about, uint32_t revision);

/**
 * replica_join() - make an empty replica that the leader of a group may fill
 * @d: daemon
 * @id: group
 * @tag: of the replica
 * @name: of the virtual node
 *
 * Return: 0 or a negative errno.
 */
int replica_join(struct vnoded *d, uint64_t id, uint64_t tag, struct bytes name);

/**
 * replica_restore() - make the one replica of a new group, which a backup fills
 * @d: daemon
 * @id: group
 * @name: of the virtual node, as in the backup
 * @from: the backup
 *
 * Return: 0 or a negative errno.
 */
int replica_restore(struct vnoded *d, uint64_t id, struct bytes name,
		    const struct order_backup *from);

/* Stop taking part; for good when @forget. */
void replica_close(struct replica *r, bool forget);

struct replica *replica_by_id(struct vnoded *d, uint64_t id);
struct replica *replica_by_name(struct vnoded *d, struct bytes name);

/* May a replica be here whose name is unknown, because its log is not applied yet or is damaged? */
bool replica_unnamed(struct vnoded *d);

/* Last entry of its log that was applied. */
uint64_t replica_applied(const struct replica *r);

/* Has the leader applied all entries of earlier terms? */
bool replica_current(const struct replica *r);

/* Append an entry that no call waits for. Return: false: not now. */
bool replica_propose(struct replica *r, struct bytes entry, enum order_room room);

/* Has the service started, or does the policy run none here? @failure: why not, or "". */
bool replica_started(const struct replica *r, const char **failure);

/* Return: @out. */
const char *group_format(uint64_t group, char out[GROUP_DIGITS + 1]);

/* Its name, "" while it is not known. */
const char *replica_name(const struct replica *r);

/* --- call.c ---------------------------------------------------------------------------- */

/** enum call_kind - what is asked of a virtual node */
enum call_kind {
	CALL_REQUEST,
	CALL_SESSION,
	CALL_ENTRY,
	CALL_CHANGE,
	/** @CALL_READ: as CALL_REQUEST, but only if the operation changes nothing */
	CALL_READ,
	/** @CALL_EXTENDED: only in vn-call: a CALL_REQUEST with call_request.extended */
	CALL_EXTENDED,
	/** @CALL_PROGRAM: the body of a prog-request */
	CALL_PROGRAM
};

/**
 * struct call_chain - what a call is made below
 * @v: nested calls, the outermost first; the last one is the call itself
 * @n: how many, 0 for a call of a client
 * @ended_before: as of vn-request
 */
struct call_chain {
	struct wire_vh_caller v[WIRE_VH_CALLERS_MAX];
	uint32_t n;
	uint64_t ended_before;
};

/**
 * struct call_request - a call
 * @kind: what is asked
 * @group: group
 * @session: of the client, 0 without
 * @number: in the session
 * @owner: with a session or for a new one, from order_owner()
 * @caller: with a key, from order_caller()
 * @own_key: the gateway made the key, and needs it only until it has sent the reply
 * @operation: of CALL_REQUEST, CALL_READ
 * @args: of these, or the entry
 * @chain: of a nested call
 * @http: encoded vh-http, or empty
 * @extended: @operation and @args alone would not have the meaning of the request
 * @name: of the virtual node if it has no replica here; @group is then 0
 * @only_group: unless 0, the call fails if another group has that name
 */
struct call_request {
	enum call_kind kind;
	uint64_t group;
	uint64_t session;
	uint64_t number;
	uint64_t owner;
	uint16_t caller;
	bool own_key;
	struct bytes operation;
	struct bytes args;
	struct call_chain chain;
	struct bytes http;
	bool extended;
	struct bytes name;
	uint64_t only_group;
};

/* A client asks; it is answered by vctl-reply and ctl-done with number @seq. */
void call_from_client(struct vnoded *d, struct control_client *client, uint32_t seq,
		      const struct call_request *q);

struct call;

/* Told once what became of a call. No other call may be begun from there. */
typedef void (*call_done_fn)(void *ctx, const struct wire_vn_answer *a);

/**
 * call_key_kept() - is a key without a lifetime still there, so that its request may be repeated?
 * @d: daemon
 * @before: last entry that was applied when the request was made
 * @now: last entry that is applied
 */
bool call_key_kept(const struct vnoded *d, uint64_t before, uint64_t now);

/**
 * call_begin() - ask
 * @d: daemon
 * @q: what; its texts are copied
 * @done: called when it has ended
 * @ctx: argument of @done
 *
 * Return: the call, until @done is called; NULL when that has happened already.
 */
struct call *call_begin(struct vnoded *d, const struct call_request *q, call_done_fn done,
			void *ctx);

/* Split the head of an HTTP response off a reply. @head is zeroed if there is none. */
void call_response(uint32_t *error, struct bytes *data, struct wire_vh_response *head);

/* Nobody waits for the call any more. */
void call_cancel(struct call *c);

/* Another vnoded asks; it is answered by vn-answer. */
void call_from_peer(struct vnoded *d, const struct env_peer *from, const struct wire_vn_call *m);

/* Another vnoded answers. */
void call_answered(struct vnoded *d, const struct wire_vn_answer *m);

/* Another vnoded asks whether its call is still being done. */
void call_check(struct vnoded *d, const struct env_peer *from, const struct wire_vn_check *m);

/* A message of another vnoded about long arguments or replies. Return: false when it is none. */
bool call_part_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);

/* The replica here has a reply to a request without a session. */
void call_replied(struct vnoded *d, const struct vnode_answer *a);

/* What a read asks for; false: its client went away. See vnode_ops.read_get. */
bool call_read_get(struct vnoded *d, uint64_t ticket, struct vnode_query *query);

/* The replica here has done a read, or could not. */
void call_read_done(struct vnoded *d, const struct vnode_answer *a);

/* The client of calls went away. */
void calls_of_client_end(struct vnoded *d, struct control_client *client);

/* Another one leads a group: calls that were sent to who led before need not wait for their time. */
void calls_again(struct vnoded *d, uint64_t group);

/* The replica here answers none of the requests any more that it had. */
void calls_lost(struct vnoded *d, uint64_t group);

/* The change of its members that calls wait for here has ended, or another one has to do it. */
void calls_changed(struct vnoded *d, uint64_t group, const struct wire_vn_answer *a);

/* All calls of a group end: it is closed. 0: all calls. */
void calls_end(struct vnoded *d, uint64_t group);

/* --- nested.c -------------------------------------------------------------------------- */

/* A request of a virtual node that is led here calls another one. */
void nested_begin(struct vnoded *d, uint64_t group, const struct vnode_call *c);

/* Count the answer if it belongs to the search for a callee. Return: whether it does. */
bool nested_denied(struct vnoded *d, const struct wire_vn_answer *a);

void nested_end_all(struct vnoded *d);

/* --- place.c --------------------------------------------------------------------------- */

/**
 * struct place - where a virtual node is that has no replica here
 * @node: in the list of all
 * @name: its name
 * @group: its group
 * @member: where the vnodeds of its replicas listen
 * @n: how many
 * @at: the one that is asked: the leader, as far as is known
 * @heard_ns: when each last confirmed that it has a replica, 0 for never
 * @asked_ns: when they were last asked
 * @applied: highest log index that one of them has reported
 */
struct place {
	struct cds_list_head node;
	char name[WIRE_VN_NAME_MAX + 1];
	uint64_t group;
	struct xos_addr member[WIRE_VN_MEMBERS_MAX];
	uint32_t n;
	uint32_t at;
	uint64_t heard_ns[WIRE_VN_MEMBERS_MAX];
	uint64_t asked_ns;
	uint64_t applied;
};

struct peer_set {
	uint32_t n;
	struct xos_addr v[VNODED_PEERS_MAX];
};

void peer_set_add(struct peer_set *set, const struct xos_addr *addr);

/* The other vnodeds that may have a replica of this name. */
void place_peers(struct vnoded *d, struct bytes name, struct peer_set *out);

/* Is the name registered in the grid? */
bool place_registered(struct vnoded *d, struct bytes name);

/* May a replica here that does not know its name yet have this one? */
bool place_uncertain(struct vnoded *d, struct bytes name);

/* Send the location of @r to a vnoded. */
void place_tell(const struct replica *r, const struct xos_addr *to);

/* Can a virtual node have this name? */
bool place_name_valid(struct bytes name);

struct place *place_by_name(struct vnoded *d, struct bytes name);
struct place *place_by_group(struct vnoded *d, uint64_t group);

/*
 * Ask the known vnodeds for a replica. With a @ticket, those without one answer too.
 * Return: the number of queries sent. Without a ticket the registry counts too, as its copy may lag.
 */
uint32_t place_ask(struct vnoded *d, struct bytes name, uint64_t ticket);

/* Set place.at to a member that has confirmed its replica since then. Return: is there one? */
bool place_choose(struct place *p, uint64_t since_ns);

/* Record the voters of a virtual node that has no replica here, or is about to lose it. */
struct place *place_note(struct vnoded *d, struct bytes name, uint64_t group,
			 const struct order_members *members);

/* A message about places. Return: false when it is none. */
bool place_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);

/* It is not there any more, or all are forgotten. */
void place_forget(struct vnoded *d, struct place *p);
void places_end(struct vnoded *d);

/* --- create.c -------------------------------------------------------------------------- */

/**
 * struct create_placement - how the members of a new group were selected
 * @listing: the result
 * @last: a member that does not respond fails the creation
 * @end: called once, possibly at once. With @again, nothing was created and the client has had no
 *	reply, because a machine was drained or has stopped responding after the selection
 * @ctx: its argument
 */
struct create_placement {
	const struct listing *listing;
	bool last;
	void (*end)(void *ctx, bool again);
	void *ctx;
};

/* @placement is borrowed until its end, and NULL if the user named the members. */
void create_from_client(struct vnoded *d, struct control_client *client,
			const struct wire_vctl_create *m, const struct create_placement *placement);

/* A message of another vnoded about a creation. Return: false when it is none. */
bool create_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);

void creates_end(struct vnoded *d);

/* --- member.c -------------------------------------------------------------------------- */

/**
 * change_begin() - change the members; at the leader
 * @r: replica
 * @ticket: of the call, which waits for calls_changed(); 0 for none: it is logged
 * @m: what is asked; the same as the change under way is that one, another is refused
 */
void change_begin(struct replica *r, uint64_t ticket, const struct wire_vn_change *m);

/* Forget the change that is under way. */
void change_abandon(struct replica *r);

/* A message of another vnoded about members. Return: false when it is none. */
bool member_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);

/* --- delete.c -------------------------------------------------------------------------- */

/* Delete all replicas of the virtual node. */
void delete_from_client(struct replica *r, struct control_client *client,
			const struct wire_vctl_delete *m);

/* Erase the local replica, or close it and keep it under the name @keep. Return: is that durable? */
bool delete_replica(struct vnoded *d, uint64_t group, struct bytes keep);

/* The replica here goes otherwise. */
void removal_abandon(struct replica *r);

/* A message of another vnoded about that. Return: false when it is none. */
bool delete_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);

/* --- backup.c -------------------------------------------------------------------------- */

void backup_from_client(struct replica *r, struct control_client *client,
			const struct wire_vctl_backup *m);
void restore_from_client(struct vnoded *d, struct control_client *client,
			 const struct wire_vctl_restore *m);
void restore_chunk_from_client(struct vnoded *d, struct control_client *client,
			       const struct wire_vctl_restore_chunk *m);
void restore_end_from_client(struct vnoded *d, struct control_client *client,
			     const struct wire_vctl_restore_end *m);
void restores_of_client_end(struct vnoded *d, const struct control_client *client);

/* --- advise.c -------------------------------------------------------------------------- */

/* Say which scheduler suits the service, by what its process here has done. */
void advise_client(struct replica *r, struct control_client *client, uint32_t seq);

/* --- trial.c --------------------------------------------------------------------------- */

/* Replay the log since the last snapshot and compare the results, or only load a snapshot. */
enum trial_kind { TRIAL_REPLAY, TRIAL_LOAD };

/* @why is valid until the caller returns to the event loop. @digest is that of files_digest(). */
struct trial_result {
	const char *why;
	uint32_t requests;
	uint64_t bytes;
	uint64_t digest;
};

/*
 * Start or continue the trial @id of @file. It ends when it is no longer polled.
 * Return: 0 if the file has passed, -EINPROGRESS, or -ENOEXEC.
 */
int trial_poll(struct replica *r, uint64_t id, struct bytes file, enum trial_kind kind,
	       struct trial_result *out);

/* The replica writes a snapshot; a piece of it; it is whole, or given up. */
void trial_snapshot_begins(struct replica *r);
void trial_snapshot_piece(struct replica *r, struct bytes msg);
void trial_snapshot_ends(struct replica *r);

/* Nobody waits for it any more. */
void trial_abandon(struct replica *r);

/* --- monitor.c ------------------------------------------------------------------------- */

/* The client gets ctl-event messages until it goes away. */
void monitor_from_client(struct vnoded *d, struct control_client *client, uint32_t seq);
void monitors_of_client_end(struct vnoded *d, struct control_client *client);

/* A replica is deleted; the failure detector has changed its mind. */
void monitor_deleted(const struct replica *r);
void monitor_machine(struct vnoded *d, const struct xos_addr *addr, const char *state);

/* --- detector.c ------------------------------------------------------------------------ */

int detector_begin(struct vnoded *d);
void detector_configure(struct vnoded *d);
void detector_end(struct vnoded *d);

/* The round-trip time to @peer. If it is NULL or shares no group: to the farthest machine that does. */
uint64_t detector_rtt_ns(const struct vnoded *d, const struct xos_addr *peer);

/* Any message is a sign of life. Return: false when it is more than that. */
bool detector_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);

/* SUSPECT_UP also of a machine that is not watched. */
enum suspect_state detector_state(const struct vnoded *d, const struct xos_id *id);

/* --- vctl.c ---------------------------------------------------------------------------- */

extern const struct dispatch_table vctl_table;

/* Without a replica here the call is relayed. */
void vctl_call_named(struct vnoded *d, struct control_client *client, uint32_t seq,
		     struct bytes name, struct call_request *q);
void vctl_closed(void *ctx, struct control_client *client);

/* Return: the local replica, or NULL after refusing the request. */
struct replica *vctl_replica(struct vnoded *d, struct control_client *client, uint32_t seq,
			     struct bytes name);
void vctl_show_replica(struct control_client *client, uint32_t seq, const struct replica *r);

/**
 * enum vctl_route - where a request runs
 * @VCTL_HERE: at this vnoded
 * @VCTL_REPLICA: at any replica
 * @VCTL_LEADER: at the leader, if there is one
 * @VCTL_CURRENT_REPLICA: as @VCTL_REPLICA, once that has applied all that was committed before
 * @VCTL_CURRENT_LEADER: as @VCTL_LEADER, with the same condition
 * @VCTL_AT: at a given vnoded
 */
enum vctl_route {
	VCTL_HERE,
	VCTL_REPLICA,
	VCTL_LEADER,
	VCTL_CURRENT_REPLICA,
	VCTL_CURRENT_LEADER,
	VCTL_AT
};

void vnoded_counters(struct vnoded *d, const struct counter_sink *to);

#endif
