// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The walk of ring/clean.c finds the records of format 1, also those that a restore brings back.
 * One transaction converts a record with all its keys and counts it. Its version and attributes stay,
 * so the change log gets no entry. The result is a record as release 0.4.0 writes it.
 */
#include <directory/migrate/record1.h>

#include <directory/dir_priv.h>

int record1_convert(struct dir_writer *w, uint32_t i)
{
	struct bytes old = w->record[i]->value;
	struct wire_dir_record m;

	if (!old.len || wire_dir_record_decode(old, &m) || !record1_is(&m))
		return -ESRCH;
	m.counted = true;
	/* A record that is too long for the flag stays as it is, until it expires within 7 days. */
	if (apply_store(w, w->member[i], &m))
		return -ESRCH;
	return 0;
}
