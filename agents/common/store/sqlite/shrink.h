/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Gives the free pages of an SQLite database back to the file system. Private to store_sqlite.c. */
#ifndef _XOS_STORE_SHRINK_H
#define _XOS_STORE_SHRINK_H

#include <sqlite3.h>
#include <stdbool.h>
#include <stdint.h>

/* An older file is converted by copying it. One with more data than this waits for the next start. */
#define SHRINK_COPY_MAX (256ULL * 1024 * 1024)

/**
 * struct shrink_size - the size of a database
 * @used: bytes in pages that are in use
 * @free: bytes in free pages
 * @incremental: free pages can be released a few at a time; not so in files of older releases
 */
struct shrink_size {
	uint64_t used;
	uint64_t free;
	bool incremental;
};

/* Return: all zero if the size cannot be read. */
struct shrink_size shrink_measure(sqlite3 *db);

/* Would shrink_step() release enough to be worth its time? @eager: even a little is. */
bool shrink_wanted(const struct shrink_size *size, bool eager);

/* Convert an older file above SHRINK_COPY_MAX if that frees enough. Nothing may be waiting for the database. */
void shrink_convert(sqlite3 *db);

/**
 * struct shrink_pace - keeps shrinking from holding up the writes of the same thread
 * @step_ns: a step releases no further page after this time
 * @next_ns: CLOCK_MONOTONIC before which no step runs
 * @copies_failed: each halves the amount of data for which a copy is tried
 */
struct shrink_pace {
	uint64_t step_ns;
	uint64_t next_ns;
	uint32_t copies_failed;
};

/*
 * Release some pages and empty the write-ahead log. Calls are then ignored for a while, so that steps take a
 * quarter of the time, or two thirds if @eager. A failure leaves the database as it was. Return: false after one.
 */
bool shrink_step(sqlite3 *db, struct shrink_pace *pace, bool eager);

#endif
