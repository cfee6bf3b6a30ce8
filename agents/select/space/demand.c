// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/space/demand.h>

#include <common/base/assert.h>
#include <common/env/env.h>
#include <select/lang/compare.h>
#include <select/space/boxes.h>

/* After this time a count is worth half of a new one. */
#define AGE_NS	     (3600 * ENV_SEC)
/* What a test leaves over of an attribute that is no axis is not known: an eighth. */
#define LEVELS_GUESS 3

uint32_t demand_sum(const struct demand_of *of)
{
	uint32_t sum = 0;

	for (uint32_t i = 0; i < DEMAND_LEVELS; i++)
		sum += of->n[i];
	return sum;
}

/* The code of this machine on the axis that the attribute would be. */
static uint16_t code_of(const struct demand *d, const struct demand_of *of)
{
	const struct space_axis axis = { .kind = (enum space_kind)of->kind, .mixed = true };
	struct attr a;

	return d->set && attr_set_get(d->set, bytes_str(of->name), &a) ? space_code_of(&axis, &a) :
									 0;
}

static void halve(struct demand *d)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < d->n; i++) {
		struct demand_of *of = &d->v[i];

		for (uint32_t k = 0; k < DEMAND_LEVELS; k++)
			of->n[k] /= 2;
		of->restless = false;
		if (demand_sum(of))
			d->v[kept++] = *of;
	}
	d->n = kept;
}

/* No room for another attribute: each gives up one test, and who has none left its place. */
static void make_room(struct demand *d)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < d->n; i++) {
		struct demand_of *of = &d->v[i];
		uint32_t most = 0;

		for (uint32_t k = 1; k < DEMAND_LEVELS; k++)
			most = of->n[k] > of->n[most] ? k : most;
		of->n[most]--;
		if (demand_sum(of))
			d->v[kept++] = *of;
	}
	d->n = kept;
}

/* One more test (Misra and Gries: what is asked for often is found with little room). */
static void count(struct demand *d, struct bytes name, enum space_kind kind, uint32_t levels)
{
	struct demand_of *of;
	uint32_t i;

	if (!levels || name.len >= SPACE_NAME_MAX)
		return;
	for (i = 0; i < d->n; i++) {
		if (d->v[i].kind == kind && bytes_eq(name, bytes_str(d->v[i].name)))
			break;
	}
	if (i == DEMAND_MAX) {
		make_room(d);
		return;
	}
	of = &d->v[i];
	if (i == d->n) {
		d->n++;
		*of = (struct demand_of){ .kind = (uint8_t)kind };
		memcpy(of->name, name.data, name.len);
		of->code = code_of(d, of);
	}
	if (++of->n[levels - 1] == UINT16_MAX)
		halve(d);
}

/* How many times can an axis be halved until a cell of it is as small as what is wanted? */
static uint32_t levels_of(const struct boxes *boxes, uint32_t axis)
{
	uint32_t wide = 0, levels = 0;

	for (uint32_t i = 0; i < boxes->n; i++)
		wide += boxes->v[i].hi[axis] - boxes->v[i].lo[axis] + 1u;
	while (levels < DEMAND_LEVELS && wide <= (UINT16_MAX + 1u) >> (levels + 1))
		levels++;
	return levels;
}

void demand_boxes(struct demand *d, const struct space *s, const struct boxes *boxes)
{
	for (uint32_t k = 0; k < s->axes && boxes->n; k++)
		count(d, bytes_str(s->axis[k].name), s->axis[k].kind, levels_of(boxes, k));
}

/* What kind of axis would the tested attribute be? False when none is for such values. */
static bool kind_of(const struct demand *d, const struct query *q, const struct query_node *test,
		    enum space_kind *kind)
{
	const struct query_node *v = &q->node[test->a ? test->a : test->b];
	struct attr a;

	if (!attr_set_get(d->set, query_text(q, test), &a)) {
		*kind = v->numeric ? SPACE_LOG : SPACE_NAME;
		return true;
	}
	*kind = a.type == ATTR_STRING ? SPACE_NAME : SPACE_LOG;
	return (a.type == ATTR_STRING && !compare_ignores_zeros(&a)) ||
	       (a.type == ATTR_INT && a.unit != ATTR_MILLI);
}

static void one_test(struct demand *d, const struct space *s, const struct query *q, uint16_t at)
{
	const struct query_node *test = &q->node[at];
	struct bytes name = query_text(q, test);
	struct space alone = { .axes = 1 };
	enum space_kind kind;
	struct boxes boxes;

	if ((test->kind != QUERY_CMP && test->kind != QUERY_RANGE && test->kind != QUERY_LIST) ||
	    test->of || name.len >= SPACE_NAME_MAX || space_axis_find(s, name) >= 0 ||
	    !kind_of(d, q, test, &kind))
		return;
	alone.axis[0] = (struct space_axis){ .kind = kind, .mixed = true };
	memcpy(alone.axis[0].name, name.data, name.len);
	boxes_of_query(&alone, q, &boxes);
	/* A test that an axis does not help, as "!=", leaves all of it. */
	if (boxes.n && boxes.v[0].lo[0])
		count(d, name, kind, LEVELS_GUESS);
}

void demand_query(struct demand *d, const struct space *s, const struct query *q)
{
	for (uint16_t c = query_conditions(q); c; c = q->node[c].next)
		one_test(d, s, q, c);
}

void demand_read(struct demand *d, uint64_t now_ns)
{
	if (now_ns - d->aged_ns >= AGE_NS) {
		d->aged_ns = now_ns;
		halve(d);
	}
	for (uint32_t i = 0; i < d->n; i++) {
		uint16_t code = code_of(d, &d->v[i]);

		d->v[i].restless |= code != d->v[i].code;
		d->v[i].code = code;
	}
}
