// SPDX-License-Identifier: GPL-2.0-or-later
/* The OpenAPI 3.1 description. Without memory, jansson leaves parts out or returns NULL. */
#include "api_priv.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define PATH_MAX_LEN 64
#define SECURITY_SCHEME "clientCertificate"

static json_t *request_of(json_t *schemas, const struct wire_set *set,
			  const struct api_field *fields, const json_t *defaults);
static json_t *item_of(json_t *schemas, const struct wire_set *set);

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

/* Add @schema to @schemas under @words, in CamelCase, and @suffix. Return: a reference to it. */
static json_t *named(json_t *schemas, const char *words, const char *suffix, json_t *schema)
{
	char name[2 * PATH_MAX_LEN];
	size_t n = 0;

	for (const char *c = words; *c && n < PATH_MAX_LEN; c++) {
		if (isalnum(*c))
			name[n++] = (char)(c == words || !isalnum(c[-1]) ? toupper(*c) : *c);
	}
	snprintf(name + n, sizeof(name) - n, "%s", suffix);
	json_object_set_new(schemas, name, schema);
	return json_pack("{so}", "$ref", json_sprintf("#/components/schemas/%s", name));
}

/* The name of a set without "ctl": "ctl-key-item" becomes KeyItem, and "dctl-item" DirectoryItem. */
static json_t *named_after(json_t *schemas, const struct wire_set *set, json_t *schema)
{
	const char *ctl = strstr(set->name, "ctl-");
	char words[PATH_MAX_LEN];

	snprintf(words, sizeof(words), "%s%s", strncmp(set->name, "dctl-", 5) ? "" : "directory",
		 ctl ? ctl + strlen("ctl") : set->name);
	return named(schemas, words, "", schema);
}

/* Only a request has @members. */
static json_t *schema_of(json_t *schemas, const struct wire_field *f,
			 const struct api_field *members)
{
	json_t *one;

	if (api_form(f) == API_PAIRS)
		return json_pack("{ss so}", "type", "object", "additionalProperties",
				 typed("string"));
	if (f->kind != WIRE_K_NEST)
		one = scalar_of(f);
	else if (members)
		one = named_after(schemas, f->set, request_of(schemas, f->set, members, NULL));
	else
		one = item_of(schemas, f->set);
	return f->flags & WIRE_F_LIST ? array_of(one) : one;
}

static void add_property(json_t *object, const struct wire_field *f, const char *name,
			 json_t *schema)
{
	json_t *properties = json_object_get(object, "properties");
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

static json_t *empty_object(void)
{
	return json_pack("{ss s{}}", "type", "object", "properties");
}

/* Append @value to the array @key of @schema, which must not have an empty one. */
static void append(json_t *schema, const char *key, json_t *value)
{
	if (!json_object_get(schema, key))
		json_object_set_new(schema, key, json_array());
	json_array_append_new(json_object_get(schema, key), value);
}

/* Bytes have two forms, of which one is required. */
static void require(json_t *schema, const struct wire_field *f, const char *name)
{
	if (f->kind == WIRE_K_BYTES)
		append(schema, "allOf",
		       json_pack("{s[{s[s]}{s[s+]}]}", "oneOf", "required", name, "required", name,
				 API_BASE64));
	else
		append(schema, "required", json_string(name));
}

/* The schema of a request, or of an element in it. */
static json_t *request_of(json_t *schemas, const struct wire_set *set,
			  const struct api_field *fields, const json_t *defaults)
{
	json_t *object = empty_object();

	for (; fields->name; fields++) {
		const struct wire_field *f = api_attr(set, fields->attr ?: fields->name);
		json_t *schema = api_form(f) == API_PAIRS ? request_pairs() :
							    schema_of(schemas, f, fields->members);
		bool either = fields->required && f->kind == WIRE_K_BYTES;

		json_object_set_new(schema, "description",
				    json_sprintf("%s%s", fields->doc,
						 either ? " Required, in this form or in base64." :
							  ""));
		json_object_set(schema, "default", json_object_get(defaults, fields->name));
		add_property(object, f, fields->name, schema);
		if (fields->required)
			require(object, f, fields->name);
	}
	json_object_set_new(object, "additionalProperties", json_false());
	return object;
}

/* @present: @object always includes the message. An errno of 0 is left out, and bytes have two forms. */
static json_t *add_attributes(json_t *schemas, json_t *object, const struct wire_set *set,
			      bool present)
{
	char name[API_NAME_MAX];

	for (const struct wire_field *f = set->fields; f < set->fields + set->n; f++) {
		if (f->kind == WIRE_K_NONE || (f == set->fields && !strcmp(f->name, "seq")))
			continue;
		add_property(object, f, api_name(f, name), schema_of(schemas, f, NULL));
		if (present && f->has == WIRE_HAS_NONE && api_form(f) != API_ERRNO &&
		    f->kind != WIRE_K_BYTES)
			append(object, "required", json_string(name));
	}
	return object;
}

static json_t *item_of(json_t *schemas, const struct wire_set *set)
{
	return named_after(schemas, set, add_attributes(schemas, empty_object(), set, true));
}

static json_t *problem_members(void)
{
	return json_pack("{so so so so so so so}", "title", typed("string"), "executed",
			 typed("string"), "status", typed("integer"), "error", typed("string"),
			 "detail", typed("string"), "outcome", typed("string"), "warnings",
			 typed("string"));
}

static json_t *response_of(json_t *schemas, const struct api_route *route)
{
	json_t *object = empty_object();

	for (const struct api_item *i = route->items; i < route->items + API_ITEMS_MAX && i->msg;
	     i++) {
		const struct wire_set *set = i->msg->set;

		if (!i->name) {
			add_attributes(schemas, object, set, !i->optional);
			continue;
		}
		json_object_set_new(json_object_get(object, "properties"), i->name,
				    array_of(item_of(schemas, set)));
		append(object, "required", json_string(i->name));
	}
	return object;
}

/* One line of a stream has the members of the message that its "type" names, or those of a problem. */
static json_t *line_of(json_t *schemas, const struct api_route *route)
{
	json_t *type = json_pack("{ss s[s]}", "type", "string", "enum", "error");
	json_t *object = json_pack("{ss so s[s]}", "type", "object", "properties",
				   problem_members(), "required", "type");

	for (const struct api_item *i = route->items; i < route->items + API_ITEMS_MAX && i->msg;
	     i++) {
		add_attributes(schemas, object, i->msg->set, false);
		append(type, "enum", json_string(i->name));
	}
	json_object_set_new(json_object_get(object, "properties"), "type", type);
	return object;
}

static json_t *content_of(const char *type, json_t *schema)
{
	return json_pack("{s{so}}", type, "schema", schema);
}

static json_t *operation_of(json_t *schemas, const struct api_route *route)
{
	json_t *defaults = route->defaults ? json_loads(route->defaults, 0, NULL) : NULL;
	json_t *request = named(schemas, route->path, "Request",
				request_of(schemas, route->msg->set, route->fields, defaults));
	json_t *response =
		route->stream ?
			named(schemas, route->path, "Line", line_of(schemas, route)) :
			named(schemas, route->path, "Response", response_of(schemas, route));
	const struct dispatch_row *row = dispatch_find(&requests_table, route->msg->type);
	/* OpenAPI 3.1 allows the names of roles here. */
	json_t *security = row->permission == ALLOW_USERS ?
				   NULL :
				   json_pack("[{s[s]}]", SECURITY_SCHEME, "admin");
	char id[PATH_MAX_LEN];

	json_decref(defaults);
	snprintf(id, sizeof(id), "%s", route->path);
	for (char *slash = id; (slash = strchr(slash, '/'));)
		*slash = '_';
	return json_pack("{s{ss so* s[s%] ss s{sb so} s{s{ss so} s{ss}}}}", "post", "operationId",
			 id, "security", security, "tags", route->path, strcspn(route->path, "/"),
			 "description", route->doc, "requestBody", "required", true, "content",
			 content_of(PAGE_JSON, request), "responses", "200", "description",
			 route->stream ? "One JSON object per line, until a line of type 'error'." :
					 "Success.",
			 "content", content_of(route->stream ? PAGE_NDJSON : PAGE_JSON, response),
			 "default", "$ref", "#/components/responses/Problem");
}

static json_t *problem(json_t *schemas)
{
	json_t *schema = json_pack("{ss so s[ss]}", "type", "object", "properties",
				   problem_members(), "required", "status", "detail");

	return json_pack(
		"{ss so}", "description",
		"RFC 9457; 'error' is an errno name. After status 429 or 503 the request can be repeated. After 504 it may have taken effect.",
		"content", content_of(PAGE_PROBLEM, named(schemas, "problem", "", schema)));
}

json_t *api_describe(void)
{
	json_t *paths = json_object(), *schemas = json_object(), *failure = problem(schemas);
	char path[PATH_MAX_LEN];

	for (const struct api_route *route = api_routes; route->path; route++) {
		snprintf(path, sizeof(path), PAGES_API "%s", route->path);
		json_object_set_new(paths, path, operation_of(schemas, route));
	}
	/* The empty requirement stands for the port without TLS. */
	return json_pack(
		"{ss s{ss ss ss} s[{s[]}{}] so s{so s{so} s{s{ss ss}}}}", "openapi", "3.1.0",
		"info", "title", "XOS HTTP API", "version", XOS_VERSION, "description",
		"Keys, transactions, machine selection, claims, the directory, topics and the grid's configuration.",
		"security", SECURITY_SCHEME, "paths", paths, "components", "schemas", schemas,
		"responses", "Problem", failure, "securitySchemes", SECURITY_SCHEME, "type",
		"mutualTLS", "description",
		"A certificate from 'xosctl user add' identifies the user, and one from 'xosctl vo issue admin' an administrator. On the loopback port without TLS, the user is 'default'.");
}
