/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A link is a connection whose socket and TLS session belong to an I/O thread. Its owner, on the
 * protocol thread, exchanges plaintext with it (Documentation/design/io-threads.rst).
 */
#ifndef _XOS_ENV_IO_LINK_H
#define _XOS_ENV_IO_LINK_H

#include <common/base/bytes.h>

/* Bytes that an I/O thread reads ahead from a client. */
#define IO_CLIENT_INPUT_MAX  (64UL * 1024)
/* Bytes that an I/O thread reads ahead from another agent. */
#define IO_PEER_INPUT_MAX    (1024UL * 1024)
/* Bytes for a client that wait at an I/O thread. */
#define IO_CLIENT_OUTPUT_MAX (192UL * 1024)

struct env_uv;
struct io_link;

/**
 * struct io_codec - TLS; runs on the I/O thread, and calls io_codec_send() and io_codec_deliver()
 * @decode: bytes have arrived. Returns 0, or a negative errno that ends the input
 * @encode: protect plaintext. Returns 0 or a negative errno
 * @finish: the link closes; may be NULL
 */
struct io_codec {
	int (*decode)(void *ctx, struct bytes data);
	int (*encode)(void *ctx, struct bytes data);
	void (*finish)(void *ctx);
};

/* Queue bytes for the socket, or plaintext for the owner. Return: 0 or -ENOBUFS. */
int io_codec_send(void *link, struct bytes data);
int io_codec_deliver(void *link, struct bytes data);

/* The handshake is complete. The owner learns of it before any plaintext. */
void io_codec_opened(struct io_link *l);

/**
 * struct io_owner - the user of a link
 * @ready: there is input, or the status has changed; not called after io_link_close()
 * @released: after io_link_close(), the I/O thread no longer uses the socket and the codec
 * @ctx: argument of both
 * @peer: the other end is an agent. Sent output is reported late and without @ready, and buffers
 *	are wiped, because messages may carry keys
 */
struct io_owner {
	void (*ready)(void *ctx);
	void (*released)(void *ctx);
	void *ctx;
	bool peer;
};

/**
 * struct io_status - what the I/O thread has reported so far
 * @unread: memory of the input that was not consumed
 * @unsent: memory of the output that the socket has not taken
 * @sent: bytes that it has taken
 * @opened: the handshake is complete
 * @ended: no further input will be queued
 * @hangup: the other end has closed or vanished, while input waits in the socket
 * @read_err: the socket error that ended the input, or 0
 * @codec_err: the codec's error that ended it, or 0
 * @write_err: why output is discarded, or 0
 */
struct io_status {
	size_t unread;
	size_t unsent;
	uint64_t sent;
	bool opened;
	bool ended;
	bool hangup;
	int read_err;
	int codec_err;
	int write_err;
};

/* Assign @fd to the thread with the fewest links. Return: NULL without memory. */
struct io_link *io_link_new(struct env_uv *e, int fd, const struct io_owner *owner);

/* From now on the I/O thread uses the socket and @ctx. @codec is NULL without TLS. */
void io_link_start(struct io_link *l, const struct io_codec *codec, void *ctx);

/* The thread sends what the socket takes at once, and discards the rest. */
void io_link_close(struct io_link *l);

const struct io_status *io_link_status(const struct io_link *l);

/* The oldest piece of input. It stays valid until it is consumed or the link is released. */
struct bytes io_link_input(const struct io_link *l);

/* Remove the first @len bytes of that piece, at least one. */
void io_link_consume(struct io_link *l, size_t len);

/* Copy output. The owner keeps struct io_status.unsent within its limit. Return: 0 or -ENOBUFS. */
int io_link_send(struct io_link *l, struct bytes data);

#endif
