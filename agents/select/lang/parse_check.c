// SPDX-License-Identifier: GPL-2.0-or-later
/* Checks of the values of a test: refuse what would be misread, and resolve aliases. */
#include <select/lang/parse_priv.h>

#include <select/lang/compare.h>

/* Debian's name of an architecture, and that of uname(2). */
static const char *const arch_aliases[][2] = { { "amd64", "x86_64" },
					       { "arm64", "aarch64" },
					       { "ppc64el", "ppc64le" } };

struct bytes query_alias(const struct query_node *value)
{
	return bytes_str(value->alias ? arch_aliases[value->alias - 1][1] : "");
}

static void find_alias(struct query *q, struct query_node *v)
{
	for (size_t i = 0; i < sizeof(arch_aliases) / sizeof(*arch_aliases); i++) {
		if (attr_word_eq(query_text(q, v), arch_aliases[i][0]))
			v->alias = (uint8_t)(i + 1);
	}
}

static bool is_letter(uint8_t c)
{
	return (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
}

/* Length of a suffix such as "gigs" after a number. One letter may belong to a version: 3.3a. */
static size_t unit_length(struct bytes t)
{
	size_t i = t.len;

	while (i && (is_letter(t.data[i - 1]) || t.data[i - 1] == '/'))
		i--;
	return t.len - i > 1 && compare_is_decimal(bytes_of(t.data, i)) ? t.len - i : 0;
}

/* Is the left side a version on every machine? */
static bool tests_version(const struct query *q, const struct query_node *test)
{
	struct bytes name = query_text(q, test);

	if (test->of)
		return q->node[test->of].kind == QUERY_CALL &&
		       q->node[test->of].op == QUERY_VERSION;
	return attr_word_eq(name, "kernel") || attr_word_eq(name, "os-version") ||
	       bytes_has_prefix(name, bytes_str("package."));
}

static int check_bound(struct parser *p, const struct query_node *v)
{
	struct bytes text = query_text(p->q, v);
	size_t unit = v->numeric || v->quoted ? 0 : unit_length(text);

	if (unit)
		return parse_fail_at(
			p, v->pos + (uint32_t)(text.len - unit),
			"use a unit such as GiB, GHz, Gbit/s or min, or quote the value; unknown unit",
			bytes_of(text.data + text.len - unit, unit));
	return 0;
}

static bool has_byte(struct bytes t, uint8_t c)
{
	for (size_t i = 0; i < t.len; i++) {
		if (t.data[i] == c)
			return true;
	}
	return false;
}

/* Is the inside of a class a range of numbers, as in node[01-16]? */
static bool is_number_range(struct bytes t)
{
	size_t dashes = 0;

	for (size_t i = 0; i < t.len; i++) {
		if (t.data[i] == '-' && i && i + 1 < t.len)
			dashes++;
		else if (t.data[i] < '0' || t.data[i] > '9')
			return false;
	}
	return dashes == 1 && t.len > 3;
}

/* Check the class at *@at, and move to its ']' if it is valid. */
static const char *class_fault(struct bytes t, size_t *at)
{
	size_t start = *at + 1, end;

	start += start < t.len && (t.data[start] == '!' || t.data[start] == '^');
	for (end = start + 1; end < t.len && t.data[end] != ']'; end++) {
		if (t.data[end - 1] == '[' && t.data[end] == ':')
			return "named classes are not supported; write a range such as [0-9]";
	}
	if (end >= t.len)
		return "this '[' is never closed";
	if (is_number_range(bytes_of(t.data + start, end - start)))
		return "a class matches one character, not a range of numbers; write a range such as a in n01..n16";
	*at = end;
	return NULL;
}

static const char *glob_fault(struct bytes t, size_t *at)
{
	for (*at = 0; *at < t.len; ++*at) {
		uint8_t c = t.data[*at];
		const char *fault = c == '[' ? class_fault(t, at) : NULL;

		if (fault)
			return fault;
		if (c == '{' && has_byte(bytes_of(t.data + *at, t.len - *at), ','))
			return "a glob pattern has no {a,b}; use 'or' or 'matches', or write \\{";
		if (c == '|' || (c == '^' && !*at) || (c == '$' && *at + 1 == t.len))
			return "'~' takes a glob pattern; use 'matches' for a regular expression, or escape this with \\";
		*at += c == '\\';
	}
	return NULL;
}

static int check_glob(struct parser *p, const struct query_node *v)
{
	size_t at;
	const char *fault = glob_fault(query_text(p->q, v), &at);

	return fault ? parse_fail_at(p, v->pos + v->quoted + (uint32_t)at, fault, bytes_of("", 0)) :
		       0;
}

static int check_value(struct parser *p, const struct query_node *test, struct query_node *v)
{
	bool equality = test->kind == QUERY_LIST ||
			(test->kind == QUERY_CMP && test->op <= QUERY_NE);

	if (test->kind == QUERY_GLOB)
		return check_glob(p, v);
	if (test->kind > QUERY_LIST || tests_version(p->q, test))
		return 0;
	if (!equality)
		return check_bound(p, v);
	if (attr_word_eq(query_text(p->q, test), "arch"))
		find_alias(p->q, v);
	return 0;
}

int parse_check(struct parser *p, const struct query_node *test)
{
	int ret = 0;

	for (uint16_t v = test->a; v && !ret; v = p->q->node[v].next)
		ret = check_value(p, test, &p->q->node[v]);
	return ret || !test->b ? ret : check_value(p, test, &p->q->node[test->b]);
}
