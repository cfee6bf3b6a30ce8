// SPDX-License-Identifier: GPL-2.0-or-later
#include "vnodes.h"

#include <uv.h>

#include <common/wire/generated/desired.h>
#include <vnode/container/vnode.h>

#include "cmd/cmd.h"
#include "record.h"

#define RETRY_MS 250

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

/* Only a primary is sure to have applied the latest definition. */
static int read_program(const char *name, struct deployed *out)
{
	struct definition *d = scratch_alloc(sizeof(*d));
	struct remote r = { .name = bytes_str(name) };
	uint64_t deadline = deadline_ns();
	struct wire_prog_spec stored;
	int status;

	out->kind = PROGRAM_KIND;
	while (!(status = remote_status(&r)) && !r.status.term) {
		if (!retry_until(deadline))
			return fail(EXIT_TIMEOUT, "%s has no primary; see 'xosctl vnode status %s'",
				    name, name);
	}
	if (status != EXIT_OK)
		return status;
	if (!r.status.version) {
		*out = (struct deployed){ .unfinished = true };
		return EXIT_OK;
	}
	if (spec_load(scratch_copy(r.status.spec), &d->spec))
		return fail(EXIT_REFUSED,
			    "cannot decode the definition of %s; check that the versions match",
			    name);
	out->migrated = !wire_prog_spec_decode(r.status.spec, &stored) && !stored.has_format;
	d->size = r.status.size;
	d->replicas = out->placement.replicas;
	d->where = scratch_text(bytes_str(out->placement.where));
	out->program = d;
	out->value = deployed_encode(program_words, d);
	return EXIT_OK;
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
	out->kind = SERVICE_KIND;
	if (agent_open(AGENT_VNODED, &c))
		return EXIT_UNREACHABLE;
	do
		err = vnode_describe_call(c, bytes_str(name), vnode_info_item, info);
	while (!err && !info->m.file.len && retry_until(deadline));
	if (err == -ENOENT)
		out->kind = NULL;
	if (err)
		return out->kind ? agent_verdict(c, err) : EXIT_OK;
	vnode_spec_find(state, name, &out->placement);
	if (vnode_file_is_program(info->m.file))
		return read_program(name, out);
	if (!info->m.has_about)
		return fail(EXIT_REFUSED,
			    "%s has no leader to report its definition; see 'xosctl vnode show %s'",
			    name, name);
	out->service = service_options_of(&info->m);
	out->service.replicas = out->placement.replicas;
	out->service.where = scratch_copy(bytes_str(out->placement.where));
	out->value = deployed_encode(service_words, &out->service);
	return EXIT_OK;
}

void deployed_note(const char *name, const struct deployed *before, const struct deployed *after)
{
	const char *kind = after->value.len || !before->kind ? after->kind : before->kind;

	if (kind)
		history_note(kind, name, before->kind ? &before->value : NULL,
			     after->kind ? &after->value : NULL);
}

int deployed_find(struct plan *p, const struct doc *t, const char *kind, struct deployed *out)
{
	int status = doc_need_map(t) ?: plan_name(p, VNODE_KIND, t->key);
	struct client *c;

	if (status == EXIT_OK && (!*t->key || strlen(t->key) > WIRE_VN_NAME_MAX))
		return fail(EXIT_SYNTAX, "the name of a %s has 1 to %d bytes", kind,
			    WIRE_VN_NAME_MAX);
	status = status ?: agent_open(AGENT_VNODED, &c) ?: deployed_read(p->state, t->key, out);
	if (status == EXIT_OK && out->kind && strcmp(out->kind, kind) != 0)
		return fail(
			EXIT_REFUSED,
			"%s is a %s; choose another name, or delete it with 'xosctl vnode delete'",
			t->key, out->kind);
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
