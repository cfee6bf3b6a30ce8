// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests about the grid's desired state. */
#include "requests_impl.h"

#include <stdio.h>
#include <stdlib.h>

#include <grid/hub/hub.h>
#include <grid/operations/record.h>
#include <common/env/level.h>

#include "desired_texts.h"

#define FOLLOW_NS ENV_SEC
#define ADMINS_ONLY "only root and the agent's own user may do this"

/* A desired-read or a desired-update. What the job points to follows @changes, up to @end. */
struct job_request {
	struct request req;
	struct desired_job job;
	struct wire_history_record author;
	char *end;
	struct desired_change changes[];
};

/* @origin and @version describe the follower's copy. */
struct follow_request {
	struct request req;
	struct desired_watch watch;
	struct env_timer timer;
	uint64_t origin;
	uint64_t version;
};

struct archive_request {
	struct request req;
	struct dht_op op;
	uint8_t key[DESIRED_ARCHIVE_KEY_MAX];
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

static void send_head(struct request *req, uint64_t version, bool fresh)
{
	const struct desired *d = req->all->hub->desired;
	uint8_t level = env_uv_env(req->all->env)->feature_level;

	REQUEST_SAY(req, desired_head, .origin = desired_current(d)->origin, .version = version,
		    .machine = bytes_str(desired_machine(d)), .fresh = fresh, .level = level,
		    .has_level = level, .informed = desired_sync_informed(req->all->hub->sync));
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
	send_head(req, s->version, fresh);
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

static void cancel_archive_read(struct request *req)
{
	dht_op_stop(node_dht(req->all->node), &((struct archive_request *)req)->op);
}

static void archive_read(struct dht_op *op)
{
	if (!op->status)
		send_parts(op->ctx, op->value);
	request_end(op->ctx, op->status, op->status ? request_txn_text(op->status) : NULL);
}

static void read_archive(struct requests *all, struct control_client *client,
			 const struct wire_desired_read *m)
{
	struct archive_request *r;
	int err;

	if (!control_client_admin(client)) {
		all->denied++;
		control_done(client, m->seq, -EPERM, ADMINS_ONLY);
		return;
	}
	r = request_start(all, client, m->seq, sizeof(*r), cancel_archive_read);
	if (!r)
		return;
	r->op = (struct dht_op){ .done = archive_read,
				 .ctx = r,
				 .kind = DHT_GET,
				 .key = desired_archive_key(m->archive, r->key),
				 .own = true };
	err = dht_op_start(node_dht(all->node), &r->op);
	if (err)
		request_end(&r->req, err, request_txn_text(err));
}

void handle_desired_read(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_desired_read m;
	struct job_request *r;

	if (wire_desired_read_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	if (m.has_archive) {
		read_archive(all, client, &m);
		return;
	}
	r = request_start(all, client, m.seq, sizeof(*r), cancel_job);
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
	case -ESTALE:
		return "another command changed the grid at the same time; nothing was done, try again";
	case -E2BIG:
		return "the grid's desired state would exceed 8 MiB; delete unused users or services";
	case -EFBIG:
		return "the old and new values exceed 16 MiB, so the history could not undo this; make the change in parts";
	case -EINVAL:
		return "a name is empty, or is given twice";
	case -EPROTO:
		return "a later release wrote the grid's desired state; upgrade this machine";
	default:
		return request_txn_text(err);
	}
}

/* Clients wait until an entry is applied in this version, so a repeated update gets the old one. */
static uint64_t holds_since(const struct job_request *r)
{
	const struct desired_state *s = desired_current(r->req.all->hub->desired);
	uint64_t version = 0;

	for (const struct desired_change *c = r->changes; c < r->changes + r->job.n; c++) {
		const struct desired_entry *e = desired_find(s, c->kind, c->name);

		if (!e)
			return s->version;
		version = e->version > version ? e->version : version;
	}
	return version && !r->author.changes.n ? version : s->version;
}

static void update_done(void *ctx, int err)
{
	struct job_request *r = ctx;

	if (err) {
		request_end(ctx, err, *r->job.why ? r->job.why : update_error(err));
		return;
	}
	send_head(ctx, holds_since(r), true);
	request_end(ctx, 0, texts_stored(r->req.all, r->job.texts));
}

/* Copy an attribute and terminate it. That takes less space than it has in the message. */
static const char *retain(struct job_request *r, struct bytes value)
{
	char *copy = r->end;

	if (value.len)
		memcpy(copy, value.data, value.len);
	r->end += value.len + 1;
	return copy;
}

static void add_change(struct job_request *r, const struct wire_desired_change *c)
{
	struct desired_change *to = &r->changes[r->job.n++];
	char what[DESIRED_KIND_MAX + 16];

	*to = (struct desired_change){ .kind = retain(r, c->kind),
				       .name = retain(r, c->name),
				       .value = bytes_of(retain(r, c->value), c->value.len),
				       .remove = !c->has_value,
				       .touch = c->touch,
				       .conditional = c->has_expected,
				       .expected = c->expected };
	/* These change with every step of an operation, and with every claim of a program. */
	if (c->has_value && c->expected &&
	    (!strcmp(to->kind, OPERATION_KIND) || !strcmp(to->kind, "lock")))
		return;
	/* This only checks that the entry is absent. */
	if (!c->has_value && c->has_expected && !c->expected)
		return;
	snprintf(what, sizeof(what), "%s %s", c->has_value ? "set" : "remove", to->kind);
	control_audit(env_uv_env(r->req.all->env), r->req.client, what, c->name, true);
}

static struct desired_text retain_text(struct job_request *r, const struct wire_desired_text *t)
{
	return (struct desired_text){ .exists = t->has_old,
				      .old = bytes_of(retain(r, t->old), t->old.len),
				      .new = bytes_of(retain(r, t->new), t->new.len) };
}

static void refuse_update(struct requests *all, struct control_client *client,
			  const struct wire_desired_update *m)
{
	struct wire_desired_change c = { .has_value = true };
	size_t pos = 0;

	wire_desired_change_list_next(&m->changes, &pos, &c);
	control_audit(env_uv_env(all->env), client, c.has_value ? "set entry" : "remove entry",
		      c.name, false);
	all->denied++;
	control_done(client, m->seq, -EPERM, ADMINS_ONLY);
}

void handle_desired_update(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_desired_change c;
	struct wire_desired_update m;
	struct job_request *r;
	size_t pos = 0;
	int err;

	if (wire_desired_update_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	if (!control_client_admin(client)) {
		refuse_update(all, client, &m);
		return;
	}
	r = request_start(all, client, m.seq,
			  sizeof(*r) + m.changes.n * sizeof(*r->changes) + msg.len, cancel_job);
	if (!r)
		return;
	r->end = (char *)(r->changes + m.changes.n);
	m.author = bytes_of(retain(r, m.author), m.author.len);
	if (m.has_author && wire_set_decode(&wire_history_record_set, m.author, &r->author)) {
		control_undecoded(client, msg);
		request_free(&r->req);
		return;
	}
	r->author.time = env_wall(env_uv_env(all->env)) / ENV_SEC;
	r->author.machine = bytes_str(desired_machine(all->hub->desired));
	r->job = (struct desired_job){ .changes = r->changes,
				       .author = &r->author,
				       .validate = m.restored ? NULL : all->hub->validate,
				       .done = update_done,
				       .ctx = r };
	if (m.has_rules)
		r->job.texts[DESIRED_RULES] = retain_text(r, &m.rules);
	if (m.has_namespaces)
		r->job.texts[DESIRED_NAMESPACES] = retain_text(r, &m.namespaces);
	err = texts_admit(&r->req, r->job.texts, r->job.why, sizeof(r->job.why));
	if (err) {
		request_end(&r->req, err, r->job.why);
		return;
	}
	while (wire_desired_change_list_next(&m.changes, &pos, &c))
		add_change(r, &c);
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

void handle_desired_follow(struct requests *all, struct control_client *client,
			   const struct wire_desired_follow *m)
{
	bool admin = control_client_admin(client);
	struct follow_request *r;

	/* Users' subscriptions must not keep a revocation from the other agents. */
	r = request_new(all, client, m->seq, sizeof(*r), cancel_follow, !admin);
	if (!r)
		return;
	r->origin = m->origin;
	r->version = m->version;
	r->watch = (struct desired_watch){ .changed = follow_end, .ctx = r };
	r->timer = (struct env_timer){ .fire = follow_end, .ctx = r };
	if ((admin && hub_follower_seen(all->hub, m)) || m->at_once || follower_lags(r)) {
		follow_end(r);
		return;
	}
	desired_watch(all->hub->desired, &r->watch);
	env_timer_set(env_uv_env(all->env), &r->timer, FOLLOW_NS);
}

void handle_desired_select(struct requests *all, struct control_client *client,
			   const struct wire_desired_select *m)
{
	char text[QUERY_TEXT_MAX + 1];
	struct query_error why;
	struct query q;

	if (query_parse(m->query, &q, &why)) {
		query_error_format(&why, text, sizeof(text));
		control_done(client, m->seq, -EINVAL, "where: %.400s", text);
		return;
	}
	if (q.claim || q.show_n || q.mode) {
		control_done(client, m->seq, -EINVAL,
			     "where: 'show', 'count', 'explain' and claims cannot be used here");
		return;
	}
	if (q.orders_n || q.prefers_n)
		CONTROL_SAY(client, m->seq, desired_ranked);
	snprintf(text, sizeof(text), "%.*s show agent.%.*s, rack, dc", (int)m->query.len,
		 m->query.data, (int)m->agent.len, m->agent.data);
	request_select(all, client, m->seq,
		       &(struct select_args){ .text = bytes_str(text),
					      .refused = FAULT_AMBIGUOUS });
}
