// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The text of requests and responses. A Jansson tree takes up to 80 times the memory of its text. So a request
 * is measured before it is parsed, and a response is written one item at a time.
 */
#include "api_priv.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/be.h>
#include <common/net/json_body.h>
#include <common/wire/generated/control.h>

#define TEXT_MAX (PAGES_OUTPUT_MAX - WEB_REPLY_MAX)

/* Objects and arrays of a JSON text, and an upper bound of all its values. */
struct json_size {
	size_t containers;
	size_t values;
};

static struct json_size size_of_text(struct bytes text)
{
	struct json_size size = { 0 };
	bool in_string = false;
	int depth = 0;

	/* The parser stops at the same depth. */
	for (size_t i = 0; i < text.len && depth <= JSON_PARSER_MAX_DEPTH; i++) {
		uint8_t c = text.data[i];

		if (c == '"') {
			in_string = !in_string;
		} else if (in_string) {
			i += c == '\\';
		} else if (c == '{' || c == '[') {
			size.containers++;
			size.values++;
			depth++;
		} else {
			size.values += c == ',';
			depth -= c == '}' || c == ']';
		}
	}
	return size;
}

static int size_check(struct api_request *r, const struct wire_set *set, struct bytes text)
{
	struct json_size size = size_of_text(text);
	size_t elements = 0, values;

	for (const struct wire_field *f = set->fields; f < set->fields + set->n; f++)
		elements += f->flags & WIRE_F_LIST ? f->count_max : 0;
	values = API_VALUES_MAX + API_ELEMENT_VALUES * elements;
	if (size.containers <= API_VALUES_MAX + elements && size.values <= values)
		return 0;
	return api_fail(
		r, -E2BIG,
		"the body has more than %zu elements in arrays or %zu JSON values, the limits of this operation; split the request",
		elements, values);
}

/* A condition that a step ignores, or an operand that it lacks, would change the wrong data. */
static int step_check(struct api_request *r, const struct wire_ctl_txn_step *s, uint32_t number)
{
	const bool add = s->kind == WIRE_CTL_TXN_KIND_ADD, ack = s->kind == WIRE_CTL_TXN_KIND_ACK;
	const bool range = s->kind == WIRE_CTL_TXN_KIND_RANGE;
	const bool expect = s->kind == WIRE_CTL_TXN_KIND_EXPECT;
	const bool valued = !add && !range && !expect && s->kind != WIRE_CTL_TXN_KIND_READ &&
			    s->kind != WIRE_CTL_TXN_KIND_DELETE;
	const struct {
		const char *name;
		bool given, used, required;
	} members[] = {
		{ ack				       ? "group" :
		  s->kind == WIRE_CTL_TXN_KIND_PUBLISH ? "message" :
							 "value",
		  s->has_value, valued, valued },
		{ "number", s->has_number, add || ack, add || ack },
		{ "expect", s->has_expect, s->kind == WIRE_CTL_TXN_KIND_TEST_SET, false },
		{ "to", s->has_to, range, false },
		{ "limit", s->has_limit, range, false },
		{ "counter", s->has_counter, expect, false },
		{ "writer", s->has_writer, expect, expect && s->counter },
	};

	for (size_t i = 0; i < sizeof(members) / sizeof(*members); i++) {
		if (members[i].given && !members[i].used)
			return api_fail(r, -EINVAL, "step %u: its kind takes no '%s'", number,
					members[i].name);
		if (!members[i].given && members[i].required)
			return api_fail(r, -EINVAL, "step %u: '%s' is missing", number,
					members[i].name);
	}
	return 0;
}

static int steps_check(struct api_request *r)
{
	const struct wire_ctl_txn *txn = r->m;
	int err = 0;

	for (uint32_t i = 0; r->type == &wire_ctl_txn_msg && i < txn->steps.n && !err; i++)
		err = step_check(r, &txn->steps.v[i], i + 1);
	return err;
}

int api_body_parse(struct api_request *r, const struct api_route *route, struct bytes text)
{
	int err = text.len > API_VALUES_MAX ? size_check(r, route->msg->set, text) : 0;
	json_error_t why;
	json_t *body;

	if (err)
		return err;
	if (!text.len)
		text = bytes_str("{}");
	body = json_loadb((const char *)text.data, text.len,
			  JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, &why);
	if (!body)
		return api_fail(r, -EINVAL, "the body is not JSON: line %d, column %d: %s",
				why.line, why.column, why.text);
	err = json_is_object(body) ? api_from_json(r, route, body) :
				     api_fail(r, -EINVAL, "the body must be a JSON object");
	json_decref(body);
	return err ?: steps_check(r);
}

/* Move the first of *@messages to *@msg. Return: its item, or NULL at the end. */
static const struct api_item *item_next(const struct api_route *route, struct bytes *messages,
					struct bytes *msg)
{
	size_t len;

	if (!messages->len || wire_local_frame_len(*messages, &len))
		return NULL;
	*msg = bytes_of(messages->data, len);
	*messages = bytes_of(msg->data + len, messages->len - len);
	return api_item_of(route, be16_load(msg->data + WIRE_OFF_TYPE));
}

int api_body_summary(const struct api_route *route, struct bytes messages, json_t *response)
{
	const struct api_item *item;
	struct bytes msg;
	int err = 0;

	while (!err && (item = item_next(route, &messages, &msg)))
		err = item->name ? 0 : api_to_json(item->msg, msg, response);
	return err ?: messages.len ? -EPROTO : 0;
}

static void output_array(struct json_body *out, const struct api_route *route,
			 const struct api_item *wanted, struct bytes messages)
{
	const struct api_item *item;
	struct bytes msg;

	jsonw_open(&out->writer, wanted->name, '[');
	while (!out->err && (item = item_next(route, &messages, &msg))) {
		json_t *object;

		if (item != wanted)
			continue;
		object = json_object();
		out->err = api_to_json(item->msg, msg, object);
		json_body_value(out, NULL, object);
		json_decref(object);
	}
	jsonw_close(&out->writer, ']');
}

int api_body_render(struct api_request *r, const struct api_route *route, struct bytes messages,
		    const json_t *summary, struct bytes *text)
{
	struct json_body out;

	json_body_init(&out, TEXT_MAX);
	jsonw_open(&out.writer, NULL, '{');
	for (const struct api_item *i = route->items; i < route->items + API_ITEMS_MAX; i++) {
		if (i->name && !route->stream)
			output_array(&out, route, i, messages);
	}
	json_body_members(&out, summary);
	jsonw_close(&out.writer, '}');
	if (!out.err) {
		*text = buf_bytes(&out.text);
		return 0;
	}
	free(out.text.data);
	return api_fail(r, out.err,
			"the response cannot be converted to JSON; request fewer items at a time");
}
