// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/health_table.h>

#include <stdio.h>

#include <common/base/minmax.h>
#include <common/daemon/health_summary.h>

const char *health_name(enum health_id id)
{
	static const char *const names[] = {
#define HEALTH_DEF(name, help) #name,
#include <common/daemon/health.def>
#undef HEALTH_DEF
	};

	return names[id];
}

void health_vset(struct health_table *t, enum health_id id, enum health_level level,
		 const char *fmt, va_list args)
{
	struct health_problem *p = &t->problems[id];
	enum health_level before = p->level;

	vsnprintf(p->text, sizeof(p->text), fmt, args);
	p->level = level;
	if (t->reported)
		t->reported(id, before, p->text);
}

void health_set(struct health_table *t, enum health_id id, enum health_level level, const char *fmt,
		...)
{
	va_list args;

	va_start(args, fmt);
	health_vset(t, id, level, fmt, args);
	va_end(args);
}

void health_unset(struct health_table *t, enum health_id id, const char *text)
{
	struct health_problem *p = &t->problems[id];
	enum health_level before = p->level;

	p->level = HEALTH_OK;
	p->text[0] = 0;
	if (before != HEALTH_OK && t->reported)
		t->reported(id, before, text);
}

bool health_describe(const struct health_table *t, enum health_id id, const char *agent,
		     struct problem *out)
{
	const struct health_problem *p = &t->problems[id];

	*out = (struct problem){ bytes_str(agent), bytes_str(health_name(id)), bytes_str(p->text),
				 p->level == HEALTH_CRITICAL };
	return p->level != HEALTH_OK;
}

#define NAMES_HIDDEN(text) (text "; only administrators see the names")

void problem_redact(struct problem *p)
{
	static const char *const texts[HEALTH_COUNT] = {
		[HEALTH_topic_full] =
			NAMES_HIDDEN("a topic refuses messages because its backlog is full"),
		[HEALTH_group_abandoned] =
			NAMES_HIDDEN("a topic keeps its messages for an abandoned reader"),
		[HEALTH_reader_losing] =
			NAMES_HIDDEN("a consumer group or subscriber has lost messages"),
		[HEALTH_dead_letters] =
			NAMES_HIDDEN("a consumer group has failed to process some messages"),
	};

	for (enum health_id id = 0; id < HEALTH_COUNT; id++) {
		if (texts[id] && bytes_eq(p->name, bytes_str(health_name(id))))
			p->text = bytes_str(texts[id]);
	}
}

void health_list_add(char *list, size_t size, const char *name)
{
	size_t len = strlen(list), n = strlen(name);

	for (const char *at = list; n <= len - (size_t)(at - list) && *at; at++) {
		if ((at == list || at[-1] == ' ') && !memcmp(at, name, n) &&
		    (!at[n] || at[n] == ','))
			return;
	}
	if ((size_t)snprintf(list + len, size - len, "%s%s", len ? ", " : "", name) >= size - len)
		memcpy(list + size - sizeof("..."), "...", sizeof("..."));
}

void health_summary_add(struct health_summary *s, const char *name, const char *fmt, ...)
{
	static const char lead[] = "; also check ";
	va_list args;
	size_t at;

	if (!*s->text) {
		va_start(args, fmt);
		vsnprintf(s->text, sizeof(s->text), fmt, args);
		va_end(args);
		s->first_len = strlen(s->text);
		return;
	}
	health_list_add(s->others, sizeof(s->others), name);
	/* The names displace the end of a long description. */
	at = min_u64(s->first_len, sizeof(s->text) - sizeof(lead) - strlen(s->others));
	memcpy(s->text + at, lead, strlen(lead));
	memcpy(s->text + at + strlen(lead), s->others, strlen(s->others) + 1);
}
