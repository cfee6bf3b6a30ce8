/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Namespaces: what the records of one are kept by, and how. All of them are one item of
 * the grid, text, a namespace a line:
 *
 *	NAME [backend=ring|kad] [ttl=TIME] [replicas=N] [parts=N] [read=one|quorum] [index=A,B]
 *	     [quota=N] [readers=USER,..] [writers=USER,..] [availability=P] [signed=yes|no]
 *
 * The namespace "nodes" is always there: what the nodes say of their machines.
 */
#ifndef _XOS_DIRECTORY_SPACES_H
#define _XOS_DIRECTORY_SPACES_H

#include <common/base/buf.h>
#include <kv/api/dht.h>
#include <directory/record.h>

#define DIR_SPACES_KEY	   DHT_RESERVED "dir"
#define DIR_SPACES_KEY_LEN (DHT_RESERVED_LEN + 3)
/* Bytes of the text, and namespaces in it. */
#define DIR_SPACES_TEXT	   (16 * 1024)
#define DIR_SPACES_MAX	   64
/* Replicas and parts of a namespace with backend kad; indexed attributes. */
#define DIR_REPLICAS_MAX   8
#define DIR_PARTS_MAX	   64
#define DIR_INDEX_MAX	   4
/* Characters of a list of users. */
#define DIR_USERS_MAX	   255
/* How long a record may count. */
#define DIR_TTL_MIN_MS	   1000
#define DIR_TTL_MAX_MS	   (7 * 86400 * 1000U)
/* The namespace that is always there. */
#define DIR_NODES	   "nodes"
/* The keys of the records with backend ring begin with this (index.c): 0xff 'd'. */
#define DIR_KEY_PREFIX	   "\377d"

static inline bool dir_owns_key(struct bytes key)
{
	return bytes_has_prefix(key, bytes_str(DIR_KEY_PREFIX));
}

/**
 * enum dir_backend - what keeps the records
 * @DIR_KAD: the nodes nearest to their place, in memory, for a time
 * @DIR_RING: the ordered key store, by transactions
 */
enum dir_backend { DIR_KAD, DIR_RING };

/**
 * struct dir_space - a namespace
 * @name: name
 * @backend: what keeps its records
 * @first: of DIR_KAD: a record is read from the first node that has it; else from
 *	all that hold it, and the newest counts
 * @replicas: of DIR_KAD: nodes that hold a record
 * @parts: of DIR_KAD: places that its records are spread over
 * @ttl_ms: how long a record counts, when its provider does not say
 * @is_signed: of DIR_KAD: records must carry the signature of their provider
 * @loss_ppb: of DIR_KAD: 1 - availability, in billionths; 0: @replicas is fixed
 * @quota: records at most, with DIR_KAD at each node; 0: no limit
 * @readers: users that may read, separated by commas; empty: all
 * @writers: users that may write and read; empty: all may write
 * @index_n: in @index
 * @index: attributes by whose value records can be found without reading all
 */
struct dir_space {
	char name[DIR_SPACE_MAX + 1];
	enum dir_backend backend;
	bool first;
	uint8_t replicas;
	uint8_t parts;
	uint32_t ttl_ms;
	bool is_signed;
	uint32_t loss_ppb;
	uint32_t quota;
	char readers[DIR_USERS_MAX + 1];
	char writers[DIR_USERS_MAX + 1];
	uint8_t index_n;
	char index[DIR_INDEX_MAX][ATTR_NAME_MAX + 1];
};

/**
 * struct dir_spaces - all namespaces
 * @n: how many
 * @v: they, in the order of the text
 */
struct dir_spaces {
	uint32_t n;
	struct dir_space v[DIR_SPACES_MAX];
};

/**
 * dir_spaces_parse() - read the text
 * @text: text; empty when none was ever made
 * @out: result; "nodes" is added when the text does not have it
 * @line: on failure: which one is wrong, from 1
 *
 * Return: 0, -EINVAL, -E2BIG too many.
 */
int dir_spaces_parse(struct bytes text, struct dir_spaces *out, uint32_t *line);

/**
 * dir_spaces_without() - the text without the line of a namespace
 * @text: text
 * @name: namespace
 * @out: where it goes
 *
 * Return: 1 when the line was there, 0 when not, -EMSGSIZE.
 */
int dir_spaces_without(struct bytes text, struct bytes name, struct buf *out);

/* The text without @user among readers and writers; "@0" replaces the last. Return: 0, -EMSGSIZE. */
int dir_spaces_without_user(struct bytes text, struct bytes user, struct buf *out);

/* The line of a namespace, without its newline; empty if there is none. */
struct bytes dir_spaces_line(struct bytes text, struct bytes name);

bool dir_spaces_same_names(const struct dir_spaces *a, const struct dir_spaces *b);

/* Does a user have permission? An empty @user is an administrator. */
bool dir_space_allows(const struct dir_space *s, struct bytes user, bool write);

/**
 * dir_spaces_find() - a namespace by its name
 * @all: all of them
 * @name: name
 *
 * Return: the namespace, or NULL.
 */
const struct dir_space *dir_spaces_find(const struct dir_spaces *all, struct bytes name);

#endif
