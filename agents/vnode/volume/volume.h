/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * One replica of a block volume on a replicated log. The primary's writes are log entries, and each
 * replica applies the committed ones to its image. Pure: files are reached through volume_ops.
 * Documentation/design/programs.rst has the invariants.
 */
#ifndef _XOS_VOLUME_VOLUME_H
#define _XOS_VOLUME_VOLUME_H

#include <common/base/counter.h>
#include <common/wire/generated/volume.h>
#include <vnode/order/order.h>

#define VOLUME_BLOCK	   4096
#define VOLUME_EXTENT	   WIRE_VOL_EXTENT
#define VOLUME_SIZE_MAX	   (4ULL << 40)
/* The annex is a second range of blocks, outside the device. It holds container images. */
#define VOLUME_ANNEX	   VOLUME_SIZE_MAX
#define VOLUME_ANNEX_MAX   (256ULL << 30)
/* Bytes that one log entry discards. */
#define VOLUME_DISCARD_MAX (8U << 20)
/* Writes that the primary has accepted and not applied; further ones wait. */
#define VOLUME_PENDING_MAX 256
/* Bad blocks that a replica repairs at once; further ones wait. */
#define VOLUME_REPAIRS_MAX 128

struct volume;

/* The image is a file of blocks, and a table with a log index and checksums for each extent. */
enum volume_file { VOLUME_DATA, VOLUME_TABLE, VOLUME_FILES };

/* Stored, big-endian. A record of zeros describes an extent that was never written. */
struct extent_record {
	uint8_t index[8];
	uint8_t sum[VOLUME_EXTENT / VOLUME_BLOCK][4];
};

/**
 * struct volume_ops - the owner of a volume; errors are negative errnos
 * @read: read from a file; what was never written is zero
 * @write: write to it. -ENOSPC is retried
 * @discard: zero a range of VOLUME_DATA
 * @sync: make both files durable, then store @base durably, then call volume_synced()
 * @changed: the state may have changed, and calls that returned -EAGAIN may succeed
 * @hole: return how many bytes of VOLUME_DATA from @offset on are certainly unallocated
 */
struct volume_ops {
	int (*read)(void *ctx, enum volume_file file, uint64_t offset, void *out, size_t len);
	int (*write)(void *ctx, enum volume_file file, uint64_t offset, struct bytes data);
	int (*discard)(void *ctx, uint64_t offset, uint64_t len);
	void (*sync)(void *ctx, uint64_t base);
	void (*changed)(void *ctx);
	uint64_t (*hole)(void *ctx, uint64_t offset);
};

#define VOLUME_COUNTERS(X)                                                                 \
	X(written_bytes, "volume_written_bytes",                                           \
	  "Bytes that log entries wrote to the images of volumes.");                       \
	X(copied_bytes, "volume_copied_bytes",                                             \
	  "Bytes of volumes copied from a leader to catch up.");                           \
	X(write_waits, "volume_write_waits",                                               \
	  "Times that a write to a volume waited for the log or for a copy.");             \
	X(checkpoints, "volume_checkpoints",                                               \
	  "Checkpoints of volumes, after which the log is trimmed.");                      \
	X(bad_blocks, "volume_bad_blocks",                                                 \
	  "Blocks of volumes that failed their checksum or were unreadable.");             \
	X(repaired_blocks, "volume_repaired_blocks",                                       \
	  "Bad blocks of volumes that were replaced from another replica.");               \
	X(repair_waits, "volume_repair_waits",                                             \
	  "Reads of bad blocks that waited because too many others were being repaired."); \
	X(lease_lapses, "volume_lease_lapses",                                             \
	  "Leases of programs that were renewed only after their end, which froze the program.")

struct volume_stats {
	VOLUME_COUNTERS(COUNTER_FIELD);
};

/**
 * struct volume_setup - what a volume is made of
 * @env: environment
 * @group: its log, whose callbacks the owner passes on
 * @ops: functions of the owner
 * @ctx: their argument
 * @stats: where to count
 * @label: copied into each snapshot
 * @base: from the last completed &volume_ops.sync; 0 for a new image
 * @table_bytes: length of VOLUME_TABLE without the annex
 * @annex_table_bytes: length of its part for the annex
 */
struct volume_setup {
	struct env *env;
	struct order_group *group;
	const struct volume_ops *ops;
	void *ctx;
	struct volume_stats *stats;
	struct bytes label;
	uint64_t base;
	uint64_t table_bytes;
	uint64_t annex_table_bytes;
};

/**
 * struct volume_state - what the owner may read
 * @config: latest configuration; version 0 before the first
 * @term: term in which this replica is the primary, or 0
 * @full: the image cannot be written for lack of space
 * @copying: the image is being copied from the leader
 * @lost_blocks: bad blocks that no replica has replaced in time
 */
struct volume_state {
	struct wire_vol_config config;
	uint64_t term;
	bool full;
	bool copying;
	uint32_t lost_blocks;
};

size_t volume_memory_size(void);
/* @memory is zeroed. */
struct volume *volume_open(void *memory, const struct volume_setup *setup);
void volume_close(struct volume *v);
const struct volume_state *volume_state(const struct volume *v);

/* Events of struct order_service. */
bool volume_apply(struct volume *v, const struct order_entry *e);
void volume_restore(struct volume *v, uint64_t index, const struct wire_vol_config *snapshot);
bool volume_installable(struct volume *v, uint64_t index, const struct env_peer *leader);
void volume_role_changed(struct volume *v);
void volume_checkpoint(struct volume *v);

void volume_synced(struct volume *v, int err);
void volume_recv_fetch(struct volume *v, const struct env_peer *from,
		       const struct wire_vol_fetch *m);
void volume_recv_batch(struct volume *v, const struct env_peer *from,
		       const struct wire_vol_batch *m);
void volume_recv_block(struct volume *v, const struct env_peer *from,
		       const struct wire_vol_block *m);

/* Request the lease. Return: true if the program may start; otherwise call again later. */
bool volume_lease_acquire(struct volume *v);
/* The program has ended, so a successor need not wait. */
void volume_lease_release(struct volume *v);
/* The program must be frozen from this time on. &volume_ops.changed follows each renewal. */
uint64_t volume_lease_end(const struct volume *v);
/* Is it certain that no successor of the primary of @term has started? */
bool volume_leased(const struct volume *v, uint64_t term);

/*
 * The block device of the primary of @term. Ranges are whole blocks. Each function returns 0,
 * -EAGAIN (call again after &volume_ops.changed), -ESTALE (that term is over), -EINVAL or -EIO.
 * volume_flush() succeeds when all accepted writes are committed.
 */
int volume_read(struct volume *v, uint64_t term, uint64_t offset, void *out, size_t len);
[[nodiscard]] int volume_write(struct volume *v, uint64_t term,
			       const struct wire_vol_change *change);
[[nodiscard]] int volume_flush(struct volume *v, uint64_t term);

/* Read committed blocks of the annex, in any role. */
int volume_annex_read(struct volume *v, uint64_t offset, void *out, size_t len);
/* Is there data in VOLUME_DISCARD_MAX aligned bytes? Return: 1, 0, -ENXIO after the end, or -EIO. */
int volume_annex_used(struct volume *v, uint64_t offset);
/* The log has written this range, which begins an extent. Repair the extents that have no record. */
void volume_expect(struct volume *v, uint64_t offset, uint64_t len);

/* Propose a configuration; the state shows whether it took effect. Return: as volume_write(). */
int volume_configure(struct volume *v, const struct wire_vol_config *config);

/**
 * volume_fetch() - read changes for a copy or a backup
 * @v: any replica
 * @m: request
 * @bytes_max: limit of the changes; more than one extent, at most WIRE_VOL_BATCH_MAX
 * @out: result, valid until the next call
 *
 * Return: 0, -ERANGE if the log does not have the requested entries, -EAGAIN while a block is
 * being repaired or the replica lags, or -EIO.
 */
int volume_fetch(struct volume *v, const struct wire_vol_fetch *m, size_t bytes_max,
		 struct wire_vol_batch *out);

/* Remove the first vol-change from @changes. Return: false if there is no valid one. */
bool volume_change_next(struct bytes *changes, struct wire_vol_change *out);

static inline bool volume_is_zero(struct bytes data)
{
	return !data.len || (!data.data[0] && !memcmp(data.data, data.data + 1, data.len - 1));
}

#endif
