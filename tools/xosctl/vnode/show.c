// SPDX-License-Identifier: GPL-2.0-or-later
/* "vnode show": the local replicas, or any virtual node as its leader sees it. */
#include <errno.h>
#include <stdlib.h>

#include <vnode/container/vnode.h>

#include "cmd/text.h"
#include "deploy.h"
#include "machine_names.h"

static const char start_draws_warning[] =
	"the service draws random bytes in start or restore, the same ones each time; choose"
	" with 'xosctl vnode entropy' whether they may repeat";

struct names {
	size_t n;
	char (*v)[WIRE_VN_NAME_MAX + 1];
};

static void print_placement(const struct vnode_info *info)
{
	char text[WIRE_DEPLOY_WHERE_MAX + 1];

	if (info->m.replicas) {
		print_break();
		print_uint(PRINT_ANY, "desired-replicas", "desired replicas %s", info->m.replicas);
	}
	if (info->m.where.len)
		print_string(PRINT_ANY, "where", "  where %s",
			     text_of(info->m.where, text, sizeof(text)));
	if (info->m.problem.len) {
		print_break();
		print_string(PRINT_ANY, "placement", "placement: %s",
			     text_of(info->m.problem, text, sizeof(text)));
	}
}

static void print_members(const struct wire_addr_list *members)
{
	struct xos_addr addr;
	size_t pos = 0;

	if (!members->n)
		return;
	print_break();
	print_text("members");
	print_open_array("members");
	while (wire_addr_list_next(members, &pos, &addr))
		print_addr(PRINT_ANY, NULL, " %s", &addr);
	print_close_array();
}

/* A replica that has not received the first entry or a snapshot reports defaults. */
static void print_settings(const struct wire_vctl_item *m)
{
	bool known = m->service.len || m->policy == WIRE_VN_POLICY_PROGRAM;
	enum print_type type = known ? PRINT_ANY : PRINT_JSON;
	char text[CLIENT_TEXT_MAX];

	print_string(type, "service", "  service %s", text_of(m->service, text, sizeof(text)));
	print_string(type, "policy", "  policy %s", vnode_policy_name(m->policy));
	print_string(type, "scheduler", "  scheduler %s",
		     text_of(m->scheduler, text, sizeof(text)));
	if (!known)
		print_text("%s", "  (this replica has no state yet)");
}

static int vnode_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_vctl_item m;
	char text[CLIENT_TEXT_MAX];

	if (ctx && type == WIRE_DEPLOY_INFO)
		return vnode_info_item(ctx, type, msg);
	if (type != WIRE_VCTL_ITEM || wire_vctl_item_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	print_string(PRINT_ANY, "name", "%s", text_of(m.name, text, sizeof(text)));
	print_settings(&m);
	print_break();
	print_text("%s", m.leader ? "leads" : "follows");
	print_bool(PRINT_JSON, "leader", NULL, m.leader);
	if (m.has_leader_addr)
		print_addr(PRINT_ANY, "leader-addr", "  leader %s", &m.leader_addr);
	print_uint(PRINT_ANY, "term", "  term %s", m.term);
	print_uint(PRINT_ANY, "replicas", "  replicas %s", m.replicas);
	print_uint(PRINT_ANY, "voters", "  voters %s", m.voters);
	print_string(PRINT_ANY, "host", "  host %s", text_of(m.host, text, sizeof(text)));
	print_uint(PRINT_ANY, "running", "  running %s", m.running);
	print_break();
	print_uint(PRINT_ANY, "committed", "committed %s", m.committed);
	print_uint(PRINT_ANY, "applied", "  applied %s", m.applied);
	print_uint(PRINT_ANY, "snapshot", "  snapshot %s", m.snapshot);
	print_uint(PRINT_ANY, "requests", "  requests %s", m.requests);
	print_uint(PRINT_ANY, "answered", "  answered %s", m.answered);
	print_uint(PRINT_ANY, "reads", "  reads %s", m.reads);
	print_uint(PRINT_ANY, "skipped", "  skipped %s", m.skipped);
	print_uint(PRINT_ANY, "restarts", "  restarts %s", m.restarts);
	print_uint(PRINT_ANY, "diverged", "  diverged %s", m.diverged);
	print_uint(m.keys ? PRINT_ANY : PRINT_JSON, "idempotency_keys", "  idempotency-keys %s",
		   m.keys);
	print_uint(PRINT_JSON, "idempotency_bytes", NULL, m.key_bytes);
	print_bool(PRINT_JSON, "keyed", NULL, m.keyed);
	if (!m.keyed && m.service.len)
		print_text("%s", "  random-numbers predictable");
	if (m.has_revision)
		print_uint(PRINT_JSON, "revision", NULL, m.revision);
	print_string(m.fresh_entropy ? PRINT_ANY : PRINT_JSON, "entropy", "  entropy %s",
		     m.fresh_entropy ? "fresh" : "fixed");
	print_members(&m.members);
	print_machines("machines", &m.members, &m.leader_addr);
	if (ctx)
		print_placement(ctx);
	if (m.start_draws) {
		print_break();
		print_string(PRINT_ANY, "warning", "warning: %s", start_draws_warning);
	}
	if (m.has_responding)
		print_uint(PRINT_JSON, "responding", NULL, m.responding);
	if (m.has_outage) {
		print_break();
		print_string(PRINT_ANY, "outage", "calls fail: %s",
			     text_of(m.outage, text, sizeof(text)));
	}
	if (m.failure.len) {
		print_break();
		print_string(PRINT_ANY, "failure", "failure: %s",
			     text_of(m.failure, text, sizeof(text)));
	}
	print_close_object();
	print_nl();
	return 0;
}

int vnode_show_one(struct bytes name)
{
	struct vnode_info info = { 0 };

	return AGENT_REQUEST(AGENT_VNODED, deploy_describe, vnode_item, &info, .name = name,
			     .item = true);
}

static int name_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct names *names = ctx;
	struct wire_deploy_name m;
	void *larger;

	if (wire_deploy_name_decode(msg, &m))
		return -EPROTO;
	larger = reallocarray(names->v, names->n + 1, sizeof(*names->v));
	if (!larger)
		return -ENOMEM;
	names->v = larger;
	text_of(m.name, names->v[names->n++], sizeof(*names->v));
	return 0;
}

/* One that is down is listed too. */
static int show_listed(const char *name)
{
	struct vnode_info info = { 0 };
	struct client *c;
	int err, status = agent_open(AGENT_VNODED, &c);

	if (status != EXIT_OK)
		return status;
	err = vnode_describe_call(c, bytes_str(name), vnode_item, &info);
	if (!err || !*c->text)
		return agent_verdict(c, err);
	print_open_object(NULL);
	print_string(PRINT_ANY, "name", "%s", name);
	print_break();
	print_string(PRINT_ANY, "failure", "failure: %s", c->text);
	print_close_object();
	print_nl();
	return EXIT_OK;
}

static int show_all(void)
{
	struct names names = { 0 };
	int status = AGENT_REQUEST(AGENT_VNODED, deploy_list, name_item, &names);

	for (size_t i = 0; i < names.n && status == EXIT_OK; i++)
		status = show_listed(names.v[i]);
	free(names.v);
	return status;
}

int vnode_show(struct args *args)
{
	const char *name = args_next(args);
	int status = args_end(args);

	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	if (!name)
		status = AGENT_REQUEST(AGENT_VNODED, vctl_show, vnode_item, NULL);
	else
		status = strcmp(name, "all") ? vnode_show_one(bytes_str(name)) : show_all();
	print_close_array();
	return status;
}
