// SPDX-License-Identifier: GPL-2.0-or-later
/* Ties the parts of a program to its replica. */
#include "program_impl.h"

#include <stdlib.h>
#include <sys/prctl.h>

#include <common/daemon/health.h>
#include <vnode/lifecycle/lifecycle.h>

#include "device.h"
#include "disk.h"
#include "gateway/relay.h"

#define TICK_NS		   (20 * ENV_MS)
#define OPEN_RETRY_NS	   ENV_SEC
#define CHECKPOINT_NS	   (10 * ENV_SEC)
#define CHECKPOINT_ENTRIES 32

static int op_read(void *ctx, enum volume_file file, uint64_t offset, void *out, size_t len)
{
	return volume_disk_read(((struct program *)ctx)->files, file, offset, out, len);
}

static int op_write(void *ctx, enum volume_file file, uint64_t offset, struct bytes data)
{
	return volume_disk_write(((struct program *)ctx)->files, file, offset, data);
}

static int op_discard(void *ctx, uint64_t offset, uint64_t len)
{
	return volume_disk_discard(((struct program *)ctx)->files, offset, len);
}

static uint64_t op_hole(void *ctx, uint64_t offset)
{
	return volume_disk_hole(((struct program *)ctx)->files, offset);
}

static void op_sync(void *ctx, uint64_t base)
{
	volume_disk_sync(((struct program *)ctx)->files, base);
}

static void synced(void *ctx, int err)
{
	volume_synced(((struct program *)ctx)->volume, err);
}

static void load_spec(struct program *p, const struct wire_vol_config *config)
{
	memcpy(p->encoded_spec, config->meta.data, config->meta.len);
	if (spec_load(bytes_of(p->encoded_spec, config->meta.len), &p->spec))
		p->spec = (struct wire_prog_spec){ .port = 0 };
	p->version = config->version;
	p->requested_until_ns = 0;
	p->readiness.next_ns = 0;
	*p->readiness.problem = '\0';
	readiness_check(p);
}

static void op_changed(void *ctx)
{
	struct program *p = ctx;
	const struct wire_vol_config *config = &volume_state(p->volume)->config;

	if (p->version != config->version)
		load_spec(p, config);
	if (!volume_state(p->volume)->term)
		p->standby_ns = env_now(p->env);
	lease_timer_update(p);
	supervisor_step(p);
	device_resume(p->instance.device);
	device_resume(p->instance.image);
}

static const struct volume_ops volume_ops = {
	.read = op_read,
	.write = op_write,
	.discard = op_discard,
	.hole = op_hole,
	.sync = op_sync,
	.changed = op_changed,
};

/* All groups share the log files, where the entries of many quiet programs would be rewritten for ever. */
static void checkpoint_periodically(struct program *p)
{
	struct order_info info;

	if (env_now(p->env) < p->checkpoint_ns)
		return;
	order_group_info(p->replica->group, &info);
	if (p->checkpoint_ns && info.applied > info.snapshot + CHECKPOINT_ENTRIES &&
	    !volume_state(p->volume)->copying)
		volume_checkpoint(p->volume);
	p->checkpoint_ns =
		env_now(p->env) + CHECKPOINT_NS + env_random_below(p->env, CHECKPOINT_NS);
}

static void tick(void *ctx)
{
	struct program *p = ctx;

	/* All programs tick in the same iteration of the event loop. */
	env_timer_set(p->env, &p->tick, TICK_NS - env_now(p->env) % TICK_NS);
	op_changed(p);
	gateway_tick(p->gateway);
	annex_sweep(&p->annex, p->volume, env_now(p->env));
	readiness_check(p);
	logs_tick(p);
	checkpoint_periodically(p);
}

void programs_poll(struct vnoded *d)
{
	programs_poll_vips(d);
	programs_poll_claims(d);
	programs_poll_secrets(d);
	programs_report_health(d);
}

/* The vn-spec, which is the first log entry and is part of each snapshot. */
static struct bytes label_of(struct bytes data)
{
	struct wire_vol_config snapshot;

	return wire_vol_config_decode(data, &snapshot) ? data : snapshot.label;
}

bool program_recognize(struct bytes data)
{
	struct wire_vn_spec spec;

	return !wire_vn_spec_decode(label_of(data), &spec) &&
	       spec.about.policy == WIRE_VN_POLICY_PROGRAM;
}

static bool output_held(void *ctx)
{
	struct program *p = ctx;

	return absence_holds(p->replica);
}

bool program_open(struct replica *r, struct bytes data)
{
	struct program *p = calloc(1, sizeof(*p) + volume_memory_size());
	struct vnoded *d = r->d;
	struct volume_disk_config files = { d->agent.env, d->config.agent.data_dir, r->id, synced,
					    p };
	struct volume_setup setup = { .env = env_uv_env(d->agent.env),
				      .group = r->group,
				      .ops = &volume_ops,
				      .ctx = p,
				      .stats = &d->programs.volumes,
				      .label = label_of(data) };
	int err = p ? volume_disk_open(&files, &setup, &p->files) : -ENOMEM;

	if (err) {
		health_report(HEALTH_vnode_program, HEALTH_WARNING,
			      "cannot open a volume in %s: %s", files.data_dir,
			      err == -EPROTO ? "unknown format; install a later release" :
					       strerror(-err));
		order_transfer(r->group, 0);
		env_timer_set(setup.env, &r->resume, OPEN_RETRY_NS);
		free(p);
		return false;
	}
	/* The container only holds the description. */
	vnode_apply(r->core, &(struct vnode_entry){ .data = setup.label });
	r->program = p;
	p->replica = r;
	p->d = d;
	p->env = setup.env;
	p->volume = volume_open(p + 1, &setup);
	p->barrier = (struct barrier){ .env = p->env,
				       .group = r->group,
				       .volume = p->volume,
				       .syncfs = instance_syncfs,
				       .held = output_held,
				       .ctx = p };
	barrier_init(&p->barrier);
	p->gateway = gateway_create(p);
	p->instance.sockets = -1;
	p->instance.available = UINT64_MAX;
	p->supervisor.since_ns = env_now(p->env);
	logs_init(p);
	p->tick = (struct env_timer){ .fire = tick, .ctx = p };
	env_timer_set(p->env, &p->tick, TICK_NS);
	return true;
}

void program_close(struct replica *r, bool forget)
{
	struct program *p = r->program;

	if (forget)
		volume_disk_delete(r->d->config.agent.data_dir, r->id);
	if (!p)
		return;
	instance_kill(p);
	gateway_destroy(p->gateway);
	runner_link_close(&p->readiness.link);
	env_timer_cancel(p->env, &p->tick);
	volume_close(p->volume);
	volume_disk_close(p->files);
	free(p);
	r->program = NULL;
	programs_report_health(r->d);
}

bool program_restore(struct replica *r, struct bytes snapshot)
{
	struct wire_vol_config config;

	image_end(&r->image, false);
	if (wire_vol_config_decode(snapshot, &config) ||
	    (!r->program && !program_open(r, snapshot)))
		return false;
	volume_restore(r->program->volume, r->restore_index, &config);
	return true;
}

bool program_installable(void *replica, uint64_t index, struct bytes snapshot,
			 const struct env_peer *leader)
{
	struct replica *r = replica;

	if (!r->program && !program_recognize(snapshot))
		return true;
	return (r->program || program_open(r, snapshot)) &&
	       volume_installable(r->program->volume, index, leader);
}

enum order_status replica_transfer(struct replica *r, uint64_t tag)
{
	return r->program ? program_transfer(r->program, tag) : order_transfer(r->group, tag);
}

enum order_status replica_drop(struct vnoded *d, uint64_t id)
{
	enum order_status status = order_group_drop(d->order, id);

	if (status == ORDER_OK)
		volume_disk_delete(d->config.agent.data_dir, id);
	return status;
}

struct volume *program_volume(const struct program *p)
{
	return p->volume;
}

const struct wire_prog_spec *program_spec(const struct program *p)
{
	return p->version ? &p->spec : nullptr;
}

void programs_prepare(struct vnoded *d)
{
	/* Its allocations must not wait for the writeback of a volume that it serves itself. */
	d->programs.warn_flusher = prctl(PR_SET_IO_FLUSHER, 1, 0, 0, 0);
}

static struct program *program_of(struct vnoded *d, uint64_t group)
{
	const struct replica *r = replica_by_id(d, group);

	return r ? r->program : NULL;
}

bool programs_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_gw_segment segment;
	struct wire_prog_output output;
	struct wire_gw_locate locate;
	struct wire_vol_fetch fetch;
	struct wire_vol_batch batch;
	struct wire_vol_block block;
	struct program *p;

	if (h->type == WIRE_GW_SEGMENT && !wire_gw_segment_body_decode(h, &segment)) {
		p = gateway_owner(d, segment.group);
		if (p)
			gateway_recv(p->gateway, from, &segment);
	} else if (h->type == WIRE_PROG_OUTPUT && !wire_prog_output_body_decode(h, &output)) {
		p = program_of(d, output.group);
		if (p)
			logs_recv(p, from, &output);
	} else if (h->type == WIRE_GW_LOCATE && !wire_gw_locate_body_decode(h, &locate)) {
		p = gateway_owner(d, locate.group);
		if (p)
			gateway_recv_locate(p->gateway, from, &locate);
	} else if (h->type == WIRE_VOL_FETCH && !wire_vol_fetch_body_decode(h, &fetch)) {
		p = program_of(d, fetch.group);
		if (p)
			volume_recv_fetch(p->volume, from, &fetch);
	} else if (h->type == WIRE_VOL_BATCH && !wire_vol_batch_body_decode(h, &batch)) {
		p = program_of(d, batch.group);
		if (p)
			volume_recv_batch(p->volume, from, &batch);
	} else if (h->type == WIRE_VOL_BLOCK && !wire_vol_block_body_decode(h, &block)) {
		p = program_of(d, block.group);
		if (p)
			volume_recv_block(p->volume, from, &block);
	} else {
		return false;
	}
	return true;
}
