// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests of xosctl. All are idempotent, and travel to the leader as calls. */
#include "program_impl.h"

#include <common/base/assert.h>
#include <common/base/crc32c.h>

#include "gateway/gateway.h"
#include "spec_rules.h"

static const struct wire_vn_answer done = { .result = WIRE_VN_RESULT_OK };
static const struct wire_vn_answer busy = { .result = WIRE_VN_RESULT_BUSY };

static struct wire_vn_answer reply(const struct wire_msg *type, const void *m)
{
	static uint8_t memory[WIRE_VH_REPLY_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	int err = wire_encode(type, m, &b);

	xassert(!err);
	return (struct wire_vn_answer){ .data = buf_bytes(&b) };
}

static struct wire_vn_answer refuse(int error, const char *why)
{
	return (struct wire_vn_answer){ .error = (uint32_t)error, .data = bytes_str(why) };
}

static struct wire_vn_answer status(struct program *p)
{
	struct xos_addr current[ORDER_MEMBERS_MAX], lagging[ORDER_MEMBERS_MAX];
	const struct volume_state *volume = volume_state(p->volume);
	struct wire_prog_status m = {
		.group = p->replica->id,
		.node = env_uv_self(p->d->agent.env)->addr,
		.term = volume->term,
		.state = p->supervisor.state,
		.state_ms = (env_now(p->env) - p->supervisor.since_ns) / ENV_MS,
		.version = volume->config.version,
		.started = instance_outdated(p) ? 0 : p->version,
		.secrets = p->instance.secrets,
		.has_secrets = true,
		.spec = volume->config.meta,
		.size = volume->config.size,
		.available = p->instance.available,
		.has_available = p->instance.available != UINT64_MAX,
		.failures = p->supervisor.failures,
		.problem = bytes_str(program_problem(p)),
		.port_taken = !gateway_listening(p->gateway) && !p->readiness.link.poll,
		.upgraded = true,
		.syncs = p->syncs,
		.current.v = current,
		.lagging.v = lagging,
	};
	struct order_info info;

	order_group_info(p->replica->group, &info);
	for (uint32_t i = 0; i < info.members.n && info.role == ORDER_LEADER; i++) {
		if (program_member_current(&info, i))
			current[m.current.n++] = info.members.v[i].addr;
		else
			lagging[m.lagging.n++] = info.members.v[i].addr;
	}
	m.leaderless = !info.leader;
	return reply(&wire_prog_status_msg, &m);
}

static struct wire_vn_answer load(struct program *p, struct wire_prog_load *m)
{
	struct wire_vol_change change;
	int err = m->changes.len ? 0 : volume_flush(p->volume, m->term);

	if (volume_state(p->volume)->config.version)
		return refuse(EEXIST, "the volume is in use");
	/* The age of an empty volume shows "xosctl apply" whether a command still fills it. */
	p->supervisor.since_ns = env_now(p->env);
	while (m->changes.len && !err)
		err = volume_change_next(&m->changes, &change) ?
			      volume_write(p->volume, m->term, &change) :
			      -EINVAL;
	if (err == -EAGAIN)
		return busy;
	return err ? refuse(-err,
			    err == -ESTALE ? "the leader has changed" : "invalid block range") :
		     done;
}

static struct wire_vn_answer store_image(struct program *p, struct wire_prog_store *m)
{
	int err = annex_store(&p->annex, p->volume, m, env_now(p->env));

	if (!p->version)
		p->supervisor.since_ns = env_now(p->env);
	m->data.len = 0;
	p->d->programs.stats.images_full += err == -EFBIG;
	if (err == -EAGAIN)
		return busy;
	if (err == -EBUSY)
		return refuse(EBUSY, "another command is storing an image for it; try again");
	if (err)
		return refuse(-err, err == -EFBIG ?
					    "the image is too large" :
					    "the upload of the image was interrupted; try again");
	return reply(&wire_prog_store_msg, m);
}

/* An xosctl of the previous release sends a definition in its format. */
static const char *fault_of(const struct program *p, struct wire_prog_spec spec)
{
	spec_migrate(&spec);
	return spec_fault(&spec, p->spec.command.len || p->spec.image.len ? &p->spec : NULL);
}

/* The call is repeated until the entry is applied. */
static struct wire_vn_answer configure(struct program *p, const struct wire_vol_config *m)
{
	const struct wire_vol_config *now = &volume_state(p->volume)->config;
	const char *why = "the size or the program's specification is invalid";
	struct wire_prog_spec spec;
	const char *obstacle;
	int err;

	if (!volume_state(p->volume)->term)
		return busy;
	if (m->version == now->version && m->size == now->size && bytes_eq(m->meta, now->meta))
		return done;
	/* The trial of this version may have ended between two calls. */
	if (m->version + 1 == p->version && p->spec.has_tried &&
	    p->spec.tried == crc32c(0, m->meta.data, m->meta.len))
		return done;
	if (env_now(p->env) < p->deleting_until_ns)
		return refuse(ENOENT, "its creation has failed, so it is being deleted");
	if (m->version != now->version + 1)
		return refuse(EBUSY,
			      "another command has changed the program meanwhile; try again");
	if (wire_prog_spec_decode(m->meta, &spec))
		return refuse(EINVAL, why);
	obstacle = fault_of(p, spec);
	if (obstacle)
		return refuse(EINVAL, obstacle);
	err = claim_acquire(p, &spec, &obstacle);
	p->d->programs.stats.claims_refused += err && err != -EAGAIN;
	if (err)
		return err == -EAGAIN ? busy : refuse(-err, obstacle);
	if (!annex_admit(&p->annex, p->volume, &spec))
		return refuse(EBUSY,
			      "a failover or another command has discarded the image; try again");
	return volume_configure(p->volume, m) == -EINVAL ? refuse(EINVAL, why) : busy;
}

static struct wire_vn_answer fetch(struct program *p, const struct wire_vol_fetch *m)
{
	struct wire_vol_batch batch;
	int err;

	if (m->group != p->replica->id)
		return refuse(ENOENT, "the virtual node was deleted meanwhile");
	err = volume_fetch(p->volume, m, WIRE_PROG_PIECE_MAX, &batch);
	if (err == -EAGAIN)
		return refuse(EINPROGRESS,
			      "a damaged block of the volume is being repaired; try again");
	if (err)
		return refuse(
			-err,
			err == -EIO ?
				"the volume is damaged, and no replica with a good copy responds; start the other replicas, or save the files with 'xosctl vnode export'" :
				"the log lacks an entry");
	return reply(&wire_vol_batch_msg, &batch);
}

static struct wire_vn_answer logs(const struct program_log *log, struct wire_prog_logs *m)
{
	logs_read(log, m);
	return reply(&wire_prog_logs_msg, m);
}

static struct wire_vn_answer move(struct program *p, const struct wire_prog_move *m)
{
	struct order_info info;
	uint64_t tag = 0;

	order_group_info(p->replica->group, &info);
	for (uint32_t i = 0; i < info.members.n && m->has_to; i++) {
		if (xos_addr_eq(&info.members.v[i].addr, &m->to))
			tag = info.members.v[i].tag;
	}
	if (m->has_to && !tag)
		return refuse(
			ENOENT,
			"that node has no replica; see 'xosctl vnode status', or add one with 'xosctl vnode replica'");
	if (m->term != info.term || program_transfer(p, tag) == ORDER_OK)
		return done;
	return refuse(EHOSTDOWN, tag ? "that replica is down or has not caught up" :
				       "no other replica is up to date");
}

/* If the program has ended instead, nothing is left to sync. */
static void sync_done(void *ctx, bool passed)
{
}

/* The call is repeated until a sync that began after the request has ended. */
static struct wire_vn_answer sync_files(struct program *p, const struct wire_prog_sync *m)
{
	bool syncing = barrier_waiting(&p->sync);

	if (m->term != p->barrier.term || p->syncs - syncing > m->syncs)
		return done;
	if (!syncing) {
		p->syncs++;
		p->sync.done = sync_done;
		barrier_enter(&p->barrier, &p->sync, true);
	}
	return busy;
}

static struct wire_vn_answer execute(struct program *p, struct wire_prog_exec *m)
{
	const char *why = exec_step(p, m);

	return why ? refuse(ESRCH, why) : reply(&wire_prog_exec_msg, m);
}

static struct wire_vn_answer serve(struct program *p, struct bytes body, bool here)
{
	union {
		struct wire_prog_load load;
		struct wire_prog_store store;
		struct wire_vol_fetch fetch;
		struct wire_prog_query query;
		struct wire_vol_config config;
		struct wire_prog_logs logs;
		struct wire_prog_move move;
		struct wire_prog_exec exec;
		struct wire_prog_sync sync;
	} m;

	if (!wire_prog_load_decode(body, &m.load))
		return load(p, &m.load);
	if (!wire_prog_store_decode(body, &m.store))
		return store_image(p, &m.store);
	if (!wire_vol_fetch_decode(body, &m.fetch))
		return here || volume_state(p->volume)->term ? fetch(p, &m.fetch) : busy;
	if (!wire_prog_query_decode(body, &m.query))
		return status(p);
	if (!wire_vol_config_decode(body, &m.config))
		return configure(p, &m.config);
	if (!wire_prog_logs_decode(body, &m.logs))
		return logs(&p->log, &m.logs);
	if (!wire_prog_exec_decode(body, &m.exec))
		return execute(p, &m.exec);
	if (!wire_prog_move_decode(body, &m.move))
		return move(p, &m.move);
	if (!wire_prog_sync_decode(body, &m.sync))
		return sync_files(p, &m.sync);
	return refuse(EOPNOTSUPP,
		      "vnoded does not know this request; check that the versions match");
}

bool program_answers(struct replica *r, const struct call_request *q, struct wire_vn_answer *a)
{
	bool ours = q->kind == CALL_PROGRAM;

	/* The log of a program must get no sessions, because its snapshot is a single chunk. */
	if (!vnode_about(r->core) && (ours || q->kind == CALL_SESSION || q->session))
		*a = busy;
	else if (r->program)
		*a = ours ? serve(r->program, q->args, false) :
			    refuse(ENOEXEC, PROGRAM_NOT_A_SERVICE);
	else if (ours)
		*a = refuse(ENOEXEC,
			    "it runs a service and not a program; see 'xosctl vnode show all'");
	else
		return false;
	return true;
}

/* A bare specification is a query for the address at which this machine would listen for it. */
static bool send_address(struct vnoded *d, struct control_client *client,
			 const struct wire_prog_request *m)
{
	char text[XOS_ADDR_STR_MAX];
	struct wire_prog_spec spec;
	struct xos_addr addr;

	if (wire_prog_spec_decode(m->body, &spec) ||
	    xos_addr_parse(d->config.program_listen, 0, &addr))
		return false;
	addr.port = (uint16_t)(spec.listen + d->config.program_port_offset);
	CONTROL_SAY(client, m->seq, vctl_reply, .data = bytes_str(xos_addr_format(&addr, text)));
	return true;
}

void programs_control(struct vnoded *d, struct control_client *client,
		      const struct wire_prog_request *m)
{
	struct call_request q = { .kind = CALL_PROGRAM };
	struct wire_prog_exec exec;
	struct wire_vol_config config;
	struct wire_vn_answer a;
	const struct replica *r;

	r = replica_by_name(d, m->name);
	if (!wire_vol_config_decode(m->body, &config))
		control_audit(env_uv_env(d->agent.env), client, "run program", m->name,
			      control_client_admin(client));
	if (!wire_prog_exec_decode(m->body, &exec) && !exec.session)
		control_audit(env_uv_env(d->agent.env), client, "execute a command in program",
			      m->name, control_client_admin(client));
	if (!control_client_admin(client)) {
		control_done(client, m->seq, -EPERM, PROGRAM_ADMINS_ONLY);
	} else if (r && m->group && m->group != r->id) {
		control_done(client, m->seq, -EIDRM, VNODED_REPLACED);
	} else if (!m->here) {
		q.only_group = m->group;
		q.args = m->body;
		vctl_call_named(d, client, m->seq, m->name, &q);
	} else if (send_address(d, client, m)) {
		control_done(client, m->seq, 0, NULL);
	} else if (r && r->program) {
		a = serve(r->program, m->body, true);
		CONTROL_SAY(client, m->seq, vctl_reply, .result = a.result, .error = a.error,
			    .data = a.data);
		control_done(client, m->seq, 0, NULL);
	} else {
		control_done(client, m->seq, r ? -ENOEXEC : -ENOENT,
			     "no replica of such a program is here");
	}
}
