// SPDX-License-Identifier: GPL-2.0-or-later
/* Delete a virtual node, but no later one that another command has created under its name. */
#include "deploy.h"

#include <errno.h>
#include <stdio.h>

#include <common/wire/generated/vctl.h>
#include <grid/desired/vnode_spec.h>

#include "agent.h"
#include "gridfile/record.h"
#include "machine_names.h"
#include "scratch.h"

uint64_t vnode_registered_group(const struct desired_state *s, const char *name)
{
	const struct desired_entry *e = s ? desired_find(s, VNODE_KIND, name) : NULL;
	struct wire_deploy_entry m;

	return e && !wire_set_decode(&wire_deploy_entry_set, e->value, &m) ? m.group : 0;
}

static int request_deletion(struct client *c, struct bytes name, bool only_group, uint64_t group)
{
	const struct wire_vctl_delete m = { .seq = client_next_seq(c),
					    .name = name,
					    .everywhere = true,
					    .group = group,
					    .has_group = only_group };
	struct buf b = agent_buffer();
	int err = wire_vctl_delete_encode(&m, &b) ?: client_call(c, buf_bytes(&b), NULL, NULL);

	if (!err && c->text[0])
		fprintf(stderr, "Warning: %s.\n", c->text);
	return err;
}

int vnode_discard(struct bytes name, bool only_group, uint64_t group)
{
	struct client *c;
	int status = agent_open(AGENT_VNODED, &c);

	return status ?: agent_verdict(c, request_deletion(c, name, only_group, group));
}

int vnode_delete(struct bytes name)
{
	uint64_t group = record_group();
	struct client *c;
	int err, status = agent_open(AGENT_VNODED, &c);

	if (status != EXIT_OK)
		return status;
	err = request_deletion(c, name, group, group);
	/* Two groups have the name, and this machine reaches the one that is not registered. */
	if (err == -EIDRM &&
	    vnode_registered_group(desired_peek(true), scratch_text(name)) == group)
		err = request_deletion(c, name, false, 0);
	return agent_verdict(c, err);
}
