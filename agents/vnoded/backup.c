// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Backups: the newest snapshot of the log, chunk by chunk as xosctl asks for
 * them, and a new virtual node of one replica that begins with one.
 */
#include "vnoded.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/daemon/log.h>
#include <vnode/lifecycle/names.h>
#include <vnoded/service/files.h>

#include "restored_placement.h"

static struct wire_vctl_backed backed_of(const struct order_backup *b)
{
	return (struct wire_vctl_backed){ .snapshot = b->snapshot,
					  .index = b->index,
					  .term = b->term,
					  .time_ns = b->time_ns,
					  .chunks = b->chunks,
					  .crc = b->crc,
					  .entries = b->entries,
					  .has_entries = b->entries != 0 };
}

/*
 * Where another replica leads this one may be behind. Without a leader it is
 * all that can be had.
 */
void backup_from_client(struct replica *r, struct control_client *client,
			const struct wire_vctl_backup *m)
{
	static uint8_t room[WIRE_VCTL_CHUNK_MAX + 1024];
	struct buf b = buf_of(room, sizeof(room));
	struct wire_vctl_chunk out = { .seq = m->seq };
	struct order_backup about = { .snapshot = 0 };
	struct order_member leader;
	struct order_info info;
	bool known = order_leader(r->group, &leader);
	enum order_status status;

	if (known && r->role != ORDER_LEADER && !m->here) {
		control_done(
			client, m->seq, -EAGAIN,
			"another replica leads; try again, or run the command there (see 'xosctl vnode show all')");
		return;
	}
	out.stopped = vnode_host_state(r->core) == VNODE_HOST_BROKEN;
	/* Without a leader the latest requests never become final, which a snapshot waits for. */
	if (m->fresh && !out.stopped && !known && !m->here)
		vnode_finalize(r->core);
	if (m->fresh && !out.stopped)
		vnode_snapshot_wanted(r->core);
	status = order_backup_chunk(r->group, m->number, m->log, &about, &out.chunk);
	if (status == ORDER_CLOSED) {
		control_done(client, m->seq, -EIO, "the snapshot of the replica here is damaged");
		return;
	}
	order_group_info(r->group, &info);
	out.backed = backed_of(&about);
	out.applied = info.applied;
	out.alone = !known;
	out.making = info.making;
	out.replaying = m->fresh && vnode_host_lags(r->core);
	if (wire_vctl_chunk_encode(&out, &b))
		control_done(client, m->seq, -EMSGSIZE, "a chunk of the snapshot is too long");
	else if (!control_send(client, buf_bytes(&b)))
		control_done(client, m->seq, 0, NULL);
}

/* A restore that waits for its name. */
struct restore {
	struct vnoded *d;
	struct control_client *client;
	uint32_t seq;
	struct order_backup from;
	struct name_claim claim;
};

static void restore_end(struct restore *x, int err, const char *why)
{
	if (err)
		control_done(x->client, x->seq, err, "%s", why);
	name_claim_end(&x->claim, err != 0);
	control_client_put(x->client);
	free(x);
}

static int restore_create(struct restore *x)
{
	const struct listing *l = &x->claim.listing;
	struct replica *r;
	int err;

	if (!control_client_open(x->client))
		return -ECONNRESET;
	err = storage_renew(x->d) ? replica_restore(x->d, l->group, bytes_str(l->name), &x->from) :
				    -EIO;
	if (err)
		return err;
	r = replica_by_id(x->d, l->group);
	r->grid.unregistered = true;
	r->grid.restored.replicas = l->replicas;
	memcpy(r->grid.restored.where, l->where, sizeof(l->where));
	r->backup_client = x->client;
	r->backup_chunks = x->from.chunks + x->from.entries;
	CONTROL_SAY(x->client, x->seq, vctl_restored, .group = l->group);
	control_done(x->client, x->seq, 0, NULL);
	return 0;
}

static void placement_saved(void *ctx, int err, const char *reason)
{
	struct restore *x = ctx;

	if (err) {
		restore_end(x, err, "cannot write to the data directory of vnoded");
		return;
	}
	err = restore_create(x);
	if (err)
		restored_placement_remove(x->d, x->claim.listing.group);
	restore_end(x, err,
		    "cannot create the replica: groups-max is reached, or the backup is invalid");
}

static void restore_claimed(void *ctx, int err, const char *why)
{
	struct restore *x = ctx;

	if (err)
		restore_end(x, err, why);
	else
		restored_placement_save(x->d, &x->claim.listing, placement_saved, x);
}

void restore_from_client(struct vnoded *d, struct control_client *client,
			 const struct wire_vctl_restore *m)
{
	int err = m->service.len ? files_prepare(d, m->service, NULL) : 0;
	struct restore *x;
	struct listing *l;

	if (err) {
		control_done(client, m->seq, err, "%s", files_explain(d, m->service, err));
		return;
	}
	x = lifecycle_full(d, &d->lifecycle->claims) ? NULL : calloc(1, sizeof(*x));
	if (!x) {
		control_done(client, m->seq, -EBUSY,
			     "too many commands are in progress; try again");
		return;
	}
	x->d = d;
	x->client = control_client_get(client);
	x->seq = m->seq;
	x->from = (struct order_backup){ .snapshot = m->backed.snapshot,
					 .index = m->backed.index,
					 .term = m->backed.term,
					 .time_ns = m->backed.time_ns,
					 .chunks = m->backed.chunks,
					 .crc = m->backed.crc,
					 .entries = m->backed.entries };
	l = &x->claim.listing;
	string_set(l->name, sizeof(l->name), m->name);
	string_set(l->where, sizeof(l->where), m->where);
	l->group = env_random(vnoded_env(d)) | 1;
	l->replicas = m->replicas;
	l->moving = m->where.len != 0;
	l->members[l->n++].addr = *vnoded_addr(d);
	x->claim.recovery = true;
	x->claim.done = restore_claimed;
	x->claim.ctx = x;
	name_claim(d, &x->claim);
}

static void restore_done(struct control_client *client, uint32_t seq, enum order_status status)
{
	if (status == ORDER_OK)
		control_done(client, seq, 0, NULL);
	else if (status == ORDER_BUSY)
		control_done(client, seq, -EAGAIN, "not yet");
	else if (status == ORDER_TOO_LARGE)
		control_done(client, seq, -EFBIG,
			     "the log in the backup does not fit; raise log-scale");
	else
		control_done(client, seq, -EBADMSG,
			     "the data does not match the backup's checksum");
}

/* Return: NULL after refusing the request. */
static struct replica *restored_replica(struct vnoded *d, struct control_client *client,
					uint32_t seq, uint64_t group)
{
	struct replica *r = replica_by_id(d, group);

	if (!r)
		control_done(client, seq, -EIDRM,
			     "the virtual node was deleted while it was being restored");
	return r;
}

/* The permission "place" was checked when this client started the restore. */
void restore_chunk_from_client(struct vnoded *d, struct control_client *client,
			       const struct wire_vctl_restore_chunk *m)
{
	struct replica *r = restored_replica(d, client, m->seq, m->group);
	enum order_status status;

	if (!r)
		return;
	if (r->backup_client != client) {
		control_done(client, m->seq, -EPERM,
			     "this client has no restore of that virtual node in progress");
		return;
	}
	status = order_restore_chunk(r->group, m->number, m->chunk);
	if (status == ORDER_OK && m->number + 1 == r->backup_chunks)
		r->backup_client = NULL;
	restore_done(client, m->seq, status);
}

/* A replica with a part of a backup can neither start nor be saved, but would occupy the name. */
void restores_of_client_end(struct vnoded *d, const struct control_client *client)
{
	struct replica *r, *next;

	cds_list_for_each_entry_safe(r, next, &d->replicas, node) {
		if (r->backup_client != client)
			continue;
		log_say(ENV_WARN, "%s: discarding an interrupted restore", replica_name(r));
		replica_close(r, true);
	}
}

/* There when the log has given all to the container. */
void restore_end_from_client(struct vnoded *d, struct control_client *client,
			     const struct wire_vctl_restore_end *m)
{
	struct replica *r = restored_replica(d, client, m->seq, m->group);
	enum order_status status;

	if (!r)
		return;
	status = order_restored(r->group);
	if (status == ORDER_OK && r->role != ORDER_LEADER)
		status = ORDER_BUSY;
	restore_done(client, m->seq, status);
}
