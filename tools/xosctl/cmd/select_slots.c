// SPDX-License-Identifier: GPL-2.0-or-later
#include "select_slots.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/minmax.h>
#include <common/wire/generated/sctl.h>
#include <select/lang/query.h>

#include "agent.h"
#include "select_where.h"
#include "text.h"

struct slots_claim {
	struct slots_claim *next;
	uint64_t slots;
	char machine[WIRE_CTL_NAME_MAX + 1];
};

/* Of the parts of a claim, "cores" counts, or else "slots". */
static void count_part(uint64_t *slots, struct bytes name, uint64_t amount)
{
	if (bytes_eq(name, bytes_str("cores")) || (!*slots && bytes_eq(name, bytes_str("slots"))))
		*slots = amount;
}

/* Without a number, mpirun would use all cores, which other jobs may have claimed. */
static uint64_t at_least_one(struct slots *s, uint64_t slots)
{
	if (!slots && !s->warned)
		fputs("Warning: the job claims no cores, so it gets one slot; add 'take cores = N' for more.\n",
		      stderr);
	s->warned |= !slots;
	return slots ?: 1;
}

static int claim_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_shown part;
	struct wire_sctl_claim m;
	struct slots_claim *c;
	struct slots *s = ctx;
	struct number n;
	size_t pos = 0;

	if (type != WIRE_SCTL_CLAIM)
		return 0;
	if (wire_sctl_claim_decode(msg, &m))
		return -EPROTO;
	c = calloc(1, sizeof(*c));
	if (!c)
		return -ENOMEM;
	while (wire_ctl_shown_list_next(&m.parts, &pos, &part)) {
		if (!number_parse(part.value, &n))
			count_part(&c->slots, part.name, (uint64_t)n.value);
	}
	if (m.parts.n)
		c->slots = at_least_one(s, c->slots);
	memcpy(c->machine, m.machine.data, m.machine.len);
	c->next = s->claims;
	s->claims = c;
	return 0;
}

static int read_claims(struct slots *s, const struct query *q)
{
	for (const struct query_take *t = q->take; t < q->take + q->takes_n; t++)
		count_part(&s->each, query_word(q, &t->name), t->amount);
	if (q->takes_n)
		s->each = at_least_one(s, s->each);
	if (q->claim <= QUERY_CLAIM_TAKE)
		return EXIT_OK;
	/* For a machine that responds to the query but not to the listing. */
	s->each = 1;
	s->one_job = q->job;
	return AGENT_REQUEST(AGENT_XOSD, sctl_claim_list, claim_item, s, .job = query_job(q),
			     .has_job = s->one_job);
}

int slots_prepare(struct slots *s, char query[QUERY_MAX], size_t *len)
{
	static const char show[] = " show cores", first[] = "cores, ";
	struct bytes where = select_where_text();
	char text[2 * QUERY_MAX + sizeof(" where ")];
	struct query_error err;
	const char *add = show;
	size_t at = *len;
	struct query q;
	bool valid;

	if (*len + sizeof(show) > QUERY_MAX)
		return fail(EXIT_SYNTAX, "the query is longer than %d bytes",
			    QUERY_MAX - (int)sizeof(show));
	snprintf(text, sizeof(text), "%.*s%s%.*s", (int)*len, query, where.len ? " where " : "",
		 (int)where.len, (const char *)where.data);
	/* The agent reports errors. Two steps that do not form one query cannot claim. */
	valid = !query_parse(bytes_str(text), &q, &err);
	/* Shown values share a small buffer, so the cores go first. */
	if (valid && q.show_n && q.show->pos < *len) {
		at = q.show->pos;
		add = first;
	}
	memmove(query + at + strlen(add), query + at, *len - at);
	for (; *add; ++*len)
		query[at++] = *add++;
	return valid ? read_claims(s, &q) : EXIT_OK;
}

/* Return: 0 for the whole machine. */
static uint64_t slots_of(const struct slots *s, struct bytes machine)
{
	uint64_t sum = 0, least = UINT64_MAX;

	for (const struct slots_claim *c = s->claims; c; c = c->next) {
		if (!bytes_eq(machine, bytes_str(c->machine)))
			continue;
		sum += c->slots;
		least = min_u64(least, c->slots);
	}
	if (least == UINT64_MAX)
		return s->each;
	/* Several users may have a job of this name. */
	return s->one_job ? least : sum;
}

void slots_print(const struct slots *s, const struct wire_ctl_select_item *m)
{
	uint64_t slots = slots_of(s, m->machine);
	char text[CLIENT_TEXT_MAX];
	struct wire_ctl_shown shown;
	size_t pos = 0;

	if (slots) {
		printf(" slots=%" PRIu64, slots);
		return;
	}
	while (wire_ctl_shown_list_next(&m->shown, &pos, &shown)) {
		if (bytes_eq(shown.name, bytes_str("cores")) && shown.value.len) {
			printf(" slots=%s", text_of(shown.value, text, sizeof(text)));
			return;
		}
	}
}

void slots_free(struct slots *s)
{
	for (struct slots_claim *c; (c = s->claims); free(c))
		s->claims = c->next;
}
