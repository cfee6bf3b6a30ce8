/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Heads of HTTP/1 messages, as a proxy reads and rewrites them (RFC 9110, RFC 9112). */
#ifndef _XOS_FRONTD_HEAD_H
#define _XOS_FRONTD_HEAD_H

#include <sys/types.h>

#include <common/base/buf.h>

/* Longest head, in bytes, and the most fields in it. */
#define HEAD_MAX	(16 * 1024)
#define HEAD_FIELDS_MAX 128

/**
 * struct head - a parsed head; it points into the bytes that were parsed
 * @start: request line or status line, without its end
 * @n: fields
 * @field: their names and values
 */
struct head {
	struct bytes start;
	uint32_t n;
	struct {
		struct bytes name;
		struct bytes value;
	} field[HEAD_FIELDS_MAX];
};

/*
 * Find the end of the head at the start of @in. Bare CR or LF and folded lines are errors:
 * http-parser accepts them, but the next hop might read them differently.
 *
 * Return: its length; 0 if it is not complete yet; -EBADMSG; -EMSGSIZE over HEAD_MAX.
 */
ssize_t head_length(struct bytes in);

/* Begin a head that head_length() has accepted. http-parser then supplies its fields. */
void head_init(struct head *h, struct bytes raw);

/* Add a field with an empty value. Return: 0, -EBADMSG, or -EMSGSIZE over HEAD_FIELDS_MAX. */
int head_add(struct head *h, struct bytes name);

/* Set the value of the last field. */
void head_set_value(struct head *h, struct bytes value);

/* Return: how often the field @name occurs. @value, unless NULL, is set to the last one. */
uint32_t head_find(const struct head *h, const char *name, struct bytes *value);

/* Is this @text, ignoring case? */
bool head_is(struct bytes b, const char *text);

/*
 * Append the end-to-end fields. Left out are those of the connection and of the framing, and those
 * in @skip, which ends with NULL. Return: 0 or -EMSGSIZE.
 */
int head_copy(const struct head *h, const char *const *skip, struct buf *out);

/* Append text. Return: 0 or -EMSGSIZE. */
__attribute__((format(printf, 2, 3))) int head_printf(struct buf *out, const char *fmt, ...);

/* Return: false unless there is one Content-Range, of bytes. Its first byte is stored. */
bool head_range(const struct head *h, uint64_t *first);

#endif
