// SPDX-License-Identifier: GPL-2.0-or-later
/* Delete a virtual node, but no later one that another command has created under its name. */
#include "deploy.h"

#include <errno.h>
#include <stdio.h>

#include <grid/desired/vnode_spec.h>

#include "confirm.h"
#include "machine_names.h"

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

int vnode_discard(struct bytes name, bool only_group, uint64_t group)
{
	const struct wire_vctl_delete m = {
		.name = name, .everywhere = true, .group = group, .has_group = only_group
	};
	struct client *c;
	int status = agent_open(AGENT_VNODED, &c);

	return status ?: agent_verdict(c, request_deletion(c, m));
}

int vnode_delete(struct bytes name, bool everywhere)
{
	const struct wire_vctl_delete m = { .name = name,
					    .everywhere = everywhere,
					    .group = target.group,
					    .has_group = target.group || target.absent };
	struct client *c;
	int err, status = agent_open(AGENT_VNODED, &c);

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
