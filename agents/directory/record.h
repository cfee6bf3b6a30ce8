/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Records: a key and attributes, provided by one node for a time. A record is a
 * message (Documentation/wire/directory.rst), the same bytes wherever it lies.
 */
#ifndef _XOS_DIRECTORY_RECORD_H
#define _XOS_DIRECTORY_RECORD_H

#include <common/base/buf.h>
#include <overlay/gossip/contact.h>
#include <select/lang/attr.h>
#include <common/wire/generated/directory.h>

/* Longest name of a namespace, key and record, in bytes. */
#define DIR_SPACE_MAX  WIRE_DIR_SPACE_MAX
#define DIR_KEY_MAX    WIRE_DIR_KEY_MAX
#define DIR_RECORD_MAX WIRE_DIR_RECORD_MAX
/* Longest value of an attribute. */
#define DIR_VALUE_MAX  256

/* Longest name of a user. */
#define DIR_USER_MAX 63
/* The attribute "version" of a permanent record; see the attribute "written". */
#define DIR_FOREVER  (1ULL << 62)

/* The version that clients see. */
static inline uint64_t dir_record_version(const struct wire_dir_record *m)
{
	return m->has_written ? m->written : m->version;
}

/* When a record expires, in milliseconds since 1970. */
static inline uint64_t dir_record_end_ms(const struct wire_dir_record *m)
{
	return m->version / 1000 + m->ttl_ms;
}

/* A number for a namespace. */
uint64_t dir_space_hash(struct bytes space);

/* The identity that stands for a user as the provider of a record. */
struct xos_id dir_owner_id(struct bytes user);

/**
 * dir_record_encode() - write a record
 * @m: what it says but for its attributes
 * @set: its attributes
 * @out: buffer
 *
 * Return: 0, or -EMSGSIZE when it is longer than DIR_RECORD_MAX or the buffer.
 */
[[nodiscard]] int dir_record_encode(struct wire_dir_record *m, const struct attr_set *set,
				    struct buf *out);

/**
 * dir_record_attrs() - the attributes of a record
 * @m: decoded record
 * @set: result, with its strings copied
 *
 * Those that this version does not understand are left out.
 */
void dir_record_attrs(const struct wire_dir_record *m, struct attr_set *set);

/**
 * dir_attr_parse() - read an attribute of a record
 * @name: name, borrowed
 * @text: value as for attr_parse(), but 0.25 is a number
 * @out: borrows from both
 *
 * Return: as attr_parse().
 */
int dir_attr_parse(struct bytes name, struct bytes text, struct attr *out);

/**
 * dir_record_id() - a number for a record, the same whatever it says
 * @m: decoded record
 *
 * Return: the first bits of a hash of namespace, key and provider.
 */
uint64_t dir_record_id(const struct wire_dir_record *m);

/**
 * dir_key_hash() - says in which part of its namespace a key lies
 * @key: key
 *
 * Return: a number; its rest, divided by the parts that there are, is the part.
 */
uint32_t dir_key_hash(struct bytes key);

/**
 * dir_place() - where a part of a namespace lies
 * @space: name
 * @part: part
 * @out: place among those of the nodes
 */
void dir_place(struct bytes space, uint8_t part, struct trie_key *out);

/**
 * dir_place_of() - where a node lies: the hash of its identity
 * @id: identity
 * @out: place
 */
void dir_place_of(const struct xos_id *id, struct trie_key *out);

/* The bytes of a place, the highest bit first. */
void dir_place_store(const struct trie_key *place, uint8_t out[WIRE_DIR_PLACE_LEN]);
void dir_place_load(struct bytes in, struct trie_key *place);

#endif
