// SPDX-License-Identifier: GPL-2.0-or-later
#include "sources.h"

#include <stdlib.h>

/* Age at which a result is fetched again, plus the time for each member of the grid. */
#define REFRESH_NS	ENV_SEC
#define REFRESH_EACH_NS (20 * ENV_MS)
/* A query waits for the new result if the old one is older than this many refresh intervals, */
#define STALE_INTERVALS 3
/* but no longer than this. */
#define WAIT_NS		(1500 * ENV_MS)

static uint64_t refresh_ns(const struct sources *s)
{
	return REFRESH_NS + s->roster->n * REFRESH_EACH_NS;
}

/* Return: whether the caller has to start a fetch. */
static bool fetch_is_due(const struct sources *s, struct source_age *age)
{
	uint64_t now = env_now(s->env);

	if (age->fetching || (age->ended_ns && now - age->ended_ns < refresh_ns(s)))
		return false;
	age->started_ns = now;
	return true;
}

static void fetch_end(struct env *env, struct source_age *age)
{
	age->fetching = false;
	age->ended_ns = env_now(env);
}

static enum dns_result usable(const struct sources *s, const struct source_age *age)
{
	uint64_t now = env_now(s->env);
	bool stale = !age->ended_ns || now - age->ended_ns > STALE_INTERVALS * refresh_ns(s);

	if (stale && age->fetching && now - age->started_ns < WAIT_NS)
		return DNS_PENDING;
	return age->ended_ns ? DNS_FOUND : DNS_UNKNOWN;
}

static void walked(struct roster_walk *walk)
{
	struct sources *s = walk->ctx;

	fetch_end(s->env, &s->age);
}

enum dns_result sources_members(struct sources *s)
{
	/* Before its first walk, the node may be a copy that must not send. */
	if (s->roster->count.walks && fetch_is_due(s, &s->age)) {
		s->walk = (struct roster_walk){
			.done = walked, .ctx = s, .services = true, .survey = true
		};
		s->age.fetching = !roster_walk_start(s->roster, &s->walk);
	}
	return usable(s, &s->age);
}

static void machine_found(struct select_op *op, const struct found *f)
{
	struct selection *e = op->ctx;

	if (e->n[!e->shown] < ROSTER_MAX)
		e->ids[!e->shown][e->n[!e->shown]++] = f->peer.id;
}

static int compare_ids(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct xos_id));
}

static void selected(struct select_op *op)
{
	struct selection *e = op->ctx;

	if (notes_ambiguous(&op->notes) && !e->partial)
		env_log(e->env, ENV_WARN, ENV_SUB_MAIN,
			"the DNS selection '%s' depends on whether values such as 3.10 are decimals or versions; write version(NAME) or number(NAME)",
			e->query);
	e->shown = !e->shown;
	e->partial = op->outcome == SELECT_PARTIAL || notes_ambiguous(&op->notes);
	if (op->status)
		e->n[e->shown] = 0;
	qsort(e->ids[e->shown], e->n[e->shown], sizeof(struct xos_id), compare_ids);
	fetch_end(e->env, &e->age);
}

bool selection_has(const struct selection *selection, const struct xos_id *id)
{
	return bsearch(id, selection->ids[selection->shown], selection->n[selection->shown],
		       sizeof(*id), compare_ids);
}

static void selection_free(struct sources *s, uint32_t i)
{
	if (s->selections[i] && s->selections[i]->age.fetching)
		select_cancel(s->select, &s->selections[i]->op);
	free(s->selections[i]);
	s->selections[i] = NULL;
}

enum dns_result sources_selection(struct sources *s, uint32_t i, const char *query)
{
	struct selection *e = s->selections[i];
	struct query_error err;

	if (!e || strcmp(e->query, query)) {
		selection_free(s, i);
		e = s->selections[i] = calloc(1, sizeof(*e));
		if (!e)
			return DNS_UNKNOWN;
		e->env = s->env;
		snprintf(e->query, sizeof(e->query), "%s", query);
	}
	if (fetch_is_due(s, &e->age)) {
		e->n[!e->shown] = 0;
		e->op = (struct select_op){ .found = machine_found, .done = selected, .ctx = e };
		e->age.fetching = !select_start(s->select, &e->op, bytes_str(e->query), &err);
	}
	return usable(s, &e->age);
}

const char *selection_check(const char *query)
{
	static char text[QUERY_ERROR_MAX + 48] = "not a query: ";
	const size_t at = strlen("not a query: ");
	static struct query q;
	struct query_error err;

	if (!query_parse(bytes_str(query), &q, &err))
		return q.claim || q.mode != QUERY_FIND ? "not a query that only finds machines" :
							 NULL;
	query_error_format(&err, text + at, sizeof(text) - at);
	return text;
}

const char *selections_bad(const struct config_pairs *selections)
{
	for (uint32_t i = 0; i < selections->n; i++) {
		if (dns_check_name(selections->v[i].name))
			return selections->v[i].name;
	}
	return NULL;
}

void sources_exit(struct sources *s)
{
	roster_walk_cancel(&s->walk);
	for (uint32_t i = 0; i < CONFIG_PAIRS_MAX; i++)
		selection_free(s, i);
}
