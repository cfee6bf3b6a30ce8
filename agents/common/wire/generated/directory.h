/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/directory.yaml
 * by scripts/gen.
 *
 * Records of the directory, and the Kademlia overlay that keeps those of the namespaces
 * with backend kad. Each node has a place, the hash of its identity; a record lies at the
 * nodes nearest to the place of its part of the namespace.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_DIRECTORY_H
#define _XOS_COMMON_WIRE_GENERATED_DIRECTORY_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Longest name of a namespace, in bytes. */
#define WIRE_DIR_SPACE_MAX 32

/* Longest key of a record, in bytes. */
#define WIRE_DIR_KEY_MAX 128

/* Longest record, as a message. */
#define WIRE_DIR_RECORD_MAX 1024

/* Attributes of a record. */
#define WIRE_DIR_ATTRS_MAX 64

/* Bytes of a place. */
#define WIRE_DIR_PLACE_LEN 16

/* Nodes in one answer. */
#define WIRE_DIR_NODES_MAX 8

/* Records in one answer. */
#define WIRE_DIR_HELD_MAX 256

/* Longest signature with its certificates. */
#define WIRE_DIR_PROOF_MAX 4224

/* Nodes that are notified of the changes in a namespace. */
#define WIRE_DIR_WATCHERS_MAX 32

#define WIRE_DIR_ATTR_NAME_LEN_MAX 64
#define WIRE_DIR_ATTR_TEXT_LEN_MAX 256

/**
 * struct wire_dir_attr - An attribute of a record
 * @name: Its name, in lower case (at most 64 bytes, UTF-8)
 * @type: 1 number, 2 text, 3 truth, 4 version
 * @unit: Of a number: 0 things, 1 bytes, 2 ms, 3 Hz, 4 bit/s, 5 thousandths
 * @num: Value of a number or truth, in two's complement
 * @text: Value of a text or version; of another type, the spelling from which it was
 *   inferred (at most 256 bytes)
 * @has_unit: is @unit there?
 * @has_num: is @num there?
 * @has_text: is @text there?
 */
struct wire_dir_attr {
	struct bytes name;
	uint8_t type;
	uint8_t unit;
	uint64_t num;
	struct bytes text;
	bool has_unit;
	bool has_num;
	bool has_text;
};

extern const struct wire_set wire_dir_attr_set;

/**
 * struct wire_dir_attr_list - list of struct wire_dir_attr
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_dir_attr_list {
	const struct wire_dir_attr *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_dir_attr_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_dir_attr_list_next(const struct wire_dir_attr_list *l, size_t *pos,
					   struct wire_dir_attr *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_dir_attr_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_DIR_HELD_RECORD_LEN_MAX 1024
#define WIRE_DIR_HELD_PROOF_LEN_MAX  4224

/**
 * struct wire_dir_held - A record that a node holds
 * @left_ms: Milliseconds that it still counts
 * @record: The record, a message dir-record (at most 1024 bytes)
 * @proof: The provider's signature of the record, and its certificates (at most 4224
 *   bytes)
 * @copies: Nodes at which the provider stores it
 * @has_proof: is @proof there?
 * @has_copies: is @copies there?
 */
struct wire_dir_held {
	uint32_t left_ms;
	struct bytes record;
	struct bytes proof;
	uint8_t copies;
	bool has_proof;
	bool has_copies;
};

extern const struct wire_set wire_dir_held_set;

/**
 * struct wire_dir_held_list - list of struct wire_dir_held
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_dir_held_list {
	const struct wire_dir_held *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_dir_held_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_dir_held_list_next(const struct wire_dir_held_list *l, size_t *pos,
					   struct wire_dir_held *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_dir_held_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

/**
 * struct wire_dir_watcher - A node with a watch on a namespace
 * @node: The node
 * @until: End of the registration: microseconds since 1970
 */
struct wire_dir_watcher {
	struct wire_node node;
	uint64_t until;
};

extern const struct wire_set wire_dir_watcher_set;

/**
 * struct wire_dir_watcher_list - list of struct wire_dir_watcher
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_dir_watcher_list {
	const struct wire_dir_watcher *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_dir_watcher_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_dir_watcher_list_next(const struct wire_dir_watcher_list *l, size_t *pos,
					      struct wire_dir_watcher *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_dir_watcher_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_DIR_RECORD_SPACE_LEN_MAX	32
#define WIRE_DIR_RECORD_KEY_LEN_MAX	128
#define WIRE_DIR_RECORD_ATTRS_COUNT_MAX 64
#define WIRE_DIR_RECORD_OWNER_LEN_MAX	63
#define WIRE_DIR_RECORD_AUTHOR_LEN_MAX	63

/**
 * struct wire_dir_record - A record, as it is stored and handed on
 * @space: Its namespace (at most 32 bytes, UTF-8)
 * @key: Its key (at most 128 bytes)
 * @provider: The node that provides it; nobody else changes it
 * @version: When it was provided: microseconds since 1970, rising for each provider
 * @ttl_ms: Milliseconds that it counts from then on
 * @gone: It was withdrawn
 * @attrs: Its attributes, sorted by name (at most 64 elements)
 * @owner: The user that owns it; provider is then a hash of this name (at most 63 bytes,
 *   UTF-8)
 * @written: Only in a permanent record: its version. The attribute version then lies far
 *   in the future, so that no release expires it
 * @counted: Backend ring: it has a key in the expiry index
 * @author: In a record of a node: the user who provided it. Releases before 0.3.0 omit it
 *   (at most 63 bytes, UTF-8)
 * @has_owner: is @owner there?
 * @has_written: is @written there?
 * @has_author: is @author there?
 */
struct wire_dir_record {
	struct bytes space;
	struct bytes key;
	struct xos_id provider;
	uint64_t version;
	uint32_t ttl_ms;
	bool gone;
	struct wire_dir_attr_list attrs;
	struct bytes owner;
	uint64_t written;
	bool counted;
	struct bytes author;
	bool has_owner;
	bool has_written;
	bool has_author;
};

extern const struct wire_set wire_dir_record_set;

#define WIRE_DIR_ASK_PLACE_LEN_MAX 16
#define WIRE_DIR_ASK_SPACE_LEN_MAX 32
#define WIRE_DIR_ASK_KEY_LEN_MAX   128
#define WIRE_DIR_ASK_TEXT_LEN_MAX  4096

/**
 * struct wire_dir_ask - Who is nearest to a place, and what is there? Without a place,
 *   only whether the receiver is there
 * @ask_id: Chosen by who asks, returned in the answer
 * @place: The place, the highest bit first (16 bytes)
 * @space: Records of this namespace are wanted, too (at most 32 bytes, UTF-8)
 * @part: Of these, of this part
 * @parts: Parts that the namespace has
 * @key: Of these, with this key (at most 128 bytes)
 * @text: Of these, that match this query (at most 4096 bytes, UTF-8)
 * @from: Records from this number on; the answer before this one named it
 * @bucket: The records of this index bucket instead of a part. Without space, only its
 *   load and children
 * @has_place: is @place there?
 * @has_space: is @space there?
 * @has_part: is @part there?
 * @has_parts: is @parts there?
 * @has_key: is @key there?
 * @has_text: is @text there?
 * @has_from: is @from there?
 * @has_bucket: is @bucket there?
 */
struct wire_dir_ask {
	uint64_t ask_id;
	struct bytes place;
	struct bytes space;
	uint8_t part;
	uint8_t parts;
	struct bytes key;
	struct bytes text;
	uint64_t from;
	uint64_t bucket;
	bool has_place;
	bool has_space;
	bool has_part;
	bool has_parts;
	bool has_key;
	bool has_text;
	bool has_from;
	bool has_bucket;
};

extern const struct wire_set wire_dir_ask_set;

#define WIRE_DIR_ANSWER_NODES_COUNT_MAX	 8
#define WIRE_DIR_ANSWER_HELD_COUNT_MAX	 256
#define WIRE_DIR_ANSWER_NOTES_LEN_MAX	 64
#define WIRE_DIR_ANSWER_PREVIOUS_LEN_MAX 1024

/**
 * struct wire_dir_answer - Answer to dir-ask and dir-store
 * @ask_id: From the question
 * @nodes: Nodes nearest to the place, as far as the sender knows (at most 8 elements)
 * @held: Records; those that were withdrawn too, as somebody else may not know it yet (at
 *   most 256 elements)
 * @next: There are more, from this number on
 * @refused: Of dir-store: there is no room, or the sender may not
 * @notes: Flags for warnings about the query, as in select-answer (at most 64 bytes)
 * @incarnation: Changes when the sender restarts and so loses its records
 * @load: Records that the sender holds in the index bucket
 * @children: One bit for each child of the index bucket that is in use
 * @overflow: The sender recently refused a record of the namespace, so the result may be
 *   incomplete
 * @previous: Of dir-store with first: the record that it replaced (at most 1024 bytes)
 * @has_next: is @next there?
 * @has_notes: is @notes there?
 * @has_incarnation: is @incarnation there?
 * @has_load: is @load there?
 * @has_children: is @children there?
 * @has_previous: is @previous there?
 */
struct wire_dir_answer {
	uint64_t ask_id;
	struct wire_node_list nodes;
	struct wire_dir_held_list held;
	uint64_t next;
	bool refused;
	struct bytes notes;
	uint64_t incarnation;
	uint32_t load;
	uint16_t children;
	bool overflow;
	struct bytes previous;
	bool has_next;
	bool has_notes;
	bool has_incarnation;
	bool has_load;
	bool has_children;
	bool has_previous;
};

extern const struct wire_set wire_dir_answer_set;

/**
 * struct wire_dir_store - Hold a record, in place of an older one
 * @ask_id: Chosen by who asks, returned in the answer
 * @held: The record; to be forgotten when no time is left
 * @stamp: Rises with each time that the provider decides who holds the record; older
 *   messages do not count
 * @bucket: Store it in this index bucket
 * @child: Only mark this child of the bucket as in use; the record just names the
 *   namespace
 * @quota: Records of the namespace that one node may hold
 * @first: The provider knows no earlier version
 * @awaited: A refusal is reported to a client
 * @has_bucket: is @bucket there?
 * @has_child: is @child there?
 * @has_quota: is @quota there?
 */
struct wire_dir_store {
	uint64_t ask_id;
	struct wire_dir_held held;
	uint64_t stamp;
	uint64_t bucket;
	uint8_t child;
	uint32_t quota;
	bool first;
	bool awaited;
	bool has_bucket;
	bool has_child;
	bool has_quota;
};

extern const struct wire_set wire_dir_store_set;

#define WIRE_DIR_HEAD_WATCHERS_COUNT_MAX 32

/**
 * struct wire_dir_head - State of a namespace with backend ring; an item of the key store
 * @first: The log holds the changes after this position
 * @last: Position of the last change
 * @records: Keys in the expiry index
 * @watchers: Nodes to notify of a change (at most 32 elements)
 */
struct wire_dir_head {
	uint64_t first;
	uint64_t last;
	uint64_t records;
	struct wire_dir_watcher_list watchers;
};

extern const struct wire_set wire_dir_head_set;

#define WIRE_DIR_CHANGE_BEFORE_LEN_MAX 1024
#define WIRE_DIR_CHANGE_AFTER_LEN_MAX  1024

/**
 * struct wire_dir_change - An entry in the change log of a namespace with backend ring
 * @before: The record before; absent: it was created (at most 1024 bytes)
 * @after: The record afterwards; absent: it was withdrawn or has expired (at most 1024
 *   bytes)
 * @has_before: is @before there?
 * @has_after: is @after there?
 */
struct wire_dir_change {
	struct bytes before;
	struct bytes after;
	bool has_before;
	bool has_after;
};

extern const struct wire_set wire_dir_change_set;

#define WIRE_DIR_NOTIFY_SPACE_LEN_MAX 32

/**
 * struct wire_dir_notify - The change log of a namespace has grown
 * @space: The namespace (at most 32 bytes, UTF-8)
 */
struct wire_dir_notify {
	struct bytes space;
};

extern const struct wire_set wire_dir_notify_set;

/* A whole dir-record message is never longer. */
#define WIRE_DIR_RECORD_SIZE_MAX 23822

extern const struct wire_msg wire_dir_record_msg;

/**
 * wire_dir_record_encode() - append a whole message: A record, as it is stored and handed
 *   on
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dir_record_encode(const struct wire_dir_record *m, struct buf *out)
{
	return wire_encode(&wire_dir_record_msg, m, out);
}

/**
 * wire_dir_record_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_record_decode(struct bytes in, struct wire_dir_record *m)
{
	return wire_decode(&wire_dir_record_msg, in, m);
}

/**
 * wire_dir_record_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_record_body_decode(const struct wire_header *h,
					      struct wire_dir_record *m)
{
	return wire_body_decode(&wire_dir_record_msg, h, m);
}

/* A whole dir-ask message is never longer. */
#define WIRE_DIR_ASK_SIZE_MAX 4368

extern const struct wire_msg wire_dir_ask_msg;

/**
 * wire_dir_ask_encode() - append a whole message: Who is nearest to a place, and what is
 *   there? Without a place, only whether the receiver is there
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dir_ask_encode(const struct wire_dir_ask *m, struct buf *out)
{
	return wire_encode(&wire_dir_ask_msg, m, out);
}

/**
 * wire_dir_ask_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_ask_decode(struct bytes in, struct wire_dir_ask *m)
{
	return wire_decode(&wire_dir_ask_msg, in, m);
}

/**
 * wire_dir_ask_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_ask_body_decode(const struct wire_header *h, struct wire_dir_ask *m)
{
	return wire_body_decode(&wire_dir_ask_msg, h, m);
}

/* A whole dir-answer message is never longer. */
#define WIRE_DIR_ANSWER_SIZE_MAX 1048576

extern const struct wire_msg wire_dir_answer_msg;

/**
 * wire_dir_answer_encode() - append a whole message: Answer to dir-ask and dir-store
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dir_answer_encode(const struct wire_dir_answer *m, struct buf *out)
{
	return wire_encode(&wire_dir_answer_msg, m, out);
}

/**
 * wire_dir_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_answer_decode(struct bytes in, struct wire_dir_answer *m)
{
	return wire_decode(&wire_dir_answer_msg, in, m);
}

/**
 * wire_dir_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_answer_body_decode(const struct wire_header *h,
					      struct wire_dir_answer *m)
{
	return wire_body_decode(&wire_dir_answer_msg, h, m);
}

/* A whole dir-store message is never longer. */
#define WIRE_DIR_STORE_SIZE_MAX 5370

extern const struct wire_msg wire_dir_store_msg;

/**
 * wire_dir_store_encode() - append a whole message: Hold a record, in place of an older
 *   one
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dir_store_encode(const struct wire_dir_store *m, struct buf *out)
{
	return wire_encode(&wire_dir_store_msg, m, out);
}

/**
 * wire_dir_store_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_store_decode(struct bytes in, struct wire_dir_store *m)
{
	return wire_decode(&wire_dir_store_msg, in, m);
}

/**
 * wire_dir_store_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_store_body_decode(const struct wire_header *h, struct wire_dir_store *m)
{
	return wire_body_decode(&wire_dir_store_msg, h, m);
}

/* A whole dir-head message is never longer. */
#define WIRE_DIR_HEAD_SIZE_MAX 2362

extern const struct wire_msg wire_dir_head_msg;

/**
 * wire_dir_head_encode() - append a whole message: State of a namespace with backend
 *   ring; an item of the key store
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dir_head_encode(const struct wire_dir_head *m, struct buf *out)
{
	return wire_encode(&wire_dir_head_msg, m, out);
}

/**
 * wire_dir_head_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_head_decode(struct bytes in, struct wire_dir_head *m)
{
	return wire_decode(&wire_dir_head_msg, in, m);
}

/**
 * wire_dir_head_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_head_body_decode(const struct wire_header *h, struct wire_dir_head *m)
{
	return wire_body_decode(&wire_dir_head_msg, h, m);
}

/* A whole dir-change message is never longer. */
#define WIRE_DIR_CHANGE_SIZE_MAX 2076

extern const struct wire_msg wire_dir_change_msg;

/**
 * wire_dir_change_encode() - append a whole message: An entry in the change log of a
 *   namespace with backend ring
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dir_change_encode(const struct wire_dir_change *m, struct buf *out)
{
	return wire_encode(&wire_dir_change_msg, m, out);
}

/**
 * wire_dir_change_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_change_decode(struct bytes in, struct wire_dir_change *m)
{
	return wire_decode(&wire_dir_change_msg, in, m);
}

/**
 * wire_dir_change_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_change_body_decode(const struct wire_header *h,
					      struct wire_dir_change *m)
{
	return wire_body_decode(&wire_dir_change_msg, h, m);
}

/* A whole dir-notify message is never longer. */
#define WIRE_DIR_NOTIFY_SIZE_MAX 54

extern const struct wire_msg wire_dir_notify_msg;

/**
 * wire_dir_notify_encode() - append a whole message: The change log of a namespace has
 *   grown
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dir_notify_encode(const struct wire_dir_notify *m, struct buf *out)
{
	return wire_encode(&wire_dir_notify_msg, m, out);
}

/**
 * wire_dir_notify_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_notify_decode(struct bytes in, struct wire_dir_notify *m)
{
	return wire_decode(&wire_dir_notify_msg, in, m);
}

/**
 * wire_dir_notify_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dir_notify_body_decode(const struct wire_header *h,
					      struct wire_dir_notify *m)
{
	return wire_body_decode(&wire_dir_notify_msg, h, m);
}

#endif
