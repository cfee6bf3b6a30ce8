/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/volume.yaml
 * by scripts/gen.
 *
 * Replicated block volumes of programs. Log entries, and the messages with which a
 * replica copies an image.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_VOLUME_H
#define _XOS_COMMON_WIRE_GENERATED_VOLUME_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Bytes of an extent, the unit of copying. */
#define WIRE_VOL_EXTENT 32768

/* Longest description of what uses a volume, in bytes. */
#define WIRE_VOL_META_MAX 32768

/* Longest label, in bytes. */
#define WIRE_VOL_LABEL_MAX 8192

/* Most bytes of changes in one vol-batch. */
#define WIRE_VOL_BATCH_MAX 524288

#define WIRE_VOL_CHANGE_DATA_LEN_MAX   32768
#define WIRE_VOL_CHANGE_RECORD_LEN_MAX 40

/**
 * struct wire_vol_change - Log entry, or part of a batch or backup
 * @offset: First byte
 * @length: Number of bytes
 * @data: Contents within one extent, or empty for zeros (at most 32768 bytes)
 * @record: In a copy - the extent's log index and checksums (40 bytes)
 * @has_record: is @record there?
 */
struct wire_vol_change {
	uint64_t offset;
	uint32_t length;
	struct bytes data;
	struct bytes record;
	bool has_record;
};

extern const struct wire_set wire_vol_change_set;

#define WIRE_VOL_CONFIG_META_LEN_MAX  32768
#define WIRE_VOL_CONFIG_LABEL_LEN_MAX 8192

/**
 * struct wire_vol_config - Log entry, and the whole snapshot of the log
 * @version: An entry takes effect only if this is the previous version plus 1
 * @size: Bytes of the volume
 * @meta: A prog-spec (at most 32768 bytes)
 * @label: In a snapshot - the vn-spec (at most 8192 bytes)
 * @has_label: is @label there?
 */
struct wire_vol_config {
	uint64_t version;
	uint64_t size;
	struct bytes meta;
	struct bytes label;
	bool has_label;
};

extern const struct wire_set wire_vol_config_set;

/**
 * struct wire_vol_fetch - Requests the extents that have changed
 * @group: Identity of the group
 * @since: The requester has all changes up to this log index
 * @position: First extent to consider
 * @pass: Passes that the requester has completed
 * @until: For a backup - send log entries instead, from since + 1 to this index
 * @extra: The source may send this many further batches without a request
 * @has_until: is @until there?
 * @has_extra: is @extra there?
 */
struct wire_vol_fetch {
	uint64_t group;
	uint64_t since;
	uint64_t position;
	uint32_t pass;
	uint64_t until;
	uint8_t extra;
	bool has_until;
	bool has_extra;
};

extern const struct wire_set wire_vol_fetch_set;

#define WIRE_VOL_BATCH_CHANGES_LEN_MAX 524288

/**
 * struct wire_vol_batch - Changed extents, or log entries
 * @group: Identity of the group
 * @since: As in the request
 * @position: As in the request
 * @next: Position of the next request, or 0 at the end
 * @index: The batch has all changes up to this log index
 * @newest: It has no change after this log index
 * @changes: A sequence of vol-change messages (at most 524288 bytes)
 * @more: The next batch follows without a request
 */
struct wire_vol_batch {
	uint64_t group;
	uint64_t since;
	uint64_t position;
	uint64_t next;
	uint64_t index;
	uint64_t newest;
	struct bytes changes;
	bool more;
};

extern const struct wire_set wire_vol_batch_set;

/* A whole vol-change message is never longer. */
#define WIRE_VOL_CHANGE_SIZE_MAX 32860

extern const struct wire_msg wire_vol_change_msg;

/**
 * wire_vol_change_encode() - append a whole message: Log entry, or part of a batch or
 *   backup
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vol_change_encode(const struct wire_vol_change *m, struct buf *out)
{
	return wire_encode(&wire_vol_change_msg, m, out);
}

/**
 * wire_vol_change_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vol_change_decode(struct bytes in, struct wire_vol_change *m)
{
	return wire_decode(&wire_vol_change_msg, in, m);
}

/**
 * wire_vol_change_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vol_change_body_decode(const struct wire_header *h,
					      struct wire_vol_change *m)
{
	return wire_body_decode(&wire_vol_change_msg, h, m);
}

/* A whole vol-config message is never longer. */
#define WIRE_VOL_CONFIG_SIZE_MAX 41016

extern const struct wire_msg wire_vol_config_msg;

/**
 * wire_vol_config_encode() - append a whole message: Log entry, and the whole snapshot of
 *   the log
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vol_config_encode(const struct wire_vol_config *m, struct buf *out)
{
	return wire_encode(&wire_vol_config_msg, m, out);
}

/**
 * wire_vol_config_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vol_config_decode(struct bytes in, struct wire_vol_config *m)
{
	return wire_decode(&wire_vol_config_msg, in, m);
}

/**
 * wire_vol_config_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vol_config_body_decode(const struct wire_header *h,
					      struct wire_vol_config *m)
{
	return wire_body_decode(&wire_vol_config_msg, h, m);
}

/* A whole vol-fetch message is never longer. */
#define WIRE_VOL_FETCH_SIZE_MAX 89

extern const struct wire_msg wire_vol_fetch_msg;

/**
 * wire_vol_fetch_encode() - append a whole message: Requests the extents that have
 *   changed
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vol_fetch_encode(const struct wire_vol_fetch *m, struct buf *out)
{
	return wire_encode(&wire_vol_fetch_msg, m, out);
}

/**
 * wire_vol_fetch_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vol_fetch_decode(struct bytes in, struct wire_vol_fetch *m)
{
	return wire_decode(&wire_vol_fetch_msg, in, m);
}

/**
 * wire_vol_fetch_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vol_fetch_body_decode(const struct wire_header *h, struct wire_vol_fetch *m)
{
	return wire_body_decode(&wire_vol_fetch_msg, h, m);
}

/* A whole vol-batch message is never longer. */
#define WIRE_VOL_BATCH_SIZE_MAX 524400

extern const struct wire_msg wire_vol_batch_msg;

/**
 * wire_vol_batch_encode() - append a whole message: Changed extents, or log entries
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vol_batch_encode(const struct wire_vol_batch *m, struct buf *out)
{
	return wire_encode(&wire_vol_batch_msg, m, out);
}

/**
 * wire_vol_batch_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vol_batch_decode(struct bytes in, struct wire_vol_batch *m)
{
	return wire_decode(&wire_vol_batch_msg, in, m);
}

/**
 * wire_vol_batch_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vol_batch_body_decode(const struct wire_header *h, struct wire_vol_batch *m)
{
	return wire_body_decode(&wire_vol_batch_msg, h, m);
}

#endif
