/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Who changed what. A record is an entry of the desired state, and commits with its changes. */
#ifndef _XOS_DESIRED_HISTORY_H
#define _XOS_DESIRED_HISTORY_H

#include <common/base/counter.h>
#include <common/wire/generated/desired.h>
#include <grid/desired/state.h>

#define HISTORY_KIND	    DESIRED_SECRET "history"
/* Records in the history of the grid; the oldest ones are removed. */
#define HISTORY_RECORDS_MAX 256
/* Their total size. The latest record is kept even if it is larger. */
#define HISTORY_BYTES_MAX   (512 * 1024)

/*
 * As desired_state_apply(), and record the changes together with those in @author, unless that is
 * NULL. *@out is NULL if there is nothing to commit.
 */
int history_apply(const struct desired_state *s, const struct desired_change *changes, uint32_t n,
		  uint64_t origin, const struct wire_history_record *author,
		  struct desired_state **out);

#define HISTORY_COUNTERS(X)           \
	X(dropped, "history_dropped", \
	  "Records of the history that updates through this node removed because of its limits.")

struct history_counters {
	HISTORY_COUNTERS(COUNTER_FIELD);
};

/* The number of records of @s that @next lacks. */
uint32_t history_dropped(const struct desired_state *s, const struct desired_state *next);

/* The latest recorded change of an entry; all zero if there is none. */
struct wire_history_change history_latest(const struct desired_state *s, const char *kind,
					  const char *name);

/* Return: false if @e is malformed, or was copied from another version by a restore. */
[[nodiscard]] bool history_decode(const struct desired_entry *e, struct wire_history_record *out);

/* The word for a kind of entry in messages. */
const char *history_label(const char *kind);
/* "added", "changed" or "removed". */
const char *history_verb(bool before, bool after);
/* Name the first changes, without their values. Return: @out. */
const char *history_summary(const struct wire_history_record *r, char *out, size_t size);

#endif
