/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/settings.yaml
 * by scripts/gen.
 *
 * What the machines report about their settings, between nodes and on the control socket
 * of xosd.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_SETTINGS_H
#define _XOS_COMMON_WIRE_GENERATED_SETTINGS_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Bytes of the reports of one machine's agents. */
#define WIRE_SETTINGS_REPORT_LEN 49152

#define WIRE_SETTINGS_REPORT_MACHINE_LEN_MAX 63
#define WIRE_SETTINGS_REPORT_TEXT_LEN_MAX    49152

/**
 * struct wire_settings_report - A node sends its report to another one, which responds
 *   with its own
 * @machine: Name of the sender's machine (at most 63 bytes, UTF-8)
 * @text: Lines of a keyword, a setting and a value (at most 49152 bytes)
 * @sent: The requester's clock, returned in the response
 * @response: This is the response
 */
struct wire_settings_report {
	struct bytes machine;
	struct bytes text;
	uint64_t sent;
	bool response;
};

extern const struct wire_set wire_settings_report_set;

/**
 * struct wire_settings_show - Collect the current reports of all machines
 * @seq: Number of the request
 */
struct wire_settings_show {
	uint32_t seq;
};

extern const struct wire_set wire_settings_show_set;

#define WIRE_SETTINGS_MACHINE_MACHINE_LEN_MAX 63
#define WIRE_SETTINGS_MACHINE_TEXT_LEN_MAX    49152

/**
 * struct wire_settings_machine - The report of one machine
 * @seq: Number of the request
 * @machine: Its name (at most 63 bytes, UTF-8)
 * @text: As in settings-report (at most 49152 bytes)
 * @silent: It has not responded, so the text is old or empty
 */
struct wire_settings_machine {
	uint32_t seq;
	struct bytes machine;
	struct bytes text;
	bool silent;
};

extern const struct wire_set wire_settings_machine_set;

/* A whole settings-report message is never longer. */
#define WIRE_SETTINGS_REPORT_SIZE_MAX 49263

extern const struct wire_msg wire_settings_report_msg;

/**
 * wire_settings_report_encode() - append a whole message: A node sends its report to
 *   another one, which responds with its own
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_settings_report_encode(const struct wire_settings_report *m, struct buf *out)
{
	return wire_encode(&wire_settings_report_msg, m, out);
}

/**
 * wire_settings_report_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_settings_report_decode(struct bytes in, struct wire_settings_report *m)
{
	return wire_decode(&wire_settings_report_msg, in, m);
}

/**
 * wire_settings_report_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_settings_report_body_decode(const struct wire_header *h,
						   struct wire_settings_report *m)
{
	return wire_body_decode(&wire_settings_report_msg, h, m);
}

/* A whole settings-show message is never longer. */
#define WIRE_SETTINGS_SHOW_SIZE_MAX 26

extern const struct wire_msg wire_settings_show_msg;

/**
 * wire_settings_show_encode() - append a whole message: Collect the current reports of
 *   all machines
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_settings_show_encode(const struct wire_settings_show *m, struct buf *out)
{
	return wire_encode(&wire_settings_show_msg, m, out);
}

/**
 * wire_settings_show_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_settings_show_decode(struct bytes in, struct wire_settings_show *m)
{
	return wire_decode(&wire_settings_show_msg, in, m);
}

/**
 * wire_settings_show_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_settings_show_body_decode(const struct wire_header *h,
						 struct wire_settings_show *m)
{
	return wire_body_decode(&wire_settings_show_msg, h, m);
}

/* A whole settings-machine message is never longer. */
#define WIRE_SETTINGS_MACHINE_SIZE_MAX 49259

extern const struct wire_msg wire_settings_machine_msg;

/**
 * wire_settings_machine_encode() - append a whole message: The report of one machine
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_settings_machine_encode(const struct wire_settings_machine *m,
					       struct buf *out)
{
	return wire_encode(&wire_settings_machine_msg, m, out);
}

/**
 * wire_settings_machine_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_settings_machine_decode(struct bytes in, struct wire_settings_machine *m)
{
	return wire_decode(&wire_settings_machine_msg, in, m);
}

/**
 * wire_settings_machine_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_settings_machine_body_decode(const struct wire_header *h,
						    struct wire_settings_machine *m)
{
	return wire_body_decode(&wire_settings_machine_msg, h, m);
}

#endif
