// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Switches a virtual node to another service file. Nothing changes before step 3.
 *
 * 1. This replica gets the file and replays the recent requests with it (trial.c).
 * 2. Every voter gets the file and loads its latest snapshot with it.
 * 3. A vn-switch is ordered.
 * 4. The voters report that they run the file. If it fails at the leader, the container cancels the
 *    switch. If it fails only at others, a second vn-switch returns to the old file.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/daemon/log.h>
#include <common/env/level.h>
#include <grid/desired/machines.h>

#include "files.h"
#include "service.h"

#define STEP_NS	  (600 * ENV_SEC)
/* A voter may fail for this long after the switch; the container retries every 5 s. */
#define BROKEN_NS (7 * ENV_SEC)

/**
 * struct upgrade - one in progress
 * @r: the replica that coordinates it
 * @client: who requested it
 * @seq: number of the request
 * @untried: skip the replay
 * @file: the new file
 * @previous: the old one
 * @survey: drives the current step
 * @call: orders a switch
 * @answer: its result
 * @broken_ns: when a voter first failed after the switch, or 0
 * @failure: why the upgrade is being reverted; empty if it is not
 */
struct upgrade {
	struct replica *r;
	struct control_client *client;
	uint32_t seq;
	bool untried;
	char file[WIRE_VH_PATH_MAX + 1];
	char previous[WIRE_VH_PATH_MAX + 1];
	struct survey survey;
	struct call *call;
	struct wire_vn_answer answer;
	uint64_t broken_ns;
	char failure[WIRE_DEPLOY_TEXT_MAX];
};

static void upgrade_free(struct upgrade *u)
{
	if (u->call)
		call_cancel(u->call);
	survey_stop(&u->survey);
	trial_abandon(u->r);
	control_client_put(u->client);
	u->r->upgrade = NULL;
	free(u);
}

__attribute__((format(printf, 3, 4))) static void fail(struct upgrade *u, int err, const char *fmt,
						       ...)
{
	char text[CONTROL_TEXT_MAX];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	log_say(ENV_WARN, "%s: %s%s", replica_name(u->r),
		u->answer.index ? "" : "not upgrading, because ", text);
	control_done(u->client, u->seq, err, "%s", text);
	upgrade_free(u);
}

void upgrade_abandon(struct replica *r)
{
	if (r->upgrade)
		fail(r->upgrade, -ECANCELED,
		     "the replica that coordinates the upgrade has stopped");
}

static bool overdue(const struct upgrade *u)
{
	return vnoded_now(u->r->d) - u->survey.retry.since_ns > STEP_NS;
}

/* Return: true if the upgrade has ended before the switch. */
static bool cancelled(struct upgrade *u)
{
	if (control_client_open(u->client) && !overdue(u))
		return false;
	fail(u, -ETIMEDOUT, "the checks did not finish in time");
	return true;
}

static void ordered(void *ctx, const struct wire_vn_answer *a)
{
	struct upgrade *u = ctx;

	u->call = NULL;
	u->answer = (struct wire_vn_answer){ .index = a->index, .result = a->result };
}

static void confirm(void *ctx);

static void order_switch(struct upgrade *u, const char *file)
{
	const struct vnode_about *a = vnode_about(u->r->core);
	struct wire_vn_switch entry = { .path = bytes_str(file), .has_path = true };
	struct call_request q = { .kind = CALL_ENTRY, .group = u->r->id };
	uint8_t memory[WIRE_VN_SWITCH_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	int err;

	/* A snapshot is being installed; the next poll tries again. */
	if (!a)
		return;
	entry.policy = a->policy;
	entry.scheduler = a->scheduler;
	entry.keeps_policy = entry.keeps_scheduler =
		feature_level_reached(vnoded_env(u->r->d), FEATURE_LEVEL_0_5);
	err = wire_vn_switch_encode(&entry, &b);
	xassert(!err);
	q.args = buf_bytes(&b);
	u->survey.query = (struct wire_deploy_query){ .file = entry.path };
	u->survey.poll = confirm;
	survey_voters(u->r, &u->survey);
	u->call = call_begin(u->r->d, &q, ordered, u);
}

static void finish(struct upgrade *u)
{
	if (*u->failure) {
		fail(u, -ENOEXEC, "the upgrade %s: %s",
		     strcmp(service_file(u->r), u->previous) ?
			     "failed and could not be rolled back" :
			     "was rolled back",
		     u->failure);
		return;
	}
	CONTROL_SAY(u->client, u->seq, vctl_reply, .index = u->answer.index,
		    .result = u->answer.result);
	control_done(u->client, u->seq, 0, NULL);
	upgrade_free(u);
}

/* Return: a voter whose service fails, or NULL. @waiting: one has yet to switch. */
static const struct survey_peer *find_broken(const struct upgrade *u, bool *waiting)
{
	const struct survey_peer *broken = NULL;

	*waiting = !survey_complete(&u->survey);
	for (const struct survey_peer *p = u->survey.peers; p < u->survey.peers + u->survey.n;
	     p++) {
		if (!p->status.group || survey_silent(&u->survey, p))
			continue;
		if (p->status.broken)
			broken = p;
		else
			*waiting |= p->status.applied < u->answer.index || !p->status.runs_file;
	}
	return broken;
}

static void confirm(void *ctx)
{
	struct upgrade *u = ctx;
	bool waiting, applied = vnode_about(u->r->core) && replica_applied(u->r) >= u->answer.index;
	const struct survey_peer *broken = find_broken(u, &waiting);
	uint64_t now = vnoded_now(u->r->d);
	char addr[PLACE_TEXT_MAX];

	if (u->call)
		return;
	if (broken && !u->broken_ns)
		u->broken_ns = now;
	if (u->answer.result != WIRE_VN_RESULT_OK ||
	    (applied && !waiting && (!broken || *u->failure))) {
		finish(u);
	} else if (applied && !bytes_eq(bytes_str(service_file(u->r)), u->survey.query.file)) {
		if (!*u->failure)
			snprintf(u->failure, sizeof(u->failure),
				 "the new file failed at the leader. %s",
				 vnode_failure(u->r->core));
		finish(u);
	} else if (applied && broken && !*u->failure && now - u->broken_ns > BROKEN_NS) {
		snprintf(u->failure, sizeof(u->failure), "the service fails at %s: %.256s",
			 desired_place(desired_current(u->r->d->agent.desired), &broken->addr,
				       addr),
			 broken->failure);
		order_switch(u, u->previous);
	} else if (overdue(u)) {
		fail(u, -ETIMEDOUT,
		     "the upgrade is ordered, but not all replicas have switched; see 'xosctl vnode show all'");
	}
}

/* Return: why the voter rules out the upgrade, or NULL. */
static const char *objection(const struct upgrade *u, const struct survey_peer *p)
{
	const struct survey_peer *self = survey_find(&u->survey, vnoded_addr(u->r->d));
	uint64_t digest = self ? self->status.file_digest : 0;

	/* It fetches a distributed file on its return. */
	if (survey_silent(&u->survey, p))
		return file_is_hashed(bytes_str(u->file)) ?
			       NULL :
			       "it does not respond, so it may lack the file";
	if (p->status.file_error)
		return p->status.file_error == EINPROGRESS ? NULL : p->failure;
	if (digest && p->status.file_digest && digest != p->status.file_digest)
		return "its file of that name has other contents";
	return NULL;
}

static void check_voters(void *ctx)
{
	struct upgrade *u = ctx;
	bool ready = survey_complete(&u->survey);
	char addr[PLACE_TEXT_MAX];
	uint32_t passed = 0;

	if (cancelled(u))
		return;
	for (const struct survey_peer *p = u->survey.peers; p < u->survey.peers + u->survey.n;
	     p++) {
		const char *why = objection(u, p);
		bool copy = p->status.file_error != ENOEXEC && !file_is_hashed(bytes_str(u->file));

		if (why) {
			fail(u, -ENOEXEC, "the replica at %s cannot run the new file: %s%s",
			     desired_place(desired_current(u->r->d->agent.desired), &p->addr, addr),
			     why, copy ? "; give a path, such as ./FILE, to have it copied" : "");
			return;
		}
		ready &= !p->status.file_error || survey_silent(&u->survey, p);
		passed += p->status.group && !p->status.file_error;
	}
	if (ready && passed <= u->survey.n / 2)
		fail(u, -EHOSTUNREACH, "only %u of %u replicas respond", passed, u->survey.n);
	else if (ready)
		order_switch(u, u->file);
}

static void check_here(void *ctx)
{
	struct upgrade *u = ctx;
	struct vnoded *d = u->r->d;
	struct bytes file = bytes_str(u->file);
	int err = files_prepare(d, file, forward_origin(d, u->client));
	struct trial_result trial;

	if (cancelled(u) || err == -EINPROGRESS)
		return;
	if (err) {
		fail(u, err, "%s", files_explain(d, file, err));
		return;
	}
	if (!u->untried) {
		err = trial_poll(u->r, u->survey.query.ticket, file, TRIAL_REPLAY, &trial);
		if (err && err != -EINPROGRESS)
			fail(u, -EINVAL, "the trial of %s failed: %s", u->file, trial.why);
		if (err)
			return;
		CONTROL_SAY(u->client, u->seq, vctl_tried, .requests = trial.requests,
			    .bytes = trial.bytes);
	}
	u->survey.query = (struct wire_deploy_query){ .file = file, .load = true };
	u->survey.poll = check_voters;
	survey_voters(u->r, &u->survey);
}

static void upgrade_start(struct replica *r, struct control_client *client,
			  const struct wire_vctl_upgrade *m)
{
	struct upgrade *u = calloc(1, sizeof(*u));

	xassert(u);
	u->r = r;
	u->client = control_client_get(client);
	u->seq = m->seq;
	u->untried = m->untried;
	string_set(u->file, sizeof(u->file), m->path);
	string_set(u->previous, sizeof(u->previous), bytes_str(service_file(r)));
	u->survey.poll = check_here;
	u->survey.ctx = u;
	r->upgrade = u;
	survey_start(r->d, &u->survey, NULL, 0);
}

void upgrade_from_client(struct replica *r, struct control_client *client,
			 const struct wire_vctl_upgrade *m)
{
	/* The user may be reverting an upgrade that hangs. */
	if (r->upgrade && !control_client_open(r->upgrade->client))
		upgrade_free(r->upgrade);
	if (!vnode_about(r->core))
		control_done(client, m->seq, -EAGAIN,
			     "the replica has not received its definition yet; try again");
	else if (r->upgrade)
		control_done(client, m->seq, -EBUSY, "another upgrade is in progress");
	else
		upgrade_start(r, client, m);
}
