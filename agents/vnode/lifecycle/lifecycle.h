/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What keeps a virtual node named, placed and reachable. None of it depends on the container. */
#ifndef _XOS_VNODED_LIFECYCLE_H
#define _XOS_VNODED_LIFECYCLE_H

#include <grid/desired/desired.h>
#include <common/wire/generated/deploy.h>
#include <vnoded/vnoded.h>

#include "core/listing.h"

/* Forwarded commands in each direction, and selections; further ones are refused. */
#define LIFECYCLE_COMMANDS_MAX 64

/**
 * struct absence - the check for deletions after a start or a pause; private to absence.c
 * @present_ns: when vnoded was last seen running; 0 at its start
 * @until_ns: the check ends then; 0 without a check
 * @behind: the copy of the desired state has not been confirmed since the last absence
 * @read: progress of @update
 * @update: reads the version of the store's desired state
 */
struct absence {
	uint64_t present_ns;
	uint64_t until_ns;
	bool behind;
	enum { ABSENCE_UNREAD, ABSENCE_READING, ABSENCE_READ } read;
	struct desired_update update;
};

/**
 * struct definitions - private to definitions.c
 * @update: one runs at a time
 * @next_ns: nothing is compared before then
 * @orphans: of the entries whose virtual nodes do not exist
 */
struct definitions {
	struct desired_update update;
	uint64_t next_ns;
	struct definition_drift orphans;
};

/**
 * struct lifecycle - the operations in progress
 * @surveys: see survey.h
 * @claims: see names.h
 * @releases: see names.h
 * @selections: see selection.h
 * @placings: "vnode place" commands
 * @forwarded: commands that another vnoded executes, or that wait for a replica here
 * @accepted: commands of other vnodeds
 * @trash: see trash.h
 * @undeletions: "vnode undelete" and "vnode purge" commands
 * @reconciler: see core/reconcile.h
 * @contest: its claim
 * @absence: see absence.c
 * @definitions: see definitions.c
 * @watch: reports whether a drained machine can stop
 * @timer: polls the replicas
 */
struct lifecycle {
	struct cds_list_head surveys;
	struct cds_list_head claims;
	struct cds_list_head releases;
	struct cds_list_head selections;
	struct cds_list_head placings;
	struct cds_list_head forwarded;
	struct cds_list_head accepted;
	struct cds_list_head trash;
	struct cds_list_head undeletions;
	struct reconciler *reconciler;
	struct name_claim *contest;
	struct absence absence;
	struct definitions definitions;
	struct desired_watch watch;
	struct env_timer timer;
};

static inline struct env *vnoded_env(const struct vnoded *d)
{
	return env_uv_env(d->agent.env);
}

static inline uint64_t vnoded_now(const struct vnoded *d)
{
	return env_now(vnoded_env(d));
}

static inline const struct xos_addr *vnoded_addr(const struct vnoded *d)
{
	return &env_uv_self(d->agent.env)->addr;
}

void vnoded_send(struct vnoded *d, const struct xos_addr *to, const struct wire_msg *type,
		 const void *m);

#define VNODED_SEND(d, to, msg, ...) \
	vnoded_send(d, to, &wire_##msg##_msg, &(struct wire_##msg){ __VA_ARGS__ })

/* Return: 0, or -1 after logging the reason. */
int lifecycle_begin(struct vnoded *d);
/* After the replicas are closed, and before the control server is. */
void lifecycle_end(struct vnoded *d);
bool lifecycle_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);

/* Does @list have LIFECYCLE_COMMANDS_MAX entries? Counts the refusal. */
bool lifecycle_full(struct vnoded *d, const struct cds_list_head *list);

/* --- retire.c --------------------------------------------------------------------------- */

/* May close the replica. */
void retire_poll(struct replica *r);
bool retire_recv(struct vnoded *d, const struct wire_header *h);

/* --- undelete.c ------------------------------------------------------------------------- */

void lifecycle_list_deleted(struct vnoded *d, struct control_client *client,
			    const struct wire_deploy_list_deleted *m);
void lifecycle_undelete(struct vnoded *d, struct control_client *client,
			const struct wire_deploy_undelete *m);
bool undelete_recv(struct vnoded *d, const struct wire_header *h);
void undeletions_end(struct vnoded *d);

/* --- absence.c -------------------------------------------------------------------------- */

void absence_poll(struct vnoded *d);
/* Must @r delay its responses, because its virtual node may have been deleted? */
bool absence_holds(struct replica *r);

/* --- definitions.c ---------------------------------------------------------------------- */

void definitions_poll(struct vnoded *d);

/* --- drain.c ---------------------------------------------------------------------------- */

void drain_poll(struct replica *r);
void drain_forget(struct replica *r);
/* See &desired_watch.busy; @ctx is the daemon. */
bool drain_busy(void *ctx, char why[DESIRED_BUSY_MAX]);

/* --- forward.c -------------------------------------------------------------------------- */

/* See &dispatch_table.enqueue; @ctx is the daemon. */
void forward_request(void *ctx, struct control_client *client, const struct dispatch_row *row,
		     struct bytes msg);
bool forward_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);
/* The vnoded for which @client stands, or NULL for a client of this machine. */
const struct xos_addr *forward_origin(struct vnoded *d, const struct control_client *client);
void forwards_end(struct vnoded *d);

/* --- commands.c ------------------------------------------------------------------------- */

void lifecycle_place(struct vnoded *d, struct control_client *client,
		     const struct wire_deploy_place *m);
void lifecycle_describe(struct vnoded *d, struct control_client *client,
			const struct wire_deploy_describe *m);
void lifecycle_list(struct vnoded *d, struct control_client *client,
		    const struct wire_deploy_list *m);
/* After selections_end(). */
void placings_end(struct vnoded *d);

#endif
