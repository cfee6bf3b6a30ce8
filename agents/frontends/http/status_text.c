// SPDX-License-Identifier: GPL-2.0-or-later
/* The status of xosd as JSON. */
#include "status.h"

#include <inttypes.h>

#include <common/base/escape.h>
#include <common/daemon/health.h>

const char *status_key_text(const struct ring_key *k, char text[STATUS_KEY_TEXT_MAX])
{
	struct buf b = buf_of(text, STATUS_KEY_TEXT_MAX - 1);

	escape_put(ring_key_bytes(k), &b);
	text[b.len] = 0;
	return text;
}

static void json(FILE *f, const char *name, struct bytes text)
{
	fprintf(f, "\"%s\":\"", name);
	for (size_t i = 0; i < text.len; i++) {
		uint8_t c = text.data[i];

		if (c < ' ')
			fprintf(f, "\\u%04x", c);
		else
			fprintf(f, c == '"' || c == '\\' ? "\\%c" : "%c", c);
	}
	fputs("\",", f);
}

static void json_id(FILE *f, const struct xos_id *id)
{
	fputs("\"id\":\"", f);
	for (int i = 0; i < XOS_ID_LEN; i++)
		fprintf(f, "%02x", id->b[i]);
	fputs("\",", f);
}

static const char *truth(bool b)
{
	return b ? "true" : "false";
}

static void json_member(FILE *f, const struct status_view *v, const struct ring_member *m)
{
	char addr[XOS_ADDR_STR_MAX], key[STATUS_KEY_TEXT_MAX];

	fprintf(f, "{\"class\":%u,", m->arc.class);
	json(f, "machine", bytes_str(m->machine));
	json(f, "rack", bytes_str(m->rack));
	json_id(f, &m->id);
	json(f, "addr", bytes_str(xos_addr_format(&m->addr, addr)));
	json(f, "level", bytes_str("up"));
	if (m->arc.start.len)
		json(f, "start", bytes_str(status_key_text(&m->arc.start, key)));
	if (!m->arc.open)
		json(f, "end", bytes_str(status_key_text(&m->arc.end, key)));
	fprintf(f, "\"items\":%" PRIu64 ",\"epoch\":%" PRIu64 ",", m->items, m->arc.epoch);
	fprintf(f, "\"requests\":%" PRIu64 ",", m->requests);
	fprintf(f, "\"self\":%s,\"leased\":%s,\"claiming\":%s,\"repairing\":%s}",
		truth(xos_id_eq(&m->id, &v->node.id)), truth(m->leased), truth(m->claiming),
		truth(m->behind));
}

/* As in "xosctl -j status", the key is absent when there is no problem. */
static void json_problems(FILE *f, const struct roster *r)
{
	struct bytes value;
	bool any = false;
	uint32_t pos = 0;
	struct problem p;

	while (roster_machine_problem(r, &pos, &p)) {
		fputs(any ? ",{" : "\"problems\":[{", f);
		any = true;
		for (int i = 0; i < PROBLEM_FIELDS; i++) {
			const char *key = problem_field(&p, i, &value);

			json(f, key, value);
		}
		fprintf(f, "\"" PROBLEM_KEY_CRITICAL "\":%s}", truth(p.critical));
	}
	if (any)
		fputs("],", f);
}

void status_json(FILE *f, const struct status_view *v)
{
	const struct wire_ctl_status_item *s = &v->node;
	char addr[XOS_ADDR_STR_MAX];

	fputc('{', f);
	json(f, "program", s->program);
	json(f, "version", s->version);
	json(f, "grid", s->grid);
	json(f, "state", s->state);
	json(f, "machine", s->machine);
	json_id(f, &s->id);
	json(f, "addr", bytes_str(xos_addr_format(&s->addr, addr)));
	json(f, "kernel-lookup", bytes_str(s->kernel_lookup ? "kernel" : "agent"));
	fprintf(f, "\"nodes-up\":%u,\"nodes-known\":%u,\"class\":%u,\"replicas\":%u,", s->nodes_up,
		s->nodes_known, s->class, s->replicas);
	fprintf(f, "\"items\":%" PRIu64 ",\"uptime-ms\":%" PRIu64 ",", s->items, s->uptime_ms);
	if (s->has_credentials_until)
		fprintf(f, "\"credentials-until\":%" PRIu64 ",", s->credentials_until);
	if (s->insecure)
		fputs("\"insecure\":true,", f);
	json_problems(f, v->roster);
	fputs("\"ring\":{\"nodes\":[", f);
	for (uint32_t i = 0, n = 0; i < v->roster->n; i++) {
		if (v->roster->members[i]->state != ROSTER_UP)
			continue;
		if (n++)
			fputc(',', f);
		json_member(f, v, &v->roster->members[i]->ring);
	}
	fprintf(f, "],\"count\":%u,\"replicas\":%u,\"complete\":%s}}\n", v->walk->count,
		v->walk->replicas, truth(v->walk->complete));
}
