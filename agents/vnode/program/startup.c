// SPDX-License-Identifier: GPL-2.0-or-later
/* Whether a start has succeeded: its deadline, and the verdict on a change that has a fallback. */
#include "program_impl.h"

#include <stdio.h>

#include <common/base/crc32c.h>
#include <common/base/minmax.h>
#include <common/daemon/log.h>

#include "device.h"
#include "gateway/gateway.h"

/* A start makes progress while it averages this much CPU time or I/O per second. Idle servers do not. */
#define PROGRESS_CPU_MS	      50ULL
#define PROGRESS_BYTES	      8192ULL
#define TIMEOUT_DOUBLINGS_MAX 6
#define PROPOSE_AGAIN_NS      (500 * ENV_MS)

/* A new program that has failed stays this long, so that its command can read the output. */
constexpr uint64_t FAILED_NS = 10 * ENV_SEC;
/* Longer than an update of the desired state. */
constexpr uint64_t DELETING_NS = 15 * ENV_SEC;

void startup_begin(struct program *p)
{
	p->instance.cpu_ms = 0;
	p->startup = (struct startup){ .progress_ns = env_now(p->env),
				       .timeouts = instance_outdated(p) ? 0 : p->startup.timeouts };
}

/* The timeout doubles with each attempt, so that a start whose progress is invisible ends too. */
static void check_deadline(struct program *p, uint64_t now)
{
	uint64_t bytes = device_transferred(p->instance.device),
		 elapsed = now - p->supervisor.since_ns;
	struct startup *s = &p->startup;
	uint64_t seconds = spec_start_timeout(&p->spec), timeout = seconds * ENV_SEC << s->timeouts;
	char goal[32] = "become ready", why[PROGRAM_TEXT_MAX];

	if (bytes >= s->bytes + seconds * PROGRESS_BYTES ||
	    p->instance.cpu_ms >= s->cpu_ms + seconds * PROGRESS_CPU_MS ||
	    barrier_waiting(&p->instance.first_sync)) {
		s->progress_ns = now;
		s->cpu_ms = p->instance.cpu_ms;
		s->bytes = bytes;
	}
	if (now - s->progress_ns < timeout && (elapsed < SPEC_TRIAL_TIMEOUTS * timeout ||
					       !(p->spec.fallback.len || secret_on_trial(p))))
		return;
	if (p->spec.port)
		snprintf(goal, sizeof(goal), "listen on port %u", p->spec.port);
	snprintf(
		why, sizeof(why),
		"the program did not %s%s within %llu s; correct 'port' or 'check', or raise 'start-timeout' if it needs longer",
		goal, p->spec.check.len ? " and pass its check" : "", elapsed / ENV_SEC);
	s->timeouts += s->timeouts < TIMEOUT_DOUBLINGS_MAX;
	p->d->programs.stats.start_timeouts++;
	supervisor_failed(p, bytes_str(why), false);
	instance_stop(p);
}

/* Drop the fallback, or with a @failure return to it. A concurrent command wins or loses whole. */
static void end_trial(struct program *p, const char *failure)
{
	const struct wire_vol_config *tried = &volume_state(p->volume)->config;
	struct wire_vol_config next = { .version = p->version + 1, .size = tried->size };
	uint8_t memory[WIRE_VOL_META_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	struct wire_prog_spec spec = p->spec;

	if (failure && !p->spec.fallback.len)
		p->startup.failed_ns = p->startup.failed_ns ?: env_now(p->env);
	if ((failure && wire_prog_spec_decode(p->spec.fallback, &spec)) ||
	    env_now(p->env) < p->deleting_until_ns)
		return;
	spec.has_fallback = false;
	spec.has_confirms = !failure;
	spec.confirms = p->version;
	spec.has_undone = failure;
	spec.undone = bytes_str(failure ?: "");
	spec.has_tried = true;
	spec.tried = crc32c(0, tried->meta.data, tried->meta.len);
	if (wire_prog_spec_encode(&spec, &b))
		return;
	next.meta = buf_bytes(&b);
	if (volume_configure(p->volume, &next))
		return;
	if (failure && !p->startup.propose_ns) {
		log_say(ENV_WARN, "%s: returning to the previous command and options",
			replica_name(p->replica));
		p->d->programs.stats.changes_undone++;
	}
	p->startup.propose_ns = env_now(p->env) + PROPOSE_AGAIN_NS;
}

bool startup_undoing(const struct program *p)
{
	return p->spec.has_fallback && p->supervisor.state == WIRE_PROG_STATE_FAILED &&
	       !instance_outdated(p);
}

bool program_give_up(struct program *p)
{
	const uint64_t now = env_now(p->env), failed_ns = p->startup.failed_ns;
	bool unfinished = !p->version &&
			  now - max_u64(p->supervisor.since_ns, p->standby_ns) > ANNEX_ABANDONED_NS;
	bool failed = p->spec.has_fallback && !p->spec.fallback.len && failed_ns > p->standby_ns &&
		      now - failed_ns > FAILED_NS;

	if (now < p->requested_until_ns || !(unfinished || failed))
		return false;
	log_say(ENV_WARN, "%s: deleting the new program, because %s", replica_name(p->replica),
		failed ? "it does not start" : "its volume gets no more data");
	p->d->programs.stats.abandoned++;
	p->deleting_until_ns = now + DELETING_NS;
	return true;
}

bool startup_proven(const struct program *p)
{
	return program_serving(p) && !p->readiness.link.poll &&
	       env_now(p->env) - p->supervisor.since_ns >= spec_trial_ms(&p->spec) * ENV_MS;
}

void startup_step(struct program *p)
{
	const struct supervisor *s = &p->supervisor;
	uint64_t now = env_now(p->env);

	if (s->state == WIRE_PROG_STATE_STARTING && program_active(p))
		check_deadline(p, now);
	if (s->state == WIRE_PROG_STATE_FAILED && p->failed_secrets != p->instance.secrets &&
	    secret_on_trial(p)) {
		p->failed_secrets = p->instance.secrets;
		program_text_set(p->secret_failure, bytes_str(s->failure));
		p->secret_recorded = 0;
	}
	if (!p->spec.has_fallback || instance_outdated(p) || now < p->startup.propose_ns)
		return;
	if (startup_undoing(p))
		end_trial(p, s->failure);
	else if (startup_proven(p))
		end_trial(p, gateway_listening(p->gateway) ? NULL : program_problem(p));
}
