/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reading the history, with its archives. */
#ifndef _XOS_XOSCTL_GRIDFILE_HISTORY_H
#define _XOS_XOSCTL_GRIDFILE_HISTORY_H

#include <grid/desired/history.h>

/* Consecutive records, the latest first, in scratch memory. */
struct history {
	struct history_version {
		uint64_t version;
		struct wire_history_record record;
	} *v;
	uint32_t n;
};

/*
 * Read the records of @s until there are @count, or all that follow the version @since. The result
 * may have more. Return: an exit status; after an error, @out has the later records.
 */
int history_read(const struct desired_state *s, uint64_t since, uint32_t count,
		 struct history *out);

#endif
