// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/space/survey.h>

#include <common/base/assert.h>
#include <select/space/turns.h>

/* Levels of the cells by which two spaces are compared. */
#define EVEN_LEVELS 3
/* With fewer tests than this nobody knows what queries want. */
#define TESTS_MIN   64
/* An attribute becomes an axis when one test in so many is of it. */
#define AXIS_TESTS  16
/* Of these so many have to say where their machines are, so that it can be cut. */
#define CODES_MIN   8

void survey_begin(struct survey *v, uint32_t space, uint32_t max)
{
	xassert(max <= SURVEY_MAX);
	v->space = space;
	v->max = max;
	v->n = 0;
	v->wanted_n = 0;
}

bool survey_add(struct survey *v, const struct trie_key *key)
{
	if (v->n < v->max)
		v->key[v->n++] = *key;
	return v->n == v->max;
}

static struct survey_wanted *wanted_of(struct survey *v, const struct demand_of *of)
{
	struct survey_wanted *w;

	for (uint32_t i = 0; i < v->wanted_n; i++) {
		w = &v->wanted[i];
		if (w->kind == (enum space_kind)of->kind && !strcmp(w->name, of->name))
			return w;
	}
	if (v->wanted_n == SURVEY_WANTED)
		return NULL;
	w = &v->wanted[v->wanted_n++];
	*w = (struct survey_wanted){ .kind = (enum space_kind)of->kind };
	memcpy(w->name, of->name, sizeof(w->name));
	return w;
}

void survey_wants(struct survey *v, const struct demand_of *of, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		struct survey_wanted *w = wanted_of(v, &of[i]);

		if (!w)
			continue;
		w->restless += of[i].restless;
		for (uint32_t k = 0; k < DEMAND_LEVELS; k++)
			w->n[k] += of[i].n[k];
		if (w->codes < SURVEY_ASKED_MAX)
			w->code[w->codes++] = of[i].code;
	}
}

/* --- where machines are ----------------------------------------------------------------- */

static void sort(uint16_t *v, uint32_t n)
{
	for (uint32_t i = 1; i < n; i++) {
		uint16_t x = v[i];
		uint32_t j = i;

		for (; j && v[j - 1] > x; j--)
			v[j] = v[j - 1];
		v[j] = x;
	}
}

/* An axis with as many of the sorted codes in each piece. */
static void cut(struct space_axis *a, const uint16_t *code, uint32_t n)
{
	a->cut = true;
	for (uint32_t i = 0; i < SPACE_BORDERS; i++)
		a->border[i] = code[(i + 1) * n / SPACE_PIECES];
}

/* How probably are two machines in the same cell of an axis, for each size of cells? */
static void share(const struct space_axis *a, const uint16_t *code, uint32_t n, float *out)
{
	for (uint32_t levels = 0; levels <= DEMAND_LEVELS; levels++) {
		uint32_t last = 0, alike = 0;
		float pairs = 0;

		for (uint32_t i = 0; i < n; i++) {
			uint32_t cell = (uint32_t)space_place(a, code[i]) >>
					(SPACE_CODE_BITS - levels);

			alike = i && cell == last ? alike + 1 : 1;
			last = cell;
			/* With itself and, both ways, with those before. */
			pairs += (float)(2 * alike - 1);
		}
		out[levels] = pairs / ((float)n * (float)n);
	}
}

/* --- what queries want ------------------------------------------------------------------ */

static uint32_t tests_of(const struct survey_wanted *w)
{
	uint32_t sum = 0;

	/* A machine would move whenever such an attribute changes. */
	for (uint32_t i = 0; i < DEMAND_LEVELS && !w->restless; i++)
		sum += w->n[i];
	return sum;
}

static uint32_t tests_of_axis(const struct survey *v, const struct space_axis *a)
{
	uint32_t sum = 0;

	for (uint32_t i = 0; i < v->wanted_n; i++) {
		if (!strcmp(v->wanted[i].name, a->name) && v->wanted[i].kind == a->kind)
			sum += tests_of(&v->wanted[i]);
	}
	return sum;
}

/* Room for another axis: a new one, or that of the one that is tested least, if that is hardly. */
static uint32_t room_for_axis(const struct survey *v, struct space *s, uint32_t tests)
{
	uint32_t least = 0;

	if (s->axes < SPACE_AXES_MAX)
		return s->axes++;
	for (uint32_t k = 1; k < s->axes; k++) {
		if (tests_of_axis(v, &s->axis[k]) < tests_of_axis(v, &s->axis[least]))
			least = k;
	}
	return tests_of_axis(v, &s->axis[least]) < tests / AXIS_TESTS ? least : SPACE_AXES_MAX;
}

/* Attributes that are tested often become axes. Returns the tests of these: each met everybody. */
static uint32_t add_axes(struct survey *v, uint32_t tests, struct space *s,
			 struct turns_axis *known)
{
	uint32_t sum = 0;

	for (uint32_t i = 0; i < v->wanted_n; i++) {
		struct survey_wanted *w = &v->wanted[i];
		struct space_axis *a;
		uint32_t k;

		if (tests_of(w) < tests / AXIS_TESTS + 1 || w->codes < CODES_MIN ||
		    space_axis_find(s, bytes_str(w->name)) >= 0)
			continue;
		k = room_for_axis(v, s, tests_of(w));
		if (k == SPACE_AXES_MAX)
			continue;
		a = &s->axis[k];
		*a = (struct space_axis){ .kind = w->kind, .mixed = true };
		memcpy(a->name, w->name, sizeof(a->name));
		sort(w->code, w->codes);
		cut(a, w->code, w->codes);
		share(a, w->code, w->codes, known[k].share);
		sum += tests_of(w);
	}
	return sum;
}

static void want(const struct survey *v, const struct space *s, struct turns_axis *known)
{
	for (uint32_t i = 0; i < v->wanted_n; i++) {
		const struct survey_wanted *w = &v->wanted[i];
		int k = space_axis_find(s, bytes_str(w->name));

		if (k < 0 || s->axis[k].kind != w->kind || w->restless)
			continue;
		for (uint32_t l = 0; l < DEMAND_LEVELS; l++)
			known[k].want[l] = (float)w->n[l];
	}
}

/* Spend the bits of keys on what queries test; how many times as many machines did they meet? */
static float follow(struct survey *v, const struct space *old, uint64_t nodes,
		    struct turns_axis *before, struct space *out, struct turns_axis *after)
{
	uint32_t tests = 0, added;
	float met;

	for (uint32_t i = 0; i < v->wanted_n; i++)
		tests += tests_of(&v->wanted[i]);
	if (tests < TESTS_MIN)
		return 1;
	added = add_axes(v, tests, out, after);
	want(v, old, before);
	want(v, out, after);
	turns_take(after, out);
	met = turns_met(after, out, nodes);
	return met > 0 ? (turns_met(before, old, nodes) + (float)added) / met : 1;
}

struct survey_gain survey_space(struct survey *v, const struct space *old, uint64_t nodes,
				struct space *out)
{
	struct turns_axis before[SPACE_AXES_MAX] = { 0 }, after[SPACE_AXES_MAX] = { 0 };
	struct survey_gain gain = { .even = 1 };

	xassert(v->n && v->space == old->id);
	*out = *old;
	out->epoch++;
	for (uint32_t k = 0; k < old->axes; k++) {
		for (uint32_t i = 0; i < v->n; i++) {
			struct space_box at;

			space_region(old, &v->key[i], TRIE_BITS, &at);
			v->code[i] = space_code_at(&old->axis[k], at.lo[k]);
		}
		sort(v->code, v->n);
		cut(&out->axis[k], v->code, v->n);
		share(&old->axis[k], v->code, v->n, before[k].share);
		share(&out->axis[k], v->code, v->n, after[k].share);
		gain.even *= before[k].share[EVEN_LEVELS] / after[k].share[EVEN_LEVELS];
	}
	gain.met = follow(v, old, nodes, before, out, after);
	space_init(out);
	return gain;
}
