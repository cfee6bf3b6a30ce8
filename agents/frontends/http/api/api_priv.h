/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Shared by the files of the HTTP API. */
#ifndef _XOS_HTTP_API_PRIV_H
#define _XOS_HTTP_API_PRIV_H

#include <jansson.h>

#include <common/wire/wire.h>
#include <kv/acl/acl.h>

#include "api.h"

#define API_ITEMS_MAX 5
#define API_NAME_MAX  48
/* A binary member that is not UTF-8 has this suffix, and is in base64. */
#define API_BASE64    "_base64"

/**
 * struct api_field - a member of a JSON request; a list of them ends with a NULL name
 * @name: as in JSON
 * @doc: for the OpenAPI description
 * @required: the request must have it
 * @attr: the attribute of the message, if it is not @name with '-' for '_'
 * @members: of the elements of an array of objects
 */
struct api_field {
	const char *name;
	const char *doc;
	bool required;
	const char *attr;
	const struct api_field *members;
};

/**
 * struct api_item - a kind of message in a response
 * @msg: which
 * @name: the array that collects them; NULL: its attributes are members of the response.
 *	In a stream: the member "type" of its line
 * @optional: without a @name: a successful response may lack it
 */
struct api_item {
	const struct wire_msg *msg;
	const char *name;
	bool optional;
};

/* A request as it is being translated and checked. @error is for the client. */
struct api_request {
	const struct wire_msg *type;
	void *m;
	const char *user;
	bool admin;
	struct api_block *blocks;
	size_t allocated;
	char error[CONTROL_TEXT_MAX];
};

/* API_FOLLOW repeats a ctl-topic-read from where the last one ended. */
enum api_stream { API_ONCE, API_STREAM, API_FOLLOW };

/**
 * struct api_route - an operation; the table ends with a NULL path
 * @path: after /v1/
 * @doc: for the OpenAPI description
 * @msg: the control message that it sends
 * @fields: what a client may set; all other attributes are out of its reach
 * @defaults: JSON object with the values of attributes that the client did not set, or NULL
 * @prepare: completes the request of any user, or NULL
 * @items: the messages of its response
 * @stream: how they are sent
 * @applies: only &api_config.appliers may use it
 */
struct api_route {
	const char *path;
	const char *doc;
	const struct wire_msg *msg;
	const struct api_field *fields;
	const char *defaults;
	void (*prepare)(struct api_request *r);
	struct api_item items[API_ITEMS_MAX];
	enum api_stream stream;
	bool applies;
};

extern const struct api_route api_routes[];

/* --- translate.c ------------------------------------------------------------------------ */

/* Set @r->error. Return: @err. */
__attribute__((format(printf, 3, 4))) int api_fail(struct api_request *r, int err, const char *fmt,
						   ...);

/* Zeroed memory until api_request_free(); NULL if there is none. */
void *api_alloc(struct api_request *r, size_t size);
void api_request_free(struct api_request *r);

/* The attribute of a set with this JSON name, or NULL. */
const struct wire_field *api_attr(const struct wire_set *set, const char *name);

/* The JSON name of an attribute. */
const char *api_name(const struct wire_field *f, char out[API_NAME_MAX]);

/* Attributes with a JSON form of their own: name-value pairs, errno, 64 random bits, a sign. */
enum api_form { API_PLAIN, API_PAIRS, API_ERRNO, API_OPAQUE, API_SIGNED };
enum api_form api_form(const struct wire_field *f);

/* Make @r->m from @body. Return: 0, or a negative errno after api_fail(). */
int api_from_json(struct api_request *r, const struct api_route *route, json_t *body);

/* Add the attributes of a message to @object. Return: 0 or a negative errno. */
int api_to_json(const struct wire_msg *type, struct bytes msg, json_t *object);

/* The item of a route that has this type of message, or NULL. */
const struct api_item *api_item_of(const struct api_route *route, uint16_t type);

/* A JSON string; bytes that are not UTF-8 become '?'. */
json_t *api_text(struct bytes text);

/* The name of a positive errno, such as ENOENT. */
const char *api_errno_name(int error);

/* --- body.c ----------------------------------------------------------------------------- */

/* Make @r->m from the text of a request. Return: as api_from_json(). */
int api_body_parse(struct api_request *r, const struct api_route *route, struct bytes text);

/* Add the unnamed items among consecutive @messages to @response. Return: 0 or a negative errno. */
int api_body_summary(const struct api_route *route, struct bytes messages, json_t *response);

/* *@text, from the heap: the arrays of the named items, then @summary. Return: as api_from_json(). */
int api_body_render(struct api_request *r, const struct api_route *route, struct bytes messages,
		    const json_t *summary, struct bytes *text);

/* --- openapi.c --------------------------------------------------------------------------- */

/* The OpenAPI description, made from api_routes and the message tables. */
json_t *api_describe(void);

#endif
