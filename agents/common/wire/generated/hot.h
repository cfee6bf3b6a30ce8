/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/hot.yaml
 * by scripts/gen.
 *
 * From the coordinator of a read to a replica, on the stream: they prepare the reads that
 * the replica's kernel answers.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_HOT_H
#define _XOS_COMMON_WIRE_GENERATED_HOT_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/overlay.h>

/* Longest secret of a session. */
#define WIRE_HOT_SECRET_LEN 48

/* Bytes of the two SipHash keys that make item ids. */
#define WIRE_HOT_ID_KEY_LEN 32

#define WIRE_HOT_SESSION_SECRET_LEN_MAX 48
#define WIRE_HOT_SESSION_ID_KEY_LEN_MAX 32

/**
 * struct wire_hot_session - A session with the kernel of a replica
 * @number: Number that requests carry
 * @secret: Key material of the session's cipher (at most 48 bytes)
 * @id_key: The id of an item is the SipHash of its key under each of these keys (at most
 *   32 bytes)
 * @lifetime_ms: How long the session lasts
 */
struct wire_hot_session {
	uint16_t number;
	struct bytes secret;
	struct bytes id_key;
	uint32_t lifetime_ms;
};

extern const struct wire_set wire_hot_session_set;

/**
 * struct wire_hot_open - Request a session
 * @grid: Identity of the grid
 * @op: Chosen by the coordinator, returned in the answer
 * @aead: The coordinator uses ChaCha20-Poly1305. Without it no session is granted
 */
struct wire_hot_open {
	uint64_t grid;
	uint64_t op;
	bool aead;
};

extern const struct wire_set wire_hot_open_set;

/**
 * struct wire_hot_open_answer - Answer to hot-open
 * @op: From the request
 * @session: Sent only by release 0.2.0, for its own cipher. Ignored
 * @aead_session: Its secret is a ChaCha20-Poly1305 key. Absent if the kernel answers no
 *   reads or has no free session
 * @has_session: is @session there?
 * @has_aead_session: is @aead_session there?
 */
struct wire_hot_open_answer {
	uint64_t op;
	struct wire_hot_session session;
	struct wire_hot_session aead_session;
	bool has_session;
	bool has_aead_session;
};

extern const struct wire_set wire_hot_open_answer_set;

#define WIRE_HOT_ADMIT_KEY_LEN_MAX 1024

/**
 * struct wire_hot_admit - The sender reads a key often and has missed it in the kernel's
 *   table
 * @key: The key (at most 1024 bytes)
 */
struct wire_hot_admit {
	struct bytes key;
};

extern const struct wire_set wire_hot_admit_set;

/* A whole hot-open message is never longer. */
#define WIRE_HOT_OPEN_SIZE_MAX 50

extern const struct wire_msg wire_hot_open_msg;

/**
 * wire_hot_open_encode() - append a whole message: Request a session
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_hot_open_encode(const struct wire_hot_open *m, struct buf *out)
{
	return wire_encode(&wire_hot_open_msg, m, out);
}

/**
 * wire_hot_open_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_hot_open_decode(struct bytes in, struct wire_hot_open *m)
{
	return wire_decode(&wire_hot_open_msg, in, m);
}

/**
 * wire_hot_open_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_hot_open_body_decode(const struct wire_header *h, struct wire_hot_open *m)
{
	return wire_body_decode(&wire_hot_open_msg, h, m);
}

/* A whole hot-open-answer message is never longer. */
#define WIRE_HOT_OPEN_ANSWER_SIZE_MAX 262

extern const struct wire_msg wire_hot_open_answer_msg;

/**
 * wire_hot_open_answer_encode() - append a whole message: Answer to hot-open
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_hot_open_answer_encode(const struct wire_hot_open_answer *m, struct buf *out)
{
	return wire_encode(&wire_hot_open_answer_msg, m, out);
}

/**
 * wire_hot_open_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_hot_open_answer_decode(struct bytes in, struct wire_hot_open_answer *m)
{
	return wire_decode(&wire_hot_open_answer_msg, in, m);
}

/**
 * wire_hot_open_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_hot_open_answer_body_decode(const struct wire_header *h,
						   struct wire_hot_open_answer *m)
{
	return wire_body_decode(&wire_hot_open_answer_msg, h, m);
}

/* A whole hot-admit message is never longer. */
#define WIRE_HOT_ADMIT_SIZE_MAX 1046

extern const struct wire_msg wire_hot_admit_msg;

/**
 * wire_hot_admit_encode() - append a whole message: The sender reads a key often and has
 *   missed it in the kernel's table
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_hot_admit_encode(const struct wire_hot_admit *m, struct buf *out)
{
	return wire_encode(&wire_hot_admit_msg, m, out);
}

/**
 * wire_hot_admit_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_hot_admit_decode(struct bytes in, struct wire_hot_admit *m)
{
	return wire_decode(&wire_hot_admit_msg, in, m);
}

/**
 * wire_hot_admit_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_hot_admit_body_decode(const struct wire_header *h, struct wire_hot_admit *m)
{
	return wire_body_decode(&wire_hot_admit_msg, h, m);
}

#endif
