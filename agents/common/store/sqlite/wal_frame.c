// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/sqlite/wal_frame.h>

#include <stdbool.h>
#include <string.h>

#include <common/base/be.h>

/* See "Database File Format", section 4. Both kinds of header end with the running checksum. */
#define LOG_HEADER   32
#define FRAME_HEADER 24
#define FRAME_SUMMED 8
#define SUM_BYTES    8
#define PAGE	     4096
#define FRAME	     (FRAME_HEADER + PAGE)

static inline void sum_add(uint32_t *sum, const uint8_t *data, size_t len, bool swap)
{
	uint32_t word[2];

	for (size_t at = 0; at < len; at += sizeof(word)) {
		memcpy(word, data + at, sizeof(word));
		sum[0] += sum[1] + (swap ? __builtin_bswap32(word[0]) : word[0]);
		sum[1] += sum[0] + (swap ? __builtin_bswap32(word[1]) : word[1]);
	}
}

/* @swap: the log was written on a machine with the other byte order. */
static inline bool frame_valid(const uint8_t *previous_sum, const uint8_t *frame, bool swap)
{
	uint32_t sum[2] = { be32_load(previous_sum), be32_load(previous_sum + 4) };

	sum_add(sum, frame, FRAME_SUMMED, swap);
	sum_add(sum, frame + FRAME_HEADER, PAGE, swap);
	return be64_load(frame + FRAME_HEADER - SUM_BYTES) == ((uint64_t)sum[0] << 32 | sum[1]);
}

int wal_frame_read(const sqlite3_io_methods *plain, sqlite3_file *file, void *data, int len,
		   sqlite3_int64 at)
{
	int before = SUM_BYTES + (at > FRAME ? PAGE : 0), rc;
	uint8_t all[SUM_BYTES + PAGE + FRAME];
	const uint8_t *frame = all + before;

	if (len != PAGE || at % FRAME != LOG_HEADER + FRAME_HEADER)
		return plain->xRead(file, data, len, at);
	rc = plain->xRead(file, all, before + FRAME, at - FRAME_HEADER - before);
	if (rc)
		return rc == SQLITE_IOERR_SHORT_READ ? SQLITE_IOERR_DATA : rc;
	memcpy(data, frame + FRAME_HEADER, PAGE);
	return frame_valid(all, frame, false) || frame_valid(all, frame, true) ? SQLITE_OK :
										 SQLITE_IOERR_DATA;
}
