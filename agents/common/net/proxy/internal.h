/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of the proxy share. A step function returns whether it made progress. */
#ifndef _XOS_PROXY_INTERNAL_H
#define _XOS_PROXY_INTERNAL_H

#include <sys/param.h>

#include <common/net/proxy/grpc.h>

/* Bytes of a body that are queued for the next hop. */
#define PROXY_WINDOW (32UL * 1024)

/**
 * struct downstream - how a response reaches the client; its end shows in the exchange's state
 * @queued: bytes that the client has not taken yet
 * @head: send the interim or final head in x->response. Returns 0 or a negative errno
 * @body: send a piece of the body
 */
struct downstream {
	size_t (*queued)(struct exchange *x);
	int (*head)(struct exchange *x, bool has_body);
	void (*body)(struct exchange *x, struct bytes data);
};

static inline struct env *proxy_env(const struct proxy_client *c)
{
	return env_uv_env(c->proxy->buffers.env);
}

/* Free space in a window. It opens only when half of it is free, which avoids small writes. */
static inline size_t proxy_space(size_t queued)
{
	return queued <= PROXY_WINDOW / 2 ? PROXY_WINDOW - queued : 0;
}

static inline size_t proxy_unsent(const struct proxy_client *c)
{
	return conn_output(&c->conn).len + conn_queued(&c->conn.sealed).len;
}

/* exchange.c; before these, the protocol sets client, down, request and the flags in out. */
void exchange_open(struct exchange *x);
void exchange_begin(struct exchange *x);
void exchange_refuse(struct exchange *x, int status, const char *why);
void exchange_lost(struct exchange *x);
void exchange_client_eof(struct exchange *x);
bool exchange_step(struct exchange *x);
void exchange_watch(struct exchange *x);
void exchange_exit(struct exchange *x);

/* forwarded.c. Drop what only a proxy may state, unless the sender is @trusted to be one. */
void forwarded_filter(struct head *h, bool trusted);
/* Write the fields of @h, with the address and the scheme of @c. */
void forwarded_put_fields(struct buf *out, const struct proxy_client *c, const struct head *h);

/* login.c. After a response: reserve its connection if need be. Return: false to close that. */
bool login_reserve(struct exchange *x);

/* request.c */
int proxy_request_head(struct exchange *x);
size_t proxy_request_space(const struct exchange *x);
void proxy_request_body(void *exchange, struct bytes data);
void proxy_request_end(struct exchange *x, struct head *trailer);
bool proxy_request_step(struct exchange *x);

/* response.c */
void proxy_response_expect(struct exchange *x);
bool proxy_response_wanted(const struct exchange *x);
void proxy_response_ready(void *exchange, int events);
bool proxy_response_step(struct exchange *x);

/* h1.c */
bool h1_step(struct proxy_client *c);
void h1_exit(struct proxy_client *c);

/* h2.c */
int h2_begin(struct proxy_client *c);
bool h2_step(struct proxy_client *c);
void h2_watch(struct proxy_client *c);
void h2_goaway(struct proxy_client *c);
void h2_exit(struct proxy_client *c);

#endif
