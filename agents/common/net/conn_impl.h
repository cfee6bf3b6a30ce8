/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Between the buffers of a connection (conn.c) and its transport on an I/O thread (conn_link.c). */
#ifndef _XOS_NET_CONN_IMPL_H
#define _XOS_NET_CONN_IMPL_H

#include <common/net/conn.h>

/* Append plaintext to the input of the connection @ctx. Return: 0 or -ENOBUFS. */
int conn_input_add(void *ctx, struct bytes data);
void conn_input_ended(struct conn *c);
void conn_output_consume(struct conn *c, size_t len);

/* As the functions without "link" in their names. */
int conn_link_start(struct conn *c);
bool conn_link_flush(struct conn *c);
bool conn_link_read(struct conn *c);

/* The ENV_UV_ events that a socket in this state would have. */
int conn_link_events(const struct conn *c);

/* The socket and the TLS session are freed when the I/O thread has released them. */
void conn_link_close(struct conn *c);

#endif
