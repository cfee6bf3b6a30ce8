/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Segments of the append log: files of one size, written in full once, so that
 * a sync of a record never has to sync metadata. A segment is made as the file
 * "spare"; it is named after its first record when its turn comes, and becomes
 * the spare again when its records are no longer needed.
 *
 *	0 u32 magic "XOSL"	16 u32 crc32c of the 16 bytes before
 *	4 u32 format		20 u64 salt
 *	8 u64 first		28 u32 crc32c of the 28 bytes before
 *	SEGMENT_HDR: records (record.h)
 *
 * All numbers are big-endian. The salt is that of the records, a new one each time that the file
 * is used, as behind them lies what was written before.
 *
 * A segment gets its name only after all records before @first are synced.
 */
#ifndef _XOS_STORE_SEGMENT_H
#define _XOS_STORE_SEGMENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <common/base/buf.h>
#include <common/base/bytes.h>

/* One block for the header, so that no write of a record touches it. */
#define SEGMENT_HDR	 4096
/* What is written begins and ends where a block does. */
#define SEGMENT_BLOCK	 4096
#define SEGMENT_NAME_MAX 32

/**
 * struct segment - an open segment
 * @fd: its file, -1: none
 * @first: number of its first record
 * @salt: of its records
 * @at: offset of the next write, of a block
 * @size: bytes of the file
 */
struct segment {
	int fd;
	uint64_t first;
	uint64_t salt;
	uint64_t at;
	uint64_t size;
};

/**
 * segment_name() - name of the segment that begins with a record
 * @first: number of that record
 * @name: result, SEGMENT_NAME_MAX bytes
 */
void segment_name(uint64_t first, char *name);

/**
 * segment_first() - number of the first record of the segment of this name
 * @name: name of a file
 * @first: result
 *
 * Return: false when it is not the name of a segment.
 */
bool segment_first(const char *name, uint64_t *first);

/**
 * struct segment_spare - the next spare segment, while it is being made
 * @fd: its file, -1: none is begun
 * @at: so many bytes are written
 */
struct segment_spare {
	int fd;
	uint64_t at;
};

/**
 * segment_spare_make() - write more of the file "spare" when there is none
 * @s: what has been done so far
 * @dir: descriptor of the folder
 * @size: bytes of a segment
 * @most: bytes that are written now; a sync that comes next waits for them
 *
 * Return: 0: there is a spare; -EAGAIN: it is not complete; or another negative errno: -ENOSPC. Nothing
 * is left behind then.
 */
int segment_spare_make(struct segment_spare *s, int dir, uint64_t size, uint64_t most);

/**
 * segment_spare_drop() - forget what is being made
 * @s: what has been done so far, maybe nothing
 * @dir: descriptor of the folder
 */
void segment_spare_drop(struct segment_spare *s, int dir);

/* Write and sync the header of the file @fd. Return: 0 or a negative errno. */
[[nodiscard]] int segment_header_write(int fd, uint64_t first, uint64_t salt);

/**
 * segment_begin() - turn the spare, which there is, into a segment, synced
 * @dir: descriptor of the folder
 * @size: bytes of a segment
 * @first: number of its first record
 * @s: result
 *
 * Return: 0 or a negative errno.
 */
[[nodiscard]] int segment_begin(int dir, uint64_t size, uint64_t first, struct segment *s);

/**
 * segment_open() - open a segment
 * @dir: descriptor of the folder
 * @first: number of its first record
 * @s: result; @s->at is behind the header
 *
 * Return: 0, -EBADMSG when the header is damaged, -EPROTO when it is of
 * another format, or a negative errno of open(2) or read(2).
 */
int segment_open(int dir, uint64_t first, struct segment *s);

/**
 * segment_read() - all bytes behind the header
 * @s: segment
 * @out: result, to be freed by the caller
 *
 * Return: 0, -ENOMEM, or a negative errno of read(2).
 */
int segment_read(const struct segment *s, struct bytes *out);

/**
 * segment_direct() - write past the page cache from now on, where the file system can
 * @s: segment; not for segment_resume()
 */
void segment_direct(struct segment *s);

/**
 * segment_write() - write at @s->at; not synced
 * @s: segment; @s->at moves on by whole blocks
 * @out: bytes, which fit; their memory begins at a block and has room for one more. Those
 *	of the last block stay in it if that is not full, for it is written again with what follows
 *
 * Return: 0 or a negative errno of write(2).
 */
[[nodiscard]] int segment_write(struct segment *s, struct buf *out);

/**
 * segment_resume() - write again what the segment has, and zeros behind it; not synced
 * @s: segment; @s->at is then as segment_write() would leave it
 * @records: all of them
 *
 * Return: 0 or a negative errno of write(2).
 */
[[nodiscard]] int segment_resume(struct segment *s, struct bytes records);

/**
 * segment_erase() - write zeros up to the end of the segment; not synced
 * @s: segment, before segment_direct()
 * @from: offset of the first
 *
 * Return: 0 or a negative errno of write(2).
 */
[[nodiscard]] int segment_erase(const struct segment *s, uint64_t from);

/**
 * segment_on_disk() - check that the disk itself, not only the page cache, has the records
 * @s: segment, before segment_direct()
 * @records: all of them
 *
 * Return: true if they are durable.
 */
bool segment_on_disk(const struct segment *s, struct bytes records);

/**
 * segment_retire() - a segment is no longer needed: it becomes the spare, or goes
 * @dir: descriptor of the folder
 * @first: number of its first record
 * @keep: make it the spare
 *
 * Return: 0 or a negative errno.
 */
[[nodiscard]] int segment_retire(int dir, uint64_t first, bool keep);

/**
 * segment_close() - close the file
 * @s: segment, closed or not
 */
void segment_close(struct segment *s);

#endif
