// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests about the grid's desired state. */
#include "requests_impl.h"

#include <stdio.h>
#include <stdlib.h>

#include <grid/hub/hub.h>
#include <common/env/level.h>

#define FOLLOW_NS ENV_SEC

/* A desired-read or a desired-update. The values of @changes point into @msg. */
struct job_request {
	struct request req;
	struct desired_job job;
	struct desired_change changes[DESIRED_CHANGES_MAX];
	char kinds[DESIRED_CHANGES_MAX][DESIRED_KIND_MAX + 1];
	char names[DESIRED_CHANGES_MAX][DESIRED_NAME_MAX + 1];
	uint8_t msg[];
};

/* @origin and @version describe the follower's copy. */
struct follow_request {
	struct request req;
	struct desired_watch watch;
	struct env_timer timer;
	uint64_t origin;
	uint64_t version;
};

static void send_parts(struct request *req, struct bytes rest)
{
	control_large_answer(req->client);
	while (rest.len) {
		size_t len = rest.len < WIRE_DESIRED_PART_DATA_LEN_MAX ?
				     rest.len :
				     WIRE_DESIRED_PART_DATA_LEN_MAX;

		REQUEST_SAY(req, desired_part, .data = bytes_of(rest.data, len));
		rest = bytes_of(rest.data + len, rest.len - len);
	}
}

static void respond(struct request *req, bool fresh, bool with_state)
{
	const struct desired *d = req->all->hub->desired;
	const struct desired_state *s = desired_current(d);
	struct desired_state *filtered = NULL;

	if (with_state && !control_client_admin(req->client) &&
	    desired_state_public(s, &filtered)) {
		request_end(req, -ENOMEM, NULL);
		return;
	}
	REQUEST_SAY(req, desired_head, .origin = s->origin, .version = s->version,
		    .machine = bytes_str(desired_machine(d)), .fresh = fresh,
		    .level = feature_level(env_uv_env(req->all->env)), .has_level = true);
	if (with_state)
		send_parts(req, filtered ? filtered->encoded : s->encoded);
	free(filtered);
	request_end(req, 0, NULL);
}

static void cancel_job(struct request *req)
{
	desired_sync_cancel(req->all->hub->sync, &((struct job_request *)req)->job);
}

static void read_done(void *ctx, int err)
{
	respond(ctx, !err, true);
}

void handle_desired_read(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct job_request *r =
		request_start(all, client, control_number(msg), sizeof(*r), cancel_job);

	if (!r)
		return;
	r->job = (struct desired_job){ .done = read_done, .ctx = r };
	desired_sync_submit(all->hub->sync, &r->job);
}

static const char *update_error(int err)
{
	switch (err) {
	case -EEXIST:
	case -ECANCELED:
		return "another command changed the grid at the same time; nothing was done, try again";
	case -E2BIG:
		return "the grid's desired state would exceed 8 MiB; delete unused users or services";
	case -EINVAL:
		return "a name is empty, or is given twice";
	case -EPROTO:
		return "a later release wrote the grid's desired state; upgrade this machine";
	default:
		return request_txn_text(err);
	}
}

static void update_done(void *ctx, int err)
{
	if (err)
		request_end(ctx, err, update_error(err));
	else
		respond(ctx, true, false);
}

/* Return: whether the client may make the change. */
static bool add_change(struct job_request *r, const struct wire_desired_change *c)
{
	bool admin = control_client_admin(r->req.client);
	char what[DESIRED_KIND_MAX + 16];
	uint32_t i = r->job.n++;

	memcpy(r->kinds[i], c->kind.data, c->kind.len);
	memcpy(r->names[i], c->name.data, c->name.len);
	r->changes[i] = (struct desired_change){ .kind = r->kinds[i],
						 .name = r->names[i],
						 .value = c->value,
						 .remove = !c->has_value,
						 .conditional = c->has_expected,
						 .expected = c->expected };
	snprintf(what, sizeof(what), "%s %s", c->has_value ? "set" : "remove",
		 admin ? r->kinds[i] : "entry");
	control_audit(env_uv_env(r->req.all->env), r->req.client, what, c->name, admin);
	return admin;
}

void handle_desired_update(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct job_request *r =
		request_start(all, client, control_number(msg), sizeof(*r) + msg.len, cancel_job);
	struct wire_desired_change c;
	struct wire_desired_update m;
	size_t pos = 0;

	if (!r)
		return;
	memcpy(r->msg, msg.data, msg.len);
	if (wire_desired_update_decode(bytes_of(r->msg, msg.len), &m)) {
		control_undecoded(client, msg);
		request_free(&r->req);
		return;
	}
	r->job = (struct desired_job){ .changes = r->changes, .done = update_done, .ctx = r };
	while (wire_desired_change_list_next(&m.changes, &pos, &c)) {
		if (add_change(r, &c))
			continue;
		all->denied++;
		request_end(&r->req, -EPERM, "only root and the agent's own user may do this");
		return;
	}
	desired_sync_submit(all->hub->sync, &r->job);
}

static void cancel_follow(struct request *req)
{
	struct follow_request *r = (struct follow_request *)req;

	desired_unwatch(&r->watch);
	env_timer_cancel(env_uv_env(req->all->env), &r->timer);
}

static bool follower_lags(const struct follow_request *r)
{
	const struct desired *d = r->req.all->hub->desired;

	return desired_state_supersedes(desired_current(d), desired_fresh(d), r->origin,
					r->version);
}

static void follow_end(void *ctx)
{
	struct follow_request *r = ctx;

	cancel_follow(&r->req);
	respond(&r->req, desired_fresh(r->req.all->hub->desired), follower_lags(r));
}

void handle_desired_follow(struct requests *all, struct control_client *client, struct bytes msg)
{
	bool admin = control_client_admin(client);
	struct wire_desired_follow m;
	struct follow_request *r;

	if (wire_desired_follow_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	/* Users' subscriptions must not keep a revocation from the other agents. */
	r = request_new(all, client, m.seq, sizeof(*r), cancel_follow, !admin);
	if (!r)
		return;
	r->origin = m.origin;
	r->version = m.version;
	r->watch = (struct desired_watch){ .changed = follow_end, .ctx = r };
	r->timer = (struct env_timer){ .fire = follow_end, .ctx = r };
	if ((admin && hub_follower_seen(all->hub, &m)) || follower_lags(r)) {
		follow_end(r);
		return;
	}
	desired_watch(all->hub->desired, &r->watch);
	env_timer_set(env_uv_env(all->env), &r->timer, FOLLOW_NS);
}

void handle_desired_select(struct requests *all, struct control_client *client, struct bytes msg)
{
	char text[QUERY_TEXT_MAX + 1];
	struct wire_desired_select m;
	struct query_error why;
	struct query q;

	if (wire_desired_select_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	if (query_parse(m.query, &q, &why)) {
		query_error_format(&why, text, sizeof(text));
		control_done(client, m.seq, -EINVAL, "where: %.400s", text);
		return;
	}
	if (q.claim || q.show_n || q.mode) {
		control_done(client, m.seq, -EINVAL,
			     "where: 'show', 'count', 'explain' and claims cannot be used here");
		return;
	}
	if (q.orders_n || q.prefers_n)
		CONTROL_SAY(client, m.seq, desired_ranked);
	snprintf(text, sizeof(text), "%.*s show agent.%.*s, rack, dc", (int)m.query.len,
		 m.query.data, (int)m.agent.len, m.agent.data);
	request_select(all, client, m.seq, &(struct select_args){ .text = bytes_str(text) });
}
