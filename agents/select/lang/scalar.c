// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/lang/scalar.h>

#include <common/base/assert.h>

/* Letters of ASCII between @first and @last move by @by. */
static void shift_case(struct attr *a, uint8_t *room, uint8_t first, uint8_t last, int by)
{
	xassert(a->text.len <= ATTR_STR_MAX);
	for (size_t i = 0; i < a->text.len; i++) {
		uint8_t c = a->text.data[i];

		room[i] = c >= first && c <= last ? (uint8_t)(c + by) : c;
	}
	a->text = bytes_of(room, a->text.len);
	a->type = ATTR_STRING;
}

static void cut(const struct query *q, const struct query_node *args, struct attr *a)
{
	const struct query_node *from = &q->node[args->next];
	const struct query_node *len = from->next ? &q->node[from->next] : NULL;
	int64_t start = from->num.value, left;

	if (start > (int64_t)a->text.len)
		start = (int64_t)a->text.len;
	left = (int64_t)a->text.len - start;
	if (len && len->num.value < left)
		left = len->num.value;
	a->text = bytes_of(a->text.data + start, (size_t)left);
	a->type = ATTR_STRING;
}

static void put_ratio(const struct ratio *r, struct scalar *out)
{
	*out = (struct scalar){
		.attr = { .type = ATTR_INT, .num = (int64_t)(r->num / r->den), .unit = r->unit }
	};
	if (r->den > 1)
		out->fraction = *r;
}

static bool eval_number(const struct query *q, uint16_t node, const struct attr_set *set,
			uint8_t *room, struct ratio *out)
{
	struct scalar s;

	if (!scalar_eval(q, node, set, room, &s))
		return false;
	*out = s.fraction;
	return out->den || ratio_of(&s.attr, out);
}

/* A function of a text. */
static bool call(const struct query *q, const struct query_node *n, uint8_t *room, struct attr *out)
{
	if (n->op == QUERY_VERSION && out->type == ATTR_INT && !out->text.len &&
	    (out->unit == ATTR_COUNT || out->unit == ATTR_MILLI))
		out->text = bytes_of(room, attr_format(out, (char *)room, ATTR_STR_MAX));
	if (!attr_has_text(out))
		return false;
	switch (n->op) {
	case QUERY_LOWER:
		shift_case(out, room, 'A', 'Z', 'a' - 'A');
		break;
	case QUERY_UPPER:
		shift_case(out, room, 'a', 'z', 'A' - 'a');
		break;
	case QUERY_LENGTH:
		*out = (struct attr){ .type = ATTR_INT, .num = (int64_t)out->text.len };
		break;
	case QUERY_SUBSTR:
		cut(q, &q->node[n->a], out);
		break;
	default:
		xassert(n->op == QUERY_VERSION);
		out->type = ATTR_VERSION;
	}
	return true;
}

/* Recursion is bounded: the parser nests at most QUERY_DEPTH_MAX scalars. */
bool scalar_eval(const struct query *q, uint16_t node, const struct attr_set *set, uint8_t *room,
		 struct scalar *out)
{
	const struct query_node *n = &q->node[node];
	struct ratio a, b;

	out->fraction.den = 0;
	switch (n->kind) {
	case QUERY_ATTR:
		return attr_set_get(set, query_text(q, n), &out->attr);
	case QUERY_VALUE:
		a = (struct ratio){ n->num.value, 1, n->num.unit };
		break;
	case QUERY_CALL:
		if (n->op != QUERY_NUMBER)
			return scalar_eval(q, n->a, set, room, out) && !out->fraction.den &&
			       call(q, n, room, &out->attr);
		if (!eval_number(q, n->a, set, room, &a))
			return false;
		break;
	default:
		xassert(n->kind == QUERY_ARITH);
		if (!eval_number(q, n->a, set, room, &a) || !eval_number(q, n->b, set, room, &b) ||
		    !ratio_apply(n->op, a, b, &a))
			return false;
	}
	put_ratio(&a, out);
	return true;
}

bool scalar_has_all(const struct query *q, uint16_t node, const struct attr_set *set)
{
	const struct query_node *n = &q->node[node];
	struct attr a;

	if (n->kind == QUERY_ATTR)
		return attr_set_get(set, query_text(q, n), &a);
	return (!n->a || scalar_has_all(q, n->a, set)) && (!n->b || scalar_has_all(q, n->b, set));
}
