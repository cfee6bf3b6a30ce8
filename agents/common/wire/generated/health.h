/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/health.yaml
 * by scripts/gen.
 *
 * Health probes between agents. Releases before 0.3.0 ignore these messages.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_HEALTH_H
#define _XOS_COMMON_WIRE_GENERATED_HEALTH_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Bytes that fill a jumbo frame. */
#define WIRE_HEALTH_PADDING_MAX 9216

/* Bytes of the reason for an outage. */
#define WIRE_HEALTH_REASON_MAX 255

#define WIRE_HEALTH_PADDING_DATA_LEN_MAX 9216

/**
 * struct wire_health_padding - Precedes a probe on the same stream, so that the probe
 *   succeeds only if the path carries full-size packets
 * @data: Ignored (at most 9216 bytes)
 * @echo: Send padding back, before the response to the probe
 */
struct wire_health_padding {
	struct bytes data;
	bool echo;
};

extern const struct wire_set wire_health_padding_set;

#define WIRE_HEALTH_SERVICE_DOWN_REASON_LEN_MAX 255

/**
 * struct wire_health_service_down - A leader repeats it to the other replicas while its
 *   virtual node cannot execute calls
 * @group: Identity of the group
 * @reason: Why, for the administrator (at most 255 bytes, UTF-8)
 */
struct wire_health_service_down {
	uint64_t group;
	struct bytes reason;
};

extern const struct wire_set wire_health_service_down_set;

/* A whole health-padding message is never longer. */
#define WIRE_HEALTH_PADDING_SIZE_MAX 9244

extern const struct wire_msg wire_health_padding_msg;

/**
 * wire_health_padding_encode() - append a whole message: Precedes a probe on the same
 *   stream, so that the probe succeeds only if the path carries full-size packets
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_health_padding_encode(const struct wire_health_padding *m, struct buf *out)
{
	return wire_encode(&wire_health_padding_msg, m, out);
}

/**
 * wire_health_padding_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_health_padding_decode(struct bytes in, struct wire_health_padding *m)
{
	return wire_decode(&wire_health_padding_msg, in, m);
}

/**
 * wire_health_padding_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_health_padding_body_decode(const struct wire_header *h,
						  struct wire_health_padding *m)
{
	return wire_body_decode(&wire_health_padding_msg, h, m);
}

/* A whole health-service-down message is never longer. */
#define WIRE_HEALTH_SERVICE_DOWN_SIZE_MAX 291

extern const struct wire_msg wire_health_service_down_msg;

/**
 * wire_health_service_down_encode() - append a whole message: A leader repeats it to the
 *   other replicas while its virtual node cannot execute calls
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_health_service_down_encode(const struct wire_health_service_down *m,
						  struct buf *out)
{
	return wire_encode(&wire_health_service_down_msg, m, out);
}

/**
 * wire_health_service_down_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_health_service_down_decode(struct bytes in,
						  struct wire_health_service_down *m)
{
	return wire_decode(&wire_health_service_down_msg, in, m);
}

/**
 * wire_health_service_down_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_health_service_down_body_decode(const struct wire_header *h,
						       struct wire_health_service_down *m)
{
	return wire_body_decode(&wire_health_service_down_msg, h, m);
}

#endif
