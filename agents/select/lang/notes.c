// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/lang/notes.h>

#include <common/base/be.h>
#include <select/lang/compare.h>
#include <select/lang/eval.h>
#include <select/lang/parse_priv.h>
#include <select/lang/scalar.h>

/**
 * struct subject - a part of a query that has flags
 * @node: a test or QUERY_ATTR; 0 for an attribute that a clause names
 * @name: attribute; empty for a test of a computed value
 * @pos: offset in the text of the query
 */
struct subject {
	uint16_t node;
	struct bytes name;
	uint16_t pos;
};

static uint32_t subjects_of(const struct query *q, struct subject out[NOTES_MAX])
{
	const struct query_word *words[] = { &q->spread, &q->same };
	uint32_t n = 0;

	for (uint16_t i = 1; i < q->nodes && n < NOTES_MAX; i++) {
		const struct query_node *node = &q->node[i];

		if ((node->kind >= QUERY_HAS && node->kind <= QUERY_WORDS) ||
		    node->kind == QUERY_ATTR)
			out[n++] = (struct subject){ i, query_text(q, node), node->pos };
	}
	for (uint32_t i = 0; i < 2 && n < NOTES_MAX; i++) {
		if (words[i]->len)
			out[n++] = (struct subject){ 0, query_word(q, words[i]), words[i]->pos };
	}
	for (const struct query_take *t = q->take; t < q->take + q->takes_n && n < NOTES_MAX; t++)
		out[n++] = (struct subject){ 0, query_word(q, &t->name), t->name.pos };
	for (uint32_t i = 0; i < q->show_n && n < NOTES_MAX; i++)
		out[n++] = (struct subject){ 0, query_word(q, &q->show[i]), q->show[i].pos };
	return n;
}

static bool is_dynamic(struct bytes name)
{
	static const char *const names[] = { "load1",	  "load5",     "load15", "memory-free",
					     "disk-free", "processes", "uptime" };

	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
		if (bytes_eq(name, bytes_str(names[i])))
			return true;
	}
	return false;
}

int notes_check_static(const struct query *q, struct bytes text, const struct attr_set *known,
		       struct query_error *err)
{
	struct subject subjects[NOTES_MAX];
	uint32_t n = q->dynamic ? 0 : subjects_of(q, subjects);
	struct attr a;

	for (const struct subject *s = subjects; s < subjects + n; s++) {
		if (is_dynamic(s->name) && !attr_set_get(known, s->name, &a))
			return parse_fail_at(&(struct parser){ .text = text, .err = err }, s->pos,
					     "only a query with 'where' sees the dynamic attribute",
					     s->name);
	}
	return 0;
}

/* --- flags ---------------------------------------------------------------------------- */

static bool is_sort_key(const struct query *q, uint16_t node)
{
	for (uint32_t i = 0; i < q->orders_n; i++) {
		if (q->order[i].scalar == node)
			return true;
	}
	return false;
}

/* Decimal and version order can differ only if the fractions differ in length. */
static uint16_t sort_flags(const struct attr *a)
{
	size_t point = compare_point(a->text);

	if (a->type == ATTR_VERSION || point == a->text.len || !compare_is_version(a->text) ||
	    compare_has_v(a->text) || compare_is_quantity(a->name))
		return 0;
	return a->text.len == point + 2 ? NOTE_SHORT : NOTE_LONG;
}

/* The first attribute of a scalar; 0 if it has none. The parser bounds the recursion. */
static uint16_t first_attr(const struct query *q, uint16_t node)
{
	const struct query_node *n = &q->node[node];

	if (!node || n->kind == QUERY_ATTR)
		return node;
	return first_attr(q, n->a) ?: first_attr(q, n->b);
}

/* Does @node begin a sort key that cannot be computed although its attributes exist? */
static bool begins_failed_key(const struct query *q, uint16_t node, const struct attr_set *set)
{
	uint8_t room[ATTR_STR_MAX];
	struct scalar s;

	for (uint32_t i = 0; node && i < q->orders_n; i++) {
		uint16_t key = q->order[i].scalar;

		if (first_attr(q, key) == node)
			return !scalar_eval(q, key, set, room, &s) && scalar_has_all(q, key, set) &&
			       query_eval(q, set) == TRI_TRUE;
	}
	return false;
}

static uint16_t flags_of(const struct query *q, const struct subject *s, const struct attr_set *set)
{
	uint8_t kind = q->node[s->node].kind;
	struct attr a;

	if (s->node && kind != QUERY_ATTR && kind != QUERY_HAS)
		return query_eval_notes(q, s->node, set);
	if (!attr_set_get(set, s->name, &a))
		return 0;
	if (is_sort_key(q, s->node))
		return NOTE_PRESENT | sort_flags(&a);
	return NOTE_PRESENT | (begins_failed_key(q, s->node, set) ? NOTE_MISMATCH : 0);
}

/**
 * enum form - what a sort key with a point looks like; part of the wire format
 * @FORM_ONE: a decimal or a version, with one digit after the point
 * @FORM_TWO: with two
 * @FORM_THREE: with three
 * @FORM_DECIMAL: such as 47.3769 or 1e-05, which shows that the three above are decimals too
 * @FORM_VERSION: a version, which sorts apart from the others
 * @FORMS: their number, or none of them
 */
enum form { FORM_ONE, FORM_TWO, FORM_THREE, FORM_DECIMAL, FORM_VERSION, FORMS };

static_assert(QUERY_ORDERS_MAX * FORMS <= NOTES_MAX);

static enum form form_of(const struct attr *a)
{
	uint8_t room[COMPARE_EXPANDED_MAX];
	size_t point = compare_point(a->text), digits;

	if (a->type == ATTR_VERSION)
		return FORM_VERSION;
	if (compare_expand(a->text, room).data == room)
		return FORM_DECIMAL;
	if (point == a->text.len || !compare_is_version(a->text) || compare_is_quantity(a->name))
		return FORMS;
	if (!compare_is_decimal(a->text))
		return a->type == ATTR_STRING ? FORM_VERSION : FORMS;
	/* 0.9 may be the version before 1.0. */
	if (a->text.data[0] == '0')
		return FORMS;
	/* A zero after the point proves nothing: 470.05 is a driver's version, as 535.104 is. */
	digits = a->text.len - point - 1;
	return digits <= NUMBER_FRACTION_MAX ? FORM_ONE + (digits - 1) : FORM_DECIMAL;
}

static void take_ranking(struct query_notes *notes, const struct query *q,
			 const struct attr_set *set)
{
	uint8_t room[ATTR_STR_MAX];
	struct scalar s;

	for (uint32_t i = 0; i < q->prefers_n; i++)
		notes_take_condition(notes, q, q->prefer[i].node, set);
	for (uint32_t i = 0; i < q->orders_n; i++) {
		enum form form = scalar_eval(q, q->order[i].scalar, set, room, &s) ?
					 form_of(&s.attr) :
					 FORMS;

		if (form != FORMS)
			notes->v[i * FORMS + form] |= NOTE_FORM;
	}
}

void notes_take_condition(struct query_notes *notes, const struct query *q, uint16_t node,
			  const struct attr_set *set)
{
	if (query_undecided(q, node, set))
		notes->v[0] |= NOTE_UNDECIDED;
}

void notes_take(struct query_notes *notes, const struct query *q, const struct attr_set *set)
{
	struct subject subjects[NOTES_MAX];
	uint32_t n = subjects_of(q, subjects);

	for (uint32_t i = 0; i < n; i++)
		notes->v[i] |= NOTE_CHECKED | flags_of(q, &subjects[i], set);
	notes_take_condition(notes, q, q->root, set);
	if (q->mode == QUERY_FIND && (q->orders_n || q->prefers_n) &&
	    query_eval(q, set) == TRI_TRUE)
		take_ranking(notes, q, set);
}

void notes_join(struct query_notes *notes, const struct query_notes *more)
{
	for (uint32_t i = 0; i < NOTES_MAX; i++)
		notes->v[i] |= more->v[i];
}

bool notes_undecided(const struct query_notes *notes)
{
	return notes->v[0] & NOTE_UNDECIDED;
}

static bool has_form(const struct query_notes *notes, uint32_t key, enum form form)
{
	return notes->v[key * FORMS + form] & NOTE_FORM;
}

bool notes_ambiguous(const struct query_notes *notes)
{
	for (uint32_t i = 0; i < QUERY_ORDERS_MAX; i++) {
		int lengths = has_form(notes, i, FORM_ONE) + has_form(notes, i, FORM_TWO) +
			      has_form(notes, i, FORM_THREE);
		bool decimal = has_form(notes, i, FORM_DECIMAL);

		if (has_form(notes, i, FORM_VERSION) ? lengths || decimal : lengths > 1 && !decimal)
			return true;
	}
	return notes_undecided(notes);
}

bool notes_order_seen(const struct query_notes *notes)
{
	for (enum form form = 0; form < FORMS; form++) {
		if (has_form(notes, 0, form))
			return true;
	}
	return false;
}

bool notes_order_open(const struct query_notes *notes)
{
	return notes_order_seen(notes) && !has_form(notes, 0, FORM_DECIMAL);
}

struct bytes notes_encode(const struct query_notes *notes, uint8_t out[NOTES_WIRE_MAX])
{
	size_t n = NOTES_MAX;

	while (n > 1 && !notes->v[n - 1])
		n--;
	for (size_t i = 0; i < n; i++)
		be16_store(out + 2 * i, notes->v[i]);
	return bytes_of(out, 2 * n);
}

void notes_decode(struct query_notes *notes, struct bytes in)
{
	for (size_t i = 0; i < in.len / 2 && i < NOTES_MAX; i++)
		notes->v[i] |= be16_load(in.data + 2 * i);
}

/* --- text ----------------------------------------------------------------------------- */

static uint8_t smaller(uint32_t a, uint32_t b)
{
	return (uint8_t)(a < b ? a : b);
}

/* Edit distance of two names, where swapping neighbouring letters counts once. */
static uint32_t distance(struct bytes a, struct bytes b)
{
	uint8_t d[ATTR_NAME_MAX + 1][ATTR_NAME_MAX + 1] = { { 0 } };

	for (size_t i = 0; i <= a.len; i++) {
		for (size_t j = 0; j <= b.len; j++) {
			if (!i || !j) {
				d[i][j] = (uint8_t)(i + j);
				continue;
			}
			d[i][j] = smaller(smaller(d[i - 1][j], d[i][j - 1]) + 1U,
					  d[i - 1][j - 1] + (a.data[i - 1] != b.data[j - 1]));
			if (i > 1 && j > 1 && a.data[i - 1] == b.data[j - 2] &&
			    a.data[i - 2] == b.data[j - 1])
				d[i][j] = smaller(d[i][j], d[i - 2][j - 2] + 1U);
		}
	}
	return d[a.len][b.len];
}

/* Is @name the start or the end of @known, as "mem" of "memory" and "flags" of "cpu-flags"? */
static bool abbreviates(struct bytes name, struct bytes known)
{
	return name.len >= 3 && name.len < known.len &&
	       (bytes_has_prefix(known, name) ||
		bytes_eq(bytes_of(known.data + known.len - name.len, name.len), name));
}

/* The known name that is most similar; empty if none is close. */
static struct bytes suggestion(struct bytes name, const struct attr_set *known)
{
	uint32_t typos = name.len < 5 ? 1 : 2, best = typos + 2;
	struct bytes found = { 0 };
	struct attr a;

	for (uint32_t i = 0; i < known->n; i++) {
		uint32_t d;

		attr_set_at(known, i, &a);
		d = distance(name, a.name);
		if (d > typos)
			d = abbreviates(name, a.name) ? typos + 1 : best;
		if (d && d < best) {
			best = d;
			found = a.name;
		}
	}
	return found;
}

/* Append a line. In @form, '$' stands for the attribute, '#' for the noun, '&' for @other. */
static void warn(char *out, const struct notes_context *c, const struct subject *s,
		 const char *form, struct bytes other)
{
	struct query_error at = { .column = parse_column(c->text, s->pos) };
	size_t used = strlen(out);
	char line[NOTES_TEXT_MAX / 2];

	query_error_format(&at, line, sizeof(line));
	for (; *form; form++) {
		struct bytes part = bytes_of(form, 1);

		if (*form == '$')
			part = s->name.len ? s->name : bytes_str("...");
		else if (*form == '#')
			part = bytes_str(c->noun);
		else if (*form == '&')
			part = other;
		parse_text_add(line, sizeof(line), part);
	}
	if (used + strlen(line) + 2 > NOTES_TEXT_MAX)
		return;
	memcpy(out + used, line, strlen(line) + 1);
	memcpy(out + used + strlen(line), "\n", 2);
}

static void warn_missing(char *out, const struct query *q, const struct notes_context *c,
			 const struct subject *s)
{
	struct bytes similar = suggestion(s->name, c->known);

	/* "has" is the way to test for an attribute that may be missing: report only typos. */
	if (q->node[s->node].kind == QUERY_HAS && (!similar.len || abbreviates(s->name, similar)))
		return;
	if (similar.len)
		warn(out, c, s, "no # that was checked has the attribute '$'; did you mean '&'?",
		     similar);
	else
		warn(out, c, s, "no # that was checked has the attribute '$'; check its name",
		     similar);
}

/* Are both ends whole numbers of one unit, and the lower end the larger one? */
static bool is_reversed(const struct query *q, const struct query_node *n)
{
	const struct query_node *lo = &q->node[n->a], *hi = &q->node[n->b];

	return n->kind == QUERY_RANGE && lo->numeric && hi->numeric && !lo->quoted &&
	       lo->num.unit == hi->num.unit && lo->num.value > hi->num.value;
}

static const char *doubt_of(const struct query *q, const struct query_node *n, uint16_t flags)
{
	bool ordered = n->kind == QUERY_RANGE || (n->kind == QUERY_CMP && n->op > QUERY_NE);
	bool hit = flags & NOTE_HIT;

	if (is_reversed(q, n))
		return "the range is empty; write its lower end first";
	if (flags & NOTE_BARE)
		return "'$' has a unit and the value has none, so it was read as bytes, Hz, bit/s or ms; add a unit such as GiB";
	if (flags & NOTE_AMBIGUOUS)
		return "'$' was compared as a decimal (3.10 < 3.9), and as a version the result differs; write number($) or version($)";
	if ((flags & NOTE_SHORT) && (flags & NOTE_LONG))
		return "'$' was sorted as a decimal (3.10 < 3.9), and as a version the order may differ; write number($) or version($)";
	if (n->kind == QUERY_ATTR && (flags & NOTE_MISMATCH))
		return "the sort key cannot be computed for some #s, which come last; check the types and units of its attributes, and that no divisor is 0";
	if (flags & NOTE_MISMATCH)
		return "the test does not fit the type or unit of '$', so some #s match neither it nor its negation; check the value and its unit";
	if (!hit && (flags & NOTE_CASE))
		return "'$' differs only in letter case; correct the value, or test lower($)";
	if (!hit && (flags & NOTE_PART))
		return n->kind == QUERY_WORDS ?
			       "'contains' tests whole words, and '$' has this only inside a word; write $ ~ \"*TEXT*\"" :
			       "'==' and 'in' do not expand patterns; write $ ~ PATTERN";
	if (!hit && (flags & NOTE_WITHIN))
		return "the value is only a part of '$', and '==' tests all of it; use 'contains' for a word, or '~' for the start of a version";
	/* One "n/a" among numbers is enough to put a wrong machine into a range. */
	if ((flags & NOTE_AS_TEXT) && (ordered || !(flags & (NOTE_TYPED | NOTE_HIT))))
		return "'$' and the value have different types and were compared as text; correct the value, or put it in quotes";
	return NULL;
}

void notes_format(const struct query_notes *notes, const struct query *q,
		  const struct notes_context *c, char out[NOTES_TEXT_MAX])
{
	struct subject subjects[NOTES_MAX];
	uint32_t n = subjects_of(q, subjects);

	out[0] = 0;
	for (uint32_t i = 0; i < n; i++) {
		const struct subject *s = &subjects[i];
		const char *doubt = doubt_of(q, &q->node[s->node], notes->v[i]);

		if (doubt)
			warn(out, c, s, doubt, s->name);
		else if (s->name.len && c->exhaustive &&
			 (notes->v[i] & (NOTE_CHECKED | NOTE_PRESENT)) == NOTE_CHECKED)
			warn_missing(out, q, c, s);
	}
}
