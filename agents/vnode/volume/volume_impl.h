/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_VOLUME_VOLUME_IMPL_H
#define _XOS_VOLUME_VOLUME_IMPL_H

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/minmax.h>
#include <common/base/mutant.h>
#include <vnode/order/external.h>
#include <vnode/order/timing.h>
#include <vnode/volume/volume.h>

/* Extents whose records are read at once. */
#define REGION_EXTENTS 1024
#define ANNEX_EXTENT   (VOLUME_ANNEX / VOLUME_EXTENT)
#define REGION_SLOTS   4096
/* Further batches for one request of a distant replica. They fill half of a send queue. */
#define EXTRA_BATCHES  3

/**
 * struct volume_image - see extents.c
 * @index: each block has contents that it had at this log index or a later one
 * @base: the same after a power cut
 * @syncing: the base that is being stored, plus 1; 0 for none
 * @exact: no block is ahead of the applied entries or torn, so the checksums hold
 * @extents: records in the table
 * @gap: there are none from this extent to the annex
 * @zero_sum: CRC of a block of zeros
 * @recent_from: @recent covers the changes after this index
 * @recent: last change of the regions that share a slot
 */
struct volume_image {
	uint64_t index;
	uint64_t base;
	uint64_t syncing;
	bool exact;
	uint64_t extents;
	uint64_t gap;
	uint32_t zero_sum;
	uint64_t recent_from;
	uint64_t recent[REGION_SLOTS];
};

/* The primary's writes that are not applied yet, a ring in log order. */
struct volume_pending {
	struct pending_write {
		uint64_t index;
		uint64_t offset;
		uint64_t end;
	} v[VOLUME_PENDING_MAX];
	uint32_t head;
	uint32_t tail;
};

/**
 * struct volume_copy - a pass over the leader's image; see copy.c
 * @request: the next or outstanding one
 * @resend_ns: when to send it
 * @resends: requests of this pass that timed out
 * @index: lowest index among the batches so far
 * @unsynced: bytes written since the last sync
 */
struct volume_copy {
	struct wire_vol_fetch request;
	uint64_t resend_ns;
	uint32_t resends;
	uint64_t index;
	uint64_t unsynced;
};

/* Until @until_ns, the primary accepts only @credit writes, so that a copy converges. */
struct volume_throttle {
	uint64_t until_ns;
	uint32_t credit;
};

/**
 * struct volume_lease - the lease of the current term; see lease.c
 * @not_before_ns: a predecessor's program may run until then
 * @acquired: this replica's program may run
 * @ms: the length that this primary has committed, or 0
 * @proposal: log index of its newest record until that is applied, or 0
 * @confirmed_ns: no successor was elected before then
 * @round: of heartbeats, which will confirm @round_ns
 * @round_ns: a time before that round
 */
struct volume_lease {
	uint64_t not_before_ns;
	bool acquired;
	uint32_t ms;
	uint64_t proposal;
	uint64_t confirmed_ns;
	uint64_t round;
	uint64_t round_ns;
};

/* Bad blocks, oldest first. Reads no longer wait for one that is @lost. */
struct volume_repair {
	struct bad_block {
		uint64_t offset;
		uint64_t found_ns;
		uint64_t resend_ns;
		bool lost;
	} v[VOLUME_REPAIRS_MAX];
	uint32_t n;
};

struct volume {
	struct volume_setup io;
	struct volume_state state;
	struct volume_image image;
	struct volume_pending pending;
	struct volume_copy copy;
	struct volume_throttle throttle;
	struct volume_lease lease;
	struct volume_repair repair;
	/* Index of the snapshot that waits for the image to be synced, or 0. */
	uint64_t checkpoint;
	uint64_t checkpoint_version;
	/* Completes when everything that was committed before is applied. */
	struct order_op catch_up;
	uint64_t catch_up_ns;
	bool catching_up;
	const char *damage;
	uint64_t scrub_extent;
	uint64_t scrub_ns;
	struct env_timer tick;
	struct env_timer notify;
	uint8_t meta[WIRE_VOL_META_MAX];
	uint8_t label[WIRE_VOL_LABEL_MAX];
	struct extent_record region[REGION_EXTENTS];
	uint8_t extent[VOLUME_EXTENT];
	uint8_t batch[WIRE_VOL_BATCH_MAX];
	uint8_t message[WIRE_VOL_BATCH_SIZE_MAX];
};

static inline bool extent_in_gap(const struct volume_image *image, uint64_t extent)
{
	return extent >= image->gap && extent < ANNEX_EXTENT;
}

/* volume.c */
struct bytes volume_encode(struct volume *v, const struct wire_msg *type, const void *m);
void volume_notify(struct volume *v);
void volume_sync(struct volume *v);
void volume_cancel_catch_up(struct volume *v);
/* Exclude the replica at the next tick, so that it is rebuilt. Return: -EIO. */
int volume_damaged(struct volume *v, const char *why);

/* extents.c; errors are -ENOSPC or -EIO */
bool extents_valid(const struct wire_vol_change *c);
int extents_apply(struct volume *v, const struct wire_vol_change *c, uint64_t index);
[[nodiscard]] int extents_install(struct volume *v, const struct wire_vol_change *c);
/* Also -EAGAIN, while a block is being repaired. */
int extents_read(struct volume *v, uint64_t offset, uint8_t *out, size_t len);
bool extents_matches(const struct volume *v, struct extent_record *r, uint64_t offset,
		     const uint8_t *block);
/* Read one block into &volume.extent, and its record. Starts no repair. */
bool extents_intact(struct volume *v, uint64_t offset, struct extent_record *r);
/* Read the records from extent @first to the end of its region. Return: their number. */
int extents_load_region(struct volume *v, uint64_t first);
/* Has @extent ever been written? @hole_end carries over between rising extents, and begins at 0. */
bool extents_written(struct volume *v, uint64_t extent, const struct extent_record *r,
		     uint64_t *hole_end);
void extents_scrub(struct volume *v);

/* lease.c. The replica has become the primary through a read index that began at @read_ns. */
void lease_begin(struct volume *v, uint64_t read_ns);
void lease_applied(struct volume *v, uint64_t index, uint32_t ms);
void lease_tick(struct volume *v);

/* repair.c. Return: -EAGAIN, or -EIO if the reader is not to wait. */
int repair_begin(struct volume *v, uint64_t offset);
/* The same for a block of a copy, whose repair waits until the image is exact. */
void repair_queue(struct volume *v, uint64_t offset);
void repair_tick(struct volume *v);
/* Does an entry in (@after, @until] change the block? Return: @unknown if the log lacks one. */
bool repair_log_changes(struct volume *v, uint64_t offset, uint64_t after, uint64_t until,
			bool unknown);

/* primary.c */
void primary_applied(struct volume *v, uint64_t index);

#endif
