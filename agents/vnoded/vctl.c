// SPDX-License-Identifier: GPL-2.0-or-later
/* What xosctl and libxos ask. */
#include <vnoded/http/http.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/be.h>
#include <common/base/assert.h>
#include <common/daemon/health.h>
#include <common/daemon/log_ctl.h>
#include <common/env/level.h>
#include <common/wire/generated/control.h>
#include <common/wire/generated/hctl.h>
#include <vnode/lifecycle/registry.h>
#include <vnoded/service/service.h>
#include "reply_later.h"

/* The limit of vctl-item. */
#define FAILURE_MAX 256

static const char *host_state(const struct replica *r)
{
	return r->program ? program_state_name(r->program) :
			    vnode_host_name(vnode_host_state(r->core));
}

static struct bytes failure_of(const struct replica *r, const struct order_info *info)
{
	const char *text = r->program ? program_problem(r->program) : vnode_failure(r->core);

	text = repair_reason(info) ?: text;
	return bytes_of(text, strnlen(text, FAILURE_MAX));
}

void vctl_show_replica(struct control_client *client, uint32_t seq, const struct replica *r)
{
	const struct vnode_about *a = vnode_about(r->core);
	const struct vnode_stats *s = vnode_stats(r->core);
	struct order_member leader = { .tag = 0 };
	struct xos_addr members[ORDER_MEMBERS_MAX];
	struct order_info info;
	bool known = order_leader(r->group, &leader);
	char number[GROUP_DIGITS + 1];

	if (!a)
		a = &r->about;
	order_group_info(r->group, &info);
	for (uint32_t i = 0; i < info.members.n; i++)
		members[i] = info.members.v[i].addr;
	CONTROL_SAY(
		client, seq, vctl_item, .group = r->id,
		.name = bytes_str(*replica_name(r) ? replica_name(r) : group_format(r->id, number)),
		.service = bytes_str(a->path), .policy = a->policy,
		.scheduler = bytes_str(vsched_name(a->scheduler)),
		.leader = r->role == ORDER_LEADER, .leader_addr = leader.addr,
		.has_leader_addr = known, .term = info.term, .replicas = info.members.n,
		.voters = order_voters(&info.members), .responding = r->health.responding,
		.has_responding = r->health.responding != 0, .outage = bytes_str(r->health.reason),
		.has_outage = replica_outage(r) != NULL, .host = bytes_str(host_state(r)),
		.running = vnode_running(r->core), .committed = info.commit,
		.applied = info.applied, .snapshot = info.snapshot, .requests = s->requests,
		.answered = s->answered, .reads = s->reads, .skipped = s->skipped,
		.restarts = r->program ? program_starts(r->program) : s->restarts,
		.diverged = s->diverged, .keyed = vnode_keyed(r->core),
		.revision = vnode_revision(r->core), .has_revision = true,
		.fresh_entropy = a->fresh_entropy, .start_draws = vnode_start_draws(r->core),
		.keys = info.keys, .has_keys = true, .key_bytes = info.key_bytes,
		.has_key_bytes = true, .failure = failure_of(r, &info),
		.members = { .v = members, .n = info.members.n });
}

static void show(struct vnoded *d, struct control_client *client, const struct wire_vctl_show *m)
{
	struct replica *r;

	cds_list_for_each_entry(r, &d->replicas, node)
		vctl_show_replica(client, m->seq, r);
	control_done(client, m->seq, 0, NULL);
}

/* Who changed what, for the log. */
static void audit(struct vnoded *d, struct control_client *client, const char *what,
		  struct bytes name)
{
	control_audit(env_uv_env(d->agent.env), client, what, name, true);
}

struct replica *vctl_replica(struct vnoded *d, struct control_client *client, uint32_t seq,
			     struct bytes name)
{
	struct replica *r = replica_by_name(d, name);

	if (!d->store)
		control_done(client, seq, -EIO, "%s", health_get(HEALTH_vnode_storage)->text);
	else if (!r && replica_unnamed(d))
		control_done(client, seq, -EAGAIN,
			     "no replica of that virtual node is here yet: try again");
	else if (!r)
		control_done(client, seq, -ENOENT, "no replica of that virtual node is here");
	return r;
}

static struct replica *service_replica(struct vnoded *d, struct control_client *client,
				       uint32_t seq, struct bytes name)
{
	struct replica *r = vctl_replica(d, client, seq, name);

	if (!r || !r->program)
		return r;
	control_done(client, seq, -ENOEXEC, PROGRAM_NOT_A_SERVICE);
	return NULL;
}

void vctl_call_named(struct vnoded *d, struct control_client *client, uint32_t seq,
		     struct bytes name, struct call_request *q)
{
	struct replica *r = replica_by_name(d, name);

	if (!r && place_uncertain(d, name) && !vctl_replica(d, client, seq, name))
		return;
	if (r)
		q->group = r->id;
	else
		q->name = name;
	call_from_client(d, client, seq, q);
}

/*
 * The key of @user, as HTTP derives it. Without its text, which is too long or was left out by an
 * older client, the key is still separate from those of other users.
 */
static uint64_t key_of_user(struct bytes user, const struct wire_vctl_call *m)
{
	uint8_t hash[sizeof(m->session)];

	be64_store(hash, m->session);
	return order_key(user, m->has_key ? m->key : bytes_of(hash, sizeof(hash)));
}

static void call(struct vnoded *d, struct control_client *client, const struct wire_vctl_call *m)
{
	struct call_request q = { .kind = CALL_REQUEST,
				  .session = m->has_session ? m->session : 0,
				  .number = m->has_number ? m->number : 0,
				  .operation = m->operation,
				  .args = m->args };
	const struct bytes user = bytes_str(control_client_user(client)->name);

	if (q.session & ORDER_KEY) {
		q.caller = order_caller(user);
		if (control_client_mapped(client))
			q.session = key_of_user(user, m);
	} else if (q.session) {
		q.owner = order_owner(user);
	}
	vctl_call_named(d, client, m->seq, m->name, &q);
}

static void read_only(struct vnoded *d, struct control_client *client,
		      const struct wire_vctl_read *m)
{
	struct call_request q = { .kind = CALL_READ, .operation = m->operation, .args = m->args };

	vctl_call_named(d, client, m->seq, m->name, &q);
}

static void session(struct vnoded *d, struct control_client *client,
		    const struct wire_vctl_session *m)
{
	const struct bytes user = bytes_str(control_client_user(client)->name);
	struct call_request q = { .kind = CALL_SESSION, .owner = order_owner(user) };

	vctl_call_named(d, client, m->seq, m->name, &q);
}

/* @fresh: the new entropy, or NULL to keep it. */
static void change(struct vnoded *d, struct control_client *client,
		   const struct wire_vctl_switch *m, const bool *fresh)
{
	struct replica *r = service_replica(d, client, m->seq, m->name);
	const struct vnode_about *a = r ? vnode_about(r->core) : NULL;
	struct call_request q = { .kind = CALL_ENTRY };
	struct wire_vn_switch entry = { .policy = 0 };
	const char *obstacle;
	uint8_t room[256];
	struct buf b = buf_of(room, sizeof(room));

	if (!r)
		return;
	audit(d, client, "switch virtual node", m->name);
	if (!a || (m->has_scheduler && m->scheduler >= VSCHED_COUNT)) {
		control_done(client, m->seq, a ? -EINVAL : -EAGAIN,
			     a ? "the scheduler is not known" : "it has no leader yet: try again");
		return;
	}
	entry.policy = m->has_policy ? m->policy : a->policy;
	entry.scheduler = m->has_scheduler ? m->scheduler : a->scheduler;
	if (feature_level_reached(vnoded_env(d), FEATURE_LEVEL_0_5)) {
		entry.keeps_policy = !m->has_policy;
		entry.keeps_scheduler = !m->has_scheduler;
	}
	entry.has_fresh_entropy = fresh != NULL;
	entry.fresh_entropy = fresh && *fresh;
	obstacle = vnode_switch_obstacle(r->core, &entry);
	if (obstacle) {
		control_done(client, m->seq, -EINVAL, "%s", obstacle);
		return;
	}
	xassert(!wire_vn_switch_encode(&entry, &b));
	q.group = r->id;
	q.args = buf_bytes(&b);
	call_from_client(d, client, m->seq, &q);
}

static void switch_policy(struct vnoded *d, struct control_client *client,
			  const struct wire_vctl_switch *m)
{
	change(d, client, m, NULL);
}

static void entropy(struct vnoded *d, struct control_client *client,
		    const struct wire_vctl_entropy *m)
{
	change(d, client, &(struct wire_vctl_switch){ .seq = m->seq, .name = m->name }, &m->fresh);
}

/* Declare the request withheld. The leader then skips it if it fails once more. */
static void skip(struct vnoded *d, struct control_client *client, const struct wire_vctl_skip *m)
{
	struct wire_vn_done entry = { .withheld = { .v = &m->index, .n = 1 } };
	struct replica *r = service_replica(d, client, m->seq, m->name);
	struct call_request q = { .kind = CALL_ENTRY };
	uint8_t room[128];
	struct buf b = buf_of(room, sizeof(room));
	int err;

	if (!r)
		return;
	if (vnode_diverged(r->core)) {
		control_done(client, m->seq, -ENOTRECOVERABLE,
			     "nothing is skipped, because the replica has %s",
			     vnode_failure(r->core));
		return;
	}
	err = vnode_may_withhold(r->core, m->index);
	if (err) {
		control_done(client, m->seq, err,
			     err == -EPERM ?
				     "request %llu was acknowledged and is never skipped" :
				     "there is no open request %llu; see 'xosctl vnode show all'",
			     (unsigned long long)m->index);
		return;
	}
	audit(d, client, "allow skipping a request of virtual node", m->name);
	xassert(!wire_vn_done_encode(&entry, &b));
	q.group = r->id;
	q.args = buf_bytes(&b);
	call_from_client(d, client, m->seq, &q);
}

static void resume(struct vnoded *d, struct control_client *client,
		   const struct wire_vctl_resume *m)
{
	struct replica *r = service_replica(d, client, m->seq, m->name);

	if (!r)
		return;
	audit(d, client, "resume virtual node", m->name);
	resume_from_client(r, client, m->seq);
}

static void upgrade(struct vnoded *d, struct control_client *client,
		    const struct wire_vctl_upgrade *m)
{
	struct replica *r = service_replica(d, client, m->seq, m->name);

	if (!r)
		return;
	audit(d, client, "upgrade virtual node", m->name);
	upgrade_from_client(r, client, m);
}

static void advise_about(struct vnoded *d, struct control_client *client,
			 const struct wire_vctl_advise *m)
{
	struct replica *r = service_replica(d, client, m->seq, m->name);

	if (r)
		advise_client(r, client, m->seq);
}

static void replicas(struct vnoded *d, struct control_client *client,
		     const struct wire_vctl_replica *m)
{
	struct replica *r = vctl_replica(d, client, m->seq, m->name);
	struct call_request q = { .kind = CALL_CHANGE };
	struct wire_vn_change change = { .add = m->add,
					 .has_add = m->has_add,
					 .remove = m->remove,
					 .has_remove = m->has_remove };
	uint8_t room[128];
	struct buf b = buf_of(room, sizeof(room));
	struct listing l;

	if (!r)
		return;
	if (m->has_add != m->has_remove && registry_of(r, &l) && l.replicas) {
		control_done(
			client, m->seq, -EINVAL,
			"the grid keeps it at %u replicas; use 'xosctl vnode place %s replicas N'",
			l.replicas, l.name);
		return;
	}
	if (m->has_add && m->has_remove && xos_addr_eq(&m->add, &m->remove)) {
		control_done(client, m->seq, -EINVAL, "the new node is the old one");
		return;
	}
	audit(d, client, "change the replicas of virtual node", m->name);
	xassert(!wire_vn_change_encode(&change, &b));
	q.group = r->id;
	q.args = buf_bytes(&b);
	call_from_client(d, client, m->seq, &q);
}

static void create(struct vnoded *d, struct control_client *client,
		   const struct wire_vctl_create *m)
{
	audit(d, client, "create virtual node", m->about.name);
	create_from_client(d, client, m, NULL);
}

/*
 * A replica that has not heard yet what it is, or that cannot be opened, is called by the number
 * of its group. No other one is: rights are for names.
 */
static uint64_t group_of(struct bytes name)
{
	char text[GROUP_DIGITS + 1] = "";

	if (name.len != GROUP_DIGITS)
		return 0;
	memcpy(text, name.data, name.len);
	return strspn(text, "0123456789abcdef") == name.len ? strtoull(text, NULL, 16) : 0;
}

static bool is_last_replica(const struct replica *r)
{
	struct order_info info;

	order_group_info(r->group, &info);
	return r->role == ORDER_LEADER && info.members.n == 1;
}

static void forget(struct vnoded *d, struct control_client *client,
		   const struct wire_vctl_delete *m)
{
	struct replica *r = replica_by_name(d, m->name);
	uint64_t group = r ? 0 : group_of(m->name);
	struct listing l;

	if (group)
		r = replica_by_id(d, group);
	if ((group && r && *replica_name(r)) ||
	    (!r && (!group || m->everywhere || replica_drop(d, group) != ORDER_OK))) {
		control_done(client, m->seq, -ENOENT, "no replica of that virtual node is here");
		return;
	}
	if (r && m->has_group && m->group != r->id) {
		control_done(client, m->seq, -EIDRM, VNODED_REPLACED);
		return;
	}
	if (r && r->program && m->has_version &&
	    volume_state(program_volume(r->program))->config.version > m->version) {
		control_done(client, m->seq, -EBUSY,
			     "another command has changed the program meanwhile, so it is kept");
		return;
	}
	audit(d, client,
	      m->everywhere ? "delete virtual node" : "delete the replica of virtual node",
	      m->name);
	if (r && (m->everywhere || is_last_replica(r))) {
		delete_from_client(r, client, m);
		return;
	}
	if (!r || !registry_of(r, &l) || !l.replicas)
		repair_forbid(d, r ? r->id : group);
	if (r)
		replica_close(r, true);
	reply_later(d, client, m->seq, m->name, NULL);
}

static void backup(struct vnoded *d, struct control_client *client,
		   const struct wire_vctl_backup *m)
{
	struct replica *r = service_replica(d, client, m->seq, m->name);

	if (!r)
		return;
	if (m->fresh && !m->number)
		audit(d, client, "back up virtual node", m->name);
	backup_from_client(r, client, m);
}

static void restore(struct vnoded *d, struct control_client *client,
		    const struct wire_vctl_restore *m)
{
	audit(d, client, "restore virtual node", m->name);
	restore_from_client(d, client, m);
}

/* Sums over all replicas here. */
static void counters_replicas(struct vnoded *d, const struct counter_sink *to)
{
	struct vnode_stats sum = { 0 };
	uint64_t dropped = 0;
	struct replica *r;

	cds_list_for_each_entry(r, &d->replicas, node) {
		const struct vnode_stats *s = vnode_stats(r->core);

#define ADD(field, name, help) (sum.field += s->field)
		VNODE_COUNTERS(ADD);
#undef ADD
		dropped += r->host.output.dropped;
	}
	COUNTERS_REPORT(to, VNODE_COUNTERS, &sum);
	counter_report(to, "output_dropped",
		       "Lines of service output that were dropped at the rate limit.", dropped);
}

void vnoded_counters(struct vnoded *d, const struct counter_sink *to)
{
	COUNTERS_REPORT(to, ORDER_COUNTERS, order_stats(d->order));
	COUNTERS_REPORT(to, VNODED_COUNTERS, d);
	counters_replicas(d, to);
	COUNTERS_REPORT(to, PROGRAM_COUNTERS, &d->programs.stats);
	COUNTERS_REPORT(to, PROGRAM_RUNNER_COUNTERS, &d->programs.stats.runner);
	COUNTERS_REPORT(to, VOLUME_COUNTERS, &d->programs.volumes);
	if (d->http)
		COUNTERS_REPORT(to, HTTP_COUNTERS, &d->http->counters);
}

struct counters_request {
	struct control_client *client;
	uint32_t seq;
};

static void send_counter(void *ctx, const char *name, const char *help, uint64_t value)
{
	const struct counters_request *r = ctx;

	CONTROL_SAY(r->client, r->seq, ctl_counter, .name = bytes_str(name), .value = value);
}

static void counters(struct vnoded *d, struct control_client *client,
		     const struct wire_ctl_counters *m)
{
	struct counters_request request = { client, m->seq };

	vnoded_counters(d, &(struct counter_sink){ send_counter, &request });
	control_done(client, m->seq, 0, NULL);
}

void vctl_closed(void *ctx, struct control_client *client)
{
	calls_of_client_end(ctx, client);
	monitors_of_client_end(ctx, client);
	restores_of_client_end(ctx, client);
}

static void monitor(struct vnoded *d, struct control_client *client,
		    const struct wire_ctl_monitor *m)
{
	monitor_from_client(d, client, m->seq);
}

static void levels_show(struct vnoded *d, struct control_client *client,
			const struct wire_ctl_log_show *m)
{
	log_ctl_show(vnoded_env(d), client, m->seq);
}

static void level_set(struct vnoded *d, struct control_client *client,
		      const struct wire_ctl_log_set *m)
{
	log_ctl_set(vnoded_env(d), client, m);
}

/* For requests that a user may send to another agent: the error is not about permissions. */
static void unsupported(struct vnoded *d, struct control_client *client, struct bytes msg)
{
	dispatch_unsupported(&d->dispatcher, client, msg);
}

/* clang-format off */
#define REQUESTS(ROW, RAW)                                                                         \
	ROW(vctl_call, ALLOW_USERS, VCTL_HERE, call, .name = m->name)                              \
	ROW(vctl_read, ALLOW_USERS, VCTL_HERE, read_only, .name = m->name)                         \
	ROW(vctl_session, ALLOW_USERS, VCTL_HERE, session, .name = m->name)                        \
	ROW(vctl_show, ALLOW_ALL, VCTL_HERE, show)                                                 \
	ROW(ctl_counters, ALLOW_ALL, VCTL_HERE, counters)                                          \
	RAW(hctl_status, ALLOW_ALL, VCTL_HERE, unsupported)                                        \
	ROW(ctl_monitor, ALLOW_OPERATORS, VCTL_HERE, monitor)                                      \
	ROW(ctl_log_show, ALLOW_OPERATORS, VCTL_HERE, levels_show)                                 \
	ROW(deploy_list, ALLOW_OPERATORS, VCTL_HERE, lifecycle_list)                               \
	ROW(deploy_list_deleted, ALLOW_OPERATORS, VCTL_HERE, lifecycle_list_deleted)               \
	ROW(vctl_advise, ALLOW_OPERATORS, VCTL_REPLICA, advise_about, .name = m->name)             \
	ROW(vctl_restore_chunk, ALLOW_BY_HANDLER, VCTL_HERE, restore_chunk_from_client)            \
	ROW(vctl_restore_end, ALLOW_OPERATORS, VCTL_HERE, restore_end_from_client)                 \
	ROW(vctl_restore, ALLOW_BY_RULE, VCTL_HERE, restore, .name = m->name)                      \
	ROW(vctl_create, ALLOW_BY_RULE, VCTL_HERE, create, .name = m->about.name)                  \
	ROW(deploy_create, ALLOW_BY_RULE, VCTL_HERE, service_deploy, .name = m->about.name)        \
	ROW(deploy_import, ALLOW_BY_RULE, VCTL_HERE, service_import, .name = m->name)              \
	ROW(deploy_undelete, ALLOW_BY_RULE, VCTL_HERE, lifecycle_undelete, .name = m->name)        \
	ROW(deploy_place, ALLOW_BY_RULE, VCTL_REPLICA, lifecycle_place, .name = m->name,           \
	    .audit = "place virtual node")                                                         \
	ROW(vctl_switch, ALLOW_BY_RULE, VCTL_CURRENT_LEADER, switch_policy, .name = m->name,       \
	    .audit = "switch virtual node")                                                        \
	ROW(vctl_entropy, ALLOW_BY_RULE, VCTL_CURRENT_LEADER, entropy, .name = m->name,            \
	    .audit = "switch virtual node")                                                        \
	ROW(vctl_upgrade, ALLOW_BY_RULE, VCTL_CURRENT_REPLICA, upgrade, .name = m->name,           \
	    .audit = "upgrade virtual node")                                                       \
	ROW(vctl_replica, ALLOW_BY_RULE, VCTL_REPLICA, replicas, .name = m->name,                  \
	    .audit = "change the replicas of virtual node")                                        \
	ROW(vctl_resume, ALLOW_BY_RULE, VCTL_REPLICA, resume, .name = m->name,                     \
	    .audit = "resume virtual node")                                                        \
	ROW(vctl_skip, ALLOW_BY_RULE, VCTL_REPLICA, skip, .name = m->name,                         \
	    .audit = "allow skipping a request of virtual node")                                   \
	ROW(vctl_delete, ALLOW_BY_RULE, VCTL_REPLICA, forget, .name = m->name,                     \
	    .here = !m->everywhere, .audit = "delete virtual node")                                \
	ROW(deploy_describe, ALLOW_BY_RULE, VCTL_LEADER, lifecycle_describe, .name = m->name,      \
	    .exempt = !m->about)                                                                   \
	/* An operator may read the replicas of this machine without a permission. */              \
	ROW(vctl_backup, ALLOW_BY_RULE, VCTL_AT, backup, .name = m->name, .at = m->at,             \
	    .here = !m->has_at, .exempt = !m->has_at,                                              \
	    .audit = m->fresh && !m->here ? "back up virtual node" : NULL)                         \
	ROW(deploy_download, ALLOW_BY_RULE, VCTL_AT, service_download, .name = m->name,            \
	    .at = m->at, .here = !m->has_at, .exempt = !m->has_at)                                 \
	ROW(deploy_data, ALLOW_BY_HANDLER, VCTL_HERE, service_upload)                              \
	ROW(prog_request, ALLOW_BY_HANDLER, VCTL_HERE, programs_control)                           \
	ROW(ctl_log_set, ALLOW_ADMINS_AUDITED, VCTL_HERE, level_set, .audit = "set a log level")
/* clang-format on */

DISPATCH_ROWS(rows, REQUESTS);

const struct dispatch_table vctl_table = {
	.agent = "vnoded", .rows = rows, .right = "place", .enqueue = forward_request
};
