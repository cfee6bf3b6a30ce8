/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Backups of a replicated log: reading a group's snapshot, and creating a group from one. */
#ifndef _XOS_ORDER_BACKUP_H
#define _XOS_ORDER_BACKUP_H

#include <vnode/order/order.h>

/**
 * struct order_backup - a snapshot outside of its group
 * @snapshot: identity, 0 for none
 * @index: last entry that it covers
 * @term: its term
 * @time_ns: its time
 * @chunks: how many
 * @crc: CRC-32C of all chunks
 * @entries: committed log entries after the snapshot; each is a further chunk
 */
struct order_backup {
	uint64_t snapshot;
	uint64_t index;
	uint64_t term;
	uint64_t time_ns;
	uint32_t chunks;
	uint32_t crc;
	uint32_t entries;
};

/**
 * order_backup_chunk() - a chunk of the newest snapshot, or an entry after it
 * @g: group, at any member, also without a leader
 * @number: which, from 0
 * @log: include the committed entries
 * @about: the snapshot; another one than before: begin again
 * @chunk: the bytes, valid until the next call into the order core
 *
 * Return: ORDER_OK; ORDER_BAD it has no such chunk (@about is set); ORDER_BUSY the snapshot is
 * not durable yet, or there is none and @log is false; ORDER_CLOSED it is damaged.
 */
enum order_status order_backup_chunk(struct order_group *g, uint32_t number, bool log,
				     struct order_backup *about, struct bytes *chunk);

/**
 * order_group_restore() - a new group with one replica, which begins with a snapshot
 * @o: object
 * @id: its identity, drawn at random
 * @self: this node, its address, and a tag drawn at random
 * @from: the snapshot; order_restore_chunk() brings its chunks
 * @service: callbacks, must stay
 * @ctx: their argument
 * @out: the group
 *
 * It is empty until all chunks are there; after a crash before that it stays so, and is
 * to be deleted.
 *
 * Return: as order_group_create().
 */
enum order_status order_group_restore(struct order *o, uint64_t id, const struct order_member *self,
				      const struct order_backup *from,
				      const struct order_service *service, void *ctx,
				      struct order_group **out);

/**
 * order_restore_chunk() - the next chunk
 * @g: group of order_group_restore()
 * @number: which; one that was brought already does no harm
 * @chunk: the bytes, copied
 *
 * Return: ORDER_OK; ORDER_BUSY try again; ORDER_BAD it is not the next one, or of another
 * snapshot; ORDER_TOO_LARGE the entries exceed the log; ORDER_CLOSED nothing is restored.
 */
enum order_status order_restore_chunk(struct order_group *g, uint32_t number, struct bytes chunk);

/**
 * order_restored() - is the new group there?
 * @g: group of order_group_restore()
 *
 * Return: ORDER_OK the service has it; ORDER_BUSY not yet; ORDER_BAD the chunks are not
 * what the snapshot was; ORDER_CLOSED.
 */
enum order_status order_restored(const struct order_group *g);

/* A group of order_group_next() that is not open, for order_group_info() and order_force_alone(). */
struct order_group *order_group_stored(struct order *o, uint64_t id);

/**
 * order_force_alone() - make this replica the only member, without a quorum
 * @g: group that is not open; no other member may ever reach it again
 * @addr: address of this node
 *
 * Its whole log will be committed, because the lost leader may have acknowledged any of it.
 *
 * Return: ORDER_OK; ORDER_BAD the replica is empty or damaged; ORDER_BUSY its log is full.
 */
enum order_status order_force_alone(struct order_group *g, const struct xos_addr *addr);

/* Are the logs of all groups durable? */
bool order_durable(const struct order *o);

#endif
