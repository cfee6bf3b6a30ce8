/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Virtual nodes that run an unmodified program: what the rest of vnoded uses. */
#ifndef _XOS_VNODE_PROGRAM_PROGRAM_H
#define _XOS_VNODE_PROGRAM_PROGRAM_H

#include <common/base/counter.h>
#include <common/daemon/control.h>
#include <grid/desired/desired.h>
#include <common/wire/generated/program.h>
#include <common/wire/generated/vnode.h>
#include <vnode/volume/volume.h>

#define PROGRAM_ADMINS_ONLY "only administrators may manage programs; run the command as root"
#define PROGRAM_NOT_A_SERVICE \
	"this virtual node runs a program, not a service; see 'xosctl vnode status'"

struct call_request;
struct program;
struct replica;
struct vnoded;

#define PROGRAM_COUNTERS(X)                                                                       \
	X(starts, "program_starts", "Times that a program was started on this machine.");         \
	X(failures, "program_failures",                                                           \
	  "Times that a program could not start, ended unexpectedly or failed its check.");       \
	X(execs_full, "program_execs_full",                                                       \
	  "Commands of \"vnode exec\" refused because too many ran beside one program.");         \
	X(start_timeouts, "program_start_timeouts",                                               \
	  "Starts of programs that missed their deadline.");                                      \
	X(changes_undone, "program_changes_undone",                                               \
	  "Changes of programs that did not start and were undone.");                             \
	X(abandoned, "program_creations_undone",                                                  \
	  "Times that this machine began to delete a new program that was unfinished or did not " \
	  "start.");                                                                              \
	X(claims_refused, "program_claims_refused",                                               \
	  "Times that this machine refused a program a port, memory or CPUs.");                   \
	X(images_full, "program_images_full",                                                     \
	  "Container images refused because those of one program would exceed their limit.");     \
	X(connections, "program_connections",                                                     \
	  "Connections accepted from the clients of programs.");                                  \
	X(connections_full, "program_connections_full",                                           \
	  "Connections refused because a program's gateway had too many.");                       \
	X(connections_unserved, "program_connections_unserved",                                   \
	  "Connections reset because the program did not serve in time.");                        \
	X(requests, "program_requests", "HTTP requests received for programs.");                  \
	X(requests_retried, "program_requests_retried",                                           \
	  "Times that a safe HTTP request was sent to a program again.");                         \
	X(requests_unknown, "program_requests_unknown",                                           \
	  "HTTP requests that got 502 because their outcome is unknown.");                        \
	X(lookups_failed, "program_lookups_failed",                                               \
	  "DNS queries of programs that failed, or were dropped because too many were waiting."); \
	X(names_full, "program_names_full",                                                       \
	  "DNS queries refused because one program had resolved too many others.");               \
	X(accept_failed, "program_accept_failed",                                                 \
	  "Failures to accept a program's client, for lack of descriptors or memory.")

#define PROGRAM_RUNNER_COUNTERS(X)                                                             \
	X(dirty_waits, "program_dirty_waits",                                                  \
	  "Times that xos-runner held up the writers of a file because a volume had too much " \
	  "unsynced data (before Linux 6.2).");                                                \
	X(lease_kills, "program_lease_kills",                                                  \
	  "Programs killed because they stayed frozen without a lease for too long.");         \
	X(memory_kills, "program_memory_kills",                                                \
	  "Programs that ended because they ran out of memory.");                              \
	X(scratch_full, "program_scratch_full",                                                \
	  "Programs whose files outside the volume filled their share of memory.");            \
	X(stop_timeouts, "program_stop_timeouts",                                              \
	  "Programs killed at the deadline of a planned stop.");                               \
	X(uplink_failures, "program_uplink_failures",                                          \
	  "Programs restarted because xos-uplink ended or hung.")

/**
 * struct program_stats - counters of all programs
 * @runner: limits that xos-runner has reported
 */
struct program_stats {
	PROGRAM_COUNTERS(COUNTER_FIELD);
	struct {
		PROGRAM_RUNNER_COUNTERS(COUNTER_FIELD);
	} runner;
};

/* What the programs of one vnoded share. */
struct programs {
	struct program_stats stats;
	struct volume_stats volumes;
	struct relay *relay;
	bool warn_flusher;
	/* Changes the entry of a vip; no other change begins before @vip_next_ns. */
	struct desired_update vip_update;
	uint64_t vip_next_ns;
	/* The same for a claim. */
	struct desired_update claim_update;
	uint64_t claim_next_ns;
	/* The same for the trial of a secret. */
	struct desired_update secret_update;
	uint64_t secret_next_ns;
};

/* After the keeper has forked, before the first thread starts and root is given up. */
void programs_prepare(struct vnoded *d);

/* Why this machine hosts no programs, or NULL if it does. */
const char *programs_refusal(const struct vnoded *d);
/* Why it cannot take a replica of @group, or of a new program with this @claim; NULL if it can. */
const char *programs_admit(const struct vnoded *d, uint64_t group, struct bytes claim);

/* Return: false if the message is not about programs. */
bool programs_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);

void programs_control(struct vnoded *d, struct control_client *client,
		      const struct wire_prog_request *m);

/* Maintain the vips and claims of programs in the desired state, and report their problems. */
void programs_poll(struct vnoded *d);

/* Is this first log entry, or this first chunk of a snapshot, that of a program? */
bool program_recognize(struct bytes data);

/* Set &replica.program from such data. Return: false: not now; the log is resumed later. */
bool program_open(struct replica *r, struct bytes data);
void program_close(struct replica *r, bool forget);

/* The callbacks members, restore_data and installable of a replica's log. */
void program_members_changed(void *replica, const struct order_members *members, uint64_t index);
bool program_restore(struct replica *r, struct bytes snapshot);
bool program_installable(void *replica, uint64_t index, struct bytes snapshot,
			 const struct env_peer *leader);

/* Its other events go to the volume. */
struct volume *program_volume(const struct program *p);

/* At the leader of any virtual node. Return: false if the call is for its service. */
bool program_answers(struct replica *r, const struct call_request *q, struct wire_vn_answer *a);

/* As order_transfer(), but requests finish and the program exits first. */
enum order_status program_transfer(struct program *p, uint64_t tag);

/* The same for any replica. */
enum order_status replica_transfer(struct replica *r, uint64_t tag);

/* Delete a replica that is not open, and its image. Return: as order_group_drop(). */
enum order_status replica_drop(struct vnoded *d, uint64_t id);

/* Its definition; NULL while it has none. */
const struct wire_prog_spec *program_spec(const struct program *p);
/*
 * At the primary: is it a new program whose volume stays unfinished, or that has not started? The
 * caller then deletes it, so it accepts no definition for a while.
 */
bool program_give_up(struct program *p);

/* Does it have processes here? */
bool program_active(const struct program *p);
/* vnoded began to stop @elapsed_ns ago. Have the processes and HTTP requests here ended? */
bool program_stopped(struct program *p, uint64_t elapsed_ns);
/* How long its processes here may take to exit. */
uint64_t program_stop_ns(const struct program *p);
/* Does it accept connections here? */
bool program_serving(const struct program *p);
/* Why it could not run here, or "". */
const char *program_obstacle(const struct program *p);
/* How often this vnoded has started the program. */
uint64_t program_starts(const struct program *p);
/* Return: NULL, or why this replica does not do its part; @cause has details. */
const char *program_fault(const struct program *p, const char **cause);
const char *program_state_name(const struct program *p);
/* What is wrong here and what to do, or "". Valid until the next call. */
const char *program_problem(const struct program *p);

#endif
