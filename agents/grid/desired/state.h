/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * One version of the grid's desired state: an immutable, sorted list of entries. The store, the
 * agents' files, the control socket and backups all carry the same encoding of it
 * (Documentation/design/desired-state.rst). The service that owns a kind defines its values.
 */
#ifndef _XOS_DESIRED_STATE_H
#define _XOS_DESIRED_STATE_H

#include <stdbool.h>

#include <common/base/bytes.h>

/* Encoded size of all entries. */
#define DESIRED_STATE_MAX   (8UL * 1024 * 1024)
#define DESIRED_KIND_MAX    31
#define DESIRED_NAME_MAX    255
#define DESIRED_VALUE_MAX   (96 * 1024)
/* Changes in one update. */
#define DESIRED_UPDATE_MAX  8192
/* An agent's update is one packet: it has this many changes, and DESIRED_VALUE_MAX bytes in all. */
#define DESIRED_CHANGES_MAX 64
#define DESIRED_DIGEST_LEN  32

/* Only administrators and agents can read the kinds that begin with this. */
#define DESIRED_SECRET	     "secret-"
/* By name: the values of "xosctl secret". */
#define DESIRED_SECRET_VALUE DESIRED_SECRET "value"
/* A restore adds entries of this kind, and never replaces one. */
#define DESIRED_REVOKED	     "revoked"
/* Machines in maintenance, by name. */
#define DESIRED_DRAIN	     "drain"

/* @version is that of the state in which the entry last changed. */
struct desired_entry {
	const char *kind;
	const char *name;
	struct bytes value;
	uint64_t version;
};

/**
 * struct desired_state - one allocation, released with free()
 * @origin: random number drawn at the first update, which tells grids apart
 * @version: number of updates; 0 if no state is known
 * @encoded: the encoding as it is stored; the entries point into it, unless they were migrated
 * @n: number of entries
 * @entries: sorted by kind, then by name
 */
struct desired_state {
	uint64_t origin;
	uint64_t version;
	struct bytes encoded;
	uint32_t n;
	struct desired_entry entries[];
};

/**
 * struct desired_change - sets or removes one entry
 * @kind: its kind
 * @name: its name
 * @value: its new value
 * @remove: remove the entry, if it exists
 * @touch: give the entry a new version even if it has this value already
 * @conditional: the whole update fails unless the entry has the version @expected
 * @expected: 0 if the entry must not exist
 */
struct desired_change {
	const char *kind;
	const char *name;
	struct bytes value;
	bool remove;
	bool touch;
	bool conditional;
	uint64_t expected;
};

/* Settings that agents read from keys of their own. An update can replace them in its transaction. */
enum desired_text_key { DESIRED_RULES, DESIRED_NAMESPACES, DESIRED_TEXTS };

/* The whole update fails unless the key has @old, or lacks a value and @exists is false. */
struct desired_text {
	bool exists;
	struct bytes old;
	struct bytes new;
};

static inline bool desired_text_changes(const struct desired_text *t)
{
	return !bytes_eq(t->old, t->new);
}

/* No bytes are the empty state. Return: 0, -EBADMSG, -EPROTO for a later format, or -ENOMEM. */
[[nodiscard]] int desired_state_decode(struct bytes encoded, struct desired_state **out);

/**
 * desired_state_apply() - make the next version
 * @s: the current one
 * @changes: each for a different entry
 * @n: their number
 * @origin: used if @s is the empty state
 * @out: result
 *
 * An entry that keeps its value keeps its version. If all do, @out is a copy of @s.
 *
 * Return: 0; -EEXIST if a condition does not hold; -EINVAL; -E2BIG; -ENOMEM.
 */
int desired_state_apply(const struct desired_state *s, const struct desired_change *changes,
			uint32_t n, uint64_t origin, struct desired_state **out);

/* Does @c add, remove or give another value to its entry @e, which may be NULL? */
bool desired_change_alters(const struct desired_change *c, const struct desired_entry *e);

/* The same version without the secret kinds. Return: 0 or -ENOMEM. */
int desired_state_public(const struct desired_state *s, struct desired_state **out);

/* Identifies a version and its contents; empty for the empty state. */
struct bytes desired_state_digest(const struct desired_state *s, uint8_t out[DESIRED_DIGEST_LEN]);

/*
 * Should @s replace a copy with this @origin and @version? The state of another grid does so only
 * if it is @fresh from the store.
 */
bool desired_state_supersedes(const struct desired_state *s, bool fresh, uint64_t origin,
			      uint64_t version);

/* Return: the entry, or NULL. */
const struct desired_entry *desired_find(const struct desired_state *s, const char *kind,
					 const char *name);

/* The entry of @kind that follows @previous, the first for NULL, and NULL after the last. */
const struct desired_entry *desired_next(const struct desired_state *s, const char *kind,
					 const struct desired_entry *previous);

#define desired_for_each(e, s, kind)                                             \
	for (const struct desired_entry *(e) = desired_next(s, kind, NULL); (e); \
	     (e) = desired_next(s, kind, e))

#endif
