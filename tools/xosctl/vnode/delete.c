// SPDX-License-Identifier: GPL-2.0-or-later
/* Delete a virtual node, but no later one that another command has created under its name. */
#include "deploy.h"

#include <stdio.h>

#include <common/base/minmax.h>
#include <grid/desired/vnode_spec.h>

#include "failure.h"
#include "machine_names.h"

/* A deletion must also work while the store is unavailable. */
#define IDENTIFY_MS 2000

/* The virtual node that the running command is about. @group is 0 if it is unknown. */
static struct {
	struct bytes name;
	uint64_t group;
} target;

static uint64_t registered_group(const char *name)
{
	const struct desired_state *s = desired_peek(true);
	const struct desired_entry *e = s ? desired_find(s, VNODE_KIND, name) : NULL;
	struct wire_deploy_entry m;

	return e && !wire_set_decode(&wire_deploy_entry_set, e->value, &m) ? m.group : 0;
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
	unsigned int timeout_ms = xosctl.timeout_ms;
	bool quiet = failure_options.quiet;

	failure_options.quiet = true;
	agent_set_timeout((unsigned int)min_u64(timeout_ms, IDENTIFY_MS));
	target.name = bytes_str(name);
	target.group = registered_group(name);
	AGENT_REQUEST(AGENT_VNODED, vctl_show, take_local_group, NULL);
	agent_set_timeout(timeout_ms);
	failure_options.quiet = quiet;
}

int vnode_discard(struct bytes name, bool only_group, uint64_t group)
{
	struct client *c;
	int status = agent_open(AGENT_VNODED, &c) ?:
			     AGENT_REQUEST(AGENT_VNODED, vctl_delete, NULL, NULL, .name = name,
					   .everywhere = true, .group = group,
					   .has_group = only_group);

	if (status == EXIT_OK && c->text[0])
		fprintf(stderr, "Warning: %s.\n", c->text);
	return status;
}

int vnode_delete(struct bytes name)
{
	uint64_t group = target.group;

	target.group = 0;
	return vnode_discard(name, group, group);
}
