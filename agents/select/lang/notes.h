/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Warnings about a query that was probably misread. Each node that evaluates the query sets
 * flags for its tests and attributes. The flags of all nodes are combined with OR, and the
 * origin turns them into text.
 */
#ifndef _XOS_SELECT_NOTES_H
#define _XOS_SELECT_NOTES_H

#include <select/lang/query.h>

/* Tests and attributes of a query that can get a warning; later ones get none. */
#define NOTES_MAX      32
/* Bytes of the flags in a message, and of all warnings of a query with their NUL. */
#define NOTES_WIRE_MAX (2 * NOTES_MAX)
#define NOTES_TEXT_MAX 1024

/**
 * enum note - what was observed on at least one machine or record; part of the wire format
 * @NOTE_CHECKED: the query was evaluated
 * @NOTE_PRESENT: the attribute exists
 * @NOTE_HIT: the value or pattern matched
 * @NOTE_TYPED: the types of attribute and value agree
 * @NOTE_AS_TEXT: they differ, and the spellings were compared
 * @NOTE_MISMATCH: the test is unknown although its attributes exist
 * @NOTE_AMBIGUOUS: the result would differ if decimals were read as versions
 * @NOTE_CASE: it would match if case were ignored
 * @NOTE_PART: it would match as a substring or as a glob pattern
 * @NOTE_SHORT: a sort key is an untyped decimal with one digit after the point
 * @NOTE_LONG: a sort key is an untyped decimal or version with more
 * @NOTE_BARE: the attribute has a unit, and the value is a small number without one
 * @NOTE_WITHIN: the value of "==" is one word of the attribute, or the start of its version
 * @NOTE_UNDECIDED: only in the first element, for the whole query: see query_undecided()
 * @NOTE_FORM: in element 5 * K + F: sort key K of a match has the form F (enum form in notes.c)
 */
enum note {
	NOTE_CHECKED = 1 << 0,
	NOTE_PRESENT = 1 << 2,
	NOTE_HIT = 1 << 3,
	NOTE_TYPED = 1 << 4,
	NOTE_AS_TEXT = 1 << 5,
	NOTE_MISMATCH = 1 << 6,
	NOTE_AMBIGUOUS = 1 << 7,
	NOTE_CASE = 1 << 8,
	NOTE_PART = 1 << 9,
	NOTE_SHORT = 1 << 10,
	NOTE_LONG = 1 << 11,
	NOTE_BARE = 1 << 12,
	NOTE_WITHIN = 1 << 13,
	NOTE_UNDECIDED = 1 << 14,
	NOTE_FORM = 1 << 15,
};

/**
 * struct query_notes - flags of a query
 * @v: enum note, for each test and attribute in the order of the query's nodes, then for
 *	"spread", "same", "take" and "show"
 */
struct query_notes {
	uint16_t v[NOTES_MAX];
};

/**
 * struct notes_context - what the text of warnings is made from
 * @text: text of the query
 * @noun: "machine" or "record"
 * @known: attributes whose names may be suggested
 * @exhaustive: the query did not end early, so an attribute that was not seen is worth a warning
 */
struct notes_context {
	struct bytes text;
	const char *noun;
	const struct attr_set *known;
	bool exhaustive;
};

/*
 * Refuse a selection that names a built-in dynamic attribute but has no "where", so that no machine
 * would see it. @known are the static attributes. Return: 0 or -EINVAL.
 */
[[nodiscard]] int notes_check_static(const struct query *q, struct bytes text,
				     const struct attr_set *known, struct query_error *err);

/* Add the flags for one machine or record. */
void notes_take(struct query_notes *notes, const struct query *q, const struct attr_set *set);

/* Add the flags of @more. */
void notes_join(struct query_notes *notes, const struct query_notes *more);

/* Add the flag that the condition @node of @q is undecided, if it is. */
void notes_take_condition(struct query_notes *notes, const struct query *q, uint16_t node,
			  const struct attr_set *set);

/* Does a condition depend on whether values are decimals or versions? */
bool notes_undecided(const struct query_notes *notes);

/* Does a condition or the order depend on that? */
bool notes_ambiguous(const struct query_notes *notes);

/* Has a match had a first sort key that may be a decimal or a version? */
bool notes_order_seen(const struct query_notes *notes);

/* Could a further match show that the first sort key is ambiguous? */
bool notes_order_open(const struct query_notes *notes);

/* Encode the flags into @out. The result is never empty. */
struct bytes notes_encode(const struct query_notes *notes, uint8_t out[NOTES_WIRE_MAX]);

/* Add encoded flags. */
void notes_decode(struct query_notes *notes, struct bytes in);

/**
 * notes_format() - write the warnings
 * @notes: flags
 * @q: query
 * @c: context
 * @out: lines "column N: text", each ended by a newline; lines that do not fit are left out
 */
void notes_format(const struct query_notes *notes, const struct query *q,
		  const struct notes_context *c, char out[NOTES_TEXT_MAX]);

#endif
