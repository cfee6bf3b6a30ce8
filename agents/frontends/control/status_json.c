// SPDX-License-Identifier: GPL-2.0-or-later
#include "status_json.h"

#include <inttypes.h>

#include <grid/roster/tolerance.h>

void status_json_number(struct json_writer *w, const char *key, uint64_t value)
{
	char text[24];

	snprintf(text, sizeof(text), "%" PRIu64, value);
	(value <= JSON_INTEGER_MAX ? jsonw_literal : jsonw_string)(w, key, text);
}

static void put_addr(struct json_writer *w, const struct xos_addr *addr)
{
	char text[XOS_ADDR_STR_MAX];

	jsonw_string(w, "addr", xos_addr_format(addr, text));
}

static void put_identity(struct json_writer *w, struct bytes machine, const struct xos_id *id,
			 const struct xos_addr *addr)
{
	char hex[2 * XOS_ID_LEN + 1];

	for (size_t i = 0; i < XOS_ID_LEN; i++)
		snprintf(hex + 2 * i, 3, "%02x", id->b[i]);
	jsonw_text(w, "machine", machine);
	jsonw_string(w, "id", hex);
	put_addr(w, addr);
}

static void put_level(struct json_writer *w, const struct wire_ctl_status_item *m)
{
	struct wire_ctl_level_holder h;

	jsonw_uint(w, "feature-level", m->feature_level);
	jsonw_uint(w, "feature-level-supported", m->feature_level_supported);
	jsonw_uint(w, "feature-level-holders", m->level_holders);
	jsonw_open(w, "feature-level-held-by", '[');
	for (size_t pos = 0; wire_ctl_level_holder_list_next(&m->level_holder, &pos, &h);) {
		jsonw_open(w, NULL, '{');
		jsonw_text(w, "machine", h.machine);
		put_addr(w, &h.addr);
		jsonw_bool(w, "down", h.down);
		jsonw_close(w, '}');
	}
	jsonw_close(w, ']');
}

void status_json_node(struct json_writer *w, const struct wire_ctl_status_item *m)
{
	jsonw_text(w, "program", m->program);
	jsonw_text(w, "version", m->version);
	jsonw_text(w, "grid", m->grid);
	jsonw_text(w, "state", m->state);
	put_identity(w, m->machine, &m->id, &m->addr);
	jsonw_uint(w, "nodes-up", m->nodes_up);
	jsonw_uint(w, "nodes-known", m->nodes_known);
	jsonw_uint(w, "class", m->class);
	jsonw_uint(w, "replicas", m->replicas);
	jsonw_uint(w, "items", m->items);
	jsonw_string(w, "kernel-lookup", m->kernel_lookup ? "kernel" : "agent");
	if (m->insecure)
		jsonw_bool(w, "insecure", true);
	if (m->has_credentials_until)
		jsonw_uint(w, "credentials-until", m->credentials_until);
	jsonw_uint(w, "uptime-ms", m->uptime_ms);
	if (m->has_survives) {
		jsonw_string(w, "survives", tolerance_name(&m->survives));
		jsonw_uint(w, "survives-sites", m->survives.sites);
		jsonw_uint(w, "survives-racks", m->survives.racks);
		jsonw_uint(w, "survives-machines", m->survives.machines);
	}
	if (m->has_space_usable) {
		status_json_number(w, "space-usable", m->space_usable);
		status_json_number(w, "space-used", m->space_used);
		jsonw_text(w, "space-limited-by", m->space_machine);
		jsonw_uint(w, "space-limited-class", m->space_class);
	}
	if (m->has_feature_level)
		put_level(w, m);
}

void status_json_problem(struct json_writer *w, const struct problem *p)
{
	struct bytes value;

	for (int i = 0; i < PROBLEM_FIELDS; i++) {
		const char *key = problem_field(p, i, &value);

		jsonw_text(w, key, value);
	}
	jsonw_bool(w, PROBLEM_KEY_CRITICAL, p->critical);
}

const char *status_level_name(const struct wire_ctl_ring_node *m)
{
	return !m->level ? "up" : m->level == 1 ? "suspect" : "failed";
}

void status_json_member(struct json_writer *w, const struct wire_ctl_ring_node *m)
{
	jsonw_uint(w, "class", m->class);
	put_identity(w, m->machine, &m->id, &m->addr);
	jsonw_string(w, "level", status_level_name(m));
	jsonw_uint(w, "items", m->items);
	jsonw_bool(w, "self", m->self);
	jsonw_bool(w, "leased", !m->no_lease);
	jsonw_bool(w, "claiming", m->claiming);
	jsonw_bool(w, "repairing", m->behind);
	jsonw_text(w, "rack", m->rack);
	jsonw_uint(w, "requests", m->requests);
	status_json_number(w, "epoch", m->epoch);
	if (m->has_site)
		jsonw_text(w, "site", m->site);
	if (m->has_capacity) {
		status_json_number(w, "space-used", m->used);
		status_json_number(w, "space-usable", m->capacity);
	}
}

void status_json_ring(struct json_writer *w, const struct wire_ctl_ring_summary *m)
{
	jsonw_uint(w, "count", m->nodes);
	jsonw_uint(w, "replicas", m->replicas);
	jsonw_bool(w, "complete", m->complete);
}
