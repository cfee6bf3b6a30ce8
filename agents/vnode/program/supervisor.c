// SPDX-License-Identifier: GPL-2.0-or-later
/* Starts and stops the program as the replica's role and the configuration require. */
#include "program_impl.h"

#include <common/base/minmax.h>
#include <common/daemon/log.h>
#include <vnode/order/timing.h>

#include "gateway/gateway.h"

/* The pause after a failure doubles each time, up to 6.4 s. */
#define BACKOFF_NS	      (100 * ENV_MS)
#define BACKOFF_DOUBLINGS_MAX 6
#define FAILURES_PER_MACHINE  3
/* Failures no longer count after running, or being a standby, for this long. */
#define STABLE_NS	      (10 * ENV_SEC)
#define STANDBY_RESET_NS      (120 * ENV_SEC)
/* For the writeback of the program's files, after its stop timeout. */
#define STOP_NS		      (120 * ENV_SEC)
/* If this replica still leads this long after a transfer, it runs the program again. */
#define TRANSFER_NS	      ENV_SEC
#define FULL_TRANSFER_NS      (10 * ENV_SEC)
/* xos-runner passes the first descriptor before it does any work. */
#define RUNNER_SILENT_NS      (10 * ENV_SEC)
#define SILENT_NS	      ENV_SEC

static void enter(struct program *p, enum wire_prog_state state)
{
	if (p->supervisor.state == state)
		return;
	p->supervisor.state = state;
	p->supervisor.since_ns = env_now(p->env);
}

static void forget_failures(struct supervisor *s)
{
	s->failures = 0;
	*s->failure = '\0';
}

void supervisor_ready(struct program *p)
{
	if (p->supervisor.state != WIRE_PROG_STATE_STARTING)
		return;
	log_say(ENV_INFO, "%s: the program serves after %llu ms", replica_name(p->replica),
		(env_now(p->env) - p->supervisor.since_ns) / ENV_MS);
	enter(p, WIRE_PROG_STATE_RUNNING);
}

void supervisor_failed(struct program *p, struct bytes why, bool setup)
{
	struct supervisor *s = &p->supervisor;

	if (s->state == WIRE_PROG_STATE_FAILED || s->state == WIRE_PROG_STATE_STOPPING)
		return;
	program_text_set(s->failure, why);
	log_say(ENV_ERR, "%s: %s", replica_name(p->replica), s->failure);
	p->d->programs.stats.failures++;
	s->failures++;
	s->not_before_ns =
		env_now(p->env) + (BACKOFF_NS << min_u64(s->failures, BACKOFF_DOUBLINGS_MAX));
	if (setup || s->failures % FAILURES_PER_MACHINE == 0)
		program_transfer(p, 0);
	enter(p, WIRE_PROG_STATE_FAILED);
}

void supervisor_ended(struct program *p)
{
	supervisor_failed(p, bytes_str("xos-runner ended, and the program with it"), false);
	supervisor_step(p);
}

bool program_member_current(const struct order_info *info, uint32_t i)
{
	return info->members.v[i].roles & ORDER_VOTER && info->heard_ns[i] < SILENT_NS &&
	       info->match[i] && info->match[i] + 1 >= info->first;
}

enum order_status program_transfer(struct program *p, uint64_t tag)
{
	struct order_info info;

	order_group_info(p->replica->group, &info);
	if (info.role != ORDER_LEADER)
		return ORDER_NOT_LEADER;
	for (uint32_t i = 0; i < info.members.n; i++) {
		uint64_t other = info.members.v[i].tag;

		if (other == info.tag || (tag && other != tag) || !program_member_current(&info, i))
			continue;
		p->supervisor.transfer = true;
		p->supervisor.transfer_to = tag;
		return ORDER_OK;
	}
	return ORDER_BAD;
}

uint64_t program_starts(const struct program *p)
{
	return p->supervisor.starts;
}

static void start(struct program *p)
{
	struct programs *all = &p->d->programs;

	if (all->warn_flusher)
		log_say(ENV_WARN,
			"vnoded lacks CAP_SYS_RESOURCE, so volumes can stall when the machine runs out of memory");
	all->warn_flusher = false;
	all->stats.starts++;
	p->supervisor.starts++;
	log_say(ENV_INFO, "%s: starting the program", replica_name(p->replica));
	if (instance_outdated(p))
		forget_failures(&p->supervisor);
	enter(p, WIRE_PROG_STATE_STARTING);
	startup_begin(p);
	logs_mark_start(p);
	instance_start(p);
}

static void step_inactive(struct program *p, uint64_t now)
{
	struct supervisor *s = &p->supervisor;
	bool primary = volume_state(p->volume)->term;

	if (!primary || !p->version)
		enter(p, p->version ? WIRE_PROG_STATE_STANDBY : WIRE_PROG_STATE_EMPTY);
	if (p->replica->role != ORDER_LEADER) {
		s->transfer = false;
		s->not_before_ns = 0;
		p->instance.available = UINT64_MAX;
		if (now - s->since_ns > STANDBY_RESET_NS || instance_outdated(p))
			forget_failures(s);
	}
	/* A new configuration may cure the failure. */
	if (s->state == WIRE_PROG_STATE_FAILED && instance_outdated(p)) {
		s->transfer = false;
		s->not_before_ns = 0;
	}
	if (primary && p->spec.stopped) {
		forget_failures(s);
		p->instance.available = UINT64_MAX;
		enter(p, WIRE_PROG_STATE_STOPPED);
	}
	if (now < s->not_before_ns || startup_undoing(p))
		return;
	if (s->transfer) {
		s->transfer = false;
		volume_lease_release(p->volume);
		if (order_transfer(p->replica->group, s->transfer_to) == ORDER_OK)
			s->not_before_ns = now + TRANSFER_NS + 4 * order_rtt_ns(p->replica->group);
	} else if (primary && p->version && !p->spec.stopped && !p->d->stopping &&
		   volume_lease_acquire(p->volume)) {
		start(p);
	}
}

static void step_active(struct program *p, uint64_t now)
{
	struct supervisor *s = &p->supervisor;

	if (!p->lease.open && !p->instance.output.poll && now - s->since_ns > RUNNER_SILENT_NS) {
		p->d->programs.stats.start_timeouts++;
		supervisor_failed(
			p, bytes_str("xos-runner does not respond; restart xos-runner.service"),
			true);
		instance_kill(p);
		return;
	}
	switch (s->state) {
	case WIRE_PROG_STATE_STARTING:
	case WIRE_PROG_STATE_RUNNING:
		if (program_serving(p) && now - s->since_ns > STABLE_NS)
			forget_failures(s);
		if (s->transfer || p->d->stopping || instance_outdated(p))
			enter(p, WIRE_PROG_STATE_DRAINING);
		break;
	case WIRE_PROG_STATE_DRAINING:
		if (!gateway_drained(p->gateway, now - s->since_ns))
			break;
		log_say(ENV_INFO, "%s: stopping the program", replica_name(p->replica));
		enter(p, WIRE_PROG_STATE_STOPPING);
		instance_stop(p);
		break;
	default:
		if (now - s->since_ns > program_stop_ns(p) + STOP_NS)
			instance_kill(p);
	}
}

void supervisor_step(struct program *p)
{
	const struct volume_state *volume = volume_state(p->volume);
	uint64_t now = env_now(p->env);

	if (program_active(p) && p->instance.term != volume->term) {
		log_say(ENV_WARN, "%s: this replica is no longer the primary; killing the program",
			replica_name(p->replica));
		instance_kill(p);
		enter(p, WIRE_PROG_STATE_STANDBY);
	}
	/* The program cannot exit in order while its writes wait for space. */
	if (volume->full && now >= p->supervisor.full_transfer_ns &&
	    order_transfer(p->replica->group, 0) == ORDER_OK)
		p->supervisor.full_transfer_ns = now + FULL_TRANSFER_NS;
	startup_step(p);
	if (program_active(p))
		step_active(p, now);
	else
		step_inactive(p, now);
}

bool program_active(const struct program *p)
{
	return p->instance.link.poll;
}

bool program_stopped(struct program *p, uint64_t elapsed_ns)
{
	return gateway_stopped(p->gateway, elapsed_ns);
}

uint64_t program_stop_ns(const struct program *p)
{
	return p->instance.stop_ns;
}

bool program_serving(const struct program *p)
{
	return p->supervisor.state == WIRE_PROG_STATE_RUNNING;
}

const char *program_state_name(const struct program *p)
{
	return volume_state(p->volume)->copying ? "copying" :
						  wire_prog_state_name(p->supervisor.state);
}
