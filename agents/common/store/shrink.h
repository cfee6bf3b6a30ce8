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

/*
 * Release a bounded number of pages and empty the write-ahead log. @opening: nothing waits for the
 * database, so the work need not be bounded. A failure leaves the database as it was.
 * Return: false after one.
 */
bool shrink_step(sqlite3 *db, bool opening);

#endif
