/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The requester's side of the datagram format in linux/xos_lookup_read.h. */
#ifndef _XOS_KV_COORDINATOR_HOT_SEAL_H
#define _XOS_KV_COORDINATOR_HOT_SEAL_H

#include <linux/xos_lookup_read.h>
#include <stdbool.h>
#include <stdint.h>

#include <common/base/bytes.h>

#define HOT_DGRAM_MAX (XOS_READ_OVERHEAD + XOS_READ_BODY_MAX)

/* The number of a session and its ChaCha20-Poly1305 key. */
struct hot_keys {
	uint16_t number;
	uint8_t cipher[XOS_READ_CIPHER_LEN];
};

/* A request. It is padded so that a result of @result_max bytes fits into the reply. */
struct hot_request {
	uint16_t cookie;
	uint16_t kind;
	uint32_t counter;
	struct bytes body;
	uint32_t result_max;
};

/* The decrypted body of a reply. @result points into it, and is empty for a miss. */
struct hot_reply {
	struct bytes result;
	uint8_t body[XOS_READ_BODY_MAX];
};

void hot_keys_set(struct hot_keys *keys, uint16_t number, const uint8_t *secret);

/* Return: the datagram, in @out of HOT_DGRAM_MAX bytes. */
struct bytes hot_request_seal(const struct hot_keys *keys, const struct hot_request *q,
			      uint8_t *out);

/* Has the datagram the length and the kind of a reply? Only then may it be opened. */
bool hot_reply_plausible(struct bytes dgram);

/* Return: whether the reply is authentic; only then is @out valid. */
bool hot_reply_open(const struct hot_keys *keys, struct bytes dgram, struct hot_reply *out);

#endif
