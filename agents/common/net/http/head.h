/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The head of an HTTP message, independent of the protocol version (RFC 9110, section 6). */
#ifndef _XOS_HTTP_HEAD_H
#define _XOS_HTTP_HEAD_H

#include <common/base/buf.h>

/* Default limits: the bytes of a head, and its fields. */
#define HEAD_MAX	(64 * 1024)
#define HEAD_FIELDS_MAX 256

/* A string in the text of a head. All zero: empty, and not begun. */
struct head_string {
	uint32_t at;
	uint32_t len;
};

/* A proxy does not forward a field that is @dropped. */
struct head_field {
	struct head_string name;
	struct head_string value;
	bool dropped;
};

/**
 * struct head - a head, or the trailer fields of a message; all zero when empty
 * @text: its strings in the order of their arrival, each followed by NUL
 * @method: of a request
 * @target: of a request
 * @reason: of a response
 * @status: of a response
 * @version: 10, 11 or 20
 * @has_length: it has a Content-Length ...
 * @length: ... of this value
 * @n: fields
 * @cap: capacity of @field
 * @field: the fields
 */
struct head {
	struct buf text;
	struct head_string method;
	struct head_string target;
	struct head_string reason;
	unsigned int status;
	unsigned int version;
	bool has_length;
	uint64_t length;
	uint32_t n;
	uint32_t cap;
	struct head_field *field;
};

/* Free its memory and make it empty. */
void head_clear(struct head *h);

/* The bytes are followed by NUL, and valid until the head changes. */
static inline struct bytes head_get(const struct head *h, struct head_string s)
{
	return s.at ? bytes_of(h->text.data + s.at, s.len) : bytes_str("");
}

static inline bool head_method_is(const struct head *h, const char *method)
{
	return bytes_eq(head_get(h, h->method), bytes_str(method));
}

/* Append to @s, which is not begun or is the last string. Return: 0 or -ENOMEM. */
int head_extend(struct head *h, struct head_string *s, struct bytes more);

/* Remove the blanks at the end of @s, which is the last string. */
void head_trim(struct head *h, struct head_string *s);

/* Return: a new field whose name and value are not begun; NULL without memory. */
struct head_field *head_new_field(struct head *h);

/* Add a field. Its strings must not lie in @h. Return: 0 or -ENOMEM. */
int head_add(struct head *h, struct bytes name, struct bytes value);

/* Are they equal, ignoring case? */
bool head_same(struct bytes a, struct bytes b);

static inline bool head_is(struct bytes b, const char *text)
{
	return b.len == strlen(text) && head_same(b, bytes_str(text));
}

/* Return: how often the field @name occurs. @value, unless NULL, is set to the last one. */
uint32_t head_find(const struct head *h, const char *name, struct bytes *value);

/* Remove and return the part of @rest before @separator, without the blanks around it. */
struct bytes head_next_part(struct bytes *rest, char separator);

/* Mark all fields of this name as dropped. */
void head_drop(struct head *h, struct bytes name);

/* Drop the fields that describe one connection or the framing (RFC 9110, section 7.6.1). */
void head_drop_hop_fields(struct head *h);

/* Return: false unless there is one Content-Range, of bytes. Its first position is stored. */
bool head_range(const struct head *h, uint64_t *first);

/* --- target.c ------------------------------------------------------------------------ */

/* Find the path and the query, which may be empty. Return: false if @target is malformed. */
bool head_split_target(struct bytes target, struct bytes *path, struct bytes *query);

/* Return: why the Host field of a request calls for status 400, or NULL. */
const char *head_host_fault(const struct head *h);

/* --- status.c ------------------------------------------------------------------------ */

/* The reason phrase of a status code. */
const char *head_reason(int status);

#endif
