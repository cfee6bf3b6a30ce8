/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The JSON body of a response, on the heap, from values that Jansson holds. */
#ifndef _XOS_NET_JSON_BODY_H
#define _XOS_NET_JSON_BODY_H

#include <jansson.h>

#include <common/base/buf.h>
#include <common/base/json_writer.h>

/* @writer appends to @text, which the caller frees. It stops at an @err: -E2BIG above @max, or -ENOMEM. */
struct json_body {
	struct json_writer writer;
	struct buf text;
	size_t max;
	int err;
};

void json_body_init(struct json_body *b, size_t max);

/* Write a value, or the members of an object. NULL counts as a lack of memory. */
void json_body_value(struct json_body *b, const char *key, const json_t *value);
void json_body_members(struct json_body *b, const json_t *object);

/* Write and release an object or array. Return: a line from the heap, or no data without memory. */
struct bytes json_body_line(json_t *value);

#endif
