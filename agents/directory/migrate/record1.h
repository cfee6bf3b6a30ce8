/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A record of format 1 is one that release 0.1.0 stored with the backend ring. It lacks the flag
 * "counted", its key in the expiry index, and its copy under 'k' (index.c). The head of its namespace
 * does not count it.
 */
#ifndef _XOS_DIRECTORY_MIGRATE_RECORD1_H
#define _XOS_DIRECTORY_MIGRATE_RECORD1_H

#include <directory/record.h>

struct dir_writer;

static inline bool record1_is(const struct wire_dir_record *m)
{
	return !m->counted;
}

/*
 * Must the record stay until it expires, although the grid lacks its namespace? A backup of release
 * 0.1.0 has no namespaces, so the administrator adds them after the restore.
 */
static inline bool record1_awaits_namespace(const struct wire_dir_record *m)
{
	return record1_is(m);
}

/* Start the writes of change @i, a WRITE_MIGRATE. Return: 0, or -ESRCH if there is nothing to convert. */
int record1_convert(struct dir_writer *w, uint32_t i);

#endif
