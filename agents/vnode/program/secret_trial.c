// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A new value of a secret is on trial until each program that ran with the previous one has started
 * with it. The primary of a program that fails puts the previous value back, for all of them.
 */
#include "program_impl.h"

#include <stdio.h>

#include <common/base/assert.h>
#include <common/daemon/log.h>
#include <grid/desired/kinds.h>
#include <vnode/lifecycle/lifecycle.h>

#include "secrets.h"

/* Time for the local copy of the desired state to show an update. */
static constexpr uint64_t PAUSE_NS = 250 * ENV_MS;

static void updated(void *ctx, int err, struct bytes why)
{
	struct vnoded *d = ctx;

	d->programs.secret_next_ns = vnoded_now(d) + PAUSE_NS;
}

/* An empty @value removes the entry. */
static struct desired_change replacement(const struct desired_entry *e, struct bytes value)
{
	return (struct desired_change){ .kind = e->kind,
					.name = e->name,
					.value = value,
					.remove = !value.len,
					.conditional = true,
					.expected = e->version };
}

/* One update runs at a time. */
static void store(struct vnoded *d, const struct desired_change *changes, uint32_t n)
{
	struct programs *all = &d->programs;

	all->secret_update.done = updated;
	all->secret_update.ctx = d;
	all->secret_next_ns = UINT64_MAX;
	if (desired_update(d->agent.desired, &all->secret_update, changes, n))
		updated(d, 0, bytes_of(NULL, 0));
}

static void pass(struct program *p, const struct desired_entry *e,
		 struct wire_deploy_secret_trial t)
{
	static uint8_t names[DESIRED_VALUE_MAX], memory[DESIRED_VALUE_MAX];
	struct buf rest = buf_of(names, sizeof(names)), value = buf_of(memory, sizeof(memory));
	struct desired_change change;
	const char *name;

	while ((name = bytes_next_string(&t.programs))) {
		if (strcmp(name, replica_name(p->replica)))
			buf_append(&rest, name, strlen(name) + 1);
	}
	t.programs = buf_bytes(&rest);
	xassert(!rest.len || !wire_set_encode(&wire_deploy_secret_trial_set, &t, &value));
	change = replacement(e, buf_bytes(&value));
	store(p->d, &change, 1);
}

/*
 * The status and the history take the reason of an undone change from the program's definition.
 * Return: false until that has it. The trial of a definition records its own outcome.
 */
static bool record_failure(struct program *p, const char *secret)
{
	struct wire_vol_config next = { .version = p->version + 1,
					.size = volume_state(p->volume)->config.size };
	uint8_t memory[WIRE_VOL_META_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	struct wire_prog_spec spec = p->spec;
	char why[WIRE_PROG_TEXT_MAX];

	if (spec.has_fallback || (p->secret_recorded && p->version >= p->secret_recorded))
		return true;
	snprintf(why, sizeof(why), SECRET_UNDONE "%s", secret, p->secret_failure);
	spec.undone = bytes_str(why);
	spec.confirms = spec.confirms ?: p->version;
	spec.has_undone = spec.has_confirms = true;
	spec.has_tried = false;
	if (wire_prog_spec_encode(&spec, &b))
		return true;
	next.meta = buf_bytes(&b);
	if (!volume_configure(p->volume, &next))
		p->secret_recorded = next.version;
	p->d->programs.secret_next_ns = vnoded_now(p->d) + PAUSE_NS;
	return false;
}

static void undo(struct program *p, const struct desired_entry *e, struct bytes previous)
{
	const struct desired_state *s = desired_current(p->d->agent.desired);
	const struct desired_change changes[] = {
		replacement(e, bytes_of(NULL, 0)),
		replacement(desired_find(s, DESIRED_SECRET_VALUE, e->name), previous),
	};

	log_say(ENV_WARN, "%s: returning to the previous value of the secret %s",
		replica_name(p->replica), e->name);
	store(p->d, changes, 2);
}

static void judge(struct program *p, const struct desired_entry *e,
		  const struct wire_deploy_secret_trial *t)
{
	const struct desired_state *s = desired_current(p->d->agent.desired);
	uint64_t version = desired_find(s, DESIRED_SECRET_VALUE, e->name)->version;
	bool concerned = !p->spec.stopped && program_uses_secret(&p->spec, e->name);

	if (concerned && p->failed_secrets >= version) {
		if (record_failure(p, e->name))
			undo(p, e, t->previous);
	} else if (!concerned || (!instance_outdated(p) && startup_proven(p))) {
		pass(p, e, *t);
	}
}

bool secret_on_trial(const struct program *p)
{
	const struct desired_state *s = desired_current(p->d->agent.desired);
	struct wire_deploy_secret_trial t;

	desired_for_each(e, s, DESIRED_SECRET_TRIAL) {
		if (secret_trial_find(s, e->name, env_wall(p->env), &t) &&
		    secret_trial_awaits(&t, replica_name(p->replica)))
			return true;
	}
	return false;
}

void programs_poll_secrets(struct vnoded *d)
{
	const struct desired_state *s = desired_current(d->agent.desired);
	struct wire_deploy_secret_trial t;

	desired_for_each(e, s, DESIRED_SECRET_TRIAL) {
		const char *name;

		if (!desired_fresh(d->agent.desired) || vnoded_now(d) < d->programs.secret_next_ns)
			return;
		if (!secret_trial_find(s, e->name, env_wall(vnoded_env(d)), &t)) {
			const struct desired_change end = replacement(e, bytes_of(NULL, 0));

			store(d, &end, 1);
			return;
		}
		for (struct bytes rest = t.programs; (name = bytes_next_string(&rest));) {
			const struct replica *r = replica_by_name(d, bytes_str(name));

			if (r && r->program && r->program->version &&
			    volume_state(r->program->volume)->term &&
			    vnoded_now(d) >= d->programs.secret_next_ns)
				judge(r->program, e, &t);
		}
	}
}
