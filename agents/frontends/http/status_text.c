// SPDX-License-Identifier: GPL-2.0-or-later
/* The status of xosd as JSON. */
#include "status.h"

#include <common/base/escape.h>
#include <common/base/json_writer.h>
#include <common/daemon/health.h>
#include <frontends/control/status_space.h>
#include <grid/roster/level.h>
#include <grid/roster/tolerance.h>

const char *status_key_text(const struct ring_key *k, char text[STATUS_KEY_TEXT_MAX])
{
	struct buf b = buf_of(text, STATUS_KEY_TEXT_MAX - 1);

	escape_put(ring_key_bytes(k), &b);
	text[b.len] = 0;
	return text;
}

static void json_identity(struct json_writer *w, const struct xos_id *id,
			  const struct xos_addr *addr)
{
	char hex[2 * XOS_ID_LEN + 1], text[XOS_ADDR_STR_MAX];

	for (int i = 0; i < XOS_ID_LEN; i++)
		snprintf(hex + 2 * i, 3, "%02x", id->b[i]);
	jsonw_string(w, "id", hex);
	jsonw_string(w, "addr", xos_addr_format(addr, text));
}

static void json_member(struct json_writer *w, const struct status_view *v,
			const struct ring_member *m)
{
	char key[STATUS_KEY_TEXT_MAX];

	jsonw_open(w, NULL, '{');
	jsonw_uint(w, "class", m->arc.class);
	jsonw_string(w, "machine", m->machine);
	jsonw_string(w, "rack", m->rack);
	jsonw_string(w, "site", m->site);
	json_identity(w, &m->id, &m->addr);
	jsonw_string(w, "level", "up");
	if (v->admin && m->arc.start.len)
		jsonw_string(w, "start", status_key_text(&m->arc.start, key));
	if (v->admin && !m->arc.open)
		jsonw_string(w, "end", status_key_text(&m->arc.end, key));
	jsonw_uint(w, "items", m->items);
	jsonw_uint(w, "epoch", m->arc.epoch);
	jsonw_uint(w, "requests", m->requests);
	jsonw_bool(w, "self", xos_id_eq(&m->id, &v->node.id));
	jsonw_bool(w, "leased", m->leased);
	jsonw_bool(w, "claiming", m->claiming);
	jsonw_bool(w, "repairing", m->behind);
	if (m->disk.capacity) {
		jsonw_uint(w, "space-used", m->disk.used);
		jsonw_uint(w, "space-usable", m->disk.capacity);
	}
	jsonw_close(w, '}');
}

/* As in "xosctl -j status", the key is absent when there is no problem. */
static void json_problems(struct json_writer *w, const struct roster *r)
{
	struct bytes value;
	uint32_t pos = 0;
	struct problem p;

	if (!roster_machine_problem(r, &pos, &p))
		return;
	jsonw_open(w, "problems", '[');
	do {
		jsonw_open(w, NULL, '{');
		for (int i = 0; i < PROBLEM_FIELDS; i++) {
			const char *key = problem_field(&p, i, &value);

			jsonw_text(w, key, value);
		}
		jsonw_bool(w, PROBLEM_KEY_CRITICAL, p.critical);
		jsonw_close(w, '}');
	} while (roster_machine_problem(r, &pos, &p));
	jsonw_close(w, ']');
}

static void json_ring(struct json_writer *w, const struct status_view *v)
{
	jsonw_open(w, "ring", '{');
	jsonw_open(w, "nodes", '[');
	for (uint32_t i = 0; i < v->roster->n; i++) {
		if (v->roster->members[i]->state == ROSTER_UP)
			json_member(w, v, &v->roster->members[i]->ring);
	}
	jsonw_close(w, ']');
	jsonw_uint(w, "count", v->walk->count);
	jsonw_uint(w, "replicas", v->walk->replicas);
	jsonw_bool(w, "complete", v->walk->complete);
	jsonw_close(w, '}');
}

static void json_level(struct json_writer *w, const struct roster *roster)
{
	struct wire_ctl_level_holder holders[LEVEL_HOLDERS_MAX];
	char addr[XOS_ADDR_STR_MAX];
	struct wire_ctl_status_item s;

	roster_level_status(roster, holders, &s);
	jsonw_uint(w, "feature-level", s.feature_level);
	jsonw_uint(w, "feature-level-supported", s.feature_level_supported);
	jsonw_uint(w, "feature-level-holders", s.level_holders);
	jsonw_open(w, "feature-level-held-by", '[');
	for (uint32_t i = 0; i < s.level_holder.n; i++) {
		jsonw_open(w, NULL, '{');
		jsonw_text(w, "machine", holders[i].machine);
		jsonw_string(w, "addr", xos_addr_format(&holders[i].addr, addr));
		jsonw_bool(w, "down", holders[i].down);
		jsonw_close(w, '}');
	}
	jsonw_close(w, ']');
}

static void json_space(struct json_writer *w, const struct roster *roster)
{
	struct wire_ctl_status_item s = { 0 };

	status_space(node_ring(roster->config.node), &s);
	if (!s.has_space_usable)
		return;
	jsonw_uint(w, "space-usable", s.space_usable);
	jsonw_uint(w, "space-used", s.space_used);
	jsonw_text(w, "space-limited-by", s.space_machine);
	jsonw_uint(w, "space-limited-class", s.space_class);
}

void status_json(FILE *f, const struct status_view *v)
{
	struct json_writer w = { .output = jsonw_to_file, .ctx = f, .terminal = true };
	const struct wire_ctl_status_item *s = &v->node;

	jsonw_open(&w, NULL, '{');
	jsonw_text(&w, "program", s->program);
	jsonw_text(&w, "version", s->version);
	jsonw_text(&w, "grid", s->grid);
	jsonw_text(&w, "state", s->state);
	jsonw_text(&w, "machine", s->machine);
	json_identity(&w, &s->id, &s->addr);
	jsonw_string(&w, "kernel-lookup", s->kernel_lookup ? "kernel" : "agent");
	jsonw_uint(&w, "nodes-up", s->nodes_up);
	jsonw_uint(&w, "nodes-known", s->nodes_known);
	jsonw_uint(&w, "class", s->class);
	jsonw_uint(&w, "replicas", s->replicas);
	jsonw_uint(&w, "items", s->items);
	jsonw_uint(&w, "uptime-ms", s->uptime_ms);
	if (s->has_credentials_until)
		jsonw_uint(&w, "credentials-until", s->credentials_until);
	if (s->insecure)
		jsonw_bool(&w, "insecure", true);
	if (s->has_survives) {
		jsonw_string(&w, "survives", tolerance_name(&s->survives));
		jsonw_uint(&w, "survives-sites", s->survives.sites);
		jsonw_uint(&w, "survives-racks", s->survives.racks);
		jsonw_uint(&w, "survives-machines", s->survives.machines);
	}
	json_space(&w, v->roster);
	json_level(&w, v->roster);
	json_problems(&w, v->roster);
	json_ring(&w, v);
	jsonw_close(&w, '}');
}
