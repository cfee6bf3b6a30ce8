/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The space that machines lie in: an axis for each attribute that queries are
 * routed by. A machine is a point, its coordinates 16-bit codes that keep the
 * order of the values. An axis is cut where the machines of a grid are, so that
 * each piece has as many: that makes places of codes. Their bits, interleaved
 * (Z order), make the key of a machine, and a hash of its identity the rest of
 * it. So the nodes whose keys begin with the same bits are those in one cell of
 * the space, and a slot of the table (overlay/trie.h) is a cell too: a box of
 * places. Axes take turns, level by level, until it is known which of them queries
 * ask for: then these come first.
 */
#ifndef _XOS_SELECT_SPACE_H
#define _XOS_SELECT_SPACE_H

#include <overlay/gossip/contact.h>
#include <select/lang/attr.h>

#define SPACE_AXES_MAX	16
/* Bits of a code, and the bits of a key that are left to the hash at least. */
#define SPACE_CODE_BITS 16
#define SPACE_HASH_BITS 32
#define SPACE_BITS_MAX	(TRIE_BITS - SPACE_HASH_BITS)
#define SPACE_NAME_MAX	24
/* The codes of an axis are cut into so many pieces with as many machines each. */
#define SPACE_PIECES	32
#define SPACE_BORDERS	(SPACE_PIECES - 1)
/* Of an axis that may have several types: code of an attribute of another one than its kind. */
#define SPACE_OTHER	UINT16_MAX

/**
 * enum space_kind - how values become codes
 * @SPACE_LOG: whole numbers, by their logarithm
 * @SPACE_NAME: strings, by a hash: equal or not
 * @SPACE_CODE: the value is the code
 *
 * Code 0 is for a missing attribute.
 */
enum space_kind { SPACE_LOG, SPACE_NAME, SPACE_CODE };

/**
 * struct space_axis - an axis
 * @name: attribute, lower case
 * @kind: how values become codes
 * @cut: it has borders; else a place is a code
 * @mixed: attributes of another type have the code SPACE_OTHER, and every test holds it. Else
 *	they have code 0: a machine that gives the attribute another type than all others is not
 *	found by a test of it
 * @border: codes where the pieces begin, but the first; a code that many machines have
 *	begins several
 */
struct space_axis {
	char name[SPACE_NAME_MAX];
	enum space_kind kind;
	bool cut;
	bool mixed;
	uint16_t border[SPACE_BORDERS];
};

/**
 * struct space - a space of keys; nodes with different ones are not comparable
 * @id: says which one, in every message: the epoch, and a hash of the rest (16 bits each).
 *	The higher one is the newer
 * @epoch: rises when the borders change
 * @axes: how many
 * @bits: of a key that are bits of places
 * @turn: of each of these bits, the axis whose next bit it is
 * @axis: axes
 */
struct space {
	uint32_t id;
	uint16_t epoch;
	uint8_t axes;
	uint8_t bits;
	uint8_t turn[SPACE_BITS_MAX];
	struct space_axis axis[SPACE_AXES_MAX];
};

/**
 * struct space_point - coordinates
 * @c: code on each axis, whatever its borders are
 */
struct space_point {
	uint16_t c[SPACE_AXES_MAX];
};

/**
 * struct space_box - a range on each axis, both ends inside
 * @lo: lowest codes, or places (space_place())
 * @hi: highest ones
 */
struct space_box {
	uint16_t lo[SPACE_AXES_MAX];
	uint16_t hi[SPACE_AXES_MAX];
};

/* Boxes of one query; a query that needs more gets larger ones. */
#define BOXES_MAX 16

/**
 * struct boxes - a union of boxes, which may overlap
 * @n: how many; none for a query that nothing can match
 * @v: boxes
 */
struct boxes {
	uint32_t n;
	struct space_box v[BOXES_MAX];
};

/**
 * space_init() - fill in what follows from the axes
 * @s: space: @axes and @axis are set. @bits and @turn too; or 0 bits for as many as fit, the axes
 *	taking turns
 */
void space_init(struct space *s);

/**
 * space_take_turns() - the axes take turns, as if nobody knew which ones matter
 * @s: space: @axes is set
 * @levels: bits of each place
 */
void space_take_turns(struct space *s, uint32_t levels);

/**
 * space_turns_plain() - does one axis follow the other, again and again?
 * @s: space
 *
 * Return: true when a node that knows of no other turns has the same space.
 */
bool space_turns_plain(const struct space *s);

/**
 * space_default() - the space of this version: memory, cores, arch, os, rack, dc, disk, machine
 * @s: result
 */
void space_default(struct space *s);

/**
 * space_code() - code of a number
 * @kind: SPACE_LOG or SPACE_CODE
 * @value: number
 *
 * Return: 1 to 65535; never falls when the value rises.
 */
uint16_t space_code(enum space_kind kind, int64_t value);

/**
 * space_code_of() - code of an attribute
 * @axis: its axis
 * @a: attribute
 *
 * Return: code; 0, or SPACE_OTHER on a mixed axis, when it is of another type.
 */
uint16_t space_code_of(const struct space_axis *axis, const struct attr *a);

/**
 * space_code_name() - code of a string
 * @name: string
 *
 * Return: 1 to 65535.
 */
uint16_t space_code_name(struct bytes name);

/**
 * space_place() - where on an axis does a code lie?
 * @a: axis
 * @code: code
 *
 * Places are what keys are made of: between two borders lie as many places as between any
 * other two, so machines are spread evenly. A code that begins several pieces lies in the
 * middle of them.
 * Return: 0 to 65535; never falls when the code rises.
 */
uint16_t space_place(const struct space_axis *a, uint16_t code);

/**
 * space_code_at() - the code that lies at a place, or near it
 * @a: axis
 * @place: place
 *
 * Return: code; the right one when it begins a piece.
 */
uint16_t space_code_at(const struct space_axis *a, uint16_t place);

/**
 * space_place_boxes() - codes become places
 * @s: space
 * @boxes: boxes of codes; of places afterwards
 */
void space_place_boxes(const struct space *s, struct boxes *boxes);

/**
 * space_locate() - where a machine lies
 * @s: space
 * @set: its attributes
 * @out: result
 */
void space_locate(const struct space *s, const struct attr_set *set, struct space_point *out);

/**
 * space_key() - key of a point
 * @s: space
 * @p: point
 * @id: identity of the machine, for the hash
 * @out: result
 */
void space_key(const struct space *s, const struct space_point *p, const struct xos_id *id,
	       struct trie_key *out);

/**
 * space_key_end() - the last SPACE_HASH_BITS bits of a key
 * @key: key, filled but for these
 * @id: identity of the machine
 */
void space_key_end(struct trie_key *key, const struct xos_id *id);

/**
 * space_region() - the cell of all keys that begin like a key
 * @s: space
 * @key: key
 * @bits: how many bits of it
 * @out: result, places
 */
void space_region(const struct space *s, const struct trie_key *key, uint32_t bits,
		  struct space_box *out);

/**
 * space_cover() - how much of a cell do boxes cover?
 * @s: space
 * @cell: cell
 * @boxes: boxes of places
 *
 * Return: their share of the cell's places, from above when they overlap; 0 only
 * when they do not touch it, 1 when a single one covers it.
 */
float space_cover(const struct space *s, const struct space_box *cell, const struct boxes *boxes);

/**
 * space_box_full() - the box that is the whole space
 * @box: result
 */
void space_box_full(struct space_box *box);

/**
 * space_axis_find() - the axis of an attribute
 * @s: space
 * @name: attribute
 *
 * Return: its index, -1 when it has none.
 */
int space_axis_find(const struct space *s, struct bytes name);

#endif
