/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/redis.yaml
 * by scripts/gen.
 *
 * Between nodes, so that the Redis command CLIENT covers the whole grid, and expiry keeps
 * up with the writers of all nodes.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_REDIS_H
#define _XOS_COMMON_WIRE_GENERATED_REDIS_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Bytes of the client IDs in one request. */
#define WIRE_REDIS_IDS_LEN 65536

/* Bytes of the lines in one response. */
#define WIRE_REDIS_TEXT_LEN 65536

/**
 * enum wire_redis_action - What is done with the selected clients
 * @WIRE_REDIS_ACTION_LIST: Describe them.
 * @WIRE_REDIS_ACTION_KILL: Close their connections.
 * @WIRE_REDIS_ACTION_UNBLOCK: End their blocking command as by a timeout.
 * @WIRE_REDIS_ACTION_UNBLOCK_ERROR: End their blocking command with an error.
 */
enum wire_redis_action {
	WIRE_REDIS_ACTION_LIST = 0,
	WIRE_REDIS_ACTION_KILL = 1,
	WIRE_REDIS_ACTION_UNBLOCK = 2,
	WIRE_REDIS_ACTION_UNBLOCK_ERROR = 3,
};

/**
 * wire_redis_action_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_redis_action_name(uint64_t value);

#define WIRE_REDIS_CLIENTS_CALLER_LEN_MAX 64
#define WIRE_REDIS_CLIENTS_IDS_LEN_MAX	  65536
#define WIRE_REDIS_CLIENTS_ADDR_LEN_MAX	  64
#define WIRE_REDIS_CLIENTS_LOCAL_LEN_MAX  64
#define WIRE_REDIS_CLIENTS_USER_LEN_MAX	  64
#define WIRE_REDIS_CLIENTS_KIND_LEN_MAX	  16

/**
 * struct wire_redis_clients - Select the clients that match all filters that are present,
 *   and apply an action
 * @op: Chosen by the sender, returned in the response
 * @action: What to do (enum wire_redis_action)
 * @caller: The user who sent the command. It may select only its own clients (at most 64
 *   bytes)
 * @admin: That user may select all clients
 * @after: Filter: the ID is above this
 * @ids: Filter: one of these IDs, 8 bytes each (at most 65536 bytes)
 * @addr: Filter: the client's address (at most 64 bytes)
 * @local: Filter: the address that it connected to (at most 64 bytes)
 * @user: Filter: its user (at most 64 bytes)
 * @kind: Filter: its type, such as normal or pubsub (at most 16 bytes)
 * @has_ids: is @ids there?
 * @has_addr: is @addr there?
 * @has_local: is @local there?
 * @has_user: is @user there?
 * @has_kind: is @kind there?
 */
struct wire_redis_clients {
	uint64_t op;
	uint8_t action;
	struct bytes caller;
	bool admin;
	uint64_t after;
	struct bytes ids;
	struct bytes addr;
	struct bytes local;
	struct bytes user;
	struct bytes kind;
	bool has_ids;
	bool has_addr;
	bool has_local;
	bool has_user;
	bool has_kind;
};

extern const struct wire_set wire_redis_clients_set;

#define WIRE_REDIS_CLIENTS_ANSWER_TEXT_LEN_MAX 65536

/**
 * struct wire_redis_clients_answer - The result
 * @op: From the request
 * @count: Clients that the action was applied to
 * @text: Lines of CLIENT LIST (at most 65536 bytes)
 * @after: If not 0, there are more lines: repeat the request with this value
 */
struct wire_redis_clients_answer {
	uint64_t op;
	uint32_t count;
	struct bytes text;
	uint64_t after;
};

extern const struct wire_set wire_redis_clients_answer_set;

/**
 * struct wire_redis_load - A node with a Redis listener sends it to the members in turn
 * @writing: The sender's clients add data. The receiver responds if it is lagging
 * @lagging: The response: data is added faster than the sender deletes it
 */
struct wire_redis_load {
	bool writing;
	bool lagging;
};

extern const struct wire_set wire_redis_load_set;

/* A whole redis-clients message is never longer. */
#define WIRE_REDIS_CLIENTS_SIZE_MAX 65901

extern const struct wire_msg wire_redis_clients_msg;

/**
 * wire_redis_clients_encode() - append a whole message: Select the clients that match all
 *   filters that are present, and apply an action
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_redis_clients_encode(const struct wire_redis_clients *m, struct buf *out)
{
	return wire_encode(&wire_redis_clients_msg, m, out);
}

/**
 * wire_redis_clients_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_redis_clients_decode(struct bytes in, struct wire_redis_clients *m)
{
	return wire_decode(&wire_redis_clients_msg, in, m);
}

/**
 * wire_redis_clients_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_redis_clients_body_decode(const struct wire_header *h,
						 struct wire_redis_clients *m)
{
	return wire_body_decode(&wire_redis_clients_msg, h, m);
}

/* A whole redis-clients-answer message is never longer. */
#define WIRE_REDIS_CLIENTS_ANSWER_SIZE_MAX 65596

extern const struct wire_msg wire_redis_clients_answer_msg;

/**
 * wire_redis_clients_answer_encode() - append a whole message: The result
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_redis_clients_answer_encode(const struct wire_redis_clients_answer *m,
						   struct buf *out)
{
	return wire_encode(&wire_redis_clients_answer_msg, m, out);
}

/**
 * wire_redis_clients_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_redis_clients_answer_decode(struct bytes in,
						   struct wire_redis_clients_answer *m)
{
	return wire_decode(&wire_redis_clients_answer_msg, in, m);
}

/**
 * wire_redis_clients_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_redis_clients_answer_body_decode(const struct wire_header *h,
							struct wire_redis_clients_answer *m)
{
	return wire_body_decode(&wire_redis_clients_answer_msg, h, m);
}

/* A whole redis-load message is never longer. */
#define WIRE_REDIS_LOAD_SIZE_MAX 28

extern const struct wire_msg wire_redis_load_msg;

/**
 * wire_redis_load_encode() - append a whole message: A node with a Redis listener sends
 *   it to the members in turn
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_redis_load_encode(const struct wire_redis_load *m, struct buf *out)
{
	return wire_encode(&wire_redis_load_msg, m, out);
}

/**
 * wire_redis_load_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_redis_load_decode(struct bytes in, struct wire_redis_load *m)
{
	return wire_decode(&wire_redis_load_msg, in, m);
}

/**
 * wire_redis_load_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_redis_load_body_decode(const struct wire_header *h,
					      struct wire_redis_load *m)
{
	return wire_body_decode(&wire_redis_load_msg, h, m);
}

#endif
