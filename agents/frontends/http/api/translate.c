// SPDX-License-Identifier: GPL-2.0-or-later
/* Between JSON and control messages, by the tables of the wire codec. */
#include "api_priv.h"

#include <errno.h>
#include <float.h>
#include <inttypes.h>
#include <nettle/base64.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/base/suggest.h>
#include <common/wire/generated/control.h>

/* Enough for any double without an exponent. */
#define NUMBER_TEXT_MAX 352
/* Enough for the struct of any message. */
#define DECODED_MAX	1024
#define BLOCK_SPARE	512

struct api_block {
	struct api_block *next;
	size_t left;
	max_align_t data[];
};

int api_fail(struct api_request *r, int err, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vsnprintf(r->error, sizeof(r->error), fmt, args);
	va_end(args);
	return err;
}

void *api_alloc(struct api_request *r, size_t size)
{
	struct api_block *b = r->blocks;

	size += -size % _Alignof(max_align_t);
	if (!b || size > b->left) {
		/* Blocks grow with the request, so that a large one is freed quickly. */
		size_t cap = size + BLOCK_SPARE + r->allocated / 1024 * 64;

		b = calloc(1, sizeof(*b) + cap);
		if (!b)
			return NULL;
		*b = (struct api_block){ .next = r->blocks, .left = cap };
		r->blocks = b;
		r->allocated += cap;
	}
	b->left -= size;
	return (uint8_t *)b->data + b->left;
}

/* Copy *@text into the memory of the request, because the parsed JSON is freed first. */
static int keep(struct api_request *r, struct bytes *text)
{
	uint8_t *copy = api_alloc(r, text->len + 1);

	if (!copy)
		return -ENOMEM;
	text->data = memcpy(copy, text->data, text->len);
	return 0;
}

void api_request_free(struct api_request *r)
{
	while (r->blocks) {
		struct api_block *b = r->blocks;

		r->blocks = b->next;
		free(b);
	}
	r->allocated = 0;
	r->m = NULL;
}

const char *api_name(const struct wire_field *f, char out[API_NAME_MAX])
{
	snprintf(out, API_NAME_MAX, "%s", f->name);
	for (char *dash = out; (dash = strchr(dash, '-'));)
		*dash = '_';
	return out;
}

const struct wire_field *api_attr(const struct wire_set *set, const char *name)
{
	char own[API_NAME_MAX];

	for (const struct wire_field *f = set->fields; f < set->fields + set->n; f++) {
		if (f->kind != WIRE_K_NONE && !strcmp(api_name(f, own), name))
			return f;
	}
	return NULL;
}

enum api_form api_form(const struct wire_field *f)
{
	if (f->set == &wire_ctl_shown_set)
		return API_PAIRS;
	if (!strcmp(f->name, "error"))
		return API_ERRNO;
	if (!strcmp(f->name, "writer"))
		return API_OPAQUE;
	return strcmp(f->name, "number") ? API_PLAIN : API_SIGNED;
}

const char *api_errno_name(int error)
{
	const char *name = strerrorname_np(error);

	return name ? name : "EIO";
}

static size_t size_of(const struct wire_field *f)
{
	switch (f->kind) {
	case WIRE_K_U8:
		return sizeof(uint8_t);
	case WIRE_K_U16:
		return sizeof(uint16_t);
	case WIRE_K_U32:
		return sizeof(uint32_t);
	case WIRE_K_NEST:
		return f->set->size;
	default:
		return sizeof(uint64_t);
	}
}

/* --- requests --------------------------------------------------------------------------- */

static int set_from(struct api_request *r, const struct wire_set *set,
		    const struct api_field *fields, json_t *object, void *out);

static bool number_of(const struct wire_field *f, const json_t *v, uint64_t *out)
{
	const char *text = json_string_value(v);
	char *end;

	if (f->enum_name) {
		for (*out = 0; text && f->enum_name(*out); ++*out) {
			if (!strcmp(f->enum_name(*out), text))
				return true;
		}
		return false;
	}
	if (json_is_integer(v)) {
		*out = (uint64_t)json_integer_value(v);
		return json_integer_value(v) >= 0 || api_form(f) == API_SIGNED;
	}
	if (!text || *text < '0' || *text > '9')
		return false;
	errno = 0;
	*out = strtoull(text, &end, 10);
	return !errno && !*end && (api_form(f) != API_SIGNED || *out <= INT64_MAX);
}

static int integer_from(struct api_request *r, const struct wire_field *f, const char *name,
			const json_t *v, void *out)
{
	uint64_t n;

	if (!number_of(f, v, &n) || n < f->min || n > f->max) {
		if (f->enum_name)
			return api_fail(
				r, -EINVAL,
				"'%s' has an unknown value; /v1/openapi.json lists the values",
				name);
		return api_fail(r, -EINVAL, "'%s' must be an integer in its range", name);
	}
	if (f->kind == WIRE_K_U8)
		*(uint8_t *)out = (uint8_t)n;
	else if (f->kind == WIRE_K_U16)
		*(uint16_t *)out = (uint16_t)n;
	else if (f->kind == WIRE_K_U32)
		*(uint32_t *)out = (uint32_t)n;
	else
		*(uint64_t *)out = n;
	return 0;
}

static int bytes_from(struct api_request *r, const struct wire_field *f, const char *name,
		      const json_t *v, struct bytes *out)
{
	*out = bytes_of(json_string_value(v), json_string_length(v));
	if (!json_is_string(v))
		return api_fail(r, -EINVAL, "'%s' must be a string", name);
	if (strstr(name, API_BASE64)) {
		size_t len = BASE64_DECODE_LENGTH(out->len);
		uint8_t *data = api_alloc(r, len);
		struct base64_decode_ctx ctx;

		if (!data)
			return -ENOMEM;
		base64_decode_init(&ctx);
		if (!base64_decode_update(&ctx, &len, data, out->len, (const char *)out->data) ||
		    !base64_decode_final(&ctx))
			return api_fail(r, -EINVAL, "'%s' is not valid base64", name);
		*out = bytes_of(data, len);
	}
	if (out->len < f->min)
		return api_fail(r, -EINVAL, "'%s' must not be empty", name);
	if (out->len > f->max)
		return api_fail(r, -EMSGSIZE, "'%s' is longer than %" PRIu64 " bytes", name,
				f->max);
	return strstr(name, API_BASE64) ? 0 : keep(r, out);
}

/* The shortest text that reads back as the same number. Queries know no exponents. */
static void real_text(double x, char *out)
{
	const char *e;
	long decimals;
	int digits = 1;

	do
		snprintf(out, NUMBER_TEXT_MAX, "%.*e", digits - 1, x);
	while (strtod(out, NULL) != x && ++digits <= DBL_DECIMAL_DIG);
	e = strchr(out, 'e');
	decimals = digits - 1 - (e ? strtol(e + 1, NULL, 10) : 0);
	snprintf(out, NUMBER_TEXT_MAX, "%.*f", decimals > 0 ? (int)decimals : 0, x);
}

static int pair_from(struct api_request *r, const char *name, const json_t *v,
		     struct wire_ctl_shown *out)
{
	char text[NUMBER_TEXT_MAX] = "";

	if (json_is_integer(v))
		snprintf(text, NUMBER_TEXT_MAX, "%lld", json_integer_value(v));
	else if (json_is_real(v))
		real_text(json_real_value(v), text);
	else if (json_is_boolean(v))
		snprintf(text, NUMBER_TEXT_MAX, "%s", json_is_true(v) ? "true" : "false");
	else if (!json_is_string(v))
		return api_fail(r, -EINVAL, "attribute '%s' must be a string, number or boolean",
				name);
	out->name = bytes_str(name);
	out->value = *text ? bytes_str(text) :
			     bytes_of(json_string_value(v), json_string_length(v));
	if (out->name.len > WIRE_CTL_NAME_MAX || out->value.len > WIRE_CTL_TEXT_MAX)
		return api_fail(r, -EMSGSIZE,
				"the name or the value of attribute '%.64s' is too long", name);
	return keep(r, &out->name) ?: keep(r, &out->value);
}

static int value_from(struct api_request *r, const struct wire_field *f,
		      const struct api_field *members, const char *name, json_t *v, void *out)
{
	switch (f->kind) {
	case WIRE_K_FLAG:
		*(bool *)out = json_is_true(v);
		return json_is_boolean(v) ?
			       0 :
			       api_fail(r, -EINVAL, "'%s' must be true or false", name);
	case WIRE_K_BYTES:
	case WIRE_K_STRING:
		return bytes_from(r, f, name, v, out);
	case WIRE_K_NEST:
		if (!json_is_object(v))
			return api_fail(r, -EINVAL, "each element of '%s' must be an object", name);
		return set_from(r, f->set, members, v, out);
	default:
		return integer_from(r, f, name, v, out);
	}
}

static int list_from(struct api_request *r, const struct wire_field *f,
		     const struct api_field *members, const char *name, json_t *v, void *out)
{
	bool pairs = api_form(f) == API_PAIRS;
	size_t n = pairs ? json_object_size(v) : json_array_size(v);
	void *iter = json_object_iter(v);
	uint8_t *elements;
	int err = 0;

	if (pairs ? !json_is_object(v) : !json_is_array(v))
		return api_fail(r, -EINVAL, "'%s' must be an %s", name, pairs ? "object" : "array");
	if (!n && f->flags & WIRE_F_REQUIRED)
		return api_fail(r, -EINVAL, "'%s' must not be empty", name);
	if (n > f->count_max)
		return api_fail(r, -E2BIG, "'%s' has more than %u elements", name, f->count_max);
	elements = api_alloc(r, n * size_of(f));
	if (!elements)
		return -ENOMEM;
	memcpy(out, &(struct wire_list){ .v = elements, .n = (uint32_t)n },
	       sizeof(struct wire_list));
	for (size_t i = 0; i < n && !err; i++, iter = json_object_iter_next(v, iter)) {
		void *element = elements + i * size_of(f);

		err = pairs ? pair_from(r, json_object_iter_key(iter), json_object_iter_value(iter),
					element) :
			      value_from(r, f, members, name, json_array_get(v, i), element);
	}
	return err;
}

static int attr_from(struct api_request *r, const struct wire_field *f,
		     const struct api_field *members, const char *name, json_t *v, uint8_t *out)
{
	if (f->has != WIRE_HAS_NONE)
		*(bool *)(out + f->has) = true;
	if (f->flags & WIRE_F_LIST)
		return list_from(r, f, members, name, v, out + f->offset);
	return value_from(r, f, members, name, v, out + f->offset);
}

static const struct wire_field *attr_of(const struct wire_set *set, const struct api_field *field)
{
	const struct wire_field *f = api_attr(set, field->attr ? field->attr : field->name);

	xassert(f);
	return f;
}

static const struct api_field *field_named(const struct wire_set *set,
					   const struct api_field *fields, const char *name)
{
	for (; fields->name; fields++) {
		size_t len = strlen(fields->name);

		if (strncmp(name, fields->name, len) != 0)
			continue;
		if (!name[len] ||
		    (!strcmp(name + len, API_BASE64) && attr_of(set, fields)->kind == WIRE_K_BYTES))
			return fields;
	}
	return NULL;
}

static int unknown_member(struct api_request *r, const struct api_field *fields, const char *name)
{
	struct suggestion s = { .typed = name };

	for (; fields->name; fields++)
		suggest_offer(&s, fields->name);
	if (*s.best)
		return api_fail(r, -EINVAL, "unknown member '%.64s'; did you mean '%s'?", name,
				s.best);
	return api_fail(r, -EINVAL, "unknown member '%.64s'; /v1/openapi.json lists the members",
			name);
}

/* A member that is null counts as absent. */
static int set_from(struct api_request *r, const struct wire_set *set,
		    const struct api_field *fields, json_t *object, void *out)
{
	uint64_t seen = 0;
	const char *name;
	json_t *v;

	/* A route lists the members of each nested attribute that it offers. */
	xassert(fields);
	json_object_foreach(object, name, v)
	{
		const struct api_field *field = field_named(set, fields, name);
		const struct wire_field *f = field ? attr_of(set, field) : NULL;
		int err;

		if (!f)
			return unknown_member(r, fields, name);
		if (json_is_null(v))
			continue;
		if (seen >> (f - set->fields) & 1)
			return api_fail(r, -EINVAL, "'%s' repeats another member", name);
		seen |= UINT64_C(1) << (f - set->fields);
		err = attr_from(r, f, field->members, name, v, out);
		if (err)
			return err;
	}
	for (; fields->name; fields++) {
		if (fields->required && !(seen >> (attr_of(set, fields) - set->fields) & 1))
			return api_fail(r, -EINVAL, "'%s' is missing", fields->name);
	}
	return 0;
}

int api_from_json(struct api_request *r, const struct api_route *route, json_t *body)
{
	json_t *defaults = json_loads(route->defaults ? route->defaults : "{}", 0, NULL), *v;
	const struct wire_set *set = route->msg->set;
	const char *name;
	int err;

	r->type = route->msg;
	r->m = api_alloc(r, set->size);
	err = r->m && defaults ? 0 : -ENOMEM;
	json_object_foreach(defaults, name, v)
		err = err ? err : attr_from(r, api_attr(set, name), NULL, name, v, r->m);
	json_decref(defaults);
	if (!err)
		err = set_from(r, set, route->fields, body, r->m);
	if (!err && route->prepare)
		route->prepare(r);
	return err;
}

/* --- responses -------------------------------------------------------------------------- */

static json_t *string_of(struct bytes text)
{
	return json_stringn(text.len ? (const char *)text.data : "", text.len);
}

json_t *api_text(struct bytes text)
{
	json_t *v = string_of(text);
	char *ascii = v ? NULL : malloc(text.len);

	if (!ascii)
		return v;
	for (size_t i = 0; i < text.len; i++)
		ascii[i] = (char)(text.data[i] < 0x80 ? text.data[i] : '?');
	v = json_stringn(ascii, text.len);
	free(ascii);
	return v;
}

static json_t *base64_of(struct bytes data)
{
	char *text = malloc(BASE64_ENCODE_RAW_LENGTH(data.len) + 1);
	json_t *v;

	if (!text)
		return NULL;
	base64_encode_raw(text, data.len, data.data);
	v = json_stringn(text, BASE64_ENCODE_RAW_LENGTH(data.len));
	free(text);
	return v;
}

static json_t *integer_to(const struct wire_field *f, const void *in)
{
	uint64_t n = f->kind == WIRE_K_U8  ? *(const uint8_t *)in :
		     f->kind == WIRE_K_U16 ? *(const uint16_t *)in :
		     f->kind == WIRE_K_U32 ? *(const uint32_t *)in :
					     *(const uint64_t *)in;

	if (f->enum_name)
		return json_string(f->enum_name(n));
	if (api_form(f) == API_ERRNO)
		return n ? json_string(api_errno_name((int)n)) : json_null();
	/* JavaScript would round it. */
	if (api_form(f) == API_OPAQUE)
		return json_sprintf("%" PRIu64, n);
	return json_integer((json_int_t)n);
}

static json_t *pairs_to(const struct wire_ctl_shown_list *list)
{
	json_t *object = json_object();
	struct wire_ctl_shown pair;
	size_t pos = 0;

	while (object && wire_ctl_shown_list_next(list, &pos, &pair)) {
		if (!json_object_setn_new(object, (const char *)pair.name.data, pair.name.len,
					  api_text(pair.value)))
			continue;
		json_decref(object);
		return NULL;
	}
	return object;
}

static int add_members(const struct wire_set *set, uint32_t first, const uint8_t *m,
		       json_t *object);

static json_t *object_to(const struct wire_set *set, const void *in)
{
	json_t *object = json_object();

	if (!add_members(set, 0, in, object))
		return object;
	json_decref(object);
	return NULL;
}

static json_t *value_to(const struct wire_field *f, const void *in)
{
	char text[XOS_ADDR_STR_MAX + 2 * XOS_ID_LEN];

	switch (f->kind) {
	case WIRE_K_FLAG:
		return json_boolean(*(const bool *)in);
	case WIRE_K_BYTES:
	case WIRE_K_STRING:
		return string_of(*(const struct bytes *)in);
	case WIRE_K_ADDR:
		return json_string(xos_addr_format(in, text));
	case WIRE_K_ID:
		for (size_t i = 0; i < XOS_ID_LEN; i++)
			snprintf(text + 2 * i, 3, "%02x", ((const struct xos_id *)in)->b[i]);
		return json_string(text);
	case WIRE_K_NEST:
		return api_form(f) == API_PAIRS ? pairs_to(in) : object_to(f->set, in);
	default:
		return integer_to(f, in);
	}
}

static json_t *list_to(const struct wire_field *f, const void *list)
{
	const struct wire_field elem = { .kind = f->kind, .set = f->set };
	_Alignas(max_align_t) uint8_t element[DECODED_MAX];
	json_t *array = json_array();

	xassert(size_of(f) <= sizeof(element));
	for (size_t pos = 0; array && wire_list_next(list, &pos, &elem, element);) {
		if (!json_array_append_new(array, value_to(f, element)))
			continue;
		json_decref(array);
		return NULL;
	}
	return array;
}

static int add_members(const struct wire_set *set, uint32_t first, const uint8_t *m, json_t *object)
{
	for (const struct wire_field *f = set->fields + first; f < set->fields + set->n; f++) {
		char own[API_NAME_MAX], name[API_NAME_MAX + sizeof(API_BASE64)];
		const void *member = m + f->offset;
		bool binary;
		json_t *v;

		if (f->kind == WIRE_K_NONE || (f->has != WIRE_HAS_NONE && !m[f->has]))
			continue;
		v = f->flags & WIRE_F_LIST && api_form(f) != API_PAIRS ? list_to(f, member) :
									 value_to(f, member);
		binary = !v && f->kind == WIRE_K_BYTES;
		if (binary)
			v = base64_of(*(const struct bytes *)member);
		snprintf(name, sizeof(name), "%s%s", api_name(f, own), binary ? API_BASE64 : "");
		if (!json_is_null(v) && json_object_set_new(object, name, v))
			return -ENOMEM;
	}
	return 0;
}

int api_to_json(const struct wire_msg *type, struct bytes msg, json_t *object)
{
	_Alignas(max_align_t) uint8_t m[DECODED_MAX];

	xassert(type->set->size <= sizeof(m));
	/* The first attribute is the number of the request. */
	return wire_decode(type, msg, m) ? -EPROTO : add_members(type->set, 1, m, object);
}

const struct api_item *api_item_of(const struct api_route *route, uint16_t type)
{
	for (size_t i = 0; i < API_ITEMS_MAX && route->items[i].msg; i++) {
		if (route->items[i].msg->type == type)
			return &route->items[i];
	}
	return NULL;
}
