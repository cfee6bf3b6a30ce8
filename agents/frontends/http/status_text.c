// SPDX-License-Identifier: GPL-2.0-or-later
/* The status of xosd as JSON. */
#include "status.h"

#include <common/base/escape.h>
#include <frontends/control/status_json.h>
#include <frontends/control/status_space.h>
#include <grid/roster/level.h>

const char *status_key_text(const struct ring_key *k, char text[STATUS_KEY_TEXT_MAX])
{
	struct buf b = buf_of(text, STATUS_KEY_TEXT_MAX - 1);

	escape_put(ring_key_bytes(k), &b);
	text[b.len] = 0;
	return text;
}

static void json_member(struct json_writer *w, const struct status_view *v,
			const struct roster_member *m)
{
	const struct wire_ctl_ring_node node = requests_ring_node(v->site->requests, &m->ring, m);
	char key[STATUS_KEY_TEXT_MAX];

	jsonw_open(w, NULL, '{');
	status_json_member(w, &node);
	if (v->admin && node.has_start)
		jsonw_string(w, "start", status_key_text(&m->ring.arc.start, key));
	if (v->admin && node.has_end)
		jsonw_string(w, "end", status_key_text(&m->ring.arc.end, key));
	jsonw_close(w, '}');
}

/* As in "xosctl -j status", the key is absent when there is no problem. */
static void json_problems(struct json_writer *w, const struct status_view *v)
{
	const struct roster *r = v->roster;
	uint32_t pos = 0;
	struct problem p;

	if (!roster_machine_problem(r, &pos, &p))
		return;
	jsonw_open(w, "problems", '[');
	do {
		if (!v->admin)
			problem_redact(&p);
		jsonw_open(w, NULL, '{');
		status_json_problem(w, &p);
		jsonw_close(w, '}');
	} while (roster_machine_problem(r, &pos, &p));
	jsonw_close(w, ']');
}

static void json_ring(struct json_writer *w, const struct status_view *v)
{
	jsonw_open(w, "ring", '{');
	jsonw_open(w, "nodes", '[');
	for (uint32_t i = 0; i < v->roster->n; i++) {
		if (v->roster->members[i]->state == PRESENCE_UP)
			json_member(w, v, v->roster->members[i]);
	}
	jsonw_close(w, ']');
	status_json_ring(w, &(struct wire_ctl_ring_summary){ .nodes = v->walk->count,
							     .replicas = v->walk->replicas,
							     .complete = v->walk->complete });
	jsonw_close(w, '}');
}

void status_json(FILE *f, const struct status_view *v)
{
	struct json_writer w = { .output = jsonw_to_file, .ctx = f, .terminal = true };
	struct wire_ctl_level_holder holders[LEVEL_HOLDERS_MAX];
	struct wire_ctl_status_item node = v->node;

	roster_level_status(v->roster, holders, &node);
	status_space(node_ring(v->roster->config.node), &node);
	jsonw_open(&w, NULL, '{');
	status_json_node(&w, &node);
	json_problems(&w, v);
	json_ring(&w, v);
	jsonw_close(&w, '}');
}
