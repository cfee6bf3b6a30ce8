/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reading a roster-detail, for the console and for xosctl. */
#ifndef _XOS_ROSTER_DETAIL_H
#define _XOS_ROSTER_DETAIL_H

#include <common/base/be.h>
#include <common/base/histogram.h>
#include <common/daemon/problem.h>
#include <common/wire/generated/overlay.h>

/* Thresholds at which a disk and a certificate need attention. */
#define DETAIL_DISK_LOW_PERCENT 10
#define DETAIL_EXPIRY_DAYS	30

/* Iterate over a node's problems; *@pos starts at 0. */
static inline bool detail_problem_next(const struct wire_roster_detail *d, size_t *pos,
				       struct problem *out)
{
	/* Positions from here on are in the second list. */
	const size_t more = WIRE_RING_DESCRIBE_ANSWER_DETAIL_LEN_MAX + 1;
	struct wire_roster_problem p;

	if (*pos >= more || !wire_roster_problem_list_next(&d->problems, pos, &p)) {
		size_t at = *pos >= more ? *pos - more : 0;

		if (!wire_roster_problem_list_next(&d->more_problems, &at, &p))
			return false;
		*pos = more + at;
	}
	*out = (struct problem){ p.has_agent ? p.agent : bytes_str("xosd"), p.name, p.text,
				 p.critical };
	return true;
}

/* Does an encoded detail, which may be empty, have a critical problem of xosd? */
static inline bool detail_is_failing(struct bytes encoded)
{
	struct wire_roster_detail d;
	struct problem p;
	size_t pos = 0;

	if (!encoded.len || wire_set_decode(&wire_roster_detail_set, encoded, &d))
		return false;
	while (detail_problem_next(&d, &pos, &p)) {
		if (p.critical && bytes_eq(p.agent, bytes_str("xosd")))
			return true;
	}
	return false;
}

/* The count of bucket @i of a packed histogram, modulo 2^32. */
static inline uint32_t detail_bucket(struct bytes packed, size_t i)
{
	return packed.len >= 4 * (i + 1) ? be32_load(packed.data + 4 * i) : 0;
}

static inline bool detail_disk_low(const struct wire_roster_detail *d)
{
	return d->disk_free < d->disk_size / 100 * DETAIL_DISK_LOW_PERCENT;
}

/* Whole days until the first certificate of the node's chain expires. */
static inline long detail_days_left(const struct wire_roster_detail *d, int64_t now_s)
{
	return (long)((int64_t)(d->expires / 86400) - now_s / 86400);
}

#endif
