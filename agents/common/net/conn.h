/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A connection of an external client: a socket, optionally TLS, and buffers in both directions.
 * The owner has the protocol, and calls these functions from its @ready callback.
 */
#ifndef _XOS_NET_CONN_H
#define _XOS_NET_CONN_H

#include <common/base/bytes.h>
#include <common/env/env_uv.h>
#include <common/net/guest.h>

/* Input that was received and not consumed; more is not read from the socket. */
#define CONN_INPUT_MAX (40 * 1024)

/**
 * struct conn - a connection
 * @env: event loop
 * @ready: of the owner: the socket has these ENV_UV_ events, or conn_wake() was called (0)
 * @ctx: its argument
 * @fd: socket
 * @guest: TLS; NULL without
 * @dead: the owner must close it
 * @ended: conn_end() was called; input is discarded
 * @poll: watches @fd
 * @turn: calls @ready in this iteration of the loop
 * @out: output, from the heap
 * @out_at: bytes of it that were sent
 * @out_len: its length
 * @out_cap: size of the allocation
 * @out_max: limit of @out_len; the connection dies above it
 * @in_len: bytes of @in
 * @in: input, decrypted
 */
struct conn {
	struct env_uv *env;
	void (*ready)(void *ctx, int events);
	void *ctx;
	int fd;
	struct guest *guest;
	bool dead;
	bool ended;
	struct env_uv_poll *poll;
	struct env_timer turn;
	uint8_t *out;
	size_t out_at;
	size_t out_len;
	size_t out_cap;
	size_t out_max;
	size_t in_len;
	uint8_t in[CONN_INPUT_MAX];
};

/* Initialise a zeroed connection. It is not watched before conn_start(). */
void conn_init(struct conn *c, struct env_uv *env, int fd, size_t out_max,
	       void (*ready)(void *ctx, int events), void *ctx);

/* Expect a TLS handshake. Return: as guest_new(). */
int conn_tls(struct conn *c, struct secure *secure, const struct xos_addr *from);

/* Watch the socket for input. Return: 0 or a negative errno. */
int conn_start(struct conn *c);

/* Free everything. The socket stays open. */
void conn_exit(struct conn *c);

/* Have @ready called soon. */
void conn_wake(struct conn *c);

/* Mark it dead, and have @ready called to close it. */
void conn_kill(struct conn *c);

/* Queue output; nothing is sent before conn_flush(). */
void conn_write(struct conn *c, struct bytes data);

/* Send as much output as the socket takes. */
void conn_flush(struct conn *c);

/* The output that was not sent yet, encrypted if there is TLS. */
static inline struct bytes conn_output(const struct conn *c)
{
	return bytes_of(c->out ? c->out + c->out_at : NULL, c->out_len - c->out_at);
}

/* Is there buffer space for what one conn_read() can bring? */
bool conn_can_read(const struct conn *c);

/* Read from the socket once; conn_can_read() must be true. */
void conn_read(struct conn *c);

static inline struct bytes conn_input(const struct conn *c)
{
	return bytes_of(c->in, c->in_len);
}

/* Remove the first @len bytes of the input. */
void conn_consume(struct conn *c, size_t len);

/*
 * Signal the end of the output, and keep reading: to close a socket while its client still
 * sends would destroy the last response (RFC 9112, section 9.6).
 */
void conn_end(struct conn *c);

/* At the end of @ready: which events to wait for. */
void conn_watch(struct conn *c, bool read, bool write);

#endif
