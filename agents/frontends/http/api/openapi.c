// SPDX-License-Identifier: GPL-2.0-or-later
/* The OpenAPI 3.0 description. Without memory, jansson leaves parts out or returns NULL. */
#include "api_priv.h"

#include <stdio.h>
#include <string.h>

#define PATH_MAX_LEN 64

static json_t *object_of(const struct wire_set *set, const struct api_field *fields,
			 const json_t *defaults);

static json_t *typed(const char *type)
{
	return json_pack("{ss}", "type", type);
}

static json_t *array_of(json_t *items)
{
	return json_pack("{ss so}", "type", "array", "items", items);
}

static json_t *scalar_of(const struct wire_field *f)
{
	json_t *names;

	if (f->kind == WIRE_K_FLAG)
		return typed("boolean");
	if (f->kind > WIRE_K_FLAG || api_form(f) == API_ERRNO || api_form(f) == API_OPAQUE)
		return typed("string");
	if (!f->enum_name)
		return json_pack("{ss ss}", "type", "integer", "format", "int64");
	names = json_array();
	for (uint64_t i = 0; f->enum_name(i); i++)
		json_array_append_new(names, json_string(f->enum_name(i)));
	return json_pack("{ss so}", "type", "string", "enum", names);
}

static json_t *schema_of(const struct wire_field *f, const struct api_field *members)
{
	json_t *one;

	if (api_form(f) == API_PAIRS)
		return json_pack("{ss so}", "type", "object", "additionalProperties",
				 typed("string"));
	one = f->kind == WIRE_K_NEST ? object_of(f->set, members, NULL) : scalar_of(f);
	return f->flags & WIRE_F_LIST ? array_of(one) : one;
}

static void add_property(json_t *properties, const struct wire_field *f, const char *name,
			 json_t *schema)
{
	char other[API_NAME_MAX + sizeof(API_BASE64)];

	json_object_set_new(properties, name, schema);
	if (f->kind != WIRE_K_BYTES)
		return;
	snprintf(other, sizeof(other), "%s" API_BASE64, name);
	json_object_set_new(
		properties, other,
		json_pack("{ss ss so}", "type", "string", "format", "byte", "description",
			  json_sprintf("Instead of '%s', for bytes that are not UTF-8.", name)));
}

/* A request may also have numbers and booleans as attributes. Responses have only strings. */
static json_t *request_pairs(void)
{
	return json_pack("{ss s{s[ooo]}}", "type", "object", "additionalProperties", "oneOf",
			 typed("string"), typed("number"), typed("boolean"));
}

/* The schema of a request, or of an element in it. */
static json_t *object_of(const struct wire_set *set, const struct api_field *fields,
			 const json_t *defaults)
{
	json_t *properties = json_object(), *required = json_array();

	for (; fields->name; fields++) {
		const struct wire_field *f =
			api_attr(set, fields->attr ? fields->attr : fields->name);
		json_t *schema = api_form(f) == API_PAIRS ? request_pairs() :
							    schema_of(f, fields->members);
		/* A schema would reject the base64 form of a required member. */
		bool either = fields->required && f->kind == WIRE_K_BYTES;

		json_object_set_new(schema, "description",
				    json_sprintf("%s%s", fields->doc,
						 either ? " Required, in this form or in base64." :
							  ""));
		json_object_set(schema, "default", json_object_get(defaults, fields->name));
		add_property(properties, f, fields->name, schema);
		if (fields->required && !either)
			json_array_append_new(required, json_string(fields->name));
	}
	if (!json_array_size(required)) {
		json_decref(required);
		required = NULL;
	}
	return json_pack("{ss so so* sb}", "type", "object", "properties", properties, "required",
			 required, "additionalProperties", false);
}

static void add_attributes(json_t *properties, const struct wire_set *set)
{
	char name[API_NAME_MAX];

	for (const struct wire_field *f = set->fields + 1; f < set->fields + set->n; f++) {
		if (f->kind != WIRE_K_NONE)
			add_property(properties, f, api_name(f, name), schema_of(f, NULL));
	}
}

static json_t *with_properties(json_t *properties)
{
	return json_pack("{ss so}", "type", "object", "properties", properties);
}

/* The schema of a response; of a stream, that of one line. */
static json_t *response_of(const struct api_route *route)
{
	json_t *properties = json_object(), *types = json_pack("[s]", "error");

	for (const struct api_item *i = route->items; i < route->items + API_ITEMS_MAX && i->msg;
	     i++) {
		json_t *own = i->name && !route->stream ? json_object() : NULL;

		add_attributes(own ? own : properties, i->msg->set);
		if (own)
			json_object_set_new(properties, i->name, array_of(with_properties(own)));
		if (route->stream)
			json_array_append_new(types, json_string(i->name));
	}
	if (route->stream)
		json_object_set_new(properties, "type",
				    json_pack("{ss sO}", "type", "string", "enum", types));
	json_decref(types);
	return with_properties(properties);
}

static json_t *content_of(const char *type, json_t *schema)
{
	return json_pack("{s{so}}", type, "schema", schema);
}

static json_t *operation_of(const struct api_route *route)
{
	json_t *defaults = route->defaults ? json_loads(route->defaults, 0, NULL) : NULL;
	json_t *request = object_of(route->msg->set, route->fields, defaults);
	char id[PATH_MAX_LEN];

	json_decref(defaults);
	snprintf(id, sizeof(id), "%s", route->path);
	for (char *slash = id; (slash = strchr(slash, '/'));)
		*slash = '_';
	return json_pack("{s{ss s[s%] ss s{sb so} s{s{ss so} s{ss}}}}", "post", "operationId", id,
			 "tags", route->path, strcspn(route->path, "/"), "description", route->doc,
			 "requestBody", "required", true, "content", content_of(PAGE_JSON, request),
			 "responses", "200", "description",
			 route->stream ? "One JSON object per line, until a line of type 'error'." :
					 "Success.",
			 "content",
			 content_of(route->stream ? PAGE_NDJSON : PAGE_JSON, response_of(route)),
			 "default", "$ref", "#/components/responses/Problem");
}

static json_t *problem(void)
{
	json_t *members = json_pack("{so so so so so}", "status", typed("integer"), "error",
				    typed("string"), "detail", typed("string"), "outcome",
				    typed("string"), "warnings", typed("string"));

	return json_pack(
		"{ss so}", "description",
		"RFC 9457; 'error' is an errno name. After status 429 or 503 the request can be repeated. After 504 it may have taken effect.",
		"content", content_of(PAGE_PROBLEM, with_properties(members)));
}

json_t *api_describe(void)
{
	json_t *paths = json_object();
	char path[PATH_MAX_LEN];

	for (const struct api_route *route = api_routes; route->path; route++) {
		snprintf(path, sizeof(path), PAGES_API "%s", route->path);
		json_object_set_new(paths, path, operation_of(route));
	}
	return json_pack(
		"{ss s{ss ss ss} so s{s{so}}}", "openapi", "3.0.3", "info", "title", "XOS HTTP API",
		"version", XOS_VERSION, "description",
		"Keys, transactions, machine selection, claims, the directory and topics. Over TLS, a client certificate identifies the user.",
		"paths", paths, "components", "responses", "Problem", problem());
}
