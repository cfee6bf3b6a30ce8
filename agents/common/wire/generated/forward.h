/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/forward.yaml
 * by scripts/gen.
 *
 * Forwarding of the writes of a contended key to one coordinator. In a list, each element
 * follows its length of 4 bytes.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_FORWARD_H
#define _XOS_COMMON_WIRE_GENERATED_FORWARD_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Bytes of the operations of a request or of their results. */
#define WIRE_FORWARD_LIST_LEN 16384

/* Bytes of a key. */
#define WIRE_FORWARD_KEY_LEN 1024

#define WIRE_FORWARD_STEP_VALUE_LEN_MAX	 16384
#define WIRE_FORWARD_STEP_EXPECT_LEN_MAX 16384

/**
 * struct wire_forward_step - An operation of kind 0, which is a step of a transaction
 * @kind: From 1: write, delete, test-and-set, add, append, remove (1 to 6)
 * @value: The new value or the element (at most 16384 bytes)
 * @expect: The value that test-and-set requires (at most 16384 bytes)
 * @number: What to add, in two's complement
 * @absent: Test-and-set requires that the key does not exist
 * @decode: The stored value may have a Redis header
 */
struct wire_forward_step {
	uint8_t kind;
	struct bytes value;
	struct bytes expect;
	uint64_t number;
	bool absent;
	bool decode;
};

extern const struct wire_set wire_forward_step_set;

#define WIRE_FORWARD_RESULT_VALUE_LEN_MAX 16384

/**
 * struct wire_forward_result - The result of a forward-step
 * @error: A Linux error number or 0
 * @number: The sum
 * @counter: The version that the step has read
 * @writer: The rest of that version
 * @superseded: Its position in the transaction, or 0 if its write is the stored one
 * @value: The value found or the new list (at most 16384 bytes)
 * @has_value: is @value there?
 */
struct wire_forward_result {
	uint8_t error;
	uint64_t number;
	uint64_t counter;
	uint64_t writer;
	uint32_t superseded;
	struct bytes value;
	bool has_value;
};

extern const struct wire_set wire_forward_result_set;

/**
 * struct wire_forward_command - An operation of kind 1, which is a Redis command
 * @db: The selected database
 * @proto: RESP version of the reply (2 to 3)
 * @argc: Number of arguments. They are the next elements of the list
 * @queued: It belongs to the preceding EXEC
 */
struct wire_forward_command {
	uint8_t db;
	uint8_t proto;
	uint32_t argc;
	bool queued;
};

extern const struct wire_set wire_forward_command_set;

#define WIRE_FORWARD_PROBE_KEY_LEN_MAX 1024

/**
 * struct wire_forward_probe - Ask an owner of a key whether it would coordinate the
 *   writes
 * @grid: Identity of the grid
 * @kind: Kind of the operations (0 to 1)
 * @key: The key (at most 1024 bytes)
 */
struct wire_forward_probe {
	uint64_t grid;
	uint8_t kind;
	struct bytes key;
};

extern const struct wire_set wire_forward_probe_set;

#define WIRE_FORWARD_OFFER_KEY_LEN_MAX 1024

/**
 * struct wire_forward_offer - The response to forward-probe
 * @kind: From the probe (0 to 1)
 * @key: From the probe (at most 1024 bytes)
 * @class: Replica class of the sender
 * @distance_us: Its round-trip time to a majority of the key's owners
 */
struct wire_forward_offer {
	uint8_t kind;
	struct bytes key;
	uint8_t class;
	uint32_t distance_us;
};

extern const struct wire_set wire_forward_offer_set;

#define WIRE_FORWARD_REQUEST_KEY_LEN_MAX	1024
#define WIRE_FORWARD_REQUEST_OPERATIONS_LEN_MAX 16384

/**
 * struct wire_forward_request - Execute operations on one key, and commit their results
 *   as a receipt in the same transaction
 * @grid: Identity of the grid
 * @kind: Kind of the operations (0 to 1)
 * @key: The key (at most 1024 bytes)
 * @nonce: Random. With until, it names the receipt
 * @until: The counter of the transaction must be below this
 * @operations: A list (at most 16384 bytes)
 */
struct wire_forward_request {
	uint64_t grid;
	uint8_t kind;
	struct bytes key;
	uint64_t nonce;
	uint64_t until;
	struct bytes operations;
};

extern const struct wire_set wire_forward_request_set;

#define WIRE_FORWARD_RESPONSE_RESULTS_LEN_MAX 16384

/**
 * struct wire_forward_response - The response to forward-request
 * @nonce: From the request
 * @results: A list. If it is empty, only the receipt shows the outcome (at most 16384
 *   bytes)
 * @counter: For kind 0, the version of the transaction
 * @writer: The rest of that version
 * @shared: Other nodes still write the key
 */
struct wire_forward_response {
	uint64_t nonce;
	struct bytes results;
	uint64_t counter;
	uint64_t writer;
	bool shared;
};

extern const struct wire_set wire_forward_response_set;

/* A whole forward-probe message is never longer. */
#define WIRE_FORWARD_PROBE_SIZE_MAX 1067

extern const struct wire_msg wire_forward_probe_msg;

/**
 * wire_forward_probe_encode() - append a whole message: Ask an owner of a key whether it
 *   would coordinate the writes
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_forward_probe_encode(const struct wire_forward_probe *m, struct buf *out)
{
	return wire_encode(&wire_forward_probe_msg, m, out);
}

/**
 * wire_forward_probe_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_forward_probe_decode(struct bytes in, struct wire_forward_probe *m)
{
	return wire_decode(&wire_forward_probe_msg, in, m);
}

/**
 * wire_forward_probe_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_forward_probe_body_decode(const struct wire_header *h,
						 struct wire_forward_probe *m)
{
	return wire_body_decode(&wire_forward_probe_msg, h, m);
}

/* A whole forward-offer message is never longer. */
#define WIRE_FORWARD_OFFER_SIZE_MAX 1070

extern const struct wire_msg wire_forward_offer_msg;

/**
 * wire_forward_offer_encode() - append a whole message: The response to forward-probe
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_forward_offer_encode(const struct wire_forward_offer *m, struct buf *out)
{
	return wire_encode(&wire_forward_offer_msg, m, out);
}

/**
 * wire_forward_offer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_forward_offer_decode(struct bytes in, struct wire_forward_offer *m)
{
	return wire_decode(&wire_forward_offer_msg, in, m);
}

/**
 * wire_forward_offer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_forward_offer_body_decode(const struct wire_header *h,
						 struct wire_forward_offer *m)
{
	return wire_body_decode(&wire_forward_offer_msg, h, m);
}

/* A whole forward-request message is never longer. */
#define WIRE_FORWARD_REQUEST_SIZE_MAX 17485

extern const struct wire_msg wire_forward_request_msg;

/**
 * wire_forward_request_encode() - append a whole message: Execute operations on one key,
 *   and commit their results as a receipt in the same transaction
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_forward_request_encode(const struct wire_forward_request *m, struct buf *out)
{
	return wire_encode(&wire_forward_request_msg, m, out);
}

/**
 * wire_forward_request_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_forward_request_decode(struct bytes in, struct wire_forward_request *m)
{
	return wire_decode(&wire_forward_request_msg, in, m);
}

/**
 * wire_forward_request_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_forward_request_body_decode(const struct wire_header *h,
						   struct wire_forward_request *m)
{
	return wire_body_decode(&wire_forward_request_msg, h, m);
}

/* A whole forward-response message is never longer. */
#define WIRE_FORWARD_RESPONSE_SIZE_MAX 16454

extern const struct wire_msg wire_forward_response_msg;

/**
 * wire_forward_response_encode() - append a whole message: The response to
 *   forward-request
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_forward_response_encode(const struct wire_forward_response *m,
					       struct buf *out)
{
	return wire_encode(&wire_forward_response_msg, m, out);
}

/**
 * wire_forward_response_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_forward_response_decode(struct bytes in, struct wire_forward_response *m)
{
	return wire_decode(&wire_forward_response_msg, in, m);
}

/**
 * wire_forward_response_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_forward_response_body_decode(const struct wire_header *h,
						    struct wire_forward_response *m)
{
	return wire_body_decode(&wire_forward_response_msg, h, m);
}

#endif
