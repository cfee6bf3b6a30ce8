// SPDX-License-Identifier: GPL-2.0-or-later
/* The section "services". */
#include "vnodes.h"

#include <stdlib.h>
#include <unistd.h>

#include <vnode/container/vnode.h>

#include "failure.h"
#include "inputs.h"

/* @file is the name with the hash. @source is its path, or NULL if vnoded has it. */
struct service_step {
	struct deployed old;
	struct service_options wanted;
	const char *source;
	char file[FILE_NAME_SIZE];
};

/* A name without a directory is a file beside the grid file, or else one that vnoded has. */
static int locate(struct service_step *x, const struct doc *t, const char *given)
{
	struct bytes content;
	int status;

	x->source = NULL;
	if (!strchr(given, '/') && (inputs_submitted() || access(doc_path(t, given), F_OK)))
		return vnode_import(x->wanted.about.name, given, x->file);
	if (inputs_submitted())
		return input_missing(scratch_printf("the file %s", given));
	x->source = doc_path(t, given);
	status = vnode_file_verdict(x->source, file_load(x->source, &content));
	if (status == EXIT_OK)
		file_name_of(x->source, content, x->file);
	free((void *)content.data);
	return status;
}

/* An export names a file as NAME@HASH. In another grid, NAME with that content will do. */
static int locate_hashed(struct service_step *x, const struct doc *t, const char *given)
{
	const char *label = scratch_text(bytes_of(given, strcspn(given, "@")));
	bool found;

	failure_options.quiet = true;
	found = !locate(x, t, given) || !locate(x, t, label);
	failure_options.quiet = false;
	if (found && !strcmp(x->file, given))
		return EXIT_OK;
	return fail(
		EXIT_REFUSED,
		"service: this machine has no %s with that hash; give its path, or use a machine that has run it",
		label);
}

static int resolve_file(struct service_step *x, const struct doc *t)
{
	const char *name = input_name("file", t->key);
	const struct bytes *resolved = input_find(&inputs.resolved, name);
	struct bytes *path = &x->wanted.about.path;
	int status;

	if (!path->len)
		return fail(EXIT_SYNTAX, "%s: 'service: FILE' is missing", t->key);
	if (resolved)
		*path = *resolved;
	if (resolved || bytes_eq(*path, x->old.service.about.path))
		return EXIT_OK;
	status = (file_is_hashed(*path) ? locate_hashed : locate)(x, t, scratch_text(*path));
	*path = bytes_str(x->file);
	input_record(&inputs.resolved, name, *path);
	return status;
}

static bool upgrades(const struct service_step *x)
{
	return x->old.kind && !bytes_eq(x->old.service.about.path, x->wanted.about.path);
}

static int check_options(const struct service_step *x)
{
	const struct service_options *was = &x->old.service, *is = &x->wanted;

	if (is->about.fresh_entropy && is->about.policy != WIRE_VN_POLICY_HOT)
		return fail(EXIT_SYNTAX, "entropy fresh needs the policy hot");
	if (x->old.kind && !service_can_become(was, is))
		return fail(
			EXIT_REFUSED,
			"config, time-max and memory-max are fixed when a service is created; give the values that \"xosctl export\" shows, or use a new name");
	if (upgrades(x) && !is->untried && was->about.policy == WIRE_VN_POLICY_HOT)
		return fail(EXIT_REFUSED,
			    "the policy hot allows no trial of a new file; add 'untried: yes'");
	return deployed_check_placement(&x->old, is->replicas, scratch_text(is->where));
}

/* vnoded keeps a file that no service uses for a week. */
static int upload_service(const struct step *s)
{
	const struct service_step *x = s->ctx;
	char staged[FILE_NAME_SIZE];
	struct client *c;
	int status;

	if (!x->source || (x->old.kind && !upgrades(x)))
		return EXIT_OK;
	status = vnode_open_patient(&c) ?: vnode_stage(x->wanted.about.name, x->source, staged);
	if (status == EXIT_OK && strcmp(staged, x->file) != 0)
		return fail(EXIT_REFUSED, "%s has changed meanwhile; repeat the command",
			    x->source);
	return status;
}

static int run_service(const struct step *s)
{
	const struct service_step *x = s->ctx;
	struct client *c;

	if (!x->old.kind)
		return service_deploy(&x->wanted, NULL, true);
	return vnode_open_patient(&c)				     ?:
		       service_redefine(&x->old.service, &x->wanted) ?:
		       deployed_place(s->name, &x->old, x->wanted.replicas,
				      scratch_text(x->wanted.where));
}

static int serving_item(void *serves, uint16_t type, struct bytes msg)
{
	struct wire_deploy_info info;
	struct wire_vctl_item item;

	if (!wire_deploy_info_decode(msg, &info))
		*(bool *)serves = info.started;
	else if (!wire_vctl_item_decode(msg, &item))
		*(bool *)serves &= item.leader && !item.has_outage;
	return 0;
}

static int await_service(const struct step *s)
{
	int status = vnode_await_start(bytes_str(s->name));
	bool serves = false;

	for (int i = 0; i < START_POLLS && status == EXIT_OK; i++, usleep(POLL_US)) {
		status = AGENT_REQUEST(AGENT_VNODED, deploy_describe, serving_item, &serves,
				       .name = bytes_str(s->name), .item = true);
		if (serves)
			return status;
	}
	return status ?:
			fail(EXIT_TIMEOUT, "it does not serve; see 'xosctl vnode show %s'", s->name);
}

static int plan_service(struct plan *p, const struct doc *t)
{
	struct service_step *x = scratch_alloc(sizeof(*x));
	int status = deployed_find(p, t, DESIRED_SERVICE, &x->old);
	struct service_options stored;
	struct bytes value;
	struct step *s;

	x->wanted = service_defaults(bytes_str(t->key));
	x->wanted.replicas = x->old.placement.replicas;
	/* A choice of the entropy cannot be withdrawn. */
	if (x->old.kind) {
		x->wanted.about.fresh_entropy = x->old.service.about.fresh_entropy;
		x->wanted.about.entropy_undecided = x->old.service.about.entropy_undecided;
	}
	status = status ?: doc_options(t, service_words, &x->wanted);
	if (status == EXIT_OK && doc_find(t, "untried"))
		status = doc_flag(doc_find(t, "untried"), &x->wanted.untried);
	doc_blame(t);
	status = status ?: resolve_file(x, t) ?: check_options(x);
	if (status != EXIT_OK)
		return status;
	stored = x->wanted;
	if (!x->old.kind && !stored.replicas)
		stored.replicas = PROGRAM_REPLICAS;
	value = deployed_service(&stored);
	s = plan_add(p, STEP_STORED, DESIRED_SERVICE, t->key, x->old.kind ? &x->old.value : NULL,
		     &value);
	if (upgrades(x))
		s->effect = "restarts with the new file";
	s->upload = upload_service;
	s->run = run_service;
	s->await = await_service;
	s->ctx = x;
	return EXIT_OK;
}

static int plan_services(struct plan *p, const struct doc *t)
{
	int status = EXIT_OK;

	doc_for_each(child, t)
		status = status ?: plan_service(p, child);
	return status;
}

static void export_services(const struct desired_state *s, struct doc *out)
{
	deployed_export(s, SERVICE_KIND, out);
}

const struct section section_services = { "services", plan_services, export_services };
