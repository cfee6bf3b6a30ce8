// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * vnoded: virtual nodes. It keeps a replica of the log of each virtual node that
 * this machine takes part in, and runs the service in a process of its own.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/daemon/fatal.h>
#include <common/daemon/log.h>
#include <common/daemon/recovery.h>
#include <common/daemon/upgrade/releases.h>
#include <grid/agent/service.h>
#include <grid/users/migrate/open_calls.h>
#include <grid/users/users.h>

#include <vnode/lifecycle/trash.h>
#include <vnode/program/gateway/relay.h>
#include <vnoded/http/http.h>
#include <vnoded/recover.h>
#include <vnoded/service/files.h>
#include <vnoded/settings.h>

/* Before all else: it inherits what there is. */
static int setup_keeper(struct vnoded *d)
{
	const struct keeper_config c = { .program = d->config.host,
					 .services = d->config.services,
					 .deployed = d->files_dir,
					 .user = d->config.agent.user };
	char reason[KEEPER_REASON_MAX];
	int err = keeper_begin(&d->keeper, &c, reason);

	if (err)
		return agent_fail("service spawner", *reason ? reason : strerror(-err));
	if (*reason)
		log_say(ENV_WARN,
			"services are not confined and can read the files of this agent's user: %s",
			reason);
	return 0;
}

static int setup_identity(struct vnoded *d)
{
	const int caps[] = { -1 };
	struct agent *a = &d->agent;

	programs_prepare(d);
	return agent_as_root(a) || agent_become(a, caps) || agent_identify(a, &grid_follower) ? -1 :
												0;
}

static void recv_message(void *ctx, const struct env_peer *from, enum env_channel channel,
			 struct bytes msg)
{
	union {
		struct wire_vn_call call;
		struct wire_vn_answer answer;
		struct wire_vn_check check;
	} m;
	struct wire_header h;
	struct vnoded *d = ctx;

	if (!d->detector || wire_header_decode(msg, &h) || detector_recv(d, from, &h) ||
	    order_recv(d->order, from, &h) || channel != ENV_STREAM || create_recv(d, from, &h) ||
	    member_recv(d, from, &h) || place_recv(d, from, &h) || delete_recv(d, from, &h) ||
	    call_part_recv(d, from, &h) || repairs_recv(d, from, &h) ||
	    programs_recv(d, from, &h) || lifecycle_recv(d, from, &h))
		return;
	if (h.type == WIRE_VN_CALL && !wire_vn_call_body_decode(&h, &m.call))
		call_from_peer(d, from, &m.call);
	else if (h.type == WIRE_VN_ANSWER && !wire_vn_answer_body_decode(&h, &m.answer) &&
		 !nested_denied(d, &m.answer))
		call_answered(d, &m.answer);
	else if (h.type == WIRE_VN_CHECK && !wire_vn_check_body_decode(&h, &m.check))
		call_check(d, from, &m.check);
}

static int setup_replicas(struct vnoded *d)
{
	uint64_t id = 0;
	int err;

	env_uv_recv(d->agent.env, recv_message, d);
	while ((id = order_group_next(d->order, id))) {
		if (!trash_find(d, id))
			replica_open(d, id);
	}
	repairs_begin(d);
	err = detector_begin(d);
	return err ? agent_fail_errno("failure detector", err) : 0;
}

static void control_request(void *ctx, struct control_client *client, uint16_t type,
			    struct bytes msg, int fd)
{
	dispatch_request(&((struct vnoded *)ctx)->dispatcher, client, type, msg, fd);
}

static int setup_control(struct vnoded *d)
{
	struct control_config c = { .path = d->control_path,
				    .gid = privs_socket_group(d->config.agent.group),
				    .accounts = users_accounts(d->agent.users),
				    .request = control_request,
				    .closed = vctl_closed,
				    .ctx = d };
	int err;

	dispatcher_init(&d->dispatcher, &vctl_table, d->agent.env, d->config.agent.run_dir, d);
	snprintf(d->control_path, sizeof(d->control_path), "%s/vnoded.sock",
		 d->config.agent.run_dir);
	err = control_server_create(d->agent.env, &c, &d->control);
	return err ? agent_fail_errno(d->control_path, err) : 0;
}

/* Without the keeper there are no hosts any more: begin anew. */
static void keeper_ready(void *ctx, int events)
{
	struct vnoded *d = ctx;

	if (!keeper_gone(&d->keeper))
		return;
	log_say(ENV_ERR, "the process that starts services (vnoded-keeper) died; stopping");
	env_uv_poll_del(d->keeper_watch);
	d->keeper_watch = NULL;
	env_uv_stop(d->agent.env, 1);
}

static int setup_keeper_watch(struct vnoded *d)
{
	int err = env_uv_poll_add(d->agent.env, d->keeper.fd, ENV_UV_READ, keeper_ready, d,
				  &d->keeper_watch);

	return err ? agent_fail_errno("service spawner", err) : 0;
}

static void teardown(struct vnoded *d)
{
	relay_close(d);
	http_server_destroy(d->http);
	repairs_end(d);
	detector_end(d);
	nested_end_all(d);
	calls_end(d, 0);
	places_end(d);
	creates_end(d);
	storage_close(d);
	lifecycle_end(d);
	dispatcher_exit(&d->dispatcher);
	control_server_destroy(d->control);
	if (d->keeper_watch)
		env_uv_poll_del(d->keeper_watch);
	if (d->agent.env)
		env_uv_async_del(d->wake);
	agent_end(&d->agent);
	keeper_end(&d->keeper);
}

/* Return: the exit status. */
static int run(struct vnoded *d)
{
	if (agent_begin(&d->agent, &d->config.agent, VNODED_PROGRAM) ||
	    releases_check(&d->agent, NULL, 0) || migrate_open_calls(&d->agent) ||
	    files_make_directory(d) || setup_keeper(d) || setup_identity(d) ||
	    recovery_check(&d->agent, d->config.recover) || agent_network(&d->agent, 0, 0) ||
	    setup_keeper_watch(d) || storage_begin(d))
		return 1;
	if (d->config.recover)
		return recover_groups(d);
	if (lifecycle_begin(d) || setup_replicas(d) || setup_control(d) || relay_open(d) ||
	    vnoded_settings_start(d) || agent_signals(&d->agent, agent_reload, &d->agent) ||
	    agent_sandbox())
		return 1;
	log_say(ENV_INFO, VNODED_PROGRAM ", grid %s", d->config.agent.grid);
	return agent_run(&d->agent) ?: shutdown_snapshots(d);
}

int main(int argc, char **argv)
{
	struct vnoded *d = calloc(1, sizeof(*d));
	int status;

	fatal_watch_agent("vnoded");
	if (!d)
		return 1;
	CDS_INIT_LIST_HEAD(&d->replicas);
	CDS_INIT_LIST_HEAD(&d->nested);
	CDS_INIT_LIST_HEAD(&d->places);
	CDS_INIT_LIST_HEAD(&d->calls);
	CDS_INIT_LIST_HEAD(&d->creates);
	status = vnoded_config_args(argc, argv, &d->config);
	if (status >= 0) {
		free(d);
		return status;
	}
	status = run(d);
	teardown(d);
	free(d);
	return status;
}
