// SPDX-License-Identifier: GPL-2.0-or-later
/* The control requests that bring a service file into the grid and create a virtual node of it. */
#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <vnode/lifecycle/selection.h>
#include <vnoded/reply_later.h>

#include "files.h"
#include "service.h"

/* Selections after which a member that does not respond fails the deployment. */
#define ATTEMPTS_MAX 3

struct deployment {
	struct vnoded *d;
	struct control_client *client;
	struct wire_vctl_create request;
	struct vnode_about about;
	uint8_t claim[WIRE_DEPLOY_CREATE_CLAIM_LEN_MAX];
	struct selection selection;
	struct create_placement placement;
	uint32_t attempts;
};

static void file_done(struct vnoded *d, struct control_client *client, uint32_t seq,
		      struct bytes file, int err)
{
	if (err)
		control_done(client, seq, err, "%s", files_explain(d, file, err));
	else
		control_done(client, seq, 0, NULL);
}

static void deployment_end(void *ctx, bool again)
{
	struct deployment *x = ctx;

	if (again) {
		env_log(vnoded_env(x->d), ENV_INFO, ENV_SUB_MAIN,
			"%s: a selected machine was drained or does not respond; selecting again",
			x->selection.listing.name);
		selection_resume(&x->selection);
		return;
	}
	control_client_put(x->client);
	free(x);
}

static void selected(void *ctx, int err, const char *why)
{
	struct deployment *x = ctx;
	const struct listing *l = &x->selection.listing;
	struct xos_addr members[WIRE_VN_MEMBERS_MAX];

	if (!err && control_client_open(x->client)) {
		for (uint32_t i = 0; i < l->n; i++)
			members[i] = l->members[i].addr;
		x->request.members = (struct wire_addr_list){ .v = members, .n = l->n };
		x->placement = (struct create_placement){ .listing = l,
							  .last = ++x->attempts >= ATTEMPTS_MAX,
							  .end = deployment_end,
							  .ctx = x };
		create_from_client(x->d, x->client, &x->request, &x->placement);
		return;
	}
	/* The machines may lack only the ports and the memory that the existing one has. */
	if (err == -ENOSPC && place_registered(x->d, bytes_str(l->name)))
		control_done(x->client, x->request.seq, -EEXIST,
			     "a virtual node of that name exists already; also, %s", why);
	else if (err)
		control_done(x->client, x->request.seq, err, "%s", why);
	deployment_end(x, false);
}

void service_deploy(struct vnoded *d, struct control_client *client,
		    const struct wire_deploy_create *m)
{
	int err = files_prepare(d, m->about.path, NULL);
	struct deployment *x;
	struct listing *l;

	if (err) {
		file_done(d, client, m->seq, m->about.path, err);
		return;
	}
	control_audit(vnoded_env(d), client, "deploy virtual node", m->about.name, true);
	x = calloc(1, sizeof(*x));
	xassert(x);
	x->d = d;
	x->client = control_client_get(client);
	x->request =
		(struct wire_vctl_create){ .seq = m->seq, .wait_ms = m->wait_ms, .report = true };
	vnode_about_read(&m->about, &x->about);
	vnode_about_write(&x->about, &x->request.about);
	l = &x->selection.listing;
	string_set(l->name, sizeof(l->name), m->about.name);
	string_set(l->where, sizeof(l->where), m->where);
	l->replicas = m->replicas;
	for (size_t pos = 0; l->n < WIRE_VN_MEMBERS_MAX &&
			     wire_addr_list_next(&m->prefer, &pos, &l->members[l->n].addr);)
		l->n++;
	x->selection.file = x->request.about.path;
	if (m->claim.len)
		x->selection.claim =
			bytes_of(memcpy(x->claim, m->claim.data, m->claim.len), m->claim.len);
	x->selection.done = selected;
	x->selection.ctx = x;
	selection_start(d, &x->selection);
}

static void uploaded(struct vnoded *d, struct control_client *client, uint32_t seq,
		     struct bytes file)
{
	file_done(d, client, seq, file, files_result(d, file));
}

/* A service runs as the agents' user on other machines, so operators cannot bring their own. */
void service_upload(struct vnoded *d, struct control_client *client,
		    const struct wire_deploy_data *m)
{
	bool admin = control_client_admin(client);
	int err = files_prepare(d, m->part.file, NULL);

	if (err == -EINPROGRESS) {
		reply_later(d, client, m->seq, m->part.file, uploaded);
		return;
	}
	if (err && (!admin || !m->part.offset))
		control_audit(vnoded_env(d), client, "upload service", m->part.file, admin);
	if (err && !admin) {
		control_done(
			client, m->seq, -EPERM,
			"only root and the agents' user may deploy new code; operators may use the services in %s",
			d->config.services);
		return;
	}
	if (err)
		err = files_write(d, &m->part);
	if (files_committing(d, m->part.file))
		reply_later(d, client, m->seq, m->part.file, uploaded);
	else
		file_done(d, client, m->seq, m->part.file, err == -EINPROGRESS ? 0 : err);
}

static void imported(struct vnoded *d, struct control_client *client, uint32_t seq,
		     struct bytes file)
{
	int err = files_result(d, file);

	if (!err)
		CONTROL_SAY(client, seq, deploy_data, .part = { .file = file });
	file_done(d, client, seq, file, err);
}

void service_import(struct vnoded *d, struct control_client *client,
		    const struct wire_deploy_import *m)
{
	char name[FILE_NAME_SIZE];
	int err = files_import(d, m->file, name);

	if (err == -EINPROGRESS)
		reply_later(d, client, m->seq, bytes_str(name), imported);
	else if (!err)
		imported(d, client, m->seq, bytes_str(name));
	else
		file_done(d, client, m->seq, m->file, err);
}

void service_download(struct vnoded *d, struct control_client *client,
		      const struct wire_deploy_download *m)
{
	struct wire_deploy_part part = { .file = m->file, .offset = m->offset };
	struct replica *r = vctl_replica(d, client, m->seq, m->name);
	int err;

	if (!r)
		return;
	if (!service_uses(r, m->file)) {
		control_done(client, m->seq, -EAGAIN,
			     "the service was upgraded meanwhile; try again");
		return;
	}
	err = files_read(d, &part);
	if (!err)
		CONTROL_SAY(client, m->seq, deploy_data, .part = part);
	file_done(d, client, m->seq, m->file, err);
}
