// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Watches of the directory. With backend ring, a watch notes the end of the change log, reports
 * the records that exist, and then follows the log. Otherwise it repeats its query and reports
 * the differences.
 */
#include "requests_impl.h"

#include <errno.h>
#include <search.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/bounds.h>
#include <common/base/siphash.h>

#define TICK_NS	      ENV_SEC
#define PERIOD_MIN_MS 100
/* Pause of a watch that exceeds WATCH_OPS_MAX. */
#define WATCH_WAIT_NS (10 * ENV_MS)

enum phase { PHASE_START, PHASE_SNAPSHOT, PHASE_FOLLOW, PHASE_POLL };

/* A record as it was last reported in PHASE_POLL. */
struct seen {
	struct cds_list_head node;
	struct xos_id provider;
	uint64_t digest;
	uint64_t round;
	size_t key_len;
	uint8_t key[] counted_by(key_len);
};

/**
 * struct watch - a watch
 * @req: its request
 * @op: the current read
 * @phase: what @op does
 * @running: @op is in flight
 * @synced: the records that existed have been reported
 * @notified: the log has grown since @op began
 * @partial: PHASE_POLL: this round has missed records
 * @next: starts @op
 * @tick: reports progress
 * @period_ns: PHASE_POLL: time between rounds
 * @sweep_ns: PHASE_FOLLOW: when to look for expired records again
 * @round: PHASE_POLL: its number
 * @tree: PHASE_POLL: struct seen, by provider and key
 * @seen: the same, those of the current round last
 * @user: whose permissions apply
 * @after: cursor of the page before
 * @warnings: about the query
 * @msg: the request, from which @op borrows
 */
struct watch {
	struct request req;
	struct directory_op op;
	enum phase phase;
	bool running;
	bool synced;
	bool notified;
	bool partial;
	struct env_timer next;
	struct env_timer tick;
	uint64_t period_ns;
	uint64_t sweep_ns;
	uint64_t round;
	void *tree;
	struct cds_list_head seen;
	char user[DIR_USER_MAX + 1];
	char after[DIRECTORY_CURSOR_MAX];
	char warnings[NOTES_TEXT_MAX];
	uint8_t msg[];
};

static struct env *env_of(const struct watch *w)
{
	return env_uv_env(w->req.all->env);
}

static void cancel_watch(struct request *req)
{
	struct watch *w = (struct watch *)req;

	env_timer_cancel(env_of(w), &w->next);
	env_timer_cancel(env_of(w), &w->tick);
	directory_cancel(req->all->directory, &w->op);
	tdestroy(w->tree, free);
	w->tree = NULL;
}

static struct watch *as_watch(struct request *req)
{
	return req->cancel == cancel_watch ? (struct watch *)req : NULL;
}

static void watch_end(struct watch *w, int status, const char *text)
{
	cancel_watch(&w->req);
	request_end(&w->req, status, text);
}

static void say_event(struct watch *w, struct wire_dctl_item *m, enum directory_event event)
{
	static const char *const names[] = { [DIRECTORY_EXISTS] = "exists",
					     [DIRECTORY_CREATE] = "create",
					     [DIRECTORY_CHANGE] = "change",
					     [DIRECTORY_DESTROY] = "destroy" };

	m->event = bytes_str(names[event]);
	m->has_event = true;
	request_dir_send(&w->req, m);
}

static void say_progress(struct watch *w, bool synced)
{
	w->synced |= synced;
	REQUEST_SAY(&w->req, dctl_progress, .synced = synced, .position = w->op.position,
		    .has_position = w->phase == PHASE_FOLLOW, .warnings = bytes_str(w->warnings),
		    .has_warnings = synced && w->warnings[0]);
}

/* --- differences ------------------------------------------------------------------------ */

static int seen_cmp(const void *a, const void *b)
{
	const struct seen *x = a, *y = b;
	int order = xos_id_cmp(&x->provider, &y->provider);

	return order ? order :
		       bytes_cmp(bytes_of(x->key, x->key_len), bytes_of(y->key, y->key_len));
}

static uint64_t digest_of(const struct wire_dctl_item *m)
{
	uint64_t key[2] = { 0, 0 };

	for (uint32_t i = 0; i < m->attrs.n; i++) {
		key[0] = siphash(key, m->attrs.v[i].name.data, m->attrs.v[i].name.len);
		key[0] = siphash(key, m->attrs.v[i].value.data, m->attrs.v[i].value.len);
	}
	return key[0];
}

/* Without memory, a record is reported in a later round. */
static void compare(struct watch *w, struct wire_dctl_item *m)
{
	struct seen *s = calloc(1, sizeof(*s) + m->key.len), **at;
	uint64_t digest = digest_of(m);

	if (!s) {
		w->partial = true;
		return;
	}
	s->provider = m->provider;
	s->key_len = m->key.len;
	if (m->key.len)
		memcpy(s->key, m->key.data, m->key.len);
	at = tsearch(s, &w->tree, seen_cmp);
	if (at && *at == s) {
		say_event(w, m, w->synced ? DIRECTORY_CREATE : DIRECTORY_EXISTS);
	} else {
		free(s);
		if (!at)
			return;
		s = *at;
		cds_list_del(&s->node);
		if (s->digest != digest)
			say_event(w, m, DIRECTORY_CHANGE);
	}
	s->digest = digest;
	s->round = w->round;
	cds_list_add_tail(&s->node, &w->seen);
}

/* Report a page of the records that this round did not find. Return: whether there are more. */
static bool report_missing(struct watch *w)
{
	struct seen *s, *next;
	uint32_t n = 0;

	cds_list_for_each_entry_safe(s, next, &w->seen, node) {
		struct wire_dctl_item m = { .key = bytes_of(s->key, s->key_len),
					    .provider = s->provider };

		if (w->partial || s->round == w->round)
			break;
		if (n++ == DIRECTORY_FOUND_MAX)
			return true;
		say_event(w, &m, DIRECTORY_DESTROY);
		tdelete(s, &w->tree, seen_cmp);
		cds_list_del(&s->node);
		free(s);
	}
	return false;
}

/* --- reads ------------------------------------------------------------------------------ */

static void found(struct directory_op *op, const struct directory_item *item)
{
	struct wire_dctl_item m = request_dir_item(item);
	struct watch *w = op->ctx;

	if (w->phase == PHASE_POLL)
		compare(w, &m);
	else
		say_event(w, &m, item->event);
}

static void read_now(void *ctx)
{
	struct watch *w = ctx;

	env_timer_set(env_of(w), &w->next, 0);
}

/* A slow client delays its watch, and does not fill the agent's memory. */
static void when_drained(struct watch *w, void (*then)(void *ctx))
{
	w->req.wait = (struct control_wait){ .drained = then, .ctx = w };
	control_on_drain(w->req.client, &w->req.wait);
}

static void read_later(void *ctx)
{
	struct watch *w = ctx;

	env_timer_set(env_of(w), &w->next,
		      w->phase == PHASE_POLL ? w->period_ns :
		      w->notified	     ? 0 :
					       TICK_NS);
}

static void round_end(void *ctx)
{
	struct watch *w = ctx;

	if (control_client_open(w->req.client) && report_missing(w)) {
		when_drained(w, round_end);
		return;
	}
	w->round++;
	w->partial = false;
	read_later(w);
}

static void page_done(struct watch *w)
{
	struct directory_op *op = &w->op;

	if (!op->given && !w->synced)
		memcpy(w->warnings, op->warnings, sizeof(w->warnings));
	w->partial |= op->outcome == DIRECTORY_PARTIAL;
	op->given = op->more ? op->given + op->count : 0;
	memcpy(w->after, op->cursor, sizeof(w->after));
	op->after = bytes_of(w->after, op->more ? strlen(w->after) : 0);
	if (op->more) {
		when_drained(w, read_now);
	} else if (w->phase == PHASE_POLL) {
		if (!w->synced)
			say_progress(w, true);
		when_drained(w, round_end);
	} else if (w->partial) {
		watch_end(w, -ETIMEDOUT, "the existing records could not all be read in time");
	} else {
		w->phase = PHASE_FOLLOW;
		say_progress(w, true);
		when_drained(w, read_now);
	}
}

static bool is_transient(int status)
{
	return status == -EAGAIN || status == -EHOSTUNREACH || status == -ETIMEDOUT;
}

static void read_done(struct directory_op *op)
{
	struct watch *w = op->ctx;

	w->running = false;
	if (op->ambiguous) {
		cancel_watch(&w->req);
		request_end_query(&w->req, FAULT_AMBIGUOUS, 0, NULL);
	} else if (op->status == -EOPNOTSUPP && !op->resume) {
		w->phase = PHASE_POLL;
		read_now(w);
	} else if (is_transient(op->status) && w->phase != PHASE_START) {
		w->notified = false;
		read_later(w);
	} else if (op->status) {
		watch_end(w, op->status, request_dir_text(op->status));
	} else if (op->kind == DIRECTORY_QUERY) {
		page_done(w);
	} else {
		if (w->phase == PHASE_START) {
			w->phase = op->resume ? PHASE_FOLLOW : PHASE_SNAPSHOT;
			w->notified = true;
			if (op->resume)
				say_progress(w, true);
		}
		op->resume = true;
		when_drained(w, op->more ? read_now : read_later);
	}
}

static bool is_alive(struct directory_op *op)
{
	const struct watch *w = op->ctx;

	return control_client_open(w->req.client);
}

static uint32_t watches_running(struct requests *all)
{
	struct request *req;
	uint32_t n = 0;

	cds_list_for_each_entry(req, &all->in_flight, node)
		n += as_watch(req) && as_watch(req)->running;
	return n;
}

static void read_next(void *ctx)
{
	struct watch *w = ctx;
	uint64_t now = env_now(env_of(w));
	char text[CONTROL_TEXT_MAX];
	int err = -ENOBUFS;

	w->op.kind = w->phase == PHASE_START || w->phase == PHASE_FOLLOW ? DIRECTORY_CHANGES :
									   DIRECTORY_QUERY;
	w->op.sweep = w->phase == PHASE_FOLLOW && now >= w->sweep_ns;
	if (watches_running(w->req.all) < WATCH_OPS_MAX)
		err = request_dir_start(&w->req, &w->op, text);
	if (err == -ENOBUFS) {
		env_timer_set(env_of(w), &w->next, WATCH_WAIT_NS);
	} else if (err) {
		watch_end(w, err, text);
	} else {
		w->running = true;
		w->notified = false;
		w->sweep_ns = w->op.sweep ? now + TICK_NS : w->sweep_ns;
	}
}

static void tick(void *ctx)
{
	struct watch *w = ctx;

	say_progress(w, false);
	if (control_client_open(w->req.client))
		env_timer_set(env_of(w), &w->tick, TICK_NS);
	else
		watch_end(w, -ECONNRESET, NULL);
}

static void log_grown(void *ctx, struct bytes space)
{
	struct requests *all = ctx;
	struct request *req;

	cds_list_for_each_entry(req, &all->in_flight, node) {
		struct watch *w = as_watch(req);

		if (!w || w->phase != PHASE_FOLLOW || !bytes_eq(w->op.space, space))
			continue;
		w->notified = true;
		if (env_timer_armed(&w->next))
			read_now(w);
	}
}

void handle_dir_watch(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_dctl_watch m;
	struct watch *w;

	if (wire_dctl_watch_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	w = request_start(all, client, m.seq, sizeof(*w) + msg.len, cancel_watch);
	if (!w)
		return;
	memcpy(w->msg, msg.data, msg.len);
	xassert(!wire_dctl_watch_decode(bytes_of(w->msg, msg.len), &m));
	w->op = (struct directory_op){ .found = found,
				       .progress = is_alive,
				       .done = read_done,
				       .ctx = w,
				       .space = m.space,
				       .text = m.query,
				       .resume = m.has_after,
				       .position = m.after };
	if (!request_dir_user(&w->req, m.user, w->user, &w->op))
		return;
	w->period_ns = !m.has_period_ms		   ? TICK_NS :
		       m.period_ms < PERIOD_MIN_MS ? PERIOD_MIN_MS * ENV_MS :
						     m.period_ms * ENV_MS;
	CDS_INIT_LIST_HEAD(&w->seen);
	w->next = (struct env_timer){ .fire = read_next, .ctx = w };
	w->tick = (struct env_timer){ .fire = tick, .ctx = w };
	request_may_dismiss(&w->req, DISMISS_GRACEFUL);
	directory_on_change(all->directory, log_grown, all);
	env_timer_set(env_of(w), &w->tick, TICK_NS);
	read_now(w);
}

void handle_dir_unwatch(struct requests *all, struct control_client *client,
			const struct wire_dctl_unwatch *m)
{
	struct request *req;

	cds_list_for_each_entry(req, &all->in_flight, node) {
		if (as_watch(req) && req->client == client && req->seq == m->watch) {
			watch_end(as_watch(req), 0, NULL);
			break;
		}
	}
	control_done(client, m->seq, 0, NULL);
}
