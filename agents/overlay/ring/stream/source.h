/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The source's side of a copy: the response to one request. Private to the ring. */
#ifndef _XOS_RING_STREAM_SOURCE_H
#define _XOS_RING_STREAM_SOURCE_H

#include <common/wire/generated/copy.h>
#include <overlay/ring/ring_priv.h>

/**
 * struct copy_job - a request that is being served; the caller sets the first four fields
 * @ring: the ring
 * @target: the requester
 * @id: query-id
 * @page: the response. @page.from and @page.changes are those of the enclosing message, until
 *	copy_job_begin() replaces them with the position of the stream
 * @request: what is wanted
 * @cursor: private
 * @start_ns: private
 */
struct copy_job {
	struct ring *ring;
	const struct env_peer *target;
	uint64_t id;
	struct wire_copy_page page;
	struct wire_copy_request request;
	struct copy_cursor *cursor;
	uint64_t start_ns;
};

/* A response message, and its fields that copy_job_respond() sets. */
struct copy_envelope {
	const struct wire_msg *type;
	const void *message;
	struct bytes *stream;
	bool *has_stream;
};

/* Return: 1 the caller is to fill the page; 0 it is ready; negative: there is no response. */
int copy_job_begin(struct copy_job *job, struct bytes request);

/* Read what is requested into the ring's page, as far as the end of @part. Return: 0 or -EIO. */
int copy_job_read(struct copy_job *job, const struct ring_arc *part);

/* Send the ring's page and advance the stream. Return: the number of records sent. */
uint32_t copy_job_respond(struct copy_job *job, const struct copy_envelope *envelope);

#endif
