// SPDX-License-Identifier: GPL-2.0-or-later
/* One start of the program: its processes at xos-runner, its device and its output. */
#include "program_impl.h"

#include <unistd.h>

#include "device.h"
#include "gateway/gateway.h"
#include "secrets.h"

/* Servers do not sync all files that they create at their start, such as RabbitMQ's cookie. */
static void first_sync_done(void *ctx, bool passed)
{
	struct program *p = ctx;

	if (passed)
		supervisor_ready(p);
}

static void take_descriptor(struct program *p, uint32_t role, int fd)
{
	struct instance *i = &p->instance;

	if (role == WIRE_RUN_ROLE_DEVICE && !i->device) {
		i->device = device_open(p->d->agent.env, fd, p->volume, i->term);
	} else if (role == WIRE_RUN_ROLE_IMAGE && !i->image) {
		const struct wire_prog_place *place = &p->annex.used[ANNEX_MOUNTED];

		i->image = device_open(p->d->agent.env, fd, p->volume, i->term);
		if (i->image)
			device_use_annex(i->image, VOLUME_ANNEX + place->offset, place->length);
	} else if (role == WIRE_RUN_ROLE_SOCKETS && i->sockets < 0) {
		i->sockets = fd;
	} else if (role == WIRE_RUN_ROLE_LEASE) {
		lease_timer_set(p, fd);
	} else if (role == WIRE_RUN_ROLE_DNS || role == WIRE_RUN_ROLE_CALLS) {
		if (gateway_take_socket(p->gateway, role, fd)) {
			supervisor_failed(p, bytes_str("vnoded is out of descriptors"), true);
			instance_stop(p);
		}
	} else if (role == WIRE_RUN_ROLE_OUTPUT && !i->output.poll) {
		output_begin(&i->output, p->d->agent.env, fd, replica_name(p->replica));
		i->output.copy = logs_append;
		i->output.copy_ctx = &p->log;
	} else {
		close(fd);
	}
}

static void count_limit(struct program_stats *s, uint32_t bound)
{
	s->runner.dirty_waits += bound == WIRE_RUN_BOUND_DIRTY;
	s->runner.lease_kills += bound == WIRE_RUN_BOUND_FROZEN;
	s->runner.memory_kills += bound == WIRE_RUN_BOUND_MEMORY;
	s->runner.scratch_full += bound == WIRE_RUN_BOUND_SCRATCH;
	s->runner.stop_timeouts += bound == WIRE_RUN_BOUND_STOP;
	s->runner.uplink_failures += bound == WIRE_RUN_BOUND_UPLINK;
}

static void received(void *ctx, struct bytes msg, int fd)
{
	union {
		struct wire_run_descriptor descriptor;
		struct wire_run_sync sync;
		struct wire_run_usage usage;
		struct wire_run_ready ready;
		struct wire_run_progress progress;
		struct wire_run_failed failed;
		struct wire_run_warning warning;
	} m;
	struct program *p = ctx;

	if (fd >= 0) {
		if (wire_run_descriptor_decode(msg, &m.descriptor))
			close(fd);
		else
			take_descriptor(p, m.descriptor.role, fd);
	} else if (!wire_run_sync_decode(msg, &m.sync)) {
		barrier_synced(&p->barrier);
	} else if (!wire_run_usage_decode(msg, &m.usage)) {
		p->instance.available = m.usage.available;
	} else if (!wire_run_warning_decode(msg, &m.warning)) {
		if (m.warning.has_bound)
			count_limit(&p->d->programs.stats, m.warning.bound);
		else
			program_text_set(p->instance.warning, m.warning.text);
	} else if (!wire_run_ready_decode(msg, &m.ready)) {
		p->instance.addr = m.ready.addr;
		barrier_cancel(&p->instance.first_sync);
		p->instance.first_sync = (struct barrier_wait){ .done = first_sync_done, .ctx = p };
		barrier_enter(&p->barrier, &p->instance.first_sync, true);
	} else if (!wire_run_progress_decode(msg, &m.progress)) {
		p->instance.cpu_ms = m.progress.cpu_ms;
	} else if (!wire_run_failed_decode(msg, &m.failed)) {
		supervisor_failed(p, m.failed.text, m.failed.setup);
	}
}

static void closed(void *ctx)
{
	instance_kill(ctx);
	supervisor_ended(ctx);
}

bool instance_outdated(const struct program *p)
{
	uint64_t secrets = program_secrets_version(&p->spec, desired_current(p->d->agent.desired));

	return p->instance.version != (p->spec.confirms ?: p->version) ||
	       (secrets && secrets != p->instance.secrets);
}

void instance_start(struct program *p)
{
	const struct desired_state *state = desired_current(p->d->agent.desired);
	uint8_t memory[WIRE_VOL_META_MAX];
	struct buf resolved = buf_of(memory, sizeof(memory));
	const struct volume_state *volume = volume_state(p->volume);
	struct wire_run_start m = { .lease = true };
	const char *refusal = programs_refusal(p->d);
	struct instance *i = &p->instance;

	/* The runner gets the migrated definition, so that it agrees with the gateway. */
	refusal = refusal ?: program_secrets_resolve(&p->spec, state, &resolved);
	m.spec = buf_bytes(&resolved);
	refusal = refusal ?: program_secret_files(&p->spec, state, &m);
	i->secrets = program_secrets_version(&p->spec, state);
	i->term = volume->term;
	i->version = p->spec.confirms ?: p->version;
	i->stop_ns = spec_stop_timeout(&p->spec) * ENV_SEC;
	i->proxy = p->spec.proxy;
	annex_mounted(&p->annex, m.spec);
	i->source_client = p->spec.source == WIRE_PROG_SOURCE_CLIENT;
	i->link = (struct runner_link){ .received = received, .closed = closed, .ctx = p };
	if (refusal || runner_link_open(&i->link, p->d->agent.env, p->d->config.runner, &m))
		supervisor_failed(p, bytes_str(refusal ?: "cannot connect to xos-runner"), true);
	else
		barrier_reset(&p->barrier, i->term);
}

void instance_stop(struct program *p)
{
	gateway_disconnect(p->gateway);
	runner_link_send(&p->instance.link, &wire_run_stop_msg, &(struct wire_run_stop){ 0 });
}

void instance_kill(struct program *p)
{
	struct instance *i = &p->instance;

	barrier_reset(&p->barrier, 0);
	lease_timer_set(p, -1);
	gateway_detach(p->gateway);
	runner_link_close(&i->link);
	device_close(i->device);
	device_close(i->image);
	i->device = i->image = NULL;
	annex_mounted(&p->annex, bytes_str(""));
	output_end(&i->output);
	*i->warning = '\0';
	exec_close_all(p);
	if (i->sockets >= 0)
		close(i->sockets);
	i->sockets = -1;
}

void instance_syncfs(void *program)
{
	struct program *p = program;

	runner_link_send(&p->instance.link, &wire_run_sync_msg, &(struct wire_run_sync){ 0 });
}
