/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Who changed what. A record commits with its changes, as an entry of the desired state (retention.h). */
#ifndef _XOS_DESIRED_HISTORY_H
#define _XOS_DESIRED_HISTORY_H

#include <common/base/counter.h>
#include <common/wire/generated/desired.h>
#include <grid/desired/state.h>

/* By version: a history-record. */
#define HISTORY_KIND DESIRED_SECRET "history"

constexpr size_t HISTORY_NAME_SIZE = 21;

/* The name of the record of @version. Return: @out. */
const char *history_name(uint64_t version, char out[HISTORY_NAME_SIZE]);

/*
 * Make the record @r, with @changes to @s ahead of its own. @out is zeroed at first, and its data
 * is for free(). It stays empty if there is nothing to record. Return: 0, -EFBIG or -ENOMEM.
 */
int history_encode(const struct desired_state *s, const struct desired_change *changes, uint32_t n,
		   struct wire_history_record r, struct buf *out);

/* False if a restore has copied @e from another version. */
bool history_is_record(const struct desired_entry *e);
/* Return: false if @e is malformed, or is no record. */
[[nodiscard]] bool history_decode(const struct desired_entry *e, struct wire_history_record *out);

/* Find the last change of an entry in @r. *@out is unchanged if there is none. */
bool history_find(const struct wire_history_record *r, const char *kind, const char *name,
		  struct wire_history_change *out);
/* The same in the recent records; all zero if there is none. */
struct wire_history_change history_latest(const struct desired_state *s, const char *kind,
					  const char *name);

/* The word for a kind of entry in messages. */
const char *history_label(const char *kind);
/* "added", "changed" or "removed". */
const char *history_verb(bool before, bool after);

#endif
