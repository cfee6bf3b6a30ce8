/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The streams of random bytes of a thread; see stream.c. */
#ifndef _XOS_VNHOST_STREAM_H
#define _XOS_VNHOST_STREAM_H

#include <nettle/chacha.h>
#include <stdbool.h>

#include <common/base/rng.h>
#include <common/wire/generated/vnhost.h>

/* In a function that the host exports: an address in the file that called it. */
#define CALLER __builtin_return_address(0)

/** enum vn_interface - how random bytes are requested; the numbers are part of revision 3 */
enum vn_interface {
	VN_GETRANDOM = 1,
	VN_ARC4RANDOM,
	VN_DEVICE,
	VN_STDIO,
	VN_UUID,
	VN_RAND,
	VN_OPENSSL,
};

/**
 * struct vn_source - what selects a stream
 * @library: hash of the name of the calling library; 0 for the service's own file
 * @interface: what it called
 * @len: bytes that it requested
 */
struct vn_source {
	uint32_t library;
	enum vn_interface interface;
	size_t len;
};

/**
 * struct vn_stream - a stream, and the generator that it seeds for rand()
 * @nonce: identifies it within its thread; the first member, as the key of the tree
 * @cipher: produces it
 * @keyed: @cipher has its key
 * @block: latest output of @cipher
 * @left: unused bytes at the end of @block
 * @fast: the generator behind rand()
 * @seeded: @fast has its seed
 * @generation: vn_random.generation when it was seeded
 */
struct vn_stream {
	uint64_t nonce;
	struct chacha_ctx cipher;
	bool keyed;
	uint8_t block[CHACHA_BLOCK_SIZE];
	size_t left;
	struct rng fast;
	bool seeded;
	uint64_t generation;
};

/**
 * struct vn_random - the random numbers of a thread; starts zeroed
 * @key: of all its streams
 * @keyed: @key is set
 * @drawn: it has used random numbers that it did not seed itself
 * @shared: the only stream before revision 3
 * @streams: tsearch() tree of the streams of revision 3
 * @seed: what the service's own file last passed to srand()
 * @generation: how often it has done so
 */
struct vn_random {
	uint8_t key[CHACHA_KEY_SIZE];
	bool keyed;
	bool drawn;
	struct vn_stream shared;
	void *streams;
	uint64_t seed;
	uint64_t generation;
};

/* Take the secret of the group; at most once. */
void stream_secret(const struct wire_vh_secret *m);

struct vn_source stream_source(const void *caller, enum vn_interface interface, size_t len);

/* These three are for the calling thread, which works for the service. */
struct vn_stream *stream_of(struct vn_source source);
void stream_read(struct vn_stream *s, uint8_t *out, size_t len);
/* Return: false if the policy leaves no decision to the leader's machine. */
bool stream_leader_seed(uint64_t *seed);

/* Free the streams and zero @r. */
void streams_reset(struct vn_random *r);

#endif
