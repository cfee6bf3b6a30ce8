/* SPDX-License-Identifier: GPL-2.0-or-later */
/* HTTP/2 towards the client (RFC 9113). nghttp2 does the framing and validates the requests. */
#ifndef _XOS_PROXY_H2_H
#define _XOS_PROXY_H2_H

#include <nghttp2/nghttp2.h>

#include "internal.h"

/**
 * struct h2_session - an HTTP/2 connection
 * @ng: nghttp2
 * @streams: its open streams
 * @wide: those that have the large receive window
 * @notified: the first GOAWAY of a drain was submitted
 */
struct h2_session {
	nghttp2_session *ng;
	struct cds_list_head streams;
	uint32_t wide;
	bool notified;
};

struct h2_stream;

/* Return: the stream, or NULL without memory. */
struct h2_stream *h2_stream_new(struct proxy_client *c, int32_t id);
void h2_stream_free(struct h2_stream *s);

/* What the client has sent. Return: 0 or -ENOMEM. */
int h2_stream_field(struct h2_stream *s, struct bytes name, struct bytes value);
int h2_stream_data(struct h2_stream *s, struct bytes data);

/* A HEADERS or DATA frame is complete. */
void h2_stream_frame(struct h2_stream *s, bool last);

/* The last frame of the response has been sent. */
void h2_stream_responded(struct h2_stream *s);

bool h2_streams_step(struct h2_session *h);
void h2_streams_free(struct h2_session *h);

#endif
