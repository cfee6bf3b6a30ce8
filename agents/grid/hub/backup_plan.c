// SPDX-License-Identifier: GPL-2.0-or-later
#include "backup_plan.h"

#include <common/base/assert.h>
#include <common/base/minmax.h>

constexpr uint64_t RESERVE_SHARE = 20;

#define for_each_set(set, all) \
	for (struct backup_stored * (set) = (all)->v; (set) < (all)->v + (all)->n; (set)++)

bool backup_interval_is_done(const struct wire_backup_schedule *s,
			     const struct wire_backup_result *last, uint64_t now_s)
{
	return now_s / s->every_s == last->complete / s->every_s;
}

/* The difference wraps around for a time in the future, which thus delays nothing. */
static bool may_retry(const struct wire_backup_schedule *s, uint64_t tried_s, uint64_t now_s)
{
	return tried_s < s->since || now_s - tried_s >= min_u64(s->every_s, BACKUP_RETRY_S);
}

bool backup_is_due(const struct wire_backup_schedule *s, const struct wire_backup_result *last,
		   uint64_t now_s)
{
	if (last->error.len)
		return may_retry(s, last->ended, now_s);
	return !backup_interval_is_done(s, last, now_s) || last->complete < s->since;
}

bool backup_upload_is_due(const struct wire_backup_schedule *s,
			  const struct wire_backup_result *last, uint64_t now_s)
{
	return s->upload.len && (last->uploads_due || last->upload_error.len) &&
	       may_retry(s, last->upload_ended, now_s);
}

/* --- retention ----------------------------------------------------------------------------- */

static bool same_interval(const struct backup_stored *a, const struct backup_stored *b)
{
	return a->every_s == b->every_s && a->time_s / a->every_s == b->time_s / b->every_s;
}

/*
 * The newest "keep" complete sets stay, and the first of each interval for as long as the schedule
 * that made it would have kept it. Neither extra backups nor a new schedule can therefore displace
 * the backups of earlier days.
 */
static void expire_complete(const struct wire_backup_schedule *s, struct backup_sets *all,
			    const struct backup_stored *made)
{
	const struct backup_stored *previous = nullptr;
	uint32_t newer = 0;

	for_each_set(set, all) newer += set->complete;
	for_each_set(set, all)
	{
		/* This wraps around for a set from the future, which is thus not spared. */
		uint64_t age = made->time_s / set->every_s - set->time_s / set->every_s;
		bool first = !previous || !same_interval(previous, set);
		bool superseded = !age && set->every_s == s->every_s && set->keep == s->keep;

		if (!set->complete)
			continue;
		previous = set;
		/* The new set counts as the newest even if the clock has been set back. */
		set->remove = --newer + (set > made) >= s->keep && set != made &&
			      (!first || superseded || age >= set->keep);
	}
}

static bool is_as_good(const struct backup_stored *a, const struct backup_stored *b)
{
	return a->complete || (a->parts >= b->parts && a->has_keys >= b->has_keys);
}

static bool incomplete_is_obsolete(const struct wire_backup_schedule *s,
				   const struct backup_sets *all, const struct backup_stored *old,
				   const struct backup_stored *made)
{
	uint32_t newer = 0;

	for_each_set(set, all)
	{
		if (set == old || (set < old && set != made))
			continue;
		if (same_interval(set, old) && is_as_good(set, old))
			return true;
		newer += set->has_keys >= old->has_keys;
	}
	return newer >= s->keep;
}

static bool adds_nothing(const struct wire_backup_schedule *s, const struct backup_sets *all,
			 const struct backup_stored *made)
{
	for_each_set(set, all)
	{
		if (set != made && !set->complete && set->time_s >= s->since &&
		    same_interval(set, made) && is_as_good(set, made))
			return true;
	}
	return false;
}

void backup_plan_retention(const struct wire_backup_schedule *s, struct backup_sets *all,
			   struct backup_stored *made, bool timer, bool repeated)
{
	if (timer && !made->complete && adds_nothing(s, all, made)) {
		made->remove = true;
		return;
	}
	/* The timer deletes old backups once in an interval, however often the schedule changes. */
	if (made->complete && !(timer && repeated))
		expire_complete(s, all, made);
	for_each_set(set, all)
	{
		if (!set->complete && set != made)
			set->remove = incomplete_is_obsolete(s, all, set, made);
		xassert(!set->remove || !set->complete || made->complete);
	}
	xassert(!made->remove);
}

/* --- space --------------------------------------------------------------------------------- */

uint64_t backup_reserve(uint64_t size)
{
	uint64_t share = max_u64(size / RESERVE_SHARE, BACKUP_RESERVE_MIN);

	return min_u64(min_u64(share, BACKUP_RESERVE_MAX), size / 2);
}

/* After the clock has been set back, the set that was made last is not the one with the last name. */
static bool is_last_good(const struct backup_sets *all, const struct backup_stored *set)
{
	if (set->complete && set->time_s == all->latest_s)
		return true;
	for_each_set(other, all)
	{
		if (set->complete ? other > set && other->complete :
				    other->complete || (other > set && other->has_keys))
			return false;
	}
	return set->complete || set->has_keys;
}

uint64_t backup_plan_estimate(const struct backup_sets *all)
{
	uint64_t bytes = 0;

	for_each_set(set, all)
	{
		if (is_last_good(all, set) || set == all->v + all->n - 1)
			bytes = max_u64(bytes, set->bytes);
	}
	return bytes;
}

static uint64_t above_reserve(struct backup_disk disk, uint64_t freed)
{
	return disk.free + freed - min_u64(disk.free + freed, disk.reserve);
}

/* The space for a new set if all sets but the last good ones were deleted. */
static uint64_t attainable(const struct backup_sets *all, struct backup_disk disk)
{
	uint64_t freed = 0;

	for_each_set(set, all) freed += is_last_good(all, set) ? 0 : set->bytes;
	return above_reserve(disk, freed);
}

uint32_t backup_plan_space(struct backup_sets *all, struct backup_disk disk, uint64_t need)
{
	uint64_t wanted = disk.reserve + (need <= attainable(all, disk) ? need : 0);
	uint32_t marked = 0;

	for (int upload_due = 0; upload_due < 2; upload_due++) {
		for_each_set(set, all)
		{
			if (disk.free >= wanted || set->upload_due != upload_due ||
			    is_last_good(all, set))
				continue;
			set->remove = true;
			disk.free += set->bytes;
			marked++;
		}
	}
	return marked;
}

/* Each attempt gets half as much again, so that a large file is written only a few times. */
uint32_t backup_plan_more_space(struct backup_sets *all, struct backup_disk disk, uint64_t expected)
{
	uint64_t had = above_reserve(disk, 0), more = had + had / 2 + 1;

	return backup_plan_space(all, disk,
				 max_u64(expected, min_u64(more, attainable(all, disk))));
}
