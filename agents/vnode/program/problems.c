// SPDX-License-Identifier: GPL-2.0-or-later
/* What an administrator must know about a program, before a failover needs this machine. */
#include "program_impl.h"

#include <ctype.h>
#include <stdio.h>
#include <unistd.h>

#include <common/daemon/health_summary.h>

#include "gateway/gateway.h"

#define READINESS_NS	(10 * ENV_SEC)
#define SLOW_START_NS	(20 * ENV_SEC)
#define UNFINISHED_NS	(30 * ENV_SEC)
/* A volume counts as full when less than this part of it is free. */
#define FULL_BELOW_PART 20

const char *programs_refusal(const struct vnoded *d)
{
	int fd;

	if (!d->config.programs)
		return "this machine refuses programs; see [programs] allow";
	fd = runner_connect(d->config.runner);
	if (fd < 0)
		return "xos-runner is not running; start xos-runner.service, or run scripts/grid as root";
	close(fd);
	return NULL;
}

void program_text_set(char to[PROGRAM_TEXT_MAX], struct bytes from)
{
	snprintf(to, PROGRAM_TEXT_MAX, "%.*s", (int)from.len, (const char *)from.data);
	for (; *to; to++) {
		if (!isascii(*to))
			*to = '?';
	}
}

static void received(void *ctx, struct bytes msg, int fd)
{
	struct program *p = ctx;
	struct wire_run_failed m;

	if (fd >= 0) {
		gateway_take_listener(p->gateway, fd);
		close(fd);
		/* The gateway may need a second one. */
		p->readiness.next_ns = 0;
	} else if (!wire_run_failed_decode(msg, &m)) {
		program_text_set(p->readiness.found, m.text);
	}
}

static void checked(void *ctx)
{
	struct readiness *r = &((struct program *)ctx)->readiness;

	memcpy(r->problem, r->found, sizeof(r->problem));
}

static void expect_image(struct program *p, const struct wire_prog_spec *spec)
{
	volume_expect(p->volume, VOLUME_ANNEX + spec->image_place.offset, spec->image_place.length);
}

void readiness_check(struct program *p)
{
	struct wire_run_start m = { .spec = volume_state(p->volume)->config.meta, .verify = true };
	struct readiness *r = &p->readiness;
	struct wire_prog_spec fallback;

	if (!p->version || env_now(p->env) < r->next_ns)
		return;
	r->next_ns = env_now(p->env) + READINESS_NS;
	m.has_listen = gateway_listen(p->gateway, &m.listen) == -EACCES;
	runner_link_close(&r->link);
	r->link = (struct runner_link){ .received = received, .closed = checked, .ctx = p };
	program_text_set(
		r->found,
		bytes_str(
			programs_shortage(p->d, p->replica->id, spec_claimed_memory(&p->spec), 0) ?:
				""));
	expect_image(p, &p->spec);
	if (p->spec.has_fallback && !wire_prog_spec_decode(p->spec.fallback, &fallback))
		expect_image(p, &fallback);
	if (!p->d->config.programs ||
	    runner_link_open(&r->link, p->d->agent.env, p->d->config.runner, &m))
		snprintf(r->problem, sizeof(r->problem), "%s", programs_refusal(p->d) ?: "");
}

const char *program_obstacle(const struct program *p)
{
	return p->readiness.problem;
}

const char *program_problem(const struct program *p)
{
	const struct volume_state *volume = volume_state(p->volume);
	const struct supervisor *s = &p->supervisor;
	bool slow = s->state == WIRE_PROG_STATE_STARTING &&
		    env_now(p->env) - s->since_ns > SLOW_START_NS;
	static char text[PROGRAM_TEXT_MAX + 128];

	if (volume->full)
		return "the disk of this machine is full, so its replica takes no writes; free some space";
	if (volume->lost_blocks)
		return "blocks of the volume or the image are damaged here, and no replica with a good copy responds; start the other replicas, or find the files with 'xosctl vnode export'";
	if (volume->term && !p->version && env_now(p->env) - s->since_ns > UNFINISHED_NS)
		return "its creation or restore was interrupted; repeat the command (a restore with 'replace'), or delete it";
	if (p->instance.available < volume->config.size / FULL_BELOW_PART)
		snprintf(
			text, sizeof(text),
			"the volume is full or nearly so (%llu KiB free%s); enlarge it with 'xosctl vnode grow %s SIZE'",
			(unsigned long long)p->instance.available >> 10,
			p->instance.available ? "" : ", or no inodes, which come with each 128 MiB",
			replica_name(p->replica));
	else if (s->failures && p->replica->role != ORDER_LEADER)
		snprintf(text, sizeof(text),
			 "%s (when this machine was its primary; see 'xosctl vnode status %s')",
			 s->failure, replica_name(p->replica));
	else if (s->failures > 1)
		snprintf(text, sizeof(text),
			 "%s (%u failures in a row; see 'xosctl vnode logs %s')", s->failure,
			 s->failures, replica_name(p->replica));
	else if (s->failures)
		return s->failure;
	else if (slow && !p->spec.port)
		return "the program is not ready yet; see 'xosctl vnode logs'";
	else if (slow)
		snprintf(text, sizeof(text),
			 "the program does not listen on port %u%s yet; see 'xosctl vnode logs %s'",
			 p->spec.port, p->spec.check.len ? " or pass its check" : "",
			 replica_name(p->replica));
	else if (*p->instance.warning && !*p->readiness.problem && !*gateway_problem(p->gateway))
		return p->instance.warning;
	else
		return *p->readiness.problem ? p->readiness.problem : gateway_problem(p->gateway);
	return text;
}

const char *program_fault(const struct program *p, const char **cause)
{
	*cause = program_problem(p);
	if (volume_state(p->volume)->copying || volume_state(p->volume)->full)
		return "its volume is not up to date here";
	if (p->replica->role != ORDER_LEADER)
		return *p->readiness.problem ? "its program cannot run" : NULL;
	if (program_serving(p) || p->supervisor.state == WIRE_PROG_STATE_DRAINING || !p->version ||
	    p->spec.stopped)
		return NULL;
	/* No client waits for it. */
	if (!p->spec.port && p->supervisor.state == WIRE_PROG_STATE_STARTING &&
	    !p->supervisor.failures && env_now(p->env) - p->supervisor.since_ns < SLOW_START_NS)
		return NULL;
	return p->supervisor.failures ? "its program keeps failing" : "its program has not started";
}

void programs_report_health(struct vnoded *d)
{
	struct health_summary s = { 0 };
	const struct replica *r;

	cds_list_for_each_entry(r, &d->replicas, node) {
		const char *problem = r->program ? program_problem(r->program) : "";

		if (*problem)
			health_summary_add(&s, replica_name(r), "%s: %s", replica_name(r), problem);
	}
	if (*s.text)
		health_report(HEALTH_vnode_program, HEALTH_WARNING, "%s", s.text);
	else
		health_clear(HEALTH_vnode_program, "no program here has a problem any more");
}
