// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/lang/eval.h>

#include <common/base/assert.h>
#include <select/lang/compare.h>
#include <select/lang/notes.h>
#include <select/lang/regex.h>
#include <select/lang/scalar.h>
#include <select/lang/version.h>

/* A smaller number without a unit was probably not meant as bytes, Hz, bit/s or ms. */
#define BARE_MAX 1000000

/*
 * One class "[...]" against a byte. *@pos stands after '[' and is moved past
 * ']'; a class that is not closed matches nothing.
 */
static bool glob_class(struct bytes p, size_t *pos, uint8_t c)
{
	bool negated = false, found = false, first = true;
	size_t i = *pos;

	if (i < p.len && (p.data[i] == '^' || p.data[i] == '!')) {
		negated = true;
		i++;
	}
	for (; i < p.len && (first || p.data[i] != ']'); first = false) {
		uint8_t lo = p.data[i], hi = lo;

		if (i + 2 < p.len && p.data[i + 1] == '-' && p.data[i + 2] != ']') {
			hi = p.data[i + 2];
			i += 2;
		}
		found |= c >= lo && c <= hi;
		i++;
	}
	if (i >= p.len)
		return false;
	*pos = i + 1;
	return found != negated;
}

/* One element of the pattern against one byte; *@pos is moved past the element. */
static bool glob_one(struct bytes p, size_t *pos, uint8_t c)
{
	uint8_t e = p.data[(*pos)++];

	if (e == '?')
		return true;
	if (e == '[')
		return glob_class(p, pos, c);
	if (e == '\\' && *pos < p.len)
		e = p.data[(*pos)++];
	return e == c;
}

bool glob_match(struct bytes p, struct bytes t)
{
	size_t i = 0, j = 0, star = SIZE_MAX, mark = 0;

	while (j < t.len) {
		size_t next = i;

		if (i < p.len && p.data[i] == '*') {
			star = ++i;
			mark = j;
		} else if (i < p.len && glob_one(p, &next, t.data[j])) {
			i = next;
			j++;
		} else if (star != SIZE_MAX) {
			i = star;
			j = ++mark;
		} else {
			return false;
		}
	}
	while (i < p.len && p.data[i] == '*')
		i++;
	return i == p.len;
}

/*
 * How a test is read. READ_AMBIGUOUS takes two ambiguous values for versions, and READ_VERSIONS any
 * two decimals. All but the first two are used only to find likely mistakes in a query.
 */
enum reading { READ_EXACT, READ_AMBIGUOUS, READ_VERSIONS, READ_CASELESS, READ_PARTS };

/**
 * struct test - a test being evaluated
 * @q: query
 * @n: its node
 * @a: its left side
 * @fraction: see struct scalar
 * @reading: how it is read
 * @notes: enum note, added to by comparisons
 * @folded: the current value in lower case, for READ_CASELESS
 */
struct test {
	const struct query *q;
	const struct query_node *n;
	struct attr a;
	struct ratio fraction;
	enum reading reading;
	uint16_t notes;
	uint8_t *folded;
};

static struct bytes fold_into(uint8_t *out, struct bytes text)
{
	for (size_t i = 0; i < text.len; i++)
		out[i] = attr_fold(text.data[i]);
	return bytes_of(out, text.len);
}

static struct bytes value_text(const struct test *t, uint16_t value)
{
	struct bytes text = query_text(t->q, &t->q->node[value]);

	return t->reading == READ_CASELESS ? fold_into(t->folded, text) : text;
}

static bool is_ordered(const struct query_node *n)
{
	return n->kind == QUERY_RANGE || (n->kind == QUERY_CMP && n->op > QUERY_NE);
}

static bool lacks_unit(const struct attr *a, const struct query_node *v)
{
	struct number n = { .unit = a->type == ATTR_INT ? a->unit : ATTR_COUNT };

	if (!v->numeric || v->num.unit != ATTR_COUNT || v->num.value >= BARE_MAX ||
	    (v->num.value <= 0 && !v->num.fraction))
		return false;
	if (a->type == ATTR_STRING && number_parse(a->text, &n))
		return false;
	return n.unit != ATTR_COUNT && n.unit != ATTR_MILLI;
}

static enum compare_result fraction_cmp(const struct ratio *left, struct bytes value, int *out)
{
	struct ratio right;
	__int128 difference;

	*out = 1;
	if (!ratio_parse(value, &right) || (right.unit != ATTR_COUNT && right.unit != left->unit))
		return COMPARE_UNKNOWN;
	difference = ratio_scaled(left) - ratio_scaled(&right);
	*out = (difference > 0) - (difference < 0);
	return COMPARE_OK;
}

/* Compare the left side with a value; false when they do not fit each other. */
static bool value_cmp(struct test *t, uint16_t value, int *out)
{
	uint8_t room[COMPARE_EXPANDED_MAX];
	struct bytes text = (is_ordered(t->n) || t->fraction.den) && !t->q->node[value].quoted ?
				    compare_expand(value_text(t, value), room) :
				    value_text(t, value);
	const struct compare_value v = { .node = &t->q->node[value],
					 .text = text,
					 .ordered = is_ordered(t->n),
					 .versions = t->reading == READ_VERSIONS ||
						     (t->reading == READ_AMBIGUOUS &&
						      compare_is_ambiguous(t->a.name, text)) };
	enum compare_result result;

	xassert(v.node->kind == QUERY_VALUE);
	result = t->fraction.den ? fraction_cmp(&t->fraction, text, out) :
				   compare_attr(&t->a, &v, out);
	if (t->reading == READ_PARTS && glob_match(v.text, t->a.text))
		*out = 0;
	t->notes |= result == COMPARE_OK ? NOTE_TYPED : NOTE_AS_TEXT;
	if (v.ordered && lacks_unit(&t->a, v.node))
		t->notes |= NOTE_BARE;
	return result != COMPARE_UNKNOWN;
}

static enum tri tri_of(bool b)
{
	return b ? TRI_TRUE : TRI_FALSE;
}

/* Not older, and the same but for the last number: ~> 6.1 is 6.1 and later, before 7. */
static enum tri eval_about(const struct test *t)
{
	struct bytes text = value_text(t, t->n->a);
	uint8_t padded[COMPARE_VERSION_MAX];
	int order;

	if (t->a.type != ATTR_VERSION &&
	    (!compare_is_version(t->a.text) || compare_has_v(t->a.text) != compare_has_v(text)))
		return TRI_UNKNOWN;
	order = compare_versions(&t->a, text);
	return tri_of(!order || (order > 0 &&
				 (version_same(t->a.text, text) ||
				  version_same(compare_spelling(&t->a, t->a.text, padded), text))));
}

static enum tri eval_cmp(struct test *t)
{
	int c;

	if (t->n->op == QUERY_ABOUT)
		return eval_about(t);
	if (!value_cmp(t, t->n->a, &c))
		return TRI_UNKNOWN;
	switch (t->n->op) {
	case QUERY_EQ:
		return tri_of(c == 0);
	case QUERY_NE:
		return tri_of(c != 0);
	case QUERY_LT:
		return tri_of(c < 0);
	case QUERY_LE:
		return tri_of(c <= 0);
	case QUERY_GT:
		return tri_of(c > 0);
	default:
		return tri_of(c >= 0);
	}
}

static enum tri eval_range(struct test *t)
{
	const struct query_node *n = t->n;
	int lo = 0, hi = 0;

	if ((n->a && !value_cmp(t, n->a, &lo)) || (n->b && !value_cmp(t, n->b, &hi)))
		return TRI_UNKNOWN;
	return tri_of(lo >= 0 && (hi < 0 || (!hi && n->op == QUERY_LE) || !n->b));
}

static enum tri eval_list(struct test *t)
{
	enum tri truth = TRI_FALSE;

	for (uint16_t v = t->n->a; v; v = t->q->node[v].next) {
		int c;

		if (!value_cmp(t, v, &c))
			truth = TRI_UNKNOWN;
		else if (c == 0)
			return TRI_TRUE;
	}
	return truth;
}

static bool is_between(uint8_t c)
{
	return c == ' ' || c == ',' || c == '\t';
}

/* Is a word in a text of words parted by spaces and commas? */
static bool has_word(struct bytes text, struct bytes word)
{
	size_t i = 0, end;

	while (i < text.len) {
		for (end = i; end < text.len && !is_between(text.data[end]); end++)
			;
		if (end > i && bytes_eq(bytes_of(text.data + i, end - i), word))
			return true;
		i = end + 1;
	}
	return false;
}

static bool has_part(struct bytes text, struct bytes part)
{
	for (size_t i = 0; part.len && i + part.len <= text.len; i++) {
		if (bytes_eq(bytes_of(text.data + i, part.len), part))
			return true;
	}
	return false;
}

static bool eval_words(const struct test *t)
{
	bool all = t->n->op == QUERY_ALL;

	for (uint16_t v = t->n->a; v; v = t->q->node[v].next) {
		struct bytes word = value_text(t, v);

		if ((t->reading == READ_PARTS ? has_part : has_word)(t->a.text, word) != all)
			return !all;
	}
	return all;
}

static bool eval_text(const struct test *t)
{
	struct bytes value = value_text(t, t->n->a), text = t->a.text;
	const struct query_node *n = t->n;
	struct regex re;
	size_t where;

	switch (n->kind) {
	case QUERY_GLOB:
		return glob_match(value, text);
	case QUERY_STARTS:
		return bytes_has_prefix(text, value);
	case QUERY_ENDS:
		return value.len <= text.len &&
		       bytes_eq(bytes_of(text.data + text.len - value.len, value.len), value);
	case QUERY_WORDS:
		return eval_words(t);
	default:
		xassert(n->kind == QUERY_REGEX);
		/* The parser has seen that it is one. */
		return !regex_compile(value, &re, &where) && regex_match(&re, text);
	}
}

static enum tri eval_read(struct test *t, enum reading reading)
{
	t->reading = reading;
	switch (t->n->kind) {
	case QUERY_CMP:
		return eval_cmp(t);
	case QUERY_RANGE:
		return eval_range(t);
	case QUERY_LIST:
		return eval_list(t);
	default:
		return attr_has_text(&t->a) ? tri_of(eval_text(t)) : TRI_UNKNOWN;
	}
}

static bool left_side(struct test *t, const struct attr_set *set, uint8_t *room)
{
	struct scalar s;

	if (!t->n->of)
		return attr_set_get(set, query_text(t->q, t->n), &t->a);
	if (!scalar_eval(t->q, t->n->of, set, room, &s))
		return false;
	t->a = s.attr;
	t->fraction = s.fraction;
	return true;
}

/* The result is @undecided if it depends on whether values are decimals or versions. */
static enum tri eval_test(const struct query *q, const struct query_node *n,
			  const struct attr_set *set, enum tri undecided)
{
	struct test t = { .q = q, .n = n };
	uint8_t room[ATTR_STR_MAX];
	bool there = left_side(&t, set, room);
	enum tri truth;

	if (n->kind == QUERY_HAS)
		return tri_of(there);
	if (!there)
		return TRI_UNKNOWN;
	truth = eval_read(&t, READ_EXACT);
	if (n->kind <= QUERY_LIST && compare_is_ambiguous(t.a.name, t.a.text) &&
	    eval_read(&t, READ_AMBIGUOUS) != truth)
		return undecided;
	return truth;
}

/* As in "cpu-flags == avx2", and in "cuda == 11.8" where it is 11.8.0. */
static bool is_within(const struct test *t)
{
	struct bytes text = t->a.text, value = query_text(t->q, &t->q->node[t->n->a]);

	if (compare_is_version(text) && !compare_is_decimal(text) && text.len > value.len &&
	    bytes_has_prefix(text, value))
		return text.data[value.len] == '.' || text.data[value.len] == '-';
	return has_word(text, value);
}

uint16_t query_eval_notes(const struct query *q, uint16_t node, const struct attr_set *set)
{
	uint8_t room[ATTR_STR_MAX], folded[QUERY_VALUE_MAX];
	struct test t = { .q = q, .n = &q->node[node], .folded = folded };
	enum tri truth;
	uint16_t notes;

	if (!left_side(&t, set, room))
		return t.n->of && scalar_has_all(q, t.n->of, set) ? NOTE_MISMATCH : 0;
	truth = eval_read(&t, READ_EXACT);
	if (truth == TRI_UNKNOWN)
		return NOTE_PRESENT | NOTE_MISMATCH;
	notes = NOTE_PRESENT | t.notes;
	if (t.n->kind <= QUERY_LIST && eval_read(&t, READ_VERSIONS) != truth &&
	    !compare_is_quantity(t.a.name))
		notes |= NOTE_AMBIGUOUS;
	if ((truth == TRI_TRUE) != (t.n->kind == QUERY_CMP && t.n->op == QUERY_NE))
		return notes | NOTE_HIT;
	if (is_ordered(t.n) || !t.a.text.len)
		return notes;
	if (eval_read(&t, READ_PARTS) != truth)
		notes |= NOTE_PART;
	if (t.n->kind == QUERY_CMP && t.n->op <= QUERY_NE && is_within(&t))
		notes |= NOTE_WITHIN;
	/* The text may already lie in @room, at or after its start. */
	t.a.text = fold_into(room, t.a.text);
	return notes | (eval_read(&t, READ_CASELESS) != truth ? NOTE_CASE : 0);
}

/* Recursion is bounded: the parser nests at most QUERY_DEPTH_MAX factors. */
static enum tri eval_node(const struct query *q, uint16_t node, const struct attr_set *set,
			  enum tri undecided)
{
	const struct query_node *n = &q->node[node];
	enum tri t;

	switch (n->kind) {
	case QUERY_CONST:
		return tri_of(n->op);
	case QUERY_NOT:
		return TRI_TRUE - eval_node(q, n->a, set, TRI_TRUE - undecided);
	case QUERY_AND:
		t = TRI_TRUE;
		for (uint16_t c = n->a; c && t != TRI_FALSE; c = q->node[c].next) {
			enum tri child = eval_node(q, c, set, undecided);

			t = child < t ? child : t;
		}
		return t;
	case QUERY_OR:
		t = TRI_FALSE;
		for (uint16_t c = n->a; c && t != TRI_TRUE; c = q->node[c].next) {
			enum tri child = eval_node(q, c, set, undecided);

			t = child > t ? child : t;
		}
		return t;
	default:
		return eval_test(q, n, set, undecided);
	}
}

enum tri query_eval_node(const struct query *q, uint16_t node, const struct attr_set *set)
{
	return eval_node(q, node, set, TRI_UNKNOWN);
}

bool query_undecided(const struct query *q, uint16_t node, const struct attr_set *set)
{
	return query_eval_node(q, node, set) == TRI_UNKNOWN &&
	       eval_node(q, node, set, TRI_TRUE) == TRI_TRUE;
}

enum tri query_eval(const struct query *q, const struct attr_set *set)
{
	return query_eval_node(q, q->root, set);
}
