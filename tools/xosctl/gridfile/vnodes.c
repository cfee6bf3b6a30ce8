// SPDX-License-Identifier: GPL-2.0-or-later
#include "vnodes.h"

#include <uv.h>

#include <common/wire/generated/desired.h>
#include <grid/desired/history.h>
#include <grid/operations/record.h>
#include <vnode/container/vnode.h>

#include "backup/grid_key.h"
#include "cmd/cmd.h"
#include "desired.h"
#include "record.h"

#define RETRY_MS 250

/* For each request that records a change which has succeeded. */
constexpr unsigned int RECORD_PATIENT_MS = 20'000;
/* Other commands may record their changes at the same time. */
constexpr int RECORD_TRIES = 10;

static uint64_t deadline_ns(void)
{
	return uv_hrtime() + xosctl.timeout_ms * 1000000ULL;
}

static bool retry_until(uint64_t deadline)
{
	pause_ms(RETRY_MS);
	return uv_hrtime() < deadline;
}

struct bytes deployed_encode(const struct word *table, const void *definition)
{
	struct fields f = { .n = 0 };

	words_show(table, definition, &f);
	return fields_encode(&f);
}

static struct vnode_spec placement_of(uint32_t replicas, struct bytes where)
{
	struct vnode_spec placement = { .replicas = replicas };

	snprintf(placement.where, sizeof(placement.where), "%s", scratch_text(where));
	return placement;
}

struct bytes deployed_program(const struct definition *d)
{
	const struct vnode_spec placement =
		placement_of((uint32_t)d->replicas, bytes_str(d->where));
	uint8_t memory[DEFINITION_SIZE_MAX];

	return scratch_copy(definition_of_program(&d->spec, d->size, &placement, memory));
}

struct bytes deployed_service(const struct service_options *o)
{
	const struct vnode_spec placement = placement_of(o->replicas, o->where);
	const struct wire_vn_about about = service_about(o);
	uint8_t memory[DEFINITION_SIZE_MAX];

	return scratch_copy(definition_of_service(&about, &placement, memory));
}

/* These two complete @out, which has its placement. */
static bool set_program(struct deployed *out, struct bytes spec, uint64_t size)
{
	struct definition *d = scratch_alloc(sizeof(*d));

	if (spec_load(scratch_copy(spec), &d->spec))
		return false;
	d->size = size;
	d->replicas = out->placement.replicas;
	d->where = scratch_text(bytes_str(out->placement.where));
	out->kind = DESIRED_PROGRAM;
	out->program = d;
	out->value = deployed_program(d);
	return true;
}

static void set_service(struct deployed *out, const struct wire_deploy_info *info)
{
	out->kind = DESIRED_SERVICE;
	out->service = service_options_of(info);
	out->service.replicas = out->placement.replicas;
	out->service.where = scratch_copy(bytes_str(out->placement.where));
	out->value = deployed_service(&out->service);
}

/* @out borrows from @value. */
static bool decode(struct bytes value, struct deployed *out)
{
	struct wire_deploy_definition m;

	if (wire_set_decode(&wire_deploy_definition_set, value, &m))
		return false;
	*out = (struct deployed){ .placement =
					  placement_of(m.placement.replicas, m.placement.where) };
	if (!m.has_service)
		return set_program(out, m.program, m.size);
	set_service(out, &(struct wire_deploy_info){ .about = m.service, .file = m.service.path });
	return true;
}

void describe_definition(struct bytes value, struct fields *out)
{
	struct deployed d;

	if (!decode(value, &d))
		return;
	if (d.program)
		words_show(program_words, d.program, out);
	else
		words_show(service_words, &d.service, out);
}

/* Only a primary is sure to have applied the latest definition. */
static int read_program(const char *name, struct deployed *out)
{
	struct remote r = { .name = bytes_str(name) };
	uint64_t deadline = deadline_ns();
	int status;

	while (!(status = remote_status(&r)) && !r.status.term) {
		if (!retry_until(deadline))
			return fail(EXIT_TIMEOUT, "%s has no primary; see 'xosctl vnode status %s'",
				    name, name);
	}
	if (status != EXIT_OK)
		return status;
	out->unfinished = !r.status.version;
	if (out->unfinished || set_program(out, r.status.spec, r.status.size))
		return EXIT_OK;
	return fail(EXIT_REFUSED,
		    "cannot decode the definition of %s; check that the versions match", name);
}

int deployed_read(const struct desired_state *state, const char *name, struct deployed *out)
{
	struct vnode_info *info = scratch_alloc(sizeof(*info));
	uint64_t deadline = deadline_ns();
	struct client *c;
	int err;

	*out = (struct deployed){ .kind = NULL };
	if (!desired_find(state, VNODE_KIND, name))
		return EXIT_OK;
	if (agent_open(AGENT_VNODED, &c))
		return EXIT_UNREACHABLE;
	do
		err = vnode_describe_call(c, bytes_str(name), vnode_info_item, info);
	while (!err && !info->m.file.len && retry_until(deadline));
	if (err)
		return err == -ENOENT ? EXIT_OK : agent_verdict(c, err);
	vnode_spec_find(state, name, &out->placement);
	if (vnode_file_is_program(info->m.file))
		return read_program(name, out);
	if (!info->m.has_about)
		return fail(EXIT_REFUSED,
			    "%s has no leader to report its definition; see 'xosctl vnode show %s'",
			    name, name);
	set_service(out, &info->m);
	return EXIT_OK;
}

int deployed_lookup(const struct desired_state *state, const char *name, struct deployed *out)
{
	const struct desired_entry *e = definition_find(state, name);

	return e && decode(e->value, out) ? EXIT_OK : deployed_read(state, name, out);
}

int deployed_stage(const struct desired_state *state, const char *name, struct update *u)
{
	struct desired_change changes[2];
	struct deployed d;
	int status = deployed_read(state, name, &d);

	for (uint32_t n = status ? 0 : definition_changes(state, name, d.kind, d.value, changes);
	     n--;)
		*SCRATCH_PUSH(u) = changes[n];
	return status;
}

/* The leader is asked after the entry was read, so a later definition is never overwritten. */
void deployed_record(const char *name, bool succeeded)
{
	const struct agent_probe before =
		agent_probe_begin(succeeded ? RECORD_PATIENT_MS : RECORD_MS);
	bool lost = true;

	for (int i = 0; lost && i < RECORD_TRIES; i++) {
		const struct desired_state *s;
		struct update u = {};

		lost = false;
		if (desired_read_latest(&s) ||
		    (!succeeded &&
		     operation_is_active(s, definition_operation(definition_find(s, name)))) ||
		    deployed_stage(s, name, &u) || !u.n || !grid_is_upgraded() ||
		    desired_try_write(u.v, u.n, nullptr, &lost, nullptr))
			break;
	}
	agent_probe_end(before);
}

int deployed_find(struct plan *p, const struct doc *t, const char *kind, struct deployed *out)
{
	int status = doc_need_map(t) ?: plan_name(p, VNODE_KIND, t->key);
	struct client *c;

	if (status == EXIT_OK && (!*t->key || strlen(t->key) > WIRE_VN_NAME_MAX))
		return fail(EXIT_SYNTAX, "the name of a %s has 1 to %d bytes", history_label(kind),
			    WIRE_VN_NAME_MAX);
	if (p->basis == PLAN_ENTRIES)
		status = status ?: deployed_lookup(p->state, t->key, out);
	else
		status = status				      ?:
				 agent_open(AGENT_VNODED, &c) ?:
								deployed_read(p->state, t->key, out);
	if (status == EXIT_OK && out->kind && strcmp(out->kind, kind) != 0)
		return fail(
			EXIT_REFUSED,
			"%s is a %s; choose another name, or delete it with 'xosctl vnode delete'",
			t->key, history_label(out->kind));
	return status;
}

static bool is_placed(const struct deployed *old, uint32_t replicas, const char *where)
{
	return old->kind && old->placement.replicas == replicas &&
	       !strcmp(old->placement.where, where);
}

static int count_machine(void *count, uint16_t type, struct bytes msg)
{
	struct wire_ctl_select_item m;
	struct wire_ctl_shown agent;
	size_t pos = 0;

	if (type == WIRE_CTL_SELECT_ITEM && !wire_ctl_select_item_decode(msg, &m))
		*(uint32_t *)count += wire_ctl_shown_list_next(&m.shown, &pos, &agent) &&
				      agent.value.len;
	return 0;
}

/* A vnoded that has just started takes a few seconds to appear in selections. */
int deployed_check_placement(const struct deployed *old, uint32_t replicas, const char *where)
{
	uint64_t deadline = deadline_ns();
	uint32_t found;
	int status;

	if (is_placed(old, replicas, where))
		return EXIT_OK;
	if (strlen(where) > WIRE_DEPLOY_WHERE_MAX)
		return fail(EXIT_SYNTAX, "where: the query is too long");
	do {
		found = 0;
		status = AGENT_REQUEST(AGENT_XOSD, desired_select, count_machine, &found,
				       .agent = bytes_str(AGENT_VNODED), .query = bytes_str(where));
		if (status != EXIT_OK || found >= (replicas ?: 1))
			return status;
	} while (retry_until(deadline));
	return fail(
		EXIT_REFUSED,
		"too few machines run vnoded%s: %u of %u; see \"xosctl select has agent.vnoded\"",
		*where ? " and match the query" : "", found, replicas ?: 1);
}

int deployed_place(const char *name, const struct deployed *old, uint32_t replicas,
		   const char *where)
{
	if (is_placed(old, replicas, where))
		return EXIT_OK;
	return step_command(&object_vnode, "place", name, "where", where,
			    replicas ? "replicas" : NULL, scratch_printf("%u", replicas), NULL);
}

void deployed_export(const struct desired_state *s, const char *kind, struct doc *out)
{
	desired_for_each(e, s, kind) {
		struct fields f = { .n = 0 };

		fields_decode(e->value, &f);
		if (f.n)
			doc_add_fields(doc_add(out, e->name), &f);
		else
			fprintf(stderr,
				"Warning: %s is left out, because it did not respond when it was next changed.\n",
				e->name);
	}
}
