/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The grid's desired state, through xosd. Each function reports its error and returns an exit status. */
#ifndef _XOS_XOSCTL_DESIRED_H
#define _XOS_XOSCTL_DESIRED_H

#include <grid/desired/state.h>

#include "scratch.h"

/**
 * struct update - one transaction; zeroed at first, and filled in scratch memory
 * @v: changes of entries
 * @n: their number
 * @texts: see acl_rules_in() and dir_stage_removal(). @old has no data until a text was read
 * @restored: the values come from a backup, so xosd does not validate them
 * @unrecorded: the history does not show the change of the rules
 * @final: a changed entry is an error even inside retry(), which then repeats only for the texts
 */
struct update {
	struct desired_change *v;
	uint32_t n;
	struct desired_text texts[DESIRED_TEXTS];
	bool restored;
	bool unrecorded;
	bool final;
};

static inline bool update_is_empty(const struct update *u)
{
	return !u->n && !desired_text_changes(&u->texts[DESIRED_RULES]) &&
	       !desired_text_changes(&u->texts[DESIRED_NAMESPACES]);
}

/* Add @c to @u, on the condition that its entry is still as in @seen. */
void update_replace(struct update *u, const struct desired_state *seen, struct desired_change c);
/* Apply all of @u or nothing; for administrators. @version may be NULL. May return conflict(). */
[[nodiscard]] int desired_commit(const struct update *u, uint64_t *version);

/* The latest version, for free(). If the store is unavailable, xosd's copy and a warning. */
int desired_read(struct desired_state **out);
/* As desired_read(), but *@out is unchanged if the user is no operator. */
int desired_read_if_allowed(struct desired_state **out);
/* As desired_read(), for administrators only, and an error if the store is unavailable. */
int desired_read_fresh(struct desired_state **out);
/* Prints nothing. Return: false also if this user may not find out. */
bool desired_store_is_down(void);
/* As desired_read_fresh(), in scratch memory. */
int desired_read_latest(const struct desired_state **out);

/* Fail unless this machine can read the desired state from the store now. */
int desired_check_store(void);

/* After desired_read(): has the store confirmed that version? */
bool desired_was_fresh(void);
/* The name of this machine, after desired_read(). */
const char *desired_local_machine(void);

/* As desired_commit(), for entries alone. */
[[nodiscard]] int desired_write(const struct desired_change *changes, uint32_t n,
				uint64_t *version);
/* As desired_write(), for @changes that were derived from @seen: each entry must still be as it is there. */
[[nodiscard]] int desired_replace(const struct desired_state *seen, struct desired_change *changes,
				  uint32_t n, uint64_t *version);
/*
 * As desired_write(), but losing against another update sets @lost, and an unknown outcome sets
 * @timed_out. Each is an error only if its pointer is NULL.
 */
[[nodiscard]] int desired_try_write(const struct desired_change *changes, uint32_t n,
				    uint64_t *version, bool *lost, bool *timed_out);

/*
 * Wait a few seconds until every reachable agent has applied @version. A warning on standard error
 * names the machines and agents that have not; they are no error.
 */
int desired_await(uint64_t version);

/* The same wait without warnings. Return: true if every member has saved @version. */
bool desired_everywhere(uint64_t version);

#endif
