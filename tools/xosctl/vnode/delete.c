// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Delete a virtual node, but no later one that another command has created under its name. Bring a
 * deleted one back, or purge it.
 */
#include "deploy.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include <grid/desired/vnode_spec.h>
#include <vnode/container/vnode.h>

#include "confirm.h"
#include "failure.h"
#include "machine_names.h"
#include "program/program_impl.h"

/* A deletion must also work while the store is unavailable. */
#define IDENTIFY_MS 2000

/* The virtual node that the running command is about. @group is 0 if it is unknown or @absent. */
static struct {
	struct bytes name;
	uint64_t group;
	bool absent;
} target;

static uint64_t registered_group(const char *name)
{
	const struct desired_state *s = desired_peek(true);
	struct wire_deploy_entry m;

	return s && vnode_entry_find(s, name, &m) ? m.group : 0;
}

/* If two groups have the name, the command concerns the one that has a replica here. */
static int take_local_group(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_vctl_item m;

	if (type == WIRE_VCTL_ITEM && !wire_vctl_item_decode(msg, &m) &&
	    bytes_eq(m.name, target.name))
		target.group = m.group;
	return 0;
}

void vnode_identify(const char *name)
{
	const struct agent_probe before = agent_probe_begin(IDENTIFY_MS);

	target.name = bytes_str(name);
	target.group = registered_group(name);
	AGENT_REQUEST(AGENT_VNODED, vctl_show, take_local_group, NULL);
	agent_set_timeout(before.timeout_ms);
	/* This search takes seconds, which only the time that a question stays open justifies. */
	target.absent = !target.group && confirm_asks() &&
			vnode_query_group(target.name, &target.group) == -ENOENT;
	agent_probe_end(before);
}

static int request_deletion(struct client *c, struct wire_vctl_delete m)
{
	struct buf b = agent_buffer();
	int err;

	m.seq = client_next_seq(c);
	err = wire_vctl_delete_encode(&m, &b) ?: client_call(c, buf_bytes(&b), NULL, NULL);
	if (!err && c->text[0])
		fprintf(stderr, "Warning: %s.\n", c->text);
	return err;
}

static int delete_by_force(struct wire_vctl_delete m, int *err)
{
	struct client *c;
	int status = agent_open(AGENT_VNODED, &c);

	m.everywhere = m.force = true;
	return status ?: agent_verdict(c, *err = request_deletion(c, m));
}

int vnode_discard(struct bytes name, bool only_group, uint64_t group)
{
	return delete_by_force(
		(struct wire_vctl_delete){
			.name = name, .group = group, .has_group = only_group, .purge = true },
		&(int){});
}

int program_discard(const struct remote *r)
{
	const struct wire_vctl_delete m = { .name = r->name,
					    .group = r->group,
					    .has_group = true,
					    .purge = true,
					    .version = r->status.version,
					    .has_version = true };

	return delete_by_force(m, &(int){});
}

int vnode_set_aside(struct bytes name, uint64_t group, int *err)
{
	return delete_by_force(
		(struct wire_vctl_delete){ .name = name, .group = group, .has_group = true },
		err ?: &(int){});
}

int vnode_delete(struct bytes name, struct args *args)
{
	struct wire_vctl_delete m = { .name = name,
				      .everywhere = !args_match(args, "here"),
				      .group = target.group,
				      .has_group = target.group || target.absent };
	struct client *c;
	int err, status;

	for (;;) {
		if (m.everywhere && args_match(args, "force"))
			m.force = true;
		else if (args_match(args, "purge"))
			m.purge = true;
		else
			break;
	}
	status = args_end(args) ?: agent_open(AGENT_VNODED, &c);
	memset(&target, 0, sizeof(target));
	if (status != EXIT_OK)
		return status;
	err = request_deletion(c, m);
	/* A group that was created without xosd may not be registered yet. */
	if (err == -EIDRM)
		return fail(
			EXIT_REFUSED,
			"%s, so nothing was deleted; to delete the new one, repeat the command on a machine that has a replica of it",
			c->text);
	return agent_verdict(c, err);
}

static int print_deleted(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_deploy_deleted m;
	char text[32];
	struct tm tm;
	time_t until;

	if (wire_deploy_deleted_decode(msg, &m))
		return -EPROTO;
	until = (time_t)(m.time + WIRE_DEPLOY_KEPT_SECONDS);
	print_open_object(NULL);
	print_bytes(PRINT_ANY, "name", "%s", m.name);
	snprintf(text, sizeof(text), "%016llx", (unsigned long long)m.group);
	print_string(PRINT_ANY, "group", "  group %s", text);
	if (localtime_r(&until, &tm) && strftime(text, sizeof(text), "%F %T", &tm))
		print_text("  kept until %s", text);
	print_uint(PRINT_JSON, "deleted", NULL, m.time);
	print_uint(PRINT_JSON, "kept-until", NULL, (uint64_t)until);
	print_close_object();
	print_nl();
	return 0;
}

int vnode_deleted_cmd(struct args *args)
{
	int status = args_end(args);

	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_VNODED, deploy_list_deleted, print_deleted, NULL);
	print_close_array();
	return status;
}

int vnode_request_undeletion(struct wire_deploy_undelete m, int *err)
{
	struct buf b = agent_buffer();
	struct client *c;
	int status = vnode_open_patient(&c);

	if (status != EXIT_OK)
		return status;
	m.seq = client_next_seq(c);
	m.has_group = m.group;
	*err = wire_deploy_undelete_encode(&m, &b) ?: client_call(c, buf_bytes(&b), NULL, NULL);
	return agent_verdict(c, *err);
}

static int request_undeletion(struct bytes name, uint64_t group, bool purge)
{
	return vnode_request_undeletion(
		(struct wire_deploy_undelete){ .name = name, .group = group, .purge = purge },
		&(int){});
}

/* *@out is 0 without the keyword. */
static int take_group(struct args *args, uint64_t *out)
{
	const char *text;
	char *end;

	*out = 0;
	if (!args_match(args, "group"))
		return args_end(args);
	text = args_next(args) ?: "";
	*out = strtoull(text, &end, 16);
	if (!*out || *end)
		return fail(EXIT_SYNTAX, "group: a number of \"xosctl vnode deleted\" is expected");
	return args_end(args);
}

int vnode_await_return(struct bytes name)
{
	const char *context = failure_options.context;
	struct remote r = { .name = name };
	struct vnode_info info;
	int status;

	failure_options.context = "it is back";
	status = vnode_describe(name, &info);
	print_mute(true);
	if (status == EXIT_OK)
		status = vnode_file_is_program(info.m.file) ? program_await_return(&r) :
							      vnode_await_start(name);
	print_mute(false);
	failure_options.context = context;
	return status;
}

int vnode_undelete(struct bytes name, struct args *args)
{
	uint64_t group;

	return take_group(args, &group)			      ?:
		       request_undeletion(name, group, false) ?:
								vnode_await_return(name);
}

/* The deleted groups that had @name. */
struct namesakes {
	struct bytes name;
	uint32_t n;
};

static int count_namesake(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_deploy_deleted m;
	struct namesakes *all = ctx;

	if (wire_deploy_deleted_decode(msg, &m))
		return -EPROTO;
	all->n += bytes_eq(m.name, all->name);
	return 0;
}

int vnode_purge(struct bytes name, struct args *args)
{
	struct namesakes all = { .name = name };
	uint64_t group;
	int status = take_group(args, &group);

	if (status == EXIT_OK && !group)
		status = AGENT_REQUEST(AGENT_VNODED, deploy_list_deleted, count_namesake, &all);
	if (status == EXIT_OK && all.n > 1)
		return fail(
			EXIT_REFUSED,
			"%u deleted virtual nodes have this name; add 'group NUMBER' from \"xosctl vnode deleted\"",
			all.n);
	return status ?: request_undeletion(name, group, true);
}
