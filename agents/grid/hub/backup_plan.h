/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The decisions of a machine that makes scheduled backups: what is due, which backups it retains,
 * and which it deletes for space. A set is the directory of one backup. Times are seconds since 1970.
 */
#ifndef _XOS_HUB_BACKUP_PLAN_H
#define _XOS_HUB_BACKUP_PLAN_H

#include <common/wire/generated/desired.h>

/* A failed backup or upload is repeated after this time, or after the interval if that is shorter. */
constexpr uint64_t BACKUP_RETRY_S = 600;
/* The bounds of backup_reserve(). The lower one is twice what a store keeps free for deletions. */
constexpr uint64_t BACKUP_RESERVE_MIN = 1ULL << 30;
constexpr uint64_t BACKUP_RESERVE_MAX = 8ULL << 30;

/* Intervals are counted from 1970, so the time of day does not drift. */
bool backup_interval_is_done(const struct wire_backup_schedule *s,
			     const struct wire_backup_result *last, uint64_t now_s);
/* For a machine that the schedule chooses. */
bool backup_is_due(const struct wire_backup_schedule *s, const struct wire_backup_result *last,
		   uint64_t now_s);
/* For any machine. */
bool backup_upload_is_due(const struct wire_backup_schedule *s,
			  const struct wire_backup_result *last, uint64_t now_s);

/**
 * struct backup_stored - a set on the machine's disk
 * @time_s: when it began
 * @bytes: the disk space that it takes
 * @every_s: the interval of the schedule that made it; at least 1
 * @keep: the "keep" of that schedule
 * @parts: how many files of keys and virtual nodes it has
 * @complete: it has all of them
 * @has_keys: it has that of the keys
 * @upload_due: it has yet to be copied off the grid
 * @remove: set by the functions below
 */
struct backup_stored {
	uint64_t time_s;
	uint64_t bytes;
	uint64_t every_s;
	uint64_t keep;
	uint32_t parts;
	bool complete;
	bool has_keys;
	bool upload_due;
	bool remove;
};

/* @v has the oldest first. @latest_s is the time of the complete set that was made last, or 0. */
struct backup_sets {
	struct backup_stored *v;
	uint32_t n;
	uint64_t latest_s;
};

/**
 * backup_plan_retention() - mark the sets that a new one makes obsolete
 * @s: the schedule
 * @all: the sets
 * @made: the new one, in @all
 * @timer: no administrator has asked for it
 * @repeated: its interval already had a complete set
 *
 * An incomplete set displaces no complete one. If the timer's retry has saved no more than the
 * attempt before it, @made itself is marked, so that it is not uploaded after every retry.
 */
void backup_plan_retention(const struct wire_backup_schedule *s, struct backup_sets *all,
			   struct backup_stored *made, bool timer, bool repeated);

/* The bytes that backups leave free on a file system of @size bytes that also holds a store. */
uint64_t backup_reserve(uint64_t size);

/* The file system of the sets: @free bytes, of which @reserve are not for backups. */
struct backup_disk {
	uint64_t free;
	uint64_t reserve;
};

/* How many bytes the next set will probably take. */
uint64_t backup_plan_estimate(const struct backup_sets *all);

/**
 * backup_plan_space() - mark the sets to delete, so that @need more bytes fit
 * @all: the sets
 * @disk: their file system
 * @need: 0 only frees the reserve
 *
 * The oldest go first, and those that await their upload last. The last good backup stays: the
 * newest complete set, or without one the newest with keys. If @need cannot be met, only the
 * reserve is freed.
 *
 * Return: how many were marked.
 */
uint32_t backup_plan_space(struct backup_sets *all, struct backup_disk disk, uint64_t need);

/* The same after a file has not fitted, with @expected bytes yet to write. Return: 0 to give up. */
uint32_t backup_plan_more_space(struct backup_sets *all, struct backup_disk disk,
				uint64_t expected);

#endif
